#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A setting that needs a restart, by the command of the manual as it stands there, under load (P6-S1, P6-A1): one server
after the other, the primary last. A server that its configuration keeps down stops the command before the primary is
touched. Cut off at any moment, the command is run again and ends well. A lowered setting reaches every node."""
import json
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from crashes import has_outranking_failure, refresh_first_begin, refresh_first_end  # noqa: E402
from labtest import TOP, lab, main  # noqa: E402
from leaving import commands  # noqa: E402
from standbys import counted, started  # noqa: E402

NODES = ("n1", "n2", "n3")
PAGE = os.path.join(TOP, "contrib", "doc", "switchover-and-maintenance.md")
# As the page has it; nobody is there who could be asked.
TYPED = commands("Restart PostgreSQL", 0, PAGE).replace("vouch restart", "vouch --yes restart")


def configure(it, name, value, nodes=NODES):
    for node in nodes:
        it.on(node, "sh", "-c", 'sed -i "/^$1 = /d" $3 && echo "$1 = $2" >> $3', "set", name, value,
              PGDATA + "/postgresql.conf")


def shown(it, name):
    return [it.sql(node, "show " + name) for node in NODES]


def type_it(it, node, check=False):
    return it.on(node, "sh", "-ec", TYPED, check=check, timeout=500)


def all_count(it):
    it.wait_for("both standbys count", lambda: it.promoted() and len(counted(it)) == 2)


def gap(it, what):
    """For the manual's figure; a time never decides."""
    seen = json.loads(it.run("workload", "status", "--json").stdout)
    print("# %s: the longest pause between two acknowledged writes was %.1f s" % (what, seen["longest_gap_s"]), flush=True)


def setting(report, it):
    it.run("workload", "start")
    before = [started(it, node) for node in NODES]
    configure(it, "shared_buffers", "'72MB'")
    done = type_it(it, "n3")
    report.check("restart: one command gives every server the setting", done.returncode == 0 and
                 shown(it, "shared_buffers") == ["72MB"] * 3, done.stdout + done.stderr)
    report.check("restart: each server was started again, and a standby took over",
                 all(started(it, node) != old for node, old in zip(NODES, before)) and it.promoted() != "n1", it.promoted())
    report.check("restart: it said beforehand what it would do", "one at a time: n2 n3 n1." in done.stderr and
                 "Clients cannot write" in done.stderr, done.stderr)
    time.sleep(2)
    gap(it, "a setting that needs a restart")
    it.run("workload", "stop")
    all_count(it)


def mistaken(report, it):
    """P6-A3: what keeps one standby down never gets as far as the primary."""
    primary = it.promoted()
    first = next(node for node in NODES if node != primary)
    before = {node: started(it, node) for node in NODES if node != first}
    configure(it, "shared_buffers", "'much'", [first])
    done = type_it(it, primary)
    report.check("restart: a server that does not start ends the command, and it says what to do",
                 done.returncode != 0 and "Not restarted" in done.stderr, done.stdout + done.stderr)
    report.check("restart: no other server was touched", before == {node: started(it, node) for node in before})
    configure(it, "shared_buffers", "'72MB'", [first])
    it.on(primary, "crm_resource", "--cleanup", "--resource", "pgsql", "--node", first)
    all_count(it)

    configure(it, "shared_buffers", "'much'", [primary])
    done = it.on(first, "vouch", "restart", primary, "--yes", check=False, timeout=300)
    report.check("restart: a former primary that does not start is a failure", done.returncode != 0 and
                 "did not complete on " + primary in done.stderr, done.stdout + done.stderr)
    configure(it, "shared_buffers", "'72MB'", [primary])
    it.on(first, "crm_resource", "--cleanup", "--resource", "pgsql", "--node", primary)
    all_count(it)


def cut_off(report, it):
    """kill -9 before, while and after each server is restarted; then the same is run once more."""
    it.run("workload", "start")
    for number, words in enumerate(("restarting the server", "restarting the server on n3", "no longer accepts writes")):
        configure(it, "shared_buffers", "'%dMB'" % (80 + number))
        it.on("n2", "sh", "-c", 'vouch --yes restart 2>/run/said & until grep -q "$1" /run/said; do kill -0 $! || break; '
              "sleep 0.1; done; kill -9 $!", "cut", words, check=False, timeout=300)
        it.wait_for("there is a primary", lambda: it.promoted() is not None)
        done = type_it(it, "n2")
        report.check("restart: cut off after '%s' and typed again, it ends well" % words, done.returncode == 0 and
                     shown(it, "shared_buffers") == ["%dMB" % (80 + number)] * 3, done.stdout + done.stderr)
        all_count(it)
    it.run("workload", "stop")


def lowered(report, it):
    """PostgreSQL starts no standby with less than its WAL asks for, so the primary has to begin."""
    configure(it, "max_connections", "40")
    done = type_it(it, "n2")
    report.check("restart: a lower max_connections reaches every server by one command", done.returncode == 0 and
                 shown(it, "max_connections") == ["40"] * 3, (done.stdout + done.stderr, shown(it, "max_connections")))
    all_count(it)


def meets_cleanup(report, it):
    """P6-F3: Pacemaker restarts the server again and again, until the command has cleared the reported failure."""
    primary = it.promoted()
    standby = next(node for node in NODES if node != primary)
    before = started(it, standby)
    refresh_first_begin(it, primary, standby)
    done = it.on(primary, "vouch", "--yes", "restart", standby, check=False, timeout=500)
    refresh_first_end(it, primary)
    report.check("restart: a request that meets a cleanup succeeds, and leaves no failure behind", done.returncode == 0 and
                 started(it, standby) != before and not has_outranking_failure(it, primary), done.stdout + done.stderr)
    all_count(it)


def restart(report):
    with lab("rs") as it:
        all_count(it)
        setting(report, it)
        mistaken(report, it)
        lowered(report, it)
        cut_off(report, it)
        meets_cleanup(report, it)
        done = it.on("n1", "vouch", "--yes", "restart", "n9", check=False)
        report.check("restart: a node that is no member is a wrong call", done.returncode == 2, done)
        done = it.run("verify", check=False)
        report.check("restart: nothing acknowledged is lost, never two writable nodes", done.returncode == 0,
                     done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"restart": restart}))
