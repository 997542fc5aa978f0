#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
# mypy: allow-untyped-calls
"""P6-S1: with two sites, the contract changes without a restart, and each site keeps its own contract."""
import concurrent.futures
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import live  # noqa: E402
import releases  # noqa: E402
import signing  # noqa: E402
import sites  # noqa: E402
from labtest import PG_BIN, Lab, Report, main  # noqa: E402
from live import enforced, install, undisturbed, vouch  # noqa: E402
from pooler import POSTGRES  # noqa: E402
from sites import SITES, named  # noqa: E402
from standbys import started  # noqa: E402

EARLIER = releases.PREVIOUS


def k_set(report: Report, it: Lab, primary: str, k: int) -> None:
    before = started(it, primary)
    text = vouch(it, primary, "contract set --k=%d" % k)
    report.check("%s applies k=%d without a restart" % (primary, k), (enforced(it, primary)[0], started(it, primary)) == (k, before), text)


def move(report: Report, it: Lab, site: str, k: int) -> str:
    vouch(it, it.promoted(), "site move " + site)
    primary = sites.whole(it)
    found = (sites.site_of(primary), enforced(it, primary))
    report.check("site %s takes over with its own contract, k=%d" % (site, k), found == (site, (k, 2)), found)
    return primary


def there_and_back(report: Report) -> None:
    with sites.two_sites("sl", "--stonith-action", "off", *live.MODULE) as it:
        it.run("workload", "start", "--rate", "5")
        with undisturbed(report, it, "site a", "n1", "n2", *SITES["b"]):
            for command, k, standbys in live.CHANGES:
                vouch(it, "n1", command)
                report.check("%s takes effect" % command, enforced(it, "n1") == (k, standbys), enforced(it, "n1"))
                sites.has_reached(it, SITES["b"])
        # The first member takes the seal on the way back. As a standby, it has little time to apply the last change.
        vouch(it, sites.whole(it), "switchover n2")
        k_set(report, it, sites.whole(it), 2)
        primary = move(report, it, "b", 1)
        with undisturbed(report, it, "site b", primary):
            k_set(report, it, primary, 0)
            k_set(report, it, primary, 1)
        it.run("power", "off", primary)
        it.run("wait", "promoted", "--not", primary)
        report.check("a standby of site b takes over", it.promoted() in SITES["b"] and enforced(it, it.promoted()) == (1, 2))
        it.run("power", "on", primary)
        sites.whole(it)
        move(report, it, "a", 2)
        sites.verified(report, it, "there and back")


def pending(report: Report) -> None:
    """A raise is interrupted at its barrier row, when the server already enforces it."""
    with sites.two_sites("sl", *live.MODULE) as it:
        it.run("workload", "start", "--rate", "5")
        locks = " from pg_locks where relation = 'pg_vouch.contract'::regclass and "
        with concurrent.futures.ThreadPoolExecutor() as pool:
            pool.submit(it.on, "n1", *POSTGRES, PG_BIN + "psql", "-Xc", "lock pg_vouch.contract in share mode; select pg_sleep(200)",
                        check=False, timeout=300)
            it.wait_for("the table is locked", lambda: it.sql("n1", "select pid" + locks + "mode = 'ShareLock'"))
            change = pool.submit(sites.said, it, "n1", "contract", "set", "--k=2", "--yes")
            it.wait_for("the command is interrupted",
                        lambda: change.done() or it.sql("n1", "select pg_terminate_backend(pid)" + locks + "not granted"))
            code, text = change.result()
            it.sql("n1", "select pg_terminate_backend(pid)" + locks + "mode = 'ShareLock'")
        report.check("pending: the change is unfinished", code != 0 and "is not complete" in text, text)
        move(report, it, "b", 1)
        k_set(report, it, move(report, it, "a", 2), 1)
        sites.verified(report, it, "pending")


def lost(report: Report) -> None:
    """The contract is lowered while n3 does not stream. Site a later returns without the node that lowered it."""
    with sites.two_sites("sl", *live.MODULE) as it:
        k_set(report, it, "n1", 2)
        it.block("n3", "n1")
        it.wait_for("n3 does not stream", lambda: not it.sql("n1", "select 1 from pg_stat_replication where application_name ~ '^n3'"))
        k_set(report, it, "n1", 1)
        it.unblock("n3")
        sites.whole(it)
        sites.power(it, "off", *SITES["a"])
        signing.sign(it, named(it), "vouch site lost a", "a").check_returncode()
        it.wait_for("site b has a primary", lambda: it.promoted() in SITES["b"])
        k_set(report, it, it.promoted(), 0)
        sites.power(it, "on", "n2", "n3")
        report.check("lost: site a becomes the standby site without n1", it.becomes(
            lambda: "ceded-replaced" in it.on("n2", "cibadmin", "--query", "--scope", "crm_config").stdout), sites.said(it, "n2", "status"))


def earlier_release(report: Report) -> None:
    """Site a is downgraded while its last grant is amended. It then follows a live change of site b, and takes over."""
    if not releases.is_here(EARLIER):
        print("skip earlier_release: this clone lacks commit %s: git fetch --unshallow" % EARLIER, flush=True)
        return
    earlier = releases.stage(EARLIER)
    with sites.two_sites("sl", *live.MODULE) as it:
        it.run("workload", "start", "--rate", "5")
        k_set(report, it, "n1", 2)
        primary = move(report, it, "b", 1)
        for node in SITES["a"]:
            install(it, node, earlier)
        k_set(report, it, primary, 0)
        sites.has_reached(it, sites.NODES)
        move(report, it, "a", 2)
        sites.verified(report, it, "earlier release")


if __name__ == "__main__":
    sys.exit(main({case.__name__: case for case in (there_and_back, pending, lost, earlier_release)}))
