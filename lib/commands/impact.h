/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What a command does to the things that the administrator owns. A command
 * keeps what it finds, or names it in its plan before it changes anything:
 *
 *   1. impact_begin() takes the inventory.
 *   2. The command reads `before`. It refuses what would fail later, and names
 *      the rest with impact_changes(), impact_destroys() and impact_warns().
 *   3. impact_show() prints those sentences as a part of the plan.
 *   4. impact_confirm() asks for the confirmation that --yes does not give.
 *   5. The command does its work.
 *   6. impact_verify() takes the inventory again. A difference that the plan
 *      did not name is an error.
 */
#ifndef VOUCH_COMMANDS_IMPACT_H
#define VOUCH_COMMANDS_IMPACT_H

#include "call/call.h"
#include "engines/postgresql/inventory/inventory.h"
#include "summary/loss_claim.h"

struct impact_entry;

/* A structure of zero bytes is an impact without an inventory or entries. */
struct impact {
	struct vouch_inventory before;
	struct impact_entry *entries;
	size_t count;
	int is_out_of_memory;
	/* The command replaces the database, and has put in `before` what it
	 * promises. Then a sentence of the plan excuses only a setting. */
	int is_promise;
	/* This is set by impact_name_takeover(). */
	enum vouch_answer empties_unlogged;
};

/* Forgets all entries, and takes the inventory of config's server. Adds a
 * warning for each database that cannot be read. */
VOUCH_MUST_CHECK enum vouch_error_code
impact_begin(struct impact *impact, const struct vouch_config *config,
	     struct vouch_error *error);
void impact_free(struct impact *impact);

enum impact_effect { IMPACT_WARNING, IMPACT_CHANGES, IMPACT_DESTROYS };
void impact_add(struct impact *impact, enum impact_effect effect,
		enum vouch_item_kind kind, const char *name, const char *format,
		...) VOUCH_PRINTF(5);

/*
 * The plan names a change of one item, or of all items of the kind if `name` is
 * NULL. The text is one or more whole sentences. Equal texts are printed once,
 * so that one sentence can name several items.
 */
#define impact_changes(impact, kind, name, ...)                                \
	impact_add(impact, IMPACT_CHANGES, kind, name, __VA_ARGS__)
/* The same for a change that destroys data, and so needs a confirmation. */
#define impact_destroys(impact, kind, name, ...)                               \
	impact_add(impact, IMPACT_DESTROYS, kind, name, __VA_ARGS__)
/* The plan has a step that names this change already, so nothing is printed. */
void impact_expects(struct impact *impact, enum vouch_item_kind kind,
		    const char *name);
/* The plan has a warning that allows no difference. */
#define impact_warns(impact, ...)                                              \
	impact_add(impact, IMPACT_WARNING, 0, NULL, __VA_ARGS__)

/* Writes what a takeover with these facts loses, as one line. */
void impact_claim_show(const struct impact *impact,
		       struct vouch_loss_claim claim, FILE *out);

/* Returns the number of entries that destroy data. No entry is added twice. */
size_t impact_loss_count(const struct impact *impact);

void impact_show(const struct impact *impact, FILE *out);
/* Returns the array for the field "impact" of a command's JSON. Each element
 * has "effect" (changes, destroys, warning), "kind", "name" and "text". */
struct json_object *impact_json(const struct impact *impact);

/*
 * Succeeds if nothing is destroyed, if --discard lists each kind that is, or if
 * the operator at the terminal enters "discard". With --yes nothing is asked,
 * and the error, VOUCH_E_STATE, names what is destroyed and the option to add.
 */
VOUCH_MUST_CHECK enum vouch_error_code
impact_confirm(const struct impact *impact, const struct vouch_call *call,
	       struct vouch_error *error);

/*
 * Compares `before` with another inventory. An item that is gone, or has
 * another value, is a difference unless an entry names it. A new item is a
 * difference only if it is a setting, since clients may create objects at any
 * time. Prints each difference, and returns VOUCH_E_CONFLICT if there is one.
 */
VOUCH_MUST_CHECK enum vouch_error_code
impact_compare(const struct vouch_call *call, const struct impact *impact,
	       const struct vouch_inventory *after, struct vouch_error *error);
/* Takes the inventory of config's server, and compares it likewise. */
VOUCH_MUST_CHECK enum vouch_error_code
impact_verify(const struct vouch_call *call, const struct impact *impact,
	      const struct vouch_config *config, struct vouch_error *error);

/*
 * The remaining functions are for commands that restart the servers of a
 * running cluster, or move its primary. An administrator may need them because
 * a database is in trouble, so an inventory that cannot be taken is only a
 * warning here.
 */

/* Like impact_begin(), with a time limit of seconds. */
void impact_begin_running(struct impact *impact,
			  const struct vouch_config *config);

/* Names what stays behind when another node takes over from the primary `from`.
 * `to` is NULL if that node is not known. Returns true if a restart in place
 * would keep something that this takeover loses. */
int impact_name_takeover(struct impact *impact,
			 const struct vouch_config *config,
			 const struct vouch_member *from,
			 const struct vouch_member *to);

/* Adds the warning that every change of the primary needs, and that
 * impact_name_takeover() includes. `to` is NULL if the node is not known. */
void impact_warn_of_statistics(struct impact *impact,
			       const struct vouch_config *config,
			       const struct vouch_member *to);

/* Adds the warning that unlogged tables are not replicated, if there are any.
 */
void impact_warn_of_unlogged(struct impact *impact);

/* Like impact_verify(). Waits for a server that is starting, and accepts any
 * change of the server's command line, which vouch rebuilds for each start. */
VOUCH_MUST_CHECK enum vouch_error_code
impact_verify_running(const struct vouch_call *call, struct impact *impact,
		      const struct vouch_config *config,
		      struct vouch_error *error);

#endif
