#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A database can be promoted any number of times, and a crash loop is reported and fills no disk (P6-S2, P6-F3).

    old           a database on timeline 2000 is adopted, joined, failed over and rewound
    loop          a client crashes the primary 30 times across timeline 512, with archiving on, and then a failover
    at-once       a client on a standby crashes each promotion at its first moment
    starved       a standby has unread WAL in its socket while another one is promoted
    six-hundred   600 crashes in a row while one standby is away; takes an hour, and runs only when it is named
"""
import json
import os
import re
import subprocess
import sys
import threading
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import ETC, MAJOR, NODES, PGDATA, databases_remove, fresh_lab, inside, set_up  # noqa: E402
from labtest import CLEAN_ENV, PATIENCE_S, PG_BIN, Failed, lab, main  # noqa: E402

CATCH_UP_S = 1200  # for a standby that has missed 600 timelines
STATE = "/var/lib/vouch/pgsql"
HOME = "/var/lib/postgresql"
SECRET = "card-4711"
REWIND_NEEDS = ("pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text), "
                "pg_read_binary_file(text, bigint, bigint, boolean)")

# What another tool leaves after that many promotions. The last one is PostgreSQL's own.
AGE = """set -e; cd %(data)s
awk 'BEGIN { for (t = 1; t < %(before)d; t++) printf "%%d\\t0/%%X\\tno recovery target specified\\n\\n", t, 1048576 + 8 * t }' \
    >pg_wal/%(before)08X.history
%(bin)spg_resetwal -l %(before)08X0000000000000040 .
"""

# It retries at once, and needs a few milliseconds of a writable server. The statement has an escape sequence and a secret.
STATEMENT = """DO $d$ BEGIN -- \033[31m %s
FOR i IN 1..99 LOOP IF NOT pg_is_in_recovery() THEN
COPY (SELECT) TO PROGRAM 'echo >>%s/crashes; kill -%%s $PPID'; END IF; PERFORM pg_sleep(0.01); END LOOP; END $d$""" % (SECRET, HOME)
CLIENT = """cd %s; touch crashes; while [ -e retry ] && [ $(wc -l <crashes) -lt $2 ]; do
%spsql -XAtqd postgres -c "$1" || sleep 0.3; done""" % (HOME, PG_BIN)


def as_postgres(it, node, script):
    return it.on(node, "runuser", "-u", "postgres", "--", "sh", "-c", script).stdout


def cluster_make(it, timeline, settings=""):
    """Segments of 1 MB keep the test's disk small."""
    it.on("n1", "pg_createcluster", "--locale=C.UTF-8", MAJOR, "main", "--", "--no-sync", "--wal-segsize=1", timeout=300)
    it.on("n1", "sh", "-c", 'printf %%s "$1" >>%s/postgresql.conf' % ETC, "-", "shared_buffers = 16MB\n" + settings)
    if timeline > 1:
        as_postgres(it, "n1", AGE % {"data": PGDATA, "before": timeline - 1, "bin": PG_BIN})
        for action in ("start", "stop"):
            it.on("n1", "pg_ctlcluster", MAJOR, "main", action)
        as_postgres(it, "n1", "touch %s/standby.signal" % PGDATA)
    it.on("n1", "pg_ctlcluster", MAJOR, "main", "start")
    if timeline > 1:
        it.sql("n1", "select pg_promote()")
    it.sql("n1", "create table kept as select generate_series(1, 100) n")
    if timeline_of(it, "n1") != timeline:
        raise Failed("the database is not on timeline %d" % timeline)
    for node in NODES[1:]:
        databases_remove(it, node)
    set_up(it)
    it.wait_for("both standbys count", lambda: counting(it) == 2)


def timeline_of(it, node):
    return int(it.sql(node, "select left(pg_walfile_name(pg_current_wal_lsn()), 8)"), 16)


def primary(it):
    for node in NODES:
        try:
            if it.sql(node, "select pg_is_in_recovery()") == "f":
                return node
        except Failed:
            pass
    return None


def counting(it):
    seen = json.loads(it.on(primary(it) or "n1", "vouch", "--output-as=json", "contract", "show").stdout)
    return sum(member["counts"] for member in seen["members"])


def decision_bytes(it, node):
    """The size of the newest journalled evidence and verdict."""
    return int(it.on(node, "sh", "-c", "grep -F '\"type\":\"decision\"' %s/journal | grep -vF '\"carried\"' | tail -1 | wc -c"
                     % STATE).stdout)


def failover(report, it, name, rows):
    old = primary(it)
    it.run("power", "off", old)
    report.check("%s: a standby takes over with every commit" % name,
                 it.becomes(lambda: primary(it)) and it.sql(primary(it), "select count(*) from kept") == str(rows))
    return old


def old(report):
    with fresh_lab("lo", "--frugal", servers=False) as it:
        cluster_make(it, 2000, "wal_log_hints = on\nwal_keep_size = 256MB\n")
        report.check("old: timeline 2000 is adopted, and both standbys join", timeline_of(it, "n1") >= 2000)
        it.sql("n1", "grant execute on function %s to vouch" % REWIND_NEEDS)
        it.sql("n1", "insert into kept values (101)")
        as_postgres(it, "n3", "cd %s/pg_wal; for t in $(seq 1800 1990); do touch $(printf %%08X.history $t); done; "
                              "touch archive_status/00000708.history.ready archive_status/00000709.history.done" % PGDATA)
        it.wait_for("old history files are removed", lambda: sizes(it, "n3")["histories"] < 100)
        left = as_postgres(it, "n3", "cd %s/pg_wal; ls . archive_status" % PGDATA).split()
        report.check("old: the newest 64 history files stay, and one that waits for the archiver",
                     sum(name.endswith(".history") for name in left) == 65 and "00000708.history" in left and
                     "%08X.history" % timeline_of(it, "n1") in left and "00000709.history.done" not in left, left)
        # No fencing proves anything before the standbys have seen the fencer's history.
        it.wait_for("a standby could take over", lambda: "can take over" in it.on("n2", "vouch", "status").stdout)
        it.on("n1", "nft", "add table inet test; add chain inet test out { type filter hook output priority 0; }; "
                           "add rule inet test out tcp sport 5432 drop")
        it.sql("n1", "set synchronous_commit = local; insert into kept select generate_series(1000, 30000)")
        failover(report, it, "old", 101)
        new = primary(it)
        report.check("old: the evidence does not list the 2000 ancestors", 0 < decision_bytes(it, new) < 40000,
                     decision_bytes(it, new))
        it.run("power", "on", "n1")
        it.on("n1", "nft", "delete table inet test", check=False)
        it.wait_for("n1 is reported as diverged", lambda: "vouch rejoin" in it.on(new, "vouch", "status").stdout)
        done = it.on("n1", "vouch", "--yes", "--output-as=json", "rejoin", timeout=300)
        report.check("old: the diverged node is rewound", json.loads(done.stdout)["how"] == "rewind", done.stdout)
        report.check("old: it is a synchronous standby again, without its extra rows",
                     it.becomes(lambda: it.sql("n1", "select count(*) from kept") == "101" and counting(it) == 2))
        it.on(new, "vouch", "--quiet", "--yes", "switchover", "n1", timeout=300)
        report.check("old: and it can be promoted", it.becomes(lambda: primary(it) == "n1"))


def crashes(it, nodes):
    return sum(int(it.on(node, "sh", "-c", "cat %s/crashes | wc -l" % HOME).stdout) for node in nodes)


def sizes(it, node):
    """What could grow. Sizes are in kB."""
    said = it.on(node, "sh", "-c", """cd %s/pg_wal; kb() { cat "$@" 2>/dev/null | wc -c | awk '{ print int($1 / 1024) }'; }
echo wal_kb $(du -sk . | cut -f1) histories $(ls | grep -c history) partial $(ls | grep -c partial)
echo segments $(ls | grep -cE '^.{24}$') numbers $(ls | grep -E '^.{24}$' | cut -c9- | sort -u | wc -l)
echo waiting $(ls archive_status | grep -c ready) status_files $(ls archive_status | wc -l) cores $(ls .. | grep -c ^core)
echo journal_kb $(kb %s/journal) events_kb $(kb %s/events.jsonl) state_files $(ls %s | wc -l)
echo cib_kb $(cibadmin --query | kb) server_log_kb $(kb /var/log/postgresql/*) pacemaker_log_kb $(kb /var/log/pacemaker/*.log)
echo pacemaker_kb $(du -sk /var/lib/pacemaker | cut -f1)""" % (PGDATA, STATE, STATE, STATE), timeout=120).stdout.split()
    return dict(zip(said[::2], map(int, said[1::2])), decision_bytes=decision_bytes(it, node))


def crash_loop(it, nodes, count, signal, meanwhile):
    """Runs the client on those nodes until they have crashed `count` times in all, or no longer do. Returns how often."""
    clients = []
    for node in nodes:
        as_postgres(it, node, "touch %s/retry %s/crashes" % (HOME, HOME))
        clients.append(subprocess.Popen(
            inside(it, node, "runuser", "-u", "postgres", "--", "sh", "-c", CLIENT, "-", STATEMENT % signal, str(count)),
            stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env=CLEAN_ENV))
    done, last = crashes(it, nodes), time.monotonic()
    try:
        while done < count and time.monotonic() < last + 180:
            time.sleep(3)
            now = crashes(it, nodes)
            if now > done:
                meanwhile(done, now)
                done, last = now, time.monotonic()
    finally:
        for node in nodes:
            it.on(node, "rm", "-f", HOME + "/retry", check=False)
        for client in clients:
            client.wait(PATIENCE_S)
    return crashes(it, nodes)


def ends_with_primary(report, it, name, done, count):
    report.check("%s: %d crashes in a row" % (name, count), done >= count, done)
    it.run("wait", "idle")
    if not report.check("%s: they end with a primary" % name, it.becomes(lambda: primary(it))):
        raise Failed("no primary after %d crashes" % done)
    it.on(primary(it), "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xc", "insert into kept values (101)", timeout=300)


def is_reported(report, it, node):
    other = next(one for one in NODES if one != node)
    status = it.on(node, "vouch", "status").stdout
    report.check("loop: status names the loop and the statement, as plain text",
                 "PostgreSQL on %s is in a crash loop" % node in status and SECRET in status and "\033" not in status, status)
    doctor = it.on(node, "vouch", "doctor", check=False)
    report.check("loop: so does doctor", doctor.returncode != 0 and "crash loop" in doctor.stdout and SECRET in doctor.stdout,
                 doctor.stdout)
    metrics = it.on(node, "vouch", "metrics").stdout
    report.check("loop: the metrics show it", re.search(r"^replication_crash_loop\{.*\} 1$", metrics, re.M) and
                 re.search(r"^replication_primary_crashes_total\{.*\} [1-9]", metrics, re.M), metrics)
    report.check("loop: another node's status names the loop",
                 it.becomes(lambda: "PostgreSQL on %s is in a crash loop" % node in it.on(other, "vouch", "status").stdout))
    public = metrics + it.on(node, "sh", "-c", "printf 'GET /primary HTTP/1.0\\r\\n\\r\\n' | vouch health --http; cibadmin --query; "
                             "cat %s/events.jsonl /var/log/pacemaker/*.log" % STATE).stdout
    report.check("loop: the statement is in no metric, HTTP answer, CIB, event or Pacemaker log",
                 all(part in public for part in ("HTTP/1", "<cib ", "transition_completed", "pacemaker-controld")) and
                 SECRET not in public)


def loop(report):
    with fresh_lab("ll", "--frugal", servers=False) as it:
        for node in NODES:
            it.on(node, "install", "-d", "-o", "postgres", HOME + "/archive")
        cluster_make(it, 500, "max_wal_size = 8MB\nmin_wal_size = 2MB\nwal_keep_size = 4MB\narchive_mode = on\n"
                              "archive_command = 'cp %%p %s/archive/%%f'\n" % HOME)
        ends_with_primary(report, it, "loop", crash_loop(it, NODES, 30, "SEGV", lambda before, now: None), 30)
        node = primary(it)
        found = sizes(it, node)
        print("# %s: %s" % (node, found), flush=True)
        report.check("loop: timeline 512 is behind", timeline_of(it, node) > 520, timeline_of(it, node))
        is_reported(report, it, node)
        print("".join("# %s\n" % line for line in it.on(node, "vouch", "history").stdout.splitlines() if " again " not in line), end="")
        report.check("loop: pg_wal has about two files for each segment number, and no .partial file",
                     found["segments"] <= 2 * found["numbers"] + 16 and found["partial"] <= 1, found)
        checked = int(it.sql(node, "select timeline_id from pg_control_checkpoint()"))
        report.check("loop: checkpoints were completed, so that WAL could be removed",
                     checked > timeline_of(it, node) - 9 and found["numbers"] < 24, (checked, found))
        limits = it.on(node, "sh", "-c", "grep core /proc/$(head -1 %s/postmaster.pid)/limits" % PGDATA).stdout
        report.check("loop: the server writes no more core files", limits.split()[4] == "0", limits)
        report.check("loop: no setting of vouch is left in postgresql.auto.conf",
                     "preload" not in it.on(node, "cat", PGDATA + "/postgresql.auto.conf").stdout)
        report.check("loop: both standbys have followed", it.becomes(lambda: counting(it) == 2 and all(
            it.sql(one, "select count(*) from kept") == "101" for one in NODES)))
        it.sql(node, "select pg_switch_wal()")
        it.wait_for("the archiver is done", lambda: sizes(it, node)["waiting"] == 0)
        archived = [name for one in NODES for name in it.on(one, "ls", HOME + "/archive").stdout.split()]
        numbers = sorted({int(name[8:], 16) for name in archived if len(name) == 24})
        histories = sorted(int(name[:8], 16) for name in archived if name.endswith(".history"))
        report.check("loop: the archive has every segment and every history file",
                     numbers == list(range(numbers[0], numbers[-1] + 1)) and len(numbers) > 10 and
                     histories == list(range(histories[0], timeline_of(it, node) + 1)), archived)
        # The standbys' clients crash the next promotion at its first moment.
        others = [one for one in NODES if one != node]
        goal = crashes(it, others) + 3
        it.run("power", "off", node)
        ends_with_primary(report, it, "loop: after a failover", crash_loop(it, others, goal, "KILL", lambda before, now: None), goal)
        print("".join("# %s\n" % line for line in it.on(primary(it), "vouch", "history").stdout.splitlines()[-8:]), end="")
        report.check("loop: with every commit", it.sql(primary(it), "select count(*) from kept") == "102")


def at_once(report):
    """Without the refusal the second promotion is cut off as well, and rule 420 vetoes a server with two such timelines."""
    with lab("la", "--frugal") as it:
        it.wait_for("a standby could take over", lambda: "can take over" in it.on("n2", "vouch", "status").stdout)
        it.sql("n1", "create table kept as select generate_series(1, 100) n")
        it.on("n1", "crm_standby", "--node", "n3", "--update", "on")
        it.on("n2", "chown", "postgres", HOME)
        it.run("wait", "idle")
        switchover = threading.Timer(3, it.on, ("n1", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", "n1"))
        switchover.start()
        ends_with_primary(report, it, "at once", crash_loop(it, ["n2"], 4, "KILL", lambda before, now: None), 4)
        report.check("at once: with every commit", it.sql("n2", "select count(*) from kept") == "101")


def starved(report):
    """If n3 read that WAL after the promotion, it would pass the fork, and stay in the state `startup` for ever."""
    with lab("lv", "--frugal") as it:
        it.wait_for("a standby could take over", lambda: "can take over" in it.on("n2", "vouch", "status").stdout)
        it.sql("n1", "create table kept as select generate_series(1, 100) n")
        it.wait_for("both standbys have the table", lambda: all(it.sql(one, "select count(*) from kept") for one in NODES))
        it.on("n1", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", "n3")
        it.run("wait", "idle")
        it.on("n2", "nft", "add table inet test; add chain inet test in { type filter hook input priority 0; }; "
                           "add rule inet test in ip saddr 10.86.0.11 tcp sport 5432 drop")
        it.on("n3", "pkill", "-STOP", "-f", "^postgres: .*walreceiver")
        it.sql("n1", "set synchronous_commit = local; insert into kept values (0)")
        it.wait_for("the WAL is in n3's socket", lambda: it.sql(
            "n1", "select count(*) from pg_stat_replication where sent_lsn >= pg_current_wal_flush_lsn()") == "2")
        it.run("power", "off", "n1")
        it.run("wait", "promoted", "--not", "n1")
        it.on("n3", "pkill", "-CONT", "-f", "^postgres: .*walreceiver", check=False)  # The agent may have terminated it.
        report.check("starved: n3 streams from the new primary", it.becomes(lambda: it.streaming("n2") == 1), it.connections("n2"))
        report.check("starved: n3 has not replayed the unread WAL", it.sql("n3", "select count(*) from kept") == "100")


def six_hundred(report):
    with fresh_lab("ls", "--frugal", servers=False) as it:
        cluster_make(it, 1, "max_wal_size = 32MB\nmin_wal_size = 8MB\nwal_keep_size = 8MB\n")
        it.on("n1", "crm_standby", "--node", "n3", "--update", "on")
        it.run("wait", "idle")
        began, seen = time.monotonic(), {}

        def measure(before, now):
            if now // 50 > before // 50:
                seen[now // 50] = sizes(it, "n1")
                took = re.findall(r"^replication_promotion_(\w+)_duration_ms\S* (\d+)", it.on("n1", "vouch", "metrics").stdout, re.M)
                print("# %d crashes, %d s: %s %s; n2: %s" % (now, time.monotonic() - began, seen[now // 50], took, sizes(it, "n2")),
                      flush=True)

        ends_with_primary(report, it, "600", crash_loop(it, NODES[:2], 600, "KILL", measure), 600)
        node = primary(it)
        early, late = seen[2], sizes(it, node)
        report.check("600: the evidence, the CIB and the state files are as large as after 100 crashes",
                     all(late[what] <= early[what] * 1.2 + 2 for what in ("decision_bytes", "cib_kb", "state_files")), (early, late))
        rows = it.sql(node, "select greatest((select count(*) from pg_vouch.epoch), (select count(*) from pg_vouch.contract), "
                            "(select count(*) from pg_vouch.admission))")
        report.check("600: no table of the schema pg_vouch has more than 130 rows", int(rows) <= 130, rows)
        it.on(node, "crm_standby", "--node", "n3", "--delete")
        # PostgreSQL waits two seconds at the end of each timeline. A signal ends that wait.
        end = time.monotonic() + CATCH_UP_S
        while time.monotonic() < end and it.on("n3", "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-XAtc",
                                               "select count(*) from kept", check=False).stdout.strip() != "101":
            it.on("n3", "sh", "-c", "for i in $(seq 50); do pkill -HUP -f '^postgres: .*startup'; sleep 0.1; done", check=False)
        report.check("600: the standby that was away for all of them follows, and counts", it.becomes(lambda: counting(it) == 2) and
                     it.sql("n3", "select count(*) from kept") == "101")

        def is_small():
            for one in (node, *NODES):
                it.sql(one, "checkpoint")
            return all(found["histories"] <= 100 and found["wal_kb"] < 128 * 1024 for found in (sizes(it, one) for one in NODES))

        report.check("600: the old history files and WAL go on every node", it.becomes(is_small), [sizes(it, one) for one in NODES])
        failover(report, it, "600", 101)


if __name__ == "__main__":
    sys.exit(main({"old": old, "loop": loop, "at-once": at_once, "starved": starved,
                   **({"six-hundred": six_hundred} if sys.argv[1:] else {})}))
