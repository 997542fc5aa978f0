# SPDX-License-Identifier: GPL-2.0-or-later
"""What tests/simulator/syncs uses for a kind of write that random schedules may not find."""
from fixes import Change, returns

# A semicolon ends a line of the script.
WRITTEN = {
    "file:AUTHORIZATION": "set manager=none;after 0 vouch n2 authorize n2 --reason=test",
    "file:AWAITED": "after 0 replay-long n2 value=999;after 200000 report n2",
    "file:CHECKSUMS": "after 0 checksum-failure n2;after 70000 report n2",
    "file:JOURNAL": "after 0 journals-limited n1 value=20;after 0 switchover n2",
    "record:alert": "after 0 alert n2;after 70000 report n2",
    # The recovery of an attempt without a transition appends nothing after the outcome.
    "record:outcome": "after 0 maintenance n1;after 500 request-promote n2;at promote first.sync 1 kill here;"
                      "after 1000 request-action n2 value=3;after 3000 request-action n2 value=2",
    "journal-open": "after 0 power-off n1;at promote first.write 1 kill here",
    "wal": "set k=0;after 0 server-crash-unflushed n1;at demote first.result 1 blackout n1 for=1000;recover",
}

# Only commands that are not simulated write these files. They use the function that stores every file of one line, and the
# event state-file-stored calls that function for the file's row.
STORED = ("file:ADDRESSES file:UPGRADE file:JOINING file:LEAVE file:GUARDED file:SITES file:SITE_REMOVED file:SITE_SURE file:SITE_HEARD "
          "file:SITE_SEEN file:SITE_LEAVING file:PREVIOUS_DIRECTORY file:REJOIN_KEPT").split()

FILES = "lib/common/file_system.c"
RETENTION = "lib/engines/postgresql/archive/pg_retention.c"
CONTENTS = Change(FILES, "new_write", "fsync(fd) != 0", "0")
NAME = Change(FILES, "vouch__path_move", "fsync(fd) != 0", "0")

# These files have other writers. That test of tests/unit/test_durable_files.c must fail with each of the changes.
TESTED = {
    "file:INVITATION": ("a_whole_file_is_durable", [CONTENTS, NAME]),
    "file:INVITATION_FILES": ("a_whole_file_is_durable", [CONTENTS, NAME]),
    "file:SITE_NOTICE": ("a_whole_file_is_durable", [CONTENTS, NAME]),
    "file:STARTED": ("a_replaced_text_is_never_torn", [Change("lib/common/os/paths.c", "vouch__text_replace", "fsync(fd) != 0", "0")]),
    "file:SPARE": ("a_spare_is_durable_before_it_is_used", [
        Change("lib/storage/reserve.c", "vouch__reserve_replace", f"vouch__syscalls->fsync({name}) == 0", "1") for name in ("directory", "fd")]),
    "file:LAYOUT": ("the_layout_is_durable", [CONTENTS, NAME]),
    "file:OWN_FILES": ("saved_local_files_are_durable", [
        Change("lib/commands/layout.c", "layout_save", "vouch__admin_of(config)->tree_sync(", "0 && vouch__admin_of(config)->tree_sync(")]),
    "file:UNARCHIVED": ("unarchived_wal_is_durable", [
        Change(RETENTION, "file_copy", "VOUCH_TRY(vouch__wal_sync(files, draft));", ""), NAME,
        Change(RETENTION, "vouch__pg_last_copies", "vouch__wal_sync(files, it.config->state_dir)", "VOUCH_OK")]),
    "file:DISCARDED": ("discarded_commits_are_durable", [
        returns(FILES, "vouch__folder_sync", "0"),
        Change("lib/commands/rejoin/rejoin_report.c", "folder_finish", "vouch__folder_sync(it->report)", "0")]),
}

ARGUMENTS = {
    "vouch does not sync a lock, because a power failure ends the processes that it concerns.":
        "file:CLOCK_LOCK file:GRANT_LOCK file:LOCK file:WATCHER file:POLICY_LOCK file:SITE_ASKING file:SITE_LOCK",
    "vouch does not sync the advisory entries, on which no verdict depends.": "file:ADVISORY",
    "Nothing reads these files after a reboot.": "file:NEW file:QUEUE",
    "vouch does not sync these logs, which only people and monitoring tools read.": "file:EVENTS file:BLACKBOX",
    "This file is a renamed journal, and has no sync of its own. The creation of the next journal syncs the directory.":
        "file:FORMER_JOURNAL",
    "An alert that is lost before it reaches the journal is missing only from vouch history.": "file:ALERTS",
    "The writer appends and syncs another record before it has any effect. The syncs of this record only keep a torn write from "
    "passing for corruption, which the campaign 'crash' tests.": "record:summary record:request record:decision",
}
ARGUED = {kind: argument for argument, kinds in ARGUMENTS.items() for kind in kinds.split()}
