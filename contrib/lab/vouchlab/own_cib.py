# SPDX-License-Identifier: GPL-2.0-or-later
"""A configuration of Pacemaker that the user brings (up --cib), and how it joins what the lab starts with."""

import typing
import xml.etree.ElementTree as ET

from .lab import Lab
from .system import UsageError


def resource(text: str) -> str:
    """The name of the database."""
    try:
        own = ET.fromstring(text)
    except ET.ParseError as error:
        raise UsageError(f"--cib: {error}") from error
    templates = {template.get("id") for template in own.iterfind(".//template[@provider='vouch']")}
    for primitive in own.iterfind("resources//primitive"):
        if primitive.get("provider") == "vouch" or primitive.get("template") in templates:
            return primitive.get("id", "")
    raise UsageError("--cib: it has to be a <configuration> with a resource of vouch")


def text_of(lab: Lab) -> str:
    return str(lab.options["cib"] or "<configuration/>")


def members(lab: Lab) -> str:
    """As the resource has them, so that the nodes' files agree."""
    pair = ET.fromstring(text_of(lab)).find(".//nvpair[@name='members']")
    return str(lab.members) if pair is None else pair.get("value", "")


def has_fencing(lab: Lab) -> bool:
    """Then the lab adds no devices of its own."""
    return ET.fromstring(text_of(lab)).find(".//*[@class='stonith']") is not None


def merge(present: ET.Element, own: ET.Element) -> None:
    """Properties and resources are added, and go before the lab's; each other section takes the place of the lab's."""
    named = {pair.get("name") for pair in own.iterfind("crm_config//nvpair")}
    for properties in present.iterfind("crm_config/*"):
        properties[:] = [pair for pair in properties if pair.get("name") not in named]
    replaced = {one.get("id") for one in own.iterfind("resources/*")}
    for resources in present.iterfind("resources"):
        resources[:] = [one for one in resources if one.get("id") not in replaced]
    for section in own:
        there = present.find(section.tag)
        if there is None:
            present.append(section)
        else:
            there[:] = [*there, *section] if section.tag in ("crm_config", "resources") else [*section]


def load(lab: Lab, node: str) -> None:
    """In one change, as `pcs cluster cib-push` makes it: nothing starts before its constraints are there."""
    from . import nodes
    execute: typing.Callable[..., typing.Any] = nodes.execute
    wanted = ET.fromstring(execute(lab, node, ["sh", "-c", "umask 077; cibadmin --query | tee /tmp/before.xml"]).stdout)
    own = ET.fromstring(text_of(lab).replace("@PASSWORD@", lab.password))
    options: dict[str, typing.Any] = lab.options
    for parameters in own.iterfind(".//nvpair[@name='members']/.."):
        for name, value in options["module_parameters"].items():
            ET.SubElement(parameters, "nvpair", id=f"{parameters.get('id')}-{name}", name=name, value=value)
    merge(wanted[0], own)
    execute(lab, node, ["sh", "-c", "umask 077; cat > /tmp/wanted.xml; "
                        "crm_diff --no-version -o /tmp/before.xml -n /tmp/wanted.xml | cibadmin --patch --xml-pipe"],
            input=ET.tostring(wanted, encoding="unicode"))
