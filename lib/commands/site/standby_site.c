/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* A round at the standby site: it leads this node's standby, offers this site's
 * seal, and takes over with the seal of the other site. */
#include "authority/receipts.h"
#include "commands/members.h"
#include "commands/site/site.h"
#include "engines/postgresql/unprivileged.h"
#include "explain/phrase.h"
#include "kernel/decide.h"
#include "kernel/rules.h"
#include "records/authority/operator_records.h"
#include "records/context.h"
#include "records/peers/testimony.h"
#include "standby/standby.h"
#include "standby/upstream.h"

/*
 * --- The source of a node at the standby site. ---
 *
 * The first member that can do so streams from the other site, and the other
 * members stream from that member.
 *
 * At the other site a standby is a better source than the primary. A primary
 * that loses its power may have sent records that its successor never got, and
 * this whole site would then need a rewind. No node is promoted while a standby
 * that answers has more WAL (rule 550).
 */

enum { SOURCE_BEHIND_MAX = 16 << 20 };

static int is_current(const struct site_run *it, uint32_t node)
{
	return vouch__pg_is_relayed(it->config, &it->view.both.members[node]);
}

/* Returns true for a standby that receives the WAL of the other site's primary,
 * directly or through other standbys. */
static int is_good(const struct site_run *it, uint32_t node)
{
	const struct site_view *view = &it->view;
	const struct vouch_site_answer *answer = &view->answers[node];

	if (!answer->notice.streams || !answer->is_of_this_run ||
	    answer->is_writable ||
	    answer->position + SOURCE_BEHIND_MAX <
		    view->answers[view->here].position)
		return 0;
	if (node >= view->own_count)
		return answer->notice.state.role == VOUCH_SITE_HOLDS;
	return node < view->here && answer->notice.source[0] != '\0' &&
	       !vouch__config_member(it->config, answer->notice.source);
}

static int lead(struct site_run *it, uint32_t node)
{
	const struct vouch_member *member = &it->view.both.members[node];
	struct vouch_error error = { 0 };

	if (it->notice.streams && is_current(it, node))
		return 1;
	if (!it->view.answers[node].is_writable &&
	    vouch__pg_may_relay(it->config) != VOUCH_YES)
		return 0;
	it->notice.streams =
		vouch__relay_follow(&it->context, member,
				    it->view.answers[node].is_writable
					    ? VOUCH_NO
					    : VOUCH_YES,
				    NULL, site_soon(), &error) == VOUCH_OK;
	if (!it->notice.streams)
		site_log(error.text);
	return it->notice.streams;
}

/* The one that it has, if that is good, or else the first. */
static int lead_among(struct site_run *it, uint32_t first, uint32_t end,
		      int stays)
{
	for (uint32_t i = first; stays && i < end; i++)
		if (is_good(it, i) && is_current(it, i) && lead(it, i))
			return 1;
	for (uint32_t i = first; i < end; i++)
		if (is_good(it, i) && lead(it, i))
			return 1;
	return 0;
}

static void source_choose(struct site_run *it)
{
	const struct site_view *view = &it->view;
	const uint32_t none = view->both.member_count;
	const uint32_t primary = site_other_primary(view),
		       best = site_furthest(view, 1);

	if (lead_among(it, 0, view->own_count, 0))
		return;
	if (primary < none &&
	    view->answers[primary].notice.state.role == VOUCH_SITE_HOLDS) {
		if (!lead_among(it, view->own_count, none, 1))
			(void)lead(it, primary);
	} else if (site_seal_reporter(view) < none &&
		   view->answers[best].position >
			   view->answers[view->here].position) {
		(void)lead(it, best); /* for the rest of the sealed WAL */
	}
}

void site_source_keep(struct site_run *it)
{
	if (it->local.state != VOUCH_RUN_STANDBY)
		return;
	source_choose(it);
	for (uint32_t i = 0; i < it->view.both.member_count; i++)
		if (is_current(it, i))
			memcpy(it->notice.source, it->view.both.members[i].name,
			       VOUCH_NAME_SIZE);
}

/* --- What is checked before a primary is stopped for a move. It proves
 * nothing: the kernel judges the promotion when Pacemaker asks for it. --- */

enum { BEHIND_MAX = 64 << 20 }; /* as for a switchover */

struct trial {
	struct vouch_evidence evidence;
	struct vouch_verdict verdict;
};

/* Corosync never sees the other site, which stands among the nodes until this
 * one takes over. */
static int is_about_other_site(const struct vouch_evidence *evidence,
			       const struct vouch_finding *finding)
{
	return finding->rule == VOUCH_RULE_PEERS_SEEN &&
	       finding->node < evidence->node_count &&
	       vouch__starts_with(evidence->nodes[finding->node].name,
				  VOUCH_SITE_HOLDER);
}

static enum vouch_error_code findings_check(struct site_run *it,
					    const struct trial *trial,
					    int first, int last)
{
	char reason[VOUCH_PHRASE_SIZE];

	VOUCH_EACH (finding, trial->verdict.findings,
		    trial->verdict.finding_count) {
		if (finding->outcome != VOUCH_UNPROVEN ||
		    is_about_other_site(&trial->evidence, finding) ||
		    (finding->rule != VOUCH_RULE_FORM &&
		     (finding->rule < first || finding->rule > last)))
			continue;
		vouch__phrase_reason(&trial->evidence, finding, reason);
		return site_refuse(it, "%s (%s)", reason,
				   vouch__rule_find(finding->rule)->invariant);
	}
	/* A list of findings that is full has left rules out (P6-F1). */
	if (trial->verdict.finding_count == 0 ||
	    trial->verdict.findings[trial->verdict.finding_count - 1].rule <=
		    last)
		return site_refuse(
			it, "the evidence could not be evaluated completely "
			    "(P6-F1)");
	return VOUCH_OK;
}

/* A standby may apply the site's last live change only at its promotion. */
static int next_k(const struct site_run *it)
{
	const struct vouch_amendment *last = &it->view.standing.held.amendment;

	return last->number != 0 ? last->next_k : it->config->k;
}

static enum vouch_error_code log_check(struct site_run *it)
{
	const struct site_view *view = &it->view;
	const uint32_t best = site_furthest(view, 1);
	const uint64_t own = view->answers[view->here].replayed;
	int standbys = 0;

	if (!it->notice.streams && (best == view->both.member_count ||
				    view->answers[best].position !=
					    view->answers[view->here].position))
		return site_refuse(it, "%s is not receiving WAL from site %s",
				   it->config->node, view->sites.other);
	if (best < view->both.member_count &&
	    view->answers[best].position > own + BEHIND_MAX)
		return site_refuse(
			it,
			"%s still has %llu MB of WAL to replay, and clients "
			"could not write until then",
			it->config->node,
			(unsigned long long)(view->answers[best].position -
					     own) >>
				20);
	for (uint32_t i = 0; i < view->own_count; i++)
		standbys += i != view->here && view->answers[i].answers &&
			    view->answers[i].replayed + BEHIND_MAX >= own;
	if (standbys < next_k(it))
		return site_refuse(it,
				   "too few standbys are running at site %s, "
				   "so every commit would block",
				   view->sites.own);
	return VOUCH_OK;
}

static enum vouch_error_code role_check(struct site_run *it)
{
	VOUCH_LOCAL(struct vouch_resource_state, state);

	VOUCH_TRY(it->context.cluster_ops->resource_observe(
		it->context.cluster, site_soon(), state, &it->error));
	if (state->role[0] != '\0')
		return site_refuse(it,
				   "target-role keeps %s in the role %s at "
				   "site %s",
				   state->role_at, state->role,
				   it->view.sites.own);
	for (uint32_t i = 0; i < state->count; i++)
		if (strcmp(state->nodes[i].name, it->config->node) == 0 &&
		    state->nodes[i].obstacle.kind != VOUCH_OBSTACLE_NONE)
			return site_refuse(it,
					   "Pacemaker would not promote %s. To "
					   "see why, run on %s: vouch doctor",
					   it->config->node, it->config->node);
	return VOUCH_OK;
}

/* With on-fail=block, one failed promotion prevents every other promotion. */
static enum vouch_error_code failures_check(struct site_run *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);
	uint32_t count = VOUCH_NODES_MAX;

	VOUCH_TRY(it->context.cluster_ops->nodes_observe(
		it->context.cluster, site_soon(), nodes, &count, &it->error));
	for (uint32_t i = 0; i < count; i++)
		if (nodes[i].online == VOUCH_YES && nodes[i].promotion_failed)
			return site_refuse(
				it,
				"Pacemaker still shows a failed promotion. On "
				"%s, run: crm_resource --cleanup --resource %s",
				nodes[i].name, it->config->name);
	return VOUCH_OK;
}

/* Would this node be promoted with a seal, and its commits be acknowledged? */
static enum vouch_error_code readiness_check(struct site_run *it)
{
	const struct vouch_request request = { .id = "site",
					       .origin = VOUCH_ORIGIN_OPERATOR,
					       .reason = "vouch site" };
	const uint32_t primary = site_other_primary(&it->view);
	VOUCH_LOCAL(struct trial, trial);
	struct vouch_context both = it->context;

	VOUCH_TRY(log_check(it));
	both.config = &it->view.both;
	if (!vouch__site_remembers_alone(&it->view.facts, &it->view.reports))
		return site_refuse(it,
				   "site %s may have forgotten a promotion "
				   "(P6-S1). Start Pacemaker on all its nodes",
				   it->view.sites.own);
	VOUCH_TRY(cluster_is_acting(&it->context, site_soon(), &it->error));
	VOUCH_TRY(role_check(it));
	VOUCH_TRY(vouch__collect_whole(&it->context, &request, NULL, 0,
				       site_soon(), &trial->evidence,
				       &it->error));
	vouch__decide(&trial->evidence, &trial->verdict);
	VOUCH_TRY(findings_check(it, trial, VOUCH_RULE_VIEW_SEEN,
				 VOUCH_RULE_NONE_PROMOTING));
	VOUCH_TRY(findings_check(it, trial, VOUCH_RULE_OTHERS,
				 VOUCH_RULE_OTHERS));
	VOUCH_TRY(findings_check(it, trial, VOUCH_RULE_ENFORCED,
				 VOUCH_RULE_ENFORCED));
	VOUCH_TRY(module_check(&it->context, site_soon(), it->config->node, 0,
			       &it->error));
	if (primary < it->view.both.member_count)
		VOUCH_TRY(text_order_check(&both, site_soon(),
					   it->view.both.members[primary].name,
					   it->config->node, &it->error));
	/* The takeover needs these receipts, and clients would wait for them.
	 */
	return vouch__record_announce(&it->context, &it->error);
}

/* --- The round. --- */

enum { AWAIT_MS = 25000, SILENT_MS = 5000, POLL_MS = 50, MOVING_MS = 1000 };

static enum vouch_error_code cession_put_back(struct site_run *it)
{
	return vouch__site_put_back(&it->context, &it->view.standing,
				    &it->view.facts, site_soon(), &it->error);
}

/* An older CIB was pushed, and only the journals still record that this is the
 * standby site. A new node would have no such journal (P6-A1). */
static void cession_keep(struct site_run *it)
{
	const struct site_view *view = &it->view;

	if (view->standing.in_cluster >= view->standing.last.epoch)
		return;
	site_log(cession_put_back(it) == VOUCH_OK
			 ? "P6-A1: the CIB had lost the record that this is "
			   "the standby site; the record was restored"
			 : it->error.text);
}

/* A claim that was cut off may yet be lost with its part of the cluster. Made
 * once more, it stands against any other copy of the configuration, and in the
 * journal it outlasts a pushed CIB. The other site may hear of it only then,
 * and after the members' receipts (P6-A1). */
static enum vouch_error_code cession_confirm(struct site_run *it)
{
	VOUCH_LOCAL(struct vouch_majority_facts, judged);
	const uint64_t epoch = it->view.standing.last.epoch;

	judged->basis.settled = epoch - 1;
	for (uint32_t i = 0; i < it->view.own_count; i++)
		if (it->view.reports.is_intact[i])
			judged->storage.members[i].is_intact = VOUCH_YES;
	VOUCH_TRY(vouch__records_follow(
		it->context.journal, &it->view.standing.last, 1, &it->error));
	if (it->view.seen.confirmed == epoch)
		return VOUCH_OK;
	VOUCH_TRY(cession_put_back(it));
	VOUCH_TRY(vouch__receipts_await(&it->context, VOUCH_NO_MEMBERS,
					site_soon(), &it->error));
	VOUCH_TRY(vouch__majority_await(&it->context, judged,
					&it->view.standing.last, site_soon(),
					&it->error));
	it->view.seen.confirmed = epoch;
	return VOUCH_OK;
}

/* The server may be restarting. */
static uint64_t system_id(struct site_run *it)
{
	VOUCH_LOCAL(struct vouch_directory, directory);

	if (it->local.system_id != 0)
		return it->local.system_id;
	for (uint32_t i = 0; i < it->view.own_count; i++)
		if (it->view.answers[i].notice.system_id != 0)
			return it->view.answers[i].notice.system_id;
	return it->context.engine->directory_observe(it->config, directory,
						     &it->error) == VOUCH_OK
		       ? directory->system_id
		       : 0;
}

enum vouch_error_code site_seal_add(struct site_run *it)
{
	struct vouch_cluster_seal seal;

	if (it->view.facts.own.cession != VOUCH_CESSION_SEALED)
		return vouch__error_set(
			&it->error, VOUCH_E_NOT_FOUND,
			"this site is the standby site of %s, and has no seal "
			"to hand over",
			it->view.sites.other);
	if (!vouch__site_seal_is_open(&it->view.facts))
		return vouch__error_set(&it->error, VOUCH_E_NOT_FOUND,
					"site %s has already taken over",
					it->view.sites.other);
	if (!vouch__site_knows_last_primary(&it->view.facts))
		return site_refuse(it,
				   "this node may lack the record of the last "
				   "promotion at this site, so it offers no "
				   "seal (P6-S1). Start all nodes of this "
				   "site, and use the node that was the "
				   "primary last");
	if (site_own_primary(&it->view) < it->view.own_count)
		return site_refuse(it,
				   "a server at this site still accepts writes "
				   "(P6-A1). To see which server, run: vouch "
				   "status");
	VOUCH_TRY(vouch__site_seal_find(&it->context, &it->view.standing,
					site_soon(), &seal, &it->error));
	VOUCH_TRY(cession_confirm(it));
	it->notice.system_id = system_id(it);
	it->notice.seal_epoch = seal.epoch;
	it->notice.seal_timeline = seal.timeline;
	it->notice.seal_lsn = seal.record_lsn;
	it->notice.seal_crc = seal.record_crc;
	return VOUCH_OK;
}

/* With authorization=operator, the request for the move also authorizes its
 * promotion. */
static enum vouch_error_code promotion_authorize(struct site_run *it)
{
	struct vouch_word override = { .condition = VOUCH_PRESENT,
				       .kind = VOUCH_WORD_AUTHORIZE,
				       .epoch = it->view.standing.epoch + 1,
				       .uid = it->config->operator_uid,
				       .reason = "vouch site" };

	memcpy(override.cluster, it->config->name, VOUCH_NAME_SIZE);
	memcpy(override.node, it->config->node, VOUCH_NAME_SIZE);
	memcpy(override.operator_name, it->config->operator_name,
	       VOUCH_NAME_SIZE);
	VOUCH_PRINT(override.id, "site-%llu",
		    (unsigned long long) override.epoch);
	vouch__clock_utc(override.said_at);
	return vouch__word_say(&it->context, &override, site_soon(),
			       &it->error);
}

enum vouch_error_code site_arrive(struct site_run *it)
{
	/* Rules 760 and 762 have shown that a pushed CIB hides no later grant.
	 * A site that never had a primary has no other witness (rule 700). */
	if (site_follows(&it->view))
		vouch__testimony_settled(&it->context, it->view.doubted);
	if (it->config->authorization == VOUCH_AUTHORIZATION_OPERATOR) {
		VOUCH_TRY(vouch__site_standing(&it->context, site_soon(),
					       &it->view.standing, &it->error));
		VOUCH_TRY(promotion_authorize(it));
	}
	vouch__score_offer(&it->context, site_soon());
	return VOUCH_OK;
}

enum vouch_error_code site_take(struct site_run *it,
				const struct vouch_site_notice *seal)
{
	const struct vouch_site_arrival arrival = { &it->view.standing,
						    &it->view.facts, &it->local,
						    NULL };

	VOUCH_TRY(vouch__site_take(&it->context, &arrival, seal, site_soon(),
				   &it->error));
	VOUCH_TRY(site_arrive(it));
	site_log("P6-A1: this site has become the primary site, with the seal "
		 "of the other site");
	VOUCH_TRY(site_query(it));
	return site_notice_put(it);
}

/* The node of the other site that speaks for it: its primary, or else the one
 * that knows most. */
static uint32_t speaker_find(const struct site_view *view)
{
	const uint32_t none = view->both.member_count;
	uint32_t i = site_other_primary(view);

	if (view->facts.other.role != VOUCH_SITE_HOLDS ||
	    !vouch__site_supersedes(&view->facts.other, &view->facts.own))
		return none;
	if (i < none)
		return view->answers[i].notice.state.role == VOUCH_SITE_HOLDS
			       ? i
			       : none;
	i = view->own_count;
	while (i < none &&
	       view->answers[i].notice.state.epoch != view->facts.other.epoch)
		i++;
	return i;
}

/* Clients wait as soon as the primary stops, so this node polls at short
 * intervals, and queries only `speaker`. */
static enum vouch_error_code seal_await(struct site_run *it, uint32_t speaker)
{
	const struct vouch_deadline end = vouch__deadline_in(AWAIT_MS);
	const struct vouch_site_answer *answer = &it->view.answers[speaker];
	struct vouch_deadline silent = vouch__deadline_in(SILENT_MS);
	enum vouch_site_step step;

	it->again_ms = 1;
	while (vouch__deadline_left_ms(end) > 0 &&
	       vouch__deadline_left_ms(silent) > 0) {
		vouch__pause(POLL_MS);
		site_view_ask(&it->view, speaker, speaker + 1, site_soon());
		site_view_facts(&it->view);
		if (site_seal_reporter(&it->view) == speaker)
			return site_settle(it, &step) == VOUCH_OK
				       ? site_take(it, &answer->notice)
				       : it->error.code;
		if (answer->is_writable && !it->is_requested &&
		    !answer->notice.wishes_move)
			break;
		if (answer->is_writable)
			silent = vouch__deadline_in(SILENT_MS);
	}
	return VOUCH_OK;
}

/* The node that streams from the other site answers a request for a move. Every
 * node reports a failed promotion, after which that node may run no monitor. */
static int readiness_publish(struct site_run *it, uint32_t speaker)
{
	const int is_first =
		!vouch__config_member(it->config, it->notice.source);

	if (speaker == it->view.both.member_count ||
	    (!it->is_requested && !site_is_requested_there(&it->view)))
		return 0;
	if (failures_check(it) != VOUCH_OK ||
	    (is_first && readiness_check(it) != VOUCH_OK)) {
		VOUCH_PRINT(it->notice.hindrance, "%.255s", it->error.text);
		return 0;
	}
	if (!is_first)
		return 0;
	it->notice.ready_for = it->view.answers[speaker].notice.state.epoch;
	return 1;
}

static int seal_publish(struct site_run *it)
{
	const enum vouch_error_code code = site_seal_add(it);

	it->notice.lacks_seal =
		code == VOUCH_E_NOT_FOUND ||
		!vouch__site_knows_last_primary(&it->view.facts);
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		site_log(it->error.text);
	return code == VOUCH_OK && site_notice_put(it) == VOUCH_OK;
}

/* The other site has used the seal. Pacemaker's controller may sleep for a
 * second when a record is changed, but not when one is made. So the next seal
 * that arrives is to find none. */
static void seal_forget(struct site_run *it)
{
	struct vouch_error error = { 0 };

	if (it->view.seen.confirmed == 0 ||
	    vouch__site_seal_is_open(&it->view.facts) ||
	    site_other_primary(&it->view) == it->view.both.member_count)
		return;
	if (vouch__named_store(&it->context, "seal", NULL, NULL, &error) ==
	    VOUCH_OK)
		it->view.seen.confirmed = 0;
	else
		site_log(error.text);
}

/* Pacemaker runs no monitor after a failed promotion, so that node would never
 * find a source of WAL. Rule 140 vetoes every promotion at this site anyway. */
static void failures_clean_up(struct site_run *it)
{
	struct vouch_context *context = &it->context;
	struct vouch_cluster_node node;
	struct vouch_error error = { 0 };

	for (uint32_t i = 0; i < it->view.own_count; i++) {
		const struct vouch_site_answer *answer = &it->view.answers[i];
		const char *name = it->view.both.members[i].name;

		if (!answer->answers || answer->is_recent)
			continue;
		if (member_node(context, site_soon(), name, &node, &error) !=
			    VOUCH_OK ||
		    (node.online == VOUCH_YES && node.promotion_failed &&
		     context->cluster_ops->refusal_forget(context->cluster,
							  site_soon(), name,
							  &error) != VOUCH_OK))
			site_log(error.text);
	}
}

enum vouch_error_code site_follow(struct site_run *it)
{
	const uint32_t reporter = site_seal_reporter(&it->view),
		       speaker = speaker_find(&it->view);
	const enum vouch_site_move_step step = site_move_step(it);
	enum vouch_error_code code;
	int is_ready;

	if (step == VOUCH_MOVE_TAKE) {
		code = site_take(it, &it->view.answers[reporter].notice);
		if (code == VOUCH_OK || code == VOUCH_E_CONFLICT)
			return code;
		VOUCH_PRINT(it->notice.hindrance, "%.255s", it->error.text);
		it->again_ms = MOVING_MS;
	} else if (step == VOUCH_MOVE_OFFER && seal_publish(it)) {
		it->again_ms = MOVING_MS;
	}
	site_source_keep(it);
	cession_keep(it);
	seal_forget(it);
	failures_clean_up(it);
	is_ready = readiness_publish(it, speaker);
	VOUCH_TRY(site_notice_put(it));
	return is_ready ? seal_await(it, speaker) : VOUCH_OK;
}
