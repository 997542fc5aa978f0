# SPDX-License-Identifier: GPL-2.0-or-later
"""Archives that have what they should not, and commands that reach them badly."""
import os

import trial_steps
from reported import postgres_hands as pg
from trial import Trial
from weeks_cluster import Cluster

GATE = "/run/postgresql/gate"
BACKLOG = 12


def stray_history(c: Cluster) -> None:
    """What a promoted copy leaves in the archive: the history of the next timeline, which began where no server is any more."""
    folder, primary = pg.archive(c), c.named("primary")
    asked = "select timeline_id, pg_current_wal_lsn() from pg_control_checkpoint()"
    timeline, at = pg.psql(c, primary, "checkpoint", asked).split("|")
    before = c.it.on(primary, "cat", "%s/pg_wal/%08X.history" % (pg.DATA, int(timeline)), check=False).stdout
    end = pg.psql(c, primary, "select from pg_logical_emit_message(true, 'trial', '')", "checkpoint", "select pg_current_wal_lsn()")
    for node in c.members:
        if node != primary:
            c.until(lambda: pg.psql(c, node, "select pg_last_wal_replay_lsn() >= '%s'" % end) == "t", pg.PATIENCE_S)
            pg.psql(c, node, "checkpoint")
    c.kept["stray"] = "%08X.history" % (int(timeline) + 1)
    with open(os.path.join(folder, c.kept["stray"]), "w", encoding="ascii") as file:
        file.write("%s%s\t%s\tno recovery target specified\n" % (before, timeline, at))


def stray_removed(c: Cluster) -> None:
    os.remove(os.path.join(pg.shared(c, "archive"), c.kept["stray"]))
    pg.everywhere(c, "rm -f %s/pg_wal/%s" % (pg.DATA, c.kept["stray"]))


def stray_meets_standby(c: Cluster) -> None:
    stray_history(c)
    node = c.named("standby")
    with pg.stopped(c, node):
        pass
    c.expect(c.until(lambda: pg.follows(c, node), pg.PATIENCE_S), "%s does not follow the primary beside the stray timeline" % node)
    c.expect(c.kept["stray"] in pg.doctor(c, node).get("archive", ""), "vouch doctor does not name the file")
    stray_removed(c)


def all_start_again(c: Cluster) -> None:
    stray_removed(c)
    node = c.named("primary")
    with c.on_purpose():
        c.types(node, "crm_resource", "--resource", "pgsql-clone", "--meta", "--set-parameter", "target-role", "--parameter-value",
                "Stopped")
        c.until(lambda: not any(pg.runs(c, member) for member in c.members), pg.PATIENCE_S)
        c.types(node, "crm_resource", "--resource", "pgsql-clone", "--meta", "--delete-parameter", "target-role")
    trial_steps.whole(c, "after all servers were started again")


def stray_meets_failover(c: Cluster) -> None:
    stray_history(c)
    trial_steps.failover(c)
    # The standbys have passed over the stray timeline, with messages that the lab takes for those of a diverged node.
    for node in c.members:
        if c.state(node) == "up":
            c.shell(node, ": >/var/log/postgresql/vouch.log")
    trial_steps.whole(c, "after the failover")


def backlog(c: Cluster) -> None:
    folder, primary, target = pg.archive(c), c.named("primary"), c.named("standby")
    # Only the names are kept, which is enough to find a gap.
    pg.alter(c, restore_command="", archive_command="touch %s/%%f" % folder)
    first = pg.next_segment(c)
    c.until(lambda: os.path.exists(os.path.join(folder, first)), pg.PATIENCE_S)
    c.shell(primary, "touch " + GATE)
    pg.alter(c, primary, archive_command="while [ -e %s ]; do sleep 1; done; sleep 1; touch %s/%%f" % (GATE, folder))
    names = [pg.next_segment(c) for _ in range(BACKLOG)]
    c.expect("archiver" in pg.doctor(c, target), "vouch doctor says nothing of the files that wait")
    c.shell(primary, "rm " + GATE)
    c.types(target, "vouch", "--yes", "switchover", target)
    c.expect(set(names) <= set(os.listdir(folder)), "the archive lacks %s" % sorted(set(names) - set(os.listdir(folder))))


def archive_fails(c: Cluster) -> None:
    pg.equip(c)
    pg.alter(c, archive_command="false")
    pg.next_segment(c)


def archive_works_again(c: Cluster) -> None:
    pg.reset(c, "archive_command")
    pg.next_segment(c)
    c.expect(c.until(lambda: "archiver" not in pg.doctor(c, c.named("primary")), pg.PATIENCE_S),
             "vouch doctor still warns of an archive that works")


def restore_hangs(c: Cluster) -> None:
    node = c.named("standby")
    c.shell(node, "touch " + GATE)
    pg.alter(c, node, restore_command="while [ -e %s ]; do sleep 1; done; false" % GATE)
    c.shell(node, "pkill -u postgres -f '^postgres: .*walreceiver'")
    c.expect("hangs" in pg.doctor(c, node).get("archive", ""), "vouch doctor does not report the command that hangs")
    c.expect(pg.psql(c, node, "select status from pg_stat_wal_receiver") == "streaming", "the standby waits for the command")


def restore_goes_on(c: Cluster) -> None:
    pg.everywhere(c, "rm -f " + GATE)


def prepared_and_killed(c: Cluster) -> None:
    pg.archive(c)
    node = c.named("primary")
    since = pg.started(c, node)
    pg.psql(c, node, "begin", "create table two_phase as select 1 as one", "prepare transaction 'reported'")
    c.shell(node, "kill -9 " + pg.POSTMASTER)
    pg.recovers(c, node, since)


def prepared_ends(c: Cluster) -> None:
    c.expect(pg.psql(c, c.named("primary"), "commit prepared 'reported'", "table two_phase", "drop table two_phase") == "1",
             "the prepared transaction lost its row")
    pg.archive_end(c)


TRIALS = [
    Trial("stray-timeline-at-failover",
          "A promotion that came to nothing leaves its timeline in the archive, and the primary is lost.",
          stray_meets_failover, pg.archive_end, then=("switchover",), source="cloudnative-pg/cloudnative-pg#3227",
          now="A standby is promoted to the timeline after that one, and the others follow it."),
    Trial("stray-timeline-at-start", "A standby is started while the archive has the history of a timeline that nobody is on.",
          stray_meets_standby, pg.archive_end, then=(), source="cloudnative-pg/cloudnative-pg#4188",
          now="The standby follows the primary, and `vouch doctor` names the file."),
    Trial("stray-timeline-before-full-stop", "All servers are to be stopped and started, and the archive has a stray timeline.",
          stray_history, pg.archive_end, warns="archive", fix=all_start_again, then=(),
          source="cloudnative-pg/cloudnative-pg#7268",
          now="`vouch doctor` names the file beforehand, and without it all servers come back."),
    Trial("archive-backlog", "A switchover is asked for while many WAL segments wait for a slow archive.",
          backlog, pg.archive_end, then=("failover",), source="cloudnative-pg/cloudnative-pg#8846",
          now="`vouch doctor` counts the files beforehand, and the switchover leaves no gap in the archive."),
    Trial("archive-fails-throughout", "Archiving fails before, during and after a change of the primary.",
          archive_fails, archive_works_again, warns="archiver", source="cloudnative-pg/cloudnative-pg#3674",
          now="Nothing waits for the archive; `vouch doctor` warns of it, and stops warning when it works again."),
    Trial("restore-command-fetches-nothing", "The `restore_command` reports success for every file, and fetches none.",
          lambda c: pg.alter(c, restore_command="true"), lambda c: pg.reset(c, "restore_command"), source="patroni/patroni#2667",
          now="Switchover and failover go as ever."),
    Trial("standby-stuck-in-archive", "A standby loses its stream, stays in its `restore_command`, and never connects again.",
          restore_hangs, lambda c: pg.reset(c, "restore_command"), fix=restore_goes_on, then=(),
          source="cloudnative-pg/cloudnative-pg#10419",
          now="The standby streams again, and `vouch doctor` reports the command."),
    Trial("prepared-then-crash",
          "A primary that archives crashes with a prepared transaction, starts as a standby, and is promoted.",
          prepared_and_killed, prepared_ends, source="pgsql-hackers 743b9b45a2d4013bd90b6a5cba8d6faeb717ee34",
          now="The transaction outlives the crash, a switchover and a failover, and can be committed."),
]
