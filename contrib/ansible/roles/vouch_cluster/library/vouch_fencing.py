# SPDX-License-Identifier: GPL-2.0-or-later
"""Configures the fence devices of the inventory, with the timeouts of the recipes in contrib/examples/fencing.

The step "node" tests each new or changed device from this node, and only then stores the passwords. A wrong address or
password therefore replaces no device that works. The step "cluster" changes the CIB."""
from __future__ import annotations

import re
import shlex
import shutil
import tempfile
import xml.etree.ElementTree as XML
from pathlib import Path
from typing import Any

from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.vouch_node import child, cib_edit, fail, file_write, pair_set, run, text_of

MARK = "from the inventory of vouch's playbook"
# The agent tries a device that may have lost power with its node only once, and does not wait for a running monitor.
ONE_ATTEMPT = {"disable_timeout": "false", "pcmk_reboot_retries": "1", "pcmk_off_retries": "1", "pcmk_action_limit": "2"}
SECRET_OPTIONS = {"password", "passwd", "secret_key", "snmp_priv_passwd", "hexadecimal_kg"}


def value_of(module: AnsibleModule, name: str, value: object) -> str:
    return str(value).lower() if isinstance(value, bool) else str(text_of(module, name, value))


class Device:
    def __init__(self, module: AnsibleModule, node: str, number: int, given: Any, known: dict[str, set[str]]) -> None:
        if not isinstance(given, dict) or set(given) - {"agent", "options", "password", "level"} or \
                not isinstance(given.get("options", {}), dict) or not str(given.get("level", 1)).isdigit():
            fail(module, f"Each fence device of {node} has the key agent, and may have options, password and a numeric level.")
        self.module, self.node, self.agent = module, node, str(given.get("agent"))
        self.id = f"fence-{node}" + (f"-{number}" if number > 1 else "")
        self.level = int(given.get("level", number))
        if not re.fullmatch(r"fence_\w+", self.agent) or not shutil.which(self.agent):
            fail(module, f"The fence agent {self.agent} of {node} is not installed.")
        if self.agent not in known:
            metadata = XML.fromstring(run(module, self.agent, "-o", "metadata"))
            known[self.agent] = {one.attrib["name"] for one in metadata.iter("parameter")}
        names = known[self.agent]
        self.is_ipmi = "ipmitool_path" in names
        self.defaults = {**ONE_ATTEMPT, "power_timeout": "10"} if self.is_ipmi else \
            {**ONE_ATTEMPT, "login_timeout": "10"} if self.agent == "fence_virsh" else {}
        self.options = {name: value_of(module, name, value) for name, value in given.get("options", {}).items()}
        for name in self.options:
            if name in SECRET_OPTIONS:
                fail(module, f"The option {name} of {self.id} would appear in the CIB and in log files. Use the device's key password.")
            if name not in names and not name.startswith("pcmk_"):
                fail(module, f"{self.agent} has no option {name}. To list its options, run: pcs stonith describe {self.agent}")
        self.password = text_of(module, "a password", given["password"]) if "password" in given else None
        if self.password == "":
            fail(module, f"The password of {self.id} is empty.")
        if self.password and not self.is_ipmi and "password_script" not in names:
            fail(module, f"{self.agent} takes no password. Remove the key password from {self.id}.")

    def files(self, directory: Path) -> dict[Path, tuple[str, int]]:
        """The IPMI agents would pass a password on ipmitool's command line, so ipmitool reads the file itself."""
        if not self.password:
            return {}
        secret = directory / f"{self.id}.password"
        command = 'ipmitool "$@" -f' if self.is_ipmi else "cat"
        return {secret: (self.password + "\n", 0o600),
                directory / self.id: (f"#!/bin/sh\nexec {command} {shlex.quote(str(secret))}\n", 0o700)}

    def parameters(self, directory: Path) -> dict[str, str]:
        found = {} if "pcmk_host_map" in self.options else {"pcmk_host_list": self.node}
        if self.password:
            found["ipmitool_path" if self.is_ipmi else "password_script"] = str(directory / self.id)
        return {**found, **self.defaults, **self.options}

    def test(self, directory: Path) -> None:
        with tempfile.TemporaryDirectory(dir=directory.parent, prefix=".") as place:
            for path, (text, mode) in self.files(Path(place)).items():
                file_write(path, text, mode)
            options = {name: value for name, value in self.parameters(Path(place)).items() if not name.startswith("pcmk_")}
            if mapped := re.search(rf"(?:^|[;\s]){re.escape(self.node)}[:=]([^;,\s]+)", self.options.get("pcmk_host_map", "")):
                options["plug"] = mapped[1]
            options["action"] = "status" if {"plug", "port"} & set(options) else "monitor"
            code, output, error = self.module.run_command([self.agent], data="\n".join(map("=".join, options.items())))
        if code != 0:
            message = " ".join((error + output).split()).replace(self.password or "\0", "********")
            fail(self.module, f"The fence device {self.id} does not work from this node. Check its options and its password. "
                              f"{self.agent} reported: {message}")

    def element(self, directory: Path) -> XML.Element:
        primitive = primitive_of(self.id, self.agent)
        pairs = XML.SubElement(primitive, "instance_attributes", id=self.id + "-instance_attributes")
        for name, value in sorted(self.parameters(directory).items()):
            pair_set(pairs, name, value)
        # Pacemaker would otherwise restart a dead device on each node, which delays the promotion.
        for name, interval in ("start", "0s"), ("monitor", "60s"):
            XML.SubElement(child(primitive, "operations"), "op", {
                "id": f"{self.id}-{name}", "name": name, "interval": interval, "timeout": "10s" if self.defaults else "60s",
                "on-fail": "ignore"})
        return primitive


def primitive_of(name: str, agent: str) -> XML.Element:
    return XML.Element("primitive", {"id": name, "class": "stonith", "type": agent, "description": MARK})


def elements_set(parent: XML.Element, wanted: list[XML.Element], obsolete: list[XML.Element]) -> None:
    """An element that exists keeps its place, so that a second run changes nothing."""
    for element in wanted:
        at = next((at for at, one in enumerate(parent) if one.get("id") == element.get("id")), len(parent))
        parent[at:at + 1] = [element]
    parent[:] = [one for one in parent if one not in obsolete]


class Fencing:
    def __init__(self, module: AnsibleModule) -> None:
        known: dict[str, set[str]] = {}
        self.module, self.nodes, self.directory = module, list(module.params["devices"]), Path(module.params["directory"])
        self.watchdog = module.params["watchdog"]
        if not all(isinstance(devices, list) for devices in module.params["devices"].values()):
            fail(module, "vouch_fence_devices must be a list.")
        self.devices = [Device(module, node, number, given, known) for node in self.nodes
                        for number, given in enumerate(module.params["devices"][node], 1)]

    def levels(self) -> list[XML.Element]:
        found = []
        for node in self.nodes:
            own = [device for device in self.devices if device.node == node]
            groups = [",".join(device.id for device in own if device.level == level) for level in sorted({one.level for one in own})]
            if own and (self.watchdog or len(own) > 1):
                found += [XML.Element("fencing-level", id=f"fl-{node}-{index}", target=node, index=str(index), devices=group)
                          for index, group in enumerate(groups + ["watchdog"] * bool(self.watchdog), 1)]
        return found

    def properties(self, had_watchdog: bool) -> dict[str, str | None]:
        found: dict[str, str | None] = {"stonith-enabled": "true"}
        if self.watchdog or had_watchdog:
            found["stonith-watchdog-timeout"] = f"{2 * self.module.params['watchdog_timeout']}s" if self.watchdog else None
        if any(device.defaults for device in self.devices):
            found["stonith-timeout"] = f"{15 + 2 * max(5, self.module.params['watchdog_timeout'])}s"
        if len(self.nodes) == 2:
            found["priority-fencing-delay"] = "15s"
        return {**found, **{name: value_of(self.module, name, value) for name, value in self.module.params["properties"].items()}}

    def edit(self, configuration: XML.Element) -> None:
        resources, constraints = child(configuration, "resources"), child(configuration, "constraints")
        wanted = [device.element(self.directory) for device in self.devices]
        wanted += [primitive_of("watchdog", "fence_watchdog")] * bool(self.watchdog)
        gone = {one.get("id") for one in resources if one.get("description") == MARK} - {one.get("id") for one in wanted}
        elements_set(resources, wanted, [one for one in resources if one.get("id") in gone])
        elements_set(constraints, [XML.Element("rsc_location", id=f"location-{device.id}-{device.node}--INFINITY", rsc=device.id,
                                               node=device.node, score="-INFINITY") for device in self.devices],
                     [one for one in constraints if one.get("rsc") in gone])
        topology = child(configuration, "fencing-topology")
        elements_set(topology, self.levels(), [one for one in topology if one.get("target") in self.nodes])
        if len(topology) == 0:
            configuration.remove(topology)
        # vouch's records are property sets too.
        options = configuration.find("crm_config/cluster_property_set[@id='cib-bootstrap-options']")
        if options is None:
            options = XML.SubElement(child(configuration, "crm_config"), "cluster_property_set", id="cib-bootstrap-options")
        for name, value in self.properties("watchdog" in gone).items():
            pair_set(options, name, value)
        # The delay favors the node with the highest priority, and a promoted instance has one point more.
        if len(self.nodes) == 2 and configuration.find(".//meta_attributes/nvpair[@name='priority']") is None:
            pair_set(child(child(configuration, "rsc_defaults"), "meta_attributes", id="rsc-options"), "priority", "1")

    def node_prepare(self) -> bool:
        files = {path: content for device in self.devices for path, content in device.files(self.directory).items()}
        due = {path: content for path, content in files.items() if not path.exists() or path.read_text("utf-8") != content[0]}
        if self.module.check_mode:
            return bool(due)
        # With stonith-watchdog-timeout, Pacemaker exits on a node without SBD.
        if self.watchdog and self.module.run_command(["systemctl", "is-active", "sbd"])[0] != 0:
            fail(self.module, "SBD starts only together with Corosync. Run the playbook again after this command, which you must "
                              "run on one node at a time: pcs cluster stop && pcs cluster start")
        if due or cib_edit(self.module, self.edit, True):
            for device in self.devices:
                if device.node != self.module.params["node"]:
                    device.test(self.directory)
        for path, (text, mode) in due.items():
            file_write(path, text, mode)
        return bool(due)


def main() -> None:
    module = AnsibleModule({"step": {"choices": ["node", "cluster"]}, "node": {}, "devices": {"type": "dict"}, "watchdog": {},
                            "watchdog_timeout": {"type": "int"}, "properties": {"type": "dict"}, "directory": {"type": "path"}},
                           supports_check_mode=True, no_log=True)
    fencing = Fencing(module)
    if module.params["step"] == "node":
        module.exit_json(changed=fencing.node_prepare())
    module.exit_json(changed=cib_edit(module, fencing.edit, module.check_mode))


if __name__ == "__main__":
    main()
