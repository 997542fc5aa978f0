/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has the last steps of vouch setup and vouch join: the node is
 * marked as ready, Pacemaker takes over the database, and the node becomes
 * eligible for promotion. */
#include "commands/setup/setup_run.h"

#include "commands/members.h"
#include "diagnosis/reports.h"
#include "engines/postgresql/unprivileged.h"
#include "records/peers/member_lists.h"
#include "storage/state_file.h"

enum {
	ELIGIBILITY_MINUTES = 5,
	OVERLOOKED_MS = 30000,
	IDLE_MS = 15000,
	FIRST_PROMOTION = 2,
};

enum vouch_error_code setup_change(struct setup_run *it,
				   enum vouch_site_verb verb, const char *node)
{
	char path[VOUCH_PATH_SIZE];
	const struct vouch_site_change change = {
		verb,
		node,
		&it->parameters,
		path,
		{ setup_new_address(it, VOUCH_WRITERS),
		  setup_new_address(it, VOUCH_READERS) },
		0,
	};

	VOUCH_TRY(VOUCH_BUILD(path, &it->error,
			      VOUCH_SYSCONFDIR "/%s.before.xml", it->name));
	return VOUCH_CLUSTER(it, site_change, setup_soon(), &change);
}

enum vouch_error_code setup_resource_make(struct setup_run *it)
{
	return setup_change(it, VOUCH_SITE_PREPARE, NULL);
}

static enum vouch_error_code resource_read(struct setup_run *it)
{
	return VOUCH_CLUSTER(it, resource_observe, setup_soon(), &it->resource);
}

/* --- all databases can fail over at once (P6-F3) --- */

int setup_limit_is_due(struct setup_run *it, char *text)
{
	const struct vouch_action_limit *limit = &it->fencing.action_limit;

	return !limit->is_chosen && limit->now < limit->needed &&
	       vouch__step_due(text,
			       "raise the cluster property node-action-limit "
			       "from %d to %d, so that all databases can fail "
			       "over at once. A node may keep the old limit "
			       "until you restart Pacemaker there",
			       limit->now, limit->needed);
}

enum vouch_error_code setup_limit_raise(struct setup_run *it)
{
	return setup_change(it, VOUCH_SITE_RAISE_LIMIT, NULL);
}

/* --- this node has joined --- */

int setup_admit_is_due(struct setup_run *it, char *text)
{
	return setup_can_fence(it) &&
	       (!it->has_joined || join_needs_copy(it)) &&
	       vouch__step_due(text, "mark %s as ready in Pacemaker",
			       it->config->node);
}

enum vouch_error_code setup_admit(struct setup_run *it)
{
	VOUCH_TRY(vouch__pg_access_check(it->config, 0, &it->error));
	/* Only a standby that its agent has started is eligible (P6-S1). */
	if (it->is_managed && it->seen.is_standby)
		VOUCH_TRY(setup_server_stop(it));
	if (it->is_managed)
		VOUCH_TRY(setup_change(it, VOUCH_SITE_CLEAN_UP,
				       it->config->node));
	return setup_change(it, VOUCH_SITE_ADMIT, it->config->node);
}

/* --- Pacemaker takes over the database --- */

/* A foreign agent is replaced on all nodes at once. */
static uint32_t standbys_needed(const struct setup_run *it)
{
	return it->is_foreign
		       ? it->config->member_count - 1
		       : (uint32_t)(it->config->k > 0 ? it->config->k : 1);
}

uint32_t setup_joins_lacking(const struct setup_run *it)
{
	uint32_t lacking = standbys_needed(it);

	VOUCH_EACH (member, it->config->members, it->config->member_count)
		lacking -= lacking > 0 &&
			   strcmp(member->name, it->holder) != 0 &&
			   setup_has_joined(it, member->name);
	return lacking;
}

/* Other nodes may join at the same time, so any join may do the handover. */
static int may_hand_over(const struct setup_run *it)
{
	if (it->is_managed || !it->is_begun || !setup_can_fence(it))
		return 0;
	if (setup_is_first(it))
		return setup_joins_lacking(it) == 0;
	return !it->has_joined || join_needs_copy(it) ||
	       (setup_joins_lacking(it) == 0 &&
		setup_has_joined(it, it->holder));
}

int setup_hand_over_is_due(struct setup_run *it, char *text)
{
	const char *when = setup_joins_lacking(it) > 1
				   ? "if enough nodes have joined by then, "
				   : "";

	return may_hand_over(it) &&
	       vouch__step_due(
		       text,
		       "%s%s: PostgreSQL restarts on every node, and clients "
		       "cannot write for a few seconds",
		       when,
		       it->is_foreign ? "replace the current resource agent "
					"with vouch's agent"
				      : "hand the database over to "
					"Pacemaker");
}

/* Returns true if the member has a server that Pacemaker would start. */
static int is_fit(struct setup_run *it, uint32_t member)
{
	const char *name = it->config->members[member].name;
	const struct vouch_probe *probe = &it->probes[member];
	const struct vouch_node_state *state =
		vouch__resource_node(&it->resource, name);
	struct vouch_cluster_node node;

	return setup_has_joined(it, name) &&
	       probe->condition == VOUCH_PRESENT &&
	       probe->system_id == it->seen.system_id &&
	       state->standby == VOUCH_NO && state->maintenance == VOUCH_NO &&
	       member_node(&it->context, setup_soon(), name, &node,
			   &it->error) == VOUCH_OK &&
	       node.online == VOUCH_YES;
}

/* The handover stops the primary, so everything that its promotion needs must
 * be in place. */
static enum vouch_error_code hand_over_check(struct setup_run *it)
{
	const struct vouch_probe *primary = &it->probes[it->primary];
	uint32_t fit = 0;

	VOUCH_TRY(resource_read(it));
	VOUCH_TRY(cluster_is_acting(&it->context, setup_soon(), &it->error));
	if (it->primary == it->config->member_count ||
	    !is_fit(it, it->primary) || it->resource.role[0] != '\0' ||
	    it->resource.all_stopped == VOUCH_YES)
		return setup_refuse(
			it,
			"%s does not respond as the primary, or Pacemaker "
			"would not run the primary on that node. To see why, "
			"run: crm_mon -1",
			it->holder);
	if (strcmp(it->config->members[it->primary].name, it->holder) != 0 ||
	    primary->timeline != primary->epoch_timeline)
		return setup_refuse(
			it,
			"a server was promoted outside vouch after 'vouch "
			"setup' (P6-A3). To undo the setup so that you can "
			"repeat it, run on %s: vouch leave",
			it->config->members[it->primary].name);
	for (uint32_t i = 0; i < it->config->member_count; i++) {
		if (i != it->primary && member_is_writable(&it->probes[i]))
			return setup_refuse(it,
					    "%s is running as a second primary "
					    "(P6-A1). Stop PostgreSQL on that "
					    "node",
					    it->config->members[i].name);
		fit += i != it->primary && is_fit(it, i);
	}
	if (fit < standbys_needed(it))
		return setup_refuse(it,
				    "too few standbys are running and online "
				    "in Pacemaker: %u of the required %u "
				    "(P6-S1). On each node whose standby is "
				    "stopped, run: vouch join %s",
				    fit, standbys_needed(it), it->holder);
	return VOUCH_OK;
}

enum vouch_error_code setup_hand_over(struct setup_run *it)
{
	/* An interrupted handover may have replaced the foreign agent already.
	 */
	enum vouch_error_code code =
		it->database->is_held_back ? hand_over_check(it) : VOUCH_OK;
	const struct vouch_error refusal = it->error;

	/* Another node's join may have done the handover since the last survey.
	 */
	if (code != VOUCH_OK && setup_cluster_inspect(it) == VOUCH_OK &&
	    it->database && !it->database->is_held_back)
		return VOUCH_OK;
	it->error = refusal;
	it->has_handed_over = 1;
	return code == VOUCH_OK ? setup_change(it, VOUCH_SITE_HAND_OVER, NULL)
				: code;
}

/* --- the node becomes eligible for promotion (P6-S1) --- */

int setup_eligibility_is_due(struct setup_run *it, char *text)
{
	return (may_hand_over(it) ||
		(it->is_managed && (it->has_joined || setup_can_fence(it)))) &&
	       vouch__step_due(text, "wait until %s is eligible for promotion",
			       it->config->node);
}

/* A record that outlived the addition could later undo an operator's contract.
 */
static int addition_is_complete(struct setup_run *it,
				const struct look *snapshot)
{
	const char *node = it->config->node;
	struct vouch_addition addition;
	char name[2 * VOUCH_NAME_SIZE];

	VOUCH_PRINT(name, VOUCH_NAMED_ADDITION, node);
	return vouch__named_load(&it->context, name, &vouch__addition_shape,
				 &addition, &it->error) == VOUCH_OK &&
	       (!addition.is_due ||
		(!snapshot->contract.is_announced &&
		 (snapshot->holds_authority ||
		  vouch__terms_has(&snapshot->contract.in_force, node)) &&
		 vouch__named_store(&it->context, name, NULL, NULL,
				    &it->error) == VOUCH_OK));
}

/* Returns why this node is not eligible, or NULL. The command that did the
 * handover waits for all standbys, because it had them restarted. */
static const char *doubt_find(struct setup_run *it, struct vouch_call *nested,
			      struct look *snapshot)
{
	setup_call_nest(it, nested);
	memset(snapshot, 0, sizeof(*snapshot));
	if (snapshot_take(nested, SNAPSHOT_CONTRACT, snapshot, &it->error) !=
		    VOUCH_OK ||
	    snapshot->probes[it->here].condition != VOUCH_PRESENT)
		return "PostgreSQL on this node does not respond";
	if (members_primary(it->config, snapshot->probes) ==
		    it->config->member_count ||
	    contract_pinned(snapshot) != VOUCH_YES)
		return "no primary that Pacemaker started is running";
	for (uint32_t i = 0; i < it->config->member_count; i++) {
		const char *name = it->config->members[i].name;
		const int is_awaited =
			i == it->here ||
			(it->has_handed_over && setup_has_joined(it, name));

		if (is_awaited &&
		    strcmp(name, snapshot->local.epoch_holder) != 0 &&
		    contract_doubt(snapshot, i))
			return i == it->here
				       ? contract_doubt_phrase(
						 contract_doubt(snapshot, i))
				       : "another standby is not ready "
					 "after its restart";
	}
	return addition_is_complete(it, snapshot)
		       ? NULL
		       : "the primary has not added it to the contract, as "
			 "'vouch member add' does on that node";
}

/* The agents restart the running standbys after a promotion. They miss a
 * standby that joined just after it, during another node's handover. */
static int is_overlooked(const struct look *snapshot)
{
	return snapshot->local.state == VOUCH_RUN_STANDBY &&
	       snapshot->local.incarnation[0] == '\0' &&
	       snapshot->local.epoch >= FIRST_PROMOTION;
}

static int has_diverged(const struct setup_run *it, const struct look *snapshot)
{
	struct divergence divergence;

	return divergence_is_reported(&snapshot->probes[it->here],
				      &snapshot->silences[it->here]) ||
	       divergence_find(snapshot->probes, it->config->member_count,
			       it->here, &divergence);
}

/* The record of a join lasts until its last step. */
static int was_complete(const struct setup_run *it)
{
	return !it->call->has_changed && it->epoch >= FIRST_PROMOTION &&
	       vouch__state_is_there(it->config, VOUCH_FILE_JOINING) ==
		       VOUCH_NO;
}

/* A repeated command does not wait for what only an operator can bring about.
 * Pacemaker needs a moment to start a node that was just marked as ready, so
 * it must have stayed idle until `idle`. */
static int is_futile(const struct setup_run *it, const struct look *snapshot,
		     struct vouch_deadline *idle)
{
	if (has_diverged(it, snapshot))
		return 1;
	if (!it->call->has_changed &&
	    (was_complete(it) ||
	     it->context.engine->runs(it->config) == VOUCH_NO ||
	     members_primary(it->config, snapshot->probes) ==
		     it->config->member_count) &&
	    !vouch__pacemaker_is_busy(&it->context))
		return was_complete(it) || vouch__deadline_left_ms(*idle) == 0;
	*idle = vouch__deadline_in(IDLE_MS);
	return 0;
}

/* What has happened to a node since its setup is no failure of that setup. */
static enum vouch_error_code doubt_report(struct setup_run *it,
					  const struct look *snapshot,
					  const char *doubt)
{
	const char *node = it->config->node;

	if (has_diverged(it, snapshot))
		(void)setup_refuse(it,
				   "%s is a member, but has diverged from the "
				   "primary. Run on %s: vouch rejoin",
				   node, node);
	else
		(void)VOUCH_FAIL(it, TIMEOUT,
				 "%s is not yet eligible for promotion: %s. To "
				 "see why, run: vouch status",
				 node, doubt);
	if (!was_complete(it) &&
	    (it->call->has_changed || !has_diverged(it, snapshot)))
		return it->error.code;
	vouch__call_warn(it->call, "%s", it->error.text);
	return VOUCH_OK;
}

enum vouch_error_code setup_eligibility_await(struct setup_run *it)
{
	VOUCH_LOCAL(struct vouch_call, nested);
	VOUCH_LOCAL(struct look, snapshot);
	struct vouch_progress_wait wait = setup_wait(it, ELIGIBILITY_MINUTES);
	struct vouch_deadline turn = vouch__deadline_in(OVERLOOKED_MS);
	struct vouch_deadline idle = vouch__deadline_in(IDLE_MS);
	const char *doubt, *node = it->config->node;
	int is_restarted = 0, is_reported = 0;

	while ((doubt = doubt_find(it, nested, snapshot)) != NULL &&
	       vouch__deadline_left_ms(wait.deadline) > 0 &&
	       !is_futile(it, snapshot, &idle)) {
		if (!is_reported++ && !it->call->has_changed)
			vouch__call_progress(it->call,
					     "waiting until %s is eligible for "
					     "promotion: %s",
					     node, doubt);
		if (!is_overlooked(snapshot))
			turn = vouch__deadline_in(OVERLOOKED_MS);
		else if (!is_restarted && vouch__deadline_left_ms(turn) == 0)
			is_restarted = VOUCH_CLUSTER(it, restart, setup_soon(),
						     node) == VOUCH_OK;
		(void)vouch__progress_wait(&wait, VOUCH_SLOW_POLL_MS);
	}
	if (is_restarted)
		(void)VOUCH_CLUSTER(it, restart_forget, setup_soon(), node);
	it->counts = !doubt;
	if (it->counts)
		setup_module_verify(it);
	return doubt ? doubt_report(it, snapshot, doubt) : VOUCH_OK;
}

/* --- the agent requests the first restart by failing its probe --- */

/* Returns the node of that failure, or NULL. The primary may have moved since
 * an interrupted command. */
static const char *first_primary_find(struct setup_run *it)
{
	if (may_hand_over(it) ||
	    (it->is_managed && it->epoch < FIRST_PROMOTION))
		return it->holder;
	if (!it->is_managed || resource_read(it) != VOUCH_OK)
		return NULL;
	VOUCH_EACH (node, it->resource.nodes, it->resource.count)
		if (strstr(node->reason,
			   "server was not started by its agent") &&
		    (it->epoch == FIRST_PROMOTION ||
		     strcmp(node->name, it->config->node) == 0 ||
		     vouch__state_is_there(it->config, VOUCH_FILE_JOINING) ==
			     VOUCH_YES))
			return node->name;
	return NULL;
}

int setup_clean_up_is_due(struct setup_run *it, char *text)
{
	const char *node = first_primary_find(it);

	return node &&
	       vouch__step_due(text,
			       "clean up the failed action that Pacemaker "
			       "records for the first restart of %s",
			       node);
}

enum vouch_error_code setup_clean_up(struct setup_run *it)
{
	struct vouch_progress_wait wait = setup_wait(it, 1);
	const char *found = first_primary_find(it);
	char name[VOUCH_NAME_SIZE];
	struct vouch_cluster_node node;

	VOUCH_PRINT(name, "%s", found ? found : it->holder);
	/* Pacemaker's controller fails when a cleanup meets an action. */
	do
		VOUCH_TRY(resource_read(it));
	while (it->resource.is_pending &&
	       vouch__progress_wait(&wait, VOUCH_POLL_MS));
	VOUCH_TRY(setup_change(it, VOUCH_SITE_CLEAN_UP, name));
	/* The step ends when Pacemaker has probed the primary again. */
	while (vouch__deadline_left_ms(wait.deadline) > 0) {
		VOUCH_TRY(member_node(&it->context, setup_soon(), it->holder,
				      &node, &it->error));
		if (node.operations.last_result == VOUCH_RESULT_PROMOTED &&
		    !setup_is_due(it, setup_clean_up_is_due))
			break;
		(void)vouch__progress_wait(&wait, VOUCH_POLL_MS);
	}
	return VOUCH_OK;
}
