# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""Builds the kernel, the initial RAM disk and the disk images that all guests share. Nothing here runs under emulation."""

import fcntl
import hashlib
import shutil
import subprocess
import tempfile
from pathlib import Path

from ..system import CannotCheck, LabError, run

FILES = Path(__file__).parent / "files"
# The first watchdog becomes /dev/watchdog, so a guest uses softdog only if it has no i6300esb.
MODULES = "virtio_pci virtio_blk virtio_net virtio_console crc32c_generic ext4 i6300esb softdog autofs4".split()
NEEDLESS_UNITS = """getty.target timers.target e2scrub_reap.service logd.service ldconfig.service modprobe@.service kmod-static-nodes.service
    systemd-binfmt.service systemd-logind.service systemd-modules-load.service systemd-journal-catalog-update.service
    systemd-firstboot.service systemd-sysusers.service dev-hugepages.mount sys-kernel-debug.mount sys-kernel-tracing.mount""".split()
SERVICES = {"lab-agent": "qemu-ga --path /dev/lab/agent --logfile /dev/null",
            "lab-log": "sh -c 'exec journalctl --boot --follow --lines=all >/dev/lab/log'",
            "lab-client": "lab-client"}


def replace(path: Path, text: str) -> None:
    """The old file is a hard link into the cached system, and must not change."""
    path.unlink(missing_ok=True)
    path.write_text(text)


def pack_kernel(root: Path, work: Path, into: Path) -> None:
    kernel, tree = (root / "kernel").rename(work / "kernel"), work / "initrd"
    program, = kernel.glob("boot/vmlinuz-*")
    version = program.name.removeprefix("vmlinuz-")
    shutil.copy(program, into / "kernel")
    for name in ("dev", "new", "modules"):
        (tree / name).mkdir(parents=True)
    shutil.copy(root / "bin/busybox", tree)
    shutil.copy(FILES / "init", tree)
    run(["depmod", "-b", str(kernel), version], timeout=None)
    needed = run(["modprobe", "-d", str(kernel), "-S", version, "--all", "--show-depends", *MODULES]).stdout.splitlines()
    for order, module in enumerate(dict.fromkeys(line.split()[1] for line in needed if line.startswith("insmod"))):
        shutil.copy(module, tree / "modules" / f"{order:02}-{Path(module).name}")
    run(["cpio", "-oH", "newc", "-O", str(into / "initrd")], cwd=tree,
        input="".join(f"{path.relative_to(tree)}\n" for path in sorted(tree.rglob("*"))))


def configure(root: Path) -> None:
    for name in ("etc/hostname", "etc/resolv.conf", "var/lib/dbus/machine-id"):
        (root / name).unlink(missing_ok=True)
    replace(root / "etc/machine-id", "")
    replace(root / "etc/systemd/system.conf", "[Manager]\nDefaultTimeoutStartSec=600\n")
    settings, = root.glob("etc/postgresql/*/main/conf.d")
    replace(settings / "lab.conf", "ssl = off\njit = off\nshared_buffers = 16MB\n")
    for name in ("fence_guest", "lab-client"):
        shutil.copy(FILES / name, root / "usr/sbin")
    for name, command in SERVICES.items():
        replace(root / f"etc/systemd/system/{name}.service",
                f"[Service]\nExecStart={command}\nRestart=always\nRestartSec=5\n[Install]\nWantedBy=multi-user.target\n")
    for words in (["enable", "lab-agent", "lab-log"], ["disable", "sbd", "pacemaker", "corosync"], ["mask", *NEEDLESS_UNITS]):
        run(["chroot", str(root), "env", "SYSTEMD_OFFLINE=1", "systemctl", *words])


def pack_disks(root: Path, work: Path, into: Path) -> None:
    """The disk `database` has Debian's default server, and the disk `empty` only its data directory."""
    def pack(tree: Path, name: str) -> None:
        owner = tree.stat()
        run(["mke2fs", "-qt", "ext4", "-E", f"lazy_itable_init=0,root_owner={owner.st_uid}:{owner.st_gid}", "-d", str(tree),
             str(into / name), "3G"], timeout=None)

    data = (root / "var/lib/postgresql").rename(work / "data")
    (root / "var/lib/postgresql").mkdir()
    pack(root, "root")
    pack(data, "database")
    run(["find", str(data), "-mindepth", "3", "-delete"])
    pack(data, "empty")


def find() -> Path:
    """Returns the directory of the images, and builds them if necessary."""
    done = subprocess.run([FILES.parents[2] / "guest-system"], stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise (CannotCheck if done.returncode == 77 else LabError)(f"could not create the guests' system: {done.stdout.strip()}")
    system = Path(done.stdout.splitlines()[-1])
    recipe = hashlib.sha256(b"".join(path.read_bytes() for path in [Path(__file__), *sorted(FILES.iterdir())]))
    images = Path(f"{system}.images-{recipe.hexdigest()[:8]}")
    with open(f"{system}.lock", "w") as lock, tempfile.TemporaryDirectory(dir=system.parent) as place:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not images.exists():
            work, root, into = Path(place), Path(place, "root"), Path(place, "images")
            into.mkdir()
            run(["cp", "--archive", "--link", str(system), str(root)], timeout=None)
            pack_kernel(root, work, into)
            configure(root)
            pack_disks(root, work, into)
            into.rename(images)
    return images
