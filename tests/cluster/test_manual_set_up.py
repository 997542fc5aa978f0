#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A newcomer goes through contrib/doc/manual-setup.md, step by step, on three nodes with Debian's own empty databases (P6-A3): a
primary with both standbys, and `vouch doctor` finds nothing that would spoil a failover."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Report, lab, main  # noqa: E402
from manual import commands, step, troubles, typed  # noqa: E402

NODES = ("n1", "n2", "n3")
PASSFILE = "echo '*:*:*:vouch:secret' >/etc/vouch/passfile\n"  # what the page has written with an editor
# The eight steps leave these to the operator, and the lab has no fallback for its fence devices.
OPTIONAL = ("no alert is configured", "privileges for pg_rewind", "loses power with its node")


def set_up(report: Report) -> None:
    passfile, configuration, server, role, adopt, copy, resource, doctor = commands("manual-setup.md", "Eight steps")
    (status,) = commands("manual-setup.md", "Wait for the first restart")
    certificate = commands("security.md", "Turn on TLS")[0]
    with lab("mu", "--no-database") as it:
        for text in (passfile + PASSFILE, configuration, certificate, server):
            step(report, it, NODES, text)
        step(report, it, ("n1",), role.replace("--pwprompt vouch", "--pwprompt vouch <<<$'secret\\nsecret'"))
        step(report, it, ("n1",), adopt)
        step(report, it, ("n2", "n3"), copy)
        step(report, it, ("n1",), resource)
        it.wait_for("both standbys follow n1", lambda: "n2 and n3 are streaming" in typed(it, "n1", status).stdout and
                    it.streaming("n1") == 2)
        it.on("n1", "crm_resource", "--wait", timeout=120)
        for node in NODES:
            told = typed(it, node, doctor).stdout
            wrong = [line for line in troubles(told) if not any(text in line for text in OPTIONAL)]
            report.check("set-up: on %s: doctor finds nothing that would spoil a failover" % node, not wrong, told)
        told = typed(it, "n1", status).stdout
        report.check("set-up: the loss of the primary is survived",
                     "n1 is the primary. n2 and n3 are streaming, and either can take over without data loss." in told, told)


if __name__ == "__main__":
    sys.exit(main({"set-up": set_up}))
