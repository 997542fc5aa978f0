#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The primary loses power with its IPMI board, under load. With the recipe ipmi-watchdog.sh, clients write again without an
operator, and no commit is lost. `tests/campaign power-cut` times that. The same holds with the watchdog alone, and for a primary
that keeps running because its watchdog never fires (rule 850)."""
import json
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import power_cut  # noqa: E402
from labtest import PG_BIN, main  # noqa: E402


def logged(it, pattern):
    return [line for node in ("n2", "n3") for line in it.on(node, "grep", "-E", pattern, power_cut.LOG, check=False).stdout.splitlines()]


def recipe(report):
    with power_cut.loaded_cluster("pc") as it:
        starts = logged(it, "Result of start operation for fence-n1")
        print("# %s, load average %.1f" % (power_cut.cut(it), os.getloadavg()[0]))
        new, began = it.promoted(), time.monotonic()
        verdict = it.verdict(new)
        report.check("power-cut: the promotion rests on the watchdog", verdict["decision"] == "permit" and any(
            (f["rule"], f["outcome"], f["reason"]) == (330, "holds", "FENCED_WATCHDOG") for f in verdict["findings"]), verdict["why"])
        requests = logged(it, "Requesting fencing .* n1")
        report.check("power-cut: the first fencing succeeds", len(requests) == 1, requests)
        it.wait_for("the monitor of the dead device has failed", lambda: logged(it, "Setting fail-count-fence-n1#monitor"))
        it.on(new, "crm_resource", "--wait", timeout=300)
        report.check("power-cut: Pacemaker does not restart the dead device",
                     starts and logged(it, "Result of start operation for fence-n1") == starts, logged(it, "Result of .* fence-n1"))
        # 30 s after the request, Pacemaker 2.1.5 logs a timeout of the fencing that has already succeeded.
        history = it.on(new, "stonith_admin", "--history", "n1", "--output-as=xml").stdout
        report.check("power-cut: the fencing stays a success", 'status="success"' in history and 'status="failed"' not in history, history)
        report.check("power-cut: clients go on writing", power_cut.commits_after(it, began))
        complaint = power_cut.loss(it)
        report.check("power-cut: no acknowledged commit is lost", not complaint, complaint)


def never_fires(report):
    """Nothing on n1 can stop PostgreSQL. The clients reach that server all the time, and the standbys again after the promotion."""
    with power_cut.loaded_cluster("nf", "watchdog") as it:
        it.sql("n1", "create table probe (name text)")
        it.on("n1", "pkill", "-STOP", "-f", "^(/usr/lib/pacemaker/|/usr/libexec/pacemaker/|pacemakerd|postgresql worker)")
        it.run("isolate", "n1", "--only", "corosync")
        for node in ("n2", "n3"):
            it.block(node, "n1")
        it.wait_for("a standby is promoted", lambda: successor(it))
        new, began = successor(it), time.monotonic()
        for node in ("n2", "n3"):
            it.unblock(node)
        it.sql(new, "insert into probe values ('new')")
        report.check("never-fires: the former primary still runs, and its reads are outdated",
                     it.sql("n1", "select pg_is_in_recovery(), count(*) from probe") == "f|0")
        done = it.on("n1", "timeout", "--signal=INT", "--kill-after=3", "3", "setpriv", "--reuid", "postgres", PG_BIN + "psql", "-Xc",
                     "insert into probe values ('cancelled')", check=False)
        report.check("never-fires: a commit there blocks, also after a cancel", "Cancel" in done.stderr and "INSERT" not in done.stdout, done)
        report.check("never-fires: no standby stays connected to it", it.becomes(lambda: not it.connections("n1")))
        it.sql("n1", "set synchronous_commit = local; insert into probe values ('asynchronous')")
        report.check("never-fires: it acknowledges an asynchronous commit, which is lost", it.sql(new, "table probe") == "new")
        it.wait_for("clients commit", lambda: power_cut.commits_after(it, began))
        it.run("workload", "stop")
        counts = json.loads(it.run("verify", "--on", new, "--json", check=False).stdout)
        report.check("never-fires: no other acknowledged commit is lost", counts["acknowledged"] > 0 and counts["lost"] == 0, counts)


def successor(it):
    return next((node for node in ("n2", "n3") if it.sql(node, "select pg_is_in_recovery()") == "f"), None)


if __name__ == "__main__":
    sys.exit(main({"recipe": recipe, "never-fires": never_fires}))
