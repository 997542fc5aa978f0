# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch password on a cluster that vouch setup made: with members that are behind, with a failover at each step, and after a dump
has overwritten the role (P6-S1, P6-O2)."""
import secrets
import signal
import subprocess

import pytest
from fresh import ETC, NODES, Secrets, fed, fresh_lab, inside, kill, scripted, set_up, survives, written
from labtest import PATIENCE_S
from shared_cluster import await_status
from vouchlab.system import CLEAN_ENV

PASSFILE = "/etc/vouch/passfile"
ADVICE = "To repair the role and the password files, run on %s: vouch password"
SENDERS = "select pid from pg_stat_replication where state = 'streaming' order by 1"
TRACES = "cat %s/pg_hba.conf %s/postgresql.conf | md5sum; ls /var/lib/vouch/pgsql | grep '^password[.]'" % (ETC, ETC)


@pytest.fixture(scope="module")
def nodes():
    with fresh_lab("pw") as it:
        set_up(it)
        it.wait_for("a failover is possible", lambda: survives(it))
        it.sql("n1", "create table marks (name text)")
        yield it


def password(it, node):
    return it.on(node, "tail", "-1", PASSFILE).stdout.rstrip("\n").split(":", 4)[4]


def accepts(it, node, line):
    """`line` is a password as a passfile has it."""
    it.put(node, "/run/tried", ("*:*:*:vouch:%s\n" % line).encode(), "600")
    return it.on(node, "psql", "-XAtwc", "select 1", "host=10.86.0.1%s user=vouch dbname=postgres passfile=/run/tried" % node[1:],
                 check=False).returncode == 0


def traces(it):
    return [it.on(node, "sh", "-c", TRACES, check=False).stdout for node in NODES]


def role(it, node):
    return it.on(node, "runuser", "-u", "postgres", "--", "psql", "-XAtc", "select pg_is_in_recovery()", check=False).stdout.strip()


def promoted(it):
    return next((node for node in NODES if role(it, node) == "f"), None)


def primary(it):
    it.wait_for("there is a primary", lambda: promoted(it))
    return promoted(it)


def standbys(it):
    first = primary(it)
    return [node for node in NODES if node != first]


def is_whole(it):
    return bool(promoted(it)) and all(survives(it, node) for node in NODES) and it.streaming(promoted(it)) == 2


def is_changed(it, old):
    new = {password(it, node) for node in NODES}
    return len(new) == 1 and old not in new and all(accepts(it, node, *new) and not accepts(it, node, old) for node in NODES)


def come_back(it, node):
    it.run("power", "on", node)

    def is_back():
        if "vouch rejoin" in it.on(node, "vouch", "status", check=False).stdout:
            fed(it, node, "rejoin", "--yes")
        return is_whole(it)

    it.wait_for(node + " is a standby again", is_back)


def fail_over(it, report, name, paused=None):
    lost, others = primary(it), standbys(it)
    it.sql(lost, "insert into marks values ('%s')" % name)
    it.run("power", "off", lost)
    it.wait_for("another node is promoted", lambda: promoted(it) in others)
    if paused and paused != promoted(it):
        it.sql(paused, "select pg_wal_replay_resume()")
    it.sql(promoted(it), "insert into marks values ('%s')" % name)
    report.check(name + ": the new primary has the commit, and commits",
                 it.sql(promoted(it), "select count(*) from marks where name = '%s'" % name) == "2")
    return lost


def test_change(nodes, report):
    it, old = nodes, password(nodes, "n1")
    clean, senders, before = traces(it), it.sql("n1", SENDERS), written(it)
    for node in NODES:
        it.sql(node, "alter system set log_statement = 'all'")
        it.sql(node, "select pg_reload_conf()")
    report.command("a dry run shows the plan", fed(it, "n2", "password", "--dry-run"), prints="a random password")
    for words, secret in ((["--password-file=-"], ""), (["--password-file=-"], "a\nb"), (["--password-file=/missing"], ""), (["secret"], "")):
        done = fed(it, "n2", "password", "--yes", *words, secret=secret)
        report.check("bad input is refused: %s %r" % (words, secret), done.returncode == 2 and "secret" not in done.stderr, done)
    report.check("none of these has changed anything", written(it) == before)
    watch, core = Secrets(it), secrets.token_hex(8)
    chosen = core + " :\\'\"$HOME ü"
    report.check("the command reports a change", scripted(it, "n2", "password", "--password-file=-", secret=chosen)["changed"])
    watch.over.set()
    report.check("every node has only the new password", is_changed(it, old) and core in password(it, "n3") and traces(it) == clean, traces(it))
    report.check("replication was not interrupted", it.sql("n1", SENDERS) == senders)
    found = watch.files_with(core, ("disk", "overlay"))
    report.check("only the passfiles have the password", len(found) == 3 and all(path.endswith("/passfile") for path in found), found)
    report.check("no process title had it", watch.seen and not any(core.encode() in title for title in watch.seen))
    found = watch.files_with("SCRAM-SHA-256$", ("disk/var-log-postgresql", "disk/var-log-pacemaker", "disk/var-lib-pacemaker"))
    report.check("no log has its hash", not found, found)
    report.check("the request has left the CIB", "vouch-pgsql-password" not in it.on("n1", "cibadmin", "--query").stdout)
    report.check("a second call changes nothing", not scripted(it, "n3", "password", "--password-file=-", secret=chosen)["changed"])
    for node in NODES:
        it.sql(node, "alter system reset log_statement")
        it.sql(node, "select pg_reload_conf()")


def test_wrong_passfile(nodes, report):
    it, odd = nodes, standbys(nodes)[0]
    it.on(odd, "sh", "-c", "echo '*:*:*:vouch:wrong' >" + PASSFILE)
    await_status(it, report, odd, ADVICE % odd)
    scripted(it, odd, "password")
    report.check("the nodes share a password again, and not the wrong one", is_changed(it, "wrong") and it.becomes(lambda: is_whole(it)))


def test_member_behind(nodes, report):
    """The proof of the failover needs the standby that has only the old password."""
    it, old, behind = nodes, password(nodes, "n1"), standbys(nodes)[1]
    clean = traces(it)
    it.sql(behind, "select pg_wal_replay_pause()")
    report.command("the command names the standby", fed(it, behind, "password", "--yes"), prints="has not reached " + behind)
    report.check("it has the old password, and every node reaches it", accepts(it, behind, old) and
                 not any("rejects" in it.on(node, "vouch", "status", check=False).stdout for node in NODES))
    lost = fail_over(it, report, "behind", behind)
    come_back(it, lost)
    report.check("the nodes then remove the old password", it.becomes(lambda: traces(it) == clean) and is_changed(it, old), traces(it))


@pytest.mark.parametrize("step", ("distribute", "role", "finish"))
def test_failover_at(nodes, report, step):
    """The command dies with the primary. The next one runs while that node is offline."""
    it, old = nodes, password(nodes, "n1")
    with subprocess.Popen(inside(it, standbys(it)[0], "vouch", "password", "--yes"), stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, env=CLEAN_ENV) as command:
        report.check("the step is reached", any(line.rstrip().endswith(": " + step) for line in command.stdout))
        if step != "finish":  # so that the step has begun on some nodes
            with pytest.raises(subprocess.TimeoutExpired):
                command.wait(0.25)
        kill(command.pid)
        report.check("the command is killed", command.wait(PATIENCE_S) in (-signal.SIGKILL, 128 + signal.SIGKILL), command.returncode)
    lost = fail_over(it, report, step)
    report.command("the command completes on another node", fed(it, promoted(it), "password", "--yes"), prints=lost + " is offline")
    come_back(it, lost)
    report.check("every node has the new password", is_changed(it, old))


@pytest.mark.parametrize("damage", ("alter role vouch password 'of another cluster'", "alter role vouch nologin connection limit 0",
                                    "alter role vouch noreplication valid until 'yesterday'", "drop owned by vouch; drop role vouch"),
                         ids=("password", "login", "expiry", "dropped"))
def test_repair(nodes, report, damage):
    it, old, node = nodes, password(nodes, "n1"), standbys(nodes)[0]
    it.sql(primary(it), damage)
    await_status(it, report, node, ADVICE % node)
    report.command("doctor advises the command too", fed(it, node, "doctor"), 1, "run: vouch password")
    report.command("the command succeeds", fed(it, node, "password", "--yes"), prints="is repaired")
    report.check("the password is kept, and a failover is possible", password(it, node) == old and it.becomes(lambda: is_whole(it)))
    report.check("the role may rewind", "pg_rewind" not in fed(it, node, "doctor").stdout)


@pytest.mark.parametrize("damage", ("alter role vouch password 'of another cluster'", "drop owned by vouch; drop role vouch"),
                         ids=("password", "dropped"))
def test_no_primary(nodes, report, damage):
    it, lost, node = nodes, primary(nodes), standbys(nodes)[0]
    it.becomes(lambda: "password." not in "".join(traces(it)))
    clean = traces(it)
    it.sql(lost, "insert into marks values ('dump'); " + damage)
    marks = it.sql(lost, "select count(*) from marks")
    it.run("power", "off", lost)
    it.wait_for("the node is fenced", lambda: "OFFLINE: [ %s ]" % lost in it.on(node, "crm_mon", "-1").stdout)
    it.run("power", "on", lost)
    it.wait_for("three standbys run", lambda: all(role(it, one) == "t" for one in NODES))
    await_status(it, report, node, ADVICE % node)
    report.command("the command succeeds", fed(it, node, "password", "--yes"), prints="temporary client certificate")
    report.check("the primary has every commit", it.sql(primary(it), "select count(*) from marks") == marks)
    report.check("a failover is possible again", it.becomes(lambda: is_whole(it)))
    report.check("the temporary access is gone", it.becomes(lambda: traces(it) == clean) and
                 it.sql(primary(it), "select distinct usename from pg_stat_replication") == "vouch", traces(it))
