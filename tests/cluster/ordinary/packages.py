# SPDX-License-Identifier: GPL-2.0-or-later
"""What the upgrade of a package does to a node that runs. The files are those of the installed packages, on a layer over /usr that
is the node's own; they are replaced as dpkg does it, by a copy that is renamed."""
import time

import trial_steps
from ordinary.on_nodes import (COROSYNC_START, DATA, USR_WRITABLE, end_of, everywhere, harmless, in_standby, labtest, must, online,
                               pacemaker_start, restart_servers, undisturbed)
from trial import Action, Trial
from weeks_cluster import Cluster

MAJOR = "$(cat %s/PG_VERSION)" % DATA
POSTGRESQL = "postgresql-%s libpq5" % MAJOR
CLEANUP = "crm_resource --cleanup --resource pgsql"
STOP_CLUSTER = end_of("pacemakerd") + end_of("corosync")


def replaced(packages: str) -> str:
    """Their programs and libraries."""
    return (USR_WRITABLE + "for f in $(dpkg-query -L %s 2>/dev/null | grep -E '[.]so($|[.])|/s?bin/|/pacemaker-[a-z]*d$' | "
            "grep -v /gconv/); do [ -L $f -o ! -f $f ] || { cp -p $f $f.dpkg-new; mv $f.dpkg-new $f; }; done; " % packages)


def under_servers(c: Cluster) -> None:
    """Only a server that was started from that layer sees its program deleted."""
    everywhere(USR_WRITABLE)(c)
    restart_servers(c)
    harmless(replaced(POSTGRESQL))(c)
    c.shell(c.named("primary"), "readlink /proc/$(pgrep -o -x postgres)/exe | grep -q deleted")


def openssl(c: Cluster) -> None:
    harmless(replaced("libssl3 libssl3t64"))(c)
    restart_servers(c)


def away_for_a_while(pattern: str) -> Action:
    def do(c: Cluster) -> None:
        with undisturbed(c):
            with undisturbed(c):
                everywhere(USR_WRITABLE +
                           "for f in %s; do mv $f $(dirname $f)/away-$(basename $f); echo $f; done > /run/away" % pattern)(c)
                time.sleep(7)  # an agent waits five seconds for libpq
            everywhere("for f in $(cat /run/away); do mv $(dirname $f)/away-$(basename $f) $f; done")(c)
    return do


def restarted(role: str, packages: str, stop: str, start: str) -> Action:
    def do(c: Cluster) -> None:
        node = c.named(role)
        c.away[node] = "stopped"
        c.shell(node, replaced(packages) + stop + start)
        online(c, node)
        del c.away[node]
    return do


def all_at_once(c: Cluster) -> None:
    everywhere(replaced("libc6"))(c)
    with c.on_purpose():
        for node in c.nodes:
            c.types(node, "setsid", "-f", "sh", "-c", "exec >/dev/null 2>&1; touch /run/restarts; " + STOP_CLUSTER +
                    COROSYNC_START + pacemaker_start() + "rm /run/restarts")
        time.sleep(2)
        must(c, c.until(lambda: all(c.it.on(node, "test", "-e", "/run/restarts", check=False).returncode for node in c.nodes),
                        240), "the cluster's daemons did not stop")
    trial_steps.whole(c, "after all daemons were started again")


def reboot(c: Cluster) -> None:
    node = c.named("primary")
    c.away[node] = "stopped"
    c.shell(node, STOP_CLUSTER)
    c.it.run("power", "cycle", node)
    online(c, node)
    del c.away[node]


def default_cluster(c: Cluster) -> None:
    """It takes the port and the socket that the node's server needs."""
    node = c.named("standby")
    with undisturbed(c, c.named("primary")), in_standby(c, node):
        c.shell(node, replaced(POSTGRESQL) + "cd /; pg_createcluster %s other --port 5432 --start -- --no-sync" % MAJOR)
    c.expect(c.until(lambda: CLEANUP in c.it.on(node, "crm_mon", "-1").stdout, 60), "crm_mon does not say what to type")
    c.expect(c.it.on(node, "sh", "-c", "pg_ctlcluster %s other status" % MAJOR, check=False).returncode == 0,
             "the other server was ended")
    c.kept["node"] = node


TRIALS = [
    Trial("default-cluster-takes-port", "PostgreSQL is upgraded on a node in standby mode, and the package starts another cluster "
          "on port 5432.", default_cluster, warns="server",
          fix=lambda c: c.shell(c.kept["node"], "cd /; pg_dropcluster --stop %s other; %s" % (MAJOR, CLEANUP)), drawn=False,
          now="The start reports that another database has the port, and prints the fix."),
    Trial("libpq-missing-for-a-while", "libpq is gone from all nodes for longer than a monitor's interval, between removal and "
          "installation.", away_for_a_while("/usr/lib/*/libpq.so.5*"),
          now="The primary keeps running."),
    Trial("programs-missing-for-a-while", "PostgreSQL's programs are gone from all nodes for longer than a monitor's interval.",
          away_for_a_while(labtest.PG_BIN.rstrip("/"))),
    Trial("postgresql-replaced", "The programs and libraries of PostgreSQL and libpq are replaced under the running servers.",
          under_servers),
    Trial("openssl-replaced", "OpenSSL's libraries are replaced on all nodes, and `vouch restart` has the servers load them.",
          openssl),
    Trial("pacemaker-upgraded-on-primary", "Pacemaker's programs are replaced on the primary's node, and its service is restarted.",
          restarted("primary", "pacemaker pacemaker-cli-utils", end_of("pacemakerd"), pacemaker_start())),
    Trial("corosync-upgraded-on-standby", "Corosync is replaced on a standby's node, and restarted with Pacemaker, which needs it.",
          restarted("standby", "corosync", STOP_CLUSTER, COROSYNC_START + pacemaker_start())),
    Trial("libc-upgraded-everywhere", "The C library is replaced on all nodes, and each restarts Pacemaker and Corosync at the "
          "same time, as needrestart does.", all_at_once),
    Trial("orderly-reboot", "The primary's machine is rebooted: Pacemaker stops, Corosync stops, the power goes and comes.",
          reboot),
]
