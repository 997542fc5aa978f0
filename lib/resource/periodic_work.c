/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file has the work that a monitor does only now and then. The node
 * records the other members' WAL positions, because a machine that was rolled
 * back cannot know that itself (P6-S1). It records the fencings that happen
 * while the primary writes, because those prove nothing later (P6-A1).
 */
#include "resource/machine/run.h"
#include "resource/veto_checks.h"
#include "authority/members.h"
#include "common/crc32c.h"
#include "common/privilege.h"
#include "records/authority/operator_records.h"
#include "records/peers/peer_positions.h"
#include "records/history/present_history.h"
#include "records/authority/fencing_snapshot.h"
#include "records/peers/observations.h"
#include "records/sites/sites.h"
#include "resource/worker/jobs.h"
#include "standby/readiness.h"
#include "standby/running_command.h"
#include "standby/standby.h"
#include "storage/state_file.h"

enum { COLLATION_MS = 2000 };

static void collation_note(struct agent *agent,
			   const struct vouch_member *member)
{
	struct vouch_text_order order;

	if (AGENT_WARN(agent->engine->text_order_observe(
		    &agent->config, member, agent_within(agent, COLLATION_MS),
		    &order, &warning)))
		AGENT_WARN(vouch__text_order_note(&agent->config, member->name,
						  &order, &warning));
}

/* Records the collation versions of the primary and of this node while both can
 * be queried. A lost primary cannot be queried (P6-S3). */
static void collations_note(struct agent *agent,
			    const struct vouch_probe probes[VOUCH_NODES_MAX])
{
	const struct vouch_config *config = &agent->config;

	for (uint32_t i = 0; i < config->member_count; i++) {
		if (probes[i].condition != VOUCH_PRESENT ||
		    probes[i].in_recovery != VOUCH_NO)
			continue;
		collation_note(agent, &config->members[i]);
		collation_note(agent,
			       vouch__config_member(config, config->node));
		return;
	}
}

enum { RENEW_MS = 15000, OWN_MS = 2000, WRITERS_MS = 500, REPUBLISH_S = 3600 };

/* A candidate needs the positions even if this node misses the notification of
 * the promotion. An idle database costs only one publication an hour. */
static enum vouch_error_code positions_share(struct agent *agent,
					     struct vouch_error *error)
{
	const struct vouch_config *config = &agent->config;
	struct vouch_context context = { .progress = agent_log };
	char text[VOUCH_NOTES_SIZE], checksum[VOUCH_NAME_SIZE];
	enum vouch_error_code code;

	if (strcmp(config->manager, "none") == 0)
		return VOUCH_OK;
	VOUCH_TRY(
		vouch__peer_positions_text(config, text, sizeof(text), error));
	VOUCH_PRINT(checksum, "%08x", vouch__crc32c(0, text, strlen(text)));
	if (!text[0] || vouch__state_names(config, VOUCH_FILE_PUBLISHED,
					   REPUBLISH_S, "checksum", checksum))
		return VOUCH_OK;
	code = agent_cluster_open(agent, &context, error);
	if (code == VOUCH_OK)
		code = context.cluster_ops->report_set(
			context.cluster, agent_within(agent, OWN_MS),
			VOUCH_POSITIONS, text, error);
	vouch__context_close(&context);
	VOUCH_TRY(code);
	return vouch__state_note(config, VOUCH_FILE_PUBLISHED, "checksum",
				 checksum, error);
}

int agent_note_others(struct agent *agent)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	struct vouch_error error = { 0 };

	vouch__questions_begin(agent->engine);
	agent_others_ask(agent, agent->deadline, probes);
	collations_note(agent, probes);
	vouch__questions_end(agent->engine);
	if (vouch__peer_positions_raise(&agent->config, probes, NULL, &error) ==
	    VOUCH_OK) {
		AGENT_WARN(positions_share(agent, &warning));
		return 1;
	}
	agent_reason("could not record the WAL positions of the other nodes: "
		     "%s (P6-S1)",
		     error.text);
	return 0;
}

enum { FEEDBACK_KEPT_S = 55, FEEDBACK_EXPIRY_S = 600 };

/* A standby that only restarts still needs its feedback, which protects its
 * logical slots. So the same slots must stay unused for about a minute. */
static enum vouch_error_code feedback_expire(struct agent *agent,
					     struct vouch_error *error)
{
	const struct vouch_config *config = &agent->config;
	const struct vouch_deadline deadline = agent_within(agent, OWN_MS);
	char text[VOUCH_NAME_SIZE];
	uint32_t checksum;

	if (!agent->engine->feedback_find(config, deadline, &checksum))
		return VOUCH_OK;
	VOUCH_PRINT(text, "%08x", checksum);
	if (!vouch__state_names(config, VOUCH_FILE_FEEDBACK, FEEDBACK_EXPIRY_S,
				"checksum", text))
		return vouch__state_note(config, VOUCH_FILE_FEEDBACK,
					 "checksum", text, error);
	if (!vouch__state_is_older(config, VOUCH_FILE_FEEDBACK,
				   FEEDBACK_KEPT_S))
		return VOUCH_OK;
	return agent->engine->feedback_clear(config, deadline, error);
}

void agent_feedback_expire(struct agent_run *run)
{
	if (run->state != AGENT_WARM)
		AGENT_WARN(feedback_expire(run->agent, &warning));
}

/* Querying all members at each monitor would cost a connection for each. So a
 * machine that was rolled back may hide up to one minute. */
int agent_positions_are_due(const struct agent_run *run)
{
	return !run->has_just_lost &&
	       (vouch__peer_positions_is_due(run->config) ||
		vouch__rebuild_is_urgent(run->config));
}

/* The nodes of another site read the same records, so their releases count. */
static void rights_renew(const struct agent_run *run)
{
	VOUCH_LOCAL(struct vouch_config, both);
	VOUCH_LOCAL(struct vouch_sites, sites);

	*both = *run->config;
	if (!vouch__sites_are_known(run->config) ||
	    (AGENT_WARN(vouch__sites_read(run->config, sites, &warning)) &&
	     AGENT_WARN(vouch__sites_both(run->config, sites, both, &warning))))
		run->agent->engine->rights_renew(
			both, agent_within(run->agent, OWN_MS));
}

void agent_positions_record(struct agent_run *run)
{
	VOUCH_LOCAL_ARRAY(struct vouch_noted, noted, VOUCH_NODES_MAX);
	struct vouch_error *error = &run->directory_error;

	if (!agent_positions_are_due(run))
		return;
	if (run->state == AGENT_PRIMARY)
		rights_renew(run);
	agent_feedback_expire(run);
	if (vouch__rebuild_is_due(run->config) && agent_records_open(run))
		vouch__records_rebuild(run->context, run->agent->deadline);
	/* Without a primary, a corrupt record stays, and can veto a promotion.
	 * Pacemaker shows no reason for a healthy result. */
	if (!agent_note_others(run->agent) && error->code == VOUCH_OK)
		error->code =
			vouch__peer_positions_read(run->config, noted, error);
}

/* Loading the cluster's libraries costs more than a whole monitor, and a hung
 * cluster must not block one. So the worker queries the cluster. If it does so
 * too seldom, the only effect is a veto. The time is recorded first, so that
 * not every monitor retries after a failure. */
void agent_renewal_request(struct agent_run *run)
{
	if (vouch__snapshot_is_due(run->config) &&
	    AGENT_WARN(vouch__state_note_since(run->config, VOUCH_FILE_ASKED,
					       &warning)))
		agent_job_request(AGENT_JOB_RENEW);
}

/* A restart of Pacemaker loses this node's attribute and its verification. The
 * next monitor repeats the job, when the other nodes have published too. */
void agent_renewal_hasten(struct agent_run *run)
{
	if (!agent_is_unmanaged(run->agent) &&
	    AGENT_WARN(vouch__state_forget(run->config, VOUCH_FILE_ASKED,
					   &warning)))
		agent_job_request(AGENT_JOB_RENEW);
}

/* Updates the times that bound a data loss, and the accepted losses. Evidence
 * is collected only after a veto, so that it never competes with a failover. */
static void losses_update(struct vouch_context *context, struct agent *agent)
{
	AGENT_WARN(vouch__losses_share(context, agent->deadline, &warning));
	if (!vouch__primary_sight(context, agent->deadline) &&
	    veto_promote_failed(context, agent, NULL))
		veto_end_record(context, agent);
}

/* Behind a guard the wrapped agent sets the scores. */
void agent_score_keep(struct vouch_context *context, struct agent *agent)
{
	if (agent->guards || agent_has_diverged(agent) ||
	    !vouch__score_is_lost(context, agent->deadline))
		return;
	agent_log("Pacemaker has no promotion score for this standby, so the "
		  "agent sets the score again (P6-F3)");
	if (AGENT_WARN(vouch__contract_load(&agent->config, &warning)))
		AGENT_WARN(vouch__follow(context, agent->deadline, &warning));
}

/* The explanation of a later failover names these. */
static void writers_record(const struct agent *agent)
{
	struct vouch_writers writers = { 0 };

	vouch__writers_check(&agent->config, agent->engine, WRITERS_MS,
			     VOUCH_WRITERS_STORE_ALWAYS, &writers);
	vouch__writers_release(&writers);
}

/* vouch status and doctor on the other nodes read the results. The checks can
 * take seconds, so the journal must not be locked meanwhile. */
static void checks_publish(struct agent *agent, int checks_cib)
{
	struct vouch_context context = { .config = &agent->config,
					 .engine = agent->engine,
					 .progress = agent_log };
	struct vouch_error error = { 0 };
	int was_incomplete;

	agent->deadline = vouch__deadline_in(RENEW_MS);
	was_incomplete = vouch__is_incomplete(&context, agent->deadline);
	agent_module_require(agent);
	if (agent_cluster_open(agent, &context, &error) != VOUCH_OK ||
	    vouch__readiness_publish(&context, agent->deadline, &error) !=
		    VOUCH_OK ||
	    (checks_cib && context.cluster_ops->unwritten_publish &&
	     context.cluster_ops->unwritten_publish(
		     context.cluster, agent->deadline, &error) != VOUCH_OK))
		agent_log(error.text);
	if (!agent->guards && !agent_has_marker(agent) &&
	    vouch__is_incomplete(&context, agent->deadline))
		vouch__score_bar(&context, agent->deadline);
	else if (was_incomplete && context.cluster &&
		 !agent_has_marker(agent)) {
		/* The report says that this node can take over again. */
		VOUCH_OWNED_CONTEXT(opened) = { .progress = agent_log };

		if (AGENT_WARN(agent_context_open(agent, &opened, &warning)))
			agent_score_keep(&opened, agent);
	}
	if (vouch__commands_read(&context, agent->deadline, NULL, NULL))
		vouch__command_publish(&agent->config, NULL);
	vouch__context_close(&context);
	vouch__members_resolve(&agent->config);
}

void agent_readiness_request(struct agent_run *run)
{
	if (agent_is_unmanaged(run->agent))
		agent_module_require(run->agent);
	else
		agent_job_request(AGENT_JOB_READINESS);
}

/* The minutely job runs only beside a healthy server. */
void agent_readiness_renew(struct agent_run *run)
{
	if (vouch__state_is_older(run->config, VOUCH_FILE_READINESS,
				  VOUCH_READINESS_FRESH_S * 3 / 4))
		agent_readiness_request(run);
}

enum ocf_exitcode agent_readiness_publish(struct agent *agent)
{
	checks_publish(agent, 0);
	return PCMK_OCF_OK;
}

void agent_password_request(const struct agent *agent)
{
	if (agent->password_serve && agent->config.passfile[0] != '\0' &&
	    vouch__state_is_there(&agent->config, VOUCH_FILE_SEEN) != VOUCH_NO)
		agent_job_request(AGENT_JOB_PASSWORD);
}

enum ocf_exitcode agent_password_serve(struct agent *agent)
{
	VOUCH_OWNED_CONTEXT(context) = { .config = &agent->config,
					 .engine = agent->engine };

	return agent->password_serve &&
			       AGENT_WARN(vouch__privilege_lower(&agent->config,
								 &warning)) &&
			       AGENT_WARN(agent_cluster_open(agent, &context,
							     &warning)) &&
			       AGENT_WARN(agent->password_serve(&context,
								&warning))
		       ? PCMK_OCF_OK
		       : PCMK_OCF_UNKNOWN_ERROR;
}

enum ocf_exitcode agent_renew(struct agent *agent)
{
	struct vouch_context context = { .progress = agent_log };
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	agent->deadline = vouch__deadline_in(RENEW_MS);
	/* The readiness report uses the same logins. */
	vouch__questions_begin(agent->engine);
	code = agent_context_open(agent, &context, &error);
	if (code == VOUCH_OK) {
		agent->engine->history_files_prune(&agent->config);
		(void)vouch__history_settle(&context, agent->deadline);
		code = vouch__follow_fencing(&context, agent->deadline, &error);
	}
	/* A paused primary has missed the notification of its successor. */
	if (code == VOUCH_OK && agent_has_marker(agent))
		code = vouch__follow_grants(&context, agent->deadline, &error);
	if (context.cluster) {
		if (veto_past_forget(&context, agent))
			agent_score_keep(&context, agent);
		losses_update(&context, agent);
		agent_upgrade_answer(agent, &context);
		if (agent_site_hear(agent, &context))
			agent_site_request(agent);
		AGENT_WARN(vouch__members_admit(&agent->config, agent->deadline,
						&warning));
	}
	vouch__context_close(&context);
	checks_publish(agent, 1);
	agent_password_request(agent);
	/* A revocation removes the files of a join token only on the present
	 * primary, and a token that expires is never revoked. */
	AGENT_WARN(vouch__state_expire(&agent->config, VOUCH_FILE_INVITATION,
				       VOUCH_INVITATION_LASTS_S, &warning));
	AGENT_WARN(vouch__state_expire(&agent->config,
				       VOUCH_FILE_INVITATION_FILES,
				       VOUCH_INVITATION_LASTS_S, &warning));
	vouch__questions_end(agent->engine);
	if (code == VOUCH_OK) {
		writers_record(agent);
		return PCMK_OCF_OK;
	}
	agent_log(error.text);
	return PCMK_OCF_UNKNOWN_ERROR;
}
