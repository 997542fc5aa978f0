# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Two clusters of three nodes, made by the commands of the page "Two sites"."""
import concurrent.futures
import contextlib
import json
import re
import typing

import advisory
import fresh
from labtest import Failed, Lab, Report, lab
import manual
import vouchlab.lab
import vouchlab.machine

SITES = {"a": ("n1", "n2", "n3"), "b": ("n4", "n5", "n6")}
NODES = SITES["a"] + SITES["b"]
STATE = "/var/lib/vouch/pgsql/"


def site_of(node: str) -> str:
    return "a" if node in SITES["a"] else "b"


def other(site: str) -> str:
    return "b" if site == "a" else "a"


def in_lab(command: str) -> str:
    return re.sub(r"\b10\.0\.0\.([1-9])\b", r"10.86.0.1\1", command)


def status(it: Lab, node: str) -> fresh.Answer:
    return dict(json.loads(it.on(node, "vouch", "--output-as=json", "status", check=False).stdout))


def said(it: Lab, node: str, *words: str) -> tuple[int, str]:
    done = it.on(node, "vouch", *words, check=False, timeout=400)
    return done.returncode, " ".join((done.stdout + done.stderr).split())


def says(it: Lab, node: str, words: str) -> bool:
    return words in said(it, node, "status")[1]


def starts(it: Lab, site: str) -> list[str]:
    return [it.sql(node, "select pg_postmaster_start_time()") for node in SITES[site]]


def powered(it: Lab) -> list[str]:
    return [node for node in NODES if vouchlab.machine.has_power(vouchlab.lab.Lab(it.name), node)]


def power(it: Lab, verb: str, *nodes: str) -> None:
    """All at once, so that none of them fences another."""
    switch = vouchlab.machine.power_on if verb == "on" else vouchlab.machine.power_off
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(switch, [vouchlab.lab.Lab(it.name)] * len(nodes), nodes))


def has_reached(it: Lab, nodes: typing.Sequence[str]) -> None:
    """Waits until a commit of now is replayed on them."""
    def write() -> bool:
        marks.append(it.sql(str(it.promoted()), "select pg_logical_emit_message(true, 'test', '')"))
        return True

    marks: list[str] = []
    it.wait_for("a primary writes", write)
    for node in nodes:
        it.wait_for("%s has a new commit" % node, lambda at=node: it.sql(
            at, "select not pg_is_in_recovery() or pg_last_wal_replay_lsn() >= '%s'" % marks[0]) == "t")


def whole(it: Lab) -> str:
    """Waits until all follow, and the primary could be lost; its name."""
    has_reached(it, NODES)
    it.wait_for("both standbys are ready", lambda: re.search(
        r"(either|n\d or n\d) can take over", said(it, str(it.promoted()), "status")[1]))
    return str(it.promoted())


def parted(it: Lab, node: str) -> bool:
    return "refuses reads" in said(it, node, "--output-as=json", "health")[1]


def add(it: Lab) -> None:
    """A node hears of the second site at its check of each minute; without the entry `asked` that check is due."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        adding = pool.submit(fresh.at_terminal, it, "n1", in_lab(manual.command("two-sites.md", "Add a standby site", "vouch site add")))
        while concurrent.futures.wait([adding], 2).not_done:
            for node in SITES["a"]:
                it.on(node, "sh", "-c", "cd %s; test -e sites || %s" % (STATE, advisory.MINUTE_END))
        word = re.search(r"The join token is (\S+)\.", adding.result()[0])
        if not word:
            raise Failed("vouch site add printed no word")
        join = in_lab(manual.command("two-sites.md", "Add a standby site", "vouch join"))
        for node in SITES["b"]:
            fresh.at_terminal(it, node, join, word.group(1))


@contextlib.contextmanager
def two_sites(name: str, *options: str) -> typing.Iterator[Lab]:
    with lab(name, "--nodes", "6", "--second-site", "3", "--passwords", *options) as it:
        it.sql("n1", "create table still as select generate_series(1, 1000); checkpoint")
        add(it)
        whole(it)
        yield it


def copies(it: Lab) -> list[str]:
    """When each node got the file of a table that never changes. A rewind leaves it alone."""
    path = it.sql(str(it.promoted()), "select current_setting('data_directory') || '/' || pg_relation_filepath('still')")
    return [it.on(node, "stat", "-c", "%i %w", path).stdout for node in NODES]


def verified(report: Report, it: Lab, what: str) -> fresh.Answer:
    it.run("workload", "stop")
    found = dict(json.loads(it.run("verify", "--json", check=False).stdout))
    report.check("%s: nothing acknowledged is lost (P6-S1)" % what, found["acknowledged"] > 0 and found["lost"] == 0, found)
    report.check("%s: never two writable nodes (P6-A1)" % what, found["two_writable"] == [] and not found["problem"], found)
    return found


def named(it: Lab) -> str:
    """The node on which `vouch status` advises accepting the data loss."""
    return said(it, "n5", "status")[1].partition("run on ")[2][:2]
