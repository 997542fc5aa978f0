/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "evidence/collect.h"
#include "evidence/judged_records.h"
#include "kernel/parts.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/history/present_history.h"

static int directory_read(const struct vouch_engine *engine,
			  const struct vouch_config *config,
			  struct vouch_directory *directory,
			  struct vouch_branch_directory *facts)
{
	*facts =
		(struct vouch_branch_directory){ .runs = engine->runs(config) };
	if (engine->directory_observe(config, directory, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return 0;
	facts->system_id = directory->system_id;
	facts->timeline = directory->timeline;
	facts->end_lsn = directory->log_end;
	return 1;
}

void vouch__collect_directory(const struct vouch_engine *engine,
			      const struct vouch_config *config,
			      struct vouch_branch_directory *facts)
{
	struct vouch_directory directory;

	if (!directory_read(engine, config, &directory, facts) ||
	    vouch__incarnation_goes_on(config, &directory) != VOUCH_YES ||
	    vouch__incarnation_read(config, facts->incarnation,
				    VOUCH_IGNORED) != VOUCH_OK)
		facts->incarnation[0] = '\0';
}

/* The converted directory may have the node's incarnation already. */
static void source_collect(const struct vouch_engine *engine,
			   const struct vouch_config *config,
			   struct vouch_branch_directory *facts)
{
	struct vouch_directory_record record;
	struct vouch_directory directory;

	if (directory_read(engine, config, &directory, facts) &&
	    vouch__directory_recall(config, &directory, &record) == VOUCH_YES)
		memcpy(facts->incarnation, record.incarnation, VOUCH_NAME_SIZE);
}

struct reach {
	uint32_t timeline;
	uint64_t epoch; /* the newest whose timeline is known */
};

static void reach_raise(struct reach *reach, uint32_t timeline, uint64_t epoch)
{
	if (timeline > reach->timeline)
		reach->timeline = timeline;
	if (timeline != 0 && epoch > reach->epoch)
		reach->epoch = epoch;
}

/* The highest timeline that the old history may have reached. Each grant that
 * no WAL here has seen may have begun one more (P6-S2). */
static uint32_t highest_timeline(const struct vouch_evidence *evidence)
{
	const uint64_t newest = vouch__newest_epoch(evidence);
	struct reach reach = { evidence->own.mark_timeline, 0 };
	uint64_t unseen;

	reach_raise(&reach, evidence->seal.timeline, evidence->seal.epoch);
	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		reach_raise(&reach, node->probe.timeline, node->probe.epoch);
		reach_raise(&reach, node->stopped.timeline,
			    node->stopped.epoch);
		reach_raise(&reach, node->noted.timeline, 0);
	}
	unseen = newest > reach.epoch ? newest - reach.epoch : 0;
	return reach.timeline + (uint32_t)(unseen < VOUCH_GRANTS_MAX
						   ? unseen
						   : VOUCH_GRANTS_MAX);
}

/* Returns true if the new branch has another system identifier. A manual
 * upgrade arrives as a restore. */
static int is_other_cluster(struct vouch_context *context,
			    const struct vouch_evidence *evidence)
{
	struct vouch_history own;

	if (evidence->claim.kind != VOUCH_KIND_RESTORE)
		return evidence->claim.kind == VOUCH_KIND_UPGRADE;
	vouch__history_own(context, &own);
	return own.system_id != 0 &&
	       own.system_id != evidence->branch.directory.system_id;
}

static enum vouch_error_code
old_timeline_find(struct vouch_context *context,
		  const struct vouch_upgrade *upgrade,
		  const struct vouch_new_history_progress *progress,
		  struct vouch_evidence *evidence, struct vouch_error *error)
{
	struct reach reach = { highest_timeline(evidence), 0 };
	VOUCH_LOCAL(struct vouch_granted, granted);
	struct vouch_new_history before;
	enum vouch_error_code code =
		vouch__new_history_read(context, &before, error);

	/* After an error the list still has the grants that could be read. */
	(void)!vouch__granted_read(
		context, vouch__deadline_in(context->config->probe_timeout_ms),
		granted, VOUCH_IGNORED);
	VOUCH_EACH (grant, granted->grants, granted->count)
		if (grant->timeline > reach.timeline)
			reach.timeline =
				grant->timeline +
				(uint32_t)(vouch__newest_epoch(evidence) -
					   grant->epoch) %
					VOUCH_GRANTS_MAX;
	reach_raise(&reach, before.timeline, 0);
	/* The recovery of an old backup stops at the skipped timeline. */
	if (is_other_cluster(context, evidence))
		reach.timeline++;
	reach_raise(&reach, progress->old_timeline, 0);
	reach_raise(&reach, evidence->branch.directory.timeline, 0);
	/* restore_command would lead the servers to an archived timeline. */
	if (upgrade)
		reach_raise(&reach, upgrade->needs.timeline, 0);
	evidence->branch.old_timeline = reach.timeline;
	return code;
}

/* A record that cannot be read leaves the node's directory unknown. */
static void kept_collect(struct vouch_context *context,
			 const struct vouch_upgrade *upgrade,
			 struct vouch_evidence *evidence)
{
	struct vouch_upgrade_answer answer;

	for (uint32_t i = 0; i < evidence->branch.node_count; i++) {
		struct vouch_branch_node *node = &evidence->branch.nodes[i];
		const char *name = evidence->nodes[i].name;

		node->was_upgraded =
			strcmp(name, upgrade->node) == 0 ? VOUCH_YES : VOUCH_NO;
		if (vouch__upgrade_answer_read(context, name, &answer,
					       VOUCH_IGNORED) != VOUCH_OK ||
		    answer.kept_epoch != upgrade->epoch)
			continue;
		node->keeps = answer.kept_lsn != 0 ? VOUCH_YES : VOUCH_NO;
		node->kept_timeline = answer.kept_timeline;
		node->kept_lsn = answer.kept_lsn;
	}
}

/* An earlier release's grants name no history, but the CIB records where the
 * newest one began. A record that cannot be read leaves that unknown. */
static void beginning_collect(struct vouch_context *context,
			      struct vouch_history *present)
{
	VOUCH_LOCAL(struct vouch_new_history, begun);

	if (present->id != 0 ||
	    vouch__new_history_read(context, begun, VOUCH_IGNORED) != VOUCH_OK)
		return;
	present->first_epoch = begun->epoch;
	present->system_id = begun->system_id;
}

static void upgrade_collect(struct vouch_context *context,
			    const struct vouch_upgrade *upgrade,
			    struct vouch_evidence *evidence)
{
	const struct vouch_engine *engine = context->engine;
	struct vouch_branch_facts *facts = &evidence->branch;
	struct vouch_config place = *context->config;

	facts->upgrade = (struct vouch_branch_upgrade){
		.epoch = upgrade->epoch,
		.old_system_id = upgrade->from.system_id,
		.new_system_id = upgrade->to.system_id,
		.converted_lsn = upgrade->old_end,
		.sealed_timeline = upgrade->sealed_timeline,
		.sealed_lsn = upgrade->sealed_lsn,
		.sealed_crc = upgrade->sealed_crc,
	};
	vouch__place_put(&upgrade->from, &place);
	if (evidence->claim.kind == VOUCH_KIND_UPGRADE) {
		source_collect(engine, &place, &facts->source);
		vouch__place_put(&upgrade->to, &place);
		vouch__collect_directory(engine, &place, &facts->directory);
		return;
	}
	vouch__collect_directory(engine, &place, &facts->directory);
	if (upgrade->sealed_lsn != 0 &&
	    engine->record_observe(&place, upgrade->sealed_timeline,
				   upgrade->sealed_lsn, &facts->sealed_record,
				   VOUCH_IGNORED) != VOUCH_OK)
		memset(&facts->sealed_record, 0, sizeof(facts->sealed_record));
	kept_collect(context, upgrade, evidence);
	beginning_collect(context, &evidence->history.present);
}

static void earlier_grants_omit(struct vouch_evidence *evidence)
{
	const uint64_t oldest = vouch__history_oldest_epoch(evidence);
	const uint32_t count = evidence->grant_count;

	evidence->grant_count = 0;
	for (uint32_t i = 0; i < count; i++)
		if (evidence->grants[i].epoch >= oldest)
			evidence->grants[evidence->grant_count++] =
				evidence->grants[i];
}

enum vouch_error_code
vouch__collect_branch(struct vouch_context *context, enum vouch_claim_kind kind,
		      const struct vouch_upgrade *upgrade,
		      const struct vouch_new_history_progress *progress,
		      struct vouch_deadline deadline,
		      struct vouch_evidence *evidence,
		      struct vouch_error *error)
{
	struct vouch_branch_facts *facts = &evidence->branch;
	struct vouch_request request = { .id = "begin-anew",
					 .origin = VOUCH_ORIGIN_OPERATOR };

	if (progress->request_id[0] != '\0')
		memcpy(request.id, progress->request_id, VOUCH_NAME_SIZE);
	VOUCH_PRINT(request.reason, "%s",
		    vouch__new_history_progress_command(progress));
	VOUCH_TRY(vouch__collect_whole(context, &request, NULL, 0, deadline,
				       evidence, error));
	vouch__claims_restore(evidence);
	earlier_grants_omit(evidence);
	vouch__claims_judge(evidence);
	evidence->claim.kind = kind;
	/* The command that an operator runs is the authorization (P6-A3). */
	evidence->request.authorized = VOUCH_YES;
	facts->confirmation = progress->confirmation;
	evidence->history.given_up = progress->confirmation.other_history;
	facts->node_count = context->config->member_count;
	for (uint32_t i = 0; i < facts->node_count; i++)
		if (vouch__new_history_orders_copy(&progress->history,
						   evidence->nodes[i].name, 0))
			facts->nodes[i].was_online = VOUCH_YES;
	if (upgrade)
		upgrade_collect(context, upgrade, evidence);
	else if (kind == VOUCH_KIND_ACCEPTED_LOSS || kind == VOUCH_KIND_RESTORE)
		vouch__collect_directory(context->engine, context->config,
					 &facts->directory);
	return old_timeline_find(context, upgrade, progress, evidence, error);
}
