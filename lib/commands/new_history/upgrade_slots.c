/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * Replication slots are created again in the new cluster, which cannot decode
 * the old WAL. So a logical slot loses the changes that its consumer has not
 * confirmed when the old version stops.
 *
 * Before PostgreSQL 17 a shutdown does not save a slot's confirmed position.
 * The upgrade's record has the position from just before the stop instead. From
 * 17 on pg_upgrade migrates the slots, and accepts no unconfirmed change.
 */
#include "commands/new_history/upgrading.h"
#include "engines/postgresql/unprivileged.h"

/* Consumers usually report their position every 10 seconds. */
enum { CATCH_UP_MS = 25000, MIGRATES_SINCE = 17 };

#define DISCARD "discard"
#define CATCH_UP                                                               \
	"Stop the applications that write, and let the consumer catch up"

static int is_logical(const struct vouch_item *slot)
{
	return vouch__starts_with(slot->value, "logical ");
}

static int is_lost(const struct vouch_item *slot)
{
	const char *last = strrchr(slot->value, ' ');

	return last && strcmp(last, " lost") == 0;
}

/* Returns false if the list has no entry for the slot. */
static int note_find(const char *list, const char *slot,
		     char note[VOUCH_NAME_SIZE])
{
	char key[2 * VOUCH_NAME_SIZE];
	const char *at =
		VOUCH_FITS(key, " %s=", slot) ? strstr(list, key) : NULL;

	note[0] = '\0';
	return at && sscanf(at + strlen(key), "%63s", note) == 1;
}

static enum vouch_error_code refuse(struct upgrading *it, const char *slot)
{
	const struct vouch_error why = *it->error;

	if (it->job.needs.from_major >= MIGRATES_SINCE)
		return vouch__error_set(
			it->error, VOUCH_E_STATE,
			"%.300s. " CATCH_UP
			", or run: SELECT pg_drop_replication_slot('%s')",
			why.text, slot);
	return vouch__error_set(it->error, VOUCH_E_STATE,
				"%.300s. " CATCH_UP
				". To lose those changes, add the option "
				"--discard=replication-slots",
				why.text);
}

static enum vouch_error_code consumer_await(struct upgrading *it,
					    const struct vouch_item *slot,
					    struct vouch_deadline patience,
					    char confirmed[VOUCH_NAME_SIZE])
{
	const int is_active = strcmp(slot->detail, "active") == 0;
	enum vouch_error_code code;

	/* A shutdown waits for a connected consumer, and saves its position. */
	if (is_active && it->job.needs.from_major >= MIGRATES_SINCE)
		return VOUCH_OK;
	while ((code = vouch__pg_slot_is_consumed(
			&it->job.from, slot->name, NULL, vouch__branch_soon(),
			confirmed, it->error)) == VOUCH_E_CONFLICT &&
	       is_active && vouch__wait(patience, VOUCH_SLOW_POLL_MS))
		continue;
	return code;
}

/* `note` has the result of the first survey, and receives the new one. */
static enum vouch_error_code logical_survey(struct upgrading *it,
					    const struct vouch_item *slot,
					    struct vouch_deadline patience,
					    int is_agreed,
					    char note[VOUCH_NAME_SIZE])
{
	const char *discard = it->new_history.call->discard;
	const int may_lose = it->job.needs.from_major < MIGRATES_SINCE;

	if (strcmp(note, DISCARD) == 0)
		return VOUCH_OK;
	if (may_lose && discard &&
	    strstr(discard, vouch__item_kind_name(VOUCH_ITEM_SLOT))) {
		impact_destroys(&it->impact, VOUCH_ITEM_SLOT, slot->name,
				"Replication slot %s is re-created. Changes "
				"that its consumer has not confirmed at "
				"shutdown are never sent.",
				slot->name);
	} else if (consumer_await(it, slot, patience, note) == VOUCH_OK) {
		if (!is_agreed)
			impact_warns(&it->impact,
				     "Replication slot %s is kept. If its "
				     "consumer has not confirmed every change "
				     "at shutdown, the upgrade is cancelled "
				     "and the old version restarts. To avoid "
				     "that, stop the applications that write.",
				     slot->name);
		return VOUCH_OK;
	} else if (is_agreed || !may_lose) {
		return refuse(it, slot->name);
	} else {
		impact_destroys(&it->impact, VOUCH_ITEM_SLOT, slot->name,
				"Unconfirmed changes are never sent after the "
				"upgrade: %s. " CATCH_UP " first.",
				it->error->text);
	}
	memcpy(note, DISCARD, sizeof(DISCARD));
	return VOUCH_OK;
}

enum vouch_error_code upgrade_slots_survey(struct upgrading *it, int is_agreed)
{
	const struct vouch_deadline patience = vouch__deadline_in(CATCH_UP_MS);
	char list[sizeof(it->job.needs.slots)] = "", note[VOUCH_NAME_SIZE];
	size_t used = 0;

	VOUCH_EACH_ITEM (slot, &it->impact.before, VOUCH_ITEM_SLOT) {
		if (!is_logical(slot) ||
		    (is_lost(slot) &&
		     it->job.needs.from_major < MIGRATES_SINCE))
			continue;
		if (is_lost(slot))
			return vouch__error_set(
				it->error, VOUCH_E_STATE,
				"pg_upgrade refuses the invalidated "
				"replication slot %s. Run: SELECT "
				"pg_drop_replication_slot('%s')",
				slot->name, slot->name);
		(void)note_find(it->job.needs.slots, slot->name, note);
		if (logical_survey(it, slot, patience, is_agreed, note) !=
		    VOUCH_OK)
			return it->error->code;
		if (note[0] != '\0')
			used += (size_t)snprintf(list + used,
						 sizeof(list) - used, " %s=%s",
						 slot->name, note);
		if (used >= sizeof(list))
			return vouch__error_set(
				it->error, VOUCH_E_STATE,
				"there are too many logical replication slots "
				"for an upgrade. Drop the unused slots");
	}
	memcpy(it->job.needs.slots, list, sizeof(list));
	memcpy(it->record.needs.slots, list, sizeof(list));
	return VOUCH_OK;
}

enum vouch_error_code upgrade_slots_check(struct upgrading *it,
					  const struct vouch_config *stopped,
					  const struct vouch_inventory *old)
{
	char note[VOUCH_NAME_SIZE], confirmed[VOUCH_NAME_SIZE];

	VOUCH_EACH_ITEM (slot, old, VOUCH_ITEM_SLOT) {
		const int is_noted =
			note_find(it->job.needs.slots, slot->name, note);

		if (!is_logical(slot) || is_lost(slot) ||
		    strcmp(note, DISCARD) == 0)
			continue;
		if (vouch__pg_slot_is_consumed(
			    stopped, slot->name, is_noted ? note : NULL,
			    it->job.deadline, confirmed, it->error) != VOUCH_OK)
			return refuse(it, slot->name);
		/* pg_upgrade also rejects WAL that has nothing for the
		 * consumer, such as that of ANALYZE. */
		if (it->job.needs.from_major >= MIGRATES_SINCE)
			VOUCH_TRY(vouch__pg_slot_finish(stopped, slot->name,
							it->job.deadline,
							it->error));
	}
	return VOUCH_OK;
}

void upgrade_slots_name(struct impact *impact)
{
	VOUCH_EACH_ITEM (slot, &impact->before, VOUCH_ITEM_SLOT)
		if (is_lost(slot))
			impact_changes(impact, VOUCH_ITEM_SLOT, slot->name,
				       "Replication slot %s is invalidated, "
				       "and is not re-created.",
				       slot->name);
		else if (!is_logical(slot))
			impact_warns(
				impact,
				"The physical replication slot %s is "
				"re-created. Its client cannot use the old WAL "
				"or base backup with the new version.",
				slot->name);
}

static void standby_slots_name(struct upgrading *it, const char *node,
			       const struct vouch_inventory *slots)
{
	char name[3 * VOUCH_NAME_SIZE];

	VOUCH_EACH (item, slots->items, slots->count) {
		const char *slot = item->name;

		/* Both names have at most 63 bytes. */
		VOUCH_PRINT(name, "%.63s/%.63s", node, slot);
		if (strcmp(item->value, "t") == 0)
			impact_destroys(&it->impact, VOUCH_ITEM_SLOT, name,
					"The logical replication slot %s on "
					"the standby %s is lost.",
					slot, node);
		else
			impact_changes(&it->impact, VOUCH_ITEM_SLOT, name,
				       "The physical replication slot %s on "
				       "the standby %s is not re-created.",
				       slot, node);
	}
}

/* A base backup has no slots. A standby synchronizes failover slots again. */
enum vouch_error_code upgrade_standby_slots_name(struct upgrading *it)
{
	static const char sql[] =
		"SELECT slot_name, slot_type = 'logical'"
		" FROM pg_replication_slots s WHERE NOT temporary"
		" AND slot_name !~ '^vouch([0-9]*_|turn$)'"
		" AND to_jsonb(s) ->> 'synced' IS DISTINCT FROM 'true'";
	const struct vouch_config *config = &it->job.from;

	VOUCH_EACH (member, config->members, config->member_count) {
		VOUCH_INVENTORY(slots);

		if (strcmp(member->name, config->node) == 0)
			continue;
		VOUCH_TRY(vouch__inventory_query(
			config, member, config->database, VOUCH_ITEM_SLOT, sql,
			vouch__branch_soon(), &slots, it->error));
		if (slots.is_out_of_memory)
			return VOUCH_NO_MEMORY(it->error);
		standby_slots_name(it, member->name, &slots);
	}
	return VOUCH_OK;
}
