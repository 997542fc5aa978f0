/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file converts the events of the cluster's history to and from JSON,
 * merges what several sources report of one event, and sorts the events.
 */
#include "records/events/cluster_history.h"

#include "common/shape.h"

static const char *const ends[VOUCH_END_COUNT] = {
	"unknown",	    "succeeded", "denied",   "failed",	"rejected",
	"aborted_on_crash", "loss",	 "rejoined", "amended", "recovery"
};

const char *vouch__end_name(enum vouch_happening_end end)
{
	return ends[end < VOUCH_END_COUNT ? end : VOUCH_END_UNKNOWN];
}

static const struct vouch_names vouch__names_end = { VOUCH_END_COUNT, ends };

static const char *const modules[] = { "unknown", "off", "degraded", "active" };
static const struct vouch_names vouch__names_module = { VOUCH_COUNT(modules),
							modules };

/* An event as it is stored. Its texts for people may have any length there. */
struct stored {
	struct vouch_happening is;
	const char *cause, *why;
	char time[VOUCH_CLOCK_SIZE];
	struct vouch_number pause_ms, pause_least_ms;
	int is_whole;
};
#define ROW(member, key, kind)                                                 \
	VOUCH_FIELD_MAY(stored, member, key, kind,                             \
			VOUCH_MAY_LACK | VOUCH_MAY_FAIL)
#define FACT(member, key, table)                                               \
	{                                                                      \
		VOUCH_ROW(stored, is.facts.member, key, ENUM),                 \
			.names = &vouch__names_##table,                        \
			.may = VOUCH_MAY_LACK | VOUCH_MAY_FAIL                 \
	}
/* What is added to an outcome's record, which has the other rows anyway. */
#define MORE_ROWS                                                              \
	ROW(is.after, "after", U64),                                           \
		ROW(is.last_primary, "last_primary", NAME),                    \
		ROW(cause, "cause", TEXT),                                     \
		ROW(is.cause_from, "cause_from", NAME),                        \
		ROW(pause_ms, "without_writes_ms", NUMBER),                    \
		ROW(pause_least_ms, "without_writes_min_ms", NUMBER),          \
		ROW(is_whole, "nothing_missing", BOOL)
static const struct vouch_field more_fields[] = { MORE_ROWS };
static VOUCH_TABLE(shape, stored,
	ROW(is.at, "at", NAME),
	ROW(is.is_heard, "heard", BOOL),
	ROW(is.node, "node", NAME),
	VOUCH_FIELD_WORD(stored, is.end, "outcome", end),
	ROW(is.request, "request", NAME),
	ROW(is.epoch, "epoch", U64),
	ROW(is.rule, "rule", U32),
	ROW(is.asked_by, "operator", NAME),
	ROW(is.is_switchover, "switchover", BOOL),
	ROW(is.step, "step", NAME),
	FACT(module, "server_module", module),
	FACT(is_guarded, "guard", answer),
	FACT(has_asynchronous_commits, "asynchronous_commits", answer),
	FACT(empties_unlogged, "emptied_unlogged", answer),
	FACT(knows_all_writers, "knows_all_writers", answer),
	MORE_ROWS,
	/* These two are only read, from an outcome's record. */
	ROW(time, "time", NAME),
	ROW(why, "why", TEXT),
);
static const struct vouch_shape more_shape = VOUCH_SHAPE(stored, more_fields);

void vouch__happening_begin(struct vouch_happening *happening)
{
	memset(happening, 0, sizeof(*happening));
	happening->pause_ms = happening->pause_least_ms = VOUCH_PAUSE_UNKNOWN;
}

/* --- reading -------------------------------------------------------------- */

/* "2031-01-31T23:59:59Z", which is compared as it stands. */
static int is_time(const char *text)
{
	static const char form[] = "0000-00-00T00:00:00Z";
	size_t i;

	for (i = 0; form[i] != '\0'; i++) {
		if (form[i] == '0' ? text[i] < '0' || text[i] > '9'
				   : text[i] != form[i])
			return 0;
	}
	return text[i] == '\0';
}

/* An earlier release recorded no cause, only the rule's text: "rule 540
 * coverage (P6-S1): ...". A text that is too long is cut between two
 * characters. */
static void cause_take(const struct stored *stored,
		       char cause[VOUCH_CAUSE_SIZE])
{
	const char *text = stored->cause, *words = strstr(stored->why, "): ");
	size_t length;

	if (text[0] == '\0' && stored->is.end != VOUCH_END_SUCCEEDED)
		text = words && vouch__starts_with(stored->why, "rule ")
			       ? words + 3
			       : stored->why;
	length = strnlen(text, VOUCH_CAUSE_SIZE - 1);
	while (length > 0 && ((unsigned char)text[length] & 0xc0) == 0x80)
		length--;
	(void)snprintf(cause, VOUCH_CAUSE_SIZE, "%.*s", (int)length, text);
}

static int64_t pause_take(struct vouch_number ms)
{
	return ms.is_known && ms.value <= INT64_MAX ? (int64_t)ms.value
						    : VOUCH_PAUSE_UNKNOWN;
}

int vouch__happening_read(struct json_object *json, const char *node,
			  struct vouch_happening *happening)
{
	struct stored stored;

	vouch__happening_begin(happening);
	if (vouch__shape_get(&shape, json, &stored, NULL) != VOUCH_OK)
		return 0;
	*happening = stored.is;
	if (happening->node[0] == '\0')
		(void)snprintf(happening->node, VOUCH_NAME_SIZE, "%s", node);
	if (happening->at[0] == '\0')
		memcpy(happening->at, stored.time, sizeof(stored.time));
	if (!is_time(happening->at))
		happening->at[0] = '\0';
	happening->pause_ms = pause_take(stored.pause_ms);
	happening->pause_least_ms = pause_take(stored.pause_least_ms);
	happening->is_whole = stored.is_whole ? VOUCH_YES : VOUCH_UNKNOWN;
	cause_take(&stored, happening->cause);
	/* A loss is known from its own record alone. */
	return happening->end != VOUCH_END_UNKNOWN &&
	       happening->end != VOUCH_END_LOSS && happening->node[0] != '\0' &&
	       (happening->end != VOUCH_END_SUCCEEDED || happening->epoch != 0);
}

/* --- writing -------------------------------------------------------------- */

static struct stored stored_of(const struct vouch_happening *happening)
{
	return (struct stored){
		.is = *happening,
		.cause = happening->cause[0] ? happening->cause : NULL,
		.pause_ms = { happening->pause_ms >= 0,
			      (uint64_t)happening->pause_ms },
		.pause_least_ms = { happening->pause_least_ms >= 0,
				    (uint64_t)happening->pause_least_ms },
		.is_whole = happening->is_whole == VOUCH_YES,
	};
}

enum vouch_error_code
vouch__happening_put_more(struct json_object *json,
			  const struct vouch_happening *happening)
{
	const struct stored stored = stored_of(happening);

	return vouch__shape_put(&more_shape, &stored, json);
}

struct json_object *
vouch__happening_write(const struct vouch_happening *happening)
{
	const struct stored stored = stored_of(happening);

	return vouch__shape_json(&shape, &stored);
}

/* --- several sources ------------------------------------------------------ */

int vouch__happening_is_beginning(const struct vouch_happening *happening)
{
	return vouch__starts_with(happening->request, "anew-");
}

int vouch__happening_is_same(const struct vouch_happening *a,
			     const struct vouch_happening *b)
{
	if (a->epoch != 0 && b->epoch != 0)
		return a->epoch == b->epoch;
	return a->request[0] != '\0' && strcmp(a->request, b->request) == 0;
}

static int text_learn(char *into, const char *from, size_t size)
{
	if (into[0] != '\0' || from[0] == '\0')
		return 0;
	(void)snprintf(into, size, "%s", from);
	return 1;
}

/* An attempt that failed, and then turns out to have moved authority, has two
 * ends on record: this is the later one. */
static int end_learn(struct vouch_happening *into,
		     const struct vouch_happening *from)
{
	if (from->end != VOUCH_END_SUCCEEDED ||
	    into->end == VOUCH_END_SUCCEEDED)
		return 0;
	into->end = from->end;
	into->epoch = from->epoch;
	memcpy(into->cause, from->cause, sizeof(into->cause));
	memcpy(into->cause_from, from->cause_from, sizeof(into->cause_from));
	return 1;
}

static int time_learn(struct vouch_happening *into,
		      const struct vouch_happening *from)
{
	if (from->at[0] == '\0' || from->is_heard ||
	    (into->at[0] != '\0' && !into->is_heard))
		return 0;
	memcpy(into->at, from->at, sizeof(into->at));
	into->is_heard = 0;
	return 1;
}

/* A yes is final, while another source may be too old to have seen it. */
static int answer_learn(enum vouch_answer *into, enum vouch_answer from)
{
	if (from == VOUCH_UNKNOWN || from == *into || *into == VOUCH_YES)
		return 0;
	*into = from;
	return 1;
}

static int facts_learn(struct vouch_loss_facts *into,
		       const struct vouch_loss_facts *from)
{
	const int learns_module = into->module == VOUCH_MODULE_UNKNOWN &&
				  from->module != VOUCH_MODULE_UNKNOWN;

	if (learns_module)
		into->module = from->module;
	return learns_module |
	       answer_learn(&into->is_guarded, from->is_guarded) |
	       answer_learn(&into->has_asynchronous_commits,
			    from->has_asynchronous_commits) |
	       answer_learn(&into->knows_all_writers, from->knows_all_writers) |
	       answer_learn(&into->empties_unlogged, from->empties_unlogged);
}

int vouch__happening_learn(struct vouch_happening *into,
			   const struct vouch_happening *from)
{
	int learned = end_learn(into, from) | time_learn(into, from);

	if (from->end != into->end)
		return learned;
	learned |= text_learn(into->request, from->request, VOUCH_NAME_SIZE);
	learned |= text_learn(into->last_primary, from->last_primary,
			      VOUCH_NAME_SIZE);
	if (text_learn(into->cause, from->cause, sizeof(into->cause))) {
		learned = 1;
		memcpy(into->cause_from, from->cause_from, VOUCH_NAME_SIZE);
	}
	learned |= text_learn(into->asked_by, from->asked_by, VOUCH_NAME_SIZE);
	learned |= text_learn(into->step, from->step, VOUCH_NAME_SIZE);
	if (into->after == 0 && from->after != 0) {
		learned = 1;
		into->after = from->after;
	}
	learned |= facts_learn(&into->facts, &from->facts);
	/* The longer one goes on to the first commit that was acknowledged. */
	if (from->pause_ms > into->pause_ms) {
		learned = 1;
		into->pause_ms = from->pause_ms;
	}
	if (from->pause_least_ms > into->pause_least_ms) {
		learned = 1;
		into->pause_least_ms = from->pause_least_ms;
	}
	if (from->is_switchover > into->is_switchover ||
	    from->is_disowned > into->is_disowned ||
	    (from->is_whole == VOUCH_YES && into->is_whole != VOUCH_YES)) {
		learned = 1;
		into->is_switchover |= from->is_switchover;
		into->is_disowned |= from->is_disowned;
		if (from->is_whole == VOUCH_YES)
			into->is_whole = VOUCH_YES;
	}
	return learned;
}

/* --- lists of events ------------------------------------------------------ */

enum { ROOM_AT_FIRST = 32 };

void vouch__happenings_add(struct vouch_happenings *list,
			   const struct vouch_happening *happening)
{
	uint32_t room = list->room > 0 ? 2 * list->room : ROOM_AT_FIRST;
	struct vouch_happening *items;

	if (list->count == list->room) {
		items = reallocarray(list->items, room, sizeof(*items));
		if (!items) {
			list->failed = 1;
			return;
		}
		list->items = items;
		list->room = room;
	}
	list->items[list->count++] = *happening;
}

void vouch__happenings_release(struct vouch_happenings *list)
{
	free(list->items);
	free(list->losses);
	memset(list, 0, sizeof(*list));
}

/* --- each once ------------------------------------------------------------ */

/* A node's own record sorts before the records that others made of it. */
static int by_request(const void *left, const void *right)
{
	const struct vouch_happening *a = left, *b = right;
	int order = strcmp(a->request, b->request);

	return order != 0 ? order : a->is_heard - b->is_heard;
}

static int by_epoch(const void *left, const void *right)
{
	const struct vouch_happening *a = left, *b = right;

	if (a->epoch != b->epoch)
		return a->epoch < b->epoch ? -1 : 1;
	return a->is_heard - b->is_heard;
}

/* Those that are the same stand side by side. */
static void fold(struct vouch_happenings *list)
{
	uint32_t kept = 0;

	for (uint32_t i = 1; i < list->count; i++) {
		if (vouch__happening_is_same(&list->items[kept],
					     &list->items[i]))
			(void)vouch__happening_learn(&list->items[kept],
						     &list->items[i]);
		else
			list->items[++kept] = list->items[i];
	}
	list->count = kept + 1;
}

/* --- their order ---------------------------------------------------------- */

static int by_time(const void *left, const void *right)
{
	const struct vouch_happening *a = left, *b = right;

	return strcmp(a->at, b->at);
}

/* The clocks place an event that does not name the promotion before it. */
static void places_find(struct vouch_happenings *list)
{
	uint64_t newest = 0;

	VOUCH_EACH (one, list->items, list->count) {
		if (one->epoch > newest && !one->is_heard)
			newest = one->epoch;
		if (one->epoch == 0 && one->after == 0)
			one->after = newest;
	}
}

static int in_order(const void *left, const void *right)
{
	const struct vouch_happening *a = left, *b = right;
	uint64_t place_a = a->epoch != 0 ? a->epoch : a->after;
	uint64_t place_b = b->epoch != 0 ? b->epoch : b->after;
	int order;

	if (place_a != place_b)
		return place_a < place_b ? -1 : 1;
	if ((a->epoch != 0) != (b->epoch != 0))
		return a->epoch != 0 ? -1 : 1;
	order = strcmp(a->at, b->at);
	return order != 0 ? order : strcmp(a->request, b->request);
}

void vouch__happenings_settle(struct vouch_happenings *list)
{
	if (list->count == 0)
		return;
	qsort(list->items, list->count, sizeof(*list->items), by_request);
	fold(list);
	qsort(list->items, list->count, sizeof(*list->items), by_epoch);
	fold(list);
	qsort(list->items, list->count, sizeof(*list->items), by_time);
	places_find(list);
	qsort(list->items, list->count, sizeof(*list->items), in_order);
}

/* --- accepted data losses ------------------------------------------------- */

/* The new history's first grant and the promotion after it would read like a
 * failover that lost nothing. */
static void grants_remove(struct vouch_happenings *list,
			  const struct vouch_loss *loss)
{
	uint32_t kept = 0;

	VOUCH_EACH (one, list->items, list->count) {
		uint64_t epoch = loss->next_epoch +
				 (vouch__happening_is_beginning(one) ? 0 : 1);

		if (one->end != VOUCH_END_SUCCEEDED || one->epoch != epoch ||
		    strcmp(one->node, loss->node) != 0)
			list->items[kept++] = *one;
	}
	list->count = kept;
}

/* A promotion measures its pause from the end of its WAL. The start of a new
 * history wrote that end, long after the last client. */
static void pauses_forget(struct vouch_happenings *list)
{
	int has_begun = 0;

	VOUCH_EACH (one, list->items, list->count) {
		if (has_begun)
			one->pause_ms = one->pause_least_ms =
				VOUCH_PAUSE_UNKNOWN;
		if (one->end == VOUCH_END_SUCCEEDED)
			has_begun = vouch__happening_is_beginning(one);
	}
}

void vouch__happenings_add_losses(struct vouch_happenings *list,
				  const struct vouch_losses *losses)
{
	struct vouch_happening one;

	pauses_forget(list);
	VOUCH_EACH (loss, losses->items, losses->count) {
		grants_remove(list, loss);
		vouch__happening_begin(&one);
		one.end = VOUCH_END_LOSS;
		one.loss = loss;
		one.epoch = loss->next_epoch;
		one.after = loss->epoch;
		memcpy(one.node, loss->node, VOUCH_NAME_SIZE);
		memcpy(one.last_primary, loss->lost, VOUCH_NAME_SIZE);
		memcpy(one.asked_by, loss->signed_by, VOUCH_NAME_SIZE);
		memcpy(one.request, loss->id, VOUCH_NAME_SIZE);
		memcpy(one.at, loss->signed_at, sizeof(one.at) - 1);
		vouch__happenings_add(list, &one);
	}
	if (list->count > 0)
		qsort(list->items, list->count, sizeof(*list->items), in_order);
}
