# SPDX-License-Identifier: GPL-2.0-or-later
"""An operator at a node's terminal, who reads a veto and accepts data loss; and what was really lost."""
import json
import os
import select
import subprocess
import time
from typing import Any, Callable, Optional

import commands_run
from labtest import PATIENCE_S, Failed
import vouchlab.lab
import vouchlab.nodes
import vouchlab.verify
import vouchlab.workload
from vouchlab.system import CLEAN_ENV


def sign(it: Any, node: str, command: str, name: str, reason: str = "its disk is gone", ahead: str = "",
         meanwhile: Optional[Callable[[], object]] = None) -> "subprocess.CompletedProcess[str]":
    """Runs the command, and answers each question when it is asked. `ahead` is entered before the first question, and
    `meanwhile` happens before the name is entered. stdout is all that the terminal showed."""
    return answer(it, node, command, {b"Reason for accepting data loss: ": reason, b"the name of the lost ": name}, ahead, meanwhile)


def answer(it: Any, node: str, command: str, answers: dict[bytes, str], ahead: str = "",
           meanwhile: Optional[Callable[[], object]] = None) -> "subprocess.CompletedProcess[str]":
    """Does the same for any questions. `meanwhile` happens before the answer to the last of them."""
    last = list(answers)[-1]
    keyboard, terminal = os.openpty()
    os.write(keyboard, ahead.encode())
    line = vouchlab.nodes.enter(vouchlab.lab.Lab(it.name), node, ["sh", "-c", command])  # type: ignore[no-untyped-call]
    shown = b""
    with subprocess.Popen(line, stdin=terminal, stdout=terminal, stderr=terminal, env=CLEAN_ENV) as child:
        end = time.monotonic() + PATIENCE_S
        while child.poll() is None or select.select([keyboard], [], [], 0.1)[0]:
            if time.monotonic() > end:
                child.kill()
                raise Failed("%s does not end: %r" % (command, shown))
            if select.select([keyboard], [], [], 0.2)[0]:
                shown += os.read(keyboard, 4096)
            for question in [one for one in answers if one in shown]:
                if meanwhile and question == last:
                    meanwhile()
                os.write(keyboard, answers.pop(question).encode() + b"\n")
    os.close(keyboard)
    os.close(terminal)
    commands_run.record(("sh", "-c", command), child.returncode)
    return subprocess.CompletedProcess(command, child.returncode, shown.decode().replace("\r", ""), "")


def offer_of(it: Any, node: str) -> dict[str, Any]:
    """What `vouch status` prints there about accepting data loss, once the lost node is known to be off."""
    found: dict[str, Any] = {}

    def is_offered() -> bool:
        found.clear()
        found.update(json.loads(it.on(node, "vouch", "--output-as=json", "status").stdout)["loss"])
        return bool(found["bound"] != "may-still-write")

    it.wait_for("%s tells of the loss" % node, is_offered)
    return found


def await_clocks(it: Any, nodes: list[str], primary: str) -> None:
    """A node compares the clocks at its first monitor, and then once a minute."""
    for node in nodes:
        it.wait_for("%s has seen the clock of %s" % (node, primary), lambda at=node: it.on(
            at, "grep", "-q", '"%s":{"asked":[1-9]' % primary, "/var/lib/vouch/pgsql/sightings"))


def missing_on(it: Any, node: str) -> list[tuple[float, float]]:
    """The commits of the latest workload that were acknowledged and are not there: when each was sent and when its answer was
    read, in milliseconds since 1970."""
    inside = vouchlab.lab.Lab(it.name)  # type: ignore[no-untyped-call]
    rows = vouchlab.verify.present(inside, node)  # type: ignore[no-untyped-call]
    origin = time.time() - time.monotonic()
    missing = []
    for path in vouchlab.workload.latest_files(inside):  # type: ignore[no-untyped-call]
        with open(path, encoding="utf-8") as file:
            for words in map(str.split, file):
                if words[0] == "A" and (int(words[1]), int(words[2])) not in rows:
                    missing.append(((float(words[3]) + origin) * 1000, (float(words[4]) + origin) * 1000))
    return sorted(missing)


def outside(loss: dict[str, Any], missing: list[tuple[float, float]]) -> list[tuple[float, float]]:
    """The missing commits that contradict what was stated."""
    since = loss.get("complete_until_ms", 0)
    until = since + loss.get("at_most_ms", float("inf"))
    return [(sent, answered) for sent, answered in missing if answered < since or sent > until]
