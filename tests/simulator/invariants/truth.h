/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the invariants know beyond the present state of the models. */
#ifndef VOUCH_SIMULATOR_TRUTH_H
#define VOUCH_SIMULATOR_TRUTH_H

#include "common/json.h"
#include "exceptions.h"
#include "invariants/invariants.h"
#include "judge/judge.h"
#include "machine/internal.h"
#include "pacemaker/daemons.h"
#include "postgresql/server.h"

/* Returns false if that invariant describes one site, and there are two. */
int invariant_applies(const char *name);

/* Fails the schedule unless the condition holds. */
#define INVARIANT(name, condition, ...)                                        \
	(judge_is_off || (condition) || !invariant_applies(name)               \
		 ? (void)0                                                     \
		 : sim_fail("invariant " name, __VA_ARGS__))
#define NAME(node) sim_nodes[node].name

enum { TIMELINES_MAX = 256 };

/* A claim, or one of its amendments. */
struct version {
	struct vouch_cluster_grant grant;
	struct version *previous; /* in the list of all versions */
	struct version *claim;	  /* with the amendment 0 */
	int node, is_by_policy;
	pid_t process;
	int64_t made_ms;
	unsigned stored_on; /* the journals that have ever synced it */
	/* The rest is set only in a claim. */
	struct version *newest;
	int was_promoted, has_acknowledged, was_voided, is_asserted;
};

extern struct truth {
	/* The highest durable position on each timeline, in any incarnation. */
	uint64_t reached[TIMELINES_MAX];
	const struct pg_record *flushed;
	/* These times are 0 until that has happened. */
	int64_t lost_ms, reverted_ms, damaged_ms, replaced_ms,
		written_ms[VOUCH_FILE_COUNT];
	unsigned identity; /* of the directory since `replaced_ms` */
	/* The last run of Pacemaker in which it has seen or been the primary.
	 */
	int64_t verified_run;
	int is_witness, had_other_collation;
	unsigned other_collation_run; /* it has had that since its start */
	int64_t fenced_ms, failed_ms, primary_seen_ms;
	/* Its last claim, and the run of the server that it has promoted. */
	struct version *claim, *promoted;
	unsigned promoted_run;
	const struct pg_record *acknowledged; /* as a primary of vouch */
} truths[SIM_NODES_MAX];

/* --- truth.c --- */

/* Returns that state file as processes see it, or NULL. */
const char *state_text(int node, enum vouch_state_file row);
/* Returns the JSON of a state file or a journal record, which the caller must
 * release. It is NULL if the line is invalid. */
struct json_object *line_parse(const char *line);
struct json_object *text_parse(const char *text);
/* Returns 0 for a missing field. A text counts as its number. */
uint64_t number_of(struct json_object *json, const char *key);
int says_yes(struct json_object *json, const char *key);
/* Returns true if a fault has changed the node's storage since that time. */
int is_tampered(int node, int64_t since);
/* Returns true if the file is as it was at that time. */
int is_unchanged(int node, enum vouch_state_file row, int64_t since);
int has_reached(int node, uint64_t timeline, uint64_t lsn);
int wal_reaches(const struct pg_record *wal, uint64_t timeline, uint64_t lsn);
/* Returns the grant of a primary that vouch has promoted, or NULL. */
struct version *grant_in_force(int node);
/* Returns true unless the schedule has left the guarantee by lost storage. */
static inline int is_within_budget(void)
{
	return budget_excuse() == NO_EXCUSE;
}

/* --- grants.c --- */

struct version *claim_find(uint64_t epoch, const char *incarnation);
/* Returns the newest grant that the node's journal had synced at that time, and
 * that is not void, or NULL. */
const struct version *journal_newest(int node, int64_t at);
/* Returns the outcome that the journal has for that claim, or 0. */
enum vouch_grant_outcome journal_outcome(int node, const struct version *claim);
/* Returns the epoch of the last fencing snapshot in the journal, or 0. */
uint64_t journal_fencing_epoch(int node);
/* The same for its last seal. It is 0 if that seal is broken. */
uint64_t journal_sealed_epoch(int node);
void outcome_check(const struct vouch_cluster_grant *grant);
void journal_snapshot(int node);
void journal_rollback(int node);
void journal_erase(int node);

/* --- positions.c --- */

/* `entries` must not lack or lower an entry of `before`. */
void positions_compare(const char *what, struct json_object *before,
		       struct json_object *entries);
void stop_record_check(int node, struct json_object *record);

/* --- reports.c --- */

/* Checks what must hold as long as the node publishes it. */
void reports_check(int node);
int publishes_stop_record(int node);
void disconnection_check(int node, int holder, uint64_t epoch);

/* --- duties.c --- */

void duty_close(const struct version *claim, enum vouch_grant_outcome outcome);
void duty_amend(const struct version *amendment);
void duty_unseal(uint64_t epoch);
void duty_start(void);

/* --- epochs.c --- */

void epoch_request_check(void);
/* This node writes that outcome to the CIB or to its journal. */
void epoch_outcome_check(const struct version *claim,
			 enum vouch_grant_outcome result);

/* --- collections.c --- */

void collation_check(const struct vouch_evidence *evidence);

/* --- health.c --- */

/* Returns the nodes that the parameter `members` lists in that node's CIB. */
unsigned members_configured(int viewer);
/* Returns what the cluster lacks to be healthy, or NULL. */
const char *health_defect(void);

/* --- evidence.c --- */

/* `before` is the local CIB at the time when the collection began. */
void evidence_compare(const struct vouch_evidence *evidence, int64_t began_ms,
		      const struct cib *before);
void evidence_recheck(void);
/* Fails if the claim of this node's promotion has outdated its evidence. */
void evidence_use(struct version *claim);

#endif
