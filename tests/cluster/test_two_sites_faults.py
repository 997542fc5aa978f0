#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Nodes, the line and whole sites fail. No site writes while the other one may (P6-A1), and only an operator accepts a loss (P6-S1)."""
import os
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, main  # noqa: E402
import manual  # noqa: E402
import signing  # noqa: E402
import sites  # noqa: E402
from sites import NODES, SITES, named, said, starts  # noqa: E402


def rejoined(it: Lab, nodes: tuple[str, ...]) -> list[str]:
    """Runs the page's command on each node that has commits of its own; returns the output."""
    told = []

    def all_follow() -> bool:
        for node in nodes:
            if sites.parted(it, node):
                done = manual.typed(it, node, manual.command("two-sites.md", "Bring back a lost site", "vouch rejoin"))
                told.append(done.stdout + done.stderr)
        return all(node["writable"] or node["streams"] for node in sites.status(it, str(it.promoted()))["site"]["nodes"])

    it.wait_for("all nodes follow", all_follow)
    sites.whole(it)
    return told


def nodes_fail(report: Report) -> None:
    with sites.two_sites("nodes") as it:
        it.run("workload", "start", "--clients", "2")
        before = starts(it, "b")
        sites.power(it, "off", "n1")
        began = time.monotonic()
        sites.has_reached(it, NODES[1:])
        print("# site b had new commits again after %.0f s" % (time.monotonic() - began))
        report.check("nodes: a failover at the first site starts no server of the second one again", starts(it, "b") == before)
        sites.power(it, "on", "n1")
        rejoined(it, ("n1",))

        before = starts(it, "a")
        sites.power(it, "off", "n4")
        began = time.monotonic()
        sites.has_reached(it, ("n5", "n6"))
        print("# n5 and n6 had new commits again after %.0f s" % (time.monotonic() - began))
        sites.power(it, "on", "n4")
        primary = sites.whole(it)
        report.check("nodes: the loss of the node that streams changes nothing at the first site", starts(it, "a") == before)

        it.run("cut-line")
        report.check("nodes: behind a cut line the status says what is known, and what a person may sign", it.becomes(
            lambda: all(words in said(it, "n5", "status")[1] for words in ("may still be running there", primary, "vouch site lost a"))))
        code, text = said(it, "n5", "site", "move", "b", "--yes")
        report.check("nodes: nothing moves over a cut line (P6-A1)", code == 1 and "site a" in text, text)
        for node in SITES["b"]:
            it.on(node, "crm_attribute", "--promotion", "pgsql", "--update", "INFINITY")
        time.sleep(25)
        report.check("nodes: the primary goes on, and Pacemaker's request at the other site is refused (P6-A1)",
                     starts(it, "a") == before and all(said(it, node, "health", "primary")[0] != 0 for node in SITES["b"]))
        report.check("nodes: the primary's status tells of the other site", sites.says(it, primary, "Site b is unreachable"))
        it.run("heal")
        sites.whole(it)

        it.sql(primary, "alter system set max_connections = 150")
        code, text = said(it, primary, "restart", "--yes")
        report.check("nodes: the other site follows a setting that was raised", code == 0 and bool(sites.whole(it)), text)
        code, text = said(it, "n1", "site", "move", "b", "--yes")
        report.check("nodes: after all that the database moves", code == 0, text)
        sites.whole(it)
        sites.verified(report, it, "nodes")


def site_is_lost(report: Report) -> None:
    with sites.two_sites("lost") as it:
        it.run("workload", "start", "--clients", "2")
        it.run("cut-line")
        # So both sites begin a timeline of the same number.
        it.on("n1", "vouch", "switchover", "n2", "--yes", timeout=150)
        it.sql("n2", "create table only_at_a as select 1")
        sites.power(it, "off", *SITES["a"])
        it.run("workload", "stop")
        command = manual.command("two-sites.md", "Fail over to the standby site", "vouch site lost")
        best = named(it)
        code, text = said(it, best, *command.split()[1:], "--yes")
        report.check("lost: a script cannot sign (P6-S1)", code == 2 and "on a terminal" in text and it.promoted() is None, text)
        done = signing.sign(it, best, command, "b")
        report.check("lost: nor does another name", done.returncode == 1 and it.promoted() is None, done.stdout)
        done = signing.sign(it, best, command, "a", "the building is flooded")
        print("".join("# %s\n" % line for line in done.stdout.splitlines()), end="")
        report.check("lost: a person signs, and the second site takes over", done.returncode == 0 and it.promoted() == best, done.stdout)
        it.run("workload", "start", "--clients", "2")
        sites.has_reached(it, SITES["b"])
        text = said(it, "n5", "history")[1]
        report.check("lost: the history has the reason, and does not say that nothing was lost",
                     "flooded" in text and "no data loss" not in text.partition("flooded")[2], text)

        sites.power(it, "on", *SITES["a"])
        it.wait_for("its servers run", lambda: starts(it, "a"))
        it.wait_for("it tells why it waits", lambda: sites.says(it, "n1", "may have taken over in the meantime"))
        time.sleep(25)
        report.check("lost: the whole site is back behind a cut line, and nobody writes there (P6-A1)",
                     all(it.sql(node, "select pg_is_in_recovery()") == "t" and said(it, node, "check")[0] == 1 for node in SITES["a"]))
        it.run("heal")
        report.check("lost: it hears that it was replaced, and says what to type", it.becomes(lambda: sites.says(it, "n1", "vouch rejoin")))
        told = rejoined(it, SITES["a"])
        report.check("lost: the rejoin names what only that site had", any("only_at_a" in text for text in told), told)
        code, text = said(it, "n2", "site", "move", "a", "--yes")
        report.check("lost: the database moves back", code == 0, text)
        sites.whole(it)
        it.run("workload", "stop")
        found = sites.status(it, "n1")
        report.check("lost: nothing that was acknowledged since is missing (P6-S1)", not signing.missing_on(it, str(it.promoted())), found)
        report.check("lost: never two writable nodes (P6-A1)", '"two_writable": []' in it.run("verify", "--json", check=False).stdout)


def wrongly_signed(report: Report) -> None:
    with sites.two_sites("wrong") as it:
        it.run("cut-line")
        best = named(it)
        done = signing.sign(it, best, "vouch site lost a", "a")
        report.check("wrong: a signature for a site that runs makes two primaries, as the manual says",
                     done.returncode == 0 and it.sql("n1", "create table late as select 1; select 1") == "1", done.stdout)
        it.run("heal")
        report.check("wrong: the replaced one is demoted when the line is back (P6-A1)",
                     it.becomes(lambda: it.promoted() == best and sites.says(it, "n2", "vouch rejoin")))
        report.check("wrong: what it wrote meanwhile is kept", any("late" in text for text in rejoined(it, SITES["a"])))


def lost_in_between(report: Report) -> None:
    with sites.two_sites("between") as it:
        it.run("workload", "start", "--clients", "2")
        it.on("n1", "vouch", "site", "seal", "/tmp/pgsql.seal", "--yes", timeout=200)
        seal = it.on("n1", "cat", "/tmp/pgsql.seal").stdout.encode()
        sites.power(it, "off", *SITES["b"])
        done = signing.sign(it, "n1", "vouch site lost b", "b")
        report.check("between: the site that sealed goes on by a signature", done.returncode == 0 and it.promoted() == "n1", done.stdout)
        sites.power(it, "on", *SITES["b"])
        sites.whole(it)
        it.put("n4", "/tmp/pgsql.seal", seal)
        code, text = said(it, "n4", "site", "take", "/tmp/pgsql.seal")
        report.check("between: its old seal is refused (P6-A1)", code == 1 and "other site continued after" in text, text)
        code, text = said(it, "n4", "site", "move", "b", "--yes")
        report.check("between: a new move works", code == 0, text)
        sites.whole(it)
        sites.verified(report, it, "between")


def both_were_off(report: Report) -> None:
    with sites.two_sites("both") as it:
        sites.power(it, "off", *NODES)
        sites.power(it, "on", *NODES)
        report.check("both: after a power cut everywhere the first site goes on by itself", sites.whole(it) in SITES["a"])
        sites.power(it, "off", *NODES)
        sites.power(it, "on", *SITES["a"])
        it.wait_for("its servers run", lambda: starts(it, "a") and sites.says(it, "n2", "vouch site lost b"))
        done = signing.sign(it, "n2", "vouch site lost b", "b")
        report.check("both: alone it goes on by a person's word", done.returncode == 0 and it.promoted() in SITES["a"], done.stdout)
        sites.power(it, "on", *SITES["b"])
        primary = sites.whole(it)

        remove = manual.command("two-sites.md", "Remove the standby site", "vouch site remove") + " --yes"
        report.check("remove: a site that runs is not removed", "is still running" in manual.typed(it, primary, remove).stderr)
        manual.typed(it, "n4", manual.command("two-sites.md", "Remove the standby site", "crm_resource")).check_returncode()
        report.check("remove: one that is stopped is", it.becomes(lambda: manual.typed(it, primary, remove).returncode == 0))
        report.check("remove: no node keeps log for it", it.becomes(lambda: all(it.sql(
            node, "select count(*) from pg_replication_slots where slot_name ~ 'site|n[456]'") == "0" for node in SITES["a"])))
        it.on("n4", "cibadmin", "--delete-all", "--force", "--xpath", "//clone | //rsc_location[@rsc='pgsql-clone']")
        left = [said(it, node, "leave", "--node", "--yes") for node in SITES["b"]]
        report.check("remove: vouch leaves its nodes", all(code == 0 for code, _ in left), left)
        sites.power(it, "off", *NODES)
        sites.power(it, "on", *SITES["a"])
        report.check("remove: the first site needs nobody's word any more", it.becomes(lambda: it.promoted() in SITES["a"]))
        manual.typed(it, "n1", manual.command("two-sites.md", "Remove the standby site", "vouch site forget") + " --yes").check_returncode()


if __name__ == "__main__":
    sys.exit(main({"nodes_fail": nodes_fail, "site_is_lost": site_is_lost, "wrongly_signed": wrongly_signed,
                   "lost_in_between": lost_in_between, "both_were_off": both_were_off}))
