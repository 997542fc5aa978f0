# SPDX-License-Identifier: GPL-2.0-or-later
"""The commands for a healthy cluster, one after the other on the same three nodes. The long tests have their refusals and faults."""
import json
import re

import pytest
from anew import NODES, PGDATA
from labtest import PG_BIN
from leaving import is_left, leave
from manual import troubles
from shared_cluster import SharedCluster, await_standbys, await_status, parameter, under_load, vouch
from standbys import FUNCTIONS, counted, listed, started, stopped


@pytest.fixture(scope="module")
def shared_cluster():
    return SharedCluster("--server-module", "on", "--passwords")


def configure(it, line):
    for node in NODES:
        it.on(node, "sh", "-c", 'echo "$0" >>"$1"', line, PGDATA + "/postgresql.conf")


def shown(it, name):
    return {it.sql(node, "show " + name) for node in NODES}


def test_status_and_diagnosis(cluster, report):
    await_status(cluster, report, "n3", "n1 is the primary. n2 and n3 are streaming, and either can take over without data loss.")
    report.command("doctor finds the missing privileges", vouch(cluster, "n2", "doctor"), prints="lacks the privileges for pg_rewind")
    cluster.sql("n1", "grant execute on function %s to vouch" % ", ".join(FUNCTIONS))
    left = troubles(vouch(cluster, "n1", "doctor").stdout)
    report.check("doctor then objects only to the lab's fence devices, and to its replication in clear text",
                 len(left) == 2 and all(text in "".join(left) for text in ("loses power with its node", "n1 replicates in clear text")), left)
    report.command("check vetoes a second primary", vouch(cluster, "n2", "--proof", "check"), 1, "rule 300")
    codes = [vouch(cluster, node, "health", role).returncode for node in ("n1", "n2") for role in ("primary", "replica")]
    report.check("health reports each node's role", codes == [0, 1, 1, 0], codes)
    metrics = vouch(cluster, "n2", "metrics").stdout
    report.check("metrics names the primary", re.findall(r'^replication_current_primary\{.*node="(\w+)"\} 1$', metrics, re.M) == ["n1"], metrics)
    report.command("files lists the journal", vouch(cluster, "n1", "files"), prints="journal")
    report.command("rules lists the rule of that veto", vouch(cluster, "n1", "rules"), prints="300")


def test_connection_string(cluster, report):
    string = cluster.on("n3", "vouch", "connection-string", "--driver=libpq", "postgres", "postgres").stdout.strip()
    report.command("the string leads a client to the primary", cluster.on(
        "n3", PG_BIN + "psql", "-XAt", string, "-c", "select host(inet_server_addr())", check=False), prints="10.86.0.11")


def test_reload(cluster, report):
    configure(cluster, "work_mem = 9MB")
    report.command("the command succeeds", vouch(cluster, "n2", "reload"))
    report.check("every server has the setting", shown(cluster, "work_mem") == {"9MB"}, shown(cluster, "work_mem"))


def test_password(cluster, report):
    def passfiles():
        return {cluster.on(node, "cat", "/etc/vouch/passfile").stdout for node in NODES}

    old = passfiles()
    cluster.sql("n1", "alter role vouch password 'of the dump of another cluster'")
    await_status(cluster, report, "n3", "run on n3: vouch password")
    report.command("the command repairs the role", vouch(cluster, "n3", "--yes", "password"), prints="is repaired")
    report.check("the repair keeps the password", passfiles() == old)
    report.command("the command changes the password", vouch(cluster, "n2", "--yes", "password"), prints="has a new password")
    report.check("every node has the new password", len(passfiles()) == 1 and passfiles() != old)
    await_status(cluster, report, "n3", "either can take over")


def test_restart(cluster, report):
    configure(cluster, "shared_buffers = 72MB")
    with under_load(cluster, report):
        report.command("the command succeeds", vouch(cluster, "n3", "--yes", "restart"))
    report.check("every server has the setting", shown(cluster, "shared_buffers") == {"72MB"}, shown(cluster, "shared_buffers"))


def test_switchover_and_its_records(cluster, report):
    with under_load(cluster, report):
        report.command("the command succeeds", vouch(cluster, "n1", "--yes", "switchover", "n2"))
    report.check("n2 is the primary", cluster.promoted() == "n2", cluster.promoted())
    report.command("history lists the promotion", vouch(cluster, "n2", "history"), prints="n2 promoted")
    report.command("explain shows the permit", vouch(cluster, "n2", "explain", "--proof"), prints="every rule holds")
    request = cluster.decisions("n2")[0]["request"]
    record = json.loads(cluster.on("n2", "vouch", "--output-as=json", "replay", request).stdout)
    cluster.put("n3", "/run/evidence.json", record["evidence"].encode())
    done = vouch(cluster, "n3", "--output-as=json", "decide", "/run/evidence.json")
    report.check("decide repeats the recorded verdict on another node", done.stdout == record["verdict"], done)
    for state, code, verdict in (("down", 1, "veto"), ("fenced", 0, "permit")):
        report.command("what-if finds a %s if n1 is %s" % (verdict, state), vouch(cluster, "n2", "what-if", request, "n1=" + state), code,
                       "simulated: %s for n2" % verdict)


def test_contract(cluster, report):
    before = started(cluster, "n1")
    with under_load(cluster, report):
        for k in (2, 1):
            cluster.contract_set("n1", "--k=%d" % k)
            names = cluster.sql("n1", "show synchronous_standby_names")
            report.check("commits wait for %d of the standbys" % k, names.startswith("ANY %d " % k), names)
    report.check("the primary was not restarted", started(cluster, "n1") == before)


def test_member(cluster, report):
    with under_load(cluster, report):
        report.command("n3 is removed", vouch(cluster, "n1", "--yes", "member", "remove", "n3"))
        report.check("n3 is no member, and its server is stopped", listed(cluster) == ["n1", "n2"] and stopped(cluster, "n3"), listed(cluster))
        report.command("n3 is added", vouch(cluster, "n1", "--yes", "member", "add", "n3=10.86.0.13"))
        await_standbys(cluster)
    report.check("n3 is a synchronous standby again", counted(cluster) == ["n2", "n3"], counted(cluster))


def test_authorize(cluster, report):
    with parameter(cluster, "authorization", "operator"):
        report.command("a switchover needs an authorization", vouch(cluster, "n1", "--yes", "switchover", "n2"), 1, "vouch authorize n2")
        report.command("n2 is authorized", vouch(cluster, "n3", "authorize", "n2", "--reason=test"))
        report.command("the switchover then succeeds", vouch(cluster, "n1", "--yes", "switchover", "n2"))
        report.check("n2 is the primary", cluster.promoted() == "n2", cluster.promoted())


def test_leave(cluster, report):
    """This test must be the last one."""
    with under_load(cluster, report):
        for node in NODES:
            report.command("the command succeeds on " + node, leave(cluster, node, "--yes"))
    is_left(report, cluster, "n1", "afterwards")
