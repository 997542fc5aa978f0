#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A cluster that vouch setup makes encrypts and authenticates the traffic between its members (P6-O2), through a re-clone, a
change of members and vouch leave. The administrator's certificate and rules stay. test_setup.py has Debian's layout."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from certificates import encrypted  # noqa: E402
from fresh import NODES, fed, fresh_lab, join, refused, scripted, survives  # noqa: E402
from labtest import PG_BIN, Lab, Report, main  # noqa: E402

PGDATA = "/var/lib/postgresql/shop"
SETUP = ["setup", "--pgdata=" + PGDATA]
REJECT = "host all app all reject"
OWN = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=own -keyout server.key -out server.crt 2>/dev/null"


def shell(it: Lab, node: str, script: str) -> str:
    return str(it.on(node, "runuser", "-u", "postgres", "--", "sh", "-ec", f"cd {PGDATA}; {script}").stdout)


def keys(it: Lab) -> list[str]:
    return [shell(it, node, "cat vouch-server.key") for node in NODES]


def plan(it: Lab, *words: str) -> str:
    done = fed(it, "n1", *SETUP, *words, "--dry-run")
    return done.stdout + done.stderr


def plans(it: Lab, report: Report) -> None:
    said = plan(it, "sslmode=disable")
    report.check("plan: sslmode=disable declines TLS", "adopt n1" in said and "TLS" not in said, said)
    shell(it, "n1", OWN)
    said = plan(it)
    report.check("plan: the server's own certificate is used", "ssl = 'on'" in said and "vouch-server" not in said, said)
    shell(it, "n1", "chmod 644 server.key")
    said = plan(it)
    report.check("plan: a key that would prevent a start is not used", "self-signed TLS certificate" in said, said)
    shell(it, "n1", "rm server.*")
    for setting, wanted in (("ssl = off", "ALTER SYSTEM RESET ssl"), ("ssl_ca_file = 'gone.crt'", "cannot read gone.crt")):
        it.sql("n1", "alter system set " + setting)
        it.sql("n1", "select pg_reload_conf()")
        refused(it, report, "n1", SETUP, wanted)
        it.sql("n1", "alter system reset all")
        it.sql("n1", "select pg_reload_conf()")


def authenticated(it: Lab, report: Report) -> None:
    def doctor() -> str:
        return fed(it, "n1", "doctor").stdout

    for node in NODES:
        shell(it, node, "mkdir ~/.postgresql; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=other -keyout /dev/null "
              "-out ~/.postgresql/root.crt 2>/dev/null")
    it.sql("n1", "select pg_terminate_backend(pid) from pg_stat_replication")
    report.check("the system user's root.crt does not cut the members off", it.becomes(lambda: encrypted(it, "n1") == 2 and survives(it)))
    shell(it, "n3", "sed -i '1i hostssl all vouch all trust' pg_hba.conf")
    it.sql("n3", "select pg_reload_conf()")
    report.check("a server that does not prove the password is not accepted", it.becomes(lambda: "channel binding" in doctor()), doctor())
    shell(it, "n3", "sed -i 1d pg_hba.conf; echo ssl = off >>postgresql.conf")
    it.sql("n3", "select pg_reload_conf()")
    report.check("a server without TLS is not accepted", it.becomes(lambda: "set ssl = on" in doctor()), doctor())
    shell(it, "n3", "sed -i '$d' postgresql.conf")
    it.sql("n3", "select pg_reload_conf()")


def in_data_directory(report: Report) -> None:
    with fresh_lab("setupt", "--frugal", servers=False) as it:
        it.on("n1", "runuser", "-u", "postgres", "--", "sh", "-ec", f"cd /; {PG_BIN}initdb --no-sync -A peer --auth-host=scram-sha-256 "
              f"-D {PGDATA}; {PG_BIN}pg_ctl -D {PGDATA} -l {PGDATA}.log start")
        plans(it, report)
        word = scripted(it, "n1", *SETUP)["word"]
        for node in NODES[1:]:
            join(it, node, word)
        before = keys(it)
        report.check("each node has its own key, and replication is encrypted", len(set(before)) == 3 and encrypted(it, "n1") == 2)
        scripted(it, "n2", "rejoin", "--method=copy")
        report.check("a re-cloned node keeps its key", keys(it) == before and it.becomes(lambda: encrypted(it, "n1") == 2))
        authenticated(it, report)
        it.wait_for("a standby can take over", lambda: survives(it))
        shell(it, "n1", f"sed -i '1a {REJECT}' pg_hba.conf")
        scripted(it, "n1", "member", "remove", "n3")
        it.wait_for("n1 has removed the rule of n3", lambda: "10.86.0.13" not in shell(it, "n1", "cat pg_hba.conf"))
        rules = shell(it, "n1", "head -5 pg_hba.conf").splitlines()
        report.check("member remove keeps a rule in vouch's block", rules[1] == REJECT and rules[4] == "# END vouch setup", rules)
        scripted(it, "n1", "leave")
        report.check("leave keeps that rule, and TLS", shell(it, "n1", "head -1 pg_hba.conf").strip() == REJECT and
                     it.sql("n1", "show ssl") == "on")


if __name__ == "__main__":
    sys.exit(main({"in-data-directory": in_data_directory}))
