#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Commits that wait for a standby (P6-S1): everybody who is asked says so, since when and for whom, and no longer than it is
true. Of two nodes the last one writes again after one command, on record; the other one hears of it before it could be
promoted."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402

INSERT = "insert into acked select 99, coalesce(max(seq), 0) + 1 from acked where client = 99"


def write(it, node):
    """A client that waits as long as its commit does."""
    it.on(node, "sh", "-c", "nohup runuser -u postgres -- psql -XAtqd postgres -c '%s' >/dev/null 2>&1 &" % INSERT)


def shown(it):
    return it.run("crm_mon", check=False).stdout


def told(report, it, node, who):
    write(it, node)
    it.wait_for("crm_mon shows it", lambda: "commits blocked since" in shown(it), 60)
    report.check("waits: crm_mon says since when, and for whom", who in shown(it), shown(it))
    said = it.on(node, "vouch", "status", "--proof").stdout
    report.check("waits: vouch status says it", "commits blocked since" in said and who in said, said)
    done = it.on(node, "vouch", "--output-as=json", "doctor", check=False)
    found = [f for f in json.loads(done.stdout) if f["check"] == "commits"]
    report.check("waits: vouch doctor says it, and what to type", done.returncode != 0 and found and found[0]["mend"], found)


def alone(report, it, node, other):
    """The other one is gone for good, and every commit waits."""
    epoch = int(it.sql(node, "select max(epoch) from pg_vouch.epoch"))
    done = it.on(node, "vouch", "--quiet", "--yes", "--reason=n2 burnt", "contract", "set", "--k=0", check=False, timeout=150)
    report.check("waits: one command lets the last node write alone", done.returncode == 0, done.stdout + done.stderr)
    it.sql(node, INSERT)
    seen = json.loads(it.on(node, "vouch", "--output-as=json", "contract", "show").stdout)
    report.check("waits: k = 0 is in force, in a new epoch of the same node, and nothing is left announced",
                 seen["in_force"]["k"] == 0 and seen["announced"] is None and seen["holder"] == node and seen["epoch"] > epoch,
                 seen)
    it.wait_for("crm_mon shows it no longer", lambda: "commits blocked since" not in shown(it), 60)
    report.check("waits: crm_mon shows it no longer than it is true", True)
    it.run("power", "on", other)
    it.wait_for("%s follows again" % other, lambda: it.streaming(node) == 1, 120)
    # What was acknowledged alone is on this node only, and the other one knows that it is.
    it.run("power", "off", node)
    it.wait_for("%s is asked, and refuses" % other, lambda: it.decisions(other)[:1] and it.decisions(other)[0]["outcome"] ==
                "denied", 120)
    open_rules = [f["rule"] for f in it.verdict(other)["findings"] if f["outcome"] == "unproven"]
    report.check("waits: the other one does not pass for a node that has everything (rule 540)", 540 in open_rules,
                 it.verdict(other))


def waits(report):
    with lab("wa", "--nodes", "2") as it:
        node = it.promoted()
        other = "n2" if node == "n1" else "n1"
        it.run("power", "off", other)
        it.run("wait", "offline", "--node", other, "--timeout", "60")
        told(report, it, node, other)
        alone(report, it, node, other)


if __name__ == "__main__":
    sys.exit(main({"waits": waits}))
