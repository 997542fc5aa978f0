# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A lab whose nodes boot systemd. VOUCH_SUITE and VOUCH_PACKAGE select another Debian release, and a package built for it."""
import contextlib
import glob
import os
import platform
import subprocess
import sys
import tempfile
import typing

from labtest import STAGE, TOP, Failed, Lab, lab
from vouchlab import nspawn
from vouchlab.system import CannotCheck

SUITE = os.environ.get("VOUCH_SUITE") or platform.freedesktop_os_release()["VERSION_CODENAME"]


def contrib(program: str, *words: str) -> None:
    done = subprocess.run([f"{TOP}/contrib/{program}", *words], capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Failed(f"contrib/{program}: {done.stderr[-1500:]}")


@contextlib.contextmanager
def machines(name: str, *options: str) -> typing.Iterator[Lab]:
    """apt-get installs vouch from /var/tmp/vouch.deb. If this machine cannot boot such nodes, the test program is skipped."""
    contrib("packages-install", f"{TOP}/contrib/lab/packages-systemd")
    try:
        nspawn.system_find(SUITE)
    except CannotCheck as error:
        print(f"skip {os.path.basename(sys.argv[0])}: {error}")
        sys.exit(0)
    maps = os.path.join(os.path.dirname(STAGE), "maps")  # of a build that measures coverage; see tests/reached/reached.py
    if os.path.isdir(maps):
        options = (*options, "--share", maps)
    with tempfile.TemporaryDirectory() as place:
        package = os.environ.get("VOUCH_PACKAGE")
        if not package:
            contrib("package-debian", "--stage", STAGE, place)
            package, = glob.glob(place + "/vouch_*.deb")
        with lab(name, "--systemd", SUITE, "--package", package, *options) as it:
            yield it
