/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The kernel decides which records gave no authority (kernel/claims.c). These
 * functions apply its decision, and keep the records as they were read.
 *
 * In memory, evidence always has that decision applied, so the rules and all
 * other readers see the same grants. If the decision has changed a record, the
 * document has the records as they were read, and states `as_read`. The kernel
 * then decides again whenever the document is decoded. Any other document is
 * taken as it stands, so that of an earlier release keeps its verdict.
 */
#ifndef VOUCH_EVIDENCE_JUDGED_RECORDS_H
#define VOUCH_EVIDENCE_JUDGED_RECORDS_H

#include "common/base.h"
#include "kernel/facts/evidence.h"

/* Returns true if the candidate's own epoch row is of a former setup. */
int vouch__rows_judge(struct vouch_evidence *evidence);
void vouch__claims_judge(struct vouch_evidence *evidence);
/* Takes vouch__claims_judge() back. Call it before you add a grant. */
void vouch__claims_restore(struct vouch_evidence *evidence);

/* Judges all those records of a document that states `as_read`. */
void vouch__records_judge(struct vouch_evidence *evidence);
/* Does the reverse in a copy, which the caller frees. *as_read is NULL if the
 * kernel has changed nothing. It is also NULL if the records as they were read
 * no longer lead to this evidence, as in that of `vouch what-if`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__records_as_read(const struct vouch_evidence *evidence,
		       struct vouch_evidence **as_read,
		       struct vouch_error *error);

#endif
