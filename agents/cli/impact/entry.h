/* SPDX-License-Identifier: GPL-2.0-or-later */
/* One thing that a plan names. Only the files of this folder read it. */
#ifndef VOUCH_AGENTS_CLI_IMPACT_ENTRY_H
#define VOUCH_AGENTS_CLI_IMPACT_ENTRY_H

#include "agents/cli/impact/impact.h"

enum impact_effect { IMPACT_WARNING, IMPACT_CHANGES, IMPACT_DESTROYS };

struct impact_entry {
	enum impact_effect effect;
	enum vouch_item_kind kind; /* a warning has none */
	char *name;		   /* NULL: all items of the kind */
	char *text;		   /* NULL: a step of the plan names it */
};

#endif
