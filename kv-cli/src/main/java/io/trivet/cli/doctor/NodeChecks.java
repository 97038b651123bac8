package io.trivet.cli.doctor;

import static io.trivet.cli.doctor.Patient.number;
import static io.trivet.cli.node.Amounts.bytes;
import static io.trivet.cli.node.Amounts.time;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What can be wrong with one node: disk, memory, connections, certificates.
final class NodeChecks {
  private static final double NEARLY_FULL = 0.9;
  private static final double SLOW_SYNC_SECONDS = 0.1;
  private static final double RECENT_CHECKPOINT_SECONDS = 60;

  /// The server reserves at most this part of its volume, whatever `disk-reserve-size` says.
  private static final double LARGEST_RESERVE_SHARE = 1.0 / 8;

  /// Of fewer syncs the slowest few are those of the start.
  private static final int TELLING_SYNCS = 100;

  private static final long CERTIFICATE_NOTICE_SECONDS = Duration.ofDays(30).toSeconds();

  private final Patient node;
  private final Samples metrics;
  private final List<Finding> found = new ArrayList<>();

  private NodeChecks(Patient node) {
    this.node = node;
    this.metrics = node.metrics();
  }

  static List<Finding> of(Patient node) {
    NodeChecks checks = new NodeChecks(node);
    checks.stuckWrites();
    checks.space();
    checks.corruption();
    checks.setAside();
    checks.checkpoints();
    checks.disk();
    checks.memory();
    checks.connections();
    checks.certificate();
    return checks.found;
  }

  private void stuckWrites() {
    String reason = node.field("trivet_writes_stuck_reason");
    if (!reason.isEmpty() || metrics.most("trivet_writes_stuck") > 0) {
      problem(
          "writes",
          reason.isEmpty() ? "has stuck writes" : "reports that " + reason,
          "Its /ready names the member and the cause; see docs/runbooks/stuck-writes.md.");
    }
  }

  private void space() {
    double free = metrics.least("trivet_disk_free_bytes");
    double configured = number(node.setting("disk-reserve-size"));
    double largest = metrics.least("trivet_disk_size_bytes") * LARGEST_RESERVE_SHARE;
    double reserve = largest < configured ? largest : configured; // the size may be unknown (NaN)
    double tables = metrics.sum("trivet_rocksdb_files_bytes");
    if (node.field("aof_last_write_status").equals("err")) {
      problem(
          "disk",
          "refuses writes, with %s free".formatted(bytes(free)),
          "Free space on the disk of dir. If it has space, the node's log says what failed.");
    } else if (free < reserve) {
      problem(
          "disk",
          "has %s free, and disk-reserve-size is %s".formatted(bytes(free), bytes(reserve)),
          "Free space on the disk of dir: %s are refused below the reserve."
              .formatted(node.isVolatile() ? "full resyncs" : "writes"));
    } else if (free < 2 * reserve || free < reserve + tables) {
      warning(
          "disk",
          "has only %s free".formatted(bytes(free)),
          "Enlarge the volume: compactions may need the size of the data in addition to disk-reserve-size.");
    }
  }

  private void corruption() {
    String reason = node.field("trivet_copy_corrupt_reason");
    if (!reason.isEmpty() || metrics.most("trivet_copy_corrupt") > 0) {
      String shards = node.field("cluster_corrupt_shards");
      problem(
          "disk",
          "has a corrupt copy%s, so some keys may return errors%s"
              .formatted(
                  shards.isEmpty() ? "" : " of shard " + shards,
                  reason.isEmpty() ? "" : ": " + reason),
          "It is repaired automatically if the other copy is in sync; else see docs/runbooks/corruption.md.");
    } else if (metrics.sum("trivet_corruptions_total") > 0) {
      warning(
          "disk",
          "has found corruption since its start",
          "Its log names the file. Check the disk and the memory of that machine.");
    }
  }

  private void setAside() {
    if (metrics.sum("trivet_cluster_set_aside_copies") > 0) {
      warning(
          "files",
          "has set aside a copy that may hold writes which no other copy has",
          "On that node, see them with kv log show DIR/set-aside-shard-K-N, then delete that directory.");
    }
  }

  private void checkpoints() {
    if (!(metrics.sum("trivet_checkpoint_failures_total") > 0)) {
      return;
    }
    boolean hasRecovered =
        metrics.most("trivet_checkpoint_age_seconds") < RECENT_CHECKPOINT_SECONDS
            || metrics.mostRoom("trivet_checkpoint_sequence", "trivet_log_committed_sequence") <= 0;
    if (hasRecovered) {
      warning(
          "disk",
          "has had checkpoints fail since its start, but its last one is up to date",
          "The disk was full; its log says when. Make sure that it has room now.");
    } else {
      problem(
          "disk",
          "has had checkpoints fail since its start",
          "Its log says why. The WAL grows until a checkpoint succeeds.");
    }
  }

  private void disk() {
    if (metrics.most("trivet_rocksdb_write_stopped") > 0) {
      problem(
          "slow disk",
          "has checkpoints waiting for RocksDB's compactions",
          "Write less, or give dir a faster disk.");
    }
    if (metrics.sum("trivet_log_sync_duration_seconds_count") >= TELLING_SYNCS
        && node.syncSeconds() > SLOW_SYNC_SECONDS) {
      warning(
          "slow disk",
          "takes up to %s for a WAL fsync".formatted(time(node.syncSeconds())),
          "Check what else uses the disk (iostat -x 1), or move dir to a dedicated disk.");
    }
  }

  private void memory() {
    double machine = number(node.field("total_system_memory"));
    double resident = number(node.field("used_memory_rss"));
    double share = metrics.mostShare("trivet_memory_used_bytes", "trivet_memory_limit_bytes");
    String policy = node.setting("maxmemory-policy");
    if (resident > NEARLY_FULL * machine) {
      problem(
          "memory",
          "uses %s of the %s available to it".formatted(bytes(resident), bytes(machine)),
          "Lower maxmemory or add memory, before the kernel kills the process.");
    }
    if (share > NEARLY_FULL && policy.equals("noeviction")) {
      warning(
          "memory",
          "uses %d%% of its memory limit for keys".formatted(Math.round(100 * share)),
          node.isVolatile()
              ? "With persistence none, writes are refused at the limit. Add memory, or choose an allkeys policy."
              : "Nothing is lost, but keys beyond the limit are read from disk. For speed, add memory or raise maxmemory.");
    }
    if (share > NEARLY_FULL
        && policy.startsWith("volatile-")
        && metrics.sum("trivet_keyspace_expiring_keys") == 0) {
      warning(
          "settings",
          "is nearly full under maxmemory-policy %s, and no key has an expiry".formatted(policy),
          "Nothing can be evicted: give keys an expiry, or choose another policy.");
    }
    if (number(node.setting("maxmemory")) > machine) {
      warning(
          "memory",
          "has a maxmemory above the %s available to it".formatted(bytes(machine)),
          "It uses the lower limit. Set maxmemory 0, or add memory.");
    }
  }

  private void connections() {
    double clients = metrics.most("trivet_connections");
    if (clients > NEARLY_FULL * number(node.field("maxclients"))) {
      warning(
          "limits",
          "has %d clients, and maxclients is %s"
              .formatted(Math.round(clients), node.field("maxclients")),
          "Raise maxclients, or find leaked connections with CLIENT LIST.");
    }
    if (metrics.mostShare("process_files_open_files", "process_files_max_files") > NEARLY_FULL) {
      warning(
          "limits",
          "has nearly all of its %d file descriptors open"
              .formatted(Math.round(metrics.most("process_files_max_files"))),
          "Raise ulimit -n, or LimitNOFILE= of its service.");
    }
  }

  private void certificate() {
    double seconds = node.certificateSeconds();
    String cure = "Renew it: after expiry, open connections keep working but new ones fail.";
    if (seconds <= 0) {
      problem("certificate", "has one that expired %s ago".formatted(time(-seconds)), cure);
    } else if (seconds < CERTIFICATE_NOTICE_SECONDS) {
      warning("certificate", "has one that expires in " + time(seconds), cure);
    }
  }

  private void problem(String topic, String what, String cure) {
    found.add(Finding.problem(topic, node.id() + " " + what, cure));
  }

  private void warning(String topic, String what, String cure) {
    found.add(Finding.warning(topic, node.id() + " " + what, cure));
  }
}
