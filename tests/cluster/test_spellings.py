#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F1: a refusal needs a cause. A password with `:` and `\\` is none, nor is a host name with capitals and a domain,
nor an operator's reason in another language."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402
from vouchlab.nodeinit import PASSFILE  # noqa: E402

NODES = ("n1", "n2", "n3")


def host_name(report, it):
    it.on("n2", "hostname", "N2.Example.org")
    for command in ("status", "history", "health", "metrics", "contract show"):
        done = it.on("n2", "vouch", *command.split(), check=False)
        report.check("spellings: vouch %s answers on a machine that calls itself N2.Example.org" % command,
                     done.returncode in (0, 1) and done.stdout, done.stderr)
    it.on("n2", "hostname", "n2")


def reason(report, it):
    for text in ("Störung im Raum 2", 'café "Nord" <1/2> \\u00e9', "停電 🔌", "é" * 127):
        done = it.on("n1", "vouch", "authorize", "n2", "--reason=" + text, check=False)
        seen = it.on("n2", "vouch", "status", "--proof").stdout
        report.check("spellings: another node reads the reason %a" % text[:24], done.returncode == 0 and text in seen, done.stderr + seen)
    it.on("n1", "vouch", "authorize", "n2", "--revoke")


def password(report, it):
    it.sql("n1", r"ALTER ROLE vouch PASSWORD 'a:b\c:\'")
    it.wait_for("vouch status sends to vouch doctor", lambda: "    vouch doctor\n" in it.on("n1", "vouch", "status").stdout)
    said = it.on("n1", "vouch", "doctor", check=False).stdout
    report.check("spellings: vouch doctor names the file with the old password, and does not ask for itself",
                 PASSFILE in said and "    vouch doctor\n" not in said, said)
    for node in NODES:
        it.put(node, PASSFILE, rb"*:*:*:vouch:a\:b\\c\:\\" + b"\n", "600")
    it.run("workload", "start", "--rate", "5")
    it.run("power", "off", "n1")
    it.wait_for("a standby is asked", lambda: it.attempts(NODES[1:]))
    report.check("spellings: a standby takes over with : and \\ in the password", it.becomes(lambda: it.all_stream(1)))
    it.run("workload", "stop")
    done = it.run("verify", check=False)
    report.check("spellings: nothing acknowledged is lost (P6-S1)", done.returncode == 0, done.stdout + done.stderr)


def spellings(report):
    with lab("sp", "--passwords") as it:
        host_name(report, it)
        reason(report, it)
        password(report, it)


if __name__ == "__main__":
    sys.exit(main({"spellings": spellings}))
