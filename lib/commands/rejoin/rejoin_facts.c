/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* What vouch rejoin finds out about this node's data directory and server,
 * about the primary, and about the point where their WAL diverges. */
#include "commands/rejoin/rejoin_run.h"
#include "commands/members.h"
#include "records/authority/incarnation.h"
#include "records/authority/cluster_records.h"
#include "records/authority/marker.h"
#include "records/history/present_history.h"
#include "records/sites/sites.h"
#include "standby/running_command.h"
#include "standby/standby.h"
#include "standby/upstream.h"
#include "storage/state_file.h"

/* The comparison reads up to a whole WAL segment from the primary, and the
 * network may be slow. */
enum { COMPARE_MS = 300000, STOP_MS = 120000, PAUSE_MS = 200 };

/* --- the ban that keeps the server stopped -------------------------------- */

static int is_run_by_cluster(struct vouch_context *context,
			     struct vouch_deadline deadline)
{
	enum vouch_answer managed = VOUCH_UNKNOWN;

	return context->cluster && context->cluster_ops->node_bar &&
	       VOUCH_MANAGER(context, managed_observe, deadline, &managed,
			     VOUCH_IGNORED) == VOUCH_OK &&
	       managed == VOUCH_YES;
}

static int is_stopped(struct vouch_context *context,
		      struct vouch_deadline deadline)
{
	struct vouch_local local;

	return context->engine->local_observe(context->config, deadline, &local,
					      VOUCH_IGNORED) == VOUCH_OK &&
	       (local.state == VOUCH_RUN_STOPPED ||
		local.state == VOUCH_RUN_CRASHED);
}

/* Returns when the server is stopped, or at once if Pacemaker does not run
 * it. A state file records the ban, so that the next command lifts it after
 * a kill. */
static enum vouch_error_code take_away(struct vouch_context *context,
				       int is_by_policy,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	const struct vouch_config *config = context->config;

	if (!is_run_by_cluster(context, deadline))
		return VOUCH_OK;
	vouch__standby_report(
		context, "Pacemaker stops PostgreSQL on this node, and starts "
			 "it after the rejoin");
	vouch__command_publish(config, VOUCH_REJOIN_COMMAND);
	/* The file comes first, because nobody would lift a ban without it. */
	VOUCH_TRY(vouch__state_note(config, VOUCH_FILE_REJOIN_AWAY,
				    is_by_policy ? "policy" : "node",
				    config->node, error));
	VOUCH_TRY(VOUCH_MANAGER(context, node_bar, deadline, config->node, 1,
				error));
	while (!is_stopped(context, deadline)) {
		if (!vouch__wait(deadline, PAUSE_MS))
			return vouch__error_set(
				error, VOUCH_E_TIMEOUT,
				"Pacemaker has not stopped PostgreSQL on %s "
				"yet. Try again in a minute. To see what "
				"Pacemaker is doing, run: crm_mon -1",
				config->node);
	}
	return VOUCH_OK;
}

int rejoin_is_away(const struct vouch_config *config)
{
	return vouch__state_is_there(config, VOUCH_FILE_REJOIN_AWAY) !=
	       VOUCH_NO;
}

enum vouch_error_code rejoin_give_back(struct vouch_context *context,
				       struct vouch_deadline deadline,
				       struct vouch_error *error)
{
	const struct vouch_config *config = context->config;

	if (!context->cluster)
		return vouch__error_set(
			error, VOUCH_E_CLUSTER,
			"there is no connection to Pacemaker, so the ban that "
			"keeps PostgreSQL on %s stopped remains. As root, run "
			"on this node: vouch rejoin",
			config->node);
	VOUCH_TRY(VOUCH_MANAGER(context, node_bar, deadline, config->node, 0,
				error));
	vouch__command_publish(config, NULL);
	return vouch__state_remove(config, VOUCH_FILE_REJOIN_AWAY, error);
}

/* --- the facts ------------------------------------------------------------ */

/* The cluster may know of an epoch that began while this node was off. When
 * there is a cluster and it does not answer, the newest epoch is unknown. */
static enum vouch_error_code epochs_read(struct rejoin_run *it)
{
	VOUCH_LOCAL(struct vouch_granted, granted);
	enum vouch_error_code code = vouch__granted_read(
		&it->context, it->deadline, granted, &it->error);

	it->facts.newest_epoch = VOUCH_LAST_EPOCH(granted, STANDING);
	return code == VOUCH_OK ? granted->cluster : code;
}

/* The marker of an earlier incarnation of this directory counts too. */
static void marker_observe(struct rejoin_run *it)
{
	struct vouch_marker marker;
	enum vouch_error_code code = vouch__marker_read_of_any_life(
		it->config, &marker, VOUCH_IGNORED);

	it->facts.marker_epoch = code == VOUCH_OK ? marker.epoch : 0;
	it->facts.marker_unclear =
		code != VOUCH_OK && code != VOUCH_E_NOT_FOUND;
}

int rejoin_is_to_copy(const struct rejoin_run *it)
{
	return rejoin_is_to_overwrite(it) || it->missing.place[0] != '\0' ||
	       (it->options->method &&
		strcmp(it->options->method, "copy") == 0);
}

int rejoin_is_to_overwrite(const struct rejoin_run *it)
{
	return it->options->method &&
	       strcmp(it->options->method, "overwrite") == 0;
}

/* Returns true if the directory is this node's own, but a new history has
 * begun with another database. Such a directory can only be replaced as a
 * whole. */
static int is_of_former_database(struct rejoin_run *it)
{
	VOUCH_LOCAL(struct vouch_new_history, history);

	return vouch__new_history_read(&it->context, history, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       history->epoch != 0 &&
	       history->system_id != it->directory.system_id &&
	       vouch__incarnation_goes_on(it->config, &it->directory) ==
		       VOUCH_YES;
}

static void directory_observe(struct rejoin_run *it)
{
	struct vouch_error error = { 0 };
	enum vouch_error_code code = it->context.engine->directory_observe(
		it->config, &it->directory, &error);

	it->facts.directory = &it->directory;
	it->facts.directory_condition =
		code == VOUCH_OK && it->directory.log_end != 0 ? VOUCH_PRESENT
		: code == VOUCH_E_NOT_FOUND		       ? VOUCH_ABSENT
					    : VOUCH_MALFORMED;
	if (code == VOUCH_OK && is_of_former_database(it))
		it->facts.directory_condition = VOUCH_STALE;
	if (code != VOUCH_OK)
		vouch__call_progress(it->call, "%s", error.text);
}

/* Neither replay nor a rewind is known to bring back a lost file. */
static void missing_observe(struct rejoin_run *it)
{
	if (it->facts.cut_off == VOUCH_NO &&
	    vouch__missing_find(&it->context, VOUCH_DATA_THOROUGH, it->deadline,
				&it->missing, VOUCH_IGNORED) == VOUCH_OK &&
	    it->missing.place[0] != '\0')
		vouch__call_progress(it->call, "files are missing in %s",
				     it->missing.place);
}

/* The data directory may be damaged, so the server's state cannot depend on
 * it. */
static void server_observe(struct rejoin_run *it)
{
	struct vouch_local local;
	struct vouch_error error = { 0 };

	if (it->context.engine->local_observe(it->config, it->deadline, &local,
					      &error) == VOUCH_OK)
		it->facts.state = local.state;
	else if (it->facts.directory_condition != VOUCH_PRESENT &&
		 it->admin->vacant(it->config, &error) == VOUCH_YES)
		it->facts.state = VOUCH_RUN_CRASHED;
}

/* A server that refuses reads serves no client, and --method=copy needs the
 * server stopped. An interrupted rejoin may have asked for the stop already.
 * vouch leaves any other server alone, because it may need no rejoin. */
static int is_to_stop(const struct rejoin_run *it)
{
	return !it->call->dry_run &&
	       (it->facts.state == VOUCH_RUN_CLOSED ||
		((rejoin_is_to_copy(it) || rejoin_is_away(it->config)) &&
		 (it->facts.state == VOUCH_RUN_STANDBY ||
		  it->facts.state == VOUCH_RUN_STARTING)));
}

static void stop_plan(struct rejoin_run *it)
{
	it->runs = is_to_stop(it);
	/* A closed server receives no WAL, so its directory does not change.
	 * One that lacks files is re-cloned, whatever WAL it has. */
	if (it->runs ||
	    (it->call->dry_run && (it->facts.state == VOUCH_RUN_CLOSED ||
				   (it->facts.state == VOUCH_RUN_STANDBY &&
				    it->missing.place[0] != '\0'))))
		it->facts.state = VOUCH_RUN_STOPPED;
}

/* This comes last, so that a refused rejoin stops no server. */
static enum vouch_error_code server_stop(struct rejoin_run *it)
{
	VOUCH_TRY(take_away(&it->context, it->options->is_by_policy,
			    vouch__deadline_in(STOP_MS), &it->error));
	it->deadline = vouch__deadline_in(REJOIN_QUERY_MS);
	marker_observe(it);
	directory_observe(it);
	server_observe(it);
	return vouch__rejoin_check(&it->facts, &it->plan, &it->error);
}

/* Two promotions may share a timeline ID, so the WAL itself is compared. A
 * directory that cannot be compared is replaced only with --method=copy. */
static enum vouch_error_code wal_compare(struct rejoin_run *it)
{
	enum vouch_error_code code;

	if (it->plan.kind == VOUCH_REJOIN_COPY)
		return VOUCH_OK;
	vouch__call_progress(it->call,
			     "searching for the point where this node's WAL "
			     "diverges from the primary's");
	code = vouch__log_fork_find(
		&it->context, &it->directory, rejoin_primary(it),
		&it->probes[it->plan.primary], vouch__deadline_in(COMPARE_MS),
		&it->plan, &it->error);
	if (code == VOUCH_E_STATE && rejoin_is_to_copy(it)) {
		it->plan.kind = VOUCH_REJOIN_COPY;
		code = VOUCH_OK;
	}
	return code;
}

/* If Pacemaker does not report the clone's name, it is that of vouch setup. */
enum vouch_error_code rejoin_clone_name(struct rejoin_run *it)
{
	VOUCH_LOCAL(struct vouch_setup, setup);

	it->facts.clone = it->clone;
	if (!it->context.cluster ||
	    it->context.cluster_ops->setup_observe(it->context.cluster,
						   it->deadline, setup,
						   VOUCH_IGNORED) != VOUCH_OK ||
	    setup->condition != VOUCH_PRESENT)
		return VOUCH_BUILD(it->clone, &it->error, "%s-clone",
				   it->config->name);
	VOUCH_COPY(it->clone, setup->clone);
	return VOUCH_OK;
}

/* At a standby site, the primary is one of the other site's nodes. */
static enum vouch_error_code other_site_add(struct rejoin_run *it)
{
	VOUCH_LOCAL(struct vouch_site_standing, standing);
	VOUCH_LOCAL(struct vouch_config, both);
	struct vouch_sites sites;

	VOUCH_TRY(vouch__site_standing(&it->context, it->deadline, standing,
				       &it->error));
	if (standing->role != VOUCH_SITE_FOLLOWS)
		return VOUCH_OK;
	VOUCH_TRY(vouch__sites_read(it->config, &sites, &it->error));
	VOUCH_TRY(vouch__sites_both(it->config, &sites, both, &it->error));
	*it->config = *both;
	it->follows_site = 1;
	/* A site that was replaced may have used any number. */
	if (strcmp(standing->last.request_id, VOUCH_CEDED_REPLACED) == 0)
		it->facts.newest_epoch = 0;
	return VOUCH_OK;
}

/* A standby that serves readers is not stopped for a loss that nobody has
 * confirmed. */
static enum vouch_error_code loss_check(struct rejoin_run *it)
{
	enum vouch_error_code code = rejoin_impact_name(it);

	if (code == VOUCH_OK)
		code = impact_confirm(&it->impact, it->call, &it->error);
	if (code != VOUCH_OK && it->call->plan)
		impact_show(&it->impact, it->call->plan);
	return code;
}

/* Returns true if this node is the only primary, under the newest grant. */
static int is_primary(struct rejoin_run *it)
{
	const struct vouch_config *config = it->config;

	return it->facts.marker_epoch != 0 &&
	       it->facts.marker_epoch >= it->facts.newest_epoch &&
	       vouch__primaries_find(it->probes, config->member_count,
				     config->member_count,
				     &it->plan.primary) == 1 &&
	       strcmp(rejoin_primary(it)->name, config->node) == 0;
}

/* Returns true if the last rejoin has done the work, whichever role this node
 * has by now. No server is stopped to find that out. */
static int is_done(struct rejoin_run *it)
{
	struct vouch_rejoin_facts stopped = it->facts;
	const enum vouch_run_state state = it->facts.state;

	if (!it->has_rejoined || it->facts.directory_condition != VOUCH_PRESENT)
		return 0;
	if (state == VOUCH_RUN_WRITABLE)
		return is_primary(it);
	if (!it->is_unfinished &&
	    (rejoin_is_to_copy(it) ||
	     (state != VOUCH_RUN_STANDBY && state != VOUCH_RUN_STARTING)))
		return 0;
	stopped.state = VOUCH_RUN_STOPPED;
	if (vouch__rejoin_check(&stopped, &it->plan, VOUCH_IGNORED) == VOUCH_OK)
		return wal_compare(it) == VOUCH_OK &&
		       it->plan.kind == VOUCH_REJOIN_NOT_NEEDED;
	it->plan.primary = it->config->member_count;
	return it->is_unfinished;
}

enum vouch_error_code rejoin_facts_read(struct rejoin_run *it)
{
	uint8_t wanted[VOUCH_NODES_MAX];

	it->facts.config = it->config;
	it->facts.probes = it->probes;
	it->facts.cut_off = vouch__rejoin_was_cut_off(it->config);
	missing_observe(it);
	marker_observe(it);
	directory_observe(it);
	server_observe(it);
	VOUCH_TRY(epochs_read(it));
	if (vouch__sites_are_known(it->config))
		VOUCH_TRY(other_site_add(it));
	memset(wanted, VOUCH_PROBE_FULLY, sizeof(wanted));
	vouch__probe_all(&it->context, wanted, it->deadline, it->probes);
	it->is_done = is_done(it);
	if (it->is_done) {
		it->plan.kind = VOUCH_REJOIN_NOT_NEEDED;
		return VOUCH_OK;
	}
	stop_plan(it);
	VOUCH_TRY(vouch__rejoin_check(&it->facts, &it->plan, &it->error));
	VOUCH_TRY(vouch__successor_rule_out(
		&it->context, rejoin_primary(it)->name, &it->error));
	if (it->runs && it->call->yes &&
	    it->plan.kind == VOUCH_REJOIN_NOT_NEEDED && rejoin_is_to_copy(it))
		VOUCH_TRY(loss_check(it));
	if (it->runs)
		VOUCH_TRY(server_stop(it));
	return wal_compare(it);
}
