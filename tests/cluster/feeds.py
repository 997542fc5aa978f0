# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Logical replication into and out of a cluster. The other ends run beside the workload's clients, so they still reach a
primary that is cut off from the other nodes."""
import contextlib
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile

from labtest import PG_BIN, Lab
from vouchlab import history, system, verify
from vouchlab.lab import Lab as Layout

AS_POSTGRES = ("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups")
# The workload's clients have numbers from 0.
MARKER = -1


class Outside:
    def __init__(self, it: Lab, stack: contextlib.ExitStack) -> None:
        self.it, self.lab, self.stack = it, Layout(it.name), stack
        self.directory = stack.enter_context(tempfile.TemporaryDirectory(prefix="vouch-feed-"))
        shutil.chown(self.directory, "postgres")

    def start(self, program: str, *words: str) -> "subprocess.Popen[bytes]":
        process = subprocess.Popen(system.in_netns(self.lab.switch, [*AS_POSTGRES, PG_BIN + program, *words]), cwd=self.directory,
                                   env=system.CLEAN_ENV, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.stack.callback(process.wait)
        self.stack.callback(process.send_signal, signal.SIGQUIT if program == "postgres" else signal.SIGKILL)
        return process


class Publisher(Outside):
    """Commits ten rows a second, which the cluster receives through a subscription without options."""

    def __init__(self, it: Lab, stack: contextlib.ExitStack, primary: str) -> None:
        super().__init__(it, stack)
        table, address = "CREATE TABLE fed (id serial PRIMARY KEY)", self.lab.clients_address
        system.run([*AS_POSTGRES, PG_BIN + "initdb", "-D", self.directory + "/data", "-A", "trust", "--no-sync"])
        pathlib.Path(self.directory, "data/pg_hba.conf").write_text("local all all trust\nhost all all samenet trust\n", "utf-8")
        pathlib.Path(self.directory, "insert.sql").write_text("INSERT INTO fed DEFAULT VALUES \\watch 0.1\n", "utf-8")
        self.start("postgres", "-D", "data", "-k", self.directory, "-h", address, "--fsync=off", "--wal_level=logical")
        it.wait_for("the publisher runs", lambda: system.run([PG_BIN + "pg_isready", "-h", self.directory], check=False).returncode == 0)
        self.sql(table + "; CREATE PUBLICATION fed FOR TABLE fed")
        it.sql(primary, table)
        it.sql(primary, f"CREATE SUBSCRIPTION fed CONNECTION 'host={address} user=postgres dbname=postgres' PUBLICATION fed")
        self.start("psql", "-Xq", "-h", self.directory, "-f", "insert.sql")
        it.wait_for("the initial copy is complete", lambda: it.sql(primary, "SELECT srsubstate FROM pg_subscription_rel") == "r")

    def sql(self, query: str) -> str:
        return str(system.run([*AS_POSTGRES, PG_BIN + "psql", "-XAtq", "-h", self.directory, "-c", query]).stdout)

    def forget(self, former: str) -> None:
        """Frees the slot, which wal_sender_timeout would do after a minute."""
        self.sql(f"SELECT pg_terminate_backend(pid) FROM pg_stat_replication WHERE client_addr = '{self.lab.address(former)}'")

    def count(self, primary: str) -> dict[str, int]:
        published = set(self.sql("TABLE fed").split())
        last = max(map(int, published))
        self.it.wait_for("the subscription continues", lambda: int(self.it.sql(primary, "SELECT max(id) FROM fed")) >= last)
        return {"published": len(published), "published_lost": len(published - set(self.it.sql(primary, "TABLE fed").split()))}


class Consumer(Outside):
    """pg_recvlogical. Before PostgreSQL 17 a slot does not survive a failover, so the consumer then creates its slot again, and
    copies the table. It keeps every row that it has ever received."""

    def __init__(self, it: Lab, stack: contextlib.ExitStack, primary: str) -> None:
        super().__init__(it, stack)
        self.synchronizes = int(str(self.lab.options["postgresql"])) >= 17
        self.copied: set[history.Row] = set()
        self.slots = self.markers = 0
        it.sql(primary, "ALTER ROLE lab REPLICATION")
        self.process = self.connect(primary)

    def connect(self, primary: str) -> "subprocess.Popen[bytes]":
        if not self.it.sql(primary, "SELECT 1 FROM pg_replication_slots WHERE slot_name = 'stream'"):
            self.it.sql(primary, "SELECT pg_create_logical_replication_slot('stream', 'test_decoding'%s)" % (", failover => true" * self.synchronizes))
            self.copied |= verify.present(self.lab, primary)
            self.slots += 1
        return self.start("pg_recvlogical", "-d", f"host={self.lab.address(primary)} dbname=postgres user=lab", "-S", "stream",
                          "--start", "-F1", "-s1", "-f", "stream")

    def follow(self, primary: str) -> None:
        self.process.kill()
        self.process.wait()
        self.process = self.connect(primary)

    def is_ready(self, primary: str) -> bool:
        """A standby keeps a slot only after the slot has passed a later snapshot record."""
        if not self.synchronizes:
            return True
        self.it.sql(primary, "SELECT pg_log_standby_snapshot()")
        query = "SELECT slot_name FROM pg_replication_slots WHERE synced AND NOT temporary AND invalidation_reason IS NULL"
        return all(self.it.sql(node, query) == "stream" for node in self.lab.nodes if node != primary)

    def received(self) -> set[history.Row]:
        stream = pathlib.Path(self.directory, "stream")
        rows = re.findall(r"acked: INSERT: client\[integer\]:(\S+) seq\[bigint\]:(\d+) ", stream.read_text("utf-8") if stream.exists() else "")
        return {(int(client), int(seq)) for client, seq in rows}

    def count(self, primary: str) -> dict[str, int]:
        before = verify.present(self.lab, primary)
        self.markers += 1
        self.it.sql(primary, f"INSERT INTO acked (client, seq) VALUES ({MARKER}, {self.markers})")
        self.it.wait_for("the consumer continues", lambda: (MARKER, self.markers) in self.received())
        received, after = self.received(), verify.present(self.lab, primary)
        return {"consumed": len(received), "consumed_lost": len((received | self.copied) - after),
                "not_consumed": len(before - received - self.copied), "slots_created": self.slots}
