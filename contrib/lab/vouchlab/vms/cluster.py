# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A set of guests: its directory, its clock, and its snapshot."""

import json
import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Callable

from ..system import LabError, UsageError, kill_and_wait, live_pid, run, start_detached, wait_for, write_identity
from . import image
from .guest import Guest, cut_power

PROGRAM = Path(__file__).parents[2] / "vouch-vms"
PACKAGE_DISK_BYTES = 256 << 20


@dataclass
class State:
    nodes: int
    sbd: bool
    slow: int
    fencing: str = ""  # a <configuration> with the fencing; the guests then have IPMI boards, and softdog as their watchdog
    clock_offset: float = 0
    saved_at: float = 0  # on the guests' clock; 0 without a snapshot


def directory_of(name: str) -> Path:
    if not re.fullmatch(r"[a-z0-9-]{1,32}", name):
        raise UsageError("the name of a lab has at most 32 lowercase letters, digits and hyphens")
    return Path("/var/tmp/vouch-vms-" + name)


class Cluster:
    def __init__(self, name: str) -> None:
        self.name, self.directory = name, directory_of(name)
        try:
            self.state = State(**json.loads((self.directory / "state.json").read_text()))
        except FileNotFoundError:
            raise LabError(f"there is no lab named {name}; see: vouch-vms up --help") from None
        self.guests = [Guest(self.directory, number + 1, bool(self.state.fencing)) for number in range(self.state.nodes)]

    @classmethod
    def create(cls, name: str, state: State) -> "Cluster":
        directory = directory_of(name)
        if directory.exists():
            raise LabError(f"the lab {name} exists. To remove it, run: vouch-vms --name {name} down")
        images = image.find()
        directory.mkdir(mode=0o700)
        (directory / "state.json").write_text(json.dumps(asdict(state)))
        (directory / "images").symlink_to(images)
        with open(directory / "package", "wb") as disk:
            disk.truncate(PACKAGE_DISK_BYTES)
        cluster = cls(name)
        cluster.set_clock(time.time())
        for guest in cluster.guests:
            for kind, base in (("root", "root"), ("data", "database" if guest.number == 1 else "empty")):
                run(["qemu-img", "create", "-f", "qcow2", "-F", "raw", "-b", str(images / base), str(guest.path(kind))])
        return cluster

    def store(self) -> None:
        (self.directory / "state.new").write_text(json.dumps(asdict(self.state)))
        (self.directory / "state.new").rename(self.directory / "state.json")

    def now(self) -> float:
        """The time in the running guests. A guest that boots starts from it."""
        return time.time() / self.state.slow + self.state.clock_offset

    def set_clock(self, now: float) -> None:
        self.state.clock_offset += now - self.now()
        self.store()

    def each(self, work: Callable[[Guest], object], among: list[Guest] | None = None) -> None:
        """Does the work for all guests at the same time."""
        with ThreadPoolExecutor() as pool:
            list(pool.map(work, among or self.guests))

    def start_services(self) -> None:
        if live_pid(self.directory / "services.pid"):
            return
        for path in self.directory.glob("*.socket"):
            path.unlink()
        log = self.directory / "services.log"
        write_identity(str(self.directory / "services.pid"), start_detached(["unshare", "--net", PROGRAM, "--name", self.name, "_serve"], log))
        if not wait_for((self.directory / "power.socket").exists, 60):
            raise LabError(f"the switch has not started; see {log}")

    def power_on(self, *guests: Guest) -> None:
        self.start_services()
        for guest in guests:
            guest.start(self.state.slow, self.now())
        for guest in guests:
            guest.wait_for_boot()

    def stop(self) -> None:
        cut_power(*self.guests)
        if pid := live_pid(self.directory / "services.pid"):
            kill_and_wait([pid])

    def remove(self) -> None:
        self.stop()
        shutil.rmtree(self.directory)

    def save(self) -> None:
        """Replaces the snapshot with the present memory and disks of all guests, and stops the guests."""
        if not all(guest.pid() for guest in self.guests):
            raise LabError("a snapshot needs all guests to be running")
        self.each(Guest.pause)
        paused_at, self.state.saved_at = self.now(), 0
        self.store()
        self.each(lambda guest: guest.monitor("savevm saved"))
        self.state.saved_at = paused_at
        self.store()
        self.stop()

    def restore(self) -> None:
        """Continues from the snapshot, with empty logs and no acknowledged commits."""
        if not self.state.saved_at:
            raise LabError(f"the lab {self.name} has no snapshot")
        self.stop()
        for guest in self.guests:
            for kind in ("acks", "log", "console"):
                guest.path(kind).write_text("")
        self.start_services()
        self.each(lambda guest: guest.start(self.state.slow, self.state.saved_at, "-S", "-loadvm", "saved"))
        self.set_clock(self.state.saved_at)
        self.each(Guest.resume)
