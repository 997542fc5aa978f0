/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A command that changes the cluster reports itself in a private node
 * attribute. Only `vouch status` reads the report, and no decision does.
 */
#ifndef VOUCH_STANDBY_RUNNING_COMMAND_H
#define VOUCH_STANDBY_RUNNING_COMMAND_H

#include "records/context.h"

/* These commands concern only their own node. */
#define VOUCH_REJOIN_COMMAND "vouch rejoin"
#define VOUCH_JOIN_COMMAND "vouch join"

/* Reports that this process runs the command `name`. NULL ends the report. */
void vouch__command_publish(const struct vouch_config *config,
			    const char *name);
/* Reads each member's command into `names`, and the progress of its copy into
 * `copies`. Both may be NULL. Returns true if this node's command was killed.
 * Only this node can detect that. */
int vouch__commands_read(struct vouch_context *context,
			 struct vouch_deadline deadline,
			 char names[][VOUCH_NAME_SIZE],
			 char copies[][VOUCH_NAME_SIZE]);

/* Returns a channel for the output of a program that copies the database. It
 * adds the remaining time to each line of progress, passes the lines to
 * `print`, which may be NULL, and reports the progress as that of the command
 * `name`. */
vouch_tell *vouch__progress_begin(const struct vouch_config *config,
				  const char *name, vouch_tell *print);
/* Ends that report. With `goes_on`, the command's own report stays. */
void vouch__progress_end(int goes_on);

#endif
