# SPDX-License-Identifier: GPL-2.0-or-later
"""Two nodes with the policies without_standby=continue and rejoin=automatic: what their tests share."""
import contextlib
import re
import time
from typing import Any, Callable, Iterator

from labtest import PG_BIN, Failed, lab

NODES = ("n1", "n2")
PATIENCE_S = 120


def other(node: str) -> str:
    return NODES[node == "n1"]


class Pair:
    def __init__(self, it: Any) -> None:
        self.it = it

    def primary(self) -> str:
        return str(self.until("there is a primary", self.it.promoted))

    def until(self, what: str, test: Callable[[], object]) -> object:
        end = time.monotonic() + PATIENCE_S
        while time.monotonic() < end:
            with contextlib.suppress(Failed):
                if found := test():
                    return found
            time.sleep(0.25)
        for node in NODES:
            print(self.it.on(node, "sh", "-c", "crm_mon -1Af; vouch history; grep -E 'notice:|warning:|error:' "
                             "/var/log/pacemaker/pacemaker.log | tail -n 150", check=False).stdout, flush=True)
        raise Failed("still not so after %d s: %s" % (PATIENCE_S, what))

    def choose(self, name: str, value: str) -> None:
        node = self.primary()
        self.it.on(node, "crm_resource", "--resource", "pgsql", "--set-parameter", name, "--parameter-value", value)
        self.idle(node)

    def idle(self, node: str) -> None:
        self.until("Pacemaker is idle", lambda: "S_IDLE" in self.it.on(
            node, "sh", "-c", 'crmadmin -t 3 -S "$(crmadmin -t 3 -Dq)" 2>&1').stdout)

    def fenced(self, node: str) -> None:
        self.until(node + " is fenced", lambda: "OFFLINE: [ %s ]" % node in self.it.on(other(node), "crm_mon", "-1").stdout)

    def is_synchronous(self, node: str) -> bool:
        return bool(self.it.sql(node, "show synchronous_standby_names"))

    def lowered(self, node: str) -> None:
        self.until("%s commits alone" % node, lambda: not self.is_synchronous(node) and self.commits(node))

    def commits(self, node: str) -> bool:
        return bool(self.it.on(node, "timeout", "3", "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xc",
                               "select pg_logical_emit_message(true, 'test', '')", check=False).returncode == 0)

    def is_whole(self) -> bool:
        node = NODES[self.it.sql("n1", "select pg_is_in_recovery()") == "t"]
        return bool(self.is_synchronous(node) and self.is_synchronous(other(node)) and self.it.streaming(node) == 1
                    and "can take over" in self.status(node) and self.commits(node))

    def whole(self) -> None:
        self.until("replication is synchronous, and the standby can take over", self.is_whole)

    def status(self, node: str) -> str:
        return " ".join(self.it.on(node, "vouch", "status", check=False).stdout.split())

    def metric(self, node: str, name: str) -> int:
        return int(re.findall(r"^replication_%s\{.*\} (\d+)$" % name, self.it.on(node, "vouch", "metrics").stdout, re.M)[0])

    def diverge(self, node: str) -> None:
        """Cuts the primary's power while it has a commit that its standby never received."""
        self.it.on(node, "pkill", "-STOP", "-f", "^postgres: .*walsender")
        self.it.on(node, "timeout", "1", "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xc",
                   "insert into blocked values (1)", check=False)
        self.it.run("power", "off", node)

    def loss(self) -> str:
        """Ends the workload. Returns what is wrong with its commits, or an empty text."""
        self.it.run("workload", "stop")
        done = self.it.run("verify", check=False)
        print("# " + done.stdout.strip().replace("\n", "\n# "), flush=True)
        return str(done.stdout + done.stderr) if done.returncode else ""


@contextlib.contextmanager
def pair(name: str, *options: str) -> Iterator[Pair]:
    """A fenced node stays off until the test powers it on."""
    with lab(name, "--nodes", "2", "--frugal", "--stonith-action", "off", *options) as it:
        two = Pair(it)
        two.choose("without_standby", "continue")
        two.choose("rejoin", "automatic")
        two.whole()
        it.sql(two.primary(), "create table blocked (i int)")
        yield two
