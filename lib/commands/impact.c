/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file holds the entries of a plan, asks for the confirmation of those
 * that destroy data, and finds the differences that the plan did not name. */
#include "commands/impact.h"

#include "common/json.h"
#include "engines/engine_admin.h"

struct impact_entry {
	enum impact_effect effect;
	enum vouch_item_kind kind; /* a warning has none */
	char *name;		   /* NULL: all items of the kind */
	char *text;		   /* NULL: a step of the plan names it */
};

enum {
	INVENTORY_MS = 300000,
	RUNNING_INVENTORY_MS = 30000,
	START_MS = 10000,
	START_PAUSE_MS = 2000,
	NAMES_MAX = 20
};

static const char *const effects[] = { [IMPACT_WARNING] = "warning",
				       [IMPACT_CHANGES] = "changes",
				       [IMPACT_DESTROYS] = "destroys" };

void impact_free(struct impact *impact)
{
	for (size_t i = 0; i < impact->count; i++) {
		free(impact->entries[i].name);
		free(impact->entries[i].text);
	}
	free(impact->entries);
	vouch__inventory_free(&impact->before);
	memset(impact, 0, sizeof(*impact));
}

enum vouch_error_code impact_begin(struct impact *impact,
				   const struct vouch_config *config,
				   struct vouch_error *error)
{
	enum vouch_error_code code;

	impact_free(impact);
	code = vouch__admin_of(config)->inventory_take(
		config, vouch__deadline_in(INVENTORY_MS), &impact->before,
		error);
	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_UNREAD)
		impact_warns(impact,
			     "vouch could not read database %s, so this plan "
			     "may omit its unlogged tables, subscriptions and "
			     "functions: %s",
			     item->name, item->detail);
	return code;
}

enum vouch_error_code impact_verify(const struct vouch_call *call,
				    const struct impact *impact,
				    const struct vouch_config *config,
				    struct vouch_error *error)
{
	VOUCH_INVENTORY(after);
	const enum vouch_error_code code =
		vouch__admin_of(config)->inventory_take(
			config, vouch__deadline_in(INVENTORY_MS), &after,
			error);

	if (code == VOUCH_OK)
		return impact_compare(call, impact, &after, error);
	vouch__error_prefix(
		error,
		"the command has finished, but could not check its result");
	return code;
}

/* Takes over entry.text. */
static void entry_add(struct impact *impact, struct impact_entry entry,
		      const char *name)
{
	struct impact_entry *entries = reallocarray(
		impact->entries, impact->count + 1, sizeof(*entries));

	entry.name = name ? strdup(name) : NULL;
	if (entries)
		impact->entries = entries;
	if (!entries || (name && !entry.name)) {
		impact->is_out_of_memory = 1;
		free(entry.name);
		free(entry.text);
		return;
	}
	entries[impact->count++] = entry;
}

static int has_sentence(const struct impact *impact,
			const struct impact_entry *entry, const char *name)
{
	VOUCH_EACH (other, impact->entries, impact->count)
		if (other->effect == entry->effect &&
		    other->kind == entry->kind && other->text &&
		    !strcmp(other->text, entry->text) &&
		    !strcmp(other->name ? other->name : "", name ? name : ""))
			return 1;
	return 0;
}

void impact_add(struct impact *impact, enum impact_effect effect,
		enum vouch_item_kind kind, const char *name, const char *format,
		...)
{
	struct impact_entry entry = { .effect = effect, .kind = kind };
	va_list values;

	va_start(values, format);
	if (vasprintf(&entry.text, format, values) < 0)
		impact->is_out_of_memory = 1;
	else if (has_sentence(impact, &entry, name))
		free(entry.text);
	else
		entry_add(impact, entry, name);
	va_end(values);
}

void impact_expects(struct impact *impact, enum vouch_item_kind kind,
		    const char *name)
{
	const struct impact_entry entry = { .effect = IMPACT_CHANGES,
					    .kind = kind };

	entry_add(impact, entry, name);
}

static int is_repeated(const struct impact *impact, size_t at)
{
	for (size_t i = 0; i < at; i++)
		if (impact->entries[i].text &&
		    impact->entries[i].effect == impact->entries[at].effect &&
		    !strcmp(impact->entries[i].text, impact->entries[at].text))
			return 1;
	return 0;
}

size_t impact_loss_count(const struct impact *impact)
{
	size_t count = 0;

	for (size_t i = 0; i < impact->count; i++)
		count += impact->entries[i].effect == IMPACT_DESTROYS;
	return count;
}

static void effect_show(const struct impact *impact, enum impact_effect effect,
			const char *heading, FILE *out)
{
	size_t shown = 0;

	for (size_t i = 0; i < impact->count; i++) {
		const struct impact_entry *entry = &impact->entries[i];

		if (entry->effect != effect || !entry->text ||
		    is_repeated(impact, i))
			continue;
		if (shown++ == 0)
			(void)fprintf(out, "%s\n", heading);
		vouch__text_show(out, "  - ", entry->text, "\n");
	}
	if (shown > 0)
		(void)fputc('\n', out);
}

static void destruction_show(const struct impact *impact, FILE *out)
{
	effect_show(impact, IMPACT_DESTROYS, "This destroys data:", out);
}

void impact_show(const struct impact *impact, FILE *out)
{
	effect_show(impact, IMPACT_CHANGES, "This changes:", out);
	effect_show(impact, IMPACT_WARNING, "Warning:", out);
	destruction_show(impact, out);
}

struct json_object *impact_json(const struct impact *impact)
{
	struct json_object *list = json_object_new_array();

	for (size_t i = 0; list && i < impact->count; i++) {
		const struct impact_entry *entry = &impact->entries[i];
		struct json_object *json =
			entry->text ? json_object_new_object() : NULL;

		if (!json)
			continue;
		field_text(json, "effect", effects[entry->effect]);
		field_text(json, "kind",
			   entry->effect == IMPACT_WARNING
				   ? NULL
				   : vouch__item_kind_name(entry->kind));
		field_text(json, "name", entry->name);
		field_text(json, "text", entry->text);
		(void)json_object_array_add(list, json);
	}
	return list;
}

static int destroys(const struct impact *impact, enum vouch_item_kind kind)
{
	VOUCH_EACH (entry, impact->entries, impact->count)
		if (entry->effect == IMPACT_DESTROYS && entry->kind == kind)
			return 1;
	return 0;
}

/* Writes the value that --discard needs. Returns false if it has that value. */
static int lacks_confirmation(const struct impact *impact, const char *given,
			      char *needed, size_t size)
{
	int lacks = 0;

	needed[0] = '\0';
	for (int kind = 0; kind < VOUCH_ITEM_KIND_COUNT; kind++) {
		const char *word = vouch__item_kind_name(kind);

		if (!destroys(impact, kind))
			continue;
		lacks |= !vouch__list_has(given, ",", word);
		vouch__append(needed, size, ",", "%s", word);
	}
	return lacks;
}

enum vouch_error_code impact_confirm(const struct impact *impact,
				     const struct vouch_call *call,
				     struct vouch_error *error)
{
	char needed[VOUCH_TEXT_SIZE];

	if (impact->is_out_of_memory)
		return VOUCH_NO_MEMORY(error);
	if (!lacks_confirmation(impact, call->discard, needed, sizeof(needed)))
		return VOUCH_OK;
	if (call->yes || !call->ask) {
		/* With --quiet the plan was not printed. */
		if ((!call->plan || !call->progress) && call->refused_plan)
			destruction_show(impact, call->refused_plan);
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"this command would destroy data%s. To confirm the "
			"loss, "
			"add the option --discard=%s",
			call->yes ? ", which --yes does not confirm" : "",
			needed);
	}
	return vouch__call_ask(
		call, "Type 'discard' to confirm this data loss: ", "discard",
		error);
}

struct comparison {
	const struct vouch_call *call;
	const struct impact *impact;
	const struct vouch_inventory *after;
	char first[2 * VOUCH_TEXT_SIZE];
	size_t count;
};

static int is_named(const struct impact *impact, const struct vouch_item *item)
{
	const enum vouch_item_kind kind = item->kind == VOUCH_ITEM_FILE_SETTING
						  ? VOUCH_ITEM_SETTING
						  : item->kind;

	VOUCH_EACH (entry, impact->entries, impact->count) {
		if (impact->is_promise && entry->text &&
		    kind != VOUCH_ITEM_SETTING)
			continue;
		if (entry->effect != IMPACT_WARNING &&
		    (entry->kind == kind || entry->kind == item->kind) &&
		    (!entry->name || strcmp(entry->name, item->name) == 0))
			return 1;
	}
	return 0;
}

static int is_from_file(const struct vouch_item *setting)
{
	return !setting || setting->detail[0] == '/';
}

static int is_in_unread_database(const struct vouch_inventory *inventory,
				 const struct vouch_item *item)
{
	if (item->kind != VOUCH_ITEM_EXTENSION &&
	    item->kind != VOUCH_ITEM_PUBLICATION &&
	    item->kind != VOUCH_ITEM_SUBSCRIPTION &&
	    item->kind != VOUCH_ITEM_UNLOGGED)
		return 0;
	VOUCH_EACH_ITEM (database, inventory, VOUCH_ITEM_UNREAD) {
		const size_t length = strlen(database->name);

		if (strncmp(item->name, database->name, length) == 0 &&
		    item->name[length] == '/')
			return 1;
	}
	return 0;
}

/*
 * Returns true if the item may have changed through no act of the command.
 * `old` or `now` is NULL where the item does not exist.
 */
static int is_excused(const struct comparison *it, enum vouch_item_kind kind,
		      const struct vouch_item *old,
		      const struct vouch_item *now)
{
	if (!now && is_in_unread_database(it->after, old))
		return 1;
	switch (kind) {
	case VOUCH_ITEM_SETTING:
		/* A start applies the administrator's own pending edits. The
		 * contents of the files are compared as file settings. */
		return is_from_file(old) && is_from_file(now);
	case VOUCH_ITEM_FILE_SETTING:
		/* A promise covers some of the files; others add and override.
		 */
		return it->impact->is_promise &&
		       (!old || (now && strcmp(old->detail, now->detail) != 0));
	case VOUCH_ITEM_UNLOGGED:
		/* Clients fill, truncate and drop such tables at any time.
		 * Unlike TRUNCATE, a reset by recovery keeps the file node. A
		 * standby cannot know the contents. */
		return !old || !now || it->after->is_standby ||
		       strcmp(old->value, "has data") != 0 ||
		       strcmp(old->detail, now->detail) != 0;
	case VOUCH_ITEM_PREPARED:
	case VOUCH_ITEM_SYNC_CLIENT:
	case VOUCH_ITEM_ASYNC_WRITER:
	case VOUCH_ITEM_MANAGER:
		/* Transaction managers commit and clients reconnect at any
		 * time, and nobody misses the last two. */
		return 1;
	default:
		return !old;
	}
}

/* The value of a setting may contain a password. */
static int has_public_value(const struct vouch_item *item)
{
	static const char *const secret[] = { "conninfo", "command", "pass",
					      "." };

	if (item->kind != VOUCH_ITEM_SETTING &&
	    item->kind != VOUCH_ITEM_FILE_SETTING &&
	    item->kind != VOUCH_ITEM_ROLE_SETTING)
		return 1;
	for (size_t i = 0; i < VOUCH_COUNT(secret); i++)
		if (strstr(item->name, secret[i]))
			return 0;
	return 1;
}

static void difference_add(struct comparison *it, const struct vouch_item *old,
			   const struct vouch_item *now)
{
	const struct vouch_item *item = old ? old : now;
	const char *noun = vouch__item_kind_noun(item->kind);
	const char *none =
		item->kind == VOUCH_ITEM_SETTING ? "the default" : "not set";
	const int is_setting = item->kind == VOUCH_ITEM_SETTING ||
			       item->kind == VOUCH_ITEM_FILE_SETTING;
	char text[sizeof(it->first)];

	if (!now && !is_setting)
		VOUCH_PRINT(text,
			    "%s %.200s no longer "
			    "exists",
			    noun, item->name);
	else if (!has_public_value(item))
		VOUCH_PRINT(text, "%s %.200s has changed", noun, item->name);
	else
		VOUCH_PRINT(text,
			    "%s %.200s has changed from \"%.100s\" to "
			    "\"%.100s\"",
			    noun, item->name, old ? old->value : none,
			    now ? now->value : none);
	vouch__call_warn(it->call, "not in the plan: %s", text);
	if (it->count++ == 0)
		memcpy(it->first, text, sizeof(it->first));
}

static void pair_compare(struct comparison *it, const struct vouch_item *old,
			 const struct vouch_item *now)
{
	const struct vouch_item *item = old ? old : now;

	if (old && now && strcmp(old->value, now->value) == 0)
		return;
	if (!is_excused(it, item->kind, old, now) &&
	    !is_named(it->impact, item))
		difference_add(it, old, now);
}

static void kind_compare(struct comparison *it, enum vouch_item_kind kind)
{
	const struct vouch_inventory *before = &it->impact->before;

	VOUCH_EACH_ITEM (old, before, kind)
		pair_compare(it, old,
			     vouch__inventory_find(it->after, kind, old->name));
	VOUCH_EACH_ITEM (now, it->after, kind)
		if (!vouch__inventory_find(before, kind, now->name))
			pair_compare(it, NULL, now);
}

enum vouch_error_code impact_compare(const struct vouch_call *call,
				     const struct impact *impact,
				     const struct vouch_inventory *after,
				     struct vouch_error *error)
{
	struct comparison it = { .call = call,
				 .impact = impact,
				 .after = after };

	for (int kind = 0; kind < VOUCH_ITEM_KIND_COUNT; kind++)
		if (impact->before.is_listed[kind] && after->is_listed[kind])
			kind_compare(&it, kind);
	VOUCH_EACH_ITEM (database, after, VOUCH_ITEM_UNREAD)
		vouch__call_warn(call,
				 "warning: could not check database %s: %s",
				 database->name, database->detail);
	if (it.count == 0)
		return VOUCH_OK;
	return vouch__error_set(
		error, VOUCH_E_CONFLICT,
		"the command has finished, but found %zu difference%s that its "
		"plan did not list%s%s",
		it.count, it.count == 1 ? "" : "s",
		it.count == 1 ? ": " : ". First difference: ", it.first);
}

void impact_begin_running(struct impact *impact,
			  const struct vouch_config *config)
{
	struct vouch_error error = { 0 };

	impact_free(impact);
	if (vouch__admin_of(config)->inventory_take(
		    config, vouch__deadline_in(RUNNING_INVENTORY_MS),
		    &impact->before, &error) != VOUCH_OK) {
		vouch__inventory_free(&impact->before);
		impact_warns(impact,
			     "vouch could not list the settings and objects on "
			     "%s, so this plan may be incomplete: %s",
			     config->node, error.text);
	}
	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_UNREAD)
		impact_warns(impact,
			     "vouch could not read database %s, so this plan "
			     "may omit its objects: %s",
			     item->name, item->detail);
}

static void relation_name(struct impact *impact, const struct vouch_item *item)
{
	if (strcmp(item->detail, "column sequence") == 0)
		impact_changes(impact, item->kind, item->name,
			       "The sequences of unlogged tables return to "
			       "their start values.");
	else if (strcmp(item->detail, "sequence") == 0)
		impact_destroys(impact, item->kind, item->name,
				"The unlogged sequence %s %s, and returns to "
				"its start value. To keep its value, first run "
				"ALTER SEQUENCE ... SET LOGGED.",
				item->name,
				item->value[0] ? "is in use" : "may be in use");
	else
		impact_destroys(impact, item->kind, item->name,
				"The unlogged table %s %s, and will be empty "
				"on the new primary. To keep its rows, first "
				"run ALTER TABLE ... SET LOGGED.",
				item->name,
				item->value[0] ? "has data" : "may have data");
}

static void slot_name(struct impact *impact, const struct vouch_item *item,
		      const char *from, const char *to)
{
	if (strcmp(item->value, "logical") == 0)
		impact_destroys(impact, item->kind, item->name,
				"The logical replication slot %s does not move "
				"from %s to %s. Its consumer loses the changes "
				"that it has not read, and all changes until "
				"it has a new slot.",
				item->name, from, to);
	else
		impact_changes(impact, item->kind, item->name,
			       "The physical replication slot %s stays on %s, "
			       "and %s lacks it. Create the slot on the new "
			       "primary before its client connects.",
			       item->name, from, to);
}

/* What the local inventory shows of a takeover, without anything being lost. */
static void role_change_expect(struct impact *impact)
{
	/* A delayed standby has no delay while it is the primary. */
	impact_expects(impact, VOUCH_ITEM_SETTING, "recovery_min_apply_delay");
	/* Failover slots become copies, and stranded ones may be dropped. */
	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_SLOT)
		if (vouch__starts_with(item->value, "logical"))
			impact_expects(impact, item->kind, item->name);
}

void impact_warn_of_statistics(struct impact *impact,
			       const struct vouch_config *config,
			       const struct vouch_member *to)
{
	const struct vouch_member *server =
		to ? to : vouch__config_member(config, config->node);

	impact_warns(impact,
		     "PostgreSQL's cumulative statistics stay behind, so "
		     "autovacuum on the new primary does not know which tables "
		     "need work. Afterwards, run on %s: runuser -u %s -- "
		     "vacuumdb --all --analyze-only -p %u -h %s",
		     to ? to->name : "the new primary", config->system_user,
		     server->port, VOUCH_QUOTED(config->socket_dir));
}

int impact_name_takeover(struct impact *impact,
			 const struct vouch_config *config,
			 const struct vouch_member *from,
			 const struct vouch_member *to)
{
	const struct vouch_handover handover = {
		config, from, to, &impact->before,
		vouch__deadline_in(RUNNING_INVENTORY_MS)
	};
	VOUCH_INVENTORY(left);
	int loses = 0;

	vouch__admin_of(config)->left_behind_list(&handover, &left);
	VOUCH_EACH_ITEM (item, &left, VOUCH_ITEM_UNLOGGED)
		relation_name(impact, item);
	VOUCH_EACH_ITEM (item, &left, VOUCH_ITEM_DATABASE)
		impact_destroys(impact, VOUCH_ITEM_UNLOGGED, NULL,
				"Unlogged tables in database %s %s data, and "
				"will be empty on the new primary.",
				item->name,
				item->value[0] ? "have" : "may have");
	VOUCH_EACH_ITEM (item, &left, VOUCH_ITEM_SLOT)
		slot_name(impact, item, from->name,
			  to ? to->name : "the new primary");
	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_SYNC_CLIENT)
		impact_changes(impact, item->kind, item->name,
			       "The synchronous client %s is disconnected from "
			       "%s, and must connect to the new primary.",
			       item->name, from->name);
	if (!left.is_listed[VOUCH_ITEM_UNLOGGED])
		impact_warns(impact,
			     "vouch could not list all unlogged tables on %s. "
			     "Unlogged tables will be empty on the new "
			     "primary.",
			     from->name);
	if (!left.is_listed[VOUCH_ITEM_SLOT])
		impact_warns(impact,
			     "vouch could not list the replication slots on "
			     "%s. The new primary may lack those slots.",
			     from->name);
	impact->empties_unlogged =
		left.is_listed[VOUCH_ITEM_UNLOGGED] && !left.is_out_of_memory
			? VOUCH_NO
			: VOUCH_UNKNOWN;
	VOUCH_EACH (item, left.items, left.count)
		if (item->kind == VOUCH_ITEM_DATABASE ||
		    (item->kind == VOUCH_ITEM_UNLOGGED &&
		     strcmp(item->detail, "column sequence") != 0))
			impact->empties_unlogged = VOUCH_YES;
	impact_warn_of_statistics(impact, config, to);
	role_change_expect(impact);
	for (size_t i = 0; i < left.count; i++)
		loses |= strcmp(left.items[i].detail, "column sequence") != 0;
	impact->is_out_of_memory |= left.is_out_of_memory;
	return loses;
}

void impact_claim_show(const struct impact *impact,
		       struct vouch_loss_claim claim, FILE *out)
{
	char phrase[VOUCH_SENTENCE_SIZE];

	claim.facts.empties_unlogged = impact->empties_unlogged;
	vouch__loss_claim_phrase(&claim, phrase, sizeof(phrase));
	if (vouch__loss_exceptions(&claim) == 0)
		(void)fprintf(out, "There is %s.\n", phrase);
	else
		(void)fprintf(out,
			      "Every synchronously replicated commit is kept, "
			      "but %s.\n",
			      phrase);
}

void impact_warn_of_unlogged(struct impact *impact)
{
	VOUCH_OWNED_TEXT(names) = NULL;
	size_t size, count = 0;
	FILE *out = open_memstream(&names, &size);

	if (!out) {
		impact->is_out_of_memory = 1;
		return;
	}
	VOUCH_EACH_ITEM (item, &impact->before, VOUCH_ITEM_UNLOGGED)
		if (count++ < NAMES_MAX)
			(void)fprintf(out, "%s%s", count > 1 ? ", " : "",
				      item->name);
	if (count > NAMES_MAX)
		(void)fprintf(out, " and %zu more", count - NAMES_MAX);
	if (fclose(out) != 0)
		impact->is_out_of_memory = 1;
	else if (count > 0)
		impact_warns(
			impact,
			"The contents of these unlogged relations are not "
			"replicated, and are lost at a failover or switchover: "
			"%s. "
			"To replicate a table, run ALTER TABLE ... SET LOGGED. "
			"To keep the contents over a clean restart, vouch sets "
			"recovery_end_command, which also runs your own "
			"command.",
			names);
}

static void command_line_expect(struct impact *impact,
				const struct vouch_inventory *inventory)
{
	VOUCH_EACH_ITEM (item, inventory, VOUCH_ITEM_SETTING)
		if (item->detail[0] != '/')
			impact_expects(impact, item->kind, item->name);
}

enum vouch_error_code impact_verify_running(const struct vouch_call *call,
					    struct impact *impact,
					    const struct vouch_config *config,
					    struct vouch_error *error)
{
	const struct vouch_deadline patience = vouch__deadline_in(START_MS);
	VOUCH_INVENTORY(after);
	struct vouch_error why = { 0 };
	enum vouch_error_code code;

	if (impact->before.count == 0)
		return VOUCH_OK;
	do
		code = vouch__admin_of(config)->inventory_take(
			config, vouch__deadline_in(RUNNING_INVENTORY_MS),
			&after, &why);
	while (code != VOUCH_OK && vouch__wait(patience, START_PAUSE_MS));
	if (code == VOUCH_OK) {
		command_line_expect(impact, &impact->before);
		command_line_expect(impact, &after);
		return impact_compare(call, impact, &after, error);
	}
	vouch__call_warn(call,
			 "warning: could not compare settings and "
			 "objects with the plan: %s",
			 why.text);
	return VOUCH_OK;
}
