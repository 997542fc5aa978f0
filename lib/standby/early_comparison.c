/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "standby/early_comparison.h"

#include <string.h>

#include "standby/follow.h"
#include "storage/state_file.h"

/* A fencing may take longer, and then it is done again. */
enum { MOMENT_S = 30 };

static int done_note(struct vouch_context *context,
		     const struct vouch_member *primary)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code =
		vouch__state_note(context->config, VOUCH_FILE_COMPARED, "lost",
				  primary->name, &error);

	if (code != VOUCH_OK && context->progress)
		context->progress(error.text);
	return code == VOUCH_OK;
}

int vouch__compare_early(struct vouch_context *context,
			 const struct vouch_member *primary,
			 struct vouch_deadline deadline)
{
	static struct vouch_probe probes[VOUCH_NODES_MAX];
	const size_t at = (size_t)(primary - context->config->members);
	uint8_t wanted[VOUCH_NODES_MAX];

	/* Of an earlier loss of the same node. */
	vouch__comparison_forget(context->config);
	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_not_lost(context, deadline, wanted);
	if (wanted[at] != VOUCH_PROBE_NOT)
		return 0;
	vouch__positions_ask(context, deadline, probes);
	vouch__score_by_position(context, probes, deadline);
	return probes[at].condition == VOUCH_ABSENT &&
	       done_note(context, primary);
}

int vouch__is_compared(const struct vouch_config *config,
		       const struct vouch_member *primary)
{
	for (uint32_t i = 0; i < config->member_count; i++) {
		if ((!primary || primary == &config->members[i]) &&
		    vouch__state_names(config, VOUCH_FILE_COMPARED, MOMENT_S,
				       "lost", config->members[i].name))
			return 1;
	}
	return 0;
}

void vouch__comparison_forget(const struct vouch_config *config)
{
	struct vouch_error ignored = { 0 };

	(void)!vouch__state_forget(config, VOUCH_FILE_COMPARED, &ignored);
}
