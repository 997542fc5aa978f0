#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Runs inside a node of the lab. It breaks one file, directory, socket or mount, or puts it right.

A node also sees the file systems of the machine. So a file is changed only in a mount namespace in which all but the node's own mounts
are read-only. A mount is changed only in the node's mount namespace, and only if it belongs to the node.

usage: dependency_node.py MACHINE OWN (break|repair) KIND PATH WAY
       dependency_node.py MACHINE OWN run PROGRAM [ARGUMENT...]

MACHINE is the machine's mount namespace. OWN lists the node's own mount points, with colons between."""
import ctypes
import errno
import json
import os
import pathlib
import shutil
import subprocess
import sys

CLONE_NEWNS, MS_RDONLY, MS_REMOUNT, MS_BIND, MS_REC, MS_PRIVATE, MNT_DETACH = 0x20000, 1, 32, 4096, 16384, 1 << 18, 2
NOBODY = 65534
# The node's overlay keeps this directory across a power failure.
STASH = pathlib.Path("/var/log/.campaign")
COPY, RECORD, EMPTY = STASH / "copy", STASH / "record", STASH / "empty"
LIBC = ctypes.CDLL(None, use_errno=True)


def checked(result: int, path: str) -> None:
    if result != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), path)


def mount(source: str, target: str, flags: int, kind: str = "none", data: str = "") -> None:
    checked(LIBC.mount(source.encode(), target.encode(), kind.encode(), ctypes.c_ulong(flags), data.encode()), target)


def mounts() -> dict[str, str]:
    """The type of the uppermost file system at each mount point."""
    lines = pathlib.Path("/proc/self/mounts").read_text(encoding="utf-8").splitlines()
    return {line.split()[1].encode().decode("unicode_escape"): line.split()[2] for line in lines}


def confine(own: list[str]) -> None:
    checked(LIBC.unshare(CLONE_NEWNS), "/")
    mount("none", "/", MS_REC | MS_PRIVATE)
    for point in set(mounts()) - set(own):
        try:
            mount("none", point, MS_REMOUNT | MS_BIND | MS_RDONLY)
        except OSError as error:
            if error.errno not in (errno.ENOENT, errno.EINVAL):  # another mount hides this one
                raise
    if not os.statvfs("/").f_flag & os.ST_RDONLY:
        raise OSError(errno.EPERM, "the machine's root file system is still writable")


def boot() -> str:
    return pathlib.Path("/proc/sys/kernel/random/boot_id").read_text(encoding="ascii")


def copy(source: object, target: object) -> None:
    subprocess.run(["cp", "-a", "--no-clobber", "-T", str(source), str(target)], check=True)


def remove(path: pathlib.Path) -> None:
    if path.is_dir() and not path.is_symlink():
        shutil.rmtree(path)
    else:
        path.unlink(missing_ok=True)


def file_break(path: pathlib.Path, way: str) -> None:
    if way in ("deleted", "emptied") and not path.is_socket():
        copy(path, COPY)
    if way == "deleted":
        remove(path)
    elif way == "renamed":
        path.rename(f"{path}.old")
    elif way == "emptied" and path.is_dir():
        for entry in path.iterdir():
            remove(entry)
    elif way == "emptied":
        os.truncate(path, 0)
    elif way == "read-only":
        path.chmod(path.stat().st_mode & 0o7555)
    else:
        os.chown(path, NOBODY, NOBODY)


def file_repair(path: pathlib.Path, way: str, before: dict[str, int]) -> None:
    """What a program has written again in the meantime stays. Nobody can restore a deleted socket."""
    old = pathlib.Path(f"{path}.old")
    if way == "renamed" and old.exists() and not path.exists():
        old.rename(path)
    elif way == "renamed" and old.is_dir():
        copy(old, path)
    elif way == "emptied" and path.is_file() and path.stat().st_size == 0:
        path.write_bytes(COPY.read_bytes())
    elif way in ("deleted", "emptied") and COPY.exists() and (COPY.is_dir() or not path.exists()):
        copy(COPY, path)
    elif way in ("read-only", "other-owner") and path.exists():
        os.chown(path, before["uid"], before["gid"])
        path.chmod(before["mode"])
    if way == "renamed":
        remove(old)


def mount_break(path: str, way: str) -> None:
    """A read-only mount leaves the files writable that are open already."""
    if way == "full":
        size = os.statvfs(path)
        mount("none", path, MS_REMOUNT, data="nr_blocks=%d" % max(1, size.f_blocks - size.f_bfree))
    elif way == "read-only":
        mount(path, path, MS_BIND | MS_REC)
        mount("none", path, MS_REMOUNT | MS_BIND | MS_RDONLY)
    elif way == "unmounted":
        mount("campaign", path, 0, "tmpfs", "size=64M,mode=755")
    else:  # a program is the machine's file, so an empty file covers it
        EMPTY.touch(0o755)
        mount(str(EMPTY), path, MS_BIND)


def mount_repair(path: str, way: str, before: dict[str, int], is_same_boot: bool) -> None:
    if way == "full":
        mount("none", path, MS_REMOUNT, data="nr_blocks=%d" % before["blocks"])
    elif is_same_boot:
        checked(LIBC.umount2(path.encode(), MNT_DETACH), path)


def fault_apply(own: list[str], kind: str, path: str, way: str) -> None:
    if kind == "mount" and (path not in own or (way == "full" and mounts()[path] != "tmpfs")):
        raise OSError(errno.EPERM, "this is not a disk of the node", path)
    status = os.stat(path)
    remove(STASH)
    STASH.mkdir()
    RECORD.write_text(json.dumps({"uid": status.st_uid, "gid": status.st_gid, "mode": status.st_mode & 0o7777,
                                  "blocks": os.statvfs(path).f_blocks, "boot": boot()}), encoding="ascii")
    if kind in ("mount", "program"):
        mount_break(path, way)
    else:
        confine(own)
        file_break(pathlib.Path(path), way)


def fault_repair(own: list[str], kind: str, path: str, way: str) -> None:
    before = json.loads(RECORD.read_text(encoding="ascii"))
    if kind in ("mount", "program"):
        mount_repair(path, way, before, before["boot"] == boot())
    elif before["boot"] == boot() or not path.startswith(("/run/", "/dev/shm/")):
        confine(own)
        file_repair(pathlib.Path(path), way, before)


def main(machine: str, points: str, action: str, *words: str) -> None:
    if os.readlink("/proc/self/ns/mnt") == machine:
        sys.exit("dependency_node.py: this is not a node of the lab")
    own = points.split(":")
    if action == "run":
        confine(own)
        os.execvp(words[0], words)
    {"break": fault_apply, "repair": fault_repair}[action](own, *words)


if __name__ == "__main__":
    main(*sys.argv[1:])
