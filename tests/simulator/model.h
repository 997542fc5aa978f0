/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * What the models of PostgreSQL and Pacemaker provide to the schedules and to
 * the oracle. They also define vouch__engine_find() and vouch__cluster_find().
 */
#ifndef VOUCH_SIMULATOR_MODEL_H
#define VOUCH_SIMULATOR_MODEL_H

#include "machine/machine.h"

#define SIM_RESOURCE "db"
#define SIM_PGDATA "/var/lib/postgresql/data"
#define SIM_BINDIR "/usr/lib/postgresql/bin"

/* --- events --------------------------------------------------------------- */

/* The schedule draws these, and a script states them. */
struct sim_target {
	int node;
	int other; /* another node */
	int value; /* 0 to 999, for a variant or a duration; 0 is the plainest
		    */
};

struct sim_event {
	const char *name; /* "server-crash"; NULL ends a table */
	int weight;	  /* 10 is usual; 0: only a script uses the event */
	/* Runs outside of all processes. Returns false if it had no effect. */
	int (*apply)(struct sim_target target);
	/* Ends a lasting fault. A schedule calls it some time later, or never
	 * before `heal`. It may be NULL. */
	void (*undo)(struct sim_target target);
	int is_operation; /* routine work, which does not count as a fault */
};

/* Each function may be NULL, and must not wait. */
struct sim_model {
	const struct sim_event *events;
	/* Runs once, while all nodes are off. */
	void (*init)(void);
	/* These three run after the change. */
	void (*power)(int node, int is_on);
	void (*pause)(int node, int is_paused);
	void (*network_changed)(void);
	/* Releases what an ended or killed process held, such as a claim. */
	void (*process_ended)(int node, pid_t pid);
	/* The node is off, and has an empty disk now. */
	void (*reinstall)(int node);
	/* Saves what is durable, and puts it back while the node is off. A node
	 * has one snapshot. */
	void (*snapshot)(int node);
	void (*rollback)(int node);
	/* Ends all of the model's faults, as an administrator would: daemons
	 * are started, and failures are cleaned up. All nodes run, and the
	 * network is whole. It may be called repeatedly. */
	void (*heal)(void);
};

extern const struct sim_model sim_machines, sim_postgresql, sim_pacemaker,
	sim_commands;

/* --- PostgreSQL ----------------------------------------------------------- */

/* Creates the database, and runs it as a primary that vouch has not adopted. */
void sim_server_create(int node);
/* Replaces the data directory by a base backup, and leaves the server stopped.
 * Returns false if that is not possible now. */
int sim_server_clone(int node, int source);
/* Returns true if a server is out of recovery there, even on a paused node. */
int sim_server_is_primary(int node);
/* Returns true if the running server was started or promoted manually. */
int sim_server_is_manual(int node);
/* Begins a client's commit. Returns false if the server does not accept it.
 * Commits are numbered from 1, and stay below SIM_COMMITS_MAX. */
enum { SIM_COMMITS_MAX = 1024 };
int sim_server_commit(int node, int commit);
/* Returns true if the node's WAL has the commit, even if the node is off. */
int sim_server_has_commit(int node, int commit);

/* The model calls these. `k` is the number of standbys that the server's
 * setting made the commit wait for. */
void sim_oracle_acknowledged(int node, int commit, int k);
void sim_oracle_claimed(int node);
void sim_oracle_promoted(int node);
void sim_oracle_read(int node, int commit);
/* vouch is about to stop that server. */
void sim_oracle_stopping(int node);

/* --- Pacemaker ------------------------------------------------------------ */

/* Sets a parameter in each CIB of a site, before the resource is enabled. */
void sim_resource_define(unsigned site, const char *name, const char *value);
/* Returns its value in that node's CIB, or NULL. */
const char *sim_resource_parameter(int node, const char *name);
/* Until this call the cluster forms and stores records, but runs no action. */
void sim_resource_enable(void);
int sim_pacemaker_runs(int node);
/* Returns true if no action other than a monitor, and no fencing, is due. */
int sim_pacemaker_is_idle(void);

/* The main() of the resource agent, for sim_process_start(). */
int sim_agent_main(int argc, char **argv);
/* The model calls this when it reports a node as fenced that is still on. */
void sim_oracle_falsely_fenced(int node);

/* --- the administrator ---------------------------------------------------- */

/* Starts a command, such as "switchover n2 --yes". Returns false if it cannot.
 */
int sim_command_run(int node, const char *line);
int sim_commands_are_idle(void);

/* Returns the running primary that was promoted last, or SIM_NO_NODE. */
int sim_primary(void);
/* An operator gives up the commits that this node lacks. */
void sim_oracle_loss_accepted(int node);
/* Prints a result of a script, or adds it to the trace. */
void sim_verdict(const char *format, ...) SIM_PRINTF(1);

/* The nodes of the second site, with one bit for each; 0 with one site. */
extern unsigned sim_second_site;
/* Returns the nodes of that node's site, which are one Pacemaker cluster. */
unsigned sim_site_of(int node);

/* With manager=none, Pacemaker never runs, and scripts start the servers. */
extern int sim_is_standalone;
void sim_standalone_enable(void);

#endif
