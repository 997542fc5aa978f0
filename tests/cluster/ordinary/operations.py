# SPDX-License-Identifier: GPL-2.0-or-later
"""The resource's operations are changed, and their defaults."""
import shlex
import typing

from ordinary.cluster_tools import cib, does, follow_doctor, no_alarm, option, types, typing_of, undisturbed
from trial import Trial
from weeks_cluster import Cluster

PROMOTED, UNPROMOTED = {"name": "monitor", "role": "Promoted"}, {"name": "monitor", "role": "Unpromoted"}
Change = typing.Tuple[typing.Mapping[str, str], typing.Mapping[str, typing.Optional[str]]]


def replace(attributes: typing.Mapping[str, typing.Optional[str]]) -> str:
    text = "<op %s/>" % " ".join('%s="%s"' % (name, value) for name, value in attributes.items() if value is not None)
    return "cibadmin --replace --xml-text " + shlex.quote(text)


def change(*changes: Change) -> typing.Callable[[Cluster], None]:
    """Of each change: which operation, and its new attributes. None takes one away. No server stops for it."""
    def do(c: Cluster) -> None:
        there = [op.attrib for op in cib(c).iterfind("configuration//primitive[@id='pgsql']/operations/op")]
        with undisturbed(c):
            for which, new in changes:
                op = next(op for op in there if which.items() <= op.items())
                c.kept.setdefault("operations", []).append(op)
                types(c, replace({**op, **new}))
    return do


def restore(c: Cluster) -> None:
    does(c, *map(replace, c.kept["operations"]))


def slower(c: Cluster) -> None:
    change((PROMOTED, {"interval": "15s", "timeout": "1min"}), (UNPROMOTED, {"interval": "PT16S", "timeout": "60"}),
           ({"name": "start"}, {"timeout": "1h"}))(c)
    no_alarm(c)


def by_default(c: Cluster) -> None:
    types(c, option("timeout", "120s", "op_defaults"))
    change(*(({"name": name}, {"timeout": None}) for name in ("start", "stop", "demote", "notify")))(c)
    no_alarm(c)


def block(c: Cluster) -> None:
    """The monitors are noted as they are, since the doctor's command changes them."""
    change((PROMOTED, {}), (UNPROMOTED, {}))(c)
    types(c, option("on-fail", "block", "op_defaults"))


def without_default(name: str) -> typing.Callable[[Cluster], None]:
    return lambda c: does(c, *map(replace, c.kept["operations"]), option(name, None, "op_defaults"))


def switch_unrecorded(c: Cluster) -> None:
    """Nothing would show that the former primary is not being started, so no node would be promoted (P6-A1)."""
    before, node = c.sql("select pg_postmaster_start_time()"), c.named("other")
    does(c, option("record-pending", "false", "op_defaults"))
    done = c.it.on(node, "vouch", "--yes", "switchover", node, check=False, timeout=150)
    c.expect(done.returncode != 0 and "record-pending=false" in done.stdout + done.stderr,
             "the switchover does not name the setting: " + done.stdout + done.stderr)
    c.expect(c.sql("select pg_postmaster_start_time()") == before, "the primary was stopped")


TRIALS = [
    Trial("operations-slower", "Monitors get other intervals, and operations longer timeouts, in other units.", slower, restore),
    Trial("timeouts-by-default", "One timeout in `op_defaults` takes the place of those of the operations.", by_default,
          without_default("timeout"),
          now="`vouch doctor` reads the timeout from `op_defaults`, and does not warn."),
    Trial("monitor-disabled", "The primary's monitor gets `enabled=false` for some work, and that is forgotten.",
          change((PROMOTED, {"enabled": "false"})), restore, warns="monitor-runs", fix=follow_doctor("monitor-runs"),
          now="`vouch doctor` warns, and prints the command that fixes it."),
    Trial("monitors-same-interval", "Both monitors get the same interval, which Pacemaker calls an error.",
          change((UNPROMOTED, {"interval": "10s"})), restore, warns="monitor-runs", fix=follow_doctor("monitor-runs"),
          now="`vouch doctor` warns, and prints the command that fixes it."),
    Trial("on-fail-block-by-default", "`on-fail=block` in `op_defaults` would leave a crashed primary as it is.",
          block, without_default("on-fail"), warns="monitor-on-fail", fix=follow_doctor("monitor-on-fail"),
          now="`vouch doctor` warns, and prints the command that fixes it."),
    Trial("pending-not-recorded", "`record-pending=false` in `op_defaults` hides what is under way, and a switchover is requested.",
          switch_unrecorded, warns="record-pending", fix=typing_of(option("record-pending", None, "op_defaults")),
          now="`vouch switchover` refuses before anything stops, and `vouch doctor` warns.",
          limit="where pending operations are not recorded"),
]
