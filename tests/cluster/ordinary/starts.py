# SPDX-License-Identifier: GPL-2.0-or-later
"""Settings that count from the next start on. A mistake in one does no harm for months, and then meets a failover."""
import typing

from ordinary.dba import NAMED, PGDATA, alter_system, calmly, everywhere, in_turn, reset
from reported.postgres_hands import answer
from trial import Trial
from weeks_cluster import Cluster

CONF = PGDATA + "/postgresql.conf"


def mistake(name: str, tells: str, check: str, **settings: str) -> Trial:
    return Trial(name, tells, lambda c: alter_system(c, c.members, settings), warns=check, fix=reset(*settings),
                 now=NAMED)


def typo(c: Cluster) -> None:
    for node in c.members:
        c.shell(node, "echo 'work_mem = 64 mb # tuned' >> " + CONF)
        c.sql("select pg_reload_conf()", node)


def typo_fix(c: Cluster) -> None:
    for node in c.members:
        c.types(node, "sed", "-i", "/# tuned$/d", CONF)


def restart(c: Cluster) -> None:
    c.types(c.named("primary"), "vouch", "--yes", "restart", seconds=400)


def in_force(**settings: str) -> typing.Callable[[Cluster], None]:
    def action(c: Cluster) -> None:
        for node in c.members:
            for name, value in settings.items():
                c.expect(c.sql("show " + name, node) == value, "%s is not %s on %s" % (name, value, node))
    return action


def on_primary(**settings: str) -> typing.Callable[[Cluster], object]:
    return lambda c: alter_system(c, [c.named("primary")], settings)


def locks_reset(c: Cluster) -> None:
    """The agent restarts a standby at the monitor after the higher value has stopped its replay."""
    def has_replayed(node: str) -> bool:
        return answer(c, node, "select pg_last_wal_replay_lsn() >= '%s'" % end) == "t"

    primary = c.named("primary")
    end = answer(c, primary, "select pg_current_wal_lsn()")
    c.expect(c.until(lambda: all(has_replayed(node) for node in c.members if node != primary), 150), "a standby does not replay WAL")
    reset("max_locks_per_transaction")(c)


TRIALS = [
    mistake("wal-level-minimal", "`wal_level = minimal` is set for a bulk load.", "start", wal_level="minimal"),
    mistake("huge-pages-without-any", "`huge_pages = on` is set on machines that have none.", "start", huge_pages="on"),
    mistake("listen-on-localhost", "A guide to hardening sets `listen_addresses = localhost`.", "start",
            listen_addresses="localhost"),
    mistake("ssl-without-certificate", "`ssl = on` is set before there is a certificate.", "start", ssl="on"),
    mistake("preload-mistyped", "Two libraries to preload are written in one pair of quotes, which makes one name of them.",
            "preload", shared_preload_libraries="'pg_stat_statements,auto_explain'"),
    mistake("no-senders", "`max_wal_senders = 0` is copied from a guide to fast restores.", "settings", max_wal_senders="0"),
    Trial("typo-in-postgresql-conf", "A unit is mistyped in postgresql.conf of each node; the reload only logs that.",
          calmly(typo), warns="start", fix=typo_fix),
    Trial("pinned-settings-changed", "`ALTER SYSTEM` sets another port, `hot_standby = off` and a target of recovery.",
          everywhere(port="5433", hot_standby="off", recovery_target="immediate", recovery_target_action="promote",
                     cluster_name="main"),
          reset("port", "hot_standby", "recovery_target", "recovery_target_action", "cluster_name")),
    Trial("more-locks-on-the-primary-alone", "`max_locks_per_transaction` is raised by `ALTER SYSTEM`, which reaches no standby.",
          on_primary(max_locks_per_transaction="128"), locks_reset),
    Trial("preload-and-restart", "`pg_stat_statements` and `auto_explain` are preloaded, and `vouch restart` puts that in force.",
          in_turn(lambda c: alter_system(c, c.members, {"shared_preload_libraries": "pg_stat_statements, auto_explain",
                                                        "track_commit_timestamp": "on"}),
                  restart, in_force(track_commit_timestamp="on"),
                  lambda c: c.sql("create extension pg_stat_statements; select pg_stat_statements_reset()")),
          in_turn(lambda c: c.sql("drop extension pg_stat_statements"),
                  reset("shared_preload_libraries", "track_commit_timestamp"))),
]
