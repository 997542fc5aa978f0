/* SPDX-License-Identifier: LGPL-2.1-or-later */
/*
 * This file has the agent's part after a restore or a major upgrade has begun a
 * new history. A data directory of the old history gets no server, so that
 * nobody reads discarded data (P6-S3). It neither supports nor blocks a
 * promotion, and stays unchanged until `vouch rejoin`. Safety does not depend
 * on this file: the kernel vetoes such a node by rule 565 (P6-S1).
 */
#include <libgen.h>

#include "common/program.h"
#include "resource/agent.h"
#include "resource/parameters.h"
#include "common/file_system.h"
#include "common/os/paths.h"
#include "engines/postgresql/admin/upgrade.h"
#include "records/authority/incarnation.h"
#include "records/authority/cluster_records.h"
#include "records/history/major_upgrade.h"
#include "records/history/present_history.h"
#include "records/peers/peer_positions.h"
#include "records/peers/server_states.h"
#include "resource/worker/jobs.h"
#include "standby/rejoin.h"
#include "standby/upstream.h"
#include "storage/job_queue.h"
#include "storage/state_file.h"

enum { WORK_MS = 3600000 };

static enum vouch_error_code asked_do(struct agent *agent,
				      struct vouch_context *context,
				      struct vouch_upgrade *upgrade,
				      struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_upgrade_job, job);

	vouch__upgrade_job(upgrade, &agent->config, vouch__deadline_in(WORK_MS),
			   job);
	if (upgrade->is_accepted)
		return vouch__upgrade_kept_remove(context, upgrade,
						  job->deadline, error);
	if (strcmp(agent->config.pgdata, upgrade->from.pgdata) != 0 ||
	    strcmp(agent->config.config_file, upgrade->from.config_file) != 0)
		return vouch__error_set(
			error, VOUCH_E_STATE,
			"pgdata or config_file differs between Pacemaker on %s "
			"and the vouch command on %s. The values must be the "
			"same",
			agent->config.node, upgrade->node);
	return agent->engine->upgrade_node_check(job, error);
}

void agent_upgrade_answer(struct agent *agent, struct vouch_context *context)
{
	const char *node = agent->config.node;
	struct vouch_upgrade upgrade = { 0 };
	struct vouch_upgrade_answer answer;
	struct vouch_error error = { 0 };

	if (agent->guards ||
	    vouch__upgrade_read(context, &upgrade, &error) != VOUCH_OK ||
	    (upgrade.phase != VOUCH_UPGRADE_CHECKING && !upgrade.is_accepted) ||
	    strcmp(upgrade.node, node) == 0 ||
	    vouch__upgrade_answer_read(context, node, &answer, &error) !=
		    VOUCH_OK ||
	    strcmp(answer.question, upgrade.question) == 0)
		return;
	memcpy(answer.question, upgrade.question, VOUCH_NAME_SIZE);
	answer.is_good = asked_do(agent, context, &upgrade, &error) == VOUCH_OK;
	VOUCH_PRINT(answer.why, "%.500s", answer.is_good ? "" : error.text);
	AGENT_WARN(
		vouch__upgrade_answer_write(context, node, &answer, &warning));
}

/* If an upgrade began the new history, this action and this node's files take
 * the paths of its version. Without the upgrade's record the agent would take a
 * `pgdata` without a database for a typo. */
static enum vouch_error_code upgrade_follow(struct agent *agent,
					    struct vouch_context *context,
					    uint64_t system_id,
					    struct vouch_error *error)
{
	VOUCH_LOCAL(struct vouch_upgrade_job, job);
	struct vouch_upgrade upgrade = { 0 };
	const struct vouch_version_place *used;
	char path[VOUCH_PATH_SIZE];

	VOUCH_TRY(vouch__upgrade_read(context, &upgrade, error));
	used = vouch__upgrade_used(&upgrade);
	if (upgrade.phase < VOUCH_UPGRADE_NEW || used->system_id != system_id ||
	    upgrade.is_unconfirmed)
		return VOUCH_OK;
	vouch__place_put(used, &agent->config);
	if (setenv("OCF_RESKEY_pgdata", used->pgdata, 1) != 0 ||
	    setenv("OCF_RESKEY_bindir", used->bindir, 1) != 0 ||
	    setenv("OCF_RESKEY_config_file", used->config_file, 1) != 0)
		return VOUCH_NO_MEMORY(error);
	VOUCH_TRY(vouch__upgrade_copy(&agent->config, &upgrade, error));
	VOUCH_TRY(agent_config_path(agent->config.name, path, error));
	VOUCH_TRY(vouch__place_write(used, &agent->config, path, error));
	VOUCH_TRY(agent_started_path(agent->config.name, path, error));
	VOUCH_TRY(vouch__place_write(used, &agent->config, path, error));
	vouch__upgrade_job(&upgrade, &agent->config, agent->deadline, job);
	if (upgrade.phase != VOUCH_UPGRADE_NEW)
		return VOUCH_OK;
	return agent->engine->upgrade_place_make(job, error);
}

static void upgrade_advise(struct vouch_context *context,
			   char command[VOUCH_TEXT_SIZE])
{
	struct vouch_upgrade upgrade = { 0 };

	if (vouch__upgrade_read(context, &upgrade, VOUCH_IGNORED) != VOUCH_OK ||
	    upgrade.phase < VOUCH_UPGRADE_NEW ||
	    strcmp(vouch__upgrade_kept(&upgrade)->pgdata,
		   context->config->pgdata) != 0)
		return;
	if (upgrade.phase == VOUCH_UPGRADE_NEW)
		(void)snprintf(command, VOUCH_TEXT_SIZE,
			       "vouch upgrade-postgresql %u",
			       upgrade.needs.to_major);
	else
		strcpy(command, "vouch upgrade-postgresql back");
}

enum vouch_error_code agent_backup_complete(const struct agent *agent,
					    struct vouch_error *error)
{
	const int half = vouch__deadline_left_ms(agent->deadline) / 2;

	if (vouch__rejoin_was_cut_off(&agent->config) != VOUCH_NO)
		return VOUCH_OK;
	return agent->engine->backup_complete(
		&agent->config, agent_within(agent, half), agent_log, error);
}

enum { ASK_MS = 3000, KEEP_SIZE = 3 * VOUCH_PATH_SIZE };

struct joined {
	uint64_t epoch;
};
static VOUCH_TABLE(shape, joined,
	VOUCH_FIELD(joined, epoch, "epoch", U64),
);

static int error_describe(const struct vouch_error *error,
			  struct vouch_down *down)
{
	VOUCH_PRINT(down->why, "%.255s", error->text);
	return 1;
}

/* Returns the first epoch of the last new history that this node has joined. */
static uint64_t joined_epoch(const struct agent *agent)
{
	struct joined joined;

	return vouch__state_load(&agent->config, VOUCH_FILE_HISTORY_JOINED,
				 &shape, &joined, VOUCH_IGNORED) == VOUCH_OK
		       ? joined.epoch
		       : 0;
}

/* This record ends the order to re-clone. */
static void joined_note(const struct agent *agent, uint64_t epoch)
{
	const struct joined joined = { epoch };

	AGENT_WARN(vouch__state_store(&agent->config, VOUCH_FILE_HISTORY_JOINED,
				      &shape, &joined, &warning));
}

/* Returns true if the command was interrupted on this node after its claim.
 * Before the claim, a start ends the attempt and its confirmation. A claim that
 * this node has lost in a power failure may be in another member's journal. */
static int unfinished_settle(struct agent *agent, struct vouch_context *context,
			     struct vouch_down *down)
{
	struct vouch_new_history_progress progress = { 0 };
	struct vouch_error error = { 0 };
	enum vouch_new_history_claim claim;

	if (vouch__new_history_progress_read(&agent->config, &progress,
					     &error) != VOUCH_OK)
		return error_describe(&error, down);
	if (progress.step == VOUCH_NEW_HISTORY_NONE)
		return 0;
	claim = vouch__new_history_claim_check(context, &progress,
					       agent->deadline, &error);
	if (claim == VOUCH_CLAIM_OVER ||
	    (claim == VOUCH_CLAIM_NOT_MADE &&
	     progress.step != VOUCH_NEW_HISTORY_CLAIMING)) {
		AGENT_WARN(vouch__state_forget(
			&agent->config, VOUCH_FILE_NEW_HISTORY, &warning));
		return 0;
	}
	VOUCH_PRINT(down->why, VOUCH_DOWN_UNFINISHED);
	if (VOUCH_BUILD(down->fix, &error, "%s",
			vouch__new_history_resumption(&agent->config,
						      &progress)) != VOUCH_OK)
		agent_log(error.text);
	return progress.step != VOUCH_NEW_HISTORY_RECORDED;
}

/* Returns true if an interrupted re-clone has saved this data directory. An
 * earlier release may have left a partial copy, so the size is compared too. */
static int is_kept(const struct agent *agent, const char *path,
		   const struct vouch_directory *directory)
{
	VOUCH_LOCAL(struct vouch_config, config);
	VOUCH_LOCAL(struct vouch_directory, kept);
	const uint64_t bytes = vouch__path_size(agent->config.pgdata);

	*config = agent->config;
	return bytes != 0 && vouch__path_size(path) == bytes &&
	       directory->log_end != 0 &&
	       VOUCH_FITS(config->pgdata, "%s", path) &&
	       agent->engine->directory_observe(config, kept, VOUCH_IGNORED) ==
		       VOUCH_OK &&
	       kept->system_id == directory->system_id &&
	       kept->timeline == directory->timeline &&
	       kept->log_end == directory->log_end;
}

/* The backup may have been the wrong one, and then only the old directory has
 * the later data. Builds the option that keeps that directory. Returns false if
 * the directory is already kept, or if there is no room. */
static int keep_option(const struct agent *agent, uint64_t epoch,
		       const struct vouch_directory *directory,
		       char option[KEEP_SIZE])
{
	const char *pgdata = agent->config.pgdata;
	char above[VOUCH_PATH_SIZE], own[VOUCH_PATH_SIZE];
	char draft[KEEP_SIZE + sizeof(VOUCH_PG_KEEP_DRAFT)];
	const char *parent = dirname(strcpy(above, pgdata));
	const char *path = option + strlen("--keep=");
	const uint64_t bytes = vouch__path_size(pgdata);

	_Static_assert(KEEP_SIZE > sizeof(above) + sizeof(own) + 64,
		       "the option always fits");
	(void)snprintf(option, KEEP_SIZE, "--keep=%s/%s.before-anew-%llu",
		       parent, basename(strcpy(own, pgdata)),
		       (unsigned long long)epoch);
	if (is_kept(agent, path, directory))
		return 0;
	/* The command first removes the draft of an interrupted copy. */
	(void)snprintf(draft, sizeof(draft), "%s" VOUCH_PG_KEEP_DRAFT, path);
	if (bytes != 0 && vouch__path_access(parent, W_OK) == 0 &&
	    vouch__path_room(parent) + vouch__path_size(draft) >=
		    bytes + bytes / 4)
		return 1;
	agent_log("could not confirm the disk space and the permission to keep "
		  "the old data directory");
	return 0;
}

/* The command makes its own checks. The job's argument is its option --keep. */
enum ocf_exitcode agent_reclone(struct agent *agent)
{
	const char *keep = agent_variable(VOUCH_JOB_ARGUMENT);
	char file[VOUCH_PATH_SIZE];
	const pid_t child = agent_command_start(
		agent,
		VOUCH_LIST(VOUCH_BINDIR "/vouch", "rejoin", "--yes", "--quiet",
			   "--method=copy",
			   "--discard=replication-slots,directories", "--node",
			   agent->config.node, "--config", file,
			   keep && keep[0] ? keep : NULL),
		file);

	agent_log(child ? "the database has a new history: 'vouch rejoin' "
			  "re-clones this node"
			: "could not start 'vouch rejoin'");
	return child && vouch__program_await(child) == 0
		       ? PCMK_OCF_OK
		       : PCMK_OCF_UNKNOWN_ERROR;
}

static int primary_answers(struct agent *agent,
			   const struct vouch_new_history *history)
{
	VOUCH_LOCAL_ARRAY(struct vouch_probe, probes, VOUCH_NODES_MAX);
	const uint32_t count = agent->config.member_count;
	uint32_t at;

	agent_others_ask(agent, agent_within(agent, ASK_MS), probes);
	return vouch__primaries_find(probes, count, count, &at) == 1 &&
	       probes[at].system_id == history->system_id &&
	       probes[at].epoch > history->epoch;
}

static void reason_put(const struct vouch_new_history *history, int copies,
		       struct vouch_down *down)
{
	VOUCH_PRINT(
		down->why,
		copies ? "%s began a new history; this node is not re-cloned "
			 "yet"
		       : "its data predates the new history that %s began",
		history->holder);
	VOUCH_PRINT(down->fix, "vouch rejoin%s",
		    copies ? " --method=copy" : "");
}

/* `directory` is NULL if this node has no database. */
static int old_one_settle(struct agent *agent, struct vouch_context *context,
			  const struct vouch_new_history *history,
			  const struct vouch_directory *directory,
			  struct vouch_down *down)
{
	const int copies =
		!vouch__state_is_damaged(&agent->config,
					 VOUCH_FILE_HISTORY_JOINED) &&
		vouch__new_history_orders_copy(history, agent->config.node,
					       directory != NULL);
	char primary[VOUCH_NAME_SIZE] = "", keep[KEEP_SIZE];

	if (!directory && !copies)
		return 0; /* the start reports what is missing */
	reason_put(history, copies, down);
	if (!primary_answers(agent, history)) {
		/* Commits may wait for this standby, so each monitor
		 * retries. */
		down->again_ms = copies ? vouch__clock_steady_ms() : 0;
		return 1;
	}
	if (directory)
		vouch__primary_choose(context, directory, agent->deadline,
				      primary);
	if (primary[0] != '\0') {
		joined_note(agent, history->epoch);
		return 0;
	}
	/* A monitor begins the base backup, because the start has stored its
	 * parameters by then. */
	if (copies && agent_is_down(agent))
		agent_job_request_with(AGENT_JOB_RECLONE,
				       directory && keep_option(agent,
								history->epoch,
								directory, keep)
					       ? keep
					       : NULL);
	return 1;
}

/* A damaged record of the old history would veto the new history's first
 * primary, and only a primary could repair that record. */
static void old_damage_discard(const struct vouch_config *config)
{
	AGENT_WARN(vouch__peer_positions_damage_discard(config, &warning));
}

/* This runs before the node's first start in a history that an operator
 * began. */
static int new_history_join(struct agent *agent, struct vouch_context *context,
			    const struct vouch_new_history *history,
			    struct vouch_directory *directory,
			    struct vouch_down *down)
{
	const struct vouch_config *config = &agent->config;
	char where[VOUCH_PATH_SIZE];
	struct vouch_error error = { 0 };

	if (upgrade_follow(agent, context, history->system_id, &error) !=
	    VOUCH_OK)
		return error_describe(&error, down);
	if (agent->engine->version_check(config, &error) == VOUCH_E_NOT_FOUND) {
		old_damage_discard(config);
		return !vouch__mount_missing(config->pgdata, "/etc/fstab",
					     "/proc/self/mounts", where) &&
		       old_one_settle(agent, context, history, NULL, down);
	}
	/* A backup may be of the old history, too (P6-S3). */
	if (agent_backup_complete(agent, &error) != VOUCH_OK)
		return error_describe(&error, down);
	if (agent->engine->directory_observe(config, directory, &error) !=
	    VOUCH_OK)
		return 0; /* the start fails for the same reason */
	if (!vouch__new_history_leaves(history, directory)) {
		joined_note(agent, history->epoch);
		return 0;
	}
	old_damage_discard(config);
	return !vouch__new_history_continues(history, directory) &&
	       old_one_settle(agent, context, history, directory, down);
}

/* An older CIB may name a data directory that this node has left (P6-S1). */
static int directory_settle(struct agent *agent, struct vouch_context *context,
			    uint64_t wanted_system_id, int is_cib_older,
			    struct vouch_directory *directory,
			    struct vouch_down *down)
{
	const struct vouch_config *config = &agent->config;
	char own[VOUCH_PATH_SIZE];
	struct vouch_error error = { 0 };
	struct vouch_directory_choice choice = {
		.wanted_system_id = wanted_system_id,
		.incarnation_system_id = vouch__incarnation_place(config, own),
	};

	choice.is_elsewhere = agent_has_database(own);
	/* An earlier release recorded no history id, and no path. */
	if (is_cib_older && wanted_system_id == 0)
		choice.wanted_system_id = choice.incarnation_system_id;
	/* Reading the directory is slow, and its start reads it again. */
	if (!choice.is_elsewhere && !is_cib_older &&
	    (wanted_system_id == 0 ||
	     wanted_system_id == choice.incarnation_system_id))
		return 0;
	if (!agent_has_database(config->pgdata) ||
	    agent_backup_complete(agent, &error) != VOUCH_OK ||
	    agent->engine->directory_observe(config, directory, &error) !=
		    VOUCH_OK)
		return 0; /* the start reports what is wrong */
	choice.system_id = directory->system_id;
	choice.reaches_mark = vouch__mark_is_reached(config, directory);
	/* The records that object may themselves be void. */
	if (vouch__directory_judge(&choice) == VOUCH_DIRECTORY_START ||
	    vouch__history_settle(context, agent->deadline) ==
		    VOUCH_HISTORY_SET_ASIDE)
		return 0;
	if (choice.is_elsewhere) {
		VOUCH_PRINT(down->why,
			    "pgdata names a former data directory. The "
			    "current one is %.180s",
			    own);
	} else {
		strcpy(down->why, "its data predates an upgrade or a restore");
		strcpy(down->fix, "vouch rejoin");
	}
	upgrade_advise(context, down->fix);
	return 1;
}

static int is_cib_of_another(struct agent *agent, struct vouch_context *context)
{
	VOUCH_LOCAL(struct vouch_granted, granted);

	return vouch__granted_read_all(context, agent->deadline, granted,
				       VOUCH_IGNORED) == VOUCH_OK &&
	       granted->is_cib_of_another;
}

/* Reads where the present history began, and returns its system identifier if
 * it is a child. The CIB's record is void if it is from before the journal's
 * history, or of another one. An earlier release's journal names no history, so
 * the history that this node has joined counts as well. */
static uint64_t beginning_read(struct agent *agent,
			       struct vouch_context *context, uint64_t joined,
			       struct vouch_new_history *history)
{
	struct vouch_history own;

	vouch__history_own(context, &own);
	AGENT_WARN(vouch__new_history_read(context, history, &warning));
	if (vouch__beginning_is_void(&own, joined, history->epoch,
				     history->system_id) ||
	    (history->epoch > joined && is_cib_of_another(agent, context)))
		history->epoch = 0;
	if (history->epoch != 0)
		return history->system_id;
	return own.first_epoch > 1 ? own.system_id : 0;
}

/* Returns true if only a damaged record could show that the CIB is older than
 * this node's history. An earlier release's journal names no history. */
static int history_is_unknown(struct agent *agent,
			      struct vouch_context *context,
			      const struct vouch_new_history *history,
			      struct vouch_down *down)
{
	struct vouch_history own;

	vouch__history_own(context, &own);
	if (own.id != 0 || primary_answers(agent, history))
		return 0;
	strcpy(down->why, "its state file anew-joined is damaged, and no "
			  "primary of the CIB's history responds");
	down->again_ms = vouch__clock_steady_ms();
	return 1;
}

int agent_history_join(struct agent *agent, struct vouch_context *context,
		       struct vouch_down *down)
{
	struct vouch_new_history history = { 0 };
	struct vouch_directory directory = { 0 };
	const uint64_t joined = joined_epoch(agent);
	const int is_damaged = vouch__state_is_damaged(
		&agent->config, VOUCH_FILE_HISTORY_JOINED);
	uint64_t wanted_system_id;

	if (unfinished_settle(agent, context, down))
		return 1;
	wanted_system_id = beginning_read(agent, context, joined, &history);
	if (vouch__rejoin_was_cut_off(&agent->config) != VOUCH_NO)
		return 0;
	if (is_damaged && history_is_unknown(agent, context, &history, down))
		return 1;
	if (history.epoch > joined &&
	    new_history_join(agent, context, &history, &directory, down))
		return 1;
	return directory_settle(agent, context, wanted_system_id,
				is_damaged || history.epoch < joined,
				&directory, down);
}
