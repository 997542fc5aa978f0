#!/bin/sh
# Fencing through the watchdog alone, for three or more machines without a fence device.
# 1. On every node, install sbd, copy sbd.conf to /etc/default/sbd, and run: systemctl enable sbd
# 2. On every node, restart Corosync and Pacemaker. Pacemaker exits on a node where SBD does not run.
# 3. On one node, run: sh watchdog.sh
# 4. vouch needs the parameter watchdog=accept, which vouch setup offers.
set -eu
# Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*.
prefix=stonith
if crm_attribute --list-options=cluster 2>/dev/null | grep -q fencing-timeout; then prefix=fencing; fi
pcs cluster cib fencing.xml
pcs -f fencing.xml property set $prefix-enabled=true
# Twice SBD_WATCHDOG_TIMEOUT.
pcs -f fencing.xml property set $prefix-watchdog-timeout=10s
pcs -f fencing.xml stonith create watchdog fence_watchdog
pcs cluster cib-push fencing.xml --config
