/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has the steps of vouch join. They remove nothing but a base backup
 * that vouch join or vouch rejoin left incomplete (P6-S1). */
#include "commands/setup/setup_run.h"

#include "commands/members.h"
#include "engines/postgresql/unprivileged.h"
#include "records/authority/cluster_records.h"
#include "records/authority/incarnation.h"
#include "records/history/present_history.h"
#include "standby/rejoin.h"
#include "standby/running_command.h"
#include "storage/state_file.h"

enum { COPY_MINUTES = 7 * 24 * 60, STALL_MINUTES = 2, NEAR_BYTES = 16 << 20 };

int join_is_half_copied(const struct setup_run *it)
{
	return (it->seen.system_id == 0 ||
		it->seen.system_id == it->system_id) &&
	       !it->seen.runs &&
	       vouch__state_is_there(it->config, VOUCH_FILE_REJOIN) ==
		       VOUCH_YES;
}

/* A data directory of this database that is not a standby's may have diverged.
 */
int join_needs_copy(const struct setup_run *it)
{
	if (it->system_id == 0 || strcmp(it->holder, it->config->node) == 0)
		return 0;
	if (it->seen.system_id != it->system_id || join_is_half_copied(it))
		return 1;
	return (!it->has_joined || it->invitation) &&
	       !(it->seen.answers ? it->seen.is_standby
				  : it->seen.starts_in_recovery);
}

int join_must_keep(const struct setup_run *it)
{
	return join_needs_copy(it) && !it->seen.is_empty &&
	       !join_is_half_copied(it);
}

/* The handover of another node's join may be restarting the primary. */
static enum vouch_error_code primary_await(struct setup_run *it)
{
	struct vouch_progress_wait wait = setup_wait(it, STALL_MINUTES);

	while (it->primary == it->config->member_count ||
	       it->probes[it->primary].system_id != it->system_id ||
	       it->probes[it->primary].epoch < it->epoch ||
	       (it->is_managed &&
		it->probes[it->primary].incarnation[0] == '\0')) {
		if (!vouch__progress_wait(&wait, VOUCH_SLOW_POLL_MS))
			return setup_refuse(
				it,
				"no member responds as the primary. To see "
				"why, run on %s: vouch status",
				it->holder);
		VOUCH_TRY(setup_inspect(it));
	}
	return VOUCH_OK;
}

/* Does the work once more if the database was handed over meanwhile. */
static enum vouch_error_code with_primary(struct setup_run *it,
					  setup_work *work)
{
	enum vouch_error_code code = primary_await(it);
	struct vouch_error first;

	if (code == VOUCH_OK)
		code = work(it);
	if (code == VOUCH_OK || it->is_managed)
		return code;
	first = it->error;
	if (setup_inspect(it) == VOUCH_OK && it->is_managed)
		return with_primary(it, work);
	it->error = first;
	return code;
}

int join_hold_is_due(struct setup_run *it, char *text)
{
	return it->has_joined && join_needs_copy(it) &&
	       vouch__step_due(
		       text, "keep Pacemaker from starting PostgreSQL on this "
			     "node during the join");
}

enum vouch_error_code join_hold(struct setup_run *it)
{
	return setup_change(it, VOUCH_SITE_HOLD, it->config->node);
}

/* Opens this node's journal, which it->context otherwise lacks. */
static int has_former_records(struct setup_run *it, int writable)
{
	VOUCH_LOCAL(struct vouch_granted, granted);

	return vouch__journal_open(it->config, writable, &it->context.journal,
				   VOUCH_IGNORED) == VOUCH_OK &&
	       vouch__granted_read_all(&it->context, setup_soon(), granted,
				       VOUCH_IGNORED) == VOUCH_OK &&
	       granted->cluster == VOUCH_OK &&
	       vouch__history_is_left_over(&granted->journal, &granted->cib);
}

static void journal_close(struct setup_run *it)
{
	vouch__journal_close(it->context.journal);
	it->context.journal = NULL;
}

/* The node missed `vouch leave`. The agent of a member decides for itself. */
int join_former_is_due(struct setup_run *it, char *text)
{
	const int is_due = !it->has_joined && has_former_records(it, 0);

	journal_close(it);
	return is_due &&
	       vouch__step_due(text, "set aside this node's records from an "
				     "earlier vouch setup");
}

enum vouch_error_code join_former_set_aside(struct setup_run *it)
{
	const enum vouch_error_code code =
		has_former_records(it, 1)
			? vouch__history_set_aside(&it->context, &it->error)
			: VOUCH_OK;

	journal_close(it);
	return code;
}

int join_aside_is_due(struct setup_run *it, char *text)
{
	char aside[VOUCH_ASIDE_SIZE];

	vouch__path_aside(it->config->pgdata, aside);
	return join_must_keep(it) &&
	       vouch__step_due(
		       text, "%srename the current data directory to %s",
		       it->seen.runs ? "stop PostgreSQL on this node (it has "
				       "no tables), and "
				     : "",
		       aside);
}

enum vouch_error_code join_aside_move(struct setup_run *it)
{
	char real[PATH_MAX];

	if (it->seen.runs)
		VOUCH_TRY(setup_server_stop(it));
	if (!realpath(it->config->pgdata, real) ||
	    vouch__pg_vacant(it->config, &it->error) != VOUCH_YES)
		return setup_refuse(it, "data directory %s is still in use",
				    it->config->pgdata);
	vouch__path_aside(real, it->kept);
	VOUCH_TRY(join_wal_keep(it));
	VOUCH_TRY(vouch__path_move(real, it->kept, &it->error));
	return vouch__path_make(real, 0700, &it->error);
}

/* Returns this node's passfile with the invitation's password; free() it.
 * Returns NULL if the passfile needs no change. Other lines stay. */
static char *passfile_merge(const struct setup_run *it)
{
	const struct vouch_config *config = it->config;
	VOUCH_OWNED_TEXT(own) = vouch__whole_read(config->passfile);
	char *text = NULL;
	VOUCH_OWNED_TEXT(had) = vouch__pg_passfile_password(config, own);
	VOUCH_OWNED_TEXT(password) = join_password(it);
	VOUCH_OWNED_TEXT(line) = NULL;
	/* vouch leave removes a passfile that begins with that line. */
	const char *before = own ? own : SETUP_FIRST_LINE;
	const int head = strstr(before, SETUP_FIRST_LINE) == before
				 ? (int)strlen(SETUP_FIRST_LINE)
				 : 0;

	if (password &&
	    (!had || strcmp(had, password) != 0 ||
	     vouch__pg_passfile_check(config, VOUCH_IGNORED) != VOUCH_OK))
		line = vouch__pg_password_add("", config->repl_user, password);
	if (line &&
	    asprintf(&text, "%.*s%s%s", head, before, line, before + head) < 0)
		text = NULL;
	return text;
}

int join_passfile_is_due(struct setup_run *it, char *text)
{
	VOUCH_OWNED_TEXT(merged) = passfile_merge(it);

	return merged &&
	       vouch__step_due(text, "write the password of role %s into %s",
			       it->config->repl_user, it->config->passfile);
}

enum vouch_error_code join_passfile_write(struct setup_run *it)
{
	VOUCH_OWNED_TEXT(text) = passfile_merge(it);

	return setup_passfile_write(it, text, 1);
}

/* This is the last step that needs the invitation, and so the token. */
int join_parameters_are_due(struct setup_run *it, char *text)
{
	return it->invitation && setup_parameters_are_due(it, text);
}

static int may_use_standby(const struct setup_run *it)
{
	return it->config->clones_from_standby && !it->source.port;
}

int join_copy_is_due(struct setup_run *it, char *text)
{
	char sources[VOUCH_TEXT_SIZE];

	vouch__clone_describe(it->config->clone_command[0] != '\0',
			      may_use_standby(it) ? "a standby" : NULL,
			      it->holder, sources);
	return join_needs_copy(it) &&
	       vouch__step_due(
		       text, "take %s%s", sources,
		       join_is_half_copied(it)
			       ? ", replacing the interrupted base backup"
			       : "");
}

/* As in vouch rejoin, the incarnation ends first, and no agent starts a server
 * until the base backup is complete (P6-S1, P6-F2). */
static enum vouch_error_code copy_once(struct setup_run *it)
{
	const struct vouch_member *primary =
		it->source.port ? &it->source
				: &it->config->members[it->primary];
	const struct vouch_pg_clone clone = {
		it->config->clone_command[0] != '\0',
		may_use_standby(it)
			? vouch__complete_standby(it->config, it->probes,
						  &it->probes[it->primary], 0)
			: NULL,
		primary,
		1,
		vouch__progress_begin(it->config, VOUCH_JOIN_COMMAND,
				      it->call->progress),
		it->call->warn
	};
	VOUCH_OWNED_JSON(known) = NULL;
	VOUCH_OWNED_JSON(record) = NULL;
	VOUCH_LOCAL(struct vouch_pg_places, places);
	const struct vouch_files files = { it->config,
					   setup_patience(it, COPY_MINUTES),
					   &it->error };

	if (!it->seen.is_empty && !join_is_half_copied(it))
		return setup_refuse(it, "data directory %s is no longer empty",
				    it->config->pgdata);
	if (vouch__rejoin_swap_read(it->config, NULL) == VOUCH_YES)
		return setup_refuse(
			it, "a rejoin was interrupted after it had completed "
			    "the new data directory. To finish it, run on this "
			    "node: vouch rejoin");
	known = join_is_half_copied(it) ? vouch__rejoin_places(it->config)
					: join_places(it);
	VOUCH_TRY(vouch__path_make(it->config->pgdata, 0700, &it->error));
	VOUCH_TRY(vouch__tree_chmod(&files, it->config->pgdata, 0700));
	VOUCH_TRY(vouch__pg_places_decode(known, places, &it->error));
	VOUCH_TRY(vouch__pg_copy_check(it->config, primary, setup_soon(),
				       places, &it->error));
	VOUCH_TRY(vouch__pg_old_check(&files, places));
	record = vouch__pg_places_encode(places);
	if (!record)
		return VOUCH_NO_MEMORY(&it->error);
	VOUCH_TRY(vouch__rejoin_begin(it->config, "copy: vouch join", record,
				      &it->error));
	VOUCH_TRY(vouch__incarnation_end(it->config, &it->error));
	VOUCH_TRY(vouch__pg_copy_draft(&files, &clone, places));
	VOUCH_TRY(vouch__pg_draft_swap(&files, places));
	VOUCH_TRY(vouch__pg_draft_remove(&files, places));
	VOUCH_TRY(join_files_renew(it));
	VOUCH_TRY(layout_restore(it->config, &it->error));
	VOUCH_TRY(vouch__rejoin_end(it->config, &it->error));
	return layout_finish(it->config, &it->error);
}

enum vouch_error_code join_copy(struct setup_run *it)
{
	int lock = -1;
	enum vouch_error_code code =
		vouch__lock_take(it->config, "join", &lock, &it->error);

	if (code == VOUCH_OK)
		code = it->source.port ? copy_once(it)
				       : with_primary(it, copy_once);
	vouch__progress_end(0);
	vouch__lock_release(lock);
	return code;
}

/* Returns true while no agent manages this node's standby. */
static int is_ours_to_run(const struct setup_run *it)
{
	return !it->is_foreign && strcmp(it->holder, it->config->node) != 0 &&
	       (!it->has_joined || it->database->is_held_back);
}

/* Commits will wait for this standby, so it must first be seen streaming. */
static int start_is_due(struct setup_run *it, char *text)
{
	return (join_needs_copy(it) ||
		(is_ours_to_run(it) && !it->seen.receives)) &&
	       vouch__step_due(
		       text, "start PostgreSQL on this node as a standby of %s",
		       it->holder);
}

/* Without fencing, the distribution's service starts this standby at boot. */
static int upstream_is_due(struct setup_run *it, char *text)
{
	return !setup_can_fence(it) && setup_is_due(it, start_is_due) &&
	       vouch__step_due(text,
			       "write the standby settings into "
			       "postgresql.auto.conf, so that this node also "
			       "streams from %s after a reboot",
			       it->holder);
}

static enum vouch_error_code upstream_write(struct setup_run *it)
{
	VOUCH_TRY(primary_await(it));
	return vouch__pg_upstream_write(
		it->config, &it->config->members[it->primary], &it->error);
}

static enum vouch_error_code start_once(struct setup_run *it)
{
	if (it->seen.runs)
		VOUCH_TRY(setup_server_stop(it));
	return setup_server_start(it, &it->config->members[it->primary]);
}

static enum vouch_error_code start(struct setup_run *it)
{
	it->has_started = 1;
	return with_primary(it, start_once);
}

static int restart_is_due(struct setup_run *it, char *text)
{
	return is_ours_to_run(it) && !join_needs_copy(it) &&
	       (it->seen.needs_restart || !it->seen.answers) &&
	       vouch__step_due(
		       text,
		       "restart this standby, if the new settings require "
		       "it");
}

/* A standby that streams with its own settings keeps them, because the
 * primary's commits may wait for its present name. */
static enum vouch_error_code restart(struct setup_run *it)
{
	if (it->has_started || !it->seen.starts_in_recovery)
		return start(it);
	VOUCH_TRY(setup_server_stop(it));
	return setup_server_start(it, NULL);
}

static int catch_up_is_due(struct setup_run *it, char *text)
{
	return (!it->has_joined || join_needs_copy(it) || is_ours_to_run(it)) &&
	       vouch__step_due(text,
			       "wait until this standby has caught up with the "
			       "primary");
}

/* The wait has no limit as long as the standby makes progress. */
static enum vouch_error_code catch_up(struct setup_run *it)
{
	struct vouch_deadline stalled = setup_patience(it, STALL_MINUTES);
	const struct vouch_probe *own = &it->probes[it->here];
	enum vouch_error_code code = setup_access_await(it);
	struct divergence divergence;
	uint64_t before = 0;

	while (code == VOUCH_OK && (code = primary_await(it)) == VOUCH_OK) {
		const uint64_t has = own->received_lsn > own->replayed_lsn
					     ? own->received_lsn
					     : own->replayed_lsn;

		if (it->seen.receives && has != 0 &&
		    has + NEAR_BYTES >= it->probes[it->primary].received_lsn)
			break;
		/* A failover has left this standby ahead of the new primary.
		 * vouch rejoin repairs it, once it is a member. */
		if (it->is_managed &&
		    divergence_find(it->probes, it->config->member_count,
				    it->here, &divergence))
			break;
		if (has > before)
			stalled = setup_patience(it, STALL_MINUTES);
		if (!vouch__wait(stalled, VOUCH_POLL_MS))
			return setup_refuse(
				it,
				"this standby is not receiving WAL from %s. "
				"See the server log for the cause. To re-clone "
				"the standby, stop it, move %s away, and "
				"repeat this command",
				it->holder, it->config->pgdata);
		before = has;
		code = setup_inspect(it);
	}
	return code;
}

static int token_is_in_use(struct setup_run *it)
{
	return !it->has_joined || join_needs_copy(it) ||
	       setup_is_due(it, join_parameters_are_due);
}

int join_record_is_due(struct setup_run *it, char *text)
{
	return token_is_in_use(it) &&
	       vouch__step_due(
		       text, "record this join%s, so that it can be resumed",
		       join_needs_copy(it) ? " and the data directory's layout"
					   : "");
}

enum vouch_error_code join_record(struct setup_run *it)
{
	VOUCH_TRY(vouch__state_note_since(it->config, VOUCH_FILE_JOINING,
					  &it->error));
	return it->join.is_layout_new
		       ? layout_save(it->config, &it->join.layout, &it->error)
		       : VOUCH_OK;
}

int join_token_end_is_due(struct setup_run *it, char *text)
{
	return (token_is_in_use(it) ||
		vouch__state_is_there(it->config, VOUCH_FILE_JOINING) !=
			VOUCH_NO) &&
	       vouch__step_due(
		       text,
		       "revoke the join token, if all other nodes have joined");
}

/* Without fencing no node is marked as ready, so the servers are queried. */
static int is_awaited(const struct setup_run *it, uint32_t member)
{
	const char *name = it->config->members[member].name;

	return member != it->here && strcmp(name, it->holder) != 0 &&
	       !setup_has_joined(it, name) &&
	       (setup_can_fence(it) ||
		it->probes[member].condition != VOUCH_PRESENT ||
		it->probes[member].system_id != it->seen.system_id);
}

static enum vouch_error_code token_end_once(struct setup_run *it)
{
	if (vouch__pg_offer_end(it->config,
				it->source.port
					? &it->source
					: &it->config->members[it->primary],
				setup_soon(), &it->error) == VOUCH_OK)
		return VOUCH_OK;
	return vouch__error_prefix(&it->error,
				   "could not revoke the join token on %s",
				   it->holder);
}

enum vouch_error_code join_token_end(struct setup_run *it)
{
	uint32_t member = 0;

	while (member < it->config->member_count && !is_awaited(it, member))
		member++;
	if (member == it->config->member_count)
		VOUCH_TRY(it->source.port ? token_end_once(it)
					  : with_primary(it, token_end_once));
	VOUCH_TRY(layout_finish(it->config, &it->error));
	return vouch__state_forget(it->config, VOUCH_FILE_JOINING, &it->error);
}

const struct vouch_step join_steps[] = {
	JOIN_STEPS_BASE_BACKUP,
	VOUCH_STEP("upstream", upstream_is_due, upstream_write),
	VOUCH_STEP("start", start_is_due, start),
	SETUP_STEP_ACCESS,
	SETUP_STEP_SETTINGS,
	VOUCH_STEP("restart", restart_is_due, restart),
	{ .name = "catch-up",
	  .is_due = catch_up_is_due,
	  .run = catch_up,
	  .only_waits = 1 },
	SETUP_STEP_ADMIT,
	SETUP_STEP_HAND_OVER,
	SETUP_STEP_ELIGIBILITY,
	SETUP_STEP_CLEAN_UP,
	JOIN_STEP_TOKEN,
	{ .name = NULL },
};
