# SPDX-License-Identifier: GPL-2.0-or-later
"""What restores, crashes and commands that were cut off leave behind."""
import trial_steps
from reported import postgres_hands as pg
from trial import Trial
from weeks_cluster import Cluster


def target_left(c: Cluster) -> None:
    pg.alter(c, recovery_target="immediate", recovery_target_action="promote")
    pg.everywhere(c, "install -o postgres -m 600 /dev/null %s/recovery.signal" % pg.DATA)


def target_removed(c: Cluster) -> None:
    pg.reset(c, "recovery_target", "recovery_target_action")
    pg.everywhere(c, "rm -f %s/recovery.signal" % pg.DATA)


def upstream_left(c: Cluster) -> None:
    pg.alter(c, primary_conninfo="host=%s user=vouch application_name=restored" % c.named("primary"), primary_slot_name="gone")


def lock_is_empty(c: Cluster) -> None:
    node = c.named("primary")
    since = pg.started(c, node)
    c.shell(node, "p=%s; : >/run/postgresql/.s.PGSQL.5432.lock; kill -9 $p" % pg.POSTMASTER)
    pg.recovers(c, node, since)


def pid_file_is_empty(c: Cluster) -> None:
    node = c.named("primary")
    c.shell(node, ": >%s/postmaster.pid" % pg.DATA)
    trial_steps.failover(c)


def drop_cut_off(c: Cluster) -> None:
    """PostgreSQL marks the database so before it removes anything; no session can begin there from then on."""
    pg.psql(c, c.named("primary"), "create database half_dropped",
            "update pg_database set datconnlimit = -2 where datname = 'half_dropped'")


def rights_widened(c: Cluster) -> None:
    c.kept["node"] = c.named("standby")
    c.shell(c.kept["node"], "chmod 2770 " + pg.DATA)


def permissions_fix(c: Cluster) -> None:
    node = c.kept["node"]
    with pg.stopped(c, node):
        pass
    pg.status_says(c, node, "permissions")
    c.shell(node, "chmod 00700 " + pg.DATA)


TRIALS = [
    Trial("recovery-target-left",
          "A restore has left a recovery target with the action `promote`, and recovery.signal, on all nodes.",
          target_left, target_removed, source="pgbackrest/pgbackrest#2417",
          now="Each server that is restarted is a standby, and follows the primary."),
    Trial("former-upstream-left", "A restore has left the address of a primary, and a slot, in postgresql.auto.conf of all nodes.",
          upstream_left, lambda c: pg.reset(c, "primary_conninfo", "primary_slot_name"), source="pgbackrest/pgbackrest#2082",
          now="The standbys follow whichever node is the primary."),
    Trial("socket-lock-empty", "The primary's server is killed, and the lock file of its socket is empty.",
          lock_is_empty, then=(), source="patroni/patroni#3115",
          now="The agent removes such a file where nobody listens, and the server starts."),
    Trial("pid-file-empty", "A machine comes back from a power cut with an empty postmaster.pid.",
          pid_file_is_empty, then=(), source="cloudnative-pg/cloudnative-pg#3344",
          now="Its server starts, and follows the new primary."),
    Trial("database-half-dropped", "A `DROP DATABASE` was cut off, and has left a database that takes no session.",
          drop_cut_off, lambda c: c.sql("drop database half_dropped"), source="pgsql-hackers 20230314174521.74jl6ffqsee5mtug",
          now="That database does not prevent a promotion."),
    Trial("directory-open-to-group", "A tool that prepares disks gives the group the right to write into a data directory.",
          rights_widened, warns="start", fix=permissions_fix, then=(), source="cloudnative-pg/cloudnative-pg#1354",
          now="`vouch doctor` warns before the next start, `vouch status` names the cause after it, and `chmod` is all it takes."),
]
