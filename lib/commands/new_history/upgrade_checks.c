/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The checks of an upgrade. The first ones run while the database serves its
 * clients. The others surround pg_upgrade, with both servers isolated, so that
 * no client, worker or archiver can use them. Those read everything from the
 * old cluster after its stop, so an interrupted conversion starts over.
 */
#include "commands/new_history/upgrading.h"
#include "engines/postgresql/unprivileged.h"

/* --- before the stop ------------------------------------------------------ */

/* The primary alone is sure to have every commit (P6-S1). */
static enum vouch_error_code primary_check(struct upgrading *it)
{
	const struct vouch_evidence *evidence =
		&it->new_history.branch.evidence;

	for (uint32_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		if (node->probe.in_recovery != VOUCH_NO ||
		    node->probe.incarnation[0] == '\0')
			continue;
		if (i != evidence->request.candidate)
			return vouch__error_set(
				it->error, VOUCH_E_STATE,
				"the upgrade must be started on the primary. "
				"On %s, run: %s",
				node->name, it->command);
		it->record.epoch = node->probe.epoch;
		it->record.from.system_id = node->probe.system_id;
		return upgrade_members_check(it, node->probe.system_id);
	}
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"the upgrade must be started on the primary, but there is no "
		"primary. To see why, run: vouch status");
}

static void place_take(const struct vouch_config *config,
		       struct vouch_version_place *place)
{
	memcpy(place->pgdata, config->pgdata, VOUCH_PATH_SIZE);
	memcpy(place->bindir, config->bindir, VOUCH_PATH_SIZE);
	memcpy(place->config_file, config->config_file, VOUCH_PATH_SIZE);
}

static enum vouch_error_code plan(struct upgrading *it)
{
	const struct vouch_config *config = it->new_history.config;
	char usual[VOUCH_PATH_SIZE];
	enum vouch_error_code code;

	VOUCH_TRY(VOUCH_BUILD(usual, it->error, "%s/%s", VOUCH_STATEDIR,
			      config->name));
	/* With another state_dir, no agent remembers its last start, and none
	 * accepts an empty directory. */
	if (strcmp(config->state_dir, usual) != 0)
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"this command does not support a custom state_dir. To "
			"upgrade manually, see major-upgrade.md in the manual");
	it->job.from = it->job.to = *config;
	it->job.needs = (struct vouch_upgrade_needs){ .to_major = it->major };
	code = vouch__pg_upgrade_plan(&it->job, it->error);
	if (code == VOUCH_OK)
		code = vouch__pg_carry_check(config, it->job.deadline,
					     it->error);
	if (code == VOUCH_OK)
		code = vouch__pg_archived_timeline(config, it->job.deadline,
						   &it->job.needs.timeline,
						   it->error);
	place_take(&it->job.from, &it->record.from);
	place_take(&it->job.to, &it->record.to);
	it->record.needs = it->job.needs;
	it->record.phase = VOUCH_UPGRADE_CHECKING;
	return code;
}

static enum vouch_error_code impact_find(struct upgrading *it)
{
	enum vouch_error_code code =
		impact_begin(&it->impact, &it->job.from, it->error);

	if (code == VOUCH_OK)
		code = upgrade_changes_check(it);
	if (code == VOUCH_OK)
		code = upgrade_standby_slots_name(it);
	if (code == VOUCH_OK)
		code = upgrade_slots_survey(it, 0);
	upgrade_changes_name(it, &it->impact);
	return code;
}

enum vouch_error_code upgrade_check(struct upgrading *it)
{
	enum vouch_error_code code =
		vouch__branch_collect(&it->new_history.branch);

	memset(&it->record, 0, sizeof(it->record));
	VOUCH_TRY(code);
	VOUCH_TRY(primary_check(it));
	VOUCH_TRY(vouch__branch_preview(&it->new_history.branch,
					VOUCH_BEFORE_STOP));
	VOUCH_TRY(plan(it));
	VOUCH_TRY(vouch__pg_upgrade_node_check(&it->job, it->error));
	it->is_checking = 1;
	VOUCH_TRY(upgrade_ask(it));
	VOUCH_TRY(vouch__pg_upgrade_rehearse(&it->job, it->error));
	VOUCH_TRY(upgrade_answers_await(it));
	return impact_find(it);
}

enum vouch_error_code upgrade_recheck(struct upgrading *it)
{
	VOUCH_TRY(vouch__pg_carry_check(&it->job.from, it->job.deadline,
					it->error));
	VOUCH_TRY(impact_begin(&it->impact, &it->job.from, it->error));
	VOUCH_TRY(upgrade_slots_survey(it, 1));
	return upgrade_inventory_save(it);
}

/* --- around pg_upgrade ---------------------------------------------------- */

struct conversion {
	struct upgrading *it;
	struct impact impact;
	struct vouch_inventory carry;
};

static enum vouch_error_code old_read(const struct vouch_config *old,
				      void *data, struct vouch_error *error)
{
	struct conversion *work = data;
	const struct vouch_deadline deadline = work->it->job.deadline;

	VOUCH_TRY(vouch__pg_carry_check(old, deadline, error));
	VOUCH_TRY(impact_begin(&work->impact, old, error));
	VOUCH_TRY(vouch__pg_carry_read(old, deadline, &work->carry, error));
	return upgrade_slots_check(work->it, old, &work->impact.before);
}

static enum vouch_error_code new_complete(const struct vouch_config *new,
					  void *data, struct vouch_error *error)
{
	struct conversion *work = data;
	const struct vouch_deadline deadline = work->it->job.deadline;
	enum vouch_error_code code =
		vouch__pg_catalogs_amcheck(new, deadline, error);

	if (code == VOUCH_OK)
		code = vouch__pg_carry_write(new, deadline, &work->carry,
					     error);
	if (code == VOUCH_OK)
		code = upgrade_compare(work->it, &work->impact, new);
	if (code == VOUCH_E_CONFLICT)
		vouch__error_set(error, code,
				 "the new cluster differs from the old cluster "
				 "in ways that the plan did not list");
	return code;
}

static enum vouch_error_code old_visit(struct conversion *work)
{
	struct upgrading *it = work->it;
	/* The check of a slot needs a free one, and waits for no standby. */
	const char *const settings[] = {
		"--max_slot_wal_keep_size=-1", "--max_replication_slots=1024",
		it->job.needs.from_major >= 17 ? "--synchronized_standby_slots="
					       : NULL,
		NULL
	};

	VOUCH_TRY(vouch__pg_upgrade_archive_complete(&it->job, settings,
						     it->error));
	vouch__call_progress(it->new_history.call,
			     "reading subscriptions and replication slots");
	return vouch__pg_isolated_run(&it->job.from, settings, VOUCH_WAL_WAITS,
				      it->job.deadline, old_read, work,
				      it->error);
}

static enum vouch_error_code new_visit(struct conversion *work)
{
	struct upgrading *it = work->it;
	VOUCH_LOCAL(struct vouch_config, draft);
	struct vouch_error ignored;
	enum vouch_error_code code;

	vouch__call_progress(it->new_history.call, "checking the new cluster");
	code = vouch__pg_upgrade_draft_of(&it->job, draft, it->error);
	if (code == VOUCH_OK)
		code = vouch__pg_isolated_run(
			draft,
			VOUCH_LIST("--archive_mode=off",
				   "--logging_collector=off"),
			VOUCH_WAL_WAITS, it->job.deadline, new_complete, work,
			it->error);
	if (code != VOUCH_OK &&
	    vouch__pg_upgrade_tidy(&it->job, &ignored) != VOUCH_OK)
		vouch__call_progress(it->new_history.call, "%s", ignored.text);
	return code;
}

enum vouch_error_code upgrade_convert(struct upgrading *it)
{
	struct conversion work = { .it = it };
	enum vouch_error_code code = old_visit(&work);

	if (code == VOUCH_OK)
		code = vouch__pg_upgrade_convert(
			&it->job, &it->record.to.system_id, it->error);
	if (code == VOUCH_OK)
		code = new_visit(&work);
	vouch__inventory_free(&work.carry);
	impact_free(&work.impact);
	return code;
}
