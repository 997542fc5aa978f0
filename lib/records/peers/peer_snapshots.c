/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/peer_snapshots.h"

#include "common/json.h"

/* Each text begins with its target. Returns NULL without memory. */
static struct json_object *texts_about(const char *target,
				       const struct json_object *texts)
{
	VOUCH_OWNED_JSON(kept) = json_object_new_array();

	VOUCH_EACH_ELEMENT (one, kept ? texts : NULL) {
		const char *text = json_object_get_string(one);

		if (vouch__starts_with(text, target) &&
		    text[strlen(target)] == ' ' &&
		    vouch__json_add_text(kept, text) != VOUCH_OK)
			return NULL;
	}
	return json_object_get(kept);
}

/* Only the primary's entries matter, and their times mean nothing to another
 * fencer. Returns NULL without a snapshot, or after an error. */
static struct json_object *excerpt_make(struct vouch_journal *journal)
{
	VOUCH_SNAPSHOT(own);
	VOUCH_SNAPSHOT(excerpt);

	if (vouch__records_snapshot(journal, &own, VOUCH_IGNORED) != VOUCH_OK)
		return NULL;
	excerpt = (struct vouch_snapshot){
		.epoch = own.epoch,
		.watchdog = own.watchdog,
		.agents = json_object_get(own.agents),
		.ids = texts_about(own.holder, own.ids),
		.before = texts_about(own.holder, own.before),
		.requests = texts_about(own.holder, own.requests),
	};
	VOUCH_COPY(excerpt.holder, own.holder);
	if (own.epoch == 0 || !excerpt.ids || !excerpt.before)
		return NULL;
	return vouch__snapshot_write(&excerpt);
}

void vouch__peer_snapshot_put(struct vouch_journal *journal,
			      struct json_object *attribute)
{
	struct json_object *excerpt = excerpt_make(journal);

	/* A missing snapshot permits nothing. */
	if (excerpt)
		(void)!vouch__json_put(attribute, VOUCH_SNAPSHOT_KEY, excerpt);
}

int vouch__peer_snapshot_is_outdated(struct vouch_journal *journal,
				     const char *attribute)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *published =
		vouch__json_find(attribute, VOUCH_SNAPSHOT_KEY, &json);
	VOUCH_OWNED_JSON(excerpt) = published ? excerpt_make(journal) : NULL;

	return !json_object_equal(published, excerpt);
}

void vouch__peer_snapshot_read(const char *attribute,
			       struct vouch_snapshot *snapshot)
{
	VOUCH_OWNED_JSON(json) = NULL;

	vouch__snapshot_parse(
		vouch__json_find(attribute, VOUCH_SNAPSHOT_KEY, &json),
		snapshot);
}
