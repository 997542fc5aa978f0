#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Interrupts each way of cloning and rewinding at each step, and repeats the command (P6-S1, P6-F2). Afterwards no process of the first
attempt runs, the tables' checksums equal the primary's, and pg_amcheck and pg_checksums are clean.

A case is named WAY/POINT/MEANS. A PATTERN selects cases as in the shell, for example 'join/*' or '*/tool/power'."""
import argparse
import contextlib
import fnmatch
import os
import pathlib
import re
import sys
import time
from typing import Callable, Iterator, NamedTuple

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import fresh  # noqa: E402
from interrupting import MEANS, interrupt, process_name  # noqa: E402
from labtest import PG_BIN, Failed, Lab, Report  # noqa: E402
from policies import Pair  # noqa: E402
from standbys import stopped  # noqa: E402
import vouchlab.database  # noqa: E402
import vouchlab.lab  # noqa: E402
import vouchlab.nodes  # noqa: E402

NODE = "n1"  # it diverges once, and gets that data directory back before each case
HOME = vouchlab.lab.PGDATA  # a tmpfs, which is cheaper; a power cut in the lab loses no cached write on a disk either
PGDATA, SPACE, STATE = HOME + "/main", HOME + "/space", "/var/lib/vouch/pgsql"
CLONE = ("crm_resource", "--resource", "pgsql-clone", "--node", NODE)
ATTEMPTS = 3  # to hit a point that lasts milliseconds
# A slow restore has children in a process group and in a session of their own, which keep writing old files.
RESTORE = """#!/bin/sh -e
if [ -e {0}/slow ]; then
    setsid -f sh -c 'while sleep 0.5; do cp -a {0}/backup/base "$0"; done' "$1" {0}/restore
    exec timeout 1h sh -c 'cp -a {0}/backup/global "$0"; while echo restoring; do sleep 0.5; cp -a {0}/backup/base "$0"; done' "$1" {0}/restore
fi
cp -aT {0}/backup "$1"
[ -z "$2" ] || cp -aT {0}/backup-space "$2"
""".format(HOME)
TABLES = "select " + ", ".join("(select md5(string_agg(t::text, ',' order by i)) from %s t)" % name for name in ("plain", "spaced", "blocked"))


class Way(NamedTuple):
    words: str
    plan: str  # shows that the first attempt has taken this way
    points: str
    has_third: bool = True  # the node can reach a standby with a complete copy
    clone_command: str = ""
    has_tablespace: bool = True  # with one, clone_command works only in place


# The steps before and after the copy are the same in all ways of one command, so only one way has those points.
WAYS = {
    "rewind-in-place": Way("rejoin --method=rewind", "works in place", "stop report retire rewind tool finish swap end"),
    "rewind-beside": Way("rejoin --keep=%s/kept" % HOME, "rewind the copy", "keep rewind tool retire finish", has_third=False),
    "backup-in-place": Way("rejoin --method=overwrite", "overwrites the old one", "retire copy tool finish"),
    "backup-beside": Way("rejoin --method=copy", "stays until the new one", "copy tool retire finish swap end"),
    "restore-in-place": Way("rejoin --method=overwrite", "overwrites the old one", "copy tool replay finish", clone_command=HOME + "/restore %p %t"),
    "restore-beside": Way("rejoin --method=copy", "stays until the new one", "copy tool replay retire",
                          clone_command=HOME + "/restore %p", has_tablespace=False),
    "join": Way("join", "base backup",
                "connections record hold set-aside parameters copy tool start catch-up ready eligibility token"),
    "join-restore": Way("join", "clone_command", "tool replay", clone_command=HOME + "/restore %p %t"),
}
# What the command prints at a point. Any other point is the label of a step, or is found in the node's files.
OUTPUT = {"stop": "Pacemaker stops PostgreSQL", "keep": r"step \d.*: saving the old", "report": r"step \d.*: saving the commits",
          "retire": r"step \d.*: taking the old", "rewind": r"step \d.*: running pg_rewind", "copy": r"step \d.*: (cloning the|copy\n)",
          "finish": r"step \d.*: putting the new", "swap": r"step \d.*: putting the new", "end": r"step \d.*: putting the new",
          "tool": r" [1-9]\d*/\d+ kB \([1-9]\d?%\)|restoring\n", "replay": "replaying"}


class Cluster:
    def __init__(self, it: Lab, has_tablespace: bool) -> None:
        self.it, self.clone_command = it, ""
        # Each base backup begins a WAL segment, and each rewind copies all of the primary's segments.
        self.shell("pg_createcluster --start --locale=C.UTF-8 -d %s %s main -- --data-checksums --wal-segsize=1" % (PGDATA, fresh.MAJOR))
        token = fresh.scripted(it, NODE, "setup")["word"]
        for node in fresh.NODES:
            it.on(node, "install", "-d", "-m", "700", "-o", "postgres", SPACE)
        vouchlab.database.in_parallel(lambda node: fresh.join(it, node, token), fresh.NODES[1:])
        if has_tablespace:
            it.sql(NODE, "create tablespace space location '%s'" % SPACE)
        it.sql(NODE, "create extension amcheck; create table blocked (i int);"
               "create table plain (i int primary key, t text); insert into plain select i, md5(i::text) from generate_series(1, 5000) i;"
               "set default_tablespace = '%s'; create table spaced (like plain including all); insert into spaced table plain" % (
                   "space" if has_tablespace else ""))
        it.sql(NODE, "checkpoint")
        it.wait_for("a standby could take over", lambda: "either can take over" in Pair(it).status("n2"))
        it.on(NODE, "pkill", "-STOP", "-f", "^postgres: .*walsender")
        it.sql(NODE, "set synchronous_commit = local; update plain set t = 'lost' where i % 50 = 0; delete from spaced where i % 40 = 0")
        it.run("power", "off", NODE)
        it.wait_for("a standby follows the new primary", lambda: it.streaming("n2") + it.streaming("n3") == 1)
        self.primary, self.third = ("n2", "n3") if it.streaming("n2") else ("n3", "n2")
        it.run("power", "on", NODE)
        self.await_closed()
        self.stop()
        self.shell("cp -a {0} {1}/diverged; cp -a {2} {1}/diverged-space".format(PGDATA, HOME, SPACE))
        self.shell("runuser -u postgres -- env PGPASSFILE=/etc/vouch/passfile {0}pg_basebackup -h {1} -U vouch -c fast --no-sync -D {2}/backup "
                   "-T {3}={2}/backup-space; rm -f {2}/backup/pg_tblspc/*".format(PG_BIN, self.address(self.primary), HOME, SPACE))
        it.put(NODE, HOME + "/restore", RESTORE.encode(), "755")

    def address(self, node: str) -> str:
        return str(vouchlab.lab.Lab(self.it.name).address(node))

    def shell(self, text: str) -> str:
        return str(self.it.on(NODE, "sh", "-ec", "cd /; " + text, timeout=300).stdout.strip())

    def await_closed(self) -> None:
        self.it.wait_for("the node has diverged", lambda: "accepts no connections" in self.it.on(NODE, "vouch", "health", check=False).stdout)

    def stop(self) -> None:
        self.it.on(self.primary, *CLONE, "--ban")
        self.it.wait_for("the server is stopped", lambda: stopped(self.it, NODE) and "Stopped: [ n1 ]" in self.it.on(
            self.primary, "crm_mon", "-1r").stdout)

    def release(self) -> None:
        self.it.on(self.primary, "cibadmin", "--delete", "--xpath", "//rsc_location[@id='cli-ban-pgsql-clone-on-n1']", check=False)

    @contextlib.contextmanager
    def rule(self, node: str, hook: str, rule: str) -> Iterator[None]:
        """Applies a firewall rule, if there is one, to the traffic between PostgreSQL on that node and the tested node."""
        if not rule:
            yield
            return
        match = ("ip daddr %s tcp sport 5432" if hook == "output" else "ip saddr %s tcp dport 5432") % self.address(NODE)
        self.it.on(node, "nft", "add table inet campaign; add chain inet campaign one { type filter hook %s priority 0; }; "
                   "add rule inet campaign one %s %s" % (hook, match, rule))
        try:
            yield
        finally:
            self.it.on(node, "nft", "delete table inet campaign")

    def prepare(self, way: Way, point: str) -> None:
        """The node is stopped. It gets the diverged data directory, or for a join a directory without a database."""
        if way.clone_command != self.clone_command:
            self.it.on(self.primary, "crm_resource", "--resource", "pgsql", *(
                ["--set-parameter=clone_command", "--parameter-value", way.clone_command] if way.clone_command else ["--delete-parameter=clone_command"]))
            self.it.run("wait", "idle")
            self.clone_command = way.clone_command
        self.shell("rm -rf {0}* {1} {2}/kept* {3}/discarded-*; ".format(PGDATA, SPACE, HOME, STATE) + (
            "install -d -m 700 -o postgres {0} {1}; touch {0}/notes; rm -f /etc/vouch/pgsql.conf" if way.words == "join" else
            "cp -a {2}/diverged {0}; cp -a {2}/diverged-space {1}").format(PGDATA, SPACE, HOME))
        self.it.sql(self.primary, "update plain set t = md5(t) where i % 97 = 0; insert into spaced select max(i) + 1 from spaced")
        # Elsewhere the campaign's own ban saves a start and a stop.
        if point in ("stop", "end"):
            self.release()
            self.await_closed()
        elif way.words == "join":
            self.release()
            self.it.run("wait", "idle")

    def trigger(self, point: str) -> Callable[[str], object]:
        root = "/proc/%d/root" % vouchlab.nodes.init_pid(vouchlab.lab.Lab(self.it.name), NODE)
        pattern = re.compile(OUTPUT.get(point, r"step \d.*: %s\n" % point))
        # The swap moves the directories out of the draft, and the record goes when the directory is complete.
        gone = {"swap": PGDATA + "/vouch.draft/base", "end": STATE + "/rejoin"}.get(point)
        return lambda output: pattern.search(output) and not (gone and os.path.exists(root + gone))

    def power_on(self) -> None:
        self.it.wait_for("the node is fenced", lambda: "OFFLINE: [ %s ]" % NODE in self.it.on(self.primary, "crm_mon", "-1").stdout)
        self.it.run("power", "on", NODE)
        self.it.wait_for("the node is online", lambda: "Online: [ n1 n2 n3 ]" in self.it.on(NODE, "crm_mon", "-1").stdout)

    def damage(self) -> str:
        """Returns what is wrong with the node's data, and leaves the node stopped."""
        it = self.it
        wanted, end = it.sql(self.primary, TABLES), it.sql(self.primary, "select pg_current_wal_flush_lsn()")
        it.wait_for("the node streams", lambda: it.sql(
            NODE, "select pg_last_wal_replay_lsn() >= '%s' from pg_stat_wal_receiver where status = 'streaming'" % end) == "t", wait_s=120)
        found = "" if it.sql(NODE, TABLES) == wanted else "the tables differ"
        found += self.shell("runuser -u postgres -- %spg_amcheck --heapallindexed postgres 2>&1 || echo pg_amcheck failed" % PG_BIN)
        self.stop()
        return found + self.shell("runuser -u postgres -- %spg_checksums --check %s 2>&1 >/dev/null || echo pg_checksums failed" % (PG_BIN, PGDATA))

    def leftovers(self) -> str:
        return self.shell("set +e; pgrep -af '^[^ ]*(pg_basebackup|pg_rewind)|{2}/[r]estore '; ls {3} | grep -E '^(rejoin|joining|own-files)'; "
                          "find {0} {1} {2} -maxdepth 1 -name 'vouch.draft*' -o -name 'vouch.incoming*' -o -name 'vouch-base-backup*' "
                          "-o -name '*.vouch-incomplete'; cibadmin --query | grep -oE 'vouch-rejoin|type=.connections'; true".format(PGDATA, SPACE, HOME, STATE))

    def run(self, way: Way, point: str, means: str) -> str | None:
        """Returns the problems of a case, or None if the command ended before its interruption."""
        self.prepare(way, point)
        words, token = way.words.split(), ""
        if way.words == "join":
            words, token = ["join", self.primary, "--token-file=-"], fresh.scripted(self.it, self.primary, "setup", "--invite")["word"]
        with self.rule(self.third, "input", "" if way.has_third else "reject with tcp reset"):
            is_slow = point == "tool"
            self.shell("touch %s/slow" % HOME if is_slow else ":")
            with self.rule(self.primary, "output",
                           "limit rate over 300 kbytes/second burst 2 mbytes drop" if is_slow and not way.clone_command else ""):
                first = interrupt(self.it, NODE, words, self.trigger(point), means, token)
            if means == "power" and first.processes:
                self.power_on()
            self.shell("rm -f %s/slow" % HOME)
            second = fresh.fed(self.it, NODE, "--yes", *words, secret=token)
        if second.returncode != 0:
            raise Failed("the repeated command has failed: %s\nafter: %s" % (second.stderr[-1000:], first.output[-500:]))
        problems = [name for pid, name in first.processes.items() if name and process_name(pid) == name] + self.leftovers().splitlines()
        if "step " in first.output and way.plan not in " ".join(first.output.split()) or "could not clone" in first.output + second.stderr:
            problems.append("another way was taken: " + first.output + second.stderr)
        if point == "end" and first.has_hit and "step " in second.stderr:
            problems.append("the work was done again")
        self.release()
        found = " ".join([*problems, self.damage()]).strip()
        return found if first.has_hit or found else None


def cases_run(cluster: Cluster, names: list[str], report: Report, results: pathlib.Path | None) -> None:
    """Removes each case from `names` when it begins."""
    while names:
        name, began = names.pop(0), time.monotonic()
        way, point, means = name.split("/")
        try:
            found = next((one for one in (cluster.run(WAYS[way], point, means) for _ in range(ATTEMPTS)) if one is not None), "never interrupted")
        except Failed as error:
            report.check(name, False, error)
            raise
        if report.no_problem(name, found) and results:
            with results.open("a") as out:
                print(name, round(time.monotonic() - began), file=out)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("patterns", metavar="PATTERN", nargs="*", default=["*"])
    parser.add_argument("--list", action="store_true", help="print the cases, and run none")
    parser.add_argument("--results", type=pathlib.Path, help="add each passed case to this file, and leave out those that it has")
    options = parser.parse_args()
    points = [name + "/" + point for name, way in WAYS.items() for point in way.points.split()]
    # The first third of the cases already has every point, and all three means.
    names = [point + "/" + MEANS[(at + turn) % len(MEANS)] for turn in range(len(MEANS)) for at, point in enumerate(points)]
    names = [name for name in names if any(fnmatch.fnmatch(name, pattern) for pattern in options.patterns)]
    if not names:
        parser.error("no case matches; --list prints the cases")
    passed = options.results.read_text().split() if options.results and options.results.exists() else []
    names, report = [name for name in names if name not in passed], Report()
    if options.list:
        print("\n".join(names))
        return 0
    for has_tablespace in True, False:
        left = [name for name in names if WAYS[name.split("/")[0]].has_tablespace == has_tablespace]
        # A case that leaves the cluster in an unknown state costs a new lab.
        while count := len(left):
            try:
                with fresh.fresh_lab("cl", "--frugal", "--data-disk", "2G", "--stonith-action", "off", servers=False) as it:
                    cases_run(Cluster(it, has_tablespace), left, report, options.results)
            except Failed:
                if len(left) == count:
                    raise
    return 1 if report.failed else 0


if __name__ == "__main__":
    sys.exit(main())
