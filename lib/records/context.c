/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file opens and closes the context of an operation, and reads and writes
 * named CIB records through it.
 */
#include "records/context.h"

#include "common/privilege.h"
#include "storage/state_file.h"

/* If the cluster does not respond, context->cluster stays NULL. The reason
 * is reported as progress, the evidence lacks the view, and the kernel
 * vetoes. */
static void cluster_open(struct vouch_context *context,
			 struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };

	if (vouch__privilege_was_root(&error) != VOUCH_OK ||
	    context->cluster_ops->open(context->config, deadline,
				       &context->cluster, &error) != VOUCH_OK)
		context->cluster = NULL;
	if (!context->cluster)
		vouch__standby_report(context, error.text);
}

enum vouch_error_code vouch__context_open(struct vouch_context *context,
					  const struct vouch_config *config,
					  int writable,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	void (*progress)(const char *) = context->progress;

	memset(context, 0, sizeof(*context));
	context->progress = progress;
	context->config = config;
	context->engine = vouch__engine_find(config->engine);
	if (!context->engine)
		return vouch__error_set(error, VOUCH_E_CONFIG,
					"unknown engine '%s'", config->engine);
	if (strcmp(config->manager, "none") != 0) {
		context->cluster_ops =
			vouch__cluster_find(config->manager, error);
		if (!context->cluster_ops)
			return error ? error->code : VOUCH_E_CONFIG;
	}
	VOUCH_TRY(vouch__state_prepare(config, error));
	VOUCH_TRY(vouch__privilege_lower(config, error));
	VOUCH_TRY(vouch__journal_open(config, writable, &context->journal,
				      error));
	if (context->cluster_ops)
		cluster_open(context, deadline);
	vouch__questions_begin(context->engine);
	context->asks = 1;
	return VOUCH_OK;
}

enum vouch_error_code
vouch__context_open_cluster(struct vouch_context *context,
			    struct vouch_deadline deadline)
{
	VOUCH_TRY(vouch__privilege_lower(context->config, VOUCH_IGNORED));
	if (context->cluster_ops)
		cluster_open(context, deadline);
	return VOUCH_OK;
}

void vouch__context_close(struct vouch_context *context)
{
	if (context->asks)
		vouch__questions_end(context->engine);
	context->asks = 0;
	if (context->cluster)
		context->cluster_ops->close(context->cluster);
	context->cluster = NULL;
	vouch__journal_close(context->journal);
	context->journal = NULL;
}

void vouch__context_snapshot(struct vouch_context *context,
			     struct vouch_deadline deadline)
{
	if (context->cluster && context->cluster_ops->look)
		context->cluster_ops->look(context->cluster, deadline);
}

void vouch__context_prefetch(struct vouch_context *context,
			     struct vouch_deadline deadline)
{
	if (context->cluster && context->cluster_ops->look_ahead)
		context->cluster_ops->look_ahead(context->cluster, deadline);
}

void vouch__context_look_again(struct vouch_context *context,
			       struct vouch_deadline deadline)
{
	if (context->cluster && context->cluster_ops->look_again)
		context->cluster_ops->look_again(context->cluster, deadline);
}

int vouch__notes_read(const struct vouch_context *context,
		      struct vouch_deadline deadline,
		      struct vouch_notes_told *notes)
{
	if (context->cluster_ops->notes_observe &&
	    VOUCH_MANAGER(context, notes_observe, deadline, notes,
			  VOUCH_IGNORED) == VOUCH_OK)
		return 1;
	notes->count = 0;
	return 0;
}

void vouch__context_look_end(struct vouch_context *context)
{
	if (context->cluster && context->cluster_ops->look_end)
		context->cluster_ops->look_end(context->cluster);
}

/* --- named records in the CIB --------------------------------------------- */

/* A monitor reads as well, and has little time. */
enum { READ_MS = 8000, WRITE_MS = 30000 };

enum vouch_error_code vouch__named_load(struct vouch_context *context,
					const char *name,
					const struct vouch_shape *shape,
					void *record, struct vouch_error *error)
{
	char text[VOUCH_NAMED_SIZE];

	memset(record, 0, shape->size);
	if (!context->cluster_ops || !context->cluster_ops->named_observe)
		return VOUCH_OK;
	if (!context->cluster)
		return VOUCH_NO_CLUSTER(error);
	VOUCH_TRY(VOUCH_MANAGER(context, named_observe,
				vouch__deadline_in(READ_MS), name, text,
				error));
	if (text[0] == '\0' ||
	    vouch__shape_parse(shape, text, record, error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(
		error, "could not read the record vouch-%s-%s in the CIB",
		context->config->name, name);
}

enum vouch_error_code vouch__named_store(struct vouch_context *context,
					 const char *name,
					 const struct vouch_shape *shape,
					 const void *record,
					 struct vouch_error *error)
{
	char text[VOUCH_NAMED_SIZE];

	if (record)
		VOUCH_TRY(vouch__shape_write(shape, record, text, sizeof(text),
					     error));
	if (!context->cluster)
		return VOUCH_NO_CLUSTER(error);
	return VOUCH_MANAGER(context, named_set, vouch__deadline_in(WRITE_MS),
			     name, record ? text : NULL, error);
}
