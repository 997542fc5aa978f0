/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a node with an earlier release does, or has left behind. */
#include "authority/receipts.h"
#include "exceptions.h"
#include "invariants/truth.h"
#include "model.h"
#include "pacemaker/daemons.h"
#include "resource/machine/run.h"
#include "storage/record_line.h"

/* These members store no grant in time, and wait for no majority. An epoch can
 * then be reused, as after a grant without a majority. */
unsigned storing_none;

SIM_REPLACE(void, agent_grant_watch_keep)(struct agent_run *run)
{
	if (!(storing_none & NODE(sim_here())))
		__real_agent_grant_watch_keep(run);
}

SIM_REPLACE(enum vouch_error_code, vouch__majority_await)
(struct vouch_context *context, const struct vouch_majority_facts *decided,
 const struct vouch_cluster_grant *grant, struct vouch_deadline deadline,
 struct vouch_error *error)
{
	if (storing_none & NODE(sim_here()))
		return VOUCH_OK;
	return __real_vouch__majority_await(context, decided, grant, deadline,
					    error);
}

static int grant_watch_remove(struct sim_target target)
{
	storing_none |= NODE(target.node);
	sim_file_remove(target.node,
			VOUCH_STATEDIR "/" SIM_RESOURCE "/grant-lock");
	return 1;
}

static void history_fields_remove(struct json_object *json)
{
	if (!json_object_is_type(json, json_type_object))
		return;
	json_object_object_foreach(json, key, value)
	{
		if (vouch__starts_with(key, "history"))
			json_object_object_del(json, key);
		else
			history_fields_remove(value);
	}
}

/* An earlier release wrote its grants without the id of their history. */
static int history_ids_remove(struct sim_target target)
{
	static const char path[] = VOUCH_STATEDIR "/" SIM_RESOURCE "/journal";
	VOUCH_OWNED_TEXT(journal) = NULL;
	size_t size;
	FILE *out = open_memstream(&journal, &size);

	for (const char *at = sim_file_read(target.node, path); at && *at;
	     at = strchr(at, '\n') + 1) {
		VOUCH_OWNED_JSON(record) = line_parse(at);
		VOUCH_OWNED_TEXT(line) = NULL;
		char label[VOUCH_LINE_LABEL_SIZE];
		size_t length;

		history_fields_remove(record);
		if (sscanf(at, "%*s %63s", label) == 1 &&
		    vouch__line_encode(label, record, &line, &length, NULL) ==
			    VOUCH_OK)
			(void)fputs(line, out);
	}
	(void)fclose(out);
	invariants_file_damage(target.node);
	sim_file_write(target.node, path, journal);
	return 1;
}

static const struct sim_event events[] = {
	{ "journal-without-ids", 0, history_ids_remove, NULL, 1 },
	{ "stores-no-grants", 0, grant_watch_remove, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_releases = { .events = events };
