# SPDX-License-Identifier: GPL-2.0-or-later
"""The module calls only those functions of PostgreSQL whose side effects module/README.md lists."""
import glob
import pathlib
import re

from plain_servers import TOP, Installation


def audited_functions(it: Installation) -> None:
    section = pathlib.Path(TOP, "module/README.md").read_text("utf-8").partition("## Side effects")[2].partition("\n## ")[0]
    audited = {name for row in re.findall(r"^\|(.*?)\|", section, re.M) for name in re.findall(r"`(\w+)`", row)}
    # debian_server puts a script in the program's place.
    program = max(glob.glob(it.bindir + "/postgres") + glob.glob(it.bindir + "/postgres.real"))
    functions = set(re.findall(r" T (\w+)", it.run("nm", "--dynamic", "--defined-only", program)))
    called = functions & set(re.findall(r" U (\w+)", it.run("nm", "--dynamic", it.library)))
    it.check("the audit finds the module's calls", "RecoveryInProgress" in called, True)
    it.check("each function that the module calls has been audited", sorted(called - audited), [])
