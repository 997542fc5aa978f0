/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What vouch accept-loss, vouch bootstrap and vouch upgrade-postgresql share.
 * The kernel decides their claims, and authority/begin_history.h carries them
 * out. These functions have Pacemaker stop and start the database around a
 * claim.
 */
#ifndef VOUCH_COMMANDS_NEW_HISTORY_NEW_HISTORY_H
#define VOUCH_COMMANDS_NEW_HISTORY_NEW_HISTORY_H

#include "authority/begin_history.h"
#include "commands/commands.h"
#include "commands/members.h"
#include "commands/steps.h"

#define NEW_HISTORY_ID "anew-" /* begins the request id of each such claim */

/* A command's state begins with this structure, so that the steps below can be
 * rows of its procedure. */
struct new_history {
	struct vouch_call *call;
	struct vouch_config *config;
	struct vouch_steps steps;
	struct vouch_context context;
	struct vouch_branching branch;
	struct vouch_directory directory;
	int command_lock; /* one such command at a time */
	int lock;	  /* of this node's promotions */
	/* By then this node's CIB shows the request to stop. */
	struct vouch_deadline disabled_by;
	int is_disabled; /* the resource, when the command began */
	int is_recorded; /* an earlier run has recorded the new history */
	int is_claiming; /* from the stop until the start */
	char last_commit[VOUCH_NAME_SIZE]; /* the time that a restore reached */
	struct vouch_error error;
};

/* Opens the cluster, and reads how far an earlier run has come. The caller
 * calls new_history_close() after an error too, which returns `code`. */
VOUCH_MUST_CHECK enum vouch_error_code
new_history_open(struct new_history *it, struct vouch_call *call);
enum vouch_error_code new_history_close(struct new_history *it,
					enum vouch_error_code code,
					struct vouch_error *error);
/* Sets is_disabled. Refuses a removed member, and a node in standby mode. */
VOUCH_MUST_CHECK enum vouch_error_code
new_history_resource_observe(struct new_history *it);
/* Takes the lock of this node's promotions, unless this command has it. */
VOUCH_MUST_CHECK enum vouch_error_code new_history_lock(struct new_history *it);
/* Adds to the error that the command must be repeated. */
enum vouch_error_code new_history_again(struct new_history *it,
					const char *command);

VOUCH_MUST_CHECK enum vouch_error_code
new_history_stop_everywhere(struct new_history *it);
VOUCH_MUST_CHECK enum vouch_error_code
new_history_start_everywhere(struct new_history *it);
/* Succeeds if this node is the primary of the new history. */
VOUCH_MUST_CHECK enum vouch_error_code
new_history_primary_check(struct new_history *it);

/* Fills branch.progress from the evidence, and writes nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
new_history_plan(struct new_history *it, const char *command, int discards);
/* Measures the loss, describes the plan, and has the operator accept the loss.
 */
VOUCH_MUST_CHECK enum vouch_error_code
new_history_loss_find(struct new_history *it);
void new_history_introduce(void *state, FILE *plan);
VOUCH_MUST_CHECK enum vouch_error_code new_history_loss_accept(void *state);
/* Describes what becomes of the other nodes. */
void new_history_done_say(struct new_history *it,
			  struct vouch_summary *summary);

/* --- the steps ------------------------------------------------------------ */

int new_history_is_unrecorded(void *state, char *text);
/* Stops the database, and records the new history. After an error, the progress
 * is VOUCH_NEW_HISTORY_NONE if the attempt is over and the old history stands.
 */
VOUCH_MUST_CHECK enum vouch_error_code new_history_stop(void *state);
VOUCH_MUST_CHECK enum vouch_error_code new_history_claim(void *state);
/* Returns the database to Pacemaker, and waits for the primary. */
VOUCH_MUST_CHECK enum vouch_error_code new_history_start(void *state);
VOUCH_MUST_CHECK enum vouch_error_code new_history_await(void *state);

#define NEW_HISTORY_STEP_START                                                 \
	{                                                                      \
		.name = "start", .run = new_history_start,                     \
		.label = "starting the database",                              \
		.text = "Let Pacemaker start the database."                    \
	}
#define NEW_HISTORY_STEP_AWAIT                                                 \
	{                                                                      \
		.name = "await", .run = new_history_await,                     \
		.label = "waiting for the promotion",                          \
		.text = "Wait until Pacemaker has promoted this node.",        \
		.only_waits = 1                                                \
	}

#endif
