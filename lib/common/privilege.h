/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Database work runs as the database's user, never as root. What needs root runs
 * in a process of its own, which ends with it: a call to the cluster's daemons
 * (cluster/pacemaker/ipc/worker.h), a program that is started as root. So no early
 * return can leave the caller with more rights than it needs. The few lines that
 * need root in this very process pass through vouch__privilege_borrow.
 */
#ifndef VOUCH_COMMON_PRIVILEGE_H
#define VOUCH_COMMON_PRIVILEGE_H

#include "common/config.h"

/* The calling thread's effective user and groups become
 * config->uid/gid (real and saved stay root,
 * so that vouch__privilege_raise works). Does nothing, successfully, when the
 * process already is that user. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__privilege_lower(const struct vouch_config *config, struct vouch_error *error);
/* May this process, or one that it starts, become root? VOUCH_E_PERMISSION if not. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__privilege_was_root(struct vouch_error *error);
/* Runs the work as root and lowers the thread again, however the work ended. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__privilege_borrow(const struct vouch_config *config,
			enum vouch_error_code (*work)(void *data,
						      struct vouch_error *error),
			void *data, struct vouch_error *error);
/* The same, but the thread ends with the identity that it had. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__privilege_as_root(
	enum vouch_error_code (*work)(void *data, struct vouch_error *error),
	void *data, struct vouch_error *error);
/* Back to root, for a process that was forked for it; fails when the process never
 * was root. Everywhere else vouch__privilege_borrow is what to call. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__privilege_raise(struct vouch_error *error);
/* For good, and for all threads: real, effective and saved.
 * Used by the monitor and before exec. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__privilege_drop(const struct vouch_config *config, struct vouch_error *error);

/* What a public function gives back to the thread that called it. */
struct vouch_identity {
	uid_t uid;
	gid_t gid;
	gid_t *groups;
	int group_count;
	int death_signal;
};

/* Each successful save needs one restore, which also frees the memory. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__identity_save(struct vouch_identity *identity, struct vouch_error *error);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__identity_restore(struct vouch_identity *identity,
			struct vouch_error *error);

/* Looks up the user's groups in advance. Returns false if they are too many. */
int vouch__groups_fetch(const struct vouch_config *config);

#endif
