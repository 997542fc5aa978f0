/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the commands about decisions share: printing a decision, and finding one
 * in the journal. */
#ifndef VOUCH_AGENTS_CLI_DECISION_DECISION_H
#define VOUCH_AGENTS_CLI_DECISION_DECISION_H

#include "agents/cli/cli.h"
#include "explain/story.h"

/* Calls vouch_promote(), or for a dry run vouch_check(). It prints an error, or
 * that this node is the primary already, but no verdict. The caller releases
 * the result, whose request id is empty if no attempt was begun. */
enum cli_status decision_request(struct cli *cli,
				 struct vouch_attempt_result *result);

/* --- Printing (decision_show.c, decision_xml.c) --- */

/* `evidence` may be NULL. `supposed` is NULL, except for the XML or HTML of a
 * simulation (see story.h). Returns false after it has printed an error. */
VOUCH_MUST_CHECK int decision_show(const struct cli *cli, const char *verdict,
				   const char *evidence,
				   struct json_object *supposed);
/* As Pacemaker's tools write XML. *xml is NUL-terminated; free() it. */
VOUCH_MUST_CHECK enum vouch_error_code
decision_xml(const struct cli *cli, const struct vouch_story *story, char **xml,
	     struct vouch_error *error);
/* Prints the verdict with its summary, in the requested format. `time` is the
 * journal's time of a promotion request, or NULL for a check. `advice` replaces
 * the advice of a veto. It may be NULL, and so may `evidence`. The result is
 * that of decision_show(). */
VOUCH_MUST_CHECK int decision_tell(struct cli *cli, const char *verdict,
				   const char *evidence, const char *time,
				   const struct vouch_summary *advice);

/* --- The journal (cmd_records.c) --- */

/* Configures, works as the database user from here on, and opens the journal
 * for reading. CLI_DONE, or a message was written. */
enum cli_status record_journal_open(struct cli *cli,
				    struct vouch_journal **journal);
/* The decision record of a request, NULL: the newest one. *record is the
 * caller's. CLI_DONE, or a message was written. */
enum cli_status record_of_decision(struct cli *cli, const char *id,
				   struct json_object **record);

/* --- Replay (decision_compare.c) --- */

/* Returns true if a finding of the verdict equals that one in these keys. */
int decision_has_finding(struct json_object *verdict,
			 struct json_object *finding, const char *const *keys);

/* Returns true if another rule set made that verdict. `note` then says so. */
int decision_is_of_other_set(const char *verdict, char note[VOUCH_TEXT_SIZE]);

/*
 * Compares a journalled verdict with today's, prints the result, and returns
 * true if they agree. Another release of the same rule set may phrase a verdict
 * differently, and give other advice. What must agree is the decision, the
 * candidate, the epoch, the vetoing rule, and what each rule found about which
 * node from which facts (P6-D1). Unreadable text agrees with nothing.
 */
int decision_compare(const char *then, const char *now, FILE *out);

#endif
