/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch member add, remove and move change which nodes run the database
 * (P6-S1).
 *
 * The order matters. A new node joins the member list, then runs as a standby,
 * and only then joins the contract. A node that leaves is first removed from
 * the contract and from the grant's list, then stopped, and then removed from
 * the member list. Each step is recorded in the contract or in the resource, so
 * the command can be repeated after a kill.
 */
#include "authority/members.h"
#include "authority/policy.h"
#include "authority/receipts.h"
#include "commands/contract/contract_setting.h"
#include "commands/progress_wait.h"
#include "engines/engine_admin.h"
#include "records/authority/cluster_records.h"
#include "records/peers/member_lists.h"
#include "storage/state_directory.h"

enum {
	QUERY_MS = 30000,
	FOLLOW_MS = 60000,
	LIST_SIZE = VOUCH_NODES_MAX * VOUCH_MEMBER_TEXT_SIZE,
};

struct change {
	struct vouch_call *call;
	struct vouch_config *config;
	struct vouch_steps steps;
	struct vouch_context context;
	struct vouch_deadline deadline;
	struct vouch_member member;  /* as it shall be */
	struct vouch_member present; /* as it is listed, if is_listed */
	int is_listed;
	int is_kept;	/* not on the list, but still in the contract */
	int is_granted; /* the last grant lists the node */
	int stays;	/* the node is a member afterwards */
	int is_live;	/* the plan has no restart of the primary */
	const char *k;
	int first_k; /* as configured, for the first contract */
	char list[LIST_SIZE];
	struct vouch_contract_result *result;
	struct vouch_error error;
};

static enum vouch_error_code cluster_open(struct change *it)
{
	it->deadline = vouch__deadline_in(QUERY_MS);
	VOUCH_TRY(vouch__call_context_open(it->call, &it->context, 0,
					   it->deadline, &it->error));
	if (it->context.cluster)
		return VOUCH_OK;
	return it->context.cluster_ops
		       ? cluster_is_silent(it->config, &it->error)
		       : vouch__error_set(
				 &it->error, VOUCH_E_CLUSTER,
				 "Pacemaker does not manage %s on this node. "
				 "To change the members, edit the "
				 "configuration file in " VOUCH_SYSCONFDIR
				 " on each node",
				 it->config->name);
}

/* --- the member list ------------------------------------------------------ */

static enum vouch_error_code list_add(struct change *it,
				      const struct vouch_member *member)
{
	const size_t used = strlen(it->list);
	char text[VOUCH_MEMBER_TEXT_SIZE];

	vouch__member_text(member, text);
	return vouch__build(it->list + used, sizeof(it->list) - used,
			    &it->error, "%s%s", used > 0 ? " " : "", text);
}

/* Builds the list as it shall be. */
static enum vouch_error_code list_make(struct change *it)
{
	const struct vouch_config *config = it->config;

	it->list[0] = '\0';
	for (uint32_t i = 0; i + config->kept_count < config->member_count;
	     i++) {
		const struct vouch_member *member = &config->members[i];

		if (strcmp(member->name, it->member.name) != 0)
			VOUCH_TRY(list_add(it, member));
		else if (it->stays)
			VOUCH_TRY(list_add(it, &it->member));
	}
	return it->stays && !it->is_listed ? list_add(it, &it->member)
					   : VOUCH_OK;
}

/* A list that the agents refuse would leave the database without a primary. */
static enum vouch_error_code list_check(struct change *it)
{
	VOUCH_LOCAL(struct vouch_config, trial);

	VOUCH_TRY(list_make(it));
	*trial = *it->config;
	return vouch__config_members_set(trial, it->list, &it->error);
}

static int has_address(const struct vouch_member *member,
		       const struct vouch_member *wanted)
{
	return strcmp(member->host, wanted->host) == 0 &&
	       member->port == wanted->port;
}

/* This node's agent has the list after its next action. */
static enum vouch_error_code list_await(struct change *it)
{
	do {
		const struct vouch_member *member;

		vouch__members_take(it->config);
		member = vouch__listed_member(it->config, it->member.name);
		if (it->stays ? member && has_address(member, &it->member)
			      : !member)
			return VOUCH_OK;
	} while (vouch__wait(it->deadline, VOUCH_POLL_MS));
	return vouch__error_set(
		&it->error, VOUCH_E_TIMEOUT,
		"Pacemaker has not passed the new member list to the resource "
		"agent on %s yet. Repeat this command in a minute. To see what "
		"Pacemaker is doing, run: crm_mon -1",
		it->config->node);
}

/* The parameter k applies only to the first contract, but must still fit the
 * list. */
static enum vouch_error_code first_k_fit(struct change *it)
{
	uint32_t after = it->config->member_count - it->config->kept_count - 1;
	char k[16];

	if (it->first_k < (int)after)
		return VOUCH_OK;
	VOUCH_PRINT(k, "%u", after / 2);
	return it->context.cluster_ops->parameter_set(
		it->context.cluster, it->deadline, "k", k, &it->error);
}

static int list_is_due(void *state, char *text)
{
	const struct change *it = state;

	return it->is_listed != it->stays &&
	       vouch__step_due(text,
			       it->stays ? "Add %s to the member list."
					 : "Remove %s from the member list.",
			       it->member.name);
}

static enum vouch_error_code list_set(void *state)
{
	struct change *it = state;

	if (!it->stays)
		VOUCH_TRY(first_k_fit(it));
	VOUCH_TRY(list_make(it));
	VOUCH_TRY(it->context.cluster_ops->parameter_set(
		it->context.cluster, it->deadline, "members", it->list,
		&it->error));
	vouch__call_changed(it->call, "%s is %s of %s.", it->member.name,
			    it->stays ? "on the member list"
				      : "no longer a member",
			    it->config->name);
	return list_await(it);
}

#define LIST_LABEL "updating the member list on all nodes"

/* --- the contract --------------------------------------------------------- */

/* If k was half of the nodes, it remains half of them. Otherwise k stays as
 * it is, as far as there are enough standbys. */
static int k_choose(int k, int nodes_before, int nodes_after)
{
	int most = nodes_after - 1;

	if (k == nodes_before / 2)
		return nodes_after / 2;
	return k < most ? k : most;
}

/* Returns true if the contract could be changed without a restart now. */
static int can_be_live(const struct change *it)
{
	VOUCH_LOCAL(struct contract_setting, setting);
	int is_live;

	setting->call = it->call;
	setting->config = it->config;
	setting->deadline = vouch__deadline_in(QUERY_MS);
	is_live = vouch__call_context_open(it->call, &setting->context, 0,
					   setting->deadline,
					   &setting->error) == VOUCH_OK &&
		  setting->context.cluster &&
		  snapshot_local_read(&setting->context, setting->deadline,
				      &setting->snapshot,
				      &setting->error) == VOUCH_OK &&
		  !contract_restart_cause(setting);
	vouch__context_close(&setting->context);
	return is_live;
}

/* The operator has not confirmed a restart. A new member's release is known
 * only after its start. */
static enum vouch_error_code live_await(struct change *it)
{
	const struct vouch_deadline patience = vouch__deadline_in(QUERY_MS);

	do {
		if (can_be_live(it))
			return VOUCH_OK;
	} while (vouch__wait(patience, VOUCH_POLL_MS));
	return vouch__error_set(
		&it->error, VOUCH_E_STATE,
		"the change now needs a restart of the primary, which the plan "
		"did not show. Run the same command again");
}

static void restart_introduce(const struct change *it, FILE *plan)
{
	if (it->is_live)
		(void)fprintf(plan,
			      "The primary (%s) keeps running, and its "
			      "connections stay open.\n",
			      it->config->node);
	else if (it->stays || it->is_granted)
		(void)fprintf(plan,
			      "The primary (%s) will be restarted, so clients "
			      "cannot write for a few seconds.\n",
			      it->config->node);
	else
		(void)fprintf(plan,
			      "If the contract includes this node, the primary "
			      "(%s) will be restarted.\n"
			      "Clients then cannot write for a few seconds.\n",
			      it->config->node);
}

static void revoked_restore(const struct vouch_config *config, const char *name,
			    struct vouch_terms *terms)
{
	if (vouch__policy_has_revoked(config, name) &&
	    !vouch__terms_has(terms, name))
		(void)vouch__terms_add(terms, name);
}

/* The next grant omits the node that this record names. */
static enum vouch_error_code removal_name(struct change *it, int is_leaving)
{
	struct vouch_removal removal = { 0 };

	VOUCH_TRY(vouch__named_load(&it->context, VOUCH_NAMED_REMOVAL,
				    &vouch__removal_shape, &removal,
				    &it->error));
	if (is_leaving == (strcmp(removal.node, it->member.name) == 0))
		return VOUCH_OK;
	VOUCH_COPY(removal.node, it->member.name);
	return vouch__named_store(&it->context, VOUCH_NAMED_REMOVAL,
				  is_leaving ? &vouch__removal_shape : NULL,
				  is_leaving ? &removal : NULL, &it->error);
}

static enum vouch_error_code contract_change(void *state)
{
	struct change *it = state;
	char names[VOUCH_NODES_MAX * VOUCH_NAME_SIZE] = "", k[16];
	struct vouch_contract_options options = { .k = it->k ? it->k : k,
						  .members = names,
						  .renews = it->is_granted !=
							    it->stays };
	struct vouch_terms terms;
	int before, after = 1; /* nodes, with the primary */

	VOUCH_TRY(removal_name(it, !it->stays));
	/* The change of the contract opens a context that can write. */
	vouch__context_close(&it->context);
	if (it->is_live)
		VOUCH_TRY(live_await(it));
	VOUCH_TRY(vouch__contract_load(it->config, &it->error));
	vouch__terms_of_config(it->config, &terms);
	VOUCH_EACH (member, it->config->members, it->config->member_count)
		revoked_restore(it->config, member->name, &terms);
	revoked_restore(it->config, it->member.name, &terms);
	before = (int)terms.member_count + 1;
	if (it->stays && !vouch__terms_has(&terms, it->member.name))
		(void)vouch__terms_add(&terms, it->member.name);
	for (uint32_t i = 0; i < terms.member_count; i++) {
		const size_t used = strlen(names);

		if (!it->stays &&
		    strcmp(terms.members[i], it->member.name) == 0)
			continue;
		VOUCH_TRY(vouch__build(names + used, sizeof(names) - used,
				       &it->error, "%s%s", used > 0 ? "," : "",
				       terms.members[i]));
		after++;
	}
	/* The policy's lower k must not become permanent. */
	VOUCH_PRINT(k, "%d",
		    k_choose(vouch__policy_full_k(it->config), before, after));
	options.method = terms.method == VOUCH_METHOD_FIRST ? "first" : "any";
	return contract_set_as_step(it->call, &options, it->result, &it->error);
}

/* The answer also confirms the change of the contract. */
static enum vouch_error_code confirm(void *state)
{
	struct change *it = state;
	const enum vouch_error_code code =
		vouch__call_confirm(it->call, "yes", &it->error);

	it->call->yes = code == VOUCH_OK;
	return code;
}

static enum vouch_error_code ban_set(struct change *it, int is_banned)
{
	return it->context.cluster_ops->node_bar(it->context.cluster,
						 it->deadline, it->member.name,
						 is_banned, &it->error);
}

/* --- vouch member add ----------------------------------------------------- */

static enum vouch_error_code newcomer_check(void *state)
{
	struct change *it = state;
	struct vouch_cluster_node node;

	if (it->is_listed && !has_address(&it->present, &it->member)) {
		VOUCH_TRY(list_add(it, &it->member));
		return vouch__error_set(&it->error, VOUCH_E_STATE,
					"%s is already a member, with a "
					"different address. To change the "
					"address, run: vouch member move %s",
					it->member.name, it->list);
	}
	VOUCH_TRY(list_check(it));
	VOUCH_TRY(member_node(&it->context, it->deadline, it->member.name,
			      &node, &it->error));
	if (node.online == VOUCH_YES)
		return VOUCH_OK;
	return vouch__error_set(
		&it->error, VOUCH_E_STATE,
		"%s is not online in the Pacemaker cluster. If it is a new "
		"node, run: pcs cluster node add %s --start",
		it->member.name, it->member.name);
}

static void addition_introduce(void *state, FILE *plan)
{
	const struct change *it = state;

	(void)fprintf(plan,
		      "%s will become a member of %s.\n"
		      "Its server will be started, and can then become a "
		      "synchronous standby.\n",
		      it->member.name, it->config->name);
	restart_introduce(it, plan);
}

static enum vouch_error_code start(void *state)
{
	return ban_set(state, 0);
}

/* The primary's agent registers the standby once it is streaming. */
static enum vouch_error_code standby_await(void *state)
{
	struct change *it = state;
	struct vouch_progress_wait wait =
		vouch__progress_wait_begin(it->call, &it->context, FOLLOW_MS);

	do {
		if (vouch__server_await(
			    &it->context,
			    vouch__deadline_within(wait.deadline, QUERY_MS),
			    it->member.name, vouch__probe_is_standby))
			return VOUCH_OK;
	} while (vouch__progress_wait(&wait, VOUCH_POLL_MS));
	return vouch__error_set(
		&it->error, VOUCH_E_TIMEOUT,
		"the new member is not running as a standby yet, so it is not "
		"a synchronous standby. Repeat this command when the standby "
		"is running. If %s has no base backup yet, it needs 'vouch "
		"join'. To get a join token, run: vouch setup --invite",
		it->member.name);
}

static const struct vouch_step add_steps[] = {
	{ .name = "list",
	  .is_due = list_is_due,
	  .run = list_set,
	  .label = LIST_LABEL },
	{ .name = "start",
	  .run = start,
	  .label = "starting the new member",
	  .text = "Let Pacemaker start its server." },
	{ .name = "await",
	  .run = standby_await,
	  .label = "waiting for the new member to run as a standby",
	  .text = "Wait until the server runs as a standby.",
	  .only_waits = 1 },
	{ .name = "contract",
	  .run = contract_change,
	  .label = "changing the contract",
	  .text = "Add the node to the contract." },
	{ 0 },
};

static const struct vouch_procedure addition = {
	.command = "vouch member add",
	.steps = add_steps,
	.runs_hooks = 1,
	.prepare = newcomer_check,
	.introduce = addition_introduce,
	.confirm = confirm,
};

static enum vouch_error_code member_add(struct change *it)
{
	VOUCH_TRY(vouch__steps_run(&it->steps, &addition, it));
	if (it->call->dry_run)
		return VOUCH_OK;
	vouch__summary_say(&it->call->summary, "", "%s is a member of %s.",
			   it->member.name, it->config->name);
	contract_result_say(it->call, it->result);
	return VOUCH_OK;
}

/* --- vouch member remove -------------------------------------------------- */

static enum vouch_error_code leaver_check(void *state)
{
	struct change *it = state;
	const struct vouch_config *config = it->config;

	if (!it->is_listed)
		return VOUCH_OK;
	if (strcmp(it->member.name, config->node) == 0)
		return members_elsewhere(&it->context, it->deadline,
					 &it->error);
	if (config->member_count - config->kept_count <= 2)
		return vouch__error_set(&it->error, VOUCH_E_STATE,
					"%s would be the only member, so no "
					"failover would be possible (P6-S1)",
					config->node);
	/* Half of the members must store the grant that omits the node. */
	if (vouch__announcement_check(&it->context, 0, &it->error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(&it->error,
				   "the removal of %s cannot be recorded",
				   it->member.name);
}

static void removal_introduce(void *state, FILE *plan)
{
	const struct change *it = state;

	(void)fprintf(plan,
		      "%s will be removed from %s, and its server will be "
		      "stopped permanently.\n"
		      "Its data directory is kept.\n",
		      it->member.name, it->config->name);
	restart_introduce(it, plan);
}

/* A switchover to the node may have put it back into the contract. */
static enum vouch_error_code contract_recheck(struct change *it)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	VOUCH_TRY(vouch__granted_read(&it->context, it->deadline, granted,
				      &it->error));
	last = vouch__granted_last(granted->grants, granted->count,
				   VOUCH_GRANTED_STANDING);
	if (!last || strcmp(last->holder, it->config->node) == 0)
		return VOUCH_OK;
	return vouch__error_set(&it->error, VOUCH_E_CONFLICT,
				"%s became the primary in the meantime. Repeat "
				"this command on the primary",
				last->holder);
}

/* The node's agent stops the server only while the node is a member. */
static enum vouch_error_code stop(void *state)
{
	struct change *it = state;
	struct vouch_node_wait wait = { .name = it->member.name,
					.is_ready = member_is_stopped };
	enum vouch_answer answer;

	VOUCH_TRY(cluster_open(it));
	VOUCH_TRY(contract_recheck(it));
	VOUCH_TRY(removal_name(it, 0));
	VOUCH_TRY(member_node(&it->context, it->deadline, wait.name, &wait.node,
			      &it->error));
	if (wait.node.name[0] == '\0')
		return VOUCH_OK;
	VOUCH_TRY(ban_set(it, 1));
	vouch__call_changed(it->call, "%s is banned from %s.", it->config->name,
			    wait.name);
	vouch__call_progress(it->call,
			     "waiting for the member's server to stop");
	if (member_is_stopped(&wait.node))
		return VOUCH_OK;
	wait.deadline = wait.patience = it->deadline;
	answer = vouch__node_await(&it->context, &wait, &it->error);
	if (answer != VOUCH_NO)
		return answer == VOUCH_YES ? VOUCH_OK : it->error.code;
	return vouch__error_set(&it->error, VOUCH_E_TIMEOUT,
				"Pacemaker has not stopped the server on %s "
				"yet. Repeat this command in a minute. To see "
				"what Pacemaker is doing, run: crm_mon -1",
				wait.name);
}

/* The slot would retain WAL up to slot_keep. A failure is only reported. */
static enum vouch_error_code slot_drop(void *state)
{
	struct change *it = state;

	if (vouch__admin_of(it->config)
		    ->slot_forget(it->config, it->member.name, it->deadline,
				  &it->error) != VOUCH_OK)
		vouch__call_progress(it->call, "%s", it->error.text);
	return VOUCH_OK;
}

static const struct vouch_step remove_steps[] = {
	{ .name = "contract",
	  .run = contract_change,
	  .label = "changing the contract",
	  .text = "Remove the node from the contract." },
	{ .name = "stop",
	  .run = stop,
	  .label = "stopping the member",
	  .text = "Ban the database from the node." },
	{ .name = "list",
	  .is_due = list_is_due,
	  .run = list_set,
	  .label = LIST_LABEL },
	{ .name = "slot",
	  .run = slot_drop,
	  .label = "dropping the member's replication slot",
	  .text = "Drop the node's replication slot." },
	{ 0 },
};

static const struct vouch_procedure removal = {
	.command = "vouch member remove",
	.steps = remove_steps,
	.runs_hooks = 1,
	.prepare = leaver_check,
	.introduce = removal_introduce,
	.confirm = confirm,
};

static enum vouch_error_code member_remove(struct change *it)
{
	struct vouch_summary *summary = &it->call->summary;

	if (!it->is_listed && !it->is_kept && !it->is_granted) {
		vouch__summary_say(
			summary, "",
			"%s is not a member of %s. Nothing was changed.",
			it->member.name, it->config->name);
		/* An earlier run may have left the slot. */
		return it->call->dry_run ? VOUCH_OK : slot_drop(it);
	}
	/* For a node that is on no list, only the contract asks a question. */
	it->steps.is_confirmed = !it->is_listed;
	VOUCH_TRY(vouch__steps_run(&it->steps, &removal, it));
	if (!it->call->dry_run)
		vouch__summary_say(summary, "",
				   "%s is no longer a member of %s.",
				   it->member.name, it->config->name);
	return VOUCH_OK;
}

/* --- vouch member move ---------------------------------------------------- */

/* This is a single change, which needs no confirmation. */
static enum vouch_error_code member_move(struct change *it)
{
	if (!it->is_listed) {
		(void)member_unknown(it->config, it->member.name, &it->error);
		return it->error.code = VOUCH_E_STATE;
	}
	VOUCH_TRY(list_check(it));
	if (it->call->dry_run)
		return VOUCH_OK;
	if (it->present.port != it->member.port)
		vouch__call_progress(it->call,
				     "the member's server will be restarted, "
				     "because its port changes");
	vouch__call_progress(it->call, LIST_LABEL);
	VOUCH_TRY(list_set(it));
	vouch__summary_say(&it->call->summary, "",
			   "The address of %s is now %s.", it->member.name,
			   it->member.host);
	return VOUCH_OK;
}

/* --- the command ---------------------------------------------------------- */

static enum vouch_error_code run(struct change *it, enum vouch_member_verb verb)
{
	const struct vouch_member *member =
		vouch__listed_member(it->config, it->member.name);
	struct vouch_member_lists lists;
	char id[VOUCH_MEMBER_IDS_SIZE] = "";

	if (member)
		it->present = *member;
	it->is_listed = member != NULL;
	it->is_kept =
		!member && vouch__config_member(it->config, it->member.name);
	it->stays = verb != VOUCH_MEMBER_REMOVE;
	if (verb == VOUCH_MEMBER_MOVE)
		return member_move(it);
	VOUCH_TRY(vouch__member_lists_read(&it->context, NULL, it->deadline,
					   &lists, NULL, &it->error));
	vouch__list_add(id, it->member.name);
	it->is_granted = strstr(lists.members, id) != NULL;
	it->is_live = can_be_live(it);
	return it->stays ? member_add(it) : member_remove(it);
}

enum vouch_error_code vouch__member_change(
	struct vouch_call *call, const struct vouch_member_options *options,
	struct vouch_contract_result *result, struct vouch_error *error)
{
	VOUCH_LOCAL(struct change, it);
	const int yes = call->yes;
	enum vouch_error_code code;
	int lock;

	memset(result, 0, sizeof(*result));
	VOUCH_TRY(contract_commands_lock(call, 1, &lock, error));
	it->call = call;
	it->config = &call->config;
	it->steps = (struct vouch_steps){ .call = call, .error = &it->error };
	it->member = options->member;
	it->k = options->k;
	it->first_k = call->config.k;
	it->result = result;
	vouch__call_unchanged(call, "%s", "");
	code = cluster_open(it);
	if (code == VOUCH_OK)
		code = run(it, options->verb);
	vouch__context_close(&it->context);
	vouch__lock_release(lock);
	call->yes = yes;
	*error = it->error;
	return code;
}
