#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-F3: over 10 000 monitors, with every background job in use, vouch's processes, descriptors and memory stay constant.
MONITORS=N sets another number."""
import json
import os
import re
import sys
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Report, lab, main  # noqa: E402

HERE = Path(__file__).resolve().parent
MONITORS = int(os.environ.get("MONITORS", "10000"))
JOBS = re.findall(r'^\tX\(\w+, "([\w-]+)"', (HERE.parent.parent / "lib/resource/worker/jobs.h").read_text(), re.MULTILINE)
# It fails, so that it is repeated, and leaves a daemon each time.
HOOK = b"#!/bin/sh\nsetsid -f /etc/leftover 1h\nexit 1\n"
HEALTHY = {"8", "191"}  # promoted, and promoted but degraded


def monitors(report: Report) -> None:
    with lab("lk", "--server-module", "on") as it:
        it.wait_for("a primary with two standbys", lambda: it.promoted() == "n1" and it.streaming("n1") == 2)
        it.on("n1", "install", "-d", "/etc/vouch/pgsql.hooks")
        it.on("n1", "cp", "/bin/sleep", "/etc/leftover")
        it.put("n1", "/etc/vouch/pgsql.hooks/daemon", HOOK, "755")
        it.put("n1", "/run/monitor_loop.py", (HERE / "monitor_loop.py").read_bytes())
        it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "commit_timeout", "--parameter-value", "20s")
        it.wait_for("the commits are watched", lambda: it.on("n1", "pgrep", "-x", "vouch:commits"))
        started = it.sql("n1", "select pg_postmaster_start_time()")
        result = json.loads(it.on("n1", "/usr/bin/python3", "/run/monitor_loop.py", str(MONITORS), *JOBS, timeout=7200).stdout)
        print("#", result)
        report.check("each monitor finds the primary", set(result["codes"]) <= HEALTHY, result["codes"])
        report.check("so does each health check", set(result["answers"]) == {"200"}, result["answers"])
        report.check("every job has run", JOBS and all(result["begun"].get(job) for job in JOBS), result["begun"])
        for key, tolerance in (("processes", 0), ("descriptors", 0), ("kB", 1024)):
            values = [sample[key] for sample in result["samples"]]
            report.check("the %s stay constant" % key, min(values) > 0 and max(values) - min(values) <= tolerance, values)
        report.check("the primary was not restarted", it.sql("n1", "select pg_postmaster_start_time()") == started)


if __name__ == "__main__":
    sys.exit(main({"monitors": monitors}))
