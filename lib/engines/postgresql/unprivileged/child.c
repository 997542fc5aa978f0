/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file runs a call in a child that has dropped root for good.
 *
 * A child gets its first call through the fork, and later calls through a
 * socket. Between vouch__questions_begin() and vouch__questions_end(), the pool
 * keeps one child for each server, and that child keeps its connection while it
 * is in use.
 */
#include "engines/postgresql/unprivileged/child.h"

#include <fcntl.h>
#include <poll.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#include "common/libraries/libraries.h"
#include "common/log_line.h"
#include "common/privilege.h"
#include "common/program.h"
#include "engines/engine.h"
#include "engines/postgresql/client/client.h"

/* A function keeps its own deadline, and may then save its work. */
enum { GRACE_MS = 60000, EXIT_MS = 1000, REPEAT_MS = 20 };
/* DROP DATABASE waits five seconds for the other sessions to end. */
enum { IDLE_MS = 2000 };
enum { LINK = STDERR_FILENO + 1 };
#define HEADER(object) ((struct iovec){ &(object), sizeof(object) })
static const struct iovec receiving;

struct vouch_child {
	pid_t parent, process;
	uid_t uid;
	int link; /* -1 once the child is lost */
};

/* This child has the thread's open sessions, such as a promotion's claim. */
static _Thread_local struct vouch_child *holder;
static _Thread_local int sessions;

/* A sender passes its header too, so that the receiver wakes up only once. */
static int arguments_transfer(const struct vouch_child_call *call, int link,
			      struct iovec header, int has_inputs,
			      struct vouch_deadline deadline)
{
	struct iovec parts[VOUCH_CALL_ARGUMENTS + 1] = { header };
	size_t count = 1;

	VOUCH_EACH (one, call->arguments, VOUCH_CALL_ARGUMENTS)
		if (one->pointer && (has_inputs || one->is_output))
			parts[count++] =
				(struct iovec){ one->pointer, one->size };
	return vouch__link_transfer(link, header.iov_base ? POLLOUT : POLLIN,
				    parts, count, deadline);
}

static int call_run(const struct vouch_child_call *call, FILE *stream)
{
	void *pointers[VOUCH_CALL_ARGUMENTS];

	for (int i = 0; i < VOUCH_CALL_ARGUMENTS; i++)
		pointers[i] = call->arguments[i].pointer;
	call->run(pointers, stream);
	return !stream || fflush(stream) == 0;
}

/* --- in the child --- */

static void first_report(const char *text)
{
	(void)vouch__parent_request(VOUCH_CHILD_REPORT, 0, text, NULL);
}

static void second_report(const char *text)
{
	(void)vouch__parent_request(VOUCH_CHILD_REPORT, 1, text, NULL);
}

static int call_answer(const struct vouch_child_call *call)
{
	struct vouch_child_request done = { .kind = VOUCH_CHILD_RETURN };

	for (int i = 0; i < 2; i++) {
		vouch_tell **report =
			call->arguments[VOUCH_CALL_REPORT + i].pointer;

		if (report && *report)
			*report = i == 0 ? first_report : second_report;
	}
	return call_run(call, call->stream) &&
	       arguments_transfer(call, LINK, HEADER(done), 0,
				  vouch__deadline_in(GRACE_MS));
}

/* Receives and answers one more call. A member within the configuration stays
 * there, because its place is its index. */
static int call_serve(void)
{
	const struct vouch_deadline never = vouch__deadline_in(INT_MAX);
	struct vouch_child_call call;
	struct vouch_child_argument *const list = call.arguments;
	VOUCH_OWNED_TEXT(memory) = NULL;
	size_t size = 0, member_at;

	if (poll(&(struct pollfd){ LINK, POLLIN, 0 }, 1, IDLE_MS) == 0)
		vouch__pg_kept_close(NULL);
	if (!vouch__link_transfer(LINK, POLLIN, &HEADER(call), 1, never))
		return 0;
	member_at = (uintptr_t)list[VOUCH_CALL_MEMBER].pointer -
		    (uintptr_t)list[VOUCH_CALL_CONFIG].pointer;
	for (int i = 0; i < VOUCH_CALL_ARGUMENTS; i++)
		size += list[i].size + sizeof(max_align_t);
	if ((memory = malloc(size)) == NULL)
		return 0;
	for (size_t i = 0, at = 0; i < VOUCH_CALL_ARGUMENTS; i++) {
		list[i].pointer = list[i].pointer ? memory + at : NULL;
		at += (list[i].size | (sizeof(max_align_t) - 1)) + 1;
	}
	if (member_at < list[VOUCH_CALL_CONFIG].size)
		list[VOUCH_CALL_MEMBER].pointer =
			(char *)list[VOUCH_CALL_CONFIG].pointer + member_at;
	return arguments_transfer(&call, LINK, receiving, 1, never) &&
	       call_answer(&call);
}

/* The child keeps no terminal, and no descriptor but its link and its stream.
 * The lowered thread already has the user's groups. */
static _Noreturn void child_main(struct vouch_child_call *call, int link)
{
	const struct vouch_config *config =
		call->arguments[VOUCH_CALL_CONFIG].pointer;
	const int kept[] = { open("/dev/null", O_RDWR), link,
			     call->stream ? fileno(call->stream) : link };
	int high[VOUCH_COUNT(kept)];

	holder = NULL;
	vouch__signals_reset();
	for (size_t i = 0; i < VOUCH_COUNT(kept); i++)
		high[i] = fcntl(kept[i], F_DUPFD, LINK + 2);
	for (int fd = 0; fd <= LINK + 1; fd++)
		if ((fd < LINK ? dup2(high[0], fd)
			       : dup3(high[fd - LINK + 1], fd, O_CLOEXEC)) < 0)
			_exit(1);
	closefrom(LINK + 2);
	vouch__parent_link_set(LINK);
	if ((call->stream && !(call->stream = fdopen(LINK + 1, "w"))) ||
	    setsid() < 0 || vouch__privilege_lower(config, NULL) != VOUCH_OK ||
	    setresgid(config->gid, config->gid, config->gid) != 0 ||
	    setresuid(config->uid, config->uid, config->uid) != 0 ||
	    prctl(PR_SET_NAME, "vouch-engine") != 0)
		_exit(1);
	vouch__fork_rebind();
	if (!call->run || call_answer(call))
		while (call_serve())
			;
	while (vouch__questions_pool())
		vouch__questions_end(vouch__engine_of(config));
	_exit(0);
}

/* --- in the parent --- */

static struct vouch_child *child_start(struct vouch_child_call *call, uid_t uid)
{
	struct vouch_child *child = malloc(sizeof(*child));
	int ends[2];

	if (call->has_stream && call->stream) /* that of a lost child */
		(void)fclose(call->stream);
	if (call->has_stream)
		call->stream = fdopen(memfd_create("result", MFD_CLOEXEC), "r");
	if (!child || (call->has_stream && !call->stream) ||
	    socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) {
		free(child);
		return NULL;
	}
	*child = (struct vouch_child){ getpid(), 0, uid, ends[0] };
	if ((child->process = vouch__fork()) == 0)
		child_main(call, ends[1]);
	(void)close(ends[1]);
	if (child->process > 0)
		return child;
	(void)close(ends[0]);
	free(child);
	return NULL;
}

/* Another fork may have the socket too, so close() alone would not end it. */
int vouch__child_dismiss(const struct vouch_child *child)
{
	if (!child || child->link < 0 || child->parent != getpid())
		return 0;
	(void)shutdown(child->link, SHUT_RDWR);
	return 1;
}

static void child_stop(struct vouch_child *child, int patience_ms)
{
	if (!vouch__child_dismiss(child))
		return;
	(void)close(child->link);
	(void)vouch__program_end(child->process,
				 vouch__deadline_in(patience_ms));
	child->link = -1;
}

void vouch__child_end(struct vouch_child *child)
{
	child_stop(child, EXIT_MS);
	free(child);
}

void vouch__child_sessions_add(int count)
{
	if ((sessions += count) > 0)
		return;
	vouch__child_end(holder);
	holder = NULL;
}

/* Returns false if that child has exited, and so has not begun the call. */
static int call_send(struct vouch_child *child, struct vouch_child_call *call)
{
	const struct vouch_deadline soon = vouch__deadline_in(GRACE_MS);

	return child->parent == getpid() && child->link >= 0 &&
	       arguments_transfer(call, child->link, HEADER(*call), 1, soon);
}

static int call_await(struct vouch_child *child, struct vouch_child_call *call)
{
	const struct vouch_deadline end = vouch__deadline_in(
		(int64_t)vouch__deadline_left_ms(call->deadline) + GRACE_MS);
	struct vouch_child_request request;
	int is_alive = 1;

	while (is_alive && vouch__link_transfer(child->link, POLLIN,
						&HEADER(request), 1, end)) {
		struct iovec reply[2] = { 0 };
		size_t size;
		void *bytes;

		if (request.kind == VOUCH_CHILD_RETURN)
			return arguments_transfer(call, child->link, receiving,
						  0, end);
		request.text[sizeof(request.text) - 1] = '\0';
		vouch__request_serve(call, &request, &reply[1]);
		bytes = reply[1].iov_base;
		size = reply[1].iov_len;
		reply[0] = (struct iovec){ &size, sizeof(size) };
		is_alive = vouch__link_transfer(child->link, POLLOUT, reply, 2,
						end);
		free(bytes);
	}
	return 0;
}

static int call_fail(struct vouch_child *child)
{
	child_stop(child, 0);
	return 0;
}

/* Any child can serve any server. Its own is only quicker. */
static _Atomic(struct vouch_child *) *
place_of(const struct vouch_config *config, const struct vouch_member *member)
{
	member = member ? vouch__config_member(config, member->name) : NULL;
	return vouch__pool_child(member ? (size_t)(member - config->members) + 1
					: 0);
}

static int is_needed(const struct vouch_config *config)
{
	return config && config->uid != 0 &&
	       vouch__privilege_was_root(NULL) == VOUCH_OK;
}

static int call_try(struct vouch_child_call *call)
{
	const struct vouch_config *config =
		call->arguments[VOUCH_CALL_CONFIG].pointer;
	const struct vouch_member *member =
		call->is_local ? NULL
			       : call->arguments[VOUCH_CALL_MEMBER].pointer;
	const int needs_fork = call->needs_fork || call->has_stream;
	_Atomic(struct vouch_child *) *place;
	struct vouch_child *child;
	int is_done;

	if (holder && !needs_fork && (call->has_session || !member) &&
	    call_send(holder, call))
		return call_await(holder, call) || call_fail(holder);
	/* No new child may continue a session that was lost (P6-A1). */
	if (holder && call->has_session)
		return call_fail(holder);
	if (!is_needed(config))
		return call_run(call, NULL);
	if (geteuid() == 0) /* this process will need them too */
		(void)vouch__groups_fetch(config);
	place = needs_fork ? NULL : place_of(config, member);
	child = place ? atomic_exchange(place, NULL) : NULL;
	if (!child || child->uid != config->uid || !call_send(child, call)) {
		vouch__child_end(child);
		child = child_start(call, config->uid);
	}
	if (!child && !call->stream && config->may_drop_root &&
	    vouch__privilege_drop(config, NULL) == VOUCH_OK)
		return call_run(call, NULL);
	is_done = (child && call_await(child, call)) || call_fail(child);
	if (call->has_session && sessions > 0)
		holder = child;
	else
		vouch__child_end(place ? atomic_exchange(place, child) : child);
	return is_done;
}

static int call_abandon(const struct vouch_child_call *call)
{
	if (call->required) {
		vouch__log(LOG_ERR, "%s", call->required);
		(void)fprintf(stderr, "vouch: %s\n", call->required);
		abort();
	}
	VOUCH_EACH (one, call->arguments, VOUCH_CALL_ARGUMENTS)
		if (one->pointer && one->is_output)
			memset(one->pointer, 0, one->size);
	return 0;
}

int vouch__child_run(struct vouch_child_call *call)
{
	for (int lost = 0; !call_try(call); lost++) {
		if (lost >= call->repeats ||
		    vouch__deadline_left_ms(call->deadline) <= 0)
			return call_abandon(call);
		vouch__pause(REPEAT_MS << (lost < 5 ? lost : 5));
	}
	return 1;
}

/* The child drops root while its parent goes on. */
void vouch__child_prepare(const struct vouch_config *config,
			  const struct vouch_member *member)
{
	struct vouch_child_call call = { 0 };
	_Atomic(struct vouch_child *) *place = place_of(config, member);

	if (!place || *place || !is_needed(config))
		return;
	/* All children then have libpq. A query reports a failure. */
	(void)vouch__library_function(VOUCH_LIBPQ, "PQfinish", NULL);
	call.arguments[VOUCH_CALL_CONFIG].pointer = (void *)(uintptr_t)config;
	vouch__child_end(
		atomic_exchange(place, child_start(&call, config->uid)));
}
