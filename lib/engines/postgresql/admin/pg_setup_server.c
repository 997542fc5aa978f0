/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file finds the servers of this machine, creates a database cluster,
 * and starts its server as an administrator would. */
#include <glob.h>
#include <libgen.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "common/config.h"
#include "common/file_system.h"
#include "common/program.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/client/client.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/server.h"

enum { ASK_MS = 20000, PATH_ROOM = VOUCH_PATH_SIZE + 64, DEFAULT_PORT = 5432 };
/* The lines of postmaster.pid. */
enum { PID_LINE = 0, DATA_LINE = 1, PORT_LINE = 3, SOCKET_LINE = 4, LINES = 5 };

static void server_add(struct vouch_pg_servers *servers,
		       const struct vouch_pg_server *server)
{
	VOUCH_EACH (known, servers->list, servers->count)
		if (vouch__path_is_same(known->pgdata, server->pgdata))
			return;
	if (servers->count < VOUCH_PG_SERVERS_MAX)
		servers->list[servers->count++] = *server;
}

/* `process` is /proc/PID. A postmaster works in its data directory, whose pid
 * file names it. */
static int running_read(const struct vouch_config *user, const char *process,
			struct vouch_pg_server *server)
{
	char path[PATH_ROOM], text[4 * VOUCH_PATH_SIZE],
		program[VOUCH_PATH_SIZE] = "";
	char *rest = text, *lines[LINES];
	struct stat seen;

	if (!VOUCH_FITS(path, "%s/cwd/postmaster.pid", process) ||
	    stat(process, &seen) != 0 || seen.st_uid != user->uid ||
	    vouch__short_read(path, text, sizeof(text)) == 0)
		return 0;
	for (int i = 0; i < LINES; i++)
		lines[i] = strsep(&rest, "\n");
	if (!VOUCH_FITS(path, "%s/exe", process) || !lines[SOCKET_LINE] ||
	    strcmp(lines[PID_LINE], strrchr(process, '/') + 1) != 0 ||
	    readlink(path, program, sizeof(program) - 1) <= 0 ||
	    !VOUCH_FITS(server->pgdata, "%s", lines[DATA_LINE]) ||
	    !VOUCH_FITS(server->socket_dir, "%s", lines[SOCKET_LINE]) ||
	    !VOUCH_FITS(server->bindir, "%s", dirname(program)))
		return 0;
	server->port = (uint16_t)strtoul(lines[PORT_LINE], NULL, 10);
	server->runs = 1;
	return 1;
}

/* PostgreSQL reads its own configuration. Empty: it cannot. */
static void setting_ask(const struct vouch_config *user,
			const struct vouch_pg_server *server, const char *name,
			char value[VOUCH_PATH_SIZE])
{
	char program[PATH_ROOM], place[PATH_ROOM];
	const char *const argv[] = { program, "-C", name, place, NULL };

	VOUCH_PG_JOIN(program, server->bindir, "/postgres");
	if (server->config_file[0] != '\0')
		VOUCH_PG_JOIN(place, "--config-file=", server->config_file);
	else
		VOUCH_PG_JOIN(place, "-D", server->pgdata);
	if (vouch__pg_tool_ask(user, argv, vouch__deadline_in(ASK_MS), value,
			       VOUCH_IGNORED) != VOUCH_OK)
		value[0] = '\0';
}

static int stopped_read(const struct vouch_config *user,
			struct vouch_pg_server *server)
{
	char path[PATH_ROOM], port[VOUCH_PATH_SIZE];

	if (server->pgdata[0] == '\0' ||
	    access(VOUCH_PG_JOIN(path, server->pgdata, "/PG_VERSION"), F_OK) !=
		    0)
		return 0;
	if (server->bindir[0] == '\0')
		vouch__bindir_find("", server->pgdata, server->bindir,
				   sizeof(server->bindir));
	setting_ask(user, server, "port", port);
	server->port = (uint16_t)strtoul(port, NULL, 10);
	if (server->port == 0)
		server->port = DEFAULT_PORT;
	setting_ask(user, server, "unix_socket_directories",
		    server->socket_dir);
	server->socket_dir[strcspn(server->socket_dir, ",")] = '\0';
	return 1;
}

static int debian_read(const struct vouch_config *user, const char *file,
		       struct vouch_pg_server *server)
{
	if (!VOUCH_FITS(server->config_file, "%s", file))
		return 0;
	VOUCH_PRINT(server->bindir, "/usr/lib/postgresql/%d/bin",
		    atoi(file + strlen(VOUCH_PG_DEBIAN)));
	setting_ask(user, server, "data_directory", server->pgdata);
	/* One whose configuration has a mistake is a database all the same. */
	if (server->pgdata[0] == '\0') {
		if (!VOUCH_FITS(server->pgdata, "/var/lib/postgresql/%s",
				file + strlen(VOUCH_PG_DEBIAN)))
			return 0;
		*strrchr(server->pgdata, '/') = '\0';
	}
	return stopped_read(user, server);
}

static int rpm_read(const struct vouch_config *user, const char *directory,
		    struct vouch_pg_server *server)
{
	return VOUCH_FITS(server->pgdata, "%s", directory) &&
	       stopped_read(user, server);
}

#define SUSE_SETTINGS "/etc/sysconfig/postgresql"

/* That file is a shell script, and its default value is "~postgres/data". Like
 * SUSE's service, this runs it as the database's user. */
static int suse_directory_read(const struct vouch_config *user,
			       const char *file, char pgdata[VOUCH_PATH_SIZE])
{
	const char *const argv[] = {
		"/bin/sh", "-c",
		"exec 2>&-; . \"$0\"; eval echo $POSTGRES_DATADIR", file, NULL
	};

	return vouch__pg_tool_ask(user, argv, vouch__deadline_in(ASK_MS),
				  pgdata, VOUCH_IGNORED) == VOUCH_OK &&
	       pgdata[0] == '/';
}

static int suse_read(const struct vouch_config *user, const char *file,
		     struct vouch_pg_server *server)
{
	return suse_directory_read(user, file, server->pgdata) &&
	       stopped_read(user, server);
}

static const struct {
	const char *pattern;
	int (*read)(const struct vouch_config *, const char *,
		    struct vouch_pg_server *);
} places[] = {
	{ "/proc/[0-9]*", running_read },
	{ VOUCH_PG_DEBIAN "*/*/postgresql.conf", debian_read },
	{ SUSE_SETTINGS, suse_read },
	{ "/var/lib/pgsql/data", rpm_read },   /* the distribution's */
	{ "/var/lib/pgsql/*/data", rpm_read }, /* the PGDG's */
};

void vouch__pg_servers_find(const struct vouch_config *user,
			    struct vouch_pg_servers *servers)
{
	struct vouch_pg_server named = { .port = 0 };

	servers->count = 0;
	for (size_t i = 0; i < VOUCH_COUNT(places); i++) {
		glob_t found;

		if (glob(places[i].pattern, 0, NULL, &found) != 0)
			continue;
		for (size_t at = 0; at < found.gl_pathc; at++) {
			struct vouch_pg_server server = { .port = 0 };

			if (places[i].read(user, found.gl_pathv[at], &server))
				server_add(servers, &server);
		}
		globfree(&found);
	}
	VOUCH_COPY(named.pgdata, user->pgdata);
	VOUCH_COPY(named.bindir, user->bindir);
	VOUCH_COPY(named.config_file, user->config_file);
	if (stopped_read(user, &named))
		server_add(servers, &named);
}

void vouch__pg_server_propose(const struct vouch_config *user,
			      struct vouch_pg_server *server)
{
	int major;

	memset(server, 0, sizeof(*server));
	server->port = DEFAULT_PORT;
	VOUCH_COPY(server->bindir, user->bindir);
	if (sscanf(user->bindir, "/usr/lib/postgresql/%3d/", &major) == 1) {
		VOUCH_PRINT(server->pgdata, "/var/lib/postgresql/%d/main",
			    major);
		VOUCH_PRINT(server->config_file,
			    VOUCH_PG_DEBIAN "%d/main/postgresql.conf", major);
	} else if (sscanf(user->bindir, "/usr/pgsql-%3d/", &major) == 1) {
		VOUCH_PRINT(server->pgdata, "/var/lib/pgsql/%d/data", major);
	} else if (!suse_directory_read(user, SUSE_SETTINGS, server->pgdata)) {
		VOUCH_COPY(server->pgdata, "/var/lib/pgsql/data");
	}
}

/* --- Creating and starting a server --- */

/* Makes a database, and starts its server as an administrator would. */

enum { PAUSE_MS = 100, SILENT_MS = 120000 };

#define INITDB_OPTIONS                                                         \
	"--data-checksums", "--auth-local=peer", "--auth-host=scram-sha-256"

enum vouch_error_code vouch__pg_create(const struct vouch_config *config,
				       int lock, struct vouch_error *error)
{
	const char *language = getenv("LANG");
	char initdb[PATH_ROOM], major[4], name[VOUCH_NAME_SIZE], port[8],
		locale[VOUCH_NAME_SIZE], said[300] = "";
	const char *const plain[] = { initdb, "-D", config->pgdata,
				      INITDB_OPTIONS, NULL };
	const char *const debian[] = { "/usr/bin/pg_createcluster",
				       major,
				       name,
				       "-d",
				       config->pgdata,
				       "-p",
				       port,
				       "--",
				       INITDB_OPTIONS,
				       NULL };
	const char *const environment[] = { "PATH=/usr/bin:/bin", locale,
					    NULL };
	struct vouch_program program = {
		.argv = plain,
		.environment = environment,
		.owner = config,
		/* It completes the directory, and holds the lock until then. */
		.input = lock,
		.remains = VOUCH_STAYS,
	};
	pid_t child;
	int failure;

	VOUCH_PG_JOIN(initdb, config->bindir, "/initdb");
	VOUCH_PRINT(port, "%u",
		    vouch__config_member(config, config->node)->port);
	VOUCH_TRY(VOUCH_BUILD(locale, error, "LANG=%s",
			      language && strchr(language, '.') ? language
								: "C.UTF-8"));
	if (sscanf(config->config_file, VOUCH_PG_DEBIAN "%3[0-9]/%63[^/]",
		   major, name) == 2)
		program.argv = debian;
	program.errors = memfd_create("errors", MFD_CLOEXEC);
	failure = vouch__program_start(&program, &child);
	if (failure != 0)
		VOUCH_PRINT(said, "%s", strerror(failure));
	else if ((failure = vouch__program_await(child)) != 0)
		/* Without its messages, the failure is reported all the same.
		 */
		(void)!pread(program.errors, said, sizeof(said) - 1, 0);
	(void)close(program.errors);
	return failure == 0 ? VOUCH_OK
			    : vouch__error_set(error, VOUCH_E_ENGINE,
					       "%s failed: %s", program.argv[0],
					       said);
}

static enum vouch_error_code server_run(const struct vouch_config *config,
					const char *const *argv, int log,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const off_t log_from = lseek(log, 0, SEEK_END);
	struct vouch_deadline silent =
		vouch__deadline_within(deadline, SILENT_MS);
	char state[VOUCH_PG_STATE_SIZE];
	PGconn *connection;
	pid_t child;
	enum vouch_error_code code;

	VOUCH_TRY(vouch__pg_spawn(config, (char *const *)argv, log, &child,
				  error));
	do {
		(void)vouch__wait(deadline, PAUSE_MS);
		if (waitpid(child, NULL, WNOHANG) != 0)
			return vouch__pg_start_failed(config, log, log_from,
						      error);
		code = vouch__pg_connect_local(config, deadline, &connection,
					       state, error);
		PQfinish(connection);
		/* A server that reports that it is starting may replay for a
		 * long time. */
		if (strcmp(state, "57P03") == 0)
			silent = vouch__deadline_within(deadline, SILENT_MS);
	} while (code == VOUCH_E_ENGINE && vouch__deadline_left_ms(silent) > 0);
	return code;
}

enum vouch_error_code vouch__pg_plain_start(const struct vouch_config *config,
					    const struct vouch_member *primary,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	char program[PATH_ROOM], directory[PATH_ROOM], file[PATH_ROOM],
		port[16];
	char source[VOUCH_PG_SOURCE_ROOM + 32] = "--primary_conninfo=",
					   slot[VOUCH_NAME_SIZE + 32] =
						   "--primary_slot_name=";
	const char *argv[20] = { program,   "-D", config->pgdata,
				 directory, port, "--hot_standby=on" };
	size_t count = 6;
	VOUCH_OWNED_FD(log) = -1;

	VOUCH_PG_JOIN(program, config->bindir, "/postgres");
	VOUCH_PG_JOIN(directory, "--data_directory=", config->pgdata);
	VOUCH_PG_JOIN(file, "--config_file=", config->config_file);
	VOUCH_PRINT(port, "--port=%u",
		    vouch__config_member(config, config->node)->port);
	if (config->config_file[0] != '\0')
		argv[count++] = file;
	if (primary) {
		VOUCH_TRY(vouch__pg_source_make(
			config, primary, source + strlen(source), error));
		vouch__pg_slot_name(config, config->node, slot + strlen(slot));
		argv[count++] = source;
		argv[count++] = slot;
		/* A recovery target that a restore left in the configuration
		 * would pause or promote this standby (P6-A3). */
		argv[count++] = "--recovery_target=";
		argv[count++] = "--recovery_target_lsn=";
		argv[count++] = "--recovery_target_name=";
		argv[count++] = "--recovery_target_time=";
		argv[count++] = "--recovery_target_xid=";
		argv[count++] = "--recovery_target_timeline=latest";
		VOUCH_TRY(vouch__pg_file_ensure(config, "standby.signal",
						error)); /* P6-A3 */
		VOUCH_TRY(vouch__pg_slot_reserve(config, primary, deadline,
						 NULL, error));
	}
	log = vouch__pg_log_open(VOUCH_PG_SYSTEM_LOGS, config, error);
	if (log < 0)
		return VOUCH_E_IO;
	return server_run(config, argv, log, deadline, error);
}

/* These lines override what the base backup has brought. A recovery target
 * would pause or promote this standby (P6-A3). */
static const char standby_lines[] =
	"hot_standby = on\nrecovery_target = ''\nrecovery_target_lsn = ''\n"
	"recovery_target_name = ''\nrecovery_target_time = ''\n"
	"recovery_target_xid = ''\nrecovery_target_timeline = latest\n";

#define STANDBY_LINES                                                          \
	"@(primary_@(conninfo|slot_name) = '*'|hot_standby = on|"              \
	"recovery_target?(_lsn|_name|_time|_xid) = ''|"                        \
	"recovery_target_timeline = latest)"

enum vouch_error_code
vouch__pg_upstream_write(const struct vouch_config *config,
			 const struct vouch_member *primary,
			 struct vouch_error *error)
{
	char source[VOUCH_PG_SOURCE_ROOM], quoted[2 * sizeof(source)] = "";
	char lines[sizeof(quoted) + PATH_ROOM], slot[VOUCH_NAME_SIZE];
	char path[PATH_ROOM], *to = quoted;

	VOUCH_TRY(vouch__pg_source_make(config, primary, source, error));
	for (const char *at = source; *at != '\0'; *to++ = *at++)
		if (*at == '\'' || *at == '\\')
			*to++ = *at;
	vouch__pg_slot_name(config, config->node, slot);
	VOUCH_TRY(VOUCH_BUILD(
		lines, error,
		"primary_conninfo = '%s'\nprimary_slot_name = '%s'\n%s", quoted,
		slot, standby_lines));
	VOUCH_PG_JOIN(path, config->pgdata, "/postgresql.auto.conf");
	return vouch__block_write(
		&(struct vouch_block){ path, lines, STANDBY_LINES, 0 }, error);
}

enum vouch_error_code
vouch__pg_upstream_remove(const struct vouch_config *config,
			  struct vouch_error *error)
{
	char path[PATH_ROOM];

	VOUCH_PG_JOIN(path, config->pgdata, "/postgresql.auto.conf");
	return vouch__block_remove(path, STANDBY_LINES, error);
}

enum vouch_error_code vouch__pg_plain_reload(const struct vouch_config *config,
					     struct vouch_deadline deadline,
					     struct vouch_error *error)
{
	VOUCH_PG_RESULT(result);

	return vouch__pg_run_once(config, "SELECT pg_reload_conf()", NULL, 0,
				  deadline, &result, error);
}

/* --- The server's certificate --- */

#define OPENSSL "/usr/bin/openssl"
/* OpenSSL skips the text before a certificate. */
#define MARK "Created by vouch. It needs no renewal.\n"

enum { OPENSSL_MS = 30000, PEM_SIZE = 8192 };

static int openssl_run(const struct vouch_config *config,
		       const char *const *argv, char output[PEM_SIZE])
{
	VOUCH_OWNED_FD(file) = memfd_create("openssl", MFD_CLOEXEC);
	const struct vouch_program program = {
		.argv = argv, .owner = config, .output = file, .has_session = 1
	};
	pid_t child;

	memset(output, 0, PEM_SIZE);
	return file >= 0 && vouch__program_start(&program, &child) == 0 &&
	       vouch__program_end(child, vouch__deadline_in(OPENSSL_MS)) == 0 &&
	       pread(file, output, PEM_SIZE - 1, 0) > 0;
}

static int path_beside(const char *file, const char *name, char path[PATH_MAX])
{
	return vouch__path_resolve(file, "..", path) &&
	       vouch__path_resolve(path, name, path);
}

int vouch__pg_certificate_is_there(const char *beside)
{
	char path[PATH_MAX];

	return path_beside(beside, VOUCH_PG_KEY, path) &&
	       access(path, F_OK) == 0 &&
	       path_beside(beside, VOUCH_PG_CERTIFICATE, path) &&
	       access(path, F_OK) == 0;
}

int vouch__pg_certificate_is_vouchs(const char *path)
{
	VOUCH_OWNED_TEXT(text) = vouch__whole_read(path);

	return text && vouch__starts_with(text, MARK);
}

/* A key on the curve P-256 makes the cheapest handshake that channel binding
 * supports. */
enum vouch_error_code
vouch__pg_certificate_make(const struct vouch_config *config,
			   const char *beside, struct vouch_error *error)
{
	char subject[VOUCH_NAME_SIZE + 8], pem[PEM_SIZE], *second;
	char text[sizeof(MARK) + PEM_SIZE], key[PATH_MAX], path[PATH_MAX];

	VOUCH_TRY(VOUCH_BUILD(subject, error, "/CN=%s", config->node));
	if (!path_beside(beside, VOUCH_PG_KEY, key) ||
	    !path_beside(beside, VOUCH_PG_CERTIFICATE, path) ||
	    !openssl_run(config,
			 VOUCH_LIST(OPENSSL, "req", "-x509", "-newkey", "ec",
				    "-pkeyopt", "ec_paramgen_curve:P-256",
				    "-nodes", "-days", "36500", "-subj",
				    subject, "-keyout", "-"),
			 pem) ||
	    !(second = strstr(pem, "-----BEGIN CERTIFICATE")))
		return vouch__error_set(
			error, VOUCH_E_ENGINE,
			"could not create a TLS certificate with " OPENSSL
			". Check that the package openssl is installed");
	VOUCH_TRY(VOUCH_BUILD(text, error, MARK "%s", second));
	*second = '\0';
	/* An interruption must not leave a certificate beside another's key. */
	(void)unlink(path);
	VOUCH_TRY(vouch__whole_write(&(struct vouch_whole_file){ .path = key,
								 .text = pem,
								 .mode = 0600 },
				     error));
	return vouch__whole_write(&(struct vouch_whole_file){ .path = path,
							      .text = text,
							      .mode = 0644 },
				  error);
}

int vouch__pg_certificate_is_usable(const struct vouch_config *config,
				    const char *certificate, const char *key)
{
	char path[PATH_MAX], of_certificate[PEM_SIZE], of_key[PEM_SIZE];
	struct stat seen;

	return vouch__path_resolve(config->pgdata, key, path) &&
	       stat(path, &seen) == 0 &&
	       (seen.st_uid == config->uid
			? (seen.st_mode & 077) == 0
			: seen.st_uid == 0 && (seen.st_mode & 037) == 0) &&
	       openssl_run(config,
			   VOUCH_LIST(OPENSSL, "pkey", "-pubout", "-passin",
				      "pass:", "-in", path),
			   of_key) &&
	       vouch__path_resolve(config->pgdata, certificate, path) &&
	       openssl_run(config,
			   VOUCH_LIST(OPENSSL, "x509", "-noout", "-pubkey",
				      "-in", path),
			   of_certificate) &&
	       strcmp(of_certificate, of_key) == 0;
}
