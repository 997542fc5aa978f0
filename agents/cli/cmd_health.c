/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file prints `vouch health` and `vouch metrics`. */
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "agents/cli/health_http.h"
#include "common/json.h"
#include "common/privilege.h"

static void health_print(const struct cli *cli,
			 const struct vouch_health *health)
{
	VOUCH_OWNED_JSON(json) = vouch__health_json(health);

	if (cli->json)
		(void)puts(json_object_to_json_string_ext(
			json, JSON_C_TO_STRING_PRETTY));
	else if (health->role)
		(void)printf("%s: %s\n", health->node,
			     health->reason[0] != '\0'
				     ? VOUCH_HARMLESS(health->reason)
				     : health->role);
}

static enum cli_status request_answer(struct cli *cli, int in, int out)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(HEALTH_REQUEST_MS);
	struct health_request request = { .in = in, .out = out };
	struct pollfd polled = { .fd = in, .events = POLLIN };
	struct vouch_health health;
	enum cli_status status;

	while (!request.query.role) {
		if (poll(&polled, 1, vouch__deadline_left_ms(deadline)) <= 0) {
			health_request_expire(&request);
			return CLI_USAGE;
		}
		if (!health_request_read(&request))
			return CLI_USAGE;
	}
	status = health_check(cli, &request.query, &health);
	return health_respond(&request, &health) || status != CLI_DONE
		       ? status
		       : CLI_FAILED;
}

/* Counts the sockets that systemd has passed; see sd_listen_fds(3). */
static int sockets_count(void)
{
	const char *pid = getenv("LISTEN_PID"), *count = getenv("LISTEN_FDS");

	return pid && count && strtol(pid, NULL, 10) == getpid()
		       ? (int)strtol(count, NULL, 10)
		       : 0;
}

/* A socket unit with Accept=yes passes a single connection. */
static enum cli_status http_answer(struct cli *cli)
{
	const int count = sockets_count();
	const int in = count > 0 ? STDERR_FILENO + 1 : STDIN_FILENO;
	int listens = 0;
	socklen_t size = sizeof(listens);

	if (getsockopt(in, SOL_SOCKET, SO_ACCEPTCONN, &listens, &size) == 0 &&
	    listens)
		return health_serve(cli, in, count > 0 ? count : 1);
	return request_answer(cli, in, count > 0 ? in : STDOUT_FILENO);
}

enum cli_status cmd_health(struct cli *cli, int argc, char **argv)
{
	struct vouch_health_query query = { "", VOUCH_LAG_ANY };
	struct vouch_health health;
	enum cli_status status;

	if (cli->http) {
		if (argc != 0 || cli->lag)
			return cli_misuse(
				"vouch: --http cannot be combined with a "
				"role or with --lag, because the HTTP "
				"request contains them\n");
		return http_answer(cli);
	}
	if (argc == 1)
		query.role = argv[0];
	if (argc > 1 || (argc == 1 && strcmp(query.role, "primary") != 0 &&
			 strcmp(query.role, "replica") != 0))
		return cli_misuse(
			"usage: vouch health [primary|replica] [--lag=10MB]\n");
	if (cli->lag && !health_size_parse(cli->lag, &query.lag_max))
		return cli_misuse("vouch: invalid value '%s' for --lag. "
				  "Valid units are kB, MB and GB; a "
				  "plain number means bytes.\n",
				  VOUCH_HARMLESS(cli->lag));
	status = health_check(cli, &query, &health);
	if (health.node[0] != '\0')
		health_print(cli, &health);
	return status;
}

struct textfile {
	const struct cli *cli;
	const struct look *snapshot;
};

static enum vouch_error_code unwritten(const char *path,
				       struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_IO,
				"could not write file %s: "
				"%s. Nothing was changed.",
				path, strerror(errno));
}

/* A reader sees the old file or the new one, and never a part. */
static enum vouch_error_code file_write(void *data, struct vouch_error *error)
{
	const struct textfile *file = data;
	const char *name = file->cli->textfile;
	enum vouch_error_code code;
	char path[VOUCH_PATH_SIZE];
	FILE *out;
	int fd;

	if (!VOUCH_FITS(path, "%s.XXXXXX", name)) {
		errno = ENAMETOOLONG;
		return unwritten(name, error);
	}
	fd = mkstemp(path);
	out = fd >= 0 ? fdopen(fd, "w") : NULL;
	if (!out) {
		code = unwritten(name, error);
		if (fd >= 0)
			(void)close(fd);
		return code;
	}
	vouch__metrics_write(file->snapshot, out);
	/* The exporter that reads it is another user. */
	if (ferror(out) || fflush(out) != 0 || fchmod(fd, 0644) != 0 ||
	    rename(path, name) != 0) {
		code = unwritten(name, error);
		(void)fclose(out);
		(void)unlink(path);
		return code;
	}
	return fclose(out) == 0 ? VOUCH_OK : unwritten(name, error);
}

enum cli_status cmd_metrics(struct cli *cli, int argc, char **argv)
{
	VOUCH_LOCAL(struct look, snapshot);
	struct textfile file = { cli, snapshot };
	struct vouch_error error = { 0 };

	(void)argv;
	if (argc != 0)
		return cli_misuse("vouch: metrics takes no arguments. To "
				  "write the metrics to a file, use "
				  "--textfile=FILE.\n");
	CLI_TRY(cli_configure(cli));
	if (vouch__metrics_take(&cli->call, snapshot, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
	if (!cli->textfile) {
		vouch__metrics_write(snapshot, stdout);
		return CLI_DONE;
	}
	/* The directory is the caller's, not the database user's. */
	if ((getuid() == 0 ? vouch__privilege_borrow(&cli->call.config,
						     file_write, &file, &error)
			   : file_write(&file, &error)) != VOUCH_OK)
		return cli_fail(cli, &error);
	return CLI_DONE;
}
