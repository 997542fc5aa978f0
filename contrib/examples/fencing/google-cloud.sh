#!/bin/sh
# Fencing through the API of Google Cloud, which responds although the machine has failed.
# Not run against a real device: the parameters were only checked against the fence agent's metadata.
# 1. Give each instance a service account that may get, list, stop and start all the instances, and read zone operations.
# 2. Change the node names, the instances' names and the project. The agent finds the zone of each instance.
# 3. On one node, run: sh google-cloud.sh
set -eu
# Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*.
prefix=stonith
if crm_attribute --list-options=cluster 2>/dev/null | grep -q fencing-timeout; then prefix=fencing; fi
pcs cluster cib fencing.xml
pcs -f fencing.xml property set $prefix-enabled=true $prefix-timeout=300s
# With method=onoff, the agent waits until the instance is off.
pcs -f fencing.xml stonith create fence-google-cloud fence_gce \
	pcmk_host_map="n1:instance1;n2:instance2;n3:instance3" \
	project=database method=onoff \
	op start timeout=60s \
	op monitor interval=300s timeout=60s
pcs cluster cib-push fencing.xml --config
