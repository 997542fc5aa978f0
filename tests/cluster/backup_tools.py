# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Three nodes and a backup host, with the files and commands of restore-from-backup.md."""
import contextlib
import pathlib
import re
import shutil
import subprocess
import tempfile
from typing import Iterator, Sequence

import anew
import fresh
import manual
from fresh import ETC, MAJOR, NODES, PGDATA
from labtest import PG_BIN, TOP, Failed, Lab
import vouchlab.database

HOST = "n4"
COPY = "/var/lib/postgresql/restored"
POSTGRES = ("runuser", "-u", "postgres", "--")
PAGE = pathlib.Path(TOP, "contrib/doc/restore-from-backup.md").read_text(encoding="utf-8")
TOOLS = ("pg_basebackup", "Barman", "pgBackRest")
BACKUP = {"pgBackRest": manual.commands("restore-from-backup.md", "pgBackRest")[0], "Barman": manual.commands("restore-from-backup.md", "Barman")[0],
          "pg_basebackup": manual.commands("restore-from-backup.md", "pg_basebackup")[0]}
RESTORE = dict(zip(BACKUP, manual.commands("restore-from-backup.md", "Restore the files")))
OUTSIDE = manual.commands("restore-from-backup.md", "Restore outside the cluster")[0]
# While this file exists, the node's archive_command fails.
BEHIND = "/var/lib/archiver-is-behind"
# Where setuptools is installed, importing its distutils takes most of the time of each Barman command.
ENVIRONMENT = "SETUPTOOLS_USE_DISTUTILS=stdlib"
# The default key exchange costs more than the transfer of a segment.
SSH = r"""home=$(getent passwd $1 | cut -d: -f6); mkdir -p $home/.ssh; cd $home/.ssh
cp $0/key id_ed25519; cp $0/key.pub authorized_keys; echo "* $(cat $0/key.pub)" >known_hosts
echo KexAlgorithms ecdh-sha2-nistp256 >config; chown -R $1: ."""


def files_of(tool: str) -> list[tuple[str, str, str]]:
    """Returns the name, the place and the text of each file in that tool's section."""
    block = PAGE.split("### %s\n" % tool)[1].split("```")[1]
    return re.findall(r"^# (\S+) on (.*)\n((?:.+\n)+)", block, re.M)


def restore_command(tool: str, time: str = "") -> str:
    if not time:
        return RESTORE[tool]
    target = re.sub("'.*'", "'%s'" % time, re.findall(r"^\| %s \| `(.*?)`" % tool, PAGE, re.M)[0])
    if tool == "pg_basebackup":
        return RESTORE[tool] + 'echo "%s" >>"$dir/postgresql.auto.conf"' % target
    return RESTORE[tool].rstrip() + " " + target


class Site:
    def __init__(self, it: Lab, shared: str, tools: Sequence[str]) -> None:
        self.it, self.shared, self.tools = it, shared, tools

    def run(self, node: str, text: str) -> str:
        text = text.replace("/srv/backup", self.shared).replace("/15/", "/%s/" % MAJOR)
        done = manual.typed(self.it, node, "export %s\n%s" % (ENVIRONMENT, text))
        if done.returncode != 0:
            raise Failed("on %s: %s: %s" % (node, text[-200:], (done.stdout + done.stderr)[-1500:]))
        return done.stdout + done.stderr

    def write(self, node: str, path: str, text: str) -> None:
        self.run(node, "cat >%s <<'END'\n%sEND" % (path, text))

    def sshd_start(self, node: str) -> None:
        self.run(node, "mkdir -p /run/sshd; /usr/sbin/sshd -h /srv/backup/key -o SetEnv=" + ENVIRONMENT)

    def prepare(self) -> None:
        """Does what the page describes in prose. Small segments make the archiver's work frequent and cheap."""
        self.run(HOST, "install -d -o postgres /srv/backup/wal; ssh-keygen -qt ed25519 -N '' -f /srv/backup/key")
        for node in (*NODES, HOST):
            self.it.on(node, "sh", "-ec", SSH, self.shared, "postgres")
            self.sshd_start(node)
        self.it.on(HOST, "sh", "-ec", SSH, self.shared, "barman")
        for node in NODES:
            self.run(node, "pg_createcluster --locale=C.UTF-8 -o listen_addresses='*' %s main -- --no-sync --wal-segsize=1" % MAJOR)
        self.run("n1", "printf 'host %%s 10.0.0.0/24 trust\\n' 'all lab,postgres,barman' 'replication barman' >>%s/pg_hba.conf" % ETC)
        for node in NODES:
            self.it.on(node, "pg_ctlcluster", MAJOR, "main", "start", timeout=fresh.PATIENCE_S)
        self.it.sql("n1", vouchlab.database.WORKLOAD_SCHEMA + "CREATE ROLE barman LOGIN SUPERUSER")

    def set_up(self) -> None:
        token = fresh.scripted(self.it, "n1", "setup")["word"]
        for node in NODES[1:]:
            fresh.join(self.it, node, token)

    def configure(self) -> None:
        """One archive_command feeds all tools. The last tool serves restore_command, so it reports no file that another lacks."""
        chain, settings = ["test ! -e " + BEHIND, "export " + ENVIRONMENT], ""
        for tool in self.tools:
            for path, place, text in files_of(tool):
                if path == "postgresql.conf":
                    settings = text
                    chain.append("(%s)" % re.findall("archive_command = '(.*)'", text)[0])
                    continue
                for node in NODES if place == "every node" else [HOST]:
                    self.write(node, path, text)
        for node in NODES:
            self.write(node, ETC + "/conf.d/backups.conf", settings + "archive_command = '%s'\n" % " && ".join(chain))
        # The chain works only when the stanza exists.
        if "pgBackRest" in self.tools:
            self.run(HOST, BACKUP["pgBackRest"].splitlines()[0])
        self.run(self.primary(), "vouch restart")
        self.settle()

    def back_up(self, tool: str) -> None:
        self.run("n2" if tool == "pg_basebackup" else HOST, BACKUP[tool])

    def primary(self) -> str:
        self.it.wait_for("there is a primary", self.it.promoted)
        return str(self.it.promoted())

    def settle(self) -> None:
        primary = self.primary()
        anew.await_counted(self.it, primary, set(NODES) - {primary})
        self.it.on(primary, "crm_resource", "--wait", timeout=300)

    def restart(self) -> None:
        """Restarts the primary in place. Without unlogged rows, vouch restart would switch over."""
        primary = self.primary()
        self.it.sql(primary, "CREATE UNLOGGED TABLE anchor AS SELECT 1")
        self.run(primary, "vouch restart " + primary)
        self.settle()
        self.it.sql(primary, "DROP TABLE anchor")

    def segment_switch(self) -> str:
        """Returns the name of the completed segment."""
        return str(self.it.sql(self.primary(), "SELECT pg_walfile_name(pg_switch_wal() - 1) FROM pg_create_restore_point('switch')"))

    def archive_await(self) -> None:
        """Waits only for the last segment, as an administrator would. The archive must then have all earlier WAL."""
        primary, status = self.primary(), "%s/pg_wal/archive_status/%s.ready" % (PGDATA, self.segment_switch())
        self.it.wait_for("the last segment is archived", lambda: self.it.on(primary, "test", "!", "-e", status))
        if "Barman" in self.tools:
            self.it.wait_for("Barman has stored it", lambda: not self.run(
                HOST, "barman -q archive-wal main; ls /var/lib/barman/main/incoming | sed /tmp/d"))

    def restore(self, command: str, directory: str = COPY) -> None:
        self.run("n1", "rm -rf {0}; install -d -o postgres -m 700 {0}".format(directory))
        self.run(HOST if command.startswith("barman") else "n1", "dir=%s\n%s" % (directory, command))

    def copy_sql(self, query: str) -> str:
        return str(self.it.on("n1", *POSTGRES, PG_BIN + "psql", "-XAtqp", "5499", "-c", query).stdout.strip())

    @contextlib.contextmanager
    def copy(self, command: str, start: str = OUTSIDE) -> Iterator[None]:
        """Runs a restored backup on n1, outside the cluster."""
        def has_stopped() -> bool:
            return bool(self.it.on("n1", "test", "-e", COPY + "/postmaster.pid", check=False).returncode)

        self.restore(command)
        try:
            self.run("n1", "export PGCTLTIMEOUT=280; dir=%s\n%s" % (COPY, start))
            self.it.wait_for("the recovery ends", lambda: has_stopped() or self.it.on(
                "n1", "grep", "-q", "^ready", COPY + "/postmaster.pid"), wait_s=fresh.PATIENCE_S)
            if has_stopped():
                raise Failed("the recovery failed: " + self.copy_log())
            yield
        finally:
            self.it.on("n1", *POSTGRES, PG_BIN + "pg_ctl", "-D", COPY, "-m", "immediate", "stop", check=False)

    def copy_log(self) -> str:
        return self.run("n1", "grep -E 'LOG|FATAL|PANIC' %s/restore.log | tail -12" % COPY)


@contextlib.contextmanager
def backup_site(name: str, tools: Sequence[str]) -> Iterator[Site]:
    """vouch is not set up yet. The backup host runs Barman's cron job."""
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-backups"], check=True)
    with tempfile.TemporaryDirectory(prefix="vouch-backups-", dir="/var/tmp") as shared, \
            fresh.fresh_lab(name, "--frugal", "--nodes", "4", "--second-site", "1", servers=False) as it:
        shutil.chown(shared, "postgres")
        site = Site(it, shared, tools)
        site.prepare()
        site.run(HOST, "setsid sh -c 'while sleep 60; do barman -q cron; done' >/dev/null 2>&1 &")
        yield site
