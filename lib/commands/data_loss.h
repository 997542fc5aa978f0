/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * An operator accepts data loss, for a new history. The confirmation gives up
 * P6-S1 for one case. It proves no exclusion (P6-A1), and permits no promotion.
 */
#ifndef VOUCH_COMMANDS_DATA_LOSS_H
#define VOUCH_COMMANDS_DATA_LOSS_H

#include "call/call.h"
#include "common/operator_decisions.h"

/* Finds what would be lost if the database continued with this node's data.
 * Changes nothing. loss->lost is empty if this node is proven to have every
 * acknowledged commit. Without a running server on this node, the loss has
 * no bound. */
VOUCH_MUST_CHECK enum vouch_error_code loss_find(const struct vouch_call *call,
						 struct vouch_context *context,
						 struct vouch_loss *loss,
						 struct vouch_error *error);

/* Describes the loss, and the invariant that is waived. */
void loss_show(const struct vouch_loss *loss, FILE *out);

/* Shows the loss, and asks on the terminal for the lost node's name, and for
 * the reason unless --reason gives it. No option and no input from before the
 * prompt replaces that name. Returns VOUCH_E_CONFLICT if the loss has changed
 * meanwhile. Fills in the operator, and writes nothing: see
 * vouch__loss_record(). */
VOUCH_MUST_CHECK enum vouch_error_code loss_sign(const struct vouch_call *call,
						 struct vouch_context *context,
						 struct vouch_loss *loss,
						 struct vouch_error *error);
/* Only asks for the reason, and for the name of the lost "node" or "site". */
VOUCH_MUST_CHECK enum vouch_error_code
loss_person_sign(const struct vouch_call *call, const char *kind,
		 const char *name, struct vouch_loss *loss,
		 struct vouch_error *error);

#endif
