# SPDX-License-Identifier: GPL-2.0-or-later
"""What follows each trial: a check, a switchover, a failover."""
import importlib
import json
import time
import typing

import weeks_words
from trial import Trial
from trial_predictions import primary_lost
from weeks_cluster import Cluster
from weeks_judge import writable

labtest: typing.Any = importlib.import_module("labtest")

# Only a failure takes so long. Whether a minute passed without a primary is weeks_judge's to decide.
PATIENCE_S = 150.0


def whole(c: Cluster, when: str) -> None:
    missing = c.settle(PATIENCE_S)
    if missing:
        raise labtest.Failed("not whole %s: %s" % (when, missing))


def writes_go_on(c: Cluster, when: str) -> None:
    begun = time.monotonic()
    if not c.until(lambda: c.records.last_write() > begun, PATIENCE_S):
        raise labtest.Failed("no commit is acknowledged " + when)


def warnings(c: Cluster) -> typing.Set[str]:
    """The checks that `vouch doctor` does not find well, on any member that runs."""
    found: typing.Set[str] = set()
    for node in c.members:
        if c.state(node) in ("up", "left"):
            done = c.it.on(node, "vouch", "--output-as=json", "doctor", check=False)
            try:
                found |= {finding["check"] for finding in json.loads(done.stdout) if finding["outcome"] != "ok"}
            except (ValueError, TypeError):
                c.wrong.append("vouch doctor says nothing on %s: %s" % (node, (done.stderr + done.stdout).strip()[-300:]))
    return found


def reports_check(c: Cluster, one: Trial) -> typing.Tuple[typing.Dict[str, str], typing.Set[str]]:
    """What status and doctor report. The first is true (P6-O2), and the second names what would go wrong."""
    told, untrue = weeks_words.status_check(c)
    c.wrong += untrue
    warned = warnings(c)

    def warns() -> bool:
        time.sleep(2)  # some things are known only after the next monitor
        warned.update(warnings(c))
        return one.warns in warned

    if one.warns and one.warns not in warned and not c.until(warns, 90):
        c.wrong.append("vouch doctor does not warn by its check '%s'; it names %s" % (one.warns, sorted(warned) or "nothing"))
    return told, warned


def switchover(c: Cluster) -> None:
    whole(c, "before the switchover")
    node = c.named("standby")
    if c.types(node, "vouch", "--yes", "switchover", "--discard=replication-slots", c.inside.node_name(node)):
        c.expect(c.it.promoted() == node, "after the switchover %s is not the primary" % node)
    writes_go_on(c, "after the switchover")


def failover(c: Cluster) -> None:
    """The lost node stays off until another one is the primary."""
    whole(c, "before the failover")
    node = c.named("primary")
    with primary_lost(c, node):
        if not c.until(lambda: c.primary() not in (None, node), PATIENCE_S):
            raise labtest.Failed("no node took over from %s" % node)
    if writable(c.moment(), node):
        writes_go_on(c, "after the failover")


def snapshot(_: Cluster) -> None:
    """Without a notification, a standby records the fencing history at its first monitor after a minute."""
    time.sleep(80)


THEN: typing.Dict[str, typing.Callable[[Cluster], None]] = {"switchover": switchover, "snapshot": snapshot, "failover": failover}
