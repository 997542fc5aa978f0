/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The decision of candidate c, which sees the nodes of `view` online. It is the
 * kernel's part: it reads only the evidence, and changes only scratch variables.
 */

hidden byte permit;
hidden byte known;		/* the grants in the evidence */
hidden byte open_grants;	/* those that may have commits which c lacks */
hidden byte last, newest_epoch, holders, everyone;
hidden byte lost, wal_intact, journal_intact, waiver;
hidden byte to_fence, to_await, standbys;

#define REQUIRE(condition)	permit = permit && (condition)
#define KNOWS(n)		(journal[n] | unsynced[n])
#define IS_SEALED(g)		(seal[g] != 0)

/* The evidence has the journals of the view. The CIB may add any grant, or none. */
inline grants_read()
{
	known = cib;
	EACH_NODE(i) { WHEN(IN(i, view)) known = known | KNOWS(i) END };
	REQUIRE(IN(WRITER(wal[c]), known));

	last = WRITER(wal[c]);
	open_grants = BIT(last);
	holders = BIT(holder[last]);
	newest_epoch = 0;
	EACH_GRANT(g) {
		WHEN(IN(g, known) && epoch[g] > newest_epoch) newest_epoch = epoch[g] END;
		WHEN(IN(g, known & ~voided & ~open_grants) && epoch[g] >= epoch[WRITER(wal[c])])
			open_grants = open_grants | BIT(g);
			holders = holders | BIT(holder[g]);
			WHEN(epoch[g] >= epoch[last]) last = g END
		END
	};
	everyone = members[last] | former[last];
	EACH_GRANT(g) { WHEN(IN(g, known & voided) && epoch[g] > epoch[last]) everyone = everyone | members[g] END }
}

#define LENGTH(w)	(SIZE(w) + SIZE((w) >> 5) + SIZE((w) >> 10))
#define TIMELINE(w)	timeline[WRITER(w)]

/* Two promotions can begin the same timeline, so only the epoch identifies P. */
#define REACHES(w, p)	(USES(POSITION_BY_EPOCH) -> \
	(WITHIN(p, w) || epoch[ROW_OF(w)] > epoch[WRITER(p)]) : \
	(TIMELINE(w) > TIMELINE(p) || (TIMELINE(w) == TIMELINE(p) && LENGTH(w) >= LENGTH(p))))

/* An interrupted holder was visibly rolled back if it lacks its own grant, or WAL that it has sealed or sent. */
inline lost_find()
{
	lost = (USES(BLANK_IS_LOST) -> blank : 0);
	record = 0;
	EACH_NODE(i) { WHEN(IN(i, view)) record = record | wal[i] END };
	EACH_GRANT(g) {
		i = holder[g];
		WHEN(IN(g, known) && IN(i, view & ~verified & ~blank) && USES(VISIBLE_ROLLBACK) &&
		     (!IN(g, journal[i]) || (WRITER(wal[i]) <= g && !WITHIN((record | seal[g]) & RECORDS_OF(g), wal[i]))))
			lost = lost | BIT(i)
		END
	}
}

/* The one judgement of each node. */
inline nodes_judge()
{
	lost_find();
	journal_intact = view & verified;
	wal_intact = 0;
	EACH_NODE(i) {
		WHEN(IN(i, view & verified) && (position[i] == 0 || REACHES(wal[c], position[i])))
			wal_intact = wal_intact | BIT(i)
		END
	};

	/*
	 * An interrupted member counts too if (a) every member responds, (b) k is 0, or
	 * (c) no online member is verified. Its journal counts if (d) the last holder is.
	 */
	if
	:: WITHIN(everyone, view) -> waiver = 'a'
	:: else ->
		if
		:: k[last] == 0 -> waiver = 'b'
		:: k[last] != 0 && (view & verified) == 0 -> waiver = 'c'
		:: k[last] != 0 && IN(holder[last], view & verified) -> waiver = 'd'
		:: else -> waiver = '-'
		fi
	fi;
	WHEN(waiver != '-' || !USES(VERIFICATION))
		journal_intact = view & ~lost;
		WHEN(waiver != 'd' || !USES(VERIFICATION)) wal_intact = view & ~lost END
	END;

	/* A holder that was reverted to the time of its claim takes its promotion for void. If it is offline, its standby may be too. */
	EACH_GRANT(g) {
		WHEN(IN(g, known & voided) && epoch[g] > epoch[last] && (waiver == 'd' || waiver == '-') &&
		     (IN(holder[g], view) -> !IN(holder[g], verified) && USES(VOID_IS_DOUBTED) :
					     SIZE(everyone & ~view) > 1 && USES(ABSENT_VOID_IS_DOUBTED)))
			journal_intact = 0
		END
	}
}

/* Each possible holder responds as a standby and gives a receipt, or is fenced. Rule 710 asks that even after a seal. */
inline exclusion_check()
{
	to_fence = 0;
	EACH_GRANT(g) {
		WHEN(IN(g, open_grants) && !IS_SEALED(g)) to_fence = to_fence | (BIT(holder[g]) & ~view) END
	};
	WHEN(USES(RULE_710)) to_fence = to_fence | (holders & ~view) END;
	to_await = (USES(HOLDER_CONFIRMS) -> holders & view : 0)
}

/* Until its row, an amendment has the lower k over the members of both contracts. */
#define IS_MIXED(g, w)		(AMENDS(g) && ((w) & ROW(g)) == 0)
#define K_OF(g, mixed)		((mixed) -> MIN(k[g], former_k[g]) : k[g])
#define STANDBYS_OF(g, mixed)	((members[g] | ((mixed) -> former[g] : 0)) & ~BIT(holder[g]))

/* A holder that was verified under a later grant may have been reverted before it sealed. */
#define HAS_SEAL(g)		(IS_SEALED(g) && !(IN(holder[g], view) && WRITER(position[holder[g]]) > (g) && USES(SEAL_BEFORE_RESTART)))

/* The candidate has every commit that was acknowledged under an open grant. */
inline coverage_check()
{
	EACH_GRANT(g) {
		WHEN(IN(g, open_grants) && (g == last || USES(EVERY_CONTRACT)))
			j = IS_MIXED(g, wal[c]) && USES(TRANSITIONAL);
			standbys = STANDBYS_OF(g, j);
			REQUIRE((HAS_SEAL(g) && WITHIN(seal[g], wal[c])) ||	/* W1 */
				SIZE(standbys & ~wal_intact) < K_OF(g, j) ||	/* W2 */
				IN(holder[g], wal_intact))			/* W3 */
		END
	};

	/* Rule 550 compares the epoch rows, and then the positions. Rule 715 covers a timeline without its row. */
	EACH_NODE(i) {
		if
		:: !IN(i, view & ~blank)
		:: IN(i, view & ~blank) && epoch[ROW_OF(wal[i])] >= epoch[ROW_OF(wal[c])] ->
			REQUIRE(WITHIN(wal[i], wal[c]) || epoch[WRITER(wal[i])] < epoch[WRITER(wal[c])] || !USES(NONE_AHEAD))
		:: else ->
			REQUIRE(WRITER(wal[i]) == ROW_OF(wal[i]) || last == WRITER(wal[c]) || !USES(RULE_715))
		fi
	}
}

/* Two members need no majority, but a verified member or both, and the peer's receipt or fencing. */
inline pair_check(list)
{
	WHEN(SIZE(list) == 2)
		REQUIRE(WITHIN(list, view) || (list & view & verified) != 0 || !USES(PAIR_WITNESS));
		REQUIRE(!IN(c, suspended) || WITHIN(list, view & ~blank) || !USES(RULE_855) ||
			(primary[c] == NONE && holder[last] == c && k[last] == 0 && !IS_SEALED(last) &&
			 (last == WRITER(wal[c]) || !USES(PENDING_KEEPS_K))));
		to_fence = to_fence | (list & ~view);
		WHEN(USES(PAIR_RECEIPT)) to_await = to_await | (list & view) END
	END
}

/* The members of `set` suffice to confirm a grant with that list. */
#define SUFFICE(set, list) \
	(SIZE(list) <= 2 || MOST(set, list) || WITHIN(list, (set) | blank) || !USES(MAJORITY))

hidden byte new_k, new_members, new_former;

/* `change` is NONE, a new k, or CHANGE_MEMBERS. A running primary amends its grant, and any other node is promoted. */
#define CHANGE_MEMBERS	6

inline decide()
{
	permit = true;
	grants_read();
	new_k = (change < CHANGE_MEMBERS -> change : k[last]);
	new_members = members[last];
	new_former = (ROW_OF(wal[c]) == last -> 0 : former[last]);
	WHEN(change == CHANGE_MEMBERS)
		REQUIRE(new_former == 0 && members[last] != other_members);
		new_former = members[last];
		new_members = other_members;
		new_k = other_k
	END;
	REQUIRE(IN(c, new_members) && new_k < SIZE(new_members) && change != k[last]);

	nodes_judge();
	exclusion_check();
	if
	:: primary[c] == NONE -> coverage_check()
	:: else ->
		REQUIRE(last == primary[c] && last == ROW_OF(wal[c]) && change != NONE);
		/* No later promotion is known, not even a void one. */
		REQUIRE(newest_epoch / 8 == epoch[last] / 8 || !USES(RULE_810))
	fi;
	pair_check(new_members);
	pair_check(new_former);
	WHEN(!USES(BOTH_LISTS)) new_former = 0 END;

	/* A claim that cannot be confirmed adds nothing to one whose members stay silent. */
	REQUIRE(assertions > 0 || (SUFFICE(journal_intact, new_members) && SUFFICE(journal_intact, new_former)));

	/* A node stays configured, although the grant that has added it is void. */
	WHEN(everyone != (members[last] | former[last]))
		REQUIRE(SUFFICE(journal_intact, everyone) || !USES(CONFIGURED_MAJORITY))
	END
}
