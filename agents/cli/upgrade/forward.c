/* SPDX-License-Identifier: GPL-2.0-or-later */
/* To the new version. Nothing acknowledged is lost: the last primary's
 * directory is converted, and nobody was promoted since it was stopped (P6-S1).
 */
#include <string.h>

#include "agents/cli/upgrade/upgrading.h"
#include "kernel/rules.h"
#include "records/incarnation.h"

/* A new database that was ever on record as the present one may have commits.
 */
static enum vouch_error_code converted_remove(struct upgrading *it)
{
	static struct vouch_new_history history;
	const uint64_t system_id = it->record.to.system_id;
	enum vouch_error_code code = vouch__new_history_read(
		&it->anew->context, &history, it->error);

	if (code != VOUCH_OK || system_id == 0 ||
	    history.system_id == system_id)
		return code;
	return it->ops->remove(&it->job.to, system_id, it->job.from.pgdata,
			       it->anew->work, it->error);
}

enum vouch_error_code upgrade_abandon(struct upgrading *it)
{
	enum vouch_error_code code = converted_remove(it);

	if (code == VOUCH_OK)
		code = it->ops->tidy(&it->job, it->error);
	if (code == VOUCH_OK)
		code = upgrade_inventory_forget(it);
	return code == VOUCH_OK ? upgrade_records_remove(it) : code;
}

static enum vouch_error_code last_primary_check(struct upgrading *it)
{
	const struct vouch_evidence *evidence = &it->anew->evidence;
	enum vouch_error_code code = anew_look(it->anew);

	if (code == VOUCH_OK &&
	    vouch__last_epoch(evidence, vouch__newest_epoch(evidence) + 1) !=
		    it->record.epoch)
		return vouch__error_set(
			it->error, VOUCH_E_CONFLICT,
			"there was a promotion since the checks (P6-S1)");
	return code;
}

/* Of the old directory as it is now. */
static int is_converted(struct upgrading *it)
{
	const struct vouch_engine *engine = it->anew->context.engine;
	struct vouch_directory *directory = &it->anew->directory;

	return engine->directory_observe(&it->job.to, directory, it->error) ==
		       VOUCH_OK &&
	       directory->system_id == it->record.to.system_id &&
	       engine->directory_observe(&it->job.from, directory, it->error) ==
		       VOUCH_OK &&
	       directory->log_end == it->record.old_end;
}

static enum vouch_error_code convert(struct upgrading *it)
{
	struct anew *anew = it->anew;
	const struct vouch_engine *engine = anew->context.engine;
	enum vouch_error_code code = engine->directory_observe(
		&it->job.from, &anew->directory, it->error);

	if (code == VOUCH_OK &&
	    vouch__incarnation_goes_on(&it->job.from, &anew->directory) !=
		    VOUCH_YES)
		return vouch__error_set(
			it->error, VOUCH_E_CONFLICT,
			"%s is not as the primary left it (P6-S1)",
			it->job.from.pgdata);
	if (code == VOUCH_OK)
		code = converted_remove(it);
	if (code == VOUCH_OK)
		code = upgrade_convert(it);
	if (code == VOUCH_OK)
		code = engine->directory_observe(&it->job.from,
						 &anew->directory, it->error);
	it->record.old_end = anew->directory.log_end;
	if (code == VOUCH_OK)
		code = vouch__upgrade_write(&anew->context, &it->record,
					    it->error);
	return code == VOUCH_OK ? it->ops->install(&it->job, it->error) : code;
}

/* The old version runs again, and the error stays what it is. */
static enum vouch_error_code fall_back(struct upgrading *it)
{
	const struct vouch_error why = *it->error;

	if (anew_stop_everywhere(it->anew) == VOUCH_OK &&
	    anew_start_everywhere(it->anew) == VOUCH_OK &&
	    converted_remove(it) == VOUCH_OK &&
	    upgrade_inventory_forget(it) == VOUCH_OK &&
	    upgrade_records_remove(it) == VOUCH_OK)
		answer_changed(it->anew->cli,
			       "%s was not upgraded, and Pacemaker starts "
			       "PostgreSQL %u again.",
			       it->anew->config->name,
			       it->record.needs.from_major);
	*it->error = why;
	return why.code;
}

static enum vouch_error_code stop_and_convert(struct upgrading *it)
{
	struct anew *anew = it->anew;
	enum vouch_error_code code;

	it->record.phase = VOUCH_UPGRADE_CONVERTING;
	code = vouch__upgrade_write(&anew->context, &it->record, it->error);
	if (code != VOUCH_OK)
		return code;
	answer_changed(anew->cli,
		       "The upgrade is not complete, and %s is stopped.",
		       anew->config->name);
	anew_tell(anew, "Pacemaker stops the old version on all nodes");
	if (anew_stop_everywhere(anew) != VOUCH_OK ||
	    anew_lock(anew) != VOUCH_OK)
		return anew_again(anew, it->command);
	code = last_primary_check(it);
	/* The epoch is fixed here: a promotion during the conversion ends the
	 * claim. */
	if (code == VOUCH_OK)
		code = anew_plan(anew, it->command, 1);
	/* restore_command would lead the servers to an archived timeline. */
	if (anew->progress.old_timeline < it->record.needs.timeline)
		anew->progress.old_timeline = it->record.needs.timeline;
	if (code == VOUCH_OK && !is_converted(it))
		code = convert(it);
	return code == VOUCH_OK ? code : fall_back(it);
}

static void done_tell(struct upgrading *it, int was_done)
{
	struct vouch_summary summary;

	answer_begin(&summary);
	vouch__summary_say(&summary, "", "%s runs on PostgreSQL %u%s.",
			   it->anew->config->name, it->major,
			   was_done ? " already" : "");
	if (!was_done)
		anew_done_say(it->anew, &summary);
	vouch__summary_say(&summary, "",
			   "Run 'vacuumdb --all --analyze-in-stages', and take "
			   "a new backup.");
	vouch__summary_say(
		&summary, "",
		"'" UPGRADE
		" back' returns to PostgreSQL %u. When you are content, type:",
		it->record.needs.from_major);
	vouch__summary_type(&summary, "", UPGRADE " accept");
	answer_done_write(&summary);
}

/* An earlier release may have begun the upgrade, and saved no inventory. */
static enum vouch_error_code verify(struct upgrading *it)
{
	answer_changed(it->anew->cli, "%s runs on PostgreSQL %u.",
		       it->anew->config->name, it->major);
	return upgrade_inventory_load(it)
		       ? upgrade_compare(it, &it->impact, &it->job.to)
		       : VOUCH_OK;
}

static enum vouch_error_code other_one(struct upgrading *it)
{
	if (it->record.phase == VOUCH_UPGRADE_CONVERTING)
		return vouch__error_set(it->error, VOUCH_E_STATE,
					"an upgrade is not complete. To go on "
					"with it, type on %s: " UPGRADE " %u",
					it->record.node,
					it->record.needs.to_major);
	return vouch__error_set(it->error, VOUCH_E_STATE,
				"the last upgrade still keeps %s. To remove "
				"that, type: " UPGRADE " accept",
				vouch__upgrade_kept(&it->record)->pgdata);
}

enum vouch_error_code upgrade_forward(struct upgrading *it)
{
	const int dry_run = it->anew->cli->dry_run, phase = it->record.phase;
	int is_claimed;
	enum vouch_error_code code = upgrade_is_claimed(it, &is_claimed);

	if (code != VOUCH_OK)
		return code;
	if (phase == VOUCH_UPGRADE_NEW &&
	    it->record.needs.to_major == it->major && !is_claimed) {
		done_tell(it, 1);
		return VOUCH_OK;
	}
	if (phase > VOUCH_UPGRADE_CHECKING &&
	    (dry_run || phase == VOUCH_UPGRADE_BACK ||
	     it->record.needs.to_major != it->major ||
	     strcmp(it->record.node, it->anew->config->node) != 0))
		return other_one(it);
	is_claimed &= phase > VOUCH_UPGRADE_CHECKING;
	/* The old version was not stopped yet, or somebody has started it
	 * again. */
	if (phase == VOUCH_UPGRADE_CONVERTING && !is_claimed &&
	    !it->is_disabled)
		code = upgrade_abandon(it);
	if (code == VOUCH_OK && it->record.phase <= VOUCH_UPGRADE_CHECKING)
		code = upgrade_check(it);
	if (code != VOUCH_OK || dry_run)
		return code;
	if (!is_claimed)
		code = stop_and_convert(it);
	if (code == VOUCH_OK)
		code = upgrade_switch(it, VOUCH_UPGRADE_NEW);
	if (code == VOUCH_OK)
		code = verify(it);
	if (code == VOUCH_OK)
		done_tell(it, 0);
	return code;
}
