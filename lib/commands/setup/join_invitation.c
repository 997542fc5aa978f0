/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file builds and fetches what a joining node gets from the primary. Each
 * of its two parts lies in the state directory, encrypted with the join token
 * (setup.h).
 *
 * The token yields the invitation: vouch's parameters, the password of the
 * members' role, and the names of the files, software, locales and disk space
 * that the node needs. Private keys and keytabs are named, and never read. The
 * texts of the configuration files may have other secrets. Only the members'
 * role can fetch them, which can take a base backup anyway.
 */
#include "commands/setup/setup_run.h"

#include <time.h>

#include "common/json.h"
#include "common/privilege.h"
#include "engines/postgresql/unprivileged.h"
#include "storage/state_files.h"

/* clang-format off */
#define PLACE(name) "(SELECT setting FROM pg_config WHERE name = '" name "')"

/* Columns: the file, "", and what needs it. */
static const char software[] =
	"SELECT replace(place, '$system', " PLACE("SHAREDIR") ") || '/extension/' ||"
	" extname || '.control', '', 'extension ' || extname FROM pg_extension,"
	" string_to_table(coalesce(nullif(current_setting("
	"  'extension_control_path', true), ''), '$system'), ':') place UNION"
	" SELECT path || suffix, '', 'a C function' FROM (SELECT DISTINCT CASE"
	"  WHEN probin ~ '^/' THEN probin ELSE " PLACE("PKGLIBDIR") " || '/' ||"
	"  regexp_replace(probin, '^[$]libdir/', '') END FROM pg_proc"
	"  WHERE oid >= 16384 AND probin IS NOT NULL) p(path),"
	" (VALUES (''), ('.so')) s(suffix) ORDER BY 1";

/* The collations of libc that an object uses, the databases' own locales, and
 * those without which the server does not start. */
static const char locales[] =
	"SELECT unnest(ARRAY[collcollate, collctype])::text, '',"
	" 'collation ' || collname FROM pg_collation c WHERE collprovider = 'c'"
	" AND EXISTS (SELECT FROM pg_depend WHERE refobjid = c.oid"
	"  AND refclassid = 'pg_collation'::regclass) UNION"
	" SELECT unnest(ARRAY[datcollate, datctype])::text, '',"
	" 'database ' || datname FROM pg_database UNION"
	" SELECT setting, '', name FROM pg_file_settings"
	" WHERE name ~ '^lc_' AND applied ORDER BY 1, 3";

/* Columns: the location, or "." for the data directory, and the size. */
static const char sizes[] =
	"SELECT CASE WHEN pg_tablespace_location(oid) ~ '^/'"
	" THEN pg_tablespace_location(oid) ELSE '.' END,"
	" sum(pg_tablespace_size(oid)) FROM pg_tablespace GROUP BY 1";
/* clang-format on */

enum join_class join_class_of(const struct vouch_item *file)
{
	static const struct {
		const char *names;
		enum join_class class;
	} classes[] = {
		{ " config_file include include_if_exists hba_file ident_file "
		  "hosts_file @file pg_ctlcluster ALTER SYSTEM ",
		  JOIN_CONFIGURATION },
		{ " ssl_ca_file ssl_crl_file ssl_dh_params_file sslrootcert ",
		  JOIN_PUBLIC },
		{ " include_dir ssl_crl_dir ", JOIN_DIRECTORY },
		{ " log_directory stats_temp_directory unix_socket_directories "
		  "external_pid_file ",
		  JOIN_OUTPUT },
		{ " ssl_cert_file ssl_key_file krb_server_keyfile sslcert "
		  "sslkey ",
		  JOIN_PRIVATE },
	};
	char name[VOUCH_NAME_SIZE];

	if (!VOUCH_FITS(name, " %.*s ", (int)strcspn(file->detail, ","),
			file->detail))
		return JOIN_SOFTWARE;
	for (size_t i = 0; i < VOUCH_COUNT(classes); i++)
		if (strstr(classes[i].names, name))
			return classes[i].class;
	return JOIN_SOFTWARE;
}

/* The plan has warned of a database that accepts no connection. */
static enum vouch_error_code database_ask(struct setup_run *it,
					  const char *name,
					  struct vouch_inventory *needs)
{
	VOUCH_TRY(vouch__inventory_query(it->config, NULL, name,
					 VOUCH_ITEM_FILE, software,
					 setup_soon(), needs, &it->error));
	VOUCH_TRY(vouch__inventory_query(it->config, NULL, name,
					 VOUCH_ITEM_SETTING, locales,
					 setup_soon(), needs, &it->error));
	if (strcmp(name, it->config->database) != 0)
		return VOUCH_OK;
	return vouch__inventory_query(it->config, NULL, name,
				      VOUCH_ITEM_TABLESPACE, sizes,
				      setup_soon(), needs, &it->error);
}

static int is_in_data_directory(const struct vouch_config *config,
				const char *path)
{
	char real[PATH_MAX], pgdata[PATH_MAX];

	return realpath(path, real) && realpath(config->pgdata, pgdata) &&
	       vouch__path_below(real, pgdata);
}

static void content_add(const struct vouch_config *config,
			const struct vouch_item *file,
			struct json_object *texts)
{
	VOUCH_OWNED_TEXT(text) =
		join_class_of(file) <= JOIN_PUBLIC &&
				(config->clone_command[0] ||
				 config->clones_from_standby ||
				 !is_in_data_directory(config, file->name))
			? vouch__whole_read(file->name)
			: NULL;

	if (text && !strstr(text, "PRIVATE KEY-----"))
		field_text(texts, file->name, text);
}

/* Each node has its own start.conf. */
static int is_needed(const struct vouch_item *item)
{
	if (item->kind != VOUCH_ITEM_FILE)
		return item->kind == VOUCH_ITEM_DIRECTORY ||
		       item->kind == VOUCH_ITEM_LINK ||
		       item->kind == VOUCH_ITEM_MOUNT ||
		       item->kind == VOUCH_ITEM_TABLESPACE;
	return strcmp(item->value, VOUCH_MISSING) != 0 &&
	       (strcmp(item->detail, "pg_ctlcluster") != 0 ||
		strcmp(strrchr(item->name, '/'), "/start.conf") != 0);
}

/* A base backup leaves out unlogged relations, wherever they are. */
static void size_add(const struct vouch_inventory *all,
		     const struct vouch_item *place, struct json_object *json)
{
	int64_t bytes = strtoll(place->value, NULL, 10);

	VOUCH_EACH_ITEM (unlogged, all, VOUCH_ITEM_UNLOGGED)
		bytes -= (int64_t)unlogged->bytes;
	field_json(json, place->name,
		   json_object_new_int64(bytes > 0 ? bytes : 0));
}

static void file_add(struct vouch_inventory *all, const char *path,
		     const char *needed_by)
{
	char ownership[VOUCH_OWNERSHIP_SIZE];

	vouch__ownership_read(path, ownership);
	if (path[0] == '/' &&
	    !vouch__inventory_find(all, VOUCH_ITEM_FILE, path))
		vouch__inventory_add(all, VOUCH_ITEM_FILE, path, ownership,
				     needed_by);
}

static void parts_fill(const struct vouch_config *config,
		       struct vouch_inventory *all,
		       const struct vouch_inventory *needs,
		       struct json_object *invitation,
		       struct json_object *files)
{
	struct json_object *items =
		field_json(invitation, "needs", json_object_new_array());
	struct json_object *bytes =
		field_json(invitation, "sizes", json_object_new_object());
	struct json_object *texts =
		field_json(files, "texts", json_object_new_object());
	struct json_object *settings =
		field_json(files, "settings", json_object_new_array());

	file_add(all, config->sslrootcert, "sslrootcert");
	file_add(all, config->sslcert, "sslcert");
	file_add(all, config->sslkey, "sslkey");
	VOUCH_EACH_ITEM (file, needs, VOUCH_ITEM_FILE)
		file_add(all, file->name, file->detail);
	VOUCH_EACH_ITEM (place, needs, VOUCH_ITEM_TABLESPACE)
		size_add(all, place, bytes);
	VOUCH_EACH_ITEM (locale, needs, VOUCH_ITEM_SETTING)
		if (vouch__inventory_find(needs, locale->kind, locale->name) ==
		    locale)
			item_encode(items, locale);
	for (size_t i = 0; i < all->count; i++)
		if (is_needed(&all->items[i]))
			item_encode(items, &all->items[i]);
	VOUCH_EACH_ITEM (file, all, VOUCH_ITEM_FILE)
		if (is_needed(file))
			content_add(config, file, texts);
	VOUCH_EACH_ITEM (file, all, VOUCH_ITEM_FILE)
		if (strcmp(file->detail, "ssl_cert_file") == 0 &&
		    vouch__pg_certificate_is_vouchs(file->name))
			field_text(invitation, "certificate", "self-signed");
	VOUCH_EACH_ITEM (setting, all, VOUCH_ITEM_FILE_SETTING)
		if (json_object_object_get(texts, setting->detail))
			item_encode(settings, setting);
}

/* Adds the needs to the two parts of the invitation. */
static enum vouch_error_code join_needs_list(struct setup_run *it,
					     struct json_object *invitation,
					     struct json_object *files)
{
	VOUCH_INVENTORY(all);
	VOUCH_INVENTORY(needs);

	VOUCH_TRY(vouch__inventory_take(it->config, setup_patience(it, 5), &all,
					&it->error));
	VOUCH_EACH_ITEM (database, &all, VOUCH_ITEM_DATABASE)
		if (!strstr(database->value, ", no connections"))
			VOUCH_TRY(database_ask(it, database->name, &needs));
	parts_fill(it->config, &all, &needs, invitation, files);
	if (all.is_out_of_memory || needs.is_out_of_memory)
		return VOUCH_NO_MEMORY(&it->error);
	return VOUCH_OK;
}

/* Only root may read the token, because it suffices to forge an invitation. */
#define TOKEN_PATH "/run/vouch-%s.word"

enum { STILL_USEFUL_S = 300 };

static VOUCH_MUST_CHECK enum vouch_error_code
state_path(struct setup_run *it, enum vouch_state_file file,
	   char path[PATH_MAX])
{
	return vouch__build(path, PATH_MAX, &it->error, "%s/%s",
			    it->config->state_dir,
			    vouch__state_files[file].name);
}

static void text_add(struct json_object *json, const char *key,
		     const char *text)
{
	field_text(json, key, text ? text : "");
}

static enum vouch_error_code password_add(struct setup_run *it,
					  struct json_object *json)
{
	VOUCH_OWNED_TEXT(passfile) = vouch__whole_read(it->config->passfile);
	VOUCH_OWNED_TEXT(password) = NULL;
	VOUCH_OWNED_TEXT(line) = NULL;

	if (!passfile)
		return VOUCH_FAIL(it, IO, "could not read file %s: %m",
				  it->config->passfile);
	password = vouch__pg_passfile_password(it->config, passfile);
	line = password ? vouch__pg_password_add("", it->config->repl_user,
						 password)
			: NULL;
	text_add(json, "passfile", line);
	return VOUCH_OK;
}

/* Fills both parts from the present state. */
static enum vouch_error_code invitation_make(struct setup_run *it,
					     struct json_object *json,
					     struct json_object *files)
{
	VOUCH_OWNED_TEXT(parameters) =
		vouch__parameters_text(&it->parameters, "");
	const struct vouch_pg_major *major;
	char id[24], bindir[2 * VOUCH_PATH_SIZE];
	struct vouch_sites sites = it->sites; /* those that are being added */

	VOUCH_PRINT(id, "%" PRIu64, it->seen.system_id);
	text_add(json, "parameters", parameters);
	text_add(json, "programs", it->config->bindir);
	/* An old release would join without the configuration files. So it
	 * refuses with "n1 runs BINDIR/postgres, which this node lacks". */
	VOUCH_PRINT(bindir, "a newer release of vouch with %s",
		    it->config->bindir);
	text_add(json, "bindir", bindir);
	text_add(json, "system_id", id);
	VOUCH_TRY(vouch__pg_major_read(it->config, &major, &it->error));
	VOUCH_PRINT(id, "%d", major->number);
	text_add(json, "major", id);
	if (sites.other[0] != '\0' ||
	    vouch__sites_read(it->config, &sites, &it->error) == VOUCH_OK) {
		text_add(json, "site", sites.own);
		text_add(json, "other_site", sites.other);
		text_add(json, "other_members", sites.members);
	}
	VOUCH_TRY(password_add(it, json));
	return join_needs_list(it, json, files);
}

static enum vouch_error_code token_read(void *data, struct vouch_error *error)
{
	struct setup_run *it = data;
	char path[PATH_MAX], line[VOUCH_NAME_SIZE] = "", *typed;

	VOUCH_TRY(VOUCH_BUILD(path, error, TOKEN_PATH, it->name));
	/* Without the file the line stays empty, and is no token. */
	(void)vouch__short_line(path, line, sizeof(line));
	it->token.until_s = strtoull(line, &typed, 10);
	return join_token_parse(&it->token, typed) &&
			       it->token.until_s >
				       (uint64_t)time(NULL) + STILL_USEFUL_S
		       ? VOUCH_OK
		       : VOUCH_E_NOT_FOUND;
}

/* free() *text. */
static enum vouch_error_code fetch(struct setup_run *it,
				   const struct vouch_member *from,
				   const char *database, char **text)
{
	char password[JOIN_PASSWORD_SIZE] = "", *encrypted;

	*text = NULL;
	(void)join_token_password(&it->token, password);
	VOUCH_TRY(vouch__pg_offer_fetch(from, database, password, setup_soon(),
					&encrypted, &it->error));
	*text = join_token_decrypt(&it->token, encrypted);
	free(encrypted);
	return *text ? VOUCH_OK : VOUCH_E_PERMISSION;
}

/* Sizes change all the time, and need no new token. */
static int part_is(const char *text, struct json_object *now)
{
	VOUCH_OWNED_JSON(offered) = text ? json_tokener_parse(text) : NULL;
	int is_same = json_object_is_type(offered, json_type_object);

	if (is_same) {
		json_object_object_del(offered, "sizes");
		json_object_object_del(now, "sizes");
		is_same = json_object_equal(offered, now);
	}
	return is_same;
}

/* Returns true if the last token still works, and its invitation is current. */
static int token_is_good(struct setup_run *it)
{
	VOUCH_OWNED_JSON(json) = json_object_new_object();
	VOUCH_OWNED_JSON(files) = json_object_new_object();
	VOUCH_OWNED_TEXT(offered) = NULL;
	VOUCH_OWNED_TEXT(encrypted) = NULL;
	VOUCH_OWNED_TEXT(texts) = NULL;
	char path[PATH_MAX];
	int is_good =
		vouch__privilege_borrow(it->config, token_read, it,
					&it->error) == VOUCH_OK &&
		fetch(it, &it->config->members[it->here], it->config->database,
		      &offered) == VOUCH_OK &&
		invitation_make(it, json, files) == VOUCH_OK &&
		state_path(it, VOUCH_FILE_INVITATION_FILES, path) == VOUCH_OK;

	encrypted = is_good ? vouch__whole_read(path) : NULL;
	if (encrypted)
		texts = join_token_decrypt(&it->token, encrypted);
	is_good = part_is(offered, json) && part_is(texts, files);
	if (!is_good)
		memset(&it->token, 0, sizeof(it->token));
	return is_good;
}

int setup_invite_is_due(struct setup_run *it, char *text)
{
	struct vouch_name_list unjoined;

	setup_unjoined(it, &unjoined);
	return (unjoined.count > 0 || it->options.invite) &&
	       (setup_is_first(it) || it->primary == it->here) &&
	       !token_is_good(it) &&
	       vouch__step_due(
		       text,
		       "print a join token, which logs in as "
		       "role " VOUCH_PG_JOIN_ROLE
		       " and is valid until the last node has joined, for "
		       "one hour at most");
}

static enum vouch_error_code part_write(struct setup_run *it, const char *path,
					struct json_object *part)
{
	const char *text = json_object_to_json_string(part);
	VOUCH_OWNED_TEXT(encrypted) =
		text ? join_token_encrypt(&it->token, text) : NULL;

	return vouch__whole_write(&(struct vouch_whole_file){ .path = path,
							      .text = encrypted,
							      .mode = 0600 },
				  &it->error);
}

enum vouch_error_code setup_invite(struct setup_run *it)
{
	char path[PATH_MAX], files_path[PATH_MAX], password[JOIN_PASSWORD_SIZE],
		line[VOUCH_NAME_SIZE];
	VOUCH_OWNED_JSON(json) = json_object_new_object();
	VOUCH_OWNED_JSON(files) = json_object_new_object();
	const enum vouch_error_code code = invitation_make(it, json, files);

	it->token.until_s = (uint64_t)time(NULL) + VOUCH_INVITATION_LASTS_S;
	VOUCH_TRY(code);
	if (!join_token_draw(&it->token) ||
	    !join_token_password(&it->token, password))
		return setup_refuse(it, "could not generate a join token");
	VOUCH_TRY(state_path(it, VOUCH_FILE_INVITATION, path));
	VOUCH_TRY(state_path(it, VOUCH_FILE_INVITATION_FILES, files_path));
	VOUCH_TRY(part_write(it, files_path, files));
	VOUCH_TRY(part_write(it, path, json));
	VOUCH_TRY(vouch__pg_offer(it->config,
				  &(struct vouch_pg_offer){ password, path,
							    files_path,
							    it->token.until_s },
				  setup_soon(), &it->error));
	VOUCH_TRY(setup_access_await(it));
	VOUCH_TRY(VOUCH_BUILD(path, &it->error, TOKEN_PATH, it->name));
	VOUCH_TRY(VOUCH_BUILD(line, &it->error, "%" PRIu64 " %s\n",
			      it->token.until_s, it->token.text));
	return setup_root_write(it, &(struct vouch_whole_file){ .path = path,
								.text = line,
								.mode = 0600 });
}

const char *setup_invitation_text(const struct setup_run *it, const char *key)
{
	const char *text = json_object_get_string(
		json_object_object_get(it->invitation, key));

	return text ? text : "";
}

/* The role of a token is replicated, but its files stay on the node that has
 * issued it. That node may still run, as a standby. */
static enum vouch_error_code issuer_fetch(struct setup_run *it,
					  const struct vouch_member *primary,
					  const char *database, char **text)
{
	const struct vouch_member *issuer = vouch__config_member(
		it->config,
		vouch__call_node(it->call, it->options.arguments[0]));

	if (issuer && strcmp(issuer->name, primary->name) != 0 &&
	    fetch(it, issuer, database, text) == VOUCH_OK) {
		it->join.issuer = *issuer;
		it->join.source = &it->join.issuer;
		return VOUCH_OK;
	}
	return setup_refuse(it,
			    "a former primary has issued the join token. To "
			    "get a new token, run on %s: vouch setup --invite",
			    primary->name);
}

enum vouch_error_code setup_invitation_fetch(struct setup_run *it,
					     const struct vouch_member *from)
{
	const char *again = it->has_joined || it->source.port
				    ? "vouch setup --invite"
				    : "vouch setup";
	const char *database =
		it->database ? it->database->database : "postgres";
	char why[sizeof(it->error.text)], command[VOUCH_TEXT_SIZE], *text;
	enum vouch_error_code code = fetch(it, from, database, &text);

	if (code != VOUCH_OK && strstr(it->error.text, "/invitation\"")) {
		VOUCH_TRY(issuer_fetch(it, from, database, &text));
		code = VOUCH_OK;
	}
	if (code == VOUCH_E_ENGINE)
		vouch__call_progress(it->call, "waiting for %s: %s", from->name,
				     it->error.text);
	/* The handover of another node's join may be restarting the primary. */
	for (struct vouch_progress_wait wait = setup_wait(it, 1);
	     code == VOUCH_E_ENGINE &&
	     vouch__progress_wait(&wait, SETUP_RETRY_MS);)
		code = fetch(it, from, database, &text);
	if (code == VOUCH_E_PERMISSION)
		return setup_refuse(it,
				    "%s rejected the join token. The token is "
				    "incorrect, has expired, or was revoked "
				    "when the last node joined. To get a new "
				    "token, run on %s: %s",
				    from->name, it->holder, again);
	memcpy(why, it->error.text, sizeof(why));
	setup_firewall_command(from->port, command);
	if (strstr(why, "timeout expired") || strstr(why, "No route") ||
	    strstr(why, "Permission denied"))
		again = NULL;
	if (code != VOUCH_OK)
		return vouch__error_set(
			&it->error, code,
			"could not fetch the join parameters from %s: %.200s. "
			"%s, run on %s: %s",
			from->name, why,
			again ? "To check that server"
			      : "If a firewall makes the port unreachable",
			from->name, again ? again : command);
	it->invitation = json_tokener_parse(text);
	free(text);
	if (setup_invitation_text(it, "programs")[0] == '\0')
		return setup_refuse(it,
				    "%s runs a release of vouch before 0.4.0. "
				    "Upgrade its cluster to 0.4.0 first",
				    from->name);
	text_add(it->invitation, "bindir",
		 setup_invitation_text(it, "programs"));
	text = strdup(setup_invitation_text(it, "parameters"));
	it->parameters.count = 0;
	code = vouch__parameters_parse(&it->parameters, text, &it->error);
	free(text);
	return code;
}
