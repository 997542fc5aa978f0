/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file checks that a joining node has what the primary's configuration
 * needs: files, locales, a place for each tablespace, and disk space. It also
 * brings the files that the primary sends. Root writes none of them, because
 * the primary chooses their paths. */
#include "commands/setup/setup_run.h"

#include <fcntl.h>
#include <linux/magic.h>
#include <locale.h>
#include <sys/stat.h>
#include <sys/vfs.h>

#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/ownership.h"

enum { ZFS_MAGIC = 0x2fc12fc1, MEGABYTE_BITS = 20 };

static void locales_review(struct setup_run *it)
{
	VOUCH_EACH_ITEM (item, &it->join.primary, VOUCH_ITEM_SETTING) {
		const locale_t locale =
			item->name[0] == '\0'
				? NULL
				: newlocale(LC_COLLATE_MASK | LC_CTYPE_MASK,
					    item->name, NULL);

		if (locale)
			freelocale(locale);
		else if (item->name[0] != '\0')
			join_problem(
				it,
				"The locale %s (%s) is missing. Generate it "
				"with locale-gen, or install its "
				"glibc-langpack package.",
				item->name, item->detail);
	}
}

static void tablespace_review(struct setup_run *it,
			      const struct vouch_item *space)
{
	const char *path = space->value, *user = it->config->system_user;

	if (path[0] != '/' || vouch__path_below(path, it->config->pgdata))
		return;
	if (access(path, F_OK) == 0
		    ? faccessat(AT_FDCWD, path, W_OK, AT_EACCESS) != 0
		    : !vouch__path_is_replaceable(path))
		join_problem(it,
			     "User %s cannot write to %s, the location of "
			     "tablespace %s. Run: install -d -m 700 -o %s %s",
			     user, path, space->name, user, VOUCH_QUOTED(path));
	else if (!vouch__pg_directory_is_empty(path))
		join_problem(it,
			     "%s, the location of tablespace %s, is not empty. "
			     "Move its contents elsewhere.",
			     path, space->name);
}

/* Finds the nearest directory that exists. Returns 0 if there is none. */
static dev_t device_of(const struct setup_run *it, const char *place,
		       char path[PATH_MAX])
{
	struct stat seen;

	if (!vouch__path_resolve(it->config->pgdata, place, path))
		return 0;
	while (stat(path, &seen) != 0)
		if (!path[1] || !vouch__path_resolve(path, "..", path))
			return 0;
	return seen.st_dev;
}

/* A file system that compresses may hold more than it has free. */
static void space_review(struct setup_run *it, struct json_object *sizes,
			 const char *place)
{
	char path[PATH_MAX], other_path[PATH_MAX];
	const dev_t device = device_of(it, place, path);
	const char *first = NULL;
	uint64_t needed = 0, is_free;
	struct statfs disk;

	json_object_object_foreach(sizes, other, bytes)
	{
		if (device_of(it, other, other_path) != device)
			continue;
		first = first ? first : other;
		needed += json_object_get_uint64(bytes) >> MEGABYTE_BITS;
	}
	if (first != place || device == 0 || statfs(path, &disk) != 0 ||
	    disk.f_type == ZFS_MAGIC || disk.f_type == BTRFS_SUPER_MAGIC)
		return;
	is_free = disk.f_bavail * (uint64_t)disk.f_bsize >> MEGABYTE_BITS;
	if (is_free < needed)
		join_problem(
			it,
			"The file system of %s has %ju MB free, and the base "
			"backup needs %ju MB. Free some disk space, or enlarge "
			"the file system.",
			path, (uintmax_t)is_free, (uintmax_t)needed);
}

void join_machine_review(struct setup_run *it)
{
	struct json_object *sizes =
		json_object_object_get(it->invitation, "sizes");

	locales_review(it);
	/* An interrupted base backup occupies these places, and is replaced. */
	if (join_is_half_copied(it) ||
	    !json_object_is_type(sizes, json_type_object))
		return;
	VOUCH_EACH_ITEM (space, &it->join.primary, VOUCH_ITEM_TABLESPACE)
		tablespace_review(it, space);
	json_object_object_foreach(sizes, place, bytes)
	{
		(void)bytes;
		space_review(it, sizes, place);
	}
}

enum action { MAKE, REPLACE, IN_BACKUP, KEEP, LACKS, CANNOT_USE };
#define is_brought(action) ((action) <= REPLACE)

static const char *text_of(const struct setup_run *it,
			   const struct vouch_item *file)
{
	return json_object_get_string(
		json_object_object_get(it->join.texts, file->name));
}

static int is_directory(const struct vouch_item *file)
{
	return join_class_of(file) == JOIN_DIRECTORY ||
	       join_class_of(file) == JOIN_OUTPUT;
}

static int is_in_use(const struct vouch_item *file)
{
	return !strstr(file->detail, VOUCH_NOT_IN_USE);
}

/* If vouch created the primary's certificate, it creates this node's too. No
 * self-signed certificate stands in for one of the administrator's, because
 * clients may verify that. */
static int is_created(const struct setup_run *it, const struct vouch_item *file)
{
	const char *name = strrchr(file->name, '/');

	return setup_invitation_text(it, "certificate")[0] != '\0' && name &&
	       vouch__is_one_of(name + 1,
				VOUCH_LIST(VOUCH_PG_CERTIFICATE, VOUCH_PG_KEY));
}

static int is_certificate(const struct vouch_item *file)
{
	return strcmp(file->detail, "ssl_cert_file") == 0;
}

/* `path` is where the file lies on this node. */
static enum action action_of(const struct setup_run *it,
			     const struct vouch_item *file, char path[PATH_MAX])
{
	const enum join_class class = join_class_of(file);
	const char *text = text_of(it, file);
	/* If the texts are not fetched yet, assume that they will come. */
	const int can_come = text || is_directory(file) ||
			     is_created(it, file) ||
			     (!it->join.texts && class <= JOIN_PUBLIC &&
			      strcmp(file->detail, "sslrootcert") != 0);

	if (!join_place_of(it, file->name, path))
		return IN_BACKUP;
	/* access() asks as root, who also sees into closed directories. */
	if (access(path, F_OK) != 0)
		return can_come && vouch__path_is_replaceable(path) ? MAKE
								    : LACKS;
	if (class == JOIN_CONFIGURATION && text && !vouch__whole_is(path, text))
		return vouch__path_is_replaceable(path) ? REPLACE : LACKS;
	return faccessat(AT_FDCWD, path,
			 class == JOIN_OUTPUT	  ? W_OK
			 : class == JOIN_SOFTWARE ? F_OK
						  : R_OK,
			 AT_EACCESS) == 0
		       ? KEEP
		       : CANNOT_USE;
}

static void lack_report(struct setup_run *it, const struct vouch_item *file,
			const char *path)
{
	const enum join_class class = join_class_of(file);
	const int is_packaged = class == JOIN_SOFTWARE &&
				!vouch__path_below(path, "/usr/local") &&
				(vouch__path_below(path, "/usr") ||
				 vouch__path_below(path, "/bin"));

	join_problem(
		it, "%s (%s) %s.%s", path, file->detail,
		access(path, F_OK) == 0 ? "differs from the primary's file"
					: "is missing",
		is_packaged ? " Install the package that has this file."
		: class == JOIN_PRIVATE
			? " vouch does not transfer private keys, server "
			  "certificates or keytabs. Install this node's own "
			  "file, or copy the primary's."
			: "");
	if (!is_packaged)
		vouch__inventory_add(&it->join.missing, VOUCH_ITEM_FILE, path,
				     NULL, NULL);
}

void join_files_review(struct setup_run *it)
{
	char path[PATH_MAX];

	VOUCH_EACH_ITEM (file, &it->join.primary, VOUCH_ITEM_FILE) {
		const enum action action = action_of(it, file, path);

		if (action == LACKS && is_in_use(file))
			lack_report(it, file, path);
		if (action == CANNOT_USE && is_in_use(file))
			join_problem(
				it,
				"User %s cannot %s %s (%s). Change its owner "
				"or mode. On %s, they are %s.",
				it->config->system_user,
				join_class_of(file) == JOIN_OUTPUT ? "write to"
								   : "read",
				path, file->detail, it->holder, file->value);
	}
}

static void file_name(struct setup_run *it, const struct vouch_item *file,
		      struct vouch_inventory *promised)
{
	char path[PATH_MAX], own[VOUCH_OWNERSHIP_SIZE], aside[VOUCH_ASIDE_SIZE];
	const enum action action = action_of(it, file, path);
	const int is_known = vouch__pg_ownership_is_known(file->value);

	vouch__ownership_read(path, own);
	vouch__path_aside(path, aside);
	if (action == LACKS)
		impact_warns(&it->impact, "%s (%s) is missing on this node.",
			     path, file->detail);
	if (action == REPLACE)
		impact_changes(
			&it->impact, VOUCH_ITEM_FILE, path,
			"%s is replaced with the file from %s. The old file is "
			"kept as %s.",
			path, it->holder, aside);
	if (is_created(it, file) && is_certificate(file) &&
	    (action == MAKE ||
	     (action == IN_BACKUP &&
	      !(join_must_keep(it) && access(path, F_OK) == 0))))
		impact_changes(&it->impact, VOUCH_ITEM_FILE, path,
			       "This node gets its own self-signed TLS "
			       "certificate, %s.",
			       path);
	if (action == MAKE && !is_created(it, file))
		impact_changes(&it->impact, VOUCH_ITEM_FILE, path,
			       "%s is created to match %s.", path, it->holder);
	if (is_brought(action) && !is_known && file->value[0])
		impact_warns(
			&it->impact,
			"%s will be owned by %s. On %s it has %s, but vouch "
			"copies only root, that user, and that user's groups.",
			path, it->config->system_user, it->holder, file->value);
	/* The inventory does not list extensions' files or vouch's TLS files.
	 */
	if (join_class_of(file) == JOIN_SOFTWARE ||
	    (!strncmp(file->detail, "ssl", 3) && file->detail[3] != '_'))
		return;
	if (action == KEEP || (is_brought(action) && is_known))
		vouch__inventory_add(promised, VOUCH_ITEM_FILE, file->name,
				     action == KEEP ? own : file->value, NULL);
}

/* Returns true if the primary's configuration will read this file of the node.
 */
static int is_own_include(const struct setup_run *it,
			  const struct vouch_item *own)
{
	const struct vouch_inventory *primary = &it->join.primary;
	char directory[PATH_MAX], path[PATH_MAX];

	return strcmp(own->detail, "include") == 0 &&
	       join_place_of(it, own->name, path) &&
	       !vouch__inventory_find(primary, VOUCH_ITEM_FILE, own->name) &&
	       vouch__path_resolve(own->name, "..", directory) &&
	       vouch__inventory_find(primary, VOUCH_ITEM_FILE, directory);
}

void join_files_name(struct setup_run *it, struct vouch_inventory *promised)
{
	VOUCH_EACH_ITEM (file, &it->join.primary, VOUCH_ITEM_FILE)
		file_name(it, file, promised);
	VOUCH_EACH_ITEM (own, &it->impact.before, VOUCH_ITEM_FILE)
		if (is_own_include(it, own))
			impact_warns(
				&it->impact,
				"%s exists only on this node. It is kept, and "
				"may override the settings of %s.",
				own->name, it->holder);
}

/* Clients that the primary lets in must get in here after a failover. */
int join_files_are_due(struct setup_run *it, char *text)
{
	char path[PATH_MAX];

	if (!join_needs_copy(it))
		return 0;
	VOUCH_EACH_ITEM (file, &it->join.primary, VOUCH_ITEM_FILE)
		if (is_brought(action_of(it, file, path)))
			return vouch__step_due(
				text,
				"copy PostgreSQL's configuration files from %s",
				it->holder);
	return 0;
}

static enum vouch_error_code file_bring(struct setup_run *it,
					const struct vouch_item *file,
					const char *path)
{
	const struct vouch_whole_file whole = {
		.path = path,
		.text = text_of(it, file),
		.mode = vouch__pg_ownership_mode(file->value) & 0777,
		.keeps = 1
	};

	if (is_created(it, file))
		return vouch__pg_certificate_is_there(path)
			       ? VOUCH_OK
			       : vouch__pg_certificate_make(it->config, path,
							    &it->error);
	return is_directory(file) ? vouch__path_make(path, 0755, &it->error)
				  : vouch__whole_write(&whole, &it->error);
}

/* Owners come last: nothing can be written into a directory of root's. */
enum vouch_error_code join_files_write(struct setup_run *it)
{
	VOUCH_INVENTORY(brought);
	char path[PATH_MAX];

	VOUCH_EACH_ITEM (file, &it->join.primary, VOUCH_ITEM_FILE)
		if (is_brought(action_of(it, file, path)))
			vouch__inventory_add(&brought, VOUCH_ITEM_FILE,
					     file->name, file->value,
					     file->detail);
	VOUCH_EACH_ITEM (file, &brought, VOUCH_ITEM_FILE)
		if (join_place_of(it, file->name, path))
			VOUCH_TRY(file_bring(it, file, path));
	VOUCH_EACH_ITEM (file, &brought, VOUCH_ITEM_FILE)
		if (join_place_of(it, file->name, path))
			VOUCH_TRY(vouch__pg_ownership_set(
				it->config, path, file->value, &it->error));
	if (brought.is_out_of_memory)
		return VOUCH_NO_MEMORY(&it->error);
	return VOUCH_OK;
}

enum vouch_error_code join_files_renew(struct setup_run *it)
{
	char path[PATH_MAX];

	VOUCH_EACH_ITEM (file, &it->join.primary, VOUCH_ITEM_FILE) {
		const struct vouch_whole_file whole = {
			.path = file->name,
			.text = text_of(it, file),
			.mode = vouch__pg_ownership_mode(file->value) & 0777
		};

		if (join_place_of(it, file->name, path))
			continue;
		if (whole.text)
			VOUCH_TRY(vouch__whole_write(&whole, &it->error));
		if (is_created(it, file) && is_certificate(file))
			VOUCH_TRY(vouch__pg_certificate_make(it->config, path,
							     &it->error));
	}
	return VOUCH_OK;
}
