# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The steps and checks of one scenario on virtual machines. A wait reads what the guests have sent to the host, because
a query inside a guest would take seconds from the cluster."""
import re
import time
from typing import Callable

from labtest import Failed
from vouchlab.vms import workload
from vouchlab.vms.cluster import Cluster
from vouchlab.vms.guest import PATIENCE_S, Guest, cut_power

COMMITS = 20
CONTROL = "/var/lib/postgresql/control"


def require(is_true: object, failure: str) -> None:
    if not is_true:
        raise Failed(failure)


class Run:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster, self.guests = cluster, cluster.guests
        self.began = time.monotonic()
        self.cuts = 0
        self.with_control: set[Guest] = set()
        self.primary = self.writer()
        self.standbys = [guest for guest in self.guests if guest != self.primary]

    def note(self, text: str) -> None:
        print(f"# {time.monotonic() - self.began:4.0f} s  {text}", flush=True)

    def until(self, what: str, test: Callable[[], object]) -> None:
        end = time.monotonic() + PATIENCE_S
        while not test():
            require(time.monotonic() < end, f"timed out waiting until {what}")
            time.sleep(0.2)

    def until_logged(self, pattern: str, *guests: Guest) -> None:
        self.until(f"the log has '{pattern}'", lambda: any(re.search(pattern, guest.read("log")) for guest in guests))
        self.note("logged: " + pattern)

    def writer(self, *among: Guest) -> Guest:
        """Waits until a guest acknowledges new commits, and returns that guest."""
        before = {guest: len(workload.acknowledged(guest)) for guest in among or self.guests}

        def writers() -> list[Guest]:
            require(any(guest.pid() for guest in before), "every guest that could be the primary is off")
            return [guest for guest, count in before.items() if len(workload.acknowledged(guest)) >= count + COMMITS]

        self.until("a primary acknowledges commits", writers)
        self.note(f"{writers()[0].name} acknowledges commits")
        return writers()[0]

    def choose_policy(self, to_pause: Guest | None = None) -> None:
        """The hardware clock is not slowed down, so rule 855 would take a busy host for a pause. Only `to_pause` keeps that clock."""
        self.cluster.each(lambda guest: guest.sh("mount --bind /dev/null /sys/class/rtc/rtc0/since_epoch"),
                          [guest for guest in self.guests if guest != to_pause])
        self.primary.sh("crm_resource --resource pgsql --set-parameter without_standby --parameter-value continue; crm_resource --wait")

    def cut(self, *guests: Guest) -> None:
        """Leaves a synced and an unsynced file on the first guest, which power_on() checks."""
        # ext4 writes a truncated file out when it is closed, so the text is appended.
        guests[0].sh(f"mkdir {CONTROL}; cd {CONTROL}; echo synced >a; : >b; sync a b . ..; echo unsynced >>b")
        cut_power(*guests)
        self.with_control.add(guests[0])
        self.cuts += 1
        self.note("cut the power of " + ", ".join(guest.name for guest in guests))

    def power_on(self, *guests: Guest) -> None:
        self.cluster.power_on(*guests)
        for guest in self.with_control.intersection(guests):
            kept = guest.sh(f"cat {CONTROL}/a {CONTROL}/b; rm -r {CONTROL}")
            require(kept == "synced", f"control: only the synced file should have survived on {guest.name}, but it has {kept!r}")
            self.note(f"control: {guest.name} has lost the unsynced file, and kept the synced file")
        self.with_control.difference_update(guests)

    def verify(self, primary: Guest) -> int:
        count, lost = workload.verify(primary, self.guests)
        require(lost == 0, f"{primary.name} lacks {lost} of {count} acknowledged commits")
        return int(count)
