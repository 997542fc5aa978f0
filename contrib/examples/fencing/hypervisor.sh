#!/bin/sh
# Fencing of three or more libvirt guests, each on its own host. A host without power cannot confirm a fencing, so the
# guest's watchdog is the fallback. Give each guest a watchdog device, such as i6300esb.
# Not run against a real device: the parameters were only checked against the fence agent's metadata.
# 1. On every node, install sbd, copy sbd.conf to /etc/default/sbd, and run: systemctl enable sbd
# 2. On every node, restart Corosync and Pacemaker. Pacemaker exits on a node where SBD does not run.
# 3. Change the node names, the hosts and the guests' names. On every node, the SSH key must give access to every host.
# 4. On one node, run: sh hypervisor.sh
# 5. vouch needs the parameter watchdog=accept, which vouch setup offers.
set -eu
# Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*.
prefix=stonith
if crm_attribute --list-options=cluster 2>/dev/null | grep -q fencing-timeout; then prefix=fencing; fi
pcs cluster cib fencing.xml
# Pacemaker abandons a pending fencing after 1.2 times stonith-timeout, which is 30 s.
pcs -f fencing.xml property set $prefix-enabled=true $prefix-timeout=25s
# Twice SBD_WATCHDOG_TIMEOUT. With Pacemaker 2.1.5, this timeout and login_timeout together must stay below those 30 s.
pcs -f fencing.xml property set $prefix-watchdog-timeout=10s
pcs -f fencing.xml stonith create watchdog fence_watchdog

guest() { # NODE HOST GUEST
	# The agent tries a dead host once, for 10 s, and does not wait for a running monitor.
	# With on-fail=ignore, Pacemaker does not restart a dead device on each node, which would delay the promotion.
	pcs -f fencing.xml stonith create "fence-$1" fence_virsh \
		pcmk_host_map="$1:$3" ip="$2" username=fence identity_file=/etc/vouch/fence-key use_sudo=1 \
		disable_timeout=false login_timeout=10 pcmk_reboot_retries=1 pcmk_off_retries=1 pcmk_action_limit=2 \
		op start timeout=10s on-fail=ignore \
		op monitor interval=60s timeout=10s on-fail=ignore
	pcs -f fencing.xml constraint location "fence-$1" avoids "$1"
	pcs -f fencing.xml stonith level add 1 "$1" "fence-$1"
	pcs -f fencing.xml stonith level add 2 "$1" watchdog
}
guest n1 10.0.1.1 guest1
guest n2 10.0.1.2 guest2
guest n3 10.0.1.3 guest3
pcs cluster cib-push fencing.xml --config
