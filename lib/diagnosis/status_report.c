/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file reports the details of `vouch status`: the primary, the contract,
 * the operator overrides, and the response of each member. It decides nothing.
 */
#include "diagnosis/reports.h"

#include "authority/primary_report.h"
#include "common/json.h"
#include "common/shape.h"
#include "kernel/scratch.h"
#include "records/authority/operator_records.h"
#include "standby/rejoin.h"

enum { REPLAY_WORTH_MB = 64 }; /* a shorter replay is not reported */

static const char *state_name(const struct vouch_probe *probe,
			      const struct vouch_error *silence)
{
	if (probe->condition == VOUCH_CONTRADICTORY)
		return "another server";
	if (probe->condition == VOUCH_MALFORMED)
		return "bad answer";
	if (divergence_is_reported(probe, silence))
		return VOUCH_SAYS_CLOSED;
	if (probe->condition != VOUCH_PRESENT)
		return "no answer";
	if (probe->in_recovery == VOUCH_NO)
		return "writable";
	return probe->in_recovery == VOUCH_YES ? "standby" : "unclear";
}

/* Lists the servers that stay down until an operator fixes the cause. */
static void down_show(const struct look *snapshot, struct json_object *json)
{
	struct json_object *list = NULL;

	for (uint32_t i = 0; i < snapshot->config->member_count; i++) {
		const struct vouch_down *down = &snapshot->down[i];
		struct json_object *one;

		if (down->condition != VOUCH_PRESENT)
			continue;
		if (!list)
			list = json_object_new_array();
		one = json_object_new_object();
		field_text(one, "node", snapshot->config->members[i].name);
		field_text(one, "why", down->why);
		field_text(one, "type", down->fix);
		(void)json_object_array_add(list, one);
	}
	if (list)
		field_json(json, "down", list);
}

static void holding_show(const struct look *snapshot, struct json_object *json)
{
	struct vouch_holding holding;
	struct json_object *one = json_object_new_object();

	vouch__holding_tell(snapshot->config, snapshot->grants,
			    snapshot->grant_count, snapshot->probes, &holding);
	field_text(one, "holder", holding.holder[0] ? holding.holder : NULL);
	field_json(one, "epoch",
		   holding.epoch ? json_object_new_int64((int64_t)holding.epoch)
				 : NULL);
	field_text(one, "text", holding.text);
	field_json(json, "authority", one);
}

static void grant_show(const struct look *snapshot, struct json_object *json)
{
	/* A void grant is printed too, with its outcome. */
	const struct vouch_cluster_grant *newest = vouch__granted_last(
		snapshot->grants, snapshot->grant_count, VOUCH_GRANTED_AT_ALL);
	char text[VOUCH_TEXT_SIZE];

	if (!newest)
		VOUCH_PRINT(text,
			    "none recorded. On the primary, run: vouch adopt");
	else
		VOUCH_PRINT(
			text,
			"epoch %" PRIu64 " to %s (%s), contract ANY %d of %u",
			newest->epoch, newest->holder,
			vouch__name_of(&vouch__names_outcome, newest->outcome),
			newest->k, newest->member_count);
	field_text(json, "newest_grant", text);
}

/* Returns whether the WAL records this incarnation as admitted. Only standbys
 * are admitted; a primary is identified by its grant. */
static const char *admitted_text(const struct look *snapshot, uint32_t i)
{
	const struct vouch_evidence *evidence = &snapshot->evidence;
	const struct vouch_probe *probe = &snapshot->probes[i];

	if (probe->condition == VOUCH_PRESENT && probe->in_recovery == VOUCH_NO)
		return "-";
	if (!snapshot->is_evidence_known ||
	    evidence->rows.condition != VOUCH_PRESENT ||
	    probe->incarnation[0] == '\0')
		return "?";
	return vouch__is_admitted(evidence, (uint8_t)i, probe->incarnation)
		       ? "yes"
		       : "no";
}

/* Returns the primary from which a member has diverged, by the member's
 * response or by its refusal, or NULL. Only a response sets parted->at. */
static const char *parted_from_find(const struct look *snapshot, uint32_t i,
				    struct divergence *parted)
{
	const uint32_t count = snapshot->config->member_count;

	if (divergence_find(snapshot->probes, count, i, parted) ||
	    (divergence_is_reported(&snapshot->probes[i],
				    &snapshot->silences[i]) &&
	     vouch__primaries_find(snapshot->probes, count, i, &parted->from) ==
		     1))
		return snapshot->config->members[parted->from].name;
	return NULL;
}

/* Reports whether the member is safe for readers (P6-S3). That is unknown if
 * the member does not respond, unless it reports the cause. */
static void reads_put(const struct look *snapshot, uint32_t i,
		      const char *parted_from, struct json_object *json)
{
	const int responds = snapshot->probes[i].condition == VOUCH_PRESENT;
	char text[VOUCH_TEXT_SIZE] = "";

	if (snapshot->modules[i].holds_reads)
		VOUCH_COPY(text, "P6-S1: queries wait, because this member may "
				 "have commits that are not replicated");
	if (parted_from)
		VOUCH_PRINT(text,
			    "P6-S3: this member has diverged from %s. On "
			    "this member, run: vouch rejoin",
			    parted_from);
	field_text(json, "read_safety",
		   text[0]    ? "no"
		   : responds ? "yes"
			      : "unknown");
	field_text(json, "blocking_reason", text[0] ? text : NULL);
}

static struct json_object *member_json(const struct look *snapshot, uint32_t i)
{
	const struct vouch_probe *probe = &snapshot->probes[i];
	const struct vouch_error *silence = &snapshot->silences[i];
	const struct vouch_lag lag = vouch__lag_of(
		snapshot->probes, snapshot->config->member_count, i);
	struct divergence parted = { 0 };
	const char *parted_from = parted_from_find(snapshot, i, &parted);
	struct json_object *json = json_object_new_object();
	char lsn[40];

	field_text(json, "name", snapshot->config->members[i].name);
	field_text(json, "state", state_name(probe, silence));
	field_number(json, "timeline", probe->timeline);
	vouch__lsn_text(
		probe->condition == VOUCH_PRESENT ? vouch__probe_end(probe) : 0,
		lsn, sizeof(lsn));
	field_text(json, "position", lsn);
	vouch__lag_put(json, &lag, lag.not_received);
	field_number(json, "epoch", (int64_t)probe->epoch);
	field_text(json, "incarnation", probe->incarnation);
	field_text(json, "admitted", admitted_text(snapshot, i));
	reads_put(snapshot, i, parted_from, json);
	if (probe->condition != VOUCH_PRESENT && silence->text[0])
		field_text(json, "reason", silence->text);
	if (parted_from)
		field_text(json, "parted_from", parted_from);
	vouch__lsn_text(parted.at, lsn, sizeof(lsn));
	if (parted.at)
		field_text(json, "parted_at", lsn);
	return json;
}

/* Without a running server here, the contract cannot be read. The contract of
 * the newest known grant is then reported. */
static void contract_put(const struct look *snapshot, struct json_object *json)
{
	const struct vouch_cluster_grant *newest =
		vouch__granted_last(snapshot->grants, snapshot->grant_count,
				    VOUCH_GRANTED_STANDING);

	if (snapshot->unread.code == VOUCH_OK) {
		field_json(json, "contract", contract_json(snapshot));
		return;
	}
	field_text(json, "contract_unknown", snapshot->unread.text);
	if (newest)
		contract_granted_put(snapshot->config, newest, json);
}

/* Reports a replay or blocked commits on this node, which no member's response
 * shows. */
static void server_say(const struct look *snapshot, struct json_object *json)
{
	const struct vouch_probe *own = &snapshot->probes[snapshot->here];
	const char *said =
		snapshot->server[0] ? snapshot->server : snapshot->waiting;
	char text[VOUCH_TEXT_SIZE];
	uint64_t left = snapshot->local.state == VOUCH_RUN_STANDBY &&
					own->condition == VOUCH_PRESENT
				? vouch__probe_end(own) - own->replayed_lsn
				: 0;

	VOUCH_PRINT(text, "%s", said);
	if (snapshot->delays[snapshot->here].setting[0] != '\0')
		VOUCH_PRINT(
			text,
			"delayed standby (recovery_min_apply_delay = %s); it "
			"replays the remaining WAL before a promotion",
			snapshot->delays[snapshot->here].setting);
	else if (left >> 20 > REPLAY_WORTH_MB)
		VOUCH_PRINT(text, "%s, %" PRIu64 " MB left",
			    snapshot->scene.replay_stands[snapshot->here]
				    ? "WAL replay does not advance"
				    : "replaying WAL",
			    left >> 20);
	if (text[0] != '\0')
		field_text(json, "server", text);
}

/* Programs compare the JSON value, so it differs from the text for people. */
struct validity {
	const char *json, *text;
};

static struct validity validity_of(const struct vouch_word *override,
				   const struct vouch_config *config,
				   uint64_t newest,
				   const struct vouch_view *view)
{
	if (override->condition != VOUCH_PRESENT)
		return (struct validity){
			"malformed, counts for nothing; revoke it",
			"malformed and ignored; revoke it"
		};
	if (vouch__word_authorizes(override, config->name, override->node,
				   newest) ||
	    vouch__word_asserts(override, config->name, newest, view))
		return (struct validity){ "counts", "valid" };
	if (override->kind == VOUCH_WORD_ASSERT_DOWN &&
	    override->epoch == newest)
		return (struct validity){ "void: the membership changed since",
					  "expired: a node joined or left" };
	return (struct validity){ "void: the epoch moved on",
				  "expired: a later promotion was granted" };
}

static void override_json(struct json_object *list,
			  const struct vouch_word *override,
			  struct validity validity)
{
	struct json_object *json = json_object_new_object();

	field_text(json, "word", vouch__override_name(override->kind));
	field_text(json, "node", override->node);
	field_number(json, "epoch", (int64_t) override->epoch);
	field_text(json, "counts", validity.json);
	field_text(json, "validity", validity.text);
	field_text(json, "operator", override->operator_name);
	field_number(json, "uid", (int64_t) override->uid);
	field_text(json, "said", override->said_at);
	field_text(json, "reason", override->reason);
	(void)json_object_array_add(list, json);
}

void status_details_put(const struct look *snapshot, struct json_object *json)
{
	struct json_object *hooks = vouch__hook_failures_json(&snapshot->hooks);
	struct json_object *overrides = json_object_new_array();
	struct json_object *members = json_object_new_array();

	down_show(snapshot, json);
	if (hooks)
		field_json(json, "failed_hooks", hooks);
	holding_show(snapshot, json);
	field_text(json, "marker", snapshot->standing.text);
	grant_show(snapshot, json);
	if (snapshot->records.text[0] != '\0')
		field_text(json, "records", snapshot->records.text);
	for (uint32_t i = 0; overrides && i < snapshot->overrides.count; i++)
		override_json(overrides, &snapshot->overrides.words[i],
			      validity_of(&snapshot->overrides.words[i],
					  snapshot->config,
					  snapshot->overrides_epoch,
					  &snapshot->view));
	field_json(json, "words", overrides);
	contract_put(snapshot, json);
	server_say(snapshot, json);
	for (uint32_t i = 0; members && i < snapshot->config->member_count; i++)
		(void)json_object_array_add(members, member_json(snapshot, i));
	field_json(json, "members", members);
	status_verdicts_put(snapshot, json);
}
