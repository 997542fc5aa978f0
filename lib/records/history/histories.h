/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Which history is the present one, which records are void, and which data
 * directory may start (P6-A1, P6-S2). Every grant carries its history, so the
 * CIB, each journal and each testimony name theirs. These functions are pure:
 * the explorer runs them, too. records/history/present_history.h applies them.
 */
#ifndef VOUCH_RECORDS_HISTORY_HISTORIES_H
#define VOUCH_RECORDS_HISTORY_HISTORIES_H

#include "cluster/cluster.h"

/* The grants of one place, in any order. */
struct vouch_grant_list {
	const struct vouch_cluster_grant *grants;
	uint32_t count;
	/* The id of its grants if none of them has one. Set by
	 * vouch__history_find(); 0 for a testimony. */
	uint64_t unnamed;
};

/* Finds the present history: that of the journal, unless a later one has
 * abandoned it. */
void vouch__history_find(struct vouch_grant_list *journal,
			 struct vouch_grant_list *cib,
			 struct vouch_history *present);
/* Takes a member's testimony into account as well. */
void vouch__history_hear(const struct vouch_grant_list *journal,
			 const struct vouch_grant_list *testimony,
			 struct vouch_history *present);

/* Returns true if the testimony is of a set-up before the journal's: its grants
 * have no id, and the journal's set-up has had one since its adoption. */
int vouch__history_is_of_former_setup(const struct vouch_grant_list *journal,
				      const struct vouch_grant_list *testimony);

/* The history of a list's grant. An earlier release writes grants without an
 * id, which are of the same history as their neighbours. */
uint64_t vouch__history_id(const struct vouch_history *present,
			   const struct vouch_grant_list *list, uint32_t at);
/* The history of the list's newest grant. */
uint64_t vouch__history_newest(const struct vouch_grant_list *list);

enum vouch_history_standing {
	VOUCH_HISTORY_FOREIGN = 0, /* it may be older or later */
	VOUCH_HISTORY_VOID,	   /* of an abandoned branch */
	VOUCH_HISTORY_COUNTS,
};
enum vouch_history_standing
vouch__history_standing(const struct vouch_history *present, uint64_t id,
			uint64_t epoch);
/* Returns true if the list has a grant of that standing. */
int vouch__history_has(const struct vouch_history *present,
		       const struct vouch_grant_list *list,
		       enum vouch_history_standing standing);

/* Copies the grants that count to `kept`, which may be the list's own array,
 * and returns their number. Adds all to `facts` unless that is NULL; if they do
 * not fit there, rule 724 vetoes. */
uint32_t vouch__history_sift(const struct vouch_history *present,
			     const struct vouch_grant_list *list,
			     struct vouch_cluster_grant *kept,
			     struct vouch_history_facts *facts,
			     enum vouch_grant_source source, uint8_t node);

/* Returns true if the grants lack this epoch, and have only open or void grants
 * after it. Rule 310 needs the holder of that epoch. Pass only the candidate's
 * own grants: one member's testimony must not hide another's (P6-S1). */
int vouch__history_fills_gap(const struct vouch_grant *grants, uint32_t count,
			     uint64_t epoch);

/* Returns the oldest epoch that matters to a new branch; 0: all of them do.
 * The first grant of a history ends all earlier ones, as a row in the
 * candidate's WAL does. Earlier grants may be of two setups that this history
 * has replaced, and then contradict each other (P6-A1). */
uint64_t vouch__history_oldest_epoch(const struct vouch_evidence *evidence);

/* The first unrelated history in the evidence; 0: there is none. */
uint64_t vouch__history_other(const struct vouch_history_facts *facts);

/* Fills in whom a new history abandons: the present history, the one that an
 * operator gave up, and those that the present history had abandoned. */
void vouch__history_abandon(const struct vouch_history_facts *facts,
			    struct vouch_history *child);

enum vouch_history_step {
	VOUCH_HISTORY_STAY = 0,
	VOUCH_HISTORY_SET_ASIDE, /* this node's journal and state files */
	/* Start no server until a primary runs: its epoch would be compared
	 * with those of the CIB's history. */
	VOUCH_HISTORY_WAIT,
	VOUCH_HISTORY_CLEAR_CIB, /* remove the grants that do not count */
};

/* Whether the holder of the newest grant in each place answers as the primary,
 * in that epoch and that incarnation. A grant that both have is the journal's.
 */
struct vouch_history_sight {
	int journal_holder_writes;
	int cib_holder_writes;
	int is_journal_holder; /* this node is that holder */
	int cib_is_whole;      /* it was not replaced since its last grant */
};

/* What an agent does about records of other histories. Of two unrelated ones,
 * the present one is the one whose primary runs. */
enum vouch_history_step
vouch__history_step(const struct vouch_history *present,
		    const struct vouch_grant_list *journal,
		    const struct vouch_grant_list *cib,
		    const struct vouch_history_sight *sight);

/* Returns true if a node that joins has a journal of another set-up. */
int vouch__history_is_left_over(const struct vouch_grant_list *journal,
				const struct vouch_grant_list *cib);

/* A void grant may skip epoch numbers. If an older CIB has lost that grant, a
 * promotion may have used one of those numbers since. That promotion is a fact,
 * and the void grant gave no authority. So the journal's copy, `known`, follows
 * that promotion from now on. Returns true if it has changed `known`. */
int vouch__predecessor_correct(struct vouch_cluster_grant *known,
			       const struct vouch_cluster_grant *cib,
			       uint32_t count);

/* Returns true if the CIB's record of where a history began is older than this
 * node's history, or is of another setup that used the same epoch number.
 * `joined` is the first epoch of the last history that this node has joined. */
int vouch__beginning_is_void(const struct vouch_history *own, uint64_t joined,
			     uint64_t epoch, uint64_t system_id);

/* The configured data directory, beside the one of this node's incarnation. */
struct vouch_directory_choice {
	uint64_t system_id;
	/* Of the present history, if it is a child; else 0. */
	uint64_t wanted_system_id;
	/* The incarnation's own directory still exists, at another path. */
	int is_elsewhere;
	uint64_t incarnation_system_id;
	int reaches_mark; /* it has all the WAL that the incarnation had */
};

enum vouch_directory_use {
	VOUCH_DIRECTORY_ABANDONED = 0, /* of a history that was given up */
	VOUCH_DIRECTORY_SUPERSEDED,    /* this node has a later one */
	VOUCH_DIRECTORY_START,
};

/* A start ends the incarnation of every other directory, and with it the proof
 * of what that directory acknowledged. So an older CIB must not cause one. */
enum vouch_directory_use
vouch__directory_judge(const struct vouch_directory_choice *choice);

#endif
