#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Each report claims "no data loss" for an ordinary failover. It names the exception for a session's own synchronous_commit, and for
unlogged tables."""
import json
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, lab, main  # noqa: E402

NODES = ("n1", "n2")
CLAIM = re.compile(r'without data loss|no data loss|(and no|No) acknowledged commit is (lost|missing)\.')


def vouch(it, node, *words):
    return it.on(node, "vouch", *words, check=False).stdout


def newest(it, node):
    events = [one for one in json.loads(vouch(it, node, "--output-as=json", "history")) if one["type"] == "event"]
    return max(events, key=lambda one: int(one.get("epoch", 0)))


def settle(it):
    it.wait_for("a failover is possible", lambda: all("can take over" in vouch(it, node, "status") for node in NODES))
    it.on("n1", "crm_resource", "--wait", timeout=300)


def replace(it, action):
    """Returns the primary of the next epoch."""
    epoch = int(it.sql("n1", "select max(epoch) from pg_vouch.epoch"))
    action(it.promoted())
    it.wait_for("both nodes have the next epoch", lambda: all(
        int(it.sql(node, "select max(epoch) from pg_vouch.epoch") or 0) > epoch for node in NODES))
    settle(it)
    return it.promoted()


def crash(it, before=lambda node: None):
    def kill(node):
        writer = it.sql(node, "select pid from pg_stat_activity where backend_type = 'walwriter'")
        before(node)
        it.on(node, "kill", "-KILL", writer)

    return replace(it, kill)


def move(it, node):
    it.on(node, "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", node, "--promoted")
    it.run("wait", "promoted", "--not", node)
    it.on(node, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", node, "--promoted")


def says(report, what, texts, exception):
    report.check(what, all(exception in text and not CLAIM.search(text) if exception else CLAIM.search(text) for text in texts), texts)


def forecast(it, report, what, exception):
    says(report, "status and contract show: " + what,
         [vouch(it, node, *words) for node in NODES for words in (["status"], ["contract", "show"])], exception)


def recorded(it, report, what, exception, names):
    primary = it.promoted()
    it.becomes(lambda: all("loss_exceptions" in newest(it, node) for node in NODES))
    events = [newest(it, node) for node in NODES]
    print("#", vouch(it, primary, "history", "1"), end="", flush=True)
    says(report, "history and explain: " + what,
         [one["details"] for one in events] + [vouch(it, primary, "--output-as=" + form, "explain") for form in ("text", "html", "json")], exception)
    report.check("JSON: " + what, all((one["nothing_missing"], one["loss_exceptions"]) == (not names, names) for one in events), events)


def claims(report):
    with lab("lc", "--frugal", "--nodes", "2", "--server-module", "on") as it:
        settle(it)
        it.sql(it.promoted(), "create database app")
        crash(it)
        forecast(it, report, "nothing would be lost", "")
        crash(it)
        recorded(it, report, "an ordinary crash loses nothing", "", [])
        standby, = set(NODES) - {it.promoted()}
        says(report, "the switchover's plan loses nothing", [vouch(it, standby, "switchover", standby, "--dry-run")], "")

        crash(it, lambda node: it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xqd", "app", "-c",
                                     "set synchronous_commit = off; create table t ()"))
        recorded(it, report, "a session's own SET just before the crash", "asynchronous", ["asynchronous-writer"])

        it.sql(it.promoted(), "create unlogged table staging as select generate_series(1, 1000) id")
        it.wait_for("the standby has the table", lambda: all(it.sql(node, "select to_regclass('staging')") for node in NODES))
        forecast(it, report, "an unlogged table exists", "unlogged tables would be emptied")
        standby, = set(NODES) - {it.promoted()}
        says(report, "the switchover's plan names the unlogged tables", [vouch(it, standby, "switchover", standby, "--dry-run")],
             "unlogged tables would be emptied")
        primary = replace(it, lambda node: it.on(node, "vouch", "restart", "--yes", timeout=600))
        report.check("a clean restart keeps the rows, and reports no loss", it.sql(primary, "select count(*) from staging") == "1000" and
                     newest(it, primary)["loss_exceptions"] == [], newest(it, primary))
        replace(it, lambda node: move(it, node))
        recorded(it, report, "Pacemaker moves the primary", "unlogged tables were emptied", ["unlogged-tables"])


def late_writer(report):
    """The epoch's first asynchronous commit comes when no standby can learn of it."""
    with lab("lw", "--frugal", "--server-module", "on") as it:
        it.wait_for("a failover is possible", lambda: "either can take over without data loss" in " ".join(vouch(it, "n1", "status").split()))
        it.run("stall")
        done = it.on("n1", "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xqc", "set synchronous_commit = off; create table late ()",
                     check=False, timeout=60)
        report.command("the asynchronous commit needs no standby", done)
        it.run("power", "off", "n1")
        it.run("unstall")
        it.run("wait", "promoted", "--not", "n1")
        new = it.promoted()
        it.wait_for("the event has its facts", lambda: newest(it, new).get("loss_exceptions") == ["late-writer"])
        report.check("the commit is lost, and history names that exception", not it.sql(new, "select to_regclass('late')") and
                     "unless an asynchronous writer began during the failure" in newest(it, new)["details"], newest(it, new))


if __name__ == "__main__":
    sys.exit(main({"claims": claims, "late-writer": late_writer}))
