/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A decision prepared for the renderers: the verdict, the obligation that each
 * finding belongs to, and further facts of the evidence. Filled once, so that
 * no renderer reasons (P6-O2).
 */
#ifndef VOUCH_EXPLAIN_STORY_H
#define VOUCH_EXPLAIN_STORY_H

#include "common/shape.h"
#include "explain/remedy.h"
#include "kernel/facts/evidence.h"

enum {
	VOUCH_STORY_TEXT = 160,
	/* Two views, rows, seal, tail, history, and two of each node. */
	VOUCH_STORY_STEPS = 6 + 2 * VOUCH_NODES_MAX,
	VOUCH_STORY_MOMENTS = VOUCH_FENCINGS_MAX + 16,
	VOUCH_STORY_FACTS = 16,
	VOUCH_STORY_VALUE = 640,
};

struct vouch_story_member {
	const char *name;
	char role[VOUCH_STORY_TEXT]; /* "standby, candidate" */
	char position[24];	     /* "0/5000000"; "" when none was read */
	uint64_t position_lsn;	     /* 0 when none was read */
	uint32_t along_permille;     /* from the lowest read to the furthest */
	int candidate;
};

struct vouch_story_step {
	uint64_t order;
	char text[VOUCH_STORY_TEXT];
};

/* A step of the attempt, as the journal has it. */
struct vouch_story_moment {
	char time[32];	  /* "" where it is not on record, as the next */
	char elapsed[16]; /* since the request: "412 ms" */
	struct vouch_number elapsed_ms;
	char text[VOUCH_STORY_TEXT];
};

/* How it was asked for, and what it came to: "origin", "operator". */
struct vouch_story_fact {
	const char *key;
	char value[VOUCH_STORY_VALUE];
	int is_number;
};

struct vouch_story_epoch {
	uint64_t epoch;
	const char *holder;
	const char *outcome; /* "done" */
	const char *source;  /* "cluster" */
	uint32_t k;
	uint32_t member_count;
};

struct vouch_story {
	struct json_object *verdict;
	struct vouch_evidence *evidence; /* NULL: it was not at hand */
	int permitted;
	/* Only supposed: {"warning", "supposed", "differences", "before"}, as
	 * 'vouch what-if' writes it; NULL for a decision. Not the story's own.
	 */
	struct json_object *supposed;
	/* The summary, as vouch__summary_json() writes it; NULL: nothing. */
	struct json_object *summary;
	/* Who asked, what was decided, the one reason. */
	char asked[768];
	uint32_t member_count;
	struct vouch_story_member members[VOUCH_NODES_MAX];
	char furthest[24]; /* the highest WAL position read, or "" */
	uint32_t step_count;
	struct vouch_story_step steps[VOUCH_STORY_STEPS]; /* as observed */
	uint32_t moment_count; /* 0: no journal was at hand */
	struct vouch_story_moment moments[VOUCH_STORY_MOMENTS];
	uint32_t fact_count; /* of the attempt as a whole, likewise */
	struct vouch_story_fact facts[VOUCH_STORY_FACTS];
	/* The account of the recovery that ended it (story.h); NULL: none
	 * did. */
	struct json_object *recovery;
	uint32_t epoch_count;
	struct vouch_story_epoch epochs[VOUCH_GRANTS_MAX]; /* oldest first */
};

/* evidence: NULL when only the verdict is at hand. *story is released with
 * vouch__story_free(); NULL on failure. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__story_read(const char *verdict, size_t verdict_length,
		  const char *evidence, size_t evidence_length,
		  struct vouch_story **story, struct vouch_error *error);
/* Adds the attempt: its journal records, oldest first; an empty array adds
 * nothing. */
void vouch__story_attempt_read(struct vouch_story *story,
			       struct json_object *records);
void vouch__story_free(struct vouch_story *story);

/* The verdict document, and where an attempt is on record with it as "attempt":
 * its facts, and its steps. *text is NUL-terminated and ended by one newline;
 * free() it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__story_json(const struct vouch_story *story, char **text,
		  struct vouch_error *error);
/* The same attempt for people, to follow vouch_explain()'s text; "" without
 * one. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__story_attempt_text(const struct vouch_story *story, char **text,
			  struct vouch_error *error);

/* The obligation that a finding belongs to: "Exclusion: the old holder cannot
 * write". */
const char *vouch__story_obligation(struct json_object *finding);
/* "holds", "open" or "not used". */
const char *vouch__story_mark(struct json_object *finding);

/*
 * What vouch concluded outside of a decision, reported in one form (P6-O2):
 * where it began, what was read and from where, what was concluded, and which
 * invariant that serves. A recovery after a crash has one, and a server that
 * refuses reads.
 */

enum { VOUCH_ACCOUNT_FACTS = 8, VOUCH_ACCOUNT_TEXT = 320 };

struct vouch_account_fact {
	const char *source; /* "the marker" */
	char says[VOUCH_ACCOUNT_TEXT];
};

struct vouch_account {
	char about[VOUCH_ACCOUNT_TEXT]; /* "The recovery on n1" */
	const char *invariant;
	char began[VOUCH_ACCOUNT_TEXT];
	uint32_t fact_count;
	struct vouch_account_fact facts[VOUCH_ACCOUNT_FACTS];
	char concluded[VOUCH_ACCOUNT_TEXT];
	char next[VOUCH_ACCOUNT_TEXT]; /* the command to run, or "" */
};

/* Adds a fact from `source`, formatted as by printf(). The caller must not
 * exceed the account's capacity. */
void vouch__account_add(struct vouch_account *account, const char *source,
			const char *format, ...)
	__attribute__((format(printf, 3, 4)));
/* {"about", "invariant", "began", "read": [{"source", "says"}], "concluded",
 * "next"}; the caller's. NULL when out of memory. */
struct json_object *vouch__account_encode(const struct vouch_account *account);
/* The same for people. */
void vouch__account_write(FILE *out, struct json_object *account);

/* --- HTML ----------------------------------------------------------------- */

/* A decision as one HTML page: no script, nothing from elsewhere. */

/* *page is NUL-terminated; free() it. The same story, the same bytes. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__page_render(const struct vouch_story *story, char **page,
		   struct vouch_error *error);
/* An accepted data loss has no proof: its page is its summary. */
void vouch__page_of_loss(FILE *out, const char *id,
			 struct json_object *summary);

/* --- the verdict document ------------------------------------------------- */

/* The verdict document: everything a user or a program may want to know of a
 * decision, so that whoever shows it never has to reason. */

/* A decision, as it travels inside the library. */
struct vouch_proof {
	struct vouch_evidence evidence; /* as its document was decoded */
	struct vouch_verdict verdict;
	struct vouch_remedies remedies; /* only for the veto of a promotion */
	char why[512];			/* the verdict in one sentence */
};

/* Does what vouch_decide() does, and returns the structure too. The caller
 * frees *proof, which is NULL without a decision. If `verdict` is NULL, no
 * document is written and no remedy is searched for. */
VOUCH_MUST_CHECK enum vouch_decision
vouch__proof_make(const char *evidence, size_t length,
		  struct vouch_proof **proof, char **verdict,
		  struct vouch_error *error);

#endif
