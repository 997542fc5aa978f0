/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The two ways to end an upgrade. "back" gives up the commits of the new
 * version (P6-S1), so the operator must accept that loss. "accept" keeps the
 * version that is running, and removes the data of the other version on every
 * node. */
#include "cluster/administration.h"
#include "commands/new_history/upgrading.h"
#include "engines/postgresql/unprivileged.h"

/* --- cancelling an upgrade whose new version never ran -------------------- */

/* The old version needs no claim if it was promoted again, or if the upgrade
 * has neither claimed an epoch nor ended the old directory's incarnation. */
static enum vouch_error_code can_call_off(struct upgrading *it, int *can)
{
	const struct vouch_branch_facts *facts =
		&it->new_history.branch.evidence.branch;
	struct vouch_cluster_grant last;
	enum vouch_error_code code;

	*can = it->record.phase == VOUCH_UPGRADE_CHECKING;
	if (it->record.phase != VOUCH_UPGRADE_CONVERTING)
		return VOUCH_OK;
	code = upgrade_last_grant(it, &last);
	*can = !upgrade_begins_branch(&last) &&
	       (last.epoch > it->record.epoch ||
		facts->directory.incarnation[0] != '\0');
	return code;
}

static int restart_is_due(void *state, char *text)
{
	const struct upgrading *it = state;

	(void)text;
	return it->new_history.is_disabled &&
	       it->record.phase == VOUCH_UPGRADE_CONVERTING;
}

static enum vouch_error_code old_restart(void *state)
{
	VOUCH_TRY(new_history_stop_everywhere(state));
	return new_history_start_everywhere(state);
}

/* Only the node that has begun the upgrade can cancel it. */
static enum vouch_error_code place_check(void *state)
{
	struct upgrading *it = state;
	const struct vouch_evidence *evidence =
		&it->new_history.branch.evidence;

	for (uint32_t i = 0; i < evidence->branch.node_count; i++)
		if (i != evidence->request.candidate &&
		    evidence->nodes[i].online == VOUCH_YES &&
		    evidence->branch.nodes[i].was_upgraded == VOUCH_YES)
			return vouch__error_set(
				it->error, VOUCH_E_STATE,
				"the upgrade was started on %s. On %s, run: %s",
				it->record.node, it->record.node, it->command);
	return VOUCH_OK;
}

static void cancelling(void *state, const struct vouch_step *step)
{
	struct upgrading *it = state;

	(void)step;
	vouch__call_changed(it->new_history.call,
			    "The upgrade has not been cancelled yet.");
}

static const struct vouch_step cancel_steps[] = {
	{ .name = "restart",
	  .is_due = restart_is_due,
	  .run = old_restart,
	  .label = "restarting the old version",
	  .text = "Let Pacemaker start the old version." },
	{ .name = "abandon",
	  .run = upgrade_abandon,
	  .label = "cancelling the upgrade",
	  .text = "Remove the record of the upgrade. Remove the new cluster "
		  "too, unless it may have run." },
	{ 0 },
};

static const struct vouch_procedure cancellation = {
	.command = "vouch upgrade-postgresql back",
	.steps = cancel_steps,
	.runs_hooks = 1,
	.prepare = place_check,
	.changing = cancelling,
};

/* --- going back ----------------------------------------------------------- */

static void newer_name(struct impact *impact, const struct vouch_inventory *now,
		       enum vouch_item_kind kind)
{
	VOUCH_EACH_ITEM (item, now, kind)
		if (impact->before.is_listed[kind] &&
		    !vouch__inventory_find(&impact->before, kind, item->name))
			impact_changes(impact, kind, item->name,
				       "The %s %s was created after the "
				       "upgrade, and will be lost.",
				       vouch__item_kind_noun(kind), item->name);
}

/* The accepted loss confirms these losses, because each is a commit since
 * the upgrade. */
static void losses_name(struct upgrading *it)
{
	static const enum vouch_item_kind kinds[] = {
		VOUCH_ITEM_DATABASE,	 VOUCH_ITEM_TABLESPACE,
		VOUCH_ITEM_EXTENSION,	 VOUCH_ITEM_SLOT,
		VOUCH_ITEM_PUBLICATION,	 VOUCH_ITEM_SUBSCRIPTION,
		VOUCH_ITEM_ORIGIN,	 VOUCH_ITEM_PREPARED,
		VOUCH_ITEM_ROLE_SETTING, VOUCH_ITEM_REPLICATION_ROLE,
	};
	struct impact *impact = &it->impact;
	VOUCH_INVENTORY(now);
	const struct vouch_inventory *old =
		upgrade_inventory_load(it) ? &impact->before : &now;
	struct vouch_error why;

	/* A new version that is broken must not block the way back. */
	if (vouch__inventory_take(&it->job.to, vouch__branch_soon(), &now,
				  &why) != VOUCH_OK)
		impact_warns(impact,
			     "vouch could not list the contents of the new "
			     "cluster: %s.",
			     why.text);
	for (size_t i = 0; i < VOUCH_COUNT(kinds); i++)
		newer_name(impact, &now, kinds[i]);
	VOUCH_EACH_ITEM (item, old, VOUCH_ITEM_SUBSCRIPTION)
		impact_changes(
			impact, VOUCH_ITEM_SUBSCRIPTION, item->name,
			"Subscription %s loses the rows that it has received "
			"since the upgrade. The publisher does not send those "
			"rows again, so you must resynchronize the tables.",
			item->name);
	VOUCH_EACH_ITEM (item, old, VOUCH_ITEM_SLOT)
		impact_warns(impact,
			     "The consumer of replication slot %s may have "
			     "read changes that will be lost, and may skip new "
			     "changes. Resynchronize the consumer.",
			     item->name);
	impact_warns(impact,
		     "The old version uses its old configuration, without the "
		     "changes that you made since the upgrade.");
}

static enum vouch_error_code back_prepare(void *state)
{
	struct upgrading *it = state;

	if (it->is_claimed)
		return VOUCH_OK;
	VOUCH_TRY(upgrade_sites_check(it));
	VOUCH_TRY(vouch__branch_preview(&it->new_history.branch,
					VOUCH_BESIDE_PRIMARY));
	if (!it->new_history.call->ask_afresh && !it->new_history.call->dry_run)
		return vouch__error_set(
			it->error, VOUCH_E_ARGUMENT,
			"going back loses all commits since the upgrade "
			"(P6-S1), so you must confirm it on a terminal. Repeat "
			"the command on a terminal");
	losses_name(it);
	return VOUCH_OK;
}

static void old_loss_describe(const struct upgrading *it, FILE *plan)
{
	const struct vouch_evidence *evidence =
		&it->new_history.branch.evidence;

	(void)fprintf(plan,
		      "Commits from BEFORE the upgrade may be lost as well: "
		      "vouch cannot prove that the old data directory on %s "
		      "has all of them.\n",
		      it->new_history.config->node);
	for (uint32_t i = 0; i < evidence->branch.node_count; i++)
		if (evidence->nodes[i].online != VOUCH_YES &&
		    evidence->branch.nodes[i].keeps != VOUCH_NO)
			(void)fprintf(plan,
				      "%s is offline, and may have those "
				      "commits. If possible, start %s first.\n",
				      evidence->nodes[i].name,
				      evidence->nodes[i].name);
}

static void back_introduce(void *state, FILE *plan)
{
	const struct upgrading *it = state;

	if (it->is_claimed)
		return;
	(void)fprintf(plan,
		      "Going back to PostgreSQL %u loses all commits since the "
		      "upgrade.\n"
		      "Pacemaker stops the database first. You are then asked "
		      "to accept the data loss.\n",
		      it->record.needs.from_major);
	if (vouch__branch_lacks_old(&it->new_history.branch))
		old_loss_describe(it, plan);
}

/* The loss can be measured only when the database is stopped. */
static enum vouch_error_code stop_and_accept(void *state)
{
	struct upgrading *it = state;
	struct new_history *new_history = &it->new_history;
	struct vouch_error why;
	enum vouch_error_code code;

	vouch__call_changed(
		new_history->call,
		"%s is stopped, and is not back on the old version yet.",
		new_history->config->name);
	vouch__place_put(&it->record.to, new_history->config);
	code = new_history_stop_everywhere(new_history);
	vouch__place_put(&it->record.from, new_history->config);
	if (code == VOUCH_OK)
		code = vouch__branch_collect(&new_history->branch);
	if (code == VOUCH_OK)
		code = vouch__branch_preview(&new_history->branch,
					     VOUCH_BEFORE_STOP);
	if (code == VOUCH_OK)
		code = new_history_plan(new_history, it->command, 1);
	if (code == VOUCH_OK)
		code = new_history_loss_find(new_history);
	if (code == VOUCH_OK && new_history->call->terminal)
		new_history_introduce(new_history, new_history->call->terminal);
	if (code == VOUCH_OK)
		code = new_history_loss_accept(new_history);
	why = *it->error;
	if (code != VOUCH_OK && !new_history->is_disabled &&
	    new_history_start_everywhere(new_history) == VOUCH_OK)
		vouch__call_changed(new_history->call,
				    "%s stays on the new version, and "
				    "Pacemaker is restarting it.",
				    new_history->config->name);
	*it->error = why;
	return code;
}

static const struct vouch_step back_steps[] = {
	{ .name = "stop",
	  .is_due = upgrade_is_unclaimed,
	  .run = stop_and_accept,
	  .label = "stopping the new version on all nodes",
	  .text = "Stop the database on all nodes, and measure the data "
		  "loss." },
	UPGRADE_STEP_SWITCH,
	NEW_HISTORY_STEP_START,
	NEW_HISTORY_STEP_AWAIT,
	{ 0 },
};

static const struct vouch_procedure going_back = {
	.command = "vouch upgrade-postgresql back",
	.steps = back_steps,
	.runs_hooks = 1,
	.prepare = back_prepare,
	.introduce = back_introduce,
};

static enum vouch_error_code old_one_check(struct upgrading *it)
{
	struct vouch_branching *branch = &it->new_history.branch;

	if (it->record.phase == VOUCH_UPGRADE_NONE || it->record.is_accepted)
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"there is no old version to go back to");
	branch->upgrade = &it->record;
	VOUCH_TRY(vouch__branch_collect(branch));
	/* Another node's veto may have sent the operator here. */
	if (it->record.phase != VOUCH_UPGRADE_CHECKING)
		VOUCH_TRY(vouch__branch_kept_publish(branch));
	if (branch->evidence.branch.directory.system_id !=
	    it->record.from.system_id)
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"%s no longer contains the old database cluster",
			it->record.from.pgdata);
	if (access(it->record.from.bindir, X_OK) != 0)
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"%s: %m. Reinstall PostgreSQL %u on every node",
			it->record.from.bindir, it->record.needs.from_major);
	return VOUCH_OK;
}

/* The administrator may have edited the old configuration meanwhile. */
static enum vouch_error_code verify(struct upgrading *it)
{
	uint8_t *is_listed = it->impact.before.is_listed;

	if (!upgrade_inventory_load(it))
		return VOUCH_OK;
	vouch__call_changed(
		it->new_history.call, "%s is back on PostgreSQL %u.",
		it->new_history.config->name, it->record.needs.from_major);
	is_listed[VOUCH_ITEM_SETTING] = is_listed[VOUCH_ITEM_FILE_SETTING] = 0;
	is_listed[VOUCH_ITEM_FILE] = is_listed[VOUCH_ITEM_AUTH_RULE] = 0;
	VOUCH_TRY(upgrade_inventory_forget(it));
	return impact_verify(it->new_history.call, &it->impact, &it->job.from,
			     it->error);
}

static void done_say(struct upgrading *it)
{
	struct vouch_summary *summary = &it->new_history.call->summary;

	vouch__summary_say(summary, "", "%s is back on PostgreSQL %u.",
			   it->new_history.config->name,
			   it->record.needs.from_major);
	if (it->record.phase == VOUCH_UPGRADE_BACK) {
		vouch__summary_say(summary, "",
				   "%.200s still contains the data that was "
				   "written since the upgrade. To remove that "
				   "directory on all nodes, run:",
				   it->record.to.pgdata);
		vouch__summary_type(summary, "", UPGRADE " accept");
	}
}

enum vouch_error_code upgrade_back(struct upgrading *it)
{
	struct vouch_steps *steps = &it->new_history.steps;
	int can_cancel = 0;

	VOUCH_TRY(old_one_check(it));
	VOUCH_TRY(upgrade_claim_observe(it));
	if (!it->is_claimed)
		VOUCH_TRY(can_call_off(it, &can_cancel));
	steps->impact = &it->impact;
	steps->is_confirmed = it->is_claimed || can_cancel;
	steps->is_always_shown = !steps->is_confirmed;
	if (can_cancel)
		VOUCH_TRY(vouch__steps_run(steps, &cancellation, it));
	else if (it->is_claimed || it->record.phase != VOUCH_UPGRADE_BACK)
		VOUCH_TRY(upgrade_steps_run(it, &going_back));
	if (it->new_history.call->dry_run)
		return VOUCH_OK;
	VOUCH_TRY(verify(it));
	done_say(it);
	return VOUCH_OK;
}

/* --- accepting ------------------------------------------------------------ */

/* An interrupted upgrade, or an older CIB, may have left the resource with the
 * directory that would be removed. No server could start afterwards. */
static enum vouch_error_code parameter_check(struct upgrading *it)
{
	VOUCH_LOCAL(struct vouch_site, site);
	const struct vouch_context *context = &it->new_history.context;
	const char *used = vouch__upgrade_used(&it->record)->pgdata;
	char argument[16] = "back";

	VOUCH_TRY(context->cluster_ops->site_observe(
		context->cluster, vouch__branch_soon(), site, it->error));
	VOUCH_EACH (database, site->databases, site->database_count)
		if (strcmp(database->name, it->new_history.config->name) == 0 &&
		    strcmp(database->pgdata, used) == 0)
			return VOUCH_OK;
	if (it->record.phase == VOUCH_UPGRADE_NEW)
		VOUCH_PRINT(argument, "%u", it->record.needs.to_major);
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"the resource's parameter pgdata is not %.200s, the data "
		"directory that stays (P6-S1). To restore the resource's "
		"parameters, run on %s: " UPGRADE " %s",
		used, it->record.node, argument);
}

/* Only a promotion proves that the version that stays has every commit. Under
 * an older CIB, standbys of the abandoned version may be running instead. */
static enum vouch_error_code primary_check(struct upgrading *it)
{
	VOUCH_EACH (node, it->new_history.branch.evidence.nodes,
		    it->new_history.config->member_count)
		if (node->probe.in_recovery == VOUCH_NO)
			return VOUCH_OK;
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"no node is the primary, so %.200s may have commits that the "
		"running version lacks (P6-S1). To see why there is no "
		"primary, run: vouch status",
		vouch__upgrade_kept(&it->record)->pgdata);
}

/* Returns true if the old version has written WAL after its conversion. */
static int has_old_run(const struct upgrading *it)
{
	struct vouch_branch_directory old;

	vouch__collect_directory(it->new_history.context.engine, &it->job.from,
				 &old);
	return it->record.phase == VOUCH_UPGRADE_NEW &&
	       it->record.old_end != 0 && old.end_lsn > it->record.old_end;
}

static void accept_introduce(void *state, FILE *plan)
{
	const struct upgrading *it = state;

	if (has_old_run(it))
		(void)fprintf(
			plan,
			"The old version has run on %s since the upgrade, "
			"and may have commits that the new version "
			"lacks.\n",
			it->new_history.config->node);
	(void)fprintf(plan,
		      "The database cluster in %s will be removed on "
		      "every node, including its WAL and its "
		      "tablespace directories. This cannot be undone.\n"
		      "%s\n",
		      vouch__upgrade_kept(&it->record)->pgdata,
		      it->record.phase == VOUCH_UPGRADE_BACK
			      ? "Its configuration files and the "
				"unchanged copies of your files are "
				"also removed. Other files are kept."
			      : "Your own files and the server logs in "
				"that directory are kept.");
}

static enum vouch_error_code acceptance_record(void *state)
{
	struct upgrading *it = state;

	vouch__call_changed(it->new_history.call,
			    "%.200s has not been removed on every node yet.",
			    vouch__upgrade_kept(&it->record)->pgdata);
	it->record.is_accepted = 1;
	return upgrade_ask(it);
}

static enum vouch_error_code kept_remove(void *state)
{
	struct upgrading *it = state;

	return vouch__upgrade_kept_remove(&it->new_history.context, &it->record,
					  it->new_history.branch.work,
					  it->error);
}

static const struct vouch_step accept_steps[] = {
	{ .name = "accept",
	  .run = acceptance_record,
	  .label = "recording the acceptance",
	  .text = "Ask the other nodes to remove that cluster." },
	{ .name = "remove",
	  .run = kept_remove,
	  .label = "removing the cluster on this node",
	  .text = "Remove that cluster on this node." },
	{ .name = "await",
	  .run = upgrade_answers_await,
	  .label = "removing the cluster on the other nodes",
	  .text = "Wait for the other nodes.",
	  .only_waits = 1 },
	{ .name = "finish",
	  .run = upgrade_records_remove,
	  .label = "removing the record of the upgrade",
	  .text = "Remove the record of the upgrade." },
	{ 0 },
};

static const struct vouch_procedure acceptance = {
	.steps = accept_steps,
	.introduce = accept_introduce,
};

/* After a revert, no restore needs the WAL of the removed cluster. */
static void unarchived_name(struct upgrading *it)
{
	VOUCH_LOCAL(struct vouch_config, old);
	struct vouch_archive_gap gap;

	*old = *it->new_history.config;
	vouch__place_put(vouch__upgrade_kept(&it->record), old);
	vouch__pg_gap_observe(old, NULL, it->new_history.branch.work, &gap);
	if (gap.set_aside == 0 || it->record.phase == VOUCH_UPGRADE_BACK)
		return;
	it->new_history.steps.impact = &it->impact;
	impact_destroys(
		&it->impact, VOUCH_ITEM_UNARCHIVED, NULL,
		"%" PRIu64
		" WAL segments of the old version are not archived, and are "
		"removed. No earlier backup can be recovered past them.",
		gap.set_aside);
}

enum vouch_error_code upgrade_accept(struct upgrading *it)
{
	const char *kept = vouch__upgrade_kept(&it->record)->pgdata;
	struct new_history *new_history = &it->new_history;
	enum vouch_error_code code;

	if (it->record.phase == VOUCH_UPGRADE_NONE) {
		vouch__summary_say(
			&new_history->call->summary, "",
			"Nothing was changed: there is no upgrade to accept.");
		return VOUCH_OK;
	}
	if (it->record.phase < VOUCH_UPGRADE_NEW)
		return vouch__error_set(it->error, VOUCH_E_STATE,
					"the upgrade is not complete. To "
					"resume, run on %s: " UPGRADE " %u",
					it->record.node,
					it->record.needs.to_major);
	code = parameter_check(it);
	if (code == VOUCH_OK)
		code = vouch__branch_collect(&new_history->branch);
	if (code == VOUCH_OK)
		code = upgrade_members_check(
			it, vouch__upgrade_used(&it->record)->system_id);
	if (code == VOUCH_OK)
		code = primary_check(it);
	unarchived_name(it);
	new_history->steps.is_confirmed = it->record.is_accepted;
	if (code == VOUCH_OK)
		code = vouch__steps_run(&new_history->steps, &acceptance, it);
	if (code != VOUCH_OK)
		return new_history->call->has_changed
			       ? new_history_again(new_history, it->command)
			       : code;
	if (!new_history->call->dry_run)
		vouch__summary_say(&new_history->call->summary, "",
				   "%s keeps its current version. The data in "
				   "%.240s was removed on every node.",
				   new_history->config->name, kept);
	return VOUCH_OK;
}
