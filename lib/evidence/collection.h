/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * One collection of evidence, as the files collect_*.c fill it: what they
 * share, and the steps that each of them has. Only collect.c knows the order of
 * the steps. Nobody else includes this file.
 *
 * A step that returns nothing leaves absent what nobody answered. A step that
 * returns an error ends the collection, and nothing may be decided from it.
 */
#ifndef VOUCH_EVIDENCE_COLLECTION_H
#define VOUCH_EVIDENCE_COLLECTION_H

#include "common/timelines.h"
#include "evidence/collect.h"

/* The evidence has room for as many grants of the cluster, as many of the
 * journal, and one of the WAL. The kernel must see every grant down to one that
 * happened (P6-A1), but for those that a later one passes over as void: so this
 * is how many may stay open in a row. */
enum {
	VOUCH_GRANTS_PER_SOURCE = (VOUCH_GRANTS_MAX - 1) / 2,
};

/* The newest amendment of each grant, from any source. */
struct vouch_amended {
	uint32_t count;
	int is_incomplete;
	struct vouch_cluster_grant grants[2 * VOUCH_GRANTS_MAX];
};

#define OWN_PROBE(it) (&(it)->nodes[(it)->request.candidate].probe)

struct vouch_collection {
	struct vouch_context *context;
	const struct vouch_config *config;
	struct vouch_evidence *evidence;
	struct vouch_deadline deadline;
	uint64_t order;		/* of the last reading; each has its number */
	uint64_t logged_epoch;	/* the newest in this node's WAL */
	int has_void_rows;	/* that WAL is of a former setup */
	int notes_unread;	/* the node attributes were not read */
	uint64_t run;		/* start of this node's server */
	int awaits_hot_standby; /* that server rejects queries */
	int lacks_module; /* it runs, and has not shown an active module */
	struct {
		uint64_t epoch;
		uint64_t run; /* start of its server; 0: unknown */
		char holder[VOUCH_NAME_SIZE];
	} last;		      /* the newest promotion that took place */
	uint64_t cib_unnamed; /* as in vouch_grant_list */
	uint8_t unnamed[VOUCH_NODES_MAX]; /* the same of each journal */
	uint8_t is_of_former_setup[VOUCH_NODES_MAX]; /* a member's testimony */
	int is_cib_of_another; /* it has grants of another history */
	/* Members that the cluster has lost and that answered all the same,
	 * when this was collected before; NULL: it was not. */
	const struct vouch_probing *surprise;
	struct vouch_amended *amended; /* NULL: no contract is judged */
	struct vouch_error *error;
};

/* --- collect_amendments.c ------------------------------------------------- */

void vouch__collection_amendments(struct vouch_collection *collection,
				  const struct vouch_cluster_grant *grants,
				  uint32_t count);
/* Returns the newest amendment of that grant so far, or NULL. */
const struct vouch_cluster_grant *
vouch__collection_amended(const struct vouch_collection *collection,
			  const struct vouch_grant *grant);
/* Applies the amendments to the grants and rows, which must be complete. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_amendments(struct vouch_collection *collection);

/* --- collect.c: what the steps share ----------------------------------- */

/* Reports the text as progress, and to syslog. */
void vouch__collection_say(struct vouch_collection *collection,
			   const char *text);
/* Logs why `what` is absent, for the blackbox. The evidence has no reasons. */
void vouch__collection_missed(const struct vouch_collection *collection,
			      const char *what);
/* Sets the error, and returns its code. */
enum vouch_error_code
vouch__collection_too_many(struct vouch_collection *collection,
			   const char *what);
/* The index of a node. One that nobody knew is added: whoever is named in a
 * record must not be overlooked. VOUCH_NO_NODE when there is no room. */
uint8_t vouch__collection_node(struct vouch_evidence *evidence,
			       const char *name);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collection_grant(struct vouch_collection *collection,
			enum vouch_grant_source source,
			const struct vouch_cluster_grant *from);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collection_contract(struct vouch_collection *collection,
			   struct vouch_contract *contract,
			   const struct vouch_cluster_grant *grant);
/* The newest epoch on record, or the newest that `node` was granted. */
uint64_t vouch__collection_epoch(const struct vouch_evidence *evidence,
				 uint8_t node);

/* --- collect_cluster.c: the cluster manager's state ----------------------- */

void vouch__collect_view(struct vouch_collection *collection,
			 struct vouch_view *view);
void vouch__collect_nodes(struct vouch_collection *collection);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_fencing(struct vouch_collection *collection);
/* Reads the fencing history again with the other members' snapshots, if this
 * node has none of the lost primary's epoch. The grants must be complete. */
void vouch__collect_peer_snapshots(struct vouch_collection *collection,
				   const struct vouch_notes_told *published);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_cluster_grants(struct vouch_collection *collection);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_seal(struct vouch_collection *collection);

/* --- collect_history.c: which history the records are of ------------------ */

/* Comes before any grant is collected. `published` may be NULL. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_history(struct vouch_collection *collection,
		       const struct vouch_notes_told *published);
/* Notes the histories of the grants that one place has, and removes those that
 * do not count. Returns how many are left. */
uint32_t vouch__collection_sift(struct vouch_collection *collection,
				enum vouch_grant_source source,
				const char *node,
				struct vouch_cluster_grant *grants,
				uint32_t count);

/* Adds the grants that the CIB may have lost. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_testimony(struct vouch_collection *collection,
			 const struct vouch_notes_told *published);

/* --- collect_local.c: what this node has itself --------------------------- */

/* The epochs in its WAL, which show who may hold authority. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_log(struct vouch_collection *collection);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_journal(struct vouch_collection *collection);
/* The rows in its WAL that a proof rests on. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_rows(struct vouch_collection *collection);
/* Without a cluster manager an epoch's number can be used twice, so this adds
 * what the other members' WAL has of the candidate's epoch (P6-S1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_other_rows(struct vouch_collection *collection,
			  const struct vouch_notes_told *reports);
/* Adds a member's epoch row that contradicts the candidate's records. See also
 * rival_grants.h. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_member_rows(struct vouch_collection *collection,
			   const struct vouch_notes_told *reports);
/* The WAL beyond the position that its server has replayed. */
void vouch__collect_tail(struct vouch_collection *collection);
/* Counts the pages of an incomplete record as received. This needs the tail,
 * and the positions that the peers have recorded. */
void vouch__collect_partial_record(struct vouch_collection *collection);
/* If the candidate has left its sealed epoch's timeline, this replaces the tail
 * with the record at the seal's position (rule 520). Rule 600 needs no tail
 * once all WAL is replayed. */
void vouch__collect_sealed_record(struct vouch_collection *collection);
/* The contract that a permit would lead to. */
void vouch__collect_offer(struct vouch_collection *collection);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_site(struct vouch_collection *collection);

/* --- collect_divergence.c ------------------------------------------------- */

/* Marks the candidate's last record as contradictory, unless its WAL is known
 * to continue the WAL of the standbys on its timeline. */
void vouch__collect_divergence(struct vouch_collection *collection,
			       const struct vouch_notes_told *attributes);
/* The record of a stopped standby contradicts a candidate with other WAL. This
 * comes last, because such a record may still show a reused epoch. */
void vouch__collect_stopped_wal(struct vouch_collection *collection,
				const struct vouch_notes_told *attributes);
/* Compares a responding member's last timeline with the candidate's WAL, as far
 * as both have it. */
enum vouch_answer
vouch__collection_same_wal(struct vouch_collection *collection,
			   const struct vouch_notes_told *attributes,
			   uint8_t node);

/* --- collect_resume.c ----------------------------------------------------- */

/* Comes before the members' positions are read. */
void vouch__collect_disconnections(struct vouch_collection *collection,
				   const struct vouch_notes_told *published);
void vouch__collect_suspension(struct vouch_collection *collection);

/* --- collect_data.c: a complete data directory ---------------------------- */

void vouch__collect_data(struct vouch_collection *collection);

/* --- collect_module.c: the server module ---------------------------------- */

void vouch__collect_modules(struct vouch_collection *collection);

/* --- collect_text_order.c: collation versions ----------------------------- */

/* Keeps the newest of these that took place. */
void vouch__collection_last(struct vouch_collection *collection,
			    const struct vouch_cluster_grant *grants,
			    uint32_t count);
void vouch__collect_text_order(struct vouch_collection *collection);

/* --- collect_cluster.c: the node attributes of the agents --------------------
 */

void vouch__collect_published(struct vouch_collection *collection,
			      struct vouch_notes_told *published);
/* Finds servers that do not run, although their agents reported success so that
 * Pacemaker keeps monitoring them (records/peers/server_states.h). */
void vouch__collect_down(struct vouch_collection *collection,
			 const struct vouch_notes_told *published);
/* Servers that their agents stopped. It has the nodes' notes read once more. */
void vouch__collect_stopped(struct vouch_collection *collection,
			    struct vouch_notes_told *published);
/* How far the members saw each other's servers. */
void vouch__collect_notes(struct vouch_collection *collection,
			  const struct vouch_notes_told *published);
/* The positions that show a rollback of a node whose data directory was
 * replaced since. Its server no longer shows that (P6-S1). */
void vouch__collect_former_positions(struct vouch_collection *collection,
				     const struct vouch_notes_told *published);

/* --- collect_cluster.c: operator overrides ----------------------------------
 */

/* With this request. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__collect_assertions(struct vouch_collection *collection,
			  const struct vouch_assertion_text *assertions,
			  uint32_t count);
/* On record. */
void vouch__collect_overrides(struct vouch_collection *collection);

/* --- collect_answers.c: what the members' servers answer ------------------ */

/* Begins to ask those that the cluster has lost; probing_end(lost) waits
 * for them. */
void vouch__collect_lost_begin(struct vouch_collection *collection,
			       struct vouch_probing *lost);
void vouch__collect_lost_end(struct vouch_collection *collection,
			     struct vouch_probing *lost);
/* Asks all others, and collects the offer meanwhile. */
void vouch__collect_answers(struct vouch_collection *collection,
			    struct vouch_notes_told *attributes);
/* collect_reports.c. Without a cluster manager, this function runs with the
 * second and the third round. A member must report in both. */
void vouch__collect_reports_fetch(struct vouch_collection *collection,
				  struct vouch_notes_told *reports);
/* A published report holds from before the collection until after the claim,
 * which reads it again. So it is true at any `order`. */
void vouch__collect_reports(struct vouch_collection *collection,
			    const struct vouch_notes_told *attributes,
			    uint64_t order);
/* Afterwards, and without a cluster manager, asks the last holder for its seal.
 */
void vouch__collect_published_seal(struct vouch_collection *collection);

/* --- long timeline histories ---------------------------------------------- */

/*
 * Shortens the timeline histories in the evidence, so that the evidence does
 * not grow with the number of promotions (P6-S2).
 *
 * The kernel walks two histories index by index until they differ, and looks up
 * the timelines that other facts name. So the same indices are dropped from all
 * histories, and these stay: each index at which two histories part, the index
 * before it, and each named timeline. The kernel then finds exactly what it
 * would find in the whole histories, however far behind a member is.
 */

/* Pure. `whole` has one history for each node of the evidence, and may borrow
 * the lists of the probes that are rewritten. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__histories_shorten(struct vouch_evidence *evidence,
			 const struct vouch_timelines *whole,
			 struct vouch_error *error);

/* Fetches the whole histories where a probe's list is full, and shortens them.
 * Call it last, when every fact that names a timeline has been collected. This
 * node's files have the history of a member with a `reported_lsn`. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__histories_collect(
	const struct vouch_config *config, const uint64_t *reported_lsn,
	struct vouch_deadline deadline, struct vouch_evidence *evidence,
	struct vouch_error *error);

#endif
