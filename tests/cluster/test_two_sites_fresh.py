#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Two sites on nodes as Debian's package leaves them. The second one goes on following when the members change (P6-S1)."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import fresh  # noqa: E402
from labtest import Lab, Report, main  # noqa: E402
import sites  # noqa: E402
from sites import SITES, said  # noqa: E402


def known_at_a(it: Lab) -> list[str]:
    return [node["name"] for node in sites.status(it, "n1")["site"]["nodes"] if node["site"] == "b"]


def on_fresh_nodes(report: Report) -> None:
    with fresh.fresh_lab("freshsites", "--nodes", "6", "--second-site", "3") as it:
        # For the lab, which asks who is the primary.
        it.on("n1", "sh", "-c", "echo 'host postgres postgres 10.86.0.0/24 trust' >>%s/pg_hba.conf" % fresh.ETC)
        word = fresh.scripted(it, "n1", "setup")["word"]
        for node in SITES["a"][1:]:
            fresh.join(it, node, word)
        sites.add(it)
        sites.whole(it)
        report.check("fresh: the join token has ended with the last join", it.sql(
            "n1", "select rolcanlogin, to_regproc('pg_vouch.invitation') is null from pg_roles where rolname = 'vouch_join'") == "f|t")
        report.check("fresh: a node that has joined needs no token", not fresh.join(it, "n4", "00000-00000-00000-00000", "n1=10.86.0.11")["changed"])
        report.check("fresh: a join that is typed again changes nothing", "Nothing was changed" in fresh.fed(
            it, "n5", "join", "n1=10.86.0.11", "--yes", "--token-file=-",
            secret=fresh.scripted(it, "n1", "setup", "--invite")["word"]).stdout)
        code, text = said(it, "n4", "site", "move", "b", "--yes")
        report.check("fresh: the database moves", code == 0, text)
        primary = sites.whole(it)
        report.check("fresh: its commits wait for a standby there (P6-S1)", "ANY 1" in it.sql(primary, "show synchronous_standby_names"))
        code, text = said(it, primary, "member", "remove", "n6", "--yes")
        report.check("fresh: the other site hears that a member has left",
                     code == 0 and it.becomes(lambda: known_at_a(it) == ["n4", "n5"]), text)
        sites.has_reached(it, SITES["a"])
        copied = said(it, "n6", "rejoin", "--yes")
        code, text = said(it, primary, "member", "add", "n6=10.86.0.16", "--yes")
        report.check("fresh: the other site hears that a member has come",
                     code == 0 and it.becomes(lambda: known_at_a(it) == list(SITES["b"])), (copied, text))
        sites.whole(it)
        code, text = said(it, "n1", "site", "move", "a", "--yes")
        report.check("fresh: the database moves back", code == 0, text)
        sites.has_reached(it, sites.NODES)


if __name__ == "__main__":
    sys.exit(main({"on_fresh_nodes": on_fresh_nodes}))
