/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What a fencing was is settled when it happens (P6-A1): deleting the property that
 * lets a watchdog's timer stand for a machine makes no machine of a timer, and no new
 * entry of an old one. And what the standbys remember of the history is recent. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>
#include <json-c/json.h>

#include "standby/standby.h"
#include "authority/promotion.h"
#include "kernel/parts.h"
#include "records/authority/cluster_records.h"
#include "records/authority/fencing_snapshot.h"
#include "records/peers/peer_snapshots.h"
#include "tests/crash/disk.h"
#include "tests/crash/operations.h"
#include "tests/crash/trial_check.h"

static struct trial trial;
static struct vouch_context context;
static struct vouch_cluster_ops ops;
static struct vouch_fencing_list fencer; /* what it tells now */
static struct vouch_evidence evidence;

/* --- a cluster whose property and history can be set ------------------------- */

static int fencer_fails;

static enum vouch_error_code fencing_observe(struct vouch_cluster *cluster,
					     struct vouch_deadline deadline,
					     struct vouch_fencing_list *list,
					     struct vouch_error *error)
{
	(void)cluster;
	(void)deadline;
	*list = fencer;
	return fencer_fails ? vouch__error_set(error, VOUCH_E_CLUSTER, "no answer") :
			      VOUCH_OK;
}

static void property_is(enum vouch_answer watchdog)
{
	fencer.watchdog = watchdog;
}

static void history_is(enum vouch_fencing_state state, const char *id)
{
	memset(&fencer.entries[0], 0, sizeof(fencer.entries[0]));
	fencer.count = 1;
	fencer.entries[0].action = VOUCH_FENCE_OFF;
	fencer.entries[0].state = state;
	fencer.entries[0].executor = VOUCH_EXECUTOR_NODE;
	fencer.entries[0].completed_s = 1700000000;
	(void)snprintf(fencer.entries[0].origin, VOUCH_NAME_SIZE, "n2");
	(void)snprintf(fencer.targets[0], VOUCH_NAME_SIZE, "n1");
	(void)snprintf(fencer.ids[0].text, VOUCH_TEXT_SIZE, "%s", id);
	property_is(fencer.watchdog);
}

static void n1_is_fenced(void)
{
	world_now.n1_writable = 0;
	history_is(VOUCH_FENCING_SUCCEEDED, "n1 off succeeded node #1");
}

/* n1 held epoch 1 and was seen to write, without a fencing of it and with the
 * property off. */
static int begin(void **state)
{
	struct vouch_error error = { 0 };

	(void)state;
	memset(&trial, 0, sizeof(trial));
	memset(&fencer, 0, sizeof(fencer));
	fencer.condition = VOUCH_PRESENT;
	fencer.watchdog = VOUCH_NO;
	if (!trial_prepare(&trial, operation_named("promotion, permitted")))
		return -1;
	world_context(&context, &trial.config);
	ops = *context.cluster_ops;
	ops.fencing_observe = fencing_observe;
	context.cluster_ops = &ops;
	return vouch__journal_open(&trial.config, 1, &context.journal, &error);
}

static int end(void **state)
{
	(void)state;
	vouch__journal_close(context.journal);
	return 0;
}

static void renewed(void)
{
	struct vouch_error error = { 0 };

	world_changes = 0;
	if (vouch__follow_fencing(&context, vouch__deadline_in(60000), &error) !=
	    VOUCH_OK)
		fail_msg("%s", error.text);
}

static void seen_to_write(void)
{
	world_now.n1_writable = 1;
	renewed();
	world_now.n1_writable = 0;
}

static void snapshot_is(uint64_t epoch, enum vouch_answer watchdog)
{
	struct vouch_snapshot snapshot;
	struct vouch_error error = { 0 };

	assert_int_equal(vouch__records_snapshot(context.journal, &snapshot,
						 &error),
			 VOUCH_OK);
	assert_int_equal(snapshot.epoch, epoch);
	assert_int_equal(snapshot.watchdog, watchdog);
	vouch__snapshot_release(&snapshot);
}

static int is_old(const char *id)
{
	static struct vouch_fencing_list history;
	struct vouch_snapshot snapshot;
	struct vouch_error error = { 0 };
	int old;

	assert_int_equal(vouch__records_snapshot(context.journal, &snapshot,
						 &error),
			 VOUCH_OK);
	(void)snprintf(history.ids[0].text, VOUCH_TEXT_SIZE, "%s", id);
	old = vouch__snapshot_has(&snapshot, &history, 0);
	vouch__snapshot_release(&snapshot);
	return old;
}

static int record_count(void *count, uint64_t sequence, struct json_object *record)
{
	(void)sequence;
	(void)record;
	(*(unsigned int *)count)++;
	return 0;
}

static unsigned int snapshots(void)
{
	struct vouch_error error = { 0 };
	unsigned int count = 0;

	assert_int_equal(vouch__journal_visit(context.journal,
					      VOUCH_RECORD_SNAPSHOT,
					      record_count, &count, &error),
			 VOUCH_OK);
	return count;
}

static const struct vouch_fencing *collected(void)
{
	const struct vouch_request request = { .origin = VOUCH_ORIGIN_PACEMAKER };
	struct vouch_error error = { 0 };

	assert_int_equal(vouch__collect(&context, &request, NULL, 0,
					vouch__deadline_in(60000), &evidence,
					&error),
			 VOUCH_OK);
	assert_int_equal(evidence.fencing.count, 1);
	return &evidence.fencing.entries[0];
}

/* What the kernel makes of it. */
static enum vouch_executor concluded(void)
{
	return vouch__fencing_executor(&evidence, collected());
}

static enum vouch_decision promoted(void)
{
	static const struct vouch_attempt attempt = {
		.origin = VOUCH_ORIGIN_PACEMAKER,
		.reason = "test",
		.authorized = VOUCH_NO,
	};
	struct vouch_attempt_result result = { 0 };
	struct vouch_error error = { 0 };
	enum vouch_decision decision = vouch__promote(
		&context, &attempt, vouch__deadline_in(60000), &result, &error);

	vouch__attempt_release(&result);
	world_changes = 0;
	return decision;
}

/* --- the tests --------------------------------------------------------------- */

static void a_machine_is_one_with_the_property_off_all_along(void **state)
{
	(void)state;
	seen_to_write();
	n1_is_fenced();
	assert_int_equal(concluded(), VOUCH_EXECUTOR_MACHINE);
	assert_int_equal(collected()->in_snapshot, VOUCH_NO);
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* The timer ran out, n1 lives and writes, n2 is vetoed, the property
 * is deleted, n2 is asked again. */
static void what_was_a_timer_stays_one_without_the_property(void **state)
{
	(void)state;
	property_is(VOUCH_YES);
	seen_to_write();
	n1_is_fenced();
	assert_int_equal(promoted(), VOUCH_VETOED);
	property_is(VOUCH_NO);
	assert_int_equal(concluded(), VOUCH_EXECUTOR_WATCHDOG);
	assert_int_equal(promoted(), VOUCH_VETOED);
	renewed(); /* n1 is not seen: nothing is better known */
	assert_int_equal(promoted(), VOUCH_VETOED);
	/* Whoever takes the timer's word may. */
	trial.config.watchdog_accepted = VOUCH_YES;
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* The property came after the last snapshot: the first answer is remembered. */
static void a_veto_is_remembered(void **state)
{
	(void)state;
	seen_to_write();
	property_is(VOUCH_YES);
	n1_is_fenced();
	assert_int_equal(promoted(), VOUCH_VETOED);
	property_is(VOUCH_NO);
	snapshot_is(1, VOUCH_YES);
	assert_int_equal(promoted(), VOUCH_VETOED);
}

/* So it is by those who were not asked: in the notification, and by a monitor. */
static void whoever_was_not_asked_remembers_too(void **state)
{
	(void)state;
	seen_to_write();
	snapshot_is(1, VOUCH_NO);
	property_is(VOUCH_YES);
	n1_is_fenced();
	vouch__follow_watchdog(&context, vouch__deadline_in(1000));
	snapshot_is(1, VOUCH_YES);
	property_is(VOUCH_NO);
	vouch__follow_watchdog(&context, vouch__deadline_in(1000));
	assert_int_equal(promoted(), VOUCH_VETOED);
	seen_to_write();
	snapshot_is(1, VOUCH_NO);
	property_is(VOUCH_YES);
	renewed();
	property_is(VOUCH_NO);
	renewed();
	snapshot_is(1, VOUCH_YES);
}

/* --- devices that vouch does not know ----------------------------------------- */

static void device_is(enum vouch_fence_doubt_kind kind, const char *agent)
{
	memset(&fencer.devices, 0, sizeof(fencer.devices));
	fencer.devices.doubt_count = agent != NULL;
	fencer.devices.doubts[0].kind = kind;
	(void)snprintf(fencer.devices.doubts[0].device, VOUCH_NAME_SIZE, "f1");
	(void)snprintf(fencer.devices.doubts[0].agent, VOUCH_NAME_SIZE, "%s",
		       agent ? agent : "");
}

static void says_of_agents(const char *names)
{
	(void)snprintf(trial.config.power_fencing,
		       sizeof(trial.config.power_fencing), "%s", names);
}

/* The veto tells the operator to name the agent: then the same fencing is proof. */
static void an_agents_name_settles_a_fencing_that_was(void **state)
{
	(void)state;
	device_is(VOUCH_FENCE_DOUBT_AGENT, "fence_new");
	seen_to_write();
	snapshot_is(1, VOUCH_NO);
	n1_is_fenced();
	assert_int_equal(concluded(), VOUCH_EXECUTOR_UNKNOWN);
	assert_int_equal(promoted(), VOUCH_VETOED);
	/* A timer's word is another one, and so is another agent's. */
	trial.config.watchdog_accepted = VOUCH_YES;
	says_of_agents("fence_other");
	assert_int_equal(promoted(), VOUCH_VETOED);
	says_of_agents("fence_other fence_new");
	assert_int_equal(concluded(), VOUCH_EXECUTOR_MACHINE);
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* Nor does it help to put another device in its place afterwards. */
static void a_device_that_is_gone_fenced_all_the_same(void **state)
{
	(void)state;
	device_is(VOUCH_FENCE_DOUBT_AGENT, "fence_new");
	seen_to_write();
	n1_is_fenced();
	device_is(VOUCH_FENCE_DOUBT_AGENT, NULL);
	assert_int_equal(concluded(), VOUCH_EXECUTOR_UNKNOWN);
	assert_int_equal(promoted(), VOUCH_VETOED);
	/* Once the holder is seen without it, fencing is proof again. */
	fencer.count = 0;
	seen_to_write();
	n1_is_fenced();
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* The device came after the last snapshot, and went after the veto. */
static void a_device_that_was_asked_about_is_remembered(void **state)
{
	unsigned int before;

	(void)state;
	seen_to_write();
	device_is(VOUCH_FENCE_DOUBT_AGENT, "fence_new");
	n1_is_fenced();
	assert_int_equal(promoted(), VOUCH_VETOED);
	before = snapshots();
	vouch__follow_watchdog(&context, vouch__deadline_in(1000));
	assert_int_equal(snapshots(), before);
	device_is(VOUCH_FENCE_DOUBT_AGENT, NULL);
	assert_int_equal(promoted(), VOUCH_VETOED);
	says_of_agents("fence_new");
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* The same of one that is known to leave the machine running: no word settles it. */
static void a_device_without_power_is_remembered(void **state)
{
	(void)state;
	seen_to_write();
	device_is(VOUCH_FENCE_DOUBT_RUNNING, "fence_scsi");
	property_is(VOUCH_UNKNOWN);
	n1_is_fenced();
	assert_int_equal(promoted(), VOUCH_VETOED);
	device_is(VOUCH_FENCE_DOUBT_AGENT, NULL);
	property_is(VOUCH_NO);
	snapshot_is(1, VOUCH_UNKNOWN);
	says_of_agents("fence_scsi");
	trial.config.watchdog_accepted = VOUCH_YES;
	assert_int_equal(promoted(), VOUCH_VETOED);
}

/* Nobody answered: that says nothing of the devices, and is not kept. */
static void what_nobody_could_ask_is_not_remembered(void **state)
{
	(void)state;
	seen_to_write();
	property_is(VOUCH_UNKNOWN);
	n1_is_fenced();
	assert_int_equal(promoted(), VOUCH_VETOED);
	property_is(VOUCH_NO);
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

static void an_old_entry_stays_old_whatever_the_property(void **state)
{
	static const enum vouch_answer answers[] = { VOUCH_YES, VOUCH_NO,
						     VOUCH_UNKNOWN };
	size_t i, j;

	(void)state;
	for (i = 0; i < 3; i++) {
		n1_is_fenced();
		property_is(answers[i]);
		seen_to_write();
		snapshot_is(1, answers[i]);
		for (j = 0; j < 3; j++) {
			property_is(answers[j]);
			assert_int_equal(collected()->in_snapshot, VOUCH_YES);
			assert_int_equal(promoted(), VOUCH_VETOED);
		}
	}
}

static void unknown_stays_unknown(void **state)
{
	(void)state;
	property_is(VOUCH_UNKNOWN);
	seen_to_write();
	n1_is_fenced();
	assert_int_equal(concluded(), VOUCH_EXECUTOR_UNKNOWN);
	property_is(VOUCH_NO);
	assert_int_equal(concluded(), VOUCH_EXECUTOR_UNKNOWN);
	trial.config.watchdog_accepted = VOUCH_YES;
	assert_int_equal(promoted(), VOUCH_VETOED);
	property_is(VOUCH_NO);
	fencer.count = 0;
	seen_to_write();
	n1_is_fenced();
	property_is(VOUCH_UNKNOWN);
	assert_int_equal(concluded(), VOUCH_EXECUTOR_UNKNOWN);
	assert_int_equal(promoted(), VOUCH_VETOED);
}

/* What a person confirmed is a fact of the entry. */
static void a_human_stays_one(void **state)
{
	(void)state;
	property_is(VOUCH_YES);
	seen_to_write();
	n1_is_fenced();
	property_is(VOUCH_NO);
	fencer.entries[0].executor = VOUCH_EXECUTOR_HUMAN;
	assert_int_equal(concluded(), VOUCH_EXECUTOR_HUMAN);
}

/* While it is under way nobody knows yet what it will have been. */
static void a_timer_that_runs_is_one_without_the_property(void **state)
{
	(void)state;
	property_is(VOUCH_YES);
	history_is(VOUCH_FENCING_PENDING, "n1 off pending nobody #1");
	seen_to_write();
	property_is(VOUCH_NO);
	seen_to_write();
	snapshot_is(1, VOUCH_YES);
	n1_is_fenced();
	assert_int_equal(concluded(), VOUCH_EXECUTOR_WATCHDOG);
	assert_int_equal(promoted(), VOUCH_VETOED);
	/* That of another node says nothing of the holder's. */
	history_is(VOUCH_FENCING_PENDING, "n3 off pending nobody #1");
	(void)snprintf(fencer.targets[0], VOUCH_NAME_SIZE, "n3");
	seen_to_write();
	snapshot_is(1, VOUCH_NO);
	/* And with the property off all along a device is at work. */
	history_is(VOUCH_FENCING_PENDING, "n1 off pending nobody #1");
	seen_to_write();
	snapshot_is(1, VOUCH_NO);
	n1_is_fenced();
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* --- a history that somebody cleaned, or that was trimmed --------------------- */

static void told_by(const char *life)
{
	(void)snprintf(fencer.fencer, VOUCH_NAME_SIZE, "%s", life);
}

/* The count of the first one since is that of an old one. */
static void n1_is_fenced_at(uint64_t completed_s)
{
	n1_is_fenced();
	fencer.entries[0].completed_s = completed_s;
}

static void after_a_cleanup_a_fencing_is_new(void **state)
{
	(void)state;
	told_by("a life");
	n1_is_fenced_at(1700000000);
	seen_to_write();
	assert_int_equal(collected()->in_snapshot, VOUCH_YES);
	assert_int_equal(promoted(), VOUCH_VETOED);
	/* The clock may have been set back. */
	n1_is_fenced_at(1600000000);
	assert_int_equal(collected()->in_snapshot, VOUCH_NO);
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* The next one has its entries from its peers, whose clocks are others. */
static void a_fencer_that_began_anew_tells_old_entries(void **state)
{
	static const char *const lives[] = { "another life", "" };
	size_t i;

	(void)state;
	for (i = 0; i < 2; i++) {
		told_by("a life");
		n1_is_fenced_at(1700000000);
		seen_to_write();
		told_by(lives[i]);
		n1_is_fenced_at(1700000001);
		assert_int_equal(collected()->in_snapshot, VOUCH_YES);
		/* It has yet to hear of them. */
		fencer.count = 0;
		seen_to_write();
		n1_is_fenced_at(1700000001);
		assert_int_equal(collected()->in_snapshot, VOUCH_YES);
		assert_int_equal(promoted(), VOUCH_VETOED);
	}
}

static void what_a_cleanup_took_away_does_not_come_back(void **state)
{
	(void)state;
	told_by("a life");
	n1_is_fenced_at(1700000000);
	seen_to_write();
	fencer.count = 0;
	seen_to_write();
	told_by("another life");
	n1_is_fenced_at(1700000001);
	assert_int_equal(collected()->in_snapshot, VOUCH_NO);
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* Its ids are others, so that all that it has would look new. */
static void a_snapshot_of_the_former_format_is_none(void **state)
{
	struct json_object *former = json_tokener_parse(
		"{\"epoch\":1,\"holder\":\"n1\","
		"\"ids\":[\"n1 off succeeded machine #1\"]}");
	struct vouch_error error = { 0 };

	(void)state;
	assert_int_equal(vouch__journal_append(context.journal,
					       VOUCH_RECORD_SNAPSHOT, former,
					       NULL, &error),
			 VOUCH_OK);
	json_object_put(former);
	snapshot_is(0, VOUCH_UNKNOWN);
	n1_is_fenced();
	assert_int_equal(collected()->in_snapshot, VOUCH_UNKNOWN);
	assert_int_equal(evidence.fencing.snapshot, VOUCH_ABSENT);
	assert_int_equal(promoted(), VOUCH_VETOED);
	/* It is taken anew, and then has that fencing. */
	seen_to_write();
	snapshot_is(1, VOUCH_NO);
	assert_int_equal(collected()->in_snapshot, VOUCH_YES);
	assert_int_equal(promoted(), VOUCH_VETOED);
	history_is(VOUCH_FENCING_SUCCEEDED, "n1 off succeeded node #2");
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

/* A holder that did not answer once, at the notification, is asked again. */
static void a_holder_that_was_missed_is_seen_later(void **state)
{
	(void)state;
	world_now.grants[0].epoch = 2; /* of which no probe tells yet */
	seen_to_write();
	snapshot_is(1, VOUCH_NO);
	world_now.grants[0].epoch = 1;
	history_is(VOUCH_FENCING_FAILED, "n1 off failed node #1");
	renewed();
	assert_false(is_old("n1 off failed node #1"));
	seen_to_write();
	assert_true(is_old("n1 off failed node #1"));
}

/* It hears of them from its peers a moment later, and they are no newer for it. */
static void what_a_restarted_fencer_forgot_stays_old(void **state)
{
	(void)state;
	n1_is_fenced();
	seen_to_write();
	fencer.count = 0;
	seen_to_write();
	n1_is_fenced();
	assert_int_equal(collected()->in_snapshot, VOUCH_YES);
	assert_int_equal(promoted(), VOUCH_VETOED);
	/* A history that was cleaned up begins anew. */
	fencer.count = 0;
	seen_to_write();
	seen_to_write();
	n1_is_fenced();
	assert_int_equal(promoted(), VOUCH_PERMITTED);
}

static void without_news_nothing_is_written(void **state)
{
	unsigned int before;

	(void)state;
	n1_is_fenced();
	seen_to_write();
	before = snapshots();
	seen_to_write();
	seen_to_write();
	assert_int_equal(snapshots(), before);
	property_is(VOUCH_YES);
	renewed();
	renewed();
	vouch__follow_watchdog(&context, vouch__deadline_in(1000));
	assert_int_equal(snapshots(), before + 1);
	seen_to_write();
	assert_int_equal(snapshots(), before + 1);
	property_is(VOUCH_NO);
	seen_to_write();
	assert_int_equal(snapshots(), before + 2);
}

/* A history that is not whole is none to compare with later. */
static void a_malformed_history_is_not_recorded(void **state)
{
	unsigned int before = snapshots();

	(void)state;
	n1_is_fenced();
	fencer.condition = VOUCH_MALFORMED;
	seen_to_write();
	assert_int_equal(snapshots(), before);
}

/* A fencing of n1 succeeded by its word and n1 lives. n2's promotion came to nothing, so
 * n1 still holds epoch 1, and that it is seen to write makes the entry an old one. */
static void a_void_grant_does_not_end_the_renewals(void **state)
{
	static const char id[] = "n1 off succeeded node #1";
	struct vouch_cluster_grant *grant;

	(void)state;
	seen_to_write();
	grant = &world_now.grants[world_now.grant_count++];
	*grant = grant[-1];
	grant->epoch++;
	grant->outcome = VOUCH_GRANT_VOID;
	(void)snprintf(grant->holder, VOUCH_NAME_SIZE, "n2");
	history_is(VOUCH_FENCING_SUCCEEDED, id);
	seen_to_write();
	snapshot_is(1, VOUCH_NO);
	assert_true(is_old(id));
	assert_int_equal(promoted(), VOUCH_VETOED);
}

/* --- a holder that was lost before anybody saw it hold its epoch --------------- */

static struct vouch_engine engine;
static uint64_t run_now; /* of n1's server; 0: it does not answer */

static enum vouch_error_code run_observe(const struct vouch_config *config,
					 const struct vouch_member *member,
					 struct vouch_deadline deadline,
					 struct vouch_run *run,
					 struct vouch_error *error)
{
	(void)config;
	(void)deadline;
	run->began = strcmp(member->name, "n1") == 0 ? run_now : 5;
	return run->began ? VOUCH_OK :
			    vouch__error_set(error, VOUCH_E_TIMEOUT, "no answer");
}

/* n1 is about to be granted epoch 1: nothing is on record of it. */
static void nothing_is_known(void)
{
	struct json_object *former =
		json_tokener_parse("{\"epoch\":1,\"holder\":\"n1\",\"ids\":[]}");
	struct vouch_error error = { 0 };

	assert_int_equal(vouch__journal_append(context.journal,
					       VOUCH_RECORD_SNAPSHOT, former,
					       NULL, &error),
			 VOUCH_OK);
	json_object_put(former);
	engine = *context.engine;
	engine.run_observe = run_observe;
	context.engine = &engine;
	told_by("a life");
	run_now = 7;
	world_now.grants[0].run = 0;
}

static void notified(void)
{
	vouch__holder_settle(&context, vouch__deadline_in(1000));
	vouch__follow_watchdog(&context, vouch__deadline_in(1000));
	vouch__candidate_foresee(&context,
				 vouch__config_member(&trial.config, "n1"),
				 vouch__deadline_in(1000));
	world_changes = 0;
}

/* By its server that began at `run`; then it is lost, fenced, and n2 is asked. */
static enum vouch_decision granted_and_lost(uint64_t run)
{
	world_now.grants[0].run = run;
	n1_is_fenced();
	notified();
	return promoted();
}

static void a_fencing_counts_though_nobody_saw_the_holder(void **state)
{
	(void)state;
	nothing_is_known();
	notified();
	assert_int_equal(granted_and_lost(7), VOUCH_PERMITTED);
	snapshot_is(1, VOUCH_NO);
}

static void without_a_note_it_does_not(void **state)
{
	(void)state;
	nothing_is_known();
	assert_int_equal(granted_and_lost(7), VOUCH_VETOED);
}

/* It may have been fenced between the note and the grant, and be back since. */
static void another_run_was_not_foreseen(void **state)
{
	(void)state;
	nothing_is_known();
	notified();
	assert_int_equal(granted_and_lost(8), VOUCH_VETOED);
	assert_int_equal(granted_and_lost(0), VOUCH_VETOED);
}

static void a_fencing_from_before_the_grant_is_an_old_one(void **state)
{
	(void)state;
	nothing_is_known();
	n1_is_fenced();
	notified();
	assert_int_equal(granted_and_lost(7), VOUCH_VETOED);
	assert_int_equal(collected()->in_snapshot, VOUCH_YES);
}

/* What cannot be told for sure is not noted, and ends what was. */
static void in_doubt_nothing_is_foreseen(void **state)
{
	int i;

	(void)state;
	for (i = 0; i < 6; i++) {
		nothing_is_known();
		fencer.count = 0;
		notified();
		if (i == 0)
			history_is(VOUCH_FENCING_PENDING, "n1 off pending nobody #1");
		if (i == 1)
			told_by(""); /* it has yet to hear of old entries */
		if (i == 2)
			run_now = 0;
		if (i == 3)
			fencer.condition = VOUCH_MALFORMED;
		fencer_fails = i == 5;
		notified();
		fencer_fails = 0;
		fencer.condition = VOUCH_PRESENT;
		told_by("a life");
		if (i == 4) { /* a timer could stand for a machine meanwhile */
			property_is(VOUCH_YES);
			vouch__follow_watchdog(&context, vouch__deadline_in(1000));
			property_is(VOUCH_NO);
		}
		run_now = 0;
		if (granted_and_lost(7) != VOUCH_VETOED)
			fail_msg("permitted in case %d", i);
	}
}

static enum vouch_answer old_if_requested_by(const char *client)
{
	n1_is_fenced();
	VOUCH_PRINT(fencer.ids[0].client, "%s", client);
	return collected()->in_snapshot;
}

static void only_another_requester_makes_an_old_number_new(void **state)
{
	(void)state;
	/* This is also the snapshot of an earlier release. */
	(void)old_if_requested_by("");
	seen_to_write();
	assert_int_equal(old_if_requested_by("admin.1"), VOUCH_YES);
	seen_to_write();
	assert_int_equal(old_if_requested_by("admin.1"), VOUCH_YES);
	assert_int_equal(old_if_requested_by(""), VOUCH_YES);
	assert_int_equal(old_if_requested_by("admin.2"), VOUCH_NO);
	/* A restarted fencer may receive the first entry later. */
	seen_to_write();
	assert_int_equal(old_if_requested_by("admin.1"), VOUCH_YES);
}

static void a_published_snapshot_has_the_old_fencings(void **state)
{
	struct json_object *attribute = json_object_new_object();
	struct vouch_snapshot published;
	const char *text;

	(void)state;
	(void)old_if_requested_by("admin.1");
	seen_to_write();
	vouch__peer_snapshot_put(context.journal, attribute);
	text = json_object_to_json_string(attribute);
	vouch__peer_snapshot_read(text, &published);
	assert_true(vouch__snapshot_has(&published, &fencer, 0));
	assert_false(vouch__peer_snapshot_is_outdated(context.journal, text));
	(void)old_if_requested_by("admin.2");
	assert_false(vouch__snapshot_has(&published, &fencer, 0));
	seen_to_write();
	assert_true(vouch__peer_snapshot_is_outdated(context.journal, text));
	vouch__snapshot_release(&published);
	json_object_put(attribute);
	vouch__peer_snapshot_read("{\"nodes\":{}}", &published);
	assert_int_equal(published.epoch, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_machine_is_one_with_the_property_off_all_along),
		TEST(what_was_a_timer_stays_one_without_the_property),
		TEST(a_veto_is_remembered),
		TEST(whoever_was_not_asked_remembers_too),
		TEST(an_agents_name_settles_a_fencing_that_was),
		TEST(a_device_that_is_gone_fenced_all_the_same),
		TEST(a_device_that_was_asked_about_is_remembered),
		TEST(a_device_without_power_is_remembered),
		TEST(what_nobody_could_ask_is_not_remembered),
		TEST(an_old_entry_stays_old_whatever_the_property),
		TEST(unknown_stays_unknown),
		TEST(a_human_stays_one),
		TEST(a_timer_that_runs_is_one_without_the_property),
		TEST(after_a_cleanup_a_fencing_is_new),
		TEST(a_fencer_that_began_anew_tells_old_entries),
		TEST(what_a_cleanup_took_away_does_not_come_back),
		TEST(a_snapshot_of_the_former_format_is_none),
		TEST(a_holder_that_was_missed_is_seen_later),
		TEST(what_a_restarted_fencer_forgot_stays_old),
		TEST(without_news_nothing_is_written),
		TEST(a_malformed_history_is_not_recorded),
		TEST(a_void_grant_does_not_end_the_renewals),
		TEST(a_fencing_counts_though_nobody_saw_the_holder),
		TEST(without_a_note_it_does_not),
		TEST(another_run_was_not_foreseen),
		TEST(a_fencing_from_before_the_grant_is_an_old_one),
		TEST(in_doubt_nothing_is_foreseen),
		TEST(only_another_requester_makes_an_old_number_new),
		TEST(a_published_snapshot_has_the_old_fencings),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
