/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file selects the contract that this node's server is started with, and
 * checks a change of the contract (P6-S1).
 */
#include "authority/contract.h"

#include "authority/members.h"
#include "kernel/proof/proof_amendment.h"
#include "records/authority/amendment.h"
#include "records/authority/cluster_records.h"
#include "storage/state_file.h"

enum { APPLY_PAUSE_MS = 5 };

/* --- the contract of a start ---------------------------------------------- */

enum vouch_error_code vouch__contract_load(struct vouch_config *config,
					   struct vouch_error *error)
{
	struct vouch_terms terms;
	enum vouch_error_code code = vouch__contract_file_read(
		config, VOUCH_FILE_CONTRACT, &terms, error);

	config->contract_is_unknown =
		code != VOUCH_OK && code != VOUCH_E_NOT_FOUND;
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	if (code == VOUCH_OK)
		vouch__terms_apply(config, &terms);
	else if (vouch__contract_file_names(config, &terms))
		vouch__members_unfit_report(config, &terms, error);
	return code;
}

/* Computes the contract that this node would have as the next primary after
 * `grant`. That grant's primary becomes a standby in the contract. Former
 * members cannot acknowledge commits. */
static void contract_of_grant(const struct vouch_config *config,
			      const struct vouch_cluster_grant *grant,
			      struct vouch_terms *terms)
{
	struct vouch_terms next;

	vouch__grant_next_terms(grant, &next);
	memset(terms, 0, sizeof(*terms));
	terms->method = next.method;
	terms->k = next.k;
	for (uint32_t i = 0; i <= next.member_count; i++) {
		const char *name =
			i < next.member_count ? next.members[i] : grant->holder;

		if (strcmp(name, config->node) != 0 &&
		    vouch__config_member(config, name) &&
		    !vouch__terms_has(terms, name))
			(void)vouch__terms_add(terms, name);
	}
	/* A new primary may need a revoked standby for its first commit. Such a
	 * promotion needs receipts (kernel/receipt.c). */
	vouch__revoked_add(config, grant->amendment.revoked, terms);
}

/* A grant's contract may need more nodes than are configured. Reports which of
 * its nodes is missing. */
static void grant_unfit_report(const struct vouch_config *config,
			       const struct vouch_cluster_grant *grant,
			       struct vouch_error *error)
{
	struct vouch_terms named = { .member_count = 0 };

	for (uint32_t i = 0; i < grant->member_count; i++)
		if (strcmp(grant->members[i], config->node) != 0)
			(void)vouch__terms_add(&named, grant->members[i]);
	if (strcmp(grant->holder, config->node) != 0)
		(void)vouch__terms_add(&named, grant->holder);
	vouch__members_unfit_report(config, &named, error);
}

/* A pending change is valid only in the epoch in which it was requested, and
 * only while no node can have been granted a later one. */
static int change_is_due(const struct vouch_config *config,
			 const struct vouch_contract_change *change,
			 const struct vouch_cluster_grant *newest,
			 uint64_t standing)
{
	return newest && change->epoch == newest->epoch &&
	       standing == newest->epoch &&
	       strcmp(newest->holder, config->node) == 0 &&
	       change->incarnation[0] != '\0' &&
	       strcmp(change->incarnation, newest->incarnation) == 0;
}

/* Reads the pending change. Returns VOUCH_E_CONFLICT if it is no longer due. */
static enum vouch_error_code
change_find(const struct vouch_config *config,
	    const struct vouch_cluster_grant *newest, uint64_t standing,
	    struct vouch_contract_change *change)
{
	VOUCH_TRY(vouch__contract_change_read(config, change));
	return change_is_due(config, change, newest, standing)
		       ? VOUCH_OK
		       : VOUCH_E_CONFLICT;
}

/* Of the newest grant whose promotion took place; `standing`: one after it may
 * have. */
static void terms_choose(const struct vouch_config *config,
			 const struct vouch_cluster_grant *newest,
			 uint64_t standing, struct vouch_terms *terms,
			 char *why)
{
	struct vouch_contract_change change;
	enum vouch_error_code code =
		change_find(config, newest, standing, &change);

	if (code == VOUCH_OK) {
		*terms = change.terms;
		(void)snprintf(why, VOUCH_TEXT_SIZE,
			       "as announced in epoch %" PRIu64, change.epoch);
		return;
	}
	/* A change that is no longer due must not come back later. */
	if (code != VOUCH_E_NOT_FOUND) {
		/* If the file stays, the next start judges it again. */
		(void)!vouch__state_remove(config, VOUCH_FILE_CONTRACT_CHANGE,
					   VOUCH_IGNORED);
	}
	if (newest) {
		contract_of_grant(config, newest, terms);
		(void)snprintf(why, VOUCH_TEXT_SIZE,
			       "as granted for epoch %" PRIu64, newest->epoch);
		return;
	}
	vouch__terms_of_config(config, terms);
	(void)snprintf(why, VOUCH_TEXT_SIZE, "as configured");
}

enum vouch_error_code vouch__contract_settle(struct vouch_context *context,
					     struct vouch_config *config,
					     struct vouch_deadline deadline,
					     char *why,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *newest;
	struct vouch_terms terms;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__granted_read(context, deadline, granted, error));
	/* A grant that cannot be read from the CIB reaches the journal later.
	 */
	if (context->cluster && granted->cluster != VOUCH_OK)
		vouch__standby_report(context, error->text);
	newest = VOUCH_LAST_GRANT(granted, HAPPENED);
	terms_choose(config, newest, VOUCH_LAST_EPOCH(granted, STANDING),
		     &terms, why);
	code = vouch__terms_check(config, &terms, error);
	if (code != VOUCH_OK && newest)
		grant_unfit_report(config, newest, error);
	VOUCH_TRY(code);
	VOUCH_TRY(vouch__contract_file_write(config, &terms, error));
	vouch__terms_apply(config, &terms);
	return VOUCH_OK;
}

enum vouch_error_code vouch__contract_select(struct vouch_context *context,
					     struct vouch_deadline deadline,
					     struct vouch_terms *terms,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *newest;
	struct vouch_contract_change change;

	VOUCH_TRY(vouch__granted_read(context, deadline, granted, error));
	VOUCH_TRY(granted->cluster);
	newest = VOUCH_LAST_GRANT(granted, HAPPENED);
	if (change_find(context->config, newest,
			VOUCH_LAST_EPOCH(granted, STANDING),
			&change) == VOUCH_OK)
		*terms = change.terms;
	else if (newest)
		contract_of_grant(context->config, newest, terms);
	else
		vouch__terms_of_config(context->config, terms);
	return vouch__terms_check(context->config, terms, error);
}

enum vouch_answer vouch__contract_lags(struct vouch_context *context,
				       char holder[VOUCH_NAME_SIZE])
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct vouch_cluster_grant *newest;
	struct vouch_contract_change change;
	struct vouch_terms wanted, own;
	uint32_t count = VOUCH_GRANTS_MAX;

	holder[0] = '\0';
	if (vouch__records_grants(context->journal, grants, &count,
				  VOUCH_IGNORED) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	newest = vouch__granted_last(grants, count, VOUCH_GRANTED_HAPPENED);
	if (!newest)
		return VOUCH_NO;
	memcpy(holder, newest->holder, VOUCH_NAME_SIZE);
	/* The server that is to apply a change was started with it already. */
	if (change_find(
		    context->config, newest,
		    vouch__granted_epoch(grants, count, VOUCH_GRANTED_STANDING),
		    &change) == VOUCH_OK)
		wanted = change.terms;
	else
		contract_of_grant(context->config, newest, &wanted);
	vouch__terms_of_config(context->config, &own);
	return vouch__terms_equal(&wanted, &own) ? VOUCH_NO : VOUCH_YES;
}

int vouch__contract_is_weaker(struct vouch_context *context,
			      struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *newest;
	struct vouch_contract_change change;

	/* The kernel vetoes a promotion whose grants cannot be read. */
	if (vouch__granted_read(context, deadline, granted, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return 0;
	newest = VOUCH_LAST_GRANT(granted, HAPPENED);
	return newest &&
	       (context->config->k < newest->k ||
		context->config->k < newest->amendment.next_k) &&
	       change_find(context->config, newest, newest->epoch, &change) !=
		       VOUCH_OK;
}

/* --- the contract of a running server ------------------------------------- */

static enum vouch_error_code
processes_await(struct vouch_context *context,
		const struct vouch_live_contract *live,
		struct vouch_deadline deadline, struct vouch_error *error)
{
	struct vouch_application facts = { .run = live->run,
					   .serial = live->serial };
	struct vouch_module_state module = { 0 };

	do {
		VOUCH_TRY(context->engine->module_observe(
			context->config, NULL, deadline, &module, error));
		if (module.status != VOUCH_MODULE_ACTIVE)
			break;
		facts.reported_run = module.run;
		facts.reported_serial = module.contract_serial;
		facts.stale_processes = module.stale_processes;
		if (vouch__is_applied(&facts))
			return VOUCH_OK;
	} while (module.run == live->run &&
		 vouch__wait(deadline, APPLY_PAUSE_MS));
	return vouch__error_set(
		error, VOUCH_E_TIMEOUT,
		"not every process of PostgreSQL has applied the new contract "
		"(P6-S1). The server log may show why");
}

/* The serial is on disk first. So the monitor expects another contract, and the
 * late request of a killed command cannot replace a later one. */
enum vouch_error_code vouch__contract_enforce(struct vouch_context *context,
					      struct vouch_config *config,
					      const struct vouch_terms *terms,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, changed);
	struct vouch_module_state module = { 0 };
	struct vouch_live_contract live;

	VOUCH_TRY(vouch__terms_check(config, terms, error));
	VOUCH_TRY(context->engine->module_observe(config, NULL, deadline,
						  &module, error));
	if (module.status != VOUCH_MODULE_ACTIVE)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server module is not active on %s",
					config->node);
	VOUCH_TRY(vouch__live_contract_read(config, &live, error));
	if (live.serial < module.contract_serial)
		live.serial = module.contract_serial;
	live.serial++;
	live.run = module.run;
	VOUCH_TRY(vouch__live_contract_write(config, &live, error));
	*changed = *config;
	vouch__terms_apply(changed, terms);
	VOUCH_TRY(context->engine->contract_apply(
		changed, live.run, live.serial, deadline, error));
	VOUCH_TRY(processes_await(context, &live, deadline, error));
	VOUCH_TRY(vouch__live_contract_write(changed, &live, error));
	vouch__terms_apply(config, terms);
	return VOUCH_OK;
}

int vouch__contract_is_live(const struct vouch_config *config,
			    const struct vouch_module_state *module)
{
	struct vouch_live_contract live;

	if (module->status != VOUCH_MODULE_ACTIVE)
		return 0;
	/* A lost file is no reason to stop a primary. */
	if (vouch__live_contract_read(config, &live, VOUCH_IGNORED) != VOUCH_OK)
		return module->contract_serial != 0;
	return live.serial != 0 && live.run == module->run &&
	       module->contract_serial <= live.serial;
}

/* --- a change ------------------------------------------------------------- */

static enum vouch_error_code here_check(const struct vouch_change_facts *facts,
					struct vouch_error *error)
{
	struct vouch_terms own;

	if (facts->state != VOUCH_RUN_WRITABLE || !facts->holds_authority) {
		if (facts->holder[0] != '\0' &&
		    strcmp(facts->holder, facts->config->node) != 0)
			return vouch__error_set(error, VOUCH_E_STATE,
						"only the primary can make "
						"this change (P6-A3). Run the "
						"command on %s",
						facts->holder);
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server on %s is not a primary "
					"that vouch promoted (P6-A3). To see "
					"its role, run: vouch status",
					facts->config->node);
	}
	if (facts->log.epoch == 0 || !facts->log.in_force_known)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the database has no contract in force "
					"(P6-S1). For details, run: vouch "
					"contract show");
	if (facts->is_amending)
		return VOUCH_OK;
	vouch__terms_of_config(facts->config, &own);
	if (facts->pinned != VOUCH_YES ||
	    !vouch__terms_equal(&own, &facts->log.in_force))
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server on %s was not started with "
					"the recorded contract (P6-S1): %s. To "
					"restart it, run: vouch restart %s",
					facts->config->node,
					facts->unpinned[0] ? facts->unpinned
							   : "it uses another "
							     "contract",
					facts->config->node);
	return VOUCH_OK;
}

/* Applying is a restart, which only Pacemaker may do. */
static enum vouch_error_code
cluster_check(const struct vouch_change_facts *facts, struct vouch_error *error)
{
	if (facts->managed != VOUCH_YES)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"Pacemaker is not managing %s now, but "
			"this change needs Pacemaker%s. To see how to fix "
			"that, run: vouch doctor",
			facts->config->name,
			facts->is_live ? "" : " to restart the server");
	if (facts->quorate != VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s has no quorum, so its server would "
					"be stopped and not promoted again "
					"(P6-A1). Start more nodes first",
					facts->config->node);
	return VOUCH_OK;
}

static enum vouch_error_code take_back(const struct vouch_change_facts *facts,
				       enum vouch_change_step *step,
				       struct vouch_error *error)
{
	if (facts->log.is_announced)
		*step = VOUCH_CHANGE_TAKE_BACK;
	else if (!facts->is_cancelled)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the last contract change has taken "
					"effect, so there is nothing to abort. "
					"To see the contract, run: vouch "
					"contract show");
	return VOUCH_OK;
}

/* Otherwise the first commit after the change would wait for ever. */
static enum vouch_error_code
supply_check(const struct vouch_change_facts *facts, struct vouch_error *error)
{
	const int is_known = facts->missing && facts->missing[0] != '\0';

	if ((int64_t)facts->streaming >= facts->wanted.k)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"every commit would block: the contract needs %d synchronous "
		"standby%s, and only %u of %u %s connected (P6-S1). %s",
		facts->wanted.k, facts->wanted.k == 1 ? "" : "s",
		facts->streaming, facts->wanted.member_count,
		facts->streaming == 1 ? "is" : "are",
		is_known ? facts->missing : "Start the missing standbys first");
}

int vouch__change_is_alone(const struct vouch_change_facts *facts)
{
	return (int64_t)facts->keeping < facts->log.in_force.k ||
	       facts->is_starved;
}

/* A member that acknowledged the old contract alone would answer for all that
 * was acknowledged, unless it learns that another one came after it (P6-S1). */
static enum vouch_error_code aware_check(const struct vouch_change_facts *facts,
					 struct vouch_error *error)
{
	if (!vouch__change_is_alone(facts) || facts->unaware == NULL)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s might be promoted without knowing of the change (P6-S1). "
		"Prevent that first, and then repeat this command. To prevent "
		"it, run: %s",
		facts->unaware, facts->aware_by);
}

/* An unfinished live change may be continued to any contract. */
static enum vouch_error_code
amending_check(const struct vouch_change_facts *facts,
	       enum vouch_change_step *step, struct vouch_error *error)
{
	if (!facts->is_live)
		return vouch__error_set(
			error, VOUCH_E_BUSY,
			"a contract change is unfinished, and only a restart "
			"can end it now. Run: vouch restart %s",
			facts->config->node);
	VOUCH_TRY(cluster_check(facts, error));
	VOUCH_TRY(supply_check(facts, error));
	VOUCH_TRY(aware_check(facts, error));
	*step = VOUCH_CHANGE_ANNOUNCE;
	return VOUCH_OK;
}

enum vouch_error_code
vouch__change_check(const struct vouch_change_facts *facts,
		    enum vouch_change_step *step, struct vouch_error *error)
{
	char text[VOUCH_TERMS_TEXT_SIZE];

	*step = VOUCH_CHANGE_NOTHING;
	if (!facts->abort)
		VOUCH_TRY(vouch__terms_check(facts->config, &facts->wanted,
					     error));
	VOUCH_TRY(here_check(facts, error));
	if (facts->is_amending)
		return amending_check(facts, step, error);
	if (facts->abort)
		return take_back(facts, step, error);
	if (facts->log.is_announced &&
	    !vouch__terms_equal(&facts->log.announced, &facts->wanted)) {
		vouch__terms_text(&facts->log.announced, text);
		return vouch__error_set(error, VOUCH_E_BUSY,
					"another contract change is in "
					"progress, to %.250s. To complete that "
					"change, repeat its command. To cancel "
					"it, run: vouch contract set --abort",
					text);
	}
	if (!facts->log.is_announced && !facts->needs_grant &&
	    vouch__terms_equal(&facts->log.in_force, &facts->wanted))
		return VOUCH_OK;
	VOUCH_TRY(cluster_check(facts, error));
	VOUCH_TRY(supply_check(facts, error));
	VOUCH_TRY(aware_check(facts, error));
	*step = facts->log.is_announced ? VOUCH_CHANGE_APPLY
					: VOUCH_CHANGE_ANNOUNCE;
	return VOUCH_OK;
}

static void terms_take(const struct vouch_config *config,
		       const struct vouch_contract *contract,
		       struct vouch_terms *terms)
{
	memset(terms, 0, sizeof(*terms));
	terms->method = contract->method;
	terms->k = (int)contract->k;
	for (uint32_t i = 0; i < contract->member_count; i++)
		(void)vouch__terms_add(
			terms, config->members[contract->members[i]].name);
}

void vouch__contract_state_of(const struct vouch_config *config,
			      const struct vouch_log_record *record,
			      struct vouch_contract_state *state)
{
	const struct vouch_grant *newest;

	memset(state, 0, sizeof(*state));
	if (record->epoch_count == 0)
		return;
	newest = &record->epochs[record->epoch_count - 1];
	state->epoch = newest->epoch;
	if (newest->holder < config->member_count)
		VOUCH_COPY(state->holder, config->members[newest->holder].name);
	VOUCH_EACH (row, record->contracts, record->contract_count) {
		if (row->epoch != state->epoch)
			continue;
		/* The rows are sorted. A row in force ends an announcement. */
		state->is_announced = row->phase == VOUCH_PHASE_ANNOUNCED;
		if (state->is_announced) {
			terms_take(config, &row->contract, &state->announced);
		} else {
			terms_take(config, &row->contract, &state->in_force);
			state->in_force_known = 1;
			state->pinned = row->pinned;
		}
	}
}

int vouch__contract_survives(const struct vouch_terms *terms, uint32_t counting)
{
	int64_t spare =
		(int64_t)counting + terms->k - (int64_t)terms->member_count - 1;

	return terms->k == 0 || spare < 0 ? -1 : (int)spare;
}
