# SPDX-License-Identifier: GPL-2.0-or-later
"""What the trials from reports about Pacemaker, Corosync and their agents share: they observe while the cluster helps itself."""
import contextlib
import importlib
import json
import time
import typing

from weeks_cluster import Cluster

labtest: typing.Any = importlib.import_module("labtest")
commands: typing.Any = importlib.import_module("commands_campaign")

DATA = "/var/lib/postgresql/vouch"
PATIENCE_S = 100
# Every monitor has run once after so long.
MONITOR_S = 13


def must(c: Cluster, test: typing.Callable[[], object], otherwise: str, seconds: float = PATIENCE_S) -> None:
    """Waits for something without which the rest of the trial makes no sense."""
    def slowly() -> object:
        with contextlib.suppress(labtest.Failed, ValueError, KeyError):
            if test():
                return True
        time.sleep(1)
        return False

    if not c.until(slowly, seconds):
        raise labtest.Failed(otherwise)


def roles(c: Cluster) -> typing.Tuple[str, str, str]:
    """The primary and its two standbys."""
    return c.named("primary"), c.named("standby"), c.named("other")


def summary(c: Cluster, node: str) -> str:
    """The first lines of `vouch status`."""
    return str(c.it.on(node, "vouch", "status", check=False).stdout.partition("\n\n")[0].replace("\n", " "))


def says(c: Cluster, node: str, *words: str) -> None:
    """P6-O2: the first lines come to have all these words."""
    try:
        must(c, lambda: all(word in told for told in [summary(c, node)] for word in words), "", 60)
    except labtest.Failed:
        c.wrong.append("vouch status on %s does not say %s, but: %s" % (node, " and ".join(map(repr, words)), summary(c, node)))


def doubts(c: Cluster, node: str) -> typing.Dict[str, str]:
    """What `vouch doctor` does not find well, by its checks."""
    findings = json.loads(c.it.on(node, "vouch", "--output-as=json", "doctor", check=False).stdout)
    return {finding["check"]: json.dumps(finding) for finding in findings if finding["outcome"] != "ok"}


def server(c: Cluster, node: str) -> str:
    """The process and the start of the node's server; nothing if none runs."""
    return str(c.it.on(node, "sed", "-n", "1p;3p", DATA + "/postmaster.pid", check=False).stdout)


def runs(c: Cluster, node: str) -> bool:
    return bool(c.it.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 0)


@contextlib.contextmanager
def undisturbed(c: Cluster) -> typing.Iterator[None]:
    """The primary's server runs through all that is done meanwhile."""
    node = c.named("primary")
    before = server(c, node)
    yield
    c.expect(server(c, node) == before and c.it.promoted() == node, "the primary %s did not run through it" % node)


def taken_over(c: Cluster, node: str) -> None:
    must(c, lambda: c.primary() not in (None, node), "no node took over from " + node)


@contextlib.contextmanager
def until_fenced(c: Cluster, node: str) -> typing.Iterator[None]:
    """What is done meanwhile takes the node out of the cluster, so that it has to lose its power."""
    c.cut[node] = c.life(node)
    try:
        yield
        must(c, lambda: c.state(node) == "fenced", node + " was not fenced")
    finally:
        del c.cut[node]


def idle(c: Cluster) -> None:
    c.it.on(c.beside(""), "crm_resource", "--wait", "--timeout=60", check=False, timeout=90)


def coordinator(c: Cluster) -> str:
    return str(labtest.vouchlab.pacemaker.best_view(c.inside)[1].dc)


def standby_mode(c: Cluster, node: str, on: bool) -> None:
    if on:
        c.away[node] = "left"
    c.types(c.beside(node), "crm_standby", "--node", node, *(("--update", "on") if on else ("--delete",)))
    if not on:
        c.away.pop(node, None)


def leave(c: Cluster, node: str) -> None:
    """Pacemaker and Corosync are shut down cleanly."""
    c.away[node] = "stopped"
    c.types(node, "sh", "-c", commands.STOP)


def come_back(c: Cluster, node: str) -> None:
    c.types(node, "sh", "-c", commands.START)
    del c.away[node]


def drop(c: Cluster, node: str, *rules: str) -> None:
    """The node's own firewall drops what comes in and fits a rule. Without a rule it drops nothing any more."""
    text = "table inet reported; delete table inet reported;"
    if rules:
        text += " table inet reported { chain input { type filter hook input priority 0; %s }; }" % "".join(
            "iifname eth0 %s drop; " % rule for rule in rules)
    # From outside, since the rules outlive the node's power.
    labtest.vouchlab.system.run(labtest.vouchlab.system.in_netns(c.inside.netns(node), ["nft", text]))


def create(c: Cluster, scope: str, xml: str) -> None:
    c.types(c.beside(""), "cibadmin", "--create", "--scope", scope, "--xml-text", xml)


def delete(c: Cluster, *elements: str) -> None:
    """Each element is given as its tag and its id."""
    for element in elements:
        c.types(c.beside(""), "cibadmin", "--delete", "--xml-text", '<%s id="%s"/>' % tuple(element.split()))


def cleanup(c: Cluster) -> None:
    c.types(c.beside(""), "crm_resource", "--cleanup")
    idle(c)
