/* SPDX-License-Identifier: GPL-2.0-or-later */
/*
 * The first lines of `vouch status`: each situation is reached from a snapshot
 * of three nodes, with its own message. Over all golden cases there is always
 * an answer, no sentence is long, and a node without quorum advises nothing
 * against another one (P6-A1, P6-O2). The other readers of the table of
 * findings agree with the status.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "diagnosis/reports.h"
#include "evidence/evidence_json.h"
#include "kernel/decide.h"
#include "tests/unit/case_files.h"

enum { WORDS_MAX = 20, N1 = 0, N2 = 1, N3 = 2 };

static struct vouch_config config;
static struct look snapshot;
static struct vouch_evidence evidence, changed, spare;
static struct vouch_verdict verdict, answer;
static struct vouch_remedies remedies;
static struct vouch_resource_state resource;
static struct vouch_facts facts;
static struct vouch_cluster_grant recorded;
static struct vouch_summary summary;
static struct vouch_pg_wraparound wraparound;
static enum vouch_module_status module;

static void evidence_read(const char *name)
{
	struct vouch_error error = { 0 };
	size_t length;
	char *text = case_text(name, &length);

	assert_int_equal(
		vouch__evidence_decode(text, length, &evidence, &error),
		VOUCH_OK);
	free(text);
}

/* n1 is the primary and n2 takes the snapshot, or n1 was fenced. */
static void facts_load(const char *name)
{
	uint32_t i;

	evidence_read(name);
	memset(&facts, 0, sizeof(facts));
	memset(&recorded, 0, sizeof(recorded));
	memset(&wraparound, 0, sizeof(wraparound));
	module = VOUCH_MODULE_UNKNOWN;
	memset(&resource, 0, sizeof(resource));
	facts.evidence = &evidence;
	facts.verdict = &verdict;
	facts.resource = &resource;
	facts.here = evidence.request.candidate;
	facts.now_s = 1800000000;
	resource.condition = VOUCH_PRESENT;
	for (i = 0; i < evidence.node_count; i++) {
		memcpy(resource.nodes[i].name, evidence.nodes[i].name,
		       VOUCH_NAME_SIZE);
		facts.heard[i] = VOUCH_YES;
	}
	resource.count = evidence.node_count;
}

/* Makes the snapshot that has this evidence and this facts. */
static void snapshot_make(void)
{
	memset(&snapshot, 0, sizeof(snapshot));
	(void)strcpy(config.manager, evidence.manager == VOUCH_MANAGER_PACEMAKER
					     ? "pacemaker"
					     : "none");
	(void)strcpy(config.name, evidence.cluster);
	(void)strcpy(config.node, evidence.nodes[facts.here].name);
	snapshot.node_count = config.member_count = evidence.node_count;
	for (uint32_t i = 0; i < evidence.node_count; i++) {
		(void)strcpy(config.members[i].name, evidence.nodes[i].name);
		(void)strcpy(snapshot.nodes[i].name, evidence.nodes[i].name);
		snapshot.nodes[i].node_class = VOUCH_CLASS_MEMBER;
		snapshot.probes[i] = evidence.nodes[i].probe;
	}
	snapshot.config = &config;
	snapshot.here = facts.here;
	snapshot.is_evidence_known = 1;
	snapshot.evidence = evidence;
	snapshot.resource = resource;
	snapshot.scene = facts;
	snapshot.wraparound = wraparound;
	snapshot.modules[N1].status = module;
	snapshot.grants[0] = recorded;
	snapshot.recorded_count = recorded.epoch != 0;
	snapshot.newest_epoch = snapshot.snapshot_epoch = 1;
	snapshot.setup.condition = VOUCH_PRESENT;
	(void)strcpy(snapshot.setup.agent, POSTGRESQL_AGENT);
	snapshot.managed = VOUCH_YES;
}

static const char *summary_text(void)
{
	struct vouch_node_set writable;

	vouch__decide(&evidence, &verdict);
	vouch__facts_writable(&facts, &writable);
	if (writable.count == 1)
		vouch__successors_find(&facts, writable.nodes[0], &changed,
				       &answer);
	else
		vouch__candidate_find(&facts, &changed, &spare, &answer,
				      &remedies);
	snapshot_make();
	snapshot_first_lines(&snapshot, &summary);
	return summary.situation;
}

static int with_primary(void **state)
{
	(void)state;
	facts_load("contradiction-holder-writable.json");
	evidence.nodes[N1].online = VOUCH_YES;
	evidence.nodes[N1].unclean = VOUCH_NO;
	return 0;
}

static int without_primary(void **state)
{
	(void)state;
	facts_load("fenced-in-sync.json");
	return 0;
}

static const char *printed(void)
{
	static char all[8192];
	FILE *out = fmemopen(all, sizeof(all), "w");

	assert_non_null(out);
	vouch__summary_write(&summary, 0, out);
	(void)fclose(out);
	return all;
}

static int mentions(const char *text)
{
	return strstr(printed(), text) != NULL;
}

static void all_is_well(void **state)
{
	(void)state;
	assert_string_equal(summary_text(), "well");
	assert_string_equal(printed(),
			    "n1 is the primary. n2 and n3 are streaming, and "
			    "either can take over with every synchronously "
			    "replicated commit.\n");
	assert_int_equal(summary.count, 2);
	assert_string_equal(summary.command.text, "");
}

static void nodes_are_still_to_join(void **state)
{
	(void)state;
	resource.nodes[N3].is_unjoined = 1;
	evidence.nodes[N3].probe = (struct vouch_probe){ 0 };
	(void)summary_text();
	assert_string_equal(summary.command.text, "vouch join n1");
	assert_string_equal(summary.command.node, "n3");
	resource.is_waiting = 1;
	assert_string_equal(summary_text(), "waiting-for-joins");
	resource.nodes[N1].is_unjoined = 1;
	assert_string_equal(summary_text(), "setup-unfinished");
	assert_string_equal(summary.command.node, "n1");
}

static void nobody_follows_without_a_resource(void **state)
{
	(void)state;
	resource.condition = VOUCH_ABSENT;
	assert_string_equal(summary_text(), "no-successor");
	assert_string_equal(summary.command.text, "vouch setup");
	assert_string_equal(summary.command.node, "n1");
	/* A Pacemaker that did not answer may well have one (P6-F1). */
	resource.count = 0;
	(void)summary_text();
	assert_string_not_equal(summary.command.text, "vouch setup");
}

static void streaming_is_claimed_only_if_known(void **state)
{
	(void)state;
	facts.heard[N3] = VOUCH_UNKNOWN;
	assert_string_equal(summary_text(), "well");
	assert_false(mentions("streaming"));
}

static void the_first_line_names_what_prevents_a_failover(void **state)
{
	(void)state;
	evidence.nodes[N3].online = VOUCH_NO;
	evidence.nodes[N3].probe = (struct vouch_probe){ 0 };
	assert_string_equal(summary_text(), "no-successor");
	assert_string_equal(summary.sentences[0].text,
			    "n1 is the primary, but no failover is possible "
			    "now: n3 is offline.");
	assert_true(mentions("On n3, run:\n    systemctl start pacemaker\n"));
	/* With k = 0, starting n3 would not make a failover possible. */
	for (uint32_t i = 0; i < evidence.grant_count; i++)
		evidence.grants[i].contract.k = 0;
	assert_string_equal(summary_text(), "no-successor");
	assert_true(mentions("possible now.\nn3 is offline.\n"));
	assert_true(mentions("replication is asynchronous"));
}

static void a_diverged_standby_is_rejoined(void **state)
{
	(void)state;
	facts.parted[N3] = 1;
	evidence.nodes[N3].online = VOUCH_YES;
	(void)summary_text();
	assert_true(mentions("n3 has diverged, and cannot follow"));
	evidence.nodes[N3].probe = (struct vouch_probe){ 0 };
	(void)summary_text();
	assert_true(mentions("n3 has diverged, and accepts no connections."));
	assert_string_equal(summary.command.text, "vouch rejoin");
	assert_string_equal(summary.command.node, "n3");
}

static void an_exposed_cluster_is_reported(void **state)
{
	(void)state;
	evidence.nodes[N3].online = VOUCH_NO;
	(void)summary_text();
	assert_false(mentions("may not know"));
	evidence.nodes[N2].online = VOUCH_NO;
	(void)summary_text();
	assert_true(mentions("may not know of the newest promotion"));
}

static void a_long_replay_is_foretold(void **state)
{
	(void)state;
	facts.replay_due_mb = 256;
	assert_string_equal(summary_text(), "well");
	assert_int_equal(summary.count, 2);
	facts.replay_due_mb = 900;
	assert_string_equal(summary_text(), "well");
	assert_string_equal(
		summary.sentences[2].text,
		"A crash of PostgreSQL on n1 also causes a failover to n2 or "
		"n3, because crash recovery would replay 900 MB of WAL.");
}

static void commits_hang_for_the_disk(void **state)
{
	(void)state;
	facts.block = VOUCH_BLOCK_WAL;
	assert_string_equal(summary_text(), "commits-hang");
	assert_true(mentions("No standby takes over")); /* commit_timeout=off */
	config.commit_timeout_s = 60;
	facts.here = N1;
	assert_string_equal(summary_text(), "commits-hang");
	assert_non_null(strstr(summary.sentences[0].text, "a WAL write on n1"));
	facts.here = N2;
	assert_string_equal(summary_text(), "commits-hang");
	assert_true(mentions("n2 or n3 takes over after commit_timeout"));
	resource.maintenance = VOUCH_YES;
	assert_string_equal(summary_text(), "commits-hang");
	assert_true(mentions("No standby takes over"));
}

static void only_a_standstill_is_a_block(void **state)
{
	static const struct {
		struct vouch_commits before, now;
		enum vouch_block_cause cause;
	} cases[] = {
		{ { 8, 8, 0 }, { 8, 8, 0 }, VOUCH_BLOCK_NONE }, /* idle */
		{ { 8, 8, 0 }, { 9, 8, 1 }, VOUCH_BLOCK_NONE },
		{ { 8, 1, 1 }, { 9, 2, 1 }, VOUCH_BLOCK_NONE }, /* busy */
		{ { 8, 7, 1 }, { 8, 8, 1 }, VOUCH_BLOCK_WAL },
		{ { 8, 7, 1 }, { 9, 7, 1 }, VOUCH_BLOCK_UNACKNOWLEDGED },
		{ { 8, 7, 0 }, { 8, 0, 0 }, VOUCH_BLOCK_UNACKNOWLEDGED },
	};

	(void)state;
	for (size_t i = 0; i < VOUCH_COUNT(cases); i++)
		assert_int_equal(
			vouch__block_between(&cases[i].before, &cases[i].now),
			cases[i].cause);
}

static void commits_hang_without_a_standby(void **state)
{
	(void)state;
	facts.heard[N2] = facts.heard[N3] = VOUCH_NO;
	resource.nodes[N2].standby = resource.nodes[N3].standby = VOUCH_YES;
	assert_string_equal(summary_text(), "commits-hang");
	assert_true(mentions(
		"commits are blocked: no synchronous standby is connected.\n"));
	assert_non_null(strstr(summary.sentences[1].text, "standby mode"));
	assert_string_equal(summary.command.text,
			    "crm_standby --node n2 --delete");
	facts.heard[N2] = VOUCH_YES;
	facts.waits = 1;
	(void)strcpy(facts.waiting_since, "02:10");
	assert_string_equal(summary_text(), "commits-hang");
	assert_true(mentions("commits have been blocked since 02:10: each"));
}

static void nobody_follows_in_maintenance_mode(void **state)
{
	(void)state;
	resource.maintenance = VOUCH_YES;
	assert_string_equal(summary_text(), "no-successor");
	assert_non_null(strstr(summary.command.text, "maintenance-mode"));
}

static void two_that_write_come_before_everything(void **state)
{
	(void)state;
	evidence.nodes[N3].probe.in_recovery = VOUCH_NO;
	resource.maintenance = VOUCH_YES;
	assert_string_equal(summary_text(), "two-primaries");
	assert_string_equal(summary.command.node, "n3");
}

static void who_was_not_promoted_is_no_primary(void **state)
{
	(void)state;
	evidence.nodes[N1].probe.in_recovery = VOUCH_YES;
	evidence.nodes[N3].probe.in_recovery = VOUCH_NO;
	assert_string_equal(summary_text(), "unpromoted-primary");
}

static void who_is_cut_off_fences_nobody(void **state)
{
	uint32_t i;

	(void)state;
	evidence.after.quorate = VOUCH_NO;
	for (i = 0; i < evidence.node_count; i++) {
		if (i == facts.here)
			continue;
		evidence.nodes[i].online = VOUCH_NO;
		evidence.nodes[i].unclean = VOUCH_YES;
		memset(&evidence.nodes[i].probe, 0,
		       sizeof(evidence.nodes[i].probe));
	}
	assert_string_equal(summary_text(), "cut-off");
	assert_non_null(strstr(summary.sentences[1].text, "Do not fence"));
	assert_non_null(strstr(summary.sentences[0].text,
			       "A primary may be running there"));
	assert_string_equal(summary.command.text, "vouch status");
	/* Those that left cleanly are known to run nothing. */
	for (i = 0; i < evidence.node_count; i++)
		evidence.nodes[i].unclean = VOUCH_NO;
	assert_string_equal(summary_text(), "too-few-nodes");
	assert_string_equal(summary.command.text, "systemctl start pacemaker");
	evidence.nodes[facts.here].probe.in_recovery = VOUCH_NO;
	assert_string_equal(summary_text(), "cut-off-primary");
}

static void a_silent_cluster_manager_is_started(void **state)
{
	(void)state;
	memset(&evidence.after, 0, sizeof(evidence.after));
	assert_string_equal(summary_text(), "outside");
	assert_string_equal(summary.command.node, "n2");
	facts.has_unreadable_record = 1;
	assert_string_equal(summary_text(), "unreadable-record");
	assert_string_equal(summary.command.text, "vouch doctor");
	/* It may run: nobody but root can ask it. */
	facts.lacks_root = 1;
	assert_string_equal(summary_text(), "not-root");
	evidence.nodes[N1].probe.condition = VOUCH_PRESENT;
	evidence.nodes[N1].probe.in_recovery = VOUCH_NO;
	assert_string_equal(summary_text(), "not-root");
	assert_string_equal(summary.sentences[0].text, "n1 is the primary.");
}

/* The advice holds whether or not a primary runs, but only if none is known. */
static void a_rejected_role_is_repaired_by_one_command(void **state)
{
	(void)state;
	facts.refusals[N3] = VOUCH_REFUSAL_ENTRY;
	facts.rejects_role[N3] = 1;
	evidence.nodes[N3].probe.condition = VOUCH_ABSENT;
	(void)summary_text();
	assert_string_not_equal(summary.command.text, "vouch password");
	evidence.nodes[N1].probe.condition = VOUCH_ABSENT;
	assert_string_equal(summary_text(), "shut-out");
	assert_true(mentions("n3 rejects the replication role"));
	assert_string_equal(summary.command.text, "vouch password");
	assert_string_equal(summary.command.node, "n2");
}

/* Its clients may be served: no node reports that there is no primary. */
static void a_primary_that_lets_vouch_in_no_more_is_not_lost(void **state)
{
	(void)state;
	evidence.nodes[N1].probe.condition = VOUCH_ABSENT;
	facts.refusals[N1] = VOUCH_REFUSAL_ENTRY;
	(void)snprintf(facts.silence[N1], VOUCH_TEXT_SIZE, "no password.");
	assert_string_equal(summary_text(), "shut-out");
	assert_string_equal(summary.sentences[1].text, "The error is: no "
						       "password.");
	assert_string_equal(summary.command.node, "n1");
	facts.here = N1;
	(void)strcpy(facts.locker, "process 7 (COMMIT)");
	assert_string_equal(summary_text(), "commits-hang");
	assert_true(mentions("process 7 (COMMIT)"));
	assert_string_equal(summary.command.text, "vouch restart n1");
}

/* Its clients may reach it: whoever does not must not report that there is
 * none. */
static void a_primary_that_cannot_be_reached_is_not_lost(void **state)
{
	struct vouch_node *n1 = &evidence.nodes[N1];

	(void)state;
	n1->probe.condition = VOUCH_ABSENT;
	n1->online = VOUCH_YES;
	n1->unclean = n1->operations.in_flight = VOUCH_NO;
	n1->operations.condition = VOUCH_PRESENT;
	n1->operations.last = VOUCH_OP_PROMOTE;
	n1->operations.last_result = VOUCH_RESULT_OK;
	assert_string_equal(summary_text(), "unreachable-primary");
	n1->operations.last = VOUCH_OP_MONITOR;
	assert_string_not_equal(summary_text(), "unreachable-primary");
	n1->operations.last_result = VOUCH_RESULT_PROMOTED;
	assert_string_equal(summary_text(), "unreachable-primary");
	facts.here = N1;
	assert_string_equal(summary_text(), "unreachable-primary");
	assert_string_equal(summary.command.text, "vouch doctor");
	facts.here = N2;
	n1->operations.last = VOUCH_OP_STOP;
	assert_string_not_equal(summary_text(), "unreachable-primary");
}

/* A problem that only an operator can fix gets no command that leads in a
 * circle. */
static void a_server_that_waits_for_its_disk_starts_by_itself(void **state)
{
	(void)state;
	evidence.nodes[N3].probe.condition = VOUCH_ABSENT;
	evidence.nodes[N3].online = VOUCH_YES;
	facts.awaits_fix[N3] = 1;
	(void)snprintf(facts.silence[N3], VOUCH_TEXT_SIZE, "no disk.");
	(void)summary_text();
	assert_string_equal(summary.command.text, "");
	assert_non_null(strstr(summary.sentences[1].text, "no disk."));
	(void)snprintf(facts.fix[N3], VOUCH_TEXT_SIZE, "mount /data");
	(void)summary_text();
	assert_string_equal(summary.command.text, "mount /data");
}

/* As after a CIB from before an upgrade. Waiting would not help. */
static void servers_that_are_all_kept_down_name_their_cause(void **state)
{
	(void)state;
	for (uint8_t i = N2; i <= N3; i++) {
		evidence.nodes[i].probe.condition = VOUCH_ABSENT;
		facts.awaits_fix[i] = 1;
		(void)snprintf(facts.silence[i], VOUCH_TEXT_SIZE, "no disk.");
	}
	assert_string_equal(summary_text(), "kept-down");
	assert_string_equal(
		summary.command.text,
		"crm_resource --restart --resource pgsql --node n2");
	(void)snprintf(facts.fix[N2], VOUCH_TEXT_SIZE, "mount /data");
	assert_string_equal(summary_text(), "kept-down");
	assert_string_equal(summary.command.text, "mount /data");
	/* A rejoin would be refused, because there is no primary. */
	(void)snprintf(facts.fix[N2], VOUCH_TEXT_SIZE, "vouch rejoin");
	assert_string_equal(summary_text(), "kept-down");
	assert_string_equal(summary.command.text, "");
	assert_true(mentions("Start n1."));
	facts.fix[N2][0] = '\0';
	facts.awaits_reclone[N2] = facts.awaits_reclone[N3] = 1;
	assert_string_equal(summary_text(), "kept-down");
	assert_true(mentions("n2 and n3 can be re-cloned only from a running"));
	evidence.nodes[N1].online = VOUCH_YES;
	(void)summary_text();
	assert_false(mentions("No action"));
	assert_true(mentions("automatic"));
}

static void all_that_replay_are_waited_for(void **state)
{
	uint8_t i;

	(void)state;
	for (i = 0; i < evidence.node_count; i++) {
		evidence.nodes[i].probe.condition = VOUCH_ABSENT;
		facts.refusals[i] = VOUCH_REFUSAL_STARTING;
	}
	assert_string_equal(summary_text(), "replaying");
	assert_int_equal(summary.count, 2);
	(void)snprintf(facts.replay_left, sizeof(facts.replay_left),
		       "9 MB are left.");
	(void)summary_text();
	assert_string_equal(summary.sentences[1].text, "9 MB are left.");
	VOUCH_COPY(facts.rejection, "WAL replay waits for the storage");
	assert_string_equal(summary_text(), "not-replaying");
	assert_true(mentions("WAL replay waits for the storage."));
	assert_false(mentions("No action"));
}

static void a_server_that_starts_needs_nothing(void **state)
{
	(void)state;
	evidence.nodes[N3].probe.condition = VOUCH_ABSENT;
	evidence.nodes[N3].online = VOUCH_YES;
	facts.refusals[N3] = VOUCH_REFUSAL_STARTING;
	(void)summary_text();
	assert_string_equal(summary.command.text, "");
	assert_true(
		mentions("PostgreSQL is starting on n3.\nIf this persists"));
}

static void obstacle_set(struct vouch_obstacle *obstacle,
			 enum vouch_obstacle_kind kind, const char *name,
			 const char *place)
{
	obstacle->kind = kind;
	(void)snprintf(obstacle->name, sizeof(obstacle->name), "%s", name);
	(void)snprintf(obstacle->place, sizeof(obstacle->place), "%s", place);
}

static void a_standby_that_is_banned_is_not_ready(void **state)
{
	(void)state;
	obstacle_set(&resource.nodes[N2].obstacle, VOUCH_OBSTACLE_PROMOTION_BAN,
		     "ban", "");
	obstacle_set(&resource.nodes[N3].obstacle, VOUCH_OBSTACLE_BAN, "off",
		     "");
	assert_string_equal(summary_text(), "no-successor");
	assert_string_equal(
		summary.sentences[0].text,
		"n1 is the primary, but no failover is possible now: "
		"Pacemaker will not promote n2, because the "
		"constraint ban forbids promoting n2.");
	assert_string_equal(
		summary.command.text,
		"cibadmin --delete --xpath \"//rsc_location[@id='ban']\"");
	resource.nodes[N2].obstacle.kind = VOUCH_OBSTACLE_NONE;
	assert_string_equal(summary_text(), "well");
	assert_non_null(strstr(summary.command.text, "'off'"));
	facts.is_no_member[N3] = 1;
	(void)summary_text();
	assert_string_equal(summary.command.text, "");
}

static void nobody_follows_a_primary_that_pacemaker_leaves(void **state)
{
	(void)state;
	obstacle_set(&resource.nodes[N1].unfenced,
		     VOUCH_OBSTACLE_DEVICE_STOPPED, "power", "devices");
	assert_string_equal(summary_text(), "no-successor");
	assert_string_equal(summary.command.text,
			    "crm_resource --resource devices --meta "
			    "--delete-parameter target-role");
	resource.nodes[N1].unfenced.kind = VOUCH_OBSTACLE_NONE;
	obstacle_set(&resource.nodes[N1].obstacle,
		     VOUCH_OBSTACLE_NODE_MAINTENANCE, "", "forever");
	assert_string_equal(summary_text(), "followed");
	assert_true(mentions("unless it fences that node"));
	assert_string_equal(summary.command.text,
			    "crm_attribute --node n1 --name maintenance "
			    "--lifetime forever --delete");
}

static void nobody_is_ready_where_no_fencing_would_count(void **state)
{
	(void)state;
	evidence.fencing.power = VOUCH_NO;
	assert_string_equal(summary_text(), "no-successor");
	assert_string_equal(summary.command.text, "vouch doctor");
	evidence.fencing.power = VOUCH_YES;
	evidence.fencing.timer = VOUCH_YES;
	assert_string_equal(summary_text(), "no-successor");
	evidence.request.watchdog_accepted = VOUCH_YES;
	assert_string_equal(summary_text(), "well");
}

static void snapshot_publish(uint8_t node, uint64_t epoch, const char *holder)
{
	facts.snapshots[node].epoch = epoch;
	VOUCH_PRINT(facts.snapshots[node].holder, "%s", holder);
}

/* This node, n2, has no snapshot of the fencing history yet (P6-A1). */
static void a_failover_uses_the_snapshots_of_the_standbys(void **state)
{
	const uint64_t epoch = evidence.fencing.snapshot_epoch;
	struct vouch_node_set ready;

	(void)state;
	evidence.fencing.snapshot = VOUCH_ABSENT;
	evidence.fencing.snapshot_epoch = 0;
	/* The primary's attribute is lost with it. */
	snapshot_publish(N1, epoch, "n1");
	snapshot_publish(N3, epoch, "n2");
	assert_string_equal(summary_text(), "followed");
	assert_true(mentions("may be vetoed until n2 and n3 have recorded"));
	assert_true(mentions("over two minutes, run vouch doctor on n2"));
	vouch__facts_successors(&facts, &ready);
	assert_int_equal(ready.count, 0);
	snapshot_publish(N3, epoch, "n1");
	assert_string_equal(summary_text(), "well");
	assert_true(mentions("and n3 can take over"));
	assert_true(mentions("may be vetoed until n2 has recorded"));
	/* A veto for another reason stays a veto. */
	evidence.after.fencing_enabled = VOUCH_NO;
	assert_string_equal(summary_text(), "no-successor");
	assert_false(mentions("fencing history"));
}

static void nobody_waits_for_what_pacemaker_must_not_do(void **state)
{
	(void)state;
	resource.is_pending = 1;
	for (int i = N1; i <= N3; i++)
		obstacle_set(&resource.nodes[i].obstacle,
			     VOUCH_OBSTACLE_PROMOTION_BAN, "ban", "");
	assert_string_equal(summary_text(), "barred");
	assert_non_null(strstr(summary.command.text, "'ban'"));
	obstacle_set(&resource.obstacle, VOUCH_OBSTACLE_UNMANAGED, "", "");
	assert_string_equal(summary_text(), "maintenance-without-primary");
	assert_string_equal(summary.command.text,
			    "crm_attribute --type rsc_defaults --name "
			    "is-managed --delete");
	resource.obstacle.kind = VOUCH_OBSTACLE_STOPPED;
	assert_string_equal(summary_text(), "stopped");
}

static void nobody_was_ever_promoted(void **state)
{
	(void)state;
	evidence.grant_count = 0;
	evidence.own.adopted = VOUCH_NO;
	assert_string_equal(summary_text(), "not-adopted");
	assert_string_equal(summary.command.text, "vouch adopt");
}

static void a_crashed_standby_is_not_taken_for_unadopted(void **state)
{
	(void)state;
	evidence.manager = VOUCH_MANAGER_NONE;
	evidence.grant_count = 0;
	evidence.own.adopted = VOUCH_NO;
	facts.awaits_start = 1;
	(void)strcpy(facts.fix[facts.here], "vouch start");
	assert_string_equal(summary_text(), "down-here");
	assert_string_equal(summary.command.text, "vouch start");
	assert_false(mentions("adopt"));
}

static void what_an_administrator_stopped_is_started_by_him(void **state)
{
	(void)state;
	(void)snprintf(resource.role, VOUCH_NAME_SIZE, "stopped");
	(void)snprintf(resource.role_at, VOUCH_NAME_SIZE, "pgsql-clone");
	assert_string_equal(summary_text(), "stopped");
	assert_string_equal(summary.command.text,
			    "crm_resource --resource pgsql-clone --meta "
			    "--delete-parameter target-role");
	(void)snprintf(facts.unfinished, VOUCH_NAME_SIZE, "vouch accept-loss");
	assert_string_equal(summary_text(), "beginning-anew");
	assert_string_equal(summary.command.text, "vouch accept-loss");
	(void)snprintf(resource.role, VOUCH_NAME_SIZE, "unpromoted");
	assert_string_equal(summary_text(), "kept-standby");
	resource.role[0] = '\0';
	resource.maintenance = VOUCH_YES;
	assert_string_equal(summary_text(), "maintenance-without-primary");
	resource.all_stopped = VOUCH_YES;
	assert_string_equal(summary_text(), "all-stopped");
}

static void a_failover_needs_patience_only(void **state)
{
	(void)state;
	facts.gone_s = 4;
	assert_string_equal(summary_text(), "lost");
	evidence.nodes[N2].probe.promoting = VOUCH_YES;
	assert_string_equal(summary_text(), "failover");
	assert_string_equal(summary.sentences[0].text,
			    "No primary for at least 4 s: n1 was fenced, and "
			    "n2 is being promoted.");
	evidence.fencing.count = 0;
	assert_string_equal(summary_text(), "failover");
	assert_false(mentions("was fenced"));
	evidence.seal.condition = VOUCH_PRESENT;
	evidence.seal.unbroken = VOUCH_YES;
	evidence.seal.node = N1;
	evidence.seal.epoch = evidence.nodes[N2].probe.epoch - 1;
	assert_string_equal(summary_text(), "failover");
	evidence.seal.epoch++;
	assert_string_equal(summary_text(), "switchover");
	evidence.nodes[N2].probe.promoting = VOUCH_NO;
	evidence.nodes[N1].probe = evidence.nodes[N2].probe;
	evidence.nodes[N1].probe.promoting = VOUCH_YES;
	assert_string_equal(summary_text(), "returning");
	assert_string_equal(summary.command.text, "");
}

static void status_names_what_pacemaker_waits_for(void **state)
{
	(void)state;
	facts.gone_s = 4;
	evidence.nodes[N1].unclean = VOUCH_YES;
	evidence.fencing.entries[0].state = VOUCH_FENCING_PENDING;
	assert_string_equal(summary_text(), "fencing");
	assert_false(mentions("No action is needed"));
	assert_string_equal(summary.command.text,
			    "vouch assert-down n1 --fenced --reason=TEXT");
	/* Pacemaker retries, and the dead device is starting. */
	evidence.fencing.entries[1] = evidence.fencing.entries[0];
	evidence.fencing.entries[1].state = VOUCH_FENCING_FAILED;
	evidence.fencing.count = 2;
	VOUCH_COPY(resource.nodes[N2].busy_action, "start");
	VOUCH_COPY(resource.nodes[N2].busy_resource, "power");
	assert_string_equal(summary_text(), "refused");
	assert_string_equal(summary.command.text,
			    "vouch assert-down n1 --fenced --reason=TEXT");
	/* The operator has confirmed the fencing. */
	evidence.nodes[N1].unclean = VOUCH_NO;
	assert_string_equal(summary_text(), "fencing");
	assert_true(mentions("pending fencing of n1"));
	assert_string_equal(summary.command.text, "");
	evidence.fencing.count = 0;
	assert_string_equal(summary_text(), "at-work");
	assert_true(mentions("waiting for the start of power on n2"));
}

static void a_lost_primary_is_being_switched_off(void **state)
{
	(void)state;
	evidence.nodes[N1].unclean = VOUCH_YES;
	(void)snprintf(resource.nodes[N1].fence_device, VOUCH_NAME_SIZE,
		       "power");
	assert_string_equal(summary_text(), "fencing");
	evidence.nodes[N1].unclean = VOUCH_NO;
	evidence.fencing.entries[0].state = VOUCH_FENCING_PENDING;
	assert_string_equal(summary_text(), "fencing");
	evidence.fencing.count = 0;
	resource.is_pending = 1;
	resource.done_s = facts.now_s - 100;
	assert_string_equal(summary_text(), "at-work");
	assert_true(mentions("No action is needed"));
	resource.done_s = facts.now_s - 200;
	assert_string_equal(summary_text(), "at-work");
	assert_false(mentions("No action is needed"));
	/* n1 is back, and its server does not start. */
	resource.done_s = facts.now_s - 10;
	evidence.nodes[N1].online = VOUCH_YES;
	evidence.fencing.entries[0].state = VOUCH_FENCING_SUCCEEDED;
	evidence.fencing.entries[0].completed_s = facts.now_s - 30;
	evidence.fencing.entries[1] = evidence.fencing.entries[0];
	evidence.fencing.entries[1].completed_s = facts.now_s - 3600;
	evidence.fencing.count = 2;
	assert_string_equal(summary_text(), "at-work");
	assert_true(mentions("No action is needed"));
	evidence.fencing.entries[1].completed_s = facts.now_s - 200;
	assert_string_equal(summary_text(), "at-work");
	assert_true(mentions("n1 has been fenced repeatedly"));
	assert_false(mentions("No action is needed"));
}

/* Only a record in an older CIB names n3, so nothing is collected about it. */
static void a_removed_member_is_not_called_unclean(void **state)
{
	(void)state;
	evidence.nodes[N3] = (struct vouch_node){ .name = "n3" };
	facts.is_no_member[N3] = 1;
	assert_string_equal(summary_text(), "refused");
	assert_true(mentions("n3 is no longer a member"));
	assert_false(mentions("unclean"));
}

static void a_promotion_that_nobody_asks_for_is_asked_for(void **state)
{
	(void)state;
	assert_string_equal(summary_text(), "not-asked");
	assert_string_equal(summary.command.text,
			    "crm_resource --refresh --resource pgsql");
	VOUCH_COPY(resource.nodes[1].action, "promote");
	assert_string_equal(summary_text(), "not-asked");
	assert_string_equal(summary.command.text,
			    "crm_resource --cleanup --resource pgsql");
	resource.nodes[1].action[0] = '\0';
	resource.done_s = facts.now_s - 30;
	assert_string_equal(summary_text(), "next");
	/* Another node's clock is an hour ahead. */
	resource.done_s = facts.now_s + 3600;
	evidence.fencing.entries[0].completed_s = resource.done_s;
	assert_string_equal(summary_text(), "not-asked");
}

static void a_refusal_is_reported_with_its_reason(void **state)
{
	(void)state;
	evidence.fencing.count = 0;
	assert_string_equal(summary_text(), "refused");
	assert_non_null(strstr(summary.sentences[1].text, "n1"));
	assert_true(summary.count > 2);
}

static void an_interrupted_new_history_is_resumed(void **state)
{
	(void)state;
	evidence.fencing.count = 0;
	facts.is_unfinished[N3] = 1;
	(void)snprintf(facts.fix[N3], VOUCH_TEXT_SIZE, "vouch bootstrap");
	assert_string_equal(summary_text(), "beginning-anew");
	assert_string_equal(
		summary.command.text,
		"crm_resource --resource pgsql --meta --set-parameter "
		"target-role --parameter-value Stopped && vouch bootstrap");
	assert_string_equal(summary.command.node, "n3");
	evidence.nodes[N3].online = VOUCH_NO;
	assert_string_not_equal(summary_text(), "beginning-anew");
}

/* The nodes notice the loss of the primary at different times. */
static void every_node_reports_a_veto_at_once(void **state)
{
	static const uint64_t gone_s[] = { 0, 4, 19, 21 };

	(void)state;
	evidence.fencing.count = 0;
	(void)strcpy(resource.nodes[N3].action, "promote");
	for (size_t i = 0; i < sizeof(gone_s) / sizeof(gone_s[0]); i++) {
		facts.gone_s = gone_s[i];
		assert_string_equal(summary_text(), "refused");
		assert_memory_equal(printed(), "No primary. ", 12);
	}
	/* Pacemaker has restarted the vetoed standby. */
	resource.nodes[N3].when_s = facts.now_s - 8;
	resource.done_s = facts.now_s - 2;
	assert_string_equal(summary_text(), "refused");
	evidence.nodes[N1].online = VOUCH_YES;
	assert_string_equal(summary_text(), "at-work");
}

static void no_server_answers(void **state)
{
	uint32_t i;

	(void)state;
	for (i = 0; i < evidence.node_count; i++)
		memset(&evidence.nodes[i].probe, 0,
		       sizeof(evidence.nodes[i].probe));
	assert_string_equal(summary_text(), "silent");
	assert_true(summary.count > 1);
	assert_null(strstr(summary.sentences[0].text, "Corosync"));
	resource.nodes[N3].only_votes = 1;
	assert_string_equal(summary_text(), "silent");
	assert_string_equal(summary.command.text, "systemctl start pacemaker");
	assert_string_equal(summary.command.node, "n3");
	resource.condition = VOUCH_ABSENT;
	assert_string_equal(summary_text(), "silent");
	assert_non_null(
		strstr(summary.sentences[0].text, "the CIB has no resource"));
}

/* --- all golden cases
 * ------------------------------------------------------------- */

static void words_check(const char *name, const char *text)
{
	int words = 1;

	for (; *text != '\0'; text++) {
		if (*text != ' ')
			continue;
		words = text[-1] == '.' ? 1 : words + 1;
		if (words > WORDS_MAX)
			fail_msg("%s: a long sentence: %s", name, text);
	}
}

static void case_check(const char *name)
{
	int managed;
	uint32_t i;

	facts_load(name);
	vouch__decide(&evidence, &verdict);
	if (verdict.findings[0].outcome != VOUCH_HOLDS)
		return;
	(void)summary_text();
	if (summary.situation[0] == '\0' || summary.count == 0)
		fail_msg("%s: nothing is said", name);
	for (i = 0; i < summary.count; i++)
		words_check(name, summary.sentences[i].text);
	managed = evidence.manager == VOUCH_MANAGER_PACEMAKER;
	if (managed && evidence.after.quorate != VOUCH_YES &&
	    (strstr(summary.command.text, "stonith_admin") ||
	     strstr(summary.command.text, "assert-down")))
		fail_msg("%s: dangerous without quorum: %s", name,
			 summary.command.text);
	if (!managed && strstr(summary.command.text, "crm_"))
		fail_msg("%s: there is no Pacemaker: %s", name,
			 summary.command.text);
}

static void every_golden_case_has_an_answer(void **state)
{
	static char *names[CASES_MAX];
	uint32_t count = case_names(names), i;

	(void)state;
	for (i = 0; i < count; i++) {
		case_check(names[i]);
		free(names[i]);
	}
	assert_true(count > 100);
}

/* The two orders of `vouch status` are unambiguous, and no row is unreachable.
 */
static void every_row_is_complete(void **state)
{
	(void)state;
	for (size_t i = 0; i < finding_row_count; i++) {
		const struct finding_row *row = &finding_rows[i];
		const int is_worded = row->place == IN_FIRST_LINE ||
				      row->place == IN_TROUBLES;

		assert_true(row->check || row->place || row->role ||
			    row->metric);
		assert_int_equal(!row->check, !row->invariant);
		assert_int_equal(!row->metric, !row->help);
		assert_int_equal(!row->place, !row->from);
		assert_int_equal(is_worded, row->order > 0 && row->situation &&
						    row->says[0]);
		if (row->is_grouped)
			assert_true(i > 0 && row->check && row[-1].check);
		for (size_t j = 0; is_worded && j < i; j++)
			assert_false(finding_rows[j].place == row->place &&
				     finding_rows[j].order == row->order);
	}
}

static int doctor_objects(const char *check)
{
	static struct doctor_findings findings;

	vouch__doctor_examine(&snapshot, &findings);
	for (uint32_t i = 0; i < findings.count; i++) {
		if (strcmp(findings.list[i].id, check) == 0 &&
		    findings.list[i].outcome != DOCTOR_WELL)
			return 1;
	}
	return 0;
}

/* Returns false if there is no fault of that number. */
static int fault_apply(int fault)
{
	struct vouch_node_state *primary = &resource.nodes[N1];

	switch (fault) {
	case 0:
		evidence.after.quorate = VOUCH_NO;
		evidence.nodes[N3].online = VOUCH_NO;
		return 1;
	case 1:
		evidence.after.fencing_enabled = VOUCH_NO;
		resource.maintenance = VOUCH_YES;
		primary->unfenced.kind = VOUCH_OBSTACLE_DEVICE_STOPPED;
		return 1;
	case 2:
		resource.nodes[N2].standby = resource.nodes[N3].standby =
			VOUCH_YES;
		resource.nodes[N3].standby_ends = 1;
		resource.obstacle.kind = VOUCH_OBSTACLE_UNMANAGED;
		return 1;
	case 3:
		resource.condition = VOUCH_ABSENT;
		facts.parted[N2] = facts.parted[N3] = 1;
		evidence.nodes[N3].probe.condition = VOUCH_ABSENT;
		return 1;
	case 4:
		primary->obstacle.kind = VOUCH_OBSTACLE_NODE_MAINTENANCE;
		facts.heard[N3] = VOUCH_NO;
		facts.waits = 1;
		return 1;
	case 5:
		facts.here = N1;
		facts.block = VOUCH_BLOCK_WAL;
		for (uint32_t i = 0; i < evidence.grant_count; i++)
			evidence.grants[i].contract.k = 0;
		return 1;
	case 6:
		evidence.grant_count = 0;
		evidence.own.adopted = VOUCH_NO;
		return 1;
	case 7:
		recorded.epoch = 1;
		recorded.outcome = VOUCH_GRANT_DONE;
		VOUCH_COPY(recorded.request_id, "lowered-1");
		return 1;
	case 8:
	case 9:
	case 10:
		wraparound.primary = &config.members[N1];
		wraparound
			.oldest[fault == 8 ? VOUCH_PG_MULTIXACTS
					   : VOUCH_PG_XIDS]
			.age = fault == 10 ? 2100000000 : INT32_MAX;
		return 1;
	case 12:
		recorded.epoch = recorded.amendment.number = 1;
		recorded.outcome = VOUCH_GRANT_DONE;
		return 1;
	case 13:
		VOUCH_COPY(facts.locker, "process 7 (COMMIT)");
		return 1;
	case 11:
		module = VOUCH_MODULE_DEGRADED;
		return 1;
	case 14:
		VOUCH_COPY(facts.reports[N3].missing.place, "/srv/fast");
		return 1;
	default:
		return 0;
	}
}

/* For each row that both commands read, the doctor passes a healthy cluster,
 * and objects whenever the status reports the row. */
static void the_doctor_objects_to_what_the_status_reports(void **state)
{
	struct vouch_node_set about;

	for (size_t i = 0; i < finding_row_count; i++) {
		const struct finding_row *row = &finding_rows[i];
		int shown = 0;

		if (!row->check || !row->situation)
			continue;
		(void)with_primary(state);
		assert_string_equal(summary_text(), "well");
		assert_false(finding_is_shown(row, &snapshot, &about));
		assert_false(doctor_objects(row->check));
		for (int fault = 0;
		     with_primary(state) == 0 && fault_apply(fault); fault++) {
			(void)summary_text();
			if (!finding_is_shown(row, &snapshot, &about))
				continue;
			shown++;
			assert_true(doctor_objects(row->check));
		}
		if (shown == 0)
			fail_msg("no fault shows %s", row->situation);
	}
}

static int report_has(int is_metrics, const char *text)
{
	char *all = NULL;
	size_t size;
	FILE *out = open_memstream(&all, &size);
	int has;

	assert_non_null(out);
	if (is_metrics)
		vouch__metrics_write(&snapshot, out);
	else
		vouch__status_write(&snapshot, 0, 0, out);
	(void)fclose(out);
	has = strstr(all, text) != NULL;
	free(all);
	return has;
}

static void every_reader_sees_a_crash_loop(void **state)
{
	(void)state;
	for (int loops = 0; loops <= 1; loops++) {
		(void)summary_text();
		snapshot.crashes[N2].in_a_row = VOUCH_CRASH_LOOP_COUNT - !loops;
		snapshot.crashes[N2].last_s = (uint64_t)time(NULL);
		findings_remark(&snapshot, &snapshot.summary);
		assert_int_equal(report_has(0, "n2 is in a crash loop"), loops);
		assert_int_equal(doctor_objects("crash-loop"), loops);
		assert_int_equal(
			report_has(1, "crash_loop{cluster=\"pgsql\"} 1"),
			loops);
	}
}

static void every_reader_sees_an_archive_gap(void **state)
{
	(void)state;
	for (int files = 0; files <= 1; files++) {
		(void)summary_text();
		snapshot.archive_gap.files = (uint64_t)files;
		findings_remark(&snapshot, &snapshot.summary);
		assert_int_equal(report_has(0, "archive has a gap"), files);
		assert_int_equal(doctor_objects("archive-gap"), files);
		assert_int_equal(
			report_has(1, "archive_gap{cluster=\"pgsql\"} 1"),
			files);
	}
}

static void status_reports_a_failed_hook(void **state)
{
	struct vouch_hook_result *result =
		&snapshot.hooks.of[VOUCH_AFTER_PROMOTE];

	(void)state;
	for (uint32_t fails = 0; fails <= 1; fails++) {
		(void)summary_text();
		result->count = fails;
		(void)strcpy(result->failed[0], "pgbouncer");
		findings_remark(&snapshot, &snapshot.summary);
		assert_int_equal(report_has(0, "pgbouncer after-promote"),
				 fails);
		assert_false(doctor_objects("hooks")); /* it only warns */
	}
}

static void every_reader_sees_a_divergence(void **state)
{
	const struct vouch_health_query query = { "", VOUCH_LAG_ANY };
	struct vouch_health health = { .is_healthy = 1 };

	(void)state;
	facts.parted[N2] = 1;
	evidence.nodes[N2].probe.condition = VOUCH_ABSENT;
	(void)summary_text();
	snapshot.local.state = VOUCH_RUN_CLOSED;
	(void)strcpy(snapshot.server, "has diverged");
	health_judge(&snapshot, &query, &health);
	assert_true(mentions("n2 has diverged"));
	assert_true(doctor_objects("diverged"));
	assert_false(health.is_healthy);
	assert_string_equal(health.role, "refuses reads");
	assert_string_equal(health.reason, "has diverged");
}

/* The table of the nodes must not contradict the first line. */
static void no_node_could_take_over_without_a_resource(void **state)
{
	(void)state;
	(void)summary_text();
	assert_true(report_has(0, "yes\n"));
	resource.condition = VOUCH_ABSENT;
	assert_string_equal(summary_text(), "no-successor");
	assert_false(report_has(0, "yes\n"));
}

int main(void)
{
#define WITH(test) cmocka_unit_test_setup(test, with_primary)
#define WITHOUT(test) cmocka_unit_test_setup(test, without_primary)
	const struct CMUnitTest tests[] = {
		WITH(all_is_well),
		WITH(streaming_is_claimed_only_if_known),
		WITH(the_first_line_names_what_prevents_a_failover),
		WITH(a_diverged_standby_is_rejoined),
		WITHOUT(every_node_reports_a_veto_at_once),
		WITH(a_standby_that_is_banned_is_not_ready),
		WITH(nobody_follows_a_primary_that_pacemaker_leaves),
		WITH(nobody_is_ready_where_no_fencing_would_count),
		WITH(a_failover_uses_the_snapshots_of_the_standbys),
		WITHOUT(nobody_waits_for_what_pacemaker_must_not_do),
		WITH(nobody_follows_without_a_resource),
		WITH(nodes_are_still_to_join),
		WITH(an_exposed_cluster_is_reported),
		WITH(a_long_replay_is_foretold),
		WITH(commits_hang_for_the_disk),
		WITH(only_a_standstill_is_a_block),
		WITH(commits_hang_without_a_standby),
		WITH(nobody_follows_in_maintenance_mode),
		WITH(two_that_write_come_before_everything),
		WITH(who_was_not_promoted_is_no_primary),
		WITH(a_server_that_waits_for_its_disk_starts_by_itself),
		WITH(a_server_that_starts_needs_nothing),
		WITHOUT(servers_that_are_all_kept_down_name_their_cause),
		WITHOUT(an_interrupted_new_history_is_resumed),
		WITHOUT(all_that_replay_are_waited_for),
		WITH(a_rejected_role_is_repaired_by_one_command),
		WITHOUT(a_primary_that_lets_vouch_in_no_more_is_not_lost),
		WITHOUT(a_primary_that_cannot_be_reached_is_not_lost),
		WITHOUT(who_is_cut_off_fences_nobody),
		WITHOUT(a_silent_cluster_manager_is_started),
		WITHOUT(nobody_was_ever_promoted),
		WITHOUT(a_crashed_standby_is_not_taken_for_unadopted),
		WITHOUT(what_an_administrator_stopped_is_started_by_him),
		WITHOUT(a_failover_needs_patience_only),
		WITHOUT(status_names_what_pacemaker_waits_for),
		WITHOUT(a_lost_primary_is_being_switched_off),
		WITHOUT(a_promotion_that_nobody_asks_for_is_asked_for),
		WITHOUT(a_refusal_is_reported_with_its_reason),
		WITHOUT(no_server_answers),
		WITHOUT(a_removed_member_is_not_called_unclean),
		cmocka_unit_test(every_golden_case_has_an_answer),
		cmocka_unit_test(every_row_is_complete),
		cmocka_unit_test(the_doctor_objects_to_what_the_status_reports),
		WITH(every_reader_sees_a_crash_loop),
		WITH(status_reports_a_failed_hook),
		WITH(every_reader_sees_an_archive_gap),
		WITH(every_reader_sees_a_divergence),
		WITH(no_node_could_take_over_without_a_resource),
	};

	return cmocka_run_group_tests_name("test_situation", tests, NULL, NULL);
}
