/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What an earlier release left in a cluster's configuration opens whole. The file was
 * written by that release (tests/cluster/stored_records). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <cmocka.h>
#include <libxml/parser.h>

#include "cluster/pacemaker/records/cib_records.h"

static const char *release;
static xmlDoc *document;
static struct vouch_error error;

static int load(void **state)
{
	const char *top = getenv("TOP_SRCDIR");
	char path[4096];

	(void)state;
	(void)snprintf(path, sizeof(path), "%s/tests/stored/%s/cib.xml",
		       top ? top : "../..", release);
	document = xmlReadFile(path, NULL, 0);
	return document ? 0 : -1;
}

static int unload(void **state)
{
	(void)state;
	xmlFreeDoc(document);
	return 0;
}

static void all_its_grants(void **state)
{
	static struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	uint32_t count = VOUCH_GRANTS_MAX, i;

	(void)state;
	assert_int_equal(vouch__cib_grants_read(xmlDocGetRootElement(document),
						"pgsql", grants, &count, &error),
			 VOUCH_OK);
	assert_true(count >= 2);
	for (i = 0; i < count; i++) {
		assert_int_equal(grants[i].outcome, VOUCH_GRANT_DONE);
		assert_int_equal(grants[i].k, 1);
		assert_int_equal(grants[i].member_count, 2);
	}
	assert_string_equal(grants[count - 1].holder, "n1");
	assert_string_equal(grants[count - 2].holder, "n2");
}

static void its_seal(void **state)
{
	struct vouch_cluster_seal seal;

	(void)state;
	assert_int_equal(vouch__cib_seal_read(xmlDocGetRootElement(document),
					      "pgsql", &seal, &error),
			 VOUCH_OK);
	assert_string_equal(seal.node, "n2");
	assert_int_equal(seal.unbroken, VOUCH_YES);
}

static void its_word(void **state)
{
	static const char members[][VOUCH_NAME_SIZE] = { "n1", "n2", "n3" };
	static struct vouch_word_list list;

	(void)state;
	assert_int_equal(vouch__cib_words_read(xmlDocGetRootElement(document),
					       "pgsql", members, 3, &list, &error),
			 VOUCH_OK);
	assert_int_equal(list.count, 1);
	assert_int_equal(list.words[0].condition, VOUCH_PRESENT);
	assert_string_equal(list.words[0].node, "n3");
	assert_string_equal(list.words[0].reason, "the window of Sunday");
}

static void its_configuration_is_whole(void **state)
{
	struct vouch_generation generation;

	(void)state;
	vouch__cib_generation_read(xmlDocGetRootElement(document), "pgsql",
				   &generation);
	assert_true(generation.now > 0);
	assert_int_equal(generation.doubted, 0);
	assert_int_equal(generation.absent, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_its_grants),
		cmocka_unit_test(its_seal),
		cmocka_unit_test(its_word),
		cmocka_unit_test(its_configuration_is_whole),
	};
	static const char *const releases[] = { "efbc0c6", "319d6056",
						"697dbcb4" };
	int failed = 0;

	for (size_t i = 0; i < VOUCH_COUNT(releases); i++) {
		release = releases[i];
		failed += cmocka_run_group_tests_name(release, tests, load,
						      unload);
	}
	return failed;
}
