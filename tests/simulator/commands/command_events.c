/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The commands that an administrator runs, by choice and as repairs. */
#include "commands/administration.h"
#include "pacemaker/daemons.h"

#define STATE VOUCH_STATEDIR "/" SIM_RESOURCE "/"
#define VARIANT(value, ...)                                                    \
	((const char *[]){                                                     \
		__VA_ARGS__ })[(size_t)(value) %                               \
			       VOUCH_COUNT(((const char *[]){ __VA_ARGS__ }))]

int standby_of(struct sim_target target)
{
	return target.node == sim_primary() ? target.other : target.node;
}

/* Returns the target, or the other node if the target does not run. */
static int running_of(struct sim_target target)
{
	return sim_node_runs(target.node) ? target.node : target.other;
}

static int contract_set(struct sim_target target)
{
	return command_start(sim_primary(), "contract set --yes --k=%d%s",
			     target.value % sim_node_count,
			     VARIANT(target.value / 100, "", "",
				     " --method=first", " --method=any"));
}

static int contract_narrow(struct sim_target target)
{
	return command_start(sim_primary(),
			     "contract set --yes --k=1 --members=%s",
			     sim_nodes[standby_of(target)].name);
}

static int contract_abort(struct sim_target target)
{
	(void)target;
	return command_start(sim_primary(), "contract set --abort --yes");
}

static int is_member(int node)
{
	const int primary = sim_primary();
	const int viewer =
		primary != SIM_NO_NODE && (sim_site_of(node) & NODE(primary))
			? primary
			: node;
	const char *members = sim_resource_parameter(viewer, "members");

	return !members || strstr(members, sim_nodes[node].name);
}

static int member_remove(struct sim_target target)
{
	return command_start(sim_primary(), "member remove %s --yes",
			     sim_nodes[standby_of(target)].name);
}

static int member_add(struct sim_target target)
{
	(void)target;
	for (int node = 0; node < sim_node_count; node++)
		if (!is_member(node))
			return command_start(
				sim_primary(), "member add %s=%s --yes",
				sim_nodes[node].name, sim_nodes[node].address);
	return 0;
}

static void member_return(struct sim_target target)
{
	(void)member_add(target);
}

static int switchover(struct sim_target target)
{
	return command_start(running_of(target), "switchover %s --yes",
			     sim_nodes[standby_of(target)].name);
}

static int restart(struct sim_target target)
{
	return command_start(running_of(target), "restart %s --yes",
			     sim_nodes[target.node].name);
}

/* Now and then the command is run on the primary, which it must refuse. */
static int rejoin(struct sim_target target)
{
	return command_start(
		target.value < 800 ? standby_of(target) : target.node,
		"rejoin --yes%s",
		VARIANT(target.value, "", " --method=copy", "",
			" --method=overwrite",
			" --method=copy --keep=" SIM_PGDATA ".kept"));
}

static int authorize(struct sim_target target)
{
	return command_start(running_of(target), "authorize %s%s" REASON,
			     sim_nodes[target.node].name,
			     target.value < 800 ? "" : " --revoke");
}

/* The administrator asserts only what is true. */
static int assert_down(struct sim_target target)
{
	int count = 0;

	VOUCH_EACH (node, sim_nodes, sim_node_count)
		if (!node->is_on)
			count += command_start(
				running_of(target), "assert-down %s%s" REASON,
				node->name,
				target.value < 900 ? "" : " --revoke");
	return count > 0;
}

static int accept_loss(struct sim_target target)
{
	if (sim_primary() != SIM_NO_NODE && target.value < 900)
		return runbook_accept_loss(target);
	return command_start(running_of(target), "accept-loss --yes" REASON);
}

static int check(struct sim_target target)
{
	return command_start(running_of(target), "%s",
			     VARIANT(target.value, "check", "check --proof",
				     "status", "status --proof",
				     "contract show"));
}

static const struct sim_event events[] = {
	{ "contract-set", 20, contract_set, NULL, 1 },
	{ "contract-narrow", 3, contract_narrow, NULL, 1 },
	{ "contract-abort", 3, contract_abort, NULL, 1 },
	{ "member-remove", 6, member_remove, member_return, 1 },
	{ "member-add", 2, member_add, NULL, 1 },
	{ "switchover", 20, switchover, NULL, 1 },
	{ "restart", 3, restart, NULL, 1 },
	{ "rejoin", 10, rejoin, NULL, 1 },
	{ "authorize", 3, authorize, NULL, 1 },
	{ "assert-down", 6, assert_down, NULL, 1 },
	{ "accept-loss", 6, accept_loss, NULL, 1 },
	{ "bootstrap", 4, runbook_bootstrap, NULL, 1 },
	{ "upgrade-recorded", 0, upgrade_record, NULL, 1 },
	{ "check", 6, check, NULL, 1 },
	{ 0 },
};

/* --- repairs -------------------------------------------------------------- */

static int is_advised(int node, const char *command)
{
	const char *down = sim_file_read(node, STATE "down");

	return down && strstr(down, command);
}

/* The agent's log advises a base backup if it cannot compare the WAL: the
 * primary has removed the standby's position, or has not reached it. */
static int is_incomparable(const struct pg_directory *own,
			   const struct pg_directory *primary)
{
	return own->written->end < primary->removed ||
	       (own->written->timeline == primary->written->timeline &&
		own->written->end > primary->written->end);
}

/* The repairs follow what vouch has recorded. They never accept a new loss. */
static void node_repair(int node)
{
	const char *authorization =
		sim_resource_parameter(node, "authorization");
	const int has_primary = sim_primary() != SIM_NO_NODE;

	if (!has_primary && sim_file_read(node, STATE "anew"))
		(void)command_start(node,
				    strstr(sim_file_read(node, STATE "anew"),
					   "\"discards\":1")
					    ? "bootstrap --yes"
					    : "accept-loss --yes");
	else if (sim_file_read(node, STATE "rejoin") ||
		 sim_file_read(node, STATE "rejoin-away") ||
		 (has_primary && (sim_file_read(node, STATE "parted") ||
				  is_advised(node, "vouch rejoin") ||
				  !pg_has_data(&pg_servers[node]))))
		(void)command_start(node, "rejoin --yes");
	else if (has_primary &&
		 is_incomparable(&pg_servers[node].data,
				 &pg_servers[sim_primary()].data))
		(void)command_start(node, "rejoin --yes --method=copy");
	if (!has_primary && authorization &&
	    strcmp(authorization, "operator") == 0)
		(void)authorize((struct sim_target){ .node = node });
}

/* A rejoin may have lifted its ban only in a CIB that was then lost. `vouch
 * status` names such a ban, and prints the command that deletes it. */
static void leftover_ban_delete(int node)
{
	if (!cib_is_current(node) ||
	    !(daemons[node].cib.configuration.banned & NODE(node)) ||
	    !is_member(node) || sim_file_read(node, STATE "rejoin-away"))
		return;
	sim_count("repair: a leftover ban is deleted");
	cib_edit(node)->banned &= ~NODE(node);
	cib_deliver();
}

static void heal(void)
{
	runbook_abandon();
	for (int node = 0; node < sim_node_count && !commands_run(); node++)
		leftover_ban_delete(node);
	for (int node = 0; node < sim_node_count; node++)
		if (is_member(node))
			node_repair(node);
}

static void init(void)
{
	sim_program_install("vouch", sim_cli_main);
}

const struct sim_model sim_commands = { .events = events,
					.init = init,
					.heal = heal };
