/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The reports claim only the guarantee that the server module gives, and name
 * the remedy for each finding (P6-S1, P6-O2). n1 is the primary. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "diagnosis/reports.h"
#include "engines/postgresql/health/health.h"
#include "summary/decision.h"

#define ACTIVE "The server module is active on the primary."

enum { N1, N2, N3, NODES };

static struct vouch_config config;
static struct look cluster;

static void modules_set(enum vouch_module_status status)
{
	for (int i = 0; i < NODES; i++)
		cluster.modules[i].status = status;
}

static int healthy(void **state)
{
	(void)state;
	memset(&cluster, 0, sizeof(cluster));
	config = (struct vouch_config){ .name = "pgsql",
					.manager = "pacemaker",
					.member_count = NODES };
	for (int i = 0; i < NODES; i++) {
		VOUCH_PRINT(config.members[i].name, "n%d", i + 1);
		VOUCH_PRINT(cluster.evidence.nodes[i].name, "n%d", i + 1);
		cluster.probes[i] = (struct vouch_probe){
			.condition = VOUCH_PRESENT,
			.in_recovery = i == N1 ? VOUCH_NO : VOUCH_YES,
			.incarnation = "i",
		};
		cluster.scene.heard[i] = VOUCH_YES;
	}
	cluster.config = &config;
	cluster.k = 1;
	cluster.evidence.node_count = NODES;
	cluster.scene.evidence = &cluster.evidence;
	cluster.scene.resource = &cluster.resource;
	cluster.resource.condition = cluster.setup.condition = VOUCH_PRESENT;
	cluster.resource.loads_module = 1;
	VOUCH_COPY(cluster.setup.agent, POSTGRESQL_AGENT);
	modules_set(VOUCH_MODULE_ACTIVE);
	return 0;
}

/* Searches the remarks, the module's paragraph and its JSON. */
static int status_has(const char *text)
{
	struct json_object *json = status_module_json(&cluster);
	struct vouch_summary summary = { .count = 0 };
	char all[8192];
	FILE *out = fmemopen(all, sizeof(all), "w");

	assert_non_null(out);
	findings_remark(&cluster, &summary);
	vouch__summary_write(&summary, 0, out);
	status_module_write(json, out);
	(void)fputs(json_object_to_json_string_ext(json, 0), out);
	(void)fclose(out);
	json_object_put(json);
	return strstr(all, text) != NULL;
}

/* Returns the outcome of the check whose fix has that text, or -1. */
static int doctor_outcome(const char *advice)
{
	static struct doctor_findings findings;

	vouch__doctor_examine(&cluster, &findings);
	VOUCH_EACH (line, findings.list, findings.count)
		if (strstr(line->mend, advice))
			return (int)line->outcome;
	return -1;
}

static void the_guarantee_needs_the_module_and_a_standby(void **state)
{
	(void)state;
	assert_true(status_has(ACTIVE));
	assert_false(status_has("Also"));
	for (int status = 0; status < VOUCH_MODULE_ACTIVE; status++) {
		cluster.modules[N1].status = (enum vouch_module_status)status;
		assert_false(status_has(ACTIVE));
		assert_false(status_has("waiting_commits"));
	}
	modules_set(VOUCH_MODULE_ACTIVE);
	assert_true(status_has("\"keeps_seen_commits\":true"));
	cluster.k = 0;
	assert_true(status_has("\"keeps_seen_commits\":false"));
}

static void the_doctor_recommends_the_module_and_passes(void **state)
{
	(void)state;
	assert_int_equal(doctor_outcome("server_module"), -1);
	modules_set(VOUCH_MODULE_OFF);
	cluster.resource.loads_module = 0;
	assert_int_equal(doctor_outcome("server_module --parameter-value on"),
			 DOCTOR_WELL);
	assert_false(status_has("module"));
	VOUCH_COPY(config.manager, "none");
	assert_int_equal(doctor_outcome("set server_module=on"), DOCTOR_WELL);
}

static void a_changed_parameter_needs_a_restart(void **state)
{
	(void)state;
	cluster.modules[N3].status = VOUCH_MODULE_OFF;
	assert_true(status_has("n3 needs a restart to apply server_module=on"));
	assert_int_equal(doctor_outcome("vouch restart n3"), DOCTOR_WELL);
	cluster.resource.loads_module = 0;
	assert_true(
		status_has("n2 needs a restart to apply server_module=off"));
	cluster.resource.condition = VOUCH_ABSENT;
	assert_false(status_has("restart"));
}

static void a_degraded_standby_is_repaired_first(void **state)
{
	(void)state;
	cluster.modules[N1].status = VOUCH_MODULE_DEGRADED;
	cluster.modules[N3].status = VOUCH_MODULE_DEGRADED;
	VOUCH_COPY(cluster.modules[N3].problem, "no file");
	assert_true(status_has("\"degraded\",\"reason\":\"no file\""));
	assert_int_equal(doctor_outcome("Install a build of vouch"),
			 DOCTOR_BAD);
	module_advise(&cluster, "", &cluster.summary);
	assert_string_equal(cluster.summary.sentences[0].text,
			    "Cause on n3: no file.");
	assert_string_equal(cluster.summary.command.text, "vouch restart n3");
}

static void waiting_commits_name_their_standbys(void **state)
{
	(void)state;
	assert_false(status_has("waiting for"));
	cluster.modules[N1].waiting_commits = 7;
	assert_true(status_has("7 commits are waiting for n2 or n3."));
	cluster.k = 2;
	assert_true(status_has("waiting for n2 and n3."));
	cluster.scene.heard[N3] = VOUCH_NO;
	assert_true(status_has("7,\"waiting_for\":[\"n3\"]"));
	cluster.k = 1;
	cluster.contract.in_force_known = 1;
	cluster.contract.in_force.member_count = 1;
	VOUCH_COPY(cluster.contract.in_force.members[0], "n3");
	assert_true(status_has("waiting for n3."));
}

static void held_reads_are_reported(void **state)
{
	(void)state;
	cluster.modules[N2].holds_reads = 1;
	assert_true(status_has("clients cannot read on n2"));
	assert_false(status_has("enough standbys"));
	cluster.modules[N1].holds_reads = 1;
	assert_true(status_has("enough standbys"));
}

static void a_load_balancer_avoids_held_reads(void **state)
{
	const struct vouch_health_query query = { "", VOUCH_LAG_ANY };
	struct vouch_health health = { .is_healthy = 0 };

	(void)state;
	cluster.local.state = VOUCH_RUN_STANDBY;
	cluster.local.receiving = VOUCH_YES;
	for (int holds = 0; holds <= 1; holds++) {
		cluster.local.module.holds_reads = holds;
		health_judge(&cluster, &query, &health);
		assert_int_equal(health.is_healthy, !holds);
	}
}

static void asynchronous_commits_are_reported_until_they_wait(void **state)
{
	(void)state;
	cluster.modules[N1].asynchronous_commits = 12;
	assert_true(status_has("12 commits since"));
	assert_int_equal(doctor_outcome("--parameter-value wait"), DOCTOR_WELL);
	config.forces_synchronous_commit = 1;
	assert_true(status_has("restart to apply asynchronous_writers=wait"));
	for (int i = 0; i < NODES; i++)
		cluster.modules[i].forces_synchronous_commit = 1;
	assert_false(status_has("Also"));
}

static void an_unprotected_consumer_is_reported(void **state)
{
	static const char advice[] = "logical_consumers --parameter-value wait";
	struct vouch_server *primary = &cluster.servers[N1];

	(void)state;
	primary->condition = VOUCH_PRESENT;
	assert_int_equal(doctor_outcome(advice), -1);
	VOUCH_COPY(primary->failover_slots, "cdc");
	assert_int_equal(doctor_outcome(advice), DOCTOR_WELL);
	primary->failover_slots[0] = '\0';
	VOUCH_COPY(primary->logical_slots, "plain");
	assert_int_equal(doctor_outcome(advice), DOCTOR_WELL);

	/* After an upgrade, the default needs only a restart. */
	config.holds_consumers = 1;
	assert_int_equal(doctor_outcome(advice), -1);
	assert_true(status_has("restart to apply logical_consumers=wait"));
}

static void a_stalled_consumer_is_reported(void **state)
{
	struct vouch_server *primary = &cluster.servers[N1];

	(void)state;
	primary->condition = VOUCH_PRESENT;
	VOUCH_COPY(primary->failover_slots, "cdc");
	assert_int_equal(doctor_outcome("synchronized_standby_slots"), -1);
	VOUCH_COPY(primary->stalling_slots, "vouch_n2");
	assert_int_equal(doctor_outcome("synchronized_standby_slots"),
			 DOCTOR_WELL);

	primary->stalling_slots[0] = '\0';
	config.holds_consumers = cluster.modules[N1].holds_consumers = 1;
	cluster.evidence.nodes[N1].probe = cluster.probes[N1];
	cluster.evidence.grant_count = 1;
	cluster.evidence.grants[0] = (struct vouch_grant){ .epoch = 1,
							   .holder = N1,
							   .contract.k = 1 };
	cluster.scene.heard[N2] = VOUCH_NO;
	assert_int_equal(doctor_outcome("Start a standby. For"), -1);
	cluster.scene.heard[N3] = VOUCH_NO;
	assert_int_equal(doctor_outcome("Start a standby. For"), DOCTOR_WELL);
}

int main(void)
{
#define TEST(test) cmocka_unit_test_setup(test, healthy)
	const struct CMUnitTest tests[] = {
		TEST(the_guarantee_needs_the_module_and_a_standby),
		TEST(the_doctor_recommends_the_module_and_passes),
		TEST(a_changed_parameter_needs_a_restart),
		TEST(a_degraded_standby_is_repaired_first),
		TEST(waiting_commits_name_their_standbys),
		TEST(held_reads_are_reported),
		TEST(a_load_balancer_avoids_held_reads),
		TEST(asynchronous_commits_are_reported_until_they_wait),
		TEST(an_unprotected_consumer_is_reported),
		TEST(a_stalled_consumer_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
