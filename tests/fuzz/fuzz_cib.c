/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The input is a CIB, which every reader then reads. libxml2 repairs what it
 * can, so that damaged XML reaches the readers too. Grants ascend, and no
 * reader changes the digest (P6-A1). */
#include "tests/fuzz/fuzz_parser.h"

#include <libxml/parser.h>

#include "cluster/pacemaker/admin/pacemaker_admin.h"
#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/fencing/fencer.h"
#include "cluster/pacemaker/placement/placement.h"
#include "cluster/pacemaker/records/cib_records.h"

#define NAME "pgsql"

static const char members[][VOUCH_NAME_SIZE] = { "n1", "n2", "n3" };

static void records_read(const xmlNode *cib)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	VOUCH_LOCAL(struct vouch_word_list, overrides);
	struct vouch_error error = { 0 };
	struct vouch_generation generation;
	struct vouch_cluster_seal seal;
	char text[VOUCH_RECORD_SIZE];
	uint32_t count;

	if (accepted(vouch__cib_grants_read(cib, NAME, grants, &count, &error),
		     &error))
		for (uint32_t i = 0; i < count; i++)
			must(grants[i].epoch >
			     (i > 0 ? grants[i - 1].epoch : 0));
	if (accepted(vouch__cib_seal_read(cib, NAME, &seal, &error), &error))
		must(vouch__seal_encode(&seal, text, &error) == VOUCH_OK);
	(void)accepted(vouch__cib_words_read(cib, NAME, members,
					     VOUCH_COUNT(members), overrides,
					     &error),
		       &error);
	vouch__cib_generation_read(cib, NAME, &generation);
	(void)vouch__generation_write(&generation, NAME, 9, text);
}

static void cluster_read(const xmlNode *cib)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	VOUCH_LOCAL(struct vouch_fence_devices, devices);
	VOUCH_LOCAL(struct vouch_notes_told, notes);
	struct vouch_error error = { 0 };
	struct vouch_view view = { 0 };
	uint32_t count;

	(void)accepted(vouch__cib_view_read(cib, &view, &error), &error);
	must(view.quorate != VOUCH_YES); /* only Corosync reports quorum */
	(void)accepted(vouch__cib_nodes_read(cib, NAME, nodes, &count, &error),
		       &error);
	vouch__cib_notes_read(cib, NAME, notes);
	vouch__cib_devices_read(cib, devices);
	(void)vouch__cib_timer_read(cib, devices);
}

static void resource_read(const xmlNode *cib)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);
	VOUCH_LOCAL(struct vouch_recovery, recovery);
	VOUCH_LOCAL(struct vouch_removal, removal);
	VOUCH_LOCAL(struct vouch_setup, setup);
	int score;

	vouch__cib_resource_read(cib, NAME, state);
	vouch__cib_recovery_read(cib, NAME, recovery);
	vouch__cib_removal_read(cib, NAME, removal);
	vouch__cib_setup_read(cib, NAME, setup);
	(void)vouch__cib_setup_mark(cib, NAME, "n1");
	(void)vouch__cib_score_read(cib, NAME, "n2", &score);
	(void)vouch__cib_sticky_primary(cib, NAME, "n1");
	(void)vouch__cib_stickiness_read(cib, NAME);
	free(vouch__cib_chosen(cib, NAME, vouch__cib_goes_with_resource));
	free(vouch__cib_chosen(cib, NAME, vouch__cib_goes_with_records));
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	xmlDoc *document = xmlReadMemory(
		(const char *)data, (int)size, NULL, "UTF-8",
		XML_PARSE_RECOVER | XML_PARSE_NONET | XML_PARSE_NODICT |
			XML_PARSE_NOERROR | XML_PARSE_NOWARNING);
	xmlNode *cib = xmlDocGetRootElement(document);
	uint64_t digest;

	if (cib) {
		vouch__cib_members_are(members, VOUCH_COUNT(members));
		vouch__cib_names_settle(cib);
		digest = vouch__cib_digest(cib, NAME);
		records_read(cib);
		cluster_read(cib);
		resource_read(cib);
		must(digest != 0 && digest == vouch__cib_digest(cib, NAME));
	}
	xmlFreeDoc(document);
	return 0;
}
