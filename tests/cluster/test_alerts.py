#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""The shipped timer under systemd, real node exporters, and Prometheus with the shipped rules and a scrape every 15 seconds. Monitoring
and the user postgres see what root's `vouch status` shows, in time."""
import contextlib
import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import time
from typing import Any, Callable

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
sys.path.insert(0, os.path.join(sys.path[0], "../advice"))
import advised  # noqa: E402
from clients import Program, outside  # noqa: E402
from labtest import PATIENCE_S, TOP, Lab, Report, main  # noqa: E402
from machines import contrib, machines  # noqa: E402
import vouchlab.lab  # noqa: E402
import vouchlab.machine  # noqa: E402

NODES = ("n1", "n2", "n3")
TIMER = "vouch-metrics@pgsql.timer"
DIRECTORY = "/var/lib/prometheus/node-exporter"
EXPORTER = ("[Service]\nExecStart=/usr/local/bin/exporter --collector.disable-defaults --collector.textfile "
            "--collector.textfile.directory=%s\n[Install]\nWantedBy=multi-user.target\n" % DIRECTORY)


class Watched:
    def __init__(self, report: Report, stack: contextlib.ExitStack, it: Lab) -> None:
        self.report, self.stack, self.it = report, stack, it

    def prometheus_start(self) -> None:
        it, base = self.it, self.stack.enter_context(tempfile.TemporaryDirectory())
        for node in NODES:
            it.put(node, "/usr/local/bin/exporter", pathlib.Path(str(shutil.which("prometheus-node-exporter"))).read_bytes(), "755")
            it.put(node, "/etc/systemd/system/exporter.service", EXPORTER.encode())
            it.on(node, "sh", "-ec", "mkdir -p %s; systemctl enable --now exporter %s; sync" % (DIRECTORY, TIMER))
        targets = [vouchlab.lab.Lab(it.name).address(node) + ":9100" for node in NODES]
        pathlib.Path(base, "prometheus.yml").write_text(json.dumps({
            "global": {"scrape_interval": "15s"}, "rule_files": [TOP + "/contrib/monitoring/vouch-alerts.yml"],
            "scrape_configs": [{"job_name": "node", "static_configs": [{"targets": targets}]}]}), encoding="utf-8")
        Program(self.stack, it, "prometheus", "--config.file=%s/prometheus.yml" % base, "--storage.tsdb.path=%s/tsdb" % base,
                "--web.listen-address=127.0.0.1:9090")
        it.wait_for("Prometheus has every node", lambda: len(self.query("replication_failover_possible == 1")) == 3)

    def query(self, expression: str) -> Any:
        command = outside(self.it, "promtool", "query", "instant", "--format=json", "http://127.0.0.1:9090", expression)
        return json.loads(subprocess.run(command, capture_output=True, check=False, env={"PATH": os.environ["PATH"]}).stdout)

    def alerts(self, since: float = 0) -> dict[str, float]:
        """Returns the alerts that fire now, or that have fired since then with their first time."""
        found = self.query('ALERTS{alertstate="firing"}' + ("[%ds]" % (time.time() - since + 1) if since else ""))
        return {one["metric"]["alertname"]: one["values"][0][0] if since else 0 for one in found}

    def fires(self, name: str, since: float, limit: int) -> None:
        self.it.wait_for(name + " fires", lambda: name in self.alerts(), wait_s=limit + 30)
        took = self.alerts(since)[name] - since
        self.report.check("alerts: %s fires within %d s" % (name, limit), took <= limit, took)
        print("# %s fired after %.0f s" % (name, took), flush=True)

    def vouch(self, node: str, *words: str, user: str = "root") -> Any:
        return self.it.on(node, "runuser", "-u", user, "--", "vouch", *words, check=False, timeout=PATIENCE_S)

    def agree(self, when: str, node: str, level: int, failover: str) -> None:
        def answers() -> list[Any]:
            return [*(self.vouch(node, "status", "--plugin", user=user).returncode for user in ("root", "postgres")),
                    *(json.loads(self.vouch(node, command, "--output-as=json", user="postgres").stdout)["failover_possible"]
                      for command in ("status", "health")),
                    json.loads(self.vouch(node, "contract", "show", "--output-as=json").stdout)["survives_now"],
                    int(re.findall(r"^replication_failover_possible\S+ (\d)", self.vouch(node, "metrics", user="postgres").stdout, re.M)[0])]
        wanted = [level, level, failover, failover, failover == "yes", failover == "yes"]
        self.report.check("alerts: %s, status, health, contract show and the metrics agree" % when,
                          self.it.becomes(lambda: answers() == wanted), answers())

    def ages(self, node: str, seconds: int) -> None:
        """The last number of each line is the time at which the file was read."""
        lines = self.it.on(node, "sh", "-c", "for i in $(seq %d); do echo $(grep ^replication_status_time %s/*.prom) $(date +%%s); sleep 1; done"
                           % (seconds, DIRECTORY), timeout=PATIENCE_S).stdout.splitlines()
        oldest = max(int(line.split()[2]) - int(line.split()[1]) for line in lines)
        self.report.check("alerts: the metrics are at most 15 s old", oldest <= 15, oldest)
        print("# the oldest metrics were %d s old" % oldest, flush=True)


def system_user(w: Watched) -> None:
    it, report = w.it, w.report
    report.command("alerts: --wait returns when a failover is possible", w.vouch("n2", "status", "--wait"), prints="can take over")
    done = w.vouch("n2", "status", "--plugin", user="postgres")
    report.command("alerts: without the timer, the status is unknown to postgres", done, 3, "systemctl enable --now " + TIMER)
    for node in NODES:
        it.on(node, "systemctl", "enable", "--now", TIMER)
    done = w.vouch("n2", "status", "--wait", user="postgres")
    report.check("alerts: postgres then gets root's status, without a node exporter",
                 done.returncode == 0 and done.stdout.splitlines()[0] == w.vouch("n2", "status").stdout.splitlines()[0], done)
    differences = advised.compare("in alerts", {"systemctl enable --now": "fixed"} if done.returncode == 0 else {}, True, "REWRITE" in os.environ)
    report.check("alerts: tests/advice/results.txt has that result", not differences, differences)
    report.command("alerts: postgres gets the details", w.vouch("n2", "status", "--proof", user="postgres"), prints="partition: ")
    refused = [it.on("n2", "runuser", "-u", *words, check=False).returncode for words in (
        ("postgres", "--", "/usr/sbin/cibadmin", "--query"), ("nobody", "--", "cat", "/run/vouch-pgsql.status"),
        ("postgres", "--", "vouch", "metrics", "--publish"))]
    report.check("alerts: postgres can neither query Pacemaker nor publish, and no other user reads the status", all(refused), refused)
    report.command("alerts: the status is not used for another node", w.vouch("n2", "status", "--plugin", "--node=n3", user="postgres"), 3)
    w.agree("when healthy", "n2", 0, "yes")
    it.on("n2", "systemctl", "stop", TIMER, TIMER.replace(".timer", ".service"))
    time.sleep(15)
    codes = [w.vouch("n2", "status", *words, user="postgres").returncode for words in (["--plugin"], ["--wait", "--timeout=2"])]
    report.check("alerts: an outdated status is not healthy", codes == [3, 1] and
                 '"unknown"' in w.vouch("n2", "health", "--output-as=json", user="postgres").stdout and
                 'failover_possible{cluster="pgsql"} 0' in w.vouch("n2", "metrics", user="postgres").stdout, codes)
    it.on("n2", "systemctl", "start", TIMER)


def switchovers(w: Watched) -> None:
    began = time.time()
    for node in ("n2", "n1"):
        w.vouch(node, "--yes", "switchover", node).check_returncode()
        w.vouch(node, "status", "--wait").check_returncode()
    w.ages("n2", 45)
    w.report.check("alerts: two switchovers alert nobody", not w.alerts(began) and
                   not w.query('ALERTS{alertname="VouchNoFailover"}'), w.query("ALERTS"))


def standby_off(w: Watched) -> None:
    began = time.time()
    w.it.run("power", "off", "n3")
    w.ages("n2", 45)
    w.agree("with a standby off", "n2", 1, "no")
    w.report.command("alerts: --wait gives up", w.vouch("n2", "status", "--wait", "--timeout=3"), 1, "no failover is possible")
    w.fires("VouchNoFailover", began, 300)
    w.report.check("alerts: the member's state is offline", len(w.query('replication_member_state{node="n3",state="offline"}')) == 2)
    w.report.check("alerts: the primary is not reported as missing", "VouchNoPrimary" not in w.alerts(began))
    w.it.run("power", "on", "n3")
    w.vouch("n1", "status", "--wait").check_returncode()
    w.it.wait_for("the alerts end", lambda: not w.alerts())


def outage(w: Watched) -> None:
    it, began = w.it, time.time()
    w.vouch("n1", "--yes", "contract", "set", "--k=0").check_returncode()
    w.fires("VouchAsynchronous", began, 300)
    w.fires("VouchNoFailover", began, 300)
    # The lab's command would take seconds to start, and they would count as outage.
    began = time.time()
    vouchlab.machine.power_off(vouchlab.lab.Lab(it.name), "n1")
    w.ages("n2", 30)
    w.fires("VouchNoPrimary", began, 45)
    codes = [w.vouch("n2", "status", "--plugin", user=user).returncode for user in ("root", "postgres")]
    w.report.check("alerts: a missing primary is critical", codes == [2, 2], codes)
    time.sleep(max(0, began + 95 - time.time()))
    it.run("power", "on", "n1")
    it.wait_for("there is a primary", it.promoted)
    resumed = time.time()
    w.vouch(it.promoted(), "--yes", "contract", "set", "--k=1").check_returncode()
    it.wait_for("the alerts end", lambda: not w.alerts())
    time.sleep(30)
    late = {name: at - resumed for name, at in w.alerts(began).items() if at > resumed}
    w.report.check("alerts: no alert begins after the writes have resumed", not late, late)
    print("# the outage raised " + ", ".join(w.alerts(began + 45)), flush=True)


def run(parts: tuple[Callable[[Watched], None], ...], report: Report) -> None:
    contrib("packages-install", TOP + "/contrib/lab/packages-exporter")
    with machines("al", "--frugal") as it, contextlib.ExitStack() as stack:
        w = Watched(report, stack, it)
        for part in parts:
            part(w)
        logged = it.on("n2", "journalctl", "--quiet", "--unit", "vouch-metrics@pgsql.service").stdout
        report.check("alerts: the timer does not fill the journal", len(logged.splitlines()) < 20, logged[-900:])


if __name__ == "__main__":
    sys.exit(main({"standbys": functools.partial(run, (system_user, Watched.prometheus_start, switchovers, standby_off)),
                   "outage": functools.partial(run, (Watched.prometheus_start, outage))}))
