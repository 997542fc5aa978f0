/* SPDX-License-Identifier: GPL-2.0-or-later */
/* This file writes the records of `vouch site add` and `vouch join`. The first
 * site is named a, and the second one b. */
#include "authority/site_handover.h"
#include "commands/members.h"
#include "invariants/truth.h"
#include "schedule.h"

enum { STEP_MS = 60000, SLICE_MS = 500 };

unsigned sim_second_site;

unsigned sim_site_of(int node)
{
	return sim_second_site & NODE(node) ? sim_second_site
					    : ALL_NODES & ~sim_second_site;
}

/* The other invariants know no cession and no takeover. */
int invariant_applies(const char *name)
{
	return !sim_second_site ||
	       vouch__list_has("admission,amendment,announcement,contract,"
			       "disconnection,epoch,evidence,exclusion,fencing,"
			       "file report,history,incarnation,"
			       "majority,mark,position,promotion,read,recheck,"
			       "report,seal,start,stop record,upstream,witness",
			       ",", name);
}

static enum vouch_error_code records_write(struct vouch_context *context,
					   struct vouch_error *error)
{
	const int is_second = sim_site_of(sim_here()) == sim_second_site;
	struct vouch_sites sites = { .own = "a", .other = "b" };

	if (is_second)
		sites = (struct vouch_sites){ .own = "b", .other = "a" };
	EACH_NODE (node, ALL_NODES & ~sim_site_of(sim_here()))
		vouch__append(sites.members, sizeof(sites.members), " ",
			      "%s=[%s]:5432", sim_nodes[node].name,
			      sim_nodes[node].address);
	if (!is_second)
		VOUCH_TRY(vouch__site_make_sure(context->config, error));
	else if (sim_here() == set_next(sim_second_site, 0))
		VOUCH_TRY(vouch__site_join(context, sites.other,
					   vouch__deadline_in(STEP_MS), error));
	return vouch__sites_write(context, &sites, error);
}

static int join_main(int argc, char **argv)
{
	VOUCH_LOCAL(struct vouch_call, call);
	struct vouch_context context = { 0 };
	struct vouch_error error = { 0 };

	(void)argc, (void)argv;
	if (vouch__call_configure(call, NULL, NULL, &error) != VOUCH_OK ||
	    vouch__call_context_open(call, &context, 1,
				     vouch__deadline_in(STEP_MS),
				     &error) != VOUCH_OK ||
	    records_write(&context, &error) != VOUCH_OK)
		sim_fail("setup", "%s", error.text);
	vouch__context_close(&context);
	return 0;
}

void sites_set_up(void)
{
	EACH_NODE (node, ALL_NODES) {
		const pid_t join = sim_process_start(&(struct sim_program){
			.node = node, .name = "join", .main = join_main });

		while (sim_process_exists(join))
			(void)sim_run(SLICE_MS);
	}
}
