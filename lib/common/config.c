/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/config.h"

#include <pwd.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#ifndef VOUCH_STATEDIR
#define VOUCH_STATEDIR "/var/lib/vouch"
#endif

enum {
	DEFAULT_PORT = 5432,
	DEFAULT_PROBE_MS = 3000,
	DEFAULT_COMMIT_TIMEOUT_S = 60,
	DEFAULT_SLOT_KEEP_MB = 4096,
};

enum value_type {
	VALUE_NAME,
	VALUE_PATH,
	VALUE_MEMBERS,
	VALUE_LIST,
	VALUE_CHOICE,
	VALUE_OTHER,
};

typedef enum vouch_error_code value_parser(struct vouch_config *config,
					   const char *value,
					   struct vouch_error *error);
/* These functions are defined below the table that names them. */
static value_parser addresses_parse, agents_parse, cascade_parse, command_parse,
	commit_timeout_parse, k_parse, rate_parse, size_parse, sslmode_parse,
	time_parse;

/* A parameter with two values stores one of two numbers in an int or enum. */
struct choice {
	const char *word;
	int number;
};

static const struct key {
	const char *name;
	enum value_type type;
	value_parser *parse;
	size_t offset;
	size_t size;
	struct choice choices[2];
} keys[] = {
#define AT(member) .offset = offsetof(struct vouch_config, member)
#define NAME(key) { #key, VALUE_NAME, AT(key), .size = VOUCH_NAME_SIZE }
#define PATH(key) { #key, VALUE_PATH, AT(key), .size = VOUCH_PATH_SIZE }
#define TLS_PATH(key) { #key, VALUE_PATH, AT(key), .size = VOUCH_TLS_PATH_SIZE }
#define CHOICE(member, first, as_first, second, as_second)                     \
	.type = VALUE_CHOICE, AT(member),                                      \
	.choices = { { first, as_first }, { second, as_second } }
#define SWITCH(member, off, on) CHOICE(member, off, 0, on, 1)
#define ACCEPTED(member) CHOICE(member, "refuse", VOUCH_NO, "accept", VOUCH_YES)
	NAME(name),
	NAME(engine),
	NAME(manager),
	NAME(database),
	NAME(repl_user),
	NAME(system_user),
	PATH(pgdata),
	PATH(bindir),
	PATH(socket_dir),
	PATH(config_file),
	PATH(passfile),
	PATH(report_program),
	PATH(state_dir),
	{ "members", VALUE_MEMBERS, .parse = vouch__config_members_set },
	{ "k", VALUE_OTHER, .parse = k_parse },
	{ "authorization",
	  CHOICE(authorization, "pacemaker", VOUCH_AUTHORIZATION_PACEMAKER,
		 "operator", VOUCH_AUTHORIZATION_OPERATOR) },
	{ "watchdog", ACCEPTED(watchdog_accepted) },
	{ "text_order", ACCEPTED(text_order_accepted) },
	{ "power_fencing", VALUE_LIST, .parse = agents_parse },
	{ "cascade", VALUE_LIST, .parse = cascade_parse },
	{ "after_veto", SWITCH(retry_after_veto, "wait", "retry") },
	{ "without_standby", SWITCH(continues_alone, "wait", "continue") },
	{ "ping_addresses", VALUE_OTHER, .parse = addresses_parse },
	{ "absent_standby", SWITCH(revokes_absent, "keep", "revoke") },
	{ "unreachable_primary",
	  SWITCH(yields_when_unreachable, "wait", "switchover") },
	{ "commit_timeout", VALUE_OTHER, .parse = commit_timeout_parse },
	{ "rejoin", SWITCH(rejoins_itself, "manual", "automatic") },
	{ "clone_command", VALUE_OTHER, .parse = command_parse },
	{ "clone_from", SWITCH(clones_from_standby, "primary", "standby") },
	{ "clone_max_rate", VALUE_OTHER, .parse = rate_parse },
	{ "server_module", SWITCH(loads_module, "off", "on") },
	{ "asynchronous_writers",
	  SWITCH(forces_synchronous_commit, "allow", "wait") },
	{ "logical_consumers", SWITCH(holds_consumers, "allow", "wait") },
	{ "probe_timeout", VALUE_OTHER, .parse = time_parse },
	{ "slot_keep", VALUE_OTHER, .parse = size_parse },
	{ "sslmode", VALUE_OTHER, .parse = sslmode_parse },
	TLS_PATH(sslrootcert),
	TLS_PATH(sslcert),
	TLS_PATH(sslkey),
};
_Static_assert(VOUCH_COUNT(keys) <= 64, "each key has a bit in `seen`");

static enum vouch_error_code bad(struct vouch_error *error, const char *key,
				 const char *what)
{
	return vouch__error_set(error, VOUCH_E_CONFIG, "parameter '%s': %s", key,
				what);
}

/* Whatever the locale says. */
static int is_name(const char *text)
{
	size_t length = strspn(text, VOUCH_ALPHANUMERIC "._-");

	return text[length] == '\0' && length > 0 && length < VOUCH_NAME_SIZE &&
	       text[0] != '-' && text[0] != '.';
}

/* Host names and addresses; nothing that a connection string, a shell or a
 * log would read as something else. */
static int is_host(const char *text)
{
	size_t length = strspn(text, VOUCH_ALPHANUMERIC "._-:");

	return text[length] == '\0' && length > 0 && length < VOUCH_HOST_SIZE &&
	       text[0] != '-';
}

static int has_control(const char *text)
{
	for (; *text; text++) {
		if ((unsigned char)*text < 0x20 || *text == 0x7f)
			return 1;
	}
	return 0;
}

static int number_parse(const char *text, long least, long most, long *value)
{
	char *end;

	if (text[0] < '0' || text[0] > '9')
		return 0;
	errno = 0;
	*value = strtol(text, &end, 10);
	return errno == 0 && *end == '\0' && *value >= least && *value <= most;
}

/* libpq's own words. */
static enum vouch_error_code sslmode_parse(struct vouch_config *config,
					   const char *value,
					   struct vouch_error *error)
{
	if (!vouch__is_one_of(value, VOUCH_LIST("disable", "allow", "prefer",
						"require", "verify-ca",
						"verify-full")))
		return bad(error, "sslmode",
			   "must be verify-full, verify-ca, require, "
			   "prefer, allow or disable");
	VOUCH_PRINT(config->sslmode, "%s", value);
	return VOUCH_OK;
}

/* "name=host", "name=host:port", "name=[v6]:port". */
enum vouch_error_code vouch__config_member_parse(struct vouch_member *member,
						 char *text,
						 struct vouch_error *error)
{
	char *host = strchr(text, '=');
	char *port = NULL;
	long number = DEFAULT_PORT;

	if (!host)
		return bad(error, "members", "must be in the form NODE=ADDRESS "
					     "NODE=ADDRESS");
	*host++ = '\0';
	if (host[0] == '[') {
		char *end = strchr(host, ']');

		if (!end)
			return bad(error, "members", "'[' has no matching ']'");
		*end = '\0';
		host++;
		port = end[1] == ':' ? end + 2 : NULL;
		if (end[1] != '\0' && !port)
			return bad(error, "members",
				"unexpected text after ']'");
	} else {
		port = strchr(host, ':');
		if (port && strchr(port + 1, ':'))
			port = NULL; /* a bare IPv6 address */
		if (port)
			*port++ = '\0';
	}
	if (!is_name(text))
		return bad(error, "members", "a node name must have at most 63 "
					     "characters: letters, digits, "
					     "'.', '_' and '-'");
	if (!is_host(host))
		return bad(error, "members", "an address is empty or contains "
					     "invalid characters");
	if (port && !number_parse(port, 1, 65535, &number))
		return bad(error, "members", "a port must be between 1 and "
					     "65535");
	VOUCH_PRINT(member->name, "%s", text);
	VOUCH_PRINT(member->host, "%s", host);
	member->port = (uint16_t)number;
	member->address[0] = '\0';
	member->locked_run = 0;
	return VOUCH_OK;
}

/* PostgreSQL takes "n1" and "N1" in its list of standbys for the same one, and
 * one server behind two names would count twice. */
static enum vouch_error_code twice_check(const struct vouch_config *config,
					 struct vouch_error *error)
{
	const struct vouch_member *last = &config->members[config->member_count];
	const struct vouch_member *member;

	for (member = config->members; member < last; member++) {
		if (strcasecmp(member->name, last->name) == 0)
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"parameter 'members': node %s "
						"is listed twice; node names "
						"are not case-sensitive",
						last->name);
		if (strcasecmp(member->host, last->host) == 0 &&
		    member->port == last->port)
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"parameter 'members': address "
						"%s:%u is listed twice, for %s "
						"and for %s. Remove the node "
						"that no longer has this "
						"address",
						last->host, last->port,
						member->name, last->name);
	}
	return VOUCH_OK;
}

enum vouch_error_code vouch__config_members_set(struct vouch_config *config,
						const char *value,
						struct vouch_error *error)
{
	VOUCH_OWNED_TEXT(copy) = strdup(value);
	char *rest = copy, *word;
	enum vouch_error_code code = VOUCH_OK;

	if (!copy)
		return VOUCH_NO_MEMORY(error);
	if (strchr(value, ','))
		code = bad(error, "members", "separate the members with "
					     "spaces, not with commas");
	config->member_count = 0;
	config->kept_count = 0;
	while (code == VOUCH_OK && (word = vouch__saved_word(&rest)) != NULL) {
		if (config->member_count == VOUCH_NODES_MAX) {
			code = bad(error, "members", "has too many nodes");
			break;
		}
		code = vouch__config_member_parse(
			&config->members[config->member_count], word, error);
		if (code == VOUCH_OK)
			code = twice_check(config, error);
		config->member_count++;
	}
	return code;
}

/* As Pacemaker has them for the operations beside it; 0: it is none. */
static long unit_ms(const char *unit)
{
	static const struct {
		const char *name;
		long ms;
	} units[] = { { "ms", 1 },     { "msec", 1 },	{ "", 1000 },
		      { "s", 1000 },   { "sec", 1000 }, { "m", 60000 },
		      { "min", 60000 } };

	for (size_t i = 0; i < VOUCH_COUNT(units); i++) {
		if (strcasecmp(unit, units[i].name) == 0)
			return units[i].ms;
	}
	return 0;
}

static enum vouch_error_code time_parse(struct vouch_config *config,
					const char *value,
					struct vouch_error *error)
{
	size_t length = strspn(value, "0123456789");
	long factor = unit_ms(value + length), number = strtol(value, NULL, 10);

	if (factor == 0 || length == 0)
		return bad(error, "probe_timeout", "must be a duration such as "
						   "3s");
	if (number > 600000 / factor || number * factor < 100)
		return bad(error, "probe_timeout", "must be between 100ms and "
						   "600s");
	config->probe_timeout_ms = (int)(number * factor);
	return VOUCH_OK;
}

static enum vouch_error_code commit_timeout_parse(struct vouch_config *config,
						  const char *value,
						  struct vouch_error *error)
{
	const size_t length = strspn(value, "0123456789");
	const long factor = unit_ms(value + length) / 1000;
	const long seconds = length < 5 ? strtol(value, NULL, 10) * factor : 0;

	if ((seconds < 10 || seconds > 3600) && strcmp(value, "off") != 0)
		return bad(error, "commit_timeout",
			   "must be a duration between 10s and 3600s, or off");
	config->commit_timeout_s = (int)seconds;
	return VOUCH_OK;
}

/* HOST or HOST:PORT. An IPv6 address has several colons. */
static int is_address(const char *text)
{
	const char *colon = strchr(text, ':');
	long port;

	return is_host(text) &&
	       (!colon || strchr(colon + 1, ':') ||
		(colon != text && number_parse(colon + 1, 1, 65535, &port)));
}

static enum vouch_error_code addresses_parse(struct vouch_config *config,
					     const char *value,
					     struct vouch_error *error)
{
	char list[sizeof(config->ping_addresses)], *rest;

	if (!VOUCH_FITS(list, "%s", value + strspn(value, " ")))
		return bad(error, "ping_addresses", "is too long");
	VOUCH_COPY(config->ping_addresses, list);
	for (const char *word = strtok_r(list, " ", &rest); word;
	     word = strtok_r(NULL, " ", &rest))
		if (!is_address(word))
			return bad(error, "ping_addresses",
				   "must be a list of HOST or HOST:PORT, "
				   "separated by spaces");
	return VOUCH_OK;
}

/* No "without a bound": a disk has one. */
static enum vouch_error_code size_parse(struct vouch_config *config,
					const char *value,
					struct vouch_error *error)
{
	enum { MOST_MB = 1 << 30 };
	size_t length = strspn(value, "0123456789");
	long factor = 1, number = strtol(value, NULL, 10);

	if (strcmp(value + length, "GB") == 0)
		factor = 1024;
	else if (strcmp(value + length, "MB") != 0)
		length = 0;
	if (length == 0)
		return bad(error, "slot_keep", "must be a size such as 4GB or "
					       "512MB");
	if (number < 1 || number > MOST_MB / factor)
		return bad(error, "slot_keep", "must be between 1MB and "
					       "1048576GB");
	config->slot_keep_mb = (int)(number * factor);
	config->has_slot_keep = 1;
	return VOUCH_OK;
}

/* pg_basebackup takes no higher rate. */
static enum vouch_error_code rate_parse(struct vouch_config *config,
					const char *value,
					struct vouch_error *error)
{
	const long number = strtol(value, NULL, 10);

	if (strcmp(value + strspn(value, "0123456789"), "MB") != 0 ||
	    number < 1 || number > 1024)
		return bad(error, "clone_max_rate",
			   "must be between 1MB and 1024MB, for each second");
	config->clone_rate_mb = (int)number;
	return VOUCH_OK;
}

/* Without %p, the command would overwrite the data directory itself. A
 * configuration file has no way to hold both kinds of quotes. */
static enum vouch_error_code command_parse(struct vouch_config *config,
					   const char *value,
					   struct vouch_error *error)
{
	if (!strstr(value, "%p") || strchr(value, '"') ||
	    !VOUCH_FITS(config->clone_command, "%s", value))
		return bad(error, "clone_command",
			   "must contain %p for the target directory, no "
			   "double quotes, and at most 1023 bytes");
	return VOUCH_OK;
}

/* "fence_new external/own", with one blank between two. */
static enum vouch_error_code agents_parse(struct vouch_config *config,
					  const char *value,
					  struct vouch_error *error)
{
	size_t size = sizeof(config->power_fencing), used = 0;

	config->power_fencing[0] = '\0';
	for (value += strspn(value, " "); *value; value += strspn(value, " ")) {
		size_t length = strcspn(value, " ");

		if (strspn(value, VOUCH_ALPHANUMERIC "._-/") != length ||
		    length >= VOUCH_NAME_SIZE)
			return bad(error, "power_fencing",
				   "must be names of fence agents as in the "
				   "CIB, such as fence_name, separated by "
				   "spaces");
		if (used + length + 2 > size)
			return bad(error, "power_fencing", "is too long");
		used += (size_t)snprintf(config->power_fencing + used,
					 size - used, "%s%.*s", used ? " " : "",
					 (int)length, value);
		value += length;
	}
	return VOUCH_OK;
}

static enum vouch_error_code choice_parse(struct vouch_config *config,
					  const struct key *key,
					  const char *value,
					  struct vouch_error *error)
{
	VOUCH_EACH (choice, key->choices, 2) {
		if (strcmp(value, choice->word) != 0)
			continue;
		memcpy((char *)config + key->offset, &choice->number,
		       sizeof(choice->number));
		return VOUCH_OK;
	}
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"parameter '%s': must be %s or %s", key->name,
				key->choices[0].word, key->choices[1].word);
}

static enum vouch_error_code k_parse(struct vouch_config *config,
				     const char *value,
				     struct vouch_error *error)
{
	long number;

	if (!number_parse(value, 0, VOUCH_NODES_MAX, &number))
		return bad(
			error, "k",
			"must be a whole number below the number of members");
	config->k = (int)number;
	return VOUCH_OK;
}

static enum vouch_error_code cascade_parse(struct vouch_config *config,
					   const char *value,
					   struct vouch_error *error)
{
	return vouch__cascade_parse(value, config->cascade,
				    sizeof(config->cascade), error);
}

static int may_be_empty(const char *name)
{
	return strcmp(name, "config_file") == 0 ||
	       strcmp(name, "report_program") == 0 ||
	       strcmp(name, "passfile") == 0 || vouch__starts_with(name, "ssl");
}

/* "password = ...", as in a connection string; a file may well be called so. */
static int has_password(const char *value)
{
	const char *at = value;

	while ((at = strcasestr(at, "password")) != NULL) {
		at += strlen("password");
		if (at[strspn(at, " \t")] == '=')
			return 1;
	}
	return 0;
}

static int has_dots(const char *path)
{
	const char *at;

	for (at = strstr(path, "/.."); at; at = strstr(at + 1, "/.."))
		if (at[3] == '/' || at[3] == '\0')
			return 1;
	return 0;
}

static enum vouch_error_code key_set(struct vouch_config *config,
				     const struct key *key, const char *value,
				     struct vouch_error *error)
{
	char *at = (char *)config + key->offset;

	/* A list may go over several lines in a cluster manager's shell. */
	if (key->type != VALUE_MEMBERS && has_control(value))
		return bad(error, key->name, "contains control characters");
	if (has_password(value))
		return bad(error, key->name,
			   "must not contain a password; passwords are "
			   "accepted only in the passfile");
	if (key->type == VALUE_NAME) {
		if (!is_name(value))
			return bad(error, key->name,
				   "must have at most 63 characters: letters, "
				   "digits, '.', '_' and '-'");
		(void)snprintf(at, key->size, "%s", value);
		return VOUCH_OK;
	}
	if (key->type == VALUE_PATH) {
		if (value[0] == '\0' && may_be_empty(key->name))
			return VOUCH_OK;
		if (value[0] != '/' || strlen(value) >= key->size ||
		    has_dots(value))
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"parameter '%s': must be an "
						"absolute path without '..', of "
						"at most %zu bytes",
						key->name, key->size - 1);
		(void)snprintf(at, key->size, "%s", value);
		return VOUCH_OK;
	}
	return key->type == VALUE_CHOICE
		       ? choice_parse(config, key, value, error)
		       : key->parse(config, value, error);
}

static const struct key *key_find(const char *name)
{
	for (size_t i = 0; i < VOUCH_COUNT(keys); i++) {
		if (strcmp(keys[i].name, name) == 0)
			return &keys[i];
	}
	return NULL;
}

static void defaults_set(struct vouch_config *config)
{
	memset(config, 0, sizeof(*config));
	(void)snprintf(config->engine, VOUCH_NAME_SIZE, "postgresql");
	(void)snprintf(config->manager, VOUCH_NAME_SIZE, "pacemaker");
	(void)snprintf(config->database, VOUCH_NAME_SIZE, "postgres");
	(void)snprintf(config->repl_user, VOUCH_NAME_SIZE, "vouch");
	(void)snprintf(config->system_user, VOUCH_NAME_SIZE, "postgres");
	(void)snprintf(config->socket_dir, VOUCH_PATH_SIZE, "/run/postgresql");
	config->authorization = VOUCH_AUTHORIZATION_PACEMAKER;
	config->watchdog_accepted = VOUCH_NO;
	config->text_order_accepted = VOUCH_NO;
	config->loads_module = VOUCH_MODULE_BY_DEFAULT;
	config->k = -1;
	config->probe_timeout_ms = DEFAULT_PROBE_MS;
	config->commit_timeout_s = DEFAULT_COMMIT_TIMEOUT_S;
	config->slot_keep_mb = DEFAULT_SLOT_KEEP_MB;
	config->holds_consumers = 1;
}

static enum vouch_error_code user_find(struct vouch_config *config,
				       struct vouch_error *error)
{
	char buffer[4096];
	struct passwd entry, *found = NULL;

	if (getpwnam_r(config->system_user, &entry, buffer, sizeof(buffer),
		       &found) != 0 ||
	    !found)
		return bad(error, "system_user", "the user does not exist");
	if (found->pw_uid == 0)
		return bad(error, "system_user", "must not be root");
	config->uid = found->pw_uid;
	config->gid = found->pw_gid;
	return VOUCH_OK;
}

/* The name as the list of members spells it, which all records have. */
static enum vouch_error_code node_set(struct vouch_config *config,
				      const char *node, struct vouch_error *error)
{
	enum vouch_name_of kind = VOUCH_NAME_OF_NODE;
	const struct vouch_member *meant, *others[2];
	struct utsname host;

	if (!node || node[0] == '\0') {
		if (uname(&host) != 0)
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"could not determine the host "
						"name");
		node = host.nodename;
		kind = VOUCH_NAME_OF_HOST;
	}
	meant = vouch__member_meant(config, node, kind, others);
	if (meant)
		node = meant->name;
	if (!is_name(node))
		return bad(error, "node", "the node name must have at most 63 "
					  "characters: letters, digits, '.', "
					  "'_' and '-'");
	memcpy(config->node, node, strlen(node) + 1); /* is_name: it fits */
	config->is_unlisted = !meant;
	if (!meant && others[1])
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"the name of this node, %s, matches "
					"both %s and %s in parameter "
					"'members'. Select one with "
					"--node=NAME",
					config->node, others[0]->name,
					others[1]->name);
	if (!meant)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter 'members' does not list "
					"this node, %s. Add the node, or "
					"specify its member name with "
					"--node=NAME",
					config->node);
	return VOUCH_OK;
}

static enum vouch_error_code finish(struct vouch_config *config,
				    const char *node, struct vouch_error *error)
{
	if (config->name[0] == '\0')
		return bad(error, "name", "is missing");
	if (config->pgdata[0] == '\0')
		return bad(error, "pgdata", "is missing");
	if (config->member_count < 2)
		return bad(error, "members", "must list at least two nodes");
	if (config->k < 0)
		config->k = (int)config->member_count / 2;
	if (config->k >= (int)config->member_count)
		return bad(error, "k", "must be less than the number of members");
	if (config->state_dir[0] == '\0' &&
	    !VOUCH_FITS(config->state_dir, "%s/%s", VOUCH_STATEDIR,
			config->name))
		return bad(error, "state_dir", "the default is too long");
	if (config->bindir[0] == '\0')
		vouch__bindir_find("", config->pgdata, config->bindir,
				   sizeof(config->bindir));
	if (config->bindir[0] == '\0')
		return bad(error, "bindir", "could not find PostgreSQL; set "
					    "this parameter to the directory "
					    "of its programs");
	VOUCH_TRY(user_find(config, error));
	return node_set(config, node, error);
}

#define ENVIRONMENT_PREFIX "OCF_RESKEY_"

/* What Pacemaker itself puts beside the resource's parameters, and what its
 * shells put there for any agent: `crm resource trace` asks nobody (P6-F1). */
static int is_pacemakers(const char *name)
{
	return vouch__starts_with(name, "CRM_") ||
	       vouch__starts_with(name, "crm_feature_set=") ||
	       vouch__starts_with(name, "trace_") ||
	       vouch__starts_with(name, "OCF_CHECK_LEVEL=");
}

static int is_there(const char *path)
{
	struct stat status;

	return lstat(path, &status) == 0 ||
	       (errno != ENOENT && errno != ENOTDIR);
}

/* "before" or "after"; NULL: the text has no blank at either end. */
static const char *blank_side(const char *text)
{
	VOUCH_OWNED_TEXT(copy) = strdup(text);
	const char *trimmed = copy ? vouch__saved_trim(copy) : NULL;
	const char *side = NULL;

	if (trimmed && strcmp(trimmed, text) != 0)
		side = trimmed == copy ? "after" : "before";
	return side;
}

/* Pacemaker keeps the blanks around a value, and its tools hardly show them. A list
 * may have them, and so may a path where there is such a file. */
static enum vouch_error_code value_set(struct vouch_config *config,
				       const struct key *key, const char *value,
				       struct vouch_error *error)
{
	const char *side = blank_side(value);

	if (!side || key->type == VALUE_MEMBERS || key->type == VALUE_LIST ||
	    (key->type == VALUE_PATH && value[0] == '/' && is_there(value)))
		return key_set(config, key, value, error);
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"parameter '%s': there is a space %s the "
				"value. Set the parameter again without the "
				"space",
				key->name, side);
}

/* "key=value", as it stands in the environment after the prefix. */
static enum vouch_error_code variable_set(struct vouch_config *config,
					  const char *variable, uint64_t *seen,
					  struct vouch_error *error)
{
	const char *value = strchr(variable, '=');
	char name[VOUCH_NAME_SIZE];
	const struct key *key;

	if (!value || (size_t)(value - variable) >= sizeof(name))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"unknown parameter '%.40s'",
					value ? "..." : variable);
	VOUCH_PRINT(name, "%.*s", (int)(value - variable), variable);
	key = key_find(name);
	if (!key && blank_side(name))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"parameter '%.40s': there is a space "
					"%s the name. Delete the parameter, "
					"and set it again without the space",
					name, blank_side(name));
	/* The name is the resource's own. */
	if (!key || key == &keys[0])
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"unknown parameter '%.40s'", name);
	if ((*seen & UINT64_C(1) << (key - keys)) != 0)
		return bad(error, key->name, "is specified twice");
	*seen |= UINT64_C(1) << (key - keys);
	return value[1] == '\0' ? VOUCH_OK :
				  value_set(config, key, value + 1, error);
}

enum vouch_error_code vouch__config_from_environment(struct vouch_config *config,
						     const char *name,
						     const char *node,
						     struct vouch_error *error)
{
	return vouch__config_from_variables(config, environ, name, node, error);
}

enum vouch_error_code vouch__config_from_variables(struct vouch_config *config,
						   char **variables,
						   const char *name,
						   const char *node,
						   struct vouch_error *error)
{
	const size_t prefix = strlen(ENVIRONMENT_PREFIX);
	uint64_t seen = 0;
	char **variable;

	defaults_set(config);
	if (!name)
		return bad(error, "name", "is missing");
	VOUCH_TRY(key_set(config, &keys[0], name, error));
	for (variable = variables; variable && *variable; variable++) {
		if (strncmp(*variable, ENVIRONMENT_PREFIX, prefix) == 0 &&
		    !is_pacemakers(*variable + prefix))
			VOUCH_TRY(variable_set(config, *variable + prefix,
					       &seen, error));
	}
	return finish(config, node, error);
}

/* A key that is known in other letters, or looks like one; anything else may be a
 * secret that was pasted there. */
static enum vouch_error_code key_unknown(unsigned int number, const char *name,
					 struct vouch_error *error)
{
	for (size_t i = 0; i < VOUCH_COUNT(keys); i++) {
		if (strcasecmp(keys[i].name, name) == 0)
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"line %u: unknown parameter "
						"'%s'; the correct name is "
						"'%s'",
						number, name, keys[i].name);
	}
	if (!vouch__consists_of(name, "abcdefghijklmnopqrstuvwxyz_-"))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"line %u: the parameter name before "
					"'=' is missing",
					number);
	return vouch__error_set(error, VOUCH_E_CONFIG,
				"line %u: unknown parameter '%.40s'", number,
				name);
}

/* A path may have any letters, so what looks like a comment or like a rest of other
 * text may belong to it: it does where there is such a file. */
static enum vouch_error_code path_doubt(const struct vouch_saved_line *line,
					unsigned int number,
					struct vouch_error *error)
{
	if (line->is_quoted || is_there(line->value))
		return VOUCH_OK;
	if (line->comment)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"line %u: put the comment on a "
					"separate line, or put the path before "
					"it in quotes",
					number);
	if (vouch__saved_end_is_doubtful(line->value))
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"line %u: parameter '%s': the path "
					"does not exist. If its last character "
					"is part of the path, put the path in "
					"quotes",
					number, line->key);
	return VOUCH_OK;
}

static enum vouch_error_code line_parse(struct vouch_config *config, char *text,
					unsigned int number, uint64_t *seen,
					struct vouch_error *error)
{
	struct vouch_saved_line line;
	const struct key *key;

	VOUCH_TRY(vouch__saved_line_read(text, number, &line, error));
	if (!line.key)
		return VOUCH_OK;
	key = key_find(line.key);
	if (!key)
		return key_unknown(number, line.key, error);
	if ((*seen & UINT64_C(1) << (key - keys)) != 0)
		return bad(error, key->name, "is specified twice");
	*seen |= UINT64_C(1) << (key - keys);
	if (key->type == VALUE_PATH && line.comment != line.value)
		VOUCH_TRY(path_doubt(&line, number, error));
	else if (line.comment)
		*line.comment = '\0';
	return key_set(config, key, vouch__saved_trim(line.value), error);
}

enum vouch_error_code vouch__config_from_file(struct vouch_config *config,
					      const char *path, const char *node,
					      struct vouch_error *error)
{
	enum vouch_error_code code = VOUCH_OK;
	unsigned int number = 0;
	uint64_t seen = 0;
	char *text, *rest, *line;

	text = vouch__saved_text_read(path, error);
	if (!text && access(path, F_OK) != 0 && errno == ENOENT)
		return vouch__error_set(
			error, VOUCH_E_CONFIG,
			"could not open file %.200s: %s. If vouch is already "
			"set up on another node, see 'vouch join --help'. To "
			"set up a new cluster, run on the node that has the "
			"database: vouch setup",
			path, strerror(ENOENT));
	if (!text)
		return VOUCH_E_CONFIG;
	defaults_set(config);
	rest = text;
	while (code == VOUCH_OK && (line = strsep(&rest, "\n")) != NULL)
		code = line_parse(config, line, ++number, &seen, error);
	if (code == VOUCH_OK)
		code = finish(config, node, error);
	if (code != VOUCH_OK)
		(void)vouch__error_prefix(error, "%s", path);
	free(text);
	return code;
}

void vouch__config_unused(const struct vouch_config *config, const char *path,
			  char unused[VOUCH_TEXT_SIZE])
{
	VOUCH_LOCAL(struct vouch_config, trial);
	VOUCH_OWNED_TEXT(text) = vouch__saved_text_read(path, VOUCH_IGNORED);

	unused[0] = '\0';
	for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
		uint64_t seen = 0;

		memcpy(trial, config, sizeof(*trial));
		if (line_parse(trial, line, 0, &seen, VOUCH_IGNORED) == VOUCH_OK &&
		    memcmp((char *)trial, (const char *)config, sizeof(*trial)) != 0)
			vouch__append(unused, VOUCH_TEXT_SIZE, "|", "%s",
				      keys[__builtin_ctzll(seen)].name);
	}
}

const struct vouch_member *
vouch__config_member(const struct vouch_config *config, const char *name)
{
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (strcmp(config->members[i].name, name) == 0)
			return &config->members[i];
	}
	return NULL;
}

int vouch__config_cuts_power(const struct vouch_config *config,
			     const char *agent)
{
	return agent[0] != '\0' &&
	       vouch__list_has(config->power_fencing, " ", agent);
}
