/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Records or revokes an authorization or an operator override. */
#include "commands/commands.h"

#include "commands/members.h"
#include "commands/steps.h"
#include "kernel/scratch.h"

struct override {
	struct vouch_call *call;
	int revoke;
	struct vouch_context context;
	struct vouch_deadline deadline;
	struct vouch_word override;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX];
	struct vouch_error error;
	/* For --fenced: */
	const char *const *names;
	size_t count;
	uint32_t node_count;
	char list[VOUCH_TEXT_SIZE];
	const char *primary, *vetoed,
		*unclean; /* NULL: there is no such node */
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
		return VOUCH_FAIL(
			it, STATE,
			"vouch has not adopted this database yet. On the "
			"running primary, run: vouch adopt");
	return VOUCH_OK;
}

/* An override for a node that is running would become valid unnoticed, at the
 * moment when that node disappears (P6-A1a). */
static enum vouch_error_code absence_check(struct override *it,
					   const struct vouch_view *view)
{
	const struct vouch_config *config = &it->call->config;
	const char *name = it->override.node;
	const struct vouch_member *member = vouch__config_member(config, name);
	struct vouch_cluster_node node;

	if (member &&
	    it->probes[member - config->members].condition != VOUCH_ABSENT)
		return VOUCH_FAIL(it, ARGUMENT,
				  "the server on %s is responding, so "
				  "that node is not powered off",
				  name);
	VOUCH_TRY(member_node(&it->context, it->deadline, name, &node,
			      &it->error));
	if (node.online == VOUCH_YES)
		return VOUCH_FAIL(it, ARGUMENT,
				  "Pacemaker reports %s as online, so "
				  "that node is not powered off",
				  name);
	if (vouch__is_member(view, node.cluster_id))
		return VOUCH_FAIL(it, ARGUMENT,
				  "Corosync is running on %s, so "
				  "that node is not powered off",
				  name);
	return VOUCH_OK;
}

static enum vouch_error_code down_check(struct override *it)
{
	struct vouch_context *context = &it->context;
	struct vouch_view view = { 0 };

	if (!context->cluster_ops)
		return VOUCH_FAIL(
			it, STATE,
			"without Pacemaker, vouch cannot detect that %s has "
			"restarted, so the override must be part of the "
			"promotion request. On the standby, run: vouch promote "
			"--assert-down=%s --reason=TEXT",
			it->override.node, it->override.node);
	if (!context->cluster)
		return cluster_is_silent(context->config, &it->error);
	VOUCH_TRY(cluster_is_quorate(context, it->deadline, &it->error));
	VOUCH_TRY(VOUCH_MANAGER(context, view_observe, it->deadline, &view,
				&it->error));
	it->override.ring_leader = view.ring_leader;
	it->override.ring_seq = view.ring_seq;
	return absence_check(it, &view);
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
	if (VOUCH_MANAGER(context, nodes_observe, it->deadline, nodes, &count,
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

#define PROMISE                                                                \
	"If another member is offline or has a failed disk, start %s only "    \
	"while the next primary is online. Otherwise that primary's commits "  \
	"can be lost."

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
		vouch__summary_say(summary, "", PROMISE, override->node);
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

/* --- vouch assert-down --fenced ------------------------------------------- */

enum { PRIMARY_MS = 120000, POLL_MS = 1000, UNMANAGED_S = 600 };

#define CLUSTER(op, ...)                                                       \
	VOUCH_CLUSTER(it, op, vouch__deadline_in(it->call->timeout_ms),        \
		      __VA_ARGS__)

static enum vouch_error_code nodes_read(struct override *it)
{
	it->node_count = VOUCH_NODES_MAX;
	it->primary = it->vetoed = it->unclean = NULL;
	VOUCH_TRY(CLUSTER(nodes_observe, it->nodes, &it->node_count));
	VOUCH_EACH (node, it->nodes, it->node_count) {
		if (node->unclean == VOUCH_YES)
			it->unclean = node->name;
		else if (node->online == VOUCH_YES &&
			 vouch__operations_show_primary(&node->operations))
			it->primary = node->name;
		else if (node->online == VOUCH_YES && node->promotion_failed)
			it->vetoed = node->name;
	}
	return VOUCH_OK;
}

/* A confirmation cannot be revoked, so every node is checked before any step. A
 * node without the database only needs the confirmation. */
static enum vouch_error_code all_check(void *state)
{
	struct override *it = state;
	struct vouch_cluster_node node;

	it->deadline = vouch__deadline_in(it->call->timeout_ms);
	VOUCH_TRY(epoch_find(it, &it->override.epoch));
	VOUCH_EACH (name, it->names, it->count) {
		VOUCH_TRY(VOUCH_BUILD(it->override.node, &it->error, "%s",
				      *name));
		VOUCH_TRY(down_check(it));
		VOUCH_TRY(member_node(&it->context, it->deadline, *name, &node,
				      &it->error));
		if (node.node_class != VOUCH_CLASS_MEMBER)
			return member_unknown(&it->call->config, *name,
					      &it->error);
	}
	return nodes_read(it);
}

/* Pacemaker requests the promotion right after the confirmation, so the
 * override comes first. */
static enum vouch_error_code down_declare(void *state)
{
	struct override *it = state;

	vouch__call_changed(it->call,
			    "This command is incomplete. Run it again.");
	VOUCH_EACH (name, it->names, it->count) {
		const struct vouch_override_options down = {
			VOUCH_WORD_ASSERT_DOWN, *name, 0
		};

		it->deadline = vouch__deadline_in(it->call->timeout_ms);
		if (vouch__config_member(&it->call->config, *name)) {
			VOUCH_TRY(record_begin(it, &down));
			VOUCH_TRY(vouch__word_say(&it->context, &it->override,
						  it->deadline, &it->error));
		}
		VOUCH_TRY(CLUSTER(devices_unmanage, *name, UNMANAGED_S));
		VOUCH_EACH (node, it->nodes, it->node_count)
			if (node->unclean != VOUCH_NO &&
			    strcmp(node->name, *name) == 0)
				VOUCH_TRY(CLUSTER(fencing_confirm, *name));
	}
	return VOUCH_OK;
}

static enum vouch_error_code primary_await(void *state)
{
	struct override *it = state;
	const struct vouch_deadline end =
		vouch__call_deadline(it->call, PRIMARY_MS);

	VOUCH_EACH (node, it->nodes, it->node_count)
		if (!it->primary && node->online == VOUCH_YES &&
		    node->promotion_failed)
			VOUCH_TRY(CLUSTER(refusal_forget, node->name));
	it->vetoed = it->unclean = NULL;
	while (!it->primary && !it->vetoed && !it->unclean &&
	       vouch__wait(end, POLL_MS))
		VOUCH_TRY(nodes_read(it));
	VOUCH_EACH (name, it->names, it->count)
		VOUCH_TRY(CLUSTER(devices_unmanage, *name, 0));
	vouch__summary_say(&it->call->summary, "", "Declared down: %s.",
			   it->list);
	vouch__summary_say(&it->call->summary, "", "%s%s",
			   it->primary ? it->primary
				       : "There is no primary yet.",
			   it->primary ? " is the primary."
				       : " For the cause, run: vouch status");
	return VOUCH_OK;
}

static void down_introduce(void *state, FILE *plan)
{
	const struct override *it = state;

	(void)fprintf(plan,
		      "You declare that these nodes are powered off: %s\nIf "
		      "one of them is still running, the result can be split "
		      "brain.\n" PROMISE "\n\n",
		      it->list, it->list);
}

enum vouch_error_code vouch__declare_down(struct vouch_call *call,
					  const char *const *nodes,
					  size_t count,
					  struct vouch_error *error)
{
	static const struct vouch_step list[] = {
		{ "declare", .run = down_declare,
		  .text = "record the override, set is-managed=false on their "
			  "fence devices for at most 10 minutes, and confirm "
			  "their fencing to Pacemaker. The confirmation cannot "
			  "be revoked." },
		{ "promote", .run = primary_await,
		  .label = "waiting for a primary",
		  .text = "retry a vetoed promotion, wait for a primary, and "
			  "remove that setting from the fence devices" },
		{ 0 },
	};
	static const struct vouch_procedure procedure = {
		list, .introduce = down_introduce, .recheck = all_check
	};
	VOUCH_LOCAL(struct override, it);
	struct vouch_steps steps = { call, .error = &it->error };
	enum vouch_error_code code;

	it->call = call;
	it->names = nodes;
	it->count = count;
	VOUCH_EACH (name, nodes, count)
		vouch__append(it->list, sizeof(it->list), ", ", "%s", *name);
	vouch__call_unchanged(call, "%s", "");
	code = vouch__context_open(&it->context, &call->config, 1,
				   vouch__deadline_in(call->timeout_ms),
				   &it->error);
	if (code == VOUCH_OK)
		code = all_check(it);
	if (code == VOUCH_OK)
		code = vouch__steps_run(&steps, &procedure, it);
	vouch__context_close(&it->context);
	*error = it->error;
	return code;
}
