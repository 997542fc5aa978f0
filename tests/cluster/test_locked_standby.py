#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3: standbys that have replayed a lock on a catalog start, testify, and are promoted. VOUCH_CATALOGS can list other relations."""
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from batch_job import NODES, commit  # noqa: E402
from labtest import lab, main  # noqa: E402
from standbys import everybody_counts, stopped  # noqa: E402

# The first switch loads the catalogs that the second one needs. That one sends the lock to the standbys.
JOB = """select pg_switch_wal(); begin; lock %s;
select pg_switch_wal();
\\! touch /tmp/locked; while [ -e /tmp/locked ]; do sleep 0.1; done
commit;
\\! touch /tmp/committed
"""


def job_reaches(it, node, step):
    it.wait_for("the job has " + step, lambda: it.on(node, "test", "-e", "/tmp/" + step, check=False).returncode == 0)


def lock(it, primary, relation):
    it.on(primary, "sh", "-c", 'rm -f /tmp/locked /tmp/committed; printf %s "$0" | setsid -f runuser -u postgres -- psql -Xq >/dev/null 2>&1', JOB % relation)
    job_reaches(it, primary, "locked")
    time.sleep(1)


def takes_over(report, it, name, lost, rows):
    began = time.monotonic()
    it.wait_for("there is a new primary", lambda: it.promoted() not in (None, lost))
    print("# %s: promoted after %.0f s" % (name, time.monotonic() - began), flush=True)
    primary = it.promoted()
    report.check(name + ": a standby takes over with every commit", int(commit(it, primary)) == int(rows) + 1, primary)
    it.run("power", "on", lost)
    report.check(name + ": the other nodes stream, accept queries, and have no waiting logins", it.becomes(lambda: it.streaming(primary) == 2 and all(
        it.sql(node, "select 1") and it.on(node, "pgrep", "-f", "^postgres: .*n waiting|startup waiting *$", check=False).returncode for node in NODES)))


def held(report, it, relation):
    """The primary is lost while it holds the lock."""
    primary = it.promoted()
    rows = commit(it, primary)
    lock(it, primary, relation)
    it.run("power", "off", primary)
    takes_over(report, it, relation + " stays locked", primary, rows)


def changed(report, it, relation):
    """The standbys have applied a contract that is not on their command lines."""
    primary = it.promoted()
    for k in "21":
        it.contract_set(primary, "--k=" + k)
        it.wait_for("all servers have k=" + k, lambda k=k: all(it.sql(node, "show synchronous_standby_names").startswith("ANY " + k) for node in NODES))
    held(report, it, relation)


def missed(report, it, relation):
    """One standby loses its connection under the lock. The primary would not survive a longer lock on a shared catalog."""
    primary = it.promoted()
    behind = next(node for node in NODES if node != primary)
    lock(it, primary, relation)
    it.block(behind, primary)
    it.on(primary, "rm", "/tmp/locked")
    job_reaches(it, primary, "committed")
    rows = commit(it, primary)
    it.run("power", "off", primary)
    it.unblock(behind)
    takes_over(report, it, relation + " was released on one standby", primary, rows)


def released(report, it, relation):
    """One standby is stopped under the lock, and misses its end."""
    primary = it.promoted()
    absent, other = (node for node in NODES if node != primary)
    lock(it, primary, relation)
    it.on(other, "crm_standby", "--node", absent, "-v", "on")
    it.wait_for(absent + " is stopped", lambda: stopped(it, absent))
    it.on(primary, "rm", "/tmp/locked")
    job_reaches(it, primary, "committed")
    rows = commit(it, primary)
    it.run("power", "off", primary)
    it.on(other, "crm_standby", "--node", absent, "-v", "off")
    takes_over(report, it, relation + " was released", primary, rows)


def each(case, default):
    def run(report):
        with lab("lk", "--server-module", "on") as it:
            for relation in os.environ.get("VOUCH_CATALOGS", default).split():
                everybody_counts(it)
                case(report, it, relation)
    return run


if __name__ == "__main__":
    sys.exit(main({"held": each(held, "pg_class pg_authid pg_vouch.epoch"), "released": each(released, "pg_class"),
                   "missed": each(missed, "pg_authid"), "changed": each(changed, "pg_proc")}))
