<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "../vouch/ra-api-1.1.dtd">
<resource-agent name="postgresql" version="0.2.0">
<version>1.1</version>
<longdesc lang="en">
Runs PostgreSQL with streaming replication as a promotable clone. A server is always started as a standby. It is promoted only after libvouch has proven that no acknowledged write is lost and that no other node can write; what cannot be proven is refused, with the reason. Run 'vouch adopt' on the primary once; until then nothing is promoted.
</longdesc>
<shortdesc lang="en">PostgreSQL, promoted only when it is proven safe</shortdesc>
<parameters>
<parameter name="pgdata" unique-group="instance" required="1">
<longdesc lang="en">PostgreSQL's data directory, an absolute path, the same on all nodes.</longdesc>
<shortdesc lang="en">data directory</shortdesc>
<content type="string"/>
</parameter>
<parameter name="members" required="1" reloadable="1">
<longdesc lang="en">All nodes that run this database, with the address at which the others reach it: "n1=10.0.0.1 n2=10.0.0.2:5433". Names are the cluster's node names.</longdesc>
<shortdesc lang="en">members and their addresses</shortdesc>
<content type="string"/>
</parameter>
<parameter name="k" required="0" reloadable="1">
<longdesc lang="en">How many standbys must have a write before it counts as acknowledged, in the first contract, at the adoption; 'vouch contract set' changes it. The default, half of the nodes rounded down, lets every quorate partition prove that it has all acknowledged writes. 0 is the asynchronous contract: after the loss of the primary nothing can be proven then.</longdesc>
<shortdesc lang="en">acknowledgements required</shortdesc>
<content type="integer"/>
</parameter>
<parameter name="authorization" required="0" reloadable="1">
<longdesc lang="en">Who may ask for a promotion: "pacemaker", or "operator": then an operator's authorization must exist too: vouch authorize NODE --reason=TEXT.</longdesc>
<shortdesc lang="en">who may ask</shortdesc>
<content type="string" default="pacemaker"/>
</parameter>
<parameter name="watchdog" required="0" reloadable="1">
<longdesc lang="en">Whether watchdog-only fencing, a timer that must have expired, counts as fencing: "refuse" or "accept".</longdesc>
<shortdesc lang="en">watchdog-only fencing</shortdesc>
<content type="string" default="refuse"/>
</parameter>
<parameter name="text_order" required="0" reloadable="1">
<longdesc lang="en">Whether a node may become the primary whose system sorts text by other rules than the last primary's did, while indexes depend on them: "refuse" or "accept". After such a promotion type 'reindexdb --all' on the new primary at once: until then a search misses what is there, and a unique key is let in twice.</longdesc>
<shortdesc lang="en">another order of text</shortdesc>
<content type="string" default="refuse"/>
</parameter>
<parameter name="power_fencing" required="0" reloadable="1">
<longdesc lang="en">Fence agents, separated by blanks, of which you say that they cut a machine's power: "fence_new external/own". Only those that vouch does not know need to stand here; 'vouch doctor' names them. An agent that leaves a machine running stays none that proves anything.</longdesc>
<shortdesc lang="en">fence agents that cut the power</shortdesc>
<content type="string"/>
</parameter>
<parameter name="after_veto" required="0" reloadable="1">
<longdesc lang="en">When Pacemaker asks again after a refused promotion. "wait": after 'crm resource cleanup' or 'pcs resource cleanup', or when what stood in the way has ended by itself, such as another promotion or a server that was down. "retry": as soon as a promotion would be permitted, whatever has changed; while there is no primary, each monitor of a standby looks.</longdesc>
<shortdesc lang="en">after a veto</shortdesc>
<content type="string" default="wait"/>
</parameter>
<parameter name="cascade" required="0" reloadable="1">
<longdesc lang="en">Members that stream from another standby, and not from the primary: "n3:n2 n5:n4". Such a member confirms no commit. Its copy still counts when a promotion is proven, and it can take over. It streams from the primary itself until the primary has admitted it, while the other standby does not, and while commits would wait without it. Its server is started again once when it is first named here.</longdesc>
<shortdesc lang="en">standbys of standbys</shortdesc>
<content type="string" default=""/>
</parameter>
<parameter name="bindir" required="0">
<longdesc lang="en">Where PostgreSQL's programs are. The default is the version that the data directory is of, where Debian's packages or the PGDG's RPM packages have it, or in /usr/bin.</longdesc>
<shortdesc lang="en">PostgreSQL's programs</shortdesc>
<content type="string"/>
</parameter>
<parameter name="socket_dir" required="0">
<longdesc lang="en">Directory of PostgreSQL's local socket for vouch. The server listens in those of unix_socket_directories as well.</longdesc>
<shortdesc lang="en">socket directory</shortdesc>
<content type="string" default="/run/postgresql"/>
</parameter>
<parameter name="config_file" required="0">
<longdesc lang="en">postgresql.conf, where it is not in the data directory.</longdesc>
<shortdesc lang="en">configuration file</shortdesc>
<content type="string"/>
</parameter>
<parameter name="database" required="0" reloadable="1">
<longdesc lang="en">The database that holds the schema "vouch".</longdesc>
<shortdesc lang="en">database</shortdesc>
<content type="string" default="postgres"/>
</parameter>
<parameter name="repl_user" required="0" reloadable="1">
<longdesc lang="en">The role that replicates and that probes other members; it needs LOGIN and REPLICATION.</longdesc>
<shortdesc lang="en">replication role</shortdesc>
<content type="string" default="vouch"/>
</parameter>
<parameter name="passfile" required="0" reloadable="1">
<longdesc lang="en">A libpq password file for repl_user, readable by the database's user only. In a password, ':' is written '\:', and '\' is '\\'. Passwords are accepted nowhere else.</longdesc>
<shortdesc lang="en">password file</shortdesc>
<content type="string"/>
</parameter>
<parameter name="sslmode" required="0" reloadable="1">
<longdesc lang="en">How a member's server has to prove who it is, for probes, replication and rejoin alike, in libpq's words: "verify-full" takes its certificate only from an authority in sslrootcert, and only for its address in members; "verify-ca" for any address; "require" encrypts and verifies nothing; "prefer", libpq's default, encrypts where the server does. With verify-full pg_hba.conf can have hostssl lines only; vouch.conf(5) has a complete example.</longdesc>
<shortdesc lang="en">how servers are verified</shortdesc>
<content type="string" default="prefer"/>
</parameter>
<parameter name="sslrootcert" required="0" reloadable="1">
<longdesc lang="en">The certificate of the authority that signed the servers' certificates, or several in one file: an absolute path, readable by the database's user.</longdesc>
<shortdesc lang="en">authority of the servers</shortdesc>
<content type="string"/>
</parameter>
<parameter name="sslcert" required="0" reloadable="1">
<longdesc lang="en">This node's own certificate for repl_user, where the servers ask for one (clientcert, or the method cert, in pg_hba.conf).</longdesc>
<shortdesc lang="en">own certificate</shortdesc>
<content type="string"/>
</parameter>
<parameter name="sslkey" required="0" reloadable="1">
<longdesc lang="en">The key of sslcert, without a passphrase, readable by the database's user only.</longdesc>
<shortdesc lang="en">key of the own certificate</shortdesc>
<content type="string"/>
</parameter>
<parameter name="system_user" required="0">
<longdesc lang="en">The user who runs PostgreSQL.</longdesc>
<shortdesc lang="en">system user</shortdesc>
<content type="string" default="postgres"/>
</parameter>
<parameter name="state_dir" required="0">
<longdesc lang="en">Where this node's marker and journal are. The default is /var/lib/vouch/ and the resource's name. It must survive a reboot and must not be shared.</longdesc>
<shortdesc lang="en">state directory</shortdesc>
<content type="string"/>
</parameter>
<parameter name="probe_timeout" required="0" reloadable="1">
<longdesc lang="en">How long one member may take to answer while evidence is collected.</longdesc>
<shortdesc lang="en">time for one answer</shortdesc>
<content type="string" default="3s"/>
</parameter>
<parameter name="slot_keep" required="0">
<longdesc lang="en">How much of the log a replication slot may hold back, on whatever this node is; one that falls further behind is invalidated. That holds for the members' own slots and for those that others made, such as logical subscribers'. If this parameter is not set, max_slot_wal_keep_size in PostgreSQL's configuration applies. Without both the limit is 4GB, unless the server already has slots of other clients and no limit.</longdesc>
<shortdesc lang="en">log kept for a slot</shortdesc>
<content type="string" default="4GB"/>
</parameter>
</parameters>
<actions>
<action name="start" timeout="60s"/>
<action name="stop" timeout="60s"/>
<action name="promote" timeout="30s"/>
<action name="demote" timeout="90s"/>
<action name="notify" timeout="60s"/>
<action name="monitor" depth="0" timeout="20s" interval="10s" role="Promoted"/>
<action name="monitor" depth="0" timeout="20s" interval="11s" role="Unpromoted"/>
<action name="reload-agent" timeout="20s"/>
<action name="validate-all" timeout="20s"/>
<action name="meta-data" timeout="5s"/>
</actions>
</resource-agent>
