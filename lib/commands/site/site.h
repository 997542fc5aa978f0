/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch site. A command only records a request in its own cluster, and waits.
 * The work is done in rounds, which each monitor starts on each node as `vouch
 * site tend`. A round queries both sites and takes the step that is due, so an
 * interrupted move resumes by itself.
 */
#ifndef VOUCH_COMMANDS_SITE_SITE_H
#define VOUCH_COMMANDS_SITE_SITE_H

#include "authority/site_handover.h"
#include "commands/steps.h"
#include "diagnosis/sites/site_view.h"
#include "kernel/proof/proof_site_order.h"
#include "storage/state_files.h"

/* Returns true for move, seal, take, lost, remove and forget. */
int vouch__site_has_verb(const char *name);
/* Runs one of these with its argument. Any other name runs the rounds. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__site(struct vouch_call *call,
						   const char *name,
						   const char *argument,
						   struct vouch_error *error);
/* Refuses a command at the standby site. `instead` is the advice, which the
 * database's name follows; NULL advises vouch site move. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__primary_site_check(struct vouch_call *call, const char *instead,
			  struct vouch_error *error);

/* An operator's request that the standby site take over. It is valid until this
 * site records another grant. */
struct site_request {
	uint64_t epoch, until_s;
	char confirming[VOUCH_NAME_SIZE]; /* see site_lost.c; "": no node */
	uint64_t intent;
	/* The first admin_epoch with the prompt, and the last epoch before it.
	 */
	uint64_t generation, after;
};

struct site_run {
	struct vouch_call *call;
	const char *argument;
	struct vouch_steps steps;
	struct vouch_config *config;
	struct vouch_context context;
	struct site_view view;
	struct vouch_local local;
	int is_requested;		  /* at this site */
	char confirming[VOUCH_NAME_SIZE]; /* as in struct site_request */
	uint64_t intent;
	char written[VOUCH_NAMED_SIZE];	 /* by site_request_write() */
	struct vouch_site_notice notice; /* this node's, as it is made */
	int again_ms; /* another round is due so soon; 0: with the next monitor
		       */
	int lock;
	struct vouch_site_notice seal; /* of vouch site take */
	struct impact impact;	       /* of a move or a seal */
	struct vouch_loss loss;	       /* of vouch site lost, as the next two */
	struct vouch_site_branch branch;
	int asking_lock;
	struct vouch_error error;
};

#define site_refuse(it, ...)                                                   \
	vouch__error_set(&(it)->error, VOUCH_E_STATE, __VA_ARGS__)

/* --- site_round.c --- */

struct vouch_deadline site_soon(void);
/* For what goes wrong beside a step; it goes to the system's log. */
void site_log(const char *text);
VOUCH_MUST_CHECK enum vouch_error_code
site_file_lock(struct site_run *it, enum vouch_state_file file, int patience_ms,
	       int *lock);
void site_file_unlock(int *lock);
/* One program at a time acts for the sites on this node. */
VOUCH_MUST_CHECK enum vouch_error_code site_lock(struct site_run *it,
						 int patience_ms);
void site_unlock(struct site_run *it);
/* Reconnects to the cluster, and updates this node's record of the sites. Fails
 * without quorum. */
VOUCH_MUST_CHECK enum vouch_error_code site_open(struct site_run *it);
/* Calls site_open(), and queries both sites. */
VOUCH_MUST_CHECK enum vouch_error_code site_query(struct site_run *it);
/* Stores the results of the query, and takes the step that the kernel names.
 * The caller holds the lock. After VOUCH_SITE_YIELD, the view is out of
 * date. */
VOUCH_MUST_CHECK enum vouch_error_code site_settle(struct site_run *it,
						   enum vouch_site_step *step);
/* Returns the step of a move that is due in the current view. */
enum vouch_site_move_step site_move_step(const struct site_run *it);
/* Signs it->notice, and has this node's server hand it out. */
VOUCH_MUST_CHECK enum vouch_error_code site_notice_put(struct site_run *it);
/* Rounds for as long as one is due soon, unless another program does them. */
VOUCH_MUST_CHECK enum vouch_error_code site_tend(struct site_run *it);
/* Starts the running program once more, to do that. */
void site_tend_aside(const struct vouch_call *call);
VOUCH_MUST_CHECK enum vouch_error_code
site_request_write(struct site_run *it, const struct site_request *request);
/* Journals the CIB's grants by which this site took over. */
VOUCH_MUST_CHECK enum vouch_error_code
site_takeovers_journal(struct site_run *it, uint64_t *newest);

/* The lines for pg_hba.conf, of both sites where there are two; free() them. */
char *site_access_lines(const struct vouch_config *config,
			struct vouch_error *error);
/* Gives the other site's nodes access to this node's server, and retains WAL
 * for them. */
void site_access_keep(struct site_run *it);

/* After the other site was removed: takes both back, and offers the score. */
void site_access_end(struct site_run *it);

VOUCH_MUST_CHECK enum vouch_error_code site_hold(struct site_run *it);
/* On the primary: has Pacemaker demote it, and the demotion cede. Returns when
 * that is over. */
VOUCH_MUST_CHECK enum vouch_error_code site_leave(struct site_run *it,
						  const char *request);

/* --- standby_site.c --- */

VOUCH_MUST_CHECK enum vouch_error_code site_follow(struct site_run *it);
/* Adds this site's seal to it->notice. VOUCH_E_NOT_FOUND: it has none to give.
 */
VOUCH_MUST_CHECK enum vouch_error_code site_seal_add(struct site_run *it);
/* After this site has taken over: lets Pacemaker promote a node. */
VOUCH_MUST_CHECK enum vouch_error_code site_arrive(struct site_run *it);
/* Takes the authority by the other site's seal. */
VOUCH_MUST_CHECK enum vouch_error_code
site_take(struct site_run *it, const struct vouch_site_notice *seal);

/* Leads this node's standby, and notes the source in it->notice. */
void site_source_keep(struct site_run *it);

/* --- The commands. --- */

VOUCH_MUST_CHECK enum vouch_error_code site_move(struct site_run *it);
VOUCH_MUST_CHECK enum vouch_error_code site_seal_write(struct site_run *it);
VOUCH_MUST_CHECK enum vouch_error_code site_seal_take(struct site_run *it);
VOUCH_MUST_CHECK enum vouch_error_code site_lost(struct site_run *it);
VOUCH_MUST_CHECK enum vouch_error_code site_remove(struct site_run *it);
VOUCH_MUST_CHECK enum vouch_error_code site_forget(struct site_run *it);
/* Queries a removed site, and undoes the removal if that site has a claim. */
VOUCH_MUST_CHECK enum vouch_error_code site_removed_check(struct site_run *it);
/* Returns true if this node is asking an operator to confirm a loss. */
int site_intent_is_own(const struct site_run *it);
/* Removes the record of such a question, if its command is gone. */
void site_intent_keep(struct site_run *it);
/* The step that waits until this site has a primary, and reports it. */
VOUCH_MUST_CHECK enum vouch_error_code site_primary_await(void *state);
/* Returns the error that the argument names no site. */
enum vouch_error_code site_unknown(struct site_run *it);

#endif
