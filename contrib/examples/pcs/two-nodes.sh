#!/bin/sh
# Two nodes. The standby acknowledges each commit (k=1), so either node may fail without data loss. Commits block while
# the standby is down. Corosync needs two_node and wait_for_all, or a quorum device: see ../corosync.
# Clients use a list of hosts: see connect-applications.md in the manual.
# 1. Change the node names, the addresses, pgdata and the fence devices. password_script must print the device's password.
#    The members need ssl = on and a SCRAM password: see security.md in the manual.
# 2. On the running primary, run: vouch adopt
# 3. On one node, run: sh two-nodes.sh
# 4. On each node, run: vouch doctor
set -eu
pcs cluster cib vouch.xml
pcs -f vouch.xml property set no-quorum-policy=stop priority-fencing-delay=15s
pcs -f vouch.xml resource defaults update resource-stickiness=1
pcs -f vouch.xml stonith create fence-n1 fence_ipmilan \
	pcmk_host_list=n1 ip=10.0.1.1 username=fence password_script=/etc/vouch/ipmi-password lanplus=1 \
	op monitor interval=60s timeout=20s
pcs -f vouch.xml constraint location fence-n1 avoids n1
pcs -f vouch.xml stonith create fence-n2 fence_ipmilan \
	pcmk_host_list=n2 ip=10.0.1.2 username=fence password_script=/etc/vouch/ipmi-password lanplus=1 \
	op monitor interval=60s timeout=20s
pcs -f vouch.xml constraint location fence-n2 avoids n2
# With on-fail=block, Pacemaker does not retry a vetoed promotion, and the standby keeps running.
pcs -f vouch.xml resource create pgsql ocf:vouch:postgresql \
	pgdata=/var/lib/postgresql/15/main passfile=/etc/vouch/passfile sslmode=require \
	members="n1=10.0.0.1 n2=10.0.0.2" \
	op start timeout=60s \
	op stop timeout=60s \
	op promote timeout=30s on-fail=block \
	op demote timeout=90s \
	op notify timeout=60s \
	op monitor interval=10s timeout=20s role=Promoted \
	op monitor interval=11s timeout=20s role=Unpromoted \
	meta priority=10 \
	promotable promoted-max=1 notify=true interleave=true
pcs -f vouch.xml alert create id=vouch-alert path=/usr/libexec/vouch/vouch-alert
pcs -f vouch.xml alert recipient add vouch-alert value=pgsql
pcs cluster cib-push vouch.xml
