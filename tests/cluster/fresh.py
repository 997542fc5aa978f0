# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Fresh nodes: Corosync, Pacemaker and fencing, and on each the empty server that Debian's package starts. And the two
commands that make a cluster of them."""
import contextlib
import json
import os
import pty
import select
import subprocess
import typing

from labtest import Failed, Lab, lab
import vouchlab.database
import vouchlab.lab
import vouchlab.nodes
from vouchlab.system import CLEAN_ENV

NODES = ("n1", "n2", "n3")
MAJOR = str((vouchlab.database.installed() or ["none"])[-1])
PGDATA = "/var/lib/postgresql/%s/main" % MAJOR
ETC = "/etc/postgresql/%s/main" % MAJOR
PATIENCE_S = 900
Answer = typing.Dict[str, typing.Any]


def databases_remove(it: Lab, node: str) -> None:
    """A node begins with a view of the machine's own."""
    it.on(node, "sh", "-c", "rm -rf /etc/postgresql/* /var/lib/postgresql/[0-9]* /etc/vouch/*")


def server_make(it: Lab, node: str) -> None:
    databases_remove(it, node)
    it.on(node, "pg_createcluster", "--start", "--locale=C.UTF-8", MAJOR, "main", "--", "--no-sync", timeout=PATIENCE_S)


@contextlib.contextmanager
def fresh_lab(name: str, *options: str, servers: bool = True) -> typing.Iterator[Lab]:
    with lab(name, "--no-database", *options) as it:
        prepare = server_make if servers else databases_remove
        vouchlab.database.in_parallel(lambda node: prepare(it, node), vouchlab.lab.Lab(it.name).nodes)
        yield it


def inside(it: Lab, node: str, *command: str) -> typing.List[str]:
    return list(vouchlab.nodes.enter(vouchlab.lab.Lab(it.name), node, command))


def fed(it: Lab, node: str, *words: str, secret: str = "") -> "subprocess.CompletedProcess[str]":
    """vouch, with a secret on its standard input."""
    return subprocess.run(inside(it, node, "vouch", *words), input=secret, capture_output=True, encoding="utf-8",
                          timeout=PATIENCE_S, check=False, env=CLEAN_ENV)


def scripted(it: Lab, node: str, *words: str, secret: str = "") -> Answer:
    done = fed(it, node, *words, "--yes", "--output-as=json", secret=secret)
    if done.returncode != 0:
        raise Failed("on %s: vouch %s: exit %d: %s" % (node, " ".join(words), done.returncode, done.stderr[-1500:]))
    return dict(json.loads(done.stdout))


def join(it: Lab, node: str, word: str = "", primary: str = "n1") -> Answer:
    return scripted(it, node, "join", primary, "--word-file=-", secret=word)


def set_up(it: Lab, *options: str) -> None:
    word = scripted(it, "n1", "setup", *options)["word"]
    for node in vouchlab.lab.Lab(it.name).nodes[1:]:
        join(it, node, word)


def at_terminal(it: Lab, node: str, command: str, word: str = "") -> typing.Tuple[str, typing.List[str]]:
    """As a person types it: what the terminal showed, and each line that was typed."""
    ours, its = pty.openpty()
    shown, typed = "", [command]
    with subprocess.Popen(inside(it, node, *command.split()), stdin=its, stdout=its, stderr=its, env=CLEAN_ENV,
                          start_new_session=True) as program:
        os.close(its)
        with contextlib.suppress(OSError):  # the terminal ends with the program
            while select.select([ours], [], [], PATIENCE_S)[0]:
                shown += os.read(ours, 65536).decode().replace("\r", "")
                if shown.endswith(("to go on: ", "printed: ")):
                    typed.append("yes" if shown.endswith("to go on: ") else word)
                    os.write(ours, typed[-1].encode() + b"\n")
            program.kill()
    os.close(ours)
    if program.returncode != 0:
        raise Failed("on %s: %s: exit %d: %s" % (node, command, program.returncode, shown[-1500:]))
    return shown, typed


def survives(it: Lab, node: str = "n1") -> bool:
    return "survives, as things are now: the loss of" in it.on(node, "vouch", "status", "--proof", check=False).stdout
