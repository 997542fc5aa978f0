#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The three commands of contrib/doc/setup.md, run at a terminal on fresh nodes: from a running server to a cluster that
survives the loss of its primary (P6-A3, P6-S1), and no secret goes astray (P6-O2)."""
import contextlib
import os
import re
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import sanitized  # noqa: E402
from certificates import encrypted  # noqa: E402
from fresh import ETC, NODES, PGDATA, Secrets, at_terminal, fresh_lab, join, scripted, survives, written  # noqa: E402
from labtest import main  # noqa: E402
from manual import VIRTUAL_IP, command, commands  # noqa: E402

CLIENTS = "host all shop 10.86.0.0/24 scram-sha-256"


def between(it, report, word):
    report.check("setup: the database takes writes before any node has joined",
                 it.sql("n1", "insert into orders values (2) returning id") == "2")
    said = it.on("n1", "vouch", "status").stdout
    report.check("setup: status says to join", "    vouch join n1\n" in said and "blocked" not in said, said)
    again = scripted(it, "n1", "setup")
    report.check("setup: a second call changes nothing, and has the same word",
                 not again["changed"] and again["word"] == word and again["waiting_for"] == ["n2", "n3"], again)


def afterwards(it, report):
    before = written(it)
    answers = [scripted(it, "n1", "setup"), join(it, "n2"), join(it, "n3")]
    report.check("setup: second calls change no file, no server and nothing in Pacemaker", written(it) == before and all(
        answer["counts"] and not answer["changed"] and not answer["word"] for answer in answers), (answers, before))
    for node in NODES:
        done = it.on(node, "vouch", "doctor", check=False)
        report.check("setup: doctor finds nothing on " + node, re.search(r"All \d+ checks passed", done.stdout) is not None,
                     done.stdout)
    said = it.on("n1", "vouch", "status").stdout
    report.check("setup: the primary runs with the server module", "The server module is active" in said, said)
    said = it.on("n1", "crm_mon", "-1").stdout
    report.check("setup: Pacemaker shows no failure", "Failed" not in said, said)
    report.check("join: the primary's clients may use the standby", CLIENTS in it.on("n3", "cat", ETC + "/pg_hba.conf").stdout)
    report.check("join: the former directory is kept", "pg_control" in it.on("n3", "ls", PGDATA + ".before-vouch/global").stdout)


def encryption(it, report):
    report.check("setup: replication is encrypted", encrypted(it, "n1") == 2)
    said = it.sql("n2", "select conninfo from pg_stat_wal_receiver")
    report.check("setup: a standby authenticates its primary", "channel_binding=require" in said, said)
    said = it.on("n2", "psql", "-wc", "", "host=10.86.0.11 user=vouch dbname=postgres sslmode=disable", check=False).stderr
    report.check("setup: the members' role cannot connect in clear text", "no pg_hba.conf entry" in said, said)


def three_commands(report, is_sanitized=False):
    first, others = (text.strip() for text in commands("setup.md", "Set up an existing Pacemaker cluster"))
    with fresh_lab("setup") as it, sanitized.checked(it, report) if is_sanitized else contextlib.nullcontext():
        it.on("n1", "sh", "-c", "echo '%s' >>%s/pg_hba.conf; echo log_statement=all >>%s/postgresql.conf" % (CLIENTS, ETC, ETC))
        it.sql("n1", "create table orders as select 1 as id")
        lacks = it.sql("n1", "show ssl") == "off"  # Debian's package may have made a certificate
        secrets, began = Secrets(it), time.monotonic()
        shown, typed = at_terminal(it, "n1", first)
        word = re.search(r"\w{5}(-\w{5}){3}", shown).group()
        report.check("setup: the plan names the new certificate", ("self-signed TLS" in shown) == lacks, shown)
        between(it, report, word)
        for node in NODES[1:]:
            shown, more = at_terminal(it, node, others, word)
            typed += more
            report.check("join: %s shows the copy's progress, hides the word, and counts" % node,
                         "(100%)" in shown and word not in shown and "and is eligible for promotion." in shown, shown)
            report.check("join: the plan names the new certificate of " + node, ("self-signed TLS" in shown) == lacks, shown)
        strings = it.on("n1", *command("connect-applications.md", "Use a list of hosts", "vouch").split()).stdout
        common = [line for line in strings.splitlines() if line.startswith(("  libpq", "  uri", "  jdbc"))]
        report.check("join: it ends with the connection strings", len(common) == 6 and all(line in shown for line in common), shown)
        report.check("setup: when the third command ends, the loss of the primary is survived", survives(it))
        print("# %.0f s, %d lines typed" % (time.monotonic() - began, len(typed)), flush=True)
        report.check("setup: each command asked once", typed.count("yes") == 3 and len(typed) == 8, len(typed))
        steps = scripted(it, "n1", "setup", "--address=" + VIRTUAL_IP)["steps"]
        report.check("setup: the primary gets a virtual IP", steps == ["addresses"] and VIRTUAL_IP in it.on("n1", "ip", "address").stdout, steps)
        afterwards(it, report)
        encryption(it, report)
        secrets.tell_of_setup(report, word)
        it.sql("n1", "insert into orders values (3)")
        it.run("power", "off", "n1")
        report.check("setup: the primary is lost, and a standby goes on with every row", it.becomes(lambda: any(
            it.sql(node, "select count(*) from orders where not pg_is_in_recovery()") == "3" for node in NODES[1:])))


if __name__ == "__main__":
    sys.exit(main({"three-commands": three_commands,
                   **({"sanitized": lambda report: three_commands(report, True)} if sys.argv[1:] else {})}))
