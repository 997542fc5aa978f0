/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The invariants, the fault budget and the exceptions. All of them read the true state. */

/* Spin reports a failed assertion by its text, so each invariant has a variable. */
hidden byte no_commit_is_lost, one_primary_acknowledges, grant_is_on_majority, disconnected_is_silent, goal_is_unreached;
#define INVARIANT(name, condition)	name = (condition); assert(name)

#define BUDGET_ALLOWS(n)	(SIZE(damaged | BIT(n)) <= budget)

/* Grant g takes effect on node n. */
inline start_observe(n)
{
	WHEN(g > latest)
		INVARIANT(no_commit_is_lost, WITHIN(acknowledged, wal[n]));
		latest = g
	END
}

/* The primary of grant g acknowledges `commits`. */
inline acknowledgement_observe(commits)
{
	INVARIANT(one_primary_acknowledges, g == latest || WITHIN(commits, start[latest]));
	INVARIANT(goal_is_unreached, g != goal_grant);
	acknowledged = acknowledged | (commits);

	/* A higher k is in force once a commit has been acknowledged under it. */
	WHEN(((commits) & ROW(g)) != 0 && g == grants - 1) budget = k[g] END
}

/* The last confirmed grant is on a majority of the disks that have not been damaged since. */
inline disks_observe()
{
	EACH_GRANT(g) {
		WHEN(((confirmed & ~voided) >> g) == 1 && !checks_loss_only)
			j = damaged | blank;
			EACH_NODE(i) { WHEN(IN(g, journal[i])) j = j | BIT(i) END };
			INVARIANT(grant_is_on_majority, SIZE(members[g]) <= 2 || MOST(j, members[g]))
		END
	}
}

/*
 * Exception 1: every online member has restarted, and a member is missing. A
 * reverted member is online, or has declared its confirmed grant void. No online
 * member has some acknowledged commit, or some grant that is confirmed or still
 * awaits its confirmation.
 *
 * Exception 2: a member still runs after its fencing, and meets a member that
 * has lost a grant or a disconnection. Neither knows a later grant, which is
 * confirmed or awaits its confirmation. The forgetful member streams from the
 * fenced one, is verified by it, or joins it in a claim while a member is missing.
 * Any member may do the first two if the successor was reverted to the time of its
 * claim, and has declared its grant void.
 */
hidden byte exception, unseen_grants, true_members;
hidden short unseen_commits;

inline decision_classify()
{
	unseen_grants = confirmed;
	unseen_commits = acknowledged;
	EACH_NODE(i) {
		WHEN(claim[i] != NONE) unseen_grants = unseen_grants | BIT(claim[i]) END;
		WHEN(IN(i, view)) unseen_commits = unseen_commits & ~wal[i] END
	};
	unseen_grants = (unseen_grants & ~known & ~voided) | (wrongly_voided & ~UP_TO(BIT(last)));
	true_members = everyone;
	EACH_GRANT(g) { WHEN(IN(g, unseen_grants)) true_members = true_members | members[g] END };

	exception = 0;
	WHEN(((view & damaged & ~blank) != 0 || (unseen_grants & voided) != 0) && !WITHIN(true_members, view))
		WHEN((view & verified) == 0 && (unseen_grants || unseen_commits)) exception = EXCEPTION_1 END;
		WHEN((view & forgetful) != 0 && (view & suspended) != 0 && (IN(holder[last], view & suspended) || waiver == 'a') && unseen_grants)
			exception = EXCEPTION_2
		END
	END
}

/* The nodes of `set` rely on primary p. */
inline reliance_classify(set, p)
{
	exception = 0;
	EACH_GRANT(g) {
		WHEN(IN(p, suspended) && holder[g] != p && epoch[g] >= epoch[primary[p]] &&
		     (IN(g, wrongly_voided) ||
		      (((set) & forgetful & ~verified) != 0 && IN(g, (confirmed | BIT(claim[holder[g]])) & ~voided))))
			exception = EXCEPTION_2
		END
	}
}

#define IS_GUARANTEED	(exception == 0 || !USES(exception))

/* Prints what node n can learn from the nodes of `set`. They copy each other's grants, so those are printed once. */
inline evidence_print(step, n, set, grant_set)
{
	WHEN(prints_evidence == 1 || (prints_evidence == 2 && exception != 0))
		printf("evidence %d %c %d", exception, step, n);
		EACH_NODE(i) {
			WHEN(IN(i, set)) printf(" node %d %d %d %d %d", i, IN(i, verified), IN(i, blank), primary[i], wal[i]) END
		};
		EACH_GRANT(j) {
			WHEN(IN(j, grant_set))
				printf(" grant %d %d %d %d %d %d %d", j, holder[j], epoch[j], k[j], members[j], IN(j, voided),
				       seal[j] & RECORDS_OF(j))
			END
		};
		printf("\n")
	END
}

inline goal_note()
{
	WHEN((goal == FAILOVER && to_fence != 0 && WITHIN(view, verified) && !IS_SEALED(last)) ||
	     (goal == SWITCHOVER && IS_SEALED(last) && holder[last] != c && IN(holder[last], view & verified)) ||
	     (goal == COLD_START && verified == 0 && view != everyone) ||
	     (goal == PRIMARY_RESTART && holder[last] == c && (view & verified) == BIT(c) && SIZE(view) == 2 && !IS_SEALED(last)) ||
	     (goal == AMENDMENT && primary[c] != NONE) ||
	     (goal == MINORITY && !MOST(journal_intact, new_members)))
		goal_grant = grants
	END
}
