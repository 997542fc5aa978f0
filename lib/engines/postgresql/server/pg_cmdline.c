/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file reads the command line of a server process. The command line is
 * available even if the server does not answer. */
#include <ctype.h>

#include "engines/postgresql/module/module.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/unopened/unopened.h"

enum { CMDLINE_MAX = 64 * 1024 };

/* Of "NAME=VALUE", "-cNAME=VALUE" or "--NAME=VALUE"; NULL: of another setting,
 * or of none. PostgreSQL takes any case, and a hyphen for an underscore. */
static const char *value_of(const char *argument, const char *name)
{
	if (vouch__starts_with(argument, "-c") ||
	    vouch__starts_with(argument, "--"))
		argument += 2;
	for (; *name != '\0'; name++, argument++) {
		int here = *argument == '-' ? '_'
					    : tolower((unsigned char)*argument);

		if (here != *name)
			return NULL;
	}
	return *argument == '=' ? argument + 1 : NULL;
}

/* A server that waits for more than it was to wait for keeps the contract as
 * well. */
static int is_as_strong(const char *name, const char *given, const char *value)
{
	static const char *const waits[] = { "on", "remote_apply", "true",
					     "yes", "1" };

	if (strcmp(name, "synchronous_commit") != 0 || strcmp(value, "on") != 0)
		return vouch__pg_names_match(given, value);
	for (size_t i = 0; i < VOUCH_COUNT(waits); i++)
		if (strcasecmp(given, waits[i]) == 0)
			return 1;
	return 0;
}

enum vouch_answer vouch__pg_arguments_say(const char *arguments, size_t length,
					  const char *name, const char *value)
{
	enum vouch_answer answer = length > 0 ? VOUCH_NO : VOUCH_UNKNOWN;

	/* That is the title of a child, which shows no settings. */
	if (length > 0 && vouch__starts_with(arguments, "postgres: "))
		return VOUCH_UNKNOWN;

	for (size_t at = 0; at < length; at += strlen(arguments + at) + 1) {
		const char *given = value_of(arguments + at, name);

		if (given != NULL)
			answer = is_as_strong(name, given, value) ? VOUCH_YES
								  : VOUCH_NO;
	}
	return answer;
}

char *vouch__pg_cmdline_read(pid_t process, size_t *length)
{
	char path[64], *text = malloc(CMDLINE_MAX);
	FILE *file;
	int whole = 0;

	VOUCH_PRINT(path, "/proc/%ld/cmdline", (long)process);
	file = text != NULL && process > 0 ? fopen(path, "re") : NULL;
	if (file != NULL) {
		*length = fread(text, 1, CMDLINE_MAX - 1, file);
		text[*length] = '\0';
		/* A truncated command line may lack the value that counts. */
		whole = !ferror(file) && *length < CMDLINE_MAX - 1;
		fclose(file);
	}
	if (whole)
		return text;
	free(text);
	return NULL;
}

enum vouch_answer vouch__pg_setting_given(pid_t postmaster, const char *name,
					  const char *value)
{
	size_t length;
	VOUCH_OWNED_TEXT(text) = vouch__pg_cmdline_read(postmaster, &length);

	return text != NULL ? vouch__pg_arguments_say(text, length, name, value)
			    : VOUCH_UNKNOWN;
}

int vouch__pg_setting_read(pid_t postmaster, const char *name, char *value,
			   size_t size)
{
	size_t length = 0;
	VOUCH_OWNED_TEXT(text) = vouch__pg_cmdline_read(postmaster, &length);
	int is_there = 0;

	for (size_t at = 0; at < length && text != NULL;
	     at += strlen(text + at) + 1) {
		const char *given = value_of(text + at, name);

		if (given != NULL)
			is_there =
				snprintf(value, size, "%s", given) < (int)size;
	}
	return is_there;
}

int vouch__pg_loads_module(pid_t postmaster)
{
	char role[VOUCH_NAME_SIZE];

	return vouch__pg_setting_read(postmaster, VOUCH_PG_MEMBER_ROLE, role,
				      sizeof(role));
}

enum vouch_answer vouch__pg_contract_given(const struct vouch_config *config,
					   struct vouch_error *error)
{
	struct vouch_pg_processes processes;
	VOUCH_OWNED_TEXT(names) = vouch__pg_sync_names(config);
	enum vouch_answer listed, waits;

	if (names == NULL) {
		VOUCH_NO_MEMORY(error);
		return VOUCH_UNKNOWN;
	}
	if (vouch__pg_processes_observe(config, &processes, error) != VOUCH_OK)
		return VOUCH_UNKNOWN;
	listed = vouch__pg_setting_given(processes.postmaster,
					 "synchronous_standby_names", names);
	waits = vouch__pg_setting_given(processes.postmaster,
					"synchronous_commit", "on");
	if (waits != VOUCH_NO && config->contract_is_unknown) {
		vouch__error_set(error, VOUCH_E_STATE,
				 "the recorded contract is unreadable");
		return VOUCH_UNKNOWN;
	}
	if (waits != VOUCH_NO && vouch__pg_loads_module(processes.postmaster) &&
	    !vouch__pg_keeps_first_contract(config)) {
		vouch__error_set(
			error, VOUCH_E_STATE,
			"only the server module knows the current contract");
		return VOUCH_UNKNOWN;
	}
	if (listed == VOUCH_NO || waits == VOUCH_NO)
		return VOUCH_NO;
	if (listed == VOUCH_YES && waits == VOUCH_YES)
		return VOUCH_YES;
	vouch__error_set(error, VOUCH_E_NOT_FOUND,
			 "a server is running in %s, but the command line of "
			 "its postmaster could not be read",
			 config->pgdata);
	return VOUCH_UNKNOWN;
}

/* --- The data directory of a process --- */

/* "-D" "PATH" or "-DPATH"; `before` where it is neither. */
static const char *option_of(const char *one, const char *next,
			     const char *before)
{
	if (!vouch__starts_with(one, "-D"))
		return before;
	return one[2] != '\0' ? one + 2 : next;
}

/* "-c" "data_directory=PATH", in one word or in two, goes before the option. */
static const char *setting_of(const char *one, const char *before)
{
	static const char name[] = "data_directory=";

	if (vouch__starts_with(one, "-c") || vouch__starts_with(one, "--"))
		one += 2;
	return vouch__starts_with(one, name) ? one + strlen(name) : before;
}

enum vouch_pg_words vouch__pg_words_read(const char *arguments, size_t length,
					 const char **directory)
{
	const char *option = NULL, *setting = NULL;
	size_t at, next;

	*directory = NULL;
	if (length == 0 || arguments[length - 1] != '\0')
		return VOUCH_PG_SAYS_NOTHING;
	if (vouch__starts_with(arguments, "postgres: "))
		return VOUCH_PG_SAYS_CHILD;
	at = strlen(arguments) + 1;
	if (at < length && strcmp(arguments + at, "-C") == 0)
		return VOUCH_PG_SAYS_QUESTION;
	for (; at < length; at = next) {
		next = at + strlen(arguments + at) + 1;
		option = option_of(arguments + at,
				   next < length ? arguments + next : NULL,
				   option);
		setting = setting_of(arguments + at, setting);
	}
	*directory = setting != NULL ? setting : option;
	if (*directory == NULL || (*directory)[0] != '/') {
		*directory = NULL;
		return VOUCH_PG_SAYS_NOTHING;
	}
	return VOUCH_PG_SAYS_DIRECTORY;
}

enum vouch_pg_words vouch__pg_cmdline_of(pid_t process, char *directory,
					 size_t size)
{
	enum vouch_pg_words words = VOUCH_PG_SAYS_NOTHING;
	const char *named = NULL;
	size_t length;
	VOUCH_OWNED_TEXT(text) = vouch__pg_cmdline_read(process, &length);

	if (text != NULL)
		words = vouch__pg_words_read(text, length, &named);
	if (words == VOUCH_PG_SAYS_DIRECTORY &&
	    vouch__build(directory, size, NULL, "%s", named) != VOUCH_OK)
		words = VOUCH_PG_SAYS_NOTHING;
	return words;
}

/* --- A standby that refuses reads --- */

/* A server that was just promoted may run without hot standby for a moment
 * (pg_lower.c), but it does not have the second setting. */
enum vouch_answer vouch__pg_is_closed(const struct vouch_config *config)
{
	struct vouch_pg_processes processes;

	if (vouch__pg_processes_observe(config, &processes, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    processes.postmaster <= 0)
		return VOUCH_UNKNOWN;
	if (vouch__pg_setting_given(processes.postmaster, "hot_standby",
				    "off") != VOUCH_YES ||
	    vouch__pg_setting_given(processes.postmaster, "lc_messages", "C") !=
		    VOUCH_YES)
		return VOUCH_NO;
	/* A server has this status while it replays WAL without hot standby. */
	return vouch__pg_status_read(config) == VOUCH_PG_STATUS_STANDBY
		       ? VOUCH_YES
		       : VOUCH_UNKNOWN;
}

int vouch__pg_refuses_reads(const char *state, const char *text)
{
	return strcmp(state, "57P03") == 0 &&
	       strstr(text, "Hot standby mode is disabled") != NULL;
}
