/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Each node's disk. A file's contents and a directory's entries exist twice: as
 * processes see them, and as a power failure would leave them.
 */
#include "machine/internal.h"

enum { PAGE = 4096 };

static struct {
	struct inode *root, *snapshot;
	int error;
} disks[SIM_NODES_MAX];

/* --- contents ------------------------------------------------------------- */

static void bytes_resize(struct bytes *bytes, size_t size)
{
	if (size >= bytes->room) {
		bytes->room = size < PAGE ? size + 1 : 4 * size;
		bytes->data = realloc(bytes->data, bytes->room);
	}
	if (size > bytes->size)
		memset(bytes->data + bytes->size, 0, size - bytes->size);
	bytes->size = size;
	bytes->data[size] = '\0';
}

static void bytes_copy(struct bytes *to, const struct bytes *from)
{
	bytes_resize(to, from->size);
	if (from->size > 0 && memcmp(to->data, from->data, from->size) != 0)
		memcpy(to->data, from->data, from->size);
}

static void dirty_mark(struct inode *inode, size_t from, size_t to)
{
	if (inode->dirty_to == 0 || from < inode->dirty_from)
		inode->dirty_from = from / PAGE * PAGE;
	if (to > inode->dirty_to)
		inode->dirty_to = (to + PAGE - 1) / PAGE * PAGE;
	inode->modified_ms = sim_wall_clock(sim_here());
}

void inode_truncate(struct inode *inode, size_t size)
{
	dirty_mark(inode, size, inode->cached.size);
	bytes_resize(&inode->cached, size);
}

void inode_write(struct inode *inode, size_t at, const void *data, size_t size)
{
	if (at + size >= inode->cached.size)
		bytes_resize(&inode->cached, at + size);
	memcpy(inode->cached.data + at, data, size);
	dirty_mark(inode, at, at + size);
}

void inode_sync(struct inode *inode)
{
	const size_t size = inode->cached.size, from = inode->dirty_from;
	const size_t to = inode->dirty_to < size ? inode->dirty_to : size;

	for (struct entry *entry = inode->entries; entry; entry = entry->next)
		entry->durable = entry->inode;
	bytes_resize(&inode->durable, size);
	if (from < to)
		memcpy(inode->durable.data + from, inode->cached.data + from,
		       to - from);
	inode->dirty_to = 0;
}

/* --- names ---------------------------------------------------------------- */

static struct entry **entry_find(struct inode *directory, const char *name)
{
	struct entry **at = &directory->entries;

	while (*at &&
	       ((*at)->name[0] != name[0] || strcmp((*at)->name, name) != 0))
		at = &(*at)->next;
	return at;
}

/* Moves the place on by the first name of the path, and returns the rest. */
static const char *place_descend(struct place *place, const char *path)
{
	const struct entry *entry;
	size_t length = 0;

	while (*path && *path != '/' && length < NAME_MAX)
		place->name[length++] = *path++;
	place->name[length] = '\0';
	place->directory = place->inode;
	entry = *entry_find(place->directory, place->name);
	if (entry)
		place->inode = entry->inode;
	else if (strcmp(place->name, "..") == 0)
		place->inode = place->directory->parent;
	else if (length > 0 && strcmp(place->name, ".") != 0)
		place->inode = NULL;
	return path + (*path == '/');
}

int place_find(int node, struct inode *from, const char *path,
	       struct place *place)
{
	place->inode = from && path[0] != '/' ? from : disks[node].root;
	do {
		if (!place->inode || !*path)
			return ENOENT;
		if (!S_ISDIR(place->inode->mode))
			return ENOTDIR;
		path = place_descend(place, path);
	} while (*path);
	return 0;
}

void place_link(struct place *place, struct inode *inode)
{
	struct entry **at = entry_find(place->directory, place->name);

	if (!*at) {
		*at = calloc(1, sizeof(**at) + strlen(place->name) + 1);
		(void)strcpy((*at)->name, place->name);
	}
	if ((*at)->inode)
		(*at)->inode->links--;
	place->inode = (*at)->inode = inode;
	place->directory->modified_ms = sim_wall_clock(sim_here());
	if (inode) {
		inode->links++;
		inode->parent = place->directory;
	} else if (!(*at)->durable) {
		*at = (*at)->next;
	}
}

static void place_sync(const struct place *place)
{
	struct entry *entry = *entry_find(place->directory, place->name);

	if (entry)
		entry->durable = entry->inode;
}

void place_create(int node, struct place *place, mode_t mode, uid_t owner)
{
	static ino_t numbers;
	struct inode *inode = calloc(1, sizeof(*inode));

	inode->mode = mode;
	inode->owner = owner;
	inode->number = ++numbers;
	inode->modified_ms = sim_wall_clock(node);
	inode->is_volatile =
		place->directory == disks[node].root
			? vouch__is_one_of(place->name,
					   VOUCH_LIST("run", "proc"))
			: place->directory->is_volatile;
	place_link(place, inode);
}

/* --- access from outside -------------------------------------------------- */

static struct inode *path_make(int node, const char *path, mode_t mode)
{
	const int is_system = vouch__starts_with_any(
		path, VOUCH_LIST("/etc", "/usr", "/proc"));
	struct place place = { .inode = disks[node].root };

	while (place.inode && *path) {
		path = place_descend(&place, path);
		if (!place.inode)
			place_create(
				node, &place, *path ? S_IFDIR | 0755 : mode,
				is_system || place.directory == disks[node].root
					? 0
					: SIM_DATABASE_USER);
		place_sync(&place);
	}
	return place.inode;
}

void sim_directory_make(int node, const char *path)
{
	(void)path_make(node, path, S_IFDIR | 0700);
}

void sim_file_write(int node, const char *path, const char *text)
{
	struct inode *inode = path_make(
		node, path,
		S_IFREG | (vouch__starts_with(path, "/var") ? 0600 : 0755));

	inode_truncate(inode, 0);
	inode_write(inode, 0, text, strlen(text));
	inode_sync(inode);
}

const char *sim_file_read(int node, const char *path)
{
	struct place place;

	if (place_find(node, NULL, path, &place) != 0 || !place.inode)
		return NULL;
	return place.inode->cached.data ? place.inode->cached.data : "";
}

void sim_file_remove(int node, const char *path)
{
	struct place place;

	if (place_find(node, NULL, path, &place) != 0)
		return;
	place_link(&place, NULL);
	place_sync(&place);
}

/* --- faults --------------------------------------------------------------- */

int sim_disk_error(int node)
{
	return disks[node].error;
}

void sim_disk_fail(int node, int error)
{
	disks[node].error = error;
}

static void tree_sync(struct inode *inode)
{
	inode_sync(inode);
	for (struct entry *entry = inode->entries; entry; entry = entry->next)
		if (entry->inode)
			tree_sync(entry->inode);
}

void sim_disk_sync(int node)
{
	tree_sync(disks[node].root);
}

/* The kernel may have written an inode back, or a part of what was appended. */
static void tree_lose_power(struct inode *inode, int written_percent)
{
	if (sim_chance(written_percent)) {
		const size_t size = inode->cached.size;

		if (size > inode->durable.size && sim_chance(30))
			inode->cached.size -= (size_t)sim_random(
				(int)(size - inode->durable.size));
		inode_sync(inode);
	}
	bytes_copy(&inode->cached, &inode->durable);
	inode->dirty_to = 0;
	inode->links = 1;
	for (struct entry *entry = inode->entries; entry; entry = entry->next) {
		if (entry->durable && entry->durable->is_volatile)
			entry->durable = NULL;
		entry->inode = entry->durable;
		if (entry->inode)
			tree_lose_power(entry->inode, written_percent);
	}
}

void disk_lose_power(int node)
{
	tree_lose_power(disks[node].root, sim_chance(50) ? 0 : 60);
}

void sim_disk_erase(int node)
{
	struct inode *root = calloc(1, sizeof(*root));

	root->mode = S_IFDIR | 0755;
	root->parent = root;
	disks[node].root = root;
	disks[node].error = 0;
	path_make(node, "/var/lib", root->mode)->owner = 0;
}

/* Copies what is durable. */
static struct inode *tree_copy(const struct inode *from)
{
	struct inode *to = malloc(sizeof(*to));
	struct place place = { .directory = to };

	*to = (struct inode){ .mode = from->mode,
			      .owner = from->owner,
			      .number = from->number,
			      .modified_ms = from->modified_ms,
			      .parent = to };
	bytes_copy(&to->cached, &from->durable);
	bytes_copy(&to->durable, &from->durable);
	for (struct entry *entry = from->entries; entry; entry = entry->next) {
		if (!entry->durable || entry->durable->is_volatile)
			continue;
		VOUCH_PRINT(place.name, "%s", entry->name);
		place_link(&place, tree_copy(entry->durable));
		place_sync(&place);
	}
	return to;
}

void sim_disk_snapshot(int node)
{
	disks[node].snapshot = tree_copy(disks[node].root);
}

void sim_disk_rollback(int node)
{
	disks[node].root = tree_copy(disks[node].snapshot);
}
