#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch setup and vouch join beside the usual way: wrong input changes nothing, nobody's data is stopped or removed (P6-S1),
a machine is replaced, the RPMs' layout, and a cluster without fencing (P6-A1)."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import ETC, JOIN, MAJOR, NODES, PGDATA, fed, fresh_lab, join, refused, scripted, survives, vouchlab  # noqa: E402
from labtest import PG_BIN, main  # noqa: E402

PASSWORD = " a:b\\c'd\"e #$$ %s * \u00e4\u20ac\t\\"
MEMBERS = "--members=n1=10.86.0.11 n2=10.86.0.12 n3=10.86.0.13"


def wrong_setups(it, report):
    refused(it, report, "n2", JOIN, "vouch setup")
    for option, wanted in (("--k=3", "'k'"), ("--pgdata=/var/lib/mian", "--pgdata=" + PGDATA), ("slot_kep=1GB", "slot_kep"),
                           (MEMBERS.replace("n3", "n9"), "n9 is not a node"),
                           (MEMBERS.replace(".11", ".19"), "not an address of this node (n1)"),
                           (MEMBERS.replace(".11", ".11:5433"), "port 5432"), ("--name=fence-n1", "another name"),
                           ("bindir=/usr/bin", "'bindir'"), ("config_file=/etc/hosts", "'config_file'"),
                           ("authorization=operator", "first restart"), ("--password-file=-", "a single line")):
        refused(it, report, "n1", ["setup", option], wanted, "two\nlines")
    for name, line in (("postgresql.conf", "shared_bufers = 1GB"), ("postgresql.conf", "shared_preload_libraries = none_such"),
                       ("pg_hba.conf", "hots all all all md5")):
        it.on("n1", "sh", "-c", "echo %s >>%s/%s" % (line, ETC, name))
        refused(it, report, "n1", ["setup"], "would fail to restart")
        it.on("n1", "sed", "-i", "$d", ETC + "/" + name)
    it.sql("n1", "alter system set listen_addresses = 'localhost'")
    it.on("n1", "sh", "-c", refused(it, report, "n1", ["setup"], "ALTER SYSTEM RESET"))


def wrong_joins(it, report, word):
    refused(it, report, "n2", ["setup"], "vouch join n1")
    refused(it, report, "n1", ["setup", "--k=2"], "a different value")
    refused(it, report, "n1", ["join", "n2"], "This node (n1) is the primary")
    refused(it, report, "n2", ["join", "n9"], "not a node of this cluster")
    refused(it, report, "n2", ["join", "n1"], "--token-file")
    refused(it, report, "n2", JOIN, "The token is incorrect", "00000-00000-00000-00000")
    it.on("n3", "sh", "-ec", "pg_ctlcluster $(ls /etc/postgresql) main stop || true; mv {0} {0}.own; mkdir {0}".format(PGDATA))
    refused(it, report, "n3", JOIN, "must be owned by postgres", word)
    it.on("n3", "sh", "-ec", "rmdir {0}; mv {0}.own {0}".format(PGDATA))
    it.sql("n2", "create table precious as select 'kept' as what")
    it.on("n2", "sh", "-c", refused(it, report, "n2", JOIN, "contains data", word))
    report.check("the word lasts an hour at most", it.sql(
        "n1", "select rolvaliduntil <= now() + '1h' and not rolreplication from pg_roles where rolname = 'vouch_join'") == "t")
    it.sql("n1", "alter role vouch_join valid until 'yesterday'")
    refused(it, report, "n2", JOIN, "expired", word)


def replaced(it, report):
    it.on("n1", "vouch", "switchover", "--yes", "n2", timeout=300)
    answers = [scripted(it, "n1", "setup"), join(it, "n2"), join(it, "n3")]
    report.check("under another primary the same commands change nothing", not any(answer["changed"] for answer in answers), answers)
    it.on("n3", "crm_standby", "-v", "on")
    it.on("n3", "crm_resource", "--wait", timeout=300)
    it.on("n3", "sh", "-c", "rm -r /etc/vouch/* /etc/postgresql/* /var/lib/vouch/* " + PGDATA)
    it.on("n3", "crm_standby", "-v", "off")
    answer = join(it, "n3", scripted(it, "n2", "setup", "--invite")["word"], "n2")
    report.check("a machine that lost all its files joins again", answer["counts"] and it.becomes(lambda: survives(it, "n2")), answer)


def mistakes(report):
    with fresh_lab("setupm") as it:
        wrong_setups(it, report)
        wrong_joins(it, report, scripted(it, "n1", "setup", MEMBERS, "--password-file=-", secret=PASSWORD + "\n")["word"])
        word = scripted(it, "n1", "setup")["word"]
        vouchlab.database.in_parallel(lambda node: join(it, node, word), NODES[1:])
        report.check("two nodes join at the same time", it.becomes(lambda: survives(it)))
        it.put("n3", "/tmp/password", PASSWORD.encode(), "600")
        said = it.on("n3", "sh", "-c", "PGPASSWORD=$(cat /tmp/password) psql -XAtw -h n1 -U vouch postgres -c 'select 1'").stdout
        report.check("the password with odd characters is the role's", said == "1\n", said)
        said = it.on("n2", "sh", "-c", "echo 'table precious' | runuser -u postgres -- %spostgres --single -c config_file=%s/postgresql.conf "
                     "-c data_directory=%s.before-vouch postgres" % (PG_BIN, ETC, PGDATA)).stdout
        report.check("the data that n2 had can still be read", '"kept"' in said, said)
        replaced(it, report)


def rpm_server_make(it):
    """A stopped one on another port, with a service as the PGDG's package has it."""
    data, unit = "/var/lib/pgsql/%s/data" % MAJOR, "postgresql-" + MAJOR
    for node in NODES:
        it.on(node, "install", "-d", "-o", "postgres", "/var/lib/pgsql")
    it.on("n1", "runuser", "-u", "postgres", "--", "sh", "-c", "%sinitdb -N %s && echo port=5433 >>%s/postgresql.conf" % (PG_BIN, data, data))
    it.put("n1", "/etc/systemd/system/%s.service" % unit,
           b"[Service]\nEnvironment=PGDATA=%s/\nExecStart=/bin/true\n[Install]\nWantedBy=multi-user.target\n" % data.encode())
    it.on("n1", "systemctl", "enable", unit)
    return lambda: it.on("n1", "systemctl", "is-enabled", unit, check=False).stdout == "enabled\n"


def unfenced_restarts(it, report, sql):
    """pg_ctl starts a server as the distribution's service does at boot."""
    def pg_ctl(node, verb):
        it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", "/var/lib/pgsql/%s/data" % MAJOR, "-l", "/tmp/log", verb)

    for node in NODES:
        pg_ctl(node, "stop")
    for node in NODES[:2]:
        pg_ctl(node, "start")
    sql("n1", "create table restarted as select 1")
    report.check("without fencing a restarted standby streams", it.becomes(lambda: sql("n2", "table restarted") == "1"))
    advice = "".join(fed(it, node, "doctor").stdout for node in NODES) + fed(it, "n1", "switchover", "n2", "--yes").stderr
    report.check("vouch sees that the standby streams", "not streaming" not in advice, advice)
    report.check("no advice undoes the setup", not any(words in advice for words in ("--delete", "--cleanup", "systemctl disable")), advice)
    report.check("the advice starts a stopped standby", "vouch join n1 --name=shop" in advice and scripted(
        it, "n3", "join", "n1", "--name=shop") and it.becomes(lambda: sql("n3", "table restarted") == "1"), advice)


def rpm_unfenced(report):
    with fresh_lab("setupr", servers=False) as it:
        def sql(node, text):
            return it.on(node, "runuser", "-u", "postgres", "--", "psql", "-XAtqp5433", "-c", text).stdout.strip()

        is_enabled = rpm_server_make(it)
        it.on("n1", "sh", "-ec", "cibadmin -Q -o resources >/tmp/devices; crm_attribute -n stonith-enabled -v false;"
              "cibadmin -R -o constraints -X '<constraints/>'; cibadmin -R -o resources -X '<resources/>'")
        refused(it, report, "n1", ["setup"], "pcs stonith create")
        word = scripted(it, "n1", "setup", "--without-fencing", "--k=2", "--name=shop")["word"]
        answers = [join(it, node, word) for node in NODES[1:]]
        sql("n1", "create table orders as select 1")
        report.check("without fencing the standbys follow, and the server stays the service's", is_enabled() and not any(
            answer["managed"] for answer in answers) and it.becomes(lambda: sql("n3", "table orders") == "1"), answers)
        unfenced_restarts(it, report, sql)
        it.on("n1", "sh", "-ec", "cibadmin -M -o resources -x /tmp/devices; crm_attribute -n stonith-enabled -v true")
        scripted(it, "n1", "setup")
        answer = join(it, "n2")
        report.check("with k=2 one standby is too few for Pacemaker, and commits do not hang",
                     not answer["managed"] and sql("n1", "insert into orders values (2) returning 2") == "2", answer)
        it.on("n1", "crm_standby", "-v", "on")
        done = fed(it, "n3", "join", "n1", "--yes")
        report.check("a primary that Pacemaker would not run is not handed over", "would not run the primary" in done.stderr and
                     sql("n1", "insert into orders values (3) returning 3") == "3", done.stderr)
        it.on("n1", "crm_standby", "-v", "off")
        answer = join(it, "n3")
        report.check("with fencing the same commands finish it", answer["counts"] and survives(it) and not is_enabled(), answer)


def known_bug(report):
    """The lab's PostgreSQL 17 is 17.10."""
    with fresh_lab("setupb", "--postgresql", "17", servers=False) as it:
        it.on("n1", "pg_createcluster", "--start", "--locale=C.UTF-8", "17", "main", "--", "--no-sync", timeout=300)
        for value in ("off", "on"):
            it.on("n1", "pg_conftool", "17", "main", "set", "summarize_wal", value)
            done = fed(it, "n1", "setup", "--dry-run")
            report.check("setup names a known bug only with its setting: summarize_wal=" + value, done.returncode == 0 and
                         ("Upgrade to PostgreSQL 17.11" in done.stdout + done.stderr) == (value == "on"), done)


if __name__ == "__main__":
    sys.exit(main({"mistakes": mistakes, "rpm-unfenced": rpm_unfenced, "known-bug": known_bug}))
