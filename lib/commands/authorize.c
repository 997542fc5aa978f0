/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Records or revokes an authorization or an operator override. */
#include "commands/commands.h"

#include "commands/members.h"

struct override {
	struct vouch_call *call;
	int revoke;
	struct vouch_context context;
	struct vouch_deadline deadline;
	struct vouch_word override;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX];
	struct vouch_error error;
};

static enum vouch_error_code
record_begin(struct override *it, const struct vouch_override_options *options)
{
	const struct vouch_config *config = &it->call->config;
	const struct vouch_member *member =
		vouch__config_member(config, options->node);
	struct vouch_word *override = &it->override;
	char now[VOUCH_CLOCK_SIZE];

	if (!member)
		return member_unknown(config, options->node, &it->error);
	override->condition = VOUCH_PRESENT;
	override->kind = options->kind;
	vouch__clock_utc(now);
	VOUCH_COPY(override->cluster, config->name);
	VOUCH_COPY(override->node, member->name);
	VOUCH_COPY(override->operator_name, config->operator_name);
	VOUCH_COPY(override->said_at, now);
	override->uid = config->operator_uid;
	VOUCH_TRY(VOUCH_BUILD(override->reason, &it->error, "%s",
			      it->call->reason));
	return random_id_make("", override->id, sizeof(override->id),
			      &it->error);
}

static enum vouch_error_code epoch_find(struct override *it, uint64_t *newest)
{
	uint8_t wanted[VOUCH_NODES_MAX];

	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_all(&it->context, wanted, it->deadline, it->probes);
	VOUCH_TRY(overrides_newest_epoch(&it->context, it->probes, it->deadline,
					 newest, &it->error));
	if (*newest == 0)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"vouch has not adopted this database yet. On the "
			"running primary, run: vouch adopt");
	return VOUCH_OK;
}

/* An override for a node that is running would become valid unnoticed, at the
 * moment when that node disappears (P6-A1a). */
static enum vouch_error_code absence_check(struct override *it)
{
	const struct vouch_config *config = &it->call->config;
	const char *name = it->override.node;
	const size_t at =
		(size_t)(vouch__config_member(config, name) - config->members);
	struct vouch_cluster_node node;

	if (it->probes[at].condition != VOUCH_ABSENT)
		return vouch__error_set(&it->error, VOUCH_E_ARGUMENT,
					"the server on %s is responding, so "
					"that node is not powered off",
					name);
	VOUCH_TRY(member_node(&it->context, it->deadline, name, &node,
			      &it->error));
	if (node.online == VOUCH_YES)
		return vouch__error_set(&it->error, VOUCH_E_ARGUMENT,
					"Pacemaker reports %s as online, so "
					"that node is not powered off",
					name);
	return VOUCH_OK;
}

static enum vouch_error_code ring_fill(struct override *it)
{
	struct vouch_context *context = &it->context;
	struct vouch_view view = { 0 };
	enum vouch_error_code code = context->cluster_ops->view_observe(
		context->cluster, it->deadline, &view, &it->error);

	it->override.ring_leader = view.ring_leader;
	it->override.ring_seq = view.ring_seq;
	return code;
}

static enum vouch_error_code down_check(struct override *it)
{
	struct vouch_context *context = &it->context;

	if (!context->cluster_ops)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"without Pacemaker, vouch cannot detect that %s has "
			"restarted, so the override must be part of the "
			"promotion request. On the standby, run: vouch promote "
			"--assert-down=%s --reason=TEXT",
			it->override.node, it->override.node);
	if (!context->cluster)
		return cluster_is_silent(context->config, &it->error);
	VOUCH_TRY(cluster_is_quorate(context, it->deadline, &it->error));
	VOUCH_TRY(absence_check(it));
	return ring_fill(it);
}

static enum vouch_error_code record_write(struct override *it)
{
	struct vouch_word *override = &it->override;
	uint64_t newest = 0;

	VOUCH_TRY(epoch_find(it, &newest));
	override->epoch =
		override->kind == VOUCH_WORD_AUTHORIZE ? newest + 1 : newest;
	if (override->kind == VOUCH_WORD_ASSERT_DOWN)
		VOUCH_TRY(down_check(it));
	return vouch__word_say(&it->context, override, it->deadline,
			       &it->error);
}

/* Returns the node that is authorized, or else the standby whose promotion
 * was vetoed. */
static const char *candidate_find(struct override *it)
{
	struct vouch_cluster_node *nodes = it->nodes;
	const struct vouch_context *context = &it->context;
	uint32_t count = VOUCH_NODES_MAX;

	if (it->override.kind == VOUCH_WORD_AUTHORIZE)
		return it->override.node;
	if (context->cluster_ops->nodes_observe(context->cluster, it->deadline,
						nodes, &count,
						VOUCH_IGNORED) != VOUCH_OK)
		return NULL;
	for (uint32_t i = 0; i < count; i++) {
		if (nodes[i].operations.last == VOUCH_OP_PROMOTE &&
		    nodes[i].operations.last_result == VOUCH_RESULT_FAILED)
			return nodes[i].name;
	}
	return NULL;
}

/* With a primary, the promotion is a switchover. Without one, Pacemaker must
 * retry. */
static void next_say(struct override *it, struct vouch_summary *summary)
{
	const struct vouch_config *config = &it->call->config;
	const char *node;

	if (!it->context.cluster)
		return;
	node = candidate_find(it);
	if (!node)
		return;
	vouch__summary_say(summary, "",
			   "To request the promotion of %s now, run:", node);
	if (members_primary(config, it->probes) < config->member_count)
		vouch__summary_type(summary, "", "vouch switchover %s", node);
	else
		vouch__summary_type(summary, "",
				    "crm_resource --cleanup --resource %s "
				    "--node %s",
				    config->name, node);
}

static void done_say(struct override *it, struct vouch_summary *summary)
{
	const struct vouch_word *override = &it->override;

	if (it->revoke) {
		vouch__summary_say(summary, "", "The %s for %s was revoked.",
				   override->kind == VOUCH_WORD_AUTHORIZE
					   ? "authorization"
					   : "operator override",
				   override->node);
		vouch__summary_say(
			summary, "",
			"A promotion that has already happened is not undone.");
	} else if (override->kind == VOUCH_WORD_AUTHORIZE) {
		vouch__summary_say(summary, "",
				   "%s is authorized for one promotion, if "
				   "that promotion is proven safe.",
				   override->node);
		next_say(it, summary);
	} else {
		vouch__summary_say(summary, "",
				   "Operator override recorded: you declared "
				   "that %s is powered off.",
				   override->node);
		vouch__summary_say(summary, "",
				   "The override expires when a node joins or "
				   "leaves the cluster, or is promoted.");
		next_say(it, summary);
	}
}

enum vouch_error_code
vouch__override(struct vouch_call *call,
		const struct vouch_override_options *options,
		struct vouch_error *error)
{
	VOUCH_LOCAL(struct override, it);
	enum vouch_error_code code;

	it->call = call;
	it->revoke = options->revoke;
	it->deadline = vouch__deadline_in(call->timeout_ms);
	vouch__call_unchanged(call, "%s", "");
	code = record_begin(it, options);
	if (code == VOUCH_OK)
		code = vouch__context_open(&it->context, &call->config, 1,
					   it->deadline, &it->error);
	if (code == VOUCH_OK)
		code = it->revoke
			       ? vouch__word_revoke(&it->context, &it->override,
						    it->deadline, &it->error)
			       : record_write(it);
	if (code == VOUCH_OK)
		done_say(it, &call->summary);
	vouch__context_close(&it->context);
	*error = it->error;
	return code;
}
