/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * A live change amends the primary's grant. The contract of the newest
 * amendment covers every commit that was acknowledged so far (P6-S1).
 */
#ifndef VOUCH_RECORDS_AUTHORITY_AMENDMENT_H
#define VOUCH_RECORDS_AUTHORITY_AMENDMENT_H

#include "cluster/cluster.h"

/* Reads the contract that every candidate must satisfy. */
void vouch__grant_terms(const struct vouch_cluster_grant *grant,
			struct vouch_terms *terms);
/* Reads the contract that the next promotion continues. The two differ only
 * while a change is pending. */
void vouch__grant_next_terms(const struct vouch_cluster_grant *grant,
			     struct vouch_terms *terms);

/* Adds the other members that the list `revoked` of an amendment names. */
void vouch__revoked_add(const struct vouch_config *config, const char *revoked,
			struct vouch_terms *terms);

/* Gives the grant the transitional contract of a change. */
void vouch__amendment_begin(struct vouch_cluster_grant *grant,
			    const struct vouch_terms *wanted);
/* Gives the pending grant the new contract alone. */
void vouch__amendment_settle(struct vouch_cluster_grant *grant,
			     const struct vouch_terms *wanted);

#endif
