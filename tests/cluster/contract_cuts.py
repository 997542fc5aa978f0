# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, P6-F2: the power cut in the middle of a change of the contract, at a step
that is held for it. Whoever is asked for next refuses with a reason, or has every
acknowledged write; and the cluster works again afterwards."""
import json
import os
import subprocess
import sys
import time

from labtest import LAB, RATE, TOP, Failed
import vouchlab.lab
import vouchlab.workload

sys.path.append(os.path.join(TOP, "tests", "simulator", "pairs"))
import histories  # noqa: E402
from simulation import vetoes  # noqa: E402

AGENT = "/usr/lib/ocf/resource.d/vouch/postgresql"
# A promotion makes about thirty things durable: the attempt, the grant, the marker, the outcome.
SYNCS = (4, 9, 14, 17, 20, 23, 26, 29)
CUTS = ("announced", "wished", "before-demote", "before-stop", "before-start", "before-promote",
        *("in-promote-%d" % n for n in SYNCS), "after-promote", "confirmed")
# Each client commits this often per second between a decision and the check for lost commits.
RECOVERY_RATE = 2

# Stands in for the agent on the node whose power is about to go: holds one action, before, after or in the middle.
WRAPPER = """#!/bin/sh
hold() {{ echo {cut} > /run/held; exec sleep 100000; }}
[ "$1" != "{before}" ] || hold
if [ "$1" = promote ] && [ {syncs} -gt 0 ]; then
	exec strace -f -o /run/promote.trace -e trace=fsync,fdatasync \\
		-e inject=fsync,fdatasync:signal=SIGSTOP:when={syncs}+ /run/real-agent "$@"
fi
/run/real-agent "$@"
code=$?
[ "$1" != "{after}" ] || hold
exit $code
"""


def show(it, node):
    return json.loads(it.on(node, "vouch", "--output-as=json", "contract", "show").stdout)


class Cluster:
    """A lab, its nodes, and what is asked of it all the time."""

    def __init__(self, it, nodes):
        self.it, self.nodes = it, nodes

    def primary(self):
        """The node that is promoted, once all others stream and count again."""
        connected_by = time.monotonic() + 8

        def ready():
            node = self.it.promoted()
            if node is None:
                return False
            if self.it.streaming(node) < len(self.nodes) - 1:
                if time.monotonic() > connected_by:  # The search for diverged nodes queries every node from every node.
                    self.it.rejoin_forked()
                return False
            seen = show(self.it, node)
            return seen["holder"] == node and sum(m["counts"] for m in seen["members"]) == len(self.nodes) - 1 and \
                self.it.streaming(node) == len(self.nodes) - 1

        try:
            self.it.wait_for("a primary whose standbys all count", ready, 300)
        except Failed as error:
            raise Failed("%s; %s" % (error, self.seen())) from error
        return self.it.promoted()

    def seen(self):
        """For whoever has to find out why: what the nodes say."""
        node = self.it.promoted()
        said = [self.it.on(n, "vouch", "history", "--long", check=False).stdout.strip().splitlines()[:3] for n in self.nodes]
        return json.dumps({"promoted": node, "state": self.it.state(), "history": said,
                           "contract": show(self.it, node) if node else None,
                           "streaming": self.it.sql(node, "select application_name, state from pg_stat_replication")
                           if node else None,
                           "logs": {n: self.it.log_since_start(n)[-1500:] for n in self.nodes}})

    def k(self, node):
        return show(self.it, node)["in_force"]["k"]

    def start(self, node, k):
        return subprocess.Popen([LAB, "--name", self.it.name, "exec", node, "--", "vouch", "--quiet", "--yes", "contract",
                                 "set", "--k=%d" % k], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True)

    def set(self, node, k):
        try:
            return self.it.contract_set(node, "--k=%d" % k).stdout
        except Failed as error:
            raise Failed("%s; %s" % (error, self.seen())) from error


def agent_replace(it, node, cut):
    before = cut[7:] if cut.startswith("before-") else "none"
    syncs = int(cut[11:]) if cut.startswith("in-promote-") else 0
    text = WRAPPER.format(cut=cut, before=before, syncs=syncs, after="promote" if cut == "after-promote" else "none")
    it.on(node, "cp", AGENT, "/run/real-agent")
    it.put(node, "/run/held-agent", text.encode(), "755")
    it.on(node, "mount", "--bind", "/run/held-agent", AGENT)


def is_held(it, node):
    return it.on(node, "sh", "-c", "test -e /run/held || grep -qs 'stopped by SIGSTOP' /run/promote.trace", check=False).returncode == 0


def hold_announced(cluster, node, k):
    """The wish cannot be written down: as if the program had died right after the announcement."""
    cluster.it.on(node, "rm", "-f", "/var/lib/vouch/pgsql/contract-change")
    cluster.it.on(node, "install", "-d", "-o", "postgres", "/var/lib/vouch/pgsql/contract-change/x")
    running = cluster.start(node, k)
    running.communicate(timeout=100)
    cluster.it.on(node, "rm", "-r", "/var/lib/vouch/pgsql/contract-change")


def hold_wished(cluster, node, k):
    cluster.it.on(node, "mount", "--bind", "/bin/false", "/usr/sbin/crm_resource")
    cluster.start(node, k).communicate(timeout=100)


def hold_action(cluster, node, k, cut):
    agent_replace(cluster.it, node, cut)
    running = cluster.start(node, k)
    end = time.monotonic() + 90
    while time.monotonic() < end and running.poll() is None and not is_held(cluster.it, node):
        time.sleep(0.2)
    if running.poll() is None and not is_held(cluster.it, node):
        raise Failed("the change to k = %d was not held at %s" % (k, cut))
    return running


def hold(cluster, node, k, cut):
    """Brings the change to this step, and no further. What is still running is the caller's."""
    if cut == "announced":
        return hold_announced(cluster, node, k)
    if cut == "wished":
        return hold_wished(cluster, node, k)
    if cut == "confirmed":
        cluster.set(node, k)
        return None
    return hold_action(cluster, node, k, cut)


def is_denied(it, node):
    return any(d["outcome"] == "denied" for d in it.decisions(node)[:1])


def ask_again(cluster):
    """As an operator does after a veto, wherever there was one, until the last holder is back far enough to be the one
    that is asked."""
    it = cluster.it
    nodes = [n["node"] for n in it.state()["nodes"]]

    def asked():
        refused = [n for n in nodes if is_denied(it, n)]
        if it.promoted() is None and refused:
            for n in refused:
                it.on(n, "crm_resource", "--cleanup", "--resource", "pgsql", "--node", n, check=False)
            it.run("wait", "promoted", "--timeout", "15", check=False)
        return it.promoted() is not None

    it.wait_for("somebody is promoted after a new request", asked, 240)


def power_off(it, node):
    """A busy machine's power controller may not answer in time; a hand presses again."""
    it.wait_for("%s is off" % node, lambda: it.run("power", "off", node, check=False).returncode == 0, 60)


def newest_attempts(it, nodes):
    """Not their number: `vouch history` shows a hundred records, and a campaign makes more."""
    return [d["request"] for n in nodes for d in it.decisions(n)[:1]]


def answered(cluster, before):
    it, others = cluster.it, before["others"]
    if it.promoted() in others:
        return True
    return newest_attempts(it, others) != before["attempts"] and all(
        d["outcome"] in ("succeeded", "denied", "failed", "aborted_on_crash", "rejected") for n in others for d in it.decisions(n)[:1])


def denials(it, before):
    """Returns the new veto of each remaining node, with its journalled evidence and verdict."""
    found = []
    for node in before["others"]:
        for decision in it.decisions(node)[:1]:
            if decision["outcome"] == "denied" and decision["request"] not in before["attempts"]:
                record = json.loads(it.on(node, "vouch", "--output-as=json", "replay", decision["request"]).stdout)
                found.append({"node": node, "why": decision["why"], **{key: json.loads(record[key]) for key in ("evidence", "verdict")}})
    return found


def vetoed(cluster, report, name, before):
    """Evidence differs between nodes, so another node may be permitted while these checks run. Then there is no veto to return."""
    it = cluster.it
    found = denials(it, before)
    if not found or not all(map(histories.find, found)):  # Such a veto must be temporary.
        it.run("wait", "promoted", "--timeout", "20", check=False)
        found = denials(it, before)
    why = [denial["why"] for denial in found]
    writable = [n for n in before["others"] if it.sql(n, "select pg_is_in_recovery()") != "t"]
    for node in writable:
        report.check("%s: %s accepts writes only with a new permit" % (name, node), it.becomes(lambda: any(
            d["outcome"] == "succeeded" and d["request"] not in before["attempts"] for d in it.decisions(node)[:1])))
    if writable:
        return {}
    report.check("%s: refused, with its reason" % name, why and all("P6" in w for w in why), why)
    pairs = [histories.find(denial) for denial in found]
    report.check("%s: two histories justify the veto" % name, pairs and all(pairs), [vetoes(denial) for denial in found])
    return {"answer": "vetoed", "why": "".join(why[:1])[:160], "histories": min(pairs, default="")}


def nothing_lost(cluster, report, name, node):
    it = cluster.it
    it.run("workload", "stop")
    done = it.run("verify", "--on", node, "--json", check=False)
    seen = json.loads(done.stdout)
    report.check("%s: no acknowledged write is lost, never two writable nodes" % name, done.returncode == 0 and
                 seen["lost"] == 0 and not seen["two_writable"], done.stdout + done.stderr)
    return seen["acknowledged"]


def rate_set(it, rate):
    it.run("workload", "stop")
    it.run("workload", "start", "--rate", str(rate))


def cut(cluster, report, node, k, step):
    """One cut. Where the authority is afterwards, and what came of it."""
    it, old = cluster.it, cluster.k(node)
    name = "contract %d of %d to %d, cut %s" % (old, len(cluster.nodes), k, step)
    before = {"others": [n for n in cluster.nodes if n != node]}
    it.run("workload", "start", "--rate", str(RATE))
    it.wait_for("the clients commit", lambda: vouchlab.workload.figures(vouchlab.lab.Lab(it.name))["acknowledged"])
    running = hold(cluster, node, k, step)
    before["attempts"] = newest_attempts(it, before["others"])
    power_off(it, node)
    if running:
        running.communicate(timeout=60)
    time.sleep(1.5 * len(cluster.nodes))  # Corosync and the fencing take about this long.
    it.wait_for("somebody was asked", lambda: answered(cluster, before), 150)
    veto = {} if it.promoted() in before["others"] else vetoed(cluster, report, name, before)
    it.run("power", "on", node)
    rate_set(it, RECOVERY_RATE)
    it.wait_for("%s runs again" % node, lambda: it.runs(node), 150)
    if veto:
        ask_again(cluster)
    node = cluster.primary()
    acknowledged = nothing_lost(cluster, report, name, node)
    result = {"from": old, "to": k, "cut": step, "answer": "permitted", "then": cluster.k(node),
              "acknowledged": acknowledged, "why": "", **veto}
    print("# " + json.dumps(result), flush=True)
    return node, result


def all_cuts(count):
    return [(a, b, step) for a in range(count) for b in range(count) if a != b for step in CUTS]


def walk(cluster, report, left, results, seconds):
    """Cuts in an order that seldom has to change the contract in between. Moves from `left` to `results` until the time
    is over."""
    end = time.monotonic() + seconds
    node = cluster.primary()
    while left and time.monotonic() < end:
        k = cluster.k(node)
        here = [w for w in left if w[0] == k]
        if not here:
            cluster.set(node, left[0][0])
            node = cluster.primary()
            continue
        node, result = cut(cluster, report, node, here[0][1], here[0][2])
        left.remove(here[0])
        results.append(result)


def summary(results, left):
    permitted = sum(r["answer"] == "permitted" for r in results)
    return "%d cuts, %d permitted, %d vetoed, %d left; %d writes acknowledged" % (
        len(results), permitted, len(results) - permitted, len(left), results[-1]["acknowledged"] if results else 0)


def nodes_of(count):
    return tuple("n%d" % n for n in range(1, count + 1))
