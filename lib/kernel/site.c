/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Rules 760 to 799: the other site has no claim. */
#include "kernel/contracts/site.h"

static struct vouch_judgement fails(enum vouch_reason reason, uint8_t node)
{
	return vouch__fails(reason, node, 0, 0);
}

/* Rule 760. */
static struct vouch_judgement site_form(const struct vouch_sites_facts *s,
					uint8_t self)
{
	return vouch__site_has_form(s)
		       ? vouch__holds(VOUCH_R_SITE_FORM_OK, self, 0, 0)
		       : fails(VOUCH_R_SITE_UNREADABLE, self);
}

/* Rule 762. After an older CIB was pushed, an epoch would be claimed twice. */
static struct vouch_judgement up_to_date(const struct vouch_sites_facts *s,
					 uint8_t self)
{
	return s->newer == VOUCH_NO_NODE
		       ? vouch__holds(VOUCH_R_SITE_IS_CURRENT, self, 0, 0)
		       : fails(VOUCH_R_SITE_OUTDATED, s->newer);
}

/* Rule 763. A claim makes its node a witness, so rule 700 would come too late.
 * The operator who confirms a loss is told instead. */
static struct vouch_judgement remembers(const struct vouch_sites_facts *s,
					uint8_t self)
{
	return vouch__site_remembers(s)
		       ? vouch__holds(VOUCH_R_SITE_REMEMBERS, self, 0, 0)
		       : vouch__fails(VOUCH_R_SITE_FORGETFUL, self,
				      s->witnesses.count, s->witnesses.members);
}

/* Rule 765. It asks no node of the other site, so no failover waits for one. */
static struct vouch_judgement authority(const struct vouch_sites_facts *s,
					uint8_t self)
{
	if (s->own.role != VOUCH_SITE_HOLDS)
		return fails(s->own.role == VOUCH_SITE_FOLLOWS
				     ? VOUCH_R_SITE_CEDED
				     : VOUCH_R_SITE_UNREADABLE,
			     self);
	if (vouch__site_is_replaced(s))
		return fails(VOUCH_R_SITE_WAS_REPLACED, self);
	if (s->sure == VOUCH_YES)
		return vouch__holds(VOUCH_R_SITE_HAS_AUTHORITY, self, 0, 0);
	return fails(vouch__site_is_disputed(s) ? VOUCH_R_SITE_DISPUTED
						: VOUCH_R_SITE_UNSURE,
		     self);
}

/* Rule 770: at the join, and when the CIB has lost the record. */
static struct vouch_judgement follows(const struct vouch_sites_facts *s,
				      uint8_t self)
{
	return s->own.epoch == 0 || s->own.role == VOUCH_SITE_FOLLOWS
		       ? vouch__holds(VOUCH_R_SITE_GIVES_NOTHING, self, 0, 0)
		       : vouch__fails(VOUCH_R_SITE_HAS_OWN, self, s->own.epoch,
				      0);
}

/* Rule 775. */
static struct vouch_judgement hands_over(const struct vouch_evidence *evidence)
{
	const struct vouch_sites_facts *s = &evidence->site;
	const struct vouch_seal *seal = &evidence->seal;
	const uint8_t self = evidence->request.candidate;

	if (s->own.role != VOUCH_SITE_HOLDS)
		return fails(VOUCH_R_SITE_CEDED, self);
	if (s->writable == VOUCH_YES)
		return fails(VOUCH_R_SITE_WRITABLE, self);
	if (seal->condition != VOUCH_PRESENT || seal->unbroken != VOUCH_YES ||
	    seal->epoch != s->own.held || seal->node != s->holder)
		return fails(VOUCH_R_SITE_UNSEALED, self);
	if (s->own.branch.id != 0 && s->other.has_branch != VOUCH_YES &&
	    s->other.role != VOUCH_SITE_FOLLOWS)
		return fails(VOUCH_R_SITE_UNAWARE, self);
	return vouch__holds(VOUCH_R_SITE_IS_SEALED, seal->node, seal->epoch, 0);
}

/* Rule 780. */
static struct vouch_judgement gives_way(const struct vouch_sites_facts *s,
					uint8_t self)
{
	if (s->own.role != VOUCH_SITE_HOLDS)
		return fails(VOUCH_R_SITE_CEDED, self);
	return vouch__site_is_replaced(s)
		       ? vouch__holds(VOUCH_R_SITE_GIVES_WAY, self, 0, 0)
		       : fails(VOUCH_R_SITE_NOT_REPLACED, self);
}

/* Rule 785. Taking a seal uses up its number and adopts its branch. */
static struct vouch_judgement offered(const struct vouch_sites_facts *s,
				      uint8_t self)
{
	const struct vouch_site_state *sealer = &s->sealer;

	if (sealer->role != VOUCH_SITE_FOLLOWS || sealer->held == 0 ||
	    sealer->held >= sealer->epoch)
		return fails(VOUCH_R_SITE_NO_SEAL, self);
	if (s->own.role != VOUCH_SITE_FOLLOWS ||
	    !vouch__site_supersedes(sealer, &s->own) ||
	    (sealer->epoch <= s->own.epoch &&
	     !vouch__site_ends(sealer, &s->own)))
		return fails(VOUCH_R_SITE_SEAL_USED, self);
	if (s->other.epoch > sealer->epoch || !vouch__site_is_quiet(s))
		return fails(VOUCH_R_SITE_WENT_ON, self);
	if (s->sure != VOUCH_YES)
		return fails(VOUCH_R_SITE_UNSURE, self);
	return vouch__holds(VOUCH_R_SITE_SEAL_VALID, self, sealer->held, 0);
}

/* Rule 787. */
static struct vouch_judgement has_sealed(const struct vouch_sites_facts *s,
					 uint8_t self)
{
	const struct vouch_site_record *sealed = &s->sealed, *found = &s->found;

	if (sealed->condition != VOUCH_PRESENT)
		return fails(VOUCH_R_SITE_NO_SEAL, self);
	if (sealed->system_id == 0 || found->system_id != sealed->system_id)
		return fails(VOUCH_R_SITE_FOREIGN, self);
	if (found->condition != VOUCH_PRESENT)
		return fails(VOUCH_R_SITE_RECORD_MISSING, self);
	if (found->timeline != sealed->timeline || found->lsn != sealed->lsn ||
	    found->crc != sealed->crc)
		return fails(VOUCH_R_SITE_DIVERGED, self);
	return vouch__holds(VOUCH_R_SITE_HAS_RECORD, self, 0, 0);
}

static int is_seal_pending(const struct vouch_sites_facts *s)
{
	return s->own.role == VOUCH_SITE_FOLLOWS &&
	       ((s->own.cession == VOUCH_CESSION_SEALED &&
		 vouch__site_supersedes(&s->own, &s->other)) ||
		(s->other.cession == VOUCH_CESSION_SEALED &&
		 vouch__site_supersedes(&s->other, &s->own)));
}

static int is_stalled(const struct vouch_sites_facts *s)
{
	if (s->other.role == VOUCH_SITE_FOLLOWS)
		return !is_seal_pending(s);
	return s->other.role == VOUCH_SITE_HOLDS && vouch__site_is_disputed(s);
}

/* Rule 790. */
static struct vouch_judgement idle(const struct vouch_sites_facts *s,
				   uint8_t self)
{
	const int stalled = is_stalled(s);

	if (s->peer_count == 0)
		return fails(VOUCH_R_SITE_UNREADABLE, self);
	/*@
	  loop invariant 0 <= i <= s->peer_count;
	  loop invariant \forall integer p; 0 <= p < i ==> PeerIdle(s, p);
	  loop assigns i;
	  loop variant s->peer_count - i;
	*/
	for (uint32_t i = 0; i < s->peer_count; i++) {
		const struct vouch_site_peer *peer = &s->peers[i];

		if (peer->reach == VOUCH_REACH_SILENT)
			continue;
		if (peer->reach != VOUCH_REACH_ANSWERS ||
		    peer->current != VOUCH_YES)
			return fails(VOUCH_R_SITE_REFUSES, self);
		if (!stalled || peer->fresh != VOUCH_YES ||
		    peer->writable != VOUCH_NO ||
		    peer->confirming != VOUCH_NO ||
		    (s->other.role != VOUCH_SITE_FOLLOWS &&
		     peer->sure != VOUCH_NO))
			return fails(VOUCH_R_SITE_ACTIVE, self);
	}
	return vouch__holds(VOUCH_R_SITE_IS_IDLE, self, 0, 0);
}

/* Rule 795. */
static struct vouch_judgement confirmed(const struct vouch_sites_facts *s,
					uint8_t self)
{
	const struct vouch_site_branch *given = &s->confirmed;
	const struct vouch_site_branch due = vouch__site_confirm(s, given->id);

	if (s->own.role != VOUCH_SITE_HOLDS) {
		if (s->own.role != VOUCH_SITE_FOLLOWS)
			return fails(VOUCH_R_SITE_UNREADABLE, self);
		if (s->writable == VOUCH_YES)
			return fails(VOUCH_R_SITE_WRITABLE, self);
		if (s->ahead != VOUCH_NO_NODE)
			return fails(VOUCH_R_SITE_BEHIND, s->ahead);
	}
	if (given->id == 0 || given->id == s->own.branch.id ||
	    given->id == s->other.branch.id || given->parent != due.parent ||
	    given->named != due.named || given->named_epoch != due.named_epoch)
		return fails(VOUCH_R_SITE_LOSS_UNNAMED, self);
	return vouch__holds(VOUCH_R_SITE_LOSS_NAMED, self, given->named_epoch,
			    0);
}

static int claim_rules(const struct vouch_evidence *evidence,
		       struct vouch_verdict *verdict)
{
	const struct vouch_sites_facts *s = &evidence->site;
	const uint8_t self = evidence->request.candidate;
	const enum vouch_claim_kind kind = evidence->claim.kind;

	if (kind == VOUCH_KIND_SITE_JOIN)
		return vouch__rule_apply(verdict, VOUCH_RULE_SITE_FOLLOWS,
					 follows(s, self));
	if (kind == VOUCH_KIND_SITE_CEDE)
		return vouch__rule_apply(verdict, VOUCH_RULE_SITE_SEALED,
					 hands_over(evidence));
	if (kind == VOUCH_KIND_SITE_YIELD)
		return vouch__rule_apply(verdict, VOUCH_RULE_SITE_REPLACED,
					 gives_way(s, self));
	if (kind == VOUCH_KIND_SITE_TAKE)
		return vouch__rule_apply(verdict, VOUCH_RULE_SITE_OFFERED,
					 offered(s, self)) &&
		       vouch__rule_apply(verdict, VOUCH_RULE_SITE_COVERED,
					 has_sealed(s, self));
	if (kind == VOUCH_KIND_SITE_LOSS)
		return vouch__rule_apply(verdict, VOUCH_RULE_SITE_IDLE,
					 idle(s, self)) &&
		       vouch__rule_apply(verdict, VOUCH_RULE_SITE_CONFIRMED,
					 confirmed(s, self));
	return vouch__rule_apply(verdict, VOUCH_RULE_SITE_AUTHORITY,
				 authority(s, self));
}

int vouch__site_rules(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict)
{
	const struct vouch_sites_facts *s = &evidence->site;
	const uint8_t self = evidence->request.candidate;
	const enum vouch_claim_kind kind = evidence->claim.kind;

	if (kind == VOUCH_KIND_REPETITION ||
	    ((kind < VOUCH_KIND_SITE_JOIN || kind == VOUCH_KIND_AMEND) &&
	     s->condition == VOUCH_ABSENT))
		return 1;
	if (!vouch__rule_apply(verdict, VOUCH_RULE_SITE_FORM,
			       site_form(s, self)))
		return 0;
	if ((kind == VOUCH_KIND_SITE_JOIN || kind == VOUCH_KIND_SITE_TAKE ||
	     kind == VOUCH_KIND_SITE_LOSS) &&
	    !vouch__rule_apply(verdict, VOUCH_RULE_SITE_CURRENT,
			       up_to_date(s, self)))
		return 0;
	if ((kind == VOUCH_KIND_SITE_CEDE || kind == VOUCH_KIND_SITE_YIELD ||
	     kind == VOUCH_KIND_SITE_TAKE) &&
	    !vouch__rule_apply(verdict, VOUCH_RULE_SITE_WITNESSED,
			       remembers(s, self)))
		return 0;
	return claim_rules(evidence, verdict);
}

static uint64_t higher(uint64_t a, uint64_t b)
{
	return a > b ? a : b;
}

uint64_t vouch__site_first_epoch(const struct vouch_evidence *evidence)
{
	const struct vouch_sites_facts *s = &evidence->site;

	if (s->own.role != VOUCH_SITE_FOLLOWS)
		return s->own.epoch + 1;
	return higher(s->own.epoch + 1,
		      evidence->claim.kind == VOUCH_KIND_SITE_TAKE
			      ? s->sealer.held
			      : s->wal_epoch);
}

uint64_t vouch__site_epoch(const struct vouch_evidence *evidence)
{
	const struct vouch_sites_facts *s = &evidence->site;
	const enum vouch_claim_kind kind = evidence->claim.kind;
	const uint64_t known = higher(s->own.epoch, s->other.epoch);

	if (kind == VOUCH_KIND_SITE_JOIN)
		return higher(s->own.epoch, 1);
	if (kind == VOUCH_KIND_SITE_YIELD)
		return s->own.epoch + 1;
	if (kind == VOUCH_KIND_SITE_TAKE)
		return higher(vouch__site_first_epoch(evidence),
			      s->sealer.epoch);
	if (kind == VOUCH_KIND_SITE_LOSS && s->own.role == VOUCH_SITE_FOLLOWS)
		return higher(known, s->wal_epoch) + VOUCH_UNSEEN_EPOCHS;
	return known + 1;
}
