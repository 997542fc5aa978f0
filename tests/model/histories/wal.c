/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The WAL of all data directories, as one forest of records. */
#include "tests/model/histories/world.h"

uint8_t wal_append(struct world *world, struct directory *directory)
{
	struct record *record;

	if (world->record_count == RECORDS - 1) {
		driver_stop();
		return directory->head;
	}
	record = &world->records[++world->record_count];
	*record = world->records[directory->head];
	record->parent = directory->head;
	record->lsn++;
	return directory->head = world->record_count;
}

/* No timeline's number is used twice, as with a shared archive. */
void wal_fork(struct world *world, struct directory *directory)
{
	struct record *record = &world->records[wal_append(world, directory)];

	record->fork = record->parent;
	record->timeline = ++world->timelines;
}

/* Makes the directory's last record the row of that grant. */
void wal_row(struct world *world, uint8_t node, uint8_t place, uint8_t grant)
{
	struct node *self = &world->nodes[node];
	struct record *record = &world->records[self->directories[place].head];

	record->row = grant;
	record->admitted[node] = world->grants[grant].incarnation;
	self->files.instance.mark = self->directories[place].head;
	world->last = self->files.instance;
	world->last_node = node;
}

int wal_contains(const struct world *world, uint8_t head, uint8_t record)
{
	while (head > record)
		head = world->records[head].parent;
	return record != 0 && head == record;
}

/* Returns the number of standbys that have received the primary's WAL. */
uint8_t wal_stream(struct world *world, uint8_t primary)
{
	const uint8_t head = head_of(world, primary);
	uint8_t count = 0;

	EACH_NODE (n) {
		struct node *node = &world->nodes[n];

		if (node->server != STANDBY || node->lags ||
		    !wal_contains(world, head, head_of(world, n)))
			continue;
		node->directories[node->place].head = head;
		count++;
	}
	return count;
}

/* For a directory or an incarnation. */
uint8_t name_draw(struct world *world)
{
	if (world->names == UINT8_MAX)
		driver_stop();
	return ++world->names;
}

void directory_put(struct world *world, struct directory *to, uint8_t head)
{
	*to = (struct directory){ head, name_draw(world) };
}

/* vouch removes a directory for good. The oracle checks that every commit of
 * the present branch is still somewhere. */
void directory_remove(struct world *world, uint8_t node, uint8_t place)
{
	struct directory *directory = &world->nodes[node].directories[place];
	uint64_t only_here = world->records[directory->head].commits &
			     world->acknowledged & ~world->overwritten &
			     ~world->records[world->last.mark].waived;

	*directory = (struct directory){ 0 };
	EACH_NODE (n)
		for (int p = 0; p < PLACES; p++)
			only_here &=
				~world->records
					 [world->nodes[n].directories[p].head]
						 .commits;
	if (only_here)
		driver_found(FOUND_LOSS,
			     "n%d removes the last copy of commit %d", node + 1,
			     __builtin_ctzll(only_here) + 1);
}
