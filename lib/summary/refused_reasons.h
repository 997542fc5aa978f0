/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Why a node was not promoted, in an administrator's terms: a row for each
 * reason that an open finding of the kernel can have (kernel/verdict.h).
 *
 * @n and @m are the finding's nodes, @c is the node that was asked, @a and @b
 * are the finding's numbers, @s is what is left to be replayed, @f how often a
 * fencing failed.
 */
#ifndef VOUCH_SUMMARY_REFUSED_REASONS_H
#define VOUCH_SUMMARY_REFUSED_REASONS_H

#include "kernel/verdict.h"

struct vouch_refused_reason {
	const char *cause; /* a sentence of at most 20 words */
	/* The same for crm_mon, where 127 bytes are all there is. */
	const char *brief;
	/* What to do where no small change would help; NULL: read the proof. */
	const char *mend;
	const char *command; /* the command for `mend`, or NULL */
};

/* clang-format off */
static const struct vouch_refused_reason vouch__refused_reasons[VOUCH_REASON_COUNT] = {
#define ROW(reason) [VOUCH_R_##reason]
#define AGAIN "crm_resource --cleanup --resource @r --node @c"
#define MAY_WRITE "@n may still be writing"

/* --- the request and the records --- */
ROW(NONE) = { "vouch evaluated no rule, so it cannot permit the promotion.",
	      "no rule was evaluated", NULL, NULL },
ROW(FORM_BAD) = { "The cluster state that vouch collected is inconsistent.",
		  "the collected state is inconsistent", NULL, NULL },
ROW(REQUEST_BAD) = { "The promotion request had no id or no origin.",
		     "the request was incomplete", NULL, NULL },
ROW(NOT_AUTHORIZED) = { "Each promotion needs an operator's authorization, and this promotion has none.",
			"no operator has authorized it", NULL, NULL },
ROW(NOT_ADOPTED) = { "vouch has not adopted this database yet.",
		     "the database is not adopted yet",
		     "On the running primary, run:", "vouch adopt" },
ROW(CLASS_BAD) = { "@n is a remote node, a guest node or a bundle. vouch supports only full cluster nodes.",
		   "@n is not a full cluster node", NULL, NULL },
ROW(CLASS_UNKNOWN) = { "@n is no longer a member of this database, or is not a node of the Pacemaker cluster.",
		       "@n is not a cluster node", NULL, NULL },
ROW(GRANTS_DISAGREE) = { "Two records of the same promotion contradict each other.",
			 "two records of one promotion disagree",
			 "The node with the most WAL may lack the newest commits. First read the manual under \"contradict each other\".", NULL },
ROW(TOO_MANY) = { "This cluster has more nodes than vouch supports.",
		  "the cluster has too many nodes", NULL, NULL },

/* --- other histories --- */
ROW(REPEAT_UNKNOWN) = { "@n has no record of a promotion to restore to the CIB.",
			"@n has no record of that promotion", NULL, NULL },
ROW(REPEAT_OUTDATED) = { "The CIB records a later promotion than @n does.",
			 "the CIB has a later promotion", NULL, NULL },
ROW(HISTORY_FORM_BAD) = { "The records of the database's histories are malformed.",
			  "the evidence is malformed", NULL, NULL },
ROW(HISTORY_OTHER_NODE) = { "@n and @c have records from two different setups of vouch.",
			    "@n has records from another setup",
			    "Stop Pacemaker on the node that missed 'vouch leave'. Once there is a primary, run 'vouch join' there.", NULL },
ROW(HISTORY_OTHER_CIB) = { "The CIB and @n have records from two different setups of vouch.",
			   "the CIB is from another setup",
			   "Restore the CIB of the current setup, or start all nodes.", NULL },
ROW(HISTORY_MISPLACED) = { "vouch found records of more histories than it can compare.",
			   "the evidence is malformed", NULL, NULL },
ROW(HISTORY_BEHIND) = { "The data on @n is from before an upgrade, a restore or an accepted data loss.",
			"@n has data from an abandoned history",
			"Start a node that has the current data. Then, on @n, run:", "vouch rejoin" },
ROW(ADOPTION_NO_PRIMARY) = { "The server on @n is not running as a primary.",
			     "@n is not a primary", "On the running primary, run:", "vouch adopt" },
ROW(ADOPTION_RIVAL) = { "@n is also running as a primary.", "@n is also a primary", NULL, NULL },
ROW(ADOPTION_REPEATED) = { "This database is already adopted.", "the database is already adopted", NULL, NULL },
ROW(ADOPTION_LEFT_OVER) = { "The CIB has records from another setup of vouch.",
			    "the CIB is from another setup", NULL, NULL },
ROW(ADOPTION_NO_QUORUM) = { "@n is not known to have quorum.", "@n may lack quorum", NULL, NULL },

/* --- the cluster --- */
ROW(VIEW_MISSING) = { "Corosync or Pacemaker did not respond on @c.",
		      "Pacemaker or Corosync did not respond", NULL, NULL },
ROW(VIEW_REPLACED) = { "The CIB was replaced, and may lack the records of the newest promotions.",
		       "the CIB was replaced", NULL, NULL },
ROW(VIEW_CHANGED) = { "The cluster membership or the CIB changed while vouch was checking the nodes.",
		      "the cluster was changing", NULL, NULL },
ROW(VIEW_ORDER) = { "The state of @n may have changed after vouch read it.",
		    "the cluster was changing",
		    "Once the cluster is stable, run on @c:", AGAIN },
ROW(NOT_QUORATE) = { "@c has no quorum, or its quorum state is unknown.",
		     "@c has no quorum", NULL, NULL },
ROW(FENCING_OFF) = { "Fencing is not known to be enabled, so an unreachable primary could keep accepting writes.",
		     "fencing is not known to be enabled", NULL, NULL },
ROW(PEER_NEVER_SEEN) = { "@n has not been seen since @c started, and may be the primary.",
			 "@n may be the primary", "Start @n and its cluster services.", NULL },
ROW(PEER_LOST) = { "@n is unreachable, and may be the primary in its own partition.",
		   "@n may be the primary in its partition",
		   "Start @n and its cluster services.", NULL },
ROW(CANDIDATE_NOT_MEMBER) = { "Pacemaker does not report @n as online and clean.",
			      "@n is not online and clean", NULL, NULL },

/* --- another primary --- */
ROW(WRITABLE) = { "@n accepts writes, so there already is a primary.",
		  "@n accepts writes", NULL, NULL },
ROW(ANSWER_UNCLEAR) = { "@n responds, but does not report whether it accepts writes.",
			"@n may accept writes", NULL, NULL },
ROW(ANSWER_FOREIGN) = { "A different server responds at the address of @n.",
			"a different server has the address of @n", NULL, NULL },
ROW(PROMOTING) = { "@n is being promoted right now.",
		   "@n is being promoted", NULL, NULL },
ROW(PROMOTING_UNCLEAR) = { "@n does not report whether it is being promoted.",
			   "a promotion may be running on @n", NULL, NULL },
ROW(HOLDER_UNKNOWN) = { "No record that @c can read names the last primary.",
			"the last primary is unknown",
			"Start the offline nodes. One of them may have the record of the last promotion.", NULL },

/* --- the last primary may still write --- */
ROW(SEAL_ABSENT) = { MAY_WRITE ": no clean shutdown of its server is recorded.", MAY_WRITE, NULL, NULL },
ROW(SEAL_STALE) = { MAY_WRITE ": it was promoted again after its last clean shutdown.", MAY_WRITE, NULL, NULL },
ROW(SEAL_BROKEN) = { MAY_WRITE ": it was restarted after its clean shutdown.", MAY_WRITE, NULL, NULL },
ROW(SEAL_ACTIVE) = { MAY_WRITE ": its server is not known to be stopped.", MAY_WRITE, NULL, NULL },
ROW(FENCING_UNREAD) = { MAY_WRITE ": @c could not read the fencing history.", MAY_WRITE, NULL, NULL },
ROW(FENCING_NO_SNAPSHOT) = { MAY_WRITE ": @c cannot prove that @n was fenced after it last ran as the primary.", MAY_WRITE, NULL, NULL },
ROW(FENCING_NONE) = { MAY_WRITE ": it has not been fenced.", MAY_WRITE, NULL, NULL },
ROW(FENCING_STALE) = { MAY_WRITE ": its last fencing was before its promotion.", MAY_WRITE, NULL, NULL },
ROW(FENCING_PENDING) = { MAY_WRITE ": its fencing is still pending.", MAY_WRITE, NULL, NULL },
ROW(FENCING_FAILED) = { MAY_WRITE ": its fencing @f.", MAY_WRITE, NULL, NULL },
ROW(FENCING_ON_AGAIN) = { "@n may be writing again: it was powered on after it was fenced.",
			  "@n may be writing again", NULL, NULL },
ROW(FENCING_HUMAN) = { MAY_WRITE ": its fencing was only confirmed manually.", MAY_WRITE,
		       "Bring @n back into the cluster, or remove @n from the CIB.", NULL },
ROW(FENCING_WATCHDOG) = { MAY_WRITE ": an expired watchdog timeout is the only sign that it is powered off.", MAY_WRITE, NULL, NULL },
ROW(FENCING_EXECUTOR) = { MAY_WRITE ": its fence device is not known to cut the power.", MAY_WRITE, NULL, NULL },
ROW(FENCED_PRESENT) = { "@n may be writing again: it was fenced, but has rejoined the cluster.",
			"@n may be writing again", NULL, NULL },
ROW(FENCED_UNCLEAN) = { "@n may be writing again: it was fenced, but Pacemaker reports it as unclean.",
			"@n may be writing again", "Start @n and its cluster services.", NULL },
ROW(ATTEST_NOT_MEMBER) = { MAY_WRITE ": it is offline, and not known to be powered off.", MAY_WRITE, NULL, NULL },
ROW(ATTEST_ABSENT) = { MAY_WRITE ": its server does not respond.", MAY_WRITE, NULL, NULL },
ROW(ATTEST_IN_FLIGHT) = { "Pacemaker may be starting, promoting or stopping PostgreSQL on @n.",
			  "PostgreSQL may be starting on @n", NULL, NULL },
ROW(ATTEST_OPEN) = { "A promotion of @n had begun, and its outcome is unknown.",
		     "@n may be the primary", NULL, NULL },
ROW(ATTEST_INCARNATION) = { "The data directory on @n has been replaced since @n was the primary.",
			    "the data directory on @n was replaced",  NULL, NULL },
ROW(NOT_ASSERTED) = { MAY_WRITE ": it does not respond, and no operator has confirmed that it is powered off.", MAY_WRITE, NULL, NULL },
ROW(ASSERTED_PRESENT) = { "An operator declared @n down, but @n may still be in the cluster.",
			  "@n was declared down, but may be running",
			  "Bring @n back into the cluster, or stop the cluster services on @n.", NULL },
ROW(CONFIRMED_UNCLEAN) = { "@n may be writing again: its fencing was confirmed manually, but it may have restarted since.",
			   "@n may be writing again", NULL, NULL },
ROW(OTHER_UNCLEAN) = { "@n may be writing: Pacemaker reports it as unclean.",
		       "@n may be writing", NULL, NULL },
ROW(OTHER_UNKNOWN) = { "@n may be writing: vouch cannot determine whether PostgreSQL runs there.",
		       "@n may be writing", NULL, NULL },
ROW(UNSEEN_OPEN) = { "@n may have been promoted without the knowledge of any reachable node.",
		     "@n may have been the primary", "Start PostgreSQL on all nodes.", NULL },

/* --- commits may be missing --- */
ROW(ORDER_EARLY) = { "The state of @n may have changed after vouch read it.",
		     "the cluster was changing", "Once the cluster is stable, run on @c:", AGAIN },
ROW(ROWS_EARLY) = { "The state of @n may have changed after vouch read it.",
		    "the cluster was changing", "Once the cluster is stable, run on @c:", AGAIN },
ROW(SEAL_OTHER_RECORD) = { "@n does not have all the WAL of the last primary.",
			   "@n lacks WAL of the last primary", NULL, NULL },
ROW(SEAL_NOT_LAST) = { "@n does not have all the WAL of the last primary.",
		       "@n lacks WAL of the last primary", NULL, NULL },
ROW(SEAL_NONE) = { "The final WAL position of the last primary is unknown.",
		   "the last primary's WAL position is unknown", NULL, NULL },
ROW(CONTRACT_UNKNOWN) = { "@n has no record of how many synchronous standbys each commit needed.",
			  "@n may lack acknowledged commits", NULL, NULL },
ROW(CONTRACT_UNPINNED) = { "@n may lack commits: vouch did not enforce synchronous replication on the last primary.",
			   "@n may lack acknowledged commits", NULL, NULL },
ROW(CONTRACT_NO_ROW) = { "@n is on a timeline that vouch did not begin, and may lack acknowledged commits.",
			 "@n may lack acknowledged commits", NULL, NULL },
ROW(CONTRACT_ASYNC) = { "Replication was asynchronous, so only @n is known to have every acknowledged commit.",
			"only @n is known to have every commit", NULL, NULL },
ROW(INTERSECT_SHORT) = { "@c may lack acknowledged commits that @n has.",
			 "@c may lack commits that @n has", NULL, NULL },
ROW(INTERSECT_AMNESIA) = { "@n was re-cloned or has lost WAL, and is not yet eligible for promotion.",
			   "@n was re-cloned and is not yet eligible", NULL, NULL },
ROW(INTERSECT_UNREAD) = { "@n is still reading its local WAL, so its WAL position is not yet known.",
			  "@n is still reading its WAL", NULL, NULL },
ROW(INTERSECT_SET_BACK) = { "@n once had more WAL than it has now, so acknowledged commits may be missing.",
			    "@n has lost WAL that it once had", NULL, NULL },
ROW(INTERSECT_NOTE_UNREAD) = { "@n may have lost commits: the WAL positions that other nodes recorded for @n cannot be read.",
			       "@n may have lost commits", NULL, NULL },
ROW(BEHIND) = { "@m has more WAL than @n.", "@m has more WAL than @n",
		"Do not promote @n. On @m, run:", "vouch check" },
ROW(NOT_HOLDER) = { "@n was not the last primary.", "@n was not the last primary", NULL, NULL },
ROW(HOLDER_AMNESIA) = { "@n was the last primary, but it may have lost WAL, or its data directory was replaced.",
			"@n may have lost commits", NULL, NULL },
ROW(HOLDER_SHORT) = { "@n has lost the end of its WAL, including acknowledged commits.",
		      "@n has lost the end of its WAL", NULL, NULL },
ROW(HOLDER_SET_BACK) = { "@n may have lost commits: it once had more WAL, or its earlier WAL position cannot be read.",
			 "@n may have lost commits", NULL, NULL },
ROW(HOLDER_NO_RECORD) = { "@n may have lost commits: it has no record of its highest WAL position.",
			  "@n may have lost commits", NULL, NULL },
ROW(HOLDER_FEW) = { "Another node may have been promoted after @n. Too few nodes respond to rule that out.",
		    "another node may have been promoted later", NULL, NULL },
ROW(AHEAD_EPOCH) = { "@m has replicated from a newer primary than @n has.", "@m has WAL from a newer primary",
		     "Do not promote @n. On @m, run:", "vouch check" },
ROW(AHEAD_UNREAD) = { "The WAL position of @m is unknown, so @m may be ahead of @n.",
		      "@m may have more WAL than @n", NULL, NULL },
ROW(AHEAD_TIMELINE) = { "@m has replicated from a newer primary than @n has.", "@m has WAL from a newer primary",
			"Do not promote @n. On @m, run:", "vouch check" },
ROW(AHEAD_ROWLESS) = { "@m and @n may have replicated from different primaries.",
		       "@m may have WAL from another primary", NULL, NULL },
ROW(GRANT_UNSATISFIED) = { "@m may have been promoted later, and may have commits that @c lacks.",
			   "@m may have commits that @c lacks", "Start @m and its cluster services.", NULL },
ROW(DISOWNED) = { "@m acknowledged commits without synchronous replication, and @n may lack those commits.",
		  "@m may have commits that @n lacks", "Start @m and its cluster services.", NULL },
ROW(OUTCOME_UNKNOWN) = { "@m may have acknowledged commits without synchronous replication, and @n may lack those commits.",
			 "@m may have commits that @n lacks", NULL, NULL },
ROW(OFFER_WEAKER) = { "The configuration lowers the number of synchronous standbys from @b to @a.",
		      "too few synchronous standbys are configured",
		      "Set k=@b in vouch's configuration file on @c.", NULL },
ROW(OFFER_UNPINNED) = { "The server on @n runs without the synchronous replication settings that it needs as the primary.",
			"@n lacks replication settings",
			"On @c, run:", "crm_resource --restart --resource @r --node @c" },

/* --- witnesses --- */
ROW(WITNESS_ABSENT) = { "@n may have been promoted later, and too few nodes are available to rule that out.",
			"@n may have later commits", NULL, NULL },
ROW(WITNESS_FORGETFUL) = { "@n may have been promoted later, and may have lost its records of that promotion.",
			   "@n may have had later commits", NULL, NULL },
ROW(INFORMED_UNCLEAN) = { "@n is unclean, and could keep running without learning of the promotion.",
			  "@n is unclean", "To fence @n, run:", "stonith_admin --fence @n" },
ROW(INFORMED_VOTER) = { "@n runs Corosync without Pacemaker, and would not learn of the promotion.",
			"@n runs Corosync without Pacemaker", "Start Pacemaker on @n, or stop Corosync there.", NULL },
ROW(STILL_CONNECTED) = { "@n has not confirmed that it has disconnected from the former primary.",
			 "@n may still follow the former primary", "Let Pacemaker manage the server on @n.", NULL },
ROW(SUSPENDED_ALONE) = { "@c was suspended, and @n may have acknowledged commits alone in the meantime.",
			 "@n may have continued alone", "Start @n.", NULL },
ROW(EXPECTED_NOT) = { "@n was the primary, and no standby has ever been eligible for promotion.",
		      "no standby was ever eligible", "Start PostgreSQL on @n.", NULL },
ROW(ATTRIBUTED_NOT) = { "@n may have commits of a later primary that @c lacks.",
			"@n may have commits that @c lacks", "Start the nodes that are offline.", NULL },

/* --- other databases, other ways --- */
ROW(SYSTEM_OTHER) = { "@n has a different database: its system identifier does not match.", "@n has a different database", NULL, NULL },
ROW(LINEAGE_BAD) = { "The timeline history of @n is damaged or missing.", "@n has a damaged timeline history",
		     "Start the offline nodes. Once there is a primary, re-clone @n.", NULL },
ROW(LINEAGE_FULL) = { "@n ran an earlier release of vouch, which stops after 512 promotions.", "@n had too many promotions",
		      "Upgrade vouch on every node.", NULL },
ROW(LINEAGE_NUMBER) = { "@n and @m have diverged, or their WAL could not be compared. Each node may have commits that the other node lacks.",
			"@n and @m may have diverged",
			"The node with the most WAL may lack the newest commits. First read the manual under \"have diverged\".", NULL },
ROW(LINEAGE_UNRELATED) = { "The databases on @n and @m have no common timeline history.",
			   "@n and @m have no common history", NULL, NULL },
ROW(LINEAGE_ROGUE) = { "@n is on a timeline that began with a promotion outside vouch.",
		       "@n is on a timeline that vouch did not begin", NULL, NULL },

/* --- a new branch --- */
ROW(BRANCH_UNCLEAN) = { "Pacemaker is blocked until @n is fenced.",
	"@n must be fenced first", NULL, NULL },
ROW(BRANCH_BEHIND) = { "@m has more WAL than @n.",
	"@m has more WAL than @n", "To lose less data, run on @m:", "vouch accept-loss" },
ROW(BRANCH_OLD_RAN) = { "The old version may have run as the primary since the upgrade.",
	"the old version may have run again", NULL, NULL },
ROW(BRANCH_KEPT_MORE) = { "The old data directory has more WAL on @m than on @n.",
	"@m has more old WAL than @n", "On @m, run:", "vouch upgrade-postgresql back" },
ROW(BRANCH_KEPT_UNKNOWN) = { "The old data directory may have more WAL on @m than on @n.",
	"@m may have more old WAL than @n", "On @m, run:", "vouch upgrade-postgresql back" },
ROW(BRANCH_RUNS) = { "PostgreSQL may be running on @n.",
	"PostgreSQL may run on @n", NULL, NULL },
ROW(BRANCH_PROMOTED) = { "A node was promoted after the upgrade began.",
	"a node was promoted meanwhile", NULL, NULL },
ROW(BRANCH_NOT_SOURCE) = { "The old data directory on @n is not in the state in which the last primary left it.",
	"the old data on @n has changed", NULL, NULL },
ROW(BRANCH_UNREAD) = { "The data directory on @n is unreadable, or belongs to another database.",
	"@n has no usable data directory", NULL, NULL },
ROW(BRANCH_TIMELINE) = { "The timeline that @c would create may already be in use.",
	"the new timeline may be in use", NULL, NULL },
ROW(BRANCH_CHANGED) = { "The old data directory on @n has changed since pg_upgrade read it.",
	"the old data on @n has changed", NULL, NULL },
ROW(BRANCH_UNCONFIRMED) = { "No operator has accepted this data loss.",
	"the data loss is not accepted", NULL, NULL },
ROW(BRANCH_OTHER_EPOCH) = { "A node was promoted after the data loss was accepted.",
	"the confirmation is outdated", NULL, NULL },
ROW(BRANCH_OTHER_DATA) = { "The data directory on @n has changed since the data loss was accepted.",
	"the confirmation is outdated", NULL, NULL },
ROW(BRANCH_RETURNED) = { "@n has come online since the data loss was accepted, and may have more WAL.",
	"the confirmation is outdated", NULL, NULL },
ROW(BRANCH_LACKS_OLD) = { "@n may lack commits from before the upgrade.",
	"@n may lack older commits", NULL, NULL },
/* --- the other site --- */
#define SITES "To see what to do, run:", "vouch status"
ROW(SITE_UNREADABLE) = { "The records of the two sites cannot be read on @c.", "the records of the sites cannot be read",
			 "To refresh the records, run on @c:", "vouch site tend" },
ROW(SITE_OUTDATED) = { "@n has newer records than the CIB.", "@n has newer records than the CIB", SITES },
ROW(SITE_FORGETFUL) = { "This site may have forgotten a promotion.", "this site may have forgotten a promotion", SITES },
ROW(SITE_UNAWARE) = { "The other site has not yet learned that it was replaced.", "the other site has not stepped down", SITES },
ROW(SITE_CEDED) = { "This site has handed the primary role over to the other site.", "the other site is the primary site", SITES },
ROW(SITE_UNSURE) = { "@n was down, and the other site may have taken over meanwhile.", "the other site may have taken over", SITES },
ROW(SITE_DISPUTED) = { "Each site may have commits that the other site lacks. An operator must choose which site to keep.",
		       "the two sites have diverged", SITES },
ROW(SITE_WAS_REPLACED) = { "An operator at the other site confirmed the loss of this site.", "the other site has taken over", SITES },
ROW(SITE_HAS_OWN) = { "This cluster already has its own database with this name.", "this cluster has its own database", NULL, NULL },
ROW(SITE_UNSEALED) = { "The last primary of this site was not shut down cleanly.", "the primary was not shut down cleanly", SITES },
ROW(SITE_WRITABLE) = { "A server of this site still accepts writes.", "a server here still accepts writes", SITES },
ROW(SITE_NOT_REPLACED) = { "No operator has confirmed the loss of this site.", "this site was not replaced", SITES },
ROW(SITE_NO_SEAL) = { "This seal file does not hand over the primary role.", "the seal file hands nothing over", SITES },
ROW(SITE_SEAL_USED) = { "The seal file belongs to an earlier move, or the sites have diverged.", "the seal file is out of date", SITES },
ROW(SITE_WENT_ON) = { "The other site continued after it wrote this seal file.", "the other site continued after its seal file", SITES },
ROW(SITE_FOREIGN) = { "The seal file belongs to another database.", "the seal file is for another database", NULL, NULL },
ROW(SITE_RECORD_MISSING) = { "@n has not received all the WAL of the other site.", "@n lacks WAL of the other site", SITES },
ROW(SITE_DIVERGED) = { "@n has diverged from the other site.", "@n has diverged from the other site", SITES },
ROW(SITE_REFUSES) = { "A server of the other site is running, but does not report its state.", "the other site is still running", SITES },
ROW(SITE_ACTIVE) = { "A server of the other site responds, and may be promoted.", "the other site is still running", SITES },
ROW(SITE_LOSS_UNNAMED) = { "The state of the other site has changed since the operator's confirmation.", "the other site has changed", SITES },
ROW(SITE_BEHIND) = { "@n has more WAL than @c.", "@n has more WAL", SITES },
#undef SITES

ROW(AMENDABLE_NOT) = {
	"@n cannot change its synchronous standbys without a restart.",
	"the change needs a restart", NULL, NULL
},
ROW(TRANSITION_SHORT) = {
	"The records of synchronous replication on @n do not agree.",
	"the records do not agree", NULL, NULL
},
ROW(RAISE_LOST) = {
	"@n has raised the number of synchronous standbys, and @c has no record of that.",
	"a record of @n is missing", "Start @n.", NULL
},
ROW(POLICY_OFF) = {
	"The policy is not chosen.",
	"the policy is not chosen", NULL, NULL
},
ROW(POLICY_SITES) = {
	"No policy applies to a database with two sites.",
	"there are two sites", NULL, NULL
},
ROW(POLICY_OPERATOR) = {
	"Each promotion needs an operator's authorization.",
	"an operator must authorize it", NULL, NULL
},
ROW(POLICY_MINORITY) = {
	"The policy applies only to two members.",
	"there are more than two members", NULL, NULL
},
ROW(POLICY_BOOTS_ALONE) = {
	"A node could have quorum alone after it boots.",
	"wait_for_all is not set", NULL, NULL
},
ROW(POLICY_FENCING) = {
	"A fenced node may still be running.",
	"fencing may not cut the power", NULL, NULL
},
ROW(POLICY_UNLED) = {
	"The node that was promoted last is not the only primary.",
	"the primary is not settled", NULL, NULL
},
ROW(POLICY_ASTRAY) = {
	"@n may be running outside this partition.",
	"@n may still be running", NULL, NULL
},
ROW(POLICY_NO_WITNESS) = {
	"@n could not be promoted again alone.",
	"@n needs the other members", NULL, NULL
},
ROW(POLICY_FAR) = {
	"Too few standbys have caught up.",
	"too few standbys have caught up", NULL, NULL
},
ROW(SET_LOWERS_K) = {
	"The change would leave too few synchronous standbys.",
	"too few synchronous standbys", NULL, NULL
},
ROW(SET_MEMBER_FAR) = {
	"@n is not proven to have caught up.",
	"@n may not have caught up", NULL, NULL
},
ROW(POLICY_UNATTRIBUTED) = {
	"No single promotion accounts for the diverged WAL of @n.",
	"@n has WAL of unknown origin", NULL, NULL
},
ROW(POLICY_LOSS) = {
	"A new history began after @n diverged.",
	"a new history has begun", NULL, NULL
},
ROW(POLICY_ASYNCHRONOUS) = {
	"@n diverged while replication was asynchronous.",
	"replication was asynchronous", NULL, NULL
},

/* --- the node that was asked --- */
ROW(READY_ABSENT) = { "PostgreSQL does not respond on @n.", "PostgreSQL does not respond on @n",
		      "To let Pacemaker start PostgreSQL, run on @c:", AGAIN },
ROW(READY_WRITABLE) = { "@n is not known to be a standby, and may already accept writes.",
			"@n may already accept writes", NULL, NULL },
ROW(READY_UNREAD) = { "@n is still reading its local WAL.", "@n is still reading its WAL", NULL, NULL },
ROW(READY_PAUSED) = { "WAL replay is paused on @n, or @n does not report its replay state.", "WAL replay is paused on @n", NULL, NULL },
ROW(READY_BEHIND) = { "@n still has @s of WAL to replay.", "@n is still replaying WAL", NULL, NULL },
ROW(READY_CHECKSUM) = { "@n has data checksum failures, or does not report their number.",
			"@n may have corrupt data", NULL, NULL },
ROW(READY_UNPINNED) = { "The server on @n was not started by the resource agent.",
			"@n was not started by the resource agent", NULL, NULL },
ROW(READY_TEXT_ORDER) = { "@n has a different collation version than the last primary, so its indexes would be corrupt.",
			  "@n has a different collation version", NULL, NULL },
#undef MAY_WRITE
#undef AGAIN
#undef ROW
};
/* clang-format on */

#endif
