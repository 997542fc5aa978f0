/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file waits for a change of the CIB that concerns this database. The
 * worker that stays keeps its subscription, so no change is missed between two
 * calls.
 */
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/ipc/worker.h"
#include "cluster/pacemaker/records/cib_records.h"

enum { MARGIN_MS = 5000 };

struct change_wait {
	char grant_id[2 * VOUCH_NAME_SIZE]; /* without the epoch */
	struct vouch_deadline until;
};

static int has_text(const xmlNode *element, const char *name, const char *text)
{
	const char *value = vouch__xml_text(element, name);

	return value && strstr(value, text);
}

static unsigned int changes_find(const xmlNode *message, const char *grant_id)
{
	unsigned int changes = 0;

	for (const xmlNode *it = message; it;
	     it = vouch__xml_walk(message, it)) {
		if (has_text(it, "id", grant_id) ||
		    has_text(it, "path", grant_id))
			changes |= VOUCH_CHANGE_GRANTS;
		else if (has_text(it, "path", "/configuration/resources") &&
			 has_text(it, "operation", "delete"))
			changes |= VOUCH_CHANGE_DELETION;
	}
	return changes;
}

static enum vouch_error_code change_work(const void *input, void *changes,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	const struct change_wait *wait = input;
	struct vouch_cib_link *link;

	VOUCH_TRY(vouch__cib_connect(0, deadline, &link, error));
	return vouch__cib_changes_await(link, changes_find, wait->grant_id,
					wait->until, changes, error);
}

enum vouch_error_code
vouch__pacemaker_change_await(struct vouch_cluster *cluster,
			      struct vouch_deadline deadline,
			      unsigned int *changes, struct vouch_error *error)
{
	struct change_wait wait = { .until = deadline };
	const struct vouch_stay_work work = {
		.work = change_work,
		.what = "waiting for a change of the CIB",
		.input = &wait,
		.input_size = sizeof(wait),
		.size = sizeof(*changes),
	};

	VOUCH_TRY(VOUCH_BUILD(wait.grant_id, error,
			      "vouch-%s-" VOUCH_STEM_GRANT, cluster->name));
	return vouch__stay_run(
		cluster, &work, changes,
		vouch__deadline_in(vouch__deadline_left_ms(deadline) +
				   MARGIN_MS),
		error);
}
