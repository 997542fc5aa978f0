# SPDX-License-Identifier: GPL-2.0-or-later
"""The existing databases on which vouch is installed. Trials with the same one share a lab."""
from existing import Server

TUNED = Server("tuned", initdb=("--allow-group-access",))
BUSY = Server("busy")
ELSEWHERE = Server("elsewhere", name="shop", port=5433, data="/var/lib/pgdata")
LEGACY = Server("legacy", locale="C", initdb=("--encoding=LATIN1", "--data-checksums", "--wal-segsize=4"), is_upgraded=True)
