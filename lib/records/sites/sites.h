/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Two clusters have one database, and one of them has the authority (P6-A1).
 *
 * The other one has ceded it: its newest grant names "site.NAME", which is no
 * member. So the kernel refuses each of its nodes. A site gets the authority by
 * a grant to one of its nodes that records how: with the other site's seal, or
 * by an operator's confirmation of a loss.
 */
#ifndef VOUCH_RECORDS_SITES_SITES_H
#define VOUCH_RECORDS_SITES_SITES_H

#include "records/sites/site_state.h"
#include "records/context.h"

/* This record is in the CIB, and each node has a copy. */
struct vouch_sites {
	char own[VOUCH_NAME_SIZE];
	char other[VOUCH_NAME_SIZE];	       /* "": it was removed */
	char members[VOUCH_SITE_MEMBERS_SIZE]; /* the other site's, as the
						  parameter */
	/* The removed site, until an operator confirms that it is dismantled.
	 */
	char removed[VOUCH_NAME_SIZE];
	/* Counts the changes, so that an older CIB cannot undo one. */
	uint64_t serial;
	uint64_t added; /* the serial at which the other site was added */
	struct vouch_site_branch branch;
};

/* Has this node such a copy, readable or not? */
int vouch__sites_are_known(const struct vouch_config *config);
/* For proofs: also returns true after a disk error (P6-F1). A caller without
 * access to the state directory has no journal either, and is vetoed for
 * that. */
int vouch__sites_may_be(const struct vouch_config *config);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__sites_read(const struct vouch_config *config, struct vouch_sites *sites,
		  struct vouch_error *error);
/* Was the other site removed, and could it still take over? `sites` may be
 * NULL. */
int vouch__site_is_watched(const struct vouch_config *config,
			   struct vouch_sites *sites);
/* ... and has this node not queried that site since it was down? */
int vouch__site_check_is_due(const struct vouch_config *config);
/* In the cluster, and on this node. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__sites_write(struct vouch_context *context,
		   const struct vouch_sites *sites, struct vouch_error *error);
/* Renews this node's copy, and gives the cluster the record back if it has lost
 * it. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__sites_share(struct vouch_context *context, struct vouch_error *error);
/* Copies the branch into the record, unless the record has a later one. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__sites_branch_keep(struct vouch_context *context,
			 const struct vouch_site_branch *branch,
			 struct vouch_error *error);
/* The configuration with the other site's members behind this site's. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__sites_both(const struct vouch_config *config,
		  const struct vouch_sites *sites, struct vouch_config *both,
		  struct vouch_error *error);

/* The grant by which a site cedes; `request` is one of VOUCH_CEDED_... */
void vouch__ceded_grant(const char *other, const char *request, uint64_t epoch,
			struct vouch_cluster_grant *grant);

/* By the journal and the cluster. After an error the role is unknown. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__site_standing(
	struct vouch_context *context, struct vouch_deadline deadline,
	struct vouch_site_standing *standing, struct vouch_error *error);

/* Like vouch__sites_share(), before a grant is claimed or restored. An older
 * CIB may have lost the grant that began this site's branch. A member that saw
 * a later grant without that branch would conclude that the other site has
 * replaced this one. Does nothing without a second site. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__sites_share_branch(struct vouch_context *context,
			  struct vouch_deadline deadline,
			  struct vouch_error *error);
/* Journals the grants that a member testifies to, if they are later than all
 * that this node and the CIB have. After an older CIB was pushed, that member
 * may be the only node that knows of a take-over (P6-A1). */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_grants_learn(struct vouch_context *context, const char *member,
			 struct vouch_deadline deadline,
			 struct vouch_error *error);

/* The kernel's facts with this site's state, and nothing else. */
void vouch__site_facts_begin(const struct vouch_site_standing *standing,
			     struct vouch_sites_facts *facts);
/* ... and with what this node has on record of the other site. They are
 * malformed if a record cannot be read. */
void vouch__site_facts_read(const struct vouch_config *config,
			    const struct vouch_site_standing *standing,
			    struct vouch_sites_facts *facts);
/* Stores facts->other durably, if it has changed. Hold the site's lock. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_heard_keep(const struct vouch_config *config,
		       const struct vouch_site_state *other,
		       struct vouch_error *error);

/*
 * A site that was off may have been replaced meanwhile. So a node is sure that
 * its site was not only for as long as Corosync runs there, and is not promoted
 * before (P6-A1).
 */
int vouch__site_is_sure(const struct vouch_config *config);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_make_sure(const struct vouch_config *config,
		      struct vouch_error *error);

/* Two primaries have met. Until it is sure again, this node has no score. */
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_pause(const struct vouch_config *config, struct vouch_error *error);

/* A request to cede at the primary's next demotion. The request expires. */
struct vouch_site_leaving {
	char request[VOUCH_NAME_SIZE];
};
int vouch__site_is_leaving(const struct vouch_config *config,
			   struct vouch_site_leaving *leaving);
VOUCH_MUST_CHECK enum vouch_error_code
vouch__site_leaving_write(const struct vouch_config *config,
			  const struct vouch_site_leaving *leaving,
			  struct vouch_error *error);

/* Is Pacemaker to be kept from asking this node? Without a second site: no. */
int vouch__site_bars(struct vouch_context *context,
		     struct vouch_deadline deadline);

#endif
