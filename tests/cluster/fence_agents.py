# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Gives a node's fence device another agent."""
from labtest import Lab


def agent_install(it: Lab, node: str) -> None:
    """An agent of the operator's own, which is the lab's under another name; /usr is read-only there."""
    it.on(node, "mkdir", "-p", "/run/own")
    it.put(node, "/run/own/fence_own", b'#!/bin/sh\nexec /usr/sbin/fence_ipmilan "$@"\n', "755")
    it.on(node, "mount", "-t", "overlay", "own", "-o", "ro,lowerdir=/run/own:/usr/sbin", "/usr/sbin")


def device_change(it: Lab, on: str, node: str, agent: str, more: str = "") -> None:
    """The device keeps its name, its node and its parameters."""
    name = "fence-" + node
    it.on(on, "cibadmin", "--modify", "--allow-create", "--scope", "resources", "--xml-text",
          '<primitive id="%s" class="stonith" type="%s"><instance_attributes id="%s-attributes">%s</instance_attributes>'
          '</primitive>' % (name, agent, name, more))
