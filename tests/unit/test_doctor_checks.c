/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What the doctor says of facts: nothing that is not known is well, and whatever
 * is not well comes with something to type. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <cmocka.h>

#include "diagnosis/reports.h"
#include "engines/postgresql/checks/backup_tools.h"
#include "engines/engine.h"
#include "summary/phrases.h"

static struct vouch_config config;
static struct look facts;
static struct doctor_findings findings;

static int facts_empty(void **state)
{
	(void)state;
	memset(&config, 0, sizeof(config));
	memset(&facts, 0, sizeof(facts));
	(void)snprintf(config.name, sizeof(config.name), "pgsql");
	(void)snprintf(config.node, sizeof(config.node), "n2");
	(void)snprintf(config.manager, sizeof(config.manager), "pacemaker");
	config.member_count = 2;
	(void)snprintf(config.members[0].name, VOUCH_NAME_SIZE, "n1");
	(void)snprintf(config.members[1].name, VOUCH_NAME_SIZE, "n2");
	facts.evidence.node_count = 2;
	(void)strcpy(facts.evidence.nodes[0].name, "n1");
	(void)strcpy(facts.evidence.nodes[1].name, "n2");
	facts.config = &config;
	facts.here = 1;
	facts.scene.evidence = &facts.evidence;
	facts.scene.resource = &facts.resource;
	return 0;
}

/* Two nodes that could not be better. */
static int facts_well(void **state)
{
	uint32_t i;

	(void)facts_empty(state);
	facts.view.quorate = facts.view.fencing_enabled = VOUCH_YES;
	facts.view.two_node = facts.view.wait_for_all = VOUCH_YES;
	facts.node_count = 2;
	for (i = 0; i < 2; i++) {
		memcpy(facts.nodes[i].name, config.members[i].name,
		       VOUCH_NAME_SIZE);
		facts.nodes[i].node_class = VOUCH_CLASS_MEMBER;
		facts.nodes[i].online = VOUCH_YES;
		facts.nodes[i].unclean = VOUCH_NO;
		facts.probes[i].condition = VOUCH_PRESENT;
		facts.probes[i].in_recovery = i ? VOUCH_YES : VOUCH_NO;
		(void)snprintf(facts.probes[i].incarnation, VOUCH_NAME_SIZE,
			       "i%u", i);
	}
	facts.recovery.condition = facts.setup.condition = VOUCH_PRESENT;
	(void)snprintf(facts.recovery.promote_on_fail, VOUCH_NAME_SIZE, "block");
	(void)snprintf(facts.setup.agent, VOUCH_TEXT_SIZE, "ocf:vouch:postgresql");
	(void)snprintf(facts.setup.promotable, VOUCH_NAME_SIZE, "true");
	(void)snprintf(facts.setup.notify, VOUCH_NAME_SIZE, "true");
	facts.setup.fence_devices = 2;
	facts.setup.alert = 1;
	facts.setup.watchdog = VOUCH_NO;
	facts.setup.startup_fencing = VOUCH_YES;
	facts.setup.fence_hosts_told = VOUCH_YES;
	facts.setup.fence_host_count = 2;
	(void)snprintf(facts.setup.fence_hosts[0], VOUCH_NAME_SIZE, "n2");
	(void)snprintf(facts.setup.fence_hosts[1], VOUCH_NAME_SIZE, "n1");
	for (i = 0; i < VOUCH_SETUP_ACTIONS; i++) {
		facts.setup.configured[i] = 1;
		facts.setup.timeout_ms[i] = 90000;
	}
	facts.managed = VOUCH_YES;
	facts.newest_epoch = facts.snapshot_epoch = 4;
	(void)snprintf(facts.holder, sizeof(facts.holder), "n1");
	facts.k = 1;
	return 0;
}

static uint32_t trouble(void)
{
	uint32_t count = 0, i;

	memset(facts.scene.parted, 0, sizeof(facts.scene.parted));
	look_at_divergence(&facts);
	vouch__doctor_examine(&facts, &findings);
	assert_in_range(findings.count, 1, DOCTOR_FINDINGS_MAX - 1);
	for (i = 0; i < findings.count; i++) {
		const struct doctor_finding *it = &findings.list[i];

		assert_memory_equal(it->invariant, "P6-", 3);
		assert_true(it->text[0] != '\0');
		assert_int_equal(it->mend[0] == '\0',
				 it->outcome == DOCTOR_WELL && !it->is_warning);
		count += it->outcome != DOCTOR_WELL;
	}
	return count;
}

static int says(const char *id, enum doctor_outcome outcome)
{
	uint32_t i;

	for (i = 0; i < findings.count; i++) {
		if (strcmp(findings.list[i].id, id) == 0 &&
		    findings.list[i].outcome == outcome)
			return 1;
	}
	return 0;
}

static int tells(const char *id, const char *words)
{
	uint32_t i;

	for (i = 0; i < findings.count; i++) {
		if (strcmp(findings.list[i].id, id) == 0 &&
		    (strstr(findings.list[i].text, words) ||
		     strstr(findings.list[i].mend, words)))
			return 1;
	}
	return 0;
}

static void nothing_known_is_not_well(void **state)
{
	static const char *const never_well[] = {
		"quorum", "fencing-enabled", "fencing-devices", "two-node",
		"member-known", "resource", "server", "adopted", "contract"
	};
	size_t i;

	(void)state;
	assert_true(trouble() > 0);
	for (i = 0; i < sizeof(never_well) / sizeof(never_well[0]); i++)
		assert_false(says(never_well[i], DOCTOR_WELL));
}

static void all_well_is_well(void **state)
{
	(void)state;
	assert_int_equal(trouble(), 0);
	assert_true(tells("contract", "by 1 synchronous standby") &&
		    !tells("contract", "standbys"));
	assert_true(tells("fencing-devices", "2 fence devices are"));
}

static void a_silent_cluster_is_unknown(void **state)
{
	(void)state;
	(void)snprintf(facts.cluster_error, sizeof(facts.cluster_error), "no");
	assert_int_equal(trouble(), 1);
	assert_true(says("cluster", DOCTOR_UNKNOWN));
}

static void fencing_that_cannot_be_proven_is_named(void **state)
{
	(void)state;
	facts.setup.watchdog = VOUCH_YES;
	assert_int_equal(trouble(), 1);
	assert_true(says("watchdog", DOCTOR_BAD));
	/* P6-A1: nobody is to delete it to get past a veto. */
	assert_true(tells("watchdog", "does not make an earlier fencing a "
				      "proof"));
	config.watchdog_accepted = VOUCH_YES;
	assert_int_equal(trouble(), 0);
	assert_true(says("watchdog", DOCTOR_WELL));
	facts.setup.watchdog = VOUCH_UNKNOWN;
	assert_int_equal(trouble(), 1);
	(void)facts_well(state);
	facts.setup.startup_fencing = VOUCH_NO;
	assert_int_equal(trouble(), 1);
	assert_true(says("startup-fencing", DOCTOR_BAD));
	(void)facts_well(state);
	facts.setup.fence_host_count = 1;
	assert_int_equal(trouble(), 1);
	assert_true(says("fencing-member", DOCTOR_BAD));
	/* A device that names nobody may reach anybody. */
	facts.setup.fence_hosts_told = VOUCH_NO;
	assert_int_equal(trouble(), 0);
	(void)facts_well(state);
	facts.nodes[1].operations.condition = VOUCH_PRESENT;
	facts.nodes[1].operations.in_flight = VOUCH_UNKNOWN;
	assert_int_equal(trouble(), 1);
	assert_true(says("record-pending", DOCTOR_BAD));
}

/* P6-A1: who is cut off is in no place to take another node down. */
static void a_node_without_quorum_advises_no_fencing(void **state)
{
	uint32_t i;

	(void)state;
	facts.view.quorate = VOUCH_NO;
	facts.nodes[0].online = VOUCH_NO;
	facts.nodes[0].unclean = VOUCH_YES;
	(void)trouble();
	assert_true(says("member-online", DOCTOR_BAD));
	assert_true(tells("member-online", "vouch status"));
	for (i = 0; i < findings.count; i++)
		assert_null(strstr(findings.list[i].mend, "stonith_admin"));
}

static void a_fencing_that_failed_is_told_until_one_succeeds(void **state)
{
	(void)state;
	facts.fencing.count = 1;
	(void)snprintf(facts.fencing.targets[0], VOUCH_NAME_SIZE, "n1");
	facts.fencing.entries[0].state = VOUCH_FENCING_FAILED;
	facts.fencing.entries[0].completed_s = 10;
	assert_int_equal(trouble(), 1);
	assert_true(says("fencing-failed", DOCTOR_BAD));
	facts.fencing.count = 2;
	(void)snprintf(facts.fencing.targets[1], VOUCH_NAME_SIZE, "n1");
	facts.fencing.entries[1].state = VOUCH_FENCING_SUCCEEDED;
	facts.fencing.entries[1].completed_s = 20;
	assert_int_equal(trouble(), 0);
}

static void standby_mode_is_told_with_its_end(void **state)
{
	(void)state;
	facts.resource.count = 1;
	(void)snprintf(facts.resource.nodes[0].name, VOUCH_NAME_SIZE, "n2");
	facts.resource.nodes[0].standby = VOUCH_YES;
	assert_int_equal(trouble(), 1);
	assert_true(tells("member-standby", "crm_standby --node n2 --delete"));
}

static void each_class_of_node_is_refused_by_its_name(void **state)
{
	static const struct {
		enum vouch_node_class node_class;
		const char *word;
	} classes[] = { { VOUCH_CLASS_REMOTE, "remote" },
			{ VOUCH_CLASS_GUEST, "guest" },
			{ VOUCH_CLASS_BUNDLE, "bundle" },
			{ VOUCH_CLASS_UNKNOWN, "unknown kind" } };
	size_t i;
	uint32_t j;

	(void)state;
	for (i = 0; i < sizeof(classes) / sizeof(classes[0]); i++) {
		facts.nodes[0].node_class = classes[i].node_class;
		assert_int_equal(trouble(), 1);
		assert_true(says("member-class", DOCTOR_BAD));
		for (j = 0; j < findings.count; j++) {
			if (strcmp(findings.list[j].id, "member-class") == 0)
				assert_non_null(strstr(findings.list[j].text,
						       classes[i].word));
		}
	}
}

static void what_an_administrator_forgot_is_named(void **state)
{
	struct vouch_node_state *node = &facts.resource.nodes[0];

	(void)state;
	facts.resource.count = 1;
	(void)snprintf(node->name, sizeof(node->name), "n1");
	node->unfenced.kind = VOUCH_OBSTACLE_DEVICE_STOPPED;
	assert_int_equal(trouble(), 1);
	assert_true(tells("fencing-member", "unable to fence n1"));
	node->obstacle.kind = VOUCH_OBSTACLE_NODE_MAINTENANCE;
	assert_int_equal(trouble(), 2);
	assert_true(tells("managed", "--node n1 --name maintenance"));
	node->obstacle.kind = VOUCH_OBSTACLE_BAN;
	facts.probes[0].condition = VOUCH_ABSENT;
	(void)trouble();
	assert_true(tells("server", "will not start PostgreSQL on n1"));
	assert_false(tells("server", "pg_hba.conf"));
	VOUCH_COPY(facts.scene.command[1], "vouch rejoin");
	(void)trouble();
	assert_true(tells("server", "cibadmin --delete"));
	VOUCH_COPY(facts.scene.command[0], "vouch rejoin");
	(void)trouble();
	assert_true(tells("server", "Wait for 'vouch rejoin' on n1"));
	assert_false(tells("server", "cibadmin"));
	(void)facts_well(state);
	facts.setup.promoted_monitor.state = VOUCH_MONITOR_DISABLED;
	assert_int_equal(trouble(), 1);
	assert_true(tells("monitor-runs", "enabled=\"true\""));
	(void)snprintf(facts.setup.unpromoted_monitor.on_fail, VOUCH_NAME_SIZE,
		       "ignore");
	assert_int_equal(trouble(), 2);
	assert_true(says("monitor-on-fail", DOCTOR_BAD));
}

static int warns(const char *id)
{
	VOUCH_EACH (it, findings.list, findings.count)
		if (strcmp(it->id, id) == 0 && it->is_warning)
			return 1;
	return 0;
}

static void boards_and_clocks_are_only_warnings(void **state)
{
	(void)facts_well(state);
	facts.clocks[2] = 1000;
	assert_int_equal(trouble(), 0);
	assert_false(warns("fence-fallback") || warns("hardware-clock"));
	facts.clocks[2] = 0;
	VOUCH_COPY(facts.setup.devices.unpowered, "n1");
	assert_int_equal(trouble(), 0);
	assert_true(warns("fence-fallback") && tells("fence-fallback", "n1"));
	assert_true(warns("hardware-clock") && tells("hardware-clock", "n2"));
	config.member_count = 3;
	(void)trouble();
	assert_false(warns("hardware-clock"));
}

static void an_accepted_watchdog_needs_no_device(void **state)
{
	(void)facts_well(state);
	facts.setup.watchdog = VOUCH_YES;
	facts.setup.fence_devices = facts.setup.fence_host_count = 1;
	assert_int_equal(trouble(), 2);
	config.watchdog_accepted = VOUCH_YES;
	assert_int_equal(trouble(), 0);
	facts.setup.fence_devices = facts.setup.fence_host_count = 0;
	assert_int_equal(trouble(), 0);
	facts.setup.watchdog = VOUCH_NO;
	assert_int_equal(trouble(), 1);
}

static void an_unwritten_cib_names_its_node(void **state)
{
	(void)facts_well(state);
	facts.has_unwritten_cib[0] = 1;
	assert_int_equal(trouble(), 1);
	assert_true(says("cib-written", DOCTOR_BAD));
	VOUCH_EACH (finding, findings.list, findings.count)
		if (finding->outcome == DOCTOR_BAD)
			assert_non_null(strstr(finding->mend, "on n1, run: "));
}

/* Earlier releases passed these clusters, and programs read the exit code. */
/* An exit reason has 127 bytes, so only the doctor can show this command. */
static void a_rejected_value_is_explained(void **state)
{
	(void)facts_well(state);
	facts.rejected = "";
	assert_int_equal(trouble(), 0);
	assert_false(warns("parameters"));
	facts.rejected = "parameter 'state_dir': ... run: cp -a /old/. /new";
	assert_int_equal(trouble(), 0);
	assert_true(warns("parameters"));
	assert_true(tells("parameters", "cp -a /old/. /new"));
}

static void a_warning_fails_no_check(void **state)
{
	(void)facts_well(state);
	facts.setup.action_limit = (struct vouch_action_limit){ 12, 12, 0 };
	assert_int_equal(trouble(), 0);
	assert_false(warns("node-action-limit"));
	facts.setup.action_limit.now = 4;
	facts.drift[0].unread.code = VOUCH_E_ENGINE;
	facts.drift[0].lacks_function = 1;
	facts.machine.is_in_scope = VOUCH_NO;
	VOUCH_COPY(facts.local.incarnation, "i1");
	VOUCH_COPY(facts.servers[0].slot_limit, "200GB");
	assert_int_equal(trouble(), 0);
	assert_true(warns("node-action-limit") && warns("settings-drift"));
	assert_true(warns("scope") && warns("slot-limit"));

	(void)facts_well(state);
	facts.servers[1].release = (struct vouch_pg_release){ 15, 7, 0 };
	assert_int_equal(trouble(), 0);
	assert_false(warns("minor-version"));
	facts.servers[1].release.uses = VOUCH_PG_USES_TWO_PHASE;
	assert_int_equal(trouble(), 0);
	assert_true(warns("minor-version"));
	facts.servers[1].release.minor = 8;
	assert_int_equal(trouble(), 0);
	assert_false(warns("minor-version"));

	facts.servers[1].backup_tools = VOUCH_PG_PGBACKREST;
	assert_int_equal(trouble(), 0);
	assert_false(warns("backup-tool"));
	facts.servers[1].backup_tools = VOUCH_PG_BARMAN;
	assert_int_equal(trouble(), 0);
	assert_true(warns("backup-tool"));

	assert_false(warns("rewind"));
	for (int i = 0; i < 3; i++) {
		facts.servers[i].condition = VOUCH_PRESENT;
		facts.servers[i].lacks_rewind = 1;
	}
	assert_int_equal(trouble(), 0);
	assert_true(warns("rewind"));

	assert_false(warns("encryption"));
	facts.servers[1].sends_clear_text = 1;
	assert_int_equal(trouble(), 0);
	assert_true(warns("encryption"));

	(void)facts_well(state);
	facts.drift[1].setting_count = 1;
	VOUCH_COPY(facts.drift[1].rule, "line 3");
	VOUCH_COPY(facts.drift[1].pending, "shared_buffers");
	assert_int_equal(trouble(), 0);
	assert_true(warns("settings-drift") && warns("hba-drift"));
	assert_true(warns("pending-restart"));
	facts.setup.alert = 0;
	assert_int_equal(trouble(), 1);
	assert_false(warns("alert"));
}

static void each_single_fault_is_named(void **state)
{
	(void)state;
	facts.view.two_node = VOUCH_YES;
	facts.view.wait_for_all = VOUCH_NO;
	assert_int_equal(trouble(), 1);
	assert_true(says("two-node", DOCTOR_BAD));
	(void)facts_well(state);
	facts.recovery.promote_on_fail[0] = '\0';
	assert_int_equal(trouble(), 1);
	assert_true(says("promote-on-fail", DOCTOR_BAD));
	(void)facts_well(state);
	facts.setup.alert = 0;
	assert_int_equal(trouble(), 1);
	assert_true(says("alert", DOCTOR_BAD));
	(void)facts_well(state);
	facts.setup.timeout_ms[VOUCH_SETUP_DEMOTE] = 20000;
	assert_int_equal(trouble(), 1);
	assert_true(says("op-demote", DOCTOR_BAD));
	(void)facts_well(state);
	facts.nodes[0].node_class = VOUCH_CLASS_REMOTE;
	assert_int_equal(trouble(), 1);
	assert_true(says("member-class", DOCTOR_BAD));
	(void)facts_well(state);
	facts.probes[0].incarnation[0] = '\0';
	assert_int_equal(trouble(), 1);
	assert_true(says("server", DOCTOR_BAD));
	(void)facts_well(state);
	facts.probes[1].condition = VOUCH_MALFORMED;
	assert_int_equal(trouble(), 1);
	assert_true(says("server", DOCTOR_BAD));
	(void)facts_well(state);
	facts.probes[0].history_count = VOUCH_TIMELINES_LISTED;
	facts.crashes[1].in_a_row = VOUCH_CRASH_LOOP_COUNT - 1;
	facts.crashes[1].last_s = (uint64_t)time(NULL);
	assert_int_equal(trouble(), 0);
	facts.crashes[1].in_a_row++;
	assert_int_equal(trouble(), 1);
	assert_true(says("crash-loop", DOCTOR_BAD));
	facts.crashes[1].last_s -= 2 * VOUCH_CRASH_LOOP_S;
	assert_int_equal(trouble(), 0);
	(void)facts_well(state);
	facts.snapshot_epoch = 3;
	assert_int_equal(trouble(), 1);
	assert_true(says("fencing-snapshot", DOCTOR_BAD));
	(void)facts_well(state);
	facts.version_known = VOUCH_YES;
	assert_int_equal(trouble(), 0);
	assert_true(says("version", DOCTOR_WELL));
	facts.version_known = VOUCH_NO;
	(void)snprintf(facts.version_error, VOUCH_TEXT_SIZE, "of PostgreSQL 13");
	assert_int_equal(trouble(), 1);
	assert_true(says("version", DOCTOR_BAD));
	facts.version_known = VOUCH_UNKNOWN; /* it cannot be read */
	assert_int_equal(trouble(), 1);
	assert_true(says("version", DOCTOR_UNKNOWN));
	(void)facts_well(state);
	facts.k = 0;
	assert_int_equal(trouble(), 1);
	assert_true(says("contract", DOCTOR_BAD));
	(void)facts_well(state);
	(void)snprintf(facts.setup.agent, VOUCH_TEXT_SIZE, "ocf:heartbeat:pgsql");
	assert_int_equal(trouble(), 1);
	assert_true(says("resource", DOCTOR_BAD));
}

static struct vouch_fence_doubt *doubt_add(enum vouch_fence_doubt_kind kind,
					   const char *device, const char *agent)
{
	struct vouch_fence_devices *devices = &facts.setup.devices;
	struct vouch_fence_doubt *doubt = &devices->doubts[devices->doubt_count++];

	doubt->kind = kind;
	(void)snprintf(doubt->device, VOUCH_NAME_SIZE, "%s", device);
	(void)snprintf(doubt->agent, VOUCH_NAME_SIZE, "%s", agent);
	return doubt;
}

/* P6-A1: the device, and what to type. */
static void devices_that_prove_nothing_are_named(void **state)
{
	struct vouch_fence_doubt *doubt;

	(void)doubt_add(VOUCH_FENCE_DOUBT_RUNNING, "f2", "fence_scsi");
	assert_int_equal(trouble(), 1);
	assert_true(tells("fence-power", "f2 (fence_scsi) leaves a fenced "
					 "node running"));
	assert_true(tells("fence-power", "--resource f2 --delete "));
	(void)facts_well(state);
	doubt = doubt_add(VOUCH_FENCE_DOUBT_PARAMETER, "f3", "fence_azure_arm");
	(void)snprintf(doubt->parameter, VOUCH_NAME_SIZE, "network-fencing");
	assert_int_equal(trouble(), 1);
	assert_true(tells("fence-power",
			  "--resource f3 --delete-parameter network-fencing"));
	(void)snprintf(doubt->parameter, VOUCH_NAME_SIZE, "method");
	assert_int_equal(trouble(), 1);
	assert_true(tells("fence-power", "crm_resource --resource f3 --set-parameter "
					 "method --parameter-value \"onoff\""));
	(void)facts_well(state);
	(void)doubt_add(VOUCH_FENCE_DOUBT_AGENT, "f4", "fence_new");
	(void)doubt_add(VOUCH_FENCE_DOUBT_AGENT, "f5", "external/own");
	assert_int_equal(trouble(), 2);
	assert_true(tells("fence-power", "f4 (fence_new)"));
	assert_true(tells("fence-power", "--set-parameter power_fencing "
					 "--parameter-value \"fence_new "
					 "external/own\""));
	facts.setup.devices.doubts[0].habit = VOUCH_FENCE_HABIT_EARLY;
	assert_int_equal(trouble(), 2);
	assert_true(tells("fence-power", "before the node is powered off"));
	assert_true(tells("fence-power", "--set-parameter power_fencing"));
	/* What was said before is not taken back by the next command. */
	(void)snprintf(config.power_fencing, sizeof(config.power_fencing),
		       "fence_new");
	assert_int_equal(trouble(), 1);
	assert_true(tells("fence-power",
			  "--parameter-value \"fence_new external/own\""));
	(void)snprintf(config.power_fencing, sizeof(config.power_fencing),
		       "external/own fence_new fence_scsi");
	assert_int_equal(trouble(), 0);
	assert_true(says("fence-power", DOCTOR_WELL));
	/* No word makes a power switch of what is known to be none. */
	(void)doubt_add(VOUCH_FENCE_DOUBT_RUNNING, "f2", "fence_scsi");
	assert_int_equal(trouble(), 1);
	config.power_fencing[0] = '\0';
	(void)facts_well(state);
	facts.setup.devices.timer = VOUCH_YES;
	assert_int_equal(trouble(), 1);
	assert_true(says("fence-timer", DOCTOR_BAD));
	config.watchdog_accepted = VOUCH_YES;
	assert_int_equal(trouble(), 0);
}

/* Its demote is the other agent's stop and start as well. */
static void a_guard_needs_more_time(void **state)
{
	(void)state;
	(void)snprintf(facts.setup.agent, VOUCH_TEXT_SIZE, "ocf:vouch:guard");
	assert_int_equal(trouble(), 1);
	assert_true(tells("op-demote", "demote timeout=120s"));
	facts.setup.timeout_ms[VOUCH_SETUP_DEMOTE] = 120000;
	assert_int_equal(trouble(), 0);
}

/* PAF's cluster keeps its agent. */
static void another_agent_gets_the_guard(void **state)
{
	(void)state;
	(void)snprintf(facts.setup.agent, VOUCH_TEXT_SIZE,
		       "ocf:heartbeat:pgsqlms");
	assert_int_equal(trouble(), 1);
	assert_true(tells("resource", "ocf:vouch:guard in front of "
				      "ocf:heartbeat:pgsqlms"));
	facts.setup.agent[0] = '\0';
	facts.setup.condition = VOUCH_ABSENT;
	assert_int_equal(trouble(), 1);
	assert_true(tells("resource", "pcs resource create pgsql"));
}

/* No primary, and nobody is asked: this is why (P6-F3). */
static void a_promotion_that_failed_is_told(void **state)
{
	(void)state;
	facts.nodes[1].operations.condition = VOUCH_PRESENT;
	facts.nodes[1].operations.in_flight = VOUCH_NO;
	facts.nodes[1].operations.last = VOUCH_OP_PROMOTE;
	facts.nodes[1].operations.last_result = VOUCH_RESULT_OK;
	assert_int_equal(trouble(), 0);
	facts.nodes[1].operations.last_result = VOUCH_RESULT_FAILED;
	assert_int_equal(trouble(), 1);
	assert_true(tells("promotion",
			  "crm_resource --cleanup --resource pgsql --node n2"));
}

/* Nobody is told to type what only a cluster manager understands. */
static void without_a_manager_nothing_names_one(void **state)
{
	uint32_t i;

	(void)state;
	(void)snprintf(config.manager, sizeof(config.manager), "none");
	facts.probes[0].incarnation[0] = '\0';
	facts.k = 0;
	assert_int_equal(trouble(), 2);
	assert_true(tells("server", "vouch stop && vouch start"));
	for (i = 0; i < findings.count; i++) {
		assert_null(strstr(findings.list[i].mend, "crm_"));
		assert_null(strstr(findings.list[i].mend, "pcs "));
		assert_null(strstr(findings.list[i].mend, "contract set"));
	}
}

static void server_well(uint32_t i)
{
	struct vouch_server *server = &facts.servers[i];

	server->condition = VOUCH_PRESENT;
	(void)strcpy(server->archive_mode, "on");
	(void)strcpy(server->wal_level, "logical");
	(void)strcpy(server->ssl, "on");
	(void)strcpy(server->text_order.icu, "153.120");
}

/* n1 is the primary, n2 the next one, and this node. */
static void fit_well(void)
{
	(void)facts_well(NULL);
	server_well(0);
	server_well(1);
	facts.machine.condition = VOUCH_PRESENT;
	facts.machine.log_mb = 1024;
	facts.machine.place_count = 1;
	facts.machine.places[0].free_mb = 1024;
}

/* The next failover would show each of them: it is said before (P6-S3). */
static void what_the_next_primary_lacks_is_named(void **state)
{
	(void)state;
	fit_well();
	assert_int_equal(trouble(), 0);
	(void)strcpy(facts.servers[1].extensions, "postgis");
	assert_int_equal(trouble(), 1);
	assert_true(tells("extensions", "n2 lacks the files of extensions"));
	fit_well();
	(void)strcpy(facts.machine.lacking, "/srv/fast");
	(void)strcpy(config.system_user, "postgres");
	assert_int_equal(trouble(), 1);
	assert_true(tells("tablespaces",
			  "install -d -m 700 -o postgres /srv/fast"));
	fit_well();
	(void)strcpy(facts.machine.libraries, "postgis-3");
	(void)strcpy(facts.machine.preloaded, "pg_cron");
	assert_int_equal(trouble(), 2);
	assert_true(tells("libraries", "postgis-3") &&
		    tells("preload", "pg_cron"));
	fit_well();
	facts.machine.places[0].free_mb = 1023;
	assert_int_equal(trouble(), 1);
	assert_true(says("room", DOCTOR_BAD));
	fit_well();
	(void)strcpy(facts.servers[1].archive_mode, "off");
	(void)strcpy(facts.servers[1].wal_level, "replica");
	(void)strcpy(facts.servers[1].ssl, "off");
	assert_int_equal(trouble(), 3);
	assert_true(tells("same-settings", "Set archive_mode = on"));
	/* More than the primary has is no trouble. */
	(void)strcpy(facts.servers[0].archive_mode, "off");
	(void)strcpy(facts.servers[0].wal_level, "replica");
	(void)strcpy(facts.servers[0].ssl, "off");
	assert_int_equal(trouble(), 0);
}

/* P6-S1 */
static void what_keeps_a_role_out_is_named(void **state)
{
	struct vouch_entry *entry = &facts.machine.entry;

	(void)state;
	fit_well();
	(void)strcpy(config.repl_user, "vouch");
	entry->password_ends = VOUCH_YES;
	entry->password_days = LOOK_DAYS;
	assert_int_equal(trouble(), 0);
	entry->password_days--;
	assert_int_equal(trouble(), 1);
	assert_true(tells("role", "expires within 14 days"));
	memset(entry, 0, sizeof(*entry));
	entry->may_login = VOUCH_NO;
	assert_int_equal(trouble(), 1);
	assert_true(tells("role", "ALTER ROLE \"vouch\" LOGIN"));
	memset(entry, 0, sizeof(*entry));
	(void)strcpy(entry->stream_refusal, "pg_hba.conf of n2 needs the line");
	assert_int_equal(trouble(), 1);
	assert_true(tells("role", "pg_hba.conf of n2 needs the line"));
}

/* P6-S3 */
static void what_spoils_the_next_start_is_named(void **state)
{
	struct vouch_next_start *next = &facts.machine.next_start;

	(void)state;
	fit_well();
	next->buffers_mb = next->memory_mb = 4096;
	next->needs_huge_pages = VOUCH_YES;
	next->huge_pages_mb = 4400;
	assert_int_equal(trouble(), 0);
	next->huge_pages_mb = 4096;
	assert_int_equal(trouble(), 1);
	assert_true(tells("start", "huge_pages = try"));
	memset(next, 0, sizeof(*next));
	next->buffers_mb = 65536;
	assert_int_equal(trouble(), 0);
	next->memory_mb = 4096;
	assert_int_equal(trouble(), 1);
	assert_true(tells("start", "shared_buffers is 65536 MB"));
	memset(next, 0, sizeof(*next));
	next->log_is_minimal = VOUCH_YES;
	(void)strcpy(next->tls_file, "server.crt");
	(void)strcpy(next->bad_rule, "line 1 of pg_hba.conf");
	assert_int_equal(trouble(), 3);
}

static void an_archiver_that_stands_still_is_named(void **state)
{
	(void)state;
	fit_well();
	facts.servers[0].archive_behind = 7;
	assert_int_equal(trouble(), 0);
	facts.servers[0].archive_behind = 8;
	assert_int_equal(trouble(), 1);
	assert_true(tells("archiver", "8 WAL files are waiting"));
	(void)strcpy(facts.servers[0].archive_failed, "000000010000000000000005");
	assert_int_equal(trouble(), 1);
	assert_true(tells("archiver", "archiving fails on n1"));
}

static void what_stands_in_the_way_of_the_log_is_named(void **state)
{
	(void)state;
	fit_well();
	(void)strcpy(facts.archive.file, "00000002.history");
	assert_int_equal(trouble(), 0);
	facts.archive.state = VOUCH_ARCHIVE_STRAY;
	assert_true(trouble() == 1 && tells("archive", "A restored backup"));
	facts.archive.state = VOUCH_ARCHIVE_COLLISION;
	assert_true(trouble() == 1 && tells("archive", "the same number"));
	facts.archive.state = VOUCH_ARCHIVE_FETCHED;
	assert_int_equal(trouble(), 1);
	assert_true(tells("archive", "/pg_wal/00000002.history"));
	facts.archive.state = VOUCH_ARCHIVE_BROKEN;
	assert_true(trouble() == 1 && tells("archive", "cannot be run"));
	facts.archive.state = VOUCH_ARCHIVE_SILENT;
	assert_true(trouble() == 1 && tells("archive", "hangs"));
	fit_well();
	facts.scene.heard[1] = VOUCH_NO;
	assert_true(trouble() == 1 && tells("stream", "n2 is not streaming"));
	fit_well();
	facts.scene.block = VOUCH_BLOCK_WAL;
	assert_true(trouble() == 1 && tells("commits", "does not complete"));
	fit_well();
	/* A primary's reader may come back. */
	(void)strcpy(facts.servers[0].idle_slot, "reports");
	assert_int_equal(trouble(), 0);
	(void)strcpy(facts.servers[1].idle_slot, "reports");
	(void)strcpy(config.system_user, "postgres");
	assert_int_equal(trouble(), 1);
	assert_true(tells("slots", "run: runuser -u postgres -- psql -c "
				   "\"SELECT "
				   "pg_drop_replication_slot('reports')\""));
}

/* A database superuser chooses these names, and root pastes the commands. */
#define MARKED "/d/a'b $(marker)"
#define QUOTED "'/d/a'\\''b $(marker)'"

static int advises(const char *text)
{
	(void)trouble();
	VOUCH_EACH (finding, findings.list, findings.count)
		if (strstr(finding->mend, text))
			return 1;
	return 0;
}

static void a_path_is_one_word_of_a_command(void **state)
{
	const struct {
		char *path;
		const char *command;
	} cases[] = {
		{ facts.machine.rights.unreadable, "chown postgres " QUOTED },
		{ facts.machine.rights.unwritable, "chown postgres " QUOTED },
		{ facts.machine.rights.stray, "chown postgres " QUOTED },
		{ facts.machine.rights.open_key,
		  "chown postgres " QUOTED " && chmod 600 " QUOTED },
		{ facts.machine.lacking, "-o postgres " QUOTED },
		{ config.pgdata, "cat " QUOTED "/PG_VERSION" },
	};

	(void)state;
	VOUCH_EACH (one, cases, VOUCH_COUNT(cases)) {
		fit_well();
		strcpy(config.system_user, "postgres");
		facts.version_known = VOUCH_NO;
		strcpy(facts.version_error, "of PostgreSQL 13");
		strcpy(one->path, MARKED);
		assert_true(advises(one->command));
	}
	strcpy(config.socket_dir, MARKED);
	facts.machine.rights.has_no_socket_directory = 1;
	assert_true(advises("-m 2775 " QUOTED));
	strcpy(facts.machine.places[0].path, MARKED);
	facts.machine.places[0].free_mb = 1;
	assert_true(advises("df -h " QUOTED));
	facts.machine.places[0].free_mb = 0;
	assert_true(advises("--max-depth=2 " QUOTED " | sort"));
}

static void an_invalid_slot_name_is_in_no_command(void **state)
{
	char *const names[] = { facts.servers[1].idle_slot,
				facts.servers[0].physical_slots,
				facts.servers[1].former_slots };

	(void)state;
	VOUCH_EACH (name, names, VOUCH_COUNT(names)) {
		fit_well();
		strcpy(*name, "marker");
		assert_true(advises("marker"));
		strcpy(*name, "$(marker)");
		assert_false(advises("marker"));
	}
}

static void slots_that_would_be_gone_are_named(void **state)
{
	(void)state;
	fit_well();
	(void)strcpy(facts.servers[0].physical_slots, "backup, backup_2");
	(void)strcpy(facts.servers[1].physical_slots, "backup_2");
	assert_int_equal(trouble(), 1);
	assert_true(tells("slots", "pg_create_physical_replication_slot('backup')"));
	fit_well();
	(void)strcpy(facts.servers[0].logical_slots, "reports");
	assert_int_equal(trouble(), 1);
	assert_true(tells("slots", "subscribers have not received: reports"));
	fit_well();
	(void)strcpy(facts.servers[0].failover_slots, "reports");
	assert_int_equal(trouble(), 1);
	(void)strcpy(facts.servers[1].failover_slots, "reports");
	assert_int_equal(trouble(), 0);
}

/* An address that failed once there would be noticed only at the switchover. */
static void who_could_not_be_the_primary_is_named(void **state)
{
	(void)state;
	fit_well();
	assert_int_equal(trouble(), 0);
	(void)vouch__error_set(&facts.kept_away[1], VOUCH_E_STATE,
			       "Pacemaker would not make n2 the primary: vip "
			       "failed there. Nothing was changed. To fix "
			       "that, run: crm_resource --cleanup --resource "
			       "vip");
	assert_int_equal(trouble(), 1);
	assert_true(tells("placement", "primary: vip failed there"));
	assert_false(tells("placement", "was changed"));
	assert_true(tells("placement", "crm_resource --cleanup --resource vip"));
	(void)vouch__error_set(&facts.kept_away[1], VOUCH_E_STATE, "no");
	assert_int_equal(trouble(), 1);
}

/* This alone keeps a node from being promoted, unless an operator accepts it. */
static void another_order_of_text_is_named(void **state)
{
	(void)state;
	fit_well();
	(void)strcpy(facts.servers[1].text_order.icu, "153.112");
	assert_int_equal(trouble(), 0); /* nothing depends on it */
	facts.sorted_otherwise[1].count = 1;
	(void)strcpy(facts.sorted_otherwise[1].names[0], "shop");
	assert_int_equal(trouble(), 1);
	assert_true(tells("text-order", "ICU 153.112"));
	assert_true(tells("text-order", "--set-parameter text_order"));
	config.text_order_accepted = VOUCH_YES;
	assert_int_equal(trouble(), 0);
	/* All systems were upgraded alike: only the primary's are judged. */
	(void)strcpy(facts.machine.outdated, "shop");
	assert_int_equal(trouble(), 0);
	(void)strcpy(config.node, "n1");
	assert_int_equal(trouble(), 1);
	assert_true(tells("indexes", "reindexdb --all"));
}

/* n1 is the primary, on timeline 3; n2 has what `timeline`, `history` entries of it
 * and `end` say. */
static int parted_at(uint32_t timeline, uint32_t history, uint64_t end)
{
	uint32_t i;

	(void)facts_well(NULL);
	for (i = 0; i < 2; i++) {
		facts.probes[i].system_id = 7;
		facts.probes[i].timeline = i ? timeline : 3;
		facts.probes[i].history_count = i ? history : 2;
		facts.probes[i].history[0] = (struct vouch_switch){ 1, 0x4000 };
		facts.probes[i].history[1] = (struct vouch_switch){ 2, 0x5000 };
		facts.probes[i].received_lsn = i ? 0 : 0x9000;
		facts.probes[i].replayed_lsn = i ? end : 0;
	}
	return (int)trouble();
}

/* Power that went in the midst of a write (P6-S2). */
static void who_cannot_follow_is_named(void **state)
{
	(void)state;
	assert_int_equal(parted_at(2, 1, 0x5001), 1);
	assert_true(says("diverged", DOCTOR_BAD));
	assert_int_equal(parted_at(2, 1, 0x5000), 0);
	assert_int_equal(parted_at(1, 0, 0x4000), 0);
	assert_int_equal(parted_at(1, 0, 0x4001), 1);
	assert_int_equal(parted_at(3, 2, 0x8000), 0);
	/* Two promotions took the same number at the same point. */
	(void)parted_at(3, 2, 0x8000);
	for (uint32_t i = 0; i < 2; i++) {
		facts.probes[i].epoch = 4 - i;
		facts.probes[i].epoch_timeline = 3;
	}
	(void)trouble();
	assert_true(says("diverged", DOCTOR_BAD));
	/* The row of the newest epoch has not come through yet. */
	facts.probes[1].epoch_timeline = 2;
	(void)trouble();
	assert_false(says("diverged", DOCTOR_BAD));
	facts.probes[1].epoch_timeline = 3;
	facts.probes[1].epoch = 4;
	(void)trouble();
	assert_false(says("diverged", DOCTOR_BAD));
	/* A newer one than the primary's puts the primary in question. */
	assert_int_equal(parted_at(4, 2, 0x8000), 0);
	/* Another database, no answer, no primary, two of them: another matter. */
	(void)parted_at(2, 1, 0x5001);
	facts.probes[1].system_id = 8;
	(void)trouble();
	assert_false(says("diverged", DOCTOR_BAD));
	(void)parted_at(2, 1, 0x5001);
	facts.probes[1].condition = VOUCH_ABSENT;
	(void)trouble();
	assert_false(says("diverged", DOCTOR_BAD));
	(void)parted_at(2, 1, 0x5001);
	facts.probes[0].in_recovery = VOUCH_YES;
	(void)trouble();
	assert_false(says("diverged", DOCTOR_BAD));
	(void)parted_at(2, 1, 0x5001);
	facts.probes[1].in_recovery = VOUCH_NO;
	(void)trouble();
	assert_false(says("diverged", DOCTOR_BAD));
}

/* It answers nobody, and says why: that is no matter of rights or addresses (P6-S3). */
static void who_refuses_reads_is_brought_back(void **state)
{
	(void)state;
	facts.probes[1].condition = VOUCH_ABSENT;
	(void)vouch__error_set(&facts.silences[1], VOUCH_E_ENGINE,
			       "n2: " VOUCH_SAYS_CLOSED ", since ...");
	assert_int_equal(trouble(), 1);
	assert_true(tells("diverged", "run on n2: vouch rejoin"));
	assert_false(says("server", DOCTOR_BAD));
}

/* The cause that the server itself named, and this node's own part (P6-S1). */
static void why_one_does_not_answer_is_told(void **state)
{
	uint32_t i, told = 0;

	(void)state;
	facts.probes[1].condition = VOUCH_ABSENT;
	(void)snprintf(facts.silences[1].text, sizeof(facts.silences[1].text),
		       "no such password; the line to mend: a:1:*:vouch:");
	assert_int_equal(trouble(), 1);
	for (i = 0; i < findings.count; i++)
		told += strstr(findings.list[i].text, "the line to mend") != NULL;
	assert_int_equal(told, 1);
	(void)facts_well(NULL);
	(void)snprintf(facts.access.text, sizeof(facts.access.text),
		       "parameter 'sslcert': it expires");
	assert_int_equal(trouble(), 1);
	assert_true(says("access", DOCTOR_BAD));
	(void)facts_well(NULL);
	(void)snprintf(facts.names.text, sizeof(facts.names.text), "too long");
	assert_int_equal(trouble(), 1);
	assert_true(says("names", DOCTOR_BAD));
}

/* Before a start fails, and while clients hang. */
static void the_next_start_and_waiting_commits_are_looked_at(void **state)
{
	(void)state;
	(void)snprintf(facts.start_remark, sizeof(facts.start_remark),
		       "max_connections = 60 instead of 40");
	assert_int_equal(trouble(), 0); /* the agent does what is needed */
	(void)snprintf(facts.start_remark, sizeof(facts.start_remark),
		       "max_replication_slots = 2 instead of 1");
	assert_int_equal(trouble(), 1);
	facts.room_needed = 16;
	(void)snprintf(facts.room.text, sizeof(facts.room.text),
		       "max_wal_senders is 10");
	assert_int_equal(trouble(), 2);
	assert_true(says("settings", DOCTOR_BAD));
	facts.room.text[0] = '\0';
	(void)snprintf(facts.start.text, sizeof(facts.start.text), "an error");
	(void)snprintf(facts.waiting, sizeof(facts.waiting), "commits wait");
	facts.scene.waits = 1;
	assert_int_equal(trouble(), 2);
	facts.start_remark[0] = facts.start.text[0] = facts.waiting[0] = '\0';
}

static void what_was_taken_from_the_server_is_named(void **state)
{
	struct vouch_rights *rights = &facts.machine.rights;

	(void)state;
	strcpy(rights->open_key, "/d/server.key");
	assert_int_equal(trouble(), 1);
	assert_true(tells("start", "chmod 600 /d/server.key"));
	rights->open_key[0] = '\0';
	strcpy(rights->unreadable, "/d/pg_hba.conf");
	strcpy(rights->stray, "/d/pg_hba.conf");
	assert_int_equal(trouble(), 1);
	assert_true(tells("start", "cannot read /d/pg_hba.conf"));
	strcpy(rights->stray, "/d/postgresql.conf~");
	strcpy(rights->unwritable, "/log");
	strcpy(rights->locale, "de_AT");
	rights->has_no_socket = rights->has_no_socket_directory = 1;
	facts.identity.code = VOUCH_E_CONFLICT;
	assert_int_equal(trouble(), 7);
	assert_true(tells("files", "/d/postgresql.conf~"));
	assert_true(tells("locales", "de_AT"));
	assert_true(says("socket", DOCTOR_BAD));
	assert_true(says("machine", DOCTOR_BAD));
	strcpy(facts.identity.text, "/s is refused. To fix it, run: chmod -R "
				    "go= /s");
	facts.refusal = facts.identity;
	assert_int_equal(trouble(), 1);
	assert_int_equal(findings.count, 1);
	assert_true(says("records", DOCTOR_UNKNOWN));
	assert_string_equal(findings.list[0].mend, "On n2, run: chmod -R go= "
						   "/s");
}

static void the_command_of_an_error_is_found(void **state)
{
	int length;

	(void)state;
	assert_string_equal(
		vouch__advised_command("a: b. To fix that, run: c; d", &length),
		"c; d");
	assert_int_equal(length, 4);
	assert_string_equal(vouch__advised_command("a. Run on n1: b", &length),
			    "b");
	assert_null(vouch__advised_command("a; it does not run: b", &length));
	assert_int_equal(length, 21);
}

/* Returns what vouch doctor prints on n2 if the summary advises vouch doctor on
 * that node. */
static const char *printed_with_advice_for(const char *node)
{
	static char text[8192];
	struct vouch_summary *summary = &facts.summary;
	FILE *out = fmemopen(text, sizeof(text), "w");

	assert_non_null(out);
	memset(summary, 0, sizeof(*summary));
	vouch__summary_say(summary, "", "A fault. If it lasts, run:");
	vouch__summary_type(summary, node, "vouch doctor");
	vouch__summary_also(summary, "", "more. For that, run: vouch doctor");
	vouch__doctor_examine(&facts, &findings);
	vouch__doctor_write(&facts, &findings, 0, 0, out);
	(void)fclose(out);
	return text;
}

static void the_doctor_does_not_refer_to_itself(void **state)
{
	static const char nothing[] = "A fault.\nAlso: more.\n\nNone of the ";
	static const char one[] = "A fault.\nAlso: more.\n\n1 of ";

	(void)state;
	assert_memory_equal(printed_with_advice_for(""), nothing,
			    strlen(nothing));
	assert_memory_equal(printed_with_advice_for("n2"), nothing,
			    strlen(nothing));
	assert_non_null(strstr(printed_with_advice_for("n1"),
			       "run:\n    vouch doctor\n"));
	facts.scene.heard[1] = VOUCH_NO;
	assert_memory_equal(printed_with_advice_for("n2"), one, strlen(one));
	assert_false(tells("stream", "vouch doctor"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup(nothing_known_is_not_well, facts_empty),
		cmocka_unit_test_setup(all_well_is_well, facts_well),
		cmocka_unit_test_setup(a_silent_cluster_is_unknown, facts_well),
		cmocka_unit_test(an_unwritten_cib_names_its_node),
		cmocka_unit_test(a_rejected_value_is_explained),
		cmocka_unit_test(a_warning_fails_no_check),
		cmocka_unit_test(boards_and_clocks_are_only_warnings),
		cmocka_unit_test(an_accepted_watchdog_needs_no_device),
		cmocka_unit_test_setup(each_single_fault_is_named, facts_well),
		cmocka_unit_test_setup(what_an_administrator_forgot_is_named, facts_well),
		cmocka_unit_test_setup(devices_that_prove_nothing_are_named,
				       facts_well),
		cmocka_unit_test_setup(what_was_taken_from_the_server_is_named,
				       facts_well),
		cmocka_unit_test(a_path_is_one_word_of_a_command),
		cmocka_unit_test(an_invalid_slot_name_is_in_no_command),
		cmocka_unit_test_setup(a_guard_needs_more_time, facts_well),
		cmocka_unit_test_setup(another_agent_gets_the_guard,
				       facts_well),
		cmocka_unit_test_setup(a_promotion_that_failed_is_told,
				       facts_well),
		cmocka_unit_test_setup(without_a_manager_nothing_names_one,
				       facts_well),
		cmocka_unit_test_setup(fencing_that_cannot_be_proven_is_named,
				       facts_well),
		cmocka_unit_test_setup(
			each_class_of_node_is_refused_by_its_name, facts_well),
		cmocka_unit_test_setup(the_doctor_does_not_refer_to_itself,
				       facts_well),
		cmocka_unit_test(the_command_of_an_error_is_found),
		cmocka_unit_test(what_the_next_primary_lacks_is_named),
		cmocka_unit_test(what_keeps_a_role_out_is_named),
		cmocka_unit_test(what_spoils_the_next_start_is_named),
		cmocka_unit_test(an_archiver_that_stands_still_is_named),
		cmocka_unit_test(what_stands_in_the_way_of_the_log_is_named),
		cmocka_unit_test(slots_that_would_be_gone_are_named),
		cmocka_unit_test(another_order_of_text_is_named),
		cmocka_unit_test(who_could_not_be_the_primary_is_named),
		cmocka_unit_test_setup(who_cannot_follow_is_named, facts_well),
		cmocka_unit_test_setup(a_node_without_quorum_advises_no_fencing,
				       facts_well),
		cmocka_unit_test_setup(
			a_fencing_that_failed_is_told_until_one_succeeds,
			facts_well),
		cmocka_unit_test_setup(standby_mode_is_told_with_its_end,
				       facts_well),
		cmocka_unit_test_setup(who_refuses_reads_is_brought_back,
				       facts_well),
		cmocka_unit_test_setup(why_one_does_not_answer_is_told,
				       facts_well),
		cmocka_unit_test_setup(
			the_next_start_and_waiting_commits_are_looked_at,
			facts_well),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
