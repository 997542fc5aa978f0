/* SPDX-License-Identifier: GPL-2.0-or-later */
/* An operator who knows only what `vouch status` prints. */
#include "commands/operator.h"

#include "common/base.h"

enum { NODES_MAX = 9, MEMORY = 32 };

#define EACH_NODE(node, set)                                                   \
	for (int node = 0; node < NODES_MAX; node++)                           \
		if ((set) >> node & 1)

static int here = -1;
static unsigned rival; /* the node of the earlier of two promotions */
static struct reading {
	const char *text;
	int has_started, count;
} readings[MEMORY];

/* Returns the nodes for which the text has one of the phrases. */
static unsigned nodes_in(const char *text, const char *const *phrases)
{
	unsigned nodes = 0;
	char phrase[64];

	for (; *phrases; phrases++) {
		for (int node = 0; node < NODES_MAX; node++) {
			VOUCH_PRINT(phrase, "%s", *phrases);
			*strchr(phrase, '#') = (char)('1' + node);
			nodes |= strcasestr(text, phrase) ? 1U << node : 0;
		}
	}
	return nodes;
}

static int has_any(const char *text, const char *const *phrases)
{
	while (*phrases && !strcasestr(text, *phrases))
		phrases++;
	return *phrases != NULL;
}

/* The sentence before a command names its node, unless any node will do. */
static int place_of(const struct printed_part *part)
{
	const char *end = strrchr(part->text, '\0') - strlen(part->command);
	int place = here;

	for (const char *at = part->text; at < end; at++) {
		if (vouch__starts_with(at, ". "))
			place = here;
		else if (strncasecmp(at, "on n", 4) == 0 && at[4] >= '1' &&
			 at[4] <= '9')
			place = at[4] - '1';
	}
	return place;
}

/* Returns true if the operator should wait for a node now. */
static int nodes_start(struct reading *reading)
{
	unsigned named = nodes_in(
		reading->text,
		VOUCH_LIST("start n#", " or n#", " n#, if possible", ", n# and",
			   "power n# on", "bring n# back",
			   "if n# is powered off", "cluster services on n#"));
	int waits = named && !reading->has_started;

	if (strstr(reading->text, "node that crm_mon shows as offline"))
		named |= terminal_nodes(0);
	EACH_NODE (node, named) {
		waits |= terminal_power(node, 1);
		terminal_run(node, "systemctl start pacemaker");
	}
	reading->has_started = 1;
	return waits;
}

/* The operator edits a configuration only where the text says so. */
static void causes_fix(const char *text)
{
	const unsigned named = nodes_in(text, VOUCH_LIST("on n#", "and n#"));

	if (has_any(text, VOUCH_LIST("parameter")))
		terminal_parameters_fix();
	if (has_any(text,
		    VOUCH_LIST("vouch doctor", "server log", "fix the cause")))
		EACH_NODE (node, named ? named : 1U << here)
			terminal_settings_fix(node);
}

static void part_follow(const struct printed_part *part)
{
	const int place = place_of(part);
	char line[sizeof(part->command)];

	EACH_NODE (node,
		   nodes_in(part->text, VOUCH_LIST("power n# off",
						   "that n# is powered off")))
		(void)terminal_power(node, 0);
	/* If accept-loss refuses, it advises vouch status on its node. */
	if (vouch__is_one_of(part->command,
			     VOUCH_LIST("vouch status", "vouch check",
					"vouch doctor", "vouch accept-loss")))
		here = place;
	VOUCH_COPY(line, part->command);
	for (char *rest = line, *end; *rest; rest = end) {
		end = strstr(rest, " && ");
		if (end)
			*end = '\0';
		end = end ? end + strlen(" && ") : strchr(rest, '\0');
		terminal_run(place, rest);
	}
}

static void offer_follow(const struct printed *status)
{
	/* Ending its standby mode has not helped. */
	EACH_NODE (node,
		   nodes_in(status->offer.text, VOUCH_LIST("first fence n#")) &
			   nodes_in(status->advice.text,
				    VOUCH_LIST("n# is in Pacemaker's standby "
					       "mode")))
		terminal_give_up(node);
	part_follow(&status->offer);
}

/* Returns false once each running node has had its turn. */
static int next_node_visit(unsigned *visited)
{
	const unsigned left = terminal_nodes(1) & ~*visited;

	if (left) {
		here = __builtin_ctz(left);
		*visited |= 1U << here;
	}
	return left != 0;
}

/* Returns true if the offer has sent the operator to another node first. */
static int statuses_compare(const char *offer)
{
	static unsigned compared;

	if (!strstr(offer, "vouch status on each node"))
		return 0;
	compared |= 1U << here;
	return next_node_visit(&compared);
}

static struct reading *reading_find(const char *text)
{
	struct reading *it = readings;

	while (it->text && strcmp(it->text, text) != 0 &&
	       it < readings + MEMORY - 1)
		it++;
	if (!it->text)
		it->text = strdup(text);
	return it;
}

int operator_step(void)
{
	struct printed status;
	struct reading *reading;
	unsigned knowing, lost, stale;

	here = terminal_open(here);
	status = *terminal_status(here);
	reading = reading_find(status.advice.text);
	rival |= nodes_in(reading->text, VOUCH_LIST("n# was also promoted"));
	if (nodes_start(reading))
		return 0;
	causes_fix(reading->text);
	knowing = nodes_in(reading->text, VOUCH_LIST("vouch status on n#")) &
		  ~(1U << here);
	lost = nodes_in(reading->text,
			VOUCH_LIST("n# is permanently lost, see \"Restore"));
	stale = nodes_in(reading->text, VOUCH_LIST("n# can be re-cloned"));
	if (reading->count > 0 && knowing)
		here = __builtin_ctz(knowing);
	else if (reading->count > 0 && statuses_compare(status.offer.text))
		return 0;
	else if (reading->count > 0 && status.offer.text[0])
		offer_follow(&status);
	else if (reading->count > 0 && lost && stale)
		terminal_backup_restore(__builtin_ctz(stale),
					__builtin_ctz(lost));
	else
		part_follow(&status.advice);
	return reading->count++;
}

/* --- "If the advice does not help" in the manual -------------------------- */

#define ALL_NODES ((1U << NODES_MAX) - 1)

static void line_run(int place, const char *before, int node, const char *after)
{
	char line[128];

	VOUCH_PRINT(line, "%s n%d %s", before, node + 1, after);
	terminal_run(place, line);
}

static void all_start(void)
{
	terminal_parameters_fix();
	EACH_NODE (node, ALL_NODES) {
		(void)terminal_power(node, 1);
		terminal_run(node, "systemctl start pacemaker");
		terminal_settings_fix(node);
		terminal_manual_stop(node);
	}
}

static void maintenance_end(void)
{
	terminal_run(here, "crm_attribute --name maintenance-mode --delete");
	EACH_NODE (node, terminal_nodes(1)) {
		terminal_settings_fix(node);
		line_run(here, "crm_standby --node", node, "--delete");
		line_run(here, "crm_attribute --node", node,
			 "--name maintenance --delete");
	}
	terminal_run(here, "crm_resource --refresh");
}

static void losses_assert(void)
{
	EACH_NODE (node, terminal_nodes(0)) {
		terminal_give_up(node);
		line_run(here, "vouch assert-down", node,
			 "--fenced --reason=TEXT");
	}
}

/* The status has referred to "Two promotions have the same epoch". */
static void rival_remove(void)
{
	const int node = __builtin_ctz(rival);

	if (terminal_nodes(1) & ~rival)
		here = __builtin_ctz(terminal_nodes(1) & ~rival);
	line_run(here, "crm_standby --node", node, "--update on");
	line_run(here, "crm_resource --cleanup --node", node, "");
	terminal_settle();
	terminal_grant_delete(here, node);
	terminal_run(here, "crm_resource --cleanup");
	terminal_settle();
	/* The other nodes must keep quorum. */
	if (terminal_nodes(0) ||
	    !strstr(terminal_status(here)->advice.text, "No primary"))
		return;
	terminal_give_up(node);
	(void)terminal_power(node, 0);
}

int operator_fall_back(void)
{
	static unsigned read, asserted, tried, restored;
	static int step, has_removed_rival;

	if (step == 0 && !terminal_screen()->has_fallback)
		return 0;
	memset(readings, 0, sizeof(readings));
	if (step == 0) {
		all_start();
		return step = 1;
	}
	if (rival && !has_removed_rival++) {
		rival_remove();
		return 6;
	}
	if (step == 1) {
		maintenance_end();
		return step = 2;
	}
	if (next_node_visit(&read))
		return step = 3;
	/* The assertions alone may bring a primary back. */
	if (next_node_visit(&asserted)) {
		losses_assert();
		return step = 4;
	}
	if (next_node_visit(&tried)) {
		terminal_run(here, "vouch accept-loss");
		return step = 4;
	}
	if (!next_node_visit(&restored))
		return 0;
	terminal_backup_restore(here, -1);
	return step = 5;
}
