/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the commands of the program vouch share: their options, and how results
 * are shown. */
#ifndef VOUCH_AGENTS_CLI_CLI_H
#define VOUCH_AGENTS_CLI_CLI_H

#include "call/call.h"
#include "diagnosis/history/history.h"
#include "records/events/cluster_history.h"

/* The exit status of a command. It is no verdict, although `vouch check` and
 * `vouch promote` exit with the number of theirs. */
enum cli_status { CLI_DONE = 0, CLI_REFUSED, CLI_USAGE, CLI_FAILED };

/* Like VOUCH_TRY(), for a call that returns an exit status. */
#define CLI_TRY(call)                                                          \
	do {                                                                   \
		const enum cli_status tried = (call);                          \
		if (tried != CLI_DONE)                                         \
			return tried;                                          \
	} while (0)

static inline enum cli_status cli_status_of(enum vouch_decision decision)
{
	return (enum cli_status)decision;
}

enum cli_format { CLI_TEXT = 0, CLI_JSON, CLI_XML, CLI_HTML };

enum { CLI_ROWS_MAX = 128 };

struct cli {
	const char *program;
	const char *command; /* its name in cli_commands */
	struct vouch_call call;
	const char *manager;	 /* --cluster; NULL: as configured */
	const char *node;	 /* --node; NULL: this host */
	int has_bare_node;	 /* --node without a name, for vouch leave */
	enum cli_format format;	 /* --output-as */
	int json;		 /* ... is json */
	int only_looks; /* the command changes nothing */
	int proof;	/* --proof */
	int quiet;
	int abort;		 /* --abort */
	int revoke;		 /* --revoke */
	int fenced, lost_majority;
	const char *k;		 /* --k; NULL: not given, as the next two */
	const char *method;	 /* --method */
	const char *members;	 /* --members */
	const char *name;	 /* --name */
	const char *pgdata;	 /* --pgdata */
	const char *password_file;
	const char *token_file;
	const char *this_site;
	const char *address, *reader_address, *print;
	const char *driver, *socket_timeout;
	int readers;
	int without_fencing, without_rewind;
	int invite;
	int until_crash;
	const char *keep;	 /* --keep */
	const char *report;	 /* --report */
	const char *textfile;	 /* --textfile */
	const char *watch;	 /* --watch[=SECONDS]; "" without a number */
	const char *since;	 /* of a history, as typed; NULL: not given */
	const char *until;
	const char *outcome;
	const char *about;
	const char *rule;
	const char *limit;
	int alerts;
	int is_long;
	const char *lag;	 /* --lag */
	int http;		 /* --http */
	uint8_t given[CLI_ROWS_MAX]; /* by an option's first row in cli_table */
};

/* Reads options; the rest stays from *first on. CLI_USAGE with a message
 * already written, CLI_DONE to go on, and *done after --help and
 * --version. */
enum cli_status cli_options(struct cli *cli, int argc, char **argv,
				int *first, int *done);
/* Does the command take all that was given? 0 with a message written. */
int cli_options_fit(const struct cli *cli, const char *command);
/* Says what is wrong with what was typed; always CLI_USAGE. */
enum cli_status cli_usage(const struct cli *cli, const char *what,
			      const char *value);
/* The same for a message that is printed as it stands. */
enum cli_status cli_misuse(const char *format, ...) VOUCH_PRINTF(1);
/* Finds and reads the configuration: --config, or the one installed file. */
enum cli_status cli_configure(struct cli *cli);
/* Says what went wrong; with --output-as=json as one line of JSON, on standard
 * error as well: {"error": {"code", "invariant", "message", "executed"}}. */
enum cli_status cli_fail(const struct cli *cli, const struct vouch_error *error);
/* Connects the call's channels to the standard streams, as the options say. */
void cli_channels_open(struct cli *cli);
/* Prints the call's result, or the error, and frees the result. A command that
 * fails with VOUCH_E_STATE was refused. */
enum cli_status cli_finish(struct cli *cli, enum vouch_error_code code,
			   const struct vouch_error *error);
/* The same after vouch__call_complete(). */
enum cli_status cli_steps_finish(struct cli *cli, enum vouch_error_code code,
				 const struct vouch_error *error);
/* Moves the failed hooks into the JSON result. cli_finish() does that too. */
void cli_failed_hooks_add(struct vouch_call *call);
/* Are colours and a table's lines wanted? */
int cli_is_terminal(void);
/* Reads a whole file, "-" is standard input; NULL with a message written. */
char *cli_read(const struct cli *cli, const char *path, size_t *length);

/* A command gets the arguments that follow its name. */
typedef enum cli_status cli_run(struct cli *cli, int argc, char **argv);

cli_run cmd_adopt, cmd_assert_down, cmd_authorize, cmd_check, cmd_contract,
	cmd_decide, cmd_connection_string, cmd_doctor, cmd_explain, cmd_files,
	cmd_health, cmd_history, cmd_join, cmd_leave, cmd_member, cmd_metrics,
	cmd_new_history, cmd_password, cmd_promote, cmd_rejoin, cmd_reload,
	cmd_replay, cmd_report, cmd_restart, cmd_rules, cmd_server, cmd_setup,
	cmd_site, cmd_status, cmd_switchover, cmd_upgrade_postgresql,
	cmd_what_if;

/* Like cli_configure(), but refuses at the standby site. `instead` is as for
 * vouch__primary_site_check(). */
enum cli_status site_holder_configure(struct cli *cli, const char *instead);
enum cli_status site_add(struct cli *cli, int argc, char **argv);
/* Reads one line without its end, from a file or from "-". A terminal gets the
 * prompt, and does not show what is entered. */
VOUCH_MUST_CHECK enum vouch_error_code secret_read(const char *path,
						   const char *prompt,
						   char *text, size_t size,
						   struct vouch_error *error);

/* --- history -------------------------------------------------------------- */

/* Prints the history of the cluster, one line for each event. */

/* "01:35:37  n2 became the primary   n1 was ...", in local time. `alerts`:
 * records, the newest first, or NULL. */
void history_lines_write(const struct cli *cli,
			 const struct vouch_happenings *list,
			 struct json_object *alerts);
/* Each as an element of type "event". */
void history_events_add(const struct cli *cli,
			const struct vouch_happenings *list,
			struct json_object *all);

/* What happened last; VOUCH_END_UNKNOWN: nothing is on record. */
void history_last_find(struct cli *cli, struct vouch_happening *last);
/* Prints the steps of vouch__history_steps_select(), in text output only. */
void history_steps_write(struct cli *cli, const char *request, int with_later);
/* That in one sentence, and where `vouch explain` tells all of
 * it, unless that is here. 0: nothing is on record, or it was decided here. */
int history_last_write(const struct cli *cli, struct vouch_happening *last);

#endif
