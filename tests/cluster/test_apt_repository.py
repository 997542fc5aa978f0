#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""apt reads the repository of contrib/package-debian. The package vouch alone brings the server module, and an upgrade neither
changes PostgreSQL nor removes the module that 0.4.0 needs after a downgrade. VOUCH_REPOSITORY selects a complete build instead
of the stage."""
import glob
import os
import re
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from fresh import MAJOR  # noqa: E402
from labtest import STAGE, TOP, main  # noqa: E402
from machines import contrib  # noqa: E402

MODULE = f"postgresql-{MAJOR}-vouch"
EARLIER = "0.4.0-0"


def output(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout


def installation(report):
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
        package, = glob.glob(repository + "/vouch_*.deb")
        report.check("repository: the package vouch has the server module",
                     f"/vouch/postgresql/{MAJOR}/vouch.so" in output("dpkg-deb", "--contents", package))
        os.makedirs(place + "/lists/partial")
        with open(place + "/sources.list", "w", encoding="utf-8") as out:
            out.write(f"deb [trusted=yes] file:{repository} ./\n")
        needed = re.findall(r"(?:^|, )([^ ,\n]+)", output("dpkg-deb", "--field", package, "Depends"))
        system = dict(line.split() for line in output("dpkg-query", "-W", "-f=${Package} ${Version}\n", *needed).splitlines())
        architecture = output("dpkg", "--print-architecture").strip()
        for case, installed, asked in (("on a new node", {}, "vouch"),
                                       ("when asked for the module's former package", {}, MODULE),
                                       ("over 0.4.0", {"vouch": EARLIER}, "vouch"),
                                       ("over 0.4.0 and its module", {"vouch": EARLIER, MODULE: EARLIER}, "vouch")):
            with open(place + "/status", "w", encoding="utf-8") as out:
                for name, version in {**system, f"postgresql-{MAJOR}": MAJOR + ".0-1", **installed}.items():
                    out.write(f"Package: {name}\nStatus: install ok installed\nArchitecture: {architecture}\nVersion: {version}\n\n")
            updated, done = apt("update"), apt("--simulate", "--no-install-recommends", "install", asked)
            report.check(f"repository: apt installs vouch, and changes no other package, {case}", updated.returncode == 0 and
                         re.findall(r"^(?:Inst|Remv) \S+", done.stdout, re.M) == ["Inst vouch"], updated.stderr + done.stdout + done.stderr)


if __name__ == "__main__":
    sys.exit(main({"installation": installation}))
