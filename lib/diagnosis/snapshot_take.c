/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file takes a snapshot. It queries this node's server and the members,
 * and collects only the parts that the caller wants.
 */
#include "diagnosis/cluster_snapshot.h"

#include <time.h>

#include "authority/primary_report.h"
#include "call/call.h"
#include "diagnosis/awaited_primary.h"
#include "diagnosis/findings/findings.h"
#include "diagnosis/history/history.h"
#include "common/hooks.h"
#include "common/host.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/authority/operator_records.h"
#include "standby/divergence.h"
#include "standby/rejoin.h"
#include "standby/standby.h"
#include "storage/lock_file.h"

static void server_query(struct vouch_context *context,
			 struct vouch_deadline deadline, struct look *snapshot)
{
	struct vouch_divergence parted;

	if (!context->cluster)
		vouch__down_read(snapshot->config,
				 &snapshot->down[snapshot->here]);
	if (context->engine->local_observe(snapshot->config, deadline,
					   &snapshot->local,
					   &snapshot->unseen) != VOUCH_OK) {
		memset(&snapshot->local, 0, sizeof(snapshot->local));
		return;
	}
	/* An error may have been passed over on the way. */
	memset(&snapshot->unseen, 0, sizeof(snapshot->unseen));
	snapshot->holds_authority =
		snapshot->local.state == VOUCH_RUN_WRITABLE &&
		vouch__holds_authority(snapshot->config, &snapshot->local);
	(void)vouch__waiting_text(snapshot->config, &snapshot->local,
				  snapshot->waiting);
	/* A load balancer must avoid a standby that rejects queries. */
	if (snapshot->local.awaits_hot_standby)
		snapshot->local.state = VOUCH_RUN_STARTING;
	if (snapshot->local.state == VOUCH_RUN_STARTING)
		VOUCH_COPY(snapshot->server,
			   "the server on this node accepts no queries yet");
	else if (snapshot->local.state == VOUCH_RUN_CLOSED &&
		 vouch__divergence_read(snapshot->config, &parted,
					VOUCH_IGNORED) == VOUCH_OK) {
		vouch__divergence_text(&parted, snapshot->server);
		snapshot->scene.parted[snapshot->here] = 1;
	}
}

/* Without a cluster manager, a standby learns of an adoption only through the
 * WAL. */
static void log_grants_add(const struct vouch_log_record *record,
			   struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;

	VOUCH_EACH (row, record->epochs, record->epoch_count) {
		struct vouch_cluster_grant *grant =
			&snapshot->grants[snapshot->grant_count];

		if (row->holder >= config->member_count)
			continue;
		snapshot->grant_count++;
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

enum vouch_error_code snapshot_local_read(struct vouch_context *context,
					  struct vouch_deadline deadline,
					  struct look *snapshot,
					  struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_log_record, record);
	struct vouch_error unread = { 0 };
	enum vouch_error_code code;

	snapshot->config = context->config;
	snapshot->grant_count = snapshot->recorded_count;
	server_query(context, deadline, snapshot);
	memset(&snapshot->contract, 0, sizeof(snapshot->contract));
	memset(snapshot->admitted, 0, sizeof(snapshot->admitted));
	code = context->engine->records_observe(snapshot->config, deadline,
						record, &unread);
	if (code == VOUCH_OK) {
		log_grants_add(record, snapshot);
		vouch__contract_state_of(snapshot->config, record,
					 &snapshot->contract);
		VOUCH_EACH (one, record->admissions, record->admission_count) {
			if (one->node < snapshot->config->member_count)
				memcpy(snapshot->admitted[one->node],
				       one->incarnation, VOUCH_NAME_SIZE);
		}
	}
	if (snapshot->unseen.code != VOUCH_OK)
		return vouch__error_set(error, snapshot->unseen.code, "%s",
					snapshot->unseen.text);
	if (snapshot->local.state != VOUCH_RUN_WRITABLE &&
	    snapshot->local.state != VOUCH_RUN_STANDBY)
		return vouch__error_set(error, VOUCH_E_STATE,
					"PostgreSQL is not running on %s, or "
					"accepts no queries. Run this command "
					"on a node where PostgreSQL responds",
					snapshot->config->node);
	return code == VOUCH_OK
		       ? VOUCH_OK
		       : vouch__error_set(error, code, "%s", unread.text);
}

/* The agent publishes a command even if it repeats that command itself. It ends
 * the repetitions only if a rejoin was interrupted after it took the old data
 * directory out of service. Only that node can see the interruption. */
static void reclone_observe(struct look *snapshot, uint32_t member)
{
	/* This is the text of resource/old_history.c, in every release. */
	static const char pending[] = "; this node is not re-cloned yet";
	const struct vouch_config *config = snapshot->config;
	struct vouch_down *down = &snapshot->down[member];

	if (down->condition != VOUCH_PRESENT ||
	    !vouch__ends_with(down->why, pending))
		return;
	if (member == snapshot->here &&
	    vouch__rejoin_was_cut_off(config) != VOUCH_NO &&
	    !vouch__lock_file_is_held(config, VOUCH_FILE_LOCK)) {
		VOUCH_COPY(down->why, "its automatic re-clone was interrupted");
		return;
	}
	snapshot->scene.awaits_reclone[member] = 1;
	down->fix[0] = '\0';
}

/* A member that responded while the evidence was collected is not queried
 * again. The others are queried for the cause of their silence. */
static void members_query(struct vouch_context *context,
			  struct vouch_deadline deadline, uint8_t how,
			  struct look *snapshot)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, answers, VOUCH_NODES_MAX);
	const uint32_t count = snapshot->config->member_count;
	uint8_t asked[VOUCH_NODES_MAX] = { 0 };

	for (uint32_t i = 0; i < count; i++) {
		if (snapshot->is_evidence_known)
			snapshot->probes[i] = snapshot->evidence.nodes[i].probe;
		asked[i] = snapshot->probes[i].condition == VOUCH_PRESENT
				   ? VOUCH_PROBE_NOT
				   : how;
	}
	vouch__probe_all_with_errors(context, asked, deadline, answers,
				     snapshot->silences);
	for (uint32_t i = 0; i < count; i++) {
		const struct vouch_down *down = &snapshot->down[i];

		/* Each report names the member itself. */
		vouch__error_unprefix(&snapshot->silences[i],
				      snapshot->config->members[i].name);
		if (asked[i] && !snapshot->is_evidence_known)
			snapshot->probes[i] = answers[i];
		else if (asked[i] && answers[i].condition == VOUCH_PRESENT)
			(void)vouch__error_set(&snapshot->silences[i],
					       VOUCH_E_ENGINE,
					       "the server did not respond "
					       "at first, but responds now");
		reclone_observe(snapshot, i);
		if (down->condition == VOUCH_PRESENT &&
		    snapshot->probes[i].condition == VOUCH_ABSENT)
			(void)vouch__error_set(
				&snapshot->silences[i], VOUCH_E_ENGINE,
				"the server is down: %s%s%s", down->why,
				down->fix[0] ? ". On that node, run: " : "",
				down->fix);
	}
}

/* Compares the records with the members' responses. A silent member proves
 * nothing, but a newer epoch proves that the marker is outdated (P6-A1). */
static void records_compare(struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;

	snapshot->witness.log_epoch = snapshot->probes[snapshot->here].epoch;
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (i != snapshot->here)
			vouch__witness_probe(config->members[i].name,
					     &snapshot->probes[i],
					     &snapshot->witness);
		if (snapshot->probes[i].condition == VOUCH_PRESENT &&
		    snapshot->probes[i].epoch > snapshot->overrides_epoch)
			snapshot->overrides_epoch = snapshot->probes[i].epoch;
	}
	vouch__standing_read(config, &snapshot->witness, &snapshot->standing);
	for (uint32_t i = 0; i < snapshot->grant_count; i++) {
		if (snapshot->grants[i].outcome == VOUCH_GRANT_DISOWNED &&
		    snapshot->grants[i].epoch >= snapshot->contract.epoch &&
		    snapshot->grants[i].epoch > snapshot->disowned)
			snapshot->disowned = snapshot->grants[i].epoch;
	}
}

/* Queries the transaction IDs that are left, and the gaps of the archive. */
static void primary_query(struct vouch_deadline deadline, struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;
	const uint32_t at = members_primary(config, snapshot->probes);
	const struct vouch_member *primary =
		at < config->member_count ? &config->members[at] : NULL;

	if (primary)
		vouch__pg_wraparound_observe(config, primary, deadline,
					     &snapshot->wraparound);
	if (snapshot->wraparound.oldest[VOUCH_PG_XIDS].exists &&
	    snapshot->wraparound.oldest[VOUCH_PG_MULTIXACTS].exists)
		snapshot->wraparound.primary = primary;
	snapshot->scene.has_no_xids =
		vouch__pg_ids_left(&snapshot->wraparound, VOUCH_PG_XIDS) == 0;
	vouch__pg_gap_observe(config, primary, deadline,
			      &snapshot->archive_gap);
}

static void modules_observe(const struct vouch_engine *engine,
			    struct vouch_deadline deadline,
			    struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;

	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_module_state *module = &snapshot->modules[i];

		if (snapshot->probes[i].condition != VOUCH_PRESENT ||
		    engine->module_observe(
			    config, &config->members[i],
			    vouch__deadline_within(deadline,
						   config->probe_timeout_ms),
			    module, VOUCH_IGNORED) != VOUCH_OK)
			memset(module, 0, sizeof(*module));
	}
	if (snapshot->modules[snapshot->here].status == VOUCH_MODULE_UNKNOWN &&
	    snapshot->local.module.status == VOUCH_MODULE_ACTIVE)
		snapshot->modules[snapshot->here] = snapshot->local.module;
}

static void sites_query(struct vouch_context *context,
			struct vouch_deadline deadline, struct look *snapshot)
{
	if (vouch__sites_are_known(snapshot->config) &&
	    site_view_take(context, deadline, &snapshot->site_view,
			   &snapshot->sites_unseen) == VOUCH_OK)
		snapshot->sites = &snapshot->site_view;
}

/* Takes no WAL sender, which a promotion needs. The other members are queried
 * only if the last known primary is none, so a hung standby delays nothing. The
 * probes of another site follow those of this site. */
static void lag_query(struct vouch_deadline deadline, struct look *snapshot)
{
	const struct vouch_engine plain = { .probe = vouch__pg_probe_position };
	struct vouch_context context = { .config = snapshot->config,
					 .engine = &plain };
	const int half_ms = vouch__deadline_left_ms(deadline) / 2;
	uint8_t asked[VOUCH_NODES_MAX] = { 0 };
	const struct vouch_member *holder;

	if (site_view_begin(snapshot->config, &snapshot->site_view,
			    VOUCH_IGNORED) == VOUCH_OK)
		context.config = &snapshot->site_view.both;
	holder = vouch__config_member(context.config,
				      snapshot->local.epoch_holder);
	if (holder)
		asked[holder - context.config->members] = VOUCH_PROBE_FULLY;
	asked[snapshot->here] = VOUCH_PROBE_FULLY;
	vouch__probe_all(&context, asked, vouch__deadline_in(half_ms),
			 snapshot->probes);
	if (members_primary(context.config, snapshot->probes) ==
	    context.config->member_count)
		members_ask(&context, deadline, snapshot->probes);
}

struct vouch_lag snapshot_lag(const struct look *snapshot, uint32_t member)
{
	const struct site_view *view = snapshot->sites;
	struct vouch_lag lag =
		vouch__lag_of(snapshot->probes, VOUCH_NODES_MAX, member);
	const struct vouch_site_answer *own, *primary;

	if (!view || !site_follows(view))
		return lag;
	lag.not_received = site_behind(view, member);
	if (lag.not_received == VOUCH_LAG_UNKNOWN)
		return lag;
	own = &view->answers[member];
	primary = &view->answers[site_other_primary(view)];
	lag.not_replayed =
		primary->position > own->replayed
			? (int64_t)(primary->position - own->replayed)
			: 0;
	return lag;
}

/* Reads the configuration of the Pacemaker resource. */
static void setup_read(struct vouch_context *context,
		       struct vouch_deadline deadline, struct look *snapshot)
{
	const struct vouch_cluster_ops *ops = context->cluster_ops;
	struct vouch_error error = { 0 };

	if (!context->cluster || snapshot->cluster_error[0] != '\0')
		return;
	if (ops->recovery_observe(context->cluster, deadline,
				  &snapshot->recovery, &error) != VOUCH_OK ||
	    ops->setup_observe(context->cluster, deadline, &snapshot->setup,
			       &error) != VOUCH_OK ||
	    ops->managed_observe(context->cluster, deadline, &snapshot->managed,
				 &error) != VOUCH_OK)
		VOUCH_PRINT(snapshot->cluster_error, "%.200s", error.text);
}

static void cib_writes_check(struct vouch_context *context,
			     struct vouch_deadline deadline,
			     struct look *snapshot)
{
	if (!context->cluster || snapshot->cluster_error[0] != '\0' ||
	    !context->cluster_ops->unwritten_observe)
		return;
	/* Only a CIB that was compared with its file is reported. */
	(void)!context->cluster_ops->unwritten_observe(
		context->cluster, deadline, snapshot->has_unwritten_cib,
		VOUCH_IGNORED);
}

static void next_start_check(struct vouch_deadline deadline,
			     struct look *snapshot)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code =
		vouch__pg_version_check(snapshot->config, &error);

	snapshot->version_known = code == VOUCH_OK	      ? VOUCH_YES
				  : code == VOUCH_E_MALFORMED ? VOUCH_NO
							      : VOUCH_UNKNOWN;
	if (code != VOUCH_OK && code != VOUCH_E_NOT_FOUND)
		VOUCH_PRINT(snapshot->version_error, "%.250s", error.text);
	/* The error is a finding. */
	(void)!vouch__pg_cluster_names_check(snapshot->config,
					     &snapshot->names);
	/* The error is a finding. */
	(void)!vouch__pg_access_check(snapshot->config, LOOK_DAYS,
				      &snapshot->access);
	if (snapshot->version_known != VOUCH_YES)
		return;
	/* The error is a finding. */
	(void)!vouch__incarnation_machine_check(snapshot->config,
						&snapshot->identity);
	/* The error is a finding. */
	(void)!vouch__pg_start_check(snapshot->config, deadline,
				     snapshot->start_remark, &snapshot->start);
	/* The error is a finding. */
	(void)!vouch__pg_room_check(snapshot->config, deadline,
				    &snapshot->room_needed, &snapshot->room);
}

/* Collects what each standby would lack as the primary, because only the next
 * failover would show it. */
static void servers_compare(struct vouch_context *context,
			    struct vouch_deadline deadline, uint32_t primary,
			    struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;
	const struct vouch_engine *engine = context->engine;
	VOUCH_LOCAL(struct vouch_hooks, hooks);

	(void)vouch__hooks_find(config, hooks);
	snapshot->ignored_hook = hooks->ignored;
	vouch__questions_begin(engine);
	vouch__pg_machine_observe(config,
				  primary < config->member_count
					  ? &config->members[primary]
					  : NULL,
				  deadline, &snapshot->machine);
	for (uint32_t i = 0; i < config->member_count; i++) {
		if (snapshot->probes[i].condition == VOUCH_PRESENT)
			vouch__pg_server_observe(config, &config->members[i],
						 snapshot->machine.extensions,
						 deadline,
						 &snapshot->servers[i]);
	}
	for (uint32_t i = 0;
	     primary < config->member_count && i < config->member_count; i++)
		/* After an error no database is listed as affected. */
		(void)!vouch__pg_text_order_users(
			config, &snapshot->servers[primary].text_order,
			&snapshot->servers[i].text_order, deadline,
			&snapshot->sorted_otherwise[i], VOUCH_IGNORED);
	vouch__pg_drift_observe(config, snapshot->probes,
				primary < config->member_count ? primary
							       : snapshot->here,
				deadline, snapshot->drift);
	vouch__questions_end(engine);
}

/* Some obstacles, such as an IP address that once failed on a node, show only
 * when the primary moves. */
static void placement_simulate(struct vouch_context *context,
			       struct vouch_deadline deadline, uint32_t primary,
			       struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;

	if (!context->cluster || snapshot->cluster_error[0] ||
	    !context->cluster_ops->primary_simulate ||
	    primary == config->member_count)
		return;
	for (uint32_t i = 0; i < config->member_count; i++) {
		struct vouch_error error = { 0 };

		if (i != primary &&
		    snapshot->probes[i].condition == VOUCH_PRESENT &&
		    context->cluster_ops->primary_simulate(
			    context->cluster, deadline, config->members[i].name,
			    &error) == VOUCH_E_STATE)
			snapshot->kept_away[i] = error;
	}
}

/* Collects what would only show at the next failover or restart. */
static void snapshot_fitness_check(struct vouch_context *context,
				   struct vouch_deadline deadline,
				   struct look *snapshot)
{
	const struct vouch_config *config = snapshot->config;
	const uint32_t primary = members_primary(config, snapshot->probes);
	struct vouch_error error = { 0 };
	struct vouch_snapshot fencing;

	setup_read(context, deadline, snapshot);
	cib_writes_check(context, deadline, snapshot);
	next_start_check(deadline, snapshot);
	vouch__clocks_read(snapshot->clocks);
	if (snapshot->version_known == VOUCH_YES)
		servers_compare(context, deadline, primary, snapshot);
	placement_simulate(context, deadline, primary, snapshot);
	if (snapshot->version_known == VOUCH_YES &&
	    primary < config->member_count)
		vouch__pg_archive_observe(config,
					  snapshot->probes[primary].timeline,
					  deadline, &snapshot->archive);
	if (snapshot->records_error.code == VOUCH_OK &&
	    vouch__records_snapshot(context->journal, &fencing, &error) ==
		    VOUCH_OK) {
		snapshot->snapshot_epoch = fencing.epoch;
		vouch__snapshot_release(&fencing);
	} else if (snapshot->records_error.code == VOUCH_OK) {
		snapshot->records_error = error;
	}
	/* Without a cluster manager, only the members' databases have the
	 * epoch, and they do not name its primary. */
	for (uint32_t i = 0;
	     snapshot->holder[0] == '\0' && i < config->member_count; i++) {
		if (snapshot->probes[i].condition == VOUCH_PRESENT &&
		    snapshot->probes[i].epoch > snapshot->newest_epoch)
			snapshot->newest_epoch = snapshot->probes[i].epoch;
	}
}

/* Each database needs a connection, so only the doctor waits for them all. */
static void writers_query(struct vouch_context *context,
			  struct vouch_deadline deadline, unsigned int wanted,
			  struct look *snapshot)
{
	const int left_ms = vouch__deadline_left_ms(deadline);
	const uint32_t primary =
		members_primary(snapshot->config, snapshot->probes);

	vouch__writers_check(snapshot->config, context->engine,
			     wanted & SNAPSHOT_FITNESS &&
					     left_ms > VOUCH_WRITERS_BRIEF_MS
				     ? left_ms
				     : VOUCH_WRITERS_BRIEF_MS,
			     VOUCH_WRITERS_STORE_CHANGES, &snapshot->writers);
	snapshot->claim =
		(struct vouch_loss_claim){ .writers = &snapshot->writers };
	if (primary < snapshot->config->member_count)
		snapshot->claim.facts = vouch__loss_facts_predict(
			snapshot->config, snapshot->probes[primary].epoch);
	(void)vouch__loss_claim_make(&snapshot->claim, &snapshot->summary);
}

static void hooks_read(struct vouch_context *context, struct look *snapshot)
{
	if (!context->cluster || snapshot->cluster_error[0] != '\0')
		return;
	/* The results that could be read are still reported. */
	(void)!vouch__hook_results_load(context, &snapshot->hooks,
					VOUCH_IGNORED);
	vouch__hook_results_prune(&snapshot->hooks,
				  snapshot->witness.cluster_epoch,
				  (uint64_t)time(NULL));
}

enum { CAUSE_MS = 1000, LOGIN_MS = 3000 };

static int is_by_lock(const struct vouch_error *error)
{
	return error->code == VOUCH_E_TIMEOUT ||
	       strstr(error->text, VOUCH_LOCK_TIMEOUT);
}

/* The database is read last, because its rows lag behind the other records. */
static void cluster_query(struct vouch_context *context,
			  struct vouch_config *config,
			  struct vouch_deadline deadline, unsigned int wanted,
			  struct look *snapshot)
{
	struct vouch_error error = { 0 };
	/* Blocked logins would use up the time of all other queries. */
	const int is_locked =
		wanted & SNAPSHOT_SITUATION &&
		vouch__pg_waiter_find(config, snapshot->scene.locker) &&
		snapshot_local_read(context,
				    vouch__deadline_within(deadline, LOGIN_MS),
				    snapshot, &error) != VOUCH_OK &&
		is_by_lock(&error);

	/* What cannot be read of the contract the evidence lacks, too. */
	if (vouch__contract_load(config, &error) != VOUCH_OK)
		snapshot->unread = error;
	if (wanted & SNAPSHOT_SITUATION && !is_locked)
		snapshot_evidence_collect(context, deadline, snapshot);
	if (snapshot->when[0] == '\0') {
		vouch__context_snapshot(context, deadline);
		snapshot_records_read(context, deadline, snapshot);
		vouch__context_look_end(context);
	}
	if ((is_locked || snapshot_local_read(context, deadline, snapshot,
					      &error) != VOUCH_OK) &&
	    snapshot->unread.code == VOUCH_OK)
		snapshot->unread = error;
	/* Only the doctor waits twice as long for a silent member. */
	members_query(context,
		      snapshot->is_evidence_known &&
				      !(wanted & SNAPSHOT_FITNESS)
			      ? vouch__deadline_within(deadline, CAUSE_MS)
			      : deadline,
		      VOUCH_PROBE_FULLY, snapshot);
	if (!is_locked && !is_by_lock(&snapshot->silences[snapshot->here]))
		snapshot->scene.locker[0] = '\0';
	records_compare(snapshot);
	for (uint32_t i = 0; i < config->member_count; i++)
		if (vouch__probe_is_standby(&snapshot->probes[i]))
			vouch__pg_delay_observe(
				config, &config->members[i],
				vouch__deadline_within(deadline, CAUSE_MS),
				&snapshot->delays[i]);
	if (wanted & SNAPSHOT_SITUATION) {
		primary_query(deadline, snapshot);
		modules_observe(context->engine, deadline, snapshot);
		sites_query(context, deadline, snapshot);
		snapshot_situation_find(context, deadline, snapshot);
		hooks_read(context, snapshot);
		findings_remark(snapshot, &snapshot->summary);
	}
	if (wanted & SNAPSHOT_FITNESS)
		snapshot_fitness_check(context, deadline, snapshot);
	if (wanted & SNAPSHOT_WRITERS && !is_locked)
		writers_query(context, deadline, wanted, snapshot);
}

static void losses_query(struct vouch_context *context,
			 struct vouch_deadline deadline, struct look *snapshot)
{
	VOUCH_LOCAL(struct vouch_losses, losses);

	snapshot->loss_count = -1;
	if (vouch__losses_read(context, deadline, losses, VOUCH_IGNORED) !=
	    VOUCH_OK)
		return;
	snapshot->loss_count = losses->count;
	if (losses->count > 0)
		snapshot->last_loss = losses->items[losses->count - 1];
}

/* No cluster manager is queried, because metrics are scraped often. The journal
 * may be behind, so the members are queried as well. */
static enum vouch_error_code attempts_query(struct vouch_context *context,
					    struct vouch_deadline deadline,
					    struct look *snapshot,
					    struct vouch_error *error)
{
	VOUCH_TRY(vouch__attempt_counts_read(context->journal,
					     &snapshot->attempts, error));
	losses_query(context, deadline, snapshot);
	snapshot_records_read(context, deadline, snapshot);
	if (snapshot->records_error.code != VOUCH_OK)
		*error = snapshot->records_error;
	else
		members_query(context, deadline, VOUCH_PROBE_BRIEFLY, snapshot);
	primary_query(deadline, snapshot);
	modules_observe(context->engine, deadline, snapshot);
	snapshot_commits_check(context->engine, deadline, snapshot);
	if (snapshot->records_error.code == VOUCH_OK)
		sites_query(context, deadline, snapshot);
	return snapshot->records_error.code;
}

enum vouch_error_code snapshot_take(struct vouch_call *call,
				    unsigned int wanted, struct look *snapshot,
				    struct vouch_error *error)
{
	const struct vouch_deadline deadline =
		vouch__deadline_in(call->timeout_ms);
	struct vouch_context context = { .progress = NULL };
	struct vouch_config *config = &call->config;
	struct vouch_missing missing;
	enum vouch_error_code code;

	snapshot->config = config;
	snapshot->k = config->k;
	snapshot->config_path = call->config_used;
	snapshot->unused = call->unused;
	snapshot->rejected = call->rejected.text;
	while (snapshot->here + 1 < config->member_count &&
	       strcmp(config->members[snapshot->here].name, config->node) != 0)
		snapshot->here++;
	if (!(wanted & SNAPSHOT_CONTRACT))
		(void)snprintf(config->manager, VOUCH_NAME_SIZE, "none");
	code = vouch__context_open(&context, config, 0, deadline, error);
	if (code == VOUCH_OK && wanted & SNAPSHOT_CONTRACT)
		cluster_query(&context, config, deadline, wanted, snapshot);
	else if (code == VOUCH_OK && wanted & SNAPSHOT_ATTEMPTS)
		code = attempts_query(&context, deadline, snapshot, error);
	else if (code == VOUCH_OK)
		server_query(&context, deadline, snapshot);
	if (wanted & SNAPSHOT_READERS &&
	    snapshot->local.state == VOUCH_RUN_STANDBY)
		snapshot->lacks_files =
			vouch__missing_find(&context, VOUCH_DATA_RECORDED,
					    deadline, &missing,
					    VOUCH_IGNORED) != VOUCH_OK ||
			missing.place[0] != '\0';
	if (snapshot->lacks_files)
		wanted = 0;
	if (wanted & SNAPSHOT_READERS &&
	    snapshot->local.state == VOUCH_RUN_STANDBY &&
	    !snapshot->local.module.holds_reads)
		vouch__pg_receiver_observe(config, deadline,
					   &snapshot->receiver);
	vouch__context_close(&context);
	/* No local connection stays open while another node is awaited. */
	if (wanted & SNAPSHOT_LAG && snapshot->local.receiving == VOUCH_YES)
		lag_query(deadline, snapshot);
	if (wanted & SNAPSHOT_READERS &&
	    snapshot->local.state == VOUCH_RUN_STANDBY)
		snapshot_primary_await(deadline, snapshot);
	if (code == VOUCH_OK && wanted & SNAPSHOT_FITNESS)
		vouch__managers_find(snapshot->config, &snapshot->managers);
	if (code == VOUCH_E_PERMISSION && getuid() == 0)
		snapshot->refusal = *error;
	return code;
}

void vouch__cluster_snapshot_release(struct look *snapshot)
{
	vouch__writers_release(&snapshot->writers);
	vouch__inventory_free(&snapshot->managers);
}
