/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Compares this node's collation versions with the last primary's. If they
 * differ, searches in the replicated indexes can miss rows (P6-S3).
 *
 * Both are normally on record, so that no query is needed while clients wait.
 * vouch queries only if the records differ: the other machine may have been
 * upgraded since, and perhaps no index depends on the collation.
 */
#include "evidence/collection.h"
#include "common/os/processes.h"
#include "records/authority/cluster_records.h"
#include "records/peers/observations.h"
#include "storage/state_file.h"

enum { ASK_MS = 1000, USERS_MS = 5000 };

void vouch__collection_last(struct vouch_collection *collection,
			    const struct vouch_cluster_grant *grants,
			    uint32_t count)
{
	const struct vouch_cluster_grant *last =
		vouch__granted_last(grants, count, VOUCH_GRANTED_HAPPENED);

	if (!last || last->epoch <= collection->last.epoch)
		return;
	collection->last.epoch = last->epoch;
	collection->last.run = last->run;
	VOUCH_COPY(collection->last.holder, last->holder);
}

static int ask(struct vouch_collection *collection, const char *node,
	       struct vouch_text_order *order)
{
	const struct vouch_config *config = collection->config;
	const struct vouch_member *member = vouch__config_member(config, node);

	return member &&
	       collection->context->engine->text_order_observe(
		       config, member,
		       vouch__deadline_within(collection->deadline, ASK_MS),
		       order, VOUCH_IGNORED) == VOUCH_OK;
}

/* A damaged file may have had any version. These differ from every real one. */
static int damage_assume(const struct vouch_config *config, const char *node,
			 struct vouch_text_order *order)
{
	if (!vouch__config_member(config, node) ||
	    vouch__state_is_there(config, VOUCH_FILE_TEXT_ORDER) !=
		    VOUCH_UNKNOWN)
		return 0;
	*order = (struct vouch_text_order){ .libc = "unknown",
					    .icu = "unknown" };
	return 1;
}

/* The recorded versions are valid only until the server restarts. */
static int own_find(struct vouch_collection *collection,
		    struct vouch_text_order *order)
{
	const char *self = collection->config->node;

	/* The version of ICU comes from the server's last open run. */
	if (collection->awaits_hot_standby) {
		if (!vouch__text_order_noted(collection->config, self, order) &&
		    !damage_assume(collection->config, self, order))
			memset(order, 0, sizeof(*order));
		return VOUCH_FITS(order->libc, "%s", vouch__libc_version());
	}
	return (vouch__text_order_noted(collection->config, self, order) &&
		order->run == collection->run) ||
	       ask(collection, self, order);
}

static int answers(const struct vouch_evidence *evidence, const char *name)
{
	VOUCH_EACH (node, evidence->nodes, evidence->node_count) {
		if (strcmp(node->name, name) == 0)
			return node->probe.condition == VOUCH_PRESENT;
	}
	return 0;
}

/* One that was primary for less than a minute was perhaps not noted. */
static int primary_find(struct vouch_collection *collection,
			struct vouch_text_order *order)
{
	const char *holder = collection->last.holder;

	return (vouch__text_order_noted(collection->config, holder, order) &&
		(collection->last.run == 0 ||
		 order->run == collection->last.run)) ||
	       (answers(collection->evidence, holder) &&
		ask(collection, holder, order)) ||
	       damage_assume(collection->config, holder, order);
}

static int is_other(const struct vouch_text_order *a,
		    const struct vouch_text_order *b)
{
	return vouch__text_order_differs(a->libc, b->libc) ||
	       vouch__text_order_differs(a->icu, b->icu);
}

/* Only what is known to do damage objects. */
static enum vouch_answer difference_check(struct vouch_collection *collection,
					  const struct vouch_text_order *own,
					  struct vouch_text_order *primary)
{
	const struct vouch_config *config = collection->config;
	struct vouch_databases users;
	struct vouch_error error = { 0 };
	char text[2 * VOUCH_TEXT_SIZE];

	if (answers(collection->evidence, collection->last.holder) &&
	    ask(collection, collection->last.holder, primary) &&
	    !is_other(own, primary))
		return VOUCH_YES;
	/* No query can show that no index is affected. */
	if (collection->awaits_hot_standby)
		return config->text_order_accepted == VOUCH_YES ? VOUCH_YES
								: VOUCH_NO;
	if (collection->context->engine->text_order_users(
		    config, own, primary,
		    vouch__deadline_within(collection->deadline, USERS_MS),
		    &users, &error) != VOUCH_OK &&
	    users.count == 0) {
		vouch__collection_say(collection, error.text);
		return VOUCH_UNKNOWN;
	}
	if (users.count == 0)
		return VOUCH_YES;
	VOUCH_PRINT(
		text,
		"collation version mismatch: %s has glibc %.20s and ICU %.20s, "
		"%s had %.20s and %.20s; indexes in %.63s are affected",
		config->node, own->libc[0] ? own->libc : "-",
		own->icu[0] ? own->icu : "-", collection->last.holder,
		primary->libc[0] ? primary->libc : "-",
		primary->icu[0] ? primary->icu : "-", users.names[0]);
	vouch__collection_say(collection, text);
	return config->text_order_accepted == VOUCH_YES ? VOUCH_YES : VOUCH_NO;
}

void vouch__collect_text_order(struct vouch_collection *collection)
{
	struct vouch_own_record *record = &collection->evidence->own;
	struct vouch_text_order own, primary;

	if (collection->last.holder[0] == '\0' ||
	    strcmp(collection->last.holder, collection->config->node) == 0 ||
	    !collection->context->engine->text_order_observe ||
	    !primary_find(collection, &primary) || !own_find(collection, &own))
		return;
	record->text_order =
		is_other(&own, &primary)
			? difference_check(collection, &own, &primary)
			: VOUCH_YES;
}
