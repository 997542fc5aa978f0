#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch-promote on plain servers of this machine, two, three and five of them, without a cluster manager (manager=none):
the former primary reports where its WAL was sealed, as long as its server runs (P6-S1); of several members that are asked
at once exactly one is promoted, the first by name or, if that may not be, the next one (P6-A2); and it answers alike
whether a service, cron or an operator at a terminal calls it."""
from __future__ import annotations

import contextlib
import json
import os
import pty
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import STAGE, Failed, Report, main  # noqa: E402
from local_members import CALLERS, Servers, servers  # noqa: E402


def sealed(report: Report) -> None:
    with servers(3, k=0) as it:
        told = it.call([STAGE + "/usr/bin/vouch", *it.options("n3"), "doctor", "--proof"]).stdout
        report.check("another node is not told to adopt again (P6-A3)", "the database is adopted" in told, told)
        it.agent("n1", "demote")
        code, verdict = it.promote("n2", "--dry-run")
        report.check("sealed, k=0: another node has the former primary's word for the end of its log (P6-S1)", code == 0 and
                     any(f["rule"] == 510 and f["outcome"] == "holds" for f in verdict["findings"]), verdict["why"])
        it.agent("n1", "stop")
        code, verdict = it.promote("n2", "--assert-down=n1")
        report.check("sealed, k=0: a server that is stopped says nothing, and no word about it stands for that",
                     code == 1 and verdict["rule"] == 540 and it.sql("n2", "select pg_is_in_recovery()") == "t", verdict["why"])
        it.agent("n1", "start")
        code, verdict = it.promote("n2")
        report.check("sealed, k=0: started again, it tells", code == 0 and it.primaries() == ["n2"], verdict["why"])
        report.check("sealed, k=0: the commit is there", it.sql("n2", "select count(*) from t") == "1")


def interrupted(report: Report, restarts: str = "before") -> None:
    """Another member uses the epoch of a claim (rule 150). The claiming server restarts before that, after that, or never."""
    with servers(3, k=1) as it:
        for former, node, other, attempts in (("n1", "n2", "n3", 1), ("n2", "n3", "n1", 2)):
            it.agent(former, "demote")
            for _ in range(attempts):
                # PostgreSQL cannot create its signal file, so the attempt ends after its claim.
                os.symlink("missing/promote", it.path(node) + "/data/promote")
                done = it.call(it.promote_words(node))
                os.unlink(it.path(node) + "/data/promote")
                report.check("interrupted: the attempt of %s fails after its claim" % node, "did not complete" in done.stderr, done.stderr)
                for action in ("stop", "start") if restarts == "before" else ():
                    it.agent(node, action)
            code, verdict = it.promote(other)
            report.check("interrupted: %s is promoted instead" % other, code == 0, verdict["why"])
            it.lead()
            for action in ("stop", "start") if restarts == "after" else ():
                it.agent(node, action)
            rows = it.sql(other, "select count(*) from t")
            it.agent(other, "stop")
            code, verdict = it.promote(node, "--assert-down=" + other)
            report.check("interrupted: %s then takes over with every row" % node,
                         code == 0 and it.sql(node, "select count(*) from t") == rows, verdict["why"])
            it.agent(other, "start")
            it.lead()


def at_once(it: Servers, names: list[str]) -> dict[str, tuple[int, dict]]:
    running = {name: subprocess.Popen(it.promote_words(name), stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                                      stdin=subprocess.DEVNULL) for name in names}
    told = {name: (*process.communicate(timeout=300), process.returncode) for name, process in running.items()}
    if not all(text for text, _, _ in told.values()):
        raise Failed("a promotion printed no verdict: %s" % {name: said[1:] for name, said in told.items() if not said[0]})
    return {name: (code, json.loads(text)) for name, (text, _, code) in told.items()}


def one_wins(report: Report) -> None:
    with servers(3, k=0) as it:
        for turn in range(3):
            old = it.primaries()[0]
            it.agent(old, "demote")
            others = [name for name in it.names if name != old]
            told = at_once(it, others)
            report.check("at once, %d: of %s exactly one is promoted (P6-A2)" % (turn + 1, " and ".join(others)),
                         sorted(code for code, _ in told.values()) == [0, 1] and
                         it.primaries() == [name for name in others if told[name][0] == 0],
                         {name: (code, verdict["why"]) for name, (code, verdict) in told.items()})
            it.lead()
        old = it.primaries()[0]
        first, second = [name for name in it.names if name != old]
        it.replay_halt(first)
        it.agent(old, "demote")
        told = at_once(it, [first, second])
        report.check("at once: where the first by name may not be promoted, the next one is (P6-S3)",
                     it.primaries() == [second] and [told[first][0], told[second][0]] == [1, 0],
                     {name: (code, verdict["why"]) for name, (code, verdict) in told.items()})


def terminal_call(words: list[str]) -> tuple[int, str]:
    """Standard input and error are a terminal; the verdict goes where the user redirects it."""
    ours, theirs = pty.openpty()
    with tempfile.TemporaryFile("w+") as out:
        with subprocess.Popen(words, stdin=theirs, stderr=theirs, stdout=out, env=CALLERS["terminal"],
                              start_new_session=True) as process:
            os.close(theirs)
            with contextlib.suppress(OSError):  # the other end is closed
                while os.read(ours, 65536):
                    pass
        os.close(ours)
        out.seek(0)
        return process.returncode, out.read()


def called(it: Servers, caller: str, name: str) -> tuple[int, dict]:
    if caller == "terminal":
        code, text = terminal_call(it.promote_words(name))
    else:
        done = it.call(it.promote_words(name), CALLERS[caller])
        code, text = done.returncode, done.stdout
    return code, json.loads(text)


def callers(report: Report) -> None:
    for count in (2, 3, 5):
        with servers(count, k=1) as it:
            for caller in CALLERS:
                old = it.primaries()[0]
                new = next(name for name in it.names if name != old)
                refused, verdict = called(it, caller, new)
                report.check("%d members, %s: refused with a verdict, since there is a primary" % (count, caller),
                             refused == 1 and verdict["rule"] == 300, verdict)
                it.agent(old, "demote")
                code, verdict = called(it, caller, new)
                report.check("%d members, %s: switched over" % (count, caller),
                             code == 0 and verdict["decision"] == "permit" and it.primaries() == [new], verdict["why"])
                it.lead()


def outlasting(report: Report) -> None:
    with servers(3, k=1) as it:
        it.agent("n1", "demote")
        report.check("n3 could be promoted", it.promote("n3", "--dry-run")[0] == 0)
        it.replay_halt("n2")
        done = it.call([STAGE + "/usr/bin/vouch", *it.options("n2"), "--timeout=4", "promote"])
        report.check("the promotion of n2 outlasts its command", "did not complete" in done.stderr and not it.primaries(), done.stderr)
        code, verdict = it.promote("n3", "--dry-run")
        report.check("that promotion vetoes n3 (P6-A1)", code == 1 and verdict["rule"] == 305, verdict["why"])
        it.replay_halt("n2", "-CONT")
        it.sql("n2", "do $$ begin while pg_is_in_recovery() loop perform pg_sleep(0.1); end loop; end $$")
        report.check("n2 then becomes the only primary", it.primaries() == ["n2"])


if __name__ == "__main__":
    sys.exit(main({"sealed": sealed, "interrupted": interrupted, "at-once": one_wins, "callers": callers, "outlasting": outlasting,
                   "interrupted-open": lambda report: interrupted(report, "never"),
                   "interrupted-restarted-later": lambda report: interrupted(report, "after")}))
