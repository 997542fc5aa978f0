/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "kernel/contracts/site_order.h"

static int inherits(const struct vouch_site_state *a,
		    const struct vouch_site_state *b)
{
	return a->has_branch != VOUCH_YES ||
	       (a->branch.id == 0 && a->branch.since >= b->branch.since);
}

int vouch__site_is_one_branch(const struct vouch_site_state *a,
			      const struct vouch_site_state *b)
{
	return a->branch.id == b->branch.id || inherits(a, b) || inherits(b, a);
}

int vouch__site_ends(const struct vouch_site_state *a,
		     const struct vouch_site_state *b)
{
	return !vouch__site_is_one_branch(a, b) &&
	       (a->branch.named == b->branch.id ||
		a->branch.parent == b->branch.id);
}

static int is_claimless(const struct vouch_site_state *a)
{
	return a->role == VOUCH_SITE_FOLLOWS &&
	       (a->cession == VOUCH_CESSION_JOINED ||
		a->cession == VOUCH_CESSION_REPLACED);
}

static int continues(const struct vouch_site_state *a,
		     const struct vouch_site_state *b)
{
	return vouch__site_is_one_branch(a, b) &&
	       (a->has_branch != VOUCH_YES || a->held >= b->held) &&
	       (a->epoch > b->epoch ||
		(a->epoch == b->epoch && a->role == VOUCH_SITE_HOLDS &&
		 b->role == VOUCH_SITE_FOLLOWS));
}

int vouch__site_supersedes(const struct vouch_site_state *a,
			   const struct vouch_site_state *b)
{
	return is_claimless(b) || (!is_claimless(a) &&
				   (vouch__site_ends(a, b) || continues(a, b)));
}

int vouch__site_has_form(const struct vouch_sites_facts *s)
{
	if (s->condition != VOUCH_PRESENT || s->peer_count > VOUCH_NODES_MAX)
		return 0;
	/*@
	  loop invariant 0 <= i <= s->peer_count;
	  loop invariant \forall integer p; 0 <= p < i ==>
	    s->peers[p].epoch <= s->other.epoch;
	  loop assigns i;
	  loop variant s->peer_count - i;
	*/
	for (uint32_t i = 0; i < s->peer_count; i++)
		if (s->peers[i].epoch > s->other.epoch)
			return 0;
	return s->own.epoch < VOUCH_SITE_EPOCH_MAX &&
	       s->other.epoch < VOUCH_SITE_EPOCH_MAX &&
	       s->sealer.epoch < VOUCH_SITE_EPOCH_MAX &&
	       s->wal_epoch < VOUCH_SITE_EPOCH_MAX;
}

static int peer_writes(const struct vouch_sites_facts *s)
{
	/*@
	  loop invariant 0 <= i <= s->peer_count;
	  loop invariant \forall integer p; 0 <= p < i ==>
	    s->peers[p].writable != VOUCH_YES ||
	    s->peers[p].role != VOUCH_SITE_HOLDS;
	  loop assigns i;
	  loop variant s->peer_count - i;
	*/
	for (uint32_t i = 0; i < s->peer_count; i++)
		if (s->peers[i].writable == VOUCH_YES &&
		    s->peers[i].role == VOUCH_SITE_HOLDS)
			return 1;
	return 0;
}

static int has_stray(const struct vouch_sites_facts *s)
{
	/*@
	  loop invariant 0 <= i <= s->peer_count;
	  loop invariant \forall integer p; 0 <= p < i ==> !Stray(s, p);
	  loop assigns i;
	  loop variant s->peer_count - i;
	*/
	for (uint32_t i = 0; i < s->peer_count; i++)
		if (s->peers[i].wal_epoch > s->other.epoch &&
		    s->peers[i].wal_epoch > s->own.epoch) {
			/*@ assert Stray(s, i); */
			return 1;
		}
	return 0;
}

static int is_heard_freshly(const struct vouch_sites_facts *s)
{
	/*@
	  loop invariant 0 <= i <= s->peer_count;
	  loop invariant \forall integer p; 0 <= p < i ==>
	    s->peers[p].fresh != VOUCH_YES ||
	    s->peers[p].epoch != s->other.epoch;
	  loop assigns i;
	  loop variant s->peer_count - i;
	*/
	for (uint32_t i = 0; i < s->peer_count; i++)
		if (s->peers[i].fresh == VOUCH_YES &&
		    s->peers[i].epoch == s->other.epoch)
			return 1;
	return 0;
}

int vouch__site_is_quiet(const struct vouch_sites_facts *s)
{
	/*@
	  loop invariant 0 <= i <= s->peer_count;
	  loop invariant \forall integer p; 0 <= p < i ==>
	    s->peers[p].writable != VOUCH_YES &&
	    s->peers[p].confirming != VOUCH_YES;
	  loop assigns i;
	  loop variant s->peer_count - i;
	*/
	for (uint32_t i = 0; i < s->peer_count; i++)
		if (s->peers[i].writable == VOUCH_YES ||
		    s->peers[i].confirming == VOUCH_YES)
			return 0;
	return 1;
}

int vouch__site_remembers(const struct vouch_sites_facts *s)
{
	const struct vouch_site_witnesses *known = &s->witnesses;

	if (known->members == 0)
		return 0;
	return known->uninterrupted == VOUCH_YES ||
	       (s->own.role == VOUCH_SITE_HOLDS && s->writable == VOUCH_YES) ||
	       (2 * (uint64_t)known->count > known->members &&
		known->announcers == 0) ||
	       (known->online == known->members && peer_writes(s));
}

int vouch__site_is_replaced(const struct vouch_sites_facts *s)
{
	return s->other.role != VOUCH_SITE_UNKNOWN &&
	       (vouch__site_ends(&s->other, &s->own) ||
		(vouch__site_is_one_branch(&s->other, &s->own) &&
		 s->sure != VOUCH_YES && s->sure_nearby != VOUCH_YES &&
		 peer_writes(s) &&
		 !vouch__site_supersedes(&s->own, &s->other)));
}

int vouch__site_is_disputed(const struct vouch_sites_facts *s)
{
	const int holds = s->own.role == VOUCH_SITE_HOLDS;

	if (s->other.role == VOUCH_SITE_UNKNOWN)
		return 0;
	if (holds && has_stray(s))
		return 1;
	return !vouch__site_supersedes(&s->own, &s->other) &&
	       !vouch__site_ends(&s->other, &s->own) &&
	       (holds || !vouch__site_supersedes(&s->other, &s->own));
}

static int is_followed(const struct vouch_sites_facts *s)
{
	return s->other.role == VOUCH_SITE_FOLLOWS && is_heard_freshly(s) &&
	       vouch__site_is_quiet(s) &&
	       vouch__site_supersedes(&s->own, &s->other) &&
	       !vouch__site_is_disputed(s);
}

enum vouch_site_step vouch__site_step(const struct vouch_sites_facts *s)
{
	if (!vouch__site_has_form(s))
		return VOUCH_SITE_STAY;
	/* This node's records are out of date, so it relies on its neighbours.
	 */
	if (s->newer != VOUCH_NO_NODE)
		return s->own.role == VOUCH_SITE_HOLDS &&
				       s->sure_nearby == VOUCH_YES &&
				       !vouch__site_is_replaced(s)
			       ? VOUCH_SITE_TRUST
			       : VOUCH_SITE_STAY;
	if (s->own.role == VOUCH_SITE_FOLLOWS)
		return is_heard_freshly(s) && vouch__site_remembers(s)
			       ? VOUCH_SITE_TRUST
			       : VOUCH_SITE_STAY;
	if (s->own.role != VOUCH_SITE_HOLDS)
		return VOUCH_SITE_STAY;
	if (vouch__site_is_replaced(s))
		return vouch__site_remembers(s) ? VOUCH_SITE_YIELD
						: VOUCH_SITE_STAY;
	if (peer_writes(s) && vouch__site_is_disputed(s))
		return VOUCH_SITE_PAUSE;
	return s->sure_nearby == VOUCH_YES || is_followed(s) ? VOUCH_SITE_TRUST
							     : VOUCH_SITE_STAY;
}

/* The branch on record may know more of the other site than this node. After
 * an older CIB was pushed there, that site may correct its branch within one
 * epoch. */
struct vouch_site_branch vouch__site_confirm(const struct vouch_sites_facts *s,
					     uint64_t id)
{
	struct vouch_site_branch branch = { id, s->own.branch.id,
					    s->own.branch.named,
					    s->own.branch.named_epoch, 0 };

	if (s->other.epoch >= branch.named_epoch) {
		branch.named_epoch = s->other.epoch;
		if (s->other.has_branch == VOUCH_YES)
			branch.named = s->other.branch.id;
	}
	return branch;
}
