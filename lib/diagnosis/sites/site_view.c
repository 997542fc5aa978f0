/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "diagnosis/sites/site_view.h"

#include <pthread.h>

#include "authority/site_handover.h"
#include "engines/postgresql/unprivileged.h"
#include "evidence/collect.h"
#include "records/peers/testimony.h"
#include "records/sites/site_state.h"
#include "storage/state_file.h"

/* Each monitor has the notice written again. */
enum { RECENT_MS = 90000 };

static VOUCH_TABLE(shape, site_seen,
	VOUCH_FIELD(site_seen, primary, "primary", NAME),
	VOUCH_FIELD(site_seen, position, "lsn", WIDE),
	VOUCH_FIELD(site_seen, at_ms, "at_ms", U64),
	VOUCH_FIELD(site_seen, epoch, "epoch", U64),
	VOUCH_FIELD(site_seen, confirmed, "confirmed", U64),
	VOUCH_FIELD(site_seen, access, "access", U32),
	VOUCH_OPTIONAL(site_seen, testifies, "testifies", FLAG),
);

enum vouch_error_code site_seen_write(const struct vouch_config *config,
				      const struct site_seen *seen,
				      struct vouch_error *error)
{
	return vouch__state_store(config, VOUCH_FILE_SITE_SEEN, &shape, seen,
				  error);
}

enum vouch_error_code site_view_begin(const struct vouch_config *config,
				      struct site_view *view,
				      struct vouch_error *error)
{
	enum vouch_error_code code;

	memset(view, 0, sizeof(*view));
	code = vouch__sites_read(config, &view->sites, error);
	if (code == VOUCH_E_NOT_FOUND)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%s has no second site. To see how to "
					"add one, run: vouch site --help",
					config->name);
	return code == VOUCH_OK ? site_view_open(config, view, error) : code;
}

enum vouch_error_code site_view_open(const struct vouch_config *config,
				     struct site_view *view,
				     struct vouch_error *error)
{
	view->own_count = config->member_count;
	view->here = (uint32_t)(vouch__config_member(config, config->node) -
				config->members);
	/* Without the file, nothing was seen yet. */
	(void)!vouch__state_load(config, VOUCH_FILE_SITE_SEEN, &shape,
				 &view->seen, VOUCH_IGNORED);
	return vouch__sites_both(config, &view->sites, &view->both, error);
}

struct asker {
	struct site_view *view;
	uint32_t node;
	struct vouch_deadline deadline;
	struct vouch_pg_site_answer response;
	pthread_t thread;
	struct vouch_pool *pool;
	int is_started;
};

static void *ask(void *data)
{
	struct asker *it = data;
	struct vouch_site_answer *answer = &it->view->answers[it->node];

	vouch__questions_join(it->pool);
	answer->answers = vouch__pg_site_ask(&it->view->both,
					     &it->view->both.members[it->node],
					     it->deadline, &it->response,
					     &answer->why) == VOUCH_OK;
	vouch__error_unprefix(&answer->why,
			      it->view->both.members[it->node].name);
	answer->reach = answer->answers		 ? VOUCH_REACH_ANSWERS
			: it->response.is_silent ? VOUCH_REACH_SILENT
						 : VOUCH_REACH_REFUSES;
	return NULL;
}

/* A notice counts for the node and the site that were asked. */
static enum vouch_error_code notice_take(const struct asker *it,
					 struct vouch_site_answer *answer)
{
	const struct site_view *view = it->view;
	const struct vouch_site_notice *notice = &answer->notice;
	const char *site = it->node < view->own_count ? view->sites.own
						      : view->sites.other;

	if (it->response.notice[0] == '\0')
		return vouch__error_set(
			&answer->why, VOUCH_E_NOT_FOUND,
			"the node has no record of the two sites yet");
	if (site_notice_read(&view->both, it->response.notice, &answer->notice,
			     &answer->why) != VOUCH_OK)
		return vouch__error_prefix(&answer->why,
					   "the node's site notice is invalid");
	/* Such a site names no branch, so no rule could order it (P6-S1). */
	if (notice->state.has_branch != VOUCH_YES)
		return vouch__error_set(&answer->why, VOUCH_E_STATE,
					"the node runs a release of vouch "
					"before 0.4.0. Upgrade it to 0.4.0");
	if (strcmp(notice->database, view->both.name) != 0 ||
	    strcmp(notice->site, site) != 0 ||
	    strcmp(notice->node, view->both.members[it->node].name) != 0)
		return vouch__error_set(
			&answer->why, VOUCH_E_CONFLICT,
			"the node identifies itself as %s of %s at site %s",
			notice->node, notice->database, notice->site);
	return VOUCH_OK;
}

static void answer_take(const struct asker *it,
			struct vouch_site_answer *answer)
{
	struct vouch_site_notice *notice = &answer->notice;

	answer->is_writable = it->response.is_writable;
	answer->position = it->response.position;
	answer->replayed = it->response.replayed;
	answer->run = it->response.started_ms;
	answer->has_notice = notice_take(it, answer) == VOUCH_OK;
	if (!answer->has_notice) {
		memset(notice, 0, sizeof(*notice));
		return;
	}
	answer->is_of_this_run = notice->run != 0 && notice->run == answer->run;
	answer->is_recent = notice->at_ms + RECENT_MS >= it->response.now_ms &&
			    notice->at_ms <= it->response.now_ms + RECENT_MS;
	if (answer->is_recent)
		return;
	notice->streams = notice->wishes_move = 0;
	(void)vouch__error_set(
		&answer->why, VOUCH_E_STATE,
		"the node's site notice is stale: no monitor operation runs "
		"there, or the node has no quorum");
}

void site_view_ask(struct site_view *view, uint32_t first, uint32_t end,
		   struct vouch_deadline deadline)
{
	VOUCH_LOCAL_ARRAY(struct asker, askers, VOUCH_NODES_MAX);
	const struct vouch_engine *engine = vouch__engine_of(&view->both);

	vouch__questions_begin(engine);
	for (uint32_t i = first; i < end && engine->questions_prepare; i++)
		engine->questions_prepare(&view->both, &view->both.members[i]);
	for (uint32_t i = first; i < end; i++) {
		memset(&view->answers[i], 0, sizeof(view->answers[i]));
		askers[i].pool = vouch__questions_pool();
		askers[i].view = view;
		askers[i].node = i;
		askers[i].deadline = vouch__deadline_within(
			deadline, view->both.probe_timeout_ms);
		askers[i].is_started = pthread_create(&askers[i].thread, NULL,
						      ask, &askers[i]) == 0;
	}
	for (uint32_t i = first; i < end; i++) {
		if (askers[i].is_started)
			(void)pthread_join(askers[i].thread, NULL);
		else
			(void)ask(&askers[i]);
		if (view->answers[i].answers)
			answer_take(&askers[i], &view->answers[i]);
	}
	vouch__questions_end(engine);
}

/* Of the CIB that the standing was read from. */
static void doubt_read(struct vouch_context *context, struct site_view *view)
{
	struct vouch_generation generation = { .doubted = 0 };
	struct vouch_testimony own;

	if (context->cluster && context->cluster_ops->generation_seen)
		context->cluster_ops->generation_seen(context->cluster,
						      &generation);
	if (generation.doubted == 0)
		return;
	if (vouch__testimony_own(context, &own, VOUCH_IGNORED) == VOUCH_OK)
		view->generation = own.generation;
	if (!generation.absent || view->generation != 0)
		view->doubted = generation.doubted;
}

static void testimony_add(const struct vouch_config *config, const char *node,
			  const struct vouch_testimony *testimony,
			  struct vouch_site_reports *all)
{
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (strcmp(config->members[i].name, node) != 0)
			continue;
		all->is_online[i] = 1;
		all->nodes[i].journal = testimony->journal;
		all->nodes[i].uninterrupted = testimony->uninterrupted;
		all->nodes[i].epoch = vouch__granted_epoch(
			testimony->grants, testimony->count,
			VOUCH_GRANTED_STANDING);
	}
	vouch__announcement_add(config, &testimony->announcement, all->nodes);
}

/* The epochs of an abandoned history or of a former setup refute nothing. */
static int is_of_other_history(const struct vouch_testimony *testimony,
			       uint64_t own)
{
	const struct vouch_history *its = &testimony->grants[0].history;

	return own != 0 && its->id != 0 && its->id != own &&
	       its->abandoned[0] != own;
}

/* Whatever cannot be read testifies to nothing. */
static void testimonies_read(struct vouch_context *context,
			     struct vouch_deadline deadline,
			     struct vouch_site_reports *all)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	VOUCH_LOCAL(struct vouch_notes_told, notes);
	VOUCH_LOCAL(struct vouch_testimony, testimony);
	const struct vouch_config *config = context->config;
	uint32_t count = VOUCH_NODES_MAX;
	uint64_t history;

	if (!context->cluster ||
	    vouch__testimony_full(context, deadline, testimony,
				  VOUCH_IGNORED) != VOUCH_OK)
		return;
	testimony_add(config, config->node, testimony, all);
	history = testimony->grants[0].history.id;
	if (context->cluster_ops->nodes_observe(context->cluster, deadline,
						nodes, &count,
						VOUCH_IGNORED) != VOUCH_OK ||
	    context->cluster_ops->notes_observe(context->cluster, deadline,
						notes,
						VOUCH_IGNORED) != VOUCH_OK)
		return;
	VOUCH_EACH (node, nodes, count) {
		if (node->online != VOUCH_YES ||
		    strcmp(node->name, config->node) == 0)
			continue;
		vouch__testimony_of(notes, node->name, testimony);
		if (is_of_other_history(testimony, history))
			memset(testimony, 0, sizeof(*testimony));
		if (vouch__config_member(config, node->name))
			testimony_add(config, node->name, testimony, all);
	}
}

/* A member that was rolled back still reports that it has every grant. So the
 * kernel judges each journal, as it does for a promotion (P6-S1). */
static void journals_judge(struct vouch_context *context,
			   struct vouch_deadline deadline,
			   struct vouch_site_reports *all)
{
	VOUCH_LOCAL(struct vouch_evidence, evidence);
	const struct vouch_request request = { .id = "site" };

	if (vouch__collect(context, &request, NULL, 0, deadline, evidence,
			   VOUCH_IGNORED) == VOUCH_OK)
		vouch__site_journals_judge(all, evidence);
}

/* The witnesses come first: the CIB must be no older than their testimony. */
enum vouch_error_code site_view_finish(struct vouch_context *context,
				       struct vouch_deadline deadline,
				       struct site_view *view,
				       struct vouch_error *error)
{
	enum vouch_error_code code;

	view->reports = (struct vouch_site_reports){ .count = view->own_count };
	testimonies_read(context, deadline, &view->reports);
	if (vouch__site_verified_mark(&view->reports))
		journals_judge(context, deadline, &view->reports);
	code = vouch__site_standing(context, deadline, &view->standing, error);
	doubt_read(context, view);
	site_view_facts(view);
	return code;
}

/* This site's records are read last, so that they are no older than the other
 * site's responses. */
enum vouch_error_code site_view_take(struct vouch_context *context,
				     struct vouch_deadline deadline,
				     struct site_view *view,
				     struct vouch_error *error)
{
	VOUCH_TRY(site_view_begin(context->config, view, error));
	site_view_ask(view, 0, view->both.member_count, deadline);
	return site_view_finish(context, deadline, view, error);
}

void site_view_facts(struct site_view *view)
{
	const struct vouch_site_answer *here = &view->answers[view->here];

	vouch__site_facts_read(&view->both, &view->standing, &view->facts);
	for (uint32_t i = 0; i < view->own_count; i++)
		vouch__site_neighbour_add(&view->facts, &view->answers[i],
					  (uint8_t)i, here->position);
	for (uint32_t i = view->own_count; i < view->both.member_count; i++)
		vouch__site_peer_add(&view->facts, &view->answers[i],
				     view->both.node,
				     view->intent ? view->intent : here->run);
	vouch__site_witnesses_set(&view->facts, &view->reports);
	vouch__site_doubt_add(&view->facts, view->answers, view->own_count,
			      view->here, view->doubted, view->generation);
}

static uint32_t writable_find(const struct site_view *view, uint32_t first,
			      uint32_t end)
{
	for (uint32_t i = first; i < end; i++)
		if (view->answers[i].is_writable)
			return i;
	return view->both.member_count;
}

uint32_t site_own_primary(const struct site_view *view)
{
	return writable_find(view, 0, view->own_count);
}

uint32_t site_other_primary(const struct site_view *view)
{
	return writable_find(view, view->own_count, view->both.member_count);
}

uint32_t site_furthest(const struct site_view *view, int of_other)
{
	const uint32_t none = view->both.member_count,
		       end = of_other ? none : view->own_count;
	uint32_t best = none;

	for (uint32_t i = of_other ? view->own_count : 0; i < end; i++)
		if (view->answers[i].answers &&
		    (best == none ||
		     view->answers[i].position > view->answers[best].position))
			best = i;
	return best;
}

uint32_t site_seal_reporter(const struct site_view *view)
{
	uint32_t i = vouch__site_seal_is_due(&view->facts)
			     ? view->own_count
			     : view->both.member_count;

	while (i < view->both.member_count &&
	       (view->answers[i].notice.seal_epoch == 0 ||
		view->answers[i].notice.state.epoch != view->facts.other.epoch))
		i++;
	return i;
}

uint32_t site_other_refusing(const struct site_view *view)
{
	uint32_t i = view->own_count;

	while (i < view->both.member_count &&
	       view->answers[i].reach != VOUCH_REACH_REFUSES)
		i++;
	return i;
}

int site_is_requested_there(const struct site_view *view)
{
	for (uint32_t i = view->own_count; i < view->both.member_count; i++)
		if (view->answers[i].notice.wishes_move &&
		    view->answers[i].notice.state.epoch ==
			    view->facts.other.epoch)
			return 1;
	return 0;
}

uint32_t site_others_answering(const struct site_view *view)
{
	uint32_t count = 0;

	for (uint32_t i = view->own_count; i < view->both.member_count; i++)
		count += view->answers[i].answers != 0;
	return count;
}

int64_t site_behind(const struct site_view *view, uint32_t node)
{
	const uint32_t primary = site_follows(view) ? site_other_primary(view)
						    : site_own_primary(view);

	if (primary == view->both.member_count || primary == node ||
	    !view->answers[node].answers)
		return -1;
	return view->answers[primary].position > view->answers[node].position
		       ? (int64_t)(view->answers[primary].position -
				   view->answers[node].position)
		       : 0;
}

int64_t site_lag(const struct site_view *view)
{
	const uint32_t best = site_furthest(view, !site_follows(view));

	return best < view->both.member_count ? site_behind(view, best) : -1;
}
