/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What vouch contract set finds out before it changes anything, and how it
 * describes the change. authority/contract.h judges the facts. */
#include "commands/contract/contract_setting.h"
#include "authority/policy.h"
#include "commands/progress_wait.h"
#include "common/json.h"
#include "records/authority/amendment.h"
#include "records/authority/cluster_records.h"
#include "summary/phrases.h"

enum { CONNECTS_MS = 30000 };

/* --- the options ---------------------------------------------------------- */

enum vouch_error_code contract_k_parse(const char *text, int *k,
				       struct vouch_error *error)
{
	uint64_t value;

	if (!vouch__text_number(text, VOUCH_NODES_MAX, &value))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"--k takes a small number, not '%.40s'",
					text);
	*k = (int)value;
	return VOUCH_OK;
}

/* The list may name this node, which is left out. The primary takes part in
 * any case, and becomes a synchronous standby after a failover. */
static enum vouch_error_code members_parse(const struct vouch_config *config,
					   const char *list,
					   struct vouch_terms *terms,
					   struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(copy) = strdup(list);
	char *rest = copy, *name;

	if (!copy)
		return VOUCH_NO_MEMORY(error);
	while ((name = strsep(&rest, ",")) != NULL) {
		if (strcmp(name, config->node) == 0)
			continue;
		if (!vouch__config_member(config, name))
			return vouch__error_set(
				error, VOUCH_E_ARGUMENT,
				"--members: '%.60s' is not a member of %s",
				name, config->name);
		if (!vouch__terms_add(terms, name))
			return vouch__error_set(error, VOUCH_E_ARGUMENT,
						"--members: too many members");
	}
	return VOUCH_OK;
}

enum vouch_error_code contract_wanted_parse(struct contract_setting *it)
{
	const struct vouch_contract_options *options = it->options;
	struct vouch_terms *terms = &it->facts.wanted;
	struct vouch_error *error = &it->error;
	struct vouch_config all = *it->config;

	memset(terms, 0, sizeof(*terms));
	all.member_count -= all.kept_count;
	if (!options->members) {
		all.participant_count = 0;
		vouch__terms_of_config(&all, terms);
	}
	terms->method = VOUCH_METHOD_ANY;
	if (options->method && strcmp(options->method, "first") == 0)
		terms->method = VOUCH_METHOD_FIRST;
	else if (options->method && strcmp(options->method, "any") != 0)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"--method takes any or first, not "
					"'%.40s'",
					options->method);
	VOUCH_TRY(contract_k_parse(options->k, &terms->k, error));
	if (options->members)
		VOUCH_TRY(members_parse(&all, options->members, terms, error));
	return vouch__terms_check(&all, terms, error);
}

/* --- another primary ------------------------------------------------------ */

enum vouch_error_code contract_other_primary_find(
	const struct vouch_call *call, struct vouch_context *context,
	struct vouch_cluster_grant *grant, struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_config *config = context->config;
	const struct vouch_cluster_grant *last;
	struct vouch_local local;

	grant->epoch = 0;
	if (!context->cluster ||
	    (context->engine->local_observe(
		     config, vouch__deadline_in(CONNECTS_MS), &local,
		     VOUCH_IGNORED) == VOUCH_OK &&
	     local.state == VOUCH_RUN_WRITABLE &&
	     vouch__holds_authority(config, &local)))
		return VOUCH_OK;
	(void)vouch__primary_settle(call, context, probes);
	VOUCH_TRY(vouch__granted_read(context, vouch__deadline_in(CONNECTS_MS),
				      granted, error));
	VOUCH_TRY(granted->cluster);
	last = VOUCH_LAST_GRANT(granted, HAPPENED);
	if (last && strcmp(last->holder, config->node) != 0)
		*grant = *last;
	return VOUCH_OK;
}

enum vouch_error_code
contract_elsewhere_end(const struct vouch_cluster_grant *grant, int is_done,
		       struct vouch_contract_result *result,
		       struct vouch_error *error)
{
	result->has_failed = !is_done || vouch__amendment_is_pending(grant);
	if (result->has_failed)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"only the primary can make this change (P6-A3). Run "
			"this command on the primary, %s",
			grant->holder);
	vouch__grant_terms(grant, &result->terms);
	VOUCH_COPY(result->primary, grant->holder);
	result->is_unchanged = 1;
	return VOUCH_OK;
}

/* --- the facts ------------------------------------------------------------ */

int contract_receives(const struct look *snapshot, const char *name)
{
	return vouch__stream_of(&snapshot->local, name).streaming == VOUCH_YES;
}

static void missing_add(struct contract_setting *it, const char *name,
			const char *why)
{
	vouch__append(it->missing, VOUCH_TEXT_SIZE, "; ", "%s: %s", name,
		      why[0] != '\0' ? why : "no response");
}

/* Fills `missing`, and counts the standbys that are about to connect. */
static uint32_t missing_find(struct contract_setting *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_error, reasons, VOUCH_NODES_MAX);
	const struct vouch_config *config = it->config;
	struct vouch_probe *probes = it->snapshot.probes;
	uint8_t wanted[VOUCH_NODES_MAX];
	struct divergence parted;
	uint32_t coming = 0;

	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_all_with_errors(&it->context, wanted, it->deadline, probes,
				     reasons);
	it->missing[0] = '\0';
	for (uint32_t i = 0; i < config->member_count; i++) {
		const char *name = config->members[i].name;

		if (!vouch__terms_has(&it->facts.wanted, name) ||
		    contract_receives(&it->snapshot, name))
			continue;
		if (probes[i].condition != VOUCH_PRESENT) {
			vouch__error_unprefix(&reasons[i], name);
			missing_add(it, name, reasons[i].text);
		} else if (divergence_find(probes, config->member_count, i,
					   &parted)) {
			missing_add(it, name,
				    "has diverged, and needs 'vouch rejoin' on "
				    "that "
				    "node");
		} else {
			missing_add(it, name,
				    "PostgreSQL is running, but is not "
				    "streaming yet");
			coming++;
		}
	}
	return coming;
}

/* A commit under the new contract would block without enough standbys (P6-S1).
 * Standbys that answer get half a minute to connect, as after a failover. If
 * too few are streaming then, `missing` describes what is wrong with the
 * others. */
static enum vouch_error_code standbys_await(struct contract_setting *it)
{
	const struct vouch_deadline patience =
		vouch__deadline_within(it->deadline, CONNECTS_MS);
	const struct vouch_terms *wanted = &it->facts.wanted;

	for (int round = 0;; round++) {
		const int64_t now = contract_streaming(&it->snapshot, wanted);

		it->missing[0] = '\0';
		if (now >= wanted->k || now + missing_find(it) < wanted->k ||
		    !vouch__wait(patience, VOUCH_POLL_MS))
			return VOUCH_OK;
		if (round == 0)
			vouch__call_progress(
				it->call,
				"waiting for the standbys to reconnect");
		VOUCH_TRY(snapshot_local_read(&it->context, it->deadline,
					      &it->snapshot, &it->error));
	}
}

/* An online node gives a receipt for the new grant. A node that is
 * off gets the grant before it can be promoted (rules 220 and 240). A node that
 * runs Corosync without Pacemaker does neither. */
static int hears_of_it(const struct vouch_cluster_node *node)
{
	return node->online == VOUCH_YES ||
	       (node->online == VOUCH_NO && node->unclean == VOUCH_NO);
}

static enum vouch_error_code unaware_find(struct contract_setting *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	uint32_t count = VOUCH_NODES_MAX, j;

	VOUCH_TRY(
		VOUCH_CLUSTER(it, nodes_observe, it->deadline, nodes, &count));
	VOUCH_EACH (member, it->config->members, it->config->member_count) {
		const char *name = member->name;

		for (j = 0; j < count && strcmp(nodes[j].name, name) != 0; j++)
			;
		if (strcmp(name, it->config->node) == 0 ||
		    (j < count && hears_of_it(&nodes[j])))
			continue;
		it->facts.unaware = name;
		it->facts.aware_by = it->aware_by;
		VOUCH_TRY(VOUCH_BUILD(it->aware_by, &it->error, "%s%s",
				      j < count && nodes[j].unclean == VOUCH_NO
					      ? "systemctl stop corosync # on "
					      : "stonith_admin --fence ",
				      name));
	}
	return VOUCH_OK;
}

static enum vouch_error_code cluster_observe(struct contract_setting *it)
{
	struct vouch_view view = { 0 };
	struct vouch_context *context = &it->context;

	if (!context->cluster_ops)
		return VOUCH_FAIL(
			it, STATE,
			"Pacemaker does not manage %s on this node "
			"(manager=none), and vouch can make this change only "
			"through Pacemaker",
			it->config->name);
	if (!context->cluster)
		return cluster_is_silent(it->config, &it->error);
	VOUCH_TRY(VOUCH_CLUSTER(it, view_observe, it->deadline, &view));
	it->facts.quorate = view.quorate;
	VOUCH_TRY(VOUCH_CLUSTER(it, managed_observe, it->deadline,
				&it->facts.managed));
	VOUCH_TRY(VOUCH_CLUSTER(it, recovery_observe, it->deadline,
				&it->recovery));
	return unaware_find(it);
}

/* Returns false if this node's last change has taken effect. A script must not
 * take that change for cancelled, although none is in progress. */
static int is_cancelled(const struct contract_setting *it)
{
	VOUCH_OWNED_JSON(record) = NULL;
	char text[VOUCH_TERMS_TEXT_SIZE];
	const enum vouch_error_code code =
		vouch__journal_find(it->context.journal, VOUCH_RECORD_CONTRACT,
				    NULL, NULL, &record, VOUCH_IGNORED);

	if (code != VOUCH_OK)
		return code == VOUCH_E_NOT_FOUND;
	vouch__terms_text(&it->facts.log.in_force, text);
	return strcmp(vouch__json_text(record, "step"), "taken back") == 0 ||
	       strcmp(vouch__json_text(record, "contract"), text) != 0;
}

enum vouch_error_code contract_facts_read(struct contract_setting *it)
{
	struct vouch_change_facts *facts = &it->facts;

	VOUCH_TRY(cluster_observe(it));
	VOUCH_TRY(snapshot_local_read(&it->context, it->deadline, &it->snapshot,
				      &it->error));
	if (!facts->abort && it->snapshot.local.state == VOUCH_RUN_WRITABLE &&
	    !vouch__terms_equal(&it->snapshot.contract.in_force,
				&facts->wanted))
		VOUCH_TRY(standbys_await(it));
	contract_live_facts_read(it);
	facts->missing = it->missing;
	facts->config = it->config;
	facts->state = it->snapshot.local.state;
	facts->holds_authority =
		vouch__holds_authority(facts->config, &it->snapshot.local);
	facts->holder = it->snapshot.local.epoch_holder;
	facts->pinned = it->snapshot.local.contract_pinned;
	facts->unpinned = it->snapshot.local.unpinned;
	facts->needs_grant = it->options->renews ||
			     vouch__policy_has_lowered(it->config) ||
			     vouch__policy_has_revoked(it->config, NULL);
	facts->log = it->snapshot.contract;
	facts->is_cancelled = facts->abort && is_cancelled(it);
	facts->streaming = contract_streaming(&it->snapshot, &facts->wanted);
	facts->keeping =
		contract_streaming(&it->snapshot, &facts->log.in_force);
	VOUCH_TRY(vouch__change_check(facts, &it->step, &it->error));
	return facts->abort || it->step == VOUCH_CHANGE_NOTHING
		       ? VOUCH_OK
		       : suspension_check(&it->context, it->deadline,
					  &it->error);
}

/* --- the descriptions ----------------------------------------------------- */

/* Pacemaker treats the restart as a recovery, and applies its settings for a
 * failure. That endangers no write, but may keep the database stopped. */
static void recovery_warn(const struct contract_setting *it, FILE *plan)
{
	const struct vouch_recovery *recovery = &it->recovery;
	const char *name = it->config->name;

	if (recovery->migration_threshold[0] != '\0' &&
	    strstr(recovery->migration_threshold, "INFINITY") == NULL)
		(void)fprintf(
			plan,
			"Warning: Pacemaker counts the restart as a failure, "
			"and migration-threshold is %s.\n"
			"At that fail count, Pacemaker bans the database from "
			"%s. To see the fail count, run:\n"
			"    crm_failcount --query --resource %s --node %s\n",
			recovery->migration_threshold, it->config->node, name,
			it->config->node);
	if (recovery->default_on_fail[0] != '\0' &&
	    strcmp(recovery->default_on_fail, "restart") != 0)
		(void)fprintf(plan,
			      "Warning: op_defaults sets on-fail=%s for all "
			      "operations.\n"
			      "The restart expects on-fail=restart.\n",
			      recovery->default_on_fail);
	if (strcmp(recovery->promote_on_fail, "block") != 0)
		(void)fprintf(
			plan,
			"Warning: on-fail of the promote operation is %s, not "
			"block.\n"
			"Pacemaker would retry a vetoed promotion (P6-F3). To "
			"fix this, run:\n"
			"    pcs resource update %s op promote on-fail=block\n",
			recovery->promote_on_fail[0] ? recovery->promote_on_fail
						     : "not set",
			name);
}

static void way_introduce(const struct contract_setting *it, FILE *plan)
{
	if (it->facts.is_live) {
		(void)fputs("The server module applies the change without a "
			    "restart. Connections stay open.\n",
			    plan);
		return;
	}
	if (it->snapshot.local.module.status >= VOUCH_MODULE_DEGRADED)
		(void)fprintf(plan, "The change needs a restart, because %s.\n",
			      it->restart_cause);
	(void)fprintf(plan,
		      "To apply the change, Pacemaker restarts PostgreSQL on "
		      "%s, and promotes it again.\n"
		      "Clients cannot write for a few seconds, and open "
		      "connections are terminated.\n",
		      it->config->node);
}

void contract_introduce(struct contract_setting *it, FILE *plan)
{
	const struct vouch_terms *wanted = &it->facts.wanted;
	const char *node = it->config->node;
	char phrase[VOUCH_PHRASE_SIZE];

	if (!it->facts.is_live)
		recovery_warn(it, plan);
	vouch__terms_phrase(wanted, phrase);
	(void)fprintf(plan, "Each commit will wait for %s.\n", phrase);
	/* The plan of the enclosing command has described the restart. */
	if (it->steps.is_part && wanted->k > 0)
		return;
	way_introduce(it, plan);
	if (wanted->k == 0)
		(void)fprintf(
			plan,
			"Replication will be asynchronous. If %s then fails, "
			"its latest commits may exist on no other node.\n"
			"No failover is possible until %s is back. A "
			"switchover remains possible.\n",
			node, node);
	if (vouch__change_is_alone(&it->facts) && !it->facts.is_amending)
		(void)fputs("Too few standbys are connected now, so every "
			    "commit is blocked.\n"
			    "The disconnected standbys learn of the change "
			    "before any of them can be promoted, unless you "
			    "have declared them down.\n",
			    plan);
}

void contract_result_say(struct vouch_call *call,
			 struct vouch_contract_result *result)
{
	struct vouch_summary *summary = &call->summary;
	const char *node =
		result->primary[0] ? result->primary : call->config.node;
	char phrase[VOUCH_PHRASE_SIZE];

	result->is_reported = 1;
	vouch__terms_phrase(&result->terms, phrase);
	vouch__summary_say(summary, "", "Each commit %swaits for %s%s.",
			   result->is_aborted ? "still " : "", phrase,
			   result->is_aborted	  ? ""
			   : result->is_unchanged ? " already"
						  : " now");
	if (result->is_aborted && result->is_unchanged)
		vouch__summary_say(summary, "",
				   "No contract change is in progress.");
	if (result->terms.k > 0)
		return;
	vouch__summary_say(summary, "k = 0",
			   "Replication is asynchronous. If %s fails, no "
			   "failover is possible until it is back.",
			   node);
	vouch__summary_say(
		summary, "",
		"To return to synchronous replication, run on %s:", node);
	vouch__summary_type(summary, node, "vouch contract set --k=1");
}
