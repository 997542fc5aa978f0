/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file collects the WAL positions that the members have recorded of each
 * other (records/peers/peer_positions.h). */
#include "evidence/collection.h"
#include "kernel/contracts/positions.h"
#include "kernel/proof/proof_publications.h"
#include "records/peers/peer_positions.h"

/* Returns the server's response. If its agent stopped the server, the agent's
 * record takes that place, so that observations of that incarnation may object.
 */
static const struct vouch_probe *answer_of(const struct vouch_node *node,
					   struct vouch_probe *ended)
{
	if (node->probe.condition != VOUCH_ABSENT ||
	    node->stopped.condition != VOUCH_PRESENT)
		return &node->probe;
	memset(ended, 0, sizeof(*ended));
	ended->condition = VOUCH_PRESENT;
	memcpy(ended->incarnation, node->stopped.incarnation, VOUCH_NAME_SIZE);
	ended->timeline = node->stopped.timeline;
	ended->replayed_lsn = node->stopped.end_lsn;
	return ended;
}

static void notes_merge(struct vouch_evidence *evidence,
			const struct vouch_noted *noted, uint32_t count)
{
	struct vouch_probe ended;

	for (uint32_t i = 0; i < count; i++)
		vouch__peer_positions_merge(
			&evidence->nodes[i].noted, &noted[i],
			answer_of(&evidence->nodes[i], &ended));
}

/* Adds what the members' monitors have published. */
static void periodic_collect(struct vouch_collection *collection)
{
	VOUCH_LOCAL(struct vouch_notes_told, list);
	struct vouch_noted noted[VOUCH_NODES_MAX];
	struct vouch_probe ended;
	const struct vouch_context *context = collection->context;
	const struct vouch_config *config = collection->config;

	if (VOUCH_MANAGER(context, reports_observe, collection->deadline,
			  VOUCH_POSITIONS, list,
			  collection->error) != VOUCH_OK) {
		vouch__collection_say(collection, collection->error->text);
		collection->notes_unread = 1;
		return;
	}
	VOUCH_EACH (one, list->by, list->count) {
		if (strcmp(one->node, config->node) == 0 ||
		    !vouch__config_member(config, one->node))
			continue;
		if (vouch__peer_positions_told(config, one->text, noted,
					       collection->error) != VOUCH_OK)
			vouch__collection_say(collection,
					      collection->error->text);
		for (uint32_t i = 0; i < config->member_count; i++)
			if (vouch__publication_is_outdated(
				    &noted[i],
				    answer_of(&collection->evidence->nodes[i],
					      &ended)))
				noted[i] = (struct vouch_noted){ 0 };
		notes_merge(collection->evidence, noted, config->member_count);
	}
}

/* Keeps the strongest objection among the peers' observations of each server.
 * The kernel decides whether it applies (P6-S1). The members are the first of
 * the evidence's nodes, in the order of the configuration. */
void vouch__collect_notes(struct vouch_collection *collection,
			  const struct vouch_notes_told *published)
{
	struct vouch_noted noted[VOUCH_NODES_MAX];
	const struct vouch_config *config = collection->config;

	if (vouch__peer_positions_read(config, noted, collection->error) !=
	    VOUCH_OK)
		vouch__collection_say(collection, collection->error->text);
	notes_merge(collection->evidence, noted, config->member_count);
	if (collection->context->cluster &&
	    collection->context->cluster_ops->reports_observe &&
	    vouch__needs_publications(collection->evidence))
		periodic_collect(collection);
	for (uint32_t i = 0;
	     collection->notes_unread && i < config->member_count; i++)
		collection->evidence->nodes[i].noted.condition =
			VOUCH_MALFORMED;
	VOUCH_EACH (attribute, published->by, published->count) {
		/* What this node noted is on its disk. */
		if (strcmp(attribute->node, config->node) == 0 ||
		    !vouch__config_member(config, attribute->node))
			continue;
		if (vouch__peer_positions_told(config, attribute->text, noted,
					       collection->error) != VOUCH_OK)
			vouch__collection_say(collection,
					      collection->error->text);
		notes_merge(collection->evidence, noted, config->member_count);
	}
}

static void former_collect(const struct vouch_collection *collection,
			   const struct vouch_notes_told *published,
			   uint8_t node)
{
	VOUCH_LOCAL_ARRAY(char, local, VOUCH_PEER_POSITIONS_SIZE);
	const struct vouch_config *config = collection->config;
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_former_positions *former = &evidence->former[node];

	/* vouch__collect_notes() has reported a record that is unreadable. */
	(void)!vouch__peer_positions_text(
		config, local, VOUCH_PEER_POSITIONS_SIZE, VOUCH_IGNORED);
	for (uint32_t i = 0; i < config->member_count; i++) {
		const struct vouch_noted position = vouch__former_position(
			config,
			i == evidence->request.candidate
				? local
				: vouch__published_by(published,
						      config->members[i].name),
			node, evidence->nodes[node].probe.incarnation);

		if (i == node)
			former->own = position;
		else if (vouch__position_exceeds(&position, &former->seen))
			former->seen = position;
	}
	evidence->former_count = node + 1u;
}

/* Only an interrupted witness with a new incarnation needs these records. */
void vouch__collect_former_positions(struct vouch_collection *collection,
				     const struct vouch_notes_told *published)
{
	const struct vouch_evidence *evidence = collection->evidence;

	for (uint8_t i = 0; i < evidence->witnesses.count; i++) {
		const char *incarnation = evidence->nodes[i].probe.incarnation;

		if (evidence->witnesses.nodes[i].journal == VOUCH_YES &&
		    evidence->witnesses.nodes[i].uninterrupted != VOUCH_YES &&
		    incarnation[0] != '\0' &&
		    !vouch__is_admitted(evidence, i, incarnation))
			former_collect(collection, published, i);
	}
}
