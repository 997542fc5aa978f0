/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One finding for each writer whose commits do not wait for a standby. */
#include <string.h>

#include "agents/cli/doctor/say.h"

#define CHECK "asynchronous-writers"

enum { SHOWN_MAX = 50, FIX_MAX = DOCTOR_TEXT_SIZE - 1 };

static void writer_say(struct doctor_examination *it,
		       struct json_object *writer)
{
	const char *name =
		json_object_get_string(json_object_object_get(writer, "name"));
	const char *fix =
		json_object_get_string(json_object_object_get(writer, "fix"));

	doctor_mend(
		doctor_say(it, CHECK, "P6-S1", DOCTOR_BAD,
			   "%.800s does not wait for a standby, so a "
			   "failover can lose its commits. To fix that, run "
			   "on the primary:",
			   name),
		"%s", strlen(fix) <= FIX_MAX ? fix : "vouch status");
}

void doctor_writers_examine(struct doctor_examination *it)
{
	const struct vouch_writers *writers = &it->facts->writers;
	struct json_object *list = vouch__writers_at(writers, NULL);
	const size_t count = list ? json_object_array_length(list) : 0;

	for (size_t i = 0; i < count && i < SHOWN_MAX; i++)
		writer_say(it, json_object_array_get_idx(list, i));
	json_object_put(list);
	if (count > SHOWN_MAX)
		doctor_mend(doctor_say(it, CHECK, "P6-S1", DOCTOR_BAD,
				       "%zu more writers do not wait for a "
				       "standby. To list them, run:",
				       count - SHOWN_MAX),
			    "vouch status");
	if (count == 0 && vouch__writers_are_complete(writers, NULL))
		(void)doctor_say(it, CHECK, "P6-S1", DOCTOR_WELL,
				 "no role, database, subscription or function "
				 "lowers synchronous_commit");
	/* A server that does not answer has a finding of its own. */
	if (writers->error.code != VOUCH_OK &&
	    writers->error.code != VOUCH_E_STATE)
		doctor_mend(
			doctor_say(it, CHECK, "P6-S1", DOCTOR_UNKNOWN,
				   "could not check for writers that do not "
				   "wait for a standby: %s",
				   writers->error.text),
			"vouch doctor --timeout=300");
}
