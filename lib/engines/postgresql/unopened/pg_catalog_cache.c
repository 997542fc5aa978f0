/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file caches the copy of the shared catalogs among PostgreSQL's temporary
 * files. Each start of the server removes those, and no backup includes them.
 * The cache is only a shortcut, so no error is reported.
 */
#include <fcntl.h>
#include <sys/stat.h>
#include <sys/uio.h>

#include "common/crc32c.h"
#include "engines/postgresql/unopened/catalogs.h"
#include "engines/postgresql/unopened/unopened.h"

/* A release that changes the structures must change this name. */
#define CACHE VOUCH_PG_TEMPORARY "/pgsql_tmp.vouch-catalogs-1"

enum { PARTS = 4, COUNT_MAX = 1 << 16 };

/* Returns the size of the file. */
static ssize_t parts_list(struct vouch_pg_catalogs *copy, uint32_t *checksum,
			  struct iovec parts[PARTS])
{
	const size_t pages = copy->head.page_count * sizeof(*copy->pages);
	const size_t writers = copy->head.writer_count * sizeof(*copy->writers);

	parts[0] = (struct iovec){ &copy->head, sizeof(copy->head) };
	parts[1] = (struct iovec){ copy->pages, pages };
	parts[2] = (struct iovec){ copy->writers, writers };
	parts[3] = (struct iovec){ checksum, sizeof(*checksum) };
	return (ssize_t)(sizeof(copy->head) + pages + writers +
			 sizeof(*checksum));
}

static uint32_t checksum_of(const struct iovec parts[PARTS])
{
	uint32_t checksum = 0;

	VOUCH_EACH (part, parts, PARTS - 1)
		if (part->iov_len > 0)
			checksum = vouch__crc32c(checksum, part->iov_base,
						 part->iov_len);
	return checksum;
}

static int cache_read(int fd, uint64_t run, struct vouch_pg_catalogs *copy)
{
	const ssize_t head = sizeof(copy->head);
	struct iovec parts[PARTS];
	uint32_t checksum = 0;
	ssize_t size;

	if (read(fd, &copy->head, sizeof(copy->head)) != head ||
	    copy->head.run != run || copy->head.page_count > COUNT_MAX ||
	    copy->head.writer_count > COUNT_MAX)
		return 0;
	copy->pages = calloc(copy->head.page_count + 1, sizeof(*copy->pages));
	copy->writers =
		calloc(copy->head.writer_count + 1, sizeof(*copy->writers));
	size = parts_list(copy, &checksum, parts);
	return copy->pages && copy->writers &&
	       readv(fd, parts + 1, PARTS - 1) == size - head &&
	       checksum_of(parts) == checksum;
}

int vouch__pg_catalogs_load(const struct vouch_config *config, uint64_t run,
			    struct vouch_pg_catalogs *copy)
{
	char path[VOUCH_PATH_SIZE + sizeof(CACHE)];
	const VOUCH_OWNED_FD(fd) =
		open(VOUCH_PG_JOIN(path, config->pgdata, "/" CACHE),
		     O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	int is_intact;

	memset(copy, 0, sizeof(*copy));
	is_intact = fd >= 0 && cache_read(fd, run, copy);
	if (!is_intact)
		vouch__pg_catalogs_release(copy);
	copy->head.run = run;
	return is_intact;
}

mode_t vouch__pg_temporary_prepare(const struct vouch_config *config)
{
	char path[VOUCH_PATH_SIZE + sizeof(CACHE)];
	struct stat pgdata;

	/* The server could not use a directory of another user. */
	if (stat(config->pgdata, &pgdata) != 0 || pgdata.st_uid != geteuid())
		return 0;
	VOUCH_PG_JOIN(path, config->pgdata, "/" VOUCH_PG_TEMPORARY);
	if (mkdir(path, 0700) == 0)
		(void)chmod(path, pgdata.st_mode & 0750);
	return pgdata.st_mode & 0640;
}

void vouch__pg_catalogs_save(const struct vouch_config *config,
			     const struct vouch_pg_catalogs *copy)
{
	char path[VOUCH_PATH_SIZE + sizeof(CACHE)], draft[sizeof(path) + 8];
	struct vouch_pg_catalogs listed = *copy;
	struct iovec parts[PARTS];
	const mode_t mode = vouch__pg_temporary_prepare(config);
	uint32_t checksum = 0;
	const ssize_t size = parts_list(&listed, &checksum, parts);
	VOUCH_OWNED_FD(fd) = -1;

	if (mode == 0)
		return;
	VOUCH_PG_JOIN(path, config->pgdata, "/" CACHE);
	/* With one name, killed writers leave at most one draft. The checksum
	 * rejects what two writers have mixed. */
	fd = open(VOUCH_PG_JOIN(draft, path, ".new"),
		  O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return;
	checksum = checksum_of(parts);
	if (fchmod(fd, mode) != 0 || writev(fd, parts, PARTS) != size ||
	    rename(draft, path) != 0)
		(void)unlink(draft);
}
