/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby may only follow a server whose WAL contains its own WAL (P6-S1,
 * P6-S2). A standby acknowledges the WAL that it already has, and the primary
 * takes that WAL for its own. PostgreSQL compares only timeline numbers, and
 * two promotions may have taken the same number.
 *
 * The same rule holds for a cascading standby and for a standby of another
 * site, although neither acknowledges commits.
 */
#ifndef VOUCH_STANDBY_UPSTREAM_H
#define VOUCH_STANDBY_UPSTREAM_H

#include "evidence/collect.h"
#include "standby/rejoin.h"

/* Returns YES if the WAL of the member that responded as `primary` contains all
 * of `own`. NO and UNKNOWN fill `why`. If the member has not reached the end of
 * `own`, the answer is UNKNOWN. `own` must have been read before the member was
 * probed. The member may also be a candidate for promotion. */
enum vouch_answer vouch__log_is_common(struct vouch_context *context,
				       const struct vouch_directory *own,
				       const struct vouch_member *member,
				       const struct vouch_probe *primary,
				       struct vouch_deadline deadline,
				       struct vouch_error *why);
/* Works like vouch__rejoin_fork_find(), but also detects two branches with the
 * same timeline number and the same origin. After VOUCH_E_STATE the WAL could
 * not be compared, and *plan rests on the numbers alone. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__log_fork_find(
	struct vouch_context *context, const struct vouch_directory *own,
	const struct vouch_member *member, const struct vouch_probe *primary,
	struct vouch_deadline deadline, struct vouch_rejoin_plan *plan,
	struct vouch_error *error);
/* For a stopped server: names the primary, if that has all of this node's WAL.
 * Otherwise `name` is empty. Returns false if no single primary responded. */
int vouch__primary_choose(struct vouch_context *context,
			  const struct vouch_directory *own,
			  struct vouch_deadline deadline,
			  char name[VOUCH_NAME_SIZE]);
/* The same for a primary that answers no query. It needs the grant that
 * vouch__disconnection_review() found. */
void vouch__locked_primary_choose(struct vouch_context *context,
				  const struct vouch_directory *own,
				  struct vouch_deadline deadline,
				  struct vouch_start *start);
/* Makes the running standby follow `holder`, if that member has all of its WAL.
 * Nothing changes if the standby already streams from there, if the member does
 * not respond as a primary, or if another agent controls the standby. Otherwise
 * the standby follows nobody until the WAL was compared. After VOUCH_E_CONFLICT
 * the standby has diverged, and `error` names the command to run. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__primary_follow(struct vouch_context *context, const char *holder,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Before a promotion: makes the standby follow `candidate` if that standby
 * already has all of its WAL, and otherwise nobody. */
void vouch__primary_expect(struct vouch_context *context, const char *candidate,
			   struct vouch_deadline deadline);
/* Calls vouch__primary_follow() for the member that this standby is set to
 * follow. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__primary_keep(struct vouch_context *context,
		    struct vouch_deadline deadline, struct vouch_error *error);
/* Calls vouch__primary_follow() if exactly one member responds as a primary. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__primary_check(struct vouch_context *context,
		     struct vouch_deadline deadline, struct vouch_error *error);

/* Returns true if this node is configured to stream from a standby or from
 * another site. */
int vouch__relay_is_wanted(const struct vouch_config *config);
/* Compares the WAL, and makes the standby follow `member`, which must respond
 * with `in_recovery`. `former` may be NULL. That server stops keeping WAL for
 * this node. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__relay_follow(
	struct vouch_context *context, const struct vouch_member *member,
	enum vouch_answer in_recovery, const struct vouch_member *former,
	struct vouch_deadline deadline, struct vouch_error *error);
/* For a stopped server in a standby site: returns the other site's primary, if
 * that has all of this node's WAL. Otherwise the name is empty. */
void vouch__abroad_choose(struct vouch_context *context,
			  const struct vouch_directory *own,
			  struct vouch_deadline deadline,
			  struct vouch_member *primary);

#endif
