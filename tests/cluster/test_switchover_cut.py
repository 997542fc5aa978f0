#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""`vouch switchover` is cut off by kill -9 once the former primary has stopped; or the power of its node goes. The same is run
again, where the primary is then, and ends well (P6-S1, P6-F3). And the command stands still while its standby is refused: it
reports the veto all the same."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402

# What is to be seen when the command is cut off.
WISHED = "cibadmin --query --scope constraints | grep -q rsc_location"
STOPPED = "grep -q 'no longer accepts writes' /run/told"
CUT = """
vouch --yes switchover "$1" >/run/told 2>&1 &
while kill -0 $!; do
    if %s; then kill -9 $!; exit 0; fi
    sleep 0.02
done
exit 1
"""

# The former primary is promoted again before the command's next check.
HALTED = """
writable() { test "$(runuser -u postgres -- psql -XAtqc 'select pg_is_in_recovery()' postgres)" = f; }
vouch --yes switchover "$1" >/run/told 2>&1 &
until grep -q 'no longer accepts writes' /run/told; do kill -0 $! || exit 9; sleep 0.02; done
kill -STOP $!
while writable; do sleep 0.1; done
until writable; do sleep 0.1; done
sleep 5
kill -CONT $!
wait $!
"""


def standby(it: Lab) -> str:
    return next(node for node in ("n2", "n1") if node != it.promoted())


def typed_again(it: Lab, target: str) -> bool:
    """While no node is the primary there is none to switch from, and the command reports that."""
    def done() -> bool:
        primary = it.promoted()
        return primary is not None and it.on(primary, "vouch", "--yes", "switchover", target, check=False,
                                             timeout=200).returncode == 0
    return bool(it.becomes(done) and it.promoted() == target)


def cut(report: Report, it: Lab, words: str, sign: str, power: bool = False) -> None:
    node, target = str(it.promoted()), standby(it)
    done = it.on(node, "bash", "-c", CUT % sign, "cut", target, check=False, timeout=200)
    if not report.check("switchover: cut off %s" % words, done.returncode == 0, it.on(node, "cat", "/run/told").stdout):
        return
    if power:
        it.run("power", "off", node)
        it.run("wait", "promoted", "--not", node)
        it.run("power", "on", node)
    report.check("switchover: cut off %s: typed again, it ends well" % words, typed_again(it, target))
    left = it.on(str(it.promoted()), "sh", "-c", WISHED, check=False)
    report.check("switchover: cut off %s: no wish is left" % words, left.returncode == 1, left.stdout)
    it.wait_for("two standbys follow", it.all_stream)


def halted(report: Report, it: Lab) -> None:
    node, target = str(it.promoted()), standby(it)
    it.replay_halt(target)
    done = it.on(node, "bash", "-c", HALTED, "halted", target, check=False, timeout=200)
    told = it.on(node, "cat", "/run/told").stdout
    report.check("switchover: halted while its standby is refused, it says where the reason stands",
                 done.returncode == 1 and "run on %s:\n    vouch explain" % target in told, (done, told))
    report.check("switchover: and the former primary is the primary", it.promoted() == node, it.promoted())
    it.replay_go_on(target)


def promoted_later(report: Report) -> None:
    """The target is vetoed, but then no other node may be promoted."""
    with lab("sl", "--frugal") as it:
        it.wait_for("two standbys follow", it.all_stream)
        node, target = str(it.promoted()), standby(it)

        def told() -> str:
            return str(it.on(node, "cat", "/run/told").stdout)
        it.replay_halt(target)
        it.on(node, "sh", "-c", "(vouch --yes switchover %s; echo exit code $?) >/run/told 2>&1 &" % target)
        it.wait_for("the primary stops", lambda: "no longer accepts writes" in told())
        for other in {"n1", "n2", "n3"} - {target}:
            it.on(node, "crm_resource", "--resource", "pgsql-clone", "--ban", "--promoted", "--node", other)
        it.wait_for("the target is vetoed", lambda: "was not promoted" in told())
        it.replay_go_on(target)
        it.wait_for("the command ends", lambda: "exit code" in told())
        report.check("switchover: it succeeds if its target is promoted after a veto",
                     it.promoted() == target and "exit code 0" in told(), told())


def cuts(report: Report) -> None:
    with lab("sc") as it:
        it.wait_for("two standbys follow", lambda: it.streaming("n1") == 2)
        it.run("workload", "start")
        halted(report, it)
        cut(report, it, "once the primary has stopped", STOPPED)
        cut(report, it, "with the power of its node", WISHED, power=True)
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("switchover: nothing acknowledged is lost, never two writable nodes", done.returncode == 0,
                     done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"cuts": cuts, "promoted-later": promoted_later}))
