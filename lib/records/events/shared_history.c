/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include <time.h>

#include "common/json.h"
#include "records/authority/cluster_records.h"
#include "records/events/cluster_history.h"

#define EVENTS_KEY "happened"

/* --- this node's journal -------------------------------------------------- */

struct recalling {
	const char *node;
	const struct vouch_recall *how;
	uint32_t most;
	struct vouch_happenings *list;
};

/* The new primary journals a promotion when it is done, and the other nodes
 * when they see it. */
static int grant_read(struct json_object *record, const char *node,
		      struct vouch_happening *happening)
{
	struct vouch_cluster_grant grant;

	vouch__happening_begin(happening);
	if (!vouch__grant_parse(record, &grant) ||
	    !vouch__cluster_grant_happened(&grant) ||
	    vouch__grant_is_taken(&grant) ||
	    vouch__json_get_text(record, "time", happening->at,
				 sizeof(happening->at), NULL) != VOUCH_OK)
		return 0;
	happening->end = VOUCH_END_SUCCEEDED;
	happening->epoch = grant.epoch;
	memcpy(happening->node, grant.holder, VOUCH_NAME_SIZE);
	memcpy(happening->request, grant.request_id, VOUCH_NAME_SIZE);
	if (vouch__json_get_text(record, "operator", happening->asked_by,
				 VOUCH_NAME_SIZE, NULL) != VOUCH_OK)
		happening->asked_by[0] = '\0';
	happening->is_disowned = grant.outcome == VOUCH_GRANT_DISOWNED;
	happening->is_heard = happening->is_disowned ||
			      grant.amendment.number != 0 ||
			      strcmp(grant.holder, node) != 0;
	return 1;
}

static int record_visit(void *context, uint64_t sequence,
			struct json_object *record)
{
	struct recalling *recalling = context;
	struct vouch_happening happening;
	char type[VOUCH_NAME_SIZE];
	int good;

	(void)sequence;
	if (vouch__json_get_text(record, "type", type, sizeof(type), NULL) !=
	    VOUCH_OK)
		return 0;
	good = strcmp(type, VOUCH_RECORD_GRANT) == 0
		       ? grant_read(record, recalling->node, &happening)
		       : vouch__happening_read(record, recalling->node,
					       &happening);
	if (good &&
	    (!recalling->how->is_wanted ||
	     recalling->how->is_wanted(recalling->how->context, &happening)))
		vouch__happenings_add(recalling->list, &happening);
	return recalling->list->failed ||
	       recalling->list->count >= recalling->most;
}

enum vouch_error_code vouch__happenings_recall(struct vouch_journal *journal,
					       const char *node,
					       const struct vouch_recall *how,
					       struct vouch_happenings *list,
					       struct vouch_error *error)
{
	static const char *const types[] = { VOUCH_RECORD_OUTCOME,
					     VOUCH_RECORD_TOLD,
					     VOUCH_RECORD_GRANT, NULL };
	/* One promotion may have several records. */
	struct recalling recalling = { node, how,
				       4 * how->limit + VOUCH_GRANTS_MAX,
				       list };

	VOUCH_TRY(vouch__journal_visit_types(journal, types, how->standing,
					     record_visit, &recalling, error));
	return list->failed ? VOUCH_NO_MEMORY(error) : VOUCH_OK;
}

/* --- publishing ----------------------------------------------------------- */

/* Records made before then are old enough. */
static void past_write(char text[VOUCH_CLOCK_SIZE])
{
	time_t then = time(NULL) - VOUCH_SHARED_HISTORY_AFTER_S;
	struct tm utc;

	if (!gmtime_r(&then, &utc) ||
	    strftime(text, VOUCH_CLOCK_SIZE, "%Y-%m-%dT%H:%M:%SZ", &utc) == 0)
		text[0] = '\0';
}

static int is_to_be_published(const struct vouch_happenings *list, uint32_t at,
			      const char *past)
{
	const struct vouch_happening *one = &list->items[at];
	const struct vouch_happening *last = &list->items[list->count - 1];

	return one->at[0] != '\0' && (!one->is_heard || one->is_switchover) &&
	       (one->epoch != 0 || last->epoch > one->after ||
		strcmp(one->at, past) < 0);
}

/* An error may have any text in it, and the cluster's tools give some
 * characters back in another spelling: then nobody could see that the notes are
 * there. */
static void plain_make(char *text)
{
	for (; *text != '\0'; text++) {
		if (*text < ' ' || *text > '~' || strchr("<>&\\", *text))
			*text = '?';
		else if (*text == '"')
			*text = '\'';
	}
}

/* 0: there is no room for it. */
static int one_add(struct json_object *notes, struct json_object *published,
		   const struct vouch_happening *one, size_t size)
{
	struct vouch_happening plain = *one;
	size_t count = json_object_array_length(published);
	const char *text;

	plain_make(plain.cause);
	plain_make(plain.asked_by);
	if (vouch__json_add(published, vouch__happening_write(&plain)) !=
	    VOUCH_OK)
		return 0;
	text = vouch__json_line(notes);
	if (text && strlen(text) < size)
		return 1;
	(void)json_object_array_del_idx(published, count, 1);
	return 0;
}

void vouch__shared_history_put(struct json_object *notes,
			       struct vouch_journal *journal, const char *node,
			       size_t size)
{
	static const struct vouch_recall newest = {
		.limit = VOUCH_SHARED_HISTORY_MAX, .standing = 1
	};
	struct vouch_happenings list = { 0 };
	struct json_object *published = json_object_new_array();
	char past[VOUCH_CLOCK_SIZE];
	uint32_t count = 0;

	past_write(past);
	if (vouch__json_put(notes, EVENTS_KEY, published) == VOUCH_OK &&
	    vouch__happenings_recall(journal, node, &newest, &list,
				     VOUCH_IGNORED) == VOUCH_OK)
		vouch__happenings_settle(&list);
	for (uint32_t i = list.count; i > 0 && count < VOUCH_SHARED_HISTORY_MAX;
	     i--) {
		if (!is_to_be_published(&list, i - 1, past))
			continue;
		if (!one_add(notes, published, &list.items[i - 1], size))
			break;
		count++;
	}
	if (count == 0)
		json_object_object_del(notes, EVENTS_KEY);
	vouch__happenings_release(&list);
}

/* --- hearing -------------------------------------------------------------- */

static void notes_read(const char *notes, struct vouch_happenings *list)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *published =
		vouch__json_find(notes, EVENTS_KEY, &json);
	struct vouch_happening happening;
	uint32_t count = 0;

	VOUCH_EACH_ELEMENT (event, published)
		if (count++ < VOUCH_SHARED_HISTORY_MAX &&
		    vouch__happening_read(event, "", &happening) &&
		    happening.at[0] != '\0')
			vouch__happenings_add(list, &happening);
}

void vouch__shared_history_read(const struct vouch_notes_told *notes,
				struct vouch_happenings *list)
{
	for (uint32_t i = 0; i < notes->count; i++)
		notes_read(notes->by[i].text, list);
}

static enum vouch_error_code record(struct vouch_journal *journal,
				    const struct vouch_happening *happening,
				    struct vouch_error *error)
{
	struct json_object *json = vouch__happening_write(happening);

	return vouch__journal_keep(journal, VOUCH_RECORD_TOLD, json,
				   json ? VOUCH_OK : VOUCH_E_MEMORY, error);
}

enum vouch_error_code
vouch__shared_history_add(const struct vouch_config *config,
			  const struct vouch_happening *happening,
			  struct vouch_error *error)
{
	struct vouch_happening heard = *happening;
	VOUCH_OWNED_JOURNAL(journal) = NULL;

	VOUCH_TRY(vouch__journal_open(config, 1, &journal, error));
	if (heard.at[0] == '\0') {
		vouch__clock_utc(heard.at);
		heard.is_heard = 1;
	}
	return record(journal, &heard, error);
}

static enum vouch_error_code one_keep(struct vouch_journal *journal,
				      struct vouch_happenings *known,
				      const struct vouch_happening *published,
				      struct vouch_error *error)
{
	for (uint32_t i = 0; i < known->count; i++) {
		if (!vouch__happening_is_same(&known->items[i], published))
			continue;
		return vouch__happening_learn(&known->items[i], published)
			       ? record(journal, &known->items[i], error)
			       : VOUCH_OK;
	}
	vouch__happenings_add(known, published);
	return record(journal, published, error);
}

enum vouch_error_code
vouch__shared_history_keep(struct vouch_journal *journal, const char *node,
			   const struct vouch_notes_told *notes,
			   struct vouch_error *error)
{
	static const struct vouch_recall all = { .limit =
							 VOUCH_OUTCOMES_CARRIED,
						 .standing = 1 };
	struct vouch_happenings published = { 0 }, known = { 0 };
	enum vouch_error_code code = VOUCH_OK;

	vouch__shared_history_read(notes, &published);
	vouch__happenings_settle(&published);
	if (published.count > 0)
		code = vouch__happenings_recall(journal, node, &all, &known,
						error);
	vouch__happenings_settle(&known);
	for (uint32_t i = 0; code == VOUCH_OK && i < published.count; i++)
		code = one_keep(journal, &known, &published.items[i], error);
	vouch__happenings_release(&published);
	vouch__happenings_release(&known);
	return code;
}
