#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Pacemaker loses its record of the primary just before a change of the contract restarts the server (P6-F3): the failure
that is reported for it then outranks all that comes later, and Pacemaker would start that server for ever. The change is
made all the same, and nobody runs a cleanup."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Report, lab, main  # noqa: E402

TOOL = "/usr/sbin/crm_resource"
# In the node's own mount namespace: each report of a failure comes right after a refresh.
REFRESH_FIRST = b"""#!/bin/sh
case "$*" in *--fail*) /run/crm_resource --refresh --resource pgsql --node n1 >/dev/null 2>&1 ;; esac
exec /run/crm_resource "$@"
"""


def refresh(report: Report) -> None:
    with lab("cr") as it:
        it.on("n1", "cp", TOOL, "/run/crm_resource")
        it.put("n1", "/run/refresh-first", REFRESH_FIRST, "755")
        it.on("n1", "mount", "--bind", "/run/refresh-first", TOOL)
        done = it.on("n1", "vouch", "--quiet", "--yes", "contract", "set", "--k=2", check=False, timeout=200)
        report.check("refresh: the contract is changed", done.returncode == 0, done.stdout + done.stderr)
        log = it.on("n1", "grep", "-c", "Failing resource pgsql", "/var/log/pacemaker/pacemaker.log", check=False).stdout
        report.check("refresh: a failure was reported once", log.strip() == "1", log)
        report.check("refresh: there is a primary", it.becomes(lambda: it.promoted() is not None), it.run("crm_mon").stdout)


if __name__ == "__main__":
    sys.exit(main({"refresh": refresh}))
