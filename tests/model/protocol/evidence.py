# SPDX-License-Identifier: GPL-2.0-or-later
"""Reads what evidence_print() of guarantee.pml has printed, and omits the one thing that no node knows: the true order of the claims."""
from typing import NamedTuple

NONE = 7


class Grant(NamedTuple):
    holder: int
    epoch: int
    k: int
    members: int


Wal = tuple[tuple[Grant | None, int], ...]


class Node(NamedTuple):
    number: int
    verified: bool
    blank: bool
    primary: Grant | None
    wal: Wal


class Evidence(NamedTuple):
    step: str  # c: a claim; s: a standby streams; v: a node is verified
    decider: int
    nodes: tuple[Node, ...]
    outcomes: frozenset[tuple[Grant, bool, Wal]]  # whether each grant is void, and its seal


def parse(line: str) -> Evidence:
    head, *grant_texts = line.split(" grant ")
    head, *node_texts = head.split(" node ")
    rows = [[int(word) for word in text.split()] for text in grant_texts]
    grants = {row[0]: Grant(*row[1:5]) for row in rows}

    def wal(bits: int) -> Wal:
        return tuple((grants.get(number), bits >> 3 * number & 7) for number in range(5) if bits >> 3 * number & 7)

    def node(number: int, verified: int, blank: int, primary: int, bits: int) -> Node:
        return Node(number, bool(verified), bool(blank), None if primary == NONE else grants[primary], wal(bits))

    step, decider = head.split()[2:]
    return Evidence(step, int(decider), tuple(node(*map(int, text.split())) for text in node_texts),
                    frozenset((grants[row[0]], bool(row[5]), wal(row[6])) for row in rows))


def collect(output: str, exception: int = 0) -> dict[Evidence, str]:
    """Returns the evidence of the steps under that exception, or of those under none, each with one of its lines."""
    return {parse(line): line for line in set(output.splitlines()) if line.startswith(f"evidence {exception} ")}
