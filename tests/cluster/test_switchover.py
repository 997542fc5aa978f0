#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Faults 41, 42 and 43 with the asynchronous contract, under load: a planned
switchover by seal, a killed postmaster by the same holder, and the whole
cluster powered off and on; and a standby that Pacemaker prefers in vain. Nothing acknowledged is lost in any of them. And under
maintenance the cluster stack is started anew, and no server notices."""
import os
import re
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from commands_campaign import START, STOP  # noqa: E402
from labtest import lab, main  # noqa: E402


def holds(verdict, rule):
    return any(f["rule"] == rule and f["outcome"] == "holds" for f in verdict["findings"])


def newest(it, node, count):
    """The newest verdict of a node, once it has made `count` attempts."""
    it.wait_for("%s was asked" % node, lambda: len(it.decisions(node)) >= count, 90)
    return it.verdict(node)


def writes_again(it, what):
    it.wait_for(what, lambda: it.promoted() is not None, 90)
    time.sleep(4)


def switchover(it, report):
    it.on("n1", "crm_standby", "--node", "n1", "--update", "on")
    it.run("wait", "promoted", "--not", "n1", "--timeout", "90")
    time.sleep(4)
    new = it.promoted()
    verdict = newest(it, new, 1)
    report.check("switchover: permitted", verdict["decision"] == "permit", verdict["why"])
    report.check("switchover: covered by that exact sealed record", holds(verdict, 510), verdict["findings"])
    report.check("switchover: the holder is excluded by its seal or its stop",
                 holds(verdict, 320) or holds(verdict, 340), verdict["findings"])
    it.on("n1", "crm_standby", "--node", "n1", "--delete")
    it.wait_for("n1 is back as a standby", lambda: it.sql("n1", "select pg_is_in_recovery()") == "t", 60)
    done = it.run("verify", check=False)
    report.check("switchover: nothing lost, never two writable nodes", done.returncode == 0, done.stdout + done.stderr)
    return new


def named(it, report):
    """P6-A3: a machine may call itself otherwise than the cluster does. All that follows is typed on such machines."""
    for node, host in (("n1", "N1.example.org"), ("n2", "N2"), ("n3", "db-c")):
        it.on(node, "hostname", host)
        done = it.on(node, "vouch", "doctor", check=False)
        report.check("names: vouch on %s knows which member it is" % host, done.returncode != 2 and
                     not re.search("'members'|parameter members", done.stdout + done.stderr), done.stdout + done.stderr)
    it.on("n3", "hostname", "n3.example.org")  # the database's user cannot ask the cluster


def wishes(it, node):
    return it.on(node, "cibadmin", "--query", "--xpath", "//rsc_location", check=False).stdout.count("cli-")


HOOKS = "/etc/vouch/pgsql.hooks/"
HOOK = b"""#!/bin/sh
echo "${0##*/} $1 $VOUCH_PRIMARY $(id -run) $(psql -XAtc 'select pg_is_in_recovery()')" >>/run/postgresql/hooked
exit 1
"""


def hooks_install(it, nodes):
    for node in nodes:
        it.on(node, "install", "-d", HOOKS)
        for name, mode in (("fails", "755"), ("writable", "775"), ("foreign", "755"), ("saved~", "755")):
            it.put(node, HOOKS + name, HOOK, mode)
        it.on(node, "chown", "postgres", HOOKS + "foreign")


def hooks_check(it, report, old, new):
    def calls(node):
        return set(it.on(node, "cat", "/run/postgresql/hooked").stdout.splitlines())

    it.wait_for("the hooks have run", lambda: calls(new) and any("after-stop" in call for call in calls(old)))
    report.check("hooks: each event runs in its place, never as root, and only from a file that no other user can change",
                 calls(old) == {"fails before-stop %s postgres f" % new, "fails after-stop %s postgres t" % new} and
                 calls(new) == {"fails after-promote %s postgres f" % new}, (calls(old), calls(new)))
    said = it.on(old, "vouch", "doctor", check=False).stdout
    report.check("hooks: doctor names a hook that is not run", "other than root can change " + HOOKS in " ".join(said.split()), said)
    for node in (old, new):
        it.on(node, "rm", "-r", HOOKS)


def typed(it, report, node):
    """vouch switchover: one command there and back, what it refuses, and what becomes of a refused promotion."""
    other = next(n for n in ("n2", "n3") if n != node)
    ask = ("vouch", "--quiet", "--yes", "switchover")
    third = next(n for n in ("n1", "n2", "n3") if n not in (node, other))
    ban = ("crm_resource", "--resource", "pgsql-clone", "--node", third)
    it.on(node, *ban, "--ban", "--promoted")
    it.sql(node, "select pg_create_physical_replication_slot('backup')")
    hooks_install(it, (node, other))
    done = it.on(node, "vouch", "--yes", "switchover", other, timeout=200, check=False)
    report.check("vouch switchover: what users would miss on the next primary is said before",
                 "replication slot backup does not exist on %s" % other in done.stderr, done.stderr)
    log = it.on(node, "cat", "/var/log/postgresql/vouch.log").stdout
    asked, stop = log.rfind("checkpoint starting: immediate force wait"), log.rfind("received fast shutdown request")
    report.check("vouch switchover: the primary writes out what it has before clients have to wait", 0 <= asked < stop,
                 log[-3000:])
    report.check("vouch switchover: it ends when the standby is the primary", done.returncode == 0 and
                 it.promoted() == other, (done, it.promoted()))
    report.check("vouch switchover: its wish is taken back, and an operator's ban is not", wishes(it, node) == 1)
    hooks_check(it, report, node, other)
    it.on(node, *ban, "--clear")
    done = it.on("n1", *ask, other, check=False)
    report.check("vouch switchover: what is so already is a success", done.returncode == 0 and
                 "already" in done.stdout, done)
    done = it.on("n1", *ask, "n9", check=False)
    report.check("vouch switchover: a node that is no member is a wrong call", done.returncode == 2, done)
    it.wait_for("%s follows" % node, lambda: it.streaming(other) == 2)
    it.replay_halt(node)
    done = it.on(other, *ask, node, timeout=200, check=False)
    report.check("vouch switchover: a refused promotion is told", done.returncode == 1 and "explain" in done.stderr, done)
    report.check("vouch switchover: and the former primary is promoted again", it.promoted() == other and
                 wishes(it, node) == 0, it.promoted())
    it.replay_go_on(node)
    done = it.run("verify", check=False)
    report.check("vouch switchover: nothing lost, never two writable nodes", done.returncode == 0,
                 done.stdout + done.stderr)
    return other


def moved(it, report, primary):
    """P6-F3: Pacemaker is told to prefer a standby that cannot take over, and goes on preferring it."""
    node = next(n for n in ("n1", "n2", "n3") if n != primary)
    it.wait_for("both standbys follow", lambda: it.streaming(primary) == 2)
    it.replay_halt(node)
    before = len(it.decisions(node))
    it.on(primary, "crm_resource", "--resource", "pgsql-clone", "--move", "--node", node, "--promoted")
    newest(it, node, before + 1)
    writes_again(it, "there is a primary")
    time.sleep(15)  # more than one monitor
    report.check("moved: a standby that cannot take over is asked once, and the former primary goes on",
                 it.promoted() == primary and len(it.decisions(node)) == before + 1, (it.promoted(), it.decisions(node)))
    it.on(primary, "crm_resource", "--resource", "pgsql-clone", "--clear")
    it.replay_go_on(node)


def health(it, report, primary):
    """What a load balancer is told, by the database's user, as systemd runs it."""
    standby = next(n for n in ("n1", "n2", "n3") if n != primary)
    for node, path, wanted in ((primary, "/primary", 200), (primary, "/replica", 503), (standby, "/primary", 503),
                               (standby, "/replica?lag=64MB", 200)):
        said = it.on(node, "runuser", "-u", "postgres", "--", "sh", "-c",
                     'printf "GET %s HTTP/1.0\\r\\n\\r\\n" "$1" | vouch health --http', "ask", path, check=False).stdout
        report.check("health: %s on the %s is %d" % (path, "primary" if node == primary else "standby", wanted),
                     said.startswith("HTTP/1.1 %d " % wanted), said)
    lag = it.on(standby, "vouch", "metrics").stdout
    report.check("health: the metrics have each standby's lag", lag.count("\nreplication_lag_bytes{") == 2, lag)


def killed(it, report, node):
    before = len(it.decisions(node))
    it.on(node, "sh", "-c", "kill -9 $(head -n 1 /var/lib/postgresql/vouch/postmaster.pid)")
    verdict = newest(it, node, before + 1)
    report.check("killed postmaster: the same holder is promoted again",
                 verdict["decision"] == "permit" and holds(verdict, 530), verdict["why"])
    writes_again(it, "writes after the crash")
    report.check("killed postmaster: by the same node", it.promoted() == node, it.promoted())
    done = it.run("verify", check=False)
    report.check("killed postmaster: nothing lost, never two writable nodes", done.returncode == 0,
                 done.stdout + done.stderr)


def maintained(it, report, primary):
    """P6-A3: nobody asks, nobody is demoted: what goes on says how eligible it is when the cluster looks for it."""
    nodes = ("n1", "n2", "n3")
    it.on(primary, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    it.run("wait", "idle", "--timeout", "30")
    began = {n: it.sql(n, "select pg_postmaster_start_time()") for n in nodes}
    attempts = it.attempts(nodes)
    for words in (STOP, START):
        for n in nodes:
            it.on(n, "sh", "-c", words, timeout=120)
    it.wait_for("everybody is online", lambda: sum(
        n["cluster"].startswith("online") for n in it.state()["nodes"]) == len(nodes), 120)
    it.run("wait", "idle", "--timeout", "60")
    it.on(primary, "crm_attribute", "--name", "maintenance-mode", "--update", "false")
    time.sleep(3)
    it.run("wait", "idle", "--timeout", "60")
    report.check("maintenance: the stack was started anew, the primary is the same, nobody was asked",
                 it.promoted() == primary and it.attempts(nodes) == attempts, (it.promoted(), it.attempts(nodes), attempts))
    report.check("maintenance: no server was started again", began == {
        n: it.sql(n, "select pg_postmaster_start_time()") for n in nodes}, began)


def all_online(it):
    """For wait_for. Two nodes have quorum, and fence a third that boots too slowly. That node is powered on again."""
    nodes = it.state()["nodes"]
    for one in nodes:
        if one["power"] != "on":
            it.run("power", "on", one["node"])
    return all(one["power"] == "on" and one["cluster"].startswith("online") for one in nodes)


def all_off(it, report, node):
    it.run("workload", "stop")
    attempts = {n: len(it.decisions(n)) for n in ("n1", "n2", "n3")}
    for n in ("n1", "n2", "n3"):
        it.run("power", "off", n)
    # With k=0, the last primary must not be the node that is fenced for booting too slowly.
    for n in sorted(("n1", "n2", "n3"), key=lambda n: n != node):
        it.run("power", "on", n)
    it.wait_for("all nodes are online", lambda: all_online(it))
    it.run("wait", "promoted", "--timeout", "120", timeout=150)
    report.check("all off and on: the last holder is promoted", it.promoted() == node, it.promoted())
    others = [n for n in attempts if n != node and
              any(d["outcome"] == "succeeded" for d in it.decisions(n)[:len(it.decisions(n)) - attempts[n]])]
    report.check("all off and on: nobody else was permitted", not others, others)
    done = it.run("verify", check=False)
    report.check("all off and on: nothing lost", done.returncode == 0, done.stdout + done.stderr)


def planned(report):
    with lab("sw", "--sync-k", "0") as it:
        it.run("workload", "start")
        time.sleep(4)
        named(it, report)
        node = typed(it, report, switchover(it, report))
        moved(it, report, node)
        health(it, report, node)
        killed(it, report, node)
        maintained(it, report, node)
        all_off(it, report, node)


if __name__ == "__main__":
    sys.exit(main({"switchover": planned}))
