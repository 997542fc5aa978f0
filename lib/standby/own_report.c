/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "standby/own_report.h"

#include "records/authority/cluster_records.h"
#include "records/peers/file_report.h"
#include "records/peers/peer_positions.h"
#include "standby/disconnect.h"
#include "standby/standby.h"
#include "storage/state_file.h"

enum { LOCK_MS = 1500 };

int vouch__report_may_be_due(const struct vouch_config *config)
{
	const struct vouch_engine *engine = vouch__engine_of(config);

	return (engine->lock_check &&
		engine->lock_check(config, vouch__deadline_in(LOCK_MS))) ||
	       engine->rejects_queries(config) || engine->is_reported(config);
}

enum vouch_error_code vouch__report_withdraw(struct vouch_context *context,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	return context->engine->is_reported(context->config)
		       ? vouch__stopped_end(context, deadline, error)
		       : VOUCH_OK;
}

/* Returns the epoch for which a report may be needed, or 0. A WAL receiver may
 * wait for a lost node for a long time. */
static uint64_t last_epoch(struct vouch_context *context, int is_receiving,
			   struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	if (vouch__granted_read(context, deadline, granted, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return 0;
	last = VOUCH_LAST_GRANT(granted, STANDING);
	if (!last || vouch__grant_is_ceded(last))
		return 0;
	if (is_receiving &&
	    !context->engine->is_relayed(context->config, NULL) &&
	    vouch__peer_state(context, last->holder, deadline, NULL).online !=
		    VOUCH_NO)
		return 0;
	return last->epoch;
}

static int has_primary(struct vouch_context *context,
		       struct vouch_deadline deadline)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_config *config = context->config;

	vouch__peers_probe(context, deadline, probes);
	for (uint32_t i = 0; i < config->member_count; i++)
		if (probes[i].in_recovery == VOUCH_NO &&
		    vouch__former_primary_check(context, &config->members[i],
						&probes[i],
						VOUCH_IGNORED) == VOUCH_OK)
			return 1;
	return 0;
}

static int is_published(struct vouch_context *context,
			struct vouch_deadline deadline, uint64_t granted,
			const struct vouch_probe *own)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);
	struct vouch_file_report report;

	if (!context->engine->is_reported(context->config) ||
	    !vouch__notes_read(context, deadline, attributes))
		return 0;
	vouch__file_report_find(attributes, context->config->node, &report);
	return report.granted == granted && report.end_lsn == own->received_lsn;
}

static enum vouch_error_code review(struct vouch_context *context,
				    struct vouch_deadline deadline, int *is_new,
				    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, own);
	const struct vouch_config *config = context->config;
	uint64_t granted;

	if (context->engine->unopened_observe(config, deadline, own, error) !=
		    VOUCH_OK ||
	    (granted = last_epoch(context, own->is_receiving, deadline)) == 0 ||
	    has_primary(context, deadline))
		return vouch__report_withdraw(context, deadline, error);
	if (is_published(context, deadline, granted, &own->probe))
		return VOUCH_OK;
	/* The file keeps the standby from following, so it comes first. The
	 * position is read when the last WAL receiver has terminated. */
	VOUCH_TRY(vouch__engine_of(config)->file_ensure(config, VOUCH_PG_REPORT,
							error));
	VOUCH_TRY(vouch__engine_of(config)->disconnect(config, 1, deadline,
						       error));
	VOUCH_TRY(vouch__file_report_write(config, granted, deadline, error));
	vouch__peer_positions_tell(context, deadline);
	*is_new = 1;
	return VOUCH_OK;
}

/* The lock keeps a promotion of this node out. Behind a guard, the wrapped
 * agent chooses the upstream server. */
int vouch__report_review(struct vouch_context *context,
			 struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };
	int lock, is_new = 0;

	if (!context->cluster || !context->engine->refuses_reads ||
	    !vouch__report_may_be_due(context->config) ||
	    vouch__lock_take(context->config, "report", &lock, &error) !=
		    VOUCH_OK)
		return 0;
	if (review(context, deadline, &is_new, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
	vouch__lock_release(lock);
	return is_new;
}

void vouch__reports_add(struct vouch_context *context,
			struct vouch_deadline deadline,
			struct vouch_probe *probes)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);
	const struct vouch_config *config = context->config;
	const struct vouch_member *self =
		vouch__config_member(config, config->node);
	struct vouch_file_report report;

	if (!self || !context->cluster ||
	    !vouch__notes_read(context, deadline, attributes))
		return;
	for (uint32_t i = 0; i < config->member_count; i++) {
		vouch__file_report_find(attributes, config->members[i].name,
					&report);
		if (probes[i].condition == VOUCH_ABSENT)
			(void)vouch__file_report_probe(
				config, &config->members[i], &report,
				probes[self - config->members].timeline,
				deadline, &probes[i]);
	}
}
