/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file sets and reads the private node attributes: a standby's
 * disconnection from a lost primary, the recorded WAL positions, and the grants
 * on disk. They are not written to the CIB. A change of the CIB would abort a
 * failover's transition, and the DC may sleep for a second before it computes
 * the next.
 */
#include <sys/mman.h>

#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"
#include "common/program.h"

#define NAME_OPTION "--name=vouch-%s-%s"
#define DISCONNECTED "disconnected"
#define POSITIONS "positions"
#define JOURNAL "journal"

enum { OPTION_SIZE = 3 * VOUCH_NAME_SIZE };

/* --- setting -------------------------------------------------------------- */

struct update {
	char name[OPTION_SIZE], node[OPTION_SIZE];
	char value[OPTION_SIZE + VOUCH_NOTES_SIZE];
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
		argv, "could not set a private node attribute", error);
}

static enum vouch_error_code attribute_set(struct vouch_cluster *cluster,
					   const char *kind, const char *text,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	static const struct vouch_job job = {
		"setting a private node attribute", .work = update_work
	};
	struct update it;

	VOUCH_TRY(
		VOUCH_BUILD(it.name, error, NAME_OPTION, kind, cluster->name));
	VOUCH_TRY(VOUCH_BUILD(it.node, error, "--node=%s", cluster->node));
	VOUCH_TRY(VOUCH_BUILD(it.value, error, "--update=%s", text));
	return vouch__job_run(cluster, &job, &it, NULL, deadline, error);
}

enum vouch_error_code
vouch__pacemaker_disconnection_set(struct vouch_cluster *cluster,
				   struct vouch_deadline deadline,
				   const char *text, struct vouch_error *error)
{
	return attribute_set(cluster, DISCONNECTED, text, deadline, error);
}

enum vouch_error_code
vouch__pacemaker_positions_set(struct vouch_cluster *cluster,
			       struct vouch_deadline deadline, const char *text,
			       struct vouch_error *error)
{
	return attribute_set(cluster, POSITIONS, text, deadline, error);
}

enum vouch_error_code
vouch__pacemaker_journal_set(struct vouch_cluster *cluster,
			     struct vouch_deadline deadline, const char *text,
			     struct vouch_error *error)
{
	return attribute_set(cluster, JOURNAL, text, deadline, error);
}

/* --- reading -------------------------------------------------------------- */

struct query {
	char name[OPTION_SIZE];
	void (*add)(void *list, const char *node, const char *value);
};

/* attrd_updater escapes the quotes within a value since Pacemaker 2.1.8. No
 * value of vouch has a backslash before a quote. */
static void quotes_unescape(char *text)
{
	char *to = text;

	for (; *text; text++)
		if (text[0] != '\\' || text[1] != '"')
			*to++ = *text;
	*to = '\0';
}

/* A deleted attribute has an empty value. */
static void line_parse(const struct query *query, char *line, void *list)
{
	char node[VOUCH_NAME_SIZE], *end = strrchr(line, '"');
	int start = 0;

	_Static_assert(sizeof(node) > 63, "the width of the format");
	if (sscanf(line, "%*s host=\"%63[^\"]\" value=\"%n", node, &start) !=
		    1 ||
	    start == 0 || !end || end <= line + start)
		return;
	*end = '\0';
	quotes_unescape(line + start);
	query->add(list, node, line + start);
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
					       .errors = output,
					       .dies_by = SIGKILL };
	pid_t child;

	return vouch__program_start(&program, &child) == 0 &&
	       vouch__program_await(child) == 0;
}

static enum vouch_error_code query_work(const void *input, void *list,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(line) = NULL;
	const struct query *query = input;
	FILE *lines = fdopen(memfd_create("attributes", MFD_CLOEXEC), "r");
	size_t size = 0;
	int is_read;

	(void)deadline;
	if (!lines)
		return VOUCH_NO_MEMORY(error);
	is_read = query_run(query->name, fileno(lines));
	rewind(lines);
	while (getline(&line, &size, lines) > 0) {
		/* The tool also fails if no node has set the attribute. */
		is_read |= strstr(line, "attribute does not exist") != NULL;
		line_parse(query, line, list);
	}
	is_read = is_read && feof(lines);
	(void)fclose(lines);
	return is_read ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_CLUSTER,
					  "attrd_updater --query %s failed",
					  query->name);
}

static void disconnection_add(void *answer, const char *node, const char *value)
{
	struct vouch_disconnection_list *list = answer;

	if (list->count < VOUCH_NODES_MAX &&
	    VOUCH_FITS(list->by[list->count].node, "%s", node) &&
	    VOUCH_FITS(list->by[list->count].text, "%s", value))
		list->count++;
}

enum vouch_error_code vouch__pacemaker_disconnections(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	struct vouch_disconnection_list *list, struct vouch_error *error)
{
	static const struct vouch_job job = { "reading the disconnections",
					      sizeof(*list),
					      .work = query_work };
	struct query query = { .add = disconnection_add };

	VOUCH_TRY(VOUCH_BUILD(query.name, error, NAME_OPTION, DISCONNECTED,
			      cluster->name));
	return vouch__job_run(cluster, &job, &query, list, deadline, error);
}

/* A truncated text is malformed, and so objects to a promotion. */
static void text_add(void *answer, const char *node, const char *value)
{
	struct vouch_notes_told *list = answer;

	if (list->count == VOUCH_NODES_MAX)
		return;
	VOUCH_PRINT(list->by[list->count].node, "%s", node);
	VOUCH_PRINT(list->by[list->count].text, "%s", value);
	list->count++;
}

static enum vouch_error_code texts_read(struct vouch_cluster *cluster,
					const char *kind,
					struct vouch_deadline deadline,
					struct vouch_notes_told *list,
					struct vouch_error *error)
{
	static const struct vouch_job job = {
		"reading a private node attribute", sizeof(*list),
		.work = query_work
	};
	struct query query = { .add = text_add };

	VOUCH_TRY(VOUCH_BUILD(query.name, error, NAME_OPTION, kind,
			      cluster->name));
	return vouch__job_run(cluster, &job, &query, list, deadline, error);
}

enum vouch_error_code vouch__pacemaker_positions(struct vouch_cluster *cluster,
						 struct vouch_deadline deadline,
						 struct vouch_notes_told *list,
						 struct vouch_error *error)
{
	return texts_read(cluster, POSITIONS, deadline, list, error);
}

enum vouch_error_code vouch__pacemaker_journals(struct vouch_cluster *cluster,
						struct vouch_deadline deadline,
						struct vouch_notes_told *list,
						struct vouch_error *error)
{
	return texts_read(cluster, JOURNAL, deadline, list, error);
}

/* --- an unwritten CIB ----------------------------------------------------- */

#define UNWRITTEN "unwritten"

/* A report names the unwritten version, so the next change of the CIB outdates
 * the report even if that node's agent no longer runs. */
enum vouch_error_code
vouch__pacemaker_unwritten_publish(struct vouch_cluster *cluster,
				   struct vouch_deadline deadline,
				   struct vouch_error *error)
{
	struct vouch_cib_disk disk;

	VOUCH_TRY(vouch__job_run(cluster, &vouch__cib_disk_check, NULL, &disk,
				 deadline, error));
	return attribute_set(cluster, UNWRITTEN,
			     disk.is_written ? "none" : disk.version, deadline,
			     error);
}

enum vouch_error_code vouch__pacemaker_unwritten(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	uint8_t is_unwritten[VOUCH_NODES_MAX], struct vouch_error *error)
{
	static const struct vouch_job job = {
		"reading the reports of unwritten CIBs",
		sizeof(struct vouch_disconnection_list), .work = query_work
	};
	struct query query = { .add = disconnection_add };
	struct vouch_disconnection_list list;
	struct vouch_cib_disk disk;

	VOUCH_TRY(VOUCH_BUILD(query.name, error, NAME_OPTION, UNWRITTEN,
			      cluster->name));
	VOUCH_TRY(vouch__job_run(cluster, &vouch__cib_disk_check, NULL, &disk,
				 deadline, error));
	/* Without the reports, this node's own result still counts. */
	(void)!vouch__job_run(cluster, &job, &query, &list, deadline,
			      VOUCH_IGNORED);
	for (uint32_t i = 0; i < cluster->member_count; i++) {
		VOUCH_EACH (report, list.by, list.count)
			if (strcasecmp(report->node, cluster->members[i]) == 0)
				is_unwritten[i] =
					strcmp(report->text, disk.version) == 0;
		if (strcmp(cluster->members[i], cluster->node) == 0)
			is_unwritten[i] = !disk.is_written;
	}
	return VOUCH_OK;
}
