/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These claims begin a history, on an operator's command: an adoption, and a
 * new branch.
 */
#ifndef VOUCH_AUTHORITY_BEGIN_HISTORY_H
#define VOUCH_AUTHORITY_BEGIN_HISTORY_H

#include "kernel/facts/evidence.h"
#include "records/context.h"
#include "records/history/major_upgrade.h"
#include "records/history/present_history.h"

/* --- adoption.c ----------------------------------------------------------- */

/*
 * Adoption: an operator confirms that the running primary is the right one
 * (P6-A3). It begins a history with epoch 1, by rules 730 to 734. An adoption
 * that was interrupted is completed by the next one.
 */

enum { VOUCH_FIRST_EPOCH = 1 };

/* Would the kernel permit it? Changes nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__adoption_check(struct vouch_context *context,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

struct vouch_adopted {
	int is_begun; /* the epoch is claimed, even if a later step failed */
	struct vouch_local local; /* the server that was adopted */
};

/* Records the grant in the CIB, in the database, in the journal and as the
 * marker. The caller holds the promotion lock. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__adopt(struct vouch_context *context, struct vouch_deadline deadline,
	     struct vouch_adopted *adopted, struct vouch_error *error);

/* --- new_branch.c --------------------------------------------------------- */

/*
 * Begins a new branch: an accepted loss, a restore, a major upgrade or its way
 * back (P6-A3). With the database stopped everywhere the gate claims the next
 * epoch, and this node writes that epoch into its WAL on a new timeline. That
 * makes no primary: Pacemaker then requests an ordinary promotion.
 */

struct vouch_branching {
	/* Set by the caller. */
	struct vouch_context *context;
	struct vouch_config *config; /* the context's; gets the contract */
	struct vouch_error *error;
	enum vouch_claim_kind kind;
	const struct vouch_upgrade *upgrade; /* NULL: there is none yet */
	struct vouch_deadline work; /* for steps that grow with the database */
	vouch_tell *report;	    /* may be NULL */
	struct vouch_stretch promised; /* the plan has a backup reach its end */

	struct vouch_new_history_progress progress;
	struct vouch_evidence evidence;
	struct vouch_clean_end end;
	/* The attempt has ended with an error, and the old history stands. */
	int is_given_up;
	int has_claimed; /* this process has made the claim, and not resumed it
			  */
};

/* The time for one request to Pacemaker or to a server. */
struct vouch_deadline vouch__branch_soon(void);

/* The plan: what is known before the stop and the confirmation. */

VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_collect(struct vouch_branching *it);

/* How far the command has come. */
enum vouch_branch_stage {
	VOUCH_BESIDE_PRIMARY, /* which the command is going to stop */
	VOUCH_BEFORE_STOP,
	VOUCH_BEFORE_CONVERSION,
};

/* Reports, as VOUCH_E_STATE, a veto in the collected evidence that the
 * command's remaining steps will not lift. Permits nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_preview(struct vouch_branching *it,
		      enum vouch_branch_stage stage);
/* VOUCH_E_STATE: an ordinary promotion would lose nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_need_check(struct vouch_branching *it);
/* Returns true if going back may lose commits from before the upgrade. */
int vouch__branch_lacks_old(const struct vouch_branching *it);

/* Fills `progress` from the evidence, with a confirmation that lacks only the
 * operator's name. Writes nothing. */
void vouch__branch_plan(struct vouch_branching *it, const char *command,
			const char *request_id, int discards);

/* Records where the old version's WAL ends on each stopped node. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_ends_record(struct vouch_branching *it,
			  struct vouch_upgrade *upgrade);
/* Corrects this node's entry among those from its disk. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_kept_publish(struct vouch_branching *it);

/* The claim and its records. */

/* Call this before the stop, which hides the rows of the candidate's WAL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_row_journal(struct vouch_branching *it);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_step_note(struct vouch_branching *it,
			enum vouch_new_history_step step);
/* Claims the epoch, and writes it on a new timeline. The caller holds the
 * node's lock, and has had the database stopped. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_begin(struct vouch_branching *it);
/* For an upgrade whose new history is recorded: VOUCH_E_STATE if the old
 * version may have run since its conversion. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_source_check(struct vouch_branching *it);
/* Publishes the new history to the other nodes, and closes the grant. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_publish(struct vouch_branching *it);
/* Renews the assertions for the promotion that follows. With
 * authorization=operator, also authorizes it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__branch_authorize(struct vouch_branching *it);
/* Sets the error for a claim that another grant has superseded. */
enum vouch_error_code vouch__branch_overtaken(struct vouch_branching *it);

#endif
