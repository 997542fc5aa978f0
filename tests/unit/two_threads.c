/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The program of test_threads: two threads check two databases at once, and
 * print one line for each round. With --servers, they stop, recover, monitor
 * and demote their servers instead. With --shared, both threads use one handle,
 * which is forbidden, and which ThreadSanitizer must report.
 */
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "vouch.h"

enum { ROUNDS = 8, GROUPS_MAX = 64 };

#ifdef __SANITIZE_THREAD__
/* Unlike the C library, ThreadSanitizer does not lock its allocator for a fork,
 * so a child could inherit a held lock. This lock is hidden from it, and so
 * orders none of the accesses that it checks. */
#define HIDDEN __attribute__((no_sanitize_thread))
static int is_allocating;
static _Thread_local int depth;

HIDDEN static void allocator_lock(void)
{
	if (depth++ == 0)
		while (__sync_lock_test_and_set(&is_allocating, 1))
			(void)sched_yield();
}

HIDDEN static void allocator_unlock(void)
{
	if (--depth == 0)
		__sync_lock_release(&is_allocating);
}

#define ALLOCATOR(name, parameters, ...)                                       \
	void *__interceptor_##name parameters;                                 \
	HIDDEN void *name parameters                                           \
	{                                                                      \
		void *memory;                                                  \
		allocator_lock();                                              \
		memory = __interceptor_##name(__VA_ARGS__);                    \
		allocator_unlock();                                            \
		return memory;                                                 \
	}
ALLOCATOR(malloc, (size_t size), size)
ALLOCATOR(calloc, (size_t count, size_t size), count, size)
ALLOCATOR(realloc, (void *old, size_t size), old, size)

void __interceptor_free(void *memory);
HIDDEN void free(void *memory)
{
	allocator_lock();
	__interceptor_free(memory);
	allocator_unlock();
}

__attribute__((constructor)) static void forks_guard(void)
{
	(void)pthread_atfork(allocator_lock, allocator_unlock,
			     allocator_unlock);
}
#endif

struct identity {
	uid_t uid;
	gid_t gid;
	gid_t groups[GROUPS_MAX];
	int count;
};

struct checker {
	pthread_t thread;
	struct vouch_database *database;
	int is_shared, runs_server;
};

static pthread_barrier_t together;
static atomic_int running = 2;
static struct identity first;

static void identity_read(struct identity *identity)
{
	memset(identity, 0, sizeof(*identity));
	identity->uid = geteuid();
	identity->gid = getegid();
	identity->count = getgroups(GROUPS_MAX, identity->groups);
}

static int has_first_identity(void)
{
	struct identity now;

	identity_read(&now);
	return memcmp(&now, &first, sizeof(now)) == 0;
}

static void round_run(struct vouch_database *database)
{
	struct vouch_error error = { VOUCH_OK, "" };
	char *result = NULL, *status = NULL;

	if (vouch_check(database, NULL, &result, &error) != VOUCH_OK ||
	    vouch_status(database, NULL, &status, &error) != VOUCH_OK)
		(void)fprintf(stderr, "%s\n", error.text);
	else
		(void)printf("[%s,%.*s,%.*s]\n",
			     has_first_identity() ? "true" : "false",
			     (int)strlen(result) - 1, result,
			     (int)strlen(status) - 1, status);
	vouch_text_free(result);
	vouch_text_free(status);
}

static void server_run(struct vouch_database *database, int round)
{
	static __typeof__(vouch_stop) *const functions[ROUNDS] = {
		vouch_demote,  vouch_monitor, vouch_stop, vouch_monitor,
		vouch_recover, vouch_recover, vouch_stop, vouch_demote
	};
	struct vouch_error error = { VOUCH_OK, "" };
	char *result = NULL;

	if (functions[round](database, NULL, &result, &error) != VOUCH_OK)
		(void)fprintf(stderr, "%s\n", error.text);
	else if (has_first_identity())
		(void)fputs(result, stdout);
	vouch_text_free(result);
}

static void *check(void *data)
{
	struct checker *checker = data;

	for (int i = 0; i < ROUNDS; i++) {
		(void)pthread_barrier_wait(&together);
		if (checker->is_shared)
			vouch_set_progress(checker->database, NULL, checker);
		else if (checker->runs_server)
			server_run(checker->database, i);
		else
			round_run(checker->database);
	}
	running--;
	return NULL;
}

int main(int argc, char **argv)
{
	const char *const options[] = { "--node=n1", NULL };
	const int is_shared = argc > 3 && strcmp(argv[3], "--shared") == 0;
	struct vouch_error error = { VOUCH_OK, "" };
	struct vouch_database *databases[2];
	struct checker checkers[2];
	int is_kept = 1;

	identity_read(&first);
	if (argc < 3 || pthread_barrier_init(&together, NULL, 2) != 0)
		return 2;
	for (int i = 0; i < 2; i++) {
		if (vouch_open(argv[1 + i], options, &databases[i], &error) !=
		    VOUCH_OK) {
			(void)fprintf(stderr, "%s\n", error.text);
			return 2;
		}
	}
	for (int i = 0; i < 2; i++) {
		checkers[i].database = databases[is_shared ? 0 : i];
		checkers[i].is_shared = is_shared;
		checkers[i].runs_server = argc > 3 && !is_shared;
		if (pthread_create(&checkers[i].thread, NULL, check,
				   &checkers[i]) != 0)
			return 2;
	}
	for (; running > 0; (void)usleep(500))
		is_kept &= has_first_identity();
	for (int i = 0; i < 2; i++)
		(void)pthread_join(checkers[i].thread, NULL);
	vouch_close(databases[0]);
	vouch_close(databases[1]);
	if (waitpid(-1, NULL, WNOHANG) >= 0)
		(void)fputs("the library has left a child process\n", stderr);
	if (!is_kept)
		(void)fputs("the main thread's identity has changed\n", stderr);
	return !is_kept;
}
