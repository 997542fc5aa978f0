/* SPDX-License-Identifier: GPL-2.0-or-later */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <cmocka.h>

#include "common/crc32c.h"

static void the_standard_check_value(void **state)
{
	(void)state;
	assert_int_equal(vouch__crc32c(0, "123456789", 9), 0xe3069283);
	assert_int_equal(vouch__crc32c(0, "", 0), 0);
}

static void parts_give_the_same_as_the_whole(void **state)
{
	uint32_t crc = 0;
	size_t i;

	(void)state;
	for (i = 0; i < 9; i++)
		crc = vouch__crc32c(crc, "123456789" + i, 1);
	assert_int_equal(crc, 0xe3069283);
}

/* This processor may never use the table. The file is not included earlier,
 * because objdump gives the first function the name of this file. */
#include "common/crc32c.c"

static void the_table_agrees_for_every_byte(void **state)
{
	(void)state;
	assert_int_equal(~by_table(~0u, (const unsigned char *)"123456789", 9),
			 0xe3069283);
	for (int value = 0; value < 256; value++) {
		const unsigned char byte = (unsigned char)value;

		assert_int_equal(~by_table(~0u, &byte, 1),
				 vouch__crc32c(0, &byte, 1));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_standard_check_value),
		cmocka_unit_test(parts_give_the_same_as_the_whole),
		cmocka_unit_test(the_table_agrees_for_every_byte),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
