#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Root trusts nothing that the database's user can write (contrib/doc/security.md). A cluster goes through setup, join, a
switchover, a re-clone and a failover, while identity_log.c records the user IDs at each open and connect."""
import collections
import fnmatch
import json
import os
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
HERE = os.path.dirname(os.path.abspath(__file__))
sys.path.insert(0, HERE)
import advisory  # noqa: E402
from fresh import ETC, MAJOR, NODES, PATIENCE_S, PGDATA, fed, fresh_lab, scripted, set_up  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402

LOG = "/run/identity.log"
STATE = "/var/lib/vouch/pgsql"
AWAITED = ("action:promote", "action:demote", "action:stop", "action:notify", "job:prepare", "job:crash")
# Which process may reach what, although it can regain root. The first row that matches applies.
EXCEPTIONS = (
    (("*",), ("postmaster.*", "PG_VERSION", "*.signal", "promote", "vouch.*", "*.conf*", "global/pg_control", "pg_wal/*.history*",
              ".", "pg_wal", "pg_replslot", "pg_tblspc"),
     "small files and directory listings, which a monitor reads too often for a fork"),
    (AWAITED, ("*",), "clients wait, and these actions need root for Pacemaker between their queries"),
    (("action:start",), ("*",), "the server's systemd scope needs root, and the start waits for that server"),
    (("action:monitor",), ("server",), "a fork would make the recurring monitor cost more than 1.6 times a bare query"),
    (("job:*", "command:*"), ("server",), "jobs and commands keep their connections, and contact Pacemaker in between"),
    (("command:setup", "command:join", "command:rejoin", "command:switchover"), ("*",),
     "these commands take an inventory of the data directory, between steps that need root"),
)
Calls = dict[tuple[str, str], set[str]]


def recording_begin(it: Lab) -> None:
    with tempfile.NamedTemporaryFile() as made:
        subprocess.run(["gcc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", made.name, os.path.join(HERE, "identity_log.c")], check=True)
        with open(made.name, "rb") as file:
            library = file.read()
    for node in NODES:
        it.put(node, LOG, b"", "666")
        it.put(node, "/run/identity_log.so", library, "755")
        it.put(node, "/etc/ld.so.preload", b"/run/identity_log.so")


def calls_add(it: Lab, node: str, calls: Calls) -> None:
    """Adds the identities under which each process has reached a server, or a file of the data directory."""
    for line in it.on(node, "sort", "-u", LOG).stdout.splitlines():
        real, effective, saved, process, call, what = line.split("\t")
        identity = "root" if effective == "0" else "regains" if "0" in (real, saved) else "dropped"
        if call == "connect" and what.endswith("5432"):
            calls[process, "server"].add(identity)
        elif call == "open" and (what + "/").startswith(PGDATA + "/"):
            calls[process, os.path.relpath(what, PGDATA)].add(identity)


def reason(process: str, what: str) -> str:
    return next((why for processes, names, why in EXCEPTIONS if any(fnmatch.fnmatch(process, one) for one in processes) and
                 any(fnmatch.fnmatch(what, one) for one in names)), "")


def calls_check(report: Report, calls: Calls) -> None:
    seen = {process for process, _ in calls}
    wanted = {"action:" + name for name in ("start", "stop", "monitor", "promote", "demote", "notify")} | {
        "command:" + name for name in ("setup", "join", "rejoin", "switchover", "status", "doctor", "check", "health")}
    report.check("identities: the actions and commands were recorded", wanted <= seen, wanted - seen)
    report.check("identities: a probe connects after it has dropped root", "dropped" in calls["action:monitor", "server"])
    wal = [ids for (process, what), ids in calls.items() if process == "command:check" and fnmatch.fnmatch(what, "pg_wal/" + "?" * 24)]
    report.check("identities: vouch check reads WAL only after it has dropped root", wal and set.union(*wal) == {"dropped"}, wal)
    unlisted = sorted(call for call, ids in calls.items() if ids != {"dropped"} and not reason(*call))
    for call in unlisted:
        print("    %s reaches %s" % call)
    report.check("identities: each other access of a process that can regain root has a reason", not unlisted)
    # A join learns the system user from the primary's reply to its token.
    as_root = sorted(call for call, ids in calls.items() if "root" in ids and call != ("command:join", "server") and
                     call[1] not in (".", "postmaster.pid", "postmaster.opts", "PG_VERSION"))
    report.check("identities: with root as the effective user, only the directory and three small files are read", not as_root, as_root)


def identities(report: Report) -> None:
    calls: Calls = collections.defaultdict(set)
    with fresh_lab("ri") as it:
        recording_begin(it)
        it.on("n1", "sh", "-c", "cd %s/conf.d; echo '#' >third.conf; chown daemon:daemon third.conf" % ETC)
        set_up(it)
        owners = it.on("n2", "stat", "-c", "%U:%G", ETC + "/conf.d/third.conf").stdout.strip()
        report.check("join: a file does not get the third user that the primary names", owners == "postgres:postgres", owners)
        scripted(it, "n1", "switchover", "n2")
        scripted(it, "n1", "rejoin", "--method=copy")
        it.wait_for("both standbys stream", lambda: it.streaming("n2") == 2, PATIENCE_S)
        report.check("rejoin: the node streams again", it.sql("n1", "SELECT status FROM pg_stat_wal_receiver") == "streaming")
        for command in ("status", "doctor", "check", "health", "metrics", "history", "explain", "files", "reload", "contract show"):
            fed(it, "n3", *command.split())
        calls_add(it, "n2", calls)
        it.run("power", "off", "n2")
        it.wait_for("another node is the primary", lambda: any(
            fed(it, node, "health", "primary").returncode == 0 for node in ("n1", "n3")), PATIENCE_S)
        for node in ("n1", "n3"):
            calls_add(it, node, calls)
    calls_check(report, calls)


def record_forge(report: Report, it: Lab, node: str) -> None:
    """The database's user writes a record of an upgrade that never happened. Its paths are only markers."""
    def of_root() -> str:
        return str(it.on(node, "sh", "-c", "cat /etc/vouch/*.conf; cibadmin --query --scope configuration").stdout)

    system = int(it.sql(node, "SELECT system_identifier FROM pg_control_system()"))
    texts = ("question", "extensions", "libraries", "superuser", "encoding", "collate", "ctype", "from_config_file", "to_config_file")
    record = {**dict.fromkeys(texts, ""), "phase": 3, "accepted": 0, "node": "n1", "epoch": 1, "old_end": 1,
              "from_pgdata": "/old", "from_bindir": "/old", "from_system_id": 1, "from": int(MAJOR) - 1,
              "to_pgdata": "/var/lib/marker", "to_bindir": "/var/lib/marker/bin", "to_system_id": system, "to": int(MAJOR),
              "size_mb": 1, "segment_mb": 16, "checksums": 0}
    text = json.dumps(record, separators=(",", ":"))
    line = "vouch1 upgrade %08x %d %s" % (advisory.crc32c("upgrade " + text), len(text), text)
    it.on(node, "runuser", "-u", "postgres", "--", "sh", "-c", 'umask 077; echo "$1" >"$0"', STATE + "/upgrade", line)
    done = fed(it, node, "upgrade-postgresql", MAJOR, "--yes")
    report.check("upgrade: the record's paths reach neither /etc/vouch nor the CIB", "/var/lib/marker" not in of_root(), done.stderr)
    report.check("upgrade: the command names the record", STATE + "/upgrade" in done.stderr, done.stderr)
    # An earlier release has stored no copy of root's, so the administrator confirms such a record.
    it.on(node, "sh", "-c", "runuser" + done.stderr.partition("runuser")[2].partition("\n")[0].rstrip("."), check=False)
    done = fed(it, node, "upgrade-postgresql", MAJOR, "--yes")
    report.check("upgrade: after the advised command, root uses the record", "/var/lib/marker" in of_root(), done.stderr)


def upgrade_record(report: Report) -> None:
    with lab("ru") as it:
        record_forge(report, it, "n1")


if __name__ == "__main__":
    sys.exit(main({"identities": identities, "upgrade-record": upgrade_record}))
