/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Each action on this node's server goes through one table (machine/rows.h). It
 * returns an OCF exit code, and reports its reason to the caller. The resource
 * agent, the guard, the command line and the public interface use the same
 * actions. The rest of this header is what the table's steps are built from.
 */
#ifndef VOUCH_RESOURCE_AGENT_H
#define VOUCH_RESOURCE_AGENT_H

#include <crm/common/results.h>

#include "authority/contract.h"
#include "common/config.h"
#include "engines/engine.h"
#include "standby/standby.h"
#include "summary/decision.h"

struct vouch_attempt_result;
struct vouch_down;
struct vouch_marker;

/* The promotion itself lies above this layer, in lib/api. */
struct agent_promotion {
	enum vouch_decision (*run)(struct vouch_context *,
				   struct vouch_deadline,
				   struct vouch_attempt_result *,
				   struct vouch_error *);
	/* Records a request that could not be decided. */
	void (*reject)(struct vouch_context *, struct vouch_error *why);
};

struct agent {
	struct vouch_config config;
	const struct vouch_engine *engine;
	struct vouch_deadline deadline; /* below the operation's timeout */
	/* Only the guard sets these two. Another agent then runs the server,
	 * and may have done so before vouch was installed. */
	int guards;
	void (*cluster_adapt)(struct vouch_context *context);
	/* Only the resource agent can run the commands of the policies. */
	void (*policy)(struct agent *agent);
	/* It alone takes part in vouch password. */
	enum vouch_error_code (*password_serve)(struct vouch_context *,
						struct vouch_error *);
	/* This is vouch__give_way(), which lies above this layer. */
	void (*give_way)(const struct vouch_config *config, vouch_tell *log);
	const struct agent_promotion *promotion;
	/* Why a current parameter cannot be used; empty if all can. */
	char problem[sizeof(((struct vouch_error *)0)->text)];
	/* A server that this action starts gets the current parameters. */
	int parameters_are_of_start;
	/* The end of the WAL of the server that was just stopped; 0: unknown.
	 */
	uint32_t ended_timeline;
	uint64_t ended_lsn;
	int ended_clean; /* that server was shut down cleanly */
	int comes_back;	 /* a crashed primary is promoted again at once */
	int has_failed_assertion;
};

static inline int agent_is_unmanaged(const struct agent *agent)
{
	return strcmp(agent->config.manager, "none") == 0;
}

/* Behind a guard, servers also come and go without a notification. */
static inline int agent_is_notified(const struct agent *agent)
{
	return !agent_is_unmanaged(agent) && !agent->guards;
}

static inline int agent_is_healthy(enum ocf_exitcode result)
{
	return result == PCMK_OCF_OK || result == PCMK_OCF_RUNNING_PROMOTED;
}

/* Returns a deadline in `ms`, or the action's own if that comes first. */
static inline struct vouch_deadline agent_within(const struct agent *agent,
						 int ms)
{
	return vouch__deadline_within(agent->deadline, ms);
}

/* Returns a deadline after a fraction of the action's remaining time. */
static inline struct vouch_deadline agent_share(const struct agent *agent,
						int parts, int of)
{
	return agent_within(agent, vouch__deadline_left_ms(agent->deadline) /
					   of * parts);
}

/* --- Pacemaker's actions --- */

enum ocf_exitcode agent_start(struct agent *agent);
enum ocf_exitcode agent_stop(struct agent *agent);
enum ocf_exitcode agent_promote(struct agent *agent);
enum ocf_exitcode agent_promote_with(struct agent *agent,
				     const struct agent_promotion *promotion);
enum ocf_exitcode agent_demote(struct agent *agent);
enum ocf_exitcode agent_notify(struct agent *agent);
enum ocf_exitcode agent_validate(struct agent *agent);
enum ocf_exitcode agent_reload(struct agent *agent);
enum ocf_exitcode agent_monitor(struct agent *agent);

/* Leaves a notification to the worker if that is possible, and then returns
 * true. */
int agent_notify_delegate(void);
/* Each monitor passes its result here (worker/degraded_cleanup.c). */
void agent_degraded_note(enum ocf_exitcode found);

/* --- ocf_action.c --- */

/* Returns the operation's timeout, less a margin for reporting the result. */
struct vouch_deadline agent_deadline(void);
struct vouch_deadline agent_deadline_of(long timeout_ms);
/* Returns true for a monitor without an interval: Pacemaker's first one, or the
 * one after a cleanup. */
int agent_is_probe(void);
/* Returns "pgsql" of "pgsql:1". It fails if Pacemaker did not run the agent. */
int agent_resource_name(char *name, size_t size);
/* These return true if Pacemaker's current plan has that operation on this
 * node, on the named node, or on any node. */
int agent_is_planned(const struct agent *agent, const char *operation);
int agent_is_planned_on(const char *node, const char *operation);
int agent_is_any_planned(const char *operation);
/* Returns the first member on which the plan has that operation, or NULL. */
const struct vouch_member *agent_planned_member(const struct agent *agent,
						const char *operation);
/* Returns true if this node is demoted and another one is promoted next. There
 * is no primary to follow yet, and that promotion updates all standbys. */
int agent_is_succeeded(const struct agent *agent);
/* Counts the other members whose servers run after Pacemaker's plan. */
uint32_t agent_remaining_count(const struct agent *agent);
/* Returns true if Pacemaker stops this instance after its demotion. */
int agent_stops_next(const struct agent *agent);
/* These return the member that the plan promotes or demotes, or NULL if there
 * is none, or if it is this node. */
const struct vouch_member *agent_other_candidate(const struct agent *agent);
const struct vouch_member *agent_other_demoted(const struct agent *agent);
/* Returns true if this notification has no news for the agent. */
int agent_notify_is_idle(void);
/* Returns true if the clone's meta attribute `notify` is false. */
int agent_notify_is_off(void);
int agent_is_before_return(void);
/* Returns true for that notification. A NULL `operation` matches any. */
int agent_notify_is(const char *type, const char *operation);
/* Returns true if the action neither starts nor promotes a server. */
int agent_only_stops_or_checks(const char *action);
/* A node that was removed from `members` is neither started nor promoted.
 * Returns true for the other actions, which its server gets until it is
 * stopped. */
int agent_removed_member_add(struct vouch_config *config, const char *action);
/* Returns the degraded code for the role that Pacemaker expects. */
enum ocf_exitcode agent_goes_on_unseen(void);
/* This is the only place where the library's errors become OCF exit codes. */
enum ocf_exitcode agent_code(const struct vouch_error *error);
/* Reports the error as the exit reason, and returns its exit code. */
enum ocf_exitcode agent_fail(const struct vouch_error *error);
/* Opens the context of an action, with the agent's own engine. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_context_open(struct agent *agent, struct vouch_context *context,
		   struct vouch_error *error);

/* Opens only the cluster, for an action that runs for long. The caller closes
 * it. Its module is loaded now, because a package update may replace it. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_cluster_open(struct agent *agent, struct vouch_context *context,
		   struct vouch_error *error);

/* Opens the context, and loads the recorded contract into the configuration. */
VOUCH_MUST_CHECK static inline enum vouch_error_code
agent_contract_open(struct agent *agent, struct vouch_context *context,
		    struct vouch_error *error)
{
	const enum vouch_error_code code =
		agent_context_open(agent, context, error);

	return code == VOUCH_OK ? vouch__contract_load(&agent->config, error)
				: code;
}

/* --- exit_reason.c --- */

/* The program for which a thread runs an action. */
struct agent_caller {
	FILE *pacemaker; /* a resource agent's stream for exit reasons */
	const char *job; /* that this child of the worker runs, or NULL */
	int request;	 /* that job's file in the queue */
	int row;	 /* whose step is being taken, or 0 */
	/* Any other program gets the reasons and the log lines here. Each may
	 * be NULL. */
	vouch_tell *reason, *log;
	struct vouch_error last; /* the newest reason */
};

/* Names this thread's caller, until it is set to NULL. */
void agent_caller_set(struct agent_caller *caller);
/* The following log lines name that row. Returns the previous one. */
int agent_row_set(int row);
/* Returns true if the process is no resource agent. It may have other threads,
 * and outlives the action. */
int agent_is_embedded(void);
static inline int agent_has_policies(const struct agent *agent)
{
	return !agent->guards && !agent_is_embedded();
}
/* Returns true if a worker has stopped this job, but could not kill it, because
 * an earlier worker had begun it. */
int agent_job_is_withdrawn(void);
/* Returns a variable that Pacemaker has passed, or NULL. An embedded action has
 * none, so it sees no plan, and its monitor is a probe. */
const char *agent_variable(const char *name);

/* Reports why an action failed. Pacemaker shows only the beginning, so the
 * cause and the command to run come first. */
void agent_reason(const char *format, ...)
	__attribute__((format(printf, 1, 2)));
/* Does the same with a separate text of at most 127 bytes for Pacemaker. */
void agent_reason_show(const char *shown, const char *text);
void agent_log(const char *text);
/* Logs the error that the call leaves in `warning`, and is true if none. */
#define AGENT_WARN(call)                                                       \
	({                                                                     \
		struct vouch_error warning = { 0 };                            \
		agent_warn(call, &warning);                                    \
	})
int agent_warn(enum vouch_error_code code, const struct vouch_error *error);
/* Removes the invariant from the end of the text. If the text is still too
 * long, it keeps whole sentences, and names the command that shows the rest. */
void reason_fit(const char *text, char shown[VOUCH_REASON_SIZE]);

/* States an invariant. In the simulator a violation aborts. In production it is
 * logged, and this action promotes no server. Nothing else changes, so no
 * assertion stops a primary. */
#define AGENT_ASSERT(agent, invariant, condition)                              \
	((condition) ? (void)0                                                 \
		     : agent_assertion_fail(agent, invariant, #condition,      \
					    __func__))
void agent_assertion_fail(struct agent *agent, const char *invariant,
			  const char *condition, const char *function);

/* --- node_facts.c --- */

/* Both return false for a marker that cannot be read. */
int agent_has_marker(const struct agent *agent);
int agent_has_no_marker(const struct agent *agent);
/* Returns true if the marker belongs to this server's WAL. The marker of an
 * unverified promotion fits every timeline. */
int agent_marker_fits(const struct vouch_marker *marker,
		      const struct vouch_local *local);
/* Returns true if this node's agent started the server, with the recorded
 * incarnation. */
int agent_incarnation_is_own(struct agent *agent,
			     const struct vouch_local *local);
/* Returns true if this node has seen any promotion. A database without an epoch
 * proves nothing, because users may have dropped the tables. An unreadable
 * journal counts as yes. */
int agent_was_adopted(const struct agent *agent);
/* Succeeds if no other operation holds this node's lock. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_lock_try(const struct agent *agent, const char *purpose,
	       struct vouch_error *error);
/* Returns true if a promotion of this node may have been interrupted. */
int agent_attempt_is_open(struct vouch_context *context, struct agent *agent);
/* Returns true if this node is proven to have diverged (P6-S3). */
int agent_has_diverged(const struct agent *agent);
/* Returns true if a start has left the server down. */
int agent_is_down(const struct agent *agent);
int agent_has_database(const char *pgdata);
/* Queries this node's server as the other members do, for at most `ms`. */
int agent_self_probe(const struct agent *agent, int ms,
		     struct vouch_probe *probe, struct vouch_error *error);
/* Queries the other members, each only briefly. */
void agent_others_ask(const struct agent *agent, struct vouch_deadline deadline,
		      struct vouch_probe *probes);
/* Returns true if another member responds as a primary. */
int agent_sees_primary(const struct agent *agent,
		       struct vouch_deadline deadline);
/* Returns true if one of these standbys has each commit that k of the `listed`
 * ones acknowledged. This only predicts the kernel's verdict, for choices that
 * prove nothing. */
int agent_are_enough(uint32_t standbys, int k, uint32_t listed);

/* --- server_start.c --- */

/* Settles the durable records before a server starts. No server may run. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_start_prepare(struct vouch_context *context, struct agent *agent,
		    struct vouch_start *start, struct vouch_error *error);
void agent_mark_keep(struct agent *agent,
		     const struct vouch_directory *directory);
/* Restarts this standby within the current action. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_start_again(struct vouch_context *context, struct agent *agent,
		  struct vouch_error *error);

/* --- start_prevented.c, old_history.c --- */

/* Lets a standby take over from a crashed primary. Returns true if the server
 * stays down, and the reason was reported. */
int agent_down_give_way(struct agent *agent, struct vouch_context *context);
/* Returns true if the server stays down for an old history. *code is then the
 * result of the start. */
int agent_down_for_history(struct agent *agent, struct vouch_context *context,
			   enum ocf_exitcode *code);
/* Completes a restored backup, so that the end of its WAL is known. No server
 * may run. */
VOUCH_MUST_CHECK enum vouch_error_code
agent_backup_complete(const struct agent *agent, struct vouch_error *error);
/* Returns true during a rejoin, and after an interrupted one. */
int agent_is_rejoining(const struct agent *agent);
/* Before a start: returns true if the server must stay down, and fills `down`.
 * It begins the base backup of the new database if that was ordered. */
int agent_history_join(struct agent *agent, struct vouch_context *context,
		       struct vouch_down *down);
/* Does what `vouch upgrade-postgresql` asks of this node, and answers. */
void agent_upgrade_answer(struct agent *agent, struct vouch_context *context);

/* --- periodic_work.c --- */

/* Records the other members' WAL positions (records/peers/peer_positions.h). It
 * reports the reason and returns false if the record cannot be written. */
int agent_note_others(struct agent *agent);
/* Has the worker check whether vouch password has a request. */
void agent_password_request(const struct agent *agent);
/* Sets a standby's promotion score again if Pacemaker has lost it. */
void agent_score_keep(struct vouch_context *context, struct agent *agent);

/* --- admission.c --- */

/* Admits each streaming standby that is not verified yet, and returns how many
 * are admitted. */
uint32_t agent_admit(struct agent *agent, const struct vouch_local *local);
/* Admits the standbys after a change, and waits briefly until all stream. */
void agent_admit_soon(struct agent *agent);

/* --- enforced_contract.c --- */

/* Returns true if this primary runs without the recorded contract. */
int agent_lacks_contract(const struct agent *agent,
			 const struct vouch_local *local);
/* Returns the epoch of a seal that the WAL has passed without a promotion, or
 * 0. */
uint64_t agent_passed_seal(const struct agent *agent,
			   struct vouch_context *context, uint32_t timeline,
			   uint64_t end);

/* Disowns the epoch of such a primary in the WAL and in the cluster, and
 * reports the reason (P6-S1). */
void agent_contract_disown(struct agent *agent, const struct vouch_local *local,
			   uint64_t epoch);
/* Disowns the commits of a server that writes without a promotion (P6-A1,
 * P6-S1). */
void agent_unpromoted_disown(struct agent *agent, struct vouch_context *context,
			     const struct vouch_local *local);
/* Does either, if it is due, before a demotion or a stop. No monitor may have
 * run yet. */
void agent_unenforced_disown(struct agent *agent,
			     struct vouch_context *context);
void agent_seal_revoke(struct agent *agent, struct vouch_context *context,
		       uint64_t epoch);
/* Revokes a passed seal that only the CIB has: the data directory was copied,
 * or the journal was lost. */
void agent_shared_seal_revoke(struct agent *agent,
			      struct vouch_context *context,
			      const char *incarnation);
/* Revokes the seal and the epoch of an old version that has run since an
 * unfinished upgrade converted it. */
void agent_converted_revoke(struct agent *agent, struct vouch_context *context);

/* --- after_veto.c --- */

/* Reports a veto as the exit reason. */
void agent_veto_say(struct vouch_context *context, struct agent *agent,
		    const struct vouch_attempt_result *result);

/* --- other_site.c --- */

/* Asks the cluster for a second site, if this node knows of none. Returns true
 * if it has learnt of one. A new node must know that before Pacemaker can
 * promote it (P6-A1). */
int agent_site_hear(struct agent *agent, struct vouch_context *context);
/* After a start: waits while `vouch site tend` checks whether a removed site
 * has taken over while this node was down (P6-A1). */
void agent_site_await(const struct agent *agent);
/* Has the worker run `vouch site tend`, if there is another site. */
void agent_site_request(const struct agent *agent);
/* Before a promotion: restores this site's branch in a CIB that has lost it, so
 * that no node gives way to the branch that it replaced (P6-S1). */
void agent_site_share(const struct agent *agent, struct vouch_context *context);

#endif
