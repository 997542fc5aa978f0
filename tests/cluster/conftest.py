# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, allow-untyped-decorators, no-warn-return-any
"""Runs the tests on real nodes under pytest. A file test_*.py that is executable is a script, which scripts.py collects as one test.
Any other is an ordinary pytest module, whose tests share the fixture `cluster`, and record their checks in the fixture `report`.

Every check, error and skip prints a line that begins with "ok", "not ok" or "skip". tests/run counts those lines."""
import os
import pathlib
import signal
from typing import Any, Generator, Iterator

import pytest

from labtest import Lab, Report
from scripts import Script, ScriptRun
from shared_cluster import SharedCluster

HAS_PASSED = pytest.StashKey[bool]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--case", action="append", default=[], help="run only this case of a script; may be repeated")


def pytest_configure() -> None:
    """After a timeout, the fixtures still take their labs down."""
    signal.signal(signal.SIGTERM, signal.default_int_handler)


def pytest_pycollect_makemodule(module_path: pathlib.Path, parent: pytest.Collector) -> Any:
    return Script.from_parent(parent, path=module_path) if os.access(module_path, os.X_OK) else None


@pytest.fixture
def report(request: pytest.FixtureRequest) -> Report:
    """A failed check does not end the test. Raise labtest.Failed if the rest of the test makes no sense."""
    return Report().about(request.node.name.removeprefix("test_"))


@pytest.fixture(scope="module")
def shared_cluster() -> SharedCluster:
    """Three nodes with synchronous replication and the server module. A module that needs another cluster overrides this fixture."""
    return SharedCluster("--server-module", "on")


@pytest.fixture(scope="module")
def owned_cluster(shared_cluster: SharedCluster) -> Iterator[SharedCluster]:
    yield shared_cluster
    shared_cluster.take_down()


@pytest.fixture
def cluster(request: pytest.FixtureRequest, owned_cluster: SharedCluster) -> Iterator[Lab]:
    """The module's cluster, with n1 as its primary. After a failed test, the next test gets a new cluster."""
    try:
        yield owned_cluster.ready()
    finally:
        if not request.node.stash.get(HAS_PASSED, False):
            owned_cluster.abandon()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item, call: "pytest.CallInfo[None]") -> Generator[None, Any, None]:
    """Fails a test that has a failed check or no check, and prints the result that no check has printed."""
    result = (yield).get_result()
    checks = item.report if isinstance(item, ScriptRun) else getattr(item, "funcargs", {}).get("report", Report())
    if result.skipped and not isinstance(item, ScriptRun):
        print("skip %s: %s" % (item.nodeid, result.longrepr[2].removeprefix("Skipped: ")), flush=True)
    elif result.failed and call.excinfo:
        Report().check(item.nodeid, False, call.excinfo.exconly())
    elif call.when == "call" and result.passed and not checks.results:
        result.outcome, result.longrepr = "failed", "no check ran"
        Report().check(item.nodeid, False, result.longrepr)
    if call.when == "call":
        if checks.failed and not result.failed:
            result.outcome, result.longrepr = "failed", "failed checks: %d" % checks.failed
        item.stash[HAS_PASSED] = result.passed
        print("# %s took %.0f s" % (item.nodeid, call.duration), flush=True)


def pytest_report_teststatus(report: pytest.TestReport) -> tuple[str, str, str]:
    """Suppresses pytest's progress marks, which would precede the next check on its line."""
    return report.outcome if report.when == "call" or not report.passed else "", "", ""
