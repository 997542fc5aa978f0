/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The replication role may read neither all settings nor pg_hba.conf, so a
 * function does that. Any text may contain a password. The function therefore
 * returns only hashes of texts and other roles' rules, and none is printed.
 */
#include "common/json.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/checks/drift.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/module/module.h"

/* clang-format off */
#define IS_USABLE(role) "has_function_privilege(" role "::name, " \
	VOUCH_PG_OWN_FUNCTION("configuration") ", 'EXECUTE')"
#define HASH(text) "'#' || encode(sha256(convert_to(" text ", 'SQL_ASCII')), 'hex')"

/* Gives the value v one spelling: "4096" and "4MB" are the same work_mem. */
#define NORMAL \
	"CASE WHEN name = 'listen_addresses' AND v <> '*' THEN 'some addresses'" \
	" WHEN name = 'listen_addresses' THEN v" \
	" WHEN vartype IN ('bool', 'enum') THEN CASE WHEN v ~* '^(t|true|y|yes|1)$'" \
	"  THEN 'on' WHEN v ~* '^(f|false|n|no|0)$' THEN 'off' ELSE lower(v) END" \
	" WHEN vartype IS NULL OR vartype = 'string' THEN " HASH("v") \
	" WHEN v ~ '^[0-9]{1,10}$' AND unit ~ 'B'" \
	"  THEN v::numeric * pg_size_bytes(CASE WHEN unit = 'B' THEN '1'" \
	"   WHEN unit ~ '^[0-9]' THEN unit ELSE 1 || unit END) || 'B'" \
	" WHEN v ~ '^[0-9]{1,6}([.][0-9]+)? *[kMGT]B$' THEN pg_size_bytes(v) || 'B'" \
	" WHEN v ~ '^[0-9]{1,9} *(ms|s|min|h|d)?$' AND unit !~ 'B' THEN trim_scale(" \
	"  extract(epoch FROM regexp_replace(v, '(?<=[0-9]) *$', unit)::interval)) || 's'" \
	" WHEN v ~ '^[0-9]+[.][0-9]+$' THEN trim_scale(v::numeric)::text ELSE v END"

/*
 * "settings" has the running and the configured value; null is the default.
 * Where this session has its own value, the files stand in for the server's.
 * The first statement sets pending_restart. A restart changes a value on the
 * command line only if that is a limit which the files now exceed.
 * The agent replaces restore_command, and a promotion may disable hot_standby.
 * The files stand in for those values too.
 * The rules for vouch's own roles are left out: other checks try those logins.
 */
static const char offer_sql[] =
	"SELECT $f$SET LOCAL synchronous_commit = local;"
	" DROP ROUTINE IF EXISTS pg_vouch.configuration();"
	" CREATE FUNCTION pg_vouch.configuration() RETURNS json"
	" LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$"
	" SELECT count(*) FROM pg_file_settings;"
	" WITH s AS (SELECT * FROM (SELECT lower(name) AS name, setting, unit, vartype,"
	"   CASE WHEN source = 'command line' AND (name = 'restore_command'"
	"    OR (name, setting) = ('hot_standby', 'off'))"
	"    THEN 'replaced' WHEN " VOUCH_PG_LISTS_MODULE " THEN 'configuration file'"
	"    ELSE source END AS source, boot_val,"
	VOUCH_PG_WITHOUT_MODULE("reset_val") " AS reset_val,"
	"   CASE WHEN " VOUCH_PG_LISTS_MODULE " THEN " VOUCH_PG_LIBRARIES_ARE_PENDING
	"    ELSE pending_restart END AS pending_restart FROM pg_settings) p"
	"  FULL JOIN (SELECT DISTINCT ON (1) lower(name) AS name, setting AS file"
	"   FROM pg_file_settings WHERE name <> '' ORDER BY 1, seqno DESC) f USING (name)),"
#include "next_start_sql.h"
	" SELECT json_build_object('settings', (SELECT json_object_agg(name,"
	"   ARRAY[nullif(a[1], a[3]), nullif(a[2], a[3])] ORDER BY name)"
	"  FROM s, LATERAL (SELECT array_agg(" NORMAL " ORDER BY n) a FROM unnest(ARRAY["
	"   CASE WHEN source ~ '^(conf|comm|env)' THEN reset_val"
	"    WHEN source IS NULL OR source !~ '^(def|over)' THEN file END,"
	"   CASE WHEN source ~ '^comm' OR source ~ '^conf' AND file = setting"
	"    THEN reset_val ELSE file END, boot_val]) WITH ORDINALITY u(v, n)) x"
	"  WHERE file IS NOT NULL OR source ~ '^(conf|comm|env)'),"
	" 'next', (TABLE next), 'missing', (TABLE missing),"
	" 'logins', (SELECT json_agg(l) FROM logins l),"
	" 'may_differ', (SELECT lower(file) FROM s WHERE name = '" VOUCH_PG_MAY_DIFFER "'),"
	" 'pending', (SELECT string_agg(name, ', ' ORDER BY name) FROM s"
	"  WHERE source = 'replaced' AND setting = '' AND file <> '' AND pg_is_in_recovery()"
	"  OR pending_restart AND name <> 'data_directory' AND CASE"
	"  WHEN source <> 'command line' THEN true WHEN name ~ '^max_'"
	"  AND file ~ '^[0-9]+$' THEN file::numeric > setting::numeric END),"
	" 'rules', (SELECT json_agg(ARRAY["
	HASH("(type, database, user_name, address, netmask, auth_method, options)::text")
	", 'line ' || line_number || coalesce(' of ' || (to_json(r)->>'file_name'), '')])"
	"  FROM pg_hba_file_rules r WHERE (user_name <@"
	"   ARRAY[session_user::text, '" VOUCH_PG_JOIN_ROLE "']) IS NOT TRUE))$$;"
	" REVOKE ALL ON FUNCTION pg_vouch.configuration() FROM PUBLIC;"
	" GRANT EXECUTE ON FUNCTION pg_vouch.configuration() TO $f$ || quote_ident($1::text)"
	" WHERE NOT pg_is_in_recovery() AND (" IS_USABLE("$1") " AND strpos("
	"pg_get_functiondef(" VOUCH_PG_OWN_FUNCTION("configuration") "), 'logins') > 0)"
	" IS NOT TRUE AND EXISTS"
	" (SELECT FROM pg_namespace WHERE nspname = 'pg_vouch' AND nspowner = 10)";
static const char usable_sql[] = "SELECT " IS_USABLE("current_user") " IS TRUE";

/* These describe one node, or its part in the replication. */
static const char per_node[] =
	"cluster_name port unix_socket_directories data_directory config_file "
	"hba_file ident_file hosts_file external_pid_file ssl_cert_file "
	"ssl_key_file primary_conninfo primary_slot_name "
	"synchronous_standby_names ignore_invalid_pages "
	"synchronized_standby_slots recovery_min_apply_delay "
	"recovery_end_command recovery_init_sync_method wal_recycle";
/* clang-format on */

enum { RUNNING, CONFIGURED };
enum { RULE_HASH, RULE_PLACE };

void vouch__pg_drift_offer(const struct vouch_config *config,
			   PGconn *connection, struct vouch_deadline deadline)
{
	(void)vouch__pg_function_offer(config, connection, offer_sql, deadline);
}

/* This node is queried like the others, so that all sessions are alike. */
static struct json_object *configuration_ask(const struct vouch_config *config,
					     const struct vouch_member *member,
					     struct vouch_deadline deadline,
					     struct vouch_drift *drift)
{
	VOUCH_PG_POOLED(connection, config, member);
	VOUCH_PG_RESULT(result);
	struct vouch_error error = { 0 };
	enum vouch_answer is_usable = VOUCH_UNKNOWN;
	struct json_object *json = NULL;

	deadline = vouch__deadline_within(deadline, config->probe_timeout_ms);
	if (vouch__pg_ask_member(config, member, deadline, &connection,
				 &error) == VOUCH_OK)
		is_usable = vouch__pg_select_answer(connection, usable_sql,
						    deadline, &error);
	if (is_usable == VOUCH_YES &&
	    vouch__pg_select(connection, "SELECT pg_vouch.configuration()",
			     deadline, &result, &error) == VOUCH_OK)
		json = json_tokener_parse(PQgetvalue(result, 0, 0));
	drift->lacks_function = is_usable == VOUCH_NO;
	if (!json)
		(void)vouch__error_set(
			&drift->unread, VOUCH_E_ENGINE, "%s",
			drift->lacks_function
				? "the function pg_vouch.configuration() is "
				  "missing"
				: error.text);
	return json;
}

static const char *text_or(struct json_object *json, const char *otherwise)
{
	return json ? json_object_get_string(json) : otherwise;
}

/* `both` has the member's configuration, and the reference's. */
static int may_differ(struct json_object *const both[2], const char *name)
{
	for (int i = 0; i < 2; i++)
		if (vouch__list_has(text_or(json_object_object_get(
						    both[i], "may_differ"),
					    ""),
				    ", ", name))
			return 1;
	return vouch__list_has(per_node, " ", name) ||
	       vouch__starts_with(name, "vouch.");
}

/* Prints a number of bytes in its largest unit. */
static void value_show(const char *value, char text[VOUCH_NAME_SIZE])
{
	char *end;
	const unsigned long long bytes = strtoull(value, &end, 10);
	int power = strcmp(end, "B") == 0 && bytes > 0 ? 3 : 0;

	while (power > 0 && bytes % (1ULL << 10 * power) != 0)
		power--;
	if (power > 0)
		(void)snprintf(text, VOUCH_NAME_SIZE, "%llu%cB",
			       bytes >> 10 * power, " kMG"[power]);
	else
		(void)snprintf(text, VOUCH_NAME_SIZE, "%s", value);
}

static void difference_list(const char *name, struct json_object *own,
			    struct json_object *other,
			    struct vouch_drift *drift)
{
	const size_t which = json_object_equal(vouch__json_at(own, RUNNING),
					       vouch__json_at(other, RUNNING))
				     ? CONFIGURED
				     : RUNNING;
	const char *where = which == CONFIGURED ? " in the files" : "";
	char here[VOUCH_NAME_SIZE], there[VOUCH_NAME_SIZE],
		text[VOUCH_TEXT_SIZE];

	if (json_object_equal(vouch__json_at(own, which),
			      vouch__json_at(other, which)))
		return;
	value_show(text_or(vouch__json_at(own, which), "the default"), here);
	value_show(text_or(vouch__json_at(other, which), "the default"), there);
	if (here[0] == '#' || there[0] == '#')
		VOUCH_PRINT(text, "%.80s%s", name, where);
	else
		VOUCH_PRINT(text, "%.80s%s (%s instead of %s)", name, where,
			    here, there);
	drift->setting_count++;
	if (strlen(drift->settings) + strlen(text) + 2 >= VOUCH_LIST_SIZE)
		return;
	drift->listed_count++;
	vouch__append(drift->settings, VOUCH_LIST_SIZE, ", ", "%s", text);
}

static void settings_compare(struct json_object *const both[2],
			     struct vouch_drift *drift)
{
	struct json_object *own = json_object_object_get(both[0], "settings"),
			   *other = json_object_object_get(both[1], "settings");
	struct json_object_iter one;

	for (int side = 0; side < 2; side++) {
		struct json_object *names = side == 0 ? own : other;

		if (!json_object_is_type(names, json_type_object))
			continue;
		json_object_object_foreachC(names, one)
		{
			struct json_object *value =
				json_object_object_get(own, one.key);

			if ((side == 0 || !value) && !may_differ(both, one.key))
				difference_list(
					one.key, value,
					json_object_object_get(other, one.key),
					drift);
		}
	}
}

/* The first matching rule decides, so the order matters. */
static void rules_compare(struct json_object *const both[2],
			  struct vouch_drift *drift)
{
	struct json_object *own = json_object_object_get(both[0], "rules"),
			   *other = json_object_object_get(both[1], "rules");

	for (size_t i = 0; vouch__json_at(own, i) || vouch__json_at(other, i);
	     i++) {
		if (json_object_equal(
			    vouch__json_at(vouch__json_at(own, i), RULE_HASH),
			    vouch__json_at(vouch__json_at(other, i),
					   RULE_HASH)))
			continue;
		VOUCH_PRINT(drift->rule, "%s",
			    text_or(vouch__json_at(vouch__json_at(own, i),
						   RULE_PLACE),
				    "the end"));
		VOUCH_PRINT(drift->reference_rule, "%s",
			    text_or(vouch__json_at(vouch__json_at(other, i),
						   RULE_PLACE),
				    "the end"));
		return;
	}
}

void vouch__pg_drift_observe(const struct vouch_config *config,
			     const struct vouch_probe *probes,
			     uint32_t reference, struct vouch_deadline deadline,
			     struct vouch_drift *drift)
{
	struct json_object *all[VOUCH_NODES_MAX] = { NULL };
	const uint32_t count = config->member_count;

	/* Before the adoption there is no schema for the function. */
	for (uint32_t i = 0; i < count; i++)
		if (probes[i].condition == VOUCH_PRESENT && probes[i].epoch > 0)
			all[i] = configuration_ask(config, &config->members[i],
						   deadline, &drift[i]);
	for (uint32_t i = 0; i < count; i++) {
		struct json_object *const both[] = { all[i], all[reference] };

		VOUCH_PRINT(
			drift[i].pending, "%s",
			text_or(json_object_object_get(all[i], "pending"), ""));
		if (i == reference || !all[i] || !all[reference])
			continue;
		VOUCH_COPY(drift[i].reference, config->members[reference].name);
		settings_compare(both, &drift[i]);
		if (!may_differ(both, "pg_hba.conf"))
			rules_compare(both, &drift[i]);
	}
	for (uint32_t i = 0; i < count; i++)
		json_object_put(all[i]);
}
