#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Nodes leave and join while clients write (P6-S1): `vouch member remove`, a new machine that is copied by `vouch rejoin`
and joins by `vouch member add`, and a list of members that an administrator changed by hand, which stops no server that
is still on it. Nothing acknowledged is lost, and the next failover is proven."""
import json
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402
from standbys import counted, listed, started, stopped  # noqa: E402

PGDATA = "/var/lib/postgresql/vouch"


def member(it, *words):
    return it.on("n1", "vouch", "--yes", "member", *words, check=False, timeout=200)


def remove(report, it):
    done = member(it, "remove", "n3")
    report.check("members: a node is removed", done.returncode == 0 and listed(it) == ["n1", "n2"], done.stdout + done.stderr)
    wanted = re.compile(r'"member_ids":"\w{8} \w{8}"')
    journals = {node: it.on(node, "cat", "/var/lib/vouch/pgsql/journal").stdout for node in ("n1", "n2", "n3")}
    report.check("members: half of the members have a grant with two members when the command returns",
                 sum(bool(wanted.search(text)) for text in journals.values()) >= 2)
    report.check("members: the finished removal leaves no record in the CIB",
                 "vouch-pgsql-removal" not in it.on("n1", "cibadmin", "--query", "--scope", "configuration").stdout)
    report.check("members: its server is stopped in order, and the node is not fenced",
                 stopped(it, "n3") and it.on("n3", "true", check=False).returncode == 0)
    report.check("members: no log is kept for it", it.sql(
        "n1", "select count(*) from pg_replication_slots where slot_name = 'vouch_n3'") == "0")
    told = it.on("n1", "vouch", "--quiet", "--output-as=json", "doctor", check=False).stdout
    report.check("members: doctor accepts the file that has the old list", '"members-file"' not in told, told)
    it.wait_for("the other standby counts alone", lambda: counted(it) == ["n2"])
    done = member(it, "remove", "n3")
    report.check("members: typed again, the command has nothing to do", done.returncode == 0 and "is not a member" in done.stdout,
                 done.stdout + done.stderr)
    for words in (("add", "n3=10.86.0.12"), ("add", "N2=10.86.0.13"), ("move", "n2=10.86.0.11")):
        done = member(it, *words)
        report.check("members: no two get the same name or address (%s %s)" % words, done.returncode != 0 and
                     "listed twice" in done.stderr and "Nothing was changed" in done.stderr and listed(it) == ["n1", "n2"],
                     done.stdout + done.stderr)
    done = member(it, "remove", "n2")
    report.check("members: the last standby is not removed", done.returncode != 0 and listed(it) == ["n1", "n2"], done.stderr)
    done = member(it, "remove", "n1")
    report.check("members: nor the primary by itself", done.returncode != 0 and "switchover" in done.stderr, done.stderr)


def add(report, it):
    """A new machine of the same name, with nothing on it."""
    it.on("n3", "sh", "-c", "rm -rf %s/* /var/lib/vouch/pgsql" % PGDATA)
    done = it.on("n3", "vouch", "--yes", "rejoin", check=False, timeout=150)
    report.check("members: a new machine is copied by vouch rejoin", done.returncode == 0, done.stdout + done.stderr)
    done = member(it, "add", "n3=10.86.0.13")
    report.check("members: it joins", done.returncode == 0 and listed(it) == ["n1", "n2", "n3"], done.stdout + done.stderr)
    it.wait_for("both standbys count", lambda: counted(it) == ["n2", "n3"])


def by_hand(report, it):
    """Without the command: the node goes, and no other server is touched. The contract still names it."""
    it.wait_for("each server has the new contract", lambda: all(
        it.sql(node, "show synchronous_standby_names").count(",") == 1 for node in ("n2", "n3")))
    before = [started(it, node) for node in ("n1", "n2")]
    names = it.sql("n1", "show synchronous_standby_names")
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "members", "--parameter-value",
          "n1=10.86.0.11 n2=10.86.0.12")
    it.wait_for("the server of the node that was left out is stopped", lambda: stopped(it, "n3"))
    report.check("members: a list that was changed by hand starts no server again",
                 [started(it, node) for node in ("n1", "n2")] == before and it.promoted() == "n1")
    seen = json.loads(it.on("n1", "vouch", "--output-as=json", "contract", "show").stdout)
    report.check("members: the contract goes on to bind the node that left (P6-S1)",
                 it.sql("n1", "show synchronous_standby_names") == names and "n3" in [m["name"] for m in seen["members"]], seen)
    done = member(it, "add", "n3=10.86.0.13")
    report.check("members: while the contract binds it, it may come back", done.returncode == 0 and
                 listed(it) == ["n1", "n2", "n3"] and not stopped(it, "n3"), done.stdout + done.stderr)
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "members", "--parameter-value",
          "n1=10.86.0.11 n2=10.86.0.12")
    it.wait_for("it is stopped again", lambda: stopped(it, "n3"))
    done = it.on("n1", "vouch", "--yes", "--k=1", "contract", "set", check=False, timeout=150)
    report.check("members: the next contract lets it go", done.returncode == 0 and "ANY 1 of n2\n" in done.stdout,
                 done.stdout + done.stderr)
    done = member(it, "add", "n3=10.86.0.13")
    report.check("members: and it joins again", done.returncode == 0, done.stdout + done.stderr)
    it.wait_for("both standbys count again", lambda: counted(it) == ["n2", "n3"])


def moved(report, it):
    """n3 has a second address, at which the others ask it from now on."""
    before = started(it, "n3")
    it.on("n3", "sh", "-ec", "ip addr add 10.86.0.23/24 dev $(ip -o addr show to 10.86.0.13 | cut -d' ' -f2)")
    done = member(it, "move", "n3=10.86.0.23")
    seen = json.loads(it.on("n2", "vouch", "--output-as=json", "status").stdout)
    report.check("members: a node has a new address, and no server is started again",
                 done.returncode == 0 and "n3=10.86.0.23" in it.on(
                     "n1", "crm_resource", "--resource", "pgsql", "--get-parameter", "members").stdout and
                 started(it, "n3") == before and [m["name"] for m in seen["members"]] == ["n1", "n2", "n3"],
                 done.stdout + done.stderr)


def dead(report, it):
    """A machine that will not come back is taken out while it is off. When it does, its server stays down."""
    it.run("power", "off", "n3")
    it.wait_for("n3 is fenced", lambda: it.on("n1", "crm_mon", "-1", "--output-as=xml").stdout.count('online="true"') == 2)
    done = member(it, "remove", "n3")
    report.check("members: a dead node is removed", done.returncode == 0 and listed(it) == ["n1", "n2"], done.stdout + done.stderr)
    it.run("power", "on", "n3")
    it.wait_for("n3 is back", lambda: it.on("n1", "crm_mon", "-1", "--output-as=xml").stdout.count('online="true"') == 3)
    report.check("members: back again, it runs no server", stopped(it, "n3"))


def members(report):
    with lab("me") as it:
        it.run("workload", "start", "--rate", "40")
        remove(report, it)
        add(report, it)
        by_hand(report, it)
        moved(report, it)
        dead(report, it)
        it.run("power", "off", "n1")
        it.wait_for("a standby is promoted", lambda: it.promoted() == "n2")
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("members: nothing acknowledged is lost", done.returncode == 0, done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"members": members}))
