/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The theorem for every kind of claim. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_CLAIM_H
#define VOUCH_KERNEL_PROOF_PROOF_CLAIM_H

#include "kernel/contracts/cluster_rules.h"
#include "kernel/proof/proof_amendment.h"
#include "kernel/proof/proof_history.h"
#include "kernel/proof/proof_new_branch.h"
#include "kernel/proof/proof_policy.h"
#include "kernel/proof/proof_resume.h"
#include "kernel/proof/proof_site.h"
#include "kernel/proof/proof_witness.h"

/*@
  predicate Promotes{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_UNSTATED ||
    e->claim.kind == VOUCH_KIND_PROMOTION;

  // No node of this cluster but the candidate can write (P6-A1).
  predicate NoOtherWriter{L}(struct vouch_evidence *e) =
    AskedFor(e) && OneView(e) && Silence(e) && NoAttempt(e) &&
    OtherHoldersExcluded(e) && OthersQuiet(e);

  predicate NeedsExclusion{L}(struct vouch_evidence *e) =
    VOUCH_KIND_ACCEPTED_LOSS <= e->claim.kind <= VOUCH_KIND_UPGRADE_BACK ||
    VOUCH_KIND_LOWER <= e->claim.kind <= VOUCH_KIND_RAISE ||
    VOUCH_KIND_AMEND <= e->claim.kind <= VOUCH_KIND_RETURN;

  predicate NeedsView{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_SITE_CEDE ||
    e->claim.kind == VOUCH_KIND_REJOIN ||
    VOUCH_KIND_SITE_TAKE <= e->claim.kind <= VOUCH_KIND_SITE_LOSS;

  // What rules 100 to 600 contribute to this kind of claim.
  predicate ClusterRules{L}(struct vouch_evidence *e) =
    Complete(e) && (Promotes(e) ==> Permit(e) && WalAgrees(e)) &&
    (NeedsExclusion(e) ==> NoOtherWriter(e)) && (NeedsView(e) ==> OneView(e));

  // A repetition grants nothing new: this node's journal says that the grant
  // took place, and the CIB has none that it would come after (P6-A1).
  predicate Repeats{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_REPETITION ==>
    (\exists integer g; 0 <= g < e->grant_count &&
      e->grants[g].source == VOUCH_SOURCE_JOURNAL &&
      e->grants[g].epoch == e->claim.epoch &&
      e->grants[g].holder == e->request.candidate &&
      Happened(&e->grants[g])) &&
    (\forall integer g; 0 <= g < e->grant_count &&
      e->grants[g].source == VOUCH_SOURCE_CLUSTER ==>
      e->grants[g].epoch < e->claim.epoch);

  predicate HasModule{L}(struct vouch_evidence *e) =
    \forall integer n; 0 <= n < e->claim.degraded_count &&
      n < VOUCH_NODES_MAX ==> e->claim.degraded[n] != e->request.candidate;

  predicate HasData{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_PROMOTION ||
    e->claim.kind == VOUCH_KIND_ACCEPTED_LOSS ||
    e->claim.kind == VOUCH_KIND_RESTORE ==>
    (\forall integer n; 0 <= n < e->claim.incomplete_count &&
      n < VOUCH_NODES_MAX ==> e->claim.incomplete[n] != e->request.candidate);

  predicate GrantRules{L}(struct vouch_evidence *e) =
    Repeats(e) && HasData(e) && Witnessed(e) && OfOneHistory(e) &&
    MayBranch(e) && SitesAgree(e);

  predicate GateRules{L}(struct vouch_evidence *e) =
    (ByPolicy(e) ==> OfOneHistory(e) && PolicyStep(e)) &&
    (e->claim.kind == VOUCH_KIND_AMEND ==>
      OfOneHistory(e) && SitesAgree(e) && OnePrimary(e) && MayAmend(e)) &&
    (!ByPolicy(e) && e->claim.kind != VOUCH_KIND_AMEND ==> GrantRules(e)) &&
    (e->claim.kind == VOUCH_KIND_PROMOTION ==> KeepsRaise(e) && HasModule(e)) &&
    ResumeSafe(e);
*/

#endif
