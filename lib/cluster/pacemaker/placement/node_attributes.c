/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file sets the two transient attributes of this node: its promotion
 * score, and its observations of the other nodes. Pacemaker has no public
 * function for that, so crm_attribute does it. A change is complete only when
 * the CIB's status shows it, because the scheduler and the next candidate read
 * it there.
 */
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "cluster/pacemaker/placement/placement.h"

enum { SCORE_MAX = 1000000 };
enum { FIRST_MS = 5, LONGEST_MS = 80, OVERDUE_MS = 1000, LOST_MS = 3000 };

/* The promotion score in the CIB; `found` is as vouch__cib_score_read() returns
 * it. */
struct score {
	int found;
	int score;
};

struct shown {
	int is_wanted;	    /* the CIB has the new value */
	struct score score; /* zero for the observations */
};

struct change {
	const struct vouch_cluster *cluster;
	const char *what, *failure, *conflict; /* for errors */
	char name[VOUCH_NAME_SIZE + 32],
		update[VOUCH_NOTES_SIZE + 16]; /* options */
	vouch_cib_reader
		*compare;   /* gets the change, and fills a struct shown */
	const char *notes;  /* the new observations; NULL: the score changes */
	struct score score; /* the new score */
};

/* When a node's controller restarts, Pacemaker erases that node's attributes
 * from the status, but its attribute daemon keeps them. The daemon writes only
 * what changes, so the same value would never appear (P6-F3). */
static void all_write(void)
{
	/* The caller sees in the CIB whether this has helped. */
	(void)!vouch__cluster_tool_run(
		VOUCH_LIST(VOUCH_ATTRD_UPDATER, "--refresh"),
		"could not rewrite a node attribute", VOUCH_IGNORED);
}

/* With many databases, reading the whole CIB costs more than the change. */
static enum vouch_error_code shown_read(const struct change *change,
					struct vouch_cib_link *link,
					struct shown *shown,
					struct vouch_error *error)
{
	VOUCH_CIB_COPY(cib);

	VOUCH_TRY(vouch__cib_query_attributes(link, change->cluster->node, &cib,
					      error));
	return change->compare(cib, change, shown, error);
}

/* After LOST_MS the value would have appeared, unless another program of this
 * node has set another one. A score that is still the old one is awaited until
 * the deadline. */
static enum vouch_error_code shown_await(const struct change *change,
					 const struct shown *before,
					 struct vouch_cib_link *link,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	int pause_ms = FIRST_MS, waited_ms = 0;

	for (;;) {
		struct shown seen = { 0 };

		VOUCH_TRY(shown_read(change, link, &seen, error));
		if (seen.is_wanted)
			return VOUCH_OK;
		if (waited_ms >= LOST_MS &&
		    (change->notes || seen.score.found != before->score.found ||
		     seen.score.score != before->score.score))
			return vouch__error_set(error, VOUCH_E_CONFLICT, "%s",
						change->conflict);
		if (!vouch__wait(deadline, pause_ms))
			return vouch__error_set(error, VOUCH_E_TIMEOUT,
						VOUCH_WORKER_TIMED_OUT,
						change->what);
		if (waited_ms < OVERDUE_MS &&
		    waited_ms + pause_ms >= OVERDUE_MS)
			all_write();
		waited_ms += pause_ms;
		if (pause_ms < LONGEST_MS)
			pause_ms *= 2;
	}
}

static enum vouch_error_code change_work(const void *input, void *output,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct change *change = input;
	char node[VOUCH_NAME_SIZE + 16];
	const char *const argv[] = {
		VOUCH_CRM_ATTRIBUTE, change->name,   node,
		"--lifetime=reboot", change->update, NULL
	};
	struct shown before = { 0 };
	VOUCH_CIB_LINK(link);

	(void)output;
	VOUCH_TRY(VOUCH_BUILD(node, error, "--node=%s", change->cluster->node));
	VOUCH_TRY(vouch__cib_connect(0, deadline, &link, error));
	VOUCH_TRY(shown_read(change, link, &before, error));
	if (before.is_wanted)
		return VOUCH_OK;
	VOUCH_TRY(vouch__cluster_tool_run(argv, change->failure, error));
	return shown_await(change, &before, link, deadline, error);
}

static enum vouch_error_code change_run(const struct change *change,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const struct vouch_job job = { change->what, .work = change_work };

	return vouch__job_run(change->cluster, &job, change, NULL, deadline,
			      error);
}

/* --- the promotion score -------------------------------------------------- */

static enum vouch_error_code score_read(const xmlNode *cib, const void *about,
					void *answer, struct vouch_error *error)
{
	const struct vouch_cluster *cluster = about;
	struct score *seen = answer;

	(void)error;
	seen->found = vouch__cib_score_read(cib, cluster->name, cluster->node,
					    &seen->score);
	return VOUCH_OK;
}

const struct vouch_job vouch__observation_score = {
	"reading the promotion score", sizeof(struct score), .read = score_read
};

static int is_same_score(const struct score *wanted, const struct score *seen)
{
	return seen->found == wanted->found &&
	       (!wanted->found || seen->score == wanted->score);
}

static enum vouch_error_code score_compare(const xmlNode *cib,
					   const void *about, void *answer,
					   struct vouch_error *error)
{
	const struct change *change = about;
	struct shown *shown = answer;
	const enum vouch_error_code code =
		score_read(cib, change->cluster, &shown->score, error);

	shown->is_wanted = is_same_score(&change->score, &shown->score);
	return code;
}

enum vouch_error_code vouch__pacemaker_score_set(struct vouch_cluster *cluster,
						 struct vouch_deadline deadline,
						 int score, int remove,
						 struct vouch_error *error)
{
	struct change change = {
		.cluster = cluster,
		.what = "setting the promotion score",
		.failure = "could not change the promotion score",
		.conflict = "another program has changed the promotion score "
			    "in the meantime",
		.update = "--delete",
		.compare = score_compare,
		.score = { !remove, score },
	};
	struct score seen;

	if (!remove && (score < VOUCH_SCORE_NO_READERS || score > SCORE_MAX))
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"a promotion score must not exceed %d",
					SCORE_MAX);
	/* The score rarely changes, and a snapshot may show that already. */
	if (vouch__pacemaker_has_snapshot(cluster) &&
	    vouch__observe(cluster, &vouch__observation_score, &seen, deadline,
			   VOUCH_IGNORED) == VOUCH_OK &&
	    is_same_score(&change.score, &seen))
		return VOUCH_OK;
	vouch__pacemaker_snapshot_end(cluster);
	VOUCH_TRY(VOUCH_BUILD(change.name, error, "--promotion=%s",
			      cluster->name));
	if (!remove)
		VOUCH_TRY(VOUCH_BUILD(change.update, error, "--update=%d",
				      score));
	return change_run(&change, deadline, error);
}

static void stickiness_read(const xmlNode *cib, const char *name, void *answer)
{
	*(int *)answer = vouch__cib_stickiness_read(cib, name);
}

const struct vouch_job vouch__observation_stickiness = {
	"reading the resource's stickiness", sizeof(int),
	.describe = stickiness_read
};

enum vouch_error_code
vouch__pacemaker_stickiness(struct vouch_cluster *cluster,
			    struct vouch_deadline deadline, int *stickiness,
			    struct vouch_error *error)
{
	return vouch__observe(cluster, &vouch__observation_stickiness,
			      stickiness, deadline, error);
}

/* --- the observations ----------------------------------------------------- */

const struct vouch_job vouch__observation_notes = {
	"reading the observations of the nodes",
	sizeof(struct vouch_notes_told), .describe = vouch__cib_notes_read
};

enum vouch_error_code vouch__pacemaker_notes(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     struct vouch_notes_told *published,
					     struct vouch_error *error)
{
	return vouch__observe(cluster, &vouch__observation_notes, published,
			      deadline, error);
}

static enum vouch_error_code notes_compare(const xmlNode *cib,
					   const void *about, void *answer,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, published);
	const struct change *change = about;
	struct shown *shown = answer;
	uint32_t i = 0;

	(void)error;
	vouch__cib_notes_read(cib, change->cluster->name, published);
	while (i < published->count &&
	       strcmp(published->by[i].node, change->cluster->node) != 0)
		i++;
	shown->is_wanted = i < published->count &&
			   strcmp(published->by[i].text, change->notes) == 0;
	return VOUCH_OK;
}

enum vouch_error_code
vouch__pacemaker_notes_publish(struct vouch_cluster *cluster,
			       struct vouch_deadline deadline, const char *text,
			       struct vouch_error *error)
{
	struct change change = {
		.cluster = cluster,
		.what = "publishing this node's observations",
		.failure = "could not publish this node's observations in a "
			   "node attribute",
		.conflict = "the cluster does not show the node attribute with "
			    "this node's observations",
		.compare = notes_compare,
		.notes = text,
	};

	if (text[0] == '\0' || strlen(text) >= VOUCH_NOTES_SIZE)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"the node attribute with the "
					"observations must have 1 to %d bytes",
					VOUCH_NOTES_SIZE - 1);
	VOUCH_TRY(VOUCH_BUILD(change.name, error,
			      "--name=" VOUCH_NOTES_ATTRIBUTE "%s",
			      cluster->name));
	VOUCH_TRY(VOUCH_BUILD(change.update, error, "--update=%s", text));
	return change_run(&change, deadline, error);
}
