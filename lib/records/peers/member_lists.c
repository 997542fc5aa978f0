/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/member_lists.h"

#include "common/crc32c.h"
#include "records/peers/testimony.h"

enum { ID_LENGTH = 8 };

VOUCH_TABLE(vouch__removal_shape, vouch_leaver,
	VOUCH_FIELD(vouch_leaver, node, "node", NAME),
);

VOUCH_TABLE(vouch__addition_shape, vouch_addition,
	VOUCH_FIELD(vouch_addition, is_due, "", PRESENT),
	VOUCH_OPTIONAL(vouch_addition, is_live, "live", MARK),
	VOUCH_OPTIONAL(vouch_addition, k, "k", NAME),
);

void vouch__list_add(char list[VOUCH_MEMBER_IDS_SIZE], const char *name)
{
	vouch__append(list, VOUCH_MEMBER_IDS_SIZE, " ", "%0*x", ID_LENGTH,
		      vouch__crc32c(0, name, strlen(name)));
}

struct vouch_member_set vouch__member_set(const struct vouch_config *config,
					  const char *list)
{
	const uint32_t size = (uint32_t)(strlen(list) + 1) / (ID_LENGTH + 1);
	struct vouch_member_set set = { 0 };

	for (uint32_t i = 0; i < config->member_count && set.count < size;
	     i++) {
		char id[VOUCH_MEMBER_IDS_SIZE] = "";

		vouch__list_add(id, config->members[i].name);
		if (!strstr(list, id))
			continue;
		set.members |= UINT64_C(1) << i;
		set.count++;
	}
	set.unlisted = size - set.count;
	return set;
}

int vouch__list_is_configured(const struct vouch_config *config,
			      const char *list)
{
	const struct vouch_member_set set = vouch__member_set(config, list);

	return list[0] == '\0' ||
	       (set.count == config->member_count && set.unlisted == 0);
}

/* A record of an earlier release lacks the lists of the same grant. */
static const struct vouch_cluster_grant *
listing_find(const struct vouch_cluster_grant *grants, uint32_t count,
	     const struct vouch_cluster_grant *last)
{
	VOUCH_EACH (grant, grants, last ? count : 0)
		if (grant->epoch == last->epoch &&
		    grant->amendment.number == last->amendment.number &&
		    strcmp(grant->holder, last->holder) == 0 &&
		    grant->lists.members[0] != '\0')
			return grant;
	return NULL;
}

enum vouch_error_code vouch__member_lists_read(
	struct vouch_context *context, const struct vouch_notes_told *published,
	struct vouch_deadline deadline, struct vouch_member_lists *lists,
	enum vouch_list_source *source, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_config *config = context->config;
	const struct vouch_cluster_grant *last, *listing;

	memset(lists, 0, sizeof(*lists));
	VOUCH_TRY(vouch__granted_read(context, deadline, granted, error));
	VOUCH_TRY(granted->cluster);
	VOUCH_TRY(vouch__testified_add(context, published, deadline, granted,
				       error));
	last = VOUCH_LAST_GRANT(granted, STANDING);
	listing = listing_find(granted->grants, granted->count, last);
	if (listing)
		*lists = listing->lists;
	if (listing && vouch__cluster_grant_happened(last) &&
	    !vouch__amendment_is_pending(last))
		lists->former[0] = '\0';
	if (source)
		*source = !listing ? VOUCH_LIST_CONFIGURED
			  : listing < &granted->grants[granted->from_cluster]
				  ? VOUCH_LIST_IN_CIB
				  : VOUCH_LIST_IN_JOURNAL;
	if (listing)
		return VOUCH_OK;
	VOUCH_EACH (member, config->members, config->member_count)
		vouch__list_add(lists->members, member->name);
	return VOUCH_OK;
}
