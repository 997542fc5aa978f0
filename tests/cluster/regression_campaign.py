#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""PostgreSQL's own regression tests, on a primary that vouch manages with synchronous standbys and on a plain server of the
same build: the same tests pass (P6-F1: vouch takes nothing away from the database). The isolation tests likewise.

usage: regression_campaign.py [regression|isolation...]

Needs the packages postgresql-15, gcc, make, perl and dpkg-dev. The tests come from Debian's source of the very version that
is installed; PGSOURCE names another unpacked source."""
import glob
import os
import re
import shutil
import subprocess
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import PG_BIN, TOP, Failed, Lab, Report, lab, main  # noqa: E402
import vouchlab.database  # noqa: E402

WORK = os.path.join(TOP, "build", "regression")
MAJOR = PG_BIN.split("/")[-3]
RUNNERS = os.path.dirname(os.path.dirname(PG_BIN)) + "/lib/pgxs/src/test"
INSIDE = "/var/lib/postgresql/regression"  # a node's own
PLAIN_PORT = "5433"
ONE_TEST = re.compile(r"^\s*(?:test\s+)?([\w.-]+)\s+\.\.\. (ok|FAILED)", re.MULTILINE)
MIRRORS = ("http://deb.debian.org/debian bookworm main", "http://deb.debian.org/debian-security bookworm-security main")
NEWEST = ("http://deb.debian.org/debian sid main", "http://deb.debian.org/debian experimental main")
KEYS = "/usr/share/keyrings/debian-archive-keyring.gpg"
# Runner, folder, schedule, and the database that the expected output names.
SUITES = {
    "regression": ("regress/pg_regress", "regress", "parallel_schedule", "regression"),
    "isolation": ("isolation/pg_isolation_regress", "isolation", "isolation_schedule", "isolation_regression"),
}


def step(*argv: str, where: str = WORK) -> str:
    done = subprocess.run(argv, cwd=where, capture_output=True, text=True, check=False, stdin=subprocess.DEVNULL)
    if done.returncode != 0:
        raise Failed("%s: %s" % (" ".join(argv[:3]), (done.stdout + done.stderr).strip()[-1000:]))
    return done.stdout


def source() -> str:
    """The unpacked source of the version that is installed, by apt, with lists of its own: the machine's stay as they are."""
    given = os.environ.get("PGSOURCE")
    if given:
        return given
    return debian_source(MAJOR, step("dpkg-query", "--showformat=${Version}", "--show", "postgresql-" + MAJOR, where="/"))


def debian_source(major: str, version: str = "") -> str:
    """Without a version, the source comes from sid or experimental."""
    tree = "%s/postgresql-%s" % (WORK, version.partition("-")[0] or major)
    if os.path.exists(tree):
        return tree
    os.makedirs(WORK + "/apt/lists/partial", exist_ok=True)
    with open(WORK + "/apt/sources.list", "w", encoding="utf-8") as file:
        file.writelines("deb-src [signed-by=%s] %s\n" % (KEYS, mirror) for mirror in (MIRRORS if version else NEWEST))
    apt = ("apt-get", "-q", "-o", "Dir::Etc::SourceList=%s/apt/sources.list" % WORK, "-o", "Dir::Etc::SourceParts=/dev/null",
           "-o", "Dir::State::Lists=%s/apt/lists" % WORK)
    step(*apt, "update")
    step(*apt, "source", "--download-only", "postgresql-%s%s" % (major, version and "=" + version))
    unpacked = WORK + "/unpacked"
    os.makedirs(unpacked, exist_ok=True)
    step("tar", "-xf", glob.glob("%s/postgresql-%s_%s*.orig.tar.*" % (WORK, major, version.partition("-")[0]))[0], "-C", unpacked,
         "--strip-components=1")
    os.rename(unpacked, tree)
    return tree


def functions(tree: str) -> str:
    """The tests' own functions in C, for the server that is installed."""
    made = WORK + "/regress.so"
    if os.path.exists(made):
        return made
    step("./configure", "--without-readline", "--without-zlib", "--without-icu", where=tree)
    step("make", "-s", "-C", "src/backend", "generated-headers", where=tree)
    step("gcc", "-O2", "-fPIC", "-shared", "-Isrc/include", "-D_GNU_SOURCE", "-o", made, "src/test/regress/regress.c", where=tree)
    return made


def settle(it: Lab, tree: str) -> None:
    """The tests inside n1, where the server may write, and the plain server beside the managed one."""
    library = functions(tree)
    installed = os.path.dirname(os.path.dirname(PG_BIN)) + "/lib"
    it.on("n1", "sh", "-ec", 'mkdir -p "$1"; cp -r "$2/regress" "$2/isolation" "$3" "$4/autoinc.so" "$4/refint.so" "$1"; '
          'chown -R postgres "$1"', "settle", INSIDE, tree + "/src/test", library, installed, timeout=120)
    server = ("runuser", "-u", "postgres", "--")
    data = INSIDE + "/plain"
    it.on("n1", *server, PG_BIN + "initdb", "-D", data, "-E", "UTF8", "--locale=C.UTF-8", "--data-checksums", "--no-sync",
          "-A", "trust", "-U", "postgres", timeout=120)
    it.put("n1", INSIDE + "/settings", vouchlab.database.SETTINGS.encode())
    it.on("n1", "sh", "-ec", "cat %s/settings >> %s/postgresql.conf" % (INSIDE, data))
    it.on("n1", *server, PG_BIN + "pg_ctl", "-D", data, "-w", "-l", data + "/log", "-o",
          "-p %s -c logging_collector=off" % PLAIN_PORT, "start", timeout=120)


def results(it: Lab, suite: str, server: str, port: str) -> dict[str, str]:
    """What became of each test there."""
    runner, folder, schedule, database = SUITES[suite]
    output = "%s/%s-%s" % (INSIDE, suite, server)
    it.on("n1", "install", "-d", "-o", "postgres", output)
    done = it.on("n1", "runuser", "-u", "postgres", "--", "%s/%s" % (RUNNERS, runner), "--inputdir=%s/%s" % (INSIDE, folder),
                 "--outputdir=" + output, "--bindir=" + PG_BIN, "--dlpath=" + INSIDE, "--max-connections=10",
                 "--schedule=%s/%s/%s" % (INSIDE, folder, schedule), "--host=/var/run/postgresql", "--port=" + port,
                 "--user=postgres", "--dbname=" + database, check=False, timeout=3600)
    found = dict(ONE_TEST.findall(done.stdout))
    if not found:
        raise Failed("%s: no test ran: %s" % (runner, (done.stdout + done.stderr).strip()[-1000:]))
    kept = os.path.join(WORK, "%s-%s.txt" % (suite, server))
    with open(kept, "w", encoding="utf-8") as file:
        file.write(done.stdout)
    print("# %s on the %s server: %d of %d tests pass; %s" % (suite, server, list(found.values()).count("ok"), len(found), kept),
          flush=True)
    return found


def compare(report: Report, it: Lab, suite: str) -> None:
    plain = results(it, suite, "plain", PLAIN_PORT)
    managed = results(it, suite, "managed", "5432")
    other = {name: (plain.get(name), managed.get(name)) for name in sorted(plain.keys() | managed.keys())
             if plain.get(name) != managed.get(name)}
    report.check("%s: each of %d tests ends on a managed primary as on a plain server" % (suite, len(plain)), not other, other)


def campaign(report: Report, suite: str) -> None:
    if not shutil.which("gcc") or not os.path.exists("%s/%s" % (RUNNERS, SUITES[suite][0])):
        raise Failed("postgresql-%s's test runners and gcc are needed" % MAJOR)
    os.makedirs(WORK, exist_ok=True)
    tree = source()
    with lab("rg") as it:
        settle(it, tree)
        it.wait_for("both standbys stream", lambda: it.streaming("n1") == 2)
        compare(report, it, suite)
        report.check("%s: the managed primary is the same, with both standbys (P6-A1)" % suite,
                     it.promoted() == "n1" and it.becomes(lambda: it.streaming("n1") == 2))


def regression(report: Report) -> None:
    campaign(report, "regression")


def isolation(report: Report) -> None:
    campaign(report, "isolation")


if __name__ == "__main__":
    sys.exit(main({"regression": regression, "isolation": isolation}))
