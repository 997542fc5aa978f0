/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Every node that one CIB document knows: what it is, and whether the cluster
 * has it online and clean.
 *
 * The scheduler decides that from four attributes of the node's state, with
 * fencing enabled as follows (determine_online_status_fencing):
 *
 *   never seen, or refused to join ................. unclean
 *   expected down, or nothing expected ............. clean; it left cleanly,
 * or its fencing was confirmed no longer a member, or its controller is gone ..
 * unclean asked to be terminated, or in an unknown state . unclean joined
 * ......................................... online, clean joining
 * ........................................ clean, not ready any of these, not
 * online, but a managed resource is recorded as active there
 * .................... unclean
 *
 * The last row matters: a new DC writes expected=down for a lost node
 * that it remembers as fenced once, though that node had long come back.
 *
 * Here it is stricter in three places, because a permit may rest on the answer.
 * A node that asked to shut down and then vanished before that was confirmed is
 * unclean, where the scheduler ignores it. startup-fencing=false makes a node
 * that was never seen UNKNOWN, not clean. And online is YES only for a node
 * that has joined, NO only for one that is gone; in between it is UNKNOWN.
 */
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"

struct reading {
	const xmlNode *cib;
	const xmlNode *resources;
	const char *resource;
	struct vouch_cluster_node *nodes;
	uint32_t count;
	uint32_t room;
	struct vouch_error *error;
};

static enum vouch_error_code malformed(struct reading *reading,
				       const char *what)
{
	return vouch__error_set(reading->error, VOUCH_E_MALFORMED,
				"the CIB has a node %s", what);
}

/* --- what kind of node ---------------------------------------------------- */

static int is_remote_resource(const xmlNode *element, const char *name)
{
	return vouch__xml_is(element, "primitive") &&
	       vouch__xml_has(element, "provider", "pacemaker") &&
	       vouch__xml_has(element, "type", "remote") &&
	       vouch__xml_has(element, "id", name);
}

/* A bundle's replicas are the nodes BUNDLE-0, BUNDLE-1, ... */
static int makes_replica(const xmlNode *element, const char *name)
{
	const char *id = vouch__xml_text(element, "id");
	const char *number = id && id[0] ? vouch__text_behind(name, id) : NULL;

	return vouch__xml_is(element, "bundle") && number && number[0] == '-' &&
	       number[1] != '\0' &&
	       vouch__consists_of(number + 1, "0123456789");
}

static enum vouch_node_class class_by_resource(const struct reading *reading,
					       const char *name)
{
	const xmlNode *element = reading->resources;

	for (; element;
	     element = vouch__xml_walk(reading->resources, element)) {
		if (is_remote_resource(element, name))
			return VOUCH_CLASS_REMOTE;
		if (vouch__setting_any(reading->cib, element, "meta_attributes",
				       "remote-node", vouch__text_equals, name))
			return VOUCH_CLASS_GUEST;
		if (makes_replica(element, name))
			return VOUCH_CLASS_BUNDLE;
	}
	return VOUCH_CLASS_UNKNOWN;
}

static enum vouch_node_class class_of(const struct reading *reading,
				      const char *name, const char *type)
{
	enum vouch_node_class found = class_by_resource(reading, name);

	if (found != VOUCH_CLASS_UNKNOWN)
		return found;
	if (!type || vouch__text_equals(type, "member") ||
	    vouch__text_equals(type, "normal"))
		return VOUCH_CLASS_MEMBER;
	return vouch__text_equals(type, "remote") ? VOUCH_CLASS_REMOTE
						  : VOUCH_CLASS_UNKNOWN;
}

/* --- how it is ------------------------------------------------------------ */

static enum vouch_answer in_cluster(const xmlNode *state)
{
	return vouch__text_since(vouch__xml_text(state, "in_ccm"));
}

static enum vouch_answer has_controller(const xmlNode *state)
{
	const char *text = vouch__xml_text(state, "crmd");

	if (vouch__text_equals(text, "online"))
		return VOUCH_YES;
	if (vouch__text_equals(text, "offline"))
		return VOUCH_NO;
	return vouch__text_since(text);
}

int vouch__cib_only_votes(const xmlNode *node_state)
{
	return node_state && in_cluster(node_state) == VOUCH_YES &&
	       has_controller(node_state) == VOUCH_NO;
}

static enum vouch_answer online_of(const xmlNode *state)
{
	if (in_cluster(state) == VOUCH_YES &&
	    has_controller(state) == VOUCH_YES &&
	    vouch__xml_has(state, "join", "member"))
		return VOUCH_YES;
	if (in_cluster(state) == VOUCH_NO && has_controller(state) == VOUCH_NO)
		return VOUCH_NO;
	return VOUCH_UNKNOWN;
}

static enum vouch_answer unclean_of(const xmlNode *cib, const xmlNode *state)
{
	/* A transient attribute asks for the node's end. */
	const struct vouch_setting terminate =
		vouch__node_told(cib, state, "terminate", "");
	const char *join = vouch__xml_text(state, "join");
	const char *expected = vouch__xml_text(state, "expected");

	if (in_cluster(state) == VOUCH_UNKNOWN ||
	    vouch__text_equals(join, "nack"))
		return VOUCH_YES;
	if (terminate.found && vouch__text_since(terminate.text) != VOUCH_NO &&
	    !vouch__text_equals(expected, "down"))
		return VOUCH_YES;
	if (!expected || vouch__text_equals(expected, "down"))
		return VOUCH_NO;
	if (!vouch__text_equals(expected, "member"))
		return VOUCH_YES;
	if (in_cluster(state) != VOUCH_YES ||
	    has_controller(state) != VOUCH_YES)
		return VOUCH_YES;
	if (vouch__text_equals(join, "member") ||
	    vouch__text_equals(join, "pending") ||
	    vouch__text_equals(join, "down"))
		return VOUCH_NO;
	return VOUCH_YES;
}

static enum vouch_answer unseen_is_unclean(const xmlNode *cib)
{
	const struct vouch_setting setting =
		vouch__property(cib, "startup-fencing");

	return !setting.found || setting.answer == VOUCH_YES ? VOUCH_YES
							     : VOUCH_UNKNOWN;
}

static void condition_fill(const struct reading *reading,
			   struct vouch_cluster_node *node, const char *id)
{
	const xmlNode *state = vouch__xml_by_id(
		vouch__xml_first(reading->cib, "status"), "node_state", id);

	if (!state) {
		node->online = node->runs_pacemaker = VOUCH_NO;
		node->unclean = unseen_is_unclean(reading->cib);
		return;
	}
	vouch__cib_operations_read(reading->cib, state, reading->resource,
				   &node->operations);
	node->promotion_failed =
		vouch__cib_promotion_failed(state, reading->resource);
	node->degraded = vouch__cib_degraded_read(state, reading->resource);
	if (vouch__cib_score_read(reading->cib, reading->resource, node->name,
				  &node->score) != 1)
		node->score = 0;
	/* The state of a remote or guest node depends on its connection, and
	 * stays unknown here. */
	if (node->node_class != VOUCH_CLASS_MEMBER)
		return;
	node->online = online_of(state);
	node->runs_pacemaker = in_cluster(state) == VOUCH_NO
				       ? VOUCH_NO
				       : has_controller(state);
	node->unclean = unclean_of(reading->cib, state);
	if (node->online != VOUCH_YES &&
	    vouch__cib_is_active_there(reading->cib, state, reading->resource,
				       node->name))
		node->unclean = VOUCH_YES;
}

/* --- the list ------------------------------------------------------------- */

static int is_known(const struct reading *reading, const char *name)
{
	VOUCH_EACH (node, reading->nodes, reading->count)
		if (strcmp(node->name, name) == 0)
			return 1;
	return 0;
}

static enum vouch_error_code slot_take(struct reading *reading,
				       const char *name,
				       struct vouch_cluster_node **slot)
{
	struct vouch_cluster_node *node;

	if (reading->count >= reading->room)
		return vouch__error_set(reading->error, VOUCH_E_LIMIT,
					"the cluster has more than %u nodes",
					reading->room);
	node = &reading->nodes[reading->count];
	memset(node, 0, sizeof(*node));
	if (!vouch__text_name(name, node->name))
		return malformed(reading, "without a valid name");
	if (is_known(reading, node->name))
		return malformed(reading, "twice");
	reading->count++;
	*slot = node;
	return VOUCH_OK;
}

static enum vouch_error_code id_fill(struct reading *reading,
				     struct vouch_cluster_node *node,
				     const char *id)
{
	uint64_t number;

	if (node->node_class != VOUCH_CLASS_MEMBER)
		return VOUCH_OK; /* its id is a name */
	if (!vouch__text_number(id, UINT32_MAX, &number) || number == 0)
		return malformed(reading, "without a valid id");
	node->cluster_id = (uint32_t)number;
	for (uint32_t i = 0; i + 1 < reading->count; i++) {
		if (reading->nodes[i].cluster_id == node->cluster_id)
			return malformed(reading, "with a duplicate id");
	}
	return VOUCH_OK;
}

static enum vouch_error_code configured_read(struct reading *reading)
{
	VOUCH_EACH_CHILD (element, VOUCH_CIB_SECTION(reading->cib, "nodes"),
			  "node") {
		const char *id = vouch__xml_text(element, "id");
		struct vouch_cluster_node *node;

		if (!id || !*id)
			return malformed(reading, "without an id");
		VOUCH_TRY(slot_take(reading, vouch__xml_text(element, "uname"),
				    &node));
		node->node_class = class_of(reading, node->name,
					    vouch__xml_text(element, "type"));
		VOUCH_TRY(id_fill(reading, node, id));
		condition_fill(reading, node, id);
	}
	return VOUCH_OK;
}

/* Remote, guest and bundle nodes need no entry under <nodes>. Of a full member
 * only its state may be left behind; the scheduler ignores that, so do we. */
static enum vouch_error_code remotes_read(struct reading *reading)
{
	VOUCH_EACH_CHILD (state, vouch__xml_first(reading->cib, "status"),
			  "node_state") {
		const char *name = vouch__xml_text(state, "uname");
		struct vouch_cluster_node *node;

		if (vouch__text_answer(vouch__xml_text(state, "remote_node")) !=
		    VOUCH_YES)
			continue;
		if (name && is_known(reading, name))
			continue;
		VOUCH_TRY(slot_take(reading, name, &node));
		node->node_class = class_of(reading, node->name, "remote");
		condition_fill(reading, node, vouch__xml_text(state, "id"));
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__cib_nodes_read(const xmlNode *cib,
					    const char *resource,
					    struct vouch_cluster_node *nodes,
					    uint32_t *count,
					    struct vouch_error *error)
{
	struct reading reading = {
		.cib = cib,
		.resources = VOUCH_CIB_SECTION(cib, "resources"),
		.resource = resource,
		.nodes = nodes,
		.room = *count,
		.error = error,
	};
	enum vouch_error_code code;

	if (!vouch__xml_is(cib, "cib") || !VOUCH_CIB_SECTION(cib, "nodes") ||
	    !vouch__xml_first(cib, "status"))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"Pacemaker returned an incomplete CIB");
	code = configured_read(&reading);
	if (code == VOUCH_OK)
		code = remotes_read(&reading);
	*count = reading.count;
	return code;
}

/* --- node attributes ------------------------------------------------------ */

/*
 * The agents publish their scores and observations as transient node
 * attributes. Those leave the CIB with their node, and do not change its
 * version.
 */

int vouch__cib_score_read(const xmlNode *cib, const char *resource,
			  const char *node, int *score)
{
	const struct vouch_setting published = vouch__node_told(
		cib, vouch__node_state(cib, node), "master-", resource);

	if (!published.found || (published.text && !*published.text))
		return 0; /* or it was deleted */
	if (!published.text || !vouch__value_score(published.text, score))
		return -1;
	if (strcmp(published.text, VOUCH_SCORE_NO_READERS_TEXT) == 0)
		*score = VOUCH_SCORE_NO_READERS;
	return 1;
}

void vouch__cib_notes_read(const xmlNode *cib, const char *resource,
			   void *answer)
{
	struct vouch_notes_told *published = answer;
	const xmlNode *state =
		vouch__xml_first(vouch__xml_first(cib, "status"), "node_state");

	published->count = 0;
	for (; state && published->count < VOUCH_NODES_MAX;
	     state = vouch__xml_next(state, "node_state")) {
		const char *node = vouch__xml_text(state, "uname");
		const struct vouch_setting note = vouch__node_told(
			cib, state, VOUCH_NOTES_ATTRIBUTE, resource);
		const char *text = note.text ? note.text : "unreadable";

		/* An empty one was taken back. */
		if (!node || !note.found || text[0] == '\0' ||
		    strlen(node) >= VOUCH_NAME_SIZE)
			continue;
		(void)snprintf(published->by[published->count].node,
			       VOUCH_NAME_SIZE, "%s", node);
		if (snprintf(published->by[published->count].text,
			     VOUCH_NOTES_SIZE, "%s", text) >= VOUCH_NOTES_SIZE)
			published->by[published->count].text[0] = '\0';
		published->count++;
	}
}
