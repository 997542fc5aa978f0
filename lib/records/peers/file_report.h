/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A standby may reject the queries of other members (unopened/unopened.h). Its
 * agent therefore publishes the response that it reads from the files. That
 * report stays true, because the standby has no upstream server and is not
 * promoted until the CIB shows the report's withdrawal (P6-S1, P6-A1). Without
 * a cluster manager, report_program fetches a new report in place of each
 * query.
 */
#ifndef VOUCH_RECORDS_PEERS_FILE_REPORT_H
#define VOUCH_RECORDS_PEERS_FILE_REPORT_H

#include "records/context.h"

struct vouch_file_report {
	uint64_t granted; /* the last epoch when the report was made */
	char incarnation[VOUCH_NAME_SIZE];
	char epoch_incarnation[VOUCH_NAME_SIZE]; /* of the primary of `epoch` */
	uint64_t system_id, epoch, end_lsn;
	uint32_t timeline, epoch_timeline;
	/* A node attribute has no room for the whole timeline history. */
	uint32_t parent, history_crc;
	uint64_t switch_lsn;
	/* The checksum of the WAL from `wal_from` to its end. */
	uint64_t wal_from;
	uint32_t wal_crc;
	uint32_t
		locked; /* the standby blocks logins, and may not reject them */
};

/* Stores a new report of this node's standby. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__file_report_write(const struct vouch_config *config, uint64_t granted,
			 struct vouch_deadline deadline,
			 struct vouch_error *error);
/* Prints a new report as one line of JSON. Fails while this node attempts a
 * promotion, so that one of two attempts detects the other (P6-A1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__file_report_print(const struct vouch_config *config,
			 struct vouch_deadline deadline, FILE *out,
			 struct vouch_error *error);
/* Runs report_program, which returns that line from a member. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__file_report_fetch(const struct vouch_config *config,
			 const struct vouch_member *member,
			 struct vouch_deadline deadline,
			 char line[VOUCH_PATH_SIZE], struct vouch_error *error);

/* These functions leave all zeros if there is no valid report. */
void vouch__file_report_read(const struct vouch_config *config,
			     struct vouch_file_report *report);
void vouch__file_report_find(const struct vouch_notes_told *attributes,
			     const char *node,
			     struct vouch_file_report *report);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__file_report_put(struct json_object *attribute,
		       const struct vouch_file_report *report);

/* Turns a member's report into its response. Returns false unless that server
 * still rejects connections, and this node's timeline history completes the
 * report's. `timeline` is this node's. */
int vouch__file_report_probe(const struct vouch_config *config,
			     const struct vouch_member *member,
			     const struct vouch_file_report *report,
			     uint32_t timeline, struct vouch_deadline deadline,
			     struct vouch_probe *probe);

#endif
