#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch setup and vouch join take over what runs, under load: a plain primary with its standbys, PAF's cluster, and that of
heartbeat's agent. Nothing is copied, nothing acknowledged is lost (P6-S1), and there is one primary (P6-A1)."""
import os
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from fresh import NODES, fed, join, scripted, survives  # noqa: E402
from labtest import PG_BIN, TOP, lab, main  # noqa: E402


def take_over(it, report, name):
    report = report.about(name)
    for node in NODES[1:]:
        it.on(node, "rm", "/etc/vouch/pgsql.conf")
    it.run("workload", "start", "--rate", "3")
    done = fed(it, "n2", "setup", "--yes")
    report.check("setup is refused on a standby", done.returncode == 1 and "Nothing was changed" in done.stderr, done.stderr)
    started = it.sql("n1", "select pg_postmaster_start_time()")
    word = scripted(it, "n1", "setup")["word"]
    report.check("setup leaves the primary and its standbys running",
                 it.sql("n1", "select pg_postmaster_start_time()") == started and it.streaming("n1") == 2)
    report.check("the role that the standbys use is left alone", it.sql("n1", "select rolpassword from pg_authid where rolname = 'vouch'") == "")
    answers = [join(it, node, word) for node in NODES[1:]]
    report.check("no standby is copied", not any("copy" in answer["steps"] for answer in answers), answers)
    report.check("the same primary goes on, and its loss would be survived", it.promoted() == "n1" and survives(it), answers)
    said = it.on("n1", "sh", "-c", "crm_mon -1; cibadmin --query --scope nodes").stdout
    report.check("no failure is left, and no score of a former agent", "Failed" not in said and "master-" not in said, said)
    said = fed(it, "n2", "doctor", "--proof").stdout
    report.check("doctor finds no drift", "match those on n1" in said and "-drift" not in said and "pending-restart" not in said, said)
    report.check("every server has the module", said.count("the server module is active on") == 3, said)
    report.check("second calls change nothing", not scripted(it, "n1", "setup")["changed"] and not join(it, "n2")["changed"])
    it.run("power", "off", "n1")
    it.run("wait", "promoted", "--not", "n1")
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    report.check("after the primary's loss nothing is missing, and two never took writes", done.returncode == 0, done.stdout + done.stderr)
    return answers


def plain(report):
    with lab("setupp", "--manual-replication") as it:
        it.on("n1", "rm", "/etc/vouch/pgsql.conf")
        it.on("n3", "runuser", "-u", "postgres", "--", "sh", "-ec", 'echo listen_addresses=localhost >>"$0/postgresql.conf"; '
              '%spg_ctl -D "$0" -l /dev/null restart' % PG_BIN, PGDATA)
        it.wait_for("both standbys stream", lambda: it.streaming("n1") == 2)
        answers = take_over(it, report, "plain")
        report.check("plain: join restarts the standby that listens only on localhost", "restart" in answers[1]["steps"], answers)


def adopted(report):
    with lab("setupa", "--manual-replication") as it:
        it.on("n1", "vouch", "adopt")
        take_over(it, report, "adopted by hand")


def of_agent(report, name, agent, k):
    with lab("setup" + name[0], "--agent=" + name, "--sync-k", k) as it:
        it.on("n1", "rm", "/etc/vouch/pgsql.conf")
        it.on("n1", "crm_attribute", "--type", "rsc_defaults", "--name", "migration-threshold", "--update", "1")
        take_over(it, report, name)
        report.check(name + ": the address follows the new primary",
                     it.becomes(lambda: "10.86.0.200" in it.on(it.promoted(), "ip", "address").stdout))
        report.check(name + ": the former resource is kept", 'type="%s"' % agent in it.on("n2", "cat", "/etc/vouch/pgsql.before.xml").stdout)


def paf(report):
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-paf"], check=True)
    of_agent(report, "paf", "pgsqlms", "0")


if __name__ == "__main__":
    sys.exit(main({"plain": plain, "adopted": adopted, "paf": paf, "heartbeat": lambda report: of_agent(report, "pgsql", "pgsql", "1")}))
