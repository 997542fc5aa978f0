/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * The advice comes from one search over the operator's commands. The state is
 * the evidence, and the obstacles that Pacemaker and the resource agents
 * report. A command changes a copy of that state, and the kernel then decides
 * again. The search is a pure function, and permits nothing.
 */
#ifndef VOUCH_SUMMARY_ADVICE_H
#define VOUCH_SUMMARY_ADVICE_H

#include "common/operator_decisions.h"
#include "explain/remedy.h"

/* The search exhausts one class before it tries the next. */
enum vouch_risk {
	VOUCH_RISK_WAIT,
	VOUCH_RISK_REVERSIBLE,
	VOUCH_RISK_DISRUPTIVE, /* it stops a server or a node */
	VOUCH_RISK_ASSERTION,
	VOUCH_RISK_LOSS,
	VOUCH_RISK_NO_PLAN,
};

/* The rows of advice_commands.c, in the order in which a plan runs them. */
enum vouch_action {
	/* The caller has found the obstacle, and has the command for it. */
	VOUCH_DO_UNBLOCK, /* Pacemaker must not start or promote a server */
	VOUCH_DO_CLEAR,	  /* every promotion would fail */
	VOUCH_DO_LOOK,	  /* the way on is unknown on this node */
	VOUCH_DO_RELEASE, /* a setting keeps the server down */
	VOUCH_DO_REPAIR,  /* a fault keeps the server down */
	VOUCH_DO_EXPECT,  /* the server may respond soon */
	VOUCH_DO_ALLOW,	  /* Pacemaker must not promote the node */
	VOUCH_DO_RECOVER, /* Pacemaker is at work */
	/* The evidence shows whether these apply. */
	VOUCH_DO_QUORUM,
	VOUCH_DO_VIEW,
	VOUCH_DO_RESTORE_RECORDS,
	VOUCH_DO_OVERRIDE_RECORDS,
	VOUCH_DO_ENABLE_FENCING,
	VOUCH_DO_SETTLE,
	VOUCH_DO_START,
	VOUCH_DO_JOIN,
	VOUCH_DO_FENCER,
	VOUCH_DO_RESUME,
	VOUCH_DO_RESTART,
	VOUCH_DO_DEMOTE,
	VOUCH_DO_STOP,
	VOUCH_DO_FENCE,
	VOUCH_DO_COLLATION,
	VOUCH_DO_ASSERT,
	VOUCH_DO_AUTHORIZE,
	VOUCH_DO_REQUEST,
	VOUCH_DO_AWAIT_ATTEMPT,
	VOUCH_DO_AWAIT_OPERATION,
	VOUCH_DO_AWAIT_READ,
	VOUCH_DO_AWAIT_REPLAY,
	VOUCH_DO_COUNT,
};

enum vouch_command_flag {
	VOUCH_EACH_NODE = 1,	  /* each node needs a command of its own */
	VOUCH_STARTS = 2,	  /* it starts a server, whose WAL is unknown */
	VOUCH_MAY_FAIL_AGAIN = 4, /* the obstacle may remain */
	VOUCH_CAN_WAIT = 8,	  /* Pacemaker's recovery does not need it */
	VOUCH_RETRIES = 16,	  /* a retry of the promotion follows */
	VOUCH_ON_NODE = 32,	  /* it runs on its node, not the candidate */
};

struct vouch_operator_command {
	enum vouch_risk risk;
	unsigned int flags;
	enum vouch_change_kind effect;
	/* NULL: the command applies wherever its effect changes something. */
	int (*precondition)(const struct vouch_evidence *evidence,
			    uint8_t node);
	/* @n is the node, @c the candidate, @w where to run the command, @r the
	 * resource, and @b how the node comes back. */
	const char *says[2];
	const char *otherwise; /* follows "If n1 cannot come back, " */
	const char *command;
	const char *alone; /* without Pacemaker, if that command differs */
};

extern const struct vouch_operator_command vouch__commands[VOUCH_DO_COUNT];

/* This is one command for one node, or for VOUCH_NO_NODE. */
struct vouch_move {
	enum vouch_action action;
	uint8_t node;
	const void *obstacle; /* the caller's, up to VOUCH_DO_RECOVER */
};

enum { VOUCH_MOVES_MAX = 64 };

struct vouch_plan {
	enum vouch_risk risk;
	uint8_t candidate; /* becomes the primary */
	uint32_t count;
	struct vouch_move moves[VOUCH_MOVES_MAX];
	struct vouch_loss
		loss; /* accepted after the moves, unless it is zero */
};

struct vouch_situation {
	const struct vouch_evidence *evidence; /* of the likeliest candidate */
	/* The other fields may be zero. A set has one bit for each node. */
	const struct vouch_evidence *own; /* of this node */
	int is_permitted;      /* ... so no other candidate is needed */
	uint64_t without_data; /* these servers need a primary to start */
	const char *override;  /* gives up the records that a CIB lacks */
	/* The goal is a primary, unless there is one whose commits wait for so
	 * many more standbys. */
	uint32_t missing_standbys;
	uint32_t obstacle_count;
	struct vouch_move obstacles[VOUCH_MOVES_MAX / 2];
};

struct vouch_plans {
	/* The plan to follow. With VOUCH_RISK_NO_PLAN, its moves are all those
	 * that may reveal a way. */
	struct vouch_plan best;
	/* The plan if the node of the first move never responds. */
	struct vouch_plan other;
	/* The plan if no further server responds. Only this one loses data. */
	struct vouch_plan certain;
};

/* The evidence must have passed rule 100. */
void vouch__plans_find(const struct vouch_situation *situation,
		       struct vouch_plans *plans);
/* Returns the node that was promoted last, or VOUCH_NO_NODE. */
uint8_t vouch__promoted_last(const struct vouch_evidence *evidence);

static inline int vouch__move_has(const struct vouch_move *move,
				  unsigned int flags)
{
	return (vouch__commands[move->action].flags & flags) != 0;
}

#endif
