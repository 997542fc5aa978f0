#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch setup, join and leave advise. Each case continues the previous one. See advising.py for the
usage, and machines.py for Pacemaker 3.0."""
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
from advising import NODES, PROPERTY  # noqa: E402
from machines import machines  # noqa: E402

PLAN = "vouch setup --dry-run"
ADDRESS = "10.86.0.200"


def join(c):
    return "echo %s | vouch join n1 --token-file=- --dry-run" % c.token


def wrong_arguments(c):
    c.shows("nx is not a node", "crm_node", "n3", PLAN + " members='n1=10.86.0.11 nx=10.86.0.12'", "n1")
    c.shows("not a host address", "ip address", "10.86.0.11/24", PLAN + " --address=10.87.0.200", "n1")


def obstacles(c):
    c.sh("n1", "pcs resource create pgsql-address ocf:pacemaker:Dummy")
    c.unblocks("already has a resource", "pcs resource delete", PLAN + " --address=" + ADDRESS, "n1")
    c.it.sql("n1", "ALTER SYSTEM SET listen_addresses = localhost")
    c.unblocks("than ALTER SYSTEM has set", "ALTER SYSTEM RESET", PLAN, "n1")


def no_fencing(c):
    ip = c.sh("n1", "crm_resource --resource fence-n3 --get-parameter ip").stdout.strip()
    c.sh("n1", PROPERTY % ("stonith-enabled", "false") + "; pcs stonith delete fence-n3")
    lines = [c.advice("n1", PLAN, "Give each node a fence device", start) for start in ("pcs stonith create fence-n3", "pcs property set")]
    for line in lines:
        c.type("n1", line, {"ADDRESS": ip, "USER": "admin", "PROGRAM": "/root/ipmi-password"})
    c.gone("n1", PLAN, "Give each node a fence device")
    c.note("; ".join(lines), "fixed")


def first_setup(c):
    c.fixes("contains no database", "vouch setup --pgdata", "vouch setup --yes --pgdata=/srv/mistyped", "n1",
            proof=lambda: c.token and c.findings("n1", "vouch status", "n1 is the primary"))
    c.fixes("already manages", "vouch setup --name", PLAN + " --name=other --pgdata=" + c.parameter("n1", "pgdata"), "n1",
            proof=lambda: c.sh("n1", "ls /etc/vouch/*.conf").stdout.split() == [advising.FILE])


def joins(c, node):
    c.fixes("there can be only one primary", "vouch join", PLAN, node, proof=lambda: c.it.sql(node, "SELECT pg_is_in_recovery()") == "t")


def first_join(c):
    c.it.sql("n2", "CREATE TABLE mine AS SELECT 1")
    c.unblocks("contains data", "pg_ctl", join(c))
    joins(c, "n2")


def cluster_node(c):
    """pcs adds and removes a node through pcsd."""
    for node in NODES:
        c.sh(node, "echo hacluster:%s | chpasswd; systemctl start pcsd" % c.it.name)
    c.sh("n1", "pcs host auth n1 n2 n3 -u hacluster -p %s && pcs cluster node remove n3" % c.it.name)
    c.fixes("is not online in the Pacemaker cluster", "pcs cluster node add", "vouch member add n3=10.86.0.13 --dry-run", "n1")


def member_name(c):
    for node in NODES:
        c.sh(node, "echo %s db2 >>/etc/hosts" % ("127.0.1.1" if node == "n3" else "10.86.0.12"))
    c.fixes("with a different address", "vouch member move", "vouch member add n2=db2 --dry-run", "n1",
            proof=lambda: "n2=db2" in c.sh("n1", "crm_resource --resource pgsql --get-parameter members").stdout)
    used = c.token
    c.fixes("only the running primary", "vouch setup --invite", "vouch setup --invite --yes", on="n1", proof=lambda: c.token != used)
    c.unblocks("is a loopback address", "sed -Ei", join(c), "n3")


def second_join(c):
    c.sh("n3", "pg_dropcluster --stop $(ls /etc/postgresql) main; rm -rf /var/lib/postgresql/[0-9]*; chown root /var/lib/postgresql")
    c.unblocks("cannot create the data directory", "install -d", join(c), "n3")
    joins(c, "n3")
    c.settle()


def stopped_address(c):
    ban = '<rsc_location id="nowhere" rsc-pattern="pgsql-address" node="n1" score="-INFINITY"/>'
    with c.spoiled("n1", "cibadmin --create --scope constraints --xml-text '%s'" % ban, "pcs resource delete pgsql-address; pcs constraint delete nowhere; true"):
        c.shows("accepts no connections", "crm_mon -1r", "pgsql-address.*Stopped", "vouch setup --yes --timeout=5s --address=" + ADDRESS, "n1")


def one_leaves(c):
    c.settle()
    c.fixes("is still a member", "vouch member remove", "vouch leave --node --dry-run", "n3", on="n1")
    c.fixes("To remove n3", "vouch leave --node", "vouch leave --node=n3 --dry-run", on="n3",
            proof=lambda: c.sh("n3", "test -e " + advising.FILE, check=False).returncode)


def all_leave(c):
    c.fixes("can continue without vouch", "vouch leave", "vouch leave --dry-run", on="n1",
            proof=lambda: "pgsql" not in c.sh("n1", "crm_mon -1r").stdout and c.it.promoted() == "n1")
    c.fixes("To set up a new cluster", "vouch setup", "vouch status", "n1")


CASES = (wrong_arguments, obstacles, no_fencing, first_setup, first_join, cluster_node, member_name, second_join,
         stopped_address, one_leaves, all_leave)

if __name__ == "__main__":
    sys.exit(advising.main("setup", lambda: machines("as", "--frugal", "--until", "pcs"), CASES))
