/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-A1, P6-F1: a node whose site may have been replaced is refused, also where
 * its disk does not show whether there is a second site. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>

#include <cmocka.h>

#include "records/sites/sites.h"
#include "storage/state_file.h"
#include "tests/crash/operations.h"
#include "tests/crash/trial_check.h"

static struct trial trial;
static int copy_errno; /* 0: the node has a copy of the record of the sites */

int __real_lstat(const char *path, struct stat *seen);
int __wrap_lstat(const char *path, struct stat *seen);
int __wrap_lstat(const char *path, struct stat *seen)
{
	const char *name = strrchr(path, '/');

	if (!name || strcmp(name, "/sites") != 0)
		return __real_lstat(path, seen);
	errno = copy_errno;
	return copy_errno ? -1 : 0;
}

static enum vouch_decision promoted(int number, int is_sure)
{
	struct vouch_error error = { 0 };
	struct json_object *copy = json_tokener_parse(
		"{\"site\":\"a\",\"other\":\"b\",\"members\":\"\"}");

	memset(&trial, 0, sizeof(trial));
	copy_errno = ENOENT;
	assert_true(
		trial_prepare(&trial, operation_named("promotion, permitted")));
	assert_int_equal(vouch__state_write(&trial.config, VOUCH_FILE_SITES,
					    copy, &error),
			 VOUCH_OK);
	json_object_put(copy);
	if (is_sure)
		assert_int_equal(vouch__site_make_sure(&trial.config, &error),
				 VOUCH_OK);
	copy_errno = number;
	return operation_promote(&trial.config, &error);
}

static void one_site_needs_no_confirmation(void **state)
{
	(void)state;
	assert_int_equal(promoted(ENOENT, 0), VOUCH_PERMITTED);
}

static void of_two_sites_only_a_sure_one_is_promoted(void **state)
{
	(void)state;
	assert_int_equal(promoted(0, 0), VOUCH_VETOED);
	assert_int_equal(promoted(0, 1), VOUCH_PERMITTED);
}

static void an_error_does_not_mean_one_site(void **state)
{
	(void)state;
	assert_int_equal(promoted(EIO, 0), VOUCH_VETOED);
	assert_int_equal(promoted(ENOMEM, 0), VOUCH_VETOED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_site_needs_no_confirmation),
		cmocka_unit_test(of_two_sites_only_a_sure_one_is_promoted),
		cmocka_unit_test(an_error_does_not_mean_one_site),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
