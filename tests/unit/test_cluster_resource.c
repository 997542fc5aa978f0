/* SPDX-License-Identifier: GPL-2.0-or-later */
/* The settings and failures of the resource and its nodes, which every node can
 * read from the CIB. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>
#include <string.h>

#include "cluster/pacemaker/admin/pacemaker_admin.h"

#define PAIR(name, value)                                                      \
	"<nvpair id=\"p-" name "\" name=\"" name "\" value=\"" value "\"/>"
#define CIB(properties, nodes, meta, status)                                   \
	"<cib><configuration><crm_config><cluster_property_set "               \
	"id=\"s\">" properties                                                 \
	"</cluster_property_set></crm_config><nodes>" nodes                    \
	"</nodes><resources>"                                                  \
	"<primitive id=\"power-n1\" class=\"stonith\" type=\"fence_ipmilan\">" \
	"<instance_attributes id=\"a\">" PAIR(                                 \
		"pcmk_host_list",                                              \
		"n1") "</instance_attributes></primitive>"                     \
		      "<clone id=\"pgsql-clone\"><meta_attributes "            \
		      "id=\"m\">" meta "</meta_attributes><primitive "         \
		      "id=\"pgsql\"/></clone></resources>"                     \
		      "</configuration><status>" status "</status></cib>"
#define NODES "<node id=\"1\" uname=\"n1\"/><node id=\"2\" uname=\"n2\"/>"
#define OPERATION(name, call, status, rc, reason)                              \
	"<lrm_rsc_op id=\"" name call "\" operation=\"" name                   \
	"\" call-id=\"" call "\" op-status=\"" status "\" rc-code=\"" rc       \
	"\" last-rc-change=\"1700000000\" exit-reason=\"" reason "\"/>"
#define STATE(id, inside, operations)                                          \
	"<node_state id=\"" id "\" uname=\"n" id "\">" inside                  \
	"<lrm><lrm_resources><lrm_resource id=\"pgsql\">" operations           \
	"</lrm_resource></lrm_resources></lrm></node_state>"

static struct vouch_resource_state state_of(const char *text)
{
	struct vouch_resource_state state;
	xmlDoc *document = xmlReadMemory(text, (int)strlen(text), NULL, NULL,
					 XML_PARSE_NOERROR);

	assert_non_null(document);
	vouch__cib_resource_read(xmlDocGetRootElement(document), "pgsql",
				 &state);
	xmlFreeDoc(document);
	return state;
}

static void an_ordinary_resource_has_nothing_to_report(void **unused)
{
	struct vouch_resource_state state =
		state_of(CIB("", NODES, "", STATE("1", "", "")));

	(void)unused;
	assert_int_equal(state.condition, VOUCH_PRESENT);
	assert_int_equal(state.maintenance, VOUCH_NO);
	assert_int_equal(state.all_stopped, VOUCH_NO);
	assert_string_equal(state.role, "");
	assert_string_equal(state.unmanaged_at, "");
	assert_int_equal(state.count, 2);
	assert_int_equal(state.nodes[0].standby, VOUCH_NO);
	assert_string_equal(state.nodes[0].action, "");
	assert_string_equal(state.nodes[0].fence_device, "power-n1");
	assert_string_equal(state.nodes[1].fence_device, "");
}

static void what_an_administrator_set_is_reported_with_its_place(void **unused)
{
	struct vouch_resource_state state = state_of(CIB(
		PAIR("maintenance-mode", "True")
			PAIR("stop-all-resources", "yes"),
		NODES, PAIR("target-role", "Stopped") PAIR("is-managed", "off"),
		""));

	(void)unused;
	assert_int_equal(state.maintenance, VOUCH_YES);
	assert_int_equal(state.all_stopped, VOUCH_YES);
	assert_string_equal(state.role, "stopped");
	assert_string_equal(state.role_at, "pgsql-clone");
	assert_string_equal(state.unmanaged_at, "pgsql-clone");
}

static void a_role_that_stops_nothing_is_none(void **unused)
{
	struct vouch_resource_state state = state_of(CIB(
		"", NODES,
		PAIR("target-role", "Started") PAIR("is-managed", "1"), ""));

	(void)unused;
	assert_string_equal(state.role, "");
	assert_string_equal(state.role_at, "");
	assert_string_equal(state.unmanaged_at, "");
}

static void standby_mode_may_end_with_the_nodes_next_start(void **unused)
{
	struct vouch_resource_state state = state_of(
		CIB("",
		    "<node id=\"1\" uname=\"n1\"><instance_attributes "
		    "id=\"i\">" PAIR("standby",
				     "on") "</instance_attributes></node>"
					   "<node id=\"2\" uname=\"n2\"/>",
		    "",
		    STATE("2",
			  "<transient_attributes id=\"2\"><instance_attributes "
			  "id=\"t\">" PAIR("standby",
					   "true") "</instance_attributes></"
						   "transient_attributes>",
			  "")));

	(void)unused;
	assert_int_equal(state.nodes[0].standby, VOUCH_YES);
	assert_int_equal(state.nodes[0].standby_ends, 0);
	assert_int_equal(state.nodes[1].standby, VOUCH_YES);
	assert_int_equal(state.nodes[1].standby_ends, 1);
}

static void the_newest_failure_has_its_exit_reason(void **unused)
{
	struct vouch_resource_state state = state_of(
		CIB("", NODES, "",
		    STATE("1", "",
			  OPERATION("start", "7", "0", "1", "older") OPERATION(
				  "promote", "9", "0", "1", "not promoted")
				  OPERATION("monitor", "12", "0", "0", ""))
			    STATE("2", "",
				  OPERATION("monitor", "3", "0", "191",
					    "commits wait"))));

	(void)unused;
	assert_string_equal(state.nodes[0].action, "promote");
	assert_string_equal(state.nodes[0].reason, "not promoted");
	assert_int_equal(state.nodes[0].is_warning, 0);
	assert_int_equal(state.nodes[0].when_s, 1700000000);
	assert_int_equal(state.nodes[0].stopped_s, 0);
	assert_string_equal(state.nodes[1].action, "monitor");
	assert_int_equal(state.nodes[1].is_warning, 1);
}

static void
a_stop_that_nothing_followed_is_reported_with_its_time(void **unused)
{
	struct vouch_resource_state state = state_of(CIB(
		"", NODES, "",
		STATE("1", "",
		      OPERATION("monitor", "3", "0", "8", "")
			      OPERATION("stop", "7", "0", "0", "")
				      OPERATION("notify", "8", "0", "0", ""))));

	(void)unused;
	assert_int_equal(state.nodes[0].stopped_s, 1700000000);
	assert_string_equal(state.nodes[0].action, "");
}

static void a_resource_that_is_not_there_is_absent(void **unused)
{
	struct vouch_resource_state state =
		state_of("<cib><configuration/><status/></cib>");

	(void)unused;
	assert_int_equal(state.condition, VOUCH_ABSENT);
	assert_int_equal(state.count, 0);
}

static void the_parameters_name_the_members_and_the_collation(void **unused)
{
	struct vouch_resource_state state = state_of(
		"<cib><configuration><nodes>" NODES
		"<node id=\"3\" uname=\"n3\"/></nodes><resources>"
		"<clone id=\"c\"><instance_attributes id=\"a\">"
		"<nvpair id=\"t\" name=\"text_order\" value=\"accept\"/>"
		"</instance_attributes><primitive id=\"pgsql\">"
		"<instance_attributes id=\"b\"><nvpair id=\"m\" "
		"name=\"members\" value=\"N1=n2 n20=b an2=c n3\"/>"
		"</instance_attributes></primitive></clone></resources>"
		"</configuration><status/></cib>");

	(void)unused;
	assert_true(state.accepts_text_order);
	assert_false(state.nodes[0].is_unlisted);
	assert_true(state.nodes[1].is_unlisted);
	assert_false(state.nodes[2].is_unlisted);
	state = state_of(CIB("", NODES, "", ""));
	assert_false(state.accepts_text_order || state.nodes[1].is_unlisted);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(an_ordinary_resource_has_nothing_to_report),
		cmocka_unit_test(
			what_an_administrator_set_is_reported_with_its_place),
		cmocka_unit_test(a_role_that_stops_nothing_is_none),
		cmocka_unit_test(
			standby_mode_may_end_with_the_nodes_next_start),
		cmocka_unit_test(the_newest_failure_has_its_exit_reason),
		cmocka_unit_test(
			a_stop_that_nothing_followed_is_reported_with_its_time),
		cmocka_unit_test(a_resource_that_is_not_there_is_absent),
		cmocka_unit_test(
			the_parameters_name_the_members_and_the_collation),
	};

	return cmocka_run_group_tests_name("test_cluster_resource", tests, NULL,
					   NULL);
}
