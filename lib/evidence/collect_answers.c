/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file collects the responses of the members' servers. collect_answers.c
 * queries them. This file decides whom to query, how often, and how old each
 * response is.
 */
#include "common/log_line.h"
#include "common/os/processes.h"
#include "evidence/collect.h"
#include "evidence/collection.h"
#include "kernel/parts.h"
#include "records/authority/cluster_records.h"
#include "storage/state_file.h"

/* --- the probes' threads -------------------------------------------------- */

enum { BRIEFLY_MS = 1000, SHORTLY_MS = 75 };

static void *probe_run(void *argument)
{
	struct vouch_prober *prober = argument;
	const struct vouch_engine *engine = prober->context->engine;

	vouch__questions_join(prober->pool);
	if (engine->listens && prober->is_brief &&
	    !engine->listens(prober->context->config, prober->member,
			     prober->taken, prober->deadline)) {
		(void)vouch__error_set(&prober->error, VOUCH_E_ENGINE,
				       "no server is running");
		return NULL;
	}
	if (engine->probe(prober->context->config, prober->member,
			  prober->deadline, prober->probe,
			  &prober->error) != VOUCH_OK &&
	    prober->probe->condition == VOUCH_PRESENT)
		prober->probe->condition = VOUCH_ABSENT;
	return NULL;
}

static int timeout_of(const struct vouch_config *config, uint8_t wanted)
{
	int most = config->probe_timeout_ms;

	if (wanted == VOUCH_PROBE_BRIEFLY && most > BRIEFLY_MS)
		most = BRIEFLY_MS;
	if (wanted == VOUCH_PROBE_SHORTLY && most > SHORTLY_MS)
		most = SHORTLY_MS;
	return most;
}

static void probing_start(struct vouch_probing *probing,
			  struct vouch_context *context, const uint8_t *wanted,
			  struct vouch_deadline deadline)
{
	const struct vouch_config *config = context->config;

	/* Only the members' entries are used, and the others are many pages. */
	memset(probing->probers, 0, sizeof(probing->probers));
	memset(probing->probes, 0,
	       config->member_count * sizeof(probing->probes[0]));
	probing->context = context;
	vouch__questions_begin(context->engine);
	for (uint32_t i = 0; i < config->member_count; i++)
		if (wanted[i] && context->engine->questions_prepare)
			context->engine->questions_prepare(config,
							   &config->members[i]);
	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_prober *prober = &probing->probers[i];

		if (!wanted[i])
			continue;
		prober->context = context;
		prober->pool = vouch__questions_pool();
		prober->member = &config->members[i];
		prober->is_brief = wanted[i] != VOUCH_PROBE_FULLY;
		prober->taken = vouch__deadline_within(
			deadline, timeout_of(config, wanted[i]));
		prober->deadline =
			context->engine->listens
				? vouch__deadline_within(
					  deadline, config->probe_timeout_ms)
				: prober->taken;
		prober->probe = &probing->probes[i];
		prober->started =
			vouch__thread_start(&prober->thread, probe_run, prober);
	}
}

/* Waits for all. `reasons` may be NULL. */
static void probing_end(struct vouch_probing *probing,
			struct vouch_error reasons[VOUCH_NODES_MAX])
{
	for (uint32_t i = 0; i < VOUCH_NODES_MAX; i++) {
		struct vouch_prober *prober = &probing->probers[i];

		if (!prober->started)
			continue;
		vouch__thread_join(prober->thread);
		if (reasons)
			reasons[i] = prober->error;
		/* A missing response is reported elsewhere, but a malformed one
		 * only here. */
		vouch__log(prober->probe->condition == VOUCH_MALFORMED
				   ? LOG_WARNING
				   : LOG_DEBUG,
			   "queried %s: %s", prober->member->name,
			   prober->error.text[0] != '\0' ? prober->error.text
							 : "responded");
	}
	vouch__questions_end(probing->context->engine);
}

int vouch__probing_answered(const struct vouch_probing *probing,
			    uint32_t member)
{
	return probing->probers[member].started &&
	       probing->probes[member].condition != VOUCH_ABSENT;
}

void vouch__probe_all(struct vouch_context *context, const uint8_t *wanted,
		      struct vouch_deadline deadline,
		      struct vouch_probe *probes)
{
	vouch__probe_all_with_errors(context, wanted, deadline, probes, NULL);
}

int vouch__probe_one(struct vouch_context *context, const char *name,
		     uint8_t patience, struct vouch_deadline deadline,
		     struct vouch_probe *probe)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_member *all = context->config->members;
	const struct vouch_member *member =
		vouch__config_member(context->config, name);
	uint8_t wanted[VOUCH_NODES_MAX] = { 0 };

	memset(probe, 0, sizeof(*probe));
	if (!member)
		return 0;
	wanted[member - all] = patience;
	vouch__probe_all(context, wanted, deadline, probes);
	if (probes[member - all].condition == VOUCH_PRESENT)
		*probe = probes[member - all];
	return probe->condition == VOUCH_PRESENT;
}

void vouch__probe_all_with_errors(struct vouch_context *context,
				  const uint8_t *wanted,
				  struct vouch_deadline deadline,
				  struct vouch_probe *probes,
				  struct vouch_error reasons[VOUCH_NODES_MAX])
{
	VOUCH_OWNED(struct vouch_probing, probing) = malloc(sizeof(*probing));

	if (!probing) { /* no query, so no response */
		for (uint32_t i = 0; i < context->config->member_count; i++)
			if (wanted[i])
				memset(&probes[i], 0, sizeof(probes[i]));
		return;
	}
	probing_start(probing, context, wanted, deadline);
	probing_end(probing, reasons);
	for (uint32_t i = 0; i < context->config->member_count; i++) {
		if (wanted[i])
			probes[i] = probing->probes[i];
	}
}

/* --- rounds of probes ----------------------------------------------------- */

static int is_named_holder(const struct vouch_evidence *evidence, uint8_t node)
{
	VOUCH_EACH (grant, evidence->grants, evidence->grant_count)
		if (grant->holder == node)
			return 1;
	return 0;
}

/* The primary of two members restarts to lower the contract. */
static int is_left_alone(const struct vouch_evidence *evidence)
{
	return evidence->node_count == 2 &&
	       evidence->fencing.snapshot == VOUCH_PRESENT &&
	       evidence->fencing.snapshot_holder == evidence->request.candidate;
}

/* This only sets how long a response is awaited. The kernel decides whether
 * that fencing counts (rule 330). */
static uint8_t patience_with(const struct vouch_evidence *evidence,
			     uint8_t node)
{
	const struct vouch_fencing_history *history = &evidence->fencing;

	if (evidence->nodes[node].online != VOUCH_NO)
		return VOUCH_PROBE_FULLY;
	VOUCH_EACH (entry, history->entries, history->count)
		if (entry->node == node &&
		    entry->state == VOUCH_FENCING_SUCCEEDED &&
		    (entry->action == VOUCH_FENCE_OFF ||
		     entry->action == VOUCH_FENCE_REBOOT) &&
		    vouch__fencing_executor(evidence, entry) ==
			    VOUCH_EXECUTOR_MACHINE &&
		    (entry->in_snapshot != VOUCH_YES ||
		     is_left_alone(evidence)))
			return VOUCH_PROBE_SHORTLY;
	return VOUCH_PROBE_BRIEFLY;
}

/* A new session needs several milliseconds to load the catalogs. The result is
 * no evidence, because the candidate is not locked yet. */
static void local_session_open(const struct vouch_context *context,
			       struct vouch_deadline deadline)
{
	enum { SESSION_MS = 100 };
	VOUCH_LOCAL(struct vouch_log_record, record);

	(void)context->engine->records_observe(
		context->config, vouch__deadline_within(deadline, SESSION_MS),
		record, VOUCH_IGNORED);
}

void vouch__collect_ahead(struct vouch_context *context,
			  struct vouch_deadline deadline)
{
	uint8_t wanted[VOUCH_NODES_MAX];

	memset(wanted, VOUCH_PROBE_SHORTLY, sizeof(wanted));
	context->ahead = malloc(sizeof(*context->ahead));
	if (context->ahead)
		probing_start(context->ahead, context, wanted, deadline);
	if (vouch__questions_pool())
		local_session_open(context, deadline);
}

void vouch__collect_ahead_end(struct vouch_context *context)
{
	if (context->ahead)
		probing_end(context->ahead, NULL);
	free(context->ahead);
	context->ahead = NULL;
}

/* Silence counts only if the probe is still waiting during this collection. */
static int is_probed_ahead(const struct vouch_probing *ahead, uint32_t member)
{
	return ahead && ahead->probers[member].started &&
	       vouch__deadline_left_ms(ahead->probers[member].taken) > 0;
}

/* Nobody expects an answer of a member that the cluster has lost. It is asked
 * in the background from now on, and only the end of the collection waits for
 * it. */
void vouch__collect_lost_begin(struct vouch_collection *collection,
			       struct vouch_probing *lost)
{
	const struct vouch_evidence *evidence = collection->evidence;
	uint8_t wanted[VOUCH_NODES_MAX] = { 0 };

	for (uint32_t i = 0; i < collection->config->member_count; i++) {
		uint8_t patience = patience_with(evidence, (uint8_t)i);

		if (patience == VOUCH_PROBE_SHORTLY &&
		    is_probed_ahead(collection->context->ahead, i))
			continue;
		if (i != evidence->request.candidate && !collection->surprise &&
		    patience != VOUCH_PROBE_FULLY)
			wanted[i] = patience;
	}
	probing_start(lost, collection->context, wanted, collection->deadline);
}

/* A lost member's response counts, whichever probe has received it (P6-A1). */
void vouch__collect_lost_end(struct vouch_collection *collection,
			     struct vouch_probing *lost)
{
	struct vouch_probing *ahead = collection->context->ahead;

	probing_end(lost, NULL);
	if (!ahead)
		return;
	probing_end(ahead, NULL);
	for (uint8_t i = 0; i < collection->config->member_count; i++) {
		if (collection->evidence->nodes[i].online != VOUCH_NO ||
		    vouch__probing_answered(lost, i) ||
		    !vouch__probing_answered(ahead, i))
			continue;
		lost->probers[i].started = 1;
		lost->probes[i] = ahead->probes[i];
	}
	free(ahead);
	collection->context->ahead = NULL;
}

/* A lost member that answered the first time may be silent now. Its answer
 * stays: it is a live contradiction (P6-A1). It keeps the order of the first
 * query, and so proves nothing else. */
static void surprise_keep(struct vouch_collection *collection)
{
	struct vouch_evidence *evidence = collection->evidence;

	for (uint32_t i = 0;
	     collection->surprise && i < collection->config->member_count;
	     i++) {
		if (evidence->nodes[i].probe.condition != VOUCH_ABSENT ||
		    !vouch__probing_answered(collection->surprise, i))
			continue;
		evidence->nodes[i].probe = collection->surprise->probes[i];
		evidence->nodes[i].probe.order = evidence->before.order + 1;
	}
}

/* Asks everybody who is not lost, so that a live contradiction is seen. */
static void first_round(struct vouch_collection *collection)
{
	VOUCH_LOCAL(struct vouch_probing, first);
	struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_config *config = collection->config;
	uint8_t wanted[VOUCH_NODES_MAX] = { 0 };
	uint8_t self = evidence->request.candidate;
	/* Commits block while the policy waits for an unreachable standby. */
	const int may_be_cut_off =
		config->continues_alone && is_left_alone(evidence);

	for (uint32_t i = 0; i < config->member_count; i++) {
		uint8_t patience = patience_with(evidence, (uint8_t)i);

		/* The candidate's own answer counts later; it then has a
		 * session. */
		if (i == self || collection->surprise)
			wanted[i] = VOUCH_PROBE_FULLY;
		else if (patience == VOUCH_PROBE_FULLY)
			wanted[i] = may_be_cut_off ? VOUCH_PROBE_BRIEFLY
						   : VOUCH_PROBE_FULLY;
	}
	probing_start(first, collection->context, wanted, collection->deadline);
	/* What this node's server is held to stays so for as long as it runs.
	 */
	vouch__collect_offer(collection);
	probing_end(first, NULL);
	collection->order++;
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (i == self || !vouch__probing_answered(first, i))
			continue;
		evidence->nodes[i].probe = first->probes[i];
		evidence->nodes[i].probe.order = collection->order;
	}
}

enum round { ROUND_HOLDERS, ROUND_OTHERS, ROUND_SELF };

static uint8_t is_asked_again(const struct vouch_evidence *evidence,
			      enum round round, uint8_t node)
{
	const struct vouch_probe *probe = &evidence->nodes[node].probe;

	if (node == evidence->request.candidate)
		return round == ROUND_SELF;
	/* A writable answer stands: it is the contradiction. */
	if (round == ROUND_SELF || probe->condition != VOUCH_PRESENT ||
	    probe->in_recovery == VOUCH_NO)
		return 0;
	return is_named_holder(evidence, node) == (round == ROUND_HOLDERS);
}

static void ask_again(struct vouch_collection *collection, enum round round)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	struct vouch_evidence *evidence = collection->evidence;
	const uint32_t count = collection->config->member_count;
	uint8_t wanted[VOUCH_NODES_MAX] = { 0 };
	uint64_t order = ++collection->order;

	for (uint32_t i = 0; i < count; i++)
		wanted[i] = is_asked_again(evidence, round, (uint8_t)i);
	vouch__probe_all(collection->context, wanted, collection->deadline,
			 probes);
	/* What excludes holds from when it was read; a position is as old as
	 * the beginning of its reading. */
	if (round == ROUND_HOLDERS)
		order = ++collection->order;
	for (uint32_t i = 0; i < count; i++) {
		if (!wanted[i])
			continue;
		evidence->nodes[i].probe = probes[i];
		evidence->nodes[i].probe.order =
			probes[i].condition == VOUCH_ABSENT ? 0 : order;
	}
}

/* After the first round, each possible primary is probed again, because its
 * response may prove its exclusion. The WAL positions that count are read only
 * after that, and the candidate's position is read last. */
void vouch__collect_answers(struct vouch_collection *collection,
			    struct vouch_notes_told *attributes)
{
	struct vouch_evidence *evidence = collection->evidence;
	uint64_t of_positions;

	first_round(collection);
	surprise_keep(collection);
	ask_again(collection, ROUND_HOLDERS);
	vouch__collect_reports_fetch(collection, attributes);
	ask_again(collection, ROUND_OTHERS);
	vouch__collect_reports_fetch(collection, attributes);
	of_positions = collection->order;
	ask_again(collection, ROUND_SELF);
	vouch__collect_reports(collection, attributes, of_positions);
	/* A standby that rejects queries shows no statistics. */
	if ((collection->awaits_hot_standby ||
	     collection->context->engine->rejects_queries(
		     collection->config)) &&
	    vouch__state_is_there(collection->config, VOUCH_FILE_CHECKSUMS) !=
		    VOUCH_NO)
		evidence->nodes[evidence->request.candidate]
			.probe.checksums_clean = VOUCH_NO;
}

/* --- a seal without a cluster manager ------------------------------------- */

/*
 * Without a cluster manager, the last holder's standby reports its own seal
 * (P6-A1, P6-S1). A server that does not respond may have been restarted since,
 * and an operator override proves nothing about its WAL. In that case there is
 * no seal.
 */

/* NULL: nobody was granted anything. */
static const struct vouch_grant *
last_grant(const struct vouch_evidence *evidence)
{
	const struct vouch_grant *last = NULL;

	VOUCH_EACH (grant, evidence->grants, evidence->grant_count) {
		if (grant->outcome != VOUCH_GRANT_VOID &&
		    (!last || grant->epoch > last->epoch))
			last = grant;
	}
	return last;
}

/* Returns true if the holder's server responded as a standby, in the
 * incarnation that was granted the epoch. */
static int may_report_seal(const struct vouch_evidence *evidence,
			   const struct vouch_grant *grant)
{
	const struct vouch_probe *probe = &evidence->nodes[grant->holder].probe;

	return grant->holder != evidence->request.candidate &&
	       vouch__probe_is_standby(probe) &&
	       probe->incarnation[0] != '\0' &&
	       strcmp(probe->incarnation, grant->incarnation) == 0;
}

void vouch__collect_published_seal(struct vouch_collection *collection)
{
	struct vouch_context *context = collection->context;
	struct vouch_evidence *evidence = collection->evidence;
	const uint64_t order = ++collection->order;
	const struct vouch_grant *grant = last_grant(evidence);
	char text[VOUCH_SEAL_TEXT_SIZE];
	struct vouch_cluster_seal published;
	const struct vouch_member *member;

	if (!context->engine->sealed || !grant ||
	    !may_report_seal(evidence, grant))
		return;
	member = vouch__config_member(context->config,
				      evidence->nodes[grant->holder].name);
	if (!member ||
	    context->engine->sealed(context->config, member,
				    collection->deadline, text,
				    VOUCH_IGNORED) != VOUCH_OK ||
	    !vouch__seal_read(text, &published) ||
	    strcmp(published.node, member->name) != 0 ||
	    strcmp(published.incarnation, grant->incarnation) != 0 ||
	    published.epoch != grant->epoch)
		return;
	memset(&evidence->seal, 0, sizeof(evidence->seal));
	evidence->seal.condition = VOUCH_PRESENT;
	evidence->seal.order = order;
	evidence->seal.node = grant->holder;
	evidence->seal.epoch = published.epoch;
	memcpy(evidence->seal.incarnation, published.incarnation,
	       VOUCH_NAME_SIZE);
	evidence->seal.timeline = published.timeline;
	evidence->seal.record_lsn = published.record_lsn;
	evidence->seal.record_crc = published.record_crc;
	evidence->seal.unbroken = published.unbroken;
}
