#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A3: without vouch the database is as if vouch had never been there. The manual's commands for removing vouch are
run verbatim; Debian's own tools then run an ordinary primary."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402
from leaving import SHELL, commands  # noqa: E402

LEFT = """
select (select count(*) from pg_settings where source = 'command line' and name not in ('config_file', 'data_directory')),
       (select count(*) from pg_replication_slots), (select count(*) from pg_namespace where nspname = 'pg_vouch'),
       current_setting('synchronous_standby_names') || current_setting('primary_conninfo') ||
       coalesce(substring(current_setting('cluster_name') from '^vouch.*'), ''),
       current_setting('restart_after_crash'), pg_is_in_recovery()"""


def admin_epoch(it):
    return int(it.on("n1", "cibadmin", "--query").stdout.split('admin_epoch="')[1].split('"')[0])


def way_out(report):
    with lab("wo") as it:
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
