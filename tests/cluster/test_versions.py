# SPDX-License-Identifier: GPL-2.0-or-later
"""A failover with the oldest and the newest supported PostgreSQL (P6-S1). `tests/campaign majors` has more, for every version."""
import subprocess

import pytest

from labtest import TOP, lab
from shared_cluster import await_standbys, under_load


@pytest.mark.parametrize("major", ("14", "19"))
def test_failover(report, major):
    done = subprocess.run([TOP + "/contrib/postgresql-get", major], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        pytest.skip(" ".join(done.stderr.split()))
    with lab("v" + major, "--frugal", "--postgresql", major) as it:
        await_standbys(it)
        with under_load(it, report):
            it.run("power", "off", "n1")
            it.run("wait", "promoted", "--not", "n1")
        version = it.sql(it.promoted(), "show server_version_num")
        report.check("the new primary has that version", version[:2] == major, version)
        report.check("the failover is proven", it.verdict(it.promoted())["decision"] == "permit")
