#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A3: without vouch the database is as if vouch had never been there. What the manual says about taking vouch away, and
about a restored backup, is typed as it stands there; Debian's own tools then run an ordinary primary."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, lab, main  # noqa: E402
from leaving import SHELL, commands  # noqa: E402

COPY = "/var/lib/postgresql/restored"


LEFT = """
select (select count(*) from pg_settings where source = 'command line' and name not in ('config_file', 'data_directory')),
       (select count(*) from pg_replication_slots), (select count(*) from pg_namespace where nspname = 'vouch'),
       current_setting('synchronous_standby_names') || current_setting('primary_conninfo') ||
       coalesce(substring(current_setting('cluster_name') from '^vouch.*'), ''),
       current_setting('restart_after_crash'), pg_is_in_recovery()"""


def backup(report, it):
    """Of a running primary that vouch manages."""
    it.on("n1", "install", "-d", "-o", "postgres", "-m", "700", COPY)
    it.on("n1", "runuser", "-u", "postgres", "--", PG_BIN + "pg_basebackup", "-D", COPY, "-c", "fast", timeout=120)
    report.check("way out: the flag of a standby comes along with a backup",
                 it.on("n1", "test", "-e", COPY + "/standby.signal", check=False).returncode == 0)
    it.on("n1", "sh", "-ec", "cd %s\n%s" % (COPY, commands("Start a backup without vouch", 0)))
    server = ("runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", COPY, "-w")
    it.on("n1", *server, "-o", "-p 5499 -c listen_addresses=", "-l", COPY + "/log", "start")
    written = it.on("n1", "runuser", "-u", "postgres", "--", "psql", "-XAtqp", "5499", "-d", "postgres", "-c",
                    "insert into acked values (50, 1) returning client", check=False)
    report.check("way out: a restored backup accepts writes", written.stdout.strip() == "50", written.stderr)
    it.on("n1", *server, "-m", "fast", "stop")


def admin_epoch(it):
    return int(it.on("n1", "cibadmin", "--query").stdout.split('admin_epoch="')[1].split('"')[0])


def way_out(report):
    with lab("wo") as it:
        backup(report, it)
        it.sql("n1", "insert into acked values (51, 1)")
        before = admin_epoch(it)
        done = it.on("n1", "bash", "-c", SHELL + commands("Remove vouch manually", 0), check=False, timeout=300)
        report.check("way out: each of the page's commands succeeds", done.returncode == 0, done.stdout + done.stderr)
        report.check("way out: admin_epoch is raised, so that vouch recognizes an old CIB", admin_epoch(it) > before, admin_epoch(it))
        report.check("way out: the server is an ordinary primary, and nothing of vouch is left in it",
                     it.sql("n1", LEFT) == "0|0|0||on|f", it.sql("n1", LEFT))
        report.check("way out: it has what was written, and writes on, without a standby",
                     it.sql("n1", "insert into acked values (51, 2); select count(*) from acked where client = 51") == "2")
        it.on("n1", "bash", "-c", SHELL + "debian restart", timeout=120)
        report.check("way out: so it is after an ordinary restart", it.sql("n1", LEFT) == "0|0|0||on|f", it.sql("n1", LEFT))
        text = it.on("n1", "cibadmin", "--query").stdout
        report.check("way out: the cluster's configuration has nothing of it either",
                     "vouch-pgsql-" not in text and "vouch-alert" not in text and 'provider="vouch"' not in text, text)


if __name__ == "__main__":
    sys.exit(main({"way-out": way_out}))
