/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * One call of an administrative command, such as vouch setup or vouch rejoin:
 * the database, the options that all commands share, and the way to the person.
 * A command in this folder never reads or writes a standard stream. It writes
 * to the call's channels while it works, and leaves its result in the call.
 */
#ifndef VOUCH_CALL_CALL_H
#define VOUCH_CALL_CALL_H

#include "authority/promotion.h"
#include "summary/summary.h"

enum { VOUCH_CALL_TIMEOUT_MS = 30000 }; /* without --timeout */
enum { VOUCH_STEPS_MAX = 24 };

struct vouch_call {
	struct vouch_config config;
	const char *config_path;    /* --config; NULL: the file was searched */
	char config_used[PATH_MAX]; /* the file that was read */
	/* The file's cluster manager, which --cluster may have overridden. */
	char configured_manager[VOUCH_NAME_SIZE];
	char unused[VOUCH_TEXT_SIZE]; /* the file's keys that have no effect */
	struct vouch_error rejected;  /* why the agent ignores a value */
	int stays_local; /* the command must not wait for the cluster */

	const char *reason; /* never NULL */
	const char *discard;
	const char *assert_down[VOUCH_ASSERTIONS_MAX];
	uint32_t assert_down_count;
	int dry_run;
	int yes;
	long timeout_ms;
	int timeout_given;
	int reports_hooks; /* a policy does not wait for their results */

	/* The channels. Each of them is NULL if nobody listens. */
	FILE *plan;
	FILE *refused_plan; /* for its losses, if `plan` is NULL */
	vouch_tell *progress;
	vouch_tell *warn;
	/* Shows the prompt, and reads one line without its newline. Returns
	 * false at the end of the input. */
	int (*ask)(const char *prompt, char *answer, size_t size);
	/* The same, but it discards pending input first. */
	int (*ask_afresh)(const char *prompt, char *answer, size_t size);
	FILE *terminal; /* where questions appear, even with --quiet */

	/* The state of the database, for the first line after an error. Empty
	 * if the command never changes anything. */
	char now[2 * VOUCH_TEXT_SIZE];
	int has_changed;
	/* The steps that changed something, or with --dry-run would do so. */
	const char *steps[VOUCH_STEPS_MAX];
	size_t step_count;

	/* The result for people, and for programs. The caller frees the JSON.
	 */
	struct vouch_summary summary;
	struct json_object *result;
	struct json_object *failed_hooks; /* NULL: none */
};

#define VOUCH_PRINTF(at) __attribute__((format(printf, at, at + 1)))

/* Describes the database while nothing was changed. Once something was changed,
 * also by a command that contains this one, the description is ignored. */
void vouch__call_unchanged(struct vouch_call *call, const char *format, ...)
	VOUCH_PRINTF(2);
/* Describes the database from the first change on. */
void vouch__call_changed(struct vouch_call *call, const char *format, ...)
	VOUCH_PRINTF(2);

void vouch__channel_write(vouch_tell *channel, const char *format, ...)
	VOUCH_PRINTF(2);
#define vouch__call_progress(call, ...)                                        \
	vouch__channel_write((call)->progress, __VA_ARGS__)
/* Reports something that the person must see even with --quiet. */
#define vouch__call_warn(call, ...)                                            \
	vouch__channel_write((call)->warn, __VA_ARGS__)

/* Succeeds if the person answers the prompt with `word`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__call_ask(const struct vouch_call *call, const char *prompt,
		const char *word, struct vouch_error *error);
/* Succeeds with --yes, or if the operator enters `word`. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__call_confirm(const struct vouch_call *call, const char *word,
		    struct vouch_error *error);

/* Completes the result of a command with steps. A dry run gets a
 * summary, and the JSON gets the fields "steps" and "summary". */
void vouch__call_complete(struct vouch_call *call);

/* Returns the deadline of --timeout, or else of `default_ms`. */
struct vouch_deadline vouch__call_deadline(const struct vouch_call *call,
					   int64_t default_ms);
/* Returns the member that the user's name for a node means, in capitals or with
 * a domain. If it means no member, it returns `typed`. */
const char *vouch__call_node(const struct vouch_call *call, const char *typed);

/* Checks and stores the value of "reason", "assert-down" or "timeout". The
 * value must outlive the call. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__call_option(struct vouch_call *call, const char *name, const char *value,
		   struct vouch_error *error);
/* Checks the value of --cluster. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__manager_check(const char *manager, struct vouch_error *error);

/* --- The configuration (call_config.c) --- */

/*
 * Reads the file `config_path`, or else the only installed one: none is
 * VOUCH_E_NOT_FOUND, and several are VOUCH_E_CONFLICT. `node` and `manager` are
 * NULL, or the values of --node and --cluster. Under Pacemaker, the resource's
 * parameters replace those of an installed file.
 */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__call_configure(struct vouch_call *call, const char *node,
		      const char *manager, struct vouch_error *error);
/* Returns false only if there is certainly no such file. */
int vouch__call_is_configured(const struct vouch_call *call);
/* Returns whether that cluster manager manages this database on this node now.
 * If the answer is unknown, the error has the cause. */
enum vouch_answer vouch__call_is_managed(const struct vouch_call *call,
					 const char *manager,
					 struct vouch_error *error);

/* --- A failure, for people and programs (call_failure.c) --- */

/* Turns the error's text into sentences. The text may end with "run: COMMAND",
 * "run on NODE: COMMAND" or "On NODE, run: COMMAND", and that command then gets
 * a line of its own. */
void vouch__call_failed(const struct vouch_call *call,
			const struct vouch_error *error,
			struct vouch_summary *summary);
/* Returns {"error": {"code", "invariant", "message", "executed"}}. */
struct json_object *vouch__error_json(const struct vouch_error *error,
				      int may_have_acted);

#endif
