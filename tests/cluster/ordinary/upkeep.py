# SPDX-License-Identifier: GPL-2.0-or-later
"""What keeps tables and indexes in shape."""
from ordinary.dba import harmless, tool, typed
from trial import Action, Trial


def on_primary(script: str) -> Action:
    return lambda c: tool(c, c.named("primary"), script)


ON_ANY_CLUSTER = True
TRIALS = [
    Trial("vacuum-full", "`VACUUM FULL` rewrites every table, the catalogs and vouch's own among them.",
          lambda c: c.sql("vacuum full")),
    Trial("reindex-everything", "`reindexdb` makes the indexes of the catalogs anew, and all others concurrently.",
          on_primary("reindexdb --system postgres; reindexdb --concurrently postgres")),
    Trial("nightly-upkeep", "A nightly job clusters a table, freezes, analyzes and checks databases, and resets statistics.",
          on_primary("psql -Xqc 'cluster acked using acked_pkey' -c 'alter table acked set without cluster' postgres; "
                     "vacuumdb -q --all --freeze --analyze; pg_amcheck --install-missing -s public -t 'information_schema.vouch_*' postgres; "
                     "psql -Xqo /dev/null -c 'drop extension amcheck' -c 'select pg_stat_reset()' -c 'checkpoint' "
                     "-c 'select pg_switch_wal()' postgres")),
    Trial("all-tables-unlogged", "For a bulk load, a loop makes each table but the application's unlogged, vouch's among them.",
          harmless("create table load (n int)",
                   "do $$declare t regclass; begin for t in select relid from pg_stat_user_tables where relname <> 'acked' loop "
                   "execute format('alter table %s set unlogged', t); end loop; end$$"), typed("drop table load")),
]
