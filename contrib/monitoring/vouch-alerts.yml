# SPDX-License-Identifier: GPL-2.0-or-later
# Alert rules for Prometheus. `for` allows for delayed scrapes. vouch itself does not depend on these rules.
groups:
  - name: vouch
    rules:
      - alert: VouchPromotionDenied
        expr: sum by (cluster, instance, rule, invariant) (increase(replication_promotion_denied_total[10m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: a promotion on {{ $labels.instance }} was vetoed by rule {{ $labels.rule }} ({{ $labels.invariant }})"
          description: "Pacemaker does not retry the promotion while the cause of the veto remains (P6-F3). On {{ $labels.instance }}, run: vouch explain"
      - alert: VouchPromotionCutOff
        expr: sum by (cluster, instance) (increase(replication_promotion_crash_abort_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: a promotion on {{ $labels.instance }} was interrupted by a crash"
          description: "The records on disk decide which node is the primary (P6-F2). On any node, run: vouch status"
      - alert: VouchPromotionFailed
        expr: sum by (cluster, instance) (increase(replication_promotion_failed_total[10m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: a promotion on {{ $labels.instance }} failed with an error"
          description: "On {{ $labels.instance }}, run: vouch history"
      - alert: VouchCrashLoop
        expr: max by (cluster, instance) (replication_crash_loop) == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: PostgreSQL on {{ $labels.instance }} is in a crash loop"
          description: "To see the statement that crashes the server, run on {{ $labels.instance }}: vouch status"
      - alert: VouchCommitsBlocked
        expr: max by (cluster) (replication_commits_blocked) == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: commits are blocked"
          description: "To see the cause, run on any node: vouch status"
      - alert: VouchArchiveGap
        expr: max by (cluster) (replication_archive_gap) == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: the WAL archive has a gap, and no backup can be recovered past it"
          description: "Take a new base backup of the primary. To see the missing files, run on any node: vouch doctor"
      - alert: VouchModuleMissing
        expr: max by (cluster) (replication_servers_without_module) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: a server runs without the server module, so a failover may be vetoed, or lose a commit after a query timeout"
          description: "Once every node has this release of vouch, run on any node: vouch restart"
      - alert: VouchWraparoundAhead
        expr: max by (cluster, cause) (replication_wraparound_cause) and on (cluster) (replication_transaction_ids_left < 1e9 or replication_multixact_ids_left < 1e9)
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: the primary has fewer than one billion transaction IDs or multixact IDs left (cause: {{ $labels.cause }})"
          description: "Without these IDs, PostgreSQL rejects writes. To see the repair, run on any node: vouch doctor"
      - alert: VouchWraparoundImminent
        expr: max by (cluster, cause) (replication_wraparound_cause) and on (cluster) (replication_transaction_ids_left < 1e8 or replication_multixact_ids_left < 1e8)
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: the primary has fewer than 100 million transaction IDs or multixact IDs left (cause: {{ $labels.cause }})"
          description: "Without these IDs, PostgreSQL rejects writes. To see the repair, run on any node: vouch doctor"
      - alert: VouchLossSigned
        expr: time() - max by (cluster) (replication_signed_loss_timestamp_seconds) < 3600
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: an operator accepted data loss, and acknowledged commits may be missing (P6-S1)"
          description: "This was not a failover. On any node, run: vouch explain loss"
      - alert: VouchNoPrimary
        expr: max by (cluster) (replication_current_primary) == 0 unless on (cluster) max by (cluster) (replication_site_other_primary) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: no node is known to be the primary"
          description: "On any node, run: vouch status"
      - alert: VouchPrimaryDisputed
        expr: count by (cluster) (max by (cluster, node) (replication_current_primary) == 1) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: the nodes disagree about which node is the primary (P6-A1)"
          description: "A node has outdated records, or is partitioned. On each node, run: vouch status"
      - alert: VouchSiteSilent
        expr: replication_site_other_nodes == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.instance }} cannot reach any node of the other site"
          description: "New commits exist at only one site (P6-S1). On {{ $labels.instance }}, run: vouch status"
      - alert: VouchSiteBehind
        expr: max by (cluster) (replication_site_lag_bytes) > 67108864
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: the standby site lags by more than 64 MB of WAL"
          description: "This WAL exists only at the primary site (P6-S1). On any node, run: vouch status"
      - alert: VouchPromotionUnfinished
        expr: max by (cluster, instance) (replication_promotion_in_progress) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: a promotion on {{ $labels.instance }} has not finished"
          description: "The promotion hangs, or was interrupted. The next start of PostgreSQL records its outcome. On {{ $labels.instance }}, run: vouch history"
      - alert: VouchMetricsOld
        expr: time() - node_textfile_mtime_seconds{file=~".*vouch.*"} > 600
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }}: vouch's metrics are more than ten minutes old"
          description: "On {{ $labels.instance }}, run: vouch metrics"
