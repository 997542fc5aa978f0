/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A worker is the forked process in which every call to a cluster daemon runs.
 * worker.h explains why.
 */
#include "cluster/pacemaker/ipc/worker.h"

#include <fcntl.h>
#include <poll.h>
#include <qb/qblog.h>
#include <signal.h>
#include <stdatomic.h>
#include <sys/mman.h>
#include <sys/socket.h>

#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "common/privilege.h"
#include "common/program.h"

/* The next work's input, and the output of any. Only what is used takes memory.
 */
enum { INPUT_ROOM = 16 << 10, OUTPUT_ROOM = 2 << 20 };

/* Shared with the worker. `done` is written last: without it nothing counts. */
struct mailbox {
	_Atomic uint32_t done;
	enum vouch_error_code code;
	struct vouch_error error;
	vouch_work *next;
	struct vouch_deadline next_deadline;
	_Alignas(max_align_t) unsigned char input[INPUT_ROOM];
	_Alignas(max_align_t) unsigned char output[];
};

enum { DONE = 0x76636864 };

struct vouch_worker {
	const char *what;
	struct mailbox *mailbox;
	size_t size; /* of the output */
	size_t room; /* for it */
	struct vouch_deadline deadline;
	pid_t process;
	int line; /* to the worker: a byte for each work, and one for each
		     answer */
};

/* --- in the worker -------------------------------------------------------- */

/* Locks, the journal and database connections of the caller must not live on in
 * here, and nothing in here may write to the caller's terminal or log. */
static int descriptors_reset(int line)
{
	int null_fd;

	for (int target = QB_LOG_TARGET_START; target < QB_LOG_TARGET_MAX;
	     target++)
		(void)qb_log_ctl(target, QB_LOG_CONF_ENABLED, QB_FALSE);
	closelog();
	null_fd = open("/dev/null", O_RDWR);
	if (null_fd < 0)
		return 0;
	for (int target = STDIN_FILENO; target <= STDERR_FILENO; target++) {
		if (dup2(null_fd, target) < 0)
			return 0;
	}
	if (line > STDERR_FILENO + 1 &&
	    close_range(STDERR_FILENO + 1, (unsigned)line - 1, 0) != 0)
		return 0;
	return close_range((unsigned)line + 1, ~0U, 0) == 0;
}

static int byte_send(int line)
{
	return send(line, "", 1, MSG_NOSIGNAL) == 1;
}

/* 0: the other end is closed. */
static int byte_await(int line)
{
	char byte;

	return TEMP_FAILURE_RETRY(recv(line, &byte, 1, 0)) == 1;
}

static _Noreturn void work_do(vouch_work *work, const void *input,
			      struct mailbox *mailbox, int line,
			      struct vouch_deadline deadline)
{
	struct vouch_error unraised = { 0 };
	enum vouch_error_code raised = vouch__privilege_raise(&unraised);

	/* A signal from the terminal is meant for the caller. */
	(void)setpgid(0, 0);
	vouch__signals_reset();
	if (!descriptors_reset(line))
		_exit(1);
	do {
		mailbox->error = unraised;
		mailbox->code = raised == VOUCH_OK
					? work(input, mailbox->output, deadline,
					       &mailbox->error)
					: raised;
		atomic_store(&mailbox->done, DONE);
		if (!byte_send(line) || !byte_await(line))
			break;
		work = mailbox->next;
		input = mailbox->input;
		deadline = mailbox->next_deadline;
	} while (work);
	/* No exit handlers: they are the caller's. */
	_exit(0);
}

/* --- in the caller -------------------------------------------------------- */

/* 1 when the worker has answered, or has ended: then its end of the line is
 * closed. */
static int answer_wait(int line, struct vouch_deadline deadline)
{
	struct pollfd wait = { .fd = line, .events = POLLIN };

	return TEMP_FAILURE_RETRY(
		       poll(&wait, 1, vouch__deadline_left_ms(deadline))) > 0;
}

/* Takes the answer's byte, which is there already. */
static int has_answered(int line)
{
	char byte;

	return recv(line, &byte, 1, MSG_DONTWAIT) == 1;
}

static enum vouch_error_code conclude(const struct mailbox *mailbox, int ended,
				      const char *what, void *output,
				      size_t size, struct vouch_error *error)
{
	if (atomic_load(&mailbox->done) != DONE)
		return ended ? vouch__error_set(
				       error, VOUCH_E_CLUSTER,
				       "%s failed: a Pacemaker or Corosync "
				       "library exited unexpectedly. Check the "
				       "Pacemaker and Corosync logs",
				       what)
			     : vouch__error_set(error, VOUCH_E_TIMEOUT,
						VOUCH_WORKER_TIMED_OUT, what);
	if (mailbox->code != VOUCH_OK)
		return vouch__error_set(error, mailbox->code, "%.500s",
					mailbox->error.text);
	if (size > 0)
		memcpy(output, mailbox->output, size);
	return VOUCH_OK;
}

static enum vouch_error_code begin(struct vouch_worker *worker,
				   vouch_work *work, const void *input,
				   struct vouch_error *error)
{
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
		return vouch__error_set(error, VOUCH_E_IO, "%s failed: %s",
					worker->what, strerror(errno));
	worker->process = vouch__fork();
	if (worker->process == 0)
		work_do(work, input, worker->mailbox, ends[1],
			worker->deadline);
	(void)close(ends[1]);
	if (worker->process < 0) {
		enum vouch_error_code code = vouch__error_set(
			error, VOUCH_E_MEMORY,
			"%s failed: could not start a process: %s",
			worker->what, strerror(errno));

		(void)close(ends[0]);
		return code;
	}
	worker->line = ends[0];
	/* A later child may drop root, and must not give this one orders. */
	(void)madvise(worker->mailbox, sizeof(struct mailbox) + worker->room,
		      MADV_DONTFORK);
	return VOUCH_OK;
}

static void release(struct vouch_worker *worker)
{
	(void)munmap(worker->mailbox, sizeof(struct mailbox) + worker->room);
	free(worker);
}

enum vouch_error_code vouch__worker_begin(vouch_work *work, const char *what,
					  const void *input, const void *output,
					  size_t size,
					  struct vouch_deadline deadline,
					  struct vouch_worker **worker,
					  struct vouch_error *error)
{
	struct vouch_worker *made;
	enum vouch_error_code code;

	*worker = NULL;
	if (vouch__deadline_left_ms(deadline) == 0)
		return vouch__error_set(error, VOUCH_E_TIMEOUT,
					"%s timed out before it could begin",
					what);
	made = calloc(1, sizeof(*made));
	if (!made)
		return VOUCH_NO_MEMORY(error);
	made->what = what;
	made->size = size;
	made->room = size > OUTPUT_ROOM ? size : OUTPUT_ROOM;
	made->deadline = deadline;
	made->mailbox =
		mmap(NULL, sizeof(struct mailbox) + made->room,
		     PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (made->mailbox == MAP_FAILED) {
		free(made);
		return vouch__error_set(error, VOUCH_E_MEMORY, "%s failed: %s",
					what, strerror(errno));
	}
	if (output)
		memcpy(made->mailbox->output, output, size);
	code = begin(made, work, input, error);
	if (code != VOUCH_OK) {
		release(made);
		return code;
	}
	*worker = made;
	return VOUCH_OK;
}

void vouch__worker_drop(struct vouch_worker *worker)
{
	if (!worker)
		return;
	vouch__program_kill(worker->process);
	(void)vouch__program_await(worker->process);
	(void)close(worker->line);
	release(worker);
}

enum vouch_error_code vouch__worker_take(struct vouch_worker *worker,
					 void *output,
					 struct vouch_error *error)
{
	return conclude(worker->mailbox,
			answer_wait(worker->line, worker->deadline),
			worker->what, output, worker->size, error);
}

enum vouch_error_code vouch__worker_end(struct vouch_worker *worker,
					void *output, struct vouch_error *error)
{
	enum vouch_error_code code = vouch__worker_take(worker, output, error);

	vouch__worker_drop(worker);
	return code;
}

enum vouch_error_code vouch__worker_next(struct vouch_worker *worker,
					 vouch_work *work, const char *what,
					 const void *input, size_t input_size,
					 size_t size,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct mailbox *mailbox = worker->mailbox;

	if (vouch__deadline_left_ms(deadline) == 0)
		return vouch__error_set(error, VOUCH_E_TIMEOUT,
					"%s timed out before it could begin",
					what);
	/* It answered the work before, and waits. */
	if (input_size > sizeof(mailbox->input) || size > worker->room ||
	    atomic_load(&mailbox->done) != DONE || !has_answered(worker->line))
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s needs a new worker process", what);
	worker->what = what;
	worker->size = size;
	worker->deadline = deadline;
	memcpy(mailbox->input, input, input_size);
	memset(mailbox->output, 0, size);
	mailbox->next = work;
	mailbox->next_deadline = deadline;
	atomic_store(&mailbox->done, 0);
	if (!byte_send(worker->line))
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s failed: the worker process has "
					"exited",
					what);
	return VOUCH_OK;
}

enum vouch_error_code vouch__worker_run(vouch_work *work, const char *what,
					const void *input, void *output,
					size_t size,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	struct vouch_worker *worker;

	VOUCH_TRY(vouch__worker_begin(work, what, input, output, size, deadline,
				      &worker, error));
	return vouch__worker_end(worker, output, error);
}

/* --- a worker that stays -------------------------------------------------- */

enum { ORDER_ROOM = 12 << 10 };

/* An order is a work and its input, as the worker receives them. */
struct order {
	vouch_work *work;
	const struct vouch_cluster *cluster;
	int has_input; /* otherwise the cluster is the input */
	_Alignas(max_align_t) unsigned char input[ORDER_ROOM];
};

static enum vouch_error_code order_work(const void *input, void *output,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const struct order *order = input;

	vouch__cib_members_are(order->cluster->members,
			       order->cluster->member_count);
	vouch__cib_stay();
	vouch__corosync_keep();
	return order->work(order->has_input ? (const void *)order->input
					    : order->cluster,
			   output, deadline, error);
}

static enum vouch_error_code order_make(const struct vouch_cluster *cluster,
					const struct vouch_stay_work *work,
					struct order *order,
					struct vouch_error *error)
{
	if (work->input_size > sizeof(order->input))
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"%s failed: the input is too large",
					work->what);
	order->work = work->work;
	order->cluster = cluster;
	order->has_input = work->input_size > 0;
	if (work->input_size > 0)
		memcpy(order->input, work->input, work->input_size);
	return VOUCH_OK;
}

enum vouch_error_code vouch__stay_begin(struct vouch_cluster *cluster,
					const struct vouch_stay_work *work,
					struct vouch_deadline deadline,
					struct vouch_worker **worker,
					struct vouch_error *error)
{
	struct vouch_worker *idle = cluster->idle;
	struct order order;

	*worker = NULL;
	VOUCH_TRY(order_make(cluster, work, &order, error));
	cluster->idle = NULL;
	if (idle && vouch__worker_next(
			    idle, order_work, work->what, &order,
			    offsetof(struct order, input) + work->input_size,
			    work->size, deadline, VOUCH_IGNORED) == VOUCH_OK) {
		*worker = idle;
		return VOUCH_OK;
	}
	vouch__worker_drop(idle);
	return vouch__worker_begin(order_work, work->what, &order, NULL,
				   work->size, deadline, worker, error);
}

enum vouch_error_code vouch__stay_end(struct vouch_cluster *cluster,
				      struct vouch_worker *worker, void *output,
				      struct vouch_error *error)
{
	enum vouch_error_code code = vouch__worker_take(worker, output, error);

	/* The failure may come from a connection that the worker keeps. */
	if (code == VOUCH_OK && !cluster->idle)
		cluster->idle = worker;
	else
		vouch__worker_drop(worker);
	return code;
}

enum vouch_error_code vouch__stay_run(struct vouch_cluster *cluster,
				      const struct vouch_stay_work *work,
				      void *output,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	struct vouch_worker *worker;

	VOUCH_TRY(vouch__stay_begin(cluster, work, deadline, &worker, error));
	return vouch__stay_end(cluster, worker, output, error);
}

void vouch__stay_leave(struct vouch_cluster *cluster)
{
	vouch__worker_drop(cluster->idle);
	cluster->idle = NULL;
}
