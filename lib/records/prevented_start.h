/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Why this node's server does not run although the cluster has it started:
 * somebody has to mend something first, such as a directory that is not there.
 * Its agent's monitor looks whether that was done, and starts it then. On
 * record from the start that came to nothing to the next one, and told to the
 * others together with the notes (peer_positions.h), which is taken back before
 * a server runs again (vouch__stopped_end).
 */
#ifndef VOUCH_RECORDS_PREVENTED_START_H
#define VOUCH_RECORDS_PREVENTED_START_H

#include "common/config.h"
#include "common/error.h"
#include "engines/engine.h"

struct json_object;

struct vouch_down {
	enum vouch_condition condition; /* ABSENT: there is no such record */
	char why[VOUCH_TEXT_SIZE]; /* for people, one sentence without an end */
	char mend[VOUCH_TEXT_SIZE]; /* what to type on that node; "": nothing */
	/* What was missing; an empty place: the server alone knows. */
	struct vouch_lack lack;
	uint64_t
		again_ms; /* by the steady clock: when a start is tried again */
};

/* A standby takes over from a crashed primary that has more to replay. A switch
 * takes about as long as that much. */
enum { VOUCH_LONG_REPLAY_MB = 256 };

/* The `why` of a crashed primary that lets a standby go first. Nothing is to be
 * mended then. Other nodes know it by these words. */
#define VOUCH_DOWN_GIVES_WAY                                                   \
	"it has crashed, and lets a standby take over first"
int vouch__down_gives_way(const struct vouch_down *down);

VOUCH_MUST_CHECK enum vouch_error_code
vouch__down_write(const struct vouch_config *config,
		  const struct vouch_down *down, struct vouch_error *error);
/* VOUCH_MALFORMED: it cannot be read, which says that a start is due. */
void vouch__down_read(const struct vouch_config *config,
		      struct vouch_down *down);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__down_remove(const struct vouch_config *config,
		   struct vouch_error *error);

/* Adds it to what this node tells: {"down": {"why", "mend"}}. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__down_put(struct json_object *notes, const struct vouch_down *down);
/* What a member told; one that makes no sense is not told. */
void vouch__down_told(const char *text, struct vouch_down *down);

#endif
