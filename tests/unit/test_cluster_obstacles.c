/* SPDX-License-Identifier: GPL-2.0-or-later */
/* What an administrator set that is in the way of a failover is found in the
 * CIB, and what is harmless is not (P6-O2). */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>
#include <stdio.h>
#include <string.h>

#include "cluster/pacemaker/admin/pacemaker_admin.h"
#include "cluster/pacemaker/placement/placement.h"

#define PAIR(name, value) "<nvpair name='" name "' value='" value "'/>"
#define META(pairs) "<meta_attributes>" pairs "</meta_attributes>"
#define BAN(resource, more)                                                    \
	"<rsc_location id='ban' rsc='" resource "' score='-INFINITY' " more "/>"
#define BAN_UNTIL(end)                                                         \
	"<rsc_location id='ban' rsc='db'><rule score='-INFINITY'>"             \
	"<expression attribute='#uname' operation='eq' value='n1'/>"           \
	"<date_expression operation='lt' end='" end "'/></rule>"               \
	"</rsc_location>"
#define GIVES_WAY(resource, end)                                               \
	"<rsc_location id='vouch-gives-way-db' rsc='" resource "'>"            \
	"<rule score='-INFINITY' boolean-op='and'>"                            \
	"<expression attribute='#uname' operation='eq' value='n2' "            \
	"type='string'/><date_expression operation='lt' end='" end "'/>"       \
	"</rule></rsc_location>"
#define LEVEL(devices)                                                         \
	"<fencing-level id='level' target='n1' index='1' devices='" devices    \
	"'/>"
#define MONITOR(role, more)                                                    \
	"<op id='m' name='monitor' role='" role "' " more "/>"

/* The server runs on n2 alone. */
struct parts {
	const char *properties, *meta, *operations, *device, *constraints;
	const char *more, *attributes;
};

static struct vouch_resource_state state;
static struct vouch_setup setup;
static int stickiness;

static const char *or_nothing(const char *text)
{
	return text ? text : "";
}

static void parts_read(struct parts parts)
{
	char text[4096];
	xmlDoc *document;

	(void)snprintf(
		text, sizeof(text),
		"<cib><configuration><crm_config><cluster_property_set>%s"
		"</cluster_property_set></crm_config><nodes>"
		"<node id='1' uname='n1'/><node id='2' uname='n2'/></nodes>"
		"<resources><clone id='db'><meta_attributes>%s"
		"</meta_attributes><primitive id='pgsql' class='ocf'>"
		"<operations>%s"
		"</operations></primitive></clone>"
		"<primitive id='power' class='stonith' type='fence_ipmilan'>%s"
		"<instance_attributes><nvpair name='pcmk_host_list' "
		"value='n1'/></instance_attributes></primitive></resources>"
		"<constraints>%s</constraints>%s</configuration><status>"
		"<node_state id='1' uname='n1'><transient_attributes>"
		"<instance_attributes>%s</instance_attributes>"
		"</transient_attributes></node_state>"
		"<node_state id='2' uname='n2'><lrm><lrm_resources>"
		"<lrm_resource id='pgsql'><lrm_rsc_op operation='start' "
		"call-id='1' op-status='0' rc-code='0'/></lrm_resource>"
		"</lrm_resources></lrm></node_state></status></cib>",
		or_nothing(parts.properties), or_nothing(parts.meta),
		or_nothing(parts.operations), or_nothing(parts.device),
		or_nothing(parts.constraints), or_nothing(parts.more),
		or_nothing(parts.attributes));
	document = xmlReadMemory(text, (int)strlen(text), NULL, NULL, 0);
	assert_non_null(document);
	vouch__cib_resource_read(xmlDocGetRootElement(document), "pgsql",
				 &state);
	vouch__cib_setup_read(xmlDocGetRootElement(document), "pgsql", &setup);
	stickiness = vouch__cib_stickiness_read(xmlDocGetRootElement(document),
						"pgsql");
	xmlFreeDoc(document);
}

#define READ(...) parts_read((struct parts){ __VA_ARGS__ })
#define FINDS(what, wanted, ...)                                               \
	do {                                                                   \
		READ(__VA_ARGS__);                                             \
		assert_int_equal(state.what.kind, VOUCH_OBSTACLE_##wanted);    \
	} while (0)

static void a_ban_counts_for_its_node_its_role_and_its_time(void **unused)
{
	(void)unused;
	FINDS(nodes[0].obstacle, BAN, .constraints = BAN("db", "node='n1'"));
	assert_string_equal(state.nodes[0].obstacle.name, "ban");
	assert_int_equal(state.nodes[1].obstacle.kind, VOUCH_OBSTACLE_NONE);
	FINDS(nodes[0].obstacle, PROMOTION_BAN,
	      .constraints = BAN("pgsql", "node='n1' role='Master'"));
	FINDS(nodes[0].obstacle, NONE,
	      .constraints = BAN("power", "node='n1'"));
	FINDS(nodes[0].obstacle, BAN,
	      .constraints = BAN_UNTIL("2200-01-01 00:00:00Z"));
	FINDS(nodes[0].obstacle, NONE,
	      .constraints = BAN_UNTIL("2020-01-01 00:00:00 +01:00"));
	FINDS(nodes[0].obstacle, NONE, .constraints = BAN_UNTIL("soon"));
}

static void only_its_own_current_ban_makes_a_primary_give_way(void **unused)
{
	(void)unused;
	READ(.constraints = GIVES_WAY("db", "2200-01-01 00:00:00Z"));
	assert_false(state.nodes[0].gives_way);
	assert_true(state.nodes[1].gives_way);
	READ(.constraints = GIVES_WAY("db", "2020-01-01 00:00:00Z"));
	assert_false(state.nodes[1].gives_way);
	READ(.constraints = GIVES_WAY("power", "2200-01-01 00:00:00Z"));
	assert_false(state.nodes[1].gives_way);
	READ(.constraints = BAN_UNTIL("2200-01-01 00:00:00Z"));
	assert_false(state.nodes[0].gives_way);
}

static void other_things_keep_a_server_off_a_node(void **unused)
{
	(void)unused;
	FINDS(nodes[0].obstacle, NONE,
	      .attributes = PAIR("#health-disk", "red"));
	FINDS(nodes[0].obstacle, UNHEALTHY,
	      .attributes = PAIR("#health-disk", "red"),
	      .properties = PAIR("node-health-strategy", "migrate-on-red"));
	FINDS(nodes[0].obstacle, INSTANCES, .meta = PAIR("clone-max", "1"));
	assert_int_equal(state.nodes[1].obstacle.kind, VOUCH_OBSTACLE_NONE);
	FINDS(nodes[0].obstacle, NONE, .meta = PAIR("clone-max", "2"));
	FINDS(nodes[0].obstacle, FAILURES,
	      .meta = PAIR("migration-threshold", "2"),
	      .attributes = PAIR("fail-count-pgsql#monitor_10000", "2"));
	FINDS(nodes[0].obstacle, NONE, .meta = PAIR("migration-threshold", "3"),
	      .attributes = PAIR("fail-count-pgsql#monitor_10000", "2"));
	FINDS(nodes[0].obstacle, NODE_MAINTENANCE,
	      .attributes = PAIR("maintenance", "on"));
	assert_string_equal(state.nodes[0].obstacle.place, "reboot");
}

static void a_meta_attribute_is_reported_with_its_place(void **unused)
{
	(void)unused;
	FINDS(obstacle, MAINTENANCE, .meta = PAIR("maintenance", "yes"));
	assert_string_equal(state.obstacle.place, "db");
	assert_string_equal(setup.clone, "db");
	FINDS(obstacle, UNMANAGED,
	      .more = "<rsc_defaults>" META(
		      PAIR("is-managed", "no")) "</rsc_defaults>");
	assert_string_equal(state.obstacle.place, "");
}

static void one_way_to_fence_a_node_is_enough(void **unused)
{
	(void)unused;
	FINDS(nodes[0].unfenced, DEVICE_STOPPED,
	      .device = META(PAIR("target-role", "stopped")));
	FINDS(nodes[0].unfenced, NONE,
	      .constraints = BAN("power", "node='n1'"));
	FINDS(nodes[0].unfenced, DEVICE_BANNED,
	      .constraints = BAN("power", "node='n2'"));
	FINDS(nodes[0].unfenced, LEVEL,
	      .more = "<fencing-topology>" LEVEL(
		      "power,gone") "</fencing-topology>");
	FINDS(nodes[0].unfenced, NONE,
	      .more = "<fencing-topology>" LEVEL("gone")
		      LEVEL("power") "</fencing-topology>");
}

static void a_monitor_that_stands_there_may_not_run(void **unused)
{
	(void)unused;
	READ(.operations = MONITOR("Promoted", "interval='9' enabled='no'")
		     MONITOR("Unpromoted", "interval='0s'"));
	assert_int_equal(setup.promoted_monitor.state, VOUCH_MONITOR_DISABLED);
	assert_int_equal(setup.unpromoted_monitor.state, VOUCH_MONITOR_ONCE);
	READ(.operations = MONITOR("Promoted", "interval='PT1M'")
		     MONITOR("Unpromoted", "interval='60s'"));
	assert_int_equal(setup.promoted_monitor.state, VOUCH_MONITOR_TWIN);
	READ(.operations = MONITOR("Promoted", "interval='9'")
		     MONITOR("Promoted", "interval='60' enabled='no'"));
	assert_int_equal(setup.promoted_monitor.state, VOUCH_MONITOR_RECURS);
}

static void the_defaults_of_operations_count(void **unused)
{
	(void)unused;
	READ(.operations = MONITOR("Promoted", "interval='9'"),
	     .more = "<op_defaults>" META(PAIR("timeout", "2min") PAIR(
		     "on-fail", "Block")) "</op_defaults>");
	assert_string_equal(setup.promoted_monitor.on_fail, "block");
	assert_int_equal(setup.timeout_ms[VOUCH_SETUP_MONITOR_PROMOTED],
			 120000);
	assert_int_equal(setup.timeout_ms[VOUCH_SETUP_STOP], 120000);
	assert_int_equal(setup.configured[VOUCH_SETUP_MONITOR_UNPROMOTED], 0);
}

#define STICKY(value) PAIR("resource-stickiness", value)
#define DEFAULTS(text)                                                         \
	"<rsc_defaults><meta_attributes>" text                                 \
	"</meta_attributes></rsc_defaults>"

static void a_stickiness_in_doubt_is_none(void **unused)
{
	(void)unused;
	READ(.meta = STICKY("5000"), .more = DEFAULTS(STICKY("1")));
	assert_int_equal(stickiness, 5000);
	READ(.more = DEFAULTS(STICKY("INFINITY")));
	assert_int_equal(stickiness, 1000000);
	READ(.meta = STICKY("1"), .more = DEFAULTS(STICKY("5000")));
	assert_int_equal(stickiness, 1);
	READ(.meta = "");
	assert_int_equal(stickiness, 0);
	READ(.meta = STICKY("much"));
	assert_int_equal(stickiness, 0);
	READ(.meta = "<rule/>" STICKY("5000"));
	assert_int_equal(stickiness, 0);
	READ(.meta = STICKY("5000") STICKY("0"));
	assert_int_equal(stickiness, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(
			a_ban_counts_for_its_node_its_role_and_its_time),
		cmocka_unit_test(
			only_its_own_current_ban_makes_a_primary_give_way),
		cmocka_unit_test(other_things_keep_a_server_off_a_node),
		cmocka_unit_test(a_meta_attribute_is_reported_with_its_place),
		cmocka_unit_test(one_way_to_fence_a_node_is_enough),
		cmocka_unit_test(a_monitor_that_stands_there_may_not_run),
		cmocka_unit_test(the_defaults_of_operations_count),
		cmocka_unit_test(a_stickiness_in_doubt_is_none),
	};

	return cmocka_run_group_tests_name("test_cluster_obstacles", tests,
					   NULL, NULL);
}
