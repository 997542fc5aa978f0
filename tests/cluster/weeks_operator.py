# SPDX-License-Identifier: GPL-2.0-or-later
"""An operator who knows only what `vouch status` prints. Following that advice must end with a primary, without a loop, and with
an accepted loss only if no proof exists (P6-O2, P6-S1)."""
import collections
import importlib
import re
import time
import typing

from signing import sign
from weeks_cluster import Cluster
from weeks_judge import GRACE_S, provable

commands: typing.Any = importlib.import_module("commands_campaign")

CALM = "No action is needed"
LIMIT_S, EFFECT_S, REPEATS = 400, 30, 3
NODE = r"(n[0-9])[\w.-]*"
STARTS = re.compile(r"(?:[Ss]tart|[Bb]ring|services on) {0}(?: (?:or|and) {0})?|[Pp]ower {0} on|If {0} is powered off".format(NODE))
STOPS = re.compile(r"[Pp]ower {0} off|that {0} is powered off".format(NODE))


class Advice(typing.NamedTuple):
    text: str  # without times and counts, which change while nothing else does
    command: str
    node: str  # empty: any node


def parse(paragraph: str) -> Advice:
    text, _, rest = paragraph.partition("\n    ")
    text = re.sub(r" (since|for) (at least )?[0-9:]*[0-9]( s\b)?| [0-9]+ times|\nAlso: .*", "", text)
    place = re.search(r"\b[Oo]n %s(, run)?:$" % NODE, text)
    return Advice(text.replace("\n", " "), rest.partition("\n")[0], place[1] if place else "")


def named(pattern: "re.Pattern[str]", text: str) -> typing.Set[str]:
    return {node for match in pattern.finditer(text) for node in match.groups() if node}


class Operator:
    def __init__(self, c: Cluster, destroyed: str = "") -> None:
        self.c, self.destroyed, self.here = c, destroyed, ""
        self.tried: typing.Counter[Advice] = collections.Counter()
        self.calm_since: typing.Dict[str, float] = {}

    def read(self, node: str) -> typing.List[Advice]:
        """Returns the advice, and then the last resort if there is one."""
        first, *others = self.c.it.on(node, "vouch", "status", check=False).stdout.split("\n\n")
        if CALM in first and not self.is_in_progress(node):
            since = self.calm_since.setdefault(node, time.monotonic())
            self.c.expect(time.monotonic() < since + GRACE_S, "nothing is in progress, and %s says: %s" % (node, first))
        else:
            self.calm_since.pop(node, None)
        return [parse(first), *(parse(one) for one in others[:1] if "may be lost" in one)]

    def is_in_progress(self, node: str) -> bool:
        return "S_IDLE" not in self.c.it.on(node, "sh", "-c", "crmadmin -S $(crmadmin -qD 2>&1) 2>&1", check=False).stdout

    def start(self, node: str) -> bool:
        """Returns false if there was nothing to start. The lab's nodes have no systemd."""
        if node == self.destroyed:
            return False
        if self.c.life(node) is None:
            self.c.it.run("power", "on", node)
            return True
        return self.c.it.on(node, "pidof", "pacemakerd", check=False).returncode != 0 and self.c.shell(node, commands.START)

    def accept_loss(self, node: str, advice: Advice) -> None:
        c = self.c
        best = c.moment()._replace(wanted=True, nodes={one: "off" if one == self.destroyed else "up" for one in c.nodes})
        proof = provable(best, c.last) or [one for one in c.members if c.it.on(one, "vouch", "check", check=False).returncode == 0]
        if c.expect(not proof, "a loss is advised although a proof exists (%s): %s" % (proof, advice.text)):
            done = sign(c.it, node, advice.command, self.destroyed)
            c.has_accepted_loss = c.expect(done.returncode == 0, "%s on %s: %s" % (advice.command, node, done.stdout))

    def take(self, advice: Advice) -> bool:
        """Returns true if it has done something."""
        node = advice.node or self.here
        if [one for one in sorted(named(STARTS, advice.text)) if self.start(one)]:
            return True
        if not advice.command or node == self.destroyed:
            return False
        for one in named(STOPS, advice.text):
            if self.c.life(one) is not None:
                self.c.it.run("power", "off", one)
        if advice.command == "systemctl start pacemaker":
            self.start(node)
        elif advice.command == "vouch accept-loss":
            self.accept_loss(node, advice)
        elif advice.command.startswith(("vouch status", "vouch check", "vouch doctor")):
            self.here = node
        else:
            self.c.shell(node, advice.command)
        return True

    def follow(self) -> None:
        """Whatever goes wrong is added to the cluster's findings."""
        c, end, known = self.c, time.monotonic() + LIMIT_S, len(self.c.wrong)
        while not c.it.promoted() and len(c.wrong) == known:
            said = {node: self.read(node) for node in c.members if c.life(node) is not None}
            if not c.expect(said and time.monotonic() < end, "the advice has led to no primary: %s" % said):
                return
            self.here = self.here if self.here in said else min(said)
            first, *last = said[self.here]
            if CALM in first.text or c.it.promoted():
                time.sleep(2)
                continue
            is_futile = self.tried[first] >= (1 if self.destroyed in named(STARTS, first.text) else REPEATS)
            advice = last[0] if last and is_futile else first
            self.tried[advice] += 1
            print("# %s advises: %s %s" % (self.here, advice.text, advice.command), flush=True)
            if c.expect(self.tried[advice] <= REPEATS, "the advice loops: " + advice.text) and (self.take(advice) or not last):
                c.advised += 1
                c.until(c.primary, EFFECT_S)
