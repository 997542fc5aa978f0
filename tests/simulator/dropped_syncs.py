# SPDX-License-Identifier: GPL-2.0-or-later
"""What tests/simulator/syncs uses for a kind of write that random schedules may not find."""

# A semicolon ends a line of the script.
WRITTEN = {
    "file:AUTHORIZATION": "set manager=none;after 0 vouch n2 authorize n2 --reason=test",
    "file:AWAITED": "after 0 replay-long n2 value=999;after 200000 report n2",
    "file:CHECKSUMS": "after 0 checksum-failure n2;after 70000 report n2",
    "file:JOURNAL": "after 0 journals-limited n1 value=20;after 0 switchover n2",
    "record:alert": "after 0 alert n2;after 70000 report n2",
    "journal-open": "after 0 power-off n1;at promote first.write 1 kill here",
    "wal": "set k=0;after 0 server-crash-unflushed n1;at demote first.result 1 blackout n1 for=1000;recover",
}

ARGUMENTS = {
    "vouch does not sync a lock, which ends with its process.":
        "file:CLOCK_LOCK file:GRANT_LOCK file:LOCK file:WATCHER file:POLICY_LOCK file:SITE_ASKING file:SITE_LOCK",
    "vouch does not rely on these files after a reboot.": "file:ADVISORY file:NEW file:QUEUE",
    "Only people and monitoring tools read these files.": "file:EVENTS file:BLACKBOX file:FORMER_JOURNAL file:DISCARDED",
    "The power failure ends the server that this file describes, and the next start writes the file again.": "file:STARTED",
    "An alert that is lost before it reaches the journal is missing only from vouch history.": "file:ALERTS",
    "Each monitor operation writes this file again.": "file:SITE_NOTICE",
    "No code writes this record.": "record:assertion",
    "The writer appends and syncs another record before it has any effect. The syncs of this record only keep a torn write from "
    "passing for corruption, which the campaign 'crash' tests.": "record:summary record:request record:decision record:outcome",
    "The sync is needed, but the simulator never writes this file. One function syncs all "
    "one-line files, and the kinds 'contents' and 'directory' drop its syncs.":
        "file:UPGRADE file:JOINING file:LEAVE file:GUARDED file:SITES file:SITE_REMOVED file:SITE_SURE file:SITE_HEARD "
        "file:SITE_SEEN file:SITE_LEAVING file:PREVIOUS_DIRECTORY file:REJOIN_KEPT",
    "The sync is needed, but the simulator does not model what this file is for. No verdict reads the file.":
        "file:INVITATION file:INVITATION_FILES file:LAYOUT file:OWN_FILES file:UNARCHIVED",
}
ARGUED = {kind: argument for argument, kinds in ARGUMENTS.items() for kind in kinds.split()}
