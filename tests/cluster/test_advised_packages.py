#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch setup and join advise for other software on the nodes. Each node has its own files, services and
packet filter, so nothing changes on this machine. See advising.py for the usage."""
import contextlib
import glob
import os
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
import advising  # noqa: E402
from fresh import MAJOR, PGDATA, ETC  # noqa: E402
from machines import SUITE, machines  # noqa: E402
from vouchlab import nspawn  # noqa: E402

PLAN = "vouch setup --dry-run"
JOIN = "echo %s | vouch join n1 --token-file=- %s"
INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get -qy --no-install-recommends install "
PACKAGES = ("nftables", "firewalld", "ufw", "patroni", "etcd-server", "python3-etcd", "postgresql-" + MAJOR)
PATRONI = f"""scope: old
name: n1
restapi: {{listen: "10.86.0.11:8008", connect_address: "10.86.0.11:8008"}}
etcd3: {{host: "127.0.0.1:2379"}}
postgresql:
  listen: "*:5432"
  connect_address: "10.86.0.11:5432"
  data_dir: {PGDATA}
  config_dir: {ETC}
  bin_dir: /usr/lib/postgresql/{MAJOR}/bin
  use_unix_socket: true
  authentication: {{superuser: {{username: postgres}}, replication: {{username: postgres}}}}
"""


@contextlib.contextmanager
def with_packages():
    """The nodes cannot reach a mirror, so they get a repository in a shared directory."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as place:
        os.chmod(place, 0o755)
        with machines("ap", "--frugal", "--until", "pcs", "--share", place) as it:
            os.mkdir(place + "/partial")
            subprocess.run(["apt-get", "-qq", "install", "--download-only", "--reinstall", "--no-install-recommends", "-o", "Debug::NoLocking=1",
                            "-o", "Dir::State::status=%s/var/lib/dpkg/status" % nspawn.system_find(SUITE), "-o", "Dir::Cache::pkgcache=",
                            "-o", "Dir::Cache::archives=" + place, *PACKAGES], check=True, stdin=subprocess.DEVNULL)
            for name in glob.glob(place + "/*%*"):  # apt would decode these names
                os.rename(name, name.replace("%", "_"))
            subprocess.run("dpkg-scanpackages . >Packages 2>/dev/null", shell=True, cwd=place, check=True)
            for node in advising.NODES:
                it.on(node, "sh", "-ec", 'rm -f /etc/apt/sources.list.d/*; echo "deb [trusted=yes] file:$0 ./" >/etc/apt/sources.list; '
                      "apt-get -qq update", place, timeout=300)
            yield it


def patroni(c):
    c.sh("n1", INSTALL + "patroni etcd-server python3-etcd")
    c.it.put("n1", "/etc/patroni/config.yml", PATRONI.encode())
    c.sh("n1", "systemctl enable --now etcd patroni")
    c.until("Patroni has no leader", lambda: c.findings("n1", "patronictl -c /etc/patroni/config.yml list", "Leader"))
    c.unblocks("Patroni", "systemctl disable --now", PLAN, "n1", first="patronictl -c /etc/patroni/config.yml pause --wait")
    c.sh("n1", "systemctl disable --now etcd")


def nftables(c):
    c.sh("n1", INSTALL + "nftables && nft 'table inet filter { chain input { type filter hook input priority 0; iifname eth0 tcp dport 5432 drop; }; }'")
    c.unblocks("cannot connect to n1", "nft", "vouch setup --yes", "n1")
    c.sh("n1", "nft delete table inet filter")
    c.type("n1", "vouch setup")


def ufw(c):
    c.sh("n3", INSTALL + "ufw && ufw logging off && ufw allow 5405/udp && ufw --force enable")
    c.unblocks("cannot connect to n3", "ufw allow", JOIN % (c.token, "--yes"), "n3")


def missing_version(c):
    c.sh("n3", "systemctl stop postgresql; dpkg --remove --force-depends postgresql-" + MAJOR)
    c.unblocks("is not installed on this node", "apt-get install", JOIN % (c.token, "--dry-run"), "n3")


def firewalld(c):
    """vouch assumes that all nodes have the same firewall. The port must still be open after a reload."""
    c.sh("n2", INSTALL + "firewalld && firewall-offline-cmd --add-service=high-availability && systemctl restart firewalld")
    c.unblocks("cannot connect to n2", "firewall-cmd", JOIN % (c.token, "--yes"), then="firewall-cmd --reload")


CASES = (patroni, nftables, missing_version, ufw, firewalld)

if __name__ == "__main__":
    sys.exit(advising.main("packages", with_packages, CASES))
