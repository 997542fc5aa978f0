/* SPDX-License-Identifier: GPL-2.0-or-later */
/* Which fence devices prove something (P6-A1): the table of agents, what parameters make
 * of them, and fencing levels. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <glob.h>
#include <libxml/parser.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster/pacemaker/fencing/fencer.h"

#define DEVICE(id, type, inside)                                               \
	"<primitive id=\"" id "\" class=\"stonith\" type=\"" type "\">" inside \
	"</primitive>"
#define WITH(name, value)                                                      \
	"<instance_attributes id=\"a-" name "\"><nvpair id=\"n-" name "\" "    \
	"name=\"" name "\" value=\"" value "\"/></instance_attributes>"
#define UNFENCING                                                              \
	"<meta_attributes id=\"m\"><nvpair id=\"n\" name=\"provides\" "        \
	"value=\"unfencing\"/></meta_attributes>"
#define LEVEL(target, index, devices)                                          \
	"<fencing-level id=\"l\" " target " index=\"" index "\" devices=\""   \
	devices "\"/>"
#define IPMI DEVICE("ipmi", "fence_ipmilan", "")
#define PING DEVICE("ping", "fence_heuristics_ping", "")
#define SBD DEVICE("sbd", "fence_sbd", "")
#define NEW DEVICE("new", "fence_new", "")

static void read_devices(const char *resources, const char *levels,
			 struct vouch_fence_devices *devices,
			 enum vouch_answer *timer)
{
	char text[8192];
	xmlDoc *document;

	(void)snprintf(text, sizeof(text),
		       "<cib><configuration><crm_config/><nodes>"
		       "<node id=\"1\" uname=\"n1\"><instance_attributes id=\"x\">"
		       "<nvpair id=\"y\" name=\"rack\" value=\"r1\"/>"
		       "</instance_attributes></node>"
		       "<node id=\"2\" uname=\"n2\"/>"
		       "<node id=\"far\" uname=\"far\" type=\"remote\"/></nodes>"
		       "<resources>%s</resources><fencing-topology>%s"
		       "</fencing-topology></configuration></cib>",
		       resources, levels);
	document = xmlReadMemory(text, (int)strlen(text), NULL, NULL,
				 XML_PARSE_NOERROR);
	assert_non_null(document);
	vouch__cib_devices_read(xmlDocGetRootElement(document), devices);
	*timer = vouch__cib_timer_read(xmlDocGetRootElement(document), devices);
	xmlFreeDoc(document);
}

struct device_case {
	const char *resources, *levels;
	const char *doubts; /* "f2 agent, ..." */
	enum vouch_answer timer;
};

static void check(const struct device_case *cases, size_t count)
{
	static const char *const kinds[] = { "running", "parameter", "agent" };
	size_t i;

	for (i = 0; i < count; i++) {
		struct vouch_fence_devices devices;
		enum vouch_answer timer;
		char found[1024] = "";
		uint32_t j;

		read_devices(cases[i].resources, cases[i].levels, &devices,
			     &timer);
		for (j = 0; j < devices.doubt_count; j++) {
			size_t used = strlen(found);

			(void)snprintf(found + used, sizeof(found) - used,
				       "%s%s %s%s%s", j ? ", " : "",
				       devices.doubts[j].device,
				       kinds[devices.doubts[j].kind],
				       devices.doubts[j].parameter[0] ? " " : "",
				       devices.doubts[j].parameter);
		}
		if (strcmp(found, cases[i].doubts) != 0 ||
		    timer != cases[i].timer)
			fail_msg("%s with %s: '%s', timer %d", cases[i].resources,
				 cases[i].levels, found, timer);
	}
}
#define CHECK(cases) check(cases, sizeof(cases) / sizeof((cases)[0]))

#define PDU DEVICE("pdu", "fence_apc", "")
#define OF_N1(index, devices) LEVEL("target=\"n1\"", index, devices)
#define STOPPED                                                                \
	"<meta_attributes id=\"m\"><nvpair id=\"n\" name=\"target-role\" "     \
	"value=\"Stopped\"/></meta_attributes>"

static void a_board_loses_power_with_its_node(void **state)
{
	static const struct {
		const char *watchdog_timeout, *resources, *levels, *unpowered;
	} cases[] = {
		{ "0", "", "", "" },
		{ "0", IPMI, "", "n1, n2" },
		{ "0", IPMI DEVICE("ilo", "fence_redfish", ""), "", "n1, n2" },
		{ "0", PDU, "", "" },
		{ "0", DEVICE("vm", "fence_virsh", ""), "", "" },
		{ "0", DEVICE("cloud", "fence_aws", ""), "", "" },
		{ "0", IPMI PDU, "", "" },
		{ "0", IPMI SBD, "", "" },
		{ "0", IPMI DEVICE("pdu", "fence_apc", WITH("pcmk_host_list", "n1")),
		  "", "n2" },
		{ "0", IPMI PDU, OF_N1("1", "ipmi"), "n1" },
		{ "0", IPMI PDU, OF_N1("1", "ipmi") OF_N1("2", "pdu"), "" },
		{ "0", IPMI PDU, OF_N1("1", "pdu,ipmi"), "n1" },
		{ "0", IPMI PDU, OF_N1("1", "ipmi") OF_N1("1", "pdu"), "n1" },
		{ "0", IPMI DEVICE("pdu", "fence_apc", STOPPED),
		  OF_N1("1", "ipmi") OF_N1("2", "pdu"), "n1, n2" },
		{ "0", IPMI DEVICE("kdump", "fence_kdump", ""),
		  OF_N1("1", "kdump") OF_N1("2", "ipmi"), "n1, n2" },
		{ "0", IPMI, OF_N1("1", "ipmi") OF_N1("2", "watchdog"), "n1, n2" },
		{ "10s", IPMI, "", "" },
		{ "10s", IPMI, OF_N1("1", "ipmi"), "n1" },
		{ "10s", IPMI, OF_N1("1", "ipmi") OF_N1("2", "watchdog"), "" },
		{ "10s", IPMI DEVICE("watchdog", "fence_watchdog",
				     WITH("pcmk_host_list", "n1")), "", "n2" },
	};

	(void)state;
	for (size_t i = 0; i < VOUCH_COUNT(cases); i++) {
		struct vouch_fence_devices devices;
		char text[4096];
		xmlDoc *document;

		VOUCH_PRINT(text,
			    "<cib><configuration><crm_config><cluster_property_set "
			    "id=\"c\"><nvpair id=\"w\" name=\"stonith-watchdog-timeout\" "
			    "value=\"%s\"/></cluster_property_set></crm_config><nodes>"
			    "<node id=\"1\" uname=\"n1\"/><node id=\"2\" uname=\"n2\"/>"
			    "</nodes><resources>%s</resources><fencing-topology>%s"
			    "</fencing-topology></configuration></cib>",
			    cases[i].watchdog_timeout, cases[i].resources,
			    cases[i].levels);
		document = xmlReadMemory(text, (int)strlen(text), NULL, NULL, 0);
		assert_non_null(document);
		vouch__cib_devices_read(xmlDocGetRootElement(document), &devices);
		xmlFreeDoc(document);
		if (strcmp(devices.unpowered, cases[i].unpowered) != 0)
			fail_msg("case %zu: '%s'", i, devices.unpowered);
	}
}

static void a_device_that_leaves_the_node_running_is_named(void **state)
{
	static const struct device_case cases[] = {
		{ "", "", "", VOUCH_NO },
		{ IPMI, "", "", VOUCH_NO },
		{ IPMI DEVICE("f2", "fence_scsi", ""), "", "f2 running",
		  VOUCH_UNKNOWN },
		{ "<clone id=\"c\">" DEVICE("f3", "fence_mpath", "") "</clone>",
		  "", "f3 running", VOUCH_UNKNOWN },
		{ DEVICE("f4", "fence_new", UNFENCING), "", "f4 running",
		  VOUCH_UNKNOWN },
		{ DEVICE("f5", "external/ssh", ""), "", "f5 running",
		  VOUCH_UNKNOWN },
		{ DEVICE("f6", "fence_evacuate", "")
		  DEVICE("f7", "fence_compute", "") PING,
		  "", "f6 running, f7 running, ping running", VOUCH_UNKNOWN },
		{ "<template id=\"t\" class=\"stonith\" type=\"fence_scsi\"/>"
		  "<primitive id=\"f8\" template=\"t\"/>",
		  "", "f8 running", VOUCH_UNKNOWN },
		{ "<template id=\"t\" class=\"stonith\" type=\"fence_ipmilan\"/>"
		  "<primitive id=\"f9\" template=\"t\"/>",
		  "", "", VOUCH_NO },
		{ "<primitive id=\"p\" class=\"ocf\" provider=\"vouch\" "
		  "type=\"fence_scsi\"/>",
		  "", "", VOUCH_NO },
	};

	(void)state;
	CHECK(cases);
}

/* Only the operator can say what such a one does; not even that where it has no name. */
static void an_agent_that_is_not_known_is_no_proof(void **state)
{
	static const struct device_case cases[] = {
		{ NEW, "", "new agent", VOUCH_NO },
		{ DEVICE("f", "external/own", ""), "", "f agent", VOUCH_NO },
		{ NEW DEVICE("f", "fence_scsi", ""), "", "new agent, f running",
		  VOUCH_UNKNOWN },
		{ "<primitive id=\"f\" template=\"gone\"/>", "", "f agent",
		  VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_legacy", ""), "", "f agent", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_legacy", WITH("plugin", "external/ssh")), "",
		  "f running", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_legacy", WITH("plugin", "external/ec2")),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_legacy", WITH("plugin", "external/ipmi")),
		  "", "f agent", VOUCH_NO },
		{ DEVICE("f", "rhcs/fence_scsi", ""), "", "f running",
		  VOUCH_UNKNOWN },
		{ DEVICE("$(id)", "$(id)", ""), "", "unclear agent",
		  VOUCH_UNKNOWN },
	};

	(void)state;
	CHECK(cases);
}

static void a_parameter_may_take_the_power_out_of_it(void **state)
{
	static const struct device_case cases[] = {
		{ DEVICE("f", "fence_azure_arm", ""), "", "", VOUCH_NO },
		/* fence-agents looks whether a switch is there, not at its value. */
		{ DEVICE("f", "fence_azure_arm", WITH("network-fencing", "0")),
		  "", "f parameter network-fencing", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_azure_arm", WITH("network-fencing", "")),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_virsh", WITH("missing_as_off", "false")), "",
		  "f parameter missing_as_off", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_azure_arm", WITH("network-fencing", "1")),
		  "", "f parameter network-fencing", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_azure_arm", WITH("network_fencing", "on")),
		  "", "f parameter network_fencing", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_virsh", WITH("missing_as_off", "true")), "",
		  "f parameter missing_as_off", VOUCH_UNKNOWN },
		{ DEVICE("f", "external/libvirt", WITH("reset_method", "reboot")),
		  "", "f parameter reset_method", VOUCH_UNKNOWN },
		{ DEVICE("f", "external/libvirt",
			 WITH("reset_method", "power_cycle")),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_ipmilan", WITH("pcmk_off_action", "status")),
		  "", "f parameter pcmk_off_action", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_new",
			 WITH("pcmk_reboot_action", "metadata")),
		  "", "f parameter pcmk_reboot_action", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_ipmilan",
			 WITH("pcmk_reboot_action", "off")
			 WITH("pcmk_monitor_action", "metadata")
			 WITH("pcmk_off_action", "OFF")),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_apc", WITH("pcmk_host_map", "n1:4;n2:5;far:4")),
		  "", "f parameter pcmk_host_map", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_apc", WITH("pcmk_host_map", "n1:4,5;n2:4,6")),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_apc",
			 WITH("pcmk_host_map", "n1:4 n1.example:4 n2:44 n3:4")),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_xvm", WITH("option", "status")), "",
		  "f parameter option", VOUCH_UNKNOWN },
		{ "<template id=\"t\" class=\"stonith\" type=\"fence_ipmilan\">"
		  WITH("pcmk_off_action", "monitor") "</template>"
		  "<primitive id=\"f\" template=\"t\"/>",
		  "", "f parameter pcmk_off_action", VOUCH_UNKNOWN },
	};

	(void)state;
	CHECK(cases);
}

#define CYCLE WITH("method", "cycle")
#define METHOD "f parameter method"
#define IN_A_GROUP(with, inside)                                               \
	"<group id=\"g\">" with DEVICE("f", "fence_ipmilan", inside) "</group>"
#define TEMPLATE(with, inside)                                                 \
	"<template id=\"t\" class=\"stonith\" type=\"fence_ipmilan\">" with      \
	"</template><primitive id=\"f\" template=\"t\">" inside "</primitive>"
#define RULED(name, value)                                                     \
	"<instance_attributes id=\"r\"><rule id=\"ru\" score=\"1\"/>"          \
	"<nvpair id=\"rn\" name=\"" name "\" value=\"" value "\"/>"            \
	"</instance_attributes>"

/* P6-A1: such a one reports a success when its request is taken. */
static void a_reset_that_is_not_waited_for_proves_nothing(void **state)
{
	static const struct device_case cases[] = {
		{ DEVICE("f", "fence_ipmilan", CYCLE), "", METHOD, VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_idrac", WITH("method", "CYCLE")), "", METHOD,
		  VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_ilo4", WITH("method", " cycle ")), "", METHOD,
		  VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_ilo5_ssh",
			 WITH("method", "&quot;Cycle&quot;")),
		  "", METHOD, VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_pve", CYCLE) DEVICE("f2", "fence_amt", CYCLE)
		  DEVICE("f3", "fence_ibm_powervs", CYCLE)
		  DEVICE("f4", "fence_imm", CYCLE) DEVICE("f5", "fence_ilo3", CYCLE),
		  "", METHOD ", f2 parameter method, f3 parameter method, "
		  "f4 parameter method, f5 parameter method", VOUCH_UNKNOWN },
		/* That one has no such method, or waits. */
		{ DEVICE("f", "fence_apc", CYCLE) DEVICE("f2", "fence_redfish", CYCLE)
		  DEVICE("f3", "fence_gce", CYCLE),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_ipmilan", WITH("method", "onoff")), "", "",
		  VOUCH_NO },
		/* From wherever Pacemaker takes it, and not where a nearer one counts. */
		{ TEMPLATE(CYCLE, ""), "", METHOD, VOUCH_UNKNOWN },
		{ TEMPLATE(CYCLE, WITH("method", "onoff")), "", "", VOUCH_NO },
		{ TEMPLATE(CYCLE, RULED("method", "onoff")), "", METHOD,
		  VOUCH_UNKNOWN },
		{ TEMPLATE("<instance_attributes id=\"s\" score=\"9\">"
			   "<nvpair id=\"sn\" name=\"method\" value=\"cycle\"/>"
			   "</instance_attributes>", WITH("method", "onoff")),
		  "", METHOD, VOUCH_UNKNOWN },
		{ IN_A_GROUP(CYCLE, ""), "", METHOD, VOUCH_UNKNOWN },
		{ IN_A_GROUP(CYCLE, WITH("method", "onoff")), "", "", VOUCH_NO },
		{ IPMI "<primitive id=\"f\" class=\"stonith\" type=\"fence_imm\">"
		  "<instance_attributes id-ref=\"a-method\"/></primitive>"
		  "<primitive id=\"p\" class=\"ocf\" type=\"x\">" CYCLE
		  "</primitive>",
		  "", METHOD, VOUCH_UNKNOWN },
	};

	(void)state;
	CHECK(cases);
}

/* A device that is only ever told "off" waits, whatever its method. */
static void what_is_told_off_is_not_reset(void **state)
{
	static const struct device_case cases[] = {
		{ DEVICE("f", "fence_ipmilan",
			 CYCLE WITH("pcmk_reboot_action", "off")),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_ipmilan",
			 CYCLE WITH("pcmk_reboot_action", "reboot")),
		  "", METHOD, VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_ipmilan",
			 CYCLE RULED("pcmk_reboot_action", "off")),
		  "", METHOD, VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_ipmilan",
			 CYCLE WITH("pcmk_reboot_action", "off")
			 WITH("pcmk_off_action", "reboot")),
		  "", METHOD, VOUCH_UNKNOWN },
		/* So it is told in a level with others. */
		{ DEVICE("f", "fence_ipmilan", CYCLE) IPMI PING,
		  LEVEL("target-pattern=\"n\"", "1", "f,ping"), "", VOUCH_NO },
		{ DEVICE("f", "fence_ipmilan", CYCLE) IPMI,
		  LEVEL("target-pattern=\"n\"", "1", "f"), METHOD, VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_ipmilan",
			 CYCLE WITH("pcmk_off_action", "reboot")) PING,
		  LEVEL("target-pattern=\"n\"", "1", "f,ping"), METHOD,
		  VOUCH_UNKNOWN },
	};

	(void)state;
	CHECK(cases);
}

static void a_cloud_that_is_not_waited_for_proves_nothing(void **state)
{
	static const struct device_case cases[] = {
		{ DEVICE("f", "fence_gce", WITH("warntimeout", "60")), "",
		  "f parameter warntimeout", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_gce", WITH("earlyexit", "1")), "",
		  "f parameter earlyexit", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_gce",
			 WITH("warntimeout", "60") WITH("method", "onoff")),
		  "", "", VOUCH_NO },
	};

	(void)state;
	CHECK(cases);
}

/* Its success says as much as the machine behind it: an operator knows that. */
static void an_agent_that_never_waits_is_no_proof(void **state)
{
	static const char *const names[] = { "external/ipmi", "external/drac5",
					     "external/riloe", "external/nut" };
	struct vouch_fence_devices devices;
	enum vouch_answer timer;
	size_t i;

	(void)state;
	read_devices(DEVICE("f", "fence_zvmip", ""), "", &devices, &timer);
	assert_int_equal(devices.doubt_count, 1);
	assert_int_equal(devices.doubts[0].kind, VOUCH_FENCE_DOUBT_AGENT);
	assert_int_equal(timer, VOUCH_NO);
	for (i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const struct vouch_fence_agent *agent =
			vouch__fence_agent_find(names[i]);

		assert_non_null(agent);
		assert_int_equal(agent->class, VOUCH_FENCE_CLASS_UNKNOWN);
	}
}

static void a_timer_is_one(void **state)
{
	static const struct device_case cases[] = {
		{ SBD, "", "", VOUCH_YES },
		{ DEVICE("f", "external/sbd", ""), "", "", VOUCH_YES },
		/* Pacemaker's own, while stonith-watchdog-timeout is not set. */
		{ DEVICE("f", "fence_watchdog", "") IPMI, "", "", VOUCH_NO },
		{ SBD DEVICE("f", "fence_scsi", ""), "", "f running",
		  VOUCH_UNKNOWN },
	};

	(void)state;
	CHECK(cases);
}

#define BOTH(index, devices)                                                   \
	LEVEL("target=\"n1\"", index, devices)                                 \
	LEVEL("target=\"n2\"", index, devices)

/* Every device of a level has to succeed; a level that does without power is none. */
static void a_level_is_as_good_as_its_best_device(void **state)
{
	static const struct device_case cases[] = {
		{ PING IPMI, BOTH("1", "ping,ipmi"), "", VOUCH_NO },
		{ PING IPMI, BOTH("1", "ipmi") BOTH("2", "ping"), "ping running",
		  VOUCH_UNKNOWN },
		{ PING IPMI, BOTH("1", "ping") BOTH("1", "ipmi"), "", VOUCH_NO },
		{ PING SBD, BOTH("1", "ping,sbd"), "", VOUCH_YES },
		{ PING NEW, BOTH("1", "ping,new"), "new agent", VOUCH_NO },
		{ SBD IPMI, BOTH("1", "ipmi") BOTH("2", "sbd"), "", VOUCH_YES },
		/* What no level names is not used. */
		{ PING IPMI, BOTH("1", "ipmi"), "", VOUCH_NO },
		/* n2 has no level: any device may be used. */
		{ PING IPMI, LEVEL("target=\"n1\"", "1", "ping,ipmi"),
		  "ping running", VOUCH_UNKNOWN },
		{ PING IPMI, LEVEL("target-pattern=\"^n[12]$\"", "1", "ping,ipmi"),
		  "", VOUCH_NO },
		{ PING IPMI, LEVEL("target-pattern=\"n1\"", "1", "ping,ipmi"),
		  "ping running", VOUCH_UNKNOWN },
		{ PING IPMI,
		  LEVEL("target-attribute=\"rack\" target-value=\"r1\"", "1",
			"ping,ipmi")
		  LEVEL("target=\"N2\"", "1", "ipmi"),
		  "", VOUCH_NO },
		{ IPMI, BOTH("1", "watchdog"), "", VOUCH_YES },
		{ IPMI, BOTH("1", "ipmi,gone"), "", VOUCH_NO },
		{ IPMI, BOTH("1", "gone"), "gone agent", VOUCH_UNKNOWN },
		/* A remote node may be fenced by what it likes. */
		{ PING IPMI, BOTH("1", "ipmi") LEVEL("target=\"far\"", "1", "ping"),
		  "", VOUCH_NO },
	};

	(void)state;
	CHECK(cases);
}

static void a_device_for_other_nodes_does_no_harm(void **state)
{
	static const struct device_case cases[] = {
		{ DEVICE("f", "fence_compute", WITH("pcmk_host_list", "far")), "",
		  "", VOUCH_NO },
		{ DEVICE("f", "fence_compute", WITH("pcmk_host_list", "far, n2")),
		  "", "f running", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_compute", WITH("pcmk_host_map", "far:n1")),
		  "", "", VOUCH_NO },
		{ DEVICE("f", "fence_compute",
			 WITH("pcmk_host_map", "far:4,5;n1:6")),
		  "", "f running", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_compute",
			 WITH("pcmk_host_list", "far")
			 WITH("pcmk_host_check", "none")),
		  "", "f running", VOUCH_UNKNOWN },
		{ DEVICE("f", "fence_scsi",
			 "<meta_attributes id=\"m\"><nvpair id=\"n\" "
			 "name=\"target-role\" value=\"Stopped\"/>"
			 "</meta_attributes>"),
		  "", "", VOUCH_NO },
	};

	(void)state;
	CHECK(cases);
}

static void more_doubts_than_fit_are_no_fewer(void **state)
{
	struct vouch_fence_devices devices;
	enum vouch_answer timer;
	char text[4096] = "";
	int i;

	(void)state;
	for (i = 0; i <= VOUCH_FENCE_DOUBTS_MAX; i++) {
		size_t used = strlen(text);

		(void)snprintf(text + used, sizeof(text) - used,
			       "<primitive id=\"f%d\" class=\"stonith\" "
			       "type=\"fence_new%d\"/>", i, i);
	}
	read_devices(text, "", &devices, &timer);
	assert_int_equal(devices.doubt_count, VOUCH_FENCE_DOUBTS_MAX);
	assert_int_equal(devices.more, 1);
	assert_int_equal(timer, VOUCH_UNKNOWN);
}

/* --- the table ------------------------------------------------------------ */

/* Those that people fence with: a veto for one of them would be a fault. */
static void what_people_use_needs_no_parameter(void **state)
{
	static const char *const names[] = {
		"fence_ipmilan", "fence_idrac", "fence_ilo4", "fence_ilo5",
		"fence_drac5", "fence_redfish", "fence_apc", "fence_apc_snmp",
		"fence_vmware_soap", "fence_vmware_rest", "fence_virsh",
		"fence_xvm", "fence_virt", "fence_aws", "fence_gce",
		"fence_azure_arm", "fence_pve", "fence_openstack", "fence_rhevm",
		"fence_lpar", "fence_kdump", "external/vcenter",
		"external/libvirt", "external/ec2",
	};
	size_t i;

	(void)state;
	for (i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		const struct vouch_fence_agent *agent =
			vouch__fence_agent_find(names[i]);

		if (!agent || agent->class != VOUCH_FENCE_CLASS_POWER)
			fail_msg("%s", names[i]);
	}
	assert_null(vouch__fence_agent_find("fence_"));
	assert_null(vouch__fence_agent_find(""));
}

/* Every agent of Debian 12 and 13, of fence-agents, fence-virt, pacemaker and
 * cluster-glue. */
static void the_table_has_every_agent_of_the_packages(void **state)
{
	static const char names[] =
		"ack_manual aliyun alom amt apc apc_snmp aws azure_arm "
		"bladecenter brocade cdu cisco_mds cisco_ucs compute crosslink "
		"cyberpower_ssh docker drac drac5 dummy eaton_snmp eaton_ssh "
		"ecloud emerson eps epsr2 evacuate gce hds_cb heuristics_ping "
		"hpblade ibm_powervs ibm_vpc ibmblade ibmz idrac ifmib ilo ilo2 "
		"ilo3 ilo3_ssh ilo4 ilo4_ssh ilo5 ilo5_ssh ilo_moonshot ilo_mp "
		"ilo_ssh imm intelmodular ipdu ipmilan ipmilanplus ironic kdump "
		"kubevirt ldom lindypdu lpar mpath netio nutanix_ahv openstack "
		"ovh ovm powerman pve raritan raritan_px3 rcd_serial redfish "
		"rhevm rsa rsb sanbox2 sbd scsi skalar tripplite_snmp vbox virsh "
		"virt vmware vmware_rest vmware_soap vmware_vcloud watchdog wti "
		"xenapi xvm zvmip";
	const char *at = names;

	(void)state;
	while (*at) {
		size_t length = strcspn(at, " ");
		char name[64];

		(void)snprintf(name, sizeof(name), "fence_%.*s", (int)length, at);
		if (!vouch__fence_agent_find(name))
			fail_msg("the table lacks %s", name);
		at += length;
		at += strspn(at, " ");
	}
}

/* They load other agents, which the table has, or are none. */
static int is_none(const char *name)
{
	static const char *const names[] = { "fence_legacy", "fence_virtd",
					     "external", "rhcs" };
	size_t i;

	for (i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		if (strcmp(name, names[i]) == 0)
			return 1;
	}
	return 0;
}

static size_t installed(const char *pattern, const char *prefix, const char *suffix)
{
	glob_t found;
	size_t i, count;

	if (glob(pattern, 0, NULL, &found) != 0)
		return 0;
	for (i = 0; i < found.gl_pathc; i++) {
		const char *file = strrchr(found.gl_pathv[i], '/') + 1;
		char name[128];

		(void)snprintf(name, sizeof(name), "%s%.*s", prefix,
			       (int)(strlen(file) - strlen(suffix)), file);
		if (!is_none(name) && !vouch__fence_agent_find(name))
			fail_msg("the table lacks %s, which is installed here",
				 name);
	}
	count = found.gl_pathc;
	globfree(&found);
	return count;
}

static void the_table_has_every_agent_of_this_machine(void **state)
{
	size_t count = installed("/usr/sbin/fence_*", "", "");

	(void)state;
	count += installed("/usr/lib/stonith/plugins/external/*", "external/", "");
	count += installed("/usr/lib/stonith/plugins/stonith2/*.so", "", ".so");
	print_message("%zu agents are installed here\n", count);
	if (count == 0)
		skip();
}

/* Each recipe of contrib/examples/fencing, as pcs has loaded it. Only a watchdog needs a parameter of vouch. */
static void every_fencing_recipe_is_proof(void **state)
{
	const char *top = getenv("TOP_SRCDIR");
	char pattern[4096];
	glob_t recipes;

	(void)state;
	(void)snprintf(pattern, sizeof(pattern), "%s/tests/examples/made/fencing-*.xml", top ? top : ".");
	assert_int_equal(glob(pattern, 0, NULL, &recipes), 0);
	for (size_t i = 0; i < recipes.gl_pathc; i++) {
		const char *name = strrchr(recipes.gl_pathv[i], '/');
		xmlDoc *document = xmlReadFile(recipes.gl_pathv[i], NULL, 0);
		int has_watchdog = strstr(name, "watchdog") || strstr(name, "hypervisor");
		struct vouch_fence_devices devices;

		print_message("%s\n", name + 1);
		assert_non_null(document);
		vouch__cib_devices_read(xmlDocGetRootElement(document), &devices);
		assert_int_equal(devices.doubt_count, 0);
		assert_int_equal(vouch__cib_timer_read(xmlDocGetRootElement(document), &devices), has_watchdog ? VOUCH_YES : VOUCH_NO);
		xmlFreeDoc(document);
	}
	globfree(&recipes);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_device_that_leaves_the_node_running_is_named),
		cmocka_unit_test(an_agent_that_is_not_known_is_no_proof),
		cmocka_unit_test(a_parameter_may_take_the_power_out_of_it),
		cmocka_unit_test(a_reset_that_is_not_waited_for_proves_nothing),
		cmocka_unit_test(what_is_told_off_is_not_reset),
		cmocka_unit_test(a_cloud_that_is_not_waited_for_proves_nothing),
		cmocka_unit_test(an_agent_that_never_waits_is_no_proof),
		cmocka_unit_test(a_timer_is_one),
		cmocka_unit_test(a_board_loses_power_with_its_node),
		cmocka_unit_test(a_level_is_as_good_as_its_best_device),
		cmocka_unit_test(a_device_for_other_nodes_does_no_harm),
		cmocka_unit_test(more_doubts_than_fit_are_no_fewer),
		cmocka_unit_test(what_people_use_needs_no_parameter),
		cmocka_unit_test(the_table_has_every_agent_of_the_packages),
		cmocka_unit_test(the_table_has_every_agent_of_this_machine),
		cmocka_unit_test(every_fencing_recipe_is_proof),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
