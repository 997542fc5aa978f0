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
from anew import COMMAND, succeeded  # noqa: E402
from labtest import TOP, Report, lab, main  # noqa: E402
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
        it.on(old, "timeout", "100", "sh", "-c", "until [ -e %s/rejoin ]; do sleep 0.05; done; pkill -STOP -fx 'postgresql policy'"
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
        it.run("workload", "start", "--pinned", "--clients", "3")

        def reaches(k: int, when: str) -> None:
            cluster.until("k is %d" % k, lambda: it.sql(cluster.primary(), "select k from vouch.contract order by serial desc "
                                                        "limit 1") == str(k) and cluster.commits(cluster.primary()))
            report.check("commits flow with k = %d %s" % (k, when), True)

        it.run("power", "off", "n3")
        reaches(1, "without one node")
        standby = other(cluster.primary())
        it.on(standby, "crm_standby", "--update", "on")
        reaches(0, "with the other node in standby mode")
        it.on(standby, "crm_standby", "--delete")
        it.run("power", "on", "n3")
        reaches(2, "when both have returned")
        loss = cluster.loss()
        report.check("no acknowledged commit is lost", not loss, loss)


if __name__ == "__main__":
    sys.exit(main({"steps": steps, "quorum-device": quorum_device, "refusals": refusals, "three": three}))
