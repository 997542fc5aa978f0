/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The events of a database, and the system log. */
#ifndef VOUCH_LOG_LOG_H
#define VOUCH_LOG_LOG_H

#include "common/config.h"

/* --- events --------------------------------------------------------------- */

/* Events: one JSON line each in STATE_DIR/events.jsonl, and the system log.
 * Observation is passive (P6-O1): an event that cannot be written changes
 * nothing and keeps nobody waiting, so there is nothing to check. */

/* NULL, "" and 0: not known, left out. */
struct vouch_event {
	const char *name; /* "requested" for replication.promotion.requested */
	const char *request_id;
	const char *candidate; /* the replica that is to be promoted */
	const char *reason;
	const char
		*current_primary; /* the primary at the time of the request */
	const char *new_primary;  /* who holds it now */
	const char *last_state;	  /* of an attempt that a crash cut off */
	const char *invariant;	  /* that a refusal rests on */
	unsigned int rule;	  /* that refused */
	uint64_t epoch;
};

void vouch__event_emit(const struct vouch_config *config,
		       const struct vouch_event *event);

/* The listener gets the JSON of each event of this thread; NULL ends that. */
typedef void vouch_event_listener(const char *json);
void vouch__events_listen(vouch_event_listener *listener);

/* --- the system log ------------------------------------------------------- */

/* The system's log, behind libqb: journald with an event's fields where it
 * listens, else syslog. Passive (P6-O1): nothing here waits for a reader,
 * fails, or can be checked. libqb may drop a line that two threads write at
 * once. */

/* NAME as journald takes it: capitals, digits and "_". */
struct vouch_log_field {
	const char *name;
	const char *value; /* NULL and "": left out */
};

/* Once per program, before anything is logged. The name is kept. */
void vouch__log_open(const char *program);
/* One line of LOG_NOTICE; where journald listens with these fields, too. */
void vouch__log_fields(const char *text, const struct vouch_log_field *fields,
		       size_t count);

/* From here on libqb's blackbox keeps this program's messages, including
 * LOG_DEBUG: in memory, lost if nobody asks. A signal that terminates the
 * program by its own fault writes it to STATE_DIR/blackbox.PROGRAM, for
 * qb-blackbox(8). */
void vouch__log_blackbox(const struct vouch_config *config);
/* The same for an operation that did not end as it should; the newest stays.
 * Nothing is written as root, whose hand the directory's owner could guide. */
void vouch__log_blackbox_write(void);

#define VOUCH_SYSTEMD_SOCKET "/run/systemd/journal/socket"

/* One entry in journald's own protocol (systemd.io/JOURNAL_NATIVE_PROTOCOL) to
 * the socket of this path: 1 when the kernel took it, else 0. It never waits,
 * which sd_journal_sendv() does: a journald that is stopped would hold up a
 * promotion until its operation times out. */
int vouch__systemd_send(const char *path, const struct vouch_log_field *fields,
			size_t count);

#endif
