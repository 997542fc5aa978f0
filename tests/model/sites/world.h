/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Two sites of three nodes each. See README.md. */
#ifndef VOUCH_TESTS_MODEL_SITES_WORLD_H
#define VOUCH_TESTS_MODEL_SITES_WORLD_H

#include "kernel/decide.h"
#include "records/sites/site_state.h"
#include "tests/model/driver.h"

enum { NODES = 3, NOBODY = NODES, RECORDS = 250, GRANTS = 64, FILES = 2 };
/* How many durable steps a command takes before it is cut off: all of them. */
enum { WHOLE = 9 };

enum event {
	COMMIT,
	PROMOTE,
	ROUND,
	ROUNDS,
	STREAM,
	SITE_ON,
	NODE_ON,
	REPAIR,
	ADD,
	JOIN,
	LOST_NEXT,
	/* Each history has a random selection of the rest. */
	SITE_OFF,
	LOST,
	MOVE,
	SEAL,
	TAKE,
	NODE_OFF,
	SERVER_STOP,
	CUT,
	REFUSE,
	KILL,
	SLOW_ROUND,
	CLOCK,
	CIB_SAVE,
	CIB_PUSH,
	REMOVE,
	REINSTALL,
	SNAPSHOT,
	REVERT,
	SUSPEND,
	EVENTS
};

#define ROLLBACKS (1u << SNAPSHOT | 1u << REVERT | 1u << SUSPEND)

enum bug {
	BUG_FOLLOWS_NEVER_LED,
	BUG_ORDER_BY_NUMBER,
	BUG_REFUSED_IS_OFF,
	BUG_WALL_CLOCK,
	BUG_LOWER_EPOCH,
	BUG_CLAIM_WITHOUT_PROMPT,
	BUG_TAKE_OVER_NOT_RAISED,
	BUG_PUSH_REVIVES,
	BUG_REMOVED_UNCHECKED,
	BUG_ANY_NODE_REMEMBERS,
	BUG_SEAL_BEFORE_JOURNAL,
	BUG_JOURNALS_UNJUDGED,
	BUG_LATER_GRANT_OUTVOTED,
	BUG_ONE_VERIFIED_SUFFICES,
};

/* A WAL record, with what the WAL up to it contains. */
struct record {
	uint8_t parent, lsn, timeline;
	uint8_t site, grant; /* of its epoch */
	uint64_t commits;    /* one bit for each acknowledged commit */
};

struct grant {
	uint64_t epoch, follows;
	uint8_t holder; /* NOBODY: the other site */
	enum vouch_grant_outcome outcome;
	char request[VOUCH_NAME_SIZE];
};

/* The record of the sites, as struct vouch_sites. */
struct listing {
	enum { UNLISTED, PAIRED, REMOVED } state;
	uint8_t serial, added;
	struct vouch_site_branch branch;
};

struct seal {
	uint64_t epoch; /* 0: there is none */
	uint8_t node, record;
};

struct cib {
	uint64_t grants; /* one bit for each of site.grants */
	struct seal seal;
	struct listing listing;
	uint64_t move_epoch; /* the epoch at which a move was asked for */
	uint8_t confirming;  /* the node on which an operator is asked */
	uint64_t intent, after;
	uint8_t begun; /* the first generation with that prompt */
	uint8_t since;
	uint8_t generation, doubted; /* the record vouch-generation */
	uint16_t at;		     /* the last tick at which it had quorum */
};

/* What is used of struct vouch_site_notice. */
struct notice {
	struct vouch_site_state state; /* without a role there is no notice */
	uint64_t at, run, wal_epoch, ready_for, intent;
	uint64_t reached[NODES], intents[NODES]; /* the echoes */
	uint8_t doubted, generation;
	struct seal seal;
	uint8_t sure, confirming, primary, requests_move;
	uint8_t confirmations; /* for the oracle */
};

/* What one node was answered by the servers of both sites. */
struct view {
	struct answer {
		enum vouch_site_reach reach;
		uint8_t writable, current, recent;
		uint64_t run;
		struct notice notice;
	} of[2][NODES];
	struct vouch_site_reports reports;
	uint64_t intent; /* what a fresh notice echoes, if not the run */
	uint8_t doubted; /* with an intent: at the last check of the command */
};

struct standing {
	struct vouch_site_state state;
	uint64_t last, followed, in_cluster;
	uint8_t holder, is_for_file;
};

/* What a site has in common, as one node's disk has it. */
struct copy {
	struct cib cib;
	uint8_t head;
	uint64_t accepted;
};

struct node {
	uint8_t site, index, on, sure, paused, refuses;
	uint64_t run; /* the start of its server; 0: none runs */
	int64_t clock;
	uint8_t uninterrupted;
	uint8_t is_suspended; /* it is off, but was falsely fenced */
	uint64_t testified;   /* the grants that its last monitor published */
	/* On its disk. */
	struct copy copy; /* from when it went off */
	uint8_t is_witness;
	uint64_t journal, wal_epoch;
	uint64_t announced; /* the epoch of an announcement ... */
	uint8_t announcer;  /* ... and its node */
	uint64_t confirmed; /* the hand-over whose majority it has seen */
	struct seal seal;
	struct listing listing;
	struct vouch_site_state heard;
	uint8_t heard_added, generation;
	struct notice notice;
	/* For the oracle: what this node has learned about the other site. */
	uint64_t reported_epoch;
	uint8_t reported_confirmations;
	uint8_t is_reverted;   /* and not verified since */
	uint8_t was_suspended; /* since its last boot */
	/* The last result of standing_of(), and what it was made from. */
	struct standing standing;
	uint64_t standing_key[3];
};

/* `vouch site lost`, while it runs. */
struct command {
	enum { NO_COMMAND, ASKING, ANSWERED, CHECKED } stage;
	uint8_t node, head, is_truthful;
	uint64_t epoch, accepts, intent;
	struct vouch_site_branch branch;
	struct view view;
};

struct site {
	struct node nodes[NODES];
	uint8_t head, primary, grant_count;
	uint8_t has_data, is_removed;
	/* Each claim raises the generation. An older CIB may lack those up to
	 * `doubted`. */
	uint8_t generation, doubted;
	uint8_t since;	   /* as `doubted`, but it is never settled */
	uint8_t cib_epoch; /* counts only the changes of the listing */
	struct cib cib, older;
	struct command lost;
	uint8_t keepers; /* one bit for each offline node with a newer CIB */
	struct grant grants[GRANTS];
	struct node snapshot;
	uint8_t has_snapshot;
	/* For the oracle: the commits that this site's WAL may lack. */
	uint64_t accepted;
	uint64_t taken; /* the epoch of a confirmation since its removal */
	uint8_t confirmations;
};

struct world {
	struct site sites[2];
	struct record records[RECORDS];
	uint8_t record_count, is_cut;
	uint64_t tick, acknowledged;
	struct notice files[2][FILES]; /* the seals that each site wrote */
	/* A round that has asked the servers, and is slow to go on. */
	uint8_t slow_site, slow_node;
	struct view slow;
	uint32_t enabled; /* the kinds of events in this history */
	uint8_t kept;	  /* the site that an operator prefers in the end */
	uint8_t is_hard;  /* see weight_of() */
	uint8_t is_race;  /* see race() */
	uint8_t has_rollbacks;
	uint8_t opening, opened; /* see openings.c */
	uint8_t is_ambiguous, was_pushed, has_lost_cib, is_contradicted;
	uint8_t lacks_announcer; /* it has lost its records */
	uint8_t lacks_holder; /* a rollback has erased a node's own take-over */
};

#define OWN(n) (&w->sites[(n)->site])
#define OTHER(n) (&w->sites[!(n)->site])
#define NAME(n) node_names[(n)->site][(n)->index]
#define EACH_NODE(n, of)                                                       \
	for (struct node *n = (of)->nodes; n < (of)->nodes + NODES; n++)

extern const char node_names[2][NODES + 1][8];

/* cluster.c: what happens within one site. */
int is_quorate(const struct site *site);
int is_active(const struct world *w, const struct node *node);
int is_primary(const struct world *w, const struct node *node);
uint64_t clock_of(const struct world *w, const struct node *node);
uint64_t wal_epoch(const struct world *w, uint8_t head);
int wal_contains(const struct world *w, uint8_t head, uint8_t record);
void wal_append(struct world *w, struct site *site);
void wal_spread(const struct world *w, struct site *site);
void generation_raise(struct site *site, int settles);
uint64_t grant_add(struct site *site, uint64_t epoch, uint8_t holder,
		   enum vouch_grant_outcome outcome, const char *request);
void server_start(struct world *w, struct node *node);
void primary_seal(struct world *w, struct site *site);
void power_off(struct world *w, struct node *node);
void power_on(struct world *w, struct node *node);
int reinstall(struct world *w, struct node *node, int always);
int promote(struct world *w, struct node *node);

/* rollbacks.c: each node has its own disk. */
void disk_merge(struct site *site, const struct node *node);
void cib_flush(struct site *site);
void power_fail(struct world *w, struct node *node);
int snapshot_take(struct world *w, struct node *node);
int revert(struct world *w, struct site *site);
int suspend(struct world *w, struct node *node);
void budget_check(struct world *w, struct site *site);

/* evidence.c: the real kernel. */
void reports_read(struct world *w, struct node *node,
		  struct vouch_site_reports *reports);
int is_durable(const struct site *site, const struct view *view,
	       uint64_t grant);
const struct standing *standing_of(struct world *w, struct node *node);
struct vouch_sites_facts *facts_of(struct world *w, struct node *node,
				   const struct view *view);
uint64_t claim(struct world *w, struct node *node, enum vouch_claim_kind kind);
int may_cede(struct world *w, struct node *node, const struct view *view);
uint64_t claim_first_epoch(void);
uint64_t promotion_ask(struct world *w, struct node *node);
struct vouch_site_record record_of(const struct world *w, uint8_t record);

/* rounds.c: vouch site tend. */
void listing_write(struct world *w, struct node *node, struct listing listing);
void listing_share(struct world *w, struct node *node);
void branch_keep(struct world *w, struct node *node,
		 struct vouch_site_branch branch);
void branch_share(struct world *w, struct node *node);
void removed_check(struct world *w, struct node *node);
int is_revived(const struct site *site);
void announce(struct world *w, struct node *node);
void takeovers_journal(struct site *site, struct node *node);
void prompt_remove(struct site *site, struct node *node);
void view_take(struct world *w, struct node *node, struct view *view);
struct notice *notice_put(struct world *w, struct node *node,
			  const struct view *view);
int settle(struct world *w, struct node *node, const struct view *view,
	   int steps);
int follow(struct world *w, struct node *node, const struct view *view,
	   enum vouch_claim_kind kind, const char *request, int steps);
void leave(struct world *w, struct node *node, const struct view *view,
	   const char *request, int steps);
int seal_add(struct world *w, struct node *node, const struct view *view);
void arrive(struct world *w, struct node *node, const char *request,
	    uint64_t first, uint64_t epoch, int steps);
int take(struct world *w, struct node *node, const struct view *view,
	 const struct notice *seal, int steps);
void journal_follow(struct site *site, struct node *node, uint64_t grants);
void round_finish(struct world *w, struct node *node, const struct view *view,
		  int steps);
int round_run(struct world *w, struct node *node, int steps);

/* commands.c: what an operator runs. Each returns 0 if it changed nothing. */
int site_add(struct world *w, struct node *node, int steps);
int site_join(struct world *w, struct node *node, int rebuilds, int steps);
int site_remove(struct world *w, struct node *node);
int site_move(struct world *w, struct node *node);
int site_seal(struct world *w, struct node *node, int file, int steps);
int site_take(struct world *w, struct node *node, int file, int steps);
int site_lost(struct world *w, struct node *node);
int site_lost_next(struct world *w, struct site *site, int steps);
int stream(struct world *w, struct node *node, int how);

/* openings.c: the first events of some histories. */
enum { OF_OPENING = 4 }; /* a bit in step.c */
void opening_choose(struct world *w, uint64_t *seed);
struct step opening_draw(const struct world *w, struct step random,
			 uint64_t *seed);

/* earlier.c: former rules, as seeded bugs. */
int earlier_is_replaced(struct world *w, struct node *node,
			const struct view *view);
void earlier_cede(struct world *w, struct node *node, const char *request,
		  int steps);
uint64_t earlier_loss_epoch(struct world *w, struct node *node);

/* oracle.c */
void oracle_permit(const struct world *w, const struct node *node);
void oracle_confirmed(struct world *w, struct node *node, uint64_t epoch);
void oracle_end(void *state);
void rounds_run(struct world *w, struct site *site);

#endif
