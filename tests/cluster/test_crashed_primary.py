#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The watcher beside the primary notifies Pacemaker of a crash, and of nothing else (P6-F3). The primary's monitor recurs
once an hour here, so that only the watcher can have noticed; no clock decides."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from crashes import (DATA, LOG, NODES, gave_way, has_outranking_failure, log_lengthen, monitor_is, refresh_first_begin,  # noqa: E402
                     refresh_first_end, refusals, reports, score_lines, seconds_after_report, signal_server, started, watched, watchers)
from labtest import PG_BIN, Lab, Report, lab, main  # noqa: E402

# The agent keeps a crashed primary's score for 5 s, counted in whole seconds. A loaded machine can take longer to restart it.
SCORE_KEPT_S = 4


def crash(report: Report, it: Lab, what: str, command: str) -> bool:
    """Returns true if the primary's promotion score did not change."""
    node = watched(it)
    before, scores = reports(it), len(score_lines(it, node))
    it.on(node, "sh", "-c", command)
    report.check("crash: %s is reported" % what, it.becomes(lambda: reports(it) > before))
    report.check("crash: after %s the same node is the primary, and there was one report" % what,
                 watched(it) == node and reports(it) == before + 1, it.run("crm_mon").stdout)
    changes = score_lines(it, node)[scores:]
    report.check("crash: after %s the score changes only if the restart is late" % what,
                 not changes or seconds_after_report(it, node, changes[0]) >= SCORE_KEPT_S,
                 changes and (changes, it.on(node, "grep", "-E", "Failing resource|Result of .* for pgsql", LOG).stdout[-1500:]))
    it.wait_for("the report's job has ended", lambda: it.on(node, "pgrep", "-x", "vouch:crash", check=False).returncode)
    return not changes


def silent(report: Report, it: Lab, what: str, node: str, old: list[str], before: int) -> None:
    gone = it.becomes(lambda: not set(old) & set(watchers(it, node)))
    report.check("no crash: the watcher ends with %s, and reports nothing" % what, old and gone and reports(it) == before,
                 (old, gone, reports(it) - before))


def long_replay(report: Report, it: Lab) -> None:
    node = watched(it)
    others = [one for one in NODES if one != node]
    short = it.on(node, "vouch", "status").stdout
    log_lengthen(it, node)
    told = it.on(others[0], "vouch", "status").stdout
    report.check("long replay: the status says in advance that a standby takes over, and only then",
                 "also causes a failover to %s or %s" % tuple(others) in told and "A crash" not in short, short + told)
    for one in others:
        it.on(node, "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", one)
    it.run("wait", "idle")
    before = reports(it)
    signal_server(it, node, "KILL")
    it.wait_for("the crash is reported", lambda: reports(it) > before)
    report.check("long replay: where Pacemaker may promote no standby, the primary does not wait for one",
                 watched(it) == node and not gave_way(it, node))
    it.on(node, "crm_resource", "--clear", "--resource", "pgsql-clone")
    log_lengthen(it, watched(it))
    rows = it.sql(node, "select count(*) from acked")
    signal_server(it, node, "KILL")
    it.wait_for("a standby takes over", lambda: it.promoted() in others)
    new = watched(it)
    report.check("long replay: a standby takes over by its first attempt, with each commit",
                 not refusals(it) and it.sql(new, "select count(*) from acked") == rows, refusals(it))
    monitor_is(it, 'interval="2s"')  # which admits it
    report.check("long replay: the former primary follows it by itself, and counts again",
                 it.becomes(lambda: "are streaming, and either can take over" in it.on(new, "vouch", "status").stdout))


def crashes(report: Report) -> None:
    with lab("cp") as it:
        it.run("workload", "start")
        monitor_is(it, 'interval="1h"')
        node = watched(it)
        found = {one: len(watchers(it, one)) for one in NODES}
        report.check("watcher: the primary has one, and no standby", found == {one: int(one == node) for one in NODES}, found)
        queue = it.on(node, "stat", "-c", "%U %a", "/run/vouch/pgsql").stdout.strip()
        report.check("watcher: only root can use the worker's queue", queue == "root 700", queue)
        before_all, kill = started(it), "kill -KILL $(head -1 %s/postmaster.pid)" % DATA
        kept = [crash(report, it, "a killed postmaster", kill),
                crash(report, it, "a killed process of the server", "pkill -KILL -f '^postgres: .*checkpointer'")]
        again = [one for one, since in started(it).items() if since != before_all[one]]
        report.check("crash: no standby is started again, and no promotion is refused", again == [node] and not refusals(it),
                     (again, refusals(it)))
        report.check("crash: the primary's score stays, since a change would abort Pacemaker's transition", any(kept))
        old, before = watchers(it, node), reports(it)
        it.on(node, "vouch", "--quiet", "--yes", "switchover", next(one for one in NODES if one != node), timeout=150)
        silent(report, it, "a switchover", node, old, before)
        watched(it)
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("crash: nothing is lost, and never two nodes wrote", done.returncode == 0, done.stdout + done.stderr)
        long_replay(report, it)


def in_maintenance(report: Report, it: Lab) -> None:
    node = watched(it)
    old, before = watchers(it, node), reports(it)
    it.on(node, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    it.run("wait", "idle")
    signal_server(it, node, "KILL")
    silent(report, it, "a crash in maintenance mode", node, old, before)
    it.on(node, "crm_attribute", "--name", "maintenance-mode", "--delete")


def stopped_by_hand(report: Report, it: Lab) -> None:
    node = watched(it)
    old, before = watchers(it, node), reports(it)
    it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", DATA, "stop", "-m", "fast")
    silent(report, it, "a shutdown by hand", node, old, before)


def watcher_killed(report: Report, it: Lab) -> None:
    node = watched(it)
    old, since = watchers(it, node), it.sql(node, "select pg_postmaster_start_time()")
    it.on(node, "kill", "-KILL", *old)
    report.check("watcher: a monitor replaces one that was killed, and the server goes on",
                 it.becomes(lambda: watchers(it, node) not in ([], old)) and
                 it.sql(node, "select pg_postmaster_start_time()") == since)


def report_meets_cleanup(report: Report, it: Lab) -> None:
    monitor_is(it, 'interval="1h"')
    node = watched(it)
    refresh_first_begin(it, node, node)
    before = reports(it)
    # The watcher gives its report three seconds, and the refresh may use them up. The refresh alone then finds the crash.
    for _ in range(5):
        since = it.sql(node, "select pg_postmaster_start_time()")
        signal_server(it, node, "KILL")
        it.wait_for("the server has restarted", lambda since=since: reports(it) > before or
                    it.sql(node, "select pg_postmaster_start_time()") not in ("", since))
        if reports(it) > before:
            break
        print("# the crash was not reported in time", flush=True)
        if watched(it) != node:
            break
    report.check("cleanup: a report that outranks all later operations is taken back", reports(it) > before and
                 it.becomes(lambda: not has_outranking_failure(it, node)) and watched(it))
    refresh_first_end(it, node)


def other_answer(report: Report, it: Lab) -> None:
    node = watched(it)
    monitor_is(it, 'interval="10s" on-fail="stop"')
    report.check("watcher: there is none where a failed monitor is to have another answer than a restart",
                 it.becomes(lambda: not watchers(it, node)) and it.promoted() == node)


def others(report: Report) -> None:
    with lab("co") as it:
        for case in (in_maintenance, stopped_by_hand, watcher_killed, report_meets_cleanup, other_answer):
            case(report, it)


if __name__ == "__main__":
    sys.exit(main({"crashes": crashes, "others": others}))
