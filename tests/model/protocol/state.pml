/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The state of the model, and the bounds of a search. */

/* Sets of nodes, of grants and of WAL records are bit masks. */
#define BIT(i)		(1 << (i))
#define IN(i, set)	(((set) >> (i)) & 1)
#define WITHIN(a, b)	(((a) & ~(b)) == 0)
#define SIZE(s)		(IN(0, s) + IN(1, s) + IN(2, s) + IN(3, s) + IN(4, s))
#define MOST(s, list)	(2 * SIZE((s) & (list)) > SIZE(list))
#define MIN(a, b)	((a) < (b) -> (a) : (b))

/*
 * Grants are numbered in the true order of their claims, which no node knows.
 * Each grant can write three WAL records, and each record counts as a commit:
 * one before the epoch row, the row, and one after it.
 */
#define GRANTS		5
#define NONE		7
#define EARLY(g)	BIT(3 * (g))
#define ROW(g)		BIT(3 * (g) + 1)
#define RECORDS_OF(g)	(7 << (3 * (g)))
#define ROWS		9362
#define LOWEST(w)	((w) & -(w))
#define UP_TO(record)	(2 * (record) - 1)
/* The grant that wrote the last record of a WAL, and the grant of its last row. */
#define WRITER(w)	(((w) >= 8) + ((w) >= 64) + ((w) >= 512) + ((w) >= 4096))
#define ROW_OF(w)	WRITER((w) & ROWS)

/* A grant never changes. An amendment adds 1 to the epoch, and a promotion begins the next multiple of 8. */
byte grants;
byte holder[GRANTS], epoch[GRANTS], timeline[GRANTS];
byte k[GRANTS], members[GRANTS];
byte former_k[GRANTS];		/* the k that an amendment replaces */
byte former[GRANTS];		/* the second list, during a change of the members */
#define AMENDS(g)	(epoch[g] % 8 != 0)

/* What a holder has published about its grant. */
byte voided;
short seal[GRANTS];

/* What a node has on disk. */
short wal[N];
byte journal[N];
byte disconnected[N];		/* it follows no primary up to this epoch */
byte blank;			/* the nodes that have no records */

/* What a node loses when its Pacemaker restarts. */
byte unsynced[N];		/* grants that are only in its CIB or its page cache */
byte primary[N] = NONE;		/* the grant under which it accepts writes */
byte unterminated;		/* the nodes whose WAL receiver has outlived their disconnection */
byte verified;
short position[N];		/* P, until the node has reached it */
byte suspended;			/* the nodes that still run after their fencing */

/* A claim in progress, at its claimant. */
byte claim[N] = NONE;
byte basis[N];			/* the grants that the decision knew */
byte voters[N];			/* the members whose journals it found intact */
byte awaited[N];		/* the members whose receipts it still needs */
byte votes[N];			/* the members that have confirmed it */

/* The true state, which no decision reads. */
short acknowledged;
byte confirmed;
byte wrongly_voided;
byte latest;			/* the last grant that has taken effect */
short start[GRANTS];		/* the holder's WAL at its claim */
byte damaged;			/* storage lost or reverted, and not verified since */
byte forgetful;			/* the damaged nodes that have lost a grant or a disconnection */
byte budget;			/* the lowest k in force */
byte goal_grant = NONE;

/* The bounds. They come from the environment, so that one program serves every search. */
byte reverts, reinstalls, false_fencings, k_changes, member_changes, assertions;
hidden int max_grants, records, first_k, first_members, other_k, other_members;
hidden int always_seals, manual_starts, barred;
hidden int without, goal, prints_steps, prints_evidence, checks_loss_only;

c_decl {
\#define SETTING(name) (getenv(name) ? atoi(getenv(name)) : 0)
}

inline settings_read()
{
	c_code {
		now.reverts = SETTING("reverts");
		now.reinstalls = SETTING("reinstalls");
		now.false_fencings = SETTING("false_fencings");
		now.k_changes = SETTING("k_changes");
		now.member_changes = SETTING("member_changes");
		now.assertions = SETTING("assertions");
		max_grants = SETTING("claims") + 1;
		records = SETTING("records");
		first_k = SETTING("k");
		first_members = SETTING("members");
		other_k = SETTING("other_k");
		other_members = SETTING("other_members");
		always_seals = SETTING("always_seals");
		manual_starts = SETTING("manual_starts");
		barred = SETTING("barred");
		without = SETTING("without");
		goal = SETTING("goal");
		prints_steps = SETTING("prints_steps");
		prints_evidence = SETTING("prints_evidence");
		checks_loss_only = SETTING("checks_loss_only");
	}
}

/* Scratch variables of one indivisible step. */
hidden byte i, j, g;
hidden short record;
#define EACH_NODE(n)	for (n : 0 .. N - 1)
#define EACH_GRANT(n)	for (n : 0 .. grants - 1)
/* A conditional statement without an alternative. */
#define WHEN(condition)	if :: else :: (condition) ->
#define END		fi
