# SPDX-License-Identifier: GPL-2.0-or-later
"""Was there a primary whenever an administrator would expect one? This knows what really happened to the nodes, and
nothing of what vouch knows or decided."""
import bisect
import typing

# Until a loss is noticed, the node fenced and another one promoted, or until all nodes have booted and replayed their WAL.
GRACE_S = 60.0


class Moment(typing.NamedTuple):
    """How things were from then on. A node is up; or off; cut, and runs; fenced since it was cut off; left, when its server was
    shut down cleanly; or stopped, when its Pacemaker was as well."""
    at: float
    nodes: typing.Dict[str, str]
    members: typing.Tuple[str, ...]
    k: int
    full: bool = False  # the disk of some server is
    wanted: bool = True  # false while an administrator keeps the database down on purpose


class Judgement(typing.NamedTuple):
    """Seconds."""
    without_primary: float  # at most, at a stretch, while one was provable
    outage: float  # all stretches of that kind that are longer than GRACE_S
    without_writes: float  # at most, at a stretch, while the contract could be kept
    hang: float


Seen = typing.Sequence[typing.Tuple[float, str]]  # when a server took writes, and which


def provable(moment: Moment, holder: str) -> str:
    """Why some node can be the primary without any risk; nothing if none can. `holder` is the last primary."""
    if not moment.wanted:
        return ""
    there = [node for node in moment.members if moment.nodes[node] == "up"]
    in_order = [node for node in moment.members if moment.nodes[node] in ("left", "stopped") and node != holder]
    if len(there) == len(moment.members):
        return "every member runs and reaches the others"
    quorate = 2 * sum(state in ("up", "left") for state in moment.nodes.values()) > len(moment.nodes)
    if not quorate or not there or "cut" in moment.nodes.values():
        return ""
    if holder in there:
        return "the last primary runs, in a majority"
    if moment.nodes[holder] in ("left", "stopped"):
        return "the last primary was stopped in order"
    # Each commit waited for k of the members beside the primary: fewer than k of them are missing.
    if len(moment.members) - 1 - len(there) < moment.k:
        return "the lost node is off, and the survivors have every acknowledged write"
    if len(moment.members) - 1 - len(there) - len(in_order) < moment.k:
        return "the lost node is off, and the survivors have what the one has that was stopped in order"
    return ""


def writable(moment: Moment, holder: str) -> bool:
    """Whether as many standbys run as a commit waits for."""
    there = sum(moment.nodes[node] == "up" for node in moment.members)
    return bool(provable(moment, holder)) and there > moment.k and not moment.full


def periods(moments: typing.Sequence[Moment], wanted: typing.Sequence[bool],
            until: float) -> typing.List[typing.Tuple[float, float]]:
    """From when to when it was wanted without a break."""
    found: typing.List[typing.Tuple[float, float]] = []
    for moment, is_wanted, end in zip(moments, wanted, [*(m.at for m in moments[1:]), until]):
        if is_wanted and found and found[-1][1] == moment.at:
            found[-1] = (found[-1][0], end)
        elif is_wanted:
            found.append((moment.at, end))
    return found


def gaps(when: typing.Sequence[typing.Tuple[float, float]], seen: typing.Sequence[float]) -> typing.List[float]:
    """How long it was not seen, each time, within these periods."""
    found = [0.0]
    for begin, end in when:
        inside = seen[bisect.bisect_left(seen, begin):bisect.bisect_right(seen, end)]
        edges = [begin, *inside, end]
        found += [after - before for before, after in zip(edges, edges[1:])]
    return found


def reachable(moments: typing.Sequence[Moment], primaries: Seen) -> typing.List[float]:
    """When a primary was seen that others could use."""
    times = [moment.at for moment in moments]
    return [at for at, node in primaries
            if moments[max(0, bisect.bisect_right(times, at) - 1)].nodes[node] not in ("cut", "fenced")]


def judge(moments: typing.Sequence[Moment], primaries: Seen, writes: typing.Sequence[float], first: str,
          until: float) -> Judgement:
    """first was the primary before all this; primaries and writes are in order."""
    times = [at for at, _ in primaries]
    holders = [primaries[at - 1][1] if at else first for at in (bisect.bisect_right(times, m.at) for m in moments)]
    can_lead = [bool(provable(m, holder)) for m, holder in zip(moments, holders)]
    can_write = [writable(m, holder) for m, holder in zip(moments, holders)]
    alone = gaps(periods(moments, can_lead, until), reachable(moments, primaries))
    idle = gaps(periods(moments, can_write, until), writes)
    return Judgement(max(alone), sum(gap for gap in alone if gap > GRACE_S), max(idle),
                     sum(gap for gap in idle if gap > GRACE_S))
