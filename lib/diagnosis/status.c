/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file makes `vouch status`: the first lines, the table of the nodes, and
 * the JSON document.
 */
#include "diagnosis/reports.h"

#include "call/call.h"
#include "common/json.h"
#include "common/privilege.h"
#include "diagnosis/sites/site_view.h"
#include "evidence/evidence_json.h"
#include "summary/phrases.h"

static const char from[] = "the state directory";

/* Returns NULL unless exactly one member accepts writes. */
static const char *primary_ask(const struct vouch_config *config)
{
	VOUCH_LOCAL(struct vouch_probe, probe);
	const struct vouch_engine *engine = vouch__engine_find(config->engine);
	const char *name = NULL;

	if (!engine ||
	    vouch__privilege_lower(config, VOUCH_IGNORED) != VOUCH_OK)
		return NULL;
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (engine->probe(config, &config->members[i],
				  vouch__deadline_in(config->probe_timeout_ms),
				  probe, VOUCH_IGNORED) != VOUCH_OK ||
		    !member_is_writable(probe))
			continue;
		if (name)
			return NULL;
		name = config->members[i].name;
	}
	return name;
}

static void summary_make(const struct vouch_config *config,
			 const struct vouch_error *why,
			 struct vouch_summary *summary)
{
	const char *primary = primary_ask(config);
	int length;
	const char *fix = vouch__advised_command(why->text, &length);

	VOUCH_PRINT(summary->situation, "records-refused");
	if (primary)
		vouch__summary_say(summary, from,
				   "%s accepts writes, but this node (%s) "
				   "can be neither promoted nor restarted.",
				   primary, config->node);
	else
		vouch__summary_say(summary, from,
				   "It is unknown whether there is a "
				   "primary, and this node (%s) cannot be "
				   "promoted.",
				   config->node);
	vouch__summary_say(summary, from,
			   "vouch cannot use its state directory: %.*s.",
			   length, why->text);
	vouch__summary_say(summary, from, "On this node, run:");
	vouch__summary_type(summary, config->node, "%s%s", fix ? "" : "ls -la ",
			    fix ? fix : config->state_dir);
}

enum vouch_error_code vouch__status_take(struct vouch_call *call,
					 struct look *snapshot,
					 struct vouch_error *error)
{
	const enum vouch_error_code code = snapshot_take(
		call, SNAPSHOT_CONTRACT | SNAPSHOT_SITUATION | SNAPSHOT_WRITERS,
		snapshot, error);

	if (snapshot->refusal.code != VOUCH_OK)
		summary_make(snapshot->config, error, &snapshot->summary);
	return code;
}

static int shows_one_primary(const char *document)
{
	VOUCH_LOCAL(struct vouch_evidence, evidence);
	int count = 0;

	if (!document ||
	    vouch__evidence_decode(document, strlen(document), evidence,
				   VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		count += member_is_writable(&node->probe);
	return count == 1;
}

void vouch__advice_observe(struct vouch_call *call, const char *evidence,
			   struct vouch_summary *advice)
{
	VOUCH_LOCAL(struct look, snapshot);
	const struct vouch_summary *status = &snapshot->summary;
	uint32_t first;

	memset(advice, 0, sizeof(*advice));
	/* Without Pacemaker, the operator chooses the candidate. */
	if (strcmp(call->config.manager, "none") == 0 ||
	    shows_one_primary(evidence) ||
	    snapshot_take(call, SNAPSHOT_CONTRACT | SNAPSHOT_SITUATION,
			  snapshot, VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__facts_primary(&snapshot->scene) != VOUCH_NO_NODE)
		return;
	advice->offer =
		status->offer.count > 0 ? status->offer : snapshot->offer;
	advice->command = status->command;
	/* A long first line has the veto and its cause, as the caller does. */
	first = status->has_long_first_line ? 2 : 0;
	while (first < status->count)
		advice->sentences[advice->count++] = status->sentences[first++];
}

static int is_primary_seen(const struct vouch_facts *facts)
{
	return vouch__facts_primary(facts) != VOUCH_NO_NODE;
}

/* Returns briefly why a server does not respond. The summary has the sentence.
 */
static const char *silent_state(const struct vouch_facts *facts, uint8_t node)
{
	if (facts->parted[node])
		return "diverged, refuses connections";
	if (vouch__facts_state(facts, node)->standby == VOUCH_YES)
		return "in standby mode";
	if (facts->evidence->nodes[node].online == VOUCH_NO)
		return "offline";
	if (facts->refusals[node] == VOUCH_REFUSAL_ENTRY)
		return "running, cannot be queried";
	if (facts->refusals[node] == VOUCH_REFUSAL_STARTING)
		return "starting";
	if (facts->awaits_reclone[node])
		return "to be re-cloned";
	return vouch__facts_state(facts, node)->stopped_s ? "stopped"
							  : "not responding";
}

static const char *state_of(const struct vouch_facts *facts, uint8_t node)
{
	if (vouch__facts_is_writable(facts, node) && facts->has_no_xids)
		return "out of transaction IDs";
	if (vouch__facts_is_writable(facts, node))
		return facts->waits || facts->block ? "commits blocked"
						    : "accepts writes";
	if (!vouch__facts_is_standby(facts, node))
		return silent_state(facts, node);
	if (facts->parted[node])
		return "diverged";
	if (!is_primary_seen(facts))
		return "waiting for a primary";
	if (facts->heard[node] == VOUCH_NO)
		return "not streaming";
	return facts->heard[node] == VOUCH_YES ? "streaming" : "running";
}

static const char *role_of(const struct vouch_facts *facts, uint8_t node)
{
	if (vouch__facts_is_writable(facts, node))
		return "primary";
	if (vouch__facts_is_standby(facts, node))
		return "standby";
	return vouch__facts_last_primary(facts) == node &&
			       !is_primary_seen(facts)
		       ? "last primary"
		       : "-";
}

/* Writes how much WAL the node would lack if it took over now. */
static void behind_text(const struct vouch_facts *facts,
			const struct vouch_probe *probes, uint8_t node,
			char text[VOUCH_CELL_SIZE])
{
	int64_t missing =
		vouch__lag_of(probes, facts->evidence->node_count, node)
			.not_received;

	if (!vouch__facts_is_standby(facts, node) || missing < 0)
		(void)snprintf(text, VOUCH_CELL_SIZE, "-");
	else if (missing >> 20 > 0)
		(void)snprintf(text, VOUCH_CELL_SIZE, "%" PRId64 " MB",
			       missing >> 20);
	else
		(void)snprintf(text, VOUCH_CELL_SIZE, "%" PRId64 " kB",
			       (missing + 1023) >> 10);
}

static const char *next_of(const struct vouch_facts *facts, uint8_t node)
{
	if (!vouch__facts_is_standby(facts, node) || !is_primary_seen(facts))
		return "-";
	if (vouch__facts_blocks_failover(facts) ||
	    vouch__facts_state(facts, node)->obstacle.kind !=
		    VOUCH_OBSTACLE_NONE)
		return "no";
	if (facts->successors[node].ready == VOUCH_UNKNOWN ||
	    facts->successors[node].is_unconfirmed)
		return "?";
	return vouch__facts_can_take_over(facts, node) ? "yes" : "no";
}

static enum vouch_tone tone_of(const struct vouch_facts *facts, uint8_t node)
{
	const char *next = next_of(facts, node);

	if (vouch__facts_is_writable(facts, node) && facts->has_no_xids)
		return VOUCH_TONE_BAD;
	if (vouch__facts_is_writable(facts, node))
		return facts->waits || facts->block ? VOUCH_TONE_BAD
						    : VOUCH_TONE_GOOD;
	if (!vouch__facts_is_standby(facts, node) || strcmp(next, "no") == 0)
		return VOUCH_TONE_BAD;
	return strcmp(next, "yes") == 0 ? VOUCH_TONE_GOOD : VOUCH_TONE_PLAIN;
}

static void members_table(const struct look *snapshot,
			  struct json_object *table)
{
	const struct vouch_facts *facts = &snapshot->scene;
	const uint32_t count = snapshot->sites ? snapshot->config->member_count
					       : facts->evidence->node_count;

	VOUCH_TABLE_ROW(table, VOUCH_TONE_PLAIN, "node", "role", "state",
			"behind", "could take over");
	for (uint8_t i = 0; i < count; i++) {
		char behind[VOUCH_CELL_SIZE], cascading[VOUCH_CELL_SIZE];

		behind_text(facts, snapshot->probes, i, behind);
		VOUCH_PRINT(cascading, "cascading from %s, asynchronous",
			    facts->relayed_by[i]);
		VOUCH_TABLE_ROW(table, tone_of(facts, i),
				vouch__facts_name(facts, i), role_of(facts, i),
				facts->relayed_by[i][0] ? cascading
							: state_of(facts, i),
				behind, next_of(facts, i));
	}
}

static void tables_put(const struct look *snapshot, struct json_object *json)
{
	if (!snapshot->sites || !site_follows(snapshot->sites))
		members_table(snapshot, vouch__table_add(json, NULL));
	if (snapshot->sites)
		site_table(snapshot->sites, snapshot->scene.parted,
			   vouch__table_add(json, NULL));
}

/* The details take longer, because they include a verdict on each standby. */
static struct json_object *document_make(const struct look *snapshot,
					 int with_details)
{
	struct json_object *json = json_object_new_object();

	if (!json)
		return NULL;
	field_json(json, "summary", vouch__summary_json(&snapshot->summary));
	if (snapshot->refusal.code != VOUCH_OK)
		return json;
	field_text(json, "database", snapshot->config->name);
	field_text(json, "node", snapshot->config->node);
	field_text(json, "looked_at", snapshot->when);
	if (snapshot->offer.count > 0)
		field_json(json, "loss",
			   vouch__shape_json(&vouch__loss_shape,
					     &snapshot->offer.loss));
	if (snapshot->sites)
		field_json(json, "site", site_json(snapshot->sites));
	vouch__loss_claim_put(&snapshot->claim, json);
	vouch__writers_put(&snapshot->writers, NULL, json);
	field_json(json, "server_module", status_module_json(snapshot));
	tables_put(snapshot, json);
	if (with_details)
		status_details_put(snapshot, json);
	return json;
}

struct json_object *vouch__status_document(const struct look *snapshot)
{
	return document_make(snapshot, 1);
}

/* No table has the right advice for every combination of faults. Without
 * quorum, a primary may be running elsewhere. */
static void fallback_write(const struct vouch_facts *facts, FILE *out)
{
	struct vouch_node_set writable;

	if (!facts->evidence || !vouch__facts_is_managed(facts) ||
	    facts->evidence->after.quorate != VOUCH_YES || facts->locker[0])
		return;
	vouch__facts_writable(facts, &writable);
	/* A manual primary may stay, as it does if its start has failed. */
	if (writable.count == 0 ||
	    writable.nodes[0] != vouch__facts_last_primary(facts) ||
	    strcmp(vouch__facts_state(facts, writable.nodes[0])->action,
		   "start") == 0)
		(void)fputs("\nIf no primary returns, see \"If the advice does "
			    "not help\" in the manual.\n",
			    out);
}

void vouch__status_write(const struct look *snapshot, int with_proof,
			 int on_terminal, FILE *out)
{
	VOUCH_OWNED_JSON(json) = document_make(snapshot, with_proof);

	vouch__summary_write(&snapshot->summary, on_terminal, out);
	if (snapshot->refusal.code != VOUCH_OK)
		return;
	vouch__tables_write(json, on_terminal, out);
	status_module_write(json_object_object_get(json, "server_module"), out);
	vouch__writers_write(json, 0, out);
	fallback_write(&snapshot->scene, out);
	if (with_proof)
		status_details_write(json, out);
	else
		(void)fputs("\nFor details, run: vouch status --proof\n", out);
}
