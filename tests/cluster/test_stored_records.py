#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""What an earlier release stored opens whole: its state directories, and its schema in a database. They were written by that
release itself (stored_records). One server without a cluster; the configuration of the cluster is test_cluster_stored's."""
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import HERE, PG_BIN, STAGE, TOP, Failed, main  # noqa: E402

STORED = os.path.join(TOP, "tests", "stored")
PORT = "25462"
NOTE = "This is the stored verdict of rule set 1."


def run(*command, check=True, **options):
    done = subprocess.run(command, capture_output=True, text=True, check=False, timeout=300, stdin=subprocess.DEVNULL,
                          env={**os.environ, "LD_LIBRARY_PATH": os.path.join(STAGE, "usr", "lib")}, **options)
    if check and done.returncode != 0:
        raise Failed("%s: exit %d: %s" % (" ".join(command), done.returncode, (done.stderr + done.stdout)[-1500:]))
    return done


class Node:
    """A stored node's state directory, with the command that reads it."""

    def __init__(self, release, name, base, pgdata):
        self.state = os.path.join(base, name)
        shutil.copytree(os.path.join(STORED, release, name), self.state)
        run("chown", "-R", "postgres:postgres", self.state)
        run("sh", "-c", 'chmod 700 "$0" && chmod 600 "$0"/*', self.state)
        config = os.path.join(base, name + ".conf")
        with open(config, "w") as out:
            out.write("name=pgsql\nmanager=none\nk=1\npgdata=%s\nsocket_dir=%s\nstate_dir=%s\n"
                      "members=n1=127.0.0.1:%s n2=127.0.0.1:1 n3=127.0.0.1:2\n" %
                      (pgdata, os.path.dirname(pgdata), self.state, PORT))
        self.vouch = (os.path.join(STAGE, "usr", "bin", "vouch"), "--config", config, "--node", name)

    def ask(self, *words, check=True):
        return run(*self.vouch, *words, check=check)

    def attempts(self):
        records = json.loads(self.ask("--output-as=json", "history").stdout)
        return [r for r in records if r["type"] == "outcome"]


def journals(report, nodes):
    ended = {node: [a["outcome"] for a in it.attempts()] for node, it in nodes.items()}
    report.check("stored: each attempt is in the history", ended["n1"].count("succeeded") == 2 and
                 ended["n2"].count("succeeded") == 1, ended)
    for name, it in nodes.items():
        for attempt in it.attempts():
            done = it.ask("replay", attempt["request"], check=False)
            told = it.ask("explain", attempt["request"], check=False)
            word = "veto" if attempt["outcome"] == "denied" else "permit"
            as_json = json.loads(it.ask("--output-as=json", "explain", attempt["request"]).stdout)
            report.check("stored: replay and explain show a %s of %s as stored, and say so" % (word, name),
                         done.returncode == 0 and all(NOTE in text and "\n%s: " % word in text for text in (done.stdout, told.stdout)) and
                         as_json["decision"] == word and NOTE in json.dumps(as_json["summary"]),
                         done.stdout + done.stderr + told.stdout[:200] + told.stderr)
            for form in ("html", "xml"):
                shown = it.ask("--output-as=" + form, "explain", attempt["request"], check=False)
                report.check("stored: so does explain as " + form, shown.returncode == 0 and NOTE in shown.stdout, shown)


def status(report, it):
    seen = json.loads(it.ask("--output-as=json", "status").stdout)
    report.check("stored: status has the newest grant", "to n1 (done), contract ANY 1 of 2" in seen["newest_grant"],
                 seen["newest_grant"])
    contract = seen.get("contract", {})
    report.check("stored: the contract and its epoch are read from the schema", contract.get("epoch") == 4 and
                 contract["in_force"]["text"] == "ANY 1 of n2, n3", contract)


def sql(base, text):
    run("runuser", "-u", "postgres", "--", "psql", "-XAtq", "-h", base, "-p", PORT, "-c", text, "postgres")


def newer_schema(report, it, base):
    """What a newer release adds there is passed over, and a newer format is refused with what to do (P6-F1)."""
    sql(base, "alter table vouch.epoch add more text; alter table vouch.contract add more int default 1")
    done = it.ask("contract", "show", check=False)
    report.check("stored: more columns in the schema stop nobody", "ANY 1 of n2, n3" in done.stdout,
                 done.stdout + done.stderr)
    sql(base, "comment on schema vouch is 'format 2, of a newer release'")
    done = it.ask("contract", "show", check=False)
    report.check("stored: a newer schema is refused, with both numbers and what to do", done.returncode != 0 and
                 "format 2, but this release reads format 1; upgrade vouch" in done.stderr, done.stdout + done.stderr)


def stored(report, release):
    base = tempfile.mkdtemp(prefix="vouch-engine-", dir="/tmp")
    pair, pgdata = os.path.join(HERE, "engine_pair"), os.path.join(base, "n1")
    os.rmdir(base)
    state = tempfile.mkdtemp(prefix="vouch-stored-", dir="/tmp")
    os.chmod(state, 0o755)
    try:
        run(pair, "up", base, PORT)
        # Without a sign that the rows are this server's, they would count as a restored dump.
        with open(os.path.join(STORED, release, "vouch.sql")) as sql:
            incarnation = re.findall(r"^\d+\tn1\t(\w+)\t", sql.read(), re.M)[-1]
        run("runuser", "-u", "postgres", "--", PG_BIN + "pg_ctl", "-D", pgdata, "-w", "-s", "-l",
            base + "/log", "-o", "-p %s -k %s -c cluster_name=vouch:pgsql:n1:%s" % (PORT, base, incarnation), "start")
        with open(os.path.join(STORED, release, "vouch.sql")) as sql:
            done = subprocess.run(["runuser", "-u", "postgres", "--", "psql", "-XAtqv", "ON_ERROR_STOP=1", "-h", base, "-p", PORT,
                                   "postgres"], stdin=sql, capture_output=True, text=True, check=False, timeout=60)
        report.check("stored: the schema of %s is loaded" % release, done.returncode == 0, done.stderr)
        nodes = {name: Node(release, name, state, pgdata) for name in ("n1", "n2")}
        journals(report, nodes)
        status(report, nodes["n1"])
        newer_schema(report, nodes["n1"], base)
    finally:
        run(pair, "down", base, check=False)
        shutil.rmtree(state)


if __name__ == "__main__":
    sys.exit(main({release: lambda report, release=release: stored(report, release) for release in sorted(os.listdir(STORED))}))
