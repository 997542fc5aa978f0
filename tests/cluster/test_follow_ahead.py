#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A standby is led to the candidate while the lost primary is being fenced, so that the promotion need not wait for it. It
receives nothing from there until there is a primary: what it reported to another standby would count as an acknowledgement
afterwards (P6-S1). And nothing is promoted by that (P6-A1)."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402
from vouchlab.lab import PGDATA  # noqa: E402

LEFT = ("n2", "n3")


def led(it: Lab, addresses: dict[str, str]) -> list[str]:
    """The standbys that look for the other one."""
    return [node for node, other in (LEFT, LEFT[::-1])
            if "\nhost=%s\n" % addresses[other] in it.on(node, "cat", PGDATA + "/vouch.service").stdout]


def ahead(report: Report) -> None:
    with lab("fa") as it:
        it.wait_for("both standbys count", lambda: it.streaming("n1") == 2)
        it.run("workload", "start")
        addresses = {n["node"]: n["address"] for n in it.state()["nodes"]}
        it.run("fencing", "deaf", "n1")
        it.run("isolate", "n1")
        report.check("ahead: a standby looks for the candidate while the lost primary is not fenced yet",
                     it.becomes(lambda: led(it, addresses)))
        # A receiver notices after some seconds only that the lost primary sends nothing any more.
        seen = [it.sql(node, "SELECT pg_is_in_recovery(), (SELECT count(*) FROM pg_stat_wal_receiver WHERE sender_host <> '%s')"
                       % addresses["n1"]) for node in LEFT]
        report.check("ahead: nothing is promoted by that (P6-A1), and it receives from no standby (P6-S1)", seen == ["t|0", "t|0"], seen)
        it.run("fencing", "works", "n1")
        it.run("wait", "promoted", "--not", "n1")
        new = it.promoted()
        report.check("ahead: once it is fenced, the other one follows the new primary",
                     it.becomes(lambda: it.streaming(new) == 1))
        it.run("workload", "stop")
        report.check("ahead: every acknowledged commit is there (P6-S1)", it.run("verify", check=False).returncode == 0)


if __name__ == "__main__":
    sys.exit(main({"ahead": ahead}))
