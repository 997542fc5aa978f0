/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch restart [NODE...] restarts the members' servers one at a time, for the
 * settings that PostgreSQL reads only at a start.
 *
 * The standbys come first, each after the previous one has caught up. The
 * primary comes last, by a switchover, so writes pause only briefly. The
 * primary restarts in place instead if a setting was lowered that no standby
 * may lower before the primary. It also restarts in place if a switchover would
 * lose the rows of unlogged tables or the administrator's replication slots.
 *
 * Each restart is one of Pacemaker's own recoveries, and leaves nothing in the
 * CIB. If the command is killed at any point, it can be repeated.
 */
#include "authority/contract.h"
#include "authority/receipts.h"
#include "commands/commands.h"
#include "commands/members.h"
#include "commands/progress_wait.h"
#include "commands/steps.h"
#include "engines/engine_admin.h"
#include "kernel/scratch.h"
#include "log/log.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"
#include "summary/phrases.h"

enum {
	WAIT_MS = 120000, /* for each server */
	COMES_UP_MS = 30000,
};

struct restart {
	struct vouch_call *call;
	const struct vouch_config *config;
	struct vouch_context context;
	struct vouch_progress_wait wait;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	uint8_t chosen[VOUCH_NODES_MAX];
	uint8_t done[VOUCH_NODES_MAX];
	uint32_t primary;	/* at the last query */
	uint32_t first_primary; /* when the plan was made */
	uint32_t next; /* takes over; the primary itself for a restart in place
			*/
	int lowers; /* a standby needs more of a setting than is configured */
	int stays;  /* in place, because a switchover would lose something */
	int is_locked; /* this node is the primary, but answers no query */
	struct impact impact;
	struct vouch_error error;
};

static const char *name_of(const struct restart *it, uint32_t i)
{
	return it->config->members[i].name;
}

static void time_begin(struct restart *it)
{
	it->wait = vouch__progress_wait_begin(it->call, &it->context, WAIT_MS);
}

/* --- the checks ----------------------------------------------------------- */

static enum vouch_error_code choose(struct restart *it, char *const *nodes,
				    size_t node_count)
{
	const uint32_t count =
		it->config->member_count - it->config->kept_count;

	memset(it->chosen, node_count == 0, count);
	for (size_t n = 0; n < node_count; n++) {
		const char *name = vouch__call_node(it->call, nodes[n]);
		uint32_t i = 0;

		while (i < count && strcmp(name_of(it, i), name) != 0)
			i++;
		if (i == count)
			return member_unknown(it->config, nodes[n], &it->error);
		it->chosen[i] = 1;
	}
	return VOUCH_OK;
}

/* Returns a chosen member, other than the primary, that does not answer as a
 * standby. Returns the number of members if there is none. */
static uint32_t missing_find(const struct restart *it)
{
	uint32_t i = 0;

	while (i < it->config->member_count &&
	       (!it->chosen[i] || i == it->primary ||
		vouch__probe_is_standby(&it->probes[i])))
		i++;
	return i;
}

/* Advises the command that leaves the missing server out. */
static enum vouch_error_code missing_report(struct restart *it,
					    uint32_t missing)
{
	char command[VOUCH_TEXT_SIZE] = "vouch restart";
	enum vouch_error_code code = VOUCH_E_NOT_FOUND;

	for (uint32_t i = 0;
	     code != VOUCH_E_LIMIT && i < it->config->member_count; i++) {
		const size_t used = strlen(command);

		if (it->chosen[i] && (i == it->primary ||
				      vouch__probe_is_standby(&it->probes[i])))
			code = vouch__build(command + used,
					    sizeof(command) - used, NULL, " %s",
					    name_of(it, i));
	}
	if (code != VOUCH_OK)
		return VOUCH_FAIL(
			it, STATE,
			"the server on %s is not responding as a standby. To "
			"see why, run: vouch status",
			name_of(it, missing));
	return VOUCH_FAIL(
		it, STATE,
		"the server on %s is not responding as a standby, and 'vouch "
		"status' shows why. To restart only the other servers, run: %s",
		name_of(it, missing), command);
}

/* An earlier run may just have been killed while a server was starting. */
static enum vouch_error_code standbys_await(struct restart *it)
{
	struct vouch_deadline patience =
		vouch__deadline_within(it->wait.deadline, COMES_UP_MS);
	uint32_t missing = missing_find(it);

	if (missing < it->config->member_count)
		vouch__call_progress(it->call, "waiting for the server on %s",
				     name_of(it, missing));
	while (missing < it->config->member_count &&
	       vouch__wait(patience, VOUCH_SLOW_POLL_MS)) {
		/* After the command's deadline, no server would respond. */
		members_ask(&it->context,
			    vouch__deadline_in(it->config->probe_timeout_ms),
			    it->probes);
		missing = missing_find(it);
	}
	return missing == it->config->member_count
		       ? VOUCH_OK
		       : missing_report(it, missing);
}

/* Fails unless that member could be promoted when the primary's turn comes. */
static enum vouch_error_code promotion_check(struct restart *it, uint32_t i,
					     struct vouch_error *error)
{
	VOUCH_TRY(authorized_check(&it->context, it->probes, it->wait.deadline,
				   name_of(it, i), error));
	return module_check(&it->context, it->wait.deadline, name_of(it, i),
			    it->chosen[i], error);
}

static struct vouch_delay delay_of(const struct restart *it, uint32_t i)
{
	struct vouch_delay delay;

	vouch__admin_of(it->config)
		->delay_observe(it->config, &it->config->members[i],
				it->wait.deadline, &delay);
	return delay;
}

/* A restart ends a pause, and that standby may have the only copy of rows that
 * were deleted by mistake. So the operator must name that standby. */
static enum vouch_error_code pause_check(struct restart *it)
{
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (it->chosen[i] && delay_of(it, i).is_paused)
			return VOUCH_FAIL(
				it, STATE,
				"WAL replay is paused on %s, and a restart "
				"would end that pause. Name the nodes to "
				"restart, or resume replay first",
				name_of(it, i));
	return VOUCH_OK;
}

/* Such a standby streams again only when its delay has passed. */
static int is_delayed(struct restart *it, uint32_t i)
{
	return delay_of(it, i).setting[0] != '\0';
}

/* Chooses the standby with the most WAL among those that may be promoted. A
 * promotion would end a standby's delay. */
static enum vouch_error_code next_find(struct restart *it)
{
	uint32_t count = it->config->member_count - it->config->kept_count;

	it->next = it->primary;
	for (uint32_t i = 0; i < count; i++) {
		if (i == it->primary || it->is_locked ||
		    !vouch__probe_is_standby(&it->probes[i]) ||
		    is_delayed(it, i) ||
		    (it->next != it->primary &&
		     vouch__probe_end(&it->probes[i]) <=
			     vouch__probe_end(&it->probes[it->next])))
			continue;
		if (promotion_check(it, i, VOUCH_IGNORED) == VOUCH_OK)
			it->next = i;
	}
	return it->next != it->primary
		       ? VOUCH_OK
		       : promotion_check(it, it->next, &it->error);
}

static enum vouch_error_code cluster_check(struct restart *it)
{
	char waiter[VOUCH_TEXT_SIZE];

	if (!it->context.cluster_ops)
		return VOUCH_FAIL(
			it, STATE,
			"Pacemaker does not manage %s, so you must restart "
			"each server on its own node. On each node, run: vouch "
			"stop && vouch start",
			it->config->name);
	if (!it->context.cluster)
		return cluster_is_silent(it->config, &it->error);
	VOUCH_TRY(
		cluster_is_acting(&it->context, it->wait.deadline, &it->error));
	it->primary = vouch__primary_settle(it->call, &it->context, it->probes);
	time_begin(it);
	/* Without a standby, only a restart frees a waiting commit's locks. */
	it->is_locked =
		it->primary == it->config->member_count &&
		vouch__admin_of(it->config)->waiter_find(it->config, waiter);
	for (uint32_t i = 0; it->is_locked && i < it->config->member_count; i++)
		if (strcmp(name_of(it, i), it->config->node) == 0)
			it->primary = i;
	if (it->primary == it->config->member_count)
		return VOUCH_FAIL(
			it, STATE,
			"%s has no primary. To see why, run: vouch status",
			it->config->name);
	vouch__call_unchanged(it->call, "%s is the primary.",
			      name_of(it, it->primary));
	VOUCH_TRY(standbys_await(it));
	VOUCH_TRY(lockout_refuse(it->call, it->config, it->chosen, &it->error));
	if (it->chosen[it->primary] && it->config->member_count == 2 &&
	    !vouch__probe_is_standby(&it->probes[!it->primary]))
		VOUCH_TRY(suspension_check(&it->context, it->wait.deadline,
					   &it->error));
	if (!it->chosen[it->primary])
		return VOUCH_OK;
	VOUCH_TRY(vouch__witnesses_check(&it->context, &it->error));
	return next_find(it);
}

/* --- the plan ------------------------------------------------------------- */

static void commits_describe(const struct restart *it, uint32_t standbys,
			     FILE *plan)
{
	if (it->config->k < (int)standbys)
		(void)fputs(
			"Clients can keep writing while a standby restarts.\n",
			plan);
	else
		(void)fprintf(plan,
			      "Commits block while a standby restarts, because "
			      "each commit needs %d synchronous standby%s.\n",
			      it->config->k, it->config->k == 1 ? "" : "s");
}

static void introduce(void *state, FILE *plan)
{
	const struct restart *it = state;
	const char *primary = name_of(it, it->primary);
	uint32_t standbys = 0, away = 0;

	(void)fprintf(plan,
		      "The servers of %s will be restarted one at a time:",
		      it->config->name);
	for (uint32_t i = 0; i < it->config->member_count; i++) {
		if (vouch__probe_is_standby(&it->probes[i]))
			standbys++;
		if (!it->chosen[i] || i == it->primary)
			continue;
		away++;
		(void)fprintf(plan, " %s", name_of(it, i));
	}
	(void)fprintf(plan, "%s%s.\n", it->chosen[it->primary] ? " " : "",
		      it->chosen[it->primary] ? primary : "");
	if (away > 0)
		commits_describe(it, standbys, plan);
	if (it->chosen[it->primary] && it->next != it->primary)
		(void)fprintf(
			plan,
			"The primary (%s) is restarted last, by a switchover "
			"to %s.\n"
			"Clients cannot write during the switchover, usually "
			"for a few seconds. Connections to %s are closed.\n",
			primary, name_of(it, it->next), primary);
	else if (it->stays)
		(void)fprintf(
			plan,
			"The primary (%s) is restarted last and in place, "
			"because a switchover would lose unlogged rows or "
			"replication slots.\n"
			"Clients cannot write until the primary is back.\n",
			primary);
	else if (it->chosen[it->primary])
		(void)fprintf(
			plan,
			"The primary (%s) is restarted in place, because no "
			"standby can take over.\n"
			"Clients cannot write until the primary is back.\n",
			primary);
	if (it->chosen[it->primary])
		hooks_introduce(it->config, plan);
}

static int takeover_name(const struct restart *it, struct impact *impact)
{
	return it->chosen[it->primary] && it->next != it->primary &&
	       impact_name_takeover(impact, it->config,
				    &it->config->members[it->primary],
				    &it->config->members[it->next]);
}

/* With authorization=operator, the primary may lack the authorization for a
 * restart in place. */
static void in_place_prefer(struct restart *it)
{
	/* The trial borrows the inventory, and its sentences are not shown. */
	struct impact trial = { .before = it->impact.before };
	const int loses = takeover_name(it, &trial);

	trial.before = (struct vouch_inventory){ 0 };
	impact_free(&trial);
	time_begin(it);
	if (loses &&
	    promotion_check(it, it->primary, VOUCH_IGNORED) == VOUCH_OK) {
		it->next = it->primary;
		it->stays = 1;
	}
}

static enum vouch_error_code prepare(void *state)
{
	struct restart *it = state;

	/* No inventory is possible, and a restart in place destroys nothing. */
	if (it->is_locked)
		return VOUCH_OK;
	impact_begin_running(&it->impact, it->config);
	in_place_prefer(it);
	(void)takeover_name(it, &it->impact);
	return VOUCH_OK;
}

static enum vouch_error_code begin(void *state)
{
	struct restart *it = state;
	const struct vouch_log_field fields[] = {
		{ "VOUCH_OPERATOR", it->config->operator_name },
		{ "VOUCH_WHY", it->call->reason },
	};
	char text[2 * VOUCH_TEXT_SIZE];

	VOUCH_PRINT(text, "%s requested a restart of the servers of %s%s%s",
		    it->config->operator_name, it->config->name,
		    it->call->reason[0] ? ": " : "", it->call->reason);
	vouch__log_fields(text, fields, VOUCH_COUNT(fields));
	/* An interrupted command may have left the request for its switchover.
	 */
	return VOUCH_CLUSTER(it, primary_want, vouch__deadline_in(WAIT_MS / 4),
			     name_of(it, it->primary), 0);
}

/* --- one server ----------------------------------------------------------- */

/* Describes the database in case this server does not come back. */
static void ended_at(struct restart *it, uint32_t at)
{
	struct vouch_name_list done = { 0 }, left = { 0 };
	char texts[2][VOUCH_PHRASE_SIZE];

	for (uint32_t i = 0; i < it->config->member_count; i++) {
		if (it->done[i])
			vouch__name_list_add(&done, name_of(it, i));
		else if (it->chosen[i] && i != at)
			vouch__name_list_add(&left, name_of(it, i));
	}
	vouch__name_list_join(&done, "and", texts[0]);
	vouch__name_list_join(&left, "and", texts[1]);
	vouch__call_changed(
		it->call, "The restart did not complete on %s.%s%s%s%s",
		name_of(it, at), done.count ? " Already restarted: " : "",
		done.count ? texts[0] : "",
		left.count
			? done.count ? "; not restarted: " : " Not restarted: "
			: "",
		left.count ? texts[1] : "");
}

static enum vouch_error_code too_late(struct restart *it, uint32_t i,
				      const char *what)
{
	return VOUCH_FAIL(
		it, TIMEOUT,
		"the server on %s %s. To see its state, run: vouch status",
		name_of(it, i), what);
}

static int is_on_record(const struct vouch_cluster_node *node)
{
	const struct vouch_operations *newest = &node->operations;

	return newest->condition == VOUCH_PRESENT &&
	       newest->in_flight != VOUCH_YES &&
	       newest->last != VOUCH_OP_STOP &&
	       (newest->last_result == VOUCH_RESULT_OK ||
		newest->last_result == VOUCH_RESULT_PROMOTED);
}

/* A failure that is reported while Pacemaker has no result on record gets a
 * number above all later ones. That failure hides the result of the start, and
 * Pacemaker restarts the server again and again until it is cleared (P6-F3). */
static int has_start_completed(const struct vouch_cluster_node *node)
{
	const struct vouch_operations *newest = &node->operations;

	return is_on_record(node) ||
	       (newest->condition == VOUCH_PRESENT &&
		newest->in_flight != VOUCH_YES &&
		newest->last == VOUCH_OP_OTHER &&
		newest->last_result == VOUCH_RESULT_FAILED);
}

static enum vouch_error_code
record_await(struct restart *it, uint32_t i,
	     int (*is_ready)(const struct vouch_cluster_node *))
{
	struct vouch_node_wait wait = { .name = name_of(it, i),
					.is_ready = is_ready,
					.deadline = it->wait.deadline,
					.patience = it->wait.deadline };
	const enum vouch_answer answer =
		vouch__node_await(&it->context, &wait, &it->error);

	if (answer == VOUCH_NO)
		return too_late(it, i,
				"is not running, according to Pacemaker");
	return answer == VOUCH_YES ? VOUCH_OK : it->error.code;
}

static enum vouch_error_code down_report(struct restart *it, uint32_t i,
					 const struct vouch_down *down)
{
	return down->fix[0] != '\0'
		       ? VOUCH_FAIL(it, STATE,
				    "the server on %s is down: %s. To "
				    "fix this, run on %s: %s",
				    name_of(it, i), down->why, name_of(it, i),
				    down->fix)
		       : VOUCH_FAIL(it, STATE,
				    "the server on %s is down: %s. The "
				    "server starts automatically once "
				    "you have fixed this",
				    name_of(it, i), down->why);
}

/* Fails at once if the server cannot start, for example because of its
 * configuration. */
static enum vouch_error_code start_check(struct restart *it, uint32_t i)
{
	VOUCH_LOCAL(struct vouch_notes_told, published);
	struct vouch_cluster_node node;
	struct vouch_down down;

	(void)vouch__notes_read(&it->context, it->wait.deadline, published);
	vouch__down_parse(vouch__published_by(published, name_of(it, i)),
			  &down);
	if (down.condition == VOUCH_PRESENT)
		return down_report(it, i, &down);
	if (member_node(&it->context, it->wait.deadline, name_of(it, i), &node,
			&it->error) == VOUCH_OK &&
	    node.operations.last == VOUCH_OP_START &&
	    node.operations.last_result == VOUCH_RESULT_FAILED)
		return VOUCH_FAIL(
			it, STATE,
			"the server on %s failed to start, and 'crm_mon -1' "
			"shows why. After you have fixed the cause, run: "
			"crm_resource --cleanup --resource %s --node %s",
			name_of(it, i), it->config->name, name_of(it, i));
	return VOUCH_OK;
}

static enum vouch_error_code new_run_await(struct restart *it, uint32_t i,
					   uint64_t before)
{
	const struct vouch_member *member = &it->config->members[i];
	struct vouch_run run;

	while (vouch__deadline_left_ms(it->wait.deadline) > 0) {
		if (it->context.engine->run_observe(
			    it->config, member, it->wait.deadline, &run,
			    VOUCH_IGNORED) == VOUCH_OK &&
		    run.began != before)
			return VOUCH_OK;
		VOUCH_TRY(start_check(it, i));
		(void)vouch__progress_wait(&it->wait, VOUCH_POLL_MS);
	}
	return too_late(it, i, "did not restart in time");
}

/* The primary has no WAL sender for a cascading standby. */
static int streams(struct restart *it, uint32_t i)
{
	const struct vouch_engine *engine = it->context.engine;
	const struct vouch_member *members = it->config->members;

	if (vouch__config_upstream(it->config, name_of(it, i)))
		return engine->receives(it->config, &members[i],
					it->wait.deadline,
					VOUCH_IGNORED) == VOUCH_YES;
	return engine->hears(it->config, &members[it->primary], name_of(it, i),
			     it->wait.deadline, VOUCH_IGNORED) == VOUCH_YES;
}

/* Returns true if the standby has the WAL that existed when it came back,
 * and streams again. The next standby may then be restarted. */
static int follows(struct restart *it, uint32_t i, uint64_t *wanted)
{
	members_ask(&it->context, it->wait.deadline, it->probes);
	it->primary = members_primary(it->config, it->probes);
	if (it->primary == it->config->member_count)
		return 0;
	if (*wanted == 0)
		*wanted = vouch__probe_end(&it->probes[it->primary]);
	return vouch__probe_is_standby(&it->probes[i]) &&
	       vouch__probe_end(&it->probes[i]) >= *wanted && streams(it, i);
}

static enum vouch_error_code follower_await(struct restart *it, uint32_t i)
{
	uint64_t wanted = 0;

	while (!follows(it, i, &wanted)) {
		if (!vouch__progress_wait(&it->wait, VOUCH_POLL_MS))
			return too_late(
				it, i,
				"has not caught up with the primary yet");
	}
	return VOUCH_OK;
}

/* Pacemaker would one day recover again from a reported failure that stays. */
static void failure_forget(struct restart *it, uint32_t i)
{
	struct vouch_error ignored = { 0 };

	if (it->context.cluster_ops->restart_forget(
		    it->context.cluster, vouch__deadline_in(WAIT_MS / 4),
		    name_of(it, i), &ignored) != VOUCH_OK)
		vouch__call_progress(it->call, "%s: %s", name_of(it, i),
				     ignored.text);
}

/* An earlier run may have been killed while Pacemaker restarted the server. */
static enum vouch_error_code answer_await(struct restart *it, uint32_t i,
					  struct vouch_run *run)
{
	const struct vouch_deadline patience =
		vouch__deadline_within(it->wait.deadline, WAIT_MS / 4);
	enum vouch_error_code code;

	do
		code = it->context.engine->run_observe(
			it->config, &it->config->members[i], it->wait.deadline,
			run, &it->error);
	while (code != VOUCH_OK && !it->is_locked &&
	       vouch__wait(patience, VOUCH_POLL_MS));
	return it->is_locked && i == it->primary ? VOUCH_OK : code;
}

static enum vouch_error_code server_restart(struct restart *it, uint32_t i)
{
	const struct vouch_member *member = &it->config->members[i];
	struct vouch_run before;
	enum vouch_error_code code;

	time_begin(it);
	ended_at(it, i);
	vouch__call_progress(it->call, "restarting the server on %s",
			     member->name);
	VOUCH_TRY(answer_await(it, i, &before));
	/* A cleanup can still remove the record before the report arrives. */
	VOUCH_TRY(record_await(it, i, is_on_record));
	VOUCH_TRY(VOUCH_CLUSTER(it, restart, it->wait.deadline, member->name));
	code = new_run_await(it, i, before.began);
	/* Clearing the failure would interrupt a start that is not complete. */
	if (code == VOUCH_OK)
		code = record_await(it, i, has_start_completed);
	it->done[i] = code == VOUCH_OK;
	failure_forget(it, i);
	return code;
}

static enum vouch_error_code standby_restart(struct restart *it, uint32_t i)
{
	VOUCH_TRY(server_restart(it, i));
	if (is_delayed(it, i))
		vouch__call_warn(it->call,
				 "%s is a delayed standby, and acknowledges no "
				 "commits until it has replayed its WAL.",
				 name_of(it, i));
	else
		VOUCH_TRY(follower_await(it, i));
	return record_await(it, i, is_on_record);
}

static int was_given_more(struct restart *it, uint32_t i)
{
	struct vouch_run run;

	return it->context.engine->run_observe(
		       it->config, &it->config->members[i], it->wait.deadline,
		       &run, VOUCH_IGNORED) == VOUCH_OK &&
	       run.given_more == VOUCH_YES;
}

/* --- the steps ------------------------------------------------------------ */

static int standbys_are_due(void *state, char *text)
{
	const struct restart *it = state;

	(void)text;
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (it->chosen[i] && i != it->first_primary)
			return 1;
	return 0;
}

static enum vouch_error_code standbys_restart(void *state)
{
	struct restart *it = state;
	const char *last = NULL;

	/* A delayed standby acknowledges commits while the others restart. */
	for (int delayed = 0; delayed <= 1; delayed++)
		for (uint32_t i = 0; i < it->config->member_count; i++) {
			if (!it->chosen[i] || i == it->first_primary ||
			    it->done[i] || (!delayed && is_delayed(it, i)))
				continue;
			/* The next standby might lose its module too. */
			if (last)
				VOUCH_TRY(module_check(&it->context,
						       it->wait.deadline, last,
						       0, &it->error));
			last = name_of(it, i);
			VOUCH_TRY(standby_restart(it, i));
			it->lowers |= was_given_more(it, i);
		}
	return VOUCH_OK;
}

/* Afterwards, a standby that needed a higher setting can lower it too, and is
 * restarted once more. */
static enum vouch_error_code in_place_restart(struct restart *it)
{
	const uint64_t epoch = it->probes[it->primary].epoch;

	time_begin(it);
	if (it->lowers)
		vouch__call_progress(
			it->call,
			"a lowered setting must take effect on the primary "
			"first, so %s is restarted in place",
			name_of(it, it->primary));
	VOUCH_TRY(vouch__receipts_check(&it->context, &it->error));
	VOUCH_TRY(vouch__witnesses_check(&it->context, &it->error));
	VOUCH_TRY(promotion_check(it, it->primary, &it->error));
	VOUCH_TRY(server_restart(it, it->primary));
	do
		it->primary = vouch__primary_await(
			&it->context, it->wait.deadline, epoch, it->probes);
	while (it->primary == it->config->member_count &&
	       vouch__progress_wait(&it->wait, VOUCH_POLL_MS));
	if (it->primary == it->config->member_count)
		return VOUCH_FAIL(
			it, TIMEOUT,
			"%s has no primary yet. To see why, run: vouch status",
			it->config->name);
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (it->chosen[i] && i != it->primary && was_given_more(it, i))
			VOUCH_TRY(standby_restart(it, i));
	return VOUCH_OK;
}

static int primary_is_due(void *state, char *text)
{
	const struct restart *it = state;

	return it->chosen[it->first_primary] &&
	       vouch__step_due(text, "Restart the primary, %s.",
			       name_of(it, it->first_primary));
}

/* An interrupted command may have reported a failure of that server. */
static int is_reported(struct restart *it, uint32_t i)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);

	if (VOUCH_CLUSTER(it, resource_observe, it->wait.deadline, state) !=
	    VOUCH_OK)
		return 0;
	VOUCH_EACH (node, state->nodes, state->count)
		if (strcmp(node->name, name_of(it, i)) == 0)
			return strcmp(node->action, "asyncmon") == 0;
	return 0;
}

/* A switchover also succeeds if the former primary cannot restart. */
static enum vouch_error_code former_await(struct restart *it)
{
	it->primary = it->next;
	time_begin(it);
	ended_at(it, it->first_primary);
	VOUCH_TRY(vouch__call_context_open(it->call, &it->context, 0,
					   it->wait.deadline, &it->error));
	VOUCH_TRY(new_run_await(it, it->first_primary, 0));
	if (is_reported(it, it->first_primary)) {
		VOUCH_TRY(record_await(it, it->first_primary,
				       has_start_completed));
		failure_forget(it, it->first_primary);
	}
	return VOUCH_OK;
}

static enum vouch_error_code primary_restart(void *state)
{
	struct restart *it = state;
	enum vouch_error_code code;

	/* A failover meanwhile has restarted the former primary already. */
	if (it->primary != it->first_primary)
		return VOUCH_OK;
	if (it->lowers || it->next == it->primary)
		return in_place_restart(it);
	/* The switchover opens a context of its own. */
	vouch__context_close(&it->context);
	ended_at(it, it->primary);
	code = switchover_within(it->call, name_of(it, it->next), &it->error);
	if (code == VOUCH_OK)
		return former_await(it);
	if (memchr(it->done, 1, sizeof(it->done)))
		vouch__call_warn(it->call,
				 "The standbys have already been restarted.");
	return code;
}

static enum vouch_error_code verify(void *state)
{
	struct restart *it = state;

	vouch__call_changed(it->call, "%s", "The restart is complete.");
	return impact_verify_running(it->call, &it->impact, it->config,
				     &it->error);
}

static const struct vouch_step steps[] = {
	{ .name = "standbys",
	  .is_due = standbys_are_due,
	  .run = standbys_restart,
	  .label = "restarting the standbys",
	  .text = "Restart each standby, and wait until it has caught up." },
	{ .name = "primary",
	  .is_due = primary_is_due,
	  .run = primary_restart,
	  .label = "restarting the primary" },
	{ 0 },
};

static const struct vouch_procedure procedure = {
	.command = "vouch restart",
	.steps = steps,
	.runs_hooks = 1,
	.prepare = prepare,
	.introduce = introduce,
	.begin = begin,
	.verify = verify,
};

/* --- the command ---------------------------------------------------------- */

static void done_say(const struct restart *it, struct vouch_summary *summary)
{
	struct vouch_name_list names = { 0 };
	char text[VOUCH_PHRASE_SIZE];

	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (it->chosen[i])
			vouch__name_list_add(&names, name_of(it, i));
	vouch__name_list_join(&names, "and", text);
	vouch__summary_say(summary, "",
			   names.count == 1
				   ? "The server on %s was restarted."
				   : "The servers on %s were restarted.",
			   text);
	vouch__summary_say(summary, "", "%s is the primary.",
			   name_of(it, it->primary));
}

enum vouch_error_code vouch__restart(struct vouch_call *call,
				     char *const *nodes, size_t node_count,
				     struct vouch_error *error)
{
	VOUCH_LOCAL(struct restart, it);
	struct vouch_steps run = { .call = call,
				   .impact = &it->impact,
				   .error = &it->error };
	enum vouch_error_code code;

	it->call = call;
	it->config = &call->config;
	time_begin(it);
	vouch__call_unchanged(call, "%s", "");
	code = vouch__call_context_open(call, &it->context, 0,
					it->wait.deadline, &it->error);
	if (code == VOUCH_OK)
		code = vouch__contract_load(&call->config, &it->error);
	if (code == VOUCH_OK)
		code = choose(it, nodes, node_count);
	if (code == VOUCH_OK)
		code = cluster_check(it);
	if (code == VOUCH_OK && node_count == 0)
		code = pause_check(it);
	it->first_primary = it->primary;
	if (code == VOUCH_OK)
		code = vouch__steps_run(&run, &procedure, it);
	if (code == VOUCH_OK && !call->dry_run)
		done_say(it, &call->summary);
	vouch__context_close(&it->context);
	impact_free(&it->impact);
	*error = it->error;
	return code;
}
