#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F2: the agent behind the guard hangs in a promotion that was permitted, and its time runs out. Where the server was
promoted by then, the promotion counts; where it was not, the reason reports that and the command to run, and that is
enough."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import NODES  # noqa: E402
from guarded import counting, migration, packages  # noqa: E402
from labtest import lab, main  # noqa: E402

# Holds PAF's promote for ever: before it does anything, or while its pg_ctl promotes the server.
HOLDER = """
until held=$(pgrep -f 'pgsqlms promote'); do :; done
[ "$1" = asked ] || until pgrep -f 'pg_ctl.* promote'; do :; done
kill -STOP $held && echo $held >/tmp/held
"""
LATE = re.compile(r"heartbeat:pgsqlms timed out: promote was terminated after \d+\.\d s")
REMEDY = "crm_resource --cleanup --resource pgsql"


def held(it, moment, old, new):
    """Asks new for the promotion, and has PAF hang in it."""
    it.put(new, "/tmp/holder", HOLDER.encode(), "755")
    it.on(new, "sh", "-c", "rm -f /tmp/held; setsid sh /tmp/holder %s >/dev/null 2>&1 </dev/null &" % moment)
    before = len(it.decisions(new))
    it.on(old, "crm_resource", "--move", "--resource", "pgsql-clone", "--promoted", "--node", new)
    it.wait_for("PAF hangs", lambda: it.on(new, "test", "-s", "/tmp/held", check=False).returncode == 0)
    it.wait_for("the attempt of %s ended" % new, lambda: len(it.decisions(new)) > before)
    return it.decisions(new)[0]


def fenced(it):
    return it.on("n3", "stonith_admin", "--history", "*").stdout.strip()


def whole(it, report, name, fencings):
    """Writes go on, nothing that was acknowledged is missing, and no node was fenced."""
    rows = max(counting(it, node) for node in NODES)
    it.wait_for("writes go on", lambda: it.promoted() and counting(it, it.promoted()) > rows + 50)
    done = it.run("verify", check=False)
    report.check("%s: nothing is lost, never two writable nodes" % name, done.returncode == 0, done.stdout + done.stderr)
    report.check("%s: nothing was fenced" % name, fenced(it) == fencings, fenced(it))


def before_promoting(it, report):
    name, fencings = "guard, PAF hangs before it promotes", fenced(it)
    outcome = held(it, "asked", "n1", "n2")
    report.check("%s: the history names the timeout, and what to type" % name, outcome["outcome"] == "failed" and
                 LATE.search(outcome["why"]) and REMEDY in outcome["why"], outcome)
    told = it.on("n2", "vouch", "explain", "--proof").stdout
    report.check("%s: vouch explain names it" % name, "pgsqlms timed out" in told, told)
    it.wait_for("Pacemaker knows", lambda: "pgsql promote on n2" in it.run("crm_mon").stdout)
    shown = it.run("crm_mon").stdout
    report.check("%s: crm_mon names it, and what to type" % name, LATE.search(shown) and REMEDY in shown, shown)
    print("# writable before the cleanup: %s" % it.promoted(), flush=True)
    it.on("n2", *REMEDY.split())
    it.wait_for("n2 is promoted after the cleanup", lambda: it.promoted() == "n2")
    whole(it, report, name, fencings)


def while_promoting(it, report):
    """What follows a promotion has its time left: otherwise a server that works would be taken back."""
    name, fencings = "guard, PAF hangs while the server is promoted", fenced(it)
    outcome = held(it, "promoting", "n2", "n1")
    report.check("%s: the promotion counts" % name, outcome["outcome"] == "succeeded", outcome)
    started = it.sql("n1", "select pg_postmaster_start_time()")
    whole(it, report, name, fencings)
    it.wait_for("Pacemaker looked at it", lambda: "Promoted: [ n1 ]" in it.run("crm_mon").stdout)
    report.check("%s: the server went on" % name, it.promoted() == "n1" and
                 it.sql("n1", "select pg_postmaster_start_time()") == started, it.run("crm_mon").stdout)


def late(report):
    packages()
    with lab("gl", "--agent=paf", "--sync-k", "0") as it:
        it.run("workload", "start")
        it.wait_for("writes are acknowledged", lambda: counting(it, "n1") > 200)
        migration(it, report)
        before_promoting(it, report)
        while_promoting(it, report)


if __name__ == "__main__":
    sys.exit(main({"late": late}))
