/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file observes the cluster for vouch leave, and decides whether this node
 * may leave, and whether it continues as the primary (P6-A1, P6-S1). */
#include "commands/leave/leave_run.h"

#include "authority/receipts.h"
#include "commands/members.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/sites/sites.h"
#include "storage/state_file.h"

struct note {
	uint64_t epoch;
};
static VOUCH_TABLE(note_shape, note,
	VOUCH_FIELD(note, epoch, "epoch", U64),
);

/* Under Pacemaker a journal alone proves nothing, because the journal of a
 * former primary may end with its own grant. */
static enum vouch_error_code grant_read(struct leave *it)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	memset(&it->grant, 0, sizeof(it->grant));
	VOUCH_TRY(vouch__granted_read_all(&it->context, it->deadline, granted,
					  &it->error));
	VOUCH_TRY(granted->cluster);
	/* The command removes the setup that the CIB describes. */
	last = vouch__granted_last(granted->grants,
				   granted->has_others ? granted->from_cluster
						       : granted->count,
				   VOUCH_GRANTED_STANDING);
	if (last && (!it->context.cluster || granted->from_cluster > 0))
		it->grant = *last;
	return VOUCH_OK;
}

enum vouch_error_code leave_inspect(struct leave *it)
{
	struct vouch_context *context = &it->context;

	if (context->cluster_ops && !context->cluster)
		return cluster_is_silent(it->config, &it->error);
	if (context->cluster)
		VOUCH_TRY(
			cluster_is_quorate(context, it->deadline, &it->error));
	if (context->cluster)
		VOUCH_TRY(VOUCH_CLUSTER(it, removal->observe, it->deadline,
					&it->cluster));
	VOUCH_TRY(grant_read(it));
	members_ask(context, it->deadline, it->probes);
	memset(&it->local, 0, sizeof(it->local));
	it->local.state = VOUCH_RUN_STOPPED;
	if (vouch__pg_vacant(it->config, &it->error) == VOUCH_YES)
		return VOUCH_OK;
	return context->engine->local_observe(it->config, it->deadline,
					      &it->local, &it->error);
}

static int is_own(const struct leave *it, const char *node)
{
	return strcmp(node, it->config->node) == 0;
}

/* Returns another member that responds as a primary, or -1. */
static int rival_find(const struct leave *it)
{
	for (uint32_t i = 0; i < it->config->member_count; i++)
		if (!is_own(it, it->config->members[i].name) &&
		    it->probes[i].in_recovery == VOUCH_NO)
			return (int)i;
	return -1;
}

static enum vouch_error_code elsewhere(struct leave *it, const char *primary)
{
	return VOUCH_FAIL(
		it, STATE,
		"only the primary (%s) can continue without vouch "
		"(P6-A1). To remove only %s, add --node. To remove vouch "
		"from all nodes, first run on %s: vouch leave",
		primary, it->config->node, primary);
}

/* --- the primary --- */

enum vouch_error_code leave_primary_note(struct leave *it)
{
	const struct note note = { it->grant.epoch };

	return it->restarts ? vouch__state_store(it->config, VOUCH_FILE_LEAVE,
						 &note_shape, &note, &it->error)
			    : VOUCH_OK;
}

int leave_has_stopped_standbys(const struct leave *it)
{
	return vouch__state_is_there(it->config, VOUCH_FILE_LEAVE) == VOUCH_YES;
}

/* Only a server that ran as the primary under the last grant surely has every
 * acknowledged commit (P6-S1). */
static int was_seen_as_primary(const struct leave *it)
{
	char incarnation[VOUCH_NAME_SIZE];
	struct note note;

	if (it->local.state == VOUCH_RUN_WRITABLE)
		return 1;
	return vouch__state_load(it->config, VOUCH_FILE_LEAVE, &note_shape,
				 &note, VOUCH_IGNORED) == VOUCH_OK &&
	       note.epoch == it->grant.epoch &&
	       vouch__incarnation_read(it->config, incarnation,
				       VOUCH_IGNORED) == VOUCH_OK &&
	       strcmp(incarnation, it->grant.incarnation) == 0;
}

enum vouch_error_code leave_primary_check(struct leave *it)
{
	const struct vouch_config *config = it->config;
	const int rival = rival_find(it);

	if (it->grant.epoch != 0 && !is_own(it, it->grant.holder))
		return elsewhere(it, it->grant.holder);
	if (rival >= 0)
		return VOUCH_FAIL(
			it, STATE,
			"%s accepts writes, so %s must not become a "
			"standalone primary (P6-A1). To see which node "
			"should be the primary, run: vouch status",
			config->members[rival].name, config->node);
	if (!vouch__cluster_grant_happened(&it->grant) ||
	    !was_seen_as_primary(it))
		return VOUCH_FAIL(
			it, STATE,
			"%s is not running as the primary, and only a running "
			"primary can continue without vouch (P6-A1). To see "
			"how to get a primary, run: vouch status",
			config->node);
	/* Without a cluster manager, only the members can report their roles.
	 */
	for (uint32_t i = 0; !it->context.cluster && i < config->member_count;
	     i++)
		if (!is_own(it, config->members[i].name) &&
		    (it->probes[i].in_recovery != VOUCH_YES ||
		     it->probes[i].epoch > it->grant.epoch))
			return VOUCH_FAIL(
				it, STATE,
				"%s does not respond as a standby of %s, "
				"so it may be a primary (P6-A1). To "
				"start it as a standby, run on %s: vouch "
				"start",
				config->members[i].name, config->node,
				config->members[i].name);
	return VOUCH_OK;
}

/* The database is not stopped if this server would fail to restart. */
static enum vouch_error_code restart_check(struct leave *it)
{
	char remark[VOUCH_TEXT_SIZE];

	VOUCH_TRY(leave_primary_check(it));
	VOUCH_TRY(vouch__pg_start_check(it->config, it->deadline, remark,
					&it->error));
	return vouch__pg_leave_check(it->config, it->deadline, &it->error);
}

/* --- one node --- */

/* Returns true if this node is on Pacemaker's member list, or if commits may
 * wait for it (P6-S1). */
static int is_member(const struct leave *it)
{
	VOUCH_LOCAL(struct vouch_config, listed);

	for (uint32_t i = 0; i < it->grant.member_count; i++)
		if (is_own(it, it->grant.members[i]))
			return 1;
	return vouch__config_members_set(listed, it->cluster.members,
					 VOUCH_IGNORED) != VOUCH_OK ||
	       listed->member_count == 0 ||
	       vouch__config_member(listed, it->config->node);
}

static enum vouch_error_code alone_check(struct leave *it)
{
	const char *node = it->config->node;
	const char *other =
		it->config->members[is_own(it, it->config->members[0].name)]
			.name;

	if (is_own(it, it->grant.holder))
		return VOUCH_FAIL(
			it, STATE,
			"%s is the primary, and cannot leave alone (P6-A1). To "
			"remove vouch from all nodes, omit --node. To move the "
			"primary first, run: vouch switchover %s",
			node, other);
	if (it->cluster.has_resource && is_member(it))
		return VOUCH_FAIL(
			it, STATE,
			"%s is still a member, and commits may wait for "
			"it (P6-S1). Before you repeat this command, run "
			"on %s: vouch member remove %s",
			node, it->grant.epoch != 0 ? it->grant.holder : other,
			node);
	return VOUCH_OK;
}

/* --- the stop on all nodes --- */

enum vouch_error_code
leave_nodes_read(struct leave *it,
		 struct vouch_cluster_node nodes[VOUCH_NODES_MAX],
		 uint32_t *count)
{
	*count = VOUCH_NODES_MAX;
	return VOUCH_CLUSTER(it, nodes_observe,
			     vouch__deadline_in(LEAVE_CHECK_MS), nodes, count);
}

/* The primary is stopped only if Pacemaker can stop all other servers. */
static enum vouch_error_code stop_check(struct leave *it)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	uint32_t count = 0;

	VOUCH_TRY(cluster_is_acting(&it->context, it->deadline, &it->error));
	VOUCH_TRY(VOUCH_CLUSTER(it, resource_observe, it->deadline, state));
	VOUCH_EACH (node, state->nodes, state->count)
		if (node->maintenance == VOUCH_YES)
			return VOUCH_FAIL(
				it, STATE,
				"Pacemaker cannot stop PostgreSQL on %s, which "
				"is in maintenance mode. To end maintenance "
				"mode, run: crm_attribute --node %s --name "
				"maintenance --delete",
				node->name, node->name);
	VOUCH_TRY(leave_nodes_read(it, nodes, &count));
	VOUCH_EACH (node, nodes, count) {
		if (node->online != VOUCH_YES && !member_is_stopped(node))
			return VOUCH_FAIL(
				it, STATE,
				"%s is unreachable and was not fenced, so "
				"PostgreSQL may still be running there "
				"(P6-A1). For details, run: vouch status",
				node->name);
		if (node->online == VOUCH_YES && node->promotion_failed)
			return VOUCH_FAIL(
				it, STATE,
				"Pacemaker has blocked the resource on %s, "
				"because its promotion was vetoed. To clear "
				"the failure, run: crm_resource --cleanup "
				"--resource %s",
				node->name, it->config->name);
	}
	VOUCH_TRY(vouch__majority_check(&it->context, VOUCH_NEEDS_ANY_MAJORITY,
					&it->error));
	return vouch__receipts_check(&it->context, &it->error);
}

/* --- the plan --- */

/* --node=NAME gives this node's name. An administrator who means another node
 * must not remove vouch from this one. */
static enum vouch_error_code name_check(struct leave *it)
{
	char name[VOUCH_NAME_SIZE];

	if (!it->context.cluster)
		return VOUCH_OK;
	VOUCH_TRY(VOUCH_CLUSTER(it, name_observe, it->deadline, name));
	if (!is_own(it, vouch__call_node(it->call, name)))
		return VOUCH_FAIL(
			it, STATE,
			"this node is %s. To remove %s, run on %s: vouch "
			"leave --node",
			name, it->config->node, it->config->node);
	return VOUCH_OK;
}

int leave_is_run_by_cluster(const struct leave *it)
{
	return it->cluster.has_resource && !it->cluster.is_waiting;
}

static enum vouch_error_code role_find(struct leave *it)
{
	const int writes = it->local.state == VOUCH_RUN_WRITABLE;
	const int rival = rival_find(it);

	/* The server is a standalone primary already, and is not restarted. */
	if (writes && rival < 0 && it->local.incarnation[0] == '\0' &&
	    !leave_is_run_by_cluster(it)) {
		it->is_primary = 1;
		return VOUCH_OK;
	}
	/* Without a cluster manager, a primary without an incarnation shows
	 * that vouch has left it. */
	if (!it->context.cluster && !writes && rival >= 0 &&
	    it->probes[rival].incarnation[0] == '\0')
		return VOUCH_OK;
	if (rival >= 0 && !writes &&
	    (!it->context.cluster || it->cluster.has_resource ||
	     it->cluster.has_records))
		return elsewhere(it, it->config->members[rival].name);
	if (!writes && it->grant.epoch == 0)
		return VOUCH_OK;
	if (it->cluster.is_foreign)
		return VOUCH_FAIL(it, STATE,
				  "another resource agent manages %s. Run this "
				  "command on its primary first. To find the "
				  "primary, run: crm_mon -1",
				  it->config->name);
	it->is_primary = it->restarts = 1;
	return restart_check(it);
}

enum vouch_error_code leave_plan(struct leave *it)
{
	struct vouch_sites sites;

	it->is_primary = it->restarts = 0;
	VOUCH_TRY(name_check(it));
	if (it->cluster.is_entangled ||
	    (it->cluster.is_foreign && it->local.incarnation[0] != '\0'))
		return VOUCH_FAIL(
			it, STATE,
			"resource %s is not a clone that contains only "
			"ocf:vouch:postgresql. For the manual steps, see "
			"remove-vouch.md in the manual, or "
			"migrate-from-paf.md for the guard",
			it->config->name);
	if (it->cluster.has_resource && vouch__grant_is_ceded(&it->grant))
		return VOUCH_FAIL(
			it, STATE,
			"this cluster is a standby site, and cannot "
			"continue on its own (P6-A1). To remove a site, "
			"see two-sites.md in the manual");
	if (it->is_alone)
		return alone_check(it);
	if (vouch__sites_read(it->config, &sites, VOUCH_IGNORED) == VOUCH_OK)
		return vouch__grant_is_ceded(&it->grant)
			       ? VOUCH_FAIL(it, STATE,
					    "this cluster was a standby site, "
					    "and has no primary to keep "
					    "(P6-A1). On each of its nodes, "
					    "run: vouch leave --node")
			       : VOUCH_FAIL(it, STATE,
					    "standby site %s could take over "
					    "while "
					    "this primary runs without vouch, "
					    "which would cause split brain "
					    "(P6-A1). First run: vouch site "
					    "remove "
					    "%s",
					    sites.other, sites.other);
	VOUCH_TRY(role_find(it));
	return leave_is_run_by_cluster(it) ? stop_check(it) : VOUCH_OK;
}
