/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/pg_many_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "engines/postgresql/pg_control.h"

/* A new database has a thousand. The deepest is pg_tblspc/N/PG_15_N/N. */
enum { MANY = 3000, DEPTH = 4 };

/* Counts on, and stops at MANY. It closes the directory. */
static void files_count(int directory, int depth, int *count)
{
	DIR *list = directory >= 0 ? fdopendir(directory) : NULL;
	const struct dirent *entry;

	if (!list && directory >= 0)
		(void)close(directory);
	while (list && *count < MANY && (entry = readdir(list)) != NULL) {
		if (entry->d_name[0] == '.')
			continue;
		++*count;
		if (entry->d_type != DT_REG && depth < DEPTH)
			files_count(openat(directory, entry->d_name,
					   O_RDONLY | O_DIRECTORY | O_CLOEXEC),
				    depth + 1, count);
	}
	if (list)
		(void)closedir(list);
}

int vouch__pg_syncs_file_systems(const struct vouch_config *config)
{
	struct vouch_pg_control control;
	struct vouch_error ignored = { 0 };
	struct utsname kernel;
	int count = 0;

	if (vouch__pg_control_read(config, &control, &ignored) != VOUCH_OK ||
	    control.state == VOUCH_PG_SHUT_DOWN ||
	    control.state == VOUCH_PG_SHUT_DOWN_IN_RECOVERY ||
	    uname(&kernel) != 0 || strverscmp(kernel.release, "5.8") < 0)
		return 0;
	files_count(open(config->pgdata, O_RDONLY | O_DIRECTORY | O_CLOEXEC), 0,
		    &count);
	return count >= MANY;
}
