# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""One trial of dependencies_campaign.py: the fault, the loss of the primary, the repair, and the three checks."""
import os
import re
import shlex
import time
from typing import Any

import advising
from advising import advised  # type: ignore[attr-defined]
from dependency_cluster import Cluster, until
from dependency_list import Fault
from fresh import ETC, NODES
from labtest import Failed, Report
from trial_predictions import FAILOVER, VETO, prediction

# A node reports its readiness once a minute.
NOTICE_S, STEADY_S, TAKEOVER_S, RESTORE_S, PAUSE_S = 75, 20, 60, 180, 20
SETTING_FILE = ETC + "/conf.d/zz-local.conf"
LAST_RESORT = r"accept-loss|bootstrap"
# Causes that an output may name, each with the faults for which it is true.
CAUSES = {
    r"password": r"passfile|password|PASSWORD|VALID UNTIL|RENAME|/etc/vouch\b",
    r"pg_hba\.conf": r"hba|/etc/postgresql|ssl|RENAME",
    r"listen_addresses": r"listen_addresses|postgresql\.conf|/etc/postgresql[^.]*\|",
    r"firewall": r"\|port\||listen_addresses",
    r"max_wal_senders": r"max_wal_senders|wal_level|\.conf\||/etc/postgresql",
    r"No space left|(disk|file system)[^.]* is full": r"\|full\||\|unmounted\|",
    r"Read-only file system": r"mount\|.*\|read-only",
    r"Permission denied": r"\|(read-only|other-owner|unmounted|revoked|NO\w+)\||permissions|_group",
}


class Trial:
    def __init__(self, c: Cluster, fault: Fault, usual: set[str]) -> None:
        """`usual` has the lines that vouch prints for the healthy cluster."""
        self.c, self.fault, self.usual = c, fault, usual
        self.first_primary = c.primary()
        standby = next(node for node in NODES if node != self.first_primary)
        self.nodes = {"primary": [str(self.first_primary)], "standby": [standby], "all": list(NODES)}[fault.place]
        self.undo = ""  # the statement that puts a role right
        self.read: list[str] = []
        self.result: dict[str, Any] = {"trial": fault.name, "nodes": list(self.nodes), "failed": {}, "commands": []}

    def fail(self, check: str, why: str) -> None:
        self.result["failed"].setdefault(check, why)

    # --- the fault ---

    def role_break(self) -> None:
        kind, thing, way, _ = self.fault
        if kind == "privilege":
            statement, self.undo = "REVOKE " + thing, "GRANT " + thing.replace(" FROM ", " TO ")
        else:
            statement = f"ALTER ROLE {thing} {way}"
            password = self.c.on_primary(f"select quote_nullable(rolpassword) from pg_authid where rolname = '{thing}'")
            self.undo = f"ALTER ROLE renamed RENAME TO {thing}" if way.startswith("RENAME") else f"ALTER ROLE {thing} " + {
                "CONNECTION": "CONNECTION LIMIT -1", "VALID": "VALID UNTIL 'infinity'", "PASSWORD": f"PASSWORD {password}"
            }.get(way.split()[0], way.removeprefix("NO"))
        if self.c.on_primary(statement) is None:
            raise Failed("this statement has failed: " + statement)

    def node_change(self, node: str, action: str) -> None:
        kind, thing, way, _ = self.fault
        if kind == "setting":
            script = 'echo "$1" >"$0"' if action == "break" else 'rm -f "$0"'
            self.c.it.on(node, *self.c.helper(node, "run", "sh", "-c", script, SETTING_FILE, f"{thing} = '{way[1:]}'"))
            self.c.it.on(node, "pkill", "-HUP", "--oldest", "--exact", "postgres", check=False)
        else:
            self.c.it.on(node, *self.c.helper(node, action, kind, thing, way))

    def apply(self) -> None:
        if self.fault.kind in ("role", "privilege"):
            self.role_break()
            self.nodes = []
        for node in self.nodes:
            self.node_change(node, "break")

    def repair(self) -> bool:
        """Returns true when everything is put right. A role needs a primary for that."""
        for node in NODES:
            if node not in self.c.powered():
                self.c.it.run("power", "on", node)
            if node in self.nodes:
                self.node_change(node, "repair")
                self.nodes.remove(node)
        if self.undo and self.c.on_primary("set synchronous_commit = local; " + self.undo) is not None:
            self.undo = ""
        return not self.undo

    # --- check 1: the prediction ---

    def notice_await(self) -> None:
        """Waits until vouch status has changed and is steady, or until every node has reported."""
        end, last, since = time.monotonic() + NOTICE_S, "", time.monotonic()
        while time.monotonic() < end:
            time.sleep(8)
            text = re.sub(r"\d+ s\b", "", self.c.status(NODES[-1])[0])
            if text != last or prediction(text) == FAILOVER:
                last, since = text, time.monotonic()
            elif time.monotonic() - since > STEADY_S:
                return

    def outputs_read(self) -> None:
        for node in self.c.powered():
            self.read += [line for line in self.c.output(node) if line not in self.usual and line not in self.read]

    def prediction_check(self) -> bool:
        """Returns true if the fault matters: the cluster is impaired, or vouch status no longer promises a failover."""
        c = self.c
        self.outputs_read()
        said = {node: c.status(node)[0] for node in c.powered()}
        predicted = {node: prediction(text) for node, text in said.items()}
        matters = not c.is_working() or set(predicted.values()) != {FAILOVER}
        primary, takes_over = c.primary(), False
        self.result["predicted"] = predicted
        if primary:
            c.it.run("power", "off", primary)
            cut = time.monotonic()
            takes_over = self.result["took_over"] = until(lambda: c.commits_since(cut), TAKEOVER_S)
        for node, text in said.items():
            if predicted[node] == (VETO if takes_over else FAILOVER):
                self.fail("prediction", "%s took over, but %s printed: %s" % (c.primary() or "no node", node, text))
        self.result["promised_all"] = all("without data loss" in text for text in said.values())
        if primary and not takes_over:
            self.outputs_read()
        return matters or not takes_over

    # --- check 2: the cause ---

    def names(self) -> str:
        """The pattern that names the broken thing."""
        kind, thing, way, _ = self.fault
        if kind == "role":
            return {"NOLOGIN": r"log ?in", "CONNECTION": r"connection limit|too many connections", "VALID": r"expired|valid until",
                    "RENAME": r"role \S+ does not exist|password authentication failed"}.get(way.split()[0], way.split()[0].removeprefix("NO"))
        if kind == "privilege":
            return r"\b%s\b" % re.escape(re.sub(r".* ON \w+ (\w+\.)?|(\(.*)? FROM .*", "", thing))
        # A plain name, such as "main" or "vouch", is in many outputs, so it counts only with its parent.
        base = os.path.basename(thing)
        return r"%s(?![\w-])" % re.escape(base if re.search(r"[._\d]\D", base) else "/".join(thing.split("/")[-2:]))

    def cause_check(self) -> None:
        text = "\n".join(self.read)
        if not re.search(self.names(), text, re.I):
            self.fail("cause", "the output does not name the broken thing")
        for cause, faults in CAUSES.items():
            if not re.search(faults, self.fault.name) and (found := re.search(r".*(%s).*" % cause, text)):
                self.fail("false cause", found[0])

    # --- check 3: the advice ---

    def advice(self) -> list[tuple[str, str]]:
        """The commands that vouch status prints, each with its node. If it prints none, those of vouch doctor."""
        summaries = {node: self.c.status(node)[1] for node in self.c.powered()}
        commands = [(one.get("on") or node, one["type"]) for node, one in summaries.items() if one.get("type")]
        for node in [] if commands else self.c.powered():
            for text, lines in advising.json_parts([one for one in self.c.findings(node) if not one.get("warning")]):
                named = re.search(r"\b[Oo]n (n\d)\b[^.]*:", text)
                commands += [(named[1] if named else node, line) for line in lines]
        return [(node, line) for node, line in dict.fromkeys(commands) if line not in ("vouch status", "vouch doctor")]

    def command_run(self, node: str, line: str) -> None:
        if re.search(LAST_RESORT, line):
            self.fail("advice", "after the repair, vouch advises: " + line)
            code = -1
        elif re.match(advised.SQL, line):
            code = int(self.c.on_primary(line) is None)
        else:
            confined = shlex.join(self.c.helper(node, "run", "timeout", "--foreground", str(RESTORE_S), "sh", "-c", line))
            code, shown = advising.Cluster(self.c.it, Report()).at_terminal(node, confined)
            self.result.setdefault("refusals", []).extend([shown[-400:]] * (code != 0))
        self.result["commands"].append([node, line, code])

    def restore(self) -> bool:
        """The operator runs a command once it is printed twice in a row, and each command at most twice."""
        end = time.monotonic() + RESTORE_S
        before: list[tuple[str, str]] = []
        while not until(lambda: self.repair() and self.c.is_healthy(), 10):
            if time.monotonic() > end:
                self.fail("advice", "the cluster is not restored: " + self.c.status(NODES[-1])[0])
                self.result["last_output"] = [line for node in self.c.powered() for line in self.c.output(node) if line not in self.usual]
                return False
            now = self.advice()
            for node, line in [one for one in now if one in before and one[0] in self.c.powered()]:
                if sum(done[:2] == [node, line] for done in self.result["commands"]) < 2:
                    self.command_run(node, line)
                    end, now = max(end, time.monotonic() + RESTORE_S / 2), []
                    break
            before = now
        return True

    def commits_check(self, repaired: float) -> None:
        times = [at for at, _ in self.c.commits if at > repaired - 3]
        pause = self.result["pause"] = round(max((later - at for at, later in zip(times, times[1:])), default=0), 1)
        if pause > PAUSE_S:
            self.fail("advice", "after the repair, commits paused again for %d s" % pause)
        acknowledged = {row for _, row in self.c.commits}
        if (rows := self.c.on_primary("table acknowledged")) is None:
            raise Failed("the restored primary has not listed its rows")
        self.result["lost"] = len(acknowledged - set(rows.split()))
        if self.result["lost"] and self.result["promised_all"]:
            self.fail("prediction", "%d acknowledged commits are lost" % self.result["lost"])

    def run(self) -> None:
        self.c.commits.clear()
        self.apply()
        self.notice_await()
        self.result["matters"] = self.prediction_check()
        if self.result["matters"]:
            self.cause_check()
        self.repair()
        repaired = time.monotonic()
        self.result["restored"] = self.restore()
        if self.result["restored"]:
            self.commits_check(repaired)
        if self.result["failed"]:
            self.result["output"] = self.read
