/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Declarations for the files that describe a vetoed promotion. */
#ifndef VOUCH_SUMMARY_REFUSED_PART_H
#define VOUCH_SUMMARY_REFUSED_PART_H

#include "explain/remedy.h"
#include "summary/summary.h"
#include "summary/veto_catalogue.h"

enum { VOUCH_REFUSED_BRIEF = 96 };

/* The veto that is being described. */
struct vouch_refused {
	const struct vouch_evidence *evidence;
	const struct vouch_verdict *verdict;
	const struct vouch_remedies *remedies; /* NULL: nobody searched */
	/* The easiest one that may be advised; NULL: there is none. */
	const struct vouch_remedy *easiest;
	/* The last primary; VOUCH_NO_NODE: not known, or it is the one that was
	 * asked. */
	uint8_t last;
	/* ... is away, and would be promoted again if it came back. */
	int last_returns;
	const struct vouch_finding *lead; /* why, before everything else */
	struct vouch_summary *summary;	  /* receives the description */
	/* What to do, in a few words for crm_mon; "": no room for it. */
	char brief[VOUCH_REFUSED_BRIEF];
};

/* refused.c */
/* The name of a node of the evidence; "a node" where there is none. */
const char *vouch__refused_name(const struct vouch_refused *refused,
				uint32_t node);
/* The node that was asked. */
const char *vouch__refused_asked(const struct vouch_refused *refused);
/* Writes a text of the catalogue with the finding's names and numbers in it. */
void vouch__refused_fill(const struct vouch_refused *refused,
			 const struct vouch_finding *finding,
			 const char *template, char *text, size_t size);
/* "rule 330 FENCING_FAILED" */
const char *vouch__refused_finding(const struct vouch_finding *finding,
				   char from[VOUCH_FROM_SIZE]);

/* refused_steps.c */
void vouch__refused_choose(struct vouch_refused *refused);
/* The easiest remedy that does without that node; NULL: there is none. */
const struct vouch_remedy *
vouch__refused_without(const struct vouch_refused *refused, uint8_t node);
/* Returns true if the remedy only consists of waiting. */
int vouch__refused_is_wait(const struct vouch_remedy *set);

/* "remedy 2": where the verdict document has it. */
const char *vouch__refused_from(const struct vouch_refused *refused,
				const struct vouch_remedy *set,
				char from[VOUCH_FROM_SIZE]);
/* How a node comes back that does not answer: "Start n1 and its cluster". */
void vouch__refused_back(const struct vouch_refused *refused, uint8_t node,
			 char *text, size_t size);
/* Adds the command that retries the promotion, after `first` if that is set. */
void vouch__refused_again(struct vouch_refused *refused, const char *first);
/* The same, after the operator's confirmation that a node is off. */
void vouch__refused_off(struct vouch_refused *refused, uint8_t node);
/* Adds the command of one change. */
void vouch__refused_step(struct vouch_refused *refused,
			 const struct vouch_change *change, const char *from);
/* Adds what the changes of a remedy take. */
void vouch__refused_steps(struct vouch_refused *refused,
			  const struct vouch_remedy *set);

/* refused_advice.c */
/* Adds what to do. */
void vouch__refused_advise(struct vouch_refused *refused);

/* two_sides.c */
struct vouch_two_sides {
	int is_possible;
	/* The node whose promotion has acknowledged no commit, and the node of
	 * the other promotion. Both are VOUCH_NO_NODE if that is unknown. */
	uint8_t stale, other;
};

struct vouch_two_sides
vouch__two_sides_find(const struct vouch_evidence *evidence,
		      const struct vouch_verdict *verdict);

#endif
