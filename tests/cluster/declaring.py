# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""Nodes that lose power together with their IPMI boards."""
import xml.etree.ElementTree as ET
from concurrent.futures import ThreadPoolExecutor

from labtest import Lab

# The values of contrib/examples/fencing/ipmi.sh.
PARAMETERS = {"disable_timeout": "false", "power_timeout": "10", "pcmk_reboot_retries": "1", "pcmk_off_retries": "1",
              "pcmk_action_limit": "2"}


def fencing_limit(it: Lab) -> None:
    """Limits a pending fencing to 30 s."""
    it.on("n1", "crm_attribute", "--name", "stonith-timeout", "--update", "25s")


def recipe_apply(it: Lab) -> None:
    """Gives the lab's fence devices the timeouts and the constraints of the recipe."""
    fencing_limit(it)
    resources = ET.fromstring(it.on("n1", "cibadmin", "--query", "--scope", "resources").stdout)
    for device in resources.iterfind("primitive[@class='stonith']"):
        name = device.attrib["id"]
        for key, value in PARAMETERS.items():
            ET.SubElement(device.findall("instance_attributes")[0], "nvpair", id=f"{name}-{key}", name=key, value=value)
        operations = device.findall("operations")[0]
        operations.clear()
        for action, interval in (("start", "0s"), ("monitor", "60s")):
            ET.SubElement(operations, "op", {"on-fail": "ignore"}, id=f"{name}-{action}", name=action, interval=interval, timeout="10s")
        it.on("n1", "cibadmin", "--replace", "--scope", "resources", "--xml-text", ET.tostring(device, encoding="unicode"))
        it.on("n1", "crm_resource", "--ban", "--resource", name, "--node", name.removeprefix("fence-"))
    it.on("n1", "crm_resource", "--wait", timeout=300)


def power_lose(it: Lab, *nodes: str) -> None:
    for node in nodes:
        it.run("fencing", "deaf", node)
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: it.run("power", "off", node), nodes))


def status(it: Lab, node: str, *options: str) -> str:
    return str(it.on(node, "vouch", "status", *options).stdout)
