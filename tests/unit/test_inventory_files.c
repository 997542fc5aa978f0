/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The inventory finds the files that the configuration of a stopped server
 * names, and the links in its data directory. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/inventory/inventory.h"

static char root[] = "/tmp/vouch-files-XXXXXX";
static struct vouch_config config;
static struct vouch_inventory inventory;

/* clang-format off */
static const char tree[] =
	"mkdir -p etc/conf.d etc/empty.d etc/lists data/base/1 data/log bin lib\n"
	"touch lib/plpgsql.so lib/one.so 'etc/it'\\''s here.conf' etc/lists/inner\n"
	"touch bin/wrapped bin/out etc/conf.d/.hidden.conf etc/conf.d/a.bak\n"
	"touch data/vouch.conf etc/pg_ident.conf 'etc/lists/a b'\n"
	"chmod 755 bin/wrapped bin/out; chmod 750 data\n"
	"printf '%s\\r\\n' \"INCLUDE 'it''s here.conf' # note\" \\\n"
	" \"include_dir='conf.d'\" \"include_dir 'empty.d'\" \"#include 'no.conf'\" \\\n"
	" \"include_if_exists = 'absent.conf'\" \"include '../data/vouch.conf'\" \\\n"
	" \"ssl_key_file = 'first.key'\" 'ssl=on' 'logging_collector = on' \\\n"
	" \"shared_preload_libraries = 'one, \\\"\\$libdir/two\\\"'\" \\\n"
	" \"restore_command = 'A=b /no/first %f >$PWD/bin/out && nice $PWD/bin/wrapped /no/%f'\" \\\n"
	" \"archive_command = '/no/archiver %p'\" >etc/postgresql.conf\n"
	"printf \"include '../nested.conf'\" >etc/conf.d/a.conf\n"
	"printf '%s\\n' \"include 'postgresql.conf'\" \"ssl_crl_dir = 'crl'\" \\\n"
	" \"include 'a\\\\tb\\\\101\\\\'c'\" >etc/nested.conf\n"
	"mkdir data/crl; touch data/crl/1234abcd.r0 data/crl/.hidden\n"
	"chmod 604 etc/nested.conf\n"
	"echo \"ssl_key_file = 'last.key'\" >data/postgresql.auto.conf\n"
	"printf '%s\\n' 'host db,@lists/outer \\' ' @\"lists/a b\",\"@role\" ::1/128 md5 #@no' \\\n"
	" 'include more.conf' >etc/pg_hba.conf\n"
	"echo 'alice, @inner' >etc/lists/outer\n"
	"ln -s /wal data/pg_wal; ln -s ../../tmp data/base/pgsql_tmp\n";
/* clang-format on */

static int tree_make(void **state)
{
	char *script;
	int status;

	(void)state;
	if (!mkdtemp(root) ||
	    asprintf(&script, "set -e; cd %s\n%s", root, tree) < 0)
		return -1;
	status = system(script);
	free(script);
	sprintf(config.pgdata, "%s/data", root);
	sprintf(config.bindir, "%s/bin", root);
	sprintf(config.config_file, "%s/etc/postgresql.conf", root);
	return status || vouch__inventory_take_files(&config, &inventory,
						     NULL) != VOUCH_OK;
}

static int tree_remove(void **state)
{
	char command[sizeof(root) + 16];

	(void)state;
	vouch__inventory_free(&inventory);
	sprintf(command, "rm -r %s", root);
	return system(command);
}

static const struct vouch_item *file_of(const char *name)
{
	char path[PATH_MAX];

	assert_true(vouch__path_resolve(root, name, path));
	return vouch__inventory_find(&inventory, VOUCH_ITEM_FILE, path);
}

static void exactly_the_named_files_are_listed(void **state)
{
	static const char *const named[][2] = {
		{ "etc/postgresql.conf", "config_file" },
		{ "etc/it's here.conf", "include" },
		{ "etc/conf.d", "include_dir" },
		{ "etc/conf.d/a.conf", "include" },
		{ "etc/nested.conf", "include" },
		{ "etc/a\tbA'c", "include" },
		{ "data/crl", "ssl_crl_dir" },
		{ "data/crl/1234abcd.r0", "ssl_crl_file" },
		{ "etc/empty.d", "include_dir" },
		{ "etc/absent.conf", "include_if_exists" },
		{ "data/postgresql.auto.conf", "ALTER SYSTEM" },
		{ "etc/pg_hba.conf", "hba_file" },
		{ "etc/lists/outer", "@file" },
		{ "etc/lists/inner", "@file" },
		{ "etc/lists/a b", "@file" },
		{ "etc/more.conf", "include" },
		{ "etc/pg_ident.conf", "ident_file" },
		{ "data/server.crt", "ssl_cert_file" },
		{ "data/last.key", "ssl_key_file" },
		{ "data/log", "log_directory" },
		{ "lib/one.so", "shared_preload_libraries" },
		{ "lib/two.so", "shared_preload_libraries" },
		{ "/no/first", "restore_command" },
		{ "bin/wrapped", "restore_command" },
		{ "/no/archiver", "archive_command" VOUCH_NOT_IN_USE },
	};
	size_t count = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(named) / sizeof(named[0]); i++) {
		if (!file_of(named[i][0]))
			fail_msg("%s is not listed", named[i][0]);
		assert_string_equal(file_of(named[i][0])->detail, named[i][1]);
	}
	VOUCH_EACH_ITEM (item, &inventory, VOUCH_ITEM_FILE)
		count++;
	assert_int_equal(count, sizeof(named) / sizeof(named[0]));
}

static const char *value_of(enum vouch_item_kind kind, const char *name)
{
	const struct vouch_item *item =
		vouch__inventory_find(&inventory, kind, name);

	assert_non_null(item);
	return item->value;
}

static void modes_and_links_are_listed(void **state)
{
	(void)state;
	assert_non_null(strstr(file_of("etc/nested.conf")->value, " 0604"));
	assert_string_equal(file_of("lib/two.so")->value, VOUCH_MISSING);
	assert_non_null(strstr(value_of(VOUCH_ITEM_DIRECTORY, "."), " 0750"));
	assert_string_equal(value_of(VOUCH_ITEM_LINK, "pg_wal"), "/wal");
	assert_string_equal(value_of(VOUCH_ITEM_LINK, "base/pgsql_tmp"),
			    "../../tmp");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(exactly_the_named_files_are_listed),
		cmocka_unit_test(modes_and_links_are_listed),
	};

	return cmocka_run_group_tests(tests, tree_make, tree_remove);
}
