#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, P6-F2: wherever a rejoin is interrupted, the node has a complete data directory, or two other nodes have one."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from labtest import lab, main  # noqa: E402
from policies import NODES, Pair, other, pair  # noqa: E402
from signing import sign  # noqa: E402
from standbys import FUNCTIONS, SWAP_FAILS, stopped  # noqa: E402

DISK = "/var/lib/postgresql/disk"
SPACE = DISK + "/space"
ROWS = "select count(*) from ledger"
DRAFTS = "find %s/ %s -maxdepth 1 -name 'vouch.draft*' -o -name vouch.incoming -o -name 'vouch-base-backup*'" % (PGDATA, SPACE)


def shell(it, node, text):
    return it.on(node, "sh", "-ec", text).stdout.strip()


def vouch(it, node, *words):
    done = it.on(node, "vouch", *words, check=False, timeout=400)
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def failed_over(two, can_rewind):
    """Returns the former primary, which has diverged and is off, and the new one."""
    it, old = two.it, two.primary()
    for node in NODES:
        it.on(node, "install", "-d", "-m", "700", "-o", "postgres", SPACE)
    for function in FUNCTIONS if can_rewind else ():
        it.sql(old, "grant execute on function pg_catalog.%s to vouch" % function)
    it.sql(old, "create tablespace space location '%s'" % SPACE)
    it.sql(old, "checkpoint")
    it.sql(old, "create table ledger tablespace space as select generate_series(1, 100000) i")
    two.diverge(old)
    two.lowered(other(old))
    it.sql(other(old), "checkpoint")
    return old, other(old)


def throttle(it, primary):
    """A slow link stands for a large database. The comparison of the WAL, and queries, pass at full speed."""
    it.on(primary, "nft", "add table inet slow; add chain inet slow out { type filter hook output priority 0; }; "
          "add rule inet slow out tcp sport 5432 limit rate over 300 kbytes/second burst 8 mbytes drop")


def is_closed(it, node):
    return "accepts no connections" in vouch(it, node, "health")[1]


def loss_accepted(two, report, node, rows):
    it = two.it
    two.until("the status advises accepting the loss", lambda: "vouch accept-loss" in two.status(node) and it.sql(node, "select 1"))
    done = sign(it, node, "vouch accept-loss", other(node))
    report.check("vouch accept-loss makes the remaining node a primary with its rows",
                 done.returncode == 0 and it.sql(node, "select pg_is_in_recovery()") == "f" and it.sql(node, ROWS) == rows, done.stdout)
    report.check("no draft is left", not shell(it, node, DRAFTS))


def primary_lost(report):
    with pair("il") as two:
        it = two.it
        old, new = failed_over(two, can_rewind=False)
        throttle(it, new)
        it.run("power", "on", old)
        two.until("the policy takes a base backup", lambda: it.sql(new, "select 1 from pg_stat_progress_basebackup where backup_streamed > 0"))
        it.run("power", "off", new)
        is_kept = it.on(old, "test", "-e", PGDATA + "/global/pg_control", check=False).returncode == 0
        report.check("the old data directory outlasts a primary that is lost during the base backup", is_kept)
        if is_kept:
            loss_accepted(two, report, old, "100000")


def file_added(report):
    with pair("ia") as two:
        it = two.it
        old, new = failed_over(two, can_rewind=False)
        throttle(it, new)
        it.run("power", "on", old)
        two.until("the policy takes a base backup", lambda: it.sql(new, "select 1 from pg_stat_progress_basebackup where backup_streamed > 0"))
        shell(it, old, "echo mine >%s/new.key" % PGDATA)
        it.on(new, "nft", "delete table inet slow")
        two.whole()
        report.check("a file that was added during the base backup is kept", shell(it, old, "cat %s/new.key" % PGDATA) == "mine")


def tablespace_replaced(report):
    with pair("it") as two:
        it = two.it
        old, new = failed_over(two, can_rewind=True)
        for statement in ("drop table ledger", "drop tablespace space", "create tablespace second location '%s'" % SPACE,
                          "create table ledger tablespace second as select generate_series(1, 500) i", "checkpoint"):
            it.sql(new, statement)
        it.run("power", "on", old)
        two.whole()
        report.check("a node rejoins after its tablespace was replaced in the same location", it.sql(old, ROWS) == "500")


def rewind_cut(two, report, old, new):
    it = two.it
    throttle(it, new)
    it.on(old, "sh", "-c", "setsid -f vouch --yes rejoin --method=rewind --keep=%s/kept >/tmp/rejoin.log 2>&1 </dev/null" % DISK)
    two.until("pg_rewind copies files", lambda: " copied" in shell(it, old, "cat /tmp/rejoin.log"))
    it.sql(new, "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'vouch-rejoin'")
    it.on(new, "nft", "delete table inet slow")
    two.until("the old server runs again", lambda: is_closed(it, old))
    plan = json.loads(it.on(old, "vouch", "--quiet", "--output-as=json", "--dry-run", "rejoin").stdout)
    # Autovacuum may have added a commit of its own.
    inserted = {table["table"]: table["inserted"] for table in plan["tables"]}
    report.check("after pg_rewind has lost its source, the node has its own commit, and no draft",
                 plan["how"] == "rewind" and inserted.get("blocked") == 1 and not shell(it, old, DRAFTS), plan)


def swap_cut(report):
    """An I/O error interrupts the swap. The primary writes during the rewind."""
    with pair("is") as two:
        it = two.it
        two.choose("rejoin", "manual")
        old, new = failed_over(two, can_rewind=True)
        it.sql(new, "insert into ledger values (0)")
        it.run("power", "on", old)
        two.until("the node is known to have diverged", lambda: is_closed(it, old))
        it.on(old, "chown", "postgres", DISK)
        rewind_cut(two, report, old, new)
        shell(it, old, "mkdir {0}/notes; echo mine >{0}/notes/today; chown -R postgres: {0}/notes".format(PGDATA))
        it.run("workload", "start", "--clients", "1", "--rate", "50")
        done = it.on(old, *SWAP_FAILS, "vouch", "--yes", "rejoin", "--method=rewind", "--keep=%s/kept" % DISK, check=False, timeout=400)
        it.run("workload", "stop")
        report.check("the same command gets as far as the swap", "Input/output error" in done.stderr and "To resume" in done.stderr, done)
        it.run("power", "off", new)
        two.fenced(new)
        print("# " + two.status(old), flush=True)
        said = vouch(it, old, "accept-loss", "--dry-run")[1]
        report.check("vouch accept-loss advises finishing the rejoin", "vouch rejoin" in said, said)
        code, said = vouch(it, old, "--yes", "rejoin", "--keep=%s/late" % DISK)
        report.check("a new --keep is refused during the swap", code != 0 and "cannot save" in said, said)
        code, said = vouch(it, old, "--yes", "rejoin")
        report.check("the swap is completed without a primary", code == 0 and shell(it, old, "cat %s/notes/today" % PGDATA) == "mine", said)
        loss_accepted(two, report, old, "100001")


def shrink_tablespace(it, node, size="5m"):
    it.on(node, "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", node)
    it.wait_for("its server is stopped", lambda: stopped(it, node))
    shell(it, node, "cp -a {0} /tmp/space; mount -t tmpfs -o size={1} none {0}; cp -aT /tmp/space {0}".format(SPACE, size))
    it.on(node, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", node)


def third_copy(report):
    with lab("ic", "--frugal", "--stonith-action", "off") as it:
        for node in "n1", "n2", "n3":
            it.on(node, "install", "-d", "-m", "700", "-o", "postgres", SPACE)
        it.sql("n1", "create tablespace space location '%s'" % SPACE)
        it.sql("n1", "create table blocked (i int); create table ledger tablespace space as select generate_series(1, 100000) i")
        it.wait_for("a standby could take over", lambda: "can take over" in vouch(it, "n2", "status")[1])
        Pair(it).diverge("n1")
        it.wait_for("a standby follows the new primary", lambda: it.promoted() and it.streaming(it.promoted()) == 1)
        it.sql(it.promoted(), "checkpoint")
        it.run("power", "on", "n1")
        it.wait_for("the node is known to have diverged", lambda: is_closed(it, "n1"))
        shrink_tablespace(it, "n1")
        it.wait_for("the plan names the lack of space", lambda: "no room for both" in vouch(it, "n1", "--dry-run", "rejoin")[1])
        Pair(it).choose("rejoin", "automatic")
        report.check("beside two other copies, the policy re-clones a node without room", it.becomes(lambda: it.sql("n1", ROWS) == "100000"))


def in_place_cut(report):
    """The primary is lost while pg_rewind works in place, and then the rewinding node loses power too."""
    with lab("ip", "--frugal", "--stonith-action", "off") as it:
        three = Pair(it)
        it.sql("n1", "grant execute on function %s to vouch" % ", ".join(FUNCTIONS))
        it.sql("n1", "create table blocked (i int); create table ledger as select generate_series(1, 100000) i")
        three.choose("rejoin", "automatic")
        it.wait_for("a standby could take over", lambda: "can take over" in three.status("n2"))
        three.diverge("n1")
        it.wait_for("a standby follows the new primary", lambda: it.promoted() and it.streaming(it.promoted()) == 1)
        new = it.promoted()
        third = "n3" if new == "n2" else "n2"
        it.sql(new, "insert into ledger values (0)")
        it.on(new, "nft", "add table inet slow; add chain inet slow out { type filter hook output priority 0; }; add rule inet slow out "
              "ip daddr 10.86.0.11 tcp sport 5432 limit rate over 300 kbytes/second burst 8 mbytes drop")
        it.run("power", "on", "n1")
        it.wait_for("pg_rewind runs", lambda: it.on("n1", "pgrep", "-x", "pg_rewind"))
        report.check("the rewind is in place", it.on("n1", "test", "-e", PGDATA + "/global/pg_control", check=False).returncode == 1)
        it.run("power", "off", "n1")
        it.wait_for("n1 is fenced", lambda: "OFFLINE: [ n1 ]" in it.on(new, "crm_mon", "-1").stdout)
        it.run("power", "on", "n1")
        it.wait_for("the policy resumes", lambda: it.on("n1", "pgrep", "-x", "pg_basebackup"))
        it.run("power", "off", new)
        report.check("the third node is promoted beside the incomplete one, without an operator", it.becomes(lambda: it.promoted() == third))
        report.check("the policy re-clones the node from that primary", it.becomes(lambda: it.sql("n1", ROWS) == "100001" and three.commits(third)))


def started_meanwhile(report):
    """Pacemaker starts the resource during a base backup, as when a failed rejoin is repeated at once. Then that rejoin loses its child."""
    with lab("is", "--frugal") as it:
        it.on("n3", "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", "n3")
        it.wait_for("its server is stopped", lambda: stopped(it, "n3"))
        it.sql("n1", "create table ledger as select generate_series(1, 100000) i")
        throttle(it, "n1")
        shell(it, "n3", "setsid vouch --yes rejoin --method=copy >/tmp/rejoin 2>&1 &")
        it.wait_for("pg_basebackup streams WAL", lambda: it.on("n3", "pgrep", "-xc", "pg_basebackup").stdout.strip() == "2")
        it.on("n3", "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n3")
        it.run("wait", "idle")
        shown = it.on("n1", "crm_mon", "-1", "--failcounts").stdout
        report.check("a start during a rejoin does not fail, and starts no server", "fail-count=1000000" not in shown and stopped(it, "n3"), shown)
        it.on("n3", "pkill", "-KILL", "-x", "vouch-engine")
        report.check("no process of pg_basebackup outlives the rejoin's child",
                     it.becomes(lambda: it.on("n3", "pgrep", "-x", "pg_basebackup", check=False).returncode == 1))
        it.on("n1", "nft", "delete table inet slow")
        report.check("the node streams again without an operator", it.becomes(lambda: it.streaming("n1") == 2 and it.sql("n3", ROWS) == "100000"))


def underestimated(report):
    """Only the tablespace has grown on the primary."""
    with pair("iu") as two:
        it = two.it
        two.choose("rejoin", "manual")
        old, new = failed_over(two, can_rewind=False)
        it.sql(new, "insert into ledger select generate_series(1, 200000)")
        it.run("power", "on", old)
        two.until("the node is known to have diverged", lambda: is_closed(it, old))
        shrink_tablespace(it, old, "12m")
        two.until("its server runs again", lambda: is_closed(it, old))
        code, said = vouch(it, old, "--yes", "rejoin")
        report.check("a draft that fills the disk changes nothing, and the error names the remedy",
                     code != 0 and "still has its old data directory" in said and "vouch rejoin --method=overwrite" in said, said)
        two.until("its server runs again", lambda: is_closed(it, old))
        code, said = vouch(it, old, "--yes", "rejoin", "--method=overwrite")
        report.check("that remedy warns in its plan, and re-clones the node",
                     code == 0 and "overwrites the old one" in said and it.becomes(lambda: it.sql(old, ROWS) == "300000"), said)


def no_room(report):
    with pair("in") as two:
        it = two.it
        two.choose("rejoin", "manual")
        old, new = failed_over(two, can_rewind=False)
        it.run("power", "on", old)
        two.until("the node is known to have diverged", lambda: is_closed(it, old))
        shrink_tablespace(it, old)
        two.choose("rejoin", "automatic")
        two.until("the policy names the lack of space", lambda: "no room for both" in two.status(old))
        report.check("without room and a third copy, the policy leaves the server running", is_closed(it, old))
        two.choose("rejoin", "manual")
        shell(it, new, "install -m 600 /dev/null %s/unreadable" % PGDATA)
        code, said = vouch(it, old, "--yes", "rejoin")
        report.check("--yes does not give up the only other copy", code != 0 and "--discard=directories" in said and
                     it.becomes(lambda: is_closed(it, old)), said)
        code, said = vouch(it, old, "--yes", "--discard=directories", "rejoin")
        report.check("the command's plan says that the old directory is overwritten", "no room for both" in said, said)
        report.check("its failed base backup can be resumed", code != 0 and "To resume" in said, said)
        it.on(new, "rm", PGDATA + "/unreadable")
        code, said = vouch(it, old, "--yes", "rejoin")
        two.whole()
        report.check("the node is re-cloned in the space that it has", code == 0 and it.sql(old, ROWS) == "100000", said)


if __name__ == "__main__":
    sys.exit(main({"primary-lost": primary_lost, "file-added": file_added, "tablespace-replaced": tablespace_replaced,
                   "swap-cut": swap_cut, "no-room": no_room, "third-copy": third_copy, "underestimated": underestimated,
                   "in-place-cut": in_place_cut, "started-meanwhile": started_meanwhile}))
