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
 *
 * A node without the database gets a join token instead. A record in the CIB
 * then lets the primary's agent change the contract after the node's join.
 */
#include "authority/members.h"
#include "authority/policy.h"
#include "authority/receipts.h"
#include "commands/contract/contract_setting.h"
#include "commands/contract/member_address.h"
#include "commands/policies.h"
#include "commands/progress_wait.h"
#include "commands/setup/setup.h"
#include "common/os/ping.h"
#include "common/privilege.h"
#include "engines/engine_admin.h"
#include "records/authority/amendment.h"
#include "records/authority/cluster_records.h"
#include "records/peers/member_lists.h"
#include "records/peers/testimony.h"
#include "storage/state_directory.h"
#include "summary/obstacle_text.h"
#include "summary/phrases.h"

enum {
	QUERY_MS = 30000,
	FOLLOW_MS = 60000,
	LIST_SIZE = (VOUCH_NODES_MAX + 1) * VOUCH_MEMBER_TEXT_SIZE,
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
	struct vouch_addition addition;
	char record[2 * VOUCH_NAME_SIZE]; /* its name in the CIB */
	int first_k; /* as configured, for the first contract */
	char list[LIST_SIZE];
	struct vouch_terms terms; /* as they shall be */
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
		       : VOUCH_FAIL(
				 it, CLUSTER,
				 "Pacemaker does not manage %s on this node. "
				 "To change the members, edit the "
				 "configuration file in " VOUCH_SYSCONFDIR
				 " on each node",
				 it->config->name);
}

static int is_own(const struct change *it)
{
	return strcmp(it->member.name, it->config->node) == 0;
}

/* --- the member list ------------------------------------------------------ */

static void list_add(struct change *it, const struct vouch_member *member)
{
	char text[VOUCH_MEMBER_TEXT_SIZE];

	vouch__member_text(member, text);
	vouch__append(it->list, sizeof(it->list), " ", "%s", text);
}

/* Builds the list as it shall be. */
static void list_make(struct change *it)
{
	const struct vouch_config *config = it->config;

	it->list[0] = '\0';
	VOUCH_EACH (member, config->members,
		    config->member_count - config->kept_count)
		if (strcmp(member->name, it->member.name) != 0)
			list_add(it, member);
		else if (it->stays)
			list_add(it, &it->member);
	if (it->stays && !it->is_listed)
		list_add(it, &it->member);
}

/* A list that the agents refuse would leave the database without a primary. */
static enum vouch_error_code list_check(struct change *it)
{
	VOUCH_LOCAL(struct vouch_config, trial);

	list_make(it);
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
	return VOUCH_FAIL(
		it, TIMEOUT,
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
	return VOUCH_CLUSTER(it, parameter_set, it->deadline, "k", k);
}

static int list_is_due(struct change *it, char *text)
{
	return it->is_listed != it->stays &&
	       vouch__step_due(
		       text,
		       "%s %s %s the member list. Each member then "
		       "renews vouch's lines in pg_hba.conf. A line that "
		       "you have edited stays, and still grants access.",
		       it->stays ? "Add" : "Remove", it->member.name,
		       it->stays ? "to" : "from");
}

static enum vouch_error_code list_set(struct change *it)
{
	if (!it->stays)
		VOUCH_TRY(first_k_fit(it));
	list_make(it);
	VOUCH_TRY(VOUCH_CLUSTER(it, parameter_set, it->deadline, "members",
				it->list));
	vouch__call_changed(it->call, "%s is %s of %s.", it->member.name,
			    it->stays ? "on the member list"
				      : "no longer a member",
			    it->config->name);
	return list_await(it);
}

#define LIST_LABEL "updating the member list on all nodes"
/* clang-format off */
#define STEP_LIST \
	{ .name = "list", .is_due = list_is_due, .run = list_set, .label = LIST_LABEL }
/* clang-format on */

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
	return VOUCH_FAIL(
		it, STATE,
		"the change now needs a restart of the primary, which the plan "
		"did not show. Run the same command again");
}

static void revoked_restore(const struct vouch_config *config, const char *name,
			    struct vouch_terms *terms)
{
	if (vouch__policy_has_revoked(config, name) &&
	    !vouch__terms_has(terms, name))
		(void)vouch__terms_add(terms, name);
}

/* Standbys that the policy has revoked stay in the contract, and the policy's
 * lower k must not become permanent. */
static enum vouch_error_code terms_choose(struct change *it)
{
	const struct vouch_config *config = it->config;
	struct vouch_terms now, *terms = &it->terms;

	VOUCH_TRY(vouch__contract_load(it->config, &it->error));
	vouch__terms_of_config(config, &now);
	VOUCH_EACH (member, config->members, config->member_count)
		revoked_restore(config, member->name, &now);
	revoked_restore(config, it->member.name, &now);
	*terms = (struct vouch_terms){ .method = now.method };
	VOUCH_EACH (name, now.members, now.member_count)
		if (it->stays || strcmp(*name, it->member.name) != 0)
			(void)vouch__terms_add(terms, *name);
	if (it->stays && !is_own(it) &&
	    !vouch__terms_has(terms, it->member.name))
		(void)vouch__terms_add(terms, it->member.name);
	terms->k = k_choose(vouch__policy_full_k(config),
			    (int)now.member_count + 1,
			    (int)terms->member_count + 1);
	return it->k ? contract_k_parse(it->k, &terms->k, &it->error)
		     : VOUCH_OK;
}

static void effects_introduce(const struct change *it, FILE *plan)
{
	char phrase[VOUCH_PHRASE_SIZE];

	vouch__terms_phrase(&it->terms, phrase);
	(void)fprintf(plan, "With k=%d, each commit will then wait for %s.\n",
		      it->terms.k, phrase);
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

/* The next grant omits the node that this record names. */
static enum vouch_error_code removal_name(struct change *it, int is_leaving)
{
	struct vouch_leaver removal = { 0 };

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

static enum vouch_error_code contract_change(struct change *it)
{
	char names[VOUCH_NODES_MAX * VOUCH_NAME_SIZE] = "", k[16];
	struct vouch_contract_options options = {
		.k = k, .members = names, .renews = it->is_granted != it->stays
	};

	VOUCH_TRY(removal_name(it, !it->stays));
	/* The change of the contract opens a context that can write. */
	vouch__context_close(&it->context);
	if (it->is_live)
		VOUCH_TRY(live_await(it));
	VOUCH_TRY(terms_choose(it));
	VOUCH_EACH (name, it->terms.members, it->terms.member_count)
		vouch__append(names, sizeof(names), ",", "%s", *name);
	VOUCH_PRINT(k, "%d", it->terms.k);
	options.method =
		it->terms.method == VOUCH_METHOD_FIRST ? "first" : "any";
	return contract_set(it->call, &options, 1, it->result, &it->error);
}

/* The answer also confirms the change of the contract. */
static enum vouch_error_code confirm(struct change *it)
{
	const enum vouch_error_code code =
		vouch__call_confirm(it->call, "yes", &it->error);

	it->call->yes = code == VOUCH_OK;
	return code;
}

static enum vouch_error_code ban_set(struct change *it, int is_banned)
{
	return VOUCH_CLUSTER(it, node_bar, it->deadline, it->member.name,
			     is_banned);
}

static enum vouch_error_code mark_change(struct change *it,
					 enum vouch_site_verb verb)
{
	const struct vouch_site_change change = {
		.verb = verb,
		.node = it->member.name,
		.member_count = it->config->member_count + !it->is_listed
	};

	return VOUCH_CLUSTER(it, site_change, vouch__deadline_in(FOLLOW_MS),
			     &change);
}

/* The node is in the contract now, or it will never join. */
static enum vouch_error_code addition_end(struct change *it)
{
	if (!it->addition.is_due)
		return VOUCH_OK;
	vouch__context_close(&it->context);
	VOUCH_TRY(cluster_open(it));
	VOUCH_TRY(mark_change(it, VOUCH_SITE_ADMIT));
	return vouch__named_store(&it->context, it->record, NULL, NULL,
				  &it->error);
}

/* --- vouch member add ----------------------------------------------------- */

static enum vouch_error_code newcomer_check(struct change *it)
{
	struct vouch_cluster_node node;

	if (it->is_listed && !has_address(&it->present, &it->member)) {
		list_add(it, &it->member);
		return VOUCH_FAIL(it, STATE,
				  "%s is already a member, with a "
				  "different address. To change the "
				  "address, run: vouch member move %s",
				  it->member.name, it->list);
	}
	if (it->member.host[0] != '\0')
		VOUCH_TRY(list_check(it));
	VOUCH_TRY(member_node(&it->context, it->deadline, it->member.name,
			      &node, &it->error));
	if (node.online == VOUCH_YES)
		return terms_choose(it);
	return VOUCH_FAIL(
		it, STATE,
		"%s is not online in the Pacemaker cluster. If it is a new "
		"node, run: pcs cluster node add %s --start",
		it->member.name, it->member.name);
}

static void addition_introduce(struct change *it, FILE *plan)
{
	(void)fprintf(plan,
		      "%s will become a member of %s.\n"
		      "Its server will be started, and can then become a "
		      "synchronous standby.\n",
		      it->member.name, it->config->name);
	effects_introduce(it, plan);
}

static enum vouch_error_code start(struct change *it)
{
	return ban_set(it, 0);
}

/* The node may have become the primary since an interrupted command. */
static int await_is_due(struct change *it, char *text)
{
	(void)text;
	return !is_own(it);
}

/* The primary's agent registers the standby once it is streaming. */
static enum vouch_error_code standby_await(struct change *it)
{
	struct vouch_progress_wait wait =
		vouch__progress_wait_begin(it->call, &it->context, FOLLOW_MS);

	do {
		if (vouch__server_await(
			    &it->context,
			    vouch__deadline_within(wait.deadline, QUERY_MS),
			    it->member.name, vouch__probe_is_standby))
			return VOUCH_OK;
	} while (vouch__progress_wait(&wait, VOUCH_POLL_MS));
	return VOUCH_FAIL(
		it, TIMEOUT,
		"the new member is not running as a standby yet, so it is not "
		"a synchronous standby. Repeat this command when the standby "
		"is running. If %s has no base backup yet, run: vouch member "
		"add %s",
		it->member.name, it->member.name);
}

static const struct vouch_step add_steps[] = {
	STEP_LIST,
	VOUCH_FIXED_STEP("start", start, "starting the new member",
			 "Let Pacemaker start its server."),
	{ .name = "await",
	  .is_due = await_is_due,
	  .run = standby_await,
	  .label = "waiting for the new member to run as a standby",
	  .text = "Wait until the server runs as a standby.",
	  .only_waits = 1 },
	VOUCH_FIXED_STEP("contract", contract_change, "changing the contract",
			 "Add the node to the contract."),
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
	return addition_end(it);
}

/* --- a node that needs vouch join ----------------------------------------- */

/* The result of this command is that of the join token. */
static enum vouch_error_code token_issue(struct change *it, int is_trial)
{
	VOUCH_LOCAL(struct vouch_call, nested);
	const struct vouch_setup_options options = { .name = it->config->name,
						     .invite = 1,
						     .newcomer =
							     it->member.name };

	*nested = *it->call;
	nested->plan = NULL;
	nested->progress = NULL;
	nested->dry_run = is_trial;
	VOUCH_TRY(vouch__privilege_raise(&it->error));
	VOUCH_TRY(vouch__setup(nested, &options, &it->error));
	if (is_trial) {
		json_object_put(nested->result);
	} else {
		it->call->summary = nested->summary;
		it->call->result = nested->result;
	}
	return VOUCH_OK;
}

static enum vouch_error_code token(struct change *it)
{
	return token_issue(it, 0);
}

/* Without an address, the node gets its address in Corosync. */
static enum vouch_error_code address_choose(struct change *it)
{
	VOUCH_LOCAL(struct vouch_site, site);
	char list[VOUCH_IPS_SIZE] = "";

	VOUCH_TRY(VOUCH_CLUSTER(it, site_observe, it->deadline, site));
	VOUCH_EACH (node, site->nodes, site->node_count)
		if (strcmp(node->name, it->member.name) == 0)
			(void)vouch__addresses_add(node->host, 0, list);
	VOUCH_PRINT(it->member.host, "%.*s", (int)strcspn(list, ","), list);
	it->member.port =
		vouch__config_member(it->config, it->config->node)->port;
	return VOUCH_OK;
}

/* An offline member renews its pg_hba.conf when it returns. */
static enum vouch_error_code cluster_check(struct change *it)
{
	VOUCH_LOCAL(struct vouch_setup, fencing);
	VOUCH_LOCAL(struct vouch_notes_told, published);
	const struct vouch_config *config = it->config;

	VOUCH_TRY(VOUCH_CLUSTER(it, setup_observe, it->deadline, fencing));
	if (vouch__lacks_fence_device(config, fencing, it->member.name))
		return VOUCH_FAIL(
			it, STATE,
			"Pacemaker has no fence device for %s (P6-A1). "
			"Configure one first: see fencing.md in the manual",
			it->member.name);
	if (config->continues_alone)
		return VOUCH_FAIL(
			it, STATE,
			"without_standby=continue needs exactly two "
			"members. To turn it off first, run: crm_resource "
			"--resource %s --delete-parameter without_standby",
			config->name);
	VOUCH_TRY(VOUCH_CLUSTER(it, notes_observe, it->deadline, published));
	return vouch__releases_check(config, published, &it->error);
}

static enum vouch_error_code invitation_check(struct change *it)
{
	VOUCH_TRY(token_issue(it, 1));
	/* Each member will reload. A listed newcomer may lack its line. */
	if (!it->is_listed)
		VOUCH_TRY(
			lockout_refuse(it->call, it->config, NULL, &it->error));
	it->deadline = vouch__deadline_in(QUERY_MS);
	VOUCH_TRY(newcomer_check(it));
	VOUCH_TRY(list_check(it));
	if (it->terms.k > (int)it->terms.member_count)
		return VOUCH_FAIL(it, STATE,
				  "--k is more than the number of standbys");
	return cluster_check(it);
}

/* Pacemaker must not start what the node's data directory has now. */
static enum vouch_error_code hold(struct change *it)
{
	vouch__call_changed(it->call, "The addition of %s is incomplete.",
			    it->member.name);
	VOUCH_TRY(mark_change(it, VOUCH_SITE_ENLIST));
	it->addition = (struct vouch_addition){ 1, it->is_live, "" };
	VOUCH_PRINT(it->addition.k, "%s", it->k ? it->k : "");
	VOUCH_TRY(vouch__named_store(&it->context, it->record,
				     &vouch__addition_shape, &it->addition,
				     &it->error));
	it->deadline = vouch__deadline_in(FOLLOW_MS);
	return ban_set(it, 0);
}

static const struct vouch_step invitation_steps[] = {
	VOUCH_FIXED_STEP(
		"hold", hold, "reserving an instance for the node",
		"Let Pacemaker start the node's server after 'vouch join', "
		"and raise clone-max if necessary. The primary then adds "
		"the node to the contract."),
	STEP_LIST,
	VOUCH_FIXED_STEP(
		"word", token, "issuing the join token",
		"Print a join token, which is valid for one hour at most."),
	{ 0 },
};

static const struct vouch_procedure invitation = {
	.command = "vouch member add",
	.steps = invitation_steps,
	.prepare = invitation_check,
	.introduce = addition_introduce,
	.confirm = confirm,
};

/* Returns true if the node lacks only the contract. During vouch join, its
 * standby runs without an incarnation. */
static int has_joined(struct change *it)
{
	struct vouch_probe probe = { 0 };

	return vouch__policy_omits(it->config, it->member.name) &&
	       it->context.engine->probe(it->config, &it->present, it->deadline,
					 &probe, VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__probe_is_standby(&probe) && probe.incarnation[0] != '\0';
}

/* The primary is restarted only if the operator's plan has said so. */
static enum vouch_error_code addition_complete(struct change *it)
{
	if (!it->addition.is_due || !has_joined(it))
		return VOUCH_OK;
	it->k = it->addition.k[0] ? it->addition.k : NULL;
	it->is_live = it->addition.is_live;
	VOUCH_TRY(contract_change(it));
	return addition_end(it);
}

void vouch__additions_complete(struct vouch_call *call)
{
	struct vouch_member_options options = { .verb = VOUCH_MEMBER_COMPLETE };
	struct vouch_contract_result result;
	struct vouch_error error = { 0 };

	for (uint32_t i = 0; i < call->config.member_count; i++) {
		options.member = call->config.members[i];
		if (vouch__policy_omits(&call->config, options.member.name) &&
		    vouch__member_change(call, &options, &result, &error) !=
			    VOUCH_OK &&
		    error.code != VOUCH_E_BUSY)
			vouch__call_warn(call,
					 "could not add %s to the contract: %s",
					 options.member.name, error.text);
	}
}

/* --- vouch member remove -------------------------------------------------- */

static enum vouch_error_code leaver_check(struct change *it)
{
	const struct vouch_config *config = it->config;

	if (is_own(it))
		return members_elsewhere(&it->context, it->deadline,
					 &it->error);
	VOUCH_TRY(terms_choose(it));
	if (!it->is_listed)
		return VOUCH_OK;
	if (config->member_count - config->kept_count <= 2)
		return VOUCH_FAIL(it, STATE,
				  "%s would be the only member, so no "
				  "failover would be possible (P6-S1)",
				  config->node);
	/* A majority must store the grant that omits the node. */
	if (vouch__majority_check(&it->context, VOUCH_NEEDS_WITNESSES,
				  &it->error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(&it->error,
				   "the removal of %s cannot be recorded",
				   it->member.name);
}

static void removal_introduce(struct change *it, FILE *plan)
{
	(void)fprintf(
		plan,
		"%s will be removed from %s, and its server will be "
		"stopped permanently.\n"
		"It keeps its data directory, and its vote in Corosync.\n",
		it->member.name, it->config->name);
	effects_introduce(it, plan);
}

/* A switchover to the node may have put it back into the contract. */
static enum vouch_error_code contract_recheck(struct change *it)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	VOUCH_TRY(vouch__granted_read(&it->context, it->deadline, granted,
				      &it->error));
	last = VOUCH_LAST_GRANT(granted, STANDING);
	if (!last || strcmp(last->holder, it->config->node) == 0)
		return VOUCH_OK;
	return VOUCH_FAIL(it, CONFLICT,
			  "%s became the primary in the meantime. Repeat "
			  "this command on the primary",
			  last->holder);
}

/* The node's agent stops the server only while the node is a member. */
static enum vouch_error_code stop(struct change *it)
{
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
	return VOUCH_FAIL(it, TIMEOUT,
			  "Pacemaker has not stopped the server on %s "
			  "yet. Repeat this command in a minute. To see "
			  "what Pacemaker is doing, run: crm_mon -1",
			  wait.name);
}

/* The slot would retain WAL up to slot_keep. A failure is only reported. */
static enum vouch_error_code slot_drop(struct change *it)
{
	if (VOUCH_ADMIN(it, slot_forget, it->member.name, it->deadline) !=
	    VOUCH_OK)
		vouch__call_progress(it->call, "%s", it->error.text);
	return addition_end(it);
}

static const struct vouch_step remove_steps[] = {
	VOUCH_FIXED_STEP("contract", contract_change, "changing the contract",
			 "Remove the node from the contract."),
	VOUCH_FIXED_STEP("stop", stop, "stopping the member",
			 "Ban the database from the node."),
	STEP_LIST,
	VOUCH_FIXED_STEP("slot", slot_drop,
			 "dropping the member's replication slot",
			 "Drop the node's replication slot."),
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
		if (it->call->dry_run)
			return VOUCH_OK;
		/* An earlier run may have left its record, or the slot. */
		VOUCH_TRY(removal_name(it, 0));
		return slot_drop(it);
	}
	/* For a node that is on no list, only the contract asks a question. */
	it->steps.is_confirmed = !it->is_listed;
	VOUCH_TRY(vouch__steps_run(&it->steps, &removal, it));
	if (it->call->dry_run)
		return VOUCH_OK;
	vouch__summary_say(summary, "", "%s is no longer a member of %s.",
			   it->member.name, it->config->name);
	contract_result_say(it->call, it->result);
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
	if (!has_address(&it->present, &it->member))
		VOUCH_TRY(member_address_check(&it->context, &it->member,
					       it->deadline, &it->error));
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

static int is_in_contract(const struct change *it,
			  const struct vouch_cluster_grant *grant)
{
	const char *name = it->member.name;
	struct vouch_terms terms;

	vouch__grant_terms(grant, &terms);
	return strcmp(grant->holder, name) == 0 ||
	       vouch__terms_has(&terms, name) ||
	       vouch__list_has(grant->amendment.revoked, " ", name);
}

/* Another node is the primary, so this node can only find the work done. */
static enum vouch_error_code
elsewhere_end(struct change *it, const struct vouch_cluster_grant *grant)
{
	int k = grant->k;

	if (it->k)
		VOUCH_TRY(contract_k_parse(it->k, &k, &it->error));
	VOUCH_TRY(contract_elsewhere_end(
		grant,
		k == grant->k && it->is_listed == it->stays &&
			it->is_granted == it->stays &&
			is_in_contract(it, grant) == it->stays &&
			(!it->stays || has_address(&it->present, &it->member)),
		it->result, &it->error));
	vouch__summary_say(&it->call->summary, "",
			   "%s is %s a member of %s. Nothing was changed.",
			   it->member.name, it->stays ? "already" : "not",
			   it->config->name);
	return it->call->dry_run ? VOUCH_OK : addition_end(it);
}

/* The record of an addition stays until the new contract is complete. */
static enum vouch_error_code member_invite(struct change *it)
{
	VOUCH_TRY(terms_choose(it));
	if (!it->is_listed || !has_address(&it->present, &it->member) ||
	    (vouch__policy_omits(it->config, it->member.name) &&
	     !has_joined(it))) {
		it->is_live |= it->is_listed && it->config->loads_module;
		return vouch__steps_run(&it->steps, &invitation, it);
	}
	if (vouch__policy_omits(it->config, it->member.name) ||
	    it->addition.is_due)
		return member_add(it);
	if (it->terms.k != vouch__policy_full_k(it->config))
		return VOUCH_FAIL(it, STATE,
				  "%s is already a member. To change k, run: "
				  "vouch contract set --k=%d",
				  it->member.name, it->terms.k);
	vouch__summary_say(&it->call->summary, "",
			   "%s is already a member of %s. Nothing was changed.",
			   it->member.name, it->config->name);
	vouch__summary_say(
		&it->call->summary, "",
		"To replace its machine, run on %s:", it->config->node);
	vouch__summary_type(&it->call->summary, it->config->node,
			    "vouch setup --invite");
	return VOUCH_OK;
}

static enum vouch_error_code run(struct change *it, enum vouch_member_verb verb)
{
	VOUCH_LOCAL(struct vouch_cluster_grant, other);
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
	if (verb != VOUCH_MEMBER_COMPLETE)
		VOUCH_TRY(contract_other_primary_find(it->call, &it->context,
						      other, &it->error));
	it->deadline = vouch__deadline_in(QUERY_MS);
	VOUCH_TRY(vouch__member_lists_read(&it->context, NULL, it->deadline,
					   &lists, NULL, &it->error));
	vouch__list_add(id, it->member.name);
	it->is_granted = strstr(lists.members, id) != NULL;
	VOUCH_PRINT(it->record, VOUCH_NAMED_ADDITION, it->member.name);
	VOUCH_TRY(vouch__named_load(&it->context, it->record,
				    &vouch__addition_shape, &it->addition,
				    &it->error));
	if (verb == VOUCH_MEMBER_COMPLETE)
		return addition_complete(it);
	if (it->member.host[0] == '\0' && member)
		it->member = *member;
	else if (it->member.host[0] == '\0' && it->stays)
		VOUCH_TRY(address_choose(it));
	if (other->epoch != 0 && (it->stays || !is_own(it)))
		return elsewhere_end(it, other);
	it->is_live = can_be_live(it);
	if (verb == VOUCH_MEMBER_INVITE)
		return member_invite(it);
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
	/* The agent's job must not keep a policy waiting, and runs again. */
	VOUCH_TRY(contract_commands_lock(
		call, 1, options->verb != VOUCH_MEMBER_COMPLETE, &lock, error));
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
