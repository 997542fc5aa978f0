#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, P6-A3: a cluster that runs under ocf:heartbeat:pgsql gets vouch's own agent in its place, in one change and under
load; survives the loss of its primary; and goes back to the former agent."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402
from manual import commands, troubles, typed  # noqa: E402

NODES = ("n1", "n2", "n3")
PAGE = "migrate-from-heartbeat.md"
# Where the lab has what the page has elsewhere. It has no passwords.
PLACES = (("/var/lib/pgsql/data", "/var/lib/postgresql/vouch"), ("/var/lib/pgsql/tmp", "/var/lib/postgresql/notes"))


def typed_here(it: Lab, node: str, text: str) -> str:
    for there, here in PLACES:
        text = text.replace(there, here)
    done = typed(it, node, re.sub(r".*passfile.*\n", "", text))
    return done.stdout + done.stderr


def there(it: Lab, report: Report) -> None:
    adopt, keep, replace, tidy = commands("migrate-from-heartbeat.md", "Replace the agent manually")
    report.check("heartbeat: doctor says which page to read", PAGE in it.on("n1", "vouch", "doctor", check=False).stdout)
    said = typed_here(it, "n1", adopt)
    report.check("heartbeat: its running primary is adopted", "and n1 is the primary" in said, said)
    said = typed_here(it, "n1", keep + replace)
    report.check("heartbeat: under vouch's agent the same primary goes on, and all follow", it.becomes(
        lambda: it.promoted() == "n1" and it.verdict("n1")["decision"] == "permit" and it.all_stream()),
                 said + it.run("crm_mon").stdout)
    for node in NODES:
        troubles(typed_here(it, node, tidy))
        said = it.on(node, "vouch", "doctor", "--proof", check=False).stdout  # only this form names the checks
        report.check("heartbeat: doctor finds nothing more to mend in the resource of %s" % node,
                     "(resource, " not in said and "ok      " in said, said)


def survives(it: Lab, report: Report) -> str:
    it.wait_for("both standbys are admitted", lambda: it.sql(
        "n1", "select count(distinct node) from pg_vouch.admission where node <> 'n1'") == "2")
    it.run("power", "off", "n1")
    it.run("wait", "promoted", "--not", "n1")
    new = str(it.promoted())
    report.check("heartbeat: the loss of the primary is survived, by proof", it.verdict(new)["decision"] == "permit")
    it.run("power", "on", "n1")
    it.wait_for("all follow", it.all_stream)
    return new


def and_back(it: Lab, report: Report, primary: str) -> None:
    holds, follows, lock, replace, tidy = commands("migrate-from-heartbeat.md", "Return to the old agent")
    # The command ran on n1.
    it.put(primary, "/pgsql-before.xml", it.on("n1", "cat", "/pgsql-before.xml").stdout.encode())
    for node in NODES:
        typed_here(it, node, (holds if node == primary else follows) + lock)
    said = typed_here(it, primary, replace)
    report.check("heartbeat: back under the former agent, the same primary goes on", it.becomes(
        lambda: it.promoted() == primary and it.sql(primary, "show cluster_name") == ""), said + it.run("crm_mon").stdout)
    it.run("wait", "idle")
    said = typed_here(it, primary, tidy)
    # That agent may not start the former primary, which then has to be re-cloned.
    report.check("heartbeat: ... and the standby that never was one follows", it.becomes(lambda: it.streaming(primary) >= 1),
                 it.run("crm_mon").stdout)
    report.check("heartbeat: no slot of vouch's is left", it.sql(primary, "select count(*) from pg_replication_slots") == "0", said)


def replaced(report: Report) -> None:
    with lab("fh", "--agent=pgsql", "--sync-k", "1") as it:
        it.run("workload", "start")
        there(it, report)
        and_back(it, report, survives(it, report))
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("heartbeat: nothing is lost, never two writable nodes", done.returncode == 0, done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"replaced": replaced}))
