/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A child that has dropped root keeps one descriptor: a socket to its parent.
 * This header lists all that such a child can request. The parent checks each
 * request (engines/postgresql/unprivileged/requests.c).
 */
#ifndef VOUCH_COMMON_OS_PARENT_LINK_H
#define VOUCH_COMMON_OS_PARENT_LINK_H

#include <sys/uio.h>

#include "common/config.h"

/* The comments give the meaning of `number` and `text`. */
enum vouch_child_request_kind {
	VOUCH_CHILD_RETURN = 1,	  /* the call's outputs follow */
	VOUCH_CHILD_LOG,	  /* the priority, and the line */
	VOUCH_CHILD_REPORT,	  /* the callback, and its text */
	VOUCH_CHILD_SERVICE,	  /* a new server's process, or 0 */
	VOUCH_CHILD_SERVICE_LOCK, /* neither */
	VOUCH_CHILD_UNIT_RESET,	  /* the text names a failed unit */
	VOUCH_CHILD_OWNER,	  /* the text names a file that is replaced */
};

struct vouch_child_request {
	int kind, number;
	char text[2 * VOUCH_PATH_SIZE];
};

/* Sends (POLLOUT) or receives (POLLIN) all parts, and uses the list up. Returns
 * false at the deadline, or if the other end is closed. */
int vouch__link_transfer(int link, short direction, struct iovec *parts,
			 size_t count, struct vouch_deadline deadline);

void vouch__parent_link_set(int link);
/* Returns false if this process is no such child. Exits if the parent is gone.
 * `reply` may be NULL. Otherwise, free() its bytes. */
int vouch__parent_request(enum vouch_child_request_kind kind, int number,
			  const char *text, struct iovec *reply);

#endif
