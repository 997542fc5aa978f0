/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What a promotion can lose although coverage is proven. */
#ifndef VOUCH_ENGINES_LOSS_FACTS_H
#define VOUCH_ENGINES_LOSS_FACTS_H

#include "engines/module_state.h"
#include "kernel/facts/facts.h"

/* A structure of zero bytes shows nothing. Only summary/loss_claim.h draws a
 * conclusion from these facts, and no decision uses them. */
struct vouch_loss_facts {
	/* These describe the primary that is replaced. */
	enum vouch_module_status module;
	enum vouch_answer is_guarded;
	enum vouch_answer has_asynchronous_commits;
	/* This describes the promotion itself. */
	enum vouch_answer empties_unlogged;
	/* No asynchronous writer can be missing above: all writers waited, or
	 * the same node was promoted again, with its own record of them. */
	enum vouch_answer knows_all_writers;
};

#endif
