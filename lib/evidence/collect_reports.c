/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file puts the reports of standbys that reject queries in place of their
 * responses (records/peers/file_report.h). */

#include "evidence/collection.h"
#include "kernel/parts.h"
#include "records/peers/file_report.h"

static int is_silent(const struct vouch_evidence *evidence, uint8_t node)
{
	return node != evidence->request.candidate &&
	       evidence->nodes[node].probe.condition == VOUCH_ABSENT;
}

void vouch__collect_reports_fetch(struct vouch_collection *collection,
				  struct vouch_notes_told *reports)
{
	const struct vouch_config *config = collection->config;
	const int is_repeated = reports->count > 0;
	struct vouch_error error = { 0 };

	if (collection->context->cluster_ops || !config->report_program[0])
		return;
	reports->count = config->member_count;
	for (uint8_t i = 0; i < config->member_count; i++) {
		const struct vouch_member *member = &config->members[i];
		char *text = reports->by[i].text;

		VOUCH_COPY(reports->by[i].node, member->name);
		if (is_repeated
			    ? text[0] == '\0'
			    : !is_silent(collection->evidence, i) ||
				      collection->context->engine->refusal_observe(
					      config, member,
					      vouch__deadline_within(
						      collection->deadline,
						      config->probe_timeout_ms)) !=
					      VOUCH_REFUSAL_STARTING)
			continue;
		if (vouch__file_report_fetch(config, member,
					     collection->deadline, text,
					     &error) != VOUCH_OK) {
			vouch__collection_say(collection, error.text);
			text[0] = '\0';
		}
	}
}

/* During a start or a stop, the server may not be the one of the report. */
static int is_current(const struct vouch_evidence *evidence, uint8_t node,
		      const struct vouch_file_report *report)
{
	const struct vouch_node *it = &evidence->nodes[node];

	return it->online == VOUCH_YES && it->unclean == VOUCH_NO &&
	       it->operations.in_flight == VOUCH_NO &&
	       report->granted >=
		       vouch__last_epoch(evidence,
					 vouch__newest_epoch(evidence) + 1);
}

/* A node whose server is down still collects evidence for its status. */
static uint32_t own_timeline(const struct vouch_collection *collection)
{
	const struct vouch_evidence *evidence = collection->evidence;
	const struct vouch_probe *own = OWN_PROBE(evidence);

	return own->condition == VOUCH_PRESENT ? own->timeline
					       : evidence->own.mark_timeline;
}

void vouch__collect_reports(struct vouch_collection *collection,
			    const struct vouch_notes_told *attributes,
			    uint64_t order)
{
	const struct vouch_config *config = collection->config;
	struct vouch_evidence *evidence = collection->evidence;

	for (uint8_t i = 0; i < config->member_count; i++) {
		struct vouch_probe *probe = &evidence->nodes[i].probe;
		struct vouch_file_report report;

		collection->context->reported_lsn[i] = 0;
		if (!is_silent(evidence, i))
			continue;
		vouch__file_report_find(attributes, config->members[i].name,
					&report);
		if ((collection->context->cluster_ops &&
		     !is_current(evidence, i, &report)) ||
		    !vouch__file_report_probe(config, &config->members[i],
					      &report, own_timeline(collection),
					      collection->deadline, probe))
			continue;
		probe->order = order;
		collection->context->reported_lsn[i] = report.end_lsn;
	}
}
