/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What the functions of decide.c promise each other; the prover holds them to it. */
#ifndef VOUCH_KERNEL_CONTRACTS_DECIDE_H
#define VOUCH_KERNEL_CONTRACTS_DECIDE_H

#include "kernel/contracts/cluster_rules.h"
#include "kernel/rules.h"

/* What the contracts below repeat; see proof_scratch.h for why these are macros. */
/* Every group of rules begins with this, ... */
#define BEGINS(s)                                                              \
	requires Memory(s);                                                    \
	requires Findings((s)->verdict);                                       \
	requires Form((s)->evidence);                                          \
	requires Complete((s)->evidence);                                      \
	requires Derived(s);                                                   \
	requires Branches(s);                                                  \
	requires Newest((s)->evidence, NewestOf(s))
/* ... leaves it so, ... */
#define KEEPS(s)                                                               \
	ensures Findings((s)->verdict);                                        \
	ensures Complete((s)->evidence);                                       \
	ensures Derived(s);                                                    \
	ensures Branches(s);                                                   \
	ensures Newest((s)->evidence, NewestOf(s))
/* ... writes at least this, ... */
#define JUDGED(s)                                                              \
	(s)->rule, (s)->unproven, (s)->found_before, (s)->failed,              \
		(s)->verdict->deciding_rule, (s)->verdict->finding_count,      \
		(s)->verdict->findings[0 .. VOUCH_FINDINGS_MAX - 1]
/* ... and where no rule has failed, this was proven. */
#define PASSED(s, ...) (s)->failed == 0 ==> __VA_ARGS__

/*
 * What the groups of rules hand on to each other: each says so for itself, and
 * word by word, so that nobody has to look through the writes of all of them.
 */
/*@
  // No rule of coverage was examined yet.
  predicate Unmarked{L}(struct vouch_scratch *s) =
    s->covered == 0 && s->sealed_log == 0 && s->same_holder == 0 &&
    s->coverage_best == 0;

  lemma one_is_newest{L}:
    \forall struct vouch_evidence *e, integer a, b; 0 <= a && 0 <= b &&
      Newest(e, a) && Newest(e, b) ==> a == b;

  lemma newest_is_a_number{L}:
    \forall struct vouch_evidence *e, integer a; Form(e) && Newest(e, a) ==>
      0 <= a < 18446744073709551615;

  lemma asked_for{L}:
    \forall struct vouch_evidence *e;
      Requested(e) && Authorised(e) && Adopted(e) && Classes(e) &&
      Agreement(e) ==> AskedFor(e);

  lemma one_view{L}:
    \forall struct vouch_evidence *e;
      ViewsSeen(e) && Steady(e) && Quorate(e) && FencingOn(e) &&
      PeersSeen(e) && CandidateMember(e) ==> OneView(e);

  lemma exclusion{L}:
    \forall struct vouch_evidence *e, integer since;
      Silence(e) && NoAttempt(e) && HoldersExcluded(e, since) &&
      OthersQuiet(e) ==> Exclusion(e, since);

  lemma lineage{L}:
    \forall struct vouch_evidence *e;
      OneSystem(e) && Histories(e) && GrantedFork(e) ==> Lineage(e);

  lemma coverage{L}:
    \forall struct vouch_evidence *e, integer since, newest;
      0 <= newest && Newest(e, newest) && Ordered(e, since) &&
      Covered(e, since) && OthersBehind(e) && GrantsSatisfied(e, since) &&
      NoneDisowned(e) &&
      UnseenCovered(e, newest, since) ==> Coverage(e, since);

  lemma permit{L}:
    \forall struct vouch_evidence *e, integer since;
      Complete(e) && AskedFor(e) && OneView(e) && Lineage(e) &&
      Enforced(e) && Visible(e) && Exclusion(e, since) &&
      Coverage(e, since) ==> Permit(e);

  lemma none_ahead{L}:
    \forall struct vouch_scratch *s; NoneAhead(s) && Known(s) ==>
      OthersBehind(s->evidence);
*/

/*@
  requires \valid(scratch) && \valid_read(evidence) && \valid(verdict);
  requires \separated(scratch, verdict, evidence);
  assigns scratch->evidence \from evidence;
  assigns scratch->verdict \from verdict;
  assigns scratch->candidate \from \nothing;
  assigns scratch->candidate_node, scratch->rule, scratch->unproven,
    scratch->found_before, scratch->failed, scratch->form_ok,
    scratch->newest, scratch->holders_known, scratch->holder_count,
    scratch->last_route, scratch->last_node, scratch->covered, scratch->sealed_log,
    scratch->same_holder, scratch->coverage_best;
  ensures scratch->evidence == evidence && scratch->verdict == verdict;
  ensures scratch->failed == 0;
  ensures Nothing(scratch);
*/
static void scratch_begin(struct vouch_scratch *scratch,
			  const struct vouch_evidence *evidence,
			  struct vouch_verdict *verdict);

/*@
  requires Memory(scratch) && Complete(scratch->evidence);
  requires Nothing(scratch);
  assigns scratch->candidate \from scratch->evidence;
  assigns scratch->candidate_node, scratch->newest,
    scratch->branches[0 .. VOUCH_NODES_MAX - 1];
  ensures Memory(scratch);
  ensures Complete(scratch->evidence);
  ensures Derived(scratch);
  ensures Branches(scratch);
  ensures Newest(scratch->evidence, NewestOf(scratch));
  ensures Nothing(scratch);
*/
static void scratch_derive(struct vouch_scratch *scratch);

/*@
  requires Memory(scratch);
  requires Findings(scratch->verdict);
  assigns scratch->rule, scratch->unproven, scratch->found_before;
  ensures Findings(scratch->verdict);
  ensures SameExclusions{Pre,Post}(scratch);
  ensures \old(Holding(scratch)) ==> Holding(scratch);
  ensures \old(Routes(scratch)) ==> Routes(scratch);
  ensures scratch->unproven == 0;
*/
static void begin(struct vouch_scratch *scratch, enum vouch_rule_id id);

/*@
  requires Memory(scratch);
  requires Findings(scratch->verdict);
  assigns scratch->failed, scratch->verdict->deciding_rule;
  ensures Findings(scratch->verdict);
  ensures SameExclusions{Pre,Post}(scratch);
  ensures \old(Holding(scratch)) ==> Holding(scratch);
  ensures \old(Nothing(scratch)) ==> Nothing(scratch);
  ensures \old(FirstHolder(scratch)) ==> FirstHolder(scratch);
  ensures \old(Routes(scratch)) ==> Routes(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, \old(scratch->unproven) == 0);
*/
static void require(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Nothing(scratch);
  assigns JUDGED(scratch);
  KEEPS(scratch);
  ensures Nothing(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, Requested(scratch->evidence));
  ensures PASSED(scratch, Authorised(scratch->evidence));
  ensures PASSED(scratch, Adopted(scratch->evidence));
  ensures PASSED(scratch, Classes(scratch->evidence));
  ensures PASSED(scratch, Agreement(scratch->evidence));
*/
static void form_rules(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Nothing(scratch);
  assigns JUDGED(scratch);
  KEEPS(scratch);
  ensures Nothing(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, ViewsSeen(scratch->evidence));
  ensures PASSED(scratch, Steady(scratch->evidence));
  ensures PASSED(scratch, Quorate(scratch->evidence));
  ensures PASSED(scratch, FencingOn(scratch->evidence));
  ensures PASSED(scratch, PeersSeen(scratch->evidence));
  ensures PASSED(scratch, CandidateMember(scratch->evidence));
*/
static void view_rules(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Nothing(scratch);
  assigns JUDGED(scratch);
  KEEPS(scratch);
  ensures Nothing(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, Silence(scratch->evidence));
  ensures PASSED(scratch, NoAttempt(scratch->evidence));
*/
static void silence_rules(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Nothing(scratch);
  assigns JUDGED(scratch),
    scratch->holders_known, scratch->holder_count,
    scratch->holders[0 .. VOUCH_GRANTS_MAX - 1],
    scratch->exclusions[0 .. VOUCH_GRANTS_MAX - 1];
  KEEPS(scratch);
  ensures Holding(scratch);
  ensures FirstHolder(scratch);
  ensures AllHeld(scratch);
  ensures Unmarked(scratch);
  ensures scratch->last_route == VOUCH_ROUTE_NONE;
  ensures PASSED(scratch, \old(scratch->failed) == 0);
*/
static void holder_rule(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Holding(scratch);
  requires AllHeld(scratch);
  requires FirstHolder(scratch);
  requires Unmarked(scratch);
  assigns scratch->rule, scratch->unproven, scratch->found_before,
    scratch->verdict->finding_count,
    scratch->verdict->findings[0 .. VOUCH_FINDINGS_MAX - 1],
    scratch->exclusions[0 .. VOUCH_GRANTS_MAX - 1];
  KEEPS(scratch);
  ensures Holding(scratch);
  ensures AllHeld(scratch);
  ensures FirstHolder(scratch);
  ensures Unmarked(scratch);
*/
static void exclusion_routes(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Holding(scratch);
  requires AllHeld(scratch);
  requires FirstHolder(scratch);
  requires Unmarked(scratch);
  requires scratch->last_route == VOUCH_ROUTE_NONE;
  assigns JUDGED(scratch),
    scratch->last_route, scratch->last_node;
  KEEPS(scratch);
  ensures FirstHolder(scratch);
  ensures Unmarked(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures Holders(scratch);
  ensures PASSED(scratch, HoldersExcluded(scratch->evidence, Since(scratch)));
*/
static void exclusion_rule(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Holders(scratch);
  requires FirstHolder(scratch);
  requires Unmarked(scratch);
  assigns JUDGED(scratch);
  KEEPS(scratch);
  ensures FirstHolder(scratch);
  ensures Unmarked(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, OthersQuiet(scratch->evidence));
*/
static void others_rule(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires FirstHolder(scratch);
  requires Routes(scratch);
  assigns JUDGED(scratch);
  KEEPS(scratch);
  ensures FirstHolder(scratch);
  ensures Routes(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, OneSystem(scratch->evidence));
  ensures PASSED(scratch, Histories(scratch->evidence));
  ensures PASSED(scratch, GrantedFork(scratch->evidence));
  ensures PASSED(scratch, Known(scratch));
  ensures PASSED(scratch, WalAgrees(scratch->evidence));
*/
static void lineage_rules(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires FirstHolder(scratch);
  requires Routes(scratch);
  assigns JUDGED(scratch), scratch->covered,
    scratch->sealed_log, scratch->same_holder, scratch->coverage_best;
  KEEPS(scratch);
  ensures FirstHolder(scratch);
  ensures Routes(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, Ordered(scratch->evidence, Since(scratch)));
  ensures PASSED(scratch, Covered(scratch->evidence, Since(scratch)));
*/
static void coverage_rules(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires FirstHolder(scratch);
  requires Routes(scratch);
  assigns JUDGED(scratch);
  KEEPS(scratch);
  ensures FirstHolder(scratch);
  ensures Routes(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, NoneAhead(scratch));
  ensures PASSED(scratch, GrantsSatisfied(scratch->evidence, Since(scratch)));
  ensures PASSED(scratch, NoneDisowned(scratch->evidence));
  ensures PASSED(scratch, UnseenCovered(scratch->evidence, NewestOf(scratch), Since(scratch)));
  ensures PASSED(scratch, Enforced(scratch->evidence));
  ensures PASSED(scratch, Visible(scratch->evidence));
*/
static void completeness_rules(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Nothing(scratch);
  assigns JUDGED(scratch);
  KEEPS(scratch);
  ensures Nothing(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, Requested(scratch->evidence));
  ensures PASSED(scratch, Authorised(scratch->evidence));
  ensures PASSED(scratch, Adopted(scratch->evidence));
  ensures PASSED(scratch, Classes(scratch->evidence));
  ensures PASSED(scratch, Agreement(scratch->evidence));
  ensures PASSED(scratch, ViewsSeen(scratch->evidence));
  ensures PASSED(scratch, Steady(scratch->evidence));
  ensures PASSED(scratch, Quorate(scratch->evidence));
  ensures PASSED(scratch, FencingOn(scratch->evidence));
  ensures PASSED(scratch, PeersSeen(scratch->evidence));
  ensures PASSED(scratch, CandidateMember(scratch->evidence));
  ensures PASSED(scratch, Silence(scratch->evidence));
  ensures PASSED(scratch, NoAttempt(scratch->evidence));
*/
static void asked_for(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Nothing(scratch);
  assigns JUDGED(scratch),
    scratch->holders_known, scratch->holder_count,
    scratch->holders[0 .. VOUCH_GRANTS_MAX - 1],
    scratch->exclusions[0 .. VOUCH_GRANTS_MAX - 1],
    scratch->last_route, scratch->last_node;
  KEEPS(scratch);
  ensures FirstHolder(scratch);
  ensures Routes(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, HoldersExcluded(scratch->evidence, Since(scratch)));
  ensures PASSED(scratch, OthersQuiet(scratch->evidence));
*/
static void excluded(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires FirstHolder(scratch);
  requires Routes(scratch);
  assigns JUDGED(scratch),
    scratch->covered, scratch->sealed_log, scratch->same_holder,
    scratch->coverage_best;
  ensures Findings(scratch->verdict);
  ensures Newest(scratch->evidence, NewestOf(scratch));
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures PASSED(scratch, OneSystem(scratch->evidence));
  ensures PASSED(scratch, Histories(scratch->evidence));
  ensures PASSED(scratch, GrantedFork(scratch->evidence));
  ensures PASSED(scratch, Ordered(scratch->evidence, Since(scratch)));
  ensures PASSED(scratch, Covered(scratch->evidence, Since(scratch)));
  ensures PASSED(scratch, OthersBehind(scratch->evidence));
  ensures PASSED(scratch, GrantsSatisfied(scratch->evidence, Since(scratch)));
  ensures PASSED(scratch, NoneDisowned(scratch->evidence));
  ensures PASSED(scratch, UnseenCovered(scratch->evidence, NewestOf(scratch), Since(scratch)));
  ensures PASSED(scratch, Enforced(scratch->evidence));
  ensures PASSED(scratch, Visible(scratch->evidence));
  ensures PASSED(scratch, WalAgrees(scratch->evidence));
*/
static void covered(struct vouch_scratch *scratch);

/*@
  requires Memory(scratch);
  requires Findings(scratch->verdict);
  requires Nothing(scratch);
  requires scratch->failed == 0;
  assigns *scratch, scratch->verdict->deciding_rule,
    scratch->verdict->finding_count,
    scratch->verdict->findings[0 .. VOUCH_FINDINGS_MAX - 1];
  ensures \result != 0 ==> Permit(\old(scratch->evidence));
  ensures scratch->evidence == \old(scratch->evidence);
  ensures \result != 0 ==> scratch->newest < VOUCH_GRANTS_MAX;
  ensures \result != 0 ==> WalAgrees(\old(scratch->evidence));
*/
static int all_hold(struct vouch_scratch *scratch);

/*@
  requires \valid(verdict);
  assigns verdict->permitted, verdict->epoch, verdict->deciding_rule,
    verdict->finding_count;
  ensures verdict->finding_count == 0;
*/
static void verdict_begin(struct vouch_verdict *verdict);

/*@
  requires Memory(scratch);
  requires Findings(scratch->verdict);
  requires Nothing(scratch);
  assigns scratch->candidate \from scratch->evidence;
  assigns JUDGED(scratch), scratch->form_ok, scratch->candidate_node,
    scratch->newest, scratch->branches[0 .. VOUCH_NODES_MAX - 1];
  ensures Memory(scratch);
  ensures Findings(scratch->verdict);
  ensures Nothing(scratch);
  ensures \result != 0 ==> Complete(scratch->evidence);
  ensures \result != 0 ==> Derived(scratch);
  ensures \result != 0 ==> Branches(scratch);
  ensures \result != 0 ==> Newest(scratch->evidence, NewestOf(scratch));
*/
static int form_holds(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Holding(scratch);
  requires AllHeld(scratch);
  requires FirstHolder(scratch);
  requires Unmarked(scratch);
  assigns JUDGED(scratch);
  KEEPS(scratch);
  ensures Holders(scratch);
  ensures FirstHolder(scratch);
  ensures Unmarked(scratch);
  ensures PASSED(scratch, \old(scratch->failed) == 0);
  ensures \result != 0 ==> OtherHoldersExcluded(scratch->evidence);
*/
static int other_holders_rule(struct vouch_scratch *scratch);

/*@
  BEGINS(scratch);
  requires Nothing(scratch);
  assigns JUDGED(scratch),
    scratch->holders_known, scratch->holder_count,
    scratch->holders[0 .. VOUCH_GRANTS_MAX - 1],
    scratch->exclusions[0 .. VOUCH_GRANTS_MAX - 1];
  ensures \result != 0 ==> \old(scratch->failed) == 0;
  ensures \result != 0 ==> OtherHoldersExcluded(scratch->evidence);
  ensures \result != 0 ==> OthersQuiet(scratch->evidence);
*/
static int others_are_excluded(struct vouch_scratch *scratch);

#endif /* VOUCH_KERNEL_CONTRACTS_DECIDE_H */
