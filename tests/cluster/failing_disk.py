# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A node's data directory on a loop device whose writes can fail. The file system and the page cache are real.

Only the node mounts the device, so the cache is gone when the node loses power. Writes fail while the backing file is immutable.
ext4 enforces that flag for open files, so /var/tmp must be on ext4."""
import contextlib
import os
import subprocess
import tempfile
from typing import Iterator

from labtest import Failed, Lab
from rolling import standby
from standbys import everybody_counts, stopped
from vouchlab.lab import PGDATA

SIZE = 512 << 20


def _run(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise Failed("%s: %s" % (" ".join(command), done.stderr))
    return done.stdout.strip()


class Disk:
    def __init__(self, it: Lab, node: str, image: str, device: str) -> None:
        self.it, self.node, self.image, self.device = it, node, image, device

    def mount(self) -> None:
        self.it.on(self.node, "mount", "-o", "errors=continue", self.device, PGDATA)

    def fail(self) -> None:
        """With nothing left to write back, the first write that fails is PostgreSQL's."""
        self.it.on(self.node, "sync", "--file-system", PGDATA)
        _run("chattr", "+i", self.image)

    def repair(self) -> None:
        _run("chattr", "-i", self.image)

    def is_unmounted(self) -> bool:
        try:
            os.close(os.open(self.device, os.O_RDONLY | os.O_EXCL))
        except OSError:
            return False
        return True

    def power_on(self) -> None:
        """Repairs the unmounted disk, and boots its node."""
        self.repair()
        self.it.run("power", "on", self.node)
        self.mount()

    def take_data(self, has_journal: bool) -> None:
        it, node = self.it, self.node
        standby(it, node, True)
        it.wait_for("%s is stopped" % node, lambda: stopped(it, node) and it.promoted() is not None)
        it.on(node, "mkfs.ext4", "-q", "-b", "4096", "-E", "lazy_itable_init=0", "-O", "has_journal" if has_journal else "^has_journal",
              "-d", PGDATA, self.device)
        it.on(node, "find", PGDATA, "-mindepth", "1", "-delete")
        self.mount()
        it.on(node, "sh", "-ec", 'rmdir "$0"/lost+found; chown postgres: "$0"; chmod 700 "$0"', PGDATA)
        standby(it, node, False)
        it.wait_for("%s streams" % node, it.all_stream)
        everybody_counts(it)


@contextlib.contextmanager
def disk(it: Lab, node: str, has_journal: bool = True) -> Iterator[Disk]:
    """Moves the node's data to such a disk. After a write error, only a file system without a journal stays writable."""
    with tempfile.NamedTemporaryFile(prefix="vouch-disk-", dir="/var/tmp") as image:
        image.truncate(SIZE)
        made = Disk(it, node, image.name, _run("losetup", "--find", "--show", image.name))
        try:
            made.take_data(has_journal)
            yield made
        finally:
            made.repair()
            _run("losetup", "--detach", made.device)
