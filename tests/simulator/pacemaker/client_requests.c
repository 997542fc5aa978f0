/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file has the entries of the cluster's table for which the real module
 * runs crm_attribute, attrd_updater or crm_resource.
 */
#include "invariants/invariants.h"
#include "pacemaker/client.h"

enum { TOOL_MS = 100, TOOL_TIMEOUT_MS = 60000 };

/* --- node attributes ------------------------------------------------------ */

/* The attribute daemon keeps a value that it cannot send yet. So a change may
 * take effect after its caller has timed out. */
static enum vouch_error_code attribute_publish(const char *call,
					       struct vouch_deadline deadline,
					       struct vouch_error *error)
{
	cib_publish(sim_here(), 1);
	return client_reach(call, sim_here(), deadline, error);
}

static int shows_score(const struct cib *cib, int score, int remove)
{
	const struct attributes *it = &cib->nodes[sim_here()].attributes;

	return remove ? !it->has_score : it->has_score && it->score == score;
}

static enum vouch_error_code score_set(struct vouch_cluster *cluster,
				       struct vouch_deadline deadline,
				       int score, int remove,
				       struct vouch_error *error)
{
	struct attributes *own = &daemons[sim_here()].attributes;

	if (cluster->extent == WHOLE_SNAPSHOT &&
	    shows_score(&cluster->snapshot.node.cib, score, remove))
		return VOUCH_OK;
	client_snapshot_end(cluster);
	VOUCH_TRY(client_connect("cluster.score_set", deadline, error));
	if (shows_score(local_cib(), score, remove))
		return VOUCH_OK;
	own->has_score = !remove;
	own->score = remove ? 0 : score;
	sim_detail(sim_here(), "sets its promotion score to %d", own->score);
	VOUCH_TRY(attribute_publish("cluster.score_set done", deadline, error));
	return shows_score(local_cib(), score, remove)
		       ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_CONFLICT,
					  "the CIB shows another score");
}

static enum vouch_error_code attrd_check(struct vouch_error *error)
{
	if (cluster_faults.without_attrd & NODE(sim_here()))
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"attrd_updater --update failed");
	return VOUCH_OK;
}

static int shows_testimony(const char *text)
{
	const char *shown = local_cib()->nodes[sim_here()].attributes.testimony;

	return shown && strcmp(shown, text) == 0;
}

static enum vouch_error_code testimony_publish(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       const char *text,
					       struct vouch_error *error)
{
	(void)cluster;
	if (!text[0] || strlen(text) >= VOUCH_NOTES_SIZE)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the testimony is empty or too long");
	VOUCH_TRY(client_connect("cluster.notes_tell", deadline, error));
	if (shows_testimony(text))
		return VOUCH_OK;
	VOUCH_TRY(attrd_check(error));
	daemons[sim_here()].attributes.testimony =
		copy_of(text, strlen(text) + 1);
	sim_detail(sim_here(), "publishes %s", text);
	invariants_testimony_publish(daemons[sim_here()].attributes.testimony);
	VOUCH_TRY(
		attribute_publish("cluster.notes_tell done", deadline, error));
	return shows_testimony(text)
		       ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_CONFLICT,
					  "the CIB shows other testimony");
}

/* A private attribute aborts no transition, and is not read back. */
static enum vouch_error_code disconnection_set(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       const char *text,
					       struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(client_connect("cluster.disconnection_set", deadline, error));
	sim_detail(sim_here(), "reports the disconnection %s", text);
	daemons[sim_here()].attributes.disconnection =
		copy_of(text, strlen(text) + 1);
	daemons[sim_here()].has_news = 1;
	invariants_disconnection_publish(
		daemons[sim_here()].attributes.disconnection);
	return client_commit("cluster.disconnection_set done");
}

static enum vouch_error_code positions_set(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const char *text,
					   struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(client_connect("cluster.positions_set", deadline, error));
	VOUCH_TRY(attrd_check(error));
	daemons[sim_here()].attributes.positions =
		copy_of(text, strlen(text) + 1);
	daemons[sim_here()].has_news = 1;
	invariants_positions_publish(text);
	return client_commit("cluster.positions_set done");
}

static enum vouch_error_code journal_set(struct vouch_cluster *cluster,
					 struct vouch_deadline deadline,
					 const char *text,
					 struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(client_connect("cluster.journal_set", deadline, error));
	VOUCH_TRY(attrd_check(error));
	daemons[sim_here()].attributes.journal =
		copy_of(text, strlen(text) + 1);
	daemons[sim_here()].has_news = 1;
	invariants_journal_report(text);
	return client_commit("cluster.journal_set done");
}

static enum vouch_error_code readiness_set(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const char *text,
					   struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(client_connect("cluster.readiness_set", deadline, error));
	VOUCH_TRY(attrd_check(error));
	daemons[sim_here()].attributes.readiness =
		copy_of(text, strlen(text) + 1);
	daemons[sim_here()].has_news = 1;
	return client_commit("cluster.readiness_set done");
}

static enum vouch_error_code report_set(struct vouch_cluster *cluster,
					struct vouch_deadline deadline,
					const char *kind, const char *text,
					struct vouch_error *error)
{
	if (strcmp(kind, VOUCH_DISCONNECTED) == 0)
		return disconnection_set(cluster, deadline, text, error);
	if (strcmp(kind, VOUCH_POSITIONS) == 0)
		return positions_set(cluster, deadline, text, error);
	if (strcmp(kind, VOUCH_READINESS) == 0)
		return readiness_set(cluster, deadline, text, error);
	/* No decision reads this report, so it takes no time. */
	if (strcmp(kind, "command") == 0) {
		daemons[sim_here()].attributes.command =
			text[0] ? copy_of(text, strlen(text) + 1) : NULL;
		return VOUCH_OK;
	}
	return journal_set(cluster, deadline, text, error);
}

/* --- the operation history ------------------------------------------------ */

/* Starts a tool that sends a request to the controller of `node`. */
static enum vouch_error_code tool_start(const char *call, int node,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	sim_sleep(TOOL_MS / 4 + sim_random(TOOL_MS));
	if (node == SIM_NO_NODE ||
	    (node != sim_here() && !local_cib()->nodes[node].is_online))
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"%s: the node is not online", call);
	return client_reach(call, node, deadline, error);
}

static enum vouch_error_code cleanup(int node, enum action action,
				     int interval_ms,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	VOUCH_TRY(tool_start("cluster.cleanup", node, deadline, error));
	executor_cleanup(node, action, interval_ms);
	return client_commit("cluster.cleanup done");
}

static enum vouch_error_code restart(struct vouch_cluster *cluster,
				     struct vouch_deadline deadline,
				     const char *node,
				     struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(tool_start("cluster.restart", sim_node_find(node), deadline,
			     error));
	executor_fail(sim_node_find(node));
	return client_commit("cluster.restart done");
}

static enum vouch_error_code restart_forget(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    const char *node,
					    struct vouch_error *error)
{
	(void)cluster;
	return cleanup(sim_node_find(node), REPORTED_FAILURE, 0, deadline,
		       error);
}

static enum vouch_error_code refusal_forget(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    const char *node,
					    struct vouch_error *error)
{
	(void)cluster;
	return cleanup(sim_node_find(node), PROMOTE, 0, deadline, error);
}

static enum vouch_error_code failures_forget(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	(void)cluster;
	EACH_NODE (node, ALL_NODES)
		if (node == sim_here() || local_cib()->nodes[node].is_online)
			VOUCH_TRY(cleanup(node, NO_ACTION, 0, deadline, error));
	return VOUCH_OK;
}

static enum vouch_error_code probe_request(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const char *node,
					   struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(tool_start("cluster.probe_request", sim_node_find(node),
			     deadline, error));
	executor_refresh(sim_node_find(node));
	return client_commit("cluster.probe_request done");
}

/* The agent runs this tool itself only to clean up its monitor's result. */
int crm_resource_main(int argc, char **argv)
{
	static const char option[] = "--interval=";

	if (argc != 6 || strcmp(argv[1], "--cleanup") != 0 ||
	    !vouch__starts_with(argv[5], option))
		sim_fail("model", "crm_resource has unknown arguments");
	return cleanup(sim_here(), MONITOR,
		       (int)strtol(argv[5] + strlen(option), NULL, 10),
		       vouch__deadline_in(TOOL_TIMEOUT_MS),
		       VOUCH_IGNORED) != VOUCH_OK;
}

/* --- constraints and parameters ------------------------------------------- */

static void constraint_expire(int no_node, intptr_t unused)
{
	(void)no_node;
	(void)unused;
	EACH_NODE (node, ALL_NODES)
		if (daemons[node].cib.configuration.preferred ||
		    daemons[node].cib.configuration.gives_way)
			cib_publish(node, 1);
}

/* crm_resource --clear removes both kinds of constraints. */
static void constraints_clear(struct configuration *it, int node)
{
	it->preferred &= ~NODE(node);
	it->banned &= ~NODE(node);
}

static void preference_set(struct configuration *it, int node, long lasts_ms)
{
	constraints_clear(it, node);
	if (lasts_ms > 0) {
		it->preferred = NODE(node);
		it->preferred_until = sim_now() + lasts_ms;
	}
}

static enum vouch_error_code primary_want(struct vouch_cluster *cluster,
					  struct vouch_deadline deadline,
					  const char *node, long lasts_ms,
					  struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(tool_start("cluster.primary_want", sim_here(), deadline,
			     error));
	preference_set(cib_edit(sim_here()), sim_node_find(node), lasts_ms);
	sim_timer(SIM_NO_NODE, lasts_ms, constraint_expire, 0);
	return client_commit("cluster.primary_want done");
}

static enum vouch_error_code primary_ban(struct vouch_cluster *cluster,
					 struct vouch_deadline deadline,
					 const char *node, long lasts_ms,
					 struct vouch_error *error)
{
	struct configuration *it;

	(void)cluster;
	VOUCH_TRY(
		tool_start("cluster.primary_ban", sim_here(), deadline, error));
	it = cib_edit(sim_here());
	it->gives_way = lasts_ms > 0 ? NODE(sim_node_find(node)) : 0;
	it->gives_way_until = sim_now() + lasts_ms;
	sim_timer(SIM_NO_NODE, lasts_ms, constraint_expire, 0);
	return client_commit("cluster.primary_ban done");
}

static enum vouch_error_code primary_simulate(struct vouch_cluster *cluster,
					      struct vouch_deadline deadline,
					      const char *node,
					      struct vouch_error *error)
{
	struct cib cib;

	(void)cluster;
	VOUCH_TRY(client_connect("cluster.primary_simulate", deadline, error));
	cib = *local_cib();
	preference_set(&cib.configuration, sim_node_find(node), 1);
	if (scheduler_run(&cib).primaries == NODE(sim_node_find(node)))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"Pacemaker would not promote %s; nothing was changed", node);
}

static enum vouch_error_code node_bar(struct vouch_cluster *cluster,
				      struct vouch_deadline deadline,
				      const char *name, int bar,
				      struct vouch_error *error)
{
	const int node = sim_node_find(name);

	(void)cluster;
	if (!bar && local_cib()->nodes[node].is_online)
		VOUCH_TRY(cleanup(node, NO_ACTION, 0, deadline, error));
	VOUCH_TRY(tool_start("cluster.node_bar", sim_here(), deadline, error));
	if (bar)
		cib_edit(sim_here())->banned |= NODE(node);
	else
		constraints_clear(cib_edit(sim_here()), node);
	return client_commit("cluster.node_bar done");
}

static enum vouch_error_code fencing_confirm(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     const char *name,
					     struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(tool_start("cluster.fencing_confirm", sim_here(), deadline,
			     error));
	fencer_confirm(sim_here(), sim_node_find(name));
	return VOUCH_OK;
}

/* The model has no resources for fence devices. */
static enum vouch_error_code devices_unmanage(struct vouch_cluster *cluster,
					      struct vouch_deadline deadline,
					      const char *name, long lasts_s,
					      struct vouch_error *error)
{
	(void)cluster;
	(void)name;
	(void)lasts_s;
	return tool_start("cluster.devices_unmanage", sim_here(), deadline,
			  error);
}

static enum vouch_error_code run_set(struct vouch_cluster *cluster,
				     struct vouch_deadline deadline, int runs,
				     struct vouch_error *error)
{
	(void)cluster;
	VOUCH_TRY(tool_start("cluster.run_set", sim_here(), deadline, error));
	cib_edit(sim_here())->is_stopped = !runs;
	return client_commit("cluster.run_set done");
}

static enum vouch_error_code parameter_set(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   const char *name, const char *value,
					   struct vouch_error *error)
{
	const char *old;

	(void)cluster;
	VOUCH_TRY(tool_start("cluster.parameter_set", sim_here(), deadline,
			     error));
	old = sim_resource_parameter(sim_here(), name);
	if (!old || strcmp(old, value) != 0)
		pair_set(&cib_edit(sim_here())->parameters, name, value);
	return client_commit("cluster.parameter_set done");
}

void client_requests_enter(struct vouch_cluster_ops *ops)
{
	ops->notes_tell = testimony_publish;
	ops->score_set = score_set;
	ops->report_set = report_set;
	ops->restart = restart;
	ops->restart_forget = restart_forget;
	ops->refusal_forget = refusal_forget;
	ops->failures_forget = failures_forget;
	ops->probe_request = probe_request;
	ops->primary_want = primary_want;
	ops->primary_ban = primary_ban;
	ops->primary_simulate = primary_simulate;
	ops->node_bar = node_bar;
	ops->fencing_confirm = fencing_confirm;
	ops->devices_unmanage = devices_unmanage;
	ops->run_set = run_set;
	ops->parameter_set = parameter_set;
}
