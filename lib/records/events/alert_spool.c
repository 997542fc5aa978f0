/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file implements the alert spool. The alert agent writes one file for
 * each event, and the monitor moves these files into the journal.
 */
#include "records/events/alert_spool.h"

#include <fcntl.h>
#include <sys/stat.h>

#include "common/file_system.h"
#include "common/json.h"
#include "storage/syscalls.h"

/* The file that the owner of the spool's lock is writing. */
#define NEW_NAME "new"

/* --- the spool directory -------------------------------------------------- */

static VOUCH_TABLE(spool_shape, vouch_alert,
	VOUCH_FIELD(vouch_alert, kind, "kind", NAME),
	VOUCH_FIELD(vouch_alert, node, "node", NAME),
	VOUCH_FIELD(vouch_alert, task, "task", NAME),
	VOUCH_FIELD(vouch_alert, text, "text", NAME),
	VOUCH_FIELD(vouch_alert, result, "result", NAME),
	VOUCH_FIELD(vouch_alert, number, "number", NAME),
	VOUCH_FIELD(vouch_alert, when, "when", NAME),
);

/* Its owner may put anything there; a monitor must not read on for ever. */
enum { ENTRIES_MAX = 4 * VOUCH_ALERTS_WAITING };

static enum vouch_error_code failed(struct vouch_error *error, const char *name,
				    const char *what)
{
	return vouch__error_set(error, VOUCH_E_IO,
				"the alert spool of %s %s: %m", name, what);
}

static int open_directory(int at, const char *name)
{
	return openat(at, name,
		      O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

/* Only root calls this. It also succeeds if the directory already exists. */
static int directory_make(int at, const char *name, mode_t mode, uid_t owner)
{
	VOUCH_OWNED_FD(fd) = -1;

	if (mkdirat(at, name, mode) != 0)
		return errno == EEXIST ? 0 : -1;
	fd = open_directory(at, name);
	if (fd < 0 || (geteuid() != owner && fchown(fd, owner, (gid_t)-1) != 0))
		return -1;
	return fchmod(fd, mode);
}

/* A user who can write to the parent directory could replace the spool. */
static int is_safe_base(int fd)
{
	struct stat status;

	return fstat(fd, &status) == 0 &&
	       (status.st_uid == 0 || status.st_uid == getuid()) &&
	       (status.st_mode & (S_IWGRP | S_IWOTH)) == 0;
}

static int is_private(int fd, uid_t owner)
{
	struct stat status;

	return fstat(fd, &status) == 0 && status.st_uid == owner &&
	       (status.st_mode & (S_IRWXG | S_IRWXO)) == 0;
}

static enum vouch_error_code base_open(const char *base, int make, int *fd,
				       struct vouch_error *error)
{
	if (make && directory_make(AT_FDCWD, base, 0755, geteuid()) != 0)
		return failed(error, base, "could not be created");
	*fd = open_directory(AT_FDCWD, base);
	if (*fd < 0)
		return errno == ENOENT
			       ? vouch__error_set(error, VOUCH_E_NOT_FOUND,
						  "%s does not exist", base)
			       : failed(error, base, "could not be opened");
	return VOUCH_OK;
}

static enum vouch_error_code spool_open(int base, const char *name, uid_t owner,
					int make, int *fd,
					struct vouch_error *error)
{
	if (!is_safe_base(base))
		return vouch__error_set(error, VOUCH_E_PERMISSION,
					"the directory of the alert spools "
					"must be writable only by root");
	if (make && directory_make(base, name, 0700, owner) != 0)
		return failed(error, name, "could not be created");
	*fd = open_directory(base, name);
	if (*fd < 0)
		return errno == ENOENT
			       ? vouch__error_set(
					 error, VOUCH_E_NOT_FOUND,
					 "%s has no alert spool on this "
					 "node yet. The next start of "
					 "the resource creates it",
					 name)
			       : failed(error, name, "could not be opened");
	if (is_private(*fd, owner))
		return VOUCH_OK;
	(void)close(*fd);
	*fd = -1;
	return vouch__error_set(error, VOUCH_E_PERMISSION,
				"the alert spool of %s must be accessible only "
				"to its owner",
				name);
}

enum vouch_error_code vouch__alert_spool_open(const char *base,
					      const char *name, uid_t owner,
					      int make, int *fd,
					      struct vouch_error *error)
{
	VOUCH_OWNED_FD(above) = -1;

	*fd = -1;
	VOUCH_TRY(base_open(base, make, &above, error));
	return spool_open(above, name, owner, make, fd, error);
}

/* Only what its writer calls a file: no zero in front, nothing behind. */
static uint64_t number_of(const char *name)
{
	size_t digits = strspn(name, "0123456789");

	if (digits == 0 || digits > 18 || name[digits] != '\0' ||
	    name[0] == '0')
		return 0;
	return strtoull(name, NULL, 10);
}

static int by_number(const void *a, const void *b)
{
	const uint64_t *left = a, *right = b;

	return (*left > *right) - (*left < *right);
}

/* Lists the numbers of the waiting alerts, ascending, and returns their count.
 */
static uint32_t spool_list(int spool, uint64_t numbers[VOUCH_ALERTS_WAITING])
{
	/* With an offset of its own: the descriptor is read more than once. */
	VOUCH_OWNED_DIRECTORY(directory) =
		vouch__directory_of(open_directory(spool, "."));
	const struct dirent *entry;
	uint32_t count = 0, examined = 0;

	if (!directory)
		return 0;
	while (count < VOUCH_ALERTS_WAITING && examined++ < ENTRIES_MAX &&
	       (entry = readdir(directory)) != NULL) {
		uint64_t number = number_of(entry->d_name);

		if (number != 0)
			numbers[count++] = number;
	}
	qsort(numbers, count, sizeof(numbers[0]), by_number);
	return count;
}

/* --- writing an alert ----------------------------------------------------- */

static enum vouch_error_code write_failed(struct vouch_error *error,
					  const char *what)
{
	return vouch__error_set(error, VOUCH_E_IO,
				"an alert could not be %s: %m", what);
}

static enum vouch_error_code file_write(int spool, const char *text,
					struct vouch_error *error)
{
	VOUCH_OWNED_FD(fd) = -1;

	/* A crash may have left this file. The lock excludes other writers. */
	(void)unlinkat(spool, NEW_NAME, 0);
	fd = openat(spool, NEW_NAME,
		    O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0 || vouch__syscalls_write(fd, text, strlen(text), 0) != 0 ||
	    fsync(fd) != 0)
		return write_failed(error, "written");
	return VOUCH_OK;
}

/* Appends the alert to the queue. The reader deletes from the front. */
enum vouch_error_code vouch__alert_leave(int spool,
					 const struct vouch_alert *alert,
					 struct vouch_error *error)
{
	uint64_t numbers[VOUCH_ALERTS_WAITING];
	char text[VOUCH_ALERT_FILE_MAX + 1], name[32];
	uint32_t count;

	if (vouch__shape_write(&spool_shape, alert, text, sizeof(text), NULL) !=
	    VOUCH_OK)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"an alert is too large");
	if (vouch__syscalls_lock(spool, VOUCH_ALERT_LOCK_MS) != 0)
		return write_failed(error,
				    "written, because the spool could not be "
				    "locked");
	count = spool_list(spool, numbers);
	if (count == VOUCH_ALERTS_WAITING)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"%u alerts are already waiting for the "
					"agent's monitor operation. Check that "
					"the resource is monitored on this "
					"node",
					count);
	VOUCH_PRINT(name, "%" PRIu64, count > 0 ? numbers[count - 1] + 1 : 1);
	VOUCH_TRY(file_write(spool, text, error));
	if (renameat(spool, NEW_NAME, spool, name) != 0 || fsync(spool) != 0)
		return write_failed(error, "moved into the spool");
	return VOUCH_OK;
}

/* --- moving alerts into the journal --------------------------------------- */

/* Not waiting for a pipe, and following nothing. */
static int file_open(int spool, const char *name, uid_t owner, size_t *size)
{
	struct stat status;
	int fd = openat(spool, name,
			O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);

	if (fd < 0)
		return -1;
	if (fstat(fd, &status) == 0 && S_ISREG(status.st_mode) &&
	    status.st_uid == owner && status.st_nlink == 1 &&
	    status.st_size > 0 && status.st_size <= VOUCH_ALERT_FILE_MAX) {
		*size = (size_t)status.st_size;
		return fd;
	}
	(void)close(fd);
	return -1;
}

/* Exactly its fields, each of its length; more would not come from there. */
static int decode(const char *text, size_t length, struct vouch_alert *alert)
{
	struct vouch_error error = { 0 };
	VOUCH_OWNED_JSON(json) = NULL;

	return vouch__json_parse(text, length, &json, &error) == VOUCH_OK &&
	       vouch__shape_get(&spool_shape, json, alert, &error) ==
		       VOUCH_OK &&
	       json_object_object_length(json) == (int)spool_shape.count &&
	       vouch__is_one_of(alert->kind, VOUCH_LIST("fencing", "node"));
}

static int file_read(int spool, uint64_t number, uid_t owner,
		     struct vouch_alert *alert)
{
	char text[VOUCH_ALERT_FILE_MAX], name[32];
	size_t size = 0;
	VOUCH_OWNED_FD(fd) = -1;

	VOUCH_PRINT(name, "%" PRIu64, number);
	fd = file_open(spool, name, owner, &size);
	return fd >= 0 && vouch__syscalls_read(fd, text, size, 0) == 0 &&
	       decode(text, size, alert);
}

static void file_delete(int spool, uint64_t number)
{
	char name[32];

	VOUCH_PRINT(name, "%" PRIu64, number);
	if (unlinkat(spool, name, 0) != 0)
		(void)unlinkat(spool, name, AT_REMOVEDIR);
}

void vouch__alerts_read(int spool, uid_t owner, struct vouch_alert_list *list)
{
	uint64_t numbers[VOUCH_ALERTS_WAITING];
	uint32_t waiting = spool_list(spool, numbers);

	memset(list, 0, sizeof(*list));
	for (uint32_t i = 0; i < waiting && list->count < VOUCH_ALERTS_MAX;
	     i++) {
		if (file_read(spool, numbers[i], owner,
			      &list->alerts[list->count])) {
			list->files[list->count++] = numbers[i];
			continue;
		}
		list->refused++;
		file_delete(spool, numbers[i]);
	}
}

/* In the journal an alert has an "outcome", like an attempt, so that the
 * history can distinguish them. */
static VOUCH_TABLE(journal_shape, vouch_alert,
	VOUCH_FIELD(vouch_alert, kind, "outcome", NAME),
	VOUCH_FIELD(vouch_alert, node, "about", NAME),
	VOUCH_FIELD(vouch_alert, task, "task", NAME),
	VOUCH_FIELD(vouch_alert, text, "why", NAME),
	VOUCH_FIELD(vouch_alert, result, "result", NAME),
	VOUCH_FIELD(vouch_alert, number, "number", NAME),
	VOUCH_FIELD(vouch_alert, when, "when", NAME),
);

enum vouch_error_code vouch__alerts_record(struct vouch_journal *journal,
					   const struct vouch_alert_list *list,
					   uint32_t *done,
					   struct vouch_error *error)
{
	for (*done = 0; *done < list->count; ++*done)
		VOUCH_TRY(vouch__journal_store(journal, VOUCH_RECORD_ALERT,
					       &journal_shape,
					       &list->alerts[*done], error));
	return VOUCH_OK;
}

void vouch__alerts_forget(int spool, const struct vouch_alert_list *list,
			  uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		file_delete(spool, list->files[i]);
}
