/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A server may still replay WAL when its start action has to end. The server
 * keeps running, because a stop would discard the replay's progress. Until the
 * server responds, it is no candidate for promotion (P6-S3). A later monitor
 * completes the start. No verdict depends on this record.
 */
#include "records/authority/incarnation.h"
#include "standby/standby.h"
#include "storage/state_file.h"

int vouch__is_replaying_long(const struct vouch_config *config)
{
	return vouch__state_is_there(config, VOUCH_FILE_AWAITED) == VOUCH_YES;
}

int vouch__replay_left(const struct vouch_config *config,
		       struct vouch_replay_left *left)
{
	struct vouch_replay replay;
	struct vouch_mark mark;

	memset(left, 0, sizeof(*left));
	/* The start has noted where the log ends. */
	if (vouch__engine_of(config)->replay_observe(
		    config, &replay, VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__mark_read(config, &mark, VOUCH_IGNORED) != VOUCH_OK ||
	    mark.lsn <= replay.lsn)
		return 0;
	left->mb = (mark.lsn - replay.lsn) >> 20;
	if (replay.bytes_per_s > 0)
		left->seconds = (mark.lsn - replay.lsn) / replay.bytes_per_s;
	return 1;
}

void vouch__long_replay_text(const struct vouch_config *config,
			     char text[VOUCH_TEXT_SIZE])
{
	struct vouch_replay_left left;
	struct vouch_error why = { 0 };

	if (!vouch__engine_of(config)->replay_advances(config, &why)) {
		(void)snprintf(text, VOUCH_TEXT_SIZE,
			       "this node accepts no queries: %.200s", why.text);
		return;
	}
	if (vouch__replay_left(config, &left))
		(void)snprintf(text, VOUCH_TEXT_SIZE,
			       "the server on this node is replaying WAL, and "
			       "accepts no queries yet; %" PRIu64 " MB remain",
			       left.mb);
	else
		(void)snprintf(text, VOUCH_TEXT_SIZE,
			       "the server on this node is replaying WAL, and "
			       "accepts no queries yet");
}
