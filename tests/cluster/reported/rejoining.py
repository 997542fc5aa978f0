# SPDX-License-Identifier: GPL-2.0-or-later
"""A standby cannot follow, or has more or less than the others, when it is needed."""
import time

import trial_steps
from reported import observer as on
from trial import Trial, own_lab
from trial_predictions import primary_lost
from weeks_cluster import Cluster

PASSFILE = "/etc/vouch/passfile"


def pile_up(c: Cluster) -> None:
    """The clients are superusers, so that not even the reserved connections are left."""
    primary, standby, other = on.roles(c)
    c.sql("create table if not exists piled (i int)")
    on.standby_mode(c, other, True)
    on.must(c, lambda: not on.runs(c, other), other + " does not stop")
    before = on.server(c, primary)
    c.it.run("power", "off", standby)
    c.shell(primary, "cd /; for i in $(seq 105); do setsid runuser -u postgres -- %spsql -Xqd postgres "
            "-c 'insert into piled values (1)' </dev/null >/dev/null 2>&1 & done" % on.labtest.PG_BIN)
    time.sleep(2 * on.MONITOR_S)
    on.says(c, primary, primary, "blocked")
    on.standby_mode(c, other, False)
    trial_steps.writes_go_on(c, "when a standby is back")
    c.expect(on.server(c, primary) == before, "the primary did not run through it")


def rebuilt(c: Cluster) -> None:
    """Its owner copies the database as PostgreSQL's manual describes, and forgets the option that makes it a standby."""
    primary, node, _ = on.roles(c)
    with on.undisturbed(c):
        on.leave(c, node)
        c.shell(node, "cd /; find /var/lib/vouch /var/lib/pacemaker/cib /var/lib/corosync %s -mindepth 1 -delete; "
                "runuser -u postgres -- %spg_basebackup -h %s -U vouch -c fast -D %s" % (
                    on.DATA, on.labtest.PG_BIN, c.inside.address(primary), on.DATA))
        on.come_back(c, node)
        trial_steps.whole(c, "after the node was rebuilt")


def other_name(c: Cluster) -> None:
    primary, node, _ = on.roles(c)
    control = "cd /; runuser -u postgres -- %spg_ctl -D %s " % (on.labtest.PG_BIN, on.DATA)
    c.shell(node, control + "-m fast stop")
    # A monitor may come between the two commands, and have the agent start it first.
    c.it.on(node, "sh", "-c", control + "-l /var/log/postgresql/by-hand.log -o \"-c primary_conninfo='host=%s user=vouch "
            "application_name=%s.example.org'\" start </dev/null >/dev/null" % (c.inside.address(primary), node), check=False)
    on.must(c, lambda: c.sql("select count(*) from pg_stat_replication where sync_state = 'quorum'") == "2",
            node + " confirms no commit")


def further_one_away(c: Cluster) -> None:
    primary, behind, ahead = on.roles(c)
    on.drop(c, behind, "ip saddr %s tcp sport 5432" % c.inside.address(primary))
    time.sleep(2)
    trial_steps.writes_go_on(c, "with one standby")
    with c.on_purpose():
        on.standby_mode(c, ahead, True)
        on.must(c, lambda: not on.runs(c, ahead), ahead + " does not stop")
        with primary_lost(c, primary):
            on.says(c, behind, "No primary", "commits that %s has" % ahead)
        c.expect("crm_standby --node " + ahead in on.doubts(c, ahead).get("member-standby", ""), "vouch doctor has no command")
        c.expect(not c.it.promoted(), "a standby that lacks commits was promoted")
        on.drop(c, behind)
    on.standby_mode(c, ahead, False)
    on.must(c, lambda: c.primary() == ahead, ahead + " does not take over")


def lost_during_catching_up(c: Cluster) -> None:
    first = c.named("primary")
    with primary_lost(c, first):
        on.taken_over(c, first)
    second = c.named("primary")
    trial_steps.writes_go_on(c, "on the second primary")
    on.drop(c, first, "ip saddr %s tcp sport 5432" % c.inside.address(second))
    c.it.run("power", "on", first)
    on.must(c, lambda: on.runs(c, first), first + " does not start")
    third, = set(c.nodes) - {first, second}
    with primary_lost(c, second):
        on.must(c, lambda: c.primary() == third, third + " does not take over")
    on.drop(c, first)


def wrong_password(c: Cluster) -> None:
    primary, standby, _ = on.roles(c)
    c.kept["node"] = primary
    with on.undisturbed(c):
        c.shell(primary, "cp -p %s %s.good; sed 's/$/x/' %s.good > %s" % ((PASSFILE,) * 4))
        on.standby_mode(c, standby, True)
        on.must(c, lambda: not on.runs(c, standby), standby + " does not stop")
        trial_steps.writes_go_on(c, "with one standby")
        on.standby_mode(c, standby, False)
        on.must(c, lambda: c.it.streaming(primary) == 2, standby + " does not follow again")
    c.expect(PASSFILE in on.doubts(c, primary).get("server", ""), "vouch doctor does not name the file")


TRIALS = [
    Trial("hanging-commits-take-every-connection", "The only standby that confirms is lost, and waiting clients fill the primary.",
          pile_up, lambda c: c.sql("drop table piled"), then=(), source="ClusterLabs/PAF#218",
          now="The primary runs through it, reports that commits hang, and goes on when a standby is back."),
    Trial("node-rebuilt-from-nothing", "A standby is rebuilt without Pacemaker's configuration, from a plain copy of the primary.",
          rebuilt, then=("switchover",), source="ClusterLabs/PAF#231",
          now="It starts as a standby, becomes a synchronous standby, and no command is needed."),
    Trial("standby-streams-under-another-name",
          "A standby is started by hand, and streams under a name that the cluster does not know.",
          other_name, then=("failover",), source="ClusterLabs/resource-agents#2036",
          now="Its agent restarts it, and it confirms commits."),
    Trial("further-standby-comes-late",
          "The primary is lost while the standby with the most WAL is away, and one with less is there.",
          further_one_away, then=(), source="EnterpriseDB/repmgr#788",
          now="The standby with less WAL is vetoed, status and doctor report how to bring the other back, and that one then takes over."),
    Trial("second-loss-while-catching-up", "The new primary is lost while the former one is back and has not caught up.",
          lost_during_catching_up, then=(), source="hapostgres/pg_auto_failover#1055",
          now="The third node takes over, and the other two follow it."),
    Trial("wrong-password-on-the-primary",
          "The primary's password file has a mistake, and a standby goes into maintenance and back.",
          wrong_password, warns="server", fix=lambda c: c.shell(c.kept["node"], "cat %s.good > %s" % (PASSFILE, PASSFILE)),
          lab=own_lab("--passwords"), then=(), source="hapostgres/pg_auto_failover#1025",
          now="The primary runs through it, and `vouch doctor` names the file."),
]
