/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What happens to a whole site, and the administrator's `vouch site` commands.
 */
#include "commands/administration.h"
#include "commands/data_loss.h"
#include "pacemaker/daemons.h"
#include "records/sites/site_state.h"
#include "schedule.h"

#define SEAL_FILE "/etc/" SIM_RESOURCE ".seal"

enum { DETECTION_MS = 15000 };

static unsigned other_site_of(int node)
{
	return ALL_NODES & ~sim_site_of(node);
}

static const char *site_name(unsigned site)
{
	return site == sim_second_site ? "b" : "a";
}

/* `vouch status` names the running standby that has most WAL. */
static int furthest_find(unsigned site)
{
	int best = SIM_NO_NODE;

	EACH_NODE (node, site)
		if (sim_node_runs(node) && pg_servers[node].run.id &&
		    (best == SIM_NO_NODE ||
		     pg_servers[node].data.flushed->end >
			     pg_servers[best].data.flushed->end))
			best = node;
	return best;
}

/* --- faults --------------------------------------------------------------- */

static int site_off(struct sim_target target)
{
	EACH_NODE (node, sim_site_of(target.node))
		sim_node_power(node, 0);
	return 1;
}

/* With an odd value the target stays off. */
static void site_return(struct sim_target target)
{
	EACH_NODE (node, sim_site_of(target.node))
		if (node != target.node || target.value % 2 == 0)
			sim_node_power(node, 1);
}

static int links_change(int is_cut)
{
	int changes = 0;

	EACH_NODE (from, ALL_NODES)
		EACH_NODE (to, other_site_of(from))
			changes += sim_link_set(SIM_NETWORK_DATABASE, from, to,
						is_cut);
	MODELS_CALL(network_changed);
	return changes > 0;
}

static int sites_cut(struct sim_target target)
{
	(void)target;
	return links_change(1);
}

static void sites_reconnect(struct sim_target target)
{
	(void)target;
	(void)links_change(0);
}

/* --- commands ------------------------------------------------------------- */

/* The command runs on the target. Without a primary, its site is to take over.
 */
static int site_move(struct sim_target target)
{
	const int primary = sim_primary();

	return sim_second_site &&
	       command_start(target.node, "site move %s --yes",
			     site_name(primary == SIM_NO_NODE
					       ? sim_site_of(target.node)
					       : other_site_of(primary)));
}

static int site_seal(struct sim_target target)
{
	return sim_second_site &&
	       command_start(target.node, "site seal " SEAL_FILE " --yes");
}

/* The administrator carries the target's file, however old that file is. */
static int site_take(struct sim_target target)
{
	const char *seal = sim_file_read(target.node, SEAL_FILE);
	const int node = furthest_find(other_site_of(target.node));

	if (!seal || node == SIM_NO_NODE)
		return 0;
	sim_file_write(node, SEAL_FILE, seal);
	return command_start(node, "site take " SEAL_FILE " --yes");
}

static void loss_declare(int no_node, intptr_t lost)
{
	(void)no_node;
	(void)command_start(furthest_find(other_site_of((int)lost)),
			    "site lost %s --yes" REASON,
			    site_name(sim_site_of((int)lost)));
}

/* The target's site loses power, and the other site declares it lost. */
static int site_lose(struct sim_target target)
{
	if (!sim_second_site)
		return 0;
	sim_timer(SIM_NO_NODE, DETECTION_MS, loss_declare, target.node);
	return site_off(target);
}

/* The administrator confirms only what is true. */
static int lost_site_type(const char *prompt, char *answer, size_t size)
{
	(void)prompt;
	EACH_NODE (node, other_site_of(sim_here()))
		if (sim_nodes[node].is_on)
			return 0;
	return vouch__build(answer, size, NULL, "%s",
			    site_name(other_site_of(sim_here()))) == VOUCH_OK;
}

SIM_REPLACE(enum vouch_error_code, loss_person_sign)
(const struct vouch_call *call, const char *kind, const char *name,
 struct vouch_loss *loss, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_call, on_terminal);

	*on_terminal = *call;
	if (strcmp(kind, "site") == 0)
		on_terminal->ask_afresh = lost_site_type;
	return __real_loss_person_sign(on_terminal, kind, name, loss, error);
}

/* A site that has sealed for a file offers its seal only on request. `vouch
 * status` then advises this command. */
static void heal(void)
{
	if (!sim_second_site || sim_primary() != SIM_NO_NODE || commands_run())
		return;
	EACH_NODE (node, ALL_NODES) {
		const struct configuration *it =
			&daemons[node].cib.configuration;

		if (it->grant_count > 0 &&
		    strcmp(it->grants[it->grant_count - 1]->request_id,
			   VOUCH_CEDED_BY_FILE) == 0 &&
		    command_start(node, "site move %s --yes",
				  site_name(other_site_of(node))))
			return;
	}
}

static const struct sim_event events[] = {
	{ "site-off", 0, site_off, site_return, 0 },
	{ "sites-cut", 0, sites_cut, sites_reconnect, 0 },
	{ "site-lost", 0, site_lose, site_return, 0 },
	{ "site-move", 0, site_move, NULL, 1 },
	{ "site-seal", 0, site_seal, NULL, 1 },
	{ "site-take", 0, site_take, NULL, 1 },
	{ 0 },
};

const struct sim_model sim_sites = { .events = events, .heal = heal };
