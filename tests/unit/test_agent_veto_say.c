/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the cluster shows of a refused promotion: why, and what to do; and what
 * the log has. With a cluster, tests/cluster/test_fence_devices.py looks at
 * what is said of its fence devices. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "resource/agent.h"
#include "authority/promotion.h"
#include "tests/unit/case_files.h"

static char told[1024], logged[2048];

__typeof__(agent_reason) __wrap_agent_reason;
void __wrap_agent_reason(const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	(void)vsnprintf(told, sizeof(told), format, arguments);
	va_end(arguments);
}

__typeof__(agent_reason_show) __wrap_agent_reason_show;
void __wrap_agent_reason_show(const char *shown, const char *text)
{
	(void)snprintf(told, sizeof(told), "%s", shown);
	(void)snprintf(logged, sizeof(logged), "%s", text);
}

__typeof__(agent_log) __wrap_agent_log;
void __wrap_agent_log(const char *text)
{
	fail_msg("%s", text);
}

static void say(struct vouch_proof *proof)
{
	struct vouch_attempt_result result = { .proof = proof };
	struct vouch_context context = { 0 };
	static struct agent agent;

	told[0] = '\0';
	logged[0] = '\0';
	agent_veto_say(&context, &agent, &result);
}

static void refused(const char *name, const char *reason, const char *rule)
{
	size_t length;
	char *evidence = case_text(name, &length), *verdict = NULL;
	struct vouch_proof *proof;
	struct vouch_error error;

	assert_int_equal(
		vouch__proof_make(evidence, length, &proof, &verdict, &error),
		VOUCH_VETOED);
	say(proof);
	assert_string_equal(told, reason);
	/* The log has that, and the rule with its invariant. */
	assert_memory_equal(logged, reason, strlen(reason));
	assert_non_null(strstr(logged, rule));
	vouch_text_free(verdict);
	free(proof);
	free(evidence);
}

static void the_cause_and_what_to_do_are_shown(void **state)
{
	(void)state;
	refused("asynchronous",
		"not promoted: only n1 is known to have every commit. Start "
		"n1. More: vouch explain",
		"rule 540 coverage (P6-S1)");
	refused("authorization-missing",
		"not promoted: no operator has authorized it. Run: vouch "
		"authorize n2 --reason=TEXT",
		"rule 120 form.authorized (P6-A3)");
	/* Nobody can be asked here for its fence devices. */
	refused("device-that-nobody-knows",
		"not promoted: n1 may still be writing. Bring n1 back. More: "
		"vouch explain",
		"rule 360 exclusion (P6-A1)");
}

static void what_cannot_be_read_is_no_permit(void **state)
{
	(void)state;
	say(NULL);
	assert_non_null(strstr(told, "no verdict was recorded"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_cause_and_what_to_do_are_shown),
		cmocka_unit_test(what_cannot_be_read_is_no_permit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
