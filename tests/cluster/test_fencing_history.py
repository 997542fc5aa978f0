#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""What the fencer's history says after an ordinary week (P6-A1). It was cleaned, and a primary is lost that was fenced once
before: the new fencing is not taken for the old one. Then the fencing of the next primary fails until Pacemaker gives up,
and an operator has it fenced from another node: that success counts.

After a cold start, a new fencing has the number of an old one. Only its requester tells them apart."""
import concurrent.futures
import os
import re
import sys
import time
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Report, Lab, lab, main  # noqa: E402

# Only a fencer that has run for so long can show that its history was cleaned up.
FENCER_SETTLED_S = 40
PREFER = """<constraints><rsc_location id="rather" rsc="pgsql-clone"><rule id="rather-rule" score="100" role="Promoted">
<expression id="rather-is" attribute="#uname" operation="eq" value="%s"/></rule></rsc_location></constraints>"""


def events(it: Lab, on: str, target: str) -> typing.List[str]:
    """How each fencing of that node ended, as that fencer has it; it may say so, and still end with an error."""
    told = it.on(on, "stonith_admin", "--history", target, "--verbose", "--output-as=xml", check=False).stdout
    return re.findall('<fence_event [^>]*status="([a-z]*)"', told)


def has_given_up(it: Lab, on: str, target: str) -> bool:
    told = events(it, on, target)
    return "failed" in told and "pending" not in told


def rather(it: Lab, on: str, node: str) -> None:
    it.on(on, "cibadmin", "--replace", "--scope", "constraints", "--xml-text", PREFER % node)


def back(it: Lab, node: str, primary: str) -> None:
    it.run("power", "on", node)
    it.wait_for("%s follows" % node, it.all_stream)
    # The standby streams before its start action has ended, and has no promotion score until then.
    it.run("wait", "idle", "--timeout", "60")


def promoted(report: Report, it: Lab, name: str, node: str, before: int) -> None:
    it.wait_for("%s has its answer" % node, lambda: it.attempts([node]) > before)
    report.check(name, [d["outcome"] for d in it.decisions(node)][:1] == ["succeeded"], it.decisions(node))


def cleaned(report: Report, it: Lab) -> None:
    """n2 is fenced as a standby, and once more as the primary."""
    time.sleep(FENCER_SETTLED_S)
    it.on("n1", "stonith_admin", "--fence", "n2")
    back(it, "n2", "n1")
    rather(it, "n1", "n2")
    it.run("power", "off", "n1")
    promoted(report, it, "history: n2 is promoted", "n2", 0)
    back(it, "n1", "n2")
    rather(it, "n2", "n3")
    it.on("n3", "stonith_admin", "--cleanup", "--history=n2")
    it.wait_for("the history is clean", lambda: not events(it, "n3", "n2"))
    it.run("power", "off", "n2")
    promoted(report, it, "history: the first fencing after a cleanup is a new one", "n3", 0)


def later_success(report: Report, it: Lab) -> None:
    """n3 is cut off, and its power controller refuses at first."""
    back(it, "n2", "n3")
    rather(it, "n3", "n2")
    before = it.attempts(["n2"])
    it.on("n2", "crm_attribute", "--type", "crm_config", "--name", "stonith-max-attempts", "--update", "1")
    it.run("fencing", "fails", "n3")
    it.run("isolate", "n3")
    it.wait_for("Pacemaker has given up", lambda: has_given_up(it, "n2", "n3"))
    dc = it.on("n2", "crmadmin", "--quiet", "--dc_lookup").stdout.split()[-1]
    operator = "n1" if dc == "n2" else "n2"
    it.run("fencing", "works", "n3")
    print("# the coordinator is %s, the operator types on %s" % (dc, operator), flush=True)
    it.on(operator, "stonith_admin", "--fence", "n3")
    promoted(report, it, "history: a fencing that another node asked for counts, whatever failed before", "n2", before)


def history(report: Report) -> None:
    with lab("fh") as it:
        cleaned(report, it)
        later_success(report, it)


def requesters(it: Lab, on: str) -> typing.List[str]:
    output = it.on(on, "stonith_admin", "--history", "n2", "--verbose", "--output-as=xml", check=False).stdout
    return sorted(re.findall(' (?:client|origin)="([^"]+)"', output))


def cold_start(report: Report) -> None:
    with lab("fc", "--frugal") as it:
        it.on("n1", "stonith_admin", "--fence", "n2")
        back(it, "n2", "n1")
        report.check("cold start: every fencer names the same requester, even after its restart",
                     it.becomes(lambda: requesters(it, "n1") == requesters(it, "n2") == requesters(it, "n3") != []))
        it.on("n1", "vouch", "switchover", "n2", "--yes", timeout=300)
        it.wait_for("both standbys follow n2", it.all_stream)
        it.sql("n2", "create table orders as select generate_series(1, 100)")
        it.run("wait", "idle", "--timeout", "60")
        # A survivor must not fence anyone before it loses its power too.
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda node: it.run("power", "off", node), ("n1", "n2", "n3")))
            list(pool.map(lambda node: it.run("power", "on", node), ("n1", "n3")))
        it.wait_for("there is a primary", it.promoted)
        report.check("cold start: a standby takes over with every row", it.sql(it.promoted(), "select count(*) from orders") == "100")
        report.check("cold start: one fencing was enough", events(it, "n1", "n2").count("success") == 1, events(it, "n1", "n2"))


if __name__ == "__main__":
    sys.exit(main({"history": history, "cold-start": cold_start}))
