#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""An operator sets up a cluster with the server module, and runs the commands that vouch and its manual print. The reports claim
only the guarantee that is in force (P6-S1, P6-O2)."""
import json
import re
import subprocess
import sys

sys.dont_write_bytecode = True
import major  # noqa: E402
from fresh import JOIN, Answer, fed, fresh_lab, inside, join, scripted, survives  # noqa: E402
from labtest import PG_BIN, Failed, Lab, Report, lab, main  # noqa: E402
from manual import commands, typed  # noqa: E402

NODES = ("n1", "n2")
INSTALL = "Install a build of vouch for this PostgreSQL version"
CANCEL = "can no longer be cancelled"
GUARANTEE = "The server module is active on the primary."


def output(it: Lab, node: str, *words: str) -> str:
    done = fed(it, node, *words)
    return done.stdout + done.stderr


def module(it: Lab, node: str = "n1") -> Answer:
    return dict(json.loads(fed(it, node, "status", "--output-as=json").stdout)["server_module"])


def states(it: Lab) -> list[str]:
    return [member["state"] for member in module(it)["members"]]


def primary_of(it: Lab) -> str:
    return next(node for node in NODES if it.sql(node, "select pg_is_in_recovery()") == "f")


def run(it: Lab, command: str) -> None:
    done = typed(it, "n1", command)
    if done.returncode != 0:
        raise Failed(f"{command}: {done.stdout}{done.stderr}")


def advice(text: str, beginning: str) -> str:
    found = re.search(r"run:\s+(%s.*)" % beginning, text)
    if not found:
        raise Failed(f"no advice begins with {beginning}: {text}")
    return found[1]


def plans(it: Lab, report: Report) -> None:
    def plan(*words: str) -> str:
        return " ".join(output(it, "n1", "setup", "--dry-run", *words).split())

    text = plan()
    report.check("the plan names the effect, and how to decline", CANCEL in text and "server_module=off" in text, text)
    report.check("a new cluster protects logical consumers, unless the operator declines",
                 "Logical consumers" in text and "Logical consumers" not in plan("logical_consumers=allow"), text)
    text = plan("server_module=off")
    report.check("the operator can decline", "module off" in text and CANCEL not in text, text)
    it.run("module", "hide", "n1")
    text = plan()
    report.check("setup refuses a node without the module", "module is unusable on n1" in text and INSTALL in text, text)
    text = plan("server_module=off")
    report.check("that node can do without it on request", "module off" in text and "dry run" in text, text)
    it.run("module", "restore", "n1")


def waiting(it: Lab, report: Report) -> None:
    receiver = it.sql("n2", "select pid from pg_stat_wal_receiver")
    it.on("n2", "kill", "-STOP", receiver)
    with subprocess.Popen(inside(it, "n1", "runuser", "-u", "postgres", "--", PG_BIN + "psql", "-Xqc", "insert into t values (1)")):
        try:
            it.wait_for("a commit waits", lambda: module(it)["waiting_for"] == ["n2"])
            texts = [output(it, node, "status") for node in NODES]
        finally:
            it.on("n2", "kill", "-CONT", receiver)
    report.check("each node reports the waiting commit", all("1 commit is waiting for n2." in text for text in texts), texts)


def writers(it: Lab, report: Report) -> None:
    write = "set synchronous_commit = off; insert into t values (2)"
    it.sql("n1", write)
    texts = [output(it, node, "status") for node in NODES]
    report.check("each node reports a session's own SET", module(it, "n1") == module(it, "n2") and all(
        "1 commit since" in text and "without data loss" not in text for text in texts), texts)
    it.sql("n1", "create role batch; alter role batch set synchronous_commit = off")
    report.check("a configured writer is listed", "role batch" in output(it, "n1", "status"))
    run(it, advice(texts[0], "crm_resource"))
    it.wait_for("a failover is possible", lambda: survives(it))
    it.sql(primary_of(it), write)
    texts = [output(it, node, command) for node in NODES for command in ("status", "doctor")]
    report.check("after the printed command, no writer is reported", module(it)["asynchronous_writers"] == "wait" and all(
        "without data loss" in text and "not wait" not in text for text in texts), texts)


def new_cluster(report: Report) -> None:
    with fresh_lab("smn", "--frugal", "--nodes", "2") as it:
        it.sql("n1", "create table t (id int)")
        plans(it, report)
        token = scripted(it, "n1", "setup")["word"]
        it.run("module", "hide", "n2")
        done = fed(it, "n2", *JOIN, "--yes", secret=token)
        report.check("join names the missing module, and changes nothing", done.returncode == 1 and "unusable on n2" in done.stderr and
                     not it.on("n2", "ls", "/etc/vouch", check=False).stdout and it.sql("n2", "select pg_is_in_recovery()") == "f", done)
        it.run("module", "restore", "n2")
        join(it, "n2", token)
        text = output(it, "n2", "status")
        report.check("the setup ends with an active module", states(it) == ["active"] * 2 and GUARANTEE in text and "Also" not in text, text)
        waiting(it, report)
        writers(it, report)
        primary = primary_of(it)
        impact = scripted(it, primary, "leave")["impact"]
        report.check("leave unloads the module, as its plan says", "server module" in str(impact) and
                     it.sql(primary, "insert into t values (3); show shared_preload_libraries") == "", impact)


def crash(it: Lab) -> tuple[str, str]:
    """Returns what history and explain report of the next promotion."""
    query, primary = "select max(epoch) from pg_vouch.epoch", primary_of(it)
    epoch = it.sql(primary, query)
    it.on(primary, "kill", "-KILL", it.sql(primary, "select pid from pg_stat_activity where backend_type = 'walwriter'"))
    it.wait_for("both nodes have the next epoch", lambda: all(it.sql(node, query) != epoch for node in NODES) and survives(it))
    it.on("n1", "crm_resource", "--wait", timeout=300)
    primary = primary_of(it)
    events = [one for one in json.loads(fed(it, primary, "history", "--output-as=json").stdout) if one["type"] == "event"]
    return max(events, key=lambda one: int(one.get("epoch", 0)))["details"], output(it, primary, "explain")


def degraded(report: Report) -> None:
    with lab("smd", "--frugal", "--nodes", "2", "--server-module", "on") as it:
        it.run("module", "hide", "n2")
        run(it, "vouch restart n2")
        for node in NODES:
            text = output(it, node, "status")
            report.check(node + " reports the degraded standby, and promises no failover",
                         "without the server module" in text and "without data loss" not in text, text)
        text = " ".join(output(it, "n2", "doctor").split())
        report.check("doctor advises another build", INSTALL in text, text)
        it.run("module", "restore", "n2")
        run(it, advice(output(it, "n2", "doctor"), "vouch restart"))
        report.check("the printed command repairs the server", states(it) == ["active"] * 2, module(it))
        run(it, commands("server-module.md", "Turn the module off or on")[0].splitlines()[0])
        it.run("wait", "idle")
        texts = crash(it)
        report.check("history and explain report no exception", all("module was" not in text and "may be lost" not in text for text in texts), texts)
        history, explanation = crash(it)
        report.check("they claim less after an epoch without the module", "module was off" in history and "no data loss" not in history and
                     "module was off" in explanation, (history, explanation))


def existing_cluster(report: Report) -> None:
    with lab("sme", "--frugal", "--nodes", "2", "--server-module", "off") as it:
        scripted(it, "n1", "setup")
        report.check("setup keeps server_module=off", not module(it)["requested"] and states(it) == ["off"] * 2)
        check, = (one for one in json.loads(fed(it, "n1", "doctor", "--output-as=json").stdout) if one["check"] == "server-module")
        request, restart = advice(check["mend"], "crm_resource").split(" && ")
        report.check("doctor passes, and recommends the module", check["outcome"] == "ok" and restart == "vouch restart", check)
        run(it, request)
        text = output(it, "n2", "status")
        report.check("status reports the pending restart", advice(text, "vouch restart") == restart and GUARANTEE not in text, text)
        run(it, restart)
        report.check("the printed commands turn the module on", states(it) == ["active"] * 2, module(it))
        run(it, commands("server-module.md", "Turn the module off or on")[0])
        report.check("the manual's commands turn the module off", states(it) == ["off"] * 2, module(it))
        run(it, "crm_resource --resource pgsql --delete-parameter server_module && vouch restart")
        report.check("deleting the parameter turns the module on", states(it) == ["active"] * 2, module(it))


def upgrade(report: Report) -> None:
    library = f"/usr/lib/postgresql/{major.NEW}/lib/vouch.so"
    with lab("smu", "--frugal", "--server-module", "on", stage=major.stage()) as it:
        major.home_give(it)
        started = it.sql("n1", "select pg_postmaster_start_time()")
        for node in NODES:
            it.on(node, "mount", "--bind", "/dev/null", library)
            done = major.typed(it, "n1", major.UPGRADE)
            report.check(f"the upgrade names the module that {node} lacks, and stops nothing",
                         done.returncode == 1 and f"unusable on {node}" in done.stderr and
                         it.sql("n1", "select pg_postmaster_start_time()") == started, done)
            it.on(node, "umount", library)
        done = major.typed(it, "n1", major.UPGRADE)
        report.check("the new version runs with the module",
                     done.returncode == 0 and major.all_run(it, major.NEW) and states(it) == ["active"] * 3, done)


if __name__ == "__main__":
    sys.exit(main({"new": new_cluster, "degraded": degraded, "existing": existing_cluster, "upgrade": upgrade}))
