# SPDX-License-Identifier: GPL-2.0-or-later
"""Disks below a server that hang, fail, vanish or are added."""
import time

import hangs
import trial_steps
from reported import postgres_hands as pg
from trial import Trial
from weeks_cluster import Cluster

LOG_DISK = "/var/lib/postgresql/log-disk"


def write_hangs(c: Cluster) -> None:
    node = c.named("primary")
    pg.background(c, node, "wedged", hangs.WRITER)
    asked = "select pid from pg_stat_activity where application_name = 'wedged' and query like 'do%'"
    c.until(lambda: pg.psql(c, node, asked), pg.PATIENCE_S)
    writer = pg.psql(c, node, asked)

    def wedges() -> bool:
        c.shell(node, "kill -CONT %s; sleep 0.35; kill -STOP %s; sleep 3" % (writer, writer))
        return c.records.last_write() < time.monotonic() - 2

    # No agent can end a write that the disk holds, so the time until an operator reads of it is not vouch's.
    with c.on_purpose():
        c.expect(c.until(wedges, pg.PATIENCE_S), "the commits do not hang")
        pg.status_says(c, "commits are blocked", "a WAL write", seconds=60)
        c.shell(node, "kill -TERM %s; kill -CONT %s" % (writer, writer))
        trial_steps.writes_go_on(c, "after the write has returned")


def disk_fails(c: Cluster) -> None:
    """Files that are open stay so, and no other can be opened: the senders go on, and no session begins."""
    node = c.named("primary")
    c.shell(node, "chmod 0 %s/base %s/global" % (pg.DATA, pg.DATA))
    moved = c.until(lambda: c.primary() not in (None, node), pg.PATIENCE_S)
    c.expect(moved, "no node took over from %s: %s" % (node, pg.status(c, c.beside(node))))
    pg.status_says(c, node, "Permission denied", seconds=45)
    c.shell(node, "chmod 700 %s/base %s/global" % (pg.DATA, pg.DATA))
    trial_steps.whole(c, "after the disk of %s came back" % node)


def data_gone(c: Cluster) -> None:
    node = c.named("primary")
    c.it.on(node, "find", pg.DATA, "-mindepth", "1", "-delete", check=False)
    if not c.until(lambda: c.primary() not in (None, node), pg.PATIENCE_S):
        raise pg.labtest.Failed("no node took over from %s: %s" % (node, pg.status(c, c.beside(node))))
    pg.status_says(c, node, "no database", seconds=45)
    pg.rejoins(c, node)


def log_moved(c: Cluster) -> None:
    node = c.kept["node"] = c.named("standby")
    with pg.stopped(c, node):
        c.shell(node, "mv %s/pg_wal %s; ln -s %s %s/pg_wal" % (pg.DATA, LOG_DISK, LOG_DISK, pg.DATA))


def log_moved_back(c: Cluster) -> None:
    with pg.stopped(c, c.kept["node"]):
        c.shell(c.kept["node"], "rm %s/pg_wal; mv %s %s/pg_wal" % (pg.DATA, LOG_DISK, pg.DATA))


def page_damaged(c: Cluster) -> None:
    primary, node = c.named("primary"), c.named("standby")
    path = pg.psql(c, primary, "create table damaged as select generate_series(1, 100) as n", "vacuum freeze damaged", "checkpoint",
                   "select pg_relation_filepath('damaged')")
    c.shell(primary, "printf damage | dd of=%s/%s bs=1 seek=8000 conv=notrunc status=none" % (pg.DATA, path))
    with pg.stopped(c, node):
        done = c.it.on(node, "vouch", "--yes", "rejoin", "--method=copy", check=False, timeout=400)
        said = done.stdout + done.stderr
        c.expect(done.returncode != 0 and "checksum" in said, "vouch rejoin does not name the damage: " + said[-600:])
        pg.psql(c, primary, "drop table damaged", "checkpoint")
        c.types(node, "vouch", "--yes", "rejoin", "--method=copy", seconds=400)


TRIALS = [
    Trial("log-write-hangs", "A write to the primary's WAL never returns, so that all commits hang while queries are answered.",
          write_hangs, lambda c: pg.background_end(c, "wedged"), then=(), source="cloudnative-pg/cloudnative-pg#10678",
          now="On the primary `vouch status` reports that a WAL write does not complete; after a minute its server is terminated."),
    Trial("disk-fails-senders-live",
          "The primary can open no file of its disk any more, while its senders keep the standbys connected.",
          disk_fails, then=(), source="cloudnative-pg/cloudnative-pg#10591",
          now="The server is terminated, a standby takes over, and the node follows it when its disk is back."),
    Trial("primary-data-deleted", "The data directory is deleted under the running primary.",
          data_gone, then=(), source="cloudnative-pg/cloudnative-pg#6091",
          now="A standby takes over, and `vouch status` reports what the node lacks; `vouch rejoin` re-clones it."),
    Trial("log-gets-own-disk", "The WAL of one node is moved to a disk of its own, and a link takes its place.",
          log_moved, log_moved_back, source="cloudnative-pg/cloudnative-pg#5484",
          now="The node is a synchronous standby again, and is promoted and replaced like any other."),
    Trial("copy-of-damaged-primary", "A standby is re-cloned from a primary that has a page with a wrong checksum.",
          page_damaged, then=(), source="patroni/patroni#3084",
          now="`vouch rejoin` fails and names the checksum; run again after the repair, it brings the node back."),
]
