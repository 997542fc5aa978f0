/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file chooses the remedy to advise after a veto, and describes its steps
 * with one command. It prefers what is safe for an operator who is half asleep,
 * and then what is easiest.
 */
#include "summary/refused_part.h"

#include "kernel/decide.h"
#include "kernel/parts.h"
#include "kernel/rules.h"

enum { NEVER = 100 };

static int is_wait(enum vouch_change_kind kind)
{
	return kind == VOUCH_CHANGE_COLLECT || kind == VOUCH_CHANGE_ATTEMPT ||
	       kind == VOUCH_CHANGE_OPERATION || kind == VOUCH_CHANGE_READ ||
	       kind == VOUCH_CHANGE_REPLAY;
}

int vouch__refused_is_wait(const struct vouch_remedy *set)
{
	for (uint32_t i = 0; i < set->count; i++) {
		if (!is_wait(set->changes[i].kind))
			return 0;
	}
	return 1;
}

/* A node without a majority cannot know what the others do. */
static int is_quorate(const struct vouch_evidence *evidence)
{
	return !vouch__managed(evidence) ||
	       (evidence->after.condition == VOUCH_PRESENT &&
		evidence->after.quorate == VOUCH_YES);
}

/* A fencing that did not end well, or that proves nothing, is not tried again.
 */
static int was_fenced_in_vain(const struct vouch_evidence *evidence,
			      uint8_t node)
{
	VOUCH_EACH (entry, evidence->fencing.entries, evidence->fencing.count) {
		if (entry->node == node && entry->in_snapshot != VOUCH_YES &&
		    (entry->state != VOUCH_FENCING_SUCCEEDED ||
		     vouch__fencing_executor(evidence, entry) !=
			     VOUCH_EXECUTOR_MACHINE))
			return 1;
	}
	return 0;
}

/* Returns true if the node responds or may be online. Nobody may then assert
 * that it is off. */
static int is_there(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_node *of = &evidence->nodes[node];

	return of->probe.condition != VOUCH_ABSENT ||
	       (vouch__managed(evidence) &&
		(of->online != VOUCH_NO || vouch__is_present(evidence, node)));
}

static int fence_cost(const struct vouch_evidence *evidence, uint8_t node)
{
	if (!is_quorate(evidence) || was_fenced_in_vain(evidence, node))
		return NEVER;
	/* A node that serves readers is the last to be powered off. */
	return evidence->nodes[node].probe.condition == VOUCH_PRESENT ? 5 : 3;
}

/* Rates how much an operator must know for this change, and how much damage a
 * mistake does. */
static int cost_of(const struct vouch_evidence *evidence,
		   const struct vouch_change *change)
{
	switch (change->kind) {
	case VOUCH_CHANGE_COLLECT:
	case VOUCH_CHANGE_ATTEMPT:
	case VOUCH_CHANGE_OPERATION:
	case VOUCH_CHANGE_READ:
	case VOUCH_CHANGE_REPLAY:
	case VOUCH_CHANGE_PROMOTE:
		return 0;
	case VOUCH_CHANGE_ANSWER:
	case VOUCH_CHANGE_JOIN:
	case VOUCH_CHANGE_QUORUM:
	case VOUCH_CHANGE_VIEW:
	case VOUCH_CHANGE_VOID:
		return 1;
	case VOUCH_CHANGE_REQUEST:
	case VOUCH_CHANGE_AUTHORIZE:
	case VOUCH_CHANGE_RESUME:
	case VOUCH_CHANGE_RESTART:
	case VOUCH_CHANGE_FENCER:
		return 2;
	case VOUCH_CHANGE_FENCE:
		return fence_cost(evidence, change->node);
	case VOUCH_CHANGE_DEMOTE:
	case VOUCH_CHANGE_STOP:
		return is_quorate(evidence) ? 4 : NEVER;
	case VOUCH_CHANGE_FENCING:
	case VOUCH_CHANGE_CLASS:
	case VOUCH_CHANGE_TEXT_ORDER:
		return 5;
	case VOUCH_CHANGE_CONFIRM:
	case VOUCH_CHANGE_ASSERT:
		return is_quorate(evidence) && !is_there(evidence, change->node)
			       ? 6
			       : NEVER;
	/* A timer instead of a fence device: to be decided by day. */
	case VOUCH_CHANGE_WATCHDOG:
	case VOUCH_CHANGE_DOWN:
	case VOUCH_CHANGE_QUORUM_LOST:
		break;
	}
	return NEVER;
}

/* The dearest change counts. */
static int set_cost(const struct vouch_refused *refused,
		    const struct vouch_remedy *set, uint8_t without)
{
	int cost = 0;

	VOUCH_EACH (change, set->changes, set->count) {
		int one = cost_of(refused->evidence, change);

		if (without != VOUCH_NO_NODE && change->node == without &&
		    change->kind != VOUCH_CHANGE_FENCE &&
		    change->kind != VOUCH_CHANGE_CONFIRM &&
		    change->kind != VOUCH_CHANGE_ASSERT)
			return NEVER;
		cost = one > cost ? one : cost;
	}
	return cost;
}

const struct vouch_remedy *
vouch__refused_without(const struct vouch_refused *refused, uint8_t node)
{
	const struct vouch_remedy *found = NULL;
	int least = NEVER;

	for (uint32_t i = 0; refused->remedies && i < refused->remedies->count;
	     i++) {
		const struct vouch_remedy *set = &refused->remedies->sets[i];
		int cost = set_cost(refused, set, node);

		if (cost < least) {
			least = cost;
			found = set;
		}
	}
	return found;
}

/* Would the kernel permit it after these changes? */
static int refused_permits(const struct vouch_refused *refused,
			   const struct vouch_change *changes, uint32_t count)
{
	VOUCH_LOCAL(struct vouch_evidence, changed);
	VOUCH_LOCAL(struct vouch_verdict, verdict);

	vouch__changes_apply(refused->evidence, changes, count, changed);
	vouch__decide(changed, verdict);
	return verdict->permitted == 1;
}

/* Returns the node that was promoted last, according to the records. */
static uint8_t last_primary(const struct vouch_evidence *evidence)
{
	struct vouch_grant_view view = vouch__grant_of(
		evidence,
		vouch__last_epoch(evidence, vouch__newest_epoch(evidence) + 1));

	return view.known && view.holder < evidence->node_count &&
			       view.holder != evidence->request.candidate
		       ? view.holder
		       : VOUCH_NO_NODE;
}

void vouch__refused_choose(struct vouch_refused *refused)
{
	struct vouch_change back[2] = { { VOUCH_CHANGE_ANSWER, 0 },
					{ VOUCH_CHANGE_PROMOTE, 0 } };

	refused->easiest = vouch__refused_without(refused, VOUCH_NO_NODE);
	refused->last = last_primary(refused->evidence);
	refused->last_returns = 0;
	if (refused->last == VOUCH_NO_NODE ||
	    refused->evidence->nodes[refused->last].probe.condition !=
		    VOUCH_ABSENT)
		return;
	back[0].node = refused->last;
	back[1].node = refused->last;
	refused->last_returns = refused_permits(refused, back, 2);
}

/* What a change takes. @n is the node, @c the one that was asked, @r the
 * resource. */
struct step {
	const char *what; /* with a command, what stands before "type on n2:" */
	const char *command; /* NULL: the text is all there is */
	int on_node; /* run on the affected node, not on the candidate */
	int ends_it; /* the node may be asked again at once */
};

static const struct step steps[VOUCH_CHANGE_QUORUM_LOST + 1] = {
	[VOUCH_CHANGE_VIEW] = { "To see what is wrong with Pacemaker,",
				"vouch doctor", 0, 0 },
	[VOUCH_CHANGE_AUTHORIZE] = { "To authorize the promotion of @c,",
				     "vouch authorize @c --reason=TEXT", 0, 1 },
	[VOUCH_CHANGE_FENCING] = { "To see what is missing for fencing,",
				   "vouch doctor", 0, 0 },
	[VOUCH_CHANGE_FENCER] = { "To see what is wrong with fencing,",
				  "vouch doctor", 0, 0 },
	[VOUCH_CHANGE_RESUME] = { "To resume WAL replay,",
				  "runuser -u postgres -- psql -c 'SELECT "
				  "pg_wal_replay_resume()'",
				  1, 1 },
	[VOUCH_CHANGE_RESTART] = { "To restart the server through Pacemaker,",
				   "crm_resource --restart --resource @r "
				   "--node @n",
				   0, 1 },
	[VOUCH_CHANGE_DEMOTE] = { "To see what is wrong with that server,",
				  "vouch doctor", 1, 0 },
	[VOUCH_CHANGE_STOP] = { "To see what is wrong with that server,",
				"vouch doctor", 1, 0 },
	[VOUCH_CHANGE_FENCE] = { "@c can take over once @n is fenced. To fence "
				 "@n,",
				 "stonith_admin --fence @n", 0, 1 },
	[VOUCH_CHANGE_TEXT_ORDER] = { "If you accept the difference, rebuild "
				      "all indexes right after the promotion "
				      "(reindexdb --all). To accept it,",
				      "crm_resource --resource @r "
				      "--set-parameter text_order "
				      "--parameter-value accept",
				      0, 1 },
	[VOUCH_CHANGE_ATTEMPT] = { "Wait until the promotion of @n has "
				   "finished.",
				   NULL, 0, 0 },
	[VOUCH_CHANGE_OPERATION] = { "Wait until Pacemaker's operation on @n "
				     "has finished.",
				     NULL, 0, 0 },
	[VOUCH_CHANGE_READ] = { "Wait until @n has read its local WAL.", NULL,
				0, 0 },
	[VOUCH_CHANGE_REPLAY] = { "Wait until @n has replayed its WAL.", NULL,
				  0, 0 },
	[VOUCH_CHANGE_CLASS] = { "Run the database on full cluster nodes only.",
				 NULL, 0, 0 },
	[VOUCH_CHANGE_VOID] = { "Start PostgreSQL on @n, so that @n reports "
				"the outcome of its promotion.",
				NULL, 0, 0 },
	[VOUCH_CHANGE_JOIN] = { "Start the cluster services on @n.", NULL, 0,
				0 },
	[VOUCH_CHANGE_PROMOTE] = { "@n can then take over.", NULL, 0, 0 },
};

const char *vouch__refused_from(const struct vouch_refused *refused,
				const struct vouch_remedy *set,
				char from[VOUCH_FROM_SIZE])
{
	(void)snprintf(from, VOUCH_FROM_SIZE, "remedy %d",
		       (int)(set - refused->remedies->sets) + 1);
	return from;
}

void vouch__refused_again(struct vouch_refused *refused, const char *first)
{
	const char *asked = vouch__refused_asked(refused);
	const char *joint = first[0] ? " && " : "";

	if (vouch__managed(refused->evidence))
		vouch__summary_type(refused->summary, asked,
				    "%s%scrm_resource --cleanup --resource %s "
				    "--node %s",
				    first, joint, refused->evidence->cluster,
				    asked);
	else
		vouch__summary_type(refused->summary, asked,
				    "%s%svouch promote", first, joint);
}

void vouch__refused_off(struct vouch_refused *refused, uint8_t node)
{
	vouch__summary_type(
		refused->summary, vouch__refused_asked(refused),
		vouch__managed(refused->evidence)
			? "vouch assert-down %s --fenced --reason=TEXT"
			: "vouch promote --assert-down=%s --reason=TEXT",
		vouch__refused_name(refused, node));
}

void vouch__refused_back(const struct vouch_refused *refused, uint8_t node,
			 char *text, size_t size)
{
	const struct vouch_node *of = &refused->evidence->nodes[node];
	int may_run = refused->lead->rule == VOUCH_RULE_EXCLUSION ||
		      of->unclean != VOUCH_NO;

	if (!vouch__managed(refused->evidence))
		(void)snprintf(text, size, "Start PostgreSQL on %s", of->name);
	else if (of->probe.condition != VOUCH_ABSENT)
		(void)snprintf(text, size,
			       "Restore the correct database on %s, or correct "
			       "its address",
			       of->name);
	else if (of->online == VOUCH_YES)
		(void)snprintf(text, size,
			       "Repair PostgreSQL on %s ('vouch doctor' on "
			       "that node shows the problem)",
			       of->name);
	else if (may_run)
		(void)snprintf(
			text, size,
			"Bring %s back: power it on, or repair its network",
			of->name);
	else
		(void)snprintf(text, size, "Start %s and its cluster services",
			       of->name);
}

/* "n1, n3 or n4": the nodes that the cluster does not have. */
static void away_list(const struct vouch_refused *refused, char *text,
		      size_t size)
{
	const struct vouch_evidence *evidence = refused->evidence;
	const char *names[VOUCH_NODES_MAX];
	uint32_t count = 0;
	size_t used = 0;

	for (uint32_t i = 0; i < evidence->node_count; i++) {
		if (!vouch__is_member(&evidence->after,
				      evidence->nodes[i].cluster_id))
			names[count++] = evidence->nodes[i].name;
	}
	(void)snprintf(text, size, "the other nodes");
	for (uint32_t i = 0; i < count && used < size; i++)
		used += (size_t)snprintf(text + used, size - used, "%s%s",
					 i == 0		  ? ""
					 : i + 1 == count ? " or "
							  : ", ",
					 names[i]);
}

/* Half of it would be worse than nothing. */
static void brief_set(struct vouch_refused *refused, const char *what,
		      const char *rest)
{
	const int size = VOUCH_REFUSED_BRIEF;

	if (refused->brief[0] == '\0' &&
	    snprintf(refused->brief, VOUCH_REFUSED_BRIEF, "%s%s", what, rest) >=
		    size)
		refused->brief[0] = '\0';
}

/* The table uses only @n, @c and @r. */
static void step_fill(const struct vouch_refused *refused, const char *template,
		      uint8_t node, char *text, size_t size)
{
	const struct vouch_finding about = { .node = node };

	vouch__refused_fill(refused, &about, template, text, size);
}

/* The others may have elected a primary; nobody here can know. */
static void quorum_advise(struct vouch_refused *refused, const char *from)
{
	char names[VOUCH_SENTENCE_SIZE / 2];

	away_list(refused, names, sizeof(names));
	vouch__summary_say(refused->summary, from,
			   "A primary may be running in another partition: "
			   "check %s first. Do not fence any node from here.",
			   names);
	vouch__summary_say(refused->summary, from,
			   "Start the nodes that are down. The cluster then "
			   "recovers automatically.");
	brief_set(refused, "Check the other nodes", "");
}

/* A node that has to come back before anything else. */
static void answer_advise(struct vouch_refused *refused, uint8_t node,
			  const char *from)
{
	const struct vouch_node *of = &refused->evidence->nodes[node];
	char text[VOUCH_SENTENCE_SIZE / 2];

	vouch__refused_back(refused, node, text, sizeof(text));
	vouch__summary_say(refused->summary, from, "%s.", text);
	brief_set(refused,
		  of->probe.condition != VOUCH_ABSENT || of->online == VOUCH_YES
			  ? "Check "
			  : "Start ",
		  of->name);
}

/* Only the last primary knows what the configuration lacks. */
static void replaced_advise(struct vouch_refused *refused, const char *from)
{
	const char *asked = vouch__refused_asked(refused);

	vouch__summary_say(
		refused->summary, from,
		"Start PostgreSQL on the last primary, which restores the "
		"records. If it does not start, run on %s:",
		asked);
	vouch__summary_type(refused->summary, asked, "vouch doctor");
}

static int is_replaced_cib(const struct vouch_refused *refused,
			   const struct vouch_change *change)
{
	return change->kind == VOUCH_CHANGE_VIEW &&
	       refused->evidence->after.condition == VOUCH_CONTRADICTORY;
}

static int is_described_here(struct vouch_refused *refused,
			     const struct vouch_change *change,
			     const char *from)
{
	if (change->kind == VOUCH_CHANGE_QUORUM)
		quorum_advise(refused, from);
	else if (change->kind == VOUCH_CHANGE_ANSWER ||
		 (change->kind == VOUCH_CHANGE_VOID &&
		  vouch__managed(refused->evidence) &&
		  !is_there(refused->evidence, change->node)))
		answer_advise(refused, change->node, from);
	else
		return is_replaced_cib(refused, change);
	return 1;
}

/* A command for another node does not include the candidate's cleanup. */
void vouch__refused_step(struct vouch_refused *refused,
			 const struct vouch_change *change, const char *from)
{
	/* Unlike a fenced node, a node in standby mode keeps its vote.
	 * A veto blocks both the stop and a retry until a cleanup. */
	static const struct step stop = {
		"PostgreSQL must stay stopped on @n until there is a primary. "
		"To stop that server,",
		"crm_standby --node @n --update on && crm_resource --cleanup "
		"--resource @r",
		0, 0
	};
	const struct step *step =
		(change->kind == VOUCH_CHANGE_FENCE ||
		 change->kind == VOUCH_CHANGE_STOP) &&
				vouch__is_stoppable(refused->evidence,
						    change->node)
			? &stop
			: &steps[change->kind];
	const char *asked = vouch__refused_asked(refused);
	const char *where = step->on_node
				    ? vouch__refused_name(refused, change->node)
				    : asked;
	char text[VOUCH_SENTENCE_SIZE / 2], command[VOUCH_COMMAND_SIZE / 2];

	step_fill(refused, step->what, change->node, text, sizeof(text));
	step_fill(refused, step->command, change->node, command,
		  sizeof(command));
	vouch__summary_say(refused->summary, from, "%s run on %s:", text,
			   where);
	if (strcmp(where, asked) == 0)
		brief_set(refused, "Run: ", command);
	if (step->ends_it && strcmp(where, asked) == 0)
		vouch__refused_again(refused, command);
	else
		vouch__summary_type(refused->summary, where, "%s", command);
}

static void off_advise(struct vouch_refused *refused, uint8_t node,
		       const char *from)
{
	vouch__summary_say(
		refused->summary, from,
		"Make sure that %s is powered off. Only then, run on %s:",
		vouch__refused_name(refused, node),
		vouch__refused_asked(refused));
	vouch__refused_off(refused, node);
}

/* Describes the changes. Returns the change that has a command, which must come
 * last. */
static const struct vouch_change *
changes_describe(struct vouch_refused *refused, const struct vouch_remedy *set,
		 const char *from)
{
	char text[VOUCH_SENTENCE_SIZE / 2];
	const struct vouch_change *typed = NULL;

	VOUCH_EACH (change, set->changes, set->count) {
		const struct step *step = &steps[change->kind];

		if (is_described_here(refused, change, from))
			continue;
		if (step->command || change->kind == VOUCH_CHANGE_CONFIRM ||
		    change->kind == VOUCH_CHANGE_ASSERT) {
			typed = change;
			continue;
		}
		/* The last sentence introduces the command. */
		if (!step->what ||
		    refused->summary->count + 1 >= VOUCH_SUMMARY_SENTENCES)
			continue;
		step_fill(refused, step->what, change->node, text,
			  sizeof(text));
		vouch__summary_say(refused->summary, from, "%s", text);
	}
	/* This sentence introduces the command, so it comes last. */
	VOUCH_EACH (change, set->changes, set->count)
		if (is_replaced_cib(refused, change))
			replaced_advise(refused, from);
	return typed;
}

void vouch__refused_steps(struct vouch_refused *refused,
			  const struct vouch_remedy *set)
{
	const char *asked = vouch__refused_asked(refused);
	uint32_t said = refused->summary->count;
	char from[VOUCH_FROM_SIZE];
	const struct vouch_change *typed = changes_describe(
		refused, set, vouch__refused_from(refused, set, from));

	if (typed && steps[typed->kind].command) {
		vouch__refused_step(refused, typed, from);
	} else if (typed) {
		off_advise(refused, typed->node, from);
	} else if (set->changes[0].kind != VOUCH_CHANGE_QUORUM &&
		   refused->summary->command.text[0] == '\0') {
		vouch__summary_say(refused->summary, from, "%s on %s:",
				   refused->summary->count > said
					   ? "Then run"
					   : "To retry the promotion, run",
				   asked);
		vouch__refused_again(refused, "");
	}
}
