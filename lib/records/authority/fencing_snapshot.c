/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file records the fencing history as it was while a primary was seen to
 * run. Only a fencing that is not in the snapshot excludes that primary
 * (P6-A1).
 */
#include "records/authority/fencing_snapshot.h"

#include "common/json.h"
#include "common/shape.h"
#include "records/authority/cluster_records.h"
#include "storage/state_file.h"

/* --- the journal record --------------------------------------------------- */

static VOUCH_TABLE(shape, vouch_snapshot,
	VOUCH_FORMAT("the snapshot"),
	VOUCH_FIELD_MAY(vouch_snapshot, epoch, "epoch", U64, VOUCH_MAY_FAIL),
	VOUCH_FIELD(vouch_snapshot, holder, "holder", NAME),
	VOUCH_FIELD_WORD(vouch_snapshot, watchdog, "watchdog", answer),
	VOUCH_FIELD(vouch_snapshot, ids, "ids", TEXTS),
	VOUCH_FIELD(vouch_snapshot, before, "before", TEXTS),
	VOUCH_OPTIONAL(vouch_snapshot, agents, "agents", TEXTS),
	/* An earlier release wrote none of these. */
	VOUCH_FIELD_MAY(vouch_snapshot, fencer, "fencer", NAME,
			VOUCH_MAY_LACK | VOUCH_MAY_FAIL),
	VOUCH_FIELD_MAY(vouch_snapshot, times, "times", TEXTS,
			VOUCH_MAY_LACK | VOUCH_MAY_FAIL),
	VOUCH_FIELD_MAY(vouch_snapshot, requests, "requests", TEXTS,
			VOUCH_MAY_LACK | VOUCH_MAY_FAIL),
);

static int has_text(const struct json_object *texts, const char *text)
{
	VOUCH_EACH_ELEMENT (one, texts)
		if (strcmp(json_object_get_string(one), text) == 0)
			return 1;
	return 0;
}

static int has_all(const struct json_object *texts,
		   const struct json_object *of)
{
	VOUCH_EACH_ELEMENT (one, of)
		if (!has_text(texts, json_object_get_string(one)))
			return 0;
	return 1;
}

static int are_same_texts(const struct json_object *a,
			  const struct json_object *b)
{
	return has_all(a, b) && has_all(b, a);
}

struct json_object *vouch__snapshot_write(const struct vouch_snapshot *snapshot)
{
	struct vouch_snapshot written = *snapshot;

	if (vouch__json_length(written.agents) == 0)
		written.agents = NULL;
	if (written.fencer[0] == '\0')
		written.times = NULL;
	if (vouch__json_length(written.requests) == 0)
		written.requests = NULL;
	return vouch__shape_json(&shape, &written);
}

static enum vouch_error_code
snapshot_append(struct vouch_journal *journal,
		const struct vouch_snapshot *snapshot,
		struct vouch_error *error)
{
	struct json_object *json = vouch__snapshot_write(snapshot);

	return vouch__journal_keep(journal, VOUCH_RECORD_SNAPSHOT, json,
				   json ? VOUCH_OK : VOUCH_E_MEMORY, error);
}

/* The method of a pending fencing was settled when that fencing began.
 * Removing a property or a device afterwards does not make it a fencing by a
 * machine. */
static int is_under_way(const char *holder,
			const struct vouch_fencing_list *history)
{
	for (uint32_t i = 0; i < history->count; i++) {
		if (history->entries[i].state == VOUCH_FENCING_PENDING &&
		    strcmp(history->targets[i], holder) == 0)
			return 1;
	}
	return 0;
}

static enum vouch_answer watchdog_of(const struct vouch_snapshot *known,
				     const char *holder,
				     const struct vouch_fencing_list *history)
{
	if (history->watchdog != VOUCH_NO)
		return history->watchdog;
	return is_under_way(holder, history) ? known->watchdog : VOUCH_NO;
}

static int text_add(struct json_object *texts, const char *text)
{
	return has_text(texts, text) ||
	       vouch__json_add_text(texts, text) == VOUCH_OK;
}

/* Adds the fence agents that vouch does not know, whatever power_fencing
 * lists today. */
static int agents_add(struct json_object *agents,
		      const struct vouch_fence_devices *devices)
{
	int ok = agents != NULL;

	for (uint32_t i = 0; ok && i < devices->doubt_count; i++) {
		if (devices->doubts[i].kind == VOUCH_FENCE_DOUBT_AGENT)
			ok = text_add(agents, devices->doubts[i].agent);
	}
	return ok;
}

static int agents_fill(const struct vouch_snapshot *known,
		       const struct vouch_fencing_list *history,
		       struct vouch_snapshot *snapshot)
{
	int ok = agents_add(snapshot->agents, &history->devices);

	if (!is_under_way(snapshot->holder, history))
		return ok;
	VOUCH_EACH_ELEMENT (agent, known->agents)
		ok = ok &&
		     text_add(snapshot->agents, json_object_get_string(agent));
	return ok;
}

/* The time does not change within one run of the fencer. */
static void time_text(const struct vouch_fencing *entry,
		      char text[VOUCH_NAME_SIZE])
{
	(void)snprintf(text, VOUCH_NAME_SIZE, "%" PRIu64 ".%09" PRIu64,
		       entry->completed_s, entry->completed_ns);
}

static int is_same_fencer(const struct vouch_snapshot *snapshot,
			  const struct vouch_fencing_list *history)
{
	return snapshot->fencer[0] != '\0' &&
	       strcmp(snapshot->fencer, history->fencer) == 0;
}

static int times_fill(const struct vouch_fencing_list *history,
		      struct vouch_snapshot *snapshot)
{
	char text[VOUCH_NAME_SIZE];
	int ok = snapshot->times != NULL;
	uint32_t count = history->fencer[0] != '\0' ? history->count : 0;

	VOUCH_COPY(snapshot->fencer, history->fencer);
	for (uint32_t i = 0; ok && i < count; i++) {
		time_text(&history->entries[i], text);
		ok = vouch__json_add_text(snapshot->times, text) == VOUCH_OK;
	}
	return ok;
}

/* 0 without memory: an id that is missing would later pass for a fencing that
 * came after the snapshot (P6-A1). */
static int ids_fill(const struct vouch_snapshot *known,
		    const struct vouch_fencing_list *history,
		    struct vouch_snapshot *snapshot)
{
	int same = known->epoch == snapshot->epoch &&
		   strcmp(known->holder, snapshot->holder) == 0 &&
		   !is_same_fencer(known, history);
	int ok = snapshot->ids && snapshot->before;

	for (size_t i = 0; ok && i < history->count; i++)
		ok = vouch__json_add_text(snapshot->ids,
					  history->ids[i].text) == VOUCH_OK;
	/* A fencer that was just restarted has yet to hear of them from its
	 * peers, and then they are as old as they were. */
	VOUCH_EACH_ELEMENT (one, same ? known->ids : NULL) {
		const char *id = json_object_get_string(one);

		if (ok && !has_text(snapshot->ids, id))
			ok = vouch__json_add_text(snapshot->before, id) ==
			     VOUCH_OK;
	}
	return ok;
}

/* Returns false if the entry does not name who requested it. */
static int request_text(const struct vouch_fencing_list *history, uint32_t at,
			char text[VOUCH_TEXT_SIZE])
{
	return history->ids[at].client[0] != '\0' &&
	       vouch__build(text, VOUCH_TEXT_SIZE, NULL, "%s %s %s",
			    history->targets[at], history->entries[at].origin,
			    history->ids[at].client) == VOUCH_OK;
}

/* Returns NULL unless the list is complete, because a missing request would let
 * an old entry pass for a new one (P6-A1). As in ids_fill(), a restarted fencer
 * may have yet to receive the known entries. */
static struct json_object *
requests_list(const struct vouch_snapshot *known,
	      const struct vouch_fencing_list *history,
	      const struct vouch_snapshot *snapshot)
{
	VOUCH_OWNED_JSON(requests) = json_object_new_array();
	const int inherits = known->epoch == snapshot->epoch &&
			     !is_same_fencer(known, history);
	char text[VOUCH_TEXT_SIZE];
	int ok = requests &&
		 (known->requests || vouch__json_length(snapshot->before) == 0);

	for (uint32_t i = 0; ok && i < history->count; i++)
		ok = request_text(history, i, text) && text_add(requests, text);
	VOUCH_EACH_ELEMENT (request, inherits ? known->requests : NULL)
		ok = ok && text_add(requests, json_object_get_string(request));
	return ok ? json_object_get(requests) : NULL;
}

static int says_the_same(const struct vouch_snapshot *a,
			 const struct vouch_snapshot *b)
{
	return a->epoch == b->epoch && a->watchdog == b->watchdog &&
	       strcmp(a->holder, b->holder) == 0 &&
	       strcmp(a->fencer, b->fencer) == 0 &&
	       are_same_texts(a->times, b->times) &&
	       are_same_texts(a->requests, b->requests) &&
	       are_same_texts(a->ids, b->ids) &&
	       are_same_texts(a->before, b->before) &&
	       are_same_texts(a->agents, b->agents);
}

/* `known`: the one that it replaces. 0 without memory. */
static int snapshot_make(const struct vouch_snapshot *known, const char *holder,
			 const struct vouch_fencing_list *history,
			 struct vouch_snapshot *snapshot)
{
	if (!VOUCH_FITS(snapshot->holder, "%s", holder))
		return 0;
	snapshot->watchdog = watchdog_of(known, holder, history);
	snapshot->ids = json_object_new_array();
	snapshot->before = json_object_new_array();
	snapshot->agents = json_object_new_array();
	snapshot->times = json_object_new_array();
	if (!ids_fill(known, history, snapshot))
		return 0;
	snapshot->requests = requests_list(known, history, snapshot);
	return times_fill(history, snapshot) &&
	       agents_fill(known, history, snapshot);
}

enum vouch_error_code vouch__record_snapshot(
	struct vouch_journal *journal, uint64_t epoch, const char *holder,
	const struct vouch_fencing_list *history, struct vouch_error *error)
{
	VOUCH_SNAPSHOT(known);
	VOUCH_SNAPSHOT(snapshot);

	VOUCH_TRY(vouch__records_snapshot(journal, &known, error));
	snapshot.epoch = epoch;
	if (!snapshot_make(&known, holder, history, &snapshot))
		return VOUCH_NO_MEMORY(error);
	if (says_the_same(&known, &snapshot))
		return VOUCH_OK;
	return snapshot_append(journal, &snapshot, error);
}

/* Copies the entries about one node. The others cannot exclude that node. */
static void only_of(const char *target,
		    const struct vouch_fencing_list *history,
		    struct vouch_fencing_list *own)
{
	*own = *history;
	own->count = 0;
	for (uint32_t i = 0; i < history->count; i++) {
		if (strcmp(history->targets[i], target) != 0)
			continue;
		own->entries[own->count] = history->entries[i];
		own->ids[own->count] = history->ids[i];
		memcpy(own->targets[own->count++], target, strlen(target) + 1);
	}
}

/* Builds the snapshot of a node that is about to be promoted, before its
 * epoch is known. Returns NULL while a fencing of that node is under way, or
 * without memory. */
static struct json_object *
snapshot_foresee(const char *holder, const struct vouch_fencing_list *history)
{
	static const struct vouch_snapshot none;
	VOUCH_LOCAL(struct vouch_fencing_list, own);
	VOUCH_SNAPSHOT(snapshot);

	only_of(holder, history, own);
	/* What it will have been, and when, is not known yet. */
	if (is_under_way(holder, own) ||
	    !snapshot_make(&none, holder, own, &snapshot))
		return NULL;
	return vouch__snapshot_write(&snapshot);
}

/* Adds to the snapshot what may by now stand for a machine: a timer, a device
 * that leaves it running, an unknown agent. Nothing takes it back. The state
 * directory must be locked. */
static enum vouch_error_code
doubt_record(struct vouch_journal *journal, enum vouch_answer watchdog,
	     const struct vouch_fence_devices *devices,
	     struct vouch_error *error)
{
	VOUCH_SNAPSHOT(known);
	enum vouch_error_code code =
		vouch__records_snapshot(journal, &known, error);
	enum vouch_answer before = known.watchdog;
	size_t agents = vouch__json_length(known.agents);

	if (code != VOUCH_OK || known.epoch == 0)
		return code;
	/* An operator may accept a watchdog as proof, but nothing settles an
	 * unknown state. */
	if (known.watchdog == VOUCH_NO ||
	    (known.watchdog == VOUCH_YES && watchdog == VOUCH_UNKNOWN))
		known.watchdog = watchdog;
	if (!known.agents)
		known.agents = json_object_new_array();
	if (!agents_add(known.agents, devices))
		return VOUCH_NO_MEMORY(error);
	if (known.watchdog != before ||
	    vouch__json_length(known.agents) != agents)
		return snapshot_append(journal, &known, error);
	return VOUCH_OK;
}

void vouch__snapshot_parse(struct json_object *record,
			   struct vouch_snapshot *snapshot)
{
	/* A snapshot that lacks this release's fields names its entries
	 * differently, so all of them would appear new. It counts as absent
	 * until the next one is written. */
	if (vouch__shape_get(&shape, record, snapshot, NULL) == VOUCH_OK) {
		/* The lists outlive the record. */
		(void)json_object_get(snapshot->ids);
		(void)json_object_get(snapshot->before);
		(void)json_object_get(snapshot->agents);
		(void)json_object_get(snapshot->times);
		(void)json_object_get(snapshot->requests);
	}
	/* Times that do not fit the ids are none. */
	if (vouch__json_length(snapshot->times) !=
	    vouch__json_length(snapshot->ids))
		snapshot->fencer[0] = '\0';
	if (snapshot->holder[0] == '\0')
		vouch__snapshot_release(snapshot);
}

enum vouch_error_code vouch__records_snapshot(struct vouch_journal *journal,
					      struct vouch_snapshot *snapshot,
					      struct vouch_error *error)
{
	VOUCH_OWNED_JSON(record) = NULL;
	enum vouch_error_code code;

	memset(snapshot, 0, sizeof(*snapshot));
	code = vouch__journal_find_standing(journal, VOUCH_RECORD_SNAPSHOT,
					    &record, error);
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	VOUCH_TRY(code);
	vouch__snapshot_parse(record, snapshot);
	return VOUCH_OK;
}

/* Two ids of one kind differ only in their number: "n1 off succeeded node
 * #2". */
static int is_same_kind(const char *a, const char *b)
{
	const char *end = strrchr(a, '#');

	return end && strncmp(a, b, (size_t)(end - a) + 1) == 0;
}

static int has_time(const struct vouch_snapshot *snapshot,
		    const struct vouch_fencing_list *history, uint32_t at)
{
	char text[VOUCH_NAME_SIZE];

	time_text(&history->entries[at], text);
	for (size_t i = 0; i < vouch__json_length(snapshot->times); i++) {
		const char *time = vouch__json_text_at(snapshot->times, i);
		const char *id = vouch__json_text_at(snapshot->ids, i);

		if (strcmp(time, text) == 0 &&
		    is_same_kind(id, history->ids[at].text))
			return 1;
	}
	return 0;
}

int vouch__snapshot_has(const struct vouch_snapshot *snapshot,
			const struct vouch_fencing_list *history, uint32_t at)
{
	const char *id = history->ids[at].text;
	char request[VOUCH_TEXT_SIZE];

	/* After a cold start, a new entry has the number of an old one. */
	if (vouch__json_length(snapshot->requests) > 0 &&
	    request_text(history, at, request) &&
	    !has_text(snapshot->requests, request))
		return 0;
	/* The numbers begin again at 1 once entries are gone. */
	return has_text(snapshot->before, id) ||
	       (is_same_fencer(snapshot, history)
			? has_time(snapshot, history, at)
			: has_text(snapshot->ids, id));
}

enum vouch_answer vouch__snapshot_power(const struct vouch_config *config,
					const struct vouch_snapshot *snapshot)
{
	if (snapshot->epoch == 0)
		return VOUCH_UNKNOWN;
	VOUCH_EACH_ELEMENT (agent, snapshot->agents)
		if (!vouch__config_cuts_power(config,
					      json_object_get_string(agent)))
			return VOUCH_NO;
	return VOUCH_YES;
}

enum vouch_answer
vouch__devices_power(const struct vouch_config *config,
		     const struct vouch_fence_devices *devices)
{
	VOUCH_EACH (doubt, devices->doubts, devices->doubt_count)
		if (!vouch__config_cuts_power(config, doubt->agent))
			return VOUCH_NO;
	return VOUCH_YES;
}

void vouch__snapshot_release(struct vouch_snapshot *snapshot)
{
	json_object_put(snapshot->ids);
	json_object_put(snapshot->before);
	json_object_put(snapshot->agents);
	json_object_put(snapshot->times);
	json_object_put(snapshot->requests);
	memset(snapshot, 0, sizeof(*snapshot));
}

/* --- the running primary -------------------------------------------------- */

/* The policy's restart waits for the standby's notifications, even if the link
 * between the two servers is cut. */
static int is_cut_off(const struct vouch_context *context,
		      const struct vouch_member *member,
		      struct vouch_deadline deadline)
{
	enum { CONNECT_MS = 1000 };

	return context->config->continues_alone && context->engine->listens &&
	       !context->engine->listens(
		       context->config, member,
		       vouch__deadline_within(deadline, CONNECT_MS), deadline);
}

uint64_t vouch__holder_position(struct vouch_context *context,
				const struct vouch_cluster_grant *grant,
				struct vouch_deadline deadline)
{
	const struct vouch_member *member =
		vouch__config_member(context->config, grant->holder);
	VOUCH_LOCAL(struct vouch_probe, probe);

	deadline = vouch__deadline_within(deadline,
					  context->config->probe_timeout_ms);
	if (!member || is_cut_off(context, member, deadline) ||
	    context->engine->probe(context->config, member, deadline, probe,
				   VOUCH_IGNORED) != VOUCH_OK ||
	    !member_is_writable(probe) || probe->epoch != grant->epoch ||
	    probe->timeline != probe->epoch_timeline ||
	    strcmp(probe->incarnation, grant->incarnation) != 0)
		return 0;
	return probe->replayed_lsn;
}

enum vouch_error_code
vouch__snapshot_take(struct vouch_context *context,
		     const struct vouch_cluster_grant *grant,
		     const struct vouch_fencing_list *history,
		     int holder_is_seen, struct vouch_error *error)
{
	VOUCH_OWNED_FD(lock) = -1;

	if (history->condition != VOUCH_PRESENT || !holder_is_seen)
		return vouch__snapshot_doubt(context, history->watchdog,
					     &history->devices, error);
	VOUCH_TRY(vouch__state_lock(context->config, &lock, error));
	return vouch__record_snapshot(context->journal, grant->epoch,
				      grant->holder, history, error);
}

enum vouch_error_code
vouch__snapshot_doubt(struct vouch_context *context, enum vouch_answer watchdog,
		      const struct vouch_fence_devices *devices,
		      struct vouch_error *error)
{
	VOUCH_OWNED_FD(lock) = -1;

	if (watchdog != VOUCH_YES && devices->doubt_count == 0)
		return VOUCH_OK;
	/* A timer or a device may stand for a machine by now, which the
	 * candidate's note does not know. */
	VOUCH_TRY(vouch__state_forget(context->config, VOUCH_FILE_FORESEEN,
				      error));
	VOUCH_TRY(vouch__state_lock(context->config, &lock, error));
	return doubt_record(context->journal, watchdog, devices, error);
}

int vouch__snapshot_is_due(const struct vouch_config *config)
{
	return strcmp(config->manager, "none") != 0 &&
	       vouch__state_is_older(config, VOUCH_FILE_ASKED,
				     VOUCH_SNAPSHOT_EVERY_S);
}

/* --- the candidate of a promotion ----------------------------------------- */

enum { MOMENT_S = 30 };

/* A fencer that was just started may have yet to hear of old entries from its
 * peers. */
static int is_whole(const struct vouch_fencing_list *history)
{
	return history->condition == VOUCH_PRESENT &&
	       history->fencer[0] != '\0';
}

enum vouch_error_code vouch__candidate_fencings_note(
	struct vouch_context *context, const struct vouch_member *candidate,
	const struct vouch_fencing_list *history,
	struct vouch_deadline deadline, struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	struct json_object *json;
	struct vouch_run run;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__state_forget(config, VOUCH_FILE_FORESEEN, error));
	if (!is_whole(history) || !context->engine->run_observe)
		return VOUCH_OK;
	VOUCH_TRY(context->engine->run_observe(config, candidate, deadline,
					       &run, error));
	json = snapshot_foresee(candidate->name, history);
	if (!json)
		return VOUCH_OK;
	code = vouch__json_put_u64(json, "run", run.began);
	return vouch__state_keep(config, VOUCH_FILE_FORESEEN, json, code,
				 error);
}

int vouch__candidate_fencings_are_noted(const struct vouch_config *config,
					const struct vouch_member *candidate)
{
	return vouch__state_names(config, VOUCH_FILE_FORESEEN, MOMENT_S,
				  "holder", candidate->name);
}

/* These fields of the state file name the server that was about to claim. */
static VOUCH_TABLE(claimant_shape, vouch_cluster_grant,
	VOUCH_FIELD(vouch_cluster_grant, holder, "holder", NAME),
	VOUCH_FIELD(vouch_cluster_grant, run, "run", U64),
);

static int is_of(struct json_object *json,
		 const struct vouch_cluster_grant *grant)
{
	struct vouch_cluster_grant it;

	return vouch__shape_get(&claimant_shape, json, &it, NULL) == VOUCH_OK &&
	       strcmp(it.holder, grant->holder) == 0 && it.run == grant->run;
}

enum vouch_error_code
vouch__candidate_fencings_settle(struct vouch_context *context,
				 const struct vouch_cluster_grant *grant,
				 struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;
	VOUCH_OWNED_FD(lock) = -1;
	VOUCH_SNAPSHOT(known);
	enum vouch_error_code code;

	if (grant->run == 0)
		return VOUCH_OK;
	code = vouch__state_read(context->config, VOUCH_FILE_FORESEEN, &json,
				 error);
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	if (code != VOUCH_OK || !is_of(json, grant))
		return code;
	VOUCH_TRY(vouch__state_lock(context->config, &lock, error));
	VOUCH_TRY(vouch__records_snapshot(context->journal, &known, error));
	if (known.epoch >= grant->epoch)
		return VOUCH_OK;
	/* The foreseen snapshot becomes that of the grant's epoch. */
	return vouch__journal_keep(
		context->journal, VOUCH_RECORD_SNAPSHOT, json_object_get(json),
		vouch__json_put_u64(json, "epoch", grant->epoch), error);
}
