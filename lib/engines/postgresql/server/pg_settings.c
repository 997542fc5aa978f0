/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/module/module.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/settings.h"

/* Writes the text with `escape` put before each of the characters in
 * `special`. */
static void put_escaped(FILE *out, const char *text, const char *special,
			char escape)
{
	for (; *text != '\0'; text++) {
		if (strchr(special, *text) != NULL)
			fputc(escape, out);
		fputc(*text, out);
	}
}

static int is_other(const struct vouch_config *config, uint32_t member)
{
	return strcmp(config->members[member].name, config->node) != 0;
}

static char *sync_names_make(const struct vouch_terms *terms,
			     char (*names)[VOUCH_PG_NAME_SIZE])
{
	if (terms->k <= 0)
		return strdup("");
	VOUCH_TEXT_STREAM(out, text);

	fprintf(out, "%s %d (",
		terms->method == VOUCH_METHOD_FIRST ? "FIRST" : "ANY", terms->k);
	for (uint32_t i = 0; i < terms->member_count; i++) {
		fputs(i > 0 ? ", \"" : "\"", out);
		put_escaped(out, names[i], "\"", '"');
		fputc('"', out);
	}
	fputc(')', out);
	return vouch__stream_finish(out, &text);
}

char *vouch__pg_sync_names(const struct vouch_config *config)
{
	char names[VOUCH_NODES_MAX][VOUCH_PG_NAME_SIZE];
	struct vouch_terms terms;

	vouch__terms_of_config(config, &terms);
	for (uint32_t i = 0; i < terms.member_count; i++)
		vouch__pg_name_stem(terms.members[i], names[i]);
	return sync_names_make(&terms, names);
}

char *vouch__pg_sync_names_keep(const struct vouch_config *config,
				const char *list, const char *suffix)
{
	char names[VOUCH_NODES_MAX][VOUCH_PG_NAME_SIZE];
	struct vouch_terms terms;

	vouch__terms_of_config(config, &terms);
	for (uint32_t i = 0; i < terms.member_count; i++)
		vouch__pg_name_find(list, suffix, terms.members[i], names[i]);
	return sync_names_make(&terms, names);
}

static struct vouch_pg_setting *setting_of(struct vouch_pg_settings *settings,
					   const char *name)
{
	size_t i = 0;

	while (i + 1 < settings->count &&
	       strcmp(settings->list[i].name, name) != 0)
		i++;
	return &settings->list[i];
}

/* The include file goes on with the value as it was: what is drawn is for this start
 * alone. */
static enum vouch_error_code value_replace(struct vouch_pg_setting *setting,
					   char *value, struct vouch_error *error)
{
	if (value == NULL)
		return VOUCH_NO_MEMORY(error);
	if (setting->file_value == NULL)
		setting->file_value = setting->value;
	else
		free(setting->value);
	setting->value = value;
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_settings_draw(const struct vouch_config *config,
					      struct vouch_pg_settings *settings,
					      struct vouch_error *error)
{
	char names[VOUCH_NODES_MAX][VOUCH_PG_NAME_SIZE];
	char suffix[VOUCH_PG_NAME_SIZE];
	struct vouch_terms terms;

	VOUCH_TRY(vouch__pg_name_draw("", suffix, error));
	if (config->loads_module)
		VOUCH_TRY(vouch__pg_settings_add(settings, VOUCH_PG_NAME_SUFFIX,
						 suffix, error));
	vouch__terms_of_config(config, &terms);
	for (uint32_t i = 0; i < terms.member_count; i++) {
		if (config->loads_module)
			vouch__pg_name_find("", suffix, terms.members[i],
					    names[i]);
		else
			VOUCH_TRY(vouch__pg_name_draw(terms.members[i],
						      names[i], error));
	}
	return value_replace(setting_of(settings, "synchronous_standby_names"),
			     sync_names_make(&terms, names), error);
}

static void put_pair(FILE *out, const char *key, const char *value)
{
	fprintf(out, " %s='", key);
	put_escaped(out, value, "'\\", '\\');
	fputc('\'', out);
}

static void put_hosts(FILE *out, const struct vouch_config *config)
{
	const char *between = "";

	fputs("host='", out);
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (!is_other(config, i))
			continue;
		fputs(between, out);
		put_escaped(out, config->members[i].host, "'\\", '\\');
		between = ",";
	}
	fputs("' port='", out);
	between = "";
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (!is_other(config, i))
			continue;
		fprintf(out, "%s%u", between, config->members[i].port);
		between = ",";
	}
	fputc('\'', out);
}

/* application_name NULL: the service file has it. */
static char *conninfo_make(const struct vouch_config *config, int by_service,
			   const char *application_name)
{
	if (config->member_count <= 1)
		return strdup("");
	VOUCH_TEXT_STREAM(out, text);

	/* What the service file has a server that runs reads anew for each
	 * connection; what stands here it keeps until its next start. */
	if (by_service) {
		fputs("service='vouch'", out);
		/* Without one a standby copies no slots (pg_failover_slots.c).
		 */
		put_pair(out, "dbname", config->database);
	} else {
		put_hosts(out, config);
		put_pair(out, "user", config->repl_user);
	}
	if (application_name != NULL)
		fprintf(out, " application_name=%s" VOUCH_PG_ONLY_PRIMARIES,
			application_name);
	/* A dead member must not hold up the search for the living one. */
	put_pair(out, "connect_timeout", "2");
	put_pair(out, "tcp_user_timeout", "5000");
	/* The receiver waits for a server's first word without a limit of its
	 * own; one that lost its power meanwhile never says it. */
	put_pair(out, "keepalives_idle", "3");
	put_pair(out, "keepalives_interval", "1");
	put_pair(out, "keepalives_count", "3");
	if (!by_service && config->passfile[0] != '\0')
		put_pair(out, "passfile", config->passfile);
	if (!by_service)
		vouch__pg_tls_put(config, out);
	return vouch__stream_finish(out, &text);
}

char *vouch__pg_conninfo(const struct vouch_config *config)
{
	/* No member may have a name with a slash. */
	return conninfo_make(config, 0, "started/by/hand");
}

char *vouch__pg_conninfo_by_service(const struct vouch_config *config)
{
	return conninfo_make(config, 1, NULL);
}

enum vouch_error_code vouch__pg_settings_name(const struct vouch_config *config,
					      struct vouch_pg_settings *settings,
					      struct vouch_error *error)
{
	if (config->loads_module)
		VOUCH_TRY(vouch__pg_settings_add(settings, VOUCH_PG_NAME_SUFFIX,
						 "none", error));
	/* A node's name needs no quotes (config.h), and PAF's own check of this
	 * setting finds it without them only. */
	return value_replace(setting_of(settings, "primary_conninfo"),
			     conninfo_make(config, 1, config->node), error);
}

/* What is set for the sender by itself stands before what anybody set for a role, a
 * database or the server. */
static void put_sender_options(const struct vouch_config *config, FILE *out)
{
	const struct vouch_pg_major *major;

	/* The primary keeps the slot for a standby that is gone as long as this. */
	fputs("options=-c wal_sender_timeout=10000", out);
	/* libpq takes a primary that is read-only by default for none. */
	fputs(" -c default_transaction_read_only=off", out);
	/* A sender that ended earlier would keep the last record, the seal, from its
	 * standby (P6-S1). */
	if (vouch__pg_major_read(config, &major, VOUCH_IGNORED) == VOUCH_OK &&
	    vouch__pg_major_has_setting(major, "wal_sender_shutdown_timeout"))
		fputs(" -c wal_sender_shutdown_timeout=-1", out);
	fputc('\n', out);
}

void vouch__pg_service_put_access(const struct vouch_config *config, FILE *out)
{
	fprintf(out, "user=%s\n", config->repl_user);
	if (config->passfile[0] != '\0')
		fprintf(out, "passfile=%s\n", config->passfile);
	vouch__pg_tls_put_lines(config, out);
}

int vouch__pg_service_is_access(const char *line)
{
	return vouch__starts_with_any(
		line, VOUCH_LIST("user=", "passfile=", "ssl",
				 "require_auth=", "channel_binding="));
}

char *vouch__pg_service_file(const struct vouch_config *config,
			     const struct vouch_member *primary, const char *name)
{
	VOUCH_TEXT_STREAM(out, text);

	fputs("# Written by vouch; changes here are lost.\n[vouch]\n", out);
	/* Without a host libpq would take this node's own socket. This one does
	 * not exist, and its name is what the server's log says. */
	if (primary == NULL)
		fputs("host=" VOUCH_PG_NOBODY "\nport=1\n", out);
	else { /* Hosts and names were checked to be plain. */
		fprintf(out, "host=%s\nport=%u\napplication_name=%s\n",
			primary->host, primary->port, name);
		if (primary->address[0] != '\0')
			fprintf(out, "hostaddr=%s\n", primary->address);
		/* A name that counts must reach no candidate before its
		 * promotion (P6-S1, pg_follow.c). */
		if (strstr(name, VOUCH_PG_RELAYED) == NULL)
			fputs("target_session_attrs=read-write\n", out);
		put_sender_options(config, out);
	}
	vouch__pg_service_put_access(config, out);
	return vouch__stream_finish(out, &text);
}

char *vouch__pg_array(const char *const *texts, size_t count)
{
	VOUCH_TEXT_STREAM(out, text);

	fputc('{', out);
	for (size_t i = 0; i < count; i++) {
		fputs(i > 0 ? "," : "", out);
		if (texts[i] == NULL) {
			fputs("NULL", out);
			continue;
		}
		fputc('"', out);
		put_escaped(out, texts[i], "\"\\", '\\');
		fputc('"', out);
	}
	fputc('}', out);
	return vouch__stream_finish(out, &text);
}

char *vouch__pg_member_names(const struct vouch_config *config)
{
	const char *names[VOUCH_NODES_MAX];

	for (uint32_t i = 0; i < config->member_count; i++)
		names[i] = config->members[i].name;
	return vouch__pg_array(names, config->member_count);
}

char *vouch__pg_member_stems(const struct vouch_config *config)
{
	char stems[VOUCH_NODES_MAX][VOUCH_PG_NAME_SIZE];
	const char *texts[VOUCH_NODES_MAX];

	for (uint32_t i = 0; i < config->member_count; i++) {
		vouch__pg_name_stem(config->members[i].name, stems[i]);
		texts[i] = stems[i];
	}
	return vouch__pg_array(texts, config->member_count);
}

static struct vouch_pg_setting *add(struct vouch_pg_settings *settings,
				    const char *name, char *value)
{
	struct vouch_pg_setting *setting = &settings->list[settings->count++];

	*setting = (struct vouch_pg_setting){ .name = name, .value = value };
	return setting;
}

/* These promise nothing, whatever their value: a server that another program has
 * started may have another one, and since PostgreSQL 19 a role or a database. */
#define RECEIVER_TIMEOUT "wal_receiver_timeout"
#define RETRY_INTERVAL "wal_retrieve_retry_interval"

/* What is the same on every node, as far as its server knows the setting
 * (pg_control.c). */
static const struct {
	const char *name;
	const char *value;
} fixed[] = {
	{ "synchronous_commit", "on" },
	{ "fsync", "on" },
	{ "full_page_writes", "on" },
	/* A failed fsync that is tried again may report success over lost
	 * pages. */
	{ "data_sync_retry", "off" },
	/* A crashed server waits for the cluster manager. */
	{ "restart_after_crash", "off" },
	{ "hot_standby", "on" },
	{ "recovery_target_timeline", "latest" },
	/* Each of these could end recovery, so make a primary, by itself. */
	{ "recovery_target", "" },
	{ "recovery_target_lsn", "" },
	{ "recovery_target_name", "" },
	{ "recovery_target_time", "" },
	{ "recovery_target_xid", "" },
	{ "recovery_target_action", "shutdown" },
	{ "promote_trigger_file", "" },
	/* Standbys look for a new primary within seconds. Their agents wake them when
	 * there is one (pg_follow.c): to look more often takes the time of the server
	 * that is about to be promoted. */
	{ RECEIVER_TIMEOUT, "5000" },
	{ RETRY_INTERVAL, "2000" },
};

/* Without a data directory no server starts, and all are named. */
static enum vouch_error_code fixed_add(const struct vouch_config *config,
				       struct vouch_pg_settings *settings,
				       struct vouch_error *error)
{
	struct vouch_error absent = { .code = VOUCH_OK };
	const struct vouch_pg_major *major;
	enum vouch_error_code code =
		vouch__pg_major_read(config, &major, &absent);

	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		return vouch__error_set(error, code, "%s", absent.text);
	for (size_t i = 0; i < VOUCH_COUNT(fixed); i++)
		if (major == NULL ||
		    vouch__pg_major_has_setting(major, fixed[i].name))
			add(settings, fixed[i].name, strdup(fixed[i].value))
				->any_value =
				strcmp(fixed[i].name, RETRY_INTERVAL) == 0 ||
				strcmp(fixed[i].name, RECEIVER_TIMEOUT) == 0;
	return VOUCH_OK;
}

static char *cluster_name_make(const struct vouch_config *config,
			       const char *incarnation,
			       enum vouch_error_code *code,
			       struct vouch_error *error)
{
	char text[VOUCH_PG_CLUSTER_NAME_SIZE] = "";

	if (incarnation == NULL)
		return strdup("");
	*code = vouch__pg_cluster_name_encode(config->name, config->node,
					      incarnation, text, error);
	return strdup(text);
}

/* The applications' sockets as well, which are not the agent's to judge. */
static void sockets_add(const struct vouch_config *config, int is_start,
			struct vouch_pg_settings *settings)
{
	struct vouch_pg_setting *setting =
		add(settings, "unix_socket_directories",
		    is_start ? vouch__pg_sockets_make(config) :
			       strdup(config->socket_dir));

	setting->any_value = !is_start;
	setting->only_start = 1;
}

static enum vouch_error_code config_check(const struct vouch_config *config,
					  struct vouch_error *error)
{
	if (vouch__config_member(config, config->node) == NULL)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"this node (%s) is not a member",
					config->node);
	if (config->member_count > VOUCH_NODES_MAX || config->k < 0 ||
	    (uint32_t)config->k >= config->member_count)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"k = %d synchronous standbys are not "
					"possible with %u members", config->k,
					config->member_count);
	VOUCH_EACH (member, config->members, config->member_count)
		if (member->host[0] == '\0' ||
		    strchr(member->host, ',') != NULL || member->port == 0)
			return vouch__error_set(error, VOUCH_E_CONFIG,
						"member %s needs one host and "
						"one port",
						member->name);
	return VOUCH_OK;
}

enum vouch_error_code vouch__pg_settings_make(const struct vouch_config *config,
					      const char *incarnation,
					      struct vouch_pg_settings *settings,
					      struct vouch_error *error)
{
	struct vouch_pg_setting *name;
	char port[8], slot[VOUCH_NAME_SIZE];
	enum vouch_error_code code = VOUCH_OK;

	memset(settings, 0, sizeof(*settings));
	VOUCH_TRY(config_check(config, error));
	name = add(settings, "cluster_name",
		   cluster_name_make(config, incarnation, &code, error));
	name->any_value = incarnation == NULL;
	/* A file is copied with the directory, and a copy is another life. */
	name->only_start = 1;
	add(settings, "synchronous_standby_names", vouch__pg_sync_names(config));
	/* The guard starts a server with another value. */
	name = add(settings, "primary_conninfo",
		   vouch__pg_conninfo_by_service(config));
	name->file_value = vouch__pg_conninfo(config);
	name->any_value = incarnation == NULL;
	vouch__pg_slot_name(config, config->node, slot);
	name = add(settings, "primary_slot_name", strdup(slot));
	name->any_value = incarnation == NULL;
	name->only_start = 1;
	if (code == VOUCH_OK)
		code = fixed_add(config, settings, error);
	VOUCH_PRINT(port, "%u",
		    vouch__config_member(config, config->node)->port);
	add(settings, "port", strdup(port))->only_start = 1;
	if (config->socket_dir[0] != '\0')
		sockets_add(config, incarnation != NULL, settings);
	if (incarnation != NULL)
		add(settings, VOUCH_PG_KNOWS_SCHEMA, strdup("on"))->only_start =
			1;
	if (incarnation != NULL)
		vouch__pg_settings_keep_own(config, settings);
	for (size_t i = 0; i < settings->count; i++)
		if (settings->list[i].value == NULL)
			return VOUCH_NO_MEMORY(error);
	return code;
}

enum vouch_error_code
vouch__pg_settings_add(struct vouch_pg_settings *settings, const char *name,
		       const char *value, struct vouch_error *error)
{
	char *text = strdup(value);

	if (text == NULL || settings->count == VOUCH_PG_SETTINGS_MAX) {
		free(text);
		return VOUCH_NO_MEMORY(error);
	}
	add(settings, name, text)->only_start = 1;
	return VOUCH_OK;
}

/* In the include file as well: a person who starts it by hand lets no reader in
 * either. Of its refusals other nodes read the words, which are to be
 * PostgreSQL's own. */
enum vouch_error_code
vouch__pg_settings_close(struct vouch_pg_settings *settings,
			 struct vouch_error *error)
{
	struct vouch_pg_setting *setting = setting_of(settings, "hot_standby");
	char *off = strdup("off");
	char *plain = strdup("C");

	if (off == NULL || plain == NULL ||
	    settings->count == VOUCH_PG_SETTINGS_MAX) {
		free(off);
		free(plain);
		return VOUCH_NO_MEMORY(error);
	}
	free(setting->value);
	setting->value = off;
	add(settings, "lc_messages", plain)->only_start = 1;
	return VOUCH_OK;
}

void vouch__pg_settings_release(struct vouch_pg_settings *settings)
{
	for (size_t i = 0; i < settings->count; i++) {
		free(settings->list[i].value);
		free(settings->list[i].file_value);
	}
	settings->count = 0;
}

static const char *file_value_of(const struct vouch_pg_setting *setting)
{
	return setting->file_value != NULL ? setting->file_value :
					     setting->value;
}

char *vouch__pg_settings_file(const struct vouch_pg_settings *settings)
{
	VOUCH_TEXT_STREAM(out, text);

	fputs("# Written by vouch before each start; changes here are lost.\n"
	      "# These values stand on the server's command line. For a start\n"
	      "# outside the cluster manager, the last line of postgresql.conf\n"
	      "# may be: include_if_exists = 'vouch.conf'\n"
	      "# Such a server is not a synchronous standby, and is not\n"
	      "# eligible for promotion, until the agent has restarted it.\n",
	      out);
	VOUCH_EACH (setting, settings->list, settings->count) {
		if (setting->only_start)
			continue;
		fprintf(out, "%s = '", setting->name);
		/* In this file a quote is doubled and a backslash escapes. */
		for (const char *at = file_value_of(setting); *at; at++) {
			if (*at == '\'' || *at == '\\')
				fputc(*at, out);
			fputc(*at, out);
		}
		fputs("'\n", out);
	}
	return vouch__stream_finish(out, &text);
}

char *vouch__pg_settings_options(const struct vouch_pg_settings *settings)
{
	VOUCH_TEXT_STREAM(out, text);

	for (size_t i = 0; i < settings->count; i++) {
		fprintf(out, "%s-c '%s=", i > 0 ? " " : "",
			settings->list[i].name);
		/* Within quotes a shell leaves all but the quote as it is. */
		for (const char *at = settings->list[i].value; *at != '\0'; at++)
			if (*at == '\'')
				fputs("'\\''", out);
			else
				fputc(*at, out);
		fputc('\'', out);
	}
	return vouch__stream_finish(out, &text);
}
