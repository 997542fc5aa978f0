# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A lab with a fencing recipe of contrib/examples/fencing, and the power cut of its primary and its IPMI board.

SBD must not run in namespaces, because it would reset the host. Pacemaker only requires a process with that name, so each node
gets an idle one, of Pacemaker's user. That is a watchdog that never fires, which does not matter for a node without power."""
import contextlib
import datetime
import os
import re
import sys
import time
import xml.etree.ElementTree as ET
from pathlib import Path
from typing import Iterator, NamedTuple

from labtest import TOP, Failed, Lab, lab
from vouchlab import lab as labs, own_cib, power

sys.path.insert(0, os.path.join(TOP, "tests", "examples"))
import recipes  # noqa: E402

__all__ = ["recipes"]
NODES = ("n1", "n2", "n3")
LOG = "/var/log/pacemaker/pacemaker.log"


def load(it: Lab, recipe: str) -> None:
    """Replaces the lab's fence devices with those of the recipe."""
    inside = labs.Lab(it.name)
    for node in NODES:
        it.on(node, "sh", "-c", "ln -s /bin/sleep /run/sbd; setsid -f setpriv --reuid hacluster /run/sbd infinity >/dev/null 2>&1; "
              "echo watchdog=accept >>/etc/vouch/pgsql.conf")
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "watchdog", "--parameter-value", "accept")
    it.on("n1", "crm_resource", "--wait", timeout=120)
    configuration = recipes.for_lab(recipe, inside.controller_address("n1")[:-1], {"username": power.USER, "password": inside.password})
    inside.options["cib"] = ET.tostring(configuration, encoding="unicode")
    own_cib.load(inside, "n1")
    for device in {f"fence-{node}" for node in NODES} - {device.attrib["id"] for device in configuration.iter("primitive")}:
        it.on("n1", "cibadmin", "--delete", "--xml-text", f'<primitive id="{device}"/>')
    it.on("n1", "crm_resource", "--wait", timeout=120)


@contextlib.contextmanager
def loaded_cluster(name: str, recipe: str = "ipmi-watchdog") -> Iterator[Lab]:
    with lab(name, "--server-module", "on") as it:
        load(it, recipe)
        it.wait_for("both standbys stream", it.all_stream)
        it.run("workload", "start", "--pinned", "--rate", "20")
        began = time.monotonic()
        it.wait_for("clients commit", lambda: commits_after(it, began))
        yield it


def commits_after(it: Lab, since: float) -> list[float]:
    """Returns when the commits that began after `since` were acknowledged."""
    records = Path(labs.Lab(it.name).path("records"))
    lines = [line.split() for path in records.glob("acks-*") for line in path.read_text().splitlines()]
    return [float(words[4]) for words in lines if len(words) >= 6 and words[0] == "A" and float(words[3]) > since]


def logged_at(it: Lab, pattern: str) -> float:
    """Returns the monotonic time at which Pacemaker on n2 or n3 first logged the pattern."""
    text = "".join(it.on(node, "grep", "-E", pattern, LOG, check=False).stdout for node in NODES[1:])
    clocks = [datetime.datetime.combine(datetime.date.today(), datetime.time.fromisoformat(clock))
              for clock in re.findall(r"^\w+ +\d+ ([\d:.]+)", text, re.M)]
    if not clocks:
        raise Failed(f"Pacemaker has not logged '{pattern}'")
    return time.monotonic() - max((datetime.datetime.now() - clock).total_seconds() % 86400 for clock in clocks)


class Outage(NamedTuple):
    """Seconds from the power cut to the first acknowledged commit."""
    detection: float
    board: float
    watchdog: float
    promotion: float


def cut(it: Lab) -> Outage:
    began = time.monotonic()
    it.run("power", "cut", "n1")
    off = time.monotonic()
    it.wait_for("clients commit again", lambda: commits_after(it, off))
    moments = [began, logged_at(it, "Requesting fencing .* n1"), logged_at(it, "Waiting .* for n1 to self-fence"),
               logged_at(it, "Self-fencing .* by n1 .* assumed complete"), min(commits_after(it, off))]
    return Outage(*(later - earlier for earlier, later in zip(moments, moments[1:])))


def loss(it: Lab) -> str:
    """Returns the complaint of vouch-lab verify, if there is one."""
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    return str(done.stdout + done.stderr) if done.returncode else ""
