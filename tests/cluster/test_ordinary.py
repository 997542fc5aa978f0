#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""Some ordinary commands that would spoil a failover: `vouch doctor` warns beforehand (P6-O2), or the agent copes, and then a
switchover and a failover lose nothing (P6-S1). `tests/campaign ordinary` has all of them."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import trial_steps  # noqa: E402
import trials_campaign  # noqa: E402
import weeks_judge  # noqa: E402
from labtest import PATIENCE_S  # noqa: E402

NAMES = ("standby-signal-removed", "hba-typo", "hba-without-replication", "vouch-nologin", "wal-level-minimal", "ban-all-successors")

if __name__ == "__main__":
    # How long it takes is the campaign's verdict, not this test's.
    weeks_judge.GRACE_S = trial_steps.PATIENCE_S = PATIENCE_S
    sys.exit(trials_campaign.main(["ordinary", *NAMES, "--together=%d" % len(NAMES)]))
