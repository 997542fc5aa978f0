/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Only root can query Pacemaker. So root publishes its status in
 * /run/vouch-NAME.status, and the database's system user reads that file. No
 * decision depends on it.
 */
#ifndef VOUCH_AGENTS_CLI_PUBLISHED_STATUS_H
#define VOUCH_AGENTS_CLI_PUBLISHED_STATUS_H

#include "agents/cli/cli.h"
#include "diagnosis/reports.h"

enum published_form {
	PUBLISHED_TEXT,
	PUBLISHED_PROOF,
	PUBLISHED_JSON,
	PUBLISHED_METRICS,
	PUBLISHED_FORMS,
};

/* The steady clock stops in a suspended machine, and the wall clock can be set
 * back. So a status must be current by both. */
struct published_time {
	int64_t steady_ms, wall_ms;
};

struct published_status {
	int64_t age_ms; /* since root began to query the cluster */
	enum vouch_level level;
	enum vouch_answer failover;
	const char *forms[PUBLISHED_FORMS];
	char *text; /* has the forms; the caller frees it */
};

struct published_time published_now(void);

/* Publishes a snapshot of vouch__metrics_take() that was begun at that time. */
VOUCH_MUST_CHECK enum vouch_error_code
published_store(const struct cli *cli, const struct look *snapshot,
		struct published_time begun, struct vouch_error *error);

/* Returns true if the caller cannot query the configured cluster manager. */
int published_is_needed(const struct cli *cli);
/* Returns false unless root has published a current status for the caller's
 * configuration, and `status` is then zero. With `may_wait`, it waits for a
 * publication that is late. */
int published_load(const struct cli *cli, int may_wait,
		   struct published_status *status);

#endif
