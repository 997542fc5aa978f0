/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A command that changes the cluster reports itself in a private node
 * attribute. Only `vouch status` reads the report, and no decision does.
 */
#ifndef VOUCH_STANDBY_RUNNING_COMMAND_H
#define VOUCH_STANDBY_RUNNING_COMMAND_H

#include "records/context.h"

/* This command concerns only its own node. */
#define VOUCH_REJOIN_COMMAND "vouch rejoin"

/* Reports that this process runs the command `name`. NULL ends the report. */
void vouch__command_publish(const struct vouch_config *config,
			    const char *name);
/* Reads each member's command into `names`, which may be NULL. Returns true if
 * this node's command was killed. Only this node can detect that. */
int vouch__commands_read(struct vouch_context *context,
			 struct vouch_deadline deadline,
			 char names[][VOUCH_NAME_SIZE]);

#endif
