/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file sets this node's promotion score. The score only guides Pacemaker
 * to the best candidate. No verdict depends on it.
 */
#include "records/authority/cluster_records.h"
#include "records/authority/veto_records.h"
#include "records/peers/peer_positions.h"
#include "records/sites/sites.h"
#include "standby/standby.h"
#include "storage/state_file.h"

enum {
	SCORE_PRIMARY = 2000, /* also in a constraint of the readers' address */
	SCORE_FIRST = VOUCH_SCORE_FIRST,
	SCORE_STEP = 10,
	/* The last primary needs no other node's WAL. */
	SCORE_HOLDER = SCORE_FIRST + SCORE_STEP / 2,
	/* A last primary with a delay ranks below others with the same WAL. */
	SCORE_LATE = SCORE_STEP / 2 - 1,
	SCORE_REFUSED = VOUCH_SCORE_REFUSED,
	SCORE_INSTEAD = 700, /* more than all ranks together (veto_records.h) */
};

enum vouch_error_code vouch__missing_find(const struct vouch_context *context,
					  enum vouch_data_check depth,
					  struct vouch_deadline deadline,
					  struct vouch_missing *missing,
					  struct vouch_error *error)
{
	memset(missing, 0, sizeof(*missing));
	return context->engine->data_check
		       ? context->engine->data_check(context->config, depth,
						     deadline, missing, error)
		       : VOUCH_OK;
}

int vouch__is_incomplete(const struct vouch_context *context,
			 struct vouch_deadline deadline)
{
	struct vouch_missing missing;

	return vouch__missing_find(context, VOUCH_DATA_RECORDED, deadline,
				   &missing, VOUCH_IGNORED) == VOUCH_OK &&
	       missing.place[0] != '\0';
}

/* A running primary keeps its score even if it has lost files. No other node
 * may be able to replace it. */
static int score_set(struct vouch_context *context,
		     struct vouch_deadline deadline, int score, int remove)
{
	struct vouch_error error = { 0 };

	if (!context->cluster)
		return 0;
	if (!remove && score != SCORE_PRIMARY &&
	    vouch__is_incomplete(context, deadline))
		score = VOUCH_SCORE_NO_READERS;
	if (!remove && score > 0 && vouch__site_bars(context, deadline))
		score = SCORE_REFUSED;
	if (VOUCH_MANAGER(context, score_set, deadline, score, remove,
			  &error) == VOUCH_OK)
		return 1;
	vouch__standby_report(context, error.text);
	return 0;
}

int vouch__is_another_first(struct vouch_context *context,
			    struct vouch_deadline deadline)
{
	struct vouch_cluster_node nodes[VOUCH_NODES_MAX] = { 0 };
	const uint32_t count =
		vouch__peer_states(context, deadline, nodes, NULL);
	int is_so = 0;

	for (uint32_t i = 0; i < count; i++)
		is_so |= strcmp(nodes[i].name, context->config->node) != 0 &&
			 nodes[i].online == VOUCH_YES &&
			 nodes[i].score > SCORE_HOLDER &&
			 nodes[i].score < SCORE_PRIMARY;
	return is_so;
}

void vouch__score_withdraw(struct vouch_context *context,
			   struct vouch_deadline deadline)
{
	(void)score_set(context, deadline, 0, 1);
}

void vouch__score_bar(struct vouch_context *context,
		      struct vouch_deadline deadline)
{
	(void)score_set(context, deadline, SCORE_REFUSED, 0);
}

void vouch__score_bar_down(struct vouch_context *context,
			   struct vouch_deadline deadline)
{
	(void)score_set(context, deadline, VOUCH_SCORE_NO_READERS, 0);
}

int vouch__score_resign(struct vouch_context *context,
			struct vouch_deadline deadline)
{
	return score_set(context, deadline, SCORE_HOLDER, 0);
}

/* Returns the newest valid epoch, and names its node. A promotion that was
 * interrupted before its epoch row counts too. */
static uint64_t newest_grant(struct vouch_context *context,
			     struct vouch_deadline deadline,
			     const struct vouch_local *local,
			     char holder[VOUCH_NAME_SIZE])
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	const struct vouch_cluster_grant *last;

	/* After an error the list still has the grants that could be read. */
	(void)!vouch__granted_read(context, deadline, granted, VOUCH_IGNORED);
	last = VOUCH_LAST_GRANT(granted, STANDING);
	if (last && last->epoch > local->epoch) {
		memcpy(holder, last->holder, VOUCH_NAME_SIZE);
		return last->epoch;
	}
	memcpy(holder, local->epoch_holder, VOUCH_NAME_SIZE);
	return local->epoch;
}

int vouch__is_last_holder(struct vouch_context *context,
			  struct vouch_deadline deadline,
			  const struct vouch_local *local)
{
	char holder[VOUCH_NAME_SIZE];

	(void)newest_grant(context, deadline, local, holder);
	return strcmp(holder, context->config->node) == 0;
}

/* Returns true if this node was vetoed, and no epoch was granted since (P6-F3).
 * An unreadable record counts as a veto. */
static int is_refused(struct vouch_context *context,
		      struct vouch_deadline deadline,
		      const struct vouch_local *local)
{
	struct vouch_refusal refusal;
	struct vouch_error error = { 0 };
	char holder[VOUCH_NAME_SIZE];
	enum vouch_error_code code =
		vouch__refusal_read(context->config, &refusal, &error);

	if (code == VOUCH_E_NOT_FOUND)
		return 0;
	if (code != VOUCH_OK) {
		vouch__standby_report(context, error.text);
		return 1;
	}
	/* The monitor removes the record, together with the failure in
	 * Pacemaker. */
	return newest_grant(context, deadline, local, holder) <= refusal.epoch;
}

int vouch__is_refused(struct vouch_context *context,
		      struct vouch_deadline deadline)
{
	struct vouch_local local = { 0 };

	if (context->engine->local_observe(context->config, deadline, &local,
					   VOUCH_IGNORED) != VOUCH_OK)
		memset(&local, 0, sizeof(local));
	return is_refused(context, deadline, &local);
}

int vouch__stays_down(struct vouch_context *context,
		      struct vouch_deadline deadline)
{
	static const struct vouch_local none;
	struct vouch_refusal refusal;

	return vouch__refusal_read(context->config, &refusal, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       refusal.stays_down && is_refused(context, deadline, &none);
}

void vouch__refuse(struct vouch_context *context,
		   struct vouch_deadline deadline,
		   struct vouch_refusal *refusal)
{
	struct vouch_local local = { 0 };
	struct vouch_error error = { 0 };
	char holder[VOUCH_NAME_SIZE];

	if (context->engine->local_observe(context->config, deadline, &local,
					   &error) != VOUCH_OK)
		memset(&local, 0, sizeof(local));
	refusal->epoch = newest_grant(context, deadline, &local, holder);
	if (vouch__refusal_write(context->config, refusal, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
	if (vouch__next_candidate_read(context->config, refusal->epoch) ==
		    VOUCH_CANDIDATE_FIRST &&
	    vouch__next_candidate_write(context->config, refusal->epoch,
					VOUCH_CANDIDATE_SPENT,
					&error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
	(void)score_set(context, deadline, SCORE_REFUSED, 0);
}

/* A delayed standby would have to replay WAL first. It ranks below all other
 * standbys, which can fetch its WAL. */
static int delayed_score(const struct vouch_config *config, int score)
{
	return SCORE_FIRST - (int)config->member_count * SCORE_STEP -
	       (SCORE_FIRST - score) / SCORE_STEP;
}

/* Adjusts a standby's `score`, which so far reflects only its WAL position. */
static int standby_score(struct vouch_context *context,
			 struct vouch_deadline deadline,
			 const struct vouch_local *local, int score)
{
	char holder[VOUCH_NAME_SIZE];
	uint64_t newest = newest_grant(context, deadline, local, holder);
	const int is_delayed =
		context->engine->is_delayed(context->config, deadline);

	if (strcmp(holder, context->config->node) == 0)
		score += is_delayed ? -SCORE_LATE : SCORE_STEP / 2;
	else if (is_delayed)
		score = delayed_score(context->config, score);
	return vouch__next_candidate_read(context->config, newest) ==
			       VOUCH_CANDIDATE_FIRST
		       ? score + SCORE_INSTEAD
		       : score;
}

int vouch__offer_instead(struct vouch_context *context,
			 struct vouch_deadline deadline)
{
	struct vouch_local local = { 0 };
	struct vouch_error error = { 0 };
	char holder[VOUCH_NAME_SIZE];
	uint64_t newest = 0;
	enum vouch_error_code code = context->engine->local_observe(
		context->config, deadline, &local, &error);

	if (code == VOUCH_OK) {
		newest = newest_grant(context, deadline, &local, holder);
		if (vouch__next_candidate_read(context->config, newest) ==
		    VOUCH_CANDIDATE_SPENT)
			return 0;
		code = vouch__next_candidate_write(
			context->config, newest, VOUCH_CANDIDATE_FIRST, &error);
	}
	if (code != VOUCH_OK)
		vouch__standby_report(context, error.text);
	return code == VOUCH_OK &&
	       score_set(context, deadline,
			 standby_score(context, deadline, &local, SCORE_FIRST),
			 0);
}

void vouch__last_primary_prefer(struct vouch_context *context,
				struct vouch_deadline deadline)
{
	static const struct vouch_local none;
	struct vouch_error error = { 0 };
	char holder[VOUCH_NAME_SIZE];
	const uint64_t newest = newest_grant(context, deadline, &none, holder);

	if (strcmp(holder, context->config->node) == 0 &&
	    vouch__next_candidate_write(context->config, newest,
					VOUCH_CANDIDATE_FIRST,
					&error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

/* Users may have dropped the tables. Only a primary can write them again, and
 * its promotion is proven from their spare copy (P6-F3). */
static int has_epoch(struct vouch_context *context,
		     struct vouch_deadline deadline,
		     const struct vouch_local *local)
{
	VOUCH_LOCAL(struct vouch_log_record, rows);

	return local->epoch != 0 || (local->damage[0] &&
				     context->engine->records_observe(
					     context->config, deadline, rows,
					     VOUCH_IGNORED) == VOUCH_OK &&
				     rows->epoch_count > 0);
}

/* The primary gets the highest score, and the last primary the next one. These
 * are the scores of score_of_rank(), so that nothing changes before a
 * promotion. */
void vouch__score_offer(struct vouch_context *context,
			struct vouch_deadline deadline)
{
	struct vouch_local local = { 0 };
	struct vouch_refusal refusal;
	struct vouch_error error = { 0 };

	/* A server that still replays WAL is no candidate yet
	 * (long_replay.c). */
	if (context->engine->local_observe(context->config, deadline, &local,
					   &error) != VOUCH_OK ||
	    local.state == VOUCH_RUN_STARTING)
		return;
	/* A score would attract the address for readers. */
	if (local.awaits_hot_standby &&
	    !context->engine->is_reported(context->config))
		return;
	/* The server has diverged (P6-S2, P6-S3). */
	if (local.state == VOUCH_RUN_CLOSED) {
		(void)score_set(context, deadline, 0, 1);
		return;
	}
	/* A veto stays in force until the monitor ends it, even if another node
	 * was promoted since. Otherwise a constraint that prefers this node
	 * would cause veto after veto. */
	if (is_refused(context, deadline, &local) ||
	    (local.state != VOUCH_RUN_WRITABLE &&
	     vouch__refusal_read(context->config, &refusal, &error) !=
		     VOUCH_E_NOT_FOUND))
		(void)score_set(context, deadline, SCORE_REFUSED, 0);
	else if (!has_epoch(context, deadline, &local))
		vouch__standby_report(
			context, "no primary is recorded, so no node can be "
				 "promoted (P6-A3). On the primary, run: vouch "
				 "adopt");
	else
		(void)score_set(context, deadline,
				local.state == VOUCH_RUN_WRITABLE &&
						vouch__is_last_holder(context,
								      deadline,
								      &local)
					? SCORE_PRIMARY
					: standby_score(context, deadline,
							&local, SCORE_FIRST),
				0);
}

void vouch__offer_again(struct vouch_context *context,
			struct vouch_deadline deadline)
{
	struct vouch_error error = { 0 };
	int ended;

	if (vouch__refusal_clean(context->config, &ended, &error) != VOUCH_OK)
		vouch__standby_report(context, error.text);
	else if (ended)
		vouch__score_offer(context, deadline);
}

/* Finds the node of the newest epoch in this node's WAL. The server has just
 * reported that epoch, and is queried for the name only if no record has the
 * grant. */
static enum vouch_error_code own_epoch(struct vouch_context *context,
				       struct vouch_deadline deadline,
				       const struct vouch_probe *own,
				       struct vouch_local *local)
{
	VOUCH_LOCAL(struct vouch_granted, granted);

	/* After an error the list still has the grants that could be read. */
	(void)!vouch__granted_read(context, deadline, granted, VOUCH_IGNORED);
	memset(local, 0, sizeof(*local));
	local->epoch = own->epoch;
	for (uint32_t i = 0; i < granted->count && own->epoch != 0; i++) {
		if (granted->grants[i].epoch != own->epoch)
			continue;
		memcpy(local->epoch_holder, granted->grants[i].holder,
		       VOUCH_NAME_SIZE);
		return VOUCH_OK;
	}
	return context->engine->local_observe(context->config, deadline, local,
					      VOUCH_IGNORED);
}

/* Among nodes with the same WAL position the last primary ranks first, because
 * its proof needs no other node's answer. */
static int score_of_rank(struct vouch_context *context,
			 struct vouch_deadline deadline,
			 const struct vouch_probe *own, int rank)
{
	struct vouch_local local = { 0 };
	int score = SCORE_FIRST - rank * SCORE_STEP;

	if (own_epoch(context, deadline, own, &local) != VOUCH_OK)
		return score;
	if (is_refused(context, deadline, &local))
		return SCORE_REFUSED;
	return standby_score(context, deadline, &local, score);
}

void vouch__score_by_position(struct vouch_context *context,
			      const struct vouch_probe *probes,
			      struct vouch_deadline deadline)
{
	const struct vouch_config *config = context->config;
	struct vouch_error error = { 0 };
	uint32_t self = 0, rank = 0;

	for (uint32_t i = 0; i < config->member_count; i++) {
		if (strcmp(config->members[i].name, config->node) == 0)
			self = i;
	}
	if (vouch__peer_positions_raise(config, probes, NULL, &error) !=
	    VOUCH_OK)
		vouch__standby_report(context, error.text);
	vouch__peer_positions_tell_objections(context, probes, NULL, deadline);
	if (probes[self].condition != VOUCH_PRESENT)
		return;
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (probes[i].condition != VOUCH_PRESENT)
			continue;
		/* WAL positions do not matter while a primary runs. */
		if (probes[i].in_recovery != VOUCH_YES)
			return;
		if (i != self && vouch__is_further(&probes[i], &probes[self]))
			rank++;
	}
	(void)score_set(
		context, deadline,
		score_of_rank(context, deadline, &probes[self], (int)rank), 0);
}

/* A running action may have withdrawn the score, as a stop does. The newest
 * result is unknown during an action. */
static int is_without_score(struct vouch_context *context,
			    struct vouch_deadline deadline)
{
	const struct vouch_cluster_node own = vouch__peer_state(
		context, context->config->node, deadline, NULL);

	/* The score of a veto outlasts a record that was removed. */
	return own.online == VOUCH_YES &&
	       (own.score == 0 ||
		(own.score <= SCORE_REFUSED &&
		 vouch__state_is_there(context->config, VOUCH_FILE_REFUSAL) ==
			 VOUCH_NO)) &&
	       own.operations.last_result == VOUCH_RESULT_OK;
}

int vouch__score_is_lost(struct vouch_context *context,
			 struct vouch_deadline deadline)
{
	struct vouch_local local = { 0 };

	return is_without_score(context, deadline) &&
	       !vouch__is_incomplete(context, deadline) &&
	       context->engine->local_observe(context->config, deadline, &local,
					      VOUCH_IGNORED) == VOUCH_OK &&
	       local.state == VOUCH_RUN_STANDBY &&
	       has_epoch(context, deadline, &local) &&
	       local.incarnation[0] != '\0' && !local.awaits_hot_standby;
}
