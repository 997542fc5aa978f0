#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""apt reads the repository of contrib/package-debian, and installs the server module beside each minor release that the module
supports, whichever release built it. VOUCH_REPOSITORY selects a complete build instead of the stage."""
import os
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import MAJOR  # noqa: E402
from labtest import STAGE, TOP, main  # noqa: E402
from machines import contrib  # noqa: E402

# The releases of May 2025, and the first release of PostgreSQL 18.
OLDEST = {"14": 18, "15": 13, "16": 9, "17": 5, "18": 0}


def minor_releases(report):
    contrib("packages-install", TOP + "/contrib/lab/packages-systemd")
    with tempfile.TemporaryDirectory() as place:
        def apt(*words):
            options = {"Dir::Etc::SourceList": "sources.list", "Dir::Etc::SourceParts": "none", "Dir::State::Lists": "lists",
                       "Dir::State::status": "status", "Dir::Cache": "lists"}
            return subprocess.run(["apt-get", *(f"-o{name}={place}/{path}" for name, path in options.items()), *words],
                                  capture_output=True, text=True, check=False)

        repository = os.environ.get("VOUCH_REPOSITORY", place)
        if repository == place:
            contrib("package-debian", "--stage", STAGE, place)
        os.makedirs(place + "/lists/partial")
        with open(place + "/sources.list", "w", encoding="utf-8") as out:
            out.write(f"deb [trusted=yes] file:{repository} ./\n")
        libc = subprocess.run(["dpkg-query", "-W", "-f=${Version} ${Architecture}", "libc6"], capture_output=True, text=True, check=True)
        libc_version, architecture = libc.stdout.split()
        for minor in range(max(0, OLDEST[MAJOR] - 1), OLDEST[MAJOR] + 9):
            with open(place + "/status", "w", encoding="utf-8") as out:
                for name, version in ("libc6", libc_version), (f"postgresql-{MAJOR}", f"{MAJOR}.{minor}-0+deb12u1"):
                    out.write(f"Package: {name}\nStatus: install ok installed\nArchitecture: {architecture}\nVersion: {version}\n\n")
            updated, done = apt("update"), apt("--simulate", "install", f"postgresql-{MAJOR}-vouch")
            accepts = minor >= OLDEST[MAJOR]
            report.check(f"repository: apt {'installs' if accepts else 'refuses'} the module beside {MAJOR}.{minor}", updated.returncode == 0 and
                         (done.returncode == 0 if accepts else f"Depends: postgresql-{MAJOR} (>" in done.stdout),
                         updated.stderr + done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"minor-releases": minor_releases}))
