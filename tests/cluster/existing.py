# SPDX-License-Identifier: GPL-2.0-or-later
"""Trials that begin with an existing database, before vouch is installed.

Two nodes go through STEPS in their order. A trial is a generator: it prepares the database, yields the name of a step, and
continues when that step is done. Steps that no trial waits for are left out. Trials that name the same Server share one lab and
one pass through the steps, so a trial removes an obstacle that it made before it yields."""
import contextlib
import dataclasses
import importlib
import json
import re
import subprocess
import time
import typing

import advisory
import fresh
from expectations import Expectations
from trial import Trial

labtest: typing.Any = importlib.import_module("labtest")

NODES = ("n1", "n2")
NEW_MAJOR = "17"
# The trials' own sessions are not subject to the settings that a trial gives the server.
SESSION = "PGOPTIONS=-c statement_timeout=0"
PATIENCE_S = 180
PROBLEMS = (labtest.Failed, subprocess.TimeoutExpired, KeyError, ValueError)
Story = typing.Iterator[str]


class Server(typing.NamedTuple):
    """What pg_createcluster makes on n1. n2 gets the package's empty cluster, or only the data directory if one is given."""
    label: str
    name: str = "main"
    port: int = 5432
    data: str = ""
    locale: str = "C.UTF-8"
    initdb: typing.Tuple[str, ...] = ()
    is_upgraded: bool = False  # the nodes have the programs of NEW_MAJOR as well


class Database(Expectations):
    """The nodes, as a trial sees them."""

    def __init__(self, it: typing.Any, server: Server) -> None:
        self.it, self.server, self.major = it, server, fresh.MAJOR
        self.primary, self.standby = NODES
        self.token, self.rows = "", 0
        self.printed: typing.Dict[str, str] = {}  # by the command of each step
        self.wrong: typing.List[str] = []  # of the trial that runs now

    @property
    def data(self) -> str:
        return self.server.data or "/var/lib/postgresql/%s/%s" % (self.major, self.server.name)

    @property
    def etc(self) -> str:
        return "/etc/postgresql/%s/%s" % (self.major, self.server.name)

    def shell(self, node: str, script: str) -> str:
        return str(self.it.on(node, "sh", "-ec", "cd /; " + script, timeout=PATIENCE_S).stdout.strip())

    def sql(self, *statements: str, node: str = "", database: str = "postgres", role: str = "postgres") -> str:
        """Runs each statement in its own transaction, on the primary unless a node is named."""
        return str(self.it.on(node or self.primary, "runuser", "-u", "postgres", "--", "env", SESSION, labtest.PG_BIN + "psql", "-XAtq",
                              "-v", "ON_ERROR_STOP=1", "-p", str(self.server.port), "-d", database, "-U", role,
                              *("--command=" + one for one in statements), timeout=PATIENCE_S).stdout.strip())

    def configure(self, *lines: str) -> None:
        """Appends lines to n1's postgresql.conf. They are in force after the step "restart"."""
        self.it.on("n1", "sh", "-c", 'printf "%s\\n" "$@" >>"$0"', self.etc + "/postgresql.conf", *lines)

    def add_rules(self, *lines: str) -> None:
        """Puts lines at the beginning of n1's pg_hba.conf."""
        self.it.on("n1", "sh", "-ec", 'rules=$(cat "$0"); printf "%s\\n" "$@" "$rules" >"$0"', self.etc + "/pg_hba.conf", *lines)

    def control(self, action: str) -> None:
        self.shell(self.primary, "pg_ctlcluster %s %s %s </dev/null >/dev/null" % (self.major, self.server.name, action))

    def same(self, what: str, found: object, wanted: object) -> None:
        self.expect(found == wanted, "%s is %r, not %r" % (what, found, wanted))

    def shows(self, nodes: typing.Iterable[str] = NODES, **settings: str) -> None:
        for node in nodes:
            for name, value in settings.items():
                self.same("%s on %s" % (name, node), self.sql("show " + name, node=node), value)

    def names(self, step: str, *words: str) -> None:
        """The plan, which the command of that step printed, has each of these words."""
        self.expect(all(word in self.printed[step] for word in words), "%s does not name %s: %s" % (step, words, self.printed[step]))

    def until(self, what: str, test: typing.Callable[[], object]) -> None:
        end = time.monotonic() + PATIENCE_S
        while time.monotonic() < end:
            with contextlib.suppress(*PROBLEMS):
                if test():
                    return
            time.sleep(0.5)
        raise labtest.Failed("still not so after %d s: %s" % (PATIENCE_S, what))

    def attempt(self, node: str, *words: str) -> "subprocess.CompletedProcess[str]":
        more = ("n1", "--token-file=-") if words[0] == "join" else ()
        return fresh.fed(self.it, node, *words, *more, "--yes", secret=self.token)

    def vouch(self, node: str, *words: str) -> str:
        done = self.attempt(node, *words)
        text = done.stdout + done.stderr
        print("".join("# %s: %s\n" % (node, line) for line in ["vouch " + " ".join(words), *text.splitlines()]
                      if line and not re.search(r" ok$|\d+/\d+ kB", line)), end="", flush=True)
        if done.returncode != 0:
            raise labtest.Failed("vouch %s on %s: exit %d: %s" % (" ".join(words), node, done.returncode, text[-1200:]))
        return " ".join(text.split())

    def state(self) -> typing.List[str]:
        """What a command that refuses must leave as it is: configuration files, data directories, servers and the CIB."""
        script = ("find /etc/vouch /etc/postgresql -type f -printf '%%p %%i %%T@\\n' | sort; ls -di %s*; ls %s/PG_VERSION; "
                  "pgrep -ox postgres; cibadmin --query --scope resources" % (self.data, self.data))
        return [self.it.on(node, "sh", "-c", script, check=False).stdout for node in NODES]

    def refuses(self, node: str, command: str, *words: str) -> str:
        """The command changes nothing, and its message has each of these words. Returns the message."""
        before = self.state()
        done = self.attempt(node, *command.split())
        print("# %s: vouch %s: %s" % (node, command, " ".join(done.stderr.split())), flush=True)
        self.expect(done.returncode in (1, 2) and all(word in done.stderr for word in words),
                    "vouch %s is not refused with %s, but exits %d: %s" % (command, words, done.returncode, done.stderr[-800:]))
        self.expect(self.state() == before, "vouch %s changed something before it refused" % command)
        return done.stderr

    def paste(self, node: str, message: str) -> None:
        """Runs the command with which a message ends."""
        found = re.search(r".*\b[Rr]un(?: on [\w -]+| there)?:\s+([^\n]+)", message, re.DOTALL)
        if not found:
            raise labtest.Failed("the message has no command: " + message)
        self.shell(node, found[1])

    def replicates(self) -> None:
        """The standby is a synchronous one, and has a row for each time that this was called."""
        def counts() -> bool:
            shown = json.loads(self.it.on(self.primary, "vouch", "--output-as=json", "contract", "show").stdout)
            return [member["name"] for member in shown["members"] if member["counts"]] == [self.standby]

        self.until(self.standby + " is a synchronous standby", counts)
        rows = self.writes()
        self.until(self.standby + " has every row", lambda: self.sql("select count(*) from steps", node=self.standby) == rows)
        self.it.on(self.primary, "crm_resource", "--wait", timeout=PATIENCE_S)

    def writes(self) -> str:
        """Commits one more row, and checks that the primary has the earlier ones. Returns their number."""
        self.rows += 1
        found = self.sql("insert into steps default values", "select count(*) from steps")
        if found != str(self.rows):
            raise labtest.Failed("%s has %s of %d acknowledged rows" % (self.primary, found, self.rows))
        return found


def create(db: Database) -> None:
    def on(node: str) -> None:
        fresh.databases_remove(db.it, node)
        if node == "n1":
            db.it.on(node, "pg_createcluster", "--start", "--locale=" + server.locale, "--port=%d" % server.port, "--datadir=" + db.data,
                     db.major, server.name, "--", "--no-sync", *server.initdb, timeout=fresh.PATIENCE_S)
        elif server.data:
            db.it.on(node, "install", "-d", "-m", "700", "-o", "postgres", server.data)
        else:
            fresh.server_make(db.it, node)

    server = db.server
    labtest.vouchlab.database.in_parallel(on, NODES)
    db.sql("create table steps (done timestamptz default now())")


def restart(db: Database) -> None:
    db.control("restart")
    db.writes()


def setup(db: Database) -> None:
    db.printed["setup"] = db.vouch("n1", "setup")
    db.token = re.findall(r"\b\w{5}(?:-\w{5}){3}\b", db.printed["setup"])[-1]
    db.writes()


def join(db: Database) -> None:
    db.printed["join"] = db.vouch("n2", "join")
    db.replicates()


def switchover(db: Database) -> None:
    db.printed["switchover"] = db.vouch(db.standby, "switchover", db.standby)
    db.primary, db.standby = db.standby, db.primary
    db.replicates()


def failover(db: Database) -> None:
    """The primary loses its power with WAL that the standby lacks, and so it returns diverged."""
    sender = db.sql("select pid from pg_stat_replication join pg_replication_slots on pid = active_pid where slot_name ~ '^vouch_'")
    db.shell(db.primary, "kill -STOP " + sender)
    db.sql("set synchronous_commit = local", "create table unacknowledged as select generate_series(1, 20000)")
    db.it.run("power", "off", db.primary)
    db.primary, db.standby = db.standby, db.primary
    db.until(db.primary + " is promoted", lambda: db.sql("select pg_is_in_recovery()") == "f")
    db.it.run("power", "on", db.standby)
    db.until(db.standby + " is reported as diverged", lambda: db.standby in db.it.parted(db.primary))


def rejoin(db: Database) -> None:
    db.printed["rejoin"] = db.vouch(db.standby, "rejoin")
    db.replicates()


def upgrade(db: Database) -> None:
    # An agent answers the command's question once a minute. Here it answers at its next monitor.
    for node in NODES:
        db.shell(node, "(for n in 1 2 3 4 5; do sleep 4; %s; done) >/dev/null 2>&1 &" % advisory.MINUTE_END)
    db.printed["upgrade"] = db.vouch(db.primary, "upgrade-postgresql", NEW_MAJOR)
    db.major = NEW_MAJOR
    db.replicates()
    for node in NODES:
        db.same("the version on " + node, db.sql("show server_version", node=node).split(".")[0], NEW_MAJOR)


def leave(db: Database) -> None:
    db.printed["leave"] = db.vouch(db.primary, "leave")
    db.vouch(db.standby, "leave")
    db.writes()


STEPS = {step.__name__: step for step in (restart, setup, join, switchover, failover, rejoin, upgrade, leave)}
# What a step needs besides restart, setup and join.
NEEDS = {"rejoin": "failover"}


@dataclasses.dataclass(frozen=True)
class Existing(Trial):
    """The story takes the place of do, and the steps that of the usual switchover and failover."""
    do: typing.Callable[[typing.Any], Story]
    server: Server = Server("default")
    spoils: bool = True
    drawn: bool = False


def pass_through(db: Database, trials: typing.Sequence[Existing], found: typing.Dict[str, typing.List[str]]) -> None:
    """Adds to `found` what goes wrong. A step that fails counts against each trial that has not ended."""
    stories = {one.name: one.do(db) for one in trials}
    waits = dict.fromkeys(stories, "create")
    for step, run in {"create": create, **STEPS}.items():
        wanted = {*waits.values(), *(NEEDS.get(later) for later in waits.values())}
        if not waits or (step not in wanted and step not in ("restart", "setup", "join")):
            continue
        try:
            db.wrong = []
            run(db)
        except PROBLEMS as error:
            db.wrong.append(str(error))
        if db.wrong:
            for name in waits:
                found[name] += ["step %s: %s" % (step, text) for text in db.wrong]
            db.it.tell()
            return
        for name in [name for name in waits if waits[name] == step]:
            db.wrong = []
            try:
                waits[name] = next(stories[name])
            except (StopIteration, *PROBLEMS) as error:
                del waits[name]
                db.expect(isinstance(error, StopIteration), str(error))
            found[name] += ["after %s: %s" % (step, text) for text in db.wrong]
    for name, step in waits.items():
        found[name].append("it waits for '%s', which is no later step" % step)


def attempt(trials: typing.Sequence[Existing]) -> typing.Dict[str, typing.List[str]]:
    """Runs trials of one Server in one lab. Returns what went wrong for each."""
    found: typing.Dict[str, typing.List[str]] = {one.name: [] for one in trials}
    server = trials[0].server
    stage = importlib.import_module("major").stage("stage-trials") if server.is_upgraded else None
    with labtest.lab("te", "--no-database", "--frugal", "--nodes", "2", stage=stage) as it:
        pass_through(Database(it, server), trials, found)
    return found
