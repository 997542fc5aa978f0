# SPDX-License-Identifier: GPL-2.0-or-later
"""Times switchovers and failovers while pgbench saturates the machine. tests/bench/repair provides the cluster and the database."""
import glob
import importlib
import re
import time
import typing

labtest: typing.Any = importlib.import_module("labtest")
patroni: typing.Any = importlib.import_module("vouchlab.patroni")
Lab = typing.Any

LOAD_S, CLIENTS = 15, 16
LOADED_WAIT_S = 900  # a standby may first have to replay a large backlog
CLONE = ("crm_resource", "--resource", "pgsql-clone")
# Each node runs pgbench whenever its own server is the primary.
LOAD = """while [ -e /run/load ]; do
    [ "$({0}psql -XAtc 'select pg_is_in_recovery()')" != f ] || {0}pgbench -n -M prepared -c {1} -j 2 -P 1 -T 3600 postgres
    sleep 0.5
done""".format(labtest.PG_BIN, CLIENTS)
LOAD_LOG = "/var/log/postgresql/pgbench.log"


class Move(typing.NamedTuple):
    pause_s: float
    tps: float
    busy_percent: float


def idle_and_all_ticks() -> tuple[int, int]:
    with open("/proc/stat", encoding="utf-8") as file:
        ticks = [int(word) for word in file.readline().split()[1:9]]
    return ticks[3], sum(ticks)


def load_start(it: Lab) -> tuple[float, float]:
    """Returns the transactions per second, and the share of the time that the processors were not idle."""
    inside = labtest.vouchlab.lab.Lab(it.name)
    for node in inside.nodes:
        it.put(node, "/run/load", b"")
        patroni.leave_running(inside, node, LOAD_LOG, ["runuser", "-u", "postgres", "--", "sh", "-c", "cd /; " + LOAD])
    time.sleep(2)
    before = idle_and_all_ticks()
    time.sleep(LOAD_S)
    idle, total = (now - then for now, then in zip(idle_and_all_ticks(), before))
    rates = re.findall(r"([\d.]+) tps", it.on(it.promoted(), "tail", "-n", str(LOAD_S), LOAD_LOG).stdout)
    if not rates:
        raise labtest.Failed("pgbench does not run: " + it.on(it.promoted(), "tail", LOAD_LOG).stdout)
    return sum(map(float, rates)) / len(rates), 100 - 100 * idle / total


def load_stop(it: Lab) -> None:
    for node in labtest.vouchlab.lab.Lab(it.name).nodes:
        # A node that is off has no load.
        it.on(node, "sh", "-c", "rm /run/load; sleep 1; pkill -x pgbench", check=False)


def commits(it: Lab) -> list[float]:
    found = []
    for path in glob.glob("/var/tmp/vouch-lab-%s/records/acks-*" % it.name):
        with open(path, encoding="utf-8") as file:
            found += [float(words[4]) for words in map(str.split, file) if len(words) >= 7 and words[0] == "A"]
    return sorted(found)


def switch_over(it: Lab, system: str, old: str) -> None:
    """Patroni accepts only its synchronous standby, so that node is the target for each system."""
    to = it.sql(old, "select split_part(application_name, '/', 1) from pg_stat_replication where sync_state <> 'async' "
                     "order by replay_lsn desc limit 1")
    if system == "vouch":
        it.on(to, "vouch", "--quiet", "--yes", "switchover", to, timeout=600)
    elif system == "patroni":
        it.on(to, "patronictl", "-c", patroni.CONFIGURATION, "switchover", "--force", "--candidate", to, timeout=600)
    else:
        it.on(to, *CLONE, "--move", "--promoted", "--node", to)


def move(it: Lab, system: str, event: str) -> Move:
    """The pause is the longest time between two acknowledged commits of clients that try every node. No commit may be lost."""
    old = it.promoted()
    it.run("workload", "start", "--pinned", "--clients", "3")
    tps, busy = load_start(it)
    began = time.monotonic()
    if event == "failover":
        it.run("power", "off", old)
    else:
        switch_over(it, system, old)
    it.wait_for("another node is the primary", lambda: it.promoted() not in (None, old), wait_s=LOADED_WAIT_S)
    promoted = time.monotonic()
    it.wait_for("a commit is acknowledged again", lambda: commits(it)[-1] > promoted + 1, wait_s=LOADED_WAIT_S)
    load_stop(it)
    it.run("workload", "stop")
    it.run("verify")
    if system == "paf" and event == "switchover":
        it.run("wait", "idle")
        it.on(old, *CLONE, "--clear")
    times = commits(it)
    return Move(max(later - one for one, later in zip(times, times[1:]) if later > began), tps, busy)
