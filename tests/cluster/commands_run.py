# SPDX-License-Identifier: GPL-2.0-or-later
"""Records the commands of vouch that succeed on real nodes, in the file that VOUCH_COMMANDS_RUN names. tests/run sets that variable
for the suite `cluster`, and then runs this program, which fails for each command that the file lacks.

usage: commands_run.py FILE"""
import os
import pathlib
import re
import sys
from typing import Sequence

TABLE = pathlib.Path(__file__).resolve().parents[2] / "agents/cli/command_table.c"


def commands() -> list[str]:
    """The commands that have a function. The other rows are options."""
    rows = re.findall(r'\.name = "([a-z-]+)",(.*?)\n\t},', TABLE.read_text(encoding="utf-8"), re.S)
    return [name for name, row in rows if ".run = " in row]


def append(line: str) -> None:
    if path := os.environ.get("VOUCH_COMMANDS_RUN"):
        with open(path, "a", encoding="utf-8") as file:
            file.write(line + "\n")


def record(argv: Sequence[str], code: int) -> None:
    """A refusal, a dry run and a command in the middle of a shell script are not recorded."""
    words = argv[2].split() if tuple(argv[:2]) == ("sh", "-c") else list(argv)
    if code == 0 and words[:1] == ["vouch"] and not {"--dry-run", "--help", "-h", "||", "&"} & set(words):
        append("ran " + next((word for word in words[1:] if not word.startswith("-")), ""))


def record_skip(command: str) -> None:
    append("skipped " + command)


def main(path: str) -> int:
    lines, wanted = pathlib.Path(path).read_text(encoding="utf-8").splitlines(), commands()
    missing = [name for name in wanted if "ran " + name not in lines]
    failed = [name for name in missing if "skipped " + name not in lines]
    for name in wanted:
        if name in failed:
            print("not ok commands: vouch %s has not succeeded on real nodes; add a test to tests/cluster/test_commands.py" % name)
        else:
            print(("skip commands: the test of vouch %s was skipped" if name in missing else "ok commands: vouch %s ran on real nodes") % name)
    return int(bool(failed))


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]) if len(sys.argv) == 2 else __doc__)
