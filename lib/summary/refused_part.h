/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Declarations for the files that describe a vetoed promotion. */
#ifndef VOUCH_SUMMARY_REFUSED_PART_H
#define VOUCH_SUMMARY_REFUSED_PART_H

#include "summary/summary.h"
#include "summary/veto_catalogue.h"

enum { VOUCH_REFUSED_BRIEF = 96 };

/* The veto that is being described. */
struct vouch_refused {
	const struct vouch_evidence *evidence;
	const struct vouch_verdict *verdict;
	/* The first of the proof's remedies; NULL: there is none. */
	const struct vouch_remedy *easiest;
	const struct vouch_situation *situation;
	const struct vouch_plans *plans;  /* NULL: no advice is wanted */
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
