# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Fresh nodes: Corosync, Pacemaker and fencing, and on each the empty server that Debian's package starts. And the two
commands that make a cluster of them."""
import contextlib
import hmac
import json
import os
import pty
import select
import signal
import subprocess
import typing

import commands_run
from labtest import Failed, Lab, Report, lab
from secrets_watch import Watch
import vouchlab.database
import vouchlab.lab
import vouchlab.nodes
from vouchlab.system import CLEAN_ENV

NODES = ("n1", "n2", "n3")
MAJOR = str((vouchlab.database.installed() or ["none"])[-1])
PGDATA = "/var/lib/postgresql/%s/main" % MAJOR
ETC = "/etc/postgresql/%s/main" % MAJOR
PATIENCE_S = 900
JOIN = ["join", "n1", "--token-file=-"]
Answer = typing.Dict[str, typing.Any]


def databases_remove(it: Lab, node: str) -> None:
    """A node begins with a view of the machine's own. Their parent is the user's, as the package has it."""
    it.on(node, "sh", "-c", "rm -rf /etc/postgresql/* /var/lib/postgresql/[0-9]* /etc/vouch/*; chown postgres: /var/lib/postgresql")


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
    done = subprocess.run(inside(it, node, "vouch", *words), input=secret, capture_output=True, encoding="utf-8",
                          timeout=PATIENCE_S, check=False, env=CLEAN_ENV)
    commands_run.record(("vouch", *words), done.returncode)
    return done


def scripted(it: Lab, node: str, *words: str, secret: str = "") -> Answer:
    done = fed(it, node, *words, "--yes", "--output-as=json", secret=secret)
    if done.returncode != 0:
        raise Failed("on %s: vouch %s: exit %d: %s" % (node, " ".join(words), done.returncode, done.stderr[-1500:]))
    return dict(json.loads(done.stdout))


def join(it: Lab, node: str, word: str = "", primary: str = "n1") -> Answer:
    return scripted(it, node, "join", primary, "--token-file=-", secret=word)


def set_up(it: Lab, *options: str) -> None:
    word = scripted(it, "n1", "setup", *options)["word"]
    for node in vouchlab.lab.Lab(it.name).nodes[1:]:
        join(it, node, word)


def at_terminal(it: Lab, node: str, command: str, word: str = "") -> typing.Tuple[str, typing.List[str]]:
    """Runs the command at a terminal. Returns the output, and each line of input."""
    ours, its = pty.openpty()
    shown, typed = "", [command]
    with subprocess.Popen(inside(it, node, *command.split()), stdin=its, stdout=its, stderr=its, env=CLEAN_ENV,
                          start_new_session=True) as program:
        os.close(its)
        with contextlib.suppress(OSError):  # the terminal ends with the program
            while select.select([ours], [], [], PATIENCE_S)[0]:
                shown += os.read(ours, 65536).decode().replace("\r", "")
                if shown.endswith(("to continue: ", "'vouch setup'): ")):
                    typed.append("yes" if shown.endswith("to continue: ") else word)
                    os.write(ours, typed[-1].encode() + b"\n")
            program.kill()
    os.close(ours)
    commands_run.record(command.split(), program.returncode)
    if program.returncode != 0:
        raise Failed("on %s: %s: exit %d: %s" % (node, command, program.returncode, shown[-1500:]))
    return shown, typed


def survives(it: Lab, node: str = "n1") -> bool:
    return "survives, in the current state: a failure of" in it.on(node, "vouch", "status", "--proof", check=False).stdout


def written(it: Lab) -> typing.List[str]:
    """What the commands could change: the nodes' files, which servers run, and Pacemaker's configuration."""
    files = "find /etc/vouch /etc/postgresql -type f -printf '%p %i %T@\\n' | sort; ls /var/lib/postgresql/*; pgrep -ox postgres"
    return [it.on(node, "sh", "-c", files, check=False).stdout for node in NODES] + [
        it.on("n1", "cibadmin", "--query", "--scope", scope, check=False).stdout for scope in ("resources", "constraints", "alerts")]


class Secrets(Watch):
    """vouch draws them while this watches, so every process title of the lab's nodes is kept until they are known."""

    def __init__(self, it: Lab) -> None:
        self.seen: typing.Set[bytes] = set()
        self.nodes = {it.on(node, "readlink", "/proc/self/ns/pid").stdout.strip() for node in NODES}
        super().__init__(it)

    def look(self) -> None:
        while not self.over.wait(0.05):
            self.rounds += 1
            for pid in filter(str.isdigit, os.listdir("/proc")):
                with contextlib.suppress(OSError):
                    if os.readlink("/proc/%s/ns/pid" % pid) in self.nodes:
                        with open("/proc/%s/cmdline" % pid, "rb") as title:
                            self.seen.add(title.read())

    def tell_of_setup(self, report: Report, word: str) -> None:
        self.replication = self.it.on("n1", "tail", "-1", "/etc/vouch/passfile").stdout.strip().split(":")[-1]
        login = hmac.new(word.encode(), b"vouch join: password", "sha256").hexdigest()
        seen = self.seen.copy()
        self.titles = {title for title in seen if any(secret.encode() in title for secret in (self.replication, word, login))}
        report.check("secrets: setup: the commands' titles were seen", any(title.startswith(b"vouch\0join") for title in seen))
        self.tell(report, "setup", ("n2",))
        found = self.files_with(word + "\n" + login, ("disk", "overlay"))
        report.check("secrets: setup: the word is on no disk", not found, found)
        found = self.files_with("SCRAM-SHA-256$", ("disk/var-log-postgresql", "disk/var-log-pacemaker", "disk/var-lib-pacemaker"))
        report.check("secrets: setup: no hash is in a log or in Pacemaker's configuration", not found, found)


def refused(it: Lab, report: Report, node: str, words: list[str], wanted: str, secret: str = "", codes: tuple[int, ...] = (1, 2)) -> str:
    before = written(it)
    done = fed(it, node, *words, "--yes", secret=secret)
    report.check("refused, and nothing changed: on %s: %s: %s" % (node, " ".join(words), wanted),
                 done.returncode in codes and wanted in done.stderr and written(it) == before,
                 "exit code %d: %s" % (done.returncode, done.stdout + done.stderr))
    return done.stderr.splitlines()[-1]


def kill(entered: int) -> None:
    """The process that entered the node has vouch as its child."""
    with contextlib.suppress(OSError), open("/proc/%d/task/%d/children" % (entered, entered)) as children:
        for pid in children.read().split():
            os.kill(int(pid), signal.SIGKILL)
