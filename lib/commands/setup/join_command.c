/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file is vouch join up to its first step. It obtains the parameters,
 * refuses what would fail later, and promises the inventory that the node will
 * have. */
#include "commands/setup/setup_run.h"

#include <sys/stat.h>

#include "common/privilege.h"
#include "engines/postgresql/unprivileged.h"
#include "storage/state_file.h"

/* No message repeats the argument, because it may be the join token. */
static enum vouch_error_code source_find(struct setup_run *it,
					 const char *typed,
					 struct vouch_member *source)
{
	const struct vouch_member *listed;
	uint32_t at;

	if (!it->is_begun || it->epoch == 0)
		return setup_refuse(it,
				    "database %s is not set up yet, so this "
				    "node cannot join it. On the node that "
				    "will be the primary, run: vouch setup",
				    it->name);
	if (vouch__starts_with(it->holder, VOUCH_SITE_HOLDER) &&
	    setup_node_find(it, it->holder) == it->site.node_count)
		return setup_refuse(
			it,
			"this cluster is a standby site, so the primary of the "
			"other site must be given with its address. Run: vouch "
			"join NODE=ADDRESS");
	VOUCH_TRY(vouch__config_members_set(it->config, it->database->members,
					    &it->error));
	if (it->config->member_count > 0 &&
	    !vouch__config_member(it->config,
				  vouch__call_node(it->call, setup_self(it))))
		return setup_refuse(
			it,
			"%s is not in the member list of %s. To add it, run "
			"on %s: vouch member add %s",
			setup_self(it), it->name, it->holder, setup_self(it));
	typed = vouch__call_node(it->call, typed);
	/* The primary may have moved since this command was printed or begun.
	 */
	if (it->is_managed && strcmp(it->holder, setup_self(it)) != 0 &&
	    (vouch__config_member(it->config, typed) ||
	     setup_node_find(it, typed) < it->site.node_count))
		typed = it->holder;
	listed = vouch__config_member(it->config, typed);
	at = setup_node_find(it, typed);
	if (listed) {
		*source = *listed;
	} else if (at < it->site.node_count) {
		VOUCH_COPY(source->name, it->site.nodes[at].name);
		VOUCH_COPY(source->host, it->site.nodes[at].host);
		source->port = it->database->port;
	} else {
		return setup_reject(it,
				    "the given name is not a node of this "
				    "cluster. To join the primary, run on "
				    "this node: vouch join %s",
				    it->holder);
	}
	if (setup_is_first(it))
		return setup_refuse(
			it,
			"this node (%s) is the primary, and only the other "
			"nodes need to join. To print their join token, run on "
			"this node: vouch setup",
			it->holder);
	return VOUCH_OK;
}

static enum vouch_error_code token_take(void *data, struct vouch_error *error)
{
	struct setup_run *it = data;
	const char *path = it->options.token_file;
	char typed[VOUCH_TEXT_SIZE] = "";

	if (path || it->call->ask)
		VOUCH_TRY(it->options.secret_read(
			path ? path : "-",
			"Join token (printed by 'vouch setup'): ", typed,
			sizeof(typed), error));
	if (join_token_parse(&it->token, typed))
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_ARGUMENT,
		"%s. To print the token, run on %s: vouch setup%s",
		typed[0] ? "invalid join token: a token has four groups of "
			   "five letters and digits"
			 : "a join token is required. Enter it on a terminal, "
			   "or add --token-file=FILE",
		it->holder,
		it->has_joined || it->source.port ? " --invite" : "");
}

static enum vouch_error_code version_refuse(struct setup_run *it)
{
	const char *bindir = setup_invitation_text(it, "bindir");
	const int major = atoi(setup_invitation_text(it, "major"));
	char command[VOUCH_TEXT_SIZE] = "";

	vouch__pg_install_command(bindir, major, command);
	return setup_refuse(
		it,
		"%s uses a version of %s/postgres which is not installed on "
		"this node. Install the same version of PostgreSQL. Run on "
		"this node: %s",
		it->holder, bindir, command);
}

/* Red Hat has every version at the same path. */
static int has_other_version(const struct setup_run *it)
{
	const int wanted = atoi(setup_invitation_text(it, "major"));
	const int own = vouch__pg_programs_major(
		it->config, setup_invitation_text(it, "bindir"));

	return wanted != 0 && own != 0 && own != wanted;
}

/* A node that missed `vouch leave` has a file too, but of an earlier setup. */
static int is_resumed(const struct setup_run *it)
{
	return join_has_parameters(it) &&
	       (it->has_joined ||
		vouch__state_is_there(it->config, VOUCH_FILE_JOINING) ==
			VOUCH_YES);
}

/* The administrator may have edited the file of an earlier run. The invitation
 * still decides where the database is, and how the members log in. */
static enum vouch_error_code own_parameters_keep(struct setup_run *it)
{
	static const char of_primary[] =
		"name members pgdata bindir config_file system_user database "
		"repl_user passfile";
	VOUCH_LOCAL(struct vouch_parameter_list, own);
	VOUCH_OWNED_TEXT(text) = vouch__saved_text_read(it->path, &it->error);

	if (!text)
		return it->error.code;
	if (vouch__parameters_parse(own, text, &it->error) != VOUCH_OK)
		return vouch__error_prefix(&it->error, "%s", it->path);
	VOUCH_EACH (one, own->list, own->count)
		if (!vouch__list_has(of_primary, " ", one->key))
			VOUCH_TRY(vouch__parameter_put(&it->parameters,
						       one->key, one->value,
						       &it->error));
	return setup_inspect(it);
}

enum vouch_error_code join_invitation_take(struct setup_run *it,
					   const struct vouch_member *source)
{
	char program[PATH_MAX];

	if (strcmp(source->name, it->holder) != 0)
		return setup_refuse(it,
				    "the primary is %s, not %s. Run on this "
				    "node: vouch join %s",
				    it->holder, source->name, it->holder);
	VOUCH_TRY(setup_hosts_check(it));
	VOUCH_TRY(geteuid() == 0
			  ? token_take(it, &it->error)
			  : vouch__privilege_borrow(it->config, token_take, it,
						    &it->error));
	VOUCH_TRY(setup_invitation_fetch(it, source));
	if (it->source.port && site_invitation_take(it) != VOUCH_OK)
		return it->error.code;
	it->system_id =
		strtoull(setup_invitation_text(it, "system_id"), NULL, 10);
	VOUCH_TRY(VOUCH_BUILD(program, &it->error, "%s/postgres",
			      setup_invitation_text(it, "bindir")));
	if (access(program, X_OK) != 0)
		return version_refuse(it);
	VOUCH_TRY(setup_inspect(it));
	if (is_resumed(it))
		VOUCH_TRY(own_parameters_keep(it));
	return has_other_version(it) ? version_refuse(it) : VOUCH_OK;
}

int join_has_parameters(const struct setup_run *it)
{
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(it->path);

	return text &&
	       (it->has_joined || vouch__starts_with(text, SETUP_FIRST_LINE));
}

/* A node that reaches the primary with its own files needs no token. */
static enum vouch_error_code parameters_take(struct setup_run *it,
					     const struct vouch_member *source)
{
	if (!join_has_parameters(it))
		return join_invitation_take(it, source);
	VOUCH_TRY(setup_parameters_load(it));
	VOUCH_TRY(setup_inspect(it));
	if (it->primary < it->config->member_count)
		it->system_id = it->probes[it->primary].system_id;
	else if (it->has_joined)
		it->system_id = it->seen.system_id;
	else
		return join_invitation_take(it, source);
	return VOUCH_OK;
}

static enum vouch_error_code port_review(struct setup_run *it)
{
	VOUCH_LOCAL(struct vouch_pg_servers, servers);

	vouch__pg_servers_find(it->config, servers);
	VOUCH_EACH (other, servers->list, servers->count)
		if (other->runs &&
		    other->port == it->config->members[it->here].port &&
		    !vouch__path_is_same(other->pgdata, it->config->pgdata))
			return setup_refuse(
				it,
				"the server in %s already uses port %u on this "
				"node. Every member must use the data "
				"directory %s. Stop that server, or make this "
				"path a symbolic link to its data directory",
				other->pgdata, other->port, it->config->pgdata);
	return VOUCH_OK;
}

/* The command may have been run on the wrong node. Not even --yes stops a
 * server that contains data. */
enum vouch_error_code join_review(struct setup_run *it)
{
	const struct vouch_config *config = it->config;
	struct stat seen;

	if (!it->is_begun && !it->source.port)
		return setup_refuse(it,
				    "resource %s was removed while this "
				    "command was running",
				    it->name);
	if (!it->has_joined)
		setup_start_await(it);
	if (it->is_foreign && !it->has_joined &&
	    (join_needs_copy(it) || !it->seen.is_standby))
		return setup_refuse(it,
				    "the resource agent %s is not running a "
				    "standby of %s on this node. Restore the "
				    "standby under that agent first. To see "
				    "what is wrong, run: crm_mon -1",
				    it->database->agent, it->holder);
	if (!join_needs_copy(it))
		return setup_server_review(it);
	if (it->seen.runs && (!it->seen.answers || it->seen.has_data))
		return setup_refuse(
			it,
			"PostgreSQL on %s %s, and is not a standby of %s. "
			"After you stop it, 'vouch join' renames its data "
			"directory and keeps it. If that server is not needed, "
			"run on this node: runuser -u %s -- %s/pg_ctl -D %s "
			"stop",
			config->node,
			it->seen.answers ? "contains data" : "does not respond",
			it->holder, config->system_user,
			VOUCH_QUOTED(config->bindir),
			VOUCH_QUOTED(config->pgdata));
	if (join_must_keep(it) && !setup_can_replace(config->pgdata))
		return setup_refuse(it,
				    "data directory %s is not empty, and user "
				    "%s cannot rename it to keep its contents. "
				    "Stop its server, and move the contents "
				    "elsewhere",
				    config->pgdata, config->system_user);
	if (!join_must_keep(it) && stat(config->pgdata, &seen) == 0 &&
	    seen.st_uid != config->uid)
		return setup_refuse(it,
				    "the data directory must be owned by %s. "
				    "Run on this node: chown %s: %s",
				    config->system_user, config->system_user,
				    VOUCH_QUOTED(config->pgdata));
	if (access(config->pgdata, F_OK) != 0 &&
	    !vouch__path_is_replaceable(config->pgdata))
		return setup_refuse(it,
				    "user %s cannot create the data directory. "
				    "Run on this node: install -d -m 700 -o %s "
				    "%s",
				    config->system_user, config->system_user,
				    VOUCH_QUOTED(config->pgdata));
	return VOUCH_OK;
}

enum { LOGIN_TRIGGERS_SINCE = 17 };

/* clang-format off */
/*
 * Returns the settings that are too low, each with the value that is needed. A
 * base backup takes two WAL senders and this node's slot. The members' role
 * also uses WAL senders for short queries, so its active slots are counted.
 */
#define CAPACITY_SQL \
	"SELECT coalesce(string_agg(name || ' = ' || needed, ' and '), '')" \
	" FROM (VALUES ('max_wal_senders', 2 + (SELECT count(*)" \
	"  FROM pg_stat_replication WHERE usename <> current_user OR pid IN" \
	"  (SELECT active_pid FROM pg_replication_slots" \
	"   WHERE slot_name <> '%1$s' AND NOT temporary)))," \
	" ('max_replication_slots', 1 + (SELECT count(*)" \
	"  FROM pg_replication_slots WHERE slot_name <> '%1$s' AND NOT temporary)))" \
	" n(name, needed) WHERE current_setting(name)::int < needed"
/* clang-format on */

void join_problem(struct setup_run *it, const char *format, ...)
{
	va_list values;
	char *text;

	va_start(values, format);
	if (vasprintf(&text, format, values) < 0) {
		it->join.problems.is_out_of_memory = 1;
	} else {
		vouch__inventory_add(&it->join.problems, VOUCH_ITEM_SETTING,
				     text, NULL, NULL);
		free(text);
	}
	va_end(values);
}

char *join_password(const struct setup_run *it)
{
	return vouch__pg_passfile_password(
		it->config, setup_invitation_text(it, "passfile"));
}

/* Retries, because another node's join may be restarting the primary. */
enum vouch_error_code join_primary_ask(struct setup_run *it, const char *sql,
				       char **text)
{
	struct vouch_progress_wait wait = setup_wait(it, 1);
	VOUCH_OWNED_TEXT(password) = join_password(it);
	struct vouch_pg_question question = {
		it->join.source, password, sql,
		atoi(setup_invitation_text(it, "major")) >= LOGIN_TRIGGERS_SINCE
	};
	enum vouch_error_code code;

	for (;;) {
		code = vouch__pg_member_ask(it->config, &question, setup_soon(),
					    text, &it->error);
		/* The role may lack the privilege to skip the triggers. */
		if (code == VOUCH_E_PERMISSION && question.has_login_triggers)
			question.has_login_triggers = 0;
		else if (code != VOUCH_E_ENGINE ||
			 !vouch__progress_wait(&wait, SETUP_RETRY_MS))
			break;
	}
	return code == VOUCH_OK
		       ? code
		       : vouch__error_prefix(&it->error,
					     "could not query %s as role %s",
					     it->holder, it->config->repl_user);
}

static enum vouch_error_code capacity_review(struct setup_run *it)
{
	char slot[VOUCH_NAME_SIZE],
		sql[sizeof(CAPACITY_SQL) + 2 * sizeof(slot)];
	VOUCH_OWNED_TEXT(text) = NULL;

	vouch__pg_slot_name(it->config, it->config->node, slot);
	VOUCH_TRY(VOUCH_BUILD(sql, &it->error, CAPACITY_SQL, slot));
	VOUCH_TRY(join_primary_ask(it, sql, &text));
	if (text[0] != '\0')
		join_problem(
			it,
			"%s needs at least %s for the base backup. Raise "
			"the setting on %s and restart PostgreSQL, or remove a "
			"replication client or slot that is not needed.",
			it->holder, text, it->holder);
	return VOUCH_OK;
}

static enum vouch_error_code texts_fetch(struct setup_run *it)
{
	VOUCH_OWNED_TEXT(encrypted) = NULL;
	VOUCH_OWNED_TEXT(text) = NULL;

	VOUCH_TRY(join_primary_ask(it, "SELECT pg_vouch.invitation_files()",
				   &encrypted));
	text = join_token_decrypt(&it->token, encrypted);
	if (text)
		it->join.fetched = json_tokener_parse(text);
	it->join.texts = json_object_object_get(it->join.fetched, "texts");
	it->join.settings =
		json_object_object_get(it->join.fetched, "settings");
	return json_object_is_type(it->join.texts, json_type_object)
		       ? VOUCH_OK
		       : setup_refuse(it,
				      "the join token has just expired, or was "
				      "replaced. To get a new token, run on "
				      "%s: vouch setup --invite",
				      it->holder);
}

/* Without one of its TLS files this node cannot query the primary. The review
 * of the files then names the file. */
static int lacks_tls_file(const struct setup_run *it)
{
	VOUCH_EACH_ITEM (file, &it->join.primary, VOUCH_ITEM_FILE)
		if (vouch__starts_with(file->detail, "ssl") &&
		    file->detail[3] != '_' && access(file->name, F_OK) != 0)
			return 1;
	return 0;
}

static enum vouch_error_code primary_read(struct setup_run *it)
{
	items_decode(json_object_object_get(it->invitation, "needs"),
		     &it->join.primary);
	if (!it->invitation || lacks_tls_file(it))
		return VOUCH_OK;
	if (!it->join.texts)
		VOUCH_TRY(texts_fetch(it));
	return capacity_review(it);
}

/* tar would make a missing parent directory with root as its owner. */
static void copy_command_write(const struct setup_run *it, FILE *out)
{
	(void)fprintf(
		out,
		"To copy the files with their owners and modes, run on %s:\n"
		"  printf '%%s\\n'",
		it->config->node);
	VOUCH_EACH_ITEM (file, &it->join.missing, VOUCH_ITEM_FILE) {
		for (char *end = strchr(file->name + 1, '/'); end;
		     end = strchr(end + 1, '/')) {
			VOUCH_OWNED_TEXT(parent) =
				strndup(file->name, (size_t)(end - file->name));

			if (parent && access(parent, F_OK) != 0)
				vouch__text_show(out, " ", VOUCH_QUOTED(parent),
						 "");
		}
		vouch__text_show(out, " ", VOUCH_QUOTED(file->name), "");
	}
	(void)fprintf(out,
		      " | sort -u | ssh root@%s tar -chPf - --hard-dereference "
		      "--no-recursion "
		      "--verbatim-files-from -T - | tar -xpPf - --backup "
		      "--suffix=" VOUCH_BEFORE "\n",
		      it->join.source->host);
}

static void problems_write(const struct setup_run *it, FILE *out)
{
	(void)fprintf(out, "%s cannot join yet:\n", it->config->node);
	VOUCH_EACH_ITEM (problem, &it->join.problems, VOUCH_ITEM_SETTING)
		vouch__text_show(out, "  - ", problem->name, "\n");
	if (it->join.missing.count > 0)
		copy_command_write(it, out);
	(void)fprintf(
		out,
		"If you change the configuration of %s instead, you need a new "
		"join token. On that node, run: vouch setup --invite\n",
		it->holder);
}

static enum vouch_error_code problems_refuse(struct setup_run *it)
{
	const struct vouch_inventory *problems = &it->join.problems;

	if (problems->is_out_of_memory || it->join.primary.is_out_of_memory)
		return VOUCH_NO_MEMORY(&it->error);
	if (problems->count == 0)
		return VOUCH_OK;
	if (it->call->terminal)
		problems_write(it, it->call->terminal);
	return setup_refuse(
		it, "%s has %zu problem%s to fix before it can join%s%s",
		it->config->node, problems->count,
		problems->count == 1 ? "" : "s",
		problems->count == 1 ? ": " : ", listed above. First problem: ",
		problems->items[0].name);
}

/* The database is replaced, so the old inventory gives way to a promised one.
 */
static enum vouch_error_code impact_name(struct setup_run *it)
{
	struct vouch_inventory promised = { 0 };

	if (!join_needs_copy(it)) {
		setup_tls_name(it);
		return VOUCH_OK;
	}
	join_layout_name(it, &promised);
	join_files_name(it, &promised);
	items_decode(it->join.settings, &promised);
	promised.is_listed[VOUCH_ITEM_FILE_SETTING] = 1;
	promised.is_listed[VOUCH_ITEM_FILE] = 1;
	promised.is_listed[VOUCH_ITEM_DIRECTORY] = 1;
	promised.is_listed[VOUCH_ITEM_LINK] = 1;
	it->impact.is_out_of_memory |= promised.is_out_of_memory;
	vouch__inventory_free(&it->impact.before);
	it->impact.before = promised;
	it->impact.is_promise = 1;
	return VOUCH_OK;
}

enum vouch_error_code join_plan_make(struct setup_run *it,
				     const struct vouch_member *source)
{
	it->impact_name = impact_name;
	/* A former primary may have issued the token, and has its files. */
	if (!it->join.source)
		it->join.source = source;
	if (!it->seen.runs)
		VOUCH_TRY(port_review(it));
	VOUCH_TRY(join_module_check(it));
	if (!join_needs_copy(it))
		return VOUCH_OK;
	VOUCH_TRY(primary_read(it));
	VOUCH_TRY(join_layout_choose(it));
	join_files_review(it);
	join_machine_review(it);
	return problems_refuse(it);
}

static enum vouch_error_code run(struct setup_run *it)
{
	const char *typed = it->options.arguments[0];
	struct vouch_member source = { .port = 0 };

	it->review = join_review;
	if (strchr(typed, '='))
		return site_join(it, typed);
	VOUCH_TRY(source_find(it, typed, &source));
	VOUCH_TRY(parameters_take(it, &source));
	VOUCH_TRY(join_review(it));
	VOUCH_TRY(join_plan_make(it, &source));
	return setup_plan_run(it, join_steps);
}

enum vouch_error_code vouch__join(struct vouch_call *call,
				  const struct vouch_setup_options *options,
				  struct vouch_error *error)
{
	return setup_command_run(call, options, run, error);
}
