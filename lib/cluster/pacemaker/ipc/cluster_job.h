/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A job is one request to the cluster: a function of the CIB, one of
 * Pacemaker's command-line tools, or any other work. It runs in a worker
 * (worker.h).
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_IPC_CLUSTER_JOB_H
#define VOUCH_CLUSTER_PACEMAKER_IPC_CLUSTER_JOB_H

#include <libxml/tree.h>

#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/ipc/worker.h"

/* Computes its answer from the CIB. */
typedef enum vouch_error_code vouch_cib_reader(const xmlNode *cib,
					       const void *about, void *answer,
					       struct vouch_error *error);

/* A job has one of `read`, `work` and `describe`. The first two get the job's
 * input and output. The input of the third is the cluster. */
struct vouch_job {
	const char *what;	/* for errors: "reading the fencing history" */
	size_t size;		/* of the output */
	vouch_cib_reader *read; /* gets this node's CIB */
	vouch_work *work;
	void (*describe)(const xmlNode *cib, const char *resource,
			 void *answer);
	int reads_only_records; /* `read` needs only vouch's property sets */
};

/* Runs the job in a new worker. The output is zero after an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__job_run(const struct vouch_cluster *cluster, const struct vouch_job *job,
	       const void *input, void *output, struct vouch_deadline deadline,
	       struct vouch_error *error);

/* --- only in a worker ----------------------------------------------------- */

/* Gives this node's CIB to `read`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_ask(struct vouch_cib_link *link, vouch_cib_reader *read,
	       const void *about, void *answer, struct vouch_error *error);
/* Does the same over a connection of its own. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cib_ask_once(vouch_cib_reader *read, const void *about, void *answer,
		    struct vouch_deadline deadline, struct vouch_error *error);

#ifndef VOUCH_ATTRD_UPDATER
#define VOUCH_ATTRD_UPDATER "/usr/sbin/attrd_updater"
#endif
#ifndef VOUCH_CIBADMIN
#define VOUCH_CIBADMIN "/usr/sbin/cibadmin"
#endif
#ifndef VOUCH_CRM_ATTRIBUTE
#define VOUCH_CRM_ATTRIBUTE "/usr/sbin/crm_attribute"
#endif
#ifndef VOUCH_CRM_RESOURCE
#define VOUCH_CRM_RESOURCE "/usr/sbin/crm_resource"
#endif
#ifndef VOUCH_STONITH_ADMIN
#define VOUCH_STONITH_ADMIN "/usr/sbin/stonith_admin"
#endif

/* Runs one of these tools, for a change that has no stable interface in
 * Pacemaker's libraries. An error begins with `failure`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cluster_tool_run(const char *const argv[], const char *failure,
			struct vouch_error *error);
/* The exit code `accepted` also means success. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__cluster_tool_run_accepting(const char *const argv[], int accepted,
				  const char *failure,
				  struct vouch_error *error);

/* --- snapshots ------------------------------------------------------------ */

/*
 * One worker reads all parts of a snapshot of the cluster's state from one copy
 * of the CIB. Each part alone would cost a process, a connection and a query,
 * and a failover waits for all of them.
 */

/* The parts of a snapshot are jobs whose input is the cluster. */
extern const struct vouch_job vouch__observation_ring;
extern const struct vouch_job vouch__observation_view;
extern const struct vouch_job vouch__observation_nodes;
extern const struct vouch_job vouch__observation_fencing;
extern const struct vouch_job vouch__observation_grants;
extern const struct vouch_job vouch__observation_notes;
extern const struct vouch_job vouch__observation_seal;
extern const struct vouch_job vouch__observation_overrides;
extern const struct vouch_job vouch__observation_score;
extern const struct vouch_job vouch__observation_stickiness;
extern const struct vouch_job vouch__observation_sites;
extern const struct vouch_job vouch__observation_new_history;

/* Returns that part of the snapshot, or reads it now if the snapshot lacks it.
 * The output is zero after an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__observe(struct vouch_cluster *cluster,
	       const struct vouch_job *observation, void *output,
	       struct vouch_deadline deadline, struct vouch_error *error);

/* Does the same, but uses a snapshot only if vouch__pacemaker_snapshot() would.
 * A snapshot from before a long shutdown is too old. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__observe_recent(struct vouch_cluster *cluster,
		      const struct vouch_job *observation, void *output,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/* Begins it: the first observer waits for what it saw. */
void vouch__pacemaker_snapshot(struct vouch_cluster *cluster,
			       struct vouch_deadline deadline);
/* The next vouch__pacemaker_snapshot() takes this one, if it comes soon and
 * nothing was recorded in between. */
void vouch__pacemaker_prefetch(struct vouch_cluster *cluster,
			       struct vouch_deadline deadline);
void vouch__pacemaker_snapshot_again(struct vouch_cluster *cluster,
				     struct vouch_deadline deadline);
void vouch__pacemaker_snapshot_end(struct vouch_cluster *cluster);

/* The next vouch__pacemaker_snapshot_again(), by a worker that is at the
 * cluster anyway: how much room it takes, what the worker does, and what its
 * caller does with the output, which it then owns. */
size_t vouch__snapshot_again_size(void);
void vouch__snapshot_again_take(const struct vouch_cluster *cluster,
				void *output, struct vouch_deadline deadline);
void vouch__snapshot_again_keep(struct vouch_cluster *cluster, void *output);
/* Did one see it? Waits for it. */
int vouch__pacemaker_has_snapshot(struct vouch_cluster *cluster);

#endif
