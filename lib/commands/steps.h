/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The runner of every command that has several steps. It lists the steps that
 * are due, asks once, and carries them out in their order.
 *
 * A step is due if its result is missing. So a second call changes nothing, and
 * a call after a kill resumes. A step that the plan did not list never runs.
 */
#ifndef VOUCH_COMMANDS_STEPS_H
#define VOUCH_COMMANDS_STEPS_H

#include "commands/impact.h"

enum { VOUCH_STEP_TEXT_SIZE = 2048 };

/* `state` is the command's own structure, in all functions below. A function
 * may declare it with any of these types. */
typedef union __attribute__((transparent_union)) {
	void *any;
	struct setup_run *setup;
	struct leave *leave;
	struct contract_setting *contract;
	struct change *member;
	struct password_run *password;
} vouch_step_state;
typedef enum vouch_error_code vouch_step_work(vouch_step_state state);

struct vouch_step {
	const char *name; /* for programs; NULL ends the list */
	/* Returns true if the step has work to do, or will have after the steps
	 * before it. May describe the work with vouch__step_due(). NULL:
	 * always. */
	int (*is_due)(vouch_step_state state, char *text);
	vouch_step_work *run;
	const char *text;  /* the plan's line, unless is_due has written one */
	const char *label; /* for the progress line; NULL: the name */
	int only_waits;	   /* the step changes nothing, and needs no consent */
};

/* The two usual rows: a step that describes itself if it is due, and a step
 * that always runs. */
/* clang-format off */
#define VOUCH_STEP(n, due, work) { .name = (n), .is_due = (due), .run = (work) }
#define VOUCH_FIXED_STEP(n, work, l, t) { .name = (n), .run = (work), .label = (l), .text = (t) }
/* clang-format on */

/* These are for a command whose state has the fields `error` and `context`. */
#define VOUCH_FAIL(it, code, ...)                                              \
	vouch__error_set(&(it)->error, VOUCH_E_##code, __VA_ARGS__)
#define VOUCH_CLUSTER(it, operation, ...)                                      \
	(it)->context.cluster_ops->operation((it)->context.cluster,            \
					     __VA_ARGS__, &(it)->error)
#define VOUCH_ADMIN(it, operation, ...)                                        \
	vouch__admin_of((it)->config)                                          \
		->operation((it)->config, __VA_ARGS__, &(it)->error)

/* Every member but `steps` may be NULL. */
struct vouch_procedure {
	const struct vouch_step *steps;
	const char *command; /* `vouch status` names it while the steps run */
	/* Names the impact before the plan is shown, or refuses. */
	vouch_step_work *prepare;
	/* Writes the plan's text before the list of steps. */
	void (*introduce)(vouch_step_state state, FILE *plan);
	/* Writes the end of the plan. */
	void (*conclude)(vouch_step_state state, FILE *plan);
	/* Replaces the question for "yes". */
	vouch_step_work *confirm;
	/* Observes again after the operator has answered. If the plan would now
	 * be another one, the command is refused. */
	vouch_step_work *recheck;
	/* Runs once, after the confirmation and before the first step. */
	vouch_step_work *begin;
	/* Observes again before each step. A step that is no longer due is then
	 * skipped. Without this function, every step of the plan runs. */
	vouch_step_work *refresh;
	/* Runs before each step that changes something. It describes the
	 * database of a command that fails there, with vouch__call_changed().
	 */
	void (*changing)(vouch_step_state state, const struct vouch_step *step);
	/* Compares the result with the plan, if the plan had a change. */
	vouch_step_work *verify;
	/* The steps may cause a promotion, so failed hooks are reported. */
	int runs_hooks;
};

/* A command has one of these in its state. */
struct vouch_steps {
	struct vouch_call *call;
	struct impact *impact; /* may be NULL */
	struct vouch_error *error;
	int is_confirmed; /* by an earlier run, or for an enclosing command */
	int is_part;	  /* of another command, so its steps get no numbers */
	int is_always_shown; /* the plan lists a loss, and ignores --quiet */
	/* The steps that changed something, or with --dry-run would do so. */
	const char *done[VOUCH_STEPS_MAX];
	size_t done_count;
};

VOUCH_MUST_CHECK enum vouch_error_code
vouch__steps_run(struct vouch_steps *steps,
		 const struct vouch_procedure *procedure, void *state);
/* Writes the plan's line into the `text` of is_due, and returns true. */
int vouch__step_due(char *text, const char *format, ...) VOUCH_PRINTF(2);
/* Adds to the error that `command` resumes the work, and returns `code`. */
enum vouch_error_code
vouch__steps_resume_advise(const struct vouch_steps *steps,
			   enum vouch_error_code code, const char *command);
/* Returns the names in `done` as an array. */
struct json_object *vouch__steps_json(const struct vouch_steps *steps);

/* --- hook_report.c -------------------------------------------------------- */

/* Returns the epoch before the command's first step, or 0 if it is unknown. */
uint64_t hook_report_begin(const struct vouch_call *call);
void hook_report_end(struct vouch_call *call, uint64_t first_epoch);

#endif
