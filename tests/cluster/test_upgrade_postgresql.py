#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""A minor release of PostgreSQL, node by node, by the commands of the manual as they stand there, under load (P6-S1, P6-A1).
Both releases are Debian's own packages. One of the machines is rebooted on the way, as after an upgrade of its system."""
import json
import os
import shutil
import subprocess
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import labtest  # noqa: E402
from commands_campaign import STOP  # noqa: E402
from labtest import TOP, lab, main  # noqa: E402
from leaving import SHELL, VERSION, commands  # noqa: E402
from standbys import counted, stopped  # noqa: E402

PAGE = os.path.join(TOP, "contrib", "doc", "rolling-upgrade.md")
PACKAGES = ("postgresql-" + VERSION, "postgresql-client-" + VERSION, "libpq5")


def words(*command, cwd=None):
    return subprocess.run(command, capture_output=True, text=True, check=True, cwd=cwd, stdin=subprocess.DEVNULL).stdout


def releases():
    """Those that Debian has now, the older one first, and the one that this machine has."""
    if not words("apt-cache", "madison", PACKAGES[0]).strip():
        words("apt-get", "-q", "update")
    listed = [line.split("|") for line in words("apt-cache", "madison", PACKAGES[0]).splitlines()]
    known = list(dict.fromkeys(release.strip() for _, release, source in listed if "Sources" not in source))
    return known[::-1], words("dpkg-query", "-W", "-f", "${Version}", PACKAGES[0])


def stage(release, here):
    """vouch beside that release; a package's own scripts are not run."""
    if release == here:
        return labtest.STAGE
    made = os.path.join(TOP, "build", "stage-minor")
    shutil.rmtree(made, ignore_errors=True)
    shutil.copytree(labtest.STAGE, made, symlinks=True)
    debs = os.path.join(made, "debs")
    os.mkdir(debs)
    words("apt-get", "-q", "-o", "APT::Sandbox::User=root", "download", *("%s=%s" % (p, release) for p in PACKAGES), cwd=debs)
    for name in os.listdir(debs):
        words("dpkg-deb", "-x", os.path.join(debs, name), made)
    shutil.rmtree(debs)
    return made


def release_of(it, node):
    return it.sql(node, "show server_version").split(" ")[0]


def typed(report, it, node, line, what):
    """A line of the page, for that node."""
    done = it.on(node, "bash", "-ec", SHELL + line.replace("n3", node), check=False, timeout=300)
    report.check("upgrade: %s %s" % (node, what), done.returncode == 0, done.stdout + done.stderr)


def node_upgrade(report, it, node, new, boots):
    away, install, back = commands("Upgrade PostgreSQL or the operating system", 0, PAGE).splitlines()
    if it.promoted() == node:
        other = next(n for n in ("n2", "n3") if n != node)
        it.on(node, "vouch", "--quiet", "--yes", "switchover", other, timeout=200)
        it.wait_for("the others count", lambda: len(counted(it)) == 2)
    typed(report, it, node, away, "is emptied")
    report.check("upgrade: no server runs on %s while its packages change (P6-A3)" % node, stopped(it, node))
    if "apt-get install" not in install:
        report.check("upgrade: the page installs in its second line", False, install)
    it.run("stage", node, new)
    if boots:
        it.on(node, "sh", "-c", STOP, timeout=120)
        it.run("power", "off", node)
        it.run("power", "on", node)
        it.wait_for("%s is back" % node, lambda: it.on("n1", "crm_mon", "-1").stdout.count(node) > 0 and any(
            n["node"] == node and n["cluster"].startswith("online") for n in it.state()["nodes"]))
    typed(report, it, node, back, "works again")
    it.wait_for("all count again", lambda: len(counted(it)) == 2)


def minor(report):
    known, here = releases()
    if len(known) < 2:
        print("skip upgrade: Debian has one release of PostgreSQL %s now: %s" % (VERSION, known), flush=True)
        return
    old, new = known[0], known[-1]
    stages = {release: stage(release, here) for release in (old, new)}
    with lab("mi", stage=stages[old]) as it:
        it.wait_for("both standbys count", lambda: len(counted(it)) == 2)
        print("# PostgreSQL %s, then %s" % (old, new), flush=True)
        it.run("workload", "start")
        time.sleep(2)
        for node in ("n3", "n2", "n1"):
            node_upgrade(report, it, node, stages[new], node == "n3")
        report.check("upgrade: every server is of the new release", {release_of(it, n) for n in ("n1", "n2", "n3")} ==
                     {new.split("-")[0]}, [release_of(it, n) for n in ("n1", "n2", "n3")])
        seen = json.loads(it.run("workload", "status", "--json").stdout)
        print("# a minor release, node by node: the longest pause between two acknowledged writes was %.1f s" %
              seen["longest_gap_s"], flush=True)
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("upgrade: nothing acknowledged is lost, never two writable nodes", done.returncode == 0,
                     done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"minor": minor}))
