/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * What it means that a node is intact (P6-S1). Only the proof of intact.c sees
 * these definitions. Every other file is proven for any meaning of the three
 * predicates, and so cannot depend on the positions behind them.
 */
#ifndef VOUCH_KERNEL_CONTRACTS_INTACT_H
#define VOUCH_KERNEL_CONTRACTS_INTACT_H

/* --- losses that a record shows --- */

/*@
  // Its agent's stop record takes the place of a response.
  predicate ByStopRecord{L}(struct vouch_node *n) =
    n->probe.condition == VOUCH_ABSENT && n->stopped.condition == VOUCH_PRESENT;

  logic char *IncarnationOf{L}(struct vouch_node *n) =
    n->probe.condition == VOUCH_ABSENT && n->stopped.condition == VOUCH_PRESENT ?
      &n->stopped.incarnation[0] : &n->probe.incarnation[0];

  predicate NotAfter(integer timeline, integer lsn, integer t, integer end) =
    timeline < t || (timeline == t && lsn <= end);

  predicate EndsAtOrAfter{L}(struct vouch_node *n, integer timeline, integer lsn) =
    (ByStopRecord(n) &&
     NotAfter(timeline, lsn, n->stopped.timeline, n->stopped.end_lsn)) ||
    (!ByStopRecord(n) &&
     NotAfter(timeline, lsn, n->probe.timeline, End(&n->probe)));

  predicate HasPosition{L}(struct vouch_node *n, integer timeline, integer lsn) =
    (ByStopRecord(n) && EndsAtOrAfter(n, timeline, lsn)) ||
    (!ByStopRecord(n) && Reached(&n->probe, timeline, lsn));

  predicate Readable{L}(struct vouch_noted *r) =
    r->condition == VOUCH_PRESENT && r->timeline != 0 && r->lsn != 0 &&
    r->incarnation[0] != 0;

  // The record is of this incarnation, and the node has that position. Or it is
  // of an earlier incarnation.
  predicate Satisfies{L}(struct vouch_node *n, struct vouch_noted *r) =
    (Equal(&r->incarnation[0], IncarnationOf(n)) &&
     HasPosition(n, r->timeline, r->lsn)) ||
    (!Equal(&r->incarnation[0], IncarnationOf(n)) &&
     !Equal(&r->before[0], IncarnationOf(n)) &&
     EndsAtOrAfter(n, r->timeline, r->lsn));

  predicate KeepsRecorded{L}(struct vouch_node *n) =
    n->noted.condition == VOUCH_ABSENT ||
    (Readable(&n->noted) && Satisfies(n, &n->noted));

  predicate KeepsMark{L}(struct vouch_evidence *e, integer i) =
    i != e->request.candidate || e->own.condition == VOUCH_ABSENT ||
    (Marked(e) && Reached(Server(e, i), e->own.mark_timeline, e->own.mark_lsn));

  // It lacks recorded WAL, and has an incarnation that the record names. So its
  // state directory went back too.
  predicate ShowsRollback{L}(struct vouch_node *n) =
    (ByStopRecord(n) || n->probe.condition == VOUCH_PRESENT) &&
    *IncarnationOf(n) != 0 && n->noted.condition != VOUCH_ABSENT &&
    (!Readable(&n->noted) ||
     (!Satisfies(n, &n->noted) &&
      (Equal(&n->noted.incarnation[0], IncarnationOf(n)) ||
       Equal(&n->noted.before[0], IncarnationOf(n)))));

  predicate IsFinal{L}(struct vouch_evidence *e, integer i) =
    Server(e, i)->log_exhausted == VOUCH_YES ||
    Server(e, i)->condition == VOUCH_ABSENT || e->resume.suspended == VOUCH_YES;

  predicate Damaged{L}(struct vouch_noted *r) =
    r->condition != VOUCH_ABSENT && r->condition != VOUCH_PRESENT;

  // No member has seen more WAL of its former incarnations than it remembers.
  predicate KeepsFormer{L}(struct vouch_evidence *e, integer i) =
    \let own = &e->former[i].own; \let seen = &e->former[i].seen;
    e->witnesses.nodes[i].uninterrupted == VOUCH_YES ||
    Server(e, i)->incarnation[0] == 0 ||
    Admitted(e, i, &Server(e, i)->incarnation[0]) ||
    (own->lsn == 0 && !Damaged(own)) ||
    (!Damaged(&e->nodes[i].noted) &&
     NotAfter(seen->timeline, seen->lsn, own->timeline, own->lsn));
*/

/* --- rollbacks that no record shows --- */

/*@
  predicate Uninterrupted{L}(struct vouch_evidence *e, integer i) =
    e->nodes[i].online == VOUCH_YES &&
    e->witnesses.nodes[i].uninterrupted == VOUCH_YES;

  predicate CandidateHas{L}(struct vouch_evidence *e, integer epoch, integer lsn) =
    0 < epoch && 0 < lsn &&
    (epoch < Candidate(e)->epoch ||
     (epoch == Candidate(e)->epoch &&
      Reached(Candidate(e), Candidate(e)->epoch_timeline, lsn)));

  // The candidate has all that it acknowledged before its last interruption.
  predicate Recovered{L}(struct vouch_evidence *e, integer i) =
    \let w = &e->witnesses.nodes[i];
    (w->primary_epoch == 0 && w->primary_lsn == 0) ||
    CandidateHas(e, w->primary_epoch, w->primary_lsn);

  // The candidate has its WAL, or rule 550 compares it, or it is known as lost.
  predicate Accounted{L}(struct vouch_evidence *e, integer i) =
    \let n = &e->nodes[i];
    (Answers(&n->probe) && n->probe.log_exhausted == VOUCH_YES) ||
    (n->online == VOUCH_YES &&
     (e->witnesses.nodes[i].journal == VOUCH_NO ||
      e->witnesses.nodes[i].needs_rejoin == VOUCH_YES ||
      (ByStopRecord(n) && SaysStopped(n) &&
       n->stopped.timeline <= Candidate(e)->timeline &&
       CandidateHas(e, n->stopped.epoch, n->stopped.end_lsn))));

  predicate AllAccounted{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count ==> Accounted(e, i);

  predicate Publishes{L}(struct vouch_evidence *e, integer i) =
    e->nodes[i].online == VOUCH_YES &&
    (e->witnesses.nodes[i].journal != VOUCH_UNKNOWN ||
     e->witnesses.nodes[i].needs_rejoin == VOUCH_YES);

  predicate AllPublish{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count ==> Publishes(e, i);

  predicate Interrupted{L}(struct vouch_evidence *e, integer i) =
    e->witnesses.nodes[i].uninterrupted == VOUCH_NO ||
    (e->witnesses.nodes[i].uninterrupted != VOUCH_YES &&
     (e->nodes[i].online == VOUCH_NO ||
      (Server(e, i)->condition == VOUCH_ABSENT &&
       e->nodes[i].stopped.condition == VOUCH_ABSENT)));

  predicate AllInterrupted{L}(struct vouch_evidence *e) =
    \forall integer i; 0 <= i < e->node_count ==> Interrupted(e, i);

  predicate LastPromotion{L}(struct vouch_evidence *e, integer g) =
    0 <= g < e->grant_count && Happened(&e->grants[g]) &&
    \forall integer h; 0 <= h < e->grant_count && Happened(&e->grants[h]) ==>
      e->grants[h].epoch <= e->grants[g].epoch;

  predicate Excepted{L}(struct vouch_evidence *e) =
    AllInterrupted(e) || e->manager == VOUCH_MANAGER_NONE ||
    e->claim.kind == VOUCH_KIND_UNSTATED;

  // An online member's stop record may show WAL that the candidate lacks.
  predicate StoppedAhead{L}(struct vouch_evidence *e, integer i) =
    e->nodes[i].online != VOUCH_NO &&
    e->nodes[i].stopped.condition != VOUCH_ABSENT && !Accounted(e, i);

  predicate WalExcepted{L}(struct vouch_evidence *e) =
    e->manager == VOUCH_MANAGER_NONE || e->claim.kind == VOUCH_KIND_UNSTATED ||
    (AllInterrupted(e) &&
     \forall integer i; 0 <= i < e->node_count ==> !StoppedAhead(e, i));

  predicate NoBudget{L}(struct vouch_evidence *e) =
    \exists integer g; LastPromotion(e, g) && e->grants[g].contract.k == 0;

  predicate OthersOnline{L}(struct vouch_evidence *e, integer i) =
    \forall integer j; 0 <= j < e->node_count && j < e->witnesses.count &&
      j != i ==> e->nodes[j].online == VOUCH_YES;

  predicate DoubtfulVoid{L}(struct vouch_evidence *e, integer g, integer epoch) =
    e->grants[g].outcome == VOUCH_GRANT_VOID && epoch < e->grants[g].epoch &&
    !Uninterrupted(e, e->grants[g].holder) &&
    (e->nodes[e->grants[g].holder].online != VOUCH_NO ||
     !OthersOnline(e, e->grants[g].holder));

  predicate VoidsAreVerified{L}(struct vouch_evidence *e, integer epoch) =
    \forall integer g; 0 <= g < e->grant_count ==> !DoubtfulVoid(e, g, epoch);

  // It has kept running, or the last primary's node has.
  predicate Continues{L}(struct vouch_evidence *e, integer i) =
    \exists integer g; LastPromotion(e, g) &&
      (Uninterrupted(e, i) || Uninterrupted(e, e->grants[g].holder)) &&
      VoidsAreVerified(e, e->grants[g].epoch);

  predicate AcceptsLoss{L}(struct vouch_evidence *e) =
    e->claim.kind == VOUCH_KIND_ACCEPTED_LOSS ||
    e->claim.kind == VOUCH_KIND_RESTORE;
*/

/* --- the judgement --- */

/*@
  predicate WalVerified{L}(struct vouch_evidence *e, integer i) =
    (Uninterrupted(e, i) && Recovered(e, i)) || AllAccounted(e) || NoBudget(e) ||
    WalExcepted(e);

  predicate JournalVerified{L}(struct vouch_evidence *e, integer i) =
    Continues(e, i) || AllPublish(e) || NoBudget(e) || Excepted(e) ||
    AcceptsLoss(e);

  predicate JournalKept{L}(struct vouch_evidence *e, integer i) =
    e->witnesses.nodes[i].journal == VOUCH_YES && KeepsFormer(e, i) &&
    !(IsFinal(e, i) && ShowsRollback(&e->nodes[i]));

  predicate WalIntact{L}(struct vouch_evidence *e, integer i) =
    KeepsMark(e, i) && KeepsRecorded(&e->nodes[i]) && WalVerified(e, i);

  predicate JournalIntact{L}(struct vouch_evidence *e, integer i) =
    JournalKept(e, i) && JournalVerified(e, i);

  predicate SealIntact{L}(struct vouch_evidence *e) =
    e->seal.node >= VOUCH_NODES_MAX ||
    \let w = &e->witnesses.nodes[e->seal.node];
    \let r = &e->nodes[e->seal.node].noted;
    w->primary_epoch <= e->seal.epoch &&
    (w->uninterrupted == VOUCH_YES || r->condition == VOUCH_ABSENT ||
     (r->condition == VOUCH_PRESENT &&
      (r->timeline != e->seal.timeline || r->lsn <= e->tail.end_lsn ||
       !Equal(&r->incarnation[0], &e->seal.incarnation[0]))));
*/

#endif
