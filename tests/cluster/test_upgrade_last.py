#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""As test_upgrade.py, from later releases."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import releases  # noqa: E402
from labtest import main  # noqa: E402
from rolling import upgraded  # noqa: E402

if __name__ == "__main__":
    sys.exit(main({"upgraded": lambda report: upgraded(report, releases.LAST),
                   "before-receipts": lambda report: upgraded(report, releases.WITHOUT_RECEIPTS),
                   "before-majority": lambda report: upgraded(report, releases.WITHOUT_MAJORITY)}))
