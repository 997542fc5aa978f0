# SPDX-License-Identifier: GPL-2.0-or-later
"""What the trials on the nodes' operating system share."""
import contextlib
import importlib
import json
import time
import typing

import trial_steps
from trial import Action
from weeks_cluster import Cluster

labtest: typing.Any = importlib.import_module("labtest")

DATA = "/var/lib/postgresql/vouch"
STATE = "/var/lib/vouch/pgsql"
AS_POSTGRES = "runuser -u postgres -- "
PG_CTL = "%s%spg_ctl -D %s -l /var/log/postgresql/start.log " % (AS_POSTGRES, labtest.PG_BIN, DATA)
# Longer than from one monitor to the next.
MONITOR_S = 12


def everywhere(script: str) -> Action:
    return lambda c: [c.shell(node, script) for node in c.nodes]


def must(c: Cluster, so: object, otherwise: str) -> None:
    """For what makes the rest of a trial pointless."""
    if not so:
        raise labtest.Failed(otherwise)


def server(c: Cluster, node: str) -> str:
    """The process id of its oldest server, or nothing."""
    return typing.cast(str, c.it.on(node, "pgrep", "-o", "-x", "postgres", check=False).stdout.strip())


@contextlib.contextmanager
def undisturbed(c: Cluster, *nodes: str) -> typing.Iterator[None]:
    """These servers, or all, outlive the block and the monitor that follows it."""
    before = {node: server(c, node) for node in nodes or c.nodes}
    yield
    time.sleep(MONITOR_S)
    ended = [node for node in before if server(c, node) != before[node]]
    must(c, not ended, "the server of %s was ended" % " and ".join(ended))


def harmless(script: str) -> Action:
    """Runs the script on every node; no server is terminated for it."""
    def do(c: Cluster) -> None:
        with undisturbed(c):
            everywhere(script)(c)
    return do


def findings(c: Cluster, node: str, *before: str) -> typing.Dict[str, typing.Dict[str, str]]:
    """What `vouch doctor` does not find well there, by the name of the check. `before` stands before the command."""
    done = c.it.on(node, *before, "vouch", "--output-as=json", "doctor", check=False)
    must(c, done.stdout.startswith("["), "vouch doctor says nothing on %s: %s" % (node, done.stderr + done.stdout))
    return {found["check"]: found for found in json.loads(done.stdout) if found["outcome"] != "ok"}


def warned(c: Cluster, node: str, check: str, words: str) -> None:
    """`vouch doctor` prints this text there, in a finding or in its advice."""
    found = findings(c, node)
    c.expect(words in json.dumps(found.get(check, "")), "vouch doctor on %s does not say '%s' by its check '%s': %s" % (
        node, words, check, found))


def told(script: str, check: str, words: str) -> Action:
    """No server is terminated for it, and `vouch doctor` reports what is wrong."""
    def do(c: Cluster) -> None:
        harmless(script)(c)
        warned(c, c.named("standby"), check, words)
    return do


def tools_agree(c: Cluster, *before: str) -> None:
    """With these words before the command, doctor finds nothing more, status reports the same, and a switchover works."""
    node = c.named("standby")
    more = findings(c, node, *before)
    for check in findings(c, node) if more else ():
        more.pop(check, None)
    c.expect(not more, "vouch doctor finds more with %s: %s" % (" ".join(before), more))
    first = c.it.on(node, *before, "vouch", "status", check=False)
    c.expect(first.stdout.startswith(c.named("primary") + " is the primary") and not first.stderr,
             "vouch status says with %s: %s" % (" ".join(before), (first.stderr + first.stdout)[:300]))
    c.types(node, *before, "vouch", "--yes", "switchover", node)


def restart_servers(c: Cluster) -> None:
    trial_steps.whole(c, "before the servers are started again")
    c.types(c.named("primary"), "vouch", "--yes", "restart", seconds=400)


def parameter_set(c: Cluster, name: str, value: str) -> None:
    c.types(c.named("primary"), "crm_resource", "--resource", "pgsql", "--set-parameter", name, "--parameter-value", value)


def settled(c: Cluster, node: str) -> None:
    c.it.on(node, "crm_resource", "--wait", "--timeout=120s", check=False, timeout=150)


def end_of(daemon: str) -> str:
    """As its service is stopped."""
    return "pkill -x %s; while pgrep -x %s >/dev/null; do sleep 0.3; done; " % (daemon, daemon)


def pacemaker_start(before: str = "") -> str:
    """As the lab's nodes start it; `before` is what a unit or /etc/default/pacemaker adds, in the words of a shell."""
    return ("cd /; %s PCMK_logfile=/var/log/pacemaker/pacemaker.log PCMK_logfacility=none setsid -f pacemakerd -f "
            ">>/var/log/pacemaker/console.log 2>&1; " % before)


COROSYNC_START = ("cd /; setsid -f corosync -f >>/var/log/corosync/console.log 2>&1; "
                  "until corosync-cmapctl -b runtime.members. >/dev/null 2>&1; do sleep 0.3; done; ")


def online(c: Cluster, node: str) -> None:
    def all_there() -> bool:
        time.sleep(1)
        shown = c.it.on(node, "crm_mon", "-1", "--output-as=xml", check=False).stdout
        return bool(shown.count(' online="true"') == len(c.nodes) and ' pending="true"' not in shown)
    must(c, c.until(all_there, 150), "Pacemaker on %s does not see all nodes" % node)


def pacemaker_restart(c: Cluster, before: str = "") -> None:
    """On every node, under maintenance, so that the servers go on."""
    first = c.nodes[0]
    c.types(first, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    for node in c.nodes:
        c.shell(node, end_of("pacemakerd") + pacemaker_start(before))
        online(c, node)
    settled(c, first)
    c.types(first, "crm_attribute", "--name", "maintenance-mode", "--delete")


@contextlib.contextmanager
def in_standby(c: Cluster, node: str) -> typing.Iterator[None]:
    """Pacemaker runs nothing on that node meanwhile."""
    c.away[node] = "left"
    c.types(node, "crm_standby", "--node", node, "--update", "on")
    must(c, c.until(lambda: not server(c, node), 150), "the server of %s is not stopped" % node)
    settled(c, node)
    yield
    c.types(node, "crm_standby", "--node", node, "--delete")
    del c.away[node]


@contextlib.contextmanager
def database_stopped(c: Cluster) -> typing.Iterator[None]:
    role = ("crm_resource", "--resource", "pgsql-clone", "--meta")
    with c.on_purpose():
        c.types(c.nodes[0], *role, "--set-parameter", "target-role", "--parameter-value", "Stopped")
        must(c, c.until(lambda: not any(server(c, node) for node in c.nodes), 150), "the database is not stopped")
        settled(c, c.nodes[0])
        yield
        c.types(c.nodes[0], *role, "--delete-parameter", "target-role")
    trial_steps.whole(c, "after the database was started again")


# Inside one node, and until it loses its power.
USR_WRITABLE = ("[ -d /run/usr ] || { mkdir -p /run/usr/upper /run/usr/work; "
                "mount -t overlay -o lowerdir=/usr,upperdir=/run/usr/upper,workdir=/run/usr/work usr /usr; }; ")


def saved(*files: str) -> str:
    return "".join("cp -a %s %s.before; " % (file, file) for file in files)


def put_back(*files: str) -> str:
    return "".join("[ ! -e %s.before -a ! -L %s.before ] || mv %s.before %s; " % ((file,) * 4) for file in files)
