/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file writes vouch's records into the simulated CIB, with the updates and
 * the queries of lib/cluster/pacemaker/records.
 */
#include "exceptions.h"
#include "invariants/invariants.h"
#include "pacemaker/client.h"
#include "records/authority/cluster_records.h"

static const struct configuration *records(void)
{
	return &local_cib()->configuration;
}

/* --- raising admin_epoch -------------------------------------------------- */

/* The record that the DC must have before and after the raise. */
struct raise {
	int dc, settles;
	const struct vouch_cluster_grant *claim, *amended;
	const struct vouch_cluster_seal *seal;
	uint64_t disowned, floor;
};

static const struct vouch_cluster_grant *grant_find(uint64_t epoch)
{
	VOUCH_EACH (grant, records()->grants, records()->grant_count)
		if ((*grant)->epoch == epoch)
			return *grant;
	return NULL;
}

static const struct vouch_cluster_grant *newest_grant(void)
{
	const uint32_t count = records()->grant_count;

	return count ? records()->grants[count - 1] : NULL;
}

static int is_same_record(const struct vouch_shape *shape, const void *a,
			  const void *b)
{
	char left[VOUCH_NAMED_SIZE], right[VOUCH_NAMED_SIZE];

	return a == b || (a &&
			  vouch__shape_write(shape, a, left, sizeof(left),
					     NULL) == VOUCH_OK &&
			  vouch__shape_write(shape, b, right, sizeof(right),
					     NULL) == VOUCH_OK &&
			  strcmp(left, right) == 0);
}

static enum vouch_error_code conflict(struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_CONFLICT,
				"the CIB has another record in that place");
}

static int is_amended(const struct vouch_cluster_grant *grant)
{
	const struct vouch_cluster_grant *found = grant_find(grant->epoch);

	return found && found->amendment.number == grant->amendment.number;
}

/* A DC that responds has the same CIB as this node, so the local copy shows
 * which records the DC has. */
static enum vouch_error_code dc_confirm(const struct raise *it,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const struct vouch_cluster_grant *found;

	if (it->dc == SIM_NO_NODE)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the cluster has no DC");
	VOUCH_TRY(client_reach("cluster.dc_confirm", it->dc, deadline, error));
	if (!local_cib()->has_quorum)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the DC has no quorum");
	if (it->seal)
		return is_same_record(&vouch__seal_shape, records()->seal,
				      it->seal)
			       ? VOUCH_OK
			       : conflict(error);
	if (it->amended)
		return is_amended(it->amended) ? VOUCH_OK : conflict(error);
	if (!it->claim && !it->disowned)
		return VOUCH_OK;
	found = grant_find(it->claim ? it->claim->epoch : it->disowned);
	if (!found || (!it->claim && found->outcome != VOUCH_GRANT_DISOWNED))
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the DC does not have the grant");
	if (it->claim &&
	    !is_same_record(&vouch__grant_shape, newest_grant(), it->claim))
		return conflict(error);
	return VOUCH_OK;
}

static enum vouch_error_code generation_raise(struct raise it,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	struct vouch_generation before;
	struct configuration *edited;
	uint64_t raised;

	/* Pacemaker rejects an update that would lower the version. */
	do {
		VOUCH_TRY(dc_confirm(&it, deadline, error));
		cib_generation(local_cib(), &before);
		raised = before.now < it.floor ? it.floor : before.now + 1;
		VOUCH_TRY(client_reach("cluster.raise", sim_here(), deadline,
				       error));
	} while (local_cib()->admin_epoch > raised);
	edited = cib_edit(sim_here());
	edited->raised_to = raised;
	daemons[sim_here()].ring->cib.admin_epoch = edited->raised_to;
	edited->doubted_until = before.since;
	edited->is_settled = before.since && (it.settles || before.settled[0]);
	if (it.claim && it.claim->run) {
		edited->run_epoch = it.claim->epoch;
		edited->run = it.claim->run;
	}
	cib_deliver();
	return dc_confirm(&it, deadline, error);
}

enum vouch_error_code client_generation_raise(struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	return generation_raise((struct raise){ .dc = local_cib()->dc },
				deadline, error);
}

/* --- grants --------------------------------------------------------------- */

void grant_put(uint64_t epoch, const struct vouch_cluster_grant *grant)
{
	const struct configuration *old = records();
	struct configuration *it = cib_edit(sim_here());

	it->grant_count = 0;
	VOUCH_EACH (other, old->grants, old->grant_count)
		it->grant_count += (*other)->epoch < epoch;
	if (grant)
		it->grants[it->grant_count++] = grant;
	VOUCH_EACH (other, old->grants, old->grant_count)
		if ((*other)->epoch > epoch)
			it->grants[it->grant_count++] = *other;
	cib_deliver();
}

static enum vouch_error_code
claim_create(const struct vouch_cluster_grant *claim,
	     struct vouch_deadline deadline, struct vouch_error *error)
{
	const struct vouch_cluster_grant *newest = newest_grant();

	if (newest && newest->epoch >= claim->epoch)
		return is_same_record(&vouch__grant_shape, newest, claim)
			       ? VOUCH_OK
			       : conflict(error);
	VOUCH_TRY(client_reach("cluster.grant_create", sim_here(), deadline,
			       error));
	if (grant_find(claim->epoch))
		return conflict(error);
	if (records()->grant_count == VOUCH_GRANTS_MAX)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the CIB has too many grants");
	sim_trace(sim_here(), "claims epoch %" PRIu64 " with k=%d",
		  claim->epoch, claim->k);
	if (!vouch__grant_is_ceded(claim)) {
		sim_oracle_claimed(sim_here());
		budget_grant(claim->k);
	}
	invariants_claim(claim);
	invariants_history(claim);
	grant_put(claim->epoch, claim);
	return VOUCH_OK;
}

static enum vouch_error_code
grant_claim(struct vouch_cluster *cluster, struct vouch_deadline deadline,
	    const struct vouch_cluster_grant *grant, struct vouch_error *error)
{
	struct vouch_cluster_grant *claim = copy_of(grant, sizeof(*grant));
	struct raise raise = { .claim = claim,
			       .settles = grant->outcome == VOUCH_GRANT_OPEN };

	client_snapshot_end(cluster);
	cluster->viewed_ms = 0;
	if (raise.settles && cluster->viewed.has_quorum)
		raise.floor = vouch__generation_floor(
			cluster->viewed.node.ring->sequence);
	claim->outcome = VOUCH_GRANT_OPEN;
	if (claim->follows >= claim->epoch ||
	    !vouch__text_is_plain(claim->incarnation) ||
	    !vouch__text_is_plain(claim->request_id) ||
	    (sim_node_find(claim->holder) != sim_here() &&
	     !vouch__grant_is_ceded(claim)))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the grant is invalid");
	VOUCH_TRY(client_connect("cluster.grant_claim", deadline, error));
	VOUCH_TRY(quorate_dc_find(&raise.dc, error));
	VOUCH_TRY(claim_create(claim, deadline, error));
	VOUCH_TRY(generation_raise(raise, deadline, error));
	for (uint64_t epoch = claim->follows + 1;
	     claim->follows && epoch < claim->epoch; epoch++)
		if (grant_find(epoch) &&
		    grant_find(epoch)->outcome == VOUCH_GRANT_VOID)
			grant_put(epoch, NULL);
	client_reading_take(&cluster->claimed);
	sim_boundary("cluster.grant_claim done");
	cluster->claimed_ms = vouch__clock_steady_ms();
	return VOUCH_OK;
}

/* A disowned grant stays while the next grant follows it. */
static void old_grants_remove(uint64_t keep_from)
{
	const struct configuration old = *records();

	for (uint32_t i = 0;
	     i + 1 < old.grant_count && old.grants[i]->epoch < keep_from; i++) {
		const struct vouch_cluster_grant *it = old.grants[i];
		const struct vouch_cluster_grant *next = old.grants[i + 1];

		if (it->outcome != VOUCH_GRANT_DISOWNED ||
		    (next->epoch != it->epoch + 1 &&
		     (!next->follows || next->follows > it->epoch)))
			grant_put(it->epoch, NULL);
	}
}

static enum vouch_error_code
outcome_write(const struct vouch_cluster_grant *found,
	      enum vouch_grant_outcome outcome, struct vouch_deadline deadline,
	      struct vouch_error *error)
{
	struct vouch_cluster_grant *closed;

	if (found->outcome == outcome ||
	    (outcome == VOUCH_GRANT_DONE &&
	     found->outcome == VOUCH_GRANT_DISOWNED))
		return VOUCH_OK;
	if (found->outcome != VOUCH_GRANT_OPEN &&
	    (outcome != VOUCH_GRANT_DISOWNED ||
	     found->outcome != VOUCH_GRANT_DONE))
		return vouch__error_set(error, VOUCH_E_STATE,
					"the grant has a different outcome");
	VOUCH_TRY(client_reach("cluster.grant_update", sim_here(), deadline,
			       error));
	if (!grant_find(found->epoch))
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the grant was removed");
	closed = copy_of(found, sizeof(*found));
	closed->outcome = outcome;
	invariants_close(closed);
	grant_put(closed->epoch, closed);
	return VOUCH_OK;
}

static enum vouch_error_code
grant_close(struct vouch_cluster *cluster, struct vouch_deadline deadline,
	    uint64_t epoch, enum vouch_grant_outcome outcome,
	    uint64_t keep_from, struct vouch_error *error)
{
	const struct vouch_cluster_grant *found;

	client_snapshot_end(cluster);
	VOUCH_TRY(client_connect("cluster.grant_close", deadline, error));
	found = grant_find(epoch);
	if (!found)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the CIB has no such grant");
	if (sim_node_find(found->holder) != sim_here())
		return vouch__error_set(error, VOUCH_E_STATE,
					"another node has that grant");
	VOUCH_TRY(outcome_write(found, outcome, deadline, error));
	if (outcome == VOUCH_GRANT_DISOWNED)
		VOUCH_TRY(generation_raise(
			(struct raise){ local_cib()->dc, .disowned = epoch },
			deadline, error));
	if (outcome == VOUCH_GRANT_DONE && cib_is_current(sim_here()))
		old_grants_remove(keep_from < epoch ? keep_from : epoch);
	return client_commit("cluster.grant_close done");
}

/* The query follows all earlier updates, so a lagging node does not respond. */
static enum vouch_error_code copy_confirm(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  const char *node,
					  struct vouch_error *error)
{
	(void)cluster;
	if (sim_node_find(node) == SIM_NO_NODE)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"there is no node %s", node);
	return client_reach("cluster.copy_confirm", sim_node_find(node),
			    deadline, error);
}

/* --- the seal ------------------------------------------------------------- */

static enum vouch_error_code seal_write(const struct vouch_cluster_seal *seal,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	VOUCH_TRY(client_reach("cluster.seal_record", sim_here(), deadline,
			       error));
	if (!is_same_record(&vouch__seal_shape, records()->seal, seal))
		cib_edit(sim_here())->seal = seal;
	cib_deliver();
	VOUCH_TRY(client_connect("cluster.seal_record done", deadline, error));
	if (!is_same_record(&vouch__seal_shape, records()->seal, seal))
		return conflict(error);
	if (seal->unbroken == VOUCH_YES)
		return VOUCH_OK;
	return generation_raise((struct raise){ local_cib()->dc, .seal = seal },
				deadline, error);
}

static enum vouch_error_code seal_end(struct vouch_cluster *cluster,
				      struct vouch_error *error)
{
	const struct vouch_cluster_seal *seal = cluster->seal;
	const enum vouch_error_code code = cluster->seal_error.code;

	cluster->seal = NULL;
	cluster->seal_error.code = VOUCH_OK;
	if (code != VOUCH_OK)
		return vouch__error_set(error, code, "%s",
					cluster->seal_error.text);
	return seal ? seal_write(seal, cluster->seal_deadline, error)
		    : VOUCH_OK;
}

/* The real write runs beside the caller. Here it runs first or last. */
static enum vouch_error_code seal_begin(struct vouch_cluster *cluster,
					struct vouch_deadline deadline,
					const struct vouch_cluster_seal *seal,
					struct vouch_error *error)
{
	if (!seal->epoch || !seal->timeline || !seal->record_lsn ||
	    !vouch__text_is_plain(seal->incarnation))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the seal is incomplete");
	/* The new seal replaces an earlier one, whether that was stored or not.
	 */
	(void)seal_end(cluster, VOUCH_IGNORED);
	invariants_seal(seal);
	cluster->seal = copy_of(seal, sizeof(*seal));
	cluster->seal_deadline = deadline;
	if (cib_is_current(sim_here()) && sim_chance(70))
		(void)seal_end(cluster, &cluster->seal_error);
	return VOUCH_OK;
}

static enum vouch_error_code seal_record(struct vouch_cluster *cluster,
					 struct vouch_deadline deadline,
					 const struct vouch_cluster_seal *seal,
					 struct vouch_error *error)
{
	client_snapshot_end(cluster);
	VOUCH_TRY(seal_begin(cluster, deadline, seal, error));
	return seal_end(cluster, error);
}

/* --- amendments ----------------------------------------------------------- */

static enum vouch_error_code
grant_amend(struct vouch_cluster *cluster, struct vouch_deadline deadline,
	    const struct vouch_cluster_grant *grant, uint64_t ring,
	    struct vouch_error *error)
{
	struct raise raise = { .amended = grant,
			       .floor = vouch__generation_floor(ring) };
	const struct vouch_cluster_grant *found;
	struct vouch_cluster_grant *amended;

	client_snapshot_end(cluster);
	cluster->viewed_ms = 0;
	VOUCH_TRY(client_connect("cluster.grant_amend", deadline, error));
	found = grant_find(grant->epoch);
	if (!found || sim_node_find(found->holder) != sim_here())
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the CIB has no such grant");
	amended = copy_of(found, sizeof(*found));
	if (!vouch__grant_amend(amended, grant))
		return conflict(error);
	VOUCH_TRY(client_reach("cluster.grant_update", sim_here(), deadline,
			       error));
	if (!grant_find(grant->epoch))
		return conflict(error);
	sim_trace(sim_here(), "records amendment %u with k=%d of %u",
		  grant->amendment.number, grant->k, grant->member_count);
	budget_decision(sim_here());
	budget_grant(grant->k);
	invariants_claim(amended);
	grant_put(grant->epoch, amended);
	sim_boundary("cluster.grant_update done");
	if (vouch__amendment_is_pending(found) &&
	    grant->amendment.number == found->amendment.number + 1)
		return VOUCH_OK;
	raise.dc = local_cib()->dc;
	VOUCH_TRY(generation_raise(raise, deadline, error));
	return client_commit("cluster.grant_amend done");
}

/* --- other records -------------------------------------------------------- */

static enum vouch_error_code override_write(enum vouch_word_kind kind, int node,
					    const struct vouch_word *override,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	int dc;

	VOUCH_TRY(client_reach("cluster.word_record", sim_here(), deadline,
			       error));
	VOUCH_TRY(quorate_dc_find(&dc, error));
	if (records()->overrides[node][kind] != override)
		cib_edit(sim_here())->overrides[node][kind] = override;
	cib_deliver();
	VOUCH_TRY(
		client_reach("cluster.word_record done", dc, deadline, error));
	return records()->overrides[node][kind] == override ? VOUCH_OK
							    : conflict(error);
}

static enum vouch_error_code override_record(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     const struct vouch_word *given,
					     struct vouch_error *error)
{
	struct vouch_word *stored = copy_of(given, sizeof(*given));
	char text[VOUCH_WORD_SIZE];

	client_snapshot_end(cluster);
	VOUCH_TRY(vouch__word_encode(given, text, error));
	vouch__override_place(text, given->kind, SIM_RESOURCE, given->node,
			      stored);
	return override_write(given->kind, sim_node_find(given->node), stored,
			      deadline, error);
}

static enum vouch_error_code override_remove(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     enum vouch_word_kind kind,
					     const char *node,
					     struct vouch_error *error)
{
	client_snapshot_end(cluster);
	return override_write(kind, sim_node_find(node), NULL, deadline, error);
}

static enum vouch_error_code loss_record(struct vouch_cluster *cluster,
					 struct vouch_deadline deadline,
					 const struct vouch_loss *loss,
					 struct vouch_error *error)
{
	struct configuration *it;

	client_snapshot_end(cluster);
	VOUCH_TRY(client_reach("cluster.loss_record", sim_here(), deadline,
			       error));
	VOUCH_EACH (other, records()->losses, records()->loss_count)
		if (strcmp((*other)->id, loss->id) == 0)
			return VOUCH_OK;
	if (records()->loss_count == LOSSES_MAX)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the CIB has too many losses");
	it = cib_edit(sim_here());
	it->losses[it->loss_count++] = copy_of(loss, sizeof(*loss));
	return client_commit("cluster.loss_record done");
}

static enum vouch_error_code named_set(struct vouch_cluster *cluster,
				       struct vouch_deadline deadline,
				       const char *name, const char *text,
				       struct vouch_error *error)
{
	const char *old;
	uint64_t epoch;

	client_snapshot_end(cluster);
	VOUCH_TRY(
		client_reach("cluster.named_set", sim_here(), deadline, error));
	/* In the real CIB, a grant and the seal are records with these names.
	 */
	if (!text && sscanf(name, "grant-%" SCNu64, &epoch) == 1 &&
	    grant_find(epoch))
		grant_put(epoch, NULL);
	if (!text && strcmp(name, "seal") == 0 && records()->seal)
		cib_edit(sim_here())->seal = NULL;
	old = pair_find(records()->records, name);
	if (strcmp(old ? old : "", text ? text : "") != 0)
		pair_set(&cib_edit(sim_here())->records, name, text);
	return client_commit("cluster.named_set done");
}

void client_records_enter(struct vouch_cluster_ops *ops)
{
	ops->word_record = override_record;
	ops->word_remove = override_remove;
	ops->grant_claim = grant_claim;
	ops->grant_close = grant_close;
	ops->grant_amend = grant_amend;
	ops->copy_confirm = copy_confirm;
	ops->seal_begin = seal_begin;
	ops->seal_end = seal_end;
	ops->seal_record = seal_record;
	ops->loss_record = loss_record;
	ops->named_set = named_set;
}
