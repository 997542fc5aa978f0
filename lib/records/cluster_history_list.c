/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What happened, from all who tell it: each thing once, in its order. */
#include <stdlib.h>
#include <string.h>

#include "records/cluster_history.h"

enum { ROOM_AT_FIRST = 32 };

void vouch__happenings_add(struct vouch_happenings *list,
			   const struct vouch_happening *happening)
{
	uint32_t room = list->room > 0 ? 2 * list->room : ROOM_AT_FIRST;
	struct vouch_happening *items;

	if (list->count == list->room) {
		items = reallocarray(list->items, room, sizeof(*items));
		if (!items) {
			list->failed = 1;
			return;
		}
		list->items = items;
		list->room = room;
	}
	list->items[list->count++] = *happening;
}

void vouch__happenings_release(struct vouch_happenings *list)
{
	free(list->items);
	memset(list, 0, sizeof(*list));
}

/* --- each once ------------------------------------------------------------ */

/* Whoever saw it goes before those who only heard of it. */
static int by_request(const void *left, const void *right)
{
	const struct vouch_happening *a = left, *b = right;
	int order = strcmp(a->request, b->request);

	return order != 0 ? order : a->is_heard - b->is_heard;
}

static int by_epoch(const void *left, const void *right)
{
	const struct vouch_happening *a = left, *b = right;

	if (a->epoch != b->epoch)
		return a->epoch < b->epoch ? -1 : 1;
	return a->is_heard - b->is_heard;
}

/* Those that are the same stand side by side. */
static void fold(struct vouch_happenings *list)
{
	uint32_t i, kept = 0;

	for (i = 1; i < list->count; i++) {
		if (vouch__happening_is_same(&list->items[kept],
					     &list->items[i]))
			(void)vouch__happening_learn(&list->items[kept],
						     &list->items[i]);
		else
			list->items[++kept] = list->items[i];
	}
	list->count = kept + 1;
}

/* --- their order ---------------------------------------------------------- */

static int by_time(const void *left, const void *right)
{
	const struct vouch_happening *a = left, *b = right;

	return strcmp(a->at, b->at);
}

/* Who does not say after which promotion it was: by the clocks. */
static void places_find(struct vouch_happenings *list)
{
	uint64_t newest = 0;
	uint32_t i;

	for (i = 0; i < list->count; i++) {
		struct vouch_happening *one = &list->items[i];

		if (one->epoch > newest && !one->is_heard)
			newest = one->epoch;
		if (one->epoch == 0 && one->after == 0)
			one->after = newest;
	}
}

static int in_order(const void *left, const void *right)
{
	const struct vouch_happening *a = left, *b = right;
	uint64_t place_a = a->epoch != 0 ? a->epoch : a->after;
	uint64_t place_b = b->epoch != 0 ? b->epoch : b->after;
	int order;

	if (place_a != place_b)
		return place_a < place_b ? -1 : 1;
	if ((a->epoch != 0) != (b->epoch != 0))
		return a->epoch != 0 ? -1 : 1;
	order = strcmp(a->at, b->at);
	return order != 0 ? order : strcmp(a->request, b->request);
}

void vouch__happenings_settle(struct vouch_happenings *list)
{
	if (list->count == 0)
		return;
	qsort(list->items, list->count, sizeof(*list->items), by_request);
	fold(list);
	qsort(list->items, list->count, sizeof(*list->items), by_epoch);
	fold(list);
	qsort(list->items, list->count, sizeof(*list->items), by_time);
	places_find(list);
	qsort(list->items, list->count, sizeof(*list->items), in_order);
}

/* --- signed losses -------------------------------------------------------- */

/* The new beginning and the promotion after it would read like a failover that
 * lost nothing. */
static void grants_remove(struct vouch_happenings *list,
			  const struct vouch_loss *loss)
{
	uint32_t i, kept = 0;

	for (i = 0; i < list->count; i++) {
		const struct vouch_happening *one = &list->items[i];
		uint64_t epoch = loss->next_epoch +
				 (vouch__happening_is_beginning(one) ? 0 : 1);

		if (one->end != VOUCH_END_SUCCEEDED || one->epoch != epoch ||
		    strcmp(one->node, loss->node) != 0)
			list->items[kept++] = *one;
	}
	list->count = kept;
}

/* A promotion measures its pause from the end of its log. A new beginning wrote
 * that end, long after the last client could. */
static void pauses_forget(struct vouch_happenings *list)
{
	int has_begun = 0;

	for (uint32_t i = 0; i < list->count; i++) {
		struct vouch_happening *one = &list->items[i];

		if (has_begun)
			one->pause_ms = VOUCH_PAUSE_UNKNOWN;
		if (one->end == VOUCH_END_SUCCEEDED)
			has_begun = vouch__happening_is_beginning(one);
	}
}

void vouch__happenings_add_losses(struct vouch_happenings *list,
				  const struct vouch_losses *losses)
{
	struct vouch_happening one;

	pauses_forget(list);
	for (uint32_t i = 0; i < losses->count; i++) {
		const struct vouch_loss *loss = &losses->items[i];

		grants_remove(list, loss);
		vouch__happening_begin(&one);
		one.end = VOUCH_END_LOSS;
		one.loss = loss;
		one.epoch = loss->next_epoch;
		one.after = loss->epoch;
		memcpy(one.node, loss->node, VOUCH_NAME_SIZE);
		memcpy(one.last_primary, loss->lost, VOUCH_NAME_SIZE);
		memcpy(one.asked_by, loss->signed_by, VOUCH_NAME_SIZE);
		memcpy(one.request, loss->id, VOUCH_NAME_SIZE);
		memcpy(one.at, loss->signed_at, sizeof(one.at) - 1);
		vouch__happenings_add(list, &one);
	}
	if (list->count > 0)
		qsort(list->items, list->count, sizeof(*list->items), in_order);
}
