# SPDX-License-Identifier: GPL-2.0-or-later
"""Earlier releases, built from this repository's own history, for tests with nodes of two releases."""
import fcntl
import os
import subprocess
import tempfile

from labtest import TOP, Failed

PREVIOUS = "7cf9a92c"  # 0.4.0, the oldest one that runs beside this release
UNSUPPORTED = "697dbcb4"  # 0.3.0
FIRST = "efbc0c6"  # the first one whose records and programs are promised to work with every later one


def _run(*command: str, cwd: str = TOP) -> subprocess.CompletedProcess[str]:
    return subprocess.run(command, cwd=cwd, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)


def is_here(commit: str) -> bool:
    """A shallow clone does not have it."""
    return _run("git", "cat-file", "-e", commit + "^{commit}").returncode == 0


def _unpack(commit: str, source: str) -> None:
    """Whole or not at all: a test that is cut off here is run again."""
    os.makedirs(os.path.dirname(source), exist_ok=True)
    with tempfile.TemporaryDirectory(dir=os.path.dirname(source)) as made:
        tree = os.path.join(made, "tree")
        os.mkdir(tree)
        done = _run("sh", "-c", 'git archive "$1" | tar -x -C "$2"', "unpack", commit, tree)
        if done.returncode != 0:
            raise Failed("git archive %s: %s" % (commit, done.stderr))
        try:
            os.rename(tree, source)
        except OSError as error:
            if not os.path.isdir(source):  # else another test was faster
                raise Failed("%s: %s" % (source, error)) from error


def stage(commit: str, is_optimized: bool = False) -> str:
    """The release, built and installed under build/releases as contrib/stage does it; made once."""
    source = os.path.join(TOP, "build", "releases", commit + "-optimized" * is_optimized)
    if not os.path.isdir(source):
        _unpack(commit, source)
    made = os.path.join(source, "build", "stage")
    # A second build would replace the stage under the nodes of the test that built it first.
    with open(source + ".lock", "wb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.isdir(made):
            # With -flto in CFLAGS, configure adds no link-time optimization of its own.
            flags = [] if is_optimized else ["CFLAGS=-O0 -flto -fno-lto"]
            done = _run("env", *flags, os.path.join(source, "contrib", "stage"), cwd=source)
            if done.returncode != 0:
                raise Failed("release %s does not build: %s" % (commit, done.stderr))
    return made
