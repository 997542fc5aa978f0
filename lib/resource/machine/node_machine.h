/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A node is a state machine, whose transitions are the rows of rows.h and
 * veto_rows.h. The functions of this header are pure: they read only their
 * arguments.
 */
#ifndef VOUCH_RESOURCE_MACHINE_NODE_MACHINE_H
#define VOUCH_RESOURCE_MACHINE_NODE_MACHINE_H

#include "engines/engine.h"
#include "resource/machine/facts.h"

/* A row is X(state, bit, meaning). The manual's page is built from them. */
// clang-format off
#define AGENT_STATES(X) \
	X(STOPPED, 0, "The server was shut down cleanly.") \
	X(CRASHED, 1, "The server has exited without a clean shutdown.") \
	X(HELD, 2, "A start could not proceed. The monitor retries when the cause may be fixed.") \
	X(REPLAYING, 3, "The server replays WAL, and accepts no queries yet.") \
	X(WARM, 4, "The standby rejects queries. Its agent reports its facts from its files.") \
	X(STANDBY, 5, "The standby accepts read-only queries.") \
	X(DIVERGED, 6, "The standby has diverged, and accepts no connections.") \
	X(PRIMARY, 7, "The server accepts writes, and this node has the record of its promotion.") \
	X(UNPROMOTED, 8, "The server accepts writes without such a record.") \
	X(DISOWNED, 9, "The primary runs without its contract, and its epoch is no longer evidence.") \
	X(UNRESPONSIVE, 10, "The agent's query of the server has failed.") \
	X(FAILED, 11, "The operation fails. After a failed monitor, Pacemaker stops the server.")

#define AGENT_VETO_STATES(X) \
	X(UNCHECKED, 12, "The action does not know yet whether this node has a veto.") \
	X(NO_VETO, 13, "This node has no veto.") \
	X(VETOED, 14, "This node's veto is on record.") \
	X(WATCHED, 15, "A job repeats the check of this node's veto.") \
	X(PASSED_ON, 16, "This node's veto names the next candidate.") \
	X(ANSWERED, 17, "Another node was promoted, and this node's veto is removed.") \
	X(ELIGIBLE, 18, "This node would now be permitted.") \
	X(INELIGIBLE, 19, "This node was not, or would not be, permitted.") \
	X(NO_PRIMARY, 20, "This standby has no veto, and receives no WAL.") \
	X(COULD_REPLACE, 21, "This node would be permitted in place of a vetoed node.") \
	X(OFFERED, 22, "This node has raised its promotion score for that.")

#define AGENT_ACTIONS(X) \
	X(MONITOR, 0, "a recurring monitor") \
	X(PROBE, 1, "Pacemaker's first monitor, or the one after a cleanup") \
	X(CHECK, 2, "a monitor without a cluster manager") \
	X(MONITOR_END, 3, "the rest of those three") \
	X(START, 4, "") \
	X(STOP, 5, "") \
	X(DEMOTE, 6, "") \
	X(PROMOTE, 7, "") \
	X(RECHECK, 8, "a job after a veto") \
	X(PASS_ON, 9, "a job after a veto") \
	X(BEFORE_DEMOTION, 10, "a notification, like the following") \
	X(BEFORE_PROMOTION, 11, "") \
	X(BEFORE_STOP, 12, "only standbys are stopped, and stay down") \
	X(AFTER_CHANGE, 13, "")

/* A row is X(set, members). */
#define AGENT_STATE_SETS(X) \
	X(DOWN, AGENT_STOPPED | AGENT_CRASHED) \
	X(NO_SERVER, AGENT_DOWN | AGENT_HELD) \
	X(STANDBYS, AGENT_STANDBY | AGENT_WARM) \
	X(IN_RECOVERY, AGENT_STANDBYS | AGENT_REPLAYING | AGENT_DIVERGED) \
	X(WRITABLE, AGENT_PRIMARY | AGENT_UNPROMOTED | AGENT_DISOWNED) \
	X(ANY, AGENT_NO_SERVER | AGENT_IN_RECOVERY | AGENT_WRITABLE | AGENT_UNRESPONSIVE) \
	X(RECORDED, AGENT_VETOED | AGENT_WATCHED | AGENT_PASSED_ON)

#define AGENT_BIT(name, bit, meaning) AGENT_##name = 1 << (bit),
#define AGENT_SET(name, members) AGENT_##name = (members),
#define AGENT_FACT(name, ...) AGENT_FACT_##name,

/* What an action knows of the state is a set, such as AGENT_IN_RECOVERY after a
 * start. It is AGENT_ANY until the node is observed. */
enum { AGENT_STATES(AGENT_BIT) AGENT_VETO_STATES(AGENT_BIT) AGENT_STATE_SETS(AGENT_SET) };
enum agent_action { AGENT_ACTIONS(AGENT_BIT) };
enum agent_fact { AGENT_NO_FACT, AGENT_FACTS(AGENT_FACT, AGENT_FACT, AGENT_FACT) AGENT_FACT_COUNT };
// clang-format on

enum { AGENT_MONITORS = AGENT_MONITOR | AGENT_PROBE | AGENT_CHECK };

struct agent_row {
	int number; /* 0 for a plain function */
	unsigned int actions, from;
	int facts[5];
	unsigned int to; /* 0: the state stays */
	int is_last;
	const char *text;     /* NULL: the row is not logged */
	const char *recovery; /* the step's name in the journal, or NULL */
};

extern const struct agent_row agent_rows[];
extern const size_t agent_row_count;

/* `is_down` is true if a start has left the server down, and `is_promoted` if
 * this node's marker belongs to the server. */
unsigned int agent_state_of(enum vouch_run_state server, int is_warm,
			    int is_down, int is_promoted);
/* Returns the first row from `row` on that matches, or NULL. It asks `holds`
 * at most once for each fact, and only for those that it needs. */
const struct agent_row *agent_row_find(const struct agent_row *row,
				       enum agent_action action,
				       unsigned int state,
				       int (*holds)(void *, enum agent_fact),
				       void *data);

#endif
