/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* clang-format off */
/*
 * These rows of finding_rows.h are the situations that only the first line of
 * `vouch status` reports. The search has the advice for a row with OUTAGE.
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
ROW(detect_all_barred, ONCE, FIRST_LINE(350, "barred"), OUTAGE,
    .says = { "No primary@s: Pacemaker is not allowed to promote any node." },
    .from = "cluster: constraints")
ROW(detect_next, ONCE, FIRST_LINE(360, "next"), OUTAGE,
    .says = { "No primary@f: @n is about to be promoted.",
	      WAIT },
    .from = "permit")
ROW(detect_permitted_alone, ONCE, FIRST_LINE(370, "not-asked"), OUTAGE,
    .says = { "No primary@s, although @n is eligible for promotion.",
	      "On @1, run:" },
    .command = "vouch promote", .on = '1',
    .from = "permit")
ROW(detect_permitted_without_failure, ONCE, FIRST_LINE(375, "not-asked"), OUTAGE,
    .says = { "No primary@s. @n is eligible for promotion, but Pacemaker has "
	      "not requested the promotion.",
	      "If a retry does not help, vouch status on @1 shows the cause.",
	      "To make Pacemaker retry, run:" },
    .command = "crm_resource --refresh --resource @r",
    .from = "permit")
ROW(detect_permitted, ONCE, FIRST_LINE(380, "not-asked"), OUTAGE,
    .says = { "No primary@s. @n is eligible for promotion, but Pacemaker has "
	      "not requested the promotion.",
	      "If a retry does not help, crm_mon or vouch status on @1 shows "
	      "the cause.",
	      "To make Pacemaker retry, run:" },
    .command = ASK_AGAIN,
    .from = "permit")
ROW(detect_refused, ONCE, FIRST_LINE(410, "refused"), OUTAGE,
    .says = { "No primary@s." },
    .from = "rule 300 NONE_WRITABLE")
ROW(detect_silent, ONCE, FIRST_LINE(440, "silent"), OUTAGE,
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

#include "diagnosis/findings/command_rows.h"
/* clang-format on */
