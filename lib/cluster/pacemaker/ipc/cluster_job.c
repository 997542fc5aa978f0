/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file runs one request to the cluster in a worker.
 */
#include "cluster/pacemaker/ipc/cluster_job.h"

#include <sys/wait.h>

#include "cluster/pacemaker/cib/cib_xml.h"
#include "common/program.h"

enum vouch_error_code vouch__cib_ask(struct vouch_cib_link *link,
				     vouch_cib_reader *read, const void *about,
				     void *answer, struct vouch_error *error)
{
	VOUCH_CIB_COPY(cib);

	VOUCH_TRY(vouch__cib_query(link, NULL, &cib, error));
	return read(cib, about, answer, error);
}

enum vouch_error_code vouch__cib_ask_once(vouch_cib_reader *read,
					  const void *about, void *answer,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	VOUCH_CIB_LINK(link);

	VOUCH_TRY(vouch__cib_connect(0, deadline, &link, error));
	return vouch__cib_ask(link, read, about, answer, error);
}

/* Outside a snapshot, parsing the whole CIB would be most of a job's cost. */
static enum vouch_error_code job_do(const struct vouch_job *job, int is_alone,
				    const void *input, void *output,
				    struct vouch_deadline deadline,
				    struct vouch_error *error)
{
	const struct vouch_cluster *cluster = input;
	VOUCH_CIB_LINK(link);
	VOUCH_CIB_COPY(cib);

	if (job->work)
		return job->work(input, output, deadline, error);
	VOUCH_TRY(vouch__cib_connect(0, deadline, &link, error));
	VOUCH_TRY(is_alone && job->reads_only_records
			  ? vouch__cib_query_records(link, NULL, &cib, error)
			  : vouch__cib_query(link, NULL, &cib, error));
	if (job->read)
		return job->read(cib, input, output, error);
	job->describe(cib, cluster->name, output);
	return VOUCH_OK;
}

struct assignment {
	const struct vouch_cluster *cluster;
	const struct vouch_job *job;
	const void *input;
};

static enum vouch_error_code assignment_work(const void *input, void *output,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	const struct assignment *it = input;

	vouch__cib_members_are(it->cluster->members, it->cluster->member_count);
	return job_do(it->job, 1, it->input, output, deadline, error);
}

enum vouch_error_code vouch__job_run(const struct vouch_cluster *cluster,
				     const struct vouch_job *job,
				     const void *input, void *output,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	const struct assignment assignment = { cluster, job, input };

	if (job->size > 0)
		memset(output, 0, job->size);
	return vouch__worker_run(assignment_work, job->what, &assignment,
				 output, job->size, deadline, error);
}

/* The tool prints nothing: the caller checks its effect afterwards. */
enum vouch_error_code
vouch__cluster_tool_run_accepting(const char *const argv[], int accepted,
				  const char *failure,
				  struct vouch_error *error)
{
	const struct vouch_program program = { .argv = argv,
					       .remains = VOUCH_NEVER_FORKS };
	pid_t child;
	int number = vouch__program_start(&program, &child), status;

	if (number != 0)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"%s: could not execute %s: %s", failure,
					argv[0], strerror(number));
	status = vouch__program_await(child);
	if (status == 0 ||
	    (WIFEXITED(status) && WEXITSTATUS(status) == accepted))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_CLUSTER, "%s: %s failed with %s %d", failure,
		argv[0], WIFEXITED(status) ? "exit code" : "signal",
		WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status));
}

enum vouch_error_code vouch__cluster_tool_run(const char *const argv[],
					      const char *failure,
					      struct vouch_error *error)
{
	return vouch__cluster_tool_run_accepting(argv, 0, failure, error);
}

/* --- snapshots ------------------------------------------------------------ */

/*
 * This part takes a snapshot of the cluster's state, and hands out its parts.
 */

/* Older than that, what was seen ahead is no longer what there is. */
enum { AHEAD_MS = 1000, CLAIMED_MS = 200 };

/* The view, or the ring, comes first: what is seen after it belongs to it, or
 * the next view differs. */
static const struct vouch_job *const all[] = {
	&vouch__observation_view,	 &vouch__observation_nodes,
	&vouch__observation_fencing,	 &vouch__observation_grants,
	&vouch__observation_notes,	 &vouch__observation_seal,
	&vouch__observation_overrides,	 &vouch__observation_score,
	&vouch__observation_stickiness,	 &vouch__observation_sites,
	&vouch__observation_new_history, NULL,
};
static const struct vouch_job *const changing[] = {
	&vouch__observation_ring,
	&vouch__observation_grants,
	&vouch__observation_seal,
	NULL,
};

/* Each part's answer; its output follows. */
struct answer {
	enum vouch_error_code code;
	struct vouch_error error;
	_Alignas(max_align_t) unsigned char output[];
};

static size_t answer_size(const struct vouch_job *part)
{
	const size_t align = _Alignof(max_align_t);

	return (sizeof(struct answer) + part->size + align - 1) / align * align;
}

/* Where the answer to the part is, among those to all the parts; or, with NULL,
 * how long they are. */
static size_t answer_at(const struct vouch_job *const *parts,
			const struct vouch_job *wanted)
{
	size_t at = 0;

	for (; *parts && *parts != wanted; parts++)
		at += answer_size(*parts);
	return at;
}

static int is_among(const struct vouch_job *const *parts,
		    const struct vouch_job *wanted)
{
	while (*parts && *parts != wanted)
		parts++;
	return *parts != NULL;
}

static void parts_read(const struct vouch_cluster *cluster,
		       const struct vouch_job *const *parts,
		       unsigned char *answers, struct vouch_deadline deadline)
{
	const struct vouch_job *const *part;

	vouch__corosync_keep();
	for (part = parts; *part; part++) {
		struct answer *answer =
			(struct answer *)(answers + answer_at(parts, *part));

		answer->code = job_do(*part, 0, cluster, answer->output,
				      deadline, &answer->error);
	}
}

struct snapshot_input {
	const struct vouch_cluster *cluster;
	const struct vouch_job *const *parts;
};

static enum vouch_error_code snapshot_work(const void *input, void *output,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	const struct snapshot_input *snapshot_input = input;

	(void)error;
	vouch__cib_keep();
	parts_read(snapshot_input->cluster, snapshot_input->parts, output,
		   deadline);
	return VOUCH_OK;
}

/* If the snapshot fails, each observer queries by itself, and reports its
 * error. */
static void snapshot_begin(struct vouch_cluster *cluster,
			   const struct vouch_job *const *parts,
			   struct vouch_deadline deadline)
{
	const struct snapshot_input snapshot_input = { cluster, parts };
	const struct vouch_stay_work work = {
		.work = snapshot_work,
		.what = "reading the cluster state",
		.input = &snapshot_input,
		.input_size = sizeof(snapshot_input),
		.size = answer_at(parts, NULL),
	};

	vouch__pacemaker_snapshot_end(cluster);
	cluster->snapshot_parts = parts;
	if (vouch__stay_begin(cluster, &work, deadline,
			      &cluster->snapshot_worker,
			      VOUCH_IGNORED) != VOUCH_OK)
		cluster->snapshot_worker = NULL;
}

int vouch__pacemaker_has_snapshot(struct vouch_cluster *cluster)
{
	struct vouch_worker *worker = cluster->snapshot_worker;

	if (!worker)
		return cluster->snapshot != NULL;
	cluster->snapshot_worker = NULL;
	cluster->snapshot = calloc(1, answer_at(cluster->snapshot_parts, NULL));
	if (!cluster->snapshot) {
		vouch__worker_drop(worker);
	} else if (vouch__stay_end(cluster, worker, cluster->snapshot,
				   VOUCH_IGNORED) != VOUCH_OK) {
		free(cluster->snapshot);
		cluster->snapshot = NULL;
	}
	return cluster->snapshot != NULL;
}

/* Returns true if a snapshot was prefetched, and is still recent. */
static int is_ahead(const struct vouch_cluster *cluster)
{
	return (cluster->snapshot_worker || cluster->snapshot) &&
	       cluster->ahead_ms != 0 &&
	       vouch__clock_steady_ms() - cluster->ahead_ms <= AHEAD_MS;
}

void vouch__pacemaker_snapshot(struct vouch_cluster *cluster,
			       struct vouch_deadline deadline)
{
	if (!is_ahead(cluster))
		snapshot_begin(cluster, all, deadline);
	cluster->ahead_ms = 0;
}

void vouch__pacemaker_prefetch(struct vouch_cluster *cluster,
			       struct vouch_deadline deadline)
{
	snapshot_begin(cluster, all, deadline);
	cluster->ahead_ms = vouch__clock_steady_ms();
}

void vouch__pacemaker_snapshot_again(struct vouch_cluster *cluster,
				     struct vouch_deadline deadline)
{
	unsigned char *claimed = cluster->claimed;

	cluster->claimed = NULL;
	if (!claimed ||
	    vouch__clock_steady_ms() - cluster->claimed_ms > CLAIMED_MS) {
		free(claimed);
		snapshot_begin(cluster, changing, deadline);
		return;
	}
	vouch__pacemaker_snapshot_end(cluster);
	cluster->snapshot_parts = changing;
	cluster->snapshot = claimed;
}

size_t vouch__snapshot_again_size(void)
{
	return answer_at(changing, NULL);
}

void vouch__snapshot_again_take(const struct vouch_cluster *cluster,
				void *output, struct vouch_deadline deadline)
{
	parts_read(cluster, changing, output, deadline);
}

void vouch__snapshot_again_keep(struct vouch_cluster *cluster, void *output)
{
	free(cluster->claimed);
	cluster->claimed = output;
	cluster->claimed_ms = vouch__clock_steady_ms();
}

void vouch__pacemaker_snapshot_end(struct vouch_cluster *cluster)
{
	vouch__worker_drop(cluster->snapshot_worker);
	cluster->snapshot_worker = NULL;
	cluster->ahead_ms = 0;
	free(cluster->snapshot);
	cluster->snapshot = NULL;
	free(cluster->claimed);
	cluster->claimed = NULL;
}

enum vouch_error_code vouch__observe(struct vouch_cluster *cluster,
				     const struct vouch_job *observation,
				     void *output,
				     struct vouch_deadline deadline,
				     struct vouch_error *error)
{
	const struct assignment assignment = { cluster, observation, cluster };
	const struct vouch_stay_work work = {
		.work = assignment_work,
		.what = observation->what,
		.input = &assignment,
		.input_size = sizeof(assignment),
		.size = observation->size,
	};
	const struct answer *seen;

	memset(output, 0, observation->size);
	if (!vouch__pacemaker_has_snapshot(cluster) ||
	    !is_among(cluster->snapshot_parts, observation))
		return vouch__stay_run(cluster, &work, output, deadline, error);
	seen = (const struct answer *)(cluster->snapshot +
				       answer_at(cluster->snapshot_parts,
						 observation));
	if (seen->code != VOUCH_OK)
		return vouch__error_set(error, seen->code, "%.500s",
					seen->error.text);
	memcpy(output, seen->output, observation->size);
	return VOUCH_OK;
}

enum vouch_error_code vouch__observe_recent(struct vouch_cluster *cluster,
					    const struct vouch_job *observation,
					    void *output,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	/* Without a snapshot, the worker stays for the next observation. */
	if (is_ahead(cluster) ||
	    (!cluster->snapshot_worker && !cluster->snapshot))
		return vouch__observe(cluster, observation, output, deadline,
				      error);
	return vouch__job_run(cluster, observation, cluster, output, deadline,
			      error);
}
