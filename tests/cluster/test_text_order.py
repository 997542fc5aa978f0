#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S3: one node's system is upgraded before the other's, and has another collation version. Its server is not made
the primary, where a unique key would be let in twice; vouch warns beforehand, and an operator may accept it."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from icu import LIBRARY, VERSION, other_icu  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402

STARTED = "SELECT pg_postmaster_start_time()"
KEYS = "INSERT INTO sorted SELECT 'k' || g FROM generate_series(1, 2000) g"
TWICE = "SELECT count(*) FROM (SELECT a || '' FROM sorted GROUP BY 1 HAVING count(*) > 1) twice"


def upgrade(it: Lab, node: str) -> None:
    """As an upgrade of the system does: the server that is started afterwards has the other library."""
    it.put(node, LIBRARY, other_icu(), "755")
    it.put(node, "/etc/ld.so.preload", LIBRARY.encode())
    it.on(node, "pkill", "-KILL", "-u", "postgres", "-x", "postgres", check=False)
    it.wait_for("%s runs with another ICU" % node, lambda: it.sql(node, VERSION) == "9.9")
    it.wait_for("%s streams again" % node, lambda: it.streaming("n1") == 1)


def objects(it: Lab) -> bool:
    return any(finding["reason"] == "READY_TEXT_ORDER" for finding in it.asked("n2")[1]["findings"])


def text_order(report: Report) -> None:
    with lab("to", "--nodes", "2") as it:
        it.sql("n1", 'CREATE TABLE sorted (a text COLLATE "und-x-icu" UNIQUE)')
        it.sql("n1", KEYS)
        report.check("text order: two equal systems: nothing is said of it", not objects(it))
        upgrade(it, "n2")
        started = it.sql("n1", STARTED)
        report.check("text order: 'vouch check' tells before anything stops", it.becomes(lambda: objects(it)))
        found = it.on("n1", "vouch", "doctor", "--proof", check=False).stdout
        report.check("text order: so does the doctor, on the other node", "(text-order, P6-S3)" in found, found)
        report.check("text order: the primary's status promises no failover", it.becomes(
            lambda: "no failover is possible" in it.on("n1", "vouch", "status", check=False).stdout))
        done = it.on("n1", "vouch", "--quiet", "--yes", "switchover", "n2", check=False)
        report.check("text order: a switchover is refused before anything stops", done.returncode == 1 and
                     "has a different collation version" in done.stderr and started == it.sql("n1", STARTED), done.stderr)
        it.wait_for("n2 has noted how n1 sorts, as it does once a minute", lambda: '"n1"' in it.on(
            "n2", "cat", "/var/lib/vouch/pgsql/text-order").stdout)
        it.run("power", "off", "n1")
        report.check("text order: the primary is lost, and no unique key is let in twice",
                     it.becomes(lambda: it.verdict("n2").get("rule") == 600) and it.promoted() is None, it.verdict("n2"))
        ways = " ".join(" ".join(way) for way in it.verdict("n2").get("remedies", []))
        accept = re.search("crm_resource .* text_order --parameter-value accept", ways)
        if report.check("text order: the veto says how to accept it", accept is not None, ways) and accept:
            it.on("n2", "sh", "-c", accept.group())
            it.on("n2", "crm_resource", "--cleanup", "--resource", "pgsql")
            report.check("text order: accepted, it is promoted", it.becomes(lambda: it.promoted() == "n2"))
            it.sql("n2", "SET synchronous_commit = local; %s ON CONFLICT DO NOTHING" % KEYS)
            twice = it.sql("n2", TWICE)
            report.check("text order: and that is what it was refused for", int(twice) > 0, twice)


if __name__ == "__main__":
    sys.exit(main({"text-order": text_order}))
