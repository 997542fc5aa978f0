#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The primary loses power with its IPMI board, and the operator runs the one command that vouch status prints (P6-A1a)."""
import re
import sys

sys.dont_write_bytecode = True
import labtest  # noqa: E402
import manual  # noqa: E402
from declaring import fencing_limit, power_lose, status  # noqa: E402
from signing import answer  # noqa: E402

DECLARE = "vouch assert-down %s --fenced --reason=test"


def configuration(it):
    return it.on("n2", "cibadmin", "--query", "--scope", "configuration").stdout


def is_confirmed(it):
    return "a human" in it.on("n2", "stonith_admin", "--history", "*", "--verbose", check=False).stdout


def refuses(report, it, names, cause):
    before = configuration(it)
    done = it.on("n2", "sh", "-c", DECLARE % names, check=False)
    report.check("declared down: refused for %s: %s" % (names, cause), done.returncode != 0 and cause in done.stderr and
                 configuration(it) == before and not is_confirmed(it), done.stderr)


def primary_and_board(report):
    with labtest.lab("down", "--frugal") as it:
        fencing_limit(it)
        it.wait_for("both standbys stream", it.all_stream)
        devices = it.on("n2", "cibadmin", "--query", "--scope", "resources").stdout
        refuses(report, it, "n1", "is responding")
        refuses(report, it, "n9", "not a member")
        done = it.on("n2", "vouch", "status", "--lost-majority", check=False)
        report.check("declared down: a healthy cluster gets no procedure", done.returncode == 1 and not done.stdout, done)
        it.run("workload", "start", "--clients", "2", "--rate", "10")
        it.wait_for("n2 has commits", lambda: it.sql("n2", "select count(*) > 5 from acked") == "t")
        power_lose(it, "n1")
        it.wait_for("the fencing is pending", lambda: "Pending Fencing" in it.on("n2", "crm_mon", "-1").stdout)
        said = status(it, "n2")
        printed = re.search(r"run on (n[23]):\n    (vouch assert-down n1 --fenced --reason=TEXT)\n", said)
        report.check("declared down: status prints the command while the fencing hangs", printed and "No action" not in said, said)
        if not printed:
            return
        node, command = printed.groups()
        refuses(report, it, "n1 n3", "is responding")
        before = configuration(it)
        plan = it.on(node, "sh", "-c", command + " --dry-run").stdout
        declined = answer(it, node, command, {b"to continue: ": "no"})
        report.check("declared down: a dry run and a declined plan change nothing", "is-managed=false" in plan and
                     declined.returncode != 0 and configuration(it) == before and not is_confirmed(it), plan + declined.stdout)
        refuses(report, it, "n1", "add --yes")

        it.on(node, "sh", "-c", "%s --yes 2>/tmp/progress & until grep -q 'step 2' /tmp/progress; do kill -0 $! || exit; sleep 0.1; done; "
              "kill -9 $!" % command, timeout=300)
        report.check("declared down: the fencer keeps the device after an interruption", is_confirmed(it) and
                     "vouch-down-fence-n1" in configuration(it) and
                     "fence-n1" in it.on(node, "stonith_admin", "--list-registered").stdout, configuration(it))
        said = status(it, node)
        still = it.on(node, "crm_mon", "-1").stdout
        print("# " + said.splitlines()[0], flush=True)
        report.check("declared down: status names a fencing that is still pending",
                     "Pending Fencing" not in still or "pending fencing of n1" in said, said)
        done = it.on(node, "sh", "-c", manual.command("troubleshooting.md", "Declare a node down", "vouch assert-down") + " --yes",
                     timeout=300)
        report.check("declared down: the repeated command ends with a primary", "%s is the primary" % it.promoted() in done.stdout, done)
        report.check("declared down: the fence devices are as before",
                     it.on("n2", "cibadmin", "--query", "--scope", "resources").stdout == devices, configuration(it))
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("declared down: no commit is lost", done.returncode == 0, done.stdout + done.stderr)

        it.run("heal")
        it.run("power", "on", "n1")
        it.wait_for("n1 is back", lambda: "Online: [ n1 n2 n3 ]" in it.on("n2", "crm_mon", "-1").stdout)
        done = it.on("n2", "stonith_admin", "--fence", "n1", check=False, timeout=300)
        report.check("declared down: n1 can be fenced after its return",
                     done.returncode == 0 and it.on("n1", "true", check=False).returncode != 0, done)


sys.exit(labtest.main({"primary-and-board": primary_and_board}))
