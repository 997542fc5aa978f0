# SPDX-License-Identifier: GPL-2.0-or-later
"""Times vouch and the floor (contrib/lab/vouchlab/floor.py) in alternating runs, on one cluster each, and prints the ratios.
BESIDE=DIR names the output of contrib/stage for another commit, which then gets a third cluster."""
import contextlib
import importlib
import os
import re
import signal
import statistics
import subprocess
import time
import typing

labtest: typing.Any = importlib.import_module("labtest")
vouchlab: typing.Any = labtest.vouchlab
floor: typing.Any = importlib.import_module("vouchlab.floor")
workload: typing.Any = importlib.import_module("vouchlab.workload")

# Until a new fencer has received the fencing history, the standbys cannot prepare for a promotion in advance.
SETTLED_S = 40
# The benchmark sleeps through an outage, because its queries would take processor time.
OUTAGE_S = 1.5
PACEMAKER_LOG = "/var/log/pacemaker/pacemaker.log"
PHASES = ("until the promote action", "until PostgreSQL's promotion", "until the first commit")


class Cluster:
    """Each event returns the beginning and the end of the measured time."""

    def __init__(self, it: typing.Any) -> None:
        self.it = it
        self.lab = vouchlab.lab.Lab(it.name)
        self.is_floor = self.lab.options["agent"] == floor.AGENT

    def successor(self, node: str) -> str:
        return str(self.lab.nodes[(self.lab.nodes.index(node) + 1) % len(self.lab.nodes)])

    def settle(self) -> None:
        self.it.wait_for("all standbys stream", lambda: self.it.all_stream(len(self.lab.nodes) - 1) if not self.is_floor
                         else sum(map(self.it.streaming, self.lab.nodes)) == len(self.lab.nodes) - 1)
        self.it.run("wait", "idle")

    def commits(self) -> list[tuple[float, int]]:
        """Returns the time and the timeline of each commit that the current clients have had acknowledged."""
        found = []
        for path in workload.latest_files(self.lab):
            with open(path, encoding="utf-8") as file:
                found += [(float(words[4]), int(words[6])) for words in map(str.split, file) if len(words) == 7 and words[0] == "A"]
        return sorted(found)

    def clients_start(self) -> None:
        self.it.run("workload", "start", "--pinned", "--clients", str(len(self.lab.nodes)))

    def load_begin(self) -> int:
        """Returns the primary's timeline."""
        self.clients_start()
        self.it.wait_for("the clients commit", lambda: len(self.commits()) >= 10)
        return self.commits()[-1][1]

    def load_end(self, old_timeline: int) -> float:
        """Returns the time of the first commit on a newer timeline."""
        self.it.wait_for("a new primary commits", lambda: any(timeline > old_timeline for _, timeline in self.commits()))
        self.it.run("workload", "stop")
        return next(at for at, timeline in self.commits() if timeline > old_timeline)

    def move(self, to: str) -> None:
        if self.is_floor:
            floor.prefer(self.lab, to)
            time.sleep(OUTAGE_S)
            self.it.wait_for("it is promoted", lambda: self.it.promoted() == to)
        else:
            self.it.on(to, "vouch", "--quiet", "--yes", "switchover", to, timeout=200)

    def switchover(self) -> tuple[float, float]:
        to = self.successor(self.it.promoted())
        timeline = self.load_begin()
        self.move(to)
        ended = self.load_end(timeline)
        self.settle()
        return max(at for at, _ in self.commits() if at < ended), ended

    def killed(self) -> tuple[float, float]:
        old = self.it.promoted()
        postmaster = postmaster_find(self.it, old)
        timeline = self.load_begin()
        began = time.monotonic()
        os.kill(postmaster, signal.SIGKILL)
        time.sleep(OUTAGE_S)
        ended = self.load_end(timeline)
        self.settle()
        self.it.on(old, "crm_resource", "--cleanup")
        self.settle()
        return began, ended

    def loss_prepare(self) -> None:
        """Makes the first node the primary. Only that node is ever lost, so the other nodes' fencers stay settled."""
        first = self.lab.nodes[0]
        if not vouchlab.machine.has_power(self.lab, first):
            if self.is_floor:
                floor.prefer(self.lab, self.successor(first))
            self.it.run("power", "on", first)
            self.settle()
        while (primary := self.it.promoted()) != first:
            self.move(self.successor(primary) if self.is_floor else first)
            self.settle()

    def prepare(self, event: str) -> None:
        """vouch handles a crash loop differently. So each run has its own WAL segments, and no crash comes soon after a promotion."""
        if event == "lost":
            self.loss_prepare()
        primary = self.it.promoted()
        self.it.sql(primary, "select pg_logical_emit_message(false, '', ''), pg_switch_wal() from generate_series(1, 3)")
        self.it.sql(primary, "checkpoint")
        time.sleep(OUTAGE_S)

    def lost(self) -> tuple[float, float]:
        """The server is idle when it loses power, so it does not diverge. The clients start before Corosync notices the loss."""
        old = self.it.promoted()
        self.it.run("pause", old)
        self.it.run("power", "off", old)
        self.clients_start()
        time.sleep(5 + OUTAGE_S)
        ended = self.load_end(0)
        began = fenced_at(self.it, old)
        if began is None or began > ended:
            raise labtest.Failed("a write was acknowledged before %s was fenced" % old)
        return began, ended


def postmaster_find(it: typing.Any, node: str) -> int:
    """Returns the server process of that node whose parent is no server process."""
    processes = vouchlab.nodes.processes(vouchlab.lab.Lab(it.name), node, "postgres")
    rows = subprocess.run(["ps", "-o", "pid=,ppid=", *map(str, processes)], capture_output=True, text=True, check=True).stdout
    return next(int(pid) for pid, parent in map(str.split, rows.splitlines()) if int(parent) not in processes)


def logged_at(it: typing.Any, node: str, path: str, message: str) -> float | None:
    """Returns when the node last logged that message, by the monotonic clock. The nodes log in UTC."""
    times = re.findall(r"^.*? (\d+):(\d+):([\d.]+) ", it.on(node, "grep", "-aF", message, path, check=False).stdout, re.MULTILINE)
    if not times:
        return None
    hours, minutes, seconds = map(float, times[-1])
    return time.monotonic() - (time.time() - hours * 3600 - minutes * 60 - seconds) % 86400


def fenced_at(it: typing.Any, old: str) -> float | None:
    """The DC may log the result first, and have the floor promoted before another node logs it."""
    times = [logged_at(it, node, PACEMAKER_LOG, "Peer %s was terminated" % old) for node in vouchlab.lab.Lab(it.name).nodes if node != old]
    return min((at for at in times if at is not None), default=None)


def phases(it: typing.Any, began: float, ended: float) -> list[float]:
    """Divides the last outage into PHASES."""
    primary = it.promoted()
    action = logged_at(it, primary, PACEMAKER_LOG, "Requesting local execution of promote")
    request = logged_at(it, primary, vouchlab.database.SQL_LOG, "received promote request")
    if action is None or request is None or not began < request < ended:
        raise labtest.Failed("the logs of %s show no promotion during the outage" % primary)
    return [action - began, request - action, ended - request]


EVENTS = {"killed": ("a killed server", Cluster.killed), "lost": ("the part after the fencing", Cluster.lost),
          "switchover": ("a switchover", Cluster.switchover)}


def quartiles(values: typing.Sequence[float], unit: str) -> str:
    low, median, high = statistics.quantiles(values, method="inclusive") if len(values) > 1 else [values[0]] * 3
    return "%.2f%s (%.2f to %.2f)" % (median, unit, low, high)


def report(title: str, name: str, ours: list[list[float]], least: list[list[float]]) -> None:
    """Each row has the phases of one run."""
    times, floors = [sum(one) for one in ours], [sum(one) for one in least]
    print("ratio to the floor for %s: %s; %s %s, floor %s; medians and quartiles of %d runs" % (
        title, quartiles([one / other for one, other in zip(times, floors)], ""), name, quartiles(times, " s"),
        quartiles(floors, " s"), len(ours)), flush=True)
    for i, phase in enumerate(PHASES):
        medians = [statistics.median(one[i] for one in side) for side in (ours, least)]
        print("  %s: %s %.2f s, floor %.2f s" % (phase, name, medians[0], medians[1]))


def alternate(clusters: dict[str, Cluster], event: str, runs: int) -> None:
    """Each run of vouch is divided by the floor's run of the same round. Every second round has the reverse order."""
    title, measure = EVENTS[event]
    parts: dict[str, list[list[float]]] = {name: [] for name in clusters}
    for run in range(runs):
        vouchlab.database.in_parallel(lambda cluster: cluster.prepare(event), list(clusters.values()))
        for name in list(clusters)[::-1 if run % 2 else 1]:
            parts[name].append(phases(clusters[name].it, *measure(clusters[name])))
        print("run %d, %s: %s" % (run + 1, event, ", ".join("%s %.3f s" % (name, sum(parts[name][-1])) for name in parts)), flush=True)
    for name in parts:
        if name != "floor":
            report(title, name, parts[name], parts["floor"])


def compare(events: list[str], runs: int, nodes: int = 3) -> None:
    """Fails if an acknowledged commit is lost. A ratio is only reported."""
    size = ("--nodes", str(nodes))
    with contextlib.ExitStack() as stack:
        labs = {"vouch": stack.enter_context(labtest.lab("fv", *size))}
        other = stack.enter_context(labtest.lab("fb", *size, stage=os.environ["BESIDE"])) if os.environ.get("BESIDE") else None
        settled = time.monotonic() + SETTLED_S
        labs["floor"] = stack.enter_context(labtest.lab("ff", *size, "--agent=floor"))
        if other:
            labs["beside"] = other
        clusters = {name: Cluster(it) for name, it in labs.items()}
        time.sleep(max(0, settled - time.monotonic()))
        for event in sorted(events, key=lambda name: name == "lost"):  # a loss leaves its node off
            alternate(clusters, event, runs)
        for it in labs.values():
            it.run("verify")
