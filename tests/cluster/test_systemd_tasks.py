#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The everyday tasks on machines with systemd. tests/platform also runs this test on other Debian releases."""
import sys

sys.dont_write_bytecode = True
from administered import NODES, administered  # noqa: E402
from labtest import main  # noqa: E402


def tasks(report):
    with administered("st", report) as cluster:
        for node in NODES:
            cluster.sh(node, "systemctl enable --now vouch-health.socket")
        with cluster.task("a reboot of a standby"):
            cluster.reboot("n3")
        with cluster.task("a switchover"):
            cluster.sh("n1", "vouch switchover n3 --yes")
        cluster.report.check("the switchover moved the primary", cluster.primary() == "n3")
        with cluster.task("a reboot of the primary"):
            cluster.reboot("n3")
        with cluster.task("vouch restart"):
            cluster.sh("n1", "vouch restart --yes")
        with cluster.task("the upgrade scripts of PostgreSQL's packages"):
            node = cluster.standbys()[0]
            cluster.sh(node, f"pcs node standby {node} --wait=300")
            cluster.refuses(node, "purge", "in standby mode")
            cluster.sh(node, f"dpkg-reconfigure postgresql-common postgresql-$major; pcs node unstandby {node} --wait=300")
        cluster.upgrade()
        cluster.power_cut()
        cluster.leave_and_purge()
        with cluster.task("a reboot without vouch", managed=False):
            cluster.reboot(cluster.primary())


if __name__ == "__main__":
    sys.exit(main({"tasks": tasks}))
