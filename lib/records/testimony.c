/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "records/testimony.h"

#include <string.h>

#include "common/format.h"
#include "common/json.h"
#include "common/log_line.h"
#include "records/cluster_records.h"
#include "records/last_grant.h"
#include "records/snapshot.h"
#include "storage/state_file.h"

/* --- this node's own ------------------------------------------------------ */

struct seen {
	uint64_t generation;
};

static const struct vouch_field seen_fields[] = {
	VOUCH_FIELD(seen, generation, "generation", U64),
};
static const struct vouch_shape seen_shape = VOUCH_SHAPE(seen, seen_fields);

enum vouch_error_code vouch__testimony_own(struct vouch_context *context,
					   struct vouch_testimony *testimony,
					   struct vouch_error *error)
{
	static struct vouch_cluster_grant grants[VOUCH_GRANTS_MAX];
	struct seen seen;
	uint32_t count = VOUCH_GRANTS_MAX;
	enum vouch_error_code code = vouch__records_grants(context->journal, grants,
							   &count, error);
	uint32_t i;

	memset(testimony, 0, sizeof(*testimony));
	for (i = 0; code == VOUCH_OK && i < count && i < VOUCH_TESTIMONY_GRANTS;
	     i++) {
		testimony->grants[testimony->count++] = grants[i];
		if (vouch__cluster_grant_happened(&grants[i]))
			break;
	}
	if (code != VOUCH_OK)
		return code;
	/* What cannot be read was not seen: that only ever refuses more. */
	code = vouch__state_load(context->config, VOUCH_FILE_SEEN, &seen_shape,
				 &seen, error);
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		vouch__log(LOG_WARNING, "%s",
			   error ? error->text : "the state file seen");
	testimony->generation = seen.generation;
	testimony->told = 1;
	return VOUCH_OK;
}

static const struct vouch_cluster_grant *
newest_of(const struct vouch_testimony *testimony)
{
	return vouch__granted_last(testimony->grants, testimony->count,
				   VOUCH_GRANTED_STANDING);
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

void vouch__testimony_note(struct vouch_context *context,
			   const struct vouch_cluster_grant *grants, uint32_t count,
			   struct vouch_deadline deadline)
{
	static struct vouch_generation generation;
	static struct vouch_testimony own;
	const struct vouch_cluster_grant *newest;
	struct vouch_error error = { 0 };
	struct seen seen;
	enum vouch_error_code code;

	if (!generation_read(context, &generation))
		return;
	seen.generation = generation.now;
	code = vouch__testimony_own(context, &own, &error);
	newest = newest_of(&own);
	/* What the journal does not have yet it cannot tell later. */
	if (code == VOUCH_OK &&
	    (!newest || own.generation >= generation.now ||
	     vouch__granted_epoch(grants, count, VOUCH_GRANTED_AT_ALL) >
		     vouch__granted_epoch(own.grants, own.count,
					  VOUCH_GRANTED_AT_ALL) ||
	     (generation.doubted != 0 &&
	      !vouch__holder_is_seen(context, newest, deadline))))
		return;
	if (code == VOUCH_OK)
		code = vouch__state_store(context->config, VOUCH_FILE_SEEN,
					  &seen_shape, &seen, &error);
	if (code != VOUCH_OK && context->progress)
		context->progress(error.text);
}

/* --- between nodes -------------------------------------------------------- */

enum vouch_error_code vouch__testimony_put(struct json_object *notes,
					   const struct vouch_testimony *testimony)
{
	struct json_object *granted = json_object_new_object();
	struct json_object *grants = json_object_new_array();
	enum vouch_error_code code =
		vouch__json_put_u64(granted, "generation", testimony->generation);
	uint32_t i;

	for (i = 0; grants && code == VOUCH_OK && i < testimony->count; i++) {
		struct json_object *grant =
			vouch__grant_write(&testimony->grants[i]);

		if (!grant || json_object_array_add(grants, grant) != 0) {
			json_object_put(grant);
			code = VOUCH_E_MEMORY;
		}
	}
	if (code == VOUCH_OK)
		code = vouch__json_put(granted, "grants", grants);
	else
		json_object_put(grants);
	return vouch__json_put_whole(notes, "granted", granted, code);
}

static int granted_read(struct json_object *granted,
			struct vouch_testimony *testimony)
{
	struct json_object *grants;
	size_t i, count;

	if (vouch__format_check(granted, "what is known of grants", NULL) != VOUCH_OK ||
	    vouch__json_get_u64(granted, "generation", INT64_MAX,
				&testimony->generation, NULL) != VOUCH_OK ||
	    !json_object_object_get_ex(granted, "grants", &grants) ||
	    !json_object_is_type(grants, json_type_array))
		return 0;
	count = json_object_array_length(grants);
	for (i = 0; i < count && i < VOUCH_TESTIMONY_GRANTS; i++) {
		if (!vouch__grant_parse(json_object_array_get_idx(grants, i),
					&testimony->grants[i]))
			return 0;
		testimony->count++;
	}
	return 1;
}

void vouch__testimony_read(const char *text, struct vouch_testimony *testimony)
{
	struct json_object *json,
		*granted = vouch__json_find(text, "granted", &json);

	memset(testimony, 0, sizeof(*testimony));
	if (granted)
		testimony->told = granted_read(granted, testimony) ? 1 : 0;
	json_object_put(json);
	if (!testimony->told)
		memset(testimony, 0, sizeof(*testimony));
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
 * have, there is none that took place and that nobody knows. And where nobody ever saw
 * a record in the configuration, none can have been lost from it. */
enum vouch_answer vouch__grants_are_doubted(const struct vouch_config *config,
					    const struct vouch_generation *generation,
					    const struct vouch_witnesses *witnesses)
{
	if (generation->doubted == 0 ||
	    witnesses->generation >= generation->doubted ||
	    witnesses->members >= config->member_count ||
	    (generation->absent && witnesses->generation == 0))
		return VOUCH_NO;
	return VOUCH_YES;
}

int vouch__grants_are_known(struct vouch_context *context, uint64_t newest_epoch)
{
	static struct vouch_generation generation;
	static struct vouch_testimony own;
	struct vouch_witnesses witnesses = { 0 };
	const struct vouch_cluster_grant *newest;
	struct vouch_error ignored = { 0 };

	if (!generation_read(context, &generation))
		return 1; /* a cluster manager that cannot replace records */
	if (vouch__testimony_own(context, &own, &ignored) != VOUCH_OK)
		return 0;
	vouch__witnesses_add(&witnesses, &own);
	newest = newest_of(&own);
	return (!newest || newest->epoch <= newest_epoch) &&
	       vouch__grants_are_doubted(context->config, &generation,
					 &witnesses) == VOUCH_NO;
}
