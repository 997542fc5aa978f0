#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The public interface is enough for a cluster manager. The hook and the C example are built from the installed header and
pkg-config file alone. With them and the Python example, three real nodes do a failover, a switchover, and a recovery from
a crash and from an interrupted promotion (P6-D2). No acknowledged commit is lost (P6-S1)."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, TOP, lab, main  # noqa: E402

PGDATA = "/var/lib/postgresql/vouch"
CONFIG = "/etc/vouch/pgsql.conf"
JOURNAL = "/var/lib/vouch/pgsql/journal"
NODES = ("n1", "n2", "n3")
SOURCES = {"hook.c": "agents/hook/main.c", "promote_node.c": "contrib/examples/promote_node.c",
           "libvouch.py": "contrib/examples/libvouch.py"}
# The process dies after the grant was recorded, and before the server is promoted.
INTERRUPTED = """import os, sys
sys.path.insert(0, "/root")
import libvouch
libvouch.Database(sys.argv[1], on_event=lambda event: event["event"].endswith("transition_started") and os._exit(9)).call("promote")
"""
IGNORING = """import signal, sys
sys.path.insert(0, "/root")
import libvouch
signal.signal(signal.SIGCHLD, signal.SIG_IGN)
sys.exit(libvouch.main(sys.argv[1:]))
"""
# Renames a field in each grant of a journal, and corrects the record's CRC-32C.
RENAME = """import sys
with open(sys.argv[1], "r+b") as file:
    lines = [line.split(b" ", 4) for line in file.read().splitlines()]
    for line in (line for line in lines if b'"type":"grant"' in line[4]):
        line[4], crc = line[4].replace(sys.argv[2].encode(), sys.argv[3].encode()), 0xffffffff
        for byte in line[1] + b" " + line[4]:
            crc ^= byte
            for _ in range(8):
                crc = crc >> 1 ^ 0x82f63b78 * (crc & 1)
        line[2] = b"%08x" % (crc ^ 0xffffffff)
    file.seek(0)
    file.writelines(b" ".join(line) + b"\\n" for line in lines)
"""


def build(it, node, name):
    done = it.on(node, "sh", "-c", "cd /root && cc -Wall -Wextra -Werror %s.c $(pkg-config --cflags --libs vouch) -o %s" %
                 (name, name), check=False)
    return done.returncode == 0 and not done.stderr, done.stderr


def call(it, node, function, *options):
    done = it.on(node, "python3", "/root/libvouch.py", CONFIG, function, *options, check=False, timeout=120)
    return done, json.loads(done.stdout or "{}")


def role(it, node, function):
    done, result = call(it, node, function)
    return result.get("role", done.stderr)


def is_primary(it, node):
    return it.sql(node, "select pg_is_in_recovery()") == "f"


def lead(it, primary, standbys):
    """Monitors each node until the standbys stream and are eligible. Then it commits a row."""
    def are_eligible():
        for node in (*standbys, primary):
            call(it, node, "monitor")
        members = call(it, primary, "status")[1]["members"]
        return it.streaming(primary) == len(standbys) and all(one["admitted"] for one in members if one["name"] in standbys)
    it.wait_for("the standbys follow " + primary, are_eligible)
    it.sql(primary, "insert into acked select 1, count(*) + 1 from acked")


def refusals(report, it):
    """The configuration file still names Pacemaker."""
    for function in ("demote", "recover", "stop"):
        done, _ = call(it, "n1", function)
        report.check("library: %s is refused where Pacemaker is the manager" % function,
                     done.returncode == 3 and "manager=none" in done.stderr and is_primary(it, "n1"), done)
    done, _ = call(it, "n1", "status", "--reason=none")
    report.check("library: an option that a function does not take is an error", done.returncode == 3 and
                 "not a valid option" in done.stderr, done)
    done = it.on("n1", "env", "PGHOSTADDR=127.0.0.1", "python3", "/root/libvouch.py", CONFIG, "check", check=False)
    report.check("library: an environment that redirects libpq is an error (P6-F1)", done.returncode == 3 and
                 "PGHOSTADDR" in done.stderr, done)


def begin(report, it):
    for node in NODES:
        it.on(node, "sh", "-c", "echo manager=none >>" + CONFIG)
    it.on("n1", "vouch", "--quiet", "adopt")
    for node in NODES:
        it.wait_for("the adoption reached " + node, lambda n=node: it.sql(n, "select count(*) from pg_vouch.epoch") == "1")
    for node in NODES:
        it.on(node, "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", PGDATA, "-w", "-m", "fast", "stop")
    roles = [role(it, node, "recover") for node in NODES]
    report.check("library: recover starts each server as a standby", roles == ["standby"] * 3, roles)
    done = it.on("n1", "/root/promote_node", CONFIG, "--reason=test", check=False)
    report.check("library: the C example promotes the last primary, and gets progress and events",
                 done.returncode == 0 and is_primary(it, "n1") and "progress: " in done.stdout and
                 'event: {"event":"replication.promotion.transition_completed"' in done.stdout, done)
    lead(it, "n1", ("n2", "n3"))
    report.check("library: recover leaves a healthy primary running", role(it, "n1", "recover") == "primary" and is_primary(it, "n1"))
    status, printed = call(it, "n2", "status")[1], json.loads(it.on("n2", "vouch", "status", "--output-as=json").stdout)
    report.check("library: the status is that of vouch status", list(status) == list(printed) and
                 status["authority"] == printed["authority"] and status["authority"]["holder"] == "n1", (status, printed))


def failover(report, it):
    it.on("n1", "pkill", "-KILL", "-u", "postgres", check=False)
    done, result = call(it, "n2", "check")
    report.check("library: a veto is a result, and no error", done.returncode == 1 and result["decision"] == "veto" and
                 json.loads(result["verdict"])["rule"] == 360, done)
    done = it.on("n2", "/root/hook", check=False)
    report.check("library: the built hook vetoes while n1 may still be writing", done.returncode == 1 and
                 json.loads(done.stdout)["rule"] == 360 and not is_primary(it, "n2"), done)
    done = it.on("n2", "/root/hook", "--assert-down=n1", "--reason=killed it", check=False)
    report.check("library: the built hook does the failover, and the commit is there", done.returncode == 0 and
                 json.loads(done.stdout)["decision"] == "permit" and is_primary(it, "n2") and
                 it.sql("n2", "select count(*) from acked") == "1", done)
    lead(it, "n2", ("n3",))
    found = role(it, "n1", "recover")
    report.check("library: the crashed primary is recovered as a standby", found == "standby" and not is_primary(it, "n1"), found)
    lead(it, "n2", ("n1", "n3"))


def switchover(report, it):
    found = role(it, "n2", "demote")
    report.check("library: demote makes the primary a standby", found == "standby" and not is_primary(it, "n2"), found)
    done = it.on("n3", "python3", "-c", INTERRUPTED, CONFIG, check=False)
    report.check("library: a promotion is interrupted after its grant", done.returncode == 9 and not is_primary(it, "n3"), done)
    done, result = call(it, "n3", "recover")
    report.check("library: recover records that the attempt was aborted, and reports the event (P6-D2)",
                 result.get("role") == "standby" and "replication.promotion.aborted_on_crash" in done.stderr and
                 not is_primary(it, "n3"), done)
    done, result = call(it, "n3", "promote", "--reason=switchover")
    report.check("library: the next attempt is proven by the seal, and every commit is there (P6-S1)",
                 done.returncode == 0 and is_primary(it, "n3") and it.sql("n3", "select count(*) from acked") == "3" and
                 any(one["rule"] == 510 and one["outcome"] == "holds" for one in json.loads(result["verdict"])["findings"]), done)
    report.check("library: stop stops a server", [role(it, "n1", one) for one in ("stop", "monitor")] == ["stopped"] * 2)


def accidents(report, it):
    """n3 is the primary, and n1 is stopped."""
    role(it, "n1", "recover")
    lead(it, "n3", ("n1", "n2"))
    for function in ("demote", "recover", "monitor", "stop"):
        done = it.on("n3", "python3", "-c", IGNORING, CONFIG, function, check=False)
        report.check("library: %s changes nothing for a caller that ignores SIGCHLD" % function,
                     done.returncode == 3 and "ignores SIGCHLD" in done.stderr and is_primary(it, "n3"), done)
    it.on("n1", "python3", "-c", RENAME, JOURNAL, '"holder"', '"holdex"')
    found = role(it, "n1", "recover")
    report.check("library: recover leaves a standby running whose grants it cannot read",
                 "could not read this node's grants" in found and it.sql("n1", "select pg_is_in_recovery()") == "t", found)
    it.on("n1", "python3", "-c", RENAME, JOURNAL, '"holdex"', '"holder"')
    role(it, "n3", "demote")
    done = it.on("n3", "python3", "-c", INTERRUPTED, CONFIG, check=False)
    # This is the step that the dead process would have taken next.
    it.on("n3", "runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", PGDATA, "-w", "promote")
    found = role(it, "n3", "monitor")
    report.check("library: a promotion is interrupted before it is verified", done.returncode == 9 and is_primary(it, "n3") and
                 "before it was verified" in found, (done, found))
    found = role(it, "n3", "recover")
    report.check("library: recover restarts an unverified primary as a standby (P6-F2)",
                 found == "standby" and not is_primary(it, "n3"), found)
    done, _ = call(it, "n3", "promote")
    report.check("library: that node is promoted again, and every commit is there (P6-S1)",
                 done.returncode == 0 and is_primary(it, "n3") and it.sql("n3", "select count(*) from acked") == "4", done)


def library(report):
    with lab("ih", "--manual-replication") as it:
        for name, source in SOURCES.items():
            with open(os.path.join(TOP, source), "rb") as file:
                text = file.read()
            for node in NODES:
                it.put(node, "/root/" + name, text)
        report.check("library: the hook builds from the installed files alone", *build(it, "n2", "hook"))
        report.check("library: the C example builds from the installed files alone", *build(it, "n1", "promote_node"))
        refusals(report, it)
        begin(report, it)
        failover(report, it)
        switchover(report, it)
        accidents(report, it)


if __name__ == "__main__":
    sys.exit(main({"library": library}))
