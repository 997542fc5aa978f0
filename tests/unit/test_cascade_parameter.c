/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-S1: the parameter cascade is unambiguous, or is refused and changes
 * nothing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "common/config.h"

static struct vouch_config config = {
	.member_count = 3,
	.members = { { .name = "n1" }, { .name = "n2" }, { .name = "n3" } }
};

static int is_taken(const char *value)
{
	struct vouch_error error = { 0 };

	return vouch__cascade_parse(value, config.cascade,
				    sizeof(config.cascade), &error) == VOUCH_OK;
}

static void a_member_has_its_upstream(void **state)
{
	(void)state;
	assert_true(is_taken(" N3:n2  n1:gone "));
	assert_ptr_equal(vouch__config_upstream(&config, "n3"),
			 &config.members[1]);
	assert_null(vouch__config_upstream(&config, "n2"));
	assert_null(vouch__config_upstream(&config, "n1"));
	assert_true(is_taken(""));
	assert_null(vouch__config_upstream(&config, "n3"));
}

static void rings_chains_and_typos_are_refused(void **state)
{
	static const char *const wrong[] = {
		"n3",	       "n3:",	      ":n2",
		"n3=n2",       "n3:n2,n1:n2", "n3:n3",
		"n3:n2 n2:n3", "n3:n2 n2:n1", "n3:n2 n3:n1"
	};

	(void)state;
	assert_true(is_taken("n1:n2"));
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		assert_false(is_taken(wrong[i]));
	assert_string_equal(config.cascade, "n1:n2");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_member_has_its_upstream),
		cmocka_unit_test(rings_chains_and_typos_are_refused),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
