/* SPDX-License-Identifier: GPL-2.0-or-later */
/* A member that the cluster has lost is asked aside, so that a failover does
 * not wait for the dead. If it responds, it is running, and its response is
 * kept (P6-A1). */
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "storage/journal.h"
#include "tests/crash/disk.h"
#include "tests/crash/operations.h"
#include "tests/crash/trial_check.h"

static struct trial trial;
static struct vouch_context context;
static struct vouch_evidence evidence;
static struct vouch_engine engine;
static const struct vouch_engine *real;
static atomic_int asked,
	answers; /* n1: how often it was asked, and answers at first */

static enum vouch_error_code probe(const struct vouch_config *config,
				   const struct vouch_member *member,
				   struct vouch_deadline deadline,
				   struct vouch_probe *probe,
				   struct vouch_error *error)
{
	if (strcmp(member->name, "n1") != 0)
		return real->probe(config, member, deadline, probe, error);
	if (atomic_fetch_add(&asked, 1) >= atomic_load(&answers))
		return vouch__error_set(error, VOUCH_E_TIMEOUT, "it is silent");
	memset(probe, 0, sizeof(*probe));
	probe->condition = VOUCH_PRESENT;
	probe->in_recovery = VOUCH_NO;
	probe->epoch = 1;
	return VOUCH_OK;
}

static void collect_while_it_answers(int times)
{
	static const struct vouch_deadline deadline;
	struct vouch_request request = { .id = "r1",
					 .origin = VOUCH_ORIGIN_OPERATOR };
	struct vouch_error error = { 0 };

	memset(&trial, 0, sizeof(trial));
	assert_true(
		trial_prepare(&trial, operation_named("promotion, permitted")));
	world_context(&context, &trial.config);
	real = context.engine;
	engine = *real;
	engine.probe = probe;
	context.engine = &engine;
	atomic_store(&asked, 0);
	atomic_store(&answers, times);
	assert_int_equal(
		vouch__journal_open(&trial.config, 1, &context.journal, &error),
		VOUCH_OK);
	assert_int_equal(vouch__collect(&context, &request, NULL, 0, deadline,
					&evidence, &error),
			 VOUCH_OK);
	vouch__journal_close(context.journal);
	assert_string_equal(evidence.nodes[0].name, "n1");
	assert_int_equal(evidence.nodes[0].online, VOUCH_NO);
}

static void a_silent_one_is_asked_once(void **state)
{
	(void)state;
	collect_while_it_answers(0);
	assert_int_equal(asked, 1);
	assert_int_equal(evidence.nodes[0].probe.condition, VOUCH_ABSENT);
}

static void contradiction_expect(void)
{
	const struct vouch_probe *heard = &evidence.nodes[0].probe;

	assert_int_equal(heard->condition, VOUCH_PRESENT);
	assert_int_equal(heard->in_recovery, VOUCH_NO);
	assert_true(heard->order > evidence.before.order);
	assert_true(heard->order < evidence.after.order);
}

static void a_running_member_is_queried_like_the_others(void **state)
{
	(void)state;
	collect_while_it_answers(100);
	assert_true(asked > 1);
	contradiction_expect();
}

static void what_it_said_once_is_kept(void **state)
{
	(void)state;
	collect_while_it_answers(1);
	assert_true(asked > 1);
	contradiction_expect();
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_silent_one_is_asked_once),
		cmocka_unit_test(a_running_member_is_queried_like_the_others),
		cmocka_unit_test(what_it_said_once_is_kept),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
