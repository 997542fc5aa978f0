<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "ra-api-1.dtd">
<resource-agent name="guard" version="0.4.0">
<version>1.1</version>
<longdesc lang="en">
Wraps a resource agent that already manages PostgreSQL, such as ocf:heartbeat:pgsqlms (PAF). The wrapped agent receives all parameters, and still handles start, monitor and notifications. The guard calls its promote action only after vouch has proven that no acknowledged commit is lost and that no other node can write. Otherwise the promotion is vetoed, and the exit reason gives the cause. Parameters that are not listed here belong to the wrapped agent. When 'agent' is set, the metadata of that agent is shown too. No node is promoted until you have run 'vouch adopt' once on the primary.
</longdesc>
<shortdesc lang="en">Lets another resource agent promote PostgreSQL only when that is proven safe</shortdesc>
<parameters>
<parameter name="agent" required="1">
<longdesc lang="en">The resource agent that manages PostgreSQL, as PROVIDER:TYPE. The agent must be installed below /usr/lib/ocf/resource.d, owned by root, and writable only by root.</longdesc>
<shortdesc lang="en">Wrapped resource agent</shortdesc>
<content type="string"/>
</parameter>
<parameter name="vouch_config" required="0">
<longdesc lang="en">Path of vouch's configuration file; see vouch.conf(5). In that file, 'name' must be the resource name, and 'pgdata' must be the data directory of the wrapped agent. The default is /etc/vouch/RESOURCE.conf.</longdesc>
<shortdesc lang="en">vouch configuration file</shortdesc>
<content type="string" default=""/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="60s"/>
<action name="stop" timeout="60s"/>
<action name="promote" timeout="30s"/>
<action name="demote" timeout="120s"/>
<action name="notify" timeout="60s"/>
<action name="monitor" depth="0" timeout="20s" interval="15s" role="Promoted"/>
<action name="monitor" depth="0" timeout="20s" interval="16s" role="Unpromoted"/>
<action name="validate-all" timeout="5s"/>
<action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
