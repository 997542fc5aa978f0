/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file claims, reads and closes the grants in the CIB.
 *
 * A claim creates an element. Updates of the CIB reach every node through
 * Corosync's totally ordered messages, and each CIB manager applies them in
 * that order, the creator's own included: of two that create the same id, the
 * first in that order succeeds everywhere, and the other's creator gets EEXIST
 * from its own manager. The claim then counts only once the DC's CIB shows it,
 * which is the copy that stands when the partition's copies are reconciled.
 *
 * When partitions join, the copy that stands is the one with the highest
 * (admin_epoch, epoch, num_updates), and nobody asks which of them had quorum:
 * a node that was cut off, and whose configuration somebody changed a few
 * times, would take the others' grants away (P6-A1). So a claim, once the DC
 * has it, raises admin_epoch, over whatever number of changes is made
 * elsewhere, and only counts when the DC's copy shows that, too, and still has
 * quorum. The same is done when an epoch is disowned, or a seal is broken
 * (P6-S1); the other ends of a grant only ever make others less careful, so
 * that they may be lost. Without quorum nothing is raised.
 *
 * The number is read from a copy that has the record: whoever else raises it
 * meanwhile does so after the record as well. Cut off between the two, the
 * claim is open and nobody was promoted.
 *
 * A DC that is being cut off still confirms its own claims, so it raises a CIB
 * that the other nodes never get. They then claim in a later Corosync ring. A
 * claim therefore raises admin_epoch at least to a multiple of the sequence
 * number of the ring in which it was proven. Otherwise both CIBs would have the
 * same admin_epoch, and a witness could lose a grant after its receipt.
 *
 * That does not bound an admin_epoch which is above that multiple already, for
 * example after a manual raise. With two_node both halves have quorum: the
 * claimant checks the membership right before the claim (gate.h), and a split
 * in the moment between the two is not bounded either.
 */
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/records/cib_records.h"
#include "cluster/pacemaker/records/record_store.h"

struct grant_list {
	struct vouch_generation generation;
	uint32_t count;
	struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
};

/* --- observing ------------------------------------------------------------ */

static enum vouch_error_code list_read(const xmlNode *cib, const void *about,
				       void *answer, struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;
	struct grant_list *list = answer;

	list->count = VOUCH_GRANTS_MAX;
	vouch__cib_generation_read(cib, cluster->name, &list->generation);
	return vouch__cib_grants_read(cib, cluster->name, list->grants,
				      &list->count, error);
}

const struct vouch_job vouch__observation_grants = {
	"reading the recorded grants", sizeof(struct grant_list),
	.read = list_read, .reads_only_records = 1
};

enum vouch_error_code
vouch__pacemaker_grants(struct vouch_cluster *cluster,
			struct vouch_deadline deadline,
			struct vouch_cluster_grant *grants, uint32_t *count,
			struct vouch_error *error)
{
	VOUCH_LOCAL(struct grant_list, list);

	VOUCH_TRY(vouch__observe(cluster, &vouch__observation_grants, list,
				 deadline, error));
	if (list->count > *count)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the CIB has %u grants, which exceeds "
					"the limit",
					list->count);
	memcpy(grants, list->grants, list->count * sizeof(*grants));
	*count = list->count;
	cluster->generation = list->generation;

	return VOUCH_OK;
}

void vouch__pacemaker_generation(const struct vouch_cluster *cluster,
				 struct vouch_generation *generation)
{
	*generation = cluster->generation;
}

/* --- writing -------------------------------------------------------------- */

static enum vouch_error_code grant_send(const struct vouch_cluster *cluster,
					struct vouch_cib_link *link,
					enum vouch_record_verb verb,
					const struct vouch_cluster_grant *grant,
					struct vouch_error *error)
{
	char id[VOUCH_RECORD_ID_SIZE], text[VOUCH_RECORD_SIZE];

	VOUCH_TRY(vouch__grant_encode(grant, text, error));
	vouch__grant_id(cluster->name, grant->epoch, id);
	return vouch__record_send(link, verb, id, text, error);
}

static int grant_remove(const struct vouch_cluster *cluster,
			struct vouch_cib_link *link, uint64_t epoch)
{
	char id[VOUCH_RECORD_ID_SIZE];

	vouch__grant_id(cluster->name, epoch, id);
	return vouch__record_send(link, VOUCH_CIB_REMOVE, id, NULL,
				  VOUCH_IGNORED) == VOUCH_OK;
}

static const struct vouch_cluster_grant *epoch_of(const struct grant_list *list,
						  uint64_t epoch)
{
	VOUCH_EACH (grant, list->grants, list->count)
		if (grant->epoch == epoch)
			return grant;
	return NULL;
}

/* --- claiming ------------------------------------------------------------- */

struct claim {
	const struct vouch_cluster *cluster;
	struct vouch_cluster_grant grant; /* outcome OPEN */
	const char *settles;		  /* the database, or NULL */
	uint64_t floor;			  /* of admin_epoch */
};

static int is_same_claim(const struct vouch_cluster_grant *a,
			 const struct vouch_cluster_grant *b)
{
	char left[VOUCH_RECORD_SIZE];
	char right[VOUCH_RECORD_SIZE];

	return vouch__grant_encode(a, left, NULL) == VOUCH_OK &&
	       vouch__grant_encode(b, right, NULL) == VOUCH_OK &&
	       strcmp(left, right) == 0;
}

static enum vouch_error_code taken(const struct vouch_cluster_grant *by,
				   struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_CONFLICT,
				"epoch %" PRIu64 " was already granted to %s, "
				"by request %s; nothing was changed",
				by->epoch, by->holder, by->request_id);
}

/* Checks all that stands against the claim, before anything is changed. A
 * record that this very claim left when it was interrupted does not, so that an
 * adoption can be repeated. */
static enum vouch_error_code claim_precheck(const struct claim *claim,
					    const xmlNode *cib,
					    char dc[VOUCH_NAME_SIZE],
					    int *is_there,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct grant_list, list);
	struct vouch_view view = { .quorate = VOUCH_YES };

	VOUCH_TRY(vouch__cib_view_read(cib, &view, error));
	if (view.quorate != VOUCH_YES)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"this partition has no quorum; the epoch "
			"was not claimed");
	if (!view.dc[0])
		return vouch__error_set(error, VOUCH_E_STATE,
					"the cluster currently has no DC; the "
					"epoch was not claimed");
	if (view.cib_admin_epoch >= VOUCH_GENERATION_MAX)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the CIB's admin_epoch is %" PRIu64 ", "
					"and Pacemaker cannot raise it "
					"further; the epoch was not claimed",
					view.cib_admin_epoch);
	memcpy(dc, view.dc, VOUCH_NAME_SIZE);
	VOUCH_TRY(list_read(cib, claim->cluster, list, error));
	*is_there =
		list->count > 0 &&
		is_same_claim(&list->grants[list->count - 1], &claim->grant);
	if (*is_there)
		return VOUCH_OK;
	if (list->count > 0 &&
	    list->grants[list->count - 1].epoch >= claim->grant.epoch)
		return taken(&list->grants[list->count - 1], error);
	if (list->count >= VOUCH_GRANTS_MAX)
		return vouch__error_set(
			error, VOUCH_E_LIMIT,
			"the CIB already has %u grants, and the limit is %u; "
			"the epoch was not claimed",
			list->count, (unsigned)VOUCH_GRANTS_MAX);
	return VOUCH_OK;
}

static enum vouch_error_code claim_confirm(const xmlNode *cib, const void *what,
					   const char *dc,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct grant_list, list);
	const struct claim *claim = what;
	const struct vouch_cluster_grant *found;

	VOUCH_TRY(list_read(cib, claim->cluster, list, error));
	found = epoch_of(list, claim->grant.epoch);
	if (!found)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the DC (%s) does not have the grant",
					dc);
	if (!is_same_claim(found, &claim->grant))
		return taken(found, error);
	if (list->grants[list->count - 1].epoch != claim->grant.epoch)
		return taken(&list->grants[list->count - 1], error);
	return VOUCH_OK;
}

/* Names the node that claimed the epoch first. Only the message needs that. */
static enum vouch_error_code conflict_report(const struct claim *claim,
					     struct vouch_cib_link *link,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct grant_list, list);
	const struct vouch_cluster_grant *found;

	if (vouch__cib_ask(link, list_read, claim->cluster, list,
			   VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_E_CONFLICT;
	found = epoch_of(list, claim->grant.epoch);
	return found ? taken(found, error) : VOUCH_E_CONFLICT;
}

static enum vouch_error_code uncertain(const struct claim *claim,
				       struct vouch_error *error)
{
	return vouch__error_prefix(error,
				   "could not confirm the claim of epoch "
				   "%" PRIu64 ", so that number cannot be used "
				   "again",
				   claim->grant.epoch);
}

/* From the first change on it is not certain what the others see. */
static enum vouch_error_code claim_make(const struct claim *claim,
					struct vouch_cib_link *link,
					const char *dc, int is_there,
					struct vouch_error *error)
{
	struct vouch_record_beside run;
	const struct vouch_raise raise = {
		.check = claim_confirm,
		.about = claim,
		.dc = dc,
		.settles = claim->settles,
		.floor = claim->floor,
		.begins_history = claim->grant.amendment.number != 0,
		.beside = claim->grant.run ? &run : NULL,
	};
	enum vouch_error_code code = VOUCH_OK;

	if (!is_there)
		code = grant_send(claim->cluster, link, VOUCH_CIB_CREATE,
				  &claim->grant, error);
	if (code == VOUCH_E_CONFLICT)
		return conflict_report(claim, link, error);
	vouch__run_record(claim->cluster->name, &claim->grant, &run);
	if (code == VOUCH_OK)
		code = vouch__generation_raise(link, &raise, error);
	if (code == VOUCH_OK || code == VOUCH_E_CONFLICT)
		return code;
	return code == VOUCH_E_TIMEOUT ? code : uncertain(claim, error);
}

/* A void grant that the claim passes over is no longer needed, because the
 * claim at the DC shows what it was (P6-A1). Otherwise void grants would fill
 * the table until nothing could be granted. The next claim removes what cannot
 * be removed now. */
static void passed_over_remove(const struct claim *claim,
			       struct vouch_cib_link *link)
{
	VOUCH_LOCAL(struct grant_list, list);

	if (claim->grant.follows == 0 ||
	    claim->grant.follows + 1 == claim->grant.epoch ||
	    vouch__cib_ask(link, list_read, claim->cluster, list,
			   VOUCH_IGNORED) != VOUCH_OK ||
	    !epoch_of(list, claim->grant.epoch))
		return;
	VOUCH_EACH (grant, list->grants, list->count)
		if (grant->outcome == VOUCH_GRANT_VOID &&
		    grant->epoch > claim->grant.follows &&
		    grant->epoch < claim->grant.epoch &&
		    !grant_remove(claim->cluster, link, grant->epoch))
			return;
}

static enum vouch_error_code claim_work(const void *input, void *output,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const struct claim *claim = input;
	char dc[VOUCH_NAME_SIZE];
	VOUCH_CIB_LINK(link);
	enum vouch_error_code code;
	int is_there = 0;
	xmlNode *cib;

	VOUCH_TRY(vouch__cib_connect(1, deadline, &link, error));
	VOUCH_TRY(vouch__cib_query(link, NULL, &cib, error));
	code = claim_precheck(claim, cib, dc, &is_there, error);
	vouch__cib_release(cib);
	VOUCH_TRY(code);
	VOUCH_TRY(claim_make(claim, link, dc, is_there, error));
	passed_over_remove(claim, link);
	/* The caller next checks that the cluster is still as it was
	 * for the decision. */
	vouch__cib_keep_records(link);
	vouch__snapshot_again_take(claim->cluster, output, deadline);
	return VOUCH_OK;
}

static enum vouch_error_code claim_run(struct vouch_cluster *cluster,
				       const struct claim *claim,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	const struct vouch_stay_work work = {
		.work = claim_work,
		.what = "claiming the epoch",
		.input = claim,
		.input_size = sizeof(*claim),
		.size = vouch__snapshot_again_size(),
	};
	void *seen = calloc(1, work.size);
	enum vouch_error_code code;

	if (!seen)
		return VOUCH_NO_MEMORY(error);
	code = vouch__stay_run(cluster, &work, seen, deadline, error);
	if (code == VOUCH_OK)
		vouch__snapshot_again_keep(cluster, seen);
	else
		free(seen);
	if (code == VOUCH_E_TIMEOUT)
		(void)uncertain(claim, error);
	return code;
}

enum vouch_error_code vouch__pacemaker_grant_claim(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	const struct vouch_cluster_grant *grant, struct vouch_error *error)
{
	struct claim claim = { .cluster = cluster, .grant = *grant };
	char text[VOUCH_RECORD_SIZE];

	vouch__pacemaker_snapshot_end(cluster);
	cluster->viewed_ms = 0; /* The next view is read again. */
	claim.settles =
		grant->outcome == VOUCH_GRANT_OPEN ? cluster->name : NULL;
	/* A grant that is only put back does not show that this CIB is current.
	 */
	if (claim.settles && cluster->viewed.quorate == VOUCH_YES)
		claim.floor = vouch__generation_floor(cluster->viewed.ring_seq);
	claim.grant.outcome = VOUCH_GRANT_OPEN;
	VOUCH_TRY(vouch__grant_encode(&claim.grant, text, error));
	/* Any node may cede to another site: that permits nothing here. */
	if (strcmp(grant->holder, cluster->node) != 0 &&
	    !vouch__starts_with(grant->request_id, VOUCH_CEDED))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"only %s itself can claim an epoch for "
					"%s",
					grant->holder, grant->holder);
	return claim_run(cluster, &claim, deadline, error);
}

/* --- closing -------------------------------------------------------------- */

struct closing {
	const struct vouch_cluster *cluster;
	uint64_t epoch;
	enum vouch_grant_outcome outcome;
	uint64_t keep_from;
};

static enum vouch_error_code disowned_confirm(const xmlNode *cib,
					      const void *what, const char *dc,
					      struct vouch_error *error)
{
	VOUCH_LOCAL(struct grant_list, list);
	const struct closing *closing = what;
	const struct vouch_cluster_grant *found;

	VOUCH_TRY(list_read(cib, closing->cluster, list, error));
	found = epoch_of(list, closing->epoch);
	if (!found || found->outcome != VOUCH_GRANT_DISOWNED)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the DC (%s) does not have the updated "
					"grant",
					dc);
	return VOUCH_OK;
}

/* The record stands here in any case; whether it stands against what others
 * configure elsewhere is the question. */
static enum vouch_error_code disowned_raise(const struct closing *closing,
					    struct vouch_cib_link *link,
					    struct vouch_error *error)
{
	const struct vouch_raise raise = { .check = disowned_confirm,
					   .about = closing };
	const enum vouch_error_code code =
		vouch__generation_raise(link, &raise, error);

	return code == VOUCH_OK
		       ? code
		       : vouch__error_prefix(error,
					     "this partition has recorded that "
					     "epoch %" PRIu64
					     " ran without its "
					     "contract, but another partition "
					     "may overwrite that record",
					     closing->epoch);
}

static enum vouch_error_code grant_end(const struct closing *closing,
				       struct vouch_cib_link *link,
				       const struct vouch_cluster_grant *found,
				       struct vouch_error *error)
{
	struct vouch_cluster_grant grant;

	if (!found)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the CIB has no grant of epoch "
					"%" PRIu64,
					closing->epoch);
	if (strcmp(found->holder, closing->cluster->node) != 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"epoch %" PRIu64 " was granted to %s, "
					"and only that node can record its "
					"outcome",
					found->epoch, found->holder);
	/* An amended grant may only be read as disowned (cib_records.c). */
	if (found->outcome == VOUCH_GRANT_DISOWNED &&
	    found->amendment.number != 0)
		VOUCH_TRY(grant_send(closing->cluster, link, VOUCH_CIB_UPDATE,
				     found, error));
	/* The raise is repeated, because it may have failed the time before. */
	if (found->outcome == closing->outcome &&
	    closing->outcome == VOUCH_GRANT_DISOWNED)
		return disowned_raise(closing, link, error);
	/* A promotion that took place may turn out to have run without its
	 * contract, and that outcome is final (P6-S1). */
	if (found->outcome == closing->outcome ||
	    (closing->outcome == VOUCH_GRANT_DONE &&
	     found->outcome == VOUCH_GRANT_DISOWNED))
		return VOUCH_OK;
	if (found->outcome != VOUCH_GRANT_OPEN &&
	    (closing->outcome != VOUCH_GRANT_DISOWNED ||
	     found->outcome != VOUCH_GRANT_DONE))
		return vouch__error_set(error, VOUCH_E_STATE,
					"a different outcome is already "
					"recorded for epoch %" PRIu64,
					found->epoch);
	grant = *found;
	grant.outcome = closing->outcome;
	VOUCH_TRY(grant_send(closing->cluster, link, VOUCH_CIB_UPDATE, &grant,
			     error));
	return closing->outcome == VOUCH_GRANT_DISOWNED
		       ? disowned_raise(closing, link, error)
		       : VOUCH_OK;
}

/* The record of a disowned epoch vetoes a node whose newest row is of that
 * epoch. Once the next grant is removed, the gap vetoes that node. `next` is
 * the record with the next higher epoch, or NULL. */
static int is_still_needed(const struct vouch_cluster_grant *grant,
			   const struct vouch_cluster_grant *next)
{
	return grant->outcome == VOUCH_GRANT_DISOWNED &&
	       (!next || next->epoch == grant->epoch + 1 ||
		(next->follows != 0 && next->follows <= grant->epoch));
}

/* Housekeeping: an old grant that stays does no harm. */
static void old_grants_remove(const struct closing *closing,
			      struct vouch_cib_link *link,
			      const struct grant_list *list)
{
	for (uint32_t i = 0; i < list->count; i++) {
		if (list->grants[i].epoch < closing->keep_from &&
		    list->grants[i].epoch < closing->epoch &&
		    !is_still_needed(&list->grants[i],
				     i + 1 < list->count ? &list->grants[i + 1]
							 : NULL) &&
		    !grant_remove(closing->cluster, link,
				  list->grants[i].epoch))
			return;
	}
}

static enum vouch_error_code closing_work(const void *input, void *output,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	VOUCH_LOCAL(struct grant_list, list);
	const struct closing *closing = input;
	VOUCH_CIB_LINK(link);

	(void)output;
	VOUCH_TRY(vouch__cib_connect(1, deadline, &link, error));
	VOUCH_TRY(
		vouch__cib_ask(link, list_read, closing->cluster, list, error));
	VOUCH_TRY(grant_end(closing, link, epoch_of(list, closing->epoch),
			    error));
	if (closing->outcome == VOUCH_GRANT_DONE)
		old_grants_remove(closing, link, list);
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pacemaker_grant_close(struct vouch_cluster *cluster,
			     struct vouch_deadline deadline, uint64_t epoch,
			     enum vouch_grant_outcome outcome,
			     uint64_t keep_from, struct vouch_error *error)
{
	struct closing closing = {
		.cluster = cluster,
		.epoch = epoch,
		.outcome = outcome,
		.keep_from = keep_from,
	};
	const struct vouch_stay_work work = {
		.work = closing_work,
		.what = "recording the outcome of the promotion",
		.input = &closing,
		.input_size = sizeof(closing),
	};

	vouch__pacemaker_snapshot_end(cluster);
	if (outcome != VOUCH_GRANT_DONE && outcome != VOUCH_GRANT_VOID &&
	    outcome != VOUCH_GRANT_DISOWNED)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the outcome of a grant must be done, "
					"void or disowned");
	return vouch__stay_run(cluster, &work, NULL, deadline, error);
}
