/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The invariants of every collection of evidence, whatever its verdict. The
 * judge sees only the evidence, so it agrees with a veto that a missing fact
 * has caused. Here each fact that could be read, and has not changed during the
 * collection, must be in the evidence. No fact may be invented either.
 */
#include "evidence/collection.h"
#include "evidence/evidence_json.h"
#include "invariants/truth.h"
#include "records/authority/cluster_records.h"
#include "schedule.h"

/* The true state at the beginning of a collection. */
static struct collection {
	pid_t pid;
	int is_ahead; /* it may use a snapshot of the cluster from that time */
	int64_t began_ms;
	struct cib cib;
	unsigned answering[SIM_NODES_MAX];
	uint64_t fencing_epoch;
} collections[32];

/* Returns a number that changes with the server's run and timeline, or 0 if the
 * server does not respond to this node. */
static unsigned answering_run(int node)
{
	const struct pg_server *server = &pg_servers[node];
	const struct pg_run *run = &server->run;

	if (run->phase < PG_STANDBY || run->hang || run->stop_at ||
	    run->refuses_reads || run->is_full ||
	    server->faults.rejects_members || server->faults.has_firewall ||
	    !sim_link_connects(SIM_NETWORK_DATABASE, sim_here(), node) ||
	    server->data.written->timeline != server->data.replayed->timeline)
		return 0;
	return run->id * TIMELINES_MAX + server->data.written->timeline->number;
}

static struct collection *own_collection(void)
{
	return &collections[(size_t)sim_self() % VOUCH_COUNT(collections)];
}

static void collection_begin(struct collection *it)
{
	it->pid = sim_self();
	it->is_ahead = 0;
	it->began_ms = sim_now();
	it->cib = daemons[sim_here()].cib;
	it->fencing_epoch = journal_fencing_epoch(sim_here());
	EACH_NODE (node, ALL_NODES)
		it->answering[node] = answering_run(node);
}

void invariants_prefetch(void)
{
	collection_begin(own_collection());
	own_collection()->is_ahead = 1;
}

SIM_REPLACE(void, vouch__evidence_clear)(struct vouch_evidence *evidence)
{
	struct collection *it = own_collection();

	__real_vouch__evidence_clear(evidence);
	if (self && (is_thorough || is_ordinary) &&
	    (it->pid != sim_self() || !it->is_ahead))
		collection_begin(it);
}

/* --- the members ---------------------------------------------------------- */

/* Returns true if a testimony has grants, and all belong to that history. */
static int is_of_history(struct json_object *granted, uint64_t history)
{
	struct json_object *grants = vouch__json_array(granted, "grants");
	struct vouch_cluster_grant grant;

	VOUCH_EACH_ELEMENT (it, grants)
		if (!vouch__grant_parse(it, &grant) ||
		    grant.history.id != history)
			return 0;
	return vouch__json_length(grants) > 0;
}

static void published_check(const struct vouch_evidence *evidence, uint32_t at,
			    const char *text)
{
	const struct vouch_node *node = &evidence->nodes[at];
	const struct vouch_node_witness *witness =
		&evidence->witnesses.nodes[at];
	VOUCH_OWNED_JSON(json) = text_parse(text);
	struct json_object *granted = json_object_object_get(json, "granted");
	const uint64_t history = evidence->history.present.id;

	INVARIANT("collection",
		  !number_of(json_object_object_get(json, "stopped"), "lsn") ||
			  node->stopped.condition == VOUCH_PRESENT,
		  "the evidence lacks the stop record of %s", node->name);
	INVARIANT("collection",
		  !json_object_object_get(json, "down") ||
			  node->operations.in_flight != VOUCH_NO ||
			  (node->operations.last != VOUCH_OP_START &&
			   node->operations.last != VOUCH_OP_DEMOTE &&
			   node->operations.last != VOUCH_OP_MONITOR) ||
			  node->operations.last_result != VOUCH_RESULT_OK,
		  "%s keeps its server down, but counts as started",
		  node->name);
	if (!is_of_history(granted, history))
		return;
	INVARIANT("collection",
		  evidence->history.members[at].history == history,
		  "the evidence lacks the history of %s", node->name);
	INVARIANT("collection",
		  (!says_yes(granted, "journal") ||
		   witness->journal == VOUCH_YES) &&
			  (!says_yes(granted, "uninterrupted") ||
			   witness->uninterrupted == VOUCH_YES),
		  "the evidence lacks that %s is a witness, or is verified",
		  node->name);
}

static void member_check(const struct vouch_evidence *evidence, uint32_t at,
			 const struct collection *it)
{
	const struct vouch_node *member = &evidence->nodes[at];
	const int node = sim_node_find(member->name);
	const struct node_state *before = &it->cib.nodes[node];
	const struct node_state *now = &daemons[sim_here()].cib.nodes[node];

	INVARIANT("collection",
		  !before->is_online || !now->is_online ||
			  !it->answering[node] ||
			  it->answering[node] != answering_run(node) ||
			  pg_servers[sim_here()].faults.has_bad_passfile ||
			  member->probe.condition == VOUCH_PRESENT,
		  "%s responds, but the evidence lacks its response",
		  member->name);
	INVARIANT("collection",
		  member->noted.condition != VOUCH_PRESENT ||
			  has_reached(node, member->noted.timeline,
				      member->noted.lsn),
		  "the evidence has a position that %s has never flushed",
		  member->name);
	if (node != sim_here() && now->attributes.testimony &&
	    now->attributes.testimony == before->attributes.testimony)
		published_check(evidence, at, now->attributes.testimony);
}

/* --- the candidate -------------------------------------------------------- */

static int is_anything_damaged(void)
{
	EACH_NODE (node, ALL_NODES)
		if (truths[node].damaged_ms || truths[node].failed_ms)
			return 1;
	return 0;
}

static void wal_check(const struct vouch_evidence *evidence)
{
	const struct pg_directory *data = &pg_servers[sim_here()].data;
	const struct vouch_probe *own =
		&evidence->nodes[evidence->request.candidate].probe;

	INVARIANT("collection",
		  own->received_lsn <= MAX(data->written->end, data->part_end),
		  "the evidence has WAL that the candidate lacks");
	INVARIANT("collection",
		  own->in_recovery != VOUCH_YES ||
			  evidence->seal.condition == VOUCH_PRESENT ||
			  own->replayed_lsn != data->written->end ||
			  own->received_lsn != own->replayed_lsn ||
			  evidence->tail.condition == VOUCH_PRESENT,
		  "the evidence lacks the last record of the candidate");
}

/* vouch reads the versions once in each run of a server. */
void collation_check(const struct vouch_evidence *evidence)
{
	const int here = sim_here();
	unsigned changed = 0;

	EACH_NODE (node, ALL_NODES)
		changed |= truths[node].had_other_collation ? NODE(node) : 0;
	INVARIANT("collection",
		  evidence->own.text_order != VOUCH_NO || changed ||
			  is_anything_damaged(),
		  "the evidence has a collation change that never happened");
	INVARIANT("collection",
		  evidence->own.text_order != VOUCH_YES ||
			  changed != NODE(here) ||
			  truths[here].other_collation_run !=
				  pg_servers[here].run.id ||
			  sim_resource_parameter(here, "text_order"),
		  "the evidence lacks the collation change of the candidate");
}

static void records_check(const struct vouch_evidence *evidence,
			  const struct collection *it)
{
	const struct vouch_cluster_seal *seal =
		daemons[sim_here()].cib.configuration.seal;
	const unsigned members = members_configured(sim_here());

	INVARIANT("collection",
		  !seal || seal != it->cib.configuration.seal ||
			  seal->history != evidence->history.present.id ||
			  !(members & NODE(sim_node_find(seal->node))) ||
			  (evidence->seal.condition == VOUCH_PRESENT &&
			   evidence->seal.unbroken == seal->unbroken),
		  "the evidence lacks the seal of %s", seal->node);
	INVARIANT("collection",
		  members != ALL_NODES ||
			  evidence->fencing.snapshot_epoch >=
				  it->fencing_epoch ||
			  it->fencing_epoch !=
				  evidence->nodes[evidence->request.candidate]
					  .probe.epoch,
		  "the evidence lacks the fencing snapshot of epoch %" PRIu64,
		  it->fencing_epoch);
	VOUCH_EACH (node, evidence->nodes, evidence->node_count)
		INVARIANT("collection",
			  is_anything_damaged() ||
				  (node->noted.condition != VOUCH_MALFORMED &&
				   node->stopped.condition != VOUCH_MALFORMED &&
				   evidence->own.condition != VOUCH_MALFORMED),
			  "an intact record of %s counts as damaged",
			  node->name);
}

/* No event has happened, and no daemon has kept the collector waiting. */
static int is_calm(const struct collection *it, struct vouch_deadline deadline)
{
	const int here = sim_here();

	return it->pid == sim_self() && !sim_is_standalone &&
	       last_event_ms < self->began_ms &&
	       !is_tampered(here, self->began_ms) &&
	       truths[here].failed_ms < self->began_ms &&
	       cib_is_current(here) &&
	       !(cluster_faults.unresponsive & NODE(here)) &&
	       vouch__deadline_left_ms(deadline) > 0;
}

/* This is the last step of a collection. */
SIM_REPLACE(enum vouch_error_code, vouch__histories_collect)
(const struct vouch_config *config, const uint64_t *reported,
 struct vouch_deadline deadline, struct vouch_evidence *evidence,
 struct vouch_error *error)
{
	struct collection *it = own_collection();
	const int here = sim_here();

	VOUCH_TRY(__real_vouch__histories_collect(config, reported, deadline,
						  evidence, error));
	it->is_ahead = 0;
	if (!(is_thorough || is_ordinary) || !is_calm(it, deadline) ||
	    evidence->before.condition != VOUCH_PRESENT)
		return VOUCH_OK;
	sim_count("compared collections");
	records_check(evidence, it);
	for (uint32_t i = 0; i < config->member_count; i++)
		member_check(evidence, i, it);
	if (!it->answering[here] || it->answering[here] != answering_run(here))
		return VOUCH_OK;
	wal_check(evidence);
	collation_check(evidence);
	evidence_compare(evidence, it->began_ms, &it->cib);
	return VOUCH_OK;
}
