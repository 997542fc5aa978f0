# SPDX-License-Identifier: GPL-2.0-or-later
"""What conftest.py, commands_run.py and labtest.py count as passed, with tests that only print. Needs no cluster."""
import ast
import os
import pathlib
import signal
import subprocess
import sys

import pytest

import commands_run
from labtest import HERE, TOP, Failed, Lab

SCRIPT = "#!/bin/sh\n"
MODULE = "import pytest\ndef test_a(report):\n    "
# The file, the exit code of pytest, and the lines that tests/run counts.
OUTCOMES = {
    "a good script": (SCRIPT + "echo ok one; printf 'ok two'", 0, ["ok one", "ok two"]),
    "a script with a failed check": (SCRIPT + "echo not ok one", 1, ["not ok one"]),
    "a script that dies": (SCRIPT + "echo ok one; exit 3", 1, ["ok one", "not ok test_it.py::all: Failed: ended with code 3"]),
    "a script without a check": (SCRIPT, 1, ["not ok test_it.py::all: no check ran"]),
    "a script that skips": (SCRIPT + "echo skip one", 0, ["skip one"]),
    "a good test": (MODULE + "report.check('one', True)", 0, ["ok a: one"]),
    "a test with a failed check": (MODULE + "report.check('one', False, 'why')", 1, ["not ok a: one: why"]),
    "a test that raises": (MODULE + "raise KeyError(1)", 1, ["not ok test_it.py::test_a: KeyError: 1"]),
    "a test without a check": (MODULE + "pass", 1, ["not ok test_it.py::test_a: no check ran"]),
    "a test that skips": (MODULE + "pytest.skip('why')", 0, ["skip test_it.py::test_a: why"]),
    "a module that cannot be imported": ("import nothing", 2, []),
}


def pytest_start(folder, text, *options):
    path = folder / "test_it.py"
    path.write_text(text + "\n")
    path.chmod(0o755 if text.startswith(SCRIPT) else 0o644)
    return subprocess.Popen([sys.executable, "-B", "-m", "pytest", "-c", HERE + "/pytest.ini", "--rootdir=.", "-p", "conftest", *options, path.name],
                            cwd=folder, env={**os.environ, "PYTHONPATH": HERE}, stdout=subprocess.PIPE, text=True, start_new_session=True)


def outcome(program):
    lines = program.communicate()[0].splitlines()
    return program.returncode, [line for line in lines if line.startswith(("ok ", "not ok ", "skip "))]


def test_results(report, tmp_path):
    for name, (text, code, lines) in OUTCOMES.items():
        found = outcome(pytest_start(tmp_path, text))
        report.check(name, found == (code, lines), found)
    found = outcome(pytest_start(tmp_path, SCRIPT + 'echo ok "$@"', "--case=b", "--case=c"))
    report.check("a script gets its cases", found == (0, ["ok b c"]), found)


def test_timeout(report, tmp_path):
    program = pytest_start(tmp_path, SCRIPT + "trap 'sleep 1; touch down; exit 1' TERM; echo ok one; while :; do sleep 0.1; done")
    program.stdout.readline()
    os.killpg(program.pid, signal.SIGTERM)
    report.check("pytest fails after the script has cleaned up", outcome(program)[0] != 0 and (tmp_path / "down").exists())


def test_commands_run(report, tmp_path, monkeypatch):
    path = tmp_path / "commands"
    monkeypatch.setenv("VOUCH_COMMANDS_RUN", str(path))
    for name in set(commands_run.commands()) - {"leave", "rejoin", "site"}:
        commands_run.record(("vouch", "--quiet", name), 0)
    commands_run.record(("vouch", "leave"), 1)
    commands_run.record(("sh", "-c", "vouch rejoin --dry-run"), 0)
    commands_run.record_skip("site")
    done = subprocess.run([sys.executable, "-B", commands_run.__file__, path], capture_output=True, text=True, check=False)
    others = [(line.split()[0], line.partition("vouch ")[2].split()[0]) for line in done.stdout.splitlines() if not line.startswith("ok ")]
    report.check("a refusal, a dry run and a skip do not pass",
                 (done.returncode, sorted(others)) == (1, [("not", "leave"), ("not", "rejoin"), ("skip", "site")]), done)
    functions = commands_run.TABLE.read_text().count(".run = ")
    report.check("every command of the table is found", len(commands_run.commands()) == functions > 30, functions)


def has_ignored_limit(call):
    name, words = getattr(call.func, "attr", ""), [getattr(argument, "value", None) for argument in call.args]
    return name == "wait_for" and any(words[2:]) or name == "run" and words[:1] == ["wait"] and "--timeout" in words


def test_waits(report):
    with pytest.raises(Failed, match="after 0 s"):
        Lab("").wait_for("wait_s ends this wait", lambda: False, wait_s=0.1)
    older = pathlib.Path(TOP, "tests/unit/lint-older").read_text().split()
    paths = [path for path in pathlib.Path(HERE).rglob("*.py") if str(path.relative_to(TOP)) not in older]
    report.no_problem("no test passes a limit that labtest.py ignores", [
        "%s:%d" % (path.name, call.lineno) for path in paths for call in ast.walk(ast.parse(path.read_text()))
        if isinstance(call, ast.Call) and has_ignored_limit(call)])
