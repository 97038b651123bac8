package io.trivet.cli.importing;

import io.trivet.cli.ingest.Words;
import io.trivet.cli.rdb.DamagedInputException;
import io.trivet.cli.rdb.SnapshotReader;
import io.trivet.cli.rdb.Value;
import io.trivet.cli.resp.RespValue;
import io.trivet.server.rdb.PayloadFooter;
import io.trivet.storage.value.Bytes;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A key as one side has it.
///
/// @param dump what DUMP has answered; null if the key is absent or `large`
/// @param large a collection that is read in parts instead, or null
/// @param expiresAtMs 0 for never
record Reading(@Nullable Bytes dump, Value.@Nullable Large large, long expiresAtMs) {
  static final Reading ABSENT = new Reading(null, null, SnapshotReader.NEVER);

  /// From the replies to DUMP and to PEXPIRETIME or PTTL.
  ///
  /// @param baseMs is added to the time
  static Reading of(RespValue dump, RespValue time, long baseMs) throws IOException {
    Bytes bytes = dump instanceof RespValue.Bulk bulk ? bulk.bytes() : null;
    return new Reading(bytes, null, expiresAtMs(time, baseMs));
  }

  /// The same for a collection that is too large for DUMP.
  static Reading of(Value.Large large, RespValue time, long baseMs) throws IOException {
    return new Reading(null, large, expiresAtMs(time, baseMs));
  }

  private static long expiresAtMs(RespValue time, long baseMs) throws IOException {
    long ms = Words.number(time);
    return ms < 0 ? SnapshotReader.NEVER : baseMs + ms;
  }

  /// What the key holds; null if it is absent.
  @Nullable Value value() throws IOException {
    return dump == null ? large : Value.ofDump(dump);
  }

  boolean isAbsent() {
    return dump == null && large == null;
  }

  /// Whether two are the same, but for their layout.
  ///
  /// @param dueMs what expires until then may be there or not
  /// @param slackMs by how much their times may differ
  /// @param includesNotes whether the delivery state and counters of a stream must be equal too
  boolean matches(Reading other, long dueMs, long slackMs, boolean includesNotes)
      throws IOException {
    if (isGone(dueMs) || other.isGone(dueMs)) {
      return isGone(dueMs) && other.isGone(dueMs);
    }
    return Math.abs(expiresAtMs - other.expiresAtMs) <= slackMs
        && (hasSameDump(other) || haveEqualDigests(value(), other.value(), dueMs, includesNotes));
  }

  private boolean hasSameDump(Reading other) {
    Bytes others = other.dump;
    return dump != null
        && others != null
        && Arrays.equals(dump.array(), 0, bodyBytes(dump), others.array(), 0, bodyBytes(others));
  }

  /// Whether the two differ only in a stream's notes, or in what differing clocks could explain. A
  /// large collection is not read again for that.
  boolean nearlyMatches(Reading other, long nowMs, long slackMs) throws IOException {
    long dueMs = nowMs + KeyBatches.SLACK_MS;
    return (isGone(dueMs + slackMs) && other.isGone(dueMs + slackMs))
        || (large == null && other.large == null && matches(other, dueMs, slackMs, false));
  }

  boolean isGone(long dueMs) {
    return isAbsent() || (expiresAtMs != SnapshotReader.NEVER && expiresAtMs <= dueMs);
  }

  private static int bodyBytes(Bytes dump) {
    return Math.max(0, dump.length() - PayloadFooter.BYTES);
  }

  private static boolean haveEqualDigests(
      @Nullable Value one, @Nullable Value other, long dueMs, boolean includesNotes)
      throws IOException {
    if ((one instanceof Value.Payload || one instanceof Value.Large)
        && (other instanceof Value.Payload || other instanceof Value.Large)) {
      try {
        return ValueDigest.of(one, dueMs).matches(ValueDigest.of(other, dueMs), includesNotes);
      } catch (DamagedInputException _) {
        return false; // RESTORE will be the judge
      }
    }
    return one instanceof Value.Text && one.equals(other);
  }
}
