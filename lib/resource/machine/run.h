/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * One action on its way through the tables, and the declarations of the facts,
 * the steps and the plain functions.
 */
#ifndef VOUCH_RESOURCE_MACHINE_RUN_H
#define VOUCH_RESOURCE_MACHINE_RUN_H

#include "authority/promotion.h"
#include "records/authority/marker.h"
#include "records/peers/server_states.h"
#include "resource/agent.h"
#include "resource/machine/node_machine.h"
#include "standby/divergence.h"

#define AGENT_NOTHING(...)
#define AGENT_DETAIL(name, type) type name;
struct agent_details {
	AGENT_FACTS(AGENT_NOTHING, AGENT_NOTHING, AGENT_DETAIL)
};

struct agent_run {
	struct agent *agent;
	struct vouch_config *config; /* the agent's */
	struct vouch_context *context;
	enum agent_action action;
	int is_nested, has_run_action;
	/* A step finds its row's `to` here, and may narrow it. It sets
	 * AGENT_ANY after an error that the action survives. */
	unsigned int state;
	enum ocf_exitcode result;
	/* A step fails the action by setting these two. */
	enum vouch_error_code code;
	struct vouch_error error;
	/* What is journalled after the current step. */
	const char *recovery, *trigger;
	/* A step without an effect sets this. The state then stays, nothing is
	 * journalled, and the action continues with the next row. */
	int is_void;
	struct agent_details details;

	/* These are unknown until a step has tried to open them. */
	enum vouch_answer has_records, has_contract;
	struct vouch_error context_error;

	/* These were observed together. */
	unsigned int found; /* the state, or 0 */
	struct vouch_local local;
	struct vouch_marker marker;
	struct vouch_error local_error, marker_error;

	/* Steps leave these for later rows. */
	struct vouch_error directory_error, root_error;
	enum vouch_run_state role; /* of a server that rejects its agent */
	struct vouch_probe own;
	struct vouch_cluster_grant last_grant;
	struct vouch_divergence divergence;
	struct vouch_clean_end end;
	struct vouch_deadline stop_deadline;
	struct vouch_probe *positions;
	struct vouch_attempt_result attempt;
	enum vouch_decision decision;
	enum ocf_exitcode old_history_result;
	unsigned int absent_causes; /* of a degraded result */
	int has_just_lost, upstream_is_due, has_divergence;
	int has_followed, has_adopted, has_restarted;
	int has_kept_score, has_old_history, was_last_primary, start_can_wait;
	int has_resigned, is_comparing, site_is_barred;
	uint64_t start_began_ms, start_failed_ms;

	struct {
		int steps; /* enum vouch_next_step */
		struct vouch_deadline deadline;
		char next[VOUCH_NAME_SIZE]; /* the node to try instead */
		int is_temporary;	    /* as the record states */
		int had_failed;		    /* before the newest check */
	} veto;
};

typedef void agent_step(struct agent_run *run);

#define AGENT_FACT_FUNCTION(name) int fact_##name(const struct agent_run *run);
#define AGENT_FIND_FUNCTION(name, type)                                        \
	int fact_##name(const struct agent_run *run, type *found);
AGENT_FACTS(AGENT_NOTHING, AGENT_FACT_FUNCTION, AGENT_FIND_FUNCTION)

#define ROW(number, actions, from, facts, step, ...) agent_step step_##step;
#define LOG ROW
#define RUN(actions, from, function) agent_step agent_##function;
#include "resource/machine/rows.h"
#include "resource/machine/veto_rows.h"
#undef RUN
#undef LOG
#undef ROW

/* Each action begins with one of these (actions/). */
agent_step agent_monitor_begin, agent_start_begin, agent_demotion_begin,
	agent_candidate_begin, agent_return_expect, agent_demotion_expect,
	agent_promotion_expect, agent_stop_expect, agent_change_follow;

/* Each of these does its routine work if that is due. */
agent_step agent_server_review, agent_clients_admit, agent_backlog_request,
	agent_reads_review, agent_held_reads_review, agent_contract_follow,
	agent_feedback_expire, agent_positions_record, agent_renewal_request,
	agent_renewal_hasten, agent_readiness_request, agent_readiness_renew,
	agent_policy_keep, agent_commit_watch_keep, agent_crash_watch_keep,
	agent_grant_watch_keep, agent_clock_watch_keep, agent_clocks_await,
	agent_pause_record, agent_return_keep, agent_return_offer,
	agent_handover_finish, agent_site_cede;

/* --- run.c --- */

int agent_fact_observe(const struct agent_run *run, enum agent_fact fact,
		       struct agent_details *details);
/* Takes the rows of that action, beginning in run->state. */
void agent_rows_take(struct agent_run *run, enum agent_action action);

/* --- step.c --- */

/* Takes a row's step, and moves to the next state. Returns true if the action
 * ends with that row. */
int agent_step_take(struct agent_run *run, const struct agent_row *row,
		    agent_step *step);
/* Logs the trigger, and has the current step journalled with it. */
void agent_run_recover(struct agent_run *run, const char *recovery,
		       const char *trigger);

/* --- observe.c --- */

/* These open the context once, and return false if the records cannot be used.
 * The first then logs the error, and the second fails the action. */
int agent_records_open(struct agent_run *run);
int agent_records_require(struct agent_run *run);
/* Opens the records, and loads the recorded contract into the configuration. */
int agent_contract_load(struct agent_run *run);
void agent_run_close(struct agent_run *run);
/* Queries the server once, and returns the state. */
unsigned int agent_state_observe(struct agent_run *run);
/* Returns true if this node has a readable marker. */
int agent_marker_observe(struct agent_run *run);
int agent_holds_authority(const struct agent_run *run);
/* The stop of such a server can wait. */
int agent_is_healthy_primary(const struct agent_run *run);

/* --- periodic_work.c, standby_contract.c, start_prevented.c --- */

int agent_positions_are_due(const struct agent_run *run);
int agent_loads_module(const struct agent_run *run);
/* Returns true on an upgraded node that does not require the module yet. */
int agent_module_is_pending(const struct agent *agent);
/* Ends that state if every member has loaded the module. */
void agent_module_require(const struct agent *agent);
/* Decides whether the failed start may become a hold. */
void agent_start_failure_note(struct agent_run *run);

#endif
