#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch setup and vouch join on a server that is in use. They keep the administrator's settings, slots and files, name what they
change, and refuse another failover manager and whatever would fail later."""
import contextlib
import glob
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import CLEAN_ENV, ETC, MAJOR, PGDATA, fed, fresh_lab, set_up, survives  # noqa: E402
from labtest import PG_BIN, STAGE, main  # noqa: E402

OTHER = "/var/lib/postgresql/other"
# The name in the refusal, the command line, and the configuration. DATA and PORT stand for the managed server's.
MANAGERS = (
    ("Patroni", "python3 /tmp/patroni /tmp/manager.conf", "# data_dir: %s\r\npostgresql:\r\n  data_dir: DATA/ # here\r\n" % PGDATA),
    ("repmgrd", "/tmp/repmgrd --config-file=/tmp/manager.conf", "node_id=1\ndata_directory='DATA'"),
    ("pg_auto_failover", "/tmp/pg_autoctl run --pgdata DATA", ""),
    ("EDB Failover Manager", "/tmp/java -cp e.jar com.enterprisedb.efm.main.ServiceCommand start /tmp/manager.conf", "db.data.dir=DATA\n"),
    ("Pgpool-II", "/tmp/pgpool -n -f /tmp/manager.conf", "failover_command = '/f %d'\nbackend_hostname1 = 'n1'\nbackend_port1 = PORT\n"))
SETTINGS = """wal_level = logical
max_slot_wal_keep_size = 200GB
max_replication_slots = 3
max_wal_senders = 3
synchronous_commit = 'remote_apply' # readers use the standby
WAL_RECEIVER_TIMEOUT 2min
recovery_end_command = '/bin/true'
"""


def shell(it, text, node="n1"):
    return it.on(node, "sh", "-ec", "cd /; " + text, timeout=300).stdout.strip()


def local(it, *statements):
    """No commit waits for the synchronous clients."""
    return it.on("n1", "runuser", "-u", "postgres", "--", "env", "PGOPTIONS=-csynchronous_commit=local", PG_BIN + "psql", "-XAtqd",
                 "template1", *("-c" + statement for statement in statements)).stdout.strip()


def plan(it, *words):
    done = fed(it, "n1", "setup", "--dry-run", *words)
    return done.returncode, done.stdout + done.stderr


def refused(it, report, what, *wanted):
    code, said = plan(it)
    report.check("refused first: " + what, code == 1 and all(word in said for word in wanted), said)


@contextlib.contextmanager
def stand_in(it, command):
    """A process that only has the command line. It waits for input on a pipe."""
    python = "import os, sys; r, w = os.pipe(); os.dup2(r, 0); os.set_inheritable(w, True); os.execv('/tmp/idle', sys.argv[1:])"
    pid = shell(it, 'setsid python3 -c "%s" %s >/dev/null 2>&1 </dev/null & echo $!' % (python, command))
    try:
        it.wait_for("the stand-in runs", lambda: shell(it, "readlink /proc/%s/exe" % pid) == "/tmp/idle")
        yield
    finally:
        shell(it, "kill " + pid)


def managers(it, report):
    shell(it, "echo 'int pause(void); int main(void) { return pause(); }' | cc -xc -o /tmp/idle -")
    for name, command, configuration in MANAGERS:
        for data, port in ((PGDATA, "5432"), (OTHER, "5433")):
            it.put("n1", "/tmp/manager.conf", configuration.replace("DATA", data).replace("PORT", port).encode())
            with stand_in(it, command.replace("DATA", data)):
                if data == PGDATA:
                    refused(it, report, name, name, "split brain")
                else:
                    code, said = plan(it)
                    report.check("%s of another server is accepted" % name, code == 0, said)
    # The nodes have no such init script, so Pacemaker cannot stop the server.
    it.on("n1", "cibadmin", "-C", "-o", "resources", "-X", '<primitive id="old" class="lsb" type="postgresql@%s-main"/>' % MAJOR)
    refused(it, report, "another Pacemaker resource", "resource old")
    shell(it, "crm_resource --delete -r old -t primitive")


def obstacles(it, report):
    it.sql("n1", "select pg_create_logical_replication_slot('vouch_n2', 'test_decoding')")
    refused(it, report, "a slot with a member's name", "vouch_n2")
    it.sql("n1", "select pg_drop_replication_slot('vouch_n2')")
    it.sql("n1", "alter system set wal_level = replica")
    refused(it, report, "a pending setting that a slot forbids", "wal_level = logical")
    it.sql("n1", "alter system reset wal_level")
    shell(it, "sed -i '1i local all postgres reject' %s/pg_hba.conf; pkill -HUP -F %s/postmaster.pid" % (ETC, PGDATA))
    refused(it, report, "no superuser postgres", "CREATE ROLE")
    shell(it, "sed -i 1d %s/pg_hba.conf; pkill -HUP -F %s/postmaster.pid" % (ETC, PGDATA))


def server_prepare(it):
    it.put("n1", ETC + "/conf.d/own.conf", SETTINGS.replace("\n", "\r\n").encode())
    shell(it, "echo \"PGPASSWORD = 'hidden'\" >>%s/environment; pg_ctlcluster %s main restart -o '-c max_prepared_transactions=5' "
          "-o '--work-mem=9MB' -o '-N 77'" % (ETC, MAJOR))
    local(it, "select pg_create_logical_replication_slot('debezium', 'test_decoding')",
          "select pg_create_physical_replication_slot(name, true) from unnest('{barman,n2}'::name[]) name",
          "do $$ begin for i in 1..4 loop perform pg_logical_emit_message(false, 'a', 'b'), pg_switch_wal(); end loop; end $$")


def clients_prepare(it):
    """The commits of this server block: one of its two synchronous clients is away."""
    local(it, "drop database postgres", "create role batch", "alter role batch set synchronous_commit = off",
          "begin; create table pending(); prepare transaction 'in doubt'",
          "alter system set synchronous_standby_names = 'FIRST 2 (barman_receive_wal, \"far, away\", N2)'", "select pg_reload_conf()")
    shell(it, "install -d -o postgres /var/lib/barman; setsid runuser -u postgres -- %spg_receivewal -D /var/lib/barman -S barman "
          "--synchronous -d application_name=barman_receive_wal >/dev/null 2>&1 </dev/null &" % PG_BIN)
    shell(it, "touch %s/patroni.dynamic.json; chown postgres %s/patroni.dynamic.json; chown root:postgres %s/pg_hba.conf"
          % (PGDATA, PGDATA, ETC))


def named(it, report):
    done = fed(it, "n1", "setup", "--yes")
    report.check("FIRST 2 is not lowered for two members", done.returncode == 1 and "k=1" in done.stderr, done.stderr)
    done = fed(it, "n1", "setup", "--yes", "k=1")
    report.check("--yes does not give up a synchronous client", done.returncode == 1 and "synchronous-clients" in done.stderr and
                 shell(it, "ls /etc/vouch") == "", done.stderr)
    said = plan(it, "k=1")[1]
    print("".join("# %s\n" % line for line in said.splitlines()), end="")
    for wanted in ("wait for barman_receive_wal", "wait for far, away", "cluster_name changes from '%s/main'" % MAJOR, "PGPASSWORD",
                   "slot debezium will not survive", "pg_drop_replication_slot('n2')", "postgresql.base.conf", "recovery_end_command",
                   "batch", "replaces max_replication_slots = '3'", "create the database postgres"):
        report.check("the plan has: " + wanted, wanted in said)
    report.check("the plan has no secret and no member", "hidden" not in said and "wait for N2" not in said, said)
    report.check("the plan announces no change of a kept setting", all(
        said.count(name) == said.count(name + " keeps your value") for name in ("max_slot_wal_keep_size", "wal_receiver_timeout")), said)
    said = plan(it, "k=1", "slot_keep=32MB")[1]
    report.check("a small slot_keep destroys no slot", "debezium" not in said.partition("destroys data")[2], said)


def kept(it, report):
    for name, value in (("max_slot_wal_keep_size", "200GB"), ("synchronous_commit", "remote_apply"), ("wal_receiver_timeout", "2min"),
                        ("max_prepared_transactions", "5"), ("work_mem", "9MB"), ("max_connections", "77")):
        found = [it.sql(node, "show " + name) for node in ("n1", "n2")]
        report.check("%s is still %s" % (name, value), found == [value, value], found)
    report.check("the prepared transaction is there", it.sql("n1", "select gid from pg_prepared_xacts") == "in doubt")
    report.check("the logical slot can be read", local(it, "select count(*) > 0 from pg_logical_slot_peek_changes('debezium', null, 3)") == "t")
    report.check("pg_hba.conf has its owner and mode", shell(it, "stat -c '%U:%G %a' " + ETC + "/pg_hba.conf") == "root:postgres 640")
    it.put("n2", "/tmp/manager.conf", MANAGERS[0][2].replace("DATA/", PGDATA).encode())
    shell(it, "echo 'import time; time.sleep(600)' >/tmp/patroni; setsid %s >/dev/null 2>&1 </dev/null &" % MANAGERS[0][1], "n2")
    said = it.on("n2", "vouch", "doctor", check=False).stdout
    report.check("doctor names a manager, and the limit beside a consumer", "Patroni" in said and "is 200GB on n1" in said, said)


def in_use(report):
    with fresh_lab("setupe", "--frugal", "--nodes", "2") as it:
        server_prepare(it)
        managers(it, report)
        local(it, "select pg_drop_replication_slot('n2')")
        obstacles(it, report)
        local(it, "select pg_create_physical_replication_slot('n2', true)")
        clients_prepare(it)
        named(it, report)
        done = fed(it, "n1", "setup", "--yes", "k=1", "--discard=synchronous-clients", "--output-as=json")
        if not report.check("setup ends although commits block", done.returncode == 0, done.stderr[-1500:]):
            return
        answer = json.loads(done.stdout)
        report.check("its JSON has the impact", any(entry["name"] == "barman_receive_wal" for entry in answer.get("impact", ())))
        done = fed(it, "n2", "join", "n1", "--yes", "--token-file=-", secret=answer["word"])
        report.check("join names what happens to the primary", done.returncode == 0 and "restarts the primary n1" in done.stderr,
                     done.stderr[-1800:])
        kept(it, report)


def cdc_slot(report):
    """The slot is further behind than vouch's own limit of 4 GB."""
    with fresh_lab("setupc", "--frugal", "--nodes", "2") as it:
        it.put("n1", ETC + "/conf.d/cdc.conf", b"wal_level = logical\nmax_slot_wal_keep_size = 200GB\nwal_init_zero = off\n")
        shell(it, "pg_ctlcluster %s main restart" % MAJOR)
        local(it, "select pg_create_logical_replication_slot('debezium', 'test_decoding')", "checkpoint")
        shell(it, "runuser -u postgres -- psql -c \"do \\$\\$ begin for i in 1..275 loop "
              "perform pg_logical_emit_message(false, 'a', 'b'), pg_switch_wal(); end loop; end \\$\\$\"")
        set_up(it)
        found = local(it, "checkpoint", "select wal_status, pg_current_wal_lsn() - restart_lsn > 2^32 from pg_replication_slots "
                      "where slot_name = 'debezium'")
        report.check("the slot retains more than 4 GB of WAL", found in ("reserved|t", "extended|t"), found)


def stopped(report):
    """The default limit is none, and the slot of a stopped server relies on that."""
    with fresh_lab("setups", "--frugal", "--nodes", "2") as it:
        local(it, "select pg_create_physical_replication_slot('barman', true)",
              "do $$ begin for i in 1..4 loop perform pg_logical_emit_message(false, 'a', 'b'), pg_switch_wal(); end loop; end $$")
        shell(it, "pg_ctlcluster %s main stop" % MAJOR)
        done = fed(it, "n1", "setup", "--yes", "--output-as=json", "slot_keep=32MB")
        if not report.check("slot_keep needs no confirmation of a loss", done.returncode == 0, done.stderr):
            return
        done = fed(it, "n2", "join", "n1", "--yes", "--token-file=-", secret=json.loads(done.stdout)["word"])
        report.check("the limit is still none", done.returncode == 0 and it.sql("n1", "show max_slot_wal_keep_size") == "-1", done.stderr)


def supervised(report):
    """A plain server is enough. A shell with the program's name stands in for the postmaster's parent."""
    with tempfile.TemporaryDirectory(dir="/var/tmp") as base, socket.socket() as absent:
        def as_postgres(*command):
            return ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", *command]

        absent.bind(("127.0.0.1", 0))  # n2's port, where nothing listens
        os.mkdir(base + "/home")
        os.chmod(base, 0o755)
        shutil.chown(base + "/home", "postgres")
        data = base + "/home/data"
        subprocess.run(as_postgres(PG_BIN + "initdb", "-N", data), check=True, capture_output=True, cwd="/")
        prepare = (b"create role vouch replication\nselect pg_create_physical_replication_slot('barman', true)\n"
                   b"create table filler as select generate_series(1, 100000)\n")
        subprocess.run(as_postgres(PG_BIN + "postgres", "--single", "-D", data, "postgres"), input=prepare,
                       check=True, capture_output=True, cwd="/")
        with open(base + "/pgsql.conf", "w", encoding="utf-8") as out:
            out.write("name=pgsql\nmanager=none\nk=0\nmembers=n1=127.0.0.1 n2=127.0.0.1:{1}\npgdata={0}/data\nsocket_dir={0}\n"
                      "state_dir={0}/state\nslot_keep=1MB\nserver_module=off\n".format(base + "/home", absent.getsockname()[1]))
        for parent, wanted in (("runsv", "runsv"), ("stolon-keeper", "stolon"), ("pg_autoctl: start/stop postgres", "pg_auto_failover"),
                               ("bash", None)):
            start = "%spostgres -D %s -h '' -k %s/home -c cluster_name=shop; true" % (PG_BIN, data, base)
            with subprocess.Popen(as_postgres("bash", "-c", 'exec -a "$0" bash -c "$1"', parent, start), stderr=subprocess.PIPE,
                                  text=True, cwd="/", env=CLEAN_ENV) as server:
                try:
                    next(line for line in server.stderr if "ready to accept" in line)
                    adopt = [glob.glob(STAGE + "/usr/*bin/vouch")[0], "--config=%s/pgsql.conf" % base, "--node=n1", "adopt"]
                    done = subprocess.run(adopt, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
                finally:
                    subprocess.run(as_postgres(PG_BIN + "pg_ctl", "stop", "-D", data), check=False, capture_output=True, cwd="/")
            if wanted:
                report.check("adopt refuses a child of " + parent, done.returncode != 0 and wanted.lower() + " (process" in
                             done.stderr.lower(), done.stderr)
            else:
                report.check("adopt names what the next start changes", done.returncode == 0 and "from 'shop'" in done.stderr, done.stderr)


def stricter(report):
    """The administrator has chosen more synchronous standbys, and fewer networks, than vouch's defaults."""
    with fresh_lab("setupk", "--frugal") as it:
        it.put("n1", ETC + "/conf.d/own.conf", b"listen_addresses = 'localhost, 10.86.0.11'\nsynchronous_standby_names = 'ANY 2 (*)'\n")
        shell(it, "pg_ctlcluster %s main restart" % MAJOR)
        done = fed(it, "n1", "setup", "--yes")
        report.check("--yes opens no further network", done.returncode == 1 and "--discard=settings" in done.stderr and
                     shell(it, "ls /etc/vouch") == "", done.stderr)
        report.check("the plan keeps two standbys", "to 'ANY 2 (" in done.stderr, done.stderr)
        shell(it, "pg_ctlcluster %s main stop" % MAJOR)
        set_up(it, "--discard=settings")
        names = it.sql("n1", "show synchronous_standby_names")
        report.check("ANY 2 of a stopped server is taken over", survives(it) and names.startswith('ANY 2 ("n2/'), names)


if __name__ == "__main__":
    sys.exit(main({"in-use": in_use, "cdc-slot": cdc_slot, "stopped": stopped, "stricter": stricter, "supervised": supervised}))
