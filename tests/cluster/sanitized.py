#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""One setup and one failover, with the stage that tests/sanitizers has built. Every process of vouch writes a sanitizer's
report into its node's /tmp, which survives a power failure."""
import os
import pathlib
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from crashes import watchers  # noqa: E402
from fresh import NODES, fresh_lab, set_up, survives  # noqa: E402
from labtest import Lab, Report, main  # noqa: E402
import vouchlab.lab  # noqa: E402
import vouchlab.nodeinit  # noqa: E402


def reports(it: Lab) -> str:
    places = (pathlib.Path(vouchlab.nodeinit.disk_path(vouchlab.lab.Lab(it.name), node, "/tmp")) for node in NODES)
    return "".join("%s\n%s" % (path, path.read_text(errors="replace")) for place in places for path in place.glob("sanitizer.*"))


def fail_over(it: Lab, report: Report) -> str:
    it.sql("n1", "create table orders as select 1 as id")
    it.run("power", "off", "n1")

    def primaries() -> list[str]:
        return [node for node in NODES[1:] if it.sql(node, "select pg_is_in_recovery()") == "f"]

    it.wait_for("a standby is promoted", primaries)
    new = primaries()[0]
    it.wait_for("the new primary has a standby and a watcher", lambda: it.streaming(new) == 1 and watchers(it, new))
    report.check("sanitizers: the failover keeps the committed row", it.sql(new, "table orders") == "1")
    for command in ("status", "doctor", "explain", "history", "metrics", "health"):
        it.on(new, "vouch", command, check=False)  # only the sanitizers judge these
    return new


def controls(it: Lab, report: Report, node: str) -> None:
    for error, words in (("address", "stack-buffer-overflow"), ("undefined", "ILL")):
        it.on(node, "runuser", "-u", "postgres", "--", "env", "-i", "/usr/bin/sanitizer_control", error)
        report.check("sanitizers: control: a seeded bug in a background process is reported: " + error,
                     it.becomes(lambda: "AddressSanitizer: " + words in reports(it)))
    it.on(node, "kill", "-SEGV", *watchers(it, node))
    report.check("sanitizers: control: a crash of the agent's background process is reported",
                 it.becomes(lambda: "AddressSanitizer: SEGV" in reports(it)))


def sanitized(report: Report) -> None:
    with fresh_lab("asan") as it:
        try:
            set_up(it)
            report.check("sanitizers: after the setup, a failover is possible", it.becomes(lambda: survives(it)))
            new = fail_over(it, report)
        finally:
            found = reports(it)
            report.check("sanitizers: no process on any node wrote a report", not found, "the reports follow")
            print(found[:20000], flush=True)
        controls(it, report, new)


if __name__ == "__main__":
    sys.exit(main({"sanitizers": sanitized}))
