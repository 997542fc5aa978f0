/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Opens and closes the handle of a database, and does what every public
 * function does before and after its work. */
#include "api/database.h"

#include "common/json.h"
#include "common/program.h"
#include "diagnosis/reports.h"
#include "log/log.h"

/* --- callbacks --- */

/* The handle whose function this thread is in. The library's channels take only
 * a text, so they find their callback here. */
static _Thread_local struct vouch_database *current;

static void progress_pass(const char *text)
{
	if (current && current->progress.callback)
		current->progress.callback(current->progress.data, text);
}

static void event_pass(const char *json)
{
	if (current && current->events.callback)
		current->events.callback(current->events.data, json);
}

static void warning_keep(const char *text)
{
	if (current)
		VOUCH_PRINT(current->warning, "%s", text);
}

void vouch_set_progress(struct vouch_database *database,
			vouch_callback *callback, void *data)
{
	if (database)
		database->progress = (struct vouch_listener){ callback, data };
}

void vouch_set_events(struct vouch_database *database, vouch_callback *callback,
		      void *data)
{
	if (database)
		database->events = (struct vouch_listener){ callback, data };
}

/* --- options --- */

/* Returns the value of "--NAME=VALUE", or NULL for another option. */
static const char *value_of(const char *option, const char *name)
{
	const size_t length = strlen(name);

	return vouch__starts_with(option, "--") &&
			       strncmp(option + 2, name, length) == 0 &&
			       option[2 + length] == '='
		       ? option + 3 + length
		       : NULL;
}

static enum vouch_error_code option_refuse(const char *option,
					   struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_ARGUMENT,
				"'%s' is not a valid option", option);
}

static enum vouch_error_code option_take(struct vouch_call *call,
					 const char *option, int is_request,
					 struct vouch_error *error)
{
	static const char *const names[] = { "timeout", "reason",
					     "assert-down" };
	const size_t count = is_request ? VOUCH_COUNT(names) : 1;

	for (size_t i = 0; i < count; i++) {
		const char *value = value_of(option, names[i]);

		if (value)
			return vouch__call_option(call, names[i], value, error);
	}
	return option_refuse(option, error);
}

/* --- the handle --- */

/* A later change of the working directory must not name another file. */
static char *absolute(const char *path)
{
	char *directory, *whole = NULL;

	if (path[0] == '/')
		return strdup(path);
	directory = getcwd(NULL, 0);
	if (!directory || asprintf(&whole, "%s/%s", directory, path) < 0)
		whole = NULL;
	free(directory);
	return whole;
}

static enum vouch_error_code configure(struct vouch_database *database,
				       const char *const *options,
				       struct vouch_error *error)
{
	const char *node = NULL, *manager = NULL;

	for (; options && *options; options++) {
		if (value_of(*options, "node"))
			node = value_of(*options, "node");
		else if (value_of(*options, "cluster"))
			manager = value_of(*options, "cluster");
		else
			return option_refuse(*options, error);
	}
	if (manager)
		VOUCH_TRY(vouch__manager_check(manager, error));
	VOUCH_TRY(vouch__call_configure(database->call, node, manager, error));
	VOUCH_COPY(database->node, database->call->config.node);
	if (manager)
		VOUCH_COPY(database->manager, database->call->config.manager);
	database->path = absolute(database->call->config_used);
	return database->path ? VOUCH_OK
			      : vouch__error_set(error, VOUCH_E_IO,
						 "could not determine the path "
						 "of the configuration file");
}

enum vouch_error_code vouch_open(const char *path, const char *const *options,
				 struct vouch_database **database,
				 struct vouch_error *error)
{
	struct vouch_database *made = calloc(1, sizeof(*made));
	enum vouch_error_code code;

	*database = NULL;
	if (made)
		made->call = calloc(1, sizeof(*made->call));
	if (!made || !made->call) {
		free(made);
		return VOUCH_NO_MEMORY(error);
	}
	made->origin = VOUCH_ORIGIN_HOOK;
	made->call->config_path = path;
	code = configure(made, options, error);
	if (code == VOUCH_OK)
		*database = made;
	else
		vouch_close(made);
	return code;
}

void vouch_close(struct vouch_database *database)
{
	if (!database)
		return;
	free(database->call);
	free(database->path);
	free(database);
}

struct vouch_database vouch__database_of_call(struct vouch_call *call)
{
	return (struct vouch_database){ .origin = VOUCH_ORIGIN_OPERATOR,
					.call = call };
}

struct vouch_database vouch__database_of_agent(struct vouch_context *context,
					       struct vouch_deadline deadline)
{
	return (struct vouch_database){ .origin = VOUCH_ORIGIN_PACEMAKER,
					.context = context,
					.deadline = deadline };
}

void vouch_dedicate_process(struct vouch_database *database,
			    const char *program)
{
	if (!database || !program)
		return;
	vouch__log_open(program);
	vouch__environment_tidy();
	vouch__environment_bound_lookups();
	vouch__environment_fit(&database->call->config);
	vouch__log_blackbox(&database->call->config);
	database->is_dedicated = 1;
}

/* --- around each function --- */

/* With one of these variables, libpq would query another server than the member
 * that vouch means, or query it with other settings (P6-F1). */
static enum vouch_error_code environment_check(struct vouch_error *error)
{
	static const char *const names[] = { "PGHOSTADDR", "PGSERVICE",
					     "PGOPTIONS",
					     "PGTARGETSESSIONATTRS" };

	for (size_t i = 0; i < VOUCH_COUNT(names); i++) {
		if (getenv(names[i]))
			return vouch__error_set(
				error, VOUCH_E_CONFIG,
				"the environment variable %s would redirect or "
				"alter vouch's connections. Remove it from the "
				"environment of this process",
				names[i]);
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__database_enter(struct vouch_database *database,
					    const char *const *options,
					    int is_request,
					    struct vouch_error *error)
{
	struct vouch_call *call;

	if (!database)
		return vouch__error_set(error, VOUCH_E_ARGUMENT,
					"no database was given");
	if (!database->path)
		return VOUCH_OK;
	if (current)
		return vouch__error_set(error, VOUCH_E_BUSY,
					"a callback must not use a database");
	call = database->call;
	memset(call, 0, sizeof(*call));
	call->config_path = database->path;
	call->reason = "";
	call->timeout_ms = VOUCH_CALL_TIMEOUT_MS;
	call->progress = progress_pass;
	call->warn = warning_keep;
	database->warning[0] = '\0';
	VOUCH_TRY(environment_check(error));
	for (; options && *options; options++)
		VOUCH_TRY(option_take(call, *options, is_request, error));
	VOUCH_TRY(vouch__call_configure(
		call, database->node,
		database->manager[0] ? database->manager : NULL, error));
	VOUCH_TRY(vouch__identity_save(&database->identity, error));
	current = database;
	vouch__events_listen(event_pass);
	return VOUCH_OK;
}

enum vouch_error_code vouch__database_leave(struct vouch_database *database,
					    enum vouch_error_code code,
					    struct vouch_error *error)
{
	enum vouch_error_code restored;

	if (!database->path)
		return code;
	vouch__events_listen(NULL);
	current = NULL;
	restored = vouch__identity_restore(&database->identity, error);
	return restored == VOUCH_OK ? code : restored;
}

/* --- documents --- */

static const int plain =
	JSON_C_TO_STRING_PLAIN | JSON_C_TO_STRING_NOSLASHESCAPE;

char *vouch__document_finish(struct json_object *json)
{
	const char *line =
		json ? json_object_to_json_string_ext(json, plain) : NULL;
	char *text = NULL;

	if (line && asprintf(&text, "%s\n", line) < 0)
		text = NULL;
	json_object_put(json);
	return text;
}

char *vouch_field(const char *document, const char *name)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *field =
		document && name ? vouch__json_find(document, name, &json)
				 : NULL;
	const char *text = NULL;

	if (json_object_is_type(field, json_type_string))
		text = json_object_get_string(field);
	else if (field)
		text = json_object_to_json_string_ext(field, plain);
	return text ? strdup(text) : NULL;
}

int vouch_permits(const char *document)
{
	VOUCH_OWNED_TEXT(decision) = vouch_field(document, "decision");

	return decision && strcmp(decision, "permit") == 0;
}

char *vouch_error_document(const struct vouch_error *error, int may_have_acted)
{
	return vouch__document_finish(vouch__error_json(error, may_have_acted));
}

enum vouch_error_code vouch_status(struct vouch_database *database,
				   const char *const *options, char **status,
				   struct vouch_error *error)
{
	VOUCH_LOCAL(struct look, snapshot);
	VOUCH_OWNED_JSON(json) = NULL;
	struct vouch_error own = { 0 };
	enum vouch_error_code code;

	*status = NULL;
	error = error ? error : &own;
	VOUCH_TRY(vouch__database_enter(database, options, 0, error));
	code = vouch__status_take(database->call, snapshot, error);
	if (code == VOUCH_OK && snapshot->summary.count > 0)
		json = vouch__status_document(snapshot);
	vouch__cluster_snapshot_release(snapshot);
	VOUCH_TRY(vouch__database_leave(database, code, error));
	*status = vouch__document_finish(json_object_get(json));
	return *status ? VOUCH_OK : VOUCH_NO_MEMORY(error);
}
