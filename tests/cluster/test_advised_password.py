#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the command that vouch advises for a wrong password, on servers without TLS. See advising.py for the usage."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import STATUS  # noqa: E402
from labtest import lab  # noqa: E402

DUMP = "ALTER ROLE vouch PASSWORD 'of another cluster'"


def with_primary(c):
    c.it.sql("n1", DUMP)
    c.fixes("may have changed the role", "vouch password")


def without_primary(c):
    c.it.sql("n1", DUMP)
    c.it.run("power", "off", "n1")
    c.until("n1 is not fenced", lambda: "n1" in c.sh("n2", "stonith_admin --history n1", check=False).stdout)
    c.fixes("rejects the replication role", "vouch password", STATUS)
    c.report.check("advised: a standby is the primary, and TLS is off again",
                   c.it.promoted() in ("n2", "n3") and c.it.becomes(lambda: c.it.sql("n2", "SHOW ssl") == "off"))


if __name__ == "__main__":
    sys.exit(advising.main("password", lambda: lab("ap", "--frugal", "--passwords"), (with_primary, without_primary), advising.Cluster.settle))
