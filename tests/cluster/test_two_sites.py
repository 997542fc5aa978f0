#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A second site follows and refuses every promotion (P6-A1). The database moves there, and back by a file, under load (P6-S1)."""
import os
import re
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, main  # noqa: E402
import manual  # noqa: E402
import sites  # noqa: E402
from sites import SITES, said  # noqa: E402

SEAL = "/tmp/pgsql.seal"


def sources(it: Lab, site: str = "b") -> list[str]:
    return [node["source"] for node in sites.status(it, "n5")["site"]["nodes"] if node["site"] == site]


def following(report: Report, it: Lab) -> None:
    it.wait_for("all tell that they stream", lambda: sites.says(it, "n5", "No node of this site is promoted"))
    report.check("sites: one node streams from the other site, and the rest from that one",
                 it.becomes(lambda: sources(it) in [[first, "n4", "n4"] for first in SITES["a"]]), sources(it))
    for words in ("check", "promote", "switchover n5 --yes", "accept-loss", "bootstrap", "adopt", "contract set --k=0 --yes"):
        code, text = said(it, "n5", *words.split())
        report.check("sites: the site that follows refuses '%s', with the reason (P6-A1)" % words,
                     code == 1 and re.search("site a is (or may be )?the primary site", text, re.I) is not None, (code, text))
    code, text = said(it, "n5", "--cluster=none", "promote")
    report.check("sites: also without its cluster manager (P6-A1)", code != 0 and it.sql("n5", "select pg_is_in_recovery()") == "t", text)
    code, text = said(it, "n4", "site", "lost", "a")
    report.check("sites: nobody signs for a site that answers (P6-A1)", code == 1 and "site a is not powered off" in text.lower(), text)
    code, text = said(it, "n4", "site", "move", "c")
    report.check("sites: a mistyped site is named", code == 2 and "Site 'c' does not exist" in text, text)
    report.check("sites: health counts the lag from the other site's primary", said(it, "n6", "health", "replica", "--lag=16MB")[0] == 0)
    text = said(it, "n6", "connection-string")[1]
    report.check("sites: connection strings list both", "host=%s " % ",".join("10.86.0.1" + n for n in "456123") in text, text)
    ask = r"printf 'GET /standby-leader HTTP/1.0\r\n\r\n' | vouch health --http"
    leaders = [node for node in ("n2", "n4", "n5") if it.on(node, "sh", "-c", ask, check=False).returncode == 0]
    report.check("sites: only the node that streams from the other site is /standby-leader", leaders == ["n4"], leaders)
    metrics = said(it, "n6", "metrics")[1]
    report.check("sites: the metrics know of them", all('replication_site_%s{cluster="pgsql"} %s' % one in metrics for one in (
        ("follows", 1), ("other_nodes", 3), ("other_primary", 1), ("lag_bytes", ""))), metrics)
    report.check("sites: the doctor finds nothing", it.becomes(lambda: said(it, "n6", "doctor")[0] == 0), said(it, "n6", "doctor"))
    text = said(it, "n6", "doctor", "--proof")[1]
    report.check("sites: the doctor knows of them", "site b is the standby site of site a" in text, text)
    text = said(it, "n5", "check", "--proof")[1]
    report.check("sites: the proof does not take the other site for a node",
                 "is not a node" not in text and "site a is or may be the primary site" in text, text)


def dry_run(report: Report, it: Lab, node: str, *words: str) -> None:
    before = it.promoted()
    code, text = said(it, node, "site", *words, "--dry-run", "--yes")
    report.check("sites: a dry run of site %s only shows the plan" % words[0], code == 0 and "dry run" in text and it.promoted() == before, text)


def by_file(report: Report, it: Lab, primary: str) -> None:
    dry_run(report, it, primary, "move", "a")
    dry_run(report, it, primary, "seal", SEAL)
    report.check("sites: a dry run writes no seal file", it.on(primary, "test", "-e", SEAL, check=False).returncode == 1)
    code, text = said(it, primary, "site", "seal", SEAL)
    report.check("sites: a seal without confirmation leaves no file",
                 code == 2 and it.on(primary, "test", "-e", SEAL, check=False).returncode == 1, text)
    manual.typed(it, primary, manual.command("two-sites.md", "Move with a seal file", "vouch site seal") + " --yes").check_returncode()
    seal = it.on(primary, "cat", SEAL).stdout
    report.check("sites: after the seal there is no primary", it.promoted() is None)
    # The command does not wait until the former primary's server, which reports the hand-over, has restarted.
    report.check("sites: the other site reports the hand-over", it.becomes(lambda: sites.says(it, "n2", "has handed the database over")))
    it.put("n2", SEAL, seal.replace('"seal_crc":', '"seal_crc":1').encode())
    code, text = said(it, "n2", "site", "take", SEAL)
    report.check("sites: a seal that was changed is refused (P6-A1)", code == 2 and "signature is invalid" in text, text)
    it.put("n5", SEAL, seal.encode())
    code, text = said(it, "n5", "site", "take", SEAL)
    report.check("sites: a site cannot take its own seal (P6-A1)", code == 1 and "is for site a" in text, text)
    it.put("n2", SEAL, seal.replace("\n", "\r\n").encode("utf-16"), "666")
    dry_run(report, it, "n2", "take", SEAL)
    done = manual.typed(it, "n2", manual.command("two-sites.md", "Move with a seal file", "vouch site take"))
    report.check("sites: a seal that went through an editor moves the database",
                 done.returncode == 0 and it.promoted() in SITES["a"], done.stdout + done.stderr)


def there_and_back(report: Report) -> None:
    with sites.two_sites("sites") as it:
        copies = sites.copies(it)
        it.run("workload", "start", "--clients", "2")
        before = sites.starts(it, "a")
        following(report, it)
        report.check("sites: after the set-up no server of the first site starts again", sites.starts(it, "a") == before)
        it.on("n4", "crm_resource", "--resource", "pgsql", "--set-parameter", "authorization", "--parameter-value", "operator")
        it.on("n4", "crm_resource", "--wait", timeout=300)
        done = manual.typed(it, "n6", manual.command("two-sites.md", "Move the primary to the other site", "vouch site move") + " --yes")
        report.check("sites: one command moves the database, and authorizes the promotion",
                     done.returncode == 0 and it.promoted() in SITES["b"], done.stderr)
        it.on("n4", "crm_resource", "--resource", "pgsql", "--delete-parameter", "authorization")
        report.check("sites: the plan does not name vouch's own slot", "vouch__site" not in done.stdout + done.stderr, done.stderr)
        primary = sites.whole(it)
        report.check("sites: two nodes of the first site now stream from a standby",
                     it.becomes(lambda: sum(source in SITES["a"] for source in sources(it, "a")) == 2), sources(it, "a"))
        report.check("sites: the standbys of the first site needed no restart for that", sites.starts(it, "a")[1:] == before[1:])
        text = said(it, primary, "history")[1]
        report.check("sites: the history tells of the move", "moved here from site a" in text, text)
        by_file(report, it, primary)
        sites.whole(it)
        report.check("sites: no copy was made", sites.copies(it) == copies)
        sites.verified(report, it, "sites")


if __name__ == "__main__":
    sys.exit(main({"there_and_back": there_and_back}))
