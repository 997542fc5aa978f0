/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Begins a new history, and removes the records of other histories.
 */
#ifndef VOUCH_RECORDS_HISTORY_PRESENT_HISTORY_H
#define VOUCH_RECORDS_HISTORY_PRESENT_HISTORY_H

#include "common/operator_decisions.h"
#include "kernel/facts/new_branch.h"
#include "records/context.h"
#include "records/history/histories.h"

/* --- a new history -------------------------------------------------------- */

/*
 * An operator has begun a new history with one node's data (P6-A3). The CIB
 * records where the new history begins, so that each agent can recognize a data
 * directory of the old history. The node that begins it records the progress of
 * the command.
 */

struct vouch_new_history {
	uint64_t epoch; /* 0: there is no new history */
	char holder[VOUCH_NAME_SIZE];
	uint64_t system_id;
	uint32_t timeline; /* its first one, above all of the old history */
	uint32_t from_timeline;
	uint64_t from_lsn;
	/* The nodes that were online. They take a base backup by themselves:
	 * with `discards` in any case, and otherwise only if they have no
	 * database. */
	int discards;
	uint32_t copier_count;
	char copiers[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__new_history_read(struct vouch_context *context,
			struct vouch_new_history *history,
			struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__new_history_write(struct vouch_context *context,
			 const struct vouch_new_history *history,
			 struct vouch_error *error);

/* Is this directory from before the new history? */
int vouch__new_history_leaves(const struct vouch_new_history *history,
			      const struct vouch_directory *directory);
/* Returns true if the new history continues a standby that had all of this
 * directory's WAL. */
int vouch__new_history_continues(const struct vouch_new_history *history,
				 const struct vouch_directory *directory);
/* Returns true if that node may take a base backup without an operator's
 * confirmation there (P6-S1). */
int vouch__new_history_orders_copy(const struct vouch_new_history *history,
				   const char *node, int has_database);

enum vouch_new_history_step {
	VOUCH_NEW_HISTORY_NONE = 0,
	VOUCH_NEW_HISTORY_AGREED,   /* the old history may still go on */
	VOUCH_NEW_HISTORY_CLAIMING, /* no agent starts a server on the directory
				     */
	VOUCH_NEW_HISTORY_RECORDED, /* Pacemaker is to start the database */
};

struct vouch_new_history_progress {
	int step;
	char command[VOUCH_NAME_SIZE]; /* that completes it */
	char request_id[VOUCH_NAME_SIZE];
	char incarnation[VOUCH_NAME_SIZE];
	uint64_t follows;      /* as in a grant */
	uint32_t old_timeline; /* the highest that the old history may have */
	int was_standby; /* the data is that of the agent's running standby */
	struct vouch_new_history history;
	struct vouch_confirmation confirmation;
	struct vouch_loss loss; /* the same, for people */
};

/* What `vouch accept-loss` and `vouch bootstrap` store as their command. It is
 * no command any more, but every release has stored this name. */
#define VOUCH_NEW_HISTORY_STORED_COMMAND "vouch begin-anew"

/* Returns the command that resumes this attempt, for messages. */
const char *vouch__new_history_progress_command(
	const struct vouch_new_history_progress *progress);
/* Likewise, but only `vouch bootstrap` continues on a replaced data directory.
 */
const char *vouch__new_history_resumption(
	const struct vouch_config *config,
	const struct vouch_new_history_progress *progress);

/* All zero where there is no such file. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__new_history_progress_read(const struct vouch_config *config,
				 struct vouch_new_history_progress *progress,
				 struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code vouch__new_history_progress_write(
	const struct vouch_config *config,
	const struct vouch_new_history_progress *progress,
	struct vouch_error *error);

/* What became of its claim. */
enum vouch_new_history_claim {
	VOUCH_CLAIM_UNKNOWN = 0, /* the error has the cause */
	VOUCH_CLAIM_NOT_MADE,
	VOUCH_CLAIM_OPEN,
	VOUCH_CLAIM_CLOSED,
	VOUCH_CLAIM_OVER, /* it is void, or another grant came since */
};
enum vouch_new_history_claim vouch__new_history_claim_check(
	struct vouch_context *context,
	const struct vouch_new_history_progress *progress,
	struct vouch_deadline deadline, struct vouch_error *error);

/* --- records of other histories ------------------------------------------- */

/* Removes the records of other histories from this node and from the CIB, by
 * the rules of records/history/histories.h (P6-A1). */

/* Why a server is kept down by VOUCH_HISTORY_WAIT. Other nodes read this. */
#define VOUCH_DOWN_OTHER_HISTORY                                               \
	"its records are of another history; it starts once there is a "       \
	"primary"

/* The history that this node's journal is in; all zero if it names none. */
void vouch__history_own(struct vouch_context *context,
			struct vouch_history *history);

/* Returns true if the CIB whose grants were read last was not replaced since
 * vouch wrote the newest of them. */
int vouch__cib_is_whole(const struct vouch_context *context);

/* Takes and returns the step that vouch__history_step() asks for. A failure is
 * only reported: records of other histories do not count in any case. */
enum vouch_history_step vouch__history_settle(struct vouch_context *context,
					      struct vouch_deadline deadline);

/* Removes the state files, and with them the incarnation, as `vouch leave`
 * would have. The journal is kept under another name, and context->journal is
 * a new one. The journal goes last, so an interrupted call is repeated. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__history_set_aside(struct vouch_context *context,
			 struct vouch_error *error);

/* Removes the grants that do not count in that history from the CIB, where
 * they occupy epoch numbers, and the records that came with them. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__history_clear_cib(
	struct vouch_context *context, const struct vouch_history *present,
	struct vouch_deadline deadline, struct vouch_error *error);

/* Draws the id of a new history. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__history_draw(uint64_t *id, struct vouch_error *error);

#endif
