# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""An administrator's tasks on three machines with systemd, under write load. After each task, no unit has failed, the servers
have the administrator's environment and limits, and no acknowledged commit is lost."""
import contextlib
import typing

import fresh
from labtest import Lab, Report
from machines import SUITE, machines
import vouchlab.lab
from vouchlab import provision

NODES = fresh.NODES
ARCHIVE = "/var/lib/postgresql/wal archive"
# The OOM score is positive, because a negative score needs a capability that a container may lack.
CUSTOMIZE = f"""install -d -o postgres '{ARCHIVE}'
cd /etc/postgresql/$major/main
echo "ARCHIVE = '{ARCHIVE}'" >>environment
printf '%s\\n' 'archive_mode = on' "archive_command = 'cp %p \\"\\$ARCHIVE/%f\\"'" >>postgresql.conf
mkdir /etc/systemd/system/postgresql@.service.d
printf '%s\\n' [Service] LimitNOFILE=3456 Nice=1 OOMScoreAdjust=123 >/etc/systemd/system/postgresql@.service.d/own.conf
systemctl daemon-reload
systemctl restart postgresql@$major-main"""
POSTMASTER = "head -n 1 /var/lib/postgresql/$major/main/postmaster.pid"
LIMITS = f"pid=$({POSTMASTER}); awk '/open files/ {{ print $4, $5 }}' /proc/$pid/limits; ps -o ni= $pid; cat /proc/$pid/oom_score_adj"


class Cluster:
    def __init__(self, it: Lab, report: Report) -> None:
        self.it, self.report, self.lab = it, report.about("systemd on " + SUITE), vouchlab.lab.Lab(it.name)

    def sh(self, node: str, script: str) -> str:
        variables = f"major={self.lab.options['postgresql']}", "DEBIAN_FRONTEND=noninteractive"
        return str(self.it.on(node, "env", *variables, "sh", "-ec", script, timeout=fresh.PATIENCE_S).stdout.strip())

    def primary(self) -> str:
        self.it.wait_for("there is a primary", self.it.promoted)
        return str(self.it.promoted())

    def standbys(self) -> list[str]:
        return sorted(set(NODES) - {self.primary()})

    def postmasters(self) -> list[str]:
        return [self.sh(node, POSTMASTER) for node in NODES]

    def archives(self, node: str) -> bool:
        failures = "select failed_count from pg_stat_archiver"
        before = self.it.sql(node, failures)
        self.it.sql(node, "select pg_create_restore_point('test')")
        segment = self.it.sql(node, "select pg_walfile_name(pg_switch_wal())")

        def is_archived() -> bool:
            return segment in self.sh(node, f"ls '{ARCHIVE}'").split()

        self.it.wait_for("the archiver has run", lambda: is_archived() or self.it.sql(node, failures) != before)
        return is_archived()

    def check_machines(self, when: str, primary: str, servers: typing.Iterable[str]) -> None:
        for node in NODES:
            provision.wait_for_boot(self.lab, node)
        states = {node: self.sh(node, "systemctl is-system-running || systemctl --failed --no-legend") for node in NODES}
        self.report.check(f"{when}, every system is running", set(states.values()) == {"running"}, states)
        limits = {node: " ".join(self.sh(node, LIMITS).split()) for node in servers}
        self.report.check(f"{when}, the limits are the user's", set(limits.values()) == {"3456 3456 1 123"}, limits)
        self.report.check(f"{when}, the archive works with its environment", self.archives(primary))

    def wait_for_commits(self) -> None:
        primary, count = self.primary(), "select count(*) from acked"
        before = int(self.it.sql(primary, count))
        self.it.wait_for("the clients commit", lambda: int(self.it.sql(primary, count)) > before + 10)

    def wait_for_standbys(self) -> None:
        self.it.wait_for("a failover is possible", lambda: self.it.all_stream() and fresh.survives(self.it, self.primary()))
        self.it.run("wait", "idle")

    @contextlib.contextmanager
    def task(self, name: str, managed: bool = True) -> typing.Iterator[None]:
        self.it.run("workload", "start", "--clients", "2")
        self.wait_for_commits()
        yield
        if managed:
            self.wait_for_standbys()
        self.wait_for_commits()
        self.it.run("workload", "stop")
        done = self.it.run("verify", check=False)
        self.report.check(f"after {name}, no acknowledged commit is lost", done.returncode == 0, done.stdout + done.stderr)
        self.check_machines("after " + name, self.primary(), NODES if managed else [self.primary()])

    def set_up(self) -> None:
        for node in NODES:
            self.sh(node, CUSTOMIZE)
        self.check_machines("before set-up", "n1", NODES)
        word = fresh.scripted(self.it, "n1", "setup")["word"]
        with self.task("set-up"):
            for node in NODES[1:]:
                fresh.join(self.it, node, word)

    def reboot(self, node: str) -> None:
        provision.reboot(self.lab, node)

    def power_cut(self) -> None:
        with self.task("a power cut"):
            old = self.primary()
            self.it.run("power", "off", old)
            self.it.run("wait", "promoted", "--not", old)
            self.it.run("power", "on", old)

    def upgrade(self) -> None:
        before = self.postmasters()
        with self.task("a package upgrade"):
            for node in NODES:
                self.sh(node, "apt-get -y install --reinstall /var/tmp/vouch.deb")
            self.remove_module(self.primary())
        self.report.check("a package upgrade restarts no server", self.postmasters() == before)

    def remove_module(self, node: str) -> None:
        """A parallel worker loads the libraries of its leader by name, so it would be the first to miss the file."""
        self.it.run("module", "hide", node)
        self.it.sql(node, "create table parallel as select 1")
        plan = self.it.sql(node, "select set_config(name, 'on', false) from pg_settings "
                           "where name in ('force_parallel_mode', 'debug_parallel_query'); explain analyze table parallel")
        self.it.sql(node, "drop table parallel")
        mapped = self.sh(node, "cat /proc/$(pgrep -ox postgres)/maps")
        self.report.check("the server keeps its module after the file's removal",
                          "/vouch.so" in mapped and "(deleted)" in mapped.split("/vouch.so")[1].splitlines()[0] and "Workers Launched: 1" in plan, plan)
        self.it.run("module", "restore", node)

    def refuses(self, node: str, verb: str, where: str) -> str:
        """Returns the advised command."""
        done = self.it.on(node, "apt-get", "-y", verb, "vouch", check=False)
        advice = "".join(line.strip() for line in (done.stdout + done.stderr).splitlines() if line.startswith("    vouch leave"))
        self.report.check(f"apt-get {verb} is refused {where}", done.returncode != 0 and advice, done.stdout + done.stderr)
        status = self.sh(node, "dpkg-query -W -f '${Status}' vouch")
        self.report.check(f"the package stays installed {where}", status == "install ok installed", status)
        return advice

    def leave_and_purge(self) -> None:
        primary, standbys = self.primary(), self.standbys()
        self.refuses(standbys[0], "remove", "on a standby")
        advice = self.refuses(primary, "purge", "on the primary")
        with self.task("leave", managed=False):
            for node in (primary, *standbys):
                self.sh(node, advice + " --yes")
        before = self.sh(primary, POSTMASTER)
        for node in NODES:
            self.sh(node, "apt-get -y purge vouch")
        self.report.check("a purge stops no server", self.sh(primary, POSTMASTER) == before)
        left = [self.sh(node, "find /usr/bin /etc/systemd /run/systemd/system -name 'vouch*'") for node in NODES]
        self.report.check("a purge leaves no program, unit or drop-in", not any(left), left)
        self.check_machines("after a purge", primary, [primary])


@contextlib.contextmanager
def administered(name: str, report: Report) -> typing.Iterator[Cluster]:
    with machines(name, "--until", "pcs", "--frugal") as it:
        cluster = Cluster(it, report)
        cluster.set_up()
        yield cluster
