/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Virtual time, which jumps from one timer to the next, and randomness. */
#include <sys/random.h>

#include "invariants/invariants.h"
#include "machine/internal.h"

enum { TIMERS_MAX = 65536, SEQUENCES = 1024, TIMERS_AT_ONCE_MAX = 1000000 };

struct timer {
	int64_t at;
	uint64_t order;
	int node;
	unsigned boot;
	void (*fire)(int node, intptr_t data);
	intptr_t data;
};

static int64_t now;
static uint64_t order;
static struct timer heap[TIMERS_MAX], paused[TIMERS_MAX];
static size_t heap_count, paused_count;

int64_t sim_now(void)
{
	return now;
}

static int is_before(const struct timer *a, const struct timer *b)
{
	return a->at != b->at ? a->at < b->at : a->order < b->order;
}

static void heap_push(struct timer timer)
{
	size_t at = heap_count++;

	if (heap_count + paused_count > TIMERS_MAX)
		sim_fail("simulator", "too many timers");
	for (; at > 0 && is_before(&timer, &heap[(at - 1) / 2]);
	     at = (at - 1) / 2)
		heap[at] = heap[(at - 1) / 2];
	heap[at] = timer;
}

static struct timer heap_pop(void)
{
	const struct timer first = heap[0], last = heap[--heap_count];
	size_t at = 0;

	for (size_t child = 1; child < heap_count; child = 2 * at + 1) {
		if (child + 1 < heap_count &&
		    is_before(&heap[child + 1], &heap[child]))
			child++;
		if (!is_before(&heap[child], &last))
			break;
		heap[at] = heap[child];
		at = child;
	}
	heap[at] = last;
	return first;
}

void sim_timer(int node, int64_t ms, void (*fire)(int node, intptr_t data),
	       intptr_t data)
{
	const unsigned boot = node == SIM_NO_NODE ? 0 : sim_nodes[node].boot;

	heap_push((struct timer){ now + (ms > 0 ? ms : 0), order++, node, boot,
				  fire, data });
}

void timers_resume(int node)
{
	const size_t count = paused_count;

	paused_count = 0;
	VOUCH_EACH (timer, paused, count) {
		if (timer->node == node)
			heap_push(*timer);
		else
			paused[paused_count++] = *timer;
	}
}

static void timer_fire(struct timer timer)
{
	const struct sim_node *node =
		timer.node == SIM_NO_NODE ? NULL : &sim_nodes[timer.node];

	if (node && (!node->is_on || node->boot != timer.boot))
		return;
	if (node && node->is_paused)
		paused[paused_count++] = timer;
	else
		timer.fire(timer.node, timer.data);
}

int sim_run(int64_t ms)
{
	const int64_t end = now + ms;
	int at_once = 0;

	sim_stop.pid = 0;
	while (heap_count > 0 && heap[0].at <= end) {
		if (heap[0].at > now) {
			now = heap[0].at;
			at_once = 0;
		}
		if (++at_once > TIMERS_AT_ONCE_MAX)
			sim_fail("busy loop", "time does not advance");
		timer_fire(heap_pop());
		invariants_step();
		if (sim_stop.pid)
			return 0;
	}
	now = end;
	return 1;
}

/* --- randomness ----------------------------------------------------------- */

static uint64_t random_seed;
static uint32_t drawn[SEQUENCES];

/* The finalizer of SplitMix64. */
static uint64_t mix(uint64_t value)
{
	value = (value ^ (value >> 30)) * 0xbf58476d1ce4e5b9U;
	value = (value ^ (value >> 27)) * 0x94d049bb133111ebU;
	return value ^ (value >> 31);
}

void sim_random_seed(uint64_t seed)
{
	random_seed = mix(seed + 0x9e3779b97f4a7c15U);
	memset(drawn, 0, sizeof(drawn));
}

/* Only the end of the file's name is used, because its directory depends on
 * the build. */
int sim_random_at(const char *file, int line, int bound)
{
	uint64_t site;

	memcpy(&site, file + strlen(file) - sizeof(site), sizeof(site));
	site = mix(mix(site) + (uint64_t)(line * 8 + sim_here()));
	site = mix(site ^ random_seed) + drawn[site % SEQUENCES]++;
	return bound > 0 ? (int)((mix(site) >> 32) * (uint64_t)bound >> 32) : 0;
}

SIM_REPLACE(ssize_t, getrandom)(void *buffer, size_t size, unsigned flags)
{
	(void)flags;
	VOUCH_EACH (byte, (uint8_t *)buffer, size)
		*byte = (uint8_t)sim_random(256);
	return (ssize_t)size;
}
