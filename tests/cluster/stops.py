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
