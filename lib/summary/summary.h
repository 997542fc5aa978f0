/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A summary is what the user reads first: whether there is a primary, what
 * happened, and which command to run. Each sentence names the findings or facts
 * that it was made from, so that a program can follow it back to the proof
 * (P6-O2). Nothing is judged here.
 */
#ifndef VOUCH_SUMMARY_SUMMARY_H
#define VOUCH_SUMMARY_SUMMARY_H

#include <json-c/json.h>

#include "common/operator_decisions.h"
#include "kernel/facts/facts.h"

enum {
	VOUCH_SENTENCE_SIZE = 384,
	VOUCH_FROM_SIZE = 128,
	VOUCH_SUMMARY_SENTENCES = 5,
	VOUCH_SUMMARY_ALSO = 8,
	VOUCH_COMMAND_SIZE = 512,
};

struct vouch_sentence {
	char text[VOUCH_SENTENCE_SIZE];
	char from[VOUCH_FROM_SIZE]; /* "rule 330 FENCING_FAILED" */
};

/* A command to run. It can be pasted as it stands, except for the placeholder
 * TEXT. */
struct vouch_command {
	char text[VOUCH_COMMAND_SIZE]; /* "": there is no command */
	char node[VOUCH_NAME_SIZE];    /* where; "": on any node */
};

/* The way on where the last primary never comes back (loss_text.h). */
struct vouch_loss_offer {
	struct vouch_loss loss;
	int is_measured;   /* its bound was searched for */
	int has_lost_wal;  /* the last primary runs, but may lack commits */
	int has_other_way; /* another node's return would lose nothing */
	int is_remote;	   /* another node lacks the candidate's own records */
	int may_be_stale; /* the node may be of the earlier of two promotions */
	/* The command to run first, because the last primary may still write
	 * (P6-A1), and whether the operator must power that node off by
	 * hand. */
	struct vouch_command first;
	int is_by_hand;
	uint32_t count; /* 0: nothing is offered */
	struct vouch_sentence sentences[VOUCH_SUMMARY_SENTENCES];
	struct vouch_command command;
};

struct vouch_summary {
	char situation[48]; /* "refused-asynchronous": stable, for programs */
	uint32_t count;
	/* A veto and its cause may precede all sentences of the status. */
	struct vouch_sentence sentences[VOUCH_SUMMARY_SENTENCES + 2];
	/* The first two sentences are printed on one line. */
	int has_long_first_line;
	struct vouch_command command;
	/* Further problems, to be fixed afterwards. */
	uint32_t also_count;
	struct vouch_sentence also[VOUCH_SUMMARY_ALSO];
	struct vouch_loss_offer offer;
};

/* Each adds what printf() makes of the format; what has no room any more is
 * left out as a whole. */
void vouch__summary_say(struct vouch_summary *summary, const char *from,
			const char *format, ...)
	__attribute__((format(printf, 3, 4)));
void vouch__summary_also(struct vouch_summary *summary, const char *from,
			 const char *format, ...)
	__attribute__((format(printf, 3, 4)));
/* node: "" where any will do. */
void vouch__summary_type(struct vouch_summary *summary, const char *node,
			 const char *format, ...)
	__attribute__((format(printf, 3, 4)));

/* A sentence a line, then the command on a line of its own, then what is wrong
 * besides. `bold` is for a terminal: the first line stands out. */
void vouch__summary_write(const struct vouch_summary *summary, int bold,
			  FILE *out);
/* {"situation", "sentences": [{"text", "from"}], "type", "on", "also": [...],
 * "loss": {"sentences", "type", "on", and the fields of
 * common/operator_decisions.h}}; the caller's. NULL when out of memory. */
struct json_object *vouch__summary_json(const struct vouch_summary *summary);

#endif
