/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file connects vouch leave to the step runner, and builds its result. */
#include "commands/commands.h"

#include "commands/leave/leave_run.h"
#include "common/json.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/operator_records.h"
#include "summary/phrases.h"

enum { STEP_MS = 600000 };

/* --- the result --- */

static void result_make(const struct vouch_steps *steps)
{
	struct json_object *json = json_object_new_object();

	field_flag(json, "changed", steps->done_count > 0);
	field_json(json, "steps", vouch__steps_json(steps));
	field_json(json, "impact", impact_json(steps->impact));
	field_json(json, "summary", vouch__summary_json(&steps->call->summary));
	steps->call->result = json;
}

static void primary_say(const struct leave *it, struct vouch_summary *summary)
{
	const struct vouch_config *config = it->config;
	struct vouch_name_list others = { 0 };
	char names[VOUCH_PHRASE_SIZE];

	for (uint32_t i = 0; i < config->member_count; i++)
		if (strcmp(config->members[i].name, config->node) != 0)
			vouch__name_list_add(&others, config->members[i].name);
	vouch__name_list_join(&others, "and", names);
	vouch__summary_say(summary, "",
			   "vouch no longer manages %s. PostgreSQL runs as a "
			   "standalone primary, and accepts writes.",
			   config->node);
	if (vouch__pg_is_in_scope(config) == VOUCH_YES)
		vouch__summary_say(
			summary, "",
			"systemctl does not control this server until you stop "
			"it with pg_ctl, and start its service.");
	if (!it->cluster.is_foreign && !leave_has_service(it))
		vouch__summary_say(summary, "",
				   "No service starts PostgreSQL at boot. "
				   "Enable the system's PostgreSQL service.");
	vouch__summary_say(
		summary, "",
		"To remove vouch's remaining files, run on %s:", names);
	vouch__summary_type(summary, "", "vouch leave%s%s",
			    it->call->config_path ? " --config=" : "",
			    it->call->config_path ? it->call->config_path : "");
}

static void done_say(const struct leave *it, struct vouch_summary *summary)
{
	const struct vouch_config *config = it->config;

	if (it->is_primary) {
		primary_say(it, summary);
	} else {
		vouch__summary_say(summary, "", "vouch no longer manages %s.",
				   config->node);
		vouch__summary_say(summary, "",
				   "The data directory %.200s is kept, and "
				   "PostgreSQL %s.",
				   config->pgdata,
				   it->context.engine->runs(config) == VOUCH_NO
					   ? "is stopped"
					   : "was not stopped");
	}
	if (it->losses.count > 0)
		vouch__summary_also(
			summary, "",
			"The records of accepted data loss are saved in "
			"%.200s/" LEAVE_LOSSES ".",
			config->state_dir);
	else if (access(config->state_dir, F_OK) == 0)
		vouch__summary_also(summary, "",
				    "%.200s is kept, because it contains "
				    "discarded rows or files that vouch did "
				    "not create.",
				    config->state_dir);
}

/* --- the procedure --- */

static enum vouch_error_code observe(struct leave *it)
{
	it->deadline = vouch__deadline_in(LEAVE_CHECK_MS);
	VOUCH_TRY(leave_inspect(it));
	VOUCH_TRY(leave_plan(it));
	return vouch__losses_read(&it->context, it->deadline, &it->losses,
				  &it->error);
}

static void introduce(struct leave *it, FILE *out)
{
	if (it->restarts)
		(void)fprintf(out,
			      "vouch will stop managing %s, and %s will "
			      "continue as a standalone primary.\n"
			      "Clients cannot write for a few seconds. "
			      "Afterwards, no failover from %s is possible.\n",
			      it->config->name, it->config->node,
			      it->config->node);
	else
		(void)fprintf(out, "vouch will stop managing %s on %s.\n",
			      it->config->name, it->config->node);
	(void)fputs("\n"
		    "This command will:\n",
		    out);
}

static enum vouch_error_code begin(struct leave *it)
{
	VOUCH_TRY(leave_primary_note(it));
	vouch__call_changed(
		it->call,
		"%sThe removal of vouch is incomplete. To resume, run "
		"the same command again.",
		it->restarts ? "The database may be stopped. " : "");
	return VOUCH_OK;
}

/* --timeout applies to each step. */
static void changing(struct leave *it, const struct vouch_step *step)
{
	(void)step;
	it->deadline = vouch__call_deadline(it->call, STEP_MS);
}

static enum vouch_error_code verify(struct leave *it)
{
	done_say(it, &it->call->summary);
	vouch__call_changed(it->call, "vouch no longer manages %s.",
			    it->config->node);
	return impact_verify_running(it->call, &it->impact, it->config,
				     &it->error);
}

/* It has no `refresh`: every step of the plan runs, and may find its work done.
 */
static const struct vouch_procedure procedure = {
	.command = "vouch leave",
	.steps = leave_steps,
	.prepare = leave_impact_name,
	.introduce = introduce,
	.recheck = observe,
	.begin = begin,
	.changing = changing,
	.verify = verify,
};

/* --- the command --- */

static enum vouch_error_code
options_check(struct leave *it, const struct vouch_leave_options *options)
{
	const struct vouch_call *call = it->call;
	const int has_manager = strcmp(call->configured_manager, "none") != 0;

	if (geteuid() != 0)
		return VOUCH_FAIL(it, ARGUMENT,
				  "this command must be run as root");
	if (strcmp(call->configured_manager, call->config.manager) != 0)
		return VOUCH_FAIL(
			it, ARGUMENT,
			"only the configured cluster manager knows which node "
			"may accept writes (P6-A1). Run the same command "
			"without --cluster");
	if (options->has_bare_node && !has_manager)
		return VOUCH_FAIL(it, ARGUMENT,
				  "a single node can leave only if "
				  "Pacemaker manages the database");
	/* "vouch leave --node n1" must never take vouch away from all nodes. */
	it->is_alone = has_manager &&
		       (options->has_bare_node || options->has_named_node);
	return VOUCH_OK;
}

enum vouch_error_code vouch__leave(struct vouch_call *call,
				   const struct vouch_leave_options *options,
				   struct vouch_error *error)
{
	VOUCH_LOCAL(struct leave, it);
	struct vouch_steps steps = { .call = call,
				     .impact = &it->impact,
				     .error = &it->error };
	enum vouch_error_code code;

	it->call = call;
	it->config = &call->config;
	vouch__call_unchanged(call, "%s", "");
	code = options_check(it, options);
	if (code == VOUCH_OK)
		code = vouch__context_open(&it->context, it->config, 0,
					   vouch__deadline_in(LEAVE_CHECK_MS),
					   &it->error);
	if (code == VOUCH_OK)
		code = observe(it);
	if (code == VOUCH_OK)
		code = vouch__steps_run(&steps, &procedure, it);
	if (code == VOUCH_OK && call->dry_run)
		vouch__summary_say(&call->summary, "",
				   "Nothing was changed (--dry-run).");
	if (code == VOUCH_OK)
		result_make(&steps);
	else
		*error = it->error;
	vouch__context_close(&it->context);
	impact_free(&it->impact);
	vouch__inventory_free(&it->cleaning.confirmed);
	return code;
}

void vouch__leave_unconfigured(struct vouch_call *call)
{
	struct impact none = { 0 };

	vouch__summary_say(
		&call->summary, "",
		"Nothing was changed: vouch has no configuration in %.200s.",
		VOUCH_HARMLESS(call->config_path ? call->config_path
						 : VOUCH_SYSCONFDIR));
	result_make(&(struct vouch_steps){ .call = call, .impact = &none });
}
