#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The disk of a k=0 cluster's primary is gone, and its machine stays in the cluster. From the refusal to writing again by what the
refusal prints, and nothing else (P6-S1, P6-O2)."""
import json
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from data_loss import BOUND, REASON, commits_strand, goes_on, is_counted, losses  # noqa: E402
from labtest import PATIENCE_S, lab, main  # noqa: E402
from signing import missing_on, outside  # noqa: E402
from vouchlab.lab import PGDATA  # noqa: E402


def record_check(report, it, node):
    last = [line for line in it.on(node, "vouch", "history").stdout.splitlines() if " restart begun by " not in line][-1]
    report.check("history on %s ends with the loss: the bound, who, why" % node,
                 re.search(r"promoted with accepted data loss .*at most \d+ .*accepted by \w+: " + re.escape(REASON), last), last)
    page = it.on(node, "vouch", "--output-as=html", "explain").stdout
    report.check("the page on %s shows a loss" % node, "was promoted with data loss" in page and "&lt;b&gt;disk" in page,
                 page[-900:])


def advice_on(it, node):
    """Returns the command that each report advises, in text and in JSON."""
    found = {}
    for command in ("status", "doctor", "check", "explain"):
        text = it.on(node, "vouch", command, check=False).stdout.split("\n\n")[0]
        found[command] = text.partition("\n    ")[2].partition("\n")[0]
        document = json.loads(it.on(node, "vouch", "--output-as=json", command, check=False).stdout)
        if command == "doctor":
            found["doctor, JSON"] = "".join([one["mend"] for one in document if one["check"] == "promotion"][:1]).rpartition(": ")[2]
        else:
            found[command + ", JSON"] = document["summary"].get("type", "")
    return found


def advice_check(report, it):
    """Only the CIB shows that n1 is in standby mode, so the evidence of the veto cannot lead to this advice."""
    node = "n2" if it.decisions("n2") else "n3"
    it.on(node, "crm_standby", "--node", "n1", "--update", "on")
    agrees = it.becomes(lambda: set(advice_on(it, node).values()) == {"crm_standby --node n1 --delete"})
    report.check("status, doctor, check and explain advise the same command", agrees, agrees or advice_on(it, node))
    it.on(node, "crm_standby", "--node", "n1", "--delete")
    # While Pacemaker tries to start n1, nothing proves that n1 cannot write, so accept-loss would be refused.
    it.on(node, "crm_resource", "--wait", "--timeout=%ds" % PATIENCE_S, timeout=PATIENCE_S + 30)


def disk(report):
    with lab("sd", "--sync-k", "0") as it:
        commits_strand(it)
        it.on("n1", "sh", "-c", "cd %s && kill -KILL $(head -n 1 postmaster.pid) && find . -mindepth 1 -delete" % PGDATA)
        it.run("workload", "stop")
        # The kernel of n1 would still deliver what the dead server had sent.
        it.wait_for("the standbys have given their connections up", lambda: all(
            it.sql(node, "select count(*) from pg_stat_wal_receiver where status = 'streaming'") == "0" for node in ("n2", "n3")))
        it.run("heal")
        it.wait_for("a standby is refused", lambda: it.attempts(["n2", "n3"]) >= 1)
        for node in ("n2", "n3"):
            for command in ("status", "explain"):
                report.check("%s on %s states the bound" % (command, node), it.becomes(
                    lambda at=node, word=command: BOUND.search(it.on(at, "vouch", word, check=False).stdout)))
        advice_check(report, it)
        node = goes_on(report, it, "n1")
        missing, (loss,) = missing_on(it, node), losses(it, node)
        report.check("the bound holds for the %d lost commits" % len(missing), missing and not outside(loss, missing), loss)
        report.check("the metrics count it", is_counted(it, node, 1))
        for other in ("n1", "n2", "n3"):
            record_check(report, it, other)


if __name__ == "__main__":
    sys.exit(main({"disk": disk}))
