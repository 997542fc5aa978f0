/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A member stores no grant in time, like a member of release 0.3.0. */
#include "model.h"
#include "pacemaker/daemons.h"
#include "resource/machine/run.h"

static unsigned storing_none;

SIM_REPLACE(void, agent_grant_watch_keep)(struct agent_run *run)
{
	if (!(storing_none & NODE(sim_here())))
		__real_agent_grant_watch_keep(run);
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
