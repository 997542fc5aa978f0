/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file takes a snapshot. It queries this node's server and the members,
 * and collects only the parts that the caller wants.
 */
#include "diagnosis/cluster_snapshot.h"

#include <time.h>

#include "authority/primary_report.h"
#include "call/call.h"
#include "diagnosis/findings/findings.h"
#include "common/hooks.h"
#include "engines/postgresql/admin/setup.h"
#include "engines/postgresql/client/credentials.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/health/health.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/settings.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/authority/operator_records.h"
#include "standby/divergence.h"
#include "standby/standby.h"

static void server_look(struct vouch_context *context,
			struct vouch_deadline deadline, struct look *look)
{
	struct vouch_divergence parted;

	if (!context->cluster)
		vouch__down_read(look->config, &look->down[look->here]);
	if (context->engine->local_observe(look->config, deadline, &look->local,
					   &look->unseen) != VOUCH_OK) {
		memset(&look->local, 0, sizeof(look->local));
		return;
	}
	/* An error may have been passed over on the way. */
	memset(&look->unseen, 0, sizeof(look->unseen));
	look->holds_authority =
		look->local.state == VOUCH_RUN_WRITABLE &&
		vouch__holds_authority(look->config, &look->local);
	(void)vouch__waiting_text(look->config, &look->local, look->waiting);
	/* A load balancer must send no reader to an unopened standby. */
	if (look->local.is_unopened)
		look->local.state = VOUCH_RUN_STARTING;
	if (look->local.state == VOUCH_RUN_STARTING)
		VOUCH_COPY(look->server,
			   "the server on this node accepts no queries yet");
	else if (look->local.state == VOUCH_RUN_CLOSED &&
		 vouch__divergence_read(look->config, &parted, VOUCH_IGNORED) ==
			 VOUCH_OK) {
		vouch__divergence_text(&parted, look->server);
		look->scene.parted[look->here] = 1;
	}
}

/* Without a cluster manager, a standby learns of an adoption only through the
 * WAL. */
static void log_grants_add(const struct vouch_log_record *record,
			   struct look *look)
{
	const struct vouch_config *config = look->config;

	for (uint32_t i = 0; i < record->epoch_count; i++) {
		const struct vouch_grant *row = &record->epochs[i];
		struct vouch_cluster_grant *grant =
			&look->grants[look->grant_count];

		if (row->holder >= config->member_count)
			continue;
		look->grant_count++;
		memset(grant, 0, sizeof(*grant));
		grant->epoch = row->epoch;
		grant->outcome = VOUCH_GRANT_DONE;
		grant->method = row->contract.method;
		grant->k = (int)row->contract.k;
		memcpy(grant->holder, config->members[row->holder].name,
		       VOUCH_NAME_SIZE);
		memcpy(grant->incarnation, row->incarnation, VOUCH_NAME_SIZE);
		for (uint32_t j = 0; j < row->contract.member_count; j++) {
			uint8_t member = row->contract.members[j];

			if (member < config->member_count)
				memcpy(grant->members[grant->member_count++],
				       config->members[member].name,
				       VOUCH_NAME_SIZE);
		}
	}
}

enum vouch_error_code look_at_log(struct vouch_context *context,
				  struct vouch_deadline deadline,
				  struct look *look, struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_log_record, record);
	struct vouch_error unread = { 0 };
	enum vouch_error_code code;

	look->config = context->config;
	look->grant_count = look->recorded_count;
	server_look(context, deadline, look);
	memset(&look->contract, 0, sizeof(look->contract));
	memset(look->admitted, 0, sizeof(look->admitted));
	code = context->engine->records_observe(look->config, deadline, record,
						&unread);
	if (code == VOUCH_OK) {
		log_grants_add(record, look);
		vouch__contract_state_of(look->config, record, &look->contract);
		for (uint32_t i = 0; i < record->admission_count; i++) {
			const struct vouch_admission *one =
				&record->admissions[i];

			if (one->node < look->config->member_count)
				memcpy(look->admitted[one->node],
				       one->incarnation, VOUCH_NAME_SIZE);
		}
	}
	if (look->unseen.code != VOUCH_OK)
		return vouch__error_set(error, look->unseen.code, "%s",
					look->unseen.text);
	if (look->local.state != VOUCH_RUN_WRITABLE &&
	    look->local.state != VOUCH_RUN_STANDBY)
		return vouch__error_set(error, VOUCH_E_STATE,
					"PostgreSQL is not running on %s. "
					"Run this command on a node where "
					"PostgreSQL is running",
					look->config->node);
	return code == VOUCH_OK
		       ? VOUCH_OK
		       : vouch__error_set(error, code, "%s", unread.text);
}

/* A member that responded while the evidence was collected is not queried
 * again. The others are queried for the cause of their silence. */
static void members_look(struct vouch_context *context,
			 struct vouch_deadline deadline, uint8_t how,
			 struct look *look)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, answers, VOUCH_NODES_MAX);
	const uint32_t count = look->config->member_count;
	uint8_t asked[VOUCH_NODES_MAX] = { 0 };

	for (uint32_t i = 0; i < count; i++) {
		if (look->is_evidence_known)
			look->probes[i] = look->evidence.nodes[i].probe;
		asked[i] = look->probes[i].condition == VOUCH_PRESENT
				   ? VOUCH_PROBE_NOT
				   : how;
	}
	vouch__probe_all_told(context, asked, deadline, answers,
			      look->silences);
	for (uint32_t i = 0; i < count; i++) {
		const struct vouch_down *down = &look->down[i];

		if (asked[i] && !look->is_evidence_known)
			look->probes[i] = answers[i];
		else if (asked[i] && answers[i].condition == VOUCH_PRESENT)
			(void)vouch__error_set(&look->silences[i],
					       VOUCH_E_ENGINE,
					       "the server did not respond "
					       "at first, but responds now");
		if (down->condition == VOUCH_PRESENT &&
		    look->probes[i].condition == VOUCH_ABSENT)
			(void)vouch__error_set(
				&look->silences[i], VOUCH_E_ENGINE,
				"the server is down: %s%s%s", down->why,
				down->mend[0] ? ". On that node, run: " : "",
				down->mend);
	}
}

/* Compares the records with the members' responses. A silent member proves
 * nothing, but a newer epoch proves that the marker is outdated (P6-A1). */
static void records_compare(struct look *look)
{
	const struct vouch_config *config = look->config;

	look->witness.log_epoch = look->probes[look->here].epoch;
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (i != look->here)
			vouch__witness_probe(config->members[i].name,
					     &look->probes[i], &look->witness);
		if (look->probes[i].condition == VOUCH_PRESENT &&
		    look->probes[i].epoch > look->words_epoch)
			look->words_epoch = look->probes[i].epoch;
	}
	vouch__standing_read(config, &look->witness, &look->standing);
	for (uint32_t i = 0; i < look->grant_count; i++) {
		if (look->grants[i].outcome == VOUCH_GRANT_DISOWNED &&
		    look->grants[i].epoch >= look->contract.epoch &&
		    look->grants[i].epoch > look->disowned)
			look->disowned = look->grants[i].epoch;
	}
}

static void wraparound_look(struct vouch_deadline deadline, struct look *look)
{
	const struct vouch_config *config = look->config;
	const uint32_t primary = members_primary(config, look->probes);

	if (primary < config->member_count)
		vouch__pg_wraparound_observe(config, &config->members[primary],
					     deadline, &look->wraparound);
	look->scene.has_no_xids =
		vouch__pg_ids_left(&look->wraparound, VOUCH_PG_XIDS) == 0;
}

static void gap_observe(struct vouch_deadline deadline, struct look *look)
{
	const struct vouch_config *config = look->config;
	const uint32_t primary = members_primary(config, look->probes);

	vouch__pg_gap_observe(config,
			      primary < config->member_count
				      ? &config->members[primary]
				      : NULL,
			      deadline, &look->archive_gap);
}

static void modules_observe(const struct vouch_engine *engine,
			    struct vouch_deadline deadline, unsigned int wanted,
			    struct look *look)
{
	const struct vouch_config *config = look->config;
	int needs_package = (wanted & LOOK_FITNESS) != 0;

	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_module_state *module = &look->modules[i];

		if (look->probes[i].condition != VOUCH_PRESENT ||
		    engine->module_observe(
			    config, &config->members[i],
			    vouch__deadline_within(deadline,
						   config->probe_timeout_ms),
			    module, VOUCH_IGNORED) != VOUCH_OK)
			memset(module, 0, sizeof(*module));
		needs_package |= module->status == VOUCH_MODULE_DEGRADED;
	}
	if (look->modules[look->here].status == VOUCH_MODULE_UNKNOWN &&
	    look->local.module.status == VOUCH_MODULE_ACTIVE)
		look->modules[look->here] = look->local.module;
	if (needs_package)
		vouch__pg_module_package(config, look->module_package);
}

static void sites_look(struct vouch_context *context,
		       struct vouch_deadline deadline, struct look *look)
{
	if (vouch__sites_are_known(look->config) &&
	    site_view_take(context, deadline, &look->site_view,
			   &look->sites_unseen) == VOUCH_OK)
		look->sites = &look->site_view;
}

/* Takes no WAL sender, which a promotion needs. The other members are queried
 * only if the last known primary is none, so a hung standby delays nothing. The
 * probes of another site follow those of this site. */
static void lag_look(struct vouch_deadline deadline, struct look *look)
{
	const struct vouch_engine plain = { .probe = vouch__pg_probe_position };
	struct vouch_context context = { .config = look->config,
					 .engine = &plain };
	const int half_ms = vouch__deadline_left_ms(deadline) / 2;
	uint8_t asked[VOUCH_NODES_MAX] = { 0 };
	struct vouch_error ignored = { 0 };
	const struct vouch_member *holder;

	if (site_view_begin(look->config, &look->site_view, &ignored) ==
	    VOUCH_OK)
		context.config = &look->site_view.both;
	holder = vouch__config_member(context.config, look->local.epoch_holder);
	if (holder)
		asked[holder - context.config->members] = VOUCH_PROBE_FULLY;
	asked[look->here] = VOUCH_PROBE_FULLY;
	vouch__probe_all(&context, asked, vouch__deadline_in(half_ms),
			 look->probes);
	if (members_primary(context.config, look->probes) ==
	    context.config->member_count)
		members_ask(&context, deadline, look->probes);
}

/* A load balancer may wait only a second for its check. */
enum { ROLES_MS = 700 };

/* Returns true if a standby does not stream only because there is no primary,
 * or because the primary is brand new. The last primary may have commits that
 * were never acknowledged, and a standby that missed an epoch is outdated. */
static int awaits_primary(struct vouch_deadline deadline, struct look *look)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const struct vouch_engine plain = { .probe = vouch__pg_probe_role };
	const struct vouch_local *local = &look->local;
	struct vouch_context context = { .config = look->config,
					 .engine = &plain };
	uint8_t asked[VOUCH_NODES_MAX];
	struct vouch_divergence parted;

	if (local->epoch == 0 || local->starved[0] != '\0' ||
	    local->module.holds_reads ||
	    strcmp(local->epoch_holder, look->config->node) == 0 ||
	    vouch__divergence_read(look->config, &parted, VOUCH_IGNORED) ==
		    VOUCH_OK)
		return 0;
	if (site_view_begin(look->config, &look->site_view, VOUCH_IGNORED) ==
	    VOUCH_OK)
		context.config = &look->site_view.both;
	memset(asked, VOUCH_PROBE_FULLY, sizeof(asked));
	asked[look->here] = VOUCH_PROBE_NOT;
	vouch__probe_all(&context, asked,
			 vouch__deadline_within(deadline, ROLES_MS), probes);
	VOUCH_EACH (other, probes, context.config->member_count)
		if (other->condition == VOUCH_PRESENT &&
		    other->promoting != VOUCH_YES &&
		    (other->in_recovery != VOUCH_YES ||
		     other->epoch > local->epoch))
			return 0;
	return 1;
}

struct vouch_lag look_lag(const struct look *look, uint32_t member)
{
	const struct site_view *view = look->sites;
	struct vouch_lag lag =
		vouch__lag_of(look->probes, VOUCH_NODES_MAX, member);
	const struct vouch_site_answer *own, *primary;

	if (!view || !site_follows(view))
		return lag;
	lag.not_received = VOUCH_LAG_UNKNOWN;
	if (site_other_primary(view) == view->both.member_count ||
	    !view->answers[member].answers)
		return lag;
	own = &view->answers[member];
	primary = &view->answers[site_other_primary(view)];
	lag.not_received =
		primary->position > own->position
			? (int64_t)(primary->position - own->position)
			: 0;
	lag.not_replayed =
		primary->position > own->replayed
			? (int64_t)(primary->position - own->replayed)
			: 0;
	return lag;
}

/* Reads the configuration of the Pacemaker resource. */
static void setup_read(struct vouch_context *context,
		       struct vouch_deadline deadline, struct look *look)
{
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	struct vouch_error error = { 0 };
	enum vouch_error_code code;

	if (!context->cluster || look->cluster_error[0] != '\0')
		return;
	code = ops->recovery_observe(context->cluster, deadline,
				     &look->recovery, &error);
	if (code == VOUCH_OK)
		code = ops->setup_observe(context->cluster, deadline,
					  &look->setup, &error);
	if (code == VOUCH_OK)
		code = ops->managed_observe(context->cluster, deadline,
					    &look->managed, &error);
	if (code != VOUCH_OK)
		VOUCH_PRINT(look->cluster_error, "%.200s", error.text);
}

static void next_start_check(struct vouch_deadline deadline, struct look *look)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code =
		vouch__pg_version_check(look->config, &error);

	look->version_known = code == VOUCH_OK		  ? VOUCH_YES
			      : code == VOUCH_E_MALFORMED ? VOUCH_NO
							  : VOUCH_UNKNOWN;
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		VOUCH_PRINT(look->version_error, "%.250s", error.text);
	/* The error is a finding. */
	(void)!vouch__pg_cluster_names_check(look->config, &look->names);
	/* The error is a finding. */
	(void)!vouch__pg_access_check(look->config, LOOK_DAYS, &look->access);
	if (look->version_known != VOUCH_YES)
		return;
	/* The error is a finding. */
	(void)!vouch__incarnation_machine_check(look->config, &look->identity);
	/* The error is a finding. */
	(void)!vouch__pg_start_check(look->config, deadline, look->start_remark,
				     &look->start);
	/* The error is a finding. */
	(void)!vouch__pg_room_check(look->config, deadline, &look->room_needed,
				    &look->room);
}

/* Collects what each standby would lack as the primary, because only the next
 * failover would show it. */
static void servers_compare(struct vouch_context *context,
			    struct vouch_deadline deadline, uint32_t primary,
			    struct look *look)
{
	const struct vouch_config *config = look->config;
	const struct vouch_engine *engine = context->engine;
	VOUCH_LOCAL(struct vouch_hooks, hooks);

	(void)vouch__hooks_find(config, hooks);
	look->ignored_hook = hooks->ignored;
	vouch__questions_begin(engine);
	vouch__pg_machine_observe(config,
				  primary < config->member_count
					  ? &config->members[primary]
					  : NULL,
				  deadline, &look->machine);
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (look->probes[i].condition == VOUCH_PRESENT)
			vouch__pg_server_observe(config, &config->members[i],
						 look->machine.extensions,
						 deadline, &look->servers[i]);
	}
	for (uint32_t i = 0;
	     primary < config->member_count && i < config->member_count; i++)
		/* After an error no database is listed as affected. */
		(void)!vouch__pg_text_order_users(
			config, &look->servers[primary].text_order,
			&look->servers[i].text_order, deadline,
			&look->sorted_otherwise[i], VOUCH_IGNORED);
	vouch__pg_drift_observe(config, look->probes,
				primary < config->member_count ? primary
							       : look->here,
				deadline, look->drift);
	vouch__questions_end(engine);
}

/* Some obstacles, such as an IP address that once failed on a node, show only
 * when the primary moves. */
static void placement_simulate(struct vouch_context *context,
			       struct vouch_deadline deadline, uint32_t primary,
			       struct look *look)
{
	const struct vouch_config *config = look->config;

	if (!context->cluster || look->cluster_error[0] ||
	    !context->cluster_ops->primary_simulate ||
	    primary == config->member_count)
		return;
	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_error error = { 0 };

		if (i != primary &&
		    look->probes[i].condition == VOUCH_PRESENT &&
		    context->cluster_ops->primary_simulate(
			    context->cluster, deadline, config->members[i].name,
			    &error) == VOUCH_E_STATE)
			look->kept_away[i] = error;
	}
}

/* Collects what would only show at the next failover or restart. */
static void look_at_fitness(struct vouch_context *context,
			    struct vouch_deadline deadline, struct look *look)
{
	const struct vouch_config *config = look->config;
	const uint32_t primary = members_primary(config, look->probes);
	struct vouch_error error = { 0 };
	struct vouch_snapshot fencing;

	setup_read(context, deadline, look);
	next_start_check(deadline, look);
	if (look->version_known == VOUCH_YES)
		servers_compare(context, deadline, primary, look);
	placement_simulate(context, deadline, primary, look);
	if (look->version_known == VOUCH_YES && primary < config->member_count)
		vouch__pg_archive_observe(config,
					  look->probes[primary].timeline,
					  deadline, &look->archive);
	if (look->records_error.code == VOUCH_OK &&
	    vouch__records_snapshot(context->journal, &fencing, &error) ==
		    VOUCH_OK) {
		look->snapshot_epoch = fencing.epoch;
		vouch__snapshot_release(&fencing);
	} else if (look->records_error.code == VOUCH_OK) {
		look->records_error = error;
	}
	/* Without a cluster manager, only the members' databases have the
	 * epoch, and they do not name its primary. */
	for (uint32_t i = 0;
	     look->holder[0] == '\0' && i < config->member_count; i++) {
		if (look->probes[i].condition == VOUCH_PRESENT &&
		    look->probes[i].epoch > look->newest_epoch)
			look->newest_epoch = look->probes[i].epoch;
	}
}

/* Each database needs a connection, so only the doctor waits for them all. */
static void writers_look(struct vouch_context *context,
			 struct vouch_deadline deadline, unsigned int wanted,
			 struct look *look)
{
	const int left_ms = vouch__deadline_left_ms(deadline);

	vouch__writers_check(look->config, context->engine,
			     wanted & LOOK_FITNESS &&
					     left_ms > VOUCH_WRITERS_BRIEF_MS
				     ? left_ms
				     : VOUCH_WRITERS_BRIEF_MS,
			     VOUCH_WRITERS_STORE_CHANGES, &look->writers);
	(void)vouch__writers_qualify(&look->writers, NULL, &look->summary);
}

static void hooks_read(struct vouch_context *context, struct look *look)
{
	if (!context->cluster || look->cluster_error[0] != '\0')
		return;
	/* The results that could be read are still reported. */
	(void)!vouch__hook_results_load(context, &look->hooks, VOUCH_IGNORED);
	vouch__hook_results_prune(&look->hooks, look->witness.cluster_epoch,
				  (uint64_t)time(NULL));
}

/* The database is read last, because its rows lag behind the other records. */
static void cluster_look(struct vouch_context *context,
			 struct vouch_config *config,
			 struct vouch_deadline deadline, unsigned int wanted,
			 struct look *look)
{
	struct vouch_error error = { 0 };

	/* What cannot be read of the contract the evidence lacks, too. */
	if (vouch__contract_load(config, &error) != VOUCH_OK)
		look->unread = error;
	if (wanted & LOOK_SITUATION)
		look_at_evidence(context, deadline, look);
	if (look->when[0] == '\0') {
		vouch__context_look(context, deadline);
		look_on_record(context, deadline, look);
		vouch__context_look_end(context);
	}
	if (look_at_log(context, deadline, look, &error) != VOUCH_OK &&
	    look->unread.code == VOUCH_OK)
		look->unread = error;
	members_look(context, deadline, VOUCH_PROBE_FULLY, look);
	records_compare(look);
	if (look->local.state == VOUCH_RUN_STANDBY)
		/* An unknown delay is not reported. */
		(void)!vouch__pg_delay_observe(look->config, deadline,
					       look->delay, &error);
	if (wanted & LOOK_SITUATION) {
		wraparound_look(deadline, look);
		gap_observe(deadline, look);
		modules_observe(context->engine, deadline, wanted, look);
		sites_look(context, deadline, look);
		look_at_situation(context, deadline, look);
		hooks_read(context, look);
		findings_remark(look, &look->summary);
	}
	if (wanted & LOOK_FITNESS)
		look_at_fitness(context, deadline, look);
	if (wanted & LOOK_WRITERS)
		writers_look(context, deadline, wanted, look);
}

static void losses_look(struct vouch_context *context,
			struct vouch_deadline deadline, struct look *look)
{
	VOUCH_LOCAL(struct vouch_losses, losses);

	look->loss_count = -1;
	if (vouch__losses_read(context, deadline, losses, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return;
	look->loss_count = losses->count;
	if (losses->count > 0)
		look->last_loss = losses->items[losses->count - 1];
}

/* No cluster manager is queried, because metrics are scraped often. The journal
 * may be behind, so the members are queried as well. */
static enum vouch_error_code attempts_look(struct vouch_context *context,
					   struct vouch_deadline deadline,
					   struct look *look,
					   struct vouch_error *error)
{
	VOUCH_TRY(vouch__attempt_counts_read(context->journal, &look->attempts,
					     error));
	losses_look(context, deadline, look);
	look_on_record(context, deadline, look);
	if (look->records_error.code != VOUCH_OK)
		*error = look->records_error;
	else
		members_look(context, deadline, VOUCH_PROBE_BRIEFLY, look);
	wraparound_look(deadline, look);
	gap_observe(deadline, look);
	look_at_commits(context->engine, deadline, look);
	return look->records_error.code;
}

static void managers_look(struct look *look)
{
	const struct vouch_config *config = look->config;

	vouch__managers_find(config, &look->managers);
	if (config->has_slot_keep ||
	    !vouch__pg_own_value(config, VOUCH_PG_SLOT_LIMIT,
				 look->slot_limit) ||
	    !vouch__pg_setting_read(
		    vouch__pg_pid_written(config), VOUCH_PG_SLOT_LIMIT,
		    look->running_slot_limit, sizeof(look->running_slot_limit)))
		look->slot_limit[0] = look->running_slot_limit[0] = '\0';
}

enum vouch_error_code look_take(struct vouch_call *call, unsigned int wanted,
				struct look *look, struct vouch_error *error)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(call->timeout_ms);
	struct vouch_context context = { .progress = NULL };
	struct vouch_config *config = &call->config;
	enum vouch_error_code code;

	look->config = config;
	look->k = config->k;
	look->other_members =
		call->has_other_members ? call->config_used : NULL;
	while (look->here + 1 < config->member_count &&
	       strcmp(config->members[look->here].name, config->node) != 0)
		look->here++;
	if (!(wanted & LOOK_CONTRACT))
		(void)snprintf(config->manager, VOUCH_NAME_SIZE, "none");
	code = vouch__context_open(&context, config, 0, deadline, error);
	if (code == VOUCH_OK && wanted & LOOK_CONTRACT) {
		cluster_look(&context, config, deadline, wanted, look);
	} else if (code == VOUCH_OK && wanted & LOOK_ATTEMPTS) {
		code = attempts_look(&context, deadline, look, error);
	} else if (code == VOUCH_OK) {
		server_look(&context, deadline, look);
	}
	if (code == VOUCH_OK && !(wanted & LOOK_CONTRACT) &&
	    wanted & LOOK_ATTEMPTS)
		sites_look(&context, deadline, look);
	if (wanted & LOOK_READERS && look->local.receiving == VOUCH_YES &&
	    !look->local.module.holds_reads)
		vouch__pg_receiver_observe(config, deadline, &look->receiver);
	vouch__context_close(&context);
	/* No local connection stays open while another node is awaited. */
	if (wanted & LOOK_LAG && look->local.receiving == VOUCH_YES)
		lag_look(deadline, look);
	if (wanted & LOOK_READERS && look->local.state == VOUCH_RUN_STANDBY &&
	    look->local.receiving == VOUCH_NO)
		look->awaits_primary = awaits_primary(deadline, look);
	if (code == VOUCH_OK && wanted & LOOK_FITNESS)
		managers_look(look);
	if (code == VOUCH_E_PERMISSION && getuid() == 0)
		look->refusal = *error;
	return code;
}

void vouch__look_release(struct look *look)
{
	vouch__writers_release(&look->writers);
	vouch__inventory_free(&look->managers);
}
