/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The signed losses stay on record for ever (P6-O2). They stand in the
 * cluster's configuration and in a file on each node, and each of the two gets
 * back from the other what it lacks. Neither a shortened journal nor a new
 * beginning takes one away.
 */
#ifndef VOUCH_RECORDS_LOSSES_H
#define VOUCH_RECORDS_LOSSES_H

#include "common/loss.h"
#include "records/context.h"

/* Records a signed loss on this node and in the cluster. A second call with the
 * same signature changes nothing. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__loss_record(struct vouch_context *context, const struct vouch_loss *loss,
		   struct vouch_deadline deadline, struct vouch_error *error);

/* Those of this node's file, and of the cluster where the context has one.
 * After an error the list has what could be read. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__losses_read(struct vouch_context *context,
		   struct vouch_deadline deadline, struct vouch_losses *list,
		   struct vouch_error *error);

/* Gives this node's file and the cluster what only the other has. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__losses_share(struct vouch_context *context,
		    struct vouch_deadline deadline, struct vouch_error *error);

#endif
