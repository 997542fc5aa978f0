#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The manual's commands for ordinary days, run one after the other as the pages have them (P6-O2). What each of them has to
achieve in all its cases is the matter of the tests that are named after it."""
import os
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import TOP, Lab, Report, lab, main  # noqa: E402
from manual import VIRTUAL_IP, command, commands, typed  # noqa: E402

PGDATA = "/var/lib/postgresql/vouch"


def says(report: Report, it: Lab, node: str, text: str, word: str, code: int = 0) -> None:
    """What the page promises of it, and the exit code."""
    done = typed(it, node, text)
    told = done.stdout + done.stderr
    report.check("manual: " + text.splitlines()[0][:70], done.returncode == code and word in told,
                 "exit %d: %s" % (done.returncode, told))


def questions(report: Report, it: Lab) -> None:
    says(report, it, "n3", command("vetoed-promotion.md", "Find the reason", "vouch status"), "n1 is the primary")
    says(report, it, "n1", command("vetoed-promotion.md", "Find the reason", "vouch explain"), "n1 was promoted")
    says(report, it, "n1", command("synchronous-replication.md", "Show the contract", "vouch contract show"),
         "Each commit waits for one standby")
    says(report, it, "n2", command("vetoed-promotion.md", "Check whether a promotion would be permitted", "vouch check"),
         "n1 accepts writes", code=1)
    says(report, it, "n2", command("vetoed-promotion.md", "Check whether a promotion would be permitted", "vouch what-if"), "n1")


def collation(report: Report, it: Lab) -> None:
    """All nodes have the same version here. test_text_order has nodes that differ."""
    accept, switch, reindex = commands("rolling-upgrade.md", "If the collation version changes")[0].splitlines()
    index = "select pg_relation_filenode('names_pkey')"
    it.sql("n1", "create table names (name text primary key)")
    before = it.sql("n1", index)
    says(report, it, "n1", accept, "")
    it.on("n1", "crm_resource", "--wait", timeout=90)
    says(report, it, "n1", switch, "n2 is the primary")
    says(report, it, "n2", "runuser -u postgres -- " + reindex, "")
    report.check("manual: the index was rebuilt", it.sql("n2", index) != before)
    it.wait_for("all standbys follow n2", lambda: it.streaming("n2") == 3)
    it.on("n1", "crm_resource", "--wait", timeout=90)
    says(report, it, "n1", "vouch switchover n1", "n1 is the primary")
    it.wait_for("all standbys follow n1", lambda: it.streaming("n1") == 3)


def with_virtual_ip(it: Lab) -> list[str]:
    return [node for node in ("n1", "n2", "n3", "n4") if " %s/" % VIRTUAL_IP in it.on(node, "ip", "-o", "address").stdout]


def virtual_ip(report: Report, it: Lab) -> None:
    (add,) = commands("connect-applications.md", "Use a virtual IP")
    says(report, it, "n3", add, "")
    report.check("manual: the virtual IP is on the primary", it.becomes(lambda: with_virtual_ip(it) == ["n1"]))
    it.on("n1", "crm_resource", "--wait", timeout=90)


def changes(report: Report, it: Lab) -> None:
    says(report, it, "n1", command("switchover-and-maintenance.md", "Switch over", "vouch switchover"), "n2 is the primary")
    report.check("manual: the virtual IP follows the primary to n2", it.becomes(lambda: with_virtual_ip(it) == ["n2"]))
    says(report, it, "n2", command("synchronous-replication.md", "Change the contract", "vouch contract set"), "ANY 2 of")
    says(report, it, "n2", command("synchronous-replication.md", "Two nodes", "vouch contract set"), "in force")
    says(report, it, "n1",
         command("switchover-and-maintenance.md", "Require authorization for promotions", "vouch authorize n2 --reason"), "n2")
    says(report, it, "n1",
         command("switchover-and-maintenance.md", "Require authorization for promotions", "vouch authorize n2 --revoke"), "n2")
    says(report, it, "n1", command("vetoed-promotion.md", "Request the promotion again", "crm_resource --cleanup"), "")
    says(report, it, "n1", command("vetoed-promotion.md", "A permitted promotion failed", "crm_resource --cleanup"), "")


def token(report: Report, it: Lab) -> None:
    """With four nodes 1300 ms come to the value in the file."""
    for written, real in ((3000, "4300"), (1000, "2300")):
        for node in ("n1", "n2", "n3", "n4"):
            it.on(node, "sed", "-i", "s/ token: .*/ token: %d/" % written, "/etc/corosync/corosync.conf")
        says(report, it, "n2", command("failover-time.md", "Lower the Corosync token timeout", "corosync-cfgtool"), "")
        report.check("manual: the token time is %s ms on the other nodes" % real, it.becomes(
            lambda real=real: real in it.on("n3", "corosync-cmapctl", "-g", "runtime.config.totem.token").stdout))


def health(report: Report, it: Lab) -> None:
    says(report, it, "n2", command("connect-applications.md", "Use a load balancer", "systemctl enable"), "")
    ask = "import urllib.request as r, sys; print(r.urlopen('http://127.0.0.1:8008' + sys.argv[1]).status)"
    report.check("manual: a load balancer is answered on port 8008", it.becomes(
        lambda: it.on("n2", "/usr/bin/python3", "-c", ask, "/primary", check=False).stdout == "200\n"))


def rejoin(report: Report, it: Lab) -> None:
    """n1 wrote alone, started by hand as what it was once."""
    it.on("n1", "crm_standby", "--node", "n1", "--update", "on")
    it.on("n1", "crm_resource", "--wait", timeout=90)
    alone = "cd %s; rm standby.signal; postgres() { runuser -u postgres -- \"$@\"; }; bin=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)\n" \
            "postgres $bin/pg_ctl -w -D . -o '-p 5499 -c synchronous_standby_names=' -l /tmp/log start\n" \
            "postgres psql -p 5499 -d postgres -c 'create table alone (i int)'\npostgres $bin/pg_ctl -w -D . stop" % PGDATA
    it.on("n1", "bash", "-ec", alone, timeout=90)
    # Divergence on one timeline is proven only when the primary has other WAL at the same position.
    it.sql("n2", "create table later as select generate_series(1, 10000) as i")
    it.on("n1", "crm_standby", "--node", "n1", "--delete")
    it.on("n1", "crm_resource", "--wait", timeout=90)
    says(report, it, "n1", commands("rejoin.md", "Rejoin the node")[0], "is a standby of n2 again")
    report.check("manual: n1 follows n2 again", it.becomes(
        lambda: it.streaming("n2") == len(it.on("n2", "crm_node", "--partition").stdout.split()) - 1),
        it.sql("n2", "select application_name from pg_stat_replication"))

    says(report, it, "n3", "vouch rejoin --method=copy", "is a standby of n2 again")
    says(report, it, "n2", "vouch rejoin --method=copy", "P6-", code=1)
    report.check("manual: the primary is not stopped for a rejoin (P6-A1)", it.promoted() == "n2" and it.sql(
        "n2", "select not pg_is_in_recovery()") == "t")


def tasks(report: Report) -> None:
    subprocess.run([os.path.join(TOP, "contrib", name) for name in ("packages-install", "packages", "packages-shells")], check=True)
    with lab("mt", "--nodes", "4", "--sync-k", "1") as it:
        it.wait_for("all standbys follow n1", lambda: it.streaming("n1") == 3)
        for part in (questions, collation, virtual_ip, changes, token, health, rejoin):
            part(report, it)
        it.run("power", "off", "n1")
        it.wait_for("n1 is fenced", lambda: "n1" not in it.on("n2", "crm_node", "--partition").stdout.split())
        says(report, it, "n2", command("fencing.md", "When fencing has failed", "vouch assert-down") + " --yes", "n1")


if __name__ == "__main__":
    sys.exit(main({"tasks": tasks}))
