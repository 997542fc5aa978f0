# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The manual's commands, as a test on real nodes types them: read from the page, with the addresses of the lab."""
import os
import re
import subprocess
import textwrap

from fresh import ETC
from labtest import TOP, Failed, Lab, Report

VIRTUAL_IP = "10.86.0.100"

# A node has no systemd, which would run its unit files. So the units of PostgreSQL are Debian's own init script here, and
# those of vouch are read from their files: a service is run, a timer runs its service again and again, a socket starts one for
# each connection. Answers to `vouch` are given on its command line.
SHELL = r"""
set -e
units=/usr/lib/systemd/system
said() { sed -n "s/^$2=//p" "$units/$1"; }
unit_start() {
    template=$(echo "$1" | sed 's/@[^.]*/@/') instance=$(echo "$1" | sed -n 's/.*@\(.*\)\..*/\1/p')
    case $template in
    *.socket)
        service=$(echo "$template" | sed 's/\.socket/@.service/')
        setsid runuser -u "$(said "$service" User)" -- systemd-socket-activate --accept --inetd \
            --listen="$(said "$template" ListenStream)" $(said "$service" ExecStart) >/dev/null 2>&1 </dev/null & ;;
    *.timer)
        program=$(said "$(echo "$template" | sed 's/timer/service/')" ExecStart | sed "s/%i/$instance/g")
        setsid sh -c "while sleep $(said "$template" OnUnitInactiveSec | tr -d s); do $program; done" >/dev/null 2>&1 </dev/null & ;;
    *) $(said "$template" ExecStartPre | sed "s/%i/$instance/g") ;;
    esac
}
systemctl() {
    action=$1; shift
    if [ "$1" = --now ]; then shift; fi
    for unit; do
        case $action:$unit in
        disable:postgresql) rm -f /etc/systemd/system/multi-user.target.wants/postgresql.service ;;
        *:postgresql) service postgresql "$action" ;;
        enable:*) unit_start "$unit" ;;
        *) return 2 ;;
        esac
    done
}
vouch() {
    case "$1 $2" in
    "contract show") command vouch "$@" ;;
    setup* | switchover* | restart* | contract* | member* | rejoin*) command vouch --yes "$@" ;;
    *) command vouch "$@" ;;
    esac
}
"""
# Sample output, diagrams and the contents of files.
FENCED = re.compile(r"^ *```.*?^ *```\n", re.M | re.S)


def commands(page: str, heading: str) -> list[str]:
    """The blocks of commands below a heading, in order."""
    with open(os.path.join(TOP, page if page == "README.md" else "contrib/doc/" + page), encoding="utf-8") as file:
        sections = re.split(r"^#+ ", FENCED.sub("", file.read()), flags=re.M)
    section = next((text for text in sections if text.startswith(heading + "\n")), "")
    found = re.findall(r"(?<=\n\n) {4,}\S.*\n(?: {4,}.*\n)*", section)
    if not found:
        raise Failed("%s has no commands below '%s'" % (page, heading))
    return [textwrap.dedent(block) for block in found]


def command(page: str, heading: str, beginning: str) -> str:
    """The one line below that heading that begins so."""
    found = [line for block in commands(page, heading) for line in block.splitlines() if line.startswith(beginning)]
    if len(found) != 1:
        raise Failed("%s has %d lines that begin with '%s' below '%s'" % (page, len(found), beginning, heading))
    return found[0]


def troubles(doctor: str) -> list[str]:
    """The checks that need attention, in the output of `vouch doctor`."""
    if not re.search(r"^(All \d+ checks passed|\d+ of \d+ checks need|None of the \d+ checks)", doctor, re.M):
        raise Failed("vouch doctor ran no checks: " + doctor)
    return [line for line in doctor.splitlines() if line.startswith(("- ", "bad ", "unknown "))]


def typed(it: Lab, node: str, text: str) -> "subprocess.CompletedProcess[str]":
    """Runs the text as root in the directory /, as the manual describes."""
    own = re.sub(r"\b10\.0\.0\.([1-9])\b", r"10.86.0.1\1", text)
    own = own.replace("10.0.0.0/24", "10.86.0.0/24").replace("10.0.0.100", VIRTUAL_IP)
    done: "subprocess.CompletedProcess[str]" = it.on(node, "bash", "-c", "cd /\n" + SHELL + own, check=False, timeout=300)
    return done


def step(report: Report, it: Lab, nodes: tuple[str, ...], text: str) -> None:
    """Runs a step of the manual on each node, and checks that it succeeds."""
    for node in nodes:
        report.command("on %s: %s" % (node, text.strip().splitlines()[0][:60]), typed(it, node, text.replace("/etc/postgresql/15/main", ETC)))
