/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file queries the other members. It reads their state in the cluster,
 * their WAL positions, and the names under which their standbys acknowledge
 * commits.
 */
#include "standby/own_report.h"
#include "standby/standby.h"
#include "storage/state_file.h"

uint32_t vouch__peer_states(struct vouch_context *context,
			    struct vouch_deadline deadline,
			    struct vouch_cluster_node nodes[VOUCH_NODES_MAX],
			    vouch_tell *report)
{
	struct vouch_error error = { 0 };
	uint32_t count = VOUCH_NODES_MAX;

	if (!context->cluster)
		return 0;
	if (VOUCH_MANAGER(context, nodes_observe, deadline, nodes, &count,
			  &error) == VOUCH_OK)
		return count;
	if (report)
		report(error.text);
	return 0;
}

struct vouch_cluster_node vouch__peer_state(struct vouch_context *context,
					    const char *name,
					    struct vouch_deadline deadline,
					    vouch_tell *report)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	const uint32_t count =
		vouch__peer_states(context, deadline, nodes, report);

	for (uint32_t i = 0; i < count; i++) {
		if (strcmp(nodes[i].name, name) == 0)
			return nodes[i];
	}
	return (struct vouch_cluster_node){ 0 };
}

/* Pacemaker cannot promote a node that is offline, so nobody has to wait for
 * that node's answer. */
void vouch__probe_not_lost(struct vouch_context *context,
			   struct vouch_deadline deadline, uint8_t *wanted)
{
	const struct vouch_config *config = context->config;
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	const uint32_t count =
		vouch__peer_states(context, deadline, nodes, NULL);

	for (uint32_t i = 0; i < count; i++) {
		const struct vouch_member *member =
			vouch__config_member(config, nodes[i].name);

		if (member && nodes[i].online == VOUCH_NO)
			wanted[member - config->members] = VOUCH_PROBE_NOT;
	}
}

void vouch__peers_probe(struct vouch_context *context,
			struct vouch_deadline deadline,
			struct vouch_probe *probes)
{
	const struct vouch_config *config = context->config;
	uint8_t wanted[VOUCH_NODES_MAX];

	memset(probes, 0, sizeof(*probes) * config->member_count);
	memset(wanted, VOUCH_PROBE_BRIEFLY, sizeof(wanted));
	vouch__probe_not_lost(context, deadline, wanted);
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (strcmp(config->members[i].name, config->node) == 0)
			wanted[i] = VOUCH_PROBE_NOT;
	}
	vouch__probe_all(context, wanted, deadline, probes);
}

/* The list of offline nodes may still be on its way from the cluster. So all
 * members are probed at once, and slow members that are online are probed
 * again. The policy's restart must not wait long for a cut link. */
void vouch__positions_ask(struct vouch_context *context,
			  struct vouch_deadline deadline,
			  struct vouch_probe probes[VOUCH_NODES_MAX])
{
	const uint8_t again = context->config->continues_alone
				      ? VOUCH_PROBE_BRIEFLY
				      : VOUCH_PROBE_FULLY;
	const struct vouch_deadline timeout =
		vouch__deadline_in(context->config->probe_timeout_ms);
	uint8_t wanted[VOUCH_NODES_MAX];
	uint32_t missing = 0;

	memset(probes, 0, VOUCH_NODES_MAX * sizeof(*probes));
	memset(wanted, VOUCH_PROBE_SHORTLY, sizeof(wanted));
	vouch__probe_all(context, wanted, deadline, probes);
	/* A locked standby would let a second probe time out too. */
	if (vouch__deadline_left_ms(timeout) == 0)
		vouch__reports_add(context, deadline, probes);
	for (uint32_t i = 0; i < context->config->member_count; i++) {
		wanted[i] = probes[i].condition == VOUCH_ABSENT
				    ? again
				    : VOUCH_PROBE_NOT;
		missing += wanted[i] != VOUCH_PROBE_NOT;
	}
	if (missing == 0)
		return;
	vouch__probe_not_lost(context, deadline, wanted);
	vouch__probe_all(context, wanted, deadline, probes);
	if (memchr(wanted, again, context->config->member_count))
		vouch__reports_add(context, deadline, probes);
}

/* An unreachable member must not delay a start for long. */
enum { ASK_MS = 1000, ASK_ALL_MS = 4000 };

/* The state file has an entry for each member: {"n2": true, "n3": false}. */
struct naming {
	int is_plain;
};
static VOUCH_TABLE(shape, naming,
	VOUCH_FIELD(naming, is_plain, "", BOOL),
);

/* Returns an object that the caller owns, whatever the file contains. */
static struct json_object *known_read(const struct vouch_config *config)
{
	struct json_object *known = NULL;

	if (vouch__state_read(config, VOUCH_FILE_PLAIN_NAMES, &known,
			      VOUCH_IGNORED) == VOUCH_OK &&
	    json_object_is_type(known, json_type_object))
		return known;
	json_object_put(known);
	return json_object_new_object();
}

static enum vouch_answer known_of(struct json_object *known, const char *name)
{
	struct naming naming;

	if (vouch__shape_get_of(name, &shape, known, &naming, NULL) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	return naming.is_plain ? VOUCH_YES : VOUCH_NO;
}

/* Sets *changed if the answer has to be stored. */
static enum vouch_answer naming_ask(struct vouch_context *context,
				    const struct vouch_member *member,
				    struct vouch_deadline deadline,
				    struct json_object *known, int *changed)
{
	enum vouch_answer draws = context->engine->draws_names(
		context->config, member,
		vouch__deadline_within(deadline, ASK_MS), VOUCH_IGNORED);
	enum vouch_answer plain = draws == VOUCH_YES ? VOUCH_NO : VOUCH_YES;

	if (draws == VOUCH_UNKNOWN)
		return VOUCH_UNKNOWN;
	*changed |= known_of(known, member->name) != plain;
	/* An answer that is not stored is queried again at the next start. */
	(void)!vouch__shape_put_of(member->name, &shape,
				   &(struct naming){ plain == VOUCH_YES },
				   known);
	return plain;
}

void vouch__plain_names(struct vouch_context *context,
			struct vouch_deadline deadline,
			uint8_t plain[VOUCH_NODES_MAX])
{
	const struct vouch_config *config = context->config;
	VOUCH_OWNED_JSON(known) = known_read(config);
	uint8_t wanted[VOUCH_NODES_MAX];
	struct vouch_error error = { 0 };
	int changed = 0;

	memset(plain, 0, VOUCH_NODES_MAX);
	if (!known)
		return;
	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_not_lost(context, deadline, wanted);
	deadline = vouch__deadline_within(deadline, ASK_ALL_MS);
	for (uint32_t i = 0; i < config->member_count; i++) {
		const struct vouch_member *member = &config->members[i];
		enum vouch_answer is = known_of(known, member->name);

		if (strcmp(member->name, config->node) == 0 || is == VOUCH_NO)
			continue;
		if (wanted[i] != VOUCH_PROBE_NOT) {
			enum vouch_answer now = naming_ask(
				context, member, deadline, known, &changed);

			is = now == VOUCH_UNKNOWN ? is : now;
		}
		plain[i] = is == VOUCH_YES;
	}
	if (changed && vouch__state_write(config, VOUCH_FILE_PLAIN_NAMES, known,
					  &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}
