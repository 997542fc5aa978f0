/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file has wake-ups through a FIFO, the clocks, and facts from /proc.
 */
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/stat.h>
#include <syslog.h>
#include <time.h>

#include "common/file_system.h"
#include "common/host.h"
#include "common/log_line.h"

#define HARDWARE_CLOCK "/sys/class/rtc/rtc0/since_epoch"
#define DELETED " (deleted)"

/* The listener also opens the FIFO for writing, so that it never reads an end
 * of file. */
int vouch__wakeup_listen(const char *path)
{
	if (mkfifo(path, 0600) != 0 && errno != EEXIST)
		return -1;
	return open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC | O_NOFOLLOW);
}

/* The listener may exit between the two calls. A full FIFO already has a
 * wake-up. */
int vouch__wakeup_send(const char *path)
{
	VOUCH_OWNED_FD(fd) =
		open(path, O_WRONLY | O_NONBLOCK | O_CLOEXEC | O_NOFOLLOW);
	sighandler_t before;
	int is_sent;

	if (fd < 0)
		return 0;
	before = signal(SIGPIPE, SIG_IGN);
	is_sent = write(fd, "", 1) == 1 || errno == EAGAIN;
	(void)signal(SIGPIPE, before);
	return is_sent;
}

int vouch__wakeup_await(int fd, int watched, int ms)
{
	struct pollfd both[] = { { .fd = fd, .events = POLLIN },
				 { .fd = watched, .events = POLLIN } };
	char bytes[64];

	if (poll(both, VOUCH_COUNT(both), ms) <= 0)
		return 0;
	while (both[0].revents != 0 && read(fd, bytes, sizeof(bytes)) > 0)
		;
	return both[1].revents != 0;
}

void vouch__clocks_read(int64_t ms[3])
{
	struct timespec boot = { 0 };
	char text[16];

	(void)clock_gettime(CLOCK_BOOTTIME, &boot);
	ms[0] = (int64_t)boot.tv_sec * 1000 + boot.tv_nsec / 1000000;
	ms[1] = vouch__clock_ms();
	ms[2] = vouch__short_read(HARDWARE_CLOCK, text, sizeof(text)) > 0
			? strtoll(text, NULL, 10) * 1000
			: 0;
}

int vouch__pacemaker_runs(void)
{
	char name[32];

	VOUCH_EACH_ENTRY (entry, "/proc") {
		const pid_t process = (pid_t)atol(entry->d_name);

		if (process > 0 &&
		    vouch__short_of_process(process, "comm", name,
					    sizeof(name)) > 0 &&
		    strcmp(name, "pacemaker-execd\n") == 0)
			return 1;
	}
	return 0;
}

int vouch__program_is_replaced(char path[VOUCH_PATH_SIZE])
{
	const ssize_t length =
		readlink("/proc/self/exe", path, VOUCH_PATH_SIZE) -
		(ssize_t)strlen(DELETED);

	if (length <= 0 || memcmp(path + length, DELETED, strlen(DELETED)) != 0)
		return 0;
	path[length] = '\0';
	return access(path, X_OK) == 0;
}

void vouch__assertion_report(const char *text)
{
	vouch__log(LOG_ERR, "%s", text);
}
