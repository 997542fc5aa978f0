/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* The contracts of the static functions of site.c. */
#ifndef VOUCH_KERNEL_CONTRACTS_SITE_H
#define VOUCH_KERNEL_CONTRACTS_SITE_H

#include "kernel/proof/proof_site.h"

/* clang-format off */
#define SITE_RULE(s, predicate) \
	requires \valid_read(s) && SiteForm(s); \
	assigns \nothing; \
	ensures \result.holds != 0 ==> predicate(s)
/* clang-format on */

/*@
  assigns \nothing;
  ensures \result.holds == 0;
*/
static struct vouch_judgement fails(enum vouch_reason reason, uint8_t node);

/*@
  requires \valid_read(s);
  assigns \nothing;
  ensures \result.holds != 0 ==> SiteForm(s);
*/
static struct vouch_judgement site_form(const struct vouch_sites_facts *s,
					uint8_t self);

/*@ SITE_RULE(s, UpToDate); */
static struct vouch_judgement up_to_date(const struct vouch_sites_facts *s, uint8_t self);

/*@ SITE_RULE(s, Remembers); */
static struct vouch_judgement remembers(const struct vouch_sites_facts *s,
					uint8_t self);

/*@ SITE_RULE(s, HasAuthority); */
static struct vouch_judgement authority(const struct vouch_sites_facts *s,
	uint8_t self);

/*@ SITE_RULE(s, GivesNothing); */
static struct vouch_judgement follows(const struct vouch_sites_facts *s,
	uint8_t self);

/*@
  requires \valid_read(evidence);
  assigns \nothing;
  ensures \result.holds != 0 ==> HandsOver(evidence);
*/
static struct vouch_judgement hands_over(const struct vouch_evidence *evidence);

/*@ SITE_RULE(s, GivesWay); */
static struct vouch_judgement gives_way(const struct vouch_sites_facts *s,
	uint8_t self);

/*@ SITE_RULE(s, Offered); */
static struct vouch_judgement offered(const struct vouch_sites_facts *s,
	uint8_t self);

/*@ SITE_RULE(s, HasSealed); */
static struct vouch_judgement has_sealed(const struct vouch_sites_facts *s,
	uint8_t self);

/*@ SITE_QUESTION(s, SealPending); */
static int is_seal_pending(const struct vouch_sites_facts *s);

/*@ SITE_QUESTION(s, Stalled); */
static int is_stalled(const struct vouch_sites_facts *s);

/*@ SITE_RULE(s, Idle); */
static struct vouch_judgement idle(const struct vouch_sites_facts *s,
	uint8_t self);

/*@ SITE_RULE(s, Confirmed); */
static struct vouch_judgement confirmed(const struct vouch_sites_facts *s,
	uint8_t self);

/*@
  requires SiteForm(&evidence->site);
  RULES_OF(evidence, verdict);
  ensures \result != 0 ==> SiteClaim(evidence);
*/
static int claim_rules(const struct vouch_evidence *evidence,
		       struct vouch_verdict *verdict);

/*@
  assigns \nothing;
  ensures \result >= a && \result >= b && (\result == a || \result == b);
*/
static uint64_t higher(uint64_t a, uint64_t b);

#endif
