package io.trivet.server.metrics;

import static io.trivet.server.metrics.MetricSpec.counter;
import static io.trivet.server.metrics.MetricSpec.gauge;
import static io.trivet.server.metrics.MetricSpec.histogram;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// All metrics of our own, in the order of docs/reference/metrics.md.
public final class MetricSpecs {
  public static final MetricSpec COMMAND_DURATION =
      histogram("trivet_command_duration_seconds", "Time a command took to execute.").by("command");
  public static final MetricSpec COMMAND_FAILURES =
      counter("trivet_command_failures_total", "Executed commands that answered with an error.")
          .by("command");
  public static final MetricSpec COMMAND_REJECTIONS =
      counter(
              "trivet_command_rejections_total",
              "Commands that were answered with an error instead of being executed.")
          .by("command");
  public static final MetricSpec ERRORS =
      counter(
              "trivet_errors_total",
              "Error replies by error code. Codes that scripts invent count as OTHER.")
          .by("error");

  public static final MetricSpec CONNECTIONS =
      gauge("trivet_connections", "Connections of clients that are open.");
  public static final MetricSpec CONNECTIONS_LIMIT =
      gauge("trivet_connections_limit", "Connections that may be open: maxclients.");
  public static final MetricSpec CONNECTIONS_BLOCKED =
      gauge("trivet_connections_blocked", "Connections that wait in a blocking command.");
  public static final MetricSpec CONNECTIONS_ACCEPTED =
      counter("trivet_connections_accepted_total", "Connections accepted.");
  public static final MetricSpec CONNECTIONS_REFUSED =
      counter(
          "trivet_connections_refused_total",
          "Connections closed at once, for maxclients or for protected-mode.");
  public static final MetricSpec NETWORK_RECEIVED =
      counter("trivet_network_received_bytes_total", "Bytes received from clients.");
  public static final MetricSpec NETWORK_SENT =
      counter("trivet_network_sent_bytes_total", "Bytes sent to clients.");

  public static final MetricSpec KEYS =
      gauge("trivet_keyspace_keys", "Keys, in memory or only on disk.").by("db");
  public static final MetricSpec EXPIRING_KEYS =
      gauge("trivet_keyspace_expiring_keys", "Keys that will expire.").by("db");
  public static final MetricSpec HITS =
      counter("trivet_keyspace_hits_total", "Reads that found their key.");
  public static final MetricSpec MISSES =
      counter("trivet_keyspace_misses_total", "Reads that did not find their key.");
  public static final MetricSpec EXPIRED =
      counter("trivet_keyspace_expired_keys_total", "Keys removed because they expired.");
  public static final MetricSpec EVICTED =
      counter("trivet_keyspace_evicted_keys_total", "Keys deleted for memory.");
  public static final MetricSpec COOLED =
      counter("trivet_keyspace_cooled_keys_total", "Keys that left memory and stay on disk.");
  public static final MetricSpec COLD_READS =
      counter("trivet_keyspace_cold_reads_total", "Keys looked up on disk.");
  public static final MetricSpec COLD_PAGE_READS =
      counter(
          "trivet_keyspace_cold_page_reads_total", "Pages of large collections read from disk.");
  public static final MetricSpec COLD_READ_DURATION =
      histogram(
          "trivet_keyspace_cold_read_duration_seconds",
          "Time from a miss in memory to the answer of the disk.");

  public static final MetricSpec LOG_APPENDED =
      gauge("trivet_log_appended_sequence", "End of the WAL: a byte position that only grows.");
  public static final MetricSpec LOG_WRITTEN =
      gauge("trivet_log_written_sequence", "WAL position written to the operating system.");
  public static final MetricSpec LOG_DURABLE =
      gauge("trivet_log_durable_sequence", "WAL position synced to disk.");
  public static final MetricSpec LOG_COMMITTED =
      gauge("trivet_log_committed_sequence", "WAL position up to which writes are acknowledged.");
  public static final MetricSpec LOG_RING_USED =
      gauge("trivet_log_ring_used_bytes", "Bytes in the command cache that are not written yet.");
  public static final MetricSpec LOG_RING_SIZE =
      gauge("trivet_log_ring_size_bytes", "Size of the command cache.");
  public static final MetricSpec LOG_STALLS =
      counter("trivet_log_stalls_total", "Writers that found the command cache full.");
  public static final MetricSpec LOG_SIZE =
      gauge("trivet_log_size_bytes", "Disk space used by the WAL.");
  public static final MetricSpec LOG_SYNC_DURATION =
      histogram("trivet_log_sync_duration_seconds", "Duration of a WAL sync.");
  public static final MetricSpec LOG_FAILURES =
      counter(
          "trivet_log_failures_total",
          "Failed WAL writes or syncs. The process exits at the first, so no alert sees it.");
  public static final MetricSpec LOG_UNCLEAN_START =
      gauge(
          "trivet_log_unclean_start",
          "1 if the previous shutdown was unclean, as after a crash, else 0.");
  public static final MetricSpec DISK_FREE =
      gauge("trivet_disk_free_bytes", "Free space on the disk of the data.");
  public static final MetricSpec DISK_SIZE =
      gauge("trivet_disk_size_bytes", "Size of the disk of the data.");
  public static final MetricSpec WRITES_STUCK =
      gauge("trivet_writes_stuck", "1 while writes or transactions wait without progress, else 0.");
  public static final MetricSpec DISK_FULL =
      gauge("trivet_disk_full", "1 while writes are refused for lack of disk space, else 0.");

  public static final MetricSpec BACKUP_LAST_SUCCESS =
      gauge(
          "trivet_backup_last_success_timestamp_seconds",
          "Time of the last backup that this member knows of; 0 if there is none.");
  public static final MetricSpec BACKUP_FAILURES =
      counter("trivet_backup_failures_total", "Failed scheduled backups and prunes.");
  public static final MetricSpec MIRROR_LINKS =
      gauge("trivet_mirror_links", "Links of which this primary is the source or the target.");
  public static final MetricSpec MIRROR_BROKEN_LINKS =
      gauge("trivet_mirror_broken_links", "Links that need an operator.");
  public static final MetricSpec MIRROR_LAG =
      gauge("trivet_mirror_lag_seconds", "Time since the slowest link's target had all changes.");
  public static final MetricSpec MIRROR_RETAINED =
      gauge("trivet_mirror_retained_bytes", "WAL that the slowest link's target still needs.");
  public static final MetricSpec ARCHIVE_LAG =
      gauge(
          "trivet_archive_lag_seconds",
          "Time since the archive had all acknowledged writes; 0 on a standby or without one.");
  public static final MetricSpec ARCHIVE_LAG_BYTES =
      gauge("trivet_archive_lag_bytes", "Committed WAL that a primary has yet to archive.");
  public static final MetricSpec ARCHIVE_FAILURES =
      counter("trivet_archive_failures_total", "Failed attempts to archive the WAL.");
  public static final MetricSpec ARCHIVE_BREAKS =
      counter(
          "trivet_archive_breaks_total",
          "New timelines that the archive started after a gap or a fork; each requires a"
              + " new backup.");
  public static final MetricSpec ARCHIVE_LAST_BREAK =
      gauge(
          "trivet_archive_last_break_timestamp_seconds",
          "Time at which the archive last started a new timeline, as known to its primary;"
              + " 0 for never.");

  public static final MetricSpec CHECKPOINT_SEQUENCE =
      gauge("trivet_checkpoint_sequence", "WAL position that the last checkpoint covers.");
  public static final MetricSpec CHECKPOINT_AGE =
      gauge("trivet_checkpoint_age_seconds", "Time since the last complete checkpoint.");
  public static final MetricSpec CHECKPOINT_DURATION =
      histogram("trivet_checkpoint_duration_seconds", "Time a checkpoint took.");
  public static final MetricSpec CHECKPOINT_WRITTEN =
      counter("trivet_checkpoint_written_bytes_total", "Bytes that checkpoints wrote.");
  public static final MetricSpec CHECKPOINT_DIRTY =
      gauge("trivet_checkpoint_dirty_entries", "Keys that changed since they were last written.");
  public static final MetricSpec CHECKPOINT_FAILURES =
      counter("trivet_checkpoint_failures_total", "Attempts at a checkpoint that lacked space.");

  public static final MetricSpec COPY_CORRUPT =
      gauge(
          "trivet_copy_corrupt",
          "1 from the finding of corruption until the copy is set aside for a resync, else 0.");
  public static final MetricSpec CORRUPTIONS =
      counter(
          "trivet_corruptions_total",
          "Times that corruption was found in this copy, whether repaired or not.");
  public static final MetricSpec SCRUB_BYTES =
      counter("trivet_scrub_read_bytes_total", "Bytes that the scrub has read and found sound.");
  public static final MetricSpec SCRUB_PASSES =
      counter("trivet_scrub_passes_total", "Complete passes of the scrub over all files.");

  public static final MetricSpec MEMORY_USED =
      gauge("trivet_memory_used_bytes", "Memory of keys and values, which maxmemory bounds.");
  public static final MetricSpec MEMORY_NATIVE =
      gauge(
          "trivet_memory_native_bytes", "Memory allocated outside of the JVM's heap for entries.");
  public static final MetricSpec MEMORY_COLLECTIONS =
      gauge(
          "trivet_memory_collections_bytes",
          "Estimated heap memory of streams and of the indexes of large collections.");
  public static final MetricSpec MEMORY_LIMIT =
      gauge(
          "trivet_memory_limit_bytes",
          "What keys and values may take now: maxmemory, or less if there is no room for it. The shards of a node share that room: do not add them up.");
  public static final MetricSpec MEMORY_CLIENTS =
      gauge("trivet_memory_clients_bytes", "Memory of the clients' buffers.");
  public static final MetricSpec MEMORY_RESIDENT =
      gauge("trivet_memory_resident_bytes", "Memory of the process that is in RAM.");

  public static final MetricSpec ROCKSDB_BLOCK_CACHE =
      gauge("trivet_rocksdb_block_cache_bytes", "Memory of RocksDB's block cache in use.");
  public static final MetricSpec ROCKSDB_MEMTABLES =
      gauge("trivet_rocksdb_memtable_bytes", "Memory of what RocksDB has not written yet.");
  public static final MetricSpec ROCKSDB_TABLE_READERS =
      gauge("trivet_rocksdb_table_reader_bytes", "Memory of open tables outside of the cache.");
  public static final MetricSpec ROCKSDB_FILES =
      gauge(
          "trivet_rocksdb_files_bytes", "Space that RocksDB's tables and blob files take on disk.");
  public static final MetricSpec ROCKSDB_PENDING =
      gauge("trivet_rocksdb_pending_compaction_bytes", "Bytes that RocksDB has yet to compact.");
  public static final MetricSpec ROCKSDB_COMPACTIONS =
      gauge("trivet_rocksdb_running_compactions", "Compactions that run.");
  public static final MetricSpec ROCKSDB_STOPPED =
      gauge("trivet_rocksdb_write_stopped", "1 while RocksDB takes no writes, else 0.");

  public static final MetricSpec GROUP_ROLE =
      gauge("trivet_group_role", "1 for the role that the node has, else 0.").by("role");
  public static final MetricSpec GROUP_SERVING =
      gauge("trivet_group_serving", "1 while the node takes reads and writes as primary, else 0.");
  public static final MetricSpec GROUP_EPOCH =
      gauge("trivet_group_epoch", "Newest epoch known to this member.");
  public static final MetricSpec GROUP_IN_SYNC =
      gauge("trivet_group_in_sync_members", "Copies that count for a commit, the primary's too.");
  public static final MetricSpec GROUP_FAILOVERS =
      counter(
              "trivet_group_failovers_total",
              "Failovers observed: planned, unplanned (the primary was lost, or stopped without"
                  + " a planned failover), or forced by an operator.")
          .by("kind");
  public static final MetricSpec GROUP_RESUMES =
      counter(
          "trivet_group_auto_resumes_total",
          "Automatic resumes from the most complete copy, as after a power cut of all machines."
              + " Acknowledged writes may be lost in each; the log says which.");
  public static final MetricSpec GROUP_LAST_RESUME =
      gauge(
          "trivet_group_last_auto_resume_timestamp_seconds",
          "When this process last saw an automatic resume; 0 if it saw none.");
  public static final MetricSpec TLS_FAILURES =
      counter(
              "trivet_tls_failures_total",
              "Connections of clients that ended in the TLS handshake.")
          .by("why");
  public static final MetricSpec TLS_VALID =
      gauge(
          "trivet_tls_valid_seconds",
          "Time until the certificate of tls-port expires; NaN without one.");
  public static final MetricSpec PEER_HANDSHAKE_FAILURES =
      counter(
              "trivet_peer_handshake_failures_total",
              "Connections to or from other nodes that failed authentication or the identity check.")
          .by("why");
  public static final MetricSpec RAFT_WITHOUT_VOTE =
      gauge(
          "trivet_raft_members_without_vote",
          "Members on this node, of a group, a shard or the map, whose vote does not count now.");
  public static final MetricSpec RAFT_REJOINS =
      counter(
              "trivet_raft_rejoins_total",
              "Members on this node that joined under a new generation, because their Raft"
                  + " directory was missing, corrupt, rolled_back or replaced.")
          .by("cause");
  public static final MetricSpec GROUP_TLS_FAILURES =
      counter(
              "trivet_group_tls_failures_total",
              "Connections of the peer port that ended in the TLS handshake.")
          .by("why");
  public static final MetricSpec GROUP_TLS_VALID =
      gauge(
          "trivet_group_tls_valid_seconds",
          "Time until the node's peer certificate expires; NaN without TLS.");
  public static final MetricSpec GROUP_DIFFERENCES =
      counter(
          "trivet_group_differing_copies_total",
          "Standbys whose copy was found to differ from this primary's.");
  public static final MetricSpec GROUP_LEASE =
      gauge(
          "trivet_group_lease_seconds",
          "Time for which the primary may still answer; 0 on other nodes.");
  public static final MetricSpec STANDBY_READS_TRIED =
      counter(
          "trivet_standby_reads_tried_total",
          "Reads that this standby tried under read-from nearest.");
  public static final MetricSpec STANDBY_READS_ANSWERED =
      counter(
          "trivet_standby_reads_answered_total",
          "Those that it answered; the others waited for the disk or went to the primary.");
  public static final MetricSpec GROUP_APPLIED =
      gauge("trivet_group_applied_sequence", "WAL position applied to the keyspace.");
  public static final MetricSpec GROUP_STANDBY_LAG_BYTES =
      gauge(
              "trivet_group_standby_lag_bytes",
              "WAL of this primary that the standby has not written; NaN without a session.")
          .by("standby");
  public static final MetricSpec GROUP_STANDBY_LAG =
      gauge(
              "trivet_group_standby_lag_seconds",
              "Time since the standby had written all there was; NaN without a session.")
          .by("standby");
  public static final MetricSpec GROUP_LAG_BYTES =
      gauge(
          "trivet_group_lag_bytes",
          "WAL that the primary has announced and this standby has not applied; NaN on a"
              + " primary.");
  public static final MetricSpec GROUP_LAG =
      gauge(
          "trivet_group_lag_seconds",
          "Age of this standby's data; NaN on a primary, and before the first heartbeat.");

  public static final MetricSpec MAP_REPAIRS =
      counter(
          "trivet_cluster_map_repairs_total",
          "Files of the map that were corrupt, missing or out of date when this node started.");
  public static final MetricSpec MAP_LEADER =
      gauge(
          "trivet_cluster_map_leader",
          "1 on the node that runs the cluster's operations and repairs, else 0.");
  public static final MetricSpec REPAIRS_RUNNING =
      gauge(
          "trivet_cluster_repairs_running",
          "Missing members that are being replaced; 0 except on the map's leader.");
  public static final MetricSpec REPAIRS_BLOCKED =
      gauge(
          "trivet_cluster_repairs_blocked",
          "Repairs that are due and cannot start, 1 if all are paused; 0 except on the map's"
              + " leader.");
  public static final MetricSpec OPERATION_MOVES_LEFT =
      gauge(
          "trivet_cluster_operation_moves_left",
          "Running and queued moves of the open operation; 0 except on the map's leader.");
  public static final MetricSpec OPERATION_STALLED =
      gauge(
          "trivet_cluster_operation_stalled_seconds",
          "Time since the open operation completed a move or sent data; 0 except on the map's"
              + " leader.");
  public static final MetricSpec TRANSACTIONS =
      counter(
              "trivet_cluster_transactions_total",
              "Cross-shard transactions that this node has coordinated: completed, watch_failed,"
                  + " cancelled, rerouted, in_doubt, shard_down, too_large, timed_out or rejected.")
          .by("result");
  public static final MetricSpec TRANSACTION_CONFLICTS =
      counter(
          "trivet_cluster_transaction_conflicts_total",
          "Retries of cross-shard transactions because another one had reserved a key.");
  public static final MetricSpec TRANSACTION_FALLBACKS =
      counter(
          "trivet_cluster_transaction_fallbacks_total",
          "Cross-shard transactions that reserved all shards after repeated conflicts.");
  public static final MetricSpec TRANSACTIONS_RUNNING =
      gauge(
          "trivet_cluster_transactions_running",
          "Cross-shard transactions that this node is coordinating.");
  public static final MetricSpec TRANSACTIONS_PREPARED =
      gauge(
          "trivet_cluster_transactions_prepared",
          "Prepare records on this node's primaries. Their keys are reserved.");
  public static final MetricSpec TRANSACTIONS_OVERDUE =
      gauge(
          "trivet_cluster_transactions_overdue",
          "Prepare records whose coordinator has been silent for forward-timeout-ms. Commands on"
              + " their keys fail.");
  public static final MetricSpec TRANSACTION_PREPARED_AGE =
      gauge(
          "trivet_cluster_transaction_prepared_age_seconds",
          "Age of the oldest prepare record on this node's primaries; 0 if there is none.");
  public static final MetricSpec TRANSACTIONS_DECIDED =
      gauge(
          "trivet_cluster_transactions_decided",
          "Committed cross-shard transactions that another shard has yet to confirm as applied.");
  public static final MetricSpec SET_ASIDE_COPIES =
      gauge(
          "trivet_cluster_set_aside_copies",
          "Directories set-aside-shard-* on this node: dropped copies that may hold writes which no"
              + " other copy has.");
  public static final MetricSpec SHARD_SLOTS =
      gauge("trivet_cluster_shard_slots", "Slots of each shard of the map, wherever it is.")
          .by("shard");

  public static final MetricSpec SHARD_COPIES =
      gauge(
              "trivet_cluster_shard_copies",
              "Copies of each shard that are in sync when nothing has failed.")
          .by("shard");

  public static final MetricSpec READY =
      gauge("trivet_ready", "1 while /ready answers 200, else 0.");

  private MetricSpecs() {}

  /// Which nodes have a metric.
  public enum Scope {
    ALL("Of every node."),
    DATA("Of a node that keeps data: not of a voter."),
    TIERED("Of a node with `tier-to`."),
    GROUP("Of a member of a group."),
    GROUP_DATA("Of a member of a group that keeps data."),
    CLUSTER(
        "Of a node of a cluster. There the metrics of each of its members have the label `shard`."
            + " Connections to the node port count for its home member, or as `shard=\"0\"` while"
            + " there is none.");

    private final String sentence;

    Scope(String sentence) {
      this.sentence = sentence;
    }

    /// The scope for people.
    String sentence() {
      return sentence;
    }

    boolean covers(boolean keepsData, boolean isMember) {
      return switch (this) {
        case ALL -> true;
        case DATA -> keepsData;
        case GROUP -> isMember;
        case GROUP_DATA -> keepsData && isMember;
        case CLUSTER, TIERED -> false;
      };
    }
  }

  /// Metrics that belong together.
  public record Section(String title, Scope scope, List<MetricSpec> specs) {}

  /// The metrics that a node without a cluster has.
  ///
  /// @param keepsData whether it is none that only votes
  /// @param isMember whether it is a member of a group
  public static List<MetricSpec> of(boolean keepsData, boolean isMember) {
    return sections().stream()
        .filter(section -> section.scope().covers(keepsData, isMember))
        .flatMap(section -> section.specs().stream())
        .toList();
  }

  /// All metrics by section.
  public static List<Section> sections() {
    List<Section> all = new ArrayList<>();
    Collections.addAll(
        all,
        new Section(
            "Commands",
            Scope.ALL,
            List.of(COMMAND_DURATION, COMMAND_FAILURES, COMMAND_REJECTIONS, ERRORS)),
        new Section(
            "Connections",
            Scope.ALL,
            List.of(
                CONNECTIONS,
                CONNECTIONS_LIMIT,
                CONNECTIONS_BLOCKED,
                CONNECTIONS_ACCEPTED,
                CONNECTIONS_REFUSED,
                TLS_FAILURES,
                TLS_VALID,
                NETWORK_RECEIVED,
                NETWORK_SENT,
                MEMORY_CLIENTS)));
    all.addAll(sectionsOfData());
    Collections.addAll(
        all,
        new Section(
            "Replication group",
            Scope.GROUP,
            List.of(
                GROUP_ROLE,
                GROUP_SERVING,
                GROUP_EPOCH,
                GROUP_IN_SYNC,
                GROUP_FAILOVERS,
                RAFT_WITHOUT_VOTE,
                RAFT_REJOINS,
                GROUP_RESUMES,
                GROUP_LAST_RESUME,
                PEER_HANDSHAKE_FAILURES,
                GROUP_TLS_FAILURES,
                GROUP_TLS_VALID)),
        new Section(
            "Copies of a group",
            Scope.GROUP_DATA,
            List.of(
                GROUP_DIFFERENCES,
                GROUP_LEASE,
                STANDBY_READS_TRIED,
                STANDBY_READS_ANSWERED,
                GROUP_APPLIED,
                GROUP_STANDBY_LAG_BYTES,
                GROUP_STANDBY_LAG,
                GROUP_LAG_BYTES,
                GROUP_LAG)),
        sectionOfCluster(),
        new Section("Health", Scope.ALL, List.of(READY, MEMORY_RESIDENT)));
    return all;
  }

  private static Section sectionOfCluster() {
    return new Section(
        "Cluster",
        Scope.CLUSTER,
        List.of(
            SHARD_SLOTS,
            SHARD_COPIES,
            MAP_REPAIRS,
            MAP_LEADER,
            REPAIRS_RUNNING,
            REPAIRS_BLOCKED,
            OPERATION_MOVES_LEFT,
            OPERATION_STALLED,
            SET_ASIDE_COPIES,
            TRANSACTIONS,
            TRANSACTION_CONFLICTS,
            TRANSACTION_FALLBACKS,
            TRANSACTIONS_RUNNING,
            TRANSACTIONS_PREPARED,
            TRANSACTIONS_OVERDUE,
            TRANSACTION_PREPARED_AGE,
            TRANSACTIONS_DECIDED));
  }

  private static List<Section> sectionsOfData() {
    return List.of(
        sectionOfKeyspace(),
        new Section(
            "Log",
            Scope.DATA,
            List.of(
                LOG_APPENDED,
                LOG_WRITTEN,
                LOG_DURABLE,
                LOG_COMMITTED,
                LOG_RING_USED,
                LOG_RING_SIZE,
                LOG_STALLS,
                LOG_SIZE,
                LOG_SYNC_DURATION,
                LOG_FAILURES,
                LOG_UNCLEAN_START,
                DISK_FREE,
                DISK_SIZE,
                DISK_FULL,
                WRITES_STUCK)),
        new Section(
            "Checkpoint",
            Scope.DATA,
            List.of(
                CHECKPOINT_SEQUENCE,
                CHECKPOINT_AGE,
                CHECKPOINT_DURATION,
                CHECKPOINT_WRITTEN,
                CHECKPOINT_DIRTY,
                CHECKPOINT_FAILURES)),
        sectionOfCorruption(),
        sectionOfLinks(),
        TierMetricSpecs.section(),
        new Section(
            "Backups",
            Scope.DATA,
            List.of(
                BACKUP_LAST_SUCCESS,
                BACKUP_FAILURES,
                ARCHIVE_LAG,
                ARCHIVE_LAG_BYTES,
                ARCHIVE_FAILURES,
                ARCHIVE_BREAKS,
                ARCHIVE_LAST_BREAK)),
        new Section(
            "Memory",
            Scope.DATA,
            List.of(MEMORY_USED, MEMORY_NATIVE, MEMORY_COLLECTIONS, MEMORY_LIMIT)),
        new Section(
            "RocksDB",
            Scope.DATA,
            List.of(
                ROCKSDB_BLOCK_CACHE,
                ROCKSDB_MEMTABLES,
                ROCKSDB_TABLE_READERS,
                ROCKSDB_FILES,
                ROCKSDB_PENDING,
                ROCKSDB_COMPACTIONS,
                ROCKSDB_STOPPED)));
  }

  private static Section sectionOfKeyspace() {
    return new Section(
        "Keyspace",
        Scope.DATA,
        List.of(
            KEYS,
            EXPIRING_KEYS,
            HITS,
            MISSES,
            EXPIRED,
            EVICTED,
            COOLED,
            COLD_READS,
            COLD_PAGE_READS,
            COLD_READ_DURATION));
  }

  private static Section sectionOfLinks() {
    return new Section(
        "Mirrors and change feeds",
        Scope.DATA,
        List.of(MIRROR_LINKS, MIRROR_BROKEN_LINKS, MIRROR_LAG, MIRROR_RETAINED));
  }

  private static Section sectionOfCorruption() {
    return new Section(
        "Corruption", Scope.DATA, List.of(COPY_CORRUPT, CORRUPTIONS, SCRUB_BYTES, SCRUB_PASSES));
  }

  /// All metrics.
  public static List<MetricSpec> all() {
    return sections().stream().flatMap(section -> section.specs().stream()).toList();
  }
}
