# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""PgBouncer on n1 and n3 with vouch's hook, installed as the manual describes, and pgbench through it."""
import os
import re
import subprocess

from labtest import PG_BIN, TOP, Failed, Lab
from manual import commands, typed

NODES = ("n1", "n2", "n3")
HOSTS = ("n1", "n3")
HOOKS = "/etc/vouch/pgsql.hooks/"
POSTGRES = ("runuser", "-u", "postgres", "--")
OWN = """listen_addr = *
auth_type = scram-sha-256
auth_file = /etc/pgbouncer/userlist.txt
pidfile = /run/postgresql/pgbouncer.pid
unix_socket_dir = /run/postgresql
logfile = /var/log/postgresql/pgbouncer.log
"""
HOME = "/var/lib/postgresql/"
SSH_CONFIG = "KexAlgorithms curve25519-sha256\n"  # the default takes seconds on a busy machine


def packages_install() -> None:
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-pgbouncer"], check=True)


def type_in(it: Lab, node: str, blocks: list[str]) -> None:
    done = typed(it, node, "".join(blocks))
    if done.returncode != 0:
        raise Failed("on %s: %s" % (node, done.stdout + done.stderr))


def start(it: Lab, node: str) -> None:
    it.on(node, "sh", "-c", "mkdir -p /run/sshd && /usr/sbin/sshd -h %s.ssh/id_ed25519" % HOME)
    it.on(node, *POSTGRES, "/usr/sbin/pgbouncer", "-dq", "/etc/pgbouncer/pgbouncer.ini")


def install(it: Lab) -> None:
    with open(os.path.join(TOP, "contrib/doc/hooks.md"), encoding="utf-8") as page:
        settings = page.read().split("```ini\n")[1].split("```")[0]
    it.on("n1", "ssh-keygen", "-qt", "ed25519", "-N", "", "-f", "/run/key")
    private, public = (it.on("n1", "cat", name).stdout for name in ("/run/key", "/run/key.pub"))
    for node in NODES:
        it.on(node, "mkdir", HOME + ".ssh")
        for name, text in ((".pgpass", "*:6432:*:*:secret\n"), (".ssh/id_ed25519", private), (".ssh/authorized_keys", public),
                           (".ssh/known_hosts", "* " + public), (".ssh/config", SSH_CONFIG)):
            it.put(node, HOME + name, text.encode(), "600")
            it.on(node, "chown", "postgres", HOME, HOME + name)
    for node in HOSTS:
        type_in(it, node, commands("hooks.md", "Prepare PgBouncer"))
        it.put(node, "/etc/pgbouncer/pgbouncer.ini", (settings + OWN).encode())
        it.put(node, "/etc/pgbouncer/userlist.txt", b'"postgres" "secret"\n"pgbouncer" "secret"\n')
        start(it, node)
    for node in NODES:
        type_in(it, node, commands("hooks.md", "Install the hook"))
    it.on("n1", *POSTGRES, PG_BIN + "pgbench", "-iq", "postgres")


def state(it: Lab, node: str) -> tuple[str, bool]:
    """The node that this PgBouncer points at, and whether it is paused."""
    row = it.on(node, *POSTGRES, PG_BIN + "psql", "-XAtp6432", "pgbouncer", "pgbouncer", "-c", "SHOW DATABASES").stdout.split()[0]
    return "n" + row.split("|")[1][-1], row.split("|")[-2] == "1"


class Load:
    """pgbench's usual transactions, from four clients, by default of the PgBouncer on n3. A client that gets an error is aborted."""

    def __init__(self, it: Lab, rate: int, node: str = "n3", target: str = "-h n3 -p 6432 app") -> None:
        self.it, self.node = it, node
        self.process = it.on(self.node, *POSTGRES, "sh", "-c", "cd; rm -f pgbench*; %spgbench -nl -c 4 -R %d -T 9999 %s "
                             ">pgbench.out 2>&1 & echo $!" % (PG_BIN, rate, target)).stdout.strip()
        self.commit_await()

    def output(self) -> str:
        return str(self.it.on(self.node, "cat", HOME + "pgbench.out").stdout)

    def commit_await(self) -> None:
        node, count = self.it.promoted(), "select count(*) from pgbench_history"
        before = self.it.sql(node, count)
        self.it.wait_for("pgbench commits", lambda: self.it.sql(node, count) != before or "error" in self.output())

    def end(self) -> tuple[list[str], list[float]]:
        """pgbench's errors, and the time of each commit."""
        self.commit_await()
        self.it.on(self.node, "kill", "-ALRM", self.process, check=False)  # its own signal for the end of a run
        self.it.wait_for("pgbench ends", lambda: self.it.on(self.node, "kill", "-0", self.process, check=False).returncode != 0)
        log = self.it.on(self.node, "sh", "-c", "cat %spgbench_log.*" % HOME).stdout
        return (re.findall(r".*(?:error|failed transactions: [1-9]).*", self.output()),
                sorted(int(words[4]) + int(words[5]) / 1e6 for words in map(str.split, log.splitlines())))
