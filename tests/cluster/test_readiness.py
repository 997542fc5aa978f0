#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-F3, P6-O2: every node's `vouch status` knows what prevents a failover on another node, and a full root disk prevents none."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import Lab, Report, lab, main  # noqa: E402

NODES = ("n1", "n2", "n3")
PROMISE = "either can take over"
ROOT_DISK = """mkdir /run/root; mount -t tmpfs -o size=20m root /run/root
for path in /var/lib/vouch /var/log/postgresql; do cp -a $path /run/root; mount --bind /run/root/${path##*/} $path; done"""
# The writer takes each block that becomes free.
FILL = """setsid -f python3 -c 'import os, time
fd = os.open("/run/root/filler", os.O_WRONLY | os.O_CREAT)
while True:
    try:
        os.write(fd, bytes(4096))
    except OSError:
        time.sleep(0.001)' </dev/null >/dev/null 2>&1"""


def status(it: Lab, node: str) -> str:
    return " ".join(it.on(node, "vouch", "status", check=False).stdout.split())


def all_print(it: Lab, *phrases: str) -> bool:
    return it.becomes(lambda: all(phrase in text for text in (status(it, node) for node in NODES) for phrase in phrases))


def logins(report: Report, it: Lab) -> None:
    path = it.sql("n3", "show hba_file")
    it.on("n3", "sed", "-i.before", "1i host all all 10.86.0.12/32 reject", path)
    it.sql("n3", "select pg_reload_conf()")
    report.check("readiness: every node reports that one standby rejects the other",
                 all_print(it, "no failover is possible", "on n3", "reject"), status(it, "n1"))
    doctor = it.on("n1", "vouch", "doctor", check=False)
    report.check("readiness: vouch doctor on the primary fails for that reason",
                 doctor.returncode != 0 and "login from n2 on: n3" in " ".join(doctor.stdout.split()), doctor.stdout)
    it.on("n3", "cp", path + ".before", path)
    it.sql("n3", "select pg_reload_conf()")
    report.check("readiness: the promise returns after the fix", all_print(it, PROMISE), status(it, "n1"))


def root_disk_mount(it: Lab, node: str) -> None:
    it.on("n1", "crm_standby", "--node", node, "--update", "on")
    it.wait_for(f"{node} has stopped", lambda: it.on(node, "pgrep", "-x", "postgres", check=False).returncode == 1)
    it.run("wait", "idle")
    it.on(node, "sh", "-ec", ROOT_DISK)
    it.on("n1", "crm_standby", "--node", node, "--delete")
    it.wait_for(f"{node} streams", it.all_stream)
    it.wait_for(f"{node} has its reserve", lambda: int(it.on(node, "stat", "-c", "%b", "/var/lib/vouch/pgsql/journal").stdout) > 8000)


def full_root_disk(report: Report, it: Lab) -> None:
    for node in NODES[1:]:
        root_disk_mount(it, node)
    it.on("n3", "chmod", "500", "/var/lib/vouch/pgsql")
    report.check("readiness: every node reports a state directory without write permission",
                 all_print(it, "no failover is possible", "n3 reports:", "Permission denied"), status(it, "n1"))
    it.on("n3", "chmod", "700", "/var/lib/vouch/pgsql")
    for node in NODES[1:]:
        it.on(node, "sh", "-c", FILL)
    report.check("readiness: every node reports the full disks, and promises the failover",
                 all_print(it, "can take over", "n2, n3: the file system of the state directory is full"), status(it, "n1"))
    it.run("workload", "start")
    it.run("power", "off", "n1")
    report.check("readiness: a standby with a full root disk takes over", it.becomes(lambda: it.promoted() in NODES[1:]))
    it.on(it.promoted(), "runuser", "-u", "postgres", "--", "psql", "-Xc", "create table after_failover ()", "postgres")
    it.run("workload", "stop")
    verified = it.run("verify", check=False)
    report.check("readiness: no acknowledged commit is lost", verified.returncode == 0, verified.stdout + verified.stderr)


def readiness(report: Report) -> None:
    with lab("ry") as it:
        report.check("readiness: every node promises the failover", all_print(it, PROMISE), status(it, "n1"))
        logins(report, it)
        full_root_disk(report, it)


if __name__ == "__main__":
    sys.exit(main({"readiness": readiness}))
