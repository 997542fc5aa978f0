# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Selective packet loss: by size, direction, port, peer and network.

A packet is always dropped where it arrives. A filter at the sender would make send() fail, which a real network does not do.
"""

from typing import Any, NamedTuple, Optional

from . import network
from .system import UsageError, in_netns, run

TABLE = "inet vouch_lab_drops"


class Drop(NamedTuple):
    """A packet of the node is lost if it meets all the conditions."""
    direction: str = "both"
    larger_than: Optional[int] = None
    port: Optional[int] = None
    peer: Optional[str] = None
    network: Optional[str] = None

    def __str__(self) -> str:
        conditions = (("larger than {} bytes", self.larger_than), ("port {}", self.port), ("peer {}", self.peer),
                      ("{} network", self.network))
        return ", ".join([f"drops {self.direction}", *(text.format(value) for text, value in conditions if value)])


def in_force(lab: Any, node: str) -> list[Drop]:
    return [Drop(**fields) for fields in lab.faults().get(node, {}).get("drops", [])]


def addresses(lab: Any, node: str, drop: Drop) -> str:
    chosen = [] if drop.network == "database" else [lab.address(node)]
    if drop.network != "cluster" and lab.has_second_switch and not lab.options["ipv6"]:
        chosen.append(lab.second_address(node))
    return "{ " + ", ".join(chosen) + " }"


def rules(lab: Any, node: str, drop: Drop) -> list[str]:
    family = network.family(lab)
    size = f" meta length gt {drop.larger_than}" if drop.larger_than else ""
    ports = [f" meta l4proto {{ tcp, udp }} th {end} {drop.port}" for end in ("sport", "dport")] if drop.port else [""]
    found = []
    for direction, near, far in (("in", "daddr", "saddr"), ("out", "saddr", "daddr")):
        if drop.direction in (direction, "both"):
            peer = f" {family} {far} {addresses(lab, drop.peer, drop)}" if drop.peer else ""
            found += [f'iifname != "lo" {family} {near} {addresses(lab, node, drop)}{peer}{size}{port} drop' for port in ports]
    return found


def store(lab: Any, node: str, drops: list[Drop]) -> None:
    """Every namespace gets the same rules. They see each fragment, because they run before the reassembly."""
    faults = lab.faults()
    faults.setdefault(node, {})["drops"] = [drop._asdict() for drop in drops]
    lab.save_faults(faults)
    lines = [rule for name in lab.nodes for drop in in_force(lab, name) for rule in rules(lab, name, drop)]
    text = "\n".join([f"table {TABLE}", f"delete table {TABLE}", f"table {TABLE} {{", "chain arrival {",
                      "type filter hook prerouting priority -450", *lines, "}", "}", ""])
    for namespace in (*map(lab.netns, lab.nodes), lab.switch):
        run(in_netns(namespace, ["nft", "-f", "-"]), input=text)


def add(lab: Any, node: str, drop: Drop) -> None:
    for option, value in (("--larger-than", drop.larger_than), ("--port", drop.port)):
        if value is not None and not 1 <= value <= 65535:
            raise UsageError(f"{option} {value}: use a number from 1 to 65535")
    if drop.peer is not None and lab.check_node(drop.peer) == node:
        raise UsageError(f"--peer {node}: name another node")
    if drop.network and not lab.options["database_network"]:
        raise UsageError(f"--network needs a separate database network; run: {lab.command('up --database-network')}")
    store(lab, node, [*in_force(lab, node), drop])


def heal(lab: Any, node: str) -> list[Drop]:
    """Returns the faults that it has ended."""
    drops = in_force(lab, node)
    if drops:
        store(lab, node, [])
    return drops
