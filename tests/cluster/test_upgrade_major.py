#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A3, P6-S1, P6-F2: another major version of PostgreSQL, by the commands of the manual as they stand there. All that was
acknowledged is there afterwards, and the next failover is proven. A check that fails changes nothing, a command that is killed
is run again, and one command goes back. The nodes have Debian's own programs of both versions."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import anew  # noqa: E402
import labtest  # noqa: E402
from anew import NODES, PGDATA, await_counted, refused, succeeded  # noqa: E402
from labtest import lab, main  # noqa: E402
from major import ACCEPT, BACK, DROP, NEW, OLD, UPGRADE, all_run, having, home_give, stage, typed  # noqa: E402
from signing import sign  # noqa: E402

MAIN = "/var/lib/postgresql/%s/main"
EPOCHS = "select string_agg(concat(epoch, holder, request_id, at), ' ' order by epoch) from pg_vouch.epoch"
LOG = "/var/lib/postgresql/wal"  # n1 and n2 have their WAL there


def as_on_debian(it):
    """The lab's server has its configuration in its data directory, and was never known to Debian's tools. From here on all
    is as the manual's set-up has it. n1 has what the package of the new version made."""
    file = "/etc/postgresql/%s/main/postgresql.conf" % OLD
    anew.disable(it)
    for node in NODES:
        it.on(node, "sh", "-ec", "rm -rf /etc/postgresql/* {main}; cp -a {lab} {main}; pg_createcluster {old} main -d {main} -p 5432; "
              "sed -i 's,^pgdata=.*,pgdata={main}\\nconfig_file={file},' /etc/vouch/pgsql.conf"
              .format(main=MAIN % OLD, lab=PGDATA, old=OLD, file=file), timeout=300)
    for node in ("n1", "n2"):
        it.on(node, "sh", "-ec", 'mv "$0" "$1"; ln -s "$1" "$0"', MAIN % OLD + "/pg_wal", LOG)
    it.on("n1", "pg_createcluster", NEW, "main", timeout=300)
    for name, value in (("pgdata", MAIN % OLD), ("config_file", file)):
        it.on("n1", "crm_resource", "-r", "pgsql", "-p", name, "-v", value)
    it.on("n1", "crm_resource", "-r", "pgsql-clone", "--meta", "-d", "target-role")
    it.run("wait", "promoted")
    it.wait_for("n1 is the primary", lambda: it.on("n1", "vouch", "--yes", "switchover", "n1", timeout=300))
    await_counted(it, "n1", ["n2", "n3"])


def checks(report, it):
    since = it.sql("n1", "select pg_postmaster_start_time()")
    refused(report, "major: not on a standby", typed(it, "n2", UPGRADE), "On n1, run: " + UPGRADE)
    refused(report, "major: not to the same version", typed(it, "n1", UPGRADE.replace(NEW, OLD)), "a later major version", 2)
    refused(report, "major: not over another database", typed(it, "n1", UPGRADE), DROP)
    it.on("n1", *DROP.split())
    it.sql("n1", "create extension hstore; create table odd (it regproc)")
    refused(report, "major: not where pg_upgrade objects", typed(it, "n1", UPGRADE), "pg_upgrade --check failed")
    it.sql("n1", "drop table odd")
    for place, words in (("/usr/lib/postgresql/%s/bin", "Install PostgreSQL"), ("/usr/share/postgresql/%s/extension", "lacks the extension"),
                         ("/var/lib/postgresql/%s", "MB of free space for")):
        it.on("n3", "sh", "-ec", 'mkdir -p "$0"; mount -t tmpfs -o size=8m none "$0"', place % NEW)
        refused(report, "major: n3 is not ready: " + words, typed(it, "n1", UPGRADE), words)
        it.on("n3", "umount", place % NEW)
    it.on("n3", "rmdir", "/var/lib/postgresql/" + NEW)
    for node, place in (("n1", MAIN % OLD), ("n2", LOG)):
        it.on(node, "chgrp", "root", place)
        refused(report, "major: not while a directory on %s has root's group" % node, typed(it, "n1", UPGRADE), "the user's own group")
        it.on(node, "chmod", "g+s", place)
        refused(report, "major: nor if only that directory on %s is setgid" % node, typed(it, "n1", UPGRADE), "the user's own group")
        it.on(node, "sh", "-ec", 'chmod g-s "$0"; chgrp postgres "$0"', place)
    report.check("major: no check has stopped the primary", it.sql("n1", "select pg_postmaster_start_time()") == since)


def older_parameter(report, it):
    """The resource names the old directory again, as after an older CIB was pushed."""
    anew.disable(it)
    it.on("n1", "crm_resource", "-r", "pgsql", "-p", "pgdata", "-v", PGDATA)
    refused(report, "back: not accepted while the resource names the old directory", typed(it, "n1", ACCEPT),
            "restore the resource's parameters, run on n1: " + UPGRADE)
    report.check("back: the old directories are still there", having(it, PGDATA) == list(NODES))
    succeeded(report, "back: the advice is followed", typed(it, "n1", UPGRADE))
    seen = it.on("n1", "crm_resource", "-r", "pgsql", "-g", "pgdata").stdout.strip()
    report.check("back: that restores the parameter", seen == PGDATA + "-" + NEW, seen)
    it.on("n1", "crm_resource", "-r", "pgsql-clone", "--meta", "-d", "target-role")
    it.run("wait", "promoted")
    it.wait_for("n1 is the primary", lambda: it.on("n1", "vouch", "--yes", "switchover", "n1", timeout=300))
    await_counted(it, "n1", ["n2", "n3"])


def major(report):
    with lab("anewm", stage=stage()) as it:
        await_counted(it, "n1", ["n2", "n3"])
        home_give(it)
        as_on_debian(it)
        checks(report, it)
        it.run("workload", "start", "--rate", "3")
        epochs = it.sql("n1", EPOCHS)
        succeeded(report, "major: it is upgraded", typed(it, "n1", UPGRADE))
        report.check("major: the earlier epochs are kept", it.sql("n1", EPOCHS).startswith(epochs + " "), it.sql("n1", EPOCHS))
        report.check("major: every server is of the new version", all_run(it, NEW))
        report.check("major: every node keeps the old directory", having(it, MAIN % OLD) == list(NODES))
        seen = [it.on(node, "readlink", MAIN % NEW + "/pg_wal", check=False).stdout.strip() for node in NODES]
        report.check("major: the new log lies beside the old one", seen == [LOG + "-" + NEW] * 2 + [""], seen)
        seen = json.loads(it.run("workload", "status", "--json").stdout)
        print("# to another major version: the longest pause between two acknowledged writes was %.1f s" %
              seen["longest_gap_s"], flush=True)
        refused(report, "major: no further upgrade before this one is accepted", typed(it, "n1", UPGRADE.replace(NEW, "18")), ACCEPT)
        succeeded(report, "major: it is accepted", typed(it, "n2", ACCEPT))
        report.check("major: no node keeps the old directory", not having(it, MAIN % OLD) and not it.on("n2", "ls", LOG).stdout)
        refused(report, "major: no way back afterwards", typed(it, "n1", BACK), "to go back to")
        it.run("power", "off", "n1")
        it.run("wait", "promoted", "--not", "n1")
        report.check("major: the next failover is proven", it.verdict(it.promoted())["decision"] == "permit")
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("major: nothing acknowledged is lost, before and after", done.returncode == 0, done.stdout + done.stderr)


def killed_after(it, command, words):
    """Kills the command as soon as it has printed that text."""
    done = it.on("n1", "sh", "-c", ': >/run/said; %s --yes >>/run/said 2>&1 & while kill -0 $! && ! grep -q "$0" /run/said; do sleep 0.1; done; '
                 "kill -9 $!; wait $!; [ $? = 137 ] || { cat /run/said; false; }" % command, words, timeout=900)
    return done.returncode == 0


def there_and_back(report):
    """Each run is killed one step later than the one before it."""
    with lab("anewb", stage=stage()) as it:
        await_counted(it, "n1", ["n2", "n3"])
        home_give(it)
        it.sql("n1", "create table dear as select 1 as it")
        for words in ("Checking cluster versions", "stopping the old version", "Restoring global objects"):
            report.check("back: the upgrade is killed at '%s'" % words, killed_after(it, UPGRADE, words))
        for where in anew.STEPS.values():
            anew.killed(it, "n1", UPGRADE + " --yes", "", where)
        succeeded(report, "back: killed at each step, it ends well", typed(it, "n1", UPGRADE))
        report.check("back: every server is of the new version", all_run(it, NEW))
        it.sql("n1", "insert into dear values (2)")
        succeeded(report, "back: typed once more it is done already", typed(it, "n1", UPGRADE))
        older_parameter(report, it)
        refused(report, "back: not without a person", typed(it, "n1", BACK), "terminal", 2)
        for where in anew.STEPS.values():
            anew.killed(it, "n1", BACK + " --yes --reason=test", "n1", where)
        succeeded(report, "back: killed at each step, it goes back", sign(it, "n1", BACK + " --yes --reason=test", "n1"))
        report.check("back: every server is of the old version, with its data",
                     all_run(it, OLD) and it.sql("n3", "select sum(it) from dear") == "1")
        report.check("back: the new directories are kept", having(it, PGDATA + "-" + NEW) == list(NODES))
        killed_after(it, ACCEPT, "waiting up to a minute for the other nodes")
        succeeded(report, "back: killed and typed again, it is accepted", typed(it, "n1", ACCEPT))
        report.check("back: only the old directories are left", not having(it, PGDATA + "-" + NEW) and all_run(it, OLD))


def called_off(report):
    """A view that pg_upgrade --check passes, and that the new version cannot have."""
    with lab("anewc", stage=stage()) as it:
        await_counted(it, "n1", ["n2", "n3"])
        home_give(it)
        it.sql("n1", "create view odd as select checkpoints_timed from pg_stat_bgwriter")
        done = typed(it, "n1", UPGRADE)
        report.check("off: pg_upgrade fails, and the old version runs again",
                     done.returncode == 3 and "was not upgraded" in done.stderr and all_run(it, OLD), done.stderr)
        killed_after(it, UPGRADE, "Creating dump of global objects")
        succeeded(report, "off: an upgrade that was killed is called off", typed(it, "n1", BACK))
        report.check("off: the old version runs, and nothing of the new one is left",
                     all_run(it, OLD) and NEW not in it.on("n1", "ls", "/var/lib/postgresql").stdout)


def by_hand(report):
    """The steps of "Upgrade by hand", with a tablespace."""
    space, programs = "/var/lib/postgresql/space", "/usr/lib/postgresql/%s/bin" % NEW
    with lab("anewh", stage=stage()) as it:
        await_counted(it, "n1", ["n2", "n3"])
        for node in NODES:
            it.on(node, "install", "-d", "-o", "postgres", "-m", "700", space)
        it.sql("n1", "create tablespace space location '%s'" % space)
        it.sql("n1", "create table dear tablespace space as select 1 as it")
        anew.disable(it)
        it.on("n1", "runuser", "-u", "postgres", "--", "sh", "-ec", 'cd /tmp; rm $0/standby.signal $0/vouch.conf; '
              '$1/initdb -k -N --locale=C.UTF-8 new; $1/pg_upgrade -N -b $2 -d $0 -D new; cp $0/*.conf new; '
              'find $0 -mindepth 1 -delete; cp -a new/. $0', PGDATA, programs, labtest.PG_BIN, timeout=900)
        it.on("n1", "crm_resource", "-r", "pgsql", "-p", "bindir", "-v", programs)
        for node in NODES:
            it.on(node, "sed", "-i", "-e", "1i bindir=" + programs, "-e", "/^bindir=/d", "/etc/vouch/pgsql.conf")
        succeeded(report, "by hand: n1 begins anew", sign(it, "n1", "vouch bootstrap --reason=test", "n1"))
        report.check("by hand: the others copy it", all_run(it, NEW) and it.sql("n3", "select it from dear") == "1")


if __name__ == "__main__":
    sys.exit(main({"major": major, "there_and_back": there_and_back, "called_off": called_off, "by_hand": by_hand}))
