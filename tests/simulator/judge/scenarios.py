# SPDX-License-Identifier: GPL-2.0-or-later
"""Scripts for situations that random schedules seldom reach. Each runs with many seeds, and a semicolon ends a line."""
import re
from pathlib import Path

REGRESSIONS = Path(__file__).resolve().parents[1] / "regressions"

PAIR = "nodes 2; set k=1; "
THREE = "nodes 3; set k=1; "
FIVE = "nodes 5; set k=2; "
# Only the script requests actions from here on. The values 1 to 4 of request-action are demote, start, stop and monitor.
FROZEN = "after 0 maintenance n1; "
# The primary keeps running without its cluster stack, and its fence device only pauses it.
SUSPENDED = THREE + "after 0 fencing-pauses n1; after 0 corosync-kill n1; after 0 pause n1; "
# The primary has sealed its WAL, and runs as a standby.
DEMOTED = FROZEN + "after 500 request-action n1 value=1; "
FENCED = FROZEN + "after 500 power-off n1; after 9000 fence n1 n2; "

FOR_THE_JUDGE = {
    "forgotten-raise": THREE + """set server_module=on; after 0 cib-unwritten n1 value=2; after 0 contract-set n1 value=2
        after 1500 blackout n1 value=1 for=1000; after 40000 assert-down n2; after 3000 check n2""",
    "watchdog": THREE + "set watchdog=accept; after 0 fence-device n1 value=2; after 30000 power-off n1",
    "refused-watchdog": THREE + "after 0 fence-device n1 value=2; after 30000 power-off n1",
    "checksums": THREE + "after 0 checksum-failure n2; after 0 power-off n1",
    "first-k": THREE + "after 0 vouch n1 contract set --yes --k=1 --method=first; settled cut n2 n3 value=2; after 0 power-off n1",
    "fenced-again": THREE + FROZEN + """after 500 power-off n1; after 9000 fence n1 n2; after 4000 fencing-fails n1
        after 0 fence n1 n3; after 0 check n2; after 4000 check n2; after 2000 fence n1 n2; after 4000 check n2""",
    "edited-during-check": THREE + FROZEN + "after 500 power-off n1; after 9000 fence n1 n2; after 5000 check n2; at check engine. 3 cib-edit n3"
        + "; at check view_observe 2 cib-edit n3" * 8,
    "cold-start": "nodes 3; set k=0; after 0 blackout n3 value=1 for=1000",
    "sealed-cold-start": "nodes 3; set k=0; after 0 resource-disable n1 for=60000; after 20000 blackout n3 value=1 for=1000",
    "lost-half": PAIR + FROZEN + "after 500 power-off n1; after 9000 assert-down n2; after 3000 check n2",
    "stopped-ahead": THREE + "after 0 stream-lag n2; after 5000 node-standby n3; after 5000 power-off n1",
    "stopped-clone": THREE + """after 0 cut n1 n2 value=2; after 0 cut n1 n3 value=2; after 0 backup-restored n3
        after 25000 node-standby n3; after 5000 power-off n1""",
    "disowned": THREE + FROZEN + """after 500 stream-lag n2; after 0 stream-lag n3; after 0 server-crash n1; after 2000 manual-primary n1; after 3000 request-action n1 value=4
        after 3000 server-crash n1; after 1000 request-action n1 value=3; after 9000 check n2""",
    "later-epoch-disowned": THREE + FROZEN + """after 500 request-action n1 value=1; after 5000 stream-lag n2; after 0 stream-lag n3
        after 0 request-promote n1; after 25000 manual-stop n1; after 2000 manual-primary n1; after 3000 request-action n1 value=4
        after 3000 server-crash n1; after 1000 request-action n1 value=3; after 9000 check n2""",
    "unpinned": THREE + "after 0 cib-unresponsive n1; after 0 server-crash n1; after 0 manual-primary n1; after 30000 power-off n1",
    "holder-rolled-back": THREE + "after 0 snapshot n1; after 70000 resource-disable n1 for=9000; after 0 node-standby n2; after 0 node-standby n3; after 0 rollback n1",
    "holder-restored": "nodes 3; set k=0; after 0 stream-lag n2; after 0 stream-lag n3; after 9000 backup-restored n1",
    "rolled-back-past-clone": THREE + """after 0 snapshot n2; after 0 stream-lag n3; after 0 vouch n2 rejoin --yes --method=copy
        after 100000 power-off n1; after 0 rollback n2""",
    "unreadable-positions": THREE + "after 0 state-file-damaged n2 value=508; after 0 power-off n1",
    "unreadable-after-blackout": """nodes 2; set k=1; after 70000 blackout n1 for=5000; after 0 state-file-damaged n1 value=500
        after 60000 check n1""",
    "timeline-twice": THREE + FROZEN + """after 500 manual-promote n3; after 1000 request-action n3 value=3; after 3000 request-action n1 value=1
        after 5000 request-promote n2; after 25000 request-action n2 value=1; after 5000 request-action n3 value=2""",
    "promoted-after-the-seal": THREE + DEMOTED + """after 5000 manual-promote n3; after 2000 request-action n3 value=3
        after 3000 request-action n3 value=2; after 9000 check n2""",
    "announced": THREE + """after 0 vouch n1 contract set --yes --k=0; after 0 stream-lag n2; after 0 stream-lag n3
        after 9000 blackout n1 value=1 for=1000; after 30000 assert-down n2; after 3000 check n2""",
    "confirmed": THREE + FROZEN + """after 500 power-off n1; after 9000 fencing-confirm n2; after 3000 power-on n1; after 20000 isolate n1""",
    "two-of-five-lost": FIVE + "after 0 power-off n1; after 0 power-off n5",
    "interrupted": THREE + "after 0 power-off n1 for=20000; at promote epoch_write 1 power-off here for=60000",
    "followed-past-other-wal": FIVE + """after 45000 isolate n1 value=2 for=5000; after 0 bulk-load n1; after 500 power-off n1 for=40000
        at promote epoch_write 1 stall here value=300; after 4000 maintenance n3; after 0 power-off here; after 9000 fence here n5
        after 40000 request-action n1 value=2; after 9000 check n4""",
    "replaying": THREE + "after 0 replay-lag n2 value=900; after 5000 server-crash-in-record n1; after 100 power-off n1",
    "beside-voters": THREE + "after 0 pacemaker-stop n2; after 0 pacemaker-stop n3; after 20000 server-crash n1",
    "fenced-and-back": THREE + FROZEN + """after 500 power-off n1; after 9000 fence n1 n2; after 3000 assert-down n2; after 2000 power-on n1
        after 0 isolate n1 value=2; after 20000 request-action n1 value=2""",
    "without-fencing": THREE + "after 0 fencing-disabled n1; after 500 server-crash n1",
    "without-quorum": FIVE + FROZEN + """after 500 request-action n1 value=1; after 5000 corosync-kill n5; after 12000 pacemaker-stop n3
        after 0 pacemaker-stop n4; after 0 fence n5 n1; after 9000 corosync-kill n3; after 0 corosync-kill n4; after 0 power-off n5""",
    "crashed-alone": PAIR + FROZEN + """after 500 power-off n2; after 9000 fence n2 n1; after 4000 server-crash n1; after 500 request-action n1 value=3
        after 3000 request-action n1 value=2; after 5000 power-on n2; after 20000 power-off n2; after 9000 fence n2 n1""",
    "crashed-beside-voter": PAIR + "after 0 pacemaker-stop n2; after 20000 server-crash n1",
    "behind-the-seal": "nodes 3; set k=0; after 0 isolate n2 value=2; after 5000 node-standby n3; after 5000 node-standby n1",
    "recloned": THREE + "after 0 stream-lag n2; after 9000 power-off n1; after 0 backup-restored n3",
    "lowering-announced": "nodes 3; set k=2; after 0 vouch n1 contract set --yes --k=0; at demote any 1 power-off n1",
    "raising-announced": "nodes 3; set k=0; after 0 vouch n1 contract set --yes --k=2; at demote any 1 power-off n1",
    "claim-abandoned": FIVE + "after 0 power-off n1; at promote grant_claim 2 kill here; after 40000 power-off primary",
    "one-of-two-answers": "nodes 4; set k=1; after 0 isolate n4 value=2; after 0 power-off n1",
    "weaker-epoch": PAIR + "set without_standby=continue; after 0 cut n1 n2 value=2; after 90000 power-off n1",
    "void-claim": THREE + FROZEN + """after 500 request-action n1 value=1; after 5000 request-promote n2; at promote grant_claim 2 kill here
        after 1000 request-action n2 value=3; after 3000 request-action n2 value=2; after 5000 request-promote n3
        at promote epoch_write 1 server-crash n3; after 9000 request-action n3 value=3; after 3000 request-action n3 value=2""",
    "stopped-before-epoch": THREE + FROZEN + """after 500 request-action n2 value=3; after 0 request-action n3 value=3
        after 3000 cib-save-and-push n1 for=50000; after 0 request-action n1 value=1; after 5000 request-promote n1; after 30000 server-crash n1
        after 1000 request-action n1 value=3; after 3000 request-action n1 value=2; after 11010 check n1""",
    "standalone": "nodes 3; set k=0; set manager=none; after 0 power-off n3; after 5000 demote-command n1",
    "sealed-beside-voters": THREE + "after 0 pacemaker-stop n2; after 0 pacemaker-stop n3; after 20000 report n1; " + DEMOTED
        + "after 9000 check n1; after 3000 power-off n2; after 0 power-off n3; after 15000 check n1",
    "half-are-voters": "nodes 4; set k=1; after 0 pacemaker-stop n3; after 0 pacemaker-stop n4; after 20000 server-crash n1",
    "replaced-beside-silent": THREE + DEMOTED + "after 5000 isolate n3 value=2; after 0 cib-edit n1 value=700; after 1000 check n1",
    "void-failover": THREE + FENCED + """after 4000 assert-down n2; after 4000 request-promote n2; at promote grant_claim 2 kill here
        after 1000 request-action n2 value=3; after 3000 request-action n2 value=2; after 5000 request-promote n3""",
    # The second claim removes the first one from the CIB, and only the lost node's journal has it.
    "void-claim-unknown": THREE + "after 0 stores-no-grants n1; after 0 stores-no-grants n3; " + DEMOTED + """after 5000 request-promote n2
        at promote grant_claim 2 kill here; after 1000 request-action n2 value=3; after 3000 request-action n2 value=2
        """ * 2 + "after 5000 power-off n2; after 9000 fence n2 n1; after 4000 check n1",
}

FOR_VARIATIONS = {
    "live-change": THREE + "set server_module=on; after 0 contract-set n1 value=2",
    "manually-promoted": THREE + "set rejoin=automatic; after 0 manual-promote n3",
    "diverged-primary": THREE + "set rejoin=automatic; after 0 isolate n1 for=30000",
    "without-epoch-row": THREE + DEMOTED + """after 5000 request-promote n2; at promote epoch_write 1 server-crash n2
        after 9000 request-action n2 value=3; after 3000 request-action n2 value=2; after 5000 check n2""",
    "second-failover": THREE + "after 0 vouch n1 switchover n2 --yes; after 90000 server-crash n2; after 60000 power-off primary",
    **{name: FOR_THE_JUDGE[name] for name in ("forgotten-raise", "weaker-epoch", "sealed-beside-voters", "confirmed", "crashed-alone")},
}

FOR_THE_ORACLE = {
    "resumed": SUSPENDED + "after 0 notifications-lost n1 value=2; at promote engine.promote 1 stall here value=200; after 0 resume n1",
    "followed-again": SUSPENDED + "at promote engine.promote 1 stall here value=600; after 0 resume n1",
    "resumed-during-collection": SUSPENDED + """after 0 notifications-lost n3; after 0 cut n1 n2
        at promote disconnections_observe 1 stall here value=55; after 0 resume n1; after 1800 request-action n3 value=3
        after 0 request-action n3 value=2; after 9000 power-off n1; recover""",
    "false-fencing-then-lowered": re.sub("#.*", "", (REGRESSIONS / "false-fencing-then-lowered").read_text()),
    "reused-epoch-hidden": re.sub("#.*", "", (REGRESSIONS / "reused-epoch-hidden").read_text()),
    "missed-lowering": PAIR + """set without_standby=continue; after 0 cut n1 n2 value=2; at demote any 1 server-crash n1
        at promote grant_claim 1 cib-lag n2; after 5000 power-off n1""",
    "missed-after-seal": "nodes 2; set k=0; " + FROZEN + """after 500 request-action n1 value=1; after 5000 stream-lag n2; after 0 cib-lag n2
        after 0 request-promote n1; after 5000 power-off n1; after 15000 fence n1 n2; after 5000 request-promote n2""",
    "missed-by-former-primary": THREE + """after 0 vouch n1 switchover n2 --yes; at demote any 1 server-crash n1; at promote grant_claim 1 cib-lag n2 value=1
        after 0 stream-lag n1; after 6000 power-off n2; after 0 cut n1 n3 value=2""",
    "missed-failover": THREE + """after 0 power-off n1; at promote grant_claim 1 cib-lag n3; after 6000 power-off n2; after 0 cut n1 n3 value=2
        after 0 power-on n1""",
    "absent-at-lowering": PAIR + """set without_standby=continue; after 0 pacemaker-stop n2 for=100000; after 90000 power-off n1
        after 50000 assert-down n2; after 3000 request-promote n2""",
    "lowered-by-minority": THREE + """set without_standby=continue; after 0 cib-unwritten n1 value=1; after 0 notifications-lost n1 value=1
        after 0 isolate n1 value=2; at promote grant_close 1 report n1; after 500 blackout n1 value=1 for=1000; after 40000 assert-down n2""",
    "diverged-ahead": THREE + """after 0 expect-copies n1; after 0 isolate n1 value=2; after 0 bulk-load n1; after 500 fencing-leaves-off n1
        after 0 power-off n1; after 40000 stream-lag n2; after 0 stream-lag n3; after 0 reconnect n1; after 0 power-on n1""",
    "late-wal": """nodes 4; set k=1; after 0 expect-copies n1; after 0 notifications-lost n4; after 0 node-standby n1
        at promote grant_close 1 stream-lag n2; after 0 stream-lag n3; after 1000 report n1; at any engine.same_log 1 stall here value=100
        after 0 manual-primary n1; after 0 bulk-load n1""",
    "crash-during-cleanup": "nodes 2; set k=0; after 0 fencing-leaves-off n2; after 0 power-off n2; after 30000 report n1; " + FROZEN
        + """after 500 server-crash n1; after 0 refresh n1; after 5000 request-action n1 value=2; after 5000 request-promote n1
        after 20000 expect-commits n1""",
    "raising-would-strand": PAIR + """set without_standby=continue; after 0 cut n1 n2 value=2 for=90000; after 85000 checksum-failure n1
        at demote any 1 checksum-failure n2; at promote any 1 checksum-failure n1; after 15000 expect-commits n1""",
    "rolled-back-behind": THREE + """after 0 snapshot n2; after 90000 stream-lag n3; after 3000 fencing-leaves-off n1; after 0 power-off n1
        after 0 rollback n2; after 40000 request-promote n2""",
    "rolled-back-and-promoted": THREE + """after 0 snapshot n3; after 70000 stream-lag n2; after 9000 report n1; """ + FENCED + """after 4000 rollback n3
        after 15000 request-action n3 value=2; after 5000 manual-promote n3; after 1000 request-action n3 value=3
        after 3000 request-action n3 value=2; after 70000 request-action n2 value=4; after 2000 assert-down n2; after 5000 request-promote n2""",
    "disowned-before-claim": THREE + FROZEN + """after 500 stream-lag n2; after 0 stream-lag n3; after 0 server-crash n1
        after 1000 request-action n1 value=3; after 3000 request-promote n2; at promote grant_claim 1 stall here value=300
        after 0 manual-primary n1; after 5000 request-action n1 value=4; after 2000 server-crash n1""",
    "split-before-claim": PAIR + FENCED + """after 4000 request-promote n2; at promote grant_claim 1 stall here value=600
        after 0 power-on n1; after 9000 isolate n1; after 13000 expect-standby n2""",
}
