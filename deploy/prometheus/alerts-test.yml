# Cases for alerts.yml: promtool test rules deploy/prometheus/alerts-test.yml
#
# Each check lists all alerts that fire at its time, so every other one is seen silent.
# The jobs: trivet-one is a single node, trivet-group a group, trivet a cluster.

rule_files: [alerts.yml]

tests:
  - name: the job has another name
    interval: 1m
    input_series:
      - {series: 'up{job="kv", instance="a"}', values: 1x5}
      - {series: 'up{job="trivet", instance="a"}', values: _x6 1}
    promql_expr_test:
      - {expr: &firing 'sum without (alertstate, severity) (ALERTS{alertstate="firing"})', eval_time: 4m}
      - expr: *firing
        eval_time: 5m
        exp_samples: [{value: 1, labels: '{alertname="TrivetNotScraped"}'}]
      - {expr: *firing, eval_time: 6m}

  - name: a single node dies, and one node of a cluster; another misses one scrape
    interval: 1m
    input_series:
      - {series: 'up{job="trivet-one", instance="a"}', values: 1 0x3}
      - {series: 'up{job="trivet", instance="n1"}', values: 1x4}
      - {series: 'up{job="trivet", instance="n2"}', values: 1 0x3}
      - {series: 'up{job="trivet", instance="n3"}', values: 1 1 0 1 1}
      - {series: 'up{job="other", instance="x"}', values: 0x4}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetDown", job="trivet-one"}'}
          - {value: 1, labels: '{alertname="TrivetNodeDown", job="trivet", instance="n2"}'}

  - name: one node recovers for three minutes, another never serves
    interval: 1m
    input_series:
      - &scraped {series: 'up{job="trivet", instance="n1"}', values: 1x120}
      - {series: 'trivet_ready{job="trivet", instance="n1"}', values: 0 0 0 1x3}
      - {series: 'trivet_ready{job="trivet", instance="n2"}', values: 0x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m}
      - expr: *firing
        eval_time: 5m
        exp_samples: [{value: 1, labels: '{alertname="TrivetNodeNotReady", job="trivet", instance="n2"}'}]

  - name: n1 rejoins within a minute after corruption, n2 repairs its map, n3 waits for its vote with a new disk
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_raft_members_without_vote{job="trivet", instance="n1"}', values: 0 0 1 0x3}
      - {series: 'trivet_raft_rejoins_total{job="trivet", instance="n1", cause="corrupt"}', values: 0 0 1x4}
      - {series: 'trivet_cluster_map_repairs_total{job="trivet", instance="n2"}', values: 0 0 1x4}
      - {series: 'trivet_raft_members_without_vote{job="trivet", instance="n3"}', values: 0 0 1x4}
      - {series: 'trivet_raft_rejoins_total{job="trivet", instance="n3", cause="missing"}', values: 0 0 1x4}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetMetadataRepaired", job="trivet", instance="n1"}'}
          - {value: 1, labels: '{alertname="TrivetMetadataRepaired", job="trivet", instance="n2"}'}
          - {value: 1, labels: '{alertname="TrivetMemberWithoutVote", job="trivet", instance="n3"}'}

  - name: a repair is blocked while the map's leader changes, and later a rebalance stalls
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_cluster_repairs_blocked{job="trivet", instance="n1"}', values: 0 2 2 2 0x5}
      - {series: 'trivet_cluster_repairs_blocked{job="trivet", instance="n2"}', values: 0 0 0 0 2 2 2 0 0}
      - {series: 'trivet_cluster_operation_stalled_seconds{job="trivet", instance="n2"}', values: 540+60x8}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{value: 1, labels: '{alertname="TrivetRepairBlocked", job="trivet"}'}]
      - expr: *firing
        eval_time: 7m
        exp_samples: [{value: 1, labels: '{alertname="TrivetOperationStuck", job="trivet"}'}]

  - name: a prepared transaction on n1 waits for three minutes, one on n2 only for a failover
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_cluster_transaction_prepared_age_seconds{job="trivet", instance="n1"}', values: 0 50 110 170 0}
      - {series: 'trivet_cluster_transaction_prepared_age_seconds{job="trivet", instance="n2"}', values: 0.01 0.01 2 0 0}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 2m
        exp_samples: [{value: 1, labels: '{alertname="TrivetTransactionStuck", job="trivet", instance="n1"}'}]
      - {expr: *firing, eval_time: 4m}

  - name: n1 and n2 were down for over an hour, and repair their files before the first scrape
    interval: 1m
    input_series:
      - {series: 'up{job="trivet", instance="n1"}', values: 1x140}
      - {series: 'trivet_raft_rejoins_total{job="trivet", instance="n1", cause="rolled_back"}', values: 0 _x69 1x70}
      - {series: 'trivet_cluster_map_repairs_total{job="trivet", instance="n2"}', values: 0 _x69 1x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 75m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetMetadataRepaired", job="trivet", instance="n1"}'}
          - {value: 1, labels: '{alertname="TrivetMetadataRepaired", job="trivet", instance="n2"}'}
      - {expr: *firing, eval_time: 135m}

  - name: n1 is back from a crash between two scrapes, n2 from an orderly stop
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_log_unclean_start{job="trivet", instance="n1", shard="1"}', values: 0 1x20}
      - {series: 'trivet_log_unclean_start{job="trivet", instance="n1", shard="3"}', values: 0 1x20}
      - {series: 'trivet_log_unclean_start{job="trivet", instance="n2", shard="1"}', values: 0x21}
      - {series: 'process_uptime_seconds{job="trivet", instance="n1"}', values: 5000 5+60x20}
      - {series: 'process_uptime_seconds{job="trivet", instance="n2"}', values: 5000 5+60x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: [{value: 1, labels: '{alertname="TrivetNodeCrashed", job="trivet", instance="n1"}'}]
      - {expr: *firing, eval_time: 17m}

  - name: a node starts again and again, and so does another program
    interval: 1m
    input_series:
      - *scraped
      - {series: 'process_start_time_seconds{job="trivet", instance="n1"}', values: 0+60x3}
      - {series: 'process_start_time_seconds{job="other", instance="x"}', values: 0+60x3}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m}
      - expr: *firing
        eval_time: 3m
        exp_samples: [{value: 1, labels: '{alertname="TrivetNodeKeepsRestarting", job="trivet", instance="n1"}'}]

  - name: a group and shard 2 lose their primaries, shard 3 all its members; shard 1 is handed over
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_group_serving{job="trivet-group", instance="a"}', values: 1 0 0}
      - {series: 'trivet_group_serving{job="trivet-group", instance="b"}', values: 0 0 0}
      - {series: 'trivet_group_serving{job="trivet", instance="n1", shard="1"}', values: 1 0 0}
      - {series: 'trivet_group_serving{job="trivet", instance="n2", shard="1"}', values: 0 1 1}
      - {series: 'trivet_group_serving{job="trivet", instance="n1", shard="2"}', values: 0 0 0}
      - {series: 'trivet_group_serving{job="trivet", instance="n3", shard="2"}', values: 1 stale}
      - {series: 'trivet_group_serving{job="trivet", instance="n3", shard="3"}', values: 1 stale}
      - {series: 'trivet_cluster_shard_slots{job="trivet", instance="n1", shard="3"}', values: 5461x2}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetShardDown", job="trivet-group"}'}
          - {value: 1, labels: '{alertname="TrivetShardDown", job="trivet", shard="2"}'}
          - {value: 1, labels: '{alertname="TrivetShardDown", job="trivet", shard="3"}'}

  - name: two serve in a group for good; in shard 1 two scrapes lie around a hand-over
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_group_serving{job="trivet-group", instance="a"}', values: 1 1 1}
      - {series: 'trivet_group_serving{job="trivet-group", instance="b"}', values: 0 1 1}
      - {series: 'trivet_group_serving{job="trivet-other", instance="c"}', values: 1 1 1}
      - {series: 'trivet_group_serving{job="trivet", instance="n1", shard="1"}', values: 1 1 0}
      - {series: 'trivet_group_serving{job="trivet", instance="n2", shard="1"}', values: 0 1 1}
      - {series: 'trivet_group_serving{job="trivet", instance="n2", shard="2"}', values: 1 1 1}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 2m
        exp_samples: [{value: 1, labels: '{alertname="TrivetTwoPrimaries", job="trivet-group"}'}]

  - name: the standbys of shard 1 and of a group are out; n2 is cut off and tells what was
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_group_serving{job="trivet", instance="n1", shard="1"}', values: 1x6}
      - {series: 'trivet_group_serving{job="trivet", instance="n2", shard="1"}', values: 0x6}
      - {series: 'trivet_group_serving{job="trivet", instance="n1", shard="2"}', values: 1x6}
      - {series: 'trivet_group_serving{job="trivet", instance="n2", shard="2"}', values: 0x6}
      - {series: 'trivet_group_serving{job="trivet-group", instance="a"}', values: 1x6}
      - {series: 'trivet_group_in_sync_members{job="trivet", instance="n1", shard="1"}', values: 2 1x5}
      - {series: 'trivet_group_in_sync_members{job="trivet", instance="n2", shard="1"}', values: 2x6}
      - {series: 'trivet_group_in_sync_members{job="trivet", instance="n1", shard="2"}', values: 2x6}
      - {series: 'trivet_group_in_sync_members{job="trivet", instance="n2", shard="2"}', values: 1x6}
      - {series: 'trivet_group_in_sync_members{job="trivet-group", instance="a"}', values: 2 1x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m}
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetOneCopyLeft", job="trivet", shard="1"}'}
          - {value: 1, labels: '{alertname="TrivetOneCopyLeft", job="trivet-group"}'}

  - name: shard 1 is meant to have one copy; shard 2 is not, whatever the stale map of n2 says
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_group_serving{job="trivet", instance="n1", shard="1"}', values: 1x6}
      - {series: 'trivet_group_serving{job="trivet", instance="n1", shard="2"}', values: 1x6}
      - {series: 'trivet_group_in_sync_members{job="trivet", instance="n1", shard="1"}', values: 1x6}
      - {series: 'trivet_group_in_sync_members{job="trivet", instance="n1", shard="2"}', values: 1x6}
      - {series: 'trivet_cluster_shard_copies{job="trivet", instance="n1", shard="1"}', values: 1x6}
      - {series: 'trivet_cluster_shard_copies{job="trivet", instance="n1", shard="2"}', values: 2x6}
      - {series: 'trivet_cluster_shard_copies{job="trivet", instance="n2", shard="2"}', values: 1x6}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetOneCopyLeft", job="trivet", shard="2"}'}

  - name: one standby falls behind, another is a little late
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_group_lag_seconds{job="trivet", instance="n1", shard="1"}', values: NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'trivet_group_lag_seconds{job="trivet", instance="n2", shard="1"}', values: 0+10x6}
      - {series: 'trivet_group_lag_seconds{job="trivet", instance="n1", shard="3"}', values: 4x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{value: 1, labels: '{alertname="TrivetStandbyBehind", job="trivet", instance="n2", shard="1"}'}]

  - name: two members see shard 1 fail over, a group is forced, shard 2 is handed over
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_group_failovers_total{job="trivet", instance="n1", shard="1", kind="unplanned"}', values: 4 5x12}
      - {series: 'trivet_group_failovers_total{job="trivet", instance="n2", shard="1", kind="unplanned"}', values: 0 1x12}
      - {series: 'trivet_group_failovers_total{job="trivet", instance="n1", shard="2", kind="planned"}', values: 0 1x12}
      - {series: 'trivet_group_failovers_total{job="trivet-group", instance="a", kind="forced"}', values: 0 1x12}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetFailover", job="trivet", shard="1", kind="unplanned"}'}
          - {value: 1, labels: '{alertname="TrivetFailover", job="trivet-group", kind="forced"}'}
      - {expr: *firing, eval_time: 12m}

  - name: shard 1 resumes after a power cut, before the first scrape; shard 2 never did
    interval: 1m
    input_series:
      - {series: 'up{job="trivet", instance="n1"}', values: 1x65}
      - {series: 'trivet_group_last_auto_resume_timestamp_seconds{job="trivet", instance="n1", shard="1"}', values: _ 30x64}
      - {series: 'trivet_group_last_auto_resume_timestamp_seconds{job="trivet", instance="n1", shard="2"}', values: _ 0x64}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: [{value: 1, labels: '{alertname="TrivetResumedWithPossibleLoss", job="trivet", shard="1"}'}]
      - {expr: *firing, eval_time: 62m}

  - name: a comparison finds a difference; another node found one long ago
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_group_differing_copies_total{job="trivet", instance="n1", shard="1"}', values: 0 0 1}
      - {series: 'trivet_group_differing_copies_total{job="trivet", instance="n2", shard="2"}', values: 1 1 1}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 2m
        exp_samples: [{value: 1, labels: '{alertname="TrivetCopiesDiffer", job="trivet", instance="n1", shard="1"}'}]

  - name: shard 1 is corrupt and has no other copy; shard 3 was found corrupt at the start and repaired
    interval: 1m
    input_series:
      - {series: 'up{job="trivet", instance="n1"}', values: 1x70}
      - {series: 'trivet_copy_corrupt{job="trivet", instance="n1", shard="1"}', values: 0 0 1x68}
      - {series: 'trivet_corruptions_total{job="trivet", instance="n1", shard="1"}', values: 0 0 1x68}
      - {series: 'trivet_copy_corrupt{job="trivet", instance="n1", shard="3"}', values: _ _ 0x68}
      - {series: 'trivet_corruptions_total{job="trivet", instance="n1", shard="3"}', values: _ _ 1x68}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetCopyCorrupt", job="trivet", instance="n1", shard="1"}'}
          - {value: 1, labels: '{alertname="TrivetCorruptionFound", job="trivet", instance="n1", shard="1"}'}
          - {value: 1, labels: '{alertname="TrivetCorruptionFound", job="trivet", instance="n1", shard="3"}'}
      - expr: *firing
        eval_time: 65m
        exp_samples: [{value: 1, labels: '{alertname="TrivetCopyCorrupt", job="trivet", instance="n1", shard="1"}'}]

  - name: the writes of a shard are stuck
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_writes_stuck{job="trivet", instance="n1", shard="1"}', values: 0 0 1}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 2m
        exp_samples: [{value: 1, labels: '{alertname="TrivetWritesStuck", job="trivet", instance="n1", shard="1"}'}]

  - name: a disk is full under two shards, and that of a single node
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_disk_full{job="trivet", instance="n1", shard="1"}', values: 0 1 1}
      - {series: 'trivet_disk_full{job="trivet", instance="n1", shard="3"}', values: 0 1 1}
      - {series: 'trivet_disk_full{job="trivet-one", instance="a"}', values: 0 1 1}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetDiskFull", job="trivet", instance="n1"}'}
          - {value: 1, labels: '{alertname="TrivetDiskFull", job="trivet-one", instance="a"}'}

  - name: n1 has little space, n2 loses it fast; n3 has enough, and a takes a burst on an empty disk
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_disk_free_bytes{job="trivet", instance="n1", shard="1"}', values: 140x20}
      - {series: 'trivet_disk_free_bytes{job="trivet", instance="n2", shard="1"}', values: 390-1x20}
      - {series: 'trivet_disk_free_bytes{job="trivet", instance="n3", shard="2"}', values: 160x20}
      - {series: 'trivet_disk_free_bytes{job="trivet-one", instance="a"}', values: 900-10x20}
      - {series: 'trivet_disk_size_bytes{job="trivet", instance="n1", shard="1"}', values: 1000x20}
      - {series: 'trivet_disk_size_bytes{job="trivet", instance="n2", shard="1"}', values: 1000x20}
      - {series: 'trivet_disk_size_bytes{job="trivet", instance="n3", shard="2"}', values: 1000x20}
      - {series: 'trivet_disk_size_bytes{job="trivet-one", instance="a"}', values: 1000x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m}
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetDiskFillingUp", job="trivet", instance="n1"}'}
          - {value: 1, labels: '{alertname="TrivetDiskFillingUp", job="trivet", instance="n2"}'}

  - name: the disk of a single node hangs; n1 is busy, n2 at rest, and n3 a standby that waits
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_log_appended_sequence{job="trivet-one", instance="a"}', values: 10 30x4}
      - {series: 'trivet_log_committed_sequence{job="trivet-one", instance="a"}', values: 10 20x4}
      - {series: 'trivet_log_appended_sequence{job="trivet", instance="n1", shard="1"}', values: 15+10x5}
      - {series: 'trivet_log_committed_sequence{job="trivet", instance="n1", shard="1"}', values: 10+10x5}
      - {series: 'trivet_log_appended_sequence{job="trivet", instance="n2", shard="2"}', values: 10x5}
      - {series: 'trivet_log_committed_sequence{job="trivet", instance="n2", shard="2"}', values: 10x5}
      - {series: 'trivet_log_appended_sequence{job="trivet", instance="n3", shard="2"}', values: 10x5}
      - {series: 'trivet_log_committed_sequence{job="trivet", instance="n3", shard="2"}', values: 5x5}
      - {series: 'trivet_group_serving{job="trivet", instance="n2", shard="2"}', values: 1x5}
      - {series: 'trivet_group_serving{job="trivet", instance="n3", shard="2"}', values: 0x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m}
      - {expr: *firing, eval_time: 2m}
      - expr: *firing
        eval_time: 5m
        exp_samples: [{value: 1, labels: '{alertname="TrivetWritesHang", job="trivet-one", instance="a"}'}]

  - name: a fifth of the syncs is slow on n1, a twentieth on n2
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_log_sync_duration_seconds_bucket{job="trivet", instance="n1", shard="1", le="0.25"}', values: 0+80x12}
      - {series: 'trivet_log_sync_duration_seconds_bucket{job="trivet", instance="n1", shard="1", le="1.0"}', values: 0+100x12}
      - {series: 'trivet_log_sync_duration_seconds_bucket{job="trivet", instance="n1", shard="1", le="+Inf"}', values: 0+100x12}
      - {series: 'trivet_log_sync_duration_seconds_bucket{job="trivet", instance="n2", shard="1", le="0.25"}', values: 0+95x12}
      - {series: 'trivet_log_sync_duration_seconds_bucket{job="trivet", instance="n2", shard="1", le="1.0"}', values: 0+100x12}
      - {series: 'trivet_log_sync_duration_seconds_bucket{job="trivet", instance="n2", shard="1", le="+Inf"}', values: 0+100x12}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m}
      - expr: *firing
        eval_time: 12m
        exp_samples: [{value: 1, labels: '{alertname="TrivetDiskSlow", job="trivet", instance="n1"}'}]

  - name: n1 is written to and makes no checkpoint; n2 has been at rest for a day
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_checkpoint_age_seconds{job="trivet", instance="n1", shard="1"}', values: 3550+60x17}
      - {series: 'trivet_checkpoint_sequence{job="trivet", instance="n1", shard="1"}', values: 10x17}
      - {series: 'trivet_log_committed_sequence{job="trivet", instance="n1", shard="1"}', values: 20+10x17}
      - {series: 'trivet_checkpoint_age_seconds{job="trivet", instance="n2", shard="2"}', values: 86400+60x17}
      - {series: 'trivet_checkpoint_sequence{job="trivet", instance="n2", shard="2"}', values: 10x17}
      - {series: 'trivet_log_committed_sequence{job="trivet", instance="n2", shard="2"}', values: 10x17}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m}
      - expr: *firing
        eval_time: 17m
        exp_samples: [{value: 1, labels: '{alertname="TrivetCheckpointStuck", job="trivet", instance="n1", shard="1"}'}]

  - name: n1 keeps refusing for memory; n2 refuses once, and has other errors
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_errors_total{job="trivet", instance="n1", shard="1", error="OOM"}', values: 1+9x5}
      - {series: 'trivet_errors_total{job="trivet", instance="n2", shard="2", error="OOM"}', values: 1 1 2x3}
      - {series: 'trivet_errors_total{job="trivet", instance="n2", shard="2", error="ERR"}', values: 1+9x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 3m}
      - expr: *firing
        eval_time: 5m
        exp_samples: [{value: 1, labels: '{alertname="TrivetOutOfMemory", job="trivet", instance="n1"}'}]

  - name: connections leak on shard 1
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_connections{job="trivet", instance="n1", shard="1"}', values: 89+2x6}
      - {series: 'trivet_connections{job="trivet", instance="n1", shard="3"}', values: 89x6}
      - {series: 'trivet_connections_limit{job="trivet", instance="n1", shard="1"}', values: 100x6}
      - {series: 'trivet_connections_limit{job="trivet", instance="n1", shard="3"}', values: 100x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{value: 1, labels: '{alertname="TrivetConnectionsNearLimit", job="trivet", instance="n1", shard="1"}'}]

  - name: a cloned node keeps connecting to n1; n2 refuses one password, and its peers restart
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_peer_handshake_failures_total{job="trivet", instance="n1", why="duplicate"}', values: 0+60x6}
      - {series: 'trivet_peer_handshake_failures_total{job="trivet", instance="n2", why="password"}', values: 0 1x5}
      - {series: 'trivet_peer_handshake_failures_total{job="trivet", instance="n2", why="closed"}', values: 0+60x6}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{value: 1, labels: '{alertname="TrivetPeerRefused", job="trivet", instance="n1", why="duplicate"}'}]

  - name: a certificate for clients and one for members come into their last 14 days
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_tls_valid_seconds{job="trivet", instance="n1"}', values: 1209630-60x1}
      - {series: 'trivet_tls_valid_seconds{job="trivet", instance="n2"}', values: NaN NaN}
      - {series: 'trivet_group_tls_valid_seconds{job="trivet", instance="n2"}', values: 1209630-60x1}
    promql_expr_test:
      - {expr: *firing, eval_time: 0m}
      - expr: *firing
        eval_time: 1m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetCertificateExpires", job="trivet", instance="n1"}'}
          - {value: 1, labels: '{alertname="TrivetCertificateExpires", job="trivet", instance="n2"}'}

  - name: shard 1 has no more backups; shard 2 has them on its new primary; a single node never had one
    interval: 1m
    input_series: # a case begins at the time 0
      - *scraped
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet", instance="n1", shard="1"}', values: -93500x20}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet", instance="n2", shard="2"}', values: -93500x20}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet", instance="n3", shard="2"}', values: -3600x20}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet-one", instance="a"}', values: 0x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 16m}
      - expr: *firing
        eval_time: 20m
        exp_samples: [{value: 1, labels: '{alertname="TrivetBackupOld", job="trivet", shard="1"}'}]

  - name: a scheduled backup fails twice, an hour apart, and then succeeds
    interval: 1m
    input_series:
      - {series: 'up{job="trivet", instance="n1"}', values: 1x200}
      - {series: 'trivet_backup_failures_total{job="trivet", instance="n1", shard="1"}', values: 0x4 1x59 2x135}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m}
      - expr: *firing
        eval_time: 5m
        exp_samples: &backupFailing [{value: 1, labels: '{alertname="TrivetBackupFailing", job="trivet"}'}]
      - {expr: *firing, eval_time: 130m, exp_samples: *backupFailing}
      - {expr: *firing, eval_time: 190m}

  - name: a runner stops, and later its link breaks
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_mirror_lag_seconds{job="trivet", instance="n1", shard="1"}', values: 5+60x9}
      - {series: 'trivet_mirror_broken_links{job="trivet", instance="n1", shard="1"}', values: 0x6 1x2}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m}
      - expr: *firing
        eval_time: 9m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetMirrorBehind", job="trivet"}'}
          - {value: 1, labels: '{alertname="TrivetMirrorBroken", job="trivet"}'}

  - name: the object store fails, and returns without a pack
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_tier_failing{job="trivet", instance="n1"}', values: 1x4 0x4}
      - {series: 'trivet_tier_deferred_keys{job="trivet", instance="n1"}', values: 0x9}
      - {series: 'trivet_tier_missing_packs{job="trivet", instance="n1"}', values: 0x4 1x4}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 4m
        exp_samples: [{value: 1, labels: '{alertname="TrivetTierFailing", job="trivet"}'}]
      - expr: *firing
        eval_time: 8m
        exp_samples: [{value: 1, labels: '{alertname="TrivetTierPacksMissing", job="trivet"}'}]

  - name: the store of the archive is away for shard 1, and for two minutes for shard 2
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_archive_lag_seconds{job="trivet", instance="n1", shard="1"}', values: 5+60x6}
      - {series: 'trivet_archive_lag_seconds{job="trivet", instance="n2", shard="1"}', values: 0x6}
      - {series: 'trivet_archive_lag_seconds{job="trivet", instance="n2", shard="2"}', values: 5 65 125 5x3}
    promql_expr_test:
      - {expr: *firing, eval_time: 2m}
      - expr: *firing
        eval_time: 6m
        exp_samples: [{value: 1, labels: '{alertname="TrivetArchiveBehind", job="trivet", shard="1"}'}]

  - name: the archive of shard 1 breaks, that of a single node at its start; later both get a backup
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_archive_last_break_timestamp_seconds{job="trivet", instance="n1", shard="1"}', values: 0 0 100x28}
      - {series: 'trivet_archive_last_break_timestamp_seconds{job="trivet-one", instance="a"}', values: _ _ 100x28}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet", instance="n1", shard="1"}', values: 1x24 1500x5}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet-one", instance="a"}', values: _ _ 1x22 1500x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 1m}
      - expr: *firing
        eval_time: 24m
        exp_samples:
          - {value: 1, labels: '{alertname="TrivetArchiveBroken", job="trivet", shard="1"}'}
          - {value: 1, labels: '{alertname="TrivetArchiveBroken", job="trivet-one"}'}
      - {expr: *firing, eval_time: 26m}

  - name: a scrape fails after a break that a backup has mended, and after one that none has
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_archive_last_break_timestamp_seconds{job="trivet", instance="n1", shard="1"}', values: 0 30x3 stale 30x5}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet", instance="n1", shard="1"}', values: 1 1 90x2 stale 90x5}
      - {series: 'trivet_archive_last_break_timestamp_seconds{job="trivet", instance="n1", shard="2"}', values: 0 30x3 stale 30x5}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet", instance="n1", shard="2"}', values: 1x4 stale 1x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: &unmended [{value: 1, labels: '{alertname="TrivetArchiveBroken", job="trivet", shard="2"}'}]
      - {expr: *firing, eval_time: 10m, exp_samples: *unmended}

  - name: the only member that knows of the last backup goes away; so does a whole job
    interval: 1m
    input_series:
      - *scraped
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet", instance="n1", shard="1"}', values: -60x2 stale}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet", instance="n2", shard="1"}', values: -200000x30}
      - {series: 'trivet_archive_last_break_timestamp_seconds{job="trivet", instance="n2", shard="1"}', values: -3600x30}
      - {series: 'trivet_backup_last_success_timestamp_seconds{job="trivet-one", instance="a"}', values: -93500x2 stale}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m}
