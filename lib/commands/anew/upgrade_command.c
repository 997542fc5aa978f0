/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the three forms of vouch upgrade-postgresql share: the questions to the
 * other nodes, the switch to a version, and the resource's parameters. */
#include "commands/anew/upgrading.h"
#include "records/authority/cluster_records.h"
#include "records/history/present_history.h"
#include "records/sites/sites.h"

/* An agent reads the record once a minute. */
enum { ANSWER_MS = 300000 };

/* --- the other nodes ------------------------------------------------------ */

enum vouch_error_code upgrade_members_check(struct upgrading *it,
					    uint64_t system_id)
{
	VOUCH_EACH (node, it->anew.branch.evidence.nodes,
		    it->anew.config->member_count) {
		if (node->online != VOUCH_YES ||
		    node->probe.condition != VOUCH_PRESENT ||
		    node->probe.system_id != system_id)
			return vouch__error_set(
				it->error, VOUCH_E_STATE,
				"this step needs the database running on every "
				"node, but it is not running on %s. To see "
				"why, run: vouch status",
				node->name);
	}
	return VOUCH_OK;
}

enum vouch_error_code upgrade_ask(struct upgrading *it)
{
	enum vouch_error_code code =
		random_id_make(ANEW_ID, it->record.question,
			       sizeof(it->record.question), it->error);

	memcpy(it->record.node, it->anew.config->node, VOUCH_NAME_SIZE);
	return code == VOUCH_OK ? vouch__upgrade_write(&it->anew.context,
						       &it->record, it->error)
				: code;
}

static enum vouch_error_code answer_await(struct upgrading *it,
					  const char *node)
{
	const struct vouch_deadline patience =
		vouch__deadline_within(it->anew.branch.work, ANSWER_MS);
	struct vouch_upgrade_answer answer;

	while (vouch__deadline_left_ms(patience) > 0) {
		VOUCH_TRY(vouch__upgrade_answer_read(&it->anew.context, node,
						     &answer, it->error));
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
	const struct vouch_config *config = it->anew.config;

	vouch__call_progress(it->anew.call,
			     "waiting up to a minute for the other nodes");
	for (uint32_t i = 0; i < config->member_count; i++)
		if (strcmp(config->members[i].name, config->node) != 0)
			VOUCH_TRY(answer_await(it, config->members[i].name));
	return VOUCH_OK;
}

enum vouch_error_code upgrade_records_remove(void *state)
{
	struct upgrading *it = state;
	struct vouch_context *context = &it->anew.context;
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
	struct vouch_context *context = &it->anew.context;

	VOUCH_TRY(vouch__place_write(place, context->config,
				     it->anew.call->config_used, it->error));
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
	const enum vouch_error_code code = vouch__granted_read(
		&it->anew.context, vouch__branch_soon(), granted, it->error);
	const struct vouch_cluster_grant *last = vouch__granted_last(
		granted->grants, granted->count, VOUCH_GRANTED_STANDING);

	memset(grant, 0, sizeof(*grant));
	if (last)
		*grant = *last;
	return code == VOUCH_OK ? granted->cluster : code;
}

int upgrade_begins_branch(const struct vouch_cluster_grant *grant)
{
	return vouch__starts_with(grant->request_id, ANEW_ID);
}

enum vouch_error_code upgrade_claim_observe(struct upgrading *it)
{
	struct anew *anew = &it->anew;
	enum vouch_anew_claim claim;

	if (anew->branch.progress.step == VOUCH_ANEW_NONE ||
	    strcmp(anew->branch.progress.command, it->command) != 0)
		return VOUCH_OK;
	claim = vouch__anew_claim_look(&anew->context, &anew->branch.progress,
				       vouch__branch_soon(), it->error);
	it->is_claimed =
		claim == VOUCH_CLAIM_OPEN || claim == VOUCH_CLAIM_CLOSED;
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
	it->anew.branch.upgrade = &it->record;
	it->record.phase = (int)it->goal;
	vouch__place_put(vouch__upgrade_used(&it->record), it->anew.config);
}

/* The paths change only when the other history cannot continue (P6-S1). */
enum vouch_error_code upgrade_switch(void *state)
{
	struct upgrading *it = state;
	/* A resumed command needs the record, also under an older CIB. */
	enum vouch_error_code code =
		vouch__upgrade_copy(it->anew.config, &it->record, it->error);

	if (code == VOUCH_OK)
		code = vouch__upgrade_write(&it->anew.context, &it->record,
					    it->error);
	goal_select(it);
	if (code == VOUCH_OK)
		code = anew_stop(&it->anew);
	if (code == VOUCH_OK)
		code = anew_claim(&it->anew);
	if (code == VOUCH_OK && it->goal == VOUCH_UPGRADE_BACK)
		code = vouch__pg_timelines_bridge(
			it->anew.config, it->record.needs.timeline, it->error);
	if (code == VOUCH_OK)
		code = vouch__upgrade_write(&it->anew.context, &it->record,
					    it->error);
	if (code == VOUCH_OK)
		code = parameters_set(it, vouch__upgrade_used(&it->record));
	return code == VOUCH_OK ? code : anew_again(&it->anew, it->command);
}

enum vouch_error_code upgrade_steps_run(struct upgrading *it,
					const struct vouch_procedure *procedure)
{
	it->anew.is_recorded =
		it->is_claimed &&
		it->anew.branch.progress.step == VOUCH_ANEW_RECORDED &&
		it->record.phase == (int)it->goal;
	if (it->anew.is_recorded)
		goal_select(it);
	if (it->anew.is_recorded && it->goal == VOUCH_UPGRADE_NEW)
		VOUCH_TRY(vouch__branch_source_check(&it->anew.branch));
	return vouch__steps_run(&it->anew.steps, procedure, it);
}

/* --- the command ---------------------------------------------------------- */

/* If that phase is complete, this writes its record and the resource's
 * parameters again, because an older CIB may have replaced them. */
static enum vouch_error_code parameters_restore(struct upgrading *it,
						enum vouch_upgrade_phase phase)
{
	struct anew *anew = &it->anew;
	struct vouch_history own;

	if (it->record.phase != (int)phase || anew->call->dry_run ||
	    anew->branch.progress.step != VOUCH_ANEW_NONE)
		return VOUCH_OK;
	/* The other version may have begun a new branch since (P6-S1). */
	vouch__history_own(&anew->context, &own);
	if (own.first_epoch > 1 &&
	    own.system_id != vouch__upgrade_used(&it->record)->system_id)
		return VOUCH_OK;
	VOUCH_TRY(vouch__upgrade_write(&anew->context, &it->record, it->error));
	return parameters_set(it, vouch__upgrade_used(&it->record));
}

enum vouch_error_code upgrade_sites_check(struct upgrading *it)
{
	struct vouch_sites sites;

	if (vouch__sites_read(it->anew.config, &sites, VOUCH_IGNORED) !=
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
	struct anew *anew = &it->anew;
	const int is_back = strcmp(argument, "back") == 0;
	const int is_accept = strcmp(argument, "accept") == 0;
	enum vouch_error_code code =
		vouch__upgrade_read(&anew->context, &it->record, it->error);

	if (!is_back && !is_accept && upgrade_sites_check(it) != VOUCH_OK)
		return it->error->code;
	it->major = (uint32_t)strtoul(argument, NULL, 10);
	it->goal = is_back ? VOUCH_UPGRADE_BACK : VOUCH_UPGRADE_NEW;
	anew->branch.kind =
		is_back ? VOUCH_KIND_UPGRADE_BACK : VOUCH_KIND_UPGRADE;
	it->job.tell = anew->call->progress;
	vouch__upgrade_job(&it->record, anew->config, anew->branch.work,
			   &it->job);
	if (code == VOUCH_OK)
		code = VOUCH_BUILD(it->command, it->error, UPGRADE " %s",
				   argument);
	if (code == VOUCH_OK)
		code = anew_resource_observe(anew);
	if (code == VOUCH_OK &&
	    (is_back || it->major == it->record.needs.to_major))
		code = parameters_restore(it, it->goal);
	if (code != VOUCH_OK)
		return code;
	if (is_accept)
		return upgrade_accept(it);
	return is_back ? upgrade_back(it) : upgrade_forward(it);
}

enum vouch_error_code vouch__upgrade_postgresql(struct vouch_call *call,
						const char *argument,
						struct vouch_error *error)
{
	VOUCH_LOCAL(struct upgrading, it);
	enum vouch_error_code code = anew_open(&it->anew, call);

	it->error = &it->anew.error;
	if (code == VOUCH_OK)
		code = run(it, argument);
	impact_free(&it->impact);
	return anew_close(&it->anew, code, error);
}
