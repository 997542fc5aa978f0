# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster of the lab under trials or the soak test: what was done to its nodes, what its clients and the witness saw, and whether it is
whole again."""
import contextlib
import importlib
import json
import os
import shutil
import threading
import time
import typing

from expectations import Expectations
from weeks_judge import Moment, Seen, judge

labtest: typing.Any = importlib.import_module("labtest")
system: typing.Any = importlib.import_module("vouchlab.system")

EVERY_S = 0.25
# The operator rejoins a diverged node, but does not notice it at once.
CHECK_S = 8


class Records:
    """What clients and witness wrote since the last check."""

    def __init__(self, folder: str) -> None:
        self.folder = folder
        self.read: typing.Dict[str, int] = {}
        self.written: typing.List[float] = []  # what last_write() has read, and writes() has not returned yet

    def lines(self, begin: str) -> typing.Iterator[typing.List[str]]:
        for name in sorted(os.listdir(self.folder)):
            if name.startswith(begin):
                with open(os.path.join(self.folder, name), encoding="utf-8") as file:
                    file.seek(self.read.get(name, 0))
                    whole = file.read().rpartition("\n")
                    self.read[name] = self.read.get(name, 0) + len(whole[0]) + len(whole[1])
                yield from (line.split() for line in whole[0].splitlines())

    def last_write(self) -> float:
        self.written += [float(words[4]) for words in self.lines("acks-") if words[0] == "A"]
        return max(self.written, default=0.0)

    def writes(self) -> typing.List[float]:
        self.last_write()
        found, self.written = sorted(self.written), []
        return found

    def says_yes(self, node: str) -> bool:
        """Whether that server took writes when the witness asked it last; this costs the server nothing."""
        with open(os.path.join(self.folder, "witness-" + node), "rb") as file:
            file.seek(max(0, os.fstat(file.fileno()).st_size - 300))
            return b" yes " in file.read().rpartition(b"\n")[0].rpartition(b"\n")[2]

    def primaries(self) -> typing.List[typing.Tuple[float, str]]:
        return sorted((float(words[1]), words[2]) for words in self.lines("witness-") if words[3] == "yes")


class Cluster(Expectations):
    def __init__(self, it: typing.Any) -> None:
        self.it = it
        self.inside = labtest.vouchlab.lab.Lab(it.name)
        self.records = Records(self.inside.path("records"))
        self.nodes: typing.Tuple[str, ...] = tuple(self.inside.nodes)
        self.members: typing.Tuple[str, ...] = tuple(self.inside.database_nodes)
        self.k: int = self.inside.options["sync_k"]
        self.full, self.managed, self.wanted = False, True, True
        self.away: typing.Dict[str, str] = {}  # left or stopped, as a Moment has it
        self.cut: typing.Dict[str, typing.Optional[int]] = {}  # and which boot of the node that was
        self.moments = [self.moment()]
        self.wrong: typing.List[str] = []  # commands that failed
        self.rejoined = 0
        self.predicted: typing.List[str] = []  # by trial_predictions.py, before each loss of a primary
        self.advised, self.has_accepted_loss = 0, False  # by weeks_operator.py
        self.kept: typing.Dict[str, typing.Any] = {}  # by the actions of a trial, for each other
        # Where the last account ended.
        self.begun, self.last, self.acknowledged = time.monotonic(), it.promoted(), 0
        threading.Thread(target=self.watch, daemon=True).start()

    # --- what is so ---

    def life(self, node: str) -> typing.Optional[int]:
        """The node's process 1; none without power."""
        return typing.cast(typing.Optional[int], system.live_pid(self.inside.node_path(node, "init")))

    def state(self, node: str) -> str:
        life = self.life(node)
        if node in self.cut:
            return "cut" if life == self.cut[node] else "fenced"
        return "off" if life is None else self.away.get(node, "up")

    def moment(self) -> Moment:
        return Moment(time.monotonic(), {node: self.state(node) for node in self.nodes}, self.members, self.k, self.full,
                      self.wanted)

    def watch(self) -> None:
        while self.inside.exists:
            now = self.moment()
            if now[1:] != self.moments[-1][1:]:
                self.moments.append(now)
            time.sleep(EVERY_S)

    def since(self, begin: float) -> typing.List[Moment]:
        """How things changed since then, and how they were at the beginning."""
        before = [moment for moment in self.moments if moment.at <= begin] or self.moments[:1]
        return [before[-1]._replace(at=begin), *(moment for moment in self.moments if moment.at > begin)]

    def seen(self) -> typing.Tuple[Seen, typing.List[float]]:
        return self.records.primaries(), self.records.writes()

    def primary(self) -> typing.Optional[str]:
        """As the witness knows it, which is up to a second old: for those who ask again and again."""
        return next((node for node in self.nodes if self.life(node) is not None and self.records.says_yes(node)), None)

    # --- who is asked ---

    def named(self, role: str) -> str:
        """The node that a step means."""
        primary = typing.cast(str, self.it.promoted() or self.nodes[0])
        if role == "primary":
            return primary
        standbys = [node for node in self.members if node != primary and node not in self.away]
        return standbys[0 if role == "standby" else -1] if standbys else primary

    def beside(self, node: str) -> str:
        """Another node, whose Pacemaker runs."""
        return next(other for other in self.nodes if other != node and self.state(other) in ("up", "left"))

    def types(self, node: str, *words: str, seconds: int = 150) -> bool:
        """Runs an operator's command, which must succeed."""
        done = self.it.on(node, *words, check=False, timeout=seconds)
        if done.returncode != 0:
            self.wrong.append("%s on %s: exit %d: %s" % (" ".join(words), node, done.returncode, (
                done.stderr + done.stdout).strip()[-600:]))
        return bool(done.returncode == 0)

    def shell(self, node: str, script: str, seconds: int = 150) -> bool:
        return self.types(node, "sh", "-ec", script, seconds=seconds)

    def sql(self, query: str, node: str = "", database: str = "postgres") -> str:
        """On the primary, unless a node is named."""
        return typing.cast(str, self.it.on(node or self.named("primary"), "runuser", "-u", "postgres", "--", labtest.PG_BIN + "psql",
                                           "-XAtqd", database, "-v", "ON_ERROR_STOP=1", "-c", query,
                                           timeout=150).stdout.strip())

    @staticmethod
    def until(test: typing.Callable[[], object], seconds: float) -> bool:
        end = time.monotonic() + seconds
        while not test():
            if time.monotonic() > end:
                return False
            time.sleep(0.5)
        return True

    @contextlib.contextmanager
    def on_purpose(self) -> typing.Iterator[None]:
        """Meanwhile an administrator keeps the database down, which is no outage."""
        self.wanted = False
        try:
            yield
        finally:
            self.wanted = True

    # --- what became of it ---

    def account(self) -> typing.Dict[str, typing.Any]:
        """What clients and witness saw since the last account; times are seconds."""
        report = json.loads(self.it.run("verify", "--json", check=False).stdout or "{}")
        primaries, writes = self.seen()
        now, before, earlier = time.monotonic(), self.last, self.acknowledged
        seen = judge(self.since(self.begun), primaries, writes, before, now)
        self.last, self.begun = primaries[-1][1] if primaries else before, now
        self.acknowledged = report.get("acknowledged", earlier)
        return {"from": before, "to": self.last, "rejoined": self.rejoined, "acknowledged": self.acknowledged - earlier,
                "lost": report.get("lost"), "two": len(report.get("two_writable", [])),
                **{name: round(value, 1) for name, value in seen._asdict().items()}}

    def faults(self, account: typing.Dict[str, typing.Any], whole: bool) -> typing.List[str]:
        """What should not be."""
        found = list(self.wrong)
        if account["lost"] and not self.has_accepted_loss:
            found.append("%s acknowledged writes are lost" % account["lost"])
        if account["lost"] is None and whole:
            found.append("whether writes are lost could not be looked at")
        if account["two"]:
            found.append("two nodes took writes at once")
        if account["outage"]:
            found.append("%.0f s without a primary while one was provable" % account["outage"])
        # Where all standbys are needed, writes wait for a node that its operator has to bring back.
        if account["hang"] and not (account["rejoined"] and self.k == len(self.members) - 1):
            found.append("no commit was acknowledged for %.0f s, with enough standbys there" % account["hang"])
        return found

    def tell(self, name: str) -> None:
        """For the search of the cause; the logs stay when the cluster is gone."""
        place = os.path.join(labtest.TOP, "build", "logs", name)
        shutil.rmtree(place, ignore_errors=True)
        for node in self.nodes:
            for folder in ("var-log-pacemaker", "var-log-postgresql", "var-lib-vouch"):
                with contextlib.suppress(shutil.Error):  # a file that went away meanwhile
                    shutil.copytree(self.inside.node_path(node, "disk", folder), os.path.join(place, node, folder))
        print("# logs: " + place)
        self.it.tell()
        print("# " + self.it.run("crm_mon", check=False).stdout.replace("\n", "\n# "), flush=True)

    # --- whole again ---

    def missing(self) -> str:
        """What keeps the cluster from being whole; nothing if it is."""
        for node in self.nodes:
            if self.life(node) is None:
                self.it.run("power", "on", node, check=False)
        primary = self.primary()
        if not primary:
            return "there is no primary"
        standbys = {node for node in self.members if node != primary and node not in self.away}
        if self.it.streaming(primary) < len(standbys):
            return "a standby does not follow " + primary
        shown = json.loads(self.it.on(primary, "vouch", "--output-as=json", "contract", "show").stdout)
        counted = {self.inside.node_called(member["name"]) for member in shown["members"] if member["counts"]}
        if self.k and not standbys <= counted:
            return "%s does not count: %s" % (" and ".join(sorted(standbys - counted)), shown["members"])
        return ""

    def settle(self, seconds: float) -> str:
        """Waits until the cluster is healthy. A diverged node is rejoined as the manual describes; no other command is run."""
        begun = checked = time.monotonic()
        while True:
            try:
                missing = self.missing()
                if missing and time.monotonic() - checked > CHECK_S:
                    self.rejoined += bool(self.it.promoted() and self.it.rejoin_forked())
                    checked = time.monotonic()
            except (labtest.Failed, ValueError, KeyError) as error:
                missing = str(error)
            if not missing or time.monotonic() - begun > seconds:
                return missing
            time.sleep(1)
