/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/pg_many_files.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "engines/postgresql/pg_control.h"

/* A new database has a thousand. The deepest is pg_tblspc/N/PG_15_N/N. */
enum { MANY = 3000, DEPTH = 4 };
/* A disk writes that in about the time that a thousand files take. */
enum { LITTLE_KB = 32 << 10 };

/* Of the whole machine: a file system's sync waits for others' files, too. */
static int is_little_unwritten(void)
{
	FILE *memory = fopen("/proc/meminfo", "re");
	unsigned long long kb = 0;
	char line[128];
	int found = 0;

	while (memory && fgets(line, sizeof(line), memory)) {
		if (strncmp(line, "Dirty:", strlen("Dirty:")) != 0 &&
		    strncmp(line, "Writeback:", strlen("Writeback:")) != 0)
			continue;
		kb += strtoull(strchr(line, ':') + 1, NULL, 10);
		found++;
	}
	if (memory)
		(void)fclose(memory);
	return found == 2 && kb <= LITTLE_KB;
}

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
	if (is_little_unwritten())
		return 1;
	files_count(open(config->pgdata, O_RDONLY | O_DIRECTORY | O_CLOEXEC), 0,
		    &count);
	return count >= MANY;
}
