/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The administrative commands, as the programs call them. */
#ifndef VOUCH_COMMANDS_COMMANDS_H
#define VOUCH_COMMANDS_COMMANDS_H

#include "authority/contract.h"
#include "call/call.h"
#include "records/authority/operator_records.h"

/* --- overrides ------------------------------------------------------------ */

/* vouch authorize and vouch assert-down record an operator's authorization of a
 * promotion (P6-A3), or the override that a node is powered off (P6-A1a). */

struct vouch_override_options {
	enum vouch_word_kind kind;
	const char *node; /* a member's exact name */
	int revoke;
};

/* The caller has checked the call's reason. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__override(struct vouch_call *call,
		const struct vouch_override_options *options,
		struct vouch_error *error);

/* vouch assert-down --fenced. The names are exact, and need not be members'. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__declare_down(struct vouch_call *call, const char *const *nodes,
		    size_t count, struct vouch_error *error);

/* --- switchover and restart ----------------------------------------------- */

/* The commands that move the primary, or restart it, while the database runs.
 */

/* vouch switchover. The call's result is set after an error too. It lacks the
 * field "summary", which the caller adds. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__switchover(struct vouch_call *call, const char *node,
		  struct vouch_error *error);
/* The same as a step of a command that has its own plan and its own result. */
VOUCH_MUST_CHECK enum vouch_error_code
switchover_within(struct vouch_call *call, const char *node,
		  struct vouch_error *error);
/* Names this node's hooks in the plan of a command that stops the primary. */
void hooks_introduce(const struct vouch_config *config, FILE *plan);

/* vouch restart. Without a name it restarts all members. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__restart(struct vouch_call *call, char *const *nodes, size_t node_count,
	       struct vouch_error *error);

/* vouch reload. Each member's result is written to `report`, which may be NULL.
 * The call's result is as for a switchover. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__reload(struct vouch_call *call, FILE *report, struct vouch_error *error);
/* Refuses files that would lock the members out. NULL chooses every member. */
VOUCH_MUST_CHECK enum vouch_error_code
lockout_refuse(const struct vouch_call *call, const struct vouch_config *config,
	       const uint8_t *chosen, struct vouch_error *error);

/* --- contract and members ------------------------------------------------- */

/* The commands that change which standbys a commit waits for (P6-S1). */

/* The texts are those of --k, --method and --members; NULL if not given. */
struct vouch_contract_options {
	const char *k, *method, *members;
	int abort;
	int renews; /* the same contract also gets a new grant or amendment */
};

struct vouch_contract_result {
	int is_reported;	       /* the summary describes `terms` */
	struct vouch_terms terms;      /* in force now */
	char primary[VOUCH_NAME_SIZE]; /* empty: this node */
	int is_unchanged, is_aborted;
	int has_failed; /* the error comes from the change of the contract */
};

/* vouch contract set */
VOUCH_MUST_CHECK enum vouch_error_code vouch__contract_set(
	struct vouch_call *call, const struct vouch_contract_options *options,
	struct vouch_contract_result *result, struct vouch_error *error);

enum vouch_member_verb {
	VOUCH_MEMBER_ADD,
	VOUCH_MEMBER_INVITE,   /* lists the node, and issues a join token */
	VOUCH_MEMBER_COMPLETE, /* by the agent, after that node's join */
	VOUCH_MEMBER_REMOVE,
	VOUCH_MEMBER_MOVE
};

struct vouch_member_options {
	enum vouch_member_verb verb;
	struct vouch_member member; /* the host is empty if none was given */
	const char *k; /* --k; NULL: derived from the present contract */
};

/* vouch member */
VOUCH_MUST_CHECK enum vouch_error_code vouch__member_change(
	struct vouch_call *call, const struct vouch_member_options *options,
	struct vouch_contract_result *result, struct vouch_error *error);

/* --- rejoin --------------------------------------------------------------- */

/* vouch rejoin makes this node's data directory a standby's again. It never
 * does so while the node is, or may be, the primary (P6-A1, P6-S1). */

/* The texts are those of --method, --keep and --report; NULL if not given. */
struct vouch_rejoin_options {
	const char *method, *keep, *report;
	int is_by_policy; /* the kernel decides, instead of an operator */
};

struct vouch_rejoin_result {
	char report[VOUCH_PATH_SIZE]; /* the folder; empty if there is none */
	size_t tables_without_rows;   /* whose rows are only in the saved WAL */
};

/* The call has a result also after an error, if the data directory is complete
 * and only Pacemaker's ban could not be lifted. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__rejoin(struct vouch_call *call,
	      const struct vouch_rejoin_options *options,
	      struct vouch_rejoin_result *result, struct vouch_error *error);

/* --- a new history -------------------------------------------------------- */

/* The commands that begin a new history of the database (P6-A3). */

/* `command` is "vouch accept-loss", which continues with this node's own data,
 * or "vouch bootstrap", which continues with a restored backup. With NULL the
 * command does whichever of them fits the data directory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__new_history_begin(struct vouch_call *call, const char *command,
			 struct vouch_error *error);

/* vouch upgrade-postgresql. `argument` is a major version, "back" or "accept".
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__upgrade_postgresql(struct vouch_call *call, const char *argument,
			  struct vouch_error *error);

/* --- leave ---------------------------------------------------------------- */

/*
 * vouch leave removes vouch from a node, and keeps the data.
 *
 * Only the node of the last grant may continue as a standalone primary (P6-A1).
 * The command checks this before the servers are stopped, and again when the
 * resource is gone and no node can be promoted any more. It removes the grants
 * last, so that an interrupted command can resume. Without a grant, it makes no
 * server writable.
 */

struct vouch_leave_options {
	int has_bare_node;  /* --node */
	int has_named_node; /* --node=NAME */
};

/* VOUCH_E_STATE is a refusal. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__leave(struct vouch_call *call, const struct vouch_leave_options *options,
	     struct vouch_error *error);
/* Leaves the result for a node without a configuration, which has left already.
 */
void vouch__leave_unconfigured(struct vouch_call *call);

#endif
