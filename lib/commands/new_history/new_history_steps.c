/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The steps that all commands with a new history share. See new_history.h. */
#include <fcntl.h>
#include <sys/file.h>

#include "authority/contract.h"
#include "commands/new_history/new_history.h"
#include "commands/data_loss.h"
#include "commands/progress_wait.h"
#include "engines/postgresql/unprivileged.h"
#include "kernel/scratch.h"
#include "records/authority/incarnation.h"
#include "records/authority/operator_records.h"
#include "records/authority/veto_records.h"
#include "storage/state_file.h"

enum { LOCK_MS = 5000, WAIT_MS = 300000, WORK_MS = 7 * 24 * 3600 * 1000 };

/* --- the beginning and the end of a command ------------------------------- */

/* A monitor holds the lock for a moment now and then. */
enum vouch_error_code new_history_lock(struct new_history *it)
{
	const struct vouch_deadline patience = vouch__deadline_in(LOCK_MS);
	enum vouch_error_code code = VOUCH_OK;

	while (it->lock < 0 &&
	       (code = vouch__lock_take(it->config, "new-history", &it->lock,
					&it->error)) == VOUCH_E_BUSY &&
	       vouch__wait(patience, VOUCH_POLL_MS))
		continue;
	return code;
}

static void unlock(int *lock)
{
	vouch__lock_release(*lock);
	*lock = -1;
}

enum vouch_error_code new_history_again(struct new_history *it,
					const char *command)
{
	return vouch__steps_resume_advise(&it->steps, it->error.code, command);
}

static enum vouch_error_code cluster_check(struct new_history *it)
{
	VOUCH_LOCAL(struct vouch_setup, setup);
	struct vouch_context *context = &it->context;

	if (!context->cluster_ops)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"this command needs Pacemaker to coordinate the nodes "
			"(P6-A1). For the steps without Pacemaker, see "
			"data-loss.md in the manual");
	if (!context->cluster)
		return cluster_is_silent(it->config, &it->error);
	VOUCH_TRY(cluster_is_acting(context, vouch__branch_soon(), &it->error));
	VOUCH_TRY(context->cluster_ops->setup_observe(
		context->cluster, vouch__branch_soon(), setup, &it->error));
	if (strcmp(setup->agent, "ocf:vouch:postgresql") != 0)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"the resource %s does not use the agent "
			"ocf:vouch:postgresql, which this command needs. For "
			"the manual steps, see data-loss.md in the "
			"manual",
			it->config->name);
	return VOUCH_OK;
}

/* Only one such command runs at a time. The lock of promotions cannot ensure
 * that, because it would block the agent while the operator reads the plan. */
static enum vouch_error_code alone_check(struct new_history *it)
{
	const struct vouch_deadline patience = vouch__deadline_in(LOCK_MS);

	it->command_lock = open(it->call->config_used, O_RDONLY | O_CLOEXEC);
	while (it->command_lock >= 0 &&
	       flock(it->command_lock, LOCK_EX | LOCK_NB) != 0)
		if (!vouch__wait(patience, VOUCH_POLL_MS))
			return vouch__error_set(
				&it->error, VOUCH_E_BUSY,
				"another contract, member, accept-loss, "
				"bootstrap or "
				"upgrade-postgresql command is running on this "
				"node (P6-A2). Wait until it has finished");
	return VOUCH_OK;
}

enum vouch_error_code new_history_open(struct new_history *it,
				       struct vouch_call *call)
{
	it->call = call;
	it->config = &call->config;
	it->steps = (struct vouch_steps){ .call = call, .error = &it->error };
	it->lock = -1;
	it->branch.context = &it->context;
	it->branch.config = it->config;
	it->branch.error = &it->error;
	it->branch.report = call->progress;
	it->branch.work = vouch__call_deadline(call, WORK_MS);
	vouch__call_unchanged(call, "%s", "");
	VOUCH_TRY(alone_check(it));
	VOUCH_TRY(vouch__context_open(&it->context, it->config, 1,
				      vouch__branch_soon(), &it->error));
	VOUCH_TRY(cluster_check(it));
	VOUCH_TRY(vouch__contract_load(it->config, &it->error));
	return vouch__new_history_progress_read(
		it->config, &it->branch.progress, &it->error);
}

enum vouch_error_code new_history_close(struct new_history *it,
					enum vouch_error_code code,
					struct vouch_error *error)
{
	unlock(&it->lock);
	vouch__context_close(&it->context);
	unlock(&it->command_lock);
	*error = it->error;
	return code;
}

/* --- stopping and starting on all nodes ----------------------------------- */

enum vouch_error_code new_history_resource_observe(struct new_history *it)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);

	it->is_disabled = 0;
	VOUCH_TRY(it->context.cluster_ops->resource_observe(
		it->context.cluster, vouch__branch_soon(), state, &it->error));
	/* The next start uses Pacemaker's parameter, and not the file's. */
	it->config->loads_module = state->loads_module;
	if (state->needs_authorization)
		it->config->authorization = VOUCH_AUTHORIZATION_OPERATOR;
	if (state->accepts_text_order)
		it->config->text_order_accepted = VOUCH_YES;
	it->is_disabled = strcmp(state->role, "stopped") == 0;
	VOUCH_EACH (node, state->nodes, state->count) {
		if (strcmp(node->name, it->config->node) != 0)
			continue;
		if (node->is_unlisted)
			return vouch__error_set(
				&it->error, VOUCH_E_STATE,
				"the resource's parameter 'members' does not "
				"list %s, so no server can start there. Use "
				"this command on a member",
				it->config->node);
		if (node->standby == VOUCH_YES)
			return vouch__error_set(
				&it->error, VOUCH_E_STATE,
				"%s is in Pacemaker's standby mode, so no "
				"server can start there. To bring the node "
				"online, run: crm_standby --node %s --delete",
				it->config->node, it->config->node);
	}
	return VOUCH_OK;
}

/* The command holds this node's lock, so it must not wait for a stop that
 * Pacemaker no longer plans. */
static enum vouch_error_code disabled_check(struct new_history *it)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);

	VOUCH_TRY(it->context.cluster_ops->resource_observe(
		it->context.cluster, vouch__branch_soon(), state, &it->error));
	if (strcmp(state->role, "stopped") == 0)
		return VOUCH_OK;
	return vouch__error_set(
		&it->error, VOUCH_E_CONFLICT,
		"the resource %s was enabled while this command "
		"waited for its servers to stop",
		it->config->name);
}

/* Returns VOUCH_E_TIMEOUT while a server runs. A vetoed standby is blocked,
 * and stops only after its failure is cleaned up. */
static enum vouch_error_code stopped_check(struct new_history *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	VOUCH_LOCAL(struct vouch_node, node);
	const struct vouch_cluster_ops *ops = it->context.cluster_ops;
	uint32_t count = VOUCH_NODES_MAX;
	const char *running = NULL;

	VOUCH_TRY(ops->nodes_observe(it->context.cluster, vouch__branch_soon(),
				     nodes, &count, &it->error));
	for (uint32_t i = 0; i < count; i++) {
		node->operations = nodes[i].operations;
		node->unclean = nodes[i].unclean;
		if (nodes[i].online != VOUCH_YES ||
		    !vouch__config_member(it->config, nodes[i].name) ||
		    vouch__is_said_stopped(node))
			continue;
		running = nodes[i].name;
		if (nodes[i].promotion_failed &&
		    node->operations.in_flight == VOUCH_NO)
			VOUCH_TRY(ops->refusal_forget(it->context.cluster,
						      vouch__branch_soon(),
						      running, &it->error));
	}
	if (!running)
		return VOUCH_OK;
	if (vouch__deadline_left_ms(it->disabled_by) == 0)
		VOUCH_TRY(disabled_check(it));
	return vouch__error_set(&it->error, VOUCH_E_TIMEOUT,
				"Pacemaker has not stopped the server on %s, "
				"and 'crm_mon -1' shows why",
				running);
}

static enum vouch_error_code
await(struct new_history *it,
      enum vouch_error_code (*check)(struct new_history *))
{
	struct vouch_progress_wait wait =
		vouch__progress_wait_begin(it->call, &it->context, WAIT_MS);
	enum vouch_error_code code;

	while ((code = check(it)) == VOUCH_E_TIMEOUT &&
	       vouch__deadline_left_ms(it->branch.work) > 0 &&
	       vouch__progress_wait(&wait, VOUCH_SLOW_POLL_MS))
		continue;
	return code;
}

/* A server that was started manually on this node is stopped too. Failures
 * are cleared, because a failed start would ban its node afterwards. */
enum vouch_error_code new_history_stop_everywhere(struct new_history *it)
{
	const struct vouch_cluster_ops *ops = it->context.cluster_ops;
	struct vouch_clean_end end;

	VOUCH_TRY(ops->run_set(it->context.cluster, vouch__branch_soon(), 0,
			       &it->error));
	it->disabled_by = vouch__branch_soon();
	VOUCH_TRY(await(it, stopped_check));
	VOUCH_TRY(it->context.engine->stop(
		it->config, vouch__deadline_in(WAIT_MS), &end, &it->error));
	VOUCH_TRY(ops->failures_forget(it->context.cluster,
				       vouch__branch_soon(), &it->error));
	return await(it, stopped_check);
}

enum vouch_error_code new_history_start_everywhere(struct new_history *it)
{
	unlock(&it->lock);
	return it->context.cluster_ops->run_set(
		it->context.cluster, vouch__branch_soon(), 1, &it->error);
}

enum vouch_error_code new_history_primary_check(struct new_history *it)
{
	struct vouch_probe probe = { 0 };
	const struct vouch_config *config = it->config;

	if (it->context.engine->probe(
		    config, vouch__config_member(config, config->node),
		    vouch__deadline_in(config->probe_timeout_ms), &probe,
		    &it->error) == VOUCH_OK &&
	    member_is_writable(&probe) &&
	    probe.epoch > it->branch.progress.history.epoch)
		return VOUCH_OK;
	return vouch__error_set(&it->error, VOUCH_E_TIMEOUT,
				"Pacemaker has not promoted %s yet. To see "
				"why, run: vouch status",
				config->node);
}

/* --- the plan and the result ---------------------------------------------- */

enum vouch_error_code new_history_plan(struct new_history *it,
				       const char *command, int discards)
{
	char id[VOUCH_NAME_SIZE] = "";

	VOUCH_TRY(random_id_make(NEW_HISTORY_ID, id, sizeof(id), &it->error));
	vouch__branch_plan(&it->branch, command, id, discards);
	return VOUCH_OK;
}

enum vouch_error_code new_history_loss_find(struct new_history *it)
{
	struct vouch_loss *loss = &it->branch.progress.loss;

	VOUCH_TRY(loss_find(it->call, &it->context, loss, &it->error));
	if (loss->lost[0] != '\0')
		return VOUCH_OK;
	return vouch__error_set(&it->error, VOUCH_E_CONFLICT,
				"%s now has every acknowledged commit. To see "
				"what has changed, run: vouch status",
				it->config->node);
}

enum vouch_error_code new_history_loss_accept(void *state)
{
	struct new_history *it = state;
	struct vouch_new_history_progress *progress = &it->branch.progress;

	VOUCH_TRY(
		loss_sign(it->call, &it->context, &progress->loss, &it->error));
	VOUCH_COPY(progress->confirmation.operator_name,
		   progress->loss.signed_by);
	return VOUCH_OK;
}

/* Lists the other members that were online, or those that were not. */
static int others_list(const struct new_history *it, int were_there,
		       char text[VOUCH_TEXT_SIZE])
{
	text[0] = '\0';
	for (uint32_t i = 0; i < it->config->member_count; i++) {
		const char *name = it->config->members[i].name;

		if (strcmp(name, it->config->node) != 0 &&
		    vouch__new_history_orders_copy(&it->branch.progress.history,
						   name, 0) == were_there)
			vouch__append(text, VOUCH_TEXT_SIZE, ", ", "%s", name);
	}
	return text[0] != '\0';
}

void new_history_introduce(void *state, FILE *out)
{
	const struct new_history *it = state;
	char names[VOUCH_TEXT_SIZE];

	(void)fprintf(out,
		      "%s will start a new history with the data on %s.\n"
		      "  - Pacemaker stops the database on all nodes, and then "
		      "promotes %s.\n",
		      it->config->name, it->config->node, it->config->node);
	if (others_list(it, 1, names))
		(void)fprintf(out,
			      it->branch.progress.history.discards
				      ? "  - The data on %s is DISCARDED, and "
					"replaced by a base backup of %s.\n"
				      : "  - No data is discarded on %s. A "
					"node that has no more WAL than %s "
					"becomes its standby.\n",
			      names, it->config->node);
	if (names[0] != '\0' && it->branch.progress.history.discards)
		(void)fprintf(
			out,
			"    A node with enough disk space keeps its old data "
			"in %s.before-anew-%llu.\n"
			"    A node without room for both removes its old data "
			"before the base backup.\n",
			it->config->pgdata,
			(unsigned long long)it->branch.progress.history.epoch);
	if (others_list(it, 0, names))
		(void)fprintf(
			out,
			"  - The data on %s is kept. A node that has extra "
			"commits stays stopped until you run 'vouch rejoin' "
			"there.\n",
			names);
	if (it->branch.progress.confirmation.other_history != 0)
		(void)fprintf(out,
			      "  - Some records belong to another setup of "
			      "vouch (history %llu). All commits of that "
			      "history are lost as well.\n",
			      (unsigned long long)it->branch.progress
				      .confirmation.other_history);
	if (it->branch.progress.confirmation.before_upgrade == VOUCH_YES)
		(void)fprintf(
			out,
			"  - Commits from BEFORE the upgrade may be lost as "
			"well. Your confirmation accepts that.\n");
}

void new_history_done_say(struct new_history *it, struct vouch_summary *summary)
{
	char names[VOUCH_TEXT_SIZE];

	if (it->last_commit[0] != '\0')
		vouch__summary_say(summary, "",
				   "The time of the last commit that the "
				   "restore has reached is %s.",
				   it->last_commit);
	if (others_list(it, 1, names) && it->branch.progress.history.discards)
		vouch__summary_say(summary, "",
				   "Re-cloning has started for %s. 'vouch "
				   "status' shows when it is complete.",
				   names);
	if (it->config->k > 0)
		vouch__summary_say(summary, "",
				   "Commits block until enough synchronous "
				   "standbys (%d) are connected.",
				   it->config->k);
	if (others_list(it, 0, names))
		vouch__summary_say(summary, "",
				   "Offline: %s. When an offline node is back, "
				   "run 'vouch rejoin' on that node.",
				   names);
}

/* --- the steps ------------------------------------------------------------ */

static enum vouch_error_code forget(struct new_history *it)
{
	it->branch.progress.step = VOUCH_NEW_HISTORY_NONE;
	return vouch__state_forget(it->config, VOUCH_FILE_NEW_HISTORY,
				   &it->error);
}

/* Ends the attempt with its error. The old history stands. */
static enum vouch_error_code give_up(struct new_history *it)
{
	const struct vouch_new_history_progress *progress =
		&it->branch.progress;
	const struct vouch_error why = it->error;

	/* A restored backup has to look new to the next attempt, too. */
	if (it->branch.kind == VOUCH_KIND_RESTORE && progress->history.discards)
		VOUCH_TRY(vouch__incarnation_end(it->config, &it->error));
	if (progress->was_standby)
		VOUCH_TRY(new_history_start_everywhere(it));
	VOUCH_TRY(forget(it));
	vouch__call_changed(
		it->call,
		"No new history was started on %s, and no data was discarded.",
		it->config->node);
	it->error = why;
	return why.code;
}

int new_history_is_unrecorded(void *state, char *text)
{
	const struct new_history *it = state;

	(void)text;
	return !it->is_recorded;
}

enum vouch_error_code new_history_stop(void *state)
{
	struct new_history *it = state;
	struct vouch_branching *branch = &it->branch;
	enum vouch_new_history_claim claim;

	it->is_claiming = 1;
	VOUCH_TRY(new_history_lock(it));
	/* The primary of a later grant must not be stopped. */
	claim = vouch__new_history_claim_check(&it->context, &branch->progress,
					       vouch__branch_soon(),
					       &it->error);
	if (claim == VOUCH_CLAIM_UNKNOWN)
		return it->error.code;
	if (claim == VOUCH_CLAIM_OVER)
		return forget(it) == VOUCH_OK ? vouch__branch_overtaken(branch)
					      : it->error.code;
	if (branch->progress.step == VOUCH_NEW_HISTORY_NONE) {
		VOUCH_TRY(vouch__branch_row_journal(branch));
		VOUCH_TRY(vouch__branch_step_note(branch,
						  VOUCH_NEW_HISTORY_AGREED));
	}
	vouch__call_changed(
		it->call,
		"The new history is not recorded yet, and %s is stopped.",
		it->config->name);
	return new_history_stop_everywhere(it);
}

enum vouch_error_code new_history_claim(void *state)
{
	struct new_history *it = state;
	struct vouch_branching *branch = &it->branch;
	struct vouch_new_history_progress *progress = &branch->progress;
	enum vouch_error_code code = vouch__branch_begin(branch);

	if (code != VOUCH_OK)
		return branch->is_given_up ? give_up(it) : code;
	if (progress->loss.lost[0] != '\0') {
		progress->loss.next_epoch = progress->history.epoch;
		VOUCH_TRY(vouch__loss_record(&it->context, &progress->loss,
					     vouch__branch_soon(), &it->error));
	}
	return vouch__branch_publish(branch);
}

enum vouch_error_code new_history_start(void *state)
{
	struct new_history *it = state;
	enum vouch_error_code code =
		vouch__refusal_remove(it->config, &it->error);

	it->is_claiming = 0;
	/* The running server may remove this WAL. */
	if (it->branch.kind == VOUCH_KIND_RESTORE)
		vouch__pg_last_commit(
			it->config, it->branch.progress.history.timeline,
			it->branch.progress.history.from_lsn, it->last_commit);
	if (code == VOUCH_OK)
		code = vouch__state_forget(it->config, VOUCH_FILE_DIVERGED,
					   &it->error);
	if (code == VOUCH_OK)
		code = vouch__branch_step_note(&it->branch,
					       VOUCH_NEW_HISTORY_RECORDED);
	if (code == VOUCH_OK)
		code = vouch__branch_authorize(&it->branch);
	if (code == VOUCH_OK)
		code = new_history_start_everywhere(it);
	if (code != VOUCH_OK)
		return new_history_again(it,
					 vouch__new_history_progress_command(
						 &it->branch.progress));
	vouch__call_changed(
		it->call,
		"The new history is recorded, but %s has no primary yet.",
		it->config->name);
	return VOUCH_OK;
}

enum vouch_error_code new_history_await(void *state)
{
	struct new_history *it = state;

	VOUCH_TRY(await(it, new_history_primary_check));
	members_stopped_inform(&it->context, vouch__branch_soon());
	return forget(it);
}
