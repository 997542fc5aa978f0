#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A suspended primary is reported as fenced, and resumes before, during or after the promotion of its successor.
It acknowledges nothing (rules 850 and 855, P6-S1). Its Corosync stays cut off, so Pacemaker cannot end its server."""
import contextlib
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import manual  # noqa: E402
import stops  # noqa: E402
from hypervisor import Hypervisor  # noqa: E402
from labtest import PG_BIN, lab, main  # noqa: E402
from policies import Pair  # noqa: E402
from signing import sign  # noqa: E402

STATE = "/var/lib/vouch/pgsql/"
RESTART = manual.command("fencing.md", "With two nodes", "crm_resource --restart")
ACCEPT = manual.command("fencing.md", "With two nodes", "vouch accept-loss")
LOWER = manual.command("fencing.md", "With two nodes", "vouch contract set")


def commits(it, node, row, seconds=10):
    return it.on(node, "timeout", str(seconds), "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xc",
                 "insert into kept values ('%s')" % row, check=False).returncode == 0


def has(it, node, row):
    return it.sql(node, "select count(*) > 0 from kept where name = '%s'" % row) == "t"


def reasons(it, node):
    return [finding["reason"] for finding in it.verdict(node)["findings"] if finding["rule"] == 850]


def successor(it, nodes):
    def find():
        return next((node for node in nodes if it.sql(node, "select pg_is_in_recovery()") == "f"), None)

    it.wait_for("a standby is promoted", find)
    return find()


@contextlib.contextmanager
def cluster(count, when=""):
    """Only the reboot of fence_vmware_rest resumes a node by itself."""
    with lab("rs", "--nodes", str(count), "--frugal", "--stonith-action", "reboot" if when == "before" else "off",
             stage=stops.stage_with_stops("resume-%d" % count) if when == "during" else None) as it:
        host = Hypervisor(it)
        if when == "during":
            it.run("fencing", "lies", "n1")
        elif when:
            host.use_vmware()
        if count == 2:
            Pair(it).choose("without_standby", "continue")
        else:
            it.on("n1", "crm_attribute", "--name", "no-quorum-policy", "--update", "freeze")
        it.sql("n1", "create table kept as select 'first' name")
        it.wait_for("a standby could take over", lambda: "can take over" in it.on("n2", "vouch", "status").stdout)
        yield it, host


def suspend_until(it, host, when, standbys):
    if when == "during":
        for node in standbys:
            stops.arm(it, node, "sql SELECT pg_promote")
    host.suspend("n1")
    it.run("isolate", "n1", "--only", "corosync")
    if when == "before":
        it.wait_for("the fence agent has resumed n1", lambda: ("n1", "start") in host.calls)
        return
    if when == "during":
        it.wait_for("the promotion is permitted", lambda: stops.stopped(it, standbys))
    else:
        new = successor(it, standbys)
        it.wait_for("the successor commits", lambda: commits(it, new, "successor", 3))
    host.resume("n1")


def three_before(report):
    with cluster(3, "before") as (it, host):
        suspend_until(it, host, "before", ("n2", "n3"))
        it.wait_for("a promotion was decided", lambda: it.attempts(("n2", "n3")))
        report.check("three, before: the fence agent never cut the power", host.calls == [("n1", "start")], host.calls)
        # This outlasts two monitors of the standbys, which search for a primary.
        report.check("three, before: n1 acknowledges nothing", not commits(it, "n1", "stale", 30))
        it.run("heal")
        it.wait_for("n1 is back", lambda: "Online: [ n1 n2 n3 ]" in it.on("n2", "crm_mon", "-1").stdout)
        report.check("three, before: commits resume when n1 is back in the cluster",
                     it.becomes(lambda: commits(it, it.promoted() or "n1", "last", 3)))


def three_during(report):
    with cluster(3, "during") as (it, host):
        suspend_until(it, host, "during", ("n2", "n3"))
        report.check("three, during: n1 acknowledges nothing", not commits(it, "n1", "stale"))
        report.check("three, during: n1 is writable", it.sql("n1", "select pg_is_in_recovery()") == "f")
        for node in "n2", "n3":
            stops.go_on(it, node)
        new = successor(it, ("n2", "n3"))
        report.check("three, during: the successor commits", it.becomes(lambda: commits(it, new, "last", 3)))
        report.check("three, during: the verdict has the disconnection", reasons(it, new) == ["DISCONNECTED"], reasons(it, new))


def three_after(report):
    """n3 is stopped during the failover. When it starts, n1 is the only primary that it can reach."""
    with cluster(3, "after") as (it, host):
        it.on("n2", "crm_standby", "--node", "n3", "--update", "on")
        it.run("wait", "idle")
        host.suspend("n1")
        it.run("isolate", "n1", "--only", "corosync")
        successor(it, ("n2",))
        host.resume("n1")
        it.block("n3", "n2")
        it.on("n2", "crm_standby", "--node", "n3", "--update", "off")
        it.wait_for("n3 runs", lambda: it.runs("n3"))
        report.check("three, after: n1 acknowledges nothing", not commits(it, "n1", "stale", 50))
        report.check("three, after: n1 is writable", it.sql("n1", "select pg_is_in_recovery()") == "f")
        it.unblock("n3")
        if not has(it, "n3", "stale"):
            report.check("three, after: n3 follows n2", it.becomes(lambda: commits(it, "n2", "last", 3)))


def two(report, when):
    name = "two, %s: " % when
    with cluster(2, when) as (it, host):
        pair = Pair(it)
        if when == "before":  # otherwise n2 would find n1 writable, and would not be promoted
            it.on("n2", "nft", "add table inet blocked; add chain inet blocked out { type filter hook output priority 0; }; "
                  "add rule inet blocked out ip daddr %s tcp dport 5432 tcp flags syn drop" % host.lab.address("n1"))
        suspend_until(it, host, when, ("n2",))
        pair.fenced("n2")
        pair.until("the policy has decided", lambda: not pair.is_synchronous("n1") or "was suspended" in pair.status("n1"))
        if not report.check(name + "n1 has fenced n2, and acknowledges nothing",
                            pair.is_synchronous("n1") and not commits(it, "n1", "stale"), pair.status("n1")):
            return
        it.run("heal")
        it.run("power", "on", "n2")
        if when == "before":
            it.unblock("n2")
        # Pacemaker can wait 80 s for the cancellation of a degraded monitor that another DC has started.
        it.wait_for("commits resume", lambda: commits(it, it.promoted() or "n2", "last", 3))
        pair.until("the primary has every commit", lambda: has(it, pair.primary(), "successor" if when == "after" else "first"))
        report.check(name + "commits resume when n2 is back", has(it, pair.primary(), "last"))


def harmless(report):
    """Only the clock watcher is stopped, as in a pause that is shorter than Corosync's token timeout."""
    with cluster(2, "after") as (it, _):
        def is_suspended():
            return it.on("n1", "test", "-e", STATE + "suspended", check=False).returncode == 0

        it.wait_for("the clocks are watched", lambda: it.on("n1", "test", "-e", "/run/vouch/pgsql/clocks.taken"))
        watcher = it.on("n1", "pgrep", "-ofx", "postgresql worker").stdout.strip()
        it.block("n1", "n2")
        it.on("n1", "kill", "-STOP", watcher)
        time.sleep(3)
        it.on("n1", "kill", "-CONT", watcher)
        report.check("harmless: the pause is recorded", it.becomes(is_suspended))
        it.unblock("n1")
        report.check("harmless: the standby's response ends the doubt", it.becomes(lambda: not is_suspended()))
        it.run("power", "off", "n2")
        report.check("harmless: n1 continues without its lost standby", it.becomes(lambda: commits(it, "n1", "last", 3)))
        doctor = it.on("n1", "vouch", "doctor", check=False).stdout
        report.check("harmless: vouch doctor warns of k = 0", "a suspended primary" in " ".join(doctor.split()), doctor)


def worker_pause(it):
    watcher = it.on("n1", "pgrep", "-ofx", "postgresql worker").stdout.strip()
    it.on("n1", "sh", "-c", "kill -STOP %s; sleep 3; kill -CONT %s" % (watcher, watcher))
    it.wait_for("the pause is recorded", lambda: it.on("n1", "test", "-e", STATE + "suspended"))


def peer_lost(report):
    """The peer of a suspended primary never returns, and an operator follows the manual."""
    with lab("rs", "--nodes", "2", "--frugal", "--stonith-action", "off") as it:
        pair = Pair(it)
        pair.whole()
        it.sql("n1", "create table kept as select 'first' name")
        it.wait_for("the clocks are watched", lambda: it.on("n1", "test", "-e", "/run/vouch/pgsql/clocks.taken"))
        it.run("power", "off", "n2")
        pair.fenced("n2")
        worker_pause(it)
        pair.idle("n1")
        done = manual.typed(it, "n1", LOWER + " --yes")
        report.check("peer lost: the contract is not lowered", done.returncode != 0 and "suspended" in done.stderr, done.stderr)
        manual.typed(it, "n1", RESTART)
        report.check("peer lost: the restart ends in rule 855", it.becomes(lambda: it.verdict("n1")["rule"] == 855), pair.status("n1"))
        done = sign(it, "n1", ACCEPT, "n2")
        report.check("peer lost: the loss is accepted", done.returncode == 0, done.stdout)
        done = manual.typed(it, "n1", LOWER + " --yes")
        report.check("peer lost: n1 commits alone", commits(it, "n1", "last") and has(it, "n1", "first"), done.stderr)
        pair.idle("n1")
        worker_pause(it)
        done = manual.typed(it, "n1", "vouch restart n1 --yes")
        report.check("peer lost: vouch restart leaves n1 running", "suspended" in done.stderr and commits(it, "n1", "still"), done.stderr)


def standby(report):
    """Without the policy, an operator lowers the contract beside a suspended standby. That standby resumes after the primary is lost."""
    with lab("rs", "--nodes", "2", "--frugal", "--stonith-action", "off") as it:
        host, pair = Hypervisor(it), Pair(it)
        pair.whole()
        it.sql("n1", "create table kept (name text)")
        it.run("fencing", "lies", "n2")
        host.suspend("n2")
        pair.fenced("n2")
        it.sql("n1", "select pg_terminate_backend(pid) from pg_stat_replication")
        pair.idle("n1")
        it.contract_set("n1", "--k=0", "--reason=test")
        pair.until("n1 commits alone", lambda: commits(it, "n1", "alone"))
        it.run("power", "off", "n1")
        host.resume("n2")
        pair.until("a promotion was decided", lambda: it.decisions("n2"))
        if report.check("standby: n2 is not promoted", it.promoted() is None, pair.status("n2")):
            it.run("power", "on", "n1")
            report.check("standby: the commit is there when n1 is back", it.becomes(lambda: has(it, pair.primary(), "alone")))


def maintenance(report):
    """No agent runs on n3, so its standby would acknowledge the commits of a resumed primary."""
    with cluster(3) as (it, _):
        it.on("n2", "crm_attribute", "--node", "n3", "--name", "maintenance", "--update", "on")
        it.run("wait", "idle")
        report.check("maintenance: the status warns beforehand", it.becomes(lambda: "no failover is possible" in Pair(it).status("n2")))
        it.run("fencing", "lies", "n1")
        it.run("power", "off", "n1")
        it.wait_for("a promotion was decided", lambda: it.attempts(("n2",)))
        report.check("maintenance: rule 850 vetoes", reasons(it, "n2") == ["STILL_CONNECTED"], it.verdict("n2"))
        remedy = "crm_attribute --node n3 --name maintenance --lifetime forever --delete"
        report.check("maintenance: each node's status names the remedy",
                     it.becomes(lambda: all(remedy in Pair(it).status(node) for node in ("n2", "n3"))))
        it.on("n2", *remedy.split())
        report.check("maintenance: that remedy is enough", it.becomes(lambda: commits(it, it.promoted() or "n2", "last", 3)))


if __name__ == "__main__":
    sys.exit(main({"three-before": three_before, "three-during": three_during, "three-after": three_after,
                   **{"two-" + when: lambda report, when=when: two(report, when) for when in ("before", "during", "after")},
                   "harmless": harmless, "peer-lost": peer_lost, "standby": standby, "maintenance": maintenance}))
