/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Bringing a former primary or a diverged standby back (P6-A1, P6-S1): may this
 * node's directory be given up, and what of it is not on the primary's branch?
 * Facts in, an answer out. Whoever may hold authority, or may hold the
 * only copy of something, is refused.
 *
 * A rejoin that was cut off leaves the state file "rejoin": the directory is
 * neither the old nor the new one, and no server is started on it. If that
 * file records a swap, the new one is complete, and needs no primary.
 */
#ifndef VOUCH_STANDBY_REJOIN_H
#define VOUCH_STANDBY_REJOIN_H

#include "engines/engine.h"

struct vouch_rejoin_facts {
	const struct vouch_config *config;
	const char *clone; /* what the cluster bans, for the operator */
	enum vouch_run_state state; /* of this node's server */
	enum vouch_answer cut_off;  /* an earlier rejoin was */
	uint64_t marker_epoch;	    /* 0: no marker */
	int marker_unclear;	    /* there is one, and it cannot be read */
	/* Newest that may have happened, by journal or cluster. */
	uint64_t newest_epoch;
	const struct vouch_probe *probes; /* by the configuration's order */
	/* PRESENT, ABSENT (empty or missing), or MALFORMED: cannot be read. */
	enum vouch_condition directory_condition;
	const struct vouch_directory *directory;
};

enum vouch_rejoin_kind {
	VOUCH_REJOIN_REFUSED = 0,
	VOUCH_REJOIN_NOT_NEEDED = 1, /* it only has to follow */
	VOUCH_REJOIN_FORKED = 2,     /* may be rewound, or copied anew */
	VOUCH_REJOIN_COPY = 3,	     /* nothing there that could be rewound */
};

struct vouch_rejoin_plan {
	enum vouch_rejoin_kind kind;
	uint32_t primary; /* index of the member to follow */
	/* Of VOUCH_REJOIN_FORKED: where the branches part, and what lies
	 * beyond. */
	uint64_t fork_lsn;
	uint32_t fork_timeline;
	uint64_t discarded_bytes;
	/* Both branches have a timeline of this node's number, so that nothing
	 * but a copy tells them apart. */
	int same_number;
};

/* How many of the members answer as writable, `but` (an index, or `count` for
 * nobody) left aside; *primary is one of them. More than one is a matter for
 * people (P6-A1). */
uint32_t vouch__primaries_find(const struct vouch_probe *probes, uint32_t count,
			       uint32_t but, uint32_t *primary);

/* Returns another standby that has replayed the beginning of the primary's
 * epoch, and the WAL up to `lsn`, without a checksum failure. Of several, it is
 * the one with the most WAL. Without one, the result is NULL. */
const struct vouch_member *
vouch__complete_standby(const struct vouch_config *config,
			const struct vouch_probe *probes,
			const struct vouch_probe *primary, uint64_t lsn);

/* Describes a clone for a plan. `standby` may be NULL. */
void vouch__clone_describe(int restores, const char *standby,
			   const char *primary, char text[VOUCH_TEXT_SIZE]);

/* VOUCH_E_STATE: refused, *plan says so too. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__rejoin_check(const struct vouch_rejoin_facts *facts,
		    struct vouch_rejoin_plan *plan, struct vouch_error *error);

/* Pure. Sets *plan's kind, and of a fork where it is, from two histories of the
 * same system that begin with the same ancestor. */
void vouch__rejoin_compare(const struct vouch_timelines *own, uint64_t own_end,
			   const struct vouch_timelines *primary,
			   struct vouch_rejoin_plan *plan);
/* The same for this node's directory and the probe of the primary `member`. It
 * fetches the older ancestors of a long history. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__rejoin_fork_find(
	const struct vouch_config *config,
	const struct vouch_directory *directory,
	const struct vouch_member *member, const struct vouch_probe *probe,
	struct vouch_deadline deadline, struct vouch_rejoin_plan *plan,
	struct vouch_error *error);

/* The state file. _begin is durable before it returns; `places`, which may be
 * NULL, is what the engine wants to know where the rejoin was cut off. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__rejoin_begin(const struct vouch_config *config, const char *how,
		    struct json_object *places, struct vouch_error *error);

struct vouch_rejoin_swap {
	char primary[VOUCH_NAME_SIZE]; /* the source of the new directory */
	uint64_t epoch;		       /* of that primary */
	uint32_t major;
	char how[VOUCH_TEXT_SIZE];
};

/* Like vouch__rejoin_begin(), once the new directory's draft is complete. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__rejoin_swap_begin(const struct vouch_config *config,
			 const struct vouch_rejoin_swap *swap,
			 struct json_object *places, struct vouch_error *error);
/* Returns YES if a complete draft is on record, and still exists. With UNKNOWN,
 * a draft exists, and the record could not be read. `swap` may be NULL. */
enum vouch_answer vouch__rejoin_swap_read(const struct vouch_config *config,
					  struct vouch_rejoin_swap *swap);
/* The caller's; NULL: none are on record. */
struct json_object *vouch__rejoin_places(const struct vouch_config *config);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__rejoin_end(const struct vouch_config *config, struct vouch_error *error);
/* YES, also when the file cannot be read: only its absence says no. */
enum vouch_answer vouch__rejoin_was_cut_off(const struct vouch_config *config);
/* Returns true while the policy keeps the server stopped for its rejoin. */
int vouch__rejoin_is_by_policy(const struct vouch_config *config);

#endif
