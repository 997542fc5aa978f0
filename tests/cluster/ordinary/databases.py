# SPDX-License-Identifier: GPL-2.0-or-later
"""Databases come, go and are renamed; vouch keeps its records in `postgres`, and a copy of them with `template0`."""
from ordinary.dba import calmly, harmless, in_turn, psql, replayed, standbys, tool, typed, undisturbed
from trial import Trial
from weeks_cluster import Cluster

TEMPLATE_RECREATE = ("alter database template1 is_template false", "drop database template1 with (force)",
                 "create database template1 template template0 encoding 'UTF8' is_template true")


def postgres_closed(c: Cluster) -> None:
    """The sessions that are there go on."""
    node = c.named("primary")
    with undisturbed(c):
        psql(c, node, "alter database postgres allow_connections false", database="template1")
    psql(c, node, "alter database postgres allow_connections true", database="template1")


def postgres_recreate(c: Cluster) -> None:
    node = c.named("primary")
    with c.on_purpose(), undisturbed(c):
        c.it.run("workload", "stop")
        tool(c, node, "pg_dump -t acked -f acked.sql postgres; dropdb --force --maintenance-db=template1 postgres; sleep 6; "
             "createdb --maintenance-db=template1 postgres; psql -Xq -v ON_ERROR_STOP=1 -f acked.sql postgres; rm acked.sql")
        c.it.run("workload", "start", "--rate", "5", "--clients", "2")


def copies(c: Cluster) -> None:
    node = c.named("primary")
    psql(c, node, "create database shop")
    psql(c, node, "create table item as select generate_series(1, 1000) as n", database="shop")
    psql(c, node, "create database shop_new template shop strategy file_copy", "alter database shop rename to shop_old",
         "alter database shop_new rename to shop", "drop database shop_old with (force)")
    replayed(c)
    for standby in standbys(c):
        c.expect(c.sql("select count(*) from item", standby, "shop") == "1000", "the copy is not whole on " + standby)


ODD = ('"Büro 2024"', '"dbname=other"', '"it\'s; ""quoted"""')

ON_ANY_CLUSTER = True
TRIALS = [
    Trial("template1-recreated", "`template1` is dropped and made again, as people do to change its encoding.",
          harmless(*TEMPLATE_RECREATE)),
    Trial("template1-closed", "`template1` takes no connections any more, and its settings are reset.",
          harmless("alter database template1 allow_connections false", "alter database template1 reset all"),
          typed("alter database template1 allow_connections true")),
    Trial("postgres-closed", "The database `postgres` takes no new connections for a while.", postgres_closed),
    Trial("postgres-recreated", "The database `postgres` is dropped and made again, and the application's table is restored.",
          postgres_recreate, drawn=False),
    Trial("database-connection-limit", "The database `postgres` gets a limit of connections, which the application's pool uses up.",
          harmless("alter role lab superuser", "alter database postgres connection limit 2"),
          typed("alter database postgres connection limit -1", "alter role lab nosuperuser")),
    Trial("database-settings", "The database `postgres` gets another owner, a search path, a role to act as, and `remote_apply`.",
          harmless("alter database postgres owner to lab", "alter database postgres set search_path = public, vouch, pg_catalog",
                   "alter database postgres set synchronous_commit = remote_apply",
                   "alter role vouch in database postgres set role = lab"),
          typed("alter role vouch in database postgres reset all", "alter database postgres reset all",
                "alter database postgres owner to postgres")),
    Trial("copy-and-swap-databases", "A database is copied by files, the copy takes its name, and the old one is dropped by force.",
          calmly(copies), typed("drop database shop with (force)")),
    Trial("encodings-and-odd-names", "Databases are made in LATIN1, in SQL_ASCII and with ICU, under names that need quotes.",
          harmless("create database %s template template0 encoding 'LATIN1' locale 'C'" % ODD[0],
                   "create database %s template template0 encoding 'SQL_ASCII' locale 'C'" % ODD[1],
                   "create database %s template template0 locale_provider icu icu_locale 'de-DE'" % ODD[2]),
          typed(*("drop database %s with (force)" % name for name in ODD))),
    Trial("drop-schema-vouch", "Somebody tidies up, and drops the schema `pg_vouch` that nobody knows.",
          harmless("drop schema pg_vouch cascade")),
    Trial("truncate-all-tables", "A script for test data empties each table but the application's, vouch's among them.",
          in_turn(harmless("do $$declare t regclass; begin for t in select relid from pg_stat_user_tables where relname <> 'acked' "
                           "loop execute format('truncate %s restart identity', t); end loop; end$$"))),
]
