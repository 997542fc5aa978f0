/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file prepares a standby for the next promotion, so that clients do not
 * wait for that work later. The promotion collects its own evidence in any
 * case.
 */
#include "records/authority/fencing_snapshot.h"
#include "records/authority/cluster_records.h"
#include "standby/disconnect.h"
#include "standby/standby.h"
#include "storage/state_file.h"

/* If the fencing takes longer, the comparison is repeated. */
enum { MOMENT_S = 30 };

int vouch__comparison_note(struct vouch_context *context,
			   const struct vouch_member *primary)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code =
		vouch__state_note(context->config, VOUCH_FILE_COMPARED, "lost",
				  primary->name, &error);

	if (code != VOUCH_OK)
		vouch__standby_report(context, error.text);
	return code == VOUCH_OK;
}

int vouch__compare_early(struct vouch_context *context,
			 const struct vouch_member *primary,
			 struct vouch_deadline deadline)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const size_t at = (size_t)(primary - context->config->members);
	uint8_t wanted[VOUCH_NODES_MAX];

	/* The record may be from an earlier loss of the same node. */
	vouch__comparison_forget(context->config);
	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_not_lost(context, deadline, wanted);
	if (wanted[at] != VOUCH_PROBE_NOT)
		return 0;
	/* The primary of two members keeps quorum, and may win the fencing. */
	if (context->config->member_count > 2)
		(void)vouch__disconnection_review(
			context, VOUCH_DISCONNECT_IF_LOST, deadline);
	vouch__positions_ask(context, deadline, probes);
	vouch__score_by_position(context, probes, deadline);
	return probes[at].condition == VOUCH_ABSENT &&
	       vouch__comparison_note(context, primary);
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
	/* A record that stays expires after MOMENT_S, and proves nothing. */
	(void)!vouch__state_forget(config, VOUCH_FILE_COMPARED, VOUCH_IGNORED);
}

void vouch__holder_settle(struct vouch_context *context,
			  struct vouch_deadline deadline)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct vouch_cluster_grant *last;
	struct vouch_error error = { 0 };
	uint32_t count = VOUCH_GRANTS_MAX;

	if (!context->cluster)
		return;
	if (vouch__granted_observe(context, deadline, grants, &count, &error) !=
	    VOUCH_OK) {
		vouch__standby_report(context, error.text);
		return;
	}
	last = vouch__granted_last(grants, count, VOUCH_GRANTED_STANDING);
	if (last &&
	    vouch__candidate_fencings_settle(context, last, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

void vouch__candidate_foresee(struct vouch_context *context,
			      const struct vouch_member *candidate,
			      struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_fencing_list, history);
	struct vouch_error error = { 0 };

	/* If the fencing history cannot be read, nothing is recorded, and the
	 * earlier record ends. */
	if (context->cluster &&
	    VOUCH_MANAGER(context, fencing_observe, deadline, history,
			  &error) != VOUCH_OK) {
		vouch__standby_report(context, error.text);
		memset(history, 0, sizeof(*history));
	}
	if (vouch__candidate_fencings_note(context, candidate, history,
					   deadline, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

/* Returns true if the seal is of the newest epoch, and by the node that was
 * granted that epoch. */
static int is_newest(struct vouch_context *context,
		     struct vouch_deadline deadline,
		     const struct vouch_cluster_seal *seal)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	if (vouch__granted_read(context, deadline, granted, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    granted->cluster != VOUCH_OK)
		return 0;
	last = VOUCH_LAST_GRANT(granted, STANDING);
	return last && last->epoch == seal->epoch &&
	       strcmp(last->holder, seal->node) == 0 &&
	       strcmp(last->incarnation, seal->incarnation) == 0;
}

static int is_here(struct vouch_context *context,
		   const struct vouch_cluster_seal *seal)
{
	struct vouch_tail tail;

	return context->engine->record_observe(context->config, seal->timeline,
					       seal->record_lsn, &tail,
					       VOUCH_IGNORED) == VOUCH_OK &&
	       tail.condition == VOUCH_PRESENT &&
	       tail.record_crc == seal->record_crc;
}

int vouch__is_handed_over(struct vouch_context *context,
			  struct vouch_deadline deadline)
{
	struct vouch_cluster_seal seal = { 0 };

	return context->cluster &&
	       VOUCH_MANAGER(context, seal_observe, deadline, &seal,
			     VOUCH_IGNORED) == VOUCH_OK &&
	       seal.unbroken == VOUCH_YES &&
	       is_newest(context, deadline, &seal) && is_here(context, &seal);
}
