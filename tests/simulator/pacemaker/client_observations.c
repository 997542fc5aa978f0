/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file has the entries of the cluster's table that only read. They read
 * the node's own copy of the CIB, however old that copy is.
 */
#include "pacemaker/client.h"

enum { JUST_NOW_MS = 50 };

/* Declares `cib`, or returns an error. */
#define CIB_READ(call, extent)                                                 \
	VOUCH_TRY(client_read(cluster, call, extent, deadline, error));        \
	const struct cib *const cib = &cluster->read->node.cib

static enum vouch_answer answer(int64_t is_true)
{
	return is_true ? VOUCH_YES : VOUCH_NO;
}

/* --- membership ----------------------------------------------------------- */

static void ring_read(const struct reading *reading, struct vouch_view *view)
{
	view->condition = VOUCH_PRESENT;
	view->quorate = answer(reading->has_quorum);
	view->member_count = 0;
	memset(view->members, 0, sizeof(view->members));
	EACH_NODE (node, reading->node.ring->members)
		view->members[view->member_count++] = (uint32_t)node + 1;
	view->ring_leader = view->members[0];
	view->ring_seq = reading->node.ring->sequence;
}

static enum vouch_error_code ring_observe(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  struct vouch_view *view,
					  struct vouch_error *error)
{
	if (!cluster->extent &&
	    client_is_recent(cluster->viewed_ms, JUST_NOW_MS))
		cluster->read = &cluster->viewed;
	else
		VOUCH_TRY(client_read(cluster, "cluster.ring_observe",
				      RING_AND_GRANTS, deadline, error));
	ring_read(cluster->read, view);
	return VOUCH_OK;
}

static enum vouch_error_code view_observe(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  struct vouch_view *view,
					  struct vouch_error *error)
{
	CIB_READ("cluster.view_observe", WHOLE_SNAPSHOT);
	const int voters = __builtin_popcount(cib->site);

	*view = (struct vouch_view){
		.order = view->order,
		.two_node = answer(voters == 2),
		.wait_for_all = answer(voters == 2),
		.by_majority =
			answer(voters != 2 &&
			       !cluster->read->node.ring->has_lowered_votes),
		.voters = (uint32_t)voters,
		.cib_admin_epoch = cib->admin_epoch,
		.cib_epoch = cib->epoch,
		.fencing_enabled =
			answer(!cib->configuration.is_without_fencing),
	};
	if (cib->dc != SIM_NO_NODE)
		VOUCH_COPY(view->dc, sim_nodes[cib->dc].name);
	cluster->viewed = *cluster->read;
	cluster->viewed.has_quorum &= cib->has_quorum;
	cluster->viewed_ms = vouch__clock_steady_ms();
	ring_read(&cluster->viewed, view);
	return VOUCH_OK;
}

static void node_read(const struct daemons *reader, int index,
		      struct vouch_cluster_node *node)
{
	const struct node_state *state = &reader->cib.nodes[index];
	const int is_active = history_instance(&state->history).role > STOPPED;

	*node = (struct vouch_cluster_node){
		.cluster_id = (uint32_t)index + 1,
		.node_class = VOUCH_CLASS_MEMBER,
		.unclean = answer(cib_is_unclean(&reader->cib, index) ||
				  (is_active && !state->is_online)),
		.ever_seen = answer(reader->ever_seen & NODE(index)),
		.runs_pacemaker = answer(state->is_online),
		.score = state->attributes.score,
	};
	VOUCH_COPY(node->name, sim_nodes[index].name);
	if (state->is_online == state->is_in_ring)
		node->online = answer(state->is_online);
	history_read(&state->history, node);
	if (node->operations.condition != VOUCH_PRESENT && state->expected &&
	    !state->attributes.has_score && !state->attributes.testimony)
		node->operations =
			(struct vouch_operations){ VOUCH_PRESENT,
						   .last = VOUCH_OP_BLANK,
						   .in_flight = VOUCH_NO };
}

static enum vouch_error_code nodes_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_cluster_node *nodes,
					   uint32_t *count,
					   struct vouch_error *error)
{
	VOUCH_TRY(client_read(cluster, "cluster.nodes_observe", WHOLE_SNAPSHOT,
			      deadline, error));
	*count = 0;
	EACH_NODE (node, sim_site_of(sim_here()))
		node_read(&cluster->read->node, node, &nodes[(*count)++]);
	return VOUCH_OK;
}

static enum vouch_error_code name_observe(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  char name[VOUCH_NAME_SIZE],
					  struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(client_connect("cluster.name_observe", deadline, error));
	return vouch__build(name, VOUCH_NAME_SIZE, error, "%s",
			    sim_nodes[sim_here()].name);
}

static enum vouch_error_code fencing_observe(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     struct vouch_fencing_list *list,
					     struct vouch_error *error)
{
	memset(list, 0, offsetof(struct vouch_fencing_list, entries));
	VOUCH_TRY(client_read(cluster, "cluster.fencing_observe",
			      WHOLE_SNAPSHOT, deadline, error));
	fencer_history_read(&cluster->read->node, cluster->read->at_ms, list);
	return VOUCH_OK;
}

/* --- records and node attributes ------------------------------------------ */

static enum vouch_error_code grants_observe(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_cluster_grant *grants,
					    uint32_t *count,
					    struct vouch_error *error)
{
	CIB_READ("cluster.grants_observe", RING_AND_GRANTS);
	const struct configuration *it = &cib->configuration;

	if (it->grant_count > *count)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the CIB has too many grants");
	*count = 0;
	VOUCH_EACH (grant, it->grants, it->grant_count) {
		if (client_grant_is_revived(cib, *grant))
			continue;
		grants[*count] = **grant;
		grants[(*count)++].run =
			(*grant)->epoch == it->run_epoch ? it->run : 0;
	}
	cib_generation(cib, &cluster->generation);
	return VOUCH_OK;
}

static void generation_seen(const struct vouch_cluster *cluster,
			    struct vouch_generation *generation)
{
	*generation = cluster->generation;
}

static enum vouch_error_code seal_observe(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  struct vouch_cluster_seal *seal,
					  struct vouch_error *error)
{
	memset(seal, 0, sizeof(*seal));
	CIB_READ("cluster.seal_observe", RING_AND_GRANTS);

	if (!cib->configuration.seal)
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"the CIB has no seal");
	*seal = *cib->configuration.seal;
	return VOUCH_OK;
}

static enum vouch_error_code overrides_observe(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       struct vouch_word_list *list,
					       struct vouch_error *error)
{
	list->count = 0;
	CIB_READ("cluster.words_observe", WHOLE_SNAPSHOT);

	EACH_NODE (node, cluster->members)
		VOUCH_EACH (it, cib->configuration.overrides[node],
			    VOUCH_WORD_KINDS)
			if (*it)
				list->words[list->count++] = **it;
	return VOUCH_OK;
}

static enum vouch_error_code losses_observe(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_losses *list,
					    struct vouch_error *error)
{
	list->count = 0;
	CIB_READ("cluster.losses_observe", NEVER_IN_SNAPSHOT);

	VOUCH_EACH (loss, cib->configuration.losses,
		    cib->configuration.loss_count)
		VOUCH_TRY(vouch__losses_add(list, *loss, error));
	return VOUCH_OK;
}

static enum vouch_error_code named_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const char *name,
					   char text[VOUCH_NAMED_SIZE],
					   struct vouch_error *error)
{
	const int is_in_snapshot =
		strcmp(name, VOUCH_NAMED_SITES) == 0 ||
		(strcmp(name, VOUCH_NAMED_NEW_HISTORY) == 0 &&
		 client_is_ahead(cluster));

	text[0] = '\0';
	CIB_READ("cluster.named_observe",
		 is_in_snapshot ? WHOLE_SNAPSHOT : NEVER_IN_SNAPSHOT);
	const char *found = pair_find(cib->configuration.records, name);

	return found ? vouch__build(text, VOUCH_NAMED_SIZE, error, "%s", found)
		     : VOUCH_OK;
}

static enum vouch_error_code testimony_observe(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       struct vouch_notes_told *list,
					       struct vouch_error *error)
{
	list->count = 0;
	CIB_READ("cluster.notes_observe", WHOLE_SNAPSHOT);

	EACH_NODE (node, ALL_NODES) {
		const char *text = cib->nodes[node].attributes.testimony;

		if (!text)
			continue;
		VOUCH_COPY(list->by[list->count].node, sim_nodes[node].name);
		memcpy(list->by[list->count++].text, text, strlen(text) + 1);
	}
	return VOUCH_OK;
}

static enum vouch_error_code disconnections_observe(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	struct vouch_disconnection_list *list, struct vouch_error *error)
{
	list->count = 0;
	CIB_READ("cluster.disconnections_observe", NEVER_IN_SNAPSHOT);

	EACH_NODE (node, ALL_NODES) {
		const char *text = cib->nodes[node].attributes.disconnection;

		if (!text || !text[0])
			continue;
		VOUCH_COPY(list->by[list->count].node, sim_nodes[node].name);
		VOUCH_PRINT(list->by[list->count].text, "%s", text);
		list->count++;
	}
	return VOUCH_OK;
}

static enum vouch_error_code texts_list(const struct cib *cib, size_t offset,
					struct vouch_notes_told *list,
					struct vouch_error *error)
{
	if (cluster_faults.without_attrd & NODE(sim_here()))
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"attrd_updater --query failed");
	EACH_NODE (node, ALL_NODES) {
		const struct attributes *of = &cib->nodes[node].attributes;
		const char *text =
			*(const char *const *)((const char *)of + offset);

		if (!text)
			continue;
		VOUCH_COPY(list->by[list->count].node, sim_nodes[node].name);
		VOUCH_PRINT(list->by[list->count].text, "%s", text);
		list->count++;
	}
	return VOUCH_OK;
}

static enum vouch_error_code positions_observe(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       struct vouch_notes_told *list,
					       struct vouch_error *error)
{
	list->count = 0;
	CIB_READ("cluster.positions_observe", NEVER_IN_SNAPSHOT);

	return texts_list(cib, offsetof(struct attributes, positions), list,
			  error);
}

static enum vouch_error_code readiness_observe(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       struct vouch_notes_told *list,
					       struct vouch_error *error)
{
	list->count = 0;
	CIB_READ("cluster.readiness_observe", NEVER_IN_SNAPSHOT);

	return texts_list(cib, offsetof(struct attributes, readiness), list,
			  error);
}

static enum vouch_error_code commands_observe(struct vouch_notes_told *list)
{
	list->count = 0;
	EACH_NODE (node, sim_pacemaker_runs(sim_here()) ? ALL_NODES : 0) {
		const char *text = daemons[node].attributes.command;

		if (!text || !local_cib()->nodes[node].is_online)
			continue;
		VOUCH_COPY(list->by[list->count].node, sim_nodes[node].name);
		VOUCH_PRINT(list->by[list->count].text, "%s", text);
		list->count++;
	}
	return VOUCH_OK;
}

/* The query starts a program, which takes some time. */
static enum vouch_error_code journals_observe(struct vouch_cluster *cluster,
					      struct vouch_deadline deadline,
					      struct vouch_notes_told *list,
					      struct vouch_error *error)
{
	list->count = 0;
	sim_sleep(10 + sim_random(20));
	CIB_READ("cluster.journals_observe", NEVER_IN_SNAPSHOT);

	return texts_list(cib, offsetof(struct attributes, journal), list,
			  error);
}

static enum vouch_error_code reports_observe(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     const char *kind,
					     struct vouch_notes_told *list,
					     struct vouch_error *error)
{
	if (strcmp(kind, VOUCH_POSITIONS) == 0)
		return positions_observe(cluster, deadline, list, error);
	if (strcmp(kind, VOUCH_READINESS) == 0)
		return readiness_observe(cluster, deadline, list, error);
	if (strcmp(kind, "command") == 0)
		return commands_observe(list);
	return journals_observe(cluster, deadline, list, error);
}

/* Each change of the configuration counts as one of the grants. */
static enum vouch_error_code change_await(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  unsigned int *changes,
					  struct vouch_error *error)
{
	const struct cib *cib = local_cib();

	*changes = 0;
	do {
		if (!sim_pacemaker_runs(sim_here()))
			return vouch__error_set(error, VOUCH_E_CLUSTER,
						"Pacemaker is not running");
		if (!cluster->is_subscribed || cluster->epoch != cib->epoch ||
		    cluster->admin_epoch != cib->admin_epoch)
			*changes = VOUCH_CHANGE_GRANTS;
	} while (!*changes && sim_await(cib, deadline));
	cluster->is_subscribed = 1;
	cluster->admin_epoch = cib->admin_epoch;
	cluster->epoch = cib->epoch;
	return VOUCH_OK;
}

/* --- the resource --------------------------------------------------------- */

static enum vouch_error_code managed_observe(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     enum vouch_answer *is_managed,
					     struct vouch_error *error)
{
	*is_managed = VOUCH_UNKNOWN;
	CIB_READ("cluster.managed_observe", NEVER_IN_SNAPSHOT);

	if (cib->configuration.parameters)
		*is_managed = answer(cib_manages(cib, sim_here()));
	return VOUCH_OK;
}

static enum vouch_error_code stickiness_observe(struct vouch_cluster *cluster,
						struct vouch_deadline deadline,
						int *stickiness,
						struct vouch_error *error)
{
	*stickiness = 0;
	CIB_READ("cluster.stickiness_observe", WHOLE_SNAPSHOT);

	if (cib->configuration.parameters)
		*stickiness = VOUCH_STICKINESS;
	return VOUCH_OK;
}

static enum vouch_error_code recovery_observe(struct vouch_cluster *cluster,
					      struct vouch_deadline deadline,
					      struct vouch_recovery *recovery,
					      struct vouch_error *error)
{
	memset(recovery, 0, sizeof(*recovery));
	CIB_READ("cluster.recovery_observe", NEVER_IN_SNAPSHOT);

	if (cib->configuration.parameters)
		*recovery = (struct vouch_recovery){ VOUCH_PRESENT, "INFINITY",
						     "block", "" };
	return VOUCH_OK;
}

/* Only `vouch doctor` reads the other fields. */
static enum vouch_error_code setup_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_setup *setup,
					   struct vouch_error *error)
{
	CIB_READ("cluster.setup_observe", NEVER_IN_SNAPSHOT);

	*setup = (struct vouch_setup){ VOUCH_PRESENT, "ocf:vouch:postgresql",
				       SIM_RESOURCE "-clone",
				       .fence_devices = 1 };
	fencer_devices_read(cib, &setup->devices);
	setup->watchdog = setup->devices.timer;
	return VOUCH_OK;
}

static uint64_t seconds_of(int node, const struct operation *operation)
{
	return (uint64_t)(sim_wall_clock(node) - sim_now() +
			  operation->changed_ms) /
	       1000;
}

static void node_state_read(const struct cib *cib, int index,
			    struct vouch_node_state *node)
{
	const struct configuration *it = &cib->configuration;
	const struct node_state *state = &cib->nodes[index];
	const struct operation *failure = &state->history.failure;

	*node = (struct vouch_node_state){
		.standby = answer(it->in_standby & NODE(index)),
		.maintenance = answer(it->in_maintenance & NODE(index)),
		.only_votes = state->is_in_ring && !state->is_online,
		.gives_way = it->gives_way & NODE(index) &&
			     sim_now() < it->gives_way_until,
		.is_warning = (uint8_t)operation_is_degraded(failure),
	};
	VOUCH_COPY(node->name, sim_nodes[index].name);
	if (node->maintenance == VOUCH_YES) {
		node->obstacle.kind = VOUCH_OBSTACLE_NODE_MAINTENANCE;
		VOUCH_PRINT(node->obstacle.place, "forever");
	} else if ((it->banned | it->unpromotable) & NODE(index)) {
		node->obstacle.kind = VOUCH_OBSTACLE_BAN;
		VOUCH_PRINT(node->obstacle.name,
			    "cli-ban-" SIM_RESOURCE "-clone-on-%s",
			    sim_nodes[index].name);
	} else if (state->history.has_failed_start) {
		node->obstacle.kind = VOUCH_OBSTACLE_FAILURES;
		VOUCH_PRINT(node->obstacle.place, SIM_RESOURCE);
	}
	if (state->history.last.is_pending &&
	    state->history.last.action == STOP) {
		VOUCH_PRINT(node->busy_action, "stop");
		VOUCH_PRINT(node->busy_resource, SIM_RESOURCE);
	}
	if (node->is_warning || operation_has_failed(failure)) {
		VOUCH_PRINT(node->action, "%s", action_names[failure->action]);
		VOUCH_PRINT(node->reason, "%s", failure->reason);
		node->when_s = seconds_of(index, failure);
	}
}

static enum vouch_error_code
resource_observe(struct vouch_cluster *cluster, struct vouch_deadline deadline,
		 struct vouch_resource_state *state, struct vouch_error *error)
{
	const char *module, *authorization, *text_order, *members;

	memset(state, 0, offsetof(struct vouch_resource_state, nodes));
	CIB_READ("cluster.resource_observe", NEVER_IN_SNAPSHOT);

	state->condition = VOUCH_PRESENT;
	state->maintenance = answer(cib->configuration.is_in_maintenance);
	state->all_stopped = VOUCH_NO;
	module = pair_find(cib->configuration.parameters, "server_module");
	state->loads_module = !module || strcmp(module, "off") != 0;
	authorization =
		pair_find(cib->configuration.parameters, "authorization");
	state->needs_authorization =
		authorization && strcmp(authorization, "pacemaker") != 0;
	text_order = pair_find(cib->configuration.parameters, "text_order");
	state->accepts_text_order =
		text_order && strcmp(text_order, "accept") == 0;
	members = pair_find(cib->configuration.parameters, "members");
	if (cib->configuration.is_stopped) {
		VOUCH_PRINT(state->role, "stopped");
		state->obstacle.kind = VOUCH_OBSTACLE_STOPPED;
	}
	EACH_NODE (node, cib->site) {
		const struct operation *last = &cib->nodes[node].history.last;
		struct vouch_node_state *listed = &state->nodes[state->count++];

		node_state_read(cib, node, listed);
		listed->is_unlisted =
			members && !strstr(members, sim_nodes[node].name);
		state->is_pending |= (uint8_t)last->is_pending;
		if (!last->changed_ms || operation_has_failed(last))
			continue;
		if (last->action == STOP)
			listed->stopped_s = seconds_of(node, last);
		if (seconds_of(node, last) > state->done_s)
			state->done_s = seconds_of(node, last);
	}
	return VOUCH_OK;
}

void client_observations_enter(struct vouch_cluster_ops *ops)
{
	ops->words_observe = overrides_observe;
	ops->notes_observe = testimony_observe;
	ops->ring_observe = ring_observe;
	ops->view_observe = view_observe;
	ops->nodes_observe = nodes_observe;
	ops->name_observe = name_observe;
	ops->fencing_observe = fencing_observe;
	ops->grants_observe = grants_observe;
	ops->seal_observe = seal_observe;
	ops->losses_observe = losses_observe;
	ops->named_observe = named_observe;
	ops->reports_observe = reports_observe;
	ops->change_await = change_await;
	ops->disconnections_observe = disconnections_observe;
	ops->managed_observe = managed_observe;
	ops->stickiness_observe = stickiness_observe;
	ops->recovery_observe = recovery_observe;
	ops->setup_observe = setup_observe;
	ops->resource_observe = resource_observe;
	ops->generation_seen = generation_seen;
}
