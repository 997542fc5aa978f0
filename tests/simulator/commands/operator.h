/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The scripted operator, and all that the operator can see and do. test_advice
 * checks that operator.c uses no other function or variable of the simulator.
 */
#ifndef VOUCH_SIMULATOR_COMMANDS_OPERATOR_H
#define VOUCH_SIMULATOR_COMMANDS_OPERATOR_H

/* --- operator.c --- */

/* Reads `vouch status` and follows it. Returns how often the operator has
 * followed the same text before. */
int operator_step(void);
/* Takes the next step of "If the advice does not help", if the status refers to
 * that page. Returns the step's number, or 0 if none is left. */
int operator_fall_back(void);

/* --- terminal.c --- */

/* The first lines of `vouch status`. The offer follows after an empty line. */
struct printed {
	struct printed_part {
		char text[4096]; /* with the command, on one line */
		char command[1024];
	} advice, offer;
	int has_fallback;
};

/* Returns a node on which the operator can log in, if possible that one. */
int terminal_open(int node);
/* The result lasts until the next call. */
const struct printed *terminal_status(int node);
/* Returns the last result of terminal_status(). */
const struct printed *terminal_screen(void);
/* A command that is not modelled has no effect, and so fails as a loop. */
void terminal_run(int node, const char *line);
/* Returns false if the machine was in that state, or is destroyed. */
int terminal_power(int node, int is_on);
/* Returns the machines that are on, or those that are off. */
unsigned terminal_nodes(int is_on);
/* The operator keeps that machine off for good. */
void terminal_give_up(int node);
/* These stand for what `vouch doctor`, the server log and the exit reason tell
 * the operator to edit. */
void terminal_settings_fix(int node);
void terminal_parameters_fix(void);
/* The operator knows which servers were started manually. */
void terminal_manual_stop(int node);
/* Waits until Pacemaker has finished its actions. */
void terminal_settle(void);
/* Deletes the newest grant in the CIB, if it names `holder`. */
void terminal_grant_delete(int node, int holder);
/* Follows "Restore from a backup" in the manual. `lost` may be -1. */
void terminal_backup_restore(int node, int lost);

/* --- advice.c --- */

/* The terminal calls this before it accepts a data loss. */
void advice_loss_check(int node);

#endif
