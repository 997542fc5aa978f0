/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/authority/amendment.h"

void vouch__grant_terms(const struct vouch_cluster_grant *grant,
			struct vouch_terms *terms)
{
	terms->method = grant->method;
	terms->k = grant->k;
	terms->member_count = grant->member_count;
	memcpy(terms->members, grant->members, sizeof(terms->members));
}

void vouch__grant_next_terms(const struct vouch_cluster_grant *grant,
			     struct vouch_terms *terms)
{
	vouch__grant_terms(grant, terms);
	if (!vouch__amendment_is_pending(grant))
		return;
	terms->k = grant->amendment.next_k;
	terms->member_count = (uint32_t)grant->amendment.next_count;
}

void vouch__revoked_add(const struct vouch_config *config, const char *revoked,
			struct vouch_terms *terms)
{
	VOUCH_EACH (member, config->members,
		    config->member_count - config->kept_count)
		if (vouch__list_has(revoked, " ", member->name) &&
		    strcmp(member->name, config->node) != 0 &&
		    !vouch__terms_has(terms, member->name))
			(void)vouch__terms_add(terms, member->name);
}

/* `next` has the first members of `terms`. */
static void terms_put(struct vouch_cluster_grant *grant,
		      const struct vouch_terms *terms,
		      const struct vouch_terms *next)
{
	grant->method = terms->method;
	grant->k = terms->k;
	grant->member_count = terms->member_count;
	memcpy(grant->members, terms->members, sizeof(terms->members));
	grant->amendment.next_k = next->k;
	grant->amendment.next_count = (int)next->member_count;
}

/* Rule 865 vetoes a contract that had no room for a member. */
static void widen(struct vouch_terms *wide, const struct vouch_terms *terms)
{
	if (terms->k < wide->k)
		wide->k = terms->k;
	for (uint32_t i = 0; i < terms->member_count; i++)
		if (!vouch__terms_has(wide, terms->members[i]))
			(void)vouch__terms_add(wide, terms->members[i]);
}

/* A successor cannot know whether a raise was settled, and rule 700 relies on
 * a settled k. So the next promotion gets the higher k. */
void vouch__amendment_begin(struct vouch_cluster_grant *grant,
			    const struct vouch_terms *wanted)
{
	struct vouch_terms before, next, transitional;

	vouch__grant_terms(grant, &before);
	vouch__grant_next_terms(grant, &next);
	if (wanted->k > next.k)
		next = *wanted;
	transitional = next;
	widen(&transitional, &before);
	widen(&transitional, wanted);
	terms_put(grant, &transitional, &next);
	grant->amendment.number += vouch__amendment_is_pending(grant) ? 2 : 1;
}

void vouch__amendment_settle(struct vouch_cluster_grant *grant,
			     const struct vouch_terms *wanted)
{
	terms_put(grant, wanted, wanted);
	grant->amendment.number++;
}
