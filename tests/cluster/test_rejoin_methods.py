#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""How vouch rejoin gets its new data directory, mostly on plain servers without a cluster manager (P6-S1, P6-F2)."""
import concurrent.futures
import glob
import itertools
import os
import pathlib
import re
import subprocess
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import fresh  # noqa: E402
from diverging import configure, data, diverged, follows, forget_wal, rejoin, state_of, table  # noqa: E402
from labtest import PG_BIN, main  # noqa: E402
from policies import Pair  # noqa: E402


def kill_at(it, call, number):
    """Returns the prefix that kills a command before that call."""
    library = it.path("n1") + ".kill_at.so"
    if not os.path.exists(library):
        subprocess.run(["gcc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", library, pathlib.Path(__file__).with_name("kill_at.c")], check=True)
    return "env", "LD_PRELOAD=" + library, "KILL_AT=%s %d" % (call, number)


def in_place(report):
    with diverged(3) as it:
        it.agent("n3", "stop")
        said = rejoin(it, "--dry-run")[1]
        report.check("without a second other copy, the old directory stays", "stays until the new one" in said and "in place" not in said, said)
        follows(it, "n3")
        pathlib.Path(data(it), "mine").write_text("kept")
        inode = os.stat(table(it)).st_ino
        code, said = rejoin(it)
        report.check("beside two other copies, the plan says that the rewind is in place", "n2 and n3 have complete copies" in said, said)
        report.check("the table's file is not copied", code == 0 and "pg_rewind: Done!" in said and os.stat(table(it)).st_ino == inode, said)
        rows = "".join(pathlib.Path(path).read_text() for path in glob.glob(it.path("n1") + ".state/discarded-*/rows-*.csv"))
        report.check("the report has the discarded rows, and only those", ",-1\n" in rows and ",2\n" in rows and rows.count("\n") == 4, rows)
        report.check("the node follows, with its own files", follows(it) and pathlib.Path(data(it), "mine").read_text() == "kept")


def killed(report, count):
    """Each step ends with a sync, and the moves into the draft and out of it are renames."""
    with diverged(count) as it:
        places, seen = (it.path("n1"), it.path("n1") + ".state"), set()
        for place in places:
            subprocess.run(["cp", "-a", place, place + ".saved"], check=True)
        for call, numbers in (("syncfs", itertools.count(1)), ("rename", itertools.count(5, 450))):
            for number in numbers:
                for place in places:
                    subprocess.run(["sh", "-c", 'rm -r "$0" && cp -a "$0.saved" "$0"', place], check=True)
                code, said = rejoin(it, before=kill_at(it, call, number))
                if code == 0:
                    break
                state = state_of(it)
                seen.add(state)
                code, again = rejoin(it)
                if not report.check("%d nodes: a kill at %s %d leaves the %s directory, and a second run completes it" % (count, call, number, state),
                                    state != "wrong" and code == 0 and follows(it) and "uses pg_rewind" in said and
                                    ("base backup" not in again or (count > 2 and "are not kept" in again)), said + again):
                    return
                it.agent("n1", "stop")
        report.check("%d nodes: the kills have met each state" % count, seen == {"old", "incomplete", "new"}, seen)


def edited(report):
    """The administrator edits a file after a kill. The second run keeps the edit, or its plan says otherwise."""
    with diverged(2) as it:
        places = it.path("n1"), it.path("n1") + ".state"
        for place in places:
            subprocess.run(["cp", "-a", place, place + ".saved"], check=True)
        for number in range(1, 20):
            for place in places:
                subprocess.run(["sh", "-c", 'rm -r "$0" && cp -a "$0.saved" "$0"', place], check=True)
            rejoin(it, before=kill_at(it, "syncfs", number))
            if os.path.exists(it.path("n1") + ".state/rejoin"):
                break
        with open(data(it) + "/pg_hba.conf", "a", encoding="utf-8") as out:
            out.write("# edited\n")
        code, said = rejoin(it)
        report.check("the plan of a resumed replacement names the loss of later edits", code == 0 and "An interrupted rejoin" in said and
                     ("are not kept" in said or "# edited" in pathlib.Path(data(it), "pg_hba.conf").read_text()), said)


def obstacles(report):
    """Each of these would stop a re-clone after it has removed pg_control."""
    with diverged(2) as it:
        def refuses(what, words, spoil, repair):
            subprocess.run(["sh", "-ec", spoil], cwd=data(it), check=True)
            try:
                code, said = rejoin(it, "--method=overwrite")
                report.check("%s is found before anything is removed" % what, code != 0 and words in said and state_of(it) == "old", said)
            finally:
                subprocess.run(["sh", "-ec", repair], cwd=data(it), check=True)

        refuses("a directory of root", "Permission denied", "mkdir certs; touch certs/ca.crt", "rm -r certs")
        refuses("a file of root in a sticky directory", "sticky", "mkdir -m 1777 spool; touch spool/job", "rm -r spool")
        refuses("a mounted file", "mount point", "mount --bind pg_ident.conf pg_ident.conf", "umount pg_ident.conf")
        if subprocess.run(["sh", "-c", "chattr +i pg_hba.conf && chattr -i pg_hba.conf"], cwd=data(it), check=False).returncode == 0:
            refuses("an immutable file", "immutable", "chattr +i pg_hba.conf", "chattr -i pg_hba.conf")
        # The wrapper stands for an administrator who adds a directory during a long base backup.
        os.mkdir(programs := it.path("programs"))
        for program in glob.glob(PG_BIN + "*"):
            os.symlink(program, os.path.join(programs, os.path.basename(program)))
        os.unlink(programs + "/pg_basebackup")
        pathlib.Path(programs, "pg_basebackup").write_text('#!/bin/sh\ninstall -D /dev/null {0}/late/file; chmod 500 {0}/late\n'
                                                           'exec {1}pg_basebackup "$@"\n'.format(data(it), PG_BIN))
        os.chmod(programs + "/pg_basebackup", 0o755)
        file = pathlib.Path(it.path("n1") + ".conf")
        file.write_text(file.read_text().replace(PG_BIN.rstrip("/"), programs))
        code, said = rejoin(it, "--method=copy")
        report.check("so is a directory that appears during the copy", code != 0 and "Permission denied" in said and state_of(it) == "old", said)
        subprocess.run(["rm", "-r", data(it) + "/late"], check=True)
        it.sql("n2", "set synchronous_commit = local; create table larger as select repeat('x', 1000) from generate_series(1, 100000)")
        refuses("a lack of space", "room for only",
                'cd ..; mv data old; mkdir data; mount -t tmpfs -o size=$(($(du -sm old | cut -f1) + 5))m none data; cp -aT old data',
                "cd ..; umount -l data; rmdir data; mv old data")


def from_standby(report):
    with diverged(3) as it:
        configure(it, clone_from="standby", clone_max_rate="4MB")
        unreadable = pathlib.Path(data(it, "n2"), "unreadable")
        unreadable.touch(0o600)
        began = time.monotonic()
        code, said = rejoin(it, "--method=copy")
        report.check("a standby is the source, and the plan names the fallback",
                     code == 0 and "base backup from n3 or else from n2" in said and follows(it), said)
        report.check("the base backup keeps its rate, and shows the remaining time", time.monotonic() - began > 6 and " s remaining" in said, said)
        it.agent("n1", "stop")
        configure(it, clone_from="standby")
        unreadable.rename(data(it, "n3") + "/unreadable")
        code, said = rejoin(it, "--method=copy")
        report.check("after a failure, the primary is the source", code == 0 and "could not clone from n3" in said and follows(it), said)
        it.agent("n1", "stop")
        os.remove(data(it, "n3") + "/unreadable")
        it.agent("n3", "stop")
        for _ in range(2):
            forget_wal(it)
        it.agent("n3", "start")
        it.agent("n3", "monitor")
        code, said = rejoin(it, "--method=copy")
        report.check("a standby whose next WAL the primary has removed is no source", code == 0 and follows(it), said)


def on_nodes(report):
    """A join and the policy copy slowly from a standby."""
    def progress_is_shown(command, node):
        return all(it.becomes(lambda: re.search(r"'%s' on %s had copied \d+%% at .* remaining" % (command, node), Pair(it).status(asked)))
                   for asked in fresh.NODES if command == "vouch rejoin" or asked != node)

    def is_source(node):
        return it.sql(node, "select count(*) from pg_stat_progress_basebackup") == "1"

    with fresh.fresh_lab("rm", "--stonith-action", "off") as it, concurrent.futures.ThreadPoolExecutor() as pool:
        token = fresh.scripted(it, "n1", "setup", "--without-rewind", "clone_from=standby", "clone_max_rate=1MB", "rejoin=automatic")["word"]
        fresh.join(it, "n2", token)
        joined = pool.submit(fresh.join, it, "n3", token)
        report.check("the other nodes show the progress of a join from a standby", progress_is_shown("vouch join", "n3") and is_source("n2"))
        report.check("that join completes, and its progress is gone", joined.result()["counts"] and "had copied" not in Pair(it).status("n1"))
        it.sql("n1", "create table blocked (i int)")
        it.wait_for("a standby could take over", lambda: "either can take over" in Pair(it).status("n2"))
        Pair(it).diverge("n1")
        it.wait_for("a standby follows the new primary", lambda: it.streaming("n2") + it.streaming("n3") == 1)
        standby = "n3" if it.streaming("n2") else "n2"
        it.run("power", "on", "n1")
        report.check("every node shows the progress of the policy's re-clone from a standby",
                     progress_is_shown("vouch rejoin", "n1") and is_source(standby))
        report.check("that re-clone completes", it.becomes(lambda: "either can take over" in Pair(it).status("n2")))


def before_first_checkpoint(report):
    """The primary loses power soon after its promotion, and Pacemaker then starts that server as a standby."""
    with fresh.fresh_lab("rc", "--frugal", "--stonith-action", "off") as it:
        token = fresh.scripted(it, "n1", "setup")["word"]
        for node in "n2", "n3":
            fresh.join(it, node, token)
        # These dirty pages spread the next primary's first checkpoint over minutes.
        it.sql("n1", "create table blocked (i int); create table large as select generate_series(1, 1000000) i")
        it.wait_for("a standby could take over", lambda: "either can take over" in Pair(it).status("n2"))
        it.on("n2", "vouch", "--yes", "switchover", "n2", timeout=300)
        it.wait_for("a standby could take over again", lambda: "either can take over" in Pair(it).status("n2"))
        report.check("control: the last checkpoint is on the former timeline", it.sql(
            "n2", "select timeline_id < substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8)::int from pg_control_checkpoint()") == "t")
        Pair(it).diverge("n2")
        it.wait_for("a standby follows the new primary", lambda: it.streaming("n1") + it.streaming("n3") == 1)
        it.run("power", "on", "n2")
        it.wait_for("n2 runs as a diverged standby", lambda: it.runs("n2") and "vouch rejoin" in Pair(it).status("n2"))
        done = it.on("n2", "vouch", "--yes", "rejoin", "--method=rewind", check=False, timeout=300)
        report.check("a node that crashed before its first checkpoint is rewound", done.returncode == 0 and
                     it.becomes(lambda: it.sql("n2", "select count(*) from large") == "1000000"), done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"in-place": in_place, "killed-of-two": lambda report: killed(report, 2), "killed-of-three": lambda report: killed(report, 3),
                   "edited": edited, "obstacles": obstacles, "from-standby": from_standby, "on-nodes": on_nodes,
                   "before-first-checkpoint": before_first_checkpoint}))
