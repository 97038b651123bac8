# Trivet's alerts. Each single node, group or cluster is a job of its own, whose name begins with
# "trivet". Only a cluster has the label shard; elsewhere it is empty. docs/operate/monitoring.md
#
# critical: clients are refused, or data is at risk: wake somebody. warning: it can wait for the day.

groups:
  - name: trivet-nodes
    rules:
      - alert: TrivetNotScraped
        expr: absent(up{job=~"trivet.*"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Prometheus knows no node, so no other alert can fire.
          description: Name the metrics ports in a job whose name begins with "trivet". docs/operate/monitoring.md

      - alert: TrivetDown
        expr: max by (job) (up{job=~"trivet.*"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No node answers.
          description: >-
            Read the end of their logs, and start them. If they run, Prometheus does not reach metrics-bind.
            docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

      - alert: TrivetNodeDown
        expr: up{job=~"trivet.*"} == 0 and on (job) up == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A node does not answer; the loss of one more may stop its shards.
          description: Read the end of its log, and start or replace it. docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

      - alert: TrivetNodeNotReady
        expr: trivet_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: A node runs and serves no clients.
          description: GET /ready on its metrics port says why; its log says what to change. docs/operate/monitoring.md#health-checks

      # A node ends when its disk fails, and may be back before the next scrape: only the next start can tell.
      - alert: TrivetNodeCrashed
        expr: max by (job, instance) (trivet_log_unclean_start) == 1 and on (job, instance) process_uptime_seconds < 900
        labels: {severity: warning}
        annotations:
          summary: A node has come back from a kill, a power cut or a failure of its disk.
          description: >-
            Read its log before this start, and the kernel's. After exit code 74 do not trust the disk.
            docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

      - alert: TrivetNodeKeepsRestarting
        expr: changes(process_start_time_seconds{job=~"trivet.*"}[15m]) >= 3
        labels: {severity: critical}
        annotations:
          summary: A node has started {{ $value }} times in 15 minutes.
          description: Its log or the kernel's says why it ends. docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

  - name: trivet-replication
    rules:
      # Every node of a cluster names all shards: so one is missed, too, whose members are all gone.
      - alert: TrivetShardDown
        expr: >-
          group by (job, shard) (trivet_group_serving or trivet_cluster_shard_slots)
          unless on (job, shard) trivet_group_serving == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: No primary takes writes.
          description: >-
            kv cluster status or kv group status says who is missing: bring them back. If a copy is lost for good,
            see docs/runbooks/lost-quorum.md

      - alert: TrivetTwoPrimaries
        expr: sum by (job, shard) (trivet_group_serving) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Two primaries take writes.
          description: >-
            If they are of different groups, give each group its own job. Else the group was founded anew while
            old members ran: stop those, and keep their folders. docs/runbooks/lost-quorum.md

      # The primary's word counts: a member that is cut off tells what was.
      - alert: TrivetOneCopyLeft
        expr: max by (job, shard) (trivet_group_in_sync_members and trivet_group_serving == 1) < 2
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

      - alert: TrivetStandbyBehind
        expr: trivet_group_lag_seconds > 5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A standby shows data that is {{ $value | humanizeDuration }} old.
          description: >-
            It does not reach its primary, or its disk, memory or network is too small for the load.
            docs/runbooks/troubleshooting.md#a-node-does-not-start-or-rejoin

      - alert: TrivetFailover
        expr: max by (job, shard, kind) (increase(trivet_group_failovers_total{kind!="planned"}[10m])) > 0
        labels: {severity: warning}
        annotations:
          summary: A primary was replaced without a hand-over.
          description: >-
            Read the former primary's log. If it was being stopped, "drain ended" says why the planned failover
            did not happen. If it only paused, give it more processor time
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
          summary: A standby had other data than this primary, and takes the primary's.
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

      - alert: TrivetDiskFull
        expr: max by (job, instance) (trivet_disk_full) == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: The disk is full, and writes are refused with MISCONF.
          description: Make space; the node goes on by itself. Delete nothing in its dir. docs/runbooks/disk-full.md

      - alert: TrivetDiskFillingUp
        expr: >-
          min by (job, instance) (
            trivet_disk_free_bytes / trivet_disk_size_bytes < 0.15
            or trivet_disk_free_bytes / trivet_disk_size_bytes < 0.4 and predict_linear(trivet_disk_free_bytes[6h], 12 * 3600) < 0
          )
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The disk is nearly full, or will be in 12 hours; {{ $value | humanizePercentage }} are free.
          description: Enlarge it or make space. Deleted keys give theirs back only later. docs/runbooks/disk-full.md

      # A sync that never returns is in no histogram.
      - alert: TrivetWritesHang
        expr: >-
          trivet_log_appended_sequence > trivet_log_committed_sequence and changes(trivet_log_committed_sequence[2m]) == 0
          unless trivet_group_serving == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Writes wait, and none has been acknowledged for minutes.
          description: The disk does not answer; see the kernel's log. In a group, stop this node, and its standby takes over.

      - alert: TrivetDiskSlow
        expr: histogram_quantile(0.9, sum by (job, instance, le) (rate(trivet_log_sync_duration_seconds_bucket[5m]))) > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One sync of the log in ten takes {{ $value | humanizeDuration }} or more.
          description: Find what else uses the disk, or take a faster one. Failovers wait for it, and with appendfsync always each write.

      # Where nothing is written no checkpoint is due, however old the last one is.
      - alert: TrivetCheckpointStuck
        expr: trivet_checkpoint_age_seconds > 3600 and trivet_log_committed_sequence > trivet_checkpoint_sequence
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No checkpoint for {{ $value | humanizeDuration }}; the log grows, and the next start takes longer.
          description: The node's log and checkpoint/LOG in its dir say what it waits for, mostly space. docs/runbooks/disk-full.md

  - name: trivet-clients
    rules:
      # Memory at its limit is no fault: keys then stay on disk, or a cache deletes them.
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
          summary: Clients take {{ $value | humanizePercentage }} of maxclients.
          description: CLIENT LIST shows who holds them. Close those, or raise maxclients. docs/operate/server.md#file-descriptors

      - alert: TrivetCertificateExpires
        expr: trivet_tls_valid_seconds < 14 * 86400 or trivet_group_tls_valid_seconds < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A certificate ends in {{ $value | humanizeDuration }}.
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
            A node cannot join, or a copy or a stranger tries to. The log line "peer handshake failed" has its address.
            docs/runbooks/troubleshooting.md#peer-handshake-failures

  - name: trivet-backup
    rules:
      # Only the member that was primary then knows of a backup, and it may be away. 0: there never was one.
      - alert: TrivetBackupOld
        expr: >-
          time() - max by (job, shard) (max_over_time(trivet_backup_last_success_timestamp_seconds[26h]) != 0) > 26 * 3600
          and on (job, shard) trivet_backup_last_success_timestamp_seconds
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The last backup is {{ $value | humanizeDuration }} old.
          description: Run kv backup by hand, and see what it says; then look at what should have run it. docs/operate/backup-restore.md

      - alert: TrivetArchiveBehind
        expr: max by (job, shard) (trivet_archive_lag_seconds) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The log archive lacks the last {{ $value | humanizeDuration }}, and no restore can bring them back.
          description: >-
            trivet_archive_last_error in INFO persistence says why. Mend the store before the log outgrows
            archive-keep-size. docs/operate/backup-restore.md#point-in-time-recovery

      # Over ranges, so that a failed scrape neither ends the alert nor hides the member that knows of the backup.
      - alert: TrivetArchiveBroken
        expr: >-
          max by (job, shard) (max_over_time(trivet_archive_last_break_timestamp_seconds[5m]))
          > max by (job, shard) (max_over_time(trivet_backup_last_success_timestamp_seconds[26h]))
        labels: {severity: critical}
        annotations:
          summary: The log archive has begun anew, and older backups may not lead to any moment since.
          description: Take a new backup with kv backup. docs/operate/backup-restore.md#point-in-time-recovery
