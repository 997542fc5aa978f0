#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The manual's commands for ordinary days, typed one after the other as the pages have them (P6-O2). What each of them has to
achieve in all its cases is the matter of the tests that are named after it."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402
from manual import SHELL, command, commands, typed  # noqa: E402

PGDATA = "/var/lib/postgresql/vouch"


def says(report: Report, it: Lab, node: str, text: str, word: str, code: int = 0) -> None:
    """What the page promises of it, and the exit code."""
    done = typed(it, node, text)
    told = done.stdout + done.stderr
    report.check("manual: " + text[:70], done.returncode == code and word in told, "exit %d: %s" % (done.returncode, told))


def questions(report: Report, it: Lab) -> None:
    says(report, it, "n3", command("after-a-veto.md", "Read the reason", "vouch status"), "n1 is the primary")
    says(report, it, "n1", command("after-a-veto.md", "Read the reason", "vouch explain"), "n1 was promoted")
    says(report, it, "n1", command("contract.md", "See it", "vouch contract show"), "Each commit waits for one standby")
    says(report, it, "n2", command("after-a-veto.md", "Would it be permitted now?", "vouch check"), "n1 accepts writes", code=1)
    says(report, it, "n2", command("after-a-veto.md", "Would it be permitted now?", "vouch what-if"), "n1")


def changes(report: Report, it: Lab) -> None:
    says(report, it, "n1", command("everyday.md", "Switch over", "vouch switchover"), "n2 is the primary")
    says(report, it, "n2", command("contract.md", "Change it", "vouch contract set"), "ANY 2 of")
    says(report, it, "n2", command("contract.md", "Two nodes", "vouch contract set"), "in force")
    says(report, it, "n1", command("everyday.md", "Let a person decide", "vouch authorize n2 --reason"), "n2")
    says(report, it, "n1", command("everyday.md", "Let a person decide", "vouch authorize n2 --revoke"), "n2")
    says(report, it, "n1", command("after-a-veto.md", "Ask again", "crm_resource --cleanup"), "")
    says(report, it, "n1", command("after-a-veto.md", "When a promotion was permitted and failed", "crm_resource --cleanup"), "")


def token(report: Report, it: Lab) -> None:
    """With four nodes 1300 ms come to what the file says."""
    for written, real in ((3000, "4300"), (1000, "2300")):
        for node in ("n1", "n2", "n3", "n4"):
            it.on(node, "sed", "-i", "s/ token: .*/ token: %d/" % written, "/etc/corosync/corosync.conf")
        says(report, it, "n2", command("failover-time.md", "The token time", "corosync-cfgtool"), "")
        report.check("manual: the token time is %s ms on the other nodes" % real, it.becomes(
            lambda real=real: real in it.on("n3", "corosync-cmapctl", "-g", "runtime.config.totem.token").stdout))


def health(report: Report, it: Lab) -> None:
    says(report, it, "n2", command("everyday.md", "Through a load balancer", "systemctl enable"), "")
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
    it.on("n1", "crm_standby", "--node", "n1", "--delete")
    it.on("n1", "crm_resource", "--wait", timeout=90)
    says(report, it, "n1", commands("rejoin.md", "Bring it back")[0], "follows n2 again")
    report.check("manual: n1 follows n2 again", it.becomes(lambda: it.streaming("n2") == len(it.on("n2", "crm_node", "--partition").stdout.split()) - 1), it.sql(
        "n2", "select application_name from pg_stat_replication"))


    says(report, it, "n3", "vouch rejoin --method=copy", "follows n2 again")
    says(report, it, "n2", "vouch rejoin --method=copy", "P6-", code=1)
    report.check("manual: the primary is not stopped for a rejoin (P6-A1)", it.promoted() == "n2" and it.sql(
        "n2", "select not pg_is_in_recovery()") == "t")


def members(report: Report, it: Lab) -> None:
    it.on("n2", "bash", "-c", SHELL + "vouch member remove n4", timeout=200)
    it.on("n4", "sh", "-c", "rm -rf %s/* /var/lib/vouch/pgsql" % PGDATA)
    says(report, it, "n4", command("everyday.md", "Add, remove or replace a node", "vouch rejoin"), "")
    says(report, it, "n2", command("everyday.md", "Add, remove or replace a node", "vouch member add"), "n4")


def tasks(report: Report) -> None:
    with lab("mt", "--nodes", "4", "--sync-k", "1") as it:
        it.wait_for("all standbys follow n1", lambda: it.streaming("n1") == 3)
        for part in (questions, changes, token, health, rejoin, members):
            part(report, it)
        it.run("power", "off", "n1")
        it.wait_for("n1 is fenced", lambda: "n1" not in it.on("n2", "crm_node", "--partition").stdout.split())
        says(report, it, "n2", command("after-a-veto.md", "When nothing can fence it", "vouch assert-down"), "n1")


if __name__ == "__main__":
    sys.exit(main({"tasks": tasks}))
