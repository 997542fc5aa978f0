#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Root trusts nothing that the database's user can write (contrib/doc/security.md). A cluster goes through setup, join, a
switchover, a re-clone, a restart and a failover, while identity_log.c records the user IDs at each open and connect."""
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
from fresh import ETC, MAJOR, NODES, PGDATA, fed, fresh_lab, scripted, set_up  # noqa: E402
from labtest import Lab, Report, lab, main  # noqa: E402

LOG = "/run/identity.log"
STATE = "/var/lib/vouch/pgsql"
# Which process may reach what, although it can regain root. The first row that matches applies.
PLANNERS = ("command:setup", "command:join", "command:rejoin", "command:leave")
EXCEPTIONS = (
    (("*",), ("PG_VERSION", "postmaster.pid", "postmaster.opts"),
     "they show which parameters apply, and so who the system user is"),
    (("command:join",), ("server",), "the node learns the system user from the primary's reply to the join token"),
    (PLANNERS, ("*.conf", ".", "pg_replslot"), "these commands plan with configuration files and directory listings, and keep their owners"),
    (("command:rejoin",), ("base", "base/[0-9]", "global", "pg_commit_ts", "pg_logical", "pg_multixact", "pg_multixact/members",
                           "pg_multixact/offsets", "pg_notify", "pg_serial", "pg_stat", "pg_subtrans", "pg_tblspc", "pg_twophase", "pg_wal",
                           "pg_wal/archive_status", "pg_xact"), "it lists these directories to keep the administrator's files"),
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
        "command:" + name for name in ("setup", "join", "rejoin", "switchover", "restart", "leave", "status", "doctor", "check", "health")}
    report.check("identities: the actions and commands were recorded", wanted <= seen, wanted - seen)
    for process in ("action:monitor", "action:start", "action:promote", "action:stop", "command:status", "command:setup"):
        report.check("identities: %s connects only after it has dropped root" % process, calls[process, "server"] == {"dropped"})
    wal = [ids for (_, what), ids in calls.items() if fnmatch.fnmatch(what, "pg_wal/" + "?" * 24)]
    report.check("identities: WAL is read only after root was dropped", wal and set.union(*wal) == {"dropped"}, wal)
    unlisted = sorted(call for call, ids in calls.items() if ids - {"dropped"} and not reason(*call))
    for call in unlisted:
        print("    %s reaches %s" % call, *sorted(calls[call]))
    report.check("identities: each other access of a process that can regain root has a reason", not unlisted)
    # A join learns the system user from the primary's reply to its token.
    as_root = sorted(call for call, ids in calls.items() if "root" in ids and call != ("command:join", "server") and
                     call[1] not in ("postmaster.pid", "postmaster.opts", "PG_VERSION"))
    report.check("identities: with root as the effective user, only three small files are read", not as_root, as_root)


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
        it.wait_for("both standbys stream", lambda: it.streaming("n2") == 2)
        report.check("rejoin: the node streams again", it.sql("n1", "SELECT status FROM pg_stat_wal_receiver") == "streaming")
        scripted(it, "n3", "restart", "n3")
        for command in ("status", "doctor", "check", "health", "metrics", "history", "explain", "files", "reload", "contract show",
                        "connection-string", "what-if", "leave --dry-run", "member remove n1 --dry-run", "bootstrap --dry-run"):
            fed(it, "n3", *command.split())
        it.wait_for("both standbys stream", lambda: it.streaming("n2") == 2)
        calls_add(it, "n2", calls)
        it.run("power", "off", "n2")
        it.wait_for("another node is the primary", lambda: any(
            fed(it, node, "health", "primary").returncode == 0 for node in ("n1", "n3")))
        for node in ("n1", "n3"):
            calls_add(it, node, calls)
    calls_check(report, calls)


def of_root(it: Lab, node: str) -> str:
    return str(it.on(node, "sh", "-c", "cat /etc/vouch/*.conf /var/lib/vouch/*.started; cibadmin --query --scope configuration").stdout)


def record_forge(it: Lab, node: str) -> int:
    """The database's user writes a record of an upgrade that never happened. Its paths are only markers."""
    system = int(it.sql(node, "SELECT system_identifier FROM pg_control_system()"))
    texts = ("question", "extensions", "libraries", "superuser", "encoding", "collate", "ctype", "from_config_file", "to_config_file")
    record = {**dict.fromkeys(texts, ""), "phase": 3, "accepted": 0, "node": "n1", "epoch": 1, "old_end": 1,
              "from_pgdata": "/old", "from_bindir": "/old", "from_system_id": 1, "from": int(MAJOR) - 1,
              "to_pgdata": "/var/lib/marker", "to_bindir": "/var/lib/marker/bin", "to_system_id": system, "to": int(MAJOR),
              "size_mb": 1, "segment_mb": 16, "checksums": 0}
    text = json.dumps(record, separators=(",", ":"))
    line = "vouch1 upgrade %08x %d %s" % (advisory.crc32c("upgrade " + text), len(text), text)
    it.on(node, "runuser", "-u", "postgres", "--", "sh", "-c", 'umask 077; echo "$1" >"$0"', STATE + "/upgrade", line)
    return system


def start_check(report: Report, it: Lab, node: str) -> None:
    """A start follows the record of an upgrade only if the CIB has a new history."""
    def restart() -> None:
        it.on(node, "rm", "-f", STATE + "/anew-joined")
        for action in ("stop", "start"):
            it.on(node, "crm_resource", "--resource", "pgsql", "--force", "--force-" + action, check=False, timeout=120)

    history = {"epoch": 1, "holder": "n1", "system_id": record_forge(it, node), "timeline": 1, "from_timeline": 1, "from_lsn": 0,
               "discards": 0, "copiers": []}
    it.on(node, "crm_attribute", "--name", "maintenance-mode", "--update", "true")
    it.on(node, "crm_attribute", "--type", "crm_config", "--set-name", "vouch-pgsql-anew", "--id", "vouch-pgsql-anew-record",
          "--name", "vouch-pgsql-anew", "--update", json.dumps(history))
    restart()
    report.check("start: the record's paths do not reach root's files", "/var/lib/marker" not in of_root(it, node))
    it.on(node, "install", "-m", "644", STATE + "/upgrade", STATE + ".upgrade")
    restart()
    report.check("start: with root's copy of the record, they do", "/var/lib/marker" in of_root(it, node))


def command_check(report: Report, it: Lab, node: str) -> None:
    record_forge(it, node)
    done = fed(it, node, "upgrade-postgresql", MAJOR, "--yes")
    report.check("upgrade: the record's paths reach neither /etc/vouch nor the CIB", "/var/lib/marker" not in of_root(it, node), done.stderr)
    report.check("upgrade: the command names the record", STATE + "/upgrade" in done.stderr, done.stderr)
    # An earlier release has stored no copy of root's, so the administrator confirms such a record.
    it.on(node, "sh", "-c", "runuser" + done.stderr.partition("runuser")[2].partition("\n")[0].rstrip("."), check=False)
    done = fed(it, node, "upgrade-postgresql", MAJOR, "--yes")
    report.check("upgrade: after the advised command, root uses the record", "/var/lib/marker" in of_root(it, node), done.stderr)


def upgrade_record(report: Report) -> None:
    with lab("ru") as it:
        command_check(report, it, "n1")
    with lab("rs") as it:
        start_check(report, it, "n2")


if __name__ == "__main__":
    sys.exit(main({"identities": identities, "upgrade-record": upgrade_record}))
