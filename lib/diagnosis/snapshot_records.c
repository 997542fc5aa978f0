/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file adds the records of the CIB and of this node's journal to a
 * snapshot. All of them are read at one moment.
 */
#include "diagnosis/cluster_snapshot.h"

#include "records/authority/operator_records.h"
#include "records/peers/peer_positions.h"
#include "records/peers/peer_snapshots.h"
#include "records/peers/testimony.h"

/* Keeps the newest grant that took place and that any witness knows. */
static void newest_take(const struct vouch_testimony *from,
			struct vouch_cluster_grant *newest)
{
	const struct vouch_cluster_grant *last =
		VOUCH_LAST_GRANT(from, HAPPENED);

	if (last && last->epoch > newest->epoch)
		*newest = *last;
}

static void witnesses_ask(struct vouch_context *context,
			  const struct vouch_notes_told *published,
			  struct vouch_witnesses *witnesses,
			  struct vouch_cluster_grant *newest)
{
	VOUCH_LOCAL(struct vouch_testimony, testimony);

	if (vouch__testimony_own(context, testimony, VOUCH_IGNORED) ==
	    VOUCH_OK) {
		vouch__witnesses_add(witnesses, testimony);
		newest_take(testimony, newest);
	}
	for (uint32_t i = 0; i < published->count; i++) {
		if (strcmp(published->by[i].node, context->config->node) == 0 ||
		    !vouch__config_member(context->config,
					  published->by[i].node))
			continue;
		vouch__testimony_read(published->by[i].text, testimony);
		vouch__witnesses_add(witnesses, testimony);
		newest_take(testimony, newest);
	}
}

static void doubt_describe(const struct vouch_config *config,
			   const struct vouch_generation *generation,
			   struct lost_records *lost)
{
	lost->state = RECORDS_DOUBTED;
	VOUCH_PRINT(
		lost->text,
		"the CIB is not the version that vouch wrote last. An older "
		"CIB was pushed, or admin_epoch (%" PRIu64 ") was raised by "
		"hand. Records of promotions may be missing, so every "
		"promotion is vetoed",
		generation->now);
	if (!VOUCH_FITS(
		    lost->fix,
		    "Start PostgreSQL on the last primary, which restores its "
		    "record in the CIB. Then run: crm_resource --cleanup "
		    "--resource %s. Use the next command only if you know that "
		    "no node was promoted since that CIB was saved. In that "
		    "case, run: cibadmin --modify --allow-create --scope "
		    "crm_config --xml-text '<crm_config><cluster_property_set "
		    "id=\"vouch-generation\"><nvpair "
		    "id=\"vouch-generation-record\" name=\"vouch-generation\" "
		    "value=\"%s\"/></cluster_property_set></crm_config>'",
		    config->name, generation->repair))
		VOUCH_PRINT(lost->fix,
			    "Start PostgreSQL on the last primary, which "
			    "restores its record in the CIB. Then run: "
			    "crm_resource --cleanup --resource %s",
			    config->name);
}

static void lacking_describe(const struct vouch_cluster_grant *newest,
			     struct lost_records *lost)
{
	lost->state = RECORDS_LACKING;
	VOUCH_PRINT(
		lost->text,
		"an older CIB was pushed: the CIB lacks the record of epoch "
		"%" PRIu64 " (the promotion of %s), which the members' "
		"journals have",
		newest->epoch, newest->holder);
	VOUCH_PRINT(
		lost->fix,
		"If %s is the primary, no action is needed: it restores the "
		"record within two minutes. Otherwise start PostgreSQL on "
		"that node, which also restores the record.",
		newest->holder);
}

/* No primary must be started at a standby site. */
static void following_describe(const struct vouch_granted *granted,
			       struct lost_records *lost)
{
	const struct vouch_cluster_grant *last =
		VOUCH_LAST_GRANT(granted, STANDING);

	if (last && vouch__grant_is_ceded(last))
		VOUCH_PRINT(lost->fix,
			    "No action is needed if all nodes of this site are "
			    "running and the other site has a primary. The "
			    "monitor operation restores the record.");
}

/* Checks that the CIB still has every grant (P6-A1). `unread` is the error of
 * reading the grants or the node attributes. */
static void lost_records_find(struct vouch_context *context,
			      const struct vouch_granted *granted,
			      const struct vouch_notes_told *published,
			      const struct vouch_error *unread,
			      struct lost_records *lost)
{
	VOUCH_LOCAL(struct vouch_generation, generation);
	struct vouch_witnesses witnesses = { 0 };
	struct vouch_cluster_grant newest = { .epoch = 0 };

	memset(lost, 0, sizeof(*lost));
	if (!context->cluster || !context->cluster_ops->generation_seen)
		return;
	if (unread->code != VOUCH_OK) {
		lost->state = unread->code == VOUCH_E_MALFORMED
				      ? RECORDS_UNREAD
				      : RECORDS_UNASKED;
		VOUCH_PRINT(lost->text, "%s", unread->text);
		VOUCH_PRINT(
			lost->fix,
			"Upgrade vouch on the nodes that have an older "
			"release. If all releases are equal, the record is "
			"damaged, and every promotion is vetoed until it is "
			"fixed. On each node, run: vouch --version");
		return;
	}
	VOUCH_MANAGER(context, generation_seen, generation);
	witnesses_ask(context, published, &witnesses, &newest);
	lost->may_predate_leave = granted->from_cluster > 0 &&
				  witnesses.generation < generation->doubted;
	lost->is_only_in_journal =
		granted->from_cluster == 0 && granted->count > 0;
	if (vouch__grants_are_doubted(context->config, generation,
				      &witnesses) != VOUCH_NO)
		doubt_describe(context->config, generation, lost);
	else if (newest.epoch != 0 &&
		 vouch__granted_epoch(granted->grants, granted->from_cluster,
				      VOUCH_GRANTED_AT_ALL) < newest.epoch)
		lacking_describe(&newest, lost);
	else
		lost->state = RECORDS_WHOLE;
	following_describe(granted, lost);
}

/* Reads quorum, fencing and the nodes. */
static enum vouch_error_code cluster_read(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct look *snapshot,
					  struct vouch_error *error)
{
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	uint32_t count = VOUCH_NODES_MAX;

	snapshot->fences = ops ? VOUCH_UNKNOWN : VOUCH_YES;
	snapshot->node_count = 0;
	memset(&snapshot->view, 0, sizeof(snapshot->view));
	if (!ops)
		return VOUCH_OK;
	if (!context->cluster)
		return vouch__error_set(error, VOUCH_E_CLUSTER,
					"no connection");
	VOUCH_TRY(ops->view_observe(context->cluster, deadline, &snapshot->view,
				    error));
	snapshot->fences = snapshot->view.fencing_enabled;
	VOUCH_TRY(ops->nodes_observe(context->cluster, deadline,
				     snapshot->nodes, &count, error));
	snapshot->node_count = count;
	return ops->fencing_observe(context->cluster, deadline,
				    &snapshot->fencing, error);
}

/* Reads what the agents publish about the servers that are not running. */
static void ends_read(const struct vouch_notes_told *published,
		      struct look *snapshot)
{
	for (uint32_t i = 0; i < snapshot->config->member_count; i++) {
		memset(&snapshot->down[i], 0, sizeof(snapshot->down[i]));
		memset(&snapshot->stopped[i], 0, sizeof(snapshot->stopped[i]));
		for (uint32_t j = 0; j < published->count; j++) {
			if (strcmp(published->by[j].node,
				   snapshot->config->members[i].name) != 0)
				continue;
			vouch__down_parse(published->by[j].text,
					  &snapshot->down[i]);
			vouch__crashes_parse(published->by[j].text,
					     &snapshot->crashes[i]);
			vouch__stopped_told(published->by[j].text,
					    &snapshot->stopped[i]);
		}
	}
}

static void fencing_snapshots_read(const struct vouch_notes_told *published,
				   struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;

	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_snapshot one;

		vouch__peer_snapshot_read(
			vouch__published_by(published, config->members[i].name),
			&one);
		snapshot->scene.snapshots[i].epoch = one.epoch;
		VOUCH_COPY(snapshot->scene.snapshots[i].holder, one.holder);
		vouch__snapshot_release(&one);
	}
}

/* This node's journal may be behind. Until the agent has run here, only the CIB
 * shows an adoption on another node. */
static void grants_count(const struct vouch_granted *granted,
			 struct look *snapshot)
{
	const struct vouch_cluster_grant *journal =
		&granted->grants[granted->from_cluster];
	const uint32_t count = granted->count - granted->from_cluster;
	const struct vouch_cluster_grant *last =
		vouch__granted_last(journal, count, VOUCH_GRANTED_STANDING);

	snapshot->witness.journal_epoch = last ? last->epoch : 0;
	snapshot->witness.cluster_epoch = vouch__granted_epoch(
		granted->grants, granted->from_cluster, VOUCH_GRANTED_STANDING);
	snapshot->overrides_epoch = VOUCH_LAST_EPOCH(granted, AT_ALL);
	snapshot->is_hearsay = !last;
	if (!last)
		last = VOUCH_LAST_GRANT(granted, STANDING);
	if (last) {
		snapshot->newest_epoch = last->epoch;
		snapshot->k =
			vouch__grant_is_ceded(last) ? snapshot->k : last->k;
		memcpy(snapshot->holder, last->holder, VOUCH_NAME_SIZE);
	}
	snapshot->recorded_count = snapshot->grant_count = granted->count;
	memcpy(snapshot->grants, granted->grants,
	       granted->count * sizeof(*snapshot->grants));
}

/* Keeps an error only if the read has failed in the end. */
static void trouble_keep(enum vouch_error_code code, struct vouch_error *error)
{
	if (code == VOUCH_OK)
		memset(error, 0, sizeof(*error));
}

/* A collection that is repeated reads all of it again. */
void snapshot_records_read(struct vouch_context *context,
			   struct vouch_deadline deadline, void *into)
{
	VOUCH_LOCAL(struct vouch_notes_told, published);
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	struct vouch_error cluster = { 0 }, notes = { 0 }, grants = { 0 },
			   overrides = { 0 };
	struct look *snapshot = into;
	enum vouch_error_code code;

	vouch__clock_utc(snapshot->when);
	trouble_keep(cluster_read(context, deadline, snapshot, &cluster),
		     &cluster);
	VOUCH_PRINT(snapshot->cluster_error, "%.200s", cluster.text);
	code = context->cluster && ops->notes_observe
		       ? ops->notes_observe(context->cluster, deadline,
					    published, &notes)
		       : VOUCH_E_NOT_FOUND;
	trouble_keep(code, &notes);
	if (code != VOUCH_OK)
		published->count = 0;
	ends_read(published, snapshot);
	for (uint32_t i = 0;
	     code == VOUCH_OK && i < snapshot->config->member_count; i++)
		snapshot->scene.reported[i] = VOUCH_REPORT_MISSING;
	fencing_snapshots_read(published, snapshot);
	vouch__crashes_read(snapshot->config,
			    &snapshot->crashes[snapshot->here]);
	vouch__policy_state_read(snapshot->config, &snapshot->policy);
	code = vouch__granted_read(context, deadline, granted, &grants);
	snapshot->records_error = grants;
	trouble_keep(code, &snapshot->records_error);
	/* A silent cluster is reported once, with the operator overrides. */
	if (code == VOUCH_OK &&
	    (granted->cluster == VOUCH_OK || !context->cluster))
		trouble_keep(code, &grants);
	grants_count(granted, snapshot);
	lost_records_find(context, granted, published,
			  granted->cluster == VOUCH_OK ? &notes : &grants,
			  &snapshot->records);
	code = vouch__words_observe(context, deadline, &snapshot->overrides,
				    &overrides);
	trouble_keep(code, &overrides);
	/* If a grant may be missing, no override is certain to be valid
	 * (P6-A1). */
	if (code != VOUCH_OK || grants.text[0] != '\0')
		snapshot->overrides.count = 0;
	memcpy(snapshot->troubles[0], grants.text, sizeof(grants.text));
	memcpy(snapshot->troubles[1], overrides.text, sizeof(overrides.text));
}
