package io.trivet.server;

import io.trivet.server.dump.RdbFile;
import io.trivet.server.dump.StoredValueWriter;
import io.trivet.server.reply.CommandError;
import io.trivet.server.view.Snapshots;
import io.trivet.storage.snapshot.Snapshot;
import io.trivet.storage.snapshot.StoredValue;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/// Snapshots in Redis's serialization, for the tools that take data elsewhere.
public final class RdbFormat {
  private RdbFormat() {}

  /// Writes snapshots as one file that Redis loads; see [RdbFile].
  ///
  /// @param nowMs keys and fields whose time has come by then are left out
  /// @param withFieldTimes false: fields lose their expiry
  /// @param onKey is run behind each key
  /// @return the oldest release of Redis that loads the file
  public static String write(
      List<Snapshot> snapshots,
      long nowMs,
      boolean withFieldTimes,
      OutputStream target,
      Runnable onKey)
      throws IOException {
    return new RdbFile(Snapshots.of(snapshots), nowMs, withFieldTimes).write(target, onKey);
  }

  /// A value as DUMP gives it.
  ///
  /// @throws IOException also if it is too large for that
  public static Bytes payload(StoredValue value) throws IOException {
    try {
      return StoredValueWriter.dump(value);
    } catch (CommandError e) {
      throw new IOException("a value is too large for this command's heap, or above 1 GiB", e);
    }
  }
}
