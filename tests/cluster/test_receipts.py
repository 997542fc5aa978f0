#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Two nodes, and the primary's node is the DC. The contract is lowered. Just before the grant, the standby's link begins to
drop large packets, so the node stays a member of Corosync but receives no grant. Then the primary loses power.
No acknowledged commit may be lost. A failed promotion, a fenced standby and a veto are all correct.

The same must hold for a switchover with k=0, whose grant the former primary misses.

A receipt that is only late must not turn a restart of the primary into a switchover.

usage: test_receipts.py [policy] [command] [switchover] [late]"""
import contextlib
import os
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import stops  # noqa: E402
from labtest import lab, main  # noqa: E402
from policies import NODES, Pair, other  # noqa: E402
from stops import STEPS  # noqa: E402
from witnessing import roles  # noqa: E402
from vouchlab import machine, verify  # noqa: E402
from vouchlab.lab import Lab  # noqa: E402
from vouchlab.system import wait_for  # noqa: E402

# Corosync's default timeouts.
COROSYNC = "\n".join([
    "totem {", "version: 2", "cluster_name: vouch-lab", "transport: knet", "crypto_cipher: aes256", "crypto_hash: sha256", "}",
    "nodelist {", *("node {\nname: n%d\nnodeid: %d\nring0_addr: 10.86.0.1%d\n}" % (n, n, n) for n in (1, 2)), "}",
    "quorum {", "provider: corosync_votequorum", "two_node: 1", "}", ""])
# How long the cluster gets for a change or a promotion that it may also refuse.
CHANCE_S = 60


def settle(two):
    two.idle(roles(two.it)[0])


@contextlib.contextmanager
def pair(stage, *options, primary_is_dc=True):
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(COROSYNC)
        file.flush()
        with lab("rcpt", "--nodes", "2", "--frugal", "--corosync-conf", file.name, *options, stage=stage) as it:
            two, dc = Pair(it), it.state()["coordinator"]
            wanted = dc if primary_is_dc else other(dc)
            settle(two)
            if two.primary() != wanted:
                it.on(dc, "vouch", "--yes", "switchover", wanted, timeout=150)
                settle(two)
            yield two


def acknowledged(it):
    return len(verify.acknowledged(Lab(it.name)))


def has_power(it, node):
    return machine.has_power(Lab(it.name), node)


def lower_unnoticed(two, primary, how):
    it, standby = two.it, other(primary)
    stops.arm(it, primary, STEPS["approved"])
    it.on(primary, "crm_standby", "--node", standby, "--update", "on")
    if how == "command":
        two.until("the standby is stopped", lambda: it.streaming(primary) == 0)
        two.idle(primary)
        it.on(primary, "sh", "-c", "setsid -f vouch --yes contract set --k=0 --reason=maintenance >/tmp/lower 2>&1")
    promote_unnoticed(two, primary)


def promote_unnoticed(two, primary):
    it, standby = two.it, other(primary)
    two.until("the promotion is approved", lambda: stops.stopped(it, [primary]))
    it.run("drop", standby, "--direction", "in", "--larger-than", "600")
    it.run("drop", standby, "--port", "5432", "--peer", primary)
    before = acknowledged(it)
    stops.disarm(it, primary)
    stops.go_on(it, primary)
    wait_for(lambda: acknowledged(it) >= before + 5 or not has_power(it, primary), CHANCE_S)
    print("# %s acknowledged %d commits alone; fenced: %s" % (
        primary, acknowledged(it) - before, " ".join(node for node in NODES if not has_power(it, node)) or "no node"), flush=True)


def is_promoted_alone(two, standby):
    it = two.it
    if not has_power(it, standby):
        return False
    two.fenced(other(standby))
    earlier = len(it.decisions(standby))
    two.until("the standby mode has ended", lambda: it.on(standby, "crm_standby", "--node", standby, "--update", "off"))
    wait_for(lambda: it.promoted() or len(it.decisions(standby)) > earlier, CHANCE_S, every=1)
    return it.promoted() == standby


def bring_back(two, standby):
    for node in NODES:
        two.it.run("power", "on", node)
    two.it.run("wait", "online")
    two.it.on(standby, "crm_standby", "--node", standby, "--update", "off")
    two.primary()


def missed_grant(report, how):
    moves = how == "switchover"
    with pair(stops.stage_with_stops("receipts-" + how), "--sync-k", "0" if moves else "1", primary_is_dc=not moves) as two:
        it, primary = two.it, two.primary()
        if how == "policy":
            two.choose("without_standby", "continue")
            two.choose("rejoin", "automatic")
        it.run("workload", "start", "--clients", "1", "--rate", "10")
        two.until("the client commits", lambda: acknowledged(it))
        if moves:
            primary = other(primary)
            stops.arm(it, primary, STEPS["approved"])
            it.on(primary, "sh", "-c", "setsid -f vouch --yes switchover %s >/tmp/move 2>&1" % primary)
            promote_unnoticed(two, primary)
        else:
            lower_unnoticed(two, primary, how)
        it.run("power", "off", primary)
        it.run("heal")
        if is_promoted_alone(two, other(primary)):
            print("# the standby was promoted", flush=True)
        else:
            print("# the standby was not promoted, so the former primary returns", flush=True)
            bring_back(two, other(primary))
        it.run("workload", "stop")
        # A policy may be restarting the primary. Exit status 3 means that nothing could be compared.
        done = two.until("the commits are compared", lambda: (run := it.run("verify", check=False)).returncode != 3 and run)
        report.check("by %s: no acknowledged commit is lost when the standby misses the grant" % how,
                     done.returncode == 0, done.stdout + done.stderr)


def late(report):
    with lab("late", "--frugal", stage=stops.stage_with_stops("receipts-late")) as it:
        it.sql("n1", "create unlogged table cache as select generate_series(1, 3000)")
        it.run("wait", "idle")
        slow, earlier = "n2" if it.state()["coordinator"] == "n3" else "n3", len(it.decisions("n1"))
        stops.arm(it, "n1", STEPS["approved"])
        it.on("n1", "sh", "-c", "setsid -f vouch --yes contract set --k=2 --reason=test >/tmp/raise 2>&1")
        it.wait_for("the promotion is approved", lambda: stops.stopped(it, ["n1"]))
        it.on(slow, "pkill", "-STOP", "pacemaker-based")
        stops.disarm(it, "n1")
        stops.go_on(it, "n1")
        it.wait_for("the promotion has ended", lambda: len(it.decisions("n1")) > earlier)
        report.check("late: no node is promoted without the receipt", it.promoted() is None)
        it.on(slow, "pkill", "-CONT", "pacemaker-based")
        it.wait_for("there is a primary", it.promoted)
        report.check("late: the unlogged table keeps its rows", it.sql(it.promoted(), "select count(*) from cache") == "3000", it.promoted())


if __name__ == "__main__":
    sys.exit(main({**{how: lambda report, how=how: missed_grant(report, how) for how in ("policy", "command", "switchover")}, "late": late}))
