#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S3 on real nodes: a former primary that lost its power in the midst of writes has rows that nobody acknowledged.
Where its agent can prove that it has diverged, no reader sees them; where it cannot, readers are served."""
import json
import os
import sys
import threading

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import lab, main  # noqa: E402
from standbys import ban, diverge, stopped  # noqa: E402

PHANTOMS = "select count(*) from acked where client = 90"


class Reader:
    """Asks n1 for the phantom rows all the time, and keeps what it was answered."""

    def __init__(self, it):
        self.it, self.seen, self.ends = it, [], threading.Event()
        self.thread = threading.Thread(target=self.read)

    def read(self):
        while not self.ends.wait(0.05):
            done = self.it.on("n1", "runuser", "-u", "postgres", "--", "psql", "-XAtqd", "postgres", "-c", PHANTOMS,
                              check=False)
            if done.returncode == 0:
                self.seen.append(done.stdout.strip())

    def __enter__(self):
        self.thread.start()
        return self

    def __exit__(self, *_):
        self.ends.set()
        self.thread.join()


def silence(it, nodes, drop):
    """n1 cannot ask the other servers; the cluster notices nothing."""
    for node in nodes:
        it.on(node, "nft", "delete", "table", "inet", "deaf", check=False)
        if drop:
            it.on(node, "nft", "add", "table", "inet", "deaf")
            it.on(node, "nft", "add chain inet deaf in { type filter hook input priority 0; }")
            it.on(node, "nft", "add rule inet deaf in ip saddr 10.86.0.11 tcp dport 5432 drop")


def health(it):
    return it.on("n1", "vouch", "health", "replica", check=False)


def refuses(it):
    return json.loads(it.on("n1", "vouch", "--output-as=json", "health", check=False).stdout or "{}").get("role") == "refuses reads"


def postmaster(it):
    return it.on("n1", "head", "-n1", "/var/lib/postgresql/vouch/postmaster.pid").stdout


def resource(it, new):
    """What Pacemaker reports about the instance on n1, and its reason."""
    text = it.on(new, "crm_mon", "-1", "--output-as=xml").stdout
    return text, [line for line in text.splitlines() if "exitreason" in line and 'node="n1"' in line]


def is_told(report, it, new):
    done = health(it)
    report.check("phantoms: vouch health replica says no, why, and what to type",
                 done.returncode == 1 and "P6-S3" in done.stdout and "vouch rejoin" in done.stdout, done.stdout)
    told = it.on("n1", "vouch", "explain").stdout
    report.check("phantoms: vouch explain names P6-S3, where the logs part, and what to type",
                 "The server on n1 accepts no connections (P6-S3)" in told and "is identical up to" in told and
                 "vouch rejoin" in told, told)
    for node in ("n1", new):
        seen = json.loads(it.on(node, "vouch", "--output-as=json", "status").stdout)
        member = next(m for m in seen["members"] if m["name"] == "n1")
        report.check("phantoms: vouch status on %s says that n1 may not be read, and why" % node,
                     member["read_safety"] == "no" and "P6-S3" in member["blocking_reason"] and
                     member["parted_from"] == new, member)
    told = it.on(new, "vouch", "--quiet", "--output-as=json", "doctor", check=False).stdout
    report.check("phantoms: doctor says so as well", '"diverged"' in told, told)


def is_healthy(report, it, new):
    """Pacemaker has an unpromoted instance that runs, and leaves it alone."""
    before = postmaster(it)
    it.wait_for("Pacemaker has the reason", lambda: "accepts no connections" in "".join(resource(it, new)[1]))
    text, reasons = resource(it, new)
    reason = reasons[0].partition('exitreason="')[2].partition('"')[0]
    report.check("phantoms: crm_mon shows the reason, and none is cut off",
                 "vouch rejoin" in reason and reason.endswith("vouch rejoin"), reason)
    report.check("phantoms: it is a running, unpromoted resource",
                 it.on(new, "crm_resource", "--locate", "--resource", "pgsql").stdout.count("running on: n1") == 1, text)
    it.on(new, "sleep", "25")
    report.check("phantoms: its server is not started again and again", postmaster(it) == before, before)
    scores = it.on(new, "crm_attribute", "--promotion=pgsql", "--node", "n1", "--query", "--quiet", check=False)
    report.check("phantoms: it cannot be promoted", scores.returncode != 0 or scores.stdout.startswith("-"), scores.stdout)


def speaks_again(report, it, new):
    """The next primary is lost as well. The third node needs to know what n1 has, and n1 reports it."""
    last = ({"n2", "n3"} - {new}).pop()
    it.run("power", "off", new)
    it.wait_for("n1 serves reads", lambda: it.sql("n1", "select 1") == "1")
    it.wait_for("%s was asked" % last, lambda: it.attempts([last]) > 0)
    if it.promoted() is None:
        it.on(last, "crm_resource", "--cleanup", "--resource", "pgsql")
    report.check("phantoms: without a primary it says what it has, and the third node is promoted (P6-S1)",
                 it.becomes(lambda: it.promoted() == last), it.decisions(last))
    report.check("phantoms: then it refuses reads again", it.becomes(lambda: refuses(it)), health(it).stdout)
    return last


def serves_again(report, it, new):
    ban(it, new)
    it.wait_for("n1 is stopped", lambda: stopped(it, "n1"))
    done = it.on("n1", "vouch", "--quiet", "--yes", "rejoin", check=False, timeout=150)
    report.check("phantoms: rejoined", done.returncode == 0, done.stderr)
    it.on(new, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n1")
    it.wait_for("n1 streams", lambda: health(it).returncode == 0)
    report.check("phantoms: after the rejoin it serves reads, without the phantoms", it.sql("n1", PHANTOMS) == "0")
    report.check("phantoms: and the cluster shows no failure any more", it.becomes(lambda: not resource(it, new)[1]),
                 resource(it, new)[1])


def phantoms(report):
    with lab("ph") as it:
        new, _ = diverge(it)
        silence(it, ("n2", "n3"), True)
        it.run("power", "on", "n1")
        it.wait_for("n1 serves reads", lambda: it.sql("n1", PHANTOMS) == "5")
        report.check("phantoms: as long as nothing is proven, reads are served", not refuses(it))
        silence(it, ("n2", "n3"), False)
        it.wait_for("the fork is proven", lambda: refuses(it))
        with Reader(it) as reader:
            is_told(report, it, new)
            is_healthy(report, it, new)
            # The next start has the proof from its first moment on.
            ban(it, new)
            it.wait_for("n1 is stopped", lambda: stopped(it, "n1"))
            it.on(new, "crm_resource", "--clear", "--resource", "pgsql-clone", "--node", "n1")
            it.wait_for("n1 runs again", lambda: refuses(it))
        report.check("phantoms: no reader sees a row that was never acknowledged", not reader.seen, reader.seen[:5])
        serves_again(report, it, speaks_again(report, it, new))


if __name__ == "__main__":
    sys.exit(main({"phantoms": phantoms}))
