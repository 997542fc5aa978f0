# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""The members of a lab: their state, and how one of them diverges and rejoins."""
import json
import subprocess
from typing import Any, Callable

from labtest import Lab
import vouchlab.lab

FUNCTIONS = ("pg_ls_dir(text, boolean, boolean)", "pg_stat_file(text, boolean)", "pg_read_binary_file(text)",
             "pg_read_binary_file(text, bigint, bigint, boolean)")
# This prefix makes a rejoin fail after it has removed the old files.
SWAP_FAILS = ("strace", "-f", "-o/dev/null", "-P/var/lib/postgresql/vouch/vouch.draft", "-etrace=rename", "-einject=rename:error=EIO")


def listed(it: Lab) -> list[str]:
    text = it.on("n1", "crm_resource", "--resource", "pgsql", "--get-parameter", "members").stdout
    return [word.split("=")[0] for word in text.split()]


def counted(it: Lab) -> list[str]:
    seen = json.loads(it.on("n1", "vouch", "--output-as=json", "contract", "show").stdout)
    return sorted(m["name"] for m in seen["members"] if m["counts"])


def started(it: Lab, node: str) -> str:
    return it.sql(node, "select pg_postmaster_start_time()")


def stopped(it: Lab, node: str) -> bool:
    return it.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 1


def members(it: Lab, node: str) -> dict[str, bool]:
    seen = json.loads(it.on(node, "vouch", "--output-as=json", "contract", "show").stdout)
    return {m["name"]: m["counts"] for m in seen["members"]}


def everybody_counts(it: Lab) -> None:
    it.wait_for("both standbys count", lambda: sum(members(it, it.promoted() or "n1").values()) == 2)


def incarnation(it: Lab, node: str, asked_on: str) -> str:
    return it.sql(asked_on, "select incarnation from pg_vouch.admission where node = '%s' order by serial desc limit 1" % node)


def rejoin(it: Lab, *words: str) -> subprocess.CompletedProcess[str]:
    return it.on("n1", "vouch", *words, "rejoin", check=False, timeout=150)


def diverge(it: Lab, meanwhile: Callable[[Lab], Any] = lambda it: None) -> tuple[str, Any]:
    """n1 has records that no standby has, and loses its power with them."""
    everybody_counts(it)
    it.sql("n1", "insert into acked select 7, g from generate_series(1, 100) g")
    it.run("stall")
    for number in range(5):
        it.sql("n1", "set synchronous_commit = local; insert into acked values (90, %d)" % number)
    # A tail that the new primary's WAL does not reach soon, in the segment where the branches diverge.
    it.sql("n1", "set synchronous_commit = local; insert into acked select 92, g from generate_series(1, 20000) g")
    result = meanwhile(it)
    it.run("power", "off", "n1")
    it.run("wait", "promoted", "--not", "n1")
    it.run("heal")
    return it.promoted(), result


def ban(it: Lab, asked_on: str) -> None:
    it.on(asked_on, "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", "n1")


def receiver(it: Lab, node: str, number: str) -> None:
    """A failover terminates a suspended WAL receiver, so only the suspension must find one."""
    it.on(node, "pkill", number, "-f", "postgres:.*walreceiver", check=number == "-STOP")


def disk(it: Lab, node: str, directory: str) -> str:
    return str(vouchlab.lab.Lab(it.name).node_path(node, "disk", directory))


def reinstall(it: Lab, node: str) -> None:
    """The node is off. Only corosync.conf and /etc/vouch stay."""
    subprocess.run(["find", *(disk(it, node, d) for d in (
        "var-lib-pacemaker/cib", "var-lib-corosync", "var-lib-vouch", "var-lib-postgresql-vouch")), "-mindepth", "1", "-delete"],
        check=True)


def pacemaker_stop(it: Lab, node: str) -> None:
    it.on(node, "sh", "-c", "kill $(pidof pacemakerd)")
    it.wait_for("Pacemaker has ended on " + node, lambda: it.on(node, "pidof", "pacemakerd", check=False).returncode == 1)


def pacemaker_start(it: Lab, node: str) -> None:
    it.on(node, "sh", "-c", "PCMK_logfile=/var/log/pacemaker/pacemaker.log PCMK_logfacility=none setsid pacemakerd -f "
          "</dev/null >/dev/null 2>&1 &")


def both_count_on_n1(it: Lab) -> None:
    it.wait_for("both standbys count", lambda: sum(m["counts"] for m in json.loads(it.on(
        "n1", "vouch", "--output-as=json", "contract", "show").stdout)["members"]) == 2)
