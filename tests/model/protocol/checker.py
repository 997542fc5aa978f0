# SPDX-License-Identifier: GPL-2.0-or-later
"""Compiles the model with Spin, and runs one search of it."""
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import NamedTuple

HERE = Path(__file__).resolve().parent
SWITCHES = {name: int(number) for name, number in re.findall(r"^#define (\w+)\s+(\d+)$", (HERE / "switches.pml").read_text(), re.M)}


class Bounds(NamedTuple):
    """A search begins with node 0 as the primary. Restarts, pauses, partitions and lost CIBs have no bound of their own."""
    nodes: int = 3
    k: int = 1
    claims: int = 2          # at most 4
    reverts: int = 0
    reinstalls: int = 0
    false_fencings: int = 0
    k_changes: int = 0
    assertions: int = 0
    members: str = ""        # the first members, such as "012"; by default every node
    other_members: str = ""  # the members after a change
    other_k: int = 1         # and their k
    records: str = "c"       # a letter of RECORDS for each grant; "r" for the remaining ones
    always_seals: bool = False  # a seal only adds permits, except with two members
    manual_starts: bool = True  # a reverted holder may be started by hand, and seal
    claimants: str = ""      # the node of each claim, to shorten the search for a known loss

    def __str__(self) -> str:
        return " ".join(f"{name}={value}" for name, value in self._asdict().items()
                        if name in ("nodes", "k", "claims") or value != self._field_defaults[name])


# The records of a grant: its row, which is a commit too; also a commit after the row; also one before it; all three.
RECORDS = {"r": 2, "c": 6, "e": 3, "a": 7}


class Result(NamedTuple):
    violated: str  # the name of an invariant, or empty after a complete search
    states: int
    output: str


class CheckerError(Exception):
    """The search has shown nothing."""


def mask(nodes: str) -> int:
    return sum(1 << int(node) for node in nodes)


def settings(bounds: Bounds) -> dict[str, int]:
    """Returns the variables that state.pml reads."""
    counts = ("k", "other_k", "claims", "reverts", "reinstalls", "false_fencings", "k_changes", "assertions", "always_seals", "manual_starts")
    return {name: int(getattr(bounds, name)) for name in counts} | {
        "members": mask(bounds.members) or (1 << bounds.nodes) - 1,
        "other_members": mask(bounds.other_members),
        "member_changes": int(bool(bounds.other_members)),
        "records": 1 | sum(RECORDS[letter] << 3 * grant for grant, letter in enumerate(bounds.records.ljust(5, "r"))),
        "barred": sum((31 ^ mask(node)) << 5 * claim for claim, node in enumerate(bounds.claimants)),
    }


class Checker:
    def __init__(self, directory: Path, flags: dict[int, str], hash_bits: int) -> None:
        self.directory, self.flags, self.hash_bits = directory, flags, hash_bits

    def program(self, nodes: int) -> Path:
        place = self.directory / str(nodes)
        if not place.exists():
            shutil.copytree(HERE, place)
            for command in (f"spin -DN={nodes} -a protocol.pml",
                            f"gcc -w {self.flags[nodes]} -DSAFETY -DNOREDUCE -DNOFAIR -DPRINTF -DMEMLIM=7000 -o pan pan.c"):
                done = subprocess.run(command, shell=True, cwd=place, capture_output=True, text=True, check=False)
                if done.returncode != 0:
                    raise CheckerError(f"{command}: {done.stdout}{done.stderr}")
        return place / "pan"

    def run(self, bounds: Bounds, options: list[str], more: dict[str, int]) -> str:
        program = self.program(bounds.nodes)
        variables = {name: str(value) for name, value in (settings(bounds) | more).items()}
        return subprocess.run([program, *options], cwd=program.parent, env=variables | {"PATH": os.defpath},
                              capture_output=True, text=True, check=False).stdout

    def search(self, bounds: Bounds, without: str = "", **more: int) -> Result:
        """`without` names a mechanism of switches.pml. A violation comes with its steps."""
        more["without"] = SWITCHES[without] if without else 0
        output = self.run(bounds, ["-n", "-m10000", f"-w{self.hash_bits}"], more)
        stored = re.search(r"(\S+) states, stored", output)
        violated = re.search(r"assertion violated (\w+)", output)
        if stored and violated:
            steps = self.run(bounds, ["-r", "-S"], more | {"prints_steps": 1})
            return Result(violated[1], int(float(stored[1])), "\n".join(re.findall(r"^\s*(node \d .*)", steps, re.M)))
        if not stored or "errors: 0" not in output or re.search("too small|not completed|out of memory", output):
            raise CheckerError(f"the search is incomplete: {output[-800:]}")
        return Result("", int(float(stored[1])), output)
