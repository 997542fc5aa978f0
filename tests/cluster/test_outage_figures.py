#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The outage in `vouch history` is within a second of what clients measure, however late Corosync detects the loss (P6-O2)."""
import json
import os
import re
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")


def last_promotion(it):
    node = it.promoted()
    records = json.loads(it.on(node, "vouch", "--output-as=json", "history").stdout) if node else []
    return max((record for record in records if record["type"] == "event"), key=lambda event: event.get("epoch", 0))


def clients(it):
    return json.loads(it.run("workload", "status", "--json").stdout)


def outage(it, fault):
    """Returns the event of the promotion after fault(primary), once it has both bounds."""
    before = last_promotion(it)["epoch"]
    fault(it.promoted())
    it.wait_for("the outage has ended", lambda: (last := last_promotion(it))["epoch"] > before and "without_writes_min_ms" in last)
    return last_promotion(it)


def compare(report, it, name, fault):
    it.wait_for("both standbys stream", it.all_stream)
    it.run("wait", "idle")
    it.run("workload", "start", "--clients", "2")
    it.wait_for("clients write", lambda: clients(it)["acknowledged"] > 20)
    details = outage(it, fault)["details"]
    count = clients(it)["acknowledged"]
    it.wait_for("clients write again", lambda: clients(it)["acknowledged"] > count)
    it.run("workload", "stop")
    measured, shown = clients(it)["longest_gap_s"], float(re.search(r"([\d.]+) s without writes", details)[1])
    print("# clients: %.2f s; history: %s" % (measured, details))
    report.check("outage figures: " + name, abs(shown - measured) <= 1, (measured, details))


def tokens(report):
    with lab("of") as it:
        for seconds in (1, 3, 10):
            it.wait_for("both standbys stream", it.all_stream)
            for node in NODES:
                it.on(node, "sed", "-i", "s/ token: .*/ token: %d000/" % seconds, "/etc/corosync/corosync.conf")
            primary = it.promoted()
            it.on(primary, "corosync-cfgtool", "-R")
            it.wait_for("Corosync uses the token", lambda s=seconds: s == int(
                it.on("n1", "corosync-cmapctl", "-g", "runtime.config.totem.token").stdout.split()[-1]) // 1000)
            compare(report, it, "a power failure with a token of %d s" % seconds, lambda node: it.run("power", "off", node))
            it.run("power", "on", primary)


def causes(report):
    def cold_start(primary):
        for state in ("off", "on"):
            for node in sorted(NODES, key=lambda node: node != primary):
                it.run("power", state, node)

    with lab("oc") as it:
        compare(report, it, "a switchover", lambda node: it.on(node, "vouch", "--yes", "switchover", "n2", timeout=150))
        compare(report, it, "a crash", lambda node: it.on(node, "pkill", "-KILL", "-ox", "postgres"))
        compare(report, it, "a cold start", cold_start)
        it.wait_for("both standbys stream", it.all_stream)
        time.sleep(20)
        began = time.monotonic()
        event = outage(it, lambda node: it.run("power", "off", node))
        measured = (time.monotonic() - began) * 1000
        print("# test: %.0f ms; history: %s" % (measured, event["details"]))
        report.check("outage figures: an idle database has bounds", re.search("at most|between", event["details"]) and
                     event["without_writes_min_ms"] <= measured <= event["without_writes_ms"], (measured, event))


if __name__ == "__main__":
    sys.exit(main({"tokens": tokens, "causes": causes}))
