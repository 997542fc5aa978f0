/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Collects the cluster manager's facts: its view, its nodes, the fencing
 * history, and the records that it keeps for vouch. */
#include "evidence/collect.h"
#include "evidence/assertion.h"
#include "evidence/collection.h"
#include "records/authority/cluster_records.h"
#include "records/authority/operator_records.h"
#include "records/history/histories.h"
#include "records/peers/peer_positions.h"
#include "records/peers/peer_snapshots.h"
#include "records/peers/server_states.h"

void vouch__collect_view(struct vouch_collection *collection,
			 struct vouch_view *view)
{
	struct vouch_context *context = collection->context;

	view->order = ++collection->order;
	if (!context->cluster ||
	    VOUCH_MANAGER(context, view_observe, collection->deadline, view,
			  collection->error) != VOUCH_OK) {
		uint64_t order = view->order;

		vouch__collection_missed(collection, "cluster state");
		memset(view, 0, sizeof(*view));
		view->order = order;
	}
}

void vouch__collect_nodes(struct vouch_collection *collection)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	struct vouch_context *context = collection->context;
	uint32_t count = VOUCH_NODES_MAX;

	if (!context->cluster ||
	    VOUCH_MANAGER(context, nodes_observe, collection->deadline, nodes,
			  &count, collection->error) != VOUCH_OK) {
		vouch__collection_missed(collection, "list of cluster nodes");
		return;
	}
	collection->order++;
	for (uint32_t i = 0; i < count; i++) {
		uint8_t at;
		struct vouch_node *node;

		/* The cluster may have nodes that do not run this database. */
		if (!vouch__config_member(collection->config, nodes[i].name))
			continue;
		at = vouch__collection_node(collection->evidence,
					    nodes[i].name);
		node = &collection->evidence->nodes[at];
		node->cluster_id = nodes[i].cluster_id;
		node->node_class = nodes[i].node_class;
		node->online = nodes[i].online;
		node->unclean = nodes[i].unclean;
		node->ever_seen = nodes[i].ever_seen;
		node->operations = nodes[i].operations;
		node->operations.order = collection->order;
	}
}

/* An entry is old if any of the snapshots has it. */
static void fencing_mark(struct vouch_collection *collection,
			 const struct vouch_fencing_list *list,
			 const struct vouch_snapshot *snapshots, uint32_t count)
{
	struct vouch_fencing_history *history = &collection->evidence->fencing;

	history->condition = list->condition;
	history->order = ++collection->order;
	history->count = 0;
	for (uint32_t i = 0; i < list->count; i++) {
		struct vouch_fencing *entry;

		if (!vouch__config_member(collection->config, list->targets[i]))
			continue;
		entry = &history->entries[history->count++];
		*entry = list->entries[i];
		entry->node = vouch__collection_node(collection->evidence,
						     list->targets[i]);
		VOUCH_EACH (snapshot, snapshots, count)
			if (entry->in_snapshot != VOUCH_YES)
				entry->in_snapshot =
					vouch__snapshot_has(snapshot, list, i)
						? VOUCH_YES
						: VOUCH_NO;
	}
}

enum vouch_error_code
vouch__collect_fencing(struct vouch_collection *collection)
{
	VOUCH_LOCAL(struct vouch_fencing_list, list);
	struct vouch_context *context = collection->context;
	struct vouch_fencing_history *history = &collection->evidence->fencing;
	VOUCH_SNAPSHOT(snapshot);

	context->watchdog = VOUCH_UNKNOWN;
	memset(&context->devices, 0, sizeof(context->devices));
	if (!context->cluster)
		return VOUCH_OK;
	if (VOUCH_MANAGER(context, fencing_observe, collection->deadline, list,
			  collection->error) != VOUCH_OK)
		return VOUCH_OK;
	context->watchdog = list->watchdog;
	context->devices = list->devices;
	VOUCH_TRY(vouch__records_snapshot(context->journal, &snapshot,
					  collection->error));
	/* A live change removes a member without a new epoch. The newest
	 * snapshot and the newest seal may then still be that member's. */
	if (!vouch__config_member(collection->config, snapshot.holder))
		snapshot.epoch = 0;
	if (snapshot.epoch != 0) {
		history->snapshot = VOUCH_PRESENT;
		history->snapshot_epoch = snapshot.epoch;
		history->snapshot_holder = vouch__collection_node(
			collection->evidence, snapshot.holder);
	}
	history->snapshot_timer = snapshot.watchdog;
	history->timer = list->watchdog;
	history->snapshot_power =
		vouch__snapshot_power(collection->config, &snapshot);
	history->power =
		vouch__devices_power(collection->config, &list->devices);
	fencing_mark(collection, list, &snapshot, snapshot.epoch != 0);
	return VOUCH_OK;
}

/* Returns the last grant if its node is lost, and this node's snapshot is of
 * another epoch. Only a node with a snapshot remembers doubtful fence devices.
 */
static const struct vouch_grant *
unobserved_grant(const struct vouch_evidence *evidence)
{
	const uint64_t epoch =
		vouch__last_epoch(evidence, vouch__newest_epoch(evidence) + 1);
	const struct vouch_grant *last = vouch__grant_of(evidence, epoch).grant;

	if (!last || evidence->fencing.snapshot != VOUCH_PRESENT ||
	    evidence->fencing.snapshot_epoch == epoch)
		return NULL;
	return evidence->nodes[last->holder].online == VOUCH_NO ||
			       evidence->nodes[last->holder].operations.last ==
				       VOUCH_OP_BLANK
		       ? last
		       : NULL;
}

/* Every node's doubt about the fence devices counts (P6-A1). */
static void doubts_add(struct vouch_collection *collection,
		       const struct vouch_snapshot *snapshot)
{
	struct vouch_fencing_history *history = &collection->evidence->fencing;

	if (history->snapshot_timer == VOUCH_NO ||
	    snapshot->watchdog == VOUCH_UNKNOWN)
		history->snapshot_timer = snapshot->watchdog;
	if (history->snapshot_power == VOUCH_YES)
		history->snapshot_power =
			vouch__snapshot_power(collection->config, snapshot);
}

void vouch__collect_peer_snapshots(struct vouch_collection *collection,
				   const struct vouch_notes_told *published)
{
	VOUCH_LOCAL(struct vouch_fencing_list, list);
	struct vouch_snapshot snapshots[VOUCH_NODES_MAX];
	struct vouch_context *context = collection->context;
	struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_grant *last = unobserved_grant(evidence);
	uint32_t count = 0;

	if (!last)
		return;
	for (uint32_t i = 0; i < collection->config->member_count; i++) {
		struct vouch_snapshot *one = &snapshots[count];

		vouch__peer_snapshot_read(
			vouch__published_by(published, evidence->nodes[i].name),
			one);
		if (one->epoch == last->epoch &&
		    !collection->is_of_former_setup[i] &&
		    strcmp(one->holder, evidence->nodes[last->holder].name) ==
			    0)
			count++;
		else
			vouch__snapshot_release(one);
	}
	if (count > 0 &&
	    VOUCH_MANAGER(context, fencing_observe, collection->deadline, list,
			  collection->error) == VOUCH_OK) {
		evidence->fencing.snapshot_epoch = last->epoch;
		evidence->fencing.snapshot_holder = last->holder;
		fencing_mark(collection, list, snapshots, count);
	}
	VOUCH_EACH (one, snapshots, count) {
		doubts_add(collection, one);
		vouch__snapshot_release(one);
	}
}

enum vouch_error_code
vouch__collect_cluster_grants(struct vouch_collection *collection)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	struct vouch_context *context = collection->context;
	uint32_t count = VOUCH_GRANTS_MAX;
	uint32_t newest, all;

	if (!context->cluster)
		return VOUCH_OK;
	/* When vouch cannot read the grants, that does not mean that there are
	 * none: the collection ends. */
	VOUCH_TRY(VOUCH_MANAGER(context, grants_observe, collection->deadline,
				grants, &count, collection->error));
	all = count;
	count = vouch__collection_sift(collection, VOUCH_SOURCE_CLUSTER,
				       collection->config->node, grants, all);
	collection->is_cib_of_another = count < all;
	vouch__collection_last(collection, grants, count);
	/* The WAL's newest row may be of the other site, and unread. The grant
	 * that took over from there stands for it. */
	for (uint32_t i = 0; i < count; i++)
		if (vouch__grant_is_taken(&grants[i]) &&
		    vouch__cluster_grant_happened(&grants[i]) &&
		    grants[i].epoch > collection->logged_epoch)
			collection->logged_epoch = grants[i].epoch;
	newest = count > VOUCH_GRANTS_PER_SOURCE
			 ? count - VOUCH_GRANTS_PER_SOURCE
			 : 0;
	/* The kernel must see a disowned epoch even where a whole row of open
	 * grants follows it (P6-S1). The evidence has room for one. */
	for (uint32_t i = 0; i < count; i++)
		if (i >= newest || grants[i].outcome == VOUCH_GRANT_DISOWNED)
			VOUCH_TRY(vouch__collection_grant(
				collection, VOUCH_SOURCE_CLUSTER, &grants[i]));
	return VOUCH_OK;
}

enum vouch_error_code vouch__collect_seal(struct vouch_collection *collection)
{
	struct vouch_context *context = collection->context;
	struct vouch_seal *seal = &collection->evidence->seal;
	const struct vouch_history *present =
		&collection->evidence->history.present;
	struct vouch_cluster_seal from;
	enum vouch_error_code code;

	if (context->cluster)
		code = VOUCH_MANAGER(context, seal_observe,
				     collection->deadline, &from,
				     collection->error);
	else
		code = vouch__records_seal(context->journal, &from,
					   collection->error);
	if (code == VOUCH_E_MALFORMED || code == VOUCH_E_CORRUPT)
		seal->condition = VOUCH_MALFORMED;
	if (code != VOUCH_OK ||
	    !vouch__config_member(collection->config, from.node) ||
	    (collection->is_cib_of_another && from.history != present->id) ||
	    vouch__history_standing(present, from.history, from.epoch) !=
		    VOUCH_HISTORY_COUNTS)
		return VOUCH_OK;
	seal->condition = VOUCH_PRESENT;
	seal->order = ++collection->order;
	seal->node = vouch__collection_node(collection->evidence, from.node);
	if (seal->node == VOUCH_NO_NODE)
		return vouch__collection_too_many(collection, "nodes");
	seal->epoch = from.epoch;
	VOUCH_COPY(seal->incarnation, from.incarnation);
	seal->timeline = from.timeline;
	seal->record_lsn = from.record_lsn;
	seal->record_crc = from.record_crc;
	seal->unbroken = from.unbroken;
	return VOUCH_OK;
}

/* --- what the nodes published --------------------------------------------- */

/* What the nodes publish in node attributes: which servers their agents
 * stopped, and the WAL positions that they saw on their peers. */

void vouch__collect_published(struct vouch_collection *collection,
			      struct vouch_notes_told *published)
{
	struct vouch_context *context = collection->context;

	published->count = 0;
	if (!context->cluster || !context->cluster_ops->notes_observe ||
	    VOUCH_MANAGER(context, notes_observe, collection->deadline,
			  published, collection->error) == VOUCH_OK)
		return;
	vouch__collection_missed(collection,
				 "node attributes of the other nodes");
	published->count = 0;
	collection->notes_unread = 1;
}

/* Returns true if Pacemaker's last operation on that node found a standby. */
static int is_said_to_run(const struct vouch_operations *operations)
{
	return operations->condition == VOUCH_PRESENT &&
	       operations->in_flight == VOUCH_NO &&
	       operations->last_result == VOUCH_RESULT_OK &&
	       (operations->last == VOUCH_OP_START ||
		operations->last == VOUCH_OP_DEMOTE ||
		operations->last == VOUCH_OP_MONITOR);
}

void vouch__collect_down(struct vouch_collection *collection,
			 const struct vouch_notes_told *published)
{
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_down down;

	VOUCH_EACH (attribute, published->by, published->count) {
		struct vouch_operations *operations;
		uint8_t node;

		vouch__down_parse(attribute->text, &down);
		if (down.condition != VOUCH_PRESENT ||
		    !vouch__config_member(collection->config, attribute->node))
			continue;
		node = vouch__collection_node(evidence, attribute->node);
		operations = &evidence->nodes[node].operations;
		if (strstr(down.fix, "vouch rejoin") ||
		    strcmp(down.why, VOUCH_DOWN_OTHER_HISTORY) == 0)
			evidence->witnesses.nodes[node].needs_rejoin =
				VOUCH_YES;
		if (is_said_to_run(operations)) {
			operations->last = VOUCH_OP_MONITOR;
			operations->last_result = VOUCH_RESULT_NOT_RUNNING;
		}
	}
}

static int is_any_stopped(const struct vouch_collection *collection,
			  const struct vouch_notes_told *published)
{
	struct vouch_stopped stopped;

	VOUCH_EACH (attribute, published->by, published->count) {
		vouch__stopped_told(attribute->text, &stopped);
		if (stopped.condition != VOUCH_ABSENT &&
		    vouch__config_member(collection->config, attribute->node))
			return 1;
	}
	return 0;
}

/* Reads the node attributes again, after the evidence of exclusion. The first
 * reading does not cover the commits that were acknowledged since (P6-S1). */
void vouch__collect_stopped(struct vouch_collection *collection,
			    struct vouch_notes_told *published)
{
	struct vouch_context *context = collection->context;
	const uint64_t order = ++collection->order;

	if (!context->cluster || !is_any_stopped(collection, published))
		return;
	/* If this read fails, the members' observations are unknown too. */
	vouch__collect_published(collection, published);
	VOUCH_EACH (attribute, published->by, published->count) {
		uint8_t at;

		if (!vouch__config_member(collection->config, attribute->node))
			continue;
		at = vouch__collection_node(collection->evidence,
					    attribute->node);
		vouch__stopped_told(attribute->text,
				    &collection->evidence->nodes[at].stopped);
		if (collection->evidence->nodes[at].stopped.condition !=
		    VOUCH_ABSENT)
			collection->evidence->nodes[at].stopped.order = order;
	}
}

/* --- operator overrides --------------------------------------------------- */

static enum vouch_error_code
assertion_add(struct vouch_collection *collection,
	      const struct vouch_assertion_text *from, uint64_t epoch)
{
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_assertion *to;

	if (evidence->assertion_count >= VOUCH_ASSERTIONS_MAX)
		return vouch__collection_too_many(collection, "assertions");
	to = &evidence->assertions[evidence->assertion_count++];
	to->node = vouch__collection_node(evidence, from->node);
	to->epoch = epoch;
	(void)snprintf(to->reason, VOUCH_TEXT_SIZE, "%s", from->reason);
	return VOUCH_BUILD(to->operator_name, collection->error, "%s",
			   from->operator_name);
}

/* An override asserts that the node holds neither the newest epoch nor any
 * that it was granted. It does not apply to any later epoch. */
enum vouch_error_code
vouch__collect_assertions(struct vouch_collection *collection,
			  const struct vouch_assertion_text *assertions,
			  uint32_t count)
{
	struct vouch_evidence *evidence = collection->evidence;
	uint64_t newest = vouch__collection_epoch(evidence, VOUCH_NO_NODE);

	for (uint32_t i = 0; i < count; i++) {
		const struct vouch_assertion_text *assertion = &assertions[i];
		uint64_t own;

		if (!vouch__config_member(collection->config, assertion->node))
			return vouch__error_set(collection->error,
						VOUCH_E_ARGUMENT,
						"cannot assert that '%s' is "
						"down: it is not a member",
						assertion->node);
		VOUCH_TRY(assertion_add(collection, assertion, newest));
		own = vouch__collection_epoch(
			evidence,
			vouch__collection_node(evidence, assertion->node));
		if (own != 0 && own != newest)
			VOUCH_TRY(assertion_add(collection, assertion, own));
		vouch__assertion_extend(evidence);
	}
	return VOUCH_OK;
}

static void override_count(struct vouch_collection *collection,
			   const struct vouch_word *override)
{
	struct vouch_word_list *counted = &collection->context->words;

	counted->words[counted->count++] = *override;
}

/* If the configuration requires no authorization, vouch does not use the
 * record, so its revocation has no effect. */
static void authorization_apply(struct vouch_collection *collection,
				const struct vouch_word *override)
{
	struct vouch_request *request = &collection->evidence->request;

	if (request->authorization != VOUCH_AUTHORIZATION_OPERATOR ||
	    request->authorized == VOUCH_YES)
		return;
	request->authorized = VOUCH_YES;
	override_count(collection, override);
}

/* Counts like an assertion that comes with the request. When there is no room
 * for it, it does not count, which never permits anything. */
static void override_apply(struct vouch_collection *collection,
			   const struct vouch_word *override, uint64_t newest)
{
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_assertion_text text = { override->node,
					     override->operator_name,
					     override->reason };

	if (evidence->assertion_count + 2 > VOUCH_ASSERTIONS_MAX)
		return;
	if (vouch__collect_assertions(collection, &text, 1) == VOUCH_OK &&
	    newest == override->epoch)
		override_count(collection, override);
}

/* An override or authorization for another epoch or view is ignored. So is an
 * unreadable one, which is reported (P6-F1). */
void vouch__collect_overrides(struct vouch_collection *collection)
{
	struct vouch_word_list list = { 0 };
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_context *context = collection->context;
	const char *cluster = collection->config->name;
	uint64_t newest = vouch__collection_epoch(evidence, VOUCH_NO_NODE);

	context->words.count = 0;
	if (context->cluster_ops && !context->cluster)
		return;
	if (vouch__words_observe(context, collection->deadline, &list,
				 collection->error) != VOUCH_OK) {
		vouch__collection_say(collection, collection->error->text);
		return;
	}
	VOUCH_EACH (override, list.words, list.count) {
		if (vouch__word_authorizes(override, cluster,
					   collection->config->node, newest)) {
			authorization_apply(collection, override);
		} else if (vouch__word_asserts(override, cluster, newest,
					       &evidence->before)) {
			override_apply(collection, override, newest);
		} else if (override->condition != VOUCH_PRESENT) {
			vouch__collection_say(
				collection,
				"a stored operator override or authorization "
				"is malformed, and is ignored. For details, "
				"run: vouch status");
		}
	}
}
