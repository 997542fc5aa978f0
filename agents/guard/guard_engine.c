/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This is the engine of a guarded database. The wrapped agent starts and
 * promotes the server, and vouch does everything else. So a promotion, a seal
 * and a start keep the library's order of steps.
 */
#include "agents/guard/guard.h"
#include "common/program.h"
#include "engines/postgresql/unprivileged.h"

enum { POLL_MS = 20, ELECTION_MS = 5000 };

/* The engine's functions take no pointer of their caller. A guard process runs
 * one action, in one thread. */
static struct {
	const struct vouch_engine *real;
	struct wrapped *wrapped;
	const char *action;
	struct vouch_engine engine;
	char *own_options; /* the operator's, without the guard's additions */
	struct vouch_error module_obstacle;
} guarded;

static enum vouch_error_code refused(const char *action,
				     struct vouch_error *error)
{
	const struct wrapped *wrapped = guarded.wrapped;

	return vouch__error_set(
		error, VOUCH_E_ENGINE,
		"%s:%s failed to %s the server, with exit code "
		"%d%s%s",
		wrapped->provider, wrapped->type, action, wrapped->code,
		wrapped->reason[0] ? ": "
				   : " and no exit reason; its output is in "
				     "Pacemaker's log",
		wrapped->reason);
}

/* Escapes the options for a shell that reads them between single quotes. The
 * caller frees the result. */
static char *quotes_leave(const char *options)
{
	char *text = NULL;
	size_t size;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		return NULL;
	for (; *options != '\0'; options++) {
		if (*options == '\'')
			(void)fputs("'\\''", out);
		else
			(void)fputc(*options, out);
	}
	return vouch__stream_finish(out, &text);
}

/* The guard's settings come last, because the last setting wins. */
static enum vouch_error_code options_give(const char *options,
					  struct vouch_error *error)
{
	const char *name = guarded.wrapped->options_parameter;
	const char *own;
	VOUCH_OWNED_TEXT(text) = NULL;
	VOUCH_OWNED_TEXT(added) = NULL;

	if (!name)
		return VOUCH_OK; /* such a server is no evidence */
	if (!guarded.own_options)
		guarded.own_options = strdup(getenv(name) ? getenv(name) : "");
	own = guarded.own_options;
	added = guarded.wrapped->options_in_quotes ? quotes_leave(options)
						   : strdup(options);
	if (!own || !added ||
	    asprintf(&text, "%s%s%s", own, own[0] ? " " : "", added) < 0)
		text = NULL;
	if (!text || setenv(name, text, 1) != 0)
		return VOUCH_NO_MEMORY(error);
	return VOUCH_OK;
}

static enum vouch_error_code variable_give(const char *variable,
					   struct vouch_error *error)
{
	const char *value = strchr(variable, '=');
	char name[VOUCH_NAME_SIZE];

	if (value && (size_t)(value - variable) < sizeof(name)) {
		VOUCH_PRINT(name, "%.*s", (int)(value - variable), variable);
		if (setenv(name, value + 1, 1) == 0)
			return VOUCH_OK;
	}
	return VOUCH_NO_MEMORY(error);
}

/* The wrapped agent may spend its whole timeout on a server that cannot start,
 * so the module is checked first. Returns the reason to omit it, or NULL. */
static const char *module_obstacle_find(const struct vouch_config *config,
					struct vouch_deadline deadline)
{
	const char *name = guarded.wrapped->options_parameter;
	const char *own = guarded.own_options ? guarded.own_options
			  : name	      ? getenv(name)
					      : NULL;
	struct vouch_error *obstacle = &guarded.module_obstacle;

	if (!config->loads_module)
		return NULL;
	if (own && strstr(own, "shared_preload_libraries"))
		return "the wrapped agent's options set "
		       "shared_preload_libraries";
	if (obstacle->code == VOUCH_OK)
		obstacle->code =
			guarded.real->module_check(config, deadline, obstacle);
	return obstacle->code == VOUCH_E_NOT_FOUND ||
			       obstacle->code == VOUCH_E_STATE
		       ? obstacle->text
		       : NULL;
}

enum vouch_error_code guard_start_prepare(const struct vouch_config *config,
					  const struct vouch_start *start,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_start_by_other other = {
		.module_obstacle = module_obstacle_find(config, deadline)
	};
	enum vouch_error_code code =
		vouch__pg_start_prepare(config, start, deadline, &other, error);

	if (start->writes_no_core)
		vouch__cores_forbid();
	if (code == VOUCH_OK)
		code = options_give(other.options, error);
	if (code == VOUCH_OK)
		code = variable_give(other.environment, error);
	free(other.options);
	free(other.environment);
	return code;
}

/* The server should always be a standby now. A writable server without a permit
 * is stopped (P6-A3). */
static enum vouch_error_code standby_verify(const struct vouch_config *config,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	struct vouch_local local = { 0 };
	struct vouch_clean_end end;

	VOUCH_TRY(guarded.real->local_observe(config, deadline, &local, error));
	if (local.state == VOUCH_RUN_WRITABLE) {
		if (guarded.real->stop(config, deadline, &end, error) !=
		    VOUCH_OK)
			agent_log(error->text);
		return vouch__error_set(error, VOUCH_E_STATE,
					"P6-A3: the server started as a "
					"primary instead of a standby, and was "
					"stopped immediately");
	}
	if (local.state != VOUCH_RUN_STANDBY)
		return vouch__error_set(error, VOUCH_E_STATE,
					"the server was started, but is not a "
					"standby that accepts queries");
	if (local.pinned != VOUCH_YES)
		agent_reason("this server is not eligible for promotion: %s:%s "
			     "overrode the guard's settings (%s)",
			     guarded.wrapped->provider, guarded.wrapped->type,
			     local.unpinned);
	return VOUCH_OK;
}

static enum vouch_error_code start_by_wrapped(const struct vouch_config *config,
					      const struct vouch_start *start,
					      struct vouch_deadline deadline,
					      struct vouch_error *error)
{
	/* Within its demote the wrapped agent starts what it finds stopped. */
	const char *action =
		strcmp(guarded.action, "demote") == 0 ? "demote" : "start";

	VOUCH_TRY(guard_start_prepare(config, start, deadline, error));
	VOUCH_TRY(wrapped_act(guarded.wrapped, action, -1, deadline, error));
	if (guarded.wrapped->code != PCMK_OCF_OK)
		VOUCH_TRY(refused(action, error));
	return standby_verify(config, deadline, error);
}

/* The wrapped agent was terminated without a result. Only the server can show
 * whether it was promoted, and it may still be leaving recovery. A completed
 * promotion must not be reported as failed. */
static enum vouch_error_code
promotion_recheck(const struct vouch_config *config, uint32_t from_timeline,
		  struct vouch_deadline deadline, uint32_t *timeline,
		  uint64_t *start_lsn, struct vouch_error *error)
{
	const struct vouch_deadline patience = vouch__deadline_within(
		deadline, vouch__deadline_left_ms(deadline) / 2);
	enum vouch_error_code code;

	for (;;) {
		code = vouch__pg_promote_finish(config, from_timeline, patience,
						timeline, start_lsn, error);
		if (code == VOUCH_OK || !vouch__wait(patience, POLL_MS))
			return code;
	}
}

/* The next attempt restarts this standby, which settles this promotion (P6-F2).
 * If the failure blocks the resource, that attempt needs a cleanup. */
static enum vouch_error_code late_report(const struct vouch_config *config,
					 enum vouch_error_code code,
					 struct vouch_error *error)
{
	struct wrapped *wrapped = guarded.wrapped;
	char more[VOUCH_TEXT_SIZE];

	if (code == VOUCH_OK) {
		wrapped->code = PCMK_OCF_OK;
		(void)wrapped_late(wrapped, "promote",
				   "; the server was promoted nevertheless",
				   error);
		agent_log(error->text);
		return VOUCH_OK;
	}
	if (code != VOUCH_E_STATE) /* the server's error, or its silence */
		agent_log(error->text);
	VOUCH_PRINT(more, "; run: crm_resource --cleanup --resource %s",
		    config->name);
	return wrapped_late(wrapped, "promote", more, error);
}

/* The server leaves recovery while the wrapped agent still runs. The steps that
 * must follow at once do not wait for that agent (P6-S1). Some time is left for
 * the records, because a promotion without them would be undone. */
static enum vouch_error_code
finish_when_left(const struct vouch_config *config, uint32_t from_timeline,
		 struct vouch_deadline deadline, struct wrapped_run *run,
		 uint32_t *timeline, uint64_t *start_lsn,
		 struct vouch_error *error)
{
	const struct vouch_deadline theirs = vouch__deadline_within(
		deadline, vouch__deadline_left_ms(deadline) / 4 * 3);
	int ended, late;
	enum vouch_error_code code;

	do {
		ended = wrapped_has_ended(guarded.wrapped, run, POLL_MS);
		code = vouch__pg_promote_finish(config, from_timeline,
						ended ? deadline : theirs,
						timeline, start_lsn, error);
		late = vouch__deadline_left_ms(theirs) == 0;
	} while (code != VOUCH_OK && !ended && !late);
	while (!ended && !late) {
		ended = wrapped_has_ended(guarded.wrapped, run, POLL_MS);
		late = vouch__deadline_left_ms(theirs) == 0;
	}
	if (ended)
		return code == VOUCH_E_STATE ? refused("promote", error) : code;
	wrapped_kill(guarded.wrapped, run);
	if (code != VOUCH_OK)
		code = promotion_recheck(config, from_timeline, deadline,
					 timeline, start_lsn, error);
	return late_report(config, code, error);
}

static enum vouch_error_code
promote_by_wrapped(const struct vouch_config *config, uint32_t from_timeline,
		   struct vouch_deadline deadline, uint32_t *timeline,
		   uint64_t *start_lsn, struct vouch_error *error)
{
	struct wrapped_run run;

	if (guard_election_is_held(guarded.wrapped))
		guard_election_settle(
			vouch__deadline_within(deadline, ELECTION_MS));
	VOUCH_TRY(wrapped_begin(guarded.wrapped, "promote", -1, &run, error));
	return finish_when_left(config, from_timeline, deadline, &run, timeline,
				start_lsn, error);
}

const struct vouch_engine *guard_engine(const struct vouch_engine *real,
					struct wrapped *wrapped,
					const char *action)
{
	guarded.real = real;
	guarded.wrapped = wrapped;
	guarded.action = action;
	guarded.engine = *real;
	/* The wrapped agent takes such a server for a failed one. */
	guarded.engine.refuses_reads = 0;
	/* The wrapped agent's server searches the archive itself. */
	guarded.engine.timeline_reserve = NULL;
	guarded.engine.start = start_by_wrapped;
	guarded.engine.promote = promote_by_wrapped;
	return &guarded.engine;
}
