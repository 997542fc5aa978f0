#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""`vouch member add NODE` on the primary and `vouch join` on the new node make a synchronous standby, and `vouch member remove`
removes a node that is dead (P6-S1). Bad input changes nothing, and a killed command can be repeated."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import ETC, JOIN, MAJOR, PGDATA, fed, fresh_lab, join, refused, scripted, written  # noqa: E402
from interrupting import killed_at  # noqa: E402
from labtest import Lab, Report, main  # noqa: E402
from standbys import listed, started  # noqa: E402
import vouchlab.lab  # noqa: E402
from vouchlab import background, database  # noqa: E402

RESOURCE = "crm_resource", "--resource", "pgsql"
CLONE_MAX = "crm_resource", "--resource", "pgsql-clone", "--meta"


def set_up(it: Lab, count: int, *parameters: str) -> None:
    """The first nodes become members. The others are only in Pacemaker."""
    it.on("n1", "sh", "-c", "echo 'host postgres lab,postgres 10.86.0.0/24 trust' >>%s/pg_hba.conf" % ETC)
    members = " ".join("n%d=10.86.0.1%d" % (number, number) for number in range(1, count + 1))
    token = scripted(it, "n1", "setup", "--members=" + members, *parameters)["word"]
    for number in range(2, count + 1):
        join(it, "n%d" % number, token)


def load_start(it: Lab) -> None:
    inner = vouchlab.lab.Lab(it.name)
    inner.options.update(database=True)
    inner.save()
    it.sql("n1", database.WORKLOAD_SCHEMA)
    background.start_witness(inner)
    it.run("workload", "start", "--rate", "5")


def contract(it: Lab, primary: str) -> str:
    shown = it.on(primary, "vouch", "contract", "show").stdout
    return shown.partition("in force: ")[2].partition(" (")[0]


def synchronous(it: Lab, primary: str) -> str:
    return it.sql(primary, "select count(*) from pg_stat_replication where sync_state = 'quorum'")


def admits(it: Lab, node: str, address: str) -> bool:
    return it.sql(node, "select count(*) from pg_hba_file_rules where address = '%s'" % address) != "0"


def complaints(it: Lab, nodes: tuple[str, ...]) -> list[str]:
    """Each fence device of the lab loses power with its node."""
    reports = [it.on(node, "vouch", "doctor", check=False).stdout for node in nodes]
    return [text for text in reports if "checks passed" not in text or "no failover is possible" in text or
            any(line.startswith("- ") and "loses power" not in line for line in text.splitlines())]


def vote_remove(it: Lab, lost: str, rest: tuple[str, ...]) -> None:
    """What `pcs cluster node remove` does."""
    for node in rest:
        text = it.on(node, "cat", "/etc/corosync/corosync.conf").stdout
        it.put(node, "/etc/corosync/corosync.conf", re.sub(r"node \{[^}]*name: %s\b[^}]*\}" % lost, "", text).encode())
    it.on(rest[0], "corosync-cfgtool", "-R")
    it.on(rest[0], "crm_node", "--force", "--remove", lost)


def bad_input(report: Report, it: Lab) -> None:
    for node, words, wanted in (("n1", "member add n9", "is not online in the Pacemaker cluster"),
                                ("n1", "member add n9=10.86.0.19 --invite", "is not online in the Pacemaker cluster"),
                                ("n1", "member add n4=10.86.0.12 --invite", "listed twice"),
                                ("n1", "member add n2 --k=2", "is already a member"),
                                ("n1", "member add n2=10.86.0.19 --invite", "is already a member"),
                                ("n1", "member add n4 --k=4", "more than the number of standbys"),
                                ("n2", "member add n4", "this command on the primary, n1"),
                                ("n4", "join n1", "vouch member add n4")):
        refused(it, report, node, words.split(), wanted)
    before = written(it)
    done = fed(it, "n1", "member", "add", "n4", "--dry-run")
    report.check("add: a dry run names the new k, and changes nothing",
                 done.returncode == 0 and "With k=2" in done.stdout + done.stderr and written(it) == before, done.stdout + done.stderr)


def add(report: Report, it: Lab) -> None:
    before = [started(it, node) for node in ("n1", "n2", "n3")]
    for step in ("step 1 of", "step 2 of", "issuing the join token"):
        report.check("add: the command is killed at: " + step, killed_at(it, "n1", step, "member", "add", "n4"))
    token = scripted(it, "n1", "member", "add", "n4")["word"]
    report.check("add: until the join, the contract and n4's own database are untouched",
                 contract(it, "n1") == "ANY 1 of n2, n3" and it.sql("n4", "select id from mine") == "1", contract(it, "n1"))
    refused(it, report, "n4", JOIN, "contains data", secret=token)
    it.on("n4", "pg_ctlcluster", MAJOR, "main", "stop")
    done = fed(it, "n4", *JOIN, "--yes", secret=token)
    report.check("add: the join clones a standby, and keeps n4's database", done.returncode == 0 and "could not clone" not in done.stderr and
                 it.on("n4", "test", "-d", PGDATA + ".before-vouch", check=False).returncode == 0, done.stdout + done.stderr)
    report.check("add: when the join returns, each commit waits for two of three standbys",
                 contract(it, "n1") == "ANY 2 of n2, n3, n4" and synchronous(it, "n1") == "3", contract(it, "n1"))
    report.check("add: every standby lets n4 connect", admits(it, "n2", "10.86.0.14") and admits(it, "n3", "10.86.0.14"))
    report.check("add: clone-max was raised", it.on("n1", *CLONE_MAX, "--get-parameter=clone-max").stdout.strip() == "4")
    report.check("add: no server was restarted", [started(it, node) for node in ("n1", "n2", "n3")] == before)
    report.check("add: the CIB has no record of the addition", "addition" not in it.on("n1", "cibadmin", "--query").stdout)


def fail_over_and_remove(report: Report, it: Lab) -> None:
    everywhere = "n1", "n2", "n3", "n4"
    report.check("add: the doctor has no complaint", it.becomes(lambda: not complaints(it, everywhere)), complaints(it, everywhere))
    it.on("n1", "cibadmin", "--create", "--scope", "constraints", "--xml-text",
          '<rsc_location id="prefer-n4" rsc="pgsql-clone" role="Promoted" node="n4" score="100"/>')
    it.run("power", "off", "n1")
    it.wait_for("a standby is promoted", lambda: it.promoted() not in (None, "n1"))
    primary = it.promoted()
    report.check("failover: n4 takes over, and the other standbys follow",
                 primary == "n4" and it.becomes(lambda: synchronous(it, primary) == "2"), primary)
    done = fed(it, primary, "member", "remove", primary, "--yes")
    report.check("remove: the primary is refused", done.returncode != 0 and "switchover" in done.stderr, done.stderr)
    parameter = ("crm_resource", "--resource", "pgsql")
    members = it.on(primary, *parameter, "--get-parameter", "members").stdout.strip()
    it.on(primary, *parameter, "--set-parameter", "members", "--parameter-value", members.replace("=10.86.0.11", "=10.86.0.21"))
    it.wait_for("the agent has the new address", lambda: "10.86.0.21" in it.on(primary, "cat", "/var/lib/vouch/pgsql/members").stdout)
    report.check("move: the old address stays in pg_hba.conf, and no renewal is due",
                 '"new"' not in it.on(primary, "cat", "/var/lib/vouch/pgsql/members").stdout and admits(it, primary, "10.86.0.11"))
    done = fed(it, primary, "member", "remove", "n1", "--yes")
    report.check("remove: one command removes the dead node, and names the lower k", done.returncode == 0 and
                 "With k=1" in done.stdout + done.stderr and contract(it, primary).startswith("ANY 1 of"), done.stdout + done.stderr)
    rest = "n2", "n3", "n4"
    report.check("remove: no member lets n1 connect", it.becomes(lambda: not any(admits(it, node, "10.86.0.11") for node in rest)))
    vote_remove(it, "n1", rest)
    report.check("remove: the doctor has no complaint", it.becomes(lambda: not complaints(it, rest)), complaints(it, rest))


def three_to_four(report: Report) -> None:
    with fresh_lab("an", "--nodes", "4", "--frugal") as it:
        set_up(it, 3, "clone_from=standby")
        it.on("n1", *CLONE_MAX, "--set-parameter=clone-max", "--parameter-value=3")
        it.on("n1", "crm_resource", "--wait", timeout=300)
        it.sql("n4", "create table mine as select 1 as id")
        bad_input(report, it)
        load_start(it)
        add(report, it)
        fail_over_and_remove(report, it)
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("add: no acknowledged commit was lost", done.returncode == 0, done.stdout + done.stderr)


def two_to_three(report: Report) -> None:
    """Without the server module, the primary's agent restarts the primary for the new contract."""
    with fresh_lab("at", "--frugal") as it:
        set_up(it, 2, "server_module=off", "without_standby=continue")
        refused(it, report, "n1", ["member", "add", "n3"], "needs exactly two members")
        it.on("n1", *RESOURCE, "--delete-parameter", "without_standby")
        it.on("n1", "crm_resource", "--wait", timeout=300)
        scripted(it, "n1", "member", "add", "n3")
        scripted(it, "n1", "member", "remove", "n3")
        cib = it.on("n1", "cibadmin", "--query", "--scope", "configuration").stdout
        report.check("two: vouch member remove cancels an addition", listed(it) == ["n1", "n2"] and "addition" not in cib and "unjoined" not in cib)
        done = fed(it, "n1", "member", "add", "n3", "--k=2", "--yes")
        print("# " + (done.stderr + done.stdout).replace("\n", "\n# "), flush=True)
        report.check("two: the plan names the restart, and the result the join", "will be restarted" in done.stdout + done.stderr and
                     "vouch join n1" in done.stdout and "Nothing was changed" not in done.stdout, done.stdout + done.stderr)
        token = done.stdout.partition("The join token is ")[2][:23]
        report.check("two: the join is killed before its last wait", killed_at(it, "n3", "eligibility", *JOIN, secret=token))
        join(it, "n3", token)
        report.check("two: the repeated join returns with the contract of --k", contract(it, "n1") == "ANY 2 of n2, n3", contract(it, "n1"))
        it.contract_set("n1", "--k=1", "--members=n2")
        it.wait_for("n3 streams again", lambda: it.streaming("n1") == 2)
        it.on("n1", "sleep", "30")
        report.check("two: a standby that the operator has left out stays out", contract(it, "n1") == "ANY 1 of n2", contract(it, "n1"))


def obstacles(report: Report) -> None:
    with fresh_lab("ao", "--nodes", "4", "--frugal") as it:
        set_up(it, 3)
        device = it.on("n1", "cibadmin", "--query", "--xpath", "//primitive[@id='fence-n4']").stdout
        it.on("n1", "cibadmin", "--modify", "--xml-text", device.replace('value="n4"', 'value="n9"'))
        refused(it, report, "n1", ["member", "add", "n4"], "no fence device for n4")
        it.on("n1", "cibadmin", "--modify", "--xml-text", device)
        it.run("power", "off", "n3")
        it.wait_for("n3 is fenced", lambda: "OFFLINE: [ n3 ]" in it.on("n1", "crm_mon", "-1").stdout)
        token = scripted(it, "n1", "member", "add", "n4=10.86.0.14", "--invite")["word"]
        done = fed(it, "n1", "member", "add", "n5", "--yes")
        report.check("obstacles: a second addition must wait", done.returncode == 1 and "n4 must join first" in done.stderr, done.stderr)
        join(it, "n4", token)
        report.check("obstacles: n4 joins while n3 is off", contract(it, "n1") == "ANY 2 of n2, n3, n4", contract(it, "n1"))
        it.run("power", "on", "n3")
        report.check("obstacles: n3 lets n4 connect after its return", it.becomes(lambda: admits(it, "n3", "10.86.0.14")))


def unfinished_edit(report: Report) -> None:
    """A change of the members reloads each server, which must not apply an edit that locks the agent out."""
    hba = ETC + "/pg_hba.conf"

    def has_line() -> bool:
        return "10.86.0.13" in it.on("n2", "cat", hba).stdout

    def agent_can_connect() -> bool:
        return it.on("n2", "runuser", "-u", "postgres", "--", "psql", "-c", "select", check=False).returncode == 0

    with fresh_lab("ae", "--frugal") as it:
        set_up(it, 2)
        it.on("n1", "sed", "-i", "s/^local/#edit local/", hba)
        refused(it, report, "n1", ["member", "add", "n3"], "would lock the members out")
        it.on("n1", "sed", "-i", "s/^#edit //", hba)
        scripted(it, "n1", "member", "add", "n3")
        it.wait_for("n2 has a line for n3", has_line)
        it.on("n2", "sleep", "3")
        loaded = it.sql("n2", "select pg_conf_load_time()")
        it.on("n2", "sed", "-i", "s/^local/#edit local/", hba)
        scripted(it, "n1", "member", "remove", "n3")
        it.wait_for("n2 has removed the line for n3", lambda: not has_line())
        it.on("n2", "sleep", "3")
        report.check("edit: the agent does not reload files that would lock it out", agent_can_connect())
        it.on("n2", "sed", "-i", "s/^#edit //", hba)
        report.check("edit: the agent reloads the corrected files", it.becomes(lambda: it.sql("n2", "select pg_conf_load_time()") != loaded))


if __name__ == "__main__":
    sys.exit(main({"three_to_four": three_to_four, "two_to_three": two_to_three, "obstacles": obstacles,
                   "unfinished_edit": unfinished_edit}))
