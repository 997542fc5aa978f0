/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file sets and reads the private node attributes: a standby's
 * disconnection from a lost primary, the recorded WAL positions, the grants on
 * disk, and the readiness. They are not written to the CIB. A change of the CIB
 * would abort a failover's transition, and the DC may sleep for a second before
 * it computes the next.
 */
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/cluster_job.h"
#include "cluster/pacemaker/pacemaker_ops.h"

#define NAME_FORMAT "vouch-%s-%s"

enum { ATTRIBUTE_SIZE = 2 * VOUCH_NAME_SIZE };

/* --- setting -------------------------------------------------------------- */

struct update {
	char name[ATTRIBUTE_SIZE], node[VOUCH_NAME_SIZE];
	char value[VOUCH_NOTES_SIZE];
};

static enum vouch_error_code update_work(const void *input, void *output,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct update *it = input;
	const char *const fields[] = {
		"t",	     "attrd",		"task",
		"update",    "attr_name",	it->name,
		"attr_host", it->node,		"attr_value",
		it->value,   "attr_is_private", "1",
		NULL
	};
	VOUCH_CIB_COPY(reply);

	(void)output;
	return vouch__attrd_request(fields, deadline, &reply, error);
}

enum vouch_error_code
vouch__pacemaker_report_set(struct vouch_cluster *cluster,
			    struct vouch_deadline deadline, const char *kind,
			    const char *text, struct vouch_error *error)
{
	struct update it = { 0 };
	const struct vouch_stay_work work = {
		update_work, "setting a private node attribute", &it,
		sizeof(it), 0
	};

	VOUCH_TRY(
		VOUCH_BUILD(it.name, error, NAME_FORMAT, kind, cluster->name));
	VOUCH_TRY(VOUCH_BUILD(it.node, error, "%s", cluster->node));
	VOUCH_TRY(VOUCH_BUILD(it.value, error, "%s", text));
	return vouch__stay_run(cluster, &work, NULL, deadline, error);
}

/* --- reading -------------------------------------------------------------- */

struct query {
	void (*add)(void *list, const char *node, const char *value);
	char name[ATTRIBUTE_SIZE];
};

/* The daemon refuses a request with a reply of another type. A deleted
 * attribute has no value. */
static enum vouch_error_code query_work(const void *input, void *list,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const struct query *query = input;
	const char *const fields[] = { "t",	"attrd",     "task",
				       "query", "attr_name", query->name,
				       NULL };
	VOUCH_CIB_COPY(reply);
	int is_read;

	VOUCH_TRY(vouch__attrd_request(fields, deadline, &reply, error));
	is_read = vouch__text_equals(vouch__xml_text(reply, "t"), "attrd");
	VOUCH_EACH_CHILD (entry, reply, NULL) {
		const char *node = vouch__xml_text(entry, "attr_host");
		const char *value = vouch__xml_text(entry, "attr_value");

		if (!node ||
		    (!value && xmlHasProp(entry, BAD_CAST "attr_value")))
			is_read = 0;
		else if (value && value[0])
			query->add(list, node, value);
	}
	return is_read ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_CLUSTER,
					  "Pacemaker's attribute manager sent "
					  "an unexpected reply for %s",
					  query->name);
}

/* The list is zero after an error. */
static enum vouch_error_code
attribute_query(struct vouch_cluster *cluster, const char *kind,
		struct query query, void *list, size_t size,
		struct vouch_deadline deadline, struct vouch_error *error)
{
	const struct vouch_stay_work work = {
		query_work, "reading a private node attribute", &query,
		sizeof(query), size
	};

	memset(list, 0, size);
	VOUCH_TRY(VOUCH_BUILD(query.name, error, NAME_FORMAT, kind,
			      cluster->name));
	return vouch__stay_run(cluster, &work, list, deadline, error);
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
	return attribute_query(cluster, VOUCH_DISCONNECTED,
			       (struct query){ .add = disconnection_add }, list,
			       sizeof(*list), deadline, error);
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

enum vouch_error_code vouch__pacemaker_reports(struct vouch_cluster *cluster,
					       struct vouch_deadline deadline,
					       const char *kind,
					       struct vouch_notes_told *list,
					       struct vouch_error *error)
{
	return attribute_query(cluster, kind, (struct query){ .add = text_add },
			       list, sizeof(*list), deadline, error);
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
	return vouch__pacemaker_report_set(
		cluster, deadline, UNWRITTEN,
		disk.is_written ? "none" : disk.version, error);
}

enum vouch_error_code vouch__pacemaker_unwritten(
	struct vouch_cluster *cluster, struct vouch_deadline deadline,
	uint8_t is_unwritten[VOUCH_NODES_MAX], struct vouch_error *error)
{
	struct vouch_disconnection_list list;
	struct vouch_cib_disk disk;

	VOUCH_TRY(vouch__job_run(cluster, &vouch__cib_disk_check, NULL, &disk,
				 deadline, error));
	/* Without the reports, this node's own result still counts. */
	(void)!attribute_query(cluster, UNWRITTEN,
			       (struct query){ .add = disconnection_add },
			       &list, sizeof(list), deadline, VOUCH_IGNORED);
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
