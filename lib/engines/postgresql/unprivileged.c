/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "engines/postgresql/unprivileged.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/uio.h>
#include <syslog.h>

#include "common/privilege.h"
#include "common/program.h"

/* An entry keeps its own deadline, and may then save its work. */
enum { ARGUMENTS_MAX = 5, GRACE_MS = 10000, PATIENCE_MS = 3600000 };

/* A program sets the level before it has a second thread. */
static enum vouch_separation separation;

void vouch__separation_set(enum vouch_separation level)
{
	separation = level;
}

/* --- the bounds of a result: what exceeds them becomes zero, or unknown --- */

#define TEXT(text) ((text)[sizeof(text) - 1] = '\0')
#define LIMIT(value, most) ((value) = (uint32_t)(value) > (most) ? 0 : (value))
#define ITEMS(item, list, count)                                               \
	LIMIT(count, VOUCH_COUNT(list));                                       \
	for (__typeof__(*(list)) *item = (list); item < (list) + (count);      \
	     item++)
#define BOUNDS(name, ...)                                                      \
	static void name##_bound(void *result)                                 \
	{                                                                      \
		struct vouch_##name *it = result;                              \
		__VA_ARGS__;                                                   \
	}

/* clang-format off */
BOUNDS(error, TEXT(it->text))
BOUNDS(member, TEXT(it->name)) /* also for a name alone */
BOUNDS(text_order, TEXT(it->libc); TEXT(it->icu))
BOUNDS(lack, TEXT(it->place))
BOUNDS(tail, LIMIT(it->condition, VOUCH_CONTRADICTORY))
BOUNDS(directory, TEXT(it->identity); LIMIT(it->history_count, VOUCH_HISTORY_MAX))
BOUNDS(module_state, TEXT(it->problem); LIMIT(it->status, VOUCH_MODULE_ACTIVE))
BOUNDS(contract, ITEMS(node, it->members, it->member_count) LIMIT(*node, VOUCH_NODES_MAX - 1))
BOUNDS(probe, TEXT(it->incarnation); LIMIT(it->condition, VOUCH_CONTRADICTORY);
	LIMIT(it->history_count, VOUCH_HISTORY_MAX))
BOUNDS(local, LIMIT(it->state, VOUCH_RUN_CLOSED); module_state_bound(&it->module);
	TEXT(it->incarnation); TEXT(it->unpinned); TEXT(it->remarks); TEXT(it->starved);
	TEXT(it->waiting_since); TEXT(it->epoch_holder); TEXT(it->epoch_incarnation); TEXT(it->damage);
	ITEMS(row, it->streams, it->stream_count) { TEXT(row->name); TEXT(row->session); TEXT(row->admitted); })
BOUNDS(log_record,
	ITEMS(row, it->epochs, it->epoch_count) {
		LIMIT(row->holder, VOUCH_NODES_MAX - 1); TEXT(row->incarnation); contract_bound(&row->contract); }
	ITEMS(row, it->admissions, it->admission_count) { LIMIT(row->node, VOUCH_NODES_MAX - 1); TEXT(row->incarnation); }
	ITEMS(row, it->contracts, it->contract_count) contract_bound(&row->contract))
BOUNDS(pg_unopened, probe_bound(&it->probe); log_record_bound(&it->records))
/* clang-format on */

/* --- one call --- */

struct call {
	struct argument {
		void *variable;
		size_t size; /* of an output, or 0 */
		void (*bound)(void *);
		int is_deadline;
	} arguments[ARGUMENTS_MAX];
	int value, file, is_child;
	pid_t child;
};

/* Returns true in the process that is to run the entry. A monitor that cannot
 * fork drops root itself, because its failure would stop a healthy server. */
static int call_begin(struct call *it, const struct vouch_config *config,
		      enum vouch_separation level)
{
	const pid_t caller = getpid();

	if (separation < level || config->uid == 0 ||
	    vouch__privilege_was_root(NULL) != VOUCH_OK)
		return 1;
	it->file = memfd_create("result", MFD_CLOEXEC);
	it->child = it->file < 0 ? -1 : fork();
	if (it->child < 0 && separation == VOUCH_SEPARATE_QUERIES &&
	    vouch__privilege_drop(config, NULL) == VOUCH_OK)
		it->child = 0;
	if (getpid() == caller)
		return it->child == 0;
	/* The child keeps no descriptor of root's, and no terminal. */
	it->is_child = 1;
	closelog();
	it->file = dup2(it->file, STDERR_FILENO + 1);
	closefrom(STDERR_FILENO + 2);
	for (int fd = 0; fd <= STDERR_FILENO; fd++)
		if (isatty(fd) && close(fd) == 0 &&
		    open("/dev/null", O_RDWR) < 0)
			_exit(1);
	if (setsid() < 0 || vouch__privilege_lower(config, NULL) != VOUCH_OK ||
	    setresgid(config->gid, config->gid, config->gid) != 0 ||
	    setresuid(config->uid, config->uid, config->uid) != 0 ||
	    prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || getppid() != caller)
		_exit(1);
	vouch__questions_join(NULL);
	return 1;
}

/* The child writes its outputs, and exits. Without them, the caller gets
 * `failure` and zeros. */
static int call_end(struct call *it, int failure)
{
	struct iovec parts[ARGUMENTS_MAX + 1] = { { &it->value, sizeof(int) } };
	int ms = PATIENCE_MS, is_whole = it->child > 0;
	ssize_t size = sizeof(int);

	if (it->child == 0 && !it->is_child)
		return it->value;
	for (int i = 0; i < ARGUMENTS_MAX; i++) {
		const struct argument *one = &it->arguments[i];

		if (one->is_deadline)
			ms = vouch__deadline_left_ms(
				*(struct vouch_deadline *)one->variable);
		if (one->size > 0)
			memcpy(&parts[i + 1].iov_base, one->variable,
			       sizeof(void *));
		parts[i + 1].iov_len = parts[i + 1].iov_base ? one->size : 0;
		size += (ssize_t)parts[i + 1].iov_len;
	}
	if (it->is_child)
		_exit(writev(it->file, parts, VOUCH_COUNT(parts)) != size);
	if (is_whole) {
		(void)vouch__program_end(
			it->child, vouch__deadline_in((int64_t)ms + GRACE_MS));
		is_whole =
			preadv(it->file, parts, VOUCH_COUNT(parts), 0) == size;
	}
	(void)close(it->file);
	for (int i = 0; i < ARGUMENTS_MAX; i++) {
		void *output = parts[i + 1].iov_base;

		if (output && !is_whole)
			memset(output, 0, parts[i + 1].iov_len);
		if (output && it->arguments[i].bound)
			it->arguments[i].bound(output);
		if (output && !is_whole &&
		    it->arguments[i].bound == error_bound)
			(void)vouch__error_set(
				output, VOUCH_E_ENGINE,
				"vouch's unprivileged process did "
				"not start, or was terminated");
	}
	return is_whole ? it->value : failure;
}

/* --- the entries --- */

/* clang-format off */
#define IN(name) const struct vouch_##name *
#define OUT(name) struct vouch_##name *
#define DEADLINE struct vouch_deadline
#define CODE enum vouch_error_code, it.value = (int), return (enum vouch_error_code), VOUCH_E_ENGINE
#define ANSWER enum vouch_answer, it.value = (int), return (enum vouch_answer), VOUCH_UNKNOWN
#define REFUSAL enum vouch_server_refusal, it.value = (int), return (enum vouch_server_refusal), 0
#define FLAG int, it.value =, return, 0
#define FAULT int, it.value =, return, 1
#define NONE void, , (void), 0

/* A type that is not listed does not compile. The only text is a name. */
#define AS(x, ...) (struct argument){ .variable = &x, __VA_ARGS__ }
#define RESULT(x, name) OUT(name): AS(x, sizeof(struct vouch_##name), name##_bound)
#define DESCRIBE(type, x) _Generic(x, RESULT(x, error), RESULT(x, lack), RESULT(x, tail), RESULT(x, directory), \
	RESULT(x, module_state), RESULT(x, probe), RESULT(x, local), RESULT(x, log_record), RESULT(x, pg_unopened), \
	RESULT(x, text_order), OUT(run): AS(x, sizeof(struct vouch_run)), OUT(server_times): AS(x, sizeof(struct vouch_server_times)), \
	char *: AS(x, VOUCH_NAME_SIZE, member_bound), uint32_t *: AS(x, 4), uint64_t *: AS(x, 8), \
	DEADLINE: AS(x, .is_deadline = 1), int: AS(x, 0), uint32_t: AS(x, 0), uint64_t: AS(x, 0), const char *: AS(x, 0), \
	vouch_tell *: AS(x, 0), IN(member): AS(x, 0), IN(stretch): AS(x, 0), IN(stream): AS(x, 0), IN(terms): AS(x, 0))
#define DECLARE(type, x) type x
#define PASS(type, x) x
#define EACH_1(F, A) F(A, a)
#define EACH_2(F, A, B) EACH_1(F, A), F(B, b)
#define EACH_3(F, A, B, C) EACH_2(F, A, B), F(C, c)
#define EACH_4(F, A, B, C, D) EACH_3(F, A, B, C), F(D, d)
#define EACH_5(F, A, B, C, D, E) EACH_4(F, A, B, C, D), F(E, e)

#define ENTRY(level, type, keep, give, failure, name, each, ...) \
	extern __typeof__(vouch__unprivileged_##name) vouch__pg_##name; \
	type vouch__unprivileged_##name(IN(config) config, each(DECLARE, __VA_ARGS__)) \
	{ \
		struct call it = { .arguments = { each(DESCRIBE, __VA_ARGS__) } }; \
		if (call_begin(&it, config, level)) \
			keep vouch__pg_##name(config, each(PASS, __VA_ARGS__)); \
		give call_end(&it, failure); \
	}
#define ROW(level, result, name, count, ...) ENTRY(VOUCH_SEPARATE_##level, result, name, EACH_##count, __VA_ARGS__)
VOUCH_PG_UNPRIVILEGED(ROW)
/* clang-format on */
