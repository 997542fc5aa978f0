#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch reload and vouch restart refuse files that would lock the members out, and they accept ordinary files. PostgreSQL
itself is the control: after a forced reload, it must accept or reject the logins as predicted."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from labtest import PG_BIN, Lab, Report, lab, main  # noqa: E402
from standbys import everybody_counts, started  # noqa: E402

NODES = ("n1", "n2", "n3")
LOCAL = "local all postgres peer\n"
MEMBERS = "host all,replication vouch 10.86.0.0/24 scram-sha-256\n"
MAPPED = "local all all peer map=os\n" + MEMBERS
# pg_hba.conf, pg_ident.conf, and the words of the refusal.
RULES = (
    (LOCAL, "", "pg_hba.conf has no line for role vouch from n1 (10.86.0.11) to database postgres,replication"),
    (LOCAL + "host all all 10.86.0.0/24 md5\n", "", "from n1 (10.86.0.11) to database replication"),
    (LOCAL + "host replication vouch all md5\n", "", "to database postgres"),
    (LOCAL + MEMBERS.replace("0/24", "8/30"), "", "from n2 (10.86.0.12)"),
    (LOCAL + "host all all 10.86.0.12 255.255.255.255 reject\n" + MEMBERS, "", "line 2 of %s/pg_hba.conf (reject)" % PGDATA),
    (LOCAL + "host all +machines all reject\n" + MEMBERS, "", "(reject) would reject role vouch"),
    (LOCAL + MEMBERS.replace("host", "hostssl"), "", "has no line"),
    (LOCAL + MEMBERS.replace("10.86.0.0/24", "samehost"), "", "has no line"),
    (LOCAL + MEMBERS.replace("10.86.0.0/24", "::/0"), "", "has no line"),
    (MEMBERS, "", "no line for the local login of the resource agent"),
    ("local all all scram-sha-256\n" + LOCAL + MEMBERS, "", "would reject the local login"),
    (MAPPED, "os root postgres\n", "map os of pg_ident.conf"),
    (MAPPED, "os postgres postgres\nbroken\n", "map os of pg_ident.conf"),
    (LOCAL + MEMBERS, "", None),
    (MAPPED, "os root postgres\nos /^(.*)$ \\1\n", None),
    ("local all +machines reject\n" + LOCAL + "host all app all reject\nhost app all all reject\n" + MEMBERS +
     "host all all all reject\n", "", None),
    (LOCAL + "host all,replication +machines samenet md5\n", "", None),
    ("local sameuser all peer\nhostnossl postgres,replication all 10.86.0.0 255.255.0.0 trust\n", "", None))
# The end of postgresql.conf, and the words of the refusal.
SETTINGS = (
    ("listen_addresses = 'localhost'", "listen_addresses = 'localhost' lacks the address of n3"),
    ("listen_addresses = '127.0.0.1, 10.86.0.11'", "lacks the address"),
    ("listen_addresses = ''", "lacks the address"),
    ("max_wal_senders = 2", "max_wal_senders is 2, but the members need 4"),
    ("wal_level = minimal", "wal_level is minimal"),
    ("ssl = on", "ssl is on, but server.crt does not exist"),
    ("listen_addresses = 'localhost,10.86.0.13'", None),
    ("listen_addresses = '0.0.0.0'\nmax_wal_senders = 4", None),
    ("port = 5999\nunix_socket_directories = '/nowhere'", None))  # vouch has these two on the command line


def write(it: Lab, file: str, text: str) -> None:
    it.on("n3", "sh", "-c", 'printf %s "$0" >"$1"', text, PGDATA + "/" + file)


def loaded(it: Lab) -> list[str]:
    return [it.sql(node, "select pg_conf_load_time()") for node in NODES]


def judge(report: Report, it: Lab, what: str, words: str | None) -> None:
    before = loaded(it)
    done = it.on("n1", "vouch", "reload", check=False)
    said, what = done.stdout + done.stderr, what.strip().replace("\n", "; ")
    if words is None:
        report.check("lockout: accepted: " + what, done.returncode == 0 and "not check" not in said, said)
    else:
        report.check("lockout: refused, and no server has reloaded: " + what, done.returncode == 1 and
                     words in " ".join(said.split()) and loaded(it) == before, said)


def admits_all(it: Lab) -> bool:
    logins = [("n3", "dbname=postgres")] + [
        (node, "host=10.86.0.13 user=vouch passfile=/etc/vouch/passfile dbname=postgres replication=" + kind)
        for node in ("n1", "n2") for kind in ("database", "true")]
    return all(it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xw", login, "-c", "SHOW port",
                     check=False).returncode == 0 for node, login in logins)


def force(it: Lab) -> None:
    it.on("n3", "sh", "-c", 'kill -HUP $(head -1 "$0/postmaster.pid")', PGDATA)


def rules(report: Report, it: Lab) -> None:
    for hba, ident, words in RULES:
        write(it, "pg_hba.conf", hba)
        write(it, "pg_ident.conf", ident)
        judge(report, it, hba + ident, words)
        # A reload keeps the previous maps if the file is invalid. Here, those lack the map too.
        force(it)
        report.check("lockout: control: PostgreSQL agrees", it.becomes(lambda words=words: admits_all(it) == (words is None)))
        write(it, "pg_hba.conf", LOCAL + MEMBERS)
        write(it, "pg_ident.conf", "")
        force(it)
        it.wait_for("n3 admits everybody", lambda: admits_all(it))
    write(it, "pg_hba.conf", LOCAL + MEMBERS + "local all all scram\n")
    judge(report, it, "an invalid line", "line 3 of %s/pg_hba.conf is invalid" % PGDATA)
    it.on("n3", "mv", PGDATA + "/pg_hba.conf", PGDATA + "/away")
    judge(report, it, "no pg_hba.conf", "No such file")
    it.on("n3", "mv", PGDATA + "/away", PGDATA + "/pg_hba.conf")


def restart(report: Report, it: Lab) -> None:
    write(it, "pg_hba.conf", LOCAL)
    before = [started(it, node) for node in NODES]
    done = it.on("n2", "vouch", "restart", "--yes", check=False, timeout=300)
    report.check("lockout: vouch restart refuses before it restarts any server", done.returncode == 1 and
                 "lock the members out" in done.stderr and before == [started(it, node) for node in NODES], done.stderr)
    done = it.on("n2", "vouch", "restart", "n2", "--dry-run", check=False)
    report.check("lockout: only the files of the chosen servers count", done.returncode == 0, done.stderr)
    force(it)
    it.wait_for("n3 locks the members out", lambda: not admits_all(it))
    write(it, "pg_hba.conf", LOCAL + MEMBERS)
    done = it.on("n3", "vouch", "reload", check=False)
    report.check("lockout: vouch reload repairs a lockout", done.returncode == 0 and it.becomes(lambda: admits_all(it)), done)


def lockout(report: Report) -> None:
    with lab("lo", "--passwords") as it:
        everybody_counts(it)
        it.sql("n1", "create role machines role vouch")
        it.on("n1", "crm_attribute", "--name", "maintenance-mode", "--update", "true")  # no agent reacts to the controls
        rules(report, it)
        it.on("n1", "crm_attribute", "--name", "maintenance-mode", "--delete")
        write(it, "pg_hba.conf", LOCAL + MEMBERS)
        it.on("n1", "crm_resource", "--wait", timeout=300)
        everybody_counts(it)
        restart(report, it)
        usual = it.on("n3", "cat", PGDATA + "/postgresql.conf").stdout
        for text, words in SETTINGS:
            write(it, "postgresql.conf", usual + text + "\n")
            judge(report, it, text, words)
        done = it.on("n1", "vouch", "restart", "n3", "--yes", check=False, timeout=300)
        report.check("lockout: control: another port and socket directory lock nobody out", done.returncode == 0 and admits_all(it), done)


if __name__ == "__main__":
    sys.exit(main({"lockout": lockout}))
