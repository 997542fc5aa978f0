# SPDX-License-Identifier: GPL-2.0-or-later
"""An address follows the primary, and something is wrong with the address."""
import time
import typing

import trial_steps
from reported import observer as on
from trial import Trial
from weeks_cluster import Cluster

ADDRESS = "10.86.0.77"


def primitive(name: str, agent: str, meta: str = "", **parameters: str) -> str:
    pairs = on.labtest.vouchlab.pacemaker.nvpairs
    return ('<primitive id="%s" class="ocf" provider="heartbeat" type="%s"><instance_attributes id="%s-a">%s</instance_attributes>'
            '<meta_attributes id="%s-m">%s</meta_attributes><operations><op id="%s-monitor" name="monitor" interval="3s" '
            'timeout="30s"/></operations></primitive>' % (
                name, agent, name, pairs(name, parameters), name, pairs(name, dict([meta.split("=")]) if meta else {}), name))


def holder(c: Cluster) -> typing.Optional[str]:
    return next((node for node in c.nodes if ADDRESS + "/" in c.it.on(node, "ip", "-o", "address", check=False).stdout), None)


def add_address(c: Cluster, nic: str = "eth0", meta: str = "") -> None:
    c.types(c.beside(""), "cibadmin", "--modify", "--allow-create", "--scope", "configuration", "--xml-text",
            "<configuration><resources>%s</resources><constraints>"
            '<rsc_colocation id="address-with" rsc="address" with-rsc="pgsql-clone" with-rsc-role="Promoted" score="INFINITY"/>'
            '<rsc_order id="address-after" first="pgsql-clone" first-action="promote" then="address" then-action="start"/>'
            "</constraints></configuration>" % primitive("address", "IPaddr2", meta, ip=ADDRESS, cidr_netmask="32", nic=nic))
    on.must(c, lambda: holder(c) == c.named("primary"), "the primary does not get the address")


def remove_address(c: Cluster) -> None:
    on.delete(c, "rsc_colocation address-with", "rsc_order address-after", "primitive address")
    on.idle(c)
    on.cleanup(c)


def dangling(c: Cluster) -> None:
    """The sessions' packets go nowhere once the address has left, and the server is not notified."""
    add_address(c)
    node = c.named("other")
    target = "'host=%s user=vouch dbname=postgres application_name=dangling" % ADDRESS
    c.shell(node, "cd /; setsid %spsql %s' -c 'copy (select pg_sleep(0.001), repeat($$x$$, 9000) from generate_series(1, 900000)) "
            "to stdout' </dev/null >/dev/null 2>&1 &\nrm -rf /var/lib/dangling; mkdir /var/lib/dangling; setsid %spg_receivewal "
            "--no-loop -D /var/lib/dangling -d %s' </dev/null >/dev/null 2>&1 &" % ((on.labtest.PG_BIN, target) * 2))
    on.must(c, lambda: c.sql("select count(*) from pg_stat_activity where application_name = 'dangling'") == "2",
            "the two sessions are not there", 60)
    trial_steps.switchover(c)
    on.must(c, lambda: holder(c) == c.named("primary"), "the address does not follow")
    c.it.on(node, "sh", "-c", "pkill -f '^/usr/lib/postgresql/.*=dangling'; rm -rf /var/lib/dangling", check=False)


def never_stays(c: Cluster) -> None:
    """As if each monitor of the address failed, until Pacemaker has given up on every node that it may try."""
    add_address(c, meta="migration-threshold=1")
    for _ in c.nodes:
        node = holder(c)
        if node:
            c.types(node, "ip", "address", "delete", ADDRESS + "/32", "dev", "eth0")
            time.sleep(8)
            on.idle(c)
    trial_steps.writes_go_on(c, "without the address")


def add_interfaces(c: Cluster) -> None:
    """The other end of the pair stands for the switch."""
    for node in c.nodes:
        c.shell(node, "ip link show service0 || ip link add service0 type veth peer name switch0; "
                "ip link set switch0 up; ip link set service0 up")


def remove_interfaces(c: Cluster) -> None:
    remove_address(c)
    for node in c.nodes:
        c.types(node, "ip", "link", "delete", "service0")


def link_down(c: Cluster) -> None:
    """The address's own agent does not check the link. A watcher reports it to the cluster, and a rule moves the primary."""
    add_interfaces(c)
    on.create(c, "constraints", '<rsc_location id="needs-link" rsc="pgsql-clone"><rule id="needs-link-rule" role="Promoted" '
              'score="-INFINITY"><expression id="needs-link-is" attribute="carrier" operation="eq" value="0"/>'
              "</rule></rsc_location>")
    add_address(c, "service0")
    node = c.named("primary")
    watch = "attrd_updater --name carrier --update $(cat /sys/class/net/service0/carrier)"
    c.shell(node, "ip link set switch0 down; " + watch)
    on.taken_over(c, node)
    on.must(c, lambda: holder(c) == c.named("primary"), "the address does not follow")
    trial_steps.whole(c, "after the move")
    c.expect("placement" in on.doubts(c, c.named("primary")), "vouch doctor does not say that %s cannot take over" % node)
    c.shell(node, "ip link set switch0 up; " + watch)


def remove_rule(c: Cluster) -> None:
    on.delete(c, "rsc_location needs-link")
    remove_interfaces(c)


def interface_gone(c: Cluster) -> None:
    add_interfaces(c)
    add_address(c, "service0")
    c.types(c.named("primary"), "ip", "link", "delete", "service0")
    time.sleep(5)
    on.idle(c)
    trial_steps.writes_go_on(c, "without the interface")


def interface_back(c: Cluster) -> None:
    add_interfaces(c)
    on.cleanup(c)
    on.must(c, lambda: c.primary() and holder(c) == c.primary(), "the address does not come back")


TRIALS = [
    Trial("sessions-dangle-at-the-address",
          "The address leaves the primary before its demotion, under a reader and a WAL receiver.",
          dangling, remove_address, then=(), source="ClusterLabs/resource-agents#2076",
          now="The switchover ends well, and the address follows."),
    Trial("address-fails-on-every-node", "The address starts, and its monitor then fails, on one node after the other.",
          never_stays, remove_address, fix=on.cleanup, then=("switchover",), source="ClusterLabs/resource-agents#1963",
          now="There is a primary all the same, and commits go on."),
    Trial("clients-link-goes-down",
          "The link of the clients' interface goes down on the primary, and a rule moves the primary for it.",
          link_down, remove_rule, drawn=False, then=(), source="ClusterLabs/resource-agents#2047",
          now="A standby takes over with the address, and `vouch doctor` reports that the first node is kept from it."),
    Trial("address-fails-for-good",
          "The address's interface vanishes on the primary, and its agent gives an error that is not retried.",
          interface_gone, remove_interfaces, fix=interface_back, drawn=False, then=(), source="ClusterLabs/resource-agents#2113",
          now="Commits go on, and the address comes back after a cleanup."),
]
