/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file connects the promote action to the public vouch_promote(). */
#include "api/database.h"
#include "authority/promotion.h"
#include "resource/agent.h"

static enum vouch_decision promotion_run(struct vouch_context *context,
					 struct vouch_deadline deadline,
					 struct vouch_attempt_result *result,
					 struct vouch_error *error)
{
	struct vouch_database database =
		vouch__database_of_agent(context, deadline);
	char *document = NULL;
	const enum vouch_error_code code =
		vouch_promote(&database, NULL, &document, error);
	const enum vouch_decision decision =
		vouch__result_read(document, result);

	result->proof = database.proof;
	vouch_text_free(document);
	return code == VOUCH_OK ? decision : VOUCH_UNDECIDED;
}

static void promotion_reject(struct vouch_context *context,
			     struct vouch_error *why)
{
	vouch__request_reject(context, &vouch__agent_attempt, why);
}

enum ocf_exitcode agent_promote(struct agent *agent)
{
	static const struct agent_promotion promotion = { promotion_run,
							  promotion_reject };

	return agent_promote_with(agent, &promotion);
}
