#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-A1, P6-A3: a database runs and was adopted, and the first configuration of its resource has one wrong value. Each is
shown, no machine loses its power, and the database goes on taking writes, in the same server. Corrected, the resource
takes it over."""
import os
import sys
from xml.etree import ElementTree

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import TOP, Lab, Report, lab, main  # noqa: E402
from manual import command, typed  # noqa: E402

sys.path.insert(0, os.path.join(TOP, "contrib", "lab"))
import vouchlab.lab  # noqa: E402
from vouchlab import pacemaker  # noqa: E402

NODES = ("n1", "n2", "n3")
# A value, and what crm_mon must show for it.
WRONG = (
    ("socket_dir", "/run/nowhere", "/run/nowhere"),
    ("database", "nowhere", "nowhere"),
    ("sslmode", "verify_full", "sslmode"),
    ("membrs", "x", "membrs"),
    ("members", "n1=10.86.0.11 n1=10.86.0.12", "listed twice"),
    ("pgdata", "/var/lib/postgresql/nowhere", "/var/lib/postgresql/nowhere"),
    ("bindir", "/usr/lib/postgresql/15/bni", "bindir"),
    ("system_user", "games", "system_user"),
    ("repl_user", "nobody", "nobody"),
    ("passfile", "/etc/vouch/nowhere", "passfile"),
    # Last, since the standbys are taken over by it.
    ("state_dir", "/var/lib/vouch/other", "state_dir"),
)


def maintenance(it: Lab, answer: str) -> None:
    it.on("n1", "crm_attribute", "--name", "maintenance-mode", "--update", answer)


def configure(it: Lab, name: str, value: str) -> None:
    """The resource with that parameter, from the first moment on."""
    clone = ElementTree.fromstring(pacemaker.database_resource(vouchlab.lab.Lab(it.name)))
    given = clone.find(".//instance_attributes[@id='pgsql-attributes']")
    assert given is not None
    for pair in list(given):
        if pair.get("name") == name:
            given.remove(pair)
    ElementTree.SubElement(given, "nvpair", {"id": "wrong", "name": name, "value": value})
    maintenance(it, "true")
    it.on("n1", "cibadmin", "--create", "--scope", "resources", "--xml-text", ElementTree.tostring(clone, "unicode"))
    it.on("n1", "crm_resource", "--refresh")
    it.run("wait", "idle")
    maintenance(it, "false")


def fencings(it: Lab) -> int:
    return it.on("n1", "stonith_admin", "--history", "*").stdout.count("successful")


def forget(it: Lab) -> None:
    """As if it had never been configured; no server is stopped for it."""
    maintenance(it, "true")
    it.on("n1", "cibadmin", "--delete", "--xpath", "//clone[@id='pgsql-clone']")
    for node in NODES:
        it.on(node, "rm", "-f", "/var/lib/vouch/pgsql.started")


def corrected(it: Lab, report: Report) -> None:
    """With the command of the manual the resource takes the database over."""
    configure(it, "sslmode", "verify_full")
    it.on("n1", "crm_resource", "--resource", "pgsql", "--delete-parameter", "sslmode")
    done = typed(it, "n1", command("when-vouch-stops-a-server.md", "Before the first start", "crm_resource"))
    report.check("corrected, the resource takes the database over", done.returncode == 0 and it.becomes(
        lambda: it.promoted() == "n1" and it.sql("n1", "show cluster_name").startswith("vouch:pgsql:n1:")) and it.becomes(
            it.all_stream), it.on("n1", "crm_mon", "-1").stdout)


def wrong_parameters(report: Report) -> None:
    with lab("wp", "--manual-replication") as it:
        it.on("n1", "vouch", "adopt")
        it.on("n1", "crm_attribute", "--name", "stop-orphan-resources", "--update", "false")
        began = it.sql("n1", "select pg_postmaster_start_time()")
        fenced = fencings(it)
        for name, value, words in WRONG:
            configure(it, name, value)
            said = it.becomes(lambda w=words: w in it.on("n1", "crm_mon", "-1").stdout)
            it.run("wait", "idle")
            seen = it.on("n1", "crm_mon", "-1").stdout
            report.check("%s=%s: said, and the primary goes on (P6-A3)" % (name, value), said and it.sql(
                "n1", "select pg_postmaster_start_time() || ' ' || pg_is_in_recovery()") == began + " false", seen)
            report.check("%s=%s: every commit is acknowledged as before (P6-S1)" % (name, value), it.becomes(it.all_stream), seen)
            report.check("%s=%s: no machine loses its power" % (name, value), fencings(it) == fenced, seen)
            forget(it)
        corrected(it, report)


if __name__ == "__main__":
    sys.exit(main({"wrong-parameters": wrong_parameters}))
