# SPDX-License-Identifier: GPL-2.0-or-later
"""What else can keep the primary of a lab, so that vouch can be compared with it."""

import types
import typing

from . import floor, heartbeat, paf, patroni

ALL = (paf, heartbeat, patroni, floor)


def agent(name: str) -> str:
    """What a short name stands for; other names stand for themselves."""
    return next((peer.AGENT for peer in ALL if peer.NAME == name), name)


def of(options: typing.Mapping[str, typing.Any]) -> typing.Optional[types.ModuleType]:
    """The module of the lab's peer; none under vouch, or under an agent that the lab does not know."""
    return next((peer for peer in ALL if peer.AGENT == options["agent"]), None)
