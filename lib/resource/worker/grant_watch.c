/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This job is a member's part of authority/majority.c (P6-S1). It syncs each
 * grant and amendment of the CIB to the journal, and then reports the journal.
 *
 * Pacemaker runs no other agent during a promotion, and none at all in standby
 * mode. So the job lasts as long as Pacemaker runs and has the resource, even
 * while the server is stopped. It ends earlier if its lock file is removed.
 */
#include "common/descriptor.h"
#include "common/host.h"
#include "records/authority/cluster_records.h"
#include "records/peers/journal_report.h"
#include "records/peers/testimony.h"
#include "resource/machine/run.h"
#include "resource/worker/jobs.h"
#include "resource/worker/worker.h"
#include "storage/lock_file.h"
#include "storage/state_file.h"

enum {
	IDLE_MS = 60000,
	RETRY_MS = 2000,
	STORE_MS = 10000,
	HOLDER_MS = 3000,
	LOCK_PAUSE_MS = 20,
	PROMOTION_MS = 500,
};

struct grant_watch {
	struct vouch_context context;
	struct vouch_granted granted;
	struct vouch_grant_ids report, published;
	int has_published;
	char text[VOUCH_NOTES_SIZE];
	struct vouch_resource_state resource;
};

static enum vouch_error_code journal_update(struct grant_watch *it,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct vouch_context *context = &it->context;

	VOUCH_TRY(vouch__grants_store(context, deadline, &it->granted, error));
	VOUCH_TRY(vouch__journal_hold(context->journal, error));
	VOUCH_TRY(vouch__granted_reread(context, &it->granted, error));
	vouch__journal_list(&it->granted.journal, &it->report);
	return vouch__journal_report_write(&it->report, it->text, error);
}

/* A stopped member gets no notification of a promotion. If it knew the grant
 * without the fencing history, no fencing of that primary would count (P6-A1).
 * If it was rebooted while no primary ran, a probe verifies it now. Only an
 * action may publish the stop record, because a start withdraws it.
 */
static void holder_record(struct grant_watch *it)
{
	struct vouch_context *context = &it->context;
	const struct vouch_cluster_grant *last =
		VOUCH_LAST_GRANT(&it->granted.cib, STANDING);

	if (!last || !vouch__cluster_grant_happened(last) ||
	    context->engine->runs(context->config) != VOUCH_NO ||
	    vouch__journal_open(context->config, 1, &context->journal,
				VOUCH_IGNORED) != VOUCH_OK)
		return;
	AGENT_WARN(vouch__follow_holder(context, &it->granted,
					vouch__deadline_in(HOLDER_MS),
					&warning));
	if (vouch__state_is_there(context->config, VOUCH_FILE_STOPPED) ==
		    VOUCH_YES &&
	    vouch__may_be_reverted(context, vouch__deadline_in(HOLDER_MS)))
		AGENT_WARN(VOUCH_MANAGER(context, probe_request,
					 vouch__deadline_in(HOLDER_MS),
					 context->config->node, &warning));
	vouch__journal_close(context->journal);
	context->journal = NULL;
}

/* A report takes CPU time from the promotion. No node waits for the claimant's
 * own report, or for one that only omits older grants. */
static int is_report_due(const struct grant_watch *it)
{
	const struct vouch_cluster_grant *last =
		VOUCH_LAST_GRANT(&it->granted.cib, STANDING);

	if (!it->has_published)
		return 1;
	if (last && strcmp(last->holder, it->context.config->node) == 0)
		return 0;
	return it->report.count > it->published.count ||
	       memcmp(it->report.ids, it->published.ids,
		      it->report.count * sizeof(it->report.ids[0])) != 0;
}

static enum vouch_error_code change_process(struct grant_watch *it,
					    struct vouch_error *error)
{
	struct vouch_context *context = &it->context;
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	const struct vouch_deadline deadline = vouch__deadline_in(STORE_MS);
	const struct vouch_cluster_grant *last;
	enum vouch_error_code code;
	const int is_first = !it->has_published;

	VOUCH_TRY(vouch__journal_open(context->config, 1, &context->journal,
				      error));
	code = journal_update(it, deadline, error);
	vouch__journal_close(context->journal);
	context->journal = NULL;
	VOUCH_TRY(code);
	if (is_report_due(it)) {
		VOUCH_TRY(ops->report_set(context->cluster, deadline,
					  VOUCH_JOURNAL_REPORT, it->text,
					  error));
		it->published = it->report;
		it->has_published = 1;
	}
	if (!is_first)
		holder_record(it);
	/* No node waits until this journal has the outcome of a promotion, but
	 * the first commits need the CPU. The claimant's run must come first.
	 */
	last = VOUCH_LAST_GRANT(&it->granted.cib, AT_ALL);
	if (last && last->outcome == VOUCH_GRANT_OPEN && last->run != 0)
		vouch__pause(PROMOTION_MS);
	return VOUCH_OK;
}

static int has_resource(struct grant_watch *it)
{
	struct vouch_context *context = &it->context;

	return VOUCH_MANAGER(context, resource_observe,
			     vouch__deadline_in(STORE_MS), &it->resource,
			     VOUCH_IGNORED) != VOUCH_OK ||
	       it->resource.condition != VOUCH_ABSENT;
}

static void changes_process(struct grant_watch *it, int lock)
{
	struct vouch_context *context = &it->context;
	char successor[VOUCH_PATH_SIZE];
	struct vouch_error error = { 0 };
	int has_failed = 0;

	while (!vouch__program_is_replaced(successor)) {
		const int had_failed = has_failed;
		unsigned int changes = 0;

		if (VOUCH_MANAGER(
			    context, change_await,
			    vouch__deadline_in(has_failed ? RETRY_MS : IDLE_MS),
			    &changes, VOUCH_IGNORED) != VOUCH_OK) {
			if (!vouch__pacemaker_runs())
				return;
			vouch__pause(RETRY_MS);
			it->has_published = 0;
			changes = VOUCH_CHANGE_GRANTS;
		}
		if (!vouch__descriptor_is_named(lock) ||
		    ((changes & VOUCH_CHANGE_DELETION) && !has_resource(it)))
			return;
		if (has_failed || (changes & VOUCH_CHANGE_GRANTS))
			has_failed = change_process(it, &error) != VOUCH_OK;
		if (has_failed && !had_failed) {
			(void)vouch__error_prefix(
				&error, "could not store the grants (P6-S1)");
			agent_log(error.text);
		}
	}
	/* The worker hands this request to the new program. */
	agent_job_request(AGENT_JOB_GRANTS);
}

enum ocf_exitcode agent_grants_watch(struct agent *agent)
{
	VOUCH_LOCAL(struct grant_watch, it);
	const struct vouch_deadline patience = vouch__deadline_in(RETRY_MS);
	struct vouch_error error = { 0 };
	int lock;

	it->context.config = &agent->config;
	it->context.engine = agent->engine;
	if (agent_cluster_open(agent, &it->context, &error) != VOUCH_OK)
		return agent_fail(&error);
	/* The processes of a replaced job take a moment to exit. */
	do
		lock = vouch__lock_file_take(&agent->config,
					     VOUCH_FILE_GRANT_LOCK);
	while (lock < 0 && vouch__wait(patience, LOCK_PAUSE_MS));
	if (lock >= 0)
		changes_process(it, lock);
	vouch__descriptor_close(lock);
	vouch__context_close(&it->context);
	return PCMK_OCF_OK;
}

void agent_absence_report(struct agent *agent)
{
	const struct vouch_config *config = &agent->config;
	VOUCH_OWNED_CONTEXT(context) = { .config = config };

	if (config->member_count > 2 &&
	    vouch__state_mount_check(config, VOUCH_IGNORED) == VOUCH_OK &&
	    agent_cluster_open(agent, &context, VOUCH_IGNORED) == VOUCH_OK &&
	    vouch__state_is_there(config, VOUCH_FILE_SEEN) == VOUCH_NO)
		AGENT_WARN(context.cluster_ops->report_set(
			context.cluster, agent_within(agent, RETRY_MS),
			VOUCH_JOURNAL_REPORT, VOUCH_NO_JOURNAL, &warning));
}

/* Two members gain nothing, because their majority is both of them. But the
 * last grant may still list a third one. */
void agent_grant_watch_keep(struct agent_run *run)
{
	const struct vouch_config *config = run->config;

	if ((config->member_count <= 2 &&
	     !vouch__lock_file_exists(config, VOUCH_FILE_GRANT_LOCK)) ||
	    agent_is_embedded() || agent_is_unmanaged(run->agent))
		return;
	/* A claimant requests a probe if the job does not respond, so a probe
	 * replaces the job. */
	if (run->action != AGENT_PROBE &&
	    vouch__lock_file_is_held(config, VOUCH_FILE_GRANT_LOCK))
		return;
	/* The job would create the journal of a node that has yet to join. */
	if (run->action != AGENT_START &&
	    vouch__state_is_there(config, VOUCH_FILE_SEEN) == VOUCH_NO) {
		if (run->action == AGENT_PROBE &&
		    !vouch__lock_file_exists(config, VOUCH_FILE_GRANT_LOCK))
			agent_absence_report(run->agent);
	} else if (vouch__lock_file_create(config, VOUCH_FILE_GRANT_LOCK)) {
		agent_job_request(AGENT_JOB_GRANTS);
	}
}
