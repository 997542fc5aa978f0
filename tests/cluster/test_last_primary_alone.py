#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, P6-F1: the last primary's own server crashes while no other one can answer. With all its WAL, and with no
later promotion in the CIB, it writes again by itself."""
import os
import sys
from typing import Callable

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402
from policies import Pair  # noqa: E402

DATA = "/var/lib/postgresql/vouch"


def kill(it: Lab, node: str) -> None:
    it.on(node, "sh", "-c", "kill -9 $(head -n 1 %s/postmaster.pid)" % DATA)


def kill_before_probe(it: Lab, node: str) -> None:
    """Pacemaker starts the server without a stop, as when a crash meets the cleanup after a change of the contract."""
    pair = Pair(it)
    pair.idle(node)
    it.on(node, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    pair.idle(node)
    kill(it, node)
    it.on(node, "crm_resource", "--refresh", "--resource", "pgsql", "--node", node)
    pair.idle(node)
    it.on(node, "crm_attribute", "--name", "maintenance-mode", "--delete")


def goes_on(it: Lab, report: Report, what: str, node: str, crash: Callable[[Lab, str], None] = kill) -> None:
    """The server is another one, and takes writes."""
    it.sql(node, "create table crashed()")
    before = it.sql(node, "select pg_postmaster_start_time()")
    crash(it, node)
    report.check("%s: %s writes again by itself" % (what, node), it.becomes(
        lambda: it.promoted() == node and it.sql(node, "select pg_postmaster_start_time()") != before and
        it.sql(node, "drop table crashed; select 1") == "1"), it.on(node, "vouch", "explain", check=False).stdout)
    done = it.on(node, "vouch", "explain", "--proof", check=False)
    report.check("%s: the explanation says why" % what, "no later promotion is recorded" in done.stdout, done.stdout + done.stderr)


def two(report: Report) -> None:
    """One of two nodes is off for repair."""
    with lab("l2", "--nodes", "2") as it:
        it.wait_for("the standby streams", lambda: it.all_stream(1))
        primary = it.promoted()
        other = "n2" if primary == "n1" else "n1"
        pair = Pair(it)
        pair.choose("without_standby", "continue")
        it.run("power", "off", other)
        it.run("wait", "offline", "--node", other)
        pair.lowered(primary)
        report.check("the policy lowers the contract", it.becomes(lambda: pair.metric(primary, "contract_lowered") == 1))
        it.wait_for("the policy has ended", lambda: it.on(primary, "pgrep", "-x", "vouch:policy", check=False).returncode)
        pair.idle(primary)
        it.contract_set(primary, "--k=0", "--reason=repair")
        it.wait_for("%s is the primary again" % primary, lambda: it.promoted() == primary)
        report.check("an operator's contract replaces the policy's", pair.metric(primary, "contract_lowered") == 0)
        goes_on(it, report, "one of two nodes is off", primary)
        goes_on(it, report, "a probe finds the crash", primary, kill_before_probe)


def three(report: Report) -> None:
    """The others' machines are there, and their servers cannot start."""
    with lab("l3") as it:
        it.wait_for("both standbys stream", it.all_stream)
        primary = it.promoted()
        others = [node for node in ("n1", "n2", "n3") if node != primary]
        it.contract_set(primary, "--k=0", "--reason=repair")
        it.wait_for("both standbys stream", it.all_stream)
        for node in others:
            it.on(node, "mv", DATA + "/global/pg_control", DATA + "/global/away")
            kill(it, node)
        for node in others:
            it.wait_for("%s is given up" % node, lambda n=node: it.on(
                n, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 1)
        goes_on(it, report, "no other server starts", primary)


if __name__ == "__main__":
    sys.exit(main({"two": two, "three": three}))
