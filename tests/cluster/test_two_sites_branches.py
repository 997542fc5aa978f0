#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Two sites of two nodes, whose histories diverge by truthful confirmations. No commit is lost that nobody gave up (P6-S1)."""
import concurrent.futures
import contextlib
import json
import os
import re
import sys
import time
import typing

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import advisory  # noqa: E402
import fresh  # noqa: E402
from labtest import Failed, Lab, Report, lab, main  # noqa: E402
from sites import said  # noqa: E402
from standbys import disk, pacemaker_start, pacemaker_stop, reinstall  # noqa: E402
import signing  # noqa: E402
import sites  # noqa: E402
import stops  # noqa: E402

A, B = ("n1", "n2"), ("n3", "n4")
SEAL = "/tmp/pgsql.seal"


def writer(it: Lab, nodes: tuple[str, ...]) -> str:
    """Waits for a primary that has a synchronous standby."""
    it.wait_for("a primary can commit", lambda: it.promoted() in nodes and it.sql(
        str(it.promoted()), "select count(*) from pg_stat_replication where sync_state in ('sync', 'quorum')") != "0")
    return str(it.promoted())


def commit(it: Lab, nodes: tuple[str, ...], tag: str, count: int) -> str:
    node = writer(it, nodes)
    it.sql(node, "do $$ begin for i in 1..%d loop insert into t values ('%s'); commit; end loop; end $$" % (count, tag))
    return node


def rows(it: Lab, node: str, tag: str) -> int:
    return int(it.sql(node, "select count(*) from t where tag = '%s'" % tag))


def confirm(it: Lab, nodes: tuple[str, ...], lost: str) -> str:
    """Runs `vouch site lost` on the first node that accepts it, and returns that node."""
    shown = {}

    def is_accepted(node: str) -> bool:
        done = signing.sign(it, node, "vouch site lost " + lost, lost, "site %s is flooded" % lost)
        shown[node] = done.stdout
        return done.returncode == 0 and "Nothing was changed" not in done.stdout

    for _ in range(12):
        for node in nodes:
            if is_accepted(node):
                return node
        time.sleep(5)
    raise Failed("no node accepts the loss of site %s: %s" % (lost, shown))


def asks(it: Lab, node: str) -> bool:
    return bool(sites.status(it, node)["summary"]["situation"] == "site-branches")


def has_yielded(it: Lab, node: str) -> bool:
    return "ceded-replaced" in it.on(node, "cibadmin", "--query", "--scope", "crm_config").stdout


def all_run(it: Lab, nodes: tuple[str, ...]) -> None:
    it.wait_for("the servers run", lambda: all(it.runs(node) for node in nodes))


@contextlib.contextmanager
def small_sites(name: str, second: tuple[str, ...] = B) -> typing.Iterator[Lab]:
    with lab(name, "--frugal", "--nodes", str(len(A + second)), "--second-site", str(len(second)), "--passwords") as it:
        it.sql(writer(it, A), "create table t (tag text)")
        it.on("n2", "sh", "-c", "(cd %s; for i in $(seq 30); do sleep 2; test -e sites || %s; done) >/dev/null 2>&1 &"
              % (sites.STATE, advisory.MINUTE_END))
        token = fresh.scripted(it, "n1", "site", "add", "b", *("%s=10.86.0.1%s" % (node, node[1]) for node in second))["word"]
        for node in second:
            fresh.scripted(it, node, "join", "n1=10.86.0.11", "--token-file=-", secret=token)
        sites.has_reached(it, A + second)
        yield it


def login_refused(report: Report, it: Lab) -> None:
    def edit(script: str) -> None:
        for node in A:
            it.on(node, "sed", "-i", script, it.sql(node, "show hba_file"))
            it.sql(node, "select pg_reload_conf()")

    edit("1i host all all 10.86.0.13/32 reject\\nhost all all 10.86.0.14/32 reject")
    answers = [said(it, node, "site", "lost", "a", "--dry-run") for node in B]
    report.check("login: a site that refuses the login is not off (P6-A1)",
                 all(code == 1 and "is not powered off" in text for code, text in answers), answers)
    text = said(it, "n3", "status")[1]
    report.check("login: the status does not advise to confirm its loss", "vouch site lost" not in text, text)
    edit("1,2d")


def returns_during_removal(report: Report, it: Lab) -> None:
    it.run("cut-line")
    done = signing.answer(it, "n1", "vouch site remove b", {b"yes": "yes"}, meanwhile=lambda: it.run("heal"))
    report.check("remove: the plan warns of a site that is only unreachable", "two primaries" in done.stdout, done.stdout)
    report.check("remove: a site that returns during the prompt is not removed", done.returncode == 1 and "is still running" in done.stdout, done.stdout)


def sealed_before_heard(report: Report) -> None:
    with small_sites("unheard") as it:
        sites.power(it, "off", *A)
        confirm(it, B, "a")
        primary = commit(it, B, "at-b", 200)
        it.on(primary, "vouch", "--yes", "site", "seal", SEAL, timeout=200)
        seal = it.on(primary, "cat", SEAL).stdout.encode()
        sites.power(it, "on", *A)
        it.wait_for("site a has heard of site b", lambda: it.promoted() or sites.status(it, "n1")["site"]["follows"])
        promoted = it.promoted()
        if not report.check("unheard: site a is not promoted without the commits of site b (P6-S1)", promoted is None,
                            promoted and "%s has %d of 200" % (promoted, rows(it, promoted, "at-b"))):
            return
        all_run(it, A)
        it.put("n1", SEAL, seal)
        code, text = said(it, "n1", "site", "take", SEAL)
        if code != 0:
            # Site a wrote WAL that never reached site b. The refusal has to name the way out.
            report.check("unheard: a diverged site is told what to run", "vouch site lost a" in text, text)
            sites.power(it, "off", *A)
            confirm(it, B, "a")
        report.check("unheard: the next primary has all commits of site b (P6-S1)", rows(it, str(it.promoted()), "at-b") == 200, text)


def each_in_turn(report: Report) -> None:
    with small_sites("inturn") as it:
        login_refused(report, it)
        sites.power(it, "off", *A)
        confirm(it, B, "a")
        commit(it, B, "at-b", 100)
        sites.power(it, "off", *B)
        sites.power(it, "on", *A)
        all_run(it, A)
        confirm(it, A, "b")
        primary = commit(it, A, "at-a", 300)
        text = said(it, primary, "history")[1]
        report.check("in turn: the history shows the second confirmation", "site b is flooded" in text, text)
        sites.power(it, "off", *A)
        sites.power(it, "on", *A, *B)

        it.wait_for("the sites have met", lambda: it.promoted() or asks(it, "n1") and asks(it, "n3") or any(
            sites.status(it, node)["site"]["follows"] for node in ("n1", "n3")))
        time.sleep(20)
        follows = [node for node in ("n1", "n3") if sites.status(it, node)["site"]["follows"]]
        promoted = it.promoted()
        if not report.check("in turn: neither branch wins by its numbers (P6-S1)", promoted is None and not follows,
                            "%s follows; %s has %s of 300" % (follows, promoted, promoted and rows(it, promoted, "at-a"))):
            return
        text = said(it, "n1", "status")[1]
        report.check("in turn: the status names both choices", set(re.findall(r"vouch site lost (\w)", text)) == {"a", "b"}, text)
        node = confirm(it, A, "b")
        report.check("in turn: the branch that a person chose has all its commits (P6-S1)", rows(it, writer(it, A), "at-a") == 300)
        report.check("in turn: the branch that the confirmation names is given up", it.becomes(lambda: has_yielded(it, "n3")))
        records = json.loads(it.on(node, "vouch", "--output-as=json", "history").stdout)
        report.check("in turn: the confirmation is a grant in the journal", "taken-loss-" in json.dumps(records), records[:5])


def meets_a_primary(report: Report) -> None:
    with small_sites("meets") as it:
        sites.power(it, "off", *A)
        confirm(it, B, "a")
        sites.power(it, "off", *B)
        sites.power(it, "on", *A)
        all_run(it, A)
        confirm(it, A, "b")
        primary = commit(it, A, "at-a", 300)
        started = it.sql(primary, "select pg_postmaster_start_time()")
        sites.power(it, "on", *B)
        report.check("meets: the site that writes is told of the other branch", it.becomes(lambda: asks(it, primary)))
        report.check("meets: the other site is not given up unasked (P6-S1)", not has_yielded(it, "n3"))
        confirm(it, (primary,), "b")
        report.check("meets: a confirmation that names it ends its branch", it.becomes(lambda: has_yielded(it, "n3")))
        report.check("meets: the primary ran all the time", it.promoted() == primary and it.sql(
            primary, "select pg_postmaster_start_time()") == started)
        code, text = said(it, primary, "switchover", A[1 - A.index(primary)], "--yes")
        report.check("meets: the next promotion has all commits (P6-S1)", code == 0 and rows(it, writer(it, A), "at-a") == 300, text)


def cib_version(it: Lab, node: str) -> tuple[int, int]:
    root = it.on(node, "cibadmin", "--query", "--xpath", "/cib", "--no-children").stdout
    return int(re.findall(r' admin_epoch="(\d+)"', root)[0]), int(re.findall(r' epoch="(\d+)"', root)[0])


def pushed_before_the_claim(report: Report, it: Lab) -> bool:
    """The command stalls after its last check. Without the record of the prompt, a returning site a would promote a node."""
    version = cib_version(it, "n3")
    text = lost_with_stall(it, "rename losses", lambda: cib_push(it, "n3", "before"))
    late = it.on("n3", "cibadmin", "--modify", "--xml-text", '<cib admin_epoch="%d" epoch="%d"/>' % version, check=False)
    report.check("pushed: Pacemaker rejects an update for an earlier version of the CIB", late.returncode != 0 and "older" in late.stderr, late)
    return report.check("pushed: a confirmation whose record was removed claims nothing (P6-A1)",
                        "has replaced its record" in text and "taken-loss" not in properties(it, "n4"), text)


def pushed_after_a_loss(report: Report) -> None:
    """The claimant loses its own record of the take-over, as if it had been killed, and then the CIB loses it too."""
    def cib(scope: str) -> str:
        return it.on("n4", "cibadmin", "--query", "--scope", scope).stdout

    def server_stops() -> None:
        it.on("n4", "crm_standby", "--node", "n3", "--update", "on")
        it.wait_for("the server on n3 is stopped", lambda: not it.runs("n3"))
        it.on("n4", "vouch", "site", "tend")
        time.sleep(12)
        report.check("pushed: the question stays on record while the server of the asking node is down (P6-A1)",
                     "confirming" in cib("crm_config"))
        report.check("pushed: the status warns of the unfinished confirmation", it.becomes(lambda: sites.says(it, "n4", "is unfinished")))
        it.on("n4", "crm_standby", "--node", "n3", "--delete")
        it.wait_for("n3 is a standby", lambda: it.sql("n3", "select pg_is_in_recovery()") == "t")
        it.run("wait", "idle")
        it.on("n3", "cp", "-p", sites.STATE + "journal", "/tmp/journal")

    with small_sites("pushed") as it:
        returns_during_removal(report, it)
        commit(it, A, "at-a", 50)
        sites.has_reached(it, A + B)
        sites.power(it, "off", *A)
        cib_save(it, "n3", "before")
        if not pushed_before_the_claim(report, it):
            return
        it.wait_for("n4 has reported since the push", lambda: said(it, "n3", "site", "lost", "a", "--dry-run")[0] == 0)
        admin_epoch = cib_version(it, "n3")[0]
        it.on("n3", "cibadmin", "--create", "--scope", "constraints", "--xml-text",
              '<rsc_location id="later" rsc="pgsql-clone"><rule id="later-rule" role="Promoted" score="-INFINITY">'
              '<expression id="later-any" attribute="#uname" operation="defined"/></rule></rsc_location>')
        done = signing.sign(it, "n3", "vouch --timeout=15 site lost a", "a", meanwhile=server_stops)
        report.check("pushed: the loss is confirmed, and no node is promoted yet",
                     "taken-loss" in cib("crm_config") and "confirming" not in cib("crm_config") and not it.promoted(), done.stdout)
        report.check("pushed: the take-over raises admin_epoch, so that a node detects an older CIB (P6-A1)",
                     cib_version(it, "n4")[0] > admin_epoch + 2)  # The prompt raises it twice.
        # A standby without a primary journals the grants when it starts.
        it.on("n3", "crm_standby", "--node", "n4", "--update", "on")
        it.wait_for("the server on n4 is stopped", lambda: not it.runs("n4"))
        it.on("n3", "crm_standby", "--node", "n4", "--delete")
        it.wait_for("n4 is a standby", lambda: it.sql("n4", "select pg_is_in_recovery()") == "t")
        it.run("wait", "idle")
        it.wait_for("n4 has journalled the take-over", lambda: it.on("n4", "grep", "-q", "taken-loss", sites.STATE + "journal"))
        it.on("n3", "sh", "-c", "cibadmin --force --replace --scope configuration --xml-file /tmp/before.xml && "
              "cp -p /tmp/journal %sjournal" % sites.STATE)
        if not report.check("pushed: n3 learns of its take-over from n4, and may be promoted",
                            it.becomes(lambda: it.promoted() or said(it, "n3", "check")[0] == 0), said(it, "n3", "status")[1]):
            return
        # Pacemaker may have asked before the grant was back. The status then advises this command.
        if not it.promoted():
            it.on("n3", "crm_resource", "--cleanup", "--resource", "pgsql")
        report.check("pushed: the new primary has the commits of site a (P6-S1)", rows(it, writer(it, B), "at-a") == 50)


def cib_save(it: Lab, node: str, name: str) -> None:
    it.on(node, "sh", "-c", "cibadmin --query --scope configuration >/tmp/%s.xml" % name)


def cib_push(it: Lab, node: str, name: str) -> None:
    it.on(node, "cibadmin", "--force", "--replace", "--scope", "configuration", "--xml-file", "/tmp/%s.xml" % name)


def properties(it: Lab, node: str) -> str:
    return str(it.on(node, "cibadmin", "--query", "--scope", "crm_config").stdout)


def lost_with_stall(it: Lab, where: str, meanwhile: typing.Callable[[], None]) -> str:
    """Runs `vouch site lost` on n3, which stalls at that call. Returns its output."""
    with open(stops.library(), "rb") as library:
        it.put("n3", "/tmp/stop_at.so", library.read())
    stops.arm(it, "n3", where)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        command = pool.submit(signing.sign, it, "n3", "LD_PRELOAD=/tmp/stop_at.so vouch --timeout=15 site lost a", "a")
        it.wait_for("the command stalls", lambda: command.done() or stops.stopped(it, ["n3"]))
        if command.done():
            raise Failed("the command did not stall: " + command.result().stdout)
        stops.disarm(it, "n3")
        meanwhile()
        stops.go_on(it, "n3")
        return " ".join(command.result().stdout.split())


def revived(report: Report) -> None:
    """A CIB that was saved during `vouch site lost` is pushed after another CIB has ended the confirmation."""
    def prompt_returns() -> None:
        cib_save(it, "n3", "during")
        cib_push(it, "n3", "before")
        said(it, "n4", "site", "move", "b", "--dry-run")
        cib_push(it, "n3", "during")

    def grant_is_lost() -> None:
        cib_save(it, "n3", "during")
        cib_push(it, "n3", "before")
        it.on("n3", "sh", "-c", "kill -KILL $(cat %s/here)" % stops.PLACE)

    with small_sites("revived") as it:
        sites.power(it, "off", *A)
        cib_save(it, "n3", "before")
        text = lost_with_stall(it, "rename losses", prompt_returns)
        if not report.check("revived: a prompt that a push brings back claims nothing (P6-A1)",
                            "has replaced its record" in text and "taken-loss" not in properties(it, "n4"), text):
            return
        it.wait_for("a new confirmation is possible", lambda: said(it, "n3", "site", "lost", "a", "--dry-run")[0] == 0)
        # A round on n4 would journal the grant.
        it.on("n4", "sh", "-c", "flock %ssite-lock sh -c 'touch /tmp/held; while test -e /tmp/held; do sleep 1; done' >/dev/null 2>&1 &"
              % sites.STATE)
        it.wait_for("n4 runs no round", lambda: it.on("n4", "test", "-e", "/tmp/held"))
        lost_with_stall(it, 'rename losses\n"outcome":"disowned"', grant_is_lost)
        it.on("n4", "rm", "/tmp/held")
        it.on("n3", "grep", "-q", "taken-loss", "/tmp/during.xml")
        sites.power(it, "on", *A)
        primary = commit(it, A, "at-a", 100)
        cib_push(it, "n3", "during")
        report.check("revived: a grant that a push brings back permits no promotion (P6-A1)",
                     all(said(it, node, "check")[0] == 1 for node in B))
        report.check("revived: the grant and its prompt are removed", it.becomes(lambda: not re.search("taken-loss|confirming", properties(it, "n4"))))
        report.check("revived: site a keeps the only primary (P6-A1)", not has_yielded(it, "n1") and
                     [node for node in A + B if it.sql(node, "select pg_is_in_recovery()") == "f"] == [primary])


def lost_after_removal(report: Report) -> None:
    with small_sites("removed") as it:
        it.run("cut-line")
        cib_save(it, "n1", "before")
        it.on("n1", "vouch", "site", "remove", "b", "--yes", timeout=200)
        cib_push(it, "n1", "before")
        report.check("removed: each node warns, although an older CIB was pushed",
                     it.becomes(lambda: all(sites.says(it, node, "vouch site forget b") for node in A)))
        sites.power(it, "off", *A)
        it.run("heal")
        confirm(it, B, "a")
        primary = commit(it, B, "at-b", 100)
        promotions = "grep -c 'selected new timeline' /var/log/postgresql/vouch.log; true"
        sites.power(it, "on", *A)
        before = [it.on(node, "sh", "-c", promotions).stdout for node in A]
        it.wait_for("site a has heard of site b", lambda: it.promoted() in A or has_yielded(it, "n1"))
        report.check("removed: site a promotes no node after the removed site has taken over (P6-A1)",
                     it.promoted() == primary and int(it.on(primary, "sh", "-c", promotions).stdout) > 0 and
                     before == [it.on(node, "sh", "-c", promotions).stdout for node in A])

        sites.power(it, "off", *A)
        report.check("removed: a site that is not removed cannot be forgotten", said(it, primary, "site", "forget", "a", "--yes")[0] == 1)
        it.on(primary, "vouch", "site", "remove", "a", "--yes", timeout=200)
        it.wait_for("each node warns", lambda: all(sites.says(it, node, "vouch site forget a") for node in B))
        for node in B:
            code, text = said(it, node, "site", "remove", "a", "--yes")
            report.check("removed: the repeated removal is done on " + node, code == 0 and "only one site" in text, text)
        sites.power(it, "off", *B)
        sites.power(it, "on", *B)
        report.check("removed: a cold start does not wait for the removed site", rows(it, writer(it, B), "at-b") == 100)
        code, text = said(it, "n4", "site", "forget", "a", "--yes")
        report.check("removed: vouch site forget ends the warning", code == 0 and it.becomes(
            lambda: not any(sites.says(it, node, "was removed") for node in B)), text)
        for node in B:
            code, text = said(it, node, "site", "forget", "a", "--yes")
            report.check("removed: the repeated command is done on " + node, code == 0 and "Nothing was changed" in text, text)


def both_remove(report: Report) -> None:
    with small_sites("both") as it:
        it.run("cut-line")
        it.on("n1", "vouch", "site", "remove", "b", "--yes", timeout=200)
        it.wait_for("n2 knows of the removal", lambda: sites.says(it, "n2", "vouch site forget b"))
        sites.power(it, "off", *A)
        it.run("heal")
        confirm(it, B, "a")
        primary = writer(it, B)
        it.on(primary, "vouch", "site", "remove", "a", "--yes", timeout=200)
        it.wait_for("each node warns", lambda: all(sites.says(it, node, "vouch site forget a") for node in B))
        # Unlike the lines of vouch setup, the lab's own line admits the whole subnet.
        for node in B:
            it.on(node, "sed", "-i", "1i host all all 10.86.0.11/32 reject\\nhost all all 10.86.0.12/32 reject", it.sql(node, "show hba_file"))
            it.sql(node, "select pg_reload_conf()")
        sites.power(it, "on", *A)
        it.wait_for("site a has queried site b", lambda: it.promoted() in A or sites.says(it, "n1", "Site b is not powered off"))
        all_run(it, A)
        report.check("both: a removed site that rejects the login is not off (P6-A1)",
                     all(said(it, node, "check")[0] == 1 for node in A) and it.promoted() == primary, said(it, "n1", "status")[1])


def beside_reinstalled(report: Report) -> None:
    """n5 misses the take-over, and then has quorum with a node that has forgotten it. Site a has not heard of it either."""
    with small_sites("forgot", (*B, "n5")) as it:
        it.on("n1", "vouch", "--yes", "site", "seal", SEAL, timeout=200)
        seal = it.on("n1", "cat", SEAL).stdout.encode()
        end = "select pg_last_wal_replay_lsn()"
        it.wait_for("site b has the sealed WAL", lambda: len({it.sql(node, end) for node in ("n1", *B, "n5")}) == 1)
        it.run("cut-line")
        sites.power(it, "off", "n5")
        it.put("n3", SEAL, seal)
        it.wait_for("n3 takes over", lambda: said(it, "n3", "site", "take", SEAL)[0] == 0 or it.promoted())
        primary = commit(it, B, "at-b", 200)
        standby = B[1 - B.index(primary)]
        sites.power(it, "off", *B)
        reinstall(it, standby)
        it.run("heal")
        sites.power(it, "on", standby, "n5")
        all_run(it, ("n5",))
        for node in ("n5", "n1", "n5"):
            said(it, node, "site", "tend")
        it.put("n5", SEAL, seal)
        code, text = said(it, "n5", "site", "take", SEAL)
        if not report.check("reinstalled: rule 763 vetoes the second use of the seal (P6-S1)", code == 1 and "rule 763" in text,
                            "%s; n5 has %d of 200" % (text, rows(it, "n5", "at-b"))):
            return
        text = said(it, "n5", "status")[1]
        report.check("reinstalled: the status names the remedy", "Start Pacemaker on all nodes of site b" in text, text)
        sites.power(it, "off", *A)
        before = cib_version(it, "n5")[0]
        done = signing.answer(it, "n5", "vouch site lost a", {b"this site's name: ": "no"})
        report.check("reinstalled: a loss at this site needs its own confirmation, before admin_epoch is raised",
                     "did not enter 'b'" in done.stdout and cib_version(it, "n5")[0] == before, done.stdout)
        sites.power(it, "on", primary, *A)
        report.check("reinstalled: the last primary returns with the take-over and its commits", it.becomes(
            lambda: not sites.status(it, "n5")["site"]["follows"] and rows(it, primary, "at-b") == 200))


def cold_start(report: Report) -> None:
    """The nodes of a standby site are witnesses. Those that are not can continue with a confirmation."""
    with small_sites("cold") as it:
        commit(it, A, "at-a", 100)
        sites.power(it, "off", *A, *B)
        sites.power(it, "on", *A, *B)
        report.check("cold: the primary site continues without an operator", rows(it, writer(it, A), "at-a") == 100)
        sites.has_reached(it, B)
        sites.power(it, "off", *A)
        sites.power(it, "off", *B)
        os.remove(disk(it, "n4", "var-lib-vouch") + "/pgsql/seen")
        sites.power(it, "on", *B)
        all_run(it, B)
        it.wait_for("n3 can take over", lambda: said(it, "n3", "site", "lost", "a", "--dry-run")[0] == 0)
        done = signing.answer(it, "n3", "vouch site lost a --reason=flood", {b"this site's name: ": "b", b"the name of the lost ": "a"})
        report.check("cold: an operator can waive rule 763", done.returncode == 0 and "this site's name" in done.stdout and
                     rows(it, writer(it, B), "at-a") == 100, done.stdout)


def life(it: Lab, node: str) -> list[str]:
    """Returns the run of Pacemaker in which the node was last verified."""
    return re.findall(r'"life":"([^"]*)"', it.on(node, "cat", sites.STATE + "/seen").stdout)


def unverified(report: Report) -> None:
    """The restarted nodes of a standby site count only as the kernel judges them. Site a needs their notices after each restart."""
    with small_sites("unverified", (*B, "n5")) as it:
        commit(it, A, "at-a", 100)
        before = {node: life(it, node) for node in B}
        sites.power(it, "off", *A, *B, "n5")
        sites.power(it, "on", *A, *B)
        report.check("unverified: a restart of all nodes needs no third member", rows(it, writer(it, A), "at-a") == 100)
        for node in B:
            it.wait_for(node + " is verified", lambda node=node: said(it, node, "site", "tend")[0] == 0 and
                        life(it, node) != before[node])
        sites.power(it, "off", *A)
        pacemaker_stop(it, "n4")
        pacemaker_start(it, "n4")
        all_run(it, B)
        report.check("unverified: one verified node is too few (P6-S1)",
                     it.becomes(lambda: sites.says(it, "n3", "Start Pacemaker on all nodes of site b")), said(it, "n3", "status")[1])
        sites.power(it, "on", "n5", *A)
        report.check("unverified: all members together are enough", rows(it, writer(it, A), "at-a") == 100)


def shows_failed_promotion(it: Lab, node: str) -> bool:
    return 'pgsql_last_failure_0" operation_key="pgsql_promote_0' in it.on(node, "cibadmin", "--query", "--scope", "status").stdout


@contextlib.contextmanager
def before_notifications(it: Lab, node: str, command: str) -> typing.Iterator[None]:
    it.put(node, "/tmp/wrapper", ('#!/bin/sh\n[ "$1" != notify ] || { %s; }\nexec /tmp/agent "$@"\n' % command).encode(), "755")
    it.on(node, "sh", "-c", 'cp -n "$0" /tmp/agent; mount --bind /tmp/wrapper "$0"', "/" + stops.AGENT)
    yield
    it.on(node, "umount", "--lazy", "/" + stops.AGENT)


def fail_promotion(it: Lab) -> None:
    """Without its notification, n4 cannot decline, so Pacemaker requests the promotion and records the veto."""
    def has_failed() -> bool:
        it.on("n4", "crm_attribute", "--lifetime", "reboot", "--node", "n4", "--name", "master-pgsql", "--update", "1000")
        return shows_failed_promotion(it, "n4")

    with before_notifications(it, "n4", "exit 0"):
        it.wait_for("Pacemaker has recorded the veto", has_failed)


def after_a_reload(report: Report) -> None:
    """A slow notification prolongs the time in which Pacemaker takes the reloaded primary for a standby."""
    with small_sites("reload") as it:
        for primary, timeout, words in ("n1", "4s", ("switchover", "n2")), ("n2", "5s", ("site", "seal", SEAL)):
            it.on(primary, "crm_resource", "--wait", timeout=300)
            with before_notifications(it, primary, "mkdir /tmp/held && sleep 12"):
                it.on(primary, "crm_resource", "--resource", "pgsql", "--set-parameter", "probe_timeout", "--parameter-value", timeout)
                it.wait_for("the notification runs", lambda node=primary: it.on(node, "test", "-d", "/tmp/held"))
            code, text = said(it, primary, "--yes", *words)
            report.check("reload: vouch %s waits until the primary is shown as promoted" % words[0],
                         code == 0 and not shows_failed_promotion(it, primary), text)
        fail_promotion(it)
        report.check("reload: a standby site cleans up a failed promotion", it.becomes(lambda: not shows_failed_promotion(it, "n4")))


def after_a_failed_promotion(report: Report, it: Lab) -> None:
    fail_promotion(it)
    started = it.sql("n1", "select pg_postmaster_start_time()")
    code, text = said(it, "n1", "site", "move", "b", "--yes")
    report.check("failed: the move is refused, and the primary keeps running", code == 1 and it.promoted() == "n1" and
                 it.sql("n1", "select pg_postmaster_start_time()") == started, text)
    advice = re.search(r"On (n\d), run: (crm_resource --cleanup --resource pgsql)", text)
    if not advice:
        raise Failed("the refusal names no command: " + text)
    it.on(advice.group(1), *advice.group(2).split())


def hindered_move(report: Report) -> None:
    with small_sites("hindered") as it:
        after_a_failed_promotion(report, it)
        commit(it, A, "at-a", 100)
        cib_save(it, "n1", "before")
        it.on("n1", "vouch", "--yes", "site", "seal", SEAL, timeout=200)
        it.wait_for("n2 has journalled the hand-over", lambda: it.on("n2", "grep", "-q", "ceded-file", sites.STATE + "journal"))
        cib_push(it, "n1", "before")
        it.on("n2", "crm_standby", "--node", "n1", "--update", "on")
        it.wait_for("the server on n1 is stopped", lambda: not it.runs("n1"))
        with concurrent.futures.ThreadPoolExecutor() as pool:
            move = pool.submit(said, it, "n3", "site", "move", "b", "--yes")
            report.check("seal: both sites report where the seal is", it.becomes(
                lambda: all(sites.says(it, node, "Only the last primary of site a") for node in ("n2", "n3"))))
            it.on("n2", "crm_standby", "--node", "n1", "--delete")
            code, text = move.result()
        report.check("seal: the move finishes with the seal in the journal (P6-S1)", code == 0 and rows(it, writer(it, B), "at-a") == 100, text)


def beside_voters(report: Report) -> None:
    """Two of three nodes would not hear of the move, and would later promote a standby beside the other site's primary."""
    with lab("voters", "--frugal", "--nodes", "5", "--second-site", "2", "--passwords") as it:
        it.wait_for("both standbys stream", lambda: it.streaming("n1") == 2)
        for node in ("n2", "n3"):
            it.on(node, "sh", "-c", "(cd %s; for i in $(seq 40); do sleep 2; test -e sites || %s; done) >/dev/null 2>&1 &"
                  % (sites.STATE, advisory.MINUTE_END))
        token = fresh.scripted(it, "n1", "site", "add", "b", "n4=10.86.0.14", "n5=10.86.0.15")["word"]
        for node in ("n4", "n5"):
            fresh.scripted(it, node, "join", "n1=10.86.0.11", "--token-file=-", secret=token)
        sites.has_reached(it, ("n1", "n2", "n3", "n4", "n5"))
        for node in ("n2", "n3"):
            pacemaker_stop(it, node)
        it.run("wait", "idle")
        code, text = said(it, "n1", "site", "move", "b", "--yes")
        report.check("voters: rule 710 vetoes the move (P6-A1)", code != 0 and "rule 710" in text, text)
        report.check("voters: n1 stays the primary", it.sql("n1", "select pg_is_in_recovery()") == "f")
        pacemaker_start(it, "n2")
        it.wait_for("n2 streams", lambda: it.streaming("n1") >= 1 and it.on("n2", "pidof", "postgres"))
        it.run("wait", "idle")
        code, text = said(it, "n1", "site", "move", "b", "--yes")
        report.check("voters: with Pacemaker on two of three nodes the move is permitted", code == 0, text)


def standby_site_is_ahead(report: Report) -> None:
    """The standby site streams from the primary while n2 is stopped. Then only that site has the newest commits."""
    with small_sites("ahead") as it:
        primary = writer(it, A)
        standby = next(node for node in A if node != primary)
        it.on(primary, "vouch", "--yes", "contract", "set", "--k=0", timeout=300)
        it.wait_for("the standby streams", lambda: it.promoted() == primary and it.streaming(primary) >= 1)
        it.on(primary, "crm_standby", "--node", standby, "--update", "on")
        it.wait_for("the standby is stopped", lambda: not it.runs(standby))
        it.sql(primary, "insert into t values ('late')")
        it.wait_for("site b has the commit", lambda: all(rows(it, node, "late") == 1 for node in B))
        it.run("power", "off", primary)
        it.on(standby, "crm_standby", "--node", standby, "--delete")
        it.wait_for("the promotion is vetoed", lambda: "not promoted" in it.on(standby, "crm_mon", "-1").stdout)
        text = " ".join(said(it, standby, "accept-loss", "--dry-run")[1].split())
        report.check("ahead: the plan of accept-loss names the other site", "at site b has MORE WAL" in text and
                     "vouch site lost a" in text, text)


if __name__ == "__main__":
    sys.exit(main({"sealed_before_heard": sealed_before_heard, "each_in_turn": each_in_turn, "meets_a_primary": meets_a_primary,
                   "pushed_after_a_loss": pushed_after_a_loss, "beside_voters": beside_voters, "revived": revived,
                   "lost_after_removal": lost_after_removal, "hindered_move": hindered_move, "both_remove": both_remove,
                   "beside_reinstalled": beside_reinstalled, "cold_start": cold_start, "standby_site_is_ahead": standby_site_is_ahead,
                   "after_a_reload": after_a_reload, "unverified": unverified}))
