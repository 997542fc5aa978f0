/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of site_order.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_SITE_ORDER_H
#define VOUCH_KERNEL_CONTRACTS_SITE_ORDER_H

#include "kernel/proof/proof_site_order.h"

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 <==> Inherits(a, b);
*/
static int inherits(const struct vouch_site_state *a,
		    const struct vouch_site_state *b);

/*@
  requires \valid_read(a);
  assigns \nothing;
  ensures \result != 0 <==> Claimless(a);
*/
static int is_claimless(const struct vouch_site_state *a);

/*@
  requires \valid_read(a) && \valid_read(b);
  assigns \nothing;
  ensures \result != 0 <==> Continues(a, b);
*/
static int continues(const struct vouch_site_state *a,
		     const struct vouch_site_state *b);

/*@ SITE_QUESTION(s, PeerWrites); */
static int peer_writes(const struct vouch_sites_facts *s);

/*@ SITE_QUESTION(s, HasStray); */
static int has_stray(const struct vouch_sites_facts *s);

/*@ SITE_QUESTION(s, HeardFreshly); */
static int is_heard_freshly(const struct vouch_sites_facts *s);

/*@ SITE_QUESTION(s, Followed); */
static int is_followed(const struct vouch_sites_facts *s);

#endif
