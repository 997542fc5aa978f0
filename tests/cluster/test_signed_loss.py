#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A k=0 cluster loses its primary for good. It writes again by what the refusal prints; the signature is for that one case, is no
exclusion (P6-A1), permits no promotion (P6-S1), and stays on record (P6-O2)."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from data_loss import commits_strand, goes_on, is_counted, losses, printed  # noqa: E402
from labtest import lab, main  # noqa: E402
from signing import missing_on, offer_of, sign  # noqa: E402


def refused(report, it, what, done, words):
    report.check(what, done.returncode != 0 and words in done.stdout + done.stderr and not it.promoted() and not losses(it, "n2"),
                 done.stdout + done.stderr)


def nothing_else_signs(report, it):
    node, command = printed(it, "n3")
    refused(report, it, "neither --yes nor a pipe signs",
            it.on(node, "sh", "-c", "echo n1 | %s --yes --reason=x" % command, check=False), "terminal")
    refused(report, it, "a name that was typed ahead does not sign",
            sign(it, node, command + " --yes --reason=x", "", ahead="n1\nn1\n"), "not accepted")
    refused(report, it, "another name does not sign", sign(it, node, command, node), "not accepted")
    refused(report, it, "there must be a reason", sign(it, node, command, "n1", " "), "needs a reason")


def record_permits_nothing(report, it, node):
    """A record of this very case stands in the cluster, as after a command that was cut off."""
    loss = {**offer_of(it, node), "id": "abc", "signed_by": "root", "signed_at": "2001-01-01T00:00:00Z", "reason": "x"}
    name = "vouch-pgsql-loss-abc"
    it.on(node, "crm_attribute", "--type", "crm_config", "--set-name", name, "--id", name + "-record", "--name", name,
          "--update", json.dumps(loss))
    code, verdict = it.asked(loss["node"])
    report.check("a signed loss on record gives no permit (P6-S1)",
                 len(losses(it, node)) == 2 and code == 1 and verdict["invariant"] == "P6-S1", verdict["why"])
    done = it.on(loss["node"], "vouch", "--yes", "--reason=x", "accept-loss", check=False)
    report.check("no record stands for a signature", done.returncode != 0 and "terminal" in done.stderr, done.stderr)


def comes_back(report, it, primary):
    lost = len(missing_on(it, primary))
    it.run("heal")
    it.run("power", "on", "n1")
    it.wait_for("n1 is told to rejoin", lambda: "vouch rejoin" in it.on("n1", "vouch", "status").stdout)
    report.check("the data of n1 is closed", it.on("n1", "pg_isready", check=False).returncode != 0 and it.promoted() == primary)
    told = json.loads(it.on("n1", "vouch", "--output-as=json", "--yes", "rejoin", timeout=300).stdout)
    tables = [table for table in told["tables"] if table["table"] == "acked"]
    # Each of the two clients may have a commit whose answer it did not get.
    report.check("rejoin names the table, its %d rows and their times" % lost,
                 tables and lost <= tables[0]["inserted"] <= lost + 2 and told["first_commit"] < told["last_commit"], told)
    report.check("rejoin keeps that in a file", "acked" in it.on("n1", "cat", told["report"] + "/report.txt").stdout)
    it.wait_for("n1 follows", lambda: it.streaming(primary) == 2)


def machine(report):
    """It is cut off and cannot be fenced; later it comes back, and its successor is lost as well."""
    with lab("sm", "--sync-k", "0") as it:
        commits_strand(it)
        it.run("fencing", "fails", "n1")
        it.run("isolate", "n1")
        it.run("workload", "stop")
        report.check("there is no bound while n1 may write", it.becomes(
            lambda: "The extent of the data loss is unknown: n1 may still be writing" in it.on("n2", "vouch", "status").stdout))
        done = sign(it, "n2", "vouch accept-loss", "n1")
        report.check("nothing is signed while n1 may write (P6-A1)", done.returncode != 0 and not losses(it, "n2") and
                     it.sql("n2", "select pg_is_in_recovery()") == "t", done.stdout)
        node, command = printed(it, "n3", "First power n1 off by hand")
        it.run("power", "off", "n1")
        it.on(node, "sh", "-c", command.replace("TEXT", "burnt"), timeout=300)
        it.wait_for("a standby is refused", lambda: it.attempts(["n2", "n3"]) >= 1)
        nothing_else_signs(report, it)
        primary = goes_on(report, it, "n1")
        first = losses(it, primary)[0]
        comes_back(report, it, primary)
        report.check("every node gets the record", it.becomes(lambda: all(is_counted(it, node, 1) for node in ("n1", "n2", "n3"))))
        it.on("n1", "cibadmin", "--delete-all", "--force", "--xpath", "//cluster_property_set[starts-with(@id,'vouch-pgsql-loss-')]")
        report.check("the cluster gets it back", it.becomes(lambda: "-loss-" + first["id"] in it.on("n1", "cibadmin", "-Q").stdout))
        it.run("power", "off", primary)
        record_permits_nothing(report, it, "n1")
        node, command = printed(it, "n1")
        done = sign(it, node, command, primary)
        report.check("the record outlives a later new beginning", done.returncode == 0 and first in losses(it, "n1"), done.stdout)
        verified = json.loads(it.run("verify", "--json", check=False).stdout)
        report.check("there were never two primaries (P6-A1)", verified["two_writable"] == [], verified)


def overtaken(report):
    """The lost node comes back while the person is asked."""
    with lab("so", "--sync-k", "0") as it:
        def comes_up():
            it.run("power", "on", "n1")
            it.wait_for("n1 is the primary again", lambda: it.promoted() == "n1")

        it.run("power", "off", "n1")
        done = sign(it, *printed(it, "n3"), "n1", meanwhile=comes_up)
        report.check("a signature counts for no other case than the one that was shown", done.returncode != 0 and
                     "confirmation is void" in done.stdout and it.promoted() == "n1" and not losses(it, "n2"), done.stdout)


if __name__ == "__main__":
    sys.exit(main({"machine": machine, "overtaken": overtaken}))
