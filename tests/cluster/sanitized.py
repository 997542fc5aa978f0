# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Checks a lab with the stage that tests/sanitizers has built. Every process of vouch writes a sanitizer's report into its
node's /tmp, which survives a power failure."""
import contextlib
import pathlib
from typing import Iterator

from crashes import watchers
from fresh import NODES
from labtest import Lab, Report
import vouchlab.lab
import vouchlab.nodeinit


def reports(it: Lab) -> str:
    places = (pathlib.Path(vouchlab.nodeinit.disk_path(vouchlab.lab.Lab(it.name), node, "/tmp")) for node in NODES)
    return "".join("%s\n%s" % (path, path.read_text(errors="replace")) for place in places for path in place.glob("sanitizer.*"))


def controls(it: Lab, report: Report, node: str) -> None:
    for error, words in (("address", "stack-buffer-overflow"), ("undefined", "ILL")):
        it.on(node, "runuser", "-u", "postgres", "--", "env", "-i", "/usr/bin/sanitizer_control", error)
        report.check("sanitizers: control: a seeded bug in a background process is reported: " + error,
                     it.becomes(lambda: "AddressSanitizer: " + words in reports(it)))
    it.on(node, "kill", "-SEGV", *watchers(it, node))
    report.check("sanitizers: control: a crash of the agent's background process is reported",
                 it.becomes(lambda: "AddressSanitizer: SEGV" in reports(it)))


@contextlib.contextmanager
def checked(it: Lab, report: Report) -> Iterator[None]:
    """Surrounds a test that ends with a failover from n1."""
    try:
        yield
        new = "n2" if it.sql("n2", "select pg_is_in_recovery()") == "f" else "n3"
        it.wait_for("the new primary has a standby and a watcher", lambda: it.streaming(new) == 1 and watchers(it, new))
        for command in ("status", "doctor", "explain", "history", "metrics", "health"):
            it.on(new, "vouch", command, check=False)  # only the sanitizers judge these
    finally:
        found = reports(it)
        report.check("sanitizers: no process on any node wrote a report", not found, "the reports follow")
        print(found[:20000], flush=True)
    controls(it, report, new)
