/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file publishes in the cluster what this node has recorded about the
 * other members. The node that is promoted next needs those records (P6-S1).
 */
#include "common/json.h"
#include "records/authority/cluster_records.h"
#include "records/peers/disconnection.h"
#include "records/peers/file_report.h"
#include "records/peers/server_states.h"
#include "records/peers/peer_positions.h"
#include "records/peers/peer_snapshots.h"
#include "records/events/cluster_history.h"
#include "records/peers/testimony.h"
#include "standby/standby.h"
#include "storage/state_file.h"

static const char no_positions[] = "{\"nodes\":{}}";

/* What this node says of its own server, which answers no query. */
struct own {
	struct vouch_stop_record stopped;
	struct vouch_down down;
	struct vouch_file_report report;
};

static void own_read(struct vouch_context *context, struct own *own)
{
	vouch__stopped_read(context->config, &own->stopped);
	vouch__down_read(context->config, &own->down);
	vouch__file_report_read(context->config, &own->report);
}

static int fits(struct json_object *attribute)
{
	const char *line = vouch__json_line(attribute);

	return line && strlen(line) < VOUCH_NOTES_SIZE;
}

/* Removes that part if the attribute is too long, and reports the removal. */
static void part_shed(struct vouch_context *context,
		      struct json_object *attribute, const char *key,
		      const char *what)
{
	char text[2 * VOUCH_TEXT_SIZE];

	if (!json_object_object_get_ex(attribute, key, NULL) || fits(attribute))
		return;
	json_object_object_del(attribute, key);
	VOUCH_PRINT(text,
		    "the node attribute of %d bytes has no room for %s. "
		    "Use fewer members, or shorter node names",
		    VOUCH_NOTES_SIZE, what);
	vouch__standby_report(context, text);
}

static enum vouch_error_code testimony_add(struct vouch_context *context,
					   struct json_object *attribute,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_testimony, own);

	VOUCH_TRY(vouch__testimony_full(
		context, vouch__deadline_in(context->config->probe_timeout_ms),
		own, error));
	/* Rule 855 judges only the candidate's own suspension. A peer that was
	 * re-cloned from this node must not rely on it either (P6-S1). */
	if (vouch__state_is_there(context->config, VOUCH_FILE_SUSPENDED) !=
	    VOUCH_NO)
		own->uninterrupted = VOUCH_NO;
	if (vouch__testimony_put(attribute, own) != VOUCH_OK ||
	    vouch__disconnection_put(context, attribute) != VOUCH_OK)
		return VOUCH_NO_MEMORY(error);
	return VOUCH_OK;
}

/* Without its journal, the node repeats the testimony that it has published,
 * because that may be the only objection to a promotion (P6-A1). Returns false
 * if the published text is unknown. */
static int testimony_repeat(struct vouch_context *context,
			    struct json_object *attribute)
{
	VOUCH_LOCAL(struct vouch_notes_told, published);
	VOUCH_OWNED_JSON(last) = NULL;
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	const struct vouch_deadline deadline =
		vouch__deadline_in(context->config->probe_timeout_ms);
	struct json_object *granted;

	if (ops->notes_observe &&
	    !vouch__notes_read(context, deadline, published))
		return 0;
	granted = vouch__json_find(vouch__published_by(published, context->config->node),
				   "granted", &last);
	return !granted ||
	       vouch__json_put(attribute, "granted",
			       json_object_get(granted)) == VOUCH_OK;
}

/* Without these parts the server is only silent, which permits nothing. A
 * damaged record of a stop is published as an empty one. */
static void server_add(struct vouch_context *context,
		       struct json_object *attribute, const struct own *server)
{
	if ((server->stopped.end.condition != VOUCH_ABSENT &&
	     vouch__stopped_put(attribute, &server->stopped) != VOUCH_OK) ||
	    (server->down.condition == VOUCH_PRESENT &&
	     vouch__down_put(attribute, &server->down) != VOUCH_OK) ||
	    (server->report.end_lsn != 0 &&
	     vouch__file_report_put(attribute, &server->report) != VOUCH_OK))
		vouch__standby_report(context, "could not publish the state of "
					       "this server: out of memory");
	part_shed(context, attribute, "down",
		  "the reason why this server is down");
	part_shed(context, attribute, "unopened",
		  "the report of this unopened standby");
	part_shed(context, attribute, "stopped",
		  "the end of this stopped server's WAL");
}

/* Returns false if there is nothing to publish, or after an error. */
static int text_make(struct vouch_context *context, char text[VOUCH_NOTES_SIZE],
		     const struct own *server)
{
	VOUCH_LOCAL_ARRAY(char, positions, VOUCH_PEER_POSITIONS_SIZE);
	VOUCH_OWNED_JSON(attribute) = NULL;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;
	const char *line;
	int testifies;

	if (!context->cluster || !context->cluster_ops->notes_tell)
		return 0;
	code = vouch__peer_positions_text(context->config, positions,
					  VOUCH_PEER_POSITIONS_SIZE, &error);
	line = positions[0] ? positions : no_positions;
	if (code != VOUCH_OK ||
	    vouch__json_parse(line, strlen(line), &attribute, &error) !=
		    VOUCH_OK) {
		vouch__standby_report(context, error.text);
		return 0;
	}
	if (!context->journal && !testimony_repeat(context, attribute))
		return 0;
	testifies = context->journal &&
		    testimony_add(context, attribute, &error) == VOUCH_OK;
	if (context->journal && !testifies)
		vouch__standby_report(context, error.text);
	/* An empty testimony distinguishes this node from the first release. */
	if (!json_object_object_get_ex(attribute, "granted", NULL) &&
	    vouch__json_put(attribute, "granted", json_object_new_object()) !=
		    VOUCH_OK)
		return 0;
	/* Each grant and each position may be the only objection to a
	 * promotion. The few grants always fit. Without "nodes", a reader takes
	 * every position as unreadable, which objects too (P6-S1). */
	part_shed(context, attribute, "nodes",
		  "the members' WAL positions, so a failover may be vetoed");
	part_shed(context, attribute, "former", "the positions of replaced data directories");
	if (testifies)
		server_add(context, attribute, server);
	line = vouch__json_line(attribute);
	return (testifies || positions[0]) && line &&
	       vouch__build(text, VOUCH_NOTES_SIZE, NULL, "%s", line) ==
		       VOUCH_OK;
}

/* Only to what is told in any case, since each other text costs the cluster a
 * plan. */
static void past_add(struct vouch_context *context, char text[VOUCH_NOTES_SIZE])
{
	VOUCH_OWNED_JSON(json) = NULL;
	const char *made;

	if (!context->journal ||
	    vouch__json_parse(text, strlen(text), &json, NULL) != VOUCH_OK)
		return;
	vouch__peer_snapshot_put(context->journal, json);
	part_shed(context, json, VOUCH_SNAPSHOT_KEY, "the fencing history");
	vouch__crashes_put(context->config, json);
	part_shed(context, json, "crashes", "the crashes of this server");
	/* The history takes only the room that is left. */
	vouch__shared_history_put(json, context->journal, context->config->node,
				  VOUCH_NOTES_SIZE);
	made = vouch__json_line_unescaped(json);
	if (made && strlen(made) < VOUCH_NOTES_SIZE)
		memcpy(text, made, strlen(made) + 1);
}

/* Two programs of this node may tell at once, and the cluster shows only the
 * later one. The other one then tells what is on record by now. */
static int is_to_repeat(enum vouch_error_code code,
			struct vouch_deadline deadline)
{
	return code == VOUCH_E_CONFLICT &&
	       vouch__deadline_left_ms(deadline) > 0;
}

/* 0: it is to be made and told once more. */
static int text_tell(struct vouch_context *context, char text[VOUCH_NOTES_SIZE],
		     struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	past_add(context, text);
	code = context->cluster_ops->notes_tell(context->cluster, deadline,
						text, &error);
	if (is_to_repeat(code, deadline))
		return 0;
	if (code != VOUCH_OK)
		vouch__standby_report(context, error.text);
	return 1;
}

/* A start may have withdrawn these records since they were read (P6-S1). */
static int is_outdated(struct vouch_context *context, const struct own *server)
{
	struct own now = { 0 };

	own_read(context, &now);
	return now.report.end_lsn != server->report.end_lsn ||
	       now.stopped.end.condition != server->stopped.end.condition ||
	       now.down.condition != server->down.condition;
}

void vouch__peer_positions_tell(struct vouch_context *context,
				struct vouch_deadline deadline)
{
	char text[VOUCH_NOTES_SIZE] = "";
	struct own server = { 0 };

	do
		own_read(context, &server);
	while (text_make(context, text, &server) &&
	       (!text_tell(context, text, deadline) ||
		is_outdated(context, &server)));
}

/* Each promotion of any database raises the generation that a node has seen.
 * That matters only while the configuration may have lost a record. */
static const char *testimony_part(struct vouch_context *context)
{
	struct vouch_generation generation = { 0 };

	if (context->cluster_ops->generation_seen)
		context->cluster_ops->generation_seen(context->cluster,
						      &generation);
	return generation.now != 0 && generation.doubted == 0 ? "grants" : NULL;
}

/* `part` NULL: all of it. */
static int is_same_testimony(const char *a, const char *b, const char *part)
{
	VOUCH_OWNED_JSON(of_a) = NULL;
	VOUCH_OWNED_JSON(of_b) = NULL;
	struct json_object *in_a = vouch__json_find(a, "granted", &of_a);
	struct json_object *in_b = vouch__json_find(b, "granted", &of_b);

	return of_a && of_b &&
	       json_object_equal(part ? json_object_object_get(in_a, part) : in_a,
				 part ? json_object_object_get(in_b, part) : in_b);
}

/* Returns true if the newest grant in this text has promoted that member. */
static int is_last_primary(const char *text, const struct vouch_member *member)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *grants = vouch__json_array(
		vouch__json_find(text, "granted", &json), "grants");
	struct vouch_cluster_grant newest;

	return vouch__grant_parse(vouch__json_at(grants, 0), &newest) &&
	       newest.outcome == VOUCH_GRANT_DONE &&
	       strcmp(newest.holder, member->name) == 0;
}

/* Does what was told do for `only`, or with NULL for all members? */
static int does(struct vouch_context *context, const char *told,
		const char *text, const struct vouch_probe *probes,
		const struct vouch_member *only)
{
	struct vouch_noted before[VOUCH_NODES_MAX], now[VOUCH_NODES_MAX];
	struct vouch_error error = { 0 };

	if (!is_same_testimony(told, text, testimony_part(context)) ||
	    vouch__peer_positions_told(context->config, told, before, &error) !=
		    VOUCH_OK ||
	    vouch__peer_positions_told(context->config, text, now, &error) !=
		    VOUCH_OK)
		return 0;
	for (uint32_t i = 0; i < context->config->member_count; i++) {
		const struct vouch_member *member = &context->config->members[i];

		/* No failover needs the position of the lost primary, and its
		 * publication would delay each failover. */
		if ((!only || only == member) &&
		    vouch__peer_positions_says_more(&now[i], &before[i], &probes[i]) &&
		    (only || probes[i].condition == VOUCH_PRESENT ||
		     !is_last_primary(text, member)))
			return 0;
	}
	return 1;
}

void vouch__peer_positions_tell_objections(struct vouch_context *context,
					   const struct vouch_probe *probes,
					   const struct vouch_member *only,
					   struct vouch_deadline deadline)
{
	char text[VOUCH_NOTES_SIZE] = "";
	struct own server = { 0 };
	VOUCH_LOCAL(struct vouch_notes_told, told);

	own_read(context, &server);
	if (!text_make(context, text, &server))
		return;
	(void)vouch__notes_read(context, deadline, told);
	if (!does(context, vouch__published_by(told, context->config->node),
		  text, probes, only) &&
	    (!text_tell(context, text, deadline) ||
	     is_outdated(context, &server)))
		vouch__peer_positions_tell(context, deadline);
}

/* The record goes last: as long as it is there, the others may have been told.
 */
enum vouch_error_code vouch__stopped_end(struct vouch_context *context,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	static const struct own none;
	const int is_reported = context->engine->is_reported(context->config);
	struct own server = { 0 };
	char text[VOUCH_NOTES_SIZE] = "";
	enum vouch_error_code code = VOUCH_OK;

	own_read(context, &server);
	if (server.stopped.end.condition == VOUCH_ABSENT &&
	    server.down.condition == VOUCH_ABSENT && !is_reported)
		return VOUCH_OK;
	if (context->cluster_ops && !context->cluster)
		return vouch__error_set(
			error, VOUCH_E_CLUSTER,
			"P6-S1: could not withdraw the final WAL position of "
			"this stopped server from the cluster. Start the "
			"server when crm_mon works on this node");
	/* No other program may publish the report again. */
	if (is_reported)
		VOUCH_TRY(context->engine->file_replace(
			context->config, VOUCH_PG_REPORT, "", error));
	if (context->cluster && context->cluster_ops->notes_tell) {
		if (!text_make(context, text, &none))
			(void)strcpy(text, no_positions);
		past_add(context, text);
		do
			code = context->cluster_ops->notes_tell(
				context->cluster, deadline, text, error);
		while (is_to_repeat(code, deadline));
	}
	VOUCH_TRY(code);
	if (is_reported)
		VOUCH_TRY(context->engine->file_remove(context->config,
						       VOUCH_PG_REPORT, error));
	VOUCH_TRY(vouch__state_forget(context->config, VOUCH_FILE_STOPPED,
				      error));
	return vouch__state_forget(context->config, VOUCH_FILE_DOWN, error);
}
