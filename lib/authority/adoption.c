/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/begin_history.h"
#include "authority/contract.h"
#include "authority/gate.h"
#include "authority/own_epoch.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/peers/member_lists.h"

#define REQUEST "adoption"

struct adoption {
	struct vouch_context *context;
	const struct vouch_config *config;
	struct vouch_deadline deadline;
	struct vouch_error *error;
	struct vouch_local local;
	struct vouch_directory directory;
	struct vouch_evidence evidence;
	struct vouch_granted granted;
	struct vouch_log_record rows;
	struct vouch_contract_state contract;
	struct vouch_cluster_grant grant;
};

/* --- the evidence --------------------------------------------------------- */

static enum vouch_error_code own_facts_collect(struct adoption *it)
{
	struct vouch_adoption_facts *facts = &it->evidence.history.adoption;
	struct vouch_marker marker;

	facts->epoch = it->local.epoch;
	facts->has_marker =
		vouch__marker_read(it->config, &marker, VOUCH_IGNORED) ==
				VOUCH_E_NOT_FOUND
			? VOUCH_NO
			: VOUCH_YES;
	facts->writable =
		it->local.state == VOUCH_RUN_WRITABLE ? VOUCH_YES : VOUCH_NO;
	if (facts->writable != VOUCH_YES)
		return VOUCH_OK;
	VOUCH_TRY(it->context->engine->directory_observe(
		it->config, &it->directory, it->error));
	if (vouch__incarnation_goes_on(it->config, &it->directory) != VOUCH_YES)
		return VOUCH_OK;
	return vouch__incarnation_read(it->config, facts->incarnation,
				       it->error);
}

static enum vouch_error_code evidence_collect(struct adoption *it)
{
	const struct vouch_request request = { .id = REQUEST,
					       .origin =
						       VOUCH_ORIGIN_OPERATOR };
	struct vouch_context *context = it->context;
	struct vouch_context quiet = *context;

	VOUCH_TRY(context->engine->version_check(it->config, it->error));
	VOUCH_TRY(context->engine->cluster_names_check(it->config, it->error));
	VOUCH_TRY(context->engine->local_observe(it->config, it->deadline,
						 &it->local, it->error));
	if (context->cluster_ops && !context->cluster)
		return vouch__error_set(
			it->error, VOUCH_E_CLUSTER,
			"%s has no connection to Pacemaker (P6-A1). Run this "
			"command as root, on a node where Pacemaker is "
			"running. Add --cluster=none only if the nodes do not "
			"use Pacemaker",
			it->config->node);
	/* The collector would report that the schema vouch is missing. */
	quiet.progress = NULL;
	VOUCH_TRY(vouch__collect(&quiet, &request, NULL, 0, it->deadline,
				 &it->evidence, it->error));
	it->evidence.claim.kind = VOUCH_KIND_ADOPTION;
	it->evidence.history.given_up =
		vouch__history_other(&it->evidence.history);
	return own_facts_collect(it);
}

/* Returns NULL after an error or a veto. The caller frees the result. */
static struct adoption *adoption_ask(struct vouch_context *context,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	struct adoption *it = calloc(1, sizeof(*it));

	if (!it) {
		(void)VOUCH_NO_MEMORY(error);
		return NULL;
	}
	it->context = context;
	it->config = context->config;
	it->deadline = deadline;
	it->error = error;
	if (evidence_collect(it) == VOUCH_OK &&
	    vouch__gate_ask(&it->evidence, error) == VOUCH_OK)
		return it;
	free(it);
	return NULL;
}

enum vouch_error_code vouch__adoption_check(struct vouch_context *context,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	VOUCH_OWNED(struct adoption, it) =
		adoption_ask(context, deadline, error);

	return it ? VOUCH_OK : error->code;
}

/* --- an interrupted adoption ---------------------------------------------- */

/* Returns an interrupted adoption's grant, preferably the CIB's, or NULL. */
static const struct vouch_cluster_grant *interrupted(const struct adoption *it)
{
	const struct vouch_cluster_grant *last =
		VOUCH_LAST_GRANT(&it->granted, AT_ALL);

	if (it->granted.from_cluster > 0)
		return &it->granted.grants[0];
	return last && last->epoch == VOUCH_FIRST_EPOCH &&
			       strcmp(last->incarnation,
				      it->evidence.history.adoption
					      .incarnation) == 0
		       ? last
		       : NULL;
}

/* Its row must have the contract that would be written now (P6-S1). */
static enum vouch_error_code row_check(struct adoption *it)
{
	char texts[2][VOUCH_TERMS_TEXT_SIZE];
	struct vouch_terms terms;

	VOUCH_TRY(it->context->engine->records_observe(it->config, it->deadline,
						       &it->rows, it->error));
	vouch__terms_of_config(it->config, &terms);
	vouch__contract_state_of(it->config, &it->rows, &it->contract);
	if (!it->contract.in_force_known || it->contract.is_announced)
		return vouch__error_set(it->error, VOUCH_E_STATE,
					"this database is already adopted, and "
					"a change of its contract is in "
					"progress");
	if (vouch__terms_equal(&terms, &it->contract.in_force) &&
	    it->rows.epochs[0].contract.member_count == terms.member_count)
		return VOUCH_OK;
	vouch__terms_text(&it->contract.in_force, texts[0]);
	vouch__terms_text(&terms, texts[1]);
	return vouch__error_set(
		it->error, VOUCH_E_STATE,
		"an earlier adoption was interrupted on this node. It used the "
		"contract %.120s, but the configuration now has %.120s "
		"(P6-S1). Restore the earlier contract, and repeat the "
		"adoption. Afterwards, 'vouch contract set' can change the "
		"contract",
		texts[0], texts[1]);
}

/* --- the records ---------------------------------------------------------- */

static void grant_fill(struct adoption *it, const struct vouch_permit *permit,
		       const struct vouch_cluster_grant *before)
{
	struct vouch_cluster_grant *grant = &it->grant;

	vouch__grant_of_config(it->config, grant);
	grant->epoch = permit->epoch;
	VOUCH_COPY(grant->request_id, REQUEST);
	grant->outcome = VOUCH_GRANT_OPEN;
	grant->history = permit->history;
	grant->history.system_id = it->local.system_id;
	grant->history.timeline = it->local.timeline;
	grant->history.lsn = it->local.position;
	VOUCH_EACH (member, it->config->members, it->config->member_count)
		vouch__list_add(grant->lists.members, member->name);
	if (before) {
		grant->history = before->history;
		grant->lists = before->lists;
	}
}

static int has_same_contract(const struct vouch_cluster_grant *a,
			     const struct vouch_cluster_grant *b)
{
	int same = a->method == b->method && a->k == b->k &&
		   a->member_count == b->member_count;

	for (uint32_t i = 0; same && i < a->member_count; i++)
		same = strcmp(a->members[i], b->members[i]) == 0;
	return same;
}

/* An open claim may not have reached the DC, and is made again. */
static enum vouch_error_code claim(struct adoption *it,
				   const struct vouch_permit *permit)
{
	struct vouch_context *context = it->context;
	const struct vouch_cluster_grant *known = &it->granted.grants[0];

	if (it->granted.from_cluster == 0 ||
	    !vouch__cluster_grant_happened(known) ||
	    !has_same_contract(known, &it->grant))
		VOUCH_TRY(vouch__gate_claim(context, permit, &it->grant,
					    it->deadline, it->error));
	it->grant.outcome = VOUCH_GRANT_DONE;
	if (!context->cluster)
		return VOUCH_OK;
	return VOUCH_MANAGER(context, grant_close, it->deadline,
			     it->grant.epoch, VOUCH_GRANT_DONE, 0, it->error);
}

static enum vouch_error_code row_write(struct adoption *it)
{
	struct vouch_epoch epoch;

	vouch__epoch_of_grant(&it->grant, &epoch);
	epoch.timeline = it->local.timeline;
	epoch.start_lsn = it->local.position;
	/* A server that was not started under this contract proves nothing
	 * about the past (rule 520). */
	epoch.pinned = it->local.pinned == VOUCH_YES ? VOUCH_YES : VOUCH_NO;
	epoch.method = VOUCH_METHOD_ANY;
	return it->context->engine->epoch_write(it->config, &epoch,
						VOUCH_EPOCH_ADOPTED,
						it->deadline, it->error);
}

static enum vouch_error_code marker_write(struct adoption *it,
					  struct vouch_mark mark)
{
	struct vouch_marker marker = { .request_id = REQUEST,
				       .system_id = it->local.system_id,
				       .epoch = it->grant.epoch,
				       .timeline = it->local.timeline,
				       .from_timeline = it->local.timeline,
				       .start_lsn = it->local.position,
				       .k = it->config->k };

	VOUCH_TRY(vouch__mark_raise(it->config, mark, it->directory.history,
				    it->directory.history_count, it->error));
	memcpy(marker.cluster, it->config->name, VOUCH_NAME_SIZE);
	memcpy(marker.node, it->config->node, VOUCH_NAME_SIZE);
	memcpy(marker.incarnation, it->grant.incarnation, VOUCH_NAME_SIZE);
	return vouch__marker_write(it->config, &marker, it->error);
}

/* The end of the WAL becomes a new incarnation's first mark, and a running
 * server's files can have more WAL than it has flushed. */
static void first_mark_limit(struct adoption *it, struct vouch_mark flushed)
{
	if (it->evidence.history.adoption.incarnation[0] == '\0' &&
	    it->directory.timeline == flushed.timeline &&
	    it->directory.log_end > flushed.lsn)
		it->directory.log_end = flushed.lsn;
}

/* Grants that only this node's journal has are of an earlier set-up. */
static enum vouch_error_code permit_get(struct adoption *it,
					struct vouch_permit *permit)
{
	const struct vouch_cluster_grant *before;

	VOUCH_TRY(vouch__granted_read_all(it->context, it->deadline,
					  &it->granted, it->error));
	VOUCH_TRY(it->granted.cluster);
	before = interrupted(it);
	if (it->local.epoch != 0)
		VOUCH_TRY(row_check(it));
	else if (!before && it->granted.count > 0)
		VOUCH_TRY(vouch__history_set_aside(it->context, it->error));
	VOUCH_TRY(vouch__incarnation_settle(it->config, &it->directory,
					    it->grant.incarnation, NULL,
					    it->error));
	VOUCH_TRY(vouch__gate_pass(it->context, &it->evidence, permit,
				   it->error));
	grant_fill(it, permit, before);
	return VOUCH_OK;
}

/* A marker without a row would be a claim that no other node can see, so the
 * marker is written last. */
enum vouch_error_code vouch__adopt(struct vouch_context *context,
				   struct vouch_deadline deadline,
				   struct vouch_adopted *adopted,
				   struct vouch_error *error)
{
	VOUCH_OWNED(struct adoption, it) =
		adoption_ask(context, deadline, error);
	struct vouch_permit permit;
	struct vouch_mark mark;

	adopted->is_begun = 0;
	if (!it)
		return error->code;
	adopted->local = it->local;
	VOUCH_TRY(context->engine->whole_observe(
		it->config, it->local.timeline, it->local.position,
		&mark.timeline, &mark.lsn, error));
	first_mark_limit(it, mark);
	VOUCH_TRY(permit_get(it, &permit));
	VOUCH_TRY(claim(it, &permit));
	adopted->is_begun = 1;
	if (it->local.epoch == 0)
		VOUCH_TRY(row_write(it));
	VOUCH_TRY(vouch__record_grant(context->journal, &it->grant, error));
	return marker_write(it, mark);
}
