#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Measures which lines of lib and agents the tests reach. Each program and library has a map, with a byte for each address.

usage: reached.py [TEST...]

Runs these tests on real nodes, or all of them, and the unit tests with an instrumented build. Prints the lines by folder. Lists each
function that no test has reached, and then fails. The tests' output is in build/coverage."""
import functools
import os
import re
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Iterator

TOP = Path(__file__).resolve().parents[2]
WORK = TOP / "build/coverage"
CFLAGS = "-O0 -g1 -fsanitize-coverage=trace-pc"
# These slow tests read or compile the sources, and do not run the instrumented build.
UNMEASURED = ("test_kernel_coverage", "test_lint", "test_oldest_libraries", "test_reached", "test_structure", "test_tarball",
              "test_threads")


def recorder_build(work: Path, maps: Path) -> None:
    subprocess.run(["gcc", "-O2", "-fPIC", '-DMAPS="%s"' % maps, "-c", str(TOP / "tests/reached/reached.c")], cwd=work, check=True)


def programs(work: Path) -> Iterator[tuple[Path, Path]]:
    """Yields each program with its map. The first kilobyte of a program has its build ID."""
    for path in work.rglob("*"):
        if path.is_file() and not path.is_symlink() and os.access(path, os.X_OK):
            head = path.read_bytes()[:1024]
            if head.startswith(b"\x7fELF"):
                yield path, work / "maps" / str(functools.reduce(lambda name, byte: (name * 257 + byte) % 2**64, head, 0))


def maps_create(work: Path) -> None:
    for program, marks in programs(work):
        marks.touch()
        marks.chmod(0o666)
        os.truncate(marks, program.stat().st_size)


def build(maps: Path) -> None:
    shutil.rmtree(WORK, ignore_errors=True)
    (WORK / "tree").mkdir(parents=True)
    (WORK / "maps").symlink_to(maps)
    maps.chmod(0o755)
    recorder_build(WORK, maps)
    subprocess.run(["sh", "-ec", """
        ../../../configure --quiet --prefix=/usr --sysconfdir=/etc --localstatedir=/var \
            CFLAGS="$1 -flto -fno-lto" LDFLAGS="-Wl,$0/reached.o"
        make -s -j"$(nproc)"
        make -s -j"$(nproc)" tests/cases/evidence tests/cluster/engine_try
        make -s -j"$(nproc)" check TESTS=
        make -s install DESTDIR="$0/stage"
        find "$0/stage" -name '*.la' -delete""", str(WORK), CFLAGS], cwd=WORK / "tree", check=True, stdout=subprocess.DEVNULL)
    maps_create(WORK)


def cluster(test: Path) -> None:
    with open(WORK / (test.stem + ".log"), "wb") as log:
        done = subprocess.run(["timeout", "3600", sys.executable, "-B", "-m", "pytest", test], cwd=TOP,
                              env=dict(os.environ, VOUCH_STAGE=str(WORK / "stage")),
                              stdin=subprocess.DEVNULL, stdout=log, stderr=log, check=False)
    print("# %s: exit code %d" % (test.stem, done.returncode), flush=True)


def unit() -> None:
    """Other runs judge these tests. The tests that inspect object files fail with this build. The exhaustive tests in C would
    repeat the same lines for half an hour, so they are terminated early."""
    environment = dict(os.environ, TOP_SRCDIR=str(TOP), TOP_BUILDDIR=str(WORK / "tree"))
    tests = [[str(WORK / "tree/tests/unit" / path.stem if path.suffix == ".c" else path)] for path in TOP.glob("tests/unit/test_*")
             if path.name not in UNMEASURED]

    def run(test: list[str]) -> None:
        seconds = "45" if test[0].startswith(str(WORK)) else "1800"
        done = subprocess.run(["timeout", seconds, *test], cwd=TOP, env=environment, capture_output=True, check=False)
        print("# %s: exit code %d" % (test[0], done.returncode), flush=True)

    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(pool.map(run, [*tests, ["tests/cases/run_cases", str(WORK / "tree/vouch")]]))


def lines_of(program: Path, marks: bytes) -> Iterator[tuple[str, str, str, bool]]:
    """Yields the file, function and line of each instruction, and whether its basic block has begun to run."""
    function, place, is_reached, begins_block = "", ("", ""), False, False
    for text in subprocess.check_output(["objdump", "-dl", "--no-show-raw-insn", str(program)], text=True).splitlines():
        if found := re.match(r" +([0-9a-f]+):", text):
            if begins_block:
                is_reached = bool(marks[int(found[1], 16)])
            begins_block = text.endswith("<__sanitizer_cov_trace_pc>")
            if place[0]:
                yield place[0], function, place[1], is_reached and not begins_block
        elif found := re.match(r"(/.*):(\d+)", text):
            place = (os.path.normpath(found[1]), found[2])
        elif found := re.match(r"[0-9a-f]+ <(.*)>:", text):
            function, place, is_reached = found[1], ("", ""), False


def own_lines(top: Path, program: Path, marks: bytes) -> Iterator[tuple[str, str, int, bool]]:
    for path, function, line, is_reached in set(lines_of(program, marks)):
        path = path.removeprefix("%s/" % top)
        if path.startswith(("lib/", "agents/")):
            yield path, function, int(line), is_reached


def report(top: Path, work: Path) -> str:
    folders: dict[str, dict[tuple[str, int], bool]] = {}
    functions: dict[tuple[str, str], bool] = {}
    for marks, program in {marks: program for program, marks in programs(work) if marks.exists()}.items():
        for path, function, line, is_reached in own_lines(top, program, marks.read_bytes()):
            lines = folders.setdefault("/".join(path.split("/")[:-1][:2]), {})
            lines[path, line] = lines.get((path, line)) or is_reached
            functions[path, function] = functions.get((path, function)) or is_reached
    if not any(functions.values()):
        sys.exit("reached.py: no test has run with the instrumented build")
    missed = ["not reached: %s: %s()" % name for name in sorted(functions) if not functions[name]]
    return "\n".join([*missed, "The tests reach %d of %d functions." % (len(functions) - len(missed), len(functions)), "",
                      "| folder | lines reached | lines |", "|---|---|---|",
                      *("| `%s` | %d | %d |" % (name, sum(folders[name].values()), len(folders[name])) for name in sorted(folders))])


def main(names: list[str]) -> int:
    tests = [TOP / "tests/cluster" / (name + ".py") for name in names] or sorted(TOP.glob("tests/cluster/test_*.py"))
    if not all(test.is_file() for test in tests):
        sys.exit(__doc__)
    # Every user on every node must reach the maps, wherever the clone is.
    with tempfile.TemporaryDirectory(prefix="vouch-coverage-", dir="/var/tmp") as maps, ThreadPoolExecutor(os.cpu_count()) as pool:
        build(Path(maps))
        list(pool.map(cluster, tests))
        unit()
        print(table := report(TOP, WORK))
    return table.startswith("not reached")


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
