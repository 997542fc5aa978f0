# SPDX-License-Identifier: GPL-2.0-or-later
"""What is deleted, rotated or left lying about."""
import time

import trial_steps
from ordinary.on_nodes import STATE, everywhere, harmless, must, told, tools_agree
from trial import Trial
from weeks_cluster import Cluster

ROTATED = "/var/log/postgresql/*.log /var/log/pacemaker/pacemaker.log"
LEFT_BY_EDITORS = ("pgsql.conf~", ".pgsql.conf.swp", "pgsql.conf.dpkg-old", "pgsql.conf.rpmsave", "#pgsql.conf#", ".#pgsql.conf")


def logs_rotated(c: Cluster) -> None:
    """As the packages' files in /etc/logrotate.d have it."""
    harmless("for f in %s; do [ -e $f ] || continue; cp -p $f $f.1; : > $f; done; cd %s; "
             "[ ! -e events.jsonl ] || mv events.jsonl events.jsonl.1" % (ROTATED, STATE))(c)
    c.types(c.named("standby"), "vouch", "history")


def editors_files(c: Cluster) -> None:
    everywhere("cd /etc/vouch; " + "; ".join("cp pgsql.conf '%s'" % name for name in LEFT_BY_EDITORS))(c)
    tools_agree(c)


def shared_memory_cleaned(c: Cluster) -> None:
    """A server that accepts no more connections is restarted without an operator's action."""
    def answers(node: str) -> bool:
        time.sleep(1)
        return bool(c.it.on(node, "vouch", "health", check=False).returncode == 0)

    everywhere("find /dev/shm -user postgres -type f -delete")(c)
    must(c, c.until(lambda: all(map(answers, c.nodes)), 150), "a server stays without its shared memory")
    trial_steps.whole(c, "with new shared memory")


def sockets_back(c: Cluster) -> None:
    """Follows the advice of `vouch doctor` on each node."""
    for node in sorted(c.nodes, key=lambda node: node == c.primary()):
        must(c, c.types(node, "vouch", "--yes", "restart", node, seconds=300), "the server of %s has no socket" % node)


def socket_directory_back(c: Cluster) -> None:
    everywhere("install -d -o postgres -m 2775 /run/postgresql")(c)
    sockets_back(c)


TRIALS = [
    Trial("socket-files-cleaned", "A cleaning job deletes the servers' sockets and their lock files, on every node.",
          told("rm /run/postgresql/.s.PGSQL.*", "socket", "vouch restart"), warns="socket", fix=sockets_back,
          now="The servers go on, and doctor advises a restart."),
    Trial("socket-directory-removed", "`/run/postgresql` is removed, on every node.",
          told("rm -r /run/postgresql", "start", "install -d"), warns="start", fix=socket_directory_back,
          now="The servers go on, and doctor prints how to make the directory."),
    Trial("shared-memory-cleaned", "All that the user postgres has in `/dev/shm` is removed, as `RemoveIPC` does at a logout.",
          shared_memory_cleaned),
    Trial("logs-deleted", "The logs of PostgreSQL and vouch's events are deleted to make room, and `/tmp` is emptied.",
          harmless("rm -rf /var/log/postgresql/* %s/events.jsonl* /tmp/*" % STATE)),
    Trial("logs-rotated", "PostgreSQL's and Pacemaker's logs are copied and cut, and vouch's events moved, as by logrotate.",
          logs_rotated, everywhere("rm -f /var/log/postgresql/*.log.* /var/log/pacemaker/*.log[.-]* %s/events.jsonl.*" % STATE)),
    Trial("editor-files-in-etc-vouch", "Editors and package managers leave six copies beside `/etc/vouch/pgsql.conf`.",
          editors_files, everywhere("cd /etc/vouch; rm -f " + " ".join("'%s'" % name for name in LEFT_BY_EDITORS))),
]
