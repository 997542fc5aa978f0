/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* These functions report a data directory that lacks files (rule 697). */
#include "diagnosis/findings/detection.h"

static const char no_source[] =
	"Every node lacks data files. Mount the missing disks, or see \"A node "
	"lacks data files\" in the manual.";

static int all_are_incomplete(const struct look *snapshot)
{
	for (uint8_t i = 0; i < snapshot->config->member_count; i++)
		if (snapshot->scene.reports[i].missing.place[0] == '\0')
			return 0;
	return 1;
}

/* A re-clone needs another node as the primary. */
static void advice_make(const struct look *snapshot, uint8_t node,
			char first[VOUCH_TEXT_SIZE], char then[VOUCH_TEXT_SIZE])
{
	const struct vouch_facts *facts = &snapshot->scene;
	const char *name = snapshot->config->members[node].name;
	const uint8_t primary = vouch__facts_primary(facts);
	char command[VOUCH_TEXT_SIZE];

	first[0] = '\0';
	restart_advise(snapshot, node, command);
	if (primary == node)
		(void)snprintf(first, VOUCH_TEXT_SIZE,
			       "Make another node the primary with 'vouch %s'",
			       is_alone(snapshot) ? "promote" : "switchover");
	else if (facts->reports[node].missing.may_return)
		vouch__append(first, VOUCH_TEXT_SIZE, "",
			      "If the disk of %.100s is not mounted on %s, "
			      "mount it, and run there '%s'",
			      facts->reports[node].missing.place, name,
			      command);
	(void)snprintf(then, VOUCH_TEXT_SIZE, "%s %s%s, run there:",
		       primary == node ? "Then, to re-clone"
		       : first[0]      ? "Otherwise, to re-clone"
				       : "To re-clone",
		       name,
		       primary == VOUCH_NO_NODE
			       ? " once another node is the primary"
			       : "");
}

static const char *rejoin_command(const struct look *snapshot)
{
	return is_alone(snapshot) ? "vouch stop && vouch rejoin && vouch start"
				  : "vouch rejoin";
}

int detect_missing_data(struct detection *it)
{
	const char *place = it->facts->reports[it->node].missing.place;
	char first[VOUCH_TEXT_SIZE], then[VOUCH_TEXT_SIZE];

	if (place[0] == '\0')
		return NOT_FOUND;
	advice_make(it->snapshot, it->node, first, then);
	say(it, "%s is not eligible for promotion: files are missing in %s",
	    it->name, place);
	if (all_are_incomplete(it->snapshot))
		fix(it, "%s", no_source);
	else
		fix(it, "%s%s%s %s", first, first[0] ? ". " : "", then,
		    rejoin_command(it->snapshot));
	return FOUND;
}

/* Another finding may come first in `vouch status`. */
int detect_missing_place(struct detection *it)
{
	const char *place = it->facts->reports[it->node].missing.place;
	char text[DOCTOR_TEXT_SIZE];

	if (place[0] == '\0')
		return NOT_FOUND;
	VOUCH_PRINT(text, "on %s, files are missing in %s.", it->name, place);
	remark(it, text);
	return FOUND;
}

void data_advise(const struct look *snapshot, const char *from,
		 struct vouch_summary *summary)
{
	char first[VOUCH_TEXT_SIZE], then[VOUCH_TEXT_SIZE];

	if (all_are_incomplete(snapshot)) {
		vouch__summary_say(summary, from, "%s", no_source);
		return;
	}
	for (uint8_t i = 0; i < snapshot->config->member_count; i++) {
		if (snapshot->scene.reports[i].missing.place[0] == '\0')
			continue;
		advice_make(snapshot, i, first, then);
		if (first[0])
			vouch__summary_say(summary, from, "%s.", first);
		vouch__summary_say(summary, from, "%s", then);
		vouch__summary_type(summary, snapshot->config->members[i].name,
				    "%s", rejoin_command(snapshot));
		return;
	}
}
