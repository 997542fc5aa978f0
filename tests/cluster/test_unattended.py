#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: what the policies without_standby=continue and rejoin=automatic do, show and refuse."""
import os
import pathlib
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import fresh  # noqa: E402
from anew import COMMAND, succeeded  # noqa: E402
from labtest import PG_BIN, TOP, Report, lab, main  # noqa: E402
from policies import Pair, other, pair  # noqa: E402
from signing import sign  # noqa: E402

STATE = "/var/lib/vouch/pgsql"


def shows(two: Pair, report: Report, node: str, command: str, text: str) -> None:
    two.until("vouch %s on %s shows: %s" % (command, node, text), lambda: text in " ".join(
        two.it.on(node, "vouch", *command.split(), check=False).stdout.split()))
    report.check("vouch %s shows: %s" % (command, text), True)


def steps(report: Report) -> None:
    with pair("ps") as two:
        it, old = two.it, two.primary()
        new = other(old)
        it.run("workload", "start", "--pinned", "--clients", "2")
        it.sql(old, "select pg_create_physical_replication_slot('backup', true)")
        it.on(new, "mkdir", "-m", "755", "/etc/vouch/pgsql.hooks")
        it.put(new, "/etc/vouch/pgsql.hooks/note", b"#!/bin/sh\necho $1 >>/var/log/postgresql/events\n", "755")
        two.diverge(old)
        two.lowered(new)
        shows(two, report, new, "status", "policy has lowered the contract")
        report.check("the metrics show the lowered contract", two.metric(new, "contract_lowered") == 1)
        request = "lower-%d-%s" % (two.metric(new, "current_epoch") - 1, new)
        shows(two, report, new, "explain --proof " + request, "1 of 2 members receive the new grant")
        done = it.on(new, "vouch", "replay", request, check=False)
        report.check("the decision replays", done.returncode == 0, done.stdout + done.stderr)
        two.choose("without_standby", "wait")

        it.run("power", "on", old)
        shows(two, report, old, "status", "would also destroy replication slots")
        it.on(old, "rm", "-r", "/var/lib/postgresql/vouch/pg_replslot/backup")
        it.on(old, "timeout", "100", "sh", "-c", "until [ -e %s/rejoin ]; do sleep 0.05; done; pkill -STOP -x vouch:policy"
              % STATE, timeout=120)
        it.run("power", "off", old)
        two.fenced(old)
        it.run("power", "on", old)
        two.whole()
        report.check("the interrupted rejoin is completed, and the contract is raised although the policy is off",
                     (two.metric(old, "policy_rejoined_total"), two.metric(new, "policy_raised_total")) == (1, 1))
        events = it.on(new, "cat", "/var/log/postgresql/events").stdout
        report.check("only raising waits for a hook", events.count("before-stop") == 1, events)
        kept = it.on(old, "sh", "-c", "cat %s/discarded-*/report.txt" % STATE).stdout
        report.check("the report has the discarded commit", "blocked" in kept, kept)
        for text in ("contract lowered by policy", old + " rejoined by policy", "contract raised by policy"):
            shows(two, report, old, "history", text)
        loss = two.loss()
        report.check("no acknowledged commit is lost", not loss, loss)


def own_timeline(report: Report) -> None:
    """The primary is lost after a promotion whose timeline never reached the standby. Only its journal names that epoch."""
    with pair("po") as two:
        it, old = two.it, two.primary()
        it.run("workload", "start", "--pinned", "--clients", "2", "--rate", "5")
        two.until("the standby has commits", lambda: it.sql(other(old), "select count(*) > 0 from acked") == "t")
        it.run("workload", "stop")  # The standby gets all WAL of the old timeline.
        attempts = it.attempts([old])
        it.on(old, "pkill", "-STOP", "-f", "^postgres: .*(background writer|checkpointer|autovacuum)")
        two.until("a last commit is acknowledged", lambda: two.commits(old))
        it.block(other(old), old)
        it.on(old, "pkill", "-KILL", "-x", "postgres")
        two.until("the primary is promoted again", lambda: it.attempts([old]) > attempts and it.promoted() == old)
        it.run("power", "off", old)
        it.unblock(other(old))
        two.until("the promotion is vetoed", lambda: "vouch assert-down" in two.status(other(old)))  # The standby never saw that primary.
        it.on(other(old), "sh", "-c", "vouch assert-down %s --reason=test && crm_resource --cleanup --resource pgsql" % old)
        two.lowered(other(old))
        it.run("power", "on", old)
        two.whole()
        report.check("a node with its own timeline is rejoined by policy", two.metric(old, "policy_rejoined_total") == 1)
        loss = two.loss()
        report.check("that rejoin loses no acknowledged commit", not loss, loss)


def quorum_device(report: Report) -> None:
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-qdevice"], check=True)
    example = pathlib.Path(TOP, "contrib/examples/corosync/two-nodes-qdevice.conf").read_text(encoding="utf-8")
    with tempfile.NamedTemporaryFile("w", buffering=1) as file:
        file.write(example.replace("10.0.0.", "10.86.0.1").replace("qnetd.example.com", "10.86.0.1\ntls: off"))
        boots_alone(report, file.name)


def boots_alone(report: Report, corosync: str) -> None:
    """With a quorum device, the outdated node has quorum alone."""
    with pair("pl", "--corosync-conf", corosync) as two:
        it, first = two.it, two.primary()
        second = other(first)
        it.run("power", "off", second)
        two.lowered(first)
        it.sql(first, "insert into blocked values (2)")
        it.run("power", "off", first)
        it.run("power", "on", second)
        two.until("Pacemaker has requested a promotion", lambda: it.decisions(second))
        report.check("the outdated node is vetoed", it.decisions(second)[0]["outcome"] == "denied" and not it.promoted())
        it.run("power", "on", first)
        two.whole()
        report.check("the commit is there", it.sql(second, "select i from blocked") == "2")


def refusals(report: Report) -> None:
    with pair("pu") as two:
        it, first = two.it, two.primary()
        second = other(first)
        two.choose("authorization", "operator")
        it.on(first, "crm_standby", "--node", second, "--update", "on")
        shows(two, report, first, "doctor", "each promotion needs an operator")
        report.check("commits block while the policy is refused", not two.commits(first))
        two.choose("authorization", "pacemaker")
        two.lowered(first)
        it.sql(first, "insert into blocked values (2)")
        it.run("power", "off", first)
        two.fenced(first)
        it.on(second, "crm_standby", "--node", second, "--delete")
        two.until("Pacemaker has requested a promotion", lambda: it.decisions(second))
        report.check("the standby that was in standby mode is vetoed", not it.promoted())
        it.on(second, "vouch", "assert-down", first, "--reason=test")
        succeeded(report, "the loss is accepted", sign(it, second, COMMAND, first))
        it.run("power", "on", first)
        shows(two, report, first, "status", "predates the new history")
        two.idle(second)
        report.check("no node rejoins after an accepted loss", it.streaming(second) == 0 and
                     it.on(first, "sh", "-c", "ls -d {0}/rejoin* {0}/discarded-*".format(STATE), check=False).stdout == "")


def three(report: Report) -> None:
    with lab("p3", "--frugal", "--sync-k", "2", "--stonith-action", "off") as it:
        cluster = Pair(it)
        cluster.choose("without_standby", "continue")
        shows(cluster, report, "n1", "doctor", "is refused: the database has 3 members")
        it.run("power", "off", "n3")
        shows(cluster, report, cluster.primary(), "status", "cannot act: the database has 3 members")
        report.check("commits block with three members", not cluster.commits(cluster.primary()))


def no_harm(report: Report) -> None:
    """The policies are chosen in vouch setup. Without the server module, they stop no primary that would not come back."""
    with fresh.fresh_lab("ph", "--nodes", "2", "--frugal", "--stonith-action", "off") as it:
        two, chosen = Pair(it), ("without_standby=continue", "rejoin=automatic")
        it.on("n1", "sh", "-c", "pg_ctlcluster {0} main stop && {1}pg_checksums --enable --no-sync {2}; "
              "pg_ctlcluster {0} main start".format(fresh.MAJOR, PG_BIN, fresh.PGDATA))
        done = fresh.fed(it, "n1", "setup", "--dry-run", "server_module=off")
        plan = done.stdout + done.stderr
        report.check("setup offers both policies", all(text in plan for text in (*chosen, "restarts the primary when")), plan)
        fresh.set_up(it, *chosen, "server_module=off")
        two.whole()
        it.sql("n1", "create table damaged (i int)")
        it.on("n1", "sh", "-c", "yes | head -c 8192 >%s/%s" % (fresh.PGDATA, it.sql("n1", "select pg_relation_filepath('damaged')")))
        it.sql("n1", "set zero_damaged_pages = on; table damaged")
        started = it.sql("n1", "select pg_postmaster_start_time()")
        it.put("n1", fresh.ETC + "/conf.d/typo.conf", b"shared_buffers = many\n")
        it.run("power", "off", "n2")
        shows(two, report, "n1", "status", "cannot act: the PostgreSQL configuration has an error")
        it.on("n1", "rm", fresh.ETC + "/conf.d/typo.conf")
        shows(two, report, "n1", "status", "would not be promoted again")
        report.check("the primary keeps running", it.sql("n1", "select pg_postmaster_start_time()") == started)
        it.sql("n1", "select pg_stat_reset()")
        two.lowered("n1")
        shows(two, report, "n1", "history", "contract lowered by policy")
        report.check("the metrics count the step", it.becomes(lambda: two.metric("n1", "policy_lowered_total") == 1))
        it.put("n1", fresh.ETC + "/conf.d/typo.conf", b"shared_buffers = many\n")
        it.run("power", "on", "n2")
        shows(two, report, "n1", "status", "cannot act: the PostgreSQL configuration has an error")
        it.replay_halt("n2")
        it.sql("n1", "drop table damaged")
        shows(two, report, "n1", "status", "cannot act: WAL replay on n2 lags")
        it.on("n1", "rm", fresh.ETC + "/conf.d/typo.conf")
        it.replay_go_on("n2")
        two.whole()


def retried(report: Report) -> None:
    """The promotion after the policy's restart fails for a temporary cause: here a lock, otherwise a node that joins."""
    with pair("pr") as two:
        it, node = two.it, two.primary()
        server = "pgrep --oldest -f 'bin/postgres .*cluster_nam[e]'"
        old = it.on(node, "sh", "-c", server).stdout.strip()
        it.run("power", "off", other(node))
        it.on(node, "sh", "-c", "until %s | grep -qvx %s; do sleep 0.01; done; flock %s/lock sh -c "
              "'until crm_mon -1 | grep -q blocked; do sleep 0.1; done'" % (server, old, STATE))
        two.lowered(node)
        report.check("the failed promotion is requested again", "rejected" in [one["outcome"] for one in it.decisions(node)])


if __name__ == "__main__":
    sys.exit(main({"steps": steps, "own-timeline": own_timeline, "quorum-device": quorum_device, "refusals": refusals, "three": three,
                   "no-harm": no_harm, "retried": retried}))
