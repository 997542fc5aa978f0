#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Programs that were linked against the library of an earlier release run unchanged with this library. Together they call all
six functions of the first interface. Every later function, value and structure is still in lib/libvouch.abi."""
import glob
import os
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import releases  # noqa: E402
from labtest import STAGE, TOP, main  # noqa: E402

RULES = '#include <stdio.h>\n#include <vouch.h>\nint main(void) { return fputs(vouch_rules_text(), stdout) < 0; }\n'


def library_of(stage):
    return next(path for pattern in ("/usr/lib*/", "/usr/lib/*-linux-*/") for path in glob.glob(stage + pattern + "libvouch.so.0"))


def of_release(release, path):
    return subprocess.run(["git", "show", "%s:%s" % (release, path)], cwd=TOP, capture_output=True, text=True, check=True).stdout


def link(source, program, stage):
    subprocess.run(["cc", "-x", "c", "-", "-I" + stage + "/usr/include", "-L" + os.path.dirname(library_of(stage)), "-lvouch",
                    "-o", program], input=source, text=True, check=True)
    return program


def run(stage, *command):
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=60, env={
        "PATH": os.environ["PATH"], "LD_LIBRARY_PATH": os.path.dirname(library_of(stage)), "LD_BIND_NOW": "1"})


def old_program(report, release):
    if not releases.is_here(release):
        print("skip old program: this clone does not have the release " + release)
        return
    old, tool = releases.stage(release), STAGE + "/usr/bin/vouch"
    with tempfile.TemporaryDirectory() as work:
        program = link(of_release(release, "contrib/examples/decide_file.c"), work + "/decide_file", old)
        loaded = run(STAGE, "ldd", program).stdout
        report.check("old program: it loads the new library", library_of(STAGE) in loaded, loaded)
        evidence = of_release(release, "contrib/examples/fenced-but-unclean.json")
        for name, text, code in (("a veto", evidence, 1), ("half a document", evidence[:200], 3)):
            with open(work + "/evidence.json", "w", encoding="utf-8") as file:
                file.write(text)
            before, now = (run(stage, program, file.name) for stage in (old, STAGE))
            report.check("old program: %s has the same exit code, and this release's text" % name,
                         before.returncode == now.returncode == code and bool(now.stdout) == bool(before.stdout) and
                         now.stdout == run(STAGE, tool, "decide", file.name).stdout, (before, now))
        done = run(STAGE, program)
        report.check("old program: it gets the version", run(STAGE, tool, "--version").stdout.split()[1] in done.stderr, done)
        done = run(STAGE, link(RULES, work + "/rules", old))
        report.check("old program: it gets this release's rules", done.returncode == 0 and done.stdout and
                     done.stdout == run(STAGE, tool, "rules").stdout, done)


def whole_interface(report, release):
    old_program(report, release)
    if releases.is_here(release):
        with open(os.path.join(TOP, "lib", "libvouch.abi"), encoding="utf-8") as file:
            gone = set(of_release(release, "lib/libvouch.abi").splitlines()) - set(file.read().splitlines())
        report.check("old program: nothing of that release's interface was changed or removed", not gone, sorted(gone))


if __name__ == "__main__":
    sys.exit(main({"old-program": lambda report: whole_interface(report, releases.PREVIOUS)}))
