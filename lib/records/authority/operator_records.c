/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file stores an operator's decisions in the CIB and on this node, and
 * checks whether they still apply.
 */
#include "records/authority/operator_records.h"

#include "common/json.h"
#include "storage/state_file.h"

/* --- where authorizations and overrides are stored ------------------------ */

static enum vouch_error_code file_observe(struct vouch_context *context,
					  struct vouch_word_list *list,
					  struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	VOUCH_OWNED_JSON(json) = NULL;
	enum vouch_error_code code = vouch__state_read(
		config, VOUCH_FILE_AUTHORIZATION, &json, error);

	if (code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	if (code != VOUCH_OK && code != VOUCH_E_CORRUPT &&
	    code != VOUCH_E_MALFORMED)
		return code;
	vouch__override_place(code == VOUCH_OK ? vouch__json_line(json) : NULL,
			      VOUCH_WORD_AUTHORIZE, config->name, config->node,
			      &list->words[list->count++]);
	return VOUCH_OK;
}

static enum vouch_error_code file_record(struct vouch_context *context,
					 const struct vouch_word *override,
					 struct vouch_error *error)
{
	char text[VOUCH_WORD_SIZE];
	VOUCH_OWNED_JSON(json) = NULL;

	if (override->kind != VOUCH_WORD_AUTHORIZE ||
	    strcmp(override->node, context->config->node) != 0)
		return vouch__error_set(error, VOUCH_E_STATE,
					"without a cluster manager, a node can "
					"authorize only its own promotion");
	VOUCH_TRY(vouch__word_encode(override, text, error));
	VOUCH_TRY(vouch__json_parse(text, strlen(text), &json, error));
	return vouch__state_write(context->config, VOUCH_FILE_AUTHORIZATION,
				  json, error);
}

static enum vouch_error_code no_cluster(struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_CLUSTER,
				"there is no connection to Pacemaker; nothing "
				"was changed");
}

enum vouch_error_code vouch__words_observe(struct vouch_context *context,
					   struct vouch_deadline deadline,
					   struct vouch_word_list *list,
					   struct vouch_error *error)
{
	const struct vouch_cluster_ops *ops = context->cluster_ops;

	memset(list, 0, sizeof(*list));
	if (!ops)
		return file_observe(context, list, error);
	if (!context->cluster)
		return no_cluster(error);
	if (!ops->words_observe)
		return VOUCH_OK;
	return ops->words_observe(context->cluster, deadline, list, error);
}

static enum vouch_error_code override_withdraw(struct vouch_context *context,
					       enum vouch_word_kind kind,
					       const char *node,
					       struct vouch_deadline deadline,
					       struct vouch_error *error)
{
	const struct vouch_cluster_ops *ops = context->cluster_ops;

	if (!ops)
		return vouch__state_remove(context->config,
					   VOUCH_FILE_AUTHORIZATION, error);
	return ops->word_remove(context->cluster, deadline, kind, node, error);
}

/* --- on record ------------------------------------------------------------ */

struct step_record {
	const char *step;
	struct vouch_word is;
	const char *request;
};
static VOUCH_TABLE(shape, step_record,
	VOUCH_FIELD(step_record, step, "step", TEXT),
	VOUCH_FIELD_WORD(step_record, is.kind, "word", word),
	VOUCH_FIELD(step_record, is.node, "node", NAME),
	VOUCH_FIELD(step_record, is.epoch, "epoch", U64),
	VOUCH_FIELD(step_record, is.id, "id", NAME),
	VOUCH_FIELD(step_record, is.operator_name, "operator", NAME),
	VOUCH_FIELD(step_record, is.uid, "uid", U64),
	VOUCH_FIELD(step_record, is.reason, "reason", NAME),
	VOUCH_OPTIONAL(step_record, request, "request", TEXT),
);

static enum vouch_error_code override_journal(struct vouch_context *context,
					      const char *step,
					      const struct vouch_word *override,
					      const char *request_id,
					      struct vouch_error *error)
{
	const struct step_record record = { step, *override, request_id };

	return vouch__journal_store(context->journal, VOUCH_RECORD_WORD, &shape,
				    &record, error);
}

/* Journals a failure as well, so that no reader takes the first record for
 * the outcome. */
static enum vouch_error_code failed(struct vouch_context *context,
				    const struct vouch_word *override,
				    enum vouch_error_code code)
{
	if (code != VOUCH_OK)
		/* The caller gets the first error, which matters more. */
		(void)!override_journal(context, "failed", override, NULL,
					VOUCH_IGNORED);
	return code;
}

enum vouch_error_code vouch__word_say(struct vouch_context *context,
				      const struct vouch_word *override,
				      struct vouch_deadline deadline,
				      struct vouch_error *error)
{
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	char text[VOUCH_WORD_SIZE];

	if (ops && !context->cluster)
		return no_cluster(error);
	VOUCH_TRY(vouch__word_encode(override, text, error));
	VOUCH_TRY(override_journal(context, "said", override, NULL, error));
	return failed(context, override,
		      ops ? ops->word_record(context->cluster, deadline,
					     override, error)
			  : file_record(context, override, error));
}

static const struct vouch_word *
override_find(const struct vouch_word_list *list, enum vouch_word_kind kind,
	      const char *node)
{
	VOUCH_EACH (override, list->words, list->count)
		if (override->kind == kind && strcmp(override->node, node) == 0)
			return override;
	return NULL;
}

/* A malformed record, or one beyond the limit, can be revoked like any
 * other. */
enum vouch_error_code vouch__word_revoke(struct vouch_context *context,
					 const struct vouch_word *override,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	struct vouch_word_list list;
	enum vouch_error_code code =
		vouch__words_observe(context, deadline, &list, error);

	if (code != VOUCH_OK && code != VOUCH_E_LIMIT)
		return code;
	if (code == VOUCH_OK &&
	    !override_find(&list, override->kind, override->node))
		return vouch__error_set(error, VOUCH_E_NOT_FOUND,
					"no such override or authorization is "
					"recorded for %s. To list the recorded "
					"ones, run: vouch status --proof",
					override->node);
	VOUCH_TRY(override_journal(context, "revoked", override, NULL, error));
	return failed(context, override,
		      override_withdraw(context, override->kind, override->node,
					deadline, error));
}

/* --- whether they apply --------------------------------------------------- */

int vouch__word_authorizes(const struct vouch_word *override,
			   const char *cluster, const char *candidate,
			   uint64_t newest)
{
	return override->condition == VOUCH_PRESENT &&
	       override->kind == VOUCH_WORD_AUTHORIZE &&
	       strcmp(override->cluster, cluster) == 0 &&
	       strcmp(override->node, candidate) == 0 && newest < INT64_MAX &&
	       override->epoch == newest + 1;
}

int vouch__word_asserts(const struct vouch_word *override, const char *cluster,
			uint64_t newest, const struct vouch_view *view)
{
	return override->condition == VOUCH_PRESENT &&
	       override->kind == VOUCH_WORD_ASSERT_DOWN &&
	       strcmp(override->cluster, cluster) == 0 && newest != 0 &&
	       override->epoch == newest && view->condition == VOUCH_PRESENT &&
	       override->ring_leader == view->ring_leader &&
	       override->ring_seq == view->ring_seq;
}

/* --- using them ----------------------------------------------------------- */

enum vouch_error_code vouch__words_use(struct vouch_context *context,
				       const char *request_id,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	const struct vouch_word_list *used = &context->words;
	struct vouch_word_list now;

	if (used->count == 0)
		return VOUCH_OK;
	VOUCH_TRY(vouch__words_observe(context, deadline, &now, error));
	VOUCH_EACH (override, used->words, used->count) {
		const struct vouch_word *found =
			override_find(&now, override->kind, override->node);

		if (!found || found->condition != VOUCH_PRESENT ||
		    strcmp(found->id, override->id) != 0)
			return vouch__error_set(
				error, VOUCH_E_STATE,
				"the override or authorization for %s was "
				"revoked after the decision (P6-A1a); no node "
				"was promoted",
				override->node);
		VOUCH_TRY(override_journal(context, "used", override,
					   request_id, error));
	}
	return VOUCH_OK;
}

void vouch__overrides_clear(struct vouch_context *context,
			    struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };

	VOUCH_EACH (override, context->words.words, context->words.count) {
		if (override_withdraw(context, override->kind, override->node,
				      deadline, &error) != VOUCH_OK)
			vouch__standby_report(context, error.text);
	}
	context->words.count = 0;
}

/* --- accepted data losses ------------------------------------------------- */

/* --- this node's file --- */

static VOUCH_TABLE(losses_shape, vouch_losses,
	VOUCH_COUNTED(vouch_losses, items, "losses", ARRAY, count,
		      .shape = &vouch__loss_shape),
);

static enum vouch_error_code losses_file_read(const struct vouch_config *config,
					      struct vouch_losses *list,
					      struct vouch_error *error)
{
	struct vouch_error unread = { 0 };
	enum vouch_error_code code = vouch__state_load(
		config, VOUCH_FILE_LOSSES, &losses_shape, list, &unread);
	const uint32_t count = list->count;

	/* Adding each loss again checks it, and sorts the list. */
	list->count = 0;
	for (uint32_t i = 0; code == VOUCH_OK && i < count; i++) {
		const struct vouch_loss loss = list->items[i];

		code = vouch__losses_add(list, &loss, &unread);
	}
	if (code == VOUCH_OK || code == VOUCH_E_NOT_FOUND)
		return VOUCH_OK;
	return vouch__error_set(
		error, code,
		"could not read the accepted data losses: %.300s. Move "
		"%.200s/losses away; the CIB has the same records",
		unread.text, config->state_dir);
}

/* Adds them to the file; `all` is what it has then. A file that cannot be read
 * is never written over: it may be the only record of a loss. */
static enum vouch_error_code losses_file_add(const struct vouch_config *config,
					     const struct vouch_loss *more,
					     uint32_t count,
					     struct vouch_losses *all,
					     struct vouch_error *error)
{
	uint32_t before;
	VOUCH_OWNED_FD(directory) = -1;

	VOUCH_TRY(vouch__state_lock(config, &directory, error));
	VOUCH_TRY(losses_file_read(config, all, error));
	before = all->count;
	for (uint32_t i = 0; i < count; i++)
		VOUCH_TRY(vouch__losses_add(all, &more[i], error));
	if (all->count > before)
		VOUCH_TRY(vouch__state_store_at(config, directory,
						VOUCH_FILE_LOSSES,
						&losses_shape, all, error));
	return VOUCH_OK;
}

/* --- together with the cluster --- */

static int has_cluster(const struct vouch_context *context)
{
	/* NOLINTNEXTLINE(*NullDereference): a cluster has its ops */
	return context->cluster && context->cluster_ops->losses_observe;
}

enum vouch_error_code vouch__loss_record(struct vouch_context *context,
					 const struct vouch_loss *loss,
					 struct vouch_deadline deadline,
					 struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_losses, of_node);

	if (context->cluster_ops && !context->cluster)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"could not record the data loss: there "
					"is no connection to Pacemaker");
	VOUCH_TRY(losses_file_add(context->config, loss, 1, of_node, error));
	if (!has_cluster(context))
		return VOUCH_OK;
	return VOUCH_MANAGER(context, loss_record, deadline, loss, error);
}

enum vouch_error_code vouch__losses_read(struct vouch_context *context,
					 struct vouch_deadline deadline,
					 struct vouch_losses *list,
					 struct vouch_error *error)
{
	enum vouch_error_code code =
		losses_file_read(context->config, list, error);
	VOUCH_LOCAL(struct vouch_losses, of_cluster);

	if (!has_cluster(context) ||
	    VOUCH_MANAGER(context, losses_observe, deadline, of_cluster,
			  VOUCH_IGNORED) != VOUCH_OK)
		return code;
	VOUCH_EACH (item, of_cluster->items, of_cluster->count)
		if (vouch__losses_add(list, item, error) != VOUCH_OK)
			return VOUCH_E_LIMIT;
	return code;
}

enum vouch_error_code vouch__losses_share(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	VOUCH_LOCAL(struct vouch_losses, of_node);
	VOUCH_LOCAL(struct vouch_losses, of_cluster);

	if (!has_cluster(context))
		return VOUCH_OK;
	VOUCH_TRY(ops->losses_observe(context->cluster, deadline, of_cluster,
				      error));
	VOUCH_TRY(losses_file_add(context->config, of_cluster->items,
				  of_cluster->count, of_node, error));
	VOUCH_EACH (item, of_node->items, of_node->count)
		if (!vouch__losses_have(of_cluster, item->id))
			VOUCH_TRY(ops->loss_record(context->cluster, deadline,
						   item, error));
	return VOUCH_OK;
}
