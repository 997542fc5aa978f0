/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "summary/loss_claim.h"

#include "common/json.h"

enum exception {
	GUARD,
	MODULE_OFF,
	MODULE_DEGRADED,
	MODULE_UNKNOWN,
	WRITER,
	WRITER_UNKNOWN,
	UNLOGGED,
	UNLOGGED_UNKNOWN,
	EXCEPTIONS
};

#define UNLOGGED_EXCEPTIONS (1U << UNLOGGED | 1U << UNLOGGED_UNKNOWN)
#define UNLESS ", unless an asynchronous writer began during the failure"
#define SO_ROWS ", so rows that a client has seen may be lost"

static const struct {
	const char *name, *past, *future;
} exceptions[EXCEPTIONS] = {
	[GUARD] = { "guard", "the guard ran" SO_ROWS,
		    "the guard runs" SO_ROWS },
	[MODULE_OFF] = { "module-off", "the server module was off" SO_ROWS,
			 "the server module is off" SO_ROWS },
	[MODULE_DEGRADED] = { "module-degraded",
			      "the server module was not active" SO_ROWS,
			      "the server module is not active" SO_ROWS },
	[MODULE_UNKNOWN] = { "module-unknown",
			     "the server module may have been off" SO_ROWS,
			     "the server module may be off" SO_ROWS },
	[WRITER] = { "asynchronous-writer",
		     "an asynchronous writer ran, so its commits may be lost",
		     "an asynchronous writer has run, so its commits may be "
		     "lost" },
	[WRITER_UNKNOWN] = { "asynchronous-writer-unknown",
			     "an asynchronous writer may have run",
			     "an asynchronous writer may have run" },
	[UNLOGGED] = { "unlogged-tables", "unlogged tables were emptied",
		       "unlogged tables would be emptied" },
	[UNLOGGED_UNKNOWN] = { "unlogged-tables-unknown",
			       "any unlogged tables may have been emptied",
			       "any unlogged tables would be emptied" },
};

enum { NAME_MAX_SHOWN = 100 };

/* Returns the number of writers, and names them briefly, as in
 * "role app and 2 more asynchronous writers". */
static size_t writers_name(const struct vouch_loss_claim *claim,
			   char text[VOUCH_SENTENCE_SIZE])
{
	VOUCH_OWNED_JSON(list) =
		claim->writers ? vouch__writers_at(claim->writers, claim->utc)
			       : NULL;
	const size_t count = vouch__json_length(list);
	const char *first = vouch__json_text(vouch__json_at(list, 0), "name");

	if (strlen(first) > NAME_MAX_SHOWN)
		first = "a writer that vouch status lists";
	if (count > 1)
		(void)snprintf(text, VOUCH_SENTENCE_SIZE,
			       "%s and %zu more writer%s", first, count - 1,
			       count > 2 ? "s" : "");
	else
		(void)snprintf(text, VOUCH_SENTENCE_SIZE, "%s", first);
	return count;
}

static unsigned int module_exception(const struct vouch_loss_facts *facts)
{
	if (facts->is_guarded == VOUCH_YES)
		return 1U << GUARD;
	if (facts->module == VOUCH_MODULE_ACTIVE)
		return 0;
	return 1U << (facts->module == VOUCH_MODULE_OFF ? MODULE_OFF
		      : facts->module == VOUCH_MODULE_DEGRADED
			      ? MODULE_DEGRADED
			      : MODULE_UNKNOWN);
}

unsigned int vouch__loss_exceptions(const struct vouch_loss_claim *claim)
{
	const struct vouch_loss_facts *facts = &claim->facts;
	char names[VOUCH_SENTENCE_SIZE];
	unsigned int set = 0;

	if (!claim->has_all_wal) {
		set = module_exception(facts);
		if (facts->has_asynchronous_commits == VOUCH_YES ||
		    writers_name(claim, names) > 0)
			set |= 1U << WRITER;
		/* An exception for the module includes unknown writers. */
		else if (facts->has_asynchronous_commits != VOUCH_NO && !set)
			set = 1U << WRITER_UNKNOWN;
	}
	if (facts->empties_unlogged != VOUCH_NO)
		set |= 1U << (facts->empties_unlogged == VOUCH_YES
				      ? UNLOGGED
				      : UNLOGGED_UNKNOWN);
	return set;
}

/* An asynchronous commit needs no standby. So a primary that is cut off can
 * acknowledge its first one without the standbys learning of that writer. */
static int may_miss_writer(const struct vouch_loss_claim *claim)
{
	return claim->utc && !claim->has_all_wal &&
	       claim->facts.knows_all_writers != VOUCH_YES &&
	       !(vouch__loss_exceptions(claim) & ~UNLOGGED_EXCEPTIONS);
}

static void clauses_write(const struct vouch_loss_claim *claim,
			  int names_writers, char *text, size_t size)
{
	const unsigned int set = vouch__loss_exceptions(claim);
	char names[VOUCH_SENTENCE_SIZE];

	text[0] = '\0';
	for (int i = 0; i < EXCEPTIONS; i++) {
		if (!(set & 1U << i))
			continue;
		if (i == WRITER && names_writers && writers_name(claim, names))
			vouch__append(text, size, ", and ",
				      "asynchronous commits of %s may be lost",
				      names);
		else
			vouch__append(text, size, ", and ", "%s",
				      claim->utc ? exceptions[i].past
						 : exceptions[i].future);
	}
}

void vouch__loss_claim_phrase(const struct vouch_loss_claim *claim, char *text,
			      size_t size)
{
	char whole[2 * VOUCH_SENTENCE_SIZE];

	clauses_write(claim, 1, whole, sizeof(whole));
	if (strlen(whole) >= size)
		clauses_write(claim, 0, whole, sizeof(whole));
	(void)snprintf(text, size, "%s%s", whole[0] ? whole : "no data loss",
		       !whole[0] && may_miss_writer(claim) ? UNLESS : "");
}

void vouch__loss_claim_put(const struct vouch_loss_claim *claim,
			   struct json_object *json)
{
	const unsigned int set = vouch__loss_exceptions(claim);
	struct json_object *names = json_object_new_array();

	for (int i = 0; names && i < EXCEPTIONS; i++)
		if (set & 1U << i)
			(void)json_object_array_add(
				names,
				json_object_new_string(exceptions[i].name));
	if (names && may_miss_writer(claim))
		(void)json_object_array_add(
			names, json_object_new_string("late-writer"));
	field_json(json, "loss_exceptions", names);
}

static const struct {
	const char *proven, *whole, *but;
} promises[] = {
	{ VOUCH_NONE_MISSING, "No acknowledged commit is missing",
	  "No synchronously replicated commit is missing, but " },
	{ VOUCH_NONE_WILL_MISS, "and no acknowledged commit is lost", "but " },
	{ VOUCH_TAKES_OVER, "take over without data loss", "take over, but " },
};

static int sentence_complete(const struct vouch_loss_claim *claim,
			     struct vouch_sentence *sentence)
{
	char clauses[VOUCH_SENTENCE_SIZE];

	VOUCH_EACH (promise, promises, VOUCH_COUNT(promises)) {
		char *at = strstr(sentence->text, promise->proven);
		size_t room;

		if (!at)
			continue;
		room = sizeof(sentence->text) - (size_t)(at - sentence->text);
		if (vouch__loss_exceptions(claim) == 0) {
			(void)snprintf(at, room, "%s%s.", promise->whole,
				       may_miss_writer(claim) ? UNLESS : "");
			return 1;
		}
		vouch__loss_claim_phrase(claim, clauses,
					 room - strlen(promise->but) - 1);
		if (snprintf(at, room, "%s%s.", promise->but, clauses) >=
		    (int)room)
			(void)snprintf(at, room, "%s", promise->proven);
		return 1;
	}
	return 0;
}

int vouch__loss_claim_make(const struct vouch_loss_claim *claim,
			   struct vouch_summary *summary)
{
	int has_promise = 0;

	VOUCH_EACH (sentence, summary->sentences, summary->count)
		has_promise |= sentence_complete(claim, sentence);
	return has_promise;
}
