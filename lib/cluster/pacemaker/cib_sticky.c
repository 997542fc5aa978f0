/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/pacemaker/cib_sticky.h"

#include <string.h>
#include <strings.h>

#include "cluster/pacemaker/cib_configuration.h"
#include "cluster/pacemaker/cib_read.h"
#include "cluster/pacemaker/cib_words.h"
#include "cluster/pacemaker/cib_xml.h"

static int is_text(const xmlNode *element, const char *name, const char *text)
{
	const char *own = vouch__xml_text(element, name);

	return own && text && strcmp(own, text) == 0;
}

/* By itself or in a set; and to anything, which may follow the primary. */
static int is_colocated(const xmlNode *cib, const xmlNode *resource)
{
	const char *id = vouch__xml_text(resource, "id");
	const xmlNode *constraint = vouch__xml_descend(
		cib, "configuration", "constraints", "rsc_colocation", NULL);

	for (; constraint;
	     constraint = vouch__xml_next(constraint, "rsc_colocation")) {
		if (is_text(constraint, "rsc", id) ||
		    vouch__xml_by_id(constraint, "resource_ref", id))
			return 1;
	}
	return 0;
}

static int is_stuck(const xmlNode *cib, const xmlNode *resource)
{
	char number[VOUCH_NAME_SIZE];

	vouch__word_number(number, vouch__resource_setting(
					   cib, resource, "resource-stickiness")
					   .text);
	return strcmp(number, "INFINITY") == 0 &&
	       (is_colocated(cib, resource) ||
		is_colocated(cib, vouch__resource_whole(resource)));
}

static int is_held(const xmlNode *cib, const char *resource)
{
	const xmlNode *other = NULL;

	while ((other = vouch__resource_next(cib, other)) != NULL) {
		if (!is_text(other, "id", resource) && is_stuck(cib, other))
			return 1;
	}
	return 0;
}

static int is_promoted(const xmlNode *cib, const xmlNode *state,
		       const char *resource)
{
	struct vouch_operations newest;

	vouch__cib_operations_read(cib, state, resource, &newest);
	return newest.condition == VOUCH_PRESENT &&
	       (newest.last_result == VOUCH_RESULT_PROMOTED ||
		(newest.last == VOUCH_OP_PROMOTE &&
		 newest.last_result == VOUCH_RESULT_OK));
}

const char *vouch__cib_sticky_primary(const xmlNode *cib, const char *resource,
				      const char *wanted)
{
	const xmlNode *state =
		vouch__xml_descend(cib, "status", "node_state", NULL);

	if (!is_held(cib, resource))
		return NULL;
	for (; state; state = vouch__xml_next(state, "node_state")) {
		const char *name = vouch__xml_text(state, "uname");

		if (name && strcasecmp(name, wanted) != 0 &&
		    is_promoted(cib, state, resource))
			return name;
	}
	return NULL;
}

int vouch__cib_stickiness_read(const xmlNode *cib, const char *resource)
{
	const xmlNode *primitive = vouch__resource_find(cib, resource);
	struct vouch_setting setting;
	int stickiness;

	if (!primitive)
		return 0;
	setting =
		vouch__resource_setting(cib, primitive, "resource-stickiness");
	return setting.found == 1 && !setting.conditional &&
			       vouch__word_score(setting.text, &stickiness)
		       ? stickiness
		       : 0;
}
