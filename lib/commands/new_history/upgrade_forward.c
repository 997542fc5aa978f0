/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The steps of an upgrade to a new major version. Rules 751 and 754 prove that
 * no acknowledged commit is lost (P6-S1). */
#include "commands/new_history/upgrading.h"
#include "engines/postgresql/unprivileged.h"
#include "records/history/present_history.h"

/* --- the conversion ------------------------------------------------------- */

/* Returns true if a server may have run on the new data directory since the
 * conversion. An operator can start one without vouch. */
static int has_run(const struct upgrading *it)
{
	struct vouch_directory found = { 0 };

	if (it->record.to.system_id == 0 ||
	    vouch__pg_version_check(&it->job.to, VOUCH_IGNORED) ==
		    VOUCH_E_NOT_FOUND)
		return 0;
	if (it->new_history.context.engine->directory_observe(
		    &it->job.to, &found, VOUCH_IGNORED) != VOUCH_OK)
		return 1;
	return it->record.new_end != 0 ? found.log_end != it->record.new_end
				       : found.timeline > 1;
}

/* A new cluster that was ever recorded as the present one may have commits,
 * and stays. */
static enum vouch_error_code converted_remove(struct upgrading *it)
{
	VOUCH_LOCAL(struct vouch_new_history, history);
	const uint64_t system_id = it->record.to.system_id;
	enum vouch_error_code code = vouch__new_history_read(
		&it->new_history.context, history, it->error);
	struct vouch_history own;

	/* The CIB may be an older one. */
	vouch__history_own(&it->new_history.context, &own);
	if (code != VOUCH_OK || system_id == 0 || own.system_id == system_id ||
	    history->system_id == system_id)
		return code;
	return vouch__pg_upgrade_remove(&it->job.to, system_id,
					it->job.from.pgdata,
					it->new_history.branch.work, it->error);
}

/* A CIB that was replaced may predate the first start of the new cluster, and
 * `vouch leave` may have removed this node's records since (P6-S1). */
static enum vouch_error_code unused_remove(struct upgrading *it)
{
	struct vouch_cluster_grant last;

	/* The CIB's generation is read with its grants. */
	VOUCH_TRY(upgrade_last_grant(it, &last));
	if (it->record.to.system_id == 0 ||
	    (vouch__cib_is_whole(&it->new_history.context) && !has_run(it)))
		return converted_remove(it);
	vouch__call_progress(it->new_history.call,
			     "keeping the new data directory, because it may "
			     "have commits");
	return VOUCH_OK;
}

enum vouch_error_code upgrade_abandon(void *state)
{
	struct upgrading *it = state;

	VOUCH_TRY(unused_remove(it));
	VOUCH_TRY(vouch__pg_upgrade_tidy(&it->job, it->error));
	VOUCH_TRY(upgrade_inventory_forget(it));
	return upgrade_records_remove(it);
}

/* Returns true if an earlier run has converted the old directory as it is. */
static int is_converted(const struct upgrading *it)
{
	const struct vouch_branch_facts *facts =
		&it->new_history.branch.evidence.branch;

	return facts->directory.system_id != 0 &&
	       facts->directory.system_id == it->record.to.system_id &&
	       facts->source.end_lsn == it->record.old_end;
}

static enum vouch_error_code convert(struct upgrading *it)
{
	VOUCH_LOCAL(struct vouch_config, draft);
	struct new_history *new_history = &it->new_history;
	const struct vouch_engine *engine = new_history->context.engine;
	enum vouch_error_code code = converted_remove(it);

	if (code == VOUCH_OK)
		code = upgrade_convert(it);
	if (code == VOUCH_OK)
		code = vouch__pg_upgrade_draft_of(&it->job, draft, it->error);
	if (code == VOUCH_OK)
		code = engine->directory_observe(draft, &new_history->directory,
						 it->error);
	it->record.new_end = new_history->directory.log_end;
	if (code == VOUCH_OK)
		code = engine->directory_observe(
			&it->job.from, &new_history->directory, it->error);
	it->record.old_end = new_history->directory.log_end;
	if (code == VOUCH_OK)
		code = vouch__upgrade_write(&new_history->context, &it->record,
					    it->error);
	return code == VOUCH_OK ? vouch__pg_upgrade_install(&it->job, it->error)
				: code;
}

/* Restarts the old version, and keeps the error. */
static enum vouch_error_code fall_back(struct upgrading *it)
{
	const struct vouch_error why = *it->error;

	if (new_history_stop_everywhere(&it->new_history) == VOUCH_OK &&
	    new_history_start_everywhere(&it->new_history) == VOUCH_OK &&
	    unused_remove(it) == VOUCH_OK &&
	    upgrade_inventory_forget(it) == VOUCH_OK &&
	    upgrade_records_remove(it) == VOUCH_OK)
		vouch__call_changed(it->new_history.call,
				    "%s was not upgraded, and Pacemaker is "
				    "restarting PostgreSQL %u.",
				    it->new_history.config->name,
				    it->record.needs.from_major);
	*it->error = why;
	return why.code;
}

/* Returns true if an earlier run has given the new directory its incarnation.
 * The old version then needs `back`: a start alone could prove no coverage. */
static int is_handed_over(const struct upgrading *it)
{
	return is_converted(it) &&
	       it->new_history.branch.evidence.branch.directory.incarnation[0];
}

static enum vouch_error_code source_check(struct upgrading *it)
{
	struct vouch_branching *branch = &it->new_history.branch;

	VOUCH_TRY(vouch__branch_collect(branch));
	return vouch__branch_preview(branch, VOUCH_BEFORE_CONVERSION);
}

/* --- the steps ------------------------------------------------------------ */

static enum vouch_error_code stop(void *state)
{
	struct upgrading *it = state;
	struct new_history *new_history = &it->new_history;

	it->record.phase = VOUCH_UPGRADE_CONVERTING;
	VOUCH_TRY(vouch__upgrade_write(&new_history->context, &it->record,
				       it->error));
	vouch__call_changed(new_history->call,
			    "The upgrade is not complete, and %s is stopped.",
			    new_history->config->name);
	vouch__call_progress(new_history->call,
			     "stopping the old version on all nodes");
	if (new_history_stop_everywhere(new_history) != VOUCH_OK ||
	    new_history_lock(new_history) != VOUCH_OK)
		return new_history_again(new_history, it->command);
	return VOUCH_OK;
}

static int convert_is_due(void *state, char *text)
{
	const struct upgrading *it = state;

	return !it->is_claimed &&
	       vouch__step_due(text, "pg_upgrade copies %llu MB to %s.",
			       (unsigned long long)it->record.needs.size_mb,
			       it->record.to.pgdata);
}

static enum vouch_error_code convert_step(void *state)
{
	struct upgrading *it = state;
	struct new_history *new_history = &it->new_history;
	enum vouch_error_code code;

	new_history->branch.upgrade = &it->record;
	code = source_check(it);
	if (code == VOUCH_OK)
		code = vouch__branch_ends_record(&new_history->branch,
						 &it->record);
	if (code == VOUCH_OK)
		code = new_history_plan(new_history, it->command, 1);
	if (code == VOUCH_OK && !is_converted(it) && has_run(it)) {
		(void)vouch__error_set(
			it->error, VOUCH_E_STATE,
			"the conversion must be repeated, but %.300s has "
			"changed since, and may have commits (P6-S1). Check "
			"that directory, and remove it",
			it->record.to.pgdata);
		return new_history_again(new_history, it->command);
	}
	if (code == VOUCH_OK && !is_converted(it))
		code = convert(it);
	if (code != VOUCH_OK)
		return is_handed_over(it)
			       ? new_history_again(new_history, it->command)
			       : fall_back(it);
	/* The conversion may have taken hours. A veto does the least harm while
	 * the old directory still has its incarnation. */
	return source_check(it) == VOUCH_OK
		       ? VOUCH_OK
		       : new_history_again(new_history, it->command);
}

static void introduce(void *state, FILE *plan)
{
	const struct upgrading *it = state;
	const struct vouch_upgrade *record = &it->record;

	if (!it->is_checking)
		return;
	(void)fprintf(
		plan,
		"%s can be upgraded from PostgreSQL %u to %u: all checks "
		"passed on every node.\n"
		"  - Configuration files and other files are copied, with the "
		"new paths and version number.\n"
		"  - PostgreSQL's systemd service, if any, gets the new data "
		"directory and keeps its drop-ins.\n"
		"  - amcheck checks the new catalogs before clients connect.\n"
		"  - %s is promoted again.\n"
		"  - The other nodes take a base backup.%s\n"
		"  - %s is kept on every node until you accept the upgrade.\n",
		it->new_history.config->name, record->needs.from_major,
		record->needs.to_major, record->node,
		it->new_history.config->k > 0
			? " Commits block until enough standbys are connected."
			: "",
		record->from.pgdata);
}

static void conclude(void *state, FILE *plan)
{
	const struct upgrading *it = state;

	impact_show(&it->impact, plan);
}

/* The loss is confirmed first, and "yes" is the last question. */
static enum vouch_error_code confirm(void *state)
{
	struct upgrading *it = state;

	VOUCH_TRY(impact_confirm(&it->impact, it->new_history.call, it->error));
	return vouch__call_confirm(it->new_history.call, "yes", it->error);
}

/* The confirmation may have taken long, and clients went on meanwhile. */
static enum vouch_error_code begin(void *state)
{
	struct upgrading *it = state;

	if (it->is_checking)
		VOUCH_TRY(upgrade_recheck(it));
	it->is_checking = 0;
	return VOUCH_OK;
}

/* An earlier release may have begun the upgrade, and saved no inventory. */
static enum vouch_error_code verify(void *state)
{
	struct upgrading *it = state;
	vouch__call_changed(it->new_history.call, "%s runs on PostgreSQL %u.",
			    it->new_history.config->name, it->major);
	return upgrade_inventory_load(it)
		       ? upgrade_compare(it, &it->impact, &it->job.to)
		       : VOUCH_OK;
}

static const struct vouch_step steps[] = {
	{ .name = "stop",
	  .is_due = upgrade_is_unclaimed,
	  .run = stop,
	  .label = "beginning the upgrade",
	  .text = "Pacemaker stops the database on all nodes." },
	{ .name = "convert",
	  .is_due = convert_is_due,
	  .run = convert_step,
	  .label = "converting the data directory" },
	UPGRADE_STEP_SWITCH,
	NEW_HISTORY_STEP_START,
	NEW_HISTORY_STEP_AWAIT,
	{ 0 },
};

static const struct vouch_procedure procedure = {
	.command = "vouch upgrade-postgresql",
	.steps = steps,
	.runs_hooks = 1,
	.introduce = introduce,
	.conclude = conclude,
	.confirm = confirm,
	.begin = begin,
	.verify = verify,
};

/* --- the command ---------------------------------------------------------- */

/* An unfinished `back` still needs the record of the upgrade. */
static enum vouch_error_code other_claim_check(struct upgrading *it)
{
	const struct vouch_new_history_progress *own =
		&it->new_history.branch.progress;
	const int is_this = own->step == VOUCH_NEW_HISTORY_NONE ||
			    strcmp(own->command, it->command) == 0;
	struct vouch_cluster_grant last;

	VOUCH_TRY(upgrade_last_grant(it, &last));
	if (!upgrade_begins_branch(&last) ||
	    (is_this && strcmp(last.holder, it->new_history.config->node) == 0))
		return VOUCH_OK;
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"a command on %s was interrupted after it had started a new "
		"history (P6-A2). On %s, run: vouch status",
		last.holder, last.holder);
}

static enum vouch_error_code other_one(struct upgrading *it)
{
	if (it->record.phase == VOUCH_UPGRADE_CONVERTING)
		return vouch__error_set(it->error, VOUCH_E_STATE,
					"an earlier upgrade is not complete. "
					"To resume, run on %s: " UPGRADE " %u",
					it->record.node,
					it->record.needs.to_major);
	return vouch__error_set(it->error, VOUCH_E_STATE,
				"the data directory %s is still kept from the "
				"last upgrade. To remove it, run: " UPGRADE
				" accept",
				vouch__upgrade_kept(&it->record)->pgdata);
}

/* From 18 on, pg_upgrade keeps most of the planner's statistics, and the stages
 * would replace them with worse ones. It keeps none of autovacuum's. The
 * vacuumdb in PATH may be the old one, which lacks the option. */
static void analysis_advise(const struct upgrading *it,
			    struct vouch_summary *summary)
{
	if (it->major < 18)
		vouch__summary_say(
			summary, "",
			"Run 'vacuumdb --all --analyze-in-stages', and take "
			"a new backup.");
	else
		vouch__summary_say(
			summary, "",
			"Run '%s/vacuumdb --all --analyze-in-stages "
			"--missing-stats-only', then 'vacuumdb --all "
			"--analyze-only', and take a new backup.",
			it->record.to.bindir);
}

static void done_say(struct upgrading *it, int was_done)
{
	struct vouch_summary *summary = &it->new_history.call->summary;

	vouch__summary_say(summary, "", "%s runs on PostgreSQL %u%s.",
			   it->new_history.config->name, it->major,
			   was_done ? " already" : "");
	if (!was_done)
		new_history_done_say(&it->new_history, summary);
	analysis_advise(it, summary);
	vouch__summary_say(summary, "",
			   "'" UPGRADE
			   " back' returns to PostgreSQL %u. To keep the new "
			   "version and remove the old data, run:",
			   it->record.needs.from_major);
	vouch__summary_type(summary, "", UPGRADE " accept");
}

/* After a dry run or a refusal, the record of the checks is removed again. */
static enum vouch_error_code run(struct upgrading *it)
{
	enum vouch_error_code code = it->record.phase <= VOUCH_UPGRADE_CHECKING
					     ? upgrade_check(it)
					     : VOUCH_OK;
	struct vouch_error why;

	it->new_history.steps.is_confirmed = !it->is_checking;
	if (code == VOUCH_OK)
		code = upgrade_steps_run(it, &procedure);
	if (!it->is_checking)
		return code;
	if (code == VOUCH_OK)
		return upgrade_records_remove(it);
	why = *it->error;
	/* The first error matters, and the next run replaces the record. */
	(void)!upgrade_records_remove(it);
	*it->error = why;
	return code;
}

enum vouch_error_code upgrade_forward(struct upgrading *it)
{
	const int dry_run = it->new_history.call->dry_run,
		  phase = it->record.phase;

	VOUCH_TRY(upgrade_claim_observe(it));
	if (phase == VOUCH_UPGRADE_NEW &&
	    it->record.needs.to_major == it->major && !it->is_claimed) {
		if (it->new_history.is_disabled)
			VOUCH_TRY(other_claim_check(it));
		done_say(it, 1);
		return VOUCH_OK;
	}
	if (phase > VOUCH_UPGRADE_CHECKING &&
	    (dry_run || phase == VOUCH_UPGRADE_BACK ||
	     it->record.needs.to_major != it->major ||
	     strcmp(it->record.node, it->new_history.config->node) != 0))
		return other_one(it);
	it->is_claimed &= phase > VOUCH_UPGRADE_CHECKING;
	if (phase == VOUCH_UPGRADE_CONVERTING)
		VOUCH_TRY(other_claim_check(it));
	/* The old version was not stopped yet, or somebody has restarted it. */
	if (phase == VOUCH_UPGRADE_CONVERTING && !it->is_claimed &&
	    !it->new_history.is_disabled)
		VOUCH_TRY(upgrade_abandon(it));
	VOUCH_TRY(run(it));
	if (!dry_run)
		done_say(it, 0);
	return VOUCH_OK;
}
