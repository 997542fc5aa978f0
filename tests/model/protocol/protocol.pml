/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The steps of vouch's protocol, and the faults. Compile with -DN=nodes.
 *
 * Any step can wait for ever, and each decision sees any set of nodes. So the
 * model needs no state for a pause, a partition or a node that is switched off.
 */
#include "switches.pml"
#include "state.pml"

/*
 * The arguments of the next step: node c acts, with node n or with the nodes of `view`.
 * `cib` is a grant that only the CIB has. They are 0 between the steps.
 */
byte c, n, view, cib, change;

#include "decision.pml"
#include "guarantee.pml"

/* These print a trace. A WAL is in octal, with one digit for each grant. */
#define TRACE(text)		WHEN(prints_steps) printf(text, c) END
#define TRACE2(text, a, b)	WHEN(prints_steps) printf(text, c, a, b) END

/* --- what ends --- */

inline claim_end(x)
{
	claim[x] = NONE;
	basis[x] = 0;
	voters[x] = 0;
	awaited[x] = 0;
	votes[x] = 0
}

inline server_end(x)
{
	primary[x] = NONE;
	claim_end(x)
}

/* A member that has been in another ring since a decision gives no receipt. The claimant then awaits itself, for ever. */
inline receipts_end(set)
{
	EACH_NODE(i) { WHEN(awaited[i] & (set)) awaited[i] = BIT(i) END }
}

/* A claim gets no more confirmations once one of its members has left the ring of the decision. */
inline ring_change(set)
{
	receipts_end(set);
	EACH_NODE(i) {
		WHEN(USES(SAME_RING) && (voters[i] & (set)) != 0) voters[i] = voters[i] & votes[i] END
	}
}

/* A power failure, a true fencing, or any other restart of Pacemaker. */
inline restart(x)
{
	server_end(x);
	ring_change(BIT(x));
	unterminated = unterminated & ~BIT(x);
	unsynced[x] = 0;
	position[x] = 0;
	verified = verified & ~BIT(x);
	suspended = suspended & ~BIT(x)
}

/* --- commits --- */

/* Primary p acknowledges `record` once enough standbys have flushed it. */
inline acknowledge(p)
{
	g = primary[p];
	j = 0;
	EACH_NODE(i) { WHEN(wal[i] & record) j = j | BIT(i) END };
	standbys = STANDBYS_OF(g, AMENDS(g) && record == EARLY(g));
	WHEN((record & RECORDS_OF(g)) && SIZE(j & standbys) >= K_OF(g, AMENDS(g) && record == EARLY(g)))
		acknowledgement_observe(wal[p] & UP_TO(record))
	END
}

#define UNWRITTEN(p)	(records & RECORDS_OF(primary[p]) & ~wal[p])

/* Primary p flushes its next record. */
inline write(p)
{
	record = LOWEST(UNWRITTEN(p));
	wal[p] = wal[p] | record;
	TRACE2("node %d writes under grant %d, and has WAL %o\n", primary[p], wal[p]);
	acknowledge(p)
}

/* A verified node leaves the budget when it has reached P. */
inline position_check(x)
{
	WHEN(IN(x, verified) && WITHIN(position[x], wal[x]))
		position[x] = 0;
		damaged = damaged & ~BIT(x);
		forgetful = forgetful & damaged
	END
}

/* Requires that node x knows no standing grant of another node after the grant of primary p. */
inline newest_check(x, p)
{
	EACH_GRANT(g) {
		REQUIRE(!IN(g, KNOWS(x) & ~voided) || epoch[g] < epoch[primary[p]] || holder[g] == p)
	}
}

#define IS_NOT_LATER	(WITHIN(wal[n], wal[c]) || epoch[WRITER(wal[n])] < epoch[primary[c]])

/* Standby n flushes the next record of primary c. A standby that has diverged in an earlier epoch is re-cloned. */
inline stream()
{
	permit = disconnected[n] < epoch[primary[c]];
	WHEN(USES(FOLLOWS_NEWEST)) newest_check(n, c) END;
	permit = (permit || IN(n, unterminated)) && IS_NOT_LATER;
	reliance_classify(BIT(n), c);
	WHEN(permit) evidence_print('s', n, BIT(n) | BIT(c), KNOWS(n) | KNOWS(c)) END;
	WHEN(permit && IS_GUARANTEED)
		INVARIANT(disconnected_is_silent, disconnected[n] < epoch[primary[c]] || checks_loss_only);
		record = LOWEST(wal[c] & ~wal[n]);
		wal[n] = (WITHIN(wal[n], wal[c]) -> wal[n] | record : wal[c]);
		TRACE2("node %d streams to node %d, which has WAL %o\n", n, wal[n]);
		position_check(n);
		acknowledge(c)
	END
}

/* Node n sees primary c accept writes. A node without records takes its base backup here. */
inline verify()
{
	permit = IS_NOT_LATER;
	newest_check(n, c);
	reliance_classify(BIT(n), c);
	WHEN(permit) evidence_print('v', n, BIT(n) | BIT(c), KNOWS(n) | KNOWS(c)) END;
	WHEN(permit && IS_GUARANTEED)
		TRACE2("node %d verifies node %d at WAL %o\n", n, wal[c]);
		journal[n] = journal[n] | (journal[c] & UP_TO(BIT(primary[c])));
		WHEN(claim[c] != NONE) journal[n] = journal[n] | BIT(claim[c]) END;
		unsynced[n] = unsynced[n] & ~journal[n];
		WHEN(IN(n, blank)) wal[n] = wal[c] END;
		blank = blank & ~BIT(n);
		verified = verified | BIT(n);
		/* For an undamaged node, P could only cause a veto. */
		WHEN(IN(n, damaged)) position[n] = wal[c] END;
		position_check(n);
		disks_observe();
		WHEN(!USES(POSITION)) position[n] = 0 END
	END
}

/* The fenced primary c is back in a partition with quorum, so its standbys there withdraw their disconnections. */
inline reconnect()
{
	permit = MOST(view, members[primary[c]]);
	EACH_NODE(i) { WHEN(IN(i, view)) newest_check(i, c) END };
	reliance_classify(view, c);
	WHEN(permit && IS_GUARANTEED)
		TRACE2("node %d is back with grant %d among the nodes %x\n", primary[c], view);
		EACH_NODE(i) { WHEN(IN(i, view)) disconnected[i] = 0 END };
		ring_change(view)
	END
}

/* --- grants --- */

inline disconnect(set, lost_epoch)
{
	EACH_NODE(i) {
		WHEN(IN(i, set) && USES(DISCONNECTION))
			disconnected[i] = lost_epoch;
			WHEN(!USES(RECEIVER_ENDS)) unterminated = unterminated | BIT(i) END
		END
	}
}

/* A true fencing is a restart before the decision. A node that has not restarted was fenced falsely. */
hidden byte running;

inline fencing_check()
{
	running = 0;
	EACH_NODE(i) {
		WHEN(IN(i, to_fence) && (IN(i, verified) || claim[i] != NONE)) running = running | BIT(i) END
	};
	REQUIRE(SIZE(running & ~suspended) <= false_fencings)
}

/* The search omits its last claim if the candidate has every commit, and no other node can write again. */
#define IS_STANDBY(x)	(primary[x] == NONE && claim[x] == NONE)
#define RIVAL(x)	((x) < N && (x) != c && !IS_STANDBY((x) % N))
#define IS_HARMLESS_END	(grants == max_grants - 1 && goal_grant == NONE && WITHIN(acknowledged, wal[c]) && \
			 !(RIVAL(0) || RIVAL(1) || RIVAL(2) || RIVAL(3) || RIVAL(4)))

/* Node c decides, has the holders fenced and their standbys disconnected, and journals its claim. */
inline grant_claim()
{
	decide();
	WHEN(permit)
		fencing_check();
		REQUIRE(change == NONE || SIZE(damaged) <= new_k);
		decision_classify()
	END;
	WHEN(permit)
		evidence_print('c', c, view, known);
		goal_note()
	END;
	WHEN(permit && IS_GUARANTEED && !IS_HARMLESS_END)
		WHEN(prints_steps)
			printf("node %d claims grant %d with k=%d and members %x; it sees nodes %x and grants %x; waiver %c; falsely fenced %x\n",
			       c, grants, new_k, new_members, view, known, waiver, running)
		END;
		false_fencings = false_fencings - SIZE(running & ~suspended);
		suspended = suspended | running;
		k_changes = k_changes - (change < CHANGE_MEMBERS);
		member_changes = member_changes - (change == CHANGE_MEMBERS);
		budget = MIN(budget, new_k);

		/* Rule 850. A holder that is really down needs no disconnection, so this covers an asserted one too. */
		WHEN((running & holders) != 0 && USES(DISCONNECTION_FIRST)) disconnect(view, epoch[last]) END;

		receipts_end(view);

		g = grants;
		grants++;
		holder[g] = c;
		start[g] = wal[c];
		k[g] = new_k;
		members[g] = new_members;
		former[g] = new_former;
		if
		:: primary[c] == NONE ->
			epoch[g] = (newest_epoch / 8 + 1) * 8;
			timeline[g] = TIMELINE(wal[c]) + 1
		:: else ->
			epoch[g] = epoch[last] + 1;
			timeline[g] = timeline[last];
			former_k[g] = k[last]
		fi;
		journal[c] = journal[c] | known | BIT(g);
		claim[c] = g;
		basis[c] = known | BIT(g);
		voters[c] = (SIZE(new_members | new_former) > 2 -> journal_intact : 0);
		awaited[c] = to_await & ~BIT(c);
		votes[c] = BIT(c)
	END
}

/* Member n has the claim of c in its CIB. */
inline receipt_give()
{
	TRACE2("node %d has the receipt of node %d for grant %d\n", n, claim[c]);
	unsynced[n] = unsynced[n] | (BIT(claim[c]) & ~journal[n]);
	awaited[c] = awaited[c] & ~BIT(n)
}

/* Member n stores the claim of c, and confirms it unless it has a grant that the decision missed. */
inline grant_sync()
{
	permit = true;
	EACH_GRANT(g) {
		REQUIRE(!IN(g, KNOWS(n) & ~basis[c]) || !USES(OBJECTION) || (AMENDS(g) && !USES(AMENDMENT_OBJECTS)))
	};
	if
	:: USES(SYNC_FIRST) ->
		journal[n] = journal[n] | BIT(claim[c]);
		unsynced[n] = unsynced[n] & ~journal[n]
	:: else -> unsynced[n] = unsynced[n] | BIT(claim[c])
	fi;
	TRACE2("node %d has its claim stored by node %d; confirmed: %d\n", n, permit);
	WHEN(permit) votes[c] = votes[c] | BIT(n) END
}

/* An operator declares the silent member n down, in place of its confirmation. The switches are the operator's duties. */
inline member_assert()
{
	WHEN((WITHIN(journal[n], basis[c]) && !IN(n, damaged)) || !USES(ASSERTED_KNEW_NO_MORE))
		TRACE2("node %d has node %d asserted down for grant %d\n", n, claim[c]);
		assertions--;
		voters[c] = voters[c] & ~BIT(n);
		restart(n);
		WHEN(USES(ASSERTED_LEARNS)) journal[n] = journal[n] | BIT(claim[c]) END;
		voters[c] = voters[c] | BIT(n);
		votes[c] = votes[c] | BIT(n)
	END
}

#define IS_DURABLE(x)	(awaited[x] == 0 && \
			 SUFFICE(votes[x] & voters[x], members[claim[x]]) && SUFFICE(votes[x] & voters[x], former[claim[x]]))

inline grant_confirm()
{
	g = claim[c];
	TRACE("node %d finds its claim confirmed\n");
	confirmed = confirmed | BIT(g);
	WHEN(!USES(DISCONNECTION_FIRST)) disconnect(voters[c], epoch[g] - 1) END;
	claim_end(c);
	claim[c] = g
}

/* A promotion, or the moment at which a primary applies its amendment. */
inline promote()
{
	g = claim[c];
	TRACE("node %d puts its grant into effect\n");
	start_observe(c);
	claim_end(c);
	primary[c] = g;
	verified = verified | BIT(c);
	position[c] = 0;
	position_check(c);
	write(c)
}

/* --- faults --- */

#define EARLIER_WAL	(wal[c] & UP_TO(BIT(n)))
#define SNAPSHOT_GRANT	(holder[change] == c -> WRITER(EARLIER_WAL) : change)
#define FORGETS		(journal[c] >= BIT(change + 1) || disconnected[c] != 0)

/* Node c returns to the WAL up to record n, and to the grants up to `change`. It keeps a grant whose WAL it wrote. */
inline revert()
{
	permit = EARLIER_WAL != wal[c] || FORGETS;
	REQUIRE(holder[WRITER(EARLIER_WAL)] != c || WRITER(EARLIER_WAL) <= change);
	EACH_GRANT(g) {
		REQUIRE(g != change || holder[g] != c || WITHIN(start[g], EARLIER_WAL));
		REQUIRE(g < SNAPSHOT_GRANT || !IN(g, confirmed) || SIZE(damaged | BIT(c)) <= k[g] || !USES(K_SINCE_SNAPSHOT))
	};
	WHEN(permit)
		reverts--;
		WHEN(FORGETS) forgetful = forgetful | BIT(c) END;
		wal[c] = EARLIER_WAL;
		journal[c] = journal[c] & UP_TO(BIT(change));
		disconnected[c] = 0;
		damaged = damaged | BIT(c);
		TRACE2("node %d is reverted to WAL %o and grants %x\n", wal[c], journal[c]);
		restart(c)
	END
}

inline reinstall()
{
	TRACE("node %d is reinstalled\n");
	reinstalls--;
	forgetful = forgetful | BIT(c);
	wal[c] = 0;
	journal[c] = 0;
	disconnected[c] = 0;
	blank = blank | BIT(c);
	damaged = damaged | BIT(c);
	restart(c)
}

/* --- the search --- */

/* Node 0 is the primary, and every member streams from it. */
inline cluster_begin()
{
	settings_read();
	grants = 1;
	epoch[0] = 8;
	timeline[0] = 1;
	k[0] = first_k;
	members[0] = first_members;
	confirmed = 1;
	budget = first_k;
	verified = first_members;
	blank = (BIT(N) - 1) & ~first_members;
	acknowledged = UP_TO(ROW(0));
	EACH_NODE(i) {
		WHEN(IN(i, first_members))
			wal[i] = acknowledged;
			journal[i] = 1
		END
	};
	primary[0] = 0
}

#define PICK(x)		if :: x = 0 :: x = 1 :: N > 2 -> x = 2 :: N > 3 -> x = 3 :: N > 4 -> x = 4 fi
#define MAYBE(x)	if :: skip :: (x) < N && (x) != c && !RIVAL(x) -> view = view | BIT(x) fi
#define PICK_VIEW	view = BIT(c); MAYBE(0); MAYBE(1); MAYBE(2); MAYBE(3); MAYBE(4)
#define IS_PRIMARY	(primary[c] != NONE)
#define IS_CLAIMING	(claim[c] != NONE && !IN(claim[c], confirmed))
#define VIEW_LACKS(x, g)	(!IN(x, view) || !IN(g, journal[(x) % N]))
#define ONLY_IN_CIB(g)	grants > g && VIEW_LACKS(0, g) && VIEW_LACKS(1, g) && VIEW_LACKS(2, g) -> cib = BIT(g)

/*
 * The standbys are alike until the first claim, so that claim sees only the lowest
 * ones. A minority makes no claim that it cannot confirm. After the last claim, a
 * stop changes nothing.
 */
#define IS_LOWEST	(c <= 1 && (((view | 1) + 1) & view) == 0)
#define IS_WORTH_DECIDING ((grants > 1 || other_members || prints_evidence || IS_LOWEST) && \
			 (2 * SIZE(view) > SIZE(first_members) || SIZE(first_members) == 2 || other_members || assertions || !USES(MAJORITY)))
#define MAY_CLAIM	(grants < max_grants)
#define MAY_CRASH	(!always_seals || !IS_PRIMARY || claim[c] != NONE)
#define IS_PLANNED	(!IN(5 * (grants - 1) + c, barred))

#define STEP(guard)	:: d_step { (guard) ->
#define DONE		; skip }

active proctype cluster()
{
	d_step { cluster_begin() };
	do
	:: atomic {
		PICK(c);
		if
		STEP(IS_PRIMARY && UNWRITTEN(c) != 0) write(c) DONE
		STEP(claim[c] != NONE && IN(claim[c], confirmed)) promote() DONE
		STEP(IS_CLAIMING && IS_DURABLE(c)) grant_confirm(); disks_observe() DONE
		STEP((MAY_CLAIM || suspended) && claim[c] != NONE && !IS_PRIMARY)
			TRACE("node %d gives up its claim\n"); voided = voided | BIT(claim[c]); claim_end(c) DONE

		:: IS_PRIMARY || IS_CLAIMING ->
			PICK(n);
			if
			STEP(IS_PRIMARY && IS_STANDBY(n) && !IN(n, blank) && !WITHIN(wal[c], wal[n])) stream() DONE
			STEP(IS_PRIMARY && IS_STANDBY(n) && !IN(n, verified)) verify() DONE
			STEP(IS_CLAIMING && IN(n, voters[c] & ~votes[c])) grant_sync() DONE
			STEP(IS_CLAIMING && IN(n, awaited[c]) && !IN(c, awaited[c])) receipt_give() DONE
			STEP(IS_CLAIMING && assertions > 0 && !IN(n, votes[c] | awaited[c]) && N > 2) member_assert() DONE
			:: else
			fi
		:: IN(c, suspended) && IS_PRIMARY ->
			PICK_VIEW;
			d_step { reconnect(); skip }
		:: MAY_CLAIM && IS_PLANNED && claim[c] == NONE && !IN(c, blank) && (!IS_PRIMARY || k_changes + member_changes > 0) ->
			PICK_VIEW;
			if
			:: IS_WORTH_DECIDING ->
				if :: skip :: ONLY_IN_CIB(1) :: ONLY_IN_CIB(2) :: ONLY_IN_CIB(3) fi;
				if
				:: !IS_PRIMARY -> change = NONE
				:: k_changes > 0 -> if :: change = 0 :: change = 1 :: N > 2 -> change = 2 fi
				:: member_changes > 0 -> change = CHANGE_MEMBERS
				fi;
				d_step { grant_claim(); skip }
			:: else
			fi

		/* A clean shutdown, a crash of the server, and a power failure. */
		STEP(MAY_CLAIM && IS_PRIMARY && claim[c] == NONE) TRACE("node %d seals\n"); seal[primary[c]] = wal[c]; server_end(c) DONE
		STEP(MAY_CLAIM && IS_PRIMARY && MAY_CRASH) TRACE("node %d has a server crash\n"); server_end(c) DONE
		STEP(MAY_CLAIM && (IN(c, verified) || claim[c] != NONE || unsynced[c] != 0) && MAY_CRASH)
			TRACE("node %d restarts\n"); restart(c) DONE

		:: reverts > 0 && BUDGET_ALLOWS(c) && !IN(c, blank) ->
			n = 1;
			do :: break :: wal[c] >= BIT(n + 1) -> do :: n++; if :: IN(n, wal[c]) -> break :: else fi od od;
			do :: IN(change, journal[c]) -> break :: journal[c] >= BIT(change + 1) -> change++ od;
			skip;
			d_step { revert(); skip }
		STEP(reinstalls > 0 && BUDGET_ALLOWS(c) && !IN(c, blank)) reinstall() DONE

		/* A reverted holder can publish a wrong outcome. For an undamaged one, these steps add nothing. */
		STEP(IN(c, damaged & ~verified) && IS_STANDBY(c) && holder[grants - 1] == c && !AMENDS(grants - 1) &&
		     IN(grants - 1, journal[c] & ~voided) && WRITER(wal[c]) < grants - 1 && !IS_SEALED(grants - 1))
			TRACE("node %d declares its grant void\n"); voided = voided | BIT(grants - 1);
			wrongly_voided = wrongly_voided | (confirmed & BIT(grants - 1)) DONE
		STEP(manual_starts && IN(c, damaged & ~verified & ~blank) && IS_STANDBY(c) && holder[WRITER(wal[c])] == c &&
		     (SIZE(members[WRITER(wal[c])]) <= 3 || !USES(SEAL_BY_PRIMARY)))
			TRACE("node %d is started by hand, and seals\n"); seal[WRITER(wal[c])] = wal[c] DONE

		STEP(!USES(WAL_FLUSH) && IS_STANDBY(c) && !IN(c, blank))
			TRACE("node %d loses unflushed WAL\n"); wal[c] = wal[c] & UP_TO(ROW(0)); restart(c) DONE
		:: true
		fi;
		c = 0; n = 0; view = 0; cib = 0; change = 0
	}
	od
}
