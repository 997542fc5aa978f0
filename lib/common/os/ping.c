/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "common/os/ping.h"

#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include "common/program.h"

enum { CONNECT_MS = 1000, PROGRAM_MS = 3000 };

/* The program has the privilege to send ICMP, which the caller has given up. */
static enum vouch_error_code echo_request(const char *host,
					  struct vouch_error *error)
{
	const char *const argv[] = { "/bin/ping", "-nc1", "-W1", host, NULL };
	const struct vouch_program program = { .argv = argv };
	pid_t child;
	const int failure = vouch__program_start(&program, &child);

	if (failure != 0)
		return vouch__error_set(error, VOUCH_E_IO,
					"could not run %s: %s", argv[0],
					strerror(failure));
	if (vouch__program_end(child, vouch__deadline_in(PROGRAM_MS)) != 0)
		return vouch__error_set(error, VOUCH_E_TIMEOUT,
					"%s does not respond to ping", host);
	return VOUCH_OK;
}

/* Returns 0 or an errno. */
static int connection_try(const struct addrinfo *address)
{
	VOUCH_OWNED_FD(fd) =
		socket(address->ai_family,
		       SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct pollfd watched = { .fd = fd, .events = POLLOUT };
	int failure = 0;
	socklen_t size = sizeof(failure);

	if (fd < 0)
		return errno;
	if (connect(fd, address->ai_addr, address->ai_addrlen) != 0)
		failure = errno;
	if (failure == EINPROGRESS &&
	    (poll(&watched, 1, CONNECT_MS) != 1 ||
	     getsockopt(fd, SOL_SOCKET, SO_ERROR, &failure, &size) != 0))
		failure = ETIMEDOUT;
	return failure;
}

static enum vouch_error_code port_request(const char *host, const char *port,
					  struct vouch_error *error)
{
	const struct addrinfo wanted = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *found;
	int failure = getaddrinfo(host, port, &wanted, &found);

	if (failure != 0)
		return vouch__error_set(error, VOUCH_E_IO, "%s:%s: %s", host,
					port, gai_strerror(failure));
	failure = connection_try(found);
	freeaddrinfo(found);
	if (failure != 0 && failure != ECONNREFUSED)
		return vouch__error_set(error, VOUCH_E_IO, "%s:%s: %s", host,
					port, strerror(failure));
	return VOUCH_OK;
}

enum vouch_error_code vouch__ping(const char *addresses,
				  struct vouch_error *error)
{
	char list[VOUCH_TEXT_SIZE], *rest;
	enum vouch_error_code code = VOUCH_E_ARGUMENT;

	VOUCH_TRY(VOUCH_BUILD(list, error, "%s", addresses));
	for (char *host = strtok_r(list, " ", &rest); host && code != VOUCH_OK;
	     host = strtok_r(NULL, " ", &rest)) {
		char *colon = strchr(host, ':');

		/* An IPv6 address has several colons. */
		if (colon && !strchr(colon + 1, ':')) {
			*colon = '\0';
			code = port_request(host, colon + 1, error);
		} else {
			code = echo_request(host, error);
		}
	}
	return code;
}

enum vouch_answer vouch__addresses_add(const char *host, int as_source,
				       char list[VOUCH_IPS_SIZE])
{
	const struct addrinfo wanted = { .ai_socktype = SOCK_DGRAM };
	enum vouch_answer has_loopback = VOUCH_NO;
	struct addrinfo *found;

	if (getaddrinfo(host, "5432", &wanted, &found) != 0)
		return VOUCH_UNKNOWN;
	for (struct addrinfo *at = found; at; at = at->ai_next) {
		int fd = socket(at->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
		char ip[VOUCH_HOST_SIZE] = "";

		/* With UDP, connect() selects a route, and sends nothing. */
		if (!as_source ||
		    (connect(fd, at->ai_addr, at->ai_addrlen) == 0 &&
		     getsockname(fd, at->ai_addr, &at->ai_addrlen) == 0))
			(void)getnameinfo(at->ai_addr, at->ai_addrlen, ip,
					  sizeof(ip), NULL, 0, NI_NUMERICHOST);
		(void)close(fd);
		if (vouch__starts_with(ip, "127.") || strcmp(ip, "::1") == 0)
			has_loopback = VOUCH_YES;
		else if (ip[0] && !strchr(ip, '%') &&
			 !vouch__list_has(list, ",", ip) &&
			 strlen(list) + sizeof(ip) < VOUCH_IPS_SIZE)
			vouch__append(list, VOUCH_IPS_SIZE, ",", "%s", ip);
	}
	freeaddrinfo(found);
	return has_loopback;
}
