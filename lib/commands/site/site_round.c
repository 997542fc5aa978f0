/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What each round does at either site, and what it does at the primary site. */
#include <fcntl.h>
#include <sys/file.h>
#include <time.h>

#include "authority/contract.h"
#include "authority/receipts.h"
#include "commands/members.h"
#include "commands/site/site.h"
#include "common/crc32c.h"
#include "commands/password/password.h"
#include "common/file_system.h"
#include "common/log_line.h"
#include "common/program.h"
#include "engines/postgresql/admin/reload.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/cluster_records.h"
#include "records/context.h"
#include "records/peers/peer_positions.h"
#include "records/peers/testimony.h"
#include "records/sites/site_state.h"
#include "standby/standby.h"
#include "standby/upstream.h"
#include "storage/state_file.h"

enum {
	SOON_MS = 30000,
	LOCK_PAUSE_MS = 100,
	ROUNDS_MS = 60000,
	YIELDED_MS = 500
};

static VOUCH_TABLE(request_shape, site_request,
	VOUCH_OPTIONAL(site_request, intent, "intent", U64),
	VOUCH_SITE_FIELD(site_request, generation, "generation"),
	VOUCH_SITE_FIELD(site_request, after, "after"),
	VOUCH_FIELD(site_request, epoch, "epoch", U64),
	VOUCH_FIELD(site_request, until_s, "until", U64),
	VOUCH_OPTIONAL(site_request, confirming, "confirming", NAME),
);

struct vouch_deadline site_soon(void)
{
	return vouch__deadline_in(SOON_MS);
}

void site_log(const char *text)
{
	vouch__log(LOG_NOTICE, "site: %s", text);
}

enum vouch_error_code site_file_lock(struct site_run *it,
				     enum vouch_state_file file,
				     int patience_ms, int *lock)
{
	const struct vouch_deadline patience = vouch__deadline_in(patience_ms);
	char path[PATH_MAX];

	*lock = -1;
	VOUCH_TRY(VOUCH_BUILD(path, &it->error, "%s/%s", it->config->state_dir,
			      vouch__state_files[file].name));
	*lock = open(path, O_RDWR | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (*lock < 0)
		return vouch__error_set(&it->error, VOUCH_E_IO,
					"could not create lock file %.400s: %m",
					path);
	while (flock(*lock, LOCK_EX | LOCK_NB) != 0) {
		if (!vouch__wait(patience, LOCK_PAUSE_MS)) {
			(void)close(*lock);
			*lock = -1;
			return vouch__error_set(
				&it->error, VOUCH_E_BUSY,
				"another 'vouch site' is running on this node "
				"(P6-A2). Try again in a minute");
		}
	}
	return VOUCH_OK;
}

void site_file_unlock(int *lock)
{
	vouch__lock_release(*lock);
	*lock = -1;
}

enum vouch_error_code site_lock(struct site_run *it, int patience_ms)
{
	return site_file_lock(it, VOUCH_FILE_SITE_LOCK, patience_ms, &it->lock);
}

void site_unlock(struct site_run *it)
{
	site_file_unlock(&it->lock);
}

enum vouch_error_code site_request_write(struct site_run *it,
					 const struct site_request *request)
{
	if (request &&
	    vouch__shape_write(&request_shape, request, it->written,
			       sizeof(it->written), &it->error) != VOUCH_OK)
		return it->error.code;
	return vouch__named_store(&it->context, VOUCH_NAMED_SITE_REQUEST,
				  &request_shape, request, &it->error);
}

static enum vouch_error_code request_read(struct site_run *it,
					  struct site_request *request)
{
	char text[VOUCH_NAMED_SIZE];

	VOUCH_TRY(it->context.cluster_ops->site_request_settle(
		it->context.cluster, site_soon(), 0, text, &it->error));
	if (text[0] == '\0' || vouch__shape_parse(&request_shape, text, request,
						  &it->error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(
		&it->error,
		"could not read the CIB record " VOUCH_NAMED_SITE_REQUEST);
}

/* A list that does not fit is left out, and the other site keeps its own. */
static void members_put(const struct vouch_config *config,
			char text[VOUCH_SITE_MEMBERS_SIZE])
{
	for (uint32_t i = 0; i + config->kept_count < config->member_count;
	     i++) {
		const size_t used = strlen(text);

		if (vouch__build(text + used, VOUCH_SITE_MEMBERS_SIZE - used,
				 NULL, "%s%s=[%s]:%u", i > 0 ? " " : "",
				 config->members[i].name,
				 config->members[i].host,
				 config->members[i].port) != VOUCH_OK) {
			text[0] = '\0';
			return;
		}
	}
}

static void echoes_put(struct site_run *it)
{
	const struct site_view *view = &it->view;

	if (!vouch__site_may_echo(&view->facts, it->notice.is_confirming))
		return;
	for (uint32_t i = view->own_count; i < view->both.member_count; i++) {
		const struct vouch_site_answer *answer = &view->answers[i];
		const char *name = view->both.members[i].name;

		if (answer->answers)
			vouch__site_echo_add(&it->notice, name, answer->run);
		if (answer->notice.intent != 0)
			vouch__site_echo_add(&it->notice, name,
					     answer->notice.intent);
	}
}

static void notice_begin(struct site_run *it)
{
	struct vouch_site_notice *notice = &it->notice;

	*notice = (struct vouch_site_notice){
		.system_id = it->local.system_id,
		.run = it->view.answers[it->view.here].run,
		.state = it->view.facts.own,
		.wal_epoch = it->local.epoch,
		.intent = site_intent_is_own(it) ? it->intent : 0,
		.doubted = it->view.doubted,
		.generation = it->view.generation,
		.is_confirming = it->confirming[0] != '\0',
		.is_primary = it->local.state == VOUCH_RUN_WRITABLE &&
			      vouch__holds_authority(it->config, &it->local),
		.streams = it->local.state == VOUCH_RUN_STANDBY &&
			   it->local.receiving == VOUCH_YES,
		.wishes_move = it->is_requested,
	};
	memcpy(notice->database, it->config->name, VOUCH_NAME_SIZE);
	memcpy(notice->site, it->view.sites.own, VOUCH_NAME_SIZE);
	memcpy(notice->other, it->view.sites.other, VOUCH_NAME_SIZE);
	memcpy(notice->node, it->config->node, VOUCH_NAME_SIZE);
	members_put(it->config, notice->members);
	if (notice->is_confirming && site_follows(&it->view))
		notice->state.role = VOUCH_SITE_TAKES;
	echoes_put(it);
}

static enum vouch_error_code cluster_open(struct site_run *it)
{
	vouch__context_close(&it->context);
	VOUCH_TRY(vouch__context_open(&it->context, it->config, 1, site_soon(),
				      &it->error));
	if (!it->context.cluster_ops)
		return site_refuse(it,
				   "two sites require Pacemaker at each site");
	if (!it->context.cluster)
		return cluster_is_silent(it->config, &it->error);
	return vouch__contract_load(it->config, &it->error);
}

/* This is also how a node hears that the other site was removed. */
static enum vouch_error_code sites_share(struct site_run *it)
{
	const int were_known =
		site_view_begin(it->config, &it->view, &it->error) == VOUCH_OK;
	enum vouch_error_code code =
		vouch__sites_share(&it->context, &it->error);

	if (code == VOUCH_OK)
		code = site_removed_check(it);
	if (were_known && !vouch__sites_are_known(it->config))
		site_access_end(it);
	return code;
}

static void local_observe(struct site_run *it)
{
	if (it->context.engine->local_observe(
		    it->config,
		    vouch__deadline_in(it->config->probe_timeout_ms),
		    &it->local, VOUCH_IGNORED) != VOUCH_OK)
		memset(&it->local, 0, sizeof(it->local));
}

enum vouch_error_code site_open(struct site_run *it)
{
	VOUCH_TRY(cluster_open(it));
	VOUCH_TRY(cluster_is_quorate(&it->context, site_soon(), &it->error));
	return sites_share(it);
}

static enum vouch_error_code sites_query(struct site_run *it)
{
	struct site_request request = { .epoch = 0 };

	VOUCH_TRY(site_view_begin(it->config, &it->view, &it->error));
	/* vouch site lost claims before it removes the record of its prompt. In
	 * this order, a notice cannot miss both of them (P6-A1). */
	site_view_ask(&it->view, 0, it->view.both.member_count, site_soon());
	VOUCH_TRY(request_read(it, &request));
	VOUCH_TRY(site_view_finish(&it->context, site_soon(), &it->view,
				   &it->error));
	it->is_requested = request.epoch == it->view.standing.last.epoch &&
			   request.until_s > (uint64_t)time(NULL);
	local_observe(it);
	memcpy(it->confirming, request.confirming, VOUCH_NAME_SIZE);
	it->intent = request.intent;
	notice_begin(it);
	it->view.facts.wal_epoch = it->local.epoch;
	/* A primary was promoted while its site was sure, or before there were
	 * two. */
	if (it->notice.is_primary)
		it->view.facts.sure_nearby = VOUCH_YES;
	return VOUCH_OK;
}

enum vouch_error_code site_query(struct site_run *it)
{
	VOUCH_TRY(site_open(it));
	return sites_query(it);
}

enum vouch_error_code site_takeovers_journal(struct site_run *it,
					     uint64_t *newest)
{
	VOUCH_LOCAL(struct vouch_granted, granted);

	VOUCH_TRY(vouch__granted_read(&it->context, site_soon(), granted,
				      &it->error));
	VOUCH_EACH (grant, granted->grants, granted->from_cluster)
		if (vouch__grant_is_taken(grant))
			VOUCH_TRY(vouch__records_follow(it->context.journal,
							grant, 1, &it->error));
	*newest = vouch__granted_epoch(granted->grants, granted->count,
				       VOUCH_GRANTED_AT_ALL);
	return granted->cluster;
}

/* The branch's grants are journalled first. If an older CIB removed their only
 * copy, this site would report an epoch from before its branch, and no
 * confirmation at the other site could name that branch. */
static enum vouch_error_code branch_keep(struct site_run *it)
{
	const struct vouch_site_branch *branch = &it->view.facts.own.branch;
	uint64_t newest;

	VOUCH_TRY(site_takeovers_journal(it, &newest));
	if (newest < branch->since)
		return VOUCH_OK;
	return vouch__sites_branch_keep(&it->context, branch, &it->error);
}

/* Returns true if a primary runs at either site now. */
static int shows_primary(const struct vouch_sites_facts *facts)
{
	VOUCH_EACH (peer, facts->peers, facts->peer_count)
		if (peer->fresh == VOUCH_YES && peer->writable == VOUCH_YES &&
		    peer->role == VOUCH_SITE_HOLDS)
			return 1;
	return facts->writable == VOUCH_YES && facts->sure == VOUCH_YES;
}

/* A change of the CIB would delay the promotion that follows a move. */
static enum vouch_error_code records_keep(struct site_run *it)
{
	const struct vouch_sites_facts *facts = &it->view.facts;

	/* A damaged record vetoes until a primary shows the state (P6-A1). */
	if (facts->condition != VOUCH_MALFORMED || shows_primary(facts))
		VOUCH_TRY(vouch__site_heard_keep(it->config, &facts->other,
						 &it->error));
	if (facts->own.branch.id == 0 && facts->writable != VOUCH_YES)
		return VOUCH_OK;
	return it->view.sites.branch.since < facts->own.branch.since
		       ? branch_keep(it)
		       : VOUCH_OK;
}

/* Another node may have been promoted on a later branch since this round read
 * the record of the sites. The next round then decides by that branch. */
static enum vouch_error_code yield(struct site_run *it)
{
	struct vouch_sites sites;

	VOUCH_TRY(vouch__sites_share(&it->context, &it->error));
	VOUCH_TRY(vouch__sites_read(it->config, &sites, &it->error));
	if (sites.branch.since > it->view.facts.own.branch.since)
		return VOUCH_OK;
	site_log("P6-A1: the other site has taken over, so this site "
		 "is now the standby site");
	return vouch__site_yield(&it->context, &it->view.facts, site_soon(),
				 &it->error);
}

enum vouch_error_code site_settle(struct site_run *it,
				  enum vouch_site_step *step)
{
	enum vouch_error_code code = records_keep(it);

	*step = vouch__site_step(&it->view.facts);
	if (*step == VOUCH_SITE_YIELD)
		return yield(it);
	if (*step == VOUCH_SITE_PAUSE) {
		site_log("P6-A1: the other site has a primary with a different "
			 "history, so this node must not be the primary");
		return vouch__site_pause(it->config, &it->error);
	}
	if (code != VOUCH_OK || *step != VOUCH_SITE_TRUST)
		return code;
	VOUCH_TRY(vouch__site_make_sure(it->config, &it->error));
	it->view.facts.sure = VOUCH_YES;
	return VOUCH_OK;
}

enum vouch_site_move_step site_move_step(const struct site_run *it)
{
	const struct site_view *view = &it->view;
	struct vouch_site_move move = {
		.is_primary = it->notice.is_primary,
		.is_wished = it->is_requested || site_is_requested_there(view),
		.is_for_file = strcmp(view->standing.last.request_id,
				      VOUCH_CEDED_BY_FILE) == 0,
		.has_offer = site_seal_reporter(view) < view->both.member_count,
	};

	for (uint32_t i = view->own_count; i < view->both.member_count; i++)
		move.is_ready |= view->answers[i].is_recent &&
				 view->answers[i].notice.state.role ==
					 VOUCH_SITE_FOLLOWS &&
				 view->answers[i].notice.ready_for ==
					 view->standing.epoch;
	return vouch__site_move_step(&view->facts, &move);
}

static enum vouch_error_code notice_path(const struct vouch_config *config,
					 char path[PATH_MAX],
					 struct vouch_error *error)
{
	return vouch__build(path, PATH_MAX, error, "%s/%s", config->state_dir,
			    vouch__state_files[VOUCH_FILE_SITE_NOTICE].name);
}

enum vouch_error_code site_notice_put(struct site_run *it)
{
	char path[PATH_MAX], text[SITE_TEXT_SIZE];
	VOUCH_OWNED_TEXT(request) = NULL;

	it->notice.password = password_last_serial(it->config);
	request = password_last_text(it->config);
	it->notice.at_ms = (uint64_t)vouch__clock_ms();
	it->notice.is_sure = vouch__site_is_sure(it->config);
	VOUCH_TRY(notice_path(it->config, path, &it->error));
	VOUCH_TRY(site_notice_sign(it->config, &it->notice, text, &it->error));
	/* The request needs no signature: only a member can encrypt one. */
	VOUCH_TRY(vouch__build(text + strlen(text), sizeof(text) - strlen(text),
			       &it->error, "%s", request ? request : ""));
	return vouch__whole_write(&(struct vouch_whole_file){ .path = path,
							      .text = text,
							      .mode = 0600 },
				  &it->error);
}

/* Takes part in a `vouch password` of the other site. */
static void password_follow(struct site_run *it)
{
	const struct site_view *view = &it->view;
	struct vouch_error error = { 0 };
	uint32_t from = 0;
	uint64_t newest = password_last_serial(it->config);

	for (uint32_t i = view->own_count; i < view->both.member_count; i++)
		if (view->answers[i].notice.password > newest) {
			newest = view->answers[i].notice.password;
			from = i;
		}
	if (from == 0)
		return;
	if (password_request_fetch(&it->context, &view->both.members[from],
				   &error) == VOUCH_OK &&
	    vouch__password_tend(&it->context, &error) == VOUCH_OK)
		it->again_ms = 1;
	else
		site_log(error.text);
}

/* `vouch member` at the other site changes whom this one asks and lets in. */
static void members_keep(struct site_run *it)
{
	VOUCH_LOCAL(struct vouch_config, both);
	struct vouch_sites sites = it->view.sites;
	struct vouch_error error = { 0 };
	const char *published = NULL;

	for (uint32_t i = it->view.own_count; i < it->view.both.member_count;
	     i++) {
		const struct vouch_site_answer *answer = &it->view.answers[i];

		if (answer->is_recent && published &&
		    strcmp(published, answer->notice.members) != 0)
			return;
		if (answer->is_recent)
			published = answer->notice.members;
	}
	if (!published || published[0] == '\0' ||
	    strcmp(published, sites.members) == 0)
		return;
	memcpy(sites.members, published, sizeof(sites.members));
	if (vouch__sites_both(it->config, &sites, both, &error) != VOUCH_OK ||
	    vouch__sites_write(&it->context, &sites, &error) != VOUCH_OK)
		site_log(error.text);
}

/* A node of a standby site is verified by the other site's primary. */
static void witness_become(struct site_run *it)
{
	if (it->view.reports.nodes[it->view.here].uninterrupted == VOUCH_YES ||
	    !vouch__site_is_verified(&it->view.facts))
		return;
	vouch__testimony_claimed(&it->context, it->view.standing.last.epoch,
				 site_soon());
	vouch__peer_positions_tell(&it->context, site_soon());
}

static void seen_keep(struct site_run *it)
{
	struct site_view *view = &it->view;
	const uint32_t primary = site_other_primary(view);
	struct vouch_error error = { 0 };

	view->seen.testifies = 1;
	view->seen.epoch = view->facts.other.epoch;
	if (primary < view->both.member_count) {
		memcpy(view->seen.primary, view->both.members[primary].name,
		       VOUCH_NAME_SIZE);
		view->seen.position = view->answers[primary].position;
		view->seen.at_ms = (uint64_t)vouch__clock_ms();
	}
	/* The journal outlasts a configuration that somebody replaces (P6-A1).
	 */
	if (site_seen_write(it->config, &view->seen, &error) != VOUCH_OK ||
	    (site_follows(view) &&
	     vouch__records_follow(it->context.journal, &view->standing.last, 1,
				   &error) != VOUCH_OK))
		site_log(error.text);
	else if (site_follows(view))
		witness_become(it);
	if (view->facts.newer != VOUCH_NO_NODE &&
	    vouch__site_grants_learn(
		    &it->context, it->config->members[view->facts.newer].name,
		    site_soon(), &error) != VOUCH_OK)
		site_log(error.text);
}

/* The agent sets the score only when something happens at this site. */
static void score_keep(struct site_run *it)
{
	struct vouch_cluster_node node;

	if ((it->local.state != VOUCH_RUN_STANDBY &&
	     it->local.state != VOUCH_RUN_WRITABLE) ||
	    member_node(&it->context, site_soon(), it->config->node, &node,
			VOUCH_IGNORED) != VOUCH_OK)
		return;
	if (!vouch__site_bars(&it->context, site_soon())) {
		if (node.score <= VOUCH_SCORE_REFUSED)
			vouch__score_offer(&it->context, site_soon());
	} else if (node.score > VOUCH_SCORE_REFUSED) {
		vouch__score_bar(&it->context, site_soon());
	}
}

static enum vouch_error_code round_run(struct site_run *it)
{
	enum vouch_error_code code = site_open(it);
	enum vouch_site_step step;

	it->again_ms = 0;
	if (code != VOUCH_OK || vouch__site_is_watched(it->config, NULL))
		return code;
	VOUCH_TRY(sites_query(it));
	/* The grant of a killed command is journalled before its prompt goes.
	 */
	if (site_settle(it, &step) != VOUCH_OK)
		site_log(it->error.text);
	site_intent_keep(it);
	if (step == VOUCH_SITE_YIELD)
		it->again_ms = YIELDED_MS;
	else
		code = site_follows(&it->view) ? site_follow(it)
					       : site_hold(it);
	/* Clients wait for the next round. */
	if (it->again_ms != 1) {
		score_keep(it);
		site_access_keep(it);
		members_keep(it);
		password_follow(it);
	}
	seen_keep(it);
	return code;
}

enum vouch_error_code site_tend(struct site_run *it)
{
	const struct vouch_deadline end = vouch__deadline_in(ROUNDS_MS);
	const int is_awaited = vouch__site_check_is_due(it->config);
	enum vouch_error_code code = cluster_open(it);

	if (code == VOUCH_OK)
		code = site_lock(it, is_awaited ? SOON_MS : 0);
	/* The agent waits for the check of a removed site, and for no round. */
	if (code == VOUCH_OK && is_awaited)
		return site_open(it);
	if (code != VOUCH_OK)
		return code == VOUCH_E_BUSY ? VOUCH_OK : code;
	do {
		vouch__pause(it->again_ms);
		code = round_run(it);
		if (code != VOUCH_OK)
			site_log(it->error.text);
	} while (it->again_ms > 0 && vouch__deadline_left_ms(end) > 0);
	site_unlock(it);
	return code;
}

void site_tend_aside(const struct vouch_call *call)
{
	const struct vouch_program program = {
		.path = "/proc/self/exe",
		.argv = VOUCH_LIST("vouch", "site", "tend", "--node",
				   call->config.node, "--config",
				   call->config_used),
		.as_root = 1,
		.has_session = 1,
		.remains = VOUCH_STAYS,
	};
	pid_t child;

	/* If the program does not start, the next monitor starts it. */
	(void)!vouch__program_start(&program, &child);
}

/* --- What the other site needs of this server: access, and WAL. --- */

char *site_access_lines(const struct vouch_config *config,
			struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_config, both);
	struct vouch_sites sites;

	if (vouch__sites_read(config, &sites, VOUCH_IGNORED) != VOUCH_OK)
		return vouch__pg_access_lines(config, error);
	return vouch__sites_both(config, &sites, both, error) == VOUCH_OK
		       ? vouch__pg_access_lines(both, error)
		       : NULL;
}

/* Once for each list of nodes: afterwards the lines are the administrator's to
 * change. Earlier releases wrote only the lines before the comment. */
static enum vouch_error_code entry_keep(struct site_run *it,
					struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_pg_seen, server);
	VOUCH_OWNED_TEXT(lines) = site_access_lines(it->config, error);
	const uint32_t sum =
		lines ? vouch__crc32c(0, lines, strcspn(lines, "#")) : 0;

	if (!lines)
		return error->code;
	if (sum == it->view.seen.access)
		return VOUCH_OK;
	vouch__pg_setup_inspect(it->config, site_soon(), server);
	if (!server->answers)
		return vouch__error_set(error, VOUCH_E_ENGINE, "%s",
					server->silence.text);
	VOUCH_TRY(vouch__pg_access_write(it->config, server->hba_file, lines,
					 error));
	VOUCH_TRY(vouch__pg_plain_reload(it->config, site_soon(), error));
	it->view.seen.access = sum;
	return VOUCH_OK;
}

/* Any node may be the next one that the other site streams from. 0: nobody
 * there answers. */
static uint64_t needed_from(const struct site_view *view)
{
	uint64_t least = 0;

	for (uint32_t i = view->own_count; i < view->both.member_count; i++)
		if (view->answers[i].position != 0 &&
		    (least == 0 || view->answers[i].position < least))
			least = view->answers[i].position;
	return least;
}

void site_access_keep(struct site_run *it)
{
	const struct site_view *view = &it->view;
	/* The node that streams from the other site retains WAL for this site's
	 * nodes. */
	const uint32_t first =
		site_follows(view) && vouch__config_member(it->config,
							   it->notice.source)
			? 0
			: view->own_count;
	struct vouch_error error = { 0 };

	if (it->local.state != VOUCH_RUN_STANDBY &&
	    it->local.state != VOUCH_RUN_WRITABLE)
		return;
	if (entry_keep(it, &error) != VOUCH_OK)
		site_log(error.text);
	if (vouch__pg_site_keep(it->config, needed_from(view),
				&view->both.members[first],
				view->both.member_count - first, site_soon(),
				&error) != VOUCH_OK)
		site_log(error.text);
}

void site_access_end(struct site_run *it)
{
	const struct site_view *view = &it->view;
	struct vouch_error error = { 0 };

	if (entry_keep(it, &error) != VOUCH_OK ||
	    vouch__pg_site_forget(it->config,
				  &view->both.members[view->own_count],
				  view->both.member_count - view->own_count,
				  site_soon(), &error) != VOUCH_OK ||
	    vouch__state_forget(it->config, VOUCH_FILE_SITE_SEEN, &error) !=
		    VOUCH_OK)
		site_log(error.text);
	/* No later round would return a score that the other site had cost. */
	local_observe(it);
	score_keep(it);
}

/* --- A round at the primary site, which may have to hand over. --- */

enum {
	DEMOTION_MS = 150000,
	CHECK_MS = 10,
	REQUEST_MS = 500,
	UNSURE_MS = 2000
};

/* Without a score Pacemaker demotes it. Where the demotion does not cede, a
 * standby here takes over as after any other. */
enum vouch_error_code site_leave(struct site_run *it, const char *request)
{
	const struct vouch_deadline patience = vouch__deadline_in(DEMOTION_MS);
	struct vouch_site_leaving leaving = { "" };

	VOUCH_TRY(cluster_is_acting(&it->context, site_soon(), &it->error));
	VOUCH_TRY(VOUCH_BUILD(leaving.request, &it->error, "%s", request));
	VOUCH_TRY(vouch__site_cede_ask(&it->context, &it->view.facts,
				       site_soon(), &it->error));
	VOUCH_TRY(vouch__receipts_check(&it->context, &it->error));
	VOUCH_TRY(vouch__majority_check(&it->context, VOUCH_NEEDS_WITNESSES,
					&it->error));
	VOUCH_TRY(vouch__promoted_await(&it->context, it->config->node,
					site_soon(), &it->error));
	VOUCH_TRY(vouch__site_leaving_write(it->config, &leaving, &it->error));
	site_log("demoting this primary, so that the other site can take over");
	vouch__score_bar(&it->context, site_soon());
	while (vouch__site_is_leaving(it->config, &leaving) &&
	       vouch__wait(patience, CHECK_MS))
		continue;
	return vouch__state_forget(it->config, VOUCH_FILE_SITE_LEAVING,
				   &it->error);
}

/* A standby that was led while this site followed confirms nothing yet. */
static void standby_lead(struct site_run *it)
{
	struct vouch_error error = { 0 };

	if (it->local.state == VOUCH_RUN_STANDBY &&
	    vouch__pg_is_relayed(it->config, NULL) &&
	    vouch__primary_check(&it->context, site_soon(), &error) != VOUCH_OK)
		site_log(error.text);
}

static void notice_open(struct site_run *it)
{
	struct vouch_error error = { 0 };
	char path[PATH_MAX];

	if (notice_path(it->config, path, &error) != VOUCH_OK ||
	    vouch__pg_site_open(it->config, path, site_soon(), &error) !=
		    VOUCH_OK)
		site_log(error.text);
}

/* An older CIB has the cession again, which vetoes every promotion here. */
static void takeover_keep(struct site_run *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_grant, grants, VOUCH_GRANTS_MAX);
	const struct vouch_site_standing *standing = &it->view.standing;
	struct vouch_error error = { 0 };
	uint32_t count = VOUCH_GRANTS_MAX;

	if (standing->in_cluster >= standing->last.epoch ||
	    !vouch__grant_is_taken(&standing->last))
		return;
	if (vouch__granted_observe(&it->context, site_soon(), grants, &count,
				   &error) == VOUCH_OK)
		vouch__grant_keep(&it->context, grants, count, site_soon());
	else
		site_log(error.text);
}

enum vouch_error_code site_hold(struct site_run *it)
{
	const enum vouch_site_move_step step = site_move_step(it);
	enum vouch_error_code code;

	if (it->view.facts.sure != VOUCH_YES)
		it->again_ms = UNSURE_MS;
	if (it->notice.is_primary)
		notice_open(it);
	code = site_notice_put(it);
	standby_lead(it);
	takeover_keep(it);
	VOUCH_TRY(code);
	if (step == VOUCH_MOVE_NOTHING) {
		if (it->notice.is_primary && it->is_requested)
			it->again_ms = REQUEST_MS;
		return VOUCH_OK;
	}
	if (step != VOUCH_MOVE_DEMOTE)
		VOUCH_TRY(vouch__majority_check(
			&it->context, VOUCH_NEEDS_WITNESSES, &it->error));
	code = step == VOUCH_MOVE_DEMOTE
		       ? site_leave(it, VOUCH_CEDED_BY_MOVE)
		       : vouch__site_cede(&it->context, &it->view.facts,
					  VOUCH_CEDED_BY_MOVE, site_soon(),
					  &it->error);
	it->again_ms = code == VOUCH_OK;
	return code;
}
