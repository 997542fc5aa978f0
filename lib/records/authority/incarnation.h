/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The incarnation: one continuous life of this node's data directory, kept
 * outside it (P6-S1, amnesia). It is renewed when the machine, the node, the
 * database system or the directory is another one than on record, or when the
 * log ends below the journalled high-water mark. A renewed incarnation counts
 * nothing until the holder has admitted it.
 */
#ifndef VOUCH_RECORDS_AUTHORITY_INCARNATION_H
#define VOUCH_RECORDS_AUTHORITY_INCARNATION_H

#include "cluster/cluster.h"
#include "common/config.h"
#include "engines/engine.h"
#include "storage/journal.h"

struct vouch_mark {
	uint32_t timeline;
	uint64_t lsn;
};

/* Makes the WAL of a stopped server durable up to the directory's log_end. Only
 * then may that position become a mark, or a server replay up to it (P6-S1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__directory_flush(const struct vouch_engine *engine,
		       const struct vouch_config *config,
		       const struct vouch_directory *directory,
		       struct vouch_error *error);

/* The incarnation to run under, renewed and journalled where due. `why` (may be
 * NULL, VOUCH_TEXT_SIZE) tells why it was renewed, empty when it was not.
 * Called before a start, while no server runs. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__incarnation_settle(const struct vouch_config *config,
			  const struct vouch_directory *directory,
			  char incarnation[VOUCH_NAME_SIZE], char *why,
			  struct vouch_error *error);
/* Would this directory go on in the incarnation on record? Changes nothing. */
enum vouch_answer
vouch__incarnation_goes_on(const struct vouch_config *config,
			   const struct vouch_directory *directory);
/* VOUCH_E_CONFLICT: this machine has another id than the one on record, so that the next
 * start ends the incarnation. VOUCH_E_STATE: it has none. Changes nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__incarnation_machine_check(const struct vouch_config *config,
				 struct vouch_error *error);
/* Journals which incarnation goes on, and why. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__incarnation_journal(struct vouch_journal *journal, const char *incarnation,
			   const char *why, struct vouch_error *error);
/* Ends it: the next start begins another one. For whoever is about to change
 * what is in the directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__incarnation_end(const struct vouch_config *config,
		       struct vouch_error *error);
/* As on record, without looking at anything else. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__incarnation_read(const struct vouch_config *config,
			char incarnation[VOUCH_NAME_SIZE],
			struct vouch_error *error);
/* Also returns the highest mark of the earlier incarnations, or zeros. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__former_mark_read(const struct vouch_config *config,
			char incarnation[VOUCH_NAME_SIZE],
			struct vouch_mark *former);

/* What this node has on record of one data directory. */
struct vouch_directory_record {
	char incarnation[VOUCH_NAME_SIZE];
	struct vouch_mark mark;
	struct vouch_cluster_seal seal; /* epoch 0: none */
};

/* VOUCH_YES: the directory is still what the present incarnation left, or the
 * last one of another directory, such as the old version's after an upgrade.
 * That one is only evidence: a start there begins a new incarnation. */
enum vouch_answer vouch__directory_recall(const struct vouch_config *config,
					  const struct vouch_directory *directory,
					  struct vouch_directory_record *record);
/* Returns the system identifier of the incarnation's directory, or 0. `pgdata`
 * is that directory's path if it is not the configured one, and else empty. */
uint64_t vouch__incarnation_place(const struct vouch_config *config,
				  char pgdata[VOUCH_PATH_SIZE]);
/* VOUCH_YES: the directory is not the incarnation's, or lacks WAL up to the
 * high-water mark. VOUCH_UNKNOWN: a record is missing or unreadable. */
enum vouch_answer vouch__directory_is_replaced(const struct vouch_config *config,
					       const struct vouch_directory *directory);
/* Returns true if the directory has all the WAL up to the high-water mark. */
int vouch__mark_is_reached(const struct vouch_config *config,
			   const struct vouch_directory *directory);

/* Did this node's standby, which answers as `own`, come to the end of a log that has not
 * what this life once had, or go over to a newer timeline that has not? PostgreSQL takes
 * the newest that it finds in an archive, whoever began it. What the life acknowledged
 * beyond is forgotten, and so it is over (P6-S1, amnesia). NO also while it is still on
 * its way, UNKNOWN when the mark or the server does not say; YES: *mark is what it had. */
enum vouch_answer vouch__mark_is_left(const struct vouch_config *config,
				      const struct vouch_probe *own,
				      struct vouch_mark *mark);

/* The furthest position this node is known to have had durable. Written only
 * when it grows by timeline or position (one small durable file). `history` are
 * the `count` ancestors of the mark's timeline: it goes to another timeline only
 * where they go through what it was; otherwise VOUCH_E_CONFLICT, and it stays. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__mark_raise(const struct vouch_config *config, struct vouch_mark mark,
		  const struct vouch_switch *history, uint32_t count,
		  struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__mark_read(const struct vouch_config *config, struct vouch_mark *mark,
		 struct vouch_error *error);

#endif
