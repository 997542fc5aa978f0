/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file holds the table of findings, and calls its functions for each
 * reader.
 */
#include "diagnosis/findings/findings.h"

#include "kernel/decide.h"
#include "summary/obstacle_text.h"

#define CHECK(name, proof) .check = name, .invariant = proof
#define GROUPED .is_grouped = 1
#define SWITCHOVER .precedes_switchover = 1
#define FIRST_LINE(number, name)                                               \
	.place = IN_FIRST_LINE, .order = number, .situation = name
#define TROUBLE(number, name)                                                  \
	.place = IN_TROUBLES, .order = number, .situation = name
#define TRANSIENT .may_be_transient = 1
#define REMARK .place = IN_REMARKS
#define WARNING .severity = SEVERITY_WARNING
#define NOTICE .severity = SEVERITY_NOTICE

#define WAIT "No action is needed."
#define NO_FENCING "Do not fence any node from here."
#define IF_LOST "If @n @is permanently lost, see: vouch status --lost-majority"
#define ASK_AGAIN "crm_resource --cleanup --resource @r"

const struct finding_row finding_rows[] = {
#define ROW(function, nodes, ...)                                              \
	{ .detect = function, .scope = nodes, __VA_ARGS__ },
#include "diagnosis/findings/finding_rows.h"
#undef ROW
};

const size_t finding_row_count = VOUCH_COUNT(finding_rows);
static const struct finding_row *const rows_end =
	finding_rows + VOUCH_COUNT(finding_rows);

/* The members are the first of the evidence's nodes. */
static int detect(struct detection *it, uint32_t node)
{
	const struct look *snapshot = it->snapshot;
	struct vouch_node_set ignored = { .count = 0 };
	struct vouch_node_set *const about = it->about;
	int result;

	it->facts = &snapshot->scene;
	it->node = (uint8_t)node;
	it->name = node < snapshot->config->member_count
			   ? snapshot->config->members[node].name
			   : snapshot->evidence.nodes[node].name;
	it->about = about ? about : &ignored;
	it->is_omitted = 0;
	it->said = 0;
	result = it->row->detect(it);
	it->about = about;
	return result;
}

/* Returns the number of members if the settings of no primary were read. */
static uint32_t examined_primary(const struct look *snapshot)
{
	uint32_t i = 0;

	while (i < snapshot->config->member_count &&
	       (snapshot->servers[i].condition != VOUCH_PRESENT ||
		snapshot->probes[i].in_recovery != VOUCH_NO))
		i++;
	return i;
}

static int is_in_scope(const struct detection *it, uint32_t i)
{
	const struct look *snapshot = it->snapshot;
	const enum finding_scope scope = it->row->scope;
	const uint32_t members = snapshot->config->member_count;
	const int has_cluster =
		!is_alone(snapshot) && !snapshot->cluster_error[0];
	const struct vouch_cluster_node *node;

	if (snapshot->refusal.code != VOUCH_OK)
		return scope == REFUSAL && i == 0;
	if (i >= (scope >= EACH_NODE ? members : scope == EACH_MONITOR ? 2 : 1))
		return 0;
	switch (scope) {
	case ONCE:
	case EACH_NODE:
		return 1;
	case CLUSTER:
	case EACH_IN_CLUSTER:
		return has_cluster;
	case EACH_FULL_NODE:
		node = cluster_node(snapshot,
				    snapshot->config->members[i].name);
		return has_cluster && node &&
		       node->node_class == VOUCH_CLASS_MEMBER;
	case RESOURCE:
	case EACH_MONITOR:
	case EACH_INSTANCE:
		return has_cluster && is_own_resource(snapshot);
	case RECORDS:
		return !snapshot->records_error.text[0];
	case NEXT_START:
		return !snapshot->start.text[0];
	case EACH_STANDBY:
		return is_standby(snapshot, i);
	case PRIMARY:
		return it->primary < members;
	case EACH_SUCCESSOR:
		return it->primary < members && i != it->primary &&
		       snapshot->servers[i].condition == VOUCH_PRESENT;
	case REFUSAL:
		break;
	}
	return 0;
}

/* Gives each line that the function has begun the outcome of its result. */
static void check(struct detection *it, uint32_t node)
{
	const int result = detect(it, node);
	const int passes =
		result == NOT_FOUND || it->row->severity == SEVERITY_NOTICE;
	const uint32_t count = it->findings->count;

	for (uint32_t i = it->said < count ? count - it->said : 0; i < count;
	     i++) {
		struct doctor_finding *line = &it->findings->list[i];

		line->outcome = result == UNDETERMINED ? DOCTOR_UNKNOWN
				: passes	       ? DOCTOR_WELL
						       : DOCTOR_BAD;
		if (!passes && line->mend[0] == '\0' && it->row->says[1])
			finding_advice(it->row, it->snapshot, it->node,
				       it->row->on || !it->row->command
					       ? WHOLE_ADVICE
					       : COMMAND_ONLY,
				       line->mend);
		line->is_warning = line->outcome != DOCTOR_WELL &&
				   it->row->severity == SEVERITY_WARNING;
		if (line->is_warning)
			line->outcome = DOCTOR_WELL;
		else if (line->outcome == DOCTOR_WELL)
			line->mend[0] = '\0';
	}
}

void vouch__doctor_examine(const struct look *snapshot,
			   struct doctor_findings *findings)
{
	struct detection it = { .snapshot = snapshot,
				.primary = examined_primary(snapshot),
				.findings = findings };

	findings->count = 0;
	VOUCH_EACH (first, finding_rows, finding_row_count) {
		if (!first->check || first->is_grouped)
			continue;
		for (uint32_t i = 0; i < VOUCH_NODES_MAX; i++) {
			it.row = first;
			do {
				if (is_in_scope(&it, i))
					check(&it, i);
			} while (++it.row < rows_end && it.row->is_grouped);
		}
	}
}

void doctor_successor_examine(const struct look *snapshot, uint32_t primary,
			      uint32_t i, struct doctor_findings *findings)
{
	struct detection it = { .snapshot = snapshot,
				.primary = primary,
				.findings = findings };

	VOUCH_EACH (row, finding_rows, finding_row_count) {
		it.row = row;
		if (row->precedes_switchover)
			check(&it, i);
	}
}

int finding_is_shown(const struct finding_row *row, const struct look *snapshot,
		     struct vouch_node_set *about)
{
	struct detection it = { .row = row,
				.snapshot = snapshot,
				.about = about };

	about->count = 0;
	if (row->scope < EACH_NODE)
		return detect(&it, 0) != NOT_FOUND && !it.is_omitted;
	for (uint8_t i = 0; i < snapshot->evidence.node_count; i++) {
		if (detect(&it, i) != NOT_FOUND && !it.is_omitted)
			about->nodes[about->count++] = i;
	}
	return about->count > 0;
}

const struct finding_row *finding_next(const struct look *snapshot,
				       enum finding_place place, int after,
				       struct vouch_node_set *about)
{
	for (;;) {
		const struct finding_row *next = NULL;

		VOUCH_EACH (row, finding_rows, finding_row_count) {
			if (row->place == place && row->order > after &&
			    (!next || row->order < next->order))
				next = row;
		}
		if (!next || finding_is_shown(next, snapshot, about))
			return next;
		after = next->order;
	}
}

const struct finding_row *finding_row_of(finding_detect *function)
{
	const struct finding_row *row = finding_rows;

	while (row + 1 < rows_end && row->detect != function)
		row++;
	return row;
}

void findings_remark(const struct look *snapshot, struct vouch_summary *summary)
{
	struct detection it = { .snapshot = snapshot, .remarks = summary };

	VOUCH_EACH (row, finding_rows, finding_row_count) {
		const uint32_t count = row->scope < EACH_NODE
					       ? 1
					       : snapshot->config->member_count;

		it.row = row;
		for (uint32_t i = 0; row->place == IN_REMARKS && i < count; i++)
			(void)detect(&it, i);
	}
}

int finding_is_local(const struct finding_row *row, const struct look *snapshot,
		     char *reason)
{
	struct detection it = { .row = row,
				.snapshot = snapshot,
				.reason = reason };

	return detect(&it, snapshot->here) == FOUND;
}

/* --- what the rows' functions share --------------------------------------- */

/*
 * This part keeps the texts of a finding, and answers the questions that
 * several functions of the table have.
 */

void say(struct detection *it, const char *format, ...)
{
	struct doctor_findings *findings = it->findings;
	struct doctor_finding *line;
	va_list values;

	it->said++;
	if (!findings)
		return;
	if (findings->count < DOCTOR_FINDINGS_MAX)
		findings->count++;
	line = &findings->list[findings->count - 1];
	line->id = it->row->check;
	line->invariant = it->row->invariant;
	line->mend[0] = '\0';
	va_start(values, format);
	(void)vsnprintf(line->text, sizeof(line->text), format, values);
	va_end(values);
}

void fix(struct detection *it, const char *format, ...)
{
	static const char too_long[] = "The fix is too long to print.";
	char *text, *at, before[DOCTOR_TEXT_SIZE];
	va_list values;
	int length;

	if (!it->findings || it->said == 0)
		return;
	text = it->findings->list[it->findings->count - 1].mend;
	va_start(values, format);
	length = vsnprintf(text, DOCTOR_TEXT_SIZE, format, values);
	va_end(values);
	/* PostgreSQL has no role for root. */
	if (length > 0 && !it->facts->lacks_root &&
	    ((at = strstr(text, ": psql ")) ||
	     (at = strstr(text, ": reindexdb ")))) {
		VOUCH_PRINT(before, "%s", text);
		length = snprintf(text, DOCTOR_TEXT_SIZE,
				  "%.*s: runuser -u %s --%s", (int)(at - text),
				  before, it->snapshot->config->system_user,
				  &before[at - text + 1]);
	}
	/* Nobody must paste half of a command. */
	if (length < 0 || length >= DOCTOR_TEXT_SIZE)
		memcpy(text, too_long, sizeof(too_long));
}

void health_reason(struct detection *it, const char *format, ...)
{
	va_list values;

	if (!it->reason)
		return;
	va_start(values, format);
	(void)vsnprintf(it->reason, VOUCH_TEXT_SIZE, format, values);
	va_end(values);
}

int obstacle_report(struct detection *it, const char *consequence,
		    const struct vouch_obstacle *obstacle, const char *node)
{
	const struct vouch_obstacle_description words =
		vouch__obstacle_describe(obstacle, node);

	say(it, "%s%s: %s", consequence, node, words.what);
	fix(it, "%s", words.type);
	return FOUND;
}

int unless_command_runs(struct detection *it)
{
	const uint8_t busy = vouch__facts_busy_node(it->facts, it->node);
	const char *node = vouch__facts_name(it->facts, busy);

	if (busy != VOUCH_NO_NODE)
		fix(it, VOUCH_WAIT_FOR_COMMAND, it->facts->command[busy], node,
		    node);
	return FOUND;
}

int is_alone(const struct look *snapshot)
{
	return strcmp(snapshot->config->manager, "none") == 0;
}

int is_own_resource(const struct look *snapshot)
{
	return snapshot->setup.condition == VOUCH_PRESENT &&
	       !vouch__facts_lacks_resource(&snapshot->scene) &&
	       (strcmp(snapshot->setup.agent, POSTGRESQL_AGENT) == 0 ||
		strcmp(snapshot->setup.agent, GUARD_AGENT) == 0);
}

int is_manager_idle(const struct look *snapshot)
{
	int idle = snapshot->resource.maintenance == VOUCH_YES ||
		   vouch__obstacle_suspends(&snapshot->resource.obstacle);

	for (uint32_t i = 0; i < snapshot->config->member_count; i++)
		idle |= node_state(snapshot, snapshot->config->members[i].name)
				->obstacle.kind ==
			VOUCH_OBSTACLE_NODE_MAINTENANCE;
	return idle;
}

int is_standby(const struct look *snapshot, uint32_t member)
{
	return vouch__probe_is_standby(&snapshot->probes[member]);
}

const struct vouch_view *cluster_view(const struct look *snapshot)
{
	return snapshot->is_evidence_known ? &snapshot->evidence.after
					   : &snapshot->view;
}

const struct vouch_cluster_node *cluster_node(const struct look *snapshot,
					      const char *name)
{
	for (uint32_t i = 0; i < snapshot->node_count; i++) {
		if (strcmp(snapshot->nodes[i].name, name) == 0)
			return &snapshot->nodes[i];
	}
	return NULL;
}

const struct vouch_node_state *node_state(const struct look *snapshot,
					  const char *name)
{
	return vouch__resource_node(&snapshot->resource, name);
}

void unreached_nodes(struct detection *it)
{
	const struct vouch_evidence *evidence = &it->snapshot->evidence;

	/* Without quorum, the CIB may still show a departed node as online. */
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		if (i != it->facts->here &&
		    (evidence->nodes[i].online != VOUCH_YES ||
		     !vouch__is_member(&evidence->after,
				       evidence->nodes[i].cluster_id)))
			it->about->nodes[it->about->count++] = i;
	}
}

/* The evidence has the newest grant, which this node's journal may lack. A
 * grant to the other site has no contract. */
int synchronous_standbys(const struct look *snapshot)
{
	const uint8_t last = vouch__facts_last_primary(&snapshot->scene);

	if (last == VOUCH_NO_NODE ||
	    vouch__starts_with(vouch__facts_name(&snapshot->scene, last),
			       VOUCH_SITE_HOLDER))
		return snapshot->k;
	return (int)vouch__facts_confirmations(&snapshot->scene);
}

int is_asynchronous(const struct look *snapshot)
{
	return snapshot->evidence.node_count > 1 &&
	       vouch__facts_last_primary(&snapshot->scene) != VOUCH_NO_NODE &&
	       synchronous_standbys(snapshot) == 0;
}

int awaits_setup(const struct look *snapshot, const char *name)
{
	return snapshot->resource.is_waiting ||
	       node_state(snapshot, name)->is_unjoined;
}

void setup_advise(struct detection *it)
{
	const uint8_t last = vouch__facts_last_primary(it->facts);

	if (!awaits_setup(it->snapshot, it->name) || last == VOUCH_NO_NODE)
		return;
	fix(it, "On %s, run: vouch %s%s --name=%s", it->name,
	    last == it->node ? "setup" : "join ",
	    last == it->node ? "" : it->facts->evidence->nodes[last].name,
	    it->snapshot->config->name);
}
