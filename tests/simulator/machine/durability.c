/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * A state file or a journal record must be durable before its writer acts
 * (P6-F2). This file lists the writes that each thread has yet to sync, and
 * fails the schedule if the thread has another effect first.
 *
 * A write has the kind "file:ROW", for its row in storage/state_files.h, or
 * "record:TYPE" in the journal. README.md lists the other kinds.
 */
#include "invariants/invariants.h"
#include "machine/internal.h"
#include "model.h"
#include "storage/state_files.h"

#define TEMPORARY ".new"
#define RECORD "record:"
#define TYPE_KEY "{\"type\":\""

enum { KIND_SIZE = 40, UNSYNCED_MAX = 4 };

int sim_durability_is_unchecked;
static const char *dropped = "";

static const char *const file_kinds[] = {
#define FILE_KIND(row, ...) "file:" #row,
	VOUCH_STATE_ROWS(FILE_KIND)
#undef FILE_KIND
};

/* A sync by any process makes the write durable. */
static __thread struct unsynced {
	const struct inode *inode; /* NULL: this slot is free */
	unsigned syncs;		   /* of the inode, before the write */
	char kind[KIND_SIZE];
} unsynced[UNSYNCED_MAX];

/* --- the kinds ------------------------------------------------------------ */

int sim_sync_kind_exists(const char *kind)
{
	VOUCH_EACH (known, file_kinds, VOUCH_COUNT(file_kinds))
		if (strcmp(*known, kind) == 0)
			return 1;
	return vouch__starts_with(kind, RECORD) ||
	       vouch__is_one_of(kind, VOUCH_LIST("contents", "directory",
						 "journal-open", "wal"));
}

void sim_sync_drop(const char *kind)
{
	dropped = kind;
}

int sim_sync_is_dropped(const char *kind)
{
	return strcmp(kind, dropped) == 0;
}

static int is_temporary(const char *name)
{
	const char *suffix = strrchr(name, '.');

	return name[0] == '.' && suffix != name &&
	       strcmp(suffix, TEMPORARY) == 0;
}

/* Returns VOUCH_FILE_COUNT unless the name is that of a durable state file, or
 * of its temporary file. A row without a format is a lock, a log or a copy. */
static enum vouch_state_file row_find(const struct inode *directory,
				      const char *name)
{
	char plain[NAME_MAX + 1];
	enum vouch_state_file row;
	struct place state;

	if (place_find(sim_here(), NULL, VOUCH_STATEDIR "/" SIM_RESOURCE,
		       &state) != 0 ||
	    state.inode != directory)
		return VOUCH_FILE_COUNT;
	if (is_temporary(name)) {
		VOUCH_PRINT(plain, "%.*s",
			    (int)(strlen(name + 1) - strlen(TEMPORARY)),
			    name + 1);
		name = plain;
	}
	row = vouch__state_file_of(name);
	return row == VOUCH_FILE_COUNT || row == VOUCH_FILE_ADVISORY ||
			       vouch__state_is_advisory(row) ||
			       !vouch__state_files[row].format
		       ? VOUCH_FILE_COUNT
		       : row;
}

/* Returns an empty name for a file that was removed. */
static const char *name_of(const struct inode *inode)
{
	for (const struct entry *entry = inode->parent->entries; entry;
	     entry = entry->next)
		if (entry->inode == inode)
			return entry->name;
	return "";
}

static void last_record_kind(const struct bytes *journal, char *kind)
{
	const char *line = memrchr(journal->data, '\n', journal->size - 1);
	const char *type = strstr(line ? line : journal->data, TYPE_KEY);

	type = type ? type + strlen(TYPE_KEY) : "";
	(void)snprintf(kind, KIND_SIZE, RECORD "%.*s", (int)strcspn(type, "\""),
		       type);
}

/* --- the writes that are not durable yet ---------------------------------- */

/* A file that was replaced needs no sync. */
static int is_pending(const struct unsynced *write)
{
	return write->inode && write->inode->links > 0 &&
	       write->inode->syncs == write->syncs;
}

static struct unsynced *pending_find(const struct inode *inode)
{
	VOUCH_EACH (write, unsynced, UNSYNCED_MAX)
		if (write->inode == inode && is_pending(write))
			return write;
	return NULL;
}

/* A full list has enough entries to fail the next check. */
static void pending_add(const struct inode *inode, const char *kind)
{
	struct unsynced *slot = pending_find(inode);

	VOUCH_EACH (write, unsynced, UNSYNCED_MAX)
		if (!slot && !is_pending(write))
			slot = write;
	if (!slot)
		return;
	*slot = (struct unsynced){ .inode = inode, .syncs = inode->syncs };
	VOUCH_PRINT(slot->kind, "%s", kind);
}

static void write_report(const char *kind)
{
	char figure[2 * KIND_SIZE];

	VOUCH_PRINT(figure, "durable write: %s", kind);
	sim_count(figure);
	milestone_pass("first.write", kind);
}

void durable_contents_change(const struct inode *inode)
{
	const char *name = inode->is_volatile ? "" : name_of(inode);
	const enum vouch_state_file row = row_find(inode->parent, name);
	char kind[KIND_SIZE];

	if (row == VOUCH_FILE_COUNT || inode->cached.size == 0)
		return;
	if (row != VOUCH_FILE_JOURNAL || is_temporary(name)) {
		pending_add(inode, file_kinds[row]);
		return;
	}
	last_record_kind(&inode->cached, kind);
	pending_add(inode, kind);
	if (inode->cached.data[inode->cached.size - 1] == '\n')
		write_report(kind);
}

void durable_name_change(const struct place *place)
{
	const enum vouch_state_file row =
		row_find(place->directory, place->name);

	if (row == VOUCH_FILE_COUNT || is_temporary(place->name))
		return;
	pending_add(place->directory, file_kinds[row]);
	write_report(file_kinds[row]);
}

void durable_replace(const struct place *place, const struct inode *inode)
{
	const enum vouch_state_file row =
		row_find(place->directory, place->name);

	if (row == VOUCH_FILE_JOURNAL)
		invariants_journal_rotate(inode);
	else if (row < VOUCH_FILE_JOURNAL && !is_temporary(place->name))
		invariants_file_replace(
			row, place->inode ? place->inode->cached.data : NULL,
			inode->cached.data);
}

/* A writer of the journal may act on a record whose writer was killed. */
void durable_file_open(const struct place *place)
{
	if (place->inode->dirty_to != 0 && !is_temporary(place->name) &&
	    row_find(place->directory, place->name) == VOUCH_FILE_JOURNAL)
		pending_add(place->inode, "journal-open");
}

int durable_failure(int number)
{
	memset(unsynced, 0, sizeof(unsynced));
	return failure(number);
}

static int is_dropped(const struct unsynced *write)
{
	if (S_ISDIR(write->inode->mode))
		return sim_sync_is_dropped(write->kind) ||
		       sim_sync_is_dropped("directory");
	return sim_sync_is_dropped(write->kind) ||
	       (sim_sync_is_dropped("contents") &&
		is_temporary(name_of(write->inode)));
}

int durable_sync_is_dropped(const struct inode *inode)
{
	const struct unsynced *write = pending_find(inode);

	if (!write || !is_dropped(write))
		return 0;
	sim_detail(sim_here(), "%s[%d] omits the sync of %s", self->action,
		   self->pid, write->kind);
	return 1;
}

void durable_sync(struct inode *inode)
{
	const struct unsynced *write = pending_find(inode);
	const int completes =
		write && (S_ISDIR(inode->mode) ||
			  (vouch__starts_with(write->kind, RECORD) &&
			   inode->cached.size > 0 &&
			   inode->cached.data[inode->cached.size - 1] == '\n'));

	inode_sync(inode);
	inode->syncs++;
	if (S_ISREG(inode->mode) && strcmp(name_of(inode), "journal") == 0)
		invariants_journal_sync();
	if (completes)
		milestone_pass("first.sync", write->kind);
}

void durability_check(const char *effect)
{
	VOUCH_EACH (write, unsynced, UNSYNCED_MAX)
		if (is_pending(write) && !sim_durability_is_unchecked)
			sim_fail("unsynced write",
				 "%s on %s has reached %s, and a power failure "
				 "would lose %s",
				 self->action, sim_nodes[sim_here()].name,
				 effect, write->kind);
}
