/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * One run of vouch rejoin: what its parts share. cmd_rejoin.c has the order of
 * the steps; only the parts of this command include the file.
 */
#ifndef VOUCH_AGENTS_CLI_REJOIN_RUN_H
#define VOUCH_AGENTS_CLI_REJOIN_RUN_H

#include "agents/cli/answer.h"
#include "agents/cli/impact/impact.h"
#include "agents/cli/layout/layout.h"
#include "engines/branch.h"
#include "standby/rejoin.h"

enum { REJOIN_LOOK_MS = 30000 };

struct rejoin_run {
	struct cli *cli;
	struct vouch_context context;
	struct vouch_deadline deadline; /* for looking */
	struct vouch_deadline work;
	struct vouch_directory directory;
	struct vouch_probe probes[VOUCH_NODES_MAX];
	struct vouch_rejoin_facts facts;
	struct vouch_rejoin_plan plan;
	struct vouch_fork_count count;
	struct vouch_branch branch;
	char report[VOUCH_PATH_SIZE]; /* the folder, once it is kept */
	int rewind;		      /* else: copy */
	/* Where the directory lies besides itself, for a copy; NULL: not asked.
	 */
	struct json_object *places;
	struct impact impact;
	struct vouch_inventory layout; /* what is kept of the directory */
	char how[VOUCH_TEXT_SIZE];
	struct vouch_error error;
	int runs;   /* a server that Pacemaker stops for it */
	int behind; /* its log is part of the primary's, and is copied anew */
};

void rejoin_tell(const char *text);
/* NULL with --quiet. */
vouch_tell *rejoin_teller(const struct rejoin_run *it);
const struct vouch_member *rejoin_primary(const struct rejoin_run *it);
/* Does the person ask for a copy? */
int rejoin_is_to_copy(const struct rejoin_run *it);

/* facts.c. It also makes the plan, and stops the server once nothing is
 * against the rejoin. */
VOUCH_MUST_CHECK enum vouch_error_code rejoin_facts_read(struct rejoin_run *it);

/* own.c and slots.c */
/* Chooses the layout, and names what the rejoin changes or destroys. */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_impact_name(struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code rejoin_slots_name(struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_impact_verify(struct rejoin_run *it);

/* replace.c */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_method_choose(struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code rejoin_carry_out(struct rejoin_run *it);

/* report.c */
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_branch_read(struct rejoin_run *it);
/* Is there anything to keep? */
int rejoin_has_report(const struct rejoin_run *it);
/* The directory in which the report's folder is made. */
const char *rejoin_report_place(const struct rejoin_run *it);
VOUCH_MUST_CHECK enum vouch_error_code
rejoin_report_keep(struct rejoin_run *it);

/* tables.c */
void rejoin_commits_write(const struct rejoin_run *it, FILE *out);
void rejoin_table_name_write(const struct vouch_branch_table *table, FILE *out);
/* The users' tables or the internal ones; returns how many there are. */
size_t rejoin_tables_write(const struct vouch_branch *branch, int internal,
			   size_t most, FILE *out);
/* What follows the plan's first lines, and the same in JSON. */
void rejoin_branch_write(const struct rejoin_run *it, FILE *out);
void rejoin_branch_put(const struct rejoin_run *it, struct json_object *json);

/* show.c */
/* Counts what would be discarded. */
void rejoin_count_read(struct rejoin_run *it);
void rejoin_plan_tell(const struct rejoin_run *it);
void rejoin_dry_run_show(const struct rejoin_run *it);
void rejoin_not_needed_show(const struct rejoin_run *it);
void rejoin_done_show(const struct rejoin_run *it);

#endif
