# SPDX-License-Identifier: GPL-2.0-or-later
"""An agent whose promotion waits at a step that a test names, so that something can happen there: see stop_at.c."""
import os
import shutil
import subprocess
import typing

import labtest

TREE = os.path.join(labtest.TOP, "build", "tree")
AGENT = "usr/lib/ocf/resource.d/vouch/postgresql"
PLACE = "/run/stop-at"

# The steps of lib/authority/promotion.c, each by the call that would be next: see stop_at.c.
STEPS = {
    "requested": '"to":"PromotionRequested"',        # the attempt is journalled
    "evidence": '"type":"decision"',                 # all of it is collected, the verdict is known
    "decided": '"to":"PromotionApproved"',           # the decision is journalled
    "approved": '"to":"PromotionApproved"\nsend',    # the approval is durable, nothing is claimed
    "granted": '"type":"grant"',                     # the cluster has the grant, the journal does not
    "recorded": '"type":"grant"\nrename marker',     # both have it, no marker yet
    "marked": '"to":"AuthorityTransitioning"',       # the marker is durable
    "promote": 'pg_promote(',                        # just before PostgreSQL is asked
    "promoted": 'pg_promote(\nstandby_names',         # out of recovery, nothing verified
    "verified": 'INSERT INTO pg_vouch.epoch',           # on its new timeline, without the epoch's row
    "row": 'INSERT INTO pg_vouch.epoch\nrename marker', # the row is committed
    "done": '"outcome":"done"',                      # the marker says which timeline
    "success": '"to":"PromotionSucceeded"',          # the grant is closed
}


def library() -> str:
    """Builds the library to preload, and returns its path."""
    subprocess.run(["make", "-s", "-C", TREE, "tests/cluster/stop_at.la"], check=True, timeout=120,
                   stdout=subprocess.DEVNULL)
    return os.path.join(TREE, "tests/cluster/.libs/stop_at.so")


def stage_with_stops(name: str, source: str = labtest.STAGE) -> str:
    """The stage with such an agent; each test has one of its own."""
    stage = os.path.join(labtest.TOP, "build", "stage-" + name)
    shutil.rmtree(stage, ignore_errors=True)
    shutil.copytree(source, stage, symlinks=True)
    inside = os.path.join(stage, "usr/lib/vouch")
    shutil.copy(library(), inside)
    os.rename(os.path.join(stage, AGENT), os.path.join(inside, "agent-under-test"))
    with open(os.path.join(stage, AGENT), "w") as out:
        out.write('#!/bin/sh\n[ "$1" != promote ] || [ ! -e %s/where ] || export LD_PRELOAD=/usr/lib/vouch/stop_at.so\n'
                  'exec /usr/lib/vouch/agent-under-test "$@"\n' % PLACE)
    os.chmod(os.path.join(stage, AGENT), 0o755)
    return stage


def arm(it: labtest.Lab, node: str, where: str) -> None:
    it.on(node, "sh", "-c", 'rm -rf "$1" && mkdir -m 777 "$1" && printf "%s\\n" "$2" > "$1/where.new" && '
          'mv "$1/where.new" "$1/where"', "arm", PLACE, where)


def disarm(it: labtest.Lab, node: str) -> None:
    it.on(node, "rm", "-f", PLACE + "/where", check=False)


def go_on(it: labtest.Lab, node: str) -> None:
    it.on(node, "touch", PLACE + "/go", check=False)


def stopped(it: labtest.Lab, nodes: typing.Iterable[str]) -> typing.Optional[typing.Tuple[str, str]]:
    """The node whose promotion waits, and the process."""
    for node in nodes:
        pid = it.on(node, "cat", PLACE + "/here", check=False).stdout.strip()
        if pid:
            return node, pid
    return None
