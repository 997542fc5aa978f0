/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A waiting commit may hold a lock that blocks every query of the primary, and
 * only a standby can complete that commit (P6-F3). So a starting standby then
 * compares its WAL with replication commands, which need no database. Those do
 * not report an epoch. The server's start time identifies the grant instead.
 */
#include "standby/disconnect.h"
#include "standby/standby.h"
#include "standby/upstream.h"

void vouch__locked_primary_choose(struct vouch_context *context,
				  const struct vouch_directory *own,
				  struct vouch_deadline deadline,
				  struct vouch_start *start)
{
	VOUCH_LOCAL(struct vouch_probe, probe);
	const struct vouch_config *config = context->config;
	const struct vouch_cluster_grant *last = &context->reviewed;
	const struct vouch_member *holder =
		vouch__config_member(config, last->holder);
	struct vouch_error why = { 0 };
	struct vouch_member locked;

	if (!config->loads_module || !holder || last->run == 0 ||
	    last->outcome != VOUCH_GRANT_DONE ||
	    strcmp(holder->name, config->node) == 0 ||
	    vouch__peer_state(context, holder->name, deadline, NULL).online !=
		    VOUCH_YES)
		return;
	locked = *holder;
	locked.locked_run = last->run;
	if (context->engine->probe(config, &locked, deadline, probe, &why) !=
		    VOUCH_OK ||
	    probe->in_recovery != VOUCH_NO)
		return;
	probe->epoch = last->epoch;
	if (vouch__former_primary_check(context, &locked, probe, &why) !=
		    VOUCH_OK ||
	    vouch__log_is_common(context, own, &locked, probe, deadline,
				 &why) != VOUCH_YES) {
		vouch__standby_report(context, why.text);
		return;
	}
	VOUCH_COPY(start->primary, holder->name);
	start->locked_run = last->run;
}
