#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The page contrib/doc/migrate-from-paf.md, command by command, while clients write: from PAF to the guard in front of it,
back to PAF alone, and to another adoption. No node is fenced on either way (P6-A1), and nothing acknowledged is lost
(P6-S1). How long no commit was acknowledged is printed, and no reason to fail: the machine may be busy."""
import json
import os
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import TOP, lab, main  # noqa: E402
from manual import commands, troubles  # noqa: E402

NODES = ("n1", "n2", "n3")


def typed(it, node, block):
    """As the page has it; the set of parameters alone has another name here, which the page explains how to find."""
    words = block.replace("pgsql-instance_attributes", "pgsql-attributes")
    return it.on(node, "sh", "-ec", words, timeout=600)


def boots(it):
    return [it.on(node, "cat", "/proc/sys/kernel/random/boot_id").stdout for node in NODES]


def acknowledged(it):
    return json.loads(it.run("workload", "status", "--json").stdout)["acknowledged"]


def changed(it, report, way, blocks, is_done):
    """One way, from the first command on, with clients that write before, during and after."""
    before = boots(it)
    it.run("workload", "start")
    it.wait_for("writes are acknowledged", lambda: acknowledged(it) > 100)
    for block in blocks:
        typed(it, "n1", block)
    # Pacemaker has nothing left to do: so it is done, or never will be.
    report.check("%s: when the commands return, every server is as it is to be" % way, it.becomes(lambda: is_done(it)),
                 it.run("crm_mon").stdout)
    count = acknowledged(it)
    it.wait_for("writes go on", lambda: acknowledged(it) > count + 100)
    it.run("workload", "stop")
    told = json.loads(it.run("workload", "status", "--json").stdout)
    print("# %s: no commit was acknowledged for %.1f s; load %.1f on %d processors" %
          (way, told["longest_gap_s"], os.getloadavg()[0], os.cpu_count()), flush=True)
    fencing = it.on("n1", "stonith_admin", "--history", "*", "--output-as=xml").stdout
    report.check("%s: no node is fenced (P6-A1)" % way, boots(it) == before and "<fence_event " not in fencing, fencing)
    done = it.run("verify", check=False)
    report.check("%s: nothing acknowledged is lost, never two writable nodes (P6-S1)" % way, done.returncode == 0,
                 done.stdout + done.stderr)


def under_guard(it):
    return it.promoted() is not None and all(
        it.sql(node, "show cluster_name").startswith("vouch:pgsql:%s:" % node) for node in NODES)


def under_paf(it):
    return it.promoted() is not None and all(it.sql(node, "show cluster_name") == "" for node in NODES)


def there_and_back(report):
    subprocess.run([os.path.join(TOP, "contrib", "packages-install"), os.path.join(TOP, "contrib", "lab", "packages"),
                    os.path.join(TOP, "contrib", "lab", "packages-paf")], check=True)
    _, adopt, operations, guard, doctor = commands("migrate-from-paf.md", "Keep PAF and add the guard")
    again = commands("migrate-from-paf.md", "Add the guard a second time")[0].splitlines()
    with lab("tb", "--agent=paf", "--sync-k", "0") as it:
        done = typed(it, "n1", adopt)
        report.check("the primary is adopted while PAF runs it", "and n1 is the primary" in done.stdout, done.stdout)
        changed(it, report, "there", [operations, guard], under_guard)
        told = it.on("n1", *doctor.split(), "--proof", check=False).stdout
        report.check("there: doctor finds no mistake in the resource",
                     not any("(resource, " in line for line in troubles(told)), told)
        changed(it, report, "back", commands("migrate-from-paf.md", "Remove the guard"), under_paf)
        for words, nodes in zip(again, ([it.promoted()], NODES[:1], NODES)):
            for node in nodes:
                typed(it, node, words if "psql" not in words else "runuser -u postgres -- " + words)
        done = it.on(it.promoted(), "vouch", "adopt")
        report.check("back: the cluster can be adopted once more", "vouch has adopted" in done.stdout, done.stdout)


if __name__ == "__main__":
    sys.exit(main({"there-and-back": there_and_back}))
