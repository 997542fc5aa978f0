#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises for two servers without Pacemaker. Each case continues the previous one. See advising.py
for the usage."""
import json
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import FILE, STATUS  # noqa: E402
from fresh import ETC, MAJOR, PGDATA  # noqa: E402
from machines import machines  # noqa: E402

PAIR = ("n1", "n2")
PARAMETERS = f"name=pgsql\nmanager=none\nk=1\nmembers=n1=10.86.0.11 n2=10.86.0.12\npgdata={PGDATA}\nconfig_file={ETC}/postgresql.conf\n"


def is_eligible(c):
    return json.loads(c.sh("n1", STATUS).stdout)["members"][1]["admitted"] == "yes"


def adoption(c):
    for node in PAIR:
        c.it.put(node, FILE, PARAMETERS.encode())
        c.sh(node, f"""echo 'host all,replication vouch 10.86.0.0/24 trust' >>{ETC}/pg_hba.conf
            printf '%s\\n' "listen_addresses = '*'" 'wal_log_hints = on' 'wal_keep_size = 256MB' >>{ETC}/postgresql.conf
            systemctl restart postgresql@{MAJOR}-main""")
    c.it.sql("n1", "CREATE ROLE vouch LOGIN REPLICATION")
    c.fixes("vouch adopt", "vouch adopt", "vouch status", "n1")
    c.sh("n2", f"systemctl stop postgresql@{MAJOR}-main; rm -r {PGDATA}; runuser -u postgres -- pg_basebackup -R -h 10.86.0.11 -U vouch -c fast -D {PGDATA}")


def first_start(c):
    c.sh("n1", f"systemctl stop postgresql@{MAJOR}-main")
    for node in PAIR:
        c.fixes("vouch start", "vouch start", "vouch status", node)
        c.sh(node, "systemctl enable --now vouch-monitor@pgsql.timer")
    c.fixes("No primary", "vouch promote", STATUS, "n1")
    c.until("n2 is not eligible", lambda: is_eligible(c))


def restart(c):
    c.fixes("must restart each server", "vouch stop", "vouch restart --dry-run",
            proof=lambda before=c.it.sql("n2", "SELECT pg_postmaster_start_time()"): c.it.sql("n2", "SELECT pg_postmaster_start_time()") != before)


def failed_start(c):
    with c.spoiled("n2", f"vouch stop; echo 'no_such_setting = 1' >>{PGDATA}/postgresql.auto.conf", f"sed -i /no_such_setting/d {PGDATA}/postgresql.auto.conf"):
        c.shows("'vouch start' failed", "journalctl", "auto.conf. contains errors", "vouch start")


def crashed_service(c):
    c.sh("n2", f"vouch stop; systemctl enable --now vouch-server@pgsql; runuser -u postgres -- /usr/lib/postgresql/{MAJOR}/bin/pg_ctl -D {PGDATA} stop -m immediate")
    c.fixes("systemctl restart", "systemctl restart", "vouch status", proof=lambda: is_eligible(c))


def pointers(c):
    c.shows("To see the reason", "vouch explain", "n1 was promoted|permit", "vouch explain", on="n1")
    c.shows("To see the full proof", "vouch check --proof", "What a permit requires", "vouch check", codes=(1,))


def paused_replay(c):
    """Replay is paused on both nodes, so that neither node can take over instead."""
    c.sh("n1", "vouch demote")
    for node in PAIR:
        c.it.sql(node, "SELECT pg_wal_replay_pause()")
    try:
        c.fixes("WAL replay", "pg_wal_replay_resume", STATUS, "n1")
    finally:
        c.it.sql("n2", "SELECT pg_wal_replay_resume()")
    c.sh("n1", "vouch promote", check=False)  # unless the advice has included that command


def lost_primary(c):
    c.until("n2 is not eligible", lambda: is_eligible(c))
    c.it.run("power", "off", "n1")
    c.fixes("powered off", "--assert-down", STATUS, values={"TEXT": "test"}, proof=lambda: c.it.promoted() == "n2")


CASES = (adoption, first_start, restart, failed_start, crashed_service, pointers, paused_replay, lost_primary)

if __name__ == "__main__":
    sys.exit(advising.main("alone", lambda: machines("al", "--nodes", "2", "--until", "boot"), CASES))
