#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A node is re-cloned with clone_command, on plain servers and on real nodes. Only a backup that reaches the primary's
position replaces a data directory (P6-S1)."""
import os
import pathlib
import re
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import damaged_copies  # noqa: E402
import fresh  # noqa: E402
import manual  # noqa: E402
from backup_tools import backup_site  # noqa: E402
from diverging import back_up, configure, data, directory, diverge, diverged, fill, follows, forget_wal, rejoin, state_of, until  # noqa: E402
from labtest import PG_BIN, TOP, main  # noqa: E402
from local_members import servers  # noqa: E402

SPACE = "/var/lib/postgresql/space"
COMMANDS = re.findall(r'clone_command="(.*)"', pathlib.Path(TOP, "contrib/doc/rejoin.md").read_text(encoding="utf-8"))


def foreign_wal(it):
    """A copy of the good backup archives more WAL than the primary has. Returns a command that makes a draft read that archive."""
    copy, archived = it.path("copy"), directory(it, "archived")
    subprocess.run(["cp", "-a", it.path("good"), copy], check=True)
    os.chmod(copy, 0o700)
    pathlib.Path(copy, "standby.signal").unlink(missing_ok=True)
    it.postgres(PG_BIN + "pg_ctl", "-w", "-D", copy, "-l", copy + "/log", "start", "-o", "-k %s -c listen_addresses= -p 5432 "
                "-c synchronous_standby_names= -c archive_mode=on -c 'archive_command=cp %%p %s/%%f'" % (copy, archived))
    try:
        it.postgres("psql", "-Xqd", "postgres", "-h", copy, "-p", "5432", "-c", "create table filler as select generate_series(1, 100000)")
    finally:
        it.postgres(PG_BIN + "pg_ctl", "-w", "-D", copy, "stop")
    pathlib.Path(it.path("reader.conf")).write_text("restore_command = 'cp %s/%%f %%p'\n" % archived)
    return "cat %s >>%%p/postgresql.conf" % it.path("reader.conf")


def special_path(report):
    with diverged(2) as it:
        os.rename(data(it), data(it) + " 15")
        neighbour = pathlib.Path(directory(it, os.path.relpath(data(it), it.path(""))), "kept")
        neighbour.touch()
        settings = pathlib.Path(it.path("n1") + ".conf")
        settings.write_text(settings.read_text().replace("pgdata=" + data(it), "pgdata=" + data(it) + " 15"))
        configure(it, clone_command="rm -rf %p")
        code, said = rejoin(it, "--method=copy")
        report.check("the command does not run for a path with a space", code == 0 and "without spaces" in said and neighbour.exists(), said)


def bad_backups(report):
    with diverged(2) as it:
        def falls_back(what, command, words):
            configure(it, clone_command=command)
            code, said = rejoin(it, "--method=copy")
            report.check("%s: the old directory outlasts the failure of both sources" % what,
                         code != 0 and "could not clone from the backup" in said and words in said and state_of(it) == "old", said)

        good = back_up(it, "n2", "good")
        it.postgres(PG_BIN + "initdb", "--no-sync", "-D", directory(it, "foreign"))
        subprocess.run(["cp", "-a", data(it), it.path("abandoned")], check=True)
        unreadable = pathlib.Path(data(it, "n2"), "unreadable")
        unreadable.touch(0o600)
        falls_back("a failing command", "echo $(id -un) at %h cannot write %p; false", "postgres at 127.0.0.1 cannot write " + data(it) + "/vouch.draft")
        falls_back("a command that restores nothing", "true --delta %p", "pg_control")
        falls_back("another database", "cp -aT %s %%p" % it.path("foreign"), "different database system")
        falls_back("an abandoned timeline", "cp -aT %s %%p" % it.path("abandoned"), "replay")
        falls_back("a link to the old WAL", good + " && rm -r %%p/pg_wal && ln -s %s/pg_wal %%p" % data(it), "pg_wal is a symbolic link")
        falls_back("the WAL of a test restore", good + " && " + foreign_wal(it), "replayed the primary's WAL")
        it.sql("n2", "set synchronous_commit = local; create table later as select 1")
        configure(it, clone_command=good)
        code, said = rejoin(it, "--method=copy")
        report.check("a good backup is used, and the plan names the fallback",
                     code == 0 and "clone_command or, if that fails, a base backup from n2" in said, said)
        report.check("the new directory has the later commits before its first start",
                     os.path.exists(data(it) + "/" + it.sql("n2", "select pg_relation_filepath('later')")) and follows(it))
        it.agent("n1", "stop")
        forget_wal(it)
        unreadable.unlink()
        code, said = rejoin(it, "--method=copy")
        report.check("after a gap in the WAL, a base backup is taken", code == 0 and "has already been removed" in said and follows(it), said)


def archive(it, archive_command, restore_command):
    for name in it.names:
        with open(data(it, name) + "/postgresql.conf", "a", encoding="utf-8") as out:
            out.write("logging_collector = on\narchive_mode = on\narchive_command = '%s'\nrestore_command = '%s'\n" % (archive_command, restore_command))
        it.agent(name, "stop")
    for name in it.names:
        it.agent(name, "start")
    until("n1 is promoted", lambda: it.promote("n1")[0] == 0)
    it.lead()


def wal_move(it):
    subprocess.run(["sh", "-ec", 'mv "$0/pg_wal" "$0.wal"; ln -s "$0.wal" "$0/pg_wal"', data(it)], check=True)


def pgbackrest(report):
    with servers(3, 1, "--data-checksums", "--wal-segsize=1") as it:
        home = directory(it, "repository")
        pathlib.Path(home, "conf").write_text("[global]\nrepo1-path={0}\nlog-path={0}\nlock-path={0}\nspool-path={0}/spool\nstart-fast=y\n"
                                              "compress-type=none\n".format(home))
        program = "pgbackrest --config=%s/conf" % home
        n1 = [*program.split(), "--stanza=main", "--pg1-path=" + data(it), "--pg1-port=%d" % it.ports["n1"], "--pg1-socket-path=" + it.path("n1")]
        it.postgres(*n1, "stanza-create")
        archive(it, program + " --stanza=main --pg1-path=$PWD archive-push %p", program + " --stanza=main --pg1-path=$PWD archive-get %f %p")
        fill(it)
        it.postgres(*n1, "backup")
        table = data(it) + "/" + it.sql("n1", "select pg_relation_filepath('pg_proc')")
        diverge(it)
        forget_wal(it)
        wal_move(it)
        inode = os.stat(table).st_ino
        configure(it, clone_command=COMMANDS[0].replace("pgbackrest", program))
        code, said = rejoin(it, "--method=copy")
        report.check("pgBackRest restores in place, and keeps an unchanged file",
                     code == 0 and "could not clone" not in said and "works in place" in said and os.stat(table).st_ino == inode, said[-1800:])
        report.check("the node follows, and its WAL directory is still a link", follows(it) and os.path.islink(data(it) + "/pg_wal"))


def wipe_and_join(site):
    it = site.it
    it.on("n3", "crm_standby", "-v", "on")
    it.on("n3", "crm_resource", "--wait", timeout=300)
    it.on("n3", "sh", "-c", "rm -r /etc/vouch/* /var/lib/vouch/* %s %s/*" % (fresh.PGDATA, SPACE))
    it.on("n3", "crm_standby", "-v", "off")
    primary = site.primary()
    token = fresh.scripted(it, primary, "setup", "--invite")["word"]
    done = fresh.fed(it, "n3", "join", primary, "--yes", "--token-file=-", secret=token)
    return done.returncode == 0 and "could not clone" not in done.stderr, done.stdout + done.stderr


def on_nodes(report):
    """The commands are those of the manual. The database has a tablespace."""
    with backup_site("cc", ("Barman", "pgBackRest")) as site:
        it, count = site.it, "select count(*) from spaced"
        site.set_up()
        site.configure()
        if site.primary() == "n3":
            site.run("n3", "vouch switchover n1")
        for node in fresh.NODES:
            it.on(node, "install", "-d", "-m700", "-opostgres", SPACE)
        it.sql(site.primary(), "create tablespace space location '%s'" % SPACE)
        it.sql(site.primary(), "create table spaced tablespace space as select generate_series(1, 1000) i")
        for tool, line in zip(("pgBackRest", "Barman"), manual.commands("rejoin.md", "Restore a backup with clone_command")[0].splitlines()):
            site.back_up(tool)
            site.run("n1", line)
            it.sql(site.primary(), "insert into spaced values (0)")
            site.archive_await()
            rows = it.sql(site.primary(), count)
            done = it.on("n3", "vouch", "--yes", "rejoin", "--method=copy", check=False, timeout=600)
            report.check(tool + ": vouch rejoin restores the backup", done.returncode == 0 and "replaying the WAL" in done.stderr and
                         "could not clone" not in done.stderr and it.becomes(lambda: it.sql("n3", count) == rows), done.stderr[-1800:])
            site.settle()
            has_joined, said = wipe_and_join(site)
            report.check(tool + ": vouch join restores the backup, and gets the primary's settings",
                         has_joined and "replaying the WAL" in said and it.sql("n3", count) == rows and
                         it.sql("n3", "show restore_command") == it.sql(site.primary(), "show restore_command"), said[-1800:])


def tablespaces(report):
    """A remote restore keeps writing old files into the directory that it was given for a tablespace."""
    def reclones(command, words):
        it.on("n1", "crm_resource", "-r", "pgsql", "-p", "clone_command", "-v", command)
        done = it.on("n3", "vouch", "--yes", "rejoin", "--method=copy", check=False, timeout=600)
        report.check(words + ": a base backup follows", done.returncode == 0 and words in " ".join(done.stderr.split()), done.stderr[-1800:])
        report.check("the table has its rows", it.becomes(lambda: it.sql("n3", "select count(*) from spaced") == "1000"))
        it.wait_for("n3 could take over", lambda: "either can take over" in it.on("n1", "vouch", "status", check=False).stdout)

    with fresh.fresh_lab("ct", "--frugal", "--stonith-action", "off") as it:
        token = fresh.scripted(it, "n1", "setup")["word"]
        for node in fresh.NODES:
            it.on(node, "install", "-d", "-m700", "-opostgres", SPACE)
        it.sql("n1", "create tablespace space location '%s'" % SPACE)
        it.sql("n1", "create table spaced tablespace space as select generate_series(1, 1000) i")
        for node in "n2", "n3":
            fresh.join(it, node, token)
        file = it.sql("n1", "select pg_relation_filepath('spaced')").split("/", 2)[2]
        notes = "%s/%s/notes" % (SPACE, os.path.dirname(file))
        it.on("n3", "runuser", "-upostgres", "--", "sh", "-c", "echo mine >" + notes)
        reclones("touch /tmp/ran %p/x", "must restore them into %t")
        report.check("a command that would write to the location does not run", it.on("n3", "test", "-e", "/tmp/ran", check=False).returncode != 0)
        report.check("the node's own file in the tablespace is kept", it.on("n3", "cat", notes, check=False).stdout == "mine\n")
        it.on("n3", "sh", "-c", 'setsid -f runuser -upostgres -- sh -c "$0" >/dev/null 2>&1 </dev/null', "while sleep 0.05; do read t </tmp/asked "
              "&& mkdir -p $t/%s && true >$t/%s && touch /tmp/begun; done" % (os.path.dirname(file), file))
        reclones("echo %t >/tmp/asked; until [ -e /tmp/begun ]; do sleep 0.1; done; false", "could not clone from the backup")


if __name__ == "__main__":
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-backups"], check=True)
    sys.exit(main({"bad-backups": bad_backups, "special-path": special_path, "pgbackrest": pgbackrest, "on-nodes": on_nodes,
                   "tablespaces": tablespaces, **damaged_copies.CASES}))
