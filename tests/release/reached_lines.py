# SPDX-License-Identifier: GPL-2.0-or-later
"""The lines that the tests of a release run have reached so far, in the file REACHED.

Each row has the path of a source file, the Git object of its contents, and a hexadecimal number with one bit for each line."""
import difflib
import subprocess
from pathlib import Path

from record import SOURCES, git

FILE = "tests/release/REACHED"
Lines = dict[str, set[int]]


def objects(top: Path, commit: str) -> dict[str, str]:
    rows = git(str(top), "ls-tree", "-r", commit, *SOURCES).splitlines()
    return {row.split("\t")[1]: row.split()[2] for row in rows}


def moved(top: Path, lines: set[int], old: str, new: str) -> set[int]:
    """Follows each unchanged line to its new number. No test has reached a line that was changed."""
    before, after = (subprocess.run(["git", "cat-file", "blob", name], cwd=top, capture_output=True, check=False).stdout.split(b"\n")
                     for name in (old, new))
    blocks = difflib.SequenceMatcher(None, before, after, autojunk=False).get_matching_blocks()
    return {line - block.a + block.b for block in blocks for line in lines if block.a < line <= block.a + block.size}


def read(top: Path, commit: str) -> Lines:
    """Returns the lines as they are numbered in that commit."""
    current, reached = objects(top, commit), {}
    for row in (top / FILE).read_text().splitlines() if (top / FILE).exists() else ():
        path, name, digits = row.split()
        bits = int(digits, 16)
        lines = {line for line in range(bits.bit_length()) if bits >> line & 1}
        if path in current:
            reached[path] = lines if name == current[path] else moved(top, lines, name, current[path])
    return reached


def write(top: Path, commit: str, reached: Lines) -> None:
    names = objects(top, commit)
    (top / FILE).write_text("".join("%s %s %x\n" % (path, names[path], sum(1 << line for line in reached[path]))
                                    for path in sorted(reached) if path in names))
