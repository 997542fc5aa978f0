#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A former primary comes back with records that nobody acknowledged (P6-S1,
P6-S2): refused as candidate, `vouch rejoin` names what it discards and refuses
where authority may be, and afterwards the node is admitted under a new
incarnation. Once by a rewind, once by a copy. A delayed standby is rewound too."""
import json
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import elsewhere  # noqa: E402
from anew import PGDATA  # noqa: E402
from labtest import lab, main  # noqa: E402
from secrets_watch import Watch  # noqa: E402
from standbys import FUNCTIONS, SWAP_FAILS, ban, diverge, everybody_counts, incarnation, members, rejoin, stopped  # noqa: E402

NODES = ("n1", "n2", "n3")
KEPT = "/var/lib/postgresql/copies/kept"


def configured_alone(it):
    """n1 is cut off, and somebody restores a configuration there: of all copies its has most changes. Few commands: the
    others have n1's power cut within moments."""
    it.on("n1", "crm_attribute", "--type", "crm_config", "--name", "no-quorum-policy", "--update", "freeze")
    it.run("isolate", "n1", "--only", "corosync")
    done = it.on("n1", "sh", "-c", "cibadmin --query | sed '1s/ epoch=\"[0-9]*\"/ epoch=\"60\"/' >/tmp/restored; "
                                   "cibadmin --replace --xml-file /tmp/restored; cibadmin --query | head -n 1", check=False)
    return max([int(number) for number in re.findall(r' epoch="(\d+)"', done.stdout)], default=0)


def changes(it, node):
    """How often the configuration was changed, as a node has it, and the epochs that it names."""
    text = it.on(node, "cibadmin", "--query").stdout
    return int(re.search(r' epoch="(\d+)"', text).group(1)), sorted(map(int, re.findall(r'id="vouch-pgsql-grant-(\d+)"', text)))


def grant_stands(report, it, new, more):
    """What was granted where there is quorum is not taken back by one who comes with more changes (P6-A1)."""
    wanted = int(it.sql(new, "select max(epoch) from pg_vouch.epoch"))
    seen = {node: changes(it, node) for node in NODES}
    report.check("rejoin: by copy: n1 came back with more changes of the configuration than the others had", more, seen)
    report.check("rejoin: by copy: the grant of the epoch that began meanwhile stands, on every node (P6-A1)",
                 all(wanted in grants for _, grants in seen.values()), (wanted, seen))


def refusals(report, it, name, new):
    it.on("n1", "install", "-d", "-o", "postgres", os.path.dirname(KEPT))
    before = it.on("n1", "sh", "-c", "cd %s && ls -l --time-style=full-iso global base" % PGDATA).stdout
    it.on("n1", "nft", "add", "table", "inet", "test")
    it.on("n1", "nft", "add chain inet test out { type filter hook output priority 0; }")
    it.on("n1", "nft", "add rule inet test out tcp dport 5432 ip daddr 10.86.0.0/24 drop", check=False)
    done = rejoin(it, "--quiet", "--yes")
    it.on("n1", "nft", "delete", "table", "inet", "test")
    report.check("rejoin: %s: without a reachable primary it refuses" % name,
                 done.returncode == 1 and "No other member responds as the primary" in done.stderr, done.stderr)
    done = it.on(new, "vouch", "--quiet", "--yes", "rejoin", check=False)
    report.check("rejoin: %s: on the primary it refuses" % name, done.returncode == 1 and "P6-A1" in done.stderr,
                 done.stderr)
    done = rejoin(it, "--quiet")
    report.check("rejoin: %s: where nobody can be asked it wants --yes" % name, done.returncode == 2, done.stderr)
    after = it.on("n1", "sh", "-c", "cd %s && ls -l --time-style=full-iso global base" % PGDATA).stdout
    report.check("rejoin: %s: a refusal changes nothing" % name, before == after, after)


def dry_run(report, it, name, how):
    done = rejoin(it, "--quiet", "--output-as=json", "--dry-run")
    plan = json.loads(done.stdout)
    report.check("rejoin: %s: --dry-run names fork, bytes, records and commits" % name,
                 plan["result"] == "dry run" and plan["discarded_bytes"] > 0 and plan["discarded_records"] >= 5 and
                 plan["discarded_commits"] >= 6 and plan["fork"].count("/") == 1, plan)
    report.check("rejoin: %s: it would go by %s" % (name, how), plan["how"].startswith(how), plan)
    print("# %s: %s" % (name, json.dumps(plan)), flush=True)


def back(report, it, name, new, old_incarnation):
    it.on(new, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n1")
    it.wait_for("n1 is admitted and counts", lambda: members(it, new)["n1"], 120)
    report.check("rejoin: %s: n1 is admitted under a new incarnation" % name,
                 incarnation(it, "n1", new) not in ("", old_incarnation), old_incarnation)
    report.check("rejoin: %s: what nobody acknowledged is gone, what was acknowledged is there" % name,
                 it.sql("n1", "select count(*) filter (where client = 90), count(*) filter (where client = 7) from acked")
                 == "0|100", it.sql("n1", "select client, count(*) from acked group by 1"))
    it.on("n1", "test", "-d", KEPT + "/pg_wal")
    elsewhere.is_elsewhere(report, it, "n1")
    # It is a full member again: it alone may acknowledge, and be promoted.
    it.run("power", "off", new)
    it.wait_for("somebody is promoted again", lambda: it.promoted() not in (None, new), 120)
    report.check("rejoin: %s: the next failover counts on it" % name, it.verdict(it.promoted())["decision"] == "permit",
                 it.verdict(it.promoted())["why"])


KILLED = """
vouch --quiet --yes --keep=%s rejoin & rejoin=$!
while kill -0 $rejoin 2>/dev/null && ! pgrep -x pg_basebackup >/dev/null; do :; done
kill -9 $rejoin; wait $rejoin
"""


def cut_off(report, it):
    """Killed in its midst: nothing of it goes on, the old directory is intact, and a second run completes the rejoin."""
    done = it.on("n1", "sh", "-c", KILLED % KEPT, check=False, timeout=150)
    report.check("rejoin: by copy: it was killed in its midst", done.returncode == 137, done.stderr)
    it.wait_for("the copy ends with it", lambda: it.on("n1", "pgrep", "-x", "pg_basebackup", check=False).returncode == 1, 30)
    plan = planned(it)
    report.check("rejoin: by copy: the old data directory still has its commits (P6-S1)", plan.get("discarded_commits", 0) >= 6, plan)
    it.on("n1", "install", "-D", "/dev/null", PGDATA + "/of-root/file")
    done = rejoin(it, "--yes", "--keep=" + KEPT)
    report.check("rejoin: by copy: a file that cannot be removed is found first",
                 "of-root" in done.stderr and "Nothing was changed" in done.stderr, done.stderr)
    it.on("n1", "rm", "-r", PGDATA + "/of-root")
    done = it.on("n1", *SWAP_FAILS, "vouch", "--yes", "--keep=" + KEPT, "rejoin", check=False, timeout=150)
    report.check("rejoin: by copy: it says how far the copy is", " kB (100%)" in done.stderr, done.stderr)
    report.check("rejoin: by copy: an error interrupts the swap", "could not rename" in done.stderr.lower(), done.stderr)
    done = it.on("n1", "crm_resource", "--resource", "pgsql", "--force-start", check=False, timeout=120)
    report.check("rejoin: by copy: no server is started on what is left (P6-S1)", done.returncode != 0 and stopped(it, "n1"),
                 done.stdout + done.stderr)


def control(it, directory):
    return it.on("n1", "md5sum", directory + "/global/pg_control").stdout.split()[0]


def is_named(report, it, new):
    """Whoever looks is told who cannot follow, and what to type."""
    seen = json.loads(it.on(new, "vouch", "--output-as=json", "status").stdout)
    parted = {m["name"]: m.get("parted_from") for m in seen["members"]}
    report.check("rejoin: by copy: status names n1, and nobody else", parted == {n: new if n == "n1" else None for n in NODES},
                 seen["members"])
    text = it.on(new, "vouch", "status", "--proof").stdout
    report.check("rejoin: by copy: status says what to type", "n1 has diverged from %s" % new in text and
                 "On that node, run: vouch rejoin" in text, text)
    told = it.on(new, "vouch", "--quiet", "--output-as=json", "doctor", check=False).stdout
    report.check("rejoin: by copy: doctor says so as well", '"diverged"' in told, told)


def acknowledges_nothing(report, it, new):
    """n1's server runs and asks the primary for its log again and again. Its log ends beyond where the branches part,
    which must not pass for an acknowledgement of what the new primary has at the same position."""
    other = next(n for n in NODES if n not in ("n1", new))
    it.on(other, "pkill", "-STOP", "-f", "postgres:.*walreceiver")
    done = it.on(new, "timeout", "10", "runuser", "-u", "postgres", "--", "psql", "-XAtqd", "postgres", "-c",
                 "insert into acked values (91, 1)", check=False)
    report.check("rejoin: by copy: a diverged node acknowledges nothing (P6-S1)", done.returncode == 124,
                 "the commit was acknowledged")
    it.on(other, "pkill", "-CONT", "-f", "postgres:.*walreceiver")


def planned(it):
    return json.loads(rejoin(it, "--quiet", "--output-as=json", "--dry-run").stdout)


def not_kept(report, it, new):
    """A rewound server replays the log from the fork on. It would never start where the primary has not kept that."""
    for function in FUNCTIONS:
        it.sql(new, "grant execute on function pg_catalog.%s to vouch" % function)
    plan = planned(it)
    report.check("rejoin: by copy: with the rights it could be rewound", plan["how"] == "rewind", plan)
    it.sql(new, "alter system set wal_keep_size = 0")
    it.sql(new, "select pg_reload_conf()")

    def is_gone():
        it.sql(new, "select pg_drop_replication_slot(slot_name) from pg_replication_slots where slot_name = 'vouch_n1'")
        it.sql(new, "select pg_logical_emit_message(false, 'test', 'more'), pg_switch_wal()")
        it.sql(new, "checkpoint")
        return it.sql(new, "select min(substr(name, 9)) > substr(pg_walfile_name('%s'), 9) from pg_ls_waldir() "
                           "where length(name) = 24" % plan["fork"]) == "t"

    it.wait_for("the primary has recycled its log since the fork", is_gone, 60)
    plan = planned(it)
    report.check("rejoin: by copy: it is copied where the primary has not kept its log since the fork (P6-S1)",
                 plan["how"].startswith("copy: the primary no longer has the WAL since " + plan["fork"]), plan)


def by_rewind(report):
    with lab("rw", "--passwords") as it:
        secrets = Watch(it)
        for function in FUNCTIONS:
            it.sql("n1", "grant execute on function pg_catalog.%s to vouch" % function)
        old = incarnation(it, "n1", "n1")
        elsewhere.tablespace_make(it, NODES, "n1")
        new, _ = diverge(it)
        ban(it, new)
        it.run("power", "on", "n1")
        it.wait_for("n1 is back", lambda: "n1" in it.on("n1", "crm_mon", "-1").stdout and
                    it.on("n1", "crm_mon", "-1", "--output-as=xml").stdout.count('online="true"') == 3, 120)
        elsewhere.move(it, "n1")
        refusals(report, it, "by rewind", new)
        dry_run(report, it, "by rewind", "rewind")
        it.on("n1", "runuser", "-u", "postgres", "--", "mkdir", KEPT + ".vouch-incomplete")
        done = rejoin(it, "--yes", "--keep=" + KEPT)
        report.check("rejoin: by rewind: the plan names the incomplete copy that is removed",
                     "removes the incomplete copy in %s.vouch-incomplete" % KEPT in " ".join(done.stderr.split()), done.stderr)
        report.check("rejoin: by rewind: done", done.returncode == 0 and "n1 can replicate from" in done.stdout,
                     done.stdout + done.stderr)
        report.check("rejoin: by rewind: it said what is discarded",
                     "This discards" in done.stderr and " commit" in done.stderr, done.stderr)
        elsewhere.is_kept(report, it, "n1", KEPT)
        back(report, it, "by rewind", new, old)
        secrets.tell(report, "by rewind", NODES)


def by_copy(report):
    with lab("rc", "--passwords") as it:
        secrets = Watch(it)
        old = incarnation(it, "n1", "n1")
        elsewhere.tablespace_make(it, NODES, "n1")
        new, alone = diverge(it, configured_alone)
        more = alone > changes(it, new)[0]
        it.run("power", "on", "n1")
        it.wait_for("n1 runs again", lambda: "accepts no connections" in it.on("n1", "vouch", "health", check=False).stdout, 120)
        grant_stands(report, it, new, more)
        _, verdict = it.asked("n1")
        report.check("rejoin: by copy: n1 is refused as candidate", verdict["decision"] == "veto", verdict["why"])
        is_named(report, it, new)
        acknowledges_nothing(report, it, new)
        dry_run(report, it, "by copy, while its server runs", "copy")
        report.check("rejoin: by copy: that server is left as it is",
                     "accepts no connections" in it.on("n1", "vouch", "health", check=False).stdout)
        ban(it, new)
        it.wait_for("n1 is stopped", lambda: stopped(it, "n1"), 60)
        text = it.on("n1", "vouch", "status", "--proof").stdout
        report.check("rejoin: by copy: status says what is survived where no server runs, too",
                     "survives, by the contract of the newest grant (epoch 3 to %s): a failure of the primary alone" % new
                     in text, text)
        dry_run(report, it, "by copy", "copy")
        not_kept(report, it, new)
        elsewhere.move(it, "n1")
        elsewhere.refuses(report, it, "n1")
        elsewhere.made_since(report, it, "n1", new, [n for n in NODES if n != "n1"])
        it.on("n1", "install", "-d", "-o", "postgres", os.path.dirname(KEPT))
        before = control(it, PGDATA)
        cut_off(report, it)
        done = rejoin(it, "--yes")
        report.check("rejoin: by copy: done", done.returncode == 0, done.stdout + done.stderr)
        report.check("rejoin: by copy: what is kept is the directory as it was", control(it, KEPT) == before != control(it, PGDATA),
                     before)
        back(report, it, "by copy", new, old)
        secrets.tell(report, "by copy", NODES)


def delayed(report):
    """n3 has received WAL that the next primary lacks, and has replayed none of it. That WAL has no commit, so no report replays it."""
    with lab("rd") as it:
        for function in FUNCTIONS:
            it.sql("n1", "grant execute on function pg_catalog.%s to vouch" % function)
        everybody_counts(it)
        it.contract_set("n1", "--k=2")
        it.sql("n3", "alter system set recovery_min_apply_delay = '1h'")
        it.sql("n3", "select pg_reload_conf()")
        it.sql("n1", "insert into acked select 7, g from generate_series(1, 100) g")
        it.block("n2", "n1")
        it.sql("n1", "begin; insert into acked select 90, g from generate_series(1, 2000) g; rollback")
        end = it.sql("n1", "select pg_current_wal_insert_lsn()")
        it.sql("n1", "checkpoint")
        it.wait_for("n3 has received it", lambda: it.sql("n3", "select pg_last_wal_receive_lsn() >= '%s'" % end) == "t")
        it.on("n2", "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", "n3")
        it.wait_for("n3 is stopped", lambda: stopped(it, "n3"))
        it.run("power", "off", "n1")
        it.run("wait", "promoted", "--not", "n1", "--timeout", "120", timeout=150)
        it.unblock("n2")
        done = it.on("n3", "vouch", "--yes", "rejoin", check=False, timeout=300)
        report.check("rejoin: delayed: pg_rewind rewinds a standby that has not replayed its diverged WAL",
                     done.returncode == 0 and "discards 0 commits" in done.stderr and "pg_rewind: Done!" in done.stderr, done.stderr)
        it.on("n3", "sed", "-i", "/recovery_min_apply_delay/d", PGDATA + "/postgresql.auto.conf")
        it.on("n2", "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n3")
        report.check("rejoin: delayed: n3 streams again, and has the acknowledged rows", it.becomes(
            lambda: it.streaming("n2") == 1 and it.sql("n3", "select count(*) from acked where client in (7, 90)") == "100"))


if __name__ == "__main__":
    sys.exit(main({"by-rewind": by_rewind, "by-copy": by_copy, "delayed": delayed}))
