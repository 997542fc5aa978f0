# SPDX-License-Identifier: GPL-2.0-or-later
"""Reads and changes the entries of a node's advisory record."""
import json
import time
import typing

Lab = typing.Any

STATE = "/var/lib/vouch/pgsql/"
RECORD = STATE + "advisory"


def removal(name: str) -> str:
    """Returns a shell command that removes the entry, by spoiling its line in place. An earlier release has a file instead."""
    return "{ rm -f %s; test ! -e %s || flock %s sed 's/^vouch1 %s /vouch- %s /' %s 1<>%s; }" % (
        STATE + name, RECORD, RECORD, name, name, RECORD, RECORD)


# After this command, the next monitor does what is due once a minute.
MINUTE_END = removal("asked")


def search(name: str) -> str:
    """Returns a shell command that prints the entry's line, and fails if there is none."""
    return "grep ^vouch1.%s[[:space:]] %s" % (name, RECORD)


def written(it: Lab, node: str, name: str) -> int:
    """Returns the time of the entry's last write, or 0 if there is no entry."""
    line = it.on(node, "sh", "-c", search(name), check=False).stdout
    return int(json.loads(line.split(" ", 4)[4])["at"]) if line else 0


def crc32c(text: str) -> int:
    crc = 0xffffffff
    for byte in text.encode():
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82f63b78 if crc & 1 else 0)
    return crc ^ 0xffffffff


def aged(line: str, seconds: int) -> str:
    """Returns an entry's line as if it had been written that long ago."""
    _, name, _, _, entry = line.split(" ", 4)
    text = json.dumps({**json.loads(entry), "at": int(time.time()) - seconds}, separators=(",", ":"))
    return "vouch1 %s %08x %d %s" % (name, crc32c(name + " " + text), len(text), text)


def age_set(it: Lab, node: str, name: str, seconds: int) -> None:
    it.wait_for("%s has the entry %s" % (node, name), lambda: written(it, node, name))
    line = aged(it.on(node, "sh", "-c", search(name)).stdout, seconds)
    it.on(node, "flock", RECORD, "sh", "-c", 'printf "%s\\n" "$1" "$(grep -v "^vouch1 $2 " "$0")" >"$0"', RECORD, line, name)
