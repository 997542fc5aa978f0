#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Two sites with verified TLS, with two databases, and after records were deleted (P6-A1, P6-O2)."""
import os
import re
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import fresh  # noqa: E402
from labtest import Lab, Report, main  # noqa: E402
import sites  # noqa: E402
from sites import NODES, SITES, said  # noqa: E402
import certificates  # noqa: E402
from certificates import TLS  # noqa: E402
import vouchlab.lab  # noqa: E402

SIX = ("--nodes", "6", "--second-site", "3")


def first_site(it: Lab, *options: str, named: tuple[str, ...] = ()) -> None:
    word = fresh.scripted(it, "n1", "setup", *named, *options)["word"]
    for node in SITES["a"][1:]:
        fresh.scripted(it, node, "join", "n1", *named, "--token-file=-", secret=word)


def lab_admit(it: Lab) -> None:
    """The lab asks who is the primary."""
    it.on("n1", "sh", "-c", "echo 'host postgres postgres 10.86.0.0/24 trust' >>%s/pg_hba.conf" % fresh.ETC)


def verified(report: Report) -> None:
    with tempfile.TemporaryDirectory() as base, fresh.fresh_lab("tlssites", *SIX) as it:
        certificates.authority(base, "ours")
        for node in NODES:
            certificates.certificate(base, "ours", node, "10.86.0.1" + node[1])
            it.on(node, "mkdir", "-p", TLS)
            certificates.put(it, node, base + "/ours.crt", TLS + "/ca.crt")
            certificates.certificate_put(it, base, "ours", node)
        for setting in ("ssl = on", "ssl_cert_file = '%s/node.crt'" % TLS, "ssl_key_file = '%s/node.key'" % TLS):
            it.sql("n1", "alter system set " + setting)
        lab_admit(it)
        certificates.reload_server(it, "n1")
        first_site(it, "sslmode=verify-full", "sslrootcert=%s/ca.crt" % TLS)
        sites.add(it)
        sites.whole(it)
        code, text = said(it, "n4", "site", "move", "b", "--yes")
        report.check("tls: the database moves", code == 0, text)
        sites.whole(it)
        report.check("tls: each node streams over TLS, and verifies its source (P6-O2)", it.becomes(
            lambda: sum(certificates.encrypted(it, node) for node in NODES) == 5 and sum(
                "sslmode=verify-full" in it.on(node, "cat", fresh.PGDATA + "/vouch.service").stdout for node in SITES["a"]) == 3))


def writable(it: Lab, name: str) -> list[str]:
    return [node for node in NODES if said(it, node, "health", "primary", "--config=/etc/vouch/%s.conf" % name)[0] == 0]


def two_databases(report: Report) -> None:
    with fresh.fresh_lab("dbsites", *SIX) as it:
        first_site(it)
        it.on("n1", "pg_createcluster", "--start", "--locale=C.UTF-8", "--port=5433", fresh.MAJOR, "shop", "--", "--no-sync")
        first_site(it, "--pgdata=/var/lib/postgresql/%s/shop" % fresh.MAJOR, named=("--name=shop",))
        for name, port in (("pgsql", ""), ("shop", ":5433")):
            word = fresh.scripted(it, "n1", "site", "add", "b", "--name=" + name,
                                  *("%s=10.86.0.1%s%s" % (node, node[1], port) for node in SITES["b"]))["word"]
            for node in SITES["b"]:
                fresh.scripted(it, node, "join", "n1=10.86.0.11" + port, "--name=" + name, "--token-file=-", secret=word)
        code, text = said(it, "n5", "site", "move", "b", "--yes", "--config=/etc/vouch/shop.conf")
        report.check("databases: one moves", code == 0 and writable(it, "shop") in [[node] for node in SITES["b"]], text)
        report.check("databases: the other one stays", writable(it, "pgsql") == ["n1"])
        report.check("databases: each site follows the other one", it.becomes(lambda: all(
            "No node of this site is promoted" in said(it, node, "status", "--config=/etc/vouch/%s.conf" % name)[1]
            for node, name in (("n2", "shop"), ("n5", "pgsql")))))


def records_deleted(report: Report) -> None:
    with sites.two_sites("deleted") as it:
        it.on("n1", "sh", "-c", "cibadmin --query --scope configuration >/tmp/before.xml")
        it.on("n4", "vouch", "site", "move", "b", "--yes", timeout=400)
        sites.whole(it)
        for how, words in (("deleted", ("--delete-all", "--xpath", "//cluster_property_set[contains(@id, '-grant-')]")),
                           ("pushed over", ("--replace", "--scope", "configuration", "--xml-file", "/tmp/before.xml"))):
            it.on("n1", "cibadmin", "--force", *words)
            text = said(it, "n2", "doctor")[1]
            report.check(how + ": doctor advises no primary at the site that follows (P6-A1)",
                         not re.search("[Ss]tart PostgreSQL on (the last primary|that node)", text), text)
            report.check(how + ": no node there would be promoted (P6-A1)", all(said(it, node, "check")[0] == 1 for node in SITES["a"]))
            report.check(how + ": the site mends its records", it.becomes(lambda: said(it, "n2", "doctor")[0] == 0 and "ceded-" in it.on(
                "n2", "cibadmin", "--query", "--scope", "crm_config").stdout), said(it, "n2", "doctor"))
        code, text = said(it, "n2", "site", "move", "a", "--yes")
        report.check("deleted: the database moves back", code == 0, text)
        sites.whole(it)

        it.run("cut-line")
        sites.power(it, "off", *SITES["a"])
        for node in SITES["a"]:
            os.remove(vouchlab.lab.Lab(it.name).node_path(node, "disk", "var-lib-vouch", "pgsql", "sites"))
        sites.power(it, "on", *SITES["a"])
        report.check("deleted: nodes that come back without their copy of the sites wait for the other one (P6-A1)",
                     it.becomes(lambda: it.promoted() or sites.says(it, "n1", "may have taken over in the meantime")) and not it.promoted())
        it.run("heal")
        report.check("deleted: they go on when it answers", sites.whole(it) in SITES["a"])


if __name__ == "__main__":
    sys.exit(main({"verified": verified, "two_databases": two_databases, "records_deleted": records_deleted}))
