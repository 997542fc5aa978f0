#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs the commands that vouch advises for the configuration of a running cluster. See advising.py for the usage."""
import re
import sys

sys.dont_write_bytecode = True
import advising  # noqa: E402
import advisory  # noqa: E402
import hangs  # noqa: E402
from advising import DOCTOR, FILE, MAINTENANCE, META, NODES, PROPERTY, STATE, STATUS, TARGET  # noqa: E402
from labtest import PG_BIN, lab  # noqa: E402
from vouchlab import background, lab as labs  # noqa: E402
from witnessing import cib_writes_fail  # noqa: E402

PGDATA = "/var/lib/postgresql/vouch"
UNDOING = re.compile(r"cibadmin --delete|--abort|--delete-parameter|--clear|vouch setup|vouch adopt")


def properties(c):
    for name, value, check in (("stonith-enabled", "false", "fencing-enabled"), ("startup-fencing", "false", "startup-fencing"),
                               ("no-quorum-policy", "ignore", "no-quorum-policy"), ("maintenance-mode", "true", "managed")):
        c.sh("n2", PROPERTY % (name, value))
        c.fixes("[%s]" % check, "crm_attribute")
    c.sh("n2", "crm_attribute --type rsc_defaults --name is-managed --update false")
    c.fixes("is-managed=false", "crm_attribute", STATUS)


def meta_attributes(c):
    for name, value, words in (("notify", "false", "[notify]"), ("is-managed", "false", "is-managed=false")):
        c.sh("n2", META % ("pgsql-clone", name, value))
        c.fixes(words, "crm_resource")
    c.sh("n2", META % ("pgsql", "migration-threshold", 5))
    c.shows("migration-threshold is 5", "crm_failcount", "fail-count", "vouch contract set --k=2 --dry-run", "n1")
    c.sh("n2", META % ("pgsql", "migration-threshold", 1))
    c.fixes("[migration-threshold]", "crm_resource")


def operations(c):
    for change, check, program in (('promote-0s" on-fail="restart', "promote-on-fail", "pcs"), ('stop-0s" timeout="20s', "op-stop", "pcs"),
                                   ('monitor-11s" on-fail="ignore', "monitor-on-fail", "cibadmin"),
                                   ('monitor-10s" timeout="15s', "op-monitor-promoted", "pcs")):
        c.sh("n2", "cibadmin --modify --xml-text '<op id=\"pgsql-%s\"/>'" % change)
        c.fixes("[%s]" % check, program)


def rewind_privileges(c):
    c.fixes("privileges for pg_rewind", "runuser", on="n1")


def dropped_database(c):
    """The lab's witness keeps a session in that database."""
    background.stop(labs.Lab(c.it.name), "witness")
    c.sh("n1", "runuser -u postgres -- psql -d template1 -c 'ALTER DATABASE postgres RENAME TO kept'")
    c.fixes("database postgres is missing", "runuser", on="n1")
    c.sh("n1", "runuser -u postgres -- psql -d template1 -c 'DROP DATABASE postgres' -c 'ALTER DATABASE kept RENAME TO postgres'")
    background.start_witness(labs.Lab(c.it.name))


def alert(c):
    delete = "cibadmin --delete-all --xpath //alerts/alert --force"
    usage = "$(find /usr/lib* -path '*/vouch/vouch-alert' | head -n 1) --help"
    c.sh("n2", delete)
    c.advice("n2", DOCTOR, "[alert]", "cibadmin")
    lines = re.findall(r"pcs alert .*", c.sh("n2", usage).stdout)
    c.type("n2", " && ".join(lines))
    c.until("the alert is missing", lambda: not c.findings("n2", DOCTOR, "[alert]"))
    c.note(" && ".join(lines), "fixed")
    c.sh("n2", delete)
    c.fixes("[alert]", "cibadmin")


def node_maintenance(c):
    spoil = "crm_attribute --node n3 --name maintenance --update true"
    c.sh("n2", spoil)
    c.fixes("n3 is in Pacemaker's maintenance mode", "crm_attribute")
    c.sh("n2", spoil)
    c.fixes("which is in maintenance mode", "crm_attribute", "vouch leave --dry-run", "n1")


def stopped_standby(c):
    for spoil, words, program in (
            ("crm_standby --node n3 --update on", "standby mode", "crm_standby"),
            ("crm_standby --node n3 --lifetime reboot --update on", "standby mode", "crm_standby"),
            (PROPERTY % ("node-health-strategy", "migrate-on-red") + "; attrd_updater -N n3 -n '#health-disk' -U red",
             "#health-disk", "attrd_updater")):
        c.sh("n2", spoil + "; crm_resource --wait")
        c.fixes(words, program, STATUS)
    c.sh("n2", "crm_attribute --name node-health-strategy --delete")


def fail_count(c):
    c.sh("n2", META % ("pgsql", "migration-threshold", 2) + "; attrd_updater -N n3 -n 'fail-count-pgsql#start_0' -U 2")
    c.fixes("fail count", "crm_resource --cleanup", STATUS)
    c.sh("n2", META % ("pgsql", "migration-threshold", "INFINITY"))


def constraints(c):
    c.sh("n2", "crm_resource --ban --resource pgsql-clone --node n3 --promoted")
    c.fixes("forbids promoting", "cibadmin --delete", STATUS)
    create = "cibadmin --create --scope %s --xml-text '%s'"
    c.sh("n2", create % ("resources", '<primitive id="tool" class="ocf" provider="pacemaker" type="Dummy"/>'))
    c.sh("n2", create % ("constraints", '<rsc_colocation id="with" rsc="tool" with-rsc="pgsql-clone" with-rsc-role="Promoted" score="INFINITY"/>'))
    c.sh("n2", create % ("constraints", '<rsc_location id="not" rsc="tool" node="n3" score="-INFINITY"/>'))
    try:
        c.fixes("would not promote n3", "cibadmin --delete", "vouch switchover n3 --dry-run")
    finally:
        c.sh("n2", "pcs resource delete tool")


def scheduler(c):
    """vouch finds no constraint to delete if the capacity of a node is the obstacle."""
    c.sh("n2", "pcs resource create tool ocf:pacemaker:Dummy && pcs resource utilization tool cpu=1 && pcs node utilization n1 cpu=1 && "
         "pcs constraint colocation add tool with Promoted pgsql-clone && " + PROPERTY % ("placement-strategy", "utilization"))
    try:
        c.sh("n2", "crm_resource --wait")
        c.shows("could not run on any node", "crm_resource --why", "tool", "vouch switchover n3 --dry-run")
    finally:
        c.sh("n2", "pcs resource delete tool; crm_attribute --name placement-strategy --delete")


def fence_devices(c):
    parameter = "crm_resource --resource fence-n3 --set-parameter %s --parameter-value %s"
    c.sh("n2", parameter % ("method", "cycle"))
    c.fixes("[fence-power]", "crm_resource")
    c.sh("n2", parameter % ("option", "status"))
    c.fixes("[fence-power]", "--delete-parameter")
    c.sh("n2", "cibadmin --create --scope resources --xml-text '<primitive id=\"switch\" class=\"stonith\" type=\"fence_brocade\"/>'")
    c.fixes("[fence-power]", "crm_resource")


def missing_device(c):
    values = {name: c.sh("n2", "crm_resource --resource fence-n3 --get-parameter " + name).stdout.strip() for name in ("ip", "username", "password")}
    for node in NODES:
        c.it.put(node, "/run/ipmi-password", b"#!/bin/sh\necho %s\n" % values.get("password").encode(), "755")
    c.sh("n2", "crm_resource --resource fence-n3 --delete --resource-type primitive")
    c.fixes("no fence device lists n3", "pcs", values={
        "ip=...": "ip=" + values["ip"], "username=...": "username=" + values["username"],
        "password_script=...": "password_script=/run/ipmi-password lanplus=1 cipher=3"})


def failed_fencing(c):
    c.it.run("fencing", "fails", "n3")
    c.sh("n1", "stonith_admin --fence n3 --timeout=10", check=False)
    c.it.run("heal")
    c.fixes("[fencing-failed]", "stonith_admin")


def unwritten_cib(c):
    cib_writes_fail(c.it, "n3")
    c.sh("n3", "crm_attribute --name write-failure --update repaired; " + advisory.MINUTE_END)
    c.fixes("[cib-written]", "kill", node="n3")


def unprivileged(c):
    c.shows("could not query Pacemaker", "crm_mon", "Promoted|Master", "runuser -u postgres -- " + DOCTOR)


def password_file(c):
    ask = c.other_file("passfile=/run/passfile")
    c.sh("n2", "printf '\\357\\273\\277*:*:*:vouch:x\\n' >/run/passfile; chown postgres /run/passfile; chmod 644 /run/passfile")
    c.shows("[access]", "--validate", "pgsql", ask)
    c.fixes("libpq does not use the file", "chmod", ask)
    c.fixes("byte order mark", "sed", ask)


def failing_start(c):
    c.sh("n3", "echo 'no_such_setting = 1' >>%s/postgresql.auto.conf" % PGDATA)
    c.fixes("would fail to restart", "crm_resource --restart", node="n3", first="sed -i /no_such_setting/d %s/postgresql.auto.conf" % PGDATA)


def split_brain(c):
    c.sh("n2", MAINTENANCE + "; crm_resource --wait")
    c.it.sql("n3", "SELECT pg_promote()")
    c.it.sql("n1", "CREATE TABLE after_the_promotion ()")
    c.fixes("Split brain", "--force-stop", STATUS, on="n3")
    c.sh("n2", "crm_attribute --name maintenance-mode --delete")
    c.fixes("n3 has diverged", "vouch rejoin", STATUS, on="n3")


def banned_rejoin(c):
    c.sh("n3", "crm_resource --ban --resource pgsql-clone --node n3; crm_resource --wait")
    line = c.advice("n3", "vouch rejoin --yes --method=copy", "", "crm_resource --clear")
    c.type("n3", line)
    c.settle()
    c.note(line, "fixed")


def settings(c):
    c.it.sql("n1", "ALTER ROLE vouch VALID UNTIL 'tomorrow'; ALTER ROLE vouch PASSWORD 'x'")
    c.fixes("[role]", "psql", on="n1")
    c.it.sql("n2", "ALTER SYSTEM SET default_transaction_read_only = on")
    c.fixes("default_transaction_read_only is enabled", "psql")
    c.sh("n2", "echo nonsense >>%s/pg_hba.conf" % PGDATA)
    c.fixes("would fail to restart", "pg_reload_conf", first="sed -i /^nonsense/d %s/pg_hba.conf" % PGDATA)
    c.it.sql("n2", "ALTER SYSTEM SET restore_command = '/no/such/program %f %p'")
    c.it.sql("n2", "ALTER SYSTEM SET max_wal_size = '100TB'")
    c.it.sql("n2", "SELECT pg_reload_conf()")
    try:
        c.shows("[room]", "df", "Avail")
        c.shows("[archive]", "pg_file_settings", "/no/such/program")
    finally:
        c.it.sql("n2", "ALTER SYSTEM RESET restore_command")
    c.fixes("[settings-drift]", "vouch reload", first="sed -i /max_wal_size/d %s/postgresql.auto.conf" % PGDATA)


def slots(c):
    c.it.sql("n1", "SELECT pg_create_physical_replication_slot('backup')")
    c.fixes("does not exist on n2", "psql")
    for node in NODES[:2]:
        c.it.sql(node, "SELECT pg_drop_replication_slot('backup')")


def files(c):
    c.sh("n2", "install -m 600 /dev/null %s/stray" % PGDATA)
    c.fixes("[files]", "chown")
    c.sh("n2", "echo after_veto=retry >>" + FILE)
    c.fixes("[parameters-file]", "sed")
    c.sh("n2", "sed -i '/^members/s/10.86.0.13/10.86.0.99/' " + FILE)
    c.fixes("[members-file]", "cp")


def other_directories(c):
    c.sh("n2", "mkdir -p /run/empty; echo 9.6 >/run/empty/PG_VERSION; chown -R postgres /run/empty")
    c.shows("[version]", "cat", "9.6", c.other_file("pgdata=/run/empty"))
    c.sh("n2", "cp -a %s /run/state; chmod g+w /run/state" % STATE)
    c.fixes("chmod", "chmod -R", c.other_file("state_dir=/run/state"))


def pointers(c):
    """These messages point to another command of vouch."""
    c.shows("", "vouch status --proof", "epoch", "vouch status")
    c.shows("", "vouch doctor --proof", "quorum", "vouch doctor", codes=(0, 1))
    c.shows("there is no rule", "vouch rules", "P6-A1", "vouch history --rule=none")
    c.shows("has no decision", "vouch history --long", "n1", "vouch explain none", "n1")
    c.shows("no promotion has been requested", "vouch history", "n1", "vouch explain", "n3")
    c.shows("", "vouch explain --proof", "P6-", "vouch explain", "n1")
    c.shows("Only root", "vouch status", "either can take over", "runuser -u postgres -- " + STATUS, values={"sudo ": ""})
    request = c.it.decisions("n1")[0]["request"]
    c.sh("n1", "echo {} >/run/record")
    c.fixes("is not a decision record", "replay", "vouch replay /run/record", "n1", values={"ID": request, "FILE": "/run/record"})


def watched(c, node, command, other="n2"):
    """Runs a command while two nodes keep printing their status. Returns all that they have advised."""
    advice = set()
    c.sh(node, "rm -f /run/ended; (%s; echo $? >/run/ended) >/run/output 2>&1 </dev/null &" % command)
    while c.sh(node, "test -s /run/ended", check=False).returncode != 0:
        for asked in (node, other):
            c.findings(asked, STATUS, "")
            advice |= {"%s %s" % (text, lines) for text, lines in c.last}
    c.report.check("advised: '%s' succeeds, and no status advises undoing it" % command, not any(map(UNDOING.search, advice)) and
                   c.sh(node, "cat /run/ended").stdout == "0\n", (sorted(filter(UNDOING.search, advice)), c.sh(node, "cat /run/output").stdout))
    return " ".join(advice)


def running_commands(c):
    line = c.advice("n3", "vouch rejoin --yes", "--method", "vouch rejoin --method")
    said = watched(c, "n3", line + " --yes")
    c.report.check("advised: the status names the running rejoin", "Wait for 'vouch rejoin' on n3" in said, said)
    c.settle()
    c.note(line, "fixed")
    watched(c, "n3", "vouch switchover n2 --yes", "n1")
    c.settle()
    watched(c, "n1", "vouch restart n3 --yes")
    watched(c, "n1", "vouch contract set --k=0 --yes")
    c.fixes("eplication is asynchronous", "vouch contract set", STATUS, on="n1")


def stuck_wal(c):
    hangs.parameter_set(c.it, "commit_timeout", "3600")
    c.it.run("workload", "start", "--clients", "2", "--rate", "4")
    writer = hangs.log_write_hold(c.it, "n1")
    try:
        c.shows("a WAL write on n1 does not complete", "dmesg", r"\[ *\d+\.\d+\] ", STATUS, on="n1")
    finally:
        hangs.log_write_release(c.it, "n1", writer)
        c.it.run("workload", "stop")
        c.sh("n1", "crm_resource --resource pgsql --delete-parameter commit_timeout")


def restored_primary(c):
    """n1 returns from a backup, and cannot catch up, because the standbys no longer have the WAL that follows the backup."""
    c.sh("n1", "install -d -o postgres -m 700 /run/backup; runuser -u postgres -- pg_basebackup -c fast -D /run/backup")
    for query in ("CREATE TABLE recycled ()", "SELECT pg_switch_wal()", "CREATE TABLE kept ()", "CHECKPOINT"):
        c.it.sql("n1", query)
    segment = c.it.sql("n1", "SELECT pg_walfile_name(pg_current_wal_lsn())")
    with c.spoiled("n1", TARGET % "Stopped", TARGET % "Started"):
        for node in NODES[1:]:
            c.sh(node, f"{PG_BIN}pg_archivecleanup {PGDATA}/pg_wal {segment}")
        c.sh("n1", f"find {PGDATA} -mindepth 1 -delete; cp -a /run/backup/. {PGDATA}; runuser -u postgres -- touch {PGDATA}/standby.signal")
    c.fixes("must stay stopped on n1", "crm_standby", STATUS, proof=c.it.promoted)
    c.report.check("advised: the new primary has the last commit", c.it.sql(c.it.promoted(), "SELECT count(*) FROM kept") == "0")
    c.sh("n1", "crm_standby --node n1 --delete; crm_resource --wait; vouch rejoin --yes --method=copy")


def moved_records(c):
    """The exit reason has no room for the command, and refers to the doctor. The operator has created the new directory on n2."""
    words, new = "has no records of this node", STATE + "-new"
    c.sh("n1", "vouch restart n2 n3 --yes")  # A changed parameter restarts no instance whose last action was a demotion.
    c.sh("n2", "mkdir " + new)
    hangs.parameter_set(c.it, "state_dir", new)
    c.advice("n2", "crm_mon -1", words, "vouch doctor")
    lines = [c.advice(node, DOCTOR, words, "cp -a") for node in NODES]
    with c.spoiled("n1", TARGET % "Stopped", TARGET % "Started"):
        for node, line in zip(NODES, lines):
            c.type(node, line)
    c.settle()
    for node in NODES:
        c.gone(node, DOCTOR, words)
        c.until(node + " does not use the new directory", lambda at=node: c.sh(at, f"grep state_dir=.{new} {STATE}.started", check=False).stdout)
    c.note(lines[0], "fixed")


def silent_server(c):
    """The engine's error begins with the node's name, which the findings have already."""
    c.it.run("drop", "n3", "--port", "5432", "--peer", "n2")
    try:
        for ask, words in ((STATUS, "does not respond on n3: "), (DOCTOR, "PostgreSQL on n3 does not respond")):
            c.until("'%s' is not reported" % words, lambda: c.findings("n2", ask, words))
            c.report.check("advised: '%s' does not repeat the name" % ask, ": n3: " not in str(c.last), c.last)
    finally:
        c.it.run("heal")


CASES = (pointers, properties, meta_attributes, operations, rewind_privileges, dropped_database, alert, node_maintenance,
         stopped_standby, fail_count, constraints, scheduler, fence_devices, missing_device, failed_fencing, unwritten_cib, unprivileged,
         password_file, settings, slots, files, other_directories, failing_start, banned_rejoin, running_commands, split_brain,
         silent_server, stuck_wal, restored_primary, moved_records)


if __name__ == "__main__":
    sys.exit(advising.main("", lambda: lab("ac", "--frugal"), CASES, advising.Cluster.settle))
