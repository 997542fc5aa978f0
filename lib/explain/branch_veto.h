/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These are the preconditions of the commands that begin a new branch. `vouch
 * accept-loss` checks them, and so does the search that advises that command.
 */
#ifndef VOUCH_EXPLAIN_BRANCH_VETO_H
#define VOUCH_EXPLAIN_BRANCH_VETO_H

#include "kernel/facts/facts.h"
#include "kernel/verdict.h"

/* Returns true if a promotion's verdict leaves a data loss to accept. */
int vouch__may_lack_commits(const struct vouch_verdict *verdict);
/* Returns true, and fills `veto`, if a rule from `first` on vetoes the claim.
 * The branch's rules from `pending` on hold only after the command's steps.
 * `members` is the number of members, or 0 if there are two sites. */
int vouch__branch_is_vetoed(const struct vouch_evidence *evidence,
			    uint32_t members, int first, int pending,
			    struct vouch_finding *veto);
void vouch__older_grants_omit(struct vouch_evidence *evidence,
			      uint32_t members);

#endif
