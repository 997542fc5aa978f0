/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reports the contract: what a commit waits for, which standbys keep
 * the contract, and which failures the cluster survives.
 */
#include "diagnosis/reports.h"

#include "call/call.h"
#include "common/json.h"
#include "common/shape.h"
#include "records/authority/amendment.h"
#include "records/authority/cluster_records.h"
#include "summary/phrases.h"
#include "summary/report.h"

/* Returns true if the agent shut member i down cleanly. Such a member proves a
 * failover although it does not respond. */
static int contract_is_stopped(const struct look *snapshot, uint32_t i)
{
	const struct vouch_stopped *stopped = &snapshot->stopped[i];

	return snapshot->probes[i].condition == VOUCH_ABSENT &&
	       stopped->condition == VOUCH_PRESENT && stopped->epoch != 0 &&
	       stopped->epoch <= snapshot->contract.epoch &&
	       strcmp(stopped->incarnation, snapshot->admitted[i]) == 0;
}

const char *contract_doubt(const struct look *snapshot, uint32_t i)
{
	const struct vouch_probe *probe = &snapshot->probes[i];

	if (contract_is_stopped(snapshot, i))
		return NULL;
	if (probe->condition == VOUCH_MALFORMED)
		return "bad answer";
	if (probe->condition != VOUCH_PRESENT)
		return "no answer";
	if (probe->in_recovery != VOUCH_YES)
		return "no standby";
	if (probe->system_id != snapshot->local.system_id)
		return "of another database";
	if (probe->incarnation[0] == '\0')
		return "not started by its agent";
	if (strcmp(probe->incarnation, snapshot->admitted[i]) != 0)
		return "not admitted yet";
	return NULL;
}

const char *contract_doubt_phrase(const char *doubt)
{
	static const char *const phrases[][2] = {
		{ "bad answer", "invalid response" },
		{ "no answer", "no response" },
		{ "no standby", "not a standby" },
		{ "of another database", "different system identifier" },
		{ "not started by its agent", "not started by Pacemaker" },
		{ "not admitted yet",
		  "new data directory, not yet registered by the primary" },
	};

	for (size_t i = 0; i < VOUCH_COUNT(phrases); i++)
		if (strcmp(doubt, phrases[i][0]) == 0)
			return phrases[i][1];
	return doubt;
}

static uint32_t contract_counting(const struct look *snapshot,
				  const struct vouch_terms *terms)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < snapshot->config->member_count; i++)
		if (vouch__terms_has(terms,
				     snapshot->config->members[i].name) &&
		    !contract_doubt(snapshot, i))
			count++;
	return count;
}

uint32_t contract_streaming(const struct look *snapshot,
			    const struct vouch_terms *terms)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < snapshot->local.stream_count; i++)
		if (snapshot->local.streams[i].streaming == VOUCH_YES &&
		    vouch__terms_has(terms, snapshot->local.streams[i].name))
			count++;
	return count;
}

/* Returns how many nodes, including the primary, may fail before quorum is
 * lost. With two_node, one node keeps quorum. */
static int quorum_bound(const struct vouch_config *config)
{
	int nodes = (int)config->member_count;

	if (strcmp(config->manager, "none") == 0)
		return nodes - 1;
	return nodes == 2 ? 1 : (nodes - 1) / 2;
}

/* Returns after how many failures, including the primary's, a promotion can
 * still be proven. */
static int losses(const struct vouch_config *config,
		  const struct vouch_terms *terms, uint32_t counting,
		  uint32_t lost_already)
{
	int spare = vouch__contract_survives(terms, counting);
	int bound = quorum_bound(config) - (int)lost_already;

	if (spare < 0 || bound < 1)
		return 0;
	return spare + 1 < bound ? spare + 1 : bound;
}

static uint32_t lost_now(const struct look *snapshot)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < snapshot->config->member_count; i++)
		if (snapshot->probes[i].condition != VOUCH_PRESENT &&
		    !contract_is_stopped(snapshot, i))
			count++;
	return count;
}

struct summary {
	int by_contract;
	int now;
};

/* The record decides, and on the primary also the running server. */
enum vouch_answer contract_pinned(const struct look *snapshot)
{
	if (snapshot->contract.pinned != VOUCH_YES ||
	    snapshot->local.state != VOUCH_RUN_WRITABLE)
		return snapshot->contract.pinned;
	return snapshot->local.contract_pinned;
}

/* An announced contract applies as well, so the smaller number counts. */
static struct summary summarize(const struct look *snapshot)
{
	const struct vouch_terms *both[] = { &snapshot->contract.in_force,
					     &snapshot->contract.announced };
	struct summary result = { 0, 0 };
	struct vouch_terms transitional;

	/* A live change has a transitional contract, which the WAL may lack. */
	if (is_contract_changing(snapshot)) {
		vouch__grant_terms(vouch__granted_last(snapshot->grants,
						       snapshot->recorded_count,
						       VOUCH_GRANTED_STANDING),
				   &transitional);
		both[0] = &transitional;
	}
	for (uint32_t i = 0; i < (snapshot->contract.is_announced ? 2u : 1u);
	     i++) {
		int by = losses(snapshot->config, both[i],
				both[i]->member_count, 0);
		int now = losses(snapshot->config, both[i],
				 contract_counting(snapshot, both[i]),
				 lost_now(snapshot));

		if (i == 0 || by < result.by_contract)
			result.by_contract = by;
		if (i == 0 || now < result.now)
			result.now = now;
	}
	if (contract_pinned(snapshot) != VOUCH_YES ||
	    snapshot->fences != VOUCH_YES || snapshot->disowned != 0)
		result.now = 0;
	return result;
}

/* The contract can be read even while the schema vouch is missing. Only that
 * schema names a former member. */
static const char *holder_of(const struct look *snapshot)
{
	return snapshot->contract.holder[0] ? snapshot->contract.holder
					    : snapshot->local.epoch_holder;
}

void contract_granted_put(const struct vouch_config *config,
			  const struct vouch_cluster_grant *grant,
			  struct json_object *json)
{
	const struct vouch_terms terms = { .method = grant->method,
					   .k = grant->k,
					   .member_count =
						   grant->member_count };
	const int is_kept =
		terms.k > 0 && grant->outcome != VOUCH_GRANT_DISOWNED;

	field_number(json, "granted_epoch", (int64_t)grant->epoch);
	field_text(json, "granted_to", grant->holder);
	field_number(json, "granted_k", terms.k);
	field_number(json, "granted_survives",
		     is_kept ? losses(config, &terms, grant->member_count, 0)
			     : 0);
}

static struct json_object *terms_json(const struct vouch_terms *terms)
{
	struct json_object *json = json_object_new_object();
	struct json_object *members = json_object_new_array();
	char text[VOUCH_TERMS_TEXT_SIZE];

	vouch__terms_text(terms, text);
	field_text(json, "method",
		   terms->method == VOUCH_METHOD_FIRST ? "first" : "any");
	field_number(json, "k", terms->k);
	for (uint32_t i = 0; i < terms->member_count; i++)
		(void)json_object_array_add(
			members, json_object_new_string(terms->members[i]));
	field_json(json, "members", members);
	field_text(json, "text", text);
	return json;
}

static struct json_object *members_json(const struct look *snapshot)
{
	struct json_object *list = json_object_new_array();

	for (uint32_t i = 0; i < snapshot->config->member_count; i++) {
		const char *name = snapshot->config->members[i].name;
		const char *doubt = contract_doubt(snapshot, i);
		struct json_object *json = json_object_new_object();
		int part = vouch__terms_has(&snapshot->contract.in_force, name);

		field_text(json, "name", name);
		field_flag(json, "may_acknowledge", part);
		field_flag(json, "counts", part && !doubt);
		if (doubt)
			field_text(json, "why_not", doubt);
		(void)json_object_array_add(list, json);
	}
	return list;
}

struct json_object *contract_json(const struct look *snapshot)
{
	struct summary summary = summarize(snapshot);
	struct json_object *json = json_object_new_object();

	field_text(json, "database", snapshot->config->name);
	field_number(json, "epoch", (int64_t)snapshot->contract.epoch);
	field_text(json, "holder", holder_of(snapshot));
	field_json(json, "in_force",
		   snapshot->contract.in_force_known
			   ? terms_json(&snapshot->contract.in_force)
			   : NULL);
	field_json(json, "announced",
		   snapshot->contract.is_announced
			   ? terms_json(&snapshot->contract.announced)
			   : NULL);
	field_flag(json, "live_change", is_contract_changing(snapshot));
	field_text(json, "pinned",
		   vouch__name_of(&vouch__names_answer,
				  contract_pinned(snapshot)));
	field_text(json, "unpinned", snapshot->local.unpinned);
	field_text(json, "remarks", snapshot->local.remarks);
	field_json(json, "members", members_json(snapshot));
	field_json(json, "disowned",
		   snapshot->disowned
			   ? json_object_new_int64((int64_t)snapshot->disowned)
			   : NULL);
	field_text(json, "fencing",
		   vouch__name_of(&vouch__names_answer, snapshot->fences));
	/* Nodes lost at once, the primary included. */
	field_number(json, "survives_by_contract", summary.by_contract);
	field_number(json, "survives_now", summary.now);
	return json;
}

struct saying {
	const struct look *snapshot;
	int losses;	     /* that are survived now, the primary's included */
	const char *primary; /* who takes writes; NULL: nobody that answers */
	struct vouch_summary *summary;
};

static const char *primary_find(const struct look *snapshot)
{
	uint32_t found = members_primary(snapshot->config, snapshot->probes);

	if (snapshot->local.state == VOUCH_RUN_WRITABLE)
		return snapshot->config->node;
	return found < snapshot->config->member_count
		       ? snapshot->config->members[found].name
		       : NULL;
}

/* The other partition may have another contract by now. */
static void quorum_say(struct saying *it)
{
	const struct vouch_config *config = it->snapshot->config;
	struct vouch_name_list others = { 0 };
	char text[VOUCH_PHRASE_SIZE];

	VOUCH_EACH (member, config->members, config->member_count)
		if (strcmp(member->name, config->node) != 0)
			vouch__name_list_add(&others, member->name);
	vouch__name_list_join(&others, "or", text);
	vouch__summary_say(it->summary, "quorum",
			   "%s has no quorum, so its information may be out of "
			   "date. Run this command on %s.",
			   config->node, text);
}

static void commits_say(struct saying *it)
{
	const struct vouch_terms *terms = &it->snapshot->contract.in_force;
	uint32_t streaming = contract_streaming(it->snapshot, terms);
	char phrase[VOUCH_PHRASE_SIZE];

	vouch__terms_phrase(terms, phrase);
	if (it->snapshot->local.state == VOUCH_RUN_WRITABLE &&
	    (int64_t)streaming < terms->k)
		vouch__summary_say(it->summary, "contract in force",
				   "Commits are blocked: each commit waits for "
				   "%s, and %" PRIu32 " %s connected.",
				   phrase, streaming,
				   streaming == 1 ? "is" : "are");
	else
		vouch__summary_say(it->summary, "contract in force",
				   "Each commit waits for %s.", phrase);
}

static void type_say(struct saying *it, const char *why, const char *command)
{
	vouch__summary_say(it->summary, "", "%s", why);
	vouch__summary_type(it->summary, "", "%s", command);
}

/* Names the synchronous standbys that could not prove a failover now. */
static void missing_say(struct saying *it)
{
	struct vouch_name_list missing = { 0 };
	char text[VOUCH_PHRASE_SIZE];

	for (uint32_t i = 0; i < it->snapshot->config->member_count; i++) {
		const char *name = it->snapshot->config->members[i].name;

		if (vouch__terms_has(&it->snapshot->contract.in_force, name) &&
		    contract_doubt(it->snapshot, i))
			vouch__name_list_add(&missing, name);
	}
	if (missing.count == 0)
		return;
	vouch__name_list_join(&missing, "and", text);
	vouch__summary_say(it->summary, "survives_now",
			   "Not available for a failover: %s. To see why, "
			   "run:",
			   text);
	vouch__summary_type(it->summary, "", "vouch status");
}

/* Names the first obstacle to a failover that has to be fixed. */
static void obstacle_say(struct saying *it)
{
	const struct look *snapshot = it->snapshot;
	char command[VOUCH_COMMAND_SIZE];

	/* If the command does not fit, none is advised. */
	(void)!VOUCH_BUILD(command, NULL, "vouch restart %s", it->primary);
	if (snapshot->fences == VOUCH_NO)
		type_say(it,
			 "Fencing is disabled. To see how to fix that, run:",
			 "vouch doctor");
	else if (is_contract_changing(snapshot))
		type_say(it, "To see the fix, run:", "vouch status");
	else if (contract_pinned(snapshot) != VOUCH_YES)
		type_say(it,
			 "The primary is not running with the settings that "
			 "vouch requires. To fix that, run:",
			 command);
	else if (snapshot->disowned != 0)
		type_say(it,
			 "For some time, the primary acknowledged commits "
			 "without synchronous replication. For details, run:",
			 "vouch status");
	else
		missing_say(it);
}

static void losses_say(struct saying *it)
{
	const char *primary = it->primary;

	if (!primary) {
		type_say(it, "No member accepts writes now. To see why, run:",
			 "vouch status");
	} else if (it->snapshot->contract.in_force.k == 0) {
		vouch__summary_say(it->summary, "k = 0",
				   "Replication is asynchronous. If %s fails, "
				   "no failover is possible until it is back.",
				   primary);
	} else if (it->losses > 1) {
		vouch__summary_say(
			it->summary, "survives_now",
			"The cluster can now survive the failure of "
			"any %d nodes, including %s, " VOUCH_NONE_WILL_MISS,
			it->losses, primary);
	} else if (it->losses == 1 &&
		   strcmp(it->snapshot->config->manager, "none") == 0) {
		vouch__summary_say(it->summary, "survives_now",
				   "If %s fails now, an operator can promote "
				   "a standby, " VOUCH_NONE_WILL_MISS,
				   primary);
	} else if (it->losses == 1) {
		vouch__summary_say(it->summary, "survives_now",
				   "If %s fails now, a standby is "
				   "promoted, " VOUCH_NONE_WILL_MISS,
				   primary);
	} else if (it->snapshot->fences == VOUCH_UNKNOWN) {
		vouch__summary_say(
			it->summary, "fencing",
			"vouch could not determine whether a failover is "
			"possible. Run this command as root.");
	} else {
		vouch__summary_say(it->summary, "survives_now",
				   "If %s fails now, no failover is possible.",
				   primary);
		obstacle_say(it);
	}
}

static void unknown_say(struct saying *it)
{
	vouch__summary_say(it->summary, "epoch 0",
			   "vouch has not adopted this database yet.");
	if (!it->primary)
		return;
	vouch__summary_say(it->summary, "",
			   "To adopt the database, run on %s:", it->primary);
	vouch__summary_type(it->summary, it->primary, "vouch adopt");
}

static void contract_answer(const struct look *snapshot, int losses,
			    struct vouch_summary *summary)
{
	struct saying it = { snapshot, losses, primary_find(snapshot),
			     summary };
	char phrase[VOUCH_PHRASE_SIZE];

	memset(summary, 0, sizeof(*summary));
	VOUCH_PRINT(summary->situation, "contract");
	if (snapshot->view.quorate == VOUCH_NO)
		quorum_say(&it);
	if (snapshot->contract.epoch == 0) {
		unknown_say(&it);
		return;
	}
	if (!snapshot->contract.in_force_known) {
		vouch__summary_say(summary, "contract in force",
				   "The contract in force is unknown.");
		return;
	}
	commits_say(&it);
	if (snapshot->view.quorate != VOUCH_NO)
		losses_say(&it);
	(void)vouch__loss_claim_make(&snapshot->claim, summary);
	/* A live change announces only its transitional contract. */
	if (is_contract_changing(snapshot))
		vouch__summary_also(summary, "amendment",
				    "a change of the contract is incomplete. "
				    "Repeat its command, or run on the "
				    "primary: vouch contract set --abort");
	if (is_contract_changing(snapshot) || !snapshot->contract.is_announced)
		return;
	vouch__terms_phrase(&snapshot->contract.announced, phrase);
	vouch__summary_also(summary, "announced",
			    "a change of the contract is incomplete. Under the "
			    "new contract, each commit waits for %s.",
			    phrase);
}

/* Returns whether the member could prove a failover, or why not. */
static const char *counts_text(const struct look *snapshot, const char *name,
			       uint32_t i)
{
	const char *doubt = contract_doubt(snapshot, i);

	if (snapshot->contract.in_force.k == 0)
		return "no: replication is asynchronous";
	if (!vouch__terms_has(&snapshot->contract.in_force, name))
		return "no: not a synchronous standby";
	if (!doubt)
		return contract_is_stopped(snapshot, i)
			       ? "yes: shut down cleanly"
			       : "yes";
	return contract_doubt_phrase(doubt);
}

static void members_table(const struct look *snapshot,
			  struct json_object *table)
{
	const struct vouch_terms *terms = &snapshot->contract.in_force;

	VOUCH_TABLE_ROW(table, VOUCH_TONE_PLAIN, "node", "synchronous standby",
			"used to prove a failover");
	for (uint32_t i = 0; i < snapshot->config->member_count; i++) {
		const char *name = snapshot->config->members[i].name;
		const int waits = terms->k > 0 && vouch__terms_has(terms, name);

		if (strcmp(name, holder_of(snapshot)) == 0)
			VOUCH_TABLE_ROW(table, VOUCH_TONE_PLAIN, name, "-",
					"last primary");
		else
			VOUCH_TABLE_ROW(table, VOUCH_TONE_PLAIN, name,
					waits ? "yes" : "no",
					counts_text(snapshot, name, i));
	}
}

static void report_make(const struct look *snapshot, struct vouch_call *call,
			int on_terminal, FILE *out)
{
	VOUCH_OWNED_JSON(json) = contract_json(snapshot);

	contract_answer(snapshot, summarize(snapshot).now, &call->summary);
	field_json(json, "summary", vouch__summary_json(&call->summary));
	vouch__loss_claim_put(&snapshot->claim, json);
	vouch__writers_put(&snapshot->writers, NULL, json);
	if (snapshot->contract.epoch != 0)
		members_table(snapshot, vouch__table_add(json, NULL));
	if (!out) {
		call->result = json_object_get(json);
		return;
	}
	vouch__summary_write(&call->summary, on_terminal, out);
	if (snapshot->contract.epoch == 0)
		return;
	vouch__tables_write(json, on_terminal, out);
	vouch__writers_write(json, 0, out);
	(void)fputc('\n', out);
	contract_write(json, out);
}

enum vouch_error_code vouch__contract_show(struct vouch_call *call, FILE *out,
					   int on_terminal,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct look, snapshot);
	enum vouch_error_code code = snapshot_take(
		call, SNAPSHOT_CONTRACT | SNAPSHOT_WRITERS, snapshot, error);

	if (code == VOUCH_OK) {
		*error = snapshot->unread;
		code = error->code;
	}
	if (code == VOUCH_OK)
		report_make(snapshot, call, on_terminal, out);
	vouch__cluster_snapshot_release(snapshot);
	return code;
}
