#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-S1: one backup with each tool, then restarts, switchovers, failovers and rejoins under load, with an archiver that is
sometimes behind. Once the last segment is archived, a restore by the manual has every acknowledged commit."""
import argparse
import os
import random
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from backup_tools import BEHIND, RESTORE, TOOLS, Site, backup_site  # noqa: E402
from fresh import NODES  # noqa: E402
from labtest import Failed, Report  # noqa: E402
import vouchlab.lab  # noqa: E402
import vouchlab.verify  # noqa: E402

EVENTS = ("restart", "switchover", "failover", "rejoin")


def acknowledged(site: Site) -> set[str]:
    return {"%d|%d" % row for row in vouchlab.verify.acknowledged(vouchlab.lab.Lab(site.it.name))}


def workload_start(site: Site) -> None:
    """The lab began without a database, and vouch setup has given it one."""
    lab = vouchlab.lab.Lab(site.it.name)
    lab.options["database"] = True
    lab.save()
    site.it.run("workload", "start", "--clients", "2", "--rate", "5")


def commits_await(site: Site) -> None:
    before = len(acknowledged(site))
    site.it.wait_for("the clients commit", lambda: len(acknowledged(site)) > before + 10)


def fail_over(site: Site, old: str, method: str) -> None:
    """With a method, the primary first writes WAL that no standby gets, so it must be rejoined."""
    it, standbys = site.it, [node for node in NODES if node != old]
    if method:
        for node in standbys:
            it.block(node, old)
        site.segment_switch()
    it.run("power", "off", old)
    for node in standbys if method else ():
        it.unblock(node)
    it.wait_for("a standby is promoted", lambda: it.promoted() in standbys)
    new = site.primary()
    it.run("power", "on", old)
    site.sshd_start(old)
    it.wait_for(old + " streams or has diverged", lambda: it.streaming(new) == 2 or old in it.parted(old))
    if method or old in it.parted(old):
        rejoin(site, old, method)


def rejoin(site: Site, node: str, method: str) -> None:
    """The command may refuse to remove unarchived WAL. The administrator then repairs the archiver, and discards nothing."""
    command = "vouch rejoin" + (" --method=copy" if method == "copy" else "")
    try:
        site.run(node, command)
    except Failed as error:
        if "--discard" not in str(error):
            raise
        print("# the rejoin waits for the archiver", flush=True)
        archivers_delay(site, [])
        site.it.wait_for(node + " is rejoined", lambda: site.run(node, command))


def archivers_delay(site: Site, nodes: list[str]) -> None:
    for node in NODES:
        site.it.on(node, *(["touch"] if node in nodes else ["rm", "-f"]), BEHIND)


def event_run(site: Site, event: str, choice: random.Random) -> bool:
    """Returns true if WAL was waiting for the archiver. If all nodes are behind, the next timeline's history file waits too."""
    primary = site.primary()
    behind: list[str] = choice.choice([[], [], [primary], list(NODES)])
    print("# %s of %s; behind: %s" % (event, primary, " ".join(behind) or "none"), flush=True)
    archivers_delay(site, behind)
    for _ in range(choice.randint(1, 3) if behind else choice.randint(0, 1)):
        commits_await(site)
        site.segment_switch()
    for node in (primary, *NODES):
        site.it.sql(node, "CHECKPOINT")
    commits_await(site)
    if event == "restart":
        site.restart()
    elif event == "switchover":
        site.run(primary, "vouch switchover " + choice.choice([node for node in NODES if node != primary]))
    else:
        fail_over(site, primary, choice.choice(["rewind", "copy"]) if event == "rejoin" else "")
    site.settle()
    return bool(behind)


def campaign(report: Report, tools: list[str], count: int, seed: int) -> None:
    choice = random.Random(seed)
    events = [EVENTS[i % len(EVENTS)] for i in range(count)]
    choice.shuffle(events)
    with backup_site("bkc", tools) as site:
        site.set_up()
        # The default would keep all WAL of this campaign on every node.
        for node in NODES:
            site.it.sql(node, "ALTER SYSTEM SET wal_keep_size = '4MB'")
        site.configure()
        workload_start(site)
        for tool in tools:
            site.back_up(tool)
        behind = sum(event_run(site, event, choice) for event in events)
        commits_await(site)
        site.it.run("workload", "stop")
        archivers_delay(site, [])
        site.archive_await()
        print("# %d events, %d with the archiver behind, seed %d" % (count, behind, seed), flush=True)
        wanted = acknowledged(site)
        for tool in tools:
            with site.copy(RESTORE[tool]):
                lost = wanted - set(site.copy_sql("SELECT client, seq FROM acked").split())
                print("# %s: acknowledged %d, lost %d" % (tool, len(wanted), len(lost)), flush=True)
                report.check("backups: %s restores every acknowledged commit" % tool, not lost, site.copy_log())


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("tools", nargs="*", default=list(TOOLS), metavar="TOOL", help="default: " + " ".join(TOOLS))
    parser.add_argument("--events", type=int, default=20)
    parser.add_argument("--seed", type=int, default=1)
    options, report = parser.parse_args(), Report()
    if not set(options.tools) <= set(TOOLS):
        parser.error("the tools are " + ", ".join(TOOLS))
    try:
        campaign(report, options.tools, options.events, options.seed)
    except Failed as error:
        report.check("backups", False, error)
    return 1 if report.failed else 0


if __name__ == "__main__":
    sys.exit(main())
