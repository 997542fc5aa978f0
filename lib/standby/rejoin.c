/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "standby/rejoin.h"

#include "common/json.h"
#include "storage/state_file.h"

uint32_t vouch__primaries_find(const struct vouch_probe *probes, uint32_t count,
			       uint32_t but, uint32_t *primary)
{
	uint32_t found = 0;

	for (uint32_t i = 0; i < count; i++) {
		if (i == but || probes[i].condition != VOUCH_PRESENT ||
		    probes[i].in_recovery != VOUCH_NO)
			continue;
		*primary = i;
		found++;
	}
	return found;
}

/* A server that responds is consistent. */
const struct vouch_member *
vouch__complete_standby(const struct vouch_config *config,
			const struct vouch_probe *probes,
			const struct vouch_probe *primary, uint64_t lsn)
{
	const struct vouch_member *best = NULL;

	VOUCH_EACH (member, config->members, config->member_count) {
		const struct vouch_probe *probe =
			&probes[member - config->members];

		if (strcmp(member->name, config->node) != 0 &&
		    vouch__probe_is_standby(probe) &&
		    probe->checksums_clean == VOUCH_YES &&
		    probe->system_id == primary->system_id &&
		    probe->timeline == primary->timeline &&
		    probe->epoch == primary->epoch &&
		    probe->replayed_lsn >= lsn) {
			best = member;
			lsn = probe->replayed_lsn;
		}
	}
	return best;
}

void vouch__clone_describe(int restores, const char *standby,
			   const char *primary, char text[VOUCH_TEXT_SIZE])
{
	(void)snprintf(text, VOUCH_TEXT_SIZE, "%sa base backup from %s%s%s",
		       restores ? "a backup from clone_command or, if that fails, " : "",
		       standby ? standby : "", standby ? " or else from " : "", primary);
}

/* The one member that takes writes. */
static enum vouch_error_code
primary_find(const struct vouch_rejoin_facts *facts, uint32_t *primary,
	     struct vouch_error *error)
{
	const struct vouch_config *config = facts->config;
	const struct vouch_member *own =
		vouch__config_member(config, config->node);
	uint32_t found = vouch__primaries_find(
		facts->probes, config->member_count,
		own ? (uint32_t)(own - config->members) : config->member_count,
		primary);

	if (found == 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"no other member responds as the "
					"primary, so %s may have data that no "
					"other node has (P6-S1). To see why, "
					"run: vouch status",
					config->node);
	if (found > 1)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%u members respond as the primary "
					"(P6-A1). Stop all but the correct "
					"primary. To identify it, run: vouch "
					"status",
					found);
	return VOUCH_OK;
}

/* A primary that vouch's records make one, and newer than anything that this
 * node was given or has seen. */
static enum vouch_error_code
primary_check(const struct vouch_rejoin_facts *facts, uint32_t primary,
	      struct vouch_error *error)
{
	const struct vouch_probe *probe = &facts->probes[primary];
	const char *name = facts->config->members[primary].name;

	if (probe->epoch == 0 || probe->incarnation[0] == '\0' ||
	    probe->timeline == 0 || probe->system_id == 0 ||
	    probe->epoch_timeline != probe->timeline)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s accepts writes, but no record "
					"shows that vouch promoted it (P6-A3). "
					"For details, run: vouch status",
					name);
	if (probe->epoch < facts->newest_epoch)
		return vouch__error_set(error, VOUCH_E_STATE,
					"another node was promoted after %s "
					"(P6-A1). To see which node, run: "
					"vouch status",
					name);
	if (facts->marker_epoch >= probe->epoch)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s was promoted after %s, so its data "
					"must not be discarded (P6-A1). For "
					"details, run: vouch status",
					facts->config->node, name);
	return VOUCH_OK;
}

/* Whoever may be the last primary gives nothing up. */
static enum vouch_error_code
authority_check(const struct vouch_rejoin_facts *facts,
		struct vouch_error *error)
{
	const char *node = facts->config->node;

	if (facts->state == VOUCH_RUN_WRITABLE)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server on %s accepts writes, and "
					"only a standby can rejoin (P6-A1). To "
					"see which node is the primary, run: "
					"vouch status",
					node);
	if (facts->marker_unclear)
		return vouch__error_set(error, VOUCH_E_STATE,
					"could not read the marker file of %s, "
					"so that node may have been the last "
					"primary (P6-A1). For details, run: "
					"vouch doctor",
					node);
	return VOUCH_OK;
}

/* Only once another node is known to be the primary: it is told how to stop
 * this server. */
static enum vouch_error_code
stopped_check(const struct vouch_rejoin_facts *facts, struct vouch_error *error)
{
	const char *node = facts->config->node;

	if (facts->state == VOUCH_RUN_STOPPED ||
	    facts->state == VOUCH_RUN_CRASHED)
		return VOUCH_OK;
	if (strcmp(facts->config->manager, "none") == 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server on %s may be running "
					"(P6-A1). To stop it first, run on %s: "
					"vouch stop",
					node, node);
	if (facts->state == VOUCH_RUN_STANDBY)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server on %s is a standby that "
					"accepts read-only queries (P6-A1). To "
					"re-clone it anyway, run on %s: vouch "
					"rejoin --method=copy",
					node, node);
	return vouch__error_set(error, VOUCH_E_STATE,
				"the server on %s may be running (P6-A1). To "
				"have Pacemaker stop it first, run: "
				"crm_resource --ban --resource %s --node %s",
				node, facts->clone, node);
}

/* The timeline at that index, and its end. The last one ends at `end`. */
static struct vouch_switch leg_of(const struct vouch_timelines *history,
				  uint32_t i, uint64_t end)
{
	return i < history->count
		       ? history->ancestors[i]
		       : (struct vouch_switch){ history->timeline, end };
}

/* Looks at the first timeline in which the two histories differ (P6-S2). */
void vouch__rejoin_compare(const struct vouch_timelines *own, uint64_t own_end,
			   const struct vouch_timelines *primary,
			   struct vouch_rejoin_plan *plan)
{
	const uint32_t i = vouch__timelines_shared(own, primary);
	const struct vouch_switch other = leg_of(primary, i, UINT64_MAX);
	struct vouch_switch fork = leg_of(own, i, own_end);

	if (fork.timeline != other.timeline && i == 0) {
		plan->kind = VOUCH_REJOIN_COPY;
		return;
	}
	if (fork.timeline != other.timeline) {
		fork = own->ancestors[i - 1];
	} else if (i == own->count && own_end <= other.end_lsn) {
		plan->kind = VOUCH_REJOIN_NOT_NEEDED;
		return;
	} else if (other.end_lsn < fork.end_lsn) {
		fork = other;
	}
	plan->kind = VOUCH_REJOIN_FORKED;
	plan->fork_timeline = fork.timeline;
	plan->fork_lsn = fork.end_lsn;
	plan->discarded_bytes =
		own_end > fork.end_lsn ? own_end - fork.end_lsn : 0;
}

/* pg_rewind finds the changed pages in the WAL. So it cannot undo changes that
 * the data files have beyond the end of the WAL (P6-S2). */
static void directory_compare(const struct vouch_directory *directory,
			      const struct vouch_timelines *own,
			      const struct vouch_timelines *primary,
			      struct vouch_rejoin_plan *plan)
{
	const int lacks_wal =
		directory->min_recovery_point > directory->log_end;

	vouch__rejoin_compare(own,
			      lacks_wal ? directory->min_recovery_point
					: directory->log_end,
			      primary, plan);
	if (lacks_wal && plan->kind == VOUCH_REJOIN_FORKED)
		plan->kind = VOUCH_REJOIN_COPY;
}

enum vouch_error_code vouch__rejoin_fork_find(
	const struct vouch_config *config,
	const struct vouch_directory *directory,
	const struct vouch_member *member, const struct vouch_probe *probe,
	struct vouch_deadline deadline, struct vouch_rejoin_plan *plan,
	struct vouch_error *error)
{
	struct vouch_timelines own = VOUCH_TIMELINES_OF(directory);
	struct vouch_timelines primary = VOUCH_TIMELINES_OF(probe);
	enum vouch_error_code code =
		vouch__timelines_complete(config, NULL, deadline, &own, error);

	if (code == VOUCH_OK)
		code = vouch__timelines_complete(config, member, deadline,
						 &primary, error);
	if (code == VOUCH_OK)
		directory_compare(directory, &own, &primary, plan);
	vouch__timelines_release(&own);
	vouch__timelines_release(&primary);
	return code;
}

enum vouch_error_code
vouch__rejoin_check(const struct vouch_rejoin_facts *facts,
		    struct vouch_rejoin_plan *plan, struct vouch_error *error)
{
	const struct vouch_probe *probe;

	memset(plan, 0, sizeof(*plan));
	VOUCH_TRY(authority_check(facts, error));
	VOUCH_TRY(primary_find(facts, &plan->primary, error));
	VOUCH_TRY(primary_check(facts, plan->primary, error));
	VOUCH_TRY(stopped_check(facts, error));
	probe = &facts->probes[plan->primary];
	/* What was half replaced has neither its own log nor the other's. */
	if (facts->cut_off != VOUCH_NO ||
	    facts->directory_condition != VOUCH_PRESENT) {
		plan->kind = VOUCH_REJOIN_COPY;
		return VOUCH_OK;
	}
	if (facts->directory->system_id != probe->system_id)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"this data directory belongs to a "
			"different database system than %s "
			"(P6-S2). If you intend to replace the "
			"directory, move it away first",
			facts->config->members[plan->primary].name);
	return vouch__rejoin_fork_find(
		facts->config, facts->directory,
		&facts->config->members[plan->primary], probe,
		vouch__deadline_in(facts->config->probe_timeout_ms), plan,
		error);
}

struct begun {
	const char *how;
	struct json_object *places; /* the engine's */
	/* Only with a complete draft. */
	const char *primary;
	uint64_t epoch;
	uint32_t major;
};
static VOUCH_TABLE(begun_shape, begun,
	VOUCH_FIELD_MAY(begun, how, "how", TEXT, VOUCH_MAY_FAIL),
	VOUCH_OPTIONAL(begun, places, "places", JSON),
	VOUCH_OPTIONAL(begun, primary, "draft_primary", TEXT),
	VOUCH_OPTIONAL(begun, epoch, "draft_epoch", U64),
	VOUCH_OPTIONAL(begun, major, "draft_major", U32),
);

enum vouch_error_code vouch__rejoin_begin(const struct vouch_config *config,
					  const char *how,
					  struct json_object *places,
					  struct vouch_error *error)
{
	return vouch__state_store(
		config, VOUCH_FILE_REJOIN, &begun_shape,
		&(struct begun){ .how = how, .places = places }, error);
}

enum vouch_error_code
vouch__rejoin_swap_begin(const struct vouch_config *config,
			 const struct vouch_rejoin_swap *swap,
			 struct json_object *places, struct vouch_error *error)
{
	const struct begun begun = { swap->how, places, swap->primary,
				     swap->epoch, swap->major };

	return vouch__state_store(config, VOUCH_FILE_REJOIN, &begun_shape,
				  &begun, error);
}

enum vouch_answer vouch__rejoin_swap_read(const struct vouch_config *config,
					  struct vouch_rejoin_swap *swap)
{
	VOUCH_OWNED_JSON(json) = NULL;
	enum vouch_error_code code;
	struct begun begun;

	if (vouch__state_is_there(config, VOUCH_FILE_REJOIN) == VOUCH_NO ||
	    !vouch__engine_of(config)->draft_exists(config))
		return VOUCH_NO;
	code = vouch__state_read(config, VOUCH_FILE_REJOIN, &json,
				 VOUCH_IGNORED);
	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_NO;
	if (code != VOUCH_OK ||
	    vouch__shape_get(&begun_shape, json, &begun, NULL) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	if (begun.major == 0 || !begun.primary || !begun.places)
		return VOUCH_NO;
	if (swap) {
		VOUCH_PRINT(swap->primary, "%s", begun.primary);
		VOUCH_PRINT(swap->how, "%s", begun.how ? begun.how : "");
		swap->epoch = begun.epoch;
		swap->major = begun.major;
	}
	return VOUCH_YES;
}

struct json_object *vouch__rejoin_places(const struct vouch_config *config)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct begun begun;

	if (vouch__state_read(config, VOUCH_FILE_REJOIN, &json,
			      VOUCH_IGNORED) == VOUCH_OK &&
	    vouch__shape_get(&begun_shape, json, &begun, NULL) == VOUCH_OK)
		return json_object_get(begun.places);
	return NULL;
}

enum vouch_error_code vouch__rejoin_end(const struct vouch_config *config,
					struct vouch_error *error)
{
	return vouch__state_remove(config, VOUCH_FILE_REJOIN, error);
}

enum vouch_answer vouch__rejoin_was_cut_off(const struct vouch_config *config)
{
	return vouch__state_is_there(config, VOUCH_FILE_REJOIN) == VOUCH_NO
		       ? VOUCH_NO
		       : VOUCH_YES;
}

int vouch__rejoin_is_by_policy(const struct vouch_config *config)
{
	return vouch__state_names(config, VOUCH_FILE_REJOIN_AWAY, LONG_MAX,
				  "policy", config->node);
}
