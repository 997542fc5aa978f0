# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""Ways to lose commits or restore a backup, and to accept the data loss."""
import json
import re
from typing import Any

import manual
from anew import PGDATA
from labtest import PG_BIN, Failed, Lab, Report
from signing import await_clocks, missing_on, sign

COPY, ARCHIVE = "/var/lib/postgresql/backup", "/var/lib/postgresql/archive"
REASON = 'the <b>disk</b> & its "mirror" are gone \U0001f525, so is the caf\u00e9'
BOUND = re.compile(r"n\d has every commit up to \d\d:\d\d:\d\d\.\d\.\n(.*more WAL.*\n)?At most \d+ \w+ of commits may be missing\.")


def cut_off(it: Lab, node: str) -> None:
    """The standby receives no more WAL from n1."""
    it.on("n1", "nft", "add table ip anew; add chain ip anew out { type filter hook output priority 0; }; "
          "add rule ip anew out ip daddr 10.86.0.1%s tcp sport 5432 drop" % node[1])


def await_refusal(it: Lab, node: str = "n2") -> None:
    it.wait_for("the promotion is refused", lambda: "not promoted" in it.on(node, "crm_mon", "-1").stdout and
                it.asked(node)[1]["rule"] == 540)


def lose_primary(it: Lab) -> None:
    """n3 has no row, n2 has the first one, and n1 takes the second one along."""
    it.wait_for("both standbys follow", it.all_stream)
    cut_off(it, "n3")
    it.sql("n1", "create table dear as select 1 as it")
    it.wait_for("n2 has the row", lambda: it.sql("n2", "select it from dear") == "1")
    cut_off(it, "n2")
    it.sql("n1", "insert into dear values (2)")
    it.run("power", "off", "n1")
    await_refusal(it)


def back_up(it: Lab) -> None:
    it.sql("n1", "create table dear as select 1 as it")
    it.on("n1", "install", "-d", "-o", "postgres", "-g", "postgres", "-m", "700", COPY)
    it.on("n1", "runuser", "-u", "postgres", "--", PG_BIN + "pg_basebackup", "-D", COPY, "-c", "fast", timeout=300)


def put_back(it: Lab, point: str | None = None) -> None:
    it.on("n1", "sh", "-ec", "find {0} -mindepth 1 -delete; cp -a {1}/. {0}".format(PGDATA, COPY))
    if point:
        it.on("n1", "runuser", "-u", "postgres", "--", "sh", "-ec", 'cd "$0"; touch recovery.signal; echo "$1" >>postgresql.auto.conf',
              PGDATA, "restore_command = 'cp %s/%%f %%p'\nrecovery_target_name = '%s'" % (ARCHIVE, point))


def commits_strand(it: Lab) -> None:
    """n1 acknowledges commits that no standby gets."""
    await_clocks(it, ["n2", "n3"], "n1")
    it.run("workload", "start", "--clients", "2", "--rate", "10")
    it.wait_for("n2 has commits", lambda: it.sql("n2", "select count(*) > 5 from acked") == "t")
    it.run("stall")
    it.wait_for("n2 lacks commits", lambda: len(missing_on(it, "n2")) > 20)


def printed(it: Lab, node: str, words: str = "To accept the data loss") -> tuple[str, str]:
    """Returns the node and the command, as the user reads them."""
    found: list[tuple[str, str]] = []

    def is_printed() -> bool:
        found.extend(re.findall(words + r".* [Oo]n (n\d).*:\n +(.+)", it.on(node, "vouch", "status").stdout))
        return bool(found)

    it.wait_for("it is printed", is_printed)
    return found[0]


def losses(it: Lab, node: str) -> list[Any]:
    return [event["loss"] for event in json.loads(it.on(node, "vouch", "--output-as=json", "history", "--outcome=loss").stdout)]


def goes_on(report: Report, it: Lab, lost: str) -> str:
    node, command = printed(it, "n3")
    report.check("the refusal prints the manual's command",
                 command == manual.commands("data-loss.md", "Promote a standby with data loss")[0].strip(), command)
    done = sign(it, node, command, lost, REASON)
    if done.returncode != 0:
        raise Failed(done.stdout)
    report.check("the command repeats the bound and names P6-S1", BOUND.search(done.stdout) and "P6-S1" in done.stdout, done.stdout)
    report.check("%s writes by what the refusal printed" % node,
                 it.sql(node, "insert into acked values (0, txid_current()) returning 1") == "1")
    return node


def is_counted(it: Lab, node: str, count: int) -> bool:
    return 'replication_signed_loss_total{cluster="pgsql"} %d\n' % count in it.on(node, "vouch", "metrics").stdout
