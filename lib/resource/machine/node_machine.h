/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A node is a state machine. Each action observes the node, asks agent_decide()
 * for the next step, and carries that step out, until no row of rows.h is left.
 * The functions of this header are pure: they read only their arguments.
 */
#ifndef VOUCH_RESOURCE_MACHINE_NODE_MACHINE_H
#define VOUCH_RESOURCE_MACHINE_NODE_MACHINE_H

#include "engines/engine.h"
#include "resource/machine/conditions.h"

/* A row is X(state, its group in the manual's diagram, meaning). */
// clang-format off
#define AGENT_STATES(X) \
	X(STOPPED, NO_SERVER, "The server was shut down cleanly.") \
	X(CRASHED, NO_SERVER, "The server has exited without a clean shutdown.") \
	X(HELD, NO_SERVER, "A start could not proceed. The monitor retries when the cause may be fixed.") \
	X(REPLAYING, IN_RECOVERY, "The server replays WAL, and accepts no queries yet.") \
	X(UNOPENED, IN_RECOVERY, "The standby rejects queries. Its agent reports its facts from its files.") \
	X(STANDBY, IN_RECOVERY, "The standby accepts read-only queries.") \
	X(DIVERGED, IN_RECOVERY, "The standby has diverged, and accepts no connections.") \
	X(PRIMARY, WRITABLE, "The server accepts writes, and this node has the record of its promotion.") \
	X(UNPROMOTED, WRITABLE, "The server accepts writes without such a record.") \
	X(UNRESPONSIVE, ANY, "The agent's query of the server has failed.")
// clang-format on

enum agent_state {
	AGENT_UNOBSERVED,
#define AGENT_STATE_NAME(state, ...) AGENT_##state,
	AGENT_STATES(AGENT_STATE_NAME)
#undef AGENT_STATE_NAME
		AGENT_STATE_COUNT
};

enum agent_action {
	AGENT_MONITOR,
	AGENT_PROBE, /* Pacemaker's first monitor, or the one after a cleanup */
	AGENT_CHECK, /* a monitor without a cluster manager */
	AGENT_START,
	AGENT_STOP,
	AGENT_DEMOTE,
	AGENT_PROMOTE,
	AGENT_RECHECK, /* the jobs after a veto */
	AGENT_PASS_ON,
	/* The others are notifications. */
	AGENT_BEFORE_RETURN, /* the demoted node will be promoted again */
	AGENT_BEFORE_DEMOTION,
	AGENT_BEFORE_PROMOTION,
	AGENT_BEFORE_STOP, /* only standbys are stopped, and stay down */
	AGENT_AFTER_CHANGE,
	AGENT_ACTION_COUNT
};

enum agent_fact {
	AGENT_NO_FACT,
#define AGENT_FACT_NAME(fact) AGENT_FACT_##fact,
	AGENT_FACTS(AGENT_FACT_NAME, AGENT_FACT_NAME)
#undef AGENT_FACT_NAME
		AGENT_FACT_COUNT
};

enum { AGENT_ROW_FACTS = 5, AGENT_ROW_END = 1000 };

struct agent_row {
	int number;
	unsigned int actions,
		states; /* sets of bits; no state: none is observed */
	int facts[AGENT_ROW_FACTS];
	int then;	      /* the action continues at this number */
	const char *text;     /* NULL: the row is not logged */
	const char *recovery; /* the step's name in the journal, or NULL */
};

extern const struct agent_row agent_rows[];
extern const size_t agent_row_count;

/* What an action knows so far. Zero means not observed. */
struct agent_observation {
	enum agent_action action;
	enum agent_state state; /* in which the action has found the node */
	uint8_t facts[AGENT_FACT_COUNT]; /* enum vouch_answer */
	int has_failed;			 /* a step has */
	int from; /* the lowest row that can still match */
};

struct agent_decision {
	enum {
		AGENT_FINISH,
		AGENT_OBSERVE_STATE,
		AGENT_OBSERVE_FACT,
		AGENT_TAKE_STEP,
	} next;
	enum agent_fact fact;
	const struct agent_row *row;
};

/* `is_down` is true if a start has left the server down, and `is_promoted` if
 * this node's marker belongs to the server. */
enum agent_state agent_state_of(enum vouch_run_state server, int is_unopened,
				int is_down, int is_promoted);
struct agent_decision agent_decide(const struct agent_observation *seen);
/* Moves past a row whose step was taken, and forgets what it may have changed.
 */
void agent_advance(struct agent_observation *seen, const struct agent_row *row);

#endif
