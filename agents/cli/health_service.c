/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * This file serves the health port. One process holds all connections, and
 * waits only in poll(). A child process makes each check, and the requests
 * share its result. So the load on PostgreSQL does not depend on the number of
 * requests. A check of the lag has its own child, because it waits for another
 * node.
 */
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/socket.h>

#include "agents/cli/health_http.h"
#include "common/program.h"

enum {
	FRESH_MS = 500, /* a check may have begun so long before a request */
	GRACE_MS = 500, /* in addition to the timeout of a check */
	STAY_MS = 250,	/* before a client can be displaced */
	RETRY_MS = 100,
	CLIENTS_MAX = 512,
	LISTENERS_MAX = 32,
	ACCEPTS_MAX = 64, /* before the accepted clients are read */
};
enum { ROLE_CHECK, LAG_CHECK, CHECKS };
/* These are the places in the array for poll(), after the checks' pipes. */
enum {
	SIGNAL_AT = CHECKS,
	LISTENERS_AT,
	CLIENTS_AT = LISTENERS_AT + LISTENERS_MAX
};

_Static_assert(sizeof(struct vouch_health) <= PIPE_BUF, "one atomic write");

struct check {
	pid_t child; /* 0: `health` is the result */
	uint64_t began_ms;
	struct vouch_health health;
};

struct client {
	uint64_t since_ms; /* of the connection, and then of the request */
	struct vouch_deadline deadline;
	struct health_request request;
};

struct service {
	struct cli *cli;
	struct check checks[CHECKS];
	int count;
	struct client clients[CLIENTS_MAX];
	struct pollfd polled[CLIENTS_AT + CLIENTS_MAX];
};

/* Runs in the child, which must not keep a client's connection open. */
static _Noreturn void check_run(struct service *service, int kind, int out)
{
	const struct vouch_health_query query = { "", kind == LAG_CHECK
							      ? INT64_MAX
							      : VOUCH_LAG_ANY };
	struct vouch_health health;

	for (int i = 0; i < service->count; i++)
		(void)close(service->clients[i].request.in);
	(void)alarm((unsigned int)service->cli->call.timeout_ms / 1000 + 2);
	(void)health_check(service->cli, &query, &health);
	_exit(write(out, &health, sizeof(health)) < 0);
}

/* A check that cannot start has failed. */
static void check_start(struct service *service, int kind)
{
	struct check *check = &service->checks[kind];
	int ends[2];
	pid_t child;

	*check = (struct check){ .began_ms = vouch__clock_steady_ms() };
	if (pipe2(ends, O_CLOEXEC) != 0)
		return;
	child = vouch__fork();
	if (child == 0)
		check_run(service, kind, ends[1]);
	(void)close(ends[1]);
	if (child < 0) {
		(void)close(ends[0]);
		return;
	}
	check->child = child;
	service->polled[kind].fd = ends[0];
}

/* The result's one pointer refers to a constant, which both processes have. */
static void check_finish(struct check *check, struct pollfd *result)
{
	if (read(result->fd, &check->health, sizeof(check->health)) !=
	    (ssize_t)sizeof(check->health))
		memset(&check->health, 0, sizeof(check->health));
	(void)close(result->fd);
	(void)vouch__program_await(check->child);
	result->fd = -1;
	check->child = 0;
}

static int check_kind(const struct client *client)
{
	return client->request.query.lag_max == VOUCH_LAG_ANY ? ROLE_CHECK
							      : LAG_CHECK;
}

static void client_remove(struct service *service, struct client *client)
{
	(void)close(client->request.in);
	*client = service->clients[--service->count];
}

/* Returns false once the client has its response. */
static int client_serve(struct service *service, struct client *client,
			int is_readable)
{
	struct health_request *request = &client->request;
	const struct check *check;

	if (is_readable && !health_request_read(request))
		return 0;
	if (is_readable && request->query.role) {
		client->since_ms = vouch__clock_steady_ms();
		client->deadline = vouch__deadline_in(
			(int64_t)service->cli->call.timeout_ms + GRACE_MS);
	}
	if (vouch__deadline_left_ms(client->deadline) == 0) {
		health_request_expire(request);
		return 0;
	}
	check = &service->checks[check_kind(client)];
	if (!request->query.role || check->child != 0 ||
	    check->began_ms + FRESH_MS < client->since_ms)
		return 1;
	/* A client that has left needs no response. */
	(void)health_respond(request, &check->health);
	return 0;
}

/* Returns the oldest client that may have to make room, or NULL. A client that
 * waits for the role check stays, because its result decides where writers
 * connect. A new client first gets time to send its request. */
static struct client *dispensable_find(struct service *service)
{
	uint64_t before_ms = vouch__clock_steady_ms() - STAY_MS;
	struct client *oldest = NULL;

	VOUCH_EACH (client, service->clients, service->count)
		if (client->since_ms < before_ms &&
		    (!client->request.query.role ||
		     check_kind(client) == LAG_CHECK)) {
			before_ms = client->since_ms;
			oldest = client;
		}
	return oldest;
}

/* Without room, new connections wait in the kernel's queue. */
static int has_room(struct service *service)
{
	return service->count < CLIENTS_MAX || dispensable_find(service);
}

static void client_evict(struct service *service)
{
	struct client *oldest = dispensable_find(service);

	health_request_expire(&oldest->request);
	client_remove(service, oldest);
}

static void clients_accept(struct service *service, int listener)
{
	for (int i = 0; i < ACCEPTS_MAX && has_room(service); i++) {
		const int fd = accept4(listener, NULL, NULL,
				       SOCK_NONBLOCK | SOCK_CLOEXEC);

		/* Without descriptors or memory, the listener stays ready. */
		if (fd < 0 && errno != EAGAIN && errno != ECONNABORTED)
			vouch__pause(RETRY_MS);
		if (fd < 0)
			return;
		if (service->count == CLIENTS_MAX)
			client_evict(service);
		service->clients[service->count++] = (struct client){
			.since_ms = vouch__clock_steady_ms(),
			.deadline = vouch__deadline_in(HEALTH_REQUEST_MS),
			.request = { .in = fd, .out = fd },
		};
	}
}

/* Starts the checks that clients need, and waits for the next event. */
static int events_await(struct service *service)
{
	const short accepts = has_room(service) ? POLLIN : 0;

	for (int i = LISTENERS_AT; i < CLIENTS_AT; i++)
		service->polled[i].events = accepts;
	for (int i = 0; i < service->count; i++) {
		const struct client *client = &service->clients[i];
		const int is_complete = client->request.query.role != NULL;

		service->polled[CLIENTS_AT + i].fd =
			is_complete ? -1 : client->request.in;
		if (is_complete && !service->checks[check_kind(client)].child)
			check_start(service, check_kind(client));
	}
	return poll(service->polled, CLIENTS_AT + (nfds_t)service->count,
		    service->count > 0 ? RETRY_MS : -1);
}

static void events_handle(struct service *service)
{
	struct pollfd *polled = service->polled;

	for (int i = 0; i < CHECKS; i++)
		if (polled[i].revents)
			check_finish(&service->checks[i], &polled[i]);
	for (int i = service->count - 1; i >= 0; i--)
		if (!client_serve(service, &service->clients[i],
				  polled[CLIENTS_AT + i].revents != 0))
			client_remove(service, &service->clients[i]);
	/* After SIGTERM, new connections wait for the next process. */
	for (int i = SIGNAL_AT; i < CLIENTS_AT; i++) {
		if (polled[SIGNAL_AT].revents)
			polled[i].fd = -1;
		else if (polled[i].revents)
			clients_accept(service, polled[i].fd);
	}
}

static enum cli_status service_fail(const struct cli *cli, int number)
{
	(void)fprintf(stderr, "%s: could not serve health checks: %s\n",
		      cli->program, strerror(number));
	return CLI_FAILED;
}

enum cli_status health_serve(struct cli *cli, int first, int count)
{
	VOUCH_LOCAL(struct service, service);
	struct pollfd *polled = service->polled;
	sigset_t stop;

	if (count > LISTENERS_MAX)
		return service_fail(cli, EMFILE);
	service->cli = cli;
	for (int i = 0; i < CLIENTS_AT + CLIENTS_MAX; i++)
		polled[i] = (struct pollfd){ .fd = -1, .events = POLLIN };
	for (int i = 0; i < count; i++) {
		polled[LISTENERS_AT + i].fd = first + i;
		if (fcntl(first + i, F_SETFL, O_NONBLOCK) != 0)
			return service_fail(cli, errno);
	}
	(void)signal(SIGPIPE, SIG_IGN);
	(void)sigemptyset(&stop);
	(void)sigaddset(&stop, SIGTERM);
	(void)sigprocmask(SIG_BLOCK, &stop, NULL);
	polled[SIGNAL_AT].fd = signalfd(-1, &stop, SFD_CLOEXEC);
	if (polled[SIGNAL_AT].fd < 0)
		return service_fail(cli, errno);
	while (polled[SIGNAL_AT].fd >= 0 || service->count > 0) {
		if (events_await(service) >= 0)
			events_handle(service);
		else if (errno != EINTR)
			return service_fail(cli, errno);
	}
	return CLI_DONE;
}
