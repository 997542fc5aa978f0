/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Three nodes that are set up again, upgraded and restored, and whose CIB is
 * replaced by older ones. See README.md. In each table, number 0 is "none". */
#ifndef VOUCH_TESTS_MODEL_HISTORIES_WORLD_H
#define VOUCH_TESTS_MODEL_HISTORIES_WORLD_H

#include "kernel/decide.h"
#include "kernel/rules.h"
#include "records/history/histories.h"
#include "tests/model/driver.h"

enum { NODES = 3, RECORDS = 256, GRANTS = 64, LISTED = 15, SAVED = 3 };
enum place { OLD_VERSION, NEW_VERSION, PLACES };
/* An ordinary server is a primary that runs without vouch. */
enum server { DOWN, STANDBY, PRIMARY, ORDINARY };
enum phase { NO_UPGRADE, CONVERTING, UPGRADED, WENT_BACK };
enum progress_step { IDLE, AGREED, CLAIMING, RECORDED };
enum which { AT_ALL, STANDING, HAPPENED };
enum bug { BUG_BACK, BUG_NO_IDS, BUG_ONE_INCARNATION };

#define EACH_NODE(n) for (uint8_t n = 0; n < NODES; n++)

/* A WAL record, with the state of the database after it. */
struct record {
	uint8_t parent, system, timeline, lsn;
	uint8_t fork; /* the last record of the timeline before */
	uint8_t row;  /* the grant in the newest epoch row */
	uint8_t admitted[NODES];
	/* For the oracle, one bit for each commit: those that it has, and those
	 * that an operator gave up for this branch. */
	uint64_t commits, waived;
};

struct grant {
	uint8_t epoch, follows, holder, incarnation, is_promotion;
	struct vouch_history history;
	uint64_t acknowledged; /* for the oracle: until its last commit */
};

/* The grants of a journal or a CIB, oldest first, one for each epoch. */
struct grants {
	uint8_t count;
	struct held {
		uint8_t number, outcome, follows;
	} at[LISTED];
};

/* What a push replaces. */
struct configuration {
	uint8_t has_resource, is_enabled, place;
	uint8_t unjoined; /* one bit for each node */
	uint8_t setup;	  /* for the oracle: the adoption that it belongs to */
	uint8_t written, doubted; /* the record vouch-generation */
	struct grants grants;
	struct seal {
		uint8_t grant, record;
	} seal;
	struct upgrade {
		uint8_t phase, is_accepted, node, epoch, system;
		uint8_t sealed, converted, has_answered[NODES], kept[NODES];
	} upgrade;
	struct new_history {
		uint8_t first, from, discards, copiers; /* two records */
	} new_history;
};

struct cib {
	uint8_t admin_epoch;
	uint32_t version;
	struct configuration is;
};

struct directory {
	uint8_t head, identity;
};

/* The state directory. */
struct files {
	struct grants journal;
	struct instance {
		uint8_t incarnation, place, identity, mark;
		uint8_t has_path; /* the earlier release recorded none */
	} instance, previous;
	uint8_t generation, witnessed, is_uninterrupted;
	struct seal seal;
	uint8_t joined, leaving;    /* epochs */
	uint8_t is_stopped_standby; /* the agent recorded where its WAL ends */
	struct upgrade upgrade;
	struct progress {
		uint8_t step, kind, epoch, grant, discards, copiers, from;
		struct vouch_confirmation confirmation;

		uint64_t waived; /* for the oracle: what the operator meant */
	} progress;
};

struct node {
	uint8_t is_up, server, lags;
	uint8_t publishes,
		waits; /* its agent publishes its grants; for a primary */
	uint8_t place,
		parameter; /* where its server runs; pgdata at its start */
	uint8_t marker;	   /* the grant under which it is the primary */
	struct directory directories[PLACES];
	struct files files;
	struct cib cib; /* while it is off */
};

struct world {
	uint8_t k, is_earlier_release;
	uint8_t record_count, grant_count, timelines, systems, names, commits;
	uint8_t steps_left; /* until the present command is cut off */
	uint8_t backup;
	uint32_t unused_events, favored_events;
	struct record records[RECORDS];
	struct grant grants[GRANTS];
	struct node nodes[NODES];
	struct cib cib; /* of the nodes that are up */
	struct configuration saved[SAVED];
	/* Only the oracle and the operator know the rest. */
	struct configuration right;
	uint8_t is_cib_wrong;
	struct instance
		last; /* the directory that was last made the primary's */
	uint8_t last_node, has_left;
	uint8_t last_setup;		/* the grant of the newest adoption */
	uint8_t is_cut_off, is_tangled; /* see README.md */
	struct step interrupted;
	uint64_t acknowledged, in_old_version;
	uint64_t overwritten; /* by the operator, with a backup */
};

/* wal.c */
uint8_t wal_append(struct world *world, struct directory *directory);
void wal_fork(struct world *world, struct directory *directory);
void wal_row(struct world *world, uint8_t node, uint8_t place, uint8_t grant);
int wal_contains(const struct world *world, uint8_t head, uint8_t record);
uint8_t wal_stream(struct world *world, uint8_t primary);
uint8_t name_draw(struct world *world);
void directory_put(struct world *world, struct directory *to, uint8_t head);
void directory_remove(struct world *world, uint8_t node, uint8_t place);

/* records.c */
struct granted {
	struct vouch_history present;
	struct vouch_grant_list all_of_cib, all_of_journal;
	struct grants cib, journal; /* those that count */
};
struct vouch_grant_list grants_show(const struct world *world,
				    const struct grants *grants, uint8_t slot);
struct grants grants_sift(const struct vouch_history *present,
			  const struct vouch_grant_list *list,
			  struct vouch_history_facts *facts, int source,
			  uint8_t node);
struct vouch_history history_own(const struct world *world, uint8_t node);
void granted_find(const struct world *world, uint8_t node, struct granted *to);
void granted_read(const struct world *world, uint8_t node, struct granted *to);
struct held grants_last(const struct world *world, const struct grants *grants,
			enum which which);
struct held granted_last(const struct world *world, uint8_t node,
			 enum which which);
uint8_t grants_outcome(const struct grants *grants, uint8_t number);
void grants_put(const struct world *world, struct grants *grants,
		uint8_t number, uint8_t outcome);
void grants_correct(const struct world *world, struct grants *journal,
		    const struct grants *cib);
uint8_t cib_doubted(const struct world *world);
void cib_raise(struct world *world, int settles);
int cib_close(struct world *world, uint8_t number, uint8_t outcome);
void cib_clear(struct world *world, uint8_t node,
	       const struct vouch_history *present);
uint8_t grant_claim(struct world *world, uint8_t node);

/* evidence.c. The last decision stays in `evidence` and `verdict`. */
extern struct vouch_evidence evidence;
extern struct vouch_verdict verdict;
void name_show(uint8_t number, char *name);
int decide(struct world *world, uint8_t node, enum vouch_claim_kind kind);
int previews(struct world *world, uint8_t node, enum vouch_claim_kind kind,
	     uint32_t pending);
void evidence_print(void);
uint64_t other_history(void);
uint64_t shown_commits(const struct world *world, uint64_t epoch);

/* agent.c */
int is_quorate(const struct world *world);
int writer_find(const struct world *world);
void incarnation_settle(struct world *world, uint8_t node, uint8_t place);
void grants_recover(struct world *world, uint8_t node);
void files_set_aside(struct world *world, uint8_t node);
void agent_stop(struct world *world, uint8_t node);
int agent_start(struct world *world, uint8_t node);
int needs_rejoin(const struct world *world, uint8_t node);
void agent_monitor(struct world *world, uint8_t node);
int agent_promote(struct world *world, uint8_t node);
void pacemaker_stop(struct world *world);
void pacemaker_act(struct world *world, uint8_t first);

/* commands.c. Each returns 0 if it is refused before it changes anything. */
enum claim_state { NOT_MADE, OPEN, CLOSED, OVER };
int goes_on(struct world *world);
enum claim_state claim_check(const struct world *world, uint8_t node);
int run_leave(struct world *world, uint8_t node);
int run_setup(struct world *world, uint8_t node, int by_hand);
int run_join(struct world *world, uint8_t node);
int run_accept_loss(struct world *world, uint8_t node);
struct upgrade upgrade_read(const struct world *world, uint8_t node);
int all_answer(const struct world *world, uint8_t system);
int run_upgrade(struct world *world, uint8_t node);
int run_back(struct world *world, uint8_t node);
int run_accept(struct world *world, uint8_t node);

/* oracle.c */
void oracle_permit(struct world *world, uint8_t node, uint8_t head,
		   uint64_t waived);
void oracle_end(void *state);

/* events.c */
void power_on(struct world *world, uint8_t node);
void release_install(struct world *world);
void power_off(struct world *world, uint8_t node);
void ordinary_start(struct world *world);
void carry_out(struct world *world, struct step step);
void cib_push(struct world *world, struct configuration configuration);

static inline int is_seeded(const struct world *world, enum bug bug)
{
	return SEEDED(bug) || world->is_earlier_release;
}

static inline uint8_t head_of(const struct world *world, int node)
{
	return world->nodes[node].directories[world->nodes[node].place].head;
}

static inline uint8_t epoch_of(const struct world *world, uint8_t record)
{
	return world->grants[world->records[record].row].epoch;
}

static inline uint64_t end_of(const struct world *world, uint8_t record)
{
	return record ? 0x1000u + 0x20u * world->records[record].lsn : 0;
}

/* The first database has the system identifier 1. */
static inline uint8_t used_system(const struct upgrade *upgrade)
{
	return upgrade->phase == WENT_BACK ? 1 : upgrade->system;
}

#endif /* VOUCH_TESTS_MODEL_HISTORIES_WORLD_H */
