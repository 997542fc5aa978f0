# SPDX-License-Identifier: GPL-2.0-or-later
"""Records what `vouch status` predicts, cuts the primary's power, and compares the prediction with what happens (P6-O2)."""
import contextlib
import json
import time
import typing

from weeks_cluster import Cluster

FAILOVER, VETO, NOTHING = "a failover", "a veto", "nothing"
# The fix of a reported obstacle appears in the next readiness report.
REPORT_S = 90.0
COMMIT_S = 10.0


def prediction(text: str) -> str:
    if "no failover is possible" in text:
        return VETO
    return FAILOVER if "can take over" in text.replace("unknown whether", "\n").partition("\n")[0] else NOTHING


def statuses(c: Cluster) -> typing.Dict[str, str]:
    """The first lines of `vouch status` on each member that runs Pacemaker."""
    found = {}
    for node in c.members:
        if c.state(node) == "up":
            done = c.it.on(node, "vouch", "--output-as=json", "status", check=False, timeout=60)
            found[node] = " ".join(sentence["text"] for sentence in json.loads(done.stdout)["summary"]["sentences"])
    return found


@contextlib.contextmanager
def primary_lost(c: Cluster, primary: str) -> typing.Iterator[None]:
    """The body waits for the outcome, and repairs nothing. A promotion after which commits block counts for both predictions."""
    said = statuses(c)
    end = time.monotonic() + REPORT_S
    while any("would not succeed" in text for text in said.values()) and time.monotonic() < end:
        time.sleep(5)
        said = statuses(c)
    predicted = {prediction(text) for text in said.values()}
    c.predicted.append(min(predicted, default=NOTHING))
    c.it.run("power", "off", primary)
    try:
        yield
    finally:
        now = time.monotonic()
        is_replaced = c.primary() not in (None, primary)
        commits = VETO in predicted and is_replaced and c.until(lambda: c.records.last_write() > now, COMMIT_S)
        for node, text in said.items():
            c.expect(not {FAILOVER: not is_replaced, VETO: commits}.get(prediction(text)),
                     "false prediction of %s on %s: %s" % (prediction(text), node, text))
