/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This is the table of the operator's commands. A precondition also keeps a
 * command safe for an operator who is half asleep (P6-A1).
 */
#include "summary/advice.h"

#include "kernel/parts.h"

static int changes(const struct vouch_evidence *evidence,
		   enum vouch_change_kind kind, uint8_t node)
{
	return vouch__change_applies(evidence,
				     &(struct vouch_change){ kind, node });
}

/* A node without a majority cannot know what the others do. */
static int is_quorate(const struct vouch_evidence *evidence)
{
	return !vouch__managed(evidence) ||
	       (evidence->after.condition != VOUCH_ABSENT &&
		evidence->after.quorate == VOUCH_YES);
}

static int is_replaced(const struct vouch_evidence *evidence, uint8_t node)
{
	return changes(evidence, VOUCH_CHANGE_VIEW, node) &&
	       evidence->after.condition == VOUCH_CONTRADICTORY;
}

static int is_unseen(const struct vouch_evidence *evidence, uint8_t node)
{
	return changes(evidence, VOUCH_CHANGE_VIEW, node) &&
	       !is_replaced(evidence, node);
}

/* A restart may settle a standby's open grant, but no effect is promised. */
static int is_unsettled(const struct vouch_evidence *evidence, uint8_t node)
{
	const struct vouch_grant_view view =
		vouch__grant_of(evidence, vouch__newest_epoch(evidence));

	return view.known && view.outcome == VOUCH_GRANT_OPEN &&
	       view.holder == node && vouch__is_stoppable(evidence, node);
}

static int can_start(const struct vouch_evidence *evidence, uint8_t node)
{
	return evidence->nodes[node].probe.condition == VOUCH_ABSENT ||
	       changes(evidence, VOUCH_CHANGE_ANSWER, node);
}

static int can_demote(const struct vouch_evidence *evidence, uint8_t node)
{
	return is_quorate(evidence) &&
	       changes(evidence, VOUCH_CHANGE_DEMOTE, node);
}

/* Only a former primary is stopped, so that no witness is silenced. */
static int can_stop(const struct vouch_evidence *evidence, uint8_t node)
{
	return is_quorate(evidence) && vouch__is_stoppable(evidence, node) &&
	       changes(evidence, VOUCH_CHANGE_FENCE, node);
}

/* A fencing that did not end well, or that proves nothing, is not repeated. */
static int can_fence(const struct vouch_evidence *evidence, uint8_t node)
{
	VOUCH_EACH (entry, evidence->fencing.entries, evidence->fencing.count)
		if (entry->node == node && entry->in_snapshot != VOUCH_YES &&
		    (entry->state != VOUCH_FENCING_SUCCEEDED ||
		     vouch__fencing_executor(evidence, entry) !=
			     VOUCH_EXECUTOR_MACHINE))
			return 0;
	return is_quorate(evidence) && !vouch__is_stoppable(evidence, node) &&
	       changes(evidence, VOUCH_CHANGE_FENCE, node);
}

/* Nobody may assert that a node is off while it responds or may be online. */
static int can_assert(const struct vouch_evidence *evidence, uint8_t node)
{
	return is_quorate(evidence) &&
	       changes(evidence, VOUCH_CHANGE_ASSERT, node) &&
	       (!vouch__managed(evidence) ||
		(evidence->nodes[node].online == VOUCH_NO &&
		 !vouch__is_present(evidence, node)));
}

#define COMMAND(action, risk, flags, effect, ...)                              \
	[VOUCH_DO_##action] = { VOUCH_RISK_##risk, flags,                      \
				VOUCH_CHANGE_##effect, __VA_ARGS__ }
#define NODE VOUCH_EACH_NODE
#define STARTS VOUCH_STARTS
#define UNSURE VOUCH_MAY_FAIL_AGAIN
#define LATER VOUCH_CAN_WAIT
#define RETRIES VOUCH_RETRIES
#define THERE VOUCH_ON_NODE
#define DOCTOR .command = "vouch doctor"
#define RESTARTS                                                               \
	.says = { "To restart PostgreSQL on @n, run on @w:" },                 \
	.command = "crm_resource --restart --resource @r --node @n"

/* clang-format off */
const struct vouch_operator_command vouch__commands[VOUCH_DO_COUNT] = {
COMMAND(UNBLOCK, REVERSIBLE, 0, COLLECT, NULL),
COMMAND(CLEAR, REVERSIBLE, LATER, COLLECT, NULL),
COMMAND(LOOK, REVERSIBLE, LATER | UNSURE, COLLECT, NULL),
COMMAND(RELEASE, REVERSIBLE, STARTS, ANSWER, NULL),
COMMAND(REPAIR, REVERSIBLE, STARTS | UNSURE, ANSWER, NULL),
COMMAND(EXPECT, REVERSIBLE, STARTS | UNSURE | LATER, ANSWER, NULL),
COMMAND(ALLOW, REVERSIBLE, 0, COLLECT, NULL),
COMMAND(RECOVER, WAIT, UNSURE, COLLECT, NULL),
COMMAND(QUORUM, REVERSIBLE, UNSURE, QUORUM,
	.says = { "A primary may be running in another partition: check the "
		  "other nodes first. Do not fence any node from here.",
		  "Start the nodes that are down. The cluster then recovers "
		  "automatically." }),
COMMAND(VIEW, REVERSIBLE, UNSURE, VIEW, is_unseen, DOCTOR,
	.says = { "To see what is wrong with Pacemaker, run on @w:" }),
COMMAND(RESTORE_RECORDS, REVERSIBLE, STARTS | UNSURE, VIEW, is_replaced, DOCTOR,
	.says = { "Start PostgreSQL on the last primary, which restores the "
		  "records. If it does not start, run on @w:" }),
COMMAND(OVERRIDE_RECORDS, LOSS, 0, VIEW, is_replaced),
COMMAND(ENABLE_FENCING, REVERSIBLE, UNSURE, FENCING, DOCTOR,
	.says = { "To see what is missing for fencing, run on @w:" }),
COMMAND(SETTLE, REVERSIBLE, NODE | STARTS | UNSURE | RETRIES, COLLECT,
	is_unsettled, RESTARTS),
COMMAND(START, REVERSIBLE, NODE | STARTS | UNSURE | RETRIES, ANSWER, can_start,
	.says = { "@b.", "Then run on @w:" },
	.otherwise = "@l. Then, on @w, run:", .command = ""),
COMMAND(JOIN, REVERSIBLE, NODE | UNSURE | RETRIES, JOIN,
	.says = { "Start the cluster services on @n.", "Then run on @w:" },
	.command = ""),
COMMAND(FENCER, REVERSIBLE, UNSURE, FENCER, DOCTOR,
	.says = { "To see what is wrong with fencing, run on @w:" }),
COMMAND(RESUME, REVERSIBLE, NODE | RETRIES | THERE, RESUME,
	.says = { "To resume WAL replay, run on @w:" },
	.command = "runuser -u postgres -- psql -c 'SELECT "
		   "pg_wal_replay_resume()'"),
COMMAND(RESTART, REVERSIBLE, NODE | RETRIES, RESTART, RESTARTS,
	.alone = "vouch stop && vouch start"),
COMMAND(DEMOTE, DISRUPTIVE, NODE | UNSURE | THERE, DEMOTE, can_demote, DOCTOR,
	.says = { "To see what is wrong with that server, run on @w:" }),
/* Unlike a fenced node, a node in standby mode keeps its vote. A veto blocks
 * both the stop and a retry until a cleanup. */
COMMAND(STOP, DISRUPTIVE, NODE, STOP, can_stop,
	.says = { "PostgreSQL must stay stopped on @n until there is a primary. "
		  "To stop that server, run on @w:" },
	.command = "crm_standby --node @n --update on && crm_resource --cleanup "
		   "--resource @r"),
COMMAND(FENCE, DISRUPTIVE, NODE | RETRIES, FENCE, can_fence,
	.says = { "@c can take over once @n is fenced. To fence @n, run on @w:" },
	.otherwise = "fence @n. On @w, run:",
	.command = "stonith_admin --fence @n"),
COMMAND(COLLATION, ASSERTION, RETRIES, TEXT_ORDER,
	.says = { "If you accept the different collation version, rebuild all "
		  "indexes right after the promotion (reindexdb --all). To "
		  "accept it, run on @w:" },
	.command = "crm_resource --resource @r --set-parameter text_order "
		   "--parameter-value accept"),
COMMAND(ASSERT, ASSERTION, NODE, ASSERT, can_assert,
	.says = { "Make sure that @n is powered off. Only then, run on @w:" },
	.otherwise = "power @n off by hand. Once it is off, run on @w:",
	.command = "vouch assert-down @n --fenced --reason=TEXT",
	.alone = "vouch promote --assert-down=@n --reason=TEXT"),
COMMAND(AUTHORIZE, REVERSIBLE, RETRIES, AUTHORIZE,
	.says = { "To authorize the promotion of @c, run on @w:" },
	.command = "vouch authorize @c --reason=TEXT"),
COMMAND(REQUEST, REVERSIBLE, RETRIES, REQUEST,
	.says = { "To retry the promotion, run on @w:" }, .command = ""),
/* These texts complete "Wait until". */
COMMAND(AWAIT_ATTEMPT, WAIT, NODE | UNSURE, ATTEMPT,
	.says = { "the running promotion has finished" }),
COMMAND(AWAIT_OPERATION, WAIT, NODE | UNSURE, OPERATION,
	.says = { "Pacemaker's pending operation has finished" }),
COMMAND(AWAIT_READ, WAIT, NODE | UNSURE, READ,
	.says = { "WAL replay has caught up" }),
COMMAND(AWAIT_REPLAY, WAIT, NODE | UNSURE, REPLAY,
	.says = { "WAL replay has caught up" }),
};
/* clang-format on */
