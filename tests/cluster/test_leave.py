#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""`vouch leave` on a cluster that was set up by hand. It is killed at each of its steps and run again. One ordinary primary
is left, with every acknowledged commit (P6-S1), and no other server ever takes writes (P6-A1)."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from fresh import NODES, at_terminal  # noqa: E402
from labtest import PG_BIN, lab, main  # noqa: E402
from leaving import is_left, killed_at, leave, refused  # noqa: E402
from manual import command  # noqa: E402

BESIDE = """<configuration>
<resources><primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<constraints>
<rsc_colocation id="with" rsc="address" with-rsc="pgsql-clone" with-rsc-role="Promoted" score="INFINITY"/>
<rsc_location id="rather" rsc="address" node="n2" score="1"/>
<rsc_order id="after" kind="Optional"><resource_set id="one"><resource_ref id="pgsql-clone"/></resource_set>
<resource_set id="two"><resource_ref id="address"/></resource_set></rsc_order>
</constraints>
<alerts><alert id="told" path="/usr/libexec/vouch/vouch-alert"><recipient id="to" value="pgsql"/></alert></alerts>
</configuration>"""


def steps_left(it, node="n1"):
    return json.loads(it.on(node, "vouch", "leave", "--dry-run", "--output-as=json").stdout)["steps"]


def refusals(report, it):
    refused(report, it, "without a terminal or --yes", "n1", "", "--yes", 2)
    refused(report, it, "on a standby (P6-A1)", "n2", "--yes", "run on n1")
    refused(report, it, "behind Pacemaker's back (P6-A1)", "n2", "--yes --cluster=none", "without --cluster", 2)
    refused(report, it, "for the primary alone", "n1", "--node --yes", "vouch switchover n2")
    refused(report, it, "for the primary by its name", "n1", "--yes --node n1", "cannot leave alone")
    refused(report, it, "for another node", "n1", "--yes --node=n3", "run on n3")
    refused(report, it, "for a node that commits wait for (P6-S1)", "n3", "--yes --node", "vouch member remove n3")
    it.sql("n1", "alter system set port = 5499")
    refused(report, it, "where the server would move to another port", "n1", "--yes", "port = '5432'")
    it.sql("n1", "alter system reset port")


def stuck_file(report, it, node):
    path = "/var/lib/prometheus/node-exporter/vouch-pgsql.prom"
    it.on(node, "mkdir", "-p", path)
    done = it.on(node, "vouch", "leave", "--yes", check=False)
    report.check("leave: a file that cannot be removed is named", done.returncode == 3 and "not remove " + path in done.stderr, done)
    it.on(node, "rmdir", path)


def whole(report):
    typed = command("remove-vouch.md", "Remove vouch from all nodes", "vouch leave")
    with lab("le") as it:
        it.on("n1", "cibadmin", "--modify", "--xml-text", BESIDE)
        it.on("n1", "systemctl", "enable", "vouch-metrics@pgsql.timer")
        it.sql("n1", "alter system set synchronous_standby_names = 'from_before'")
        refusals(report, it)
        it.run("workload", "start", "--rate", "5")
        steps = steps_left(it)
        report.check("leave: --dry-run lists all steps, and stops nothing", len(steps) == 9 and it.streaming("n1") == 2, steps)
        for step in steps:
            if step not in steps_left(it):
                print("# the last kill came so late that the step %s is done" % step, flush=True)
                continue
            killed_at(it, "n1", step)
            if step == "start" and "records" in steps_left(it):
                refused(report, it, "on a standby while the primary is on its way (P6-A1)", "n2", "--yes", "run on n1")
        for node in NODES:
            if node == "n3":
                stuck_file(report, it, node)
            shown, lines = at_terminal(it, node, typed)
            report.check("leave: it ends on %s, with one question at most" % node, lines[1:] in ([], ["yes"]), shown)
        is_left(report, it, "n1")
        again = [json.loads(leave(it, node, "--output-as=json").stdout)["changed"] for node in NODES]
        report.check("leave: a second call changes nothing", again == [False] * 3, again)
        report.check("leave: its timer is disabled", not it.on("n1", "find", "/etc/systemd", "-name", "vouch-*").stdout)
        report.check("leave: the address stays with the database",
                     it.becomes(lambda: it.on("n1", "crm_resource", "-Q", "--locate", "-r", "address").stdout.split() == ["n1"]))
        for node, action in (("n1", "restart"), ("n2", "start")):
            it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", PGDATA, "-w", "-l", "/dev/null", action, timeout=300)
        report.check("leave: started by hand, only n1 takes writes (P6-A1)",
                     [it.sql(node, "select pg_is_in_recovery()") for node in ("n1", "n2")] == ["f", "t"])
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("leave: nothing acknowledged is lost, and there were never two primaries", done.returncode == 0, done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"whole": whole}))
