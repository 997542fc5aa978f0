/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The search behind `vouch status` has its own model of each command. This file
 * compares that model's prediction with what follows the command.
 */
#include "commands/administration.h"
#include "commands/operator.h"
#include "schedule.h"
#include "summary/summary.h"

/* What the last status has predicted, and the same once its command has run. */
static struct prediction {
	int node;
	int expects_primary, is_certain;
	struct vouch_command command, offer;
} printed, pending;
static char wrong[1024];

static int is_same(const struct vouch_command *a, const struct vouch_command *b)
{
	return a->text[0] && strcmp(a->text, b->text) == 0 &&
	       strcmp(a->node, b->node) == 0;
}

static int ends_with(const struct vouch_command *command, const char *line)
{
	const size_t length = strlen(command->text);

	return length >= strlen(line) &&
	       strcmp(command->text + length - strlen(line), line) == 0;
}

/* The operator reads the status again only while there is no primary. */
static void pending_check(const struct vouch_summary *summary)
{
	const struct vouch_command *command =
		pending.offer.text[0] ? &pending.offer : &pending.command;
	const char *result = NULL;

	if (!command->text[0] || sim_primary() != SIM_NO_NODE ||
	    summary->move.action == VOUCH_DO_RECOVER)
		return;
	if (is_same(&pending.offer, &printed.offer) &&
	    strcmp(pending.offer.node, sim_nodes[printed.node].name) == 0 &&
	    pending.node == printed.node)
		result = "is offered again";
	else if (pending.is_certain && printed.is_certain &&
		 pending.node == printed.node &&
		 is_same(&pending.command, &printed.command))
		result = "has left its obstacle";
	else if (pending.expects_primary)
		result = "has brought no primary";
	if (result && !wrong[0])
		VOUCH_PRINT(wrong, "'%.200s' %s: %s %s", command->text, result,
			    summary->sentences[0].text,
			    summary->sentences[1].text);
	memset(&pending, 0, sizeof(pending));
}

void effects_predict(int node, const struct vouch_summary *summary)
{
	const struct vouch_move *move = &summary->move;

	printed = (struct prediction){
		.node = node,
		.expects_primary = summary->expects_primary,
		.is_certain =
			(move->obstacle || move->action > VOUCH_DO_RECOVER) &&
			!vouch__move_has(move, VOUCH_MAY_FAIL_AGAIN),
		.command = summary->command,
		.offer = summary->offer.command,
	};
	pending_check(summary);
}

void effects_await(const char *line)
{
	if (ends_with(&printed.command, line) &&
	    (printed.is_certain || printed.expects_primary)) {
		pending = printed;
		pending.offer.text[0] = '\0';
	} else if (ends_with(&printed.offer, line)) {
		pending = (struct prediction){ .node = printed.node,
					       .offer = printed.offer };
	} else {
		return;
	}
	sim_count(pending.expects_primary ? "advice: a primary is predicted"
					  : "advice: an effect is predicted");
}

void effects_check(void)
{
	if (wrong[0])
		sim_fail("wrong prediction", "%s", wrong);
}
