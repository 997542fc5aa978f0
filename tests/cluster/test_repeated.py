# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""A command is interrupted, the roles change, and the same command is repeated. It completes the work, or says that the work is done
(P6-F2). The tests use one cluster in turn, and the first of them sets it up."""
import contextlib
import subprocess
from typing import Iterator

import pytest

import fresh
from fresh import JOIN, NODES
from interrupting import interrupt, killed_at
from labtest import Failed, Lab, Report
from policies import Pair
from shared_cluster import vouch
from signing import sign
from standbys import counted, listed, members, started, stopped

STATE = "/var/lib/vouch/pgsql/"
CLONE = ("crm_resource", "--resource", "pgsql-clone")


@pytest.fixture(scope="module")
def it() -> Iterator[Lab]:
    with fresh.fresh_lab("re", "--frugal", "--stonith-action", "off", servers=False) as one:
        yield one


def again(it: Lab, node: str, words: str, secret: str = "") -> "subprocess.CompletedProcess[str]":
    done = fresh.fed(it, node, "--yes", *words.split(), secret=secret)
    print("# %s: vouch %s: %s" % (node, words, " ".join((done.stderr + done.stdout).split())[:400]), flush=True)
    return done


def kill(it: Lab, node: str, text: str, words: str, secret: str = "") -> None:
    if not killed_at(it, node, text, *words.split(), secret=secret):
        raise Failed("vouch %s ended before '%s'" % (words, text))


def primary(it: Lab) -> str:
    for node in NODES:
        with contextlib.suppress(Failed):
            if it.sql(node, "select pg_is_in_recovery()") == "f":
                return node
    raise Failed("there is no primary")


def await_standbys(it: Lab) -> None:
    it.wait_for("both standbys are eligible", lambda: it.streaming(primary(it)) == sum(members(it, primary(it)).values()) == 2)
    it.run("wait", "idle")


def promote(it: Lab, node: str) -> None:
    it.wait_for(node + " is the primary", lambda: vouch(it, node, "--yes", "switchover", node).returncode == 0)
    it.run("wait", "idle")


def leaves_nothing(it: Lab, report: Report) -> None:
    it.run("wait", "idle")
    cib = it.on("n2", "cibadmin", "--query").stdout + it.on("n2", "crm_mon", "-1").stdout
    left = [text for text in ("cli-prefer", "vouch-rejoin", "gives-way", "Failed Resource", "addition-", "-removal")
            if text in cib]
    left += [name for node in NODES for name in it.on(node, "ls", STATE, check=False).stdout.split()
             if name in ("joining", "rejoin", "rejoin-away", "own-files", "anew")]
    report.check("no constraint, failure or record is left", not left, left)


def test_join(it: Lab, report: Report) -> None:
    token = fresh.scripted(it, "n1", "setup")["word"]
    kill(it, "n3", ": parameters", " ".join(JOIN), token)
    kill(it, "n2", ": eligibility", " ".join(JOIN), token)
    it.wait_for("n2 is a synchronous standby", lambda: counted(it) == ["n2"])
    it.on("n3", "rm", "-f", "/etc/vouch/pgsql.conf")  # the kill may have come too late
    promote(it, "n2")
    report.command("the new primary completes its own join", again(it, "n2", " ".join(JOIN)), prints="n2 is its primary")
    report.command("a join continues from the new primary", again(it, "n3", " ".join(JOIN), token), prints="n3 is a standby of n2")
    leaves_nothing(it, report)
    it.on("n1", "sh", "-c", "touch -c -d '61 minutes ago' %sinvitation*" % STATE)  # test_contract checks the result


def test_diverged(it: Lab, report: Report) -> None:
    promote(it, "n1")
    await_standbys(it)
    it.sql("n1", "create table blocked (i int)")
    Pair(it).diverge("n1")
    it.wait_for("a standby follows the new primary", lambda: it.streaming("n2") + it.streaming("n3") == 1)
    it.run("power", "on", "n1")
    it.wait_for("n1 has diverged", lambda: "accepts no connections" in vouch(it, "n1", "health").stdout)
    for words in "setup", "join n2":
        report.command("vouch %s does not wait for a diverged node" % words, again(it, "n1", words), prints="vouch rejoin")
    report.command("vouch adopt says that it is done", vouch(it, "n1", "adopt"), prints="already adopted")
    report.command("so does the new primary", vouch(it, primary(it), "adopt"), prints="already adopted")
    report.command("a contract that is in force needs no primary", again(it, "n1", "contract set --k=1"), prints="already in force")


def test_rejoin(it: Lab, report: Report) -> None:
    kill(it, "n1", "Pacemaker stops PostgreSQL", "rejoin")
    report.command("the rejoin completes", again(it, "n1", "rejoin"))
    report.command("it is done while the server starts", again(it, "n1", "rejoin"))
    await_standbys(it)
    since = started(it, "n1")
    report.command("it is done on the standby", again(it, "n1", "rejoin --method=rewind"), prints="Nothing was changed")
    promote(it, "n1")
    for words in "rejoin", "rejoin --method=copy":
        report.command("vouch %s is done on the primary" % words, again(it, "n1", words), prints="is the primary now")
    report.check("the server was not restarted", started(it, "n1") == since)
    await_standbys(it)
    report.check("a re-clone is killed after its swap", interrupt(it, "n3", ["rejoin", "--method=copy"], lambda output: (
        "into service\n" in output and it.on("n3", "test", "-e", STATE + "rejoin", check=False).returncode == 1)).has_hit)
    done = again(it, "n3", "rejoin --method=copy")
    report.check("the repetition takes no second base backup", done.returncode == 0 and "cloning" not in done.stderr, done)
    await_standbys(it)
    leaves_nothing(it, report)


def test_failed_start(it: Lab, report: Report) -> None:
    """A failed start bans the resource from its node, and the rejoin then needs no ban of its own."""
    it.on("n1", *CLONE, "--ban", "--node", "n3")
    it.wait_for("n3 is stopped", lambda: stopped(it, "n3"))
    kill(it, "n3", ": cloning the database", "rejoin --method=overwrite")
    it.on("n1", *CLONE, "--clear", "--node", "n3")
    it.run("wait", "idle")
    report.check("control: the start has failed", "fail-count=1000000" in it.on("n1", "crm_mon", "-1", "--failcounts").stdout)
    report.command("the rejoin completes", again(it, "n3", "rejoin --method=overwrite"))
    report.check("the server starts without a cleanup by the operator", it.becomes(lambda: it.streaming("n1") == 2))


def test_switchover(it: Lab, report: Report) -> None:
    for target, text in ("n2", "no longer accepts writes"), ("n1", "waiting for Pacemaker"):
        await_standbys(it)
        kill(it, "n3", text, "switchover " + target)
        report.command("repeated at once after '%s'" % text, again(it, target, "switchover " + target), prints="the primary")
        report.check(target + " is the primary", primary(it) == target)
        leaves_nothing(it, report)
    it.on("n1", "cibadmin", "--create", "--scope=constraints", "--xml-text",
          "<rsc_location id='cli-prefer-pgsql-clone' rsc='pgsql-clone' role='Promoted' node='n1' score='INFINITY'/>")
    again(it, "n1", "switchover n1")
    report.check("an operator's own move stays", "cli-prefer" in it.on("n1", "cibadmin", "--query", "--scope=constraints").stdout)
    it.on("n1", *CLONE, "--clear")


def test_restart(it: Lab, report: Report) -> None:
    await_standbys(it)
    kill(it, "n1", "no longer accepts writes", "restart n1")
    report.command("repeated during its switchover", again(it, "n1", "restart n1"), prints="was restarted")
    leaves_nothing(it, report)
    promote(it, "n1")


def test_members(it: Lab, report: Report) -> None:
    await_standbys(it)
    kill(it, "n1", "stopping the member", "member remove n3")
    promote(it, "n2")
    report.command("the former primary names the new one", again(it, "n1", "member remove n3"), code=1, prints="on the primary, n2")
    report.command("the new primary completes the removal", again(it, "n2", "member remove n3"))
    report.command("it is done on the former primary", again(it, "n1", "member remove n3"), prints="Nothing was changed")
    add = "member add n3=10.86.0.13"
    report.command("a standby does not begin an addition", again(it, "n1", add), code=1, prints="on the primary, n2")
    report.check("that refusal has changed nothing", listed(it) == ["n1", "n2"])
    kill(it, "n2", "recording the change", add)
    report.command("the addition completes", again(it, "n2", add))
    await_standbys(it)
    for words in "member add n3", "member add n2":
        report.command("vouch %s is done on the primary" % words, again(it, "n2", words), prints="Nothing was changed")
    promote(it, "n3")
    for node in "n2", "n3":
        report.command("it is done on %s when the new member is the primary" % node, again(it, node, add), prints="a member of pgsql")
    leaves_nothing(it, report)
    promote(it, "n1")


def announce(it: Lab, words: str) -> None:
    """Without crm_resource, the change ends after its announcement."""
    it.on("n1", "mount", "--bind", "/bin/false", "/usr/sbin/crm_resource")
    again(it, "n1", words)
    it.on("n1", "umount", "/usr/sbin/crm_resource")


def test_contract(it: Lab, report: Report) -> None:
    """Without the server module, the change restarts the primary."""
    it.on("n1", "crm_resource", "--resource", "pgsql", "--set-parameter", "server_module", "--parameter-value", "off")
    await_standbys(it)
    kill(it, "n1", "PostgreSQL is stopped", "contract set --k=2")
    report.command("repeated during its restart", again(it, "n1", "contract set --k=2"), prints="in force: ANY 2")
    leaves_nothing(it, report)
    await_standbys(it)
    report.command("a standby does not take another contract for done", again(it, "n2", "contract set --k=1"), code=1, prints="the primary, n1")
    report.command("a change that has taken effect is not cancelled", again(it, "n1", "contract set --abort"), code=1, prints="has taken effect")
    announce(it, "contract set --k=1")
    report.command("the change is cancelled", again(it, "n1", "contract set --abort"), prints="still in force: ANY 2")
    report.command("the cancellation is done", again(it, "n1", "contract set --abort"), prints="No contract change is in progress")
    announce(it, "contract set --k=1")
    promote(it, "n2")
    await_standbys(it)
    for words in "contract set --k=1", "contract set --abort":
        report.command("the former primary names the new one for " + words, again(it, "n1", words), code=1, prints="on the primary, n2")
    report.command("the new primary has nothing to cancel", again(it, "n2", "contract set --abort"), prints="still in force: ANY 2")
    report.command("the new primary completes the change", again(it, "n2", "contract set --k=1"), prints="in force: ANY 1")
    report.command("it is done on the former primary", again(it, "n1", "contract set --k=1"), prints="already in force")
    leaves_nothing(it, report)
    promote(it, "n1")
    report.check("the files of an expired join token are gone", it.becomes(lambda: "invitation" not in it.on("n1", "ls", STATE).stdout))


def test_accept_loss(it: Lab, report: Report) -> None:
    await_standbys(it)
    it.contract_set("n1", "--k=0")
    it.wait_for("both standbys stream", lambda: it.streaming("n1") == 2)
    it.run("wait", "idle")
    it.run("power", "off", "n1")
    it.wait_for("status offers to accept the loss", lambda: "vouch accept-loss" in Pair(it).status("n2"))
    node = "n2" if "on n3" not in vouch(it, "n2", "accept-loss", "--dry-run").stderr.lower() else "n3"
    report.command("the loss is accepted", sign(it, node, "vouch accept-loss", "n1"))
    promote(it, "n3" if node == "n2" else "n2")
    report.command("it is done after the primary has moved", vouch(it, node, "accept-loss"), prints="already begun on " + node)
    report.command("a restore is not taken for done", vouch(it, node, "bootstrap"), code=1, prints="while a primary is running")
