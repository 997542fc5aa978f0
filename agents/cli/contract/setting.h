/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * One run of vouch contract set: what its parts share. set.c has the
 * order of the steps, and nobody else includes this file.
 */
#ifndef VOUCH_AGENTS_CLI_CONTRACT_SETTING_H
#define VOUCH_AGENTS_CLI_CONTRACT_SETTING_H

#include "agents/cli/answer.h"
#include "agents/cli/contract/view.h"
#include "agents/cli/impact/running.h"
#include "standby/follow.h"
#include "summary/phrases.h"

struct contract_setting {
	struct cli *cli;
	const char
		*first; /* of the command that this one is a part of, or NULL */
	struct vouch_context context;
	struct vouch_deadline deadline;
	struct vouch_view seen; /* of the cluster */
	char aware_by[VOUCH_NAME_SIZE + 64];
	char missing[VOUCH_TEXT_SIZE];
	struct look look;
	struct vouch_change_facts facts;
	struct vouch_recovery recovery;
	enum vouch_change_step step;
	struct impact impact;
	struct vouch_error error;
};

/* Progress, unless the person wants none. */
void contract_tell(const struct contract_setting *it, const char *text);

/* wish.c */
VOUCH_MUST_CHECK enum vouch_error_code
contract_wish_parse(const struct cli *cli, struct vouch_terms *terms,
		    struct vouch_error *error);

/* facts.c. It also sets it->step, which is what there is to do. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_facts_read(struct contract_setting *it);

/* agree.c */
/* Warns of settings of Pacemaker that may keep the database away after the
 * restart. */
void contract_recovery_warn(const struct contract_setting *it);
VOUCH_MUST_CHECK enum vouch_error_code
contract_agree(struct contract_setting *it);

/* restart.c */
/* Waits until Pacemaker has on record that the resource is promoted here. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_record_await(struct contract_setting *it);
/* Returns when this node holds an epoch that began under the new contract. */
VOUCH_MUST_CHECK enum vouch_error_code
contract_apply(struct contract_setting *it);
/* Has Pacemaker forget the failure by which the restart was asked for. */
void contract_restart_forget(struct contract_setting *it);

#endif
