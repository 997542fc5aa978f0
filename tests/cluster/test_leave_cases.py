#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""`vouch leave` for one node, after the primary changed, with a node that is off, without Pacemaker, and before
any node has joined. A former primary never takes writes again (P6-A1)."""
import json
import os
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from anew import PGDATA  # noqa: E402
from fresh import ETC, at_terminal, fresh_lab, join, scripted  # noqa: E402
from labtest import PG_BIN, TOP, lab, main  # noqa: E402
from leaving import configuration, is_left, killed_at, leave, refused  # noqa: E402
from manual import commands  # noqa: E402
from standbys import everybody_counts  # noqa: E402


def role_set(it, role):
    it.on("n1", "crm_resource", "--resource", "pgsql-clone", "--meta", "--set-parameter", "target-role", "--parameter-value", role)
    it.on("n1", "crm_resource", "--wait", timeout=300)


def is_stopped_standby(it, node):
    return it.on(node, "sh", "-c", "test -e %s/standby.signal && ! pgrep -x postgres" % PGDATA, check=False).returncode == 0


def leaves(report, it, node):
    done = leave(it, node, "--yes")
    report.check("leave: it leaves %s" % node, done.returncode == 0, done.stderr)


def former_primary(report):
    """n1 begins to leave, its administrator thinks better of it, and n1 is lost. It comes back when all is over."""
    with lab("lf") as it:
        role_set(it, "Stopped")
        refused(report, it, "while the database is stopped", "n1", "--yes", "is not running as the primary")
        role_set(it, "Started")
        everybody_counts(it)
        old = it.promoted()
        killed_at(it, old, "stop")
        role_set(it, "Started")
        everybody_counts(it)
        old = it.promoted()
        it.run("power", "off", old)
        it.run("wait", "promoted", "--not", old)
        new = it.promoted()
        it.on(new, "crm_resource", "--wait", timeout=300)
        for node in (new, *({"n1", "n2", "n3"} - {old, new})):
            leaves(report, it, node)
        it.sql(new, "alter role vouch nologin")  # so the former primary cannot see the new one
        it.run("power", "on", old)
        it.run("wait", "online", "--node", old)
        leaves(report, it, old)
        report.check("leave: the former primary stays a stopped standby (P6-A1)", is_stopped_standby(it, old))
        is_left(report, it, new)


def one_node(report):
    remove, alone = commands("remove-vouch.md", "Remove vouch from one node")
    with lab("lo") as it:
        everybody_counts(it)
        at_terminal(it, "n1", remove)
        shown, typed = at_terminal(it, "n3", alone)
        report.check("leave: n3 leaves after a list and one question", typed[1:] == ["yes"] and "This command will:" in shown and
                     is_stopped_standby(it, "n3") and not it.on("n3", "ls", "/var/lib/vouch", "/etc/vouch").stdout.count("pgsql"), shown)
        report.check("leave: a second call on n3 changes nothing", "Nothing was changed" in at_terminal(it, "n3", alone)[0])
        report.check("leave: the others go on", it.becomes(lambda: it.streaming("n1") == 1) and
                     it.sql("n1", "insert into acked values (50, 1) returning seq") == "1")
        it.on("n1", "crm_resource", "--wait", timeout=300)
        it.on("n1", "install", "-D", "/dev/null", "/var/lib/vouch/pgsql/discarded-1/report.txt")
        shown = at_terminal(it, "n1", "vouch leave")[0]
        print("".join("# " + line for line in shown.splitlines(True)), flush=True)
        report.check("leave: discarded rows stay, and it says so", "discarded rows" in shown and
                     it.on("n1", "ls", "/var/lib/vouch/pgsql/discarded-1").stdout == "report.txt\n", shown)


def without_pacemaker(report):
    with lab("lp", "--manual-replication", "--nodes", "2", "--sync-k", "0") as it:
        for node in ("n1", "n2"):
            it.on(node, "sh", "-c", "echo manager=none >>/etc/vouch/pgsql.conf")
        it.on("n1", "vouch", "adopt")
        for node in ("n1", "n2"):
            it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", PGDATA, "-w", "stop")
            it.on(node, "vouch", "start")
        it.on("n1", "vouch", "promote")
        refused(report, it, "on a standby without Pacemaker (P6-A1)", "n2", "--yes", "run on n1")
        it.on("n2", "vouch", "stop")
        refused(report, it, "while a member is silent (P6-A1)", "n1", "--yes --node=n1", "n2 does not respond")
        it.on("n2", "vouch", "start")
        killed_at(it, "n1", "service")
        killed_at(it, "n1", "database")
        it.wait_for("n2 uses its slot again", lambda: it.sql("n1", "select count(*) from pg_replication_slots where not active") == "0")
        for node in ("n1", "n2"):
            leaves(report, it, node)
        report.check("leave: without Pacemaker the standby is stopped", is_stopped_standby(it, "n2"))
        is_left(report, it, "n1", nodes=("n1", "n2"))


def loss_record(it):
    """Records an accepted data loss, as `vouch accept-loss` does."""
    loss = {"lost": "n2", "epoch": 1, "next_epoch": 2, "node": "n1", "bound": "proven", "at_most_ms": 3000, "id": "0123456789abcdef",
            "signed_by": "root", "signed_at": "2031-01-31T23:59:59Z", "reason": "its disk is gone"}
    name = "vouch-pgsql-loss-" + loss["id"]
    it.on("n1", "crm_attribute", "--set-name", name, "--name", name, "--update", json.dumps(loss))


def before_a_join(report):
    with fresh_lab("lw", "--nodes", "2") as it:
        files = ("cat", ETC + "/pg_hba.conf", ETC + "/start.conf")
        before = it.on("n1", *files).stdout
        may_rewind = "select has_function_privilege('vouch', 'pg_read_binary_file(text)', 'execute')"
        scripted(it, "n1", "setup", "--without-rewind")
        report.check("setup: --without-rewind grants nothing, nor does a later run",
                     scripted(it, "n1", "setup") and it.sql("n1", may_rewind) == "f")
        it.sql("n1", "comment on role vouch is null")  # the role is now the administrator's
        leave(it, "n1", "--yes")
        it.put("n1", "/run/password", b"secret")
        it.sql("n1", "alter role vouch password 'secret'")
        said = it.on("n1", "vouch", "setup", "--yes", "--password-file=/run/password").stderr
        report.check("setup: the plan names what the privileges for pg_rewind expose",
                     "exposes the log directory" in " ".join(said.split()) and it.sql("n1", may_rewind) == "t", said)
        leave(it, "n1", "--yes")
        report.check("leave: a role that stays loses those privileges", it.sql("n1", may_rewind) == "f")
        it.sql("n1", "drop owned by vouch; drop role vouch")
        scripted(it, "n1", "setup")
        started = it.sql("n1", "select pg_postmaster_start_time()")
        leaves(report, it, "n1")
        is_left(report, it, "n1", nodes=("n1",))
        report.check("leave: before a join the server is not stopped, and its files are as they were",
                     it.sql("n1", "select pg_postmaster_start_time()") == started and it.on("n1", *files).stdout == before)
        word = scripted(it, "n1", "setup")["word"]
        report.check("leave: vouch can be set up again afterwards", join(it, "n2", word)["managed"] and
                     it.becomes(lambda: it.streaming("n1") == 1))
        it.on("n1", "crm_resource", "--wait", timeout=300)
        loss_record(it)
        done = leave(it, "n1", "--yes")
        text = it.on("n1", "cat", "/var/lib/vouch/pgsql/losses.txt", check=False).stdout
        report.check("leave: a signed loss stays in a text file, and it says where",
                     "losses.txt" in done.stdout and "its disk is gone" in text, done.stdout + done.stderr + text)


def action_limit(report):
    """The other database never runs. The limit begins as an earlier setup left it, because the default depends on the machine."""
    def limit(*words):
        return it.on("n1", "crm_attribute", "--name", "node-action-limit", "--quiet", *words, check=False).stdout.strip()

    def doctor():
        return it.on("n1", "vouch", "doctor", check=False).stdout

    with fresh_lab("ll", "--nodes", "2") as it:
        scripted(it, "n1", "setup", "--name=pgsql")
        report.check("limit: a single database needs none", limit() == "" and "node-action-limit" not in doctor(), limit())
        limit("--update", "2", "--id", "vouch-node-action-limit-2")
        it.on("n1", "cibadmin", "--modify", "--scope", "configuration", "--xml-text",
              '<configuration><resources><primitive id="other1" class="ocf" provider="vouch" type="postgresql"/></resources>'
              '<constraints><rsc_location id="off1" rsc="other1" resource-discovery="never"><rule id="rule1" score="-INFINITY">'
              '<expression id="any1" attribute="#uname" operation="defined"/></rule></rsc_location></constraints></configuration>')
        fix = "crm_attribute --name node-action-limit --update 4"
        report.check("limit: doctor names a low one", fix in doctor(), doctor())
        plan = it.on("n1", "vouch", "setup", "--name=pgsql", "--dry-run").stdout
        report.check("limit: the plan names it", "node-action-limit" in plan and limit() == "2", plan)
        scripted(it, "n1", "setup", "--name=pgsql")
        report.check("limit: setup raises its own", limit() == "4" and fix not in doctor(), limit())
        limit("--update", "3")
        scripted(it, "n1", "setup", "--name=pgsql")
        report.check("limit: setup keeps an administrator's", limit() == "3" and fix in doctor(), limit())
        limit("--delete")
        limit("--update", "4", "--id", "vouch-node-action-limit-4")
        it.on("n1", "cibadmin", "--delete-all", "--force", "--xpath", "//*[@id='other1' or @id='off1']")
        plan = leave(it, "n1", "--dry-run").stdout
        leaves(report, it, "n1")
        report.check("limit: it goes with the last database", "node-action-limit" in plan and limit() == "", (plan, limit()))


def under_paf(report):
    subprocess.run([TOP + "/contrib/packages-install", TOP + "/contrib/lab/packages-paf"], check=True)
    with lab("la", "--agent=paf", "--sync-k", "0") as it:
        it.on("n1", "rm", "/etc/vouch/pgsql.conf")
        it.wait_for("PAF has raised the primary's score", lambda: 'name="master-pgsql" value="1001"' in configuration(it))
        before = configuration(it), it.sql("n1", "select pg_postmaster_start_time()")
        scripted(it, "n1", "setup")
        leaves(report, it, "n1")
        after = configuration(it), it.sql("n1", "select pg_postmaster_start_time()")
        report.check("leave: a takeover that was begun is taken back, and PAF goes on as before",
                     set(before[0].splitlines()) ^ set(after[0].splitlines()) <= {"  <alerts/>"} and before[1] == after[1] and
                     it.streaming("n1") == 2, set(before[0].splitlines()) ^ set(after[0].splitlines()))


if __name__ == "__main__":
    sys.exit(main({"former-primary": former_primary, "one-node": one_node, "without-pacemaker": without_pacemaker,
                   "before-a-join": before_a_join, "action-limit": action_limit, "under-paf": under_paf}))
