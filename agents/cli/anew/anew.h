/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A new beginning is an adoption by a person (P6-A3), and makes no primary.
 * With the database stopped everywhere it claims the next epoch, and writes
 * that into this node's log on a new timeline. Pacemaker then asks for a
 * promotion, which the kernel judges like any other.
 *
 *   judge.c      may this node begin anew?
 *   record.c     the steps, each of which may be found done
 *   everywhere.c has Pacemaker stop and start the servers
 */
#ifndef VOUCH_AGENTS_CLI_ANEW_ANEW_H
#define VOUCH_AGENTS_CLI_ANEW_ANEW_H

#include "agents/cli/answer.h"
#include "kernel/verdict.h"
#include "records/new_history.h"

struct anew {
	struct cli *cli;
	struct vouch_config *config;
	struct vouch_context context;
	struct vouch_deadline
		work; /* for what takes as long as the database is large */
	struct vouch_anew_progress progress;
	struct vouch_evidence evidence;
	struct vouch_verdict verdict;
	struct vouch_directory directory;
	int lock;
	struct vouch_error error;
};

/* --- run.c --- */

/* Runs the work with the cluster open, and says what went wrong. */
enum vouch_decision anew_command(struct cli *cli, struct anew *it,
				 enum vouch_error_code (*work)(struct anew *));
/* The time for one question. */
struct vouch_deadline anew_soon(void);
void anew_tell(const struct anew *it, const char *text);
/* Takes the lock of this node's promotions, unless this command has it. */
VOUCH_MUST_CHECK enum vouch_error_code anew_lock(struct anew *it);
void anew_unlock(struct anew *it);
/* Adds to the error that the command is to be typed again. */
enum vouch_error_code anew_again(struct anew *it, const char *command);
/* "anew-" and a random number. */
VOUCH_MUST_CHECK enum vouch_error_code anew_id_make(struct anew *it,
						    char id[VOUCH_NAME_SIZE]);

/* --- judge.c --- */

/* Collects evidence, and has the kernel judge it. */
VOUCH_MUST_CHECK enum vouch_error_code anew_look(struct anew *it);
/* By that verdict: is there quorum, and can no other node write (P6-A1)? */
VOUCH_MUST_CHECK enum vouch_error_code anew_exclusion_check(struct anew *it);
/* Of a running standby: is there no better way than to go on with its data? */
VOUCH_MUST_CHECK enum vouch_error_code anew_standby_check(struct anew *it);
/* The highest timeline that the history in this evidence may have reached. */
uint32_t anew_old_timeline(const struct vouch_evidence *evidence);

/* --- record.c --- */

/* Fills it->progress from the evidence, and writes nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
anew_plan(struct anew *it, const char *command, int discards);
/* Asks for the signature where something is lost, else for consent. */
VOUCH_MUST_CHECK enum vouch_error_code anew_agree(struct anew *it);
/* Stops the database and records the new history. After an error the step is
 * VOUCH_ANEW_NONE where the attempt is over, and the old history stands. */
VOUCH_MUST_CHECK enum vouch_error_code anew_record(struct anew *it);
/* Gives the database back to Pacemaker, and waits for a primary. */
VOUCH_MUST_CHECK enum vouch_error_code anew_finish(struct anew *it);
VOUCH_MUST_CHECK enum vouch_error_code anew_forget(struct anew *it);

/* --- everywhere.c --- */

VOUCH_MUST_CHECK enum vouch_error_code anew_is_disabled(struct anew *it,
							int *is_disabled);
VOUCH_MUST_CHECK enum vouch_error_code anew_stop_everywhere(struct anew *it);
VOUCH_MUST_CHECK enum vouch_error_code anew_start_everywhere(struct anew *it);
/* Is this node the primary of the new history? And waits for that. */
VOUCH_MUST_CHECK enum vouch_error_code anew_primary_check(struct anew *it);
VOUCH_MUST_CHECK enum vouch_error_code anew_primary_await(struct anew *it);

/* --- show.c --- */

void anew_plan_show(const struct anew *it, FILE *out);
/* Who is the primary, and what becomes of the other nodes. */
void anew_done_say(struct anew *it, struct vouch_summary *summary);

#endif
