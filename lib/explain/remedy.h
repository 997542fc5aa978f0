/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What would turn a veto into a permit: the smallest sets of elementary changes
 * after which the kernel itself permits. Nothing here knows a rule; a change is
 * made to a copy of the evidence, and the kernel is asked again.
 *
 * Pure: no I/O, no clock, no allocation; the same evidence gives the same sets
 * in the same order (P6-D1).
 */
#ifndef VOUCH_EXPLAIN_REMEDY_H
#define VOUCH_EXPLAIN_REMEDY_H

#include "common/base.h"
#include "kernel/facts/facts.h"
#include "kernel/verdict.h"

enum {
	VOUCH_REMEDY_SIZE = 3,	      /* most changes in a set */
	VOUCH_REMEDIES_MAX = 5,	      /* most sets reported */
	VOUCH_CHANGES_MAX = 512,      /* most changes considered */
	VOUCH_REMEDY_DECISIONS = 8192, /* most questions to the kernel */
};

/*
 * The elementary changes, in the order in which they are tried and told. Every
 * one implies that the evidence is collected again afterwards, in the
 * collector's order. None takes a fact away that speaks against a permit
 * without the event in the world that does so.
 */
enum vouch_change_kind {
	VOUCH_CHANGE_COLLECT,	/* only that: the evidence is collected again */
	VOUCH_CHANGE_VIEW,	/* the cluster manager answers */
	VOUCH_CHANGE_REQUEST,	/* the request is complete */
	VOUCH_CHANGE_AUTHORIZE, /* an operator authorizes the candidate */
	VOUCH_CHANGE_QUORUM,	/* the partition is quorate */
	VOUCH_CHANGE_FENCING,	/* fencing is enabled */
	VOUCH_CHANGE_FENCER,	/* the fencing history can be read */
	VOUCH_CHANGE_ATTEMPT,	/* the attempt on a node ends */
	VOUCH_CHANGE_OPERATION, /* the operation pending on a node ends */
	VOUCH_CHANGE_READ,	/* a node has read its log to the end */
	VOUCH_CHANGE_RESUME,	/* replay is resumed on a node */
	VOUCH_CHANGE_REPLAY,	/* a node has replayed its log */
	VOUCH_CHANGE_JOIN,	/* a node is an online, clean member */
	VOUCH_CHANGE_RESTART,	/* a node's server is started by its agent */
	VOUCH_CHANGE_ANSWER,   /* a node answers, in recovery, as last admitted,
				* where the candidate is */
	VOUCH_CHANGE_DEMOTE,   /* what answers there is in recovery */
	VOUCH_CHANGE_STOP,     /* the agent stops the server there */
	VOUCH_CHANGE_FENCE,    /* a machine fences a node afresh */
	VOUCH_CHANGE_CONFIRM,  /* a person confirms to the fencer: it is down */
	VOUCH_CHANGE_ASSERT,   /* an operator asserts to vouch: it is down */
	VOUCH_CHANGE_VOID,     /* a holder says that it was never promoted */
	VOUCH_CHANGE_WATCHDOG, /* watchdog fencing is accepted */
	VOUCH_CHANGE_TEXT_ORDER, /* another order of text is accepted */
	VOUCH_CHANGE_CLASS,	 /* a node is a full cluster node */
	VOUCH_CHANGE_PROMOTE,	 /* another candidate */
	/* Only supposed, by remedy.h: the search never offers a loss. */
	VOUCH_CHANGE_DOWN,	  /* a node is lost: silent, offline, unclean */
	VOUCH_CHANGE_QUORUM_LOST, /* the partition is not quorate */
};

struct vouch_change {
	enum vouch_change_kind kind;
	uint8_t node; /* VOUCH_NO_NODE: of the whole cluster */
};

struct vouch_remedy {
	uint32_t count;
	struct vouch_change changes[VOUCH_REMEDY_SIZE];
};

struct vouch_remedies {
	uint32_t count; /* all of one size, the smallest that permits */
	struct vouch_remedy sets[VOUCH_REMEDIES_MAX];
	uint32_t decisions; /* how often the kernel was asked */
	/* 1: every smaller set was tried, and all of this size unless there
	 * are as many sets as are reported. */
	uint8_t complete;
};

/* The changes that mean something for this evidence, at most
 * VOUCH_CHANGES_MAX. The evidence must have been found good in form. */
uint32_t vouch__changes_list(const struct vouch_evidence *evidence,
			     struct vouch_change *changes);
/* *changed: the evidence as it would be collected after all these changes. */
void vouch__changes_apply(const struct vouch_evidence *evidence,
			  const struct vouch_change *changes, uint32_t count,
			  struct vouch_evidence *changed);

/* *changed: the evidence of the candidate's next promotion, after that primary
 * was shut down cleanly and started as a standby with this k. */
void vouch__restart_suppose(const struct vouch_evidence *evidence, uint32_t k,
			    struct vouch_evidence *changed);

/* What a stop by Pacemaker would prove. These suppositions permit nothing. */

/* Returns true if the node runs an idle standby that Pacemaker has started. */
int vouch__is_stoppable(const struct vouch_evidence *evidence, uint8_t node);
/* Supposes that all such standbys are stopped. */
void vouch__stop_suppose(const struct vouch_evidence *evidence,
			 struct vouch_evidence *changed);

/* Can the two not be true together? A node has one fate. */
int vouch__changes_exclude(const struct vouch_change *a,
			   const struct vouch_change *b);

/* Where to ask for a fencing of the node: where the newest failed one was asked
 * for, for only there is the next known to be later; or else the candidate. */
const char *vouch__fencing_origin(const struct vouch_evidence *evidence,
				  uint8_t node);

/* Searches; `changed` and `verdict` are working space of the caller. */
void vouch__remedies_find(const struct vouch_evidence *evidence,
			  struct vouch_evidence *changed,
			  struct vouch_verdict *verdict,
			  struct vouch_remedies *remedies);

/* "n1 is fenced: stonith_admin --fence n1"; stable wording, terminated, at most
 * `size` bytes. */
void vouch__phrase_change(const struct vouch_evidence *evidence,
			  const struct vouch_change *change, char *text,
			  size_t size);

/* Returns the standby from which the vetoed candidate may fetch missing WAL, or
 * VOUCH_NO_NODE. `verdict` is the verdict on that evidence. */
uint8_t vouch__wal_source(const struct vouch_evidence *evidence,
			  const struct vouch_verdict *verdict);

/* --- hypothetical evidence ------------------------------------------------ */

/*
 * What would be decided if facts were others: a small language of changes, made
 * to a copy of the evidence by the mechanism that also searches the remedies.
 *
 *   NODE=FATE     n1=fenced, n2=answers, n3=down, n1=asserted-down ...
 *   candidate=n3  contract=any:2  quorum=lost ...
 *
 * A supposition proves nothing and permits nothing (P6-A3, P6-F1): whoever
 * shows it says so. Pure, as remedy.h is.
 */

enum { VOUCH_WHAT_IF_MAX = 32, VOUCH_WHAT_IF_TEXT = 256 };

struct vouch_what_if {
	uint32_t count;
	struct vouch_change changes[VOUCH_WHAT_IF_MAX];
	/* VOUCH_METHOD_UNKNOWN: the contract is as it was. */
	enum vouch_method method;
	uint32_t k;
};

/* Adds one change, as typed. VOUCH_E_ARGUMENT for what is no change, names no
 * node of the evidence, or cannot be true beside those before it; *what_if is
 * then as it was. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__what_if_add(struct vouch_what_if *what_if,
		   const struct vouch_evidence *evidence, const char *typed,
		   struct vouch_error *error);
/* *changed: the evidence as it would be collected after all of it. */
void vouch__what_if_apply(const struct vouch_what_if *what_if,
			  const struct vouch_evidence *evidence,
			  struct vouch_evidence *changed);
/* What one typed change supposes, in words and without a command. */
void vouch__what_if_phrase(const struct vouch_evidence *evidence,
			   const char *typed, char text[VOUCH_WHAT_IF_TEXT]);
/* Everything that can be supposed of this evidence, one a line. */
void vouch__what_if_list(const struct vouch_evidence *evidence, FILE *out);

/* Returns true if `a` is ahead of `b`. Like the kernel, it compares the epoch
 * first and the WAL position second. */
int vouch__is_further(const struct vouch_probe *a, const struct vouch_probe *b);

#endif
