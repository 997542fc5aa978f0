#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A primary that cannot commit is reported on every node, and gives way by a fixed rule (P6-F3)."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import advisory  # noqa: E402
import hangs  # noqa: E402
from hangs import parameter_set, settled, status  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")


def metrics(it: Lab) -> list[str]:
    return [re.findall(r"^replication_commits_blocked\S+ (\d)", it.on(node, "vouch", "metrics").stdout, re.M)[0] for node in NODES]


def blocked_s(it: Lab, node: str) -> float:
    """Returns for how long the node's agent has seen a block."""
    times = re.findall(r'"(?:since|seen)":"?(\d+)', it.on(node, "sh", "-c", advisory.search("blocked"), check=False).stdout)
    return (int(times[1]) - int(times[0])) / 1000 if times else 0


def is_reported(report: Report, it: Lab, primary: str, words: str) -> None:
    for node in NODES:
        report.check("blocked: status on %s says '%s'" % (node, words), it.becomes(lambda n=node: words in status(it, n)), status(it, node))
    report.check("blocked: the metric is 1 on every node", metrics(it) == ["1"] * 3)
    report.check("blocked: the health check still finds the primary", it.on(primary, "vouch", "health", "primary", check=False).returncode == 0)


def is_replaced(report: Report, it: Lab, old: str, why: str) -> None:
    it.wait_for("another node is promoted", lambda: it.promoted() not in (None, old))
    report.check("blocked: another node commits " + why,
                 it.sql(str(it.promoted()), "create table if not exists probe (i int); insert into probe values (1) returning i") == "1")
    report.check("blocked: no constraint stays", it.becomes(
        lambda: not re.search("gives-way|cli-prefer", it.on(old, "cibadmin", "--query", "--scope=constraints").stdout)))


def finish(report: Report, it: Lab, promotions: int) -> None:
    outcomes = [one["outcome"] for node in NODES for one in it.decisions(node)]
    report.check("blocked: the role has moved once, without a veto", outcomes == ["succeeded"] * (promotions + 1), outcomes)
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    report.check("blocked: no commit is lost", done.returncode == 0, done.stdout + done.stderr)


def begin(it: Lab) -> tuple[str, int]:
    primary = settled(it)
    it.run("workload", "start", "--clients", "2", "--rate", "4")
    return primary, sum(len(it.decisions(node)) for node in NODES)


def wal(report: Report) -> None:
    with lab("bw") as it:
        parameter_set(it, "commit_timeout", "3600")
        old, promotions = begin(it)
        report.check("blocked: a working primary is not reported", metrics(it) == ["0"] * 3)
        hangs.log_write_hold(it, old)
        is_reported(report, it, old, "takes over after commit_timeout")
        away = next(node for node in NODES if node != old)
        hangs.firewall_set(it, away, True)
        parameter_set(it, "commit_timeout", "10")
        it.run("wait", "idle")
        until = blocked_s(it, old) + 25
        it.wait_for("the timeout has long passed", lambda: blocked_s(it, old) > until)
        report.check("blocked: the primary stays while status names no successor",
                     "No standby takes over" in status(it, old) and it.promoted() == old, status(it, old))
        hangs.firewall_set(it, away, False)
        is_replaced(report, it, old, "after a blocked WAL write")
        report.check("blocked: the next start forgets the block", it.becomes(lambda: not advisory.written(it, old, "stuck")))
        finish(report, it, promotions)


def firewall(report: Report) -> None:
    with lab("bf") as it:
        parameter_set(it, "commit_timeout", "10")
        old, promotions = begin(it)
        target = next(node for node in reversed(NODES) if node != old)
        it.sql(old, "create unlogged table scratch as select 1")
        hangs.firewall_set(it, old, True)
        is_reported(report, it, old, "vouch switchover")
        it.wait_for("the timeout has long passed", lambda: blocked_s(it, old) > 40)
        report.check("blocked: nothing moves without the policy", it.promoted() == old)
        done = it.on(target, "vouch", "switchover", target, "--yes", check=False, timeout=180)
        report.check("blocked: --yes alone empties no unlogged table",
                     done.returncode != 0 and "--discard=unlogged-tables" in done.stdout + done.stderr, done.stdout + done.stderr)
        done = it.on(old, "vouch", "switchover", target, "--yes", "--discard=unlogged-tables", check=False, timeout=180)
        report.check("blocked: vouch switchover succeeds", done.returncode == 0 and it.promoted() == target, done.stdout + done.stderr)
        is_replaced(report, it, old, "after vouch switchover")
        finish(report, it, promotions)


def policy(report: Report) -> None:
    with lab("bp") as it:
        parameter_set(it, "commit_timeout", "10")
        parameter_set(it, "unreachable_primary", "switchover")
        old, promotions = begin(it)
        hangs.firewall_set(it, old, True)
        is_replaced(report, it, old, "by the policy")
        it.wait_for("the former primary streams from behind its firewall", it.all_stream)
        finish(report, it, promotions)


if __name__ == "__main__":
    sys.exit(main({"wal": wal, "firewall": firewall, "policy": policy}))
