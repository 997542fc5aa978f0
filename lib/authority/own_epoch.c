/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file fills the records of an epoch that is granted to this node, and
 * corrects them while the node is the primary.
 */
#include "authority/own_epoch.h"

#include "common/config.h"
#include "records/authority/cluster_records.h"

void vouch__grant_of_config(const struct vouch_config *config,
			    struct vouch_cluster_grant *grant)
{
	struct vouch_terms terms;

	vouch__terms_of_config(config, &terms);
	VOUCH_COPY(grant->holder, config->node);
	grant->method = terms.method;
	grant->k = terms.k;
	grant->member_count = terms.member_count;
	memcpy(grant->members, terms.members, sizeof(terms.members));
}

void vouch__epoch_of_grant(const struct vouch_cluster_grant *grant,
			   struct vouch_epoch *epoch)
{
	memset(epoch, 0, sizeof(*epoch));
	epoch->epoch = grant->epoch;
	VOUCH_COPY(epoch->holder, grant->holder);
	VOUCH_COPY(epoch->incarnation, grant->incarnation);
	VOUCH_COPY(epoch->request_id, grant->request_id);
	epoch->method = grant->method;
	epoch->k = grant->k;
	epoch->member_count = grant->member_count;
	memcpy(epoch->members, grant->members, sizeof(epoch->members));
}

/* --- a damaged row -------------------------------------------------------- */

/* The grant of the epoch that the marker names, as this node journalled it. */
static enum vouch_error_code
marked_grant_find(const struct vouch_config *config,
		  const struct vouch_marker *marker,
		  struct vouch_cluster_grant *grant, struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	VOUCH_OWNED_JOURNAL(journal) = NULL;
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(vouch__journal_open(config, 0, &journal, error));
	VOUCH_TRY(vouch__records_grants(journal, grants, &count, error));
	for (uint32_t i = 0; i < count; i++) {
		*grant = grants[i];
		if (grant->epoch == marker->epoch &&
		    strcmp(grant->holder, marker->node) == 0 &&
		    strcmp(grant->incarnation, marker->incarnation) == 0)
			return VOUCH_OK;
	}
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"this node's journal has no grant for the "
				"current epoch");
}

/* Fills the row as it was written after the promotion. The server has run since
 * then with the same command line, and its grant shows whether it always
 * enforced the contract (P6-S1). */
static void epoch_fill(const struct vouch_local *local,
		       const struct vouch_marker *marker,
		       const struct vouch_cluster_grant *grant,
		       struct vouch_epoch *epoch)
{
	vouch__epoch_of_grant(grant, epoch);
	memcpy(epoch->request_id, marker->request_id, VOUCH_NAME_SIZE);
	epoch->timeline = marker->timeline;
	epoch->start_lsn = marker->start_lsn;
	epoch->pinned = grant->outcome == VOUCH_GRANT_DONE &&
					local->contract_pinned == VOUCH_YES &&
					local->pinned == VOUCH_YES
				? VOUCH_YES
				: VOUCH_NO;
}

enum vouch_error_code vouch__epoch_row_restore(
	const struct vouch_config *config, const struct vouch_engine *engine,
	const struct vouch_local *local, const struct vouch_marker *marker,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	struct vouch_cluster_grant grant;
	struct vouch_epoch epoch;

	VOUCH_TRY(marked_grant_find(config, marker, &grant, error));
	epoch_fill(local, marker, &grant, &epoch);
	return engine->epoch_write(config, &epoch, VOUCH_EPOCH_AGAIN, deadline,
				   error);
}

/* --- an epoch without its contract ---------------------------------------- */

static enum vouch_error_code journal_disown(struct vouch_context *context,
					    uint64_t epoch,
					    struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(
		vouch__records_grants(context->journal, grants, &count, error));
	VOUCH_EACH (grant, grants, count) {
		if (grant->epoch != epoch ||
		    strcmp(grant->holder, context->config->node) != 0)
			continue;
		if (grant->outcome == VOUCH_GRANT_DISOWNED)
			return VOUCH_OK;
		grant->outcome = VOUCH_GRANT_DISOWNED;
		return vouch__record_grant(context->journal, grant, error);
	}
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"the journal has no grant of epoch "
				"%" PRIu64 " to this node",
				epoch);
}

static enum vouch_error_code cluster_disown(struct vouch_context *context,
					    uint64_t epoch,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	if (!context->cluster_ops)
		return VOUCH_OK;
	if (!context->cluster)
		return VOUCH_NO_CLUSTER(error);
	return VOUCH_MANAGER(context, grant_close, deadline, epoch,
			     VOUCH_GRANT_DISOWNED, 0, error);
}

/* The CIB comes first, because the other nodes read it. It is written even if
 * the journal cannot be. */
enum vouch_error_code vouch__epoch_disown(struct vouch_context *context,
					  uint64_t epoch,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	enum vouch_error_code code =
		cluster_disown(context, epoch, deadline, error);
	enum vouch_error_code journalled = journal_disown(
		context, epoch, code == VOUCH_OK ? error : VOUCH_IGNORED);

	return code != VOUCH_OK ? code : journalled;
}

enum vouch_error_code vouch__epoch_leave(struct vouch_context *context,
					 uint64_t epoch,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	enum vouch_error_code code;

	/* A seal outranks a disowned epoch. */
	if (context->cluster)
		VOUCH_TRY(VOUCH_MANAGER(context, named_set, deadline, "seal",
					NULL, error));
	code = cluster_disown(context, epoch, deadline, error);
	return code == VOUCH_E_NOT_FOUND ? VOUCH_OK : code;
}
