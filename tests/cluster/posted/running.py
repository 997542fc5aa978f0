# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster with a posted configuration, and what is asked of several of them."""
import contextlib
import importlib
import json
import os
import re
import subprocess
import tempfile
import typing

from trial import Action, OwnLab
from weeks_cluster import Cluster

labtest: typing.Any = importlib.import_module("labtest")

PATIENCE_S = 150


def rejoin(it: typing.Any) -> bool:
    """What labtest does for the lab's own names."""
    inside = labtest.vouchlab.lab.Lab(it.name)
    parted = {inside.node_called(name) for node in inside.database_nodes for name in it.parted(node)}
    forked = [node for node in inside.database_nodes
              if node in parted or any(words in it.log_since_start(node) for words in labtest.FORKED)]
    for node in forked:
        it.on(node, "vouch", "--quiet", "--yes", "rejoin", timeout=300)
    return bool(forked)


def lab(*options: str, cib: str = "", corosync: str = "") -> OwnLab:
    @contextlib.contextmanager
    def up(*more: str) -> typing.Iterator[typing.Any]:
        if "device {" in corosync:
            subprocess.run([os.path.join(labtest.TOP, "contrib", "packages-install"),
                            os.path.join(labtest.TOP, "contrib", "lab", "packages-qdevice")], check=True)
        with tempfile.TemporaryDirectory() as folder:
            files: typing.List[str] = []
            for option, text in (("cib", cib), ("corosync-conf", corosync)):
                if text:
                    with open(os.path.join(folder, option), "w", encoding="utf-8") as file:
                        file.write(text)
                    files += ["--" + option, file.name]
            with labtest.lab("tr", *more, *options, *files) as it:
                if "--node-names" in options or (cib and '"pgsql-clone"' not in cib):
                    it.rejoin_forked = lambda: rejoin(it)
                yield it
    return up


def findings(c: Cluster) -> typing.Dict[str, typing.Dict[str, str]]:
    """What `vouch doctor` does not find well on the primary, by its checks."""
    done = c.it.on(c.named("primary"), "vouch", "--output-as=json", "doctor", check=False, timeout=PATIENCE_S)
    return {finding["check"]: finding for finding in json.loads(done.stdout) if finding["outcome"] != "ok"}


def accepts(c: Cluster, *checks: str) -> None:
    """No alarm by the checks that begin so."""
    for check, finding in findings(c).items():
        c.expect(not check.startswith(checks), "vouch doctor alarms: %s" % finding)


def accepted(*checks: str) -> Action:
    return lambda c: accepts(c, *checks)


def advice_types(check: str) -> Action:
    """The administrator runs what `vouch doctor` advises, and the warning disappears."""
    def types(c: Cluster) -> None:
        c.shell(c.named("primary"), findings(c)[check]["mend"])
        c.expect(c.until(lambda: check not in findings(c), 60), "vouch doctor goes on warning by its check " + check)
    return types


def holders(c: Cluster, ip: str) -> typing.List[str]:
    return [node for node in c.nodes if c.life(node) is not None and
            " %s/" % ip in c.it.on(node, "ip", "-o", "address", check=False).stdout]


def at_primary(*ips: str) -> Action:
    def action(c: Cluster) -> None:
        for ip in ips or ("10.86.0.50",):
            c.expect(c.until(lambda: holders(c, ip) == [c.primary()], PATIENCE_S), "%s is not the primary's address" % ip)
    return action


def votes(c: Cluster, *patterns: str) -> None:
    """Corosync runs as it was posted."""
    def told() -> str:
        return typing.cast(str, c.it.on(c.named("primary"), "corosync-quorumtool", "-s", check=False).stdout)

    if not c.until(lambda: all(re.search(pattern, told()) for pattern in patterns), 60):
        c.wrong.append("Corosync does not say %s: %s" % (patterns, told()))
