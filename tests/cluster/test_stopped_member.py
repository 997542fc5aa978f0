#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1: a member that was shut down cleanly acknowledges nothing, so a promotion need not wait for it, unless it had
more than the node that is asked. Three nodes, ANY 1: without n3's report n2 alone proves nothing."""
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, lab, main  # noqa: E402


def stands_by(it, node, on=True, typed_on="n2"):
    it.on(typed_on, "crm_attribute", "--type=nodes", "--node=" + node, "--name=standby", "--update=" + ("on" if on else "off"))


def stopped(it, node):
    it.wait_for("%s is stopped" % node,
                lambda: it.on(node, "pgrep", "-f", "cluster_name=.*%s" % node, check=False).returncode != 0)


def has_left(it, node):
    """Lost, and fenced."""
    return node not in it.on("n1", "crm_node", "--partition").stdout.split() and "UNCLEAN" not in it.on("n1", "crm_mon", "-1").stdout


def verified(report, it, what):
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    report.check("%s: no acknowledged write is lost, never two writable nodes" % what, done.returncode == 0,
                 done.stdout + done.stderr)


def counted(it, node):
    return [f for f in it.verdict(node)["findings"] if f["reason"] == "INTERSECTS_STOPPED"]


def maintenance(report):
    with lab("sm") as it:
        it.run("workload", "start")
        stands_by(it, "n3")
        stopped(it, "n3")
        time.sleep(2)
        it.run("power", "off", "n1")
        it.run("wait", "promoted", "--not", "n1")
        time.sleep(2)
        report.check("maintenance: n2 is promoted, and n3's last position counts", it.promoted() == "n2" and counted(it, "n2"),
                     it.verdict("n2")["why"])
        stands_by(it, "n3", on=False)
        it.wait_for("n3 follows n2", lambda: it.streaming("n2"))
        verified(report, it, "maintenance")


def rebooted(report):
    """Its machine was rebooted meanwhile, and the cluster has lost its node attributes."""
    with lab("sm") as it:
        it.run("workload", "start")
        stands_by(it, "n3")
        stopped(it, "n3")
        it.run("power", "off", "n3")
        it.wait_for("n3 is fenced", lambda: has_left(it, "n3"))
        it.run("power", "on", "n3")
        it.wait_for("n3 is back", lambda: "n3" in it.on("n1", "crm_node", "--partition").stdout.split())
        time.sleep(8)
        it.run("power", "off", "n1")
        it.run("wait", "promoted", "--not", "n1")
        time.sleep(2)
        report.check("rebooted: n2 is promoted, and n3's last position counts", it.promoted() == "n2" and counted(it, "n2"),
                     it.verdict("n2")["why"])
        verified(report, it, "rebooted")


def with_more(report):
    """n3 acknowledged alone what n2 has not received: n2 is refused. Once n3 is started, either standby is promoted."""
    with lab("sm") as it:
        it.block("n2", "n1")  # a suspended WAL receiver would find the WAL in its socket later
        it.sql("n1", "create table only_on_n3 as select 1 as a")
        stands_by(it, "n3")
        stopped(it, "n3")
        it.run("power", "off", "n1")
        it.unblock("n2")
        it.wait_for("n2 is refused", lambda: it.decisions("n2") and it.verdict("n2")["decision"] == "veto")
        verdict = it.verdict("n2")
        report.check("with more: n2 is refused for want of n3's word", verdict["rule"] == 540, verdict["why"])
        stands_by(it, "n3", on=False)
        it.run("wait", "promoted", "--not", "n1")
        report.check("with more: n3 is started, and the new primary has n3's commit",
                     it.sql(it.promoted(), "select a from only_on_n3") == "1", it.promoted())


def other_wal(report):
    """n2 is started manually as a primary, and writes other WAL beyond the end of n3's WAL."""
    with lab("sm") as it:
        data = "/var/lib/postgresql/vouch"
        it.block("n2", "n1")
        it.sql("n1", "create table only_on_n3 as select 1 as a")
        stands_by(it, "n3")
        stopped(it, "n3")
        maintenance_of_n2 = ("crm_attribute", "--type=nodes", "--node=n2", "--name=maintenance")
        it.on("n2", *maintenance_of_n2, "--update=true")
        it.run("wait", "idle")
        it.on("n2", "runuser", "-u", "postgres", "--", "sh", "-ec",
              'cd /; "$0" -D "$1" stop; rm "$1/standby.signal"; "$0" -D "$1" -l "$1/manual.log" start', PG_BIN + "pg_ctl", data)
        it.sql("n2", "set synchronous_commit = local; create table only_on_n2 as select generate_series(1, 20000)")
        it.on("n2", *maintenance_of_n2, "--delete")
        it.wait_for("n2 is a standby again", lambda: "cluster state:               in archive recovery" in
                    it.on("n2", PG_BIN + "pg_controldata", data).stdout)
        it.run("wait", "idle")
        it.run("power", "off", "n1")
        it.unblock("n2")
        it.wait_for("n2 has decided", lambda: it.decisions("n2"))
        verdict = it.verdict("n2")
        report.check("other WAL: the position of n3 proves nothing for n2", verdict["decision"] == "veto" and verdict["rule"] == 540,
                     verdict["why"])


def former_primary(report):
    """The primary's node is put in standby mode, and the node that was promoted then is lost as well."""
    with lab("sm") as it:
        it.run("workload", "start")
        time.sleep(3)
        stands_by(it, "n1")
        it.run("wait", "promoted", "--not", "n1")
        stopped(it, "n1")
        second = it.promoted()
        third = ({"n2", "n3"} - {second}).pop()
        it.wait_for("%s follows %s" % (third, second), lambda: it.streaming(second))
        time.sleep(3)
        status = it.on(second, "vouch", "status", "--proof").stdout
        report.check("former primary: status says that the next loss is survived", "in the current state: a failure of" in status, status)
        it.run("power", "off", second)
        it.run("wait", "promoted", "--not", second, check=False)
        time.sleep(2)
        report.check("former primary: %s is promoted, and n1's last position counts" % third,
                     it.promoted() == third and counted(it, third), it.verdict(third)["why"])
        stands_by(it, "n1", on=False, typed_on=third)
        it.wait_for("n1 follows %s" % third, lambda: it.streaming(third))
        verified(report, it, "former primary")


def called_off(report):
    """The cluster was to stop the primary after its demotion, and promotes it instead: a standby is started first."""
    with lab("sm", "--server-module", "off") as it:
        members = it.on("n1", "crm_resource", "--resource", "pgsql", "--get-parameter", "members").stdout.strip()
        agent = ("env", "OCF_RESOURCE_INSTANCE=pgsql", "OCF_RESKEY_pgdata=/var/lib/postgresql/vouch", "OCF_RESKEY_repl_user=vouch",
                 "OCF_RESKEY_members=" + members, "OCF_RESKEY_CRM_meta_on_node=n1", "OCF_RESKEY_CRM_meta_timeout=60000",
                 "OCF_RESKEY_server_module=off", "OCF_RESKEY_CRM_meta_notify_stop_uname=n2 n1", "/usr/lib/ocf/resource.d/vouch/postgresql")
        it.sql("n1", "insert into acked values (60, 1)")
        it.on("n1", "crm_attribute", "--type=crm_config", "--name=maintenance-mode", "--update=true")
        it.on("n1", "crm_resource", "--wait", timeout=90)
        done = it.on("n1", *agent, "demote", check=False, timeout=90)
        report.check("called off: the demotion leaves the server stopped", done.returncode == 0 and not it.runs("n1"), done.stderr)
        report.check("called off: the others hear where its log ended", '&quot;stopped&quot;' in it.on("n2", "cibadmin", "--query").stdout)
        done = it.on("n1", *agent[:-2], agent[-1], "demote", check=False, timeout=90)
        report.check("called off: a demotion without a stop starts it, and takes that word back (P6-S1)", done.returncode == 0 and
                     it.runs("n1") and '&quot;stopped&quot;' not in it.on("n2", "cibadmin", "--query").stdout, done.stderr)
        it.on("n1", *agent, "stop", timeout=90)
        done = it.on("n1", *agent, "promote", check=False, timeout=90)
        report.check("called off: it is started, and promoted", done.returncode == 0 and it.runs("n1") and
                     it.sql("n1", "select not pg_is_in_recovery(), count(*) from acked where client = 60") == "t|1", done.stderr)


if __name__ == "__main__":
    sys.exit(main({"maintenance": maintenance, "rebooted": rebooted, "with-more": with_more, "other-wal": other_wal,
                   "former-primary": former_primary, "called-off": called_off}))
