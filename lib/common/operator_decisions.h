/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What an operator can decide: an authorization, an override, and the
 * acceptance of data loss.
 */
#ifndef VOUCH_COMMON_OPERATOR_DECISIONS_H
#define VOUCH_COMMON_OPERATOR_DECISIONS_H

#include "common/shape.h"
#include "kernel/facts/facts.h"

/* --- authorizations and overrides ----------------------------------------- */

/*
 * An operator's authorization or override. It is kept until it is used, revoked
 * or void:
 *
 *   authorize    NODE may be promoted, once, to `epoch` (P6-A3).
 *   assert-down  NODE is down, and is no primary of any epoch up to `epoch`
 *                (P6-A1a). This is void once the membership changes.
 *
 * A record counts only if it is, byte for byte, what vouch would write for its
 * content. Anything else is malformed, and never means yes (P6-F1).
 */

enum vouch_word_kind {
	VOUCH_WORD_UNKNOWN = 0,
	VOUCH_WORD_AUTHORIZE = 1,
	VOUCH_WORD_ASSERT_DOWN = 2,
	VOUCH_WORD_KINDS,
};

enum { VOUCH_WORD_SIZE = 4096, VOUCH_OVERRIDES_MAX = 16 };

struct vouch_word {
	/* MALFORMED: something else stands in the place of this kind and node.
	 */
	enum vouch_condition condition;
	enum vouch_word_kind kind;
	char cluster[VOUCH_NAME_SIZE];
	char node[VOUCH_NAME_SIZE];
	uint64_t epoch;
	uint64_t ring_leader; /* both 0 with authorize */
	uint64_t ring_seq;
	char id[VOUCH_NAME_SIZE]; /* random, so that a repeated command makes
				     another record */
	char operator_name[VOUCH_NAME_SIZE];
	uint64_t uid;
	char said_at[VOUCH_NAME_SIZE]; /* for people */
	char reason[VOUCH_TEXT_SIZE];
};

struct vouch_word_list {
	uint32_t count;
	struct vouch_word words[VOUCH_OVERRIDES_MAX];
};

/* "authorize", "assert-down"; never NULL. */
const char *vouch__override_name(enum vouch_word_kind kind);
/* Not empty, UTF-8, short enough, and nothing in it that a terminal obeys. */
int vouch__word_reason_is_valid(const char *reason);
/* Printable, not empty, and without anything that XML or JSON would write
 * differently. */
int vouch__text_is_plain(const char *text);
/* text has room for VOUCH_WORD_SIZE bytes. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__word_encode(const struct vouch_word *override, char *text,
		   struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__word_decode(const char *text, struct vouch_word *override,
		   struct vouch_error *error);
/* Decodes the record that is stored for `kind` and `node` of `cluster`. A
 * record of another database, kind or node is malformed there. */
void vouch__override_place(const char *text, enum vouch_word_kind kind,
			   const char *cluster, const char *node,
			   struct vouch_word *override);

/* --- accepted data losses ------------------------------------------------- */

/*
 * An accepted data loss: which acknowledged commits of a lost primary a node
 * may lack, and who decided to continue with that node. P6-S1 is given up for
 * these commits.
 *
 * The record is for people. It is no evidence, and the kernel never sees it.
 */

/* Whether the data loss has an upper bound in time, and otherwise why not. */
enum vouch_loss_bound {
	VOUCH_BOUND_UNKNOWN = 0, /* the age of the data is unknown */
	VOUCH_BOUND_PROVEN,
	VOUCH_BOUND_MAY_WRITE, /* the lost node is not known to be off */
	VOUCH_BOUND_CLOCKS,    /* the clocks were not compared, or jumped */
};

/* Times are milliseconds since 1970. Zero is "not known" everywhere. */
struct vouch_loss {
	/* The case. */
	char lost[VOUCH_NAME_SIZE]; /* the last primary; "": there is no loss */
	uint64_t epoch;		    /* that it held */
	uint64_t next_epoch;	    /* with which the new history begins */
	char node[VOUCH_NAME_SIZE]; /* whose data is kept */
	char incarnation[VOUCH_NAME_SIZE];
	uint64_t system_id;
	uint32_t timeline;
	uint64_t lsn;		     /* where that node's WAL ends */
	char ahead[VOUCH_NAME_SIZE]; /* a node that has more; "": none answers
				      */

	/* The bound. */
	enum vouch_loss_bound bound;
	/* The node has each commit that was acknowledged before this time,
	 * by the clock of the node `clock`. */
	uint64_t complete_ms;
	char clock[VOUCH_NAME_SIZE];
	/* PROVEN: each missing commit was acknowledged within so long after. */
	uint64_t at_most_ms;
	/* The lost node was seen with so much more WAL. This is a lower
	 * bound. */
	uint64_t further_bytes;
	int is_sealed; /* the lost node's WAL ends there */

	/* The operator's confirmation. */
	char id[VOUCH_NAME_SIZE];
	char signed_by[VOUCH_NAME_SIZE];
	uint64_t uid;
	char signed_at[VOUCH_NAME_SIZE]; /* "2031-01-31T23:59:59Z" */
	char reason[VOUCH_TEXT_SIZE];
};
extern const struct vouch_shape vouch__loss_shape;

enum { VOUCH_LOSSES_MAX = 512, VOUCH_LOSS_TEXT_SIZE = 2048 };

/* The accepted losses, oldest first. */
struct vouch_losses {
	uint32_t count;
	struct vouch_loss items[VOUCH_LOSSES_MAX];
};

/* Returns true if both name the same primary, epoch, node and WAL position. */
int vouch__loss_is_same_case(const struct vouch_loss *a,
			     const struct vouch_loss *b);
/* Returns true if the record names both nodes, and who accepted the loss,
 * when and why. */
int vouch__loss_is_signed(const struct vouch_loss *loss);

int vouch__losses_have(const struct vouch_losses *list, const char *id);
/* Inserts the loss, unless the list has it. VOUCH_E_MALFORMED: nobody
 * accepted it. VOUCH_E_LIMIT: the list is full. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__losses_add(struct vouch_losses *list, const struct vouch_loss *loss,
		  struct vouch_error *error);

#endif
