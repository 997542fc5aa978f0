/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file names what changes when vouch's agent first starts a server: the
 * settings that the agent overrides, what another tool or a restore has left
 * behind, and the environment that the server loses. */
#include "commands/setup/setup.h"

#include <envz.h>

#include "common/file_system.h"
#include "common/os/ping.h"
#include "engines/postgresql/unprivileged.h"

#define WHEN "Under vouch, "
#define SYNC_NAMES "synchronous_standby_names"
#define BLANKS " \t\r\n"

/* `standard` is PostgreSQL's default, where vouch's value differs and matters.
 * `shown` replaces a value that would mean nothing to the reader. */
static const struct pin {
	const char *name, *standard, *shown, *more;
} pins[] = {
	{ SYNC_NAMES, "", NULL, "" },
	{ "cluster_name", "", "an identifier of the database and the node",
	  "" },
	{ "restart_after_crash", "on", NULL,
	  " Pacemaker restarts a server that has crashed." },
	{ "wal_receiver_timeout", "1min", "'5s'",
	  " A value in postgresql.conf is kept." },
	{ "wal_retrieve_retry_interval", "5s", "'2s'", "" },
};

static const char *value_now(const struct impact *impact, const char *name)
{
	const struct vouch_item *item = vouch__inventory_find(
		&impact->before, VOUCH_ITEM_SETTING, name);

	return item ? item->value : NULL;
}

static void pin_name(struct impact *impact,
		     const struct vouch_pg_setting *setting)
{
	const char *name = setting->name, *old = value_now(impact, name);
	struct pin pin = { .more = "" };
	const char *new = setting->value;

	for (size_t i = 0; i < VOUCH_COUNT(pins); i++)
		if (strcmp(pins[i].name, name) == 0)
			pin = pins[i];
	old = old ? old : pin.standard;
	if (!old || (!pin.shown && strcmp(old, new) == 0))
		return;
	if (vouch__starts_with(name, "primary_"))
		impact_changes(impact, VOUCH_ITEM_SETTING, name,
			       WHEN
			       "your %s is not used. A standby streams from "
			       "the current primary, through a replication "
			       "slot that vouch manages.",
			       name);
	else
		impact_changes(impact, VOUCH_ITEM_SETTING, name,
			       WHEN "%s changes from '%s' to %s%s%s.%s", name,
			       old, pin.shown ? "" : "'",
			       pin.shown ? pin.shown : new,
			       pin.shown ? "" : "'", pin.more);
}

/* A member's standby may stream under any name until it has joined. */
static int is_outside(const struct vouch_config *config,
		      const struct vouch_item *client)
{
	char addresses[VOUCH_IPS_SIZE] = "";

	VOUCH_EACH (member, config->members, config->member_count) {
		if (strcmp(member->host, client->detail) == 0)
			return 0;
		(void)vouch__addresses_add(member->host, 0, addresses);
	}
	return client->detail[0] == '\0' ||
	       !vouch__list_has(addresses, ",", client->detail);
}

static void client_name(struct impact *impact,
			const struct vouch_config *config, const char *client)
{
	const struct vouch_item *connected = vouch__inventory_find(
		&impact->before, VOUCH_ITEM_SYNC_CLIENT, client);
	const size_t length = strcspn(client, "/");

	for (uint32_t i = 0; i < config->member_count; i++)
		if (strlen(config->members[i].name) == length &&
		    !strncasecmp(config->members[i].name, client, length))
			return;
	impact_add(
		impact,
		connected && is_outside(config, connected) ? IMPACT_DESTROYS
							   : IMPACT_CHANGES,
		VOUCH_ITEM_SYNC_CLIENT, client,
		WHEN
		"commits no longer wait for %s, because only members can "
		"be in " SYNC_NAMES ". The client can still stream "
		"asynchronously, so it may lack the latest commits. If the "
		"client is a standby, make its node a member. Otherwise create "
		"its slot on every member, and give it all members' addresses "
		"with target_session_attrs=primary.",
		client);
}

/* The syntax is "[FIRST|ANY] N (name, ...)" or "name, ...". */
static void listed_clients_name(struct impact *impact,
				const struct vouch_config *config,
				const char *list)
{
	const char *at = list + strcspn(list, "(\"");
	char name[VOUCH_TEXT_SIZE];

	at = *at == '(' ? at + 1 : list;
	while (*(at += strspn(at, BLANKS ",)")) != '\0') {
		const int is_quoted = *at == '"';
		size_t used = 0;

		for (at += is_quoted; *at != '\0'; at++) {
			if (is_quoted ? *at == '"' && *++at != '"'
				      : strchr(BLANKS ",)", *at) != NULL)
				break;
			if (used + 1 < sizeof(name))
				name[used++] = *at;
		}
		name[used] = '\0';
		if (strcmp(name, "*") != 0)
			client_name(impact, config, name);
	}
}

enum vouch_error_code overrides_name(struct impact *impact,
				     const struct vouch_config *config,
				     const char *appended,
				     struct vouch_error *error)
{
	const char *list = value_now(impact, SYNC_NAMES);
	VOUCH_PG_SETTINGS(settings);
	const enum vouch_error_code code =
		vouch__pg_settings_make(config, NULL, &settings, error);

	vouch__pg_settings_keep_own(config, &settings);
	for (size_t i = 0; code == VOUCH_OK && i < settings.count; i++) {
		const struct vouch_pg_setting *setting = &settings.list[i];

		if (setting->is_own && value_now(impact, setting->name))
			impact_changes(impact, VOUCH_ITEM_SETTING,
				       setting->name,
				       WHEN "%s keeps your value, but changing "
					    "it later requires a restart.",
				       setting->name);
		/* The port and the socket directories stay as they are. */
		if (setting->is_own ||
		    (strstr(appended, setting->name) &&
		     vouch__pg_own_value_wins(
			     setting->name,
			     value_now(impact, setting->name))) ||
		    strcmp(setting->name, "unix_socket_directories") == 0 ||
		    strcmp(setting->name, "port") == 0)
			continue;
		pin_name(impact, setting);
	}
	impact_changes(impact, VOUCH_ITEM_SETTING, "primary_conninfo",
		       WHEN
		       "the server's command line also sets primary_conninfo, "
		       "primary_slot_name, recovery_target_action and "
		       "unix_socket_directories. It wraps restore_command and "
		       "recovery_end_command, so that no start waits for the "
		       "WAL archive. After a crash or a base "
		       "backup it may set recovery_init_sync_method.");
	listed_clients_name(impact, config, list ? list : "");
	VOUCH_EACH_ITEM (client, &impact->before, VOUCH_ITEM_SYNC_CLIENT)
		client_name(impact, config, client->name);
	return code;
}

static const struct {
	const char *file, *advice;
} marks[] = {
	{ "patroni.dynamic.json",
	  "Patroni has managed this server. Disable its service on every node, "
	  "so that it does not start at boot. Keep postgresql.base.conf: "
	  "postgresql.conf includes it. vouch does not read "
	  "patroni.dynamic.json." },
	{ "postgresql-auto-failover.conf",
	  "pg_auto_failover has managed this server. Disable its service on "
	  "every node, so that it does not start at boot. Keep "
	  "postgresql-auto-failover*.conf while postgresql.conf includes those "
	  "files. Do not run 'pg_autoctl drop node --destroy': it deletes the "
	  "data directory." },
};

static void libraries_name(struct impact *impact)
{
	const char *preloaded = value_now(impact, "shared_preload_libraries");
	static const char *const libraries[] = { "repmgr", "pgautofailover" };

	for (size_t i = 0; i < VOUCH_COUNT(libraries); i++)
		if (preloaded && strstr(preloaded, libraries[i]))
			impact_warns(
				impact,
				"shared_preload_libraries includes %s, which "
				"vouch does not need. No member can start "
				"without that library, so remove it from the "
				"setting before you remove its package. "
				"Disable its daemon on every node.",
				libraries[i]);
}

/* A primary ignores these settings. Under vouch every server is a standby at
 * times, and a base backup copies the settings to the other members. */
static void recovery_name(struct impact *impact)
{
	static const char *const names[] = { "restore_command",
					     "archive_cleanup_command",
					     "recovery_end_command",
					     "recovery_min_apply_delay" };

	for (size_t i = 0; i < VOUCH_COUNT(names); i++) {
		const struct vouch_item *item = vouch__inventory_find(
			&impact->before, VOUCH_ITEM_SETTING, names[i]);

		if (item && !impact->before.is_standby)
			impact_warns(
				impact,
				"%s is set (%s), and will take effect on every "
				"member, because every member runs as a "
				"standby at times. If the setting is left over "
				"from a restore or a former standby, remove "
				"it.",
				item->name, item->detail);
	}
}

static void backup_tools_name(struct impact *impact,
			      const struct vouch_config *config)
{
	const unsigned int tools = vouch__pg_backup_tools_observe(config);

	if (tools & VOUCH_PG_BARMAN)
		impact_warns(impact, "%s. %s", VOUCH_PG_BARMAN_EFFECT,
			     VOUCH_PG_BARMAN_ADVICE);
	if (tools & VOUCH_PG_PGBACKREST)
		impact_warns(impact, "%s.", VOUCH_PG_PGBACKREST_ADVICE);
}

/* Login shells, systemd and PostgreSQL's own tools set these variables. */
static int is_ordinary(const char *variable)
{
	static const char prefixes[] =
		"PATH= HOME= USER= LOGNAME= SHELL= PWD= OLDPWD= SHLVL= _= TERM "
		"MAIL= LANG LC_ LS_COLORS= LESS HIST HOSTNAME= SUDO_ SSH_ XDG_ "
		"DBUS_ DISPLAY= MOTD_ EDITOR= PAGER= INVOCATION_ID= JOURNAL_ "
		"SYSTEMD_ NOTIFY_SOCKET= MEMORY_PRESSURE_ PG_GRANDPARENT_PID= "
		"PG_OOM_ PGDATA= PGPORT= PGSYSCONFDIR= PGLOCALEDIR= OCF_ HA_ "
		"PCMK_ __OCF_ ";

	for (const char *at = prefixes; *at; at += strcspn(at, " ") + 1)
		if (strncmp(variable, at, strcspn(at, " ")) == 0)
			return 1;
	return !strchr(variable, '=') ||
	       (strstr(variable, "PGSERVICEFILE=") == variable &&
		strstr(variable, "/vouch.service"));
}

/* The values may be secrets. */
static void environment_name(struct impact *impact,
			     const struct vouch_config *config)
{
	const pid_t postmaster = vouch__pg_pid_written(config);
	char text[32768], names[sizeof(text) + sizeof(text) / 2] = "";
	struct vouch_environment kept = { 0 };
	const size_t length =
		postmaster > 0 ? vouch__short_of_process(postmaster, "environ",
							 text, sizeof(text))
			       : 0;

	vouch__pg_environment_read(config, &kept);
	for (const char *at = text; at < text + length; at += strlen(at) + 1)
		if (!is_ordinary(at) && !envz_entry(kept.text, kept.size, at))
			vouch__append(names, sizeof(names), ", ", "%.*s",
				      (int)strcspn(at, "="), at);
	free(kept.text);
	if (names[0] != '\0')
		impact_warns(
			impact,
			"The running server has these environment variables, "
			"which vouch does not set when it starts the server: "
			"%s. If a command such as archive_command needs one, "
			"set it in that command.",
			names);
	/* A variable such as PGDATESTYLE sets a default. */
	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_SETTING)
		if (strcmp(item->detail, "environment variable") == 0)
			impact_expects(impact, item->kind, item->name);
}

void leftovers_name(struct impact *impact, const struct vouch_config *config)
{
	char path[PATH_MAX];

	VOUCH_EACH (mark, marks, VOUCH_COUNT(marks))
		if (VOUCH_FITS(path, "%s/%s", config->pgdata, mark->file) &&
		    access(path, F_OK) == 0)
			impact_warns(impact, "%s", mark->advice);
	libraries_name(impact);
	recovery_name(impact);
	backup_tools_name(impact, config);
	environment_name(impact, config);
}
