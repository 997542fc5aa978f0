/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* vouch accept-loss continues with the data that this node has, and vouch
 * bootstrap with a data directory that an operator put in place (P6-A3). Both
 * take the same steps. */
#include "commands/new_history/new_history.h"
#include "commands/data_loss.h"
#include "diagnosis/sites/site_view.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/incarnation.h"
#include "standby/rejoin.h"
#include "storage/state_file.h"

#define COMMAND VOUCH_NEW_HISTORY_STORED_COMMAND

enum { OTHER_SITE_MS = 5000 };

/* --- the checks ----------------------------------------------------------- */

/* Refuses the planned or interrupted attempt if it is the other command's. */
static enum vouch_error_code choice_check(struct new_history *it,
					  const char *chosen, int is_resumed)
{
	const struct vouch_new_history_progress *progress =
		&it->branch.progress;
	const char *right = vouch__new_history_progress_command(progress);

	if (strcmp(chosen, right) == 0)
		return VOUCH_OK;
	if (is_resumed)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"a different command was interrupted on this node. To "
			"resume, run on %s: %s",
			it->config->node, right);
	if (progress->history.discards)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"the data directory on %s is not the one that vouch "
			"last used there, so vouch treats it as a restored "
			"backup. To make it the primary and DISCARD the data "
			"on the other nodes, run on %s: %s",
			it->config->node, it->config->node, right);
	return vouch__error_set(
		&it->error, VOUCH_E_STATE,
		"%s has its own data directory, not a restored backup. To "
		"restore a backup, first disable the resource and replace the "
		"data directory. To continue with the existing data and accept "
		"data loss, run on %s: %s",
		it->config->node, it->config->node, right);
}

/* A server that was started manually on this node, while the resource is
 * disabled, is no primary. */
static enum vouch_error_code primary_check(struct new_history *it,
					   const char *chosen)
{
	for (uint32_t i = 0; i < it->branch.evidence.node_count; i++) {
		const struct vouch_node *node = &it->branch.evidence.nodes[i];

		if (node->probe.in_recovery != VOUCH_NO ||
		    (i == it->branch.evidence.request.candidate &&
		     it->is_disabled && !node->probe.incarnation[0]))
			continue;
		vouch__call_unchanged(it->call, "%s is the primary.",
				      node->name);
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"a new history cannot begin while a primary is running "
			"(P6-A1). %sTo see the state of the cluster, run: "
			"vouch status",
			chosen && strcmp(chosen, "vouch accept-loss") == 0
				? "There is no data loss to accept. "
				: "To restore a backup, first disable the "
				  "resource. ");
	}
	return VOUCH_OK;
}

/* Checks a data directory without a server of the agent. Sets is_replaced if
 * an operator has put the directory in place. */
static enum vouch_error_code directory_check(struct new_history *it,
					     int *is_replaced)
{
	VOUCH_LOCAL(struct vouch_new_history, history);
	const struct vouch_config *config = it->config;
	struct vouch_error why = { 0 };

	VOUCH_TRY(vouch__new_history_read(&it->context, history, &it->error));
	if (vouch__rejoin_swap_read(config, NULL) == VOUCH_YES)
		return vouch__error_set(&it->error, VOUCH_E_STATE,
					"a rejoin was interrupted after it had "
					"completed the new data directory. To "
					"finish it, run on %s: vouch rejoin",
					config->node);
	if (it->context.engine->version_check(config, &why) != VOUCH_OK)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"this node has no usable data directory: %.300s. Use "
			"this command on the node whose data you want to keep",
			why.text);
	if (vouch__rejoin_was_cut_off(config) != VOUCH_NO)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"an interrupted rejoin left the data directory on %s "
			"incomplete (P6-F2). If you have restored a complete "
			"backup there since, run on this node: rm %s/rejoin",
			config->node, config->state_dir);
	if (!it->is_disabled &&
	    vouch__state_is_there(config, VOUCH_FILE_REJOIN_AWAY) != VOUCH_NO)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"a rejoin has stopped PostgreSQL on %s, and the old "
			"data directory is intact. Without a primary, a rejoin "
			"gives up within a minute, and the server starts. If "
			"the rejoin was killed, run on %s: vouch rejoin",
			config->node, config->node);
	if (!it->is_disabled)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"no standby is responding on %s. To use the data "
			"directory of this node anyway, the resource must be "
			"disabled. To disable it, run: crm_resource --resource "
			"%s --meta --set-parameter target-role "
			"--parameter-value Stopped",
			config->node, config->name);
	/* A backup has no WAL before it is recovered. */
	*is_replaced =
		it->context.engine->directory_observe(config, &it->directory,
						      &why) != VOUCH_OK ||
		vouch__incarnation_goes_on(config, &it->directory) == VOUCH_NO;
	if (*is_replaced || vouch__new_history_leaves(history, &it->directory))
		return VOUCH_OK;
	return vouch__error_set(
		&it->error, VOUCH_E_STATE,
		"the data directory on %s was not replaced (P6-S1). If you "
		"restored a backup on another node, use 'vouch bootstrap' "
		"there. To see how to start the database, run: vouch status",
		config->node);
}

static enum vouch_error_code loss_prepare(struct new_history *it)
{
	it->branch.kind = VOUCH_KIND_ACCEPTED_LOSS;
	VOUCH_TRY(vouch__branch_collect(&it->branch));
	VOUCH_TRY(vouch__branch_need_check(&it->branch));
	return vouch__branch_preview(&it->branch, VOUCH_BEFORE_STOP);
}

/* A standby of the agent makes the attempt an accepted loss. Any other data
 * makes it a restore. */
static enum vouch_error_code prepare(struct new_history *it, const char *chosen)
{
	const struct vouch_evidence *evidence = &it->branch.evidence;
	const struct vouch_probe *own;
	int is_replaced = 0;

	it->branch.kind = VOUCH_KIND_RESTORE;
	VOUCH_TRY(vouch__branch_collect(&it->branch));
	VOUCH_TRY(primary_check(it, chosen));
	own = &evidence->nodes[evidence->request.candidate].probe;
	/* Rule 697 would not say why the directory could not be checked. */
	if (own->condition != VOUCH_PRESENT &&
	    (evidence->claim.unchecked == VOUCH_YES ||
	     vouch__rejoin_was_cut_off(it->config) != VOUCH_NO))
		VOUCH_TRY(directory_check(it, &is_replaced));
	VOUCH_TRY(vouch__branch_preview(&it->branch, VOUCH_BEFORE_STOP));
	if (own->condition == VOUCH_PRESENT && own->incarnation[0] != '\0')
		VOUCH_TRY(loss_prepare(it));
	else if (own->in_recovery == VOUCH_YES)
		return vouch__error_set(
			&it->error, VOUCH_E_STATE,
			"the server that was started manually on %s is still "
			"in recovery. When it has reached your recovery "
			"target, run on this node: runuser -u %s -- psql -c "
			"'SELECT pg_promote()'",
			it->config->node, it->config->system_user);
	else
		VOUCH_TRY(directory_check(it, &is_replaced));
	VOUCH_TRY(new_history_plan(it, COMMAND, is_replaced));
	VOUCH_TRY(choice_check(it, chosen, 0));
	return new_history_loss_find(it);
}

/* Returns true if the interrupted attempt is still the case that the
 * operator has accepted. */
static int is_to_go_on(struct new_history *it)
{
	if (it->branch.progress.step == VOUCH_NEW_HISTORY_NONE ||
	    (it->branch.progress.step == VOUCH_NEW_HISTORY_AGREED &&
	     !it->is_disabled))
		return 0;
	if (it->branch.progress.step == VOUCH_NEW_HISTORY_RECORDED &&
	    new_history_primary_check(it) != VOUCH_OK &&
	    vouch__new_history_claim_check(&it->context, &it->branch.progress,
					   vouch__branch_soon(),
					   VOUCH_IGNORED) == VOUCH_CLAIM_OVER)
		return 0;
	return it->context.engine->directory_observe(
		       it->config, &it->directory, VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__incarnation_goes_on(it->config, &it->directory) ==
		       VOUCH_YES;
}

/* A power failure can cost a recorded history its witnesses. Waiting for its
 * promotion is then futile, and the loss must be accepted again. */
static int is_vetoed_again(struct new_history *it)
{
	const struct vouch_evidence *evidence = &it->branch.evidence;
	const enum vouch_claim_kind kind = it->branch.kind;
	const int is_vetoed =
		it->branch.progress.step == VOUCH_NEW_HISTORY_RECORDED &&
		!it->is_disabled && loss_prepare(it) == VOUCH_OK &&
		evidence->nodes[evidence->request.candidate]
				.probe.in_recovery == VOUCH_YES &&
		evidence->nodes[evidence->request.candidate]
				.operations.in_flight == VOUCH_NO;

	it->branch.kind = kind;
	return is_vetoed;
}

/* --- the steps ------------------------------------------------------------ */

/* Rule 744 compares only the nodes of this site. */
static void other_site_compare(const struct new_history *it, FILE *plan)
{
	VOUCH_LOCAL(struct site_view, view);
	uint32_t best;

	if (site_view_begin(it->config, view, VOUCH_IGNORED) != VOUCH_OK)
		return;
	site_view_ask(view, view->own_count, view->both.member_count,
		      vouch__deadline_in(OTHER_SITE_MS));
	best = site_furthest(view, 1);
	if (best == view->both.member_count ||
	    view->answers[best].position <= it->branch.progress.loss.lsn)
		return;
	(void)fprintf(plan,
		      "%s at site %s has MORE WAL than %s, and this command "
		      "gives that WAL up. To lose less data, power off the "
		      "nodes of site %s instead. Then, on %s, run: vouch site "
		      "lost %s\n",
		      view->both.members[best].name, view->sites.other,
		      it->config->node, view->sites.own,
		      view->both.members[best].name, view->sites.own);
}

/* Names the nodes' WAL that a restore cannot reach, or promises to reach it. A
 * clean shutdown of the last primary shows where all WAL ends. */
static void unarchived_describe(struct new_history *it, FILE *plan)
{
	const struct vouch_evidence *evidence = &it->branch.evidence;
	const struct vouch_loss *loss = &it->branch.progress.loss;
	const struct vouch_seal *seal = &evidence->seal;
	const int is_sealed = seal->condition == VOUCH_PRESENT &&
			      seal->unbroken == VOUCH_YES &&
			      seal->epoch == loss->epoch;
	struct vouch_stretch wal = { 0 };
	char segment[VOUCH_PG_SEGMENT_NAME_SIZE] = "";
	const char *furthest = loss->lost;

	if (is_sealed)
		wal = (struct vouch_stretch){ seal->timeline, 0,
					      seal->record_lsn };
	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		const struct vouch_stopped *at = &node->stopped;

		if (is_sealed || at->condition != VOUCH_PRESENT ||
		    at->timeline < wal.timeline ||
		    (at->timeline == wal.timeline && at->end_lsn <= wal.end))
			continue;
		wal = (struct vouch_stretch){ at->timeline, 0, at->end_lsn };
		furthest = node->name;
	}
	if (vouch__pg_file_is_missing(it->config, "recovery.signal"))
		(void)fputs("The data directory has no recovery.signal, so NO "
			    "WAL is fetched from the archive.\n",
			    plan);
	if (wal.end == 0 || vouch__pg_recovery_finds(it->config, &wal, segment))
		it->branch.promised = wal;
	else
		(void)fprintf(
			plan,
			"The WAL of %s ends in segment %s, which is NOT "
			"ARCHIVED, or which restore_command cannot fetch. "
			"The restore would lack the last commits.\n",
			furthest, segment);
	if (!is_sealed)
		(void)fprintf(plan,
			      "No clean shutdown of the last primary %s is "
			      "recorded, so that node may have unarchived WAL "
			      "that no other node has.\n",
			      loss->lost);
	if (!is_sealed || it->branch.promised.end == 0)
		(void)fprintf(
			plan,
			"To replay and archive that WAL, first copy it "
			"into %s/pg_wal. See \"Add the unarchived WAL\" in "
			"restore-from-backup.md.\n",
			it->config->pgdata);
}

static void introduce(void *state, FILE *plan)
{
	struct new_history *it = state;
	const struct vouch_loss *loss = &it->branch.progress.loss;

	new_history_introduce(state, plan);
	if (it->branch.progress.history.discards && !it->steps.is_confirmed)
		unarchived_describe(it, plan);
	if (it->branch.kind != VOUCH_KIND_ACCEPTED_LOSS ||
	    it->steps.is_confirmed)
		return;
	other_site_compare(it, plan);
	if (vouch__pg_archive_may_continue(it->config, loss->timeline,
					   loss->lsn))
		(void)fprintf(plan,
			      "The WAL archive may have MORE WAL than %s, and "
			      "this command gives that WAL up. "
			      "To lose less data, check restore_command, and "
			      "wait until %s has restored that WAL.\n",
			      loss->node, loss->node);
}

static void conclude(void *state, FILE *plan)
{
	const struct new_history *it = state;
	struct impact impact = { 0 };

	impact_warn_of_statistics(&impact, it->config, NULL);
	impact_show(&impact, plan);
	impact_free(&impact);
	/* Without --dry-run, the question shows the loss. */
	if (it->call->dry_run && !it->steps.is_confirmed)
		loss_show(&it->branch.progress.loss, plan);
}

static const struct vouch_step steps[] = {
	{ .name = "stop",
	  .is_due = new_history_is_unrecorded,
	  .run = new_history_stop,
	  .label = "stopping the database on all nodes",
	  .text = "Stop the database on all nodes." },
	{ .name = "claim",
	  .is_due = new_history_is_unrecorded,
	  .run = new_history_claim,
	  .label = "recording the new history",
	  .text = "Record the new history and the accepted loss." },
	NEW_HISTORY_STEP_START,
	NEW_HISTORY_STEP_AWAIT,
	{ 0 },
};

static const struct vouch_procedure procedure = {
	.steps = steps,
	.runs_hooks = 1,
	.introduce = introduce,
	.conclude = conclude,
	.confirm = new_history_loss_accept,
};

/* --- the command ---------------------------------------------------------- */

/* Returns true if this command has begun the present history on this node, the
 * data directory is still that one, and a primary is running. */
static int is_done(struct new_history *it, const char *chosen)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	VOUCH_LOCAL(struct vouch_new_history_progress, last);
	const struct vouch_config *config = it->config;
	uint32_t primary;

	if (it->is_disabled ||
	    vouch__new_history_read(&it->context, &last->history,
				    VOUCH_IGNORED) != VOUCH_OK ||
	    last->history.epoch == 0 ||
	    strcmp(last->history.holder, config->node) != 0 ||
	    it->context.engine->directory_observe(config, &it->directory,
						  VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__incarnation_goes_on(config, &it->directory) != VOUCH_YES)
		return 0;
	VOUCH_COPY(last->command, COMMAND);
	if (strcmp(chosen, vouch__new_history_progress_command(last)) != 0)
		return 0;
	members_ask(&it->context, vouch__branch_soon(), probes);
	primary = members_primary(config, probes);
	if (primary == config->member_count ||
	    probes[primary].epoch <= last->history.epoch)
		return 0;
	vouch__summary_say(&it->call->summary, "",
			   "Nothing was changed: the new history has already "
			   "begun on %s, and %s is the primary.",
			   config->node, config->members[primary].name);
	return 1;
}

static enum vouch_error_code run(struct new_history *it, const char *chosen)
{
	struct vouch_procedure named = procedure;
	const struct vouch_new_history_progress *progress =
		&it->branch.progress;
	const int is_own = strcmp(progress->command, COMMAND) == 0;
	enum vouch_error_code code;
	int is_resumed;

	if (progress->step == VOUCH_NEW_HISTORY_CLAIMING && !is_own)
		return VOUCH_FAIL(
			it, STATE,
			"a major upgrade was interrupted. To resume, "
			"run on this node: %s",
			vouch__new_history_progress_command(progress));
	it->branch.kind = progress->was_standby ? VOUCH_KIND_ACCEPTED_LOSS
						: VOUCH_KIND_RESTORE;
	is_resumed = is_own && is_to_go_on(it) && !is_vetoed_again(it);
	if (!is_resumed && is_done(it, chosen))
		return it->call->dry_run || !is_own
			       ? VOUCH_OK
			       : vouch__state_forget(it->config,
						     VOUCH_FILE_NEW_HISTORY,
						     &it->error);
	VOUCH_TRY(is_resumed ? choice_check(it, chosen, 1)
			     : prepare(it, chosen));
	if (is_resumed && !it->call->dry_run)
		vouch__call_progress(it->call,
				     "resuming the interrupted command");
	it->is_recorded = progress->step == VOUCH_NEW_HISTORY_RECORDED;
	it->steps.is_confirmed = is_resumed;
	it->steps.is_always_shown = !is_resumed;
	named.command = vouch__new_history_progress_command(progress);
	code = vouch__steps_run(&it->steps, &named, it);
	return code != VOUCH_OK && it->is_claiming &&
			       progress->step != VOUCH_NEW_HISTORY_NONE
		       ? new_history_again(
				 it,
				 vouch__new_history_progress_command(progress))
		       : code;
}

enum vouch_error_code vouch__new_history_begin(struct vouch_call *call,
					       const char *command,
					       struct vouch_error *error)
{
	VOUCH_LOCAL(struct new_history, it);
	enum vouch_error_code code = new_history_open(it, call);

	if (code == VOUCH_OK)
		code = new_history_resource_observe(it);
	if (code == VOUCH_OK)
		code = run(it, command);
	if (code == VOUCH_OK && it->steps.done_count > 0 && !call->dry_run) {
		vouch__summary_say(&call->summary, "",
				   "%s is the primary, and %s continues with "
				   "that node's data in a new history.",
				   it->config->node, it->config->name);
		new_history_done_say(it, &call->summary);
	}
	return new_history_close(it, code, error);
}
