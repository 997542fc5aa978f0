# SPDX-License-Identifier: GPL-2.0-or-later
"""Seeded bugs in the code that the simulator replaces. Each has the unit test that must fail, and its change of the product."""
from fixes import Change, returns

COROSYNC = "lib/cluster/pacemaker/ipc/corosync.c"
RECORDS = "lib/cluster/pacemaker/records/"
SETTINGS = "lib/engines/postgresql/server/pg_settings.c"

REPLACED = {
    "part that others may have decided without": ("test_cluster_corosync", [returns(COROSYNC, "vouch__corosync_is_one_of_many", "0")]),
    "quorum device taken for a majority": (
        "test_cluster_corosync", [Change(COROSYNC, "vouch__corosync_is_one_of_many", ": least)", ": few->expected / 2 + 1)")]),
    "grant that the next merge loses": (
        "test_cluster_claim", [Change(RECORDS + "pacemaker_grant.c", "claim_make", "vouch__generation_raise(", "0 && vouch__generation_raise(")]),
    "a replaced CIB is not noticed": ("test_cluster_generation", [returns(RECORDS + "cib_generation.c", "text_read", "1")]),
    "names not by run": ("test_pg_text", [
        Change("lib/engines/postgresql/replication/pg_standby_names.c", "vouch__pg_name_draw", "bytes[i]", "0")]),
    "no slot": ("test_pg_text", [Change(SETTINGS, "vouch__pg_settings_make", "strdup(slot)", 'strdup("")')]),
    "connections of the standby that it was": (
        "test_pg_text", [Change(SETTINGS, "vouch__pg_service_file", "strstr(name, VOUCH_PG_RELAYED) == NULL", "0")]),
}
