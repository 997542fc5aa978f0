#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A3, P6-S2, P6-F2: an operator goes back to a backup, by the commands of the manual as they stand there. The backup is the
database again on all nodes, on a timeline of its own, and the next failover is proven. The command is killed at each of its
steps, and run again."""
import os
import re
import sys
import tempfile
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import anew  # noqa: E402
import manual  # noqa: E402
import stops  # noqa: E402
from anew import NODES, PGDATA, await_counted, refused, replays, succeeded  # noqa: E402
from data_loss import ARCHIVE, COPY, back_up, put_back  # noqa: E402
from labtest import PG_BIN, Lab, Report, lab, main  # noqa: E402
from leaving import SHELL  # noqa: E402
from signing import sign  # noqa: E402

STOP, BEGIN = manual.commands("restore-from-backup.md", "Restore the cluster")
COMMAND, OTHER = ("vouch %s --reason=test" % name for name in ("bootstrap", "accept-loss"))
TIMELINE = "select timeline from pg_vouch.epoch order by epoch desc limit 1"


def all_have(it, total, nodes=NODES):
    return it.becomes(lambda: all(it.sql(node, "select sum(it) from dear") == total for node in nodes))


def old_backup_without_log(report, it):
    """P6-S3: n3 is down for its old data, and gets a backup of the old history that leaves its WAL to the archive."""
    it.on("n3", "sh", "-ec", 'cd "$1"; mv pg_wal "$2"; install -d -o postgres -m 700 pg_wal; echo "$3" >>postgresql.auto.conf; '
          'mount --bind "$1" "$0"',
          PGDATA, COPY, ARCHIVE, "restore_command = 'cp %s/%%f %%p'" % ARCHIVE)

    def checked_at():
        return it.on("n3", "stat", "-c", "%y", "/var/lib/vouch/pgsql/down").stdout

    it.wait_for("its log is fetched", lambda: it.on("n3", "sh", "-c", "ls %s/pg_wal/????????????????????????" % PGDATA))
    for _ in range(2):
        before = checked_at()
        it.wait_for("its agent has looked again", lambda: checked_at() != before)
    report.check("restore: an old backup without its log stays down, too", not anew.has_server(it, "n3") and
                 "predates the new history that n1 began" in it.on("n3", "cat", "/var/lib/vouch/pgsql/down").stdout)
    it.on("n3", "umount", "--lazy", PGDATA)


def accept_loss_is_refused(report, it):
    def state():
        return (it.on("n1", "sh", "-c", "find %s -type f | sort | xargs cksum | cksum" % PGDATA).stdout,
                it.on("n1", "cibadmin", "--query", "--scope", "configuration").stdout,
                it.on("n1", "test", "-e", "/var/lib/vouch/pgsql/anew", check=False).returncode)

    before = state()
    refused(report, "restore: accept-loss refuses a backup, and names bootstrap", sign(it, "n1", OTHER, "n2"),
            "run on n1: vouch bootstrap")
    report.check("restore: that refusal changed nothing", state() == before, (before, state()))
    plan = it.on("n1", *COMMAND.split(), "--dry-run", check=False)
    report.check("restore: the plan names what is discarded", plan.returncode == 0 and "The data on n2 is DISCARDED" in plan.stdout, plan)


def restore(report):
    """To a point in time. The old history went on for another timeline, and n3 is away."""
    with lab("anewr") as it:
        await_counted(it, "n1", ["n2", "n3"])
        back_up(it)
        for statement in ("insert into dear values (2)", "select pg_create_restore_point('good')", "drop table dear",
                          "select pg_switch_wal()"):
            it.sql("n1", statement)
        it.on("n1", "cp", "-a", PGDATA + "/pg_wal", ARCHIVE)
        it.on("n1", "vouch", "--yes", "switchover", "n2", timeout=300)
        await_counted(it, "n2", ["n1", "n3"])
        old = it.sql("n2", TIMELINE)
        it.on("n2", "chown", "postgres:", "/var/lib/postgresql")
        it.on("n3", "chown", "postgres:", "/var/lib/postgresql")
        it.on("n3", "runuser", "-u", "postgres", "--", PG_BIN + "pg_basebackup", "-D", COPY, "-c", "fast", timeout=300)
        it.on("n3", "sync", "--file-system", COPY)
        it.run("power", "off", "n3")
        succeeded(report, "restore: the database is stopped everywhere", manual.typed(it, "n1", SHELL + STOP))
        put_back(it, "mistyped")
        refused(report, "restore: not on another node", sign(it, "n2", BEGIN, "n2"), "was not replaced")
        accept_loss_is_refused(report, it)
        refused(report, "restore: --yes is no signature", it.on("n1", *COMMAND.split(), "--yes", check=False), "terminal", 2)
        done = sign(it, "n1", BEGIN, "n2")
        report.check("restore: a backup that cannot be recovered gives nothing up",
                     done.returncode == 3 and "no data was discarded" in done.stdout, done.stdout)
        put_back(it, "good")
        succeeded(report, "restore: n1 begins anew", sign(it, "n1", BEGIN, "n2"))
        await_counted(it, "n1", ["n2"])
        replays(report, it, "n1", "restore", 756)
        report.check("restore: n1 and n2 have what there was at that point", all_have(it, "3", ["n1", "n2"]))
        report.check("restore: n2 has kept its old directory",
                     it.on("n2", "sh", "-c", "ls %s.before-anew-*/global/pg_control" % PGDATA, check=False).returncode == 0)
        report.check("restore: on a timeline above the old ones",
                     it.sql("n1", "select timeline > %s from pg_vouch.epoch where request_id like 'anew-%%'" % old) == "t")
        said = it.on("n1", "vouch", "history").stdout
        report.check("restore: the history keeps the switchover, and has the loss", "n2 promoted" in said and "loss" in said, said)
        it.run("power", "on", "n3")
        it.wait_for("n3 says why it is down", lambda: "predates the new history that n1 began" in it.on("n1", "crm_mon", "-1").stdout)
        report.check("restore: the node that was away stays down", not anew.has_server(it, "n3"))
        old_backup_without_log(report, it)
        succeeded(report, "restore: a person rejoins it", it.on("n3", "vouch", "-q", "--yes", "rejoin", check=False, timeout=300))
        await_counted(it, "n1", ["n2", "n3"])
        it.run("power", "off", "n1")
        it.run("wait", "promoted", "--not", "n1")
        report.check("restore: the next failover is proven", it.verdict(it.promoted())["decision"] == "permit")


def kills(report):
    with lab("anewk") as it:
        await_counted(it, "n1", ["n2", "n3"])
        back_up(it)
        for step, where in anew.STEPS.items():
            it.sql("n1", "insert into dear values (2)")
            anew.disable(it)
            put_back(it)
            anew.killed(it, "n1", COMMAND, "n1", where)
            writer = it.promoted()
            done = sign(it, "n1", COMMAND, "n1")
            if not report.check("kills: %s: nobody writes, and typed again all have the backup" % step,
                                writer is None and done.returncode == 0 and all_have(it, "1"), done.stdout):
                return
        said = it.on("n2", "vouch", "history", "--limit=100").stdout
        report.check("kills: each loss is on record once", said.count("promoted with accepted data loss") == len(anew.STEPS), said)


# The saved directory is synced before and after it gets its final name.
COPIED, RENAMED = ".vouch-incomplete", ".vouch-incomplete\nsyncfs"
DAMAGE = "rm -r %s.before-anew-*/base" % PGDATA


def rejoin_kill(it, node, where, afterwards):
    """The next vouch rejoin that comes to that point is killed there, after `afterwards` has run."""
    it.on(node, "sh", "-ec", "chown postgres: /var/lib/postgresql; cp /usr/bin/vouch /var/lib/real-vouch")
    with open(stops.library(), "rb") as file:
        it.put(node, "/var/lib/stop_at.so", file.read())
    stops.arm(it, node, where)
    it.put(node, "/var/lib/stopping-vouch", """#!/bin/sh
[ "$1" = rejoin ] && [ -e {0}/where ] || exec /var/lib/real-vouch "$@"
(
    until grep -qsx $$ {0}/here; do kill -0 $$ || exit; sleep 0.1; done
    rm {0}/where
    {1}
    mkdir /var/lib/postgresql/killed
    kill -9 $$
) &
LD_PRELOAD=/var/lib/stop_at.so exec /var/lib/real-vouch "$@"
""".format(stops.PLACE, afterwards).encode(), "755")
    it.on(node, "mount", "--bind", "/var/lib/stopping-vouch", "/usr/bin/vouch")


def files(it, node, directory):
    return it.on(node, "sh", "-c", "cd %s && find base global -type f | sort | xargs cksum" % directory, check=False).stdout


def partial(report):
    """An earlier release wrote the copy under its final name. A partial one must not pass for the saved directory."""
    def checked_at():
        return it.on("n3", "stat", "-c", "%y", "/var/lib/vouch/pgsql/down", check=False).stdout

    with lab("anewp", "--frugal") as it:
        await_counted(it, "n1", ["n2", "n3"])
        back_up(it)
        it.sql("n1", "insert into dear values (2)")
        anew.disable(it)
        old = files(it, "n3", PGDATA)
        rejoin_kill(it, "n3", RENAMED, DAMAGE)
        put_back(it)
        succeeded(report, "partial: the backup is restored", sign(it, "n1", COMMAND, "n1"))
        it.wait_for("the copy is interrupted", lambda: it.on("n3", "test", "-d", "/var/lib/postgresql/killed"))
        for _ in range(3):
            before = checked_at()
            it.wait_for("the agent has tried again", lambda before=before: checked_at() != before or not before)
        report.check("partial: the only complete directory stays", old != "" and files(it, "n3", PGDATA) == old)


def interrupted(report):
    """The standbys' re-clones are killed while they save the old data. Later the new primary is lost before they are re-cloned."""
    def status(node):
        return " ".join(it.on(node, "vouch", "status", check=False).stdout.split())

    with lab("anewi", "--frugal") as it:
        await_counted(it, "n1", ["n2", "n3"])
        back_up(it)
        it.sql("n1", "insert into dear values (2)")
        anew.disable(it)
        before = {node: files(it, node, PGDATA) for node in ("n2", "n3")}
        rejoin_kill(it, "n2", COPIED, DAMAGE)
        rejoin_kill(it, "n3", RENAMED, "")
        put_back(it)
        succeeded(report, "interrupted: the backup is restored", sign(it, "n1", COMMAND, "n1"))
        report.check("interrupted: both standbys are re-cloned without an operator", all_have(it, "1"))
        for node, old in before.items():
            names = it.on(node, "ls", "/var/lib/postgresql").stdout
            report.check("interrupted: %s has one complete copy of its old data" % node, "killed" in names and old != "" and
                         names.count("before-anew") == 1 and files(it, node, PGDATA + ".before-anew-*") == old, names)

        await_counted(it, "n1", ["n2", "n3"])
        anew.disable(it)
        put_back(it)
        for node in ("n2", "n3"):
            it.block(node, "n1")
        succeeded(report, "lost early: the backup is restored", sign(it, "n1", COMMAND, "n1"))
        it.run("power", "off", "n1")
        it.wait_for("n1 was fenced", lambda: "OFFLINE: [ n1 ]" in it.on("n2", "crm_mon", "-1").stdout)
        report.check("lost early: the status advises starting n1, and no rejoin",
                     "Start n1." in status("n2") and "vouch rejoin" not in status("n2"), status("n2"))
        it.on("n2", "vouch", "assert-down", "n1", "--reason=test")
        manual.typed(it, "n2", SHELL + STOP)
        succeeded(report, "lost early: a standby continues with its old data", sign(it, "n2", OTHER, "n1"))
        report.check("lost early: both standbys have that data", all_have(it, "1", ["n2", "n3"]))


class Archiving:
    """A cluster with a WAL archive that all nodes see, and a backup. The file `gate` runs before each file is archived."""

    def __init__(self, it: Lab, archive: str) -> None:
        self.it, self.archive = it, archive
        os.chmod(archive, 0o777)
        self.gate("true")
        await_counted(it, "n1", ["n2", "n3"])
        for node in NODES:
            for setting in ("archive_mode = on", f"archive_command = 'sh {archive}/gate && cp --sparse=always %p {archive}/%f'",
                            f"restore_command = 'cp {archive}/%f %p'"):
                it.sql(node, "alter system set " + setting)
        it.on("n1", "crm_resource", "--restart", "--resource", "pgsql-clone", timeout=300)
        await_counted(it, "n1", ["n2", "n3"])
        back_up(it)

    def gate(self, command: str) -> None:
        with open(self.archive + "/gate", "w", encoding="utf-8") as file:
            file.write(command)

    def insert(self, value: int) -> str:
        """Returns the segment with that commit."""
        self.it.sql("n1", "insert into dear values (%d)" % value)
        return str(self.it.sql("n1", "select pg_walfile_name(pg_current_wal_lsn())"))

    def put_back(self) -> None:
        put_back(self.it)
        self.it.on("n1", "install", "-o", "postgres", "/dev/null", PGDATA + "/recovery.signal")

    def plan(self) -> str:
        return " ".join(self.it.on("n1", *COMMAND.split(), "--dry-run").stdout.split())

    def add(self, node: str, old: str) -> None:
        """The lab has no SSH."""
        pack, unpack = manual.commands("restore-from-backup.md", "Add the unarchived WAL")
        for place, text in ((node, pack), ("n1", unpack)):
            manual.typed(self.it, place, "old=%s dir=%s\n" % (old, PGDATA) + text.replace("/root", self.archive)).check_returncode()


def unarchived(report: Report) -> None:
    with tempfile.TemporaryDirectory(dir="/var/tmp") as archive, lab("anewu") as it:
        cluster = Archiving(it, archive)
        cluster.gate("sleep 8")
        before = it.sql("n1", "select now()")
        cluster.insert(2)
        after = it.sql("n1", "select now()")
        anew.disable(it)
        cluster.gate("true")
        cluster.put_back()
        plan = cluster.plan()
        report.check("slow archive: the stop has left no WAL unarchived", "archived" not in plan.lower(), plan)
        done = sign(it, "n1", COMMAND, "n1")
        succeeded(report, "slow archive: the backup is restored", done)
        report.check("slow archive: the restore has the last commit", all_have(it, "3"))
        reached = re.findall(r"restore has reached is (\S+Z)\.", " ".join(done.stdout.split()))
        report.check("slow archive: the result has the time of that commit",
                     reached and it.sql("n1", f"select '{reached[0]}'::timestamptz between '{before}' and '{after}'") == "t", done.stdout)

        await_counted(it, "n1", ["n2", "n3"])
        it.on("n1", "rm", "-r", COPY)
        it.sql("n1", "drop table dear")
        back_up(it)
        cluster.gate("false")
        first = cluster.insert(2)
        it.sql("n1", "select pg_switch_wal()")
        last = cluster.insert(4)
        anew.disable(it)
        it.on("n1", "cp", "-a", f"{PGDATA}/pg_wal/{last}", archive)
        it.on("n1", "sh", "-c", f"mkdir {archive}/old; cp -a {PGDATA}/pg_wal {archive}/old")
        cluster.put_back()
        done = sign(it, "n1", COMMAND, "n1")
        report.check("gap: a recovery that ends early discards nothing", done.returncode == 3 and all(
            words in " ".join(done.stdout.split()) for words in ("has not reached the end", "no data was discarded")), done.stdout)
        plan = cluster.plan()
        report.check("gap: the command can be repeated, and then says what it omits", "no recovery.signal" in plan, plan)

        os.remove(f"{archive}/{last}")
        cluster.put_back()
        plan = cluster.plan()
        report.check("failing archive: the plan names the WAL", f"WAL of n1 ends in segment {last}, which is NOT ARCHIVED" in plan, plan)
        cluster.gate("true")
        cluster.add("n1", archive + "/old")
        report.check("failing archive: the plan finds the added WAL", "archived" not in cluster.plan().lower())
        succeeded(report, "failing archive: the backup is restored", sign(it, "n1", COMMAND, "n1"))
        report.check("failing archive: the restore has the last commit", all_have(it, "7"))
        report.check("failing archive: the new primary archives the added WAL",
                     it.becomes(lambda: all(os.path.exists(f"{archive}/{name}") for name in (first, last))), os.listdir(archive))

        await_counted(it, "n1", ["n2", "n3"])
        lost = cluster.insert(8)
        it.sql("n1", "select pg_switch_wal()")
        cluster.insert(16)
        anew.disable(it)
        os.remove(f"{archive}/{lost}")
        cluster.put_back()
        codes = [sign(it, "n1", COMMAND, "n1").returncode for _ in range(2)]
        report.check("gap: the repeated command gives up the later commits", codes == [3, 0] and all_have(it, "7"), codes)


def crashed(report: Report) -> None:
    """The primary is fenced, and its last segment is incomplete."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as archive, lab("anewc") as it:
        cluster = Archiving(it, archive)
        last = cluster.insert(2)
        it.wait_for("both standbys have the row", lambda: all(it.sql(node, "select sum(it) from dear") == "3" for node in NODES))
        for node in ("n2", "n3"):
            it.on("n1", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", node)
        it.run("power", "off", "n1")
        it.wait_for("n1 was fenced", lambda: "OFFLINE: [ n1 ]" in it.on("n2", "crm_mon", "-1").stdout)
        anew.disable(it, ["n2", "n3"])
        it.on("n2", "crm_resource", "--clear", "--resource", "pgsql-clone")
        it.run("power", "on", "n1")
        it.wait_for("n1 is online", lambda: "Online: [ n1 n2 n3 ]" in it.on("n1", "crm_mon", "-1").stdout)
        it.on("n1", "crm_resource", "--wait", timeout=300)
        cluster.put_back()
        plan = cluster.plan()
        report.check("crash: the plan names the incomplete segment, and the primary",
                     f"ends in segment {last}, which is NOT ARCHIVED" in plan and "No clean shutdown of the last primary n1" in plan, plan)
        cluster.add("n2", PGDATA)
        succeeded(report, "crash: the backup is restored", sign(it, "n1", COMMAND, "n1"))
        report.check("crash: the restore has the last commit, from a standby's WAL", all_have(it, "3"))


def hanging(report: Report) -> None:
    """Only the stop of the last server waits for the archiver."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as archive, lab("anewh") as it:
        cluster = Archiving(it, archive)
        cluster.gate("sleep 600")
        began = time.monotonic()
        it.on("n1", "crm_standby", "--node", "n1", "--update", "on")
        it.wait_for("a standby is promoted", lambda: it.promoted() in ("n2", "n3"))
        seconds = time.monotonic() - began
        report.check("hanging archive: a stop that a promotion follows does not wait", seconds < 25, seconds)
        it.on("n1", "crm_resource", "--wait", timeout=300)
        began = time.monotonic()
        anew.disable(it)
        seconds, state = time.monotonic() - began, it.on("n1", "crm_mon", "-1").stdout
        report.check("hanging archive: the last stop succeeds in time", seconds < 60 and "Failed" not in state, (seconds, state))


if __name__ == "__main__":
    sys.exit(main({"restore": restore, "kills": kills, "interrupted": interrupted, "partial": partial, "unarchived": unarchived,
                   "crashed": crashed, "hanging": hanging}))
