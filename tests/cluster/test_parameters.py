#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Commands take their parameters from the resource, or from the agent's copy. A member's host name needs a name server only
once. The commands that vouch doctor prints for these findings, and for a failed fencing, are run."""
import json
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from icu import LIBRARY, VERSION, other_icu  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402
from ordinary.host_names import NO_RESOLVER  # noqa: E402
from standbys import everybody_counts  # noqa: E402

NODES = ("n1", "n2", "n3")
FILE, COPY, ADDRESSES = "/etc/vouch/pgsql.conf", "/var/lib/vouch/pgsql.started", "/var/lib/vouch/pgsql/addresses"
AS_POSTGRES = ("runuser", "-u", "postgres", "--")


def parameter_set(it: Lab, key: str, value: str) -> None:
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", key, "--parameter-value", value)
    it.on("n1", "crm_resource", "--wait", timeout=300)


def findings(it: Lab, node: str, *user: str) -> list[dict[str, str]]:
    checks = json.loads(it.on(node, *user, "vouch", "--output-as=json", "doctor", check=False).stdout)
    return [one for one in checks if one.get("mend")]


def unused(it: Lab, node: str, *user: str) -> str:
    return " ".join(one["text"] for one in findings(it, node, *user) if one["check"].endswith("-file"))


def follow(report: Report, it: Lab, node: str, words: str) -> None:
    """Runs the command of the finding that has these words."""
    def advice() -> list[str]:
        return [one["mend"] for one in findings(it, node) if words in one["text"]]

    it.wait_for("doctor reports: " + words, advice)
    command = advice()[0].rpartition("run: ")[2]
    done = it.on(node, "sh", "-c", command, check=False)
    report.check("parameters: doctor's command removes its finding: " + command, done.returncode == 0 and not advice(), done)


def collation(report: Report, it: Lab) -> None:
    it.sql("n1", 'CREATE TABLE sorted (a text COLLATE "und-x-icu" UNIQUE)')
    it.put("n2", LIBRARY, other_icu(), "755")
    it.put("n2", "/etc/ld.so.preload", LIBRARY.encode())
    it.on("n1", "vouch", "restart", "n2", "--yes", timeout=300)
    it.wait_for("n2 has another ICU", lambda: it.sql("n2", VERSION) == "9.9")
    done = it.on("n1", "vouch", "switchover", "n2", "--yes", check=False, timeout=300)
    report.check("parameters: control: another collation version prevents a switchover", "collation" in done.stderr and
                 done.returncode == 1, done)
    report.check("parameters: control: doctor advises text_order=accept", "text_order --parameter" in str(findings(it, "n1")))
    parameter_set(it, "text_order", "accept")
    report.check("parameters: doctor no longer advises it", "text_order --parameter" not in (said := str(findings(it, "n1"))), said)
    done = it.on("n1", "vouch", "switchover", "n2", "--yes", check=False, timeout=300)
    report.check("parameters: the resource's value alone permits the switchover", done.returncode == 0 and it.promoted() == "n2", done)
    everybody_counts(it)


def sources(report: Report, it: Lab) -> None:
    report.check("parameters: a file that agrees with the resource is not reported", not unused(it, "n3"))
    it.on("n3", "sh", "-c", "printf '%s\\n' text_order=refuse after_veto=wait 'export database = nowhere' >>" + FILE)
    for user in ((), AS_POSTGRES):
        report.check("parameters: doctor names the values without effect, as " + ("postgres" if user else "root"),
                     (said := unused(it, "n3", *user)).startswith("text_order|database in " + FILE), said)
    report.check("parameters: the copy belongs to root", it.on("n3", "stat", "-c", "%U %a", COPY).stdout == "root 644\n")
    it.on("n3", "sh", "-c", "cp %s /run/other.conf" % FILE)
    said = it.on("n3", "vouch", "--config=/run/other.conf", "doctor", check=False).stdout
    report.check("parameters: a file in another directory is used as it is", "has no effect" not in said, said)

    it.on("n3", "sh", "-c", "mount --bind -o ro {0} {0}".format(COPY))  # the agent cannot replace its copy
    parameter_set(it, "after_veto", "retry")
    report.check("parameters: root reads the resource", "after_veto" in unused(it, "n3") and "after_veto" not in it.on("n3", "cat", COPY).stdout)
    report.check("parameters: no action fails for the copy", "Failed Resource" not in (said := it.on("n3", "crm_mon", "-1").stdout), said)
    it.on("n3", "umount", COPY)
    report.check("parameters: the agent renews its copy", it.becomes(lambda: "after_veto" in unused(it, "n3", *AS_POSTGRES)))

    parameter_set(it, "repl_user", "mistyped")
    it.wait_for("the agent has rejected the value", lambda: "amiss" in it.on("n3", "cat", COPY).stdout)
    done = it.on("n3", "vouch", "reload", check=False)
    report.check("parameters: commands ignore a value that the agent has rejected", done.returncode == 0, done)
    it.on("n3", "crm_standby", "--node", "n3", "--update", "on")
    it.wait_for("n3 has stopped", lambda: it.on("n3", "pgrep", "-x", "postgres", check=False).returncode == 1)
    report.check("parameters: without its server, the copy no longer hides the resource's value", "repl_user" in unused(it, "n3"))
    parameter_set(it, "repl_user", "vouch")
    it.on("n3", "crm_standby", "--node", "n3", "--delete")
    it.wait_for("the agent has accepted the value", lambda: "amiss" not in it.on("n3", "cat", COPY).stdout)
    follow(report, it, "n3", "has no effect")


def fencing(report: Report, it: Lab) -> None:
    it.run("fencing", "fails", "n3")
    it.on("n1", "stonith_admin", "--fence", "n3", "--timeout=15", check=False, timeout=120)
    it.run("heal")
    follow(report, it, "n1", "attempts to fence n3 failed")


def names(report: Report, it: Lab) -> None:
    for node in NODES:
        # Nothing listens at the first address of db3.
        it.on(node, "sh", "-c", "printf '%s\\n' '10.86.0.11 db1' '10.86.0.12 db2' '10.86.0.1 db3' '10.86.0.13 db3' >>/etc/hosts; "
              "echo multi on >/etc/host.conf")
    parameter_set(it, "members", "n1=db1 n2=db2 n3=db3")
    it.wait_for("each node has recorded the addresses", lambda: all(
        '"db3":"10.86.0.13"' in it.on(node, "cat", ADDRESSES).stdout for node in NODES))
    # vouch doctor reports the former members only in a file that was edited since.
    for node in NODES:
        it.on(node, "touch", FILE)
    follow(report, it, "n1", "members in " + FILE)
    for node in NODES:
        it.on(node, "sh", "-c", NO_RESOLVER + "sed '/ db[123]$/d' /etc/hosts >/run/hosts; cat /run/hosts >/etc/hosts")
    report.check("names: control: the names no longer resolve", it.on("n1", "env", "RES_OPTIONS=timeout:1 attempts:1", "getent",
                                                                      "hosts", "db2", check=False).returncode != 0)
    it.run("workload", "start")
    done = it.on("n1", "vouch", "restart", "n1", "n3", "--yes", check=False, timeout=500)
    report.check("names: vouch restart needs no name server", done.returncode == 0 and "not check" not in done.stderr, done)
    everybody_counts(it)
    it.run("power", "off", "n2")
    report.check("names: a failover needs no name server", it.becomes(
        lambda: (primary := it.promoted()) is not None and it.streaming(primary) == 1))
    it.run("workload", "stop")
    report.check("names: no commit is lost", (done := it.run("verify", check=False)).returncode == 0, done)


def stopped(report: Report, it: Lab) -> None:
    it.on("n3", "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    it.on("n3", "pacemakerd", "--shutdown")
    it.wait_for("Pacemaker has stopped", lambda: it.on("n3", "pgrep", "pacemaker", check=False).returncode == 1)
    report.check("parameters: without Pacemaker, commands use the copy", "members in" in (said := unused(it, "n3")), said)


def parameters(report: Report) -> None:
    with lab("pm") as it:
        everybody_counts(it)
        for part in (collation, sources, fencing, names, stopped):
            part(report, it)


if __name__ == "__main__":
    sys.exit(main({"parameters": parameters}))
