/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file chooses the server from which this node's standby streams. It
 * compares the WAL of both servers first, and records a divergence that the
 * comparison proves (P6-S1, P6-S3).
 */
#include "standby/upstream.h"

#include "authority/contract.h"
#include "kernel/scratch.h"
#include "records/authority/cluster_records.h"
#include "records/sites/sites.h"
#include "standby/disconnect.h"
#include "standby/divergence.h"
#include "standby/standby.h"
#include "storage/state_file.h"

/* A server that is changing its timeline reports that, and only for a moment.
 * Nobody waits for a server that does not respond: a later notification or
 * monitor retries. */
enum { PROBE_MS = 2000, PATIENCE_MS = 5000, PAUSE_MS = 100 };
enum { RELAY_PATIENCE_MS = 2000 };

/* Each query has its own limit, so a slow server that keeps responding is
 * followed. A probe_timeout above its default raises the limit in proportion.
 */
static struct vouch_deadline query_deadline(const struct vouch_config *config,
					    struct vouch_deadline deadline)
{
	const int scaled_ms = config->probe_timeout_ms / 3 * 2;

	return vouch__deadline_within(
		deadline, scaled_ms > PROBE_MS ? scaled_ms : PROBE_MS);
}

#define REJOIN ". Stop the server, then run on this node: vouch rejoin"
static enum vouch_error_code not_comparable(const struct vouch_member *member,
					    const char *what,
					    struct vouch_error *why)
{
	return vouch__error_set(why, VOUCH_E_STATE,
				"P6-S3: could not compare this node's WAL with "
				"that of %s: %.300s. Until the comparison "
				"succeeds, this node follows no new primary. "
				"If this persists, stop the server, then run "
				"on this node: vouch rejoin --method=copy",
				member->name, what);
}

/* This error does not suggest that anything is wrong with the WAL. */
static enum vouch_error_code not_there(const struct vouch_member *member,
				       const char *what,
				       struct vouch_error *why)
{
	return vouch__error_set(why, VOUCH_E_STATE,
				"this node cannot follow %s yet, because their "
				"WAL has not been compared: %.300s",
				member->name, what);
}

/* Returns the part of this node's last timeline that the primary also has,
 * judging by the numbers alone. */
static struct vouch_stretch stretch_of(const struct vouch_directory *own,
				       const struct vouch_probe *primary)
{
	struct vouch_stretch stretch = { own->timeline, 0, own->log_end };

	if (own->history_count > 0)
		stretch.begin = own->history[own->history_count - 1].end_lsn;
	if (primary->timeline == own->timeline &&
	    vouch__probe_end(primary) < stretch.end)
		stretch.end = vouch__probe_end(primary);
	return stretch;
}

static const char *not_asked(const struct vouch_directory *own,
			     const struct vouch_probe *primary)
{
	if (own->timeline == 0 || own->log_end == 0)
		return "the end of this node's WAL is unknown";
	if (own->system_id != primary->system_id)
		return "the database system identifiers differ";
	return NULL;
}

static void forked(const struct vouch_directory *own,
		   const struct vouch_stretch *stretch,
		   struct vouch_rejoin_plan *plan)
{
	/* Nothing can be common before the first timeline. */
	if (own->history_count == 0) {
		plan->kind = VOUCH_REJOIN_COPY;
		return;
	}
	plan->kind = VOUCH_REJOIN_FORKED;
	plan->fork_timeline = own->history[own->history_count - 1].timeline;
	plan->fork_lsn = stretch->begin;
	plan->discarded_bytes = own->log_end - stretch->begin;
	plan->same_number = 1;
}

enum vouch_error_code vouch__log_fork_find(struct vouch_context *context,
					   const struct vouch_directory *own,
					   const struct vouch_member *member,
					   const struct vouch_probe *primary,
					   struct vouch_deadline deadline,
					   struct vouch_rejoin_plan *plan,
					   struct vouch_error *error)
{
	const char *reason = not_asked(own, primary);
	struct vouch_error detail = { 0 };
	struct vouch_stretch stretch;

	if (primary->condition != VOUCH_PRESENT)
		return not_there(member, "a query of that node failed", error);
	if (reason)
		return not_comparable(member, reason, error);
	if (vouch__rejoin_fork_find(context->config, own, member, primary,
				    deadline, plan, &detail) != VOUCH_OK)
		return not_there(member, detail.text, error);
	plan->same_number = plan->kind == VOUCH_REJOIN_FORKED &&
			    own->timeline == primary->timeline;
	if (plan->kind != VOUCH_REJOIN_NOT_NEEDED)
		return VOUCH_OK;
	stretch = stretch_of(own, primary);
	/* Up to one WAL segment is compared, possibly over a slow network. */
	switch (context->engine->same_log(
		context->config, member, &stretch,
		vouch__deadline_within(deadline,
				       vouch__deadline_left_ms(deadline) / 2),
		&detail)) {
	case VOUCH_YES:
		break;
	case VOUCH_NO:
		forked(own, &stretch, plan);
		return VOUCH_OK;
	case VOUCH_UNKNOWN:
	default:
		return not_comparable(member, detail.text, error);
	}
	if (stretch.end != own->log_end)
		return not_comparable(member,
				      "that node has not reached this "
				      "node's WAL position",
				      error);
	return VOUCH_OK;
}

/* Returns true if this node knows of no newer grant than the primary's. Another
 * node's grant with the same epoch is not newer: it had reached too few
 * members, and the cluster has continued without it. */
static int is_newest(struct vouch_journal *journal,
		     const struct vouch_probe *primary)
{
	struct vouch_cluster_grant last;

	return vouch__records_standing(journal, &last, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       last.epoch <= primary->epoch;
}

/* Returns true if the primary's WAL is the present history. A server that was
 * started by hand diverges from all others, and proves nothing about them
 * (P6-A3). */
static int is_present_history(struct vouch_context *context,
			      const struct vouch_probe *primary)
{
	VOUCH_OWNED_JOURNAL(journal) = NULL;

	if (primary->in_recovery != VOUCH_NO || primary->epoch == 0 ||
	    primary->incarnation[0] == '\0' ||
	    primary->epoch_timeline != primary->timeline)
		return 0;
	if (context->journal)
		return is_newest(context->journal, primary);
	return vouch__journal_open(context->config, 0, &journal,
				   VOUCH_IGNORED) == VOUCH_OK &&
	       is_newest(journal, primary);
}

/* Stores the result of the comparison. The agent makes the server refuse or
 * accept reads accordingly (P6-S3). */
static void proof_keep(struct vouch_context *context,
		       const struct vouch_directory *own,
		       const struct vouch_member *member,
		       const struct vouch_probe *primary,
		       const struct vouch_rejoin_plan *plan)
{
	struct vouch_divergence parted = { .epoch = primary->epoch,
					   .fork = plan->fork_lsn,
					   .timeline = own->timeline,
					   .end = own->log_end };
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (!context->engine->refuses_reads ||
	    !is_present_history(context, primary))
		return;
	memcpy(parted.from, member->name, VOUCH_NAME_SIZE);
	code = plan->kind == VOUCH_REJOIN_NOT_NEEDED
		       ? vouch__state_forget(context->config,
					     VOUCH_FILE_DIVERGED, &error)
		       : vouch__divergence_write(context->config, &parted,
						 &error);
	if (code != VOUCH_OK)
		vouch__standby_report(context, error.text);
}

enum vouch_answer vouch__log_is_common(struct vouch_context *context,
				       const struct vouch_directory *own,
				       const struct vouch_member *member,
				       const struct vouch_probe *primary,
				       struct vouch_deadline deadline,
				       struct vouch_error *why)
{
	struct vouch_rejoin_plan plan = { .kind = VOUCH_REJOIN_REFUSED };
	struct vouch_error error = { 0 };

	if (vouch__log_fork_find(context, own, member, primary, deadline, &plan,
				 why) != VOUCH_OK) {
		/* The archive may have the WAL that the member has removed. */
		if (plan.kind == VOUCH_REJOIN_NOT_NEEDED &&
		    primary->epoch_timeline == primary->timeline &&
		    context->engine->histories_copy(
			    context->config, member, own->timeline,
			    primary->timeline, deadline, &error) != VOUCH_OK)
			vouch__standby_report(context, error.text);
		return VOUCH_UNKNOWN;
	}
	proof_keep(context, own, member, primary, &plan);
	if (plan.kind == VOUCH_REJOIN_NOT_NEEDED)
		return VOUCH_YES;
	(void)vouch__error_set(why, VOUCH_E_CONFLICT,
			       "P6-S1: this node has diverged from %s at "
			       "%X/%X, and follows no primary" REJOIN,
			       member->name, VOUCH_LSN(plan.fork_lsn));
	return VOUCH_NO;
}

/* A former primary that has resumed must not hide its successor. */
static void former_primaries_omit(struct vouch_context *context,
				  struct vouch_probe *probes)
{
	const struct vouch_config *config = context->config;

	for (uint32_t i = 0; i < config->member_count; i++) {
		if (probes[i].in_recovery == VOUCH_NO &&
		    vouch__former_primary_check(context, &config->members[i],
						&probes[i],
						VOUCH_IGNORED) != VOUCH_OK)
			memset(&probes[i], 0, sizeof(probes[i]));
	}
}

/* Returns the index of the only other member that responds as a primary.
 * Without such a member it returns the number of members. */
static uint32_t primary_find(struct vouch_context *context,
			     struct vouch_deadline deadline,
			     struct vouch_probe *probes)
{
	const uint32_t count = context->config->member_count;
	uint32_t i;

	vouch__peers_probe(context, deadline, probes);
	if (vouch__primaries_find(probes, count, count, &i) > 1)
		former_primaries_omit(context, probes);
	return vouch__primaries_find(probes, count, count, &i) == 1 ? i : count;
}

int vouch__primary_choose(struct vouch_context *context,
			  const struct vouch_directory *own,
			  struct vouch_deadline deadline,
			  char name[VOUCH_NAME_SIZE])
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_config *config = context->config;
	struct vouch_error why = { 0 };
	uint32_t i = primary_find(context, deadline, probes);

	name[0] = '\0';
	if (i == config->member_count)
		return 0;
	/* A comparison with a replaced primary would advise a rejoin to it. */
	if (vouch__former_primary_check(context, &config->members[i],
					&probes[i], &why) == VOUCH_OK &&
	    vouch__log_is_common(context, own, &config->members[i], &probes[i],
				 deadline, &why) == VOUCH_YES)
		memcpy(name, config->members[i].name, VOUCH_NAME_SIZE);
	else
		vouch__standby_report(context, why.text);
	return 1;
}

/* Reads the end of this node's WAL from its server. The server's position is
 * that end only after it has read all WAL on disk. */
static int own_read(struct vouch_context *context,
		    struct vouch_deadline deadline, struct vouch_directory *own,
		    struct vouch_error *error)
{
	struct vouch_probe probe = { 0 };
	const struct vouch_config *config = context->config;
	uint32_t timeline;

	memset(own, 0, sizeof(*own));
	if (context->engine->probe(config,
				   vouch__config_member(config, config->node),
				   deadline, &probe, error) != VOUCH_OK)
		return 0;
	if (probe.in_recovery != VOUCH_YES ||
	    probe.log_exhausted != VOUCH_YES) {
		(void)vouch__error_set(error, VOUCH_E_STATE,
				       "the server on this node is still "
				       "replaying its local WAL, or is not a "
				       "standby");
		return 0;
	}
	own->system_id = probe.system_id;
	own->timeline = probe.timeline;
	own->history_count = probe.history_count;
	memcpy(own->history, probe.history, sizeof(own->history));
	/* An incomplete record does not count, because the next timeline begins
	 * before it. */
	return context->engine->whole_observe(
		       config, probe.timeline, vouch__probe_end(&probe),
		       &timeline, &own->log_end, error) == VOUCH_OK;
}

static int primary_ask(struct vouch_context *context,
		       const struct vouch_member *member,
		       enum vouch_answer in_recovery,
		       struct vouch_deadline deadline,
		       struct vouch_probe *primary, struct vouch_error *error)
{
	if (context->engine->probe(context->config, member, deadline, primary,
				   error) != VOUCH_OK)
		return 0;
	if (primary->in_recovery == in_recovery)
		return 1;
	(void)vouch__error_set(error, VOUCH_E_STATE,
			       in_recovery == VOUCH_NO
				       ? "that node does not respond as a "
					 "primary"
				       : "that node is no longer a standby");
	return 0;
}

/* Compares this node's running standby, which receives no WAL from then on
 * until it is given an upstream server. The member must respond with
 * `in_recovery`. WAL that still arrives from a former primary would go beyond
 * what was compared, and would be acknowledged to the next primary (P6-S1). So
 * the standby stops receiving first, but only if the member responds. */
static enum vouch_answer running_compare(struct vouch_context *context,
					 const struct vouch_member *member,
					 enum vouch_answer in_recovery,
					 struct vouch_deadline deadline,
					 struct vouch_probe *primary,
					 struct vouch_error *why)
{
	struct vouch_directory own = { 0 };
	struct vouch_error detail = { 0 };

	memset(primary, 0, sizeof(*primary));
	if (!primary_ask(context, member, in_recovery,
			 query_deadline(context->config, deadline), primary,
			 &detail)) {
		(void)not_there(member, detail.text, why);
		return VOUCH_UNKNOWN;
	}
	if (in_recovery == VOUCH_NO &&
	    vouch__former_primary_check(context, member, primary, why) !=
		    VOUCH_OK)
		return VOUCH_NO;
	if (context->engine->follow(context->config, NULL, deadline,
				    context->progress, &detail) != VOUCH_OK ||
	    !own_read(context, query_deadline(context->config, deadline), &own,
		      &detail) ||
	    !primary_ask(context, member, in_recovery,
			 query_deadline(context->config, deadline), primary,
			 &detail)) {
		(void)not_there(member, detail.text, why);
		return VOUCH_UNKNOWN;
	}
	return vouch__log_is_common(context, &own, member, primary, deadline,
				    why);
}

static int is_lost(struct vouch_context *context,
		   const struct vouch_member *member,
		   struct vouch_deadline deadline)
{
	uint8_t wanted[VOUCH_NODES_MAX];

	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_not_lost(context, deadline, wanted);
	return wanted[member - context->config->members] == VOUCH_PROBE_NOT;
}

/* A last primary that responds as a standby was restarted. Its promotion
 * follows this notification, so waiting for it here would only prolong the
 * outage (P6-F3). */
static enum vouch_answer compare(struct vouch_context *context,
				 const struct vouch_member *member,
				 struct vouch_deadline deadline,
				 struct vouch_error *why)
{
	struct vouch_probe primary = { 0 };
	struct vouch_deadline patience =
		vouch__deadline_within(deadline, PATIENCE_MS);
	enum vouch_answer common;

	if (is_lost(context, member, deadline)) {
		(void)not_there(member, "that node has left the cluster", why);
		return VOUCH_UNKNOWN;
	}
	for (;;) {
		common = running_compare(context, member, VOUCH_NO, deadline,
					 &primary, why);
		if (common != VOUCH_UNKNOWN ||
		    primary.in_recovery == VOUCH_YES ||
		    context->engine->refusal_observe(context->config, member,
						     patience) ==
			    VOUCH_REFUSAL_STARTING ||
		    vouch__deadline_left_ms(patience) <= PAUSE_MS ||
		    !vouch__wait(patience, PAUSE_MS))
			return common;
	}
}

/* The primary admits only a standby that streams from it directly. Until then
 * this node's answer would be no evidence, and a failover might be vetoed for
 * that. */
static int is_admitted(const struct vouch_config *config,
		       const struct vouch_local *local,
		       const struct vouch_log_record *record)
{
	VOUCH_EACH (admission, record->admissions, record->admission_count)
		if (&config->members[admission->node] ==
		    vouch__config_member(config, config->node))
			return strcmp(admission->incarnation,
				      local->incarnation) == 0;
	return 0;
}

/* Returns true if enough other standbys acknowledge commits. The WAL has a new
 * contract before this node's configuration has it, so both must be met. */
static int is_spared(struct vouch_context *context,
		     const struct vouch_member *primary,
		     const struct vouch_log_record *record,
		     struct vouch_deadline deadline)
{
	const struct vouch_config *config = context->config;
	struct vouch_contract_state wal;
	struct vouch_terms own;
	int for_own = 0, for_wal = 0;

	vouch__terms_of_config(config, &own);
	vouch__contract_state_of(config, record, &wal);
	VOUCH_EACH (other, config->members, config->member_count) {
		if (other == primary ||
		    strcmp(other->name, config->node) == 0 ||
		    context->engine->hears(config, primary, other->name,
					   deadline,
					   VOUCH_IGNORED) != VOUCH_YES)
			continue;
		for_own += vouch__terms_has(&own, other->name);
		for_wal += vouch__terms_has(&wal.in_force, other->name);
	}
	return for_own >= own.k && for_wal >= wal.in_force.k;
}

/* Returns true if the standby now streams as the parameter `cascade` demands.
 * Otherwise it has to stream from the primary itself. */
static int cascade_follow(struct vouch_context *context,
			  const struct vouch_member *primary,
			  struct vouch_deadline deadline)
{
	VOUCH_LOCAL(struct vouch_log_record, record);
	struct vouch_local local = { 0 };
	const struct vouch_config *config = context->config;
	const struct vouch_member *from =
		vouch__config_upstream(config, config->node);
	struct vouch_error error = { 0 };

	if (!from || from == primary ||
	    context->engine->may_relay(config) != VOUCH_YES ||
	    context->engine->local_observe(config, deadline, &local, &error) !=
		    VOUCH_OK ||
	    context->engine->hears(config, primary, from->name, deadline,
				   &error) != VOUCH_YES ||
	    context->engine->records_observe(config, deadline, record,
					     &error) != VOUCH_OK ||
	    !is_admitted(config, &local, record) ||
	    !is_spared(context, primary, record, deadline))
		return 0;
	if (local.receiving == VOUCH_YES &&
	    context->engine->is_relayed(config, from))
		return 1;
	if (vouch__relay_follow(context, from, VOUCH_YES, primary, deadline,
				&error) == VOUCH_OK)
		return 1;
	vouch__standby_report(context, error.text);
	return 0;
}

enum vouch_error_code vouch__primary_follow(struct vouch_context *context,
					    const char *holder,
					    struct vouch_deadline deadline,
					    struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	const struct vouch_member *member =
		vouch__config_member(config, holder);
	struct vouch_divergence parted;
	struct vouch_error why = { 0 };
	enum vouch_answer common;
	char text[VOUCH_TEXT_SIZE];

	if (!member)
		return vouch__error_set(error, VOUCH_E_STATE,
					"%.64s is not a member", holder);
	/* Behind a guard, the wrapped agent chooses the upstream server. */
	if (context->engine->follows(config, holder) == VOUCH_UNKNOWN)
		return VOUCH_OK;
	/* A server that its agent keeps down is compared at its start. */
	if (vouch__state_is_there(config, VOUCH_FILE_DOWN) == VOUCH_YES)
		return VOUCH_OK;
	/* A server that refuses reads also refuses its agent. Its next start
	 * compares the WAL again. */
	if (vouch__divergence_read(config, &parted, &why) == VOUCH_OK) {
		vouch__divergence_text(&parted, text);
		return vouch__error_set(error, VOUCH_E_CONFLICT, "%s", text);
	}
	if (cascade_follow(context, member, deadline))
		return VOUCH_OK;
	/* The WAL was compared when the standby began to follow this member. */
	if (context->engine->heard(config, member,
				   query_deadline(config, deadline),
				   &why) == VOUCH_YES)
		return VOUCH_OK;
	common = compare(context, member, deadline, &why);
	if (common == VOUCH_YES)
		return context->engine->follow(config, holder, deadline,
					       context->progress, error);
	return vouch__error_set(error, why.code, "%s", why.text);
}

/* A candidate that has all of this node's WAL now will continue that WAL after
 * its promotion. */
void vouch__primary_expect(struct vouch_context *context, const char *candidate,
			   struct vouch_deadline deadline)
{
	const struct vouch_config *config = context->config;
	const struct vouch_member *member =
		vouch__config_member(config, candidate);
	struct vouch_probe probe = { 0 };
	struct vouch_divergence parted;
	struct vouch_error why = { 0 };
	enum vouch_answer common;

	if (!member || strcmp(candidate, config->node) == 0 ||
	    context->engine->follows(config, candidate) == VOUCH_UNKNOWN ||
	    vouch__divergence_read(config, &parted, &why) == VOUCH_OK)
		return;
	common = running_compare(context, member, VOUCH_YES, deadline, &probe,
				 &why);
	/* A comparison without a result is repeated after the promotion. */
	if (common == VOUCH_YES &&
	    context->engine->follow(config, candidate, deadline,
				    context->progress, &why) != VOUCH_OK)
		vouch__standby_report(context, why.text);
}

/* The member that this standby follows may have restarted, and may accept other
 * standby names since. */
enum vouch_error_code vouch__primary_keep(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	const struct vouch_config *config = context->config;
	const struct vouch_member *member = config->members;
	const struct vouch_member *last = member + config->member_count;

	if (vouch__config_upstream(config, config->node) ||
	    context->engine->is_relayed(config, NULL))
		return vouch__primary_check(context, deadline, error);
	while (member < last &&
	       context->engine->follows(config, member->name) != VOUCH_YES)
		member++;
	if (member == last ||
	    context->engine->heard(config, member,
				   query_deadline(config, deadline),
				   VOUCH_IGNORED) != VOUCH_NO)
		return VOUCH_OK;
	return vouch__primary_follow(context, member->name, deadline, error);
}

/* The next promotion needs the end of this standby's WAL, and its epoch. A
 * delayed standby publishes both when it is set to follow nobody (P6-F3). */
static enum vouch_error_code delay_review(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_probe, own);
	const struct vouch_config *config = context->config;
	const struct vouch_member *self =
		vouch__config_member(config, config->node);

	if (!self ||
	    context->engine->follows(config, self->name) == VOUCH_UNKNOWN ||
	    !context->engine->is_delayed(config, deadline) ||
	    context->engine->probe(config, self, deadline, own,
				   VOUCH_IGNORED) != VOUCH_OK ||
	    (own->log_exhausted != VOUCH_NO &&
	     own->timeline == own->epoch_timeline))
		return VOUCH_OK;
	return context->engine->follow(config, NULL, deadline,
				       context->progress, error);
}

enum vouch_error_code vouch__primary_check(struct vouch_context *context,
					   struct vouch_deadline deadline,
					   struct vouch_error *error)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_config *config = context->config;
	uint32_t i = primary_find(context, deadline, probes);

	return i == config->member_count
		       ? delay_review(context, deadline, error)
		       : vouch__primary_follow(context, config->members[i].name,
					       deadline, error);
}

int vouch__relay_is_wanted(const struct vouch_config *config)
{
	return vouch__config_upstream(config, config->node) ||
	       vouch__sites_are_known(config);
}

void vouch__abroad_choose(struct vouch_context *context,
			  const struct vouch_directory *own,
			  struct vouch_deadline deadline,
			  struct vouch_member *primary)
{
	struct vouch_site_standing standing = { 0 };
	VOUCH_LOCAL(struct vouch_config, both);
	const struct vouch_config *here = context->config;
	struct vouch_sites sites;
	char name[VOUCH_NAME_SIZE];

	primary->name[0] = '\0';
	if (vouch__sites_read(here, &sites, VOUCH_IGNORED) != VOUCH_OK ||
	    vouch__site_standing(context, deadline, &standing, VOUCH_IGNORED) !=
		    VOUCH_OK ||
	    standing.role != VOUCH_SITE_FOLLOWS ||
	    vouch__sites_both(here, &sites, both, VOUCH_IGNORED) != VOUCH_OK)
		return;
	context->config = both;
	vouch__primary_choose(context, own, deadline, name);
	context->config = here;
	if (name[0] != '\0' && !vouch__config_member(here, name))
		*primary = *vouch__config_member(both, name);
}

/* The other server may lag behind this one for a moment, until this one has
 * stopped receiving. */
enum vouch_error_code vouch__relay_follow(struct vouch_context *context,
					  const struct vouch_member *member,
					  enum vouch_answer in_recovery,
					  const struct vouch_member *former,
					  struct vouch_deadline deadline,
					  struct vouch_error *error)
{
	struct vouch_probe probe = { 0 };
	const struct vouch_deadline patience =
		vouch__deadline_within(deadline, RELAY_PATIENCE_MS);
	enum vouch_answer common;

	while ((common = running_compare(context, member, in_recovery, deadline,
					 &probe, error)) == VOUCH_UNKNOWN &&
	       probe.in_recovery == in_recovery &&
	       vouch__deadline_left_ms(patience) > PAUSE_MS)
		(void)vouch__wait(patience, PAUSE_MS);
	if (common != VOUCH_YES)
		return error->code;
	return context->engine->relay_follow(context->config, member, former,
					     deadline, error);
}
