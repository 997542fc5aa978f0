/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-O2: a server that does not answer is reported as a timeout, also by the
 * later queries on that connection. */
#include <arpa/inet.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "engines/postgresql/client/client.h"

/* Accepts one session, and answers none of its queries. */
static void silent_serve(int listener)
{
	/* AuthenticationOk and ReadyForQuery. */
	static const char ready[] = "R\0\0\0\10\0\0\0\0Z\0\0\0\5I";
	const int fd = accept(listener, NULL, NULL);
	char packet[1024];

	if (read(fd, packet, sizeof(packet)) > 0)
		(void)!write(fd, ready, sizeof(ready) - 1);
	while (read(fd, packet, sizeof(packet)) > 0)
		;
	_exit(0);
}

static PGconn *silent_connect(pid_t *server)
{
	struct sockaddr_in address = { .sin_family = AF_INET };
	socklen_t size = sizeof(address);
	const int fd = socket(AF_INET, SOCK_STREAM, 0);
	char port[8];
	const char *const keys[] = { "hostaddr", "port", "sslmode",
				     "gssencmode", NULL };
	const char *const values[] = { "127.0.0.1", port, "disable", "disable",
				       NULL };

	address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	assert_int_equal(bind(fd, (struct sockaddr *)&address, size), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&address, &size),
			 0);
	assert_int_equal(listen(fd, 1), 0);
	*server = fork();
	if (*server == 0)
		silent_serve(fd);
	assert_int_equal(close(fd), 0);
	VOUCH_PRINT(port, "%u", ntohs(address.sin_port));
	return PQconnectdbParams(keys, values, 0);
}

static void each_query_after_a_timeout_reports_a_timeout(void **state)
{
	pid_t server;
	PGconn *connection = silent_connect(&server);
	struct vouch_error first = { 0 }, query = { 0 }, copy = { 0 };

	(void)state;
	assert_int_equal(PQstatus(connection), CONNECTION_OK);
	assert_int_equal(vouch__pg_command(connection, "SELECT 1",
					   vouch__deadline_in(10), &first),
			 VOUCH_E_TIMEOUT);
	assert_int_equal(vouch__pg_command(connection, "SELECT 2",
					   vouch__deadline_in(10), &query),
			 VOUCH_E_TIMEOUT);
	assert_string_equal(query.text, first.text);
	assert_int_equal(vouch__pg_copy_begin(connection, "START_REPLICATION",
					      vouch__deadline_in(10), NULL,
					      &copy),
			 VOUCH_E_TIMEOUT);
	assert_string_equal(copy.text, first.text);
	PQfinish(connection);
	assert_int_equal(waitpid(server, NULL, 0), server);
}

static void a_missing_connection_is_no_timeout(void **state)
{
	struct vouch_error error = { 0 };

	(void)state;
	assert_int_equal(vouch__pg_command(NULL, "SELECT 1",
					   vouch__deadline_in(10), &error),
			 VOUCH_E_ENGINE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_query_after_a_timeout_reports_a_timeout),
		cmocka_unit_test(a_missing_connection_is_no_timeout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
