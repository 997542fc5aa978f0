/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file queries and compares the members: which one is the primary, which
 * ones have diverged, how far they lag, and why Pacemaker does not act on
 * them.
 */
#include "diagnosis/member_state.h"

#include "common/json.h"
#include "common/log_line.h"
#include "kernel/scratch.h"
#include "records/peers/testimony.h"
#include "standby/rejoin.h"
#include "summary/obstacle_text.h"
#include "summary/phrases.h"

void members_ask(struct vouch_context *context, struct vouch_deadline deadline,
		 struct vouch_probe probes[VOUCH_NODES_MAX])
{
	uint8_t wanted[VOUCH_NODES_MAX];

	memset(wanted, VOUCH_PROBE_BRIEFLY, sizeof(wanted));
	vouch__probe_all(context, wanted, deadline, probes);
}

uint32_t members_primary(const struct vouch_config *config,
			 const struct vouch_probe *probes)
{
	uint32_t count = config->member_count, found = count;

	for (uint32_t i = 0; i < count; i++) {
		if (member_is_writable(&probes[i]) &&
		    (found == count || probes[i].epoch > probes[found].epoch))
			found = i;
	}
	return found;
}

/* Returns the first standby that responds, or the number of members. */
static uint32_t standby_find(const struct vouch_config *config,
			     const struct vouch_probe *probes)
{
	uint32_t i = 0;

	while (i < config->member_count &&
	       (probes[i].condition != VOUCH_PRESENT ||
		probes[i].in_recovery != VOUCH_YES))
		i++;
	return i;
}

enum vouch_error_code members_elsewhere(struct vouch_context *context,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_config *config = context->config;
	const char *own = config->node;
	uint32_t primary, next;

	members_ask(context, deadline, probes);
	primary = members_primary(config, probes);
	next = standby_find(config, probes);
	if (primary < config->member_count &&
	    strcmp(config->members[primary].name, own) != 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s cannot remove itself. Run this "
					"command on the primary, %s",
					own, config->members[primary].name);
	if (next == config->member_count)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"%s cannot remove itself, and no standby is available "
			"to become the primary",
			own);
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s cannot remove itself. Switch over first, and then repeat "
		"this command on the new primary. To switch over, run: vouch "
		"switchover %s",
		own, config->members[next].name);
}

enum vouch_error_code member_node(struct vouch_context *context,
				  struct vouch_deadline deadline,
				  const char *name,
				  struct vouch_cluster_node *found,
				  struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	uint32_t count = VOUCH_NODES_MAX;
	enum vouch_error_code code = VOUCH_MANAGER(
		context, nodes_observe, deadline, nodes, &count, error);

	memset(found, 0, sizeof(*found));
	for (uint32_t i = 0; code == VOUCH_OK && i < count; i++) {
		if (strcmp(nodes[i].name, name) == 0)
			*found = nodes[i];
	}
	return code;
}

int member_is_stopped(const struct vouch_cluster_node *node)
{
	const struct vouch_operations *newest = &node->operations;

	if (node->name[0] == '\0')
		return 1;
	if (node->online == VOUCH_NO)
		return node->unclean == VOUCH_NO;
	if (newest->in_flight == VOUCH_YES)
		return 0;
	return newest->condition == VOUCH_ABSENT ||
	       newest->last == VOUCH_OP_BLANK ||
	       (newest->last == VOUCH_OP_STOP &&
		newest->last_result == VOUCH_RESULT_OK) ||
	       (newest->last == VOUCH_OP_MONITOR &&
		newest->last_result == VOUCH_RESULT_NOT_RUNNING);
}

void members_stopped_inform(struct vouch_context *context,
			    struct vouch_deadline deadline)
{
	const struct vouch_config *config = context->config;
	struct vouch_error error = { 0 };
	struct vouch_cluster_node node;

	for (uint32_t i = 0; context->cluster && i < config->member_count;
	     i++) {
		const char *name = config->members[i].name;

		if (member_node(context, deadline, name, &node, &error) !=
			    VOUCH_OK ||
		    (node.online == VOUCH_YES && member_is_stopped(&node) &&
		     VOUCH_MANAGER(context, probe_request, deadline, name,
				   &error) != VOUCH_OK))
			vouch__log(LOG_WARNING, "%s", error.text);
	}
}

enum vouch_error_code member_unknown(const struct vouch_config *config,
				     const char *typed,
				     struct vouch_error *error)
{
	struct vouch_name_list names = { 0 };
	char text[VOUCH_PHRASE_SIZE];

	for (uint32_t i = 0; i + config->kept_count < config->member_count; i++)
		vouch__name_list_add(&names, config->members[i].name);
	vouch__name_list_join(&names, "and", text);
	return vouch__error_set(
		error, VOUCH_E_ARGUMENT,
		"'%s' is not a member of %s. The members are %s", typed,
		config->name, text);
}

enum vouch_error_code cluster_is_silent(const struct vouch_config *config,
					struct vouch_error *error)
{
	return vouch__error_set(
		error, VOUCH_E_CLUSTER,
		"could not connect to Pacemaker on %s. Run this command as "
		"root, on a node where Pacemaker is running",
		config->node);
}

/* The state is zero if Pacemaker does not report it. */
static void state_read(struct vouch_context *context,
		       struct vouch_deadline deadline,
		       struct vouch_resource_state *state)
{
	if (!context->cluster_ops->resource_observe ||
	    VOUCH_MANAGER(context, resource_observe, deadline, state,
			  VOUCH_IGNORED) != VOUCH_OK)
		memset(state, 0, sizeof(*state));
}

/* Explains why Pacemaker, which is running, leaves the database alone. */
static enum vouch_error_code idle_report(struct vouch_context *context,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);
	const char *name = context->config->name;

	state_read(context, deadline, state);
	if (state->maintenance == VOUCH_YES)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"the cluster is in maintenance mode. To leave "
			"maintenance mode, run: crm_attribute --type "
			"crm_config --name maintenance-mode --delete");
	if (state->unmanaged_at[0] != '\0')
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"the resource %s is unmanaged (is-managed=false). To "
			"let Pacemaker manage it, run: crm_resource --resource "
			"%s --meta --delete-parameter is-managed",
			name, state->unmanaged_at);
	if (state->obstacle.kind != VOUCH_OBSTACLE_NONE)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"Pacemaker is not managing %s: %s. To fix this, run: "
			"%s",
			name,
			vouch__obstacle_describe(&state->obstacle, "").what,
			vouch__obstacle_describe(&state->obstacle, "").type);
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"Pacemaker is not managing %s. To see why, run: vouch doctor",
		name);
}

void member_refusal(struct vouch_context *context,
		    struct vouch_deadline deadline, const char *name,
		    char text[VOUCH_TEXT_SIZE])
{
	static const char first[] = "not promoted: ";
	static const char *const ends[] = { " More: vouch", " Run: vouch",
					    " Type: vouch" };
	VOUCH_LOCAL(struct vouch_resource_state, state);

	state_read(context, deadline, state);
	text[0] = '\0';
	VOUCH_EACH (node, state->nodes, state->count) {
		if (strcmp(node->name, name) == 0 &&
		    strcmp(node->action, "promote") == 0 &&
		    vouch__starts_with(node->reason, first))
			(void)snprintf(text, VOUCH_TEXT_SIZE, "%s",
				       node->reason + strlen(first));
	}
	for (size_t i = 0; i < VOUCH_COUNT(ends); i++) {
		char *end = strstr(text, ends[i]);

		if (end)
			*end = '\0';
	}
	if (text[0] != '\0' && text[strlen(text) - 1] == '.')
		text[strlen(text) - 1] = '\0';
}

/* A node without quorum would not know of a primary in another partition. */
static enum vouch_error_code quorum_lacks(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	struct vouch_name_list away = { 0 };
	char text[VOUCH_PHRASE_SIZE];
	uint32_t count = VOUCH_NODES_MAX;

	if (VOUCH_MANAGER(context, nodes_observe, deadline, nodes, &count,
			  error) != VOUCH_OK)
		count = 0;
	for (uint32_t i = 0; i < count; i++) {
		if (nodes[i].online != VOUCH_YES)
			vouch__name_list_add(&away, nodes[i].name);
	}
	vouch__name_list_join(&away, "and", text);
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s has no quorum%s%s%s. Start more nodes, or use a node that "
		"has quorum",
		context->config->node, away.count ? ": it cannot reach " : "",
		text,
		away.count ? ", where another primary may be running" : "");
}

enum vouch_error_code cluster_is_quorate(struct vouch_context *context,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct vouch_view view = { 0 };

	VOUCH_TRY(VOUCH_MANAGER(context, view_observe, deadline, &view, error));
	return view.quorate != VOUCH_YES
		       ? quorum_lacks(context, deadline, error)
		       : VOUCH_OK;
}

enum vouch_error_code cluster_is_acting(struct vouch_context *context,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	enum vouch_answer managed = VOUCH_UNKNOWN;

	VOUCH_TRY(cluster_is_quorate(context, deadline, error));
	VOUCH_TRY(VOUCH_MANAGER(context, managed_observe, deadline, &managed,
				error));
	return managed != VOUCH_YES ? idle_report(context, deadline, error)
				    : VOUCH_OK;
}

enum vouch_error_code overrides_newest_epoch(struct vouch_context *context,
					     const struct vouch_probe *probes,
					     struct vouch_deadline deadline,
					     uint64_t *newest,
					     struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	enum vouch_error_code code =
		vouch__granted_read(context, deadline, granted, error);

	/* The evidence counts every granted epoch, and an override is compared
	 * with the evidence. */
	*newest = vouch__testified_epoch(context, deadline, granted);
	if (code == VOUCH_OK)
		code = granted->cluster;
	VOUCH_EACH (probe, probes, context->config->member_count) {
		if (probe->condition == VOUCH_PRESENT && probe->epoch > *newest)
			*newest = probe->epoch;
	}
	return code;
}

/* A timeline and its epoch begin together. So two epochs on timelines with the
 * same number prove two different timelines (P6-S2). */
static int is_twin(const struct vouch_probe *it,
		   const struct vouch_probe *primary)
{
	return it->timeline == primary->timeline && it->epoch != 0 &&
	       primary->epoch != 0 && it->epoch_timeline == it->timeline &&
	       primary->epoch_timeline == primary->timeline &&
	       it->epoch != primary->epoch;
}

static uint64_t began_at(const struct vouch_probe *it)
{
	return it->history_count > 0
		       ? it->history[it->history_count - 1].end_lsn
		       : 0;
}

/* A full list lacks the oldest ancestors. Skips those in `history` as well. If
 * the two lists do not overlap, the comparison finds no fork. */
static void older_skip(struct vouch_timelines *history,
		       const struct vouch_timelines *other)
{
	while (other->count >= VOUCH_TIMELINES_LISTED && history->count > 0 &&
	       history->ancestors[0].timeline < other->ancestors[0].timeline) {
		history->ancestors++;
		history->count--;
	}
}

int divergence_find(const struct vouch_probe *probes, uint32_t count,
		    uint32_t i, struct divergence *divergence)
{
	uint32_t from;
	const struct vouch_probe *it = &probes[i];
	struct vouch_timelines own = VOUCH_TIMELINES_OF(it), primary;
	struct vouch_rejoin_plan plan = { .kind = VOUCH_REJOIN_NOT_NEEDED };

	/* A newer timeline than the primary's: then it is the primary that is
	 * in question, and not what is to be thrown away. */
	if (vouch__primaries_find(probes, count, count, &from) != 1 ||
	    from == i || it->condition != VOUCH_PRESENT ||
	    it->system_id != probes[from].system_id ||
	    it->timeline > probes[from].timeline)
		return 0;
	primary = VOUCH_TIMELINES_OF(&probes[from]);
	older_skip(&own, &primary);
	older_skip(&primary, &own);
	vouch__rejoin_compare(&own, vouch__probe_end(it), &primary, &plan);
	if (plan.kind == VOUCH_REJOIN_FORKED)
		*divergence = (struct divergence){ from, plan.fork_lsn };
	else if (is_twin(it, &probes[from]))
		*divergence = (struct divergence){ from, began_at(it) };
	else
		return 0;
	return 1;
}

int divergence_is_reported(const struct vouch_probe *probe,
			   const struct vouch_error *silence)
{
	return probe->condition == VOUCH_ABSENT &&
	       strstr(silence->text, VOUCH_SAYS_CLOSED) != NULL;
}

struct vouch_lag vouch__lag_of(const struct vouch_probe *probes, uint32_t count,
			       uint32_t member)
{
	struct vouch_lag lag = { VOUCH_LAG_UNKNOWN, VOUCH_LAG_UNKNOWN };
	const struct vouch_probe *own = &probes[member], *primary = NULL;
	uint64_t furthest = 0;
	int is_newest = 1;

	if (own->condition != VOUCH_PRESENT)
		return lag;
	VOUCH_EACH (it, probes, count) {
		if (it->condition != VOUCH_PRESENT)
			continue;
		if (it->in_recovery == VOUCH_NO &&
		    (!primary || it->epoch > primary->epoch))
			primary = it;
		is_newest = is_newest && it->timeline <= own->timeline;
		if (it->timeline == own->timeline &&
		    vouch__probe_end(it) > furthest)
			furthest = vouch__probe_end(it);
	}
	if (is_newest)
		lag.not_received = (int64_t)(furthest - vouch__probe_end(own));
	if (primary == own)
		lag.not_replayed = 0;
	else if (primary && own->in_recovery == VOUCH_YES)
		lag.not_replayed = primary->received_lsn > own->replayed_lsn
					   ? (int64_t)(primary->received_lsn -
						       own->replayed_lsn)
					   : 0;
	return lag;
}

struct json_object *vouch__bytes_json(int64_t bytes)
{
	return bytes < 0 ? NULL : json_object_new_int64(bytes);
}

void vouch__lag_put(struct json_object *json, const struct vouch_lag *lag,
		    int64_t lag_bytes)
{
	field_json(json, "lag_bytes", vouch__bytes_json(lag_bytes));
	field_json(json, "not_received_bytes",
		   vouch__bytes_json(lag->not_received));
	field_json(json, "not_replayed_bytes",
		   vouch__bytes_json(lag->not_replayed));
}
