# SPDX-License-Identifier: GPL-2.0-or-later
"""pgBackRest beside the cluster: its archive, and standbys that are restored from its backups."""
import os
import shutil
import subprocess

import trial_steps
from reported import postgres_hands as pg
from trial import Trial
from weeks_cluster import Cluster

SETTINGS = """[global]
repo1-path=%s
repo1-retention-full=1
repo1-bundle=y
compress-type=lz4
start-fast=y
log-level-file=off
spool-path=/tmp/pgbackrest-spool
archive-async=%s
[db]
pg1-path=%s
"""
TOOL = "pgbackrest --stanza=db "


def tool(c: Cluster, node: str, words: str) -> None:
    c.types(node, "runuser", "-u", "postgres", "--", *(TOOL + words).split(), seconds=300)


def repository(c: Cluster, queued: str = "n") -> None:
    if not shutil.which("pgbackrest"):
        contrib = os.path.join(pg.labtest.TOP, "contrib")
        subprocess.run([contrib + "/packages-install", contrib + "/lab/packages-pgbackrest"], check=True, timeout=600)
    pg.equip(c)
    shutil.rmtree(pg.shared(c, "repository"))  # of an earlier cluster
    for node in c.members:
        c.it.on(node, "sh", "-c", 'printf %s "$1" >/etc/pgbackrest.conf; chmod 644 /etc/pgbackrest.conf', "sh",
                SETTINGS % (pg.shared(c, "repository"), queued, pg.DATA))
    tool(c, c.named("primary"), "stanza-create")
    pg.alter(c, archive_command=TOOL + "archive-push %p")


def repository_end(c: Cluster) -> None:
    pg.reset(c, "archive_command", "restore_command")
    pg.everywhere(c, "rm -rf /tmp/pgbackrest-spool")
    shutil.rmtree(pg.shared(c, "repository"), ignore_errors=True)


def restored(c: Cluster, options: str) -> str:
    node = c.named("standby")
    with pg.stopped(c, node):
        tool(c, node, "restore --delta " + options)
    return node


def standby_restored(c: Cluster) -> None:
    repository(c)
    tool(c, c.named("primary"), "backup")
    node = restored(c, "--type=default")
    trial_steps.whole(c, "after %s was restored" % node)
    c.expect("archive-get" in pg.psql(c, node, "select setting from pg_file_settings where name = 'restore_command'"),
             "the restore_command of the restore is gone")


def restored_from_before_failover(c: Cluster) -> None:
    repository(c)
    tool(c, c.named("primary"), "backup")
    trial_steps.failover(c)
    trial_steps.whole(c, "after the failover")
    trial_steps.whole(c, "after %s was restored" % restored(c, "--type=standby"))


def restored_without_archive(c: Cluster) -> None:
    repository(c)
    tool(c, c.named("primary"), "backup")
    node = restored(c, "--type=none")
    pg.status_says(c, node, "the backup lacks WAL file")
    pg.rejoins(c, node, "--method=copy")


def queue_fails(c: Cluster) -> None:
    repository(c, "y")
    node = c.named("primary")
    since = pg.started(c, node)
    os.chmod(pg.shared(c, "repository"), 0)
    pg.next_segment(c)
    c.expect(c.until(lambda: pg.psql(c, node, "select last_failed_time > coalesce(last_archived_time, '-infinity') "
                                              "from pg_stat_archiver") == "t", pg.PATIENCE_S), "archiving does not fail")
    c.expect(pg.started(c, node) == since, "the server was started again")


def queue_fetches(c: Cluster) -> None:
    repository(c, "y")
    pg.alter(c, restore_command=TOOL + "archive-get %f %p")
    pg.next_segment(c)


TRIALS = [
    Trial("standby-from-backup", "A standby is restored from a backup, and needs the `restore_command` that the restore wrote.",
          standby_restored, repository_end, then=("switchover",), source="patroni/patroni#3291",
          now="The `restore_command` stays, and the node becomes a synchronous standby that can be promoted."),
    Trial("standby-from-older-timeline", "After a failover a standby is restored from a backup of the former primary.",
          restored_from_before_failover, repository_end, then=(), source="pgbackrest/pgbackrest#2474",
          now="It replays the archive across the promotion, follows the primary, and is a synchronous standby again."),
    Trial("restored-without-its-log",
          "A node is restored without a `restore_command`, so that its backup_label names WAL that is not there.",
          restored_without_archive, repository_end, then=(), source="pgbackrest/pgbackrest#2670",
          now="`vouch status` gives the server's reason, and `vouch rejoin --method=copy` brings the node back."),
    Trial("background-archiver-fails",
          "pgBackRest archives in a process that it leaves behind, which fails as the repository is out of reach.",
          queue_fails, repository_end, warns="archiver", source="pgbackrest/pgbackrest#2016",
          now="No server is restarted for it, `vouch doctor` warns, and nothing waits for the repository."),
    Trial("background-fetch-at-promotion", "pgBackRest fetches WAL ahead in the background while the timeline changes.",
          queue_fetches, repository_end, source="pgbackrest/pgbackrest#2423",
          now="All standbys go over to each new timeline."),
]
