/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Lists on the primary what a joining node needs: files, software, locales and
 * disk space. Private keys and keytabs are named, and never read. */
#include <stdlib.h>
#include <string.h>

#include "agents/cli/setup/setup.h"
#include "engines/postgresql/inventory/collectors.h"

/* clang-format off */
#define PLACE(name) "(SELECT setting FROM pg_config WHERE name = '" name "')"

/* Columns: the file, "", and what needs it. */
static const char software[] =
	"SELECT " PLACE("SHAREDIR") " || '/extension/' || extname || '.control',"
	" '', 'extension ' || extname FROM pg_extension UNION"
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
		  "@file pg_ctlcluster ALTER SYSTEM ",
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

	(void)snprintf(name, sizeof(name), " %.*s ",
		       (int)strcspn(file->detail, ","), file->detail);
	for (size_t i = 0; i < sizeof(classes) / sizeof(classes[0]); i++)
		if (strstr(classes[i].names, name))
			return classes[i].class;
	return JOIN_SOFTWARE;
}

static enum vouch_error_code database_ask(struct setup_run *it,
					  const char *name,
					  struct vouch_inventory *needs)
{
	struct vouch_collection database = { .config = it->config,
					     .deadline = setup_soon(),
					     .inventory = needs,
					     .error = &it->error };
	const int is_own = strcmp(name, it->config->database) == 0;
	enum vouch_error_code code =
		vouch__pg_connect_database(it->config, name, database.deadline,
					   &database.connection, &it->error);

	/* The plan has warned of a database that lets nobody in. */
	if (code != VOUCH_OK)
		return is_own ? code : VOUCH_OK;
	code = vouch__list_rows(&database, VOUCH_ITEM_FILE, software);
	if (code == VOUCH_OK)
		code = vouch__list_rows(&database, VOUCH_ITEM_SETTING, locales);
	if (code == VOUCH_OK && is_own)
		code = vouch__list_rows(&database, VOUCH_ITEM_TABLESPACE,
					sizes);
	PQfinish(database.connection);
	return code;
}

static int is_in_data_directory(const struct vouch_config *config,
				const char *path)
{
	char real[PATH_MAX], pgdata[PATH_MAX];

	return realpath(path, real) && realpath(config->pgdata, pgdata) &&
	       vouch__path_below(real, pgdata);
}

static void text_add(const struct vouch_config *config,
		     const struct vouch_item *file, struct json_object *texts)
{
	char *text = join_class_of(file) <= JOIN_PUBLIC &&
				     !is_in_data_directory(config, file->name)
			     ? vouch__whole_read(file->name)
			     : NULL;

	if (text && !strstr(text, "PRIVATE KEY-----"))
		(void)json_object_object_add(texts, file->name,
					     json_object_new_string(text));
	free(text);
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

static struct json_object *part_add(struct json_object *json, const char *key,
				    struct json_object *part)
{
	(void)json_object_object_add(json, key, part);
	return part;
}

/* A base backup leaves out unlogged relations, wherever they are. */
static void size_add(const struct vouch_inventory *all,
		     const struct vouch_item *place, struct json_object *json)
{
	int64_t bytes = strtoll(place->value, NULL, 10);

	VOUCH_EACH_ITEM (unlogged, all, VOUCH_ITEM_UNLOGGED)
		bytes -= (int64_t)unlogged->bytes;
	part_add(json, place->name,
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
		part_add(invitation, "needs", json_object_new_array());
	struct json_object *bytes =
		part_add(invitation, "sizes", json_object_new_object());
	struct json_object *texts =
		part_add(files, "texts", json_object_new_object());
	struct json_object *settings =
		part_add(files, "settings", json_object_new_array());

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
			text_add(config, file, texts);
	VOUCH_EACH_ITEM (setting, all, VOUCH_ITEM_FILE_SETTING)
		if (json_object_object_get(texts, setting->detail))
			item_encode(settings, setting);
}

enum vouch_error_code join_needs_list(struct setup_run *it,
				      struct json_object *invitation,
				      struct json_object *files)
{
	struct vouch_inventory all = { 0 }, needs = { 0 };
	enum vouch_error_code code = vouch__inventory_take(
		it->config, setup_patience(it, 5), &all, &it->error);

	VOUCH_EACH_ITEM (database, &all, VOUCH_ITEM_DATABASE)
		if (code == VOUCH_OK &&
		    !strstr(database->value, ", no connections"))
			code = database_ask(it, database->name, &needs);
	if (code == VOUCH_OK)
		parts_fill(it->config, &all, &needs, invitation, files);
	if (code == VOUCH_OK &&
	    (all.is_out_of_memory || needs.is_out_of_memory))
		code = vouch__error_set(&it->error, VOUCH_E_MEMORY,
					"out of memory");
	vouch__inventory_free(&all);
	vouch__inventory_free(&needs);
	return code;
}
