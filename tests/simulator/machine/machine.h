/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The simulated machines: nodes, the network, time, processes and disks.
 *
 * Code runs either in a process, which is a coroutine on one node, or outside
 * of all processes, as timers and events do. Only a process can wait. A killed
 * process never returns from the call in which it waits, and releases nothing.
 * All memory is restored after a schedule, so state can be static.
 */
#ifndef VOUCH_SIMULATOR_MACHINE_H
#define VOUCH_SIMULATOR_MACHINE_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#include "common/deadline.h"

#define SIM_PRINTF(at) __attribute__((format(printf, at, at + 1)))

/* Begins the definition that replaces a function of libc or of vouch. The build
 * passes each such name to the linker's --wrap. */
#define SIM_REPLACE(type, name)                                                \
	__typeof__(name) __real_##name, __wrap_##name;                         \
	type __wrap_##name

/* --- nodes and the network ------------------------------------------------ */

enum { SIM_NODES_MAX = 5, SIM_NO_NODE = -1 };

struct sim_node {
	char name[4];	  /* "n1" for index 0 */
	char address[16]; /* "192.0.2.1" */
	int is_on, is_paused;
	unsigned boot; /* rises with each power-on */
};

extern struct sim_node sim_nodes[SIM_NODES_MAX];
extern int sim_node_count;

/* Returns the index for a name or an address, or SIM_NO_NODE. */
int sim_node_find(const char *name);
/* Returns true if the node is on and not paused. */
int sim_node_runs(int node);
/* Both inform the models, and do nothing if the node is in that state. A
 * process must not change the state of its own node. */
void sim_node_power(int node, int is_on);
void sim_node_pause(int node, int is_paused);

enum sim_network { SIM_NETWORK_CLUSTER, SIM_NETWORK_DATABASE, SIM_NETWORKS };

/* Returns true if both nodes run, and packets get from one to the other. */
int sim_link_delivers(enum sim_network network, int from, int to);
/* The same in both directions, as a connection needs it. */
int sim_link_connects(enum sim_network network, int a, int b);

/* --- randomness, time and timers ------------------------------------------ */

/* Returns a number below `bound`. Each source line has its own sequence, so a
 * schedule changes little when shrinking removes one of its events. */
#define sim_random(bound) sim_random_at(__FILE__, __LINE__, bound)
#define sim_chance(percent) (sim_random(100) < (percent))
int sim_random_at(const char *file, int line, int bound);

/* Returns the true time in ms. The clocks of a node differ after a reboot or a
 * pause, so convert a deadline with vouch__deadline_left_ms(). */
int64_t sim_now(void);
/* Returns that node's wall clock, in ms since 1970. */
int64_t sim_wall_clock(int node);

/* Calls `fire` after `ms`, outside of all processes. A node's timer waits while
 * the node is paused, and is dropped when it loses power. A timer of
 * SIM_NO_NODE always fires. Timers of the same time fire in their order. */
void sim_timer(int node, int64_t ms, void (*fire)(int node, intptr_t data),
	       intptr_t data);

/* --- processes ------------------------------------------------------------ */

struct sim_program {
	int node;
	const char *name; /* for the trace */
	int (*main)(int argc, char **argv);
	/* Both end with NULL, may be NULL, and are copied. */
	const char *const *argv, *const *environment;
	/* Runs outside of all processes, and not after a power failure.
	 * `status` is the exit code or SIM_KILLED. `reason` is the last OCF
	 * exit reason, or empty. It may be NULL. */
	void (*ended)(int node, intptr_t data, int status, const char *reason);
	intptr_t data;
};

enum { SIM_KILLED = -1 };

/* The process starts as root, after the caller has returned or waits. */
pid_t sim_process_start(const struct sim_program *program);
/* Also kills the children without a session of their own. Does nothing if the
 * process has terminated. No id is used twice. */
void sim_process_kill(pid_t pid);
int sim_process_exists(pid_t pid);

/* The calling process and its node; 0 and SIM_NO_NODE outside of processes. */
pid_t sim_self(void);
int sim_here(void);
/* Returns false after vouch__privilege_drop(). */
int sim_can_become_root(void);

/* Each entry of a model's table calls this first, and an entry with an effect
 * calls it again afterwards. Time may pass, and any fault may happen. `call`
 * must be a constant, such as "engine.promote" or "cluster.grant_claim done".
 */
void sim_boundary(const char *call);
void sim_sleep(int64_t ms);
/* Sleeps until sim_wake() for that address, or until the deadline. Returns
 * false at once if the deadline has passed, like vouch__wait(). */
int sim_await(const void *channel, struct vouch_deadline deadline);
void sim_wake(const void *channel);

/* Returns a descriptor of the calling process that is readable while `*value`
 * differs from its present value. Call sim_wake(value) after a change. */
int sim_descriptor_watch(const unsigned *value);

/* vouch__program_start() runs `main` for a program with this base name. */
void sim_program_install(const char *name, int (*main)(int argc, char **argv));

enum sim_call { SIM_READ, SIM_WRITE, SIM_REQUEST, SIM_CONNECT, SIM_CALLS };

/* Returns true if the caller must fail now, although nothing is broken. */
int sim_call_fails(enum sim_call kind);

/* --- disks ---------------------------------------------------------------- */

/* In a process, the file functions of libc reach its node's disk. These reach
 * any disk from anywhere. They are durable at once, and never fail or wait. */

enum { SIM_DATABASE_USER = 26 }; /* the uid and gid of "postgres" */

/* Both create missing parents. The owner is root below /etc, /usr and /proc,
 * and the database's user elsewhere. */
void sim_directory_make(int node, const char *path);
void sim_file_write(int node, const char *path, const char *text);
/* Returns NULL if there is no such file. */
const char *sim_file_read(int node, const char *path);
/* Removes a file or a whole directory, if it exists. */
void sim_file_remove(int node, const char *path);
/* Returns the errno with which writes fail at present, or 0. */
int sim_disk_error(int node);

/* Returns true if this run omits the syncs of that kind, as a seeded bug. */
int sim_sync_is_dropped(const char *kind);
/* A schedule can stop at the first commit of each run of a server and `k`. */
void sim_milestone_acknowledged(int node, unsigned run, int k);

/* --- the trace ------------------------------------------------------------ */

/* sim_trace() is for the few lines that explain a failure: actions, results,
 * fencing, membership and roles. sim_detail() is for --verbose. Neither
 * evaluates its arguments unless the line is printed. */
extern int sim_trace_level;
#define sim_trace(...) (sim_trace_level >= 1 ? sim_print(__VA_ARGS__) : (void)0)
#define sim_detail(...)                                                        \
	(sim_trace_level >= 2 ? sim_print(__VA_ARGS__) : (void)0)
void sim_print(int node, const char *format, ...) SIM_PRINTF(2);

/* Ends the schedule as a failure. Shrinking preserves the `kind`. */
_Noreturn void sim_fail(const char *kind, const char *format, ...)
	SIM_PRINTF(2);
/* Adds one to a figure in the summary. */
void sim_count(const char *what);

#endif
