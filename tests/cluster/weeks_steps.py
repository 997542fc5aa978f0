# SPDX-License-Identifier: GPL-2.0-or-later
"""How each step of the soak test is done: what an administrator runs, or what befalls a machine."""
import functools
import importlib
import time
import typing

import trial
import trial_steps
from weeks_cluster import Cluster
from weeks_operator import Operator
from weeks_outages import outage

commands: typing.Any = importlib.import_module("commands_campaign")

DATA = "/var/lib/postgresql/vouch"
RESOURCE = ("crm_resource", "--resource", "pgsql-clone")
# Holds a lock on the table for as long as its server runs.
READER = ("PGAPPNAME=reader setsid runuser -u postgres -- psql -XAtqd postgres -c 'select pg_sleep(3600) from held limit 1' "
          "</dev/null >/dev/null 2>&1 &")


def restart(c: Cluster, role: str) -> None:
    """Pacemaker restarts nothing that it is probing, as it does for a moment after `crm_resource --refresh`."""
    node = c.named(role)
    c.it.on(c.beside(node), "crm_resource", "--wait", "--timeout=60", check=False)
    c.types(c.beside(node), *RESOURCE, "--restart", "--node", node)


def pacemaker(c: Cluster, role: str, pause: str) -> None:
    node = c.named(role)
    if c.managed:
        c.away[node] = "stopped"
    c.types(node, "sh", "-c", commands.STOP)
    time.sleep(int(pause))
    c.types(node, "sh", "-c", commands.START)
    if c.managed:
        del c.away[node]


def power(c: Cluster, role: str, pause: str) -> None:
    """After the longest pause the cluster had to help itself: the node stays off until there is a primary, or the advice
    is to start it."""
    node = c.named(role)
    c.it.run("power", "off", node)
    time.sleep(int(pause))
    if int(pause) > 10 and not c.until(c.primary, 60):
        Operator(c).follow()


def power_all(c: Cluster, pause: str) -> None:
    for node in c.nodes:
        c.it.run("power", "off", node)
    time.sleep(int(pause))
    for node in c.nodes:
        c.it.run("power", "on", node)


def fence(c: Cluster, role: str) -> None:
    node = c.named(role)
    c.types(c.beside(node), "stonith_admin", "--reboot", node)


def kill(c: Cluster, role: str) -> None:
    node = c.named(role)
    c.types(node, "sh", "-c", "kill -KILL $(head -n 1 %s/postmaster.pid)" % DATA)


def cut(c: Cluster, role: str) -> None:
    node = c.named(role)
    c.cut[node] = c.life(node)
    c.it.run("isolate", node)
    if not c.until(lambda: c.state(node) == "fenced", 90):
        c.wrong.append("%s was cut off, and not fenced" % node)
    c.until(lambda: bool(c.it.promoted() not in (None, node)), 60)
    c.it.run("heal", node)
    del c.cut[node]


def switchover(c: Cluster, role: str) -> None:
    node = c.named(role)
    c.types(node, "vouch", "--yes", "switchover", node)


def disk(c: Cluster, role: str) -> None:
    node = c.named(role)
    c.full = True
    c.it.on(node, "sh", "-c", "dd if=/dev/zero of=%s/fill bs=1M 2>/dev/null; true" % DATA)
    time.sleep(25)
    c.it.on(node, "rm", "-f", DATA + "/fill", check=False)
    c.types(c.beside(node), "crm_resource", "--cleanup", "--resource", "pgsql")
    c.full = False


def connections(c: Cluster, count: str) -> None:
    """As the manual describes: set everywhere, then one command."""
    for node in c.members:
        c.it.sql(node, "alter system set max_connections = " + count)
    c.types(c.named("primary"), "vouch", "--yes", "restart", seconds=400)


def weaken(c: Cluster) -> None:
    c.it.sql(c.named("primary"), "alter system set synchronous_standby_names = ''")
    c.it.sql(c.named("primary"), "select pg_reload_conf()")


def history(c: Cluster) -> None:
    for node in c.nodes:
        c.types(c.beside(""), "stonith_admin", "--cleanup", "--history=" + node)


def cleanup(c: Cluster, word: str) -> None:
    c.types(c.beside(""), "crm_resource", "--" + word, "--resource", "pgsql")


# --- what stands for a while ---


def delay(c: Cluster, node: str, verb: str) -> None:
    c.it.sql(node, "alter system %s max_standby_streaming_delay%s" % (verb, " = -1" if verb == "set" else ""))
    c.it.sql(node, "select pg_reload_conf()")


def reader(c: Cluster, node: str) -> None:
    def says(query: str, answer: str) -> bool:
        return bool(c.it.on(node, "runuser", "-u", "postgres", "--", "psql", "-XAtqd", "postgres", "-c", query,
                            check=False).stdout.strip() == answer)

    c.until(lambda: says("select i from held limit 1", "1"), 30)
    delay(c, node, "set")
    c.it.on(node, "sh", "-c", READER)
    if not c.until(lambda: says("select count(*) from pg_stat_activity where application_name = 'reader' and "
                              "wait_event = 'PgSleep'", "1"), 30):
        c.wrong.append("there is no reader on " + node)


def readers(c: Cluster, word: str) -> None:
    if word == "off":
        for node in c.members:
            delay(c, node, "reset")
            c.it.sql(node, "select pg_terminate_backend(pid) from pg_stat_activity where application_name = 'reader'")
        return
    primary = c.named("primary")
    c.it.sql(primary, "create table if not exists held (i int)")
    c.it.sql(primary, "insert into held values (1)")
    standbys = [node for node in c.members if node != primary]
    for node in standbys:
        reader(c, node)
    c.it.sql(primary, "truncate held")


def standby_mode(c: Cluster, role: str) -> None:
    if role == "off":
        node = next(iter(c.away))
        c.types(c.beside(node), "crm_standby", "--node", node, "--delete")
        del c.away[node]
        return
    node = c.named(role)
    c.away[node] = "left"
    c.types(c.beside(node), "crm_standby", "--node", node, "--update", "on")
    if not c.until(lambda: bool(c.it.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 1), 90):
        c.wrong.append("%s is in standby mode, and its server runs" % node)


def maintenance(c: Cluster, word: str) -> None:
    """The servers go on, whatever becomes of Pacemaker."""
    c.types(c.beside(""), "crm_attribute", "--name", "maintenance-mode", "--update", "true" if word == "on" else "false")
    c.managed = word == "off"


def contract(c: Cluster, word: str) -> None:
    wanted, c.k = int(word), min(c.k, int(word))
    c.it.contract_set(c.named("primary"), "--k=" + word)
    c.k = wanted


def member(c: Cluster, word: str, role: str = "") -> None:
    primary = c.named("primary")
    if word == "remove":
        node = c.named(role)
        if c.types(primary, "vouch", "--yes", "member", "remove", node, seconds=200):
            c.members = tuple(name for name in c.members if name != node)
        return
    for node in set(c.nodes) - set(c.members):
        c.types(primary, "vouch", "--yes", "member", "add", "%s=%s" % (node, c.inside.address(node)), seconds=200)
    c.members = c.nodes


# --- trials ---


def begin(collection: str, c: Cluster, name: str) -> None:
    one = trial.named(collection, name)
    c.kept = {"trial": one}
    one.do(c)
    if one.warns:
        trial_steps.reports_check(c, one)
    if one.fix:
        one.fix(c)


def undo(c: Cluster) -> None:
    if c.kept["trial"].undo:
        c.kept["trial"].undo(c)


DONE_BY: typing.Dict[str, typing.Callable[..., None]] = {
    "restart": restart, "pacemaker": pacemaker, "power": power, "power-all": power_all, "fence": fence, "kill": kill, "cut": cut,
    "switchover": switchover, "disk": disk, "connections": connections, "weaken": weaken, "history": history,
    "cleanup": cleanup, "readers": readers, "standby-mode": standby_mode, "maintenance": maintenance, "contract": contract,
    "member": member, "outage": outage, "undo": undo,
    **{collection: functools.partial(begin, collection) for collection in trial.COLLECTIONS},
}


def do(c: Cluster, words: str) -> None:
    kind, *more = words.split()
    DONE_BY[kind](c, *more)
