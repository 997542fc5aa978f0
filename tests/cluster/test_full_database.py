#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A database that has an item of every kind goes through setup, join, switchover, failover, rejoin, restart, a major upgrade,
its way back, and leave. After each step its dump and its inventory are as before, except for the items that the plan named,
pg_amcheck finds nothing, and its clients still work. A step that loses data must have refused --yes alone."""
import concurrent.futures
import contextlib
import functools
import json
import os
import re
import sys
import tempfile
import threading
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import advisory  # noqa: E402
import fresh  # noqa: E402
import full_database as full  # noqa: E402
from fresh import MAJOR, NODES  # noqa: E402
from full_compare import (DATA_KINDS, DISK_KINDS, FILE_KINDS, NODE_KINDS, REPLICATED_KINDS, SERVICE_KINDS,  # noqa: E402
                          differences, is_named, is_vouchs, names, section_of)
from labtest import Failed, lab, main  # noqa: E402
from major import stage  # noqa: E402
from signing import sign  # noqa: E402

# The inventory's kinds that a copy of the primary has as well. Slots stay on their node, and so does a mount.
COPIED_KINDS = (NODE_KINDS - {"slot", "mount", "manager"}) | REPLICATED_KINDS


class State:
    """The inventories of the nodes at one time. The primary's has the dump."""

    def __init__(self, db, nodes, dumped=()):
        self.primary = db.primary
        with concurrent.futures.ThreadPoolExecutor() as pool:
            self.nodes = dict(zip(nodes, pool.map(lambda node: db.inventory(node, node == db.primary or node in dumped), nodes)))
        self.service = self.nodes[self.primary]
        if not any(kind == "dump" for kind, _ in self.service):
            raise Failed("the primary %s accepts no connections" % self.primary)

    def changes(self, after, skipped=()):
        """Maps each difference to the places that have it."""
        found = {}
        views = [("the primary", self.service, after.service, SERVICE_KINDS)]
        for node in sorted(self.nodes.keys() & after.nodes.keys()):
            old, new = self.nodes[node], after.nodes[node]
            both_run = all(any(kind == "setting" for kind, _ in one) for one in (old, new))
            views.append((node, old, new, DISK_KINDS if node in skipped else NODE_KINDS if both_run else FILE_KINDS))
        for place, old, new, kinds in views:
            for difference in differences(old, new, kinds):
                if place not in skipped or difference.old is not None:
                    found.setdefault(difference, []).append(place)
        return found

    def has_lost(self, difference):
        """Returns true if the difference that led to this state is a loss of data. A logical slot holds unread changes."""
        if difference.kind == "slot" and (difference.old or "").startswith("logical"):
            return not any(("slot", difference.key) in inventory for inventory in self.nodes.values())
        return difference.kind in DATA_KINDS


class Journey:
    def __init__(self, report, db):
        self.whole_report, self.db, self.it = report, db, db.it
        self.began = time.monotonic()
        self.members = ["n1"]  # the nodes that run a server of this database
        self.powered = list(NODES)
        self.step = self.marker = self.plan = self.setup_plan = self.token = ""
        self.before = self.original = self.before_failover = self.before_upgrade = None
        self.is_confirmed = False

    @property
    def report(self):
        return self.whole_report.about(self.step)

    def probe(self, what, probe):
        try:
            return self.report.no_problem(what, probe())
        except Failed as error:
            return self.report.no_problem(what, error)

    def begin(self, step, prepares=True):
        print("# %s begins after %d s" % (step, time.monotonic() - self.began), flush=True)
        self.step, self.plan, self.is_confirmed = step, "", False
        self.db.restock()
        self.marker = self.db.marker_write()
        if prepares:
            self.db.prepare(self.marker)
        self.before = State(self.db, self.powered)

    def vouch(self, node, words, keys=""):
        """Returns the exit code, and all that the command printed. The way back needs a terminal, on which `keys` are entered."""
        if "back" in words:
            done = sign(self.it, node, "vouch " + " ".join(words), node, ahead=keys)
        else:
            done = fresh.fed(self.it, node, *words, secret=self.token)
        text = done.stderr + done.stdout
        print("# on %s: vouch %s: exit %d" % (node, " ".join(words), done.returncode))
        for line in text.splitlines():
            if line.strip() and not re.search(r" ok$|^vouch: +(-+$|\d+/\d+ kB)", line):
                print("#     " + line, flush=True)
        return done.returncode, text

    def footprint(self):
        return [self.db.shell(node, "find /etc/postgresql /etc/vouch -type f -printf '%p %i %T@\\n' | sort; ls /var/lib/postgresql/*; "
                                    "head -qn 1 /var/lib/postgresql/*/main/postmaster.pid 2>&1 || true") for node in self.powered] + [
            self.it.on(self.db.primary, "cibadmin", "--query", "--scope", "resources").stdout]

    def check_untouched(self, what, footprint):
        found = [str(difference) for difference in self.before.changes(State(self.db, self.powered))]
        found += ["%s became %s" % (set(old.split("\n")) - set(new.split("\n")), set(new.split("\n")) - set(old.split("\n")))
                  for old, new in zip(footprint, self.footprint()) if old != new]
        self.report.no_problem(what + " changes nothing", found)

    def plan_print(self, node, words):
        """Runs the command so that it cannot act. Returns its exit code, or 0 if it has got as far as its question."""
        if "back" in words:
            code, self.plan = self.vouch(node, words, keys="no\n")
            return 0 if "to continue: " in self.plan else code or 3
        if words[0] in ("switchover", "restart"):
            # These have no --dry-run. Without a terminal they print their plan, and stop at the question.
            code, self.plan = self.vouch(node, words)
            return 0 if code == 2 or "--discard=" in self.plan else code or 3
        code, self.plan = self.vouch(node, [*words, "--dry-run"])
        return code

    def plan_read(self, node, words, remedies):
        """The command may refuse an item that has a remedy. Returns the refused items, and whether it showed a plan in the end."""
        refused = []
        while True:
            footprint = self.footprint()
            code = self.plan_print(node, words)
            if code == 0:
                return refused, True
            named = [name for name in remedies if name not in refused and names(self.plan, name)]
            if code != 1 or not named:
                self.report.no_problem("the command shows its plan", "exit %d: %s" % (code, self.plan[-600:]))
                return refused, False
            self.check_untouched("the refusal of " + ", ".join(named), footprint)
            refused += named
            for name in named:
                remedies[name]()
            self.before = State(self.db, self.powered)

    def act(self, node, words):
        """Runs the command with --yes, and again with the --discard that it asks for. Returns its output if it succeeded."""
        footprint = self.footprint()
        code, text = self.vouch(node, [*words, "--yes"])
        option = re.search(r"--discard=[a-z,-]*[a-z]", text)
        if code != 0 and option:
            self.report.no_problem("--yes alone is refused with exit code 1", code != 1 and code)
            self.check_untouched("--yes alone", footprint)
            self.is_confirmed = True
            code, text = self.vouch(node, [*words, "--yes", option[0]])
        elif "This destroys data" in self.plan:
            self.report.no_problem("--yes alone is refused", "exit %d" % code)
        return text if self.report.no_problem("the command succeeds", code != 0 and "exit %d: %s" % (code, text[-800:])) else None

    def command(self, node, *words, remedies=None):
        self.plan_read(node, words, remedies or {})
        return self.act(node, words)

    def settle(self, primary=None):
        def is_settled():
            self.db.primary = primary or self.it.promoted() or self.db.primary
            members = json.loads(self.it.on(self.db.primary, "vouch", "--output-as=json", "contract", "show").stdout)["members"]
            standbys = set(self.members) - {self.db.primary}
            return self.it.promoted() == self.db.primary and standbys <= {one["name"] for one in members if one["counts"]} and all(
                self.it.sql(node, "select status from pg_stat_wal_receiver") == "streaming" for node in standbys)

        self.it.wait_for("the primary has its synchronous standbys", is_settled)

    def judge(self, found, is_excused, what):
        unnamed = 0
        for difference, places in found.items():
            if is_excused(difference):
                print("# named: %s (%s)" % (difference, ", ".join(places)), flush=True)
            else:
                unnamed += 1
                self.report.no_problem("the plan did not name", "%s (%s)" % (difference, ", ".join(places)))
        if not unnamed:
            self.report.no_problem(what, "")

    def is_vouchs_setting(self, difference):
        """Returns true for a setting that the administrator has left at its default, and that setup announced vouch would set."""
        return (difference.kind == "setting" and ("setting", difference.key) not in self.original.service and
                all(value is None or value.endswith("from command line") for value in (difference.old, difference.new)) and
                names(self.setup_plan, difference.name))

    def end(self, copy=None, also_excused=lambda difference: False, may_lose_feed=False):
        """`copy` is a node that has got its data directory from the primary."""
        def is_excused(difference):
            return is_named(self.plan, difference) or also_excused(difference) or self.is_vouchs_setting(difference)

        if copy:
            position = self.db.sql("select pg_current_wal_flush_lsn()")
            self.it.wait_for(copy + " has replayed all", lambda: self.it.sql(copy, "select pg_last_wal_replay_lsn() >= '%s'" % position) == "t")
        after = State(self.db, self.powered, [copy])
        found = self.before.changes(after, skipped=[node for node in NODES if node not in self.members or (
            node == copy and self.step.startswith("join"))])
        self.judge(found, is_excused, "the dump and the inventory are as before, except for what the plan named")
        if copy:
            # A link that the node had before is its own, and has been compared above.
            own = {key for kind, key in self.before.nodes[copy] if kind == "link"}
            self.judge({one: [copy + " against the primary"] for one in differences(after.service, after.nodes[copy], COPIED_KINDS)
                        if not (one.kind == "link" and one.key in own)}, is_excused, "%s has what the primary has" % copy)
        lost = [difference.key for difference, places in found.items() if "the primary" in places and after.has_lost(difference)]
        self.report.no_problem("no data is lost without a confirmation of its own", not self.is_confirmed and lost)
        self.probe("pg_amcheck finds nothing", full.on_each([self.db.primary] + [copy] * bool(copy), self.db.corruption))
        self.clients_check(after, found, may_lose_feed)
        return after

    def clients_check(self, after, found, may_lose_feed):
        """An item that is gone has been judged as a difference. An item that is still there must work."""
        db = self.db
        if ("prepared transaction", full.PREPARED) in after.service:
            self.probe("the prepared transaction commits", lambda: db.prepared_problem(self.marker))
        if ("slot", full.LOGICAL_SLOT) in after.service:
            if self.is_confirmed and names(section_of(self.plan, "This destroys data"), full.LOGICAL_SLOT):
                self.probe("the logical slot decodes a new change", lambda: db.slot_problem(db.marker_write()))
            else:
                self.probe("the logical slot has its unread change", lambda: db.slot_problem(self.marker))
        if ("slot", full.PHYSICAL_SLOT) in after.service:
            self.probe("pg_receivewal gets WAL", db.receiver_problem)
        for what, probe in db.probes(self.members):
            self.probe(what, probe)
        if may_lose_feed or any(difference.kind == "subscription" for difference in found) or not self.probe(
                "the subscription receives every row once", db.subscription_problem):
            db.subscribe()

    def setup(self):
        self.begin("setup")
        self.original = self.before
        self.report.no_problem("the inventory has an item of every kind", (SERVICE_KINDS | DISK_KINDS) - {kind for kind, _ in self.before.service})
        text = self.command("n1", "setup")
        self.setup_plan = self.plan
        tokens = re.findall(r"\b[0-9A-Za-z]{5}(?:-[0-9A-Za-z]{5}){3}\b", text or self.vouch("n1", ["setup", "--invite", "--yes"])[1])
        if not tokens:
            raise Failed("vouch setup printed no join token")
        self.token = tokens[-1]
        warned = [name for name in (full.SUBSCRIPTION, full.ASYNCHRONOUS_FUNCTION) if names(section_of(self.plan, "Warning"), name)]
        self.report.check("the plan warns only of the writer that waits for no standby", warned == [full.ASYNCHRONOUS_FUNCTION], self.plan)
        self.end()

    def join(self, node):
        def is_announced(difference):
            """The primary restarts under Pacemaker during a join, with the settings that setup's plan has named."""
            return difference.kind in ("setting", "synchronous client") and names(self.setup_plan, difference.name)

        self.begin("join " + node)
        words = ("join", "n1", "--token-file=-")
        remedies = {"%s/%s" % (fresh.ETC, name): functools.partial(self.db.files_copy, node, name) for name in full.NAMED_FILES}
        if self.command(node, *words, remedies={**remedies, full.MOUNT: lambda: self.db.mount_move(node)}) is None:
            self.db.files_copy(node, *full.NAMED_FILES)
            if self.act(node, words) is None:
                raise Failed("%s cannot join" % node)
        self.members.append(node)
        self.settle("n1")
        self.end(copy=node, also_excused=is_announced)

    def switchover(self):
        self.begin("switchover")
        self.command("n1", "switchover", "n2")
        self.settle("n2")
        self.end()

    def failover(self):
        """n2 loses its power with commits that no standby has."""
        self.begin("failover")
        self.before_failover = self.before
        # Nobody can be asked before a failover.
        self.plan, self.is_confirmed = section_of(self.setup_plan, "Warning"), True
        self.it.run("stall")
        self.db.sql("select %s(2000); select pg_sleep(1)" % full.ASYNCHRONOUS_FUNCTION)
        self.it.run("power", "off", "n2")
        self.it.run("heal")
        self.members.remove("n2")
        self.powered.remove("n2")
        self.settle()
        self.end()

    def rejoin(self):
        self.it.run("power", "on", "n2")
        self.powered = list(NODES)
        if ("mount", full.MOUNT) in self.before_failover.nodes["n2"]:
            self.db.mount("n2")
        self.it.wait_for("n2 has diverged", lambda: "n2" in self.it.parted(self.db.primary) and
                         "accepts no connections" in self.it.on("n2", "vouch", "health", check=False).stdout)
        self.begin("rejoin")
        self.command("n2", "rejoin", remedies={full.MOUNT: lambda: self.db.mount_move("n2")})
        self.report.no_problem("the plan names the table whose rows are discarded", not names(self.plan, "fast_log") and self.plan)
        # A diverged server accepts no connections. It still had the settings and slots that it had as the primary.
        self.before.nodes["n2"].update({key: item for key, item in self.before_failover.nodes["n2"].items() if key[0] not in FILE_KINDS})
        self.members = list(NODES)
        self.settle(self.db.primary)
        self.end(copy="n2")

    def restart(self):
        def started():
            return {self.db.sql("select pg_postmaster_start_time()", node=node) for node in NODES}

        self.begin("restart")
        earlier = started()
        self.command(self.db.primary, "restart")
        self.settle()
        self.report.no_problem("every server was restarted", earlier & started())
        self.end()

    @contextlib.contextmanager
    def agents_hurried(self):
        """An agent checks for a request of the upgrade once a minute, unless this file is missing."""
        def hurry():
            while not over.wait(2):
                for node in NODES:
                    self.it.on(node, "sh", "-c", advisory.MINUTE_END, check=False)

        over = threading.Event()
        thread = threading.Thread(target=hurry)
        thread.start()
        try:
            yield
        finally:
            over.set()
            thread.join()

    def upgrade(self):
        def commit():
            self.probe("the prepared transaction commits", lambda: db.prepared_problem(self.marker))

        def tablespace_drop():
            db.sql('alter table cold set tablespace pg_default; drop tablespace "%s"' % full.TABLESPACE)

        db, words = self.db, ("upgrade-postgresql", full.NEW_MAJOR)
        remedies = {full.PREPARED: commit, full.TABLESPACE: tablespace_drop, full.MOUNT: lambda: [db.mount_move(node) for node in NODES]}
        self.begin("upgrade")
        with self.agents_hurried():
            refused, has_plan = self.plan_read(db.primary, words, remedies)
            self.report.no_problem("the prepared transaction is refused by name", full.PREPARED not in refused and self.plan)
            if full.PREPARED not in refused or not has_plan:
                # That has been reported. Without these two items the remaining steps can still be tested.
                for name in {full.PREPARED, full.TABLESPACE} - set(refused):
                    remedies[name]()
                self.before = State(db, NODES)
                self.plan_read(db.primary, words, {})
            self.before_upgrade = (self.before, self.marker)
            self.report.no_problem("the plan names the new data directory", not names(self.plan, "/var/lib/postgresql/%s/main" % full.NEW_MAJOR))
            self.act(db.primary, words)
            self.settle(db.primary)
        self.version_check(full.NEW_MAJOR)
        # The plan lists only the primary's mount points; see major-upgrade.md. Only n1 still has one, and either standby may have won the failover.
        self.end(also_excused=lambda difference: difference.kind == "mount" and db.primary != "n1")

    def version_check(self, major):
        self.db.major = major
        versions = {self.db.sql("show server_version", node=node).split(".")[0] for node in NODES}
        if not self.report.no_problem("every server runs version " + major, versions != {major} and versions):
            raise Failed("%s has not happened" % self.step)

    def back(self):
        """The way back returns to the database as it was before the upgrade."""
        self.begin("back", prepares=False)
        words = ("upgrade-postgresql", "back", "--reason=test")
        with self.agents_hurried():
            self.plan_read(self.db.primary, words, {})
            self.act(self.db.primary, words)
            self.settle(self.db.primary)
        self.version_check(MAJOR)
        self.before, self.marker = self.before_upgrade
        # The publisher does not send again what the new version has confirmed.
        self.end(may_lose_feed=names(self.plan, full.SUBSCRIPTION))

    def leave(self):
        def is_restored(difference):
            return difference.new == self.original.service.get((difference.kind, difference.key), (None, None))[1] and (
                difference.kind in ("setting", "manager", "synchronous client"))

        self.begin("leave")
        self.command(self.db.primary, "leave")
        plans, self.members = [self.plan], [self.db.primary]
        for node in sorted(set(NODES) - {self.db.primary}):
            plans.append(self.vouch(node, ["leave", "--dry-run"])[1])
            code, text = self.vouch(node, ["leave", "--yes"])
            self.report.no_problem("the command succeeds on " + node, code != 0 and text)
        self.plan = "\n".join(plans)
        after = self.end(also_excused=is_restored)
        self.report.no_problem("nothing of vouch is left in the database", [key for key in after.service if is_vouchs(*key) and key[0] != "file"])

    def control(self):
        """The positive control: damages one item of each kind, which the comparison and the probes have to notice."""
        db = self.db
        self.begin("control")
        db.sql(DAMAGE_SQL.format(prepared=full.literal(full.PREPARED), subscription=full.SUBSCRIPTION, slot=full.LOGICAL_SLOT))
        db.shell(db.primary, DAMAGE_FILES, fresh.ETC, fresh.PGDATA)
        db.sql("select pg_reload_conf(); select pg_sleep(1)")
        found = self.before.changes(State(db, self.powered))
        self.report.no_problem("the comparison finds a difference of every kind", (SERVICE_KINDS | DISK_KINDS) - {one.kind for one in found})
        plan = 'This changes work_mem, cdc_reader_2, my_etl origin and "session ""cache"" ü".'
        excused = {one.name for one in found if is_named(plan, one)}
        self.report.no_problem("a plan excuses only the items that it names", excused != {"work_mem", 'session "cache" ü'} and excused)
        self.report.no_problem("pg_amcheck finds a damaged index", "lacks matching index tuple" not in db.corruption(db.primary))
        self.report.no_problem("a refused login is noticed", not db.login_problem(db.primary))
        self.report.no_problem("a file that the group cannot read is noticed", not db.group_problem(db.primary))


DAMAGE_SQL = '''
set synchronous_commit = local;
rollback prepared {prepared};
select pg_drop_replication_slot('{slot}'), pg_replication_origin_drop('etl origin');
alter subscription "{subscription}" disable;
alter publication "all events" set (publish = 'insert');
alter system set work_mem = '8MB';
alter system set synchronous_standby_names = '';
alter role barman noreplication;
alter role "Zoë" reset statement_timeout;
alter database legacy owner to barman;
set allow_in_place_tablespaces = on;
create tablespace other location '';
drop extension pg_stat_statements;
drop sequence ticket_numbers;
delete from "Sales é"."session ""cache"" ü" where id = 1;
delete from cold where id = 1;
create or replace function folded(text) returns text language plpgsql immutable as 'begin return upper($1); end';
'''
DAMAGE_FILES = """cd "$1"; echo nobody >admins; echo 'staff root barman' >pg_ident.conf; echo disabled >start.conf
cd "$2"; chmod 700 .; ln -s /tmp extra; mount -t tmpfs none pg_snapshots"""


def whole_life(report):
    with tempfile.TemporaryDirectory(prefix="vouch-archive-", dir="/var/tmp") as shared, \
            lab("full", "--no-database", "--frugal", stage=stage("stage-full")) as it:
        db = full.Database(it, shared)
        journey = Journey(report, db)
        db.create()
        journey.setup()
        journey.join("n2")
        journey.join("n3")
        journey.switchover()
        journey.failover()
        journey.rejoin()
        journey.restart()
        journey.upgrade()
        journey.back()
        journey.leave()
        journey.control()
        print("# all steps took %d s" % (time.monotonic() - journey.began), flush=True)


if __name__ == "__main__":
    sys.exit(main({"whole_life": whole_life}))
