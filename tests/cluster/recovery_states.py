# SPDX-License-Identifier: GPL-2.0-or-later
"""The states and settings of the recovery campaign.

They follow the "Hot Standby" section of PostgreSQL's manual, and the situations in its src/test/recovery."""
import fcntl
import shutil
import signal
from typing import Callable, NamedTuple

from recovery_cluster import Cluster
from recovery_server import HOME, send
from recovery_sql import until

Step = Callable[[Cluster], None]
COMMIT = "insert into compared.orders select from generate_series(1, 20)"
SCHEMA = "create schema compared; create schema work; create table work.probe (i int); " \
         "create table compared.orders (id serial primary key, note text default repeat('x', 100)); " + COMMIT
TABLE = "create schema compared; create table compared.items as select generate_series(1, 100) id"
LOOP = "do $$ begin for i in 1..%d loop %s; end loop; end $$"
SUBTRANSACTIONS = LOOP % (100, "begin insert into compared.orders default values; exception when unique_violation then null; end")
LOCKS = LOOP % (300, "execute format('create view work.v%s_%s as select', pg_backend_pid(), i)")
TABLESPACE = "create tablespace space location '%s/space'" % HOME
LOGICAL = ("wal_level=logical",)
# The archive commands first run the script "fault", if it exists.
FAULT = "test ! -e {archive}/fault || . {archive}/fault; "
ARCHIVE = ("archive_mode=on", "restore_command='" + FAULT + "cp {archive}/%f %p 2>/dev/null'",
           "archive_command='" + FAULT + "cp %p {archive}/%f.new && mv {archive}/%f.new {archive}/%f'")
WRITABLE = "-c default_transaction_read_only=off"


class State(NamedTuple):
    step: Step | None = None
    settings: tuple[str, ...] = ()  # in effect from the start
    chance: float = 0.08
    group: str = ""                 # a seed selects at most one state of a group
    since: int = 14                 # the first major version
    session_options: str = ""       # how a client overrides a default that this state sets


def sql(*statements: str) -> Step:
    """Runs the statements in a session of their own, which stays open."""
    def step(cluster: Cluster) -> None:
        cluster.open_session().run(*statements)
    return step


def edit(*settings: str) -> Step:
    """Changes the configuration file of each member, with effect from the member's next start or reload."""
    def step(cluster: Cluster) -> None:
        for server in cluster.servers:
            server.configure(settings)
    return step


def create_database(cluster: Cluster, name: str, options: str = "") -> None:
    cluster.session.run("create database %s %s" % (name, options))
    with cluster.primary.connect(name) as session:
        session.run(TABLE)


def live_subscription(cluster: Cluster) -> None:
    create_database(cluster, "publisher")
    with cluster.primary.connect("publisher") as session:
        session.run("create publication items for all tables", "select pg_create_logical_replication_slot('user_live', 'pgoutput')",
                    "insert into compared.items values (0)")
    cluster.session.run("create table compared.items (id int)",
                        "create subscription user_live connection 'host=%s/sockets port=%d dbname=publisher' publication items with "
                        "(create_slot = off, copy_data = off, synchronous_commit = 'on')" % (HOME, cluster.primary.port))
    until("the subscription to apply a row", lambda: cluster.session.value("select count(*) from compared.items"))


def on_standby(*statements: str) -> Step:
    def step(cluster: Cluster) -> None:
        session = cluster.open_session(cluster.servers[-1])
        cluster.await_replay(session)
        session.run(*statements)
    return step


def delay_standby(cluster: Cluster) -> None:
    cluster.servers[-1].configure(["recovery_min_apply_delay=1h"])
    on_standby("select pg_reload_conf()")(cluster)


def begin_backup(cluster: Cluster) -> None:
    sql("select pg_backup_start('test', true)" if cluster.major >= 15 else "select pg_start_backup('test', true, false)")(cluster)


def restartpoints(cluster: Cluster) -> None:
    cluster.session.run(COMMIT, "checkpoint", COMMIT)
    for server in cluster.servers[1:]:
        with server.connect() as session:
            cluster.await_replay(session)
            session.run("checkpoint")


def break_archive(script: str) -> Step:
    def step(cluster: Cluster) -> None:
        (cluster.archive / "fault").write_text(script.format(archive=cluster.archive) + "\n")
    return step


def stray_history(cluster: Cluster) -> None:
    """Leaves the history file of a test restore that was promoted with archiving enabled."""
    segment, position = cluster.session.run("select pg_walfile_name(pg_current_wal_lsn()), pg_current_wal_lsn()")[0]
    timeline = int(segment[:8], 16)
    ancestors = (cluster.primary.data / "pg_wal" / ("%08X.history" % timeline)).read_text()
    path = cluster.archive / ("%08X.history" % (timeline + 1))
    path.write_text("%s\n%d\t%s\tno recovery target specified\n" % (ancestors, timeline, position))
    shutil.chown(path, "postgres", "postgres")


def interrupt_copy(cluster: Cluster, source: str, statement: str) -> None:
    """Blocks the statement when it opens pg_description of the source database, by holding a lease on that file."""
    oid = cluster.session.value("select oid from pg_database where datname = '%s'" % source)
    file = cluster.leases.enter_context(open(cluster.primary.data / "base" / str(oid) / "2609", "rb"))
    fcntl.fcntl(file, fcntl.F_SETSIG, signal.SIGURG)
    fcntl.fcntl(file, fcntl.F_SETLEASE, fcntl.F_WRLCK)
    cluster.open_session().send(statement)
    until("the copy of the database to begin", lambda: fcntl.fcntl(file, fcntl.F_GETLEASE) != fcntl.F_WRLCK)


def moving_database(cluster: Cluster) -> None:
    if not cluster.session.run("select 1 from pg_tablespace where spcname = 'space'"):
        cluster.session.run(TABLESPACE)
    create_database(cluster, "moving", "strategy file_copy" if cluster.major >= 15 else "")
    interrupt_copy(cluster, "moving", "alter database moving set tablespace space")


def dropping_database(cluster: Cluster) -> None:
    """DROP DATABASE marks the database as invalid, and then waits for a checkpoint."""
    cluster.session.run("create database in_doubt")
    checkpointer = cluster.session.value("select pid from pg_stat_activity where backend_type = 'checkpointer'")
    send([cluster.primary.process(checkpointer)], signal.SIGSTOP)
    cluster.open_session().send("drop database in_doubt")
    until("DROP DATABASE to wait", lambda: cluster.session.run("select 1 from pg_stat_activity where wait_event = 'CheckpointStart'"))


def fill_disk(segments: float) -> Step:
    def step(cluster: Cluster) -> None:
        cluster.primary.leave_free(int(segments * cluster.session.value("select bytes_per_wal_segment from pg_control_init()")))
    return step


# The steps run in this order. For example, a logical slot cannot be created while a transaction is open.
BEFORE_LAST_COMMIT = {
    "three-members": State(chance=0.2),
    "no-checksums": State(chance=0.3),
    **{"compression-" + method: State(settings=("wal_compression=" + method,), group="compression", since=15)
       for method in ("pglz", "lz4", "zstd")},
    "no-process-title": State(settings=("update_process_title=off",), chance=0.2),
    "quiet-log": State(settings=("log_min_messages=fatal",)),
    "summarize-wal": State(settings=("summarize_wal=on",), chance=0.2, since=17),
    "commit-timestamps": State(settings=("track_commit_timestamp=on",)),
    "standby-feedback": State(settings=("hot_standby_feedback=on",)),
    "no-wal-recycling": State(settings=("wal_recycle=off", "wal_init_zero=off")),
    "remote-apply": State(settings=("synchronous_commit=remote_apply",), chance=0.04, group="replay"),
    "physical-slot": State(sql("select pg_create_physical_replication_slot('user_physical', true)")),
    "temporary-slot": State(sql("select pg_create_physical_replication_slot('user_temporary', true, true)")),
    "standby-slot": State(on_standby("select pg_create_physical_replication_slot('user_standby', true)")),
    "logical-slot": State(sql("select pg_create_logical_replication_slot('user_logical', 'pgoutput')"), LOGICAL, 0.15),
    "failover-slot": State(sql("select pg_create_logical_replication_slot('user_failover', 'pgoutput', false, false, true)"),
                           LOGICAL, since=17),
    "subscription": State(live_subscription, LOGICAL, 0.05),
    "lost-publisher": State(sql("create subscription user_lost connection 'host=%s/absent' publication items with (connect = off)"
                                % HOME, "alter subscription user_lost enable")),
    "unlogged": State(sql("create unlogged table compared.unlogged as select generate_series(1, 500) id",
                          "create index on compared.unlogged (id)"), chance=0.15),
    "temporary-table": State(sql("create temporary table scratch as select generate_series(1, 500)")),
    "read-only-database": State(sql("alter database postgres set default_transaction_read_only = on"), chance=0.05,
                                session_options=WRITABLE),
    "read-only-roles": State(sql("alter role all set default_transaction_read_only = on"), chance=0.05, session_options=WRITABLE),
    "read-only-server": State(settings=("default_transaction_read_only=on",), chance=0.05, session_options=WRITABLE),
    "serializable": State(sql("alter database postgres set default_transaction_isolation = serializable"), chance=0.05,
                          session_options=r"-c default_transaction_isolation=read\ committed"),
    "vacuum-full": State(sql("vacuum full pg_db_role_setting, pg_database, pg_authid, pg_class, pg_tablespace"), chance=0.12),
    "vacuum-full-records": State(lambda cluster: sql("vacuum full " + cluster.session.value(
        "select string_agg('pg_vouch.' || tablename, ', ') from pg_tables where schemaname = 'pg_vouch'"))(cluster)),
    "dropped-tablespace": State(sql(TABLESPACE, "create database gone tablespace space", "drop database gone", "drop tablespace space"),
                                chance=0.04),
    "tablespace": State(sql(TABLESPACE, "create table compared.placed tablespace space as select generate_series(1, 500) id"),
                        group="tablespace"),
    "moving-table": State(sql(TABLESPACE, "create table compared.moving as select generate_series(1, 500) id", "begin",
                              "alter table compared.moving set tablespace space"), chance=0.05, group="tablespace"),
    "delayed-standby": State(delay_standby, group="replay"),
    "subtransactions": State(sql("begin", SUBTRANSACTIONS), chance=0.3),
    "committed-subtransactions": State(sql(SUBTRANSACTIONS)),
    "prepared": State(sql("begin", COMMIT, "prepare transaction 'simple'"), chance=0.15),
    "prepared-subtransactions": State(sql("begin", SUBTRANSACTIONS, "prepare transaction 'subtransactions'"), chance=0.12),
    "prepared-locks": State(sql("begin", LOCKS, "prepare transaction 'locks'")),
    "many-locks": State(sql("begin", LOCKS), chance=0.12),
    "multixact": State(sql("begin", "select from compared.orders for share", "savepoint s", "update compared.orders set note = ''")),
    "backup": State(begin_backup),
    "checkpoint": State(sql(COMMIT, "checkpoint"), chance=0.35),
    "restartpoints": State(restartpoints, chance=0.35),
    "dropped-database": State(sql("create database dropped", "drop database dropped"), chance=0.04),
    "copied-database": State(lambda cluster: create_database(cluster, "copied", "strategy file_copy"), chance=0.04, since=15),
    "created-database": State(lambda cluster: create_database(cluster, "created"), chance=0.04),
    "truncated": State(sql("create table compared.truncated as select generate_series(1, 2000) id", "truncate compared.truncated",
                           "insert into compared.truncated values (1)")),
    "standby-restarted": State(lambda cluster: cluster.restart_standby(cluster.servers[-1]), group="replay"),
    "replay-paused": State(on_standby("select pg_wal_replay_pause()"), chance=0.04, group="replay"),
    "archive-works": State(sql("select pg_switch_wal()"), ARCHIVE, group="archive"),
    "archive-hangs": State(break_archive("while test -e {archive}/fault; do sleep 1; done"), ARCHIVE, group="archive"),
    "archive-fails": State(break_archive("exit 1"), ARCHIVE, 0.05, "archive"),
    "archive-lacks-program": State(break_archive("exec {archive}/absent"), ARCHIVE, 0.05, "archive"),
    "archive-stray-history": State(stray_history, ARCHIVE, 0.05, "archive"),
    "lowered-connections": State(edit("max_connections=30"), group="connections"),
    "raised-connections": State(edit("max_connections=50"), chance=0.05, group="connections"),
    "lowered-locks": State(edit("max_locks_per_transaction=10"), chance=0.05, group="locks"),
    "raised-locks": State(edit("max_locks_per_transaction=128"), chance=0.03, group="locks"),
    "lowered-prepared": State(edit("max_prepared_transactions=3"), chance=0.05, group="prepared"),
    "raised-prepared": State(edit("max_prepared_transactions=20"), chance=0.03, group="prepared"),
    "lowered-workers": State(edit("max_worker_processes=4", "max_wal_senders=8"), chance=0.03),
}
AFTER_LAST_COMMIT = {
    "wal-switch": State(sql("select pg_switch_wal()")),
    "large-record": State(sql("begin", "select pg_logical_emit_message(true, 'test', repeat('x', 1500000))"), chance=0.05),
    "creating-database": State(lambda cluster: interrupt_copy(cluster, "template0", "create database in_doubt template template0"),
                               chance=0.05, group="unfinished"),
    "moving-database": State(moving_database, chance=0.04, group="unfinished"),
    "dropping-database": State(dropping_database, chance=0.04, group="unfinished"),
    "disk-nearly-full": State(fill_disk(4), chance=0.06, group="unfinished"),
    "disk-below-one-segment": State(fill_disk(0.75), chance=0.03, group="unfinished"),
}
STATES = {**BEFORE_LAST_COMMIT, **AFTER_LAST_COMMIT}


def establish(cluster: Cluster, names: tuple[str, ...]) -> None:
    for server in cluster.servers:
        server.session_options = " ".join(STATES[name].session_options for name in names)
    cluster.session = cluster.open_session()
    for statement, states in ((SCHEMA, BEFORE_LAST_COMMIT), (COMMIT, AFTER_LAST_COMMIT)):
        cluster.session.run(statement)
        for name, state in states.items():
            if name in names and state.step:
                cluster.note("state " + name)
                state.step(cluster)


def remove_objects(cluster: Cluster) -> None:
    """Removes everything that establish() may have created in the databases."""
    with cluster.primary.connect() as session:
        for name, in session.run("select gid from pg_prepared_xacts"):
            session.run("rollback prepared '%s'" % name)
        for name, in session.run("select subname from pg_subscription"):
            session.run("alter subscription %s disable" % name, "alter subscription %s set (slot_name = none)" % name,
                        "drop subscription " + name)
        for server in cluster.servers:
            with server.connect() as local:
                until("the slots to be dropped", lambda: not local.run(
                    "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name like 'user%'"))
        for name, in session.run("select datname from pg_database where not datistemplate and datname <> 'postgres'"):
            session.run("drop database %s (force)" % name)
        session.run("drop schema compared, work cascade", "alter role all reset all",
                    "alter database postgres reset default_transaction_read_only",
                    "alter database postgres reset default_transaction_isolation")
        if session.run("select 1 from pg_tablespace where spcname = 'space'"):
            # A crash leaves the files of an unfinished move behind, and they would prevent DROP TABLESPACE.
            session.run("checkpoint", "copy (select where false) to program 'rm -rf %s/space/*/*'" % HOME, "drop tablespace space")
