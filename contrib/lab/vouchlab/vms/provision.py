# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Installs the Debian package in new guests, configures Corosync, Pacemaker and SBD, and runs vouch setup and vouch join."""

import hashlib
import re
import tarfile
import xml.etree.ElementTree as ET
from pathlib import Path

from .. import own_cib
from ..system import LabError, wait_for
from . import workload
from .cluster import Cluster
from .guest import PATIENCE_S, Guest

WATCHDOG_S = 20  # the emulated watchdog counts the host's seconds
SBD = f"SBD_WATCHDOG_DEV=/dev/watchdog\nSBD_WATCHDOG_TIMEOUT={WATCHDOG_S}\nSBD_PACEMAKER=yes\nSBD_TIMEOUT_ACTION=noflush,reboot"
RECIPE_SBD = Path(__file__).parents[3] / "examples" / "fencing" / "sbd.conf"
CIB = "/var/lib/pacemaker/cib/cib.xml"


def corosync_conf(cluster: Cluster) -> str:
    nodes = "".join(f"node {{\nname: {guest.name}\nnodeid: {guest.number}\nring0_addr: {guest.address}\n}}\n" for guest in cluster.guests)
    return (f"totem {{\nversion: 2\ncluster_name: vouch-vms\ntoken: {max(12000 // cluster.state.slow, 3000)}\nseqno_unchanged_const: 2\n}}\n"
            f"quorum {{\nprovider: corosync_votequorum\ntwo_node: {int(len(cluster.guests) == 2)}\n}}\n"
            f"logging {{\nto_syslog: yes\nto_stderr: no\n}}\nnodelist {{\n{nodes}}}")


def cib(cluster: Cluster) -> str:
    properties = {"stonith-action": "off", "load-threshold": "1000%", "dc-deadtime": "10s"}
    device = ""
    if cluster.state.sbd:
        properties["stonith-watchdog-timeout"] = f"{WATCHDOG_S + 5}s"
    else:
        device = f"""<primitive id="power" class="stonith" type="fence_guest"><instance_attributes id="power-parameters">
            <nvpair id="power-hosts" name="pcmk_host_list" value="{' '.join(guest.name for guest in cluster.guests)}"/>
            </instance_attributes></primitive>"""
    pairs = "".join(f'<nvpair id="option-{name}" name="{name}" value="{value}"/>' for name, value in properties.items())
    text = f"""<cib validate-with="pacemaker-3.7" admin_epoch="0" epoch="1" num_updates="0"><configuration>
        <crm_config><cluster_property_set id="cib-bootstrap-options">{pairs}</cluster_property_set></crm_config>
        <nodes/><resources>{device}</resources><constraints/></configuration><status/></cib>"""
    whole = ET.fromstring(text)
    own_cib.merge(whole[0], ET.fromstring(cluster.state.fencing or "<configuration/>"))
    return ET.tostring(whole, encoding="unicode")


def digest(package: Path) -> str:
    return hashlib.sha256(package.read_bytes()).hexdigest()[:12]


def install(cluster: Cluster, package: Path) -> None:
    """The guests read the package from their third disk."""
    with open(cluster.directory / "package", "r+b") as disk, tarfile.open(fileobj=disk, mode="w", dereference=True) as archive:
        archive.add(package, "vouch.deb")
    cluster.each(lambda guest: guest.sh(f"cd /root; tar -xf /dev/vdc; dpkg -i vouch.deb; echo {digest(package)} >/root/vouch.digest; sync"))


def is_installed(cluster: Cluster, package: Path) -> bool:
    return cluster.guests[0].sh("cat /root/vouch.digest") == digest(package)


def start_pacemaker(cluster: Cluster) -> None:
    files = {"/etc/hosts": "127.0.0.1 localhost\n" + "\n".join(f"{guest.address} {guest.name}" for guest in cluster.guests),
             "/etc/corosync/corosync.conf": corosync_conf(cluster), CIB: cib(cluster),
             "/etc/default/sbd": RECIPE_SBD.read_text() if cluster.state.fencing else SBD}
    script = "".join(f"cat >{path} <<'END'\n{text}\nEND\n" for path, text in files.items())
    script += f"""chown hacluster:haclient {CIB}
        SYSTEMCTL_SKIP_SYSV=1 systemctl enable corosync pacemaker {'sbd' if cluster.state.sbd else ''}
        systemctl start pacemaker"""
    cluster.each(lambda guest: guest.sh(script))
    if not wait_for(lambda: any("-> S_IDLE" in guest.read("log") for guest in cluster.guests), PATIENCE_S):
        raise LabError(f"Pacemaker has elected no DC; see {cluster.guests[0].path('log')}")


def set_up(cluster: Cluster) -> None:
    first, *others = cluster.guests
    first.sql(workload.SCHEMA)
    fencing = "watchdog=accept" if cluster.state.sbd else "power_fencing=fence_guest"
    token, = re.findall(r'"word": ?"([^"]+)"', first.sh(f"vouch setup --yes --output-as=json {fencing} probe_timeout=10s"))
    first.sh(r"""cibadmin --query --scope resources |
        sed -E '/<clone /,/<\/clone>/{/<op /{s/timeout="[0-9]+s"/timeout="240s"/; s/interval="1([01])s"/interval="2\1s"/}}' >/root/resources.xml
        cibadmin --replace --scope resources --xml-file /root/resources.xml""")
    cluster.each(lambda guest: guest.sh(f"vouch join {first.name} --yes --token-file=-", token), others)


def wait_until_healthy(guest: Guest) -> None:
    if not wait_for(lambda: "can take over" in " ".join(guest.execute("vouch status")[1].split()), PATIENCE_S):
        raise LabError(f"no standby can take over: {guest.execute('vouch status')[1]}")


def provision(cluster: Cluster, package: Path) -> None:
    cluster.power_on(*cluster.guests)
    install(cluster, package)
    start_pacemaker(cluster)
    set_up(cluster)
    cluster.each(lambda guest: guest.sh("systemctl enable --now lab-client; sync"))
    wait_until_healthy(cluster.guests[0])
