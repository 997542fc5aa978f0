/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/policy.h"

#include "authority/gate.h"
#include "common/log_line.h"
#include "explain/remedy.h"
#include "kernel/decide.h"
#include "records/authority/cluster_records.h"
#include "records/authority/contract_file.h"
#include "records/authority/marker.h"
#include "records/events/cluster_history.h"
#include "storage/state_file.h"

enum { COLLECT_MS = 20000 };

/* --- the state file ------------------------------------------------------- */

static VOUCH_TABLE(shape, vouch_policy_state,
	VOUCH_FIELD(vouch_policy_state, lowered, "lowered", U64),
	VOUCH_FIELD(vouch_policy_state, raised, "raised", U64),
	VOUCH_FIELD(vouch_policy_state, rejoined, "rejoined", U64),
	VOUCH_OPTIONAL(vouch_policy_state, revoked, "revoked", U64),
	VOUCH_OPTIONAL(vouch_policy_state, returned, "returned", U64),
	VOUCH_OPTIONAL(vouch_policy_state, refusal, "refusal", NAME),
);

void vouch__policy_state_read(const struct vouch_config *config,
			      struct vouch_policy_state *state)
{
	/* After an error the counts begin again. */
	(void)!vouch__state_load(config, VOUCH_FILE_POLICY, &shape, state,
				 VOUCH_IGNORED);
}

static void state_write(const struct vouch_config *config,
			const struct vouch_policy_state *state)
{
	struct vouch_error error = { 0 };

	if (vouch__state_store(config, VOUCH_FILE_POLICY, &shape, state,
			       &error) != VOUCH_OK)
		vouch__log(LOG_WARNING, "%s", error.text);
}

void vouch__policy_refusal_note(const struct vouch_config *config,
				const char *text)
{
	struct vouch_policy_state state;

	vouch__policy_state_read(config, &state);
	if (strcmp(state.refusal, text) == 0)
		return;
	if (text[0] != '\0')
		vouch__log(LOG_NOTICE, "the policy cannot act: %s", text);
	VOUCH_PRINT(state.refusal, "%s", text);
	state_write(config, &state);
}

void vouch__policy_step_count(const struct vouch_config *config,
			      enum vouch_claim_kind kind)
{
	struct vouch_policy_state state;

	vouch__policy_state_read(config, &state);
	state.lowered += kind == VOUCH_KIND_LOWER;
	state.raised += kind == VOUCH_KIND_RAISE;
	state.rejoined += kind == VOUCH_KIND_REJOIN;
	state.revoked += kind == VOUCH_KIND_REVOKE;
	state.returned += kind == VOUCH_KIND_RETURN;
	state.refusal[0] = '\0';
	state_write(config, &state);
}

/* --- the grants ----------------------------------------------------------- */

static int full_k_of(const char *request_id, int otherwise)
{
	int k;

	return sscanf(request_id, VOUCH_LOWERED "%2d-", &k) == 1 ||
			       sscanf(request_id, VOUCH_RAISED "%2d-", &k) == 1
		       ? k
		       : otherwise;
}

/* An amendment replaces what the id of the grant's request records. */
static int grant_full_k(const struct vouch_cluster_grant *grant, int is_changed)
{
	if (grant->amendment.number == 0)
		return full_k_of(grant->request_id, is_changed ? grant->k : 0);
	if (grant->amendment.full_k != 0)
		return grant->amendment.full_k;
	return is_changed ? grant->amendment.next_k : 0;
}

char *vouch__policy_prefix(struct vouch_context *context,
			   char id[VOUCH_NAME_SIZE])
{
	const struct vouch_config *config = context->config;
	struct vouch_cluster_grant last;
	struct vouch_contract_change change;
	int is_changed, full;

	(void)vouch__records_standing(context->journal, &last, VOUCH_IGNORED);
	if (last.epoch == 0)
		return id;
	is_changed = vouch__contract_change_read(config, &change) == VOUCH_OK &&
		     change.epoch == last.epoch && change.terms.k == config->k;
	full = grant_full_k(&last, is_changed);
	/* A standby keeps a lowered contract until it is restarted. */
	if (is_changed ? !change.is_by_policy : config->k >= full)
		return id;
	return id + snprintf(id, VOUCH_NAME_SIZE, "%s%d-",
			     config->k < full ? VOUCH_LOWERED : VOUCH_RAISED,
			     full);
}

int vouch__policy_full_k(const struct vouch_config *config)
{
	struct vouch_live_contract live;
	struct vouch_marker marker;

	if (vouch__live_contract_read(config, &live, VOUCH_IGNORED) ==
		    VOUCH_OK &&
	    live.epoch != 0)
		return live.full_k != 0 ? live.full_k : config->k;
	return vouch__marker_read(config, &marker, VOUCH_IGNORED) == VOUCH_OK
		       ? full_k_of(marker.request_id, config->k)
		       : config->k;
}

int vouch__policy_is_amending(const struct vouch_config *config)
{
	struct vouch_live_contract live;

	return vouch__live_contract_read(config, &live, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       live.is_pending && live.is_by_policy;
}

int vouch__policy_is_changing(const struct vouch_config *config)
{
	struct vouch_contract_change change;

	return vouch__contract_change_read(config, &change) == VOUCH_OK &&
	       change.is_by_policy;
}

int vouch__policy_is_lowering(const struct vouch_config *config)
{
	struct vouch_contract_change change;

	return vouch__contract_change_read(config, &change) == VOUCH_OK &&
	       change.is_by_policy && change.terms.k == 0;
}

/* --- the synchronous set -------------------------------------------------- */

int vouch__policy_has_revoked(const struct vouch_config *config,
			      const char *name)
{
	struct vouch_live_contract live;

	return vouch__live_contract_read(config, &live, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       (name ? vouch__list_has(live.revoked, " ", name)
		     : live.revoked[0] != '\0');
}

int vouch__policy_omits(const struct vouch_config *config, const char *name)
{
	struct vouch_terms terms;

	vouch__terms_of_config(config, &terms);
	return vouch__listed_member(config, name) &&
	       strcmp(name, config->node) != 0 &&
	       !vouch__terms_has(&terms, name) &&
	       !vouch__policy_has_revoked(config, name);
}

int vouch__policy_revokes(const struct vouch_config *config)
{
	return vouch__policy_has_revoked(config, NULL) ||
	       (config->revokes_absent && config->member_count > 2 &&
		config->k > 0);
}

struct vouch_stream vouch__stream_of(const struct vouch_local *local,
				     const char *name)
{
	VOUCH_EACH (stream, local->streams, local->stream_count)
		if (strcmp(stream->name, name) == 0)
			return *stream;
	return (struct vouch_stream){ 0 };
}

/* A return comes first, because commits may wait for it. A cascading standby
 * stays, so that it can acknowledge as soon as commits need it. */
enum vouch_claim_kind vouch__policy_set_plan(const struct vouch_config *config,
					     const struct vouch_local *local,
					     const struct vouch_terms *now,
					     struct vouch_contract *wanted)
{
	struct vouch_contract present = { .method = now->method,
					  .k = (uint32_t)now->k };
	int streaming = 0;

	*wanted = present;
	for (uint8_t i = 0; i < config->member_count; i++) {
		const char *name = config->members[i].name;
		const int is_streaming =
			vouch__stream_of(local, name).streaming == VOUCH_YES;

		if (!vouch__terms_has(now, name) &&
		    !(is_streaming && vouch__policy_has_revoked(config, name)))
			continue;
		streaming += is_streaming;
		wanted->members[wanted->member_count++] = i;
		if (is_streaming || vouch__config_upstream(config, name))
			present.members[present.member_count++] = i;
	}
	if (streaming < now->k)
		return VOUCH_KIND_UNSTATED;
	if (wanted->member_count > now->member_count ||
	    vouch__policy_is_amending(config))
		return VOUCH_KIND_RETURN;
	*wanted = present;
	return config->revokes_absent &&
			       present.member_count < now->member_count
		       ? VOUCH_KIND_REVOKE
		       : VOUCH_KIND_UNSTATED;
}

/* --- the requests --------------------------------------------------------- */

/* The full contract is restored even if the policy was switched off since. */
static int is_chosen(const struct vouch_config *config,
		     enum vouch_claim_kind kind)
{
	if (kind == VOUCH_KIND_REVOKE)
		return config->revokes_absent;
	if (kind == VOUCH_KIND_RETURN)
		return vouch__policy_has_revoked(config, NULL) ||
		       vouch__policy_is_amending(config);
	if (kind == VOUCH_KIND_RAISE)
		return vouch__policy_has_lowered(config) ||
		       vouch__policy_is_amending(config);
	return kind == VOUCH_KIND_LOWER ? config->continues_alone
					: config->rejoins_itself;
}

/* A change of the contract stops a healthy primary. */
static enum vouch_error_code return_ask(const struct vouch_evidence *evidence,
					struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_evidence, restarted);

	vouch__restart_suppose(evidence, evidence->offer.contract.k, restarted);
	if (vouch__gate_ask(restarted, error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(error, "the primary would not be promoted "
					  "again after its restart");
}

enum manner { TRIAL, BY_RESTART, LIVE };

static enum vouch_error_code step_decide(struct vouch_context *context,
					 struct vouch_policy_step *step,
					 enum manner manner,
					 struct vouch_evidence *evidence,
					 struct vouch_error *error)
{
	struct vouch_policy_state state;
	struct vouch_permit permit;
	enum vouch_error_code code;
	/* Live steps share an epoch. Each has an amendment, whose request id
	 * ends with its number. */
	const char *number =
		manner == LIVE ? strrchr(evidence->request.id, '-') : NULL;

	step->primary_epoch = vouch__newest_epoch(evidence);
	VOUCH_TRY(VOUCH_BUILD(step->request, error, "%s-%" PRIu64 "-%.32s%s",
			      vouch__name_of(&vouch__names_claim, step->kind),
			      step->primary_epoch, context->config->node,
			      number ? number : ""));
	VOUCH_COPY(evidence->request.id, step->request);
	evidence->request.authorized =
		is_chosen(context->config, step->kind) ? VOUCH_YES : VOUCH_NO;
	evidence->claim.kind = step->kind;
	evidence->claim.epoch = step->epoch;
	evidence->offer.contract = step->wanted;
	evidence->branch.directory.system_id = step->system_id;
	code = vouch__gate_ask(evidence, error);
	if (code == VOUCH_OK && step->kind != VOUCH_KIND_REJOIN &&
	    manner != LIVE)
		VOUCH_TRY(return_ask(evidence, error));
	vouch__policy_state_read(context->config, &state);
	if (code == VOUCH_OK ? manner == TRIAL
			     : strcmp(state.refusal, error->text) == 0)
		return code;
	code = vouch__gate_pass(context, evidence, &permit, error);
	vouch__log(LOG_NOTICE, "the policy's request %s is %s (P6-S1)",
		   step->request, code == VOUCH_OK ? "permitted" : "refused");
	return code;
}

enum vouch_error_code vouch__policy_request(struct vouch_context *context,
					    struct vouch_policy_step *step,
					    int is_trial,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_evidence, evidence);
	struct vouch_request request = { .origin = VOUCH_ORIGIN_PACEMAKER };

	VOUCH_TRY(vouch__collect_whole(context, &request, NULL, 0,
				       vouch__deadline_in(COLLECT_MS), evidence,
				       error));
	return step_decide(context, step, is_trial ? TRIAL : BY_RESTART,
			   evidence, error);
}

enum vouch_error_code vouch__policy_live_request(
	struct vouch_context *context, struct vouch_policy_step *step,
	const struct vouch_evidence *evidence, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_evidence, asked);

	*asked = *evidence;
	return step_decide(context, step, LIVE, asked, error);
}

enum vouch_error_code vouch__policy_check(const struct vouch_evidence *evidence,
					  enum vouch_claim_kind kind,
					  struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_evidence, asked);
	VOUCH_LOCAL(struct vouch_verdict, verdict);

	*asked = *evidence;
	asked->claim.kind = kind;
	asked->request.authorized = VOUCH_YES;
	return vouch__policy_applies(asked, verdict)
		       ? VOUCH_OK
		       : vouch__gate_veto(asked, verdict, error);
}

enum vouch_error_code
vouch__policy_restart_check(const struct vouch_recovery *recovery,
			    struct vouch_error *error)
{
	const char *threshold = recovery->migration_threshold;
	const char *on_fail = recovery->default_on_fail;

	if ((threshold[0] == '\0' || strcmp(threshold, "0") == 0 ||
	     strstr(threshold, "INFINITY")) &&
	    (on_fail[0] == '\0' || strcmp(on_fail, "restart") == 0))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"Pacemaker counts the restart of the primary as a failure, and "
		"might leave it stopped. Required: no migration-threshold, "
		"and no on-fail in op_defaults");
}
