# SPDX-License-Identifier: GPL-2.0-or-later
"""Replication slots that are missing, or stay where nobody needs them."""
import trial_steps
from reported import postgres_hands as pg
from trial import Trial
from weeks_cluster import Cluster

# A standby keeps the slot vouch__archive for as long as the cluster archives WAL.
SLOTS = "select string_agg(slot_name, ' ') from pg_replication_slots where slot_name like 'vouch%' and slot_name <> 'vouch__archive'"


def slot_dropped(c: Cluster) -> None:
    primary, node = c.named("primary"), c.named("standby")
    drop = ("select pg_terminate_backend(active_pid, 5000) from pg_replication_slots where slot_name = 'vouch_%s'; "
            "select pg_drop_replication_slot('vouch_%s'); select 'dropped'" % (node, node))
    c.expect(c.until(lambda: pg.answer(c, primary, drop).endswith("dropped"), pg.PATIENCE_S), "the slot could not be dropped")
    c.expect(c.until(lambda: "vouch_" + node in pg.psql(c, primary, SLOTS), pg.PATIENCE_S), "nobody makes the slot again")


def no_slot_stays(c: Cluster) -> None:
    trial_steps.switchover(c)
    trial_steps.failover(c)
    trial_steps.whole(c, "after the failover")
    for node in set(c.members) - {c.named("primary")}:
        c.expect(c.until(lambda: not pg.psql(c, node, SLOTS), 90), "the standby %s keeps %s" % (node, pg.psql(c, node, SLOTS)))


def logical_slot_stays(c: Cluster) -> None:
    pg.equip(c)
    node = c.named("primary")
    pg.psql(c, node, "select pg_create_logical_replication_slot('orphan', 'pgoutput')")
    trial_steps.switchover(c)
    trial_steps.whole(c, "after the switchover")
    c.expect(c.until(lambda: not pg.psql(c, node, "select 1 from pg_replication_slots where slot_name = 'orphan'") or
                     "orphan" in pg.doctor(c, node).get("slots", ""), pg.PATIENCE_S),
             "the slot stays on %s, and vouch doctor does not name it" % node)


def orphan_dropped(c: Cluster) -> None:
    for node in c.members:
        pg.psql(c, node, "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = 'orphan'")


def log_recycled_meanwhile(c: Cluster) -> None:
    pg.alter(c, wal_keep_size="0")
    node = c.named("primary")
    trial_steps.failover(c)
    for _ in range(4):
        pg.next_segment(c)
        c.sql("checkpoint")
    trial_steps.whole(c, "after %s came back" % node)


TRIALS = [
    Trial("member-slot-missing", "The slot of a standby is no longer on the primary.",
          slot_dropped, then=(), source="patroni/patroni#3090",
          now="The standby's agent makes it again."),
    Trial("slots-stay-on-standbys",
          "After changes of the primary a standby has slots of other members, which keep its WAL for ever.",
          no_slot_stays, then=(), source="patroni/patroni#3184",
          now="A former primary drops them when it follows another one."),
    Trial("logical-slot-stays-behind", "A logical slot stays on the former primary, where nobody reads it and it retains WAL.",
          logical_slot_stays, orphan_dropped, then=(), source="cloudnative-pg/cloudnative-pg#9969",
          now="vouch drops it: at once, or from PostgreSQL 16 on at `slot_keep`."),
    Trial("log-recycled-while-off", "The new primary writes on and recycles its WAL while the former one is off.",
          log_recycled_meanwhile, lambda c: pg.reset(c, "wal_keep_size"), then=(), source="cloudnative-pg/cloudnative-pg#8726",
          now="The new primary retains the WAL for it from the promotion on."),
]
