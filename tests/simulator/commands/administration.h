/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The administrator runs the real `vouch` program. The files admin_*.c model
 * the engine's second table, for a database without tablespaces, links,
 * unlogged tables and slots of its own. The entries that only those need stay
 * NULL.
 */
#ifndef VOUCH_SIMULATOR_COMMANDS_ADMINISTRATION_H
#define VOUCH_SIMULATOR_COMMANDS_ADMINISTRATION_H

#include "engines/engine_admin.h"
#include "postgresql/server.h"

void admin_query_entries(struct vouch_engine_admin *admin);
void admin_rejoin_entries(struct vouch_engine_admin *admin);
void admin_upgrade_entries(struct vouch_engine *engine);
enum vouch_error_code admin_vacancy_check(const struct vouch_config *config,
					  struct vouch_error *error);

/* The main() of `vouch`. */
int sim_cli_main(int argc, char **argv);
/* Returns false if the node does not run. */
int command_start(int node, const char *format, ...) SIM_PRINTF(2);
#define REASON " --reason=simulated"
/* Returns true while any command runs. */
int commands_run(void);
/* Returns true if the command that was started last has ended with success. */
int command_has_succeeded(void);
/* A command has named the standbys of a contract, or has removed a member. */
extern int commands_have_chosen_members;
/* Returns the target, or the other node if the target is the primary. */
int standby_of(struct sim_target target);

/* The next new history counts as that of a major upgrade on the target. The
 * configuration files of the other nodes name the old data directory. With
 * value=1, the other node has no such file. */
int upgrade_record(struct sim_target target);

/* The primary is lost for good while replication is asynchronous. */
int runbook_accept_loss(struct sim_target target);
/* A backup is restored on the target, and replaces the database. */
int runbook_bootstrap(struct sim_target target);
void runbook_abandon(void);
/* Repairs disks, links and fence devices. Nodes stay off, and every setting
 * stays as it is. In half of the schedules, one node that is off is destroyed.
 */
void hardware_repair(void);

#endif
