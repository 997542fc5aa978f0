/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Runs the local steps of a major upgrade of DIRECTORY/n1 in the command's
 * order, without a cluster manager. Run it as the database's user.
 *
 * usage: upgrade_try DIRECTORY PORT OLD_BINDIR NEW_BINDIR NEW_MAJOR ACTION
 *
 * try      tries the configuration; this needs only initdb and postgres
 * upgrade  checks, stops the server, and converts
 * back     resumes the stopped old cluster, above the new one's timeline
 * monitor  offers the placeholders to the archiver, as a monitor does
 * timeline finds the first timeline that the archive does not use
 */
#include "commands/new_history/upgrading.h"
#include "engines/postgresql/admin/upgrade_settings.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/server/settings.h"
#include "engines/postgresql/wal/numbering.h"

static struct vouch_error error;
static struct vouch_call call;
static struct upgrading it;
static struct vouch_upgrade_job *const job = &it.job;
static struct vouch_clean_end end;

static void line_print(const char *text)
{
	puts(text);
}

static enum vouch_error_code history_begin(const struct vouch_config *config,
					   uint32_t above)
{
	struct vouch_epoch epoch = { .epoch = 9,
				     .holder = "n1",
				     .incarnation = "i",
				     .request_id = "anew-1",
				     .pinned = VOUCH_NO,
				     .method = VOUCH_METHOD_ANY };

	return vouch__pg_history_begin(config, above, &epoch, job->deadline,
				       &end, &error);
}

static enum vouch_error_code upgrade(void)
{
	VOUCH_TRY(vouch__pg_archived_timeline(&job->from, job->deadline,
					      &job->needs.timeline, &error));
	VOUCH_TRY(vouch__pg_upgrade_node_check(job, &error));
	VOUCH_TRY(vouch__pg_upgrade_rehearse(job, &error));
	VOUCH_TRY(impact_begin(&it.impact, &job->from, &error));
	VOUCH_TRY(upgrade_changes_check(&it));
	VOUCH_TRY(upgrade_slots_survey(&it, 0));
	upgrade_changes_name(&it, &it.impact);
	impact_show(&it.impact, stdout);
	VOUCH_TRY(upgrade_recheck(&it));
	VOUCH_TRY(vouch__pg_stop(&job->from, job->deadline, &end, &error));
	puts("STOPPED");
	VOUCH_TRY(upgrade_convert(&it));
	VOUCH_TRY(vouch__pg_upgrade_install(job, &error));
	return history_begin(&job->to, job->needs.timeline);
}

static enum vouch_error_code back(void)
{
	struct vouch_pg_control old, new;

	VOUCH_TRY(vouch__pg_control_read(&job->from, &old, &error));
	VOUCH_TRY(vouch__pg_control_read(&job->to, &new, &error));
	VOUCH_TRY(history_begin(&job->from, new.checkpoint_timeline));
	return vouch__pg_timelines_bridge(&job->from,
					  old.checkpoint_timeline + 1, &error);
}

static enum vouch_error_code run(char **argv)
{
	struct vouch_config *config = &call.config;

	VOUCH_TRY(VOUCH_BUILD(config->socket_dir, &error, "%s", argv[1]));
	VOUCH_TRY(VOUCH_BUILD(config->state_dir, &error, "%s/state", argv[1]));
	VOUCH_TRY(VOUCH_BUILD(config->pgdata, &error, "%s/n1", argv[1]));
	VOUCH_TRY(VOUCH_BUILD(config->bindir, &error, "%s", argv[3]));
	job->from = job->to = *config;
	VOUCH_TRY(VOUCH_BUILD(job->to.pgdata, &error, "%s/n1-%s", argv[1],
			      argv[5]));
	if (strcmp(argv[6], "back") == 0)
		return back();
	if (strcmp(argv[6], "monitor") == 0) {
		char command[VOUCH_PATH_SIZE] = "";

		(void)vouch__pg_configured_text(config, "restore_command",
						job->deadline, command,
						sizeof(command));
		(void)vouch__pg_placeholders_archive(config, command,
						     job->deadline);
		return VOUCH_OK;
	}
	if (strcmp(argv[6], "timeline") == 0)
		return vouch__pg_archived_timeline(
			config, job->deadline, &job->needs.timeline, &error);
	VOUCH_TRY(vouch__pg_upgrade_plan(job, &error));
	VOUCH_TRY(VOUCH_BUILD(job->to.bindir, &error, "%s", argv[4]));
	return strcmp(argv[6], "try") == 0
		       ? vouch__pg_upgrade_try(job, 1, &error)
		       : upgrade();
}

int main(int argc, char **argv)
{
	if (argc != 7)
		return 2;
	call.config = (struct vouch_config){
		.name = "upgrade_try",
		.engine = "postgresql",
		.database = "postgres",
		.repl_user = "vouch",
		.system_user = "postgres",
		.node = "n1",
		.uid = getuid(),
		.gid = getgid(),
		.member_count = 1,
		.members = { { .name = "n1",
			       .host = "127.0.0.1",
			       .port = (uint16_t)atoi(argv[2]) } },
		.probe_timeout_ms = 1000,
		.slot_keep_mb = 4096,
	};
	call.progress = call.warn = job->report = line_print;
	it.new_history.call = &call;
	it.new_history.config = &call.config;
	it.error = &error;
	job->needs.to_major = (uint32_t)atoi(argv[5]);
	job->deadline = vouch__deadline_in(600000);
	(void)setvbuf(stdout, NULL, _IOLBF, 0);
	if (run(argv) == VOUCH_OK)
		return puts("DONE") < 0;
	printf("FAILED: %s\n", error.text);
	return 1;
}
