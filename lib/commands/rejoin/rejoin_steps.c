/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The steps of vouch rejoin. The command saves what would be lost, and builds
 * the new data directory as a draft. Only then does it end the old directory's
 * incarnation, and swap the two. In place, the incarnation ends
 * first. From that end until the last step, no agent starts a server. If the
 * command is killed in between, only another vouch rejoin completes it.
 */
#include "commands/rejoin/rejoin_run.h"
#include "authority/members.h"
#include "common/file_system.h"
#include "common/json.h"
#include "common/log_line.h"
#include "common/os/paths.h"
#include "engines/postgresql/server/server.h"
#include "records/authority/incarnation.h"
#include "standby/running_command.h"
#include "storage/state_file.h"

enum { WORK_MS = 24 * 3600 * 1000 };

/* --- the steps ------------------------------------------------------------ */

struct step_record {
	const char *step, *primary, *how;
	uint64_t fork_lsn, discarded_bytes;
};
static VOUCH_TABLE(shape, step_record,
	VOUCH_FIELD(step_record, step, "step", TEXT),
	VOUCH_FIELD(step_record, primary, "primary", TEXT),
	VOUCH_FIELD(step_record, how, "how", TEXT),
	VOUCH_FIELD(step_record, fork_lsn, "fork_lsn", WIDE),
	VOUCH_FIELD(step_record, discarded_bytes, "discarded_bytes", WIDE),
);

static enum vouch_error_code journal_put(struct rejoin_run *it,
					 const char *step)
{
	const struct step_record record = { step, rejoin_source(it), it->how,
					    it->plan.fork_lsn,
					    it->plan.discarded_bytes };

	return vouch__journal_store(it->context.journal, VOUCH_RECORD_REJOIN,
				    &shape, &record, &it->error);
}

static int keep_is_due(void *state, char *text)
{
	(void)text;
	return rejoin_is_to_keep(state);
}

static int report_is_due(void *state, char *text)
{
	(void)text;
	return rejoin_has_report(state);
}

/* Only the old directory can show the outcome of its own promotions. If it
 * shows nothing, its marker stays, and the next start attributes that marker
 * to an earlier incarnation. */
static enum vouch_error_code past_settle(struct rejoin_run *it)
{
	char incarnation[VOUCH_NAME_SIZE];

	if (it->facts.directory_condition != VOUCH_PRESENT ||
	    it->facts.cut_off != VOUCH_NO)
		return VOUCH_OK;
	/* The grants of an earlier incarnation prove nothing about this one. */
	VOUCH_TRY(vouch__incarnation_settle(it->context.config, &it->directory,
					    incarnation, NULL, &it->error));
	return vouch__recover_locked(&it->context, &it->directory, incarnation,
				     vouch__deadline_in(REJOIN_QUERY_MS),
				     &it->error);
}

/* From here on, no agent starts a server on the directory. */
static enum vouch_error_code progress_record(struct rejoin_run *it,
					     int has_draft)
{
	VOUCH_OWNED_JSON(places) = it->admin->places_encode(&it->places);

	if (!places)
		return VOUCH_NO_MEMORY(&it->error);
	if (!has_draft)
		return vouch__rejoin_begin(it->config, it->how, places,
					   &it->error);
	VOUCH_COPY(it->swap.primary, rejoin_primary(it)->name);
	VOUCH_COPY(it->swap.how, it->how);
	it->swap.major = (uint32_t)it->places.major;
	return vouch__rejoin_swap_begin(it->config, &it->swap, places,
					&it->error);
}

static int early_retire_is_due(void *state, char *text)
{
	const struct rejoin_run *it = state;

	(void)text;
	return it->in_place;
}

static int late_retire_is_due(void *state, char *text)
{
	return !early_retire_is_due(state, text);
}

/* The directory's incarnation ends before its files change (P6-S1). */
static enum vouch_error_code incarnation_end(void *state)
{
	struct rejoin_run *it = state;

	it->is_incomplete = 1;
	vouch__call_changed(it->call,
			    "The data directory on %s is partly replaced, and "
			    "PostgreSQL remains stopped.",
			    it->config->node);
	return vouch__incarnation_end(it->config, &it->error);
}

static enum vouch_error_code retire(void *state)
{
	struct rejoin_run *it = state;

	VOUCH_TRY(it->admin->vacancy_check(it->config, &it->error));
	/* The directory stays complete while the rejoin only waits. */
	if (it->in_place && it->rewind)
		VOUCH_TRY(it->admin->rewind_prepare(
			it->config, rejoin_primary(it), it->work,
			it->call->progress, &it->error));
	if (it->facts.cut_off == VOUCH_NO) {
		VOUCH_TRY(rejoin_layout_renew(it));
		VOUCH_TRY(layout_save(it->config, &it->layout, &it->error));
	}
	VOUCH_TRY(past_settle(it));
	if (rejoin_gives_up_copy(it) && it->standby && !rejoin_standby_find(it))
		return VOUCH_FAIL(
			it, STATE,
			"%s or %s no longer responds with a complete copy "
			"(P6-S1). Run the same command again",
			rejoin_primary(it)->name, it->standby->name);
	if (rejoin_gives_up_copy(it))
		VOUCH_TRY(rejoin_end_publish(it));
	VOUCH_TRY(journal_put(it, "begin"));
	VOUCH_TRY(progress_record(it, !it->in_place));
	return incarnation_end(it);
}

#define COPY_LABEL "cloning the database"

static const struct vouch_member *source_standby(const struct rejoin_run *it)
{
	return it->config->clones_from_standby ? it->standby : NULL;
}

static int copy_is_due(void *state, char *text)
{
	const struct rejoin_run *it = state;
	char sources[VOUCH_TEXT_SIZE];

	vouch__clone_describe(it->restores,
			      source_standby(it) ? it->standby->name : NULL,
			      rejoin_primary(it)->name, sources);
	return !it->rewind && vouch__step_due(text, "Take %s.", sources);
}

static enum vouch_error_code copy(void *state)
{
	struct rejoin_run *it = state;
	const struct vouch_pg_clone clone = {
		it->restores, source_standby(it), rejoin_primary(it),
		it->in_place, it->progress,	  it->call->warn
	};
	const enum vouch_error_code code = it->admin->copy_draft(
		VOUCH_FILES(it->config, it->work, &it->error), &clone,
		&it->places);

	if (code == VOUCH_OK)
		return it->in_place ? progress_record(it, 1) : VOUCH_OK;
	if (it->in_place || !strstr(it->error.text, VOUCH_PG_NO_SPACE))
		return code;
	return vouch__error_set(
		&it->error, code,
		"the base backup does not fit beside the old data directory. "
		"Free some disk space. Or, to remove the old directory first, "
		"run on %s: vouch rejoin --method=overwrite",
		it->config->node);
}

static int rewind_is_due(void *state, char *text)
{
	if (!early_retire_is_due(state, text))
		(void)vouch__step_due(
			text, "Copy the data directory, and rewind the copy.");
	return !copy_is_due(state, text);
}

static enum vouch_error_code rewind_run(void *state)
{
	struct rejoin_run *it = state;
	const enum vouch_error_code code = it->admin->rewind_draft(
		it->config, rejoin_primary(it), &it->places, it->in_place,
		it->plan.fork_lsn, it->work, it->progress, &it->error);

	if (code == VOUCH_OK && it->in_place)
		return progress_record(it, 1);
	if (code == VOUCH_OK || code == VOUCH_E_TIMEOUT || it->options->method)
		return code;
	/* A partly rewound directory is useless, and a base backup replaces it.
	 */
	vouch__call_progress(it->call, "%s", it->error.text);
	vouch__log(LOG_WARNING, "the rewind failed: %s", it->error.text);
	VOUCH_COPY(it->how, "copy: the rewind failed");
	vouch__call_progress(it->call, COPY_LABEL);
	return copy(it);
}

/* This does not count against --timeout, which may have caused a failure. */
static enum vouch_error_code draft_work(struct rejoin_run *it,
					vouch_draft_step *step,
					struct vouch_error *error)
{
	return step(VOUCH_FILES(it->config, vouch__deadline_in(WORK_MS), error),
		    &it->places);
}

/* An earlier run may have left a draft, which --keep must not copy. */
static enum vouch_error_code begin(void *state)
{
	struct rejoin_run *it = state;

	it->has_begun = 1;
	it->swap.epoch = it->probes[it->plan.primary].epoch;
	/* A record of a complete draft must not outlast that draft. */
	if (it->facts.cut_off != VOUCH_NO)
		VOUCH_TRY(progress_record(it, 0));
	VOUCH_TRY(draft_work(it, it->admin->draft_remove, &it->error));
	if (it->facts.cut_off == VOUCH_NO)
		VOUCH_TRY(rejoin_unarchived_save(it));
	if (it->facts.cut_off != VOUCH_NO || it->in_place)
		return VOUCH_OK;
	/* Files that cannot be saved must not be found only after the copy. */
	VOUCH_TRY(layout_save(it->config, &it->layout, &it->error));
	return layout_finish(it->config, &it->error);
}

static enum vouch_error_code leftovers_remove(struct rejoin_run *it)
{
	VOUCH_TRY(draft_work(it, it->admin->draft_remove, &it->error));
	VOUCH_TRY(vouch__state_forget(it->config, VOUCH_FILE_REJOIN_KEPT,
				      &it->error));
	return layout_finish(it->config, &it->error);
}

static enum vouch_error_code finish(void *state)
{
	struct rejoin_run *it = state;

	VOUCH_TRY(it->admin->vacancy_check(it->config, &it->error));
	VOUCH_TRY(draft_work(it, it->admin->draft_swap, &it->error));
	VOUCH_TRY(layout_restore(it->config, &it->error));
	VOUCH_TRY(journal_put(it, "end"));
	VOUCH_TRY(vouch__rejoin_end(it->config, &it->error));
	it->is_incomplete = it->has_begun = 0;
	if (it->options->is_by_policy)
		rejoin_policy_record(it);
	vouch__call_changed(it->call, "%s can replicate from %s again.",
			    it->config->node, rejoin_source(it));
	return leftovers_remove(it);
}

static enum vouch_error_code confirm(void *state)
{
	struct rejoin_run *it = state;

	return vouch__call_confirm(it->call, "discard", &it->error);
}

#define STEP_RETIRE(due)                                                       \
	{                                                                      \
		.name = "retire", .is_due = due, .run = retire,                \
		.label = "taking the old data directory out of service",       \
		.text = "Save this node's own files, and take the old data "   \
			"directory out of service.",                           \
	}
#define STEP_FINISH                                                            \
	{                                                                      \
		.name = "finish", .run = finish,                               \
		.label = "putting the new data directory into service",        \
		.text = "Put the new data directory into service, with this "  \
			"node's own files.",                                   \
	}

/* The report has a server replay the WAL, so it follows the saved copy. */
static const struct vouch_step steps[] = {
	{ .name = "keep",
	  .is_due = keep_is_due,
	  .run = rejoin_keep,
	  .label = "saving the old data directory",
	  .text = "Save the old data directory." },
	{ .name = "report",
	  .is_due = report_is_due,
	  .run = rejoin_report_keep,
	  .label = "saving the commits that only this node has",
	  .text = "Save the report of the discarded commits." },
	STEP_RETIRE(early_retire_is_due),
	{ .name = "rewind",
	  .is_due = rewind_is_due,
	  .run = rewind_run,
	  .label = "running pg_rewind to rewind the data directory to the "
		   "point of divergence",
	  .text = "Rewind the data directory." },
	{ .name = "copy",
	  .is_due = copy_is_due,
	  .run = copy,
	  .label = COPY_LABEL },
	STEP_RETIRE(late_retire_is_due),
	STEP_FINISH,
	{ 0 },
};

static const struct vouch_procedure procedure = {
	.steps = steps,
	.introduce = rejoin_introduce,
	.confirm = confirm,
	.begin = begin,
	.verify = rejoin_impact_verify,
};

static const struct vouch_step swap_steps[] = { STEP_FINISH, { 0 } };

static const struct vouch_procedure swap_procedure = {
	.steps = swap_steps,
	.introduce = rejoin_introduce,
	.confirm = confirm,
	.begin = incarnation_end,
};

/* --- the command ---------------------------------------------------------- */

/* Nothing was discarded, so the report goes too. The next run saves its own. */
static void attempt_undo(struct rejoin_run *it)
{
	struct vouch_error error = { 0 };

	if (!it->has_begun || vouch__rejoin_was_cut_off(it->config) != VOUCH_NO)
		return;
	if (draft_work(it, it->admin->draft_remove, &error) != VOUCH_OK)
		vouch__call_warn(it->call, "%s", error.text);
	if (it->report[0] != '\0' && vouch__folder_remove(it->report) == 0)
		it->report[0] = '\0';
	vouch__call_unchanged(it->call, "%s still has its old data directory.",
			      it->config->node);
}

/* The primary may be lost by now, and is not needed. */
static enum vouch_error_code swap_resume(struct rejoin_run *it)
{
	struct vouch_steps run = { .call = it->call, .error = &it->error };
	VOUCH_OWNED_JSON(places) = vouch__rejoin_places(it->config);

	if (!places)
		return VOUCH_FAIL(it, IO, "could not read %s/rejoin",
				  it->config->state_dir);
	if (it->options->keep && vouch__path_find(it->options->keep) != 0)
		return VOUCH_FAIL(
			it, STATE,
			"an interrupted rejoin has begun to replace the old "
			"data directory, so --keep cannot save that directory. "
			"To finish the rejoin, run: vouch rejoin");
	VOUCH_TRY(it->admin->places_decode(places, &it->places, &it->error));
	it->places.major = (int)it->swap.major;
	it->is_resumed = 1;
	VOUCH_COPY(it->how, it->swap.how);
	VOUCH_TRY(vouch__steps_run(&run, &swap_procedure, it));
	rejoin_result_set(it);
	return VOUCH_OK;
}

/* The plan lists data that is discarded, so --quiet does not hide it. */
static enum vouch_error_code replace(struct rejoin_run *it)
{
	struct vouch_steps run = { .call = it->call,
				   .impact = &it->impact,
				   .error = &it->error,
				   .is_always_shown = !it->call->dry_run };
	enum vouch_error_code code = rejoin_method_choose(it);

	if (code == VOUCH_OK)
		code = rejoin_impact_name(it);
	if (code == VOUCH_OK && it->options->is_by_policy)
		code = rejoin_policy_check(it);
	if (code == VOUCH_OK)
		code = rejoin_branch_read(it);
	it->progress = vouch__progress_begin(it->config, VOUCH_REJOIN_COMMAND,
					     it->call->progress);
	if (code == VOUCH_OK)
		code = vouch__steps_run(&run, &procedure, it);
	vouch__progress_end(rejoin_is_away(it->config));
	if (code != VOUCH_OK)
		attempt_undo(it);
	return code != VOUCH_OK && it->is_incomplete
		       ? vouch__steps_resume_advise(&run, code, "vouch rejoin")
		       : code;
}

/* Without a ban, Pacemaker may have tried to start the server during the
 * rejoin. That failure would keep the server stopped. */
static int has_failures(struct rejoin_run *it)
{
	VOUCH_LOCAL(struct vouch_resource_state, resource);

	if (!it->context.cluster ||
	    VOUCH_MANAGER(&it->context, resource_observe,
			  vouch__deadline_in(REJOIN_QUERY_MS), resource,
			  VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (node, resource->nodes, resource->count)
		if (strcmp(node->name, it->config->node) == 0)
			return node->obstacle.kind == VOUCH_OBSTACLE_FAILURES ||
			       (strcmp(node->action, "start") == 0 &&
				!node->is_warning);
	return 0;
}

/* The new directory gets its incarnation at its first start. */
static void last_rejoin_read(struct rejoin_run *it)
{
	const struct vouch_config *config = it->config;
	VOUCH_OWNED_JSON(record) = NULL;

	it->has_rejoined =
		vouch__rejoin_was_cut_off(config) == VOUCH_NO &&
		vouch__journal_find(it->context.journal, VOUCH_RECORD_REJOIN,
				    "step", "end", &record,
				    VOUCH_IGNORED) == VOUCH_OK;
	it->is_unfinished =
		it->has_rejoined &&
		vouch__state_is_there(config, VOUCH_FILE_INCARNATION) ==
			VOUCH_NO &&
		(rejoin_is_away(config) || layout_is_pending(config) ||
		 has_failures(it));
}

static enum vouch_error_code rejoin(struct rejoin_run *it)
{
	VOUCH_TRY(rejoin_clone_name(it));
	if (vouch__rejoin_swap_read(it->config, &it->swap) == VOUCH_YES)
		return swap_resume(it);
	last_rejoin_read(it);
	VOUCH_TRY(rejoin_facts_read(it));
	/* Only the operator knows if the primary lacks WAL that this node
	 * needs. */
	it->behind = it->plan.kind == VOUCH_REJOIN_NOT_NEEDED &&
		     rejoin_is_to_copy(it) && !it->is_done;
	if (it->behind)
		it->plan.kind = VOUCH_REJOIN_COPY;
	if (it->plan.kind != VOUCH_REJOIN_NOT_NEEDED) {
		VOUCH_TRY(replace(it));
	} else if (!it->call->dry_run) {
		VOUCH_TRY(it->admin->places_read(it->config, &it->places,
						 &it->error));
		VOUCH_TRY(leftovers_remove(it));
	}
	rejoin_result_set(it);
	return VOUCH_OK;
}

/* The ban stays while the data directory is incomplete. The next rejoin
 * lifts it. */
static enum vouch_error_code server_return(struct rejoin_run *it,
					   enum vouch_error_code code)
{
	const struct vouch_config *config = it->config;
	struct vouch_error error = { 0 };

	if (it->call->dry_run ||
	    vouch__rejoin_was_cut_off(config) != VOUCH_NO ||
	    !(rejoin_is_away(config) ||
	      (code == VOUCH_OK &&
	       (it->plan.kind != VOUCH_REJOIN_NOT_NEEDED ||
		it->is_unfinished) &&
	       has_failures(it))))
		return code;
	if (rejoin_give_back(&it->context, vouch__deadline_in(REJOIN_QUERY_MS),
			     &error) == VOUCH_OK) {
		if (code != VOUCH_OK)
			vouch__call_progress(it->call,
					     "Pacemaker starts PostgreSQL on "
					     "this node again");
		return code;
	}
	if (code != VOUCH_OK) {
		vouch__call_warn(it->call, "%s", error.text);
		return code;
	}
	it->error = error;
	return error.code;
}

enum vouch_error_code vouch__rejoin(struct vouch_call *call,
				    const struct vouch_rejoin_options *options,
				    struct vouch_rejoin_result *result,
				    struct vouch_error *error)
{
	VOUCH_LOCAL(struct rejoin_run, it);
	enum vouch_error_code code;
	int lock = -1;

	it->call = call;
	it->config = &call->config;
	it->admin = vouch__admin_of(it->config);
	it->options = options;
	it->deadline = vouch__deadline_in(REJOIN_QUERY_MS);
	it->work = vouch__call_deadline(call, WORK_MS);
	vouch__call_unchanged(call, "%s", "");
	code = vouch__call_context_open(call, &it->context, 1, it->deadline,
					&it->error);
	if (code == VOUCH_OK)
		code = vouch__lock_take(it->config, "rejoin", &lock,
					&it->error);
	if (code == VOUCH_OK) {
		/* No job renews the addresses on a node that is stopped. */
		if (!call->dry_run && it->context.cluster)
			vouch__members_resolve(it->config);
		vouch__members_locate(it->config);
		code = rejoin(it);
		/* The start that follows the ban's end needs the lock. */
		vouch__lock_release(lock);
		code = server_return(it, code);
	}
	VOUCH_COPY(result->report, it->report);
	result->tables_without_rows = 0;
	VOUCH_EACH (table, it->branch.tables, it->branch.table_count)
		result->tables_without_rows += table->not_kept[0] != '\0';
	impact_free(&it->impact);
	vouch__inventory_free(&it->layout);
	if (it->branch.log)
		it->admin->branch_release(&it->branch);
	vouch__context_close(&it->context);
	*error = it->error;
	return code;
}
