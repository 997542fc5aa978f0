/* SPDX-License-Identifier: LGPL-2.1-or-later */
#include "cluster/pacemaker/fencing/fencer.h"

#define ON_NODE .needs_node_power = 1
#define POWER(...) { .class = VOUCH_FENCE_CLASS_POWER, .name = __VA_ARGS__ }
#define POWER_UNLESS(name_, parameter, value_)                                 \
	{ .name = (name_),                                                     \
	  .class = VOUCH_FENCE_CLASS_POWER,                                    \
	  .parameters = { (parameter) },                                       \
	  .value = (value_) }
#define TIMER(name_) { .name = (name_), .class = VOUCH_FENCE_CLASS_TIMER }
#define RUNNING(name_) { .name = (name_), .class = VOUCH_FENCE_CLASS_RUNNING }

/* With missing_as_off the agent calls a machine "off" that its device does not know:
 * one that was moved to another host, or that is spelled otherwise. */
#define POWER_OF_THE_KNOWN(name) POWER_UNLESS(name, "missing_as_off", NULL)

/* With method=cycle it sends a reset, and does not look what becomes of it. */
#define POWER_UNLESS_CYCLED(...)                                               \
	{ .class = VOUCH_FENCE_CLASS_POWER,                                    \
	  .weak = VOUCH_FENCE_WEAK_RESET,                                      \
	  .parameters = { "method" },                                          \
	  .value = "cycle",                                                    \
	  .name = __VA_ARGS__ }

/* It sends "off" or a reset, and does not look what becomes of it. */
#define REQUEST(...) { .habit = VOUCH_FENCE_HABIT_EARLY, .name = __VA_ARGS__ }
/* It calls each machine "off" that its device does not know. */
#define POWER_OF_ANY(name_)                                                    \
	{ .name = (name_), .habit = VOUCH_FENCE_HABIT_MISSING }

static const struct vouch_fence_agent agents[] = {
	/* fence-agents: power switches, management boards, chassis */
	POWER("fence_alom", ON_NODE),
	POWER_UNLESS_CYCLED("fence_amt", ON_NODE),
	POWER_UNLESS_CYCLED("fence_amt_ws", ON_NODE),
	POWER("fence_apc"),
	POWER("fence_apc_snmp"),
	POWER_OF_THE_KNOWN("fence_bladecenter"),
	POWER("fence_cdu"),
	POWER_OF_THE_KNOWN("fence_cisco_ucs"),
	POWER("fence_cyberpower_ssh"),
	POWER("fence_drac", ON_NODE),
	POWER("fence_drac5", ON_NODE),
	POWER("fence_eaton_snmp"),
	POWER("fence_eaton_ssh"),
	POWER("fence_emerson"),
	POWER("fence_eps"),
	POWER("fence_epsr2"),
	POWER("fence_hds_cb"),
	POWER_OF_THE_KNOWN("fence_hpblade"),
	POWER("fence_ibmblade"),
	POWER("fence_ibmz"),
	POWER_UNLESS_CYCLED("fence_idrac", ON_NODE),
	POWER("fence_ilo", ON_NODE),
	POWER("fence_ilo2", ON_NODE),
	POWER_UNLESS_CYCLED("fence_ilo3", ON_NODE),
	POWER_UNLESS_CYCLED("fence_ilo3_ssh", ON_NODE),
	POWER_UNLESS_CYCLED("fence_ilo4", ON_NODE),
	POWER_UNLESS_CYCLED("fence_ilo4_ssh", ON_NODE),
	POWER_UNLESS_CYCLED("fence_ilo5", ON_NODE),
	POWER_UNLESS_CYCLED("fence_ilo5_ssh", ON_NODE),
	POWER("fence_ilo_moonshot"),
	POWER("fence_ilo_mp", ON_NODE),
	POWER_UNLESS_CYCLED("fence_ilo_ssh", ON_NODE),
	POWER_UNLESS_CYCLED("fence_imm", ON_NODE),
	POWER("fence_intelmodular"),
	POWER("fence_ipdu"),
	POWER_UNLESS_CYCLED("fence_ipmilan", ON_NODE),
	POWER_UNLESS_CYCLED("fence_ipmilanplus", ON_NODE),
	POWER("fence_ironic", ON_NODE),
	POWER("fence_lindypdu"),
	POWER("fence_lpar"),
	POWER("fence_netio"),
	POWER("fence_powerman"),
	POWER("fence_raritan"),
	POWER("fence_raritan_px3"),
	/* For so long it holds the reset line. */
	POWER_UNLESS("fence_rcd_serial", "power_wait", "0"),
	POWER("fence_redfish", ON_NODE),
	POWER("fence_rsa", ON_NODE),
	POWER("fence_rsb", ON_NODE),
	POWER("fence_shelly_gen2"),
	POWER("fence_skalar"),
	POWER("fence_tripplite_snmp"),
	POWER("fence_wti"),
	/* ... virtual machines, clouds, containers */
	POWER("fence_aliyun"),
	POWER("fence_aws"),
	/* Returns as soon as the machine is off the network, before it is off. */
	POWER_UNLESS("fence_azure_arm", "network_fencing", NULL),
	POWER("fence_docker"),
	POWER("fence_ecloud"),
	/* Resets by default, and may end before that is done. */
	{ .name = "fence_gce",
	  .class = VOUCH_FENCE_CLASS_POWER,
	  .weak = VOUCH_FENCE_WEAK_RESET,
	  .parameters = { "warntimeout", "earlyexit" } },
	POWER("fence_hetzner_cloud"),
	POWER_UNLESS_CYCLED("fence_ibm_powervs"),
	POWER("fence_ibm_vpc"),
	POWER("fence_kubevirt"),
	POWER("fence_ldom"),
	POWER("fence_nutanix_ahv"),
	POWER("fence_openstack"),
	POWER("fence_ovh"), /* another system is started in its place */
	POWER("fence_ovm"),
	POWER_UNLESS_CYCLED("fence_pve"),
	POWER("fence_rhevm"),
	POWER_OF_THE_KNOWN("fence_vbox"),
	POWER_OF_THE_KNOWN("fence_virsh"),
	POWER("fence_virt"),
	POWER("fence_vmware"),
	POWER("fence_vmware_rest"),
	POWER("fence_vmware_soap"),
	POWER("fence_vmware_vcloud"),
	POWER("fence_xenapi"),
	POWER("fence_xvm"),
	POWER_OF_ANY("fence_zvm"),
	POWER_OF_ANY("fence_zvmip"),
	/* ... the crash kernel of the machine itself reports */
	POWER("fence_kdump", ON_NODE),
	/* ... storage and switch ports */
	RUNNING("fence_aws_vpc_net"),
	RUNNING("fence_brocade"),
	RUNNING("fence_cisco_mds"),
	RUNNING("fence_ifmib"),
	RUNNING("fence_mpath"),
	RUNNING("fence_sanbox2"),
	RUNNING("fence_scsi"),
	/* ... nothing is done to the machine: the scheduler of a cloud is told, a ping
	 * is sent, a person answers, a file is written */
	RUNNING("fence_ack_manual"),
	RUNNING("fence_compute"),
	RUNNING("fence_crosslink"),
	RUNNING("fence_dummy"),
	RUNNING("fence_evacuate"),
	RUNNING("fence_heuristics_ping"),
	/* ... and of Pacemaker and sbd: timers */
	TIMER("external/sbd"),
	TIMER("fence_sbd"),
	TIMER("fence_watchdog"),
	/* cluster-glue: programs */
	REQUEST("external/drac5", ON_NODE),
	REQUEST("external/dracmc-telnet"),
	POWER_UNLESS("external/ec2", "unknown_are_stopped", "1"),
	REQUEST("external/hetzner"),
	REQUEST("external/hmchttp"),
	REQUEST("external/ibmrsa", ON_NODE),
	REQUEST("external/ibmrsa-telnet", ON_NODE),
	REQUEST("external/ipmi", ON_NODE),
	POWER("external/ippower9258"),
	POWER("external/kdumpcheck", ON_NODE),
	/* Asks the guest to restart, and does not wait for it. */
	POWER_UNLESS("external/libvirt", "reset_method", "reboot"),
	REQUEST("external/nut"),
	REQUEST("external/rackpdu"),
	REQUEST("external/riloe", ON_NODE),
	RUNNING("external/ssh"),
	POWER("external/vcenter"),
	REQUEST("external/vmware"),
	REQUEST("external/xen0"),
	POWER("external/xen0-ha"),
	/* ... and modules */
	POWER("apcmaster"),
	POWER("apcmastersnmp"),
	POWER("apcsmart"),
	POWER("baytech"),
	POWER("bladehpi"),
	POWER("cyclades"),
	REQUEST("drac3", ON_NODE),
	REQUEST("ibmhmc"),
	REQUEST("ipmilan", ON_NODE),
	RUNNING("meatware"),
	RUNNING("null"),
	POWER("nw_rpc100s"),
	POWER("rcd_serial"),
	POWER("rps10"),
	RUNNING("ssh"),
	RUNNING("suicide"),
	POWER("wti_mpc"),
	POWER("wti_nps"),
};

const struct vouch_fence_agent *vouch__fence_agent_find(const char *name)
{
	static const char rhcs[] = "rhcs/";

	/* cluster-glue runs the agents of fence-agents under this name. */
	if (strncmp(name, rhcs, sizeof(rhcs) - 1) == 0)
		name += sizeof(rhcs) - 1;
	VOUCH_EACH (agent, agents, VOUCH_COUNT(agents))
		if (strcmp(agent->name, name) == 0)
			return agent;
	return NULL;
}
