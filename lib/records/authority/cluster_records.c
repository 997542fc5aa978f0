/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file journals grants and seals, reads them back, and finds the last
 * grant in the journal and the CIB.
 */
#include "records/authority/cluster_records.h"

#include "common/json.h"

enum { VOID_SERIES = 8 };

/* A grant gets its history and its member lists when it is claimed. */
static int history_visit(void *context, uint64_t sequence,
			 struct json_object *record)
{
	struct vouch_cluster_grant *grant = context, known;

	(void)sequence;
	if (!vouch__grant_parse(record, &known))
		return 1;
	if (known.epoch == grant->epoch &&
	    strcmp(known.incarnation, grant->incarnation) == 0 &&
	    strcmp(known.request_id, grant->request_id) == 0) {
		grant->history = known.history;
		if (grant->lists.members[0] == '\0')
			grant->lists = known.lists;
	}
	return known.epoch == grant->epoch;
}

static enum vouch_error_code
grant_append(struct vouch_journal *journal,
	     const struct vouch_cluster_grant *grant, struct vouch_error *error)
{
	struct json_object *json = vouch__grant_write(grant);
	enum vouch_error_code code = json ? VOUCH_OK : VOUCH_E_MEMORY;

	if (json && grant->run != 0)
		code = vouch__json_put_u64(json, "run", grant->run);
	return vouch__journal_keep(journal, VOUCH_RECORD_GRANT, json, code,
				   error);
}

/* Readers and summaries take the grants that were written last. So the grants
 * that may have commits are written again, before a series of void claims
 * displaces them (P6-S1). */
static enum vouch_error_code grants_renew(struct vouch_journal *journal,
					  struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	uint32_t count = VOUCH_GRANTS_MAX;

	VOUCH_TRY(vouch__records_grants(journal, grants, &count, error));
	for (uint32_t i = 0; i < count; i++) {
		if (i >= VOID_SERIES && grants[i].outcome != VOUCH_GRANT_VOID)
			VOUCH_TRY(grant_append(journal, &grants[i], error));
		if (vouch__cluster_grant_happened(&grants[i]))
			break;
	}
	return VOUCH_OK;
}

enum vouch_error_code
vouch__record_grant(struct vouch_journal *journal,
		    const struct vouch_cluster_grant *grant,
		    struct vouch_error *error)
{
	struct vouch_cluster_grant named = *grant;

	if (grant->history.id == 0 && grant->outcome != VOUCH_GRANT_OPEN)
		VOUCH_TRY(vouch__journal_visit_types(
			journal, VOUCH_LIST(VOUCH_RECORD_GRANT), 1,
			history_visit, &named, error));
	VOUCH_TRY(grant_append(journal, &named, error));
	return grant->outcome == VOUCH_GRANT_VOID ? grants_renew(journal, error)
						  : VOUCH_OK;
}

int vouch__grant_parse(struct json_object *json,
		       struct vouch_cluster_grant *grant)
{
	memset(grant, 0, sizeof(*grant));
	return vouch__format_check(json, "the grant", NULL) == VOUCH_OK &&
	       vouch__grant_read(json, grant, NULL) == VOUCH_OK &&
	       (!json_object_object_get_ex(json, "run", NULL) ||
		vouch__json_get_u64(json, "run", INT64_MAX, &grant->run,
				    NULL) == VOUCH_OK) &&
	       grant->epoch != 0 && grant->holder[0] != '\0' &&
	       grant->follows < grant->epoch;
}

struct grant_search {
	struct vouch_cluster_grant *grants;
	uint32_t count;
	uint32_t room;
	int malformed;
};

static int grant_visit(void *context, uint64_t sequence,
		       struct json_object *record)
{
	struct grant_search *search = context;
	struct vouch_cluster_grant grant;
	uint32_t i;

	(void)sequence;
	if (!vouch__grant_parse(record, &grant)) {
		search->malformed = 1;
		return 1;
	}
	for (i = 0; i < search->count; i++) {
		if (search->grants[i].epoch == grant.epoch)
			return 0; /* a newer record of it was seen */
	}
	if (search->count == search->room)
		return 1;
	/* A grant that its primary has put back into the CIB is journalled
	 * late. */
	for (i = search->count++;
	     i > 0 && search->grants[i - 1].epoch < grant.epoch; i--)
		search->grants[i] = search->grants[i - 1];
	search->grants[i] = grant;
	return 0;
}

enum vouch_error_code vouch__records_grants(struct vouch_journal *journal,
					    struct vouch_cluster_grant *grants,
					    uint32_t *count,
					    struct vouch_error *error)
{
	struct grant_search search = { grants, 0, *count, 0 };

	*count = 0;
	VOUCH_TRY(vouch__journal_visit_types(journal,
					     VOUCH_LIST(VOUCH_RECORD_GRANT), 1,
					     grant_visit, &search, error));
	if (search.malformed)
		return vouch__error_set(
			error, VOUCH_E_CORRUPT,
			"the journal has a grant that this "
			"release cannot read; if a newer "
			"release ran on this node, " VOUCH_FORMAT_UPGRADE);
	*count = search.count;
	return VOUCH_OK;
}

int vouch__grant_is_ceded(const struct vouch_cluster_grant *grant)
{
	return vouch__starts_with(grant->request_id, VOUCH_CEDED);
}

int vouch__grant_is_taken(const struct vouch_cluster_grant *grant)
{
	return vouch__starts_with(grant->request_id, VOUCH_TAKEN);
}

/* The journal and the server's report have "unbroken" as a boolean. */
struct stored_seal {
	struct vouch_cluster_seal is;
	int is_unbroken;
};
static VOUCH_TABLE(seal_shape, stored_seal,
	VOUCH_FORMAT("a seal"),
	VOUCH_NESTED(stored_seal, is, "", INLINE, vouch__seal_end_shape, 0),
	VOUCH_FIELD_MAY(stored_seal, is_unbroken, "unbroken", BOOL,
			VOUCH_MAY_FAIL),
);
#define STORED(seal)                                                           \
	(&(struct stored_seal){ *(seal), (seal)->unbroken == VOUCH_YES })

/* Returns false if the record was invalid. */
static int seal_take(const struct stored_seal *stored,
		     struct vouch_cluster_seal *seal)
{
	*seal = stored->is;
	seal->unbroken = stored->is_unbroken ? VOUCH_YES : VOUCH_NO;
	return seal->node[0] != '\0' && seal->epoch != 0;
}

int vouch__seal_write(const struct vouch_cluster_seal *seal, char *text,
		      size_t size)
{
	return vouch__shape_write(&seal_shape, STORED(seal), text, size,
				  NULL) == VOUCH_OK;
}

int vouch__seal_read(const char *text, struct vouch_cluster_seal *seal)
{
	struct stored_seal stored;

	return vouch__shape_parse(&seal_shape, text, &stored, NULL) ==
		       VOUCH_OK &&
	       seal_take(&stored, seal);
}

enum vouch_error_code vouch__record_seal(struct vouch_journal *journal,
					 const struct vouch_cluster_seal *seal,
					 struct vouch_error *error)
{
	return vouch__journal_store(journal, VOUCH_RECORD_SEAL, &seal_shape,
				    STORED(seal), error);
}

enum vouch_error_code vouch__records_seal(struct vouch_journal *journal,
					  struct vouch_cluster_seal *seal,
					  struct vouch_error *error)
{
	VOUCH_OWNED_JSON(record) = NULL;
	struct stored_seal stored;

	memset(seal, 0, sizeof(*seal));
	VOUCH_TRY(vouch__journal_find_standing(journal, VOUCH_RECORD_SEAL,
					       &record, error));
	VOUCH_TRY(
		vouch__format_check(record, "the journal's last seal", error));
	if (vouch__shape_get(&seal_shape, record, &stored, NULL) == VOUCH_OK &&
	    seal_take(&stored, seal))
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_CORRUPT,
				"the journal has an invalid seal");
}

/* --- the last grant ------------------------------------------------------- */

/* Of two sources the one that knows more of the end. */
static int weight(enum vouch_grant_outcome outcome)
{
	if (outcome == VOUCH_GRANT_DISOWNED)
		return 3;
	return outcome == VOUCH_GRANT_DONE ? 2 : outcome == VOUCH_GRANT_VOID;
}

static int is_overruled(const struct vouch_cluster_grant *grants,
			uint32_t count, const struct vouch_cluster_grant *by)
{
	VOUCH_EACH (grant, grants, count)
		if (grant->epoch == by->epoch &&
		    strcmp(grant->holder, by->holder) == 0 &&
		    weight(grant->outcome) > weight(by->outcome))
			return 1;
	return 0;
}

static int is_wanted(const struct vouch_cluster_grant *grant,
		     enum vouch_granted_which which)
{
	if (which == VOUCH_GRANTED_HAPPENED)
		return vouch__cluster_grant_happened(grant);
	return which == VOUCH_GRANTED_AT_ALL ||
	       grant->outcome != VOUCH_GRANT_VOID;
}

static int is_later(const struct vouch_cluster_grant *grant,
		    const struct vouch_cluster_grant *than)
{
	return grant->epoch > than->epoch ||
	       (grant->epoch == than->epoch &&
		grant->amendment.number > than->amendment.number);
}

const struct vouch_cluster_grant *
vouch__granted_last(const struct vouch_cluster_grant *grants, uint32_t count,
		    enum vouch_granted_which which)
{
	const struct vouch_cluster_grant *last = NULL;

	VOUCH_EACH (grant, grants, count)
		if ((!last || is_later(grant, last)) &&
		    is_wanted(grant, which) &&
		    !is_overruled(grants, count, grant))
			last = grant;
	return last;
}

enum vouch_error_code vouch__records_standing(struct vouch_journal *journal,
					      struct vouch_cluster_grant *grant,
					      struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct vouch_cluster_grant *last;
	uint32_t count = VOUCH_GRANTS_MAX;

	memset(grant, 0, sizeof(*grant));
	VOUCH_TRY(vouch__records_grants(journal, grants, &count, error));
	last = vouch__granted_last(grants, count, VOUCH_GRANTED_STANDING);
	if (last)
		*grant = *last;
	return VOUCH_OK;
}

uint64_t vouch__granted_epoch(const struct vouch_cluster_grant *grants,
			      uint32_t count, enum vouch_granted_which which)
{
	const struct vouch_cluster_grant *last =
		vouch__granted_last(grants, count, which);

	return last ? last->epoch : 0;
}

static enum vouch_error_code cluster_read(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_granted *granted,
					  struct vouch_error *error)
{
	uint32_t count = VOUCH_GRANTS_MAX;
	enum vouch_error_code code;

	if (!context->cluster_ops)
		return VOUCH_OK;
	if (!context->cluster)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"there is no connection to Pacemaker. "
					"Run this command as root, on a node "
					"where Pacemaker is running");
	code = VOUCH_MANAGER(context, grants_observe, deadline, granted->grants,
			     &count, error);
	granted->count = code == VOUCH_OK ? count : 0;
	return code;
}

static void lists_set(struct vouch_granted *granted, uint32_t from_cluster,
		      uint32_t from_journal)
{
	granted->from_cluster = from_cluster;
	granted->count = from_cluster + from_journal;
	granted->cib =
		(struct vouch_grant_list){ granted->grants, from_cluster, 0 };
	granted->journal =
		(struct vouch_grant_list){ &granted->grants[from_cluster],
					   from_journal, 0 };
}

static int has_others(const struct vouch_history *present,
		      const struct vouch_grant_list *list)
{
	return vouch__history_has(present, list, VOUCH_HISTORY_VOID) ||
	       vouch__history_has(present, list, VOUCH_HISTORY_FOREIGN);
}

/* Adds the journal's grants to those of the CIB. */
static enum vouch_error_code journal_read(struct vouch_context *context,
					  struct vouch_granted *granted,
					  struct vouch_error *error)
{
	uint32_t count = VOUCH_GRANTS_MAX;
	enum vouch_error_code code;

	code = context->journal
		       ? vouch__records_grants(context->journal,
					       &granted->grants[granted->count],
					       &count, error)
		       : vouch__error_set(error, VOUCH_E_STATE,
					  "the journal is not open");
	lists_set(granted, granted->count, code == VOUCH_OK ? count : 0);
	vouch__history_find(&granted->journal, &granted->cib,
			    &granted->present);
	granted->is_cib_of_another =
		has_others(&granted->present, &granted->cib);
	granted->has_others = granted->is_cib_of_another ||
			      has_others(&granted->present, &granted->journal);
	return code;
}

enum vouch_error_code vouch__granted_read_all(struct vouch_context *context,
					      struct vouch_deadline deadline,
					      struct vouch_granted *granted,
					      struct vouch_error *error)
{
	granted->count = 0;
	granted->cluster = cluster_read(context, deadline, granted, error);
	return journal_read(context, granted, error);
}

static void others_remove(struct vouch_granted *granted)
{
	uint32_t from_cluster;

	if (!granted->has_others)
		return;
	from_cluster = vouch__history_sift(&granted->present, &granted->cib,
					   granted->grants, NULL,
					   VOUCH_SOURCE_CLUSTER, VOUCH_NO_NODE);
	lists_set(granted, from_cluster,
		  vouch__history_sift(&granted->present, &granted->journal,
				      &granted->grants[from_cluster], NULL,
				      VOUCH_SOURCE_JOURNAL, VOUCH_NO_NODE));
}

enum vouch_error_code vouch__granted_read(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_granted *granted,
					  struct vouch_error *error)
{
	const enum vouch_error_code code =
		vouch__granted_read_all(context, deadline, granted, error);

	others_remove(granted);
	return code;
}

enum vouch_error_code vouch__granted_reread(struct vouch_context *context,
					    struct vouch_granted *granted,
					    struct vouch_error *error)
{
	granted->count = granted->from_cluster;
	VOUCH_TRY(journal_read(context, granted, error));
	others_remove(granted);
	return VOUCH_OK;
}

void vouch__granted_add(struct vouch_granted *granted,
			const struct vouch_cluster_grant *grant)
{
	VOUCH_EACH (known, granted->grants, granted->count)
		if (known->epoch == grant->epoch &&
		    known->outcome == grant->outcome &&
		    known->amendment.number == grant->amendment.number &&
		    strcmp(known->holder, grant->holder) == 0 &&
		    (known->lists.members[0] || !grant->lists.members[0]))
			return;
	/* A full array loses its last entry, which is an old one at first. */
	granted->count += granted->count < VOUCH_COUNT(granted->grants);
	granted->grants[granted->count - 1] = *grant;
}

enum vouch_error_code vouch__granted_observe(struct vouch_context *context,
					     struct vouch_deadline deadline,
					     struct vouch_cluster_grant *grants,
					     uint32_t *count,
					     struct vouch_error *error)
{
	VOUCH_OWNED(struct vouch_granted, granted) = malloc(sizeof(*granted));
	enum vouch_error_code code;

	if (!granted)
		return VOUCH_NO_MEMORY(error);
	code = vouch__granted_read(context, deadline, granted, error);
	if (code == VOUCH_OK || !context->journal)
		code = granted->cluster;
	VOUCH_TRY(code);
	if (granted->from_cluster > *count)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the number of grants in the CIB "
					"exceeds the limit");
	*count = granted->from_cluster;
	memcpy(grants, granted->grants, *count * sizeof(*grants));
	return VOUCH_OK;
}
