#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A1, P6-S1, P6-F2: a new history where something is in its way. Accepting data loss does not replace exclusion, and the
old history does not come back."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import anew  # noqa: E402
from anew import COMMAND, PGDATA, refused, succeeded  # noqa: E402
from data_loss import await_refusal, lose_primary  # noqa: E402
from labtest import lab, main  # noqa: E402
from signing import sign  # noqa: E402


def exclusion(report):
    """n1 is cut off and cannot be fenced. Later it is off, and each run is killed one step after the one before it."""
    with lab("anewx", "--sync-k", "0") as it:
        it.wait_for("both standbys follow", it.all_stream)
        it.run("fencing", "fails", "n1")
        it.run("isolate", "n1")
        it.wait_for("n1 is unclean", lambda: "UNCLEAN" in it.on("n2", "crm_mon", "-1").stdout)
        refused(report, "exclusion: not while n1 may write", sign(it, "n2", COMMAND, "n1"), "may still be able to write")
        refused(report, "exclusion: not without quorum", sign(it, "n1", COMMAND, "n1"), "quorum")
        it.run("power", "off", "n1")
        it.on("n2", "stonith_admin", "--confirm", "n1")
        await_refusal(it)
        for step, where in anew.STEPS.items():
            anew.killed(it, "n2", COMMAND, "n1", where)
            report.check("exclusion: killed %s, nobody writes" % step, it.promoted() is None)
            if step == "after its row":
                it.on("n2", "crm_resource", "-r", "pgsql-clone", "--meta", "-d", "target-role")
                it.wait_for("n2 stays down, and says what to type", lambda: "Run: vouch accept-loss" in it.on("n3", "crm_mon", "-1").stdout)
            if step in ("before its claim", "after its row"):
                print("".join("# %s\n" % line for line in it.on("n2", "vouch", "status").stdout.splitlines()), end="")
        succeeded(report, "exclusion: typed again, it ends well", it.on("n2", "vouch", "accept-loss", check=False, timeout=600))
        report.check("exclusion: n3 follows", it.becomes(lambda: it.streaming("n2") == 1))


def two_nodes(report):
    """An operator authorizes each promotion. n1 loses its disk, and later it is the only node."""
    with lab("anewt", "--nodes", "2", "--sync-k", "0") as it:
        it.wait_for("the standby follows", lambda: it.all_stream(1))
        it.on("n1", "crm_resource", "-r", "pgsql", "-p", "authorization", "-v", "operator")
        for node in ("n1", "n2"):
            it.on(node, "sh", "-c", "echo authorization=operator >>/etc/vouch/pgsql.conf")
        it.on("n1", "crm_resource", "-r", "pgsql-clone", "--meta", "-p", "target-role", "-v", "Unpromoted")
        it.on("n1", "crm_resource", "--wait", timeout=300)
        refused(report, "two: not where a promotion loses nothing", sign(it, "n2", COMMAND, "n1"), "without accepting data loss")
        it.on("n1", "vouch", "authorize", "n1", "--reason=test")
        it.on("n1", "crm_resource", "-r", "pgsql-clone", "--meta", "-d", "target-role")
        it.wait_for("the standby follows", lambda: it.all_stream(1))
        it.on("n1", "sh", "-c", "kill -9 $(head -1 {0}/postmaster.pid); find {0} -mindepth 1 -delete".format(PGDATA))
        it.wait_for("n2 is refused", lambda: "not promoted" in it.on("n2", "crm_mon", "-1").stdout)
        refused(report, "two: not on the node without data", sign(it, "n1", COMMAND, "n1"), "whose data you want to keep")
        succeeded(report, "two: n2 begins anew", sign(it, "n2", COMMAND, "n1"))
        report.check("two: n1 copies it by itself", it.becomes(lambda: it.streaming("n2") == 1))
        it.on("n1", "crm_resource", "--wait", timeout=300)
        it.run("power", "off", "n2")
        it.wait_for("n1 is refused", lambda: "not promoted" in it.on("n1", "crm_mon", "-1").stdout)
        succeeded(report, "two: n1 begins anew alone", sign(it, "n1", COMMAND, "n2"))


def outlived(report):
    """The command is killed after its claim. The lost primary returns with every commit before the command is run again."""
    with lab("anewo", "--frugal", "--sync-k", "0") as it:
        lose_primary(it)
        anew.killed(it, "n2", COMMAND, "n1", anew.STEPS["after its claim"])
        it.run("power", "on", "n1")
        it.wait_for("n1 is online", lambda: "Online: [ n1 n2 n3 ]" in it.on("n2", "crm_mon", "-1").stdout)
        it.on("n2", "crm_resource", "--wait", timeout=300)
        done = sign(it, "n2", COMMAND, "n1")
        report.check("outlived: the confirmation is void", done.returncode == 3 and "n1 has come online" in done.stdout, done.stdout)
        it.run("wait", "promoted")
        total = it.sql(it.promoted(), "select sum(it) from dear")
        report.check("outlived: the primary has every commit", total == "3", total)


if __name__ == "__main__":
    sys.exit(main({"exclusion": exclusion, "two_nodes": two_nodes, "outlived": outlived}))
