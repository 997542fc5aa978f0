# SPDX-License-Identifier: GPL-2.0-or-later
"""PostgreSQL's recovery and subscription tests, with the module in every server. TAP_TESTS=PATTERN selects files."""
import contextlib
import glob
import os
import pathlib
import shutil
import signal
import subprocess
import sys

from plain_servers import AS_OWNER, TOP, Installation

TIMEOUT_S = 300
CRASH = "restart_after_crash is off"
# These files must fail, for an intended behaviour of the module. WithModule.pm makes up for three more differences: only the agent may
# call pg_promote(), a reload does not change the contract, and a new primary holds reads.
DIFFERENCES: dict[str, str] = {
    "recovery/013_crash_restart": CRASH,
    "recovery/022_crash_temp_files": CRASH,
}
OMITTED = {
    "recovery/018_wal_optimize": "the module is passive with wal_level = minimal",
    "recovery/039_end_of_wal": "the module is passive with wal_level = minimal",
    "recovery/027_stream_regress": "the case `suites` runs the regression tests with a standby",
}
# These files also start a server with max_wal_senders = 0.
PARTLY_PASSIVE = {"recovery/024_archive_recovery", "subscription/001_rep_changes"}
# This file makes a subscriber its synchronous standby, which no contract does. A held sender would wait for its own acknowledgement.
WITHOUT_HELD_CONSUMERS = {"subscription/010_truncate"}


def source(it: Installation) -> str:
    sys.path.append(TOP + "/tests/cluster")
    import regression_campaign as sources
    os.makedirs(sources.WORK, exist_ok=True)
    return str(sources.source() if str(it.major) == sources.MAJOR else sources.debian_source(str(it.major)))


def file_run(it: Installation, suite: str, name: str, place: str) -> tuple[str, set[str]]:
    """Returns the outcome, and the module's states."""
    it.run("mkdir", place)
    environment = {
        "PATH": f"{it.bindir}:{os.environ['PATH']}", "TESTDIR": place, "TESTDATADIR": place, "TESTLOGDIR": place + "/log",
        "PG_REGRESS": os.path.dirname(it.run(it.bindir + "/pg_config", "--pgxs")) + "/../test/regress/pg_regress",
        "REGRESS_SHLIB": it.directory + "/regress.so", "enable_injection_points": "no", "with_icu": "no",
        "INITDB_TEMPLATE": f"{it.directory}/{suite}.template",
        "PG_TEST_TIMEOUT_DEFAULT": "15" if f"{suite}/{name}" in DIFFERENCES else "60",
        "VOUCH_HOLD_CONSUMERS": "off" if f"{suite}/{name}" in WITHOUT_HELD_CONSUMERS else "on",
        "VOUCH_LIBRARY": it.library, "VOUCH_STARTS": place + "/starts"}
    done = subprocess.run(["timeout", "-k", "20", str(TIMEOUT_S), "perl", "-I", it.directory, "-I", "../perl", "-MWithModule", f"t/{name}.pl"],
                          cwd=f"{it.directory}/{suite}", env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                          errors="replace", check=False, **AS_OWNER)
    pathlib.Path(place, "output").write_text(done.stdout + done.stderr, "utf-8")
    # A test that dies can leave its servers running.
    for path in glob.glob(place + "/**/postmaster.pid", recursive=True):
        with contextlib.suppress(OSError, ValueError):
            pid = int(pathlib.Path(path).read_text("utf-8").partition("\n")[0])
            if os.readlink(f"/proc/{pid}/cwd") == os.path.dirname(path):
                os.kill(pid, signal.SIGQUIT)
    starts = pathlib.Path(place, "starts")
    outcome = "fails" if done.returncode else "skipped" if "1..0 # SKIP" in done.stdout else "passes"
    return outcome, set(starts.read_text("utf-8").split()) if starts.exists() else set()


def suite_run(it: Installation, suite: str) -> None:
    tests = source(it) + "/src/test/"
    for folder in ("perl", suite):
        shutil.copytree(tests + folder, f"{it.directory}/{folder}", dirs_exist_ok=True)
    shutil.copy(TOP + "/tests/module/WithModule.pm", it.directory)
    it.run(it.bindir + "/initdb", "-D", suite + ".template", "-A", "trust", "--no-sync")
    it.compile(tests + "regress/regress.c")
    for path in sorted(pathlib.Path(tests, suite, "t").glob(os.environ.get("TAP_TESTS", "*") + ".pl")):
        name, place = f"{suite}/{path.stem}", f"{it.directory}/{suite}-{path.stem}"
        outcome, states = ("", set()) if name in OMITTED else file_run(it, suite, path.stem, place)
        if outcome in ("", "skipped"):
            print(f"# {name} does not run: {OMITTED.get(name, 'it skips itself on this build')}")
            continue
        expected = ("fails" if name in DIFFERENCES else "passes", {"active", "passive"} if name in PARTLY_PASSIVE else {"active"})
        it.check_equal(f"{name} " + (f"differs: {DIFFERENCES[name]}" if name in DIFFERENCES else "passes"), (outcome, states), expected)
        if (outcome, states) != expected:
            kept = f"{TOP}/build/regression/tap-{it.major}-{suite}-{path.stem}"
            shutil.rmtree(kept, ignore_errors=True)
            shutil.copytree(glob.glob(place + "/**/log", recursive=True)[0], kept)
            print("# the output and the logs are in " + os.path.dirname(shutil.copy(place + "/output", kept)))
        shutil.rmtree(place, ignore_errors=True)


def recovery_suite(it: Installation) -> None:
    suite_run(it, "recovery")


def subscription_suite(it: Installation) -> None:
    suite_run(it, "subscription")
