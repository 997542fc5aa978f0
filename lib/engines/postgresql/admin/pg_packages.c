/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file checks the installed version of PostgreSQL, and knows how each
 * distribution installs another one. */
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/server.h"

/* RHEL 8, RHEL 9, the PGDG and SUSE all offer ADVISED_MAJOR. */
enum { ASK_MS = 20000, ADVISED_MAJOR = 16 };

int vouch__pg_programs_major(const struct vouch_config *config,
			     const char *bindir)
{
	char program[PATH_MAX], line[VOUCH_PATH_SIZE];
	const char *const argv[] = { program, "--version", NULL };
	int major;

	if (!VOUCH_FITS(program, "%s/postgres", bindir) ||
	    vouch__pg_tool_ask(config, argv, vouch__deadline_in(ASK_MS), line,
			       VOUCH_IGNORED) != VOUCH_OK ||
	    sscanf(line, "postgres (PostgreSQL) %3d", &major) != 1)
		return 0;
	return major;
}

void vouch__pg_install_command(const char *bindir, int major,
			       char command[VOUCH_TEXT_SIZE])
{
	int installed;

	if (strcmp(bindir, "/usr/bin") == 0)
		(void)snprintf(command, VOUCH_TEXT_SIZE,
			       "dnf module switch-to postgresql:%d/server",
			       major);
	/* SUSE has pg_config, which an upgrade needs, in server-devel. */
	else if (sscanf(bindir, "/usr/lib/postgresql%3d", &installed) == 1)
		(void)snprintf(command, VOUCH_TEXT_SIZE,
			       "zypper install "
			       "postgresql%d-{server,contrib,server-devel}",
			       major);
	else if (strstr(bindir, "/usr/pgsql-") ||
		 access("/usr/bin/apt-get", X_OK) != 0)
		(void)snprintf(command, VOUCH_TEXT_SIZE,
			       "%s install postgresql%d-{server,contrib}",
			       access("/usr/bin/zypper", X_OK) == 0 ? "zypper"
								    : "dnf",
			       major);
	else
		(void)snprintf(command, VOUCH_TEXT_SIZE,
			       "apt-get install postgresql-%d", major);
}

enum vouch_error_code
vouch__pg_programs_check(const struct vouch_config *config,
			 struct vouch_error *error)
{
	const int major = vouch__pg_programs_major(config, config->bindir);
	char command[VOUCH_TEXT_SIZE];

	/* Other checks report a missing program, and an unknown data directory.
	 */
	if (major == 0 || vouch__pg_major_find(major))
		return VOUCH_OK;
	if (major > ADVISED_MAJOR)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"%s has PostgreSQL %d. Install a release of vouch that "
			"supports this version",
			config->bindir, major);
	vouch__pg_install_command(config->bindir, ADVISED_MAJOR, command);
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"%s has PostgreSQL %d, but vouch needs version 14 or later. "
		"%sTo "
		"install a supported version, run on each node: %s",
		config->bindir, major,
		vouch__pg_file_exists(config, "PG_VERSION")
			? "Back up and stop the existing database first, and "
			  "convert it with pg_upgrade afterwards. "
			: "",
		command);
}

enum vouch_error_code
vouch__pg_module_require(const struct vouch_config *config,
			 struct vouch_error *error)
{
	struct vouch_error why = { 0 };

	if (vouch__engine_of(config)->module_check(
		    config, vouch__deadline_in(ASK_MS), &why) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_STATE,
		"the server module is unusable on %s: %s. Install a build of "
		"vouch for this PostgreSQL version, or set server_module=off",
		config->node, why.text);
}
