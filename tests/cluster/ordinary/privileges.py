# SPDX-License-Identifier: GPL-2.0-or-later
"""Grants, owners, and the commands that hardening guides recommend."""
import time

from ordinary.dba import PATIENCE_S, harmless, in_turn, replayed, typed
from trial import Action, Trial
from weeks_cluster import Cluster

# What those hide who let several customers into one server.
OTHERS = "pg_database, pg_roles, pg_user, pg_group, pg_auth_members, pg_tablespace, pg_db_role_setting"
ACTIVITY = ("pg_settings, pg_stat_activity, pg_stat_replication, pg_stat_wal_receiver, pg_replication_slots, pg_locks, "
            "pg_stat_database")
STRUCTURE = "pg_class, pg_namespace, pg_attribute, pg_proc, pg_index, pg_collation, pg_tables, pg_views"


def granted(relation: str) -> Action:
    """The primary checks once a minute."""
    question = "select has_table_privilege('vouch', '%s', 'select')" % relation

    def is_so(c: Cluster) -> bool:
        time.sleep(2)
        return c.sql(question) == "t"

    def wait(c: Cluster) -> None:
        replayed(c)
        said = c.it.on(c.named("primary"), "vouch", "status", check=False).stdout
        c.expect(not said.startswith("No primary"), "meanwhile the primary says: " + said[:200])
        c.expect(c.until(lambda: is_so(c), PATIENCE_S), "the role vouch may not read " + relation)
    return wait


def hidden(name: str, tells: str, relations: str) -> Trial:
    return Trial(name, tells, in_turn(typed("revoke select on %s from public" % relations), granted(relations.split(",")[0])),
                 typed("grant select on %s to public" % relations),
                 now="Within a minute the primary grants the replication role what it needs of them.")


ON_ANY_CLUSTER = True
TRIALS = [
    hidden("hide-databases-and-roles", "The lists of databases and roles are revoked from PUBLIC.", OTHERS),
    hidden("hide-settings-and-activity", "The views of settings, sessions, locks and slots are revoked from PUBLIC.", ACTIVITY),
    hidden("hide-table-definitions", "The catalogs of tables, schemas and functions are revoked from PUBLIC.", STRUCTURE),
    Trial("revoke-from-public", "PUBLIC loses each right on the databases and on the schema public; the application gets its own.",
          harmless("grant connect on database postgres to lab", "grant usage on schema public to lab",
                   "revoke all on database postgres, template1 from public", "revoke all on schema public from public"),
          typed("grant connect, temporary on database postgres to public", "grant connect on database template1 to public",
                "grant usage on schema public to public", "revoke all on database postgres from lab",
                "revoke all on schema public from lab")),
    Trial("drop-owned-by-vouch", "`DROP OWNED BY vouch` takes each grant from the replication role.",
          harmless("drop owned by vouch")),
    Trial("row-security-on-all-tables", "A loop turns row security on for each table of each schema, vouch's among them.",
          harmless("create policy own on acked to lab using (true)",
                   "do $$declare t regclass; begin for t in select relid from pg_stat_user_tables loop "
                   "execute format('alter table %s enable row level security', t); end loop; end$$"),
          typed("do $$declare t regclass; begin for t in select relid from pg_stat_user_tables loop "
                "execute format('alter table %s disable row level security', t); end loop; end$$", "drop policy own on acked")),
    Trial("all-tables-to-one-owner", "A loop gives each schema and table to a new owner, who is dropped after `REASSIGN OWNED`.",
          in_turn(harmless("create role app_owner", "alter schema pg_vouch owner to app_owner",
                           "do $$declare t regclass; begin for t in select relid from pg_stat_user_tables where relname <> 'acked' "
                           "loop execute format('alter table %s owner to app_owner', t); end loop; end$$")),
          typed("reassign owned by app_owner to postgres", "drop owned by app_owner", "drop role app_owner")),
    Trial("default-privileges", "Default privileges give a reader each new table, and take each new function from PUBLIC.",
          harmless("create role reader login in role pg_read_all_data", "alter default privileges grant all on tables to reader",
                   "alter default privileges grant usage on schemas to reader",
                   "alter default privileges revoke execute on functions from public"),
          typed("alter default privileges grant execute on functions to public", "drop owned by reader", "drop role reader")),
]
