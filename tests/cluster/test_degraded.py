#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3: Pacemaker does not restart a cancelled monitor whose last result was degraded, so the agent has it restarted."""
import os
import re
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")
PLACE = "/var/lib/fast"
REJOIN = "/var/lib/vouch/pgsql/rejoin"  # exists until a rejoin is complete


def history(it: Lab, node: str) -> dict[str, str]:
    """Returns the exit code of each entry in the node's history of the database."""
    state = it.on("n1", "cibadmin", "--query", "--xpath", "//node_state[@uname='%s']" % node).stdout
    return dict(re.findall(r'<lrm_rsc_op id="pgsql_(\w+)"[^>]* rc-code="(\d+)"', state))


def is_monitored(it: Lab, node: str) -> bool:
    """The history does not show that, because a cancellation may leave a pending entry."""
    results = it.on(node, "grep", "Result of monitor operation for pgsql", "/var/log/pacemaker/pacemaker.log").stdout
    return "Cancelled" not in results.splitlines()[-1]


def is_degraded(it: Lab, node: str) -> bool:
    return history(it, node).get("last_failure_0") in ("190", "191")


def send(it: Lab, statement: str) -> None:
    """Does not wait, because the commit may be blocked."""
    it.on("n1", "sh", "-c", 'runuser -u postgres -- psql -XAtqd postgres -c "$1" >/dev/null 2>&1 &', "send", statement)


def degrade(it: Lab) -> None:
    """The standbys lack a tablespace's directory and stay down, so the primary's commits are blocked."""
    it.on("n1", "install", "-d", "-o", "postgres", PLACE)
    send(it, "create tablespace fast location '%s'" % PLACE)
    it.wait_for("the standbys are degraded", lambda: is_degraded(it, "n2") and is_degraded(it, "n3"))
    send(it, "create table blocked ()")
    it.wait_for("the primary is degraded", lambda: is_degraded(it, "n1"))


def maintenance(it: Lab, report: Report) -> None:
    started = it.sql("n1", "select pg_postmaster_start_time()")
    it.on("n1", "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    it.wait_for("no server is monitored", lambda: not any(is_monitored(it, node) for node in NODES))
    before = [history(it, node) for node in NODES]
    time.sleep(35)  # The agent checks twice in this time.
    report.check("degraded: the agent cleans up nothing in maintenance mode", [history(it, node) for node in NODES] == before)
    it.on("n3", "install", "-o", "postgres", "-m", "600", "/dev/null", REJOIN)
    it.on("n1", "crm_attribute", "--name", "maintenance-mode", "--delete")
    it.wait_for("n1 and n2 are monitored again", lambda: is_monitored(it, "n1") and is_monitored(it, "n2"))
    time.sleep(32)
    report.check("degraded: the agent cleans up nothing during a rejoin", history(it, "n3") == before[2], history(it, "n3"))
    it.on("n3", "rm", REJOIN)
    report.check("degraded: every server is monitored again after maintenance mode",
                 it.becomes(lambda: all(is_monitored(it, node) for node in NODES)), [history(it, node) for node in NODES])
    report.check("degraded: the primary was not restarted", it.sql("n1", "select pg_postmaster_start_time()") == started)


def watchers(it: Lab) -> list[str]:
    return [node for node in NODES if "degraded" in it.on(node, "ls", "/run/vouch/pgsql", check=False).stdout]


def degraded(report: Report) -> None:
    with lab("dg") as it:
        it.wait_for("a primary with two standbys", lambda: it.promoted() == "n1" and it.streaming("n1") == 2)
        degrade(it)
        maintenance(it, report)
        report.check("degraded: each node has the background job", it.becomes(lambda: watchers(it) == list(NODES)))
        report.check("degraded: the replaced jobs leave no zombies",
                     it.becomes(lambda: all(it.on(node, "pgrep", "--runstates", "Z", "^vouch:", check=False).returncode == 1
                                            for node in NODES)))
        for node in ("n2", "n3"):
            it.on(node, "install", "-d", "-o", "postgres", "-m", "700", PLACE)
        report.check("degraded: the monitors bring the standbys back", it.becomes(lambda: it.streaming("n1") == 2))
        report.check("degraded: the background jobs end afterwards", it.becomes(lambda: not watchers(it)), watchers(it))


if __name__ == "__main__":
    sys.exit(main({"degraded": degraded}))
