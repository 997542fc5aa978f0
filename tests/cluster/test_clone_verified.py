#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""On plain servers, only a sound rewind or a verified clone replaces a data directory (P6-S1)."""
import os
import pathlib
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from cloning import refuses_rewind, survivor  # noqa: E402
from diverging import configure, data, diverge, diverged, fill, follows, rejoin  # noqa: E402
from labtest import PG_BIN, main  # noqa: E402
from local_members import servers  # noqa: E402


def across_checksums(report):
    """Checksums are enabled on the standby, and the primary fails before its turn."""
    with servers(2, 1, "--wal-segsize=1") as it:
        it.agent("n2", "stop")
        it.postgres(PG_BIN + "pg_checksums", "--enable", "--no-sync", "-D", data(it, "n2"))
        it.agent("n2", "start")
        fill(it)
        diverge(it)
        report.check("different checksums forbid no promotion", it.sql("n2", "select pg_is_in_recovery()") == "f")
        refuses_rewind(report, it, "across checksums", "different settings for data checksums")
        code, said = rejoin(it)
        report.check("the node is re-cloned, and can read its pages", code == 0 and "base backup" in said and follows(it), said)


def outliving_restore(report):
    """A remote restore keeps emptying a table, through its path and through its working directory."""
    with diverged(2) as it:
        table = it.sql("n2", "select pg_relation_filepath('large')")
        with survivor(it, "mkdir -p $1/{0} {0}; true >$1/{1}; true >{1}".format(os.path.dirname(table), table)) as command:
            configure(it, clone_command=command)
            code, said = rejoin(it, "--method=copy")
            report.check("the next attempt has every row", code == 0 and "could not clone from the backup" in said and follows(it), said)
        it.agent("n1", "stop")
        it.agent("n1", "start")
        report.check("the next start removes what the restore has written", not list(pathlib.Path(data(it)).glob("vouch.draft*")))


if __name__ == "__main__":
    sys.exit(main({"across-checksums": across_checksums, "outliving-restore": outliving_restore}))
