/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file has the deadlines, the only sleep of the library, and the clocks.
 */
#include "common/deadline.h"

#include <limits.h>
#include <stdio.h>
#include <time.h>

static int64_t clock_read_ms(clockid_t clock, int64_t otherwise)
{
	struct timespec now;

	if (clock_gettime(clock, &now) != 0)
		return otherwise;
	return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* A clock that cannot be read makes every deadline a passed one. */
static int64_t now_ms(void)
{
	return clock_read_ms(CLOCK_MONOTONIC, INT64_MAX);
}

struct vouch_deadline vouch__deadline_in(int64_t timeout_ms)
{
	struct vouch_deadline deadline = { .at_ms = now_ms() };

	if (timeout_ms > 0 &&
	    __builtin_add_overflow(deadline.at_ms, timeout_ms, &deadline.at_ms))
		deadline.at_ms = INT64_MAX;
	return deadline;
}

struct vouch_deadline vouch__deadline_within(struct vouch_deadline outer,
					     int64_t timeout_ms)
{
	struct vouch_deadline inner = vouch__deadline_in(timeout_ms);

	return inner.at_ms < outer.at_ms ? inner : outer;
}

int vouch__deadline_left_ms(struct vouch_deadline deadline)
{
	int64_t now = now_ms();

	if (now >= deadline.at_ms)
		return 0;
	/* Both are times since boot: the difference does not overflow unless
	 * a zeroed or made-up deadline comes in, and that has passed. */
	if (deadline.at_ms - now > INT_MAX)
		return INT_MAX;
	return (int)(deadline.at_ms - now);
}

int vouch__wait(struct vouch_deadline deadline, int pause_ms)
{
	const int left_ms = vouch__deadline_left_ms(deadline);

	if (left_ms > 0)
		vouch__pause(pause_ms < left_ms ? pause_ms : left_ms);
	return left_ms > 0;
}

/* A signal may end the pause early, so that the caller can react to it. */
void vouch__pause(int pause_ms)
{
	const struct timespec pause = { .tv_sec = pause_ms / 1000,
					.tv_nsec = pause_ms % 1000 * 1000000L };

	(void)nanosleep(&pause, NULL);
}

/* --- clocks --------------------------------------------------------------- */

void vouch__clock_utc(char text[VOUCH_CLOCK_SIZE])
{
	time_t now = time(NULL);
	struct tm utc;

	if (now == (time_t)-1 || !gmtime_r(&now, &utc) ||
	    strftime(text, VOUCH_CLOCK_SIZE, "%Y-%m-%dT%H:%M:%SZ", &utc) == 0)
		(void)snprintf(text, VOUCH_CLOCK_SIZE, "unknown");
}

int64_t vouch__clock_ms(void)
{
	return clock_read_ms(CLOCK_REALTIME, 0);
}

uint64_t vouch__clock_steady_ms(void)
{
	return (uint64_t)clock_read_ms(CLOCK_MONOTONIC, 0);
}
