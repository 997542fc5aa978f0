#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""`vouch member` is cut off in the middle, by kill -9 or with the power of its node, while clients write. The same is run
again, where the primary is then, and ends well (P6-S1). And a node that is on no list any more, and that only the contract
binds, is removed by the same command.

usage: test_members_cut.py [members|power|bound]"""
import os
import re
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PATIENCE_S, lab, main  # noqa: E402
from standbys import counted, listed, stopped  # noqa: E402

ADDRESS = {"n1": "10.86.0.11", "n2": "10.86.0.12", "n3": "10.86.0.13"}

# The line that names the step ends the command, or with "power" the whole node.
CUT = """
rm -f /run/cut; mkfifo /run/cut
vouch --yes member "$1" "$2" >/run/cut 2>&1 &
while read -r line; do
    case $line in *"$3"*) kill -9 $!; echo "$line"; exit 0 ;; esac
done </run/cut
exit 1
"""


def primary(it):
    it.wait_for("there is a primary", lambda: it.promoted() is not None)
    return it.promoted()


def all_follow(it, count):
    """A command that changes the contract wants to see the standbys that keep it."""
    it.wait_for("%d standbys count" % count, lambda: it.streaming(primary(it)) == count and len(counted(it)) == count)


def do_as_told(it, refusal):
    """The refusal names each member that cannot follow, and what to run there. And a primary cannot remove itself."""
    for node in re.findall(r"(?s)cannot remove itself\..*\svouch switchover (\w+)", refusal):
        it.on(primary(it), "vouch", "--yes", "switchover", node, check=False, timeout=300)
    for node in re.findall(r"\b(n\d)(?:, run:\s+|:\s+|: has diverged, and needs ')vouch rejoin", refusal):
        it.on(node, "vouch", "--yes", "rejoin", check=False, timeout=300)


def typed_again(it, *words):
    """Returns the result; what a refusal asks for is done, and the command is run once more."""
    end = time.monotonic() + PATIENCE_S
    while True:
        done = it.on(primary(it), "vouch", "--yes", "member", *words, check=False, timeout=300)
        if done.returncode == 0 or time.monotonic() > end:
            return done
        print("# typed again, since: %s" % done.stderr.strip().splitlines()[-1], flush=True)
        do_as_told(it, done.stderr)
        time.sleep(2)


def streams_again(it):
    """The former primary may return diverged after the removal has ended. Then only status asks for the rejoin."""
    do_as_told(it, it.on(primary(it), "vouch", "status", check=False).stdout)
    return it.streaming(primary(it)) == 1


def arranged(it, wanted, count):
    return sorted(listed(it)) == sorted(wanted) and len(counted(it)) == count


def cut(report, it, verb, step):
    node, who = primary(it), "n3" if verb == "remove" else "n3=" + ADDRESS["n3"]
    done = it.on(node, "bash", "-c", CUT, "cut", verb, who, step, check=False, timeout=300)
    name = "members: %s, cut off at '%s'" % (verb, step)
    if not report.check(name, done.returncode == 0, done.stdout + done.stderr):
        return
    done = typed_again(it, verb, who)
    wanted = ("n1", "n2") if verb == "remove" else ("n1", "n2", "n3")
    it.wait_for("the list and the contract are as they were asked for", lambda: arranged(it, wanted, len(wanted) - 1))
    report.check(name + ": typed again, it ends well", done.returncode == 0 and stopped(it, "n3") == (verb == "remove"),
                 done.stdout + done.stderr)
    all_follow(it, len(wanted) - 1)


def verified(report, it, what):
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    report.check("members: %s: nothing acknowledged is lost, never two writable nodes" % what, done.returncode == 0,
                 done.stdout + done.stderr)


def members(report):
    with lab("mc") as it:
        all_follow(it, 2)
        it.run("workload", "start")
        cut(report, it, "remove", "server to stop")
        cut(report, it, "add", "Pacemaker is restarting PostgreSQL")
        verified(report, it, "cut off by kill -9")


def power(report):
    """The primary's node loses its power while it removes a member. Another one goes on."""
    with lab("mp") as it:
        all_follow(it, 2)
        it.run("workload", "start")
        step = "Pacemaker is restarting PostgreSQL"
        node = primary(it)
        leaver = next(n for n in ("n3", "n2", "n1") if n != node)
        done = it.on(node, "bash", "-c", CUT, "cut", "remove", leaver, step, check=False, timeout=300)
        it.run("power", "off", node)
        # The cluster switches it off once more, which must not come after this.
        it.run("wait", "promoted", "--not", node)
        it.run("power", "on", node)
        done = typed_again(it, "remove", leaver)
        name = "members: the power is cut at '%s'" % step
        report.check(name + ": typed again, it ends well", done.returncode == 0 and leaver not in listed(it),
                     done.stdout + done.stderr)
        it.wait_for("the former primary streams", lambda: streams_again(it))
        all_follow(it, 1)
        done = typed_again(it, "add", "%s=%s" % (leaver, ADDRESS[leaver]))
        report.check(name + ": and the member joins again", done.returncode == 0, done.stdout + done.stderr)
        all_follow(it, 2)
        verified(report, it, "cut off with the node")


def bound(report):
    """Taken off the list by hand, n3 goes on to be bound by the contract, until the command lets it go."""
    with lab("mb") as it:
        all_follow(it, 2)
        it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "members", "--parameter-value",
              "n1=10.86.0.11 n2=10.86.0.12")
        it.wait_for("its server is stopped", lambda: stopped(it, "n3"))
        before = it.sql("n1", "show synchronous_standby_names")
        done = it.on("n1", "vouch", "--yes", "member", "remove", "n3", check=False, timeout=200)
        after = it.sql("n1", "show synchronous_standby_names")
        report.check("members: a node that only the contract binds is removed", done.returncode == 0 and "n3" in before and
                     "n3" not in after and it.becomes(lambda: counted(it) == ["n2"]), (done.stdout + done.stderr, before, after))
        slots = it.sql("n1", "select count(*) from pg_replication_slots where slot_name = 'vouch_n3'")
        report.check("members: and no log is kept for it", slots == "0", slots)
        done = it.on("n1", "vouch", "--yes", "member", "remove", "n3", check=False, timeout=200)
        report.check("members: typed again, there is nothing to do", done.returncode == 0 and "is not a member" in done.stdout,
                     done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"bound": bound, "members": members, "power": power}))
