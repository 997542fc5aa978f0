/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/peers/testimony.h"

#include "common/json.h"
#include "common/log_line.h"
#include "kernel/proof/proof_interruption.h"
#include "records/authority/fencing_snapshot.h"
#include "records/peers/peer_positions.h"
#include "storage/lock_file.h"
#include "storage/state_file.h"

/* This mark is a field of the first grant. Every release publishes its testimony
 * before a promotion if those grants differ, so no mark outlives a downgrade. */
#define STORES "stores"

/* --- this node's own ------------------------------------------------------ */

struct seen {
	uint64_t generation;
	/* The newest epoch at the last moment when this node knew every grant,
	 * and the life of its Pacemaker then. */
	uint64_t witnessed;
	char life[VOUCH_NAME_SIZE];
	struct vouch_seen_primary primary;
	/* Always 1. Without it, 0.4.0 would take an offline member for an older
	 * one, and this node for a witness (P6-S1). */
	int lists_releases;
	uint32_t current_count; /* the members last seen with a release after 0.4.0 */
	char current[VOUCH_NODES_MAX][VOUCH_NAME_SIZE];
	int has_noted, has_site_heard; /* see vouch__state_read() */
	int is_damaged; /* only a verified primary ends that (P6-S1) */
};

static VOUCH_TABLE(seen_shape, seen,
	VOUCH_FIELD(seen, generation, "generation", U64),
	VOUCH_OPTIONAL(seen, witnessed, "witnessed", U64),
	VOUCH_OPTIONAL(seen, life, "life", NAME),
	VOUCH_OPTIONAL(seen, primary.epoch, "primary_epoch", U64),
	VOUCH_OPTIONAL(seen, primary.lsn, "primary_lsn", WIDE),
	VOUCH_OPTIONAL(seen, lists_releases, "lists_releases", FLAG),
	VOUCH_COUNTED(seen, current, "current", NAMES, current_count,
		      .may = VOUCH_MAY_LACK),
	VOUCH_OPTIONAL(seen, has_noted, "noted", FLAG),
	VOUCH_OPTIONAL(seen, has_site_heard, "site-heard", FLAG),
);

/* A node with an unreadable file is no witness. */
static void seen_load(const struct vouch_config *config, struct seen *seen)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code = vouch__state_load(
		config, VOUCH_FILE_SEEN, &seen_shape, seen, &error);

	seen->lists_releases = 1;
	if (code == VOUCH_OK || code == VOUCH_E_NOT_FOUND)
		return;
	vouch__log(LOG_WARNING, "%s", error.text);
	seen->is_damaged = 1;
}

static void seen_store(struct vouch_context *context, const struct seen *seen)
{
	struct vouch_error error = { 0 };

	if (!seen->is_damaged &&
	    vouch__state_store(context->config, VOUCH_FILE_SEEN, &seen_shape,
			       seen, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

/* Void claims must not displace a grant that may have commits (P6-S1). The
 * newest one stays, because its number is used up. */
static void grants_choose(const struct vouch_cluster_grant *grants,
			  uint32_t count, struct vouch_testimony *testimony)
{
	uint32_t wanted = 0, left;

	while (wanted < count &&
	       !vouch__cluster_grant_happened(&grants[wanted++]))
		continue;
	left = wanted;
	for (uint32_t i = 0;
	     i < wanted && testimony->count < VOUCH_TESTIMONY_GRANTS; i++) {
		if (i > 0 && left > VOUCH_TESTIMONY_GRANTS &&
		    grants[i].outcome == VOUCH_GRANT_VOID)
			left--;
		else
			testimony->grants[testimony->count++] = grants[i];
	}
}

static enum vouch_error_code own_read(struct vouch_context *context,
				      struct vouch_testimony *testimony,
				      struct seen *seen,
				      struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	uint32_t count = VOUCH_GRANTS_MAX;

	memset(testimony, 0, sizeof(*testimony));
	VOUCH_TRY(
		vouch__records_grants(context->journal, grants, &count, error));
	grants_choose(grants, count, testimony);
	seen_load(context->config, seen);
	testimony->generation = seen->generation;
	testimony->primary = seen->primary;
	/* A journal that ends before that epoch was lost or replaced. */
	testimony->journal =
		seen->witnessed != 0 &&
				seen->witnessed <=
					vouch__granted_epoch(grants, count,
							     VOUCH_GRANTED_AT_ALL)
			? VOUCH_YES
			: VOUCH_NO;
	testimony->stores_announcements = 1;
	testimony->defaults_to_module = 1;
	testimony->stores_grants =
		vouch__lock_file_exists(context->config, VOUCH_FILE_GRANT_LOCK);
	vouch__announcement_load(context->config, &testimony->announcement);
	testimony->told = 1;
	return VOUCH_OK;
}

enum vouch_error_code vouch__testimony_own(struct vouch_context *context,
					   struct vouch_testimony *testimony,
					   struct vouch_error *error)
{
	struct seen seen;

	return own_read(context, testimony, &seen, error);
}

static void life_read(struct vouch_context *context,
		      struct vouch_deadline deadline, char life[VOUCH_NAME_SIZE])
{
	struct vouch_fencing_list *list = calloc(1, sizeof(*list));

	life[0] = '\0';
	if (list && context->cluster && context->cluster_ops->fencing_observe &&
	    context->cluster_ops->fencing_observe(context->cluster, deadline,
						  list,
						  VOUCH_IGNORED) == VOUCH_OK)
		memcpy(life, list->life, VOUCH_NAME_SIZE);
	free(list);
}

static int is_uninterrupted(const struct vouch_testimony *own,
			    const struct seen *seen, const char *life)
{
	return own->journal == VOUCH_YES && life[0] != '\0' &&
	       strcmp(seen->life, life) == 0;
}

enum vouch_error_code vouch__testimony_full(struct vouch_context *context,
					    struct vouch_deadline deadline,
					    struct vouch_testimony *testimony,
					    struct vouch_error *error)
{
	char life[VOUCH_NAME_SIZE] = "";
	struct seen seen;

	VOUCH_TRY(own_read(context, testimony, &seen, error));
	if (testimony->journal == VOUCH_YES)
		life_read(context, deadline, life);
	testimony->uninterrupted =
		is_uninterrupted(testimony, &seen, life) ? VOUCH_YES : VOUCH_NO;
	return VOUCH_OK;
}

int vouch__may_be_reverted(struct vouch_context *context,
			   struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_testimony, own);

	return context->cluster_ops &&
	       (vouch__testimony_full(context, deadline, own, VOUCH_IGNORED) !=
			VOUCH_OK ||
		own->uninterrupted != VOUCH_YES);
}

static int generation_read(struct vouch_context *context,
			   struct vouch_generation *generation)
{
	memset(generation, 0, sizeof(*generation));
	if (context->cluster && context->cluster_ops->generation_seen)
		context->cluster_ops->generation_seen(context->cluster,
						      generation);
	return generation->now != 0;
}

void vouch__testimony_of(const struct vouch_notes_told *told, const char *node,
		    struct vouch_testimony *testimony)
{
	memset(testimony, 0, sizeof(*testimony));
	for (uint32_t i = 0; i < told->count; i++) {
		if (strcmp(told->by[i].node, node) == 0)
			vouch__testimony_read(told->by[i].text, testimony);
	}
}

enum vouch_error_code vouch__testified_add(struct vouch_context *context,
					   const struct vouch_notes_told *told,
					   struct vouch_deadline deadline,
					   struct vouch_granted *granted,
					   struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_notes_told, queried);
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	const struct vouch_cluster_grant *own =
		VOUCH_LAST_GRANT(granted, AT_ALL);
	const uint64_t oldest = VOUCH_LAST_EPOCH(granted, STANDING);

	if (!own || !context->cluster || !context->cluster_ops->notes_observe)
		return VOUCH_OK;
	if (!told)
		VOUCH_TRY(context->cluster_ops->notes_observe(
			context->cluster, deadline, queried, error));
	VOUCH_EACH (member, context->config->members,
		    context->config->member_count) {
		const struct vouch_history *its = &testimony->grants[0].history;

		/* The CIB may also have lost the claim of a new history. */
		vouch__testimony_of(told ? told : queried, member->name, testimony);
		if (its->id != own->history.id &&
		    (own->history.id == 0 || its->abandoned[0] != own->history.id))
			continue;
		VOUCH_EACH (grant, testimony->grants, testimony->count)
			if (grant->epoch >= oldest)
				vouch__granted_add(granted, grant);
	}
	return VOUCH_OK;
}

uint64_t vouch__testified_epoch(struct vouch_context *context,
				struct vouch_deadline deadline,
				struct vouch_granted *granted)
{
	/* After an error, this node's own records count. */
	(void)!vouch__testified_add(context, NULL, deadline, granted, VOUCH_IGNORED);
	return VOUCH_LAST_EPOCH(granted, AT_ALL);
}

/* From 0.4.0 on, a testimony that is not empty has the mark "admits". Only the
 * first release publishes positions without a testimony. */
static int is_unsupported(const struct vouch_notes_told *told, const char *node)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct json_object *granted =
		vouch__json_find(vouch__published_by(told, node), "granted", &json);
	struct json_object *nodes = json_object_object_get(json, "nodes");

	if (!granted)
		return json_object_is_type(nodes, json_type_object) &&
		       json_object_object_length(nodes) > 0;
	return json_object_object_get_ex(granted, "grants", NULL) &&
	       !json_object_object_get_ex(granted, "admits", NULL);
}

enum vouch_error_code vouch__releases_check(const struct vouch_config *config,
					    const struct vouch_notes_told *told,
					    struct vouch_error *error)
{
	VOUCH_EACH (member, config->members, config->member_count)
		if (strcmp(member->name, config->node) != 0 &&
		    is_unsupported(told, member->name))
			return vouch__error_set(
				error, VOUCH_E_STATE,
				"%s runs a release of vouch before 0.4.0. "
				"Upgrade it to 0.4.0, or stop Pacemaker there",
				member->name);
	return VOUCH_OK;
}

int vouch__testimony_is_withheld(const struct vouch_notes_told *told,
				 const char *node)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	VOUCH_OWNED_JSON(json) = NULL;

	vouch__testimony_of(told, node, testimony);
	return !testimony->told &&
	       vouch__json_find(vouch__published_by(told, node), "granted", &json);
}

/* A standby watches for live changes only while its agent loads the module. */
const char *vouch__unamendable_member(const struct vouch_config *config,
				      const struct vouch_notes_told *told)
{
	struct vouch_testimony testimony;

	if (config->loads_module != VOUCH_MODULE_BY_DEFAULT)
		return NULL;
	VOUCH_EACH (member, config->members, config->member_count) {
		vouch__testimony_of(told, member->name, &testimony);
		if (strcmp(member->name, config->node) != 0 && testimony.told &&
		    !testimony.defaults_to_module)
			return member->name;
	}
	return NULL;
}

/* A member without a testimony has the release that it was last seen with. */
static int may_run_earlier_release(const struct vouch_config *config,
				   const struct seen *seen,
				   const struct vouch_notes_told *told,
				   const char *node)
{
	struct vouch_testimony testimony;

	if (strcmp(node, config->node) == 0)
		return 0;
	vouch__testimony_of(told, node, &testimony);
	return testimony.told ? !testimony.defaults_to_module
			      : !vouch__names_have(seen->current,
						   seen->current_count, node);
}

void vouch__earlier_releases_mark(const struct vouch_config *config,
				  const struct vouch_notes_told *told,
				  struct vouch_node_witness *members)
{
	struct seen seen;

	seen_load(config, &seen);
	for (uint32_t i = 0; i < config->member_count; i++)
		if (may_run_earlier_release(config, &seen, told,
					    config->members[i].name))
			members[i].earlier_release = VOUCH_YES;
}

static void releases_note(const struct vouch_config *config,
			  const struct seen *before,
			  const struct vouch_notes_told *told, struct seen *seen)
{
	memset(seen->current, 0, sizeof(seen->current));
	seen->current_count = 0;
	VOUCH_EACH (member, config->members, config->member_count)
		if (!may_run_earlier_release(config, before, told, member->name))
			memcpy(seen->current[seen->current_count++],
			       member->name, strlen(member->name));
}

/* A server that accepts writes shows its epoch, but not its amendments. A node
 * in another partition may reach that server, and has no testimony of it. */
static int may_lack_amendment(const struct vouch_config *config,
			      const struct vouch_notes_told *told,
			      const struct vouch_cluster_grant *grant)
{
	struct vouch_testimony testimony;

	vouch__testimony_of(told, grant->holder, &testimony);
	return !testimony.told && strcmp(grant->holder, config->node) != 0;
}

/* Only the primary's testimony has an amendment that a replaced CIB lacks. */
static enum vouch_error_code
amendments_follow(struct vouch_context *context,
		  const struct vouch_sighted *sighted,
		  struct vouch_error *error)
{
	struct vouch_testimony testimony;

	VOUCH_EACH (attribute, sighted->told->by, sighted->told->count) {
		if (!strstr(attribute->text, VOUCH_AMENDED_OUTCOME))
			continue;
		vouch__testimony_read(attribute->text, &testimony);
		VOUCH_TRY(vouch__amendments_follow(context->journal,
						   testimony.grants,
						   testimony.count, error));
	}
	return vouch__amendments_follow(context->journal, sighted->grants,
					sighted->count, error);
}

/* A holder that is lost is not waited for twice. */
static uint64_t holder_position(struct vouch_context *context,
				const struct vouch_sighted *sighted,
				const struct vouch_cluster_grant *grant,
				struct vouch_deadline deadline)
{
	if (sighted->probed && sighted->probed->epoch == grant->epoch &&
	    strcmp(sighted->probed->holder, grant->holder) == 0)
		return sighted->holder_lsn;
	return vouch__grant_is_ceded(grant)
		       ? 0
		       : vouch__holder_position(context, grant, deadline);
}

int vouch__holder_may_be_replaced(const struct vouch_config *config,
				  const struct vouch_notes_told *told,
				  const char *holder)
{
	struct vouch_testimony testimony;
	enum vouch_answer uninterrupted = VOUCH_UNKNOWN;
	uint8_t published = 0, witnesses = 0;

	if (!vouch__config_member(config, holder))
		return 0;
	VOUCH_EACH (member, config->members, config->member_count) {
		if (vouch__published_by(told, member->name)[0] == '\0')
			continue;
		vouch__testimony_of(told, member->name, &testimony);
		if (strcmp(member->name, holder) == 0 &&
		    testimony.uninterrupted == VOUCH_YES)
			uninterrupted = VOUCH_YES;
		published++;
		if (testimony.journal == VOUCH_YES)
			witnesses++;
	}
	return vouch__may_have_successor((uint8_t)config->member_count,
					 published, witnesses, uninterrupted);
}

/* A reinstalled node that has diverged may have the WAL of the holder's
 * successor. */
static int may_rely_on(const struct vouch_config *config,
		       const struct vouch_sighted *sighted,
		       const struct vouch_testimony *own,
		       const struct vouch_cluster_grant *grant)
{
	return !vouch__holder_may_be_replaced(config, sighted->told,
					      grant->holder) &&
	       (own->journal == VOUCH_YES ||
		vouch__state_is_there(config, VOUCH_FILE_DIVERGED) == VOUCH_NO);
}

/* A journal of an earlier setup does not have the CIB's grants, whatever their
 * epochs. Its node must not later vouch for an older CIB (P6-S1). */
static int is_of_own_history(const struct vouch_sighted *sighted,
			     const struct vouch_testimony *own)
{
	const struct vouch_cluster_grant *shared =
		VOUCH_LAST_GRANT(sighted, AT_ALL);

	return shared && (shared->history.id == 0 ||
			  shared->history.id == own->grants[0].history.id);
}

/* Returns true if this node is an uninterrupted witness afterwards. */
static int seen_advance(struct vouch_context *context,
			const struct vouch_sighted *sighted,
			const struct vouch_testimony *own,
			struct vouch_deadline deadline, struct seen *seen)
{
	const struct vouch_cluster_grant *newest =
		VOUCH_LAST_GRANT(own, STANDING);
	const int goes_on = is_uninterrupted(own, seen, sighted->life);
	struct vouch_generation generation;
	int is_complete;

	if (!generation_read(context, &generation) || !newest)
		return 0;
	is_complete = goes_on && generation.doubted <= seen->generation;
	if (!is_complete &&
	    !may_lack_amendment(context->config, sighted->told, newest) &&
	    may_rely_on(context->config, sighted, own, newest)) {
		const struct vouch_seen_primary primary = {
			newest->epoch,
			holder_position(context, sighted, newest, deadline)
		};

		is_complete = primary.lsn != 0;
		if (is_complete && !goes_on)
			seen->primary = primary;
	}
	if (is_complete) {
		seen->is_damaged = 0;
		seen->witnessed = VOUCH_LAST_EPOCH(own, AT_ALL);
		memset(seen->life, 0, VOUCH_NAME_SIZE);
		memcpy(seen->life, sighted->life, strlen(sighted->life));
	}
	/* What the journal does not have yet it cannot tell later. */
	if (seen->generation < generation.now &&
	    (is_complete ||
	     (generation.doubted == 0 && is_of_own_history(sighted, own))) &&
	    VOUCH_LAST_EPOCH(sighted, AT_ALL) <= VOUCH_LAST_EPOCH(own, AT_ALL))
		seen->generation = generation.now;
	return is_complete && sighted->life[0] != '\0';
}

static void files_note(const struct vouch_config *config, struct seen *seen)
{
	seen->has_noted =
		vouch__state_is_there(config, VOUCH_FILE_NOTED) != VOUCH_NO;
	seen->has_site_heard =
		vouch__state_is_there(config, VOUCH_FILE_SITE_HEARD) != VOUCH_NO;
}

int vouch__testimony_note(struct vouch_context *context,
			  const struct vouch_sighted *sighted,
			  struct vouch_deadline deadline)
{
	struct vouch_testimony own;
	struct vouch_error error = { 0 };
	struct seen before, seen;
	int is_witness;

	if (amendments_follow(context, sighted, &error) != VOUCH_OK ||
	    own_read(context, &own, &before, &error) != VOUCH_OK) {
		vouch__standby_report(context, error.text);
		return 0;
	}
	memcpy(&seen, &before, sizeof(seen));
	is_witness = seen_advance(context, sighted, &own, deadline, &seen);
	releases_note(context->config, &before, sighted->told, &seen);
	files_note(context->config, &seen);
	if (memcmp(&seen, &before, sizeof(seen)) != 0)
		seen_store(context, &seen);
	vouch__testimony_of(sighted->told, context->config->node, &own);
	return is_witness && own.uninterrupted != VOUCH_YES;
}

void vouch__testimony_recorded(struct vouch_context *context, uint64_t epoch)
{
	struct seen seen;

	seen_load(context->config, &seen);
	seen.is_damaged = 0;
	seen.witnessed = epoch;
	seen.life[0] = '\0';
	seen_store(context, &seen);
}

void vouch__testimony_claimed(struct vouch_context *context, uint64_t epoch,
			      struct vouch_deadline deadline)
{
	struct seen seen;

	seen_load(context->config, &seen);
	seen.is_damaged = 0;
	seen.witnessed = epoch;
	seen.primary = (struct vouch_seen_primary){ 0 };
	life_read(context, deadline, seen.life);
	seen_store(context, &seen);
}

void vouch__testimony_settled(struct vouch_context *context, uint64_t doubted)
{
	struct seen seen;

	seen_load(context->config, &seen);
	if (seen.generation >= doubted)
		return;
	seen.generation = doubted;
	seen_store(context, &seen);
}

/* --- between nodes -------------------------------------------------------- */

/* The part "granted" of the node attribute. */
struct granted {
	uint64_t generation;
	struct json_object *grants;
	struct witness {
		enum vouch_answer journal, uninterrupted;
		struct vouch_seen_primary primary;
	} witness;
	struct announced {
		int is_present;
		struct vouch_announcement is;
	} announced;
	int amends, admits, defaults_to_module;
};

static VOUCH_TABLE(witness_shape, witness,
	VOUCH_FIELD_WORD(witness, journal, "journal", answer),
	VOUCH_FIELD_WORD(witness, uninterrupted, "uninterrupted", answer),
	VOUCH_OPTIONAL(witness, primary.epoch, "primary_epoch", U64),
	VOUCH_OPTIONAL(witness, primary.lsn, "primary_lsn", WIDE),
);
static VOUCH_TABLE(announced_shape, announced,
	VOUCH_FIELD(announced, is_present, "", PRESENT),
	VOUCH_NESTED(announced, is, "", INLINE, vouch__announcement_shape, 0),
);
/* Without the marks "amends" and "admits", 0.4.0 takes a node for an older one. */
static VOUCH_TABLE(granted_shape, granted,
	VOUCH_FORMAT("the record of known grants"),
	VOUCH_FIELD(granted, generation, "generation", U64),
	VOUCH_FIELD(granted, grants, "grants", JSON),
	VOUCH_NESTED(granted, witness, "", INLINE, witness_shape,
		     VOUCH_MAY_LACK | VOUCH_MAY_FAIL),
	VOUCH_NESTED(granted, announced, "announcement", OBJECT,
		     announced_shape, VOUCH_MAY_LACK),
	VOUCH_OPTIONAL(granted, amends, "amends", MARK),
	VOUCH_OPTIONAL(granted, admits, "admits", MARK),
	VOUCH_OPTIONAL(granted, defaults_to_module, "module", MARK),
);

enum vouch_error_code vouch__testimony_put(struct json_object *notes,
					   const struct vouch_testimony *testimony)
{
	VOUCH_OWNED_JSON(grants) = json_object_new_array();
	const struct granted granted = {
		testimony->generation,
		grants,
		{ testimony->journal, testimony->uninterrupted,
		  testimony->primary },
		{ testimony->stores_announcements, testimony->announcement },
		.amends = 1,
		.admits = 1,
		.defaults_to_module = testimony->defaults_to_module,
	};

	VOUCH_EACH (grant, testimony->grants, testimony->count)
		VOUCH_TRY(vouch__json_add(grants, vouch__grant_write(grant)));
	if (testimony->count > 0 && testimony->stores_grants)
		VOUCH_TRY(vouch__json_put_u64(
			json_object_array_get_idx(grants, 0), STORES, 1));
	return vouch__json_put(notes, "granted",
			       vouch__shape_json(&granted_shape, &granted));
}

void vouch__testimony_read(const char *text, struct vouch_testimony *testimony)
{
	VOUCH_OWNED_JSON(json) = NULL;
	struct granted granted;

	memset(testimony, 0, sizeof(*testimony));
	if (vouch__shape_get(&granted_shape,
			     vouch__json_find(text, "granted", &json), &granted,
			     NULL) != VOUCH_OK ||
	    !json_object_is_type(granted.grants, json_type_array))
		return;
	VOUCH_EACH_ELEMENT (grant, granted.grants)
		if (testimony->count < VOUCH_TESTIMONY_GRANTS &&
		    !vouch__grant_parse(grant,
					&testimony->grants[testimony->count++])) {
			memset(testimony, 0, sizeof(*testimony));
			return;
		}
	testimony->told = 1;
	testimony->generation = granted.generation;
	testimony->journal = granted.witness.journal;
	testimony->uninterrupted = granted.witness.uninterrupted;
	testimony->primary = granted.witness.primary;
	testimony->stores_announcements = granted.announced.is_present;
	testimony->announcement = granted.announced.is;
	testimony->defaults_to_module = granted.defaults_to_module;
	testimony->stores_grants = json_object_object_get_ex(
		json_object_array_get_idx(granted.grants, 0), STORES, NULL);
}

/* --- what it is worth ----------------------------------------------------- */

void vouch__witnesses_add(struct vouch_witnesses *witnesses,
			  const struct vouch_testimony *testimony)
{
	if (!testimony->told)
		return;
	witnesses->members++;
	if (testimony->generation > witnesses->generation)
		witnesses->generation = testimony->generation;
}

/* A holder journals its grant before it is promoted: where all members told what they
 * have, there is none that took place and that nobody knows. */
enum vouch_answer vouch__grants_are_doubted(const struct vouch_config *config,
					    const struct vouch_generation *generation,
					    const struct vouch_witnesses *witnesses)
{
	if (generation->doubted == 0 ||
	    witnesses->generation >= generation->doubted ||
	    witnesses->members >= config->member_count)
		return VOUCH_NO;
	return VOUCH_YES;
}

int vouch__grants_are_known(struct vouch_context *context, uint64_t newest_epoch)
{
	struct vouch_generation generation;
	struct vouch_testimony own;
	struct vouch_witnesses witnesses = { 0 };
	const struct vouch_cluster_grant *newest;

	if (!generation_read(context, &generation))
		return 1; /* a cluster manager that cannot replace records */
	if (vouch__testimony_own(context, &own, VOUCH_IGNORED) != VOUCH_OK)
		return 0;
	vouch__witnesses_add(&witnesses, &own);
	newest = VOUCH_LAST_GRANT(&own, STANDING);
	return (!newest || newest->epoch <= newest_epoch) &&
	       vouch__grants_are_doubted(context->config, &generation,
					 &witnesses) == VOUCH_NO;
}
