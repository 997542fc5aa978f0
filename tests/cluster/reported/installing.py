# SPDX-License-Identifier: GPL-2.0-or-later
"""A failover manager is installed on a database that has its own settings, rules and history."""
from existing import NODES, Database, Existing, Story, labtest
from reported.servers import BUSY, ELSEWHERE, TUNED


def preloaded(db: Database) -> Story:
    db.configure("shared_preload_libraries = 'pg_stat_statements, auto_explain'", "pg_stat_statements.max = 700")
    db.sql("create extension pg_stat_statements")
    yield "join"
    for node in NODES:
        *own, last = db.sql("show shared_preload_libraries", node=node).split(",")
        db.same("the libraries on " + node, ",".join(own), "pg_stat_statements, auto_explain")
        db.expect("vouch" in last, "the last library is not the server module: " + last)
        db.same("the extension on " + node, db.sql("select count(*) > 0 from pg_stat_statements", "show pg_stat_statements.max",
                                                   node=node), "t\n700")


def logical_level(db: Database) -> Story:
    db.configure("wal_level = logical")
    yield "switchover"
    db.shows(wal_level="logical")
    db.sql("select pg_create_logical_replication_slot('capture', 'test_decoding')", "create table captured as select 7 as seven")
    changes = db.sql("select data from pg_logical_slot_get_changes('capture', null, null)", "select pg_drop_replication_slot('capture')")
    db.expect("seven[integer]:7" in changes, "the new primary decodes no change: " + changes)


def minimal_level(db: Database) -> Story:
    db.configure("wal_level = minimal", "max_wal_senders = 0")
    yield "join"
    db.names("setup", "wal_level", "max_wal_senders")
    db.shows(wal_level="replica")


def hot_standby_off(db: Database) -> Story:
    db.configure("hot_standby = off")
    yield "join"
    db.names("setup", "hot_standby")
    db.shows([db.standby], hot_standby="on")
    yield "switchover"
    db.shows([db.standby], hot_standby="on")


def senders_in_use(db: Database) -> Story:
    def receivers() -> str:
        return db.sql("select count(*) from pg_stat_replication where application_name = 'pg_receivewal' and state = 'streaming'")

    db.configure("max_wal_senders = 3")
    yield "restart"
    db.shell("n1", "for n in 1 2 3; do install -d -o postgres /tmp/wal$n; "
                   "setsid runuser -u postgres -- %spg_receivewal -D /tmp/wal$n </dev/null >/dev/null 2>&1 & done" % labtest.PG_BIN)
    db.until("three clients receive WAL", lambda: receivers() == "3")
    yield "join"
    db.names("setup", "max_wal_senders")
    db.until("the three clients receive WAL beside the standby", lambda: receivers() == "3")


def slots_in_use(db: Database) -> Story:
    db.configure("max_replication_slots = 4")
    db.sql("select pg_create_physical_replication_slot('branch_' || n, true) from generate_series(1, 4) n")
    yield "join"
    db.names("setup", "max_replication_slots")
    db.same("the number of the user's slots", db.sql("select count(pg_drop_replication_slot(slot_name)) from pg_replication_slots "
                                                     "where slot_name ~ '^branch_'"), "4")


def other_superuser(db: Database) -> Story:
    db.add_rules("local all dba,helper trust")
    yield "restart"
    db.sql("create role helper superuser login")
    db.sql("alter role postgres rename to dba", role="helper")
    db.sql("drop role helper", role="dba")
    db.refuses("n1", "setup", 'role "postgres"', "CREATE ROLE")
    db.sql("create role postgres superuser login", role="dba")
    yield "join"
    db.same("the first superuser", db.sql("select rolname from pg_roles where oid = 10", node="n2", role="dba"), "dba")


def earlier_rules(db: Database) -> Story:
    def gets_in(role: str, node: str) -> bool:
        other = next(one for one in NODES if one != node)
        return bool(db.it.on(other, labtest.PG_BIN + "psql", "-Xwh", node, "-U", role, "-c", "", "postgres", check=False).returncode == 0)

    db.sql("create role clerk login", "create role intern login")
    db.add_rules("host all clerk samenet trust", "host all all all reject", "host replication all all reject",
                 "host all intern samenet trust")
    yield "join"
    for node in NODES:
        db.same("who gets in on " + node, [role for role in ("clerk", "intern") if gets_in(role, node)], ["clerk"])


def md5_passwords(db: Database) -> Story:
    db.configure("password_encryption = md5")
    db.add_rules("host all billing samenet md5")
    yield "restart"
    db.sql("create role billing login password 'ledger'")
    yield "switchover"
    db.shows(password_encryption="md5")
    db.same("the role's hash on the new primary", db.sql("select left(rolpassword, 3) from pg_authid where rolname = 'billing'"), "md5")
    db.shell(db.standby, "PGPASSWORD=ledger %spsql -Xwh %s -U billing -c '' postgres" % (labtest.PG_BIN, db.primary))


def stale_source(db: Database) -> Story:
    db.sql("alter system set primary_conninfo = 'host=/run/former-primary user=repl'", "alter system set primary_slot_name = 'node_1'")
    yield "switchover"
    db.expect("former-primary" not in db.sql("select conninfo from pg_stat_wal_receiver", node=db.standby),
              "the standby uses the primary_conninfo of ALTER SYSTEM")


def stale_target(db: Database) -> Story:
    db.sql("alter system set recovery_target = 'immediate'", "alter system set recovery_target_action = 'pause'")
    yield "switchover"
    db.expect("recovery_target" in db.printed["setup"] + db.printed["join"], "no plan names recovery_target")
    db.same("the standby's replay", db.sql("select pg_get_wal_replay_pause_state()", node=db.standby), "not paused")


def own_archive(db: Database) -> Story:
    def archives() -> None:
        segment = db.sql("create table if not exists archived ()", "insert into archived default values",
                         "select pg_walfile_name(pg_switch_wal())")
        db.until("%s archives %s" % (db.primary, segment), lambda: db.shell(db.primary, "ls /var/lib/archive/" + segment))

    for node in NODES:
        db.shell(node, "install -d -o postgres /var/lib/archive")
    db.it.put("n1", db.etc + "/conf.d/archive.conf", b"archive_mode = on\r\narchive_command = 'cp \"%p\" /var/lib/archive/%f'")
    db.sql("alter system set work_mem = '9MB'")
    yield "join"
    archives()
    yield "switchover"
    archives()
    db.shows(work_mem="9MB")


def has_variable(db: Database) -> bool:
    return "/opt/custom/lib" in db.sql("copy (select) to program 'env >/tmp/environment'", "select pg_read_file('/tmp/environment')")


def environment(db: Database) -> Story:
    db.shell("n1", "echo \"LD_LIBRARY_PATH = '/opt/custom/lib'\" >>%s/environment" % db.etc)
    yield "restart"
    db.expect(has_variable(db), "the server does not have the variable to begin with")
    yield "join"
    db.expect(has_variable(db), "the server has lost the variable")
    yield "switchover"
    db.expect(has_variable(db), "the server on the joined node lacks the variable")


TRIALS = [
    Existing("preloaded-libraries", "The database preloads two libraries of its own, and uses an extension that needs one of them.",
             preloaded, server=TUNED, source="hapostgres/pg_auto_failover#1094",
             now="Both nodes preload both libraries, and the extension works on both."),
    Existing("wal-level-logical", "The database has `wal_level = logical` for change data capture.",
             logical_level, server=TUNED, source="hapostgres/pg_auto_failover#1030",
             now="Both nodes keep the level, and a new primary decodes changes."),
    Existing("wal-level-minimal-at-setup", "The database was tuned to run alone: `wal_level = minimal` and `max_wal_senders = 0`.",
             minimal_level, server=ELSEWHERE, source="EnterpriseDB/repmgr#494",
             now="The plan of `vouch setup` names both settings, and the standby joins."),
    Existing("hot-standby-off", "The configuration has `hot_standby = off`, which a failover manager cannot work with.",
             hot_standby_off, server=BUSY, source="patroni/patroni#1811",
             now="The plan of `vouch setup` names the setting, and each node serves reads while it is a standby."),
    Existing("wal-senders-in-use", "Other clients use every WAL sender that the database allows.",
             senders_in_use, server=BUSY, source="EnterpriseDB/repmgr#214",
             now="`vouch setup` raises `max_wal_senders` as its plan states. The standby joins, and the clients continue."),
    Existing("slots-in-use", "Every replication slot that the database allows is taken.",
             slots_in_use, server=BUSY, source="zalando/postgres-operator#807",
             now="`vouch setup` raises `max_replication_slots` as its plan states. The standby joins, and the slots stay."),
    Existing("no-role-postgres", "The superuser has another name, and there is no role `postgres`.",
             other_superuser, server=ELSEWHERE, source="autobase-tech/autobase#29",
             now="`vouch setup` refuses first, and names the role to create. With that role the standby joins."),
    Existing("earlier-rules-match-first", "An early rule of pg_hba.conf matches the standbys too, so a rule at the end would never apply.",
             earlier_rules, server=TUNED, source="ubicloud/ubicloud#4753",
             now="The standby joins. Both nodes admit and reject the same clients as before."),
    Existing("md5-passwords", "The database stores MD5 passwords, and its clients authenticate with them.",
             md5_passwords, server=TUNED, source="bitnami/charts#10713",
             now="The standby joins, the setting stays, and such a client logs in on a new primary."),
    Existing("stale-primary-conninfo", "postgresql.auto.conf still has the `primary_conninfo` and the slot of an earlier set-up.",
             stale_source, server=TUNED, source="pgpool/pgpool2#67",
             now="Each standby follows the current primary, before and after a switchover."),
    Existing("stale-recovery-target", "The database was restored from a backup, and still has `recovery_target` with the action `pause`.",
             stale_target, server=ELSEWHERE, source="patroni/patroni#2416",
             now="A plan names the setting. No standby pauses, and a switchover works."),
    Existing("own-includes-and-archive", "An existing database is to keep its included files, its `ALTER SYSTEM` settings and its archiving.",
             own_archive, server=TUNED, source="sorintlab/stolon#126",
             now="Both nodes have the settings, and each archives WAL while it is the primary."),
    Existing("server-environment", "The server is started with `LD_LIBRARY_PATH`, which the failover manager does not pass on.",
             environment, server=BUSY, source="patroni/patroni#697",
             now="The servers on both nodes have the variable, from Debian's file `environment`."),
]
