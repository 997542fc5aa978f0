# SPDX-License-Identifier: GPL-2.0-or-later
"""Edits of pg_hba.conf. The sessions that are there go on, so a mistake shows only at the next connection."""
from ordinary.dba import NAMED, PGDATA, calmly
from trial import Action, Trial
from weeks_cluster import Cluster

HBA = PGDATA + "/pg_hba.conf"
RELOAD = "kill -HUP $(head -1 %s/postmaster.pid)" % PGDATA


def first_lines(*lines: str) -> Action:
    def write(c: Cluster) -> None:
        for node in c.members:
            c.types(node, "sed", "-i", *("-e1i %s # edited" % line for line in lines), HBA)
            c.shell(node, RELOAD)
    return write


def as_before(c: Cluster) -> None:
    for node in c.members:
        c.shell(node, "sed -i '/# edited$/d' %s; %s" % (HBA, RELOAD))


TRIALS = [
    Trial("hba-typo", "A line of pg_hba.conf lacks its mask. The reload keeps the old rules, and no server would start.",
          first_lines("host all app 10.1.2.3 scram-sha-256"), warns="start", fix=as_before, now=NAMED),
    Trial("hba-without-replication", "New rules let the replication role into databases, and not to replication.",
          first_lines("host replication all all reject"), warns="role", fix=as_before, now=NAMED),
    Trial("hba-replication-alone", "New rules let the replication role to the log, and into no database.",
          first_lines("host all vouch all reject"), warns="server", fix=as_before),
    Trial("hba-local-passwords", "A guide to hardening asks for a password on the local socket, of the superuser too.",
          calmly(first_lines("local all all scram-sha-256")), warns="role", fix=as_before, now=NAMED),
    Trial("hba-tightened", "The local socket gets `peer`, and new applications get lines of their own.",
          first_lines("local all postgres peer", "host shop +staff 192.0.2.0/24 scram-sha-256", "host template1 all all reject"),
          as_before),
]
