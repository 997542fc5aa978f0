/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Each grant lists the members whose majority must store the next grant
 * (P6-S1). The parameter `members` cannot say that, because a power failure can
 * take its changes back. A list has the checksum of each name.
 *
 * A grant that changes the list also has the former list. Both lists apply
 * until that grant's promotion or amendment is complete.
 */
#ifndef VOUCH_RECORDS_PEERS_MEMBER_LISTS_H
#define VOUCH_RECORDS_PEERS_MEMBER_LISTS_H

#include "records/context.h"

/* The CIB names the node that `vouch member remove` is removing. */
#define VOUCH_NAMED_REMOVAL "removal"
struct vouch_leaver {
	char node[VOUCH_NAME_SIZE];
};
extern const struct vouch_shape vouch__removal_shape;

/* The CIB has a record for each node that `vouch member add` has invited, until
 * the node is in the contract. */
#define VOUCH_NAMED_ADDITION "addition-%s"
struct vouch_addition {
	int is_due;
	int is_live;		 /* the plan had no restart of the primary */
	char k[VOUCH_NAME_SIZE]; /* --k, or empty */
};
extern const struct vouch_shape vouch__addition_shape;

/* A list, compared with the members of this node's configuration. */
struct vouch_member_set {
	uint64_t members;  /* a bit for each, in the configuration's order */
	uint32_t count;	   /* of those bits */
	uint32_t unlisted; /* the configuration lacks so many nodes */
};
struct vouch_member_set vouch__member_set(const struct vouch_config *config,
					  const char *list);
/* Returns true if the list has exactly the members of the configuration, or if
 * it is empty. */
int vouch__list_is_configured(const struct vouch_config *config,
			      const char *list);
void vouch__list_add(char list[VOUCH_MEMBER_IDS_SIZE], const char *name);

/* Reads the lists that apply, from the newest grant that the CIB, the journal
 * or a member has. The members of the configuration replace the missing list of
 * an earlier release or of a site's grant. `published` and `source` may be
 * NULL. */
VOUCH_MUST_CHECK enum vouch_error_code vouch__member_lists_read(
	struct vouch_context *context, const struct vouch_notes_told *published,
	struct vouch_deadline deadline, struct vouch_member_lists *lists,
	enum vouch_list_source *source, struct vouch_error *error);

#endif
