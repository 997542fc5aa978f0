# SPDX-License-Identifier: GPL-2.0-or-later
"""What the cluster tests share: a lab of their own that goes away in any case,
and one line for each thing that was looked at."""
import contextlib
import json
import os
import signal
import subprocess
import sys
import time

import commands_run

HERE = os.path.dirname(os.path.abspath(__file__))
TOP = os.path.dirname(os.path.dirname(HERE))
# Empty: what is installed on this machine.
STAGE = os.environ.get("VOUCH_STAGE", os.path.join(TOP, "build", "stage"))
LAB = os.path.join(TOP, "contrib", "lab", "vouch-lab")
sys.path.insert(0, os.path.dirname(LAB))
import vouchlab.database  # noqa: E402
import vouchlab.lab  # noqa: E402
import vouchlab.nodes  # noqa: E402
import vouchlab.state  # noqa: E402
from vouchlab.system import CLEAN_ENV, LabError, pause  # noqa: E402


# The programs of the PostgreSQL that a lab runs unless it is told otherwise.
PG_BIN = "%s/%s/bin/" % (vouchlab.database.PROGRAMS, (vouchlab.database.installed() or ["none"])[-1])

# The timeout of every wait. A test that needs another one names it, and passes it as wait_s.
# A machine may stand still for a while. Nobody waits that long for what comes, and only a failure takes it all.
PATIENCE_S = 300

# Commits a second of each client of the workload. As fast as they can, the clients of one lab would
# take the whole machine, and every other test would wait for it.
RATE = 40


# What a server says that has more than the primary's timeline has of its own, where it got as far as to ask.
FORKED = ("before current recovery point", "does not contain minimum recovery point")


class Failed(Exception):
    """Something without which the rest of the test makes no sense."""


class Report:
    def __init__(self):
        self.results, self.prefix = [], ""

    @property
    def failed(self):
        return self.results.count(False)

    def about(self, subject):
        """The same report, with the subject before the name of each check."""
        other = Report()
        other.results, other.prefix = self.results, "%s%s: " % (self.prefix, subject)
        return other

    def check(self, name, ok, why=""):
        name = self.prefix + name
        self.results.append(bool(ok))
        if ok:
            print("ok " + name, flush=True)
        else:
            print("not ok %s: %s" % (name, str(why).strip().replace("\n", " | ")[:2000]), flush=True)
        return ok

    def no_problem(self, name, problem):
        return self.check(name, not problem, problem)

    def command(self, name, done, code=0, prints=""):
        """Checks the exit code of a finished command, and that its output has this text, wherever its lines break."""
        output = done.stdout + done.stderr
        return self.check(name, done.returncode == code and prints in " ".join(output.split()),
                          "exit code %d: %s" % (done.returncode, output))


class Lab:
    def __init__(self, name):
        self.name = "t%d%s" % (os.getpid(), name)

    def run(self, *arguments, check=True, timeout=180, wait_s=PATIENCE_S):
        if arguments[:2] == ("workload", "start") and "--rate" not in arguments:
            arguments = (*arguments, "--rate", str(RATE))
        if arguments[0] == "wait" and (check or "--timeout" not in arguments):
            # The last --timeout wins. The scripts in tests/unit/lint-older still pass a shorter one.
            arguments, timeout = (*arguments, "--timeout", str(wait_s)), wait_s + 30
        done = subprocess.run([LAB, "--name", self.name, *arguments], capture_output=True, text=True,
                              timeout=timeout, check=False, stdin=subprocess.DEVNULL)
        if check and done.returncode != 0:
            raise Failed("vouch-lab %s: exit %d: %s" % (" ".join(arguments), done.returncode,
                                                        (done.stderr + done.stdout).strip()[-1500:]))
        return done

    def on(self, node, *command, check=True, timeout=60):
        """What `vouch-lab exec` does; a test that polls would mostly start that program."""
        try:
            line = vouchlab.nodes.enter(vouchlab.lab.Lab(self.name), node, command)
        except LabError as error:
            done = subprocess.CompletedProcess(command, 1, "", str(error))
        else:
            done = subprocess.run(line, capture_output=True, text=True, timeout=timeout, check=False,
                                  stdin=subprocess.DEVNULL, env=CLEAN_ENV)
            commands_run.record(command, done.returncode)
        if check and done.returncode != 0:
            raise Failed("on %s: %s: exit %d: %s" % (node, " ".join(command), done.returncode,
                                                     (done.stderr + done.stdout).strip()[-1500:]))
        return done

    def put(self, node, path, content, mode="644"):
        """A file inside a node; content is bytes."""
        done = subprocess.run([LAB, "--name", self.name, "exec", node, "--", "sh", "-c",
                               'umask 077; cat > "$1" && chmod "$2" "$1"', "put", path, mode], input=content,
                              capture_output=True, check=False, timeout=60)
        if done.returncode != 0:
            raise Failed("cannot write %s on %s: %s" % (path, node, done.stderr.decode()))

    def sql(self, node, query):
        """One value, asked over the node's own socket. Debian's wrapper of psql would cost more than the question."""
        inside = vouchlab.lab.Lab(self.name)
        # Beside release 0.4.0, the records are in another schema.
        if "pg_vouch." in query and self.sql(node, "select to_regnamespace('pg_vouch') is null and to_regnamespace('vouch') > 0") == "t":
            query = query.replace("pg_vouch.", "vouch.")
        programs = vouchlab.database.programs(inside) + "/" if inside.options["systemd"] else PG_BIN
        return self.on(node, "runuser", "-u", "postgres", "--", programs + "psql", "-XAtqd", "postgres", "-c",
                       query).stdout.strip()

    def state(self):
        try:
            return vouchlab.state.look(vouchlab.lab.Lab(self.name))
        except LabError as error:
            raise Failed("vouch-lab state: %s" % error) from error

    def promoted(self):
        inside = vouchlab.lab.Lab(self.name)
        return next((node for node in inside.nodes if vouchlab.database.role(inside, node) == "primary"), None)

    def decisions(self, node):
        """Outcomes of the attempts of a node, newest first."""
        records = json.loads(self.on(node, "vouch", "--output-as=json", "history").stdout)
        return [record for record in records if record["type"] == "outcome"]

    def verdict(self, node):
        return json.loads(self.on(node, "vouch", "--output-as=json", "explain").stdout)

    def asked(self, node):
        """What vouch would decide there now: its exit code and the verdict."""
        done = self.on(node, "vouch", "--output-as=json", "--quiet", "check", check=False)
        return done.returncode, json.loads(done.stdout)

    def wait_for(self, what, test, _ignored=None, *, wait_s=PATIENCE_S):
        """Polls until test() is true; how long it took is nobody's verdict. Only the scripts in tests/unit/lint-older pass
        a third argument."""
        began = asked = time.monotonic()
        while asked < began + wait_s:
            try:
                if test():
                    return
            except (Failed, ValueError, KeyError):
                pass
            pause(began, asked, 0.3)
            asked = time.monotonic()
        raise Failed("still not so after %d s: %s" % (wait_s, what))

    def becomes(self, test):
        """Whether it is so in the end: a standby that was just led anew connects once more."""
        try:
            self.wait_for("it is so", test)
        except Failed:
            with contextlib.suppress(Failed, LabError, subprocess.TimeoutExpired):
                self.tell()
            return False
        return True

    def block(self, node, server):
        """Drops what PostgreSQL on `server` sends to `node`, until unblock()."""
        self.on(node, "nft", "add table inet blocked; add chain inet blocked in { type filter hook input priority 0; }; "
                "add rule inet blocked in ip saddr %s tcp sport 5432 drop" % vouchlab.lab.Lab(self.name).address(server))

    def unblock(self, node):
        self.on(node, "nft", "delete table inet blocked")

    def replay_halt(self, node):
        """Its server has the log and does not replay it, so that it cannot be promoted. One that a person paused can be."""
        self.on(node, "pkill", "-STOP", "-f", "^postgres: .*startup")

    def replay_go_on(self, node):
        self.on(node, "pkill", "-CONT", "-f", "^postgres: .*startup")

    def contract_set(self, node, *words):
        """Types the change again while a standby that was there reconnects: the refusal says to wait for it."""
        end = time.monotonic() + PATIENCE_S
        while True:
            done = self.on(node, "vouch", "--quiet", "--yes", "contract", "set", *words, check=False, timeout=150)
            if done.returncode == 0:
                return done
            if "every commit would block" not in done.stderr + done.stdout or time.monotonic() > end:
                raise Failed("vouch contract set %s on %s: exit %d: %s" % (" ".join(words), node, done.returncode,
                                                                          (done.stderr + done.stdout).strip()))
            print("# asked again: " + (done.stderr + done.stdout).strip(), flush=True)
            time.sleep(0.5)

    def log_since_start(self, node, lines=400):
        """What the node's server said since it was last started."""
        text = self.on(node, "tail", "-n", str(lines), "/var/log/postgresql/vouch.log", check=False).stdout
        return text.rpartition("starting PostgreSQL")[2]

    def runs(self, node):
        """Whether its server is up: one whose log parted from the primary's refuses reads, and its agent says so."""
        return self.on(node, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 0 and (
            "refuses reads" in self.on(node, "vouch", "--output-as=json", "health", check=False).stdout or
            self.sql(node, "select 1") == "1")

    def parted(self, node):
        """The members that went another way, as that node tells it; one of the first release tells of none."""
        done = self.on(node, "vouch", "--output-as=json", "status", check=False)
        members = json.loads(done.stdout).get("members", []) if done.returncode == 0 else []
        return {m["name"] for m in members if m.get("parted_from")}

    def rejoin_forked(self):
        """Power that goes in the midst of a write may leave records on the former primary that nobody has: it cannot
        follow, and is brought back as the README tells its operator. Says whether it did anything."""
        nodes = vouchlab.lab.Lab(self.name).nodes
        primary = self.promoted()
        parted = set().union(*(self.parted(n) for n in nodes)) if primary else set()
        # What the primary said as a standby, before its promotion, is over.
        forked = [n for n in nodes if n in parted or (n != primary and any(w in self.log_since_start(n) for w in FORKED))]
        for node in forked:
            print("# %s went another way, and is brought back by vouch rejoin" % node, flush=True)
            self.on(node, "crm_resource", "--ban", "--resource", "pgsql-clone", "--node", node)
            self.wait_for("%s is stopped" % node, lambda n=node: self.on(
                n, "pgrep", "-u", "postgres", "-x", "postgres", check=False).returncode == 1)
            # Before the node is given back: a cleanup takes the resource away from under a start that has just begun.
            self.on(node, "crm_resource", "--cleanup", "--resource", "pgsql", "--node", node)
            self.on(node, "vouch", "--quiet", "--yes", "rejoin", timeout=150)
            self.on(node, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", node)
            self.wait_for("%s runs again" % node, lambda n=node: self.sql(n, "select 1") == "1")
        return bool(forked)

    def streaming(self, node):
        """How many standbys the primary streams to."""
        return int(self.sql(node, "select count(*) from pg_stat_replication where state = 'streaming'"))

    def all_stream(self, count=2):
        """For wait_for: so many standbys follow the primary. One that went another way is brought back first, whenever
        that shows."""
        primary = self.promoted()
        if primary is None:
            return False
        if self.streaming(primary) == count:
            return True
        self.rejoin_forked()
        return False

    def connections(self, node):
        """The standbys that the primary knows, for those who read why a test failed."""
        return self.sql(node, "select string_agg(application_name || ' ' || state || ' since ' || backend_start, ', ') "
                              "from pg_stat_replication") if node else "there is no primary"

    def tell(self):
        """For whoever reads why a test failed: what each node that runs says of its cluster."""
        with contextlib.suppress(FileNotFoundError), open(vouchlab.lab.Lab(self.name).path("workload.out")) as output:
            for line in output.read().splitlines()[-8:]:
                print("# the clients: " + line, flush=True)
        for node in vouchlab.lab.Lab(self.name).nodes:
            done = self.on(node, "vouch", "status", check=False)
            for line in done.stdout.splitlines() if done.returncode == 0 else ["says nothing"]:
                print("# %s: %s" % (node, line), flush=True)
            said = [line for line in self.log_since_start(node).splitlines() if "FATAL:  the database system" not in line]
            for line in said[-8:]:
                print("# %s's server: %s" % (node, line), flush=True)
            actions = self.on(node, "grep", "-E", "Result of .* for pgsql|Clearing resource history",
                              "/var/log/pacemaker/pacemaker.log", check=False).stdout
            for line in actions.splitlines()[-8:]:
                print("# %s's Pacemaker: %s" % (node, line[:200]), flush=True)

    def attempts(self, nodes):
        return sum(len(self.decisions(node)) for node in nodes)


@contextlib.contextmanager
def lab(name, *options, stage=None):
    """A lab for one test, taken down whatever happens."""
    def stop(number, frame):
        raise KeyboardInterrupt

    signal.signal(signal.SIGTERM, stop)
    it, stage = Lab(name), stage or STAGE
    # A test's own --server-module comes later, and wins. A test that configures vouch itself gets vouch's default.
    configures = any(word.startswith(("--systemd", "--no-database", "--manual-replication", "--agent")) and "vouch" not in word
                     for word in options)
    if os.environ.get("VOUCH_SERVER_MODULE", "off") != "on" and not configures:
        options = ("--server-module", "off", *options)
    try:
        it.run("up", *(["--prefix-root", stage] if stage and "--package" not in options else []), *options, timeout=900)
        yield it
    except Failed:
        with contextlib.suppress(Failed, LabError, subprocess.TimeoutExpired):
            it.tell()
        raise
    finally:
        if os.environ.get("VOUCH_KEEP_LAB") != "1":
            subprocess.run([LAB, "--name", it.name, "down"], capture_output=True, check=False, timeout=120,
                           stdin=subprocess.DEVNULL)


def main(tests):
    """Runs the named tests, or all; exit 0 only when every check was good."""
    report = Report()
    names = sys.argv[1:] or list(tests)
    for name in names:
        if name not in tests:
            report.check(name, False, "there is no such test")
            continue
        began = time.monotonic()
        try:
            tests[name](report)
        except (Failed, subprocess.TimeoutExpired, KeyError, ValueError) as error:
            report.check(name, False, error)
        print("# %s took %.0f s" % (name, time.monotonic() - began), flush=True)
    return 1 if report.failed else 0
