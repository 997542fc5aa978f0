#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The procedures of contrib/doc/add-or-remove-nodes.md, step by step, on a cluster that `vouch setup` made (P6-O2): a node is
added, a node is replaced, and a node is removed."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import NODES, at_terminal, fresh_lab, join, scripted, server_make, survives  # noqa: E402
from labtest import Failed, Lab, Report, main  # noqa: E402
from manual import commands, step  # noqa: E402

STOP = "systemctl stop postgresql"


def invite_and_join(report: Report, it: Lab, node: str, invite: str, joining: str) -> None:
    shown, _ = at_terminal(it, "n1", invite.strip())
    token = re.search(r"The join token is (\w{5}(?:-\w{5}){3})", shown)
    if not token:
        raise Failed("%s printed no join token: %s" % (invite.strip(), shown))
    at_terminal(it, node, joining.strip(), token.group(1))
    report.check("nodes: when the join returns, %s streams and has the data" % node,
                 it.sql(node, "select status, id from pg_stat_wal_receiver, orders") == "streaming|1")


def acknowledge(it: Lab, k: int, standbys: int) -> bool:
    """So many synchronous standbys stream from n1, and each commit waits for k of them."""
    return bool(it.sql("n1", "show synchronous_standby_names").startswith("ANY %d " % k) and it.sql(
        "n1", "select count(*) from pg_stat_replication where sync_state = 'quorum'") == str(standbys) and survives(it))


def add(report: Report, it: Lab) -> None:
    invite_and_join(report, it, "n4", *commands("add-or-remove-nodes.md", "Add a node"))
    report.check("add: each commit waits for two of three standbys", it.becomes(lambda: acknowledge(it, 2, 3)))


def replace(report: Report, it: Lab) -> None:
    """The new machine has nothing but the empty server of Debian's package."""
    invite, joining = commands("add-or-remove-nodes.md", "Replace a node")
    started = it.sql("n1", "select pg_postmaster_start_time()")
    it.on("n3", "crm_standby", "-v", "on")
    it.on("n3", "crm_resource", "--wait", timeout=300)
    it.on("n3", "sh", "-c", "rm -r /var/lib/vouch/*")
    server_make(it, "n3")
    step(report, it, ("n3",), STOP)
    it.on("n3", "crm_standby", "-v", "off")
    invite_and_join(report, it, "n3", invite, joining)
    report.check("replace: n3 is a synchronous standby again, and the primary was not restarted",
                 it.becomes(lambda: acknowledge(it, 2, 3)) and it.sql("n1", "select pg_postmaster_start_time()") == started)


def remove(report: Report, it: Lab) -> None:
    (member,) = commands("add-or-remove-nodes.md", "Remove a node")
    step(report, it, ("n1",), member)
    report.check("remove: each commit waits for one of two standbys", it.becomes(lambda: acknowledge(it, 1, 2)))
    report.check("remove: the server on n3 is stopped", it.becomes(
        lambda: it.on("n3", "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 1))


def procedures(report: Report) -> None:
    with fresh_lab("mn", "--nodes", "4") as it:
        it.sql("n1", "create table orders as select 1 as id")
        token = scripted(it, "n1", "setup", "--members=n1=10.86.0.11 n2=10.86.0.12 n3=10.86.0.13")["word"]
        for node in NODES[1:]:
            join(it, node, token)
        before = [it.sql(node, "select pg_postmaster_start_time()") for node in NODES[:2]]
        for part in (add, replace, remove):
            part(report, it)
        report.check("nodes: with the server module, n1 and n2 were never restarted",
                     [it.sql(node, "select pg_postmaster_start_time()") for node in NODES[:2]] == before)


if __name__ == "__main__":
    sys.exit(main({"procedures": procedures}))
