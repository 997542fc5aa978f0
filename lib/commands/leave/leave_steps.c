/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* This file has the steps of vouch leave, and at its end their order. They take
 * the database out of Pacemaker, give the server back to the system, and remove
 * vouch's files. */
#include "commands/leave/leave_run.h"

#include <dirent.h>
#include <sys/stat.h>

#include "authority/own_epoch.h"
#include "authority/receipts.h"
#include "commands/members.h"
#include "common/file_system.h"
#include "common/privilege.h"
#include "common/program.h"
#include "engines/postgresql/service/systemd.h"
#include "engines/postgresql/unprivileged.h"
#include "storage/job_queue.h"
#include "storage/state_file.h"
#include "storage/state_files.h"
#include "summary/loss_text.h"

#define SYSTEMCTL "/bin/systemctl"
#define PG_CTLCLUSTER "/usr/bin/pg_ctlcluster"

enum { UNIT_SIZE = 256 };

/* --- accepted data loss --- */

static void loss_write(const struct vouch_loss *loss, FILE *out)
{
	struct vouch_summary summary = { 0 };

	vouch__loss_signed_tell(loss, &summary);
	(void)fprintf(out, "Data loss %s, accepted at %s\n", loss->id,
		      loss->signed_at);
	vouch__summary_write(&summary, 0, out);
	(void)fputc('\n', out);
}

static int losses_are_due(struct leave *it, char *text)
{
	return it->losses.count > 0 &&
	       vouch__step_due(text,
			       "save the records of accepted data loss in "
			       "%s/" LEAVE_LOSSES,
			       it->config->state_dir);
}

/* Accepted data loss stays on record (P6-O2), in a text file that can be read
 * without vouch. The file may have entries from an earlier setup. */
static enum vouch_error_code losses_keep(struct leave *it)
{
	char path[PATH_MAX];
	VOUCH_OWNED_TEXT(before) = NULL;
	VOUCH_OWNED_TEXT(text) = NULL;
	struct vouch_whole_file file = { .path = path, .mode = 0600 };
	size_t size;
	FILE *out;

	VOUCH_TRY(VOUCH_BUILD(path, &it->error, "%s/" LEAVE_LOSSES,
			      it->config->state_dir));
	before = vouch__whole_read(path);
	if (!before && errno != ENOENT)
		return VOUCH_FAIL(it, IO, "could not read file %s: %s", path,
				  strerror(errno));
	out = open_memstream(&text, &size);
	if (out && before)
		(void)fputs(before, out);
	for (uint32_t i = 0; out && i < it->losses.count; i++)
		if (!before || !strstr(before, it->losses.items[i].id))
			loss_write(&it->losses.items[i], out);
	if (out && fclose(out) == 0)
		file.text = text;
	return vouch__whole_write(&file, &it->error);
}

/* --- Pacemaker --- */

static enum vouch_error_code stop_await(struct leave *it)
{
	VOUCH_LOCAL_ARRAY(struct vouch_cluster_node, nodes, VOUCH_NODES_MAX);

	for (;;) {
		uint32_t count, at = 0;

		VOUCH_TRY(leave_nodes_read(it, nodes, &count));
		while (at < count &&
		       (member_is_stopped(&nodes[at]) ||
			!vouch__config_member(it->config, nodes[at].name)))
			at++;
		if (at == count)
			return VOUCH_OK;
		if (!vouch__wait(it->deadline, VOUCH_POLL_MS))
			return VOUCH_FAIL(
				it, TIMEOUT,
				"Pacemaker has not stopped PostgreSQL on %s "
				"yet. To see what Pacemaker is doing, run: "
				"crm_mon -1",
				nodes[at].name);
	}
}

static enum vouch_error_code run_set(struct leave *it, int runs,
				     struct vouch_error *error)
{
	return it->context.cluster_ops->run_set(
		it->context.cluster, vouch__deadline_in(LEAVE_CHECK_MS), runs,
		error);
}

static int is_in_cluster(const struct leave *it)
{
	return !it->is_alone &&
	       (it->cluster.has_resource || it->cluster.has_alert ||
		it->cluster.has_records);
}

static int stop_is_due(struct leave *it, char *text)
{
	return is_in_cluster(it) && leave_is_run_by_cluster(it) &&
	       vouch__step_due(text,
			       "have Pacemaker stop the database on all nodes");
}

static enum vouch_error_code resource_stop(struct leave *it)
{
	enum vouch_error_code code;

	VOUCH_TRY(vouch__record_announce(&it->context, &it->error));
	VOUCH_TRY(run_set(it, 0, &it->error));
	VOUCH_TRY(stop_await(it));
	VOUCH_TRY(leave_inspect(it));
	if (!it->is_primary && it->grant.epoch == 0)
		return VOUCH_OK;
	/* Another node may have taken over just before the stop. */
	code = leave_primary_check(it);
	if (code != VOUCH_OK && run_set(it, 1, VOUCH_IGNORED) == VOUCH_OK)
		vouch__call_changed(it->call,
				    "vouch was not removed, and Pacemaker "
				    "is restarting the database.");
	return code;
}

static int resource_is_due(struct leave *it, char *text)
{
	return is_in_cluster(it) &&
	       vouch__step_due(
		       text,
		       "remove vouch's resource, constraints and alert from "
		       "Pacemaker%s%s%s",
		       it->cluster.has_action_limit
			       ? ", and reset node-action-limit"
			       : "",
		       it->cluster.companions[0]
			       ? ", and keep these resources on this node: "
			       : "",
		       it->cluster.companions);
}

static enum vouch_error_code resource_remove(struct leave *it)
{
	VOUCH_TRY(VOUCH_CLUSTER(it, removal->resource_remove, it->deadline));
	/* A member that misses the removal could promote its standby. */
	if (it->restarts)
		VOUCH_TRY(vouch__receipts_await(&it->context, VOUCH_NO_MEMBERS,
						it->deadline, &it->error));
	/* Pacemaker stops what still runs of a resource that is gone. */
	return it->restarts ? stop_await(it) : VOUCH_OK;
}

static int records_are_due(struct leave *it, char *text)
{
	return is_in_cluster(it) &&
	       vouch__step_due(text, "remove vouch's records from the CIB");
}

static enum vouch_error_code records_remove(struct leave *it)
{
	return VOUCH_CLUSTER(it, removal->records_remove, it->deadline);
}

/* --- the system's programs --- */

/* The program continues if vouch is killed, because clients may be waiting for
 * the server that it starts. */
static enum vouch_error_code run(struct leave *it, const char *const *argv)
{
	const struct vouch_program program = {
		.argv = argv,
		.as_root = 1,
		.errors = VOUCH_STREAM_KEPT,
		.has_session = 1,
		.remains = VOUCH_STAYS,
	};
	pid_t child;
	int failure = vouch__program_start(&program, &child);

	if (failure == 0 && vouch__program_end(child, it->deadline) == 0)
		return VOUCH_OK;
	return VOUCH_FAIL(it, IO, "%s failed: %s", argv[0],
			  failure != 0 ? strerror(failure)
				       : "see its output above");
}

static enum vouch_error_code systemctl(struct leave *it, const char *verb,
				       const char *unit)
{
	return run(it, VOUCH_LIST(SYSTEMCTL, "--quiet", verb, "--", unit));
}

/* --- vouch's own units --- */

static const struct {
	const char *name, *kind, *target;
} units[] = {
	{ "metrics", "timer", "timers" },
	{ "monitor", "timer", "timers" },
	{ "server", "service", "multi-user" },
};
enum { UNITS = sizeof(units) / sizeof(units[0]) };

static int is_enabled(const struct leave *it, size_t row, char unit[UNIT_SIZE])
{
	char link[2 * UNIT_SIZE];
	struct stat status;

	return vouch__build(unit, UNIT_SIZE, NULL, "vouch-%s@%s.%s",
			    units[row].name, it->config->name,
			    units[row].kind) == VOUCH_OK &&
	       VOUCH_FITS(link, "/etc/systemd/system/%s.target.wants/%s",
			  units[row].target, unit) &&
	       lstat(link, &status) == 0;
}

static int units_are_due(struct leave *it, char *text)
{
	char unit[UNIT_SIZE];

	for (size_t row = 0; row < UNITS; row++)
		if (is_enabled(it, row, unit))
			return vouch__step_due(
				text, "stop and disable vouch's systemd units "
				      "for this database");
	return 0;
}

static enum vouch_error_code units_disable(struct leave *it)
{
	char unit[UNIT_SIZE];

	for (size_t row = 0; row < UNITS; row++) {
		if (!is_enabled(it, row, unit))
			continue;
		if (vouch__has_systemd())
			VOUCH_TRY(systemctl(it, "stop", unit));
		VOUCH_TRY(systemctl(it, "disable", unit));
	}
	return VOUCH_OK;
}

/* --- the system's service --- */

/* Returns true for one of Debian's clusters, and writes its name: "15-main". */
static int debian_cluster(const struct leave *it, char cluster[VOUCH_NAME_SIZE])
{
	return vouch__pg_debian_cluster(it->config, cluster) &&
	       access(PG_CTLCLUSTER, X_OK) == 0;
}

static int unlock_is_due(struct leave *it, char *text)
{
	return vouch__pg_service_is_locked(it->config) &&
	       vouch__step_due(
		       text, "remove vouch's drop-ins in /run/systemd/system, "
			     "so that systemctl controls PostgreSQL again");
}

static enum vouch_error_code service_unlock(struct leave *it)
{
	return vouch__pg_service_unlock(it->config, &it->error);
}

int leave_has_service(const struct leave *it)
{
	char service[VOUCH_NAME_SIZE];

	vouch__pg_boot_service("", it->config->pgdata, service);
	return service[0] != '\0';
}

static int service_is_due(struct leave *it, char *text)
{
	return it->is_primary && !it->cluster.is_foreign &&
	       vouch__step_due(text, "enable the system's PostgreSQL service "
				     "at boot, if there is one");
}

/* Enables the service of the present data directory. After a major upgrade,
 * that is not the service that vouch setup disabled. */
static enum vouch_error_code service_enable(struct leave *it)
{
	char service[VOUCH_NAME_SIZE];

	if (access(SYSTEMCTL, X_OK) != 0)
		return VOUCH_OK;
	if (!leave_has_service(it) &&
	    vouch__pg_service_find("", it->config, service))
		VOUCH_TRY(systemctl(it, "enable", service));
	return vouch__has_systemd() ? systemctl(it, "daemon-reload", NULL)
				    : VOUCH_OK;
}

/* --- the server --- */

/* A server that vouch did not start is left running, unless it is to become the
 * primary. */
static int is_to_stop(const struct leave *it)
{
	return it->local.incarnation[0] != '\0' ||
	       it->local.state == VOUCH_RUN_CLOSED ||
	       (it->restarts && it->local.state != VOUCH_RUN_WRITABLE);
}

static enum vouch_error_code server_release(struct leave *it)
{
	struct vouch_clean_end end;

	VOUCH_TRY(leave_inspect(it));
	if (is_to_stop(it))
		VOUCH_TRY(it->context.engine->stop(it->config, it->deadline,
						   &end, &it->error));
	VOUCH_TRY(vouch__pg_leave_directory(it->config, &it->error));
	return vouch__pg_leave_settings(
		it->config, it->is_primary && !it->cluster.is_foreign,
		it->deadline, &it->error);
}

/* Prefers the system's own tools, so that they can stop the server later. */
static enum vouch_error_code start(struct leave *it)
{
	char cluster[VOUCH_NAME_SIZE], service[VOUCH_NAME_SIZE];
	enum vouch_error_code code = VOUCH_E_NOT_FOUND;

	vouch__pg_boot_service("", it->config->pgdata, service);
	if (debian_cluster(it, cluster))
		code = run(it, VOUCH_LIST(PG_CTLCLUSTER, cluster, "start"));
	else if (service[0] != '\0' && vouch__has_systemd())
		code = systemctl(it, "start", service);
	if (code == VOUCH_OK ||
	    it->context.engine->runs(it->config) == VOUCH_YES)
		return VOUCH_OK;
	return vouch__pg_plain_start(it->config, NULL, it->deadline,
				     &it->error);
}

static enum vouch_error_code writable_await(struct leave *it)
{
	for (;;) {
		VOUCH_TRY(it->context.engine->local_observe(
			it->config, it->deadline, &it->local, &it->error));
		if (it->local.state == VOUCH_RUN_WRITABLE)
			return VOUCH_OK;
		if (it->local.state != VOUCH_RUN_STARTING ||
		    !vouch__wait(it->deadline, VOUCH_POLL_MS))
			return VOUCH_FAIL(it, ENGINE,
					  "PostgreSQL on %s does not "
					  "accept writes yet. See the "
					  "server log for the cause",
					  it->config->node);
	}
}

static int start_is_due(struct leave *it, char *text)
{
	return it->restarts &&
	       vouch__step_due(text,
			       "start PostgreSQL as a standalone primary, "
			       "without synchronous replication");
}

static enum vouch_error_code server_start(struct leave *it)
{
	VOUCH_TRY(leave_inspect(it));
	if (it->cluster.has_resource)
		return VOUCH_FAIL(
			it, STATE,
			"the resource was added to Pacemaker again while this "
			"command was running (P6-A1)");
	VOUCH_TRY(leave_primary_check(it));
	/* No contract covers the standalone primary's commits. If the resource
	 * returns, rule 565 must veto the standbys (P6-S1). */
	VOUCH_TRY(vouch__epoch_leave(&it->context, it->grant.epoch,
				     it->deadline, &it->error));
	VOUCH_TRY(vouch__pg_leave_standby(it->config, &it->error));
	if (it->local.state != VOUCH_RUN_WRITABLE)
		VOUCH_TRY(start(it));
	return writable_await(it);
}

static int database_is_due(struct leave *it, char *text)
{
	return it->is_primary &&
	       vouch__step_due(
		       text,
		       "drop the schema pg_vouch, vouch's replication slots, "
		       "and the roles that 'vouch setup' created; revoke the "
		       "privileges for pg_rewind from role %s",
		       it->config->repl_user);
}

static enum vouch_error_code database_clean(struct leave *it)
{
	VOUCH_TRY(writable_await(it));
	vouch__call_changed(
		it->call,
		"%s accepts writes as a standalone primary, but the "
		"removal of vouch is incomplete. To resume, run the "
		"same command again.",
		it->config->node);
	if (!it->cluster.is_foreign)
		VOUCH_TRY(vouch__pg_leave_standby(it->config, &it->error));
	it->cleaning.is_alone = leave_has_stopped_standbys(it);
	return vouch__pg_leave_database(it->config, &it->cleaning, it->deadline,
					it->call->warn, &it->error);
}

/* --- this node's files --- */

static enum vouch_error_code stays(const char *path, int failure,
				   struct vouch_error *error)
{
	return vouch__error_set(error, VOUCH_E_IO, "could not remove %s: %s",
				path, strerror(failure));
}

static int is_state_file(const struct dirent *entry)
{
	const enum vouch_state_file file = vouch__state_file_of(entry->d_name);

	return file != VOUCH_FILE_COUNT && file != VOUCH_FILE_DISCARDED;
}

/* Runs as the database's user. Discarded rows and other people's files stay. */
static enum vouch_error_code state_empty(struct leave *it)
{
	struct dirent **found = NULL;
	VOUCH_OWNED_FD(directory) = -1;
	enum vouch_error_code code = VOUCH_OK;
	int count;

	VOUCH_TRY(vouch__state_directory_open(it->config, &directory,
					      &it->error));
	count = scandirat(directory, ".", &found, is_state_file, alphasort);
	if (count < 0)
		code = stays(it->config->state_dir, errno, &it->error);
	for (int i = 0; i < count; i++) {
		if (unlinkat(directory, found[i]->d_name, 0) != 0 &&
		    errno != ENOENT && errno != EISDIR)
			code = vouch__state_failed(it->config, found[i]->d_name,
						   "could not be removed",
						   &it->error);
		free(found[i]);
	}
	free(found);
	return code;
}

/* A passfile that the administrator wrote may serve other programs too. */
static int is_own_passfile(const char *path)
{
	static const char mark[] = "# Written by vouch setup.";
	const size_t length = strlen(VOUCH_SYSCONFDIR "/");
	char first[sizeof(mark)];

	return strncmp(path, VOUCH_SYSCONFDIR "/", length) == 0 &&
	       !strchr(path + length, '/') &&
	       vouch__short_read(path, first, sizeof(first)) > 0 &&
	       strcmp(first, mark) == 0;
}

static enum vouch_error_code root_files_remove(void *data,
					       struct vouch_error *error)
{
	static const char *const around_name[][2] = {
		{ VOUCH_STATEDIR "/", ".started" },
		{ VOUCH_STATEDIR "/", ".upgrade" },
		{ "/run/vouch-", ".word" },
		{ VOUCH_SYSCONFDIR "/", ".service-disabled" },
		{ "/var/lib/prometheus/node-exporter/vouch-", ".prom" },
	};
	const struct leave *it = data;
	const struct vouch_config *config = it->config;
	char path[PATH_MAX];
	int failure;

	/* The directory stays if it still contains a file. */
	(void)rmdir(config->state_dir);
	VOUCH_TRY(VOUCH_BUILD(path, error, VOUCH_ALERTDIR "/%s", config->name));
	failure = vouch__folder_remove(path);
	for (int i = 0; failure == 0 && i < 2; i++) {
		VOUCH_TRY(VOUCH_BUILD(path, error, VOUCH_RUNDIR "/%s%s",
				      config->name,
				      i ? VOUCH_GUARD_QUEUE : ""));
		failure = vouch__folder_remove(path);
	}
	for (size_t i = 0; failure == 0 && i < VOUCH_COUNT(around_name); i++) {
		VOUCH_TRY(VOUCH_BUILD(path, error, "%s%s%s", around_name[i][0],
				      config->name, around_name[i][1]));
		if (unlink(path) != 0 && errno != ENOENT)
			failure = errno;
	}
	if (failure != 0)
		return stays(path, failure, error);
	if (is_own_passfile(config->passfile) && unlink(config->passfile) != 0)
		return stays(config->passfile, errno, error);
	return unlink(it->call->config_used) == 0
		       ? VOUCH_OK
		       : stays(it->call->config_used, errno, error);
}

static int files_are_due(struct leave *it, char *text)
{
	return vouch__step_due(
		text,
		"remove vouch's files on this node: the history in %s, and %s",
		it->config->state_dir, it->call->config_used);
}

/* The configuration is removed last: while it exists, the command can resume.
 */
static enum vouch_error_code files_remove(struct leave *it)
{
	VOUCH_TRY(state_empty(it));
	return vouch__privilege_borrow(it->config, root_files_remove, it,
				       &it->error);
}

const struct vouch_step leave_steps[] = {
	VOUCH_STEP("losses", losses_are_due, losses_keep),
	VOUCH_STEP("stop", stop_is_due, resource_stop),
	VOUCH_STEP("resource", resource_is_due, resource_remove),
	VOUCH_STEP("units", units_are_due, units_disable),
	{ .name = "settings",
	  .text = "remove vouch's settings from PostgreSQL on this node, and "
		  "keep the data",
	  .run = server_release },
	VOUCH_STEP("drop-ins", unlock_is_due, service_unlock),
	VOUCH_STEP("service", service_is_due, service_enable),
	VOUCH_STEP("start", start_is_due, server_start),
	VOUCH_STEP("database", database_is_due, database_clean),
	VOUCH_STEP("records", records_are_due, records_remove),
	VOUCH_STEP("files", files_are_due, files_remove),
	{ .name = NULL },
};
