# SPDX-License-Identifier: GPL-2.0-or-later
"""Names the test on real nodes for each claim of README.md, and checks that tests/run runs that test. Needs no cluster."""
import pathlib
import re

from labtest import HERE, TOP

CLAIMS = {
    "the standby has every acknowledged commit": "test_failover.py::test_power_failure_and_rejoin",
    "the former primary was stopped or fenced": "test_failover.py::test_failed_fencing",
    "prints the cause and the fix": "test_lost_disk.py",
    "no failover is possible now": "test_failover.py::test_power_failure_and_rejoin",
    "it is promoted again automatically": "test_asynchronous.py::test_veto_until_the_primary_returns",
    "contrib/package-debian": "test_systemd.py",
    "ansible-playbook": "test_installation.py::test_installation",
    "PostgreSQL 14 to 19": "test_versions.py::test_failover",
    "vouch join n1": "test_setup.py",
    "Pacemaker, power fencing": "test_failover.py::test_unknown_fence_agent",
    "checks that fencing succeeded": "test_failover.py::test_failed_fencing",
    "proves that the standby has every commit": "test_failover.py::test_power_failure_and_rejoin",
    "must be synchronous": "test_asynchronous.py::test_veto_until_the_primary_returns",
    "by policy, or after an operator's command": "test_two_nodes.py",
    "with `vouch rejoin`": "test_failover.py::test_power_failure_and_rejoin",
    "or by policy": "test_two_nodes.py::test_policies",
    "wrap PAF": "test_guard.py",
    "a query timeout can confirm a commit": "test_query_timeout.py",
    "vouch with its server module": "test_query_timeout.py",
    "a fence device that cuts the power": "test_failover.py::test_unknown_fence_agent",
    "proves only planned switchovers": "test_asynchronous.py::test_switchover",
    "an operator accepts data loss": "test_lost_disk.py",
    "commits block while either node is down": "test_two_nodes.py::test_operator",
    "Unlogged tables": "test_failover.py::test_power_failure_and_rejoin",
    "request the promotion again only when": "test_asynchronous.py::test_veto_until_the_primary_returns",
    "restores": "test_new_history.py::test_restore_to_a_point_in_time",
    "upgrades": "test_new_history.py::test_major_upgrade",
}
# The release check has these claims, in the named step of tests/release/parts.py.
RELEASE_CLAIMS = {
    # These steps create another system, or build the packages from source.
    "Pacemaker 2.1 and 3.0": "packages/trixie",
    "contrib/package-rpm": "packages/rpm",
    "contrib/demo": "packages/trixie",
    # This step makes Pacemaker believe that SBD runs, which is not for a machine that others share.
    "watchdog=accept": "power_cut",
    "with a watchdog as the fallback": "power_cut",
}
README = pathlib.Path(TOP, "README.md").read_text(encoding="utf-8")


def is_in_ci(test):
    name, _, function = test.partition("::")
    path = pathlib.Path(HERE, name)
    return (path.exists() and path.stem not in pathlib.Path(HERE, "LONG").read_text().split() and
            (not function or "def %s(" % function in path.read_text()))


def section(title):
    return README.partition("\n## %s\n" % title)[2].partition("\n## ")[0]


def test_claims(report):
    report.no_problem("the README makes each listed claim", [one for one in {**CLAIMS, **RELEASE_CLAIMS} if one not in " ".join(README.split())])
    report.no_problem("tests/run has the test of each claim", [test for test in CLAIMS.values() if not is_in_ci(test)])
    parts = pathlib.Path(TOP, "tests/release/parts.py").read_text()
    report.no_problem("the release check has the other steps", [step for step in RELEASE_CLAIMS.values() if '"%s"' % step not in parts])
    limits = re.findall(r"^- .*(?:\n  .*)*", section("Main limits"), re.M)
    rows = re.findall(r"^\| \w[^|]*\|([^|]*)\|", section("Comparison"), re.M)
    untested = [text for text in limits + rows if not any(claim in " ".join(text.split()) for claim in CLAIMS)]
    report.check("each limit, and each row of the comparison, has a listed claim", limits and rows and not untested, untested)
