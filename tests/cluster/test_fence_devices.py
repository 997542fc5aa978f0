#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Only what cuts the power proves that a primary cannot write (P6-A1). The primary is lost, and a device fences it of which
vouch knows nothing: nobody is promoted, the cluster shows the device and what to type, and once that is typed the same
fencing is proof. Then the next primary is lost, and its device only says that it does not answer: no word about agents
helps there, only that of an operator who looked."""
import json
import os
import re
import sys
import xml.etree.ElementTree as ET

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fence_agents import agent_install, device_change  # noqa: E402
from labtest import lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")


def reasons(it, node):
    """Why promote failed, as the cluster shows it."""
    status = ET.fromstring(it.on(node, "crm_mon", "-1", "--output-as=xml").stdout)
    return " | ".join(failure.get("exitreason") or "" for failure in status.iter("failure"))


def said(it, node):
    done = it.on(node, "vouch", "--output-as=json", "doctor", check=False)
    return [finding for finding in json.loads(done.stdout) if finding["check"] == "fence-power"]


def lose(it, node):
    """Its power goes, and a standby is asked: which one it was, and the reason of its veto."""
    others = [other for other in NODES if other != node]
    before = {other: it.attempts([other]) for other in others}
    it.run("power", "off", node)
    it.wait_for("a standby was asked", lambda: it.attempts(others) > sum(before.values()))
    asked = next(other for other in others if it.attempts([other]) > before[other])
    it.wait_for("the cluster has the answer", lambda: it.promoted() or reasons(it, asked))
    return asked, reasons(it, asked)


def promoted_after(it, node, lost):
    it.on(node, "crm_resource", "--cleanup", "--resource", "pgsql")
    it.run("wait", "promoted", "--not", lost, "--timeout", "60")
    return it.promoted()


def unknown_agent(report, it):
    for node in NODES:
        agent_install(it, node)
    device_change(it, "n2", "n1", "fence_own")
    found = said(it, "n2")
    report.check("fence-devices: doctor names the device of an unknown agent, and the parameter",
                 len(found) == 1 and "fence-n1 (fence_own)" in found[0]["text"] and "power_fencing" in found[0]["mend"], found)
    asked, reason = lose(it, "n1")
    if not report.check("fence-devices: a fencing by an unknown agent is no proof, and the cluster shows why",
                        it.promoted() is None and "fence-n1 (fence_own)" in reason and "power_fencing" in reason, reason):
        return it.promoted()
    typed = re.search(r'crm_resource .*? --parameter-value "[^"]*"', found[0]["mend"]).group()
    it.on(asked, "sh", "-c", typed)
    new = promoted_after(it, asked, "n1")
    report.check("fence-devices: after what doctor said to type the same fencing is proof", new != "n1" and any(
        f["node"] == "n1" and f["outcome"] == "holds" for f in it.verdict(new)["findings"] if f["rule"] == 330), typed)
    return new


def no_power(report, it, primary):
    it.run("power", "on", "n1")
    it.wait_for("both standbys stream", it.all_stream)
    device_change(it, "n1", primary, "fence_crosslink",
                  '<nvpair id="fence-%s-cross" name="crosscableip" value="192.0.2.1"/>' % primary)
    asked, reason = lose(it, primary)
    if not report.check("fence-devices: a device that only looks is no proof, and the cluster shows what to type",
                        it.promoted() is None and "fence-%s (fence_crosslink)" % primary in reason and
                        "vouch assert-down %s" % primary in reason, reason):
        return
    it.on(asked, "vouch", "assert-down", primary, "--reason=its power is off")
    report.check("fence-devices: after the operator's word somebody is promoted",
                 promoted_after(it, asked, primary) not in (None, primary))


def fence_devices(report):
    with lab("fe") as it:
        it.wait_for("both standbys stream", lambda: it.streaming("n1") == 2)
        no_power(report, it, unknown_agent(report, it))


if __name__ == "__main__":
    sys.exit(main({"fence-devices": fence_devices}))
