#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""vouch setup, join and site add find a blocked connection in either direction, and change nothing."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import JOIN, NODES, fed, fresh_lab, join, refused, scripted, survives  # noqa: E402
from labtest import main  # noqa: E402

PROHIBITED = "reject with icmpx admin-prohibited"  # as firewalld does


def firewall(it, node, verdict="accept", hook="input"):
    it.on(node, "nft", "table inet filter; delete table inet filter; table inet filter { chain %s { type filter hook %s priority 0; "
          "%s eth0 tcp dport 5432 %s; }; }" % (hook, hook, "iifname" if hook == "input" else "oifname", verdict))


def blocked(it, report, rule, node, words, wanted, token="", codes=(1, 2)):
    """The printed command must open the port, or the later commands fail."""
    firewall(it, *rule)
    command = refused(it, report, node, words, wanted, token, codes)
    if "output" in rule:
        firewall(it, rule[0])
    else:
        it.on(rule[0], "sh", "-c", command)


def one_site(report):
    with fresh_lab("fw") as it:
        for rule, wanted in ((("n1", "drop"), "n2 and n3 cannot connect to n1"),
                             (("n1", "reject with tcp reset"), "n2 and n3 cannot connect to n1"),
                             (("n2", "reject"), "n1 and n3 cannot connect to n2"),
                             (("n3", "ip saddr 10.86.0.12 " + PROHIBITED), "n2 cannot connect to n3"),
                             (("n3", "drop", "output"), "n3 cannot connect to n1")):
            blocked(it, report, rule, "n1", ["setup"], wanted)
        it.on("n3", "mount", "-t", "tmpfs", "none", "/usr/lib/ocf/resource.d/vouch")
        done = fed(it, "n1", "setup", "--yes")
        report.check("a node without vouch is only a warning", done.returncode == 0 and "verify that n3 can" in done.stderr, done.stderr)
        it.on("n3", "umount", "/usr/lib/ocf/resource.d/vouch")
        token = scripted(it, "n1", "setup")["word"]
        blocked(it, report, ("n1", PROHIBITED), "n2", JOIN + ["--timeout=3s"], "Could not fetch", token, codes=(3,))
        for rule, wanted in ((("n2", "ip saddr 10.86.0.11 drop"), "n1 cannot connect to n2"),
                             (("n2", "ip saddr 10.86.0.13 reject with tcp reset"), "n3 cannot connect to n2"),
                             (("n3", "reject"), "n2 cannot connect to n3")):
            blocked(it, report, rule, "n2", JOIN + ["--timeout=3s"], wanted, token)
        for node in NODES[1:]:
            join(it, node, token)
        report.check("the printed commands have opened every port", survives(it))
        report.check("the CIB has no trace of the tests", it.becomes(lambda: "vouch-connections" not in it.on("n1", "cibadmin", "-Q").stdout))
        report.check("no node was fenced", "fence_event" not in it.on("n1", "stonith_admin", "--history=*", "--output-as=xml").stdout)


def two_sites(report):
    add = ["site", "add", "b", "n4=10.86.0.14", "n5=10.86.0.15", "n6=10.86.0.16"]
    with fresh_lab("fws", "--nodes", "6", "--second-site", "3") as it:
        token = scripted(it, "n1", "setup")["word"]
        for node in NODES[1:]:
            join(it, node, token)
        blocked(it, report, ("n4", PROHIBITED), "n1", add, "n1, n2 and n3 cannot connect to n4")
        blocked(it, report, ("n5", "ip saddr 10.86.0.12 drop"), "n1", add, "n2 cannot connect to n5")
        firewall(it, "n6", "drop")
        done = fed(it, "n1", *add, "--yes")
        report.check("a silent node of the other site is only a warning", done.returncode == 0 and "can connect to n6" in done.stderr, done.stderr)
        token = scripted(it, "n1", *add)["word"]
        words = ["join", "n1=10.86.0.11", "--token-file=-"]
        blocked(it, report, ("n6", "drop"), "n6", words, "n4 and n5 cannot connect to n6", token)
        blocked(it, report, ("n2", "ip saddr 10.86.0.16 drop"), "n6", words, "n6 cannot connect to n2", token)
        report.check("the node joins when the ports are open", scripted(it, "n6", *words, secret=token)["changed"])


if __name__ == "__main__":
    sys.exit(main({"one-site": one_site, "two-sites": two_sites}))
