/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The cluster's promotions and vetoes, as `vouch history` reports them.
 */
#ifndef VOUCH_RECORDS_EVENTS_CLUSTER_HISTORY_H
#define VOUCH_RECORDS_EVENTS_CLUSTER_HISTORY_H

#include <json-c/json.h>

#include "cluster/cluster.h"
#include "common/operator_decisions.h"
#include "engines/loss_facts.h"
#include "kernel/facts/facts.h"
#include "storage/journal.h"

/* --- events --------------------------------------------------------------- */

/*
 * An event is a promotion, or an attempt that promoted nobody (P6-O2). A node
 * knows of an event from several sources:
 *
 *   - the outcome of the attempt, in the candidate's journal;
 *   - the record "told" in the other nodes' journals, as they received it;
 *   - the newest events, which each node publishes in a node attribute;
 *   - the grant in each journal, and the epoch's row in each server. These
 *     lack the cause, but also cover releases that publish no events, and the
 *     time when this node was offline.
 *
 * The reports of several sources are merged into one event. No decision uses
 * the events.
 */

enum { VOUCH_CAUSE_SIZE = 192, VOUCH_PAUSE_UNKNOWN = -1 };

/* The request of a promotion begins so if a policy chose its contract. */
#define VOUCH_LOWERED "lowered-"
#define VOUCH_RAISED "raised-"

enum vouch_happening_end {
	VOUCH_END_UNKNOWN = 0, /* of a newer release: it is passed over */
	VOUCH_END_SUCCEEDED,
	VOUCH_END_DENIED,
	VOUCH_END_FAILED,
	VOUCH_END_REJECTED,
	VOUCH_END_CUT_OFF,  /* "aborted_on_crash" */
	VOUCH_END_LOSS,	    /* no attempt: an operator accepted it */
	VOUCH_END_REJOINED, /* no attempt: the policy rejoined the node */
	VOUCH_END_AMENDED,  /* no attempt: a live change of the contract */
	VOUCH_END_RECOVERY, /* no attempt: a step that vouch took by itself */
	VOUCH_END_COUNT,
};
/* "succeeded" and so on, as an outcome's record has it; never NULL. */
const char *vouch__end_name(enum vouch_happening_end end);

/* An empty text, 0 and VOUCH_UNKNOWN: that is not known. */
struct vouch_happening {
	enum vouch_happening_end end;
	char node[VOUCH_NAME_SIZE]; /* that was asked */
	char at[VOUCH_CLOCK_SIZE];  /* by that node's clock, in UTC */
	/* Its end was not seen: `at` is when somebody heard of it. */
	int is_heard;
	char request[VOUCH_NAME_SIZE];
	uint64_t epoch; /* that it began */
	uint64_t after; /* the newest epoch before */
	char last_primary[VOUCH_NAME_SIZE];
	char cause[VOUCH_CAUSE_SIZE];	  /* for people */
	char cause_from[VOUCH_NAME_SIZE]; /* "rule 330 FENCED" */
	char asked_by[VOUCH_NAME_SIZE];	  /* the operator who ran the command */
	int is_switchover;		  /* ... as a switchover */
	/* A VOUCH_RECOVERY_ text, or the trigger of another event. */
	char step[VOUCH_NAME_SIZE];
	/* The upper and the lower bound of the outage, or VOUCH_PAUSE_UNKNOWN.
	 * If only pause_ms is known, it is a lower bound. */
	int64_t pause_ms, pause_least_ms;
	enum vouch_answer is_whole;    /* YES: coverage was proven */
	int is_disowned;	       /* its server ran without its contract */
	uint32_t rule;		       /* that refused it */
	const struct vouch_loss *loss; /* of VOUCH_END_LOSS */
	struct vouch_loss_facts facts;
};

void vouch__happening_begin(struct vouch_happening *happening);
/* Reads an event from a record or a node attribute. `node` is the default
 * for the event's node. Returns false if this release cannot use the event. */
int vouch__happening_read(struct json_object *json, const char *node,
			  struct vouch_happening *happening);
/* The fields that an outcome's record does not have anyway. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__happening_put_more(struct json_object *json,
			  const struct vouch_happening *happening);
/* All of them; NULL without memory. */
struct json_object *
vouch__happening_write(const struct vouch_happening *happening);

/* Is it the grant with which `vouch begin-new_history` began a new history? */
int vouch__happening_is_beginning(const struct vouch_happening *happening);
/* Returns true if both records describe the same event. */
int vouch__happening_is_same(const struct vouch_happening *a,
			     const struct vouch_happening *b);
/* Takes over what `from` knows better. 1: it knew something. */
int vouch__happening_learn(struct vouch_happening *into,
			   const struct vouch_happening *from);

struct vouch_happenings {
	uint32_t count, room;
	struct vouch_happening *items;
	struct vouch_losses
		*losses; /* that items point into; freed with them */
	int failed;	 /* no memory */
};

void vouch__happenings_add(struct vouch_happenings *list,
			   const struct vouch_happening *happening);
/* One for each thing that happened, the oldest first: in the order of the
 * epochs, which no clock changes, and between two of them by the nodes' clocks.
 */
void vouch__happenings_settle(struct vouch_happenings *list);
/* Puts each accepted loss into a settled list, in the place of the two
 * grants that carried it out. The list points into `losses` afterwards. */
void vouch__happenings_add_losses(struct vouch_happenings *list,
				  const struct vouch_losses *losses);
void vouch__happenings_release(struct vouch_happenings *list);

/* --- sharing events (shared_history.c) ------------------------------------ */

/*
 * This is how an event of one node reaches every node's journal (P6-O2). Each
 * node publishes the newest events that it knows, its own and those of others,
 * in its node attribute (peer_positions.h): {"happened": [...]}, newest first.
 * So a node that was offline learns of an event even if the event's node has
 * left. An earlier release ignores this field.
 *
 * Each change of the attribute aborts Pacemaker's transition. After a veto
 * another node may be about to be promoted, so a veto is published only after a
 * delay.
 */

enum {
	VOUCH_SHARED_HISTORY_MAX = 8,	   /* that one node publishes */
	VOUCH_SHARED_HISTORY_AFTER_S = 20, /* by its own clock */
};

/* What this node's journal has, at least of the newest `limit`; with `standing`
 * what its newest summary has is enough. `list` is not settled yet. */
struct vouch_recall {
	uint32_t limit;
	int standing;
	/* Only what this lets through; NULL: all. */
	int (*is_wanted)(const void *context,
			 const struct vouch_happening *happening);
	const void *context;
};
VOUCH_MUST_CHECK enum vouch_error_code
vouch__happenings_recall(struct vouch_journal *journal, const char *node,
			 const struct vouch_recall *how,
			 struct vouch_happenings *list,
			 struct vouch_error *error);

/* Journals something more of a promotion. Without a time it is that of now,
 * when this node heard of it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__shared_history_add(const struct vouch_config *config,
			  const struct vouch_happening *happening,
			  struct vouch_error *error);

#define VOUCH_RECOVERY_MOVES "failover requested"
#define VOUCH_RECOVERY_FAILS "restart requested"
#define VOUCH_RECOVERY_RESTARTS "restart begun"
#define VOUCH_RECOVERY_RETRIES "promotion requested"
/* Journals a step that vouch takes by itself, and its trigger. An error only
 * goes to `log`, which may be NULL. The write may hang on a failed disk, so a
 * step that is meant for such a disk comes first. */
void vouch__recovery_journal(const struct vouch_config *config,
			     const char *step, const char *trigger,
			     void (*log)(const char *));

/* Adds the known events to this node's attribute, as many as keep it below
 * `size` bytes. An unreadable journal adds nothing. */
void vouch__shared_history_put(struct json_object *notes,
			       struct vouch_journal *journal, const char *node,
			       size_t size);
/* Reads the events that the nodes have published. */
void vouch__shared_history_read(const struct vouch_notes_told *notes,
				struct vouch_happenings *list);
/* Journals the published events that the journal lacks. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__shared_history_keep(struct vouch_journal *journal, const char *node,
			   const struct vouch_notes_told *notes,
			   struct vouch_error *error);

#endif
