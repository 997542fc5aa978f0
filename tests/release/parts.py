# SPDX-License-Identifier: GPL-2.0-or-later
"""The steps of the release check, in three independent parts. Each part must fit into 100 minutes on two cores."""
from runner import Step

PYTEST = "/usr/bin/python3 -B -m pytest"

# Each test on real nodes, with the commands and the safety mechanisms for which it stands here. Long tests come first.
# If cases follow the test's name, only those run here. Its other cases vary the same mechanism, and are in `tests/run long`.
NODES = {
    "systemd_service cluster": "`reload`, and the distribution's commands",
    "leave": "`leave`",
    "restart": "`restart`",
    "switchover": "`switchover` and `metrics`",
    "two_sites": "`site` and `connection-string`",
    "witnesses synchronous pair": "a reinstalled node, and a cold start",
    "live_contract three": "`contract`, without a restart",
    "unattended steps": "the policies",
    "members": "`member`",
    "acknowledge": "k=2",
    "manual_tasks": "`what-if`, `check` and `explain`",
    "restore restore": "`bootstrap`",
    "rejoin by-rewind by-copy": "`rejoin` and `health`",
    "resume three-during two-during": "a suspended primary",
    "amnesia amnesia machine-set-back": "incarnations, and a rolled-back machine",
    "blocked_commits wal firewall": "a primary that cannot commit",
    "signed_loss machine": "`accept-loss`, and the veto with asynchronous replication",
    "seal found-running": "the seal of a primary that was shut down cleanly",
    "absent_standby patched": "the revocation of an absent standby",
    "interrupted_promotion followed": "a candidate that is lost",
    "catch_up banned": "fetching missing WAL",
    "live_contradiction contradiction": "a false confirmation of a fencing",
    "damaged_records": "vouch's records in the database, after a user has damaged them",
    "adoption": "the adoption of running servers under load",
    "setup": "`setup` and `join`",
    "history": "`history`",
    "archive_gap gap": "the WAL archive after a promotion",
    "storage_errors outage": "a failed fdatasync",
    "receipts policy": "receipts",
    "query_timeout": "a cancelled commit",
    "phantom_reads": "reads from a diverged node",
    "hung_server": "a primary that hangs",
    "power_cut": "a power failure of the primary and its IPMI board",
    "watchdog": "watchdog fencing",
    "guard": "the guard, and `adopt`",
    "fence_devices": "fence devices that are no proof",
    "doctor": "`doctor`",
    "text_order": "collation versions",
    "situations": "`status`",
    "twin": "two timelines with one number",
    "operator_words": "`authorize` and `assert-down`",
    "promote_hook": "`start`, `stop`, `promote`, `demote` and `monitor`",
    "power_off": "a failover; `replay` and `decide`",
    "refusals": "quorum",
    "advised_password": "`password`",
}
UPGRADES = {
    "json_fields": "the JSON of 0.4.0; `files`",
    "upgrade_major major": "`upgrade-postgresql`",
    "upgrade": "a rolling upgrade from 0.4.0",
    "upgrade_rolling": "the server module beside 0.4.0, and the refusal beside 0.3.0",
    "downgrade": "a downgrade",
    "stored_records": "the files of each earlier release",
    "old_program": "programs that were linked against 0.4.0; `rules`",
}
# These unit tests run real servers, and need no cluster.
PLAIN_SERVERS = {"report_program": "`report`"}


def on_nodes(tests: dict[str, str]) -> list[Step]:
    return [Step("cluster/test_" + name, " ".join([PYTEST, "tests/cluster/test_%s.py" % name, *("--case=" + case for case in cases)]))
            for name, *cases in map(str.split, tests)]


def campaign(name: str, arguments: str = "") -> Step:
    return Step("campaign/" + name, "tests/campaign %s %s" % (name, arguments), is_alone=True)


PARTS = {
    "code": [
        *(Step(suite, "tests/run " + suite, is_alone=True, may_skip=("",)) for suite in ("unit", "sanitizers")),
        *(Step(suite, "tests/run " + suite, is_alone=True) for suite in ("analyzer", "cases", "model", "bench", "proofs", "simulator")),
        # With the suite, the simulator runs for about 25 minutes. The empty SEED takes the seeds from the commit's hash.
        campaign("simulate", "SCHEDULES=15000 COVERED=3000 SEED="),
    ],
    "packages": [
        *on_nodes(UPGRADES),
        Step("postgresql/oldest-and-newest", "tests/cluster/majors_campaign.py 14 19"),
        # The part "code" runs the unit tests on Debian 12.
        Step("packages/bookworm", "tests/platform bookworm build packages systemd", is_alone=True),
        # Only this step runs Pacemaker 3, so it may skip nothing but unit tests.
        Step("packages/trixie", "tests/platform trixie", is_alone=True, may_skip=("tests/",)),
        Step("packages/rpm", "contrib/package-rpm", is_alone=True, prints_checks=False),
        Step("packages/distcheck", "make -C build/tree -j$(nproc) distcheck", is_alone=True, prints_checks=False),
    ],
    "nodes": on_nodes(NODES),
}
