/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "evidence/held_replay.h"

static enum vouch_error_code probe_replayed(const struct vouch_config *config,
					    const struct vouch_member *member,
					    struct vouch_deadline deadline,
					    struct vouch_probe *probe,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, files);
	const struct vouch_engine *engine = vouch__engine_of(config);
	const struct vouch_probe *wal = &files->probe;

	VOUCH_TRY(engine->probe(config, member, deadline, probe, error));
	if (strcmp(member->name, config->node) != 0 ||
	    !engine->held_observe(config, deadline, files))
		return VOUCH_OK;
	probe->timeline = wal->timeline;
	probe->history_count = wal->history_count;
	memcpy(probe->history, wal->history, sizeof(probe->history));
	probe->epoch = wal->epoch;
	probe->epoch_timeline = wal->epoch_timeline;
	probe->replayed_lsn = wal->received_lsn;
	if (probe->received_lsn < wal->received_lsn)
		probe->received_lsn = wal->received_lsn;
	probe->log_exhausted = VOUCH_YES;
	probe->replay_paused = VOUCH_NO;
	return VOUCH_OK;
}

static enum vouch_error_code records_replayed(const struct vouch_config *config,
					      struct vouch_deadline deadline,
					      struct vouch_log_record *records,
					      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, files);
	const struct vouch_engine *engine = vouch__engine_of(config);

	if (!engine->held_observe(config, deadline, files))
		return engine->records_observe(config, deadline, records,
					       error);
	*records = files->records;
	return VOUCH_OK;
}

/* A running primary vetoes in any case, and reading the WAL takes time. */
static int is_held(const struct vouch_context *context,
		   const struct vouch_evidence *evidence,
		   struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_pg_unopened, files);
	const struct vouch_engine *engine = context->engine;
	const struct vouch_probe *own =
		&evidence->nodes[evidence->request.candidate].probe;

	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		if (node->probe.in_recovery == VOUCH_NO)
			return 0;
	return engine->held_observe && own->condition == VOUCH_PRESENT &&
	       (own->replayed_lsn < own->received_lsn ||
		own->log_exhausted != VOUCH_YES ||
		own->replay_paused != VOUCH_NO ||
		engine->rejects_queries(context->config)) &&
	       engine->held_observe(context->config, deadline, files);
}

enum vouch_error_code vouch__collect_replayed(
	struct vouch_context *context, const struct vouch_request *request,
	const struct vouch_assertion_text *assertions, uint32_t assertion_count,
	struct vouch_deadline deadline, struct vouch_evidence *evidence,
	struct vouch_error *error)
{
	const struct vouch_engine *engine = context->engine;
	struct vouch_engine replayed = *engine;
	enum vouch_error_code code;

	context->is_held = 0;
	VOUCH_TRY(vouch__collect_whole(context, request, assertions,
				       assertion_count, deadline, evidence,
				       error));
	if (context->is_released || !is_held(context, evidence, deadline))
		return VOUCH_OK;
	context->is_held = 1;
	replayed.probe = probe_replayed;
	replayed.records_observe = records_replayed;
	context->engine = &replayed;
	code = vouch__collect_whole(context, request, assertions,
				    assertion_count, deadline, evidence, error);
	context->engine = engine;
	return code;
}
