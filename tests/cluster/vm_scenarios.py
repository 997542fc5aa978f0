# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""The scenarios of `tests/campaign machines`. Each begins with a healthy cluster under load, and returns the final primary,
which must have every acknowledged commit."""
import functools
import time
from typing import Callable, NamedTuple

from vm_run import Run, require
from vouchlab.vms import boards, provision, workload
from vouchlab.vms.guest import Guest, cut_power

FENCED = r"Peer n\d was terminated .*: OK"
ASSUMED = r"Self-fencing \(\w+\) by n\d .* assumed complete"
PROMOTING = "Requesting local execution of promote"
AWAKE_S = 40  # on a guest's clock: longer than a fencing and the policy's grace period
# Only SBD can open the watchdog, so this program borrows SBD's file descriptor, with pidfd_getfd(), for WDIOS_DISABLECARD.
DISABLE_WATCHDOG = """import ctypes, fcntl, glob, os, struct
path = next(path for path in glob.glob("/proc/[0-9]*/fd/*") if os.path.realpath(path) == "/dev/watchdog")
_, _, pid, _, number = path.split("/")
fcntl.ioctl(ctypes.CDLL(None).syscall(438, os.pidfd_open(int(pid)), int(number), 0), 0x80045704, struct.pack("i", 1))"""


def outage(run: Run) -> Guest:
    run.cut(run.primary, *run.standbys)
    run.power_on(*run.guests)
    return run.writer()


def failover(run: Run) -> Guest:
    run.cut(run.primary)
    return run.writer(*run.standbys)


def standby_then_primary(run: Run) -> Guest:
    """The standby has acknowledged WAL until its own power cut, and is the only copy after the primary's."""
    run.cut(*run.standbys)
    run.until_logged(FENCED, run.primary)
    run.power_on(*run.standbys)
    run.writer()
    provision.wait_until_healthy(run.primary)
    return policy_failover(run)


def asynchronous(run: Run) -> Guest:
    """With k=0, only the primary has every commit. Its power is cut, and later that of both nodes."""
    run.primary.sh("vouch contract set --k=0 --reason=test --yes")
    run.writer()
    run.standbys[0].sh("pkill -STOP -f '^postgres: .*walreceiver'")
    run.writer()
    run.cut(run.primary)
    run.standbys[0].sh("pkill -KILL -f '^postgres: .*walreceiver'")
    run.until_logged(FENCED, *run.standbys)
    run.power_on(run.primary)
    run.verify(run.writer())
    return outage(run)


def policy_failover(run: Run) -> Guest:
    run.choose_policy()
    return failover(run)


def lowered(run: Run) -> Guest:
    """The policy lets the primary continue without its standby. The record of that must survive the primary's power cut."""
    run.choose_policy()
    run.cut(*run.standbys)
    run.writer(run.primary)
    run.cut(run.primary)
    run.power_on(*run.guests)
    return run.writer()


def cut_in_promotion(run: Run) -> Guest:
    run.cut(run.primary)
    run.until_logged(PROMOTING, *run.standbys)
    run.cut(*run.standbys)
    run.power_on(*run.guests)
    return run.writer()


def storage_outage(run: Run) -> Guest:
    """All data disks fail, and work again after a reboot. The standbys' disks fail first, so that every node has WAL in flight."""
    run.primary.sh("""setsid -f sh -c 'for i in $(seq 30); do
        /usr/lib/postgresql/*/bin/psql -Xc "select insert_on_primary()" postgres & sleep 0.7; done' >/dev/null 2>&1""")
    for guest in run.standbys:
        guest.fail_disk()
    for guest in run.standbys:
        run.until_logged("I/O error", guest)
    run.primary.fail_disk()
    for guest in run.guests:
        run.until_logged("vouch-postgresql.*(Input/output error|Read-only file system)", guest)
    # The system disks work, so whatever the agents have written there would reach them in time.
    run.cluster.each(lambda guest: guest.pid() and guest.sh("sync -f /"))
    cut_power(*run.guests)
    run.power_on(*run.guests)
    return run.writer()


def isolation(run: Run) -> Guest:
    run.primary.sh("ip link set eth0 arp off; ip neighbor flush all")
    run.until_logged(FENCED, *run.standbys)
    require(not run.primary.pid(), "the primary still runs after Pacemaker has assumed its reset")
    return run.writer(*run.standbys)


def fail_board(run: Run) -> None:
    """The control shows that the board has worked. It avoids stonith_admin --query, which can crash the fencer; see fencing.md."""
    run.standbys[0].sh(f"fence_ipmilan --ip={boards.ADDRESS}{run.primary.number} --username={boards.LOGIN['username']} "
                       f"--password={boards.LOGIN['password']} --lanplus --cipher=3 --power-timeout=60 --action=status")
    run.primary.fail_board()


def cut_with_board(run: Run) -> Guest:
    fail_board(run)
    successor = failover(run)
    run.until_logged(ASSUMED, *run.standbys)
    return successor


def isolation_with_softdog(run: Run) -> Guest:
    require("Software Watchdog" in run.primary.sh("cat /sys/class/watchdog/watchdog0/identity"), "control: the watchdog is not softdog")
    fail_board(run)
    successor = isolation(run)
    run.until_logged(ASSUMED, *run.standbys)
    run.note(f"{run.primary.name} was reset by " + ("softdog" if "softdog: Initiating" in run.primary.read("console") else "SBD"))
    return successor


def dead_watchdog(run: Run) -> Guest:
    """The primary and its board are cut off, the watchdog is disabled, and nothing on the primary's node can stop PostgreSQL.
    After the promotion, the standbys reach that server again, so only rule 850 keeps it from acknowledging commits."""
    old = run.primary
    require("vouch" in old.sql("show shared_preload_libraries"), "control: the server module is not loaded")
    fail_board(run)
    old.sh(f"""python3 -c '{DISABLE_WATCHDOG}'
        pkill -STOP '^(sbd|pacemaker)'; pkill -STOP -f 'postgresql worke[r]' || true
        ip rule add ipproto udp blackhole; ip rule add to 10.87.0.0/24 blackhole""")
    run.until_logged(ASSUMED, *run.standbys)
    successor = run.writer(*run.standbys)
    before = workload.acknowledged(old)
    old.sh("ip rule delete to 10.87.0.0/24 blackhole")
    for guest in run.standbys:
        guest.sh(f"/usr/lib/postgresql/*/bin/pg_isready --timeout=60 --host={old.address}")
    require_detached(run)
    require(old.sql("select pg_is_in_recovery()") == "f", "control: the former primary no longer runs as a primary")
    answer = old.execute("timeout --signal=INT --kill-after=3 3 /usr/lib/postgresql/*/bin/psql -XAtc 'select insert_on_primary()' postgres")
    require(answer[0] == 137, f"a cancelled commit has returned on the former primary: {answer}")
    require(workload.acknowledged(old) == before, "the former primary acknowledges commits")
    count, missing = workload.verify(old, run.guests)
    require(missing, "control: the reads on the former primary are not outdated")
    run.note(f"{old.name} still runs as a primary, and acknowledges nothing; its reads lack {missing} of {count} commits")
    return successor


def require_detached(run: Run) -> None:
    """Watches the sockets for longer than a WAL receiver pauses between two attempts. An agent may still query that node."""
    def watch(guest: Guest) -> None:
        sockets = guest.sh(f"for i in 1 2 3 4 5 6; do ss -Htnp dst {run.primary.address}:5432; sleep 1; done")
        require('"postgres"' not in sockets, f"{guest.name} still connects to the fenced primary: {' '.join(sockets.split())}")

    run.cluster.each(watch, run.standbys)


def resume(run: Run) -> None:
    """Lets the former primary run until it is reset or fenced, or has had the time to do harm."""
    before, end = len(workload.acknowledged(run.primary)), run.cluster.now() + AWAKE_S
    run.primary.resume()
    while run.primary.pid() and run.cluster.now() < end:
        time.sleep(0.5)
    run.note(f"{run.primary.name} has resumed, has acknowledged {len(workload.acknowledged(run.primary)) - before} more commits, "
             f"and is {'on' if run.primary.pid() else 'off'}")


def pause_until(moment: str, run: Run) -> Guest:
    run.primary.pause()
    run.until_logged(moment, *run.standbys)
    resume(run)
    return run.writer()


def pause_until_failover(run: Run) -> Guest:
    run.primary.pause()
    run.until_logged(PROMOTING, *run.standbys)
    require_detached(run)
    run.writer(*run.standbys)
    resume(run)
    return run.writer(*run.standbys)


def pause_with_policy(run: Run) -> Guest:
    """The resumed node has quorum, cannot reach its successor, and fences it. It must not lower k."""
    successor, = run.standbys
    run.choose_policy(to_pause=run.primary)
    run.primary.pause()
    run.writer(successor)
    successor.sh("ip link set eth0 arp off; ip neighbor flush all")
    before = workload.acknowledged(run.primary)
    resume(run)
    require(not successor.pid(), "control: the resumed node has not fenced its successor")
    # The standby may have confirmed one commit just before the pause.
    require(len(workload.acknowledged(run.primary) - before) <= 1, "the resumed node commits alone")
    # Pacemaker would wait for minutes to cancel the degraded monitor of the resumed node. test_resume covers that return.
    run.cut(run.primary)
    run.power_on(*run.guests)
    return run.writer()


def switchover(run: Run) -> Guest:
    run.primary.sh(f"vouch switchover {run.standbys[0].name} --yes")
    return run.writer(run.standbys[0])


class Shape(NamedTuple):
    name: str
    nodes: int
    sbd: bool = False
    slow: int = 0  # 0: use the option's value
    recipe: str = ""  # a fencing recipe of contrib/examples/fencing


TWO, THREE = Shape("two", 2), Shape("three", 3, sbd=True)
# The recipe gives SBD only 5 s, so these guests have the slowest clocks.
RECIPE = Shape("recipe", 3, sbd=True, slow=8, recipe="ipmi-watchdog")
SCENARIOS: dict[str, tuple[Shape, Callable[[Run], Guest]]] = {
    "cut-both": (TWO, outage),
    "cut-each": (TWO, standby_then_primary),
    "cut-asynchronous": (TWO, asynchronous),
    "cut-lowered": (TWO, lowered),
    "cut-in-promotion": (TWO, cut_in_promotion),
    "cut-primary": (THREE, failover),
    "cut-all": (THREE, outage),
    "storage-outage": (THREE, storage_outage),
    "storage-outage-of-two": (TWO, storage_outage),
    "self-fencing": (THREE, isolation),
    "cut-with-board": (RECIPE, cut_with_board),
    "softdog": (RECIPE, isolation_with_softdog),
    "dead-watchdog": (RECIPE, dead_watchdog),
    "resume-before-promotion": (THREE, functools.partial(pause_until, FENCED)),
    "resume-during-promotion": (THREE, functools.partial(pause_until, PROMOTING)),
    "resume-after-promotion": (THREE, pause_until_failover),
    "resume-with-policy": (TWO, pause_with_policy),
    # With clocks at their true speed, the commands meet a very slow machine.
    "slow-setup": (Shape("slow", 2, slow=1), switchover),
}
