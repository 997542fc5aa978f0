/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This folder finds out what a successful fencing proves (P6-A1): from the
 * fence agent, its parameters, the fencing topology, and the fencer's history.
 */
#ifndef VOUCH_CLUSTER_PACEMAKER_FENCING_FENCER_H
#define VOUCH_CLUSTER_PACEMAKER_FENCING_FENCER_H

#include <libxml/tree.h>

#include "cluster/cluster.h"
#include "kernel/facts/facts.h"

/* --- fence_agents.c ------------------------------------------------------- */

/*
 * This table has what each fence agent's success proves (P6-A1).
 *
 * The table has every agent of Debian's fence-agents, fence-virt and
 * cluster-glue, of Debian 12 and 13, those of Pacemaker and of sbd, and what
 * fence-agents has had since. Each stands there as its own source and meta-data
 * describe it. An agent that is not in the table is one that nothing is known
 * of.
 */

enum vouch_fence_class {
	/* The agent is not in the table, or its effect depends on the machine.
	   An operator decides. */
	VOUCH_FENCE_CLASS_UNKNOWN = 0,
	/* Nothing that ran there runs any more: the power was off, or the
	 * machine was reset, or its kernel crashed and another one dumps its
	 * memory. */
	VOUCH_FENCE_CLASS_POWER = 1,
	/* A watchdog's timer on that machine must have run out. */
	VOUCH_FENCE_CLASS_TIMER = 2,
	/* The machine goes on: only its storage, its network or its tasks were
	 * taken from it. Or the agent did nothing to it at all. */
	VOUCH_FENCE_CLASS_RUNNING = 3,
};

/* When the machine may keep running although the agent succeeded (RUNNING). */
enum vouch_fence_weak {
	/* With its parameter at `value`; NULL: at any value. fence-agents only
	 * checks whether a switch is there, so that "0" turns it on as well. */
	VOUCH_FENCE_WEAK_ALWAYS = 0,
	/* The same, but only if the fencer may request a reset. An agent that
	   powers the machine off waits until it is off. */
	VOUCH_FENCE_WEAK_RESET = 1,
};

enum { VOUCH_FENCE_PARAMETERS_MAX = 2 };
struct vouch_fence_agent {
	const char *name; /* as the CIB has it: "fence_scsi", "external/ssh" */
	enum vouch_fence_class class;
	enum vouch_fence_habit habit; /* of one whose class is UNKNOWN */
	enum vouch_fence_weak weak;
	const char *parameters[VOUCH_FENCE_PARAMETERS_MAX]; /* NULL: none */
	const char *value;
	int needs_node_power; /* as a management board does */
};

/* NULL: it is not in the table. */
const struct vouch_fence_agent *vouch__fence_agent_find(const char *name);

/* --- fence_device.c ------------------------------------------------------- */

struct vouch_fence_device {
	char id[VOUCH_NAME_SIZE]; /* "unclear" where a shell could not take it
				   */
	const xmlNode
		*element;  /* NULL: a level names it, and no resource is it */
	const char *agent; /* NULL: it names none */
	const char *parameter; /* of the device, that makes it so; NULL: none */
	enum vouch_fence_class class;
	enum vouch_fence_habit habit;
	/* 1: so it is only where the fencer asks it for a reset. Of several
	 * devices in one level it never does: it turns all off, then on. */
	int by_reset;
	int needs_node_power;
};

/* Is it configured as one, by itself or by its template? */
int vouch__is_fence_device(const xmlNode *cib, const xmlNode *resource);

/* 0: the element, a primitive, is no fence device. One without a class or a
 * type may be one. */
int vouch__fence_device_read(const xmlNode *cib, const xmlNode *element,
			     struct vouch_fence_device *device);

/* The device that a fencing level names. */
void vouch__fence_device_find(const xmlNode *cib, const char *id,
			      struct vouch_fence_device *device);

/* Returns true if the fencer may use the device for that node. */
int vouch__fence_device_reaches(const xmlNode *cib,
				const struct vouch_fence_device *device,
				const char *node);

/* Takes the next node from "n1 n2", "n1,n2" or the map "n1:4;n2:5,6"; 0: that
 * was all. The second: is the node among them? */
int vouch__fence_host_next(const char **text, char name[VOUCH_NAME_SIZE]);
int vouch__fence_hosts_have(const char *text, const char *node);

/* A name that may stand in a command that is copied into a shell, or
 * `otherwise`. */
void vouch__plain_copy(char to[VOUCH_NAME_SIZE], const char *text,
		       const char *otherwise);

/* --- fence_topology.c ----------------------------------------------------- */

/*
 * Which devices fence a node, as the fencer chooses them.
 *
 * Where fencing levels name the node, nothing else is used for it: the levels
 * are tried one after the other until every device of one succeeded. Where none
 * does, any one device that can fence the node is enough.
 */

/* The first level that is for the node, and the next one after `level`; NULL:
 * there is none. `node` is an element of <nodes>. */
const xmlNode *vouch__level_first(const xmlNode *cib, const xmlNode *node);
const xmlNode *vouch__level_next(const xmlNode *cib, const xmlNode *level,
				 const xmlNode *node);

/* Takes the next name from a level's list of devices, at *list; 0: that was
 * all. */
int vouch__level_device(const char **list, char *id, size_t size);

/* What the fence devices prove (P6-A1). */
void vouch__cib_devices_read(const xmlNode *cib,
			     struct vouch_fence_devices *devices);

/* Returns whether a successful fencing may have been a watchdog's timer. It is
 * UNKNOWN if a device may have left the machine running, whatever an operator
 * has confirmed. */
enum vouch_answer
vouch__cib_timer_read(const xmlNode *cib,
		      const struct vouch_fence_devices *devices);

/* --- fencing_history.c ---------------------------------------------------- */

/*
 * The fencer's history as facts.
 *
 * How the fencer keeps it decides what can be concluded:
 * - A confirmation by stonith_admin --confirm is a success with the delegate
 *   "a human".
 * - A watchdog timer that ran out is a success whose delegate is the node that
 *   waited; nothing in the entry distinguishes it from a device. So wherever
 * the cluster allows watchdog fencing, every success not by a human may be one.
 * That is what the cluster allows now, not what it did then: a snapshot
 * remembers both, and the kernel concludes from both (vouch__fencing_executor).
 * - An entry has no id for clients, and its completion time is not the
 * origin's: each fencer notes its own clock when it hears of the result, and
 * one that restarted takes over the times of a peer. A time would make an old
 * fencing look new after a restart. The identity is therefore a count: "the
 * second successful off of n1 that names a node". It has nothing that a change
 * of the configuration changes. Entries that vanish make it smaller, and then a
 * new fencing looks old, which refuses; never the other way round. Within one
 *   process of a fencer (see below) each entry keeps its time, which identifies
 * it.
 */

struct stonith_history_s;

enum vouch_fencing_action vouch__fencing_action_of(const char *action);
enum vouch_fencing_state vouch__fencing_state_of(int state);
enum vouch_executor vouch__fencing_executor_of(const char *delegate);

/* Pending entries first, then newest first. Of more than fit the oldest are
 * left out; the condition is MALFORMED when that left a target without its
 * newest, or any entry made no sense. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__fencing_list_fill(
	const struct stonith_history_s *history, enum vouch_answer watchdog,
	struct vouch_fencing_list *list, struct vouch_error *error);

/* Asks the local fencer. In a worker only. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__fencing_query(enum vouch_answer watchdog, struct vouch_deadline deadline,
		     struct vouch_fencing_list *list,
		     struct vouch_error *error);

/*
 * A fencer keeps its history in memory. A fencer that has just started receives
 * older entries from its peers, up to half a minute later, and with their
 * times. A fencer that has run for longer keeps each entry with the time that
 * it noted itself. If it no longer reports an entry, someone has cleaned up the
 * history.
 */

enum { VOUCH_FENCER_SETTLED_S = 40 };

/* Identifies the process at the other end of `connection`. The text is empty if
 * that process is unknown, or started less than `settled_s` ago. */
void vouch__fencer_life(int connection, int settled_s,
			char run_id[VOUCH_NAME_SIZE]);

#endif
