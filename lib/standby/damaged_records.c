/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file rebuilds damaged records that can veto a promotion. Such a record
 * vetoes wherever its content could. So only a verified primary, which has each
 * acknowledged commit, shows that the content is no longer needed (P6-S1).
 */
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/peers/peer_positions.h"
#include "records/sites/sites.h"
#include "standby/rejoin.h"
#include "standby/standby.h"
#include "storage/state_file.h"

int vouch__rebuild_is_urgent(const struct vouch_config *config)
{
	return vouch__state_is_damaged(config, VOUCH_FILE_NOTED) ||
	       vouch__state_is_damaged(config, VOUCH_FILE_MARK) ||
	       vouch__state_is_damaged(config, VOUCH_FILE_TEXT_ORDER);
}

int vouch__rebuild_is_due(const struct vouch_config *config)
{
	return vouch__rebuild_is_urgent(config) ||
	       vouch__state_is_damaged(config, VOUCH_FILE_INCARNATION) ||
	       vouch__state_is_damaged(config, VOUCH_FILE_REFUSAL) ||
	       vouch__peer_positions_are_damaged(config);
}

static void members_probe(struct vouch_context *context, uint32_t self,
			  struct vouch_deadline deadline,
			  struct vouch_probe *probes)
{
	const struct vouch_config *config = context->config;

	vouch__peers_probe(context, deadline, probes);
	if (context->engine->probe(
		    config, &config->members[self],
		    vouch__deadline_within(deadline, config->probe_timeout_ms),
		    &probes[self], VOUCH_IGNORED) != VOUCH_OK)
		memset(&probes[self], 0, sizeof(*probes));
}

/* Returns true if the server runs under the last known grant or a later one.
 * Without a cluster manager, a standby's journal can lack the last grant. A
 * primary that lacks this node's WAL may have been rolled back. */
static int is_verified(struct vouch_context *context,
		       const struct vouch_probe *primary,
		       struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;
	struct vouch_mark mark;

	if (vouch__mark_read(context->config, &mark, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    !vouch__position_is_reached(primary, mark.timeline, mark.lsn))
		return 0;
	if (primary->incarnation[0] == '\0' || primary->epoch == 0 ||
	    primary->timeline != primary->epoch_timeline ||
	    vouch__granted_read(context, deadline, granted, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    (context->cluster_ops && granted->cluster != VOUCH_OK))
		return 0;
	last = VOUCH_LAST_GRANT(granted, STANDING);
	return !last || primary->epoch > last->epoch ||
	       (primary->epoch == last->epoch &&
		(vouch__grant_is_ceded(last) ||
		 strcmp(primary->incarnation, last->incarnation) == 0));
}

/* The caller then records the collation versions again, and the next monitor
 * records the mark. */
static enum vouch_error_code files_rebuild(const struct vouch_config *config,
					   const struct vouch_probe *primary,
					   const struct vouch_probe *probes,
					   uint32_t self,
					   struct vouch_error *error)
{
	if (vouch__state_is_damaged(config, VOUCH_FILE_TEXT_ORDER))
		VOUCH_TRY(vouch__state_remove(config, VOUCH_FILE_TEXT_ORDER,
					      error));
	if (vouch__state_is_damaged(config, VOUCH_FILE_REFUSAL))
		VOUCH_TRY(
			vouch__state_remove(config, VOUCH_FILE_REFUSAL, error));
	if (vouch__state_is_damaged(config, VOUCH_FILE_MARK) &&
	    vouch__has_caught_up(&probes[self], primary))
		VOUCH_TRY(vouch__state_remove(config, VOUCH_FILE_MARK, error));
	return vouch__peer_positions_raise(config, probes, primary, error);
}

/* The second round shows who has reached the primary's position of the first
 * round. The primary of a standby site is a node of the other site. */
void vouch__records_rebuild(struct vouch_context *context,
			    struct vouch_deadline deadline)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	VOUCH_LOCAL(struct vouch_probe, primary);
	VOUCH_LOCAL(struct vouch_config, both);
	const struct vouch_config *config = context->config;
	const struct vouch_member *member =
		vouch__config_member(config, config->node);
	struct vouch_error error = { 0 };
	struct vouch_sites sites;
	uint32_t self, count, at;

	if (!member)
		return;
	self = (uint32_t)(member - config->members);
	if (vouch__sites_read(config, &sites, VOUCH_IGNORED) == VOUCH_OK &&
	    vouch__sites_both(config, &sites, both, VOUCH_IGNORED) == VOUCH_OK)
		context->config = both;
	count = context->config->member_count;
	members_probe(context, self, deadline, probes);
	context->config = config;
	if (vouch__primaries_find(probes, count, count, &at) == 1 &&
	    is_verified(context, &probes[at], deadline)) {
		*primary = probes[at];
		members_probe(context, self, deadline, probes);
		if (files_rebuild(config, primary, probes, self, &error) !=
		    VOUCH_OK)
			vouch__standby_report(context, error.text);
	}
	vouch__peer_positions_tell_objections(context, probes, NULL, deadline);
}
