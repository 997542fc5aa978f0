/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/site_handover.h"

#include "authority/contract.h"
#include "authority/gate.h"
#include "authority/receipts.h"
#include "common/config.h"
#include "kernel/decide.h"
#include "kernel/proof/proof_site.h"

enum { VIEWS_MAX = 4 };

/* One claim, from its evidence to its grants. */
struct claim {
	struct vouch_context *context;
	struct vouch_deadline deadline;
	struct vouch_error *error;
	struct vouch_evidence evidence;
	struct vouch_verdict verdict;
	struct vouch_permit permit;
	struct vouch_site_standing standing;
	struct vouch_cluster_grant grants[2];
	struct vouch_sites sites;
};

/* Declares `it` as a new claim. */
#define CLAIM_BEGIN(it)                                                        \
	VOUCH_LOCAL(struct claim, it);                                         \
	it->context = context;                                                 \
	it->deadline = deadline;                                               \
	it->error = error

/* Collects and decides, again while the view changes. Writes nothing. */
static enum vouch_error_code claim_ask(struct claim *it,
				       enum vouch_claim_kind kind,
				       const char *id,
				       const struct vouch_sites_facts *facts)
{
	struct vouch_request request = { .origin = VOUCH_ORIGIN_OPERATOR,
					 .reason = "vouch site" };
	const int needs_view =
		kind != VOUCH_KIND_SITE_JOIN && kind != VOUCH_KIND_SITE_YIELD;
	int views = 0;

	VOUCH_TRY(VOUCH_BUILD(request.id, it->error, "%s", id));
	do {
		if (vouch__collect_cluster(it->context, &request, needs_view,
					   it->deadline, &it->evidence,
					   it->error) != VOUCH_OK)
			return it->error->code;
		it->evidence.claim.kind = kind;
		it->evidence.site = *facts;
		vouch__decide(&it->evidence, &it->verdict);
	} while (it->verdict.deciding_rule == VOUCH_RULE_VIEW_SAME &&
		 ++views < VIEWS_MAX);
	return vouch__gate_ask(&it->evidence, it->error);
}

/* A round asks again and again, so only a permit is journalled. */
static enum vouch_error_code claim_pass(struct claim *it)
{
	return vouch__gate_pass(it->context, &it->evidence, &it->permit,
				it->error);
}

static int is_vetoed_for(const struct claim *it, enum vouch_reason reason)
{
	for (uint32_t i = 0; i < it->verdict.finding_count; i++)
		if (it->verdict.findings[i].reason == reason)
			return 1;
	return 0;
}

/* --- leaving --- */

static enum vouch_error_code follow(struct claim *it,
				    enum vouch_claim_kind kind,
				    const char *request,
				    const struct vouch_sites_facts *facts)
{
	VOUCH_TRY(claim_ask(it, kind, request, facts));
	VOUCH_TRY(claim_pass(it));
	vouch__ceded_grant(it->sites.other, request, it->permit.epoch,
			   &it->grants[0]);
	return vouch__gate_claim(it->context, &it->permit, &it->grants[0],
				 it->deadline, it->error);
}

enum vouch_error_code vouch__site_join(struct vouch_context *context,
				       const char *other,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	CLAIM_BEGIN(it);
	struct vouch_sites_facts facts;
	enum vouch_error_code code;

	VOUCH_TRY(VOUCH_BUILD(it->sites.other, error, "%s", other));
	code = vouch__site_standing(context, deadline, &it->standing, error);
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	vouch__site_facts_begin(&it->standing, &facts);
	return follow(it, VOUCH_KIND_SITE_JOIN, VOUCH_CEDED_AT_JOIN, &facts);
}

enum vouch_error_code
vouch__site_put_back(struct vouch_context *context,
		     const struct vouch_site_standing *standing,
		     const struct vouch_sites_facts *facts,
		     struct vouch_deadline deadline, struct vouch_error *error)
{
	CLAIM_BEGIN(it);

	VOUCH_TRY(vouch__sites_share_branch(context, deadline, error));
	VOUCH_TRY(claim_ask(it, VOUCH_KIND_SITE_JOIN, standing->last.request_id,
			    facts));
	VOUCH_TRY(claim_pass(it));
	it->grants[0] = standing->last;
	it->grants[0].outcome = VOUCH_GRANT_DONE; /* see grant_claim */
	return vouch__gate_claim(context, &it->permit, &it->grants[0], deadline,
				 error);
}

enum vouch_error_code
vouch__site_seal_find(struct vouch_context *context,
		      const struct vouch_site_standing *standing,
		      struct vouch_deadline deadline,
		      struct vouch_cluster_seal *seal,
		      struct vouch_error *error)
{
	const struct vouch_cluster_grant *held = &standing->held;
	enum vouch_error_code code =
		VOUCH_MANAGER(context, seal_observe, deadline, seal, error);

	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return code;
	/* A pushed CIB lacks the seal. Only its own node ever breaks a seal,
	 * and journals that too. */
	if (code != VOUCH_OK || seal->epoch < held->epoch)
		code = vouch__records_seal(context->journal, seal, error);
	if (code == VOUCH_OK && seal->unbroken == VOUCH_YES &&
	    seal->epoch == held->epoch &&
	    strcmp(seal->node, held->holder) == 0 &&
	    strcmp(seal->incarnation, held->incarnation) == 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"neither the CIB nor this node has a valid "
				"seal of the last primary, %s (P6-S1)",
				held->holder);
}

enum vouch_error_code vouch__site_cede(struct vouch_context *context,
				       const struct vouch_sites_facts *facts,
				       const char *request,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	CLAIM_BEGIN(it);
	struct vouch_sites_facts own;
	enum vouch_error_code code = VOUCH_OK;

	vouch__context_look_end(context);
	/* Another node may have removed the other site since the request. */
	VOUCH_TRY(vouch__sites_share(context, error));
	VOUCH_TRY(vouch__sites_read(context->config, &it->sites, error));
	if (!facts) {
		code = vouch__site_standing(context, deadline, &it->standing,
					    error);
		vouch__site_facts_read(context->config, &it->standing, &own);
		/* This node has been the primary until now. */
		own.witnesses.uninterrupted = VOUCH_YES;
		facts = &own;
	}
	if (code == VOUCH_OK && facts->own.role != VOUCH_SITE_FOLLOWS)
		code = follow(it, VOUCH_KIND_SITE_CEDE, request, facts);
	return code;
}

enum vouch_error_code
vouch__site_cede_ask(struct vouch_context *context,
		     const struct vouch_sites_facts *facts,
		     struct vouch_deadline deadline, struct vouch_error *error)
{
	CLAIM_BEGIN(it);

	if (claim_ask(it, VOUCH_KIND_SITE_CEDE, VOUCH_CEDED_BY_MOVE, facts) !=
		    VOUCH_OK &&
	    it->verdict.finding_count == 0)
		return error->code;
	it->evidence.site.writable = VOUCH_NO;
	it->evidence.seal =
		(struct vouch_seal){ .condition = VOUCH_PRESENT,
				     .order = it->evidence.before.order + 1,
				     .node = facts->holder,
				     .epoch = facts->own.held,
				     .unbroken = VOUCH_YES };
	return vouch__gate_ask(&it->evidence, error);
}

enum vouch_error_code vouch__site_yield(struct vouch_context *context,
					const struct vouch_sites_facts *facts,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	CLAIM_BEGIN(it);

	VOUCH_TRY(vouch__sites_read(context->config, &it->sites, error));
	return follow(it, VOUCH_KIND_SITE_YIELD, VOUCH_CEDED_REPLACED, facts);
}

/* --- arriving --- */

static enum vouch_error_code arrival_ask(struct claim *it,
					 const struct vouch_site_arrival *from,
					 const struct vouch_sites_facts *facts,
					 enum vouch_claim_kind kind)
{
	const int by_seal = kind == VOUCH_KIND_SITE_TAKE;
	const struct vouch_site_branch branch =
		vouch__site_branch_after(facts, by_seal);
	const int follows = facts->own.role == VOUCH_SITE_FOLLOWS;
	char request[VOUCH_NAME_SIZE];

	if ((follows && from->local->state != VOUCH_RUN_STANDBY) ||
	    from->local->incarnation[0] == '\0')
		return vouch__error_set(it->error, VOUCH_E_STATE,
					"no standby that could take over is "
					"running on %s. Run this command on "
					"another node",
					it->context->config->node);
	if (!vouch__site_request(&branch, by_seal, request))
		return vouch__error_set(it->error, VOUCH_E_LIMIT,
					"the other site's epoch is too high");
	return claim_ask(it, kind, request, facts);
}

/*
 * At a site that followed, the first grant makes this node the holder of its
 * WAL's epoch. No contract shows who has that WAL, so the grant is disowned:
 * the kernel then promotes a node with the sealed record (rule 510), or this
 * one (rules 530 and 565). At the other site it is void, and leaves the holder
 * as it is. A promotion claims the same number, so only one of the two
 * succeeds.
 *
 * The second grant is void, and uses up the other site's numbers.
 */
static enum vouch_error_code grants_make(struct claim *it,
					 const struct vouch_site_arrival *from)
{
	const struct vouch_config *config = it->context->config;
	const int follows = from->standing->role == VOUCH_SITE_FOLLOWS;
	struct vouch_cluster_grant *first = &it->grants[0];
	struct vouch_takeover takeover = { .grants = it->grants,
					   .newest = from->standing->epoch,
					   .prompt = from->prompt };
	struct vouch_terms terms;

	/* This standby may not have applied the site's last live change. The
	 * proof does not rely on this contract, so an error stops nothing. */
	if (vouch__contract_select(it->context, it->deadline, &terms,
				   VOUCH_IGNORED) != VOUCH_OK)
		vouch__terms_of_config(config, &terms);
	*first = (struct vouch_cluster_grant){
		.epoch = vouch__site_first_epoch(&it->evidence),
		.outcome = follows ? VOUCH_GRANT_DISOWNED : VOUCH_GRANT_VOID,
		.follows = follows ? 0 : from->standing->followed,
		.method = terms.method,
		.k = terms.k,
		.member_count = terms.member_count,
	};
	memcpy(first->holder, config->node, VOUCH_NAME_SIZE);
	memcpy(first->incarnation, from->local->incarnation, VOUCH_NAME_SIZE);
	memcpy(first->members, terms.members, sizeof(terms.members));
	memcpy(first->request_id, it->evidence.request.id, VOUCH_NAME_SIZE);
	it->grants[1] = *first;
	it->grants[1].epoch = it->permit.epoch;
	it->grants[1].outcome = VOUCH_GRANT_VOID;
	if (follows)
		it->grants[1].follows = first->epoch;
	takeover.count = it->permit.epoch > first->epoch ? 2 : 1;
	return vouch__gate_create(it->context, &it->permit, &takeover,
				  it->deadline, it->error);
}

/* Later promotions remove the grant, so the branch is copied at once. */
static enum vouch_error_code branch_keep(struct claim *it, int by_seal)
{
	struct vouch_site_branch branch =
		vouch__site_branch_after(&it->evidence.site, by_seal);

	branch.since = it->permit.epoch;
	return vouch__sites_branch_keep(it->context, &branch, it->error);
}

static void seal_add(struct claim *it, const struct vouch_site_notice *seal,
		     uint64_t system_id, struct vouch_sites_facts *facts)
{
	struct vouch_tail found = { .condition = VOUCH_ABSENT };

	facts->sealer = seal->state;
	facts->sealer.held = seal->seal_epoch;
	facts->sealed = (struct vouch_site_record){
		seal->seal_timeline && seal->seal_lsn ? VOUCH_PRESENT
						      : VOUCH_ABSENT,
		seal->system_id, seal->seal_timeline, seal->seal_lsn,
		seal->seal_crc
	};
	if (facts->sealed.condition != VOUCH_PRESENT ||
	    it->context->engine->record_observe(
		    it->context->config, seal->seal_timeline, seal->seal_lsn,
		    &found, it->error) != VOUCH_OK)
		memset(&found, 0, sizeof(found));
	facts->found =
		(struct vouch_site_record){ found.condition, system_id,
					    found.timeline, found.record_lsn,
					    found.record_crc };
}

static enum vouch_error_code seal_put(struct claim *it)
{
	const struct vouch_site_record *sealed = &it->evidence.site.sealed;
	struct vouch_cluster_seal seal = { .epoch = it->grants[0].epoch,
					   .timeline = sealed->timeline,
					   .record_lsn = sealed->lsn,
					   .record_crc = sealed->crc,
					   .unbroken = VOUCH_YES };

	memcpy(seal.node, it->grants[0].holder, VOUCH_NAME_SIZE);
	memcpy(seal.incarnation, it->grants[0].incarnation, VOUCH_NAME_SIZE);
	return VOUCH_MANAGER(it->context, seal_record, it->deadline, &seal,
			     it->error);
}

enum vouch_error_code vouch__site_take(struct vouch_context *context,
				       const struct vouch_site_arrival *arrival,
				       const struct vouch_site_notice *seal,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	CLAIM_BEGIN(it);
	struct vouch_sites_facts facts = *arrival->facts;
	enum vouch_error_code code;

	seal_add(it, seal, arrival->local->system_id, &facts);
	code = arrival_ask(it, arrival, &facts, VOUCH_KIND_SITE_TAKE);
	if (is_vetoed_for(it, VOUCH_R_SITE_RECORD_MISSING) ||
	    is_vetoed_for(it, VOUCH_R_SITE_UNSURE))
		code = error->code = VOUCH_E_NOT_FOUND;
	VOUCH_TRY(code);
	VOUCH_TRY(vouch__record_announce(context, error));
	VOUCH_TRY(claim_pass(it));
	VOUCH_TRY(grants_make(it, arrival));
	VOUCH_TRY(seal_put(it));
	if (vouch__site_branch_after(&facts, 1).id != 0)
		VOUCH_TRY(branch_keep(it, 1));
	return VOUCH_OK;
}

enum vouch_error_code vouch__site_lose(struct vouch_context *context,
				       const struct vouch_site_arrival *arrival,
				       int is_confirmed,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	CLAIM_BEGIN(it);
	enum vouch_error_code code;

	code = vouch__sites_read(context->config, &it->sites, error);
	if (code == VOUCH_OK)
		code = arrival_ask(it, arrival, arrival->facts,
				   VOUCH_KIND_SITE_LOSS);
	if (is_vetoed_for(it, VOUCH_R_SITE_ACTIVE) ||
	    is_vetoed_for(it, VOUCH_R_SITE_REFUSES))
		code = vouch__error_prefix(error, "site %s is not powered off",
					   it->sites.other);
	if (code != VOUCH_OK || !is_confirmed)
		return code;
	VOUCH_TRY(claim_pass(it));
	if (arrival->standing->role == VOUCH_SITE_FOLLOWS)
		VOUCH_TRY(context->engine->follow(context->config, NULL,
						  deadline, NULL, error));
	VOUCH_TRY(grants_make(it, arrival));
	VOUCH_TRY(branch_keep(it, 0));
	return vouch__site_make_sure(context->config, error);
}
