/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The state of one vouch rejoin. Only this folder includes it. */
#ifndef VOUCH_COMMANDS_REJOIN_REJOIN_RUN_H
#define VOUCH_COMMANDS_REJOIN_REJOIN_RUN_H

#include "authority/policy.h"
#include "commands/commands.h"
#include "commands/layout.h"
#include "commands/members.h"
#include "commands/steps.h"
#include "engines/engine_admin.h"
#include "standby/rejoin.h"

enum { REJOIN_QUERY_MS = 30000 };

#define REJOIN_EDITS_LOST                                                      \
	"Files in %s that were added or edited since the interrupted run are " \
	"not kept."

struct rejoin_run {
	struct vouch_call *call;
	struct vouch_config *config;
	const struct vouch_rejoin_options *options;
	struct vouch_context context;
	const struct vouch_engine_admin *admin;
	struct vouch_deadline deadline; /* for queries */
	struct vouch_deadline work; /* for steps that grow with the database */
	vouch_tell *progress;	    /* for the output of a long copy */
	struct vouch_directory directory;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	char clone[VOUCH_NAME_SIZE + 8]; /* the resource's name */
	struct vouch_rejoin_facts facts;
	struct vouch_rejoin_plan plan;
	struct vouch_policy_step permit;
	struct vouch_fork_count count;
	struct vouch_diverged branch;
	char report[VOUCH_PATH_SIZE]; /* the folder, once it is saved */
	int rewind;		      /* otherwise the node is re-cloned */
	struct vouch_pg_places places;
	/* Empty if there is room for both the old and the new directory. */
	char lack[VOUCH_TEXT_SIZE];
	/* Beside the primary, it has a complete copy; NULL: none has. */
	const struct vouch_member *standby;
	int in_place; /* the old directory goes before the new one is complete
		       */
	int restores; /* a re-clone tries clone_command first */
	int follows_site;	       /* the primary is at the other site */
	struct vouch_rejoin_swap swap; /* major is 0 until it is on record */
	int is_resumed;	   /* an earlier run has completed the new directory */
	int has_rejoined;  /* the last rejoin has replaced the directory */
	int is_unfinished; /* ... but has not let the server start */
	int is_done;	   /* that rejoin has left nothing to replace */
	int has_begun;	   /* the plan was confirmed */
	int discards_wal;  /* there is no room to save the unarchived WAL */
	struct impact impact;
	struct vouch_inventory layout; /* what is kept of the directory */
	char how[VOUCH_TEXT_SIZE];
	struct vouch_error error;
	struct vouch_missing missing; /* such a node is re-cloned */
	int runs;		      /* Pacemaker must stop the server first */
	int behind; /* the node has not diverged, and is re-cloned on request */
	int is_incomplete; /* the directory is neither the old nor the new one
			    */
};

static inline const struct vouch_member *
rejoin_primary(const struct rejoin_run *it)
{
	return &it->config->members[it->plan.primary];
}

/* A resumed swap has no plan, and its primary may no longer be a member. A
 * rejoin that is done may have found no primary, and the result is NULL. */
static inline const char *rejoin_source(const struct rejoin_run *it)
{
	if (it->plan.primary == it->config->member_count)
		return NULL;
	return it->is_resumed ? it->swap.primary : rejoin_primary(it)->name;
}

/* --- rejoin_facts.c ------------------------------------------------------- */

/* Returns true with --method=copy. */
int rejoin_is_to_copy(const struct rejoin_run *it);
int rejoin_is_to_overwrite(const struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code rejoin_clone_name(struct rejoin_run *it);
/* Fills `facts` and `plan`. Stops the server once nothing forbids the rejoin.
 */
VOUCH_MUST_CHECK enum vouch_error_code rejoin_facts_read(struct rejoin_run *it);
/* Returns true if a rejoin may have banned the database from this node. */
int rejoin_is_away(const struct vouch_config *config);
/* Lifts that ban, without waiting for the server. */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_give_back(struct vouch_context *context, struct vouch_deadline deadline,
		 struct vouch_error *error);

/* --- rejoin_impact.c ------------------------------------------------------ */

/* Chooses the layout, and names what the rejoin changes or destroys. */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_impact_name(struct rejoin_run *it);
/* Chooses the layout again. Fails if that would destroy more than the plan. */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_layout_renew(struct rejoin_run *it);
/* Saves the WAL that neither the archive nor the primary has. */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_unarchived_save(struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code rejoin_impact_verify(void *state);

/* --- rejoin_in_place.c ---------------------------------------------------- */

/* Queries the members again. Returns a standby that has all the WAL that this
 * node shares with the primary, or NULL. */
const struct vouch_member *rejoin_standby_find(struct rejoin_run *it);
/* Sets permit.epoch to the epoch of the diverged WAL, if that is known. */
VOUCH_MUST_CHECK enum vouch_error_code rejoin_epoch_find(struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_end_publish(struct rejoin_run *it);

/* --- rejoin_method.c ------------------------------------------------------ */

/* Fills `rewind`, `how`, `places`, `lack`, `standby` and `in_place`. */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_method_choose(struct rejoin_run *it);
/* Returns true if a database is given up before the new one is complete. */
int rejoin_gives_up_copy(const struct rejoin_run *it);
/* Returns true if the copy for --keep is still to be made. */
int rejoin_is_to_keep(const struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code rejoin_keep(void *state);

/* --- rejoin_policy.c ------------------------------------------------------ */

/* Succeeds if the rejoin destroys nothing but unacknowledged WAL. */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_policy_check(struct rejoin_run *it);
/* Adds the completed rejoin to the history and the metrics. */
void rejoin_policy_record(const struct rejoin_run *it);

/* --- rejoin_report.c ------------------------------------------------------ */

/* Counts and lists the commits that only this node has. */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_branch_read(struct rejoin_run *it);
int rejoin_has_report(const struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code rejoin_report_keep(void *state);

/* --- rejoin_report.c ------------------------------------------------------ */

void rejoin_introduce(void *state, FILE *plan);
/* Sets the call's summary and result. */
void rejoin_result_set(const struct rejoin_run *it);

#endif
