#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""On plain servers, only a sound rewind or a verified clone replaces a data directory (P6-S1)."""
import contextlib
import os
import pathlib
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from diverging import configure, data, directory, diverge, diverged, fill, follows, rejoin, state_of  # noqa: E402
from labtest import PG_BIN, main  # noqa: E402
from local_members import servers  # noqa: E402


def refuses_rewind(report, it, what, words):
    code, said = rejoin(it, "--method=rewind")
    report.check("no rewind " + what, code != 0 and "pg_rewind cannot be used" in said and words in said and state_of(it) == "old", said)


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


@contextlib.contextmanager
def survivor(it, script):
    """Yields a clone_command that hands its directories to a script, and fails. vouch cannot end that script, which repeats until the
    block ends."""
    place = directory(it, "remote")
    writer = subprocess.Popen(["sh", "-c", "until [ -s $0/asked ]; do sleep 0.05; done; set -- $(cat $0/asked); cd $1; "
                               "while :; do %s; touch $0/begun; sleep 0.02; done" % script, place], stderr=subprocess.DEVNULL, user="postgres")
    try:
        yield "echo %%p %%t >%s/asked; until [ -e %s/begun ]; do sleep 0.05; done; false" % (place, place)
    finally:
        writer.kill()
        writer.wait()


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
