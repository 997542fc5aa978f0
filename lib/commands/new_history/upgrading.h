/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch upgrade-postgresql runs pg_upgrade on the primary's node, and begins a
 * new history with the result (new_history.h). Going back begins a new history
 * with the old data directory.
 */
#ifndef VOUCH_COMMANDS_NEW_HISTORY_UPGRADING_H
#define VOUCH_COMMANDS_NEW_HISTORY_UPGRADING_H

#include "commands/new_history/new_history.h"
#include "records/history/major_upgrade.h"

#define UPGRADE "vouch upgrade-postgresql"

struct upgrading {
	struct new_history new_history; /* first, for the shared steps */
	struct vouch_error *error;
	uint32_t major;		       /* from the command line */
	char command[VOUCH_NAME_SIZE]; /* as the user ran it */
	enum vouch_upgrade_phase goal; /* the phase after the new history */
	int is_claimed;	 /* an earlier run of this command has claimed an epoch
			  */
	int is_checking; /* the record exists only for the checks of this run */
	struct vouch_upgrade record;
	struct vouch_upgrade_job job;
	struct impact impact;
};

/* --- upgrade_forward.c, upgrade_back.c ------------------------------------ */

VOUCH_MUST_CHECK enum vouch_error_code upgrade_forward(struct upgrading *it);
VOUCH_MUST_CHECK enum vouch_error_code upgrade_back(struct upgrading *it);
VOUCH_MUST_CHECK enum vouch_error_code upgrade_accept(struct upgrading *it);
/* Ends an upgrade whose new cluster never ran, and removes that cluster. */
VOUCH_MUST_CHECK enum vouch_error_code upgrade_abandon(void *state);

/* --- upgrade_checks.c ----------------------------------------------------- */

/* Checks all that can be known while the database serves its clients. */
VOUCH_MUST_CHECK enum vouch_error_code upgrade_check(struct upgrading *it);
/* Repeats the checks that clients can invalidate, and saves the inventory. */
VOUCH_MUST_CHECK enum vouch_error_code upgrade_recheck(struct upgrading *it);
/* Leaves the checked new cluster beside its place. */
VOUCH_MUST_CHECK enum vouch_error_code upgrade_convert(struct upgrading *it);

/* --- upgrade_command.c ---------------------------------------------------- */

/* Sets is_claimed. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_claim_observe(struct upgrading *it);
/* Reads the newest grant that is not void. All zero: there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_last_grant(struct upgrading *it, struct vouch_cluster_grant *grant);
/* Returns true if the grant is of a new branch, and of no promotion. */
int upgrade_begins_branch(const struct vouch_cluster_grant *grant);
/* Succeeds if the database has no second site. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_sites_check(struct upgrading *it);
/* Succeeds if every member's server answers, with that database. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_members_check(struct upgrading *it, uint64_t system_id);
/* Writes the record as a new question to the other nodes. */
VOUCH_MUST_CHECK enum vouch_error_code upgrade_ask(struct upgrading *it);
VOUCH_MUST_CHECK enum vouch_error_code upgrade_answers_await(void *state);
VOUCH_MUST_CHECK enum vouch_error_code upgrade_records_remove(void *state);
int upgrade_is_unclaimed(void *state, char *text);
/* Begins the new history with the goal's directory, and sets the resource's
 * parameters to that directory. */
VOUCH_MUST_CHECK enum vouch_error_code upgrade_switch(void *state);
#define UPGRADE_STEP_SWITCH                                                    \
	{                                                                      \
		.name = "switch", .is_due = new_history_is_unrecorded,         \
		.run = upgrade_switch, .label = "recording the new history",   \
		.text = "Record a new history, and set the resource's paths."  \
	}
/* Runs a procedure that has that step. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_steps_run(struct upgrading *it,
		  const struct vouch_procedure *procedure);

/* --- upgrade_impact.c ----------------------------------------------------- */

/* Names the differences that the new cluster will have. */
void upgrade_changes_name(const struct upgrading *it, struct impact *impact);
/* Refuses an archiver that fails, and adds the plan's warnings. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_changes_check(struct upgrading *it);
/* Compares the running new cluster with the inventory of `impact`. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_compare(struct upgrading *it, struct impact *impact,
		const struct vouch_config *new);

VOUCH_MUST_CHECK enum vouch_error_code
upgrade_inventory_save(struct upgrading *it);
/* Replaces it->impact. Returns false if this node has no saved inventory. */
int upgrade_inventory_load(struct upgrading *it);
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_inventory_forget(struct upgrading *it);

/* --- upgrade_slots.c ------------------------------------------------------ */

/* Records how far the consumer of each logical slot has read, and names the
 * slots that would lose changes. With `is_agreed` such a slot is an error,
 * unless the plan named it. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_slots_survey(struct upgrading *it, int is_agreed);
/* After the stop: fails if a slot would lose changes without a confirmation.
 * Prepares the other slots for pg_upgrade. */
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_slots_check(struct upgrading *it, const struct vouch_config *stopped,
		    const struct vouch_inventory *old);
/* Names the physical and the invalidated slots. */
void upgrade_slots_name(struct impact *impact);
VOUCH_MUST_CHECK enum vouch_error_code
upgrade_standby_slots_name(struct upgrading *it);

#endif
