/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file is the entry of the module for Pacemaker and Corosync: its table of
 * operations. The folders beside it have one job each:
 *
 *   ipc/        connections to the daemons, and the workers that use them
 *   cib/        pure readers of the CIB's XML
 *   fencing/    what a successful fencing proves
 *   records/    what vouch stores in the CIB
 *   placement/  scores, constraints, and what the scheduler would do
 *   admin/      the resource's configuration, vouch setup and vouch leave
 */
#include "cluster/pacemaker/admin/pacemaker_admin.h"
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/pacemaker_ops.h"

static int members_take(const struct vouch_config *config,
			struct vouch_cluster *made)
{
	made->member_count = config->member_count;
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (!vouch__text_name(config->members[i].name,
				      made->members[i]))
			return 0;
	}
	return 1;
}

/* Names become arguments, XML ids and paths below: only plain ones pass. */
static enum vouch_error_code pacemaker_open(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_cluster **cluster,
					    struct vouch_error *error)
{
	struct vouch_cluster *made;

	*cluster = NULL;
	if (vouch__deadline_left_ms(deadline) == 0)
		return vouch__error_set(error, VOUCH_E_TIMEOUT,
					"timed out before the cluster could be "
					"queried");
	made = calloc(1, sizeof(*made));
	if (!made)
		return VOUCH_NO_MEMORY(error);
	if (!vouch__text_name(config->name, made->name) ||
	    !vouch__text_name(config->node, made->node) ||
	    !members_take(config, made)) {
		free(made);
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"resource and node names may contain "
					"only letters, digits, '.', '_' and "
					"'-'");
	}
	*cluster = made;
	return VOUCH_OK;
}

static void pacemaker_close(struct vouch_cluster *cluster)
{
	/* A caller that needs the seal has waited for it, and has seen its
	 * error. */
	(void)vouch__pacemaker_seal_end(cluster, VOUCH_IGNORED);
	vouch__pacemaker_snapshot_end(cluster);
	vouch__stay_leave(cluster);
	free(cluster);
}

/* --- how the resource is configured --------------------------------------- */

static enum vouch_error_code managed_read(const xmlNode *cib, const void *about,
					  void *answer,
					  struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;

	(void)error;
	*(enum vouch_answer *)answer =
		vouch__cib_managed_read(cib, cluster->name, cluster->node);
	return VOUCH_OK;
}

static enum vouch_error_code managed_observe(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     enum vouch_answer *answer,
					     struct vouch_error *error)
{
	static const struct vouch_job job = {
		"checking whether the resource is managed", sizeof(*answer),
		.read = managed_read
	};

	return vouch__observe(cluster, &job, answer, deadline, error);
}

static enum vouch_error_code recovery_observe(struct vouch_cluster *cluster,
					      struct vouch_deadline deadline,
					      struct vouch_recovery *recovery,
					      struct vouch_error *error)
{
	static const struct vouch_job job = {
		"reading the resource's failure handling settings",
		sizeof(*recovery), .describe = vouch__cib_recovery_read
	};

	return vouch__job_run(cluster, &job, cluster, recovery, deadline,
			      error);
}

static enum vouch_error_code setup_observe(struct vouch_cluster *cluster,
					   struct vouch_deadline deadline,
					   struct vouch_setup *setup,
					   struct vouch_error *error)
{
	static const struct vouch_job job = {
		"reading the resource configuration", sizeof(*setup),
		.describe = vouch__cib_setup_read
	};

	return vouch__job_run(cluster, &job, cluster, setup, deadline, error);
}

static enum vouch_error_code
resource_observe(struct vouch_cluster *cluster, struct vouch_deadline deadline,
		 struct vouch_resource_state *state, struct vouch_error *error)
{
	static const struct vouch_job job = {
		"reading the resource state", sizeof(*state),
		.describe = vouch__cib_resource_read
	};

	return vouch__job_run(cluster, &job, cluster, state, deadline, error);
}

/* Only Pacemaker knows the effect of a rule, a reference or a second value. */
static int set_list(const xmlNode *set, struct vouch_parameter_list *list)
{
	VOUCH_EACH_CHILD (pair, set, "nvpair") {
		const char *name = vouch__xml_text(pair, "name");
		const char *value = vouch__xml_text(pair, "value");

		if (!name || !value || vouch__parameter_get(list, name) ||
		    (!vouch__starts_with(name, "trace_") &&
		     vouch__parameter_put(list, name, value, NULL) != VOUCH_OK))
			return 0;
	}
	return !vouch__xml_first(set, "rule") &&
	       !vouch__xml_text(set, "id-ref");
}

static enum vouch_error_code parameters_read(const xmlNode *cib,
					     const void *name, void *list,
					     struct vouch_error *error)
{
	const xmlNode *own = vouch__resource_find(cib, name), *at = NULL;
	const char *type = vouch__resource_attribute(cib, own, "type");

	if (!type || strcmp(type, "postgresql") != 0)
		return own ? VOUCH_E_NOT_FOUND : VOUCH_E_STATE;
	while ((at = vouch__resource_place(cib, own, at)) != NULL)
		VOUCH_EACH_CHILD (set, at, "instance_attributes")
			if (!set_list(set, list))
				return VOUCH_E_CONFIG;
	return vouch__parameter_put(list, "name", name, error);
}

static enum vouch_error_code
parameters_observe(struct vouch_cluster *cluster,
		   struct vouch_deadline deadline,
		   struct vouch_parameter_list *list, struct vouch_error *error)
{
	static const struct vouch_job job = { "reading parameters",
					      sizeof(*list),
					      .read = parameters_read };

	return vouch__job_run(cluster, &job, cluster->name, list, deadline,
			      error);
}

/* --- the table ------------------------------------------------------------ */

static const struct vouch_cluster_ops ops = {
	.name = "pacemaker",
	.open = pacemaker_open,
	.close = pacemaker_close,
	.look = vouch__pacemaker_snapshot,
	.look_ahead = vouch__pacemaker_prefetch,
	.look_again = vouch__pacemaker_snapshot_again,
	.look_end = vouch__pacemaker_snapshot_end,
	.ring_observe = vouch__pacemaker_ring,
	.view_observe = vouch__pacemaker_view,
	.nodes_observe = vouch__pacemaker_nodes,
	.fencing_observe = vouch__pacemaker_fencing,
	.grants_observe = vouch__pacemaker_grants,
	.generation_seen = vouch__pacemaker_generation,
	.grant_claim = vouch__pacemaker_grant_claim,
	.report_set = vouch__pacemaker_report_set,
	.reports_observe = vouch__pacemaker_reports,
	.change_await = vouch__pacemaker_change_await,
	.disconnections_observe = vouch__pacemaker_disconnections,
	.copy_confirm = vouch__pacemaker_copy_confirm,
	.grants_create = vouch__pacemaker_grants_create,
	.site_request_settle = vouch__pacemaker_site_request,
	.grant_close = vouch__pacemaker_grant_close,
	.grant_amend = vouch__pacemaker_grant_amend,
	.seal_observe = vouch__pacemaker_seal,
	.seal_record = vouch__pacemaker_seal_record,
	.seal_begin = vouch__pacemaker_seal_begin,
	.seal_end = vouch__pacemaker_seal_end,
	.words_observe = vouch__pacemaker_overrides,
	.word_record = vouch__pacemaker_word_record,
	.word_remove = vouch__pacemaker_word_remove,
	.losses_observe = vouch__pacemaker_losses,
	.loss_record = vouch__pacemaker_loss_record,
	.score_set = vouch__pacemaker_score_set,
	.notes_tell = vouch__pacemaker_notes_publish,
	.notes_observe = vouch__pacemaker_notes,
	.managed_observe = managed_observe,
	.stickiness_observe = vouch__pacemaker_stickiness,
	.recovery_observe = recovery_observe,
	.setup_observe = setup_observe,
	.unwritten_publish = vouch__pacemaker_unwritten_publish,
	.unwritten_observe = vouch__pacemaker_unwritten,
	.site_observe = vouch__pacemaker_site,
	.site_change = vouch__pacemaker_site_change,
	.connections_test = vouch__pacemaker_connections_test,
	.resource_observe = resource_observe,
	.restart = vouch__pacemaker_restart,
	.probe_request = vouch__pacemaker_probe_request,
	.refusal_forget = vouch__pacemaker_refusal_forget,
	.restart_forget = vouch__pacemaker_restart_forget,
	.primary_want = vouch__pacemaker_primary_want,
	.primary_ban = vouch__pacemaker_primary_ban,
	.primary_simulate = vouch__pacemaker_primary_simulate,
	.removal = &vouch__pacemaker_removal,
	.named_observe = vouch__pacemaker_named,
	.named_set = vouch__pacemaker_named_set,
	.run_set = vouch__pacemaker_run_set,
	.failures_forget = vouch__pacemaker_failures_forget,
	.parameters_observe = parameters_observe,
	.parameter_set = vouch__pacemaker_parameter_set,
	.node_bar = vouch__pacemaker_node_bar,
	.fencing_confirm = vouch__pacemaker_fencing_confirm,
	.devices_unmanage = vouch__pacemaker_devices_unmanage,
	.name_observe = vouch__pacemaker_name,
};

extern const struct vouch_cluster_module vouch__cluster_module;
__attribute__((visibility("default")))
const struct vouch_cluster_module vouch__cluster_module = {
	.format = VOUCH_EVIDENCE_FORMAT,
	.sizes = VOUCH_CLUSTER_MODULE_SIZES,
	.ops = &ops,
};
