/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S3: the disk that a database waits for is named, and no other one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "common/file_system.h"

static char known[] = "/tmp/vouch-fstab-XXXXXX";
static char mounted[] = "/tmp/vouch-mounts-XXXXXX";

static void table_write(char *path, const char *text)
{
	int fd = mkstemp(path);

	assert_true(fd >= 0);
	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
	assert_int_equal(close(fd), 0);
}

static int tables_make(void **state)
{
	(void)state;
	table_write(known, "# disks\nUUID=1 / ext4 defaults 0 1\n"
			   "UUID=2 /srv/data ext4 defaults 0 2\n"
			   "UUID=3 /srv/my\\040log xfs defaults 0 2\n"
			   "UUID=4 /srv/there/ xfs defaults 0 2\n"
			   "UUID=5 /srv/slash/ xfs defaults 0 2\n");
	table_write(mounted, "/dev/vda / ext4 rw 0 0\n"
			     "/dev/vdd /srv/there xfs rw 0 0\n");
	return 0;
}

static int tables_remove(void **state)
{
	(void)state;
	return unlink(known) + unlink(mounted);
}

static void a_disk_that_is_not_mounted_is_found(void **state)
{
	char where[VOUCH_PATH_SIZE];

	(void)state;
	assert_true(vouch__mount_missing("/srv/data/15/main", known, mounted,
					 where));
	assert_string_equal(where, "/srv/data");
	assert_true(vouch__mount_missing("/srv/my log", known, mounted, where));
	assert_string_equal(where, "/srv/my log");
	assert_true(vouch__mount_missing("/srv/slash", known, mounted, where));
}

static void nothing_else_is_mounted(void **state)
{
	char where[VOUCH_PATH_SIZE];

	(void)state;
	assert_false(
		vouch__mount_missing("/srv/there/15", known, mounted, where));
	assert_false(vouch__mount_missing("/srv/data2", known, mounted, where));
	assert_false(vouch__mount_missing("/var/lib", known, mounted, where));
	assert_false(
		vouch__mount_missing("/srv/data", "/nowhere", mounted, where));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_disk_that_is_not_mounted_is_found),
		cmocka_unit_test(nothing_else_is_mounted),
	};

	return cmocka_run_group_tests(tests, tables_make, tables_remove);
}
