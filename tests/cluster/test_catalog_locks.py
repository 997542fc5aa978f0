#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A waiting commit locks nobody out, whatever it has locked. The only standby is off.

usage: test_catalog_locks.py [--all] [maintenance] [advice] [standby] [link]

--all locks each catalog in turn, and VOUCH_CATALOGS can list other relations."""
import os
import re
import sys
import time
from typing import Callable

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, Report, lab, main  # noqa: E402
from policies import Pair  # noqa: E402

PSQL = "runuser -u postgres -- %spsql -XAtq" % PG_BIN
STARTED = "select pg_postmaster_start_time()"
CATALOGS = "select relname from pg_class where relkind = 'r' and relnamespace = 11 order by 1"


class Locked:
    def __init__(self, pair: Pair, report: Report) -> None:
        self.pair, self.it, self.report, self.rows = pair, pair.it, report, 0
        pair.whole()
        self.node = pair.primary()
        self.standby = "n2" if self.node == "n1" else "n1"
        self.it.sql(self.node, "create table t (i int)")

    def ban(self, action: str) -> None:
        self.it.on(self.node, "crm_resource", action, "--resource", "pgsql-clone", "--node", self.standby)

    def standby_stop(self) -> None:
        self.ban("--ban")
        self.pair.until("the standby is off", lambda: self.it.streaming(self.node) == 0)
        self.pair.idle(self.node)

    def restore(self) -> None:
        self.ban("--clear")
        self.pair.until("the standby streams", lambda: self.it.streaming(self.node) == 1)
        self.it.contract_set(self.node, "--k=1")

    def waiter(self) -> str:
        return str(self.it.on(self.node, "pgrep", "-f", "^postgres: .*COMMIT.* waiting for", check=False).stdout.strip())

    def commit(self, relation: str) -> str:
        """The module does not fail the agent's commit, so this one waits as if the standby had only just failed."""
        self.rows += 1
        self.it.on(self.node, "sh", "-c", "setsid %s application_name=vouch -c begin -c 'insert into t values (1)' -c 'lock %s' -c commit"
                   " >/dev/null 2>&1 &" % (PSQL, relation))
        return str(self.pair.until("the commit waits", self.waiter))

    def commits_go_on(self) -> bool:
        return bool(self.pair.until("commits go on", lambda: self.pair.commits(self.node))
                    and self.it.sql(self.node, "select count(*) from t") == str(self.rows))


def maintenance(one: Locked, relation: str) -> None:
    started = one.it.sql(one.node, STARTED)
    done = one.it.on(one.node, "sh", "-c", "%s -c 'vacuum full %s'" % (PSQL, relation), check=False)
    one.report.check(relation + ": VACUUM FULL fails, and names the cause", "exclusive lock on " + relation in done.stderr, done)
    one.it.contract_set(one.node, "--k=0")
    one.report.check(relation + ": commits go on without a restart",
                     one.commits_go_on() and one.it.sql(one.node, STARTED) == started)


def advice(one: Locked, relation: str) -> None:
    pid = one.commit(relation)
    status = one.pair.status(one.node)
    restart = "vouch restart " + one.node
    if restart in status:
        one.report.check(relation + ": status names the session and its command", re.search(r"process %s \(postgres .*COMMIT" % pid, status), status)
        one.it.on(one.node, "vouch", "--yes", *restart.split()[1:], timeout=300)
    one.report.check(relation + ": status is true", re.match(one.node + " is the primary, but commits (are|have been) blocked", status), status)
    status = one.pair.status(one.node) if restart in status else status
    one.report.check(relation + ": status advises a lower k", "vouch contract set --k=0" in status, status)
    one.it.contract_set(one.node, "--k=0")
    one.report.check(relation + ": the advice lets commits go on", one.commits_go_on())


def standby(one: Locked, relation: str) -> None:
    """A lock on pg_authid blocks replication logins too, so only the advised restart helps."""
    started = one.it.sql(one.node, STARTED)
    one.commit(relation)
    one.ban("--clear")
    if relation == "pg_authid":
        one.pair.until("the standby runs", lambda: one.it.runs(one.standby))
        one.it.on(one.node, "vouch", "--yes", "restart", one.node, timeout=300)
    one.report.check(relation + ": the standby's start lets commits go on, without a restart unless its login is blocked",
                     one.commits_go_on() and (relation == "pg_authid" or one.it.sql(one.node, STARTED) == started))


def link(one: Locked, relation: str) -> None:
    started = one.it.sql(one.node, STARTED)
    one.it.block(one.standby, one.node)
    one.it.sql(one.node, "select pg_terminate_backend(pid, 60000) from pg_stat_replication")
    one.it.on(one.standby, "pkill", "-f", "^postgres: .*walreceiver", check=False)
    one.commit(relation)
    one.it.unblock(one.standby)
    one.report.check(relation + ": the standby's reconnection lets commits go on, without a restart unless its login is blocked",
                     one.commits_go_on() and (relation == "pg_authid" or one.it.sql(one.node, STARTED) == started))


def each(case: Callable[[Locked, str], None], default: str) -> Callable[[Report], None]:
    def run(report: Report) -> None:
        with lab("cl", "--nodes", "2", "--frugal", "--server-module", "on") as it:
            one = Locked(Pair(it), report)
            chosen = os.environ.get("VOUCH_CATALOGS", default)
            for relation in (it.sql(one.node, CATALOGS) if chosen == "all" else chosen).split():
                began = time.monotonic()
                if case is not link:
                    one.standby_stop()
                case(one, relation)
                one.restore()
                print("# %s took %.0f s" % (relation, time.monotonic() - began), flush=True)
    return run


if __name__ == "__main__":
    if "--all" in sys.argv:
        sys.argv.remove("--all")
        os.environ["VOUCH_CATALOGS"] = "all"
    sys.exit(main({"maintenance": each(maintenance, "pg_proc"), "advice": each(advice, "pg_authid pg_class pg_largeobject pg_vouch.contract"),
                   "standby": each(standby, "pg_class pg_database pg_largeobject"), "link": each(link, "pg_class")}))
