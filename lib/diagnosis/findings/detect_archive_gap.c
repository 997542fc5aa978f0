/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The finding about WAL that vouch cannot get into the archive. */
#include "diagnosis/findings/detection.h"

int detect_archive_gap(struct detection *it)
{
	const struct vouch_archive_gap *gap = &it->snapshot->archive_gap;
	const char *advice =
		gap->is_withheld
			? "Or set a restore_command that can read the archive, "
			  "on every node."
		: gap->is_refused
			? "Or remove a damaged copy from the archive, and set "
			  "a restore_command with which vouch can check the "
			  "archive."
			: "If a stopped or diverged node has that WAL, "
			  "starting or rejoining that node closes the gap.";
	char text[DOCTOR_TEXT_SIZE];

	if (gap->files == 0)
		return NOT_FOUND;
	VOUCH_PRINT(text,
		    "the WAL archive %s a gap of %" PRIu64
		    " file%s from %s on, which %s. No backup can be recovered "
		    "past the gap",
		    gap->is_withheld ? "may have" : "has", gap->files,
		    gap->files == 1 ? "" : "s", gap->first,
		    gap->is_withheld ? "vouch cannot check with restore_command"
		    : gap->is_refused ? "the archive refuses"
				      : "no running node has");
	say(it, "%s", text);
	fix(it, "Take a new base backup of the primary. %s", advice);
	vouch__append(text, sizeof(text), "",
		      ", so take a new base backup of the primary.");
	remark(it, text);
	return FOUND;
}
