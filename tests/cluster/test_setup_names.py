#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Members are given by name, and each node resolves its own name to a loopback address, as after Debian's installer."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import ETC, JOIN, NODES, fed, fresh_lab, join, refused, scripted, survives  # noqa: E402
from labtest import Lab, Report, main  # noqa: E402

MEMBERS = "members=n1=n1 n2=n2 n3=n3"


def resolves(it: Lab, node: str, name: str, *addresses: str) -> None:
    lines = [line for line in it.on(node, "cat", "/etc/hosts").stdout.splitlines() if name not in line.split()]
    it.put(node, "/etc/hosts", "\n".join(lines + [f"{address} {name}" for address in addresses] + [""]).encode())


def without_default_rules(it: Lab) -> None:
    """Debian's pg_hba.conf would allow a node's connections to itself."""
    it.on("n1", "sed", "-i", "/^host/d", ETC + "/pg_hba.conf")


def plans(it: Lab, report: Report) -> None:
    resolves(it, "n1", "n3")
    command = refused(it, report, "n1", ["setup", MEMBERS], "n3 does not resolve")
    plan = it.on("n1", *command.split(), "--dry-run").stdout
    report.check("the printed command uses Corosync's address", "n3=10.86.0.13" in plan, plan)
    resolves(it, "n1", "n3", "10.86.0.13")
    refused(it, report, "n1", ["setup", MEMBERS.replace("=n1 ", "=127.0.1.1 ")], "127.0.1.1 is a loopback address")
    for addresses in (["127.0.0.1"], ["::1"], ["10.86.0.10", "10.86.0.11"]):
        resolves(it, "n1", "n1", *addresses)
        done = fed(it, "n1", "setup", MEMBERS, "--dry-run")
        report.check(f"n1 is {addresses}: the plan restarts the server, which listens on localhost",
                     "restart PostgreSQL to apply" in done.stdout, done)


def one_site(report: Report) -> None:
    with fresh_lab("names", "--frugal") as it:
        plans(it, report)
        without_default_rules(it)
        resolves(it, "n1", "n1", "127.0.1.1")
        resolves(it, "n2", "n2", "::1")
        resolves(it, "n3", "n3", "127.0.1.1", "10.86.0.13")
        token = scripted(it, "n1", "setup", MEMBERS)["word"]

        it.on("n1", "pg_ctlcluster", *ETC.split("/")[-2:], "stop")
        said = fed(it, "n2", *JOIN, "--yes", "--timeout=2s", secret=token).stderr
        report.check("a stopped server is not blamed on a firewall", "Connection refused" in said and "firewall" not in said, said)
        token = scripted(it, "n1", "setup", MEMBERS)["word"]
        for node, addresses, cause in (("n2", [], "n1 does not resolve"), ("n3", ["127.0.1.1"], "n1 is a loopback address")):
            resolves(it, node, "n1", *addresses)
            it.on(node, "sh", "-c", refused(it, report, node, JOIN, cause, token))
            report.check(node + " joins after the printed command", join(it, node, token)["counts"])
        report.check("a second setup changes nothing", not scripted(it, "n1", "setup", MEMBERS)["changed"])

        scripted(it, "n1", "switchover", "n2")
        report.check("n1 and n3 stream from n2", it.becomes(lambda: it.streaming("n2") == 2 and survives(it, "n2")))
        scripted(it, "n1", "rejoin", "--method=copy")
        report.check("n1 streams after a new base backup", it.becomes(lambda: it.streaming("n2") == 2 and survives(it, "n2")))
        for node in NODES:
            done = fed(it, node, "doctor")
            report.check("doctor passes on " + node, done.returncode == 0 and "pg_hba" not in done.stdout, done.stdout)


def two_sites(report: Report) -> None:
    with fresh_lab("namess", "--frugal", "--nodes", "4", "--second-site", "2") as it:
        without_default_rules(it)
        for node in ("n1", "n2", "n3", "n4"):
            resolves(it, node, node, "127.0.1.1")
        join(it, "n2", scripted(it, "n1", "setup", "members=n1=n1 n2=n2")["word"])
        token = scripted(it, "n1", "site", "add", "b", "n3=n3", "n4=n4")["word"]
        for node in ("n3", "n4"):
            join(it, node, token, "n1=n1")
        for node in ("n1", "n4"):
            report.check("doctor passes on " + node, it.becomes(lambda name=node: fed(it, name, "doctor").returncode == 0),
                         fed(it, node, "doctor").stdout)


if __name__ == "__main__":
    sys.exit(main({"one-site": one_site, "two-sites": two_sites}))
