# SPDX-License-Identifier: GPL-2.0-or-later
"""What the trials of PostgreSQL's files, archives and settings share."""
import atexit
import contextlib
import functools
import importlib
import json
import os
import shutil
import tempfile
import time
import typing

import trial_steps
from weeks_cluster import Cluster

labtest: typing.Any = importlib.import_module("labtest")

DATA = "/var/lib/postgresql/vouch"
PATIENCE_S = trial_steps.PATIENCE_S
POSTMASTER = "$(head -1 %s/postmaster.pid)" % DATA
# What counts only from a start on. It stays in the cluster: alone it changes nothing, and each restart costs half a minute.
EQUIPMENT = "archive_mode = on\narchive_command = 'true'\nwal_level = logical\nmax_prepared_transactions = 5\n"


def psql(c: Cluster, node: str, *statements: str) -> str:
    """Each statement in a transaction of its own."""
    words = [word for statement in statements for word in ("-c", statement)]
    return typing.cast(str, c.it.on(node, "runuser", "-u", "postgres", "--", labtest.PG_BIN + "psql", "-XAtqd", "postgres", "-v",
                                    "ON_ERROR_STOP=1", *words, timeout=150).stdout.strip())


def answer(c: Cluster, node: str, query: str) -> str:
    """Nothing where the server gives none."""
    try:
        return psql(c, node, query)
    except labtest.Failed:
        return ""


def alter(c: Cluster, *nodes: str, **settings: str) -> None:
    """On all members, unless some are named."""
    for node in nodes or c.members:
        psql(c, node, *("alter system set %s = $v$%s$v$" % pair for pair in settings.items()), "select pg_reload_conf()")


def reset(c: Cluster, *names: str) -> None:
    for node in c.members:
        psql(c, node, *("alter system reset " + name for name in names), "select pg_reload_conf()")


def everywhere(c: Cluster, script: str) -> None:
    for node in c.members:
        c.shell(node, script)


def equip(c: Cluster) -> None:
    """All servers can archive, decode their WAL, and prepare transactions."""
    asked = ("select current_setting('archive_mode') <> 'off' and current_setting('wal_level') = 'logical' and "
             "current_setting('max_prepared_transactions') <> '0'")
    if all(psql(c, node, asked) == "t" for node in c.members):
        return
    for node in c.members:
        c.it.on(node, "sh", "-c", 'printf %s "$1" >>' + DATA + "/postgresql.conf", "sh", EQUIPMENT)
    c.types(c.named("primary"), "vouch", "--yes", "restart", seconds=400)
    trial_steps.whole(c, "after the restart")


@functools.lru_cache(maxsize=None)
def file_server(lab: str) -> str:
    """The lab's own folder is for root alone."""
    path = tempfile.mkdtemp(prefix="vouch-files-%s-" % lab, dir="/var/tmp")
    shutil.chown(path, "postgres", "postgres")
    atexit.register(shutil.rmtree, path, ignore_errors=True)
    return path


def shared(c: Cluster, name: str) -> str:
    """A folder that all nodes see, as on a file server. It goes when this program ends."""
    path = os.path.join(file_server(c.it.name), name)
    os.makedirs(path, exist_ok=True)
    shutil.chown(path, "postgres", "postgres")
    return path


def archive(c: Cluster) -> str:
    """All servers write into one archive, and read it."""
    equip(c)
    shutil.rmtree(shared(c, "archive"))  # of an earlier cluster
    path = shared(c, "archive")
    alter(c, archive_command="cp %%p %s/%%f.part && mv %s/%%f.part %s/%%f" % (path, path, path),
          restore_command="cp %s/%%f %%p 2>/dev/null" % path)
    return path


def archive_end(c: Cluster) -> None:
    reset(c, "archive_command", "restore_command")
    shutil.rmtree(shared(c, "archive"), ignore_errors=True)


def next_segment(c: Cluster) -> str:
    """Switches the primary to a new WAL segment, and returns the name of the previous one."""
    return psql(c, c.named("primary"), "select from pg_logical_emit_message(true, 'trial', '')",
                "select pg_walfile_name(pg_switch_wal())")


def status(c: Cluster, node: str = "") -> str:
    """The sentences that `vouch status` begins with."""
    done = c.it.on(node or c.named("primary"), "vouch", "--output-as=json", "status", check=False)
    return " ".join(sentence["text"] for sentence in json.loads(done.stdout)["summary"]["sentences"])


def status_says(c: Cluster, *words: str, node: str = "", seconds: float = 60) -> bool:
    def says() -> bool:
        c.kept["status"] = status(c, node)
        time.sleep(2)
        return all(word in c.kept["status"] for word in words)

    return c.expect(c.until(says, seconds), "vouch status does not say %s, but: %s" % (list(words), c.kept["status"]))


def doctor(c: Cluster, node: str) -> typing.Dict[str, str]:
    """Returns the message of each check that does not pass."""
    found = json.loads(c.it.on(node, "vouch", "--output-as=json", "doctor", check=False).stdout)
    return {finding["check"]: json.dumps(finding) for finding in found if finding["outcome"] != "ok"}


def runs(c: Cluster, node: str) -> bool:
    return bool(c.it.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 0)


def started(c: Cluster, node: str) -> str:
    return answer(c, node, "select pg_postmaster_start_time()")


@contextlib.contextmanager
def stopped(c: Cluster, node: str) -> typing.Iterator[None]:
    """Pacemaker keeps that node's server down meanwhile."""
    c.types(node, "crm_standby", "--node", node, "--update", "on")
    c.away[node] = "stopped"
    try:
        if not c.until(lambda: not runs(c, node), PATIENCE_S):
            raise labtest.Failed("the server of %s is not stopped" % node)
        yield
    finally:
        c.types(node, "crm_standby", "--node", node, "--delete")
        del c.away[node]


def background(c: Cluster, node: str, name: str, command: str) -> None:
    """A program of the user postgres, until background_end() or the node's power ends it."""
    c.it.on(node, "sh", "-c", 'setsid runuser -u postgres -- sh -c "$1" </dev/null >/dev/null 2>&1 &', "sh",
            "echo $$ >/run/postgresql/%s.trial; exec %s" % (name, command))


def background_end(c: Cluster, name: str) -> None:
    everywhere(c, "f=/run/postgresql/%s.trial; if [ -f $f ]; then kill -9 $(cat $f) 2>/dev/null || true; rm $f; fi" % name)


def recovers(c: Cluster, node: str, since: str) -> None:
    """The server that ran there since then is gone, and the cluster is whole without an operator's action."""
    if not c.until(lambda: c.primary() and started(c, node) not in ("", since), PATIENCE_S):
        raise labtest.Failed("the server of %s did not come back: %s" % (node, status(c, node)))
    trial_steps.whole(c, "after the server of %s came back" % node)
    trial_steps.writes_go_on(c, "after the server of %s came back" % node)


def follows(c: Cluster, node: str) -> bool:
    return answer(c, node, "select status from pg_stat_wal_receiver") == "streaming"


def rejoins(c: Cluster, node: str, *options: str) -> None:
    c.types(node, "vouch", "--yes", "rejoin", *options, seconds=400)
    c.rejoined += 1
    trial_steps.whole(c, "after vouch rejoin on " + node)
