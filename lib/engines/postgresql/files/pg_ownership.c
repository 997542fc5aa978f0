/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file gives files the owner and the mode that an inventory lists. */
#include <grp.h>
#include <pwd.h>

#include "common/privilege.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/files/ownership.h"
#include "engines/postgresql/inventory/inventory.h"

/* The entry of a group lists all of its members. */
enum { ACCOUNT_ENTRY_SIZE = 1024 * 1024 };

struct owner {
	uid_t uid;
	gid_t gid;
	int file;
};

mode_t vouch__pg_ownership_mode(const char *ownership)
{
	const char *mode = strrchr(ownership, ' ');

	return mode ? (mode_t)strtoul(mode, NULL, 8) : 0;
}

/* The text comes from the primary or from the state directory. Debian's
 * pg_ctlcluster takes on the owner and group of the data directory, so no file
 * gets a third user, or a group that the database's user is not in. */
static int owner_find(const char *ownership, struct owner *owner)
{
	VOUCH_LOCAL_ARRAY(char, entry, ACCOUNT_ENTRY_SIZE);
	char names[VOUCH_OWNERSHIP_SIZE], *colon, *blank;
	struct passwd user, *found_user = NULL;
	struct group group, *found_group = NULL;

	if (!VOUCH_FITS(names, "%s", ownership))
		return 0;
	colon = strchr(names, ':');
	blank = strrchr(names, ' ');
	if (!colon || !blank)
		return 0;
	*colon = *blank = '\0';
	if (getpwnam_r(names, &user, entry, ACCOUNT_ENTRY_SIZE, &found_user) !=
		    0 ||
	    getgrnam_r(colon + 1, &group, entry, ACCOUNT_ENTRY_SIZE,
		       &found_group) != 0 ||
	    !found_user || !found_group)
		return 0;
	owner->uid = user.pw_uid;
	owner->gid = group.gr_gid;
	return (owner->uid == 0 || owner->uid == geteuid()) &&
	       (owner->gid == getegid() || group_member(owner->gid) ||
		(owner->uid == 0 && owner->gid == 0));
}

int vouch__pg_ownership_is_known(const char *ownership)
{
	struct owner owner;

	return owner_find(ownership, &owner);
}

static enum vouch_error_code owner_change(void *data, struct vouch_error *error)
{
	const struct owner *owner = data;

	return fchown(owner->file, owner->uid, owner->gid) == 0
		       ? VOUCH_OK
		       : vouch__error_set(error, VOUCH_E_IO, "%m");
}

/* Root only gives away a file that the database's user has opened and owns. */
enum vouch_error_code vouch__pg_ownership_set(const struct vouch_config *config,
					      const char *path,
					      const char *ownership,
					      struct vouch_error *error)
{
	struct owner owner = { .file = open(path, O_RDONLY | O_NONBLOCK |
							  O_CLOEXEC) };
	enum vouch_error_code code = VOUCH_OK;
	mode_t mode = vouch__pg_ownership_mode(ownership);
	struct stat seen;

	if (owner.file < 0)
		return VOUCH_OK;
	if (fstat(owner.file, &seen) == 0 && seen.st_uid == config->uid &&
	    mode != 0 && owner_find(ownership, &owner)) {
		mode &= S_ISDIR(seen.st_mode) && owner.gid != 0 ? 07777 : 0777;
		if (fchmod(owner.file, mode) != 0)
			code = vouch__error_set(error, VOUCH_E_IO, "%m");
		else if (owner_change(&owner, error) != VOUCH_OK)
			code = vouch__privilege_borrow(config, owner_change,
						       &owner, error);
	}
	(void)close(owner.file);
	return code == VOUCH_OK
		       ? code
		       : vouch__error_prefix(
				 error,
				 "could not set the owner and mode of %s to %s",
				 path, ownership);
}

static enum vouch_error_code entry_admit(struct vouch_found *entry)
{
	const mode_t mode = entry->status.stx_mode;

	if (S_ISLNK(mode))
		return VOUCH_OK;
	return vouch__tree_chmod(entry->files, entry->path,
				 mode | S_IRGRP |
					 (mode & S_IXUSR ? S_IXGRP : 0));
}

/* A base backup has the permissions of the primary's data directory. If those
 * admit the group, only the places and the slots that vouch made may not. */
static enum vouch_error_code group_admit(const struct vouch_files *files)
{
	static const struct vouch_walk walk = { VOUCH_FOLLOW_TOP, entry_admit,
						NULL, NULL };
	VOUCH_LOCAL(struct vouch_pg_places, places);
	struct stat seen;
	int is_private;
	VOUCH_TREE_PATH(version, files, files->config->pgdata, "PG_VERSION");
	VOUCH_TREE_PATH(slots, files, files->config->pgdata, "pg_replslot");

	if (stat(version, &seen) != 0)
		return VOUCH_OK;
	is_private = !(seen.st_mode & S_IRGRP);
	VOUCH_TRY(vouch__pg_places_read(files->config, places, files->error));
	for (uint32_t i = 0; i <= places->count; i++) {
		const char *path = i < places->count ? places->spaces[i].here
						     : places->log;

		if (path[0] != '\0' && is_private)
			VOUCH_TRY(vouch__tree_walk(files, path, &walk));
		else if (stat(path, &seen) == 0 &&
			 (seen.st_mode & 07777) == 0700)
			VOUCH_TRY(vouch__tree_chmod(files, path, 0750));
	}
	return vouch__tree_walk(
		files, is_private ? files->config->pgdata : slots, &walk);
}

enum vouch_error_code vouch__pg_mode_restore(const struct vouch_files *files,
					     const char *path,
					     const char *ownership)
{
	VOUCH_TRY(vouch__pg_ownership_set(files->config, path, ownership,
					  files->error));
	if (vouch__pg_ownership_mode(ownership) & S_IRGRP)
		return group_admit(files);
	return VOUCH_OK;
}
