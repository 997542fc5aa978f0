#!/bin/sh
# Fencing through IPMI boards. A board loses power with its machine, and a failover then needs an operator.
# To fail over without an operator, use ipmi-watchdog.sh instead.
# 1. Change the node names and the boards' addresses. On every node, password_script must print the boards' password.
# 2. On one node, run: sh ipmi.sh
set -eu
# Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*.
prefix=stonith
if crm_attribute --list-options=cluster 2>/dev/null | grep -q fencing-timeout; then prefix=fencing; fi
pcs cluster cib fencing.xml
# Pacemaker abandons a pending fencing after 1.2 times stonith-timeout, which is 30 s.
pcs -f fencing.xml property set $prefix-enabled=true $prefix-timeout=25s

board() { # NODE ADDRESS
	# The agent tries a dead board once, for 10 s, and does not wait for a running monitor.
	# With on-fail=ignore, Pacemaker does not restart a dead device on each node, which would delay the promotion.
	pcs -f fencing.xml stonith create "fence-$1" fence_ipmilan \
		pcmk_host_list="$1" ip="$2" username=fence password_script=/etc/vouch/ipmi-password lanplus=1 \
		disable_timeout=false power_timeout=10 pcmk_reboot_retries=1 pcmk_off_retries=1 pcmk_action_limit=2 \
		op start timeout=10s on-fail=ignore \
		op monitor interval=60s timeout=10s on-fail=ignore
	pcs -f fencing.xml constraint location "fence-$1" avoids "$1"
}
board n1 10.0.1.1
board n2 10.0.1.2
board n3 10.0.1.3
pcs cluster cib-push fencing.xml --config
