/* SPDX-License-Identifier: GPL-2.0-or-later */
/* P6-A2: before a primary is stopped for another one, Pacemaker's scheduler is
 * asked whether it would promote that one, and what is in the way is named with
 * the command to run. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <libxml/parser.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cluster/pacemaker/cib/cib_xml.h"
#include "cluster/pacemaker/placement/placement.h"

#define OP(id, task, call, rc)                                                 \
	"<lrm_rsc_op id=\"" id "\" operation=\"" task "\" interval=\"0\" "     \
	"operation_key=\"" task "_0\" call-id=\"" call "\" rc-code=\"" rc      \
	"\" "                                                                  \
	"op-status=\"0\" crm_feature_set=\"3.16.2\" "                          \
	"last-rc-change=\"1766377000\" "                                       \
	"transition-key=\"1:1:0:aaaaaaaa-0000-0000-0000-000000000000\" "       \
	"transition-magic=\"0:" rc                                             \
	";1:1:0:aaaaaaaa-0000-0000-0000-000000000000\"/>"
#define AGENT(id, type, operations)                                            \
	"<lrm_resource id=\"" id                                               \
	"\" class=\"ocf\" provider=\"pacemaker\" type=\"" type                 \
	"\">" operations "</lrm_resource>"
#define NODE(id, name, attributes, resources)                                  \
	"<node_state id=\"" id "\" uname=\"" name "\" in_ccm=\"true\" "        \
	"crmd=\"online\" join=\"member\" expected=\"member\">"                 \
	"<transient_attributes id=\"" id "\"><instance_attributes id=\"s" id   \
	"\">" attributes                                                       \
	"</instance_attributes></transient_attributes><lrm id=\"" id           \
	"\"><lrm_resources>" resources "</lrm_resources></lrm></node_state>"
#define PAIR(id, name, value)                                                  \
	"<nvpair id=\"" id "\" name=\"" name "\" value=\"" value "\"/>"

/* n1 is the primary and has the address; there is more in the constraints,
 * among n2's permanent and transient attributes, and in what was recorded of
 * the address there. */
static const char document[] =
	"<cib crm_feature_set=\"3.16.2\" validate-with=\"pacemaker-3.8\" "
	"epoch=\"20\" num_updates=\"5\" admin_epoch=\"0\" have-quorum=\"1\" "
	"dc-uuid=\"1\"><configuration><crm_config><cluster_property_set "
	"id=\"o\">" PAIR(
		"o1", "stonith-enabled",
		"false") "</cluster_property_set></crm_config><nodes><node "
			 "id=\"1\" uname=\"n1\"/>"
			 "<node id=\"2\" uname=\"n2\"><instance_attributes "
			 "id=\"p2\">%s"
			 "</instance_attributes></node></"
			 "nodes><resources><clone id=\"db-clone\">"
			 "<meta_attributes id=\"m\">" PAIR(
				 "m1", "promotable",
				 "true") "</meta_attributes><primitive "
					 "id=\"db\" class=\"ocf\" "
					 "provider=\"pacemaker\" "
					 "type=\"Stateful\"/></"
					 "clone><primitive id=\"vip\" "
					 "class=\"ocf\" provider=\"pacemaker\" "
					 "type=\"Dummy\">"
					 "<meta_attributes id=\"v\">" PAIR(
						 "v1", "migration-threshold",
						 "1") "</meta_attributes></"
						      "primitive></"
						      "resources><constraints>"
						      "<rsc_colocation "
						      "id=\"c1\" rsc=\"vip\" "
						      "with-rsc=\"db-clone\" "
						      "with-rsc-role="
						      "\"Promoted\" "
						      "score=\"INFINITY\"/>%s</"
						      "constraints>"
						      "</"
						      "configuration><"
						      "status>" NODE(
							      "1", "n1",
							      PAIR("s11",
								   "master-db",
								   "1000"),
							      AGENT("db",
								    "Stateful",
								    OP("db_"
								       "last_0",
								       "promot"
								       "e",
								       "20",
								       "0"))
								      AGENT("vi"
									    "p",
									    "Du"
									    "mm"
									    "y",
									    OP("vip_last_0",
									       "start",
									       "21",
									       "0")))
							      NODE("2", "n2",
								   PAIR("s21",
									"master"
									"-db",
									"900") "%s",
								   AGENT("db",
									 "State"
									 "ful",
									 OP("db"
									    "_l"
									    "as"
									    "t_"
									    "0",
									    "st"
									    "ar"
									    "t",
									    "2"
									    "0",
									    "0"))
									   AGENT("vip",
										 "Dummy",
										 "%s")) "</status></cib>";

struct simulated {
	const char *permanent, *constraints, *transient, *recorded;
	const char *says[3]; /* NULL: it would be promoted */
};

/* The address's resource-stickiness; NULL: it has none. */
static const char *stickiness;

static void stickiness_add(xmlNode *cib)
{
	xmlNode *pair = xmlNewChild(
		(xmlNode *)vouch__xml_by_id(cib, "meta_attributes", "v"), NULL,
		BAD_CAST "nvpair", NULL);

	assert_non_null(xmlNewProp(pair, BAD_CAST "id", BAD_CAST "v2"));
	assert_non_null(xmlNewProp(pair, BAD_CAST "name",
				   BAD_CAST "resource-stickiness"));
	assert_non_null(
		xmlNewProp(pair, BAD_CAST "value", BAD_CAST stickiness));
}

static void simulate(const struct simulated *simulated)
{
	char text[16384];
	struct vouch_error error = { 0 };
	enum vouch_error_code code;
	xmlDoc *cib;

	(void)snprintf(text, sizeof(text), document, simulated->permanent,
		       simulated->constraints, simulated->transient,
		       simulated->recorded);
	cib = xmlReadMemory(text, (int)strlen(text), NULL, NULL, 0);
	assert_non_null(cib);
	if (stickiness)
		stickiness_add(xmlDocGetRootElement(cib));
	code = vouch__cib_primary_simulate(xmlDocGetRootElement(cib), "db",
					   "n2", &error);
	xmlFreeDoc(cib);
	if (code != (simulated->says[0] ? VOUCH_E_STATE : VOUCH_OK))
		fail_msg("%d: %s", (int)code, error.text);
	for (int i = 0; i < 3 && simulated->says[i]; i++) {
		if (!strstr(error.text, simulated->says[i]))
			fail_msg("not said, '%s': %s", simulated->says[i],
				 error.text);
	}
}

#define NOT_THERE OP("vip_last_0", "monitor", "10", "7")
#define FAILED                                                                 \
	OP("vip_last_failure_0", "start", "21", "1")                           \
	OP("vip_last_0", "stop", "22", "0")
#define COUNTED PAIR("s22", "fail-count-vip#start_0", "INFINITY")
#define CLEANUP "run: crm_resource --cleanup --resource vip --node n2"
#define BANNED                                                                 \
	"<rsc_location id=\"cli-ban-vip-on-n2\" rsc=\"vip\" role=\"Started\" " \
	"node=\"n2\" score=\"-INFINITY\"/>"

static void test_it_would(void **state)
{
	(void)state;
	simulate(&(struct simulated){ "", "", "", NOT_THERE, { NULL } });
	/* Of an earlier switchover, which is replaced. */
	simulate(&(struct simulated){
		"",
		"<rsc_location id=\"cli-prefer-db-clone\" rsc=\"db-clone\" "
		"role=\"Promoted\" node=\"n1\" score=\"INFINITY\"/>",
		"",
		NOT_THERE,
		{ NULL } });
}

static void test_the_address_failed_there(void **state)
{
	(void)state;
	simulate(&(struct simulated){
		"", "", COUNTED, FAILED, { "vip failed on n2", CLEANUP } });
}

static void test_a_constraint(void **state)
{
	(void)state;
	simulate(&(struct simulated){
		"",
		BANNED,
		"",
		NOT_THERE,
		{ "cli-ban-vip-on-n2",
		  "//rsc_location[@id='cli-ban-vip-on-n2']" } });
	simulate(&(struct simulated){
		"",
		"<rsc_location id=\"home\" rsc=\"db-clone\"><rule id=\"r\" "
		"role=\"Promoted\" score=\"-INFINITY\"><expression id=\"e\" "
		"attribute=\"#uname\" operation=\"ne\" value=\"n1\"/></rule>"
		"</rsc_location>",
		"",
		NOT_THERE,
		{ "the constraint home" } });
}

static void test_a_colocation_the_wrong_way_round(void **state)
{
	(void)state;
	simulate(&(struct simulated){
		"",
		"<rsc_colocation id=\"c2\" rsc=\"db-clone\" with-rsc=\"vip\" "
		"rsc-role=\"Promoted\" score=\"INFINITY\"/>",
		"",
		NOT_THERE,
		{ "c2 colocates the database with vip",
		  "run: cibadmin --delete --xpath "
		  "\"//rsc_colocation[@id='c2']\"" } });
}

static void test_a_sticky_address(void **state)
{
	(void)state;
	stickiness = "INFINITY";
	simulate(&(struct simulated){ "", "", "", NOT_THERE, { NULL } });
	simulate(&(struct simulated){
		"", "", COUNTED, FAILED, { "vip failed on n2", CLEANUP } });
	stickiness = "5000";
	simulate(&(struct simulated){ "", "", "", NOT_THERE, { NULL } });
	stickiness = NULL;
}

static void test_standby_mode(void **state)
{
	(void)state;
	simulate(&(struct simulated){ PAIR("p21", "standby", "on"),
				      "",
				      "",
				      NOT_THERE,
				      { "n2 is in standby mode",
					"crm_standby --node n2 --delete" } });
}

static void test_all_that_is_in_the_way(void **state)
{
	(void)state;
	simulate(&(struct simulated){
		"",
		BANNED,
		COUNTED,
		FAILED,
		{ "vip failed on n2", "cli-ban-vip-on-n2", " && " } });
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_it_would),
		cmocka_unit_test(test_the_address_failed_there),
		cmocka_unit_test(test_a_constraint),
		cmocka_unit_test(test_a_colocation_the_wrong_way_round),
		cmocka_unit_test(test_a_sticky_address),
		cmocka_unit_test(test_standby_mode),
		cmocka_unit_test(test_all_that_is_in_the_way),
	};

	/* It comes with Pacemaker's commands, which a build does not need. */
	if (access("/usr/sbin/crm_simulate", X_OK) != 0)
		return 77;
	return cmocka_run_group_tests_name("cluster_simulate", tests, NULL,
					   NULL);
}
