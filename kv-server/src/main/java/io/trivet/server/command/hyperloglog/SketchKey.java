package io.trivet.server.command.hyperloglog;

import io.trivet.server.reply.CommandError;
import io.trivet.server.reply.ErrorText;
import io.trivet.storage.txn.KeyspaceTxn;
import io.trivet.storage.value.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A key that holds a sketch or nothing. Its string is copied only when all of it is needed, and of
/// one that keeps its length only the bytes that differ are written, and so logged.
final class SketchKey {
  /// So many equal bytes between changed ones cost less than another effect.
  private static final int BRIDGED_BYTES = 8;

  private final KeyspaceTxn txn;
  private final Bytes key;
  private final int length;
  private final @Nullable Header header;
  private Bytes stored = Bytes.EMPTY;

  /// Looks at a key, which is an access.
  ///
  /// @throws CommandError if it holds a string that is no sketch
  SketchKey(Bytes key, KeyspaceTxn txn) {
    this.txn = txn;
    this.key = key;
    boolean exists = txn.findString(key);
    length = exists ? txn.valueLength() : 0;
    header =
        exists ? Header.of(txn.stringRange(key, 0, Math.min(length, Header.BYTES)), length) : null;
  }

  boolean exists() {
    return header != null;
  }

  boolean isDense() {
    return header != null && header.isDense();
  }

  /// Whether two bytes show that an observation is no news, as most are to a dense sketch.
  boolean isKnown(Observation seen) {
    if (!isDense()) {
      return false;
    }
    int at = Header.BYTES + DenseRegisters.offset(seen.register());
    byte[] pair = txn.stringRange(key, at, at + 2).array();
    return DenseRegisters.rank(pair, 0, seen.register()) >= seen.rank();
  }

  /// The cardinality. It is kept in the header for the next time, where anything may be changed.
  long estimate() {
    if (header == null || !header.isStale()) {
      return header == null ? 0 : header.estimate();
    }
    long estimate = read().registers().estimate();
    if (!txn.isReadOnly() && txn.keyspace().guardOf(txn.database(), key) == null) {
      txn.putRange(key, 0, header.withEstimate(estimate).before(new byte[0]));
    }
    return estimate;
  }

  /// The sketch; an empty one if the key is absent.
  ///
  /// @throws CommandError if it is damaged
  Sketch read() {
    if (header == null) {
      return new Sketch();
    }
    if (length > Header.BYTES + SparseRegisters.MOST_BYTES) {
      throw new CommandError(ErrorText.HLL_CORRUPT);
    }
    stored = txn.stringRange(key, 0, length);
    return new Sketch(header, stored);
  }

  /// The key holds what has become of the sketch that [#read] gave; its expiry stays.
  void write(Sketch sketch) {
    Bytes string = sketch.toBytes();
    if (string.length() != length) {
      txn.putStringKeepingExpiry(key, string);
      return;
    }
    int from = nextDifference(string, 0);
    while (from < length) {
      int to = from + 1;
      int next = nextDifference(string, to);
      while (next < length && next - to <= BRIDGED_BYTES) {
        to = next + 1;
        next = nextDifference(string, to);
      }
      txn.putRange(key, from, string.slice(from, to));
      from = next;
    }
  }

  private int nextDifference(Bytes string, int from) {
    int distance = Arrays.mismatch(stored.array(), from, length, string.array(), from, length);
    return distance < 0 ? length : from + distance;
  }
}
