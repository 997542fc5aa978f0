#!/bin/sh
# Fencing through the API of Azure, which responds although the machine has failed.
# Not run against a real device: the parameters were only checked against the fence agent's metadata.
# 1. Install Azure's SDK for Python. Give each machine a managed identity that may read, power off and start all the machines.
# 2. Change the node names, the machines' names, the resource group and the subscription.
# 3. On one node, run: sh azure.sh
set -eu
# Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*.
prefix=stonith
if crm_attribute --list-options=cluster 2>/dev/null | grep -q fencing-timeout; then prefix=fencing; fi
pcs cluster cib fencing.xml
pcs -f fencing.xml property set $prefix-enabled=true $prefix-timeout=900s
# Do not set network_fencing: the agent would report success while the machine still runs.
pcs -f fencing.xml stonith create fence-azure fence_azure_arm \
	pcmk_host_map="n1:vm1;n2:vm2;n3:vm3" \
	msi=true resourceGroup=database subscriptionId=00000000-0000-0000-0000-000000000000 \
	op start timeout=60s \
	op monitor interval=300s timeout=60s
pcs cluster cib-push fencing.xml --config
