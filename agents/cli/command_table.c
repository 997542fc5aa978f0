/* SPDX-License-Identifier: GPL-2.0-or-later */
#include <string.h>

#include "agents/cli/option_take.h"
#include "agents/cli/command_table.h"

#define TEXT(member) .take = take_text, .field = offsetof(struct cli, member)
#define FLAG(member) .take = take_flag, .field = offsetof(struct cli, member)
/* vouch-promote shares this table, and is built without the commands. */
#ifdef CLI_HAS_COMMANDS
#define RUN(function) function
#else
#define RUN(function) NULL
#endif

const struct cli_command cli_commands[] = {
	{
		.name = "check",
		.run = RUN(cmd_check),
		.help = "would this node be promoted now?",
		.more = "It collects the evidence and decides, as a promotion "
			"does, and changes nothing. With --proof it shows the "
			"whole proof.",
		.example = "vouch check",
		.yes = "this node would be promoted",
		.no = "vetoed",
		.only_looks = 1,
	},
	{
		.name = "promote",
		.run = RUN(cmd_promote),
		.help = "promote this node's database, if that is proven "
			"safe",
		.more = "Where Pacemaker runs the database, Pacemaker is "
			"the one to ask; the command then says how.",
		.example = "vouch promote --assert-down=n1 --reason=\"n1 has "
			   "no power\"",
		.yes = "promoted, or with --dry-run: would be",
		.no = "vetoed, and nothing was changed",
	},
	{
		.name = "switchover",
		.run = RUN(cmd_switchover),
		.arguments = "NODE",
		.help = "make the standby NODE the primary, while both run",
		.more = "As root, on any node where Pacemaker runs. The "
			"command says what it will do, and asks. "
			"Pacemaker stops the former primary, NODE gets "
			"the rest of its log, and vouch decides about the "
			"promotion as at any other time (P6-A3).\n\nNothing "
			"is changed where it could not end well: NODE "
			"does not answer or lacks more than 64 MB of the "
			"log, there is no quorum, or Pacemaker does not "
			"act on the database. If NODE is refused, the "
			"former primary is promoted again.\n\nMeanwhile "
			"Pacemaker's configuration has a constraint that "
			"prefers NODE, as crm_resource(8) makes it. It "
			"ends by itself after --timeout, 120 seconds by "
			"default. After an interruption type the command "
			"again.",
		.example = "vouch switchover n2",
		.yes = "NODE is the primary",
		.no = "refused",
	},
	{
		.name = "restart",
		.run = RUN(cmd_restart),
		.arguments = "[NODE...]",
		.help = "start the servers again, one by one, the primary last",
		.more = "As root, on any node where Pacemaker runs: for "
			"settings that PostgreSQL reads only at a start. "
			"Without a name it is for all members. The "
			"command says what it will do, and asks. One "
			"standby comes after the other, each once the one "
			"before follows again. The primary comes last: a "
			"standby takes over, as by 'vouch switchover', "
			"and that restarts the former "
			"primary.\n\nPostgreSQL starts no standby with less "
			"of some settings than its primary had. Then the "
			"primary is started again first, and stays the "
			"primary. If a server does not start again, the "
			"command ends and touches no other one. --timeout "
			"is for each server. After an interruption type "
			"the command again; it begins anew.",
		.example = "vouch restart",
		.yes = "all servers run again",
		.no = "refused",
	},
	{
		.name = "authorize",
		.run = RUN(cmd_authorize),
		.arguments = "NODE",
		.help = "NODE may be promoted, once (authorization=operator)",
		.more = "NODE may be promoted once, if that is proven "
			"safe; a refusal does not use the word up. It "
			"ends with the next promotion of any node. Type "
			"it as root on any node, with --reason. Your "
			"name, the time and the reason go on record. "
			"Without Pacemaker type it on NODE itself.",
		.example =
			"vouch authorize n2 --reason=\"n1 is being repaired\"",
		.yes = "on record, or taken back",
	},
	{
		.name = "assert-down",
		.run = RUN(cmd_assert_down),
		.arguments = "NODE",
		.help = "you know that NODE is off, and it cannot be "
			"fenced (P6-A1a)",
		.more = "Your word replaces the missing fencing and "
			"nothing else. If NODE runs after all, two nodes "
			"may write. The command is refused while NODE is "
			"seen. Your word ends with the next promotion, "
			"and when a node joins or leaves: NODE may have "
			"been back in between. Type it as root on any "
			"node, with --reason.",
		.example = "vouch assert-down n1 --reason=\"n1 has no power\"",
		.yes = "on record, or taken back",
	},
	{
		.name = "setup",
		.run = RUN(cmd_setup),
		.arguments = "[PARAMETER=VALUE...]",
		.help = "make a cluster of this node's database, or of a new "
			"one",
		.more = "As root, on the node that has the database, while "
			"Corosync and Pacemaker run on all nodes. It finds the "
			"nodes, the server and the fence devices, lists what "
			"it will do, and asks once. In the end it prints the "
			"word that 'vouch join' asks for on the other nodes. "
			"The word lasts an hour.\n\nIt also takes over a "
			"primary with its standbys, and a resource of PAF or "
			"of heartbeat's pgsql agent. A PARAMETER is one of "
			"vouch.conf(5).\n\nA second call changes nothing, and "
			"one that was cut off goes on. In JSON, 'changed' says "
			"whether anything was done, 'steps' what, 'word' has "
			"the word, and 'waiting_for' the nodes that have not "
			"joined.",
		.example = "vouch setup",
		.yes = "set up",
		.no = "refused, and nothing was changed",
	},
	{
		.name = "join",
		.run = RUN(cmd_join),
		.arguments = "NODE",
		.help = "make this node a standby of NODE, after 'vouch setup' "
			"there",
		.more = "As root. It asks for the word that 'vouch setup' "
			"printed, gets the parameters and the password from "
			"NODE, lists what it will do, and asks once. A standby "
			"of NODE stays as it is. Any other data directory is "
			"kept beside the new copy, as *.before-vouch. A server "
			"with other data is never stopped.\n\nPacemaker gets "
			"the database when as many standbys have joined as a "
			"commit waits for; under another agent, when all have. "
			"It starts each server again once, and for some "
			"seconds no client can write. From then on the command "
			"ends when this node counts.\n\nA second call changes "
			"nothing, and one that was cut off goes on. In JSON, "
			"'changed' says whether anything was done, and "
			"'counts' whether this node counts.",
		.example = "vouch join n1",
		.yes = "this node has joined",
		.no = "refused, and nothing was changed",
	},
	{
		.name = "adopt",
		.run = RUN(cmd_adopt),
		.help = "have vouch know this database; on the running "
			"primary",
		.more = "It looks whether this is the only primary, and "
			"puts that on record, with the number of standbys "
			"that each commit waits for. Before that vouch "
			"promotes no node (P6-A3). It stops nothing. When "
			"Pacemaker gets the database afterwards, it "
			"starts each server again once: the primary "
			"first, then one standby after the other.",
		.example = "vouch adopt",
		.yes = "recorded",
	},
	{
		.name = "leave",
		.run = RUN(cmd_leave),
		.help = "take vouch away, and leave an ordinary server",
		.more = "As root, first on the running primary and then on "
			"each other node. The command lists what it will do, "
			"and asks. Pacemaker stops the database and loses its "
			"resource, alert and records. The primary's server is "
			"started as an ordinary one. The other servers stay "
			"stopped standbys, so that no second one takes writes "
			"(P6-A1). No data of yours is removed.\n\nAfter an "
			"interruption type the command again. A second call "
			"changes nothing.",
		.example = "vouch leave --dry-run",
		.yes = "vouch has left this node, or with --dry-run: told",
		.no = "refused",
	},
	{
		.name = "contract",
		.run = RUN(cmd_contract),
		.arguments = "show | set --k=N",
		.help = "for how many standbys a commit waits; or change "
			"that",
		.more = "'vouch contract show' says what each commit "
			"waits for, and whether another node could take "
			"over now. Then it lists the members and the "
			"details.\n\n'vouch contract set' changes it, as "
			"root on the primary. The setting stands on the "
			"server's command line, where neither ALTER "
			"SYSTEM nor a reload can weaken it. So Pacemaker "
			"starts the server again, and for some seconds no "
			"client can write. The same node is promoted "
			"again, and then the standbys start with the new "
			"setting, one after the other.\n\nAfter an "
			"interruption the old setting counts, or both do, "
			"or the new one. Type the same again to complete "
			"the change, or take it back with --abort. While "
			"k = 0 is announced and not done, no other node "
			"can take over.\n\nNothing is changed while another "
			"change is under way, where too few standbys are "
			"connected, and without Pacemaker. Pacemaker "
			"counts the restart as a failure: a warning says "
			"where migration-threshold or on-fail would make "
			"more of it. The parameter k of the resource is "
			"only for the adoption.",
		.example = "vouch contract set --k=1",
		.yes = "shown, or the contract is in force",
		.no = "refused",
	},
	{
		.name = "member",
		.run = RUN(cmd_member),
		.arguments =
			"add NODE=ADDRESS | remove NODE | move NODE=ADDRESS",
		.help = "another node joins, leaves, or has a new address",
		.more = "As root, on the primary. The command says what "
			"it will do, and asks. Before a node joins, "
			"Pacemaker must have it online, and it needs a "
			"copy of the database: 'vouch rejoin' makes one "
			"there. A node that leaves has its server "
			"stopped, once no commit waits for it any more "
			"(P6-S1). For both the primary is started again. "
			"After an interruption type the command again.",
		.example = "vouch member add n4=10.0.0.4",
		.yes = "done",
		.no = "refused",
	},
	{
		.name = "start",
		.run = RUN(cmd_start),
		.help = "without a cluster manager: start this node's server",
		.more = "For nodes whose " VOUCH_SYSCONFDIR
			"/NAME.conf has the line "
			"manager=none; the command does what the resource "
			"agent does for Pacemaker. A server always starts as a "
			"standby; 'vouch promote' makes it the primary. The "
			"unit vouch-server@NAME.service starts it at boot, and "
			"vouch-monitor@NAME.timer looks after it.",
		.example = "vouch start",
		.yes = "it runs",
	},
	{
		.name = "stop",
		.run = RUN(cmd_stop),
		.help = "without a cluster manager: stop it",
		.more = "For nodes whose " VOUCH_SYSCONFDIR
			"/NAME.conf has the line "
			"manager=none; see 'vouch start --help'.",
		.example = "vouch stop",
		.yes = "it is stopped",
	},
	{
		.name = "demote",
		.run = RUN(cmd_demote),
		.help = "without a cluster manager: make the primary a standby",
		.more = "For nodes whose " VOUCH_SYSCONFDIR
			"/NAME.conf has the line "
			"manager=none; see 'vouch start --help'.",
		.example = "vouch demote",
		.yes = "it is a standby",
	},
	{
		.name = "monitor",
		.run = RUN(cmd_monitor),
		.help = "without a cluster manager: look at it; for a timer",
		.more = "For nodes whose " VOUCH_SYSCONFDIR
			"/NAME.conf has the line "
			"manager=none; see 'vouch start --help'. A timer runs "
			"it again and again: it leads a standby to a new "
			"primary and admits it there.",
		.example = "vouch monitor",
		.yes = "the server runs",
		.no = "it is stopped",
	},
	{
		.name = "site",
		.run = RUN(cmd_site),
		.arguments = "add|move|seal|take|lost|remove ...",
		.help = "a second cluster that follows this one, and can take "
			"over",
		.more = "As root. 'add SITE NODE=ADDRESS ...', on the primary, "
			"names the second site and its nodes. It prints what "
			"to type on each of them.\n\n"
			"'move SITE', on any node of either site, brings the "
			"primary there. The other site then follows, without a "
			"new copy. Nothing acknowledged is lost, and there are "
			"never two primaries (P6-A1). After an interruption "
			"type it again.\n\n"
			"'seal FILE', on the primary, and 'take FILE', at the "
			"other site, are the same move with a signed file that "
			"you carry.\n\n"
			"'lost SITE' is your signature that the other site is "
			"off. This site then takes over with a loss, or goes "
			"on after it was off itself. It wants a terminal; "
			"--yes does not stand for that.\n\n"
			"'remove SITE' forgets a site that is stopped. 'tend' "
			"is what each monitor starts: it keeps the sites in "
			"step.",
		.example = "vouch site move b",
		.yes = "done, or it was so already",
		.no = "refused",
	},
	{
		.name = "begin-anew",
		.run = RUN(cmd_begin_anew),
		.help = "go on with this node's data: a backup, or the last "
			"copy",
		.more = "As root, on the node whose data is to go on. That is "
			"a standby that was refused because it may lack "
			"commits, or a directory that you put in place while "
			"the resource was disabled. The command says what is "
			"lost, and wants the last primary's name typed; --yes "
			"does not stand for that. It is refused while another "
			"node may write (P6-A1), and where a promotion would "
			"lose nothing.\n\nIt stops the database everywhere, "
			"records the new history, and has Pacemaker promote "
			"this node. After a backup the other nodes discard "
			"their data, and copy it. A node that is away keeps "
			"its data, closed, until you type 'vouch rejoin' "
			"there. After an interruption type the command again.",
		.example =
			"vouch begin-anew --reason=\"the disk of n1 is gone\"",
		.yes = "this node is the primary",
		.no = "refused",
	},
	{
		.name = "upgrade-postgresql",
		.run = RUN(cmd_upgrade_postgresql),
		.arguments = "VERSION | back | accept",
		.help = "go to another major version of PostgreSQL",
		.more = "As root, on the primary. It checks first, while the "
			"database runs: the programs, the extensions and the "
			"room on every node, and pg_upgrade --check. Then it "
			"says what it will do, and asks. It stops the database "
			"everywhere, runs pg_upgrade, and begins anew with the "
			"result. The other nodes copy that.\n\nEvery node "
			"keeps "
			"the old directory. 'back' returns to it, and gives up "
			"what was written since; you sign that loss. 'accept' "
			"removes the directory that is not in use. After an "
			"interruption type the command again.",
		.example = "vouch upgrade-postgresql 17",
		.yes = "done",
		.no = "refused",
	},
	{
		.name = "rejoin",
		.run = RUN(cmd_rejoin),
		.help = "bring this node back after its log went another way",
		.more = "On the node to bring back. It says which commits "
			"only this node has: tables, rows and times. It "
			"keeps that, the rows and the log in a folder, or "
			"else changes nothing. Then the commits are "
			"discarded: pg_rewind takes the directory back, "
			"or pg_basebackup copies it anew. It is refused "
			"where a server runs that serves clients, and "
			"unless one other member is the newest primary "
			"(P6-A1). Afterwards the node follows that "
			"primary, and counts again by itself. If the "
			"primary has not kept the log that a standby "
			"lacks, copy that standby anew with "
			"--method=copy.\n\nAfter an interruption no server "
			"starts on the directory until the same command "
			"has completed it. The second time it is a copy, "
			"since a rewind cannot go on.\n\nA log and "
			"tablespaces outside of the data directory stay "
			"where they are. A copy empties those places, "
			"too, and refuses first where anything else is in "
			"them.",
		.example = "vouch rejoin --dry-run",
		.yes = "brought back, or with --dry-run: told",
		.no = "refused",
	},
	{
		.name = "status",
		.run = RUN(cmd_status),
		.help = "which node holds authority, and each standby's "
			"verdict",
		.more = "It tells which node holds authority and since which "
			"epoch, or why none does; the contract, which losses "
			"it survives by contract and as things are now (which "
			"members answer and count, whether fencing is enabled; "
			"in JSON survives_by_contract and survives_now, nodes "
			"lost at once, and granted_survives, by the newest "
			"grant, where this node's server does not run); an "
			"epoch that ran without its contract and that this "
			"node's log does not go beyond (disowned in JSON); "
			"attempts to weaken what is pinned; roles and "
			"databases that are outside the promise; what every "
			"member says of itself, how far it is behind and "
			"whether its incarnation is admitted, and whether "
			"readers may be sent there (in JSON read_safety, yes, "
			"no or unknown, and blocking_reason); quorum and "
			"fencing; and the verdict that each standby would get "
			"now.\n\nServers that are down until somebody mends "
			"something "
			"there come first, with what to type (down in "
			"JSON).\n\n"
			"Another node's own records are not known "
			"here, so that of such a node only a veto is told, "
			"never a permit; and beside it what would be if the "
			"holder were fenced, which is supposed and permits "
			"nothing. Where this node would be permitted there is "
			"no primary: then it names the command that has the "
			"cluster ask at once (command in JSON).\n\n"
			"A standby can be behind in two ways. In JSON, "
			"not_received_bytes is the log that it would lack if "
			"it took over now, and not_replayed_bytes what its "
			"readers do not see yet. The table shows the first, "
			"and so does lag_bytes.",
		.example = "vouch status --watch",
		.yes = "told",
		.only_looks = 1,
	},
	{
		.name = "doctor",
		.run = RUN(cmd_doctor),
		.help = "what would make a proof fail here, and how to mend it",
		.more = "It looks at the live cluster, as root, and names what "
			"would make a proof fail or a veto loop: quorum and "
			"fencing, the members, the resource's settings and "
			"timeouts, the servers, the records; each with the "
			"command that mends it. It also says what the next "
			"primary would lack: extensions, slots, settings, "
			"room. "
			"It runs restore_command once, as a start would. "
			"It decides nothing and changes nothing. Exit code 3 "
			"says that something could not be asked.",
		.example = "vouch doctor",
		.yes = "nothing was found",
		.no = "something was",
		.only_looks = 1,
	},
	{
		.name = "explain",
		.run = RUN(cmd_explain),
		.arguments = "[ID|reads|loss]",
		.help = "a decision, and what became of it; or refused reads",
		.more = "It tells the last decision of this node, or the one "
			"on request ID. The first lines say whether the node "
			"became the primary, why, and what to type now. "
			"With loss it tells the newest loss that a person "
			"signed. As text or a page it does so by itself where "
			"that happened last.\n\n"
			"With --proof the whole proof follows, and what became "
			"of the request: who asked and with which "
			"authorization, each step with its time, the outcome, "
			"and of a success the epoch, the timeline and where it "
			"began. As JSON that is the member attempt, and the "
			"first lines are the member summary. Of an attempt "
			"that a crash cut off it tells "
			"how that was concluded: where the recovery began, "
			"what it read of marker, journal, log and cluster, and "
			"whether authority had moved. Where this node's server "
			"refuses reads (P6-S3) that is told first; with reads "
			"nothing else is.",
		.example = "vouch explain",
		.yes = "told",
		.only_looks = 1,
	},
	{
		.name = "history",
		.run = RUN(cmd_history),
		.arguments = "[NUMBER]",
		.help = "who became the primary, who was refused, and why",
		.more = "Every node tells the same, in local time: also one "
			"whose server is down, or that was off then. What "
			"nobody recorded is left out.",
		.example = "vouch history --outcome=denied --since=2h",
		.yes = "told",
		.only_looks = 1,
	},
	{
		.name = "health",
		.run = RUN(cmd_health),
		.arguments = "[primary|replica]",
		.help = "for load balancers: is this node the primary, a "
			"replica?",
		.more = "A replica is a standby that receives the log. A "
			"server that refuses reads is no replica, and the "
			"answer says why. A load balancer may ask often: no "
			"cluster manager is asked. It is this node's own word: "
			"a primary that was just cut off still says yes until "
			"its cluster manager stops it. The unit "
			"vouch-health.socket answers a load balancer's HTTP "
			"requests.\n\n"
			"--lag is about what readers do not see yet: "
			"not_replayed_bytes in the answer, and lag_bytes as "
			"well. What the standby has not received is beside "
			"it, as not_received_bytes. Without --lag neither is "
			"looked at, and they are null.",
		.example = "vouch health replica --lag=10MB",
		.yes = "yes",
		.no = "no",
		.only_looks = 1,
	},
	{
		.name = "metrics",
		.run = RUN(cmd_metrics),
		.help = "for Prometheus: attempts, and which node is the "
			"primary",
		.more = "It tells how the attempts on this node ended and how "
			"long they took, and which node holds authority. A "
			"timer runs it with --textfile. Alert rules and a "
			"dashboard are in contrib/monitoring.",
		.example = "vouch metrics "
			   "--textfile=/var/lib/prometheus/node-exporter/"
			   "vouch.prom",
		.yes = "told, or written",
		.only_looks = 1,
	},
	{
		.name = "replay",
		.run = RUN(cmd_replay),
		.arguments = "ID|FILE",
		.help = "decide again and compare the two decisions",
		.more = "It decides again from the journalled evidence. Only "
			"words may differ, as those of another release of "
			"vouch do. With "
			"--output-as=json it prints the decision's record "
			"instead, which a FILE then holds; what 'vouch "
			"explain' and 'vouch decide' print has no evidence.",
		.example = "vouch replay 7f3a0c5d11e2b496",
		.yes = "the same verdict",
		.no = "another one (P6-D1)",
		.only_looks = 1,
	},
	{
		.name = "what-if",
		.run = RUN(cmd_what_if),
		.arguments = "[ID|FILE] CHANGE...",
		.help = "the verdict if facts were others; never a permit",
		.more = "It takes the evidence of a request, of a file, or as "
			"it is now, changes it and decides again. It shows the "
			"verdict as it was, as it would be, and which rules "
			"turned. It changes and records nothing, and no answer "
			"of it is a permit. A change is NODE=down, answers, "
			"fenced, asserted-down and others; candidate=NODE; "
			"contract=any:K; quorum=lost. Without a change it "
			"lists them all. As XML the answer is a supposition "
			"and never a decision; as a page it begins with what "
			"was supposed.",
		.example = "vouch what-if n1=down",
		.yes = "it would be permitted",
		.no = "it would be vetoed",
		.only_looks = 1,
	},
	{
		.name = "files",
		.run = RUN(cmd_files),
		.help = "what this node remembers, and where",
		.more = "It lists the files of the state directory, each with "
			"the time when it was written last and what it is for. "
			"Type it as root or as the database's user. vouch(8) "
			"says who writes and who reads each file, and when it "
			"goes.",
		.example = "vouch files",
		.yes = "told",
		.only_looks = 1,
	},
	{
		.name = "decide",
		.run = RUN(cmd_decide),
		.arguments = "FILE",
		.help = "decide from an evidence document; - is standard input",
		.more = "vouch-evidence(5) describes the document.",
		.example = "vouch decide evidence.json",
		.yes = "permitted by this evidence",
		.no = "vetoed",
		.only_looks = 1,
	},
	{
		.name = "rules",
		.run = RUN(cmd_rules),
		.help = "the rules, in the order in which they apply",
		.more = "vouch-proof(7) explains them.",
		.example = "vouch rules",
		.yes = "told",
		.only_looks = 1,
	},
	/* A program of its own, which shares the options. */
	{
		.name = "vouch-promote",
		.help = "promote this node's database, if that is proven safe",
		.more = "It refuses otherwise and says why. The verdict goes "
			"to standard output as JSON, the explanation to "
			"standard error. It never tries again by itself "
			"(P6-F3).",
		.example = "vouch-promote --cluster=none --assert-down=n1 "
			   "--reason=\"n1 has no power\"",
		.yes = "promoted, or with --dry-run: would be",
		.no = "vetoed, and nothing was changed",
	},
	{ .name = NULL },
};

const struct cli_option cli_table[] = {
	{
		.name = "reason",
		.value = "TEXT",
		.commands = "what-if",
		.help = "why you ask, of the evidence as it is now",
		.take = take_reason,
	},
	{
		.name = "reason",
		.value = "TEXT",
		.commands = "check promote switchover restart authorize "
			    "assert-down contract member begin-anew "
			    "upgrade-postgresql site vouch-promote",
		.help = "why you ask; goes on record",
		.take = take_reason,
	},
	{
		.name = "assert-down",
		.value = "NODE",
		.commands = "check promote what-if vouch-promote",
		.help = "you know that NODE is off (P6-A1a); one for each "
			"such node",
		.more = "For this attempt only, on record, and it waives "
			"nothing else; needs --reason.",
		.take = take_assert_down,
	},
	{
		.name = "dry-run",
		.commands = "check promote vouch-promote",
		.help = "only decide, and change nothing",
		FLAG(dry_run),
	},
	{
		.name = "dry-run",
		.commands = "rejoin",
		.help = "only say what would be discarded",
		FLAG(dry_run),
	},
	{
		.name = "yes",
		.commands = "begin-anew upgrade-postgresql",
		.help = "ask nothing, unless commits are given up",
		FLAG(yes),
	},
	{
		.name = "dry-run",
		.commands = "begin-anew upgrade-postgresql",
		.help = "only check, and say what would be done",
		FLAG(dry_run),
	},
	{
		.name = "revoke",
		.commands = "authorize assert-down",
		.help = "take the word about NODE back",
		FLAG(revoke),
	},
	{
		.name = "k",
		.value = "N",
		.commands = "contract member setup",
		.help = "for how many standbys each commit waits",
		.more = "With 0 commits wait for no standby, and no other node "
			"can take over from a lost primary; the command asks "
			"for a word on it. When a member joins or leaves, the "
			"default is half of the nodes.",
		TEXT(k),
	},
	{
		.name = "members",
		.value = "A,B,C",
		.commands = "contract",
		.help = "for which members a commit may wait; default: all",
		TEXT(members),
	},
	{
		.name = "members",
		.value = "LIST",
		.commands = "setup",
		.help = "NODE=ADDRESS of each, with blanks between; default: "
			"Corosync's",
		TEXT(members),
	},
	{
		.name = "name",
		.value = "NAME",
		.commands = "setup join site",
		.help = "the resource; default: the one there is, or pgsql",
		TEXT(name),
	},
	{
		.name = "pgdata",
		.value = "DIR",
		.commands = "setup",
		.help = "the data directory; default: the one that is found",
		TEXT(pgdata),
	},
	{
		.name = "password-file",
		.value = "FILE",
		.commands = "setup",
		.help = "has the members' password; default: a random one",
		.more = "One line, with any characters; - is standard input.",
		TEXT(password_file),
	},
	{
		.name = "word-file",
		.value = "FILE",
		.commands = "join",
		.help = "has the word; - is standard input; default: ask",
		TEXT(word_file),
	},
	{
		.name = "without-fencing",
		.commands = "setup",
		.help = "go on although a node has no fence device",
		.more = "Without any fencing the standbys follow, but "
			"Pacemaker does not get the database, and no standby "
			"takes over (P6-A1).",
		FLAG(without_fencing),
	},
	{
		.name = "invite",
		.commands = "setup",
		.help = "print a word although all have joined, for a new "
			"machine",
		FLAG(invite),
	},
	{
		.name = "dry-run",
		.commands = "setup join leave",
		.help = "only list what would be done",
		FLAG(dry_run),
	},
	{
		.name = "method",
		.value = "any|first",
		.commands = "contract",
		.help = "ANY k of them, or the FIRST k; both are equally safe",
		TEXT(method),
	},
	{
		.name = "abort",
		.commands = "contract",
		.help = "take back a change that is announced and not done",
		FLAG(abort),
	},
	{
		.name = "this-site",
		.value = "NAME",
		.commands = "site",
		.help = "with add: the name of this site; default: a",
		TEXT(this_site),
	},
	{
		.name = "dry-run",
		.commands = "site",
		.help = "with add and lost: only say what would be done",
		FLAG(dry_run),
	},
	{
		.name = "method",
		.value = "rewind|copy",
		.commands = "rejoin",
		.help = "this way and no other; default: a rewind where that "
			"is possible",
		TEXT(method),
	},
	{
		.name = "keep",
		.value = "DIR",
		.commands = "rejoin",
		.help = "first copy the old directory to DIR, which must not "
			"exist",
		TEXT(keep),
	},
	{
		.name = "report",
		.value = "DIR",
		.commands = "rejoin",
		.help = "keep what only this node has below DIR",
		.more = "The default is the state directory. The database's "
			"user must be able to write there.",
		TEXT(report),
	},
	{
		.name = "yes",
		.commands = "contract member rejoin restart switchover setup "
			    "join leave site",
		.help = "ask nothing",
		FLAG(yes),
	},
	{
		.name = "discard",
		.value = "KIND,...",
		.commands = "setup join switchover restart contract member "
			    "rejoin leave site upgrade-postgresql adopt",
		.help = "confirm the loss of data that the plan lists",
		.more = "--yes does not confirm such a loss. A command that "
			"would destroy data changes nothing, and prints the "
			"kinds to give here, such as unlogged-tables or "
			"replication-slots.",
		.take = take_discard,
	},
	{
		.name = "proof",
		.commands = "status doctor check promote explain",
		.help = "all that the first lines were made from, too",
		FLAG(proof),
	},
	{
		.name = "watch",
		.value = "[SECONDS]",
		.commands = "status",
		.help = "redraw it on a terminal, every 2 seconds",
		.take = take_watch,
	},
	{
		.name = "since",
		.value = "TIME",
		.commands = "history",
		.help = "not before that: 2031-01-31T23:59:59Z, or 30m, 2h, 7d "
			"ago",
		.more = "The time of day may be left out, and an offset may "
			"stand in place of Z. With a blank in place of the T, "
			"as "
			"the history prints it, it is local time. A record "
			"whose time is unknown is shown.",
		TEXT(since),
	},
	{
		.name = "until",
		.value = "TIME",
		.commands = "history",
		.help = "not after that",
		TEXT(until),
	},
	{
		.name = "outcome",
		.value = "succeeded|denied|failed|rejected|aborted_on_crash|"
			 "granted|held|disowned|void|loss",
		.commands = "history",
		.help = "only attempts that ended so, or such grants",
		.more = "loss lists the losses that people signed. "
			"The first five are of attempts; rejected is one that "
			"was refused at once, as while another one is under "
			"way. The others are of grants; the holder of a "
			"disowned one was found to run without its contract.",
		TEXT(outcome),
	},
	{
		.name = "rule",
		.value = "RULE",
		.commands = "history",
		.help = "attempts that this rule refused, by its number or "
			"name",
		TEXT(rule),
	},
	{
		.name = "about",
		.value = "NODE",
		.commands = "history",
		.help = "attempts of NODE and grants to it",
		TEXT(about),
	},
	{
		.name = "limit",
		.value = "N",
		.commands = "history",
		.help = "at most so many (100)",
		TEXT(limit),
	},
	{
		.name = "alerts",
		.commands = "history",
		.help = "fencing and membership as this node was told of them, "
			"too",
		.more = "The alert agent tells it; 'vouch doctor' says whether "
			"one is configured.",
		FLAG(alerts),
	},
	{
		.name = "long",
		.commands = "history",
		.help = "this node's own records, newest first, in UTC",
		.more = "Its attempts and the grants of authority, with their "
			"request ids, and the name and uid of the operator who "
			"typed the command, behind sudo as well (SUDO_USER).",
		FLAG(is_long),
	},
	{
		.name = "lag",
		.value = "SIZE",
		.commands = "health",
		.help = "a replica has replayed all but that much of the "
			"primary's log",
		.more = "In bytes, kB, MB or GB. While no member is the "
			"primary that is not known, and the answer is no.",
		TEXT(lag),
	},
	{
		.name = "http",
		.commands = "health",
		.help = "read an HTTP request from standard input, and answer "
			"it",
		.more = "The request is for /, /primary or /replica?lag=10MB, "
			"the answer 200 or 503.",
		FLAG(http),
	},
	{
		.name = "textfile",
		.value = "FILE",
		.commands = "metrics",
		.help = "replace FILE, in one step, where a node exporter "
			"reads it",
		TEXT(textfile),
	},
	{
		.name = "output-as",
		.value = "text|json|xml|html",
		.commands = "check explain decide what-if",
		.help = "how the answer is written",
		.more = "XML is as Pacemaker's tools write it; HTML is one "
			"page without script, with nothing from elsewhere.",
		.take = take_output_as,
	},
	{
		.name = "output-as",
		.value = "text",
		.commands = "adopt authorize assert-down member metrics "
			    "restart begin-anew upgrade-postgresql",
		.help = "how the answer is written; there is no other way",
		.take = take_output_as,
	},
	{
		.name = "output-as",
		.value = "text|json",
		.commands = "every",
		.help = "how the answer is written",
		.more = "Text has colours on a terminal only, and not when "
			"NO_COLOR is set. With json an error is a line of "
			"JSON, too, on standard error: its code, the "
			"invariant, the message, and whether anything was "
			"executed (no or unknown). 'vouch contract set' writes "
			"text alone; vouch-promote writes the verdict to "
			"standard output as JSON in any case.",
		.take = take_output_as,
	},
	{
		.name = "config",
		.value = "FILE",
		.commands = "every",
		.help = "configuration; default: the one file "
			"in " VOUCH_SYSCONFDIR,
		TEXT(config_path),
	},
	{
		.name = "cluster",
		.value = "pacemaker|none",
		.commands = "every",
		.help = "the cluster manager; with none there is neither "
			"quorum nor fencer; default: as configured",
		.more = "Without them only a seal, a live attestation or an "
			"operator's assertion can exclude the old primary, and "
			"every member must answer or be asserted down. The "
			"seal is asked for at the old primary's server, which "
			"has to run as a standby for that. When several "
			"members are asked at once there, one is promoted: the "
			"first by name, and if that may not be, the next one. "
			"--cluster=none is refused for a promotion while the "
			"configured manager runs and acts on this database.",
		.take = take_cluster,
	},
	{
		.name = "node",
		.value = "NODE",
		.commands = "every",
		.help = "this node's name; default: the host's",
		.more = "With 'vouch leave' it needs no name, and says that "
			"only this node leaves. Type 'vouch member remove' on "
			"the primary first.",
		TEXT(node),
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "contract switchover",
		.help = "time for all of it (default 120)",
		.take = take_timeout,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "setup join site",
		.help = "time for each wait; default: some minutes, and days "
			"for a copy",
		.take = take_timeout,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "leave",
		.help = "time for each step (default 600)",
		.take = take_timeout,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "restart",
		.help = "time for each server (default 120)",
		.take = take_timeout,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "rejoin start begin-anew upgrade-postgresql",
		.help = "time for all of it; default: as long as a copy or a "
			"recovery may take",
		.take = take_timeout,
	},
	{
		.name = "timeout",
		.value = "SECONDS",
		.commands = "every",
		.help = "time for all of it (default 30)",
		.take = take_timeout,
	},
	{
		.name = "quiet",
		.letter = 'q',
		.commands = "every",
		.help = "tell no progress",
		FLAG(quiet),
	},
	{
		.name = "help",
		.letter = 'h',
		.commands = "every",
		.help = "this text",
	},
	{
		.name = "version",
		.letter = 'V',
		.commands = "every",
		.help = "the version",
	},
	{ .name = NULL },
};

/* struct cli has a bit for each row. */
_Static_assert(sizeof(cli_table) / sizeof(cli_table[0]) <= 65, "too many rows");

static int has_command(const char *commands, const char *name)
{
	size_t length = strlen(name);
	const char *at = commands;

	if (strcmp(commands, "every") == 0)
		return 1;
	while ((at = strstr(at, name)) != NULL) {
		if ((at == commands || at[-1] == ' ') &&
		    (at[length] == ' ' || at[length] == '\0'))
			return 1;
		at += length;
	}
	return 0;
}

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
