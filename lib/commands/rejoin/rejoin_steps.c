/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The steps of vouch rejoin. The command saves what would be lost, ends the
 * data directory's incarnation, and then rewinds or re-clones the directory.
 * From the end of the incarnation until the last step, no agent starts a server
 * on it. If the command is killed in between, only another vouch rejoin
 * completes it.
 */
#include "commands/rejoin/rejoin_run.h"
#include "common/json.h"
#include "engines/postgresql/server/process.h"
#include "records/authority/incarnation.h"
#include "storage/state_file.h"

enum { WORK_MS = 24 * 3600 * 1000 };

/* --- the method ----------------------------------------------------------- */

static enum vouch_error_code places_find(struct rejoin_run *it)
{
	VOUCH_OWNED_JSON(known) = vouch__rejoin_places(it->config);

	return vouch__pg_copy_possible(it->config, rejoin_primary(it),
				       vouch__deadline_in(REJOIN_QUERY_MS),
				       known, &it->places, &it->error);
}

static enum vouch_error_code method_choose(struct rejoin_run *it)
{
	const char *method = it->options->method ? it->options->method : "";
	struct vouch_error why = { 0 };
	int can = it->plan.kind == VOUCH_REJOIN_FORKED && !it->plan.same_number;

	if (method[0] != '\0' && strcmp(method, "rewind") != 0 &&
	    strcmp(method, "copy") != 0)
		return vouch__error_set(&it->error, VOUCH_E_ARGUMENT,
					"--method takes rewind or copy, not "
					"'%.40s'",
					method);
	if (!can)
		(void)vouch__error_set(
			&why, VOUCH_E_STATE, "%s",
			it->plan.same_number
				? "this node and the primary have the same "
				  "timeline ID, so pg_rewind cannot detect the "
				  "divergence"
				: "the data directory has nothing that "
				  "pg_rewind could use");
	else if (strcmp(method, "copy") != 0)
		can = vouch__pg_rewind_possible(it->config, rejoin_primary(it),
						it->plan.fork_timeline,
						it->plan.fork_lsn, it->deadline,
						&why) == VOUCH_YES;
	it->rewind = can && strcmp(method, "copy") != 0;
	if (!it->rewind && strcmp(method, "rewind") == 0)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"pg_rewind cannot be used: %s. To re-clone the node, "
			"run on %s: vouch rejoin --method=copy",
			why.text, it->config->node);
	if (it->rewind) {
		VOUCH_PRINT(it->how, "rewind");
		return VOUCH_OK;
	}
	VOUCH_PRINT(it->how, "copy%s%.200s", why.text[0] ? ": " : "", why.text);
	return places_find(it);
}

/* --- the steps ------------------------------------------------------------ */

struct step_record {
	const char *step, *primary, *how;
	uint64_t fork_lsn, discarded_bytes;
};
static const struct vouch_field fields[] = {
	VOUCH_FIELD(step_record, step, "step", TEXT),
	VOUCH_FIELD(step_record, primary, "primary", TEXT),
	VOUCH_FIELD(step_record, how, "how", TEXT),
	VOUCH_FIELD(step_record, fork_lsn, "fork_lsn", WIDE),
	VOUCH_FIELD(step_record, discarded_bytes, "discarded_bytes", WIDE),
};
static const struct vouch_shape shape = VOUCH_SHAPE(step_record, fields);

static enum vouch_error_code journal_put(struct rejoin_run *it,
					 const char *step)
{
	const struct step_record record = { step, rejoin_primary(it)->name,
					    it->how, it->plan.fork_lsn,
					    it->plan.discarded_bytes };

	return vouch__journal_store(it->context.journal, VOUCH_RECORD_REJOIN,
				    &shape, &record, &it->error);
}

static int keep_is_due(void *state, char *text)
{
	const struct rejoin_run *it = state;

	(void)text;
	return it->options->keep &&
	       it->facts.directory_condition != VOUCH_ABSENT;
}

static enum vouch_error_code keep(void *state)
{
	struct rejoin_run *it = state;

	return vouch__pg_keep(it->config, it->options->keep, it->work,
			      it->call->progress, &it->error);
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
				     it->deadline, &it->error);
}

/* The directory's incarnation ends before its files change (P6-S1). From
 * here on, no agent starts a server on it. */
static enum vouch_error_code point_of_no_return(struct rejoin_run *it)
{
	enum vouch_error_code code = journal_put(it, "begin");

	vouch__call_changed(it->call,
			    "The data directory on %s is partly replaced, and "
			    "PostgreSQL remains stopped.",
			    it->config->node);
	if (code == VOUCH_OK)
		code = vouch__rejoin_begin(it->config, it->how, it->places,
					   &it->error);
	if (code == VOUCH_OK)
		code = vouch__incarnation_end(it->config, &it->error);
	return code;
}

static enum vouch_error_code retire(void *state)
{
	struct rejoin_run *it = state;
	enum vouch_error_code code = VOUCH_OK;

	if (it->facts.cut_off == VOUCH_NO)
		code = layout_save(it->config, &it->layout, &it->error);
	if (code == VOUCH_OK)
		code = past_settle(it);
	if (code == VOUCH_OK)
		code = point_of_no_return(it);
	it->is_incomplete = code == VOUCH_OK;
	return code;
}

#define COPY_LABEL "taking a base backup from the primary"

static int copy_is_due(void *state, char *text)
{
	const struct rejoin_run *it = state;

	(void)text;
	return !it->rewind;
}

static enum vouch_error_code copy(void *state)
{
	struct rejoin_run *it = state;

	return vouch__pg_copy(it->config, rejoin_primary(it), it->places,
			      it->work, it->call->progress, &it->error);
}

static int rewind_is_due(void *state, char *text)
{
	return !copy_is_due(state, text);
}

static enum vouch_error_code rewind_run(void *state)
{
	struct rejoin_run *it = state;
	enum vouch_error_code code = layout_detach(it->config, &it->error);

	if (code == VOUCH_OK)
		code = vouch__pg_rewind(it->config, rejoin_primary(it),
					it->plan.fork_lsn, it->work,
					it->call->progress, &it->error);
	if (code == VOUCH_OK || code == VOUCH_E_TIMEOUT || it->options->method)
		return code;
	/* A partly rewound directory is useless, and a base backup replaces it.
	 */
	vouch__call_progress(it->call, "%s", it->error.text);
	code = places_find(it);
	VOUCH_COPY(it->how, "copy: the rewind failed");
	if (code == VOUCH_OK)
		code = vouch__rejoin_begin(it->config, it->how, it->places,
					   &it->error);
	if (code != VOUCH_OK)
		return code;
	vouch__call_progress(it->call, COPY_LABEL);
	return copy(it);
}

static enum vouch_error_code finish(void *state)
{
	struct rejoin_run *it = state;

	VOUCH_TRY(layout_restore(it->config, &it->error));
	VOUCH_TRY(journal_put(it, "end"));
	VOUCH_TRY(vouch__rejoin_end(it->config, &it->error));
	it->is_incomplete = 0;
	if (it->options->is_by_policy)
		rejoin_policy_record(it);
	vouch__call_changed(it->call, "%s can replicate from %s again.",
			    it->config->node, rejoin_primary(it)->name);
	return layout_finish(it->config, &it->error);
}

static enum vouch_error_code confirm(void *state)
{
	struct rejoin_run *it = state;

	return vouch__call_confirm(it->call, "discard", &it->error);
}

/* The report has a server replay the WAL, so it follows the saved copy. */
static const struct vouch_step steps[] = {
	{ .name = "keep",
	  .is_due = keep_is_due,
	  .run = keep,
	  .label = "saving the old data directory",
	  .text = "Save the old data directory." },
	{ .name = "report",
	  .is_due = report_is_due,
	  .run = rejoin_report_keep,
	  .label = "saving the commits that only this node has",
	  .text = "Save the report of the discarded commits." },
	{ .name = "retire",
	  .run = retire,
	  .label = "taking the data directory out of service",
	  .text = "Save this node's own files, and take the data directory out "
		  "of service." },
	{ .name = "rewind",
	  .is_due = rewind_is_due,
	  .run = rewind_run,
	  .label = "running pg_rewind to rewind the data directory to the "
		   "point of divergence",
	  .text = "Rewind the data directory." },
	{ .name = "copy",
	  .is_due = copy_is_due,
	  .run = copy,
	  .label = COPY_LABEL,
	  .text = "Replace the data directory with a base backup." },
	{ .name = "finish",
	  .run = finish,
	  .label = "restoring this node's own files",
	  .text = "Restore this node's own files." },
	{ 0 },
};

static const struct vouch_procedure procedure = {
	.steps = steps,
	.introduce = rejoin_introduce,
	.confirm = confirm,
	.verify = rejoin_impact_verify,
};

/* --- the command ---------------------------------------------------------- */

/* The plan lists data that is discarded, so --quiet does not hide it. */
static enum vouch_error_code replace(struct rejoin_run *it)
{
	struct vouch_steps run = { .call = it->call,
				   .impact = &it->impact,
				   .error = &it->error,
				   .is_always_shown = !it->call->dry_run };
	enum vouch_error_code code = method_choose(it);

	if (code == VOUCH_OK)
		code = rejoin_impact_name(it);
	if (code == VOUCH_OK && it->options->is_by_policy)
		code = rejoin_policy_check(it);
	if (code == VOUCH_OK)
		code = rejoin_branch_read(it);
	if (code == VOUCH_OK)
		code = vouch__steps_run(&run, &procedure, it);
	return code != VOUCH_OK && it->is_incomplete
		       ? vouch__steps_resume_advise(&run, code, "vouch rejoin")
		       : code;
}

static enum vouch_error_code rejoin(struct rejoin_run *it)
{
	VOUCH_TRY(rejoin_facts_read(it));
	/* Only the operator knows if the primary lacks WAL that this node
	 * needs. */
	it->behind = it->plan.kind == VOUCH_REJOIN_NOT_NEEDED &&
		     rejoin_is_to_copy(it);
	if (it->behind)
		it->plan.kind = VOUCH_REJOIN_COPY;
	if (it->plan.kind != VOUCH_REJOIN_NOT_NEEDED)
		VOUCH_TRY(replace(it));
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

	if (it->call->dry_run || !rejoin_is_away(config) ||
	    vouch__rejoin_was_cut_off(config) != VOUCH_NO ||
	    rejoin_give_back(&it->context, vouch__deadline_in(REJOIN_QUERY_MS),
			     &error) == VOUCH_OK)
		return code;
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
	it->options = options;
	it->deadline = vouch__deadline_in(REJOIN_QUERY_MS);
	it->work = vouch__call_deadline(call, WORK_MS);
	vouch__call_unchanged(call, "%s", "");
	code = vouch__call_context_open(call, &it->context, 1, it->deadline,
					&it->error);
	if (code == VOUCH_OK)
		code = vouch__lock_take(it->config, "rejoin", &lock,
					&it->error);
	if (code == VOUCH_OK)
		code = server_return(it, rejoin(it));
	VOUCH_COPY(result->report, it->report);
	result->tables_without_rows = 0;
	for (size_t i = 0; i < it->branch.table_count; i++)
		result->tables_without_rows +=
			it->branch.tables[i].not_kept[0] != '\0';
	json_object_put(it->places);
	impact_free(&it->impact);
	vouch__inventory_free(&it->layout);
	if (it->branch.log)
		vouch__pg_branch_release(&it->branch);
	vouch__lock_release(lock);
	vouch__context_close(&it->context);
	*error = it->error;
	return code;
}
