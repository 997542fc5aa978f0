/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The record that this standby has disconnected from a lost primary, and its
 * report to the other members (rule 850, P6-S1). */
#ifndef VOUCH_RECORDS_PEERS_DISCONNECTION_H
#define VOUCH_RECORDS_PEERS_DISCONNECTION_H

#include "kernel/facts/resume.h"
#include "records/context.h"

struct vouch_lost_primary {
	char node[VOUCH_NAME_SIZE];
	uint64_t epoch;
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__lost_primary_write(const struct vouch_config *config,
			  const struct vouch_lost_primary *lost,
			  struct vouch_error *error);
/* Returns the newest epoch that this standby must not follow. That is 0 without
 * a record, and UINT64_MAX if the record is unreadable. */
uint64_t vouch__lost_epoch(const struct vouch_config *config);

struct vouch_disconnection
vouch__disconnection_own(const struct vouch_context *context);

/* Marks this node's testimony as that of an agent that reports disconnections.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__disconnection_put(const struct vouch_context *context,
			 struct json_object *notes);
/* Reads that mark from a node's testimony. */
enum vouch_answer
vouch__reports_disconnection(const struct vouch_notes_told *published,
			     const char *node);

/* Reports that this standby has disconnected from the primary of `grant`. NULL
 * withdraws the report. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__disconnection_publish(
	struct vouch_context *context, const struct vouch_cluster_grant *grant,
	struct vouch_deadline deadline, struct vouch_error *error);
/* Returns true if that report is about that primary. */
int vouch__disconnection_names(const char *report, uint64_t epoch,
			       const char *incarnation);

#endif
