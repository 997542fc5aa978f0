#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-O2: `vouch status`, `doctor` and `history` quote the cause of a fault, and the printed command repairs the cluster."""
import os
import re
import sys
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import ETC, NODES, PGDATA, fed, fresh_lab, set_up  # noqa: E402
from labtest import Lab, Report, main  # noqa: E402

DISK = f"{PGDATA} /var/lib/vouch /var/log/postgresql"


def printed(it: Lab, node: str, *words: str) -> str:
    done = fed(it, node, *words)
    return done.stdout + done.stderr


def prints(report: Report, it: Lab, name: str, node: str, command: str, *phrases: str) -> str:
    seen = [""]

    def has_all() -> bool:
        seen[0] = printed(it, node, command)
        return all(phrase in " ".join(seen[0].split()) for phrase in phrases)

    report.check(name, it.becomes(has_all), seen[0])
    return seen[0]


def settle(it: Lab) -> typing.Tuple[str, str, str]:
    """Returns the primary and the standbys of a cluster that can fail over."""
    it.wait_for("both standbys can take over", lambda: all("either can take over" in printed(it, node, "status") for node in NODES))
    it.run("wait", "idle")
    primary = printed(it, "n1", "status").split()[0]
    first, second = (node for node in NODES if node != primary)
    return primary, first, second


def refuses(report: Report, it: Lab, node: str, words: str, cause: str) -> None:
    def postmasters() -> typing.List[str]:
        return [it.on(one, "head", "-1", PGDATA + "/postmaster.pid").stdout for one in NODES]

    before = postmasters()
    done = fed(it, node, *words.split(), "--yes")
    report.check(f"vouch {words} refuses with '{cause}', and stops no server",
                 done.returncode != 0 and cause in " ".join(done.stderr.split()) and postmasters() == before, done)


def sockets_delete(it: Lab) -> None:
    for node in NODES:
        it.on(node, "sh", "-c", "rm /run/postgresql/.s.PGSQL.*")


def sockets(report: Report, it: Lab) -> None:
    primary, standby, _ = settle(it)
    sockets_delete(it)
    for node in NODES:
        prints(report, it, f"sockets: {node} reports that no failover is possible", node, "status",
               "no failover is possible", "No such file or directory")
    refuses(report, it, primary, "restart " + primary, ".s.PGSQL")
    refuses(report, it, primary, "switchover " + standby, ".s.PGSQL")
    doctor = prints(report, it, "sockets: the doctor counts the checks that could not run", primary, "doctor", "checks could not run")
    command = re.findall(r"socket of PostgreSQL.*\n *vouch (restart.*)", doctor)[0]
    report.command("sockets: the printed command succeeds", fed(it, primary, *command.split(), "--yes"))
    it.sql(settle(it)[0], "create table after_sockets ()")


def setting(report: Report, it: Lab) -> None:
    primary, standby, _ = settle(it)
    path = ETC + "/conf.d/mistake.conf"
    it.put(standby, path, b"work_mem = 4 MB too much\n")
    for node in (primary, standby):
        prints(report, it, f"setting: the doctor on {node} names the included file", node, "doctor", "would fail to restart", path)
        refuses(report, it, node, "restart", path)
    it.on(standby, "rm", path)


def read_only(report: Report, it: Lab) -> None:
    primary, _, bad = settle(it)
    it.on(primary, "crm_standby", "--node", bad, "--update", "on")
    it.wait_for(f"{bad} has stopped", lambda: it.on(bad, "pgrep", "-x", "postgres", check=False).returncode == 1)
    it.run("wait", "idle")
    it.on(bad, "sh", "-ec", f"for path in {DISK}; do mount --bind $path $path; mount -o remount,ro,bind $path; done")
    it.on(primary, "crm_standby", "--node", bad, "--delete")
    for node in (primary, bad):
        for command in ("status", "doctor"):
            text = prints(report, it, f"read-only: {command} on {node} quotes the error", node, command, "Read-only file system", "--cleanup")
            report.check("read-only: it guesses no other cause", "pg_hba.conf" not in text and "listen_addresses" not in text, text)
    it.on(bad, "sh", "-ec", f"for path in {DISK}; do umount -l $path; done")
    it.on(primary, "sh", "-c", re.findall(r"crm_resource --cleanup.*", printed(it, primary, "status"))[0])
    report.check("read-only: the printed command brings the node back", bad in settle(it))


def rejoin(report: Report, it: Lab) -> None:
    primary, _, node = settle(it)
    it.on(primary, "crm_resource", "--resource", "pgsql", "--set-parameter", "clone_max_rate", "--parameter-value", "1MB")
    it.run("wait", "idle")
    it.on(node, "setsid", "-f", "sh", "-c", "echo $$ >/run/rejoin.pid; exec vouch rejoin --method=overwrite --yes >/run/rejoin.log 2>&1")
    has_begun = it.becomes(lambda: it.on(node, "test", "-e", "/var/lib/vouch/pgsql/rejoin", check=False).returncode == 0)
    report.check("rejoin: the data directory is being replaced", has_begun, it.on(node, "cat", "/run/rejoin.log").stdout)
    prints(report, it, "rejoin: a running rejoin is awaited", node, "status", "Wait for 'vouch rejoin'")
    it.on(node, "sh", "-c", "kill -9 $(cat /run/rejoin.pid)")
    it.on(primary, "crm_resource", "--resource", "pgsql", "--delete-parameter", "clone_max_rate")
    for command in ("status", "doctor"):
        text = prints(report, it, f"rejoin: {command} names the command", node, command, f"n {node}, run: vouch rejoin")
        report.check("rejoin: nothing advises to delete the ban", "cibadmin" not in text, text)
    report.command("rejoin: the printed command succeeds", fed(it, node, "rejoin", "--yes"))


def names(report: Report, it: Lab) -> None:
    primary, _, node = settle(it)
    route = "ip route replace 10.86.0.1%s/32 dev eth0 src 10.86.0.23" % primary[1]
    # Only the connections to PostgreSQL get the address, which has no name.
    it.on(node, "sh", "-ec", f"ip addr add 10.86.0.23/24 dev eth0; {route} table 7; ip rule add ipproto tcp dport 5432 table 7")
    doctor = prints(report, it, "names: the doctor quotes the rejection", node, "doctor", "no pg_hba.conf entry", "needs this line")
    line = re.findall(f"pg_hba.conf on {primary} needs this line: (.*? scram-sha-256)", doctor)[0]
    it.on(primary, "sh", "-c", f"echo '{line}' >>{ETC}/pg_hba.conf")
    it.sql(primary, "select pg_reload_conf()")
    report.check("names: the printed line lets the node in", "needs this line" not in printed(it, node, "doctor"), line)
    it.on(node, "sh", "-ec", "ip rule del table 7; ip addr del 10.86.0.23/24 dev eth0")


def password(report: Report, it: Lab) -> None:
    primary, standby, _ = settle(it)
    it.sql(primary, "alter role vouch password 'another'")
    report.check("password: no outage is reported while the primary runs", "No primary" not in printed(it, standby, "status"))
    it.run("power", "off", primary)
    history = prints(report, it, "password: the history quotes the server", standby, "history", "password authentication failed")
    report.check("password: the history blames no stopped server", "stopped running" not in history, history)
    prints(report, it, "password: the status reports the outage and its cause", standby, "status",
           "No primary", "password authentication failed")


STEPS = (setting, sockets, read_only, rejoin, names, password)


def in_lab(*steps: typing.Callable[[Report, Lab], None]) -> typing.Callable[[Report], None]:
    def run(report: Report) -> None:
        with fresh_lab("quoted", "--frugal") as it:
            set_up(it, "members=n1=n1 n2=n2 n3=n3")
            for step in steps:
                step(report, it)
    return run


if __name__ == "__main__":
    sys.exit(main({step.__name__: in_lab(step) for step in STEPS} if sys.argv[1:] else {"causes": in_lab(*STEPS)}))
