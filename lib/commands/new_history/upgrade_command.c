/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the three forms of vouch upgrade-postgresql share: the questions to the
 * other nodes, the switch to a version, and the resource's parameters. */
#include "commands/new_history/upgrading.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/cluster_records.h"
#include "records/history/present_history.h"
#include "records/sites/sites.h"
#include "storage/state_file.h"

/* An agent reads the record once a minute. */
enum { ANSWER_MS = 300000 };

/* --- the other nodes ------------------------------------------------------ */

enum vouch_error_code upgrade_members_check(struct upgrading *it,
					    uint64_t system_id)
{
	VOUCH_EACH (node, it->new_history.branch.evidence.nodes,
		    it->new_history.config->member_count) {
		if (node->online != VOUCH_YES ||
		    node->probe.condition != VOUCH_PRESENT ||
		    node->probe.system_id != system_id)
			return vouch__error_set(
				it->error, VOUCH_E_STATE,
				"this step needs the database running on every "
				"node, but could not confirm that for %s. To "
				"see why, run: vouch status",
				node->name);
	}
	return VOUCH_OK;
}

enum vouch_error_code upgrade_ask(struct upgrading *it)
{
	VOUCH_TRY(random_id_make(NEW_HISTORY_ID, it->record.question,
				 sizeof(it->record.question), it->error));
	memcpy(it->record.node, it->new_history.config->node, VOUCH_NAME_SIZE);
	return vouch__upgrade_write(&it->new_history.context, &it->record,
				    it->error);
}

static enum vouch_error_code answer_await(struct upgrading *it,
					  const char *node)
{
	const struct vouch_deadline patience =
		vouch__deadline_within(it->new_history.branch.work, ANSWER_MS);
	struct vouch_upgrade_answer answer;

	while (vouch__deadline_left_ms(patience) > 0) {
		VOUCH_TRY(vouch__upgrade_answer_read(&it->new_history.context,
						     node, &answer, it->error));
		if (strcmp(answer.question, it->record.question) == 0)
			return answer.is_good
				       ? VOUCH_OK
				       : vouch__error_set(it->error,
							  VOUCH_E_STATE, "%s",
							  answer.why);
		(void)vouch__wait(patience, VOUCH_SLOW_POLL_MS);
	}
	return vouch__error_set(
		it->error, VOUCH_E_TIMEOUT,
		"the resource agent on %s did not respond. That node needs the "
		"same release of vouch as this node",
		node);
}

enum vouch_error_code upgrade_answers_await(void *state)
{
	struct upgrading *it = state;
	const struct vouch_config *config = it->new_history.config;

	vouch__call_progress(it->new_history.call,
			     "waiting up to a minute for the other nodes");
	for (uint32_t i = 0; i < config->member_count; i++)
		if (strcmp(config->members[i].name, config->node) != 0)
			VOUCH_TRY(answer_await(it, config->members[i].name));
	return VOUCH_OK;
}

enum vouch_error_code upgrade_records_remove(void *state)
{
	struct upgrading *it = state;
	struct vouch_context *context = &it->new_history.context;
	enum vouch_error_code code =
		vouch__upgrade_write(context, NULL, it->error);

	for (uint32_t i = 0;
	     code == VOUCH_OK && i < context->config->member_count; i++)
		code = vouch__upgrade_answer_write(
			context, context->config->members[i].name, NULL,
			it->error);
	it->record.phase = VOUCH_UPGRADE_NONE;
	return code;
}

/* --- the switch to a version ---------------------------------------------- */

static enum vouch_error_code
parameters_set(struct upgrading *it, const struct vouch_version_place *place)
{
	const char *const pairs[][2] = { { "pgdata", place->pgdata },
					 { "bindir", place->bindir },
					 { "config_file",
					   place->config_file } };
	struct vouch_context *context = &it->new_history.context;

	VOUCH_TRY(vouch__place_write(place, context->config,
				     it->new_history.call->config_used,
				     it->error));
	for (size_t i = 0; i < 3 && pairs[i][1][0] != '\0'; i++)
		VOUCH_TRY(context->cluster_ops->parameter_set(
			context->cluster, vouch__branch_soon(), pairs[i][0],
			pairs[i][1], it->error));
	return VOUCH_OK;
}

enum vouch_error_code upgrade_last_grant(struct upgrading *it,
					 struct vouch_cluster_grant *grant)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const enum vouch_error_code code =
		vouch__granted_read(&it->new_history.context,
				    vouch__branch_soon(), granted, it->error);
	const struct vouch_cluster_grant *last = vouch__granted_last(
		granted->grants, granted->count, VOUCH_GRANTED_STANDING);

	memset(grant, 0, sizeof(*grant));
	if (last)
		*grant = *last;
	return code == VOUCH_OK ? granted->cluster : code;
}

int upgrade_begins_branch(const struct vouch_cluster_grant *grant)
{
	return vouch__starts_with(grant->request_id, NEW_HISTORY_ID);
}

enum vouch_error_code upgrade_claim_observe(struct upgrading *it)
{
	struct new_history *new_history = &it->new_history;
	enum vouch_new_history_claim claim;

	if (new_history->branch.progress.step == VOUCH_NEW_HISTORY_NONE ||
	    strcmp(new_history->branch.progress.command, it->command) != 0)
		return VOUCH_OK;
	claim = vouch__new_history_claim_check(&new_history->context,
					       &new_history->branch.progress,
					       vouch__branch_soon(), it->error);
	it->is_claimed =
		claim == VOUCH_CLAIM_OPEN || claim == VOUCH_CLAIM_CLOSED;
	/* The command was interrupted in its last wait. */
	if (claim == VOUCH_CLAIM_OVER && !new_history->call->dry_run &&
	    new_history->branch.progress.step == VOUCH_NEW_HISTORY_RECORDED)
		return vouch__state_forget(new_history->config,
					   VOUCH_FILE_NEW_HISTORY, it->error);
	return claim == VOUCH_CLAIM_UNKNOWN ? it->error->code : VOUCH_OK;
}

int upgrade_is_unclaimed(void *state, char *text)
{
	const struct upgrading *it = state;

	(void)text;
	return !it->is_claimed;
}

static void goal_select(struct upgrading *it)
{
	it->new_history.branch.upgrade = &it->record;
	it->record.phase = (int)it->goal;
	vouch__place_put(vouch__upgrade_used(&it->record),
			 it->new_history.config);
}

/* The paths change only when the other history cannot continue (P6-S1). */
enum vouch_error_code upgrade_switch(void *state)
{
	struct upgrading *it = state;
	/* A resumed command needs the record, also under an older CIB. */
	enum vouch_error_code code = vouch__upgrade_copy(
		it->new_history.config, &it->record, it->error);

	if (code == VOUCH_OK)
		code = vouch__upgrade_write(&it->new_history.context,
					    &it->record, it->error);
	goal_select(it);
	if (code == VOUCH_OK)
		code = new_history_stop(&it->new_history);
	if (code == VOUCH_OK)
		code = new_history_claim(&it->new_history);
	if (code == VOUCH_OK && it->goal == VOUCH_UPGRADE_BACK)
		code = vouch__pg_timelines_bridge(it->new_history.config,
						  it->record.needs.timeline,
						  it->error);
	if (code == VOUCH_OK)
		code = vouch__upgrade_write(&it->new_history.context,
					    &it->record, it->error);
	if (code == VOUCH_OK)
		code = parameters_set(it, vouch__upgrade_used(&it->record));
	return code == VOUCH_OK
		       ? code
		       : new_history_again(&it->new_history, it->command);
}

enum vouch_error_code upgrade_steps_run(struct upgrading *it,
					const struct vouch_procedure *procedure)
{
	it->new_history.is_recorded = it->is_claimed &&
				      it->new_history.branch.progress.step ==
					      VOUCH_NEW_HISTORY_RECORDED &&
				      it->record.phase == (int)it->goal;
	if (it->new_history.is_recorded)
		goal_select(it);
	if (it->new_history.is_recorded && it->goal == VOUCH_UPGRADE_NEW)
		VOUCH_TRY(vouch__branch_source_check(&it->new_history.branch));
	return vouch__steps_run(&it->new_history.steps, procedure, it);
}

/* --- the command ---------------------------------------------------------- */

/* If that phase is complete, this writes its record and the resource's
 * parameters again, because an older CIB may have replaced them. */
static enum vouch_error_code parameters_restore(struct upgrading *it,
						enum vouch_upgrade_phase phase)
{
	struct new_history *new_history = &it->new_history;
	struct vouch_history own;

	if (it->record.phase != (int)phase || new_history->call->dry_run ||
	    new_history->branch.progress.step != VOUCH_NEW_HISTORY_NONE)
		return VOUCH_OK;
	/* The other version may have begun a new branch since (P6-S1). */
	vouch__history_own(&new_history->context, &own);
	if (own.first_epoch > 1 &&
	    own.system_id != vouch__upgrade_used(&it->record)->system_id)
		return VOUCH_OK;
	VOUCH_TRY(vouch__upgrade_write(&new_history->context, &it->record,
				       it->error));
	return parameters_set(it, vouch__upgrade_used(&it->record));
}

enum vouch_error_code upgrade_sites_check(struct upgrading *it)
{
	struct vouch_sites sites;

	if (vouch__sites_read(it->new_history.config, &sites, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"site %s cannot replicate from another major version, and "
		"could still take over with its present data (P6-A1). "
		"Remove the site first, and add it again afterwards. To "
		"remove the site, run: vouch site remove %s",
		sites.other, sites.other);
}

static enum vouch_error_code run(struct upgrading *it, const char *argument)
{
	struct new_history *new_history = &it->new_history;
	const struct vouch_config *config = new_history->config;
	const int is_back = strcmp(argument, "back") == 0;
	const int is_accept = strcmp(argument, "accept") == 0;
	enum vouch_error_code code = vouch__upgrade_read(
		&new_history->context, &it->record, it->error);

	if (code == VOUCH_OK && it->record.is_unconfirmed)
		return vouch__error_set(
			it->error, VOUCH_E_PERMISSION,
			"the CIB lacks the last major upgrade, and user %s can "
			"write this node's record. Keep root's copy only if "
			"its "
			"paths are correct. To make and show that copy, run on "
			"this node: runuser -u %s -- cat %s/upgrade | "
			"tee " VOUCH_UPGRADE_ROOT_COPY " | cat -v",
			config->system_user, config->system_user,
			config->state_dir, config->name);
	if (!is_back && !is_accept && upgrade_sites_check(it) != VOUCH_OK)
		return it->error->code;
	it->major = (uint32_t)strtoul(argument, NULL, 10);
	it->goal = is_back ? VOUCH_UPGRADE_BACK : VOUCH_UPGRADE_NEW;
	new_history->branch.kind =
		is_back ? VOUCH_KIND_UPGRADE_BACK : VOUCH_KIND_UPGRADE;
	it->job.report = new_history->call->progress;
	vouch__upgrade_job(&it->record, new_history->config,
			   new_history->branch.work, &it->job);
	VOUCH_TRY(code);
	VOUCH_TRY(VOUCH_BUILD(it->command, it->error, UPGRADE " %s", argument));
	VOUCH_TRY(new_history_resource_observe(new_history));
	if (is_back || it->major == it->record.needs.to_major)
		VOUCH_TRY(parameters_restore(it, it->goal));
	if (is_accept)
		return upgrade_accept(it);
	return is_back ? upgrade_back(it) : upgrade_forward(it);
}

enum vouch_error_code vouch__upgrade_postgresql(struct vouch_call *call,
						const char *argument,
						struct vouch_error *error)
{
	VOUCH_LOCAL(struct upgrading, it);
	enum vouch_error_code code = new_history_open(&it->new_history, call);

	it->error = &it->new_history.error;
	if (code == VOUCH_OK)
		code = run(it, argument);
	impact_free(&it->impact);
	return new_history_close(&it->new_history, code, error);
}
