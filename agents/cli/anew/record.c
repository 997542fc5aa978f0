/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The steps of a new beginning. Its grant ends as disowned: no contract says
 * who has its data. So the kernel permits no node whose log lacks it, in this
 * release and in earlier ones (rule 565, P6-S1).
 */
#include <string.h>

#include "agents/cli/anew/anew.h"
#include "agents/cli/consent.h"
#include "agents/cli/loss/sign.h"
#include "authority/contract.h"
#include "authority/recheck.h"
#include "authority/seal.h"
#include "common/clock.h"
#include "kernel/rules.h"
#include "records/cluster_records.h"
#include "records/incarnation.h"
#include "records/losses.h"
#include "records/operator_words.h"
#include "records/peer_positions.h"
#include "records/refusal.h"
#include "storage/state_file.h"

enum vouch_error_code anew_plan(struct anew *it, const char *command,
				int discards)
{
	struct vouch_anew_progress *progress = &it->progress;
	struct vouch_new_history *history = &progress->history;

	memset(progress, 0, sizeof(*progress));
	(void)snprintf(progress->command, sizeof(progress->command), "%s",
		       command);
	progress->old_timeline = anew_old_timeline(&it->evidence);
	history->epoch = vouch__newest_epoch(&it->evidence) + 1;
	history->discards = discards;
	memcpy(history->holder, it->config->node, VOUCH_NAME_SIZE);
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (i != it->evidence.request.candidate &&
		    it->evidence.nodes[i].online == VOUCH_YES)
			memcpy(history->copiers[history->copier_count++],
			       it->evidence.nodes[i].name, VOUCH_NAME_SIZE);
	return anew_id_make(it, progress->request_id);
}

enum vouch_error_code anew_agree(struct anew *it)
{
	struct vouch_loss *loss = &it->progress.loss;
	enum vouch_error_code code =
		loss_find(it->cli, &it->context, loss, &it->error);

	if (code != VOUCH_OK)
		return code;
	anew_plan_show(it, it->cli->dry_run ? stdout : stderr);
	if (!it->cli->dry_run)
		return loss->lost[0] ? loss_sign(it->cli, &it->context, loss,
						 &it->error)
				     : consent_get(it->cli, &it->error);
	if (loss->lost[0])
		loss_show(loss, stdout);
	return VOUCH_OK;
}

static enum vouch_error_code step_note(struct anew *it,
				       enum vouch_anew_step step)
{
	it->progress.step = (int)step;
	return vouch__anew_progress_write(it->config, &it->progress,
					  &it->error);
}

enum vouch_error_code anew_forget(struct anew *it)
{
	it->progress.step = VOUCH_ANEW_NONE;
	return vouch__state_forget(it->config, VOUCH_FILE_ANEW, &it->error);
}

/* The attempt ends with the error that it has, and the old history stands. */
static enum vouch_error_code give_up(struct anew *it)
{
	const struct vouch_error why = it->error;
	enum vouch_error_code code = VOUCH_OK;

	/* What a person put in place is to look new to the next attempt, too.
	 */
	if (it->progress.history.discards)
		code = vouch__incarnation_end(it->config, &it->error);
	if (code == VOUCH_OK && it->progress.was_standby)
		code = anew_start_everywhere(it);
	if (code == VOUCH_OK)
		code = anew_forget(it);
	if (code != VOUCH_OK)
		return code;
	answer_changed(it->cli,
		       "%s did not begin anew, and no data was given up.",
		       it->config->node);
	it->error = why;
	return why.code;
}

static void grant_fill(const struct anew *it, enum vouch_grant_outcome outcome,
		       struct vouch_cluster_grant *grant)
{
	struct vouch_terms terms;

	vouch__terms_of_config(it->config, &terms);
	*grant = (struct vouch_cluster_grant){
		.epoch = it->progress.history.epoch,
		.outcome = outcome,
		.follows = it->progress.follows,
		.method = terms.method,
		.k = terms.k,
		.member_count = terms.member_count
	};
	memcpy(grant->holder, it->config->node, VOUCH_NAME_SIZE);
	memcpy(grant->incarnation, it->progress.incarnation, VOUCH_NAME_SIZE);
	memcpy(grant->request_id, it->progress.request_id, VOUCH_NAME_SIZE);
	memcpy(grant->members, terms.members, sizeof(terms.members));
}

/* In the cluster first: of two nodes that claim, one wins there (P6-A2). */
static enum vouch_error_code grant_put(struct anew *it,
				       enum vouch_grant_outcome outcome)
{
	const struct vouch_cluster_ops *ops = it->context.cluster_ops;
	struct vouch_cluster_grant grant;
	enum vouch_error_code code;

	grant_fill(it, outcome, &grant);
	code = outcome == VOUCH_GRANT_OPEN
		       ? ops->grant_claim(it->context.cluster, anew_soon(),
					  &grant, &it->error)
		       : ops->grant_close(it->context.cluster, anew_soon(),
					  grant.epoch, outcome, 0, &it->error);
	return code == VOUCH_OK ? vouch__record_grant(it->context.journal,
						      &grant, &it->error)
				: code;
}

static enum vouch_error_code claim_give_up(struct anew *it)
{
	const struct vouch_error why = it->error;
	enum vouch_error_code code = grant_put(it, VOUCH_GRANT_VOID);

	if (code != VOUCH_OK)
		return code;
	it->error = why;
	return give_up(it);
}

static enum vouch_error_code directory_read(struct anew *it)
{
	return it->context.engine->directory_observe(it->config, &it->directory,
						     &it->error);
}

/* What an agent settles before a start. */
static enum vouch_error_code directory_settle(struct anew *it)
{
	char why[VOUCH_TEXT_SIZE];
	enum vouch_error_code code = it->context.engine->backup_recover(
		it->config, it->work, it->cli->quiet ? NULL : cli_progress,
		&it->error);

	if (code == VOUCH_OK)
		code = directory_read(it);
	if (code == VOUCH_OK)
		code = vouch__incarnation_settle(it->config, &it->directory,
						 it->progress.incarnation, NULL,
						 &it->error);
	if (code == VOUCH_OK)
		code = vouch__recover_locked(&it->context, &it->directory,
					     it->progress.incarnation,
					     anew_soon(), &it->error);
	if (code == VOUCH_OK)
		code = vouch__contract_settle(&it->context, it->config,
					      anew_soon(), why, &it->error);
	return code;
}

static enum vouch_error_code overtaken(struct anew *it)
{
	return vouch__error_set(
		&it->error, VOUCH_E_CONFLICT,
		"another attempt or a promotion came in between (P6-A2). "
		"To see what is so now, type: vouch status");
}

/* The person took his time, and so did Pacemaker. A lost node that is back may
 * have all that was to be given up (P6-S1). */
static enum vouch_error_code case_check(struct anew *it)
{
	const struct vouch_anew_progress *progress = &it->progress;
	enum vouch_error_code code = anew_look(it);

	if (code != VOUCH_OK)
		return code;
	if (vouch__newest_epoch(&it->evidence) + 1 != progress->history.epoch)
		return overtaken(it);
	for (uint32_t i = 0;
	     progress->was_standby && i < it->config->member_count; i++) {
		const struct vouch_node *node = &it->evidence.nodes[i];

		if (i != it->evidence.request.candidate &&
		    node->online == VOUCH_YES &&
		    !vouch__new_history_orders_copy(&progress->history,
						    node->name, 0))
			return vouch__error_set(
				&it->error, VOUCH_E_CONFLICT,
				"%s has come back, and may have more (P6-S1). "
				"To see "
				"what is so now, type: vouch status",
				node->name);
	}
	return anew_exclusion_check(it);
}

static void old_timeline_raise(struct anew *it, uint32_t timeline)
{
	if (timeline > it->progress.old_timeline)
		it->progress.old_timeline = timeline;
}

static enum vouch_error_code claim(struct anew *it)
{
	static struct vouch_new_history before;
	struct vouch_anew_progress *progress = &it->progress;
	struct vouch_decided decided;
	enum vouch_error_code code = directory_settle(it);

	if (code == VOUCH_OK)
		code = vouch__new_history_read(&it->context, &before,
					       &it->error);
	if (code == VOUCH_OK)
		code = case_check(it);
	if (code != VOUCH_OK)
		return give_up(it);
	old_timeline_raise(it, before.timeline);
	old_timeline_raise(it, it->directory.timeline);
	progress->follows = vouch__epoch_followed(&it->evidence);
	progress->history.system_id = it->directory.system_id;
	progress->history.from_timeline = it->directory.timeline;
	progress->history.from_lsn = it->directory.log_end;
	vouch__decided_note(&it->evidence, &decided);
	decided.disowned =
		progress->history.epoch; /* coverage is not asked for */
	code = step_note(it, VOUCH_ANEW_CLAIMING);
	if (code == VOUCH_OK)
		code = vouch__precheck(&it->context, &decided, anew_soon(),
				       &it->error);
	if (code == VOUCH_OK)
		code = grant_put(it, VOUCH_GRANT_OPEN);
	if (code != VOUCH_OK)
		return code;
	code = vouch__recheck(&it->context, &decided, anew_soon(), &it->error);
	if (code == VOUCH_OK)
		code = vouch__words_use(&it->context, progress->request_id,
					anew_soon(), &it->error);
	return code == VOUCH_OK ? code : claim_give_up(it);
}

static enum vouch_error_code log_write(struct anew *it,
				       struct vouch_clean_end *end)
{
	struct vouch_cluster_grant grant;
	struct vouch_epoch epoch = { .pinned = VOUCH_NO };
	/* The others were told where this log ends. */
	enum vouch_error_code code =
		vouch__stopped_end(&it->context, anew_soon(), &it->error);

	grant_fill(it, VOUCH_GRANT_OPEN, &grant);
	epoch.epoch = grant.epoch;
	epoch.method = grant.method;
	epoch.k = grant.k;
	epoch.member_count = grant.member_count;
	memcpy(epoch.holder, grant.holder, VOUCH_NAME_SIZE);
	memcpy(epoch.incarnation, grant.incarnation, VOUCH_NAME_SIZE);
	memcpy(epoch.request_id, grant.request_id, VOUCH_NAME_SIZE);
	memcpy(epoch.members, grant.members, sizeof(grant.members));
	if (code == VOUCH_OK)
		code = it->context.engine->history_begin(
			it->config, it->progress.old_timeline, &epoch, it->work,
			end, &it->error);
	return code;
}

static enum vouch_error_code seal_put(struct anew *it,
				      const struct vouch_clean_end *end)
{
	struct vouch_cluster_seal seal = { .epoch = it->progress.history.epoch,
					   .timeline = end->timeline,
					   .record_lsn = end->record_lsn,
					   .record_crc = end->record_crc,
					   .unbroken = VOUCH_YES };
	enum vouch_error_code code;

	memcpy(seal.node, it->config->node, VOUCH_NAME_SIZE);
	memcpy(seal.incarnation, it->progress.incarnation, VOUCH_NAME_SIZE);
	code = vouch__seal_publish(&it->context, &seal, anew_soon(),
				   &it->error);
	return code == VOUCH_OK ? vouch__seal_await(&it->context, &it->error)
				: code;
}

/* The end of the grant raises the configuration's number: no node that returns
 * with an older one takes the records before it away (P6-A1). */
static enum vouch_error_code cluster_tell(struct anew *it,
					  const struct vouch_clean_end *end)
{
	struct vouch_anew_progress *progress = &it->progress;
	const struct vouch_mark mark = { end->timeline, end->record_lsn };
	enum vouch_anew_claim state = vouch__anew_claim_look(
		&it->context, progress, anew_soon(), &it->error);
	enum vouch_error_code code;

	if (state != VOUCH_CLAIM_OPEN && state != VOUCH_CLAIM_CLOSED)
		return state == VOUCH_CLAIM_UNKNOWN ? it->error.code
						    : overtaken(it);
	progress->history.timeline = end->timeline;
	code = directory_read(it);
	if (code == VOUCH_OK)
		code = vouch__mark_raise(
			it->config, mark, it->directory.history,
			it->directory.history_count, &it->error);
	if (code == VOUCH_OK && progress->loss.lost[0])
		code = vouch__loss_record(&it->context, &progress->loss,
					  anew_soon(), &it->error);
	if (code == VOUCH_OK)
		code = vouch__new_history_write(&it->context,
						&progress->history, &it->error);
	if (code == VOUCH_OK)
		code = grant_put(it, VOUCH_GRANT_DISOWNED);
	return code == VOUCH_OK ? seal_put(it, end) : code;
}

static int is_untouched(struct anew *it)
{
	struct vouch_error ignored = { 0 };

	return it->context.engine->directory_observe(it->config, &it->directory,
						     &ignored) == VOUCH_OK &&
	       it->directory.timeline <= it->progress.old_timeline;
}

enum vouch_error_code anew_record(struct anew *it)
{
	struct vouch_clean_end end;
	enum vouch_anew_claim state;
	enum vouch_error_code code = anew_lock(it);

	if (code != VOUCH_OK)
		return code;
	state = vouch__anew_claim_look(&it->context, &it->progress, anew_soon(),
				       &it->error);
	if (state == VOUCH_CLAIM_UNKNOWN)
		return it->error.code;
	if (state == VOUCH_CLAIM_OVER)
		return anew_forget(it) == VOUCH_OK ? overtaken(it)
						   : it->error.code;
	if (it->progress.step == VOUCH_ANEW_NONE &&
	    step_note(it, VOUCH_ANEW_AGREED) != VOUCH_OK)
		return it->error.code;
	answer_changed(it->cli,
		       "The new beginning is not complete, and %s is stopped.",
		       it->config->name);
	anew_tell(it, "Pacemaker stops the database on all nodes");
	code = anew_stop_everywhere(it);
	if (code == VOUCH_OK && state != VOUCH_CLAIM_CLOSED)
		code = state == VOUCH_CLAIM_OPEN
			       ? grant_put(it, VOUCH_GRANT_OPEN)
			       : claim(it);
	vouch__context_look_end(&it->context);
	if (code != VOUCH_OK)
		return code;
	anew_tell(it, "recording the new history");
	code = log_write(it, &end);
	if (code != VOUCH_OK)
		return is_untouched(it) ? claim_give_up(it) : code;
	return cluster_tell(it, &end);
}

/* With authorization=operator the person's word is for this promotion, too. */
static enum vouch_error_code promotion_authorize(struct anew *it)
{
	struct vouch_word word = { .condition = VOUCH_PRESENT,
				   .kind = VOUCH_WORD_AUTHORIZE,
				   .epoch = it->progress.history.epoch + 1,
				   .uid = it->config->operator_uid };

	memcpy(word.cluster, it->config->name, VOUCH_NAME_SIZE);
	memcpy(word.node, it->config->node, VOUCH_NAME_SIZE);
	memcpy(word.id, it->progress.request_id, VOUCH_NAME_SIZE);
	memcpy(word.operator_name, it->config->operator_name, VOUCH_NAME_SIZE);
	memcpy(word.reason, it->progress.command, VOUCH_NAME_SIZE);
	vouch__clock_utc(word.said_at);
	return vouch__word_say(&it->context, &word, anew_soon(), &it->error);
}

enum vouch_error_code anew_finish(struct anew *it)
{
	enum vouch_error_code code =
		vouch__refusal_remove(it->config, &it->error);

	if (code == VOUCH_OK)
		code = vouch__state_forget(it->config, VOUCH_FILE_PARTED,
					   &it->error);
	if (code == VOUCH_OK)
		code = step_note(it, VOUCH_ANEW_RECORDED);
	if (code == VOUCH_OK &&
	    it->config->authorization == VOUCH_AUTHORIZATION_OPERATOR)
		code = promotion_authorize(it);
	anew_tell(it, "Pacemaker starts the database");
	if (code == VOUCH_OK)
		code = anew_start_everywhere(it);
	if (code != VOUCH_OK)
		return anew_again(it, it->progress.command);
	answer_changed(
		it->cli,
		"The new history is on record, and %s has no primary yet.",
		it->config->name);
	code = anew_primary_await(it);
	return code == VOUCH_OK ? anew_forget(it) : code;
}
