/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* clang-format off */
/*
 * These rows of finding_rows.h are the commands that end an obstacle to any
 * primary. The function is the precondition, and COMMAND(action, name) has the
 * effect and the risk of summary/advice.h. If the search begins its plan with
 * one of these commands, `vouch status` prints that row first.
 */

/* Pacemaker must not act. */
ROW(detect_all_stopped, ONCE, COMMAND(UNBLOCK, "all-stopped"),
    .says = { "No primary@t: the database is stopped on all nodes by "
	      "stop-all-resources=true.",
	      "To start the database, run:" },
    .command = "crm_attribute --type crm_config --name stop-all-resources "
	       "--delete",
    .from = "cluster: stop-all-resources")
ROW(detect_stopped_without_last, ONCE, COMMAND(UNBLOCK, "stopped"),
    .says = { "No primary@t: the database is stopped on all nodes by "
	      "target-role=Stopped.",
	      "If PostgreSQL was started manually on @l since, bring @l online "
	      "first. A standby would be promoted without those commits.",
	      "If an unfinished vouch command stopped the database, resume that"
	      " command on the node where it ran.",
	      "Otherwise, to start the database, run:" },
    .command = "crm_resource --resource @R --meta --delete-parameter target-role",
    .from = "cluster: target-role", TRANSIENT)
ROW(detect_kept_stopped, ONCE, COMMAND(UNBLOCK, "stopped"),
    .says = { "No primary@t: the database is stopped on all nodes by "
	      "target-role=Stopped.",
	      "If an unfinished vouch command stopped the database, resume that"
	      " command on the node where it ran.",
	      "Otherwise, to start the database, run:" },
    .command = "crm_resource --resource @R --meta --delete-parameter target-role",
    .from = "cluster: target-role", TRANSIENT)
ROW(detect_stopped_by_default, ONCE, COMMAND(UNBLOCK, "stopped"),
    .says = { "No primary@t: the database is stopped on all nodes, because @b.",
	      "To start the database, run:" },
    .command = "@B",
    .from = "cluster: target-role")
ROW(detect_kept_standby, ONCE, COMMAND(UNBLOCK, "kept-standby"),
    .says = { "No primary@s: target-role=Unpromoted forbids every promotion.",
	      "To allow a promotion, run:" },
    .command = "crm_resource --resource @R --meta --delete-parameter target-role",
    .from = "cluster: target-role")
ROW(detect_idle_manager, ONCE, COMMAND(UNBLOCK, "maintenance-without-primary"),
    .says = { "No primary@s: the cluster is in maintenance mode, so Pacemaker "
	      "promotes no node.",
	      "If the maintenance is finished, run:" },
    .command = "crm_attribute --type crm_config --name maintenance-mode --delete",
    .from = "cluster: maintenance-mode")
ROW(detect_left_alone_without, ONCE, COMMAND(UNBLOCK, "maintenance-without-primary"),
    .says = { "No primary@s, and Pacemaker is not managing the database." },
    .from = "cluster: is-managed")
ROW(detect_unmanaged_standby, EACH_NODE, COMMAND(UNBLOCK, "maintenance-without-primary"),
    .says = { "No primary@s: @1 is in maintenance mode, so it cannot disconnect "
	      "from the former primary.",
	      "If the maintenance is finished, run:" },
    .command = "@B",
    .from = "rule 850 STILL_CONNECTED")
ROW(detect_switch_is_unmanaged, EACH_NODE, COMMAND(UNBLOCK, "beginning-anew"),
    .says = { "No primary@t: the switch to a new history is incomplete on @h.",
	      "The switch cannot continue, because @b.",
	      "If the maintenance is finished, run:" },
    .command = "@B",
    .from = "cluster: is-managed")
ROW(detect_stopped_for_new_history, ONCE, COMMAND(UNBLOCK, "beginning-anew"),
    .says = { "No primary@t: the database is stopped on all nodes, because the "
	      "switch to a new history has not finished.",
	      "If its command is no longer running, run on @h:" },
    .command = "@a", .on = 'h',
    .from = "state: anew", TRANSIENT)

/* Every promotion would fail. */
ROW(detect_resource_is_gone, ONCE, COMMAND(CLEAR, "silent"),
    .says = { "No primary@s: the CIB has no resource @r.",
	      "Create the resource again. To find its definition in earlier "
	      "versions of the CIB, run:" },
    .command = "grep -l 'id=\"@r\"' /var/lib/pacemaker/cib/cib-*.raw",
    .from = "cluster: resources", TRANSIENT)
ROW(detect_damaged_file, ONCE, COMMAND(CLEAR, "damaged-file"),
    .says = { "No primary@s, and a state file is damaged on this node (@h).",
	      "To have the resource agent recreate that file, run on @h:" },
    .command = "@m && crm_resource --refresh --resource @r", .on = 'h',
    .from = "the state directory")
ROW(detect_unfinished_switch, ONCE, COMMAND(CLEAR, "beginning-anew"),
    .says = { "No primary@s: the switch to a new history is incomplete on @1.",
	      "To disable the resource again and resume the switch, run on @1:" },
    .command = "crm_resource --resource @r --meta --set-parameter target-role "
	       "--parameter-value Stopped && @m",
    .on = '1',
    .from = "state: anew", TRANSIENT)
ROW(detect_node_is_awaited, EACH_NODE, COMMAND(CLEAR, "silent"),
    .says = { "No primary@s: Pacemaker starts no resource while @n @is running "
	      "Corosync without Pacemaker.",
	      "On @1, run:" },
    .command = "systemctl start pacemaker", .on = '1',
    .from = "cluster: pending")

/* No command is known to help. */
ROW(detect_no_data_online, ONCE, COMMAND(LOOK, "barred"),
    .says = { "No primary@s: @l is offline, and the data directory on @n "
	      "contains no database.",
	      "Start @l. @1 can be re-cloned only from a running primary.",
	      "If @l is permanently lost, see \"Restore from a backup\" in "
	      "the manual." },
    .from = "cluster: operations")
ROW(detect_new_history_offline, ONCE, COMMAND(LOOK, "kept-down"),
    .says = { "No primary@s: @l is offline, and @n can be re-cloned only from "
	      "a running primary.",
	      "Start @l. If @l is permanently lost, see \"Restore from a "
	      "backup\" in the manual." },
    .from = "rule 600 READY_ABSENT")
ROW(detect_new_history_lost, ONCE, COMMAND(LOOK, "kept-down"),
    .says = { "No primary@s: PostgreSQL cannot start on @l, and @n can "
	      "be re-cloned only from a running primary.",
	      "If the data of @l is permanently lost, see \"Restore from a "
	      "backup\" in the manual.",
	      "Otherwise fix the cause on @l, which crm_mon shows. Then run:" },
    .command = ASK_AGAIN " --node @l",
    .from = "rule 600 READY_ABSENT")
ROW(detect_still_connected, EACH_NODE, COMMAND(LOOK, "refused"),
    .says = { "No primary@s: @1 has not confirmed that it has disconnected from "
	      "the former primary.",
	      "Check the free disk space and the system log on @1. Then run:" },
    .command = ASK_AGAIN,
    .from = "rule 850 STILL_CONNECTED")
ROW(detect_unreachable_here, ONCE, COMMAND(LOOK, "unreachable-primary"),
    .says = { "Pacemaker reports this node (@h) as the primary, but PostgreSQL "
	      "does not respond at this node's address.",
	      "To see the cause, run on @h:" },
    .command = "vouch doctor", .on = 'h',
    .from = "cluster: promoted")
ROW(detect_another_knows, ONCE, COMMAND(LOOK, "refused"),
    .says = { "No primary@s.",
	      "The cause is unknown on this node (@h), because vouch cannot "
	      "read its records in the database here.",
	      "On @1, run:" },
    .command = "vouch status", .on = '1',
    .from = "rule 300 NONE_WRITABLE")
ROW(detect_promotion_is_missed, ONCE, COMMAND(LOOK, "refused"),
    .says = { "No primary@s.",
	      "The cause is unknown on this node (@h), because it has missed "
	      "a promotion.",
	      "On @1, run:" },
    .command = "vouch status", .on = '1',
    .from = "rule 550 AHEAD_EPOCH")

/* A node needs the command. obstacles.c lists more of these. */
ROW(detect_all_kept_down, ONCE, COMMAND(REPAIR, "kept-down"),
    .says = { "No primary: PostgreSQL is not running on any node.",
	      "On @n: @q",
	      "On @1, run:" },
    .command = "@m", .on = '1',
    .from = "rule 600 READY_ABSENT", TRANSIENT)
ROW(detect_all_await_fix, ONCE, COMMAND(REPAIR, "kept-down"),
    .says = { "No primary: PostgreSQL is not running on any node.",
	      "On @n: @q",
	      "Fix the cause. PostgreSQL then starts automatically.",
	      "That can take ten minutes. To retry at once, run:" },
    .command = "crm_resource --restart --resource @r --node @1",
    .from = "rule 600 READY_ABSENT")
ROW(detect_candidate_barred, ONCE, COMMAND(ALLOW, "barred"),
    .says = { "No primary@s. @1 is eligible for promotion, but @b.",
	      "To allow the promotion, run:" },
    .command = "@B",
    .from = "cluster: constraints", TRANSIENT)

/* The recovery is in progress. The first row that is found describes it. */
ROW(detect_unreported, EACH_NODE, COMMAND(RECOVER, "not-reported"),
    .says = { "No primary: PostgreSQL accepts no connections on @n.",
	      "If this persists, set or fix report_program. See \"Use vouch "
	      "without Pacemaker\" in the manual." },
    .from = "server: starting")
ROW(detect_none_replays, ONCE, COMMAND(RECOVER, "not-replaying"),
    .says = { "No primary yet: PostgreSQL accepts no connections on @n.",
	      "On this node (@h), @X.",
	      "Check the server log on @n." },
    .from = "server: starting")
ROW(detect_all_replay, ONCE, COMMAND(RECOVER, "replaying"),
    .says = { "No primary yet: PostgreSQL is still starting on @n.",
	      "@x",
	      WAIT },
    .from = "server: starting")
ROW(detect_same_returns, ONCE, COMMAND(RECOVER, "returning"),
    .says = { "No primary@f: @l is being promoted again.",
	      WAIT },
    .from = "rule 305 PROMOTING")
ROW(detect_handed_over, ONCE, COMMAND(RECOVER, "switchover"),
    .says = { "No primary@f: @L was shut down cleanly, and @n is being "
	      "promoted.",
	      WAIT },
    .from = "rule 305 PROMOTING")
ROW(detect_fenced_and_taken_over, ONCE, COMMAND(RECOVER, "failover"),
    .says = { "No primary@f: @L was fenced, and @n is being promoted.",
	      WAIT },
    .from = "rule 305 PROMOTING")
ROW(detect_taken_over, ONCE, COMMAND(RECOVER, "failover"),
    .says = { "No primary@f: @L has failed, and @n is being promoted.",
	      WAIT },
    .from = "rule 305 PROMOTING")
ROW(detect_fencing_may_hang, EACH_NODE, COMMAND(RECOVER, "fencing"),
    .says = { "No primary@f: @1 has failed, and is being fenced.",
	      "Pacemaker is waiting for the fence device, which may have lost "
	      "power too.",
	      "If this persists, make sure that @1 is powered off. Only then, "
	      "run on @c:" },
    .command = "vouch assert-down @1 --fenced --reason=TEXT", .on = 'c',
    .from = "rule 330 FENCING_PENDING")
ROW(detect_fencing_is_awaited, EACH_NODE, COMMAND(RECOVER, "fencing"),
    .says = { "No primary@f: Pacemaker is waiting until the pending fencing of "
	      "@n succeeds or times out.",
	      "If this persists, check the fence device and crm_mon." },
    .from = "rule 330 FENCING_PENDING")
ROW(detect_power_will_be_cut, ONCE, COMMAND(RECOVER, "fencing"),
    .says = { "No primary@f: @l has failed, and Pacemaker is about to fence it.",
	      WAIT },
    .from = "cluster: unclean")
ROW(detect_fencing_loop, EACH_NODE, COMMAND(RECOVER, "at-work"),
    .says = { "No primary@s: @n @has been fenced repeatedly, and Pacemaker is "
	      "starting the database again.",
	      "If this persists, check the storage and the server log on @n." },
    .from = "cluster: fencing history")
ROW(detect_operation_is_awaited, EACH_NODE, COMMAND(RECOVER, "at-work"),
    .says = { "No primary@f: Pacemaker is waiting for the @j on @1.",
	      "Pacemaker continues when that operation ends or times out." },
    .from = "cluster: operations")
ROW(detect_at_work, ONCE, COMMAND(RECOVER, "at-work"),
    .says = { "No primary@f: Pacemaker is starting or moving the database.",
	      WAIT },
    .from = "cluster: operations")
ROW(detect_just_lost, ONCE, COMMAND(RECOVER, "lost"),
    .says = { "No primary@f: @l has stopped or failed.",
	      "Pacemaker's recovery is about to begin. " WAIT },
    .from = "agent: no primary")
ROW(detect_replay_stands, EACH_NODE, COMMAND(RECOVER, "not-replaying"),
    .says = { "No primary yet: WAL replay does not advance on @n.",
	      "Check the startup process and the server log on @n." },
    .from = "rule 600 READY_BEHIND")
ROW(detect_replaying, EACH_NODE, COMMAND(RECOVER, "replaying"),
    .says = { "No primary yet: @n @is still replaying WAL.",
	      WAIT },
    .from = "rule 600 READY_BEHIND")
/* clang-format on */
