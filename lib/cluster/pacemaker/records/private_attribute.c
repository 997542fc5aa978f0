/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file sets and reads the node attribute in which a standby reports its
 * disconnection from a lost primary. The attribute is private, so it is not
 * written to the CIB. A change of the CIB would abort the failover's
 * transition, and the DC may sleep for a second before it computes the next.
 */
#include <sys/mman.h>

#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "common/program.h"

#define NAME_OPTION "--name=vouch-disconnected-%s"

enum { OPTION_SIZE = 3 * VOUCH_NAME_SIZE };

struct update {
	char name[OPTION_SIZE], node[OPTION_SIZE], value[OPTION_SIZE];
};

static enum vouch_error_code update_work(const void *input, void *output,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct update *it = input;
	const char *const argv[] = {
		VOUCH_ATTRD_UPDATER, "--private", it->name, it->node,
		it->value,	     NULL
	};

	(void)output;
	(void)deadline;
	return vouch__cluster_tool_run(
		argv, "could not publish the disconnection", error);
}

enum vouch_error_code
vouch__pacemaker_disconnection_set(struct vouch_cluster *cluster,
				   struct vouch_deadline deadline,
				   const char *text, struct vouch_error *error)
{
	static const struct vouch_job job = { "publishing the disconnection",
					      .work = update_work };
	struct update it;

	VOUCH_TRY(VOUCH_BUILD(it.name, error, NAME_OPTION, cluster->name));
	VOUCH_TRY(VOUCH_BUILD(it.node, error, "--node=%s", cluster->node));
	VOUCH_TRY(VOUCH_BUILD(it.value, error, "--update=%s", text));
	return vouch__job_run(cluster, &job, &it, NULL, deadline, error);
}

static void lines_parse(FILE *lines, struct vouch_disconnection_list *list)
{
	char line[3 * OPTION_SIZE];

	_Static_assert(sizeof(list->by[0].node) > 63 &&
			       sizeof(list->by[0].text) > 127,
		       "the widths of the format");
	while (list->count < VOUCH_NODES_MAX &&
	       fgets(line, sizeof(line), lines))
		if (sscanf(line, "%*s host=\"%63[^\"]\" value=\"%127[^\"]\"",
			   list->by[list->count].node,
			   list->by[list->count].text) == 2)
			list->count++;
}

/* An agent's environment would restrict the query to this node. */
static int query_run(const char *name, int output)
{
	static const char *const environment[] = { NULL };
	const char *const argv[] = { VOUCH_ATTRD_UPDATER, "--query", "--all",
				     name, NULL };
	const struct vouch_program program = { .argv = argv,
					       .environment = environment,
					       .output = output,
					       .dies_by = SIGKILL };
	pid_t child;

	return vouch__program_start(&program, &child) == 0 &&
	       vouch__program_await(child) == 0;
}

static enum vouch_error_code query_work(const void *name, void *list,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	FILE *lines = fdopen(memfd_create("attributes", MFD_CLOEXEC), "r");
	const int is_read = lines && query_run(name, fileno(lines)) &&
			    fseek(lines, 0, SEEK_SET) == 0;

	(void)deadline;
	if (is_read)
		lines_parse(lines, list);
	if (lines)
		(void)fclose(lines);
	return is_read ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_CLUSTER,
					  "attrd_updater shows no "
					  "disconnection of a standby");
}

enum vouch_error_code vouch__pacemaker_disconnections(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	struct vouch_disconnection_list *list, struct vouch_error *error)
{
	static const struct vouch_job job = { "reading the disconnections",
					      sizeof(*list),
					      .work = query_work };
	char name[OPTION_SIZE];

	VOUCH_TRY(VOUCH_BUILD(name, error, NAME_OPTION, cluster->name));
	return vouch__job_run(cluster, &job, name, list, deadline, error);
}
