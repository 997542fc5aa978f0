/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file observes what every decision begins with: membership and quorum,
 * the nodes, and the fencing history.
 */
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/fencing/fencer.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "cluster/pacemaker/records/cib_records.h"

enum { JUST_NOW_MS = 50 };

static enum vouch_error_code ring_work(const void *input, void *output,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	struct vouch_view *view = output;

	(void)input;
	(void)deadline;
	VOUCH_TRY(vouch__corosync_ring_read(view, error));
	view->condition = VOUCH_PRESENT;
	return VOUCH_OK;
}

const struct vouch_job vouch__observation_ring = { "reading the Corosync ring",
						   sizeof(struct vouch_view),
						   .work = ring_work };

static int is_just_viewed(const struct vouch_cluster *cluster)
{
	return !cluster->snapshot && !cluster->snapshot_worker &&
	       cluster->viewed_ms != 0 &&
	       vouch__clock_steady_ms() - cluster->viewed_ms <= JUST_NOW_MS;
}

enum vouch_error_code vouch__pacemaker_ring(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_view *view,
					    struct vouch_error *error)
{
	struct vouch_view seen = { 0 };

	/* A second query at once would show nothing new, and clients would wait
	 * for it. */
	if (is_just_viewed(cluster))
		seen = cluster->viewed;
	else
		VOUCH_TRY(vouch__observe(cluster, &vouch__observation_ring,
					 &seen, deadline, error));
	view->condition = seen.condition;
	view->quorate = seen.quorate;
	view->ring_leader = seen.ring_leader;
	view->ring_seq = seen.ring_seq;
	view->member_count = seen.member_count;
	memcpy(view->members, seen.members, sizeof(view->members));
	return VOUCH_OK;
}

struct view_reply {
	struct vouch_view view;
	uint64_t digest;
};

static enum vouch_error_code view_read(const xmlNode *cib, const void *about,
				       void *answer, struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;
	struct view_reply *reply = answer;

	reply->digest = vouch__cib_digest(cib, cluster->name);
	return vouch__cib_view_read(cib, &reply->view, error);
}

static enum vouch_error_code view_work(const void *input, void *output,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	struct view_reply *reply = output;

	VOUCH_TRY(vouch__corosync_view_read(&reply->view, error));
	VOUCH_TRY(
		vouch__cib_ask_once(view_read, input, reply, deadline, error));
	reply->view.condition = VOUCH_PRESENT;
	return VOUCH_OK;
}

const struct vouch_job vouch__observation_view = {
	"reading membership and quorum", sizeof(struct view_reply),
	.work = view_work
};

enum vouch_error_code vouch__pacemaker_view(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    struct vouch_view *view,
					    struct vouch_error *error)
{
	struct view_reply seen = { 0 };

	VOUCH_TRY(vouch__observe(cluster, &vouch__observation_view, &seen,
				 deadline, error));
	/* For this database it is still the version that was seen before. */
	if (seen.digest == cluster->viewed_digest) {
		seen.view.cib_admin_epoch = cluster->viewed.cib_admin_epoch;
		seen.view.cib_epoch = cluster->viewed.cib_epoch;
	}
	cluster->viewed = seen.view;
	cluster->viewed_digest = seen.digest;
	cluster->viewed_ms = vouch__clock_steady_ms();
	seen.view.order = view->order;
	*view = seen.view;
	return VOUCH_OK;
}

/* --- the nodes ------------------------------------------------------------ */

struct nodes_reply {
	uint32_t count;
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX];
};

static enum vouch_error_code nodes_read(const xmlNode *cib, const void *about,
					void *answer, struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;
	struct nodes_reply *reply = answer;

	reply->count = VOUCH_NODES_MAX;
	return vouch__cib_nodes_read(cib, cluster->name, reply->nodes,
				     &reply->count, error);
}

static enum vouch_error_code nodes_work(const void *input, void *output,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	struct nodes_reply *reply = output;

	VOUCH_TRY(
		vouch__cib_ask_once(nodes_read, input, reply, deadline, error));
	return vouch__corosync_seen_read(reply->nodes, reply->count, error);
}

const struct vouch_job vouch__observation_nodes = { "reading the cluster nodes",
						    sizeof(struct nodes_reply),
						    .work = nodes_work };

enum vouch_error_code vouch__pacemaker_nodes(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     struct vouch_cluster_node *nodes,
					     uint32_t *count,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct nodes_reply, reply);

	VOUCH_TRY(vouch__observe(cluster, &vouch__observation_nodes, reply,
				 deadline, error));
	if (reply->count > *count)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the cluster has more than %u nodes",
					*count);
	memcpy(nodes, reply->nodes, reply->count * sizeof(*nodes));
	*count = reply->count;
	return VOUCH_OK;
}

static enum vouch_error_code name_work(const void *input, void *output,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	VOUCH_LOCAL(struct nodes_reply, reply);
	uint32_t id = 0;

	VOUCH_TRY(vouch__corosync_self_read(&id, error));
	VOUCH_TRY(nodes_work(input, reply, deadline, error));
	VOUCH_EACH (node, reply->nodes, reply->count)
		if (node->cluster_id == id && id != 0) {
			memcpy(output, node->name, VOUCH_NAME_SIZE);
			return VOUCH_OK;
		}
	return vouch__error_set(error, VOUCH_E_NOT_FOUND,
				"the cluster has no name for this node");
}

enum vouch_error_code vouch__pacemaker_name(struct vouch_cluster *cluster,
					    struct vouch_deadline deadline,
					    char name[VOUCH_NAME_SIZE],
					    struct vouch_error *error)
{
	static const struct vouch_job job = { "reading this node's name",
					      VOUCH_NAME_SIZE,
					      .work = name_work };

	return vouch__job_run(cluster, &job, cluster, name, deadline, error);
}

/* --- fencing -------------------------------------------------------------- */

struct fencing_means {
	struct vouch_fence_devices devices;
	enum vouch_answer timer;
};

/* The history does not name the device that was used (P6-A1). */
static enum vouch_error_code means_read(const xmlNode *cib, const void *about,
					void *answer, struct vouch_error *error)
{
	struct fencing_means *means = answer;

	(void)about;
	(void)error;
	vouch__cib_devices_read(cib, &means->devices);
	means->timer = vouch__cib_timer_read(cib, &means->devices);
	return VOUCH_OK;
}

static enum vouch_error_code fencing_work(const void *input, void *output,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_fencing_list *list = output;
	struct fencing_means means;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__cib_ask_once(means_read, input, &means, deadline,
				      error));
	code = vouch__fencing_query(means.timer, deadline, list, error);
	list->devices = means.devices;
	return code;
}

const struct vouch_job vouch__observation_fencing = {
	"reading the fencing history", sizeof(struct vouch_fencing_list),
	.work = fencing_work
};

enum vouch_error_code vouch__pacemaker_fencing(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       struct vouch_fencing_list *list,
					       struct vouch_error *error)
{
	return vouch__observe(cluster, &vouch__observation_fencing, list,
			      deadline, error);
}
