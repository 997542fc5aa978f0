/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file plans a new branch, claims its epoch, and writes its records. Each
 * step after the plan can be repeated.
 */
#include "authority/begin_history.h"
#include "authority/contract.h"
#include "authority/gate.h"
#include "authority/own_epoch.h"
#include "authority/promotion.h"
#include "authority/receipts.h"
#include "authority/seal.h"
#include "common/os/paths.h"
#include "explain/phrase.h"
#include "explain/remedy.h"
#include "evidence/judged_records.h"
#include "kernel/decide.h"
#include "kernel/proof/proof_members.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/authority/operator_records.h"
#include "records/history/histories.h"
#include "records/peers/peer_positions.h"
#include "records/peers/testimony.h"
#include "records/sites/sites.h"
#include "storage/state_file.h"

/* --- the plan, which permits nothing -------------------------------------- */

enum { ASK_MS = 60000 };

struct vouch_deadline vouch__branch_soon(void)
{
	return vouch__deadline_in(ASK_MS);
}

static const struct vouch_finding *unproven(const struct vouch_verdict *verdict,
					    int first, int last)
{
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->outcome == VOUCH_UNPROVEN &&
		    finding->rule >= first && finding->rule <= last)
			return finding;
	return NULL;
}

/* Omits the former members, unless a grant still names one of them. */
static void former_members_omit(struct vouch_evidence *evidence,
				uint32_t members)
{
	struct vouch_fencing_history *fencing = &evidence->fencing;
	uint32_t kept = 0;

	for (uint32_t node = members; node < evidence->node_count; node++)
		for (uint32_t i = 0; i < evidence->grant_count; i++)
			if (vouch__takes_part(evidence, i, (uint8_t)node))
				return;
	VOUCH_EACH (entry, fencing->entries, fencing->count)
		if (entry->node < members)
			fencing->entries[kept++] = *entry;
	fencing->count = kept;
	evidence->node_count = members;
}

/* The evidence of a running candidate omits the grants before its epoch. After
 * the stop, such grants must not veto for a removed member or a reused epoch.
 * Rule 310 reads no grant before the last one that happened (P6-A1). */
static void older_grants_omit(struct vouch_evidence *evidence, uint32_t members)
{
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	uint64_t last = 0;
	uint32_t kept = 0;

	vouch__decide(evidence, verdict);
	if (!unproven(verdict, VOUCH_RULE_CLASS, VOUCH_RULE_GRANTS_AGREE))
		return;
	vouch__claims_restore(evidence);
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (vouch__grant_happened(grant) && grant->epoch > last)
			last = grant->epoch;
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (grant->epoch >= last)
			evidence->grants[kept++] = *grant;
	evidence->grant_count = kept;
	former_members_omit(evidence, members);
	vouch__claims_judge(evidence);
}

static int is_loss_or_restore(const struct vouch_branching *it)
{
	return it->kind == VOUCH_KIND_ACCEPTED_LOSS ||
	       it->kind == VOUCH_KIND_RESTORE;
}

enum vouch_error_code vouch__branch_collect(struct vouch_branching *it)
{
	struct vouch_evidence *evidence = &it->evidence;

	VOUCH_TRY(vouch__collect_branch(it->context, it->kind, it->upgrade,
					&it->progress, vouch__branch_soon(),
					evidence, it->error));
	if (is_loss_or_restore(it) && !vouch__sites_are_known(it->config) &&
	    evidence->nodes[evidence->request.candidate].probe.condition ==
		    VOUCH_ABSENT)
		older_grants_omit(evidence, it->config->member_count);
	return VOUCH_OK;
}

static enum vouch_error_code veto_report(struct vouch_branching *it,
					 const struct vouch_finding *finding)
{
	const char *invariant = vouch__rule_find(finding->rule)->invariant;
	char reason[VOUCH_PHRASE_SIZE], remedy[VOUCH_PHRASE_SIZE];

	vouch__phrase_reason(&it->evidence, finding, reason);
	vouch__phrase_unblock(&it->evidence, finding, remedy);
	if (finding->reason == VOUCH_R_READY_TEXT_ORDER)
		VOUCH_PRINT(remedy,
			    "Use another standby, or rebuild all indexes after "
			    "the promotion. To accept that, run: crm_resource "
			    "--resource %s --set-parameter text_order "
			    "--parameter-value accept",
			    it->config->name);
	if (finding->rule <= VOUCH_RULE_OTHERS)
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"another node may still be able to write (%s): %.250s. "
			"To see how to fix that, run: vouch status",
			invariant, reason);
	return vouch__error_set(it->error, VOUCH_E_STATE,
				"%.250s (%s). %s%.250s", reason, invariant,
				remedy[0] >= 'a' ? "Required: " : "", remedy);
}

/* An unrelated history in the records, which `begin-new_history` gives up as
 * well. */
static uint64_t other_history(const struct vouch_branching *it)
{
	return is_loss_or_restore(it)
		       ? vouch__history_other(&it->evidence.history)
		       : 0;
}

/* If the stop of the database may end that veto, fills `verdict` as after the
 * stop, and returns true. The claim is decided after the real stop (P6-A1). */
static int stop_suppose(const struct vouch_branching *it,
			const struct vouch_finding *finding,
			struct vouch_verdict *verdict)
{
	VOUCH_LOCAL(struct vouch_evidence, stopped);

	if (!is_loss_or_restore(it) ||
	    (finding->rule != VOUCH_RULE_CLASS &&
	     finding->rule != VOUCH_RULE_GRANTS_AGREE &&
	     finding->rule != VOUCH_RULE_EXCLUSION))
		return 0;
	vouch__stop_suppose(&it->evidence, stopped);
	if (!vouch__sites_are_known(it->config))
		older_grants_omit(stopped, it->config->member_count);
	vouch__decide(stopped, verdict);
	return 1;
}

enum vouch_error_code vouch__branch_preview(struct vouch_branching *it,
					    enum vouch_branch_stage stage)
{
	const int first = stage == VOUCH_BESIDE_PRIMARY ? VOUCH_RULE_INFORMED
							: VOUCH_RULE_FORM;
	const int pending = stage == VOUCH_BEFORE_CONVERSION
				    ? VOUCH_RULE_BRANCH_LINEAGE
				    : VOUCH_RULE_BRANCH_STOPPED;
	VOUCH_LOCAL(struct vouch_verdict, verdict);
	VOUCH_LOCAL(struct vouch_verdict, stopped);
	const struct vouch_finding *finding;

	/* The operator is going to be asked for that. */
	it->evidence.history.given_up = other_history(it);
	vouch__decide(&it->evidence, verdict);
	finding = unproven(verdict, VOUCH_RULE_FORM, VOUCH_RULE_FORM);
	if (!finding)
		finding = unproven(verdict, first, pending - 1);
	if (finding && stop_suppose(it, finding, stopped))
		finding = unproven(stopped, first, VOUCH_RULE_INFORMED);
	if (!finding)
		finding =
			unproven(verdict, VOUCH_RULE_INFORMED + 1, pending - 1);
	if (!finding)
		finding = unproven(verdict, VOUCH_RULE_BRANCH_BEFORE + 1,
				   UINT16_MAX);
	return finding ? veto_report(it, finding) : VOUCH_OK;
}

struct promotion_trial {
	struct vouch_evidence evidence, changed;
	struct vouch_verdict verdict, tried;
	struct vouch_change changes[VOUCH_CHANGES_MAX];
};

/* Returns a node that the kernel would promote, or VOUCH_NO_NODE. */
static uint8_t promotable_find(struct promotion_trial *trial)
{
	uint32_t count;

	vouch__decide(&trial->evidence, &trial->verdict);
	if (trial->verdict.permitted == 1)
		return trial->evidence.request.candidate;
	count = vouch__changes_list(&trial->evidence, trial->changes);
	for (uint32_t i = 0; i < count; i++) {
		if (trial->changes[i].kind != VOUCH_CHANGE_PROMOTE)
			continue;
		vouch__changes_apply(&trial->evidence, &trial->changes[i], 1,
				     &trial->changed);
		trial->changed.request.authorized = VOUCH_YES;
		vouch__decide(&trial->changed, &trial->tried);
		if (trial->tried.permitted == 1)
			return trial->changes[i].node;
	}
	return VOUCH_NO_NODE;
}

static int may_lack_commits(const struct vouch_verdict *verdict)
{
	VOUCH_EACH (finding, verdict->findings, verdict->finding_count)
		if (finding->reason == VOUCH_R_GRANTS_DISAGREE ||
		    finding->reason == VOUCH_R_LINEAGE_NUMBER)
			return 1;
	return unproven(verdict, VOUCH_RULE_AUTHORISED_FORK,
			VOUCH_RULE_AUTHORISED_FORK) ||
	       unproven(verdict, VOUCH_RULE_COVERAGE,
			VOUCH_RULE_NONE_DISOWNED) ||
	       unproven(verdict, VOUCH_RULE_SUSPENDED, VOUCH_RULE_RAISE_KEPT) ||
	       unproven(verdict, VOUCH_RULE_READY + 1, VOUCH_RULE_HISTORY_WAL);
}

enum vouch_error_code vouch__branch_need_check(struct vouch_branching *it)
{
	VOUCH_OWNED(struct promotion_trial, trial) = malloc(sizeof(*trial));
	uint8_t node;

	if (!trial)
		return VOUCH_NO_MEMORY(it->error);
	trial->evidence = it->evidence;
	trial->evidence.history.given_up = 0;
	trial->evidence.claim.kind = VOUCH_KIND_PROMOTION;
	node = promotable_find(trial);
	if (node != VOUCH_NO_NODE)
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"%s can be promoted without accepting data loss "
			"(P6-S1). To see what delays its promotion, run: "
			"vouch status",
			it->evidence.nodes[node].name);
	if (!may_lack_commits(&trial->verdict))
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"%s has every acknowledged commit, so no new history "
			"is needed. To see why it is not promoted, run: vouch "
			"check",
			it->config->node);
	return VOUCH_OK;
}

int vouch__branch_lacks_old(const struct vouch_branching *it)
{
	return it->kind == VOUCH_KIND_UPGRADE_BACK &&
	       !vouch__has_old_commits(&it->evidence);
}

void vouch__branch_plan(struct vouch_branching *it, const char *command,
			const char *request_id, int discards)
{
	const struct vouch_evidence *evidence = &it->evidence;
	const struct vouch_config *config = it->config;
	struct vouch_new_history_progress *progress = &it->progress;
	struct vouch_new_history *history = &progress->history;

	memset(progress, 0, sizeof(*progress));
	(void)snprintf(progress->command, VOUCH_NAME_SIZE, "%s", command);
	memcpy(progress->request_id, request_id, VOUCH_NAME_SIZE);
	progress->old_timeline = evidence->branch.old_timeline;
	progress->was_standby = it->kind == VOUCH_KIND_ACCEPTED_LOSS;
	/* A forecast for the plan. The permit replaces it. */
	history->epoch = vouch__newest_epoch(evidence) + 1;
	history->discards = discards;
	memcpy(history->holder, config->node, VOUCH_NAME_SIZE);
	for (uint32_t i = 0; i < config->member_count; i++)
		if (i != evidence->request.candidate &&
		    evidence->nodes[i].online == VOUCH_YES)
			memcpy(history->copiers[history->copier_count++],
			       evidence->nodes[i].name, VOUCH_NAME_SIZE);
	if (it->kind == VOUCH_KIND_UPGRADE)
		return;
	progress->confirmation = (struct vouch_confirmation){
		.kind = it->kind,
		.history = evidence->history.present.id,
		.other_history = other_history(it),
		.epoch = vouch__last_epoch(evidence, history->epoch),
		.directory = evidence->branch.directory,
		.before_upgrade =
			vouch__branch_lacks_old(it) ? VOUCH_YES : VOUCH_NO,
	};
}

static enum vouch_error_code kept_write(struct vouch_branching *it,
					const char *node, uint32_t timeline,
					uint64_t lsn)
{
	struct vouch_upgrade_answer answer;

	VOUCH_TRY(vouch__upgrade_answer_read(it->context, node, &answer,
					     it->error));
	if (answer.kept_epoch == it->upgrade->epoch &&
	    answer.kept_timeline == timeline && answer.kept_lsn == lsn)
		return VOUCH_OK;
	answer.kept_epoch = it->upgrade->epoch;
	answer.kept_timeline = timeline;
	answer.kept_lsn = lsn;
	return vouch__upgrade_answer_write(it->context, node, &answer,
					   it->error);
}

/* Returns true if the old version has written nothing after its seal. */
static int ends_with_seal(const struct vouch_branching *it,
			  const struct vouch_upgrade *upgrade)
{
	VOUCH_LOCAL(struct vouch_config, old);
	const struct vouch_branch_directory *source =
		&it->evidence.branch.source;
	const struct vouch_seal *seal = &it->evidence.seal;
	struct vouch_tail tail;

	*old = *it->config;
	vouch__place_put(&upgrade->from, old);
	return seal->condition == VOUCH_PRESENT &&
	       seal->epoch == upgrade->epoch && seal->unbroken == VOUCH_YES &&
	       source->timeline == seal->timeline &&
	       it->context->engine->record_observe(old, seal->timeline,
						   seal->record_lsn, &tail,
						   VOUCH_IGNORED) == VOUCH_OK &&
	       tail.condition == VOUCH_PRESENT &&
	       tail.record_crc == seal->record_crc &&
	       source->end_lsn <= tail.end_lsn;
}

enum vouch_error_code vouch__branch_ends_record(struct vouch_branching *it,
						struct vouch_upgrade *upgrade)
{
	const struct vouch_evidence *evidence = &it->evidence;
	const struct vouch_seal none = { 0 }, *seal;

	for (uint32_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		if (i != evidence->request.candidate &&
		    node->stopped.condition == VOUCH_PRESENT)
			VOUCH_TRY(kept_write(it, node->name,
					     node->stopped.timeline,
					     node->stopped.end_lsn));
	}
	if (evidence->branch.source.end_lsn == upgrade->old_end)
		return VOUCH_OK;
	/* Later WAL may have commits that no standby has (P6-S1). */
	seal = ends_with_seal(it, upgrade) ? &evidence->seal : &none;
	upgrade->sealed_timeline = seal->timeline;
	upgrade->sealed_lsn = seal->record_lsn;
	upgrade->sealed_crc = seal->record_crc;
	return vouch__upgrade_write(it->context, upgrade, it->error);
}

enum vouch_error_code vouch__branch_kept_publish(struct vouch_branching *it)
{
	const struct vouch_branch_directory *own =
		&it->evidence.branch.directory;
	const int keeps = own->system_id == it->upgrade->from.system_id;

	return kept_write(it, it->config->node, keeps ? own->timeline : 0,
			  keeps ? own->end_lsn : 0);
}

/* --- the claim ------------------------------------------------------------ */

/*
 * The grant ends as disowned, because no contract covers its data. So the
 * kernel permits no node whose WAL lacks it, in this release and in earlier
 * ones (rule 565, P6-S1).
 */

/* After a re-clone without quorum, only the WAL may have the last grant. The
 * claim must still exclude that grant's holder (P6-A1). */
enum vouch_error_code vouch__branch_row_journal(struct vouch_branching *it)
{
	VOUCH_LOCAL(struct vouch_cluster_grant, grant);
	const struct vouch_evidence *evidence = &it->evidence;
	const struct vouch_grant *row = NULL;

	VOUCH_EACH (known, evidence->grants, evidence->grant_count)
		if (!row || known->epoch > row->epoch ||
		    (known->epoch == row->epoch &&
		     known->source != VOUCH_SOURCE_LOG))
			row = known;
	if (it->kind != VOUCH_KIND_ACCEPTED_LOSS || !row ||
	    row->source != VOUCH_SOURCE_LOG)
		return VOUCH_OK;
	*grant = (struct vouch_cluster_grant){
		.epoch = row->epoch,
		.request_id = "epoch-row",
		.outcome = row->outcome,
		.method = row->contract.method,
		.k = (int)row->contract.k,
		.history = evidence->history.present,
	};
	VOUCH_COPY(grant->holder, evidence->nodes[row->holder].name);
	VOUCH_COPY(grant->incarnation, row->incarnation);
	VOUCH_EACH (member, row->contract.members, row->contract.member_count)
		memcpy(grant->members[grant->member_count++],
		       evidence->nodes[*member].name, VOUCH_NAME_SIZE);
	return vouch__record_grant(it->context->journal, grant, it->error);
}

enum vouch_error_code vouch__branch_step_note(struct vouch_branching *it,
					      enum vouch_new_history_step step)
{
	it->progress.step = (int)step;
	return vouch__new_history_progress_write(it->config, &it->progress,
						 it->error);
}

enum vouch_error_code vouch__branch_overtaken(struct vouch_branching *it)
{
	return vouch__error_set(
		it->error, VOUCH_E_CONFLICT,
		"another attempt or a promotion took place in the meantime "
		"(P6-A2). To see what has changed, run: vouch status");
}

static void grant_fill(const struct vouch_branching *it,
		       enum vouch_grant_outcome outcome,
		       struct vouch_cluster_grant *grant)
{
	*grant = (struct vouch_cluster_grant){
		.epoch = it->progress.history.epoch,
		.outcome = outcome,
		.follows = it->progress.follows,
	};
	vouch__grant_of_config(it->config, grant);
	memcpy(grant->incarnation, it->progress.incarnation, VOUCH_NAME_SIZE);
	memcpy(grant->request_id, it->progress.request_id, VOUCH_NAME_SIZE);
}

static enum vouch_error_code grant_close(struct vouch_branching *it,
					 enum vouch_grant_outcome outcome)
{
	struct vouch_context *context = it->context;
	struct vouch_cluster_grant grant;
	enum vouch_error_code code;

	grant_fill(it, outcome, &grant);
	code = VOUCH_MANAGER(context, grant_close, vouch__branch_soon(),
			     grant.epoch, outcome, 0, it->error);
	/* If the CIB has lost the grant, the journal is its only record. */
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	return vouch__record_grant(context->journal, &grant, it->error);
}

/* Voids the grant. The attempt ends with the error that it has. */
static enum vouch_error_code claim_give_up(struct vouch_branching *it)
{
	const struct vouch_error why = *it->error;

	VOUCH_TRY(grant_close(it, VOUCH_GRANT_VOID));
	it->is_given_up = 1;
	*it->error = why;
	return why.code;
}

static void directory_read(const struct vouch_branching *it,
			   struct vouch_branch_directory *facts)
{
	vouch__collect_directory(it->context->engine, it->config, facts);
}

/* A backup reaches its position only by its recovery, and a server that was
 * started by hand only by its stop. The confirmation of a restore follows the
 * directory through these two steps, and through no other change. */
static enum vouch_error_code backup_recover(struct vouch_branching *it)
{
	struct vouch_branch_directory *named =
		&it->progress.confirmation.directory;
	struct vouch_branch_directory found;

	directory_read(it, &found);
	VOUCH_TRY(it->context->engine->backup_recover(
		it->config, &it->promised, it->work, it->report, it->error));
	if (found.system_id != named->system_id ||
	    (named->runs != VOUCH_YES && (found.timeline != named->timeline ||
					  found.end_lsn != named->end_lsn)))
		return VOUCH_OK;
	directory_read(it, named);
	return vouch__branch_step_note(it, VOUCH_NEW_HISTORY_AGREED);
}

/* What an agent settles before a start. */
static enum vouch_error_code directory_settle(struct vouch_branching *it)
{
	struct vouch_context *context = it->context;
	struct vouch_new_history_progress *progress = &it->progress;
	char *named = progress->confirmation.directory.incarnation;
	struct vouch_directory directory;
	char why[VOUCH_TEXT_SIZE];

	if (it->kind == VOUCH_KIND_RESTORE)
		VOUCH_TRY(backup_recover(it));
	VOUCH_TRY(context->engine->directory_observe(it->config, &directory,
						     it->error));
	VOUCH_TRY(vouch__directory_flush(context->engine, it->config,
					 &directory, it->error));
	VOUCH_TRY(vouch__incarnation_settle(it->config, &directory,
					    progress->incarnation, NULL,
					    it->error));
	/* The confirmed directory had no incarnation, and gets its first. */
	if (progress->confirmation.kind == it->kind && named[0] == '\0')
		memcpy(named, progress->incarnation, VOUCH_NAME_SIZE);
	VOUCH_TRY(vouch__recover_locked(context, &directory,
					progress->incarnation,
					vouch__branch_soon(), it->error));
	return vouch__contract_settle(context, it->config, vouch__branch_soon(),
				      why, it->error);
}

static enum vouch_error_code permit_get(struct vouch_branching *it,
					struct vouch_permit *permit)
{
	const struct vouch_branch_facts *facts = &it->evidence.branch;
	struct vouch_new_history_progress *progress = &it->progress;

	VOUCH_TRY(directory_settle(it));
	VOUCH_TRY(vouch__branch_collect(it));
	VOUCH_TRY(vouch__gate_pass(it->context, &it->evidence, permit,
				   it->error));
	progress->follows = permit->follows;
	progress->old_timeline = facts->old_timeline;
	progress->history.epoch = permit->epoch;
	progress->history.system_id = facts->directory.system_id;
	progress->history.from_timeline = facts->directory.timeline;
	progress->history.from_lsn = facts->directory.end_lsn;
	return VOUCH_OK;
}

static enum vouch_error_code claim(struct vouch_branching *it)
{
	struct vouch_context *context = it->context;
	struct vouch_cluster_grant grant;
	struct vouch_decided decided;
	struct vouch_permit permit;
	enum vouch_error_code code = permit_get(it, &permit);

	it->is_given_up = code != VOUCH_OK;
	VOUCH_TRY(code);
	vouch__decided_note(&it->evidence, &decided);
	decided.disowned = permit.epoch; /* no contract is relied on */
	grant_fill(it, VOUCH_GRANT_OPEN, &grant);
	VOUCH_TRY(vouch__member_lists_choose(context, &permit, &grant,
					     it->error));
	VOUCH_TRY(vouch__precheck(context, &decided, vouch__branch_soon(),
				  it->error));
	VOUCH_TRY(vouch__branch_step_note(it, VOUCH_NEW_HISTORY_CLAIMING));
	VOUCH_TRY(vouch__gate_claim(context, &permit, &grant,
				    vouch__branch_soon(), it->error));
	code = vouch__receipts_await(context, permit.exempt,
				     vouch__branch_soon(), it->error);
	if (code == VOUCH_OK)
		code = vouch__recheck(context, &decided, vouch__branch_soon(),
				      it->error);
	if (code == VOUCH_OK)
		code = vouch__majority_await(context, &permit.majority, &grant,
					     vouch__branch_soon(), it->error);
	if (code == VOUCH_OK)
		code = vouch__precheck(context, &decided, vouch__branch_soon(),
				       it->error);
	if (code == VOUCH_OK)
		code = vouch__words_use(context, it->progress.request_id,
					vouch__branch_soon(), it->error);
	it->has_claimed = code == VOUCH_OK;
	return code == VOUCH_OK ? code : claim_give_up(it);
}

/* Returns true while the new timeline has not begun. */
static int is_untouched(const struct vouch_branching *it)
{
	struct vouch_branch_directory found;

	directory_read(it, &found);
	return found.timeline != 0 &&
	       found.timeline <= it->progress.old_timeline;
}

/* After a power failure, a CIB can lack its last changes and yet seem whole. */
static int cib_has_claim(const struct vouch_branching *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	uint32_t count = VOUCH_GRANTS_MAX;

	return vouch__granted_observe(it->context, vouch__branch_soon(), grants,
				      &count, VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__granted_epoch(grants, count, VOUCH_GRANTED_AT_ALL) >=
		       it->progress.history.epoch;
}

/* An older CIB can hide a promotion since the claim from this node. The
 * members' journals have that promotion, and their commits must not be given up
 * (P6-S1).
 */
static enum vouch_error_code later_claim_check(struct vouch_branching *it)
{
	if (cib_has_claim(it) && vouch__cib_is_whole(it->context))
		return VOUCH_OK;
	VOUCH_TRY(vouch__branch_collect(it));
	if (vouch__newest_epoch(&it->evidence) > it->progress.history.epoch)
		return vouch__branch_overtaken(it);
	if (it->evidence.before.condition == VOUCH_PRESENT)
		return VOUCH_OK;
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"the CIB was replaced since this command was interrupted, and "
		"may lack a later promotion (P6-S1). Push the correct CIB, or "
		"start all nodes");
}

/* A directory that exists but cannot be read may have later commits. */
static enum vouch_error_code source_removed_check(struct vouch_branching *it)
{
	const char *pgdata = it->upgrade->from.pgdata;

	if (vouch__path_find(pgdata) == ENOENT)
		return VOUCH_OK;
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"could not read the old data directory %.300s, which may have "
		"commits that the new version lacks (P6-S1). Make that "
		"directory readable. To give up its commits, remove it",
		pgdata);
}

/* An operator may have run the old version since rule 754 held. The new version
 * would lack those commits (P6-S1). */
static enum vouch_error_code source_recheck(struct vouch_branching *it,
					    enum vouch_new_history_claim state)
{
	const struct vouch_branch_directory *source =
		&it->evidence.branch.source;

	VOUCH_TRY(vouch__branch_collect(it));
	if (source->runs == VOUCH_YES)
		return vouch__error_set(it->error, VOUCH_E_STATE,
					"the old version is running on %s "
					"(P6-A1). Stop that server",
					it->config->node);
	if (source->end_lsn == 0)
		return source_removed_check(it);
	if (source->end_lsn == it->upgrade->old_end)
		return VOUCH_OK;
	(void)vouch__error_set(
		it->error, VOUCH_E_STATE,
		"the old version has run since pg_upgrade read it, and may "
		"have commits that the new version lacks (P6-S1)%s",
		state == VOUCH_CLAIM_OPEN
			? ""
			: ". To keep them, run: vouch upgrade-postgresql back");
	return state == VOUCH_CLAIM_OPEN ? claim_give_up(it) : VOUCH_E_STATE;
}

enum vouch_error_code vouch__branch_source_check(struct vouch_branching *it)
{
	return source_recheck(it, VOUCH_CLAIM_CLOSED);
}

/* An older CIB lacks the closed grant, which is restored as at a start. */
static enum vouch_error_code grant_restore(struct vouch_branching *it)
{
	struct vouch_context *context = it->context;
	struct vouch_directory directory;

	if (cib_has_claim(it) && vouch__cib_is_whole(context))
		return VOUCH_OK;
	VOUCH_TRY(context->engine->directory_observe(it->config, &directory,
						     it->error));
	return vouch__recover_locked(context, &directory,
				     it->progress.incarnation,
				     vouch__branch_soon(), it->error);
}

/* The command was cut off after its claim, perhaps long ago. The grant is
 * voided and decided again for as long as that is possible. */
static enum vouch_error_code claim_resume(struct vouch_branching *it,
					  enum vouch_new_history_claim state)
{
	struct vouch_branch_directory found;

	if (state == VOUCH_CLAIM_OPEN && is_untouched(it)) {
		VOUCH_TRY(grant_close(it, VOUCH_GRANT_VOID));
		it->progress.history.epoch++;
		VOUCH_TRY(
			vouch__branch_step_note(it, VOUCH_NEW_HISTORY_AGREED));
		return claim(it);
	}
	if (state == VOUCH_CLAIM_OPEN)
		VOUCH_TRY(later_claim_check(it));
	if (it->kind == VOUCH_KIND_UPGRADE)
		VOUCH_TRY(source_recheck(it, state));
	directory_read(it, &found);
	if (strcmp(found.incarnation, it->progress.incarnation) == 0)
		return state == VOUCH_CLAIM_CLOSED ? grant_restore(it)
						   : VOUCH_OK;
	return vouch__error_set(it->error, VOUCH_E_CONFLICT,
				"%.300s is not the data directory for which "
				"the new history was started (P6-S2). Put the "
				"original data directory back",
				it->config->pgdata);
}

static enum vouch_error_code wal_write(struct vouch_branching *it)
{
	struct vouch_context *context = it->context;
	struct vouch_cluster_grant grant;
	struct vouch_epoch epoch;

	/* The other nodes have a record of where this WAL ends. */
	VOUCH_TRY(vouch__stopped_end(context, vouch__branch_soon(), it->error));
	grant_fill(it, VOUCH_GRANT_OPEN, &grant);
	vouch__epoch_of_grant(&grant, &epoch);
	epoch.pinned = VOUCH_NO;
	return context->engine->history_begin(it->config,
					      it->progress.old_timeline, &epoch,
					      it->work, &it->end, it->error);
}

/* Returns an error unless the claim is yet to be made, or still stands. */
static enum vouch_error_code claim_read(struct vouch_branching *it,
					enum vouch_new_history_claim *state)
{
	*state = vouch__new_history_claim_check(
		it->context, &it->progress, vouch__branch_soon(), it->error);
	if (*state == VOUCH_CLAIM_UNKNOWN)
		return it->error->code;
	return *state == VOUCH_CLAIM_OVER ? vouch__branch_overtaken(it)
					  : VOUCH_OK;
}

enum vouch_error_code vouch__branch_begin(struct vouch_branching *it)
{
	enum vouch_new_history_claim state;
	enum vouch_error_code code = claim_read(it, &state);

	it->is_given_up = state == VOUCH_CLAIM_OVER;
	if (code == VOUCH_OK)
		code = state == VOUCH_CLAIM_NOT_MADE ? claim(it)
						     : claim_resume(it, state);
	vouch__context_look_end(it->context);
	VOUCH_TRY(code);
	if (it->report)
		it->report("recording the new history");
	code = wal_write(it);
	if (code != VOUCH_OK)
		return is_untouched(it) ? claim_give_up(it) : code;
	VOUCH_TRY(claim_read(it, &state));
	return state == VOUCH_CLAIM_NOT_MADE ? vouch__branch_overtaken(it)
					     : VOUCH_OK;
}

static enum vouch_error_code seal_put(struct vouch_branching *it)
{
	struct vouch_cluster_seal seal = { .epoch = it->progress.history.epoch,
					   .timeline = it->end.timeline,
					   .record_lsn = it->end.record_lsn,
					   .record_crc = it->end.record_crc,
					   .unbroken = VOUCH_YES };

	memcpy(seal.node, it->config->node, VOUCH_NAME_SIZE);
	memcpy(seal.incarnation, it->progress.incarnation, VOUCH_NAME_SIZE);
	VOUCH_TRY(vouch__seal_publish(it->context, &seal, vouch__branch_soon(),
				      it->error));
	return vouch__seal_await(it->context, it->error);
}

/* The end of the grant raises the CIB's version: no node that returns with an
 * older CIB takes the records before it away (P6-A1). */
enum vouch_error_code vouch__branch_publish(struct vouch_branching *it)
{
	struct vouch_context *context = it->context;
	const struct vouch_mark mark = { it->end.timeline, it->end.record_lsn };
	struct vouch_directory directory;

	it->progress.history.timeline = it->end.timeline;
	VOUCH_TRY(context->engine->directory_observe(it->config, &directory,
						     it->error));
	VOUCH_TRY(vouch__mark_raise(it->config, mark, directory.history,
				    directory.history_count, it->error));
	VOUCH_TRY(vouch__new_history_write(context, &it->progress.history,
					   it->error));
	VOUCH_TRY(grant_close(it, VOUCH_GRANT_DISOWNED));
	if (!cib_has_claim(it))
		VOUCH_TRY(grant_restore(it));
	if (!cib_has_claim(it))
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"the CIB has lost the grant of the new history, and "
			"vouch could not restore it (P6-A1). Start all nodes");
	if (context->cluster && it->has_claimed)
		vouch__testimony_claimed(context, it->progress.history.epoch,
					 vouch__branch_soon());
	else if (context->cluster)
		vouch__testimony_recorded(context, it->progress.history.epoch);
	/* The new history gives up what the peer may have committed alone. */
	VOUCH_TRY(vouch__state_forget(it->config, VOUCH_FILE_SUSPENDED,
				      it->error));
	/* A resumed command lacks the evidence of its claim. */
	if (is_loss_or_restore(it) &&
	    it->evidence.after.condition == VOUCH_PRESENT &&
	    vouch__newest_epoch(&it->evidence) < it->progress.history.epoch)
		VOUCH_TRY(vouch__accepted_ring_note(
			it->config, &it->evidence.after, it->error));
	return seal_put(it);
}

/* A new history takes an epoch, but promotes no node. Without its assertions,
 * the promotion that follows would have no majority. They stay bound to their
 * ring. */
static enum vouch_error_code assertions_renew(struct vouch_branching *it)
{
	struct vouch_word_list list;

	if (!it->context->cluster)
		return VOUCH_OK;
	VOUCH_TRY(vouch__words_observe(it->context, vouch__branch_soon(), &list,
				       it->error));
	for (uint32_t i = 0; i < list.count; i++) {
		struct vouch_word *override = &list.words[i];

		if (override->condition != VOUCH_PRESENT ||
		    override->kind != VOUCH_WORD_ASSERT_DOWN ||
		    override->epoch + 1 != it->progress.history.epoch)
			continue;
		override->epoch++;
		VOUCH_TRY(vouch__word_say(it->context, override,
					  vouch__branch_soon(), it->error));
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__branch_authorize(struct vouch_branching *it)
{
	const struct vouch_config *config = it->config;
	struct vouch_word override = { .condition = VOUCH_PRESENT,
				       .kind = VOUCH_WORD_AUTHORIZE,
				       .epoch = it->progress.history.epoch + 1,
				       .uid = config->operator_uid };

	VOUCH_TRY(assertions_renew(it));
	if (config->authorization != VOUCH_AUTHORIZATION_OPERATOR)
		return VOUCH_OK;
	memcpy(override.cluster, config->name, VOUCH_NAME_SIZE);
	memcpy(override.node, config->node, VOUCH_NAME_SIZE);
	memcpy(override.id, it->progress.request_id, VOUCH_NAME_SIZE);
	memcpy(override.operator_name, config->operator_name, VOUCH_NAME_SIZE);
	VOUCH_PRINT(override.reason, "%s",
		    vouch__new_history_progress_command(&it->progress));
	vouch__clock_utc(override.said_at);
	return vouch__word_say(it->context, &override, vouch__branch_soon(),
			       it->error);
}
