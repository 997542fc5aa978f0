# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""A major upgrade of PostgreSQL, with the commands of the manual."""
import atexit
import os
import shutil
import subprocess

import advisory
import labtest
import manual
from anew import NODES, await_counted
from labtest import TOP, Lab

OLD, NEW = labtest.PG_BIN.split("/")[-3], "17"
DROP, UPGRADE = (block.strip() for block in manual.commands("major-upgrade.md", "Run the upgrade"))
ACCEPT, BACK = (block.strip() for block in manual.commands("major-upgrade.md", "Accept or revert the upgrade"))


class Unavailable(labtest.Failed):
    """This machine cannot download the new version."""


def stage(name: str = "stage-major", vouch: str = labtest.STAGE) -> str:
    """vouch, and the new version beside the one that the machine has."""
    done = subprocess.run([os.path.join(TOP, "tests", "cluster", "major_whole"), NEW], capture_output=True, text=True,
                          check=False, stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise (Unavailable if done.returncode == 77 else labtest.Failed)(done.stderr)
    # The nodes of another test may have their own copy mounted.
    made = os.path.join(TOP, "build", "%s-%d" % (name, os.getpid()))
    atexit.register(shutil.rmtree, made, ignore_errors=True)
    shutil.rmtree(made, ignore_errors=True)
    for source in (done.stdout.strip(), vouch):
        subprocess.run(["cp", "--archive", "--link", source + "/.", made + "/"], check=True) if os.path.isdir(made) else \
            subprocess.run(["cp", "--archive", "--link", source, made], check=True)
    return made


def typed(it: Lab, node: str, command: str) -> subprocess.CompletedProcess[str]:
    """An agent checks once a minute. Here its minute is over sooner."""
    for other in NODES:
        it.on(other, "sh", "-c", "(for n in 1 2 3; do sleep 4; %s; done) >/dev/null 2>&1 &" % advisory.MINUTE_END)
    return it.on(node, *command.split(), "--yes", "--quiet", check=False, timeout=900)


def all_run(it: Lab, version: str) -> bool:
    await_counted(it, "n1", ["n2", "n3"])
    return all(it.sql(node, "show server_version").startswith(version + ".") for node in NODES)


def having(it: Lab, directory: str) -> list[str]:
    return [node for node in NODES if it.on(node, "test", "-e", directory + "/PG_VERSION", check=False).returncode == 0]


def home_give(it: Lab) -> None:
    """As the packages have it."""
    for node in NODES:
        it.on(node, "chown", "postgres:", "/var/lib/postgresql")
