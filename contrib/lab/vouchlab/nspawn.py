# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A node whose process 1 is systemd. systemd-nspawn boots it with a private /dev, and with /sys and /proc/sys read-only."""

import contextlib
import os
import resource
import subprocess
from pathlib import Path

from .lab import Lab
from .system import CLEAN_ENV, CannotCheck, LabError, die_with_parent, in_netns, wait_for, write_identity

NODE_SYSTEM = Path(__file__).resolve().parent.parent / "node-system"
REBOOT = 133

# A command joins a cgroup of the node, because systemd cannot identify or move a process outside its tree.
ENTER = ["sh", "-c", 'echo 0 >/sys/fs/cgroup/init.scope/cgroup.procs && exec nsenter --target 1 --cgroup -- "$@"', "sh"]

# systemd-nspawn gets only the cgroup2 hierarchy, and the node sees only its own part of that.
MOUNTS = """mount -t overlay -o "lowerdir=$0,upperdir=overlay,workdir=work" vouch-lab root
[ ! -d /sys/fs/cgroup/unified ] || mount --bind /sys/fs/cgroup/unified /sys/fs/cgroup
mount -t tmpfs tmpfs /run
exec "$@"
"""


def hierarchy() -> Path | None:
    places = Path("/sys/fs/cgroup"), Path("/sys/fs/cgroup/unified")
    return next((place for place in places if os.access(place / "cgroup.subtree_control", os.W_OK)), None)


def system_find(suite: str) -> str:
    """Returns the directory of the system that the nodes share. Creates it at the first use."""
    if not hierarchy():
        raise CannotCheck("--systemd needs a writable cgroup2 hierarchy in /sys/fs/cgroup")
    done = subprocess.run([NODE_SYSTEM, suite], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
    if done.returncode != 0:
        error = CannotCheck if done.returncode == 77 else LabError
        raise error(f"--systemd {suite}: could not create the system: {done.stdout.strip() or 'see above'}")
    return done.stdout.strip()


def cgroup(lab: Lab, node: str) -> Path:
    return Path(f"{hierarchy()}/{lab.netns(node)}")


def cgroup_remove(lab: Lab, node: str) -> None:
    def is_removed() -> bool:
        for directory, _, _ in os.walk(cgroup(lab, node), topdown=False):
            with contextlib.suppress(OSError):  # busy until its last process has exited
                os.rmdir(directory)
        return not cgroup(lab, node).exists()

    if not wait_for(is_removed, 60):
        raise LabError(f"could not remove {cgroup(lab, node)}, because it still has processes")


def process_1(lab: Lab, node: str, parent: int) -> int | None:
    with contextlib.suppress(OSError):  # systemd has not started yet
        for pid in (cgroup(lab, node) / "payload/init.scope/cgroup.procs").read_text().split():
            if f"\nPPid:\t{parent}\n" in Path(f"/proc/{pid}/status").read_text():
                return int(pid)
    return None


def boot(lab: Lab, node: str) -> bool:
    """Runs the node until it stops. Returns true if the node wants to reboot."""
    def confine() -> None:
        die_with_parent()
        (cgroup(lab, node) / "cgroup.procs").write_text("0")

    cgroup_remove(lab, node)
    cgroup(lab, node).mkdir()
    for name in ("root", "work"):
        os.makedirs(lab.node_path(node, name), exist_ok=True)
    argv = ["unshare", "--mount", "sh", "-ec", MOUNTS, lab.options["system"],
            "systemd-nspawn", "--boot", "--directory=root", f"--machine={lab.netns(node)}", f"--hostname={lab.host_name(node)}",
            "--register=no", "--keep-unit", "--settings=no", "--resolv-conf=off", "--timezone=off", "--link-journal=no",
            "--console=read-only", f"--rlimit=NOFILE=1024:{resource.getrlimit(resource.RLIMIT_NOFILE)[1]}",
            # Corosync locks its memory, and resources add addresses.
            "--capability=CAP_IPC_LOCK,CAP_NET_ADMIN", "--system-call-filter=@memlock"]
    if share := lab.options["share"]:
        argv.append("--bind=" + str(share).replace(":", "\\:"))
    child = subprocess.Popen(in_netns(lab.netns(node), argv), env={**CLEAN_ENV, "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY": "1"},
                             cwd=lab.node_path(node), stdin=subprocess.DEVNULL, preexec_fn=confine)
    while child.poll() is None:
        if pid := wait_for(lambda: process_1(lab, node, child.pid), 1, every=0.02):
            write_identity(lab.node_path(node, "init"), pid)
            break
    return child.wait() == REBOOT
