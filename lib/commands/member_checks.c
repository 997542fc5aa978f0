/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The checks and waits that all commands share. See members.h. */
#include "commands/members.h"
#include "common/os/processes.h"

#include "records/authority/module_requirement.h"
#include "records/authority/operator_records.h"
#include "standby/readiness.h"
#include "standby/standby.h"
#include "storage/state_file.h"

enum vouch_error_code vouch__call_context_open(const struct vouch_call *call,
					       struct vouch_context *context,
					       int writable,
					       struct vouch_deadline deadline,
					       struct vouch_error *error)
{
	context->progress = call->progress;
	return vouch__context_open(context, &call->config, writable, deadline,
				   error);
}

enum vouch_error_code random_id_make(const char *prefix, char *id, size_t size,
				     struct vouch_error *error)
{
	uint64_t number;

	if (!vouch__random_fill(&number, sizeof(number)))
		return vouch__error_set(error, VOUCH_E_IO,
					"could not generate a random ID: %m");
	return vouch__build(id, size, error, "%s%016" PRIx64, prefix, number);
}

/* --- waits --------------------------------------------------------------- */

/* A query at the deadline could only fail, and would erase the last answers. */
uint32_t vouch__primary_await(struct vouch_context *context,
			      struct vouch_deadline deadline, uint64_t epoch,
			      struct vouch_probe probes[VOUCH_NODES_MAX])
{
	const uint32_t none = context->config->member_count;

	while (vouch__deadline_left_ms(deadline) > 0) {
		uint32_t primary;

		members_ask(context, deadline, probes);
		primary = members_primary(context->config, probes);
		if (primary < none && probes[primary].epoch > epoch)
			return primary;
		(void)vouch__wait(deadline, VOUCH_POLL_MS);
	}
	return none;
}

int vouch__server_await(struct vouch_context *context,
			struct vouch_deadline deadline, const char *name,
			int (*is_ready)(const struct vouch_probe *))
{
	VOUCH_LOCAL(struct vouch_probe, probe);

	if (!vouch__config_member(context->config, name))
		return 0;
	do {
		if (vouch__probe_one(context, name, VOUCH_PROBE_BRIEFLY,
				     deadline, probe) &&
		    is_ready(probe))
			return 1;
	} while (vouch__wait(deadline, VOUCH_POLL_MS));
	return 0;
}

enum vouch_answer vouch__node_await(struct vouch_context *context,
				    struct vouch_node_wait *wait,
				    struct vouch_error *error)
{
	const int pause_ms = wait->pause_ms ? wait->pause_ms : VOUCH_POLL_MS;

	do {
		if (member_node(context, wait->deadline, wait->name,
				&wait->node, error) != VOUCH_OK)
			return VOUCH_UNKNOWN;
		if (wait->is_ready(&wait->node))
			return VOUCH_YES;
		/* At the deadline, a query's own timeout would hide the cause.
		 */
	} while (vouch__wait(wait->patience, pause_ms) &&
		 vouch__deadline_left_ms(wait->deadline) > 0);
	return VOUCH_NO;
}

static int is_promoted(const struct vouch_cluster_node *node)
{
	return vouch__operations_show_primary(&node->operations);
}

enum vouch_error_code vouch__promoted_await(struct vouch_context *context,
					    const char *node,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	enum { PATIENCE_MS = 20000 };
	struct vouch_node_wait wait = {
		.name = node,
		.is_ready = is_promoted,
		.deadline = deadline,
		.patience = vouch__deadline_within(deadline, PATIENCE_MS),
	};
	const enum vouch_answer answer =
		vouch__node_await(context, &wait, error);

	if (answer != VOUCH_NO)
		return answer == VOUCH_YES ? VOUCH_OK : error->code;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"Pacemaker does not show %s as the primary, or is changing its "
		"role now. Try again in a minute. To see what Pacemaker is "
		"doing, run: crm_mon -1",
		node);
}

/* --- checks -------------------------------------------------------------- */

/* A server that refuses vouch may still serve its clients. Once that server is
 * stopped, nothing proves that it could be the primary again. */
static enum vouch_error_code entry_check(struct vouch_context *context,
					 struct vouch_deadline deadline,
					 const char *node,
					 struct vouch_error *error)
{
	const struct vouch_member *member =
		vouch__config_member(context->config, node);
	struct vouch_probe probe;
	struct vouch_error why = { 0 };

	deadline = vouch__deadline_within(deadline,
					  context->config->probe_timeout_ms);
	if (!member ||
	    context->engine->refusal_observe(context->config, member,
					     deadline) != VOUCH_REFUSAL_ENTRY ||
	    context->engine->probe(context->config, member, deadline, &probe,
				   &why) == VOUCH_OK ||
	    strstr(why.text, VOUCH_LOCK_TIMEOUT)) /* no lock outlasts a stop */
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s could not be promoted afterwards, because its server "
		"refuses vouch's connections. %.300s",
		node, why.text);
}

/* Only its readiness report shows the files of another node. */
static enum vouch_error_code files_check(struct vouch_context *context,
					 struct vouch_deadline deadline,
					 const char *node,
					 struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_readiness, reports, VOUCH_NODES_MAX);
	const struct vouch_config *config = context->config;
	const struct vouch_member *member = vouch__config_member(config, node);
	struct vouch_missing *missing =
		&reports[member ? member - config->members : 0].missing;

	if (strcmp(node, config->node) == 0)
		VOUCH_TRY(vouch__missing_find(context, VOUCH_DATA_THOROUGH,
					      deadline, missing, error));
	else if (member)
		vouch__readiness_read(context, deadline, reports);
	if (missing->place[0] == '\0')
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s could not be promoted, because files are "
		"missing in %s (P6-S3). To see how to fix this, "
		"run: vouch doctor",
		node, missing->place);
}

enum vouch_error_code authorized_check(struct vouch_context *context,
				       const struct vouch_probe *probes,
				       struct vouch_deadline deadline,
				       const char *node,
				       struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_word_list, list);
	const struct vouch_config *config = context->config;
	uint64_t newest;

	VOUCH_TRY(entry_check(context, deadline, node, error));
	VOUCH_TRY(files_check(context, deadline, node, error));
	if (config->authorization != VOUCH_AUTHORIZATION_OPERATOR)
		return VOUCH_OK;
	VOUCH_TRY(overrides_newest_epoch(context, probes, deadline, &newest,
					 error));
	VOUCH_TRY(vouch__words_observe(context, deadline, list, error));
	VOUCH_EACH (word, list->words, list->count) {
		if (vouch__word_authorizes(word, config->name, node, newest))
			return VOUCH_OK;
	}
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"each promotion in this cluster needs an operator's "
		"authorization (P6-A3). To authorize the promotion of %s, run: "
		"vouch authorize %s --reason=TEXT",
		node, node);
}

enum vouch_error_code module_check(struct vouch_context *context,
				   struct vouch_deadline deadline,
				   const char *node, int is_restarted,
				   struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	struct vouch_module_state module = { 0 };
	struct vouch_error why = { 0 };

	if (!vouch__module_is_required(config))
		return VOUCH_OK;
	if (is_restarted && strcmp(node, config->node) == 0) {
		if (context->engine->module_check(config, deadline, &why) ==
		    VOUCH_OK)
			return VOUCH_OK;
	} else {
		VOUCH_TRY(context->engine->module_observe(
			config, vouch__config_member(config, node), deadline,
			&module, error));
		if (module.status == VOUCH_MODULE_ACTIVE ||
		    (is_restarted && module.status == VOUCH_MODULE_OFF))
			return VOUCH_OK;
		VOUCH_PRINT(why.text, "%s",
			    module.problem[0] ? module.problem
					      : "it was off at the last start");
	}
	return vouch__error_set(error, VOUCH_E_STATE,
				"%s could not be promoted, because it lacks "
				"the server module: %.200s. To see how to fix "
				"this, run: vouch doctor",
				node, why.text);
}

static int collation_observe(struct vouch_context *context,
			     struct vouch_deadline deadline, const char *node,
			     struct vouch_text_order *order)
{
	const struct vouch_member *member =
		vouch__config_member(context->config, node);

	return member && context->engine->text_order_observe(
				 context->config, member, deadline, order,
				 VOUCH_IGNORED) == VOUCH_OK;
}

/* All nodes have the same databases, so the local server can report which of
 * them depend on a collation. */
enum vouch_error_code text_order_check(struct vouch_context *context,
				       struct vouch_deadline deadline,
				       const char *from, const char *to,
				       struct vouch_error *error)
{
	struct vouch_text_order old, new;
	struct vouch_databases users = { 0 };

	if (context->config->text_order_accepted == VOUCH_YES ||
	    !collation_observe(context, deadline, from, &old) ||
	    !collation_observe(context, deadline, to, &new))
		return VOUCH_OK;
	/* After an error, the databases that were found so far still count. */
	(void)!context->engine->text_order_users(
		context->config, &old, &new, deadline, &users, VOUCH_IGNORED);
	if (users.count == 0)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s has a different collation version than %s, and indexes in "
		"database %s depend on it (P6-S3). To see how to fix this, "
		"run: vouch doctor",
		to, from, users.names[0]);
}

/* A loss can be accepted only on a standby, which the veto leaves behind. */
enum vouch_error_code suspension_check(struct vouch_context *context,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	const struct vouch_config *config = context->config;

	if (vouch__state_is_there(config, VOUCH_FILE_SUSPENDED) == VOUCH_NO)
		return VOUCH_OK;
	VOUCH_EACH (member, config->members, config->member_count) {
		const struct vouch_cluster_node peer = vouch__peer_state(
			context, member->name, deadline, NULL);

		if (peer.online != VOUCH_YES)
			return vouch__error_set(
				error, VOUCH_E_STATE,
				"this node was suspended, and %s may have "
				"acknowledged commits alone in the meantime "
				"(P6-S1). Start that node. If it is "
				"permanently lost, restart this server as a "
				"standby, accept the data loss, and repeat "
				"this command. For that, run on this node: "
				"crm_resource --restart --resource %s --node "
				"%s; vouch accept-loss",
				member->name, config->name, config->node);
	}
	return VOUCH_OK;
}
