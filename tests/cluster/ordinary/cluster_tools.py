# SPDX-License-Identifier: GPL-2.0-or-later
"""What the trials of Pacemaker's and Corosync's own tools share: running them, and checking the result."""
import contextlib
import importlib
import json
import shlex
import time
import typing
import xml.etree.ElementTree

from trial_steps import PATIENCE_S, whole, writes_go_on
from weeks_cluster import Cluster

CLONE = "crm_resource --quiet --resource pgsql-clone"
DATA = "/var/lib/postgresql/vouch"
Element = xml.etree.ElementTree.Element


def types(c: Cluster, *lines: str, node: str = "") -> None:
    """Each line is one command, on any node whose Pacemaker runs unless one is named."""
    for line in lines:
        c.types(node or c.beside(""), *shlex.split(line))


def calm(c: Cluster) -> None:
    """Until Pacemaker has carried out the request. A node attribute takes a moment to reach the scheduler."""
    time.sleep(1)
    c.it.on(c.beside(""), "crm_resource", "--wait", "--timeout=90", check=False, timeout=150)


def does(c: Cluster, *lines: str) -> None:
    types(c, *lines)
    calm(c)


def typing_of(*lines: str) -> typing.Callable[[Cluster], None]:
    return lambda c: does(c, *lines)


def meta(name: str, value: typing.Optional[str] = None, resource: str = "pgsql-clone") -> str:
    """The command that sets a meta attribute, or deletes it."""
    verb = "--delete-parameter %s" % name if value is None else "--set-parameter %s --parameter-value=%s" % (name, value)
    return "crm_resource --resource %s --meta %s" % (resource, verb)


def option(name: str, value: typing.Optional[str] = None, section: str = "crm_config") -> str:
    """The command that sets a property of the cluster or a default, or deletes it."""
    return "crm_attribute --type %s --name %s %s" % (section, name, "--delete" if value is None else "--update=" + value)


def create(scope: str, text: str) -> str:
    return "cibadmin --create --scope %s --xml-text %s" % (scope, shlex.quote(text))


def delete(tag: str, name: str) -> str:
    return "cibadmin --delete --xml-text '<%s id=\"%s\"/>'" % (tag, name)


def pairs(tag: str, name: str, values: typing.Mapping[str, object]) -> str:
    inside = "".join('<nvpair id="%s-%s" name="%s" value="%s"/>' % (name, key, key, value) for key, value in values.items())
    return '<%s id="%s">%s</%s>' % (tag, name, inside, tag)


def cib(c: Cluster) -> Element:
    return xml.etree.ElementTree.fromstring(c.it.on(c.beside(""), "cibadmin", "--query").stdout)


def element(c: Cluster, name: str) -> str:
    """What has that id in the configuration."""
    return xml.etree.ElementTree.tostring(next(cib(c).iterfind("configuration//*[@id='%s']" % name)), encoding="unicode")


def located(c: Cluster, resource: str) -> typing.Optional[str]:
    """The node on which a plain resource runs."""
    shown = xml.etree.ElementTree.fromstring(c.it.on(c.beside(""), "crm_mon", "--output-as=xml").stdout)
    return next((node.get("name") for node in shown.iterfind("resources//resource[@id='%s']/node" % resource)), None)


# --- the servers ---


def server(c: Cluster, node: str) -> str:
    """Distinguishes one run of a node's server from another; nothing if none runs."""
    found = c.it.on(node, "pgrep", "--oldest", "-u", "postgres", "-x", "postgres", check=False).stdout.strip()
    return "%s/%s" % (c.life(node), found) if found else ""


def ends(c: Cluster, *nodes: str) -> None:
    c.expect(c.until(lambda: not any(server(c, node) for node in nodes), PATIENCE_S), "a server still runs on %s" % list(nodes))


def kill(c: Cluster, node: str) -> None:
    c.shell(node, "kill -KILL $(head -n 1 %s/postmaster.pid)" % DATA)


def leads(c: Cluster, *nodes: str) -> None:
    """One of these becomes the primary."""
    c.expect(c.until(lambda: c.primary() in nodes, PATIENCE_S), "none of %s becomes the primary" % list(nodes))


def others(c: Cluster, node: str) -> typing.List[str]:
    return [other for other in c.members if other != node]


def serves(c: Cluster, when: str) -> None:
    whole(c, when)
    writes_go_on(c, when)


@contextlib.contextmanager
def undisturbed(c: Cluster, *nodes: str) -> typing.Iterator[None]:
    """These servers, or all, go on as they are, and the primary stays the primary (P6-A2)."""
    before, primary = {node: server(c, node) for node in nodes or c.members}, c.it.promoted()
    yield
    calm(c)
    for node, run in before.items():
        c.expect(server(c, node) == run, "the server of %s was stopped without need" % node)
    c.expect(c.it.promoted() == primary, "%s is the primary no more" % primary)


def harmless(*lines: str) -> typing.Callable[[Cluster], None]:
    """Commands that stop no server, and give the doctor nothing to report."""
    def do(c: Cluster) -> None:
        with undisturbed(c):
            types(c, *lines)
        no_alarm(c)
    return do


def stack(c: Cluster, node: str, verb: str) -> None:
    """STOP or START Pacemaker and Corosync there."""
    c.types(node, "sh", "-c", getattr(importlib.import_module("commands_campaign"), verb))


def online(c: Cluster, node: str) -> None:
    def joined() -> bool:
        shown = c.it.on(node, "cibadmin", "--query", "--xpath", "//node_state[@uname='%s'][@join='member']" % node, check=False)
        return bool(shown.returncode == 0)
    c.expect(c.until(joined, PATIENCE_S), "%s does not join the cluster" % node)


# --- what vouch reports (P6-O2) ---


def status(c: Cluster, node: str = "") -> str:
    """Its first lines."""
    return typing.cast(str, c.it.on(node or c.beside(""), "vouch", "status", check=False).stdout.partition("\n\n")[0])


def says(c: Cluster, words: str, node: str = "") -> str:
    seen = [""]

    def said() -> bool:
        time.sleep(2 if seen[0] else 0)
        seen[0] = status(c, node)
        return words in " ".join(seen[0].split())

    c.expect(c.until(said, 45), "vouch status does not say '%s', but: %s" % (words, seen[0]))
    return seen[0]


def follow_status(c: Cluster, words: str, node: str = "") -> None:
    """Runs the first command that `vouch status` prints with these words."""
    lines = [line.strip() for line in says(c, words, node).splitlines() if line.startswith("  ")]
    if c.expect(lines, "vouch status has nothing to type for '%s'" % words):
        c.shell(c.beside(""), lines[0])
    calm(c)


def findings(c: Cluster, node: str = "") -> typing.List[typing.Dict[str, str]]:
    """What `vouch doctor` does not find well."""
    found = json.loads(c.it.on(node or c.beside(""), "vouch", "--output-as=json", "doctor", check=False).stdout)
    return [finding for finding in found if finding["outcome"] != "ok"]


def no_alarm(c: Cluster) -> None:
    """Other checks may warn about a server that has just been started."""
    found = [one["text"] for one in findings(c) if one["check"].startswith(("op-", "fenc", "placement", "managed", "monitor"))]
    c.expect(not found, "vouch doctor alarms: %s" % found)


def follow_doctor(check: str) -> typing.Callable[[Cluster], None]:
    """Runs what `vouch doctor` prints for that check, until the check passes."""
    def fix(c: Cluster) -> None:
        for _ in range(4):
            found = [one for one in findings(c) if one["check"] == check]
            if not found:
                return
            c.shell(c.beside(""), found[0]["mend"])
            calm(c)
        c.wrong.append("what vouch doctor says to type does not mend it: %s" % found)
    return fix


def refused(c: Cluster, node: str, words: str) -> None:
    """A switchover to that node is refused with these words, and nothing stops for it."""
    with undisturbed(c):
        done = c.it.on(node, "vouch", "--yes", "switchover", node, check=False, timeout=200)
    said = " ".join((done.stdout + done.stderr).split())
    c.expect(done.returncode == 1 and words in said, "the switchover ends with %d, and not with '%s': %s" % (
        done.returncode, words, said))
