/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A comparison of the WAL has proven that this node has diverged from the
 * present history (P6-S3). After the point of divergence, it has records that
 * no other node has. Nothing shows that they were acknowledged, so the agent
 * starts the server in such a way that it refuses reads.
 *
 * The state file "parted" keeps the proof as long as the data directory is the
 * one that was compared. An unproven divergence does not affect readers.
 */
#ifndef VOUCH_STANDBY_DIVERGENCE_H
#define VOUCH_STANDBY_DIVERGENCE_H

#include <json-c/json.h>

#include "common/config.h"

struct vouch_divergence {
	char from[VOUCH_NAME_SIZE]; /* the primary in the comparison */
	uint64_t epoch;		    /* ... this one */
	uint64_t fork;	   /* up to there both are the same; 0: nothing is */
	uint32_t timeline; /* of this node's WAL, and where that ends */
	uint64_t end;
	char since[VOUCH_CLOCK_SIZE];
};

/* VOUCH_E_NOT_FOUND: nothing is proven of this directory. What cannot be read
 * proves nothing either. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__divergence_read(const struct vouch_config *config,
		       struct vouch_divergence *parted,
		       struct vouch_error *error);
/* `since` is set here. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__divergence_write(const struct vouch_config *config,
			const struct vouch_divergence *parted,
			struct vouch_error *error);

/* For `crm_mon`, which shows about 120 characters: the command comes first. */
void vouch__divergence_text(const struct vouch_divergence *parted,
			    char text[VOUCH_TEXT_SIZE]);
/* The same as an account (explain/story.h), for `vouch explain`; the
 * caller's. NULL when out of memory. */
struct json_object *
vouch__divergence_account(const struct vouch_config *config,
			  const struct vouch_divergence *parted);

#endif
