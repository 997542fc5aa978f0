/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the scripted operator's commands print, and what they do. */
#include "commands/administration.h"
#include "commands/operator.h"
#include "diagnosis/reports.h"
#include "pacemaker/daemons.h"
#include "predictions.h"
#include "schedule.h"

enum { COMMAND_MS = 150000 };

#define INDENT "    "

static char screen[16384];
static struct printed printed;
static struct lost_records records; /* as `vouch doctor` prints them */
static unsigned destroyed;

SIM_REPLACE(void, vouch__status_write)
(const struct look *snapshot, int with_proof, int on_terminal, FILE *out)
{
	FILE *copy = fmemopen(screen, sizeof(screen) - 1, "w");
	char *whole;
	size_t size;

	vouch__summary_write(&snapshot->summary, 0, copy);
	(void)fclose(copy);
	copy = open_memstream(&whole, &size);
	__real_vouch__status_write(snapshot, with_proof, on_terminal, copy);
	(void)fclose(copy);
	records = snapshot->records;
	printed.has_fallback = !!strstr(whole, "If the advice does not help");
	(void)fputs(whole, out);
	free(whole);
}

static void vouch_run(int node, const char *line)
{
	const int64_t end = sim_now() + COMMAND_MS;

	(void)sim_command_run(node, line);
	while (commands_run() && sim_now() < end)
		(void)sim_run(100);
}

/* The further problems are to be fixed once there is a primary. */
const struct printed *terminal_status(int node)
{
	struct printed_part *part = &printed.advice;

	memset(&printed, 0, sizeof(printed));
	screen[0] = '\0';
	vouch_run(node, "status");
	for (char *rest = screen; rest;) {
		const char *line = strsep(&rest, "\n");

		if (vouch__starts_with(line, INDENT)) {
			line += strlen(INDENT);
			VOUCH_PRINT(part->command, "%s", line);
		}
		if (!line[0])
			part = &printed.offer;
		else if (!vouch__starts_with(line, "Also: "))
			vouch__append(part->text, sizeof(part->text), " ", "%s",
				      line);
	}
	sim_trace(node, "status: %s", printed.advice.text);
	if (printed.offer.text[0])
		sim_trace(node, "offer: %s", printed.offer.text);
	return &printed;
}

const struct printed *terminal_screen(void)
{
	return &printed;
}

/* --- the hardware --------------------------------------------------------- */

void terminal_give_up(int node)
{
	destroyed |= NODE(node);
	cluster_faults.left_off |= NODE(node);
}

int terminal_power(int node, int is_on)
{
	if (node >= sim_node_count || sim_nodes[node].is_on == is_on ||
	    (is_on && destroyed & NODE(node)))
		return 0;
	sim_node_power(node, is_on);
	return 1;
}

unsigned terminal_nodes(int is_on)
{
	unsigned nodes = 0;

	EACH_NODE (node, ALL_NODES)
		nodes |= sim_nodes[node].is_on == is_on ? NODE(node) : 0;
	return nodes;
}

int terminal_open(int node)
{
	const unsigned usable = ALL_NODES & ~destroyed;
	int first = SIM_NO_NODE;

	if (node < 0)
		node = sim_random(sim_node_count);
	for (int i = 0; i < sim_node_count; i++) {
		const int next = (node + i) % sim_node_count;

		if (usable & NODE(next) && sim_node_runs(next))
			return next;
		if (usable & NODE(next) && first == SIM_NO_NODE)
			first = next;
	}
	if (first == SIM_NO_NODE)
		sim_fail("advice loops", "the operator has given up each node");
	sim_node_power(first, 1);
	return first;
}

/* Copies the faults that a new machine with the same files would have too. */
static void settings_copy(struct pg_faults *to, struct pg_faults from)
{
	to->has_bad_settings = from.has_bad_settings;
	to->has_bad_passfile = from.has_bad_passfile;
	to->rejects_members = from.rejects_members;
	to->has_firewall = from.has_firewall;
	to->has_other_collation = from.has_other_collation;
	to->lacks_module = from.lacks_module;
}

static void servers_repair(void)
{
	struct pg_faults before[SIM_NODES_MAX];

	EACH_NODE (node, ALL_NODES)
		before[node] = pg_servers[node].faults;
	sim_postgresql.heal();
	EACH_NODE (node, ALL_NODES)
		settings_copy(&pg_servers[node].faults, before[node]);
}

void hardware_repair(void)
{
	int off = SIM_NO_NODE;

	servers_repair();
	cluster_faults = (struct cluster_faults){ 0 };
	EACH_NODE (node, ALL_NODES) {
		const struct sim_target target = { .node = node };

		(void)event_find("reconnect")->apply(target);
		event_find("fencing-fails")->undo(target);
		sim_disk_fail(node, 0);
		sim_node_pause(node, 0);
		if (!sim_nodes[node].is_on && sim_node_count > 2)
			off = node;
	}
	if (!sim_chance(50) && !destroyed && off != SIM_NO_NODE)
		destroyed = NODE(off);
	EACH_NODE (node, destroyed)
		sim_trace(node, "* is destroyed");
	cluster_faults.left_off = destroyed;
}

/* --- the configuration ---------------------------------------------------- */

void terminal_settings_fix(int node)
{
	if (node >= sim_node_count || !sim_node_runs(node))
		return;
	sim_trace(node, "the operator corrects the server's settings");
	settings_copy(&pg_servers[node].faults, (struct pg_faults){ 0 });
	pg_changed();
}

void terminal_manual_stop(int node)
{
	if (node < sim_node_count && sim_server_is_manual(node) &&
	    event_find("manual-stop")
		    ->apply((struct sim_target){ .node = node }))
		sim_trace(node, "the operator stops the manual server");
}

void terminal_parameters_fix(void)
{
	extern const struct sim_model sim_parameters;

	sim_parameters.heal();
}

/* --- the commands --------------------------------------------------------- */

static unsigned nodes_named(const char *line)
{
	unsigned nodes = 0;

	EACH_NODE (node, ALL_NODES) {
		const char *name = sim_nodes[node].name;

		for (const char *at = line; (at = strstr(at + 1, name));)
			nodes |=
				at[-1] == ' ' || at[-1] == '-' ? NODE(node) : 0;
	}
	return nodes;
}

/* See lib/cluster/pacemaker/records/cib_generation.c for the value. */
static void generation_write(int node, const char *line)
{
	struct configuration *edited = cib_edit(node);
	char *rest;

	edited->raised_to = strtoull(
		strstr(line, "value=\"") + strlen("value=\""), &rest, 10);
	edited->doubted_until =
		*rest == ':' ? strtoull(rest + 1, &rest, 10) : 0;
	edited->is_settled = *rest == ':';
	cib_deliver();
}

/* crm_resource --restart bans the node until its instance has stopped. */
static void instance_restart(int node, int other)
{
	const unsigned ban = NODE(other) & ~cib_edit(node)->banned;

	cib_edit(node)->banned |= ban;
	cib_deliver();
	(void)cluster_settle(QUIET_MS, COMMAND_MS);
	if (!cib_is_current(node))
		return;
	cib_edit(node)->banned &= ~ban;
	cib_deliver();
}

static void pacemaker_command_run(int node, const char *line)
{
	static const struct {
		const char *words, *event;
		int ends;
	} tools[] = {
		{ "--refresh", "refresh", 0 },
		{ "--restart", "server-crash", 0 },
		{ "--update on", "node-standby", 0 },
		{ "crm_standby", "node-standby", 1 },
		{ "maintenance-mode --delete", "maintenance", 1 },
		{ "--name maintenance ", "node-maintenance", 1 },
		{ "--delete-parameter target-role", "resource-disable", 1 },
		{ "--set-parameter target-role", "resource-disable", 0 },
		{ "-enabled --update true", "fencing-disabled", 1 },
		{ "stonith_admin --fence", "fence", 0 },
	};
	const unsigned named = nodes_named(line);

	if (strstr(line, "vouch-generation"))
		generation_write(node, line);
	if (strstr(line, "text_order --parameter-value accept")) {
		pair_set(&cib_edit(node)->parameters, "text_order", "accept");
		cib_deliver();
	}
	EACH_NODE (other, named ? named : ALL_NODES) {
		const struct sim_target target = { other, node, 0 };

		if (strstr(line, "--cleanup") && cib_is_current(other))
			executor_cleanup(other, NO_ACTION, 0);
		if (strstr(line, "--restart") && !pg_servers[other].run.id) {
			instance_restart(node, other);
			continue;
		}
		if (strstr(line, "--confirm"))
			fencer_confirm(node, other);
		if (strstr(line, "rsc_location")) {
			cib_edit(node)->banned &= ~NODE(other);
			cib_deliver();
		}
		VOUCH_EACH (tool, tools, VOUCH_COUNT(tools)) {
			if (!strstr(line, tool->words))
				continue;
			if (tool->ends)
				event_find(tool->event)->undo(target);
			else
				(void)event_find(tool->event)->apply(target);
			break;
		}
	}
}

static void vouch_line_run(int node, const char *line)
{
	const char *reason = strstr(line, " --reason");
	const int signs =
		strstr(line, "accept-loss") || strstr(line, "bootstrap");
	const int confirms =
		signs || strstr(line, "rejoin") || strstr(line, "--fenced");
	char words[VOUCH_COMMAND_SIZE];

	/* The operator learns nothing from these. */
	if (vouch__is_one_of(line, VOUCH_LIST("status", "check", "doctor")))
		return;
	if (strcmp(line, "accept-loss") == 0)
		advice_loss_check(node);
	VOUCH_PRINT(words, "%s%s%s", line, confirms ? " --yes" : "",
		    signs && !reason ? REASON : "");
	vouch_run(node, words);
}

void terminal_run(int node, const char *line)
{
	char words[VOUCH_COMMAND_SIZE];

	if (node >= sim_node_count || !sim_node_runs(node))
		return;
	sim_trace(node, "the operator runs: %s", line);
	if (strcmp(line, "systemctl start pacemaker") == 0) {
		if (!sim_pacemaker_runs(node) && !(destroyed & NODE(node)))
			event_find("pacemaker-stop")
				->undo((struct sim_target){ .node = node });
	} else if (vouch__starts_with(line, "rm -f ")) {
		VOUCH_PRINT(words, "%s", line + strlen("rm -f "));
		for (char *rest = words; rest;)
			sim_file_remove(node, strsep(&rest, " "));
	} else if (strstr(line, "--force-stop")) {
		(void)event_find("server-crash")
			->apply((struct sim_target){ .node = node });
	} else if (vouch__starts_with(line, "vouch ")) {
		vouch_line_run(node, line + strlen("vouch "));
	} else if (cib_is_current(node)) {
		pacemaker_command_run(node, line);
	}
}

void terminal_grant_delete(int node, int holder)
{
	const struct configuration *it = &daemons[node].cib.configuration;

	if (!cib_is_current(node) || it->grant_count == 0 ||
	    sim_node_find(it->grants[it->grant_count - 1]->holder) != holder)
		return;
	sim_trace(node, "the operator deletes the newest grant");
	cib_edit(node)->grant_count--;
	cib_deliver();
}

void terminal_settle(void)
{
	(void)cluster_settle(QUIET_MS, COMMAND_MS);
}

static void cib_doubt_end(int node)
{
	const char *command;

	vouch_run(node, "status");
	command = strstr(records.fix, "cibadmin ");
	if (command)
		terminal_run(node, command);
}

void terminal_backup_restore(int node, int lost)
{
	char line[VOUCH_COMMAND_SIZE];

	advice_loss_check(node);
	terminal_run(node, "crm_resource --set-parameter target-role Stopped");
	(void)cluster_settle(QUIET_MS, COMMAND_MS);
	sim_trace(node, "the operator restores a backup");
	EACH_NODE (other, lost < 0 ? ALL_NODES : NODE(lost))
		if (event_find("backup-restored")
			    ->apply((struct sim_target){ node, other, -16 }))
			break;
	if (sim_file_read(node, VOUCH_STATEDIR "/" SIM_RESOURCE "/rejoin"))
		terminal_run(node, "rm -f " VOUCH_STATEDIR "/" SIM_RESOURCE
				   "/rejoin");
	/* A node that has lost only its data keeps its vote. */
	if (lost >= 0 && !sim_nodes[lost].is_on)
		terminal_give_up(lost);
	cib_doubt_end(node);
	EACH_NODE (other, terminal_nodes(0) & destroyed) {
		VOUCH_PRINT(line, "vouch assert-down %s --reason=TEXT",
			    sim_nodes[other].name);
		terminal_run(node, line);
	}
	terminal_run(node, "vouch bootstrap");
}

static int node_destroy(struct sim_target target)
{
	terminal_give_up(target.node);
	sim_node_power(target.node, 0);
	return 1;
}

static const struct sim_event events[] = {
	{ "expect-prediction", 0, prediction_expect, NULL, 1 },
	{ "destroy", 0, node_destroy, NULL, 0 },
	{ 0 },
};

const struct sim_model sim_advice = { .events = events };
