/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This node's seal: its log ended, cleanly, at an exact record (P6-A1, P6-S1). It
 * holds until that server is found to run as a primary, or its log to be longer,
 * without a promotion: from then on it is broken, in the journal and in the
 * cluster, and stays so for that epoch and that life of the node.
 */
#ifndef VOUCH_AUTHORITY_SEAL_H
#define VOUCH_AUTHORITY_SEAL_H

#include "evidence/collect.h"

/* Journals the seal and begins to put it into the cluster, where there is one; as
 * broken where this node's seal of that epoch was broken before. VOUCH_E_CLUSTER: it
 * does not answer. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__seal_publish(struct vouch_context *context,
		    const struct vouch_cluster_seal *seal,
		    struct vouch_deadline deadline, struct vouch_error *error);

/* The cluster has it: before that nothing may be said to be over that others conclude
 * from. VOUCH_OK also where none was published. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__seal_await(struct vouch_context *context, struct vouch_error *error);

/* Says of this node's seal of `epoch` in that life that it is broken: to the
 * cluster first, which is what the others read, and to the journal in any case.
 * *sealed: there is one, broken or not. What is said already, or not there to be
 * broken, is no error. With an error the others may not know. If `incarnation`
 * is NULL, the seal may be of any incarnation. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__seal_break(struct vouch_context *context, uint64_t epoch,
		  const char *incarnation, struct vouch_deadline deadline,
		  int *sealed, struct vouch_error *error);

/* A seal that the journal has as broken, and the cluster has not: it did not
 * answer then, or its configuration is an older one again. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__seal_retell(struct vouch_context *context, struct vouch_deadline deadline,
		   struct vouch_error *error);

/* Where no cluster has it: the seal as a text that the next start of this
 * server, as a standby in that life, tells whoever asks; empty where there is
 * none, or it is broken.
 */
void vouch__seal_tell(struct vouch_context *context, const char *incarnation,
		      char text[VOUCH_SEAL_TEXT_SIZE]);

/* Does this log, which ends at that place, go on after this node's own seal
 * without a promotion? YES: *epoch is the seal's. UNKNOWN: nothing says so, and
 * nothing rules it out. */
enum vouch_answer vouch__seal_is_passed(struct vouch_context *context,
					const char *incarnation,
					uint32_t timeline, uint64_t end,
					struct vouch_deadline deadline,
					uint64_t *epoch);

/* The same check for this node's seal in the CIB, unless the journal has that
 * seal for this incarnation. If the WAL continues after the seal, this revokes
 * the seal and disowns its epoch in the CIB. With an empty incarnation, the
 * journal need not be open. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__seal_shared_check(struct vouch_context *context, const char *incarnation,
			 struct vouch_deadline deadline, int *is_passed,
			 struct vouch_error *error);

#endif
