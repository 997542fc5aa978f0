# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL's own programs and files, used as on a machine without a cluster."""
import time

import trial_steps
from ordinary.on_nodes import DATA, MONITOR_S, PG_CTL, everywhere, harmless, must, server, undisturbed
from trial import Action, Trial
from weeks_cluster import Cluster


def pg_ctl(role: str, words: str) -> Action:
    """pg_ctl may fail, since the agent takes the server from under it."""
    def do(c: Cluster) -> None:
        node = c.named(role)
        before = server(c, node)
        c.it.on(node, "sh", "-c", "cd /; " + "; ".join(PG_CTL + one for one in words.split("; ")), check=False, timeout=150)
        c.expect(server(c, node) != before, "pg_ctl %s did not end the server" % words)
        time.sleep(MONITOR_S)
        trial_steps.whole(c, "after pg_ctl " + words)
    return do


def of_standby(action: Action) -> Action:
    def do(c: Cluster) -> None:
        with undisturbed(c, c.named("primary")):
            action(c)
    return do


def pid_file_removed(c: Cluster) -> None:
    node = c.named("primary")
    before = server(c, node)
    c.shell(node, "rm %s/postmaster.pid" % DATA)
    # PostgreSQL checks that file once a minute, and ends at once without it.
    must(c, c.until(lambda: server(c, node) != before, 150), "PostgreSQL did not miss its postmaster.pid")
    trial_steps.whole(c, "after the server ended")


def signal_removed(c: Cluster) -> None:
    everywhere("rm -f %s/standby.signal" % DATA)(c)


def signal_of_root(c: Cluster) -> None:
    everywhere("cd %s; rm -f standby.signal; touch standby.signal" % DATA)(c)


REGISTER = """d=/etc/postgresql/$(cat {0}/PG_VERSION)/ha; mkdir -p $d
ln -sf {0}/pg_hba.conf {0}/pg_ident.conf {0}/vouch.conf $d
(cat {0}/postgresql.conf; echo "data_directory = '{0}'") > $d/postgresql.conf
echo manual > $d/start.conf; chown -R postgres: $d""".format(DATA)


def pg_ctlcluster(c: Cluster) -> None:
    everywhere(REGISTER)(c)
    node = c.named("standby")
    before = server(c, node)
    with undisturbed(c, c.named("primary")):
        c.it.on(node, "sh", "-c", "cd /; pg_ctlcluster $(cat %s/PG_VERSION) ha restart" % DATA, check=False, timeout=150)
        c.expect(server(c, node) != before, "pg_ctlcluster did not end the server")
    trial_steps.whole(c, "after pg_ctlcluster")


TRIALS = [
    Trial("standby-signal-removed", "`standby.signal` is deleted under the running servers.", signal_removed,
          now="The agent puts the file back before it promotes."),
    Trial("standby-signal-of-root", "Root makes `standby.signal` again with `touch`, on every node.", signal_of_root,
          now="The servers start, although they cannot write to that file."),
    Trial("pg-ctl-restart-standby", "`pg_ctl restart` is typed on a standby.", of_standby(pg_ctl("standby", "restart"))),
    Trial("pg-ctl-restart-primary", "`pg_ctl restart` is typed on the primary.", pg_ctl("primary", "restart")),
    Trial("pg-ctl-stop-primary", "`pg_ctl stop` is typed on the primary, and nothing after it.", pg_ctl("primary", "stop")),
    Trial("pg-ctl-stop-start-standby", "`pg_ctl stop -m immediate` and a plain `pg_ctl start` are typed on a standby.",
          of_standby(pg_ctl("standby", "stop -m immediate; start"))),
    Trial("pg-ctl-reload", "`pg_ctl reload`, `logrotate` and `status` are typed on every node.",
          harmless("cd /; %sreload; %slogrotate; %sstatus" % (PG_CTL, PG_CTL, PG_CTL))),
    Trial("pg-ctlcluster-restart", "Debian's tools know the data directory, and `pg_ctlcluster restart` is typed on a standby.",
          pg_ctlcluster, everywhere("rm -rf /etc/postgresql/*/ha")),
    Trial("postmaster-pid-removed", "`postmaster.pid` is deleted under the primary, which PostgreSQL answers by ending.",
          pid_file_removed),
]
