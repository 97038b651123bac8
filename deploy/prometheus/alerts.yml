# Trivet's alerts. Each single node, group or cluster is a job of its own, whose name begins with
# "trivet". Only a cluster has the label shard; elsewhere it is empty. docs/operate/monitoring.md
#
# critical: clients are refused, or data is at risk: page someone. warning: it can wait for working hours.

groups:
  - name: trivet-nodes
    rules:
      - alert: TrivetNotScraped
        expr: absent(up{job=~"trivet.*"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus scrapes no Trivet node, so no other alert can fire.
          description: List the metrics ports in a job whose name begins with "trivet". docs/operate/monitoring.md

      - alert: TrivetDown
        expr: max by (job) (up{job=~"trivet.*"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: All nodes are down.
          description: >-
            Read the end of their logs, and start them. If they are running, Prometheus cannot reach metrics-bind.
            docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

      - alert: TrivetNodeDown
        expr: up{job=~"trivet.*"} == 0 and on (job) up == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A node is down; losing another may stop its shards.
          description: Read the end of its log, and start or replace it. docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

      - alert: TrivetNodeNotReady
        expr: trivet_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A node is running but not ready.
          description: GET /ready on its metrics port says why; its log says what to change. docs/operate/monitoring.md#health-checks

      # A node exits when its disk fails, and may be back before the next scrape: only the next start can tell.
      - alert: TrivetNodeCrashed
        expr: max by (job, instance) (trivet_log_unclean_start) == 1 and on (job, instance) process_uptime_seconds < 900
        labels: {severity: warning}
        annotations:
          summary: A node restarted after a kill, a power loss or a disk failure.
          description: >-
            Read its log before the restart, and the kernel log. After exit code 74, check the disk.
            docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

      - alert: TrivetNodeKeepsRestarting
        expr: changes(process_start_time_seconds{job=~"trivet.*"}[15m]) >= 3
        labels: {severity: critical}
        annotations:
          summary: A node has started {{ $value }} times in 15 minutes.
          description: Its log or the kernel log says why it exits. docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

  - name: trivet-replication
    rules:
      # Every cluster node lists all shards, so this also fires for a shard whose members are all down.
      - alert: TrivetShardDown
        expr: >-
          group by (job, shard) (trivet_group_serving or trivet_cluster_shard_slots)
          unless on (job, shard) trivet_group_serving == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No primary accepts writes.
          description: >-
            kv cluster status or kv group status lists the missing nodes: start them. If a copy is lost for good,
            see docs/runbooks/lost-quorum.md

      - alert: TrivetTwoPrimaries
        expr: sum by (job, shard) (trivet_group_serving) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Two primaries accept writes.
          description: >-
            If they belong to different groups, give each group its own job. Otherwise the group was bootstrapped again while
            old members were running: stop those, and keep their directories. docs/runbooks/lost-quorum.md

      # Only the primary's value counts: a partitioned member reports a stale one.
      - alert: TrivetOneCopyLeft
        expr: >-
          max by (job, shard) (trivet_group_in_sync_members and trivet_group_serving == 1
          unless on (job, instance, shard) trivet_cluster_shard_copies == 1) < 2
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: New writes are on one machine only, and no failover is possible.
          description: Bring the standby back, or replace it. Leave the primary running. docs/runbooks/replace-node.md

      - alert: TrivetMemberWithoutVote
        expr: trivet_raft_members_without_vote > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A member on this node has no vote, so its group cannot spare another member.
          description: >-
            Stop no other node. The member gets its vote once a majority of the others runs: start them, or run
            kv cluster recover if they are lost. docs/runbooks/lost-quorum.md

      - alert: TrivetMetadataRepaired
        expr: >-
          group by (job, instance) (increase(trivet_raft_rejoins_total{cause=~"corrupt|rolled_back"}[1h]) > 0
          or trivet_raft_rejoins_total{cause=~"corrupt|rolled_back"} > 0 unless trivet_raft_rejoins_total offset 1h
          or increase(trivet_cluster_map_repairs_total[1h]) > 0
          or trivet_cluster_map_repairs_total > 0 unless trivet_cluster_map_repairs_total offset 1h)
        labels: {severity: warning}
        annotations:
          summary: A node found its Raft files or its map corrupt or out of date, and replaced them.
          description: >-
            Its log names the files. Test the disk, unless it was restored from a snapshot.
            docs/runbooks/corruption.md

      - alert: TrivetRepairBlocked
        expr: max by (job) (trivet_cluster_repairs_blocked) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The cluster cannot replace the members of a node that has been missing for repair-after.
          description: >-
            The next failure can stop a shard. CLUSTER PROGRESS gives the reason; start the node, or add one.
            docs/runbooks/troubleshooting.md#a-repair-or-an-operation-waits

      - alert: TrivetOperationStuck
        expr: max by (job) (trivet_cluster_operation_stalled_seconds) > 900
        labels: {severity: warning}
        annotations:
          summary: A change of the cluster has made no progress for {{ $value | humanizeDuration }}.
          description: >-
            CLUSTER PROGRESS gives the reason. Remove the cause, or run kv cluster cancel.
            docs/runbooks/troubleshooting.md#a-repair-or-an-operation-waits

      - alert: TrivetTransactionStuck
        expr: trivet_cluster_transaction_prepared_age_seconds > 60
        labels: {severity: critical}
        annotations:
          summary: A prepared transaction has kept its keys unavailable for {{ $value | humanizeDuration }}.
          description: >-
            kv cluster transactions shows its keys and its coordinator. Bring that shard back.
            docs/runbooks/stuck-transaction.md

      - alert: TrivetStandbyBehind
        expr: trivet_group_lag_seconds > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A standby shows data that is {{ $value | humanizeDuration }} old.
          description: >-
            It cannot reach its primary, or its disk, memory or network is too small for the load.
            docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

      - alert: TrivetFailover
        expr: max by (job, shard, kind) (increase(trivet_group_failovers_total{kind!="planned"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: An unplanned failover replaced a primary.
          description: >-
            Read the former primary's log. If it was being stopped, "drain ended" says why the planned failover
            did not happen. If it only paused, give it more CPU
            or raise group-promise-ms. docs/runbooks/troubleshooting.md#unexpected-failovers

      # The processes have just started, so the counter may never have been scraped at 0.
      - alert: TrivetResumedWithPossibleLoss
        expr: >-
          max by (job, shard) (trivet_group_last_auto_resume_timestamp_seconds > 0) > time() - 3600
        labels: {severity: critical}
        annotations:
          summary: A shard resumed from its most complete copy; acknowledged writes may be lost.
          description: >-
            The log line "resumed automatically" says which writes. Tell the owners of the data. appendfsync always
            prevents this loss. docs/runbooks/power-loss.md

      - alert: TrivetCopiesDiffer
        expr: increase(trivet_group_differing_copies_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: A standby's data differed from this primary's, so it takes a full resync.
          description: >-
            Either may be the wrong one: test memory and disk of both machines, and keep your last backup.
            docs/runbooks/corruption.md#compare-the-copies

  - name: trivet-disk
    rules:
      - alert: TrivetCopyCorrupt
        expr: max by (job, instance, shard) (trivet_copy_corrupt) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A copy is corrupt and cannot be repaired automatically, so some keys return errors.
          description: >-
            No sound copy is in sync. Start the other copy, or restore a backup. Delete nothing in the node's dir;
            its log names the file. docs/runbooks/corruption.md

      - alert: TrivetCorruptionFound
        expr: >-
          max by (job, instance, shard) (
            increase(trivet_corruptions_total[1h]) > 0
            or trivet_corruptions_total > 0 unless trivet_corruptions_total offset 1h
          )
        labels: {severity: warning}
        annotations:
          summary: Corruption was found in a copy's files.
          description: >-
            The copy is repaired automatically unless TrivetCopyCorrupt fires too. Check the disk and the memory of
            that machine. docs/runbooks/corruption.md

      - alert: TrivetWritesStuck
        expr: trivet_writes_stuck == 1
        labels: {severity: critical}
        annotations:
          summary: Writes or transactions wait without progress.
          description: The node's /ready and kv cluster status name the cause. docs/runbooks/stuck-writes.md

      - alert: TrivetDiskFull
        expr: max by (job, instance) (trivet_disk_full) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The disk is full, and writes are refused with MISCONF.
          description: Free space; writes resume automatically. Delete nothing in its dir. docs/runbooks/disk-full.md

      - alert: TrivetDiskFillingUp
        expr: >-
          min by (job, instance) (
            trivet_disk_free_bytes / trivet_disk_size_bytes < 0.15
            or trivet_disk_free_bytes / trivet_disk_size_bytes < 0.4 and predict_linear(trivet_disk_free_bytes[6h], 12 * 3600) < 0
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The disk is nearly full, or will be in 12 hours; {{ $value | humanizePercentage }} is free.
          description: Enlarge it or free space. Deleted keys release space only after compaction. docs/runbooks/disk-full.md

      # A sync that never returns appears in no histogram.
      - alert: TrivetWritesHang
        expr: >-
          trivet_log_appended_sequence > trivet_log_committed_sequence and changes(trivet_log_committed_sequence[2m]) == 0
          unless trivet_group_serving == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Writes are pending, and none has been acknowledged for minutes.
          description: The disk is unresponsive; see the kernel log. In a group, stop this node so that its standby takes over.

      - alert: TrivetDiskSlow
        expr: histogram_quantile(0.9, sum by (job, instance, le) (rate(trivet_log_sync_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One WAL sync in ten takes {{ $value | humanizeDuration }} or more.
          description: Find what else uses the disk, or use a faster one. Slow syncs delay failovers, and every write under appendfsync always.

      # Without writes no checkpoint is due, however old the last one is.
      - alert: TrivetCheckpointStuck
        expr: trivet_checkpoint_age_seconds > 3600 and trivet_log_committed_sequence > trivet_checkpoint_sequence
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No checkpoint for {{ $value | humanizeDuration }}; the WAL grows, and the next restart takes longer.
          description: The node's log and checkpoint/LOG in its dir give the cause, usually a lack of disk space. docs/runbooks/disk-full.md

  - name: trivet-clients
    rules:
      # Reaching the memory limit is normal: keys are then unloaded to disk, or evicted.
      - alert: TrivetOutOfMemory
        expr: sum by (job, instance) (rate(trivet_errors_total{error="OOM"}[2m])) > 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: Commands keep being refused with OOM.
          description: >-
            Raise maxmemory or give the node more memory. Under a volatile policy, too few keys have an expiry.
            docs/concepts/memory.md#when-memory-is-full

      - alert: TrivetConnectionsNearLimit
        expr: trivet_connections / trivet_connections_limit > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Clients use {{ $value | humanizePercentage }} of maxclients.
          description: CLIENT LIST shows who holds them. Close those, or raise maxclients. docs/operate/server.md#file-descriptors

      - alert: TrivetCertificateExpires
        expr: trivet_tls_valid_seconds < 14 * 86400 or trivet_group_tls_valid_seconds < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A certificate expires in {{ $value | humanizeDuration }}.
          description: Renew it, which needs no restart. docs/operate/tls.md#renew-certificates

      # The other causes also occur for a moment in ordinary restarts.
      - alert: TrivetPeerRefused
        expr: >-
          increase(trivet_peer_handshake_failures_total{why=~"password|duplicate|other_cluster|not_a_member|old_handshake"}[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Peer handshakes keep failing ({{ $labels.why }}).
          description: >-
            A node cannot join, or a clone or an unknown process is trying to. The log line "peer handshake failed" has its address.
            docs/runbooks/troubleshooting.md#peer-handshake-failures

  - name: trivet-backup
    rules:
      # Only the member that was primary at the time knows of a backup, and it may be down. 0 means never.
      - alert: TrivetBackupOld
        expr: >-
          time() - max by (job, shard) (max_over_time(trivet_backup_last_success_timestamp_seconds[26h]) != 0) > 26 * 3600
          and on (job, shard) trivet_backup_last_success_timestamp_seconds
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The last backup is {{ $value | humanizeDuration }} old.
          description: Run kv backup manually and read its output; then check the job that schedules it. docs/operate/backup-restore.md

      # Retries are up to an hour apart, so the alert stays on between them.
      - alert: TrivetBackupFailing
        expr: sum by (job) (increase(trivet_backup_failures_total[2h])) > 0
        labels: {severity: warning}
        annotations:
          summary: A scheduled backup or prune failed in the last two hours.
          description: The log of the primary, in a cluster that of shard 1, has the reason. docs/operate/backup-restore.md#back-up

      - alert: TrivetMirrorBehind
        expr: max by (job) (trivet_mirror_lag_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A mirror or change feed is {{ $value | humanizeDuration }} behind.
          description: See kv mirror status and the runner's output. docs/operate/mirrors.md#lag-and-broken-links

      - alert: TrivetMirrorBroken
        expr: max by (job) (trivet_mirror_broken_links) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A mirror or change feed is broken, or its --fence-after refuses writes.
          description: kv mirror status names the cause and the remedy. docs/operate/mirrors.md#lag-and-broken-links

      - alert: TrivetTierFailing
        expr: max by (job) (trivet_tier_failing + trivet_tier_deferred_keys) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A node cannot use the object store of its cold values.
          description: kv tier status names the cause. docs/operate/tiering.md#when-the-store-is-unavailable

      - alert: TrivetTierPacksMissing
        expr: max by (job) (trivet_tier_missing_packs) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Cold values are missing from the object store.
          description: Run kv tier verify --repair-from. docs/operate/tiering.md#missing-or-corrupt-packs

      - alert: TrivetArchiveBehind
        expr: max by (job, shard) (trivet_archive_lag_seconds) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The WAL archive is {{ $value | humanizeDuration }} behind, so those writes cannot be restored.
          description: >-
            trivet_archive_last_error in INFO persistence says why. Repair the backup repository before the WAL outgrows
            archive-keep-size. docs/operate/backup-restore.md#point-in-time-recovery

      # Over ranges, so that a failed scrape neither ends the alert nor hides the member that knows of the backup.
      - alert: TrivetArchiveBroken
        expr: >-
          max by (job, shard) (max_over_time(trivet_archive_last_break_timestamp_seconds[5m]))
          > max by (job, shard) (max_over_time(trivet_backup_last_success_timestamp_seconds[26h]))
        labels: {severity: critical}
        annotations:
          summary: The WAL archive started a new timeline, which older backups may not reach.
          description: Take a new backup with kv backup. docs/operate/backup-restore.md#point-in-time-recovery
