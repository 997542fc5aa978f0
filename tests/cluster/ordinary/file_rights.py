# SPDX-License-Identifier: GPL-2.0-or-later
"""Permissions and owners of files, as people and their hardening scripts change them."""
from ordinary.on_nodes import DATA, STATE, everywhere, harmless, told
from trial import Trial
from weeks_cluster import Cluster


def owners_kept(c: Cluster) -> None:
    everywhere("find /var/lib/vouch ! -user postgres -printf '%u:%g %p\\n' > /var/lib/vouch-owners")(c)
    harmless("chown -R postgres: /var/lib/vouch /var/lib/postgresql/vouch || true")(c)


def configuration_given_away(c: Cluster) -> None:
    """Root runs the tools by that file. The agents have their parameters from Pacemaker."""
    harmless("chown -R postgres: /etc/vouch")(c)
    done = c.it.on(c.named("primary"), "vouch", "status", check=False)
    c.expect(done.returncode != 0 and "run: " + OF_ROOT in done.stderr, "vouch status says: " + done.stderr + done.stdout)
    everywhere(OF_ROOT)(c)


OF_ROOT = "chown root /etc/vouch/pgsql.conf"
OWNERS_BACK = ("while read -r owner file; do [ ! -e $file ] || chown $owner $file; done < /var/lib/vouch-owners; "
               "rm /var/lib/vouch-owners")
STATE_CLOSED = everywhere("chmod -R go= %s" % STATE)
DATA_CLOSED = everywhere("chmod -R go= %s || true" % DATA)  # a file may go away meanwhile
CONFIGURATION_BACK = everywhere("cd %s; chown postgres: pg_hba.conf" % DATA)
BACKUPS_GONE = everywhere("cd %s; rm -f postgresql.conf~ .pg_hba.conf.swp" % DATA)

TRIALS = [
    Trial("state-readable-for-group", "`chmod -R g+rX` opens vouch's state directory for a monitoring user, on every node.",
          told("chmod -R g+rX %s" % STATE, "records", "chmod -R go= " + STATE), warns="records", fix=STATE_CLOSED,
          now="The servers go on, and doctor prints the fix."),
    Trial("chown-all-to-postgres", "`chown -R postgres:` goes over `/var/lib/vouch` and the data directory.",
          owners_kept, everywhere(OWNERS_BACK)),
    Trial("etc-vouch-given-to-postgres", "`chown -R postgres: /etc/vouch` is run on every node, and then the printed fix.",
          configuration_given_away, everywhere("chown -R root: /etc/vouch"),
          now="The servers go on. The tools refuse the file, and advise giving it back to root.",
          limit="a file in `/etc/vouch` that a user other than root can write"),
    Trial("vouch-directories-for-root-alone", "A hardening script takes others' permissions from `/etc/vouch` and `/var/lib/vouch`.",
          told("chmod -R o= /etc/vouch; chmod o= /var/lib/vouch", "records", "chmod o+x /var/lib/vouch"),
          everywhere("chmod -R o+rX /etc/vouch; chmod 755 /var/lib/vouch"), warns="records",
          fix=everywhere("chmod o+x /var/lib/vouch"),
          now="The servers go on, and doctor names the directory and the fix."),
    Trial("data-directory-750", "`chmod -R g+rX` opens the data directory for a backup user, on every node.",
          harmless("chmod -R g+rX %s || true" % DATA), DATA_CLOSED),
    Trial("data-directory-755", "`chmod 755` on the data directory, on every node; PostgreSQL would not start in it.",
          told("chmod 755 " + DATA, "start", "chmod 0700 " + DATA), warns="start", fix=everywhere("chmod 0700 " + DATA)),
    Trial("hba-copied-by-root", "Root puts a new `pg_hba.conf` in place that only root can read, on every node.",
          told("cd %s; umask 077; cp pg_hba.conf new; mv new pg_hba.conf" % DATA, "start", "pg_hba.conf"), warns="start",
          fix=CONFIGURATION_BACK,
          now="Doctor reports that a restart of the server would fail, and names the file."),
    Trial("editor-files-of-root", "Root's editor leaves files in the data directory that only root can read.",
          told("cd %s; umask 077; cp postgresql.conf postgresql.conf~; cp pg_hba.conf .pg_hba.conf.swp" % DATA, "files",
               "chown postgres"), warns="files", fix=BACKUPS_GONE,
          now="Doctor names such a file."),
    Trial("log-directory-of-root", "`chown -R root:` goes over `/var/log/postgresql`, where the servers' collectors write.",
          told("chown -R root: /var/log/postgresql", "start", "/var/log/postgresql"), warns="start",
          fix=everywhere("chown -R postgres: /var/log/postgresql; chown root /var/log/postgresql"),
          now="Doctor reports that a restart of the server would fail, and names the server log."),
]
