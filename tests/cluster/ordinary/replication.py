# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL's own commands for replication, run beside vouch."""
import trial_steps
from ordinary.dba import PATIENCE_S, calmly, harmless, lives, psql, standbys, typed
from trial import Trial
from weeks_cluster import Cluster


def pause(c: Cluster) -> None:
    for node in standbys(c):
        c.sql("select pg_wal_replay_pause()", node)


def resume(c: Cluster) -> None:
    for node in standbys(c):
        c.sql("select pg_wal_replay_resume()", node)


def promoted_by_hand(c: Cluster) -> None:
    """Until its monitor comes that server is a second primary, on which each commit waits for standbys that never come.
    The witness would take it for one that writes, so it is set read-only first."""
    primary, node = c.named("primary"), c.named("standby")
    before = lives(c)
    psql(c, node, "alter system set default_transaction_read_only = on", "select pg_reload_conf()", "select pg_sleep(1)",
         "select pg_promote(false)")
    c.expect(c.until(lambda: lives(c).get(node) != before[node], PATIENCE_S), "the second primary goes on")
    trial_steps.whole(c, "after the promotion by hand")
    psql(c, node, "alter system reset default_transaction_read_only", "select pg_reload_conf()")
    c.expect(lives(c)[primary] == before[primary], "the primary was stopped")


def slots_dropped(c: Cluster) -> None:
    c.sql("do $$declare s record; begin for s in select * from pg_replication_slots loop "
          "perform pg_terminate_backend(s.active_pid, 5000); "
          "begin perform pg_drop_replication_slot(s.slot_name); exception when object_in_use then end; end loop; end$$")
    trial_steps.writes_go_on(c, "after the slots were dropped")


TRIALS = [
    Trial("promote-by-hand", "`pg_promote()` is typed on a standby while the primary runs.", promoted_by_hand, drawn=False),
    Trial("replay-paused", "`pg_wal_replay_pause()` is run on both standbys before a risky change, and forgotten.",
          calmly(pause), resume,
          now="Only a standby that is promoted resumes its replay."),
    Trial("drop-all-slots", "A disk fills up, so each replication slot is freed and dropped, the members' too.",
          calmly(slots_dropped)),
    Trial("publication-for-all-tables", "A publication for all tables is made, which has vouch's tables too.",
          harmless("create publication everything for all tables"), typed("drop publication everything")),
]
