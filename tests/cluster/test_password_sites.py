# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch password with a second site, and beside members of release 0.4.0."""
import releases
import sites
from fresh import fed
from labtest import STAGE, lab

ALL = sites.NODES


def passfiles(it):
    return {it.on(node, "tail", "-1", "/etc/vouch/passfile").stdout for node in ALL}


def test_two_sites(report):
    with sites.two_sites("ps") as it:
        old = passfiles(it)
        report.command("the standby site refuses", fed(it, ALL[-1], "password", "--yes"), 1)
        report.command("the command succeeds at the primary site", fed(it, ALL[1], "password", "--yes"), prints="has a new password")
        report.check("every node has the new password", len(passfiles(it)) == 1 and passfiles(it) != old)
        report.check("no node keeps the old one", it.becomes(lambda: not any(
            "password." in it.on(node, "ls", "/var/lib/vouch/pgsql").stdout for node in ALL)))
        it.sql(sites.whole(it), "select pg_terminate_backend(pid) from pg_stat_replication")
        report.check("both sites stream again", sites.whole(it))


def test_earlier_release(report):
    with lab("pe", "--frugal", "--passwords", stage=releases.stage(releases.PREVIOUS)) as it:
        it.run("stage", "n2", STAGE)
        old = it.on("n2", "cat", "/etc/vouch/passfile").stdout
        report.command("the command refuses", fed(it, "n2", "password", "--yes"), 1, "earlier release of vouch")
        report.check("the passfile and the CIB are unchanged", it.on("n2", "cat", "/etc/vouch/passfile").stdout == old and
                     "vouch-pgsql-password" not in it.on("n2", "cibadmin", "--query").stdout)
