#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1 on five real nodes, k = 2: a commit is acknowledged when two different members have it, and not when one of them
has two connections, when copies of members and backup tools use their names, or when standbys report what they have of a
log that went another way."""
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import labtest  # noqa: E402
from labtest import Failed, lab, main  # noqa: E402
from stops import arm, go_on, stage_with_stops, stopped  # noqa: E402
import vouchlab.database  # noqa: E402
import vouchlab.lab  # noqa: E402

NODES = ("n1", "n2", "n3", "n4", "n5")
DATA = "/var/lib/postgresql/vouch"
COPY = "/var/lib/postgresql/copy"
RECEIVERS = 'for p in $(pgrep -f "^postgres: .*walreceiver"); do case $(readlink /proc/$p/cwd) in %s) ;; *) kill -%s $p ;; ' \
            "esac; done"


def others(*nodes):
    return [n for n in NODES if n not in nodes]


def ready(it, count=4):
    def listened():
        primary = it.promoted()
        return primary and it.sql(primary, "select count(*) from pg_stat_replication where state = 'streaming' and "
                                           "sync_state = 'quorum'") == str(count)

    it.wait_for("%d standbys acknowledge" % count, listened, 180)
    return it.promoted()


def receivers(it, signal, nodes):
    """The members' own; a copy's goes on."""
    for node in nodes:
        it.on(node, "sh", "-c", RECEIVERS % (COPY, signal))


def commit(it, node, number, rows=1):
    """A client's insert, in the background; where the log was when it began to wait."""
    it.on(node, "sh", "-c", "rm -f /tmp/told; (setsid runuser -u postgres -- psql -XAtqd postgres -c \"$1\" "
          "-c \"select 'acknowledged'\" >/tmp/told 2>&1 &)", "client",
          "insert into acked select %d, generate_series(1, %d)" % (number, rows))
    it.wait_for("the client waits, or was answered", lambda: told(it, node) or it.sql(
        node, "select count(*) from pg_stat_activity where wait_event = 'SyncRep'") != "0")
    return it.sql(node, "select pg_current_wal_flush_lsn()")


def told(it, node):
    return "acknowledged" in it.on(node, "cat", "/tmp/told", check=False).stdout


def has(it, node, number):
    """A node that refuses reads has nothing that counts."""
    return it.on(node, "runuser", "-u", "postgres", "--", "psql", "-XAtqd", "postgres", "-c",
                 "select count(*) from acked where client = %d" % number, check=False).stdout.strip() == "1"


def cut(it, node, hook, what):
    """Packets of one direction between a standby and its primary; Corosync notices nothing."""
    for line in ("add table inet quiet", "add chain inet quiet %s { type filter hook %s priority 0; }" % (hook, hook),
                 "add rule inet quiet %s tcp %s drop" % (hook, what)):
        it.on(node, "nft", line)


def uncut(it, node):
    it.on(node, "nft", "delete table inet quiet")


def twice(report, it):
    """A standby has said that it has a commit when its line fails. It gives the connection up and comes back, while the
    primary does not know yet that the old one is dead."""
    primary = ready(it)
    one, *rest = others(primary)
    receivers(it, "STOP", rest)
    lsn = commit(it, primary, 901)
    sessions = "from pg_stat_replication where split_part(application_name, '/', 1) = '%s'" % one
    it.wait_for("%s has the commit, and has said so" % one, lambda: it.sql(
        primary, "select min(flush_lsn) >= '%s' %s" % (lsn, sessions)) == "t")
    cut(it, one, "input", "sport 5432")
    it.wait_for("%s gives its connection up" % one, lambda: it.sql(
        one, "select count(*) from pg_stat_wal_receiver where status = 'streaming'") == "0")
    uncut(it, one)
    it.wait_for("%s streams again, by one connection" % one, lambda: it.sql(
        primary, "select count(*) = 1 and min(flush_lsn) >= '%s' %s" % (lsn, sessions)) == "t")
    report.check("twice: what one member has is not acknowledged by two of its connections", not told(it, primary))
    receivers(it, "CONT", rest)
    it.wait_for("others have the commit, and it is acknowledged", lambda: told(it, primary))


def copies(report, it):
    """A clone of a member, started with the vouch.conf that came along, and a backup tool with a member's name."""
    primary = ready(it)
    one, two, *_ = others(primary)
    programs = vouchlab.database.programs(vouchlab.lab.Lab(it.name))
    it.on(one, "sh", "-c", "grep -q vouch.conf $1/postgresql.conf || echo \"include_if_exists = 'vouch.conf'\" "
          ">>$1/postgresql.conf", "include", DATA)
    it.on(two, "sh", "-ec", 'install -d -o postgres -m 700 "$1"; runuser -u postgres -- "$2/pg_basebackup" -D "$1" -d "host=$3 '
          'user=vouch" -X stream -c fast --no-sync; install -o postgres /dev/null "$1/standby.signal"; runuser -u postgres -- '
          '"$2/pg_ctl" -D "$1" -o "-p 5440" -l /tmp/copy.log start >/dev/null', "copy", COPY, programs,
          "10.86.0.1%s" % one[1:], timeout=120)
    it.sql(primary, "create role backup login replication")
    it.on(two, "sh", "-ec", 'install -d -o postgres -m 700 /tmp/backup; (setsid runuser -u postgres -- "$1/pg_receivewal" '
          '--synchronous -D /tmp/backup -d "host=$2 user=backup application_name=$3" >/tmp/backup.log 2>&1 &)', "backup", programs,
          "10.86.0.1%s" % primary[1:], one)
    extra = "from pg_stat_replication r where sync_state <> 'quorum' or usename = 'backup'"
    it.wait_for("the copy and the backup tool stream", lambda: it.sql(
        primary, "select count(*) from pg_stat_replication where state = 'streaming'") == "6")
    receivers(it, "STOP", others(primary))
    lsn = commit(it, primary, 902)
    it.wait_for("both have the commit", lambda: told(it, primary) or it.sql(
        primary, "select count(*) = 2 and min(flush_lsn) >= '%s' %s" % (lsn, extra)) == "t")
    report.check("copies: neither a copy nor a backup tool acknowledges for the member whose name it has",
                 not told(it, primary), it.sql(primary, "select string_agg(application_name || ' ' || sync_state, ', ') "
                                                        "from pg_stat_replication"))
    receivers(it, "CONT", others(primary))
    it.wait_for("members have the commit, and it is acknowledged", lambda: told(it, primary))
    it.on(two, "sh", "-c", 'runuser -u postgres -- "$1/pg_ctl" -D "$2" -m immediate stop; pkill -x pg_receivewal', "end", programs,
          COPY, check=False)


def stall_disk(it, node):
    """Its receiver writes what comes and waits for the disk, until the tracer goes."""
    it.on(node, "sh", "-c", '(setsid strace -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_enter=600000000 '
          '-p "$(pgrep -f "^postgres: .*walreceiver")" >/tmp/strace.log 2>&1 & echo $! >/tmp/strace.pid)')


def candidates(it, primary, *standbys):
    return [line for line in it.log_since_start(primary, 100000).splitlines() if "is now a candidate" in line and
            any('standby "%s' % node in line for node in standbys)]


def beyond(report, it):
    """A standby whose disk stalls has written what no other node has when its primary dies. The next primary begins its timeline
    before that WAL, and takes writes while its promotion is not finished. With k such standbys, rule 850 would veto."""
    primary = ready(it)
    one, two, *rest = others(primary)
    report.check("beyond: control: a primary logs the standbys that it listens to", it.becomes(lambda: candidates(it, primary, one, two)))
    for node in (one, two):
        it.on(primary, "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", node, "--promoted")
    stall_disk(it, one)
    cut(it, two, "input", "sport 5432")
    for node in rest:
        cut(it, node, "input", "sport 5432")
        arm(it, node, "pg_promote(\nstandby_names")
    # More than the next primary writes until a client's first commit.
    lsn = commit(it, primary, 903, 3000)
    it.wait_for("that standby was sent the commit", lambda: it.sql(
        primary, "select count(*) from pg_stat_replication where sent_lsn >= '%s' and split_part(application_name, '/', 1) "
                 "= '%s'" % (lsn, one)) == "1")
    time.sleep(1)
    it.wait_for("%s is off" % primary, lambda: it.run("power", "off", primary, check=False).returncode == 0)
    for node in (two, *rest):
        uncut(it, node)
    it.wait_for("a promotion is held where the server writes already", lambda: stopped(it, rest) is not None)
    new, _ = stopped(it, rest)
    last = next(n for n in rest if n != new)
    cut(it, last, "input", "sport 5432")
    commit(it, new, 904)
    it.wait_for("the commit lacks only one acknowledgement", lambda: has(it, two, 904))
    it.on(one, "pkill", "-x", "strace")
    # A standby that lost its primary tries the next one after some seconds; nothing tells that it never will.
    for _ in range(40):
        if told(it, new):
            break
        time.sleep(0.5)
    early = told(it, new)
    having = [n for n in (one, two, last) if has(it, n, 904)]
    report.check("beyond: a new primary acknowledges nothing that no standby has", not early or len(having) >= 2,
                 "it was acknowledged, and only %s have it" % having)
    heard = candidates(it, new, one)
    report.check("beyond: it listens to no standby whose log has more than its own", not heard, heard)
    go_on(it, new)


def acknowledge(report):
    labtest.STAGE = stage_with_stops("acknowledge")
    with lab("ac", "--nodes", "5") as it:
        for part in (twice, copies, beyond):
            if WANTED and part.__name__ not in WANTED:
                continue
            try:
                part(report, it)
            except Failed as error:
                report.check(part.__name__, False, error)
                it.tell()


if __name__ == "__main__":
    WANTED, sys.argv[1:] = sys.argv[1:], []
    sys.exit(main({"acknowledge": acknowledge}))
