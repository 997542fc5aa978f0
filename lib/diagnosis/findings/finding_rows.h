/* SPDX-License-Identifier: LGPL-2.1-or-later */
/* clang-format off */
/*
 * This is the one table of findings. `vouch status`, `vouch doctor`, `vouch
 * health` and the metrics all read it, and get a finding from one function. The
 * file is included twice: to declare the functions, and to fill the table.
 *
 * A row names its function and its scope, and then each place that shows it:
 *
 *   CHECK(name, invariant)   a check of `vouch doctor`, in the table's order
 *   GROUPED                  ... node by node, together with the row above
 *   SWITCHOVER               ... also a warning before a switchover
 *   FIRST_LINE(order, name)  a situation; status prints the lowest that is found
 *   TROUBLE(order, name)     status prints it after the first line
 *   TRANSIENT                ... without its advice while a vouch command runs
 *   REMARK                   status prints the function's remarks at the end
 *   .advise                  adds a cause and a command that depend on the case
 *   .role                    the role in `vouch health`
 *   .metric, .help           a gauge that is 1 while this node has the finding
 *   WARNING                  doctor prints the finding, but the check passes
 *   NOTICE                   nothing is wrong; every other row is a fault
 *
 * A check whose function calls no fix() gets the advice of `vouch status`.
 *
 * Programs read the exit code of `vouch doctor`. So a new check is a WARNING if
 * it can find something on a healthy cluster that an earlier release passed.
 *
 * The texts of `vouch status` have these placeholders:
 *
 *   @p @l @h   the primary, the last primary, this node
 *   @L         the primary that a promotion in progress replaces
 *   @n @o @1   the row's nodes, joined by "and" or by "or"; the first of them
 *   @is @has @does @accept   the verb in the singular or the plural
 *   @s @f      " since 01:36" and " for 4 s", of the time without a primary
 *   @t         since when the database has been stopped
 *   @w         "are blocked" or "have been blocked since 02:10"
 *   @k @K      how many standbys each commit waits for, and how many stream
 *   @c @j      the candidate or else this node; the operation that runs on @1
 *   @q @m      why @1 does not respond or is not ready, and the fix
 *   @W         the warning of the agent on @1
 *   @x         how much WAL this node has left to replay
 *   @X         why this node's server rejects connections
 *   @Y         the waiting commit that may lock vouch out
 *   @y         how many MB the primary would replay after a crash
 *   @b @B      the obstacle on @1, or else of the resource, and its fix
 *   @d @D      the obstacle to the fencing of @1, and its fix
 *   @a         the command that resumes a new history
 *   @r @R @U   the resource; the elements that have target-role and is-managed
 */

/* The cluster. */
ROW(detect_no_manager, ONCE, CHECK("cluster", "P6-A1"), NOTICE)
ROW(detect_silent_manager, ONCE, CHECK("cluster", "P6-F1"))
ROW(detect_no_quorum, CLUSTER, CHECK("quorum", "P6-A1"),
    FIRST_LINE(80, "cut-off"),
    .says = { "This node (@h) has no quorum: @n @is unreachable. A primary may "
	      "be running there.",
	      "Start @o, or run vouch status there. Do not fence any node from "
	      "here.",
	      "Pacemaker may fence a node that you have just started. In that "
	      "case, power that node on again.",
	      IF_LOST,
	      "If @1 is up, run on @1:" },
    .command = "vouch status", .on = '1',
    .from = "rule 220 NOT_QUORATE")
ROW(detect_fencing_off, CLUSTER, CHECK("fencing-enabled", "P6-A1"),
    TROUBLE(60, "fencing-off"),
    .says = { "Fencing is disabled, so no standby can replace a failed primary.",
	      "Make sure that each node has a fence device. Then run:" },
    .command = "crm_attribute --type crm_config --name stonith-enabled --update "
	       "true",
    .also = "fencing is disabled, so no standby can replace a failed primary.",
    .from = "rule 230 FENCING_OFF")
ROW(detect_no_fence_device, CLUSTER, CHECK("fencing-devices", "P6-A1"))
ROW(detect_unlisted_member, EACH_IN_CLUSTER, CHECK("fencing-member", "P6-A1"))
ROW(detect_doubtful_device, CLUSTER, CHECK("fence-power", "P6-A1"))
ROW(detect_timer_device, CLUSTER, CHECK("fence-timer", "P6-A1"))
ROW(detect_watchdog, CLUSTER, CHECK("watchdog", "P6-A1"))
ROW(detect_unpowered_device, CLUSTER, CHECK("fence-fallback", "P6-A1"), WARNING)
ROW(detect_no_hardware_clock, RESOURCE, CHECK("hardware-clock", "P6-S1"), WARNING)
ROW(detect_no_startup_fencing, CLUSTER, CHECK("startup-fencing", "P6-A1"))
ROW(detect_ignored_quorum, CLUSTER, CHECK("no-quorum-policy", "P6-A1"))
ROW(detect_two_node, CLUSTER, CHECK("two-node", "P6-A1"))
ROW(detect_unknown_member, EACH_IN_CLUSTER, CHECK("member-known", "P6-F1"))
ROW(detect_partial_member, EACH_IN_CLUSTER, CHECK("member-class", "P6-F1"),
    GROUPED)
ROW(detect_unrecorded_pending, EACH_FULL_NODE, CHECK("record-pending", "P6-A1"),
    GROUPED)
ROW(detect_offline, EACH_FULL_NODE, CHECK("member-online", "P6-A1"), GROUPED,
    TROUBLE(130, "node-away"),
    .says = { "@n @is offline.",
	      "If @1 is powered off, power it on. On @1, run:" },
    .command = "systemctl start pacemaker", .on = '1',
    .also = "@n @is offline.",
    .from = "rule 370: offline")
ROW(detect_standby_mode, EACH_FULL_NODE, CHECK("member-standby", "P6-S1"),
    GROUPED,
    TROUBLE(100, "standby-mode"),
    .says = { "@n @is in Pacemaker's standby mode.",
	      "If the maintenance of @1 is finished, run:" },
    .command = "crm_standby --node @1 --delete",
    .also = "@n @is in Pacemaker's standby mode.",
    .from = "cluster: standby")
ROW(detect_standby_mode_until_reboot, EACH_FULL_NODE, CHECK("member-standby", "P6-S1"),
    GROUPED,
    TROUBLE(110, "standby-mode"),
    .says = { "@n @is in Pacemaker's standby mode.",
	      "If the maintenance of @1 is finished, run:" },
    .command = "crm_standby --node @1 --lifetime reboot --delete",
    .also = "@n @is in Pacemaker's standby mode.",
    .from = "cluster: standby")
ROW(detect_failed_fencing, EACH_FULL_NODE, CHECK("fencing-failed", "P6-A1"),
    GROUPED)
ROW(detect_unwritten_cib, EACH_FULL_NODE, CHECK("cib-written", "P6-A1"))

/* The resource. */
ROW(detect_foreign_resource, CLUSTER, CHECK("resource", "P6-A3"),
    TROUBLE(50, "no-resource"),
    .says = { "The CIB has no resource @r, so Pacemaker will not replace a "
	      "failed primary.",
	      "To create the resource, run on @p:" },
    .command = "vouch setup", .on = 'p',
    .also = "the CIB has no resource @r.",
    .from = "cluster: resources", TRANSIENT)
ROW(detect_failed_promotion, RESOURCE, CHECK("promotion", "P6-F3"))
ROW(detect_unpromotable, RESOURCE, CHECK("promotable", "P6-A1"))
ROW(detect_no_notifications, RESOURCE, CHECK("notify", "P6-S1"))
ROW(detect_left_alone, RESOURCE, CHECK("managed", "P6-A3"),
    TROUBLE(30, "unmanaged"),
    .says = { "Pacemaker will not replace a failed primary, because @b.",
	      "If the maintenance is finished, run:" },
    .command = "@B",
    .also = "@b, so Pacemaker will not replace a failed primary.",
    .from = "cluster: is-managed")
ROW(detect_maintenance, RESOURCE, CHECK("managed", "P6-A3"),
    TROUBLE(10, "maintenance"),
    .says = { "The cluster is in maintenance mode, so Pacemaker will not "
	      "replace a failed primary.",
	      "If the maintenance is finished, run:" },
    .command = "crm_attribute --type crm_config --name maintenance-mode --delete",
    .also = "the cluster is in maintenance mode.",
    .from = "cluster: maintenance-mode")
ROW(detect_node_maintenance, EACH_INSTANCE, CHECK("managed", "P6-A3"),
    TROUBLE(40, "unmanaged"),
    .says = { "Pacemaker will not replace a failed primary unless it fences "
	      "that node, because @b.",
	      "If the maintenance is finished, run:" },
    .command = "@B",
    .also = "@b, so only a fencing leads to a failover.",
    .from = "cluster: is-managed")
ROW(detect_promotion_ban, EACH_INSTANCE, CHECK("placement", "P6-A2"), GROUPED)
ROW(detect_unfenceable, EACH_INSTANCE, CHECK("fencing-member", "P6-A1"),
    GROUPED,
    TROUBLE(70, "unfenced"),
    .says = { "Pacemaker would be unable to fence @1, because @d.",
	      "To fix that, run:" },
    .command = "@D",
    .also = "Pacemaker would be unable to fence @1, because @d.",
    .from = "cluster: fence devices")
ROW(detect_idle_monitor, EACH_MONITOR, CHECK("monitor-runs", "P6-F3"))
ROW(detect_ignored_monitor, EACH_MONITOR, CHECK("monitor-on-fail", "P6-F3"),
    GROUPED)
ROW(detect_restart_after_veto, RESOURCE, CHECK("promote-on-fail", "P6-A3"))
ROW(detect_ban_after_failure, RESOURCE, CHECK("migration-threshold", "P6-A3"))
ROW(detect_short_timeout, RESOURCE, CHECK("op-start", "P6-F1"))
ROW(detect_short_timeout, RESOURCE, CHECK("op-stop", "P6-F1"))
ROW(detect_short_timeout, RESOURCE, CHECK("op-promote", "P6-F1"))
ROW(detect_short_timeout, RESOURCE, CHECK("op-demote", "P6-F1"))
ROW(detect_short_timeout, RESOURCE, CHECK("op-notify", "P6-F1"))
ROW(detect_short_timeout, RESOURCE, CHECK("op-monitor-promoted", "P6-F1"))
ROW(detect_short_timeout, RESOURCE, CHECK("op-monitor-unpromoted", "P6-F1"))
ROW(detect_low_action_limit, RESOURCE, CHECK("node-action-limit", "P6-F3"),
    WARNING)
ROW(detect_no_alert, RESOURCE, CHECK("alert", "P6-O2"))

/* The servers. */
ROW(detect_rejected_agent, ONCE, CHECK("role", "P6-F1"))
ROW(detect_unusable_role, ONCE, CHECK("role", "P6-S1"))
ROW(detect_ignored_hook, ONCE, CHECK("hooks", "P6-F3"))
ROW(detect_failed_hook, ONCE, CHECK("hooks", "P6-F3"), WARNING, REMARK,
    .from = "agent: hooks")
ROW(detect_unknown_version, ONCE, CHECK("version", "P6-S1"))
ROW(detect_known_bug, EACH_NODE, CHECK("minor-version", "P6-S3"), WARNING)
ROW(detect_unusable_server, EACH_NODE, CHECK("server", "P6-S1"))
ROW(detect_diverged_and_closed, EACH_NODE, CHECK("diverged", "P6-S3"),
    GROUPED, .role = "refuses reads",
    TROUBLE(150, "diverged"),
    .says = { "@n @has diverged, and @accept no connections. The extra WAL on "
	      "@n was never acknowledged, unless you accepted data loss, "
	      "rolled back a VM or promoted a server manually.",
	      "To discard that WAL, run on @1:" },
    .command = "vouch rejoin", .on = '1',
    .also = "@n @has diverged. To discard the extra WAL, run on @1: vouch "
	    "rejoin",
    .from = "log: diverged", TRANSIENT)
ROW(detect_copy, ONCE, REMARK, NOTICE, .from = "cluster: running commands")
ROW(detect_crash_loop, EACH_NODE, CHECK("crash-loop", "P6-F3"),
    REMARK, .from = "agent: crashes", .metric = "crash_loop",
    .help = "1 while PostgreSQL on this node is in a crash loop.")
ROW(detect_diverged_and_open, EACH_NODE, CHECK("diverged", "P6-S2"),
    TROUBLE(160, "diverged"),
    .says = { "@n @has diverged, and cannot follow the primary. The extra WAL "
	      "on @n was never acknowledged, unless you accepted data loss, "
	      "rolled back a VM or promoted a server manually.",
	      "To discard that WAL, run on @1:" },
    .command = "vouch rejoin", .on = '1',
    .also = "@n @has diverged. To discard the extra WAL, run on @1: vouch "
	    "rejoin",
    .from = "log: diverged", TRANSIENT)
ROW(detect_unused_value, ONCE, CHECK("members-file", "P6-F1"), WARNING)
ROW(detect_unused_value, ONCE, CHECK("parameters-file", "P6-F1"), WARNING)
ROW(detect_rejected_value, ONCE, CHECK("parameters", "P6-F1"), WARNING)
ROW(detect_kept_member, ONCE, CHECK("members-kept", "P6-S1"))
ROW(detect_long_names, ONCE, CHECK("names", "P6-F1"))
ROW(detect_bad_credentials, ONCE, CHECK("access", "P6-S1"))
ROW(detect_clear_text, EACH_NODE, CHECK("encryption", "P6-O2"), WARNING)
ROW(detect_failing_start, ONCE, CHECK("start", "P6-S3"))
ROW(detect_few_slots, NEXT_START, CHECK("settings", "P6-S1"))
ROW(detect_raised_settings, NEXT_START, CHECK("settings", "P6-S3"), NOTICE)
ROW(detect_few_senders, ONCE, CHECK("settings", "P6-S1"))
ROW(detect_delayed_standby, ONCE, CHECK("settings", "P6-S3"), NOTICE)
ROW(detect_contract_needs_delayed, ONCE, CHECK("delayed-standby", "P6-F3"),
    WARNING)
ROW(detect_locked_out, ONCE, CHECK("commits", "P6-S1"),
    FIRST_LINE(15, "commits-hang"),
    .says = { "@h is the primary, but commits are blocked, and a lock blocks "
	      "vouch's queries.",
	      "A commit keeps its locks while it waits for a standby: @Y.",
	      "To release them, run on @h:" },
    .command = "vouch restart @h", .on = 'h',
    .from = "primary: waiting commits")
ROW(detect_waiting_commits, ONCE, CHECK("commits", "P6-S1"),
    FIRST_LINE(470, "commits-hang"),
    .says = { "@p is the primary, but commits @w: each commit must be "
	      "acknowledged by @k." },
    .also = "asynchronous replication would unblock commits, but no standby "
	    "could then replace @p. To switch to it, run on @p: vouch "
	    "contract set --k=0",
    .from = "primary: waiting commits")

/* The records, and the other site. */
ROW(detect_refused_records, REFUSAL, CHECK("records", "P6-A2"))
ROW(detect_unread_records, ONCE, CHECK("records", "P6-A2"))
ROW(detect_damaged_records, ONCE, CHECK("state-files", "P6-S1"), REMARK,
    .from = "the state directory")
ROW(detect_not_adopted, RECORDS, CHECK("adopted", "P6-A3"),
    FIRST_LINE(90, "not-adopted"),
    .says = { "vouch has not adopted this database yet, and will not promote "
	      "any node.",
	      "On the running primary, run:" },
    .command = "vouch adopt", .on = '1',
    .from = "rule 130 NOT_ADOPTED", TRANSIENT)
ROW(detect_old_fencing_snapshot, RECORDS, CHECK("fencing-snapshot", "P6-A1"))
ROW(detect_lost_grants, ONCE, CHECK("grants", "P6-A1"), REMARK,
    .from = "cluster: admin_epoch")
ROW(detect_left_over, ONCE, REMARK, .from = "cluster: resources")
ROW(detect_asynchronous, ONCE, CHECK("contract", "P6-S1"),
    TROUBLE(230, "asynchronous"),
    .says = { "Replication is asynchronous, so the standbys may lack commits if"
	      " @p fails.",
	      "Clients are being served. Without the server module, switching "
	      "to synchronous replication restarts PostgreSQL.",
	      "To switch, run on @p:" },
    .command = "vouch contract set --k=1", .on = 'p',
    .also = "replication is asynchronous, so the standbys may lack commits.",
    .from = "rule 520 CONTRACT_ASYNC", TRANSIENT)
ROW(detect_degraded_and_asynchronous, ONCE, TROUBLE(227, "degraded"),
    .says = { "The resource agent on @p reports: @W",
	      "Fix the cause. To see it, run on @p:" },
    .command = "vouch doctor", .on = 'p',
    .from = "cluster: operations")
ROW(detect_unfinished_change, ONCE, CHECK("contract", "P6-S1"),
    TROUBLE(228, "contract-changing"),
    .says = { "A change of the contract is incomplete.",
	      "If its command was interrupted, repeat that command. To cancel "
	      "the change, run on @p:" },
    .command = "vouch contract set --abort", .on = 'p',
    .also = "a change of the contract is incomplete.",
    .from = "cluster: amendment", TRANSIENT)
ROW(detect_lowered_contract, ONCE, CHECK("contract", "P6-S1"),
    TROUBLE(229, "contract-lowered"),
    .says = { "The policy has lowered the contract, so a failover may be vetoed.",
	      "vouch raises the contract when enough standbys have caught up." },
    .also = "the policy has lowered the contract until enough standbys have "
	    "caught up.",
    .from = "rule 815 policy.missing", .metric = "contract_lowered",
    .help = "1 while the policy has lowered the contract.")
ROW(detect_unprovable_lowering, RESOURCE, CHECK("policy-without-standby", "P6-S1"))
ROW(detect_unguarded_resume, CLUSTER, CHECK("suspended-primary", "P6-S1"), WARNING)
ROW(detect_unprovable_rejoin, RESOURCE, CHECK("policy-rejoin", "P6-S1"))
ROW(detect_unprovable_revocation, RESOURCE, CHECK("policy-absent-standby", "P6-S1"))
ROW(detect_revoked_standby, ONCE, REMARK, NOTICE, .from = "rule 825 policy.members")
ROW(detect_refused_policy, ONCE, CHECK("policy-step", "P6-S1"),
    REMARK, .from = "agent: policy", .metric = "policy_refused",
    .help = "1 while a policy cannot take a step that is due on this node.")
ROW(detect_unseen_sites, ONCE, CHECK("sites", "P6-A1"))
ROW(detect_site_trouble, ONCE, CHECK("sites", "P6-S1"))
ROW(detect_removed_site, ONCE, CHECK("sites", "P6-A1"), REMARK, .from = "sites")
ROW(detect_absent_site_node, ONCE, CHECK("site-node", "P6-A1"))

/* The WAL. */
ROW(detect_blocked_commits, ONCE, .metric = "commits_blocked",
    .help = "1 while commits are blocked, as seen from this node.")
ROW(detect_stuck_replaceable, ONCE, FIRST_LINE(448, "commits-hang"),
    .says = { "@p is the primary, but commits are blocked: a WAL write on @p "
	      "does not complete.",
	      "@o takes over after commit_timeout. To see the kernel's "
	      "messages, run on @p:" },
    .command = "dmesg | tail", .on = 'p',
    .from = "primary: waiting commits")
ROW(detect_stuck_wal, ONCE, CHECK("commits", "P6-S1"),
    FIRST_LINE(450, "commits-hang"),
    .says = { "@p is the primary, but commits are blocked: a WAL write on @p "
	      "does not complete.",
	      "No standby takes over automatically. To see the kernel's "
	      "messages, run on @p:" },
    .command = "dmesg | tail", .on = 'p',
    .from = "primary: waiting commits")
ROW(detect_broken_archive, ONCE, CHECK("archive", "P6-S3"))
ROW(detect_archive_gap, ONCE, CHECK("archive-gap", "P6-S1"),
    REMARK, .from = "primary: WAL archive", .metric = "archive_gap",
    .help = "1 while the WAL archive has a gap after the newest base backup.")
ROW(detect_not_streaming, EACH_STANDBY, CHECK("stream", "P6-S1"),
    TROUBLE(210, "not-following"),
    .says = { "@n @is not streaming from @p.",
	      "To see the cause, run on @1:" },
    .command = "vouch doctor", .on = '1',
    .also = "@n @is not streaming from @p.",
    .from = "primary: replication")
ROW(detect_idle_slot, EACH_STANDBY, CHECK("slots", "P6-S1"), GROUPED)

/* The limits of transaction IDs and multixact IDs. Blocked commits come first,
 * because they would block the repair too. */
ROW(detect_no_xids, ONCE, CHECK("wraparound", "P6-S3"),
    FIRST_LINE(484, "wraparound"),
    .says = { "@p is the primary, but rejects writes: it has run out of "
	      "transaction IDs.",
	      "A restart or a failover does not help." },
    .advise = wraparound_advise, .from = "primary: oldest IDs")
ROW(detect_no_multixacts, ONCE, CHECK("wraparound", "P6-S3"),
    FIRST_LINE(486, "wraparound"),
    .says = { "@p is the primary, but rejects some writes and row locks: it "
	      "has run out of multixact IDs.",
	      "A restart or a failover does not help." },
    .advise = wraparound_advise, .from = "primary: oldest IDs")
ROW(detect_few_ids, ONCE, CHECK("wraparound", "P6-S3"),
    TROUBLE(260, "wraparound-soon"),
    .says = { "@p is running out of transaction IDs or multixact IDs, and will "
	      "then reject writes." },
    .also = "@p is running out of transaction IDs or multixact IDs. To see the "
	    "fix, run: vouch doctor",
    .advise = wraparound_advise, .from = "primary: oldest IDs")
ROW(detect_old_ids, ONCE, CHECK("wraparound", "P6-S3"), WARNING)

/* The next start on this node. */
ROW(detect_fatal_settings, NEXT_START, CHECK("start", "P6-S3"))
ROW(detect_local_listener, NEXT_START, CHECK("start", "P6-S1"))
ROW(detect_read_only, NEXT_START, CHECK("same-settings", "P6-S3"))
ROW(detect_fatal_permissions, ONCE, CHECK("start", "P6-S3"))
ROW(detect_missing_socket, ONCE, CHECK("socket", "P6-S3"))
ROW(detect_stray_file, ONCE, CHECK("files", "P6-S3"))
ROW(detect_missing_locale, ONCE, CHECK("locales", "P6-S3"))
ROW(detect_other_machine, ONCE, CHECK("machine", "P6-S1"))
ROW(detect_missing_tablespace, ONCE, CHECK("tablespaces", "P6-S3"))
ROW(detect_missing_libraries, ONCE, CHECK("libraries", "P6-S3"))
ROW(detect_missing_preload, ONCE, CHECK("preload", "P6-S3"))
ROW(detect_competing_service, ONCE, CHECK("service", "P6-A3"))
ROW(detect_missing_scope, ONCE, CHECK("scope", "P6-F3"), WARNING)
ROW(detect_full_disk, ONCE, CHECK("room", "P6-S1"))

/* The next primary. */
ROW(detect_missing_data, EACH_NODE, CHECK("data-directory", "P6-S3"),
    TROUBLE(235, "incomplete"),
    .says = { "@n @is not eligible for promotion, because data files are missing." },
    .also = "data files are missing on @n. To see the fix, run: vouch doctor",
    .advise = data_advise, .from = "rule 697 DATA_MISSING")
ROW(detect_missing_place, EACH_NODE, REMARK, .from = "agent: readiness")
ROW(detect_missing_extensions, EACH_NODE, CHECK("extensions", "P6-S3"),
    SWITCHOVER)
ROW(detect_unplaceable, EACH_NODE, CHECK("placement", "P6-A2"), GROUPED)
ROW(detect_outdated_indexes, PRIMARY, CHECK("indexes", "P6-S3"))
ROW(detect_failing_archiver, PRIMARY, CHECK("archiver", "P6-S1"))
ROW(detect_logical_slots, PRIMARY, CHECK("slots", "P6-S1"))
ROW(detect_reported_obstacle, EACH_NODE, CHECK("readiness", "P6-F3"))
ROW(detect_reserve_in_use, ONCE, CHECK("reserve", "P6-F3"), WARNING, REMARK,
    .from = "agent: readiness")
ROW(detect_other_collation, EACH_SUCCESSOR, CHECK("text-order", "P6-S3"))
ROW(detect_lesser_settings, EACH_SUCCESSOR, CHECK("same-settings", "P6-S3"),
    GROUPED, SWITCHOVER)
ROW(detect_missing_slots, EACH_SUCCESSOR, CHECK("slots", "P6-S1"),
    GROUPED, SWITCHOVER)

/* Backup tools. */
ROW(detect_no_rewind, PRIMARY, CHECK("rewind", "P6-F3"), WARNING)
ROW(detect_barman, ONCE, CHECK("backup-tool", "P6-S1"), WARNING)
ROW(detect_pgbackrest, ONCE, CHECK("backup-tool", "P6-S1"), NOTICE)

/* The slots and publications of other programs. */
ROW(detect_former_slots, EACH_NODE, CHECK("slots", "P6-S1"))
ROW(detect_slot_limit, EACH_NODE, CHECK("slot-limit", "P6-S1"), WARNING)
ROW(detect_logical_consumers, PRIMARY, CHECK("consumers", "P6-S1"), WARNING)
ROW(detect_published_records, ONCE, CHECK("publications", "P6-S3"), WARNING)

/* Configuration drift. */
ROW(detect_other_settings, EACH_NODE, CHECK("settings-drift", "P6-S3"), WARNING)
ROW(detect_other_rules, EACH_NODE, CHECK("hba-drift", "P6-S3"), GROUPED,
    WARNING)
ROW(detect_pending_restart, EACH_NODE, CHECK("pending-restart", "P6-S3"),
    GROUPED, WARNING)

/* The server module. */
ROW(detect_module_off, ONCE, CHECK("server-module", "P6-S1"), WARNING)
ROW(detect_module_degraded, EACH_NODE, CHECK("server-module", "P6-S1"),
    TROUBLE(270, "module-degraded"),
    .says = { "PostgreSQL on @n is degraded: it runs without the server module.",
	      "On such a primary, a query timeout can confirm a commit that a "
	      "failover then loses." },
    .also = "PostgreSQL on @n runs without the server module. To see the fix, "
	    "run: vouch doctor",
    .advise = module_advise, .from = "server: module")
ROW(detect_module_veto, EACH_NODE, REMARK, .from = "server: module")
ROW(detect_module_pending, ONCE, CHECK("server-module", "P6-S1"), WARNING,
    REMARK, .from = "server: module")
ROW(detect_held_reads, EACH_NODE, REMARK, .from = "server: held reads")
ROW(detect_asynchronous_commits, ONCE, CHECK("asynchronous-commits", "P6-S1"),
    WARNING, REMARK, .from = "primary: asynchronous commits")

/* Other writers and other managers. */
ROW(detect_asynchronous_writers, ONCE, CHECK("asynchronous-writers", "P6-S1"))
ROW(detect_unchecked_writers, ONCE, CHECK("asynchronous-writers", "P6-S1"))
ROW(detect_other_manager, ONCE, CHECK("other-manager", "P6-A1"))

/* Only `vouch status` reports the following rows. */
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
ROW(detect_unmanaged, ONCE, TROUBLE(20, "unmanaged"),
    .says = { "The resource has is-managed=false, so Pacemaker will not replace"
	      " a failed primary.",
	      "If the maintenance is finished, run:" },
    .command = "crm_resource --resource @U --meta --delete-parameter is-managed",
    .also = "the resource has is-managed=false.",
    .from = "cluster: is-managed")
ROW(detect_disabled_primary, ONCE, TROUBLE(45, "unmanaged"),
    .says = { "The resource has target-role=Stopped, but PostgreSQL is running "
	      "on @p.",
	      "Unless a restore or a vouch command is in progress, hand that "
	      "server back to Pacemaker. To do so, run:" },
    .command = "crm_resource --resource @R --meta --delete-parameter target-role",
    .also = "the resource has target-role=Stopped.",
    .from = "cluster: target-role", TRANSIENT)
ROW(detect_blocked_primary, EACH_NODE, TROUBLE(47, "unmanaged"),
    .says = { "Pacemaker does not monitor @1, because its promotion has failed.",
	      "If this persists, run:" },
    .command = ASK_AGAIN " --node @1",
    .also = "Pacemaker does not monitor @1, because its promotion has failed.",
    .from = "cluster: operations")
ROW(detect_fencing_unproven, ONCE, TROUBLE(80, "fencing-unproven"),
    .says = { "Fencing would not prove that @p is powered off.",
	      "To see the cause and the fix, run:" },
    .command = "vouch doctor",
    .also = "fencing would not prove that @p is powered off. To see the "
	    "cause, run: vouch doctor",
    .from = "cluster: fence devices")
ROW(detect_minority, ONCE, TROUBLE(90, "minority"),
    .says = { "@n are offline, and may not know of the newest promotion.",
	      "If these nodes form a cluster without @h, commits can be lost.",
	      "Start them one at a time. On @1, run:" },
    .command = "systemctl start pacemaker", .on = '1',
    .also = "@n may not know of the newest promotion: start these nodes one "
	    "at a time.",
    .from = "rule 700: fewer than half of the members")
ROW(detect_barred, EACH_NODE, TROUBLE(120, "barred"),
    .says = { "Pacemaker will not promote @1, because @b.",
	      "If that is no longer intended, run:" },
    .command = "@B",
    .also = "Pacemaker will not promote @1, because @b.",
    .from = "cluster: constraints", TRANSIENT)
ROW(detect_unjoined, EACH_NODE, TROUBLE(140, "not-joined"),
    .says = { "@n @has not joined yet.",
	      "On @n, run:" },
    .command = "vouch join @l", .on = '1',
    .also = "@n @has not joined yet.",
    .from = "cluster: constraints")
ROW(detect_kept_off, EACH_NODE, TROUBLE(170, "kept-off"),
    .says = { "Pacemaker will not start PostgreSQL on @1, because @b.",
	      "If @1 is healthy and not under maintenance, run:" },
    .command = "@B",
    .also = "Pacemaker will not start PostgreSQL on @1, because @b.",
    .from = "cluster: constraints", TRANSIENT)
ROW(detect_down_and_blocked, EACH_NODE, TROUBLE(175, "server-down"),
    .says = { "Pacemaker does not restart PostgreSQL on @1, because its "
	      "promotion has failed.",
	      "To clear that failure, run:" },
    .command = ASK_AGAIN " --node @1",
    .from = "cluster: operations")
ROW(detect_started_manually, EACH_NODE, TROUBLE(176, "server-down"),
    .says = { "PostgreSQL on @1 was started manually. Pacemaker does not "
	      "restart that server, because its promotion has failed.",
	      "To clear that failure, run:" },
    .command = ASK_AGAIN " --node @1",
    .from = "cluster: operations")
ROW(detect_login_is_rejected, EACH_NODE, TROUBLE(177, "server-down"),
    .says = { "PostgreSQL on @1 rejects vouch's login or query: @q",
	      "Fix that error first. To see how, run on @1:" },
    .command = "vouch doctor", .on = '1',
    .from = "rule 340 ATTEST_ABSENT")
ROW(detect_rejects_here, ONCE, TROUBLE(178, "server-starting"),
    .says = { "PostgreSQL accepts no connections on this node (@h): @X.",
	      "If this persists, check the server log on @h." },
    .also = "PostgreSQL accepts no connections on this node (@h): @X.",
    .from = "server: starting")
ROW(detect_starting, EACH_NODE, TROUBLE(180, "server-starting"),
    .says = { "PostgreSQL is starting on @n.",
	      "If this persists, vouch status on @1 shows the cause." },
    .also = "PostgreSQL is starting on @n.",
    .from = "server: starting")
ROW(detect_fix_is_awaited, ONCE, TROUBLE(190, "server-down"),
    .says = { "PostgreSQL is not running on @n: @q",
	      "Fix the cause on @n. PostgreSQL then starts automatically." },
    .also = "PostgreSQL is not running on @n: @q",
    .from = "rule 340 ATTEST_ABSENT")
ROW(detect_down, ONCE, TROUBLE(200, "server-down"),
    .says = { "PostgreSQL does not respond on @n: @q",
	      "On @n, run:" },
    .command = "@m", .on = '1',
    .also = "PostgreSQL does not respond on @n: @q",
    .from = "rule 340 ATTEST_ABSENT", TRANSIENT)
/* A re-clone that keeps failing looks the same, so this row promises nothing. */
ROW(detect_reclone, ONCE, TROUBLE(205, "server-down"),
    .says = { "vouch re-clones @n automatically, because a new history has begun.",
	      "Wait for the base backup. If this persists, vouch doctor on @1 "
	      "shows what to do." },
    .also = "@n @is waiting for an automatic re-clone.",
    .from = "agent: new history")
ROW(detect_reclone_without_primary, ONCE, TROUBLE(206, "server-down"),
    .says = { "vouch re-clones @n automatically, once there is a primary." },
    .also = "@n @is waiting for an automatic re-clone.",
    .from = "agent: new history")
ROW(detect_unconfirming, EACH_NODE, TROUBLE(220, "not-confirming"),
    .says = { "@n @is connected, but @does not acknowledge WAL. Check the disk "
	      "on @n.",
	      "To check for other causes, run on @1:" },
    .command = "vouch doctor", .on = '1',
    .from = "primary: replication")
ROW(detect_unready, ONCE, TROUBLE(240, "not-ready"),
    .says = { "A promotion of @1 would be vetoed. @q",
	      "To see the fix, run:" },
    .command = "vouch doctor", .on = '1',
    .also = "if @p failed now, a promotion of @1 would be vetoed. The reason "
	    "would be: @q",
    .from = "what-if: the primary is fenced")
ROW(detect_possible_veto, ONCE, TROUBLE(241, "not-ready"),
    .says = { "A promotion of @1 may be vetoed. @q", "To see the fix, run:" },
    .command = "vouch doctor", .on = '1',
    .also = "a promotion of @1 may be vetoed. The reason would be: @q",
    .from = "what-if: the primary is fenced")
ROW(detect_obstructed, EACH_NODE, TROUBLE(242, "not-ready"),
    .says = { "A failover to @o would not succeed. @q",
	      "To see the fix, run:" },
    .command = "vouch doctor", .on = '1',
    .also = "a failover to @o would not succeed: @q",
    .from = "agent: readiness")
ROW(detect_missing_snapshot, EACH_NODE, TROUBLE(245, "not-ready"),
    .says = { "A failover may be vetoed until @n @has recorded the fencing "
	      "history under the new primary.",
	      "That happens automatically. If this message lasts over two "
	      "minutes, run vouch doctor on @1." },
    .also = "a failover may be vetoed until @n @has recorded the fencing "
	    "history under the new primary.",
    .from = "rule 330 FENCING_NO_SNAPSHOT")
ROW(detect_unconfirmed, EACH_NODE, TROUBLE(247, "not-ready"),
    .says = { "It is unknown whether @n can take over. @q",
	      "Each node repeats its check once a minute. If this message "
	      "lasts longer, run vouch doctor on @1." },
    .also = "it is unknown whether @n can take over. @q",
    .from = "agent: readiness")

/* `vouch health` reports the first role that is found. */
ROW(detect_local_primary, ONCE, .role = "primary", NOTICE)
ROW(detect_local_replica, ONCE, .role = "standby", NOTICE)
ROW(detect_local_standby, ONCE, .role = "standby")
ROW(detect_local_writable, ONCE, .role = "writable without authority")
ROW(detect_local_closed, ONCE, .role = "refuses reads")
ROW(detect_local_down, ONCE, .role = "down")
/* clang-format on */
