#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A veto whose reason is gone leaves no outage behind (P6-F3): the one that was refused looks again by itself, and with
after_veto=wait `vouch status` names the command. And a reader that holds up what the standbys replay, for as long as it
likes, does not keep them from being promoted (P6-S3)."""
import json
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Report, Lab, lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")
AFTER = ("crm_resource", "--resource", "pgsql", "--%s-parameter", "after_veto")
READER = ("(echo 'begin transaction isolation level repeatable read; select count(*) from held;'; sleep 600) | "
          "exec runuser -u postgres -- psql -XAtqd postgres >/tmp/reader 2>&1")


def after_veto(it: Lab, node: str, verb: str, *more: str) -> None:
    it.on(node, *(word % verb if "%s" in word else word for word in AFTER), *more)


def told(it: Lab, node: str) -> dict:
    verdicts = json.loads(it.on(node, "vouch", "--output-as=json", "status").stdout)["verdicts"]
    return next(v for v in verdicts if v["candidate"] == node)


def paused(report: Report, it: Lab) -> str:
    """The replay was paused by hand, on both; somebody lets it go on."""
    for node in ("n2", "n3"):
        it.replay_halt(node)
    it.sql("n1", "create table held as select generate_series(1, 1000) as i")
    it.run("power", "off", "n1")
    it.wait_for("a standby is refused", lambda: it.attempts(["n2", "n3"]) >= 1)
    asked = "n2" if it.attempts(["n2"]) else "n3"
    report.check("paused: refused, as the log is not replayed", it.verdict(asked)["rule"] == 600, it.verdict(asked)["why"])
    # The other standby looks once whether it may be promoted, and it would be if the replay went on by then.
    it.run("wait", "idle", "--timeout", "60")
    for node in ("n2", "n3"):
        it.replay_go_on(node)
    # Pacemaker may start n1's spare instance on the blocked node. That ends the block, and Pacemaker then retries by itself.
    seen = {}
    it.wait_for("it would be permitted", lambda: seen.update(told(it, asked)) or seen["now"] == "permit" or it.promoted())
    report.check("paused: status names the cleanup, unless Pacemaker retries by itself",
                 "crm_resource --cleanup" in seen.get("command", "") or it.becomes(it.promoted), seen)
    after_veto(it, asked, "set", "--parameter-value", "retry")
    # Either retry may come first. In test_veto_once, only after_veto=retry can cause the promotion.
    report.check("paused: a standby is promoted without a cleanup", it.becomes(it.promoted))
    return it.promoted()


def read(report: Report, it: Lab, primary: str) -> None:
    """max_standby_streaming_delay=-1: a report may run all night."""
    standbys = [n for n in NODES if n != primary]
    it.run("power", "on", "n1")
    it.wait_for("both standbys stream", it.all_stream)
    for node in standbys:
        it.sql(node, "alter system set max_standby_streaming_delay = -1")
        it.sql(node, "select pg_reload_conf()")
        it.on(node, "sh", "-c", "(%s) >/dev/null 2>&1 &" % READER)
        it.wait_for("a reader on %s" % node, lambda n=node: it.on(n, "cat", "/tmp/reader").stdout.strip() == "1000")
    it.sql(primary, "truncate held")
    for _ in range(3):
        it.sql(primary, "insert into held values (1)")
    time.sleep(1)
    behind = [it.sql(n, "select pg_last_wal_replay_lsn() < pg_last_wal_receive_lsn()") for n in standbys]
    report.check("read: the readers hold up both standbys", behind == ["t", "t"], behind)
    before = {n: it.attempts([n]) for n in standbys}
    it.run("power", "off", primary)
    it.wait_for("there is an answer", lambda: it.attempts(standbys) > sum(before.values()))
    outcomes = [it.decisions(n)[0]["outcome"] for n in standbys if it.attempts([n]) > before[n]]
    report.check("read: one request, and it is granted", outcomes == ["succeeded"], outcomes)
    new = it.promoted()
    report.check("read: what was acknowledged is there", new and it.sql(new, "select count(*) from held") == "3", new)
    # Its commits wait for the one that is left, whose reader would go on for minutes.
    report.check("read: the other standby follows the new primary, and commits go on",
                 it.becomes(lambda: it.streaming(new) == 1) and it.sql(new, "insert into held values (1) returning i") == "1",
                 it.connections(new))


def asked_again(report: Report) -> None:
    with lab("aa") as it:
        read(report, it, paused(report, it))


if __name__ == "__main__":
    sys.exit(main({"asked-again": asked_again}))
