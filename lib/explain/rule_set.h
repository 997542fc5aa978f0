/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The number of the kernel's rules, which each verdict document states. */
#ifndef VOUCH_EXPLAIN_RULE_SET_H
#define VOUCH_EXPLAIN_RULE_SET_H

enum {
	/* Releases up to 0.4.0 state no number. */
	VOUCH_RULE_SET_UNSTATED = 1,
	/* Raise it once in each release that finds something else in the same
	 * evidence. No decision of another set is repeated (P6-D1). */
	VOUCH_RULE_SET = 2,
};

#endif
