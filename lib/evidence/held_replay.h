/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A delay or a pause may hold the candidate's replay. Replay cannot be undone,
 * so a request that is vetoed must not release it. The evidence therefore first
 * describes the candidate as it will be after replay. A permit from that
 * evidence only releases replay, and the promotion then collects again (P6-S3).
 */
#ifndef VOUCH_EVIDENCE_HELD_REPLAY_H
#define VOUCH_EVIDENCE_HELD_REPLAY_H

#include "evidence/collect.h"

/* Works like vouch__collect_whole(), and sets `is_held` in the context. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__collect_replayed(
	struct vouch_context *context, const struct vouch_request *request,
	const struct vouch_assertion_text *assertions, uint32_t assertion_count,
	struct vouch_deadline deadline, struct vouch_evidence *evidence,
	struct vouch_error *error);

#endif
