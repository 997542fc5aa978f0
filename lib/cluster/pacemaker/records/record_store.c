/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file writes a record into the CIB, reads it back, and protects it
 * against an older CIB.
 */
#include "cluster/pacemaker/records/record_store.h"

#include "cluster/pacemaker/cib/cib_read.h"
#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/ipc/daemons.h"
#include "cluster/pacemaker/ipc/worker.h"

enum { RAISES_MAX = 20 };

enum vouch_error_code vouch__record_id(const struct vouch_record *record,
				       char id[VOUCH_RECORD_ID_SIZE],
				       struct vouch_error *error)
{
	return vouch__build(id, VOUCH_RECORD_ID_SIZE, error, "vouch-%s-%s%s",
			    record->cluster->name, record->type->stem,
			    record->key ? record->key : "");
}

enum vouch_error_code vouch__record_send(struct vouch_cib_link *link,
					 enum vouch_record_verb verb,
					 const char *id, const char *text,
					 struct vouch_error *error)
{
	xmlNode *set = vouch__record_element(id, text);
	enum vouch_error_code code;

	if (!set)
		return VOUCH_NO_MEMORY(error);
	if (verb == VOUCH_CIB_CREATE)
		code = vouch__cib_create(link, set, error);
	else if (verb == VOUCH_CIB_REMOVE)
		code = vouch__cib_remove(link, set, error);
	else
		code = vouch__cib_modify(link, set, verb == VOUCH_CIB_PUT,
					 error);
	xmlFreeDoc(set->doc);
	return code;
}

/* --- raising admin_epoch -------------------------------------------------- */

/* What one copy of the CIB shows of the raises so far. */
struct raises {
	struct vouch_generation generation;
	struct vouch_raise_history history;
};

/* Live changes can use up the numbers of a ring. When half of them are used,
 * the floors of all rings move up, so that a later ring still wins. */
static uint64_t number_choose(uint64_t now, uint64_t floor, uint64_t *offset)
{
	if (floor == 0 || floor + *offset > VOUCH_GENERATION_MAX / 2)
		return now < floor ? floor : now + 1;
	if (now < floor + *offset)
		return floor + *offset;
	if (now >= floor + *offset + vouch__generation_floor(1) / 2)
		*offset = now + 1 - floor;
	return now + 1;
}

static enum vouch_error_code raise_send(struct vouch_cib_link *link,
					const struct raises *before,
					const struct vouch_raise *with,
					struct vouch_error *error)
{
	const struct vouch_generation *from = &before->generation;
	struct vouch_raise_history history = before->history;
	const uint64_t raised =
		number_choose(from->now, with->floor, &history.offset);
	char text[VOUCH_GENERATION_SIZE];
	enum vouch_error_code code;
	xmlNode *cib;

	if (from->now >= VOUCH_GENERATION_MAX)
		return vouch__error_set(error, VOUCH_E_LIMIT,
					"the CIB's admin_epoch has reached its "
					"maximum");
	if (!vouch__generation_write(from, with->settles, raised, text))
		return vouch__error_set(
			error, VOUCH_E_LIMIT,
			"the record vouch-generation has no room "
			"for another database");
	cib = vouch__generation_element(raised, text);
	if (!cib)
		return VOUCH_NO_MEMORY(error);
	history.exists |= with->begins_history;
	if ((history.exists &&
	     !vouch__raise_history_add(cib, raised, &history)) ||
	    (with->beside &&
	     !vouch__update_add(cib, with->beside->id, with->beside->value)))
		code = VOUCH_NO_MEMORY(error);
	else
		code = vouch__cib_raise(link, cib, error);
	xmlFreeDoc(cib->doc);
	return code;
}

static enum vouch_error_code dc_read(const xmlNode *cib, const void *about,
				     void *answer, struct vouch_error *error)
{
	char *dc = answer;

	(void)about;
	VOUCH_TRY(vouch__cib_dc_read(cib, dc, error));
	if (!dc[0])
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"the cluster currently has no DC");
	return VOUCH_OK;
}

/* Checks the DC's CIB, and reads the generation of that very document. */
static enum vouch_error_code dc_confirm(struct vouch_cib_link *link,
					const char *dc,
					const struct vouch_raise *raise,
					struct raises *raises,
					struct vouch_error *error)
{
	struct vouch_view view = { .quorate = VOUCH_YES };
	VOUCH_CIB_COPY(cib);
	enum vouch_error_code code = VOUCH_OK;

	VOUCH_TRY(vouch__cib_query_records(link, dc, &cib, error));
	if (raise->check)
		code = vouch__cib_view_read(cib, &view, error);
	if (code == VOUCH_OK && view.quorate != VOUCH_YES)
		code = vouch__error_set(
			error, VOUCH_E_CLUSTER,
			"the partition of the DC (%s) has no quorum", dc);
	if (code == VOUCH_OK && raise->check)
		code = raise->check(cib, raise->about, dc, error);
	vouch__cib_generation_read(cib, "", &raises->generation);
	vouch__cib_raise_history_read(cib, &raises->history);
	return code;
}

enum vouch_error_code vouch__generation_raise(struct vouch_cib_link *link,
					      const struct vouch_raise *raise,
					      struct vouch_error *error)
{
	struct raises before = { 0 }, after = { 0 };
	char found[VOUCH_NAME_SIZE];
	const char *dc = raise->dc ? raise->dc : found;
	enum vouch_error_code code;

	if (!raise->dc)
		VOUCH_TRY(vouch__cib_ask(link, dc_read, NULL, found, error));
	/* A raise by another database that overtakes this one protects the
	 * record too, but lacks what this raise writes beside it. */
	code = VOUCH_E_BUSY;
	for (int i = 0; i < RAISES_MAX && code == VOUCH_E_BUSY; i++) {
		VOUCH_TRY(dc_confirm(link, dc, raise, &before, error));
		code = raise_send(link, &before, raise, error);
	}
	if (code == VOUCH_OK || code == VOUCH_E_BUSY)
		code = dc_confirm(link, dc, raise, &after, error);
	if (code == VOUCH_OK && after.generation.now <= before.generation.now)
		code = vouch__error_set(error, VOUCH_E_CLUSTER,
					"the DC (%s) did not raise the CIB's "
					"admin_epoch above %" PRIu64,
					dc, before.generation.now);
	return code;
}

/* --- writing -------------------------------------------------------------- */

/* Without quorum the other partition would overwrite the record, although the
 * write had succeeded. */
static enum vouch_error_code quorate_dc_read(const xmlNode *cib,
					     const void *about, void *dc,
					     struct vouch_error *error)
{
	struct vouch_view view = { .quorate = VOUCH_YES };

	(void)about;
	VOUCH_TRY(vouch__cib_view_read(cib, &view, error));
	if (view.quorate != VOUCH_YES)
		return vouch__error_set(error, VOUCH_E_STATE,
					"this partition has no quorum; nothing "
					"was changed");
	if (!view.dc[0])
		return vouch__error_set(error, VOUCH_E_STATE,
					"the cluster currently has no DC; "
					"nothing was changed");
	memcpy(dc, view.dc, VOUCH_NAME_SIZE);
	return VOUCH_OK;
}

static enum vouch_error_code read_back(struct vouch_cib_link *link,
				       const char *dc,
				       const struct vouch_record *record,
				       struct vouch_error *error)
{
	VOUCH_CIB_COPY(cib);

	VOUCH_TRY(vouch__cib_query(link, dc, &cib, error));
	return record->type->check(cib, record, dc, error);
}

static enum vouch_error_code write_work(const void *input, void *output,
					struct vouch_deadline deadline,
					struct vouch_error *error)
{
	const struct vouch_record *record = input;
	const struct vouch_cluster *cluster = record->cluster;
	const struct vouch_record_type *type = record->type;
	const struct vouch_raise raise = { .check = type->check,
					   .about = record };
	char id[VOUCH_RECORD_ID_SIZE], dc[VOUCH_NAME_SIZE];
	VOUCH_CIB_LINK(link);
	enum vouch_error_code code;

	(void)output;
	VOUCH_TRY(vouch__cib_connect(1, deadline, &link, error));
	vouch__cib_members_are(cluster->members, cluster->member_count);
	VOUCH_TRY(vouch__record_id(record, id, error));
	if (type->needs_quorum)
		VOUCH_TRY(
			vouch__cib_ask(link, quorate_dc_read, NULL, dc, error));
	VOUCH_TRY(vouch__record_send(
		link, record->text ? VOUCH_CIB_PUT : VOUCH_CIB_REMOVE, id,
		record->text, error));
	if (type->check)
		VOUCH_TRY(read_back(link, type->needs_quorum ? dc : NULL,
				    record, error));
	if (!type->unprotected)
		return VOUCH_OK;
	code = vouch__generation_raise(link, &raise, error);
	return code == VOUCH_OK
		       ? code
		       : vouch__error_prefix(error, "%s", type->unprotected);
}

enum vouch_error_code vouch__record_begin(const struct vouch_record *record,
					  struct vouch_deadline deadline,
					  struct vouch_worker **worker,
					  struct vouch_error *error)
{
	return vouch__worker_begin(write_work, record->what, record, NULL, 0,
				   deadline, worker, error);
}

enum vouch_error_code vouch__record_write(const struct vouch_record *record,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	vouch__pacemaker_snapshot_end(record->cluster);
	return vouch__worker_run(write_work, record->what, record, NULL, 0,
				 deadline, error);
}

/* --- reading -------------------------------------------------------------- */

enum vouch_error_code vouch__record_text_read(const xmlNode *cib,
					      const void *about, void *answer,
					      struct vouch_error *error)
{
	char id[VOUCH_RECORD_ID_SIZE];
	const char *text;
	int places;

	VOUCH_TRY(vouch__record_id(about, id, error));
	places = vouch__cib_record_find(cib, id, &text);
	if (places > 1 ||
	    (places == 1 && (!text || strlen(text) >= VOUCH_RECORD_SIZE)))
		return vouch__error_set(error, VOUCH_E_MALFORMED,
					"the record '%s' in the CIB is damaged",
					id);
	return vouch__build(answer, VOUCH_RECORD_SIZE, error, "%s",
			    places ? text : "");
}
