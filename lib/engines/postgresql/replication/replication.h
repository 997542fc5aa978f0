/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This header declares who streams from whom, under which standby name, and
 * through which replication slot. */
#ifndef VOUCH_ENGINES_POSTGRESQL_REPLICATION_REPLICATION_H
#define VOUCH_ENGINES_POSTGRESQL_REPLICATION_REPLICATION_H

#include "common/config.h"
#include "engines/engine.h"
#include "engines/postgresql/client/handles.h"
#include "engines/postgresql/replication/replay.h"

/*
 * Members acknowledge under standby names (P6-S1). PostgreSQL counts
 * connections by their names, and anybody may use any name: a clone of a
 * member, a backup tool, or a diverged standby. So each start of a server
 * draws a new name for every other member, such as "n2/3f09c2d15ab7", and
 * lists only those on its command line. A standby's agent queries its name
 * once the WAL was compared. No file in the data directory that could start
 * another server has that name.
 */

/* PostgreSQL cuts an application_name at 63 bytes. */
enum { VOUCH_PG_NAME_SIZE = 64, VOUCH_PG_DRAWN = 12 };

/* clang-format off */
/* In a query: the member that a session's name is for, and whether the session is the
 * one that this run of the server listens to. A member that is not listed at all has
 * no drawn name. */
#define VOUCH_PG_STEM_OF(name) "regexp_replace(" name ", '/[0-9a-f]{12}$', '')"
#define VOUCH_PG_IS_HEARD(name)                                                \
	"(strpos(current_setting('synchronous_standby_names'), '\"' || "        \
	VOUCH_PG_STEM_OF(name) " || '/') = 0 OR "                               \
	"strpos(current_setting('synchronous_standby_names'), '\"' || " name    \
	" || '\"') > 0)"
/* In a query: a setting's text without what was drawn. */
#define VOUCH_PG_UNDRAWN(setting)                                              \
	"regexp_replace(" setting ", '/[0-9a-f]{12}\"', '\"', 'g')"
/* clang-format on */

/* What a member's names begin with: its own name, shortened where that is very
 * long. */
void vouch__pg_name_stem(const char *member, char stem[VOUCH_PG_NAME_SIZE]);
/* A new name for this member. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_name_draw(const char *member, char name[VOUCH_PG_NAME_SIZE],
		    struct vouch_error *error);
/* Finds the member's name in a server's synchronous_standby_names. An unlisted
 * member gets the server's `suffix` if that was drawn, and else its own name.
 */
void vouch__pg_name_find(const char *list, const char *suffix,
			 const char *member, char name[VOUCH_PG_NAME_SIZE]);
/* Returns true if each name in the list was drawn, so that only a standby
 * whose WAL was compared can acknowledge. Returns false for an empty list,
 * because a later list may have plain names. */
int vouch__pg_names_are_drawn(const char *list);
/* Returns true if the lists are the same except for the drawn parts. */
int vouch__pg_names_match(const char *drawn, const char *plain);

/* Makes this node's standby connect to `holder` at once, and to no other
 * member. Its WAL, which cannot grow meanwhile, is a part of that member's.
 * With NULL, the standby follows nobody until its WAL is compared. After
 * VOUCH_OK it then receives nothing more, so its WAL has a fixed end
 * (P6-S1). Readers that block replay up to there are terminated and
 * reported. */
VOUCH_PG_IMPLEMENTS(follow) vouch__pg_follow;

/* Makes the standby follow nobody, without waiting for its replay. After
 * VOUCH_OK it acknowledges nothing more (P6-S1). */
VOUCH_PG_IMPLEMENTS(disconnect) vouch__pg_disconnect;

/* Returns YES if the service file of this node's standby names that member.
 * Returns UNKNOWN if vouch's agent has never started the server. */
VOUCH_PG_IMPLEMENTS(follows) vouch__pg_follows;

/* Applies the current configuration to the server's next connection to its
 * primary. The server may also be the primary, or have no upstream. */
VOUCH_PG_IMPLEMENTS(service_renew) vouch__pg_service_renew;

/* Returns YES if this node's standby streams from that member as a
 * synchronous candidate. Returns NO also if that member was restarted, and
 * expects a new name. With UNKNOWN, the error has the reason. */
VOUCH_PG_IMPLEMENTS(heard) vouch__pg_heard;

/* Returns YES if that member's agent queries a primary for its standby name.
 * Returns NO for a release that knows only the member's own name. */

/* The standby follows the primary of that start, if that member responds. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_service_write(
	const struct vouch_config *config, const struct vouch_start *start,
	struct vouch_deadline deadline, struct vouch_error *error);

/* Waits until that member, which this node's standby is to follow, is a
 * primary, and then wakes the standby. By itself the standby would connect
 * only at its next attempt. Only the duration of a failover depends on this. */
VOUCH_PG_IMPLEMENTS(follow_soon) vouch__pg_follow_soon;

/* The first function is like vouch__pg_follow(), but for a cascading standby
 * or for another site. The standby's name there is "n3/relayed", which no
 * primary lists. So it acknowledges no commit, even after that server is
 * promoted (P6-S1). `former` may be NULL; its slot for this node is dropped. */

VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(relay_follow) vouch__pg_relay_follow;
/* The same before a start, since a rewound server accepts no connection
 * until it has more WAL. */
void vouch__pg_relay_prepare(const struct vouch_config *config,
			     const struct vouch_member *member,
			     struct vouch_deadline deadline);
/* Returns NO if the command line of this node's server restricts it to
 * primaries, as the guard's does. */
enum vouch_answer vouch__pg_may_relay(const struct vouch_config *config);
/* Returns true if this node's standby follows that member in this way, or
 * any member if it is NULL. */
VOUCH_PG_IMPLEMENTS(is_relayed) vouch__pg_is_relayed;
/* Returns YES if that member's standby streams from `from` in this way. */
enum vouch_answer vouch__pg_relays(const struct vouch_config *config,
				   const struct vouch_member *from,
				   const char *member,
				   struct vouch_deadline deadline,
				   struct vouch_error *error);

/*
 * Each member has a replication slot on the server that it follows. A slot
 * serves one connection at a time. So a new connection waits until the
 * member's old one is closed, and no member acknowledges twice (P6-S1). The
 * slot also retains WAL for an offline standby, up to slot_keep.
 */

#define VOUCH_PG_SLOT_PREFIX "vouch_"
#define VOUCH_PG_SITE_SLOT VOUCH_PG_SLOT_PREFIX "_site"
/* This condition on pg_replication_slots also matches the slots of the other
 * site's nodes, and of former members. */
#define VOUCH_PG_IS_OWN_SLOT                                                   \
	"(slot_type = 'physical' AND slot_name ~ '^vouch[0-9]*_')"

/* Writes a regular expression for the names that other failover managers give
 * the slots of their standbys. It needs no escapes in an SQL literal. */
enum { VOUCH_PG_PATTERN_SIZE = (VOUCH_NODES_MAX + 2) * 2 * VOUCH_NAME_SIZE };
void vouch__pg_former_slots_pattern(const struct vouch_config *config,
				    char pattern[VOUCH_PG_PATTERN_SIZE]);
/* This condition takes that expression as an argument of a format. */
#define VOUCH_PG_IS_FORMER_SLOT                                                \
	"(slot_type = 'physical' AND NOT active AND slot_name ~ '%1$s')"

/* engine.h describes these two. */
VOUCH_PG_IMPLEMENTS(feedback_find) vouch__pg_feedback_find;
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(feedback_clear) vouch__pg_feedback_clear;

/* The name of that member's slot, which no other one has: what PostgreSQL takes
 * for a name has no capitals, dots or hyphens. */
void vouch__pg_slot_name(const struct vouch_config *config, const char *member,
			 char name[VOUCH_NAME_SIZE]);
/* Returns true if that is the name of a member's slot. */
int vouch__pg_slot_is_members(const struct vouch_config *config,
			      const char *slot);
/* The member that has this slot may restart. No member's own slot has this
 * name. */
#define VOUCH_PG_TURN_SLOT "vouchturn"
/* Creates this node's slot on the connected server, unless it exists. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_create(const struct vouch_config *config, PGconn *connection,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* The same, but an invalidated slot is dropped first. This needs SQL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_ensure(const struct vouch_config *config, PGconn *connection,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Makes that member retain WAL for this node from now on. Call this before
 * the data directory becomes its standby, since the server may be started
 * much later. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_reserve(const struct vouch_config *config,
		       const struct vouch_member *member,
		       struct vouch_deadline deadline, vouch_tell *report,
		       struct vouch_error *error);
/* Drops the slot of a node that is no member any more, if nothing uses it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slot_forget(const struct vouch_config *config, const char *member,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);
/* Returns the position from which that standby is sure to retain WAL, or
 * UINT64_MAX if the position is unknown. */
uint64_t vouch__pg_wal_retained(const struct vouch_config *config,
				const struct vouch_member *member,
				struct vouch_deadline deadline);
/* Before this node is promoted, creates a slot for each other member, which
 * retains WAL from the last restartpoint. So the former primary finds the
 * end of its own WAL here when it returns. Errors are ignored. The
 * connection must be local. */
void vouch__pg_slots_expect(const struct vouch_config *config,
			    PGconn *connection, struct vouch_deadline deadline);
/* The same over a connection of its own. */
VOUCH_PG_IMPLEMENTS(slots_prepare) vouch__pg_slots_prepare;
/* Drops the members' slots, which would only retain WAL once this node
 * follows another one. Errors are ignored. The connection must be local. */
void vouch__pg_slots_leave(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline);

/* Drops vouch's slots beyond slot_keep, and those that a promotion of another
 * node has stranded here. `position` is the end of this server's WAL. */
VOUCH_MUST_CHECK VOUCH_PG_IMPLEMENTS(slots_release) vouch__pg_slots_release;
/* Drops the logical slots that may have missed a cleanup of the catalogs, which
 * PostgreSQL 14 and 15 do not notice. The connection must be local. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_stale_slots_drop(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline,
			   struct vouch_error *error);
/* In a query: pg_failover_slots keeps a standby's logical slots valid. */
#define VOUCH_PG_SYNCHRONIZES_BY_EXTENSION                                     \
	"(current_setting('pg_failover_slots.drop_extra_slots', true)"         \
	" IS NOT NULL)"
/* Returns the free space for WAL, or UINT64_MAX if it is unknown. */
uint64_t vouch__pg_wal_room_mb(const struct vouch_config *config);

/* Lets only one member restart at a time, so that readers find the others.
 * The turn lasts as long as an open session on the primary. VOUCH_E_BUSY
 * means that another member had it until the deadline. Safety does not
 * depend on it. */
VOUCH_PG_IMPLEMENTS(turn_take) vouch__pg_turn_take;

void vouch__pg_turn_release(void *turn);

/*
 * From version 17 on, PostgreSQL copies logical slots with the option
 * failover to standbys that have sync_replication_slots on. It leaves two
 * things to vouch. A former primary still has the original slots, and copies
 * none while it has one of the same name. And nothing waits for the copies
 * before a switchover.
 */

/* After this node's server has begun to follow `primary`, replaces each
 * failover slot from its own time as the primary by a copy, if `primary` has
 * that slot too. Other slots, and slots in use, are never touched. The next
 * call repeats what failed. */
void vouch__pg_failover_slots_renew(const struct vouch_config *config,
				    const struct vouch_member *primary,
				    struct vouch_deadline deadline);
/* Lists the primary's failover slots that `standby` would lack after a
 * promotion, separated by commas. VOUCH_E_STATE also means that the standby's
 * settings prevent slot synchronization. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_failover_slots_missing(
	const struct vouch_config *config, const struct vouch_member *primary,
	const struct vouch_member *standby, struct vouch_deadline deadline,
	char names[VOUCH_TEXT_SIZE], struct vouch_error *error);

/* --- two sites ------------------------------------------------------------ */

/* What `vouch site` does with PostgreSQL. Call all of it as the database's
 * user. Only the program vouch has it. */

enum { VOUCH_PG_NOTICE_SIZE = 16384 };

struct vouch_pg_site_answer {
	int is_silent; /* after an error: nothing accepted the connection */
	int is_writable;
	uint64_t position, replayed;
	uint64_t now_ms, started_ms;	   /* by that server's clock */
	char notice[VOUCH_PG_NOTICE_SIZE]; /* "": it has none */
};

/* An error: that server does not answer. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_site_ask(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_pg_site_answer *answer,
	struct vouch_error *error);
/* On the primary: lets the members' role read that file through each server,
 * and use pg_rewind. It changes nothing where that is so. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_site_open(const struct vouch_config *config, const char *notice_path,
		    struct vouch_deadline deadline, struct vouch_error *error);
/* Makes this node's server retain WAL from position `from` for the other site,
 * up to slot_keep. 0 keeps the previous position. Drops these nodes' slots if
 * they have long been unused. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_site_keep(const struct vouch_config *config, uint64_t from,
		    const struct vouch_member *nodes, uint32_t count,
		    struct vouch_deadline deadline, struct vouch_error *error);
/* It keeps none for them any more. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_site_forget(const struct vouch_config *config,
		      const struct vouch_member *nodes, uint32_t count,
		      struct vouch_deadline deadline,
		      struct vouch_error *error);

/* Replace pg_replslot by an empty directory, and put it back. The second
 * function succeeds if nothing is hidden. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slots_hide(const struct vouch_config *config,
		     struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_slots_return(const struct vouch_config *config,
		       struct vouch_error *error);

/* Returns true if the file VOUCH_PG_REPORT may exist. */
int vouch__pg_is_reported(const struct vouch_config *config);
/* Fails if that file may exist. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_report_check(const struct vouch_config *config,
		       struct vouch_error *error);

#endif
