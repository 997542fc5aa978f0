# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""What the tests of verified clones and rewinds share."""
import contextlib
import subprocess
from typing import Iterator

from diverging import directory, rejoin, state_of
from labtest import Report
from local_members import Servers


def refuses_rewind(report: Report, it: Servers, what: str, words: str) -> None:
    code, said = rejoin(it, "--method=rewind")
    report.check("no rewind " + what, code != 0 and "pg_rewind cannot be used" in said and words in said and state_of(it) == "old", said)


@contextlib.contextmanager
def survivor(it: Servers, script: str) -> Iterator[str]:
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
