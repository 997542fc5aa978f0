/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file connects vouch setup, join and site add to the step runner, and
 * builds their result: the present state, and the command to run next. */
#include "commands/setup/setup_run.h"

#include <time.h>

#include "authority/members.h"
#include "commands/connecting.h"
#include "common/privilege.h"
#include "engines/postgresql/unprivileged.h"
#include "storage/state_file.h"

int setup_is_due(struct setup_run *it, setup_due *is_due)
{
	char text[VOUCH_STEP_TEXT_SIZE];

	return is_due(it, text);
}

static const char *server_state(const struct vouch_pg_seen *seen)
{
	if (seen->is_empty)
		return "not created yet";
	if (!seen->runs)
		return "stopped";
	return seen->is_standby ? "running as a standby" : "running";
}

static void standbys_policies_offer(const struct vouch_config *config,
				    FILE *out)
{
	(void)fprintf(
		out, "           %s%s\n           %s\n",
		config->revokes_absent
			? "an absent standby leaves the synchronous set"
			: "an absent standby can prevent a failover; to "
			  "avoid that, add absent_standby=revoke",
		config->loads_module
			? ""
			: "\n           (that policy needs the server "
			  "module)",
		config->yields_when_unreachable
			? "a primary that its standbys cannot reach gives "
			  "way"
			: "an unreachable primary blocks commits; to "
			  "move it, add unreachable_primary=switchover");
}

static void policies_offer(const struct vouch_config *config, FILE *out)
{
	(void)fprintf(out, "policies   %s\n",
		      config->rejoins_itself
			      ? "a diverged node rejoins automatically"
			      : "a diverged node waits for you; to automate "
				"that, add rejoin=automatic");
	if (config->member_count == 2)
		(void)fprintf(
			out, "           %s\n%s",
			config->continues_alone
				? "commits continue without the standby"
				: "commits block without the standby; to "
				  "continue, add without_standby=continue",
			config->loads_module
				? ""
				: "           (that policy restarts "
				  "the primary when the standby leaves or "
				  "returns)\n");
	else
		standbys_policies_offer(config, out);
	if (config->member_count == 2 && config->continues_alone &&
	    config->ping_addresses[0] == '\0')
		(void)fputs("           (even if the primary's own network has "
			    "failed; to check that, add ping_addresses=HOST)\n",
			    out);
	if (config->member_count == 2 && config->revokes_absent)
		(void)fputs("Warning: absent_standby=revoke has no effect, "
			    "because it needs at least three members.\n",
			    out);
	if (config->member_count != 2 && config->continues_alone)
		(void)fputs("Warning: without_standby=continue has no effect, "
			    "because it needs exactly two members.\n",
			    out);
}

static void bugs_warn(const struct vouch_config *config, FILE *out)
{
	const struct vouch_pg_bug *bug = NULL;
	struct vouch_pg_release release;

	vouch__pg_release_observe(config, &release);
	while ((bug = vouch__pg_bug_next(&release, bug)) != NULL)
		(void)fprintf(out,
			      "Warning: PostgreSQL %d.%d has a known bug: %s. "
			      "Upgrade to PostgreSQL %d.%d or later.\n",
			      release.major, release.minor, bug->effect,
			      bug->major, bug->fixed_in);
}

static void introduce(struct setup_run *it, FILE *out)
{
	(void)fprintf(out, "database   %s: %s\n", it->config->pgdata,
		      server_state(&it->seen));
	if (it->is_foreign)
		(void)fprintf(out, "resource   %s, agent %s\n", it->name,
			      VOUCH_HARMLESS(it->database->agent));
	(void)fprintf(out, "members    %s\n",
		      vouch__parameter_get(&it->parameters, "members"));
	(void)fprintf(out, "fencing    %s, %u device%s\n",
		      it->view.fencing_enabled == VOUCH_YES ? "enabled"
							    : "disabled",
		      it->fencing.fence_devices,
		      it->fencing.fence_devices == 1 ? "" : "s");
	if (it->epoch == 0 && !it->source.port)
		setup_module_offer(it, out);
	if (it->epoch == 0)
		policies_offer(it->config, out);
	bugs_warn(it->config, out);
	if (it->seen.slot[0] != '\0')
		(void)fprintf(
			out,
			"Warning: this standby will no longer use the "
			"replication slot %s. Drop the slot on the primary "
			"when this node is eligible for promotion.\n",
			VOUCH_HARMLESS(it->seen.slot));
	(void)fprintf(out,
		      "\n"
		      "On %s, vouch will:\n",
		      it->config->node);
}

static enum vouch_error_code state_prepare(void *config,
					   struct vouch_error *error)
{
	return vouch__state_prepare(config, error);
}

static enum vouch_error_code begin(struct setup_run *it)
{
	it->has_begun_steps = 1;
	/* PostgreSQL's tools warn of a working directory that they cannot
	 * enter. If this call fails, they only print that warning. */
	(void)!chdir("/");
	return vouch__privilege_borrow(it->config, state_prepare, it->config,
				       &it->error);
}

/* The previous step or another node may have changed the cluster, also while
 * the operator read the plan. */
static enum vouch_error_code refresh(struct setup_run *it)
{
	VOUCH_TRY(setup_inspect(it));
	return it->review(it);
}

static void changing(struct setup_run *it, const struct vouch_step *step)
{
	(void)step;
	vouch__call_changed(it->call,
			    "The setup of %s is incomplete. To resume, run the "
			    "same command again.",
			    it->config->node);
}

/* Only a running server reports how many standbys its commits wait for. */
static enum vouch_error_code k_choose(struct setup_run *it)
{
	char text[16];
	int k;

	if (it->epoch != 0 || it->source.port || !it->seen.answers ||
	    it->seen.is_standby || vouch__parameter_get(&it->parameters, "k"))
		return VOUCH_OK;
	VOUCH_TRY(k_inherit(it->config, &k, &it->error));
	if (k == it->config->k)
		return VOUCH_OK;
	VOUCH_PRINT(text, "%d", k);
	VOUCH_TRY(vouch__parameter_put(&it->parameters, "k", text, &it->error));
	return setup_configure(it);
}

enum vouch_error_code setup_plan_run(struct setup_run *it,
				     const struct vouch_step *steps)
{
	const struct vouch_procedure procedure = {
		.steps = steps,
		.runs_hooks = 1,
		.prepare = setup_impact_begin,
		.introduce = introduce,
		.begin = begin,
		.refresh = refresh,
		.changing = changing,
		.verify = setup_impact_verify,
	};

	VOUCH_TRY(k_choose(it));
	VOUCH_TRY(vouch__steps_run(&it->steps, &procedure, it));
	return it->has_begun_steps ? setup_cluster_inspect(it) : VOUCH_OK;
}

enum vouch_error_code setup_plan_complete(struct setup_run *it)
{
	VOUCH_TRY(refresh(it));
	VOUCH_TRY(k_choose(it));
	VOUCH_TRY(setup_impact_begin(it));
	if (it->call->plan)
		impact_show(&it->impact, it->call->plan);
	return impact_confirm(&it->impact, it->call, &it->error);
}

static void state_say(const struct setup_run *it, int changed,
		      struct vouch_summary *summary)
{
	const char *node = it->config->node,
		   *first = changed ? "" : "Nothing was changed: ";
	const uint32_t lacking = setup_joins_lacking(it);

	if (strcmp(it->holder, node) == 0)
		vouch__summary_say(summary, "", "%s%s is set up, and %s %s.",
				   first, it->name, node,
				   it->primary == it->here
					   ? "is its primary"
					   : "was its last primary");
	else if (it->counts)
		vouch__summary_say(summary, "",
				   "%s%s is a standby of %s, and is eligible "
				   "for promotion.",
				   first, node, it->holder);
	else if (it->is_managed && it->has_joined)
		vouch__summary_say(summary, "", "%s%s is a member of %s.",
				   first, node, it->name);
	else
		vouch__summary_say(
			summary, "",
			"%s%s is a standby of %s, but is not yet eligible for "
			"promotion.",
			first, node, it->holder);
	if (!setup_can_fence(it))
		vouch__summary_say(
			summary, "P6-A1",
			"No failover is possible without fencing. When fencing "
			"works, run the same command again on each node.");
	else if (!it->is_managed && lacking > 0)
		vouch__summary_say(
			summary, "", "%s when %u more %s joined.",
			it->is_foreign ? "vouch's resource agent takes over"
				       : "Pacemaker starts to manage the "
					 "database",
			lacking, lacking == 1 ? "node has" : "nodes have");
	if (it->kept[0] != '\0')
		vouch__summary_say(summary, "",
				   "The old data directory is kept as %s.",
				   it->kept);
}

static void next_say(const struct setup_run *it,
		     const struct vouch_name_list *unjoined,
		     struct vouch_summary *summary)
{
	char names[VOUCH_PHRASE_SIZE] = "the joining node", until[16];
	const int has_others = it->site.database_count > 1;
	const char *option = has_others ? " --name=" : "",
		   *name = has_others ? it->name : "";
	const time_t end = (time_t)it->token.until_s;
	struct tm parts;

	if (unjoined->count > 0)
		vouch__name_list_join(unjoined, "and", names);
	if (end != 0) {
		(void)strftime(until, sizeof(until), "%H:%M",
			       localtime_r(&end, &parts));
		vouch__summary_say(
			summary, "",
			"The join token is %s. It is valid until %s.",
			it->token.text, until);
	} else if (!setup_can_fence(it)) {
		return;
	} else if (!setup_has_joined(it, it->holder)) {
		vouch__summary_say(summary, "", "On %s, run:", it->holder);
		vouch__summary_type(summary, it->holder, "vouch setup%s%s",
				    option, name);
		return;
	} else if (unjoined->count == 0) {
		vouch__summary_say(summary, "",
				   "All members have joined. To see which "
				   "failures the cluster can survive, run:");
		vouch__summary_type(summary, "", "vouch status%s%s",
				    has_others ? " --config=" : "",
				    has_others ? it->path : "");
		return;
	}
	vouch__summary_say(summary, "", "On %s, run:", names);
	vouch__summary_type(summary,
			    unjoined->count > 0 ? unjoined->list[0] : "",
			    "vouch join %s%s%s", it->holder, option, name);
}

static void site_say(const struct setup_run *it, int changed,
		     struct vouch_summary *summary)
{
	const struct vouch_member *self = &it->config->members[it->here];
	const char *first = changed ? "" : "Nothing was changed: ";
	char member[VOUCH_MEMBER_TEXT_SIZE];

	if (it->source.port) {
		vouch__summary_say(
			summary, "",
			"%s%s is a member of standby site %s, which replicates "
			"from site %s.",
			first, self->name, it->sites.own, it->sites.other);
		vouch__summary_say(summary, "",
				   "When all nodes of this site have joined, "
				   "run:");
		vouch__summary_type(summary, "", "vouch status");
		return;
	}
	vouch__member_text(self, member);
	vouch__summary_say(summary, "",
			   "%s%s runs at site %s, and site %s can now join as "
			   "the standby site.",
			   first, it->name, it->sites.own, it->sites.other);
	vouch__summary_say(
		summary, "",
		"The join token is %s. It is valid for up to one hour.",
		it->token.text);
	vouch__summary_say(summary, "",
			   "On each node of site %s, run:", it->sites.other);
	vouch__summary_type(summary, "", "vouch join %s%s%s", member,
			    strcmp(it->name, "pgsql") != 0 ? " --name=" : "",
			    strcmp(it->name, "pgsql") != 0 ? it->name : "");
}

static struct json_object *result_json(const struct setup_run *it, int changed,
				       const struct vouch_name_list *unjoined,
				       const struct vouch_summary *summary)
{
	struct json_object *json = json_object_new_object(),
			   *names = json_object_new_array();
	const int has_token = it->token.until_s != 0;

	for (uint32_t i = 0; i < unjoined->count; i++)
		(void)json_object_array_add(
			names, json_object_new_string(unjoined->list[i]));
#define PUT(key, value) (void)json_object_object_add(json, key, value)
	PUT("changed", json_object_new_boolean(changed));
	PUT("steps", vouch__steps_json(&it->steps));
	PUT("name", json_object_new_string(it->name));
	PUT("node", json_object_new_string(it->config->node));
	PUT("primary",
	    it->epoch != 0 ? json_object_new_string(it->holder) : NULL);
	PUT("managed", json_object_new_boolean(it->is_managed));
	PUT("counts", json_object_new_boolean(it->counts));
	PUT("waiting_for", names);
	PUT("word", has_token ? json_object_new_string(it->token.text) : NULL);
	PUT("word_expires",
	    has_token ? json_object_new_int64((int64_t)it->token.until_s)
		      : NULL);
	PUT("impact", impact_json(&it->impact));
	if (!it->call->dry_run)
		PUT("connection_strings",
		    vouch__connection_strings(
			    it->config,
			    it->is_managed ? it->site.addresses : NULL));
	PUT("summary", vouch__summary_json(summary));
#undef PUT
	return json;
}

static void result_make(const struct setup_run *it)
{
	const int changed = it->steps.done_count > 0 || it->options.newcomer;
	struct vouch_summary *summary = &it->call->summary;
	struct vouch_name_list unjoined;

	setup_unjoined(it, &unjoined);
	if (it->call->dry_run && changed) {
		vouch__summary_say(summary, "",
				   "Nothing was changed: this was a dry run.");
	} else if (it->sites.other[0] != '\0') {
		site_say(it, changed, summary);
	} else {
		state_say(it, changed, summary);
		next_say(it, &unjoined, summary);
	}
	it->call->result = result_json(it, changed, &unjoined, summary);
}

enum vouch_error_code
setup_command_run(struct vouch_call *call,
		  const struct vouch_setup_options *options, setup_work *run,
		  struct vouch_error *error)
{
	VOUCH_LOCAL(struct setup_run, it);
	enum vouch_error_code code = setup_open(it, call, options);

	if (code == VOUCH_OK)
		code = run(it);
	/* These two codes mean to a script that nothing was changed. */
	if (it->call->has_changed &&
	    (code == VOUCH_E_CONFIG || code == VOUCH_E_ARGUMENT))
		code = it->error.code = VOUCH_E_STATE;
	if (code == VOUCH_OK)
		result_make(it);
	else
		*error = it->error;
	setup_close(it);
	return code;
}
