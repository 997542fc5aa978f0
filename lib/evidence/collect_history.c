/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file collects which history the candidate and the records belong to, and
 * which grants the members' journals know.
 */
#include "evidence/collection.h"
#include "kernel/parts.h"
#include "records/authority/cluster_records.h"
#include "records/history/present_history.h"
#include "records/peers/member_lists.h"
#include "records/peers/server_states.h"
#include "records/peers/testimony.h"
#include "storage/state_file.h"

/* --- histories ------------------------------------------------------------ */

struct reading {
	struct vouch_granted granted;
	struct vouch_testimony testimony;
};

static void members_hear(struct vouch_collection *collection,
			 const struct vouch_notes_told *published,
			 struct reading *reading)
{
	const struct vouch_config *config = collection->config;
	struct vouch_history_facts *facts = &collection->evidence->history;
	struct vouch_down down;
	int is_former;

	VOUCH_EACH (attribute, published->by, published->count) {
		const struct vouch_member *member =
			vouch__config_member(config, attribute->node);
		struct vouch_grant_list list = { reading->testimony.grants, 0,
						 0 };

		if (!member || strcmp(member->name, config->node) == 0)
			continue;
		vouch__testimony_read(attribute->text, &reading->testimony);
		list.count = reading->testimony.count;
		is_former = vouch__history_is_of_former_setup(
			&reading->granted.journal, &list);
		collection->is_of_former_setup[member - config->members] =
			(uint8_t)is_former;
		if (is_former)
			continue;
		vouch__collection_amendments(collection, list.grants,
					     list.count);
		/* Grants without an id do not name their history. */
		vouch__down_parse(attribute->text, &down);
		if (strcmp(down.why, VOUCH_DOWN_OTHER_HISTORY) == 0)
			list.unnamed = VOUCH_HISTORY_UNNAMED;
		collection->unnamed[member - config->members] =
			(uint8_t)list.unnamed;
		vouch__history_hear(&reading->granted.journal, &list,
				    &facts->present);
		facts->members[member - config->members].history =
			vouch__history_newest(&list);
	}
}

enum vouch_error_code
vouch__collect_history(struct vouch_collection *collection,
		       const struct vouch_notes_told *published)
{
	struct vouch_evidence *evidence = collection->evidence;
	VOUCH_OWNED(struct reading, reading) = malloc(sizeof(*reading));
	enum vouch_error_code code;

	if (!reading)
		return VOUCH_NO_MEMORY(collection->error);
	code = vouch__granted_read_all(collection->context,
				       collection->deadline, &reading->granted,
				       collection->error);
	if (code == VOUCH_OK && collection->context->cluster)
		code = reading->granted.cluster;
	vouch__collection_amendments(collection, reading->granted.grants,
				     reading->granted.count);
	evidence->history.present = reading->granted.present;
	evidence->history.member_count = collection->config->member_count;
	evidence->history.members[evidence->request.candidate].history =
		vouch__history_newest(&reading->granted.journal);
	evidence->history.cib_is_whole =
		vouch__cib_is_whole(collection->context) ? VOUCH_YES : VOUCH_NO;
	collection->cib_unnamed = reading->granted.cib.unnamed;
	collection->unnamed[evidence->request.candidate] =
		(uint8_t)reading->granted.journal.unnamed;
	if (published)
		members_hear(collection, published, reading);
	return code;
}

uint32_t vouch__collection_sift(struct vouch_collection *collection,
				enum vouch_grant_source source,
				const char *node,
				struct vouch_cluster_grant *grants,
				uint32_t count)
{
	struct vouch_evidence *evidence = collection->evidence;
	const uint8_t at = vouch__collection_node(evidence, node);
	const struct vouch_grant_list list = {
		grants, count,
		source == VOUCH_SOURCE_CLUSTER ? collection->cib_unnamed
					       : collection->unnamed[at]
	};

	return vouch__history_sift(&evidence->history.present, &list, grants,
				   &evidence->history, source, at);
}

/* --- the members' testimony ----------------------------------------------- */

/*
 * The CIB may lack grants, if someone has replaced it by an older one. The
 * members' journals still have them (P6-A1), and show which members are
 * witnesses that no other grant exists (P6-S1).
 */

/* What the evidence had before any testimony was added. */
struct own_grants {
	uint64_t newest;
	uint32_t count;
};

static int is_same_claim(const struct vouch_evidence *evidence,
			 const struct vouch_grant *known,
			 const struct vouch_cluster_grant *grant)
{
	return known->epoch == grant->epoch &&
	       strcmp(evidence->nodes[known->holder].name, grant->holder) == 0;
}

/* Returns true if the record may be that of a rival claim, or may show that a
 * claim is void. A claim that did not happen must not hide it (P6-A1). */
static int may_be_rival(const struct vouch_evidence *evidence,
			const struct own_grants *own,
			const struct vouch_cluster_grant *grant)
{
	int is_used = 0;

	VOUCH_EACH (known, evidence->grants, own->count) {
		if (known->epoch < grant->epoch)
			continue;
		if (vouch__grant_happened(known) ||
		    (is_same_claim(evidence, known, grant) &&
		     grant->outcome != VOUCH_GRANT_VOID))
			return 0;
		is_used |=
			known->epoch == grant->epoch ||
			(known->follows != 0 && known->follows < grant->epoch);
	}
	return is_used;
}

/* Does another node's journal know a grant that neither this journal nor the
 * cluster has? Somebody may have taken its record away (P6-A1), or the record
 * that the epoch was disowned (P6-S1). */
static int is_unheard_of(const struct vouch_evidence *evidence,
			 const struct own_grants *own,
			 const struct vouch_cluster_grant *grant)
{
	VOUCH_EACH (known, evidence->grants, evidence->grant_count) {
		if (is_same_claim(evidence, known, grant) &&
		    known->outcome == grant->outcome)
			return 0;
	}
	return grant->epoch > own->newest ||
	       (grant->epoch == own->newest &&
		grant->outcome == VOUCH_GRANT_DISOWNED) ||
	       vouch__history_fills_gap(evidence->grants, own->count,
					grant->epoch) ||
	       may_be_rival(evidence, own, grant);
}

static enum vouch_error_code
testimony_add(struct vouch_collection *collection, const struct own_grants *own,
	      const struct vouch_testimony *testimony)
{
	VOUCH_EACH (grant, testimony->grants, testimony->count)
		if (is_unheard_of(collection->evidence, own, grant))
			VOUCH_TRY(vouch__collection_grant(
				collection, VOUCH_SOURCE_JOURNAL, grant));
	return VOUCH_OK;
}

/* The members are the first of the evidence's nodes. */
static void witness_add(struct vouch_collection *collection, const char *name,
			const struct vouch_testimony *testimony)
{
	struct vouch_evidence *evidence = collection->evidence;
	struct vouch_node_witness *witness =
		&evidence->witnesses
			 .nodes[vouch__collection_node(evidence, name)];
	const struct vouch_cluster_grant *last =
		VOUCH_LAST_GRANT(testimony, HAPPENED);

	witness->journal = testimony->journal;
	witness->uninterrupted = testimony->uninterrupted;
	witness->primary_epoch = testimony->primary.epoch;
	witness->primary_lsn = testimony->primary.lsn;
	witness->generation = testimony->generation;
	witness->epoch = last ? last->epoch : 0;
	for (uint8_t i = 0; last && i < evidence->node_count; i++) {
		if (strcmp(evidence->nodes[i].name, last->holder) == 0)
			witness->holder = i;
	}
	vouch__announcement_add(collection->config, &testimony->announcement,
				evidence->witnesses.nodes);
}

/* A member that is in another history is no witness of this one. */
static void testimony_sift(struct vouch_collection *collection,
			   const char *name, struct vouch_testimony *testimony)
{
	const uint32_t count = testimony->count;

	if (collection->is_of_former_setup[vouch__collection_node(
		    collection->evidence, name)] ||
	    vouch__collection_sift(collection, VOUCH_SOURCE_JOURNAL, name,
				   testimony->grants, count) < count)
		memset(testimony, 0, sizeof(*testimony));
}

static enum vouch_error_code own_add(struct vouch_collection *collection,
				     struct vouch_testimony *testimony)
{
	struct vouch_witness_facts *facts = &collection->evidence->witnesses;
	struct vouch_context *context = collection->context;

	VOUCH_TRY(vouch__testimony_full(context, collection->deadline,
					testimony, collection->error));
	witness_add(collection, collection->config->node, testimony);
	facts->condition = VOUCH_PRESENT;
	facts->count = collection->config->member_count;
	return VOUCH_OK;
}

/* The evidence has room for one list that is a part of the members. Any other
 * list counts as unknown, so that no member is known to be on it. An old CIB
 * that lacks half of the list contradicts the journals. */
static void lists_add(struct vouch_collection *collection,
		      const struct vouch_notes_told *published)
{
	const struct vouch_config *config = collection->config;
	struct vouch_context *context = collection->context;
	const struct vouch_member_lists *lists = &context->lists;
	struct vouch_member_set set;
	int has_former;

	/* After an error, the lists are empty. */
	context->list_source = VOUCH_LIST_UNREAD;
	(void)!vouch__member_lists_read(context, published,
					collection->deadline, &context->lists,
					&context->list_source, VOUCH_IGNORED);
	set = vouch__member_set(config, lists->members);
	if (context->list_source == VOUCH_LIST_IN_JOURNAL &&
	    set.count <= set.unlisted)
		collection->evidence->before.condition = VOUCH_CONTRADICTORY;
	has_former = !vouch__list_is_configured(config, lists->former);
	if (has_former)
		set = vouch__member_set(config, lists->former);
	if (set.unlisted > 0 ||
	    (has_former && !vouch__list_is_configured(config, lists->members)))
		set.members = 0;
	for (uint32_t i = 0; i < config->member_count; i++)
		if (!(set.members >> i & 1))
			collection->evidence->witnesses.nodes[i].removed =
				VOUCH_YES;
}

/* The CIB may lack grants that no testimony has either. Then it contradicts
 * what vouch wrote into it, and vouch must not decide from it (P6-A1). */
enum vouch_error_code
vouch__collect_testimony(struct vouch_collection *collection,
			 const struct vouch_notes_told *published)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	struct vouch_generation generation = { 0 };
	struct vouch_context *context = collection->context;
	struct vouch_witnesses witnesses = { 0 };
	const struct own_grants own = {
		vouch__collection_epoch(collection->evidence, VOUCH_NO_NODE),
		collection->evidence->grant_count
	};
	enum vouch_error_code code;

	if (!context->cluster)
		return VOUCH_OK;
	if (context->cluster_ops->generation_seen)
		VOUCH_MANAGER(context, generation_seen, &generation);
	collection->evidence->witnesses.doubted = generation.doubted;
	code = own_add(collection, testimony);
	if (code == VOUCH_OK)
		vouch__witnesses_add(&witnesses, testimony);
	for (uint32_t i = 0; code == VOUCH_OK && i < published->count; i++) {
		if (strcmp(published->by[i].node, collection->config->node) ==
			    0 ||
		    !vouch__config_member(collection->config,
					  published->by[i].node))
			continue;
		vouch__testimony_read(published->by[i].text, testimony);
		testimony_sift(collection, published->by[i].node, testimony);
		vouch__witnesses_add(&witnesses, testimony);
		code = testimony_add(collection, &own, testimony);
		witness_add(collection, published->by[i].node, testimony);
	}
	lists_add(collection, published);
	vouch__earlier_releases_mark(collection->config, published,
				     collection->evidence->witnesses.nodes);
	if (code == VOUCH_OK &&
	    vouch__grants_are_doubted(collection->config, &generation,
				      &witnesses) != VOUCH_NO)
		collection->evidence->before.condition = VOUCH_CONTRADICTORY;
	return code;
}
