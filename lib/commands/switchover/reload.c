/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* vouch reload has every member's server read its configuration files again. It
 * needs no cluster manager and no primary. */
#include "commands/commands.h"
#include "common/json.h"
#include "common/privilege.h"
#include "engines/engine_admin.h"
#include "records/sites/sites.h"
#include "summary/phrases.h"

enum { MEMBER_MS = 10000, REPLAY_POLL_MS = 100 };

struct reload {
	struct vouch_call *call;
	FILE *report;
	struct json_object *nodes;
	struct vouch_config config; /* with the members of both sites */
	int has_new_function;
	struct vouch_name_list failed, pending;
};

/* A database that an earlier release adopted lacks the function. */
static void function_offer(struct reload *it)
{
	const struct vouch_deadline deadline =
		vouch__call_deadline(it->call, MEMBER_MS);

	it->has_new_function = vouch__admin_of(&it->config)
				       ->reload_prepare(&it->config, deadline);
}

/* Members that are locked out already must be able to reload repaired files. */
enum vouch_error_code lockout_refuse(const struct vouch_call *call,
				     const struct vouch_config *config,
				     const uint8_t *chosen,
				     struct vouch_error *error)
{
	const struct vouch_engine_admin *admin = vouch__admin_of(config);

	VOUCH_EACH (member, config->members, config->member_count) {
		struct vouch_error why = { 0 };

		if (admin->lockout_check &&
		    (!chosen || chosen[member - config->members]) &&
		    admin->lockout_check(config, member,
					 vouch__call_deadline(call, MEMBER_MS),
					 &why) == VOUCH_E_CONFIG)
			return vouch__error_set(
				error, VOUCH_E_STATE,
				"the files on %s would lock the members out: "
				"%s. Correct the files on every node now, "
				"because a crash would also apply them",
				member->name, why.text);
		if (why.code != VOUCH_OK)
			vouch__call_warn(call, "Could not check %s's files: %s",
					 member->name, why.text);
	}
	return VOUCH_OK;
}

static void line_write(const struct reload *it, const char *node,
		       const char *what, const char *detail)
{
	if (!it->report)
		return;
	(void)fprintf(it->report, "%s: %s", node, what);
	vouch__text_write(it->report, detail);
	(void)fputc('\n', it->report);
	(void)fflush(it->report);
}

static void node_add(struct reload *it, const char *name, const char *error,
		     char *pending)
{
	struct json_object *node = json_object_new_object();
	struct json_object *settings = json_object_new_array();

	for (const char *setting; (setting = strsep(&pending, ", ")) != NULL;)
		if (setting[0] != '\0')
			(void)json_object_array_add(
				settings, json_object_new_string(setting));
	field_text(node, "node", name);
	field_flag(node, "reloaded", error[0] == '\0');
	field_text(node, "error", VOUCH_HARMLESS(error));
	field_json(node, "pending_restart", settings);
	(void)json_object_array_add(it->nodes, node);
}

static void member_reload(struct reload *it, const struct vouch_member *member)
{
	const struct vouch_deadline deadline =
		vouch__call_deadline(it->call, MEMBER_MS);
	struct vouch_reloaded reloaded = { 0 };
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	do
		code = vouch__admin_of(&it->config)
			       ->member_reload(&it->config, member, deadline,
					       &reloaded, &error);
	while (code == VOUCH_E_NOT_FOUND && it->has_new_function &&
	       vouch__wait(deadline, REPLAY_POLL_MS));
	if (code != VOUCH_OK)
		line_write(it, member->name, "not reloaded: ", error.text);
	else if (reloaded.errors[0] != '\0')
		line_write(it, member->name, "error in ", reloaded.errors);
	else
		line_write(it, member->name, "reloaded", "");
	if (code != VOUCH_OK || reloaded.errors[0] != '\0')
		vouch__name_list_add(&it->failed, member->name);
	if (reloaded.pending[0] != '\0') {
		line_write(it, member->name, "a restart is needed for ",
			   reloaded.pending);
		vouch__name_list_add(&it->pending, member->name);
	}
	node_add(it, member->name,
		 code == VOUCH_OK ? reloaded.errors : error.text,
		 reloaded.pending);
}

static enum vouch_error_code result_say(struct reload *it,
					struct vouch_error *error)
{
	struct vouch_summary *summary = &it->call->summary;
	char names[VOUCH_PHRASE_SIZE];

	vouch__name_list_join(it->failed.count ? &it->failed : &it->pending,
			      "and", names);
	if (it->failed.count > 0)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"the reload is incomplete on %s. After you have fixed "
			"the cause, run: vouch reload",
			names);
	vouch__summary_say(summary, "",
			   "Every server has reloaded its configuration.");
	if (it->pending.count == 0) {
		vouch__summary_say(summary, "", "No setting needs a restart.");
	} else if (strcmp(it->config.manager, "none") == 0) {
		vouch__summary_say(
			summary, "",
			"A restarted primary must be promoted again. "
			"To apply the remaining settings, run on %s:",
			names);
		vouch__summary_type(summary, "", "vouch stop && vouch start");
	} else {
		vouch__summary_say(
			summary, "",
			"To apply the remaining settings on %s, run:", names);
		vouch__summary_type(summary, "", "vouch restart");
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__reload(struct vouch_call *call, FILE *report,
				    struct vouch_error *error)
{
	VOUCH_LOCAL(struct reload, it);
	VOUCH_LOCAL(struct vouch_sites, sites);
	enum vouch_error_code code =
		vouch__privilege_lower(&call->config, error);

	it->call = call;
	it->report = report;
	it->nodes = json_object_new_array();
	call->result = json_object_new_object();
	field_json(call->result, "nodes", it->nodes);
	it->config = call->config;
	VOUCH_TRY(code);
	if (vouch__sites_are_known(&call->config)) {
		VOUCH_TRY(vouch__sites_read(&call->config, sites, error));
		VOUCH_TRY(vouch__sites_both(&call->config, sites, &it->config,
					    error));
	}
	function_offer(it);
	vouch__call_unchanged(call, "no server was reloaded.");
	VOUCH_TRY(lockout_refuse(call, &it->config, NULL, error));
	call->now[0] = '\0';
	for (uint32_t i = 0; i < it->config.member_count; i++)
		member_reload(it, &it->config.members[i]);
	return result_say(it, error);
}
