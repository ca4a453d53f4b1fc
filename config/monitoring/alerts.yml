# Alert rules for Quorate. They work at both metrics levels. See docs/MONITORING.md.
# After a change, run: promtool test rules alerts.test.yml
groups:
  # Each rule takes the minimum, so that a node that is cut off does not overrule the metadata leader.
  - name: quorate-findings
    rules:
      - alert: QuorateCriticalFinding
        expr: min by (cluster, code) (quorate_findings{severity="critical"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The cluster has {{ $value }} finding(s) of the kind {{ $labels.code }}."
          description: "Run `quorate status`, which lists each finding and its next step."

      - alert: QuorateWarningFinding
        expr: min by (cluster, code) (quorate_findings{severity="warning"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cluster has {{ $value }} finding(s) of the kind {{ $labels.code }}."
          description: "Run `quorate status`, which lists each finding and its next step."

  - name: quorate-nodes
    rules:
      - alert: QuorateNodeDown
        expr: up{job="quorate"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          description: >-
            Restart the node. If its machine or disk is lost, replace it. If it runs, read the scrape error on Prometheus's
            page of targets.

      - alert: QuorateClusterDown
        expr: max by (cluster) (up{job="quorate"}) == 0 or absent(up{job="quorate"})
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus can scrape no node of the cluster."
          description: "Run `quorate status`. If the nodes answer, check the targets and certificates of the job `quorate`."

      - alert: QuorateNodeNotReady
        expr: quorate_node_ready == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs, but is not ready."
          description: "Read `phase` and `problems` at the node's `/ready`."

      - alert: QuorateNodeDegraded
        expr: max by (cluster) (quorate_health_nodes{state="degraded"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} node(s) have a slow or full disk, or are hard to reach."
          description: "Run `quorate status` for the node and the cause, then check its disk or network."

      - alert: QuorateDiskSpaceLow
        expr: (quorate_disk_free_bytes - quorate_disk_reserve_bytes) / quorate_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left above the reserve."
          description: "Add space or move replicas away. Check whether a slot, standby, archive or absent gossip replica retains log."

      # Free space hovers around the reserve, because the node stops writing there.
      - alert: QuorateDiskFull
        expr: min_over_time(quorate_disk_free_bytes[5m]) < quorate_disk_reserve_bytes
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has run out of disk space, which makes it reject writes."
          description: "Free or add space, but delete nothing in the data directory."

      - alert: QuorateDiskSlow
        expr: quantile_over_time(0.5, quorate_disk_fsync_seconds[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "An fsync on {{ $labels.instance }} takes {{ $value | humanizeDuration }}."
          description: "Check the disk, and what else uses it. Every write waits for an fsync."

      - alert: QuorateHeapNearlyFull
        expr: quorate_heap_retained_ratio > 0.85
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The heap of {{ $labels.instance }} stays {{ $value | humanizePercentage }} full after garbage collection."
          description: "Raise -Xmx in QUORATE_JAVA_OPTS, or move replicas away. Long collections cause elections."

      - alert: QuorateCertificateExpiresSoon
        expr: quorate_tls_expiry_seconds < 7 * 86400 >= 86400
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.file }} file of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "Renew the certificate."

      - alert: QuorateCertificateExpiresNow
        expr: quorate_tls_expiry_seconds < 86400
        labels: {severity: critical}
        annotations:
          summary: "The {{ $labels.file }} file of {{ $labels.instance }} expires within a day, or has expired."
          description: "Renew the certificate now. Nodes and clients refuse an expired one."

  - name: quorate-shards
    rules:
      # A gossip shard never has a leader.
      - alert: QuorateShardHasNoLeader
        expr: |
          max by (cluster, shard) (quorate_shard_leader) == 0
          unless on (cluster, shard) quorate_shard_engine{engine="gossip"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Shard {{ $labels.shard }} has no leader, and takes no writes."
          description: >-
            Bring back a majority of its voters; `quorate status` names them. If they are lost, follow the disaster recovery
            guide.

      # Such a shard exports nothing itself, so the other nodes report it.
      - alert: QuorateShardsOffline
        expr: max by (cluster) (quorate_health_offline_shards) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} shard(s) have all their replicas on failed nodes."
          description: "Restart the nodes that `quorate status` names. If they are lost, restore the shards or promote their standbys."

      # One alert for the cluster, because one node may hold a thousand replicas.
      - alert: QuorateReplicasFailed
        expr: max by (cluster) (quorate_health_replicas{state="failed"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} replica(s) have failed."
          description: >-
            Restart or replace the nodes that `quorate status` names. `quorate failover status` shows whether the cluster will
            replace them.

      - alert: QuorateReplicasDiffer
        expr: quorate_replicas_differing > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replica(s) on {{ $labels.instance }} differ from their peers."
          description: "Run `quorate verify` and `quorate salvage list`. A replica that was set aside may hold acknowledged writes."

      - alert: QuorateReplicaUnhealthy
        expr: quorate_shard_healthy == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The replica of {{ $labels.shard }} on {{ $labels.instance }} needs an operator."
          description: "Read `problems` at the node's `/health`, then follow the disaster recovery guide."

      # This works without the health monitor. A removed replica is not ready, so its outdated list of members does not count.
      - alert: QuorateShardsUnderReplicated
        expr: |
          count by (cluster) (
            sum by (cluster, shard) (quorate_shard_ready)
            < max by (cluster, shard) (quorate_shard_replicas and quorate_shard_ready == 1)
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} shard(s) have a member that is not ready."
          description: "Run `quorate status`. If it finds nothing, add the missing node to the targets of Prometheus."

      # A replica that is cut off does not know its lag, so it is also compared with where the others were a minute ago.
      - alert: QuorateReplicaLagging
        expr: |
          quorate_shard_lag_entries > 1000
          or
          quorate_shard_applied_index < on (cluster, shard) group_left ()
          max by (cluster, shard) (quorate_shard_applied_index offset 1m and quorate_shard_ready offset 1m == 1)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The replica of {{ $labels.shard }} on {{ $labels.instance }} is more than 1,000 entries or a minute behind."
          description: "Check the node's disk, CPU and network. A new replica lags until it has copied the shard."

      - alert: QuorateFrequentElections
        expr: max by (cluster, shard) (changes(quorate_shard_epoch[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} had at least {{ $value }} elections in 15 minutes."
          description: >-
            Look for long garbage collections, packet loss or a slow disk. `quorate failover history` lists deliberate moves.

      # The finding outbox_filling warns from a tenth on.
      - alert: QuorateOutboxNearlyFull
        expr: max by (cluster, shard, outbox) (quorate_outbox_full_ratio) >= 0.8
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The outbox {{ $labels.outbox }} of {{ $labels.shard }} has used 80% of its limit or more."
          description: "At the limit, the commands that emit to it are refused. Start its consumer, and follow the steps of quorate status."

      # The share keeps one caller's bad input silent. The finding handler_failing covers a request whose every call fails.
      - alert: QuorateHandlerFailing
        expr: |
          sum by (cluster, shard, request) (increase(quorate_request_refusals_total{code="handler-failed"}[5m])) >= 3
          > 0.5 * sum by (cluster, shard, request) (increase(quorate_request_calls_total[5m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The handler of {{ $labels.request }} throws an exception in most of its calls."
          description: "Read the exception in the log of the shard's leader, and deploy a build that corrects it."

      - alert: QuorateWritesRejected
        expr: |
          sum by (cluster, shard, reason) (
            rate(quorate_rejects_total{reason=~"queue_full|archive_behind|too_many_sessions"}[2m])
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} keeps rejecting writes with {{ $labels.reason }}."
          description: >-
            For `queue_full`, slow the writers or add shards. For `archive_behind`, repair the archive. For
            `too_many_sessions`, reuse clients.

      - alert: QuorateGossipReplicaSilent
        expr: max by (cluster, shard) (quorate_gossip_silence_seconds) > 300
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Replicas of {{ $labels.shard }} have not heard from each other for {{ $value | humanizeDuration }}."
          description: "Reconnect the replica, or remove it with `quorate peers remove`. Until then, the logs of the others grow."

      - alert: QuorateFailoverBlocked
        expr: |
          max by (cluster, cause) (
            quorate_failover_holds{cause=~"no_candidate|no_quorum|too_many_failed|unreplicated_writes|unreliable_observer"}
          ) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Automatic failover is blocked by {{ $labels.cause }}."
          description: "Run `quorate failover status`, which gives the reason. For `no_candidate`, add a node."

      - alert: QuorateFailoverFailing
        expr: |
          sum by (cluster, kind) (increase(quorate_failover_failures_total[30m])) > 3
          unless sum by (cluster, kind) (increase(quorate_failover_actions_total[30m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Automatic failover keeps failing at {{ $labels.kind }}."
          description: "Read the errors in `quorate failover history`."

      - alert: QuorateBackupOverdue
        expr: quorate_backup_overdue > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The schedule on {{ $labels.instance }} has made no complete backup for two periods."
          description: "Run `quorate backup schedule`, which shows why the last run failed or was incomplete."

      - alert: QuorateBackupsAtRisk
        expr: quorate_backup_failing + quorate_backup_damaged + quorate_backup_unscheduled > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a failing backup place, a damaged backup, or a missing schedule."
          description: "Run `quorate status`, which names the cause and the next step."

  - name: quorate-copies
    rules:
      - alert: QuorateSlotRetainsLog
        expr: |
          max by (cluster, shard) (
            quorate_slot_held_bytes > 10 * 2^30
            or quorate_slot_held_bytes > ignoring (shard) group_left () quorate_disk_size_bytes / 10
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A slot of {{ $labels.shard }} retains {{ $value | humanize1024 }}B of log."
          description: "Find the slot with `quorate slots list`. Restart its reader, or drop it."

      - alert: QuorateSlotInvalidated
        expr: max by (cluster, shard) (quorate_slots_invalidated) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A slot of {{ $labels.shard }} exceeded its limit, and has lost its log."
          description: "Drop it with `quorate slots drop`. Its reader must start over."

      # Keep the limit above the archive's --flush. The age of an idle shard's archive does not grow.
      - alert: QuorateArchiveBehind
        expr: max by (cluster, shard, slot) (quorate_archive_age_seconds > 600 or quorate_archive_problems > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Archive {{ $labels.slot }} of {{ $labels.shard }} is stuck, or more than 10 minutes behind."
          description: >-
            Run `quorate standby list` for the cause, and check the archive's storage. Watch free space, because the log is
            retained.

      - alert: QuorateStandbyBehind
        expr: max by (cluster, shard, slot) (quorate_standby_lag_seconds > 60 or quorate_standby_problems > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Standby {{ $labels.slot }} of {{ $labels.shard }} is stuck, or more than a minute behind."
          description: "Run `quorate standby list` for the cause, and check the other cluster and the link to it."

      - alert: QuorateStandbyPromoted
        expr: sum by (cluster, shard) (increase(quorate_standby_promotions_total[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Standby {{ $labels.shard }} has become a primary."
          description: "Point clients at it, and make sure that the old primary takes no writes."

      - alert: QuoratePrimaryFenced
        expr: max by (cluster, shard) (quorate_arbiter_fenced and quorate_shard_leader == 1) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The leader of {{ $labels.shard }} holds no lease, and takes no writes."
          description: >-
            Run `quorate standby arbiter status`. Restore the link to the arbiter or the standby, unless the standby has taken
            over.

      - alert: QuoratePromotionBlocked
        expr: max by (cluster, shard) (quorate_arbiter_problems) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Shard {{ $labels.shard }} might not fail over to its standby."
          description: "Run `quorate standby arbiter status`, which lists the problems."

      - alert: QuorateStripesDegraded
        expr: max by (cluster, shard) (quorate_stripe_missing_seats > 0 or quorate_stripe_problems > 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Striped files of {{ $labels.shard }} lack redundancy."
          description: "Run `quorate raid status`. Bring the nodes back, or run `quorate raid rebuild`."

      # The counter appears on a new leader, and may be above zero at its first scrape.
      - alert: QuorateScrubFoundDamage
        expr: |
          sum by (cluster, shard) (
            increase(quorate_stripe_damages_total[6h]) > 0
            or
            quorate_stripe_damages_total > 0 unless last_over_time(quorate_stripe_damages_total[6h] offset 6h)
          )
        labels: {severity: warning}
        annotations:
          summary: "A scrub found damaged chunks of {{ $labels.shard }}."
          description: "Find the nodes in the leader's log, and check their disks. Then run `quorate raid scrub`."
