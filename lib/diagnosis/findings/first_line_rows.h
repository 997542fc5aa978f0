/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* clang-format off */
/*
 * These rows of finding_rows.h are the situations that only the first line of
 * `vouch status` reports.
 */
ROW(detect_two_write, ONCE, FIRST_LINE(10, "two-primaries"),
    .says = { "Split brain: @l and @n accept writes at the same time.",
	      "@l was promoted last, so stop PostgreSQL on @n at once.",
	      "On @1, run:" },
    .command = "crm_resource --resource @r --force-stop", .on = '1',
    .from = "rule 300 WRITABLE")
ROW(detect_not_root_seen, ONCE, FIRST_LINE(20, "not-root"),
    .says = { "@p is the primary.",
	      "Only root can check whether a failover is possible. On this "
	      "node, run:" },
    .command = "sudo vouch status", .on = 'h',
    .from = "rule 200 VIEW_MISSING")
ROW(detect_not_root, ONCE, FIRST_LINE(30, "not-root"),
    .says = { "This node (@h) reaches no primary, and only root can query "
	      "Pacemaker for the cause.",
	      "On this node, run:" },
    .command = "sudo vouch status", .on = 'h',
    .from = "rule 200 VIEW_MISSING")
ROW(detect_unreadable_record_seen, ONCE, FIRST_LINE(33, "unreadable-record"),
    .says = { "@p is the primary, but this node (@h) cannot read one of "
	      "vouch's records. A failover may be impossible.",
	      "On @h, run:" },
    .command = "vouch doctor", .on = 'h', .from = "rule 200 VIEW_MISSING")
ROW(detect_unreadable_record, ONCE, FIRST_LINE(36, "unreadable-record"),
    .says = { "This node (@h) reaches no primary, and cannot read one of "
	      "vouch's records.",
	      "On @h, run:" },
    .command = "vouch doctor", .on = 'h', .from = "rule 200 VIEW_MISSING")
ROW(detect_outside_seen, ONCE, FIRST_LINE(40, "outside"),
    .says = { "@p is the primary, but Pacemaker does not respond on this node "
	      "(@h).",
	      "On @h, run:" },
    .command = "systemctl start pacemaker", .on = 'h',
    .from = "rule 200 VIEW_MISSING")
ROW(detect_outside, ONCE, FIRST_LINE(50, "outside"),
    .says = { "It is unknown whether there is a primary: Pacemaker does not "
	      "respond on this node (@h).",
	      "Check the status on @o, or start Pacemaker here. On @h, run:" },
    .command = "systemctl start pacemaker", .on = 'h',
    .from = "rule 200 VIEW_MISSING")
ROW(detect_cut_off_writing, ONCE, FIRST_LINE(60, "cut-off-primary"),
    .says = { "This node (@h) accepts writes, but has no quorum: @n @is "
	      "unreachable. Another primary may be running there.",
	      NO_FENCING, IF_LOST,
	      "Start @o, if necessary. If @1 is up, run on @1:" },
    .command = "vouch status", .on = '1',
    .from = "rule 220 NOT_QUORATE")
ROW(detect_few_are_left, ONCE, FIRST_LINE(70, "too-few-nodes"),
    .says = { "No primary@s: @n @is powered off or stopped, so the cluster has "
	      "no quorum.",
	      IF_LOST,
	      "Start @o. If @1 is already running, run on @1:" },
    .command = "systemctl start pacemaker", .on = '1',
    .advise = voters_advise, .from = "rule 220 NOT_QUORATE")
ROW(detect_down_alone, ONCE, FIRST_LINE(85, "down-here"),
    .says = { "This node (@h) reaches no primary, and its PostgreSQL server is "
	      "not running.",
	      "To start that server as a standby, run on @h:" },
    .command = "@m", .on = 'h',
    .from = "server: stopped")
ROW(detect_role_is_rejected, ONCE, FIRST_LINE(98, "shut-out"),
    .says = { "It is unknown whether there is a primary: PostgreSQL on @1 "
	      "rejects the replication role or its password.",
	      "The error is: @q",
	      "To repair the role and the password files, run on @h:" },
    .command = "vouch password", .on = 'h',
    .from = "rule 340 ATTEST_ABSENT")
ROW(detect_shut_out, ONCE, FIRST_LINE(100, "shut-out"),
    .says = { "It is unknown whether @1 is the primary: PostgreSQL on @1 "
	      "rejects vouch's login or query.",
	      "The error is: @q",
	      "If other nodes can log in, check the password file on @h.",
	      "Fix that error first. To see how, run on @1:" },
    .command = "vouch doctor", .on = '1',
    .from = "rule 340 ATTEST_ABSENT")
ROW(detect_unpromoted_and_blocked, EACH_NODE, FIRST_LINE(105, "unpromoted-primary"),
    .says = { "@n accepts writes, but vouch did not promote that server.",
	      "Commits on @n may be lost. Pacemaker does not stop that server, "
	      "because its promotion has failed.",
	      "To clear that failure, run:" },
    .command = ASK_AGAIN " --node @1",
    .from = "rule 300 WRITABLE")
ROW(detect_unpromoted_and_unmanaged, ONCE, FIRST_LINE(107, "unpromoted-primary"),
    .says = { "@n accepts writes, but the node that vouch promoted last is @l.",
	      "Commits on @n may be lost. Pacemaker does not manage that server "
	      "now. Unless you are restoring a backup there, stop the server.",
	      "On @1, run:" },
    .command = "crm_resource --resource @r --force-stop", .on = '1',
    .from = "rule 300 WRITABLE")
ROW(detect_unpromoted_writes, ONCE, FIRST_LINE(110, "unpromoted-primary"),
    .says = { "@n accepts writes, but the node that vouch promoted last is @l.",
	      "Commits on @n may be lost. To see the details, run on @1:" },
    .command = "vouch doctor", .on = '1',
    .from = "rule 300 WRITABLE")
ROW(detect_joins_awaited, EACH_NODE, FIRST_LINE(120, "waiting-for-joins"),
    .says = { "@l is the primary, but no failover is possible until more nodes "
	      "have joined.",
	      "vouch setup on @l prints the join token. On @n, run:" },
    .command = "vouch join @l", .on = '1',
    .from = "cluster: constraints")
ROW(detect_setup_unfinished, ONCE, FIRST_LINE(130, "setup-unfinished"),
    .says = { "Setup is not finished, so no standby can take over from @l.",
	      "To resume the setup, or to see what is missing, run on @1:" },
    .command = "vouch setup", .on = '1',
    .from = "cluster: constraints")
ROW(detect_all_stopped, ONCE, FIRST_LINE(140, "all-stopped"),
    .says = { "No primary@t: the database is stopped on all nodes by "
	      "stop-all-resources=true.",
	      "To start the database, run:" },
    .command = "crm_attribute --type crm_config --name stop-all-resources "
	       "--delete",
    .from = "cluster: stop-all-resources")
ROW(detect_stopped_for_new_history, ONCE, FIRST_LINE(150, "beginning-anew"),
    .says = { "No primary@t: the database is stopped on all nodes, because the "
	      "switch to a new history has not finished.",
	      "If its command is no longer running, run on @h:" },
    .command = "@a", .on = 'h',
    .from = "state: anew", TRANSIENT)
ROW(detect_stopped_without_last, ONCE, FIRST_LINE(155, "stopped"),
    .says = { "No primary@t: the database is stopped on all nodes by "
	      "target-role=Stopped.",
	      "If PostgreSQL was started manually on @l since, bring @l online "
	      "first. A standby would be promoted without those commits.",
	      "If an unfinished vouch command stopped the database, resume that"
	      " command on the node where it ran.",
	      "Otherwise, to start the database, run:" },
    .command = "crm_resource --resource @R --meta --delete-parameter target-role",
    .from = "cluster: target-role", TRANSIENT)
ROW(detect_kept_stopped, ONCE, FIRST_LINE(160, "stopped"),
    .says = { "No primary@t: the database is stopped on all nodes by "
	      "target-role=Stopped.",
	      "If an unfinished vouch command stopped the database, resume that"
	      " command on the node where it ran.",
	      "Otherwise, to start the database, run:" },
    .command = "crm_resource --resource @R --meta --delete-parameter target-role",
    .from = "cluster: target-role", TRANSIENT)
ROW(detect_stopped_by_default, ONCE, FIRST_LINE(170, "stopped"),
    .says = { "No primary@t: the database is stopped on all nodes, because @b.",
	      "To start the database, run:" },
    .command = "@B",
    .from = "cluster: target-role")
ROW(detect_kept_standby, ONCE, FIRST_LINE(180, "kept-standby"),
    .says = { "No primary@s: target-role=Unpromoted forbids every promotion.",
	      "To allow a promotion, run:" },
    .command = "crm_resource --resource @R --meta --delete-parameter target-role",
    .from = "cluster: target-role")
ROW(detect_idle_manager, ONCE, FIRST_LINE(190, "maintenance-without-primary"),
    .says = { "No primary@s: the cluster is in maintenance mode, so Pacemaker "
	      "promotes no node.",
	      "If the maintenance is finished, run:" },
    .command = "crm_attribute --type crm_config --name maintenance-mode --delete",
    .from = "cluster: maintenance-mode")
ROW(detect_left_alone_without, ONCE, FIRST_LINE(200, "maintenance-without-primary"),
    .says = { "No primary@s, and Pacemaker is not managing the database." },
    .from = "cluster: is-managed")
ROW(detect_unmanaged_standby, EACH_NODE, FIRST_LINE(205, "maintenance-without-primary"),
    .says = { "No primary@s: @1 is in maintenance mode, so it cannot disconnect "
	      "from the former primary.",
	      "If the maintenance is finished, run:" },
    .command = "@B",
    .from = "rule 850 STILL_CONNECTED")
ROW(detect_no_data_online, ONCE, FIRST_LINE(209, "barred"),
    .says = { "No primary@s: @l is offline, and the data directory on @n "
	      "contains no database.",
	      "Start @l. @1 can be re-cloned only from a running primary.",
	      "If @l is permanently lost, see \"Restore from a backup\" in "
	      "the manual." },
    .from = "cluster: operations")
ROW(detect_all_barred, ONCE, FIRST_LINE(210, "barred"),
    .says = { "No primary@s: Pacemaker is not allowed to promote any node." },
    .from = "cluster: constraints")
ROW(detect_hidden_replaceable, ONCE, FIRST_LINE(217, "unreachable-primary"),
    .says = { "Pacemaker reports @l as the primary, but commits are blocked: "
	      "its standbys cannot connect to it.",
	      "If @l has just failed, Pacemaker detects that within seconds. "
	      "Otherwise check the network between @h and @l.",
	      "To request a switchover, which loses no data, run on @1:" },
    .command = "vouch switchover @1", .on = '1',
    .from = "cluster: promoted")
ROW(detect_hidden_blocked, ONCE, FIRST_LINE(218, "unreachable-primary"),
    .says = { "Pacemaker reports @l as the primary, but commits are blocked: "
	      "its standbys cannot connect to it.",
	      "Check the network between @h and @l. Then, on @l, run:" },
    .command = "vouch status", .on = '1',
    .from = "cluster: promoted")
ROW(detect_unreachable, ONCE, FIRST_LINE(220, "unreachable-primary"),
    .says = { "Pacemaker reports @1 as the primary, but this node (@h) cannot "
	      "connect to PostgreSQL on @1.",
	      "Check the network between @h and @1. Then, on @1, run:" },
    .command = "vouch status", .on = '1',
    .from = "cluster: promoted")
ROW(detect_unreported, EACH_NODE, FIRST_LINE(226, "not-reported"),
    .says = { "No primary: PostgreSQL accepts no connections on @n.",
	      "If this persists, set or fix report_program. See \"Use vouch "
	      "without Pacemaker\" in the manual." },
    .from = "server: starting")
ROW(detect_none_replays, ONCE, FIRST_LINE(228, "not-replaying"),
    .says = { "No primary yet: PostgreSQL accepts no connections on @n.",
	      "On this node (@h), @X.",
	      "Check the server log on @n." },
    .from = "server: starting")
ROW(detect_all_replay, ONCE, FIRST_LINE(230, "replaying"),
    .says = { "No primary yet: PostgreSQL is still starting on @n.",
	      "@x",
	      WAIT },
    .from = "server: starting")
ROW(detect_same_returns, ONCE, FIRST_LINE(240, "returning"),
    .says = { "No primary@f: @l is being promoted again.",
	      WAIT },
    .from = "rule 305 PROMOTING")
ROW(detect_handed_over, ONCE, FIRST_LINE(250, "switchover"),
    .says = { "No primary@f: @L was shut down cleanly, and @n is being "
	      "promoted.",
	      WAIT },
    .from = "rule 305 PROMOTING")
ROW(detect_fenced_and_taken_over, ONCE, FIRST_LINE(260, "failover"),
    .says = { "No primary@f: @L was fenced, and @n is being promoted.",
	      WAIT },
    .from = "rule 305 PROMOTING")
ROW(detect_taken_over, ONCE, FIRST_LINE(270, "failover"),
    .says = { "No primary@f: @L has failed, and @n is being promoted.",
	      WAIT },
    .from = "rule 305 PROMOTING")
ROW(detect_fencing_may_hang, EACH_NODE, FIRST_LINE(275, "fencing"),
    .says = { "No primary@f: @1 has failed, and is being fenced.",
	      "Pacemaker is waiting for the fence device, which may have lost "
	      "power too.",
	      "If this persists, make sure that @1 is powered off. Only then, "
	      "run on @c:" },
    .command = "vouch assert-down @1 --fenced --reason=TEXT", .on = 'c',
    .from = "rule 330 FENCING_PENDING")
ROW(detect_fencing_is_awaited, EACH_NODE, FIRST_LINE(280, "fencing"),
    .says = { "No primary@f: Pacemaker is waiting until the pending fencing of "
	      "@n succeeds or times out.",
	      "If this persists, check the fence device and crm_mon." },
    .from = "rule 330 FENCING_PENDING")
ROW(detect_power_will_be_cut, ONCE, FIRST_LINE(290, "fencing"),
    .says = { "No primary@f: @l has failed, and Pacemaker is about to fence it.",
	      WAIT },
    .from = "cluster: unclean")
ROW(detect_new_history_offline, ONCE, FIRST_LINE(295, "kept-down"),
    .says = { "No primary@s: @l is offline, and @n can be re-cloned only from "
	      "a running primary.",
	      "Start @l. If @l is permanently lost, see \"Restore from a "
	      "backup\" in the manual." },
    .from = "rule 600 READY_ABSENT")
ROW(detect_all_kept_down, ONCE, FIRST_LINE(300, "kept-down"),
    .says = { "No primary: PostgreSQL is not running on any node.",
	      "On @n: @q",
	      "On @1, run:" },
    .command = "@m", .on = '1',
    .from = "rule 600 READY_ABSENT", TRANSIENT)
ROW(detect_all_await_fix, ONCE, FIRST_LINE(310, "kept-down"),
    .says = { "No primary: PostgreSQL is not running on any node.",
	      "On @n: @q",
	      "Fix the cause. PostgreSQL then starts automatically.",
	      "That can take ten minutes. To retry at once, run:" },
    .command = "crm_resource --restart --resource @r --node @1",
    .from = "rule 600 READY_ABSENT")
ROW(detect_fencing_loop, EACH_NODE, FIRST_LINE(316, "at-work"),
    .says = { "No primary@s: @n @has been fenced repeatedly, and Pacemaker is "
	      "starting the database again.",
	      "If this persists, check the storage and the server log on @n." },
    .from = "cluster: fencing history")
ROW(detect_operation_is_awaited, EACH_NODE, FIRST_LINE(318, "at-work"),
    .says = { "No primary@f: Pacemaker is waiting for the @j on @1.",
	      "Pacemaker continues when that operation ends or times out." },
    .from = "cluster: operations")
ROW(detect_at_work, ONCE, FIRST_LINE(320, "at-work"),
    .says = { "No primary@f: Pacemaker is starting or moving the database.",
	      WAIT },
    .from = "cluster: operations")
ROW(detect_just_lost, ONCE, FIRST_LINE(330, "lost"),
    .says = { "No primary@f: @l has stopped or failed.",
	      "Pacemaker's recovery is about to begin. " WAIT },
    .from = "agent: no primary")
ROW(detect_damaged_file, ONCE, FIRST_LINE(335, "damaged-file"),
    .says = { "No primary@s, and a state file is damaged on this node (@h).",
	      "To have the resource agent recreate that file, run on @h:" },
    .command = "@m && crm_resource --refresh --resource @r", .on = 'h',
    .from = "the state directory")
ROW(detect_replay_stands, EACH_NODE, FIRST_LINE(338, "not-replaying"),
    .says = { "No primary yet: WAL replay does not advance on @n.",
	      "Check the startup process and the server log on @n." },
    .from = "rule 600 READY_BEHIND")
ROW(detect_replaying, EACH_NODE, FIRST_LINE(340, "replaying"),
    .says = { "No primary yet: @n @is still replaying WAL.",
	      WAIT },
    .from = "rule 600 READY_BEHIND")
ROW(detect_candidate_barred, ONCE, FIRST_LINE(350, "barred"),
    .says = { "No primary@s. @1 is eligible for promotion, but @b.",
	      "To allow the promotion, run:" },
    .command = "@B",
    .from = "cluster: constraints", TRANSIENT)
ROW(detect_still_connected, EACH_NODE, FIRST_LINE(355, "refused"),
    .says = { "No primary@s: @1 has not confirmed that it has disconnected from "
	      "the former primary.",
	      "Check the free disk space and the system log on @1. Then run:" },
    .command = ASK_AGAIN,
    .from = "rule 850 STILL_CONNECTED")
ROW(detect_next, ONCE, FIRST_LINE(360, "next"),
    .says = { "No primary@f: @n is about to be promoted.",
	      WAIT },
    .from = "permit")
ROW(detect_permitted_alone, ONCE, FIRST_LINE(370, "not-asked"),
    .says = { "No primary@s, although @n is eligible for promotion.",
	      "On @1, run:" },
    .command = "vouch promote", .on = '1',
    .from = "permit")
ROW(detect_permitted_without_failure, ONCE, FIRST_LINE(375, "not-asked"),
    .says = { "No primary@s. @n is eligible for promotion, but Pacemaker has "
	      "not requested the promotion.",
	      "If a retry does not help, vouch status on @1 shows the cause.",
	      "To make Pacemaker retry, run:" },
    .command = "crm_resource --refresh --resource @r",
    .from = "permit")
ROW(detect_permitted, ONCE, FIRST_LINE(380, "not-asked"),
    .says = { "No primary@s. @n is eligible for promotion, but Pacemaker has "
	      "not requested the promotion.",
	      "If a retry does not help, crm_mon or vouch status on @1 shows "
	      "the cause.",
	      "To make Pacemaker retry, run:" },
    .command = ASK_AGAIN,
    .from = "permit")
ROW(detect_unreachable_here, ONCE, FIRST_LINE(390, "unreachable-primary"),
    .says = { "Pacemaker reports this node (@h) as the primary, but PostgreSQL "
	      "does not respond at this node's address.",
	      "To see the cause, run on @h:" },
    .command = "vouch doctor", .on = 'h',
    .from = "cluster: promoted")
ROW(detect_unfinished_switch, ONCE, FIRST_LINE(395, "beginning-anew"),
    .says = { "No primary@s: the switch to a new history is incomplete on @1.",
	      "To disable the resource again and resume the switch, run on @1:" },
    .command = "crm_resource --resource @r --meta --set-parameter target-role "
	       "--parameter-value Stopped && @m",
    .on = '1',
    .from = "state: anew", TRANSIENT)
ROW(detect_another_knows, ONCE, FIRST_LINE(400, "refused"),
    .says = { "No primary@s.",
	      "The cause is unknown on this node (@h), because vouch cannot "
	      "read its records in the database here.",
	      "On @1, run:" },
    .command = "vouch status", .on = '1',
    .from = "rule 300 NONE_WRITABLE")
ROW(detect_promotion_is_missed, ONCE, FIRST_LINE(405, "refused"),
    .says = { "No primary@s.",
	      "The cause is unknown on this node (@h), because it has missed "
	      "a promotion.",
	      "On @1, run:" },
    .command = "vouch status", .on = '1',
    .from = "rule 550 AHEAD_EPOCH")
ROW(detect_refused, ONCE, FIRST_LINE(410, "refused"),
    .says = { "No primary@s." },
    .from = "rule 300 NONE_WRITABLE")
ROW(detect_resource_is_gone, ONCE, FIRST_LINE(420, "silent"),
    .says = { "No primary@s: the CIB has no resource @r.",
	      "Create the resource again. To find its definition in earlier "
	      "versions of the CIB, run:" },
    .command = "grep -l 'id=\"@r\"' /var/lib/pacemaker/cib/cib-*.raw",
    .from = "cluster: resources", TRANSIENT)
ROW(detect_node_is_awaited, EACH_NODE, FIRST_LINE(430, "silent"),
    .says = { "No primary@s: Pacemaker starts no resource while @n @is running "
	      "Corosync without Pacemaker.",
	      "On @1, run:" },
    .command = "systemctl start pacemaker", .on = '1',
    .from = "cluster: pending")
ROW(detect_new_history_lost, ONCE, FIRST_LINE(435, "kept-down"),
    .says = { "No primary@s: PostgreSQL cannot start on @l, and @n can "
	      "be re-cloned only from a running primary.",
	      "If the data of @l is permanently lost, see \"Restore from a "
	      "backup\" in the manual.",
	      "Otherwise fix the cause on @l, which crm_mon shows. Then run:" },
    .command = ASK_AGAIN " --node @l",
    .from = "rule 600 READY_ABSENT")
ROW(detect_silent, ONCE, FIRST_LINE(440, "silent"),
    .says = { "No primary@s: PostgreSQL does not respond on any node." },
    .from = "rule 300 NONE_WRITABLE")
ROW(detect_stuck_replaceable, ONCE, FIRST_LINE(448, "commits-hang"),
    .says = { "@p is the primary, but commits are blocked: a WAL write on @p "
	      "does not complete.",
	      "@o takes over after commit_timeout. To see the kernel's "
	      "messages, run on @p:" },
    .command = "dmesg | tail", .on = 'p',
    .from = "primary: waiting commits")
ROW(detect_commits_await_replay, ONCE, FIRST_LINE(453, "commits-hang"),
    .says = { "@p is the primary, but commits @w: @1 has delayed or paused its "
	      "WAL replay, and acknowledges nothing until it has caught up.",
	      "Another standby would also unblock commits." },
    .advise = replay_advise, .from = "standby: WAL replay")
ROW(detect_unreached_replaceable, ONCE, FIRST_LINE(455, "commits-hang"),
    .says = { "@p is the primary, but commits @w: its standbys cannot connect "
	      "to it.",
	      "Check the network and pg_hba.conf on @p. @o can "
	      VOUCH_TAKES_OVER,
	      "To switch over, run on @1:" },
    .command = "vouch switchover @1", .on = '1',
    .from = "primary: replication")
ROW(detect_no_standby_is_connected, ONCE, FIRST_LINE(460, "commits-hang"),
    .says = { "@p is the primary, but commits @w: no synchronous standby is "
	      "connected." },
    .also = "asynchronous replication would unblock commits, but no standby "
	    "could then replace @p. To switch to it, run on @p: vouch "
	    "contract set --k=0",
    .from = "primary: waiting commits")
ROW(detect_commits_hang, ONCE, FIRST_LINE(465, "commits-hang"),
    .says = { "@p is the primary, but commits @w: each commit must be "
	      "acknowledged by @k." },
    .also = "a lower k would unblock commits, but fewer nodes would then have "
	    "each commit. To lower k, run on @p: vouch contract set --k=@K",
    .from = "primary: waiting commits")
ROW(detect_no_successor, ONCE, FIRST_LINE(490, "no-successor"),
    .says = { "@p is the primary, but no failover is possible now." },
    .from = "what-if: the primary is fenced")
ROW(detect_one_successor, ONCE, FIRST_LINE(500, "well"), NOTICE,
    .says = { "@p is the primary, and @n can take over." },
    .from = "what-if: the primary is fenced")
ROW(detect_successors, ONCE, FIRST_LINE(510, "well"), NOTICE,
    .says = { "@p is the primary, and @o can take over." },
    .from = "what-if: the primary is fenced")
ROW(detect_followed, EACH_NODE, FIRST_LINE(520, "followed"), NOTICE,
    .says = { "@p is the primary, and @n @is streaming." },
    .from = "primary: replication")
ROW(detect_primary, ONCE, FIRST_LINE(530, "primary"), NOTICE,
    .says = { "@p is the primary." },
    .from = "rule 300 WRITABLE")
/* clang-format on */
