/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file finds out whether a standby that receives no WAL may still serve
 * reads. It may while there is no primary, because no node then has newer data.
 * A silent primary may be down or only unreachable, so its silence counts only
 * for the first 30 seconds.
 */
#include "diagnosis/awaited_primary.h"

#include <time.h>

#include "engines/postgresql/unprivileged.h"
#include "standby/divergence.h"
#include "standby/standby.h"
#include "storage/state_file.h"

/* A load balancer may wait only a second for its check. */
enum { ROLES_MS = 700, GRACE_S = 30 };

static const struct vouch_engine plain = { .probe = vouch__pg_probe_role };

/* Both times precede the end of streaming. An idle primary sends no WAL. */
static int has_just_streamed(const struct look *snapshot)
{
	const uint64_t now = (uint64_t)time(NULL);
	const uint64_t received = snapshot->receiver.received_s;

	return vouch__state_written_s(snapshot->config, VOUCH_FILE_STREAMED) +
			       GRACE_S >
		       now ||
	       (received <= now && received + GRACE_S > now);
}

/* A cascading standby also streams while there is no primary. */
static int is_primary_followed(const struct vouch_config *config,
			       const struct vouch_probe *probes)
{
	for (uint32_t i = 0; i < config->member_count; i++)
		if (probes[i].received_lsn != 0 &&
		    !vouch__config_upstream(config, config->members[i].name))
			return !vouch__sites_are_known(config);
	return 0;
}

/* `all` includes the members of the other site. */
static int is_primary_gone(const struct look *snapshot,
			   const struct vouch_config *all,
			   const struct vouch_probe *probes)
{
	const struct vouch_config *config = snapshot->config;
	const struct vouch_member *last =
		vouch__config_member(all, snapshot->local.epoch_holder);
	const enum vouch_answer has_primary = vouch__primary_known(config);
	uint32_t standbys = 1;

	if (has_primary == VOUCH_NO)
		return 1;
	if (is_primary_followed(config, probes))
		return 0;
	/* Pacemaker does not monitor a standby whose promotion was vetoed. */
	if (has_primary == VOUCH_UNKNOWN &&
	    vouch__state_is_there(config, VOUCH_FILE_REFUSAL) == VOUCH_YES)
		return 1;
	VOUCH_EACH (other, probes, all->member_count)
		standbys += other->condition == VOUCH_PRESENT;
	if (standbys == all->member_count)
		return 1;
	return has_primary == VOUCH_UNKNOWN &&
	       (2 * standbys > all->member_count ||
		(last && probes[last - all->members].in_recovery == VOUCH_YES));
}

/* The last primary may have commits that were never acknowledged, and a standby
 * that missed an epoch is outdated. A brand new primary is still awaited. */
static int awaits_primary(struct vouch_deadline deadline, struct look *snapshot)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_local *local = &snapshot->local;
	struct vouch_context context = { .config = snapshot->config,
					 .engine = &plain };
	uint8_t asked[VOUCH_NODES_MAX];
	struct vouch_divergence parted;
	int is_promoting = 0;

	if (local->epoch == 0 || local->starved[0] != '\0' ||
	    local->module.holds_reads ||
	    strcmp(local->epoch_holder, snapshot->config->node) == 0 ||
	    vouch__divergence_read(snapshot->config, &parted, VOUCH_IGNORED) ==
		    VOUCH_OK)
		return 0;
	if (site_view_begin(snapshot->config, &snapshot->site_view,
			    VOUCH_IGNORED) == VOUCH_OK)
		context.config = &snapshot->site_view.both;
	memset(asked, VOUCH_PROBE_FULLY, sizeof(asked));
	asked[snapshot->here] = VOUCH_PROBE_NOT;
	vouch__probe_all(&context, asked, deadline, probes);
	VOUCH_EACH (other, probes, context.config->member_count) {
		if (other->condition != VOUCH_PRESENT)
			continue;
		if (other->promoting != VOUCH_YES &&
		    (other->in_recovery != VOUCH_YES ||
		     other->epoch > local->epoch))
			return 0;
		is_promoting |= other->promoting == VOUCH_YES;
	}
	return is_promoting || has_just_streamed(snapshot) ||
	       is_primary_gone(snapshot, context.config, probes);
}

/* Returns true if this standby streams from a standby that receives no WAL. */
static int is_upstream_cut_off(struct vouch_deadline deadline,
			       const struct look *snapshot)
{
	VOUCH_LOCAL(struct vouch_probe, upstream);
	struct vouch_context context = { .config = snapshot->config,
					 .engine = &plain };

	return vouch__probe_one(&context, snapshot->receiver.relayed_by,
				VOUCH_PROBE_FULLY, deadline, upstream) &&
	       upstream->in_recovery == VOUCH_YES &&
	       upstream->received_lsn == 0;
}

void snapshot_primary_await(struct vouch_deadline deadline,
			    struct look *snapshot)
{
	struct vouch_local *local = &snapshot->local;

	deadline = vouch__deadline_within(deadline, ROLES_MS);
	if (is_upstream_cut_off(deadline, snapshot)) {
		local->receiving = VOUCH_NO;
		snapshot->receiver.is_synchronous = VOUCH_UNKNOWN;
	}
	if (local->receiving == VOUCH_NO)
		snapshot->awaits_primary = awaits_primary(deadline, snapshot);
}
