/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What rules 850 to 859 prove of a node that resumes (P6-S1). */
#ifndef VOUCH_KERNEL_PROOF_PROOF_RESUME_H
#define VOUCH_KERNEL_PROOF_PROOF_RESUME_H

#include "kernel/contracts/judgement.h"

/* clang-format off */
/*@
  // The agent checks the primary again before it starts that server.
  predicate KeptDown{L}(struct vouch_evidence *e, integer n) =
    e->nodes[n].probe.condition == VOUCH_ABSENT && Seen(e, n) &&
    SaysStopped(&e->nodes[n]);

  // More than a fence device's report shows that node n has left the epoch.
  predicate HasEnded{L}(struct vouch_evidence *e, integer n, integer epoch) =
    e->nodes[n].probe.in_recovery == VOUCH_YES || KeptDown(e, n) ||
    (e->seal.condition == VOUCH_PRESENT && e->seal.epoch == epoch &&
     e->seal.unbroken == VOUCH_YES) || Asserted(e, n, epoch);

  // Member n acknowledges nothing of the epoch beyond the position that was
  // read. With `lenient`, that is assumed of a member that cannot report it.
  predicate Detached{L}(struct vouch_evidence *e, integer n, integer epoch,
                        integer lenient) =
    KeptDown(e, n) ||
    (e->resume.order < e->nodes[n].probe.order &&
     (e->resume.nodes[n].epoch == epoch ||
      (lenient != 0 && e->resume.nodes[n].supported == VOUCH_NO)));

  // Whichever k standbys a commit needs, one of them is detached.
  predicate Starved{L}(struct vouch_evidence *e, integer g, integer lenient) =
    \forall subset a;
      (\forall integer j; 0 <= j < e->grants[g].contract.member_count &&
        In(a, j) ==> !Detached(e, e->grants[g].contract.members[j],
                               e->grants[g].epoch, lenient)) ==>
      Size(a, e->grants[g].contract.member_count) < e->grants[g].contract.k;

  predicate CannotAcknowledge{L}(struct vouch_evidence *e, integer g) =
    HasEnded(e, e->grants[g].holder, e->grants[g].epoch) ||
    Starved(e, g, 0) || Starved(e, g, 1);

  predicate ShowsJournal{L}(struct vouch_evidence *e, integer n) =
    e->nodes[n].online == VOUCH_YES &&
    JournalIntact(e, n);

  predicate StaysAccompanied{L}(struct vouch_evidence *e, integer g) =
    (e->claim.kind == VOUCH_KIND_PROMOTION && e->grants[g].contract.k == 0 &&
     e->own.ended_epoch == e->grants[g].epoch &&
     e->grants[g].holder == e->request.candidate) ||
    \forall integer n; 0 <= n < e->node_count ==> ShowsJournal(e, n);

  predicate Disconnects{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_PROMOTION && e->resume.order != 0;

  predicate HasResumed{L}(struct vouch_evidence *e) =
    e->resume.suspended == VOUCH_YES &&
    (e->claim.kind == VOUCH_KIND_PROMOTION ||
     e->claim.kind == VOUCH_KIND_LOWER || e->claim.kind == VOUCH_KIND_AMEND);

  predicate ResumeSafe{L}(struct vouch_evidence *e) =
    (\forall integer g; 0 <= g < e->grant_count ==>
      Void(e, e->grants[g].epoch)) ||
    \exists integer g; LastWriter(e, g) &&
      (Disconnects(e) ==> CannotAcknowledge(e, g)) &&
      (HasResumed(e) ==> StaysAccompanied(e, g));
*/
/* clang-format on */

/*@
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> ResumeSafe(evidence);
*/
int vouch__resume_rules(const struct vouch_evidence *evidence,
			struct vouch_verdict *verdict);

#endif
