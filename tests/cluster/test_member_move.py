#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3: vouch member move accepts only an address at which that very member's server runs."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, lab, main  # noqa: E402
from standbys import everybody_counts, started  # noqa: E402

DEVICE = "$(ip -o addr show to 10.86.0.0/24 | head -1 | cut -d' ' -f2)"
PROXY = """
import socket, sys, threading
def relay(source, sink):
    while data := source.recv(8192):
        sink.sendall(data)
    sink.shutdown(socket.SHUT_RDWR)
server = socket.create_server((sys.argv[1], int(sys.argv[2])))
while True:
    ends = server.accept()[0], socket.create_connection((sys.argv[3], 5432))
    for pair in ends, ends[::-1]:
        threading.Thread(target=relay, args=pair).start()
"""
STRANGER = """cd /tmp; {0}initdb -D other -A trust --no-sync; echo 'host all all all trust' >>other/pg_hba.conf
{0}pg_ctl -D other -l other.log -o '-h 10.86.0.33 -k /tmp -c cluster_name=vouch:pgsql:n2:0123456789abcdef' start
{0}psql -h /tmp -c 'create role vouch login replication'""".format(PG_BIN)
VIRTUAL_IP = """<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2"><instance_attributes id="vip-values">
<nvpair id="vip-ip" name="ip" value="10.86.0.31"/></instance_attributes><meta_attributes id="vip-meta">
<nvpair id="vip-managed" name="is-managed" value="false"/></meta_attributes></primitive>"""


def members(it):
    return it.on("n1", "crm_resource", "--resource", "pgsql", "--get-parameter", "members").stdout


def address_add(it, node, address):
    it.on(node, "sh", "-ec", "ip addr add %s/24 dev %s" % (address, DEVICE))


def proxy_start(it, node, address, port, target):
    it.on(node, "sh", "-c", 'setsid -f /usr/bin/python3 -c "$@" >/dev/null 2>&1', "sh", PROXY, address, port, target)
    it.wait_for("the proxy listens", lambda: it.on(node, "ss", "-Htln", "src", address + ":" + port).stdout)


def move(report):
    def refused(name, member, cause, *options):
        before = members(it)
        done = it.on("n1", "vouch", "--yes", *options, "member", "move", member, check=False, timeout=100)
        said = " ".join(done.stderr.split())
        report.check("move: %s is refused" % name, done.returncode != 0 and cause in said and "Nothing was changed" in said and members(it) == before, done)

    with lab("mv") as it:
        everybody_counts(it)
        for node, address in (("n1", "10.86.0.31"), ("n2", "10.86.0.22"), ("n3", "10.86.0.23")):
            address_add(it, node, address)
        refused("an address of nobody", "n2=10.86.0.99", "must be an address of n2")
        refused("that address in a dry run", "n2=10.86.0.99", "must be an address of n2", "--dry-run")
        refused("another member's address", "n2=10.86.0.23", "identifies itself as node n3")
        refused("a loopback address", "n1=127.0.0.1", "must be an address of n1")
        it.on("n1", "cibadmin", "--create", "--scope", "resources", "--xml-text", VIRTUAL_IP)
        refused("the primary's virtual IP", "n1=10.86.0.31", "is a virtual IP")
        proxy_start(it, "n1", "10.86.0.11", "6432", "10.86.0.11")
        refused("a pooler's port", "n1=10.86.0.11:6432", "listens on port 6432")

        before = started(it, "n2")
        done = it.on("n1", "vouch", "--yes", "member", "move", "n2=10.86.0.22", check=False, timeout=100)
        report.check("move: the member's own address is accepted", done.returncode == 0 and "n2=10.86.0.22" in members(it) and started(it, "n2") == before, done)

        it.on("n1", "crm_standby", "--node", "n3", "-v", "on")
        it.wait_for("n3 has released its port", lambda: not it.on("n3", "ss", "-Htln", "sport", "5432").stdout)
        refused("the address of a stopped server", "n3=10.86.0.23", "must be an address of n3")
        proxy_start(it, "n3", "10.86.0.23", "5432", "10.86.0.11")
        refused("a proxy in front of the primary", "n1=10.86.0.23", "forwards the connection")
        address_add(it, "n3", "10.86.0.33")
        it.on("n3", "runuser", "-u", "postgres", "--", "sh", "-ec", STRANGER)
        refused("another cluster's server", "n2=10.86.0.33", "another database system")


if __name__ == "__main__":
    sys.exit(main({"move": move}))
