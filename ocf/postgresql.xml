<?xml version="1.0"?>
<!DOCTYPE resource-agent SYSTEM "../vouch/ra-api-1.1.dtd">
<resource-agent name="postgresql" version="0.4.0">
<version>1.1</version>
<longdesc lang="en">
Manages PostgreSQL with streaming replication as a promotable clone. Every server starts as a standby. A standby is promoted only after vouch has proven that no acknowledged commit is lost and that no other node can write. Otherwise the promotion is vetoed, and the exit reason gives the cause. 'vouch setup' creates this resource. If you create the resource manually, no node is promoted until you have run 'vouch adopt' once on the primary.
</longdesc>
<shortdesc lang="en">Manages PostgreSQL, and promotes a standby only when that is proven safe</shortdesc>
<parameters>
<parameter name="pgdata" unique-group="instance" required="1">
<longdesc lang="en">Absolute path of the PostgreSQL data directory. The path must be the same on all nodes.</longdesc>
<shortdesc lang="en">Data directory</shortdesc>
<content type="string"/>
</parameter>
<parameter name="members" required="1" reloadable="1">
<longdesc lang="en">All nodes that run this database, each with the address at which the other nodes connect to it. Use the node names of the cluster. Example: "n1=10.0.0.1 n2=10.0.0.2:5433".</longdesc>
<shortdesc lang="en">Members and their addresses</shortdesc>
<content type="string"/>
</parameter>
<parameter name="k" required="0" reloadable="1">
<longdesc lang="en">The number of standbys that must have a commit before the primary acknowledges it. This parameter sets only the first synchronous replication contract, when the database is adopted. Use 'vouch contract set' to change the contract later. The default is half of the members, rounded down, so that every partition with quorum can prove that it has all acknowledged commits. 0 means asynchronous replication: if the primary is then lost, the promotion of every other node is vetoed.</longdesc>
<shortdesc lang="en">Number of synchronous standbys</shortdesc>
<content type="integer"/>
</parameter>
<parameter name="authorization" required="0" reloadable="1">
<longdesc lang="en">Who may request a promotion. With "pacemaker", Pacemaker's request is sufficient. With "operator", an operator must also authorize the promotion. To authorize one, run: vouch authorize NODE --reason=TEXT</longdesc>
<shortdesc lang="en">Who may request a promotion</shortdesc>
<content type="string" default="pacemaker"/>
</parameter>
<parameter name="watchdog" required="0" reloadable="1">
<longdesc lang="en">Whether vouch accepts watchdog-only fencing (SBD) as proof that a node was fenced: "refuse" or "accept". With watchdog-only fencing, Pacemaker assumes that a node is down when a timeout has expired.</longdesc>
<shortdesc lang="en">Accept watchdog-only fencing</shortdesc>
<content type="string" default="refuse"/>
</parameter>
<parameter name="text_order" required="0" reloadable="1">
<longdesc lang="en">Whether a node may be promoted if its collation version differs from that of the last primary, and indexes depend on that collation: "refuse" or "accept". After such a promotion, queries can miss existing rows and unique indexes can accept duplicates, until the indexes are rebuilt. So immediately after the promotion, run on the new primary: reindexdb --all</longdesc>
<shortdesc lang="en">Accept a different collation version</shortdesc>
<content type="string" default="refuse"/>
</parameter>
<parameter name="power_fencing" required="0" reloadable="1">
<longdesc lang="en">Fence agents that you declare to cut a node's power, separated by spaces. Example: "fence_new external/own". List only agents that vouch does not know; 'vouch doctor' reports them. An agent that is known to leave the node running is never accepted as proof, even if it is listed here.</longdesc>
<shortdesc lang="en">Fence agents that cut the power</shortdesc>
<content type="string"/>
</parameter>
<parameter name="after_veto" required="0" reloadable="1">
<longdesc lang="en">When Pacemaker retries a vetoed promotion. With "wait", Pacemaker retries after 'crm resource cleanup' or 'pcs resource cleanup'. It also retries when a temporary cause has passed, such as a concurrent promotion or a server that was down. With "retry", Pacemaker retries as soon as the promotion would be permitted, for any reason. Each monitor operation of a standby checks this while there is no primary.</longdesc>
<shortdesc lang="en">When to retry after a veto</shortdesc>
<content type="string" default="wait"/>
</parameter>
<parameter name="without_standby" required="0" reloadable="1">
<longdesc lang="en">What the primary of two members does without its standby. With "wait", commits block. With "continue", vouch lowers the contract once it has proven that the standby cannot be promoted. It raises the contract again when the standby has caught up. Without the server module, each change restarts the primary. A failover may be vetoed while the contract is lowered.</longdesc>
<shortdesc lang="en">Continue without the standby</shortdesc>
<content type="string" default="wait"/>
</parameter>
<parameter name="ping_addresses" required="0" reloadable="1">
<longdesc lang="en">A list of HOST or HOST:PORT, separated by spaces. With without_standby=continue, the primary lowers the contract only if at least one of them responds to ping, or on that TCP port. Name hosts on the clients' network, such as its gateway.</longdesc>
<shortdesc lang="en">Addresses to reach before continuing alone</shortdesc>
<content type="string" default=""/>
</parameter>
<parameter name="absent_standby" required="0" reloadable="1">
<longdesc lang="en">What the primary of three or more members does with a standby that does not stream. With "keep", a failover may be vetoed until that standby returns. With "revoke", the standby leaves the synchronous set until it has caught up. That never lowers k, and needs the server module.</longdesc>
<shortdesc lang="en">Remove an absent standby from the synchronous set</shortdesc>
<content type="string" default="keep"/>
</parameter>
<parameter name="unreachable_primary" required="0" reloadable="1">
<longdesc lang="en">What happens if too few standbys can reach the primary. With "wait", commits block. With "switchover", the primary gives way after commit_timeout, if enough standbys can reach a node whose promotion is provable.</longdesc>
<shortdesc lang="en">Switch over from a primary that no standby reaches</shortdesc>
<content type="string" default="wait"/>
</parameter>
<parameter name="commit_timeout" required="0" reloadable="1">
<longdesc lang="en">How long commits may be blocked before the primary gives way to a standby, from 10s to 3600s. With "off", the primary never gives way.</longdesc>
<shortdesc lang="en">How long commits may be blocked</shortdesc>
<content type="string" default="60s"/>
</parameter>
<parameter name="rejoin" required="0" reloadable="1">
<longdesc lang="en">Who rejoins a diverged node. With "manual", an operator runs 'vouch rejoin'. With "automatic", the node rejoins by itself if vouch proves that the discarded WAL has no acknowledged commit. The report of the discarded rows is kept.</longdesc>
<shortdesc lang="en">Rejoin a diverged node automatically</shortdesc>
<content type="string" default="manual"/>
</parameter>
<parameter name="clone_command" required="0" reloadable="1">
<longdesc lang="en">A shell command that restores the latest backup into the directory %p, when a node joins or is re-cloned. %h is the node's address in members. With tablespaces, a command other than pgbackrest runs only if it restores them into %t. An argument that contains %t is repeated for each tablespace, with its name as %n and its OID as %o. The command runs as system_user, and must contain no double quotes and no secret. If the command fails, vouch takes a base backup.</longdesc>
<shortdesc lang="en">Command that restores a backup</shortdesc>
<content type="string"/>
</parameter>
<parameter name="clone_from" required="0" reloadable="1">
<longdesc lang="en">The source of a base backup, when a node joins or is re-cloned: primary or standby. Without a suitable standby, or after a failure, vouch uses the primary.</longdesc>
<shortdesc lang="en">Source of a base backup</shortdesc>
<content type="string" default="primary"/>
</parameter>
<parameter name="clone_max_rate" required="0" reloadable="1">
<longdesc lang="en">The most data that a base backup transfers in a second, from 1MB to 1024MB. By default there is no limit.</longdesc>
<shortdesc lang="en">Rate limit of a base backup</shortdesc>
<content type="string"/>
</parameter>
<parameter name="server_module" required="0" reloadable="1">
<longdesc lang="en">With "on", PostgreSQL loads vouch's server module. Clients then see a commit only when it is replicated, and a contract change needs no restart. A commit that waits for a standby can no longer be cancelled. If the module is missing or incompatible, the server starts without it, and is not promoted. With "off", a query timeout can confirm a commit that a failover loses. A change applies at each server's next start: run 'vouch restart'.</longdesc>
<shortdesc lang="en">Load the server module</shortdesc>
<content type="string" default="on"/>
</parameter>
<parameter name="asynchronous_writers" required="0" reloadable="1">
<longdesc lang="en">What the server module does with a commit whose synchronous_commit is weaker than "on". With "allow", it counts the commit, which a failover can lose. With "wait", the commit waits for the standbys like all others. A subscription's commits always wait. A change applies at each server's next start: run 'vouch restart'.</longdesc>
<shortdesc lang="en">Make asynchronous writers wait</shortdesc>
<content type="string" default="allow"/>
</parameter>
<parameter name="logical_consumers" required="0" reloadable="1">
<longdesc lang="en">What the server module lets a logical WAL sender send. With "wait", a consumer receives only what k standbys have acknowledged. With "allow", it can receive rows that a failover loses. A change applies at each server's next start: run 'vouch restart'.</longdesc>
<shortdesc lang="en">Make logical consumers wait</shortdesc>
<content type="string" default="wait"/>
</parameter>
<parameter name="cascade" required="0" reloadable="1">
<longdesc lang="en">Cascading standbys, as NODE:FROM pairs separated by spaces. Example: with "n3:n2 n5:n4", n3 streams from n2, and n5 streams from n4. A cascading standby acknowledges no commits. Its WAL is still used as evidence for a promotion, and it can be promoted. It streams directly from the primary until the primary has registered it as eligible for promotion. It also does so while its upstream standby is not streaming, and while commits would block without it.</longdesc>
<shortdesc lang="en">Cascading standbys</shortdesc>
<content type="string" default=""/>
</parameter>
<parameter name="bindir" required="0">
<longdesc lang="en">Directory of the PostgreSQL programs. By default, vouch searches for the PostgreSQL version of the data directory in the locations of the Debian packages and the PGDG RPM packages, and in /usr/bin.</longdesc>
<shortdesc lang="en">Directory of the PostgreSQL programs</shortdesc>
<content type="string"/>
</parameter>
<parameter name="socket_dir" required="0">
<longdesc lang="en">Directory of the Unix-domain socket through which vouch connects to the local server. The server also listens in the directories of unix_socket_directories.</longdesc>
<shortdesc lang="en">Socket directory</shortdesc>
<content type="string" default="/run/postgresql"/>
</parameter>
<parameter name="config_file" required="0">
<longdesc lang="en">Path of postgresql.conf, if that file is not in the data directory.</longdesc>
<shortdesc lang="en">PostgreSQL configuration file</shortdesc>
<content type="string"/>
</parameter>
<parameter name="database" required="0" reloadable="1">
<longdesc lang="en">The database that contains the schema "pg_vouch".</longdesc>
<shortdesc lang="en">Database for vouch's schema</shortdesc>
<content type="string" default="postgres"/>
</parameter>
<parameter name="repl_user" required="0" reloadable="1">
<longdesc lang="en">The role that is used for replication and for querying the other members. The role needs the attributes LOGIN and REPLICATION.</longdesc>
<shortdesc lang="en">Replication role</shortdesc>
<content type="string" default="vouch"/>
</parameter>
<parameter name="passfile" required="0" reloadable="1">
<longdesc lang="en">Path of a libpq password file for repl_user. Only system_user may have permission to read the file. In a password, write ':' as '\:', and '\' as '\\'. No other parameter accepts a password.</longdesc>
<shortdesc lang="en">Password file</shortdesc>
<content type="string"/>
</parameter>
<parameter name="sslmode" required="0" reloadable="1">
<longdesc lang="en">The libpq sslmode for all connections between members: queries, replication and rejoin. "verify-full" requires a server certificate that is signed by an authority in sslrootcert, and that matches the server's address in 'members'. "verify-ca" checks the authority, but not the address. "require", which vouch setup sets, accepts any certificate; with a passfile and no sslcert, SCRAM channel binding authenticates the server. "prefer", the default of libpq, encrypts the connection if the server supports SSL. vouch.conf(5) has a complete example.</longdesc>
<shortdesc lang="en">SSL mode</shortdesc>
<content type="string" default="prefer"/>
</parameter>
<parameter name="sslrootcert" required="0" reloadable="1">
<longdesc lang="en">Absolute path of a file with one or more certificates of the authorities (CA) that signed the server certificates. The file must be readable by system_user.</longdesc>
<shortdesc lang="en">CA certificate file</shortdesc>
<content type="string"/>
</parameter>
<parameter name="sslcert" required="0" reloadable="1">
<longdesc lang="en">Path of this node's client certificate for repl_user. It is needed if pg_hba.conf uses the option clientcert or the method cert.</longdesc>
<shortdesc lang="en">Client certificate</shortdesc>
<content type="string"/>
</parameter>
<parameter name="sslkey" required="0" reloadable="1">
<longdesc lang="en">Path of the private key for sslcert. The key must have no passphrase. Only system_user may have permission to read the file.</longdesc>
<shortdesc lang="en">Key of the client certificate</shortdesc>
<content type="string"/>
</parameter>
<parameter name="system_user" required="0">
<longdesc lang="en">The operating system user that runs PostgreSQL.</longdesc>
<shortdesc lang="en">Operating system user</shortdesc>
<content type="string" default="postgres"/>
</parameter>
<parameter name="state_dir" required="0">
<longdesc lang="en">The directory in which vouch keeps this node's journal and other state files. The default is /var/lib/vouch/RESOURCE. The directory must persist across reboots, and must not be shared.</longdesc>
<shortdesc lang="en">State directory</shortdesc>
<content type="string"/>
</parameter>
<parameter name="probe_timeout" required="0" reloadable="1">
<longdesc lang="en">The maximum time to wait for the response of one member while vouch collects the evidence for a promotion. A higher value also gives a standby more time to query the primary that it is about to follow.</longdesc>
<shortdesc lang="en">Timeout for querying a member</shortdesc>
<content type="string" default="3s"/>
</parameter>
<parameter name="slot_keep" required="0" reloadable="1">
<longdesc lang="en">The maximum amount of WAL that one of vouch's replication slots may retain, on the primary and on standbys. The monitor drops a slot that falls further behind. If this parameter is not set, a larger max_slot_wal_keep_size applies, and a slot retains no more WAL than the disk still has room for.</longdesc>
<shortdesc lang="en">Maximum WAL retained for a standby</shortdesc>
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
