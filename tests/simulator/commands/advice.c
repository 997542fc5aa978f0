/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * An operator who knows only what `vouch status` prints. The hardware is
 * repaired first, but nodes stay off and Pacemaker's settings stay as they are.
 */
#include "commands/administration.h"
#include "diagnosis/reports.h"
#include "exceptions.h"
#include "pacemaker/daemons.h"
#include "schedule.h"

enum { ROUNDS = 16, REPEATS = 3, SLICE_MS = 1000 };
enum { ROUND_MS = 40000, PATIENCE_MS = 150000 };

int follows_advice;
static struct vouch_summary summaries[SIM_NODES_MAX];
static int destroyed = SIM_NO_NODE;
static const char *advice;

SIM_REPLACE(void, vouch__status_write)
(const struct look *snapshot, int with_proof, int on_terminal, FILE *out)
{
	summaries[sim_here()] = snapshot->summary;
	__real_vouch__status_write(snapshot, with_proof, on_terminal, out);
}

static void vouch_run(int node, const char *line)
{
	const int64_t end = sim_now() + PATIENCE_MS;

	(void)sim_command_run(node, line);
	while (commands_run() && sim_now() < end)
		(void)sim_run(100);
}

/* Returns the sentences and the command. */
static char *text_of(const struct vouch_sentence *sentences, uint32_t count,
		     const struct vouch_command *command)
{
	char text[4096] = "";

	VOUCH_EACH (sentence, sentences, count)
		vouch__append(text, sizeof(text), " ", "%s", sentence->text);
	vouch__append(text, sizeof(text), " ", "%s", command->text);
	return strdup(text);
}

static char *status_read(int node)
{
	struct vouch_summary *it = &summaries[node];
	char *text;

	memset(it, 0, sizeof(*it));
	vouch_run(node, "status");
	text = text_of(it->sentences, it->count, &it->command);
	sim_trace(node, "status: %s", text);
	if (it->offer.count > 0)
		sim_trace(node, "offer: %s",
			  text_of(it->offer.sentences, it->offer.count,
				  &it->offer.command));
	return text;
}

/* Returns the nodes for which the text has one of the phrases. */
static unsigned nodes_in(const char *text, const char *const *phrases)
{
	unsigned nodes = 0;
	char phrase[64];

	for (; *phrases; phrases++) {
		EACH_NODE (node, ALL_NODES) {
			VOUCH_PRINT(phrase, "%s", *phrases);
			*strchr(phrase, '#') = sim_nodes[node].name[1];
			nodes |= strcasestr(text, phrase) ? NODE(node) : 0;
		}
	}
	return nodes;
}

/* Returns false if there was nothing to start. */
static int node_start(int node)
{
	if (node == destroyed || sim_pacemaker_runs(node))
		return 0;
	if (sim_nodes[node].is_on)
		event_find("pacemaker-stop")
			->undo((struct sim_target){ .node = node });
	sim_node_power(node, 1);
	return 1;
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
	const unsigned named = nodes_in(line, VOUCH_LIST(" n#", "-on-n#"));

	if (strstr(line, "vouch-generation")) {
		struct vouch_generation generation;
		struct configuration *edited;

		cib_generation(&daemons[node].cib, &generation);
		edited = cib_edit(node);
		edited->raised_to = generation.now;
		edited->doubted_until = generation.since;
		edited->is_settled = 1;
		cib_deliver();
	}
	EACH_NODE (other, named ? named : ALL_NODES) {
		const struct sim_target target = { other, node, 0 };

		if (strstr(line, "--cleanup") && cib_is_current(other))
			executor_cleanup(other, NO_ACTION, 0);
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

/* Fails if a node is provable once every surviving node runs its server. */
static void need_check(void)
{
	sim_count("advice: a loss is accepted");
	EACH_NODE (node, ALL_NODES) {
		(void)node_start(node);
		event_find("node-standby")
			->undo((struct sim_target){ .node = node });
	}
	(void)sim_run(ROUND_MS);
	if (provable_find() != SIM_NO_NODE || sim_primary() != SIM_NO_NODE)
		sim_fail("needless loss", "%s", advice);
}

/* A command that is not modelled has no effect, and so fails as a loop. */
static void command_run(int node, const char *line)
{
	char words[VOUCH_COMMAND_SIZE];

	sim_trace(node, "the operator runs: %s", line);
	if (strcmp(line, "vouch accept-loss") == 0 &&
	    !sim_file_read(node, VOUCH_STATEDIR "/" SIM_RESOURCE "/anew"))
		need_check();
	if (strcmp(line, "systemctl start pacemaker") == 0) {
		(void)node_start(node);
	} else if (vouch__starts_with(line, "rm -f ")) {
		VOUCH_PRINT(words, "%s", line + strlen("rm -f "));
		for (char *rest = words; rest;)
			sim_file_remove(node, strsep(&rest, " "));
	} else if (strstr(line, "--force-stop")) {
		(void)event_find("server-crash")
			->apply((struct sim_target){ .node = node });
	} else if (!vouch__starts_with(line, "vouch ")) {
		if (cib_is_current(node))
			pacemaker_command_run(node, line);
	} else {
		VOUCH_PRINT(words, "%s%s", line + strlen("vouch "),
			    strstr(line, "accept-loss") ||
					    strstr(line, "bootstrap")
				    ? " --yes" REASON
			    : strstr(line, "rejoin") ? " --yes"
						     : "");
		vouch_run(node, words);
	}
}

/* Returns the node on which the operator continues. */
static int advice_take(int here, const char *text, int has_failed)
{
	const struct vouch_loss_offer *offer = &summaries[here].offer;
	struct vouch_command command = summaries[here].command;
	const unsigned knowing =
		nodes_in(text, VOUCH_LIST("vouch status on n#"));
	const unsigned in_standby_mode =
		nodes_in(text, VOUCH_LIST("n# is in Pacemaker's standby mode"));
	int started = 0, place;

	EACH_NODE (node,
		   nodes_in(text,
			    VOUCH_LIST("start n#", " or n#", " n#, if possible",
				       ", n# and", "power n# on",
				       "bring n# back", "if n# is powered off",
				       "cluster services on n#")))
		started |= node_start(node);
	if (started)
		return here;
	if (has_failed && knowing & ~NODE(here))
		return set_next(knowing, 0);
	if (has_failed && offer->count > 0) {
		command = offer->command;
		text = text_of(offer->sentences, offer->count, &command);
		/* Ending its standby mode has not helped, so the node is given
		 * up. */
		EACH_NODE (node, nodes_in(text, VOUCH_LIST("first fence n#")) &
					 in_standby_mode) {
			destroyed = node;
			cluster_faults.left_off |= NODE(node);
		}
	}
	EACH_NODE (node, nodes_in(text, VOUCH_LIST("power n# off",
						   "that n# is powered off")))
		sim_node_power(node, 0);
	place = command.node[0] ? sim_node_find(command.node) : here;
	if (vouch__is_one_of(
		    command.text,
		    VOUCH_LIST("vouch status", "vouch check", "vouch doctor")))
		return place;
	for (char *rest = command.text, *end; *rest; rest = end) {
		end = strstr(rest, " && ");
		if (end)
			*end = '\0';
		end = end ? end + strlen(" && ") : strchr(rest, '\0');
		command_run(place, rest);
	}
	/* If that command refuses, it advises vouch status. */
	return strcmp(command.text, "vouch accept-loss") == 0 ? place : here;
}

static int has_primary(void)
{
	return sim_primary() != SIM_NO_NODE &&
	       !sim_server_is_manual(sim_primary()) && sim_pacemaker_is_idle();
}

static int has_commits(void)
{
	return clients_are_served(sim_now() - SLICE_MS);
}

static int becomes(int (*is_true)(void), int ms)
{
	for (; ms > 0 && !is_true(); ms -= SLICE_MS)
		(void)sim_run(SLICE_MS);
	return is_true();
}

/* No node may keep reporting that no action is needed while commits fail. */
static void reassurance_check(void)
{
	unsigned calm = ALL_NODES;
	const char *text = "";

	for (int i = 0; i <= REPEATS && calm; i++) {
		if (becomes(has_commits, i ? PATIENCE_MS / 2 : QUIET_MS))
			return;
		EACH_NODE (node, calm) {
			const char *said = status_read(node);

			if (strstr(said, "No action is needed"))
				text = said;
			else
				calm &= ~NODE(node);
		}
	}
	if (calm)
		sim_fail("false reassurance", "%s", text);
}

/* In half of the schedules, one of the nodes that are off never returns. */
static void hardware_repair(void)
{
	extern const struct sim_model sim_parameters;
	int off = SIM_NO_NODE;

	runbook_abandon();
	sim_postgresql.heal();
	sim_parameters.heal();
	cluster_faults = (struct cluster_faults){ 0 };
	EACH_NODE (node, ALL_NODES) {
		const struct sim_target target = { .node = node };

		(void)event_find("mend")->apply(target);
		event_find("fencing-fails")->undo(target);
		sim_disk_fail(node, 0);
		sim_node_pause(node, 0);
		if (!sim_nodes[node].is_on && sim_node_count > 2)
			off = node;
	}
	if (!sim_chance(50) && destroyed == SIM_NO_NODE)
		destroyed = off;
	if (destroyed != SIM_NO_NODE) {
		sim_trace(destroyed, "* is destroyed");
		cluster_faults.left_off = NODE(destroyed);
	}
}

void advice_follow(void)
{
	const char *texts[ROUNDS];
	int here = sim_random(sim_node_count);

	if (sim_is_standalone)
		return;
	reassurance_check();
	hardware_repair();
	for (int round = 0; round < ROUNDS; round++) {
		int repeats = 0;

		for (int i = 0; here == destroyed ||
				(i < sim_node_count && !sim_node_runs(here));
		     i++)
			here = (here + 1) % sim_node_count;
		sim_node_power(here, 1);
		if (becomes(has_primary, ROUND_MS)) {
			count_of("advice: a primary after %2d steps", round);
			return;
		}
		advice = texts[round] = status_read(here);
		for (int i = 0; i < round; i++)
			repeats += strcmp(texts[i], texts[round]) == 0;
		if (repeats == REPEATS || round + 1 == ROUNDS) {
			vouch_run(here, "check --proof"); /* for the trace */
			sim_fail("advice loops", "%s%s", texts[round],
				 summaries[here].offer.count ? " (or a loss)"
							     : "");
		}
		here = advice_take(here, texts[round], repeats > 0);
	}
}

static int node_destroy(struct sim_target target)
{
	destroyed = target.node;
	cluster_faults.left_off |= NODE(destroyed);
	sim_node_power(destroyed, 0);
	return 1;
}

static const struct sim_event events[] = {
	{ "destroy", 0, node_destroy, NULL, 0 },
	{ 0 },
};

const struct sim_model sim_advice = { .events = events };
