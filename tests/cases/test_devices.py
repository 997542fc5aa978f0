# SPDX-License-Identifier: GPL-2.0-or-later
"""Golden cases: the fencer's history names a node. Whether its device cut the power is
concluded from what is known of the devices, at the snapshot and now (P6-A1)."""
from cases import case, entry, fenced


def told():
    """As this release collects it."""
    d = fenced()
    entry(d)["executor"] = "node"
    d["fencing"].update(snapshot_timer="no", timer="no", snapshot_power="yes", power="yes")
    return d


def timer(d):
    d["fencing"]["timer"] = "yes"


@case("device-cuts-the-power", "permit", told)
def _(d):
    """The same as a machine, in the terms of an earlier release."""


@case("device-or-a-timer", "veto 360", told)
def _(d):
    """Nothing distinguishes a watchdog's timer from a device."""
    timer(d)


@case("device-or-a-timer-then", "veto 360", told)
def _(d):
    """Switching the timer off does not set the past back."""
    d["fencing"]["snapshot_timer"] = "yes"


@case("device-or-a-timer-that-is-accepted", "permit", told)
def _(d):
    timer(d)
    d["request"]["watchdog_accepted"] = "yes"


@case("device-and-nobody-knows-of-timers", "veto 360", told)
def _(d):
    del d["fencing"]["timer"]
    d["request"]["watchdog_accepted"] = "yes"


@case("device-and-nobody-knew-of-timers", "veto 360", told)
def _(d):
    del d["fencing"]["snapshot_timer"]
    d["request"]["watchdog_accepted"] = "yes"


@case("device-that-leaves-it-running", "veto 360", told)
def _(d):
    d["fencing"]["power"] = "no"


@case("device-that-left-it-running", "veto 360", told)
def _(d):
    """Such a device was in use when the holder was last seen."""
    d["fencing"]["snapshot_power"] = "no"


@case("device-that-nobody-knows", "veto 360", told)
def _(d):
    del d["fencing"]["power"]


@case("device-that-nobody-knew", "veto 360", told)
def _(d):
    del d["fencing"]["snapshot_power"]
