#!/bin/sh
# Fencing through the API of AWS, which responds although the machine has failed.
# Not run against a real device: the parameters were only checked against the fence agent's metadata.
# 1. Give each instance an IAM role that allows ec2:DescribeInstances, ec2:StopInstances and ec2:StartInstances.
# 2. Change the node names, the instance ids and the region.
# 3. On one node, run: sh aws.sh
set -eu
# Pacemaker 3.0.2 has renamed the properties stonith-* to fencing-*.
prefix=stonith
if crm_attribute --list-options=cluster 2>/dev/null | grep -q fencing-timeout; then prefix=fencing; fi
pcs cluster cib fencing.xml
pcs -f fencing.xml property set $prefix-enabled=true $prefix-timeout=600s
pcs -f fencing.xml stonith create fence-aws fence_aws \
	pcmk_host_map="n1:i-0aaaaaaaaaaaaaaa1;n2:i-0aaaaaaaaaaaaaaa2;n3:i-0aaaaaaaaaaaaaaa3" \
	region=eu-central-1 \
	op start timeout=60s \
	op monitor interval=300s timeout=60s
pcs cluster cib-push fencing.xml --config
