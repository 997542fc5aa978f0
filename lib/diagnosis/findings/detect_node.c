/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * These functions detect what would make PostgreSQL on this node fail at its
 * next start or promotion: roles, settings, files, disk space and competing
 * programs.
 */
#include "diagnosis/findings/detection.h"

#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/server/settings.h"

/* Standbys that stream are not affected by a change of the roles, so only the
 * next failover would show it. */
int detect_rejected_agent(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const struct vouch_entry *entry = &it->snapshot->machine.entry;

	if (!entry->own_refusal[0])
		return NOT_FOUND;
	say(it,
	    "PostgreSQL on %s rejects the login of the resource agent, so the "
	    "agent can neither start nor promote the server: %s",
	    config->node, entry->own_refusal);
	fix(it,
	    "On %s, add 'local all %s peer' as the first line of pg_hba.conf, "
	    "and reload. If the role lacks the LOGIN attribute, run as another "
	    "superuser: ALTER ROLE %s LOGIN",
	    config->node, config->system_user, config->system_user);
	return FOUND;
}

int detect_failed_hook(struct detection *it)
{
	const struct vouch_hook_results *results = &it->snapshot->hooks;
	char text[VOUCH_HOOK_TEXT_SIZE] = "";

	/* Status has room for few remarks, and after-promote matters most. */
	for (enum vouch_hook_moment moment = VOUCH_HOOK_MOMENTS; moment-- > 0;)
		for (uint32_t i = 0; i < results->of[moment].count; i++) {
			vouch__hook_failure_text(results, moment, i, text);
			say(it, "%s", text);
			fix(it, "Fix the hook on %s, or remove it.",
			    results->of[moment].node);
			remark(it, text);
		}
	return text[0] != '\0';
}

int detect_ignored_hook(struct detection *it)
{
	if (it->snapshot->ignored_hook.code == VOUCH_OK)
		return NOT_FOUND;
	say(it, "%s", it->snapshot->ignored_hook.text);
	fix(it,
	    "On %s, give each hook and its directories the owner root and the "
	    "mode 755",
	    it->snapshot->config->node);
	return FOUND;
}

static void attribute_examine(struct detection *it, enum vouch_answer has,
			      const char *lack, const char *verb,
			      const char *attribute)
{
	const char *role = it->snapshot->config->repl_user;

	if (has == VOUCH_NO) {
		say(it,
		    "the role %s %s, so the nodes cannot query each other, and "
		    "no failover is possible",
		    role, lack);
		if (it->snapshot->config->passfile[0] &&
		    strcmp(it->snapshot->config->manager, "none") != 0)
			fix(it, "On %s, run: vouch password",
			    it->snapshot->config->node);
		else
			fix(it,
			    "On the primary, run: psql -c '%s ROLE \"%s\" %s'",
			    verb, role, attribute);
	}
}

static void password_examine(struct detection *it)
{
	const char *role = it->snapshot->config->repl_user;
	const struct vouch_entry *entry = &it->snapshot->machine.entry;
	const int days = entry->password_days;

	if (entry->password_ends != VOUCH_YES || days >= LOOK_DAYS)
		return;
	if (days < 0)
		say(it,
		    "the password of the role %s has expired, so no node can "
		    "log in with it",
		    role);
	else
		say(it,
		    "the password of the role %s expires within %d day%s. "
		    "After that, no node can log in with it",
		    role, days + 1, days > 0 ? "s" : "");
	fix(it,
	    "On the primary, run: psql -c \"ALTER ROLE \\\"%s\\\" VALID UNTIL "
	    "'infinity'\"",
	    role);
}

int detect_unusable_role(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const struct vouch_entry *entry = &it->snapshot->machine.entry;

	attribute_examine(it, entry->role_exists, "does not exist", "CREATE",
			  "LOGIN REPLICATION");
	attribute_examine(it, entry->may_login, "lacks the LOGIN attribute",
			  "ALTER", "LOGIN");
	attribute_examine(it, entry->may_replicate,
			  "lacks the REPLICATION attribute", "ALTER",
			  "REPLICATION");
	password_examine(it);
	if (entry->stream_refusal[0]) {
		say(it,
		    "the next replication connection of %s would be rejected: "
		    "%s",
		    config->node, entry->stream_refusal);
		fix(it,
		    "Fix the cause. If you change pg_hba.conf on a node, run "
		    "on that node: runuser -u %s -- psql -c 'select "
		    "pg_reload_conf()'",
		    config->system_user);
	}
	return reported(it);
}

int detect_long_names(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!snapshot->names.text[0])
		return NOT_FOUND;
	say(it, "PostgreSQL cannot start on any node: %s",
	    snapshot->names.text);
	fix(it, "Give the node a shorter name, both in the cluster and in the "
		"parameter members.");
	return FOUND;
}

int detect_bad_credentials(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!snapshot->access.text[0])
		return NOT_FOUND;
	say(it,
	    "this node's credentials for the other members have a problem: %s",
	    snapshot->access.text);
	fix(it,
	    "Fix the problem. To check the result, run on this node: "
	    "OCF_CHECK_LEVEL=10 crm_resource --validate --resource %s",
	    snapshot->config->name);
	return FOUND;
}

int detect_failing_start(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!snapshot->start.text[0])
		return NOT_FOUND;
	say(it, "PostgreSQL on this node would fail to restart: %s",
	    snapshot->start.text);
	fix(it,
	    "Fix the cause. Then run: crm_resource --restart --resource %s "
	    "--node %s",
	    snapshot->config->name, snapshot->config->node);
	return FOUND;
}

static int lacks_slots(const struct look *snapshot)
{
	return strstr(snapshot->start_remark, "max_replication_slots") != NULL;
}

int detect_few_slots(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!lacks_slots(snapshot))
		return NOT_FOUND;
	say(it,
	    "this node needs a replication slot for each other member, so "
	    "vouch will start PostgreSQL with %s",
	    snapshot->start_remark);
	fix(it, "On every node, set max_replication_slots = 10 in "
		"postgresql.conf.");
	return FOUND;
}

int detect_raised_settings(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!snapshot->start_remark[0] || lacks_slots(snapshot))
		return NOT_FOUND;
	say(it,
	    "WAL replay requires higher settings than are configured, so vouch "
	    "will start PostgreSQL with %s",
	    snapshot->start_remark);
	return FOUND;
}

int detect_few_senders(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (!snapshot->room.text[0])
		return NOT_FOUND;
	say(it, "%s", snapshot->room.text);
	fix(it,
	    "On every node, set max_wal_senders = %u in postgresql.conf. Then "
	    "%s",
	    snapshot->room_needed,
	    is_alone(it->snapshot) ? "restart PostgreSQL on each node."
				   : "run: vouch restart");
	return FOUND;
}

#define WOULD_NOT "PostgreSQL on this node would fail to restart: "

static void setting_fix(struct detection *it, const char *setting)
{
	fix(it, "On %s, run: psql -c \"ALTER SYSTEM SET %s\"",
	    it->snapshot->config->node, setting);
}

static void memory_examine(struct detection *it)
{
	const struct vouch_next_start *next = &it->snapshot->machine.next_start;

	if (next->memory_mb > 0 && next->buffers_mb > next->memory_mb) {
		say(it,
		    WOULD_NOT "shared_buffers is %" PRIu64
			      " MB, but the node has only %" PRIu64
			      " MB of memory",
		    next->buffers_mb, next->memory_mb);
		setting_fix(it, "shared_buffers = '128MB'");
	}
	if (next->needs_huge_pages == VOUCH_YES &&
	    next->huge_pages_mb <= next->buffers_mb) {
		say(it,
		    WOULD_NOT
		    "huge_pages is on, but the node's %" PRIu64
		    " MB of huge pages are too few for shared_buffers",
		    next->huge_pages_mb);
		setting_fix(it, "huge_pages = try");
	}
}

/* PostgreSQL accepts these settings, and fails at the next start. */
int detect_fatal_settings(struct detection *it)
{
	const struct vouch_next_start *next = &it->snapshot->machine.next_start;
	const char *node = it->snapshot->config->node;

	if (next->log_is_minimal == VOUCH_YES) {
		say(it, WOULD_NOT "wal_level is minimal, but standbys need "
				  "replica or logical");
		setting_fix(it, "wal_level = replica");
	}
	memory_examine(it);
	if (next->tls_file[0]) {
		say(it,
		    WOULD_NOT "ssl is on, but the file %.200s does not exist",
		    next->tls_file);
		fix(it,
		    "Restore the file. Or, to disable TLS, run on %s: psql -c "
		    "\"ALTER SYSTEM SET ssl = off\"",
		    node);
	}
	if (next->bad_rule[0]) {
		say(it, WOULD_NOT "%s", next->bad_rule);
		fix(it,
		    "Fix that line. Then, on %s, run: psql -c 'select "
		    "pg_reload_conf()'",
		    node);
	}
	return reported(it);
}

/* All members of a test may be on one machine. */
static int is_asked_from_afar(const struct vouch_config *config)
{
	const struct vouch_member *self =
		vouch__config_member(config, config->node);

	return self && config->member_count > 1 && self->host[0] != '/' &&
	       !vouch__starts_with(self->host, "127.") &&
	       strcmp(self->host, "::1") != 0 &&
	       strcmp(self->host, "localhost") != 0;
}

int detect_local_listener(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (snapshot->machine.next_start.listens_alone != VOUCH_YES ||
	    !is_asked_from_afar(snapshot->config))
		return NOT_FOUND;
	say(it, "after the next restart, other nodes cannot connect to "
		"PostgreSQL on this node: listen_addresses has no address that "
		"they can reach");
	setting_fix(it, "listen_addresses = '*'");
	return FOUND;
}

int detect_read_only(struct detection *it)
{
	const struct look *snapshot = it->snapshot;
	const char *node = snapshot->config->node;

	if (snapshot->machine.next_start.read_only != VOUCH_YES ||
	    snapshot->probes[snapshot->here].in_recovery != VOUCH_YES)
		return NOT_FOUND;
	say(it,
	    "default_transaction_read_only is enabled on %s, so clients cannot "
	    "write after a promotion of this node",
	    node);
	fix(it,
	    "On %s, run: psql -c \"ALTER SYSTEM SET "
	    "default_transaction_read_only = off\" -c \"SELECT "
	    "pg_reload_conf()\"",
	    node);
	return FOUND;
}

static void file_examine(struct detection *it, const char *path,
			 const char *verb)
{
	const struct vouch_config *config = it->snapshot->config;

	if (path[0]) {
		say(it,
		    "PostgreSQL on this node would fail to restart: user %s "
		    "cannot %s %s",
		    config->system_user, verb, path);
		fix(it, "On %s, run: chown %s %s", config->node,
		    config->system_user, VOUCH_QUOTED(path));
	}
}

/* A running server does not notice these changes before its next start. */
int detect_fatal_permissions(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const struct vouch_rights *rights = &it->snapshot->machine.rights;

	file_examine(it, rights->unreadable, "read");
	file_examine(it, rights->unwritable, "write");
	if (rights->open_key[0]) {
		say(it,
		    "PostgreSQL on this node would fail to restart: other "
		    "users have access to the private key %s",
		    rights->open_key);
		fix(it, "On %s, run: chown %s %s && chmod 600 %s", config->node,
		    config->system_user, VOUCH_QUOTED(rights->open_key),
		    VOUCH_QUOTED(rights->open_key));
	}
	if (rights->has_no_socket_directory) {
		say(it,
		    "PostgreSQL on this node would fail to restart: user %s "
		    "cannot create a socket in %s",
		    config->system_user, config->socket_dir);
		fix(it, "On %s, run: install -d -o %s -m 2775 %s", config->node,
		    config->system_user, VOUCH_QUOTED(config->socket_dir));
	}
	return reported(it);
}

static void restart_fix(struct detection *it, const char *before)
{
	if (is_alone(it->snapshot))
		fix(it, "%svouch stop && vouch start", before);
	else
		fix(it, "%svouch restart %s", before,
		    it->snapshot->config->node);
}

int detect_missing_socket(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;

	if (!it->snapshot->machine.rights.has_no_socket)
		return NOT_FOUND;
	say(it,
	    "the socket of PostgreSQL on %s is missing from %s, so the "
	    "resource agent can neither monitor nor promote the server",
	    config->node, config->socket_dir);
	restart_fix(it, "");
	return FOUND;
}

int detect_stray_file(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const struct vouch_rights *rights = &it->snapshot->machine.rights;

	if (!rights->stray[0] || strcmp(rights->stray, rights->unreadable) == 0)
		return NOT_FOUND;
	say(it,
	    "user %s cannot read %s, so a base backup of %s would fail, also "
	    "during vouch rejoin",
	    config->system_user, rights->stray, config->node);
	fix(it, "Remove the file. Or, on %s, run: chown %s %s", config->node,
	    config->system_user, VOUCH_QUOTED(rights->stray));
	return FOUND;
}

int detect_missing_locale(struct detection *it)
{
	const struct vouch_config *config = it->snapshot->config;
	const struct vouch_rights *rights = &it->snapshot->machine.rights;

	if (!rights->locale[0])
		return NOT_FOUND;
	say(it,
	    "%s lacks the locale %s, so a database with that locale accepts no "
	    "connections on this node",
	    config->node, rights->locale);
	fix(it,
	    "Install the locale on %s, as on the primary. To list the "
	    "installed locales, run: locale -a",
	    config->node);
	return FOUND;
}

/* After a power cut on all nodes, no node with a new machine id would be
 * eligible for promotion (P6-S1). */
int detect_other_machine(struct detection *it)
{
	const struct vouch_error *identity = &it->snapshot->identity;

	if (identity->code == VOUCH_E_CONFLICT) {
		say(it,
		    "%s. After its next restart, this node is not eligible for "
		    "promotion until it has connected to a primary",
		    identity->text);
		restart_fix(it, "");
	} else if (identity->code == VOUCH_E_STATE) {
		say(it, "PostgreSQL on this node would fail to restart: "
			"/etc/machine-id contains no machine id");
		restart_fix(it, "systemd-machine-id-setup && ");
	}
	return reported(it);
}

int detect_missing_tablespace(struct detection *it)
{
	const struct vouch_machine *machine = &it->snapshot->machine;
	const char *node = it->snapshot->config->node;

	if (!machine->lacking[0])
		return NOT_FOUND;
	say(it,
	    "%s has no directory %s that the database user owns. The primary "
	    "has a tablespace there, so PostgreSQL on this node will terminate",
	    node, machine->lacking);
	fix(it, "On %s, run: install -d -m 700 -o %s %s", node,
	    it->snapshot->config->system_user, VOUCH_QUOTED(machine->lacking));
	return FOUND;
}

int detect_missing_libraries(struct detection *it)
{
	const struct vouch_machine *machine = &it->snapshot->machine;
	const char *node = it->snapshot->config->node;

	if (!machine->libraries[0])
		return NOT_FOUND;
	say(it,
	    "%s lacks shared libraries that functions in the databases use: %s",
	    node, machine->libraries);
	fix(it,
	    "Install the packages of these libraries on %s. To see the library "
	    "directory, run: pg_config --pkglibdir",
	    node);
	return FOUND;
}

int detect_missing_preload(struct detection *it)
{
	const struct vouch_machine *machine = &it->snapshot->machine;
	const char *node = it->snapshot->config->node;

	if (!machine->preloaded[0])
		return NOT_FOUND;
	say(it,
	    "PostgreSQL on %s would fail to restart, or would reject every "
	    "session, because preloaded libraries are missing: %s",
	    node, machine->preloaded);
	fix(it,
	    "Install the packages of these libraries on %s. Alternatively, "
	    "remove the libraries from shared_preload_libraries and "
	    "session_preload_libraries in postgresql.conf.",
	    node);
	return FOUND;
}

/* Two programs that manage one server undo each other's work. */
int detect_competing_service(struct detection *it)
{
	const char *service = it->snapshot->machine.service;

	if (service[0] &&
	    !awaits_setup(it->snapshot, it->snapshot->config->node)) {
		say(it,
		    "the systemd service %s also starts PostgreSQL in %s when "
		    "%s boots",
		    service, it->snapshot->config->pgdata,
		    it->snapshot->config->node);
		fix(it, "systemctl disable %s", service);
	}
	return reported(it);
}

/* systemd did not respond when the server was started. */
int detect_missing_scope(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	if (snapshot->machine.is_in_scope != VOUCH_NO ||
	    snapshot->local.incarnation[0] == '\0' ||
	    strcmp(snapshot->setup.agent, GUARD_AGENT) == 0)
		return NOT_FOUND;
	say(it,
	    "PostgreSQL on %s runs outside its systemd scope, and may lack the "
	    "environment and the limits of its service",
	    snapshot->config->node);
	restart_fix(it, "");
	return FOUND;
}

/* Several places may be on one disk. */
int detect_full_disk(struct detection *it)
{
	const struct vouch_machine *machine = &it->snapshot->machine;

	for (uint32_t i = 0; i < machine->place_count; i++) {
		const struct vouch_place *place = &machine->places[i];

		if ((place->free_mb >= machine->log_mb && place->free_mb > 0) ||
		    (i > 0 && place->free_mb == place[-1].free_mb))
			continue;
		/* A server that a full disk has terminated cannot report its
		 * needs. */
		if (place->free_mb == 0) {
			say(it, "the file system of %s on %s is full",
			    place->path, it->snapshot->config->node);
			fix(it,
			    "Free some disk space. To see what uses it, run on "
			    "%s: du -xh --max-depth=2 %s | sort -h",
			    it->snapshot->config->node,
			    VOUCH_QUOTED(place->path));
			continue;
		}
		say(it,
		    "the file system of %s on %s has %" PRIu64
		    " MB free, but WAL alone may grow by %" PRIu64 " MB",
		    place->path, it->snapshot->config->node, place->free_mb,
		    machine->log_mb);
		fix(it,
		    "Free some disk space. To check it, run on %s: df -h %s",
		    it->snapshot->config->node, VOUCH_QUOTED(place->path));
	}
	return reported(it);
}

int detect_other_manager(struct detection *it)
{
	const struct look *snapshot = it->snapshot;

	VOUCH_EACH_ITEM (manager, &snapshot->managers, VOUCH_ITEM_MANAGER) {
		say(it,
		    "%s (%s) also manages PostgreSQL on %s, which can cause "
		    "split brain",
		    manager->name, manager->detail, snapshot->config->node);
		fix(it, "%s", vouch__manager_fix(manager));
	}
	return reported(it);
}
