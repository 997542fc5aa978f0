# SPDX-License-Identifier: GPL-2.0-or-later
"""Settings of a server that count at once, by ALTER SYSTEM or in postgresql.conf."""
from ordinary.dba import NAMED, PGDATA, alter_system, calmly, everywhere, psql, reset, standbys, undisturbed
from trial import Trial
from weeks_cluster import Cluster

PINNED = {"synchronous_standby_names": "''", "synchronous_commit": "off", "fsync": "off", "full_page_writes": "off"}


def of_servers(name: str, tells: str, **settings: str) -> Trial:
    return Trial(name, tells, everywhere(**settings), reset(*settings))


def read_only(c: Cluster) -> None:
    node = c.named("primary")
    with c.on_purpose():
        with undisturbed(c):
            alter_system(c, c.members, {"default_transaction_read_only": "on"})
            c.sql("select pg_terminate_backend(pid, 5000) from pg_stat_replication", node)
        c.expect(c.until(lambda: c.it.streaming(node) == len(c.members) - 1, 30), "the standbys do not connect again")
        alter_system(c, c.members, {"default_transaction_read_only": "default"})
    c.expect(c.it.promoted() == node, "%s is the primary no more" % node)


def read_only_standbys(c: Cluster) -> None:
    alter_system(c, standbys(c), {"default_transaction_read_only": "on"})


def weakened(c: Cluster) -> None:
    alter_system(c, c.members, PINNED)
    c.expect(c.sql("select current_setting('synchronous_standby_names') <> '' and current_setting('synchronous_commit') = 'on'")
             == "t", "commits wait for no standby")


def reset_all(c: Cluster) -> None:
    for node in c.members:
        psql(c, node, "alter system reset all", "select pg_reload_conf()")


def own_source(c: Cluster) -> None:
    for node in c.members:
        alter_system(c, [node], {"primary_conninfo": "'host=%s user=postgres'" % c.inside.address(c.beside(node)),
                                 "primary_slot_name": "mine", "promote_trigger_file": "'%s/PG_VERSION'" % PGDATA})


TRIALS = [
    Trial("read-only-for-a-while", "`default_transaction_read_only` keeps writers out of all servers; the standbys reconnect.",
          read_only, now="The standbys reconnect to the primary."),
    Trial("read-only-standbys", "The standbys get `default_transaction_read_only`, to be on the safe side.",
          read_only_standbys, warns="same-settings", fix=reset("default_transaction_read_only"), now=NAMED),
    Trial("alter-system-asynchronous", "For speed, `ALTER SYSTEM` turns off the wait for standbys, `fsync` and full pages.",
          calmly(weakened), reset(*PINNED)),
    Trial("alter-system-reset-all", "`ALTER SYSTEM RESET ALL` is typed on each node.", calmly(reset_all)),
    Trial("replication-by-the-book", "`primary_conninfo`, a slot and a trigger file are set, as a guide to plain replication says.",
          calmly(own_source), reset("primary_conninfo", "primary_slot_name", "promote_trigger_file")),
    of_servers("log-elsewhere", "The servers log each connection and change, as CSV and JSON, into a file for each day.",
               log_destination="'csvlog,jsonlog'", log_filename="'postgresql-%a.log'", log_connections="on", log_statement="ddl",
               log_error_verbosity="verbose", log_line_prefix="'%t %u@%d '", lc_messages="'POSIX'", log_min_messages="info"),
    of_servers("timeouts-of-the-server", "The servers get short timeouts for statements, idle sessions, logins and senders.",
               statement_timeout="'20s'", idle_session_timeout="'3s'", idle_in_transaction_session_timeout="'1s'",
               authentication_timeout="'5s'", wal_sender_timeout="'2s'", tcp_keepalives_idle="5", deadlock_timeout="'10s'"),
    of_servers("statistics-off", "To save time, the servers track no activity, count nothing and set no process titles.",
               track_activities="off", track_counts="off", update_process_title="off"),
    of_servers("planner-tuned", "The planner is tuned: no nested loops, parallel plans for everything.",
               enable_nestloop="off", enable_seqscan="off", force_parallel_mode="on", parallel_setup_cost="0",
               min_parallel_table_scan_size="0"),
    of_servers("standbys-report-never", "The standbys send no reports of their own, and give feedback for their readers.",
               wal_receiver_status_interval="0", hot_standby_feedback="on", wal_receiver_create_temp_slot="on"),
    of_servers("small-log", "The log is kept small and compressed: nothing is kept for standbys, and no file is used again.",
               wal_keep_size="0", max_wal_size="'32MB'", min_wal_size="'32MB'", wal_compression="lz4", wal_recycle="off",
               wal_init_zero="off", checkpoint_timeout="'30s'"),
]
