/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file amends a grant in the CIB. It raises admin_epoch for the reasons in
 * pacemaker_grant.c. The end of a change needs no raise, because the pending
 * amendment covers the settled one (P6-S1).
 */
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/records/cib_records.h"
#include "cluster/pacemaker/records/record_store.h"

struct amending {
	const struct vouch_cluster *cluster;
	struct vouch_cluster_grant grant;
	uint64_t floor;
};

struct records {
	struct vouch_cluster_grant grant;
	struct vouch_raise_history history;
};

static enum vouch_error_code grant_find(const xmlNode *cib, const void *about,
					void *answer, struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct amending *it = about;
	struct vouch_cluster_grant *found = answer;
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(vouch__cib_grants_read(cib, it->cluster->name, grants, &count,
					 error));
	VOUCH_EACH (grant, grants, count) {
		if (grant->epoch != it->grant.epoch ||
		    strcmp(grant->holder, it->cluster->node) != 0)
			continue;
		*found = *grant;
		return VOUCH_OK;
	}
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"the CIB has no grant of epoch %" PRIu64
				" to this node",
				it->grant.epoch);
}

static enum vouch_error_code amendment_confirm(const xmlNode *cib,
					       const void *about,
					       const char *dc,
					       struct vouch_error *error)
{
	const struct amending *it = about;
	struct vouch_cluster_grant found = { 0 };

	VOUCH_TRY(grant_find(cib, it, &found, error));
	if (found.amendment.number != it->grant.amendment.number)
		return vouch__error_set(
			error, VOUCH_E_CLUSTER,
			"the DC (%s) does not have the change of the contract",
			dc);
	return VOUCH_OK;
}

static enum vouch_error_code grant_confirm(const xmlNode *cib,
					   const void *about, const char *dc,
					   struct vouch_error *error)
{
	struct vouch_cluster_grant found;

	(void)dc;
	return grant_find(cib, about, &found, error);
}

static enum vouch_error_code records_read(const xmlNode *cib, const void *about,
					  void *answer,
					  struct vouch_error *error)
{
	struct records *records = answer;

	vouch__cib_raise_history_read(cib, &records->history);
	return grant_find(cib, about, &records->grant, error);
}

static enum vouch_error_code history_begin(const struct amending *it,
					   const struct records *records,
					   struct vouch_cib_link *link,
					   struct vouch_error *error)
{
	const struct vouch_raise raise = { .check = grant_confirm,
					   .about = it,
					   .floor = it->floor,
					   .begins_history = 1 };

	if (records->history.exists)
		return VOUCH_OK;
	return vouch__generation_raise(link, &raise, error);
}

static enum vouch_error_code amending_work(const void *input, void *output,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	const struct amending *it = input;
	VOUCH_CIB_LINK(link);
	const struct vouch_raise raise = { .check = amendment_confirm,
					   .about = it,
					   .floor = it->floor };
	char id[VOUCH_RECORD_ID_SIZE], text[VOUCH_RECORD_SIZE];
	struct records records = { 0 };
	struct vouch_cluster_grant found;
	int settles;

	(void)output;
	VOUCH_TRY(vouch__cib_connect(1, deadline, &link, error));
	VOUCH_TRY(vouch__cib_ask(link, records_read, it, &records, error));
	VOUCH_TRY(history_begin(it, &records, link, error));
	found = records.grant;
	settles = vouch__amendment_is_pending(&found) &&
		  it->grant.amendment.number == found.amendment.number + 1;
	if (!vouch__grant_amend(&found, &it->grant))
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"the CIB already has amendment %u of epoch %" PRIu64,
			found.amendment.number, found.epoch);
	vouch__grant_id(it->cluster->name, found.epoch, id);
	VOUCH_TRY(vouch__grant_encode(&found, text, error));
	VOUCH_TRY(vouch__record_send(link, VOUCH_CIB_UPDATE, id, text, error));
	return settles ? VOUCH_OK
		       : vouch__generation_raise(link, &raise, error);
}

enum vouch_error_code
vouch__pacemaker_grant_amend(struct vouch_cluster *cluster,
			     struct vouch_deadline deadline,
			     const struct vouch_cluster_grant *grant,
			     uint64_t ring_seq, struct vouch_error *error)
{
	const struct amending amending = { cluster, *grant,
					   vouch__generation_floor(ring_seq) };
	const struct vouch_stay_work work = {
		.work = amending_work,
		.what = "recording the change of the contract",
		.input = &amending,
		.input_size = sizeof(amending),
	};

	vouch__pacemaker_snapshot_end(cluster);
	cluster->viewed_ms = 0; /* The next view is read again. */
	return vouch__stay_run(cluster, &work, NULL, deadline, error);
}
