/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What a node publishes about a server that is not running normally.
 */
#ifndef VOUCH_RECORDS_PEERS_SERVER_STATES_H
#define VOUCH_RECORDS_PEERS_SERVER_STATES_H

#include "common/config.h"
#include "engines/engine.h"
#include "kernel/facts/facts.h"

/* --- a stopped standby ---------------------------------------------------- */

/*
 * The final WAL position of this node's standby, after its agent shut it down
 * cleanly (P6-S1). A server that stays down acknowledges nothing, so the
 * candidate of a promotion can use this position like an answer. The record
 * lasts from that stop to the next start, and is published in the node
 * attribute (peer_positions.h).
 */

struct json_object;

struct vouch_stop_record {
	struct vouch_stopped end;
	/* The promotion that wrote the row of `end.epoch`, because two
	 * promotions may have one number. An earlier release leaves both empty.
	 */
	char epoch_holder[VOUCH_NAME_SIZE];
	char epoch_incarnation[VOUCH_NAME_SIZE];
	/* The checksum of the WAL from that position on; 0: there is none. */
	uint64_t wal_from;
	uint32_t wal_crc;
	/* A rejoin has written the record, and then given up the directory. */
	int is_given_up;
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__stopped_write(const struct vouch_config *config,
		     const struct vouch_stop_record *record,
		     struct vouch_error *error);
/* VOUCH_ABSENT: there is none; VOUCH_MALFORMED: it cannot be read. */
void vouch__stopped_read(const struct vouch_config *config,
			 struct vouch_stop_record *record);

/* Adds {"stopped": {...}} to this node's attribute. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__stopped_put(struct json_object *notes,
		   const struct vouch_stop_record *record);
/* These read what a member has published, or only the position in it. */
void vouch__stop_record_parse(const char *text,
			      struct vouch_stop_record *record);
void vouch__stopped_told(const char *text, struct vouch_stopped *stopped);

/* --- a server that could not be started ----------------------------------- */

/*
 * Why this node's server is not running, although Pacemaker has started the
 * resource. Somebody has to fix something first, such as a missing directory.
 * The monitor checks whether that was done, and then starts the server. The
 * record lasts from the failed start to the next one. It is published in the
 * node attribute (peer_positions.h), and is withdrawn before a server runs
 * again (vouch__stopped_end).
 */

struct json_object;

struct vouch_down {
	enum vouch_condition condition; /* ABSENT: there is no such record */
	char why[VOUCH_TEXT_SIZE]; /* for people, one sentence without an end */
	char fix[VOUCH_TEXT_SIZE]; /* the command to run on that node, or "" */
	/* What was missing; an empty place: the server alone knows. */
	struct vouch_lack lack;
	uint64_t
		again_ms; /* by the steady clock: when a start is tried again */
};

/* A standby takes over from a crashed primary that has more to replay. A switch
 * takes about as long as that much. */
enum { VOUCH_LONG_REPLAY_MB = 256 };

/* The `why` of a crashed primary that lets a standby go first. Nothing needs
 * a fix then. Other nodes recognize this exact text. */
#define VOUCH_DOWN_GIVES_WAY                                                   \
	"it has crashed, and lets a standby take over first"
int vouch__down_gives_way(const struct vouch_down *down);
/* Returns true if a stored command has a form that an agent writes. Root pastes
 * that command, and the database's user can write the record. */
int vouch__stored_command_is_known(const char *command);
/* The `why` of a node on which a command that begins a new history was
 * interrupted. Other nodes recognize this exact text. */
#define VOUCH_DOWN_UNFINISHED "the switch to a new history is incomplete"

VOUCH_MUST_CHECK enum vouch_error_code
vouch__down_write(const struct vouch_config *config,
		  const struct vouch_down *down, struct vouch_error *error);
/* VOUCH_MALFORMED: it cannot be read, which means that a start is due. */
void vouch__down_read(const struct vouch_config *config,
		      struct vouch_down *down);

/* Adds {"down": {"why", "mend"}} to this node's attribute. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__down_put(struct json_object *notes, const struct vouch_down *down);
/* Reads what a member has published. An invalid record reads as absent. */
void vouch__down_parse(const char *text, struct vouch_down *down);

/* --- a crash loop --------------------------------------------------------- */

/*
 * How often this node's primary has crashed, for `vouch status`, `vouch doctor`
 * and the metrics. No promotion depends on it. The other nodes get the numbers
 * with this node's notes. The statement may hold secrets, so it never leaves
 * this node's state directory.
 */

struct json_object;

/* A crash loop is so many crashes, each within so many seconds of the last. */
enum { VOUCH_CRASH_LOOP_COUNT = 3, VOUCH_CRASH_LOOP_S = 600 };

/* All zero: no crash is on record. */
struct vouch_crashes {
	uint64_t in_a_row;
	uint64_t first_s, last_s; /* of that row, in seconds since 1970 */
	uint64_t total;
	int is_by_client; /* a client may have caused the last crash */
	/* Of the last crash, from the server log; "" if unknown. */
	char cause[VOUCH_TEXT_SIZE];
	char statement[VOUCH_TEXT_SIZE];
};

/* Pure. Counts a crash at `now_s`. */
void vouch__crashes_add(struct vouch_crashes *crashes, uint64_t now_s);
/* Pure. Returns true while the crash loop lasts. */
int vouch__crashes_loop(const struct vouch_crashes *crashes, uint64_t now_s);
/* Pure. Returns true if a client may still be retrying its statement. */
int vouch__crashes_by_client(const struct vouch_crashes *crashes,
			     uint64_t now_s);

void vouch__crashes_read(const struct vouch_config *config,
			 struct vouch_crashes *crashes);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__crashes_write(const struct vouch_config *config,
		     const struct vouch_crashes *crashes,
		     struct vouch_error *error);

/* Adds the numbers of a crash loop to this node's notes, and reads them from a
 * member's notes: {"crashes": {"in_a_row", "first", "last"}}. */
void vouch__crashes_put(const struct vouch_config *config,
			struct json_object *notes);
void vouch__crashes_parse(const char *notes, struct vouch_crashes *crashes);

#endif
