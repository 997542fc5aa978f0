/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What rules 760 to 799 prove. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_SITE_H
#define VOUCH_KERNEL_PROOF_PROOF_SITE_H

#include "kernel/contracts/judgement.h"
#include "kernel/proof/proof_site_order.h"

/*@
  // Exclusion and coverage between the sites. vouch__site_step() and rules 785
  // to 795 are the only ways for a node to become sure.
  predicate HasAuthority{L}(struct vouch_sites_facts *s) =
    s->own.role == VOUCH_SITE_HOLDS && s->sure == VOUCH_YES && !Replaced(s);

  // This node's records are the site's newest, as far as any node reports.
  predicate UpToDate{L}(struct vouch_sites_facts *s) =
    s->newer == VOUCH_NO_NODE;

  predicate GivesNothing{L}(struct vouch_sites_facts *s) =
    s->own.epoch == 0 || s->own.role == VOUCH_SITE_FOLLOWS;

  // The last primary of this site cannot write, and its WAL has a known end.
  // A site that has reported no branch may read "follows" as "never took over".
  predicate HandsOver{L}(struct vouch_evidence *e) =
    e->site.own.role == VOUCH_SITE_HOLDS && e->site.writable != VOUCH_YES &&
    e->seal.condition == VOUCH_PRESENT && e->seal.unbroken == VOUCH_YES &&
    e->seal.epoch == e->site.own.held && e->seal.node == e->site.holder &&
    (e->site.own.branch.id == 0 || e->site.other.has_branch == VOUCH_YES ||
     e->site.other.role == VOUCH_SITE_FOLLOWS);

  predicate GivesWay{L}(struct vouch_sites_facts *s) =
    s->own.role == VOUCH_SITE_HOLDS && Replaced(s);

  // Exclusion: the other site gave the authority up after this site last had
  // it, and no confirmation can have taken it back unheard.
  predicate Offered{L}(struct vouch_sites_facts *s) =
    s->own.role == VOUCH_SITE_FOLLOWS && s->sealer.role == VOUCH_SITE_FOLLOWS &&
    0 < s->sealer.held < s->sealer.epoch &&
    Supersedes(&s->sealer, &s->own) &&
    (s->sealer.epoch > s->own.epoch || Ends(&s->sealer, &s->own)) &&
    s->other.epoch <= s->sealer.epoch && Quiet(s) && s->sure == VOUCH_YES;

  // Coverage and lineage: this node has the last record of the other site.
  predicate HasSealed{L}(struct vouch_sites_facts *s) =
    s->sealed.condition == VOUCH_PRESENT &&
    s->found.condition == VOUCH_PRESENT && s->sealed.system_id != 0 &&
    s->found.system_id == s->sealed.system_id &&
    s->found.timeline == s->sealed.timeline &&
    s->found.lsn == s->sealed.lsn && s->found.crc == s->sealed.crc;

  // A seal is between the sites, and one of them could take it at any time.
  predicate SealPending{L}(struct vouch_sites_facts *s) =
    s->own.role == VOUCH_SITE_FOLLOWS &&
    ((s->own.cession == VOUCH_CESSION_SEALED &&
      Supersedes(&s->own, &s->other)) ||
     (s->other.cession == VOUCH_CESSION_SEALED &&
      Supersedes(&s->other, &s->own)));

  // Without a confirmation of its own, the other site promotes no node.
  predicate Stalled{L}(struct vouch_sites_facts *s) =
    (s->other.role == VOUCH_SITE_FOLLOWS && !SealPending(s)) ||
    (s->other.role == VOUCH_SITE_HOLDS && Disputed(s));

  predicate PeerIdle{L}(struct vouch_sites_facts *s, integer p) =
    s->peers[p].reach == VOUCH_REACH_SILENT ||
    (s->peers[p].reach == VOUCH_REACH_ANSWERS &&
     s->peers[p].current == VOUCH_YES && s->peers[p].writable == VOUCH_NO &&
     s->peers[p].confirming == VOUCH_NO && s->peers[p].fresh == VOUCH_YES &&
     Stalled(s) &&
     (s->other.role == VOUCH_SITE_FOLLOWS || s->peers[p].sure == VOUCH_NO));

  // Exclusion: an operator asserts that the silent nodes are off (P6-A1a).
  predicate Idle{L}(struct vouch_sites_facts *s) =
    s->peer_count > 0 &&
    \forall integer p; 0 <= p < s->peer_count ==> PeerIdle(s, p);

  // An operator accepted the loss of exactly the newest known branch.
  predicate Confirmed{L}(struct vouch_sites_facts *s) =
    (s->own.role == VOUCH_SITE_HOLDS ||
     (s->own.role == VOUCH_SITE_FOLLOWS && s->ahead == VOUCH_NO_NODE &&
      s->writable != VOUCH_YES)) &&
    s->confirmed.id != 0 && s->confirmed.id != s->own.branch.id &&
    s->confirmed.id != s->other.branch.id &&
    s->confirmed.parent == s->own.branch.id &&
    s->confirmed.named_epoch >= s->other.epoch &&
    (s->other.epoch > s->own.branch.named_epoch &&
     s->other.has_branch == VOUCH_YES ==>
     s->confirmed.named == s->other.branch.id);

  predicate NotOutdated{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_SITE_JOIN ||
    e->claim.kind == VOUCH_KIND_SITE_TAKE ||
    e->claim.kind == VOUCH_KIND_SITE_LOSS ==> UpToDate(&e->site);

  predicate NotForgetful{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_SITE_CEDE ||
    e->claim.kind == VOUCH_KIND_SITE_YIELD ||
    e->claim.kind == VOUCH_KIND_SITE_TAKE ==> Remembers(&e->site);

  predicate WithinSite{L}(struct vouch_evidence *e) =
    e->claim.kind < VOUCH_KIND_SITE_JOIN || e->claim.kind == VOUCH_KIND_AMEND;

  predicate SiteClaim{L}(struct vouch_evidence *e) =
    SiteForm(&e->site) &&
    (WithinSite(e) ==> HasAuthority(&e->site)) &&
    (e->claim.kind == VOUCH_KIND_SITE_JOIN ==> GivesNothing(&e->site)) &&
    (e->claim.kind == VOUCH_KIND_SITE_CEDE ==> HandsOver(e)) &&
    (e->claim.kind == VOUCH_KIND_SITE_YIELD ==> GivesWay(&e->site)) &&
    (e->claim.kind == VOUCH_KIND_SITE_TAKE ==>
     Offered(&e->site) && HasSealed(&e->site)) &&
    (e->claim.kind == VOUCH_KIND_SITE_LOSS ==>
     Idle(&e->site) && Confirmed(&e->site));

  predicate SitesAgree{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_REPETITION ||
    (WithinSite(e) && e->site.condition == VOUCH_ABSENT) ||
    (NotOutdated(e) && NotForgetful(e) && SiteClaim(e));
*/

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> SitesAgree(evidence);
*/
int vouch__site_rules(const struct vouch_evidence *evidence,
		      struct vouch_verdict *verdict);

/* A site that takes over, or confirms a loss, writes up to two grants. This is
 * the first: the epoch of the WAL that this node goes on with. */
/*@
  requires \valid_read(evidence);
  assigns \nothing;
  ensures SiteForm(&evidence->site) ==> \result > evidence->site.own.epoch;
*/
uint64_t vouch__site_first_epoch(const struct vouch_evidence *evidence);

/* The highest epoch that a claim of a site uses. */
/*@
  requires \valid_read(evidence);
  assigns \nothing;
  ensures SiteForm(&evidence->site) &&
    evidence->claim.kind != VOUCH_KIND_SITE_JOIN ==>
    \result > evidence->site.own.epoch;
  ensures SiteForm(&evidence->site) &&
    (evidence->claim.kind == VOUCH_KIND_SITE_CEDE ||
     evidence->claim.kind == VOUCH_KIND_SITE_LOSS) ==>
    \result > evidence->site.other.epoch;
  ensures evidence->claim.kind == VOUCH_KIND_SITE_TAKE ==>
    \result >= evidence->site.sealer.epoch;
*/
uint64_t vouch__site_epoch(const struct vouch_evidence *evidence);

#endif
