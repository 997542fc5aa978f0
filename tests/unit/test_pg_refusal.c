/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-A1, P6-F3: a server that starts, and one that lets the member in no more,
 * are distinguished from one that is not there. */
#include <arpa/inet.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "engines/postgresql/client/credentials.h"

/* Answers each connection as a server does that refuses it for `state`. */
static void refuse_all(int listener, const char *state, const char *said)
{
	char packet[1024], answer[256] = "E";
	size_t size = 5;
	const char *const fields[] = { "SFATAL", "VFATAL", "", said };

	for (size_t i = 0; i < sizeof(fields) / sizeof(fields[0]); i++)
		size += (size_t)snprintf(answer + size, sizeof(answer) - size,
					 "%s%s", i == 2 ? "C" : fields[i],
					 i == 2 ? state : "") +
			1;
	size++; /* the end of the fields */
	*(uint32_t *)(void *)packet = htonl((uint32_t)(size - 1));
	memcpy(answer + 1, packet, 4);
	for (;;) {
		int fd = accept(listener, NULL, NULL);
		ssize_t length;

		/* A request for TLS is eight bytes, and "N" means that there is
		 * none. */
		while ((length = read(fd, packet, sizeof(packet))) == 8)
			(void)!write(fd, "N", 1);
		if (length > 0)
			(void)!write(fd, answer, size);
		(void)close(fd);
	}
}

static const char *words = "Mno";

static enum vouch_server_refusal refusal_for(const char *state)
{
	static const struct vouch_config config = { .repl_user = "vouch",
						    .database = "postgres" };
	struct sockaddr_in address = { .sin_family = AF_INET };
	struct vouch_member member = { .name = "n2", .host = "127.0.0.1" };
	socklen_t size = sizeof(address);
	enum vouch_server_refusal refusal;
	pid_t server;
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	assert_int_equal(bind(fd, (struct sockaddr *)&address, size), 0);
	assert_int_equal(getsockname(fd, (struct sockaddr *)&address, &size),
			 0);
	member.port = ntohs(address.sin_port);
	if (state)
		assert_int_equal(listen(fd, 8), 0);
	server = fork();
	if (server == 0 && state)
		refuse_all(fd, state, words);
	if (server == 0)
		_exit(0);
	refusal = vouch__pg_refusal_observe(&config, &member,
					    vouch__deadline_in(10000));
	(void)kill(server, SIGKILL);
	assert_int_equal(waitpid(server, NULL, 0), server);
	assert_int_equal(close(fd), 0);
	return refusal;
}

static void a_server_that_starts_is_waited_for(void **state)
{
	(void)state;
	assert_int_equal(refusal_for("57P03"), VOUCH_REFUSAL_STARTING);
}

/* The node has diverged, and responds only after a rejoin. */
static void a_standby_that_refuses_reads_does_not_start(void **state)
{
	(void)state;
	words = "MHot standby mode is disabled.";
	assert_int_equal(refusal_for("57P03"), VOUCH_REFUSAL_NONE);
	words = "Mno";
}

static void a_server_that_lets_nobody_in_is_there(void **state)
{
	(void)state;
	assert_int_equal(refusal_for("28P01"), VOUCH_REFUSAL_ENTRY);
	assert_int_equal(refusal_for("28000"), VOUCH_REFUSAL_ENTRY);
	assert_int_equal(refusal_for("53300"), VOUCH_REFUSAL_ENTRY);
}

/* One that shuts down is gone in a moment. */
static void no_other_server_is_taken_for_one(void **state)
{
	(void)state;
	assert_int_equal(refusal_for("57P01"), VOUCH_REFUSAL_NONE);
	assert_int_equal(refusal_for(NULL), VOUCH_REFUSAL_NONE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_server_that_starts_is_waited_for),
		cmocka_unit_test(a_standby_that_refuses_reads_does_not_start),
		cmocka_unit_test(a_server_that_lets_nobody_in_is_there),
		cmocka_unit_test(no_other_server_is_taken_for_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
