#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Each partial fault of the lab has its effect, spares the other traffic, and ends with `heal`."""
import concurrent.futures
import itertools
import os
import select
import socket
import subprocess
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PATIENCE_S, lab, main  # noqa: E402
from vouchlab import daemons, nodes  # noqa: E402
from vouchlab.lab import Lab  # noqa: E402
from vouchlab.system import enter_netns  # noqa: E402

NODES = ("n1", "n2", "n3")
HEADERS = 28
# (sender, receiver, network, port, size)
PACKETS = {(*ends, *rest) for ends in itertools.permutations(NODES, 2)
           for rest in itertools.product(("cluster", "database"), (7001, 7002), (1400, 1401))}
# The options of `drop n2`, and the packets of n2 that must be lost.
DROPS = {
    "--larger-than 1400": lambda packet: 1401 in packet,
    "--direction in": lambda packet: packet[1] == "n2",
    "--direction out --peer n1": lambda packet: packet[:2] == ("n2", "n1"),
    "--port 7001": lambda packet: 7001 in packet,
    "--network database": lambda packet: "database" in packet,
    "--network cluster --port 7002": lambda packet: "cluster" in packet and 7002 in packet,
}
# A request that only this daemon can answer.
REQUESTS = {"attrd": "attrd_updater --query --name probe", "fencer": "stonith_admin --list-registered",
            "cib": "cibadmin --query --local --scope nodes", "corosync": "corosync-cmapctl -g totem.token"}


def socket_on(inside, node):
    with concurrent.futures.ThreadPoolExecutor(1, initializer=enter_netns, initargs=(inside.netns(node),)) as thread:
        return thread.submit(socket.socket, socket.AF_INET, socket.SOCK_DGRAM).result()


def arrives(inside, packet, seconds):
    source, target, network, port, size = packet
    address = (inside.address(target) if network == "cluster" else inside.database_address(target), port)
    with socket_on(inside, source) as sender, socket_on(inside, target) as receiver:
        receiver.bind(address)
        sender.sendto(bytes(size - HEADERS), address)
        return bool(select.select([receiver], [], [], seconds)[0])


def surprises(inside, lost=()):
    return [packet for packet in PACKETS if arrives(inside, packet, 0.02 if packet in lost else 10) == (packet in lost)]


def database_network(report, it):
    primary = it.promoted()
    clients = it.sql(primary, "select client_addr from pg_stat_replication").split()
    report.check("replication uses the database network", clients and all("10.86.1." in one for one in clients), clients)
    it.run("drop", primary, "--network", "database")
    it.on(primary, "sh", "-c", "setsid -f psql -XU postgres -c 'insert into acked values (0, 0)' >/dev/null 2>&1")
    it.wait_for("the commit waits", lambda: it.sql(primary, "select 1 from pg_stat_activity where wait_event = 'SyncRep'"))
    time.sleep(3)
    state = it.state()["nodes"]
    report.check("without the database network, a commit waits and every node stays online",
                 not it.sql(primary, "table acked") and all(node["cluster"] == "online" for node in state), state)
    report.check("state lists the fault", ["drops both, database network"] in [node["faults"] for node in state], state)
    it.run("heal")
    report.check("the commit returns after heal", it.becomes(lambda: it.sql(primary, "table acked")))


def is_stopped(pid):
    with open("/proc/%d/stat" % pid) as stat:
        return stat.read().rpartition(")")[2].split()[0] == "T"


def faulty_daemon(report, it, inside, daemon):
    pid, request = daemons.find(inside, "n2", daemon), REQUESTS[daemon].split()
    it.run("daemon", "slow", "n2", daemon)
    changes, was_stopped, end = 0, True, time.monotonic() + PATIENCE_S
    while changes < 4 and time.monotonic() < end:
        if is_stopped(pid) != was_stopped:
            changes, was_stopped = changes + 1, not was_stopped
        time.sleep(0.005)
    report.check("a slow %s is stopped repeatedly, and still answers" % daemon,
                 changes == 4 and it.on("n2", *request, check=False).returncode == 0, changes)
    it.run("heal", "n2")
    report.check("heal ends the slowness of " + daemon, not any(time.sleep(0.1) or is_stopped(pid) for _ in range(7)))
    it.run("daemon", "stop", "n2", daemon)
    with subprocess.Popen(nodes.enter(inside, "n2", request), stdout=subprocess.DEVNULL) as client:
        time.sleep(1.5)
        report.check("a stopped %s does not answer" % daemon, is_stopped(pid) and client.poll() is None)
        it.run("heal")
        report.check("%s answers after heal" % daemon, client.wait(PATIENCE_S) == 0)


def packet_faults(report, it, inside):
    for options, is_lost in DROPS.items():
        it.run("drop", "n2", *options.split())
        wrong = surprises(inside, {packet for packet in PACKETS if "n2" in packet and is_lost(packet)})
        report.check("drop %s loses exactly its packets" % options, not wrong, wrong)
        it.run("heal")
    it.run("drop", "n1", "--port", "7001")
    it.run("drop", "n2", "--port", "7002")
    it.run("heal", "n2")
    wrong = surprises(inside, {packet for packet in PACKETS if "n1" in packet and 7001 in packet})
    report.check("healing one node leaves the fault of another node", not wrong, wrong)
    it.run("netem", "n2", "in", "delay", "300ms")
    began = time.monotonic()
    report.check("a delayed packet arrives, and not before its delay",
                 arrives(inside, ("n3", "n2", "cluster", 7001, 100), 30) and time.monotonic() - began >= 0.3)
    it.run("heal")
    for words in ("drop n2 --port 0", "drop n2 --larger-than -1", "drop n2 --peer n2", "drop n2 --peer n7", "daemon stop n2 init"):
        report.check(words + " is refused", it.run(*words.split(), check=False).returncode == 2)
    wrong = surprises(inside)
    report.check("every packet arrives after heal and the refused commands", not wrong, wrong)


def faults(report):
    with lab("part", "--frugal", "--database-network") as it:
        inside = Lab(it.name)
        database_network(report, it)
        # The nodes must keep their power, whatever the faults do to the membership.
        for name, value in (("maintenance-mode", "true"), ("stonith-enabled", "false")):
            it.on("n1", "crm_attribute", "--name", name, "--update", value)
        it.on("n2", "attrd_updater", "--name", "probe", "--update", "1")
        for daemon in REQUESTS:
            faulty_daemon(report, it, inside, daemon)
        packet_faults(report, it, inside)


if __name__ == "__main__":
    sys.exit(main({"faults": faults}))
