/* SPDX-License-Identifier: GPL-2.0-or-later */
/* How a schedule drives the machines. The models do not need this. */
#ifndef VOUCH_SIMULATOR_CONTROL_H
#define VOUCH_SIMULATOR_CONTROL_H

#include "common/base.h"
#include "machine/machine.h"

struct vouch_event;

/* Starts all random sequences again. */
void sim_random_seed(uint64_t seed);
/* Runs timers and processes for `ms`. Returns false if a process has stopped at
 * a breakpoint before that. */
int sim_run(int64_t ms);

/* A process stops at the `count`th boundary call whose name contains `call`.
 * `action` is the first argument of its program. "any" matches everything.
 * A call that begins with "first." names milestones instead (milestones.c). */
struct sim_breakpoint {
	char action[24], call[40];
	int count;
};

/* The schedule has stopped at a milestone outside of all processes. */
enum { SIM_NO_PROCESS = -1 };

struct sim_stop {
	int node;
	pid_t pid; /* 0: no process is at a breakpoint */
	const char *action, *call;
};

extern struct sim_stop sim_stop;
/* Sets the only breakpoint, or removes it for NULL. */
void sim_breakpoint_set(const struct sim_breakpoint *breakpoint);

/* Returns one of the node's processes, or 0. */
pid_t sim_process_pick(int node, int number);
/* The process gets no CPU time for `ms`. */
void sim_process_stall(pid_t pid, int64_t ms);

/* One call of that kind fails on the node, after `spared` have succeeded. */
void sim_call_fail(int node, enum sim_call kind, int spared);
void sim_call_spare(int node);

void sim_nodes_create(int count);
/* Chooses whether the node's monotonic and system clocks stop during a pause.
 * The hardware clock never does. */
void sim_clocks_stop_in_pause(int node, int stop);
void sim_clock_step(int node, int64_t ms);
/* Returns true if the link has changed. The caller informs the models. */
int sim_link_set(enum sim_network network, int from, int to, int is_cut);

/* Writes fail with ENOSPC or EROFS, and flushes with EIO. 0 ends the fault. */
void sim_disk_fail(int node, int error);
void sim_disk_sync(int node);
void sim_disk_erase(int node);
void sim_disk_snapshot(int node);
void sim_disk_rollback(int node);

/* A thread may then act on its unsynced writes, and only the harm counts. */
extern int sim_durability_is_unchecked;
int sim_sync_kind_exists(const char *kind);
/* From now on, each sync of that kind of write succeeds without an effect. */
void sim_sync_drop(const char *kind);

/* Takes over the standard streams, and forbids all system calls that could
 * reach the real machine. `sim_output` remains the real standard output. */
void sim_confine(void);
extern FILE *sim_output;
/* Calls `run` in a real child process, and returns its wait status. Afterwards
 * all memory but the caller's stack is as it was before the first such call. */
int sim_branch(int (*run)(void *data), void *data);
/* Ends this real process. */
_Noreturn void sim_exit(int status);

/* --- what the machines report --------------------------------------------- */

void sim_on_power(int node, int is_on);
void sim_on_pause(int node, int is_paused);
void sim_on_process_end(int node, pid_t pid);
void sim_on_event(int node, const struct vouch_event *event);

#endif
