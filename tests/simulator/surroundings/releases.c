/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A member stores no grant in time, and waits for no majority. An epoch can
 * then be reused, as after a grant without a majority. */
#include "authority/receipts.h"
#include "exceptions.h"
#include "model.h"
#include "pacemaker/daemons.h"
#include "resource/machine/run.h"

unsigned storing_none;

SIM_REPLACE(void, agent_grant_watch_keep)(struct agent_run *run)
{
	if (!(storing_none & NODE(sim_here())))
		__real_agent_grant_watch_keep(run);
}

SIM_REPLACE(enum vouch_error_code, vouch__majority_await)
(struct vouch_context *context, const struct vouch_majority_facts *decided,
 const struct vouch_cluster_grant *grant, struct vouch_deadline deadline,
 struct vouch_error *error)
{
	if (storing_none & NODE(sim_here()))
		return VOUCH_OK;
	return __real_vouch__majority_await(context, decided, grant, deadline,
					    error);
}

static int grant_watch_remove(struct sim_target target)
{
	storing_none |= NODE(target.node);
	sim_file_remove(target.node,
			VOUCH_STATEDIR "/" SIM_RESOURCE "/grant-lock");
	return 1;
}

static const struct sim_event events[] = {
	{ "stores-no-grants", 0, grant_watch_remove, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_releases = { .events = events };
