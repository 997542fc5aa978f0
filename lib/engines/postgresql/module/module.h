/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This header declares how the engine loads and controls the server module.
 * module/README.md describes the other side. Only the command line loads the
 * module, so no backup and no other start of the data directory needs it.
 */
#ifndef VOUCH_ENGINES_POSTGRESQL_MODULE_MODULE_H
#define VOUCH_ENGINES_POSTGRESQL_MODULE_MODULE_H

#include "engines/engine.h"
#include "engines/postgresql/client/handles.h"

/* PostgreSQL only publishes these two settings. Each start that requests the
 * module has the first, which is the random part of all its standby names. A
 * standby thus has its name before a live change lists that name. The second
 * explains why a start has left the module out. */
#define VOUCH_PG_NAME_SUFFIX "vouch.name_suffix"
#define VOUCH_PG_LOAD_ERROR "vouch.load_error"
/* Only a server that the guard starts has this setting. */
#define VOUCH_PG_GUARD "vouch.guard"
/* PostgreSQL and the dynamic linker name this file if they cannot load it. */
#define VOUCH_PG_MODULE_FILE "vouch.so"
/* This setting is on the command line exactly if the module is. */
#define VOUCH_PG_MEMBER_ROLE "vouch.member_role"

/* clang-format off */
/* In a query: the module's entry in shared_preload_libraries, a test for such a
 * row of pg_settings, and the administrator's part of the list. */
#define VOUCH_PG_MODULE_ENTRY "',?\"/[^\"]*/vouch[.]so\"$'"
#define VOUCH_PG_LISTS_MODULE                                                  \
	"(name = 'shared_preload_libraries' AND source = 'command line'"       \
	" AND setting ~ " VOUCH_PG_MODULE_ENTRY ")"
#define VOUCH_PG_WITHOUT_MODULE(list)                                          \
	"regexp_replace(" list ", " VOUCH_PG_MODULE_ENTRY ", '')"
/* PostgreSQL's pending_restart is wrong for that row. This replaces it. */
#define VOUCH_PG_LIBRARIES_ARE_PENDING                                         \
	VOUCH_PG_WITHOUT_MODULE("setting") " <> coalesce((SELECT l.setting"    \
	" FROM pg_file_settings l WHERE lower(l.name) ="                       \
	" 'shared_preload_libraries' ORDER BY l.seqno DESC LIMIT 1), '')"

/* In a query: the two columns for vouch__pg_module_parse(). */
#define VOUCH_PG_MODULE_COLUMNS                                                \
	"current_setting('vouch.state', true),"                                \
	" CASE WHEN current_setting('" VOUCH_PG_NAME_SUFFIX "', true) <> ''"   \
	" THEN coalesce(current_setting('" VOUCH_PG_LOAD_ERROR "', true),"     \
	" 'PostgreSQL has ignored shared_preload_libraries') END"
/* clang-format on */

/* The values of the column vouch.epoch.server_module. */
#define VOUCH_PG_EPOCH_ACTIVE "active"
#define VOUCH_PG_EPOCH_FORCING "active, all writers wait"
#define VOUCH_PG_EPOCH_DEGRADED "degraded"

/* --- pg_module_load.c --- */

struct vouch_pg_settings;

/* This needs no data directory. It checks that the server's program can link
 * the module, but only a start runs the module's self-test. VOUCH_E_NOT_FOUND
 * and VOUCH_E_STATE show a fault of the module, and other errors do not. */
VOUCH_PG_IMPLEMENTS(module_check) vouch__pg_module_check;
/* Adds the module to the settings of a start, or else the reason why it is
 * not installed. Any other cause is an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_module_add(const struct vouch_config *config, int holds_reads,
		     struct vouch_deadline deadline,
		     struct vouch_pg_settings *settings,
		     struct vouch_error *error);
/* Replaces the module in those settings with the reason. Returns false if they
 * did not have the module. */
int vouch__pg_module_omit(struct vouch_pg_settings *settings, const char *why);

/* --- pg_module.c --- */

enum { VOUCH_PG_NAMES_SIZE = VOUCH_NODES_MAX * (VOUCH_NAME_SIZE + 4) + 32 };

struct vouch_pg_module {
	struct vouch_module_state state;
	char standby_names[VOUCH_PG_NAMES_SIZE]; /* of the current contract */
};

/* Pure. A null column is an empty text. An invalid report leaves UNKNOWN. */
void vouch__pg_module_parse(const char *report, const char *load_error,
			    struct vouch_pg_module *module);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__pg_module_query(PGconn *connection, struct vouch_deadline deadline,
		       struct vouch_pg_module *module,
		       struct vouch_error *error);
/* `member` NULL is the local server. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__pg_module_read(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_pg_module *module,
	struct vouch_error *error);
enum vouch_error_code vouch__pg_module_observe(
	const struct vouch_config *config, const struct vouch_member *member,
	struct vouch_deadline deadline, struct vouch_module_state *state,
	struct vouch_error *error);
VOUCH_PG_IMPLEMENTS(contract_apply) vouch__pg_contract_apply;
VOUCH_PG_IMPLEMENTS(reads_release) vouch__pg_reads_release;

/* Returns a transaction ID below which this primary hides no commit, or 0. */
uint64_t vouch__pg_visible_xid(const struct vouch_config *config,
			       struct vouch_deadline deadline);

#endif
