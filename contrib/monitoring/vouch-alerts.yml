# SPDX-License-Identifier: GPL-2.0-or-later
# Alert rules for Prometheus. The times assume a scrape_interval of at most 15s, and synchronized clocks.
# vouch itself does not depend on these rules.
groups:
  - name: vouch
    interval: 4s
    rules:
      # The node exporter repeats an outdated file forever. Only the nodes in this series are believed.
      - record: vouch:current_status:timestamp
        expr: >-
          replication_status_timestamp_seconds and (time() - replication_status_timestamp_seconds < 40
          or timestamp(replication_status_timestamp_seconds) - replication_status_timestamp_seconds < 20)
      - record: vouch:primary_seen:timestamp
        expr: >-
          max by (cluster) (vouch:current_status:timestamp
          and on (cluster, instance) (replication_current_primary == 1 or replication_site_other_primary == 1))
      # The 40 seconds count from the last sight of a primary, so the delays of the timer and the scrape do not add to them.
      # A cluster is remembered for a day while its nodes cannot be scraped.
      - record: vouch:no_primary
        expr: >-
          group by (cluster) (replication_status_timestamp_seconds
          or last_over_time(replication_status_timestamp_seconds[1d]) and on (instance) up == 0)
          unless vouch:primary_seen:timestamp unless time() - max_over_time(vouch:primary_seen:timestamp[5m]) < 40
      - alert: VouchNoPrimary
        expr: vouch:no_primary
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: no node has seen a primary for 40 seconds"
          description: "On any node, run: vouch status"
      - alert: VouchNoFailover
        expr: >-
          group by (cluster) (replication_failover_possible unless on (cluster, instance) replication_site_follows == 1)
          unless on (cluster) (replication_failover_possible == 1 and vouch:current_status:timestamp)
          unless vouch:no_primary
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: no standby is known to be able to take over if the primary fails"
          description: "On any node, run: vouch status"
      - alert: VouchAsynchronous
        expr: max by (cluster) (replication_contract_k and vouch:current_status:timestamp) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: replication is asynchronous, so only the primary has every commit"
          description: "On any node, run: vouch contract show"
      - alert: VouchMemberNotStreaming
        expr: >-
          group by (cluster, node) (replication_member_state) unless on (cluster, node)
          (replication_member_state{state=~"streaming|accepts writes|commits blocked|out of transaction IDs"}
          and on (cluster, instance) vouch:current_status:timestamp) unless on (cluster) vouch:no_primary
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.node }} is neither the primary nor a streaming standby"
          description: "On any node, run: vouch status"
      - alert: VouchStandbyBehind
        expr: max by (cluster, node) (replication_not_received_bytes and on (cluster, instance) vouch:current_status:timestamp) > 67108864
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.node }} lags by more than 64 MB of WAL"
          description: "On any node, run: vouch status"
      - alert: VouchPromotionDenied
        expr: >-
          sum by (cluster, instance, rule, invariant) (increase(replication_promotion_denied_total[10m])) > 0
          and on (cluster) vouch:no_primary
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: there is no primary, and a promotion on {{ $labels.instance }} was vetoed"
          description: "To see the cause and the fix, run on any node: vouch status"
      - alert: VouchPromotionCutOff
        expr: sum by (cluster, instance) (increase(replication_promotion_crash_abort_total[10m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: a promotion on {{ $labels.instance }} was interrupted by a crash"
          description: "To see which node is the primary, run on any node: vouch status"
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
          summary: "{{ $labels.cluster }}: an operator accepted data loss, and acknowledged commits may be missing"
          description: "This was not a failover. On any node, run: vouch explain loss"
      - alert: VouchPrimaryDisputed
        expr: >-
          count by (cluster) (max by (cluster, node) (replication_current_primary
          and on (cluster, instance) vouch:current_status:timestamp) == 1) > 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }}: the nodes disagree about which node is the primary"
          description: "A node has outdated records, or is partitioned. On each node, run: vouch status"
      - alert: VouchSiteSilent
        expr: replication_site_other_nodes == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: {{ $labels.instance }} cannot reach any node of the other site"
          description: "New commits exist at only one site. On {{ $labels.instance }}, run: vouch status"
      - alert: VouchSiteBehind
        expr: max by (cluster) (replication_site_lag_bytes) > 67108864
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: the standby site lags by more than 64 MB of WAL"
          description: "This WAL exists only at the primary site. On any node, run: vouch status"
      - alert: VouchPromotionUnfinished
        expr: max by (cluster, instance) (replication_promotion_in_progress) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: a promotion on {{ $labels.instance }} has not finished"
          description: "The promotion hangs, or was interrupted. The next start of PostgreSQL records its outcome. On {{ $labels.instance }}, run: vouch history"
      - alert: VouchMetricsOld
        expr: replication_status_timestamp_seconds unless vouch:current_status:timestamp
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }}: vouch's metrics on {{ $labels.instance }} are out of date"
          description: "Check the timer vouch-metrics@{{ $labels.cluster }}, and the clock. On {{ $labels.instance }}, run: vouch metrics"
