/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file reads one HTTP request, checks the node, and responds. */
#include "agents/cli/health_http.h"

#include "common/json.h"

static const char *phrase(int status)
{
	return status == 200   ? "OK"
	       : status == 400 ? "Bad Request"
	       : status == 404 ? "Not Found"
	       : status == 405 ? "Method Not Allowed"
			       : "Service Unavailable";
}

/* `body` is one line of JSON. A response always fits into a socket's buffer. */
static int response_write(const struct health_request *request, int status,
			  const char *body)
{
	const int is_head = vouch__starts_with(request->head, "HEAD ");

	return dprintf(request->out,
		       "HTTP/1.1 %d %s\r\nContent-Type: application/json\r\n"
		       "Content-Length: %zu\r\nConnection: close\r\n\r\n%s%s",
		       status, phrase(status), strlen(body) + 1,
		       is_head ? "" : body, is_head ? "" : "\n") > 0;
}

/* Always returns false. */
static int refuse(const struct health_request *request, int status,
		  const char *why)
{
	char body[VOUCH_TEXT_SIZE];

	VOUCH_PRINT(body, "{\"error\": \"%s\"}", why);
	/* A client that has left needs no response. */
	(void)response_write(request, status, body);
	return 0;
}

int health_size_parse(const char *text, int64_t *bytes)
{
	static const struct {
		const char *unit;
		int shift;
	} units[] = { { "", 0 },    { "B", 0 },	  { "kB", 10 },
		      { "MB", 20 }, { "GB", 30 }, { "TB", 40 } };
	char *end;
	long long value;

	errno = 0;
	value = strtoll(text, &end, 10);
	if (errno != 0 || text[0] < '0' || text[0] > '9')
		return 0;
	for (size_t i = 0; i < VOUCH_COUNT(units); i++) {
		if (strcmp(end, units[i].unit) != 0 ||
		    value > INT64_MAX >> units[i].shift)
			continue;
		*bytes = (int64_t)value << units[i].shift;
		return 1;
	}
	return 0;
}

/* Parses a target such as "/replica?lag=10MB". */
static int target_take(struct vouch_health_query *query, char *target)
{
	char *lag = strchr(target, '?');

	query->lag_max = VOUCH_LAG_ANY;
	if (lag) {
		*lag++ = '\0';
		if (!vouch__starts_with(lag, "lag=") ||
		    !health_size_parse(lag + 4, &query->lag_max))
			return 0;
	}
	if (target[0] == '/')
		query->role = vouch__health_role(target + 1);
	return query->role != NULL;
}

static const char invalid[] = "invalid HTTP request";

/* The whole head is read, so that the connection closes cleanly. */
int health_request_read(struct health_request *request)
{
	char *head = request->head, method[16], target[256], version[16];
	const ssize_t got = read(request->in, head + request->length,
				 HEALTH_HEAD_SIZE - 1 - request->length);

	if (got < 0 && errno == EAGAIN)
		return 1;
	if (got <= 0 || memchr(head + request->length, '\0', (size_t)got))
		return refuse(request, 400, invalid);
	request->length += (size_t)got;
	head[request->length] = '\0';
	if (!strstr(head, "\r\n\r\n") && !strstr(head, "\n\n"))
		return 1;
	if (sscanf(head, "%15[A-Z] %255[^ \r\n] HTTP/%15[0-9.]", method, target,
		   version) != 3)
		return refuse(request, 400, invalid);
	/* HAProxy asks with OPTIONS where nothing else is configured. */
	if (!vouch__is_one_of(method, VOUCH_LIST("GET", "HEAD", "OPTIONS")))
		return refuse(request, 405,
			      "only GET, HEAD and OPTIONS are supported");
	return target_take(&request->query, target) ||
	       refuse(request, 404,
		      "valid paths include /, /primary and /replica?lag=10MB");
}

void health_request_expire(const struct health_request *request)
{
	if (request->query.role)
		(void)refuse(request, 503, "the check did not finish in time");
	else
		(void)refuse(request, 400, invalid);
}

int health_respond(const struct health_request *request,
		   const struct vouch_health *health)
{
	VOUCH_OWNED_JSON(json) = NULL;

	if (health->node[0] == '\0')
		return refuse(request, 503,
			      "no configuration, or the check could not run");
	json = vouch__health_json(health);
	return response_write(
		request,
		vouch__health_meets(health, &request->query) ? 200 : 503,
		json_object_to_json_string(json));
}

enum cli_status health_check(struct cli *cli,
			     const struct vouch_health_query *query,
			     struct vouch_health *health)
{
	struct vouch_error error = { 0 };

	cli->call.stays_local = 1;
	memset(health, 0, sizeof(*health));
	CLI_TRY(cli_configure(cli));
	if (vouch__health(&cli->call, query, health, &error) != VOUCH_OK)
		return cli_fail(cli, &error);
	return health->is_healthy ? CLI_DONE : CLI_REFUSED;
}
