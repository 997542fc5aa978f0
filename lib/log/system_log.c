/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Hands the lines of libqb to journald or syslog, and keeps libqb's blackbox. */
#include "log/log.h"

#include <endian.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <qb/qblog.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <syslog.h>

#include "common/log_line.h"

enum { FIELDS_MAX = 16, BLACKBOX_BYTES = 128 * 1024 };

/* The fields of this thread's event. libqb's callback cannot take them. */
static _Thread_local const struct vouch_log_field *extra;
static _Thread_local size_t extra_count;

/* A process has one system log and one blackbox. The name and the path are set
 * before there is a second thread. The lock guards is_open and syslog(). */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static const char *name = "vouch";
static int is_open;
static char blackbox_path[VOUCH_PATH_SIZE + 64]; /* empty: no blackbox */

/* --- journald's protocol --- */

/* A value with a line break needs its length in front of it, or it would begin
 * a field of its own. */
static void field_write(FILE *out, const struct vouch_log_field *field)
{
	uint64_t length;

	if (!field->value || field->value[0] == '\0')
		return;
	if (!strchr(field->value, '\n')) {
		(void)fprintf(out, "%s=%s\n", field->name, field->value);
		return;
	}
	length = htole64(strlen(field->value));
	(void)fprintf(out, "%s\n", field->name);
	(void)fwrite(&length, sizeof(length), 1, out);
	(void)fprintf(out, "%s\n", field->value);
}

static int datagram_send(const char *path, const char *data, size_t size)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	VOUCH_OWNED_FD(fd) = -1;

	if (strlen(path) >= sizeof(address.sun_path))
		return 0;
	(void)strcpy(address.sun_path, path);
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0)
		return 0;
	return sendto(fd, data, size, MSG_DONTWAIT | MSG_NOSIGNAL,
		      (const struct sockaddr *)&address,
		      sizeof(address)) == (ssize_t)size;
}

int vouch__systemd_send(const char *path, const struct vouch_log_field *fields,
			size_t count)
{
	VOUCH_OWNED_TEXT(data) = NULL;
	size_t size = 0;
	FILE *out;

	/* Most machines without systemd end here. */
	if (access(path, W_OK) != 0)
		return 0;
	out = open_memstream(&data, &size);
	if (!out)
		return 0;
	for (size_t i = 0; i < count; i++)
		field_write(out, &fields[i]);
	return fclose(out) == 0 && size > 0 && datagram_send(path, data, size);
}

/* --- where a line goes ------------------------------------------------------- */

static int systemd_take(const struct qb_log_callsite *site, const char *text)
{
	struct vouch_log_field fields[FIELDS_MAX];
	char priority[8], pid[16];
	size_t count = 0;

	VOUCH_PRINT(priority, "%u", site->priority & 7U);
	VOUCH_PRINT(pid, "%d", (int)getpid());
	fields[count++] = (struct vouch_log_field){ "MESSAGE", text };
	fields[count++] = (struct vouch_log_field){ "PRIORITY", priority };
	fields[count++] = (struct vouch_log_field){ "SYSLOG_FACILITY", "3" };
	fields[count++] = (struct vouch_log_field){ "SYSLOG_IDENTIFIER", name };
	fields[count++] = (struct vouch_log_field){ "SYSLOG_PID", pid };
	for (size_t i = 0; i < extra_count && count < FIELDS_MAX; i++)
		fields[count++] = extra[i];
	return vouch__systemd_send(VOUCH_SYSTEMD_SOCKET, fields, count);
}

/* syslog(3) waits for a reader that is stopped; this asks first. */
static int syslog_is_read(void)
{
	const struct sockaddr_un address = { .sun_family = AF_UNIX,
					     .sun_path = "/dev/log" };
	VOUCH_OWNED_FD(fd) =
		socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct pollfd wait = { .fd = fd, .events = POLLOUT };

	return fd >= 0 &&
	       connect(fd, (const struct sockaddr *)&address,
		       sizeof(address)) == 0 &&
	       poll(&wait, 1, 0) == 1 && (wait.revents & POLLOUT) != 0;
}

static void log_lock(void)
{
	(void)pthread_mutex_lock(&lock);
}

static void log_unlock(void)
{
	(void)pthread_mutex_unlock(&lock);
}

/* A forked worker must not inherit a lock that another thread holds, neither
 * this one nor the one inside syslog(). */
static void forks_guard(void)
{
	(void)pthread_atfork(log_lock, log_unlock, log_unlock);
}

static void line_take(int32_t target, struct qb_log_callsite *site,
		      struct timespec *when, const char *text)
{
	(void)target;
	(void)when;
	if (systemd_take(site, text) || !syslog_is_read())
		return;
	log_lock();
	syslog(LOG_DAEMON | (int)(site->priority & 7U), "%s", text);
	log_unlock();
}

static void libqb_open(void)
{
	int32_t target;

	if (is_open || !VOUCH_LIBQB(qb_log_init))
		return;
	is_open = 1;
	openlog(name, LOG_PID, LOG_DAEMON);
	VOUCH_LIBQB(qb_log_init)(name, LOG_DAEMON, LOG_INFO);
	(void)VOUCH_LIBQB(qb_log_ctl)(QB_LOG_SYSLOG, QB_LOG_CONF_ENABLED, QB_FALSE);
	target = VOUCH_LIBQB(qb_log_custom_open)(line_take, NULL, NULL, NULL);
	if (target < 0)
		return;
	(void)VOUCH_LIBQB(qb_log_filter_ctl)(target, QB_LOG_FILTER_ADD, QB_LOG_FILTER_FILE, "*",
				LOG_INFO);
	(void)VOUCH_LIBQB(qb_log_format_set)(target, "%b");
	(void)VOUCH_LIBQB(qb_log_ctl)(target, QB_LOG_CONF_ENABLED, QB_TRUE);
}

/* The first line may be that of a thread which asks a member. */
static void log_prepare(void)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;

	(void)pthread_once(&once, forks_guard);
	log_lock();
	libqb_open();
	log_unlock();
}

void vouch__log_open(const char *program)
{
	name = program;
	is_open = 0;
	vouch__log_opener_set(log_prepare);
}

void vouch__log_fields(const char *text, const struct vouch_log_field *fields,
		       size_t count)
{
	extra = fields;
	extra_count = count;
	vouch__log(LOG_NOTICE, "%s", text);
	extra = NULL;
	extra_count = 0;
}

/* --- the blackbox --------------------------------------------------------------- */

static void write_silently(void)
{
	(void)unlink(blackbox_path);
	(void)VOUCH_LIBQB(qb_log_blackbox_write_to_file)(blackbox_path);
	(void)chmod(blackbox_path, 0600); /* libqb makes it executable */
}

/* libqb tells of its ring buffer on the standard output, where a verdict goes. */
void vouch__log_blackbox_write(void)
{
	VOUCH_OWNED_FD(kept) = -1;
	VOUCH_OWNED_FD(nowhere) = -1;

	if (blackbox_path[0] == '\0' || geteuid() == 0 || fflush(stdout) != 0)
		return;
	kept = fcntl(STDOUT_FILENO, F_DUPFD_CLOEXEC, 0);
	nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
	if (kept >= 0 && nowhere >= 0 && dup2(nowhere, STDOUT_FILENO) >= 0) {
		write_silently();
		(void)fflush(stdout);
		(void)dup2(kept, STDOUT_FILENO);
	}
}

/* The program is lost already: libqb's own advice for its blackbox. */
static void died(int number)
{
	if (geteuid() != 0)
		write_silently(); /* nothing is flushed any more */
	(void)raise(number);
}

static void watch_signals(void)
{
	static const int numbers[] = { SIGSEGV, SIGBUS, SIGILL, SIGFPE, SIGABRT };
	struct sigaction action = { .sa_handler = died,
				    .sa_flags = (int)(SA_RESETHAND | SA_NODEFER) };

	for (size_t i = 0; i < VOUCH_COUNT(numbers); i++)
		(void)sigaction(numbers[i], &action, NULL);
}

/* The memory lives on without its files, which would outlive a program that is
 * killed, and fill /dev/shm one timeout after the other. */
static void names_remove(void)
{
	static const char *const parts[] = { "header", "data" };
	char path[128];

	for (size_t i = 0; i < VOUCH_COUNT(parts); i++) {
		if (VOUCH_FITS(path, "/dev/shm/qb-%s-%d-blackbox-%s", name,
			       (int)getpid(), parts[i]))
			(void)unlink(path);
	}
}

/* The blackbox is shared memory, and a child may drop root. */
static void blackbox_leave(void)
{
	blackbox_path[0] = '\0';
	(void)VOUCH_LIBQB(qb_log_ctl)(QB_LOG_BLACKBOX, QB_LOG_CONF_ENABLED, QB_FALSE);
}

void vouch__log_blackbox(const struct vouch_config *config)
{
	log_prepare();
	if (!is_open || !VOUCH_FITS(blackbox_path, "%s/blackbox.%s",
				    config->state_dir, name))
		return;
	(void)VOUCH_LIBQB(qb_log_ctl)(QB_LOG_BLACKBOX, QB_LOG_CONF_SIZE, BLACKBOX_BYTES);
	(void)VOUCH_LIBQB(qb_log_ctl)(QB_LOG_BLACKBOX, QB_LOG_CONF_ENABLED, QB_TRUE);
	/* Ours only: what Pacemaker's libraries say of themselves down there may
	 * hold the configuration, and with it a fencing device's password. */
	(void)VOUCH_LIBQB(qb_log_filter_ctl)(QB_LOG_BLACKBOX, QB_LOG_FILTER_ADD,
				QB_LOG_FILTER_FILE_REGEX,
				"\\(agents\\|lib/[a-z]*\\)/", LOG_DEBUG);
	names_remove();
	(void)pthread_atfork(NULL, NULL, blackbox_leave);
	watch_signals();
}
