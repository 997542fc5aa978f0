/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Each node checks what a failover will need of it, and publishes the result
 * once a minute. `vouch status` predicts a failover from these reports, because
 * it cannot see another node's disk or logins (P6-O2). No verdict uses them.
 */
#ifndef VOUCH_STANDBY_READINESS_H
#define VOUCH_STANDBY_READINESS_H

#include "records/context.h"

/* A report expires when the next one is a minute late. */
enum { VOUCH_READINESS_FRESH_S = 120 };

struct vouch_readiness {
	uint64_t at_s; /* by that node's clock; 0: there is no report */
	char obstacle[VOUCH_TEXT_SIZE]; /* of a parameter or a write */
	int uses_reserve;		/* see storage/reserve.h */
	/* The error of a local connection or of a damaged contract record. A
	 * failover may succeed in spite of it. */
	char doubt[VOUCH_TEXT_SIZE];
	/* The members that rejected this node's login, and those that did not
	 * respond at all. Spaces separate the names. */
	char rejected_by[VOUCH_TEXT_SIZE], unreached[VOUCH_TEXT_SIZE];
	struct vouch_text_order collations;
	int accepts_collations; /* text_order=accept */
	struct vouch_missing missing;
	int takes_password; /* its release has vouch password */
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__readiness_publish(struct vouch_context *context,
			 struct vouch_deadline deadline,
			 struct vouch_error *error);

/* Fills the reports in the order of the members. A report that cannot be read
 * stays zero. */
void vouch__readiness_read(struct vouch_context *context,
			   struct vouch_deadline deadline,
			   struct vouch_readiness reports[VOUCH_NODES_MAX]);

#endif
