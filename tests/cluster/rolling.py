# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""A rolling upgrade of vouch, with failovers between its steps."""
import json

import labtest
import releases
from labtest import STAGE, Lab, Report

NODES = ("n1", "n2", "n3")


def standby(it: Lab, node: str, on: bool) -> None:
    """Pacemaker stops the node's server, or starts it: what an administrator does around an upgrade."""
    it.on(node, "crm_attribute", "--type", "nodes", "--node", node, "--name", "standby",
          *(("--update", "on") if on else ("--delete",)))


def is_stopped(it: Lab, node: str) -> bool:
    return it.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 1


def all_stream(it: Lab, count: int = 2) -> bool:
    primary = it.promoted()
    return primary is not None and it.streaming(primary) == count


def upgrade(it: Lab, node: str, stage: str = STAGE) -> None:
    standby(it, node, True)
    it.wait_for("the server of %s is stopped, and another one is the primary" % node,
                lambda: is_stopped(it, node) and it.promoted() is not None)
    it.run("stage", node, stage)
    standby(it, node, False)
    it.wait_for("%s streams or is streamed to" % node, lambda: all_stream(it))


def power_cut(report: Report, it: Lab, when: str) -> str:
    """The primary is lost; another one takes over, by proof, and clients go on."""
    old = it.promoted()
    it.run("power", "off", old)
    it.run("wait", "promoted", "--not", old)
    new = it.promoted()
    report.check("upgrade: %s, another node is promoted after the loss of the primary" % when,
                 new not in (None, old), new)
    return old


def back(it: Lab, node: str) -> None:
    it.run("power", "on", node)
    it.run("wait", "online", "--node", node)
    it.wait_for("%s runs again" % node, lambda: not is_stopped(it, node))
    it.wait_for("all stream again", it.all_stream)


def admitted(it: Lab) -> None:
    """A node that was rewound is eligible again only then."""
    it.wait_for("both standbys could take over", lambda: '"situation":"well"' in "".join(
        it.on(it.promoted(), "vouch", "--output-as=json", "status").stdout.split()))


def switch_over(it: Lab, node: str) -> None:
    admitted(it)
    if it.promoted() != node:
        it.on(it.promoted(), "vouch", "--yes", "switchover", node, timeout=200)
        it.wait_for("all follow " + node, it.all_stream)
        admitted(it)


def failover(report: Report, it: Lab, old: str, new: str, when: str) -> None:
    """The primary `old` loses power. A constraint keeps the third node from being promoted, so that `new` takes over."""
    switch_over(it, old)
    third = next(node for node in NODES if node not in (old, new))
    it.on(new, "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", third)
    before = len(it.decisions(new))
    power_cut(report, it, when)
    it.wait_for("the attempt has ended", lambda: it.decisions(new)[0]["outcome"] == "succeeded" and len(it.decisions(new)) > before)
    failed = [one for one in it.decisions(new)[:-before or None] if one["outcome"] == "failed"]
    report.check("upgrade: %s, no attempt of %s fails" % (when, new), it.promoted() == new and not failed, failed)
    it.on(new, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", third)
    back(it, old)


def verified(report: Report, it: Lab, name: str) -> None:
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    report.check(name + ": nothing acknowledged is lost, and there were never two primaries", done.returncode == 0,
                 done.stdout + done.stderr)
    print("# " + " ".join(done.stdout.split()), flush=True)


def upgraded(report: Report, release: str = releases.PREVIOUS) -> None:
    if not releases.is_here(release):
        print("skip upgrade: THIS CLONE LACKS COMMIT %s, so that nothing was upgraded: git fetch --unshallow" %
              release, flush=True)
        return
    before = releases.stage(release)
    with labtest.lab("up", stage=before) as it:
        it.run("workload", "start", "--rate", "20")
        upgrade(it, "n3")
        report.check("upgrade: n3 is of this release, and follows a primary of %s" % release,
                     it.becomes(lambda: all_stream(it)), it.connections(it.promoted()))
        known = json.dumps(it.asked("n2")[1])
        report.check("upgrade: n2, of the earlier release, reads what n3 tells", "cannot be read" not in known, known)
        # The earlier release must confirm the first grant of this release, and then read that grant.
        it.on("n2", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", "n2")
        back(it, power_cut(report, it, "with nodes of both releases"))
        it.on("n2", "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n2")
        upgrade(it, "n1")
        it.on("n2", "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", "n1")
        upgrade(it, "n3")
        report.check("upgrade: n2, of the earlier release, takes over from n3", it.promoted() == "n2", it.promoted())
        it.on("n2", "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n1")
        upgrade(it, "n2")
        report.check("upgrade: all three are of this release, and stream", it.becomes(lambda: all_stream(it)),
                     it.connections(it.promoted()))
        power_cut(report, it, "when all are upgraded")
        verified(report, it, "upgrade")
