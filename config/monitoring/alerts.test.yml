# Run with: promtool test rules alerts.test.yml
# Samples are a minute apart. Each check lists all alerts that fire, so it also shows that the others are silent.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a quick restart is silent, but a node or cluster that stays down is not
    interval: 1m
    input_series:
      - &scraped {series: 'up{job="quorate", instance="n1"}', values: 1x500}
      - {series: 'up{job="quorate", instance="n2"}', values: 1 0 1 0x9}
      - {series: 'up{job="other", instance="db"}', values: 0x9}
      - {series: 'up{job="quorate", cluster="west", instance="w1"}', values: 1x5 0x5}
    promql_expr_test:
      - expr: &firing count without (alertstate, severity, job) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 4m
        exp_samples:
          - {labels: '{alertname="QuorateNodeDown", instance="n2"}', value: 1}
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="QuorateNodeDown", instance="n2"}', value: 1}
          - {labels: '{alertname="QuorateNodeDown", cluster="west", instance="w1"}', value: 1}
          - {labels: '{alertname="QuorateClusterDown", cluster="west"}', value: 1}

  - name: a heap that stays nearly full is reported, and one that is freed again is not
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_heap_retained_ratio{instance="n1"}', values: 0.9x12}
      - {series: 'quorate_heap_retained_ratio{instance="n2"}', values: 0.95x5 0.4 0.95x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="QuorateHeapNearlyFull", instance="n1"}', value: 1}

  - name: findings that last are reported, unless only a node that is cut off has them
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_findings{instance="n1", code="access_file_rejected", severity="warning"}', values: 1x9}
      - {series: 'quorate_findings{instance="n1", code="node_suspect", severity="notice"}', values: 1x9}
      - {series: 'quorate_findings{instance="n1", code="shard_down", severity="critical"}', values: 0x4 1x5}
      - {series: 'quorate_findings{instance="n2", code="shard_down", severity="critical"}', values: 1x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="QuorateCriticalFinding", code="shard_down"}', value: 1}
          - {labels: '{alertname="QuorateWarningFinding", code="access_file_rejected"}', value: 1}

  - name: a job without targets is reported
    interval: 1m
    input_series: []
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="QuorateClusterDown"}', value: 1}

  - name: a node stays unready or degraded
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_node_ready{instance="n1"}', values: 1x20}
      - {series: 'quorate_node_ready{instance="n2"}', values: 0x20}
      - {series: 'quorate_health_nodes{state="healthy"}', values: 2x20}
      - {series: 'quorate_health_nodes{state="degraded"}', values: 0x9 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="QuorateNodeNotReady", instance="n2"}', value: 1}
          - {labels: '{alertname="QuorateNodeDegraded"}', value: 1}

  - name: a disk fills, hovers around the reserve, and is cleared
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_disk_size_bytes{instance="n1"}', values: 1000x40}
      - {series: 'quorate_disk_reserve_bytes{instance="n1"}', values: 200x40}
      - {series: 'quorate_disk_free_bytes{instance="n1"}', values: 310x9 290x9 199 201 199 201 900x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="QuorateDiskSpaceLow", instance="n1"}', value: 1}
      - expr: *firing
        eval_time: 23m
        exp_samples:
          - {labels: '{alertname="QuorateDiskSpaceLow", instance="n1"}', value: 1}
          - {labels: '{alertname="QuorateDiskFull", instance="n1"}', value: 1}
      - {expr: *firing, eval_time: 30m, exp_samples: []}

  - name: single slow fsyncs are silent
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_disk_fsync_seconds{instance="n1"}', values: 0.01x2 9 0.01x2 9 0.01x2 9 0.01x2}
      - {series: 'quorate_disk_fsync_seconds{instance="n2"}', values: 0.2x14}
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples:
          - {labels: '{alertname="QuorateDiskSlow", instance="n2"}', value: 1}

  - name: a certificate alert escalates, and stays after the expiry
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_tls_expiry_seconds{file="ca"}', values: 700000x9 600000x9 80000 -60}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="QuorateCertificateExpiresSoon", file="ca"}', value: 1}
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorateCertificateExpiresNow", file="ca"}', value: 1}
      - expr: *firing
        eval_time: 21m
        exp_samples:
          - {labels: '{alertname="QuorateCertificateExpiresNow", file="ca"}', value: 1}

  - name: Raft and Paxos shards need a leader in their own cluster, and gossip shards do not
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_shard_engine{shard="r", engine="raft"}', values: 1x9}
      - {series: 'quorate_shard_engine{shard="p", engine="paxos"}', values: 1x9}
      - {series: 'quorate_shard_engine{shard="g", engine="gossip"}', values: 1x9}
      - {series: 'quorate_shard_leader{shard="r", instance="n1"}', values: 1 0x8}
      - {series: 'quorate_shard_leader{shard="r", instance="n2"}', values: 0 0 1 1 0x5}
      - {series: 'quorate_shard_leader{shard="r", cluster="west"}', values: 1x9}
      - {series: 'quorate_shard_leader{shard="p"}', values: 1x3 0x5}
      - {series: 'quorate_shard_leader{shard="g"}', values: 0x9}
      - {series: 'quorate_shard_leader{shard="on-older-node"}', values: 1x3 0x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m, exp_samples: []}
      - {expr: *firing, eval_time: 3m, exp_samples: []}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="QuorateShardHasNoLeader", shard="r"}', value: 1}
          - {labels: '{alertname="QuorateShardHasNoLeader", shard="p"}', value: 1}
          - {labels: '{alertname="QuorateShardHasNoLeader", shard="on-older-node"}', value: 1}

  - name: failures that several nodes see are reported once
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_health_replicas{state="failed", instance="n1"}', values: 0x4 900x5}
      - {series: 'quorate_health_replicas{state="failed", instance="n2"}', values: 0x4 900x5}
      - {series: 'quorate_health_offline_shards{instance="n1"}', values: 0x4 1x5}
      - {series: 'quorate_shard_healthy{shard="s", instance="n2"}', values: 1x4 0x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="QuorateReplicasFailed"}', value: 1}
          - {labels: '{alertname="QuorateShardsOffline"}', value: 1}
          - {labels: '{alertname="QuorateReplicaUnhealthy", shard="s", instance="n2"}', value: 1}

  - name: a missing member counts, but a removed one does not
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_shard_ready{shard="s", instance="n1"}', values: 1x40}
      - {series: 'quorate_shard_ready{shard="s", instance="n2"}', values: 1x19 stale}
      - {series: 'quorate_shard_ready{shard="s", instance="removed"}', values: 0x40}
      - {series: 'quorate_shard_replicas{shard="s", instance="n1"}', values: 2x40}
      - {series: 'quorate_shard_replicas{shard="s", instance="removed"}', values: 3x40}
    promql_expr_test:
      - {expr: *firing, eval_time: 19m, exp_samples: []}
      - expr: *firing
        eval_time: 36m
        exp_samples:
          - {labels: '{alertname="QuorateShardsUnderReplicated"}', value: 1}

  - name: lag is reported even if the replica does not know it, but idleness and scrape skew are not lag
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_shard_ready{shard="s", instance="n1"}', values: 1x20}
      - {series: 'quorate_shard_applied_index{shard="s", instance="n1"}', values: 30000+60000x20}
      - {series: 'quorate_shard_applied_index{shard="s", instance="skewed"}', values: 0+60000x20}
      - {series: 'quorate_shard_applied_index{shard="s", instance="cut-off"}', values: 0+60000x9 540000x10}
      - {series: 'quorate_shard_lag_entries{shard="s", instance="cut-off"}', values: 0x20}
      - {series: 'quorate_shard_lag_entries{shard="s", instance="slow"}', values: 900x9 1100x10}
      - {series: 'quorate_shard_ready{shard="idle", instance="n1"}', values: 1x20}
      - {series: 'quorate_shard_applied_index{shard="idle", instance="n1"}', values: 7x20}
      - {series: 'quorate_shard_applied_index{shard="idle", instance="n2"}', values: 7x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="QuorateReplicaLagging", shard="s", instance="cut-off"}', value: 1}
          - {labels: '{alertname="QuorateReplicaLagging", shard="s", instance="slow"}', value: 1}

  - name: a rolling restart is not a series of elections
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_shard_epoch{shard="restarted"}', values: 1+1x5 6x30}
      - {series: 'quorate_shard_epoch{shard="gossip"}', values: 0x30}
      - {series: 'quorate_shard_epoch{shard="unstable"}', values: 1+1x9 10x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="QuorateFrequentElections", shard="unstable"}', value: 1}
      - {expr: *firing, eval_time: 30m, exp_samples: []}

  - name: redirects and a short burst of rejections are silent
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_rejects_total{shard="s", reason="not_leader"}', values: 0+50x9}
      - {series: 'quorate_rejects_total{shard="s", reason="queue_full"}', values: 0+50x9}
      - {series: 'quorate_rejects_total{shard="burst", reason="queue_full"}', values: 0 0 500x7}
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="QuorateWritesRejected", shard="s", reason="queue_full"}', value: 1}

  - name: a handler that keeps failing is reported, but bad input, a burst and refusals are silent
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_request_calls_total{shard="s", request="Bug"}', values: 0+10x30}
      - {series: 'quorate_request_refusals_total{shard="s", request="Bug", code="handler-failed"}', values: 0+10x12 120x17}
      - {series: 'quorate_request_calls_total{shard="s", request="Input"}', values: 0+100x30}
      - {series: 'quorate_request_refusals_total{shard="s", request="Input", code="handler-failed"}', values: 0+10x30}
      - {series: 'quorate_request_refusals_total{shard="s", request="Input", code="no-funds"}', values: 0+80x30}
      - {series: 'quorate_request_calls_total{shard="s", request="Burst"}', values: 0 0 50x28}
      - {series: 'quorate_request_refusals_total{shard="s", request="Burst", code="handler-failed"}', values: 0 0 50x28}
    promql_expr_test:
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="QuorateHandlerFailing", shard="s", request="Bug"}', value: 1}
      - {expr: *firing, eval_time: 20m, exp_samples: []}

  - name: an outbox that is nearly full is reported
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_outbox_full_ratio{shard="s", outbox="mails"}', values: 0.8x9}
      - {series: 'quorate_outbox_full_ratio{shard="s", outbox="bills"}', values: 0.79x9}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="QuorateOutboxNearlyFull", shard="s", outbox="mails"}', value: 1}

  - name: a gossip replica stays away
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_gossip_silence_seconds{shard="g"}', values: 0+60x9}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - {labels: '{alertname="QuorateGossipReplicaSilent", shard="g"}', value: 1}

  - name: the planner may wait and retry, but not be stuck
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_failover_holds{cause="waiting"}', values: 3x20}
      - {series: 'quorate_failover_holds{cause="maintenance"}', values: 1x20}
      - {series: 'quorate_failover_holds{cause="no_candidate"}', values: 0x9 1x10}
      - {series: 'quorate_failover_failures_total{kind="replace"}', values: 0 1x8 2+1x10}
      - {series: 'quorate_failover_actions_total{kind="replace"}', values: 2x20}
      - {series: 'quorate_failover_failures_total{kind="move_leader"}', values: 0+1x20}
      - {series: 'quorate_failover_actions_total{kind="move_leader"}', values: 0+50x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 19m
        exp_samples:
          - {labels: '{alertname="QuorateFailoverBlocked", cause="no_candidate"}', value: 1}
          - {labels: '{alertname="QuorateFailoverFailing", kind="replace"}', value: 1}

  - name: retention is judged by its size and by the size of the disk
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_disk_size_bytes{instance="large"}', values: 1e12x20}
      - {series: 'quorate_disk_size_bytes{instance="small"}', values: 1e10x20}
      - {series: 'quorate_slot_held_bytes{shard="a", instance="large"}', values: 2e9x20}
      - {series: 'quorate_slot_held_bytes{shard="b", instance="large"}', values: 2e10x20}
      - {series: 'quorate_slot_held_bytes{shard="c", instance="small"}', values: 2e9x20}
      - {series: 'quorate_slots_invalidated{shard="d"}', values: 0x9 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="QuorateSlotRetainsLog", shard="b"}', value: 1}
          - {labels: '{alertname="QuorateSlotRetainsLog", shard="c"}', value: 1}
          - {labels: '{alertname="QuorateSlotInvalidated", shard="d"}', value: 1}

  - name: archives and standbys fall behind, and a change of leader does not hide it
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_archive_age_seconds{slot="current"}', values: 59x20}
      - {series: 'quorate_archive_age_seconds{slot="old"}', values: 0+60x20}
      - {series: 'quorate_archive_problems{slot="stuck", instance="n1"}', values: 0x9 1x3 stale}
      - {series: 'quorate_archive_problems{slot="stuck", instance="n2"}', values: _x14 1x6}
      - {series: 'quorate_standby_lag_seconds{slot="old"}', values: 1x9 90x10}
      - {series: 'quorate_standby_problems{slot="stuck"}', values: 0x9 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 17m
        exp_samples:
          - {labels: '{alertname="QuorateArchiveBehind", slot="old"}', value: 1}
          - {labels: '{alertname="QuorateArchiveBehind", slot="stuck"}', value: 1}
          - {labels: '{alertname="QuorateStandbyBehind", slot="old"}', value: 1}
          - {labels: '{alertname="QuorateStandbyBehind", slot="stuck"}', value: 1}

  - name: a primary is fenced only if its leader is
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_shard_leader{shard="s", instance="n1"}', values: 1x20}
      - {series: 'quorate_shard_leader{shard="s", instance="n2"}', values: 0x20}
      - {series: 'quorate_arbiter_fenced{shard="s", instance="n1"}', values: 0x9 1x10}
      - {series: 'quorate_arbiter_fenced{shard="s", instance="n2"}', values: 1x20}
      - {series: 'quorate_arbiter_problems{shard="s"}', values: 0x9 1x10}
      - {series: 'quorate_standby_promotions_total{shard="copy"}', values: 0x9 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="QuoratePrimaryFenced", shard="s"}', value: 1}
          - {labels: '{alertname="QuoratePromotionBlocked", shard="s"}', value: 1}
          - {labels: '{alertname="QuorateStandbyPromoted", shard="copy"}', value: 1}

  - name: damage is reported for six hours, even if the first scrape already shows it
    interval: 1m
    input_series:
      - *scraped
      - {series: 'quorate_stripe_damages_total{shard="sound"}', values: 0x400}
      - {series: 'quorate_stripe_damages_total{shard="later"}', values: 0x9 1x390}
      - {series: 'quorate_stripe_damages_total{shard="at-once"}', values: _x10 1x390}
      - {series: 'quorate_stripe_missing_seats{shard="s"}', values: 1x20 0x380}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="QuorateScrubFoundDamage", shard="later"}', value: 1}
          - {labels: '{alertname="QuorateScrubFoundDamage", shard="at-once"}', value: 1}
          - {labels: '{alertname="QuorateStripesDegraded", shard="s"}', value: 1}
      - {expr: *firing, eval_time: 380m, exp_samples: []}

  - name: a difference between replicas is reported at once
    interval: 1m
    input_series:
      - *scraped
      - {series: quorate_replicas_differing, values: 0x9 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="QuorateReplicasDiffer"}', value: 1}

  - name: a damaged backup is reported after five minutes
    interval: 1m
    input_series:
      - *scraped
      - {series: quorate_backup_failing, values: 0x20}
      - {series: quorate_backup_unscheduled, values: 0x20}
      - {series: quorate_backup_damaged, values: 0x4 1x15}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="QuorateBackupsAtRisk"}', value: 1}

  - name: an overdue backup is reported after five minutes
    interval: 1m
    input_series:
      - *scraped
      - {series: quorate_backup_overdue, values: 0x4 1x15}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - expr: *firing
        eval_time: 11m
        exp_samples:
          - {labels: '{alertname="QuorateBackupOverdue"}', value: 1}
