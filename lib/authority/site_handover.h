/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * How the authority leaves a site, and how it arrives (records/sites/sites.h).
 * Each is one claim in that site's cluster, which the kernel decides by rules
 * 760 to 799. A veto is VOUCH_E_STATE.
 */
#ifndef VOUCH_AUTHORITY_SITE_HANDOVER_H
#define VOUCH_AUTHORITY_SITE_HANDOVER_H

#include "kernel/facts/site.h"
#include "records/sites/site_state.h"
#include "records/sites/sites.h"

/* Records that a new site follows the site of that name. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_join(struct vouch_context *context, const char *other,
		 struct vouch_deadline deadline, struct vouch_error *error);

/* Claims again the grant by which this site follows. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_put_back(struct vouch_context *context,
		     const struct vouch_site_standing *standing,
		     const struct vouch_sites_facts *facts,
		     struct vouch_deadline deadline, struct vouch_error *error);

/* The unbroken seal of the last primary that this site had. VOUCH_E_NOT_FOUND:
 * there is none. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_seal_find(struct vouch_context *context,
		      const struct vouch_site_standing *standing,
		      struct vouch_deadline deadline,
		      struct vouch_cluster_seal *seal,
		      struct vouch_error *error);

/* Hands over with that seal. `request`: VOUCH_CEDED_BY_MOVE or _BY_FILE.
 * `facts` is NULL in the demotion, which reads this node's records. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_cede(struct vouch_context *context,
		 const struct vouch_sites_facts *facts, const char *request,
		 struct vouch_deadline deadline, struct vouch_error *error);

/* Would the kernel permit that, once the running primary has sealed? */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_cede_ask(struct vouch_context *context,
		     const struct vouch_sites_facts *facts,
		     struct vouch_deadline deadline, struct vouch_error *error);

/* Gives way to the site that has replaced this one. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_yield(struct vouch_context *context,
		  const struct vouch_sites_facts *facts,
		  struct vouch_deadline deadline, struct vouch_error *error);

/* What a site that takes over, or confirms a loss, knows of itself. */
struct vouch_site_arrival {
	const struct vouch_site_standing *standing;
	const struct vouch_sites_facts *facts;
	const struct vouch_local *local; /* this node's server */
	const char *prompt; /* of a loss; see struct vouch_takeover */
};

/* Takes over by the other site's seal. VOUCH_E_NOT_FOUND: a veto that may pass
 * by itself, as this node's WAL or the other site's answer arrives. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_take(struct vouch_context *context,
		 const struct vouch_site_arrival *arrival,
		 const struct vouch_site_notice *seal,
		 struct vouch_deadline deadline, struct vouch_error *error);

/* Begins the branch arrival->facts->confirmed. Unless `is_confirmed`, it only
 * asks whether that would be permitted. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_lose(struct vouch_context *context,
		 const struct vouch_site_arrival *arrival, int is_confirmed,
		 struct vouch_deadline deadline, struct vouch_error *error);

/* --- the next step of a move ---------------------------------------------- */

/* Which step of a move is due on this node. Pure. A step only asks: the kernel
 * decides each claim. */

struct vouch_site_move {
	int is_primary;	 /* this node is */
	int is_wished;	 /* an operator at either site asks for a move */
	int is_for_file; /* this site sealed with `vouch site seal` */
	int is_ready;	 /* the other site would take over from own.epoch */
	int has_offer;	 /* the other site's newest state comes with a seal */
};

enum vouch_site_move_step {
	VOUCH_MOVE_NOTHING = 0,
	VOUCH_MOVE_DEMOTE, /* the demotion then cedes */
	VOUCH_MOVE_CEDE,   /* no primary is left to do it */
	VOUCH_MOVE_OFFER,  /* publish this site's seal */
	VOUCH_MOVE_TAKE,
};

enum vouch_site_move_step
vouch__site_move_step(const struct vouch_sites_facts *facts,
		      const struct vouch_site_move *move);

/* Returns true if this site has sealed its WAL, and knows of no successor. */
int vouch__site_seal_is_open(const struct vouch_sites_facts *facts);
/* The same of the other site, as far as this site's records show. */
int vouch__site_seal_is_due(const struct vouch_sites_facts *facts);
/* Only such a node may offer the seal in the CIB, which can be an older one. */
int vouch__site_knows_last_primary(const struct vouch_sites_facts *facts);
/* Returns true if this node of a standby site becomes a verified member. */
int vouch__site_is_verified(const struct vouch_sites_facts *facts);

#endif
