#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A1, P6-S1: a seal says where a log ends, until somebody runs that server as a primary by hand. Whoever sees it says so:
a start that finds the server running, one that finds its log grown, a monitor. Then nobody is promoted by that seal."""
import json
import os
import sys
import xml.etree.ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import NODES, await_counted, succeeded  # noqa: E402
from data_loss import back_up, put_back  # noqa: E402
from labtest import PG_BIN, Failed, lab, main  # noqa: E402
from promotions import AS_POSTGRES, PLAINLY, ask_again, asked, ended, open_rules, primary, show  # noqa: E402
from signing import sign  # noqa: E402

DIRECTORY = "/var/lib/postgresql/vouch"
STATE = "/var/lib/vouch/pgsql"
PG_CTL = PG_BIN + "pg_ctl"


def seal_of(it, node):
    """The seal as the cluster has it."""
    cib = xml.etree.ElementTree.fromstring(it.on(node, "cibadmin", "--query", "--scope", "crm_config").stdout)
    return next((json.loads(pair.get("value")) for pair in cib.iter("nvpair") if pair.get("name") == "vouch-pgsql-seal"), {})


def runs(it, node):
    return it.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 0


def disable(it):
    it.on("n1", "crm_resource", "--resource", "pgsql-clone", "--meta", "--set-parameter", "target-role",
          "--parameter-value", "Stopped")
    it.wait_for("all are stopped", lambda: not any(runs(it, n) for n in NODES))


def enable(it):
    it.on("n1", "crm_resource", "--resource", "pgsql-clone", "--meta", "--delete-parameter", "target-role")


def written_by_hand(it, node, client):
    """Nobody looks, and the server acknowledges a row alone."""
    it.on(node, *AS_POSTGRES, "sh", "-c", PLAINLY)
    it.wait_for("it runs", lambda: it.sql(node, "select pg_is_in_recovery()") == "f")
    it.sql(node, "insert into acked values (%d, 1)" % client)


def has_row(it, node, client):
    return it.sql(node, "select count(*) from acked where client = %d" % client) == "1"


def is_gone(it, seen_by, node):
    """The cluster has it as off, and as nothing that it waits for."""
    return any(
        one.get("name") == node and one.get("online") == "false" and one.get("unclean") == "false"
        for one in xml.etree.ElementTree.fromstring(it.on(seen_by, "crm_mon", "--output-as=xml", "-1").stdout).iter("node")
        if one.get("online"))


def unproven(verdict):
    return [f["rule"] for f in verdict["findings"] if f["outcome"] == "unproven"]


def refused(it, report, what, node, others, epoch, before):
    it.wait_for("somebody else was asked", lambda: asked(it, others, before))
    report.check("seal: %s: nobody takes its place (P6-S1)" % what, it.promoted() is None, it.promoted())
    rules = open_rules(it, others)
    report.check("seal: %s: refused by rule 565, too" % what, rules and all(565 in seen for seen in rules), rules)
    seal = seal_of(it, others[0])
    report.check("seal: %s: the cluster has it as broken (P6-A1)" % what,
                 seal.get("unbroken") == "no" and seal.get("epoch") == epoch and seal.get("node") == node, seal)
    report.check("seal: %s: the cluster has the epoch as disowned (P6-S1)" % what,
                 ended(it, others[0], epoch) == "disowned", ended(it, others[0], epoch))


def comes_back(it, report, what, node, other, client):
    it.on(other, "crm_resource", "--resource", "pgsql-clone", "--clear")
    it.on(other, "crm_resource", "--cleanup", "--resource", "pgsql", "--node", node)
    it.wait_for("it runs again", lambda: it.sql(node, "select 1") == "1")
    ask_again(it)
    report.check("seal: %s: it is promoted itself, with what it acknowledged" % what,
                 it.promoted() == node and has_row(it, node, client), it.promoted())
    it.wait_for("everybody has it", lambda: all(has_row(it, n, client) for n in NODES))


def taken_over(it, report, what, node, epoch, client):
    """No cleanup and no other command follows the enabling."""
    enable(it)
    it.wait_for("a later epoch has a primary", lambda: it.promoted() and show(it, it.promoted())["epoch"] > epoch)
    report.check("seal: %s: it is promoted again, with what it acknowledged (P6-S1)" % what,
                 it.promoted() == node and has_row(it, node, client), it.promoted())
    report.check("seal: %s: the cluster has the epoch as disowned (P6-S1)" % what,
                 ended(it, node, epoch) == "disowned", ended(it, node, epoch))
    it.wait_for("everybody has it", lambda: all(has_row(it, n, client) for n in NODES))


def found_running(report):
    """The resource is enabled while the last primary runs by hand: first on its own timeline, then after pg_ctl promote."""
    with lab("sr") as it:
        node = primary(it)
        epoch = show(it, node)["epoch"]
        disable(it)
        seal = seal_of(it, node)
        report.check("seal: found running: sealed by its stop", seal.get("unbroken") == "yes" and seal.get("epoch") == epoch,
                     seal)
        it.on(node, "crm_standby", "--node", node, "--update", "on")
        warning = "started manually on %s since" % node
        report.check("seal: found running: the status warns while the last primary is in standby mode",
                     warning in it.on(node, "vouch", "status", check=False).stdout)
        it.on(node, "crm_standby", "--node", node, "--delete")
        report.check("seal: found running: ... and not otherwise", warning not in it.on(node, "vouch", "status", check=False).stdout)
        written_by_hand(it, node, 77)
        taken_over(it, report, "found running", node, epoch, 77)

        epoch = show(it, node)["epoch"]
        disable(it)
        it.on(node, *AS_POSTGRES, PG_CTL, "-D", DIRECTORY, "-l", "/var/log/postgresql/by-hand.log", "-w", "start", timeout=60)
        it.on(node, *AS_POSTGRES, PG_CTL, "-D", DIRECTORY, "-w", "promote", timeout=60)
        it.sql(node, "set synchronous_commit = local; insert into acked values (76, 1)")
        taken_over(it, report, "found promoted", node, epoch, 76)


def found_grown(report):
    """It ran by hand, and is a stopped standby again when the resource is enabled: its log is longer than its seal."""
    with lab("sg") as it:
        node = primary(it)
        others = [n for n in NODES if n != node]
        epoch = show(it, node)["epoch"]
        disable(it)
        before = it.attempts(others)
        written_by_hand(it, node, 78)
        it.on(node, *AS_POSTGRES, PG_CTL, "-D", DIRECTORY, "-m", "fast", "-w", "stop", timeout=60)
        it.on(node, *AS_POSTGRES, "touch", DIRECTORY + "/standby.signal")
        it.on(node, "crm_resource", "--resource", "pgsql-clone", "--ban", "--promoted", "--node", node)
        enable(it)
        it.wait_for("it runs again", lambda: it.sql(node, "select 1") == "1")
        refused(it, report, "found grown", node, others, epoch, before)
        it.run("power", "off", node)
        it.wait_for("it is off and clean", lambda: is_gone(it, others[0], node))
        _, verdict = it.asked(others[0])
        report.check("seal: found grown: without it the others are refused, too",
                     verdict["decision"] == "veto" and 565 in unproven(verdict), verdict["why"])
        it.run("power", "on", node)
        comes_back(it, report, "found grown", node, others[0], 78)


def without_records(report, it, name, damage, repair=None, promotes=True):
    """The last primary ran manually and is stopped again. Its agent cannot match the data directory with a seal in its journal.
    Without a repair, only an operator can confirm that node's data."""
    node = primary(it)
    other = next(n for n in NODES if n != node)
    epoch = show(it, node)["epoch"]
    client = 100 + epoch
    disable(it)
    if promotes:
        it.on(node, *AS_POSTGRES, PG_CTL, "-D", DIRECTORY, "-l", "/var/log/postgresql/by-hand.log", "-w", "start", timeout=60)
        it.on(node, *AS_POSTGRES, PG_CTL, "-D", DIRECTORY, "-w", "promote", timeout=60)
        it.sql(node, "set synchronous_commit = local; insert into acked values (%d, 1)" % client)
    else:
        written_by_hand(it, node, client)
    it.on(node, *AS_POSTGRES, PG_CTL, "-D", DIRECTORY, "-m", "fast", "-w", "stop", timeout=60)
    it.on(node, "sh", "-ec", damage)
    enable(it)
    it.wait_for("the standbys run", lambda: it.sql(other, "select 1") == "1")
    it.on(other, "crm_resource", "--wait", check=False, timeout=120)
    if not report.check("seal: %s: no standby is promoted (P6-S1)" % name, it.promoted() in (None, node), it.promoted()):
        raise Failed("the commit is lost")
    if repair:
        it.on(node, "sh", "-ec", repair + "; crm_resource --cleanup --resource pgsql")
    else:
        status = it.on(other, "vouch", "status", check=False).stdout
        report.check("seal: %s: the status names the node with the commit" % name,
                     "run on %s:\n    vouch accept-loss" % node in status, status)
        succeeded(report, "seal: %s: that command succeeds" % name, sign(it, node, "vouch accept-loss --reason=test", node))
    report.check("seal: %s: every node gets the commit" % name, it.becomes(lambda: all(has_row(it, n, client) for n in NODES)))
    await_counted(it, node, [n for n in NODES if n != node])


def damaged_state(report):
    with lab("sd") as it:
        without_records(report, it, "open state directory", "chmod 750 " + STATE, "chmod 700 " + STATE)
        without_records(report, it, "file of root", "chown root %s/incarnation" % STATE, "chown postgres %s/incarnation" % STATE)
        without_records(report, it, "lost journal", "rm %s/journal" % STATE, "true")


def replaced_directories(report):
    with lab("sx") as it:
        without_records(report, it, "lost state directory", "rm -r " + STATE, promotes=False)
        without_records(report, it, "copied data directory",
                        "cp -a {0} /var/lib/copy; find {0} -mindepth 1 -delete; cp -a /var/lib/copy/. {0}".format(DIRECTORY))


def restored_backup(report):
    """A backup that ran beyond the sealed position has other WAL on the same timeline. Its position proves nothing."""
    with lab("sb") as it:
        back_up(it)
        it.sql("n1", "insert into acked values (75, 1)")
        disable(it)
        before = it.attempts(["n1"])
        put_back(it)
        it.on("n1", *AS_POSTGRES, "sh", "-c", PLAINLY)
        it.wait_for("it runs", lambda: it.sql("n1", "select pg_is_in_recovery()") == "f")
        it.sql("n1", "create table filler as select generate_series(1, 10000)")
        it.on("n1", *AS_POSTGRES, PG_CTL, "-D", DIRECTORY, "-m", "fast", "-w", "stop", timeout=60)
        enable(it)
        it.wait_for("the standbys run", lambda: it.sql("n2", "select 1") == "1")
        it.wait_for("n1 is asked", lambda: it.promoted() or asked(it, ["n1"], before))
        if not report.check("seal: restored backup: it is not promoted (P6-S1)", it.promoted() is None, it.promoted()):
            return
        for node in ("n1", "n2"):
            status = it.on(node, "vouch", "status", check=False).stdout
            report.check("seal: restored backup: %s reports the divergence" % node, "have diverged" in status, status)
        it.on("n2", "sh", "-ec", "crm_standby --node n1 --update on; crm_resource --cleanup --resource pgsql")
        it.wait_for("n1 has stopped", lambda: it.on("n1", "pgrep", "-x", "postgres", check=False).returncode == 1)
        it.run("wait", "idle", "--timeout", "60")
        it.on("n2", "crm_resource", "--cleanup", "--resource", "pgsql")
        it.wait_for("a node is promoted", it.promoted)
        report.check("seal: restored backup: the manual's steps promote a standby, with its commit",
                     it.promoted() != "n1" and has_row(it, it.promoted(), 75), it.promoted())


def found_by_monitor(report):
    """Demoted and sealed, a standby that Pacemaker only watches, and then promoted by hand: the next monitor says so, which
    is one that mostly needs no root."""
    with lab("sm") as it:
        node = primary(it)
        other = next(n for n in NODES if n != node)
        epoch = show(it, node)["epoch"]
        for each in NODES:
            it.on(node, "crm_resource", "--resource", "pgsql-clone", "--ban", "--promoted", "--node", each)
        it.wait_for("it is demoted, and sealed", lambda: it.sql(node, "select pg_is_in_recovery()") == "t" and
                    seal_of(it, node).get("epoch") == epoch)
        it.on(node, "crm_resource", "--resource", "pgsql-clone", "--meta", "--set-parameter", "is-managed",
              "--parameter-value", "false")
        it.on(node, "crm_resource", "--wait", check=False)
        it.on(node, *AS_POSTGRES, PG_CTL, "-D", DIRECTORY, "-w", "promote", timeout=60)
        it.sql(node, "set synchronous_commit = local; insert into acked values (79, 1)")
        it.wait_for("the monitor has seen it", lambda: seal_of(it, other).get("unbroken") == "no" and
                    ended(it, other, epoch) == "disowned", 60)
        report.check("seal: found by a monitor: the cluster has the seal as broken, and the epoch as disowned (P6-A1)", True)
        report.check("seal: found by a monitor: the log says so, too", it.sql(
            node, "select pinned from pg_vouch.contract order by serial desc limit 1") == "f", "it does not")
        _, verdict = it.asked(other)
        report.check("seal: found by a monitor: nobody else may be promoted, and not for what answers alone", 565 in unproven(verdict),
                     verdict["why"])


if __name__ == "__main__":
    sys.exit(main({"found-running": found_running, "found-grown": found_grown, "found-by-monitor": found_by_monitor,
                   "damaged-state": damaged_state, "replaced-directories": replaced_directories, "restored-backup": restored_backup}))
