/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Rules 740 to 759: a new branch may begin. An upgrade has to cover the last
 * primary. The other kinds need a confirmation in the place of coverage, and a
 * confirmation stands for nothing else (P6-S1).
 */
#include "kernel/contracts/new_branch.h"

#include "kernel/contracts/positions.h"

static struct vouch_judgement outdone(enum vouch_reason reason, uint8_t self,
				      uint8_t other, uint64_t a, uint64_t b)
{
	return (struct vouch_judgement){ 0, reason, self, other, a, b };
}

/* Rule 742: what would veto the promotion that follows. A delayed or paused
 * standby passes, because the new branch begins after all of its WAL. */
static struct vouch_judgement standby(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const struct vouch_probe *probe = &evidence->nodes[self].probe;

	if (probe->condition == VOUCH_ABSENT)
		return vouch__holds(VOUCH_R_BRANCH_FIT, self, 0, 0);
	if (probe->condition != VOUCH_PRESENT ||
	    probe->in_recovery != VOUCH_YES)
		return vouch__fails(VOUCH_R_READY_WRITABLE, self, 0, 0);
	if (probe->log_exhausted != VOUCH_YES)
		return vouch__fails(VOUCH_R_READY_UNREAD, self, 0, 0);
	if (probe->checksums_clean != VOUCH_YES)
		return vouch__fails(VOUCH_R_READY_CHECKSUM, self, 0, 0);
	if (evidence->own.text_order == VOUCH_NO)
		return vouch__fails(VOUCH_R_READY_TEXT_ORDER, self, 0, 0);
	return vouch__holds(VOUCH_R_BRANCH_FIT, self, 0, 0);
}

static int has_wal_beyond(const struct vouch_node *node, uint32_t timeline,
			  uint64_t lsn)
{
	return VOUCH_IS_DAMAGED(node->stopped) ||
	       (node->probe.condition == VOUCH_PRESENT &&
		node->probe.timeline == timeline &&
		vouch__probe_end(&node->probe) > lsn) ||
	       (node->stopped.condition == VOUCH_PRESENT &&
		node->stopped.timeline == timeline &&
		node->stopped.end_lsn > lsn);
}

/* The newest epoch in the node's WAL; 0: unknown. */
static uint64_t epoch_of(const struct vouch_node *node)
{
	if (node->probe.condition == VOUCH_PRESENT)
		return node->probe.epoch;
	return node->stopped.condition == VOUCH_PRESENT ? node->stopped.epoch
							: 0;
}

static int is_ahead(const struct vouch_node *node, const struct vouch_node *own,
		    uint32_t timeline, uint64_t lsn)
{
	if (has_wal_beyond(node, timeline, lsn))
		return 1;
	if (node->probe.condition == VOUCH_PRESENT && lsn < UINT64_MAX &&
	    vouch__position_is_reached(&node->probe, timeline, lsn + 1))
		return 1;
	/* The candidate has left the timeline of their common epoch. */
	if (node->probe.condition == VOUCH_PRESENT &&
	    own->probe.condition == VOUCH_PRESENT &&
	    node->probe.epoch == own->probe.epoch &&
	    node->probe.timeline < own->probe.timeline &&
	    !vouch__position_is_reached(&own->probe, node->probe.timeline,
					node->probe.replayed_lsn))
		return 1;
	return epoch_of(node) > epoch_of(own) &&
	       (epoch_of(own) != 0 || node->probe.timeline > timeline ||
		node->stopped.timeline > timeline);
}

/* Rule 744. A running standby also counts the part of a record that it has
 * received, so the candidate's is counted as well. */
static struct vouch_judgement furthest(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const struct vouch_node *own = &evidence->nodes[self];
	const uint32_t timeline = evidence->branch.directory.timeline;
	const uint64_t on_disk = evidence->branch.directory.end_lsn;
	const uint64_t received = vouch__probe_end(&own->probe);
	const uint64_t lsn = on_disk > received ? on_disk : received;

	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i && j != self ==>
	    NoWalBeyond(&evidence->nodes[j], timeline, lsn);
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++)
		if (i != self &&
		    is_ahead(&evidence->nodes[i], own, timeline, lsn))
			return outdone(VOUCH_R_BRANCH_BEHIND, self, i, 0, 0);
	return vouch__holds(VOUCH_R_BRANCH_FURTHEST, self, 0, 0);
}

/* An earlier release recorded a new history, without an id, before it closed
 * that history's first grant. The CIB drops only grants that are closed. */
static int new_version_began(const struct vouch_evidence *evidence)
{
	const struct vouch_branch_upgrade *upgrade = &evidence->branch.upgrade;
	const struct vouch_history *present = &evidence->history.present;
	const struct vouch_grant_view first =
		vouch__grant_of(evidence, present->first_epoch);

	return present->first_epoch > upgrade->epoch &&
	       present->system_id != 0 &&
	       present->system_id == upgrade->new_system_id &&
	       (present->id != 0 || !first.known ||
		first.outcome == VOUCH_GRANT_DONE);
}

static int reports_up_to(const struct vouch_node *node, uint32_t timeline)
{
	const uint32_t reported = node->probe.condition == VOUCH_PRESENT
					  ? node->probe.timeline
				  : node->stopped.condition == VOUCH_PRESENT
					  ? node->stopped.timeline
					  : 0;

	return reported != 0 && reported <= timeline;
}

/* Returns true if no standby but the candidate can have acknowledged a commit
 * under the grant. A standby that reports no position may have done so. */
static int had_no_other_standby(const struct vouch_evidence *evidence,
				uint32_t g)
{
	const struct vouch_contract *contract = &evidence->grants[g].contract;

	/*@
	  loop invariant 0 <= i <= contract->member_count;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    KeepsNoLaterTimeline(evidence, contract->members[j]);
	  loop assigns i;
	  loop variant contract->member_count - i;
	*/
	for (uint32_t i = 0; i < contract->member_count; i++)
		if (contract->members[i] != evidence->request.candidate &&
		    !reports_up_to(&evidence->nodes[contract->members[i]],
				   evidence->branch.directory.timeline))
			return 0;
	return 1;
}

/* Returns true if the upgraded node claimed the grant for another data
 * directory. The old directory may have a new incarnation too, but then only
 * rule 520 can promote it, and a standby has each of its commits. */
static int is_upgrade_claim(const struct vouch_evidence *evidence, uint32_t g)
{
	const struct vouch_grant *grant = &evidence->grants[g];
	const struct vouch_grant_view old =
		vouch__grant_of(evidence, evidence->branch.upgrade.epoch);

	return old.known && old.holder == grant->holder &&
	       old.grant->incarnation[0] != '\0' &&
	       grant->incarnation[0] != '\0' &&
	       !vouch__name_equal(old.grant->incarnation, grant->incarnation) &&
	       had_no_other_standby(evidence, g);
}

static int has_later_wal(const struct vouch_evidence *evidence)
{
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    EpochOf(&evidence->nodes[j]) <= evidence->branch.upgrade.epoch;
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++)
		if (VOUCH_IS_DAMAGED(evidence->nodes[i].stopped) ||
		    epoch_of(&evidence->nodes[i]) >
			    evidence->branch.upgrade.epoch)
			return 1;
	return 0;
}

/* Returns true if a grant after the upgrade's epoch may have had a primary. An
 * open grant of the candidate does not count, because its data directory
 * stays. */
static int has_later_primary(const struct vouch_evidence *evidence)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].epoch > evidence->branch.upgrade.epoch ==>
	    HadNoOtherPrimary(evidence, g);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const struct vouch_grant *grant = &evidence->grants[i];

		if (grant->epoch <= evidence->branch.upgrade.epoch)
			continue;
		if (vouch__grant_happened(grant))
			return 1;
		if (grant->holder != evidence->request.candidate &&
		    !is_upgrade_claim(evidence, i) &&
		    vouch__grant_of(evidence, grant->epoch).outcome !=
			    VOUCH_GRANT_VOID)
			return 1;
	}
	return 0;
}

/* Rule 745. The record of the upgrade may be outdated, or of an older CIB. The
 * old version may also have been promoted after an interrupted upgrade. */
static struct vouch_judgement upgraded(const struct vouch_evidence *evidence)
{
	const struct vouch_branch_upgrade *upgrade = &evidence->branch.upgrade;
	const struct vouch_history *present = &evidence->history.present;
	const int is_same_history =
		present->id == 0 || present->first_epoch <= upgrade->epoch;

	if (new_version_began(evidence) ||
	    (is_same_history && !has_later_primary(evidence) &&
	     !has_later_wal(evidence)))
		return vouch__holds(VOUCH_R_BRANCH_UPGRADED, VOUCH_NO_NODE,
				    upgrade->epoch, 0);
	return vouch__fails(VOUCH_R_BRANCH_OLD_RAN, VOUCH_NO_NODE, 0, 0);
}

int vouch__has_old_commits(const struct vouch_evidence *evidence)
{
	const struct vouch_branch_facts *facts = &evidence->branch;
	const struct vouch_branch_upgrade *upgrade = &facts->upgrade;
	const int is_on_timeline =
		facts->directory.timeline == upgrade->sealed_timeline;

	/* pg_upgrade may have had the sealed record's WAL file removed. */
	if (facts->nodes[evidence->request.candidate].was_upgraded ==
		    VOUCH_YES &&
	    upgrade->converted_lsn != 0 &&
	    upgrade->converted_lsn <= facts->directory.end_lsn &&
	    (upgrade->sealed_timeline == 0 || is_on_timeline))
		return 1;
	return is_on_timeline && upgrade->sealed_lsn != 0 &&
	       upgrade->sealed_lsn < facts->directory.end_lsn &&
	       facts->sealed_record.condition == VOUCH_PRESENT &&
	       facts->sealed_record.record_lsn == upgrade->sealed_lsn &&
	       facts->sealed_record.record_crc == upgrade->sealed_crc;
}

static int keeps_more(const struct vouch_branch_node *node, uint32_t timeline,
		      uint64_t lsn)
{
	return node->kept_timeline > timeline ||
	       (node->kept_timeline == timeline && node->kept_lsn > lsn);
}

/* The upgraded node is preferred even to a standby that has all commits: only
 * that node has the unlogged tables and the replication slots. */
static int may_keep_better(const struct vouch_evidence *evidence, uint8_t i,
			   int has_all)
{
	const struct vouch_branch_node *node = &evidence->branch.nodes[i];

	if (i == evidence->request.candidate ||
	    evidence->nodes[i].online != VOUCH_YES || node->keeps == VOUCH_NO ||
	    (has_all && node->was_upgraded != VOUCH_YES))
		return 0;
	return node->keeps != VOUCH_YES ||
	       keeps_more(node, evidence->branch.directory.timeline,
			  evidence->branch.directory.end_lsn);
}

/* Rule 746. The veto names the upgraded node, or else the furthest one. */
static struct vouch_judgement kept(const struct vouch_evidence *evidence)
{
	const struct vouch_branch_node *nodes = evidence->branch.nodes;
	const uint8_t self = evidence->request.candidate;
	const int has_all = vouch__has_old_commits(evidence);
	uint8_t best = VOUCH_NO_NODE;

	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant best == VOUCH_NO_NODE || best < i;
	  loop invariant best == VOUCH_NO_NODE && has_all == 0 ==>
	    \forall integer j; 0 <= j < i && j != self &&
	      evidence->nodes[j].online == VOUCH_YES ==>
	      KeepsNoMore(&evidence->branch.nodes[j],
			  &evidence->branch.directory);
	  loop assigns i, best;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++)
		if (may_keep_better(evidence, i, has_all) &&
		    (best == VOUCH_NO_NODE ||
		     nodes[i].was_upgraded == VOUCH_YES ||
		     (nodes[best].was_upgraded != VOUCH_YES &&
		      keeps_more(&nodes[i], nodes[best].kept_timeline,
				 nodes[best].kept_lsn))))
			best = i;
	if (best == VOUCH_NO_NODE)
		return vouch__holds(VOUCH_R_BRANCH_KEPT, self, 0, 0);
	return outdone(nodes[best].keeps == VOUCH_YES
			       ? VOUCH_R_BRANCH_KEPT_MORE
			       : VOUCH_R_BRANCH_KEPT_UNKNOWN,
		       self, best, evidence->branch.directory.end_lsn,
		       nodes[best].kept_lsn);
}

/* Rule 750 excludes the candidate, as rule 360 does the other holders. */
static struct vouch_judgement stopped(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const struct vouch_probe *probe = &evidence->nodes[self].probe;

	if (evidence->branch.directory.runs != VOUCH_NO ||
	    probe->condition == VOUCH_PRESENT ||
	    probe->in_recovery == VOUCH_NO ||
	    (evidence->claim.kind == VOUCH_KIND_UPGRADE &&
	     evidence->branch.source.runs != VOUCH_NO))
		return vouch__fails(VOUCH_R_BRANCH_RUNS, self, 0, 0);
	return vouch__holds(VOUCH_R_BRANCH_STOPPED, self, 0, 0);
}

static int is_last_epoch(const struct vouch_evidence *evidence, uint64_t epoch)
{
	/*@
	  loop invariant 0 <= i <= evidence->grant_count;
	  loop invariant \forall integer g; 0 <= g < i &&
	    evidence->grants[g].epoch > epoch ==>
	    Void(evidence, evidence->grants[g].epoch);
	  loop assigns i;
	  loop variant evidence->grant_count - i;
	*/
	for (uint32_t i = 0; i < evidence->grant_count; i++) {
		const uint64_t later = evidence->grants[i].epoch;

		if (later > epoch && vouch__grant_of(evidence, later).outcome !=
					     VOUCH_GRANT_VOID)
			return 0;
	}
	return vouch__grant_of(evidence, epoch).known;
}

static int is_known(const struct vouch_branch_directory *directory)
{
	return directory->system_id != 0 && directory->timeline != 0 &&
	       directory->end_lsn != 0 && directory->incarnation[0] != '\0';
}

static int source_is_granted(const struct vouch_evidence *evidence)
{
	const struct vouch_branch_facts *facts = &evidence->branch;
	const struct vouch_grant_view last =
		vouch__grant_of(evidence, facts->upgrade.epoch);

	return is_known(&facts->source) &&
	       facts->source.system_id == facts->upgrade.old_system_id &&
	       last.known && last.holder == evidence->request.candidate &&
	       vouch__name_equal(last.grant->incarnation,
				 facts->source.incarnation);
}

/* The other nodes reveal a machine that was rolled back to a snapshot. */
static int source_is_complete(const struct vouch_evidence *evidence)
{
	const uint32_t timeline = evidence->branch.source.timeline;
	const uint64_t lsn = evidence->branch.source.end_lsn;

	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    NeverSeenBeyond(&evidence->nodes[j], timeline, lsn);
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_noted *noted = &evidence->nodes[i].noted;

		if (has_wal_beyond(&evidence->nodes[i], timeline, lsn) ||
		    (VOUCH_IS_DAMAGED(*noted) &&
		     evidence->nodes[i].online != VOUCH_NO) ||
		    (noted->condition == VOUCH_PRESENT &&
		     noted->timeline == timeline && noted->lsn > lsn))
			return 0;
	}
	return evidence->branch.upgrade.sealed_lsn < lsn;
}

/* Rule 751. */
static struct vouch_judgement source(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const uint64_t epoch = evidence->branch.upgrade.epoch;
	const int is_granted = source_is_granted(evidence);

	if (!is_last_epoch(evidence, epoch))
		return vouch__fails(VOUCH_R_BRANCH_PROMOTED, self, epoch, 0);
	if (!is_granted || !source_is_complete(evidence))
		return vouch__fails(VOUCH_R_BRANCH_NOT_SOURCE, self, epoch, 0);
	return vouch__holds(VOUCH_R_BRANCH_SOURCE, self, epoch, 0);
}

/* Rule 752. */
static struct vouch_judgement lineage(const struct vouch_evidence *evidence)
{
	const struct vouch_branch_facts *facts = &evidence->branch;
	const uint8_t self = evidence->request.candidate;
	const uint32_t old = facts->old_timeline;

	if (!is_known(&facts->directory) ||
	    (evidence->claim.kind == VOUCH_KIND_UPGRADE &&
	     facts->directory.system_id != facts->upgrade.new_system_id) ||
	    (evidence->claim.kind == VOUCH_KIND_UPGRADE_BACK &&
	     facts->directory.system_id != facts->upgrade.old_system_id))
		return vouch__fails(VOUCH_R_BRANCH_UNREAD, self, 0, 0);
	if (facts->directory.timeline > old || evidence->seal.timeline > old)
		return vouch__fails(VOUCH_R_BRANCH_TIMELINE, self, old, 0);
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i ==>
	    TimelinesUpTo(&evidence->nodes[j], old);
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++) {
		const struct vouch_node *node = &evidence->nodes[i];

		if (node->probe.timeline > old ||
		    node->stopped.timeline > old || node->noted.timeline > old)
			return vouch__fails(VOUCH_R_BRANCH_TIMELINE, i, old, 0);
	}
	return vouch__holds(VOUCH_R_BRANCH_ORIGIN, self,
			    facts->directory.end_lsn, old);
}

/* Rule 754. */
static struct vouch_judgement converted(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;
	const uint64_t now = evidence->branch.source.end_lsn;
	const uint64_t then = evidence->branch.upgrade.converted_lsn;

	if (then == 0 || now != then)
		return vouch__fails(VOUCH_R_BRANCH_CHANGED, self, now, then);
	return vouch__holds(VOUCH_R_BRANCH_CONVERTED, self, now, 0);
}

static int is_same(const struct vouch_branch_directory *a,
		   const struct vouch_branch_directory *b)
{
	return a->system_id == b->system_id && a->timeline == b->timeline &&
	       a->end_lsn == b->end_lsn &&
	       vouch__name_equal(a->incarnation, b->incarnation);
}

static uint8_t returned_node(const struct vouch_evidence *evidence)
{
	/*@
	  loop invariant 0 <= i <= evidence->node_count;
	  loop invariant \forall integer j; 0 <= j < i &&
	    j != evidence->request.candidate &&
	    evidence->nodes[j].online == VOUCH_YES ==>
	    evidence->branch.nodes[j].was_online == VOUCH_YES;
	  loop assigns i;
	  loop variant evidence->node_count - i;
	*/
	for (uint8_t i = 0; i < evidence->node_count; i++)
		if (i != evidence->request.candidate &&
		    evidence->nodes[i].online == VOUCH_YES &&
		    evidence->branch.nodes[i].was_online != VOUCH_YES)
			return i;
	return VOUCH_NO_NODE;
}

/* Rule 756. A confirmation is void once anything that it names has changed. */
static struct vouch_judgement confirmed(const struct vouch_evidence *evidence)
{
	const struct vouch_confirmation *given = &evidence->branch.confirmation;
	const uint8_t self = evidence->request.candidate;
	const uint8_t returned = returned_node(evidence);

	if (given->kind != evidence->claim.kind ||
	    given->operator_name[0] == '\0')
		return vouch__fails(VOUCH_R_BRANCH_UNCONFIRMED, self, 0, 0);
	if (given->history != evidence->history.present.id ||
	    given->other_history != evidence->history.given_up ||
	    !is_last_epoch(evidence, given->epoch))
		return vouch__fails(VOUCH_R_BRANCH_OTHER_EPOCH, self,
				    given->epoch, 0);
	if (returned != VOUCH_NO_NODE)
		return vouch__fails(VOUCH_R_BRANCH_RETURNED, returned, 0, 0);
	if (!is_same(&given->directory, &evidence->branch.directory))
		return vouch__fails(VOUCH_R_BRANCH_OTHER_DATA, self, 0, 0);
	return vouch__holds(VOUCH_R_BRANCH_CONFIRMED, self, given->epoch,
			    given->directory.end_lsn);
}

/* Rule 758. */
static struct vouch_judgement before(const struct vouch_evidence *evidence)
{
	const uint8_t self = evidence->request.candidate;

	if (vouch__has_old_commits(evidence))
		return vouch__holds(VOUCH_R_BRANCH_HAS_OLD, self, 0, 0);
	if (evidence->branch.confirmation.before_upgrade == VOUCH_YES)
		return vouch__holds(VOUCH_R_BRANCH_OLD_LOST, self, 0, 0);
	return vouch__fails(VOUCH_R_BRANCH_LACKS_OLD, self, 0, 0);
}

/* Returns true if the earlier rules held, and this one holds or is needless. */
static int apply(int held, int is_needed, struct vouch_verdict *verdict,
		 enum vouch_rule_id rule, struct vouch_judgement judgement)
{
	return (!is_needed || vouch__rule_apply(verdict, rule, judgement)) &&
	       held;
}

int vouch__new_branch_rules(const struct vouch_evidence *evidence,
			    struct vouch_verdict *verdict)
{
	const int is_loss = evidence->claim.kind == VOUCH_KIND_ACCEPTED_LOSS;
	const int is_upgrade = evidence->claim.kind == VOUCH_KIND_UPGRADE;
	const int is_back = evidence->claim.kind == VOUCH_KIND_UPGRADE_BACK;

	if (!is_loss && !is_upgrade && !is_back &&
	    evidence->claim.kind != VOUCH_KIND_RESTORE)
		return 1;

	/* All are judged before the first finding is written. */
	const struct vouch_judgement r742 = standby(evidence);
	const struct vouch_judgement r744 = furthest(evidence);
	const struct vouch_judgement r745 = upgraded(evidence);
	const struct vouch_judgement r746 = kept(evidence);
	const struct vouch_judgement r750 = stopped(evidence);
	const struct vouch_judgement r751 = source(evidence);
	const struct vouch_judgement r752 = lineage(evidence);
	const struct vouch_judgement r754 = converted(evidence);
	const struct vouch_judgement r756 = confirmed(evidence);
	const struct vouch_judgement r758 = before(evidence);
	int held = apply(1, is_loss, verdict, VOUCH_RULE_BRANCH_STANDBY, r742);

	held = apply(held, is_loss, verdict, VOUCH_RULE_BRANCH_FURTHEST, r744);
	held = apply(held, is_back, verdict, VOUCH_RULE_BRANCH_UPGRADED, r745);
	held = apply(held, is_back, verdict, VOUCH_RULE_BRANCH_KEPT, r746);
	held = apply(held, 1, verdict, VOUCH_RULE_BRANCH_STOPPED, r750);
	held = apply(held, is_upgrade, verdict, VOUCH_RULE_BRANCH_SOURCE, r751);
	held = apply(held, 1, verdict, VOUCH_RULE_BRANCH_LINEAGE, r752);
	held = apply(held, is_upgrade, verdict, VOUCH_RULE_BRANCH_CONVERTED,
		     r754);
	held = apply(held, !is_upgrade, verdict, VOUCH_RULE_BRANCH_CONFIRMED,
		     r756);
	return apply(held, is_back, verdict, VOUCH_RULE_BRANCH_BEFORE, r758);
}
