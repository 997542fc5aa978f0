/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch restart and vouch switchover refuse what vouch doctor knows will fail.
 * They use the doctor's checks, and the members' readiness reports.
 */
#ifndef VOUCH_COMMANDS_SWITCHOVER_KNOWN_FAULTS_H
#define VOUCH_COMMANDS_SWITCHOVER_KNOWN_FAULTS_H

#include "standby/readiness.h"

struct known_faults {
	struct vouch_context *context;
	const struct vouch_probe *probes;
	/* The command restarts these servers before the promotion. */
	uint8_t restarted[VOUCH_NODES_MAX];
	struct vouch_readiness reports[VOUCH_NODES_MAX];
};

/* `restarted` may be NULL. */
void known_faults_read(struct known_faults *faults,
		       struct vouch_context *context,
		       const struct vouch_probe *probes,
		       const uint8_t *restarted,
		       struct vouch_deadline deadline);
/* Fails if one of the chosen servers would not start again. */
VOUCH_MUST_CHECK enum vouch_error_code
known_faults_start_check(const struct known_faults *faults,
			 const uint8_t *chosen, struct vouch_deadline deadline,
			 struct vouch_error *error);
/* Fails if `next` could not be promoted after `primary` has stopped, or if a
 * fault would leave it too few standbys. Both may be the same member. */
VOUCH_MUST_CHECK enum vouch_error_code known_faults_promotion_check(
	const struct known_faults *faults, uint32_t primary, uint32_t next,
	struct vouch_deadline deadline, struct vouch_error *error);

#endif
