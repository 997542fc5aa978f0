#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Records of another history are void, and a data directory keeps its incarnation (P6-A1, P6-S1): a second set-up beside a
node that missed `vouch leave`, and a CIB that was saved before or during a major upgrade."""
import json
import os
import re
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import advisory  # noqa: E402
import anew  # noqa: E402
import major  # noqa: E402
from anew import PGDATA  # noqa: E402
from data_loss import back_up, put_back  # noqa: E402
from fresh import NODES, fed, fresh_lab, join, scripted, set_up  # noqa: E402
from labtest import PG_BIN, STAGE, Failed, lab, main  # noqa: E402
from signing import sign  # noqa: E402
from standbys import pacemaker_start, pacemaker_stop  # noqa: E402

READY = re.compile(r"(either|n\d or n\d) can take over")
STATE = "/var/lib/vouch/pgsql"


def soon(test, seconds=120):
    """Returns true if the test passes in time. Lab.becomes() waits longer than a lab may stay up for several rows."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        try:
            if test():
                return True
        except Failed:
            pass
        time.sleep(1)
    return False


def primary_of(it):
    """Lab.promoted() knows only the lab's own data directory."""
    return next((node for node in NODES if it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-XAtd", "postgres", "-c",
                                                 "select pg_is_in_recovery()", check=False).stdout.strip() == "f"), None)


def commit(it, node, tag):
    for _ in range(5):
        it.sql(node, "insert into t values ('%s')" % tag)


def has(it, tag):
    primary = primary_of(it)
    return bool(primary) and it.sql(primary, "select count(*) from t where tag = '%s'" % tag) == "5"


def status(it, node):
    return it.on(node, "vouch", "status", check=False).stdout


def all_ready(it):
    it.wait_for("both standbys are ready", lambda: READY.search(status(it, primary_of(it) or "n1")))


def cib_save(it, name):
    for node in NODES:
        it.on(node, "sh", "-c", "cibadmin --query --scope configuration >/var/lib/%s.xml" % name)


def cib_push(it, node, name):
    it.on(node, "cibadmin", "--replace", "--scope", "configuration", "--xml-file", "/var/lib/%s.xml" % name)


def periodic_check(it):
    """The agents check the cluster once a minute. Here the next monitor does."""
    for node in NODES:
        it.on(node, "sh", "-c", advisory.MINUTE_END, check=False)


def fails_over(report, it, what):
    old = primary_of(it)
    commit(it, old, what)
    it.run("power", "off", old)
    other = next(node for node in NODES if node != old)
    is_good = soon(lambda: has(it, what))
    report.check("%s: a standby takes over with every commit" % what, is_good, status(it, other))
    for line in [] if is_good else it.on(other, "sh", "-c", "crm_mon -1Af; vouch history | head -30", check=False).stdout.splitlines():
        print("# " + line, flush=True)


def first_set_up(it, primaries=("n3", "n1")):
    """n3 is off when vouch leaves. Its journal has epoch 4, and the second set-up only gets as far as epoch 2."""
    set_up(it)
    it.sql("n1", "create table t (tag text)")
    for node in primaries:
        all_ready(it)
        it.on("n1", "vouch", "--quiet", "--yes", "switchover", node, timeout=300)
    all_ready(it)
    cib_save(it, "first")
    it.run("power", "off", "n3")
    it.wait_for("another node is the primary", lambda: primary_of(it))
    if primary_of(it) != "n1":
        it.wait_for("n1 is the primary", lambda: it.on("n1", "vouch", "--quiet", "--yes", "switchover", "n1", timeout=300))
    for node in ("n1", "n2"):
        it.wait_for("vouch leaves " + node, lambda node=node: it.on(node, "vouch", "--quiet", "--yes", "leave", timeout=300))


def set_up_again(report, what, primaries):
    with fresh_lab("hs", "--frugal") as it:
        first_set_up(it, primaries)
        word = scripted(it, "n1", "setup")["word"]
        join(it, "n2", word)
        started = it.sql("n1", "select pg_postmaster_start_time()")
        it.run("power", "on", "n3")
        it.run("wait", "online", "--node", "n3")
        done = fed(it, "n3", "join", "n1", "--token-file=-", "--yes", "--timeout=60", secret=word)
        report.check(what + ": n3 joins", done.returncode == 0, done.stderr[-600:])
        periodic_check(it)
        report.check(what + ": both standbys can take over", soon(lambda: READY.search(status(it, "n1")), 30), status(it, "n3"))
        if not report.check(what + ": the primary keeps running", primary_of(it) == "n1" and
                            it.sql("n1", "select pg_postmaster_start_time()") == started, status(it, "n1")):
            return
        report.check(what + ": n3 keeps its former journal apart", "journal.before-" in it.on("n3", "ls", STATE).stdout and
                     not it.decisions("n3"))
        fails_over(report, it, what)


def old_cib_returns(report):
    """Nobody runs `vouch join` on n3: the first set-up's CIB wins by its admin_epoch, and has Pacemaker start n3."""
    with fresh_lab("hc", "--frugal") as it:
        first_set_up(it)
        join(it, "n2", scripted(it, "n1", "setup")["word"])
        started = it.sql("n1", "select pg_postmaster_start_time()")
        commit(it, "n1", "second")
        it.run("power", "on", "n3")
        it.run("wait", "online", "--node", "n3")
        it.put("n3", "/etc/vouch/passfile", it.on("n1", "cat", "/etc/vouch/passfile").stdout.encode(), "600")
        cib_push(it, "n3", "first")
        it.on("n3", "cibadmin", "--modify", "--xml-text", '<cib admin_epoch="500000"/>')

        def recovered():
            periodic_check(it)
            return READY.search(status(it, "n1")) and "vouch-pgsql-grant-4" not in it.on("n1", "cibadmin", "-Q").stdout

        report.check("old CIB: its grants are removed, and n3 becomes a synchronous standby", soon(recovered, 150), status(it, "n1"))
        report.check("old CIB: the primary keeps running", has(it, "second") and
                     it.sql("n1", "select pg_postmaster_start_time()") == started, status(it, "n1"))
        fails_over(report, it, "old CIB")


def older_cib_after_leave(report):
    """Only n1 has run `vouch leave`, and has gone on as an ordinary server."""
    with fresh_lab("hl", "--frugal") as it:
        set_up(it)
        it.sql("n1", "create table t (tag text)")
        all_ready(it)
        for node in ("n2", "n3"):
            pacemaker_stop(it, node)
        done = it.on("n1", "vouch", "--quiet", "--yes", "leave", check=False, timeout=300)
        report.check("leave: it is refused while two of three members only vote", done.returncode != 0 and
                     "Start Pacemaker on n2" in " ".join(done.stderr.split()), done.stderr)
        for node in ("n2", "n3"):
            pacemaker_start(it, node)
        all_ready(it)
        cib_save(it, "first")
        it.on("n1", "vouch", "--quiet", "--yes", "leave", timeout=300)
        commit(it, "n1", "ordinary")
        report.check("after leave: the status warns on a node that has not left", "an old CIB could" in " ".join(status(it, "n2").split()),
                     status(it, "n2"))
        it.run("power", "off", "n1")
        it.run("wait", "offline", "--node", "n1")
        cib_push(it, "n2", "first")
        it.on("n2", "stonith_admin", "--confirm", "n1")
        it.wait_for("a standby is asked", lambda: primary_of(it) or it.attempts(("n2", "n3")))
        time.sleep(5)
        report.check("after leave: no standby is promoted without the later commits", not primary_of(it), status(it, "n2"))
        report.check("after leave: the status warns of accepting a loss", "predates" in status(it, "n2"), status(it, "n2"))
        report.check("after leave: the veto says that the CIB was replaced", "replaced" in it.asked("n2")[1].get("why", ""),
                     it.asked("n2")[1].get("why"))


def resource_after_interrupted_leave(report):
    """Only the resource is pushed again, so the CIB still has vouch's records."""
    with lab("hr", "--frugal") as it:
        all_ready(it)
        it.on("n2", "sh", "-c", "cibadmin --query --scope resources >/var/lib/resources.xml")
        it.on("n1", "sh", "-c", 'vouch leave --yes & while kill -0 $! && [ -e $0/standby.signal -o ! -e $0/postmaster.pid ]; '
              "do sleep 0.01; done; kill -9 $!", PGDATA, timeout=300)
        it.wait_for("n1 is a standalone primary", lambda: primary_of(it))
        it.sql("n1", "create table t (tag text)")
        it.run("power", "off", "n1")
        it.wait_for("n1 was fenced", lambda: "OFFLINE: [ n1 ]" in it.on("n2", "crm_mon", "-1").stdout)
        it.on("n2", "vouch", "assert-down", "n1", "--reason=test")
        it.on("n2", "cibadmin", "--replace", "--scope", "resources", "--xml-file", "/var/lib/resources.xml")
        it.wait_for("a standby is asked", lambda: primary_of(it) or "not promoted" in it.on("n2", "crm_mon", "-1").stdout)
        report.check("interrupted leave: rule 565 vetoes the standbys", not primary_of(it) and it.asked("n2")[1]["rule"] == 565,
                     status(it, "n2"))


def incarnations(it):
    return [it.on(node, "cat", STATE + "/incarnation").stdout for node in NODES]


def old_version_runs_on(it):
    return [node for node in NODES
            if it.on(node, "pgrep", "-f", "postgresql/%s/bin/postgres" % major.OLD, check=False).returncode == 0]


def older_cib_after_upgrade(report):
    has_both = os.path.isdir(STAGE + "/usr/lib/postgresql/" + major.NEW)
    with lab("hu", "--frugal", stage=STAGE if has_both else major.stage()) as it:
        all_ready(it)
        major.home_give(it)
        it.sql("n1", "create table t (tag text)")
        cib_save(it, "old")
        done = major.typed(it, "n1", major.UPGRADE)
        if done.returncode != 0 or not major.all_run(it, major.NEW):
            raise Failed("the upgrade failed: " + done.stderr)
        commit(it, "n1", "new")
        cib_save(it, "new")
        before = incarnations(it)

        def push_old(what):
            cib_push(it, "n1", "old")
            it.wait_for("Pacemaker has stopped the primary", lambda: not primary_of(it))
            it.on("n1", "crm_resource", "--wait", timeout=300, check=False)
            running = old_version_runs_on(it)
            report.check("%s: no node starts the old version" % what, not running, running)
            report.check("%s: each node keeps its incarnation" % what, incarnations(it) == before)

        push_old("older CIB")
        cib_push(it, "n1", "new")
        if not report.check("older CIB: with the right CIB the new version has every commit", soon(lambda: has(it, "new"), 90),
                            status(it, "n1")):
            return
        all_ready(it)
        push_old("older CIB for good")
        report.check("older CIB for good: vouch status names the command", soon(lambda: major.UPGRADE in status(it, "n1"), 30),
                     status(it, "n1") + it.on("n1", "crm_mon", "-1Af").stdout)
        done = major.typed(it, "n1", major.UPGRADE)
        report.check("older CIB for good: that command brings the new version back", done.returncode == 0 and
                     soon(lambda: has(it, "new")), done.stderr + status(it, "n1"))
        all_ready(it)
        done = major.typed(it, "n1", major.ACCEPT)
        report.check("older CIB for good: the upgrade can still be accepted", done.returncode == 0 and
                     not major.having(it, PGDATA), done.stderr)


def resumed_under_older_cib(report):
    """The upgrade and its revert are each killed after their claim. An older CIB then removes the record and the grant."""
    with lab("hr", "--frugal", stage=major.stage()) as it:
        all_ready(it)
        major.home_give(it)
        it.sql("n1", "create table t (tag text)")
        commit(it, "n1", "old")
        cib_save(it, "old")
        for command, options, version in ((major.UPGRADE, " --yes", major.NEW), (major.BACK, " --yes --reason=test", major.OLD)):
            anew.killed(it, "n1", command + options, "n1", anew.STEPS["before the note of its end"])
            cib_push(it, "n1", "old")
            it.on("n1", "crm_resource", "--wait", timeout=300, check=False)
            it.on("n1", "timeout", "30", *command.split(), "--yes", check=False)
            # The replaced CIB may hide another history, and the stopped standbys cannot rule that out.
            if not report.check("resumed: %s leads to a veto with a way out" % command,
                                soon(lambda: "on n1: vouch accept-loss" in " ".join(status(it, "n1").split()), 30), status(it, "n1")):
                return
            anew.succeeded(report, "resumed: the loss is accepted", sign(it, "n1", "vouch accept-loss --reason=test", "n2"))
            report.check("resumed: version %s has the commit" % version, major.all_run(it, version) and has(it, "old"))


def older_cib_after_interruption(report):
    """The upgrade is killed after its claim, and the old version gets a primary while n1 is off. An older CIB hides that primary."""
    with lab("hi", "--frugal", stage=major.stage()) as it:
        all_ready(it)
        major.home_give(it)
        it.sql("n1", "create table t (tag text)")
        anew.killed(it, "n1", major.UPGRADE + " --yes", "", '"outcome":"open"\nrename mark')
        cib_save(it, "interrupted")
        it.run("power", "off", "n1")
        it.wait_for("n1 was fenced", lambda: "OFFLINE: [ n1 ]" in it.on("n2", "crm_mon", "-1").stdout)
        it.on("n2", "vouch", "assert-down", "n1", "--reason=test")
        it.on("n2", "crm_resource", "-r", "pgsql-clone", "--meta", "-d", "target-role")
        it.wait_for("the old version has a primary", lambda: primary_of(it))
        commit(it, primary_of(it), "old")
        it.on("n2", "sh", "-c", "cibadmin --query --scope configuration >/var/lib/right.xml")
        cib_push(it, "n2", "interrupted")
        it.on("n2", "crm_resource", "--wait", timeout=300)
        it.run("power", "on", "n1")
        it.run("wait", "online", "--node", "n1")
        it.on("n2", "crm_resource", "--wait", timeout=300)
        done = sign(it, "n1", major.BACK + " --yes --reason=test", "n1")
        report.check("interrupted: back is vetoed", done.returncode != 0 and "may have run as the primary" in " ".join(done.stdout.split()),
                     done.stdout)
        done = major.typed(it, "n1", major.UPGRADE)
        report.check("interrupted: the upgrade is not finished", done.returncode != 0 and "in the meantime" in " ".join(done.stderr.split()),
                     done.stderr)
        cib_push(it, "n2", "right")
        report.check("interrupted: with the right CIB the old version has every commit", soon(lambda: has(it, "old")), status(it, "n2"))
        it.on("n2", "cibadmin", "--modify", "--xml-text", '<cib admin_epoch="500000"/>')
        done = major.typed(it, "n1", major.BACK)
        report.check("interrupted: under a replaced CIB, the cancellation keeps the new data directory",
                     done.returncode == 0 and major.having(it, PGDATA + "-" + major.NEW) == ["n1"] and has(it, "old"), done)


def early_grant_of_former_setup(report):
    """A restore has abandoned a former setup. The CIB gets that setup's first grant, which a pushed CIB would leave behind."""
    with lab("he", "--frugal") as it:
        all_ready(it)
        back_up(it)

        def restored():
            anew.disable(it)
            put_back(it)
            return sign(it, "n1", "vouch bootstrap --reason=test", "n1")

        anew.succeeded(report, "early grant: the first restore succeeds", restored())
        all_ready(it)
        record = ("crm_attribute", "--type=crm_config", "--set-name=vouch-pgsql-grant-1", "--name=vouch-pgsql-grant-1")
        grant = json.loads(it.on("n1", *record, "--query", "--quiet").stdout)
        grant.update(history=grant["history"] + 1, incarnation="0" * 16)
        it.on("n1", *record, "--update", json.dumps(grant, separators=(",", ":")))
        anew.succeeded(report, "early grant: the second restore succeeds", restored())
        report.check("early grant: the primary has the backup's row", primary_of(it) == "n1" and it.sql("n1", "table dear") == "1")


if __name__ == "__main__":
    sys.exit(main({"standby-joins": lambda report: set_up_again(report, "former standby", ("n3", "n1")),
                   "primary-joins": lambda report: set_up_again(report, "former primary", ("n2", "n3")),
                   "old-cib-returns": old_cib_returns,
                   "early-grant-of-former-setup": early_grant_of_former_setup,
                   "older-cib-after-leave": older_cib_after_leave,
                   "resource-after-interrupted-leave": resource_after_interrupted_leave,
                   "older-cib-after-upgrade": older_cib_after_upgrade,
                   "resumed-under-older-cib": resumed_under_older_cib,
                   "older-cib-after-interruption": older_cib_after_interruption}))
