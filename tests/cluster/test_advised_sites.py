#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises for two sites. Each case continues the previous one. See advising.py for the usage."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
import sites  # noqa: E402
from advising import STATE, STATUS  # noqa: E402
from labtest import lab  # noqa: E402
from sites import SITES  # noqa: E402

SEAL = "/tmp/pgsql.seal"
SITE = "b n4=10.86.0.14 n5=10.86.0.15 n6=10.86.0.16"
JOIN = "echo %s | vouch join n1=10.86.0.11 --token-file=- --dry-run"


def primary_site(c):
    primary = c.it.promoted()
    return primary and sites.site_of(primary)


def addition(c):
    advising.minutes_shorten(c.it, SITES["a"])
    c.type("n1", "vouch setup --invite")
    c.fixes("has no standby site configured", "vouch site add", JOIN % c.token, "n4", on="n1",
            values={"SITE NODE=ADDRESS ...": SITE},
            proof=lambda: c.sh("n4", JOIN % c.token, check=False).returncode == 0)


def joins(c):
    c.type("n1", "vouch site add " + SITE)
    for node in SITES["b"]:
        c.type(node, "vouch join n1=10.86.0.11")
    sites.whole(c.it)


def restart(c):
    before = sites.starts(c.it, "b")
    c.fixes("To restart the servers of this site", "crm_resource", "vouch restart --dry-run", "n4",
            proof=lambda: all(c.it.runs(node) for node in SITES["b"]) and not set(before) & set(sites.starts(c.it, "b")))
    sites.whole(c.it)


def damaged_record(c):
    c.sh("n2", "echo damaged >%s/sites" % STATE)
    c.fixes("could not check the two sites", "vouch site tend")


def move(c):
    c.fixes("To move the primary to this site", "vouch site move", "vouch switchover n5 --dry-run", "n4", proof=lambda: primary_site(c) == "b")
    sites.whole(c.it)


def seal_file(c):
    """The operator first copies a file that the other site has signed, but that is no seal."""
    primary = c.it.promoted()
    c.it.put("n1", SEAL, c.sh(primary, "cat %s/site-notice" % STATE).stdout.encode())
    seal = c.advice("n1", "vouch site take " + SEAL, "does not hand over the primary role", "vouch site seal")
    take = next(line for line in advising.advised.lines(c.type(primary, seal, {"FILE": SEAL})) if "vouch site take " in line)
    c.it.put("n1", SEAL, c.sh(primary, "cat " + SEAL).stdout.encode())
    c.type("n1", take)
    c.until("site a has no primary", lambda: primary_site(c) == "a")
    c.note(seal, "fixed")
    c.note(take, "fixed")
    sites.whole(c.it)


def lost_site(c):
    c.lost = "a"
    sites.power(c.it, "off", *SITES["a"])
    c.advice("n5", STATUS, "site a is unreachable", "vouch site lost")
    refusal = c.findings("n5", "vouch site move b --dry-run", "is available for the move. n1: ")
    c.report.check("advised: a refused move does not repeat the name", refusal and "n1: n1: " not in str(c.last), c.last)
    c.fixes("site a is unreachable", "vouch site lost", STATUS, "n5", on=sites.named(c.it), proof=lambda: primary_site(c) == "b")


def removal(c):
    primary = c.it.promoted()
    c.fixes("could take over while", "vouch site remove", "vouch leave --dry-run", primary)
    c.fixes("was removed", "vouch site forget", node=primary)


CASES = (addition, joins, move, seal_file, restart, damaged_record, lost_site, removal)

if __name__ == "__main__":
    sys.exit(advising.main("sites", lambda: lab("a2", "--frugal", "--nodes", "6", "--second-site", "3", "--passwords"), CASES))
