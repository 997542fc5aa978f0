/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file chooses the parameters of an action. Pacemaker passes the current
 * values, while a running server has those of its start. An unusable value is
 * replaced by the previous one, and reported: one mistyped value must not stop
 * the service.
 */
#include "resource/parameters.h"

#include <sys/stat.h>

#include "resource/agent.h"
#include "authority/members.h"
#include "common/config.h"
#include "records/authority/incarnation.h"

#define PREFIX "OCF_RESKEY_"

enum { MOST = 64 };

/* All other parameters apply from the server's next start, and Pacemaker
 * restarts the server when one changes. ocf/postgresql.xml marks the same ones
 * as reloadable. */
static const struct at_reload {
	const char *key;
	int is_proven_first; /* by an answer of this node's server */
	/* This replaces an invalid value, if the previous one could permit what
	 * the new one was meant to forbid (P6-F1). */
	const char *strict;
} at_reload[] = {
	{ "members", 0, NULL },
	{ "k", 0, NULL },
	{ "authorization", 0, "operator" },
	{ "watchdog", 0, "refuse" },
	{ "text_order", 0, "refuse" },
	{ "power_fencing", 0, NULL },
	{ "cascade", 0, NULL },
	{ "after_veto", 0, NULL },
	{ "without_standby", 0, "wait" },
	{ "ping_addresses", 0, NULL },
	{ "absent_standby", 0, "keep" },
	{ "unreachable_primary", 0, "wait" },
	{ "commit_timeout", 0, NULL },
	{ "rejoin", 0, "manual" },
	{ "clone_command", 0, NULL },
	{ "clone_from", 0, NULL },
	{ "clone_max_rate", 0, NULL },
	/* These three wait for the next start, which `vouch restart` gives to
	 * one server at a time. */
	{ "server_module", 0, NULL },
	{ "asynchronous_writers", 0, NULL },
	{ "logical_consumers", 0, NULL },
	{ "probe_timeout", 0, NULL },
	{ "slot_keep", 0, NULL },
	{ "database", 1, NULL },
	{ "repl_user", 1, NULL },
	{ "passfile", 1, NULL },
	{ "sslmode", 1, NULL },
	{ "sslrootcert", 1, NULL },
	{ "sslcert", 1, NULL },
	{ "sslkey", 1, NULL },
};

struct list {
	struct {
		char *key;
		char *value;
	} at[MOST];
	size_t count;
};

/* The parameters that Pacemaker passes, and those of the running server. */
struct lists {
	struct list given, started;
};

static void problem_note(struct agent *agent, const char *why)
{
	if (!agent->problem[0])
		VOUCH_PRINT(agent->problem, "%s", why);
}

static void list_add(struct list *list, const char *key, size_t length,
		     const char *value)
{
	if (list->count == MOST || value[0] == '\0')
		return;
	list->at[list->count].key = strndup(key, length);
	list->at[list->count].value = strdup(value);
	if (list->at[list->count].key && list->at[list->count].value)
		list->count++;
}

static void list_release(struct list *list)
{
	for (size_t i = 0; i < list->count; i++) {
		free(list->at[i].key);
		free(list->at[i].value);
	}
}

static const char *list_find(const struct list *list, const char *key)
{
	for (size_t i = 0; i < list->count; i++)
		if (strcmp(list->at[i].key, key) == 0)
			return list->at[i].value;
	return NULL;
}

static void given_read(struct lists *lists)
{
	lists->given.count = 0;
	for (char **at = environ; *at; at++) {
		const char *key = agent_started_key(*at);

		if (key)
			list_add(&lists->given, key, strcspn(key, "="),
				 strchr(key, '=') + 1);
	}
}

static void started_read(struct lists *lists, const char *text)
{
	char *copy = strdup(text), *rest = copy, *line;
	struct vouch_saved_line read;

	lists->started.count = 0;
	while (copy && (line = strsep(&rest, "\n")) != NULL)
		if (vouch__saved_line_read(line, 1, &read, VOUCH_IGNORED) ==
			    VOUCH_OK &&
		    read.key && strcmp(read.key, "name") != 0)
			list_add(&lists->started, read.key, strlen(read.key),
				 read.value);
	free(copy);
}

static void put(const char *key, const char *value)
{
	char variable[VOUCH_TEXT_SIZE];

	/* No parameter has such a long name, so it cannot be in force. */
	if (!VOUCH_FITS(variable, PREFIX "%s", key))
		return;
	if (value)
		(void)setenv(variable, value, 1);
	else
		(void)unsetenv(variable);
}

static void put_all(const struct list *now, const struct list *before)
{
	for (size_t i = 0; i < before->count; i++)
		put(before->at[i].key, NULL);
	for (size_t i = 0; i < now->count; i++)
		put(now->at[i].key, now->at[i].value);
}

/* PostgreSQL refuses a data directory of another user. */
static enum vouch_error_code owner_check(const struct vouch_config *config,
					 struct vouch_error *error)
{
	char path[VOUCH_PATH_SIZE + 16];
	struct stat status;

	VOUCH_TRY(VOUCH_BUILD(path, error, "%s/PG_VERSION", config->pgdata));
	if (stat(path, &status) != 0 || status.st_uid == config->uid)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"parameter 'system_user': %s does not own %s",
				config->system_user, config->pgdata);
}

static enum vouch_error_code parse(struct agent *agent, const char *name,
				   struct vouch_error *error)
{
	VOUCH_TRY(vouch__config_from_environment(
		&agent->config, name, getenv("OCF_RESKEY_CRM_meta_on_node"),
		error));
	return owner_check(&agent->config, error);
}

static const struct at_reload *reload_find(const char *key)
{
	for (size_t i = 0; i < VOUCH_COUNT(at_reload); i++)
		if (strcmp(at_reload[i].key, key) == 0)
			return &at_reload[i];
	return NULL;
}

/* A new state directory lacks this node's records. */
static int has_records(const struct agent *agent, const char *before,
		       struct vouch_error *error)
{
	char incarnation[VOUCH_NAME_SIZE];

	if (strcmp(agent->config.state_dir, before) == 0 ||
	    vouch__incarnation_read(&agent->config, incarnation,
				    VOUCH_IGNORED) == VOUCH_OK)
		return 1;
	(void)vouch__error_set(
		error, VOUCH_E_CONFIG,
		"parameter 'state_dir': %s has no records of this node. While "
		"the resource is stopped, run: cp -a %s/. %s",
		agent->config.state_dir, before, agent->config.state_dir);
	return 0;
}

/* The requirements of a start are checked only before one. */
static int is_usable(struct agent *agent, const char *name, int starts,
		     const char *records, struct vouch_error *error)
{
	return parse(agent, name, error) == VOUCH_OK &&
	       (!starts || (has_records(agent, records, error) &&
			    agent_parameters_are_good(agent, error)));
}

/* Replaces one previous value with the current one, if that is usable. */
static void one_try(const struct lists *lists, struct agent *agent,
		    const char *name, int starts, const char *records,
		    const char *key)
{
	const struct at_reload *kind = reload_find(key);
	const char *now = list_find(&lists->given, key);
	const char *before = list_find(&lists->started, key);
	struct vouch_error error = { 0 };

	if ((now && before && strcmp(now, before) == 0) ||
	    (kind ? kind->is_proven_first : !starts))
		return;
	put(key, now);
	if (is_usable(agent, name, starts, records, &error))
		return;
	problem_note(agent, error.text);
	put(key, kind && kind->strict ? kind->strict : before);
}

static void start_put(const struct list *keys, const struct list *values)
{
	VOUCH_EACH (one, keys->at, keys->count) {
		const struct at_reload *kind = reload_find(one->key);

		if (!kind || !kind->is_proven_first)
			put(one->key, list_find(values, one->key));
	}
}

/* A database that was moved has a new directory, and perhaps a new user.
 * Neither value works alone. */
static int all_try(const struct lists *lists, struct agent *agent,
		   const char *name, const char *records)
{
	start_put(&lists->started, &lists->given);
	start_put(&lists->given, &lists->given);
	if (is_usable(agent, name, 1, records, VOUCH_IGNORED))
		return 1;
	start_put(&lists->given, &lists->started);
	start_put(&lists->started, &lists->started);
	return 0;
}

static void each_try(const struct lists *lists, struct agent *agent,
		     const char *name, int starts)
{
	char records[VOUCH_PATH_SIZE];

	memcpy(records, agent->config.state_dir, sizeof(records));
	if (starts && all_try(lists, agent, name, records))
		return;
	VOUCH_EACH (given, lists->given.at, lists->given.count)
		one_try(lists, agent, name, starts, records, given->key);
	VOUCH_EACH (started, lists->started.at, lists->started.count)
		if (!list_find(&lists->given, started->key))
			one_try(lists, agent, name, starts, records,
				started->key);
}

/* Returns true if `pgdata` holds another database, and the former server no
 * longer runs. */
static int is_another(const char *pgdata, const struct agent *before)
{
	return pgdata && strcmp(pgdata, before->config.pgdata) != 0 &&
	       agent_has_database(pgdata) &&
	       !agent_started_has_server(&before->config);
}

static int is_in_force(const struct lists *lists, const char *key)
{
	char variable[VOUCH_TEXT_SIZE];
	const char *now = list_find(&lists->given, key), *value;

	if (!VOUCH_FITS(variable, PREFIX "%s", key))
		return 0;
	value = getenv(variable);
	return now && value && strcmp(now, value) == 0;
}

static int is_changed(const struct list *a, const struct list *b)
{
	for (size_t i = 0; i < a->count; i++) {
		const char *other = list_find(b, a->at[i].key);

		if (!reload_find(a->at[i].key) &&
		    (!other || strcmp(a->at[i].value, other) != 0))
			return 1;
	}
	return 0;
}

/* The actions around a promotion may also start the server, if a demotion left
 * it down and Pacemaker then cancelled the start. */
static int is_start(const struct lists *lists, const struct agent *agent,
		    const char *action)
{
	return strcmp(action, "start") == 0 ||
	       ((strcmp(action, "notify") == 0 ||
		 strcmp(action, "promote") == 0) &&
		(is_changed(&lists->given, &lists->started) ||
		 is_changed(&lists->started, &lists->given)) &&
		!agent_started_has_server(&agent->config));
}

/* Uses the last start's parameters, and as many current values as are usable.
 * Returns false if the former are unusable. */
static int fall_back(const struct lists *lists, struct agent *agent,
		     const char *name, const char *action)
{
	struct vouch_error error = { 0 };
	int starts = 0, can_be_read;

	put_all(&lists->started, &lists->given);
	can_be_read = parse(agent, name, &error) == VOUCH_OK;
	if (can_be_read)
		starts = is_start(lists, agent, action);
	if (!can_be_read ||
	    (starts ? !agent_parameters_are_good(agent, &error)
		    : is_another(list_find(&lists->given, "pgdata"), agent))) {
		put_all(&lists->given, &lists->started);
		return 0;
	}
	agent->parameters_are_of_start = starts;
	each_try(lists, agent, name, starts);
	if (parse(agent, name, &error) != VOUCH_OK)
		return 0;
	/* The list of members may have changed without a start. */
	if (!is_in_force(lists, "members"))
		vouch__members_take(&agent->config);
	return 1;
}

/* Stores the parameters of a server that an earlier release started. */
static void start_make_up(const struct agent *agent, const char *action)
{
	if (strcmp(action, "monitor") == 0 &&
	    agent_started_has_server(&agent->config))
		agent_started_note(&agent->config, NULL);
}

/* Removes an outdated error, and marks the copy of an earlier release. */
static void corrected_note(const struct agent *agent, const char *action,
			   const char *text)
{
	char why[VOUCH_TEXT_SIZE];

	if (strcmp(action, "monitor") == 0 &&
	    (agent_started_problem(text, why) ||
	     !strstr(text, VOUCH_COPY_MARK)))
		agent_started_note(&agent->config, NULL);
}

/* Sets the connection parameters together, because a certificate needs its key.
 * Returns the first that has changed, or NULL. */
static const char *connections_put(const struct lists *lists, int is_new)
{
	const char *first = NULL;

	for (size_t i = 0; i < VOUCH_COUNT(at_reload); i++) {
		const char *key = at_reload[i].key;
		const char *now = list_find(&lists->given, key);
		const char *before = list_find(&lists->started, key);

		if (!at_reload[i].is_proven_first || (!now && !before) ||
		    (now && before && strcmp(now, before) == 0))
			continue;
		put(key, is_new ? now : before);
		first = first ? first : key;
	}
	return first;
}

/* Recalls the error of a value that only a start checks. */
static void refused_recall(const struct lists *lists, struct agent *agent,
			   const char *text)
{
	char why[VOUCH_TEXT_SIZE];

	if (!agent->problem[0] &&
	    (is_changed(&lists->given, &lists->started) ||
	     is_changed(&lists->started, &lists->given)) &&
	    agent_started_problem(text, why))
		problem_note(agent, why);
}

/* The next action begins with the values that are in force now. */
static void keep(const struct agent *agent)
{
	VOUCH_OWNED_TEXT(text) = agent_started_text(agent->config.name);
	char before[VOUCH_TEXT_SIZE] = "";

	if (text)
		(void)agent_started_problem(text, before);
	if (!text || !agent_started_is_same(text) ||
	    strncmp(before, agent->problem, sizeof(before) - 1) != 0)
		agent_started_note(&agent->config,
				   agent_parameters_amiss(agent));
}

/* Connection parameters apply once this node's server has accepted them. Until
 * then each monitor retries. */
static void connections_renew(const struct lists *lists, struct agent *agent)
{
	const char *changed = connections_put(lists, 1);
	char name[VOUCH_NAME_SIZE];
	struct vouch_error error = { 0 };

	memcpy(name, agent->config.name, sizeof(name));
	if (!changed)
		return;
	if (parse(agent, name, &error) == VOUCH_OK &&
	    agent_parameters_are_good(agent, &error) &&
	    agent_parameters_are_answered(agent, &error)) {
		agent_connections_renew(agent);
		return;
	}
	if (!vouch__starts_with(error.text, "parameter "))
		(void)vouch__error_prefix(&error, "parameter '%s'", changed);
	problem_note(agent, error.text);
	(void)connections_put(lists, 0);
	/* The same values were parsed a moment ago. */
	(void)parse(agent, name, &error);
}

static enum vouch_error_code by_start(struct lists *lists, struct agent *agent,
				      const char *name, const char *action,
				      const char *text,
				      struct vouch_error *error)
{
	given_read(lists);
	started_read(lists, text);
	if (error->code != VOUCH_OK)
		problem_note(agent, error->text);
	if (!fall_back(lists, agent, name, action)) {
		agent->problem[0] = '\0';
		return parse(agent, name, error);
	}
	if ((strcmp(action, "monitor") == 0 ||
	     strcmp(action, "reload-agent") == 0) &&
	    agent_started_has_server(&agent->config)) {
		connections_renew(lists, agent);
		refused_recall(lists, agent, text);
		keep(agent);
	}
	if (agent->problem[0])
		agent_log(agent->problem);
	return VOUCH_OK;
}

enum vouch_error_code agent_parameters_read(struct agent *agent,
					    const char *name,
					    const char *action,
					    struct vouch_error *error)
{
	struct lists lists = { 0 };
	enum vouch_error_code code;
	VOUCH_OWNED_TEXT(text) = NULL;

	if (strcmp(action, "validate-all") ==
	    0) /* needs nothing of this machine */
		return vouch__config_from_environment(
			&agent->config, name,
			getenv("OCF_RESKEY_CRM_meta_on_node"), error);
	code = error->code = parse(agent, name, error);
	/* A node that was removed from `members` is neither started nor
	 * promoted. */
	if (agent->config.is_unlisted)
		return agent_removed_member_add(&agent->config, action)
			       ? VOUCH_OK
			       : code;
	text = agent_started_text(name);
	if (!text && code == VOUCH_OK)
		start_make_up(agent, action);
	if (text && code == VOUCH_OK && agent_started_is_same(text))
		corrected_note(agent, action, text);
	else if (text)
		code = by_start(&lists, agent, name, action, text, error);
	list_release(&lists.given);
	list_release(&lists.started);
	return code;
}
