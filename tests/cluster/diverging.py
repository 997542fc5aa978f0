# SPDX-License-Identifier: GPL-2.0-or-later
"""Plain servers of which n1 has diverged, and n2 is the primary."""
import contextlib
import os
import pathlib
import shutil
import signal
import time
from typing import Callable, Iterator, Sequence

from labtest import PATIENCE_S, PG_BIN, STAGE, Failed
from local_members import Servers, servers
from standbys import FUNCTIONS

ROWS = "select (select count(*) from large), (select count(*) from t where i = 2), (select count(*) from large where i < 0)"
WANTED = "200000|0|0"


def data(it: Servers, node: str = "n1") -> str:
    return it.path(node) + "/data"


def directory(it: Servers, name: str) -> str:
    os.mkdir(it.path(name))
    shutil.chown(it.path(name), "postgres")
    return it.path(name)


def back_up(it: Servers, node: str, name: str) -> str:
    it.postgres(PG_BIN + "pg_basebackup", "-h", "127.0.0.1", "-p", str(it.ports[node]), "-U", "vouch", "-c", "fast", "--no-sync",
                "-D", directory(it, name))
    return "cp -aT %s %%p && chmod 700 %%p" % it.path(name)


def until(what: str, test: Callable[[], object], details: Callable[[], str] = str) -> bool:
    end = time.monotonic() + PATIENCE_S
    while time.monotonic() < end:
        with contextlib.suppress(Failed):
            if test():
                return True
        time.sleep(0.2)
    raise Failed("still not so: %s %s" % (what, details()))


def rejoin(it: Servers, *words: str, before: Sequence[str] = ()) -> tuple[int, str]:
    done = it.call([*before, STAGE + "/usr/bin/vouch", *it.options("n1"), "--yes", "rejoin", *words])
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def follows(it: Servers, node: str = "n1", query: str = ROWS, wanted: str = WANTED) -> bool:
    it.agent(node, "start")
    return until(node + " has the primary's rows", lambda: [it.agent(node, "monitor")] and it.sql(node, query) == wanted and it.sql(
        node, "select status from pg_stat_wal_receiver") == "streaming", lambda: it.call(
            ["sh", "-c", 'tail -qn 12 "$0"/data/log/*', it.path(node)]).stdout)


def fill(it: Servers) -> None:
    it.sql("n1", "grant execute on function %s to vouch" % ", ".join(FUNCTIONS))
    it.sql("n1", "create table large as select generate_series(1, 200000) i")
    it.sql("n1", "vacuum freeze large")  # otherwise the diverged update would fill WAL segments with hint bits
    it.sql("n1", "checkpoint")
    it.lead()


def diverge(it: Servers) -> None:
    """n1 crashes with changes that no standby has received, and n2 is promoted."""
    senders = it.sql("n1", "select pid from pg_stat_replication").split()
    for sender in senders:
        os.kill(int(sender), signal.SIGSTOP)
    it.sql("n1", "set synchronous_commit = local; insert into t values (2); update large set i = -i where i = 1")
    for sender in senders:
        os.kill(int(sender), signal.SIGKILL)
    until("n1 has crashed", lambda: not os.path.exists(data(it) + "/postmaster.pid"))
    until("a standby is promoted", lambda: [it.agent(name, "monitor") for name in it.names[1:]] and it.promote("n2", "--assert-down=n1")[0] == 0)
    for name in it.names[2:]:
        follows(it, name, "select max(epoch) from pg_vouch.epoch", it.sql("n2", "select max(epoch) from pg_vouch.epoch"))


@contextlib.contextmanager
def diverged(count: int) -> Iterator[Servers]:
    with servers(count, 1, "--data-checksums", "--wal-segsize=1") as it:
        fill(it)
        diverge(it)
        yield it


def starts_manually(it: Servers) -> bool:
    try:
        it.postgres(PG_BIN + "pg_ctl", "-w", "-D", data(it), "-l", data(it) + ".log", "-o", "-c listen_addresses= -k " + it.path("n1"), "start")
    except Failed:
        return False
    it.postgres(PG_BIN + "pg_ctl", "-w", "-D", data(it), "-m", "immediate", "stop")
    return True


def table(it: Servers) -> str:
    """The file of the large table on n1."""
    return data(it) + "/" + it.sql("n2", "select pg_relation_filepath('large')")


def state_of(it: Servers) -> str:
    """Names what a killed rejoin has left."""
    is_marked = os.path.exists(it.path("n1") + ".state/rejoin")
    if not os.path.exists(data(it) + "/global/pg_control"):
        return "incomplete" if is_marked and not starts_manually(it) and it.agent("n1", "start") != 0 else "wrong"
    if os.path.exists(data(it) + "/backup_label"):
        return "new" if os.path.exists(data(it) + "/standby.signal") and os.path.exists(table(it)) else "wrong"
    return "old" if os.path.exists(table(it)) and os.path.exists(data(it) + "/standby.signal") else "wrong"


def configure(it: Servers, **parameters: str) -> None:
    path = pathlib.Path(it.path("n1") + ".conf")
    kept = [line for line in path.read_text().splitlines() if not line.startswith("clone_")]
    path.write_text("\n".join([*kept, *("%s=%s" % one for one in parameters.items()), ""]))


def forget_wal(it: Servers) -> None:
    it.sql("n2", "alter system set wal_keep_size = 0")
    it.sql("n2", "select pg_reload_conf(), pg_drop_replication_slot(slot_name) from pg_replication_slots where not active")
    for _ in range(3):
        it.sql("n2", "select pg_switch_wal() from pg_create_restore_point('switch')")
        it.sql("n2", "checkpoint")
