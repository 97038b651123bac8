package io.trivet.server.node;

import io.trivet.server.backup.Places;
import io.trivet.server.config.BackupOptions;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.config.Config;
import io.trivet.server.config.SecretFiles;
import io.trivet.storage.disk.FileFailure;
import io.trivet.storage.repository.Repository;
import io.trivet.storage.time.Clock;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/// Keeps `cluster-nodes` from creating an empty cluster while `backup-to` has backups (ADR 0173).
///
/// Threads: one checks, and any may ask for the result.
final class BootstrapGuard {
  private static final long RECHECK_NS = TimeUnit.SECONDS.toNanos(10);

  private final Config config;
  private final Clock clock;
  private long nextCheckNs;
  private String objection = "";
  private volatile boolean hasPassed;

  BootstrapGuard(Config config, Clock clock) {
    this.config = config;
    this.clock = clock;
    this.nextCheckNs = clock.monotonicNs();
    this.hasPassed = BackupOptions.repository(config).isEmpty();
  }

  /// Whether there is no repository, or [#check] has found it empty.
  boolean hasPassed() {
    return hasPassed;
  }

  /// Lists the repository, unless it has just done so.
  ///
  /// @throws IOException if it has backups or is unreadable; the message has the next commands
  void check() throws IOException {
    if (!hasPassed && clock.monotonicNs() - nextCheckNs >= 0) {
      objection = findObjection();
      hasPassed = objection.isEmpty();
      nextCheckNs = clock.monotonicNs() + RECHECK_NS;
    }
    if (!hasPassed) {
      throw new IOException(
          objection + "\nto start empty instead, run kv cluster create " + addresses());
    }
  }

  private String findObjection() {
    try {
      if (new Repository(Places.repository(config)).timesMs().isEmpty()) {
        return "";
      }
    } catch (IOException e) {
      return "cannot tell whether backup-to has backups to restore: " + FileFailure.text(e);
    }
    Path key = SecretFiles.path(config.get(BackupOptions.BACKUP_KEY_FILE));
    return "all nodes are empty, but backup-to has backups. Run kv cluster restore %s %s%s"
        .formatted(
            BackupOptions.repository(config),
            addresses(),
            key == null ? "" : " --backup-key-file " + key);
  }

  private String addresses() {
    return ClusterOptions.nodes(config).stream()
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }
}
