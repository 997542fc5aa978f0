/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file keeps the primary's tables in the schema pg_vouch current. A
 * member's new incarnation is no evidence until the primary has seen it stream,
 * and then flush past a WAL position that was sampled afterwards (P6-S1).
 */
#include "resource/agent.h"
#include "authority/own_epoch.h"
#include "storage/state_file.h"

/* A blocked write must not keep the monitor from reporting its result. */
enum { MEND_MS = 8000 };

/* Returns the damage if the tables are incomplete, or have another epoch than
 * this server. */
static const char *damage_of(const struct vouch_local *local,
			     const struct vouch_marker *marker)
{
	if (local->damage[0] != '\0')
		return local->damage;
	if (local->epoch != marker->epoch ||
	    local->epoch_timeline != marker->timeline ||
	    strcmp(local->epoch_holder, marker->node) != 0)
		return "the recorded epoch is outdated or from another cluster";
	return NULL;
}

/* Users may drop or lock vouch's tables, or replace their database (P6-S1).
 * The primary then writes its epoch again, from the spare copy, or from its
 * marker and its grant. Returns true if the tables were damaged, so that every
 * standby must be admitted again. */
static int records_repair(const struct agent *agent,
			  const struct vouch_local *local)
{
	struct vouch_error error = { 0 };
	struct vouch_marker marker;
	enum vouch_error_code code;
	const char *damage;

	/* An unverified promotion has no epoch row yet. */
	if (vouch__marker_read(&agent->config, &marker, &error) != VOUCH_OK ||
	    marker.timeline == 0 || marker.timeline != local->timeline)
		return 0;
	damage = damage_of(local, &marker);
	if (!damage || local->contract_pinned == VOUCH_UNKNOWN)
		return 0;
	code = vouch__epoch_row_restore(&agent->config, agent->engine, local,
					&marker, agent_within(agent, MEND_MS),
					&error);
	if (code != VOUCH_OK) {
		agent_reason(
			"vouch's tables are damaged, and a failover may be "
			"vetoed. Run: vouch doctor (schema pg_vouch in the "
			"database %s, %s: %s, P6-S1)",
			agent->config.database, damage, error.text);
		return 1;
	}
	agent_log("P6-S1: the schema pg_vouch in the database was damaged, and "
		  "has been repaired");
	agent_log(damage);
	return 1;
}

enum { SETTLE_MS = 3000, PAUSE_MS = 200 };

/* The state file has two entries for each member: {"n2": session, "n2/life":
 * incarnation}. */
struct verified {
	const char *session, *life;
};
static VOUCH_TABLE(shape, verified,
	VOUCH_FIELD(verified, session, "", TEXT),
	VOUCH_FIELD_MAY(verified, life, "/life", TEXT, VOUCH_MAY_FAIL),
);

/* Returns true if the session is the same as before, and the table still has
 * its row. Users may have restored an older row. An earlier release did not
 * record the incarnation. */
static int is_verified(struct json_object *known,
		       const struct vouch_stream *stream)
{
	struct verified was;

	return vouch__shape_get_of(stream->name, &shape, known, &was, NULL) ==
		       VOUCH_OK &&
	       strcmp(was.session, stream->session) == 0 &&
	       stream->admitted[0] != '\0' &&
	       (was.life[0] == '\0' || strcmp(was.life, stream->admitted) == 0);
}

/* Only a new walsender session needs to be verified. */
uint32_t agent_admit(struct agent *agent, const struct vouch_local *local)
{
	VOUCH_OWNED_JSON(now) = json_object_new_object();
	VOUCH_OWNED_JSON(known) = NULL;
	int changed = 0;
	uint32_t admitted = 0;
	int anew;

	if (!now)
		return 0;
	anew = records_repair(agent, local);
	if (anew ||
	    vouch__state_read(&agent->config, VOUCH_FILE_ADMITTED, &known,
			      VOUCH_IGNORED) != VOUCH_OK ||
	    !json_object_is_type(known, json_type_object)) {
		json_object_put(known);
		known = json_object_new_object();
	}
	for (uint32_t i = 0; known && i < local->stream_count; i++) {
		const struct vouch_stream *stream = &local->streams[i];
		char incarnation[VOUCH_NAME_SIZE];

		if (stream->streaming != VOUCH_YES ||
		    !vouch__config_member(&agent->config, stream->name))
			continue;
		memcpy(incarnation, stream->admitted, sizeof(incarnation));
		if (!is_verified(known, stream)) {
			/* The next monitor retries. */
			if (!AGENT_WARN(agent->engine->admit(
				    &agent->config, stream,
				    agent_within(agent, 3000), incarnation,
				    &warning)))
				continue;
			changed = 1;
		}
		admitted++;
		/* A standby that is missing in the file is verified again. */
		(void)!vouch__shape_put_of(
			stream->name, &shape,
			&(struct verified){ stream->session, incarnation },
			now);
	}
	if (changed)
		AGENT_WARN(vouch__state_write(
			&agent->config, VOUCH_FILE_ADMITTED, now, &warning));
	return admitted;
}

uint32_t agent_remaining_count(const struct agent *agent)
{
	uint32_t count = 0;

	for (uint32_t i = 0; i < agent->config.member_count; i++) {
		const char *name = agent->config.members[i].name;

		if (strcmp(name, agent->config.node) != 0 &&
		    (agent_is_planned_on(name, "start") ||
		     (agent_is_planned_on(name, "active") &&
		      !agent_is_planned_on(name, "stop"))))
			count++;
	}
	return count;
}

/* Counts the members that were just started and have diverged. They will not
 * connect, and their rejoin waits for the end of this notification. */
static uint32_t diverged_count(const struct agent *agent)
{
	const struct vouch_config *config = &agent->config;
	VOUCH_LOCAL(struct vouch_probe, probe);
	struct vouch_error why = { 0 };
	uint32_t count = 0;

	VOUCH_EACH (member, config->members, config->member_count)
		count += agent_is_planned_on(member->name, "start") &&
			 agent->engine->probe(config, member,
					      agent_within(agent, PAUSE_MS),
					      probe, &why) != VOUCH_OK &&
			 strstr(why.text, VOUCH_SAYS_CLOSED);
	return count;
}

/* After a promotion or a start the standbys connect within moments. A short
 * wait closes the window in which they are not yet admitted. A monitor admits
 * those that come later. */
void agent_admit_soon(struct agent *agent)
{
	struct vouch_local local = { 0 };
	struct vouch_deadline deadline = agent_within(agent, SETTLE_MS);
	/* A lost member will not connect soon, and Pacemaker does nothing else
	 * until this notification ends. */
	const uint32_t awaited = agent_remaining_count(agent);
	uint32_t admitted, rounds = 0;

	vouch__questions_begin(agent->engine);
	while (agent->engine->local_observe(&agent->config, deadline, &local,
					    VOUCH_IGNORED) == VOUCH_OK &&
	       local.state == VOUCH_RUN_WRITABLE &&
	       vouch__holds_authority(&agent->config, &local) &&
	       (admitted = agent_admit(agent, &local)) < awaited &&
	       (rounds++ == 0 || admitted + diverged_count(agent) < awaited) &&
	       vouch__wait(deadline, PAUSE_MS))
		;
	vouch__questions_end(agent->engine);
}
