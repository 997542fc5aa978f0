#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, rule 700: a node that was reinstalled, that only voted, or whose CIB lost a grant is no witness. An earlier primary
is not promoted beside such nodes, and the last primary returns with every commit. A cold start with enough witnesses needs nobody."""
import os
import shutil
import subprocess
import sys
import time

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import advisory  # noqa: E402
import signing  # noqa: E402
from labtest import Failed, lab, main  # noqa: E402
from standbys import disk, pacemaker_start, pacemaker_stop, reinstall  # noqa: E402
from witnessing import NODES, commit, grants, is_stopped, power, returns, roles, rows, standby  # noqa: E402



def ban(it, at, node):
    it.on(at, "crm_resource", "--ban", "--promoted", "--resource", "pgsql-clone", "--node", node)


def unban(it, at):
    it.on(at, "crm_resource", "--clear", "--resource", "pgsql-clone")


def vetoed(report, it, name, old, before, table, missing, has_grant=False):
    """Pacemaker asks the earlier primary, and rule 700 answers. With `has_grant`, that node has stored the later grant in standby
    mode. Then a rule of coverage answers, which is 540 or 560."""
    it.wait_for("%s is asked" % old, lambda: it.promoted() or len(it.decisions(old)) > before)
    time.sleep(5)
    promoted = it.promoted()
    if promoted:
        raise Failed("%s is the primary with %d of the later commits" % (promoted, rows(it, promoted, table)))
    verdict = it.verdict(old)
    if has_grant:
        report.check("%s: the earlier primary has the grant of %s, and is vetoed" % (name, missing),
                     verdict["rule"] in (540, 560) and max(grants(it, old).items())[1][0] == missing, (verdict["why"], grants(it, old)))
    else:
        report.check("%s: rule 700 vetoes the earlier primary, and names %s" % (name, missing),
                     verdict["rule"] == 700 and ": %s " % missing in verdict["why"], verdict["why"])
    # Pacemaker may begin another transition at any time, so the check uses the very status that ended the wait.
    statuses = []
    it.wait_for("Pacemaker is done", lambda: statuses.append(it.on(old, "vouch", "status").stdout) or
                "starting or moving" not in statuses[-1])
    said = statuses[-1]
    report.check("%s: status names %s and the way out" % (name, missing),
                 missing + (" is known to have" if verdict["rule"] == 540 else " may have") in said and "vouch accept-loss" in said, said)
    print("".join("# %s\n" % line for line in said.splitlines()), end="", flush=True)


def cold_start(report, it, name, reason):
    """All lose their power, and one standby stays off."""
    primary, other, off = roles(it)
    commit(it, primary, name, 10)
    power(it, "off", *NODES)
    power(it, "on", primary, other)
    it.wait_for("there is a primary", it.promoted)
    found = [f["reason"] for f in it.verdict(it.promoted())["findings"] if f["rule"] == 700]
    report.check("%s: two of three nodes go on after a power cut" % name,
                 rows(it, it.promoted(), name) == 10 and found == [reason], found)
    power(it, "on", off)


def beside_reinstalled(report, it):
    old, *_ = roles(it)
    before = len(it.decisions(old))
    power(it, "off", old)
    it.wait_for("another node takes over", lambda: it.all_stream(1))
    new = it.promoted()
    third = next(n for n in NODES if n not in (old, new))
    commit(it, new, "later", 500)
    power(it, "off", new, third)
    reinstall(it, third)
    power(it, "on", old, third)
    vetoed(report, it, "reinstalled", old, before, "later", new)
    it.on(old, "vouch", "assert-down", new, "--reason=it is off")
    report.check("reinstalled: an assertion that %s is down changes nothing" % new, it.asked(old)[1].get("rule") == 700)
    returns(report, it, "reinstalled", new, "later", 500)


def needs_majority(report, it, name, candidate, before):
    it.wait_for(candidate + " is asked", lambda: it.promoted() or len(it.decisions(candidate)) > before)
    report.check(name + ": one of three members is not promoted", it.promoted() is None and it.verdict(candidate)["rule"] == 700,
                 it.verdict(candidate)["why"])


def beside_voter(report, it):
    old, new, third = roles(it)
    commit(it, old, "voter", 300)
    before = len(it.decisions(new))
    pacemaker_stop(it, third)
    ban(it, new, new)
    pacemaker_stop(it, old)
    unban(it, new)
    needs_majority(report, it, "voter", new, before)
    pacemaker_start(it, third)
    report.check("voter: a second member ends the veto", it.becomes(lambda: it.promoted() and rows(it, it.promoted(), "voter") == 300))
    pacemaker_start(it, old)


def after_lost_write(report, it):
    """The power goes before the others' CIB is on their disks."""
    old, new, third = roles(it)
    before = len(it.decisions(old))
    ban(it, new, new)
    for node in (third, old):
        standby(it, new, node, True)
        it.wait_for(node + " is stopped", lambda n=node: is_stopped(it, n))
    it.run("wait", "idle")
    for node in (old, third):
        subprocess.run(["cp", "-a", disk(it, node, "var-lib-pacemaker/cib"), disk(it, node, "var-lib-pacemaker/saved")], check=True)
    unban(it, new)
    it.wait_for(new + " takes over", lambda: it.promoted() == new)
    commit(it, new, "lost_write", 300)
    power(it, "off", *NODES)
    for node in (old, third):
        shutil.rmtree(disk(it, node, "var-lib-pacemaker/cib"))
        os.rename(disk(it, node, "var-lib-pacemaker/saved"), disk(it, node, "var-lib-pacemaker/cib"))
    power(it, "on", old, third)
    for node in (old, third):
        it.wait_for(node + " leaves standby mode", lambda n=node: standby(it, old, n, False) is None)
    vetoed(report, it, "lost write", old, before, "lost_write", new, has_grant=True)
    returns(report, it, "lost write", new, "lost_write", 300)
    for node in (old, third):
        standby(it, new, node, False)


def after_lowered_votes(report, it):
    old, new, third = roles(it)
    commit(it, old, "votes", 300)
    before = len(it.decisions(new))
    pacemaker_stop(it, third)
    ban(it, new, new)
    pacemaker_stop(it, old)
    power(it, "off", old, third)
    it.wait_for(new + " has quorum alone", lambda: it.on(new, "corosync-quorumtool", "-e", "1"))
    unban(it, new)
    needs_majority(report, it, "lowered votes", new, before)
    power(it, "on", old, third)
    report.check("lowered votes: the other members end the veto",
                 it.becomes(lambda: it.promoted() and rows(it, it.promoted(), "votes") == 300))


def after_raised_admin_epoch(report, it):
    """A node without quorum still sees the primary write, and its CIB gets a higher version. That CIB wins later."""
    old, new, third = roles(it)
    before = len(it.decisions(old))
    it.on(old, "crm_attribute", "--name", "no-quorum-policy", "--update", "freeze")
    it.run("fencing", "fails", third)
    it.run("isolate", third, "--only", "corosync")
    it.wait_for(third + " has no quorum", lambda: it.on(third, "crm_node", "--quorum", check=False).stdout.strip() == "0")
    it.wait_for("admin_epoch is raised", lambda: it.on(third, "cibadmin", "--modify", "--xml-text", '<cib admin_epoch="500000"/>'))
    # Pacemaker writes admin_epoch to the disk only with another change.
    it.on(third, "crm_attribute", "--name", "cluster-recheck-interval", "--update", "14min")
    it.wait_for("it is on the disk", lambda: it.on(third, "grep", 'admin_epoch="500000"', "/var/lib/pacemaker/cib/cib.xml"))
    it.on(third, "sh", "-c", advisory.MINUTE_END)
    it.run("fencing", "works", third)
    power(it, "off", third)
    it.on(old, "stonith_admin", "--confirm", third)
    it.run("heal", third)
    standby(it, new, old, True)
    it.wait_for(new + " takes over", lambda: it.promoted() == new)
    commit(it, new, "raised", 300)
    power(it, "off", new)
    power(it, "on", third)
    vetoed(report, it, "admin_epoch", old, before, "raised", new, has_grant=True)
    returns(report, it, "admin_epoch", new, "raised", 300)


def synchronous(report):
    with lab("ws", "--frugal") as it:
        cold_start(report, it, "synchronous", "WITNESS_MAJORITY")
        beside_reinstalled(report, it)


def erased(report):
    """The only other member that hears of a lowered contract is in standby mode, and then loses its CIB."""
    with lab("we", "--frugal") as it:
        primary, off, idle = roles(it)
        before = it.attempts((off, idle))
        standby(it, primary, idle, True)
        it.wait_for(idle + " is stopped", lambda: is_stopped(it, idle))
        pacemaker_stop(it, off)
        power(it, "off", off)
        it.wait_for(off + " has left the ring", lambda: off not in it.on(primary, "corosync-quorumtool", "-l").stdout)
        it.run("wait", "idle")
        it.contract_set(primary, "--k=0", "--reason=alone")
        commit(it, primary, "alone", 100)
        it.run("wait", "idle")
        power(it, "off", primary, idle)
        subprocess.run(["find", disk(it, idle, "var-lib-pacemaker/cib"), "-mindepth", "1", "-delete"], check=True)
        power(it, "on", off, idle)
        it.wait_for(idle + " leaves standby mode", lambda: standby(it, off, idle, False) is None)
        it.wait_for("a standby is asked", lambda: it.promoted() or it.attempts((off, idle)) > before)
        time.sleep(10)
        if report.check("erased: no standby is promoted without the commits", it.promoted() is None, it.promoted()):
            returns(report, it, "erased", primary, "alone", 100)


def raised(report):
    with lab("wr", "--frugal", "--sync-k", "0") as it:
        after_raised_admin_epoch(report, it)


def asynchronous(report):
    with lab("wa", "--frugal", "--sync-k", "0") as it:
        beside_voter(report, it)
        after_lost_write(report, it)
        after_lowered_votes(report, it)
        cold_start(report, it, "asynchronous", "WITNESS_MAJORITY")


def pair(report):
    """The node that went on alone is reinstalled. Its commits are gone, and only an operator may accept that."""
    with lab("wp", "--frugal", "--nodes", "2") as it:
        old, new = roles(it)
        before = len(it.decisions(old))
        power(it, "off", old)
        it.wait_for(new + " takes over", lambda: it.promoted() == new)
        it.run("wait", "idle")
        it.contract_set(new, "--k=0", "--reason=alone")
        commit(it, new, "alone", 100)
        power(it, "off", new)
        reinstall(it, new)
        power(it, "on", old, new)
        vetoed(report, it, "pair", old, before, "alone", new)
        done = signing.sign(it, old, "vouch accept-loss", new)
        report.check("pair: vouch accept-loss is the way out", done.returncode == 0 and it.becomes(lambda: it.promoted() == old),
                     done.stdout)


def survivor(report):
    """The manual's steps for one of two nodes that has restarted while its peer is lost."""
    conf = "/etc/corosync/corosync.conf"
    with lab("wv", "--frugal", "--nodes", "2") as it:
        lost, left = roles(it)
        commit(it, lost, "before", 100)
        power(it, "off", lost)
        it.wait_for(left + " takes over", lambda: it.promoted() == left)
        power(it, "off", left)
        power(it, "on", left)
        it.wait_for("the quorum is unblocked", lambda: it.on(left, "corosync-cmapctl", "-s", "quorum.cancel_wait_for_all", "u8", "1"))
        it.wait_for("the standby runs", lambda: it.sql(left, "select pg_is_in_recovery()") == "t")
        report.check("survivor: status refers to the manual", it.becomes(lambda: "fencing.md" in it.on(left, "vouch", "status").stdout))

        it.on(left, "cp", conf, "/var/lib/corosync.conf")
        it.on(left, "perl", "-0pi", "-e", r"s/node \{\s*name: %s.*?\}//s; s/(two_node|expected_votes):[^\n]*//g" % lost, conf)
        power(it, "off", left)
        power(it, "on", left)
        it.wait_for("the loss can be accepted", lambda: it.on(left, "vouch", "accept-loss", "--dry-run"))
        report.check("survivor: no promotion without a confirmation (P6-S1)", it.promoted() is None)
        done = signing.sign(it, left, "vouch accept-loss", lost)
        if not report.check("survivor: vouch accept-loss promotes it", done.returncode == 0 and it.promoted() == left, done.stdout):
            return
        it.run("wait", "idle")
        it.contract_set(left, "--k=0", "--reason=alone")
        commit(it, left, "alone", 100)

        it.on(left, "cp", "/var/lib/corosync.conf", conf)
        power(it, "off", left)
        power(it, "on", left, lost)
        report.check("survivor: the peer returns as a standby, and has every commit", it.becomes(
            lambda: it.promoted() == left and rows(it, lost, "before") + rows(it, lost, "alone") == 200))


def minority(report):
    """A contract that is lowered on one of three members cannot be known to the others, so status warns."""
    warning = "may not know of the newest promotion"
    with lab("wm", "--frugal") as it:
        primary, *others = roles(it)
        report.check("minority: no warning while all are online", warning not in it.on(primary, "vouch", "status").stdout)
        it.on(primary, "crm_attribute", "--name", "no-quorum-policy", "--update", "freeze")
        power(it, "off", *others)
        it.wait_for(primary + " has quorum alone", lambda: it.on(primary, "corosync-quorumtool", "-e", "1"))
        it.wait_for("both were fenced", lambda: "OFFLINE: [ %s ]" % " ".join(others) in it.on(primary, "crm_mon", "-1").stdout)
        it.wait_for("the standbys are given up", lambda: it.sql(primary, "select count(*) from pg_stat_replication") == "0")
        done = it.on(primary, "vouch", "--yes", "contract", "set", "--k=0", "--reason=alone", check=False, timeout=150)
        report.check("minority: the contract is not lowered while a majority could miss that (P6-S1)",
                     done.returncode != 0 and "vouch assert-down " + others[0] in done.stderr, done.stdout + done.stderr)
        for other in others:
            it.on(primary, "vouch", "assert-down", other, "--reason=unplugged")
        it.contract_set(primary, "--k=0", "--reason=alone")
        said = " ".join(it.on(primary, "vouch", "status").stdout.split())
        report.check("minority: status warns", warning in said, said)
        power(it, "on", others[0])
        report.check("minority: the warning ends when a second member is online", it.becomes(
            lambda: warning not in " ".join(it.on(primary, "vouch", "status").stdout.split())))


if __name__ == "__main__":
    sys.exit(main({"synchronous": synchronous, "asynchronous": asynchronous, "erased": erased, "raised": raised,
                   "pair": pair, "survivor": survivor, "minority": minority}))
