#!/usr/bin/python3
# SPDX-License-Identifier: GPL-2.0-or-later
"""P6-S1, P6-A1: a cluster of release 0.4.0 is upgraded node by node, under load, with a failover while nodes of both
releases run and one after it. Only what users see is looked at: who is promoted, who streams, and that nothing is lost."""
import os
import sys

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
from labtest import main  # noqa: E402
from rolling import upgraded  # noqa: E402


if __name__ == "__main__":
    sys.exit(main({"upgraded": upgraded}))
