package io.trivet.server.backup;

import io.trivet.storage.object.ObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the schedule from pruning the backups that a second try at a restore needs (ADR 0178).
///
/// A restore is recorded as the empty object `restores/TIME`, in milliseconds since 1970, so that
/// it outlasts restarts and failovers. Other names are ignored.
final class RestoreRetention {
  private static final Logger LOG = LoggerFactory.getLogger(RestoreRetention.class);
  private static final long RETENTION_MS = TimeUnit.DAYS.toMillis(7);

  /// Persistent: never change, never reuse.
  private static final String RESTORES = "restores";

  private RestoreRetention() {}

  /// Records that restored data has taken over the repository. Durable on return.
  static void begin(ObjectStore store, long nowMs) throws IOException {
    store.put(RESTORES + "/" + nowMs, new byte[0]);
    LOG.info(
        "keeping the backups from before the restore until={}",
        Instant.ofEpochMilli(nowMs + RETENTION_MS));
  }

  /// The time before which all backups must stay, or 0. Deletes expired records, and ignores those
  /// that a wrong clock has dated far ahead.
  static long keepBeforeMs(ObjectStore store, long nowMs) throws IOException {
    long newestMs = 0;
    for (String name : store.list(RESTORES)) {
      if (name.matches("\\d{1,18}")) {
        long timeMs = Long.parseLong(name);
        if (nowMs - timeMs > RETENTION_MS) {
          store.delete(RESTORES + "/" + name);
        } else if (timeMs - nowMs < RETENTION_MS) {
          newestMs = Math.max(newestMs, timeMs);
        }
      }
    }
    return newestMs;
  }
}
