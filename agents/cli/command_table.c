/* SPDX-License-Identifier: GPL-2.0-or-later */
#include "agents/cli/command_table.h"

#define TEXT(member) .take = take_text, .field = offsetof(struct cli, member)
#define FLAG(member) .take = take_flag, .field = offsetof(struct cli, member)

#define SETUP "Setup"
#define STATUS "Status and diagnosis"
#define PLANNED "Planned changes"
#define RECOVERY "Recovery"
#define PROOF "Proof and records"
#define MANUAL "Without Pacemaker"

const struct cli_command cli_commands[] = {
	{
		.name = "setup",
		.group = SETUP,
		.run = cmd_setup,
		.arguments = "[PARAMETER=VALUE...]",
		.help = "set up a cluster with an existing or a new database",
		.more = "Run this command as root on the node that has the "
			"database, while Corosync and Pacemaker run on all "
			"nodes. It detects the nodes, the PostgreSQL server "
			"and the fence devices, shows its plan, and asks for "
			"confirmation. It then prints a join token, which "
			"'vouch join' needs on the other nodes. The token is "
			"valid for one hour.\n\n"
			"The command can also take over a primary with its "
			"standbys, or a resource of PAF or "
			"ocf:heartbeat:pgsql. For each PARAMETER, see "
			"vouch.conf(5).\n\n"
			"If the cluster uses SBD, the plan sets "
			"watchdog=accept, and --yes confirms that too. To "
			"decline, add watchdog=refuse.\n\n"
			"A second run changes nothing, and an interrupted run "
			"resumes. JSON output includes these fields:\n"
			"- changed: whether anything was changed.\n"
			"- steps: the steps that were performed.\n"
			"- word: the join token.\n"
			"- waiting_for: the nodes that have not joined yet.",
		.example = "vouch setup",
		.yes = "the cluster is set up",
		.no = "refused; nothing was changed",
	},
	{
		.name = "join",
		.group = SETUP,
		.run = cmd_join,
		.arguments = "NODE",
		.help = "make this node a standby of NODE",
		.more = "Run this command as root, after 'vouch setup' on "
			"NODE. It asks for the join token, and fetches the "
			"parameters and the replication password from NODE. It "
			"then shows its plan, and asks for confirmation.\n\n"
			"An existing standby of NODE keeps its data directory. "
			"Any other data directory is kept as *.before-vouch, "
			"and a base backup replaces it. A running server with "
			"other data is never stopped.\n\n"
			"Pacemaker takes over the database when as many "
			"standbys have joined as the contract requires. If "
			"another resource agent manages the database, all "
			"nodes must join first. Pacemaker restarts each server "
			"once, so clients cannot write for a few seconds. From "
			"then on, the command returns when this node is a "
			"synchronous standby.\n\n"
			"A second run changes nothing, and an interrupted run "
			"resumes. JSON output includes these fields:\n"
			"- changed: whether anything was changed.\n"
			"- counts: whether this node is a synchronous standby.",
		.example = "vouch join n1",
		.yes = "this node has joined",
		.no = "refused; nothing was changed",
	},
	{
		.name = "connection-string",
		.group = SETUP,
		.run = cmd_connection_string,
		.arguments = "[DB [USER]]",
		.help = "print connection strings for applications",
		.more = "The command prints strings for writers and for "
			"readers of the database DB, in the form of each "
			"driver. They list the nodes of both sites, and "
			"contain no password. Notes state what each driver "
			"needs to detect a dead primary.\n\n"
			"JSON output has the fields writers, readers and "
			"notes, and address and reader_address for the virtual "
			"IPs of 'vouch setup'. Strings are named as for "
			"--driver, which adds the field string.",
		.example = "vouch connection-string shop app",
		.yes = "the strings were printed",
		.no = "the driver has no string for this cluster or database",
		.only_looks = 1,
	},
	{
		.name = "adopt",
		.group = SETUP,
		.run = cmd_adopt,
		.help = "register a running primary, in a manual setup",
		.more = "Run this command on the running primary. It verifies "
			"that no other node is a primary. It then records the "
			"primary and the number of synchronous standbys that "
			"each commit needs. vouch promotes no node before the "
			"database is adopted.\n\n"
			"The command stops no server. When Pacemaker takes "
			"over the database, it restarts the primary first, and "
			"then one standby at a time.",
		.example = "vouch adopt",
		.yes = "the database was adopted, now or earlier",
	},
	{
		.name = "leave",
		.group = SETUP,
		.run = cmd_leave,
		.help = "remove vouch, and keep a plain PostgreSQL server",
		.more = "Run this command as root, first on the running "
			"primary and then on each other node. It shows its "
			"plan, and asks for confirmation.\n\n"
			"Pacemaker stops the database, and the resource, the "
			"alert and vouch's records are removed from the CIB. "
			"The primary is then started as a plain PostgreSQL "
			"server. The other servers remain stopped standbys, "
			"which prevents split brain. None of your data is "
			"removed.\n\n"
			"If the command is interrupted, run it again. A second "
			"run changes nothing.",
		.example = "vouch leave --dry-run",
		.yes = "vouch was removed from this node, or --dry-run printed "
		       "the plan",
		.no = "refused",
	},
	{
		.name = "status",
		.group = STATUS,
		.run = cmd_status,
		.help = "show the primary, the standbys, and what to do next",
		.more = "The first lines show whether there is a primary, what "
			"happened, and which command to run on which node. "
			"Servers that are down until you fix something are "
			"listed first. A table of the members follows.\n\n"
			"The full report, with --proof or as JSON, covers:\n"
			"- The primary and its epoch (the number of its "
			"promotion), or why there is no primary.\n"
			"- The synchronous replication contract, and how many "
			"node failures the cluster survives.\n"
			"- Each member's state and lag, whether it is eligible "
			"for promotion, and whether it may serve reads.\n"
			"- Quorum and fencing.\n"
			"- Roles and databases whose commits are not "
			"replicated synchronously.\n"
			"- Attempts to override the settings that vouch "
			"enforces.\n"
			"- A primary that ran without its contract, if this "
			"node has no WAL from a later epoch.\n"
			"- Whether each standby would be vetoed now, and what "
			"would happen if the primary were fenced.\n\n"
			"This node cannot read another node's local records. "
			"For another node, the report can therefore predict a "
			"veto, but never a permit. If this node could be "
			"promoted now, the report includes the command that "
			"makes Pacemaker retry.\n\n"
			"JSON output includes these fields:\n"
			"- survives_by_contract: how many nodes may fail at "
			"once, according to the contract.\n"
			"- survives_now: the same number, given the current "
			"state of the members and of fencing.\n"
			"- granted_survives: the same number as of the last "
			"promotion, if this node's server is down.\n"
			"- disowned: an epoch that ran without its contract.\n"
			"- read_safety: whether a member may serve reads (yes, "
			"no or unknown). See also blocking_reason.\n"
			"- tables: the tables of the text output. Their cells "
			"are text for people, which may change.\n"
			"- down: the servers that are down until you fix "
			"something.\n"
			"- command: the command that makes Pacemaker retry the "
			"promotion.\n"
			"- not_received_bytes and lag_bytes: the WAL that a "
			"standby has not received. The table shows this lag.\n"
			"- not_replayed_bytes: the WAL that a standby has not "
			"replayed, so that its readers cannot see it yet.",
		.example = "vouch status --watch",
		.yes = "the status was printed",
		.only_looks = 1,
	},
	{
		.name = "doctor",
		.group = STATUS,
		.run = cmd_doctor,
		.help = "find problems that would prevent a failover",
		.more = "Run this command as root. It checks the running "
			"cluster for problems that would cause a veto, or a "
			"loop of vetoes. For each problem it prints the "
			"command that fixes it. The checks cover:\n"
			"- Quorum and fencing, also after a power failure.\n"
			"- With two members, this node's hardware clock.\n"
			"- The members, their servers, and vouch's records.\n"
			"- The settings and timeouts of the resource.\n"
			"- What the next primary would lack: extensions, "
			"replication slots, settings or disk space.\n\n"
			"The command runs restore_command to check the WAL "
			"archive. It changes nothing. Exit code 3 means "
			"that a check could not be performed. A warning does "
			"not change the exit code.",
		.example = "vouch doctor",
		.yes = "no problem was found",
		.no = "problems were found",
		.only_looks = 1,
	},
	{
		.name = "check",
		.group = STATUS,
		.run = cmd_check,
		.help = "check whether this node could be promoted now",
		.more = "The command makes the same decision as a real "
			"promotion, but changes nothing. Add --proof to see "
			"the complete proof.",
		.example = "vouch check",
		.yes = "this node would be promoted",
		.no = "the promotion would be vetoed",
		.only_looks = 1,
	},
	{
		.name = "history",
		.group = STATUS,
		.run = cmd_history,
		.arguments = "[NUMBER]",
		.help = "list promotions, vetoes and their reasons",
		.more = "Every node prints the same history, in local time. "
			"This includes a node whose server is down, or that "
			"was offline at the time. Events that no node recorded "
			"are not listed.",
		.example = "vouch history --outcome=denied --since=2h",
		.yes = "the history was printed",
		.only_looks = 1,
	},
	{
		.name = "explain",
		.group = STATUS,
		.run = cmd_explain,
		.arguments = "[ID|reads|loss]",
		.help = "explain a promotion, a veto or a data loss",
		.more = "The first lines show whether the node became the "
			"primary, why, and what to run next. The argument "
			"selects what is explained:\n"
			"- No argument: the last decision on this node. Text "
			"and HTML output show an accepted data loss instead, "
			"if that happened later.\n"
			"- ID: the decision on the request with this ID.\n"
			"- reads: only why this node's server refuses read "
			"queries. If the server refuses them, the other forms "
			"report that first.\n"
			"- loss: the most recent data loss that an operator "
			"accepted.\n\n"
			"With --proof, the complete proof and the course of "
			"the request follow:\n"
			"- Who made the request, and with which "
			"authorization.\n"
			"- Each step with its time, and the outcome.\n"
			"- After a promotion: the epoch, the timeline and its "
			"switch point.\n"
			"- After a crash: where recovery began, what it read "
			"from the marker, journal, WAL and CIB, and whether "
			"the primary had changed.\n\n"
			"In JSON output, the field summary has the first "
			"lines, and the field attempt has the course of the "
			"request.",
		.example = "vouch explain",
		.yes = "the explanation was printed",
		.only_looks = 1,
	},
	{
		.name = "health",
		.group = STATUS,
		.run = cmd_health,
		.arguments = "[primary|replica]",
		.help = "report this node's role to a load balancer",
		.more = "The command checks whether this node is the primary "
			"or a replica. A replica is a standby that is "
			"receiving WAL, or that waits for a primary. A server "
			"that refuses read queries is "
			"not a replica, and the output gives the reason. The "
			"unit vouch-health.socket answers the same check over "
			"HTTP.\n\n"
			"The check does not query Pacemaker, so a load "
			"balancer can run it often. It reflects only this "
			"node's view: a partitioned primary passes the check "
			"until Pacemaker stops it.\n\n"
			"--lag limits the replay lag, which is the WAL that "
			"readers cannot see yet. The fields not_replayed_bytes "
			"and lag_bytes report that lag, and not_received_bytes "
			"reports the WAL that the standby has not received. "
			"Without --lag, these fields are null.",
		.example = "vouch health replica --lag=10MB",
		.yes = "the check passed",
		.no = "the check failed",
		.only_looks = 1,
	},
	{
		.name = "metrics",
		.group = STATUS,
		.run = cmd_metrics,
		.help = "print metrics for Prometheus",
		.more = "The metrics show which node is the primary, and the "
			"outcome and duration of the promotion attempts on "
			"this node. A timer runs this command with --textfile. "
			"Alerting rules and a dashboard are in "
			"contrib/monitoring.",
		.example = "vouch metrics "
			   "--textfile=/var/lib/prometheus/node-exporter/"
			   "vouch.prom",
		.yes = "the metrics were printed or written",
		.only_looks = 1,
	},
	{
		.name = "switchover",
		.group = PLANNED,
		.run = cmd_switchover,
		.arguments = "NODE",
		.help = "make the standby NODE the primary",
		.more = "Run this command as root on any node where Pacemaker "
			"runs. It shows its plan, and asks for confirmation. "
			"Pacemaker stops the primary, and NODE receives the "
			"remaining WAL. vouch then checks the promotion like "
			"any other. If the promotion is vetoed, the former "
			"primary is promoted again.\n\n"
			"The command is refused, and changes nothing, in these "
			"cases:\n"
			"- NODE does not respond, or is more than 64 MB of WAL "
			"behind.\n"
			"- The cluster has no quorum.\n"
			"- Pacemaker is not managing the resource.\n\n"
			"During the switchover, a location constraint prefers "
			"NODE, as after a move with crm_resource(8). The "
			"constraint expires after --timeout, which is 120 "
			"seconds by default. If the command is interrupted, "
			"run it again.",
		.example = "vouch switchover n2",
		.yes = "NODE is the primary",
		.no = "refused",
	},
	{
		.name = "reload",
		.group = PLANNED,
		.run = cmd_reload,
		.help = "reload PostgreSQL's configuration on every node",
		.more = "Run this command on any node, after you have changed "
			"the configuration files on each node. It copies no "
			"file, and refuses files that would lock the members "
			"out. For each node, it lists other errors, and the "
			"settings that still need 'vouch restart'.",
		.example = "vouch reload",
		.yes = "every server was reloaded",
		.no = "a file has an error, or a server was not reached",
	},
	{
		.name = "password",
		.group = PLANNED,
		.run = cmd_password,
		.help = "change the replication password, or repair its role",
		.more = "Run this command as root on any node. It shows its "
			"plan, and asks for confirmation. If it is "
			"interrupted, run it again.\n\n"
			"If the role is damaged, the command repairs it, and "
			"keeps the password of the passfile. Without a "
			"primary, the members first log in with a temporary "
			"certificate, until a promotion is proven.",
		.example = "vouch password",
		.yes = "the role has the password",
		.no = "refused, or incomplete",
	},
	{
		.name = "restart",
		.group = PLANNED,
		.run = cmd_restart,
		.arguments = "[NODE...]",
		.help = "restart the servers one at a time, the primary last",
		.more = "Use this command to apply settings that PostgreSQL "
			"reads only at server start. Run it as root on any "
			"node where Pacemaker runs. Without NODE, it restarts "
			"all members. It shows its plan, and asks for "
			"confirmation.\n\n"
			"Each standby is restarted when the previous standby "
			"is streaming again. The primary is restarted last, by "
			"a switchover to a standby.\n\n"
			"The primary is restarted in place, and stays the "
			"primary, in these cases:\n"
			"- You lowered a setting that must not be lower on a "
			"standby than on the primary. The standbys are then "
			"restarted a second time.\n"
			"- A switchover would lose the rows of unlogged "
			"tables, or replication slots.\n"
			"- No standby can take over.\n\n"
			"If a server fails to start, the command stops, and "
			"restarts no other server. --timeout applies to each "
			"server. If the command is interrupted, run it again: "
			"it starts from the beginning.",
		.example = "vouch restart",
		.yes = "the servers were restarted",
		.no = "refused",
	},
	{
		.name = "contract",
		.group = PLANNED,
		.run = cmd_contract,
		.arguments = "show | set --k=N",
		.help = "show or change the number of synchronous standbys",
		.more = "The synchronous replication contract defines how many "
			"standbys (k) must acknowledge each commit. 'vouch "
			"contract show' prints the contract, whether a "
			"failover is possible now, and the state of each "
			"member.\n\n"
			"To change the contract, run 'vouch contract set' as "
			"root on the primary. Neither ALTER SYSTEM nor a "
			"reload can weaken the contract. The server module "
			"applies a change without a restart. Without the "
			"module, Pacemaker restarts "
			"the primary, and clients cannot write for a few "
			"seconds. The same node is promoted again, and the "
			"standbys then restart one at a time.\n\n"
			"After an interruption, the old contract, the new "
			"contract or both may be in force. Run the same "
			"command again to complete the change, or cancel it "
			"with --abort. While a change to k=0 is pending, no "
			"failover is possible.\n\n"
			"A change is refused while another change is in "
			"progress, if too few standbys are connected, or "
			"without Pacemaker. Pacemaker counts the restart as a "
			"failure, so the command warns you if "
			"migration-threshold or on-fail would react to it. The "
			"resource parameter k sets only the initial contract.",
		.example = "vouch contract set --k=1",
		.yes = "the contract was printed, or is in force",
		.no = "refused",
	},
	{
		.name = "member",
		.group = PLANNED,
		.run = cmd_member,
		.arguments =
			"add NODE[=ADDRESS] | remove NODE | move NODE=ADDRESS",
		.help = "add or remove a member, or change its address",
		.more = "Run this command as root on the primary. Before it "
			"adds or removes a member, it shows its plan and asks "
			"for confirmation.\n"
			"- 'add NODE' prints a join token for a node that is "
			"online in Pacemaker. 'vouch join' on NODE then makes "
			"it a synchronous standby.\n"
			"- 'add NODE=ADDRESS' adds a node that already has a "
			"standby's data directory.\n"
			"- 'remove' takes NODE out of the synchronous "
			"replication contract, and then stops its server.\n"
			"- 'move' changes the address of NODE.\n\n"
			"Without the server module, adding or removing a "
			"member restarts the primary. If "
			"the command is interrupted, run it again.",
		.example = "vouch member add n4",
		.yes = "the change is complete",
		.no = "refused",
	},
	{
		.name = "upgrade-postgresql",
		.group = PLANNED,
		.run = cmd_upgrade_postgresql,
		.arguments = "VERSION | back | accept",
		.help = "upgrade to another major version of PostgreSQL",
		.more = "Run this command as root on the primary. While the "
			"database is still running, it checks the programs, "
			"extensions and disk space on every node, and runs "
			"pg_upgrade --check. It then shows its plan, and asks "
			"for confirmation.\n\n"
			"The command stops the database on all nodes, runs "
			"pg_upgrade, and starts the upgraded primary. The "
			"other nodes are re-cloned from that primary.\n\n"
			"Every node keeps its old data directory until you "
			"choose one of these:\n"
			"- 'accept' removes the data directory that is not in "
			"use.\n"
			"- 'back' returns to the old version. All commits "
			"since the upgrade are lost, and you must confirm that "
			"on a terminal.\n\n"
			"If the command is interrupted, run it again.",
		.example = "vouch upgrade-postgresql 17",
		.yes = "the requested step is complete",
		.no = "refused",
	},
	{
		.name = "site",
		.group = PLANNED,
		.run = cmd_site,
		.arguments = "add|move|seal|take|lost|remove|forget ...",
		.help = "manage a standby site for disaster recovery",
		.more = "A standby site is a second Pacemaker cluster that "
			"replicates from the primary site, and can take over. "
			"Run these commands as root:\n"
			"- 'add SITE NODE=ADDRESS ...', on the primary, "
			"defines the standby site. It prints the command to "
			"run on each node of that site.\n"
			"- 'move SITE', on any node of either site, makes SITE "
			"the primary site. The former primary site becomes the "
			"standby site, without re-cloning. No acknowledged "
			"commit is lost, and there are never two primaries. If "
			"the move is interrupted, run it again.\n"
			"- 'seal FILE' on the primary, and then 'take FILE' at "
			"the standby site, perform the same move. You carry "
			"the signed file between the sites.\n"
			"- 'lost SITE' confirms that the other site is powered "
			"off. A standby site then takes over, with possible "
			"data loss. A primary site that was itself powered off "
			"resumes service. You must confirm on a terminal; "
			"--yes is not enough.\n"
			"- 'remove SITE' removes a site that is stopped.\n"
			"- 'forget SITE' confirms that a removed site can no "
			"longer take over, and ends the warning about it.\n\n"
			"Each monitor operation runs 'vouch site tend', which "
			"keeps the two sites in step. You do not need to run "
			"it.",
		.example = "vouch site move b",
		.yes = "the change is complete, or was not needed",
		.no = "refused",
	},
	{
		.name = "rejoin",
		.group = RECOVERY,
		.run = cmd_rejoin,
		.help = "make a diverged node a standby again",
		.more = "Run this command on the diverged node. It lists the "
			"commits that exist only on this node, with their "
			"tables, rows and times. It saves that report, the "
			"rows and the WAL in a directory. If they cannot be "
			"saved, nothing is changed.\n\n"
			"The command then discards those commits: it rewinds "
			"the data directory with pg_rewind, or re-clones it "
			"with pg_basebackup. The node then streams from the "
			"primary, and becomes a synchronous standby "
			"automatically. If the primary has already removed WAL "
			"that a standby needs, re-clone that standby with "
			"--method=copy.\n\n"
			"The command is refused while this node's server is "
			"serving clients. It is also refused unless exactly "
			"one other member is the current primary.\n\n"
			"While two other nodes have complete copies, pg_rewind "
			"works in place. Otherwise "
			"the old data directory stays until the new one is "
			"complete. Without room for both, the old one is "
			"overwritten. Unless a standby or --keep has another "
			"copy, that needs --discard=directories. After an "
			"interruption, run the command again. It completes the "
			"work, or reports that the node has already "
			"rejoined.\n\n"
			"A WAL directory or tablespace outside the data "
			"directory keeps its location. Re-cloning is refused "
			"if those locations contain other files.",
		.example = "vouch rejoin --dry-run",
		.yes = "the node has rejoined, or --dry-run printed the report",
		.no = "refused",
	},
	{
		.name = "assert-down",
		.group = RECOVERY,
		.run = cmd_assert_down,
		.arguments = "NODE",
		.help = "declare that NODE is powered off, if fencing fails",
		.more = "This operator override replaces the fencing of NODE, "
			"and no other check. Power NODE off first. If NODE is "
			"still running, the result can be split brain: two "
			"primaries that accept writes.\n\n"
			"Run this command as root on any node, with --reason. "
			"It is refused while NODE is online or its server "
			"responds.\n\n"
			"The override expires at the next promotion. It also "
			"expires when any node joins or leaves the cluster, "
			"because NODE may have restarted in the meantime.\n\n"
			"Pacemaker still waits for the fencing of NODE, unless "
			"you add --fenced.",
		.example = "vouch assert-down n1 --fenced --reason=\"n1 has no "
			   "power\"",
		.yes = "the override was recorded or revoked",
	},
	{
		.name = "accept-loss",
		.group = RECOVERY,
		.run = cmd_new_history,
		.help = "promote this node, although commits may be lost",
		.more = "Use this command when the primary is lost for good, "
			"and vouch vetoes the promotion because acknowledged "
			"commits may be missing. It continues with the data "
			"that this node already has. That is a running "
			"standby, or a stopped node's own data directory from "
			"an earlier history. For a restored backup, use 'vouch "
			"bootstrap' instead.\n\n"
			"Run this command as root, on a terminal, on the node "
			"that is to become the primary. It shows what may be "
			"lost, and asks for a reason and for the name of the "
			"last primary. Neither --yes nor any other option "
			"replaces this confirmation.\n\n"
			"The command stops the database on all nodes, records "
			"a new history, and has Pacemaker promote this node. "
			"No other node discards data. A node that has diverged "
			"keeps its data, and stays down until you run 'vouch "
			"rejoin' there.\n\n"
			"The command is refused in these cases:\n"
			"- Another node may still accept writes.\n"
			"- A node can be promoted with a proof, or "
			"another standby has more WAL.\n"
			"- The data directory on this node was replaced.\n\n"
			"If the command is interrupted, run it again on the "
			"same node. To review an accepted loss later, use "
			"'vouch explain loss' or 'vouch history "
			"--outcome=loss'.",
		.example = "vouch accept-loss --reason=\"the disk of n1 has "
			   "failed\"",
		.yes = "this node is the primary",
		.no = "refused",
	},
	{
		.name = "bootstrap",
		.group = RECOVERY,
		.run = cmd_new_history,
		.help = "make a restored backup the primary of a new history",
		.more = "Use this command after you have restored a backup on "
			"this node, for example for point-in-time recovery. "
			"Disable the resource before you replace the data "
			"directory. All commits after the recovery target are "
			"lost. To continue with the data that a node already "
			"has, use 'vouch accept-loss' instead.\n\n"
			"Run this command as root, on a terminal, on the node "
			"that has the restored backup. It shows what is lost, "
			"and asks for a reason and for the name of the last "
			"primary. Neither --yes nor any other option replaces "
			"this confirmation.\n\n"
			"The command recovers the backup, records a new "
			"history, and has Pacemaker promote this node. The "
			"other online nodes discard their data, and are "
			"re-cloned. An offline node keeps its data, and stays "
			"down until you run 'vouch rejoin' there.\n\n"
			"The command is refused in these cases:\n"
			"- Another node may still accept writes.\n"
			"- The resource is still enabled.\n"
			"- The data directory on this node was not "
			"replaced.\n\n"
			"If the command is interrupted, run it again on the "
			"same node.",
		.example = "vouch bootstrap --reason=\"a table was dropped\"",
		.yes = "this node is the primary",
		.no = "refused",
	},
	{
		.name = "authorize",
		.group = RECOVERY,
		.run = cmd_authorize,
		.arguments = "NODE",
		.help = "allow one promotion of NODE (authorization=operator)",
		.more = "With authorization=operator, each promotion needs an "
			"authorization. NODE is still promoted only if that is "
			"proven safe. A veto does not use up the "
			"authorization, but the next promotion of any node "
			"does.\n\n"
			"Run this command as root on any node, with --reason. "
			"Without Pacemaker, run it on NODE. Your name, the "
			"time and the reason are recorded.",
		.example =
			"vouch authorize n2 --reason=\"n1 is being repaired\"",
		.yes = "the authorization was recorded or revoked",
	},
	{
		.name = "what-if",
		.group = PROOF,
		.run = cmd_what_if,
		.arguments = "[ID|FILE] CHANGE...",
		.help = "simulate a decision with changed facts",
		.more = "The command starts from the evidence (the collected "
			"facts) of request ID, of FILE, or of the cluster as "
			"it is now. It applies each CHANGE, and decides again. "
			"It shows both verdicts, and the rules whose result "
			"differs. The command changes and records nothing, and "
			"its result never permits a promotion.\n\n"
			"These are examples of a CHANGE. Without a CHANGE, the "
			"command lists all of them.\n"
			"- NODE=down, NODE=answers, NODE=fenced, "
			"NODE=asserted-down\n"
			"- candidate=NODE\n"
			"- contract=any:K\n"
			"- quorum=lost\n\n"
			"XML output has a supposition element in place of a "
			"decision element. HTML output begins with the "
			"simulated changes.",
		.example = "vouch what-if n1=down",
		.yes = "the promotion would be permitted",
		.no = "the promotion would be vetoed",
		.only_looks = 1,
	},
	{
		.name = "replay",
		.group = PROOF,
		.run = cmd_replay,
		.arguments = "ID|FILE",
		.help = "repeat a recorded decision, and compare the verdicts",
		.more = "The command decides again from the evidence (the "
			"collected facts) in the journal. The wording may "
			"differ between releases of vouch. If another rule set "
			"made the decision, the command prints the stored "
			"verdict with a note. Releases up to 0.4.0 have rule "
			"set 1.\n\n"
			"With --output-as=json, the command prints the "
			"decision record instead. You can save that record, "
			"and replay it later as FILE. The output of 'vouch "
			"explain' and 'vouch decide' cannot be replayed, "
			"because it contains no evidence.",
		.example = "vouch replay 7f3a0c5d11e2b496",
		.yes = "the decision is the same, or is of another rule set",
		.no = "the verdict differs",
		.only_looks = 1,
	},
	{
		.name = "decide",
		.group = PROOF,
		.run = cmd_decide,
		.arguments = "FILE",
		.help = "decide from an evidence document",
		.more = "An evidence document contains the facts for one "
			"decision. For its format, see vouch-evidence(5). If "
			"FILE is -, the document is read from standard input.",
		.example = "vouch decide evidence.json",
		.yes = "the evidence permits the promotion",
		.no = "the promotion is vetoed",
		.only_looks = 1,
	},
	{
		.name = "rules",
		.group = PROOF,
		.run = cmd_rules,
		.help = "list the rules in the order in which they apply",
		.more = "For an explanation of the rules, see vouch-proof(7).",
		.example = "vouch rules",
		.yes = "the rules were printed",
		.only_looks = 1,
	},
	{
		.name = "files",
		.group = PROOF,
		.run = cmd_files,
		.help = "list the files in this node's state directory",
		.more = "The command prints the modification time and the "
			"purpose of each file, and of each entry of the "
			"file advisory. Run it as root or as the "
			"operating system user of the database. vouch(8) "
			"describes who writes and reads each file, and when it "
			"is removed.",
		.example = "vouch files",
		.yes = "the files were listed",
		.only_looks = 1,
	},
	{
		.name = "start",
		.group = MANUAL,
		.run = cmd_server,
		.help = "start this node's server as a standby",
		.more = "This command requires the line manager=none "
			"in " VOUCH_SYSCONFDIR
			"/NAME.conf. It does what the resource agent does "
			"under Pacemaker.\n\n"
			"A server always starts as a standby. To make it the "
			"primary, use 'vouch promote'. The unit "
			"vouch-server@NAME.service starts the server at boot, "
			"and vouch-monitor@NAME.timer monitors it.",
		.example = "vouch start",
		.yes = "the server is running",
	},
	{
		.name = "stop",
		.group = MANUAL,
		.run = cmd_server,
		.help = "stop this node's server",
		.more = "This command requires the line manager=none "
			"in " VOUCH_SYSCONFDIR
			"/NAME.conf. See 'vouch start --help'.",
		.example = "vouch stop",
		.yes = "the server is stopped",
	},
	{
		.name = "promote",
		.group = MANUAL,
		.run = cmd_promote,
		.help = "promote this node, if that is proven safe",
		.more = "If Pacemaker manages the database, Pacemaker must "
			"request the promotion. In that case, this command "
			"prints what to run instead.",
		.example = "vouch promote --assert-down=n1 --reason=\"n1 has "
			   "no power\"",
		.yes = "this node was promoted, or would be with --dry-run",
		.no = "vetoed; this node remains a standby",
	},
	{
		.name = "demote",
		.group = MANUAL,
		.run = cmd_server,
		.help = "make this node's primary a standby",
		.more = "This command requires the line manager=none "
			"in " VOUCH_SYSCONFDIR
			"/NAME.conf. See 'vouch start --help'.",
		.example = "vouch demote",
		.yes = "the server is a standby",
	},
	{
		.name = "monitor",
		.group = MANUAL,
		.run = cmd_server,
		.help = "monitor this node's server, from a timer",
		.more = "This command requires the line manager=none "
			"in " VOUCH_SYSCONFDIR
			"/NAME.conf. See 'vouch start --help'.\n\n"
			"A timer runs this command periodically. It points a "
			"standby to a new primary, and makes that standby "
			"eligible for promotion.",
		.example = "vouch monitor",
		.yes = "the server is running",
		.no = "the server is stopped",
	},
	{
		.name = "report",
		.group = MANUAL,
		.run = cmd_report,
		.help = "print the state of a standby that rejects connections",
		.more = "Without Pacemaker, another member runs this command "
			"through its report_program. See "
			"without-pacemaker.md in the manual. The command "
			"changes nothing, and always prints JSON.",
		.example = "vouch report",
		.yes = "the report was printed",
	},
	{ .name = NULL },
};

const struct cli_option cli_table[] = {
	{
		.name = "reason",
		.value = "TEXT",
		.commands = "what-if",
		.help = "reason for the simulated request, with current "
			"evidence",
		.take = take_call,
	},
	{
		.name = "reason",
		.value = "TEXT",
		.commands = "check promote switchover restart authorize "
			    "assert-down contract member accept-loss bootstrap "
			    "upgrade-postgresql site vouch-promote",
		.help = "reason for the request, which is recorded",
		.take = take_call,
	},
	{
		.name = "assert-down",
		.value = "NODE",
		.commands = "check promote what-if vouch-promote",
		.help = "declare that NODE is powered off; may be repeated",
		.more = "This operator override replaces only the fencing of "
			"NODE, and only for this attempt. It is recorded, and "
			"requires --reason.",
		.take = take_call,
	},
	{
		.name = "dry-run",
		.commands = "check promote vouch-promote",
		.help = "only decide; change nothing",
		FLAG(call.dry_run),
	},
	{
		.name = "dry-run",
		.commands = "rejoin",
		.help = "only show what would be discarded",
		FLAG(call.dry_run),
	},
	{
		.name = "yes",
		.commands = "accept-loss bootstrap upgrade-postgresql",
		.help = "do not ask for confirmation, except of data loss",
		FLAG(call.yes),
	},
	{
		.name = "dry-run",
		.commands = "accept-loss bootstrap upgrade-postgresql",
		.help = "only run the checks and show the plan",
		FLAG(call.dry_run),
	},
	{
		.name = "revoke",
		.commands = "authorize assert-down",
		.help = "revoke the authorization or override for NODE",
		FLAG(revoke),
	},
	{
		.name = "fenced",
		.commands = "assert-down",
		.help = "also confirm the fencing to Pacemaker, which cannot "
			"be revoked",
		.more = "The command then takes several nodes, retries a "
			"vetoed "
			"promotion, and waits up to 120 seconds for a primary. "
			"Meanwhile the nodes' fence devices are unmanaged, so "
			"that Pacemaker does not restart a dead device on each "
			"node. They can still fence. The command asks for "
			"confirmation, so a script needs --yes. After an "
			"interruption, run it again.",
		FLAG(fenced),
	},
	{
		.name = "lost-majority",
		.commands = "status",
		.help = "show how to continue without the offline nodes",
		.more = "Use this procedure if half of the nodes or more are "
			"permanently lost. It states whether commits can be "
			"missing. The option changes nothing, and exits with 1 "
			"if the procedure does not apply.",
		FLAG(lost_majority),
	},
	{
		.name = "k",
		.value = "N",
		.commands = "contract member setup",
		.help = "number of standbys that must acknowledge each commit",
		.more = "With 0, replication is asynchronous, and no failover "
			"is possible after the primary is lost. The command "
			"asks you to confirm that. When a member is added or "
			"removed, a k of half of the nodes remains half of "
			"them. Any other k is kept if enough standbys remain.",
		TEXT(k),
	},
	{
		.name = "members",
		.value = "A,B,C",
		.commands = "contract",
		.help = "members that may acknowledge commits (default: all)",
		TEXT(members),
	},
	{
		.name = "members",
		.value = "LIST",
		.commands = "setup",
		.help = "NODE=ADDRESS of each member, separated by spaces "
			"(default: from Corosync)",
		TEXT(members),
	},
	{
		.name = "name",
		.value = "NAME",
		.commands = "setup join site",
		.help = "name of the resource (default: the existing resource, "
			"or pgsql)",
		TEXT(name),
	},
	{
		.name = "pgdata",
		.value = "DIR",
		.commands = "setup",
		.help = "data directory (default: detected)",
		TEXT(pgdata),
	},
	{
		.name = "address",
		.value = "IP",
		.commands = "setup",
		.help = "add a virtual IP that follows the primary",
		.more = "IP is a free address in the subnet of the nodes. The "
			"cluster may already be set up.",
		TEXT(address),
	},
	{
		.name = "reader-address",
		.value = "IP",
		.commands = "setup",
		.help = "add a virtual IP that prefers a standby",
		TEXT(reader_address),
	},
	{
		.name = "print",
		.value = "haproxy",
		.commands = "setup",
		.help = "only print a configuration of HAProxy for this "
			"cluster",
		TEXT(print),
	},
	{
		.name = "driver",
		.value = "libpq|uri|jdbc|pgx|asyncpg|node-postgres|npgsql",
		.commands = "connection-string",
		.help = "print only one string, for this driver",
		.more = "The notes go to standard error. The string has the "
			"virtual IP, if there is one. With two sites it lists "
			"all nodes, except for node-postgres.",
		TEXT(driver),
	},
	{
		.name = "readers",
		.commands = "connection-string",
		.help = "make --driver print the string for readers",
		FLAG(readers),
	},
	{
		.name = "socket-timeout",
		.value = "SECONDS",
		.commands = "connection-string",
		.help = "limit every statement, so that a dead primary is "
			"detected (default: no limit)",
		.more = "A slower statement fails, but may still commit. libpq "
			"needs no such limit, and gets none. 0 also removes "
			"libpq's tcp_user_timeout, which fails a write that "
			"the server leaves unread for 4 seconds.",
		TEXT(socket_timeout),
	},
	{
		.name = "password-file",
		.value = "FILE",
		.commands = "setup password",
		.help = "read the replication password from FILE (default: a "
			"random password)",
		.more = "The file has one line, with any characters. Use - for "
			"standard input.",
		TEXT(password_file),
	},
	{
		.name = "token-file",
		.value = "FILE",
		.commands = "join",
		.help = "read the join token from FILE (default: prompt for "
			"it)",
		.more = "Use - for standard input.",
		TEXT(token_file),
	},
	{
		.name = "without-fencing",
		.commands = "setup",
		.help = "continue although a node has no fence device",
		.more = "Without any fencing, the standbys replicate, but "
			"Pacemaker does not manage the database, and no "
			"failover is possible.",
		FLAG(without_fencing),
	},
	{
		.name = "without-rewind",
		.commands = "password setup",
		.help = "do not grant the privileges that pg_rewind needs",
		.more = "A diverged node is then always re-cloned.",
		FLAG(without_rewind),
	},
	{
		.name = "invite",
		.commands = "setup member",
		.help = "print a join token for a new machine, even if all "
			"nodes have joined, or with add NODE=ADDRESS",
		FLAG(invite),
	},
	{
		.name = "until-crash",
		.commands = "monitor",
		.help = "only wait, and exit with code 1 when the server "
			"crashes",
		FLAG(until_crash),
	},
	{
		.name = "dry-run",
		.commands = "setup join leave site contract member restart "
			    "switchover assert-down password",
		.help = "only show the plan",
		FLAG(call.dry_run),
	},
	{
		.name = "method",
		.value = "any|first",
		.commands = "contract",
		.help = "ANY or FIRST in synchronous_standby_names; both are "
			"equally safe",
		TEXT(method),
	},
	{
		.name = "abort",
		.commands = "contract",
		.help = "cancel a pending change of the contract",
		FLAG(abort),
	},
	{
		.name = "this-site",
		.value = "NAME",
		.commands = "site",
		.help = "name of this site, for add (default: a)",
		TEXT(this_site),
	},
	{
		.name = "method",
		.value = "rewind|copy|overwrite",
		.commands = "rejoin",
		.help = "use only pg_rewind, or only pg_basebackup (default: "
			"pg_rewind if possible); overwrite removes the old "
			"directory before pg_basebackup",
		TEXT(method),
	},
	{
		.name = "keep",
		.value = "DIR",
		.commands = "rejoin",
		.help = "first copy the old data directory to DIR, which must "
			"not exist",
		TEXT(keep),
	},
	{
		.name = "report",
		.value = "DIR",
		.commands = "rejoin",
		.help = "save the discarded commits under DIR",
		.more = "The default is the state directory. The operating "
			"system user of the database must be able to write to "
			"DIR.",
		TEXT(report),
	},
	{
		.name = "yes",
		.commands = "contract member rejoin restart switchover setup "
			    "join leave site assert-down password",
		.help = "do not ask for confirmation",
		FLAG(call.yes),
	},
	{
		.name = "discard",
		.value = "KIND,...",
		.commands = "setup join switchover restart contract member "
			    "rejoin leave site upgrade-postgresql adopt",
		.help = "confirm the loss of the data that the plan lists",
		.more = "--yes does not confirm such a loss. A command that "
			"would destroy data changes nothing, and prints the "
			"kinds to list here, such as unlogged-tables or "
			"replication-slots.",
		.take = take_discard,
	},
	{
		.name = "proof",
		.commands = "status doctor check promote explain",
		.help = "also show the details behind the summary",
		FLAG(proof),
	},
	{
		.name = "watch",
		.value = "[SECONDS]",
		.commands = "status",
		.help = "refresh the output on a terminal (default: every 2 "
			"seconds)",
		TEXT(watch),
	},
	{
		.name = "since",
		.value = "TIME",
		.commands = "history",
		.help = "only events since TIME",
		.more = "TIME is a timestamp such as 2031-01-31T23:59:59Z, or "
			"an age such as 30m, 2h or 7d. The time of day is "
			"optional, and an offset may replace Z. With a space "
			"in place of T, as the history prints it, the time is "
			"local. Events with an unknown time are always listed.",
		TEXT(since),
	},
	{
		.name = "until",
		.value = "TIME",
		.commands = "history",
		.help = "only events until TIME",
		TEXT(until),
	},
	{
		.name = "outcome",
		.value = "succeeded|denied|failed|rejected|aborted_on_crash|"
			 "granted|held|disowned|void|loss|recovery",
		.commands = "history",
		.help = "only events with this outcome",
		.more = "The first five values select promotion attempts. An "
			"attempt is rejected if it is refused at once, for "
			"example during another attempt. The next four values "
			"select grants, which are the records of permitted "
			"promotions. A grant is disowned if its primary ran "
			"without its contract. The value loss selects accepted "
			"data losses, and recovery the steps that vouch took "
			"by itself.",
		TEXT(outcome),
	},
	{
		.name = "rule",
		.value = "RULE",
		.commands = "history",
		.help = "only attempts that this rule vetoed; give its number "
			"or name",
		TEXT(rule),
	},
	{
		.name = "about",
		.value = "NODE",
		.commands = "history",
		.help = "only the attempts and promotions of NODE",
		TEXT(about),
	},
	{
		.name = "limit",
		.value = "N",
		.commands = "history",
		.help = "list at most N events (default: 100)",
		TEXT(limit),
	},
	{
		.name = "alerts",
		.commands = "history",
		.help = "also list the fencing and membership events that this "
			"node received",
		.more = "These events come from the alert agent. 'vouch "
			"doctor' checks that the alert is configured.",
		FLAG(alerts),
	},
	{
		.name = "long",
		.commands = "history",
		.help = "list this node's own records, newest first, in UTC",
		.more = "Each attempt and grant is shown with its request ID, "
			"and with the name and uid of the operator. Under "
			"sudo, the name comes from SUDO_USER.",
		FLAG(is_long),
	},
	{
		.name = "lag",
		.value = "SIZE",
		.commands = "health",
		.help = "maximum replay lag of a replica",
		.more = "SIZE is in bytes, kB, MB or GB. While there is no "
			"primary, the lag is unknown, and the check fails.",
		TEXT(lag),
	},
	{
		.name = "http",
		.commands = "health",
		.help = "read an HTTP request from standard input, and respond "
			"to it",
		.more = "The path is /, /primary or /replica?lag=10MB, or one "
			"of Patroni's, such as /read-only. The "
			"response has status 200 or 503. With a listening "
			"socket from systemd or on standard input, the command "
			"serves all connections until it is terminated.",
		FLAG(http),
	},
	{
		.name = "textfile",
		.value = "FILE",
		.commands = "metrics",
		.help = "replace FILE atomically, for the textfile collector "
			"of node_exporter",
		TEXT(textfile),
	},
	{
		.name = "output-as",
		.value = "text|json|xml|html",
		.commands = "check explain decide what-if",
		.help = "output format",
		.more = "XML follows the format of Pacemaker's tools. HTML is "
			"a single page without scripts or external resources.",
		.take = take_output_as,
	},
	{
		.name = "output-as",
		.value = "text",
		.commands = "adopt authorize assert-down metrics",
		.help = "output format; only text is supported",
		.take = take_output_as,
	},
	{
		.name = "output-as",
		.value = "text|json",
		.commands = "every",
		.help = "output format",
		.more = "Text is colored only on a terminal, and only if "
			"NO_COLOR is not set. With json, an error is printed "
			"on standard error as one line of JSON. That line has "
			"the code, the invariant, the message, and whether "
			"anything was executed (no or unknown). vouch-promote "
			"always "
			"prints the verdict as JSON on standard output.",
		.take = take_output_as,
	},
	{
		.name = "config",
		.value = "FILE",
		.commands = "every",
		.help = "configuration file (default: the only one "
			"in " VOUCH_SYSCONFDIR ")",
		TEXT(call.config_path),
	},
	{
		.name = "cluster",
		.value = "pacemaker|none",
		.commands = "every",
		.help = "cluster manager (default: as configured)",
		.more = "With none, there is no quorum and no fencing, and "
			"every member must respond or be declared down. The "
			"former primary must be declared down, or be running "
			"as a standby. In that case its server provides the "
			"seal, which records where its WAL ended. If several "
			"members request promotion at once, only one is "
			"promoted: the first by name that is not vetoed. A "
			"promotion with --cluster=none is refused while the "
			"configured cluster manager manages this database.",
		.take = take_cluster,
	},
	{
		.name = "node",
		.value = "NODE",
		.commands = "every",
		.help = "name of this node (default: the host name)",
		.more = "With 'vouch leave', --node without a name removes "
			"vouch from this node only. Run 'vouch member remove' "
			"on the primary first.",
		TEXT(node),
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "contract switchover",
		.help = "timeout for the whole command (default: 120)",
		.take = take_call,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "setup join site",
		.help = "timeout for each wait (default: several minutes "
			"without progress, and days for a base backup)",
		.take = take_call,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "leave",
		.help = "timeout for each step (default: 600)",
		.take = take_call,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "reload",
		.help = "timeout for each server (default: 10)",
		.take = take_call,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "password",
		.help = "timeout for each wait (default: 60, or 180 for a "
			"primary)",
		.take = take_call,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "restart",
		.help = "timeout for each server (default: 120 without "
			"progress)",
		.take = take_call,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands =
			"rejoin start accept-loss bootstrap upgrade-postgresql",
		.help = "timeout for the whole command (default: long enough "
			"for a base backup or recovery)",
		.take = take_call,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "every",
		.help = "timeout for the whole command (default: 30)",
		.take = take_call,
	},
	{
		.name = "quiet",
		.letter = 'q',
		.commands = "every",
		.help = "do not print progress messages",
		FLAG(quiet),
	},
	{
		.name = "help",
		.letter = 'h',
		.commands = "every",
		.help = "show this help",
	},
	{
		.name = "version",
		.letter = 'V',
		.commands = "every",
		.help = "show the version",
	},
	{ .name = NULL },
};

static int has_command(const char *commands, const char *name)
{
	return strcmp(commands, "every") == 0 ||
	       vouch__list_has(commands, " ", name);
}

_Static_assert(VOUCH_COUNT(cli_table) <= CLI_ROWS_MAX, "struct cli has room");

const struct cli_command *cli_command_find(const char *name)
{
	const struct cli_command *command;

	for (command = cli_commands; command->name; command++) {
		if (strcmp(command->name, name) == 0)
			return command;
	}
	return NULL;
}

const struct cli_option *cli_option_find(const char *name, const char *command)
{
	const struct cli_option *option;

	for (option = cli_table; option->name; option++) {
		if (strcmp(option->name, name) == 0 &&
		    has_command(option->commands, command))
			return option;
	}
	return NULL;
}
