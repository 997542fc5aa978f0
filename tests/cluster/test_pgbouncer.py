#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The hook with many configurations of PgBouncer, on two plain servers. It moves the clients from the standby to the primary, or
it fails (P6-O2). The variable PGBOUNCER names another PgBouncer, and HOOK another version of the hook."""
import contextlib
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Iterator

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "unit"))
import ports  # noqa: E402
from two_servers import AS_OWNER, OWNER, TOP, Pair, check, run, wait_for  # noqa: E402

MANUAL = pathlib.Path(TOP, "contrib/doc/hooks.md").read_text(encoding="utf-8").split("[pgbouncer]\n")[1].split("```")[0]
ROLE = "select pg_is_in_recovery()"
ODD = 'my "app"|$x\\'
APP = "app = @ dbname=postgres password=sesame\n"


class Pooler:
    """In its files, @ stands for the address of n2, and ~ for their directory."""

    def __init__(self, pair: Pair) -> None:
        self.pair, self.port, self.home = pair, ports.reserve(), pathlib.Path(tempfile.mkdtemp(dir=pair.base))
        self.children: list[subprocess.Popen[str]] = []
        self.output = ""
        os.chown(self.home, OWNER.pw_uid, OWNER.pw_gid)
        shutil.copy(os.environ.get("HOOK", TOP + "/contrib/hooks/pgbouncer"), self.home / "hook")

    def put(self, name: str, text: str) -> None:
        (self.home / name).write_text(text.replace("@", "host=127.0.0.1 port=%d" % self.pair.ports["n2"]).replace("~", str(self.home)))
        os.chown(self.home / name, OWNER.pw_uid, OWNER.pw_gid)

    def spawn(self, *words: str, **variables: str) -> subprocess.Popen[str]:
        self.children.append(subprocess.Popen(words, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, cwd="/", **AS_OWNER,
                                              env={"PATH": self.pair.bindir + ":/usr/bin:/bin", **variables}))
        return self.children[-1]

    def start(self, count: int) -> None:
        for _ in range(count):
            self.spawn(os.environ.get("PGBOUNCER", "/usr/sbin/pgbouncer"), "-q", str(self.home / "main.ini"))
        wait_for("PgBouncer listens", lambda:
                 subprocess.check_output(["ss", "-Hltn", "src 127.0.0.1:%d" % self.port]).count(b"\n") == count)

    def stop(self) -> None:
        for child in self.children:
            child.kill()
            child.wait()

    def hook(self, event: str, primary: str = "n1", *, limit: int = 60, **variables: str) -> bool:
        """After `limit` seconds, the hook's process group is killed, as by vouch."""
        child = self.spawn("timeout", "--signal=KILL", str(limit), str(self.home / "hook"), event,
                           VOUCH_NODE="127.0.0.1", VOUCH_PRIMARY=primary, **variables,
                           VOUCH_PRIMARY_HOST=primary and "127.0.0.1", VOUCH_PRIMARY_PORT=str(self.pair.ports.get(primary, "")))
        self.output += child.communicate(timeout=limit + 40)[0]
        return child.returncode == 0

    def client(self, database: str, query: str = ROLE) -> subprocess.Popen[str]:
        return self.spawn("psql", "-XAtqh", "127.0.0.1", "-p", str(self.port), "-d", database, "-c", query, PGPASSWORD="secret",
                          PGUSER="pgbouncer" if database == "pgbouncer" else OWNER.pw_name)

    def sql(self, database: str, query: str = ROLE) -> str:
        return answer(self.client(database, query))

    def check_output(self, name: str, good: object) -> None:
        """Also checks that the hook has not printed the password."""
        check(name, good and "sesame" not in self.output, self.output)


def answer(client: subprocess.Popen[str]) -> str:
    try:
        return client.communicate(timeout=20)[0].strip()
    except subprocess.TimeoutExpired:
        return "hangs"


@contextlib.contextmanager
def pooler(pair: Pair, entries: str = APP, databases: str = "app", settings: str = "", count: int = 1) -> Iterator[Pooler]:
    it = Pooler(pair)
    it.put("databases.ini", entries)
    it.put("nested.ini", APP)
    it.put("users", '"%s" "secret"\n"pgbouncer" "secret"\n' % OWNER.pw_name)
    it.put("main.ini", "[databases]\nother = @ dbname=postgres\n%%include ~/databases.ini\n[pgbouncer]\n%slisten_addr = 127.0.0.1\n"
           "listen_port = %d\nunix_socket_dir =\nauth_type = trust\nauth_file = ~/users\nso_reuseport = %d\n%s\n"
           % (MANUAL, it.port, count > 1, settings))
    it.put("hook.conf", "poolers = 127.0.0.1:%d\r\ndatabases = %s\r\nfile = ~/databases.ini\r\n" % (it.port, databases))
    try:
        it.start(count)
        yield it
    finally:
        it.stop()


def configurations(pair: Pair) -> None:
    pair.sql("n1", 'create database "%s"' % ODD.replace('"', '""'))
    wait_for("n2 has the database", lambda: ODD in pair.sql("n2", "select datname from pg_database"))
    odd = "; app = @\r\n my-app = password='sesame port=1' @ dbname=postgres\r\na.b=dbname=postgres @\r\naxb = @ dbname=postgres\r\n"
    for name, entries, databases, used, count in (
            ("a * entry", "* = @\n", "*", [ODD, "template1"], 1),
            ("a name under a * entry", "* = @", "postgres", ["postgres", "template1"], 1),
            ("three processes", APP + "* = @\n", "app *", ["app"] * 12, 3),
            ("aliases, quotes and CRLF", odd, "'my-app' a.b", ["my-app", "a.b"], 1),
            ("a nested %include", "%include ~/nested.ini\n[users]\napp = pool_mode=transaction\n", "app", ["app"], 1)):
        others = ["other", "axb"] if entries == odd else ["other"]
        with pooler(pair, entries, databases, count=count) as it:
            before = (it.home / "databases.ini").read_bytes().rstrip(b"\n")
            it.check_output(name + ": the check passes, and leaves no trace", it.hook("check") and
                            (it.home / "databases.ini").read_bytes().rstrip(b"\n") == before and
                            "vouch_check" not in it.sql("pgbouncer", "SHOW DATABASES"))
            it.check_output(name + ": the check prints where each entry points", it.output.count(" points at 127.0.0.1:%d. " % pair.ports["n2"]) ==
                            len(databases.split()))
            it.check_output(name + ": clients start on n2", all(it.sql(one) == "t" for one in used + others))
            it.check_output(name + ": the pause spares other entries", it.hook("before-stop") and all(it.sql(one) == "t" for one in others))
            # The database without a client drops out of SHOW DATABASES.
            waiting = [it.client(one) for one in used[1:] or used]
            time.sleep(1)
            it.check_output(name + ": waiting and new clients reach n1", it.hook("after-promote") and
                            all(answer(one) == "f" for one in waiting) and all(it.sql(one) == "f" for one in used) and it.hook("after-stop"))
            it.check_output(name + ": a failover outlasts a reload", it.hook("after-promote", "n2") and not it.sql("pgbouncer", "RELOAD") and
                            all(it.sql(one) == "t" for one in used))
            it.check_output(name + ": the pause ends without a primary", it.hook("before-stop") and it.hook("after-stop", "") and
                            all(it.sql(one) == "t" for one in used))
            it.check_output(name + ": after-stop alone ends a pause with a reload", it.hook("before-stop") and
                            not it.sql("pgbouncer", "RELOAD") and it.hook("after-stop") and all(it.sql(one) == "f" for one in used))
            it.stop()
            it.start(count)
            it.check_output(name + ": a restart changes nothing", it.sql(used[0]) == "f" and all(it.sql(one) == "t" for one in others))


def faults(pair: Pair) -> None:
    for name, settings, damage in (
            ("a user who may only read", "admin_users =\nstats_users = pgbouncer", ":"),
            ("an entry that a later file overrides", "[databases]\n" + APP, ":"),
            ("a file that is not included", "", "sed -i s/databases.ini/nested.ini/ main.ini"),
            ("a syntax error", "", "sed -i '1i ?' main.ini"),
            ("an unwritable file", "", "chmod a-w databases.ini ."),
            ("a missing entry", "", ": >databases.ini")):
        with pooler(pair, settings=settings) as it:
            subprocess.run(["sh", "-c", damage], cwd=it.home, check=True)
            it.check_output(name + ": the check fails, as the hook does", not it.hook("check") and not it.hook("after-promote") and
                            "vouch_check" not in (it.home / "databases.ini").read_text())
    with pooler(pair, "* = @\n", "other") as it:
        it.check_output("another cluster's * entry stays", not it.hook("after-promote") and it.sql("postgres") == "t")
    with pooler(pair, settings="auth_type = md5") as it:
        it.check_output("the check ignores its caller's password", it.hook("after-promote", PGPASSWORD="secret") and
                        not it.hook("check", PGPASSWORD="secret"))
    with pooler(pair, settings="server_tls_sslmode = require") as it:
        it.hook("before-stop")
        it.client("app")
        wait_for("a client waits", lambda: "|waiting" in it.sql("pgbouncer", "SHOW CLIENTS"))
        it.check_output("the hook fails while clients get no connection", not it.hook("after-promote") and "no connection" in it.output)


def lost_server(pair: Pair) -> None:
    with pooler(pair, settings="default_pool_size = 1") as it:
        backend = int(it.sql("app", "select pg_backend_pid()"))
        os.kill(backend, signal.SIGSTOP)
        try:
            stuck = it.client("app")
            wait_for("the query hangs", lambda: "|active|" in it.sql("pgbouncer", "SHOW SERVERS"))
            it.sql("pgbouncer", "RECONNECT")
            it.check_output("a query on the primary is left alone", it.hook("after-promote", "n2") and stuck.poll() is None)
            it.check_output("a query on a lost server frees the pool", it.hook("after-promote") and "database removed" in answer(stuck) and
                            it.sql("app") == "f")
        finally:
            os.kill(backend, signal.SIGCONT)


def running_server(pair: Pair) -> None:
    """The former server accepts queries, as a standby does when the hook is late."""
    with pooler(pair) as it:
        it.put("queries", "select pg_sleep(0.2 + random() / 10);\n" * 1000)
        busy = [it.spawn("psql", "-XAtqh", "127.0.0.1", "-p", str(it.port), "-U", OWNER.pw_name, "-d", "app", "-o", "/dev/null",
                         "-f", str(it.home / "queries")) for _ in range(8)]
        wait_for("the queries run", lambda: it.sql("pgbouncer", "SHOW SERVERS").count("|active|") == len(busy))
        time.sleep(2)  # The queries no longer end together.
        it.check_output("short queries on a running server cause no KILL", it.hook("after-promote") and it.sql("app") == "f" and
                        all(one.poll() is None for one in busy))


def shared_file(pair: Pair) -> None:
    """The hook cannot rename a file in a directory that it cannot write. A RELOAD may read that file at any time."""
    with pooler(pair, "; a comment\n" * 1000 + "app =          @ dbname=postgres\n") as it, ThreadPoolExecutor() as pool:
        path = it.home / "databases.ini"
        it.home.chmod(0o500)
        moves = pool.submit(lambda: all(it.hook("after-promote", node) for node in ("n1", "n2", "n1")))
        endings = set()
        while not moves.done():
            endings.add(path.read_text().rstrip()[-16:])
        it.home.chmod(0o700)
        check("a file that is edited in place always has its entry", endings == {" dbname=postgres"}, endings)
        it.check_output("that file has the new entry, and no padding", moves.result() and it.sql("app") == "f" and
                        path.read_text().endswith("port=%d dbname=postgres\n" % pair.ports["n1"]))


def slow_ssh(pair: Pair) -> None:
    """A script stands for ssh to 127.0.0.2. Like ssh, it gives up if the handshake exceeds ConnectTimeout."""
    def hook(event: str, primary: str, delay: float) -> bool:
        it.put("ssh", '#!/bin/sh\nd=%g\ncase "$d $*" in [1-9]*ConnectTimeout=[1-5]*) exit 255 ;; esac\n'
               'sleep $d <&- >&- 2>&-\nexec bash\n' % delay)
        (it.home / "ssh").chmod(0o755)
        return it.hook(event, primary, PATH="%s:%s:/usr/bin:/bin" % (it.home, pair.bindir), limit=10)

    def is_paused(one: Pooler) -> bool:
        return one.sql("pgbouncer", "SHOW DATABASES").split("\n")[0].split("|")[-2] == "1"

    with pooler(pair, settings="listen_addr = 127.0.0.1,127.0.0.2") as it, pooler(pair) as near, ThreadPoolExecutor() as pool:
        settings = "poolers = 127.0.0.2:%d%%s\ndatabases = app\nfile = ~/databases.ini\n" % it.port
        it.put("hook.conf", settings % "")
        it.check_output("a slow ssh succeeds before the stop", hook("before-stop", "n2", 5.1) and is_paused(it))
        it.check_output("a slow ssh succeeds after the promotion", hook("after-promote", "n1", 5.1) and it.sql("app") == "f")
        it.check_output("so does one for which the clients no longer wait", hook("after-promote", "n2", 7.1) and it.sql("app") == "t")
        for event, primary in (("after-promote", "n1"), ("after-stop", "n1"), ("after-stop", "")):
            it.check_output("%s %s resumes the clients although ssh hangs" % (event, primary), hook("before-stop", "n2", 0) and
                            is_paused(it) and not hook(event, primary, 30) and it.sql("app") == "t")
        (near.home / "databases.ini").unlink()
        (near.home / "databases.ini").symlink_to(it.home / "databases.ini")
        it.put("hook.conf", settings % (" 127.0.0.1:%d" % near.port))
        stop = pool.submit(hook, "before-stop", "n2", 30)
        time.sleep(5.5)
        it.check_output("nobody is paused while the hook waits for ssh", not is_paused(near))
        it.check_output("then only the pooler that is ready is paused", not stop.result() and is_paused(near) and not is_paused(it))


def slow_clients(pair: Pair) -> None:
    with pooler(pair) as it, pooler(pair, settings="tcp_user_timeout = 3000\npool_mode = session") as control:
        readers = [one.client("app", "copy (select repeat('x', 1000) from generate_series(1, 50000)) to stdout") for one in (it, control)]
        query, session = (one.client("app", "select 1 from pg_sleep(%d)" % seconds) for one, seconds in ((it, 15), (control, 600)))
        it.check_output("a slow query succeeds, also during a check", it.hook("check") and answer(query) == "1")
        rows = [answer(one).count("x" * 1000) for one in readers]
        check("a slow reader gets all rows, but not with tcp_user_timeout", rows[0] == 50000 > rows[1], rows)
        control.check_output("the check names tcp_user_timeout, and a session that cannot be paused", not control.hook("check") and
                             "tcp_user_timeout" in control.output and "cannot be paused" in control.output and session.poll() is None)
        control.check_output("a pause that times out is resumed", not control.hook("before-stop") and control.hook("after-promote") and
                             control.sql("app") == "f")


if __name__ == "__main__":
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-pgbouncer"], check=True)
    CASES = (configurations, faults, lost_server, running_server, shared_file, slow_ssh, slow_clients)
    sys.exit(run(*(case for case in CASES if case.__name__ in sys.argv or len(sys.argv) == 1)))
