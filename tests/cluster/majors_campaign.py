#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Each major version of PostgreSQL on three real nodes, one after the other, under load: adopted, switched over, given
another contract, its primary's power cut, and the former primary brought back, with records that nobody acknowledged,
by a rewind or by a copy (P6-A1, P6-S1, P6-S2). Prints a table "major x operation" in which each cell was run: "not
tried" says why one could not be.

usage: majors_campaign.py [MAJOR...]"""
import json
import os
import subprocess
import sys
import time
import xml.etree.ElementTree as ET

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import TOP, Failed, LabError, Report, lab  # noqa: E402
from standbys import FUNCTIONS, ban, diverge, everybody_counts, incarnation, stopped  # noqa: E402
import vouchlab.database  # noqa: E402

MAJORS = ("14", "15", "16", "17", "18", "19")
OPERATIONS = ("adoption", "switchover", "contract", "failover", "rejoin by rewind", "rejoin by copy", "nothing lost")


class NotTried(Exception):
    """What this machine has not got for it."""


def adoption(it, major):
    """The lab adopted it while it came up; its standbys were copied from it, started by the agent, and admitted."""
    everybody_counts(it)
    said = it.sql("n1", "select current_setting('server_version')")
    running = it.on("n1", "sh", "-c", "readlink /proc/$(head -n 1 /var/lib/postgresql/vouch/postmaster.pid)/exe").stdout
    if said.split(".")[0] != major or "/postgresql/%s/bin/" % major not in running:
        raise Failed("the server is %s, of %s" % (said, running))
    it.run("workload", "start", "--rate", "20")
    return said


def permitted(it, node):
    verdict = it.verdict(node)
    if verdict["decision"] != "permit":
        raise Failed("the promotion of %s: %s" % (node, verdict["why"]))
    held = {finding["rule"] for finding in verdict["findings"] if finding["outcome"] == "holds"}
    return "seal" if 510 in held else "intersection" if 520 in held else "same holder"


def switchover(it, major):
    for node in ("n2", "n1"):
        it.on(node, "crm_resource", "--move", "--promoted", "--resource", "pgsql-clone", "--node", node)
        it.wait_for("%s is promoted" % node, lambda n=node: it.promoted() == n, 120)
        proof = permitted(it, node)
        it.on(node, "crm_resource", "--clear", "--resource", "pgsql-clone")
        everybody_counts(it)
    return "by " + proof


def contract(it, major):
    for k in (2, 1):
        it.contract_set("n1", "--k=%d" % k)
        it.wait_for("it is in force", lambda k=k: it.sql("n1", "show synchronous_standby_names").startswith("ANY %d" % k))
        everybody_counts(it)
    return "k = 1, 2, 1"


def attributes(it, node):
    """Returns the names of n1's transient attributes, as this node's CIB has them."""
    status = ET.fromstring(it.on(node, "cibadmin", "--query", "--scope", "status").stdout)
    return [pair.get("name") for pair in status.iterfind("node_state[@uname='n1']/transient_attributes//nvpair")]


def failover(it, major):
    """With records on the lost primary that nobody acknowledged."""
    for function in FUNCTIONS:
        it.sql("n1", "grant execute on function pg_catalog.%s to vouch" % function)
    it.before = incarnation(it, "n1", "n1")
    it.new, had = diverge(it, lambda it: attributes(it, "n2"))
    # cib_operations.c relies on this purge. Pacemaker 3.0.2 has moved it from the controller to the attribute manager.
    if "master-pgsql" not in had or not it.becomes(lambda: not attributes(it, it.new)):
        raise Failed("Pacemaker has not purged the attributes of n1: it had %s, and has %s" % (had, attributes(it, it.new)))
    proof = permitted(it, it.new)
    ban(it, it.new)
    it.run("power", "on", "n1")
    it.wait_for("n1 is back", lambda: it.on("n1", "crm_mon", "-1", "--output-as=xml").stdout.count('online="true"') == 3, 120)
    it.wait_for("its server is stopped", lambda: stopped(it, "n1"), 60)
    return "by " + proof


def rejoin(it, major, method, program):
    if it.on("n1", "sh", "-c", "test -x /usr/lib/postgresql/%s/bin/%s" % (major, program), check=False).returncode != 0:
        raise NotTried("no " + program)
    plan = json.loads(it.on("n1", "vouch", "--quiet", "--output-as=json", "--method=" + method, "--dry-run",
                            "rejoin").stdout)
    done = it.on("n1", "vouch", "--quiet", "--yes", "--method=" + method, "rejoin", check=False, timeout=150)
    if done.returncode != 0:
        raise Failed(done.stderr + done.stdout)
    it.on(it.new, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n1")
    it.wait_for("n1 is admitted with a new incarnation", lambda: incarnation(it, "n1", it.new) not in ("", it.before))
    everybody_counts(it)
    left = it.sql("n1", "select count(*) filter (where client = 90), count(*) filter (where client = 7) from acked")
    if left != "0|100":
        raise Failed("of what nobody acknowledged, and of what was: " + left)
    return "%s commits discarded" % plan.get("discarded_commits", "no") if plan.get("discarded_commits") else "done"


def by_rewind(it, major):
    return rejoin(it, major, "rewind", "pg_rewind")


def by_copy(it, major):
    """Once more, of a node that needs none where it was rewound already."""
    if it.promoted() and not stopped(it, "n1"):
        ban(it, it.new)
        it.wait_for("n1 is stopped", lambda: stopped(it, "n1"), 60)
        it.before = incarnation(it, "n1", it.new)
    return rejoin(it, major, "copy", "pg_basebackup")


def nothing_lost(it, major):
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    if done.returncode != 0:
        raise Failed(done.stdout + done.stderr)
    return json.loads(it.run("verify", "--json").stdout).get("acknowledged", "yes")


STEPS = dict(zip(OPERATIONS, (adoption, switchover, contract, failover, by_rewind, by_copy, nothing_lost)))


def campaign(report, major, cells):
    """Fills one row; what comes after a failed step is tried all the same, unless the lab itself is not there."""
    with lab("m" + major, "--postgresql", major) as it:
        for operation, step in STEPS.items():
            begin, name = time.monotonic(), "majors: PostgreSQL %s: %s" % (major, operation)
            try:
                cells[operation] = "%s (%.0f s)" % (step(it, major), time.monotonic() - begin)
                report.check(name, True)
            except NotTried as why:
                cells[operation] = "not tried: %s" % why
                print("skip %s: %s" % (name, why), flush=True)
            except (Failed, LabError, subprocess.TimeoutExpired, KeyError, ValueError, AttributeError) as error:
                cells[operation] = "FAILED"
                report.check(name, False, error)
                it.tell()


def has_clients(major):
    done = subprocess.run([TOP + "/contrib/postgresql-get", major], capture_output=True, text=True, check=False)
    return os.path.exists(done.stdout.strip() + "/pg_rewind")


def main():
    majors = sys.argv[1:] or MAJORS
    report, rows = Report(), {}
    for major in majors:
        if int(major) not in vouchlab.database.installed() and not has_clients(major):
            done = subprocess.run([TOP + "/tests/cluster/majors_clients", major], capture_output=True, text=True, check=False)
            print("# " + (done.stdout + done.stderr).strip().replace("\n", " | "), flush=True)
        cells = rows[major] = {}
        try:
            campaign(report, major, cells)
        except (Failed, LabError, subprocess.TimeoutExpired) as error:
            report.check("majors: PostgreSQL %s: the lab comes up" % major, False, error)
    print("\n| PostgreSQL | %s |\n|%s" % (" | ".join(OPERATIONS), "---|" * (len(OPERATIONS) + 1)))
    for major, cells in rows.items():
        print("| %s | %s |" % (major, " | ".join(cells.get(operation, "not run") for operation in OPERATIONS)))
    return 1 if report.failed or not rows else 0


if __name__ == "__main__":
    sys.exit(main())
