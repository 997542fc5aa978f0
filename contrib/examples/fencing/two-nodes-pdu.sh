#!/bin/sh
# Fencing of two nodes through IPMI boards, with switched power outlets as the fallback. Each node has two power supplies,
# on two power distribution units (PDUs). A watchdog cannot be the fallback, because both nodes keep quorum in a partition.
# Not run against a real device: the parameters were only checked against the fence agent's metadata.
# 1. Change the node names, the addresses and the outlets. On both nodes, the scripts must print the devices' passwords.
# 2. On one node, run: sh two-nodes-pdu.sh
set -eu
# Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*.
prefix=stonith
if crm_attribute --list-options=cluster 2>/dev/null | grep -q fencing-timeout; then prefix=fencing; fi
pcs cluster cib fencing.xml
# In a partition, the delay lets the primary fence first.
pcs -f fencing.xml property set $prefix-enabled=true $prefix-timeout=25s priority-fencing-delay=15s
pcs -f fencing.xml resource defaults update priority=1

pdu() { # NAME ADDRESS OUTLETS
	pcs -f fencing.xml stonith create "$1" fence_apc_snmp \
		pcmk_host_map="$3" ip="$2" snmp_version=3 snmp_sec_level=authNoPriv snmp_auth_prot=SHA \
		username=fence password_script=/etc/vouch/pdu-password \
		op start timeout=10s on-fail=ignore \
		op monitor interval=60s timeout=10s on-fail=ignore
}
board() { # NODE ADDRESS
	# ipmi.sh explains these settings.
	pcs -f fencing.xml stonith create "fence-$1" fence_ipmilan \
		pcmk_host_list="$1" ip="$2" username=fence password_script=/etc/vouch/ipmi-password lanplus=1 \
		disable_timeout=false power_timeout=10 pcmk_reboot_retries=1 pcmk_off_retries=1 pcmk_action_limit=2 \
		op start timeout=10s on-fail=ignore \
		op monitor interval=60s timeout=10s on-fail=ignore
	pcs -f fencing.xml constraint location "fence-$1" avoids "$1"
	pcs -f fencing.xml stonith level add 1 "$1" "fence-$1"
	# Both outlets are in one level, so Pacemaker turns both off before it turns either on.
	pcs -f fencing.xml stonith level add 2 "$1" pdu-a pdu-b
}
pdu pdu-a 10.0.1.11 "n1:1;n2:2"
pdu pdu-b 10.0.1.12 "n1:1;n2:2"
board n1 10.0.1.1
board n2 10.0.1.2
pcs cluster cib-push fencing.xml --config
