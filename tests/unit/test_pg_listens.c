/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-A1: a server may run although it is reported as powered off. It is
 * recognized by accepting the connection, not by how soon it responds. */
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cmocka.h>

#include "engines/postgresql/client/credentials.h"

/* Takes `room` + 1 connections, and its program none of them. */
static int busy_server(struct vouch_member *member, int room)
{
	struct sockaddr_in address = { .sin_family = AF_INET };
	socklen_t size = sizeof(address);
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	assert_true(fd >= 0);
	assert_int_equal(bind(fd, (struct sockaddr *)&address, size), 0);
	assert_int_equal(listen(fd, room), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&address, &size),
			 0);
	memset(member, 0, sizeof(*member));
	(void)snprintf(member->host, sizeof(member->host), "127.0.0.1");
	member->port = ntohs(address.sin_port);
	return fd;
}

static int listens(const struct vouch_member *member, int taken_ms,
		   int answered_ms)
{
	static struct vouch_config config = { .repl_user = "vouch",
					      .database = "postgres" };

	return vouch__pg_listens(&config, member, vouch__deadline_in(taken_ms),
				 vouch__deadline_in(answered_ms));
}

static void a_busy_server_is_there(void **state)
{
	struct vouch_member member;
	int fd = busy_server(&member, 4);

	(void)state;
	assert_int_equal(listens(&member, 100, 300), 1);
	/* Nor does it matter how long this program was held up. */
	assert_int_equal(listens(&member, 0, 300), 1);
	assert_int_equal(close(fd), 0);
}

/* Neither a machine without power nor a full listen queue responds. */
static void what_takes_no_connection_is_not_there(void **state)
{
	struct sockaddr_in address = { .sin_family = AF_INET };
	struct vouch_member member;
	int fd = busy_server(&member, 0);
	int first = socket(AF_INET, SOCK_STREAM, 0);

	(void)state;
	address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	address.sin_port = htons(member.port);
	assert_int_equal(
		connect(first, (struct sockaddr *)&address, sizeof(address)),
		0);
	assert_int_equal(listens(&member, 200, 5000), 0);
	assert_int_equal(close(first), 0);
	assert_int_equal(close(fd), 0);
}

/* The probe must run, because it reports why the name cannot be resolved. */
static void what_has_no_address_is_asked(void **state)
{
	const struct vouch_member member = { .host = "no such host",
					     .port = 5432 };

	(void)state;
	assert_int_equal(listens(&member, 5000, 5000), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_busy_server_is_there),
		cmocka_unit_test(what_takes_no_connection_is_not_there),
		cmocka_unit_test(what_has_no_address_is_asked),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
