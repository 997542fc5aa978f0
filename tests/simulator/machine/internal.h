/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the files of the simulated machine share. */
#ifndef VOUCH_SIMULATOR_INTERNAL_H
#define VOUCH_SIMULATOR_INTERNAL_H

#include <sys/stat.h>

#include "machine/control.h"

/* Sets errno and returns -1, as a system call does. */
static inline int failure(int number)
{
	errno = number;
	return -1;
}

/* --- memory.c --- */

void *memory_reserve(size_t size);
/* Adds a range to the checkpoint that is being taken. */
void memory_save(void *at, size_t size);

/* --- timers.c and nodes.c --- */

void timers_resume(int node);
int64_t node_steady_ms(int node);
int64_t node_hardware_ms(void);

/* --- disk.c --- */

struct bytes {
	char *data; /* has a NUL after its last byte */
	size_t size, room;
};

struct entry {
	struct inode *inode, *durable; /* each may be NULL */
	struct entry *next;
	char name[];
};

struct inode {
	mode_t mode;
	uid_t owner;
	ino_t number;
	nlink_t links;
	int64_t modified_ms;
	int is_volatile; /* below /run or /proc */
	struct bytes cached, durable;
	size_t dirty_from, dirty_to;
	unsigned syncs; /* by processes */
	struct entry *entries;
	struct inode *parent;
	int shared_locks, exclusive_locks;
	pid_t signer;
	unsigned listeners, wakeups;
};

/* The result of resolving a path. `inode` is NULL if only the last name is
 * missing. */
struct place {
	struct inode *directory, *inode;
	char name[NAME_MAX + 1];
};

/* `from` is the directory of a relative path. Returns 0 or an errno. */
int place_find(int node, struct inode *from, const char *path,
	       struct place *place);
/* Gives the name to `inode`, or removes the name for NULL. */
void place_link(struct place *place, struct inode *inode);
void place_create(int node, struct place *place, mode_t mode, uid_t owner);
void inode_write(struct inode *inode, size_t at, const void *data, size_t size);
void inode_truncate(struct inode *inode, size_t size);
void inode_sync(struct inode *inode);
void disk_lose_power(int node);

/* --- processes.c --- */

enum {
	THREADS_MAX = 256,
	DESCRIPTORS_MAX = 48,
	VARIABLES_MAX = 96,
	LINE_SIZE = 512
};

struct open_file {
	struct inode *inode;
	int references, flags, lock, is_listener;
	size_t offset;
	const unsigned *watched;
	unsigned seen;
};

struct process {
	pid_t pid, parent;
	struct sim_program program;
	const char *action;
	char **argv, **variables;
	uid_t user;
	int has_dropped_root, has_session, dies_with_parent;
	int64_t began_ms, stalled_until;
	struct open_file *files[DESCRIPTORS_MAX];
	char line[LINE_SIZE], reason[LINE_SIZE];
	size_t line_length;
	void (*forked)(const char *argument);
};

/* The calling process. It is NULL outside of processes. */
extern struct process *self;

struct process *process_find(pid_t pid);
/* Returns the status of an ended process, as waitpid() reports it. */
int process_status(pid_t pid);
/* Waits for either channel. The second may be NULL. */
int process_await(const void *one, const void *other,
		  struct vouch_deadline deadline);
void processes_lose_power(int node);
/* A boundary call that takes no time, because it stays in the page cache. */
void boundary_cached(const char *call);

/* --- durability.c --- */

/* The system calls report each change, and each file that is opened for one. */
void durable_contents_change(const struct inode *inode);
void durable_name_change(const struct place *place);
void durable_replace(const struct place *place, const struct inode *inode);
void durable_file_open(const struct place *place);
/* Like failure(). The thread now knows that its writes may not be durable. */
int durable_failure(int number);
int durable_sync_is_dropped(const struct inode *inode);
void durable_sync(struct inode *inode);
/* Fails the schedule if the calling thread has an unsynced write. */
void durability_check(const char *effect);

/* --- milestones.c --- */

void milestone_await(const struct sim_breakpoint *breakpoint);
/* The calling process may stop here. */
void milestone_pass(const char *name, const char *subject);
/* The end of the process has been reported. */
void milestone_result(const struct process *process);
/* Call this at each boundary. It ignores a call without an effect. */
void effect_pass(const char *call);

/* --- trace.c --- */

void output_capture(void);

/* --- coroutines.c --- */

/* Only the scheduler creates and resumes a coroutine. */
struct coroutine *coroutine_create(void (*run)(void));
/* Runs it until it yields. */
void coroutine_resume(struct coroutine *coroutine);
void coroutine_yield(void);
void coroutines_save(void);
void coroutine_destroy(struct coroutine *coroutine);

/* --- descriptors.c --- */

int descriptor_open(struct inode *inode, int flags);
/* Returns NULL, with errno set, if the descriptor is not open. */
struct open_file *descriptor_find(int fd);
void descriptors_close(struct process *process);
void inode_stat(const struct inode *inode, struct stat *status);
/* Returns the errno with which a change of that inode fails, or 0. */
int inode_change_error(const struct inode *inode, int needs_space);

#endif
