/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * Calls one function of the engine against a pair of servers that engine_pair
 * set up, and prints what came of it. For developers; never installed.
 *
 *   engine_try DIRECTORY PORT NODE COMMAND [ARGUMENT...]
 *
 * NODE is n1 (PORT) or n2 (PORT + 1), the node that the call is made on.
 * In the environment, ENGINE_TRY_BINDIR: where the programs are, instead of those of
 * the directory's major; ENGINE_TRY_K: the contract. Root becomes the user postgres.
 * Exit code: the error code, 0 for success.
 */
#include <grp.h>
#include <json-c/json.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include "common/config.h"
#include "engines/postgresql/checks/checks.h"
#include "engines/postgresql/datadir/datadir.h"
#include "engines/postgresql/datadir/unlogged.h"
#include "engines/postgresql/files/draft.h"
#include "engines/postgresql/inventory/inventory.h"
#include "engines/postgresql/promotion/promotion.h"
#include "engines/postgresql/rejoin/rejoin.h"
#include "engines/postgresql/replication/replication.h"
#include "engines/postgresql/server/process.h"
#include "engines/postgresql/server/server.h"
#include "engines/postgresql/wal/wal.h"

static const char *const answers[] = { "unknown", "yes", "no" };
static struct vouch_config config;
static struct vouch_error error;
static const struct vouch_engine *engine;

static void lsn_print(const char *what, uint64_t lsn)
{
	printf("%s=%X/%X ", what, (uint32_t)(lsn >> 32), (uint32_t)lsn);
}

static void history_print(const struct vouch_switch *list, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++) {
		printf("ancestor=%u ", list[i].timeline);
		lsn_print("ended", list[i].end_lsn);
	}
}

static int try_local(char **arguments)
{
	static const char *const states[] = { "unknown", "stopped", "starting",
					      "standby", "writable", "crashed",
					      "closed" };
	struct vouch_local local;
	enum vouch_error_code code = engine->local_observe(
		&config, vouch__deadline_in(3000), &local, &error);

	(void)arguments;
	printf("state=%s system=%llu timeline=%u ", states[local.state],
	       (unsigned long long)local.system_id, local.timeline);
	lsn_print("position", local.position);
	printf("started=%llu incarnation=%s pinned=%s receiving=%s "
	       "epoch=%llu@%u/%s contract_pinned=%s unpinned=[%s] remarks=[%s] ",
	       (unsigned long long)local.start_generation, local.incarnation,
	       answers[local.pinned], answers[local.receiving],
	       (unsigned long long)local.epoch, local.epoch_timeline,
	       local.epoch_holder, answers[local.contract_pinned],
	       local.unpinned, local.remarks);
	printf("damage=[%s] ", local.damage);
	for (uint32_t i = 0; i < local.stream_count; i++) {
		printf("stream=%s/%s/%s admitted=%s ", local.streams[i].name,
		       local.streams[i].session,
		       answers[local.streams[i].streaming],
		       local.streams[i].admitted);
		lsn_print("flushed", local.streams[i].flushed_lsn);
	}
	return (int)code;
}

static int try_probe(char **arguments)
{
	static const char *const conditions[] = { "absent", "present", "stale",
						  "malformed", "contradictory" };
	const struct vouch_member *member =
		vouch__config_member(&config, arguments[0]);
	struct vouch_probe probe;
	enum vouch_error_code code;

	if (member == NULL)
		return VOUCH_E_ARGUMENT;
	code = engine->probe(&config, member, vouch__deadline_in(3000), &probe,
			     &error);
	printf("condition=%s in_recovery=%s system=%llu incarnation=%s "
	       "timeline=%u ", conditions[probe.condition],
	       answers[probe.in_recovery], (unsigned long long)probe.system_id,
	       probe.incarnation, probe.timeline);
	lsn_print("received", probe.received_lsn);
	lsn_print("replayed", probe.replayed_lsn);
	printf("exhausted=%s paused=%s checksums_clean=%s promoting=%s "
	       "epoch=%llu@%u ", answers[probe.log_exhausted],
	       answers[probe.replay_paused], answers[probe.checksums_clean],
	       answers[probe.promoting], (unsigned long long)probe.epoch,
	       probe.epoch_timeline);
	history_print(probe.history, probe.history_count);
	return (int)code;
}

static int try_holder(char **arguments)
{
	const struct vouch_member *member =
		vouch__config_member(&config, arguments[0]);
	struct vouch_epoch row;

	if (member == NULL)
		return VOUCH_E_ARGUMENT;
	VOUCH_TRY(engine->epoch_observe(&config, member,
					vouch__deadline_in(3000), &row, &error));
	printf("holder=%s\n", row.holder);
	return VOUCH_OK;
}

static void contract_print(const struct vouch_contract *contract)
{
	printf("method=%d k=%u of=", contract->method, contract->k);
	for (uint32_t i = 0; i < contract->member_count; i++)
		printf("%s%s", i > 0 ? "," : "",
		       config.members[contract->members[i]].name);
	putchar('\n');
}

/* What is told for people only, in SQL that differs between majors. */
static int try_fitness(char **arguments)
{
	const struct vouch_member *self =
		vouch__config_member(&config, config.node);
	struct vouch_text_order order, other = { "0", "0", 0 };
	struct vouch_databases users;
	struct vouch_machine machine;
	struct vouch_server server;
	enum vouch_error_code code = engine->text_order_observe(
		&config, self, vouch__deadline_in(60000), &order, &error);

	(void)arguments;
	if (code == VOUCH_OK)
		code = engine->text_order_users(&config, &order, &other,
						vouch__deadline_in(60000), &users,
						&error);
	if (code != VOUCH_OK)
		return code;
	vouch__pg_machine_observe(&config, NULL, vouch__deadline_in(60000),
				&machine);
	vouch__pg_server_observe(&config, self, "plpgsql, nothing",
			       vouch__deadline_in(60000), &server);
	printf("icu=%s libc=%s users=%u machine=%d places=%u extensions=%s "
	       "libraries=%s outdated=%s server=%d lacks=%s level=%s\n",
	       order.icu, order.libc, users.count, machine.condition,
	       machine.place_count, machine.extensions, machine.libraries,
	       machine.outdated, server.condition, server.extensions,
	       server.wal_level);
	return VOUCH_OK;
}

static int try_records(char **arguments)
{
	static struct vouch_log_record record;
	enum vouch_error_code code = engine->records_observe(
		&config, vouch__deadline_in(3000), &record, &error);

	(void)arguments;
	for (uint32_t i = 0; i < record.epoch_count; i++) {
		printf("epoch=%llu holder=%s incarnation=%s ",
		       (unsigned long long)record.epochs[i].epoch,
		       config.members[record.epochs[i].holder].name,
		       record.epochs[i].incarnation);
		contract_print(&record.epochs[i].contract);
	}
	for (uint32_t i = 0; i < record.contract_count; i++) {
		printf("contract=%llu epoch=%llu phase=%d pinned=%s ",
		       (unsigned long long)record.contracts[i].serial,
		       (unsigned long long)record.contracts[i].epoch,
		       record.contracts[i].phase,
		       answers[record.contracts[i].pinned]);
		contract_print(&record.contracts[i].contract);
	}
	for (uint32_t i = 0; i < record.admission_count; i++)
		printf("admission=%llu node=%s incarnation=%s\n",
		       (unsigned long long)record.admissions[i].serial,
		       config.members[record.admissions[i].node].name,
		       record.admissions[i].incarnation);
	return (int)code;
}

static int try_directory(char **arguments)
{
	struct vouch_directory directory;
	enum vouch_error_code code =
		engine->directory_observe(&config, &directory, &error);

	(void)arguments;
	printf("system=%llu identity=%s timeline=%u ",
	       (unsigned long long)directory.system_id, directory.identity,
	       directory.timeline);
	lsn_print("end", directory.log_end);
	history_print(directory.history, directory.history_count);
	return (int)code;
}

static int try_tail(char **arguments)
{
	unsigned int high, low;
	struct vouch_tail tail;
	enum vouch_error_code code;

	if (arguments[0] == NULL || arguments[1] == NULL ||
	    sscanf(arguments[1], "%X/%X", &high, &low) != 2)
		return VOUCH_E_ARGUMENT;
	code = engine->tail_observe(&config, (uint32_t)atoi(arguments[0]),
				    (uint64_t)high << 32 | low, &tail, &error);
	printf("condition=%d timeline=%u crc=%08X ", tail.condition,
	       tail.timeline, tail.record_crc);
	lsn_print("record", tail.record_lsn);
	lsn_print("end", tail.end_lsn);
	return (int)code;
}

/* TIMELINE LSN: the end of the last record that is complete there */
static int try_whole(char **arguments)
{
	unsigned int high, low;
	uint32_t timeline;
	uint64_t end;
	enum vouch_error_code code;

	if (sscanf(arguments[1], "%X/%X", &high, &low) != 2)
		return VOUCH_E_ARGUMENT;
	code = engine->whole_observe(&config, (uint32_t)atoi(arguments[0]),
				     (uint64_t)high << 32 | low, &timeline, &end,
				     &error);
	printf("timeline=%u ", timeline);
	lsn_print("end", end);
	return (int)code;
}

static int try_control(char **arguments)
{
	struct vouch_pg_control control;
	enum vouch_error_code code =
		vouch__pg_control_read(&config, &control, &error);

	(void)arguments;
	if (code != VOUCH_OK)
		return (int)code;
	printf("major=%d version=%u system=%llu state=%d timeline=%u "
	       "recovery_timeline=%u segment=%u ",
	       control.major->number, control.major->control_version,
	       (unsigned long long)control.system_id, control.state,
	       control.checkpoint_timeline, control.min_recovery_timeline,
	       control.segment_size);
	lsn_print("checkpoint", control.checkpoint);
	lsn_print("recovery", control.min_recovery_point);
	for (size_t i = 0; i < VOUCH_PG_REQUIRED; i++)
		printf("%s=%u ", vouch__pg_required[i], control.required[i]);
	return VOUCH_OK;
}

/* MEMBER TIMELINE BEGIN END */
static int try_same(char **arguments)
{
	struct vouch_stretch stretch = {
		.timeline = (uint32_t)atoi(arguments[1]) };
	uint64_t *const lsns[] = { &stretch.begin, &stretch.end };
	enum vouch_answer same;
	unsigned int high, low;

	for (int i = 0; i < 2; i++) {
		if (sscanf(arguments[2 + i], "%X/%X", &high, &low) != 2)
			return VOUCH_E_ARGUMENT;
		*lsns[i] = (uint64_t)high << 32 | low;
	}
	same = vouch__pg_same_log(&config,
				vouch__config_member(&config, arguments[0]),
				&stretch, vouch__deadline_in(5000), &error);
	printf("same=%s ", answers[same]);
	return same == VOUCH_UNKNOWN ? (int)error.code : VOUCH_OK;
}

static int try_module(char **arguments)
{
	const struct vouch_deadline deadline = vouch__deadline_in(20000);
	struct vouch_local local;

	(void)arguments;
	VOUCH_TRY(engine->local_observe(&config, deadline, &local, &error));
	printf("status=%d run=%" PRIu64 " serial=%" PRIu64 " waiting=%u "
	       "enforced=%s given=%s problem=%s\n",
	       local.module.status, local.module.run,
	       local.module.contract_serial, local.module.waiting_commits,
	       answers[local.contract_pinned],
	       answers[engine->contract_given(&config, &error)],
	       local.module.problem);
	return (int)engine->module_check(&config, deadline, &error);
}

static int try_apply(char **arguments)
{
	return (int)engine->contract_apply(
		&config, strtoull(arguments[0], NULL, 10),
		strtoull(arguments[1], NULL, 10), vouch__deadline_in(20000),
		&error);
}

static int try_await(char **arguments)
{
	return (int)vouch__pg_contract_await(&config,
					     strtoull(arguments[0], NULL, 10),
					     vouch__deadline_in(500), &error);
}

static int try_start(char **arguments)
{
	struct vouch_start start = { .incarnation = "" };

	start.refuses_reads = strcmp(arguments[0], "diverged") == 0;
	snprintf(start.incarnation, sizeof(start.incarnation), "%s",
		 arguments[0]);
	if (arguments[0] != NULL && arguments[1] != NULL)
		snprintf(start.primary, sizeof(start.primary), "%s",
			 arguments[1]);
	return (int)engine->start(&config, &start, vouch__deadline_in(20000),
				  &error);
}

static int try_data(char **arguments)
{
	struct vouch_missing missing;
	const enum vouch_error_code code = engine->data_check(
		&config,
		strcmp(arguments[0], "start") == 0   ? VOUCH_DATA_AT_START
		: strcmp(arguments[0], "quick") == 0 ? VOUCH_DATA_QUICK
						     : VOUCH_DATA_THOROUGH,
		vouch__deadline_in(20000), &missing, &error);

	printf("missing=%s may_return=%d ", missing.place, missing.may_return);
	return (int)code;
}

static int try_stop(char **arguments)
{
	struct vouch_clean_end end;
	int ms = arguments[0] != NULL ? atoi(arguments[0]) : 20000;
	enum vouch_error_code code =
		engine->stop(&config, vouch__deadline_in(ms), &end, &error);

	printf("clean=%s timeline=%u crc=%08X ", answers[end.clean],
	       end.timeline, end.record_crc);
	lsn_print("record", end.record_lsn);
	return (int)code;
}

static int try_unlogged(char **arguments)
{
	(void)arguments;
	return (int)vouch__pg_unlogged_put_back(&config, &error);
}

static int try_promote(char **arguments)
{
	uint32_t timeline;
	uint64_t start;
	enum vouch_error_code code = engine->promote(
		&config, (uint32_t)atoi(arguments[0]), vouch__deadline_in(20000),
		&timeline, &start, &error);

	printf("timeline=%u ", timeline);
	lsn_print("start", start);
	return (int)code;
}

/* epoch NUMBER REQUEST INCARNATION TIMELINE [create|again] */
static int try_epoch(char **arguments)
{
	struct vouch_epoch epoch = { .pinned = VOUCH_YES,
				     .method = VOUCH_METHOD_ANY,
				     .k = config.k, .start_lsn = 0x1234 };

	epoch.epoch = strtoull(arguments[0], NULL, 10);
	snprintf(epoch.request_id, VOUCH_NAME_SIZE, "%s", arguments[1]);
	snprintf(epoch.incarnation, VOUCH_NAME_SIZE, "%s", arguments[2]);
	epoch.timeline = (uint32_t)atoi(arguments[3]);
	snprintf(epoch.holder, VOUCH_NAME_SIZE, "%s", config.node);
	for (uint32_t i = 0; i < config.member_count; i++)
		if (strcmp(config.members[i].name, config.node) != 0)
			strcpy(epoch.members[epoch.member_count++],
			       config.members[i].name);
	return (int)engine->epoch_write(
		&config, &epoch,
		arguments[4] == NULL			? VOUCH_EPOCH_PROMOTED :
		strcmp(arguments[4], "again") == 0	? VOUCH_EPOCH_AGAIN :
							  VOUCH_EPOCH_ADOPTED,
		vouch__deadline_in(10000), &error);
}

static int try_admit(char **arguments)
{
	char incarnation[VOUCH_NAME_SIZE] = "";
	struct vouch_local local;
	enum vouch_error_code code = engine->local_observe(
		&config, vouch__deadline_in(3000), &local, &error);

	for (uint32_t i = 0; code == VOUCH_OK && i < local.stream_count; i++) {
		if (strcmp(local.streams[i].name, arguments[0]) != 0)
			continue;
		code = vouch__pg_admit(&config, &local.streams[i],
				     vouch__deadline_in(5000), incarnation,
				     &error);
		printf("admitted=%s ", incarnation);
		return (int)code;
	}
	return code != VOUCH_OK ? (int)code : (int)VOUCH_E_NOT_FOUND;
}

static void say(const char *text)
{
	puts(text);
}

/* MEMBER: this node's directory follows that member again */
static int try_rewind(char **arguments)
{
	const struct vouch_member *member =
		vouch__config_member(&config, arguments[0]);
	const struct vouch_files files = { &config, vouch__deadline_in(60000), &error };
	VOUCH_LOCAL(struct vouch_pg_places, places);

	VOUCH_TRY(vouch__pg_copy_check(&config, member, files.deadline, places, &error));
	VOUCH_TRY(vouch__pg_rewind_draft(&config, member, places, 1, 0, files.deadline, NULL, &error));
	VOUCH_TRY(vouch__pg_draft_swap(&files, places));
	return (int)vouch__pg_draft_remove(&files, places);
}

static int try_copy(char **arguments)
{
	const struct vouch_pg_clone clone = {
		.primary = vouch__config_member(&config, arguments[0]), .in_place = 1 };
	const struct vouch_files files = { &config, vouch__deadline_in(60000), &error };
	VOUCH_LOCAL(struct vouch_pg_places, places);

	VOUCH_TRY(vouch__pg_copy_draft(&files, &clone, places));
	VOUCH_TRY(vouch__pg_draft_swap(&files, places));
	return (int)vouch__pg_draft_remove(&files, places);
}

/* MEMBER: does it hear this node's standby? */
static int try_heard(char **arguments)
{
	const struct vouch_member *member =
		vouch__config_member(&config, arguments[0]);

	printf("heard=%s ", answers[vouch__pg_heard(&config, member,
						  vouch__deadline_in(5000),
						  &error)]);
	return VOUCH_OK;
}

/* FROM TO: the logical slots that TO would lack as the primary */
static int try_missing(char **arguments)
{
	char names[VOUCH_TEXT_SIZE];
	enum vouch_error_code code = vouch__pg_failover_slots_missing(
		&config, vouch__config_member(&config, arguments[0]),
		vouch__config_member(&config, arguments[1]),
		vouch__deadline_in(3000), names, &error);

	printf("missing=%s ", names);
	return (int)code;
}

static int try_claim(char **arguments)
{
	void *claim;
	enum vouch_error_code code = engine->claim(
		&config, vouch__deadline_in(3000), say, &claim, &error);

	if (code == VOUCH_OK) {
		puts("claimed");
		fflush(stdout);
		sleep((unsigned int)atoi(arguments[0]));
		engine->claim_release(claim);
	}
	return (int)code;
}

/* "": it replays as soon as it can. "release" and "back": as before and after a promotion. */
static int try_delay(char **arguments)
{
	struct vouch_delay delay;
	enum vouch_error_code code = VOUCH_OK;

	if (strcmp(arguments[0], "back") == 0)
		code = vouch__pg_delay_return(&config, vouch__deadline_in(3000),
					    &error);
	if (strcmp(arguments[0], "release") == 0)
		vouch__pg_replay_release(&config, vouch__deadline_in(9000), NULL);
	vouch__pg_delay_observe(&config, NULL, vouch__deadline_in(3000), &delay);
	printf("delay=%s\n", delay.setting);
	return (int)code;
}

/* With a place: what was found before. */
static int try_lacks(char **arguments)
{
	struct vouch_lack lack = { .is_new = arguments[0][0] == '/' };

	snprintf(lack.place, sizeof(lack.place), "%s", arguments[0]);
	printf("lacks=%d ", vouch__pg_lacks(&config, vouch__deadline_in(30000),
					  !lack.is_new, &lack));
	printf("new=%d place=%s\n", lack.is_new, lack.place);
	return VOUCH_OK;
}

/* On n1, where the servers' turn is kept. */
static int try_turn(char **arguments)
{
	void *turn;
	enum vouch_error_code code =
		vouch__pg_turn_take(&config, &config.members[0],
				  vouch__deadline_in(1500), &turn, &error);

	if (code == VOUCH_OK) {
		puts("it is this member's turn");
		fflush(stdout);
		sleep((unsigned int)atoi(arguments[0]));
	}
	vouch__pg_turn_release(turn);
	return (int)code;
}

/* Before a server is stopped, with which clients still work. */
static int try_prepare(char **arguments)
{
	(void)arguments;
	return (int)vouch__pg_stop_prepare(&config, vouch__deadline_in(30000),
					 &error);
}

/* What lies behind a position; with a folder, it is kept there. */
static int try_branch(char **arguments)
{
	static struct vouch_directory directory;
	struct vouch_diverged branch = { 0 };
	uint64_t fork;
	enum vouch_error_code code =
		engine->directory_observe(&config, &directory, &error);

	if (!vouch__pg_lsn_parse(arguments[0], &fork))
		return VOUCH_E_ARGUMENT;
	if (code == VOUCH_OK)
		code = vouch__pg_branch_read(&config, &directory, fork, &branch,
					    &error);
	if (code == VOUCH_OK && arguments[1] != NULL)
		code = vouch__pg_branch_keep(&config, &branch, arguments[1],
					    vouch__deadline_in(80000), &error);
	printf("commits=%llu whole=%d first=%s last=%s\n",
	       (unsigned long long)branch.commits, branch.is_whole,
	       branch.times.first, branch.times.last);
	for (size_t i = 0; i < branch.table_count; i++) {
		const struct vouch_branch_table *table = &branch.tables[i];

		if (!table->is_internal)
			printf("%s|%s.%s|%llu %llu %llu|%s|%s\n", table->database,
			       table->schema, table->name,
			       (unsigned long long)table->rows[0],
			       (unsigned long long)table->rows[1],
			       (unsigned long long)table->rows[2],
			       table->rows_file, table->not_kept);
	}
	vouch__pg_branch_release(&branch);
	return (int)code;
}

static int try_files(char **arguments)
{
	VOUCH_INVENTORY(all);
	const enum vouch_error_code code =
		vouch__pg_runs(&config) == VOUCH_YES
			? vouch__inventory_take(&config,
						vouch__deadline_in(20000), &all,
						&error)
			: vouch__inventory_take_files(&config, &all, &error);

	(void)arguments;
	VOUCH_EACH_ITEM (file, &all, VOUCH_ITEM_FILE)
		if (strcmp(file->value, VOUCH_MISSING) != 0)
			printf("%s|%s\n", file->name, file->detail);
	return (int)code;
}

static const struct {
	const char *name;
	int arguments;
	int (*call)(char **arguments);
} commands[] = {
	{ "fitness", 0, try_fitness },	 { "branch", 1, try_branch },
	{ "local", 0, try_local },	 { "probe", 1, try_probe },
	{ "holder", 1, try_holder },	 { "data", 1, try_data },	 { "files", 0, try_files },
	{ "records", 0, try_records },	 { "directory", 0, try_directory },
	{ "tail", 2, try_tail },	 { "start", 1, try_start },
	{ "same", 4, try_same },	 { "whole", 2, try_whole },
	{ "control", 0, try_control },	 { "prepare", 0, try_prepare },
	{ "stop", 0, try_stop },	 { "promote", 1, try_promote },
	{ "epoch", 4, try_epoch },	 { "admit", 1, try_admit },
	{ "claim", 1, try_claim },	 { "turn", 1, try_turn },
	{ "delay", 1, try_delay },	 { "lacks", 1, try_lacks },
	{ "rewind", 1, try_rewind },	 { "copy", 1, try_copy },
	{ "heard", 1, try_heard },	 { "missing", 2, try_missing },
	{ "unlogged", 0, try_unlogged }, { "module", 0, try_module },
	{ "apply", 2, try_apply },	 { "await", 1, try_await },
};

static int config_make(char **argv)
{
	const char *k = getenv("ENGINE_TRY_K");
	const char *bindir = getenv("ENGINE_TRY_BINDIR");
	const struct passwd *user =
		getuid() == 0 ? getpwnam("postgres") : getpwuid(getuid());

	if (user == NULL)
		return 0;
	config.uid = user->pw_uid;
	config.gid = user->pw_gid;
	strcpy(config.name, "try");
	strcpy(config.engine, "postgresql");
	strcpy(config.database, "postgres");
	strcpy(config.repl_user, "vouch");
	snprintf(config.system_user, VOUCH_NAME_SIZE, "%s", user->pw_name);
	snprintf(config.socket_dir, VOUCH_PATH_SIZE, "%s", argv[1]);
	snprintf(config.node, VOUCH_NAME_SIZE, "%s", argv[3]);
	snprintf(config.pgdata, VOUCH_PATH_SIZE, "%s/%s", argv[1], argv[3]);
	if (bindir != NULL)
		snprintf(config.bindir, VOUCH_PATH_SIZE, "%s", bindir);
	else
		vouch__bindir_find("", config.pgdata, config.bindir,
				   VOUCH_PATH_SIZE);
	config.member_count = 2;
	for (uint32_t i = 0; i < 2; i++) {
		snprintf(config.members[i].name, VOUCH_NAME_SIZE, "n%u", i + 1);
		strcpy(config.members[i].host, "127.0.0.1");
		config.members[i].port = (uint16_t)(atoi(argv[2]) + (int)i);
	}
	config.k = k != NULL ? atoi(k) : 1;
	config.probe_timeout_ms = 1000;
	config.slot_keep_mb = 4096;
	return 1;
}

/* As the agent does: the database user's identity, root kept in reserve. */
static int identity_take(void)
{
	return getuid() != 0 ||
	       (setgroups(1, &config.gid) == 0 && setegid(config.gid) == 0 &&
		seteuid(config.uid) == 0);
}

int main(int argc, char **argv)
{
	engine = vouch__engine_find("postgresql");
	if (argc < 5 || engine == NULL || !config_make(argv)) {
		fprintf(stderr, "usage: %s DIRECTORY PORT NODE COMMAND "
				"[ARGUMENT...]\n", argv[0]);
		return 64;
	}
	if (!identity_take()) {
		perror("cannot become the database's user");
		return 64;
	}
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		int code;

		if (strcmp(commands[i].name, argv[4]) != 0 ||
		    argc - 5 < commands[i].arguments)
			continue;
		code = commands[i].call(argv + 5);
		putchar('\n');
		if (code != VOUCH_OK)
			fprintf(stderr, "%s: %s (%d)\n", argv[4], error.text,
				code);
		return code;
	}
	fprintf(stderr, "no such command, or arguments are missing: %s\n",
		argv[4]);
	return 64;
}
