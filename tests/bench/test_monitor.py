#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""One monitor of the agent: one program, no library of the cluster, and at most
twice the CPU time of a bare libpq connect-and-query. Both run in turn in the
same lab, so that only the ratio counts; it prints what it measured. Once a minute
a standby's monitor queues a job for the running worker, which queries the cluster.
BESIDE=DIR names the output of contrib/stage for another commit; the two monitors are then only compared."""
import os
import re
import statistics
import subprocess
import sys

sys.dont_write_bytecode = True
HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, os.path.join(os.path.dirname(HERE), "cluster"))
import advisory  # noqa: E402
import floor_ratios  # noqa: E402
from labtest import STAGE, TOP, lab, main  # noqa: E402

RUNS = 40
AGENT = "/usr/lib/ocf/resource.d/vouch/postgresql"
FORBIDDEN = re.compile(r"lib(crm|cib|stonithd|pe_|pacemaker|cmap|quorum|cpg|xml2)|vouch-cluster")

# Runs inside a node: both commands in turn, CPU time of each finished child.
MEASURE = r"""
import os, sys, time
runs, environment = int(sys.argv[1]), dict(os.environ)
def cpu(argv):
    began, pid = time.monotonic(), os.fork()
    if pid == 0:
        null = os.open("/dev/null", os.O_RDWR)
        for fd in (0, 1, 2):
            os.dup2(null, fd)
        if argv[0].endswith("connect_query"):
            os.setgid(int(sys.argv[4])); os.setuid(int(sys.argv[3]))
        os.execve(argv[0], argv, environment)
    _, status, used = os.wait4(pid, 0)
    return os.waitstatus_to_exitcode(status), used.ru_utime + used.ru_stime, time.monotonic() - began
bare = [sys.argv[2], "host=/run/postgresql dbname=postgres user=postgres"]
agent = [sys.argv[5], "monitor"]
for i in range(runs + 2):
    a, b = cpu(agent), cpu(bare)
    if i >= 2:
        print(a[0], b[0], a[1] * 1000, b[1] * 1000, a[2] * 1000)
"""


def environment(it, node):
    members = next(line for line in it.on(node, "cat", "/etc/vouch/pgsql.conf").stdout.splitlines()
                   if line.startswith("members="))
    return ["env", "OCF_RESOURCE_INSTANCE=pgsql", "OCF_RESKEY_pgdata=/var/lib/postgresql/vouch",
            "OCF_RESKEY_" + members, "OCF_RESKEY_repl_user=vouch", "OCF_RESKEY_k=1",
            "OCF_RESKEY_CRM_meta_timeout=20000",
            # The repeated one; a probe, which has no interval, may tell the cluster something.
            "OCF_RESKEY_CRM_meta_interval=10000"]


def sample(it, node, runs):
    """Returns for each run the exit codes and the CPU times of the monitor and of the bare query, and the monitor's duration."""
    import pwd
    user = pwd.getpwnam("postgres")
    bare = "/run/connect_query"
    with open(os.path.join(TOP, "build", "tree", "tests", "bench", "connect_query"), "rb") as f:
        it.put(node, bare, f.read(), "755")
    done = it.on(node, *environment(it, node), "/usr/bin/python3", "-c", MEASURE, str(runs), bare, str(user.pw_uid),
                 str(user.pw_gid), AGENT)
    return [line.split() for line in done.stdout.splitlines()]


def measure(it, report, node, role, rc):
    rows = sample(it, node, RUNS)
    report.check("monitor (%s): it answers as it should" % role,
                 all(row[0] == rc and row[1] == "0" for row in rows), rows[:3])
    ours = statistics.median(float(row[2]) for row in rows)
    theirs = statistics.median(float(row[3]) for row in rows)
    print("   monitor (%s): %.1f ms CPU, bare connect and query %.1f ms CPU, ratio %.2f (medians of %d)" %
          (role, ours, theirs, ours / theirs, RUNS), flush=True)
    report.check("monitor (%s): at most twice a bare connect-and-query" % role, ours <= 2 * theirs,
                 "%.1f ms against %.1f ms" % (ours, theirs))


def whole_calls(lines):
    """strace cuts a call in two where another process makes one meanwhile."""
    begun = {}
    for line in lines:
        process, call = line.split(None, 1)
        if call.rstrip().endswith("<unfinished ...>"):
            begun[process] = call.rstrip()[:-len("<unfinished ...>")]
        elif call.startswith("<... "):
            yield [process, begun.pop(process, "") + call.split("resumed>", 1)[-1]]
        else:
            yield [process, call]


def traced(it, node, age):
    """What strace saw of one monitor, as [process, call]; the fencing history was last asked for `age` seconds ago."""
    log = "/var/tmp/vouch-strace-%d" % os.getpid()
    advisory.age_set(it, node, "asked", age)
    try:
        it.on(node, *environment(it, node), "strace", "-f", "-qq", "-e", "trace=execve,openat,/^rename", "-o", log,
              AGENT, "monitor", check=False)
        with open(log, encoding="utf-8", errors="replace") as f:
            return list(whole_calls(f))
    finally:
        if os.path.exists(log):
            os.unlink(log)


def asked(it, node, *command):
    """Over how many connections the command asked each PostgreSQL: by address, "" is this node's own socket."""
    log = "/var/tmp/vouch-strace-%d" % os.getpid()
    try:
        it.on(node, *environment(it, node), "strace", "-f", "-qq", "-e", "trace=connect", "-o", log, *command, check=False)
        with open(log, encoding="utf-8", errors="replace") as f:
            found = re.findall(r'PGSQL\.\d+"|sin_port=htons\(5432\), sin_addr=inet_addr\("([\d.]+)"\)', f.read())
    finally:
        if os.path.exists(log):
            os.unlink(log)
    return {address: found.count(address) for address in found}


def decision(it, report, node):
    """Each new connection costs a server several times what the answer does."""
    found = asked(it, node, "vouch", "--quiet", "check")
    report.check("decision: it asks each server over one connection", len(found) == 4 and set(found.values()) == {1}, found)


def bereft(it, report, node):
    """The notifications of a failover wait for a monitor, which must not wait for the lost primary (P6-F3)."""
    own = next(one["address"] for one in it.state()["nodes"] if one["node"] == node)
    # No other standby is promoted meanwhile, and no monitor of the cluster's own is the first to see it.
    it.on(node, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    it.run("wait", "idle", "--timeout", "30")
    it.run("power", "off", "n1")
    it.wait_for("%s has lost its primary" % node, lambda: it.sql(node, "SELECT count(*) FROM pg_stat_wal_receiver "
                                                                       "WHERE status = 'streaming'") == "0")
    it.on(node, "sh", "-c", advisory.removal("left"))
    found = asked(it, node, AGENT, "monitor")
    report.check("monitor: a standby that just lost its primary asks no other member", not set(found) - {"", own}, found)


def executed(calls):
    return re.findall(r"execve\(\"([^\"]+)\".* = 0", "".join(call for _, call in calls))


def loaded(calls):
    return sorted(set(name for name in re.findall(r"openat\([^\"]*\"([^\"]+)\"[^=]*= [0-9]",
                                                  "".join(call for _, call in calls)) if FORBIDDEN.search(name)))


def renewals(calls):
    """Returns the paths of the requests for the job "renew" that the monitor put into the worker's queue."""
    return re.findall(r"rename\w*\(.*\"([^\"]+/renew)\".* = 0", "".join(call for _, call in calls))


def trace(it, report, node):
    """Which programs it executes and which files it opens, from the outside."""
    calls = traced(it, node, 0)
    report.check("monitor: executes one program", len(executed(calls)) == 1, executed(calls))
    report.check("monitor: loads no library of the cluster", not loaded(calls), loaded(calls))
    for _ in range(3):  # the cluster's own monitor may come first
        calls = traced(it, node, 120)
        if renewals(calls):
            break
    report.check("monitor: once a minute a standby's monitor queues a renewal", len(renewals(calls)) == 1, renewals(calls))
    # The worker of a standby runs already, because it stores the grants of the other members.
    report.check("monitor: even then it executes one program", executed(calls) == [AGENT], executed(calls))
    report.check("monitor: even then it loads no library of the cluster", not loaded(calls), loaded(calls))
    for request in renewals(calls):
        it.wait_for("the worker has taken the renewal", lambda: it.on(node, "test", "-e", request, check=False).returncode == 1)


def beside(report):
    """Each round measures both commits, and every second round has the reverse order."""
    with lab("mo") as ours, lab("mb", stage=os.environ["BESIDE"]) as other:
        for node, role, rc in (("n1", "promoted", "8"), ("n2", "unpromoted", "0")):
            rounds = [{it: sample(it, node, 10) for it in (ours, other)[::-1 if number % 2 else 1]} for number in range(RUNS)]
            report.check("monitor (%s): both commits answer as they should" % role,
                         all(row[0] == rc for one in rounds for rows in one.values() for row in rows), rounds[0])
            for column, what in ((2, "CPU time"), (4, "duration")):
                times = [[statistics.median(float(row[column]) for row in one[it]) for it in (ours, other)] for one in rounds]
                print("   monitor (%s): %s relative to the other commit: %s, median and quartiles of %d rounds" %
                      (role, what, floor_ratios.quartiles([one / two for one, two in times], ""), RUNS), flush=True)


def monitor(report):
    report.check("monitor: the agent is not linked with the cluster's libraries",
                 not FORBIDDEN.search(subprocess.run(["ldd", STAGE + AGENT], capture_output=True, text=True,
                                                     check=True).stdout), "ldd shows one")
    with lab("mo") as it:
        measure(it, report, "n1", "promoted", "8")
        measure(it, report, "n2", "unpromoted", "0")
        trace(it, report, "n2")
        decision(it, report, "n2")
        bereft(it, report, "n2")


if __name__ == "__main__":
    subprocess.run(["make", "-s", "-C", os.path.join(TOP, "build", "tree"), "tests/bench/connect_query"], check=True,
                   capture_output=True)
    sys.exit(main({"beside": beside} if os.environ.get("BESIDE") else {"monitor": monitor}))
