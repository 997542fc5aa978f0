# SPDX-License-Identifier: GPL-2.0-or-later
"""Ways to crash a primary on real nodes, and to see what came of it."""
import importlib
import typing
from datetime import datetime

import advisory

labtest: typing.Any = importlib.import_module("labtest")
Lab = typing.Any

NODES = ("n1", "n2", "n3")
DATA = "/var/lib/postgresql/vouch"
LOG = "/var/log/pacemaker/pacemaker.log"
MONITOR = '<op id="pgsql-monitor-10s" name="monitor" role="Promoted" timeout="20s" %s/>'
TOOL = "/usr/sbin/crm_resource"
# In the node's own mount namespace: each report of a failure comes right after a refresh.
REFRESH_FIRST = """#!/bin/sh
case "$*" in *--fail*) /run/crm_resource --refresh --resource pgsql --node %s >/dev/null 2>&1 ;; esac
exec /run/crm_resource "$@"
"""


def watchers(it: Lab, node: str) -> list[str]:
    """Returns the process that holds the lock of the crash watch."""
    return str(it.on(node, "sh", "-c", "for pid in $(pgrep -fx 'postgresql worker'); do "
                     "ls -l /proc/$pid/fd | grep -q /watcher && echo $pid; done", check=False).stdout).split()


def reports(it: Lab) -> int:
    return sum(int(it.on(node, "grep", "-c", "Failing resource pgsql", LOG, check=False).stdout)
               for node in NODES)


def monitor_is(it: Lab, attributes: str) -> None:
    it.on("n1", "cibadmin", "--replace", "--xml-text", MONITOR % attributes)
    it.run("wait", "idle")


def watched(it: Lab) -> str:
    """The primary, once the cluster is whole and at rest."""
    it.wait_for("both standbys follow", it.all_stream)
    it.run("wait", "idle")
    it.wait_for("the primary has a watcher", lambda: watchers(it, it.promoted() or "n1"))
    return str(it.promoted())


def signal_server(it: Lab, node: str, name: str) -> None:
    it.on(node, "sh", "-c", "kill -%s $(head -1 %s/postmaster.pid)" % (name, DATA))


def started(it: Lab) -> dict[str, str]:
    return {node: it.sql(node, "select pg_postmaster_start_time()") for node in NODES}


def refusals(it: Lab) -> list[str]:
    return [one["outcome"] for node in NODES for one in it.decisions(node) if one["outcome"] != "succeeded"]


def log_lengthen(it: Lab, node: str) -> None:
    """Each switch adds a WAL segment. No checkpoint follows by itself."""
    it.sql(node, "alter system set max_wal_size = '10GB'")
    it.sql(node, "select pg_reload_conf()")
    it.sql(node, "checkpoint")
    it.sql(node, "select pg_logical_emit_message(true, 'a', 'b'), pg_switch_wal() from generate_series(1, 19)")
    it.sql(node, "insert into acked values (-1, (select count(*) from acked))")
    it.wait_for("both standbys have the log", lambda: it.sql(
        node, "select count(*) from pg_stat_replication where replay_lsn = pg_current_wal_flush_lsn()") == "2")


def gave_way(it: Lab, node: str) -> bool:
    return advisory.written(it, node, "gave-way") != 0


def score_lines(it: Lab, node: str) -> list[str]:
    return str(it.on(node, "grep", "-F", "Setting master-pgsql[%s]" % node, LOG).stdout).splitlines()


def score_changes(it: Lab, node: str) -> int:
    return len(score_lines(it, node))


def seconds_after_report(it: Lab, node: str, line: str) -> float:
    """From the node's last report of a crash to this line of its log file."""
    report = it.on(node, "grep", "Failing resource pgsql", LOG).stdout.splitlines()[-1]
    first, second = (datetime.strptime(text.split()[2][:8], "%H:%M:%S") for text in (report, line))
    return (second - first).total_seconds()


def refresh_first_begin(it: Lab, node: str, failed: str) -> None:
    """Each failure that `node` reports then meets a cleanup of the node `failed`."""
    it.on(node, "cp", TOOL, "/run/crm_resource")
    it.put(node, "/run/refresh-first", (REFRESH_FIRST % failed).encode(), "755")
    it.on(node, "mount", "--bind", "/run/refresh-first", TOOL)


def refresh_first_end(it: Lab, node: str) -> None:
    it.on(node, "umount", "--lazy", TOOL)


def has_outranking_failure(it: Lab, node: str) -> bool:
    """Pacemaker gives this number to a failure that is reported while it has no result on record."""
    return 'call-id="999999999"' in it.on(node, "cibadmin", "--query").stdout
