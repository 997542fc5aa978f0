#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises after the parameter members was changed by hand. See advising.py for the usage."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import DOCTOR  # noqa: E402
from hangs import parameter_set  # noqa: E402
from labtest import lab  # noqa: E402

ADDRESS = "10.86.0.13"
MEMBERS = "n1=10.86.0.11 n2=10.86.0.12 %s=" + ADDRESS


def replaced_name(c):
    """n4 has a copy of the database, is no member, and takes the address of the lost n3."""
    words = "gives n4 the address of n3"
    c.type("n1", "vouch member remove n4")
    c.it.run("power", "off", "n3")
    c.until("n3 was not fenced", lambda: c.findings("n1", "crm_mon -1", "OFFLINE: [ n3 ]"))
    c.sh("n4", "ip address add %s/24 dev eth0" % ADDRESS)
    parameter_set(c.it, "members", MEMBERS % "n4")
    put_back = "crm_resource --resource pgsql --set-parameter members --parameter-value '%s'; crm_resource --wait" % (MEMBERS % "n3")
    c.fixes(words, "vouch member add", node="n1", first=put_back,
            proof=lambda: not c.findings("n1", DOCTOR, words) and c.findings("n1", "vouch contract show", "in force: ANY 1 of n2, n4"))
    c.until("n4 is not streaming", lambda: c.it.streaming("n1") == 2)


CASES = (replaced_name,)

if __name__ == "__main__":
    sys.exit(advising.main("members", lambda: lab("ae", "--frugal", "--nodes", "4", "--sync-k", "1"), CASES))
