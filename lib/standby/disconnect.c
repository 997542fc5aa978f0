/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "standby/disconnect.h"

#include "records/authority/cluster_records.h"
#include "records/peers/disconnection.h"
#include "records/peers/testimony.h"
#include "standby/standby.h"
#include "storage/state_file.h"

static int is_to_disconnect(const struct vouch_context *context,
			    const struct vouch_cluster_grant *last)
{
	const struct vouch_disconnection own =
		vouch__disconnection_own(context);

	/* With k = 0, replication is asynchronous. */
	return own.supported == VOUCH_YES && own.epoch != last->epoch &&
	       last->k > 0 && strcmp(last->holder, context->config->node) != 0;
}

/* The record comes last, because it is what the other members rely on. */
static int disconnect(struct vouch_context *context,
		      const struct vouch_cluster_grant *last,
		      struct vouch_deadline deadline)
{
	const struct vouch_config *config = context->config;
	struct vouch_lost_primary lost = { .epoch = last->epoch };
	struct vouch_error error = { 0 };

	if (!is_to_disconnect(context, last))
		return 0;
	VOUCH_COPY(lost.node, last->holder);
	if (context->engine->disconnect(
		    config, context->engine->runs(config) != VOUCH_NO, deadline,
		    &error) == VOUCH_OK &&
	    vouch__lost_primary_write(config, &lost, &error) == VOUCH_OK)
		return 1;
	vouch__standby_report(context, error.text);
	return 0;
}

/* The primary's return has changed the membership, which voids every promotion
 * that has no grant yet. */
static void withdraw(struct vouch_context *context,
		     const struct vouch_cluster_grant *last,
		     struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };

	if (vouch__lost_epoch(context->config) < last->epoch)
		return;
	if (vouch__disconnection_publish(context, NULL, deadline, &error) !=
		    VOUCH_OK ||
	    vouch__state_remove(context->config, VOUCH_FILE_DISCONNECTED,
				&error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

/* Each review repeats the report, which a restart of Pacemaker erases. */
static void publish(struct vouch_context *context,
		    const struct vouch_cluster_grant *last,
		    struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };

	if (vouch__disconnection_own(context).epoch == last->epoch &&
	    vouch__disconnection_publish(context, last, deadline, &error) !=
		    VOUCH_OK)
		vouch__standby_report(context, error.text);
}

/* A node that has returned from its fencing may have no operations yet. */
static int is_due(const struct vouch_cluster_node *holder,
		  enum vouch_disconnect_when when)
{
	if (when == VOUCH_DISCONNECT_IF_FENCED)
		return holder->online == VOUCH_NO &&
		       holder->unclean == VOUCH_NO;
	if (when == VOUCH_DISCONNECT_AT_START &&
	    holder->online == VOUCH_UNKNOWN &&
	    holder->runs_pacemaker == VOUCH_NO &&
	    vouch__operations_show_primary(&holder->operations))
		return 0;
	return holder->online != VOUCH_YES ||
	       holder->operations.last == VOUCH_OP_BLANK;
}

/* A CIB that has lost an open grant never gets that grant's outcome. */
static int is_standing(const struct vouch_notes_told *attributes,
		       const struct vouch_cluster_grant *grant)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);

	if (grant->outcome != VOUCH_GRANT_OPEN)
		return grant->outcome != VOUCH_GRANT_VOID;
	vouch__testimony_of(attributes, grant->holder, testimony);
	VOUCH_EACH (own, testimony->grants, testimony->count)
		if (own->epoch == grant->epoch &&
		    strcmp(own->request_id, grant->request_id) == 0)
			return own->outcome != VOUCH_GRANT_VOID;
	return 1;
}

/* After a power failure, only a member's journal may have the last grant, or
 * show that it is void. The decision takes both from the same testimony. */
static struct vouch_cluster_grant last_find(struct vouch_context *context,
					    struct vouch_granted *granted,
					    struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_notes_told, attributes);
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	const uint64_t newest = VOUCH_LAST_EPOCH(granted, AT_ALL);
	const struct vouch_cluster_grant *known;
	struct vouch_cluster_grant last = { 0 };

	if (context->config->member_count <= 2 ||
	    !vouch__notes_read(context, deadline, attributes))
		attributes->count = 0;
	VOUCH_EACH (grant, granted->grants, granted->count)
		if (!is_standing(attributes, grant))
			grant->outcome = VOUCH_GRANT_VOID;
	known = VOUCH_LAST_GRANT(granted, STANDING);
	if (!known || vouch__grant_is_ceded(known))
		return last;
	last = *known;
	VOUCH_EACH (attribute, attributes->by, attributes->count) {
		vouch__testimony_read(attribute->text, testimony);
		VOUCH_EACH (grant, testimony->grants, testimony->count)
			if (grant->epoch > newest &&
			    grant->epoch > last.epoch &&
			    grant->history.id == granted->present.id &&
			    is_standing(attributes, grant))
				last = *grant;
	}
	return last;
}

int vouch__disconnection_review(struct vouch_context *context,
				enum vouch_disconnect_when when,
				struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last = &context->reviewed;
	struct vouch_cluster_node holder;
	int is_new;

	if (!context->cluster ||
	    vouch__granted_read(context, deadline, granted, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    granted->cluster != VOUCH_OK)
		return 0;
	context->reviewed = last_find(context, granted, deadline);
	if (last->epoch == 0 || vouch__grant_is_ceded(last))
		return 0;
	holder = vouch__peer_state(context, last->holder, deadline, NULL);
	if (holder.online == VOUCH_YES && holder.unclean == VOUCH_NO &&
	    vouch__operations_show_primary(&holder.operations)) {
		withdraw(context, last, deadline);
		return 0;
	}
	is_new = is_due(&holder, when) && disconnect(context, last, deadline);
	publish(context, last, deadline);
	return is_new;
}

/* Returns the last grant in this node's journal, or zeros. */
static struct vouch_cluster_grant journal_last(struct vouch_context *context)
{
	struct vouch_cluster_grant last = { 0 };
	VOUCH_OWNED_JOURNAL(opened) = NULL;

	if (context->journal || vouch__journal_open(context->config, 0, &opened,
						    VOUCH_IGNORED) == VOUCH_OK)
		(void)vouch__records_standing(opened ? opened
						     : context->journal,
					      &last, VOUCH_IGNORED);
	return last;
}

void vouch__candidate_disconnect(struct vouch_context *context,
				 struct vouch_deadline deadline)
{
	const struct vouch_cluster_grant last = journal_last(context);
	const struct vouch_member *holder =
		vouch__config_member(context->config, last.holder);

	if (holder && vouch__is_compared(context->config, holder))
		(void)disconnect(context, &last, deadline);
}

int vouch__is_replaced(const struct vouch_config *config, uint64_t epoch)
{
	struct vouch_context context = { .config = config,
					 .engine = vouch__engine_of(config) };
	const struct vouch_cluster_grant last = journal_last(&context);

	return last.epoch > epoch && vouch__cluster_grant_happened(&last) &&
	       strcmp(last.holder, config->node) != 0;
}

enum vouch_error_code vouch__former_primary_check(
	struct vouch_context *context, const struct vouch_member *member,
	const struct vouch_probe *primary, struct vouch_error *error)
{
	const struct vouch_cluster_grant own = journal_last(context);
	/* After a rollback, only the CIB shows the later grants. */
	const struct vouch_cluster_grant last =
		context->reviewed.epoch > own.epoch ? context->reviewed : own;
	const uint64_t lost = vouch__lost_epoch(context->config);
	const int is_lost = lost != 0 && primary->epoch <= lost;
	const int is_replaced = primary->epoch < last.epoch &&
				strcmp(last.holder, member->name) != 0;

	/* No fence device acts between sites, or without a cluster manager. */
	if ((!is_lost && !is_replaced) || vouch__grant_is_ceded(&last) ||
	    strcmp(context->config->manager, "none") == 0)
		return VOUCH_OK;
	return vouch__error_set(error, VOUCH_E_BUSY,
				"P6-S1: this node does not follow %s, because "
				"the cluster has lost or replaced that "
				"primary. Run: vouch status",
				member->name);
}
