/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This is the catalogue of veto reasons. Each reason that an unproven finding
 * can have (kernel/verdict.h) needs a row, or veto_catalogue.c does not
 * compile:
 *
 *	ROW(reason, next, beside, cause, brief, [fix, command], [ADVICE(kind)])
 *
 * veto_catalogue.h explains the columns. In the texts, @n and @m are the
 * finding's nodes, @c is the candidate, @a and @b are the finding's numbers, @s
 * is the WAL left to replay, and @f is how often a fencing has failed.
 */
/* clang-format off */
#define AGAIN "crm_resource --cleanup --resource @r --node @c"
#define MAY_WRITE "@n may still be writing"

/* --- the request and the records --- */
ROW(NONE, STAY, 0, "vouch evaluated no rule, so it cannot permit the promotion.", "no rule was evaluated")
ROW(FORM_BAD, STAY, 0, "The cluster state that vouch collected is inconsistent.", "the collected state is inconsistent")
ROW(REQUEST_BAD, STAY, 0, "The promotion request had no id or no origin.", "the request was incomplete")
ROW(NOT_AUTHORIZED, STAY, YIELD, "Each promotion needs an operator's authorization, and this promotion has none.",
    "no operator has authorized it")
ROW(NOT_ADOPTED, STAY, 0, "vouch has not adopted this database yet.", "the database is not adopted yet",
    "On the running primary, run:", "vouch adopt")
ROW(CLASS_BAD, STAY, 0, "@n is a remote node, a guest node or a bundle. vouch supports only full cluster nodes.",
    "@n is not a full cluster node")
ROW(CLASS_UNKNOWN, STAY, 0, "@n is no longer a member of this database, or is not a node of the Pacemaker cluster.",
    "@n is not a cluster node")
ROW(GRANTS_DISAGREE, STAY, 0, "Two records of the same promotion contradict each other.", "two records of one promotion disagree",
    "The node with the most WAL may lack the newest commits. First read the manual under \"contradict each other\".",
    ADVICE(TWO_SIDES))
ROW(TOO_MANY, STAY, 0, "This cluster has more nodes than vouch supports.", "the cluster has too many nodes")

/* --- other histories --- */
ROW(REPEAT_UNKNOWN, STAY, 0, "@n has no record of a promotion to restore to the CIB.", "@n has no record of that promotion")
ROW(REPEAT_OUTDATED, STAY, 0, "The CIB records a later promotion than @n does.", "the CIB has a later promotion")
ROW(HISTORY_FORM_BAD, STAY, 0, "The records of the database's histories are malformed.", "the evidence is malformed")
ROW(HISTORY_OTHER_NODE, STAY, 0, "@n and @c have records from two different setups of vouch.", "@n has records from another setup",
    "Stop Pacemaker on the node that missed 'vouch leave'. Once there is a primary, run 'vouch join' there.")
ROW(HISTORY_OTHER_CIB, STAY, 0, "The CIB and @n have records from two different setups of vouch.", "the CIB is from another setup",
    "Restore the CIB of the current setup, or start all nodes.")
ROW(HISTORY_MISPLACED, STAY, 0, "vouch found records of more histories than it can compare.", "the evidence is malformed")
ROW(HISTORY_BEHIND, STAY, 0, "The data on @n is from before an upgrade, a restore or an accepted data loss.",
    "@n has data from an abandoned history", "Start a node that has the current data. Then, on @n, run:", "vouch rejoin")
ROW(ADOPTION_NO_PRIMARY, STAY, 0, "The server on @n is not running as a primary.", "@n is not a primary",
    "On the running primary, run:", "vouch adopt")
ROW(ADOPTION_RIVAL, STAY, 0, "@n is also running as a primary.", "@n is also a primary")
ROW(ADOPTION_REPEATED, STAY, 0, "This database is already adopted.", "the database is already adopted")
ROW(ADOPTION_LEFT_OVER, STAY, 0, "The CIB has records from another setup of vouch.", "the CIB is from another setup")

/* --- the cluster --- */
ROW(VIEW_MISSING, STAY, 0, "Corosync or Pacemaker did not respond on @c.", "Pacemaker or Corosync did not respond")
ROW(VIEW_REPLACED, STAY, 0, "The CIB was replaced, and may lack the records of the newest promotions.", "the CIB was replaced")
ROW(VIEW_CHANGED, STAY, 0, "The cluster membership or the CIB changed while vouch was checking the nodes.",
    "the cluster was changing")
ROW(VIEW_ORDER, STAY, 0, "The state of @n may have changed after vouch read it.", "the cluster was changing",
    "Once the cluster is stable, run on @c:", AGAIN)
ROW(NOT_QUORATE, STAY, 0, "@c has no quorum, or its quorum state is unknown.", "@c has no quorum")
ROW(FENCING_OFF, STAY, 0, "Fencing is not known to be enabled, so an unreachable primary could keep accepting writes.",
    "fencing is not known to be enabled")
ROW(PEER_NEVER_SEEN, STAY, 0, "@n has not been seen since @c started, and may be the primary.", "@n may be the primary",
    "Start @n and its cluster services.", .remark = "If @n is permanently lost, see \"Two nodes\" in fencing.md in the manual.")
ROW(PEER_LOST, STAY, 0, "@n is unreachable, and may be the primary in its own partition.", "@n may be the primary in its partition",
    "Start @n and its cluster services.")
ROW(CANDIDATE_NOT_MEMBER, STAY, 0, "Pacemaker does not report @n as online and clean.", "@n is not online and clean")

/* --- another primary --- */
ROW(WRITABLE, YIELD, 0, "@n accepts writes, so there already is a primary.", "@n accepts writes", ADVICE(HAS_PRIMARY))
ROW(ANSWER_UNCLEAR, YIELD, 0, "@n responds, but does not report whether it accepts writes.", "@n may accept writes")
ROW(ANSWER_FOREIGN, YIELD, 0, "A different server responds at the address of @n.", "a different server has the address of @n")
ROW(PROMOTING, RECHECK, YIELD, "@n is being promoted right now.", "@n is being promoted")
ROW(PROMOTING_UNCLEAR, RECHECK, YIELD, "@n does not report whether it is being promoted.", "a promotion may be running on @n")
ROW(HOLDER_UNKNOWN, STAY, 0, "No record that @c can read names the last primary.", "the last primary is unknown",
    "Start the offline nodes. One of them may have the record of the last promotion.")

/* --- the last primary may still write --- */
ROW(SEAL_ABSENT, STAY, YIELD, MAY_WRITE ": no clean shutdown of its server is recorded.", MAY_WRITE)
ROW(SEAL_STALE, STAY, YIELD, MAY_WRITE ": it was promoted again after its last clean shutdown.", MAY_WRITE)
ROW(SEAL_BROKEN, STAY, YIELD, MAY_WRITE ": it was restarted after its clean shutdown.", MAY_WRITE)
ROW(SEAL_ACTIVE, STAY, YIELD, MAY_WRITE ": its server is not known to be stopped.", MAY_WRITE)
ROW(FENCING_UNREAD, STAY, YIELD, MAY_WRITE ": @c could not read the fencing history.", MAY_WRITE)
ROW(FENCING_NO_SNAPSHOT, STAY, YIELD, MAY_WRITE ": @c cannot prove that @n was fenced after it last ran as the primary.", MAY_WRITE)
ROW(FENCING_NONE, STAY, YIELD, MAY_WRITE ": it has not been fenced.", MAY_WRITE)
ROW(FENCING_STALE, STAY, YIELD, MAY_WRITE ": its last fencing was before its promotion.", MAY_WRITE)
ROW(FENCING_PENDING, STAY, YIELD, MAY_WRITE ": its fencing is still pending.", MAY_WRITE, ADVICE(AWAIT_FENCING))
ROW(FENCING_FAILED, STAY, YIELD, MAY_WRITE ": its fencing @f.", MAY_WRITE)
ROW(FENCING_ON_AGAIN, STAY, YIELD, "@n may be writing again: it was powered on after it was fenced.", "@n may be writing again")
ROW(FENCING_HUMAN, STAY, YIELD, MAY_WRITE ": its fencing was only confirmed manually.", MAY_WRITE,
    "Bring @n back into the cluster, or remove @n from the CIB.")
ROW(FENCING_WATCHDOG, STAY, YIELD, MAY_WRITE ": an expired watchdog timeout is the only sign that it is powered off.", MAY_WRITE)
ROW(FENCING_EXECUTOR, STAY, YIELD, MAY_WRITE ": its fence device is not known to cut the power.", MAY_WRITE, ADVICE(DOUBTED_DEVICE))
ROW(FENCED_PRESENT, STAY, YIELD, "@n may be writing again: it was fenced, but has rejoined the cluster.", "@n may be writing again")
ROW(FENCED_UNCLEAN, STAY, YIELD, "@n may be writing again: it was fenced, but Pacemaker reports it as unclean.",
    "@n may be writing again", "Start @n and its cluster services.")
ROW(ATTEST_NOT_MEMBER, STAY, YIELD, MAY_WRITE ": it is offline, and not known to be powered off.", MAY_WRITE)
ROW(ATTEST_ABSENT, STAY, YIELD, MAY_WRITE ": its server does not respond.", MAY_WRITE)
ROW(ATTEST_IN_FLIGHT, STAY, YIELD, "Pacemaker may be starting, promoting or stopping PostgreSQL on @n.",
    "PostgreSQL may be starting on @n")
ROW(ATTEST_OPEN, STAY, YIELD, "A promotion of @n had begun, and its outcome is unknown.", "@n may be the primary")
ROW(ATTEST_INCARNATION, STAY, YIELD, "The data directory on @n has been replaced since @n was the primary.",
    "the data directory on @n was replaced")
ROW(NOT_ASSERTED, STAY, YIELD, MAY_WRITE ": it does not respond, and no operator has confirmed that it is powered off.", MAY_WRITE)
ROW(ASSERTED_PRESENT, STAY, YIELD, "An operator declared @n down, but @n may still be in the cluster.",
    "@n was declared down, but may be running", "Bring @n back into the cluster, or stop the cluster services on @n.")
ROW(CONFIRMED_UNCLEAN, STAY, YIELD, "@n may be writing again: its fencing was confirmed manually, but it may have restarted since.",
    "@n may be writing again")
ROW(OTHER_UNCLEAN, STAY, YIELD, "@n may be writing: Pacemaker reports it as unclean.", "@n may be writing")
ROW(OTHER_UNKNOWN, STAY, YIELD, "@n may be writing: vouch cannot determine whether PostgreSQL runs there.", "@n may be writing")
ROW(UNSEEN_OPEN, STAY, WAIT, "@n may have been promoted without the knowledge of any reachable node.",
    "@n may have been the primary", "Start PostgreSQL on all nodes.")

/* --- commits may be missing --- */
ROW(ORDER_EARLY, STAY, WAIT | YIELD, "The state of @n may have changed after vouch read it.", "the cluster was changing",
    "Once the cluster is stable, run on @c:", AGAIN)
ROW(ROWS_EARLY, STAY, WAIT | YIELD, "The state of @n may have changed after vouch read it.", "the cluster was changing",
    "Once the cluster is stable, run on @c:", AGAIN)
ROW(SEAL_OTHER_RECORD, STAY, WAIT | YIELD, "@n does not have all the WAL of the last primary.", "@n lacks WAL of the last primary")
ROW(SEAL_NOT_LAST, STAY, WAIT | YIELD, "@n does not have all the WAL of the last primary.", "@n lacks WAL of the last primary")
ROW(SEAL_NONE, STAY, WAIT | YIELD, "The final WAL position of the last primary is unknown.",
    "the last primary's WAL position is unknown")
ROW(CONTRACT_UNKNOWN, STAY, WAIT | YIELD, "@n has no record of how many synchronous standbys each commit needed.",
    "@n may lack acknowledged commits")
ROW(CONTRACT_UNPINNED, STAY, WAIT | YIELD,
    "@n may lack commits: vouch did not enforce synchronous replication on the last primary.", "@n may lack acknowledged commits")
ROW(CONTRACT_NO_ROW, STAY, WAIT | YIELD, "@n is on a timeline that vouch did not begin, and may lack acknowledged commits.",
    "@n may lack acknowledged commits")
ROW(CONTRACT_ASYNC, STAY, WAIT | YIELD, "Replication was asynchronous, so only @n is known to have every acknowledged commit.",
    "only @n is known to have every commit")
ROW(INTERSECT_SHORT, STAY, WAIT | YIELD, "@c may lack acknowledged commits that @n has.", "@c may lack commits that @n has")
ROW(INTERSECT_AMNESIA, STAY, WAIT | YIELD, "@n was re-cloned or has lost WAL, and is not yet eligible for promotion.",
    "@n was re-cloned and is not yet eligible")
ROW(INTERSECT_UNREAD, STAY, WAIT | YIELD, "@n is still reading its local WAL, so its WAL position is not yet known.",
    "@n is still reading its WAL")
ROW(INTERSECT_SET_BACK, STAY, WAIT | YIELD, "@n once had more WAL than it has now, so acknowledged commits may be missing.",
    "@n has lost WAL that it once had")
ROW(INTERSECT_NOTE_UNREAD, STAY, WAIT | YIELD,
    "@n may have lost commits: the WAL positions that other nodes recorded for @n cannot be read.", "@n may have lost commits")
ROW(UNVERIFIED, STAY, WAIT | YIELD,
    "@n was restarted, and has not caught up with a primary since. If its disk was reverted, only a missing node has the last commits.",
    "@n was restarted and may lack commits")
ROW(BEHIND, STAY, WAIT | YIELD, "@m has more WAL than @n.", "@m has more WAL than @n", "Do not promote @n. On @m, run:",
    "vouch check")
ROW(NOT_HOLDER, STAY, WAIT | YIELD, "@n was not the last primary.", "@n was not the last primary")
ROW(HOLDER_AMNESIA, STAY, WAIT | YIELD, "@n was the last primary, but it may have lost WAL, or its data directory was replaced.",
    "@n may have lost commits")
ROW(HOLDER_SHORT, STAY, WAIT | YIELD, "@n has lost the end of its WAL, including acknowledged commits.",
    "@n has lost the end of its WAL")
ROW(HOLDER_SET_BACK, STAY, WAIT | YIELD,
    "@n may have lost commits: it once had more WAL, or its earlier WAL position cannot be read.", "@n may have lost commits")
ROW(HOLDER_NO_RECORD, STAY, WAIT | YIELD, "@n may have lost commits: it has no record of its highest WAL position.",
    "@n may have lost commits")
ROW(HOLDER_FEW, STAY, WAIT | YIELD, "Another node may have been promoted after @n. Too few nodes respond to rule that out.",
    "another node may have been promoted later")
ROW(AHEAD_EPOCH, STAY, WAIT | YIELD, "@m has replicated from a newer primary than @n has.", "@m has WAL from a newer primary",
    "Do not promote @n. On @m, run:", "vouch check")
ROW(AHEAD_UNREAD, STAY, WAIT | YIELD, "The WAL position of @m is unknown, so @m may be ahead of @n.",
    "@m may have more WAL than @n")
ROW(AHEAD_TIMELINE, STAY, WAIT | YIELD, "@m has replicated from a newer primary than @n has.", "@m has WAL from a newer primary",
    "Do not promote @n. On @m, run:", "vouch check")
ROW(AHEAD_ROWLESS, STAY, WAIT | YIELD, "@m and @n may have replicated from different primaries.",
    "@m may have WAL from another primary")
ROW(GRANT_UNSATISFIED, STAY, WAIT, "@m may have been promoted later, and may have commits that @c lacks.",
    "@m may have commits that @c lacks", "Start @m and its cluster services.")
ROW(DISOWNED, STAY, WAIT, "@m acknowledged commits without synchronous replication, and @n may lack those commits.",
    "@m may have commits that @n lacks", "Start @m and its cluster services.")
ROW(OUTCOME_UNKNOWN, STAY, WAIT, "@m may have acknowledged commits without synchronous replication, and @n may lack those commits.",
    "@m may have commits that @n lacks")
ROW(OFFER_WEAKER, STAY, WAIT, "The configuration lowers the number of synchronous standbys from @b to @a.",
    "too few synchronous standbys are configured", "Set k=@b in vouch's configuration file on @c.")
ROW(OFFER_UNPINNED, STAY, WAIT, "The server on @n runs without the synchronous replication settings that it needs as the primary.",
    "@n lacks replication settings", "On @c, run:", "crm_resource --restart --resource @r --node @c")

/* --- witnesses --- */
ROW(WITNESS_ABSENT, RECHECK, 0, "@n may have been promoted later, and too few nodes are available to rule that out.",
    "@n may have later commits")
ROW(WITNESS_FORGETFUL, RECHECK, 0, "@n may have been promoted later, and may have lost its records of that promotion.",
    "@n may have had later commits")
ROW(INFORMED_UNCLEAN, STAY, 0, "@n is unclean, and could keep running without learning of the promotion.", "@n is unclean",
    "To fence @n, run:", "stonith_admin --fence @n")
ROW(INFORMED_VOTER, RECHECK, 0, "@n runs Corosync without Pacemaker, and no majority can record the promotion without it.",
    "@n runs Corosync without Pacemaker", "Start Pacemaker on @n.")
ROW(INFORMED_MINORITY, RECHECK, 0, "@n is offline, and no majority can record the promotion without it.", "no majority without @n",
    "Start @n. If it is powered off, and will start only while @c is online, run on @c:", "vouch assert-down @n --reason=TEXT")
ROW(STILL_CONNECTED, WAIT, 0, "@n has not confirmed that it has disconnected from the former primary.",
    "@n may still follow the former primary", "Let Pacemaker manage the server on @n.")
ROW(SUSPENDED_ALONE, RECHECK, 0, "@c was suspended, and @n may have acknowledged commits alone in the meantime.",
    "@n may have continued alone", "Start @n.")
ROW(ATTRIBUTED_NOT, STAY, 0, "@n may have commits of a later primary that @c lacks.", "@n may have commits that @c lacks",
    "Start the nodes that are offline.", ADVICE(MAY_LACK))

/* --- other databases, other ways --- */
ROW(SYSTEM_OTHER, STAY, WAIT, "@n has a different database: its system identifier does not match.", "@n has a different database")
ROW(LINEAGE_BAD, STAY, WAIT, "The timeline history of @n is damaged or missing.", "@n has a damaged timeline history",
    "Start the offline nodes. Once there is a primary, re-clone @n.")
ROW(LINEAGE_FULL, STAY, WAIT, "@n ran an earlier release of vouch, which stops after 512 promotions.", "@n had too many promotions",
    "Upgrade vouch on every node.")
ROW(LINEAGE_NUMBER, STAY, WAIT,
    "@n and @m have diverged, or their WAL could not be compared. Each node may have commits that the other node lacks.",
    "@n and @m may have diverged",
    "The node with the most WAL may lack the newest commits. First read the manual under \"have diverged\".", ADVICE(TWO_SIDES))
ROW(LINEAGE_UNRELATED, STAY, WAIT, "The databases on @n and @m have no common timeline history.",
    "@n and @m have no common history")
ROW(LINEAGE_ROGUE, STAY, WAIT, "@n is on a timeline that began with a promotion outside vouch.",
    "@n is on a timeline that vouch did not begin", ADVICE(DIVERGED))

/* --- a new branch --- */
ROW(BRANCH_UNCLEAN, STAY, 0, "Pacemaker is blocked until @n is fenced.", "@n must be fenced first")
ROW(BRANCH_BEHIND, STAY, 0, "@m has more WAL than @n.", "@m has more WAL than @n", "To lose less data, run on @m:",
    "vouch accept-loss")
ROW(BRANCH_OLD_RAN, STAY, 0, "The old version may have run as the primary since the upgrade.", "the old version may have run again")
ROW(BRANCH_KEPT_MORE, STAY, 0, "The old data directory has more WAL on @m than on @n.", "@m has more old WAL than @n",
    "On @m, run:", "vouch upgrade-postgresql back")
ROW(BRANCH_KEPT_UNKNOWN, STAY, 0, "The old data directory may have more WAL on @m than on @n.", "@m may have more old WAL than @n",
    "On @m, run:", "vouch upgrade-postgresql back")
ROW(BRANCH_RUNS, STAY, 0, "PostgreSQL may be running on @n.", "PostgreSQL may run on @n")
ROW(BRANCH_PROMOTED, STAY, 0, "A node was promoted after the upgrade began.", "a node was promoted meanwhile")
ROW(BRANCH_NOT_SOURCE, STAY, 0, "The old data directory on @n is not in the state in which the last primary left it.",
    "the old data on @n has changed")
ROW(BRANCH_UNREAD, STAY, 0, "The data directory on @n is unreadable, or belongs to another database.",
    "@n has no usable data directory")
ROW(BRANCH_TIMELINE, STAY, 0, "The timeline that @c would create may already be in use.", "the new timeline may be in use")
ROW(BRANCH_CHANGED, STAY, 0, "The old data directory on @n has changed since pg_upgrade read it.", "the old data on @n has changed")
ROW(BRANCH_UNCONFIRMED, STAY, 0, "No operator has accepted this data loss.", "the data loss is not accepted")
ROW(BRANCH_OTHER_EPOCH, STAY, 0, "A node was promoted after the data loss was accepted.", "the confirmation is outdated")
ROW(BRANCH_OTHER_DATA, STAY, 0, "The data directory on @n has changed since the data loss was accepted.",
    "the confirmation is outdated")
ROW(BRANCH_RETURNED, STAY, 0, "@n has come online since the data loss was accepted, and may have more WAL.",
    "the confirmation is outdated")
ROW(BRANCH_LACKS_OLD, STAY, 0, "@n may lack commits from before the upgrade.", "@n may lack older commits")
/* --- the other site --- */
#define SITES "To see what to do, run:", "vouch status"
ROW(SITE_UNREADABLE, STAY, 0, "The records of the two sites cannot be read on @c.", "the records of the sites cannot be read",
    "To refresh the records, run on @c:", "vouch site tend")
ROW(SITE_OUTDATED, STAY, 0, "@n has newer records than the CIB.", "@n has newer records than the CIB", SITES)
ROW(SITE_FORGETFUL, STAY, 0, "This site may have forgotten a promotion.", "this site may have forgotten a promotion", SITES)
ROW(SITE_UNAWARE, STAY, 0, "The other site has not yet learned that it was replaced.", "the other site has not stepped down", SITES)
ROW(SITE_CEDED, STAY, 0, "This site has handed the primary role over to the other site.", "the other site is the primary site",
    SITES)
ROW(SITE_UNSURE, STAY, 0, "@n was down, and the other site may have taken over meanwhile.", "the other site may have taken over",
    SITES)
ROW(SITE_DISPUTED, STAY, 0, "Each site may have commits that the other site lacks. An operator must choose which site to keep.",
    "the two sites have diverged", SITES)
ROW(SITE_WAS_REPLACED, STAY, 0, "An operator at the other site confirmed the loss of this site.", "the other site has taken over",
    SITES)
ROW(SITE_HAS_OWN, STAY, 0, "This cluster already has its own database with this name.", "this cluster has its own database")
ROW(SITE_UNSEALED, STAY, 0, "The last primary of this site was not shut down cleanly.", "the primary was not shut down cleanly",
    SITES)
ROW(SITE_WRITABLE, STAY, 0, "A server of this site still accepts writes.", "a server here still accepts writes", SITES)
ROW(SITE_NOT_REPLACED, STAY, 0, "No operator has confirmed the loss of this site.", "this site was not replaced", SITES)
ROW(SITE_NO_SEAL, STAY, 0, "This seal file does not hand over the primary role.", "the seal file hands nothing over", SITES)
ROW(SITE_SEAL_USED, STAY, 0, "The seal file belongs to an earlier move, or the sites have diverged.",
    "the seal file is out of date", SITES)
ROW(SITE_WENT_ON, STAY, 0, "The other site continued after it wrote this seal file.",
    "the other site continued after its seal file", SITES)
ROW(SITE_FOREIGN, STAY, 0, "The seal file belongs to another database.", "the seal file is for another database")
ROW(SITE_RECORD_MISSING, STAY, 0, "@n has not received all the WAL of the other site.", "@n lacks WAL of the other site", SITES)
ROW(SITE_DIVERGED, STAY, 0, "@n has diverged from the other site.", "@n has diverged from the other site", SITES)
ROW(SITE_REFUSES, STAY, 0, "A server of the other site is running, but does not report its state.",
    "the other site is still running", SITES)
ROW(SITE_ACTIVE, STAY, 0, "A server of the other site responds, and may be promoted.", "the other site is still running", SITES)
ROW(SITE_LOSS_UNNAMED, STAY, 0, "The state of the other site has changed since the operator's confirmation.",
    "the other site has changed", SITES)
ROW(SITE_BEHIND, STAY, 0, "@n has more WAL than @c.", "@n has more WAL", SITES)
#undef SITES

ROW(AMENDABLE_NOT, STAY, 0, "@n cannot change its synchronous standbys without a restart.", "the change needs a restart")
ROW(TRANSITION_SHORT, STAY, 0, "The records of synchronous replication on @n do not agree.", "the records do not agree")
ROW(RAISE_LOST, RECHECK, 0, "@n has raised the number of synchronous standbys, and @c has no record of that.",
    "a record of @n is missing", "Start @n.", ADVICE(MAY_LACK))
ROW(POLICY_OFF, STAY, 0, "The policy is not chosen.", "the policy is not chosen")
ROW(POLICY_SITES, STAY, 0, "No policy applies to a database with two sites.", "there are two sites")
ROW(POLICY_OPERATOR, STAY, 0, "Each promotion needs an operator's authorization.", "an operator must authorize it")
ROW(POLICY_MINORITY, STAY, 0, "The policy applies only to two members.", "there are more than two members")
ROW(POLICY_BOOTS_ALONE, STAY, 0, "A node could have quorum alone after it boots.", "wait_for_all is not set")
ROW(POLICY_FENCING, STAY, 0, "A fenced node may still be running.", "fencing may not cut the power")
ROW(POLICY_UNLED, STAY, 0, "The node that was promoted last is not the only primary.", "the primary is not settled")
ROW(POLICY_ASTRAY, STAY, 0, "@n may be running outside this partition.", "@n may still be running")
ROW(POLICY_NO_WITNESS, STAY, 0, "@n could not be promoted again alone.", "@n needs the other members")
ROW(POLICY_FAR, STAY, 0, "Too few standbys have caught up.", "too few standbys have caught up")
ROW(SET_LOWERS_K, STAY, 0, "The change would leave too few synchronous standbys.", "too few synchronous standbys")
ROW(SET_MEMBER_FAR, STAY, 0, "@n is not proven to have caught up.", "@n may not have caught up")
ROW(POLICY_UNATTRIBUTED, STAY, 0, "No single promotion accounts for the diverged WAL of @n.", "@n has WAL of unknown origin")
ROW(POLICY_LOSS, STAY, 0, "A new history began after @n diverged.", "a new history has begun")
ROW(POLICY_ASYNCHRONOUS, STAY, 0, "@n diverged while replication was asynchronous.", "replication was asynchronous")

/* --- the node that was asked --- */
ROW(READY_ABSENT, STAY, 0, "PostgreSQL does not respond on @n.", "PostgreSQL does not respond on @n",
    "To let Pacemaker start PostgreSQL, run on @c:", AGAIN, ADVICE(NO_LOSS))
ROW(READY_WRITABLE, STAY, 0, "@n is not known to be a standby, and may already accept writes.", "@n may already accept writes")
ROW(READY_UNREAD, WAIT, YIELD, "@n is still reading its local WAL.", "@n is still reading its WAL")
ROW(READY_PAUSED, STAY, 0, "WAL replay is paused on @n, or @n does not report its replay state.", "WAL replay is paused on @n")
ROW(READY_BEHIND, WAIT, YIELD, "@n still has @s of WAL to replay.", "@n is still replaying WAL")
ROW(READY_CHECKSUM, STAY, 0, "@n has data checksum failures, or does not report their number.", "@n may have corrupt data")
ROW(READY_UNPINNED, STAY, 0, "The server on @n was not started by the resource agent.", "@n was not started by the resource agent")
ROW(READY_TEXT_ORDER, STAY, 0, "@n has a different collation version than the last primary, so its indexes would be corrupt.",
    "@n has a different collation version", ADVICE(COLLATION))
ROW(MODULE_MISSING, STAY, 0, "PostgreSQL on @n runs without the server module, so it could confirm a commit that no standby has.",
    "@n runs without the server module",
    "Fix the cause that 'vouch doctor' shows. Then, to restart PostgreSQL and repeat the promotion, run on @c:", ADVICE(NO_LOSS))
ROW(DATA_MISSING, STAY, 0, "Files are missing from the data directory of @n.", "files are missing on @n",
    "Start a node that has all its files. To see what is missing, run on @c:", "vouch doctor", ADVICE(NO_LOSS))
ROW(DATA_UNCHECKED, WAIT, YIELD, "vouch could not check whether the data directory of @n is complete.", "the files of @n could not be checked",
    "Fix the cause that the system log shows. Then run on @c:", AGAIN, ADVICE(NO_LOSS))
#undef MAY_WRITE
#undef AGAIN
/* clang-format on */
