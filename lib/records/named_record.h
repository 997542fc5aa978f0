/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A record in the cluster's configuration, by its name and its table of fields.
 * It tells the agents what to do. No decision of the kernel rests on it. */
#ifndef VOUCH_RECORDS_NAMED_RECORD_H
#define VOUCH_RECORDS_NAMED_RECORD_H

#include "common/shape.h"
#include "records/context.h"

/* The record is all zero where there is none, and after an error. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__named_load(struct vouch_context *context, const char *name,
		  const struct vouch_shape *shape, void *record,
		  struct vouch_error *error);
/* record NULL: it is removed. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__named_store(struct vouch_context *context, const char *name,
		   const struct vouch_shape *shape, const void *record,
		   struct vouch_error *error);

#endif
