/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file has the entries with which a site takes over. They follow
 * lib/cluster/pacemaker/records/pacemaker_arrival.c.
 */
#include "invariants/truth.h"
#include "pacemaker/client.h"
#include "records/sites/site_state.h"

static const char *request_text(const struct cib *cib)
{
	return pair_find(cib->configuration.records, VOUCH_NAMED_SITE_REQUEST);
}

static uint64_t request_number(const struct cib *cib, const char *key)
{
	VOUCH_OWNED_JSON(json) = text_parse(request_text(cib));

	return number_of(json, key);
}

/* Returns true if the CIB was saved during a prompt of `vouch site lost`. */
static int has_revived_prompt(const struct cib *cib)
{
	const uint64_t begun = request_number(cib, "generation");
	struct vouch_generation generation;

	cib_generation(cib, &generation);
	return begun != 0 && generation.since >= begun;
}

static int is_taken_with_loss(const struct vouch_cluster_grant *grant)
{
	return vouch__starts_with(grant->request_id, VOUCH_TAKEN_WITH_LOSS);
}

int client_grant_is_revived(const struct cib *cib,
			    const struct vouch_cluster_grant *grant)
{
	return is_taken_with_loss(grant) && has_revived_prompt(cib) &&
	       grant->epoch > request_number(cib, "after");
}

static enum vouch_error_code takeover_check(const struct vouch_takeover *it,
					    struct vouch_error *error)
{
	const struct cib *cib = local_cib();
	const struct configuration *records = &cib->configuration;
	int dc;

	VOUCH_TRY(quorate_dc_find(&dc, error));
	VOUCH_EACH (grant, records->grants, records->grant_count)
		if ((*grant)->epoch > it->newest &&
		    !client_grant_is_revived(cib, *grant))
			return vouch__error_set(error, VOUCH_E_CONFLICT,
						"%s has already taken over",
						(*grant)->holder);
	if (records->grant_count + it->count >= VOUCH_GRANTS_MAX)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the CIB has too many grants");
	if (it->prompt && (!request_text(cib) || has_revived_prompt(cib) ||
			   strcmp(request_text(cib), it->prompt) != 0))
		return vouch__error_set(
			error, VOUCH_E_CONFLICT,
			"the record of the prompt was replaced");
	return VOUCH_OK;
}

/* The check and the write are one step. */
static enum vouch_error_code grants_create(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const struct vouch_takeover *it,
					   struct vouch_error *error)
{
	const struct configuration *records = &local_cib()->configuration;

	client_snapshot_end(cluster);
	VOUCH_TRY(client_reach("cluster.grants_create", sim_here(), deadline,
			       error));
	VOUCH_TRY(takeover_check(it, error));
	sim_trace(sim_here(), "takes over with epoch %" PRIu64 " (%s)",
		  it->grants->epoch, it->grants->request_id);
	if (is_taken_with_loss(it->grants))
		sim_oracle_loss_accepted(sim_here());
	budget_decision(sim_here());
	VOUCH_EACH (grant, it->grants, it->count)
		grant_put(grant->epoch, copy_of(grant, sizeof(*grant)));
	sim_boundary("cluster.grants_create done");
	VOUCH_TRY(client_generation_raise(deadline, error));
	VOUCH_EACH (grant, records->grants, records->grant_count)
		if ((*grant)->epoch == it->grants->epoch &&
		    strcmp((*grant)->holder, it->grants->holder) == 0 &&
		    !client_grant_is_revived(local_cib(), *grant))
			return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CLUSTER,
				"the DC does not have the grant");
}

/* The prompt goes last, because it marks the grants as void. */
static enum vouch_error_code revived_remove(struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct cib before;

	VOUCH_TRY(client_reach("cluster.site_request_remove", sim_here(),
			       deadline, error));
	before = *local_cib();
	VOUCH_EACH (grant, before.configuration.grants,
		    before.configuration.grant_count)
		if (client_grant_is_revived(&before, *grant))
			grant_put((*grant)->epoch, NULL);
	pair_set(&cib_edit(sim_here())->records, VOUCH_NAMED_SITE_REQUEST,
		 NULL);
	return client_commit("cluster.site_request_remove done");
}

static enum vouch_error_code request_settle(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    int outdates,
					    char text[VOUCH_NAMED_SIZE],
					    struct vouch_error *error)
{
	const struct cib *cib = local_cib();
	struct vouch_generation generation;

	client_snapshot_end(cluster);
	for (;; outdates = 0) {
		VOUCH_TRY(client_connect("cluster.site_request", deadline,
					 error));
		cib_generation(cib, &generation);
		if (outdates ||
		    (generation.since && generation.since == generation.now))
			VOUCH_TRY(client_generation_raise(deadline, error));
		else if (has_revived_prompt(cib))
			VOUCH_TRY(revived_remove(deadline, error));
		else
			return vouch__build(
				text, VOUCH_NAMED_SIZE, error, "%s",
				request_text(cib) ? request_text(cib) : "");
	}
}

void client_sites_enter(struct vouch_cluster_ops *ops)
{
	ops->grants_create = grants_create;
	ops->site_request_settle = request_settle;
}
