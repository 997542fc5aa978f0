/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file queries the other members' state in the cluster, and their WAL
 * positions. */
#include "standby/own_report.h"
#include "standby/standby.h"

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
