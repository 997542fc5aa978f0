/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/peer_positions.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "common/json.h"
#include "engines/engine.h"
#include "records/authority/incarnation.h"
#include "storage/state_file.h"

static int is_named(const struct vouch_config *config, uint32_t member,
		    const char *name)
{
	return strcmp(config->members[member].name, name) == 0;
}

static int is_self(const struct vouch_config *config, uint32_t member)
{
	return is_named(config, member, config->node);
}

/* --- the file ------------------------------------------------------------- */

struct positions {
	struct vouch_noted noted[VOUCH_NODES_MAX];
	/* The positions of replaced incarnations. They are optional. */
	struct vouch_noted former[VOUCH_NODES_MAX];
};

/* An earlier release does not write "before". */
static VOUCH_TABLE(note_shape, vouch_noted,
	VOUCH_FIELD(vouch_noted, condition, "", PRESENT),
	VOUCH_FIELD(vouch_noted, incarnation, "incarnation", NAME),
	VOUCH_OPTIONAL(vouch_noted, before, "before", NAME),
	VOUCH_FIELD(vouch_noted, timeline, "timeline", U32),
	VOUCH_FIELD(vouch_noted, lsn, "lsn", WIDE),
);

static const struct vouch_field fields[] = {
	VOUCH_FORMAT("the record of the members' WAL positions"),
	VOUCH_NESTED(positions, noted, "nodes", MAP, note_shape,
		     VOUCH_MAY_SKIP),
	VOUCH_NESTED(positions, former, "former", MAP, note_shape,
		     VOUCH_MAY_SKIP | VOUCH_MAY_LACK | VOUCH_MAY_FAIL),
};
static const struct vouch_shape shape = VOUCH_SHAPE(positions, fields);
static const struct vouch_shape former_shape = { 1, &fields[2], 0 };

/* An entry that is all empty stands for a position that was lost by damage. An
 * earlier release then takes every entry as unreadable, which vetoes too. */
static const struct vouch_noted damaged = { .condition = VOUCH_MALFORMED };

/* Returns false for an entry that is only partly empty. */
static int note_check(struct vouch_noted *note)
{
	const int empty = (note->incarnation[0] == '\0') +
			  (note->timeline == 0) + (note->lsn == 0);

	if (note->condition == VOUCH_PRESENT && empty == 3)
		*note = damaged;
	return empty == 0 || empty == 3;
}

/* Reads the entry of each member except `but`. `code` is the result of reading
 * `json`. After any error, nobody knows what the entries said. */
static enum vouch_error_code notes_decode(const struct vouch_config *config,
					  const char *but,
					  struct json_object *json,
					  enum vouch_error_code code,
					  struct positions *all,
					  struct vouch_error *error)
{
	memset(all, 0, sizeof(*all));
	if (code == VOUCH_OK)
		code = vouch__codec_get(VOUCH_CODEC_OF(config), &shape, json,
					all, error);
	if (code != VOUCH_OK)
		/* "former" still objects, and its row cannot fail. */
		(void)!vouch__codec_get(VOUCH_CODEC_OF(config), &former_shape,
					json, all, NULL);
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (!note_check(&all->former[i]))
			all->former[i] = (struct vouch_noted){ 0 };
		if (is_named(config, i, but))
			all->noted[i] = (struct vouch_noted){ 0 };
		if (code == VOUCH_OK && !note_check(&all->noted[i]))
			code = vouch__error_set(error, VOUCH_E_CORRUPT,
						"a recorded WAL position of a "
						"member is empty");
	}
	for (uint32_t i = 0; code != VOUCH_OK && i < config->member_count; i++)
		if (!is_named(config, i, but))
			all->noted[i] = damaged;
	return code;
}

/* Without a `directory`, which is then -1, the state directory is opened. */
static enum vouch_error_code notes_read_at(const struct vouch_config *config,
					   int directory, struct positions *all,
					   struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;
	enum vouch_error_code code = directory < 0
		? vouch__state_read(config, VOUCH_FILE_NOTED, &json, error)
		: vouch__state_read_at(config, directory, VOUCH_FILE_NOTED, &json, error);

	if (code != VOUCH_E_NOT_FOUND)
		return notes_decode(config, config->node, json, code, all, error);
	memset(all, 0, sizeof(*all));
	return VOUCH_OK;
}

static enum vouch_error_code notes_parse(const struct vouch_config *config,
					 const char *text, struct positions *all,
					 struct vouch_error *error)
{
	VOUCH_OWNED_JSON(json) = NULL;
	enum vouch_error_code code =
		vouch__json_parse(text, strlen(text), &json, error);

	return notes_decode(config, "", json, code, all, error);
}

static int is_any_noted(const struct vouch_config *config,
			const struct vouch_noted *noted)
{
	VOUCH_EACH (note, noted, config->member_count)
		if (note->condition != VOUCH_ABSENT)
			return 1;
	return 0;
}

/* --- what it says --------------------------------------------------------- */

/* A server that is still reading its log has more than it replayed. */
static int is_worth_noting(const struct vouch_probe *probe)
{
	return vouch__probe_is_standby(probe) &&
	       probe->log_exhausted == VOUCH_YES &&
	       probe->incarnation[0] != '\0' && probe->timeline != 0 &&
	       probe->replayed_lsn != 0;
}

/* A life that was seen before the noted one is there again: the machine was set back.
 * The note stays until a primary has sent that life more than was noted. */
static int is_beyond(const struct vouch_noted *note,
		     const struct vouch_probe *probe)
{
	return probe->timeline > note->timeline ||
	       (probe->timeline == note->timeline &&
		probe->replayed_lsn > note->lsn);
}

/* What the server lacks of what was noted of this life objects to it, and stays.
 * A higher timeline alone is no progress: it may have parted below the note. */
static int is_news(const struct vouch_config *config, uint32_t member,
		   const struct vouch_noted *note,
		   const struct vouch_probe *probe)
{
	if (note->condition != VOUCH_PRESENT)
		return 1;
	if (strcmp(note->incarnation, probe->incarnation) != 0)
		return strcmp(note->before, probe->incarnation) != 0 ||
		       is_beyond(note, probe);
	if (!vouch__history_is_valid(probe))
		return 0;
	if (note->timeline == probe->timeline)
		return probe->replayed_lsn > note->lsn;
	return vouch__timelines_pass(config, &config->members[member],
				     VOUCH_TIMELINES_OF(probe), note->timeline,
				     note->lsn) == VOUCH_YES;
}

/* Returns true if the note has changed. */
static int note_raise(const struct vouch_config *config, uint32_t member,
		      const struct vouch_probe *probe, struct vouch_noted *note)
{
	if (!is_worth_noting(probe) || !is_news(config, member, note, probe))
		return 0;
	note->condition = VOUCH_PRESENT;
	if (strcmp(note->incarnation, probe->incarnation) != 0)
		memcpy(note->before, note->incarnation, VOUCH_NAME_SIZE);
	memcpy(note->incarnation, probe->incarnation, VOUCH_NAME_SIZE);
	note->timeline = probe->timeline;
	note->lsn = probe->replayed_lsn;
	return 1;
}

/* A primary's flushed position may lie within a record, which a crash discards.
 * This node's own mark is the end of a record that the primary has flushed. */
static int primary_note_raise(const struct vouch_config *config,
			      uint32_t member, struct vouch_probe probe,
			      struct vouch_noted *note)
{
	struct vouch_mark mark;

	if (vouch__mark_read(config, &mark, VOUCH_IGNORED) != VOUCH_OK ||
	    mark.timeline != probe.timeline || mark.lsn > probe.replayed_lsn)
		return 0;
	probe.in_recovery = probe.log_exhausted = VOUCH_YES;
	probe.replayed_lsn = mark.lsn;
	return note_raise(config, member, &probe, note);
}

int vouch__has_caught_up(const struct vouch_probe *probe,
			 const struct vouch_probe *primary)
{
	return probe->condition == VOUCH_PRESENT &&
	       probe->system_id == primary->system_id &&
	       probe->epoch == primary->epoch &&
	       probe->timeline == primary->timeline &&
	       vouch__probe_end(probe) >= vouch__probe_end(primary);
}

static int has_primary(const struct vouch_config *config,
		       const struct vouch_probe *probes)
{
	VOUCH_EACH (probe, probes, config->member_count)
		if (probe->in_recovery == VOUCH_NO && probe->incarnation[0] != '\0' &&
		    probe->timeline == probe->epoch_timeline)
			return 1;
	return vouch__state_is_there(config, VOUCH_FILE_MARKER) == VOUCH_YES;
}

/* The position of a replaced incarnation may be the only sign of a rollback.
 * It is kept until a primary shows that no unknown epoch exists (P6-S1). */
static int notes_change(const struct vouch_config *config,
			const struct vouch_probe *probes,
			const struct vouch_probe *primary,
			struct vouch_noted *noted, struct vouch_noted *former)
{
	int changed = 0;

	for (uint32_t i = 0; i < config->member_count; i++) {
		const struct vouch_noted last = noted[i];

		if (is_self(config, i) ||
		    (VOUCH_IS_DAMAGED(last) &&
		     (!primary || !vouch__has_caught_up(&probes[i], primary))))
			continue;
		if (probes[i].in_recovery == VOUCH_NO)
			changed |= primary_note_raise(config, i, probes[i],
						      &noted[i]);
		else
			changed |= note_raise(config, i, &probes[i], &noted[i]);
		if (strcmp(last.incarnation, noted[i].incarnation) != 0 &&
		    vouch__position_exceeds(&last, &former[i]))
			former[i] = last;
	}
	if (!is_any_noted(config, former) || !has_primary(config, probes))
		return changed;
	memset(former, 0, config->member_count * sizeof(*former));
	return 1;
}

enum vouch_error_code vouch__peer_positions_raise(
	const struct vouch_config *config, const struct vouch_probe *probes,
	const struct vouch_probe *primary, struct vouch_error *error)
{
	struct positions all;
	enum vouch_error_code code;
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(vouch__state_lock(config, &directory, error));
	code = notes_read_at(config, directory, &all, error);
	if ((code == VOUCH_OK || primary) &&
	    (notes_change(config, probes, primary, all.noted, all.former) ||
	     code != VOUCH_OK))
		code = vouch__state_store_at(config, directory, VOUCH_FILE_NOTED,
					     &shape, &all, error);
	else if (code == VOUCH_OK)
		/* Where there is no file yet, the next one looks again. */
		(void)utimensat(directory,
				vouch__state_files[VOUCH_FILE_NOTED].name, NULL,
				AT_SYMLINK_NOFOLLOW);
	return code;
}

enum vouch_error_code
vouch__peer_positions_damage_discard(const struct vouch_config *config,
				     struct vouch_error *error)
{
	struct positions all;
	VOUCH_OWNED_FD(directory) = -1;

	if (!vouch__peer_positions_are_damaged(config))
		return VOUCH_OK;
	VOUCH_TRY(vouch__state_lock(config, &directory, error));
	/* After an error, every entry is damaged. */
	(void)!notes_read_at(config, directory, &all, VOUCH_IGNORED);
	VOUCH_EACH (note, all.noted, config->member_count)
		if (VOUCH_IS_DAMAGED(*note))
			*note = (struct vouch_noted){ 0 };
	return vouch__state_store_at(config, directory, VOUCH_FILE_NOTED,
				     &shape, &all, error);
}

int vouch__peer_positions_is_due(const struct vouch_config *config)
{
	return vouch__state_is_older(config, VOUCH_FILE_NOTED, VOUCH_PEER_POSITIONS_EVERY_S);
}

enum vouch_error_code vouch__peer_positions_read(const struct vouch_config *config,
					struct vouch_noted *noted,
					struct vouch_error *error)
{
	struct positions all;
	const enum vouch_error_code code = notes_read_at(config, -1, &all, error);

	memcpy(noted, all.noted, config->member_count * sizeof(*noted));
	return code;
}

int vouch__peer_positions_are_damaged(const struct vouch_config *config)
{
	struct vouch_noted noted[VOUCH_NODES_MAX];

	if (vouch__peer_positions_read(config, noted, VOUCH_IGNORED) != VOUCH_OK)
		return 1;
	VOUCH_EACH (note, noted, config->member_count)
		if (VOUCH_IS_DAMAGED(*note))
			return 1;
	return 0;
}

/* --- between nodes -------------------------------------------------------- */

const char *vouch__published_by(const struct vouch_notes_told *told, const char *node)
{
	VOUCH_EACH (one, told->by, told->count)
		if (strcmp(one->node, node) == 0)
			return one->text;
	return "";
}

/* What this node's own log had, by its mark: a server that lost it since, and still
 * runs as the same, does not say so itself. A mark that is not there is for the next
 * start. */
static void own_add(const struct vouch_config *config, struct vouch_noted *noted, struct vouch_noted *former)
{
	struct vouch_noted own = { .condition = VOUCH_PRESENT };
	struct vouch_mark mark = { 0 }, earlier = { 0 };
	enum vouch_error_code code =
		vouch__former_mark_read(config, own.incarnation, &earlier);

	if (code == VOUCH_OK)
		code = vouch__mark_read(config, &mark, VOUCH_IGNORED);
	if (code == VOUCH_E_NOT_FOUND)
		return;
	own.timeline = mark.timeline;
	own.lsn = mark.lsn;
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (!is_self(config, i))
			continue;
		noted[i] = code == VOUCH_OK ? own : damaged;
		own.timeline = earlier.timeline;
		own.lsn = earlier.lsn;
		if (own.lsn != 0)
			former[i] = own;
	}
}

enum vouch_error_code vouch__peer_positions_text(const struct vouch_config *config,
					char *text, size_t size,
					struct vouch_error *error)
{
	struct positions all;
	VOUCH_OWNED_JSON(json) = json_object_new_object();
	const char *made;

	text[0] = '\0';
	/* After an error, the text shows that each position is unknown. */
	(void)!notes_read_at(config, -1, &all, VOUCH_IGNORED);
	own_add(config, all.noted, all.former);
	if (!is_any_noted(config, all.noted))
		return VOUCH_OK;
	if (vouch__codec_put(VOUCH_CODEC_OF(config), &shape, &all, json) !=
		    VOUCH_OK ||
	    !(made = vouch__json_line(json)))
		return VOUCH_NO_MEMORY(error);
	if (strlen(made) >= size)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the record of the members' WAL "
					"positions is too long");
	memcpy(text, made, strlen(made) + 1);
	return VOUCH_OK;
}

enum vouch_error_code vouch__peer_positions_told(const struct vouch_config *config,
					const char *text,
					struct vouch_noted *noted,
					struct vouch_error *error)
{
	struct positions all;
	const enum vouch_error_code code = notes_parse(config, text, &all, error);

	memcpy(noted, all.noted, config->member_count * sizeof(*noted));
	return code;
}

struct vouch_noted vouch__former_position(const struct vouch_config *config,
			const char *text, uint32_t member, const char *incarnation)
{
	struct positions all;
	const struct vouch_noted *note = &all.noted[member];

	if (notes_parse(config, text, &all, VOUCH_IGNORED) != VOUCH_OK)
		return (struct vouch_noted){ 0 };
	if (VOUCH_IS_DAMAGED(*note))
		return damaged;
	if (strcmp(note->incarnation, incarnation) != 0 &&
	    vouch__position_exceeds(note, &all.former[member]))
		return *note;
	return all.former[member];
}

void vouch__peer_positions_merge(struct vouch_noted *into, const struct vouch_noted *from,
			const struct vouch_probe *probe)
{
	if (vouch__record_prevails(from, into, probe))
		*into = *from;
}

static int is_same_note(const struct vouch_noted *a, const struct vouch_noted *b)
{
	return a->condition == b->condition && a->timeline == b->timeline &&
	       a->lsn == b->lsn && strcmp(a->before, b->before) == 0 &&
	       strcmp(a->incarnation, b->incarnation) == 0;
}

int vouch__peer_positions_says_more(const struct vouch_noted *note,
			   const struct vouch_noted *told,
			   const struct vouch_probe *probe)
{
	if (is_same_note(note, told))
		return 0;
	return probe->condition != VOUCH_PRESENT ||
	       vouch__objection(note, probe) >= VOUCH_OBJECTION_LOST_WAL ||
	       vouch__objection(told, probe) >= VOUCH_OBJECTION_LOST_WAL;
}
