/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* Which of two sites comes later, and what a node has to do about it. */
#ifndef VOUCH_KERNEL_PROOF_PROOF_SITE_ORDER_H
#define VOUCH_KERNEL_PROOF_PROOF_SITE_ORDER_H

#include "kernel/facts/site.h"

/* The other site may have had promotions that nobody here has seen. Skipping
 * their numbers only keeps the history readable: no rule relies on it. */
enum { VOUCH_UNSEEN_EPOCHS = 1000 };
#define VOUCH_SITE_EPOCH_MAX 4611686018427387904

/*@
  // The confirmation that began branch a accepted the loss of branch b.
  predicate Names{L}(struct vouch_site_state *a, struct vouch_site_state *b) =
    a->branch.named == b->branch.id || a->branch.parent == b->branch.id;

  // The stored records of a site may predate branches, and name none.
  predicate Inherits{L}(struct vouch_site_state *a,
			struct vouch_site_state *b) =
    a->has_branch != VOUCH_YES ||
    (a->branch.id == 0 && a->branch.since >= b->branch.since);

  predicate OneBranch{L}(struct vouch_site_state *a,
			 struct vouch_site_state *b) =
    a->branch.id == b->branch.id || Inherits(a, b) || Inherits(b, a);

  predicate Ends{L}(struct vouch_site_state *a, struct vouch_site_state *b) =
    !OneBranch(a, b) && Names(a, b);

  // The site never had a primary, or the loss of its branch was accepted.
  predicate Claimless{L}(struct vouch_site_state *a) =
    a->role == VOUCH_SITE_FOLLOWS &&
    (a->cession == VOUCH_CESSION_JOINED ||
     a->cession == VOUCH_CESSION_REPLACED);

  // Site a held an epoch of the same branch after all epochs of site b, so it
  // has taken b's seal (rule 787).
  predicate Continues{L}(struct vouch_site_state *a,
			 struct vouch_site_state *b) =
    OneBranch(a, b) && (a->has_branch != VOUCH_YES || a->held >= b->held) &&
    (a->epoch > b->epoch ||
     (a->epoch == b->epoch && a->role == VOUCH_SITE_HOLDS &&
      b->role == VOUCH_SITE_FOLLOWS));

  // Each commit of site b is at site a, or an operator accepted its loss.
  predicate Supersedes{L}(struct vouch_site_state *a,
			  struct vouch_site_state *b) =
    Claimless(b) || (!Claimless(a) && (Ends(a, b) || Continues(a, b)));

  predicate SiteForm{L}(struct vouch_sites_facts *s) =
    s->condition == VOUCH_PRESENT && s->peer_count <= VOUCH_NODES_MAX &&
    s->own.epoch < VOUCH_SITE_EPOCH_MAX &&
    s->other.epoch < VOUCH_SITE_EPOCH_MAX &&
    s->sealer.epoch < VOUCH_SITE_EPOCH_MAX &&
    s->wal_epoch < VOUCH_SITE_EPOCH_MAX &&
    \forall integer p; 0 <= p < s->peer_count ==>
      s->peers[p].epoch <= s->other.epoch;

  predicate PeerWrites{L}(struct vouch_sites_facts *s) =
    \exists integer p; 0 <= p < s->peer_count &&
      s->peers[p].writable == VOUCH_YES &&
      s->peers[p].role == VOUCH_SITE_HOLDS;

  // As rule 700. Each grant has reached half of the members (rule 710). If
  // all are online, no node can return with a grant, and the other site's
  // primary has superseded whatever a reinstalled node has lost.
  predicate Remembers{L}(struct vouch_sites_facts *s) =
    s->witnesses.members != 0 &&
    (s->witnesses.uninterrupted == VOUCH_YES ||
     (s->own.role == VOUCH_SITE_HOLDS && s->writable == VOUCH_YES) ||
     (2 * s->witnesses.count > s->witnesses.members &&
      s->witnesses.announcers == 0) ||
     (s->witnesses.online == s->witnesses.members && PeerWrites(s)));

  // A stored confirmation may predate branches, and name nothing. It is
  // recognised by the primary that it made, while this site was off.
  predicate Replaced{L}(struct vouch_sites_facts *s) =
    s->other.role != VOUCH_SITE_UNKNOWN &&
    (Ends(&s->other, &s->own) ||
     (OneBranch(&s->other, &s->own) && s->sure != VOUCH_YES &&
      s->sure_nearby != VOUCH_YES && PeerWrites(s) &&
      !Supersedes(&s->own, &s->other)));

  // The WAL of a peer has an epoch that neither site has on record.
  predicate Stray{L}(struct vouch_sites_facts *s, integer p) =
    s->peers[p].wal_epoch > s->other.epoch &&
    s->peers[p].wal_epoch > s->own.epoch;

  predicate HasStray{L}(struct vouch_sites_facts *s) =
    \exists integer p; 0 <= p < s->peer_count && Stray(s, p);

  predicate Quiet{L}(struct vouch_sites_facts *s) =
    \forall integer p; 0 <= p < s->peer_count ==>
      s->peers[p].writable != VOUCH_YES && s->peers[p].confirming != VOUCH_YES;

  predicate HeardFreshly{L}(struct vouch_sites_facts *s) =
    \exists integer p; 0 <= p < s->peer_count &&
      s->peers[p].fresh == VOUCH_YES && s->peers[p].epoch == s->other.epoch;

  predicate Disputed{L}(struct vouch_sites_facts *s) =
    s->other.role != VOUCH_SITE_UNKNOWN &&
    ((!Supersedes(&s->own, &s->other) && !Ends(&s->other, &s->own) &&
      (s->own.role == VOUCH_SITE_HOLDS || !Supersedes(&s->other, &s->own))) ||
     (s->own.role == VOUCH_SITE_HOLDS && HasStray(s)));

  // Since this node came up, the other site has reported that it follows, and
  // has no commit that this site lacks without an operator's confirmation.
  predicate Followed{L}(struct vouch_sites_facts *s) =
    s->other.role == VOUCH_SITE_FOLLOWS && HeardFreshly(s) && Quiet(s) &&
    Supersedes(&s->own, &s->other) && !Disputed(s);
*/

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 <==> OneBranch(a, b);
*/
int vouch__site_is_one_branch(const struct vouch_site_state *a,
			      const struct vouch_site_state *b);

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 <==> Ends(a, b);
*/
int vouch__site_ends(const struct vouch_site_state *a,
		     const struct vouch_site_state *b);

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 <==> Supersedes(a, b);
*/
int vouch__site_supersedes(const struct vouch_site_state *a,
			   const struct vouch_site_state *b);

/*@
  requires \valid_read(s);
  assigns \nothing;
  ensures \result != 0 ==> SiteForm(s);
*/
int vouch__site_has_form(const struct vouch_sites_facts *s);

/* clang-format off */
#define SITE_QUESTION(s, predicate) \
	requires \valid_read(s) && s->peer_count <= VOUCH_NODES_MAX; \
	assigns \nothing; \
	ensures \result != 0 <==> predicate(s)
/* clang-format on */

/*@ SITE_QUESTION(s, Remembers); */
int vouch__site_remembers(const struct vouch_sites_facts *s);
/*@ SITE_QUESTION(s, Replaced); */
int vouch__site_is_replaced(const struct vouch_sites_facts *s);
/*@ SITE_QUESTION(s, Disputed); */
int vouch__site_is_disputed(const struct vouch_sites_facts *s);
/*@ SITE_QUESTION(s, Quiet); */
int vouch__site_is_quiet(const struct vouch_sites_facts *s);

/* What a node does first in each round, after it has stored s->other. */
enum vouch_site_step {
	VOUCH_SITE_STAY = 0,
	VOUCH_SITE_YIELD, /* claim that this site follows (rule 780) */
	/* Two primaries have met, and no confirmation chooses. This node stops
	 * being sure, and is demoted. No branch is given up. */
	VOUCH_SITE_PAUSE,
	VOUCH_SITE_TRUST, /* this node is sure from now on */
};

/*@
  requires \valid_read(s);
  assigns \nothing;
  ensures \result == VOUCH_SITE_YIELD ==>
    s->own.role == VOUCH_SITE_HOLDS && Replaced(s);
  ensures \result == VOUCH_SITE_PAUSE ==> PeerWrites(s) && Disputed(s);
  ensures \result == VOUCH_SITE_TRUST ==>
    (s->own.role == VOUCH_SITE_FOLLOWS && HeardFreshly(s) && Remembers(s)) ||
    (s->own.role == VOUCH_SITE_HOLDS && !Replaced(s) &&
     (s->sure_nearby == VOUCH_YES || Followed(s)));
*/
enum vouch_site_step vouch__site_step(const struct vouch_sites_facts *s);

/* The branch that a confirmation with this random id begins now. */
/*@
  requires \valid_read(s);
  assigns \nothing;
  ensures \result.id == id && \result.parent == s->own.branch.id;
  ensures \result.named_epoch >= s->other.epoch;
  ensures s->other.epoch > s->own.branch.named_epoch &&
    s->other.has_branch == VOUCH_YES ==> \result.named == s->other.branch.id;
*/
struct vouch_site_branch vouch__site_confirm(const struct vouch_sites_facts *s,
					     uint64_t id);

#endif
