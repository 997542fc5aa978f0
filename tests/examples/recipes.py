# SPDX-License-Identifier: GPL-2.0-or-later
"""The fencing recipes of contrib/examples/fencing: what pcs has made of each, and what a recipe must satisfy."""
import functools
import subprocess
import xml.etree.ElementTree as ET
from pathlib import Path

HERE = Path(__file__).resolve().parent
DIRECTORY = HERE.parents[1] / "contrib" / "examples" / "fencing"
# Pacemaker evaluates these parameters itself. It also passes the plug, which it takes from the node's name or from the map.
FENCER_PARAMETERS = {"pcmk_host_list", "pcmk_host_map", "pcmk_reboot_retries", "pcmk_off_retries", "pcmk_action_limit"}


def scripts() -> list[Path]:
    return sorted(DIRECTORY.glob("*.sh"))


def made(name: str) -> Path:
    return HERE / "made" / f"fencing-{name}.xml"


def for_this_pacemaker(name: str) -> str:
    """Returns what pcs has made, with the names of the properties that the recipe would choose on this machine."""
    options = subprocess.run(["crm_attribute", "--list-options=cluster"], capture_output=True, text=True, check=False, timeout=120)
    return made(name).read_text().replace('name="stonith-', 'name="fencing-' if "fencing-timeout" in options.stdout else 'name="stonith-')


def settings(element: ET.Element, path: str) -> dict[str, str]:
    return {pair.attrib["name"]: pair.attrib["value"] for pair in element.iterfind(path + "/nvpair")}


@functools.cache
def parameters(agent: str) -> dict[str, ET.Element]:
    """The action metadata contacts no device."""
    text = subprocess.run(["/usr/sbin/" + agent, "-o", "metadata"], capture_output=True, text=True, check=True, timeout=120).stdout
    return {parameter.attrib["name"]: parameter for parameter in ET.fromstring(text).iter("parameter")}


def metadata_errors(cib: ET.Element) -> list[str]:
    """Returns the parameters that an agent does not know, has deprecated, misses, or does not accept with that value."""
    errors = []
    for device in cib.iterfind(".//primitive[@class='stonith']"):
        agent, given = device.attrib["type"], settings(device, "instance_attributes")
        known = {name: parameter for name, parameter in parameters(agent).items() if parameter.get("deprecated") != "1"}
        errors += [f"{agent} has no parameter {name}" for name in given.keys() - known.keys() - FENCER_PARAMETERS]
        for name, parameter in known.items():
            choices = [option.get("value") for option in parameter.iter("option")]
            if name in given and choices and given[name] not in choices:
                errors.append(f"{agent} does not accept {name}={given[name]}")
            if name not in given and parameter.get("required") == "1" and name not in ("action", "plug"):
                errors.append(f"{agent} needs {name}")
    return errors


def unfenced_nodes(cib: ET.Element) -> list[str]:
    """Returns the nodes that no device reaches, or that have a fencing level with a device for other nodes."""
    nodes = [node.attrib["uname"] for node in cib.iter("node")]
    reach = {}
    for device in cib.iterfind(".//primitive[@class='stonith']"):
        given = settings(device, "instance_attributes")
        hosts = given.get("pcmk_host_list", "").split() + [entry.split(":")[0] for entry in given.get("pcmk_host_map", "").split(";")]
        reach[device.attrib["id"]] = nodes if device.get("type") == "fence_watchdog" else hosts
    return [node for node in nodes if not any(node in hosts for hosts in reach.values()) or any(
        node not in reach.get(device, []) for level in cib.iterfind(f".//fencing-level[@target='{node}']")
        for device in level.attrib["devices"].split(","))]


def timeouts(cib: ET.Element) -> dict[str, float]:
    """Returns the seconds that a recipe with IPMI spends on a dead board and on the watchdog, and its limit of a pending fencing."""
    properties = {name.replace("fencing-", "stonith-"): value for name, value in settings(cib, ".//cluster_property_set").items()}
    board = settings(cib, ".//primitive[@id='fence-n1']/instance_attributes")
    return {"board": int(board["power_timeout"]) * int(board["pcmk_reboot_retries"]),
            "watchdog": int(properties.get("stonith-watchdog-timeout", "0").rstrip("s")),
            "pending": 1.2 * int(properties["stonith-timeout"].rstrip("s"))}


def for_lab(name: str, boards: str, login: dict[str, str]) -> ET.Element:
    """Returns a recipe's <configuration> for a lab whose boards have the address `boards` followed by the node's number.
    Without cipher=3, each call waits 10 s for the answer to a query that ipmi_sim ignores."""
    configuration = ET.fromstring(for_this_pacemaker(name))[0]
    for device in configuration.iterfind(".//primitive[@type='fence_ipmilan']"):
        given, attributes = settings(device, "instance_attributes"), device.findall("instance_attributes")[0]
        given.update(login, ip=boards + given["pcmk_host_list"][1:], cipher="3")
        del given["password_script"]
        attributes[:] = [ET.Element("nvpair", id=f"{device.get('id')}-{key}", name=key, value=value) for key, value in given.items()]
    configuration.findall(".//cluster_property_set")[0].set("id", "recipe")
    configuration[:] = [section for section in configuration if section.tag != "nodes"]
    return configuration
