# SPDX-License-Identifier: GPL-2.0-or-later
"""The module uses PostgreSQL's internals only as far as module/README.md and the self-test cover them."""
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
    it.check_equal("the audit finds the module's calls", "RecoveryInProgress" in called, True)
    it.check_equal("each function that the module calls has been audited", sorted(called - audited), [])


def changed_layout(it: Installation) -> None:
    """The macro adds a field to WalSnd, as the headers of another minor release could."""
    original = it.library
    it.library = it.compile(*sorted(glob.glob(it.sources + "/*.c")), "-DreplyTime=replyTime, added")
    try:
        found = it.server().start("a").state()
    finally:
        it.library = original
    it.check_equal("the self-test detects another size of WalSnd", "the shared state of WAL senders" in found.get("problem", ""), True)
