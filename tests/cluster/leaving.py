# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls, no-warn-return-any
"""Removes vouch, with `vouch leave` or with the commands of the manual, and checks what remains."""
import os
import re
import subprocess
import textwrap
from typing import Iterable

from anew import NODES, PGDATA
from fresh import inside
from labtest import PG_BIN, TOP, Failed, Lab, Report

LEFT = """
select (select count(*) from pg_replication_slots) + (select count(*) from pg_namespace where nspname = 'pg_vouch') +
       (select count(*) from pg_db_role_setting), current_setting('synchronous_standby_names'),
       current_setting('cluster_name') like 'vouch%', current_setting('restart_after_crash'), pg_is_in_recovery()"""
PAGE = os.path.join(TOP, "contrib", "doc", "remove-vouch.md")
VERSION = PG_BIN.split("/")[-3]
# A lab has neither pcs nor systemd. What they would do is done with what they use themselves: Pacemaker's own tools, and
# those of Debian's postgresql-common, which keeps its configuration beside the data here.
SHELL = """
set -e
export PG_CLUSTER_CONF_ROOT=/var/lib/postgresql/etc
debian() { pg_ctlcluster --skip-systemctl-redirect %(version)s main "$1"; }
pcs() {
    case "$1 $2" in
    "resource disable")
        crm_resource --resource "$3" --meta --set-parameter target-role --parameter-value Stopped
        crm_resource --wait --timeout=90 ;;
    "resource enable")
        crm_resource --resource "$3" --meta --delete-parameter target-role
        crm_resource --wait --timeout=90 ;;
    "resource update")
        id=$3; shift 3
        for pair; do crm_resource --resource "$id" --set-parameter "${pair%%%%=*}" --parameter-value "${pair#*=}"; done ;;
    "node standby") crm_standby --node "$3" --update on && crm_resource --wait --timeout=90 ;;
    "node unstandby") crm_standby --node "$3" --delete && crm_resource --wait --timeout=90 ;;
    "resource delete") cibadmin --delete --force --xpath "//clone[@id='$3-clone']" ;;
    *) return 2 ;;
    esac
}
systemctl() {
    [ "$1" = start ] || return 0
    mkdir -p "$PG_CLUSTER_CONF_ROOT"
    pg_createcluster %(version)s main -d %(pgdata)s >/dev/null
    debian start
}
""" % {"version": VERSION, "pgdata": PGDATA}


def leave(it: Lab, node: str, *words: str) -> subprocess.CompletedProcess[str]:
    return it.on(node, "vouch", "leave", *words, check=False, timeout=900)


def configuration(it: Lab, node: str = "n1") -> str:
    return it.on(node, "cibadmin", "--query", "--scope=configuration").stdout


def refused(report: Report, it: Lab, what: str, node: str, words: str, says: str, code: int = 1) -> None:
    before = configuration(it, node)
    done = leave(it, node, *words.split())
    report.check("leave: refused %s" % what, done.returncode == code and done.stderr.count("Nothing was changed") == 1 and
                 says in done.stderr and configuration(it, node) == before, done.stdout + done.stderr)


def killed_at(it: Lab, node: str, step: str) -> None:
    """Its progress goes into a pipe, and it is killed when the step is named there."""
    script = 'echo $$ >&2; exec vouch leave --yes'
    with subprocess.Popen(inside(it, node, "bash", "-c", """
            sh -c "$1" 2>&1 | { read -r pid; while read -r line; do echo "$line"
                case $line in "vouch: step "*": $2") kill -9 "$pid"; exit 0 ;; esac; done; exit 1; }""", "cut", script, step),
            stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as program:
        said = program.communicate(timeout=900)[0]
    if program.returncode != 0:
        raise Failed("it did not get to the step %s: %s" % (step, said[-900:]))


def is_left(report: Report, it: Lab, primary: str, name: str = "leave", nodes: Iterable[str] = NODES) -> None:
    report.check(name + ": the server is an ordinary primary, with nothing of vouch in it", it.sql(primary, LEFT) == "0||f|on|f",
                 it.sql(primary, LEFT))
    text = configuration(it, primary).replace("vouch-lab", "")
    report.check(name + ": Pacemaker has no resource, record or alert of it, and still fences",
                 "vouch" not in text and "pgsql" not in text and "fence_ipmilan" in text, [l for l in text.splitlines() if "vouch" in l])
    files = [it.on(node, "sh", "-c", "find /var/lib/vouch/* /var/lib/vouch-alerts/* /etc/vouch/*.conf; "
                                     "find /var/lib/postgresql -name 'vouch.*'", check=False).stdout for node in nodes]
    report.check(name + ": no node has a file of it", not any(files), files)


def block_of(heading: str, block: int, page: str = PAGE) -> str:
    """The lines of a block of commands under a heading of the page."""
    with open(page, encoding="utf-8") as file:
        section = file.read().split("## %s\n" % heading)[1].split("\n## ")[0]
    return textwrap.dedent(re.findall(r"(?:^    .*\n)+", section, re.MULTILINE)[block])


def commands(heading: str, block: int, page: str = PAGE) -> str:
    """The same with the paths of a lab."""
    return re.sub(r"/var/lib/postgresql/\d+/main", PGDATA, block_of(heading, block, page))
