/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "authority/site_handover.h"

#include "kernel/proof/proof_site_order.h"

/* A site that has taken the seal and promoted no node may lose that record. */
int vouch__site_seal_is_open(const struct vouch_sites_facts *facts)
{
	const struct vouch_site_state *own = &facts->own,
				      *other = &facts->other;

	return own->cession == VOUCH_CESSION_SEALED &&
	       !vouch__site_ends(other, own) &&
	       (other->epoch <= own->epoch || vouch__site_ends(own, other));
}

int vouch__site_knows_last_primary(const struct vouch_sites_facts *facts)
{
	return facts->condition == VOUCH_PRESENT &&
	       facts->newer == VOUCH_NO_NODE && vouch__site_remembers(facts);
}

/* After a restart without a member, the first verified node would end the first
 * exception to the fault budget. A primary verifies the other nodes too. */
int vouch__site_is_verified(const struct vouch_sites_facts *facts)
{
	return vouch__site_knows_last_primary(facts) &&
	       vouch__site_sees_primary(facts);
}

int vouch__site_seal_is_due(const struct vouch_sites_facts *facts)
{
	const struct vouch_site_state *own = &facts->own,
				      *other = &facts->other;

	return own->role == VOUCH_SITE_FOLLOWS &&
	       other->role == VOUCH_SITE_FOLLOWS &&
	       vouch__site_supersedes(other, own) &&
	       (other->epoch > own->epoch || vouch__site_ends(other, own));
}

static int other_writes(const struct vouch_sites_facts *facts)
{
	for (uint32_t i = 0; i < facts->peer_count; i++)
		if (facts->peers[i].writable == VOUCH_YES)
			return 1;
	return 0;
}

enum vouch_site_move_step
vouch__site_move_step(const struct vouch_sites_facts *facts,
		      const struct vouch_site_move *move)
{
	if (facts->own.role == VOUCH_SITE_HOLDS) {
		if (!move->is_wished || !move->is_ready)
			return VOUCH_MOVE_NOTHING;
		if (move->is_primary)
			return VOUCH_MOVE_DEMOTE;
		return facts->writable == VOUCH_YES ? VOUCH_MOVE_NOTHING
						    : VOUCH_MOVE_CEDE;
	}
	if (move->has_offer && vouch__site_seal_is_due(facts))
		return VOUCH_MOVE_TAKE;
	return vouch__site_seal_is_open(facts) && !other_writes(facts) &&
			       (!move->is_for_file || move->is_wished)
		       ? VOUCH_MOVE_OFFER
		       : VOUCH_MOVE_NOTHING;
}
