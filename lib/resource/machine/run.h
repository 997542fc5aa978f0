/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * One action on its way through the table, and the declarations of the facts
 * and the steps.
 */
#ifndef VOUCH_RESOURCE_MACHINE_RUN_H
#define VOUCH_RESOURCE_MACHINE_RUN_H

#include "authority/promotion.h"
#include "records/authority/marker.h"
#include "records/peers/server_states.h"
#include "resource/agent.h"
#include "resource/machine/node_machine.h"
#include "standby/divergence.h"

struct agent_run {
	struct agent *agent;
	struct vouch_config *config; /* the agent's */
	struct agent_observation seen;
	enum ocf_exitcode result;
	/* A step fails the action by setting these two. */
	enum vouch_error_code code;
	struct vouch_error error;
	struct vouch_error warning; /* for agent_run_warn() */
	int is_nested, has_run_action;
	/* What is journalled after this step. A step that has done nothing
	 * clears `recovery`. */
	const char *recovery, *trigger;

	/* These are opened on their first use. */
	struct vouch_context context;
	struct vouch_error context_error;
	int is_opened;

	/* These were observed with the state. */
	struct vouch_local local;
	struct vouch_marker marker;
	struct vouch_error local_error, marker_error;

	/* A fact or a step leaves these for later rows. */
	struct vouch_error directory_error, root_error, restart_error;
	enum vouch_run_state role; /* of a server that rejects its agent */
	struct vouch_probe own;
	struct vouch_cluster_grant last_grant;
	struct vouch_terms current_terms;
	struct vouch_divergence divergence;
	struct vouch_down down;
	uint64_t sealed_epoch;
	struct vouch_clean_end end;
	struct vouch_deadline stop_deadline;
	struct vouch_probe *positions;
	struct vouch_attempt_result attempt;
	enum vouch_decision decision;
	enum ocf_exitcode old_history_result;
	unsigned int absent_causes; /* of a degraded result */
	int is_comparable;	    /* the recorded contract is loaded */
	int has_just_lost, has_kept_score, has_old_history, has_begun_hold;
	int has_resigned, has_followed;
	uint64_t start_began_ms, start_failed_ms; /* 0: it has not */

	struct {
		int steps; /* enum vouch_next_step */
		struct vouch_deadline deadline;
		char failed[VOUCH_NAME_SIZE]; /* the node to clean up */
		char next[VOUCH_NAME_SIZE];   /* the node to try instead */
		int is_reassessed, would_be_permitted;
		int is_updated, is_offered_instead;
	} veto;
};

/* Takes the rows of that action (run.c). */
void agent_rows_take(struct agent_run *run, enum agent_action action);

/* --- observe.c --- */

/* Logs the trigger, and has the current step journalled with it. */
void agent_run_recover(struct agent_run *run, const char *recovery,
		       const char *trigger);

/* Opens the context once. Returns false, and leaves run->context_error, if the
 * records cannot be used. */
int agent_run_open(struct agent_run *run);
void agent_run_close(struct agent_run *run);
enum agent_state agent_state_observe(struct agent_run *run);
void agent_marker_observe(struct agent_run *run);

/* Logs run->warning if `code` is an error. Returns true if it is none. */
static inline int agent_run_warn(const struct agent_run *run,
				 enum vouch_error_code code)
{
	if (code != VOUCH_OK)
		agent_log(run->warning.text);
	return code == VOUCH_OK;
}

#define AGENT_FACT_FUNCTION(fact) int fact_##fact(struct agent_run *run);
AGENT_FACTS(AGENT_FACT_FUNCTION, AGENT_FACT_FUNCTION)
#undef AGENT_FACT_FUNCTION

#define ROW(number, actions, states, facts, step, ...)                         \
	void step_##step(struct agent_run *run);
#define LOG ROW
#include "resource/machine/rows.h"
#undef LOG
#undef ROW

#endif
