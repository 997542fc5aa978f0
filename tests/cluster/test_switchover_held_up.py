#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, P6-A2: a planned switchover of an asynchronous cluster, under load, that others would hold up. An address of the
primary's had failed once on the target: that is reported before anything stops. The backup server is gone: neither the
former primary's archive_command nor the next one's restore_command is waited for, and nothing acknowledged is lost."""
import os
import sys
from collections.abc import Sequence

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")
CONFIGURATION = "/var/lib/postgresql/vouch/postgresql.conf"
ADDRESS = """<primitive id="vip" class="ocf" provider="pacemaker" type="Dummy"><instance_attributes id="vip-i"><nvpair
 id="vip-fails" name="fail_start_on" value="n2"/></instance_attributes><meta_attributes id="vip-m"><nvpair id="vip-once"
 name="migration-threshold" value="1"/></meta_attributes></primitive>"""
BESIDE = '<rsc_colocation id="vip-with" rsc="vip" with-rsc="pgsql-clone" with-rsc-role="Promoted" score="INFINITY"/>'
# This script suspends WAL replay until the WAL receiver has exited.
HOLD_REPLAY = """exec >/dev/null 2>&1; startup=$(pgrep -f '^postgres: .*startup'); receiver=$(pgrep -f '^postgres: .*walreceiver')
kill -STOP $startup; while kill -0 $receiver; do sleep 0.1; done; kill -CONT $startup"""


def configure(it: Lab, *lines: str, nodes: Sequence[str] = NODES) -> None:
    for node in nodes:
        it.on(node, "sh", "-c", 'printf "%s\\n" "$@" >>' + CONFIGURATION, "sh", *lines)
        it.sql(node, "select pg_reload_conf()")


def address(it: Lab, report: Report) -> None:
    """It fails where it was moved by hand, and comes back to the primary."""
    it.on("n1", "cibadmin", "--create", "--scope", "resources", "--xml-text", ADDRESS)
    it.on("n1", "crm_resource", "--resource", "vip", "--move", "--node", "n2")
    it.wait_for("the address failed on n2", lambda: "vip start on n2" in it.on("n1", "crm_mon", "-1").stdout)
    it.on("n1", "crm_resource", "--resource", "vip", "--clear")
    it.on("n1", "cibadmin", "--create", "--scope", "constraints", "--xml-text", BESIDE)
    it.run("wait", "idle")
    done = it.on("n1", "vouch", "--yes", "switchover", "n2", check=False, timeout=200)
    cleanup = "crm_resource --cleanup --resource vip --node n2"
    report.check("an address that failed on the target is named with what to type", done.returncode == 1 and
                 cleanup in done.stderr, done)
    wishes = it.on("n1", "cibadmin", "--query", "--xpath", "//rsc_location", check=False).stdout
    report.check("and nothing was changed", it.promoted() == "n1" and "cli-prefer" not in wishes and
                 not it.decisions("n2"), wishes)
    it.on("n1", "crm_resource", "--resource", "vip", "--set-parameter", "fail_start_on", "--parameter-value", "nowhere")
    it.on("n1", *cleanup.split())
    it.run("wait", "idle")


def switch(it: Lab, report: Report, when: str, target: str) -> None:
    done = it.on(it.promoted(), "vouch", "--yes", "switchover", target, check=False, timeout=200)
    report.check(f"{when}: the switchover is proven and carried out", done.returncode == 0 and it.promoted() == target, done)
    verdict = it.verdict(target)
    report.check(f"{when}: by the sealed record",
                 any(f["rule"] == 510 and f["outcome"] == "holds" for f in verdict["findings"]), verdict["findings"])
    it.wait_for("both standbys follow again", lambda: it.streaming(target) == 2)
    configure(it, "restore_command = ''", nodes=[target])


def target_prepare(it: Lab) -> str:
    """Returns a standby whose restore_command hangs from now on."""
    primary = it.promoted()
    target = "n2" if primary != "n2" else "n3"
    it.wait_for("both standbys follow", lambda: it.streaming(primary) == 2)
    configure(it, "restore_command = 'sleep 600'", nodes=[target])
    it.sql(primary, "select pg_switch_wal()")
    return target


def archive(it: Lab, report: Report) -> None:
    configure(it, "archive_mode = on", "archive_command = 'true'")
    it.on("n1", "vouch", "--quiet", "--yes", "restart", timeout=400)
    it.wait_for("both standbys follow", lambda: it.streaming(it.promoted()) == 2)
    configure(it, "archive_command = 'sleep 600'")
    switch(it, report, "dead backup server", target_prepare(it))


def unreplayed(it: Lab, report: Report) -> None:
    """Without a WAL receiver, PostgreSQL runs restore_command before it replays the WAL that it has already received."""
    target = target_prepare(it)
    end = it.sql(it.promoted(), "select pg_current_wal_lsn()")
    it.wait_for("the target has replayed the switch", lambda: it.sql(target, f"select pg_last_wal_replay_lsn() >= '{end}'") == "t")
    started = it.sql(target, "select pg_postmaster_start_time()")
    it.on(target, "setsid", "--fork", "sh", "-c", HOLD_REPLAY)
    switch(it, report, "unreplayed WAL", target)
    report.check("unreplayed WAL: the standby was not restarted", it.sql(target, "select pg_postmaster_start_time()") == started)


def held_up(report: Report) -> None:
    with lab("held", "--sync-k", "0") as it:
        it.run("workload", "start")
        address(it, report)
        archive(it, report)
        unreplayed(it, report)
        it.run("workload", "stop")
        done = it.run("verify", check=False)
        report.check("nothing is lost, and never two nodes were writable", done.returncode == 0, done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"held_up": held_up}))
