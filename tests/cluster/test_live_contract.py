#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-S1: with the server module, the contract changes without a restart, and no node acts on a contract that was replaced.

usage: test_live_contract.py [CLUSTER | CASE]...   The selected cases of a cluster share it, in the order of CLUSTERS."""
import concurrent.futures
import contextlib
import functools
import os
import sys
from typing import Callable, Iterator

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import live  # noqa: E402
from labtest import PG_BIN, Lab, Report, lab, main  # noqa: E402
from leaving import SHELL  # noqa: E402
from live import enforced, pcs, undisturbed, vouch  # noqa: E402
from manual import commands  # noqa: E402
from policies import Pair, other, pair  # noqa: E402
from pooler import POSTGRES  # noqa: E402
from standbys import everybody_counts, pacemaker_start, pacemaker_stop, started  # noqa: E402

CONFIGURATION = "/var/lib/postgresql/vouch/postgresql.conf"


@contextlib.contextmanager
def blocked_commit(report: Report, it: Lab, case: str, node: str) -> Iterator[None]:
    """The commit waits when the block begins, and must succeed through the block."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        commit = pool.submit(it.on, node, *POSTGRES, PG_BIN + "psql", "-Xc", "insert into blocked values (1)",
                             check=False, timeout=200)
        it.wait_for("the commit waits", lambda: commit.done() or it.sql(
            node, "select pid from pg_stat_activity where wait_event = 'SyncRep' and query like 'insert into blocked%'"))
        report.check(case + ": the commit waits", not commit.done())
        yield
        done = commit.result()
    report.check(case + ": the commit then succeeds without a warning", (done.returncode, done.stderr) == (0, ""), done.stderr)


def lost_with_a_commit(report: Report, it: Lab, case: str, primary: str, standbys: tuple[str, ...]) -> None:
    """The primary commits alone, and loses power. The standbys lack that commit."""
    attempts = it.attempts(standbys)
    it.sql(primary, "create table alone ()")
    it.run("power", "off", primary)
    it.wait_for("Pacemaker has requested a promotion", lambda: it.attempts(standbys) > attempts)
    Pair(it).idle(standbys[0])
    report.check(case + ": the standbys lack the commit", not any(it.sql(node, "select to_regclass('alone')") for node in standbys))
    report.check(case + ": no standby is promoted", not it.promoted(), it.promoted())
    print("# " + Pair(it).status(standbys[0])[:400], flush=True)


def returns_with_the_commit(report: Report, it: Lab, case: str, node: str) -> None:
    it.run("power", "on", node)
    it.wait_for("there is a primary", it.promoted)
    report.check(case + ": the next primary has the commit", it.sql(it.promoted(), "select to_regclass('alone')") == "alone")
    it.sql(it.promoted(), "drop table alone")


# --- three nodes, where n1 is the primary ---

def changes(report: Report, it: Lab) -> None:
    with undisturbed(report, it, "changes", "n1", "n2"):
        for command, k, standbys in live.CHANGES:
            text = vouch(it, "n1", command)
            report.check("changes: %s takes effect" % command, enforced(it, "n1") == (k, standbys), enforced(it, "n1"))
            report.check("changes: its plan has no outage", "cannot write" not in text, text)
            if standbys == 1:
                report.check("changes: the other standby applies the contract", it.becomes(lambda: enforced(it, "n2") == (1, 1)))
                slots = it.sql("n1", "select string_agg(slot_name, ' ') from pg_replication_slots")
                report.check("changes: the removed member has no slot", "n2" in slots and "n3" not in slots, slots)
    everybody_counts(it)


def overrides(report: Report, it: Lab) -> None:
    """The command line has k=1, which n2 alone would satisfy."""
    vouch(it, "n1", "contract set --k=2")
    pcs(it, "n1", "node standby n3")
    with blocked_commit(report, it, "overrides", "n1"):
        it.on("n1", "sed", "-i", "$a synchronous_standby_names = 'ANY 1 (*)'", CONFIGURATION)
        for name, size in (("an edited file", "5MB"), ("ALTER SYSTEM", "6MB")):
            it.sql("n1", "alter system set work_mem = '%s'" % size)
            it.sql("n1", "select pg_reload_conf()")
            it.wait_for("the files are reloaded", lambda wanted=size: it.sql("n1", "show work_mem") == wanted)
            report.check("overrides: %s changes nothing" % name, not Pair(it).commits("n1") and enforced(it, "n1") == (2, 2))
            it.sql("n1", "alter system set synchronous_standby_names = ''")
        vouch(it, "n1", "contract set --k=1")
    it.on("n1", "sed", "-i", "$d", CONFIGURATION)
    it.sql("n1", "alter system reset synchronous_standby_names")
    pcs(it, "n1", "node unstandby n3")
    everybody_counts(it)


def broken_file(report: Report, it: Lab) -> None:
    with undisturbed(report, it, "broken_file", "n1", "n2", "n3"):
        for line, k in (("shared_buffers = many", 2), ("this is no setting", 1)):
            it.on("n1", "sed", "-i", "$a " + line, CONFIGURATION)
            vouch(it, "n1", "contract set --k=%d" % k)
            report.check("broken_file: k changes beside '%s'" % line, enforced(it, "n1") == (k, 2))
            it.on("n1", "sed", "-i", "$d", CONFIGURATION)


def monitors(report: Report, it: Lab) -> None:
    """No notification follows a change of k. The server on n3 has no module."""
    it.run("module", "hide", "n3")
    vouch(it, "n1", "restart n3")
    it.run("module", "restore", "n3")
    before = started(it, "n3")
    with undisturbed(report, it, "monitors", "n1", "n2"):
        vouch(it, "n1", "contract set --k=2")
        report.check("monitors: both standbys apply the contract", it.becomes(lambda: enforced(it, "n2") == enforced(it, "n3") == (2, 2)))
        report.check("monitors: the standby without the module was restarted", started(it, "n3") != before)
        everybody_counts(it)
        vouch(it, "n1", "contract set --k=1")


def veto(report: Report, it: Lab) -> None:
    """The standbys' WAL has no trace of the lowering."""
    standbys = ("n2", "n3")
    for node in standbys:
        it.block(node, "n1")
    with blocked_commit(report, it, "veto", "n1"):
        it.wait_for("no standby streams", lambda: it.streaming("n1") == 0)
        vouch(it, "n1", "contract set --k=0")
    lost_with_a_commit(report, it, "veto", "n1", standbys)
    for node in standbys:
        it.unblock(node)
    returns_with_the_commit(report, it, "veto", "n1")
    it.wait_for("both standbys stream", it.all_stream)
    it.wait_for("both standbys run with k=0", lambda: all(enforced(it, node) == (0, 0) for node in standbys))
    Pair(it).idle("n1")


def failover(report: Report, it: Lab) -> None:
    """The standbys were started with k=0, and the primary is lost right after it has raised the contract."""
    vouch(it, "n1", "contract set --k=0")
    for node in ("n2", "n3"):
        vouch(it, "n1", "restart " + node)
    before = [started(it, node) for node in ("n2", "n3")]
    report.check("failover: the standbys run with k=0", enforced(it, "n2") == enforced(it, "n3") == (0, 0))
    it.run("workload", "start", "--rate", "5")
    vouch(it, "n1", "contract set --k=1")
    it.run("power", "off", "n1")
    it.run("wait", "promoted", "--not", "n1")
    new = it.promoted()
    report.check("failover: the new primary commits with k=1", it.becomes(lambda: Pair(it).commits(new)) and enforced(it, new) == (1, 2))
    Pair(it).idle(new)
    report.check("failover: no standby was restarted", [started(it, node) for node in ("n2", "n3")] == before)
    loss = Pair(it).loss()
    report.check("failover: no acknowledged commit is lost", not loss, loss)
    vouch(it, new, "contract set --k=0")
    report.check("failover: the new primary can change the contract", enforced(it, new) == (0, 0) and started(it, new) in before)


def former_primary(report: Report, it: Lab) -> None:
    """The CIB keeps the seal of the member that is removed."""
    vouch(it, "n1", "switchover n2")
    everybody_counts(it)
    before = started(it, "n2")
    vouch(it, "n2", "member remove n1")
    report.check("former_primary: the removal is live", started(it, "n2") == before and enforced(it, "n2") == (1, 1))
    Pair(it).idle("n2")
    it.sql("n2", "create table last ()")
    it.run("power", "off", "n2")
    report.check("former_primary: the last member takes over", it.becomes(lambda: it.promoted() == "n3") and
                 it.sql("n3", "select to_regclass('last')") == "last", Pair(it).status("n3"))


# --- two nodes with the policy ---

def lowerings(it: Lab) -> int:
    return sum(Pair(it).metric(node, "policy_lowered_total") for node in ("n1", "n2"))


def reboot(report: Report, it: Lab) -> None:
    two, primary, before = Pair(it), it.promoted(), lowerings(it)
    with undisturbed(report, it, "reboot", primary):
        live.standby_reboot(two, primary)
    report.check("reboot: the contract was lowered once", lowerings(it) == before + 1, lowerings(it))
    history = it.on(primary, "vouch", "history").stdout
    report.check("reboot: the history has both steps", "lowered by policy" in history and "raised by policy" in history, history)
    for request in ("lower-%d-%s-1", "raise-%d-%s-3"):
        done = it.on(primary, "vouch", "replay", request % (two.metric(primary, "current_epoch"), primary), check=False)
        report.check("reboot: the decision to %s replays" % request[:5], done.returncode == 0, done.stdout + done.stderr)


def interruption(report: Report, it: Lab) -> None:
    two, primary = Pair(it), it.promoted()
    with undisturbed(report, it, "interruption", primary, other(primary)):
        it.block(other(primary), primary)
        with blocked_commit(report, it, "interruption", primary):
            two.lowered(primary)
        report.check("interruption: status reports the lowering", it.becomes(lambda: "policy has lowered" in two.status(primary)))
        it.unblock(other(primary))
        live.raised(two, primary)


def minor_upgrade(report: Report, it: Lab) -> None:
    """Only the switchover between the two nodes' upgrades ends connections."""
    away, _, back = commands("rolling-upgrade.md", "Upgrade PostgreSQL or the operating system")[0].splitlines()
    for is_first in (True, False):
        primary = it.promoted()
        standby = other(primary)
        with undisturbed(report, it, "minor_upgrade", primary):
            it.on(primary, "bash", "-c", SHELL + away.replace("n3", standby), timeout=300)
            report.check("minor_upgrade: the contract is lowered when %s has stopped" % standby, enforced(it, primary) == (0, 0))
            it.on(primary, "bash", "-c", SHELL + back.replace("n3", standby), timeout=300)
            live.raised(Pair(it), primary)
        if is_first:
            vouch(it, primary, "switchover " + standby)
            live.raised(Pair(it), standby)


def kept(report: Report, it: Lab) -> None:
    two, before = Pair(it), lowerings(it)
    for command in ("restart", "switchover"):
        vouch(it, "n1", "%s %s" % (command, other(two.primary())))
        live.raised(two, two.primary())
        report.check("kept: vouch %s lowers nothing" % command, lowerings(it) == before)
    pcs(it, "n1", "resource disable pgsql-clone")
    pcs(it, "n1", "resource enable pgsql-clone")
    live.raised(two, two.primary())
    report.check("kept: a stop of the database lowers nothing", lowerings(it) == before)


def cold_start(report: Report, it: Lab) -> None:
    """The nodes are shut down one after the other, so the next primary begins with the lowered contract."""
    two, primary = Pair(it), it.promoted()
    pacemaker_stop(it, other(primary))
    it.sql(primary, "create table last ()")
    pacemaker_stop(it, primary)
    for node in ("n1", "n2"):
        pacemaker_start(it, node)
    live.raised(two, two.primary())
    report.check("cold_start: the contract is raised, and the standby gets the last commit",
                 it.becomes(lambda: it.sql(other(two.primary()), "select to_regclass('last')") == "last"))


def takeover(report: Report, it: Lab) -> None:
    two, old = Pair(it), it.promoted()
    new = other(old)
    before = started(it, new)
    it.run("workload", "start", "--rate", "5")
    it.run("power", "off", old)
    two.lowered(new)
    it.run("power", "on", old)
    live.raised(two, new)
    report.check("takeover: the promotion, the lowering and the raise restart nothing", started(it, new) == before)
    loss = two.loss()
    report.check("takeover: no acknowledged commit is lost", not loss, loss)


def fallback(report: Report, it: Lab) -> None:
    """This is also the control of undisturbed(): pgbench notices a restart."""
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "server_module", "--parameter-value", "off")
    Pair(it).idle("n1")
    report.check("fallback: the primary has the module", "vouch" in it.sql("n1", "show shared_preload_libraries"))
    before, load = started(it, "n1"), live.load(it, "n1", 10)
    text = vouch(it, "n1", "contract set --k=2")
    report.check("fallback: the plan announces the restart", "cannot write" in text, text)
    report.check("fallback: the primary restarts with the new contract", started(it, "n1") != before and enforced(it, "n1") == (2, 2))
    report.check("fallback: the connections break", load.end()[0])
    report.check("fallback: a standby applies the contract", it.becomes(lambda: enforced(it, "n3") == (2, 2)))


Case = Callable[[Report, Lab], None]
CLUSTERS: dict[str, tuple[Case, ...]] = {
    "three": (changes, overrides, broken_file, monitors, veto, failover),
    "two": (reboot, interruption, minor_upgrade, kept, cold_start, takeover),
    **{case.__name__: (case,) for case in (former_primary, fallback)},
}


def cluster_run(name: str, cases: list[Case], report: Report) -> None:
    with contextlib.ExitStack() as stack:
        if name == "two":
            it = stack.enter_context(pair("l2", *live.MODULE)).it
        else:
            it = stack.enter_context(lab("l3", "--frugal", "--stonith-action", "off", *live.MODULE))
            everybody_counts(it)
            it.sql("n1", "create table blocked (i int)")
        for case in cases:
            case(report, it)


def selected_run() -> int:
    words = set(sys.argv[1:] or CLUSTERS)
    chosen = {name: [case for case in cases if words & {name, case.__name__}] for name, cases in CLUSTERS.items()}
    unknown = words - set(CLUSTERS) - {case.__name__ for cases in chosen.values() for case in cases}
    sys.argv[1:] = sorted(unknown)  # main() reports these
    return int(main({name: functools.partial(cluster_run, name, cases) for name, cases in chosen.items() if cases}))


if __name__ == "__main__":
    sys.exit(selected_run())
