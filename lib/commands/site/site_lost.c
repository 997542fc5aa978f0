/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * vouch site lost: an operator confirms that the other site is off, which
 * nothing can prove from here (P6-A1a), and accepts the loss of its branch
 * (P6-S1). This site then goes on with a new branch.
 */
#include <sys/random.h>

#include "authority/receipts.h"
#include "commands/data_loss.h"
#include "commands/members.h"
#include "commands/site/site.h"
#include "records/authority/operator_records.h"
#include "records/sites/site_state.h"

/*
 * While an operator is asked to confirm a loss, the CIB records that, and no
 * notice of this site counts as fresh. A site that comes up between the answer
 * and the claim then cannot conclude that it was not replaced (P6-A1). The
 * claim requires that record, so the command fails if anything has removed it.
 */

enum { ASKING_LOCK_MS = 2000 };

/* Raises admin_epoch; pacemaker_arrival.c explains why. */
static enum vouch_error_code saved_cibs_outdate(struct site_run *it)
{
	char text[VOUCH_NAMED_SIZE];

	if (!it->context.cluster)
		return cluster_is_silent(it->config, &it->error);
	return VOUCH_CLUSTER(it, site_request_settle, site_soon(), 1, text);
}

/* A grant must be in a journal before it loses its prompt. */
static enum vouch_error_code prompt_remove(struct site_run *it)
{
	uint64_t newest;

	VOUCH_TRY(saved_cibs_outdate(it));
	VOUCH_TRY(site_takeovers_journal(it, &newest));
	return site_request_write(it, NULL);
}

static enum vouch_error_code site_intent_begin(struct site_run *it, int *lock)
{
	struct site_request request = { .epoch = 0 };
	struct vouch_generation generation;

	VOUCH_TRY(site_file_lock(it, VOUCH_FILE_SITE_ASKING, ASKING_LOCK_MS,
				 lock));
	VOUCH_TRY(site_takeovers_journal(it, &request.after));
	it->context.cluster_ops->generation_seen(it->context.cluster,
						 &generation);
	request.generation = generation.now + 1;
	if (getrandom(&request.intent, sizeof(request.intent), 0) !=
	    (ssize_t)sizeof(request.intent))
		return VOUCH_FAIL(it, IO, "could not generate a random ID: %m");
	request.intent = (request.intent & VOUCH_SITE_ID_MASK) | 1;
	memcpy(request.confirming, it->config->node, VOUCH_NAME_SIZE);
	VOUCH_TRY(site_request_write(it, &request));
	return saved_cibs_outdate(it);
}

int site_intent_is_own(const struct site_run *it)
{
	return strcmp(it->confirming, it->config->node) == 0;
}

static void site_intent_end(struct site_run *it, int *lock)
{
	const struct vouch_error why = it->error;

	if (*lock >= 0 && prompt_remove(it) != VOUCH_OK)
		site_log(it->error.text);
	it->error = why;
	site_file_unlock(lock);
}

/* A command may be about to claim although its node's server is down. The
 * record therefore stays until that node has left the cluster. */
static int has_left(struct site_run *it, const char *name)
{
	struct vouch_cluster_node node;

	return !vouch__config_member(it->config, name) ||
	       (member_node(&it->context, site_soon(), name, &node,
			    VOUCH_IGNORED) == VOUCH_OK &&
		node.online == VOUCH_NO && node.unclean == VOUCH_NO);
}

void site_intent_keep(struct site_run *it)
{
	int lock = -1;

	if (it->confirming[0] == '\0')
		return;
	if (site_intent_is_own(it)) {
		if (site_file_lock(it, VOUCH_FILE_SITE_ASKING, 0, &lock) ==
		    VOUCH_OK)
			site_intent_end(it, &lock);
	} else if (has_left(it, it->confirming) &&
		   prompt_remove(it) != VOUCH_OK) {
		site_log(it->error.text);
	}
}

enum { LOCK_MS = 90000, ECHO_MS = 70000, POLL_MS = 500 };

static int awaits_echo(const struct vouch_sites_facts *facts)
{
	if (!vouch__site_is_quiet(facts) ||
	    (facts->other.role != VOUCH_SITE_FOLLOWS &&
	     !vouch__site_is_disputed(facts)))
		return 0;
	for (uint32_t i = 0; i < facts->peer_count; i++)
		if (facts->peers[i].fresh == VOUCH_NO)
			return 1;
	return 0;
}

/* Each node of the other site that answers needs a monitor to echo this node's
 * server, or with `of_intent` the question to the operator. */
static enum vouch_error_code echoes_await(struct site_run *it, int of_intent)
{
	const struct vouch_deadline patience = vouch__deadline_in(ECHO_MS);

	for (;;) {
		if (of_intent) {
			it->view.intent = it->intent;
			site_view_facts(&it->view);
			it->view.facts.wal_epoch = it->local.epoch;
		}
		if (!awaits_echo(&it->view.facts) ||
		    !vouch__wait(patience, POLL_MS))
			return VOUCH_OK;
		VOUCH_TRY(site_query(it));
	}
}

static enum vouch_error_code claim(struct site_run *it,
				   const struct vouch_site_branch *branch,
				   int is_confirmed)
{
	const struct vouch_site_arrival arrival = { &it->view.standing,
						    &it->view.facts, &it->local,
						    it->written };
	const uint32_t ahead = site_furthest(&it->view, 0);

	it->view.facts.confirmed = *branch;
	if (it->view.facts.ahead != VOUCH_NO_NODE)
		it->view.facts.ahead = (uint8_t)ahead;
	return vouch__site_lose(&it->context, &arrival, is_confirmed,
				site_soon(), &it->error);
}

static void loss_fill(struct site_run *it, struct vouch_loss *loss)
{
	const struct site_view *view = &it->view;
	struct vouch_wal_times times;

	*loss = (struct vouch_loss){ .epoch = site_follows(view)
						      ? it->local.epoch
						      : view->standing.epoch,
				     .system_id = it->local.system_id,
				     .timeline = it->local.timeline,
				     .lsn = view->answers[view->here].position,
				     .bound = VOUCH_BOUND_MAY_WRITE };
	VOUCH_PRINT(loss->lost, VOUCH_SITE_HOLDER "%.*s", VOUCH_SITE_NAME_MAX,
		    view->sites.other);
	memcpy(loss->clock, loss->lost, VOUCH_NAME_SIZE);
	memcpy(loss->node, it->config->node, VOUCH_NAME_SIZE);
	memcpy(loss->incarnation, it->local.incarnation, VOUCH_NAME_SIZE);
	if (!site_follows(view))
		return;
	if (view->seen.position > loss->lsn)
		loss->further_bytes = view->seen.position - loss->lsn;
	if (it->context.engine->log_written(it->config, it->local.timeline,
					    view->answers[view->here].replayed,
					    site_soon(), &times,
					    VOUCH_IGNORED) == VOUCH_OK)
		loss->complete_ms = (uint64_t)times.committed_ms;
}

static void case_show(void *state, FILE *out)
{
	const struct site_run *it = state;
	const struct site_view *view = &it->view;
	const char *other = view->sites.other;
	struct vouch_summary words = { .count = 0 };

	if (site_others_answering(view) <
	    view->both.member_count - view->own_count)
		vouch__summary_say(
			&words, "",
			"vouch cannot prove that site %s is powered off. If "
			"that site is running, there will be two primaries "
			"(split brain).",
			other);
	if (site_follows(view))
		vouch__summary_say(
			&words, "",
			"If 'vouch site remove' was run at site %s, that site "
			"must stay powered off: it promotes a node unless it "
			"can reach this site.",
			other);
	if (vouch__site_is_disputed(&view->facts))
		vouch__summary_say(
			&words, "",
			"Site %s has diverged from this site. All commits that "
			"only site %s has will be lost.",
			other, other);
	else if (site_follows(view))
		site_known_describe(view, it->loss.complete_ms, &words);
	else
		vouch__summary_say(
			&words, "",
			"If the other site took over while this site was down, "
			"you will have to choose between the sites when they "
			"reconnect.");
	if (!vouch__site_remembers(&view->facts))
		vouch__summary_say(
			&words, "",
			"An offline or reinstalled node of this site may have "
			"been the primary, and its commits would be lost too. "
			"If possible, start all nodes of this site first.");
	vouch__summary_write(&words, 0, out);
	(void)fprintf(out,
		      "You confirm that every unreachable machine of site %s "
		      "is powered off, and you accept the loss of that site's "
		      "latest commits.\n"
		      "Your name and your reason are recorded permanently.\n",
		      other);
}

/* A site that confirms echoes nothing, so two sites that reach each other
 * cannot both confirm. */
static enum vouch_error_code recheck(struct site_run *it,
				     const struct vouch_loss *loss)
{
	const uint64_t epoch = it->view.standing.epoch;

	VOUCH_TRY(site_lock(it, LOCK_MS));
	VOUCH_TRY(site_query(it));
	VOUCH_TRY(site_notice_put(it));
	VOUCH_TRY(site_query(it));
	VOUCH_TRY(echoes_await(it, 1));
	if (epoch != it->view.standing.epoch || !site_intent_is_own(it) ||
	    (site_follows(&it->view) &&
	     loss->lsn != it->view.answers[it->view.here].position))
		return VOUCH_FAIL(
			it, CONFLICT,
			"the state of the sites changed during the prompt, so "
			"your confirmation was not applied. Run: vouch status");
	return VOUCH_OK;
}

static enum vouch_error_code confirmation_apply(struct site_run *it)
{
	struct vouch_loss *loss = &it->loss;
	char text[2 * VOUCH_TEXT_SIZE];

	VOUCH_TRY(vouch__record_announce(&it->context, &it->error));
	VOUCH_TRY(recheck(it, loss));
	it->branch.id = strtoull(loss->id, NULL, 16) & VOUCH_SITE_ID_MASK;
	VOUCH_TRY(claim(it, &it->branch, 0));
	VOUCH_TRY(vouch__loss_record(&it->context, loss, site_soon(),
				     &it->error));
	VOUCH_TRY(claim(it, &it->branch, 1));
	vouch__call_changed(it->call, "The accepted data loss is recorded.");
	VOUCH_PRINT(text, "P6-A1a: %s confirms the loss of %s: %s",
		    loss->signed_by, loss->lost, loss->reason);
	site_log(text);
	return it->view.facts.writable == VOUCH_YES ? VOUCH_OK
						    : site_arrive(it);
}

static enum vouch_error_code question_end(struct site_run *it,
					  enum vouch_error_code code)
{
	site_intent_end(it, &it->asking_lock);
	site_unlock(it);
	site_tend_aside(it->call);
	return code;
}

/* The operator waives rule 763. This precedes the record of the prompt, which
 * would make this CIB prevail over the newer CIB of an offline node. */
static enum vouch_error_code own_loss_ask(struct site_run *it)
{
	char line[VOUCH_TEXT_SIZE];

	if (vouch__site_remembers(&it->view.facts) ||
	    (it->call->ask_afresh &&
	     it->call->ask_afresh("To accept the data loss at this site, enter "
				  "this site's name: ",
				  line, sizeof(line)) &&
	     strcmp(line, it->view.sites.own) == 0))
		return VOUCH_OK;
	return site_refuse(it,
			   "you did not enter '%s' on a terminal, so the data "
			   "loss was not accepted",
			   it->view.sites.own);
}

static enum vouch_error_code operator_ask(void *state)
{
	struct site_run *it = state;
	enum vouch_error_code code;

	VOUCH_TRY(own_loss_ask(it));
	code = site_intent_begin(it, &it->asking_lock);
	it->branch = it->view.facts.confirmed;
	if (code == VOUCH_OK)
		code = loss_person_sign(it->call, "site", it->view.sites.other,
					&it->loss, &it->error);
	return code == VOUCH_OK ? code : question_end(it, code);
}

static enum vouch_error_code loss_claim(void *state)
{
	return question_end(state, confirmation_apply(state));
}

static const struct vouch_procedure lost_procedure = {
	.runs_hooks = 1,
	.steps =
		(const struct vouch_step[]){
			{ .name = "loss",
			  .run = loss_claim,
			  .text = "record the data loss, and make this site "
				  "the primary site" },
			{ .name = "primary",
			  .run = site_primary_await,
			  .text = "wait until a node is the primary",
			  .only_waits = 1 },
			{ 0 },
		},
	.introduce = case_show,
	.confirm = operator_ask,
};

/* Any id will do to ask the kernel. */
static enum vouch_error_code preview(struct site_run *it)
{
	const struct vouch_site_branch branch =
		vouch__site_confirm(&it->view.facts, VOUCH_SITE_ID_MASK);

	VOUCH_TRY(claim(it, &branch, 0));
	VOUCH_TRY(vouch__majority_check(&it->context, VOUCH_NEEDS_ANY_MAJORITY,
					&it->error));
	return site_follows(&it->view)
		       ? cluster_is_acting(&it->context, site_soon(),
					   &it->error)
		       : VOUCH_OK;
}

static int is_needless(const struct vouch_sites_facts *facts)
{
	return facts->own.role == VOUCH_SITE_HOLDS &&
	       (facts->sure == VOUCH_YES || facts->sure_nearby == VOUCH_YES) &&
	       !vouch__site_is_disputed(facts) &&
	       !vouch__site_is_replaced(facts);
}

enum vouch_error_code site_lost(struct site_run *it)
{
	struct vouch_summary *done = &it->call->summary;
	const char *name = it->argument;
	enum vouch_error_code code;

	if (strcmp(name, it->view.sites.own) == 0)
		return site_refuse(it,
				   "this node belongs to site %s. To declare "
				   "this site lost, run the command on a node "
				   "of site %s",
				   name, it->view.sites.other);
	if (strcmp(name, it->view.sites.other) != 0)
		return site_unknown(it);
	if (is_needless(&it->view.facts)) {
		vouch__summary_say(done, "",
				   "Nothing was changed: site %s is the "
				   "primary site, and continues without site "
				   "%s.",
				   it->view.sites.own, name);
		return VOUCH_OK;
	}
	VOUCH_TRY(echoes_await(it, 0));
	VOUCH_TRY(preview(it));
	loss_fill(it, &it->loss);
	if (site_own_primary(&it->view) >= it->view.own_count)
		impact_warn_of_statistics(&it->impact, it->config, NULL);
	it->steps.is_always_shown = 1;
	code = vouch__steps_run(&it->steps, &lost_procedure, it);
	if (code == VOUCH_OK && !it->call->dry_run)
		vouch__summary_say(done, "",
				   "When site %s returns, it promotes no node, "
				   "and 'vouch status' there shows what to "
				   "run.",
				   name);
	return code;
}
