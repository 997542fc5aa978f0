# SPDX-License-Identifier: GPL-2.0-or-later
"""What the trials of a database administrator share: sessions, client tools, and a check whether any server was disturbed."""
import contextlib
import importlib
import json
import os
import time
import typing

from trial import Action
from weeks_cluster import Cluster

labtest: typing.Any = importlib.import_module("labtest")

PGDATA: str = labtest.vouchlab.lab.PGDATA
PG_BIN: str = labtest.PG_BIN
# Each node has its own, and it outlasts a reboot.
SCRATCH = "/var/lib/dumps"
# Within this time each node's monitor has run.
MONITOR_S = 11.5
PATIENCE_S = 120.0
NAMED = "`vouch doctor` names it, and prints the fix."


def standbys(c: Cluster) -> typing.List[str]:
    primary = c.named("primary")
    return [node for node in c.members if node != primary]


def lives(c: Cluster) -> typing.Dict[str, typing.List[str]]:
    """The first process of each server, and when it began."""
    found = {}
    for node in c.members:
        folder = labtest.vouchlab.nodes.nodeinit.disk_path(c.inside, node, PGDATA)
        with contextlib.suppress(OSError), open(os.path.join(folder, "postmaster.pid"), encoding="utf-8") as file:
            found[node] = file.read().splitlines()[:3]
    return found


@contextlib.contextmanager
def undisturbed(c: Cluster) -> typing.Iterator[None]:
    """No server is stopped for what happens meanwhile, nor by the monitor that follows."""
    before = lives(c)
    yield
    time.sleep(MONITOR_S)
    after = lives(c)
    for node in before:
        c.expect(after.get(node) == before[node], "the server of %s was stopped" % node)


def calmly(action: Action) -> Action:
    def do(c: Cluster) -> None:
        with undisturbed(c):
            action(c)
    return do


def psql(c: Cluster, node: str, *statements: str, database: str = "postgres", user: str = "postgres") -> str:
    """Each statement is a transaction of its own, as in a script."""
    words = [word for statement in statements for word in ("-c", statement)]
    return typing.cast(str, c.it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-XAtq", "-d", database, "-U", user,
                                    "-v", "ON_ERROR_STOP=1", *words, timeout=150).stdout.strip())


def typed(*statements: str, database: str = "postgres") -> Action:
    """On the primary."""
    return lambda c: psql(c, c.named("primary"), *statements, database=database)


def harmless(*statements: str, database: str = "postgres") -> Action:
    return calmly(typed(*statements, database=database))


def tool(c: Cluster, node: str, script: str) -> bool:
    """Client tools in a shell of the user postgres."""
    c.types(node, "install", "-d", "-o", "postgres", SCRATCH)
    return c.types(node, "runuser", "-u", "postgres", "--", "sh", "-ec",
                   "PATH=%s:$PATH; cd %s; %s" % (PG_BIN, SCRATCH, script))


def scratch_remove(c: Cluster) -> None:
    for node in c.members:
        c.types(node, "rm", "-rf", SCRATCH)


def alter_system(c: Cluster, nodes: typing.Iterable[str], settings: typing.Mapping[str, str]) -> None:
    for node in nodes:
        psql(c, node, *("alter system set %s = %s" % pair for pair in settings.items()), "select pg_reload_conf()")


def everywhere(**settings: str) -> Action:
    return calmly(lambda c: alter_system(c, c.members, settings))


def reset(*names: str) -> Action:
    """On each node, since a node that was brought back has the file of the primary."""
    return lambda c: alter_system(c, c.members, dict.fromkeys(names, "default"))


def session(c: Cluster, node: str, *statements: str, user: str = "postgres") -> typing.Any:
    """A cursor of a session that stays until sessions_end(), or until its server ends."""
    connection = labtest.vouchlab.database.connect(c.inside, node, user, 60)
    c.kept.setdefault("sessions", []).append(connection)
    connection.autocommit = True
    cursor = connection.cursor()
    for statement in statements:
        run(cursor, statement)
    return cursor


def run(cursor: typing.Any, statement: str) -> None:
    try:
        cursor.execute(statement)
    except importlib.import_module("psycopg2").Error as error:
        raise labtest.Failed("%s: %s" % (statement, error)) from error


def sessions_end(c: Cluster) -> None:
    for connection in c.kept.pop("sessions", []):
        connection.close()


def replayed(c: Cluster) -> None:
    """Returns when the standbys have replayed what the primary has now."""
    primary = c.named("primary")
    place = c.sql("select pg_current_wal_flush_lsn()", primary)
    question = "select count(*) from pg_stat_replication where replay_lsn >= '%s'" % place
    c.expect(c.until(lambda: int(c.sql(question, primary)) >= len(c.members) - 1, PATIENCE_S), "the standbys do not replay")


def findings(c: Cluster, node: str, check: str) -> str:
    """Returns all that `vouch doctor` reports for a check that does not pass."""
    done = c.it.on(node, "vouch", "--output-as=json", "doctor", check=False)
    return " ".join(str(value) for one in json.loads(done.stdout) if one["check"] == check and one["outcome"] != "ok"
                    for value in one.values())


def doctor_says(c: Cluster, node: str, check: str, *phrases: str) -> None:
    said = findings(c, node, check)
    for phrase in phrases:
        c.expect(phrase in said, "vouch doctor on %s does not say '%s' by its check %s: %s" % (node, phrase, check, said[:700]))


def in_turn(*actions: Action) -> Action:
    return lambda c: [action(c) for action in actions]
